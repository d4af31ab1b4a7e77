//! A group's cause as a review tells it: in the past tense, and with a clock time where Why says "ago". It is made of the
//! same figures as Why.

use crate::diagnosis::cause::Advice;
use crate::diagnosis::cause::figures::{Cause, Millis};
use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::view::GroupView;
use crate::model::figures::{capital, count, plural, rate};
use crate::model::{Name, Tense, Wall};
use crate::output::look::Look;
use crate::output::wording::{advice, group_summary};

/// The greatest width of a name.
const NAME_WIDTH: usize = 40;

/// A sentence without a full stop.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PastCause {
    pub words: String,
    /// When it happened, if it is an event. The words have that time.
    pub at: Option<Wall>,
}

/// The cause that the group had at `then`. `None` if lagtop knew none, or only advised to wait. `clock` writes a time.
pub(crate) fn of(group: &GroupView, then: Wall, clock: &dyn Fn(Wall) -> String, look: &Look) -> Option<PastCause> {
    let advice = group.root_cause_advice()?;
    if let Cause::SlowDeployment { ago_ms: Millis(ago), output_before, output } = advice.found.cause {
        let change = group.changes.iter().rfind(|change| change.began <= then.minus(ago))?;
        let event = format!("{} at {}", change.full_replacement_label(), clock(change.began));
        let words = match output_before.zip(output) {
            Some((before, after)) => format!("Throughput fell from {} to {} with {event}", rate(before), rate(after)),
            None => format!("It fell behind after {event}"),
        };
        return Some(PastCause { words, at: Some(change.began) });
    }
    // The sentence about the rise of the lag covers more input, and has its figures.
    let is_event = |what: &TimelineEventKind| {
        !matches!(
            what,
            TimelineEventKind::Burst { .. } | TimelineEventKind::InputRose { .. } | TimelineEventKind::Recurrence(_)
        )
    };
    let mut observations = group.incident_timeline().into_iter().flat_map(|changed| &changed.events);
    match observations.find(|seen| group.is_explained_by(seen) && is_event(&seen.kind)) {
        Some(seen) => {
            let words = match &seen.kind {
                TimelineEventKind::Members { change: Change { members: (before, after), .. }, .. } => {
                    format!("it went from {before} to {}", plural(*after, "member"))
                }
                other => other.describe(Tense::Past),
            };
            Some(match &seen.kind {
                TimelineEventKind::Members { change, .. } if change.was_unwatched => PastCause {
                    words: format!("Between {} and {}, {words}", clock(change.began), clock(change.ended)),
                    at: None,
                },
                _ => PastCause { words: format!("At {}, {words}", clock(seen.at)), at: Some(seen.at) },
            })
        }
        None => Some(PastCause { words: condition(advice, group, look)?, at: None }),
    }
}

/// What is left to say of a backlog whose rise lagtop has not seen.
pub(crate) fn of_backlog(group: &GroupView) -> Option<String> {
    if group.root_cause_advice().is_some_and(|cause| cause.remedy == "more_members") {
        let (output, input) = (group.rates.consumed?.per_second, group.rates.written?.per_second);
        return Some(format!("It had too few members: they read {} while {} arrived", rate(output), rate(input)));
    }
    (group.judgement.verdict == Verdict::CatchingUp).then(|| "It was working off an older backlog".to_owned())
}

