//! Backlogs that need no action now: one by design, one that drains, and one whose cure is under way.

use std::time::Duration;

use super::unexplained::ask_for_start;
use crate::cause::case::frameworks::Delay;
use crate::cause::case::speeds::Owner;
use crate::cause::lag_rise::RiseCause;
use crate::cause::{Answers, CONSUMER_GROUPS, Case, Evidence, Found, MORE_MEMBERS, Remedy};
use crate::evidence::Drain;
use crate::model::GroupKind;
use crate::model::figures::rate;
use crate::model::figures::{capital, duration, plural};
use crate::plan;
use crate::rank::{Severity, Verdict};
use crate::rebalances::Change;
use crate::tuning::{AGE_MARGIN, RATE_ROSE};
use crate::verdict::Distance::{self, Behind, BehindBy};
use crate::verdict::{Reason, rules};

pub(crate) const WAITS_ON_PURPOSE: Remedy = Remedy {
    name: "waits_on_purpose",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Slowness(&[]),
    #[cfg(test)]
    docs: "The age of its records is steady in a whole topic, or its [framework](#frameworks) waits by design. Not if \
           the group was fine until its lag rose, or if it reads less than it receives. The advice has the \
           configuration that accepts this age. A group that reads exactly as much \
           as it receives looks the same, until more members leave the age as it is. Figures: `level_ms`. Settings: \
           `time-lag`.",
};

pub(in crate::cause) fn waits_on_purpose(case: &Case<'_>) -> Option<Found> {
    let level = case.judgement.reasons.iter().find_map(|finding| match finding.reason {
        Reason::Distance(Distance::Steady { level, .. }) if case.partitions.iter().any(|row| case.may_wait(row)) => {
            Some(level)
        }
        _ => None,
    });
    let is_growing = case.judgement.severity == Severity::Critical;
    let scaled = case.scale_out().filter(|change| change.after.is_some());
    let level = level.filter(|_| !is_growing && !scaled.is_some_and(Change::has_helped));
    let (why, is_proven) = match (case.framework.waits, scaled.map(|change| change.members)) {
        _ if !WAITS_ON_PURPOSE.answers.contains(case.reason()?) => return None,
        (Some(Delay::ByDesign(why)), _) => (why.to_owned(), true),
        (Some(Delay::CommitsTrail), _) if !is_growing => return Some(commits_trail(case, level)),
        _ if level.is_none() || case.predicted.drain == Drain::Never => return None,
        (_, Some((from, to))) => {
            (format!("Going from {from} to {to} members did not cut the delay: it is probably intended"), true)
        }
        _ => ("The delay is constant: it is intended, or there is no spare capacity".to_owned(), false),
    };
    let action = match level {
        Some(_) if is_proven => "Set its time-lag in [[thresholds.group]]",
        Some(_) => "Check whether its members are busy; if they wait, set its time-lag in [[thresholds.group]]",
        None if is_growing => "Check the consumer's log: the age grows beyond any fixed delay",
        None => "Nothing: this delay is expected",
    };
    let found = Found::because(why, action).figures([("level_ms", level)]);
    let found = level.into_iter().fold(found, |found, level| case.accepting(found, level + AGE_MARGIN));
    Some(if is_proven { found } else { found.adding("If they are busy, add a member.").or_else(&MORE_MEMBERS) })
}

/// Offsets do not show which tool commits without members. A Flink job may be late for real, so nothing is called expected.
fn commits_trail(case: &Case<'_>, level: Option<Duration>) -> Found {
    let why = "It commits without members, as MirrorMaker, Flink and Spark do, so its commits may trail its work";
    let found =
        Found::because(why.to_owned(), "Check the lag in the job's own metrics, or in MirrorMaker's source cluster")
            .adding(
                "MirrorMaker's commits trail by its sync interval and offset.lag.max, and Flink's by a checkpoint.",
            );
    let found = found.figures([("level_ms", level)]);
    level.into_iter().fold(found, |found, level| case.accepting(found, level + AGE_MARGIN))
}

pub(crate) const HANDOVER: Remedy = Remedy {
    name: "handover",
    source: "KIP-848",
    evidence: Evidence::Facts,
    answers: Answers::Slowness(&[&rules::STUCK]),
    #[cfg(test)]
    docs: "Members have joined a KIP-848 group, and wait for partitions whose owners still commit. An owner gives up a \
           partition between two batches, and its successor commits a batch later. Figures: `joined`, `lasting_ms`.",
};

