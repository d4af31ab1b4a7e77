//! The list of options for a group that is behind, cheapest change first. Every option (a "row") is forecast in the
//! same way and needs the same headroom. Advice, screens and reports read this list, and search for nothing themselves.
//! [`rank_helpful_options`] alone decides which option is better.

pub(super) mod change;
pub(super) mod cure;
pub(crate) mod needed;
pub(super) mod pools;
pub(super) mod review;
pub(super) mod slow_member;

use std::time::Duration;

use super::forecast::drawbacks;
use super::forecast::solver::{Solution, Solver};
use super::{Basis, Held, PoolGrowth, Question, Terms};
use crate::assign::client::Client;
use crate::assign::metrics::Metrics;
use crate::evidence::{Drain, MemberForecast};
use crate::model::figures::count;
use change::{Choice, Obstacle, PlannedChange};
use cure::{Cure, drains_within};
use slow_member::SlowMember;

/// A change is worth making only if it cuts the drain time, or else the largest member lag, below this fraction of the
/// current value. A smaller gain is within the forecast's error.
pub(super) const MAX_WORTHWHILE_DRAIN_RATIO: f64 = 0.85;
/// Among changes that all miss `--drain-within`, a cheaper one is preferred only if it takes at most this many times as
/// long as the quickest.
const MAX_SLOWDOWN_OF_CHEAPER_OPTION: u32 = 2;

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
    pub cure: Cure,
    pub largest_lag: u128,
    pub moves: usize,
    /// How many of the moved partitions would lose a replica in their consumer's rack.
    pub out_of_rack: usize,
    /// The group's client library may assign differently than lagtop predicts.
    pub approximate: bool,
    /// The outcome is based on measured rates, not only on lags. Lags alone cannot distinguish skewed traffic from a
    /// slow member.
    pub is_by_rate: bool,
    pub outcome: Outcome,
    pub obstacle: Option<Obstacle>,
    pub more_members: usize,
    /// How many of the added members each subscription gets. Empty if all members have the same subscription.
    pub pools: Vec<PoolGrowth>,
}

/// The changes that a group could make, each with its forecast. Empty if the group has no backlog, or has stopped.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Options {
    /// The options, cheapest first. The first option is to leave the group as it is.
    rows: Vec<PlanOption>,
    /// The change to recommend ahead of all others, provided that it is forecast to reduce the lag.
    preferred: Option<PlannedChange>,
    /// The `--drain-within` setting against which the options were rated.
    within: Duration,
}

/// Whether a change is worth a rebalance. `before` and `after` are each a drain time and the largest member lag.
pub(crate) fn is_worthwhile(before: (Drain, u128), after: (Drain, u128)) -> bool {
    match (before.0, after.0) {
        (Drain::Done, _) | (_, Drain::Never) => false,
        (Drain::In(before), Drain::In(after)) => after < before.mul_f64(MAX_WORTHWHILE_DRAIN_RATIO),
        (Drain::Never, Drain::In(_) | Drain::Done) => true,
        _ => (after.1 as f64) < before.1 as f64 * MAX_WORTHWHILE_DRAIN_RATIO,
    }
}

/// The options that reduce the lag, best first. `rows` must be sorted cheapest first. Of two equally rated options the
/// cheaper wins, unless it exceeds the target time `within` and takes over twice as long as the quickest.
fn rank_helpful_options<'a>(rows: impl Iterator<Item = &'a PlanOption>, within: Duration) -> Vec<&'a PlanOption> {
    let mut rows: Vec<&PlanOption> = rows.filter(|row| row.helps()).collect();
    let times: Vec<(Outcome, Duration)> =
        rows.iter().filter_map(|row| Some((row.outcome, row.catch_up_time()?))).collect();
    rows.sort_by_key(|row| {
        let quickest = times.iter().filter(|(outcome, _)| *outcome == row.outcome).map(|(_, time)| *time).min();
        let acceptable = quickest.unwrap_or_default().saturating_mul(MAX_SLOWDOWN_OF_CHEAPER_OPTION).max(within);
        (row.outcome, row.catch_up_time().filter(|time| *time > acceptable))
    });
    rows
}

