//! Committed offsets: none, one that does not move or leaps, one past the end, and one that nobody needs.
//!
//! Advice that moves an offset says what is read again or never read.

use std::time::Duration;

use super::settling::{self, Disturbance};
use crate::cause::{
    Answers, CONSUMER_CONFIGS, COSTLY_RECORDS, Case, Evidence, Found, MANAGING_GROUPS, RESTARTS, Remedy,
    SILENT_MEMBERS, Setting,
};
use crate::evidence::{PartitionLag, SkipCause};
use crate::model::Name;
use crate::model::figures::{and_more, capital, count, duration};
use crate::rank::{Severity, Verdict};
use crate::tuning::CRASH_LOOP_OWNERS;
use crate::verdict::{Position, Reason, rules};
use crate::view::PartitionView;

/// How long a new group may take for its first commit.
const FIRST_COMMIT_WITHIN: Duration = Duration::from_secs(180);

pub(crate) const STUCK_RECORD: Remedy = Remedy {
    name: "stuck_record",
    source: MANAGING_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::CRASH_LOOP, &rules::REPEATS, &rules::STUCK, &rules::SILENT]),
    #[cfg(test)]
    docs: "A running consumer does not get past an offset, or successive owners stop there. The commit is where the \
           failing batch begins, so the bad record may be a later one: take its offset from the consumer's log. If \
           several partitions stand still, up to three are named. No reset is offered for several partitions, or if \
           the member may hang. A quiet partition of a Connect sink may be buffering instead, and a consumer that assigns \
           itself may be gone; the advice then begins with that. Figures: `topic`, `partition`, `offset`, `partitions`.",
};

/// A partition whose commit is still the one that the incident proved to be stuck.
fn proven_stuck<'a>(case: &'a Case<'_>) -> Option<&'a PartitionView> {
    let incident = case.incident().filter(|_| case.judgement.verdict == Verdict::Stalled)?;
    incident.stuck.iter().find_map(|stuck| {
        let place = (&stuck.topic, stuck.partition, Some(stuck.offset));
        case.partitions.iter().find(|row| (&row.topic, row.partition, row.commit) == place)
    })
}

/// Owner after owner at one offset needs no settled group. Nor does a rebalance take back what was proven before it.
pub(in crate::cause) fn stuck_again(case: &Case<'_>) -> Option<Found> {
    let was_proven = settling::unsettled(case).zip(proven_stuck(case)).is_some_and(|((ago, by), row)| {
        by != Disturbance::SharedCause && row.signs.stalled_for > ago + row.signs.patience
    });
    stuck_record(case).filter(|_| was_proven || case.finding(&rules::CRASH_LOOP).is_some())
}

