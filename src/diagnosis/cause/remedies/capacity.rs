//! Remedies for groups whose members are as fast as ever, but too few.

use super::more_partitions::advise_more_partitions;
use crate::assign::program::{Program, Scaling};
use crate::diagnosis::cause::case::speed::{is_overloaded, lacks_capacity};
use crate::diagnosis::cause::catalog::{HOT_PARTITION, SHARED_BOTTLENECK};
use crate::diagnosis::cause::figures::{Millis, ScaleOut, SpeedCause};
use crate::diagnosis::cause::remainder::with_note_on_partitions_still_late;
use crate::diagnosis::cause::{Case, Found, Setting, SupportingFactKind};
use crate::diagnosis::evidence::{Drain, PartitionView};
use crate::diagnosis::plan::{Needed, Outcome, PlanOption, PlannedChange, SubscriptionScaleOut};
use crate::diagnosis::rank::Severity;
use crate::model::figures::{duration, plural};

const SHARED_BOTTLENECK_HINT: &str = "If the throughput does not rise, look for a slow database or a quota.";

/// lagtop simulates each number of members with the group's own assignor. A new member gets the median capacity of its
/// pool, and the numbers count only the pools that are behind. Without a forecast, it advises at most twice the members,
/// unless the group may only be skewed. lagtop does not advise more members if the last scale-out is not
/// measured yet, or did not help, or if another assignor would use idle members. A job that commits without members is
/// told to raise its parallelism.
pub(in crate::diagnosis::cause) fn more_members(case: &Case<'_>) -> Option<Found> {
    let are_all_busy =
        case.owners_of_matching_partitions(PartitionView::has_backlog) == case.owners_of_matching_partitions(|_| true);
    let has_added_nothing =
        |change| case.owner_counts_if_increased(change).is_some() && are_all_busy && change.after <= change.before;
    if !is_overloaded(case)
        || case.last_scale_out().is_some_and(has_added_nothing)
        || case.is_scale_out_effect_unmeasured()
    {
        return None;
    }
    if case.was_last_scale_out_ineffective() {
        return None;
    }
    // The list of options has something cheaper.
    if case.recommended_reassignment_option().is_some() {
        return None;
    }
    let is_in_trouble = case.judgement.severity <= Severity::Warn;
    if case.commits_without_members() {
        return is_in_trouble.then(|| advise_more_parallelism(case));
    }
    let scope = ScalingScope::for_case(case);
    let has_forecast = lacks_capacity(case) || (is_in_trouble && scope.scale_out_option.is_some());
    let within = case.context.target_drain_time;
    // "No number of members keeps up" leads to new partitions, which cannot be removed again. A first capacity that is a
    // little too low is enough for that forecast, so it must hold even for the highest possible capacity.
    let is_reliable = |needed: &Needed| {
        let is_hopeless =
            case.forecast.drain_time == Drain::Never && needed.to_fall.is_none() && scope.scale_out_option.is_none();
        !(is_hopeless && case.may_keep_up_with_more_members(within))
    };
    let found = match has_forecast.then(|| case.planner.needed(within)).flatten().filter(is_reliable) {
        Some(needed) => scale_out_advice_from_forecast(case, &scope, needed),
        None if is_in_trouble && !may_be_only_skewed(case) => scale_out_advice_without_forecast(case, &scope),
        None => return None,
    };
    // Partitions cannot be removed again, and rates that include a burst overstate the input.
    if case.has_burst_ended() && !matches!(case.forecast.drain_time, Drain::In(_)) && found.advised_option.is_none() {
        return None;
    }
    let found = match unusable_balanced_option(case) {
        Some(balanced) => found.with_appended_sentence(&format!(
            "The load is uneven: balanced, its present members would clear the lag in {}, but this group cannot use \
             that assignment.",
            balanced.drain.drain
        )),
        None => found,
    };
    let topics = scope.subscription_pools_to_scale.iter().filter_map(|pool| pool.topics.first());
    let mut found = found.with_names_to_shorten(topics.clone());
    (found.step.scale_out.topic, found.step.scale_out.members) =
        (topics.clone().next().cloned(), Some(scope.member_count));
    let found =
        found.with_supporting_fact_kind(SupportingFactKind::Load).with_triggering_event(case.produce_rate_rise_event());
    Some(with_way_to_add_members(case, found))
}

/// Nothing shows how many readers such a job has, so neither a number of members nor more partitions can be advised.
fn advise_more_parallelism(case: &Case<'_>) -> Found {
    let most = case.partitions.len();
    let action = format!("Raise the job's parallelism, up to one reader for each partition ({most})");
    let mut found = Found::from_cause_and_action(SpeedCause::OverloadedJob, action);
    found.step.scale_out.most = Some(most);
    found
        .with_appended_sentence("If it has that many, speed up the job.")
        .with_alternative_cause(&SHARED_BOTTLENECK)
        .with_triggering_event(case.produce_rate_rise_event())
}

