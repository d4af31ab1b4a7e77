//! The cause of a critical group in the words of a page. They become labels, so they have no figure that changes.

use crate::diagnosis::cause::Advice;
use crate::diagnosis::cause::figures::{Cause, ExternalCause, MembershipCause, OffsetCause, SpeedCause, StopCause};

/// By remedy. Others get no words, and the page names their remedy.
const CAUSES: &[(&str, &str)] = &[
    ("shared_cause", "it shares a cause with other groups"),
    ("no_leader", "a partition has no leader"),
    ("retention", "retention deletes unread records"),
    ("skipped_records", "it has skipped records"),
    ("vanished_backlog", "its topic or its offsets were deleted with unread records"),
    ("no_input", "its input has stopped"),
    ("broker_trouble", "a broker is slow or lost"),
    ("slow_poll", "members probably take too long between polls"),
    ("blocked_rebalance", "a rebalance waits for a member"),
    ("shared_instance_id", "two processes probably share an instance id"),
    ("restoring", "it may be restoring its state"),
    ("long_batch", "members are in a long batch"),
    ("handover", "new members wait for their partitions"),
    ("fetch_quota", "a fetch quota may hold it back"),
    ("stuck_record", "it is stuck at one offset"),
    ("left_behind", "it may be stuck at one offset"),
    ("open_transaction", "an open transaction holds it"),
    ("silent_members", "members have stopped committing"),
    ("shared_group_id", "two applications probably share its id"),
    ("no_consumers", "records have no consumer"),
    ("waits_on_purpose", "its delay may be intended"),
    ("draining", "it drains a backlog"),
    ("await_effect", "it has not settled after a change"),
    ("slow_deployment", "it probably got slower with a deployment"),
    ("shared_limit", "something behind all members is probably slow"),
    ("costly_records", "some records probably take longer"),
    ("slow_member", "one member is probably slow"),
    ("hot_partition", "one partition receives more than a member can read"),
    ("skewed_lag", "its load is uneven"),
    ("small_topics", "its assignor leaves members idle"),
    ("more_members", "it has too few members for its input"),
    ("where_to_look", "the cause is unknown"),
];

#[derive(Debug, Clone)]
pub(super) struct PagedCause {
    pub words: &'static str,
    /// The broker, partition or member. It may be empty.
    pub subject: String,
}

impl PagedCause {
    pub(super) fn of(cause: &Advice) -> Option<Self> {
        let (_, words) = CAUSES.iter().find(|(remedy, _)| *remedy == cause.remedy)?;
        let (found, scale_out) = (&cause.found.cause, &cause.found.step.scale_out);
        // A member id would be a new series after each restart.
        let subject = match (found, found.partition(), &scale_out.host, &scale_out.topic) {
            (_, Some((topic, number)), ..) => format!("partition {topic}-{number}"),
            (Cause::External(ExternalCause::BrokerTrouble { broker, .. }), ..) => format!("broker {broker}"),
            (Cause::Membership(MembershipCause::SharedInstanceId { instance_id, .. }), ..) => {
                format!("member {instance_id}")
            }
            (
                Cause::Stop(StopCause::SilentMembers { host: Some(host), .. })
                | Cause::Speed(SpeedCause::SlowMember { host: Some(host), .. }),
                ..,
            )
            | (_, _, Some(host), _) => format!("member on {host}"),
            (
                Cause::Offset(OffsetCause::VanishedBacklog { topic, .. })
                | Cause::External(ExternalCause::InputStopped { topic, .. })
                | Cause::Membership(MembershipCause::TwoSubscriptions { topic, .. })
                | Cause::Stop(StopCause::NoConsumers { topic, .. }),
                ..,
            )
            | (.., Some(topic)) => format!("topic {topic}"),
            (Cause::External(ExternalCause::Shared { subject: Some(subject), .. }), ..) => subject.to_string(),
            _ => String::new(),
        };
        Some(Self { words, subject })
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn each_cause_belongs_to_a_remedy() {
        for (name, _) in super::CAUSES {
            assert!(crate::diagnosis::cause::catalog::REMEDIES.iter().any(|remedy| remedy.name == *name), "{name}");
        }
    }
}
