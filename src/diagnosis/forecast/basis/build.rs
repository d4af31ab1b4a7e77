//! Builds a [`Basis`], the input of forecasts and plans, from what lagtop has observed, and lists the assumptions that this needs.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::time::Duration;

use super::Basis;
use crate::assign::{GroupInput, MemberInput, Protocol, TopicInput, TopicPartition};
use crate::diagnosis::evidence::{PartitionLag, PartitionView, Reset, Workload};
use crate::diagnosis::forecast::Pace;
use crate::model::{
    Cluster, Description, FlatGroup, FlatMember, GroupKind, Name, PartitionTable, Snapshot, Topic, TopicSet,
};

/// The observations of one group from which a [`Basis`] is built.
pub(crate) struct Facts<'a> {
    pub kind: &'a GroupKind,
    pub description: &'a Description,
    pub snapshot: &'a Snapshot,
    /// The group's partitions with their lags and rates, sorted by topic and partition number.
    pub partitions: &'a [PartitionView],
    /// The `auto.offset.reset` to assume for partitions without a commit.
    pub reset: Reset,
    /// Some member's assignment differs from its target assignment (KIP-848).
    pub reconciling: bool,
    /// How many records per second each member can process, by member id.
    pub capacity: &'a BTreeMap<Name, f64>,
    /// How long rebalances of this group take.
    pub rebalance: Option<Duration>,
}

impl Basis {
    /// Builds the input of a plan. The members' assignments come from `group`, and everything else from `facts`.
    pub(crate) fn from_flat_group(group: &FlatGroup, facts: &Facts<'_>) -> Self {
        let mut basis = Self {
            protocol: match facts.kind {
                GroupKind::Classic => Some(Protocol::Classic),
                GroupKind::Consumer => Some(Protocol::Consumer),
                GroupKind::Share => Some(Protocol::Share),
                _ => None,
            },
            assignor: facts.description.assignor.clone(),
            input: GroupInput::default(),
            pace: Pace { capacity: facts.capacity.clone(), rebalance: facts.rebalance, ..Pace::default() },
            uncommitted: Vec::new(),
            reset: facts.reset,
            assumptions: assumption_sentences(facts),
        };
        let topic_indexes = basis.add_topics(facts);
        basis.add_consumption_rates(facts, &topic_indexes);
        basis.add_members(group, &topic_indexes);
        basis.with_reset(facts.reset)
    }

    /// Replaces the present input by its mean over whole cycles wherever a member's workload expects that.
    pub(crate) fn with_expected_input(mut self, workloads: &[Workload], partitions: &[PartitionView]) -> Self {
        let rates =
            workloads.iter().filter_map(|workload| workload.cycle_input.as_ref()).flat_map(|input| &input.by_partition);
        for (index, mean_rate) in rates {
            let row = &partitions[*index];
            let topic = self.input.topics.iter().position(|topic| topic.name == row.topic);
            if let Some(rate) = topic.and_then(|topic| self.pace.written[topic].get_mut(row.partition as usize)) {
                *rate = Some(rounded(*mean_rate));
            }
        }
        if workloads.iter().any(|workload| workload.cycle_input.is_some()) {
            self.assumptions
                .push("the input comes in bursts or waves; forecasts use its mean over the last cycle".to_owned());
        }
        self
    }

