//! Remedies for committed offsets that are missing, stuck, past the log end, or no longer needed.
//!
//! Advice that moves an offset always says which records are read again or never read.

use std::time::Duration;

use super::reset::with_reset;
use super::stop_timing::replacement_that_ended_commits;
use crate::diagnosis::cause::attempts::Attempt;
use crate::diagnosis::cause::catalog::{
    COSTLY_RECORDS, PARTITION_LEFT_BEHIND, RESTARTS, SHARED_GROUP_ID, SILENT_MEMBERS, STUCK_RECORD,
};
use crate::diagnosis::cause::disturbance::{Disturbance, pending_disturbance};
use crate::diagnosis::cause::figures::{OffsetCause, StopCause, StuckSign, Sum};
use crate::diagnosis::cause::symptoms::stop::{StuckCommit, still_stuck_partition};
use crate::diagnosis::cause::{Answer, Case, Found, Setting};
use crate::diagnosis::evidence::{PartitionLag, PartitionView};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::{Change, DepartureCause, RhythmKind};
use crate::diagnosis::tuning::{MIN_CRASH_LOOP_OWNERS, PATIENCE};
use crate::diagnosis::verdict::rules;
use crate::model::Name;
use crate::model::figures::{and_more, count, duration};

/// How long a new group may take for its first commit.
const FIRST_COMMIT_GRACE: Duration = Duration::from_secs(180);

/// Reports a record that blocks a partition, even right after a rebalance or a similar disturbance. That is safe if
/// successive owners stop at one offset, or if the commit was already stuck before the disturbance.
pub(in crate::diagnosis::cause) fn stuck_record_despite_disturbance(case: &Case<'_>) -> Option<Found> {
    let was_proven = pending_disturbance(case).zip(still_stuck_partition(case)).is_some_and(|((ago, by), row)| {
        by != Disturbance::SharedCause && row.signs.stalled_for > ago + row.signs.patience
    });
    let is_proven = match case.finding_and_worst_partition(&rules::CRASH_LOOP) {
        Some((finding, _)) => !are_left_unread_by_short_lived_members(case, finding.count),
        None => was_proven,
    };
    // The partitions of one failing client stand still whatever kills it, so they prove nothing against a record.
    if is_proven && !case.does_one_client_keep_failing() { advise_on_stuck_commit(case) } else { None }
}

/// Members that keep leaving cleanly may never get to some of their partitions. A record stops only those of one member.
fn are_left_unread_by_short_lived_members(case: &Case<'_>, stalled_partitions: usize) -> bool {
    let Some(RhythmKind::Loop { cause: DepartureCause::Left, others, .. }) =
        case.rebalances.rhythm().map(|rhythm| &rhythm.kind)
    else {
        return false;
    };
    stalled_partitions > case.partitions.len().div_ceil(case.members.len().max(others + 1))
}

/// If several partitions stand still, up to three are named. No reset is offered for several partitions, or if the
/// member may hang. A quiet partition of a Connect sink may be buffering instead, and a consumer that assigns itself
/// may be gone; the advice then names that possibility first.
pub(in crate::diagnosis::cause) fn stuck_record(case: &Case<'_>) -> Option<Answer> {
    Some((&STUCK_RECORD, advise_on_stuck_commit(case)?))
}

