//! Committed offsets: none, one that does not move, one past the end, and one that nobody needs.
//!
//! Advice that moves an offset says what is read again or never read.

use std::time::Duration;

use super::{CAPACITY, CHURN, Case, Found, Partition, Setting};
use crate::health::PartitionLag;
use crate::health::verdict::rules;
use crate::model::figures::{and_more, capital, count};

/// How long a new group may take for its first commit.
const FIRST_COMMIT: Duration = Duration::from_secs(180);

/// A consumer that is alive and does not get past an offset, or successive owners that stop there.
pub(super) fn stuck_record(case: &Case<'_>) -> Option<Found> {
    let crashes = case.finding(&rules::CRASH_LOOP);
    let (finding, partition) =
        crashes.or_else(|| case.finding(&rules::REPEATS)).or_else(|| case.finding(&rules::STUCK))?;
    let (name, offset, label) = (partition.name(), partition.commit?, case.label(partition.owner));
    let who = if crashes.is_some() { "every owner stops at".to_owned() } else { format!("{label} does not get past") };
    let found = Found::new(format!("Check the consumer's log: {who} offset {offset} of {name}."));
    let found = found.naming([&partition.topic, &label]).figure("topic", &partition.topic);
    let found =
        found.figure("partition", partition.number).figure("offset", offset).silencing(CAPACITY).silencing(CHURN);
    let found = found.figure("partitions", finding.count);
    if finding.count > 1 {
        // A consumer that dies at one record also stops its other partitions, so each of them may have that record.
        let others = case.partitions.iter().filter(|other| {
            let mut reasons = other.judgement.iter().flat_map(|judgement| &judgement.reasons);
            reasons.any(|it| it.reason.rule() == finding.reason.rule()) && other.name() != name
        });
        let others = others.filter_map(|other| Some(format!("offset {} of {}", other.commit?, other.name())));
        let others: Vec<String> = others.take(2).collect();
        let found =
            found.adding(&format!("{} partitions stand still, so the cause may not be a record.", finding.count));
        let also =
            format!("Also look at {}{}.", others.join(", "), and_more(finding.count.saturating_sub(1 + others.len())));
        return Some(if others.is_empty() { found } else { found.adding(&also) });
    }
    // A consumer commits whole batches, so the record that fails may be a later one.
    let next = offset.saturating_add(1).to_string();
    let found = found.adding(&format!("Only if the log blames that record, a reset to {next} would skip it."));
    let who = if crashes.is_some() { capital(&who) } else { who };
    let action = format!("Check the consumer's log. Only if it blames that record, skip it with a reset to {next}");
    let found = found.brief(format!("{who} offset {offset} of {name}"), action);
    Some(found.command(reset_command(case, partition, &["--to-offset", &next])))
}

fn reset_command(case: &Case<'_>, partition: &Partition<'_>, target: &[&str]) -> Option<String> {
    let topic = format!("{}:{}", partition.topic.raw(), partition.number);
    case.group_command(&[&["--reset-offsets", "--topic", &topic], target, &["--execute"]].concat())
}

/// A commit past the end of the log.
pub(super) fn past_end(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding(&rules::PAST_END)?;
    let held = held(partition)?;
    let name = partition.name();
    let text = match held {
        0 => format!("Reset the offset of {name}. Its log is empty, so nothing is lost."),
        held => format!(
            "Reset the offset of {name}: --to-earliest reads {} records again, --to-latest skips them.",
            count(held)
        ),
    };
    let found = Found::new(text).naming([&partition.topic]).figure("partitions", finding.count);
    let found = found.figure("held", held).command(reset_command(case, partition, &["--to-earliest"]));
    Some(found.setting(Setting::named(case.context.client.dialect().offset_reset)))
}

/// Records in the log.
fn held(partition: &Partition<'_>) -> Option<u128> {
    u128::try_from(partition.end?.checked_sub(partition.start?)?).ok()
}

/// Whether the group is known for so short a time that its first commit may still come.
fn is_new(case: &Case<'_>) -> bool {
    case.rebalances.since.is_some_and(|since| case.now.since(since) < FIRST_COMMIT)
}

/// Members that read, as it seems, and commit nothing.
pub(super) fn commits_nothing(case: &Case<'_>) -> Option<Found> {
    let (finding, _) = case.finding(&rules::COMMITS_NOTHING)?;
    let written: f64 = case.partitions.iter().filter_map(|partition| partition.written).sum();
    if case.members.is_empty() || is_new(case) || written <= 0.0 {
        return None;
    }
    let auto_commit = case.context.client.dialect().auto_commit;
    let check = auto_commit.unwrap_or("how the application commits");
    let mut found = Found::new(format!("Check {check}: no member commits, so the group's progress is unknown."));
    found.settings.extend(auto_commit.map(|name| Setting::is(name, &true)));
    Some(found.figure("partitions", finding.count))
}

/// Partitions with records and an owner, but without a commit.
pub(super) fn first_commit(case: &Case<'_>) -> Option<Found> {
    let waits = |partition: &&Partition<'_>| {
        let held = matches!(partition.lag, PartitionLag::NoCommit { held: Some(held) } if held > 0);
        held && partition.owner.is_some()
    };
    let waiting: Vec<&Partition<'_>> = case.partitions.iter().filter(waits).collect();
    let first = waiting.first().filter(|_| waiting.len() < case.partitions.len() && !is_new(case))?;
    let records: u128 = waiting.iter().filter_map(|partition| held(partition)).sum();
    let reset = case.context.client.dialect().offset_reset;
    let text = format!(
        "{reset} decides where the consumer of {}{} starts: latest skips {} records, earliest reads them.",
        first.name(),
        and_more(waiting.len() - 1),
        count(records),
    );
    let found = Found::new(text).naming([&first.topic]).figure("partitions", waiting.len()).figure("held", records);
    Some(found.setting(Setting::named(reset)))
}

/// Commits of a topic that no member subscribes to.
pub(super) fn not_subscribed(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding(&rules::NOT_SUBSCRIBED)?;
    let text = format!(
        "If the group no longer needs {}, delete its offsets there. The group then forgets its progress.",
        partition.topic
    );
    let command = case.group_command(&["--delete-offsets", "--topic", partition.topic.raw()]);
    Some(Found::new(text).naming([&partition.topic]).figure("partitions", finding.count).command(command))
}
