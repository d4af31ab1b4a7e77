//! Remedies for groups whose members are as fast as ever, but too few.

use super::partitions::HOT_PARTITION;
use super::slowness::SHARED_LIMIT;
use crate::cause::case::speeds::{OwnerRates, had_enough_members, is_overloaded, lacks_capacity};
use crate::cause::remainder::with_uncured_partitions;
use crate::cause::what_changed::Observed;
use crate::cause::{AddressedRules, CONSUMER_GROUPS, Case, Found, Provenance, Remedy, RequiredData, Setting, Subject};
use crate::evidence::Drain;
use crate::model::figures::{duration, plural};
use crate::plan::{Needed, Outcome, PlanOption, PlannedChange, PoolGrowth};
use crate::rank::Severity;
use crate::view::PartitionView;

const SHARED_LIMIT_HINT: &str = "If the throughput does not rise, look for a slow database or a quota.";

pub(crate) const MORE_MEMBERS: Remedy = Remedy {
    name: "more_members",
    source: CONSUMER_GROUPS,
    requires: RequiredData::Rates,
    addresses: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "Members receive more than they read, and no cheaper [option](#options) clears the lag within \
           `--drain-within`. lagtop simulates each number of members with the group's own assignor. A new member gets \
           the median capacity of its pool, and the numbers count only the pools that are behind. Without capacities, \
           it advises at most twice the members, which shows whether the group scales. lagtop does not advise more \
           members if the last scale-out is not measured yet, or did not help, or if another assignor would use idle \
           members. If members left when the lag began, lagtop advises bringing them back, unless the group has kept \
           up with equally few members before. Figures: `members`, `most`, `drain_within_ms`, `to_fall` and `in_time` \
           (the members that shrink the lag, and that clear it in time), `first_step` (the number at which the \
           throughput must have risen), `target` (the number that Do names), `topic` (of the pool), `cured` and \
           `late` (partitions, if it cures a part). Settings: `tasks.max`, `num.stream.threads`.",
};

pub(in crate::cause) fn more_members(case: &Case<'_>) -> Option<Found> {
    let are_all_busy = case.owners_where(PartitionView::has_backlog) == case.owners_where(|_| true);
    let has_added_nothing =
        |change| case.owner_count_increase(change).is_some() && are_all_busy && change.after <= change.before;
    if !is_overloaded(case) || case.last_scale_out().is_some_and(has_added_nothing) || case.has_unmeasured_scale_out() {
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
    let scope = ScalingScope::of(case);
    let has_forecast = lacks_capacity(case) || (is_in_trouble && scope.option.is_some());
    let found = match has_forecast.then(|| case.planner.needed(case.context.drain_within)).flatten() {
        Some(needed) => advice_from_forecast(case, &scope, needed),
        None if is_in_trouble => advice_without_forecast(case, &scope),
        None => return None,
    };
    let is_out_of_reach = |option: &&PlanOption| option.obstacle.is_some() && option.outcome == Outcome::InTime;
    let found = match case.forecast.options.rows().iter().find(is_out_of_reach) {
        Some(balanced) if case.forecast.drain == Drain::Never => found.with_sentence(&format!(
            "The load is uneven: balanced, its present members would clear the lag in {}, but this group cannot use \
             that assignment.",
            balanced.drain.drain
        )),
        _ => found,
    };
    let topics = scope.pools.iter().filter_map(|pool| pool.topics.first());
    let found = found.with_names(topics.clone()).with_known_figures([("topic", topics.clone().next())]);
    let found = found
        .with_figure("members", scope.members)
        .with_subject(Subject::Load)
        .with_triggering_event(case.input_increase());
    Some(match case.framework.member_count_setting {
        Some(setting) => found
            .with_sentence(&format!("Members are added with {setting}."))
            .with_setting(Setting::without_value(setting)),
        None => found,
    })
}

/// Advises bringing back the members that left when the lag began. This comes before advice to scale out or to check a
/// slow member, because the remaining members get unequal shares, so some only seem slow.
pub(in crate::cause) fn lost_members(case: &Case<'_>) -> Option<Found> {
    if !case.speeds.is_too_slow || case.judgement.severity > Severity::Warn {
        return None;
    }
    let loss = case.loss_of_members();
    let Observed::Members { change, .. } = &loss?.what else { return None };
    // Members that went are no reason for the others to read at half their speed.
    let have_slowed =
        case.speeds.owners_behind().next().is_some() && case.speeds.owners_behind().all(OwnerRates::has_slowed);
    if have_slowed || had_enough_members(case) {
        return None;
    }
    let (before, ago) = (change.members.0, duration(case.now.since(change.ended)));
    let why = format!("{} of {before} members left {ago} ago", before.saturating_sub(case.members.len()));
    let found =
        Found::because(why, format!("Bring them back: check {} for failures", case.status_location_or("their logs")));
    let found = Found { provenance: Some(Provenance::Observed), ..found.with_triggering_event(loss) };
    Some(match more_members(case) {
        Some(Found { text, figures, .. }) => {
            Found { figures, ..found }.with_sentence(&format!("If they were stopped on purpose: {text}"))
        }
        None => found.with_figure("members", case.members.len()),
    })
}

/// The member count to try first: at most twice the current count, and no more than is useful. With 12 partitions, 10
/// members are no better than 6, because the busiest member has 2 partitions either way.
fn first_scale_out_size(members: usize, partitions: usize) -> Option<usize> {
    (1..partitions).contains(&members).then(|| partitions.div_ceil(partitions.div_ceil(2 * members)))
}

/// The members that a scale-out applies to: the lagging pools, or else the whole group. A pool is a set of members with
/// the same subscription.
struct ScalingScope<'a> {
    /// The option that adds members and changes nothing else, if that option helps.
    option: Option<&'a PlanOption>,
    pools: Vec<PoolGrowth>,
    members: usize,
    /// The number of members that the scale-out leaves alone, because they subscribe to other topics.
    other_pool_members: usize,
    /// The number of partitions that the members being scaled subscribe to. `None` if the whole group is scaled.
    partitions: Option<usize>,
}

