//! Remedies for a single partition that is hot, is blocked by a transaction, or has no leader.

use std::time::Duration;

use super::assignment::skewed_lag;
use super::capacity::more_members;
use crate::diagnosis::cause::commands::TransactionStep::{Abort, DescribeProducers, FindHanging};
use crate::diagnosis::cause::{Case, Found, Setting};
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::tuning::{HOT_LAG_SHARE, HOT_PARTITION_INPUT_FACTOR, TARGET_UTILIZATION};
use crate::diagnosis::verdict::rules;
use crate::model::figures::rate;

/// The default of the broker's `transaction.max.timeout.ms`. A transaction that is open for longer may hang. That is
/// not certain, because clusters that serve Flink raise the limit to an hour.
const DEFAULT_MAX_TRANSACTION_TIMEOUT: Duration = Duration::from_mins(15);
const TRANSACTION_ABORT_WARNING: &str =
    ". Flink's may last an hour, and an abort loses their records. Abort it only if this lists it";

pub(in crate::diagnosis::cause) fn no_leader(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding_and_worst_partition(&rules::NO_LEADER)?;
    let found = Found::new(format!("Bring back a broker with an in-sync replica of {}.", partition.name()));
    let found = found.with_appended_sentence("An unclean leader election would lose records.");
    Some(found.with_names_to_shorten([&partition.topic]).with_figure("partitions", finding.count))
}

/// One partition has at least a fifth of the lag, and receives more than any member can read. Its input is also more
/// than 1.5 times the mean of the topic's other partitions. If an option cures other late partitions, that is the first
/// step, with the figures and settings of `skewed_lag` or `more_members`.
pub(in crate::diagnosis::cause) fn hot_partition(case: &Case<'_>) -> Option<Found> {
    // If some member could keep up with a partition alone, another assignment may help. A member without a backlog has
    // no measured speed, but reads at least what it reads now.
    let (owners, totals) = (&case.member_speeds.owner_rates, &case.totals);
    let measured = owners.iter().filter_map(|owner| owner.consume_rate_under_backlog).reduce(f64::max)?;
    let speed = owners.iter().filter(|owner| !owner.is_behind).map(|owner| owner.consume_rate).fold(measured, f64::max);
    let overloaded =
        case.partitions.iter().filter(|partition| partition.owner.is_some() && partition.produce_rate() > Some(speed));
    let hot = overloaded.max_by_key(|partition| partition.lag.readable())?;
    // Keys can only be spread within a topic, and every partition stands out beside a quiet topic.
    let is_alone = case.partitions.iter().filter(|partition| partition.topic == hot.topic).count() == 1;
    let compared = || case.partitions.iter().filter(|partition| is_alone || partition.topic == hot.topic);
    let (input, total) = (hot.produce_rate()?, compared().filter_map(PartitionView::produce_rate).sum::<f64>());
    let stands_out = input * (compared().count() - 1) as f64 > HOT_PARTITION_INPUT_FACTOR * (total - input);
    let share = hot.lag.readable()? as f64 / totals.lag.max(1) as f64;
    // New keys or partitions cannot be undone, so this advice needs real trouble. Through a slow broker, every lag is an
    // upper bound, and only the age of the records shows that the backlog exists.
    let has_real_backlog = !totals.at_most() || case.has_old_backlog(hot);
    let is_certain = case.judgement.severity <= Severity::Warn && !totals.at_least() && has_real_backlog;
    if !stands_out || share < HOT_LAG_SHARE || !is_certain {
        return None;
    }
    let spread = (input / (speed * TARGET_UTILIZATION)).ceil() as usize;
    let why = format!("Hot partition: {} receives {}, and a member reads {}", hot.name(), rate(input), rate(speed));
    // It stays behind under any option, but it must not keep other partitions from their cure.
    let cures_others = |step: &Found| {
        let row = step.advised_option.as_ref().and_then(|change| case.forecast.plan_options.option_for_change(change));
        row.is_some_and(|option| option.is_advisable() && option.recovery_forecast.partial_recovery.is_some())
    };
    let is_another_late = case.partitions.iter().any(|row| !std::ptr::eq(row, hot) && case.has_old_backlog(row));
    let step = is_another_late.then(|| skewed_lag(case).or_else(|| more_members(case))).flatten().filter(cures_others);
    let found = if let Some(mut step) = step {
        // That is the topic of a pool, and this remedy names the topic of the partition.
        step.figures.retain(|(name, _)| *name != "topic");
        let text = format!("{why}. Its keys need {spread} partitions. {}", step.full_text);
        Found { cause_summary: Some(why), full_text: text, ..step }
    } else {
        Found::from_cause_and_action(
            why,
            format!("Spread its keys over {spread} partitions: no member can read it alone"),
        )
    };
    let found = found.with_names_to_shorten([&hot.topic]).with_figure("topic", &hot.topic);
    let found = found
        .with_figure("partition", hot.partition)
        .with_figure("share_of_lag", share)
        .with_triggering_event(case.produce_rate_rise_event());
    Some(found.with_figure("written", input).with_figure("capacity", speed).with_figure("spread_over", spread))
}

/// The coordinator ends a transaction after the producer's timeout, by default 15 min at most. Until then, the advised
/// command only shows the producer.
pub(in crate::diagnosis::cause) fn open_transaction(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding_and_worst_partition(&rules::OPEN_TRANSACTION)?;
    let (open_for, offset) = (partition.open_transaction_age.at_least()?, partition.stable?);
    if finding.severity == Severity::Ok {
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
    let why = Some(format!(
        "A transaction has been open at offset {offset} of {name} {}",
        partition.open_transaction_age.lasting()?
    ));
    let found = Found {
        is_secondary: finding.severity > Severity::Warn,
        cause_summary: why,
        full_text: text,
        ..Found::new(action)
    };
    let found = found.with_check_command(check_command).with_command(command).with_figure("topic", &partition.topic);
    let found = found.with_figure("partition", partition.partition).with_figure("open_ms", open_for);
    let found = found.with_figure("start_offset", offset);
    Some(found.with_setting(Setting::without_value("transaction.timeout.ms")))
}
