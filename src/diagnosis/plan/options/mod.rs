//! The list of options for a group that is behind, cheapest change first. Every option (a "row") is forecast in the
//! same way and needs the same headroom. Advice, screens and reports read this list, and search for nothing themselves.
//! [`rank_helpful_options`] alone decides which option is better.

pub(super) mod change;
pub(super) mod cure;
mod move_limit;
pub(crate) mod needed;
pub(super) mod pools;
pub(super) mod review;
pub(crate) mod slow_member;
mod unblocked;

use std::time::Duration;

use super::solver::{Solution, Solver};
use super::{OptionRatingSettings, OptionSearchResult, Question, SubscriptionScaleOut, drawbacks};
use crate::assign::client::Client;
use crate::assign::metrics::Metrics;
use crate::assign::program::Program;
use crate::assign::{Assignor, Protocol};
use crate::diagnosis::evidence::drain_time::drains_within;
use crate::diagnosis::evidence::{Drain, MemberForecast};
use crate::diagnosis::forecast::{Basis, LagSum};
use change::{AssignorAndScaleOut, ChangeObstacle, PlannedChange};
use cure::RecoveryForecast;
use slow_member::SlowMember;

/// A change is worth making only if it cuts the drain time, or else the largest member lag, below this fraction of the
/// current value. A smaller gain is within the forecast's error.
pub(super) const WORTHWHILE_NEW_TO_OLD_DRAIN_RATIO: f64 = 0.85;
/// Among changes that all miss `--drain-within`, a cheaper one is preferred only if it takes at most this many times as
/// long as the quickest.
const MAX_SLOWDOWN_OF_CHEAPER_OPTION: u32 = 2;
/// An assignor that is blind to load leaves a hot partition alone only with a member for nearly every partition. In a
/// wide topic that takes hundreds, and spreading the keys is needed anyway.
const MAX_ADDED_PER_MEMBER_FOR_PARTIAL_CURE: usize = 5;

/// How much a change is forecast to help. Ordered from best to worst.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    /// The lag is gone within `--drain-within`.
    InTime,
    /// The lag is gone within `--drain-within` except in hot partitions, for which no change can do more.
    InTimeExceptHotPartitions,
    /// The lag is gone markedly sooner than without the change. If rates are unknown, the lag is spread markedly more
    /// evenly.
    Helps,
    /// The change would help, but a small error in the rates would overload a member.
    NoHeadroom,
    /// Some partitions catch up in time and no partition is harmed, but others stay on an overloaded member.
    HelpsSomePartitions,
    #[default]
    NoGain,
}

/// One entry in the list of options: a change with its predicted effect.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct PlanOption {
    pub change: PlannedChange,
    /// The time until the group's whole lag is gone after the change.
    pub drain: MemberForecast,
    pub recovery_forecast: RecoveryForecast,
    pub largest_member_lag: LagSum,
    pub moved_partition_count: usize,
    /// How many of the moved partitions would lose a replica in their consumer's rack.
    pub partitions_moved_out_of_rack: usize,
    /// The group's client library may assign differently than lagtop predicts.
    pub is_forecast_approximate: bool,
    /// A library that the group may use, and under whose assignor this option would never drain.
    pub failing_library: Option<&'static Program>,
    /// The outcome is based on measured rates, not only on lags. Lags alone cannot distinguish skewed traffic from a
    /// slow member.
    pub is_based_on_rates: bool,
    pub outcome: Outcome,
    pub obstacle: Option<ChangeObstacle>,
    pub added_members: usize,
    /// How many of the added members each subscription gets. Empty if all members have the same subscription.
    pub scale_outs_by_subscription: Vec<SubscriptionScaleOut>,
}

/// Why the option with the best forecast may not be what the group needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Caveat {
    /// The diagnosis has found no trouble yet, or is still measuring. A forecast needs less evidence than a cause.
    NoCauseYet,
    /// The members may have slowed down, so the advice puts a check first.
    NeedsCheckFirst,
}

impl Caveat {
    /// Its name in a saved plan.
    pub(crate) fn json_name(self) -> &'static str {
        match self {
            Self::NoCauseYet => "no_cause_yet",
            Self::NeedsCheckFirst => "needs_check_first",
        }
    }

    /// A name from a later release still says that the option is not to be recommended.
    pub(crate) fn from_json_name(name: &str) -> Self {
        if name == Self::NeedsCheckFirst.json_name() { Self::NeedsCheckFirst } else { Self::NoCauseYet }
    }
}

