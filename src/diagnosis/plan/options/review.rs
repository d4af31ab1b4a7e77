//! The review: the costly search behind the [list of options](super). It finds the lag-balanced plan, the member
//! counts, and what each assignor would assign. The result is cached while the members own the same partitions.

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::change::{AssignorAndScaleOut, PlannedChange};
use super::needed::{GroupSizing, Needed, added_members};
use super::{OptionRater, Outcome};
use crate::assign::program::Program;
use crate::assign::{Assignment, Assignor, TopicPartition};
use crate::diagnosis::evidence::drain_time::drains_within;
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::forecast::partition_limits::PartitionSpeedLimit;
use crate::diagnosis::plan::solver::{Solution, Solver};
use crate::diagnosis::plan::{Options, PlanOption, Question, SubscriptionScaleOut};

/// A switch of the assignor together with a scale-out is offered only if it needs at least this many members fewer than
/// a scale-out alone.
const MIN_MEMBERS_SAVED_BY_SWITCH: usize = 2;

/// The cached result of the search for a group's options: plans, member counts and the recommendation. Stored in saved
/// plans.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct OptionSearchResult {
    /// The lag-balanced plans, as pairs of the number of added members and each member's partitions.
    plans: Vec<(usize, Vec<Vec<TopicPartition>>)>,
    /// What the built-in assignors would assign. Their results do not depend on lags, so later polls can reuse them.
    #[serde(skip)]
    built_in: Vec<(AssignorAndScaleOut, Assignment)>,
    /// The recommended change drains all but the hot partitions within `--drain-within`.
    #[serde(default)]
    is_in_time: bool,
    /// The changes that would help, with the recommended change first.
    pub(in crate::diagnosis::plan) choices: Vec<AssignorAndScaleOut>,
    /// The changes that add members, whether or not they help. Plans saved by 0.6.0 and earlier list only the helpful
    /// ones, in `choices`.
    #[serde(default)]
    scale_outs: Vec<AssignorAndScaleOut>,
    /// For each change that adds members, how many each subscription gets. Empty if the group has one subscription.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pools: Vec<(AssignorAndScaleOut, Vec<SubscriptionScaleOut>)>,
    /// How many members the group needs under its current assignor.
    pub needed: Option<Needed>,
    /// The partitions that have a speed limit of their own, sorted by partition.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub limits: Vec<PartitionSpeedLimit>,
    /// The change that would clear the lag in time if lagtop is wrong about the per-partition speed limits. Set only if
    /// all those limits are presumed from the client library.
    #[serde(skip)]
    fix_if_partitions_are_unlimited: Option<AssignorAndScaleOut>,
    /// The `--drain-within` setting that the search used, which what-if questions reuse. Not stored in saved plans.
    #[serde(skip)]
    pub(in crate::diagnosis::plan) within: Option<Duration>,
}

/// The settings under which a group's options are rated: its client library and `--drain-within`.
#[derive(Debug, Clone, Copy)]
pub(crate) struct OptionRatingSettings {
    pub program: &'static Program,
    /// The time in which the lag should be gone.
    pub drain_within: Duration,
}

impl OptionSearchResult {
    /// The cached lag-balanced assignment for a question, if there is one.
    pub(in crate::diagnosis::plan) fn lag_balanced_assignment(&self, question: &Question) -> Option<Assignment> {
        let is_answer = |more_members| {
            AssignorAndScaleOut { assignor: Assignor::LagBalanced, more_members }.to_what_if_question() == *question
        };
        self.plans.iter().find(|(more, _)| is_answer(*more)).map(|(_, members)| Assignment { members: members.clone() })
    }

    pub(in crate::diagnosis::plan) fn built_in_assignment(&self, question: &Question) -> Option<Assignment> {
        self.built_in
            .iter()
            .find(|(choice, _)| choice.to_what_if_question() == *question)
            .map(|(_, assignment)| assignment.clone())
    }

    pub(in crate::diagnosis::plan) fn pools(&self, question: &Question) -> Option<&[SubscriptionScaleOut]> {
        self.pools.iter().find(|(choice, _)| choice.to_what_if_question() == *question).map(|(_, pools)| &pools[..])
    }

