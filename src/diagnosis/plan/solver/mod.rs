//! [`Solver`] runs an assignor on a group with the changes of a [`Question`], and forecasts when the lag would be gone.

mod by_input;
pub(super) mod join_order;
mod needless_moves;
mod own_limits;

use std::borrow::Cow;
use std::cell::{OnceCell, RefCell};
use std::time::Duration;

use super::{OptionRatingSettings, OptionSearchResult, Question, QuestionError, SubscriptionScaleOut};
use crate::assign::by_rate::{self, Demand, HotPartition, Outcome, Rates};
use crate::assign::client::Client;
use crate::assign::client_model::ClientModel;
use crate::assign::lag_balanced::{self, FrontierPoint};
use crate::assign::metrics::Metrics;
use crate::assign::moves::Moves;
use crate::assign::program::Program;
use crate::assign::{Assignment, Assignor, GroupInput, Protocol, TopicPartition, what_if};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::evidence::drain_time::longest_drain;
use crate::diagnosis::forecast::partition_limits::PartitionSpeedLimit;
use crate::diagnosis::forecast::{Basis, Forecast, Pace};
use crate::diagnosis::plan::options::change::AssignorAndScaleOut;
use crate::diagnosis::plan::options::cure::hot_partitions;
use crate::diagnosis::plan::options::needed::added_members;
use crate::diagnosis::plan::options::pools::with_more_members;
use crate::diagnosis::tuning::DRAIN_WITHIN;

/// Runs assignors on one group, and forecasts the drain time of each resulting assignment.
#[derive(Clone)]
pub(in crate::diagnosis::plan) struct Solver<'a> {
    pub basis: &'a Basis,
    /// The group's rates and backlogs, weighted by each topic's processing cost per record if those costs differ.
    pub cost_weighted_rates: Cow<'a, Pace>,
    /// The processing cost of a record of each topic, as a multiple of the cheapest; `None` if all cost the same.
    pub record_cost_by_topic: Option<Vec<f64>>,
    /// The time in which the lag should be gone.
    pub drain_within: Duration,
    /// The cached result of an earlier search for options. Its assignments are reused instead of running an assignor
    /// again.
    cached_search: Option<&'a OptionSearchResult>,
    /// The group has a backlog and known rates, so plans balance rates and not only lags.
    pub can_plan_by_rates: bool,
    /// The partitions whose consume rate is capped whichever member owns them, sorted by partition.
    pub partition_speed_limits: &'a [PartitionSpeedLimit],
    /// The group's program. If `None`, it is inferred from the member ids.
    pub program: Option<&'static Program>,
    simulated_client_library: OnceCell<ClientModel>,
    cached_hot_partitions: OnceCell<Vec<HotPartition>>,
    partitions_with_growing_lag_now: OnceCell<Vec<TopicPartition>>,
    /// The plans that this solver has made from rates. The search for a member count asks for some of them again.
    plans_by_rate: RefCell<Vec<PlanByRate>>,
}

/// A lag-balanced assignment, with the question that it answers.
#[derive(Clone)]
struct PlanByRate {
    question: Question,
    pools: Vec<SubscriptionScaleOut>,
    assignment: Assignment,
}

/// The assignment that an assignor produced for a group, with its moves and its forecast.
pub(in crate::diagnosis::plan) struct Solution<'a> {
    /// The group after the what-if question's changes to its members and partitions.
    pub what_if_group: Cow<'a, GroupInput>,
    pub assignment: Assignment,
    pub largest_lag_by_move_count: Vec<FrontierPoint>,
    pub moves: Moves,
    pub forecast: Forecast,
    /// The assignment is a lag-balanced plan that was made from rates, not only from lags.
    pub is_planned_by_rates: bool,
    /// How many new members each subscription gets. Empty if all members have one subscription.
    pub scale_outs_by_subscription: Vec<SubscriptionScaleOut>,
    /// The indexes of the members that are behind only because of partition speed limits, sorted.
    pub members_at_partition_limit: Vec<usize>,
}

