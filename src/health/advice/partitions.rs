//! Single partitions: one that is too hot, one whose records are about to be lost, one that a transaction holds, and one
//! without a leader.

use std::time::Duration;

use super::capacity::unless_slowed;
use super::{
    CAPACITY, CONSUMER_GROUPS, Case, Evidence, Found, Limit, Partition, Remedy, Retention, SILENT_MEMBERS, Setting,
    TOO_SLOW, longer_than, rate,
};
use crate::health::verdict::rules;
use crate::health::{Drain, Severity};
use crate::model::figures::{count, duration};

/// A hot partition receives this many times the mean of the group's other partitions.
const HOT: f64 = 1.5;
/// It also has at least this share of the lag.
const HOT_LAG_SHARE: f64 = 0.2;
/// The share of a member's capacity from which a daily peak makes a partition hot.
const NEARLY_HOT: f64 = 0.7;
/// The default of the broker's `transaction.max.timeout.ms`. A transaction that is open for longer hangs.
const LONGEST_TRANSACTION: Duration = Duration::from_secs(900);

pub(crate) const NO_LEADER: Remedy = Remedy {
    name: "no_leader",
    source: "Kafka documentation, Unclean leader election",
    evidence: Evidence::Facts,
    answers: &[&rules::NO_LEADER],
    find: no_leader,
    #[cfg(test)]
    docs: "A partition has no leader. Figures: `partitions`. Settings: `unclean.leader.election.enable`.",
};

fn no_leader(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding(&rules::NO_LEADER)?;
    let name = partition.name();
    let text = format!(
        "Bring back a broker with an in-sync replica of {name}. An unclean leader election would lose records."
    );
    let found = Found::new(text).naming([&partition.topic]).figure("partitions", finding.count);
    Some(found.setting(Setting::is("unclean.leader.election.enable", &true)))
}

pub(crate) const HOT_PARTITION: Remedy = Remedy {
    name: "hot_partition",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: TOO_SLOW,
    find: hot_partition,
    #[cfg(test)]
    docs: "One partition has at least a fifth of the lag, and receives more than its consumer's capacity and 1.5 \
           times the mean of the others. No assignment and no number of members helps. Figures: `topic`, \
           `partition`, `share_of_lag`, `written`, `capacity`, `spread_over` (the partitions that its keys need).",
};

fn hot_partition(case: &Case<'_>) -> Option<Found> {
    let totals = case.totals;
    if case.judgement.severity > Severity::Warn || totals.lag == 0 || totals.at_least() || totals.at_most() {
        return None;
    }
    // If the consumer could keep up with a partition alone, another assignment may help.
    let overloaded = case.partitions.iter().filter_map(|partition| {
        let (written, capacity) = (partition.written?, case.members.get(partition.owner?)?.capacity?);
        (written > capacity && capacity > 0.0).then_some((partition, written, capacity))
    });
    let (hot, written, capacity) = overloaded.max_by_key(|(partition, ..)| partition.lag.readable())?;
    let share = hot.lag.readable()? as f64 / totals.lag as f64;
    if share < HOT_LAG_SHARE || !stands_out(case)(written) {
        return None;
    }
    let spread = (written / (capacity * super::USABLE_CAPACITY)).ceil() as usize;
    let name = hot.name();
    let text = format!(
        "No assignment helps: {name} has {:.0} % of the lag and receives {}; its consumer reads {}. Spread its keys \
         over {spread} partitions.",
        share * 100.0,
        rate(written),
        rate(capacity),
    );
    let why = format!("Hot partition: {name} receives {}; its consumer reads {}", rate(written), rate(capacity));
    let action = format!("Spread its keys over {spread} partitions. No assignment helps");
    let found =
        unless_slowed(case, Found::new(text).brief(why, action)).naming([&hot.topic]).figure("topic", &hot.topic);
    let found = found.figure("partition", hot.number).figure("share_of_lag", share).silencing(CAPACITY);
    Some(found.figure("written", written).figure("capacity", capacity).figure("spread_over", spread))
}

/// The test whether a partition with some input receives much more than the others.
fn stands_out(case: &Case<'_>) -> impl Fn(f64) -> bool + use<> {
    let total: f64 = case.partitions.iter().filter_map(|partition| partition.written).sum();
    let others = case.partitions.len().saturating_sub(1) as f64;
    move |written| written * others > HOT * (total - written)
}

/// Adds the limit of any other assignment: a partition that takes most of a member by itself.
pub(super) fn unless_hot(case: &Case<'_>, found: Found) -> Found {
    let stands_out = stands_out(case);
    let loads = case.partitions.iter().filter_map(|partition| {
        let (written, capacity) = (partition.written?, case.members.get(partition.owner?)?.capacity?);
        (capacity > 0.0 && stands_out(written)).then(|| (partition, written / capacity))
    });
    match loads.max_by(|a, b| a.1.total_cmp(&b.1)).filter(|(_, load)| *load > NEARLY_HOT) {
        Some((hot, load)) => {
            let limit = format!(
                "{} alone takes {:.0} % of a member: if that grows, spread its keys.",
                hot.name(),
                100.0 * load
            );
            found.adding(&limit).naming([&hot.topic]).or_else(&HOT_PARTITION)
        }
        None => found,
    }
}