/// How far lagtop stands behind the best option of a list. A program may act on a recommended one without a person.
#[derive(Debug, Clone, Copy, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Mark {
    Recommended,
    Provisional,
    AfterCheck,
}

impl Mark {
    pub(crate) fn words(self) -> &'static str {
        match self {
            Self::Recommended => "recommended",
            Self::Provisional => "provisional",
            Self::AfterCheck => "after a check",
        }
    }
}

/// The changes that a group could make, each with its forecast. Empty if the group has no backlog, or has stopped.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Options {
    /// The options, cheapest first. The first option is to leave the group as it is.
    all_rows: Vec<PlanOption>,
    /// The change to recommend ahead of all others, provided that it is forecast to reduce the lag.
    preferred_change: Option<PlannedChange>,
    /// If there is one, no output may simply recommend the marked option.
    caveat: Option<Caveat>,
    /// The `--drain-within` setting against which the options were rated.
    drain_within: Duration,
}

/// Whether a change is worth a rebalance. `before` and `after` are each a drain time and the largest member lag.
pub(crate) fn is_gain_worth_a_rebalance(before: (Drain, u128), after: (Drain, u128)) -> bool {
    match (before.0, after.0) {
        (Drain::Done, _) | (_, Drain::Never) => false,
        (Drain::In(before), Drain::In(after)) => after < before.mul_f64(WORTHWHILE_NEW_TO_OLD_DRAIN_RATIO),
        (Drain::Never, Drain::In(_) | Drain::Done) => true,
        _ => (after.1 as f64) < before.1 as f64 * WORTHWHILE_NEW_TO_OLD_DRAIN_RATIO,
    }
}

/// The options that reduce the lag, best first. `rows` must be sorted cheapest first. Of two equally rated options the
/// cheaper wins, unless it exceeds the target time `within` and takes over twice as long as the quickest.
fn rank_helpful_options<'a>(rows: impl Iterator<Item = &'a PlanOption>, within: Duration) -> Vec<&'a PlanOption> {
    let mut rows: Vec<&PlanOption> = rows.filter(|row| row.helps()).collect();
    let times: Vec<(Outcome, Duration)> =
        rows.iter().filter_map(|row| Some((row.outcome, row.catch_up_time()?))).collect();
    let all = rows.clone();
    rows.sort_by_key(|row| {
        let quickest = times.iter().filter(|(outcome, _)| *outcome == row.outcome).map(|(_, time)| *time).min();
        let acceptable = quickest.unwrap_or_default().saturating_mul(MAX_SLOWDOWN_OF_CHEAPER_OPTION).max(within);
        let is_beaten = all.iter().any(|other| is_simpler_and_sooner(other, row));
        (row.outcome, is_beaten, row.catch_up_time().filter(|time| *time > acceptable))
    });
    rows
}

/// Whether `combined` switches the assignor and adds members, and `single` cures sooner with only one of the two. Members
/// alone do not count if that takes far more of them: range may need one for each of 200 partitions to part two busy ones.
fn is_simpler_and_sooner(single: &PlanOption, combined: &PlanOption) -> bool {
    let is_simpler = match (&single.change, &combined.change) {
        (PlannedChange::Assignor(_, 0), PlannedChange::Assignor(_, 1..)) => true,
        (PlannedChange::Members(total), PlannedChange::Assignor(_, added @ 1..)) => {
            single.added_members <= (2 * added).max(total / 2)
        }
        _ => false,
    };
    let times = single.catch_up_time().zip(combined.catch_up_time());
    is_simpler && single.outcome <= combined.outcome && times.is_some_and(|(single, combined)| single < combined)
}

impl Options {
    /// Builds the list from options that are already rated. The first option must be to leave the group as it is.
    #[cfg(test)]
    pub(crate) fn from_rated_options(rows: Vec<PlanOption>, within: Duration) -> Self {
        Self { all_rows: rows, preferred_change: None, caveat: None, drain_within: within }
    }

    pub(crate) fn all_rows(&self) -> &[PlanOption] {
        &self.all_rows
    }

    /// Gives the option to leave the group as it is the group's own forecast. The two can differ only because options
    /// keep their figures for some polls, so that the advice stays steady.
    pub(crate) fn with_current_forecast(mut self, current: MemberForecast) -> Self {
        if let (Some(leave), Drain::In(_) | Drain::Never) = (self.all_rows.first_mut(), current.drain) {
            leave.drain = current;
        }
        self
    }