pub(in crate::cause) fn stuck_record(case: &Case<'_>) -> Option<Found> {
    let crashes = case.finding(&rules::CRASH_LOOP);
    // The next owner of a silent member's partitions has stopped there too, while other members go on.
    let stopped_again = case.finding(&rules::SILENT).filter(|(_, worst)| {
        let was_replaced = case.tried().any(|change| change.replaced > 0 && !change.replaces_all());
        // If the partition changed hands before the incident, its former owner was not seen to stop.
        let is_second_owner =
            |row: &PartitionView| row.signs.new_owners > 0 && case.is_during_incident(row.signs.silent);
        let again = case.owners(|it| it.has(&rules::SILENT) && (is_second_owner(it) || was_replaced));
        again.len() == 1
            && again.first().copied() == worst.owner
            && case.owners(|it| it.has(&rules::SILENT)) == again
            && case.owners(|_| true).len() > 1
    });
    let found =
        crashes.or_else(|| case.finding(&rules::REPEATS)).or_else(|| case.finding(&rules::STUCK)).or(stopped_again);
    let (rule, count, partition) = found
        .map(|(finding, partition)| (finding.reason.declaration(), finding.count, partition))
        .or_else(|| Some((&rules::STUCK, 1, proven_stuck(case)?)))?;
    let (name, offset, label) = (partition.name(), partition.commit?, case.label(partition.owner));
    let log = case.log("the consumer's log");
    let who = if crashes.is_some() { "every owner stops at".to_owned() } else { format!("{label} does not get past") };
    let why = format!("{} offset {offset} of {name}", if crashes.is_some() { capital(&who) } else { who.clone() });
    let found = Found::new(format!("Check {log}: {who} offset {offset} of {name}."));
    let found = found.brief(why, format!("Search {log} for offset {offset}"));
    let found = found.naming([&partition.topic, &label]).figure("topic", &partition.topic);
    let found = found.figure("partition", partition.partition).figure("offset", offset);
    let found = found.figure("partitions", count);
    let (number, at) = (partition.partition.to_string(), offset.to_string());
    let place = ["--topic", partition.topic.raw(), "--partition", &number, "--offset", &at];
    let found =
        found.checked_by(case.command("kafka-console-consumer.sh", &[&place[..], &["--max-messages", "1"]].concat()));
    if let Some((why, action)) = other_than_a_record(case, partition).filter(|_| *rule != rules::CRASH_LOOP) {
        let text = format!("{why}. {action}. Otherwise search {log} for offset {offset}.");
        return Some(Found { text, ..found }.brief(why, action));
    }
    // Only an owner that still commits shows that it does not hang.
    let commits = |it: &PartitionView| {
        it.owner == partition.owner
            && it.output() > Some(0.0)
            && (!it.has_backlog() || it.signs.silent < case.thresholds.time_lag)
    };
    let may_hang = *rule == rules::SILENT || (*rule == rules::STUCK && !case.partitions.iter().any(commits));
    let found = if may_hang { found.adding("Or that member hangs.").or_else(&SILENT_MEMBERS) } else { found };
    if count > 1 {
        // A consumer that dies at one record also stops its other partitions, so each of them may have that record.
        let others = case.partitions.iter().filter(|other| other.has(rule) && other.name() != name);
        let others = others.filter_map(|other| Some(format!("offset {} of {}", other.commit?, other.name())));
        let others: Vec<String> = others.take(2).collect();
        let found = found.adding(&format!("{count} partitions stand still, so the cause may not be a record."));
        let also = format!("Also look at {}{}.", others.join(", "), and_more(count.saturating_sub(1 + others.len())));
        return Some(if others.is_empty() { found } else { found.adding(&also) });
    }
    // A reset loses a record for good, and a shared cause may yet turn out to be right.
    if may_hang || case.has_guessed_cause() {
        return Some(found);
    }
    // A consumer commits whole batches, so the record that fails may be a later one.
    let next = offset.saturating_add(1).to_string();
    let mut found = found
        .adding(&format!("Only if the log blames that record, stop the group and skip it with a reset to {next}."));
    if crashes.is_none() {
        found = found.adding("If it shows no error, restart that member.");
        found.action.push_str("; if it shows no error, restart the member");
    }
    Some(found.command(reset_command(case, partition, &["--to-offset", &next])))
}

/// What also stops one partition beside others with this kind of consumer, and how to check it. No reset is safe then.
fn other_than_a_record(case: &Case<'_>, stopped: &PartitionView) -> Option<(String, String)> {
    let name = stopped.name();
    // A process that repeats its commit is running.
    if case.simple && case.members.is_empty() && !stopped.signs.repeats {
        let why = format!("{name} has stopped while others go on, and its consumer assigns itself");
        return Some((why, format!("Check that the process that reads {name} is running")));
    }
    let input = stopped.input()?;
    let is_quiet = case.partitions.iter().any(|other| other.input() > Some(2.0 * input));
    (case.framework.buffers && is_quiet).then(|| {
        let why = format!("{name} gets few records, so the sink may still be buffering them");
        (why, "Check the connector's flush size, and let it rotate by time or raise the group's time-lag".to_owned())
    })
}

pub(crate) const LEFT_BEHIND: Remedy = Remedy {
    name: "left_behind",
    source: MANAGING_GROUPS,
    evidence: Evidence::Facts,
    // Owners that keep failing soon make a storm, and their commit becomes overdue. The cause is still the same.
    answers: Answers::Slowness(&[&rules::SILENT, &rules::STORM, &rules::UNRESOLVED]),
    #[cfg(test)]
    docs: "The partition with the oldest record has not moved for `--time-lag`, and is at least that far behind its \
           owner's other partitions. That owner has time to spare, and could read all its input. Or three new owners have not \
           moved it. It is only a suspect, so no reset is offered. Figures: \
           `cause`, `topic`, `partition`, `offset`.",
};

/// A commit that several new owners have not moved. It may not be overdue yet.
pub(in crate::cause) fn left_by_each_owner(case: &Case<'_>) -> Option<Found> {
    let late = case.partitions.iter().filter(|row| row.age() > case.thresholds.time_lag);
    let row = late.max_by_key(|row| (row.signs.new_owners, row.age()))?;
    // Owners that were evicted in mid-batch, or restarted in turn, had no chance to commit.
    let had_no_chance = case.rebalances.restart.is_some() || case.absences.iter().any(|absence| absence.slow_poll);
    if usize::from(row.signs.new_owners) < CRASH_LOOP_OWNERS
        || had_no_chance
        || case.judgement.severity > Severity::Warn
    {
        return None;
    }
    let why = format!("{} new owners have not moved {} past offset {}", row.signs.new_owners, row.name(), row.commit?);
    let action = "Read the logs of the members that left: they fail at a record, or are restarted";
    Some(Found::because(why, action).either(&STUCK_RECORD, &RESTARTS).naming([&row.topic]))
}

