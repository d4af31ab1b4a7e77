//! The remedy for unread records that retention deletes: keep what is left, and make sure that the group reads it.

use std::time::Duration;

use super::offsets::retained_record_count;
use super::reset::{WHY_NO_RESET, with_reset};
use crate::diagnosis::cause::figures::{Cause, Millis, OffsetCause, RetentionLoss, Sum};
use crate::diagnosis::cause::setting::timeout_with_margin;
use crate::diagnosis::cause::{Case, Found, Setting};
use crate::diagnosis::evidence::logs::LogStartTrend;
use crate::diagnosis::evidence::retention::Limit;
use crate::diagnosis::evidence::{Drain, PartitionView, Retention, TimeLag};
use crate::diagnosis::tuning::NEAR_LOSS;
use crate::diagnosis::verdict::rules;
use crate::model::figures::{capital, count, duration, rate};

/// This advice comes first, whatever the verdict. lagtop advises more retention until you have raised it. A consumer
/// whose commit is below the log start also skips the rest of the log by default, so reset its offsets with the given
/// command before it starts.
pub(in crate::diagnosis::cause) fn retention(case: &Case<'_>) -> Option<Found> {
    let raise = raise_retention(case);
    // One expired offset may be no record, but it puts the commit out of range like any other number.
    let is_expired = |row: &&PartitionView| {
        case.has_finding(row, &rules::LOST) || (case.has_finding(row, &rules::MAYBE_LOST) && row.owner.is_none())
    };
    let expired: Vec<&PartitionView> = case.partitions.iter().filter(is_expired).collect();
    let readable: u128 = expired.iter().filter_map(|row| retained_record_count(row)).sum();
    // A consumer that is reading makes its jump with its next fetch, before anyone can prevent it.
    let can_be_prevented = case.has_stopped() || expired.iter().all(|row| row.owner.is_none() && !row.signs.unheld);
    let may_skip = case.kind.is_consumer() && !case.resumes_at_oldest();
    if readable == 0 || !may_skip || !can_be_prevented {
        return if case.is_watched_long_enough { raise } else { None };
    }
    let (first, setting) = (expired.first()?, case.program.settings.offset_reset);
    let step = if case.may_ignore_its_commits() {
        "check where it would go on before it starts"
    } else if case.members.is_empty() {
        "reset the offsets to earliest before the consumers start"
    } else {
        "stop the group, and reset its offsets to earliest before a restart"
    };
    let mut found = if let Some(raise) = raise {
        // Otherwise the log start soon passes the new commits, too.
        let action = format!("{}, then {step}", step_to_keep_records(&retention_settings_to_raise(case, first)));
        Found { cause: raise.cause, settings: raise.settings, ..Found::new(format!("{action}.")) }
    } else {
        Found::new(format!("{}.", capital(step))).about(OffsetCause::Retention(loss_in(first)))
    };
    if let Cause::Offset(OffsetCause::Retention(loss)) = &mut found.cause {
        (loss.gone, loss.readable) = (Some(Sum(case.totals.lost)), Some(Sum(readable)));
        loss.is_start_known = case.given_offset_reset().is_some();
    }
    let why = found.cause.clone();
    let found =
        found.with_cause_in_text(" ", why.clone(), ".").with_why(why).with_setting(Setting::without_value(setting));
    Some(if case.may_ignore_its_commits() {
        found.with_appended_sentence(WHY_NO_RESET)
    } else {
        with_reset(case, found)
    })
}

fn loss_in(row: &PartitionView) -> RetentionLoss {
    RetentionLoss {
        topic: row.topic.clone(),
        partition: row.partition,
        consumed: None,
        needed: None,
        time_to_loss_ms: None,
        gone: None,
        readable: None,
        is_start_known: false,
    }
}

/// Whether retention still threatens the records that a partition has left after a loss.
pub(super) fn may_delete_more(case: &Case<'_>, partition: &PartitionView) -> bool {
    let Retention { time, size, .. } = retention_of(case, partition);
    if time.value().is_some_and(|kept| Duration::from_millis(kept) < partition.least_record_age() + NEAR_LOSS) {
        return true;
    }
    let trend = case.context.log_start_trends.iter().find(|(topic, _)| *topic == partition.topic);
    match trend.map_or_default(|(_, trend)| *trend) {
        LogStartTrend::Advancing => true,
        LogStartTrend::StillSinceRetentionWasRaised => false,
        // It was raised before lagtop started, if the oldest record of the log is far younger than the only limit.
        LogStartTrend::Still => {
            let knows_oldest_age =
                partition.commit <= partition.start && matches!(partition.time_lag, TimeLag::Known { .. });
            !(knows_oldest_age && matches!((time, size), (Limit::At(_), Limit::Unlimited)))
        }
    }
}

/// Without the topic's configuration, each limit is unknown.
fn retention_of(case: &Case<'_>, partition: &PartitionView) -> Retention {
    let known = case.context.retention_by_topic.iter().find(|(topic, _)| *topic == partition.topic);
    known.map_or_default(|(_, retention)| *retention)
}

