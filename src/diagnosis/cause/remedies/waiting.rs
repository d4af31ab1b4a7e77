//! Remedies for backlogs that need no action now: an intended delay, a backlog that drains, and a handover in progress.

use std::time::Duration;

use super::unexplained::ask_for_auto_offset_reset_value;
use crate::assign::program::reading::CommitBatch;
use crate::diagnosis::cause::case::expected_delay::ExpectedDelay;
use crate::diagnosis::cause::catalog::{MORE_MEMBERS, PARTITION_HANDOVER, SILENT_MEMBERS, WAITS_ON_PURPOSE};
use crate::diagnosis::cause::figures::{BacklogOrigin, DelaySign, Millis, WaitCause};
use crate::diagnosis::cause::lag_rise::RiseCause;
use crate::diagnosis::cause::what_changed::TimelineEvent;
use crate::diagnosis::cause::{Case, Found, RateChange};
use crate::diagnosis::evidence::{Drain, PartitionView};
use crate::diagnosis::plan;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::{AGE_MARGIN, MIN_COMMIT_OVERDUE_TIME};
use crate::diagnosis::verdict::{Distance, Reason, rules};
use crate::model::GroupKind;
use crate::model::figures::duration;

/// The age of the unread records is steady in a whole topic, or the group reads a retry topic. A steady age
/// does not count if the group was fine until its lag rose, or if it reads less than it receives. A group that reads
/// exactly as much as it receives looks the same. If you add members and the age stays the same, the delay is probably
/// intended.
pub(in crate::diagnosis::cause) fn waits_on_purpose(case: &Case<'_>) -> Option<Found> {
    let level = case.judgement.reasons.iter().find_map(|finding| match finding.reason {
        Reason::Distance(Distance::Steady { level, .. })
            if case.partitions.iter().any(|row| case.may_delay_on_purpose(row)) =>
        {
            Some(level)
        }
        _ => None,
    });
    let is_growing = case.judgement.severity == Severity::Critical && !case.is_critical_only_until_on_time();
    let scaled = case.last_scale_out().filter(|change| change.after.is_some());
    let level = if is_growing || scaled.is_some_and(Change::has_raised_consume_rate) { None } else { level };
    let sign = match (case.expected_delay(), scaled.map(|change| change.members)) {
        _ if !WAITS_ON_PURPOSE.addressed_rules.contains(case.rule_behind_verdict()?) => return None,
        (Some(ExpectedDelay::RetryTopic), _) => DelaySign::RetryTopic,
        (Some(ExpectedDelay::CommitsTrail), _) if !is_growing => {
            return Some(advice_for_commits_without_members(case, level));
        }
        _ if level.is_none() || case.forecast.drain_time == Drain::Never => return None,
        (_, Some((from, to))) => DelaySign::FutileScaleOut { from, to },
        _ => DelaySign::SteadyAge,
    };
    let is_proven = sign != DelaySign::SteadyAge;
    let action = match level {
        Some(_) if is_proven => "Set its time-lag in [[thresholds.group]]",
        Some(_) => "Check whether its members are busy; if they wait, set its time-lag in [[thresholds.group]]",
        None if is_growing => "Check the consumer's log: the age grows beyond any fixed delay",
        None => "Nothing: this delay is expected",
    };
    let found = Found::from_cause_and_action(WaitCause::ConstantDelay { level_ms: level.map(Millis), sign }, action);
    let found = level.into_iter().fold(found, |found, level| case.with_time_lag_threshold(found, level + AGE_MARGIN));
    Some(if is_proven {
        found
    } else {
        found.with_appended_sentence("If they are busy, add a member.").with_alternative_cause(&MORE_MEMBERS)
    })
}

/// Creates the advice for a group that commits without members, as MirrorMaker and Flink do. Offsets do not show which
/// tool it is, and a Flink job may really be late, so the advice does not call the delay expected.
fn advice_for_commits_without_members(case: &Case<'_>, level: Option<Duration>) -> Found {
    let why = WaitCause::ConstantDelay { level_ms: level.map(Millis), sign: DelaySign::CommitsWithoutMembers };
    let found =
        Found::from_cause_and_action(why, "Check the lag in the job's own metrics, or in MirrorMaker's source cluster")
            .with_appended_sentence(
                "MirrorMaker's commits trail by its sync interval and offset.lag.max, and Flink's by a checkpoint.",
            );
    level.into_iter().fold(found, |found, level| case.with_time_lag_threshold(found, level + AGE_MARGIN))
}