pub(in crate::cause) fn handover(case: &Case<'_>) -> Option<Found> {
    let ongoing = case.rebalances.ongoing.as_ref().filter(|it| it.joined.count > it.gone.count)?;
    let is_handover = case.kind == GroupKind::Consumer && case.finding(&rules::SILENT).is_none();
    case.reason().filter(|reason| is_handover && HANDOVER.answers.contains(reason))?;
    let (joined, lasting) = (plural(ongoing.joined.count, "member"), duration(ongoing.lasting));
    let why = format!("{joined} joined {lasting} ago, and partitions move when their owners finish a batch");
    let found = Found::because(why, "Wait until the new members have committed");
    Some(found.figure("joined", ongoing.joined.count).figure("lasting_ms", ongoing.lasting))
}

pub(crate) const DRAINING: Remedy = Remedy {
    name: "draining",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Slowness(&[]),
    #[cfg(test)]
    docs: "The severity is still warn or critical, but the backlog drains within `--drain-within`, or has begun to. \
           If a member is still slow, the verdict must be CATCHING UP. Figures: `drain_ms`.",
};

pub(in crate::cause) fn draining(case: &Case<'_>) -> Option<Found> {
    if !drains(case) {
        return None;
    }
    // The severity rests on the measured lag, which may be a small part of what the group has to read.
    if let Some(question) = ask_for_start(case) {
        return Some(question);
    }
    if case.judgement.severity > Severity::Warn {
        return None;
    }
    let (action, time) = match case.predicted.drain {
        drain @ Drain::In(time) => (format!("Wait: the backlog drains in {drain}"), Some(time)),
        _ => ("Wait for the next commits before you change anything".to_owned(), None),
    };
    let found = origin(case, &action).unwrap_or_else(|| Found::new(format!("{action}.")));
    Some(found.figures([("drain_ms", time)]).row(plan::Change::Leave))
}

/// Whether the backlog goes away in time, or nothing shows yet that it does not.
pub(in crate::cause) fn drains(case: &Case<'_>) -> bool {
    let is_replay = case.lag_rise.as_ref().is_some_and(|rise| rise.cause == RiseCause::Rewind);
    let mut behind = case.speeds.behind().peekable();
    let all_gain = behind.peek().is_some() && behind.all(|owner| owner.speed > Some(RATE_ROSE * owner.input));
    let drains = match (case.predicted.drain, case.judgement.lead().map(|lead| lead.reason)) {
        (Drain::In(time), _) => time <= case.around.drain_within,
        // What is seen to grow does not drain, whatever the rates promise.
        (Drain::Never, _)
        | (_, Some(Reason::Distance(Behind { growing: true, .. } | BehindBy { growing: true, .. }))) => false,
        // A drain time takes several commits. After a reset, or while every member gains, waiting for them is safe.
        _ => case.judgement.verdict == Verdict::CatchingUp || is_replay || all_gain,
    };
    // Members that are still slow gain only while the input is low. A forecast does not clear them, only a real turn.
    let may_be_lull =
        case.judgement.verdict != Verdict::CatchingUp && case.speeds.behind().any(Owner::has_surely_slowed);
    drains && !may_be_lull && case.speeds.is_too_slow && case.finding(&rules::STEADILY_BEHIND).is_none()
}

/// Where a backlog came from.
fn origin(case: &Case<'_>, action: &str) -> Option<Found> {
    let rise = case.lag_rise.as_ref()?;
    let (ago, lasted) = (duration(case.now.since(rise.began)), duration(rise.lasted));
    let absence = case.changes.windows(2).rfind(|it| it[0].members.1 == 0 && it[1].ended > rise.began);
    let seen = case.observed(|_| true).filter(|_| rise.cause != RiseCause::Rewind && absence.is_none());
    let why = match (rise.cause, rise.before, absence) {
        (RiseCause::Rewind, ..) => format!("Its offsets were moved back {ago} ago, so it reads records again"),
        (.., Some([left, back])) => format!("It had no members for {}", duration(back.began.since(left.ended))),
        _ if seen.is_some() => capital(&seen?.what.to_string()),
        (RiseCause::OutputDown, Some(before), _) => {
            format!("Throughput fell from {} to {} for {lasted}", rate(before.output), rate(rise.during.output))
        }
        _ => return None,
    };
    Some(Found::because(why, action).explained_by(seen))
}
