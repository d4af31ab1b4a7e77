//! Where to look if no remedy explains a verdict.

use super::capacity::{rise_of_input, slowness_elsewhere};
use super::{
    CONSUMER_GROUPS, COSTLY_RECORDS, Case, Evidence, Found, HOT_PARTITION, MORE_MEMBERS, RESTARTS, Remedy,
    SHARED_LIMIT, SILENT_MEMBERS, SKEWED_LAG, SLOW_DEPLOYMENT, SLOW_MEMBER, STUCK_RECORD, TOO_SLOW, rate,
};
use crate::health::changes::Change;
use crate::health::lag_rise::RiseCause;
use crate::health::tuning::{INPUT_ROSE, MOSTLY_SILENT, OUTPUT_FELL};
use crate::health::verdict::rules;
use crate::health::{Drain, Severity, Verdict};
use crate::model::figures::{and_more, duration};

/// The first step for any verdict that is trouble.
pub(crate) fn place_to_look(verdict: Verdict) -> Option<&'static str> {
    Some(match verdict {
        Verdict::Stalled | Verdict::Stopped => "Check the consumers' logs for the partitions that stand still",
        Verdict::Lagging => "Check the members that are behind, and what they call, for slow records or retries",
        Verdict::Rewound => "Find out who moved the offsets back: a reset, a seek, or a restart from a checkpoint",
        Verdict::Rebalancing => "Check the logs of the members that leave or do not join, and whether they restart",
        Verdict::Unknown => "Watch the next commits, and check the consumers' logs meanwhile",
        Verdict::CatchingUp => "Check that the partitions that wait move when their turn comes",
        Verdict::Empty | Verdict::Ok => return None,
    })
}

pub(crate) const WHERE_TO_LOOK: Remedy = Remedy {
    name: "where_to_look",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: &[],
    find: where_to_look,
    #[cfg(test)]
    docs: "The severity is warn or critical, and no other remedy answers the reason. A group that commits every few minutes \
           takes long to show its capacity. Until then, this names the two causes that fit who is behind, and since \
           when. A backlog that has begun to drain within `--drain-within` gets no cause. Otherwise it says where a \
           cause may show. Figures: `cause`, `member`.",
};

fn where_to_look(case: &Case<'_>) -> Option<Found> {
    let judgement = case.judgement;
    let place = place_to_look(judgement.verdict).filter(|_| judgement.severity <= Severity::Warn)?;
    let is_slow = case.reason().is_some_and(|reason| TOO_SLOW.contains(&reason));
    let causes = owners_in_a_row(case, 2).filter(|_| case.rebalances.frequency.storm.is_some());
    if let Some(found) = unproven_recovery(case).filter(|_| causes.is_none()) {
        return Some(found);
    }
    let causes = causes.or_else(|| is_slow.then(|| two_causes(case)).flatten()).or_else(|| stopped_before(case));
    let found = causes.unwrap_or_else(|| Found::new(format!("{place}.")));
    let found = if judgement.verdict == Verdict::Rewound { found } else { case.unless_throttled(found) };
    let status = case.framework.status(&case.context.group);
    Some(status.into_iter().fold(found, |found, status| found.adding(&format!("Begin with {status}."))))
}

/// A commit that at least this many new owners have not moved. It may not be overdue yet.
pub(super) fn owners_in_a_row(case: &Case<'_>, least: usize) -> Option<Found> {
    let unmoved = case.backlogs().filter(|(_, it)| it.age > case.context.time_lag);
    let (partition, backlog) = unmoved.max_by_key(|(_, it)| (it.new_owners, it.age))?;
    let (owners, offset) = (Some(backlog.new_owners).filter(|it| usize::from(*it) >= least)?, partition.commit?);
    let why = format!("{owners} new owners have not moved {} past offset {offset}", partition.name());
    let action = "Read the logs of those that left: they fail at a record, or are restarted".to_owned();
    Some(Found::because(why, action).either(&STUCK_RECORD, &RESTARTS).naming([&partition.topic]))
}

/// A backlog that drains in time, and is only trouble until a tenth is gone. Its rates point to no cause.
fn unproven_recovery(case: &Case<'_>) -> Option<Found> {
    let drains = match case.drain {
        Drain::In(time) => time <= case.drain_within,
        drain => drain != Drain::Never && case.judgement.verdict == Verdict::CatchingUp,
    };
    let action = "Watch the next commits before you change anything";
    (case.is_behind() && drains && case.finding(&rules::STEADILY_BEHIND).is_none())
        .then(|| Found::because("Its backlog has begun to drain".to_owned(), action.to_owned()))
}