    pub(crate) fn option_for_change(&self, change: &PlannedChange) -> Option<&PlanOption> {
        self.all_rows.iter().find(|row| row.change == *change)
    }

    /// The options to display. One that is no use is listed only if a user would ask for it: more members, or the
    /// lag-balanced plan if that moves anything.
    pub(crate) fn options_to_display(&self) -> impl Iterator<Item = &PlanOption> {
        self.all_rows.iter().filter(|row| match row.change {
            PlannedChange::Assignor(Assignor::LagBalanced, _) => row.moved_partition_count > 0 || row.helps(),
            PlannedChange::Assignor(..) => row.is_advisable(),
            _ => true,
        })
    }

    /// The changes that the group can make and that would help, the best first.
    pub(crate) fn helpful_options_best_first(&self) -> impl Iterator<Item = &PlanOption> {
        let mut helpful =
            rank_helpful_options(self.all_rows.iter().filter(|row| row.obstacle.is_none()), self.drain_within);
        helpful.sort_by_key(|row| Some(&row.change) != self.preferred_change.as_ref());
        helpful.into_iter()
    }

    /// The best option, which may be to leave the group as it is. `None` if the group is late and nothing helps. Only
    /// [`Self::mark_of`] says whether it is recommended.
    pub(crate) fn marked(&self) -> Option<&PlanOption> {
        let leave = self.all_rows.first()?;
        let is_left_alone = match &self.preferred_change {
            Some(PlannedChange::Leave) => true,
            Some(change) if change.targets_slow_member() => false,
            _ => leave.outcome == Outcome::InTime,
        };
        if is_left_alone { Some(leave) } else { self.helpful_options_best_first().next() }
    }

    /// What every output calls the marked option.
    pub(crate) fn mark(&self) -> Mark {
        match self.caveat() {
            None => Mark::Recommended,
            Some(Caveat::NoCauseYet) => Mark::Provisional,
            Some(Caveat::NeedsCheckFirst) => Mark::AfterCheck,
        }
    }

    /// `None` for all options but the marked one.
    pub(crate) fn mark_of(&self, option: &PlanOption) -> Option<Mark> {
        (self.marked() == Some(option)).then(|| self.mark())
    }

    /// Returns the options with `change` ranked first, so that the list agrees with the advice that the user sees. That
    /// change may be to leave the group as it is.
    pub(crate) fn with_preferred_change(self, change: PlannedChange) -> Self {
        Self { preferred_change: Some(change), ..self }
    }

    pub(crate) fn with_caveat(self, caveat: Option<Caveat>) -> Self {
        Self { caveat, ..self }
    }

    pub(crate) fn caveat(&self) -> Option<Caveat> {
        // To leave a group alone costs nothing, so that needs no cause.
        let marks_change = || self.marked().is_some_and(|option| option.change != PlannedChange::Leave);
        self.caveat.filter(|caveat| *caveat != Caveat::NoCauseYet || marks_change())
    }

    pub(super) fn without_preference(self) -> Self {
        Self { preferred_change: None, ..self }
    }

    /// The best option that only switches the assignor, even if an obstacle keeps the group from using it.
    pub(crate) fn best_assignor_switch(&self) -> Option<&PlanOption> {
        let switches = self.all_rows.iter().filter(|row| matches!(row.change, PlannedChange::Assignor(_, 0)));
        rank_helpful_options(switches, self.drain_within).into_iter().next()
    }

    /// Rules out every option that adds members. This is for a group whose last scale-out did not help, because the
    /// same flawed forecast would promise a gain for any larger number.
    pub(crate) fn without_scale_outs(mut self) -> Self {
        for row in self.all_rows.iter_mut().filter(|row| row.added_members > 0) {
            row.obstacle.get_or_insert(ChangeObstacle::ScaleOutDidNotHelp);
        }
        self
    }

    /// Rules out every option that switches the assignor.
    pub(crate) fn without_assignor_switches(mut self) -> Self {
        for row in self.all_rows.iter_mut().filter(|row| matches!(row.change, PlannedChange::Assignor(..))) {
            row.obstacle.get_or_insert(ChangeObstacle::AssignorDidNotChange);
        }
        self
    }