impl<'a> ScalingScope<'a> {
    fn of(case: &Case<'a>) -> Self {
        let option = case.forecast.options.helpful().find(|option| matches!(option.change, PlannedChange::Members(_)));
        let pools = match (option, &case.basis) {
            (Some(option), _) => option.pools.clone(),
            (None, Some(basis)) => basis.pools_behind(case.context.drain_within),
            (None, None) => Vec::new(),
        };
        let sum = |of: fn(&PoolGrowth) -> usize| pools.iter().map(of).reduce(|a, b| a + b);
        let members = sum(|pool| pool.members).unwrap_or(case.members.len());
        let partitions = sum(|pool| pool.partitions);
        Self { option, pools, members, other_pool_members: case.members.len().saturating_sub(members), partitions }
    }

    /// A phrase that says which subscriptions get more members, such as ` for rebates`. Empty if the whole group is
    /// scaled.
    fn pools_phrase(&self) -> String {
        match &self.pools[..] {
            [] => String::new(),
            pools if PoolGrowth::are_few(pools) => {
                format!(" for {}", pools.iter().map(PoolGrowth::label).collect::<Vec<_>>().join(", "))
            }
            pools => format!(" in {} pools", pools.len()),
        }
    }

    /// Creates the advice to scale to `target` members, such as `Scale from 6 to 12 members for rebates`.
    fn scale_to(&self, target: usize) -> Found {
        let is_sized = self.pools.iter().map(PoolGrowth::target).sum::<usize>() == target;
        let action = if is_sized && PoolGrowth::are_few(&self.pools) {
            format!("Scale {}", self.pools.iter().map(PoolGrowth::step).collect::<Vec<_>>().join(", and "))
        } else {
            format!("Scale from {} to {target} members{}", self.members, self.pools_phrase())
        };
        Found::new(action).with_option(PlannedChange::Members(target + self.other_pool_members))
    }
}

/// Completes the advice's next-step sentence with the suffix `end`, and also uses that sentence as the advice's full
/// text.
fn finish_sentence(step: Found, end: &str) -> Found {
    let sentence = format!("{}{end}", step.action);
    Found { text: sentence.clone(), action: sentence, ..step }
}

