//! Single partitions: one that is too hot, one whose records are about to be lost, one that a transaction holds, and one
//! without a leader.

use std::time::Duration;

use super::assignment::skewed_lag;
use super::capacity::more_members;
use super::offsets::retained_records;
use crate::cause::{Answers, CONSUMER_GROUPS, Case, Evidence, Found, Remedy, Setting, longer_than};
use crate::evidence::Drain;
use crate::model::figures::rate;
use crate::model::figures::{count, duration};
use crate::rank::Severity;
use crate::tuning::{HOT, HOT_LAG_SHARE};
use crate::verdict::rules;
use crate::view::PartitionView;

/// The default of the broker's `transaction.max.timeout.ms`. A transaction that is open for longer may hang. But clusters
/// that serve Flink raise it to an hour, and only the transaction coordinator knows whether one is still alive.
const LONGEST_TRANSACTION: Duration = Duration::from_secs(900);
/// The share of a member's capacity that each part of a hot partition should take. Keys never spread quite evenly.
pub(super) const LOAD_AFTER_SPREADING: f64 = 0.85;
const ABORT_CAUTION: &str =
    ". Flink's may last an hour, and an abort loses their records. Abort it only if this lists it";

pub(crate) const NO_LEADER: Remedy = Remedy {
    name: "no_leader",
    source: "Kafka documentation, Unclean leader election",
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::NO_LEADER]),
    #[cfg(test)]
    docs: "A partition has no leader. Figures: `partitions`.",
};

pub(in crate::cause) fn no_leader(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding(&rules::NO_LEADER)?;
    let found = Found::new(format!("Bring back a broker with an in-sync replica of {}.", partition.name()));
    let found = found.adding("An unclean leader election would lose records.");
    Some(found.naming([&partition.topic]).figure("partitions", finding.count))
}

pub(crate) const HOT_PARTITION: Remedy = Remedy {
    name: "hot_partition",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: Answers::Slowness(&[]),
    #[cfg(test)]
    docs: "One partition has at least a fifth of the lag, and receives more than any member reads and 1.5 \
           times the mean of the others of its topic. No assignment and no number of members cures that partition. If an \
           [option](#options) cures other late partitions, that is the first step, with the figures and settings of \
           `skewed_lag` or `more_members`. A partition is also hot if it receives more than [its own \
           limit](assignors.md#a-partition-as-the-limit). Figures: `topic`, `partition`, `share_of_lag`, `written`, `capacity`, \
           `spread_over` (the partitions that its keys need).",
};

pub(in crate::cause) fn hot_partition(case: &Case<'_>) -> Option<Found> {
    // If some member could keep up with a partition alone, another assignment may help. A member without a backlog has
    // no measured speed, but reads at least what it reads now.
    let (owners, totals) = (&case.speeds.owners, &case.totals);
    let measured = owners.iter().filter_map(|owner| owner.speed).reduce(f64::max)?;
    let speed = owners.iter().filter(|owner| !owner.is_behind).map(|owner| owner.output).fold(measured, f64::max);
    let overloaded = case.partitions.iter().filter(|row| row.owner.is_some() && row.input() > Some(speed));
    let hot = overloaded.max_by_key(|row| row.lag.readable())?;
    // Keys can only be spread within a topic, and every partition stands out beside a quiet topic.
    let is_alone = case.partitions.iter().filter(|row| row.topic == hot.topic).count() == 1;
    let compared = || case.partitions.iter().filter(|row| is_alone || row.topic == hot.topic);
    let (input, total) = (hot.input()?, compared().filter_map(PartitionView::input).sum::<f64>());
    let stands_out = input * (compared().count() - 1) as f64 > HOT * (total - input);
    let share = hot.lag.readable()? as f64 / totals.lag.max(1) as f64;
    // New keys or partitions cannot be undone, so this advice needs real trouble and an exact lag.
    let is_certain = case.judgement.severity <= Severity::Warn && !totals.at_least() && !totals.at_most();
    if !stands_out || share < HOT_LAG_SHARE || !is_certain {
        return None;
    }
    let spread = (input / (speed * LOAD_AFTER_SPREADING)).ceil() as usize;
    let why = format!("Hot partition: {} receives {}, and a member reads {}", hot.name(), rate(input), rate(speed));
    // It stays behind under any option, but it must not keep other partitions from their cure.
    let cures_others = |step: &Found| {
        let row = step.row.as_ref().and_then(|change| case.predicted.options.row(change));
        row.is_some_and(|row| row.is_advisable() && row.cure.partial.is_some())
    };
    let step = skewed_lag(case).or_else(|| more_members(case)).filter(cures_others);
    let found = if let Some(mut step) = step {
        // That is the topic of a pool, and this remedy names the topic of the partition.
        step.figures.retain(|(name, _)| *name != "topic");
        let text = format!("{why}. Its keys need {spread} partitions. {}", step.text);
        Found { why: Some(why), text, ..step }
    } else {
        Found::because(why, format!("Spread its keys over {spread} partitions: no member can read it alone"))
    };
    let found = found.naming([&hot.topic]).figure("topic", &hot.topic);
    let found = found.figure("partition", hot.partition).figure("share_of_lag", share).explained_by(case.more_input());
    Some(found.figure("written", input).figure("capacity", speed).figure("spread_over", spread))
}