fn advise_on_stuck_commit(case: &Case<'_>) -> Option<Found> {
    let StuckCommit { partition, rule, count } = StuckCommit::find(case)?;
    let has_crashed = *rule == rules::CRASH_LOOP;
    let (name, offset, label) = (partition.name(), partition.commit?, case.member_name(partition.owner));
    let log = case.where_to_check_status_or("the consumer's log");
    let stuck = |sign| StopCause::stuck_commit(partition, offset, Some(count), sign);
    let (sign, who) = if has_crashed {
        (StuckSign::EveryOwnerStops, "every owner stops at".to_owned())
    } else {
        (StuckSign::OwnerStops(label.clone()), format!("{label} does not get past"))
    };
    let found = Found::new(format!("Check {log}: {who} offset {offset} of {name}."));
    let found = found.with_cause_and_action_summary(stuck(sign), format!("Search {log} for offset {offset}"));
    let found = found.with_names_to_shorten([&partition.topic, &label]);
    let found = found.with_check_command(case.kafka_tools().and_then(|tools| tools.read_record(partition.at(offset))));
    if !has_crashed && let Some((sign, action)) = cause_other_than_bad_record(case, partition) {
        let other = Found::from_cause_and_action(stuck(sign), action)
            .with_appended_sentence(&format!("Otherwise search {log} for offset {offset}."));
        return Some(Found { names_to_shorten: found.names_to_shorten, check_command: found.check_command, ..other });
    }
    // Only an owner that still commits shows that it does not hang.
    let commits = |other: &PartitionView| {
        other.owner == partition.owner
            && other.consume_rate() > Some(0.0)
            && (!other.has_backlog() || other.signs.silent < case.thresholds.time_lag)
    };
    let may_hang = *rule == rules::SILENT || (*rule == rules::STUCK && !case.partitions.iter().any(commits));
    let found = if may_hang {
        found.with_appended_sentence("Or that member hangs.").with_alternative_cause(&SILENT_MEMBERS)
    } else {
        found
    };
    if count > 1 {
        // A consumer that dies at one record also stops its other partitions, so each of them may have that record.
        let others = case.partitions.iter().filter(|other| case.has_finding(other, rule) && other.name() != name);
        let others = others.filter_map(|other| Some(format!("offset {} of {}", other.commit?, other.name())));
        let others: Vec<String> = others.take(2).collect();
        let found =
            found.with_appended_sentence(&format!("{count} partitions stand still, so the cause may not be a record."));
        let also = format!("Also look at {}{}.", others.join(", "), and_more(count.saturating_sub(1 + others.len())));
        return Some(if others.is_empty() { found } else { found.with_appended_sentence(&also) });
    }
    // A reset loses a record for good, and a shared cause may yet turn out to be right.
    if may_hang || case.has_inferred_shared_cause() {
        return Some(found);
    }
    // A consumer commits whole batches, so the record that fails may be a later one.
    let next = offset.saturating_add(1);
    let mut found = found.with_appended_sentence(&format!(
        "Only if the log blames that record, stop the group and skip it with a reset to {next}."
    ));
    let is_restart_of_owner = |change: &Change| {
        let rebalances = case.rebalances.list.iter().filter(|it| (change.began..=change.ended).contains(&it.began));
        let owner = partition.owner.and_then(|owner| case.members.get(owner));
        let mut joined = rebalances.flat_map(|rebalance| &rebalance.joined.list);
        change.replaced > 0
            && (partition.signs.new_owners > 0 || joined.any(|new| Some(&new.id) == owner.map(|it| &it.id)))
    };
    let is_since_stop = |change: &&Change| case.now.since(change.began) < partition.least_record_age();
    let mut restarts = case.attempts().iter().filter_map(Attempt::change).filter(is_since_stop);
    if !has_crashed && restarts.any(is_restart_of_owner) {
        found = found.with_appended_sentence("A restart did not help, so look at that record and at what it calls.");
        found.next_step.push_str(": a restart did not help");
    } else if !has_crashed {
        found = found.with_appended_sentence("If it shows no error, restart that member.");
        found.next_step.push_str("; if it shows no error, restart the member");
    }
    Some(found.with_command(case.group_commands().and_then(|group| group.reset_to_offset(partition.at(next)))))
}

/// The sign and the next step, if something other than a bad record may have stopped this partition: a standalone
/// consumer that is gone, or a sink that is buffering. An offset reset is unsafe then.
fn cause_other_than_bad_record(case: &Case<'_>, stopped: &PartitionView) -> Option<(StuckSign, String)> {
    // A process that repeats its commit is running.
    if case.simple && case.members.is_empty() && !stopped.signs.repeats {
        return Some((
            StuckSign::SelfAssigned,
            format!("Check that the process that reads {} is running", stopped.name()),
        ));
    }
    if stopped.owner.is_some_and(|owner| case.member_progress(owner).commits_rarely_at_log_end)
        && !case.program.buffers_before_commit
    {
        let action = "Check whether it commits only some records, or is stuck at one";
        return Some((StuckSign::OwnerCommitsRarely, action.to_owned()));
    }
    let input = stopped.produce_rate()?;
    let is_quiet = case.partitions.iter().any(|other| other.produce_rate() > Some(2.0 * input));
    let action = "Check the connector's flush size, and let it rotate by time or raise the group's time-lag";
    (case.program.buffers_before_commit && is_quiet).then(|| (StuckSign::SinkMayBuffer, action.to_owned()))
}

