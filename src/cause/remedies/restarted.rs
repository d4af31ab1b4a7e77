//! Members that have started, and cannot work yet or not for long: they restore their state, or fence each other.

use std::time::Duration;

use crate::cause::{Answers, Case, Evidence, Found, Remedy, STUCK_RECORD, Setting};
use crate::model::GroupKind;
use crate::model::figures::{and_more, duration};
use crate::rank::Severity;
use crate::rebalances::{GroupEventKind, IdleReason};
use crate::tuning::{COMMIT_GRACE, CRASH_LOOP_OWNERS, LEAST_PATIENCE};
use crate::verdict::rules;

/// A rollout and its rollback replace a member twice. Kubernetes restarts a failing pod at least every 5 min.
const REPLACED_AGAIN_AND_AGAIN: (usize, Duration) = (4, Duration::from_secs(900));

pub(crate) const RESTORING: Remedy = Remedy {
    name: "restoring",
    source: "KIP-441",
    evidence: Evidence::Facts,
    answers: Answers::Any,
    #[cfg(test)]
    docs: "A new member of a Kafka Streams application has not committed a late partition, or has no active task yet. It \
           may be restoring its state stores or warming up, and a restart can begin that again. Not after three owners at \
           one offset, nor if the commit was stuck before the restart. Figures: `partitions`.",
};

pub(in crate::cause) fn restoring(case: &Case<'_>) -> Option<Found> {
    let is_behind = case.is_behind() || case.has_stopped();
    if !(case.framework.has_standbys || case.kind == GroupKind::Streams)
        || !is_behind
        || case.around.was_stuck_before_handover
        || case.judgement.severity > Severity::Warn
    {
        return None;
    }
    let late = case.partitions.iter().filter(|row| row.owner.is_some() && row.age() > case.thresholds.time_lag);
    let waiting: Vec<_> = late.filter(|row| (1..CRASH_LOOP_OWNERS).contains(&row.signs.new_owners.into())).collect();
    let why = if let Some(first) = waiting.first() {
        format!(
            "It may be restoring its state: a new member has not committed {}{}",
            first.name(),
            and_more(waiting.len() - 1)
        )
    } else {
        // The classic protocol does not show warm-up tasks, only a new member that got nothing.
        let warming = case.members.iter().find(|member| match member.idle {
            Some(IdleReason::NoActiveTask { warmup, .. }) => warmup,
            Some(IdleReason::MoreMembersThanTasks { .. }) | None => false,
            Some(_) => case.scale_out().is_some(),
        });
        format!("{} may be warming up: it has no active task yet", warming.filter(|_| case.is_behind())?.name())
    };
    let found =
        Found::because(why, "Search its log for \"Restoration in progress\", and wait: a restart can begin that again");
    let found = found.adding("If nothing is being restored, search the log for an error.").or_else(&STUCK_RECORD);
    Some(found.naming(waiting.first().map(|row| &row.topic)).figure("partitions", waiting.len()))
}

pub(crate) const SHARED_INSTANCE_ID: Remedy = Remedy {
    name: "shared_instance_id",
    source: "KIP-345",
    evidence: Evidence::Facts,
    answers: Answers::Any,
    #[cfg(test)]
    docs: "One static member was replaced four times in 15 min, and that goes on. Two processes with one instance id fence \
           each other like that. Not if a commit has stood still since the first time, which points to a record. \
           Figures: `instance_id`, `restarts`. Settings: `group.instance.id`.",
};

pub(in crate::cause) fn shared_instance_id(case: &Case<'_>) -> Option<Found> {
    let (least, window) = REPLACED_AGAIN_AND_AGAIN;
    let restarts = case.rebalances.side.iter().filter_map(|event| match &event.what {
        GroupEventKind::StaticRestarted(Some(who)) => Some((who.instance_id.as_ref()?, case.now.since(event.wall))),
        _ => None,
    });
    let (id, calm) = restarts.clone().next()?;
    let times: Vec<Duration> =
        restarts.filter(|(other, ago)| *other == id && *ago <= window).map(|(_, ago)| ago).collect();
    let goes_on = calm <= LEAST_PATIENCE.max(times.get(least - 1)?.saturating_sub(calm));
    let first = *times.last()?;
    let stopped_before = case.partitions.iter().any(|row| row.signs.stalled_for + COMMIT_GRACE >= first);
    if !goes_on || stopped_before || case.finding(&rules::NO_MEMBERS).is_some() {
        return None;
    }
    let setting = case.client.dialect().instance_id?;
    let why = format!("Probably a shared instance id: {id} was replaced {} times in {}", times.len(), duration(first));
    let found = Found::because(why, format!("Search the logs for \"fenced\", and give each process its own {setting}"));
    let found = found.adding("If no member was fenced, one process keeps crashing.").naming([id]);
    Some(found.figure("instance_id", id).figure("restarts", times.len()).setting(Setting::named(setting)))
}