/// What a topic keeps of a partition.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Retention {
    /// `retention.ms`
    pub time: Limit,
    /// `retention.bytes`
    pub size: Limit,
    /// `segment.bytes`: how much more than its limit a partition may hold.
    pub segment: Limit,
}

/// A limit in milliseconds or bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Limit {
    #[default]
    Unknown,
    Unlimited,
    At(u64),
}

impl Limit {
    /// The limit that a topic's configuration sets. −1 means that there is none.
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
    evidence: Evidence::Rates,
    answers: Answers::Any,
    #[cfg(test)]
    docs: "Retention reaches unread records within 15 min, or has deleted some. That comes first, whatever the \
           verdict. Figures: `topic`, `partition`, \
           `consumed`, `needed` (the records per second that would save them), `time_to_loss_ms`. Settings: \
           `retention.ms` and `retention.bytes`, if they have a limit, with values that keep everything until the \
           lag is gone.",
};

pub(in crate::cause) fn retention(case: &Case<'_>) -> Option<Found> {
    let near = case.finding(&rules::NEAR_LOSS);
    let (_, partition) = near.or_else(|| case.finding(&rules::LOST))?;
    let name = partition.name();
    let consumed = partition.output().unwrap_or(0.0);
    let limits = limits(case, partition);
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
            .adding(&format!("Or read {name} at {} (now {}).", rate(needed), rate(consumed))),
        None => Found::new(format!("{step} before {name} loses more records."))
            .adding("Deleted records cannot be recovered."),
    };
    let found = if limits.is_empty() {
        found.adding("No retention limit is set, so only a program can delete them.")
    } else {
        found
    };
    let found = found.naming([&partition.topic]).figure("topic", &partition.topic);
    let found = found.figure("partition", partition.partition).figure("consumed", consumed);
    let found = found.figures([("time_to_loss_ms", time)]).figures([("needed", needed)]);
    Some(limits.into_iter().fold(found, |found, (_, setting)| found.setting(setting)))
}