impl Solution<'_> {
    pub(in crate::diagnosis::plan) fn is_unchanged(&self) -> bool {
        matches!(self.what_if_group, Cow::Borrowed(_)) && self.moves == Moves::default()
    }

    pub(in crate::diagnosis::plan) fn group_drain_time(&self) -> Drain {
        self.forecast.group.drain
    }
}

impl Basis {
    /// Whether plans can be made from rates: the group has a backlog, makes progress, and has known produce rates and a
    /// measured capacity.
    pub(crate) fn can_plan_by_rates(&self) -> bool {
        self.pace.none.is_none()
            && self.pace.typical() > Some(0.0)
            && self.has_backlog()
            && self.knows_all_write_rates()
    }

    /// Whether members own only partitions of topics that they subscribe to.
    fn owns_only_subscribed_topics(&self) -> bool {
        self.input.members.iter().all(|member| member.owned.iter().all(|tp| member.topics.contains(&tp.topic)))
    }

    /// Applies a what-if question to the group's members and partitions. `pools` says which subscriptions new members
    /// get.
    fn group_for_question(
        &self,
        question: &Question,
        pools: &[SubscriptionScaleOut],
    ) -> Result<Cow<'_, GroupInput>, QuestionError> {
        if self.assigns_tasks() {
            return Err(QuestionError::Tasks);
        }
        if question.max_moves.is_some() && question.assignor != Assignor::LagBalanced {
            return Err(QuestionError::MaxMoves(question.assignor));
        }
        let mut asked = Cow::Borrowed(&self.input);
        for id in &question.without {
            asked = Cow::Owned(what_if::without_member(&asked, id.raw())?);
        }
        for (topic, count) in &question.partitions {
            asked = Cow::Owned(what_if::with_partitions(&asked, topic.raw(), *count)?);
        }
        let by = question.members.unsigned_abs() as usize;
        Ok(match question.members {
            ..0 => Cow::Owned(what_if::with_fewer_members(&asked, by)?),
            0 => asked,
            _ => Cow::Owned(with_more_members(&asked, by, pools)),
        })
    }
}

impl<'a> Solver<'a> {
    pub(in crate::diagnosis::plan) fn new(basis: &'a Basis, held: Option<&'a OptionSearchResult>) -> Self {
        let is_by_rate = basis.can_plan_by_rates();
        let costs = is_by_rate.then(|| basis.relative_record_cost_by_topic()).flatten();
        let pace = costs
            .as_ref()
            .map_or(Cow::Borrowed(&basis.pace), |costs| Cow::Owned(basis.rates_weighted_by_topic_cost(costs)));
        let within = held.and_then(|held| held.within).unwrap_or(DRAIN_WITHIN);
        let held = if is_by_rate { held } else { None };
        let limits = held.map_or(&[][..], |held| &held.limits);
        let (program, model, hot, currently_growing_partitions) = Default::default();
        Self {
            basis,
            cost_weighted_rates: pace,
            record_cost_by_topic: costs,
            drain_within: within,
            cached_search: held,
            can_plan_by_rates: is_by_rate,
            partition_speed_limits: limits,
            program,
            simulated_client_library: model,
            cached_hot_partitions: hot,
            partitions_with_growing_lag_now: currently_growing_partitions,
            plans_by_rate: RefCell::default(),
        }
    }

    pub(in crate::diagnosis::plan) fn with_drain_time_target(self, within: Duration) -> Self {
        Self { drain_within: within, ..self }
    }

    pub(in crate::diagnosis::plan) fn with_program(self, program: &'static Program) -> Self {
        Self { program: Some(program), ..self }
    }

    pub(in crate::diagnosis::plan) fn with_rating_settings(self, terms: OptionRatingSettings) -> Self {
        self.with_drain_time_target(terms.drain_within).with_program(terms.program)
    }