impl Options {
    /// Builds the list from options that are already rated. The first option must be to leave the group as it is.
    pub(crate) fn of_rows(rows: Vec<PlanOption>, within: Duration) -> Self {
        Self { rows, preferred: None, within }
    }

    pub(crate) fn rows(&self) -> &[PlanOption] {
        &self.rows
    }

    pub(crate) fn row(&self, change: &PlannedChange) -> Option<&PlanOption> {
        self.rows.iter().find(|row| row.change == *change)
    }

    /// The options to display. A switch of the assignor that would move no partition is left out.
    pub(crate) fn shown(&self) -> impl Iterator<Item = &PlanOption> {
        self.rows
            .iter()
            .filter(|row| row.moves > 0 || row.helps() || !matches!(row.change, PlannedChange::Assignor(_, 0)))
    }

    /// The changes that the group can make and that would help, the best first.
    pub(crate) fn helpful(&self) -> impl Iterator<Item = &PlanOption> {
        let mut helpful = rank_helpful_options(self.rows.iter().filter(|row| row.obstacle.is_none()), self.within);
        helpful.sort_by_key(|row| Some(&row.change) != self.preferred.as_ref());
        helpful.into_iter()
    }

    /// The option to recommend, which may be to leave the group as it is. `None` if the group is late and nothing
    /// helps.
    pub(crate) fn recommended(&self) -> Option<&PlanOption> {
        let leave = self.rows.first()?;
        let is_left_alone = match &self.preferred {
            Some(PlannedChange::Leave) => true,
            Some(change) if change.targets_slow_member() => false,
            _ => leave.outcome == Outcome::InTime,
        };
        if is_left_alone { Some(leave) } else { self.helpful().next() }
    }

    /// Returns the options with `change` ranked first, so that the list agrees with the advice that the user sees. That
    /// change may be to leave the group as it is.
    pub(crate) fn preferring(self, change: PlannedChange) -> Self {
        Self { preferred: Some(change), ..self }
    }

    pub(super) fn without_preference(self) -> Self {
        Self { preferred: None, ..self }
    }

    /// The best option that only switches the assignor, even if an obstacle keeps the group from using it.
    pub(crate) fn better_assignment(&self) -> Option<&PlanOption> {
        let switches = self.rows.iter().filter(|row| matches!(row.change, PlannedChange::Assignor(_, 0)));
        rank_helpful_options(switches, self.within).into_iter().next()
    }

    /// Rules out every option that adds members. This is for a group whose last scale-out did not help, because the
    /// same flawed forecast would promise a gain for any larger number.
    pub(crate) fn without_scale_outs(mut self) -> Self {
        for row in self.rows.iter_mut().filter(|row| row.more_members > 0) {
            row.obstacle.get_or_insert(Obstacle::ScaleOutDidNotHelp);
        }
        self
    }

    /// Adds the options to replace or stop a slow member, and prefers the replacement. If the other members keep up,
    /// all other changes are ruled out.
    pub(crate) fn with_slow_member(mut self, basis: &Basis, slow: &SlowMember) -> Self {
        if self.rows.is_empty() {
            return self;
        }
        if slow.peers_keep_up {
            for row in &mut self.rows[1..] {
                row.obstacle.get_or_insert(Obstacle::SlowMember);
            }
        }
        self.rows.splice(1..1, basis.slow_member_options(slow));
        self.preferred = Some(self.rows[1].change.clone());
        self
    }

    /// Adds the option to scale the group to a total of `members`, rated under the settings `terms`. The caller
    /// supplies the number when lagtop lacks the rates to search for it.
    pub(crate) fn with_members(mut self, basis: &Basis, members: usize, terms: Terms) -> Self {
        let more_members = members.saturating_sub(basis.input.members.len());
        let Some(assignor) = basis.assignor_for_scale_out() else { return self };
        if more_members > 0 && !self.rows.is_empty() && self.row(&PlannedChange::Members(members)).is_none() {
            let held = Held::default();
            let comparison = OptionRater::of(basis, &held, terms);
            self.rows.extend(comparison.and_then(|comparison| comparison.row(Choice { assignor, more_members })));
        }
        self
    }