/// Members that had stopped, and have not been seen to recover.
fn stopped_before(case: &Case<'_>) -> Option<Found> {
    let is_carried = case.judgement.verdict == Verdict::Stopped && case.reason() == Some(&rules::UNRESOLVED);
    let owned = case.backlogs().filter(|(it, _)| it.owner.is_some() && is_carried);
    let (oldest, _) = owned.max_by_key(|(_, it)| it.age)?;
    let why = format!("{} stood still, and has not caught up since", oldest.name());
    let action = "Read the log of its owner at that time: a batch took very long, or it hung".to_owned();
    Some(Found::because(why, action).either(&COSTLY_RECORDS, &SILENT_MEMBERS).naming([&oldest.topic]))
}

/// The highest input that a member other than this one has now, or has kept up with.
fn highest_peer_input(case: &Case<'_>, member: usize) -> f64 {
    let mut inputs = vec![0.0; case.members.len()];
    for partition in &case.partitions {
        if let Some(input) = partition.owner.and_then(|owner| inputs.get_mut(owner)) {
            *input += partition.written.unwrap_or(0.0);
        }
    }
    let peers = inputs.iter().zip(&case.context.kept_up_with).enumerate().filter(|(peer, _)| *peer != member);
    peers.map(|(_, (now, before))| before.unwrap_or(0.0).max(*now)).fold(0.0, f64::max)
}