    /// The client library whose implementation of range and round robin the forecasts imitate.
    pub(in crate::diagnosis::plan) fn simulated_client_library(&self) -> ClientModel {
        *self.simulated_client_library.get_or_init(|| {
            self.basis.client_library_to_simulate(self.program.unwrap_or_else(|| self.basis.program()).library)
        })
    }

    /// The hot partitions, which no member can drain in time and which plans isolate, sorted.
    pub(in crate::diagnosis::plan) fn hot_partitions(&self) -> &[HotPartition] {
        self.cached_hot_partitions.get_or_init(|| {
            let own_limit = |partition| self.cost_weighted_speed_limit(partition);
            if self.can_plan_by_rates {
                hot_partitions(&self.basis.input, &self.cost_weighted_rates, own_limit, self.drain_within)
            } else {
                Vec::new()
            }
        })
    }

    /// The partitions that never catch up if nothing changes, sorted.
    pub(in crate::diagnosis::plan) fn partitions_with_growing_lag_now(&self) -> &[TopicPartition] {
        self.partitions_with_growing_lag_now.get_or_init(|| self.partitions_with_growing_lag(&self.current_solution()))
    }

    /// The current assignment with its forecast.
    pub(in crate::diagnosis::plan) fn current_solution(&self) -> Solution<'a> {
        self.forecast_assignment(Cow::Borrowed(&self.basis.input), self.basis.current())
    }

    pub(in crate::diagnosis::plan) fn solve(&self, question: &Question) -> Result<Solution<'a>, QuestionError> {
        let held = self.cached_search.and_then(|held| held.pools(question)).map(<[SubscriptionScaleOut]>::to_vec);
        let pools =
            held.unwrap_or_else(|| self.distribute_new_members(question.members.max(0).unsigned_abs() as usize));
        self.solve_with_subscription_scale_outs(question, pools)
    }

    /// Runs an assignor on the group after a scale-out. `pools` says how many new members each subscription gets.
    pub(in crate::diagnosis::plan) fn solve_with_new_members(
        &self,
        assignor: Assignor,
        pools: Vec<SubscriptionScaleOut>,
    ) -> Result<Solution<'a>, QuestionError> {
        let question = AssignorAndScaleOut { assignor, more_members: added_members(&pools) }.to_what_if_question();
        self.solve_with_subscription_scale_outs(
            &question,
            if self.basis.input.has_several_pools() { pools } else { Vec::new() },
        )
    }

    fn solve_with_subscription_scale_outs(
        &self,
        question: &Question,
        pools: Vec<SubscriptionScaleOut>,
    ) -> Result<Solution<'a>, QuestionError> {
        let solved = self.run_assignor(question, &pools)?;
        Ok(Solution { scale_outs_by_subscription: pools, ..solved })
    }

    fn run_assignor(&self, question: &Question, pools: &[SubscriptionScaleOut]) -> Result<Solution<'a>, QuestionError> {
        let asked = self.basis.group_for_question(question, pools)?;
        if question.assignor != Assignor::LagBalanced {
            let held = self.cached_search.and_then(|held| held.built_in_assignment(question));
            let assignment =
                held.map_or_else(|| assign(&asked, question.assignor, self.simulated_client_library().client), Ok)?;
            return Ok(self.forecast_assignment(asked, assignment));
        }
        if !self.can_plan_by_rates {
            return Ok(self.plan_by_lag(asked, question.max_moves));
        }
        let mut solved = if let Some(known) = self.known_plan_by_rate(question, pools) {
            self.forecast_assignment(asked, known)
        } else {
            let solved = self.plan_by_rate(asked, question.max_moves);
            let assignment = solved.assignment.clone();
            let plan = PlanByRate { question: question.clone(), pools: pools.to_vec(), assignment };
            self.plans_by_rate.borrow_mut().push(plan);
            solved
        };
        solved.is_planned_by_rates = true;
        solved.largest_lag_by_move_count = largest_lag_by_move_count(&solved);
        Ok(solved)
    }

    /// The lag-balanced assignment that an earlier search or this solver has already found for a question.
    fn known_plan_by_rate(&self, question: &Question, pools: &[SubscriptionScaleOut]) -> Option<Assignment> {
        self.cached_search.and_then(|held| held.lag_balanced_assignment(question)).or_else(|| {
            let plans = self.plans_by_rate.borrow();
            let plan = plans.iter().find(|plan| plan.question == *question && plan.pools == pools)?;
            Some(plan.assignment.clone())
        })
    }

    /// Computes the moves and the forecast for a given assignment.
    pub(in crate::diagnosis::plan) fn forecast_assignment(
        &self,
        asked: Cow<'a, GroupInput>,
        assignment: Assignment,
    ) -> Solution<'a> {
        let moves = Moves::between(&asked, &assignment);
        let (frontier, forecast, pools, members_at_partition_limit) = Default::default();
        let mut solved = Solution {
            what_if_group: asked,
            assignment,
            largest_lag_by_move_count: frontier,
            moves,
            forecast,
            is_planned_by_rates: false,
            scale_outs_by_subscription: pools,
            members_at_partition_limit,
        };
        // A limit must be in the same unit as the rates.
        let is_weighted = !solved.is_unchanged();
        let limit = |tp| if is_weighted { self.cost_weighted_speed_limit(tp) } else { self.partition_speed_limit(tp) };
        solved.forecast = self.rates_for_solution(&solved).forecast(
            &solved.what_if_group,
            &solved.assignment,
            solved.moves.count(),
            &limit,
        );
        solved.members_at_partition_limit = self.members_at_partition_limit(&solved);
        solved
    }

    /// The rates for forecasting the assignment `solved`. They are weighted by each topic's processing cost, except for
    /// the current assignment, on which the members' capacities were measured.
    pub(in crate::diagnosis::plan) fn rates_for_solution(&self, solved: &Solution<'_>) -> &Pace {
        if solved.is_unchanged() { &self.basis.pace } else { &self.cost_weighted_rates }
    }

    /// Makes a lag-balanced plan for a group without a backlog, or from the lags alone if the rates are not known.
    fn plan_by_lag(&self, asked: Cow<'a, GroupInput>, max_moves: Option<u32>) -> Solution<'a> {
        // Lag in flight is no reason to move anything.
        let is_in_flight = self.basis.knows_all_write_rates() && !self.basis.has_backlog();
        let mut weighed = Cow::Borrowed(&*asked);
        if is_in_flight {
            if let Some(solved) = self.plan_by_input(&asked, max_moves) {
                return Solution { largest_lag_by_move_count: largest_lag_by_move_count(&solved), ..solved };
            }
            let current = self.forecast_assignment(asked.clone(), Assignment::current(&asked));
            let (frontier, is_whole) = (
                largest_lag_by_move_count(&current),
                current.assignment.len() == self.basis.subscribed_partition_count(),
            );
            // Without input, even counts are all that a plan can offer.
            if matches!(asked, Cow::Borrowed(_))
                && is_whole
                && frontier[0].even
                && self.basis.owns_only_subscribed_topics()
            {
                return Solution { largest_lag_by_move_count: frontier, ..current };
            }
            weighed.to_mut().topics.iter_mut().for_each(|topic| topic.lags.clear());
        }
        let plan = lag_balanced::plan(&weighed, max_moves);
        let mut solved = self.forecast_assignment(asked, plan.assignment);
        let forced = solved.moves.forced.len() as u32;
        let points = plan.frontier.into_iter().map(|point| FrontierPoint { moves: point.moves + forced, ..point });
        solved.largest_lag_by_move_count =
            if is_in_flight { largest_lag_by_move_count(&solved) } else { points.collect() };
        solved
    }

    /// Makes a lag-balanced plan from the produce rates, backlogs and capacities.
    fn plan_by_rate(&self, asked: Cow<'a, GroupInput>, max_moves: Option<u32>) -> Solution<'a> {
        let pause = self.cost_weighted_rates.rebalance.unwrap_or_default().as_secs_f64();
        let demand = |tp| {
            let input = self.cost_weighted_rates.written(tp).unwrap_or(0.0).max(0.0);
            Demand { input, backlog: self.cost_weighted_rates.backlog(tp) as f64 + input * pause }
        };
        let known = |capacity: Option<f64>| capacity.unwrap_or(0.0).max(0.0);
        let likely: Vec<f64> = self.cost_weighted_rates.member_capacities(&asked).map(known).collect();
        let plan = |capacities: &[f64]| {
            by_rate::plan(
                &asked,
                &Rates {
                    demand: &demand,
                    capacities,
                    forecast_capacities: Some(&likely),
                    hot: self.hot_partitions(),
                    spreads_topics: self.record_cost_by_topic.is_none(),
                    drain_within: self.drain_within.as_secs_f64() - pause,
                },
                max_moves,
            )
        };
        let cautious: Vec<f64> = self.cost_weighted_rates.pessimistic_member_capacities(&asked).map(known).collect();
        let safe = (cautious != likely).then(|| plan(&cautious)).filter(|(_, outcome)| *outcome == Outcome::Drains);
        let (assignment, outcome) = safe.unwrap_or_else(|| plan(&likely));
        let planned = self.forecast_assignment(asked.clone(), assignment);
        if outcome == Outcome::Grows || !planned.moves.forced.is_empty() || !planned.moves.taken.is_empty() {
            return planned;
        }
        // Keeping the current assignment needs no rebalance, so it may be faster.
        let current = Assignment::current(&asked);
        let unchanged = Some(current).filter(|current| current.len() == planned.assignment.len());
        let unchanged = unchanged.map(|current| self.forecast_assignment(asked, current));
        let is_no_slower = |now: &Solution<'_>| {
            let (curable_now, curable_then) = (
                self.recovery_forecast(now).drain_except_hot_partitions,
                self.recovery_forecast(&planned).drain_except_hot_partitions,
            );
            matches!((now.group_drain_time(), planned.group_drain_time()), (Drain::In(now), Drain::In(then)) if now <= then)
                && longest_drain([curable_now, curable_then]) == curable_then
        };
        unchanged.filter(is_no_slower).unwrap_or(planned)
    }
}