fn advice_without_forecast(case: &Case<'_>, scope: &ScalingScope<'_>) -> Found {
    let most = scope.partitions.or(case.max_members()).unwrap_or(case.partitions.len());
    let Some(step) = first_scale_out_size(scope.members, most) else {
        let topics = scope.pools_phrase();
        return Found::new(format!(
            "Add partitions and members{topics}, or speed up the consumers: no partition is left for another member."
        ));
    };
    let found = finish_sentence(scope.scale_to(step), " first: more records arrive than are read.");
    found
        .with_sentence(SHARED_LIMIT_HINT)
        .with_alternative(&SHARED_LIMIT)
        .with_figure("first_step", step)
        .with_figure("target", step)
}

fn advice_from_forecast(case: &Case<'_>, scope: &ScalingScope<'_>, needed: Needed) -> Found {
    let (now, within) = (scope.members, duration(case.context.drain_within));
    let in_pools = |members: usize| members.saturating_sub(scope.other_pool_members);
    let (to_fall, in_time) = (needed.to_fall.map(in_pools), needed.in_time.map(in_pools));
    let most = scope.partitions.unwrap_or(needed.most);
    let to_shrink = if case.forecast.drain == Drain::Never { to_fall } else { None };
    // A group that is assigned whole tasks has no rows, and only the numbers.
    let goal = scope.option.map(|option| now + option.more_members).or(in_time).or(to_shrink);
    let found = match (goal, scope.option) {
        (Some(goal), Some(option)) => match &option.cure.partial {
            Some(partial) => {
                let step = scope.scale_to(goal);
                let text = format!("{}: {}.", step.action, partial.describe_partitions_catching_up());
                with_uncured_partitions(case, Found { text, ..step }, option)
            }
            None => finish_sentence(scope.scale_to(goal), &format!(", to clear the lag in {}.", option.drain.drain)),
        },
        (Some(goal), None) if in_time.is_some() => {
            finish_sentence(scope.scale_to(goal), &format!(", to clear the lag within {within}."))
        }
        (Some(goal), None) => finish_sentence(scope.scale_to(goal), ", to shrink the lag."),
        (None, _) if case.forecast.drain == Drain::Never => Found::new(format!(
            "Add partitions and members{}, or speed up the consumers: with {}, no number of members keeps up.",
            scope.pools_phrase(),
            plural(most, "partition")
        ))
        .with_alternative(&HOT_PARTITION),
        (None, _) => {
            Found::new(format!("Speed up the consumers: no number of members clears the lag within {within}."))
        }
    };
    // Nothing has shown yet that the group scales, and a database that all members share would stop it on the way.
    // Under a skew, half the way would leave busy partitions together, and show nothing.
    let is_untested = Some(2 * now) < goal && case.last_scale_out().is_none() && !is_skewed(case);
    let most_owners = scope.partitions.or(case.max_members()).filter(|max| *max > now).unwrap_or(most);
    let checkpoint = if is_untested { first_scale_out_size(now, most_owners) } else { None };
    let found = match checkpoint {
        Some(members) => found
            .with_sentence(&format!(
                "If the throughput has not risen at {members}, stop and look for a slow database or a quota."
            ))
            .with_alternative(&SHARED_LIMIT),
        None => found,
    };
    let found = match to_shrink.zip(goal) {
        Some((fall, done)) if fall < done => found.with_sentence(&format!("With {fall}, the lag would shrink.")),
        _ => found,
    };
    let figures = [("to_fall", to_fall), ("in_time", in_time), ("first_step", checkpoint), ("target", goal)];
    found
        .with_figure("most", most)
        .with_figure("drain_within_ms", case.context.drain_within)
        .with_known_figures(figures)
}

/// Whether another assignment would help, or some partitions are much busier than the others.
fn is_skewed(case: &Case<'_>) -> bool {
    case.forecast.options.better_assignment().is_some()
        || case.basis.as_ref().is_some_and(|basis| basis.has_busy_partitions(case.context.drain_within))
}