pub(in crate::cause) fn left_behind(case: &Case<'_>) -> Option<Found> {
    let is_trouble = case.is_behind() && case.judgement.severity <= Severity::Warn;
    let partition = case.partitions.iter().max_by_key(|row| row.age())?;
    let (owner, offset, time_lag) = (partition.owner?, partition.commit?, case.thresholds.time_lag);
    let others = || case.partitions.iter().filter(|it| it.owner == Some(owner) && !std::ptr::eq(*it, partition));
    let is_hot = case.members.get(owner)?.capacity.is_some_and(|capacity| partition.input() > Some(capacity));
    let has_time = !is_hot
        && others().all(|other| !case.is_unusual(other))
        && others().any(|other| other.output() > Some(0.0) && other.signs.silent < partition.signs.silent);
    let lead = partition
        .age()
        .saturating_sub(others().filter(|it| it.has_backlog()).map(PartitionView::age).max().unwrap_or_default());
    let is_suspect = partition.has_backlog() && has_time && lead.min(partition.signs.silent) > time_lag;
    let name = (is_suspect && is_trouble).then(|| partition.name())?;
    let why =
        format!("{name} has not moved for {}, while its owner keeps up elsewhere", duration(partition.signs.silent));
    let action =
        format!("Search {} for offset {offset}: a record is stuck, or the records are slow", case.log("its log"));
    let found = Found::because(why, action).either(&STUCK_RECORD, &COSTLY_RECORDS).naming([&partition.topic]);
    Some(found.figure("topic", &partition.topic).figure("partition", partition.partition).figure("offset", offset))
}

fn reset_command(case: &Case<'_>, partition: &PartitionView, target: &[&str]) -> Option<String> {
    let topic = format!("{}:{}", partition.topic.raw(), partition.partition);
    case.group_command(&[&["--reset-offsets", "--topic", &topic], target, &["--execute"]].concat())
}

pub(crate) const PAST_END: Remedy = Remedy {
    name: "past_end",
    source: CONSUMER_CONFIGS,
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::PAST_END]),
    #[cfg(test)]
    docs: "A commit is past the end of its log. A reset needs a stopped group. Figures: `partitions`, `held` (the \
           records in the log). Settings: `auto.offset.reset`.",
};

pub(in crate::cause) fn past_end(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding(&rules::PAST_END)?;
    let held = retained_records(partition)?;
    let name = partition.name();
    let text = match held {
        0 => format!("Reset the offset of {name}: its log is empty, so nothing is lost."),
        held => format!(
            "Reset the offset of {name}: --to-earliest reads {} records again, --to-latest skips them.",
            count(held)
        ),
    };
    let why = format!("The log of {name} was recreated or truncated, or the commit was meant for another log");
    let found = Found { why: Some(why), ..Found::new(text) }.naming([&partition.topic]);
    let found = found.figure("partitions", finding.count).figure("held", held);
    let found = found.command(reset_command(case, partition, &["--to-earliest"]));
    Some(found.setting(Setting::named(case.client.dialect().offset_reset)))
}

/// Records in the log.
pub(super) fn retained_records(partition: &PartitionView) -> Option<u128> {
    u128::try_from(partition.end?.checked_sub(partition.start?)?).ok()
}

/// The records of a topic that are behind the group's commits.
pub(super) fn unread_in_topic(case: &Case<'_>, topic: &Name) -> u128 {
    let of_topic = case.partitions.iter().filter(|partition| partition.topic == *topic);
    of_topic.filter_map(|partition| partition.lag.behind()).map(u128::from).sum()
}

/// Whether the group is known for so short a time that its first commit may still come.
fn is_new(case: &Case<'_>) -> bool {
    case.rebalances.since.is_some_and(|since| case.now.since(since) < FIRST_COMMIT_WITHIN)
}

pub(crate) const COMMITS_NOTHING: Remedy = Remedy {
    name: "commits_nothing",
    source: CONSUMER_CONFIGS,
    evidence: Evidence::Rates,
    answers: Answers::Only(&[&rules::COMMITS_NOTHING]),
    #[cfg(test)]
    docs: "Records arrive, and a group that is known for 3 min has members but no commit. A console consumer without `--group` gets this at once. Figures: `partitions`. \
           Settings: `enable.auto.commit`.",
};

