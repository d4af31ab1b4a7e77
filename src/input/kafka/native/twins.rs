//! Finds brokers whose addresses lead to the same one, as when two are mapped to one port-forward. That broker lists its
//! own groups twice, and nothing would show that the other's are missing. No response says which broker sent it.

use std::collections::{BTreeMap, BTreeSet};

use kafka_protocol::messages::ListGroupsResponse;

use super::pool::Pool;
use crate::input::kafka::error::{CallError, code};
use crate::input::kafka::{Address, BrokerMap, ConnectError, Log, Properties, TopicAnswer, lock};
use crate::model::Name;

pub(super) struct Twins {
    map: BrokerMap,
    /// With TLS, one port may serve many brokers, by the name in the handshake.
    uses_tls: bool,
}

/// What a broker answered, and where.
struct Listed<'a> {
    broker: i32,
    target: Address,
    body: &'a ListGroupsResponse,
}

/// Two brokers that seem to be one.
#[derive(Debug, PartialEq, Eq)]
struct Suspects {
    brokers: [i32; 2],
    share_target: bool,
}

impl Twins {
    pub(super) fn new(properties: Properties<'_>) -> Result<Self, ConnectError> {
        Ok(Self { map: properties.broker_map()?, uses_tls: properties.uses_tls() })
    }

    /// An error for each broker that did not answer for itself. `has_duplicates` is whether two listed the same group.
    pub(super) async fn check(
        &self,
        pool: &Pool,
        answers: &[(i32, &ListGroupsResponse)],
        has_duplicates: bool,
    ) -> Vec<CallError> {
        let listed: Vec<Listed<'_>> = {
            let brokers = &lock(&pool.context.directory).brokers;
            let listed = |(broker, body)| {
                Some(Listed { broker, target: self.map.reachable(brokers.get(&broker)?).clone(), body })
            };
            answers.iter().copied().filter_map(listed).collect()
        };
        let mut suspects = suspects(&listed, self.uses_tls, has_duplicates);
        if suspects.iter().any(|suspects| !suspects.share_target) && lacks_coordinator_log(pool).await {
            // A service that keeps its groups elsewhere may list all of them at every broker.
            suspects.retain(|suspects| suspects.share_target);
        }
        let error = |Suspects { brokers: [first, second], .. }| {
            let text = format!(
                "the addresses of brokers {first} and {second} lead to the same broker; each needs its own port-forward and --broker-map"
            );
            CallError::local(code::TRANSPORT, text)
        };
        suspects.into_iter().map(error).collect()
    }
}

async fn lacks_coordinator_log(pool: &Pool) -> bool {
    let topic = [Name::new(Log::Groups.topic())];
    pool.metadata(Some(&topic))
        .await
        .is_ok_and(|metadata| matches!(metadata.topics.get(&topic[0]), Some(TopicAnswer::Gone)))
}

/// Brokers that are reached at the same plaintext port, or that list exactly the same groups. A group has one coordinator.
fn suspects(listed: &[Listed<'_>], uses_tls: bool, has_duplicates: bool) -> Vec<Suspects> {
    let (mut by_target, mut by_groups) = (BTreeMap::new(), BTreeMap::new());
    let twin = listed.iter().filter_map(|this| {
        let mut first = Some(*by_target.entry(&this.target).or_insert(this))
            .filter(|first| !uses_tls && first.broker != this.broker);
        if has_duplicates && !this.body.groups.is_empty() {
            let groups: BTreeSet<&str> = this.body.groups.iter().map(|group| group.group_id.as_str()).collect();
            first =
                first.or(Some(*by_groups.entry(groups).or_insert(this)).filter(|first| first.broker != this.broker));
        }
        first.map(|first| Suspects { brokers: [first.broker, this.broker], share_target: first.target == this.target })
    });
    twin.collect()
}

#[cfg(test)]
mod tests {
    use kafka_protocol::messages::GroupId;
    use kafka_protocol::messages::list_groups_response::ListedGroup;

    use super::*;

    /// The suspects among brokers 1 to 3, each with its port and its groups, which are letters.
    fn pairs(brokers: [(u16, &str); 3], uses_tls: bool) -> Vec<[i32; 2]> {
        let group = |id: char| ListedGroup::default().with_group_id(GroupId(id.to_string().into()));
        let bodies =
            brokers.map(|(_, ids)| ListGroupsResponse::default().with_groups(ids.chars().map(group).collect()));
        let listed = (1..).zip(brokers).zip(&bodies);
        let listed: Vec<_> = listed
            .map(|((broker, (port, _)), body)| Listed { broker, target: Address::new("h", port), body })
            .collect();
        suspects(&listed, uses_tls, true).into_iter().map(|suspects| suspects.brokers).collect()
    }

    #[test]
    fn two_addresses_of_one_broker_are_found() {
        assert_eq!(pairs([(1, ""), (1, ""), (3, "c")], false), [[1, 2]], "one port");
        assert_eq!(pairs([(1, "ab"), (2, "c"), (3, "ba")], true), [[1, 3]], "two tunnels to one broker");
        assert!(pairs([(1, "ab"), (2, "bc"), (3, "")], false).is_empty(), "a group that moves");
        assert!(pairs([(1, ""), (1, ""), (1, "a")], true).is_empty(), "an ingress that routes by name");
    }
}
