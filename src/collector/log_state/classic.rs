//! Groups of the classic protocol in the coordinator log. One record describes the whole group.

use std::collections::BTreeMap;

use super::group::{LogGroup, Surroundings};
use super::membership::{Classic, OwnedSince};
use crate::kafka::generation_of;
use crate::kafka::records::classic::{GroupMetadataValue, MemberMetadata};
use crate::kafka::records::consumer_protocol::{Assignment, Subscription};
use crate::model::{Departure, EventMember, Generation, GroupKind, Wall, What};

impl LogGroup {
    /// Applies a generation that has synced.
    pub(super) fn generation(&mut self, value: GroupMetadataValue, around: &Surroundings<'_>) -> What {
        let consumers = matches!(value.protocol_type.raw(), "consumer" | "");
        self.kind = if consumers { GroupKind::Classic } else { GroupKind::Other(value.protocol_type.clone()) };
        let before = self.classic.take().unwrap_or_default();
        let mut joined_from = BTreeMap::new();
        let mut members = Vec::with_capacity(value.members.len());
        for member in value.members {
            let subscription = consumers.then(|| Subscription::decode(&member.subscription.0).ok()).flatten();
            if let Some(generation) = subscription.as_ref().and_then(generation_of) {
                joined_from.insert(member.member_id.clone(), generation);
            }
            members.push(classic_member(member, subscription, consumers));
        }
        let gone = before.members.into_iter().filter(|old| !members.iter().any(|member| member.id == old.id));
        let nothing = OwnedSince::default();
        let gone = gone.map(|member| {
            let since = before.since.get(&member.id).unwrap_or(&nothing);
            self.departure(member, since, around)
        });
        let gone: Vec<Departure> = gone.collect();
        let since = members.iter().filter_map(|member| {
            let known = before.since.get(&member.id).unwrap_or(&nothing);
            Some((member.id.clone(), known.reassigned(member.held.as_ref()?, around.wall)))
        });
        let since = since.collect();
        self.classic = Some(Classic {
            generation: value.generation,
            simple: value.protocol_type.is_empty(),
            protocol: value.protocol.clone(),
            members: members.clone(),
            joined_from,
            since,
        });
        What::Generation(Box::new(Generation {
            generation: value.generation,
            protocol_type: value.protocol_type,
            protocol: value.protocol,
            joined_at: value.current_state_timestamp.filter(|at| *at > 0).map(Wall),
            members,
            gone,
        }))
    }
}

/// A member of a GroupMetadata record. Only the bytes of consumers can be decoded.
fn classic_member(member: MemberMetadata, subscription: Option<Subscription>, consumers: bool) -> EventMember {
    let held = consumers.then(|| Assignment::partitions(&member.assignment.0));
    let undecodable = held.as_ref().and_then(|held| held.as_ref().err().copied());
    let (subscription, rack) = match subscription {
        Some(subscription) => (Some(subscription.topics.into()), subscription.rack_id),
        None => (None, None),
    };
    EventMember {
        id: member.member_id,
        instance_id: member.group_instance_id,
        client_id: member.client_id,
        host: member.client_host,
        rack,
        subscription,
        rebalance_timeout_ms: member.rebalance_timeout,
        session_timeout_ms: Some(member.session_timeout),
        held: held.and_then(Result::ok),
        undecodable,
        ..EventMember::default()
    }
}