    /// Adds the options to replace or stop a slow member, and prefers the replacement. If the other members keep up,
    /// all other changes are ruled out.
    pub(crate) fn with_slow_member_options(mut self, basis: &Basis, slow: &SlowMember) -> Self {
        if self.all_rows.is_empty() {
            return self;
        }
        if slow.peers_keep_up {
            for row in &mut self.all_rows[1..] {
                row.obstacle.get_or_insert(ChangeObstacle::SlowMember);
            }
        }
        self.all_rows.splice(1..1, basis.slow_member_options(slow));
        self.preferred_change = Some(self.all_rows[1].change.clone());
        self
    }

    /// Adds the option to scale the group to a total of `members`, rated under the settings `terms`. The caller
    /// supplies the number when lagtop lacks the rates to search for it.
    pub(crate) fn with_scale_out_option(mut self, basis: &Basis, members: usize, terms: OptionRatingSettings) -> Self {
        let more_members = members.saturating_sub(basis.input.members.len());
        let Some(assignor) = basis.assignor_for_scale_out() else { return self };
        if more_members > 0
            && !self.all_rows.is_empty()
            && self.option_for_change(&PlannedChange::Members(members)).is_none()
        {
            let held = OptionSearchResult::default();
            let comparison = OptionRater::of(basis, &held, terms);
            self.all_rows.extend(
                comparison
                    .and_then(|comparison| comparison.rate_option(AssignorAndScaleOut { assignor, more_members })),
            );
        }
        self
    }

    /// Marks the options for which the group's client library may assign differently. This runs the group's assignor,
    /// so it is done only for a list that is displayed.
    pub(super) fn with_approximate_flags(mut self, basis: &Basis, program: &Program) -> Self {
        let model = basis.client_library_to_simulate(program.library);
        for row in &mut self.all_rows {
            if let Some(choice) = basis.to_assignor_and_scale_out(&row.change) {
                row.is_forecast_approximate = basis.why_plan_is_approximate(choice.assignor, model).is_some();
                if !program.is_known() && matches!(row.drain.drain, Drain::In(_)) {
                    row.failing_library = basis.library_that_defeats(choice);
                }
            }
        }
        self
    }
}

impl Basis {
    /// Forecasts the changes that could reduce the group's lag, at its current rates. The candidate assignments and
    /// member counts come from the cached search result `held`. `terms` has the client library and the target drain
    /// time.
    pub(crate) fn options(&self, held: &OptionSearchResult, terms: OptionRatingSettings) -> Options {
        self.forecast_options(held, terms).with_approximate_flags(self, terms.program)
    }

    /// A library that fits the current assignment, and whose round robin would leave a member overloaded after `choice`.
    fn library_that_defeats(&self, choice: AssignorAndScaleOut) -> Option<&'static Program> {
        if choice.assignor != Assignor::RoundRobin || self.protocol != Some(Protocol::Classic) {
            return None;
        }
        [Client::Sarama, Client::KafkaGo].map(Program::of_library).into_iter().find(|program| {
            let solver = Solver::new(self, None).with_program(program);
            self.client_library_to_simulate(program.library).client == program.library
                && solver
                    .solve(&choice.to_what_if_question())
                    .is_ok_and(|solved| solved.group_drain_time() == Drain::Never)
        })
    }

    /// Forecasts each option in the cached search result `held`: first the other assignors, then the scale-outs.
    pub(super) fn forecast_options(&self, held: &OptionSearchResult, terms: OptionRatingSettings) -> Options {
        let Some(comparison) = OptionRater::of(self, held, terms) else { return Options::default() };
        let choices = self.other_assignors().into_iter().map(AssignorAndScaleOut::switch_to).chain(held.scale_outs());
        let changes: Vec<PlanOption> = choices.filter_map(|choice| comparison.rate_option(choice)).collect();
        Options {
            all_rows: std::iter::once(comparison.no_change_option).chain(changes).collect(),
            preferred_change: held.choices.first().map(|choice| self.to_planned_change(*choice)),
            caveat: None,
            drain_within: terms.drain_within,
        }
    }

    /// The options for a slow member: replace it, or stop it if the other members have enough spare capacity.
    pub(crate) fn slow_member_options(&self, slow: &SlowMember) -> Vec<PlanOption> {
        let id = &self.input.members[slow.member_index].id;
        // The slow member's capacity says nothing about the other members, nor about its replacement.
        let mut healthy = self.clone();
        healthy.pace.capacity.remove(id);
        let solver = Solver::new(&healthy, None);
        let replace = PlanOption::of(PlannedChange::Replace(id.clone()), &solver, &solver.current_solution());
        let question =
            Question { without: vec![id.clone()], ..Question::of(self.current_assignor().unwrap_or_default()) };
        let has_room = |solved: &Solution<'_>| {
            solver.do_all_members_have_headroom(solved) && solved.group_drain_time() != Drain::Never
        };
        let without = solver.solve(&question).ok().filter(has_room).map(|solved| PlanOption {
            is_forecast_approximate: self
                .why_plan_is_approximate(question.assignor, solver.simulated_client_library())
                .is_some(),
            ..PlanOption::of(PlannedChange::Without(id.clone()), &solver, &solved)
        });
        std::iter::once(replace).chain(without).map(|row| PlanOption { outcome: Outcome::Helps, ..row }).collect()
    }
}

