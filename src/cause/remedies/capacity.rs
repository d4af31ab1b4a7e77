//! Groups whose members are as fast as ever, and too few.

use crate::cause::case::speeds::{Owner, had_enough_members, is_overloaded, lacks_capacity};
use crate::cause::remainder::with_remainder;
use crate::cause::what_changed::Observed;
use crate::cause::{
    Answers, CONSUMER_GROUPS, Case, Evidence, Found, HOT_PARTITION, Provenance, Remedy, SHARED_LIMIT, Setting, Subject,
};
use crate::evidence::Drain;
use crate::model::figures::{duration, plural};
use crate::plan::{Change, Needed, Outcome, PlanOption, PoolGrowth};
use crate::rank::Severity;
use crate::view::PartitionView;

const IF_SHARED: &str = "If the throughput does not rise, look for a slow database or a quota.";

pub(crate) const MORE_MEMBERS: Remedy = Remedy {
    name: "more_members",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: Answers::Slowness(&[]),
    #[cfg(test)]
    docs: "Members receive more than they read, and no cheaper [option](#options) clears the lag within \
           `--drain-within`. lagtop simulates each number of members with the group's own assignor. A new member gets \
           the median capacity of its pool, and the numbers count only the pools that are behind. Without capacities, \
           it advises at most twice the members, which shows whether the group scales. lagtop does \
           not advise more members if the last scale-out is not measured yet, or did not help, or if another assignor would \
           use idle members. If members left when the lag began, it says to bring those back, unless as few kept up before. Figures: `members`, `most`, \
           `drain_within_ms`, `to_fall` and `in_time` (the members that shrink the lag, and that clear it in time), \
           `first_step` (the number at which the throughput must have risen), `target` (the number that Do names), \
           `topic` (of the pool), `cured` and `late` (partitions, if it cures a part). Settings: `tasks.max`, `num.stream.threads`.",
};

pub(in crate::cause) fn more_members(case: &Case<'_>) -> Option<Found> {
    let are_all_busy = case.owners(PartitionView::has_backlog) == case.owners(|_| true);
    let has_added_nothing = |it| case.owners_added(it).is_some() && are_all_busy && it.after <= it.before;
    if !is_overloaded(case) || case.scale_out().is_some_and(has_added_nothing) || case.has_unmeasured_scale_out() {
        return None;
    }
    if case.has_scaled_in_vain() {
        return None;
    }
    // The list of options has something cheaper.
    if case.recommended_switch().is_some() {
        return None;
    }
    let is_in_trouble = case.judgement.severity <= Severity::Warn;
    let scaled = Scaled::of(case);
    let has_forecast = lacks_capacity(case) || (is_in_trouble && scaled.row.is_some());
    let found = match has_forecast.then(|| case.planner.needed(case.around.drain_within)).flatten() {
        Some(needed) => by_number(case, &scaled, needed),
        None if is_in_trouble => without_number(case, &scaled),
        None => return None,
    };
    let is_out_of_reach = |row: &&PlanOption| row.obstacle.is_some() && row.outcome == Outcome::InTime;
    let found = match case.predicted.options.rows().iter().find(is_out_of_reach) {
        Some(balanced) if case.predicted.drain == Drain::Never => found.adding(&format!(
            "The load is uneven: balanced, its present members would clear the lag in {}, but this group cannot use that assignment.",
            balanced.drain.drain
        )),
        _ => found,
    };
    let topics = scaled.pools.iter().filter_map(|pool| pool.topics.first());
    let found = found.naming(topics.clone()).figures([("topic", topics.clone().next())]);
    let found = found.figure("members", scaled.members).about(Subject::Load).explained_by(case.more_input());
    Some(match case.framework.member_count {
        Some(setting) => found.adding(&format!("Members are added with {setting}.")).setting(Setting::named(setting)),
        None => found,
    })
}

/// Asking for more members does nothing if those that are asked for have failed. The ones that remain get unequal shares,
/// so some seem slow beside the others.
pub(in crate::cause) fn lost_members(case: &Case<'_>) -> Option<Found> {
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
    /// The option that only adds members, if it helps.
    row: Option<&'a PlanOption>,
    pools: Vec<PoolGrowth>,
    members: usize,
    /// The members of the other pools.
    others: usize,
    /// The partitions of the pools; `None` if all members count.
    partitions: Option<usize>,
}

impl<'a> Scaled<'a> {
    fn of(case: &Case<'a>) -> Self {
        let row = case.predicted.options.helpful().find(|row| matches!(row.change, Change::Members(_)));
        let pools = match (row, &case.basis) {
            (Some(row), _) => row.pools.clone(),
            (None, Some(basis)) => basis.pools_behind(case.around.drain_within),
            (None, None) => Vec::new(),
        };
        let sum = |of: fn(&PoolGrowth) -> usize| pools.iter().map(of).reduce(|a, b| a + b);
        let members = sum(|pool| pool.members).unwrap_or(case.members.len());
        let partitions = sum(|pool| pool.partitions);
        Self { row, pools, members, others: case.members.len().saturating_sub(members), partitions }
    }