/// A cause that held for a while, and has no time of its own.
fn condition(advice: &Advice, group: &GroupView, look: &Look) -> Option<String> {
    let name = |name: &Name| look.name(name, NAME_WIDTH);
    let place = |topic: &Name, partition: &i32| format!("{}-{partition}", name(topic));
    let member_name = |id: &Name| Some(name(&group.members.iter().find(|member| member.id == *id)?.name()));
    Some(match &advice.found.cause {
        // Their Why already tells what has happened.
        Cause::SlowPoll { .. }
        | Cause::ExpiredSessions { .. }
        | Cause::SharedInstanceId { .. }
        | Cause::SlowerTogether { .. }
        | Cause::NoFasterWithMoreMembers { .. }
        | Cause::PastEnd { .. }
        | Cause::SurplusMembers { .. }
        | Cause::NewTopics { .. }
        | Cause::VanishedBacklog { .. } => advice::why(advice, look)?,
        Cause::Recurrence { .. } => {
            format!(
                "Its rebalances recurred: {}",
                group.rebalances.rhythm()?.describe(Tense::Past, &ToString::to_string)
            )
        }
        Cause::Shared { .. } => capital(&group.shared_cause()?.describe(Tense::Past)),
        Cause::NoLeader { partitions } => format!("{} had no leader", plural(*partitions, "partition")),
        Cause::SkippedRecords { topic, partition, records, possibly_skipped, .. } => {
            match records.saturating_sub(*possibly_skipped) {
                0 => format!(
                    "Its commits may have skipped {} records of {}",
                    count(*possibly_skipped),
                    place(topic, partition)
                ),
                lost => format!("Its commits skipped {} records of {}", count(lost), place(topic, partition)),
            }
        }
        Cause::InputStopped { topic, .. } => format!("The input of {} stopped", name(topic)),
        Cause::OpenTransaction { topic, partition, start_offset, .. } => {
            format!("A transaction stayed open at offset {start_offset} of {}", place(topic, partition))
        }
        Cause::Restoring { .. } => "It may have been restoring its state".to_owned(),
        Cause::LongBatch { .. } => "Its members were in a long batch".to_owned(),
        Cause::StuckCommit { topic, partition, offset, .. } => {
            format!("It did not get past offset {offset} of {}", place(topic, partition))
        }
        Cause::SilentMembers { members, member, .. } => match (members, member.as_ref().and_then(member_name)) {
            (1, Some(member)) => format!("{member} stopped committing, but did not leave"),
            _ => format!("{} stopped committing", plural(*members, "member")),
        },
        Cause::ScatteredStop { partitions, .. } => {
            format!(
                "{} waited while the others went on, perhaps because of a fetch quota",
                plural(*partitions, "partition")
            )
        }
        Cause::TwoSubscriptions { .. } | Cause::TwoWriters { .. } => {
            "Two applications probably shared its group id".to_owned()
        }
        Cause::NoConsumers { partitions, topic, .. } => {
            format!("{} of {} had no consumer", plural(*partitions, "partition"), name(topic))
        }
        Cause::Restarts { restarts, .. } => format!("Its members restarted {restarts} times"),
        Cause::ConstantDelay { .. } => "Its records waited for a constant time, perhaps on purpose".to_owned(),
        Cause::CostlyRecords { topic, partition, capacity } => {
            format!("Records of {} probably cost more: they were read at {}", place(topic, partition), rate(*capacity))
        }
        Cause::SlowMember { member, capacity, peer_rate, .. } => {
            let guess =
                if advice.suspect().is_some() { "A slow member, or slow records" } else { "Probably a slow member" };
            let (member, own, peers) = (member_name(member)?, rate(*capacity), rate(*peer_rate));
            format!("{guess}: {member} read {own}, the others at least {peers}")
        }
        Cause::HotPartition { topic, partition, written, capacity, .. } => {
            let (place, input, speed) = (place(topic, partition), rate(*written), rate(*capacity));
            format!("One partition was the limit: {place} received {input}, and could be read at {speed}")
        }
        Cause::IdleMembers { idle, members, .. } => {
            format!("Its assignor left {idle} of {} idle", plural(*members, "member"))
        }
        Cause::Unmeasured => match advice.remedy {
            "no_input" => "No input arrived for longer than its max-silence".to_owned(),
            "left_behind" => "One new owner after the other failed to move a commit".to_owned(),
            "skewed_lag" | "more_members" => group_summary::unevenness(group, Tense::Past, look)?,
            _ => return None,
        },
        // These are steps or effects, or have an observation that explains them.
        Cause::Retention(_)
        | Cause::Outage { .. }
        | Cause::BrokerTrouble { .. }
        | Cause::BlockedRebalance { .. }
        | Cause::Handover { .. }
        | Cause::QuietMember { .. }
        | Cause::NewPartitions { .. }
        | Cause::Draining { .. }
        | Cause::RecentChange { .. }
        | Cause::SlowDeployment { .. }
        | Cause::EagerProtocol { .. }
        | Cause::NoCommit { .. }
        | Cause::AbandonedTopic { .. } => return None,
    })
}
