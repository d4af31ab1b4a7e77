//! The advice for trouble whose cause is unknown or ambiguous: what lagtop saw, and what to check next.

use std::sync::Arc;

use crate::diagnosis::cause::case::absences::step_for_short_lived_members;
use crate::diagnosis::cause::catalog::{
    FETCH_QUOTA, LONG_BATCH, MORE_MEMBERS, SHARED_BOTTLENECK, SILENT_MEMBERS, SILENT_SINCE_START, SKEWED_LAG,
    SLOW_MEMBER, STUCK_RECORD, WHERE_TO_LOOK,
};
use crate::diagnosis::cause::figures::{ExternalCause, OffsetCause, SilenceSign, StopCause};
use crate::diagnosis::cause::symptoms::stop::{MemberSilence, scattered_partition_count};
use crate::diagnosis::cause::{Answer, Case, Found};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{CauseKind, GroupEventKind, Rebalance, TopicDeletion};
use crate::diagnosis::tuning::PATIENCE;
use crate::model::GroupKind;
use crate::model::figures::rate;

/// The generic first step for a verdict whose cause is unknown. `None` for the verdicts that are no trouble.
pub(crate) fn generic_first_step(verdict: Verdict) -> Option<&'static str> {
    Some(match verdict {
        Verdict::Stalled | Verdict::Stopped => "Check the consumers' logs for the partitions that stand still",
        Verdict::Lagging => "Look for slow calls or retries in the members' logs",
        Verdict::Rewound => "Find out who moved the offsets back: a reset, a seek, or a restart from a checkpoint",
        Verdict::Rebalancing => "Check the logs of the members that leave or do not join, and whether they restart",
        Verdict::Unknown => "Watch the next commits, and check the consumers' logs meanwhile",
        Verdict::CatchingUp => "Check that the partitions that wait move when their turn comes",
        Verdict::Empty | Verdict::Ok => return None,
    })
}

pub(in crate::diagnosis::cause) fn where_to_look(case: &Case<'_>) -> Option<Found> {
    let judgement = &case.judgement;
    if judgement.severity > Severity::Warn {
        return None;
    }
    if let Some(awaited) = case.awaited_commit() {
        return Some(Found::new(format!("{awaited}.")).with_names_to_shorten([&awaited.member]));
    }
    let action = generic_first_step(if is_rebalancing(case) { Verdict::Rebalancing } else { judgement.verdict })?;
    if let Some(found) = recreated_topic(case) {
        return Some(found);
    }
    let check = specific_first_step(case).map(Found::new).or_else(|| check_of_suspects(case));
    let check = check.unwrap_or_else(|| Found::new(action));
    let rates = case.rates.consumed.zip(case.rates.written);
    let seen = rates.map_or_default(|(read, input)| {
        format!(" It reads {}; {} arrive.", rate(read.per_second), rate(input.per_second))
    });
    let changed = case.latest_change().map_or_default(|change| format!(" {change}."));
    let text = format!("Cause unknown.{seen}{changed} {}.", check.next_step);
    let found = check.with_text(text);
    let found = if judgement.verdict == Verdict::Rewound { found } else { case.with_quota_hint(found) };
    let status = case.program.where_to_check_status(&case.id);
    Some(status.into_iter().fold(found, |found, status| found.with_appended_sentence(&format!("Begin with {status}."))))
}

/// The suspects that fit where the backlog is and how its commits move, with the check that tells them apart.
fn check_of_suspects(case: &Case<'_>) -> Option<Found> {
    if case.has_stopped() {
        let row = case.partitions.get(case.judgement.lead()?.partition?)?;
        let (owner, offset) = (case.member_name(row.owner), row.commit?);
        let action = format!("Check the log of {owner}: it hangs, or fails at offset {offset} of {}", row.name());
        let found = Found::new(action).with_names_to_shorten([&owner, &row.topic]);
        return Some(found.with_cause_and_alternative(&SILENT_MEMBERS, &STUCK_RECORD));
    }
    if is_rebalancing(case) || case.judgement.verdict != Verdict::Lagging || !case.is_behind() {
        return None;
    }
    if matches!(case.forecast.drain_time, Drain::In(time) if time <= case.context.target_drain_time) {
        return Some(Found::new("Watch whether the next commits gain on the backlog, or its input rises again"));
    }
    let speeds = &case.member_speeds;
    Some(match speeds.sole_lagging_owner().filter(|_| speeds.owners.len() > 1) {
        Some(late) => {
            let label = case.member_name(Some(late.member_index));
            Found::new(format!("Check whether {label} is slower than its peers, or receives more"))
                .with_names_to_shorten([&label])
                .with_cause_and_alternative(&SLOW_MEMBER, &SKEWED_LAG)
        }
        None => Found::new("Check whether a record takes longer than usual, or members are too few")
            .with_cause_and_alternative(&SHARED_BOTTLENECK, &MORE_MEMBERS),
    })
}

