//! Backlogs that need no action now: one by design, one that drains, and one whose cure is under way.

use std::time::Duration;

use super::diagnosis::Cause;
use super::frameworks::Delay;
use super::{
    CAPACITY, CONSUMER_GROUPS, Case, Evidence, FETCH_QUOTA, Found, LEFT_BEHIND, MORE_MEMBERS, Remedy, STUCK_RECORD,
    TOO_SLOW, rate,
};
use crate::health::changes::Change;
use crate::health::lag_rise::RiseCause;
use crate::health::tuning::AGE_MARGIN;
use crate::health::verdict::{Distance, rules};
use crate::health::{Drain, Reason, Severity};
use crate::model::GroupKind;
use crate::model::figures::{capital, duration, plural};

pub(crate) const WAITS_ON_PURPOSE: Remedy = Remedy {
    name: "waits_on_purpose",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: TOO_SLOW,
    find: waits_on_purpose,
    #[cfg(test)]
    docs: "The age of its records is steady in a whole topic, or its [framework](#frameworks) waits by design. Not if \
           the group was fine until its lag rose, or if it reads less than it receives. The advice has the \
           configuration that accepts this age, and silences advice on capacity. A group that reads exactly as much \
           as it receives looks the same, until more members leave the age as it is. Figures: `level_ms`. Settings: \
           `time-lag`.",
};

fn waits_on_purpose(case: &Case<'_>) -> Option<Found> {
    let level = case.judgement.reasons.iter().find_map(|finding| match finding.reason {
        Reason::Distance(Distance::Steady { level, .. }) if case.backlogs().any(|(_, it)| it.may_wait) => Some(level),
        _ => None,
    });
    let is_growing = case.judgement.severity == Severity::Critical;
    let scaled = case.scale_out().filter(|change| change.after.is_some());
    let level = level.filter(|_| !is_growing && !scaled.is_some_and(Change::has_helped));
    let (why, is_proven) = match (case.framework.waits, scaled.map(|change| change.members)) {
        _ if !TOO_SLOW.contains(&case.reason()?) => return None,
        (Some(Delay::ByDesign(why)), _) => (why.to_owned(), true),
        (Some(Delay::CommitsTrail), _) if !is_growing => return Some(commits_trail(case, level)),
        _ if level.is_none() || case.drain == Drain::Never => return None,
        (_, Some((from, to))) => {
            (format!("The age is the same with {to} members as with {from}: it waits on purpose"), true)
        }
        _ => ("The delay is constant: it is intended, or there is no spare capacity".to_owned(), false),
    };
    let action = match level {
        Some(_) if is_proven => "Set its time-lag in [[thresholds.group]]",
        Some(_) => "Add a member or, if the delay is intended, set its time-lag in [[thresholds.group]]",
        None if is_growing => "Check the consumer's log: the age grows beyond any fixed delay",
        None => "Nothing: this delay is expected",
    };
    let found = Found::because(why, action).figures([("level_ms", level)]).silencing(CAPACITY);
    let found = level.into_iter().fold(found, |found, level| case.accepting(found, level + AGE_MARGIN));
    Some(if is_proven { found } else { found.or_else(&MORE_MEMBERS) })
}

/// Offsets do not show which tool commits without members. A Flink job may be late for real, so nothing is called expected.
fn commits_trail(case: &Case<'_>, level: Option<Duration>) -> Found {
    let why = "It commits without members, as MirrorMaker, Flink and Spark do, so its commits may trail its work";
    let found =
        Found::because(why.to_owned(), "Check the lag in the job's own metrics, or in MirrorMaker's source cluster")
            .adding(
                "MirrorMaker's commits trail by its sync interval and offset.lag.max, and Flink's by a checkpoint.",
            );
    let found = found.figures([("level_ms", level)]).silencing(CAPACITY);
    level.into_iter().fold(found, |found, level| case.accepting(found, level + AGE_MARGIN))
}

pub(crate) const HANDOVER: Remedy = Remedy {
    name: "handover",
    source: "KIP-848",
    evidence: Evidence::Facts,
    answers: &[&rules::STUCK, &rules::BEHIND, &rules::BEHIND_BY, &rules::NO_TREND, &rules::CATCHING_UP],
    find: handover,
    #[cfg(test)]
    docs: "Members have joined a KIP-848 group, and wait for partitions whose owners still commit. An owner gives up a \
           partition between two batches, and its successor commits a batch later. Silences advice on records, quotas \
           and capacity. Figures: `joined`, `lasting_ms`.",
};