    /// The changes that add members, the cheapest first.
    pub(super) fn scale_outs(&self) -> Vec<AssignorAndScaleOut> {
        let mut all = if self.scale_outs.is_empty() { self.choices.clone() } else { self.scale_outs.clone() };
        all.retain(|choice| choice.more_members > 0);
        all.sort_by_key(|choice| choice.effort_sort_key());
        all
    }

    /// Whether this search result is consistent with the members and partitions of the group `basis`. A result from a
    /// saved plan file needs this check.
    pub(crate) fn is_valid_for(&self, basis: &Basis) -> bool {
        let partitions: usize = basis.input.topics.iter().map(|topic| topic.count() as usize).sum();
        self.choices.iter().chain(&self.scale_outs).all(|choice| choice.more_members <= partitions)
            && self.limits.is_sorted_by_key(|limit| limit.partition)
            && self.limits.iter().all(|limit| limit.per_second > 0.0)
            && self.pools.iter().all(|(choice, pools)| {
                pools.iter().all(|pool| pool.more_members <= partitions && pool.is_valid_for(&basis.input))
                    && added_members(pools) == choice.more_members
            })
            && self.plans.iter().all(|(more, members)| {
                members.len().checked_sub(*more) == Some(basis.input.members.len())
                    && members.iter().flatten().all(|tp| basis.input.exists(*tp))
            })
    }

    pub(crate) fn fix_if_partitions_are_unlimited(&self, basis: &Basis) -> Option<PlannedChange> {
        Some(basis.to_planned_change(self.fix_if_partitions_are_unlimited?))
    }

    /// A copy of this search result with another lag-balanced plan for the present members.
    pub(in crate::diagnosis::plan) fn with_plan(&self, plan: &Assignment) -> Self {
        let mut copy = self.clone();
        for (_, members) in copy.plans.iter_mut().filter(|(more_members, _)| *more_members == 0) {
            members.clone_from(&plan.members);
        }
        copy
    }

    /// Runs `assignor` on the group with the new members in `growth`, and caches the assignment.
    fn add_assignment(&mut self, solver: &Solver<'_>, assignor: Assignor, growth: Vec<SubscriptionScaleOut>) {
        let choice = AssignorAndScaleOut { assignor, more_members: added_members(&growth) };
        let Ok(Solution { assignment, scale_outs_by_subscription: pools, .. }) =
            solver.solve_with_new_members(assignor, growth)
        else {
            return;
        };
        if choice.more_members > 0 {
            self.scale_outs.push(choice);
        }
        if !pools.is_empty() {
            self.pools.push((choice, pools));
        }
        if assignor == Assignor::LagBalanced {
            self.plans.push((choice.more_members, assignment.members));
        } else {
            self.built_in.push((choice, assignment));
        }
    }
}

impl Basis {
    /// Searches for assignor switches and scale-outs that reduce the lag, and chooses the recommendation. This runs
    /// assignors many times.
    pub(crate) fn search_options(&self, terms: OptionRatingSettings) -> OptionSearchResult {
        self.search_options_with_speed_limits(terms, &[])
    }

    /// The same for a group at another input. It keeps the `measured` limits of its partitions, or else the remembered one.
    pub(crate) fn search_options_for_traffic(
        &self,
        terms: OptionRatingSettings,
        measured: &[PartitionSpeedLimit],
    ) -> OptionSearchResult {
        let limits = if measured.is_empty() { &self.remembered_speed_limits() } else { measured };
        self.search_options_with_speed_limits(terms, limits)
    }