fn step_to_keep_records(limits: &[(String, Setting)]) -> String {
    if limits.is_empty() {
        return "Stop the program that calls DeleteRecords".to_owned();
    }
    format!("Raise {}", limits.iter().map(|(words, _)| words.as_str()).collect::<Vec<_>>().join(" and "))
}

fn raise_retention(case: &Case<'_>) -> Option<Found> {
    let near = case.finding_and_worst_partition(&rules::NEAR_LOSS);
    let (_, partition) = near.or_else(|| case.finding_and_worst_partition(&rules::LOST))?;
    if near.is_none() && !may_delete_more(case, partition) {
        return None;
    }
    let name = partition.name();
    let consumed = partition.consume_rate().unwrap_or(0.0);
    let limits = retention_settings_to_raise(case, partition);
    let time = near.and(partition.signs.time_to_loss(case.context.monotonic_now)).filter(|time| time.as_secs() > 0);
    // Only reading all of the backlog by the deadline is sure to suffice: its records may all expire at once.
    let needed = time
        .zip(partition.lag.records())
        .map(|(time, lag)| lag as f64 / time.as_secs_f64() + partition.produce_rate().unwrap_or(0.0));
    let step = step_to_keep_records(&limits);
    let found = if let Some(time) = time {
        Found::new(format!("{step}: unread records are deleted in about {}.", duration(time)))
    } else {
        let has_lost = near.is_none() || case.unread_counts().gone > 0;
        Found::new(format!("{step} before {name} loses {}records.", if has_lost { "more " } else { "" }))
            .with_appended_sentence("Deleted records cannot be recovered.")
    };
    // The deadline leaves a margin, within which the consumer may be just fast enough.
    let found = match needed.filter(|needed| *needed > consumed) {
        Some(needed) => {
            found.with_appended_sentence(&format!("Or read {name} at {} (now {}).", rate(needed), rate(consumed)))
        }
        None => found,
    };
    let found = if limits.is_empty() {
        found.with_appended_sentence("No retention limit is set, so only a program can delete them.")
    } else {
        found
    };
    let found = found.with_names_to_shorten([&partition.topic]).about(OffsetCause::Retention(RetentionLoss {
        consumed: Some(consumed),
        needed,
        time_to_loss_ms: time.map(Millis),
        ..loss_in(partition)
    }));
    Some(limits.into_iter().fold(found, |found, (_, setting)| found.with_setting(setting)))
}

/// Returns each retention setting that may delete this partition's records, with a phrase for it and the value that
/// would keep the records until the lag is gone. An unlimited setting deletes nothing, so it is left out.
fn retention_settings_to_raise(case: &Case<'_>, partition: &PartitionView) -> Vec<(String, Setting)> {
    let wait = if let Drain::In(time) = case.forecast.drain_time { Some(time) } else { None };
    let Retention { time, size, segment } = retention_of(case, partition);
    let mut limits = Vec::new();
    if time != Limit::Unlimited {
        // The oldest unread record is as old as retention allows, and waits until the lag is gone.
        let now = time.value().map(Duration::from_millis);
        let value = now.zip(wait).map(|(now, wait)| timeout_with_margin(now + wait));
        let setting = value.map_or_else(
            || Setting::without_value("retention.ms"),
            |to| Setting::with_minimum_duration("retention.ms", to),
        );
        limits.push((
            describe_setting_increase("retention.ms", value.map(duration), now.map(duration)),
            setting.with_current_value(time.value()),
        ));
    }
    if size != Limit::Unlimited {
        let now = size.value();
        // How many times as many records the log would hold by then.
        let retained = retained_record_count(partition).filter(|retained| *retained > 0);
        let more = wait.and_then(|wait| Some(1.0 + partition.produce_rate()? * wait.as_secs_f64() / retained? as f64));
        let value = now
            .zip(segment.value())
            .zip(more)
            .map(|((now, segment), more)| round_up_to_two_digits(1.2 * more * (now + segment) as f64));
        let setting = value.map_or_else(
            || Setting::without_value("retention.bytes"),
            |to| Setting::with_minimum_value("retention.bytes", &to),
        );
        let bytes = |bytes: u64| format!("{}B", count(bytes));
        limits.push((
            describe_setting_increase("retention.bytes", value.map(bytes), now.map(bytes)),
            setting.with_current_value(now),
        ));
    }
    limits
}

/// Formats a setting with its new and current values, such as `retention.ms to 9h (now 6h)`.
fn describe_setting_increase(name: &str, to: Option<String>, now: Option<String>) -> String {
    let to = to.map_or_else(String::new, |to| format!(" to {to}"));
    let now = now.map_or_else(String::new, |now| format!(" (now {now})"));
    format!("{name}{to}{now}")
}

/// Rounds up to two significant digits: 1,234 becomes 1,300.
fn round_up_to_two_digits(value: f64) -> u64 {
    let step = 10_f64.powf(value.max(10.0).log10().floor() - 1.0);
    ((value / step).ceil() * step) as u64
}
