//! Groups of the classic protocol in the coordinator log. One record describes the whole group.

use std::collections::BTreeMap;

use super::group::{LogGroup, Surroundings};
use super::membership::{Classic, ClassicMember};
use crate::input::kafka::generation_of;
use crate::input::kafka::records::classic::{GroupMetadataValue, MemberMetadata};
use crate::input::kafka::records::consumer_protocol::{Assignment, Subscription};
use crate::model::{Departure, EventMember, Generation, GroupKind, Name, Wall, What};

impl LogGroup {
    /// Applies a generation that has synced.
    pub(super) fn generation(&mut self, value: GroupMetadataValue, around: &Surroundings<'_>) -> What {
        let consumers = matches!(value.protocol_type.raw(), "consumer" | "");
        self.kind = if consumers { GroupKind::Classic } else { GroupKind::Other(value.protocol_type.clone()) };
        let before = self.classic.take().unwrap_or_default();
        let mut previous: BTreeMap<&Name, &ClassicMember> = before.members.iter().map(|it| (&it.who.id, it)).collect();
        let mut members = Vec::with_capacity(value.members.len());
        let mut kept = Vec::with_capacity(value.members.len());
        for member in value.members {
            let subscription = consumers.then(|| Subscription::decode(&member.subscription.0).ok()).flatten();
            let joined_from = subscription.as_ref().and_then(generation_of);
            let member = classic_member(member, subscription, consumers);
            let since = previous.remove(&member.id).map_or_default(|old| old.since.clone());
            let since = member.held.as_ref().map_or_default(|held| since.reassigned(held, around.wall));
            kept.push(ClassicMember { joined_from, since, ..ClassicMember::new(member.clone()) });
            members.push(member);
        }
        let gone = before.members.iter().filter(|old| previous.contains_key(&old.who.id));
        let gone: Vec<Departure> = gone.map(|old| self.departure(old.to_model(), &old.since, around)).collect();
        self.classic = Some(Classic {
            generation: value.generation,
            simple: value.protocol_type.is_empty(),
            protocol: value.protocol.clone(),
            members: kept,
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