    /// Such as ` for rebates`.
    fn topics(&self) -> String {
        match &self.pools[..] {
            [] => String::new(),
            pools if PoolGrowth::are_few(pools) => {
                format!(" for {}", pools.iter().map(PoolGrowth::label).collect::<Vec<_>>().join(", "))
            }
            pools => format!(" in {} pools", pools.len()),
        }
    }

    /// Such as `Scale from 6 to 12 members for rebates`. The step names the row with that many members.
    fn step_to(&self, target: usize) -> Found {
        let is_sized = self.pools.iter().map(PoolGrowth::target).sum::<usize>() == target;
        let action = if is_sized && PoolGrowth::are_few(&self.pools) {
            format!("Scale {}", self.pools.iter().map(PoolGrowth::step).collect::<Vec<_>>().join(", and "))
        } else {
            format!("Scale from {} to {target} members{}", self.members, self.topics())
        };
        Found::new(action).row(Change::Members(target + self.others))
    }
}

/// Ends the sentence of a step, both in Do and in the text.
fn ending(step: Found, end: &str) -> Found {
    let sentence = format!("{}{end}", step.action);
    Found { text: sentence.clone(), action: sentence, ..step }
}

fn without_number(case: &Case<'_>, scaled: &Scaled<'_>) -> Found {
    let most = scaled.partitions.or(case.max_members()).unwrap_or(case.partitions.len());
    let Some(step) = first_step(scaled.members, most) else {
        let topics = scaled.topics();
        return Found::new(format!(
            "Add partitions and members{topics}, or speed up the consumers: no partition is left for another member."
        ));
    };
    let found = ending(scaled.step_to(step), " first: more records arrive than are read.");
    found.adding(IF_SHARED).or_else(&SHARED_LIMIT).figure("first_step", step).figure("target", step)
}

fn by_number(case: &Case<'_>, scaled: &Scaled<'_>, needed: Needed) -> Found {
    let (now, within) = (scaled.members, duration(case.around.drain_within));
    let in_pools = |members: usize| members.saturating_sub(scaled.others);
    let (to_fall, in_time) = (needed.to_fall.map(in_pools), needed.in_time.map(in_pools));
    let most = scaled.partitions.unwrap_or(needed.most);
    let to_shrink = if case.predicted.drain == Drain::Never { to_fall } else { None };
    // A group that is assigned whole tasks has no rows, and only the numbers.
    let goal = scaled.row.map(|row| now + row.more_members).or(in_time).or(to_shrink);
    let found = match (goal, scaled.row) {
        (Some(goal), Some(row)) => match &row.cure.partial {
            Some(partial) => {
                let step = scaled.step_to(goal);
                let text = format!("{}: {}.", step.action, partial.cured_words());
                with_remainder(case, Found { text, ..step }, row)
            }
            None => ending(scaled.step_to(goal), &format!(", to clear the lag in {}.", row.drain.drain)),
        },
        (Some(goal), None) if in_time.is_some() => {
            ending(scaled.step_to(goal), &format!(", to clear the lag within {within}."))
        }
        (Some(goal), None) => ending(scaled.step_to(goal), ", to shrink the lag."),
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
    // Nothing has shown yet that the group scales, and a database that all members share would stop it on the way. Under a
    // skew, half the way would leave busy partitions together, and show nothing.
    let is_untested = Some(2 * now) < goal && case.scale_out().is_none() && !is_skewed(case);
    let most_owners = scaled.partitions.or(case.max_members()).filter(|max| *max > now).unwrap_or(most);
    let checkpoint = if is_untested { first_step(now, most_owners) } else { None };
    let found = match checkpoint {
        Some(members) => found
            .adding(&format!(
                "If the throughput has not risen at {members}, stop and look for a slow database or a quota."
            ))
            .or_else(&SHARED_LIMIT),
        None => found,
    };
    let found = match to_shrink.zip(goal) {
        Some((fall, done)) if fall < done => found.adding(&format!("With {fall}, the lag would shrink.")),
        _ => found,
    };
    let figures = [("to_fall", to_fall), ("in_time", in_time), ("first_step", checkpoint), ("target", goal)];
    found.figure("most", most).figure("drain_within_ms", case.around.drain_within).figures(figures)
}

/// Whether another assignment would help, or some partitions are much busier than the others.
fn is_skewed(case: &Case<'_>) -> bool {
    case.predicted.options.better_assignment().is_some()
        || case.basis.as_ref().is_some_and(|basis| basis.has_busy_partitions(case.around.drain_within))
}