/// The settings that may delete records of this partition, with the values that would keep them until the lag is gone.
/// Each comes with its words. A setting without a limit deletes nothing, so raising it would not help.
fn limits(case: &Case<'_>, partition: &PartitionView) -> Vec<(String, Setting)> {
    let wait = if let Drain::In(time) = case.predicted.drain { Some(time) } else { None };
    // Without the topic's configuration, each limit is unknown.
    let known = case.around.retention.iter().find(|(topic, _)| *topic == partition.topic);
    let Retention { time, size, segment } = known.map(|(_, retention)| *retention).unwrap_or_default();
    let mut limits = Vec::new();
    if time != Limit::Unlimited {
        // The oldest unread record is as old as retention allows, and waits until the lag is gone.
        let now = time.value().map(Duration::from_millis);
        let value = now.zip(wait).map(|(now, wait)| longer_than(now + wait));
        let setting = value.map_or_else(|| Setting::named("retention.ms"), |to| Setting::longer("retention.ms", to));
        limits.push((raised("retention.ms", value.map(duration), now.map(duration)), setting.now(time.value())));
    }
    if size != Limit::Unlimited {
        let now = size.value();
        // How many times as many records the log would hold by then.
        let held = retained_records(partition).filter(|held| *held > 0);
        let more = wait.and_then(|wait| Some(1.0 + partition.input()? * wait.as_secs_f64() / held? as f64));
        let value =
            now.zip(segment.value()).zip(more).map(|((now, segment), more)| round(1.2 * more * (now + segment) as f64));
        let setting =
            value.map_or_else(|| Setting::named("retention.bytes"), |to| Setting::at_least("retention.bytes", &to));
        let bytes = |bytes: u64| format!("{}B", count(bytes));
        limits.push((raised("retention.bytes", value.map(bytes), now.map(bytes)), setting.now(now)));
    }
    limits
}

/// Such as `retention.ms to 9h (now 6h)`.
fn raised(name: &str, to: Option<String>, now: Option<String>) -> String {
    let to = to.map_or_else(String::new, |to| format!(" to {to}"));
    let now = now.map_or_else(String::new, |now| format!(" (now {now})"));
    format!("{name}{to}{now}")
}

/// The value, rounded up to two digits.
fn round(value: f64) -> u64 {
    let step = 10_f64.powf(value.max(10.0).log10().floor() - 1.0);
    ((value / step).ceil() * step) as u64
}

pub(crate) const OPEN_TRANSACTION: Remedy = Remedy {
    name: "open_transaction",
    source: "KIP-664",
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::OPEN_TRANSACTION]),
    #[cfg(test)]
    docs: "A transaction has been open for longer than `--time-lag`. The coordinator ends it after the producer's \
           timeout, by default 15 min at most. Until then the command shows the producer. Later it aborts the \
           transaction, which loses its records: run it only if the check, `find-hanging`, lists the transaction. \
           Figures: `topic`, `partition`, `open_ms`, `start_offset`. Settings: `transaction.timeout.ms`.",
};

pub(in crate::cause) fn open_transaction(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding(&rules::OPEN_TRANSACTION)?;
    let (open_for, offset) = (partition.open_for.at_least()?, partition.stable?);
    if finding.severity == Severity::Ok {
        return None;
    }
    let name = partition.name();
    let (number, start) = (partition.partition.to_string(), offset.to_string());
    let place = ["--topic", partition.topic.raw(), "--partition", &number];
    let tool =
        |arguments: &[&str], more: &[&str]| case.command("kafka-transactions.sh", &[arguments, &place, more].concat());
    let may_hang = open_for > LONGEST_TRANSACTION;
    let (text, first_command) = if may_hang {
        (format!("Check whether the transaction at offset {offset} of {name} hangs"), tool(&["find-hanging"], &[]))
    } else {
        (format!("Find the producer that blocks {name} at offset {offset}"), tool(&["describe-producers"], &[]))
    };
    let action = format!("{text}.");
    let caution = if may_hang { ABORT_CAUTION } else { "" };
    // No name is shortened and no full stop follows, so that the command can be copied.
    let text =
        first_command.as_ref().map_or_else(|| format!("{text}{caution}."), |it| format!("{text}{caution}: {it}"));
    let (check_command, command) =
        if may_hang { (first_command, tool(&["abort"], &["--start-offset", &start])) } else { (None, first_command) };
    let why = Some(format!("A transaction has been open at offset {offset} of {name} for {}", duration(open_for)));
    let found = Found { secondary: finding.severity > Severity::Warn, why, text, ..Found::new(action) };
    let found = found.checked_by(check_command).command(command).figure("topic", &partition.topic);
    let found = found.figure("partition", partition.partition).figure("open_ms", open_for);
    let found = found.figure("start_offset", offset);
    Some(found.setting(Setting::named("transaction.timeout.ms")))
}