/// Rates each change by comparing its forecast with the forecast for the unchanged group.
pub(super) struct OptionRater<'a> {
    solver: Solver<'a>,
    terms: OptionRatingSettings,
    no_change_option: PlanOption,
}

impl<'a> OptionRater<'a> {
    /// Forecasts the unchanged group. `None` if the group has no options: it is caught up or unassigned, or a
    /// consumer is blocked.
    pub(super) fn of(basis: &'a Basis, held: &'a OptionSearchResult, terms: OptionRatingSettings) -> Option<Self> {
        let solver = Solver::new(basis, Some(held)).with_rating_settings(terms);
        let now = solver.current_solution();
        if now.group_drain_time() == Drain::Done || now.assignment.is_empty() || basis.has_blocked_consumer() {
            return None;
        }
        let mut leave = PlanOption::of(PlannedChange::Leave, &solver, &now);
        if drains_within(leave.drain.drain, terms.drain_within) {
            leave.outcome =
                if solver.do_all_members_have_headroom(&now) { Outcome::InTime } else { Outcome::NoHeadroom };
        }
        Some(Self { solver, terms, no_change_option: leave })
    }

    fn rate_option(&self, choice: AssignorAndScaleOut) -> Option<PlanOption> {
        self.rate_answer(choice, &choice.to_what_if_question())
    }

    /// The row of `choice`, with the forecast for `question`.
    fn rate_answer(&self, choice: AssignorAndScaleOut, question: &Question) -> Option<PlanOption> {
        let basis = self.solver.basis;
        let solved = self.solver.solve(question).ok()?;
        let row = PlanOption::of(basis.to_planned_change(choice), &self.solver, &solved);
        let is_out_of_proportion = row.recovery_forecast.partial_recovery.is_some()
            && choice.more_members > MAX_ADDED_PER_MEMBER_FOR_PARTIAL_CURE * basis.input.members.len();
        Some(PlanOption {
            outcome: if is_out_of_proportion { Outcome::NoGain } else { self.outcome(&row, &solved) },
            obstacle: row
                .change
                .question_for_assignor_switch()
                .and_then(|switch| basis.obstacle_to_assignor_switch(switch.assignor, self.terms.program)),
            added_members: choice.more_members,
            scale_outs_by_subscription: solved.scale_outs_by_subscription,
            ..row
        })
    }

    fn outcome(&self, row: &PlanOption, solved: &Solution<'_>) -> Outcome {
        let (leave, within) = (&self.no_change_option, self.terms.drain_within);
        let is_in_time = drains_within(row.drain.drain, within);
        // From 32 to 29 minutes is a small gain, but a dearer change must not be advised beside one that is enough.
        let ends_lateness = is_in_time && matches!(leave.drain.drain, Drain::In(time) if time > within);
        let is_gain = ends_lateness
            || is_gain_worth_a_rebalance(
                (leave.drain.drain, leave.largest_member_lag.records),
                (row.drain.drain, row.largest_member_lag.records),
            )
            || row.recovery_forecast.is_partial_recovery_worthwhile(
                &leave.recovery_forecast,
                self.solver.partitions_with_growing_lag_now().len(),
                within,
            );
        if !is_gain {
            Outcome::NoGain
        } else if row.recovery_forecast.drain_except_hot_partitions == Drain::Never {
            Outcome::HelpsSomePartitions
        } else if !self.solver.do_all_members_have_headroom(solved) {
            Outcome::NoHeadroom
        } else if is_in_time {
            Outcome::InTime
        } else if drains_within(row.recovery_forecast.drain_except_hot_partitions, within) {
            Outcome::InTimeExceptHotPartitions
        } else {
            Outcome::Helps
        }
    }
}

