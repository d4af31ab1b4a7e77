//! Remedies for a single partition that is hot, is about to lose records, is blocked by a transaction, or has no
//! leader.

use std::time::Duration;

use super::assignment::skewed_lag;
use super::capacity::more_members;
use super::offsets::retained_record_count;
use crate::cause::setting::timeout_with_margin;
use crate::cause::{AddressedRules, CONSUMER_GROUPS_DOC_TITLE, Case, Found, Remedy, RequiredData, Setting};
use crate::evidence::Drain;
use crate::model::figures::{count, duration, rate};
use crate::rank::Severity;
use crate::tuning::{HOT_LAG_SHARE, HOT_PARTITION_INPUT_FACTOR};
use crate::verdict::rules;
use crate::view::PartitionView;

/// The default of the broker's `transaction.max.timeout.ms`. A transaction that is open for longer may hang. That is
/// not certain, because clusters that serve Flink raise the limit to an hour.
const DEFAULT_MAX_TRANSACTION_TIMEOUT: Duration = Duration::from_secs(900);
/// The fraction of a member's capacity that each partition should use once a hot partition's keys are spread. It is
/// below 1 because keys never spread quite evenly.
pub(super) const TARGET_UTILIZATION_AFTER_REKEYING: f64 = 0.85;
const TRANSACTION_ABORT_WARNING: &str =
    ". Flink's may last an hour, and an abort loses their records. Abort it only if this lists it";

pub(crate) const NO_LEADER: Remedy = Remedy {
    name: "no_leader",
    source: "Kafka documentation, Unclean leader election",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::NO_LEADER]),
    #[cfg(test)]
    docs: "A partition has no leader. Figures: `partitions`.",
};

pub(in crate::cause) fn no_leader(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding_and_worst_partition(&rules::NO_LEADER)?;
    let found = Found::new(format!("Bring back a broker with an in-sync replica of {}.", partition.name()));
    let found = found.with_appended_sentence("An unclean leader election would lose records.");
    Some(found.with_names_to_shorten([&partition.topic]).with_figure("partitions", finding.count))
}

pub(crate) const HOT_PARTITION: Remedy = Remedy {
    name: "hot_partition",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Rates,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "One partition has at least a fifth of the lag, and receives more than any member can read. Its input is \
           also more than 1.5 times the mean of the topic's other partitions. No assignment and no number of members \
           cures that partition. If an [option](#options) cures other late partitions, that is the first step, with \
           the figures and settings of `skewed_lag` or `more_members`. A partition is also hot if it receives more \
           than [its own limit](assignors.md#a-partition-as-the-limit). Figures: `topic`, `partition`, \
           `share_of_lag`, `written`, `capacity`, `spread_over` (the partitions that its keys need).",
};

pub(in crate::cause) fn hot_partition(case: &Case<'_>) -> Option<Found> {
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
    // New keys or partitions cannot be undone, so this advice needs real trouble and an exact lag.
    let is_certain = case.judgement.severity <= Severity::Warn && !totals.at_least() && !totals.at_most();
    if !stands_out || share < HOT_LAG_SHARE || !is_certain {
        return None;
    }
    let spread = (input / (speed * TARGET_UTILIZATION_AFTER_REKEYING)).ceil() as usize;
    let why = format!("Hot partition: {} receives {}, and a member reads {}", hot.name(), rate(input), rate(speed));
    // It stays behind under any option, but it must not keep other partitions from their cure.
    let cures_others = |step: &Found| {
        let row = step.advised_option.as_ref().and_then(|change| case.forecast.plan_options.option_for_change(change));
        row.is_some_and(|option| option.is_advisable() && option.recovery_forecast.partial_recovery.is_some())
    };
    let step = skewed_lag(case).or_else(|| more_members(case)).filter(cures_others);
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

/// The topic settings that limit how much data a partition keeps.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Retention {
    /// The topic's `retention.ms`, in milliseconds.
    pub time: Limit,
    /// The topic's `retention.bytes`, in bytes for each partition.
    pub size: Limit,
    /// The topic's `segment.bytes`. Kafka deletes whole segments, so a partition may exceed `retention.bytes` by this
    /// much.
    pub segment: Limit,
}

/// The value of a topic's retention setting, in milliseconds or bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Limit {
    #[default]
    Unknown,
    Unlimited,
    At(u64),
}

impl Limit {
    /// Converts a value from a topic's configuration, where −1 means unlimited. `None` becomes [`Self::Unknown`].
    pub fn of(value: Option<i64>) -> Self {
        value.map_or(Self::Unknown, |value| u64::try_from(value).map_or(Self::Unlimited, Self::At))
    }

    pub(in crate::cause) fn value(self) -> Option<u64> {
        if let Self::At(value) = self { Some(value) } else { None }
    }
}

pub(crate) const RETENTION: Remedy = Remedy {
    name: "retention",
    source: "Kafka documentation, Topic Configs",
    required_data: RequiredData::Rates,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "Retention reaches unread records within 15 min, or has deleted some. That comes first, whatever the \
           verdict. Figures: `topic`, `partition`, `consumed`, `needed` (the records per second that would save \
           them), `time_to_loss_ms`. Settings: `retention.ms` and `retention.bytes`, if they have a limit, with \
           values that keep everything until the lag is gone.",
};

