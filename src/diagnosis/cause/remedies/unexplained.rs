//! The advice for trouble whose cause is unknown or ambiguous: what lagtop saw, and what to check next.

use std::sync::Arc;

use crate::diagnosis::cause::case::absences::step_for_short_lived_members;
use crate::diagnosis::cause::case::speeds::{RateChange, is_overloaded};
use crate::diagnosis::cause::catalog::{SILENT_MEMBERS, STUCK_RECORD};
use crate::diagnosis::cause::{Case, Found};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{CauseKind, GroupEventKind, Rebalance, TopicDeletion};
use crate::diagnosis::tuning::{PATIENCE, STOPPED_MEMBER_SILENCE_SHARE};
use crate::model::GroupKind;
use crate::model::figures::{count, duration, plural, rate};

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
    let action = specific_first_step(case).unwrap_or_else(|| action.to_owned());
    let rates = case.rates.consumed.zip(case.rates.written);
    let seen =
        rates.map(|(read, input)| format!(" It reads {}; {} arrive.", rate(read.per_second), rate(input.per_second)));
    let found =
        Found { full_text: format!("Cause unknown.{} {action}.", seen.unwrap_or_default()), ..Found::new(action) };
    let found = if judgement.verdict == Verdict::Rewound { found } else { case.with_quota_hint(found) };
    let status = case.program.where_to_check_status(&case.id);
    Some(status.into_iter().fold(found, |found, status| found.with_appended_sentence(&format!("Begin with {status}."))))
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
    let why = format!("{topic} was deleted {} ago, and created again", duration(case.now.since(deleted_at)));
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

/// Reports the only lagging member if it commits nothing. Such a member has no measured speed, or an outdated one. It
/// would be mistaken for a slow or overloaded member although it may hang.
pub(in crate::diagnosis::cause) fn sole_lagging_member_not_committing(case: &Case<'_>) -> Option<Found> {
    let member = case.member_speeds.sole_lagging_owner()?.member_index;
    if case.members[member].capacity.is_some() && !case.members[member].is_silent(&case.partitions) {
        return None;
    }
    let owned = || {
        case.partitions
            .iter()
            .filter(|partition| partition.owner == Some(member) && partition.produce_rate() > Some(0.0))
    };
    let lasting = owned().map(|partition| partition.signs.silent).min()?;
    let is_silent = owned().all(|partition| {
        let silent_after = partition.known_record_age().map(|age| age.mul_f64(STOPPED_MEMBER_SILENCE_SHARE));
        lasting >= silent_after.unwrap_or(case.thresholds.time_lag)
    }) || owned().all(|partition| partition.consume_rate() == Some(0.0));
    if !is_silent
        || owned().any(|partition| !partition.has_backlog())
        || !case.is_watched_long_enough
        || case.judgement.severity > Severity::Warn
    {
        return None;
    }
    let label = case.member_name(Some(member));
    let why = format!("{label} has committed nothing for {}", duration(lasting));
    let action = format!("Take a thread dump of {label}: it hangs, waits at a record, or is in a long batch");
    let found = Found::from_cause_and_action(why, action)
        .with_cause_and_alternative(&SILENT_MEMBERS, &STUCK_RECORD)
        .with_names_to_shorten([&label]);
    let found = case.with_quota_hint(found);
    Some(found.with_known_figures([("member", case.members.get(member).map(|who| &who.id))]))
}

/// Reports members whose commits have become rare, but still reach the end of the log. Slow members could not do that.
pub(in crate::diagnosis::cause) fn rare_commits_at_log_end(case: &Case<'_>) -> Option<Found> {
    let mut late = case.late_members().peekable();
    late.peek()?;
    // Commits that may be a batch ahead reach the end, too.
    let is_rare =
        late.all(|member| case.member_progress(member).commits_rarely_at_log_end) && case.kind == GroupKind::Classic;
    let is_in_trouble = case.judgement.verdict == Verdict::Lagging && case.judgement.severity <= Severity::Warn;
    (is_rare && is_in_trouble).then(|| {
        if case.program.reading.commits_by_timer {
            let action = format!("Check {}: a task may be blocked", case.where_to_check_status_or("its log"));
            return Found::from_cause_and_action("It has missed one of its regular commits".to_owned(), action)
                .with_alternative_cause(&SILENT_MEMBERS);
        }
        let why = "Its commits have become rare, but each one reaches the end of its log".to_owned();
        Found::from_cause_and_action(
            why,
            "Check whether it commits only some records, such as those that match a filter",
        )
    })
}

/// Reports members that are overloaded but may also have slowed down. Scaling out or spreading record keys would cure
/// only the overload, so the advice is to check the time per record first.
pub(in crate::diagnosis::cause) fn overload_or_slowdown(case: &Case<'_>) -> Option<Found> {
    if !is_overloaded(case) || case.judgement.severity > Severity::Warn {
        return None;
    }
    let why = if let Some(RateChange { before, now }) = case.member_speeds.rate_drop_of_lagging_members() {
        format!("Members that are behind read {}, and have kept up with {}", rate(now), rate(before))
    } else if case.is_unevenly_assigned() {
        // Other members have room, whether or not the new version is slower.
        return None;
    } else {
        let deployment = case.changes.last().filter(|change| {
            change.replaces_all_members() && change.precedes_open_incident && !case.lag_grew_before(change)
        })?;
        let load =
            if case.produce_rate_rise_event().is_some() { "Its input rose" } else { "More arrives than it reads" };
        let also = if deployment.is_deployment() { "it was also deployed" } else { "all members also left and joined" };
        format!("{load}, but {also} {} ago", duration(case.now.since(deployment.ended)))
    };
    let found = Found::from_cause_and_action(why, "Check whether a record takes longer than before");
    Some(found.with_appended_sentence("If not, it needs more members or another assignment."))
}

/// Asks the user for the group's `auto.offset.reset` if only some members are behind. The right advice then depends on
/// whether the group will read the existing records of partitions without a commit.
pub(in crate::diagnosis::cause) fn advise_on_unknown_reset_policy(case: &Case<'_>) -> Option<Found> {
    let is_uneven = case.member_speeds.owner_rates.iter().any(|owner| !owner.is_behind);
    if is_uneven && case.judgement.severity <= Severity::Warn { ask_for_auto_offset_reset_value(case) } else { None }
}

pub(super) fn ask_for_auto_offset_reset_value(case: &Case<'_>) -> Option<Found> {
    let (partitions, records) = case.backlog_if_reset_is_earliest()?;
    let why = format!(
        "It may or may not read {} records in {} without a commit",
        count(records),
        plural(partitions, "partition")
    );
    let setting = case.program.settings.offset_reset;
    Some(Found::from_cause_and_action(
        why,
        format!("Look up its {setting}, and pass that as --assume-reset to get a forecast"),
    ))
}
