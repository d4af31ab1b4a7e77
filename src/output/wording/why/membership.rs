//! The sentences about members that leave, rebalances that recur or hang, and members that are idle.

use super::When::{self, Now, Then};
use crate::diagnosis::cause::figures::MembershipCause::{
    self, BlockedRebalance, EagerProtocol, ExpiredSessions, IdleMembers, KilledInRollout, NewTopics, Recurrence,
    Restarts, SharedInstanceId, SlowPoll, SurplusMembers, SurplusMembersLeave, TwoSubscriptions, TwoWriters,
};
use crate::diagnosis::cause::figures::{Eviction, Millis, RoundEffect};
use crate::diagnosis::rebalances::RhythmKind;
use crate::model::Tense;
use crate::model::figures::{and_more, capital, duration, plural, times};

pub(super) fn describe(cause: &MembershipCause, when: When<'_>) -> Option<String> {
    Some(match (cause, when) {
        (SlowPoll { longest_ms, limit_ms, who, others, eviction, .. }, Now) => {
            let who = format!("{who}{}", and_more(*others));
            let [took, limit] = [longest_ms, limit_ms].map(|time| time.map(|Millis(time)| duration(time)));
            match eviction {
                Eviction::AllAtOnce => {
                    format!("All members were blocked at once for up to {}, and were evicted", took?)
                }
                Eviction::DespiteRaisedLimit => {
                    format!("{who} is still evicted, although the poll interval was raised to {}", limit?)
                }
                Eviction::MissedRebalance => {
                    format!("The broker removed {who}, which took up to {} to rejoin; limit {}", took?, limit?)
                }
                Eviction::LatePoll => format!("{who} probably took up to {} between polls; limit {}", took?, limit?),
                Eviction::Suspected { rounds } => {
                    format!("{who} left and came back {}: slow polls or restarts", times(*rounds))
                }
            }
        }
        (ExpiredSessions { longest_ms, who, others, rounds, .. }, Now) => format!(
            "{who}{} lost the session {}, and came back within {}",
            and_more(*others),
            times(*rounds),
            duration(longest_ms.0)
        ),
        (KilledInRollout { expired }, Now) => format!(
            "{expired} members vanished without leaving as they were replaced, so the group waited for their sessions"
        ),
        (NewTopics { rebalances }, Now) => {
            format!("{rebalances} rebalances followed a change of its topics, and no member left")
        }
        (SharedInstanceId { instance_id, restarts, within }, Now) => format!(
            "Probably a shared instance id: {instance_id} was replaced {restarts} times in {}",
            duration(*within)
        ),
        (SurplusMembersLeave { left, within, .. }, Now) => {
            format!("{left} members left within {}, and each was surplus: it had no partition", duration(*within))
        }
        (
            SlowPoll { .. }
            | ExpiredSessions { .. }
            | KilledInRollout { .. }
            | NewTopics { .. }
            | SharedInstanceId { .. }
            | SurplusMembersLeave { .. },
            Then(review),
        ) => review.why()?,

        (Restarts { restarts, .. }, Then(_)) => format!("Its members restarted {restarts} times"),

        (Recurrence { pause_ms, rhythm, who, effect, .. }, Now) => {
            let words = rhythm.describe(Tense::Present, &|_| who.as_ref().map_or_default(ToString::to_string));
            // The name of a member keeps its case.
            let words = if matches!(rhythm.kind, RhythmKind::Loop { others: 0, .. }) { words } else { capital(&words) };
            let effect = match effect {
                Some(RoundEffect::StandsStill) => "stands still",
                Some(RoundEffect::GoesOnReading) => "rebalances",
                None => return Some(words),
            };
            format!("{words}. Each time, the group {effect} for {}", duration(pause_ms.0))
        }
        (Recurrence { rhythm, .. }, Then(_)) => {
            format!("Its rebalances recurred: {}", rhythm.describe(Tense::Past, &ToString::to_string))
        }

        (BlockedRebalance { event, .. }, Now) => capital(&event.to_string()),

        (TwoSubscriptions { topic, other_topic }, Now) => {
            format!("Some members subscribe to {topic}, others to {other_topic}: probably two applications")
        }
        (TwoWriters { rewinds, within }, Now) => {
            format!("Commits moved back {rewinds} times in {}: probably two writers", duration(*within))
        }
        (TwoSubscriptions { .. } | TwoWriters { .. }, Then(_)) => {
            "Two applications probably shared its group id".to_owned()
        }

        (IdleMembers { idle, is_kafka_go: true, .. }, Now) => {
            format!("kafka-go's balancers deal each topic by itself, and leave {} idle", plural(*idle, "member"))
        }
        (IdleMembers { idle, members, .. }, Then(_)) => {
            format!("Its assignor left {idle} of {} idle", plural(*members, "member"))
        }

        (EagerProtocol { .. } | SurplusMembers { .. }, _)
        | (Restarts { .. } | IdleMembers { .. }, Now)
        | (BlockedRebalance { .. }, Then(_)) => return None,
    })
}