    /// Marks the options for which the group's client library may assign differently. This runs the group's assignor,
    /// so it is done only for a list that is displayed.
    pub(super) fn with_approximate_flags(mut self, basis: &Basis, client: Client) -> Self {
        let model = basis.model(client);
        for row in &mut self.rows {
            if let Some(choice) = basis.choice(&row.change) {
                row.approximate = basis.why_approximate(choice.assignor, model).is_some();
            }
        }
        self
    }
}

impl Basis {
    /// Forecasts the changes that could reduce the group's lag, at its current rates. The candidate assignments and
    /// member counts come from the cached search result `held`. `terms` has the client library and the target drain
    /// time.
    pub(crate) fn options(&self, held: &Held, terms: Terms) -> Options {
        self.forecast_options(held, terms).with_approximate_flags(self, terms.client)
    }

    /// Forecasts each option in the cached search result `held`: first the other assignors, then the scale-outs.
    pub(super) fn forecast_options(&self, held: &Held, terms: Terms) -> Options {
        let Some(comparison) = OptionRater::of(self, held, terms) else { return Options::default() };
        let choices = self.other_assignors().into_iter().map(Choice::switch_to).chain(held.scale_outs());
        let changes: Vec<PlanOption> = choices.filter_map(|choice| comparison.row(choice)).collect();
        Options {
            rows: std::iter::once(comparison.leave).chain(changes).collect(),
            preferred: held.choices.first().map(|choice| self.change(*choice)),
            within: terms.within,
        }
    }

    /// The options for a slow member: replace it, or stop it if the other members have enough spare capacity.
    pub(crate) fn slow_member_options(&self, slow: &SlowMember) -> Vec<PlanOption> {
        let id = &self.input.members[slow.member].id;
        // The slow member's capacity says nothing about the other members, nor about its replacement.
        let mut healthy = self.clone();
        healthy.pace.capacity.remove(id);
        let solver = Solver::new(&healthy, None);
        let replace = PlanOption::of(PlannedChange::Replace(id.clone()), &solver, &solver.current_solution());
        let question = Question { without: vec![id.clone()], ..Question::of(self.own_assignor().unwrap_or_default()) };
        let has_room = |solved: &Solution<'_>| solver.has_headroom(solved) && solved.drain() != Drain::Never;
        let without = solver.solve(&question).ok().filter(has_room).map(|solved| PlanOption {
            approximate: self.why_approximate(question.assignor, solver.model()).is_some(),
            ..PlanOption::of(PlannedChange::Without(id.clone()), &solver, &solved)
        });
        std::iter::once(replace).chain(without).map(|row| PlanOption { outcome: Outcome::Helps, ..row }).collect()
    }
}

/// Rates each change by comparing its forecast with the forecast for the unchanged group.
pub(super) struct OptionRater<'a> {
    solver: Solver<'a>,
    terms: Terms,
    leave: PlanOption,
}

impl<'a> OptionRater<'a> {
    /// Forecasts the unchanged group. `None` if the group has no options: it is caught up, unassigned, stopped or
    /// stalled.
    pub(super) fn of(basis: &'a Basis, held: &'a Held, terms: Terms) -> Option<Self> {
        let solver = Solver::new(basis, Some(held)).with_terms(terms);
        let now = solver.current_solution();
        if now.drain() == Drain::Done || now.assignment.is_empty() || basis.is_stopped_or_stalled() {
            return None;
        }
        let mut leave = PlanOption::of(PlannedChange::Leave, &solver, &now);
        if drains_within(leave.drain.drain, terms.within) {
            leave.outcome = if solver.has_headroom(&now) { Outcome::InTime } else { Outcome::NoHeadroom };
        }
        Some(Self { solver, terms, leave })
    }