pub(in crate::cause) fn commits_nothing(case: &Case<'_>) -> Option<Found> {
    let (finding, _) = case.finding(&rules::COMMITS_NOTHING)?;
    // kafka-console-consumer.sh turns auto-commit off when it makes up the group id.
    if case.id.raw().starts_with("console-consumer-") {
        let why = "A console consumer commits nothing by default, so its lag cannot be known";
        return Some(
            Found::because(why.to_owned(), "Start it with --group NAME to see its lag")
                .figure("partitions", finding.count),
        );
    }
    let written: f64 = case.partitions.iter().filter_map(PartitionView::input).sum();
    if case.members.is_empty() || is_new(case) || written <= 0.0 {
        return None;
    }
    let auto_commit = case.client.dialect().auto_commit;
    let check = auto_commit.unwrap_or("how the application commits");
    let mut found = Found::new(format!("Check {check}: no member commits, so the group's progress is unknown."));
    found.settings.extend(auto_commit.map(|name| Setting::is(name, &true)));
    Some(found.figure("partitions", finding.count))
}

pub(crate) const FIRST_COMMIT: Remedy = Remedy {
    name: "first_commit",
    source: CONSUMER_CONFIGS,
    evidence: Evidence::Rates,
    answers: Answers::Only(&[&rules::NO_COMMIT]),
    #[cfg(test)]
    docs: "Some partitions with records and an owner have no commit, in a group that is known for 3 min. Figures: \
           `partitions`, `held`. Settings: `auto.offset.reset`.",
};

pub(in crate::cause) fn first_commit(case: &Case<'_>) -> Option<Found> {
    // A group that starts at the oldest record skips nothing. But a member without other work would have reached those
    // records, so then the assumption is in doubt.
    if case.assumed_backlog().is_some() && case.partitions.iter().any(PartitionView::has_backlog) {
        return None;
    }
    let waits = |partition: &&PartitionView| {
        let held = matches!(partition.lag, PartitionLag::NoCommit { held: Some(held) } if held > 0);
        held && partition.owner.is_some()
    };
    let waiting: Vec<&PartitionView> = case.partitions.iter().filter(waits).collect();
    let first = waiting.first().filter(|_| waiting.len() < case.partitions.len() && !is_new(case))?;
    let records: u128 = waiting.iter().filter_map(|partition| retained_records(partition)).sum();
    let reset = case.client.dialect().offset_reset;
    let text = format!(
        "Check {reset}: {}{} has no commit, so latest skips {} records, and earliest reads them.",
        first.name(),
        and_more(waiting.len() - 1),
        count(records),
    );
    let found = Found::new(text).naming([&first.topic]).figure("partitions", waiting.len()).figure("held", records);
    Some(found.setting(Setting::named(reset)))
}

pub(crate) const NOT_SUBSCRIBED: Remedy = Remedy {
    name: "not_subscribed",
    source: "KIP-496",
    evidence: Evidence::Rates,
    answers: Answers::Only(&[&rules::ABANDONED]),
    #[cfg(test)]
    docs: "A topic is `abandoned`: it has had no subscriber and no commit for `abandoned-after`. Figures: \
           `partitions`, and the unread `records`.",
};

pub(in crate::cause) fn not_subscribed(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding(&rules::ABANDONED)?;
    let (topic, unread) = (&partition.topic, unread_in_topic(case, &partition.topic));
    let text = format!(
        "If the group no longer needs {topic}, delete its offsets there, which gives up {} unread records.",
        count(unread)
    );
    let command = case.group_command(&["--delete-offsets", "--topic", partition.topic.raw()]);
    let found = Found::new(text).adding("The group then forgets its progress.");
    Some(found.naming([topic]).figure("partitions", finding.count).figure("records", unread).command(command))
}

pub(crate) const SKIPPED_RECORDS: Remedy = Remedy {
    name: "skipped_records",
    source: MANAGING_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::SKIPPED]),
    #[cfg(test)]
    docs: "A commit leapt over records in the last 5 min. Figures: `topic`, `partition`, `records`. Settings: \
           `retention.ms`, `auto.offset.reset`.",
};

pub(in crate::cause) fn skipped_records(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding(&rules::SKIPPED).filter(|(it, _)| it.severity <= Severity::Warn)?;
    let Reason::Position(Position::Skipped { records, cause, .. }) = finding.reason else { return None };
    let again = "If they matter, stop the group and reset its offsets to before them.";
    let found = match cause {
        SkipCause::Retention => Found::new("Tell the owners of the data: only its producers can send it again.")
            .adding("Raise retention.ms.")
            .setting(Setting::named("retention.ms"))
            .setting(Setting::named(case.client.dialect().offset_reset)),
        SkipCause::Reset => Found::new("Find out who skipped these records.").adding(again),
        SkipCause::Leap => {
            Found::new(format!("Check {} for a seek, an offset reset or dropped records.", case.log("its log")))
                .adding(again)
        }
    };
    Some(
        found
            .figure("topic", &partition.topic)
            .figure("partition", partition.partition)
            .figure("records", records.count),
    )
}
