//! Groups whose members are as fast as ever, and too few.

use super::speeds::{Owner, had_enough_members, is_late, is_overloaded, lacks_capacity};
use super::{
    Answers, CONSUMER_GROUPS, Case, Evidence, Found, HOT_PARTITION, Needed, Provenance, Remedy, SHARED_LIMIT, Setting,
    Subject,
};
use crate::health::what_changed::Observed;
use crate::health::{Drain, Severity};
use crate::model::figures::{duration, plural};
use crate::monitor::view::PartitionView;

const IF_SHARED: &str = "If the throughput does not rise, look for a slow database or a quota.";

pub(crate) const MORE_MEMBERS: Remedy = Remedy {
    name: "more_members",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: Answers::Slowness(&[]),
    #[cfg(test)]
    docs: "Members receive more than they read, and no cheaper [option](#options) clears the lag within \
           `--drain-within`. lagtop simulates each number of members with the group's own assignor. A new member gets \
           the median capacity, and the numbers plan with 85 % of each. More than twice the members is advised in a \
           first step that shows whether the group scales. That step gives the busiest member fewer partitions. \
           Without capacities, it is the only number. lagtop does \
           not advise more members if the last scale-out is not measured yet, or did not help, or if another assignor would \
           use idle members. If members left when the lag began, it says to bring those back, unless as few kept up before. Figures: `members`, `most`, \
           `drain_within_ms`, `to_fall` and `in_time` (the members that shrink the lag, and that clear it in time), \
           `first_step`. Settings: `tasks.max`, `num.stream.threads`.",
};

pub(super) fn more_members(case: &Case<'_>) -> Option<Found> {
    let are_all_busy = case.owners(PartitionView::has_backlog) == case.owners(|_| true);
    let has_added_nothing = |it| case.owners_added(it).is_some() && are_all_busy && it.after <= it.before;
    if !is_overloaded(case) || case.scale_out().is_some_and(has_added_nothing) || case.has_unmeasured_scale_out() {
        return None;
    }
    let found = match lacks_capacity(case).then(|| case.planner.needed(case.around.drain_within)).flatten() {
        Some(needed) => by_number(case, needed),
        None if case.judgement.severity > Severity::Warn => return None,
        None => match first_step(case.members.len(), case.max_members().unwrap_or(case.partitions.len())) {
            Some(step) => {
                let text = format!(
                    "Scale from {} to {step} members first: more records arrive than are read.",
                    case.members.len()
                );
                Found::new(text).adding(IF_SHARED).or_else(&SHARED_LIMIT).figure("first_step", step)
            }
            None => Found::new(
                "Add partitions and members, or speed up the consumers: no partition is left for another member.",
            ),
        },
    };
    let found = match case.predicted.balanced_drain {
        drain @ Drain::In(_) if case.predicted.drain == Drain::Never && !is_late(case, drain) => found.adding(&format!(
            "The load is uneven: balanced, its present members would clear the lag in {drain}, but no assignor of this group does that."
        )),
        _ => found,
    };
    let found = found.figure("members", case.members.len()).about(Subject::Load).explained_by(case.more_input());
    Some(match case.framework.member_count {
        Some(setting) => found.adding(&format!("Members are added with {setting}.")).setting(Setting::named(setting)),
        None => found,
    })
}

/// Asking for more members does nothing if those that are asked for have failed. The ones that remain get unequal shares,
/// so some seem slow beside the others.
pub(super) fn lost_members(case: &Case<'_>) -> Option<Found> {
    let loss = case.loss_of_members().filter(|_| case.speeds.is_too_slow && case.judgement.severity <= Severity::Warn);
    let Observed::Members { change, .. } = &loss?.what else { return None };
    // Members that went are no reason for the others to read at half their speed.
    let have_slowed = case.speeds.behind().next().is_some() && case.speeds.behind().all(Owner::has_slowed);
    if have_slowed || had_enough_members(case) {
        return None;
    }
    let (before, ago) = (change.members.0, duration(case.now.since(change.ended)));
    let why = format!("{} of {before} members left {ago} ago", before.saturating_sub(case.members.len()));
    let found = Found::because(why, format!("Bring them back: check {} for failures", case.log("their logs")));
    let found = Found { provenance: Some(Provenance::Observed), ..found.explained_by(loss) };
    Some(match more_members(case) {
        Some(Found { text, figures, .. }) => {
            Found { figures, ..found }.adding(&format!("If they were stopped on purpose: {text}"))
        }
        None => found.figure("members", case.members.len()),
    })
}

/// At most twice the members, and no more than it takes to give the busiest one that few partitions. With 12 partitions,
/// 10 members are no better than 6.
fn first_step(members: usize, partitions: usize) -> Option<usize> {
    (1..partitions).contains(&members).then(|| partitions.div_ceil(partitions.div_ceil(2 * members)))
}

fn by_number(case: &Case<'_>, Needed { to_fall, in_time, most }: Needed) -> Found {
    let (now, within) = (case.members.len(), duration(case.around.drain_within));
    let to_shrink = to_fall.filter(|_| case.predicted.drain == Drain::Never);
    let step = first_step(now, case.max_members().filter(|max| *max > now).unwrap_or(most));
    let step = step.filter(|_| Some(2 * now) < in_time.or(to_shrink) && case.scale_out().is_none());
    // The option has the newest forecast for its number of members.
    let effect = |members| match case.predicted.scaled {
        Some((scaled, drain @ Drain::In(_))) if scaled == members => format!("clear the lag in {drain}"),
        _ if in_time.is_some() => format!("clear the lag within {within}"),
        _ => "shrink the lag".to_owned(),
    };
    let found = match (in_time.or(to_shrink), step) {
        (Some(goal), Some(step)) => {
            let then = format!("if the throughput rises too, {goal} would {}", effect(goal));
            Found::new(format!("Scale from {now} to {step} members first; {then}."))
                .adding(IF_SHARED)
                .or_else(&SHARED_LIMIT)
        }
        (Some(goal), None) => Found::new(format!("Scale from {now} to {goal} members, to {}.", effect(goal))),
        (None, _) if case.predicted.drain == Drain::Never => Found::new(format!(
            "Add partitions and members, or speed up the consumers: with {}, no number of members keeps up.",
            plural(most, "partition")
        ))
        .or_else(&HOT_PARTITION),
        (None, _) => {
            Found::new(format!("Speed up the consumers: no number of members clears the lag within {within}."))
        }
    };
    let found = match to_shrink.zip(in_time) {
        Some((fall, done)) if fall < done => found.adding(&format!("With {fall}, the lag would shrink.")),
        _ => found,
    };
    let figures = [("to_fall", to_fall), ("in_time", in_time), ("first_step", step)];
    found.figure("most", most).figure("drain_within_ms", case.around.drain_within).figures(figures)
}