pub(in crate::cause) fn raise_retention(case: &Case<'_>) -> Option<Found> {
    let near = case.finding_and_worst_partition(&rules::NEAR_LOSS);
    let (_, partition) = near.or_else(|| case.finding_and_worst_partition(&rules::LOST))?;
    let name = partition.name();
    let consumed = partition.consume_rate().unwrap_or(0.0);
    let limits = retention_settings_to_raise(case, partition);
    let raised: Vec<&str> = limits.iter().map(|(words, _)| words.as_str()).collect();
    let raised = raised.join(" and ");
    let time = near.and(partition.signs.time_to_loss).filter(|time| time.as_secs() > 0);
    let needed = time.map(|time| {
        let left = partition.commit.zip(partition.start).map_or(0, |(commit, start)| commit.saturating_sub(start));
        consumed + left.max(0) as f64 / time.as_secs_f64().max(1.0)
    });
    let step = if limits.is_empty() {
        "Stop the program that calls DeleteRecords".to_owned()
    } else {
        format!("Raise {raised}")
    };
    let found = match time.zip(needed) {
        Some((time, needed)) => Found::new(format!("{step}: unread records are deleted in about {}.", duration(time)))
            .with_appended_sentence(&format!("Or read {name} at {} (now {}).", rate(needed), rate(consumed))),
        None => Found::new(format!("{step} before {name} loses more records."))
            .with_appended_sentence("Deleted records cannot be recovered."),
    };
    let found = if limits.is_empty() {
        found.with_appended_sentence("No retention limit is set, so only a program can delete them.")
    } else {
        found
    };
    let found = found.with_names_to_shorten([&partition.topic]).with_figure("topic", &partition.topic);
    let found = found.with_figure("partition", partition.partition).with_figure("consumed", consumed);
    let found = found.with_known_figures([("time_to_loss_ms", time)]).with_known_figures([("needed", needed)]);
    Some(limits.into_iter().fold(found, |found, (_, setting)| found.with_setting(setting)))
}

/// Returns each retention setting that may delete this partition's records, with a phrase for it and the value that
/// would keep the records until the lag is gone. An unlimited setting deletes nothing, so it is left out.
fn retention_settings_to_raise(case: &Case<'_>, partition: &PartitionView) -> Vec<(String, Setting)> {
    let wait = if let Drain::In(time) = case.forecast.drain_time { Some(time) } else { None };
    // Without the topic's configuration, each limit is unknown.
    let known = case.context.retention_by_topic.iter().find(|(topic, _)| *topic == partition.topic);
    let Retention { time, size, segment } = known.map(|(_, retention)| *retention).unwrap_or_default();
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

pub(crate) const OPEN_TRANSACTION: Remedy = Remedy {
    name: "open_transaction",
    source: "KIP-664",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::OPEN_TRANSACTION]),
    #[cfg(test)]
    docs: "A transaction has been open for longer than `--time-lag`. The coordinator ends it after the producer's \
           timeout, by default 15 min at most. Until then, the advised command only shows the producer. After 15 min, \
           the advised command aborts the transaction, which loses its records. Run that command only if \
           `find-hanging` lists the transaction. Figures: `topic`, `partition`, `open_ms`, `start_offset`. Settings: \
           `transaction.timeout.ms`.",
};

pub(in crate::cause) fn open_transaction(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding_and_worst_partition(&rules::OPEN_TRANSACTION)?;
    let (open_for, offset) = (partition.open_for.at_least()?, partition.stable?);
    if finding.severity == Severity::Ok {
        return None;
    }
    let name = partition.name();
    let (number, start) = (partition.partition.to_string(), offset.to_string());
    let location = ["--topic", partition.topic.raw(), "--partition", &number];
    let tool = |arguments: &[&str], more: &[&str]| {
        case.kafka_tool_command("kafka-transactions.sh", &[arguments, &location, more].concat())
    };
    let may_hang = open_for > DEFAULT_MAX_TRANSACTION_TIMEOUT;
    let (text, first_command) = if may_hang {
        (format!("Check whether the transaction at offset {offset} of {name} hangs"), tool(&["find-hanging"], &[]))
    } else {
        (format!("Find the producer that blocks {name} at offset {offset}"), tool(&["describe-producers"], &[]))
    };
    let action = format!("{text}.");
    let caution = if may_hang { TRANSACTION_ABORT_WARNING } else { "" };
    // No name is shortened and no full stop follows, so that the command can be copied.
    let text = first_command
        .as_ref()
        .map_or_else(|| format!("{text}{caution}."), |command| format!("{text}{caution}: {command}"));
    let (check_command, command) =
        if may_hang { (first_command, tool(&["abort"], &["--start-offset", &start])) } else { (None, first_command) };
    let why = Some(format!("A transaction has been open at offset {offset} of {name} for {}", duration(open_for)));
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