/// The largest member lag for at most two move counts: no moves, and all the moves of the plan `solved`.
fn largest_lag_by_move_count(solved: &Solution<'_>) -> Vec<FrontierPoint> {
    let point = |assignment: &Assignment, moves: usize| {
        let Metrics { largest_lag, loads, .. } = Metrics::of(&solved.what_if_group, assignment);
        let counts = || loads.iter().map(|load| load.partitions);
        FrontierPoint {
            moves: moves as u32,
            largest_lag,
            even: counts().max() <= counts().min().map(|least| least + 1),
        }
    };
    let Moves { voluntary, forced, taken, .. } = &solved.moves;
    let may_stay = !voluntary.is_empty() && forced.is_empty() && taken.is_empty();
    let now = may_stay.then(|| point(&Assignment::current(&solved.what_if_group), 0));
    now.into_iter().chain([point(&solved.assignment, solved.moves.count())]).collect()
}

/// Runs an assignor. A broker-side assignor gets subscriptions without the topics that do not exist, because the
/// coordinator removes those too.
fn assign(asked: &GroupInput, assignor: Assignor, client: Client) -> Result<Assignment, QuestionError> {
    let by_client = assignor.protocols().contains(&Protocol::Classic);
    let missing = |topic: &u32| asked.topics.get(*topic as usize).is_none_or(|topic| topic.partitions.is_none());
    if by_client || !asked.members.iter().flat_map(|member| &member.topics).any(missing) {
        return Ok(client.assign(assignor, asked)?);
    }
    let mut existing = asked.clone();
    for member in &mut existing.members {
        member.topics.retain(|topic| !missing(topic));
    }
    Ok(assignor.assign(&existing)?)
}