    /// Searches for assignor switches and scale-outs that reduce the lag, and chooses the recommendation. `limits` caps
    /// the consume rates of single partitions. `terms` has the client library and the target drain time.
    pub(in crate::diagnosis::plan) fn search_options_with_speed_limits(
        &self,
        terms: OptionRatingSettings,
        limits: &[PartitionSpeedLimit],
    ) -> OptionSearchResult {
        let blank = OptionSearchResult {
            within: Some(terms.drain_within),
            limits: limits.to_vec(),
            ..OptionSearchResult::default()
        };
        let mut held = blank.clone();
        if OptionRater::of(self, &held, terms).is_none() {
            return held;
        }
        let solver = Solver::new(self, Some(&blank)).with_rating_settings(terms);
        for assignor in self.other_assignors() {
            held.add_assignment(&solver, assignor, Vec::new());
        }
        let own_assignor = self.current_assignor().unwrap_or_default();
        if let Some(sizing) = solver.search_members_needed(own_assignor) {
            let needs_members = self.best_change_draining_in_time(&held, terms).is_none();
            let switch = if needs_members { assignor_needing_fewer_members(&solver, &sizing, terms) } else { None };
            held.needed = Some(sizing.members_needed);
            if !sizing.scale_outs_by_subscription.is_empty() {
                held.add_assignment(&solver, own_assignor, sizing.scale_outs_by_subscription);
            }
            if let Some((assignor, growth)) = switch {
                held.add_assignment(&solver, assignor, growth);
            }
        }
        let options = self.forecast_options(&held, terms);
        held.is_in_time = options.helpful_options_best_first().next().is_some_and(PlanOption::drains_in_time);
        held.choices = options
            .helpful_options_best_first()
            .filter_map(|row| self.to_assignor_and_scale_out(&row.change))
            .collect();
        if !limits.is_empty() && limits.iter().all(|limit| !limit.is_seen) {
            let unlimited = self.forecast_options(&self.search_options(terms), terms);
            let cure = unlimited.helpful_options_best_first().find(|row| row.outcome == Outcome::InTime);
            held.fix_if_partitions_are_unlimited = cure.and_then(|row| self.to_assignor_and_scale_out(&row.change));
        }
        held
    }

    /// The best change in the cached search result `held` at the group's current rates. `None` unless it clears the lag
    /// in time, apart from partitions that no member could drain in time.
    fn best_change_draining_in_time(
        &self,
        held: &OptionSearchResult,
        terms: OptionRatingSettings,
    ) -> Option<AssignorAndScaleOut> {
        let options = self.forecast_options(held, terms).without_preference();
        self.to_assignor_and_scale_out(
            &options.helpful_options_best_first().next().filter(|row| row.drains_in_time())?.change,
        )
    }
}

/// The cached result of a search for changes that reduce the lag, with a forecast for each change from newer rates.
#[derive(Debug)]
pub(in crate::diagnosis::plan) struct SearchResultWithForecasts {
    pub search_result: Arc<OptionSearchResult>,
    pub options: Options,
}

impl SearchResultWithForecasts {
    /// Whether the recommended change still helps and, if it was chosen for that, still clears the lag in the time
    /// `within`. `basis` is the snapshot of the group from which the options were forecast.
    pub(in crate::diagnosis::plan) fn is_recommendation_valid(&self, basis: &Basis, within: Duration) -> bool {
        let Some(recommended) = self.search_result.choices.first() else {
            return self.options.helpful_options_best_first().next().is_none();
        };
        let row = self.options.option_for_change(&basis.to_planned_change(*recommended));
        row.is_some_and(|row| {
            row.helps()
                && (!self.search_result.is_in_time
                    || drains_within(row.recovery_forecast.drain_except_hot_partitions, within))
        })
    }
}

/// Finds another assignor that needs fewer added members than the current one, whose need is given in `own`. Range
/// keeps adjacent partitions together, so it may need a member for each of 200 partitions to separate two busy ones.
fn assignor_needing_fewer_members(
    solver: &Solver<'_>,
    own: &GroupSizing,
    terms: OptionRatingSettings,
) -> Option<(Assignor, Vec<SubscriptionScaleOut>)> {
    let basis = solver.basis;
    let own_assignor = basis.current_assignor()?;
    let mut most_added = if own.drains_in_time {
        added_members(&own.scale_outs_by_subscription).saturating_sub(MIN_MEMBERS_SAVED_BY_SWITCH)
    } else {
        usize::MAX
    };
    let mut best = None;
    for assignor in basis.other_assignors() {
        if assignor == own_assignor || basis.obstacle_to_assignor_switch(assignor, terms.program).is_some() {
            continue;
        }
        let Some(growth) = solver.fewest_new_members_with_assignor(assignor, most_added) else { continue };
        // If as many would do under the group's own assignor but for the headroom, only noise favours the switch.
        let unswitched = solver.solve_with_new_members(own_assignor, growth.clone());
        if !unswitched.is_ok_and(|solved| {
            drains_within(solver.recovery_forecast(&solved).drain_except_hot_partitions, terms.drain_within)
        }) {
            most_added = added_members(&growth) - 1;
            best = Some((assignor, growth));
        }
    }
    best
}
