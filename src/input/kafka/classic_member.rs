//! What both clients read from a classic group's protocol type and from its members' own bytes.

use super::records::consumer_protocol::{Subscription, cooperative_sticky_generation};
use crate::model::{GroupKind, Member, Name};

/// The kind of a group with the classic protocol. One that never had a member has no protocol type.
pub(super) fn classic_kind(protocol_type: &str) -> GroupKind {
    match protocol_type {
        "" | "consumer" => GroupKind::Classic,
        other => GroupKind::Other(Name::new(other)),
    }
}

/// Adds what a member's ConsumerProtocolSubscription says. It stays unknown if the bytes cannot be decoded.
pub(super) fn add_subscription(member: &mut Member, metadata: &[u8]) {
    if let Ok(subscription) = Subscription::decode(metadata) {
        member.joined_from = generation_of(&subscription);
        member.rack = subscription.rack_id;
        member.subscription = Some(subscription.topics.into());
    }
}

/// The generation from which a member joined. Before version 2, only cooperative-sticky's user data has it.
pub(crate) fn generation_of(subscription: &Subscription) -> Option<i32> {
    match (subscription.generation_id, &subscription.user_data) {
        (Some(generation @ 0..), _) => Some(generation),
        (_, Some(bytes)) if bytes.0.len() == 4 => cooperative_sticky_generation(&bytes.0).ok().flatten(),
        _ => None,
    }
}
