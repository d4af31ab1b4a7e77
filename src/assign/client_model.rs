//! Range and round robin as each client library computes them, and which library's rules fit a group.
//!
//! The libraries share the names `range` and `roundrobin` with Java, but not the results. The vectors in
//! tests/vectors/clients come from the libraries themselves.
//!
//! KafkaJS deals the topics in the order in which its consumers subscribed. lagtop assumes that they did so
//! alphabetically, unless a file for `plan --input` gives the order.

#[cfg(test)]
mod tests;

use std::ops::Range;

use super::client::Client;
use super::{AssignError, Assignment, Assignor, GroupInput, TopicPartition, range, roundrobin};

/// One library for each set of rules, the closest to Java's first. So sarama and kafka-go are only reached by an
/// assignment that no other library gives.
const DISTINCT_MODELS: [Client; 5] = [Client::Java, Client::FranzGo, Client::Aiokafka, Client::Sarama, Client::KafkaGo];

/// The library by whose rules lagtop forecasts a group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ClientModel {
    pub client: Client,
    /// False if the group has an assignment that no known library would give it.
    pub fits: bool,
}

impl ClientModel {
    /// The assumed library if its assignor `own` gives the group the assignment that it has, or else one that does.
    pub(crate) fn of(assumed: Client, own: Assignor, group: &GroupInput) -> Self {
        let current = partition_sets(Assignment::current(group));
        let assigned: usize = current.iter().map(Vec::len).sum();
        // An assignment that lacks partitions is from a rebalance, or from before they were added. It refutes nothing.
        let fits = |client: Client| match client.assign(own, group) {
            Ok(predicted) => predicted.len() != assigned || partition_sets(predicted) == current,
            Err(_) => true,
        };
        if fits(assumed) {
            return Self { client: assumed, fits: true };
        }
        // One member owns everything in any group before the next one joins. That is too little to overrule a client id.
        let has_several_owners = current.iter().filter(|set| !set.is_empty()).count() > 1;
        let may_be_other = match assumed {
            Client::Unknown => true,
            // The name of its assignor proves it.
            Client::KafkaJs => false,
            _ => has_several_owners,
        };
        if may_be_other
            && matches!(own, Assignor::Range | Assignor::RoundRobin)
            && let Some(client) = DISTINCT_MODELS.into_iter().find(|client| fits(*client))
        {
            return Self { client, fits: true };
        }
        Self { client: assumed, fits: false }
    }

    /// The library, if no other one assigns by these rules.
    pub(crate) fn revealed_client(self) -> Option<Client> {
        matches!(self.client, Client::Sarama | Client::KafkaGo).then_some(self.client)
    }
}

/// What the members own, whoever owns it. A paste, a hand-written input or pseudonyms may change the order of their ids.
fn partition_sets(assignment: Assignment) -> Vec<Vec<TopicPartition>> {
    let mut sets = assignment.sorted().members;
    sets.sort_unstable();
    sets
}