/// Reports a committed offset that several new owners in a row have not moved, even if the commit is not overdue yet.
pub(in crate::diagnosis::cause) fn commit_stuck_across_owners(case: &Case<'_>) -> Option<Found> {
    let late = case.partitions.iter().filter(|partition| partition.least_record_age() > case.thresholds.time_lag);
    let row = late.max_by_key(|partition| (partition.signs.new_owners, partition.least_record_age()))?;
    // Owners that were evicted in mid-batch, or restarted in turn, had no chance to commit.
    let had_no_chance = case.rebalances.restart.is_some()
        || replacement_that_ended_commits(case, row).is_some_and(Change::is_deployment)
        || case.member_absences.iter().any(|absence| absence.is_slow_poll_eviction);
    if usize::from(row.signs.new_owners) < MIN_CRASH_LOOP_OWNERS
        || had_no_chance
        || case.judgement.severity > Severity::Warn
    {
        return None;
    }
    let owners = row.signs.new_owners.into();
    let why = StopCause::StuckAcrossOwners { partition: row.name(), offset: row.commit?, owners };
    let action = "Read the logs of the members that left: they fail at a record, or are restarted";
    Some(
        Found::from_cause_and_action(why, action)
            .with_cause_and_alternative(&STUCK_RECORD, &RESTARTS)
            .with_names_to_shorten([&row.topic]),
    )
}

/// A stuck record is only suspected, so no reset is offered.
pub(in crate::diagnosis::cause) fn partition_left_behind(case: &Case<'_>, partition: &PartitionView) -> Option<Answer> {
    let offset = partition.commit?;
    let sign = if partition.signs.silent > case.thresholds.time_lag {
        StuckSign::Unmoved(partition.signs.silent)
    } else if partition.time_lag.is_measured() {
        StuckSign::OldRecord(partition.time_lag)
    } else {
        return None;
    };
    let why = StopCause::stuck_commit(partition, offset, None, sign);
    let action = format!(
        "Search {} for offset {offset}: a record is stuck, or the records are slow",
        case.where_to_check_status_or("its log")
    );
    let found = Found::from_cause_and_action(why, action)
        .with_cause_and_alternative(&STUCK_RECORD, &COSTLY_RECORDS)
        .with_names_to_shorten([&partition.topic]);
    Some((&PARTITION_LEFT_BEHIND, found))
}

/// A commit that keeps returning to one offset. Its jumps in between spoil the member's speed, so this must come before
/// every cause that is inferred from speeds. The record is only suspected, so no reset is offered.
pub(in crate::diagnosis::cause) fn commit_keeps_returning(case: &Case<'_>) -> Option<Found> {
    let (partition, rewind) = case.partitions.iter().find_map(|it| Some((it, it.signs.repeated_rewind()?)))?;
    let (offset, log) = (rewind.to, case.where_to_check_status_or("the consumer's log"));
    let why = StopCause::stuck_commit(partition, offset, None, StuckSign::KeepsReturning);
    let action = format!("Search {log} for offset {offset}: it probably seeks back to a failing record");
    let found = Found::from_cause_and_action(why, action)
        .with_appended_sentence(&format!(
            "If you have fixed that, the alarm ends once the commit has stayed away for {}.",
            duration(PATIENCE)
        ))
        .with_cause_and_alternative(&STUCK_RECORD, &SHARED_GROUP_ID)
        .with_names_to_shorten([&partition.topic]);
    Some(found)
}

pub(in crate::diagnosis::cause) fn commit_past_log_end(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding_and_worst_partition(&rules::PAST_END)?;
    let retained = retained_record_count(partition)?;
    let is_log_replaced = case.log_after_commit(partition).is_some() && !case.may_ignore_its_commits();
    let name = partition.name();
    let why =
        OffsetCause::PastEnd { partitions: finding.count, held: Sum(retained), worst: name.clone(), is_log_replaced };
    if is_log_replaced {
        let found =
            Found::from_cause_and_action(why, "Reset the offsets to the first new record, while the group is stopped");
        return Some(with_reset(case, found.with_names_to_shorten([&partition.topic])));
    }
    let text = match retained {
        0 => format!("Reset the offset of {name}: its log is empty, so nothing is lost."),
        retained => format!(
            "Reset the offset of {name}: --to-earliest reads {} records again, --to-latest skips them.",
            count(retained)
        ),
    };
    let found = Found::new(text).with_why(why).with_names_to_shorten([&partition.topic]);
    let start = partition.at(partition.start?);
    let found = found.with_command(case.group_commands().and_then(|group| group.reset_to_earliest(&[start])));
    Some(found.with_setting(Setting::without_value(case.program.settings.offset_reset)))
}