/// The two causes that fit a backlog whose consumers have shown no capacity, and how to tell them apart.
fn two_causes(case: &Case<'_>) -> Option<Found> {
    let (behind, time_lag) = (case.falling_behind(), case.context.time_lag);
    let (oldest, backlog) = case.backlogs().filter(|(_, it)| it.is_unusual(time_lag)).max_by_key(|(_, it)| it.age)?;
    let owner = oldest.owner?;
    let (label, name) = (case.label(Some(owner)), oldest.name());
    let of_owner = || case.backlogs().filter(|(it, _)| it.owner == Some(owner));
    let is_one_partition = behind.len() == 1 && of_owner().filter(|(_, it)| it.is_unusual(time_lag)).count() == 1;
    let input = of_owner().filter_map(|(it, _)| it.written).sum::<f64>();
    let usual_input = *case.context.kept_up_with.get(owner)?;
    let rise = case.context.lag_rise.as_ref().map(|rise| rise.cause);
    let is_above_usual = usual_input.is_some_and(|before| input > INPUT_ROSE * before);
    let has_more_input = (is_above_usual && rise != Some(RiseCause::OutputDown))
        || (rise_of_input(case).is_some() && usual_input.is_none_or(|before| input >= before));
    // Peers that keep up only speak against a member if they have handled as much.
    let peer_input = highest_peer_input(case, owner);
    let has_largest_share = case.alone_behind().is_some()
        && usual_input.is_none()
        && matches!(rise, None | Some(RiseCause::Deficit))
        && input > INPUT_ROSE * peer_input;
    let who = format!("{label}{}", and_more(behind.len().saturating_sub(1)));
    let scale_out = "Add a member: unless the total rises too, the limit is shared".to_owned();
    let silent = of_owner().filter(|(_, it)| it.exists).map(|(_, it)| it.silent).min().unwrap_or_default();
    let is_silent = of_owner().all(|(it, other)| other.exists || it.written <= Some(0.0))
        && (silent >= backlog.age.mul_f64(MOSTLY_SILENT) || of_owner().all(|(it, _)| it.consumed == Some(0.0)));
    // A version that has kept up with this input is not what made it slow.
    let is_untried = usual_input.is_none_or(|before| before < OUTPUT_FELL * input);
    let deployment =
        case.context.changes.last().filter(|it| it.is_deployment() && it.precedes_open_incident && is_untried);
    let is_successor = behind.len() == 1 && case.tried().any(|it| it.replaced == 1);
    let has_scaled_in_vain = behind.len() > 1 && case.scale_out().is_some_and(|it| !it.has_helped());
    let fell_behind = match rise {
        Some(RiseCause::Burst) => "has not caught up since a burst",
        _ => "fell behind without more input than before",
    };
    let ago = |change: &Change| duration(case.now.since(change.ended));

    let (why, action, causes) = match deployment {
        _ if is_silent && behind.len() == 1 => (
            format!("{label} has committed nothing for {}", duration(silent)),
            "Take a thread dump: it hangs, or waits at a record".to_owned(),
            (&SILENT_MEMBERS, &STUCK_RECORD),
        ),
        _ if is_successor && backlog.new_owners > 0 => (
            format!("The new owner has not moved {name} either"),
            "Look at its records in the consumer's log: one is stuck, or they cost more".to_owned(),
            (&STUCK_RECORD, &COSTLY_RECORDS),
        ),
        _ if has_scaled_in_vain && case.scale_out().is_some_and(|it| case.owners_added(it).is_none()) => (
            "The last members got no partitions".to_owned(),
            "Unless it gains, add partitions, or find what slows it: a database, an API, or its records".to_owned(),
            (&SHARED_LIMIT, &COSTLY_RECORDS),
        ),
        _ if has_scaled_in_vain => (
            format!("More members have not helped {who}"),
            "Check the database or API behind the group. If that is fine, the records cost more".to_owned(),
            (&SHARED_LIMIT, &COSTLY_RECORDS),
        ),
        _ if is_successor && !(has_more_input && rise == Some(RiseCause::InputUp)) => (
            format!("{label} is behind, as the member before it was"),
            "Look at what its records cost. If that is as usual, check the database or API behind it".to_owned(),
            (&COSTLY_RECORDS, &SHARED_LIMIT),
        ),
        Some(change) if rise == Some(RiseCause::OutputDown) => {
            let (doubt, other) = slowness_elsewhere(case);
            (
                format!("Its output fell after the deployment {} ago", ago(change)),
                format!("Compare its time per record with the old version's. If that is the same, check {doubt}"),
                (&SLOW_DEPLOYMENT, other),
            )
        }
        Some(change) => (
            format!("It fell behind after the deployment {} ago", ago(change)),
            "Compare its time per record with the old version's. If that is the same, add members".to_owned(),
            (&SLOW_DEPLOYMENT, &MORE_MEMBERS),
        ),
        None if has_more_input && behind.len() == 1 => (
            format!("The input rose: {label} receives {}, and {name} is furthest behind", rate(input)),
            "If most of it goes there, spread its keys. Otherwise add members".to_owned(),
            (&HOT_PARTITION, &MORE_MEMBERS),
        ),
        None if has_more_input => {
            (format!("The input rose, and {who} fell behind"), scale_out, (&MORE_MEMBERS, &SHARED_LIMIT))
        }
        None if has_largest_share => {
            let is_hot = of_owner().any(|(it, _)| it.written > Some(input / INPUT_ROSE));
            let (step, remedy) = if is_hot {
                ("Spread the keys", &HOT_PARTITION)
            } else {
                ("Even out the assignment, or add members", &SKEWED_LAG)
            };
            (
                format!("{label} receives {}, the others at most {}", rate(input), rate(peer_input)),
                format!("{step}. It is only slow if it stays behind with an equal share"),
                (remedy, &SLOW_MEMBER),
            )
        }
        None if is_one_partition && of_owner().count() > 1 => (
            format!("Only {name} is behind"),
            "Look at its records in the consumer's log: one is stuck, or they cost more".to_owned(),
            (&STUCK_RECORD, &COSTLY_RECORDS),
        ),
        None if case.alone_behind().is_some() => (
            format!("Only {label} is behind"),
            "Check or replace it. If the next owner is as slow, its records cost more".to_owned(),
            (&SLOW_MEMBER, &COSTLY_RECORDS),
        ),
        None if usual_input.is_some() && case.only_owner().is_some() => (
            format!("{label} {fell_behind}"),
            "Unless it gains, check or replace it. If the next one is as slow, check the database or API behind it"
                .to_owned(),
            (&SLOW_MEMBER, &SHARED_LIMIT),
        ),
        None if usual_input.is_none() => (format!("{who} fell behind"), scale_out, (&MORE_MEMBERS, &SHARED_LIMIT)),
        None => (
            format!("{who} {fell_behind}"),
            "Check the database or API behind the group. If that is fine, the records cost more".to_owned(),
            (&SHARED_LIMIT, &COSTLY_RECORDS),
        ),
    };
    let suspect = case.context.identities.get(owner).filter(|_| causes.0.name == SLOW_MEMBER.name).map(|who| &who.id);
    let found = Found::because(why, action).either(causes.0, causes.1).figures([("member", suspect)]);
    Some(found.naming([&label, &oldest.topic]))
}
