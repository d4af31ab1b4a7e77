//! Remedies for members that have just started and cannot work: they restore their state, or fence each other.

use std::time::Duration;

use crate::diagnosis::cause::catalog::STUCK_RECORD;
use crate::diagnosis::cause::figures::{MembershipCause, RestoreSign, WaitCause};
use crate::diagnosis::cause::{Case, Found, Setting};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::{GroupEventKind, IdleReason};
use crate::diagnosis::tuning::{COMMIT_GRACE, MIN_COMMIT_OVERDUE_TIME, MIN_CRASH_LOOP_OWNERS};
use crate::diagnosis::verdict::rules;
use crate::model::GroupKind;

/// How often a static member must be replaced before lagtop suspects a shared instance id. A rollout and its rollback
/// replace a member only twice.
const MIN_RESTARTS_TO_SUSPECT_FENCING: usize = 4;
/// How far back lagtop counts the replacements of a static member. Kubernetes restarts a failing pod at least every
/// 5 min, so four restarts fit into this time.
const STATIC_MEMBER_RESTART_WINDOW: Duration = Duration::from_mins(15);

/// A new member of a Kafka Streams application has not committed a late partition, or has no active task yet. The
/// remedy does not apply if three owners have stopped at the same offset, or if the commit was already stuck before the
/// member started.
pub(in crate::diagnosis::cause) fn wait_for_state_restore(case: &Case<'_>) -> Option<Found> {
    let is_behind = case.is_behind() || case.has_stopped();
    if !(case.program.has_standby_tasks || case.kind == GroupKind::Streams)
        || !is_behind
        || case.context.was_stuck_before_owner_changed
        || case.judgement.severity > Severity::Warn
    {
        return None;
    }
    let late = case
        .partitions
        .iter()
        .filter(|partition| partition.owner.is_some() && partition.least_record_age() > case.thresholds.time_lag);
    let waiting: Vec<_> =
        late.filter(|partition| (1..MIN_CRASH_LOOP_OWNERS).contains(&partition.signs.new_owners.into())).collect();
    let sign = if let Some(first) = waiting.first() {
        RestoreSign::NoCommit(first.name())
    } else {
        // The classic protocol does not show warm-up tasks, only a new member that got nothing.
        let warming = case.members.iter().find(|member| match member.idle {
            Some(IdleReason::NoActiveTask { warmup, .. }) => warmup,
            Some(IdleReason::MoreMembersThanTasks { .. }) | None => false,
            Some(_) => case.last_scale_out().is_some(),
        });
        if !case.is_behind() {
            return None;
        }
        RestoreSign::NoActiveTask(warming?.name())
    };
    let found = Found::from_cause_and_action(
        WaitCause::Restoring { partitions: waiting.len(), sign },
        "Search its log for \"Restoration in progress\", and wait: a restart can begin that again",
    );
    let found = found
        .with_appended_sentence("If nothing is being restored, search the log for an error.")
        .with_alternative_cause(&STUCK_RECORD);
    Some(found.with_names_to_shorten(waiting.first().map(|partition| &partition.topic)))
}

/// One static member was replaced four times in 15 min, and is still being replaced. The remedy does not apply if a
/// commit has stood still since the first replacement, because that points to a bad record.
pub(in crate::diagnosis::cause) fn shared_instance_id(case: &Case<'_>) -> Option<Found> {
    let (least, window) = (MIN_RESTARTS_TO_SUSPECT_FENCING, STATIC_MEMBER_RESTART_WINDOW);
    let restarts = case.rebalances.side.iter().filter_map(|event| match &event.what {
        GroupEventKind::StaticRestarted(Some(who)) => Some((who.instance_id.as_ref()?, case.now.since(event.wall))),
        _ => None,
    });
    let (id, calm) = restarts.clone().next()?;
    let times: Vec<Duration> =
        restarts.filter(|(other, ago)| *other == id && *ago <= window).map(|(_, ago)| ago).collect();
    let goes_on = calm <= MIN_COMMIT_OVERDUE_TIME.max(times.get(least - 1)?.saturating_sub(calm));
    let first = *times.last()?;
    let stopped_before = case.partitions.iter().any(|partition| partition.signs.stalled_for + COMMIT_GRACE >= first);
    if !goes_on || stopped_before || case.finding_and_worst_partition(&rules::NO_MEMBERS).is_some() {
        return None;
    }
    // The group has static members, even if the program offers no way to give each its own id.
    let setting = case.program.settings.instance_id.unwrap_or("group.instance.id");
    let why = MembershipCause::SharedInstanceId { instance_id: id.clone(), restarts: times.len(), within: first };
    let found = Found::from_cause_and_action(
        why,
        format!("Search the logs for \"fenced\", and give each process its own {setting}"),
    );
    let found = found
        .with_appended_sentence("If no member was fenced, one process keeps crashing.")
        .with_names_to_shorten([id]);
    Some(found.with_setting(Setting::without_value(setting)))
}
