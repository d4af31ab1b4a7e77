//! Remedies for a single partition that is hot, is blocked by a transaction, or has no leader.

use std::time::Duration;

use super::assignment::skewed_lag;
use super::capacity::more_members;
use crate::diagnosis::cause::commands::TransactionStep::{Abort, DescribeProducers, FindHanging};
use crate::diagnosis::cause::figures::{ExternalCause, Millis, PartitionLimit, SpeedCause};
use crate::diagnosis::cause::symptoms::partition::fastest_member_speed;
use crate::diagnosis::cause::{Case, Found, Setting};
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::tuning::TARGET_UTILIZATION;
use crate::diagnosis::verdict::rules;

/// The default of the broker's `transaction.max.timeout.ms`. A transaction that is open for longer may hang. That is
/// not certain, because clusters that serve Flink raise the limit to an hour.
const DEFAULT_MAX_TRANSACTION_TIMEOUT: Duration = Duration::from_mins(15);
const TRANSACTION_ABORT_WARNING: &str =
    ". Flink's may last an hour, and an abort loses their records. Abort it only if this lists it";

pub(in crate::diagnosis::cause) fn no_leader(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding_and_worst_partition(&rules::NO_LEADER)?;
    let found = Found::new(format!("Bring back a broker with an in-sync replica of {}.", partition.name()));
    let found = found.with_appended_sentence("An unclean leader election would lose records.");
    Some(found.with_names_to_shorten([&partition.topic]).about(ExternalCause::NoLeader { partitions: finding.count }))
}

/// If an option cures other late partitions, that is the first step, with the figures and settings of `skewed_lag` or
/// `more_members`.
pub(super) fn hot_partition(case: &Case<'_>, hot: &PartitionView) -> Option<Found> {
    let (input, speed) = (hot.produce_rate()?, fastest_member_speed(case)?);
    let spread = (input / (speed * TARGET_UTILIZATION)).ceil() as usize;
    let why = SpeedCause::HotPartition {
        topic: hot.topic.clone(),
        partition: hot.partition,
        share_of_lag: hot.lag.readable()? as f64 / case.totals.lag.max(1) as f64,
        written: input,
        capacity: speed,
        spread_over: spread,
        limit: PartitionLimit::FastestMember,
    };
    // It stays behind under any option, but it must not keep other partitions from their cure.
    let cures_others = |step: &Found| {
        let row = step.advised_option.as_ref().and_then(|change| case.forecast.plan_options.option_for_change(change));
        row.is_some_and(|option| option.is_advisable() && option.recovery_forecast.partial_recovery.is_some())
    };
    let is_another_late = case.partitions.iter().any(|row| !std::ptr::eq(row, hot) && case.has_old_backlog(row));
    let step = is_another_late.then(|| skewed_lag(case).or_else(|| more_members(case))).flatten().filter(cures_others);
    let found = if let Some(mut step) = step {
        // That is the topic of a pool, and this remedy names the topic of the partition.
        step.step.scale_out.topic = None;
        let cure = std::mem::take(&mut step.full_text);
        step.with_cause_in_text("", why.clone(), ".")
            .with_quoted_text(&format!("Its keys need {spread} partitions."), cure)
            .with_why(why)
    } else {
        Found::from_cause_and_action(
            why,
            format!("Spread its keys over {spread} partitions: no member can read it alone"),
        )
    };
    Some(found.with_names_to_shorten([&hot.topic]).with_triggering_event(case.produce_rate_rise_event()))
}

/// The coordinator ends a transaction after the producer's timeout, by default 15 min at most. Until then, the advised
/// command only shows the producer.
pub(in crate::diagnosis::cause) fn open_transaction(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding_and_worst_partition(&rules::OPEN_TRANSACTION)?;
    let (open_for, offset) = (partition.open_transaction_age.at_least()?, partition.stable?);
    if finding.severity == Severity::Ok || !partition.open_transaction_age.is_measured() {
        return None;
    }
    let name = partition.name();
    let tool = |step| case.kafka_tools()?.transaction(step, partition.at(offset));
    let may_hang = open_for > DEFAULT_MAX_TRANSACTION_TIMEOUT;
    let (text, first_command) = if may_hang {
        (format!("Check whether the transaction at offset {offset} of {name} hangs"), tool(FindHanging))
    } else {
        (format!("Find the producer that blocks {name} at offset {offset}"), tool(DescribeProducers))
    };
    let action = format!("{text}.");
    let caution = if may_hang { TRANSACTION_ABORT_WARNING } else { "" };
    // No name is shortened and no full stop follows, so that the command can be copied.
    let text = first_command
        .as_ref()
        .map_or_else(|| format!("{text}{caution}."), |command| format!("{text}{caution}: {command}"));
    let (check_command, command) = if may_hang { (first_command, tool(Abort)) } else { (None, first_command) };
    let found = Found { is_secondary: finding.severity > Severity::Warn, ..Found::new(action).with_text(text) };
    let found =
        found.with_check_command(check_command).with_command(command).with_why(ExternalCause::OpenTransaction {
            topic: partition.topic.clone(),
            partition: partition.partition,
            open_ms: Millis(open_for),
            start_offset: offset,
            age: partition.open_transaction_age,
        });
    Some(found.with_setting(Setting::without_value("transaction.timeout.ms")))
}