fn handover(case: &Case<'_>) -> Option<Found> {
    let ongoing = case.rebalances.ongoing.as_ref().filter(|it| it.joined.count > it.gone.count)?;
    let is_handover = *case.kind == GroupKind::Consumer && case.finding(&rules::SILENT).is_none();
    case.reason().filter(|reason| is_handover && HANDOVER.answers.contains(reason))?;
    let (joined, lasting) = (plural(ongoing.joined.count, "member"), duration(ongoing.lasting));
    let why = format!("{joined} joined {lasting} ago, and partitions move when their owners finish a batch");
    let found = Found::because(why, "Wait until the new members have committed");
    let found = found.figure("joined", ongoing.joined.count).figure("lasting_ms", ongoing.lasting);
    Some(found.silencing(&[FETCH_QUOTA, STUCK_RECORD, LEFT_BEHIND]).silencing(CAPACITY))
}

pub(crate) const DRAINING: Remedy = Remedy {
    name: "draining",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: TOO_SLOW,
    find: draining,
    #[cfg(test)]
    docs: "The severity is still warn or critical, but the backlog drains within `--drain-within`, or has begun to. \
           The text says where it came from, if that was seen. Figures: `drain_ms`.",
};

fn draining(case: &Case<'_>) -> Option<Found> {
    case.cause().filter(|cause| *cause == Cause::Draining && case.judgement.severity <= Severity::Warn)?;
    let (action, time) = match case.drain {
        drain @ Drain::In(time) => (format!("Wait: the backlog drains in {drain}"), Some(time)),
        _ => ("Wait for the next commits before you change anything".to_owned(), None),
    };
    let found = origin(case).map_or_else(|| Found::new(format!("{action}.")), |why| Found::because(why, &action));
    Some(found.figures([("drain_ms", time)]))
}

/// Where a backlog came from.
fn origin(case: &Case<'_>) -> Option<String> {
    let rise = case.context.lag_rise.as_ref()?;
    let (ago, lasted) = (duration(case.now.since(rise.began)), duration(rise.lasted));
    let absence = case.context.changes.windows(2).rfind(|it| it[0].members.1 == 0 && it[1].ended > rise.began);
    Some(match (rise.cause, rise.before, absence) {
        (RiseCause::Rewind, ..) => format!("Its offsets were moved back {ago} ago, so it reads records again"),
        (.., Some([left, back])) => format!("It had no members for {}", duration(back.began.since(left.ended))),
        _ if case.explanation().is_some() => capital(&case.explanation()?.what.to_string()),
        (RiseCause::OutputDown, Some(before), _) => {
            format!("Throughput fell from {} to {} for {lasted}", rate(before.output), rate(rise.during.output))
        }
        _ => return None,
    })
}

pub(crate) const AWAIT_EFFECT: Remedy = Remedy {
    name: "await_effect",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: TOO_SLOW,
    find: await_effect,
    #[cfg(test)]
    docs: "Members were added or replaced, or the assignor changed, less than 5 min ago, and the throughput since \
           is not known yet. Another assignor also gets that time if the group reads more than it receives. New members without partitions are no change. Figures: `ago_ms`.",
};

fn await_effect(case: &Case<'_>) -> Option<Found> {
    let Cause::ChangeUnderWay { change } = case.cause()? else { return None };
    let change = &case.context.changes[change];
    let what = change.describe("to");
    let ago = case.now.since(change.ended);
    let (text, action) = match change.after {
        Some(_) => (
            format!("Wait: since the last change ({what}), it reads more than it receives."),
            "Wait: it reads more than it receives since then",
        ),
        None => (
            format!("Wait: the effect of the last change ({what}) is not measured yet."),
            "Wait until the effect of that change is measured",
        ),
    };
    let found = Found::new(text).brief(format!("Changed {} ago: {what}", duration(ago)), action.to_owned());
    Some(found.figure("ago_ms", ago).silencing(CAPACITY))
}
