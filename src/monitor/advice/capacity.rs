//! Groups whose members are as fast as ever, and too few.

use super::speeds::{Owner, had_enough_members, is_late, is_overloaded, lacks_capacity};
use super::{
    Answers, CONSUMER_GROUPS, Case, Evidence, Found, HOT_PARTITION, Needed, Provenance, Remedy, SHARED_LIMIT, Setting,
    Subject,
};
use crate::health::what_changed::Observed;
use crate::health::{Drain, Severity};
use crate::model::figures::{duration, plural};
use crate::monitor::plan::PoolGrowth;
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
           the median capacity of its pool, and the numbers count only the pools that are behind. If the load is even, more \
           than twice the members is advised in a first step that shows whether the group scales. \
           Without capacities, that step is the only number. lagtop does \
           not advise more members if the last scale-out is not measured yet, or did not help, or if another assignor would \
           use idle members. If members left when the lag began, it says to bring those back, unless as few kept up before. Figures: `members`, `most`, \
           `drain_within_ms`, `to_fall` and `in_time` (the members that shrink the lag, and that clear it in time), \
           `first_step`, `target` (the number that Do names), `topic` (of the pool). Settings: `tasks.max`, `num.stream.threads`.",
};

pub(super) fn more_members(case: &Case<'_>) -> Option<Found> {
    let are_all_busy = case.owners(PartitionView::has_backlog) == case.owners(|_| true);
    let has_added_nothing = |it| case.owners_added(it).is_some() && are_all_busy && it.after <= it.before;
    if !is_overloaded(case) || case.scale_out().is_some_and(has_added_nothing) || case.has_unmeasured_scale_out() {
        return None;
    }
    // The list of options has something cheaper.
    if case.predicted.advised_plan().is_some() {
        return None;
    }
    let is_in_trouble = case.judgement.severity <= Severity::Warn;
    let has_forecast = lacks_capacity(case) || (is_in_trouble && case.predicted.scaled.is_some());
    let scaled = Scaled::of(case);
    let found = match has_forecast.then(|| case.planner.needed(case.around.drain_within)).flatten() {
        Some(needed) => by_number(case, &scaled, needed),
        None if is_in_trouble => without_number(case, &scaled),
        None => return None,
    };
    let found = match case.predicted.balanced_drain {
        drain @ Drain::In(_) if case.predicted.drain == Drain::Never && !is_late(case, drain) => found.adding(&format!(
            "The load is uneven: balanced, its present members would clear the lag in {drain}, but this group cannot use that assignment."
        )),
        _ => found,
    };
    let topics = case.predicted.pools.iter().filter_map(|pool| pool.topics.first());
    let found = found.naming(topics.clone()).figures([("topic", topics.clone().next())]);
    let found = found.figure("members", scaled.members).about(Subject::Load).explained_by(case.more_input());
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

/// The members that the advice counts: those of the pools that are behind, or else all.
struct Scaled<'a> {
    pools: &'a [PoolGrowth],
    members: usize,
    /// The members of the other pools.
    others: usize,
    /// The partitions of the pools; `None` if all members count.
    partitions: Option<usize>,
}

impl<'a> Scaled<'a> {
    fn of(case: &'a Case<'_>) -> Self {
        let pools = &case.predicted.pools[..];
        let sum = |of: fn(&PoolGrowth) -> usize| pools.iter().map(of).reduce(|a, b| a + b);
        let members = sum(|pool| pool.members).unwrap_or(case.members.len());
        Self {
            pools,
            members,
            others: case.members.len().saturating_sub(members),
            partitions: sum(|pool| pool.partitions),
        }
    }

    /// Such as ` for rebates`.
    fn topics(&self) -> String {
        let labels: Vec<String> = self.pools.iter().map(PoolGrowth::label).collect();
        if labels.is_empty() { String::new() } else { format!(" for {}", labels.join(", ")) }
    }

    /// Such as `Scale from 6 to 12 members for rebates`.
    fn step_to(&self, target: usize) -> String {
        if self.pools.len() < 2 || self.pools.iter().map(PoolGrowth::target).sum::<usize>() != target {
            return format!("Scale from {} to {target} members{}", self.members, self.topics());
        }
        let step =
            |pool: &PoolGrowth| format!("from {} to {} members for {}", pool.members, pool.target(), pool.label());
        format!("Scale {}", self.pools.iter().map(step).collect::<Vec<_>>().join(", and "))
    }
}

fn without_number(case: &Case<'_>, scaled: &Scaled<'_>) -> Found {
    let most = scaled.partitions.or(case.max_members()).unwrap_or(case.partitions.len());
    let Some(step) = first_step(scaled.members, most) else {
        let topics = scaled.topics();
        return Found::new(format!(
            "Add partitions and members{topics}, or speed up the consumers: no partition is left for another member."
        ));
    };
    let found = Found::new(format!("{} first: more records arrive than are read.", scaled.step_to(step)));
    found.adding(IF_SHARED).or_else(&SHARED_LIMIT).figure("first_step", step).figure("target", step)
}

fn by_number(case: &Case<'_>, scaled: &Scaled<'_>, needed: Needed) -> Found {
    let (now, within) = (scaled.members, duration(case.around.drain_within));
    let in_pools = |members: usize| members.saturating_sub(scaled.others);
    let (to_fall, in_time) = (needed.to_fall.map(in_pools), needed.in_time.map(in_pools));
    let most = scaled.partitions.unwrap_or(needed.most);
    let to_shrink = to_fall.filter(|_| case.predicted.drain == Drain::Never);
    // The row of the list has the newest forecast. A group that is assigned whole tasks has only the numbers.
    let (goal, effect) = match case.predicted.scaled {
        Some((members, drain @ Drain::In(_))) => (Some(in_pools(members)), format!("clear the lag in {drain}")),
        _ if in_time.is_some() => (in_time, format!("clear the lag within {within}")),
        _ => (to_shrink, "shrink the lag".to_owned()),
    };
    // A half step tests whether the group scales. Under a skew it would leave busy partitions together, and show nothing.
    let is_worth_testing = Some(2 * now) < goal && case.scale_out().is_none() && !case.predicted.is_skewed;
    let most_owners = scaled.partitions.or(case.max_members()).filter(|max| *max > now).unwrap_or(most);
    let step = if is_worth_testing { first_step(now, most_owners) } else { None };
    let found = match (goal, step) {
        (Some(goal), Some(step)) => {
            Found::new(format!("{} first; if the throughput rises too, {goal} would {effect}.", scaled.step_to(step)))
                .adding(IF_SHARED)
                .or_else(&SHARED_LIMIT)
        }
        (Some(goal), None) => Found::new(format!("{}, to {effect}.", scaled.step_to(goal))),
        (None, _) if case.predicted.drain == Drain::Never => Found::new(format!(
            "Add partitions and members{}, or speed up the consumers: with {}, no number of members keeps up.",
            scaled.topics(),
            plural(most, "partition")
        ))
        .or_else(&HOT_PARTITION),
        (None, _) => {
            Found::new(format!("Speed up the consumers: no number of members clears the lag within {within}."))
        }
    };
    let found = match to_shrink.zip(goal) {
        Some((fall, done)) if fall < done => found.adding(&format!("With {fall}, the lag would shrink.")),
        _ => found,
    };
    let figures = [("to_fall", to_fall), ("in_time", in_time), ("first_step", step), ("target", step.or(goal))];
    found.figure("most", most).figure("drain_within_ms", case.around.drain_within).figures(figures)
}