pub(crate) const RETENTION: Remedy = Remedy {
    name: "retention",
    source: "Kafka documentation, Topic Configs",
    evidence: Evidence::Rates,
    answers: &[&rules::NEAR_LOSS, &rules::LOST],
    find: retention,
    #[cfg(test)]
    docs: "Retention reaches unread records within 15 min, or has deleted some. Figures: `topic`, `partition`, \
           `consumed`, `needed` (the records per second that would save them), `time_to_loss_ms`. Settings: \
           `retention.ms` and `retention.bytes`, if they have a limit, with values that keep everything until the \
           lag is gone.",
};

fn retention(case: &Case<'_>) -> Option<Found> {
    let near = case.finding(&rules::NEAR_LOSS);
    let (_, partition) = near.or_else(|| case.finding(&rules::LOST))?;
    let name = partition.name();
    let consumed = partition.consumed.unwrap_or(0.0);
    let limits = limits(partition, case.drain);
    let raised: Vec<&str> = limits.iter().map(|(words, _)| words.as_str()).collect();
    let raised = raised.join(" and ");
    let time = near.and(partition.time_to_loss);
    let needed = time.map(|time| {
        let left = partition.commit.zip(partition.start).map_or(0, |(commit, start)| commit.saturating_sub(start));
        consumed + left.max(0) as f64 / time.as_secs_f64().max(1.0)
    });
    let text = match (time, needed) {
        (Some(time), Some(needed)) => {
            let first = if limits.is_empty() {
                "No retention limit is set, so a program deletes records (DeleteRecords). Stop it".to_owned()
            } else {
                format!("Raise {raised}")
            };
            let (needed, consumed, time) = (rate(needed), rate(consumed), duration(time));
            format!("{first}, or read {name} at {needed} (now {consumed}): unread records are deleted in about {time}.")
        }
        _ if limits.is_empty() => format!(
            "No retention limit is set now, so only a program can delete more records of {name} (DeleteRecords). \
             Deleted records cannot be recovered."
        ),
        _ => format!("Raise {raised} before {name} loses more records. Deleted records cannot be recovered."),
    };
    let found = Found::new(text).naming([&partition.topic]).figure("topic", &partition.topic);
    let found = found.figure("partition", partition.number).figure("consumed", consumed);
    let found = time.into_iter().fold(found, |found, time| found.figure("time_to_loss_ms", time));
    let found = needed.into_iter().fold(found, |found, needed| found.figure("needed", needed));
    Some(limits.into_iter().fold(found, |found, (_, setting)| found.setting(setting)))
}

/// The settings that may delete records of this partition, with the values that would keep them until the lag is gone.
/// Each comes with its words. A setting without a limit deletes nothing, so raising it would not help.
fn limits(partition: &Partition<'_>, drain: Drain) -> Vec<(String, Setting)> {
    let wait = if let Drain::In(time) = drain { Some(time) } else { None };
    let Retention { time, size, segment } = partition.retention;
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
        let more = wait.and_then(|wait| partition.grows_by(wait));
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
    answers: &[
        &rules::OPEN_TRANSACTION,
        &rules::BEHIND,
        &rules::BEHIND_BY,
        &rules::NO_TREND,
        &rules::SILENT,
        &rules::STUCK,
        &rules::REPEATS,
    ],
    find: open_transaction,
    #[cfg(test)]
    docs: "A transaction has been open for longer than `--time-lag`. The coordinator ends it after the producer's \
           timeout, 15 min at most. Until then the command shows the producer, and later it aborts the transaction. \
           Figures: `topic`, `partition`, `open_ms`, `start_offset`. Settings: `transaction.timeout.ms`.",
};

fn open_transaction(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding(&rules::OPEN_TRANSACTION)?;
    let (open_for, offset) = (partition.open_for.at_least()?, partition.stable?);
    if finding.severity == Severity::Ok {
        return None;
    }
    let name = partition.name();
    let (number, start) = (partition.number.to_string(), offset.to_string());
    let place = ["--topic", partition.topic.raw(), "--partition", &number];
    let (text, arguments) = if open_for > LONGEST_TRANSACTION {
        let arguments = [&["abort"], &place[..], &["--start-offset", &start]].concat();
        (format!("Abort the transaction that hangs at offset {offset} of {name}"), arguments)
    } else {
        (
            format!("Find the producer that blocks {name} at offset {offset}"),
            [&["describe-producers"], &place[..]].concat(),
        )
    };
    let command = case.command("kafka-transactions.sh", &arguments);
    // No name is shortened and no full stop follows, so that the command can be copied.
    let text = command.as_ref().map_or_else(|| format!("{text}."), |command| format!("{text}: {command}"));
    let blocks = partition.commit.is_none_or(|commit| commit <= offset) && finding.severity <= Severity::Warn;
    let found = Found { secondary: !blocks, ..Found::new(text) };
    let found = if blocks { found.silencing(CAPACITY).silencing(&[SILENT_MEMBERS]) } else { found };
    let found = found.command(command).figure("topic", &partition.topic);
    let found = found.figure("partition", partition.number).figure("open_ms", open_for);
    let found = found.figure("start_offset", offset);
    Some(found.setting(Setting::named("transaction.timeout.ms")))
}