impl PlanOption {
    fn of(change: PlannedChange, solver: &Solver<'_>, result: &Solution<'_>) -> Self {
        Self {
            change,
            drain: result.forecast.group,
            recovery_forecast: solver.recovery_forecast(result),
            largest_member_lag: LagSum {
                records: Metrics::of(&result.what_if_group, &result.assignment).largest_lag,
                is_lower_bound: result
                    .assignment
                    .members
                    .iter()
                    .any(|assigned| solver.basis.pace.lacks_lag_of(assigned)),
            },
            moved_partition_count: result.moves.count(),
            partitions_moved_out_of_rack: drawbacks::partitions_moved_out_of_rack(result),
            is_based_on_rates: matches!(result.group_drain_time(), Drain::In(_) | Drain::Never),
            ..Self::default()
        }
    }

    /// The time until the last partition that can catch up has done so.
    fn catch_up_time(&self) -> Option<Duration> {
        match (
            self.drain.drain,
            self.recovery_forecast.partial_recovery.as_ref().map(|partial| partial.catch_up_time.drain),
        ) {
            (Drain::In(time), _) | (_, Some(Drain::In(time))) => Some(time),
            _ => None,
        }
    }

    /// Whether the option changes something, and is forecast to improve the lag.
    pub(crate) fn helps(&self) -> bool {
        self.change != PlannedChange::Leave && self.outcome != Outcome::NoGain
    }

    /// Whether the option helps, and no obstacle rules it out.
    pub(crate) fn is_advisable(&self) -> bool {
        self.helps() && self.obstacle.is_none()
    }

    /// Whether the group can make this change, and the change drains everything but hot partitions in time.
    pub(super) fn drains_in_time(&self) -> bool {
        self.outcome <= Outcome::InTimeExceptHotPartitions && self.is_advisable()
    }

    /// The option's name for the user. Members are counted by subscription if there are several:
    /// `12 members for rebates`.
    pub(crate) fn label(&self) -> String {
        match (
            &self.change,
            SubscriptionScaleOut::describe_member_counts(
                &self.scale_outs_by_subscription,
                SubscriptionScaleOut::target_member_count,
            ),
        ) {
            (PlannedChange::Members(_), Some(pools)) => pools,
            (PlannedChange::Assignor(assignor, _), Some(pools)) => format!("{assignor} assignor and {pools}"),
            (change, _) => change.to_string(),
        }
    }

    /// The subscriptions that get new members, if they are too many for [`Self::label`] to name. Otherwise empty.
    pub(crate) fn scale_outs_omitted_from_label(&self) -> &[SubscriptionScaleOut] {
        if SubscriptionScaleOut::are_few_enough_to_name(&self.scale_outs_by_subscription) {
            &[]
        } else {
            &self.scale_outs_by_subscription
        }
    }

    /// The forecast effect of the option in a few words, such as `drains in 2m10s`.
    pub(crate) fn describe_effect(&self) -> String {
        let effect = match (self.drain.drain, &self.change, &self.recovery_forecast.partial_recovery) {
            (.., Some(partial)) => partial.to_string(),
            (Drain::In(_), ..) => format!("drains in {}", self.drain),
            (Drain::Never, PlannedChange::Without(_) | PlannedChange::Replace(_), _) => "not enough alone".to_owned(),
            (Drain::Never, ..) => "never drains".to_owned(),
            (_, PlannedChange::Without(_), _) => "only if the others have capacity to spare".to_owned(),
            (_, PlannedChange::Replace(_), _) => "drain time unknown".to_owned(),
            _ => format!("largest member lag {}", self.largest_member_lag),
        };
        let headroom = if self.outcome == Outcome::NoHeadroom { ", without headroom" } else { "" };
        let doubt =
            self.failing_library.map_or_default(|library| format!(", not with {} (--assume-client)", library.title));
        format!("{effect}{headroom}{doubt}{}", if self.is_forecast_approximate { ", approximate" } else { "" })
    }
}

impl Outcome {
    /// The outcome's name in JSON output. Three outcomes share `helps`, and the JSON field `partial` distinguishes
    /// them.
    pub(crate) fn json_name(self) -> &'static str {
        match self {
            Self::InTime => "in_time",
            Self::InTimeExceptHotPartitions | Self::Helps | Self::HelpsSomePartitions => "helps",
            Self::NoHeadroom => "no_headroom",
            Self::NoGain => "no_gain",
        }
    }
}