    /// Adds the group's topics with their lags and produce rates. Returns the index of each topic by name.
    fn add_topics<'a>(&mut self, facts: &Facts<'a>) -> BTreeMap<&'a Name, u32> {
        let mut topic_indexes: BTreeMap<&Name, u32> = BTreeMap::new();
        let with_racks = facts.description.members.iter().any(|member| member.rack.is_some());
        let brokers = if with_racks { facts.snapshot.cluster.as_ref() } else { None };
        let Self { input, pace, uncommitted, .. } = self;
        // Every view keeps its basis, so unused capacity in these vectors would add up.
        let topics = facts.partitions.chunk_by(|a, b| a.topic == b.topic).count();
        input.topics.reserve_exact(topics);
        input.members.reserve_exact(facts.description.members.len());
        pace.written.reserve_exact(topics);
        pace.backlog.reserve_exact(topics);
        for partition in facts.partitions {
            let at = *topic_indexes.entry(&partition.topic).or_insert_with(|| {
                let topic =
                    topic_for_assignor(&partition.topic, facts.snapshot.topics.get(&partition.topic), brokers, input);
                pace.written.push(vec![None; topic.lags.len()]);
                pace.backlog.push(vec![0; topic.lags.len()]);
                input.topics.push(topic);
                input.topics.len() as u32 - 1
            }) as usize;
            let Ok(number) = usize::try_from(partition.partition) else { continue };
            let Some(lag) = input.topics[at].lags.get_mut(number) else { continue };
            *lag = lag_for_planning(&partition.lag);
            let tp = TopicPartition { topic: at as u32, partition: number as u32 };
            match partition.lag {
                PartitionLag::NoCommit { held } => uncommitted.push((tp, held.unwrap_or(0))),
                PartitionLag::NoLeader | PartitionLag::Unknown => pace.unknown_lags.push(tp),
                _ => {}
            }
            pace.written[at][number] = partition.rates.written.map(|rate| rounded(rate.per_second));
            pace.backlog[at][number] = partition.rates.backlog_among(*lag);
        }
        // A subscribed topic without partitions does not exist, or lagtop may not see it.
        for topic in facts.description.subscriptions().flatten() {
            if !topic_indexes.contains_key(topic) {
                input.topics.push(TopicInput { name: topic.clone(), ..TopicInput::default() });
                pace.written.push(Vec::new());
                pace.backlog.push(Vec::new());
                topic_indexes.insert(topic, input.topics.len() as u32 - 1);
            }
        }
        topic_indexes
    }

    /// Adds the consumption rate of each partition. Only [`Self::relative_record_cost_by_topic`] needs these rates, so
    /// a group with one topic or without a measured capacity gets none.
    fn add_consumption_rates(&mut self, facts: &Facts<'_>, topic_indexes: &BTreeMap<&Name, u32>) {
        if topic_indexes.len() < 2 || facts.capacity.is_empty() {
            return;
        }
        self.pace.consumed = self.pace.written.iter().map(|rates| vec![None; rates.len()]).collect();
        for partition in facts.partitions {
            let rates = &mut self.pace.consumed[topic_indexes[&partition.topic] as usize];
            if let Some(rate) = usize::try_from(partition.partition).ok().and_then(|number| rates.get_mut(number)) {
                *rate = partition.rates.consumed.map(|rate| rounded(rate.per_second));
            }
        }
    }

    /// Adds the members with their subscriptions and assignments. A member whose subscription is unknown is assumed to
    /// subscribe to every topic that any member reads.
    fn add_members(&mut self, group: &FlatGroup, topic_indexes: &BTreeMap<&Name, u32>) {
        let owned_by_any = LazyCell::new(|| {
            let assigned = group.members().flat_map(FlatMember::assigned);
            let assigned = assigned.filter(|(_, numbers)| !numbers.is_empty()).map(|(topic, _)| topic);
            let owned = assigned.chain(group.outline.subscriptions().flatten());
            let mut owned: Vec<u32> = owned.filter_map(|topic| topic_indexes.get(topic).copied()).collect();
            owned.sort_unstable();
            owned.dedup();
            owned
        });
        // The previous member's subscription, with the indexes of its topics. The next member usually has the same one.
        let mut last: Option<(&TopicSet, Vec<u32>)> = None;
        for flat in group.members() {
            let member = flat.outline;
            let topics = match (&member.subscription, &last) {
                (Some(topics), Some((known, topic_indexes))) if topics.is_shared_with(known) => topic_indexes.clone(),
                (Some(topics), _) => {
                    let found: Vec<u32> = topics.iter().filter_map(|topic| topic_indexes.get(topic).copied()).collect();
                    last = Some((topics, found.clone()));
                    found
                }
                (None, _) => (*owned_by_any).clone(),
            };
            let assigned = flat.assigned().filter_map(|(topic, numbers)| Some((*topic_indexes.get(topic)?, numbers)));
            let mut owned = Vec::with_capacity(flat.assignment.map_or(0, PartitionTable::partition_count));
            for (topic, numbers) in assigned {
                let numbers = numbers.iter().filter_map(|number| u32::try_from(*number).ok());
                owned.extend(numbers.map(|partition| TopicPartition { topic, partition }));
            }
            let rack = member.rack.as_ref().map(|rack| self.input.rack(rack.raw()));
            self.input.members.push(MemberInput {
                id: member.id.clone(),
                instance_id: member.instance_id.clone(),
                rack,
                topics,
                owned,
                generation: member.joined_from,
                user_data_generation: None,
            });
        }
    }
}