/// Says how the group's program gets more members.
fn with_way_to_add_members(case: &Case<'_>, found: Found) -> Found {
    match case.program.scaling {
        // Spring's client ids are those of the Java client.
        Scaling::Processes if case.program == Program::JAVA => {
            found.with_appended_sentence("With Spring, the listener's concurrency adds members too.")
        }
        Scaling::Processes => found,
        Scaling::Setting(name) => found
            .with_appended_sentence(&format!("Members are added with {name}."))
            .with_setting(Setting::without_value(name)),
        // Without the second setting, the step would make things worse, so Do itself must name it.
        Scaling::SettingWith(name, (switch, value)) => {
            let next_step = format!("{}, with {name} and {switch}={value}", found.next_step.trim_end_matches('.'));
            let needs = format!("Members are added with {name}, and only work side by side with {switch}={value}.");
            Found { next_step, ..found.with_appended_sentence(&needs) }
                .with_setting(Setting::without_value(name))
                .with_setting(Setting::with_exact_value(switch, &value))
        }
    }
}

/// Whether members that keep up could take over from those that are behind, and might have room enough. Only a forecast
/// then tells an overload from a skew, whose cure is cheaper.
fn may_be_only_skewed(case: &Case<'_>) -> bool {
    let owners = &case.member_speeds.owners;
    let can_move_partitions =
        case.basis.as_ref().is_some_and(|basis| !basis.assigns_tasks() && !basis.input.has_several_pools());
    let input: f64 = owners.iter().map(|owner| owner.input).sum();
    let fastest = owners.iter().filter_map(|owner| owner.capacity).reduce(f64::max);
    let exceeds_all_members = fastest.is_some_and(|speed| input > speed * case.members.len() as f64);
    can_move_partitions && owners.iter().any(|owner| !owner.is_behind) && !exceeds_all_members
}

/// The assignment that would cure an overloaded group, if the group cannot use it.
pub(super) fn unusable_balanced_option<'a>(case: &Case<'a>) -> Option<&'a PlanOption> {
    let is_out_of_reach = |option: &&PlanOption| {
        option.obstacle.is_some() && option.outcome == Outcome::InTime && option.added_members == 0
    };
    if case.forecast.drain_time == Drain::Never {
        case.forecast.plan_options.all_rows().iter().find(is_out_of_reach)
    } else {
        None
    }
}

/// The member count to try first: at most twice the current count, and no more than is useful. With 12 partitions, 10
/// members are no better than 6, because the busiest member has 2 partitions either way.
fn first_scale_out_member_count(members: usize, partitions: usize) -> Option<usize> {
    (1..partitions).contains(&members).then(|| partitions.div_ceil(partitions.div_ceil(2 * members)))
}

/// The members that a scale-out applies to: the lagging pools, or else the whole group. A pool is a set of members with
/// the same subscription.
struct ScalingScope<'a> {
    /// The option that adds members and changes nothing else, if that option helps.
    scale_out_option: Option<&'a PlanOption>,
    subscription_pools_to_scale: Vec<SubscriptionScaleOut>,
    member_count: usize,
    /// The number of members that the scale-out leaves alone, because they subscribe to other topics.
    unscaled_member_count: usize,
    /// The number of partitions that the members being scaled subscribe to. `None` if the whole group is scaled.
    partition_count: Option<usize>,
}

impl<'a> ScalingScope<'a> {
    fn for_case(case: &Case<'a>) -> Self {
        let option = case
            .forecast
            .plan_options
            .helpful_options_best_first()
            .find(|option| matches!(option.change, PlannedChange::Members(_)));
        let pools = match (option, &case.basis) {
            (Some(option), _) => option.scale_outs_by_subscription.clone(),
            (None, Some(basis)) => basis.lagging_subscriptions(case.context.target_drain_time),
            (None, None) => Vec::new(),
        };
        let sum = |of: fn(&SubscriptionScaleOut) -> usize| pools.iter().map(of).reduce(|a, b| a + b);
        let members = sum(|pool| pool.members).unwrap_or(case.members.len());
        let partitions = sum(|pool| pool.partitions);
        Self {
            scale_out_option: option,
            subscription_pools_to_scale: pools,
            member_count: members,
            unscaled_member_count: case.members.len().saturating_sub(members),
            partition_count: partitions,
        }
    }

    /// A phrase that says which subscriptions get more members, such as ` for rebates`. Empty if the whole group is
    /// scaled.
    fn describe_scaled_subscriptions(&self) -> String {
        match &self.subscription_pools_to_scale[..] {
            [] => String::new(),
            pools if SubscriptionScaleOut::are_few_enough_to_name(pools) => {
                format!(" for {}", pools.iter().map(SubscriptionScaleOut::topics_label).collect::<Vec<_>>().join(", "))
            }
            pools => format!(" in {} pools", pools.len()),
        }
    }

    /// Creates the advice to scale to `target` members, such as `Scale from 6 to 12 members for rebates`.
    fn advice_to_scale_to(&self, target: usize) -> Found {
        let is_sized =
            self.subscription_pools_to_scale.iter().map(SubscriptionScaleOut::target_member_count).sum::<usize>()
                == target;
        let action = if is_sized && SubscriptionScaleOut::are_few_enough_to_name(&self.subscription_pools_to_scale) {
            format!(
                "Scale {}",
                self.subscription_pools_to_scale
                    .iter()
                    .map(SubscriptionScaleOut::describe_scale_out)
                    .collect::<Vec<_>>()
                    .join(", and ")
            )
        } else {
            format!("Scale from {} to {target} members{}", self.member_count, self.describe_scaled_subscriptions())
        };
        Found::new(action).with_advised_option(PlannedChange::Members(target + self.unscaled_member_count))
    }
}