    fn row(&self, choice: Choice) -> Option<PlanOption> {
        let basis = self.solver.basis;
        let solved = self.solver.solve(&choice.question()).ok()?;
        let row = PlanOption::of(basis.change(choice), &self.solver, &solved);
        Some(PlanOption {
            outcome: self.outcome(&row, &solved),
            obstacle: row.change.reassignment().and_then(|switch| basis.obstacle(switch.assignor, self.terms.client)),
            more_members: choice.more_members,
            pools: solved.pools,
            ..row
        })
    }

    fn outcome(&self, row: &PlanOption, solved: &Solution<'_>) -> Outcome {
        let (leave, within) = (&self.leave, self.terms.within);
        let is_in_time = drains_within(row.drain.drain, within);
        // From 32 to 29 minutes is a small gain, but a dearer change must not be advised beside one that is enough.
        let ends_lateness = is_in_time && matches!(leave.drain.drain, Drain::In(time) if time > within);
        let is_gain = ends_lateness
            || is_worthwhile((leave.drain.drain, leave.largest_lag), (row.drain.drain, row.largest_lag))
            || row.cure.is_partial_gain_worthwhile(
                &leave.cure,
                self.solver.currently_growing_partitions().len(),
                within,
            );
        if !is_gain {
            Outcome::NoGain
        } else if row.cure.curable == Drain::Never {
            Outcome::HelpsSomePartitions
        } else if !self.solver.has_headroom(solved) {
            Outcome::NoHeadroom
        } else if is_in_time {
            Outcome::InTime
        } else if drains_within(row.cure.curable, within) {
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
            cure: solver.cure(result),
            largest_lag: Metrics::of(&result.asked, &result.assignment).largest_lag,
            moves: result.moves.count(),
            out_of_rack: drawbacks::out_of_rack(result),
            is_by_rate: matches!(result.drain(), Drain::In(_) | Drain::Never),
            ..Self::default()
        }
    }

    /// The time until the last partition that can catch up has done so.
    fn catch_up_time(&self) -> Option<Duration> {
        match (self.drain.drain, self.cure.partial.as_ref().map(|partial| partial.time.drain)) {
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
        match (&self.change, PoolGrowth::counted(&self.pools, PoolGrowth::target)) {
            (PlannedChange::Members(_), Some(pools)) => pools,
            (PlannedChange::Assignor(assignor, _), Some(pools)) => format!("{assignor} assignor and {pools}"),
            (change, _) => change.to_string(),
        }
    }

    /// The subscriptions that get new members, if they are too many for [`Self::label`] to name. Otherwise empty.
    pub(crate) fn pools_omitted_from_label(&self) -> &[PoolGrowth] {
        if PoolGrowth::are_few(&self.pools) { &[] } else { &self.pools }
    }

    /// The forecast effect of the option in a few words, such as `drains in 2m10s`.
    pub(crate) fn effect(&self) -> String {
        let effect = match (self.drain.drain, &self.change, &self.cure.partial) {
            (.., Some(partial)) => partial.to_string(),
            (Drain::In(_), ..) => format!("drains in {}", self.drain),
            (Drain::Never, PlannedChange::Without(_) | PlannedChange::Replace(_), _) => "not enough alone".to_owned(),
            (Drain::Never, ..) => "never drains".to_owned(),
            (_, PlannedChange::Without(_), _) => "only if the others have capacity to spare".to_owned(),
            (_, PlannedChange::Replace(_), _) => "drain time unknown".to_owned(),
            _ => format!("largest member lag {}", count(self.largest_lag)),
        };
        let headroom = if self.outcome == Outcome::NoHeadroom { ", without headroom" } else { "" };
        format!("{effect}{headroom}{}", if self.approximate { ", approximate" } else { "" })
    }
}

impl Outcome {
    /// The outcome's name in JSON output. Three outcomes share `helps`, and the JSON field `partial` distinguishes
    /// them.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::InTime => "in_time",
            Self::InTimeExceptHotPartitions | Self::Helps | Self::HelpsSomePartitions => "helps",
            Self::NoHeadroom => "no_headroom",
            Self::NoGain => "no_gain",
        }
    }
}