/// A storm of rebalances was seen, and slow calls would only be a guess.
fn is_rebalancing(case: &Case<'_>) -> bool {
    let verdict = case.judgement.verdict;
    verdict == Verdict::Rebalancing || (verdict == Verdict::Lagging && case.rebalances.frequency.storm.is_some())
}

/// A topic that the group still reads was deleted as its trouble began. Some clients go on from the new log's start, and
/// librdkafka commits nothing until it has passed its old offsets.
fn recreated_topic(case: &Case<'_>) -> Option<Found> {
    let since_onset = case.context.monotonic_now.since(case.incident()?.began) + PATIENCE;
    let mut recent = case.rebalances.side.iter().take_while(|event| case.now.since(event.wall) <= since_onset);
    let (topic, deleted_at) = recent.find_map(|event| {
        let GroupEventKind::Metadata { subject, deletion: Some(TopicDeletion::Seen), .. } = &event.what else {
            return None;
        };
        case.partitions.iter().any(|row| row.topic == *subject && row.end.is_some()).then_some((subject, event.wall))
    })?;
    let why = ExternalCause::RecreatedTopic { topic: topic.clone(), ago: case.now.since(deleted_at) };
    let action = "Check the members' logs for where they went on: their old offsets do not hold in the new topic";
    Some(Found::from_cause_and_action(why, action).with_names_to_shorten([topic]))
}

/// A more specific first step than the generic one, if the group's kind or its rebalances suggest one.
fn specific_first_step(case: &Case<'_>) -> Option<String> {
    if case.kind == GroupKind::Share && (case.has_stopped() || case.judgement.verdict == Verdict::Lagging) {
        // Records whose lock has expired are delivered again, so the members work and the group gets nowhere.
        return Some(
            "Check whether a batch outlasts share.record.lock.duration.ms; if so, lower max.poll.records".to_owned(),
        );
    }
    let worst = case.judgement.lead().and_then(|lead| case.partitions.get(lead.partition?));
    if let Some(row) = worst
        && case.simple
        && row.commit.is_none()
    {
        // A consumer that assigns its own partitions does not learn of added ones.
        return Some(format!("Check whether its consumers are assigned {}, which has no commit", row.name()));
    }
    if let Some(row) = worst.filter(|row| row.commit.is_none() && row.owner.is_some()) {
        let owner = case.member_name(row.owner);
        return Some(format!("Check the log or a thread dump of {owner}, which has not committed in {}", row.name()));
    }
    let is_only_behind = case.judgement.severity == Severity::Warn || case.is_critical_only_until_on_time();
    if case.judgement.verdict == Verdict::Lagging && is_only_behind && case.has_burst_ended() {
        return Some("Watch whether the next commits gain on the backlog: the burst is over".to_owned());
    }
    if !is_rebalancing(case) {
        return None;
    }
    if let Some(step) = step_for_short_lived_members(case, case.now) {
        return Some(step);
    }
    let recent =
        case.rebalances.list.iter().take_while(|rebalance| case.now.since(rebalance.ended) <= case.storm.window);
    // Polls miss a member that comes and goes between two of them.
    if !recent.clone().all(|rebalance| rebalance.log.is_some() && rebalance.gone.count == 0) {
        return None;
    }
    // A classic generation lists all members and subscriptions. If none differs, a member has asked for it.
    let is_rejoin = |rebalance: &&Arc<Rebalance>| rebalance.causes.iter().all(|cause| cause.kind == CauseKind::Untold);
    if case.kind == GroupKind::Classic && 2 * recent.clone().filter(is_rejoin).count() > recent.count() {
        return Some(
            "Search the members' logs for why one keeps rejoining: members and topics are unchanged".to_owned(),
        );
    }
    case.rebalances.ongoing.is_none().then(|| "No member left, so check what was added or reconfigured".to_owned())
}