/// An owner gives up a partition between two batches, and its successor commits a batch later.
pub(in crate::diagnosis::cause) fn wait_for_handover(case: &Case<'_>) -> Option<Found> {
    let ongoing = case.rebalances.ongoing.as_ref().filter(|ongoing| ongoing.joined.count > ongoing.gone.count)?;
    let is_handover = case.kind == GroupKind::Consumer && case.finding_and_worst_partition(&rules::SILENT).is_none();
    case.rule_behind_verdict().filter(|reason| is_handover && PARTITION_HANDOVER.addressed_rules.contains(reason))?;
    let why = WaitCause::Handover { joined: ongoing.joined.count, lasting_ms: Millis(ongoing.lasting) };
    Some(Found::from_cause_and_action(why, "Wait until the new members have committed"))
}

/// Explains the silence of members that took a burst in one batch. They may also hang, so the advice has a deadline.
pub(in crate::diagnosis::cause) fn wait_for_fetched_batch(case: &Case<'_>) -> Option<Found> {
    let batch = case.program.reading.batch?;
    if batch == CommitBatch::Poll || case.rule_behind_verdict()? != &rules::NO_TREND {
        return None;
    }
    let late = || case.partitions.iter().filter(|row| row.has_backlog());
    // A member keeps its rate for only as long as the records that waited after its last commit explain its silence.
    let is_in_batch =
        |row: &PartitionView| row.signs.silent >= MIN_COMMIT_OVERDUE_TIME && row.consume_rate() > Some(0.0);
    let next_due = late().map(|row| row.signs).min_by_key(|signs| signs.patience.saturating_sub(signs.silent))?;
    if !late().all(is_in_batch) {
        return None;
    }
    let why = WaitCause::FetchedBatch { longest_ms: Millis(next_due.silent), limit_ms: Millis(next_due.patience) };
    let left = duration(next_due.patience.checked_sub(next_due.silent)?);
    let action = format!("Wait up to {left} for a commit: a restart would begin the batch again");
    Some(Found::from_cause_and_action(why, action).with_alternative_cause(&SILENT_MEMBERS))
}

/// While a member is still slow, this remedy applies only if the verdict is CATCHING UP.
pub(in crate::diagnosis::cause) fn wait_for_drain(case: &Case<'_>) -> Option<Found> {
    if !case.is_recovering() {
        return None;
    }
    // The severity rests on the measured lag, which may be a small part of what the group has to read.
    if let Some(question) = ask_for_auto_offset_reset_value(case) {
        return Some(question);
    }
    if case.judgement.severity > Severity::Warn {
        return None;
    }
    let (action, time) = match case.forecast.drain_time {
        // Each run of a restart loop or a rewind loop has a drain time, too.
        _ if case.has_failed_recovery() => {
            ("Look for restarts or seeks that cut its drain short; it gains again for now".to_owned(), None)
        }
        drain @ Drain::In(time) if time <= case.context.target_drain_time => {
            (format!("Wait: the backlog drains in {drain}"), Some(time))
        }
        _ => ("Wait for the next commits before you change anything".to_owned(), None),
    };
    let draining = |origin| WaitCause::Draining { drain_ms: time.map(Millis), origin };
    let found = match backlog_origin(case) {
        Some((origin, seen)) => {
            Found::from_cause_and_action(draining(Some(origin)), action).with_triggering_event(seen)
        }
        None => Found::new(format!("{action}.")).about(draining(None)),
    };
    let is_unconfirmed = |member| {
        let progress = case.member_progress(member);
        progress.recovers_in_time && !progress.is_recovery_confirmed
    };
    let found = if time.is_some() && case.late_members().any(is_unconfirmed) {
        found.with_appended_sentence("It has only just begun to gain, so this may be a dip.")
    } else {
        found
    };
    Some(found.with_advised_option(plan::PlannedChange::Leave))
}

/// What caused the backlog, with the event that shows it. `None` if the cause is unknown.
fn backlog_origin<'a>(case: &'a Case<'_>) -> Option<(BacklogOrigin, Option<&'a TimelineEvent>)> {
    let rise = case.lag_rise.as_ref()?;
    let absence = case.changes.windows(2).rfind(|pair| pair[0].members.1 == 0 && pair[1].ended > rise.began);
    let seen = if rise.cause != RiseCause::Rewind && absence.is_none() {
        case.latest_possible_cause_event(|_| true)
    } else {
        None
    };
    let origin = match (rise.cause, rise.rates_before, absence) {
        (RiseCause::Rewind, ..) => BacklogOrigin::Rewind { ago: case.now.since(rise.began) },
        (.., Some([left, back])) => BacklogOrigin::NoMembers { lasted: back.began.since(left.ended) },
        _ if let Some(event) = seen => BacklogOrigin::Event(event.kind.clone()),
        (RiseCause::OutputDown, Some(before), _) => {
            let fall = RateChange { before: before.consume_rate, now: rise.rates_during.consume_rate };
            BacklogOrigin::ThroughputFell { fall, lasted: rise.lasted }
        }
        _ => return None,
    };
    Some((origin, seen))
}