impl Client {
    /// Runs this library's assignor of that name. Java's stands in for a sticky one: see [`Self::is_approximate`].
    pub(crate) fn assign(self, assignor: Assignor, group: &GroupInput) -> Result<Assignment, AssignError> {
        let Some(first) = group.members.first() else { return assignor.assign(group) };
        let deal_in_turn =
            |partitions: Vec<TopicPartition>| roundrobin::deal(group, self.member_order(group), partitions);
        let by_name = || roundrobin::partitions(group, group.topics_by_name()).collect::<Vec<_>>();
        Ok(match (assignor, self) {
            // The boundaries are rounded down, so the longer ranges are spread out, and the last member has one.
            (Assignor::Range, Self::KafkaGo) => deal_each_topic(group, |index, members, partitions| {
                (index * partitions / members..(index + 1) * partitions / members, 1)
            }),
            // franz-go looks at racks only on request, and the Python clients and sarama never do.
            (Assignor::Range, _) => {
                let is_rack_aware = matches!(self, Self::Java | Self::Librdkafka | Self::Unknown);
                range::assign_in_order(group, self.member_order(group), is_rack_aware)
            }
            // Each topic starts over at the first member, which so gets all topics of one partition.
            (Assignor::RoundRobin, Self::KafkaGo) => {
                deal_each_topic(group, |index, members, partitions| (index..partitions, members))
            }
            // Up to 1.62, sarama sorts partitions as text: orders-1, orders-10, orders-11, orders-2.
            (Assignor::RoundRobin, Self::Sarama) => {
                let mut partitions = by_name();
                partitions.sort_by_cached_key(|tp| {
                    format!("{}-{}", group.topics[tp.topic as usize].name.raw(), tp.partition)
                });
                deal_in_turn(partitions)
            }
            // KafkaJS takes the topics in the order of the leader's subscription, which all members must share.
            (Assignor::RoundRobin, Self::KafkaJs) if !group.has_several_pools() => {
                deal_in_turn(roundrobin::partitions(group, first.topics.clone()).collect())
            }
            (Assignor::RoundRobin, _) => deal_in_turn(by_name()),
            _ => assignor.assign(group)?,
        })
    }

    /// Whether newer versions of the library give this group another assignment than [`Self::assign`]. Since 1.63, sarama's
    /// round robin sorts partitions by number, as aiokafka's does.
    pub(crate) fn depends_on_version(self, assignor: Assignor, group: &GroupInput) -> bool {
        let assigned = |client: Self| client.assign(assignor, group).ok().map(partition_sets);
        (self, assignor) == (Self::Sarama, Assignor::RoundRobin) && assigned(self) != assigned(Self::Aiokafka)
    }

    /// Whether lagtop has no model of its assignor of this name. Each library has a sticky algorithm of its own, and several
    /// of those depend on the order of a hash map.
    pub(crate) fn is_approximate(self, assignor: Assignor) -> bool {
        matches!(assignor, Assignor::Sticky | Assignor::CooperativeSticky)
            && !matches!(self, Self::Java | Self::Unknown)
    }

    /// Whether its assignor may fail for this group. Since kafka-python 2.3, round robin raises a `KeyError` in the leader
    /// when it passes over a member that does not subscribe to a topic.
    pub(crate) fn may_fail(self, assignor: Assignor, group: &GroupInput) -> bool {
        assignor == Assignor::RoundRobin
            && matches!(self, Self::KafkaPython { version } if version >= (2, 3))
            && group.has_several_pools()
    }

    fn member_order(self, group: &GroupInput) -> Vec<u32> {
        let sorts_by_instance_id = match self {
            Self::Java | Self::Unknown | Self::FranzGo => true,
            Self::KafkaPython { version } => version >= (2, 3),
            // It compares instance ids only if both members have one.
            Self::Librdkafka => group.members.iter().all(|member| member.instance_id.is_some()),
            Self::Aiokafka | Self::Sarama | Self::KafkaGo | Self::KafkaJs => false,
        };
        if sorts_by_instance_id { group.members_static_first() } else { group.members_by_id() }
    }
}

/// Assigns each topic by itself, as kafka-go does. `share` gets a subscriber's index, the number of subscribers and the
/// number of partitions. It returns that subscriber's partitions as a range and a step.
fn deal_each_topic(group: &GroupInput, share: impl Fn(usize, usize, usize) -> (Range<usize>, usize)) -> Assignment {
    let mut plan = Assignment::empty(group.members.len());
    for (topic, subscribers) in (0..).zip(group.subscribers_in(group.members_by_id())) {
        let partitions = group.topics[topic as usize].count() as usize;
        for (index, member) in subscribers.iter().enumerate() {
            let (numbers, step) = share(index, subscribers.len(), partitions);
            let own = numbers.step_by(step).map(|number| TopicPartition { topic, partition: number as u32 });
            plan.members[*member as usize].extend(own);
        }
    }
    plan
}