/// A broker that throttles a client serves only some of its fetches. No API shows which user a member logged in as, so only
/// a quota for its client id, or a default, can be named.
pub(in crate::diagnosis::cause) fn quota_or_stuck_records(case: &Case<'_>) -> Option<Answer> {
    let (waiting, first) = scattered_partition_count(case)?;
    let offset = first.commit?;
    let why = StopCause::ScatteredStop {
        topic: first.topic.clone(),
        partition: first.partition,
        offset,
        partitions: waiting,
        all_partitions: case.partitions.len(),
    };
    let action = format!("Check whether {} throttles the consumers", case.describe_fetch_quota());
    let otherwise =
        format!("If the consumers are not throttled, search their logs for offset {offset} of {}.", first.name());
    let found = Found::from_cause_and_action(why, action)
        .with_appended_sentence(&otherwise)
        .with_cause_and_alternative(&FETCH_QUOTA, &STUCK_RECORD)
        .with_names_to_shorten([&first.topic]);
    Some((&WHERE_TO_LOOK, found.with_check_command(case.list_quotas_command())))
}

/// A sink and a long batch look the same as a member that hangs, so the step is a check and no restart.
pub(in crate::diagnosis::cause) fn hang_or_long_batch(case: &Case<'_>) -> Option<Answer> {
    Some(match MemberSilence::of(case)? {
        MemberSilence::RareCommits if case.program.reading.commits_by_timer => {
            let action = format!("Check {}: a task may be blocked", case.where_to_check_status_or("its log"));
            let found = Found::from_cause_and_action(StopCause::MissedCommit, action);
            (&WHERE_TO_LOOK, found.with_alternative_cause(&SILENT_MEMBERS))
        }
        MemberSilence::RareCommits => {
            let action = "Check whether it commits only some records, such as those that match a filter";
            (&WHERE_TO_LOOK, Found::from_cause_and_action(StopCause::RareCommits, action))
        }
        MemberSilence::SinceBeforeStart { member, members, lasting } => {
            let label = case.member_name(Some(member));
            let why = StopCause::SilentMembers {
                members,
                member: Some(case.members[member].id.clone()),
                host: case.member_host(member),
                sign: SilenceSign::SinceBeforeStart { name: label.clone(), lasting },
            };
            let fault = if members > 1 { "waits for a database" } else { "hangs" };
            let place = format!("the log or a thread dump of {}", case.member_name_with_host(member));
            let action = format!(
                "Check {}: it {fault}, commits rarely, or is in a long batch",
                case.where_to_check_status_or(&place)
            );
            let found = Found::from_cause_and_action(why, action)
                .with_names_to_shorten([&label])
                .with_alternative_cause(&LONG_BATCH);
            (&SILENT_SINCE_START, case.with_intended_pause_hint(found, "sink"))
        }
        MemberSilence::OfSoleLateMember { member, lasting } => {
            let label = case.member_name(Some(member));
            let why = StopCause::QuietMember { member: case.members[member].id.clone(), name: label.clone(), lasting };
            let action = format!("Take a thread dump of {label}: it hangs, waits at a record, or is in a long batch");
            let found = Found::from_cause_and_action(why, action)
                .with_cause_and_alternative(&SILENT_MEMBERS, &STUCK_RECORD)
                .with_names_to_shorten([&label]);
            (&WHERE_TO_LOOK, case.with_quota_hint(found))
        }
    })
}

pub(super) fn ask_for_auto_offset_reset_value(case: &Case<'_>) -> Option<Found> {
    let (partitions, records) = case.backlog_if_reset_is_earliest()?;
    let why = OffsetCause::UnknownStart { partitions, records };
    let setting = case.program.settings.offset_reset;
    Some(Found::from_cause_and_action(
        why,
        format!("Look up its {setting}, and pass that as --assume-reset to get a forecast"),
    ))
}