/// The number of records in the partition's log: the log end offset minus the log start offset.
pub(super) fn retained_record_count(partition: &PartitionView) -> Option<u128> {
    u128::try_from(partition.end?.checked_sub(partition.start?)?).ok()
}

/// The group's total lag in `topic`, in records.
pub(super) fn unread_records_in_topic(case: &Case<'_>, topic: &Name) -> u128 {
    let of_topic = case.partitions.iter().filter(|partition| partition.topic == *topic);
    of_topic.filter_map(|partition| partition.lag.behind()).map(u128::from).sum()
}

/// Whether lagtop has known the group for so short a time that its first commit may still come.
fn is_new_group(case: &Case<'_>) -> bool {
    case.rebalances.since.is_some_and(|since| case.now.since(since) < FIRST_COMMIT_GRACE)
}

/// Records arrive, and the group has members but no commit, although lagtop has known it for 3 min. A console consumer
/// without `--group` gets this at once.
pub(in crate::diagnosis::cause) fn commits_nothing(case: &Case<'_>) -> Option<Found> {
    let (finding, _) = case.finding_and_worst_partition(&rules::COMMITS_NOTHING)?;
    // kafka-console-consumer.sh turns auto-commit off when it makes up the group id.
    if case.id.raw().starts_with("console-consumer-") {
        let why = OffsetCause::ConsoleConsumer { partitions: finding.count };
        return Some(Found::from_cause_and_action(why, "Start it with --group NAME to see its lag"));
    }
    let written: f64 = case.partitions.iter().filter_map(PartitionView::produce_rate).sum();
    if case.members.is_empty() || is_new_group(case) || written <= 0.0 {
        return None;
    }
    let auto_commit = case.program.settings.auto_commit;
    let check = auto_commit.unwrap_or("how the application commits");
    let mut found = Found::new(format!("Check {check}: no member commits, so the group's progress is unknown."));
    found.settings.extend(auto_commit.map(|name| Setting::with_exact_value(name, &true)));
    Some(found.about(OffsetCause::NoCommit { partitions: finding.count, held: None }))
}

/// Some partitions with records and an owner have no commit, although lagtop has known the group for 3 min.
pub(in crate::diagnosis::cause) fn partitions_without_commit(case: &Case<'_>) -> Option<Found> {
    // A group that starts at the oldest record skips nothing. But a member without other work would have reached those
    // records, so then the assumption is in doubt.
    if case.backlog_assumed_without_commit().is_some() && case.partitions.iter().any(PartitionView::has_backlog) {
        return None;
    }
    let waits = |partition: &&PartitionView| {
        let has_records = matches!(partition.lag, PartitionLag::NoCommit { held: Some(records) } if records > 0);
        has_records && partition.owner.is_some()
    };
    let waiting: Vec<&PartitionView> = case.partitions.iter().filter(waits).collect();
    let first = waiting.first()?;
    if waiting.len() == case.partitions.len() || is_new_group(case) {
        return None;
    }
    let records: u128 = waiting.iter().filter_map(|partition| retained_record_count(partition)).sum();
    let reset = case.program.settings.offset_reset;
    let text = format!(
        "Check {reset}: {}{} has no commit, so latest skips {} records, and earliest reads them.",
        first.name(),
        and_more(waiting.len() - 1),
        count(records),
    );
    let found = Found::new(text)
        .with_names_to_shorten([&first.topic])
        .about(OffsetCause::NoCommit { partitions: waiting.len(), held: Some(Sum(records)) });
    Some(found.with_setting(Setting::without_value(reset)))
}

pub(in crate::diagnosis::cause) fn abandoned_topic(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = case.finding_and_worst_partition(&rules::ABANDONED)?;
    let (topic, unread) = (&partition.topic, unread_records_in_topic(case, &partition.topic));
    let text = format!(
        "If the group no longer needs {topic}, delete its offsets there, which gives up {} unread records.",
        count(unread)
    );
    let command = case.group_commands().and_then(|group| group.delete_offsets(topic));
    let found = Found::new(text).with_appended_sentence("The group then forgets its progress.");
    Some(
        found
            .with_names_to_shorten([topic])
            .about(OffsetCause::AbandonedTopic { partitions: finding.count, records: Sum(unread) })
            .with_command(command),
    )
}