fn assumption_sentences(facts: &Facts<'_>) -> Vec<String> {
    let mut assumptions = Vec::new();
    let guessed = |partition: &&PartitionView| {
        !matches!(partition.lag, PartitionLag::NoCommit { .. } | PartitionLag::TopicGone | PartitionLag::PartitionGone)
            && !matches!(partition.lag, PartitionLag::Stale { .. })
            && partition.lag.readable().is_none()
    };
    let stale = facts.partitions.iter().filter(|partition| matches!(partition.lag, PartitionLag::Stale { .. })).count();
    if stale > 0 {
        assumptions.push(format!("{stale} partitions count their last known lag"));
    }
    let unknown = facts.partitions.iter().filter(guessed).count();
    if unknown > 0 {
        assumptions.push(format!("{unknown} partitions with unknown lag count 0"));
    }
    if facts.reconciling {
        assumptions.push("members are reconciling; the plan uses their current partitions".to_owned());
    }
    if facts.description.members.iter().any(|member| member.subscription.is_none()) {
        assumptions.push("subscriptions unknown; assumes all members subscribe to all owned topics".into());
    }
    assumptions
}

/// Converts a topic to the form that assignors take. `cluster` supplies the brokers' racks, and is given only if
/// members have racks. The rack names are registered in `input`.
fn topic_for_assignor(
    name: &Name,
    topic: Option<&Topic>,
    cluster: Option<&Cluster>,
    input: &mut GroupInput,
) -> TopicInput {
    let partitions = topic.map(|topic| topic.partitions.len() as u32).filter(|count| *count > 0);
    let racks = cluster.zip(topic).map(|(cluster, topic)| {
        let rack = |broker: &i32| cluster.brokers.get(broker)?.rack.clone();
        let of_partition = |replicas: &[i32], input: &mut GroupInput| {
            replicas.iter().filter_map(rack).map(|rack| input.rack(rack.raw())).collect::<Vec<u32>>()
        };
        topic.partitions.iter().map(|partition| of_partition(&partition.replicas, input)).collect::<Vec<_>>()
    });
    TopicInput {
        name: name.clone(),
        id: topic.and_then(|topic| topic.id),
        partitions,
        racks: racks.filter(|racks| racks.iter().any(|racks| !racks.is_empty())).unwrap_or_default(),
        lags: vec![0; partitions.unwrap_or(0) as usize],
    }
}

/// The lag that plans count for a partition, in records: the last known lag if it is stale, and 0 if it is unknown.
/// [`Basis::with_reset`] later sets the lag of partitions without a commit.
fn lag_for_planning(lag: &PartitionLag) -> u64 {
    match lag {
        PartitionLag::Stale { last, .. } => *last,
        lag => lag.readable().unwrap_or(0),
    }
}

/// Rounds a rate to three decimals, so that a saved plan has the same figure as the screen.
pub(crate) fn rounded(per_second: f64) -> f64 {
    (per_second * 1000.0).round() / 1000.0
}