/// Completes the advice's next-step sentence with the suffix `end`, and also uses that sentence as the advice's full
/// text.
fn finish_action_sentence(step: Found, end: &str) -> Found {
    let sentence = format!("{}{end}", step.next_step);
    Found { next_step: sentence.clone(), ..step }.with_text(sentence)
}

fn scale_out_advice_without_forecast(case: &Case<'_>, scope: &ScalingScope<'_>) -> Found {
    let most = scope.partition_count.or(case.max_useful_members()).unwrap_or(case.partitions.len());
    let Some(step) = first_scale_out_member_count(scope.member_count, most) else {
        let topics = scope.describe_scaled_subscriptions();
        return advise_more_partitions(case, &topics, most, "no partition is left for another member");
    };
    let mut found =
        finish_action_sentence(scope.advice_to_scale_to(step), " first: more records arrive than are read.");
    (found.step.scale_out.first_step, found.step.scale_out.target) = (Some(step), Some(step));
    found.with_appended_sentence(SHARED_BOTTLENECK_HINT).with_alternative_cause(&SHARED_BOTTLENECK)
}

fn scale_out_advice_from_forecast(case: &Case<'_>, scope: &ScalingScope<'_>, needed: Needed) -> Found {
    let (now, within) = (scope.member_count, duration(case.context.target_drain_time));
    let in_pools = |members: usize| members.saturating_sub(scope.unscaled_member_count);
    let (to_fall, in_time) = (needed.to_fall.map(in_pools), needed.in_time.map(in_pools));
    let most = scope.partition_count.unwrap_or(needed.most);
    let to_shrink = if case.forecast.drain_time == Drain::Never { to_fall } else { None };
    // A group that is assigned whole tasks has no rows, and only the numbers.
    let goal = scope.scale_out_option.map(|option| now + option.added_members).or(in_time).or(to_shrink);
    let found = match (goal, scope.scale_out_option) {
        (Some(goal), Some(option)) => match &option.recovery_forecast.partial_recovery {
            Some(partial) => {
                let step = scope.advice_to_scale_to(goal);
                let text = format!("{}: {}.", step.next_step, partial.describe_partitions_catching_up());
                with_note_on_partitions_still_late(case, step.with_text(text), option)
            }
            None => finish_action_sentence(
                scope.advice_to_scale_to(goal),
                &format!(", to clear the lag in {}.", option.drain.drain),
            ),
        },
        (Some(goal), None) if in_time.is_some() => {
            finish_action_sentence(scope.advice_to_scale_to(goal), &format!(", to clear the lag within {within}."))
        }
        (Some(goal), None) => finish_action_sentence(scope.advice_to_scale_to(goal), ", to shrink the lag."),
        (None, _) if case.forecast.drain_time == Drain::Never => {
            let reason = format!("with {}, no number of members keeps up", plural(most, "partition"));
            advise_more_partitions(case, &scope.describe_scaled_subscriptions(), most, &reason)
                .with_alternative_cause(&HOT_PARTITION)
        }
        (None, _) => {
            Found::new(format!("Speed up the consumers: no number of members clears the lag within {within}."))
        }
    };
    // Nothing has shown yet that the group scales, and a database that all members share would stop it on the way.
    // Under a skew, half the way would leave busy partitions together, and show nothing.
    let is_untested = Some(2 * now) < goal && case.last_scale_out().is_none() && !is_load_skewed(case);
    let most_owners = scope.partition_count.or(case.max_useful_members()).filter(|max| *max > now).unwrap_or(most);
    let checkpoint = if is_untested { first_scale_out_member_count(now, most_owners) } else { None };
    let found = match checkpoint {
        Some(members) => found
            .with_appended_sentence(&format!(
                "If the throughput has not risen at {members}, stop and look for a slow database or a quota."
            ))
            .with_alternative_cause(&SHARED_BOTTLENECK),
        None => found,
    };
    let mut found = match to_shrink.zip(goal) {
        Some((fall, done)) if fall < done => {
            found.with_appended_sentence(&format!("With {fall}, the lag would shrink."))
        }
        _ => found,
    };
    found.step.scale_out = ScaleOut {
        most: Some(most),
        target: goal,
        first_step: checkpoint,
        to_fall,
        in_time,
        drain_within_ms: Some(Millis(case.context.target_drain_time)),
        ..found.step.scale_out
    };
    found
}

/// Whether another assignment would help, or some partitions are much busier than the others.
fn is_load_skewed(case: &Case<'_>) -> bool {
    case.forecast.plan_options.best_assignor_switch().is_some()
        || case.basis.as_ref().is_some_and(|basis| basis.has_skewed_partition_load(case.context.target_drain_time))
}
