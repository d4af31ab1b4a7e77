//! The one list of what a group that is behind can do, the cheapest change first. Every row gets the same forecast and
//! needs the same headroom. Advice, screens and reports read this list, and search for nothing themselves. [`ranked`] alone
//! decides which row is better.

pub(super) mod change;
pub(super) mod cure;
pub(crate) mod needed;
pub(super) mod pools;
pub(super) mod review;
pub(super) mod slow_member;

use std::time::Duration;

use super::forecast::drawbacks;
use super::forecast::solver::{Solved, Solver};
use super::{Basis, Held, PoolGrowth, Question, Terms};
use crate::assign::client::Client;
use crate::assign::metrics::Metrics;
use crate::evidence::{Drain, MemberForecast};
use crate::model::figures::count;
use change::{Change, Choice, Obstacle};
use cure::{Cure, is_within};
use slow_member::SlowMember;

/// A change must cut the drain time, or else the largest member lag, to this share. Less is within the forecast's error.
pub(super) const WORTHWHILE: f64 = 0.85;
/// Among changes that are too late, a cheaper one may take this many times as long as the quickest.
const MAX_SLOWDOWN_FOR_COST: u32 = 2;

/// How well a change does, the best first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    /// The lag is gone within `--drain-within`.
    InTime,
    /// So is that of all partitions but the hot ones, for which no change can do more.
    RestInTime,
    /// The lag is gone markedly sooner than now. Without rates, it is markedly more even.
    Helps,
    /// It would help, but a small error in the rates would overload a member.
    NoHeadroom,
    /// Some partitions catch up in time, and none falls behind for it. Others stay on an overloaded member.
    HelpsSome,
    #[default]
    NoGain,
}

/// A row of the list: a change with its predicted effect.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct PlanOption {
    pub change: Change,
    /// For the whole lag.
    pub drain: MemberForecast,
    pub cure: Cure,
    pub largest_lag: u128,
    pub moves: usize,
    /// How many of them take a partition out of its reader's rack.
    pub out_of_rack: usize,
    /// The client may assign differently than lagtop predicts.
    pub approximate: bool,
    /// Its outcome follows from measured rates, and not only from lags. Without them, a skew cannot be told from a slow
    /// member.
    pub is_by_rate: bool,
    pub outcome: Outcome,
    pub obstacle: Option<Obstacle>,
    pub more_members: usize,
    /// Where those members go. Empty if all members have one subscription.
    pub pools: Vec<PoolGrowth>,
}

/// The list. It is empty for a group without a backlog, and for one that has stopped.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Options {
    /// The first row leaves the group as it is.
    rows: Vec<PlanOption>,
    /// A change that goes before the others as long as it helps.
    preferred: Option<Change>,
    /// The `--drain-within` that the rows were rated by.
    within: Duration,
}

/// Whether a change is worth a rebalance. Each side is a drain time and the largest member lag.
pub(crate) fn is_worthwhile(before: (Drain, u128), after: (Drain, u128)) -> bool {
    match (before.0, after.0) {
        (Drain::Done, _) | (_, Drain::Never) => false,
        (Drain::In(before), Drain::In(after)) => after < before.mul_f64(WORTHWHILE),
        (Drain::Never, Drain::In(_) | Drain::Done) => true,
        _ => (after.1 as f64) < before.1 as f64 * WORTHWHILE,
    }
}

/// The rows that help, the best first. `rows` come cheapest first, and of two with one outcome the cheaper is better,
/// unless it is late and takes more than twice as long as the quickest: 11 hours do not beat 31 minutes.
fn ranked<'a>(rows: impl Iterator<Item = &'a PlanOption>, within: Duration) -> Vec<&'a PlanOption> {
    let mut rows: Vec<&PlanOption> = rows.filter(|row| row.helps()).collect();
    let times: Vec<(Outcome, Duration)> = rows.iter().filter_map(|row| Some((row.outcome, row.time()?))).collect();
    rows.sort_by_key(|row| {
        let quickest = times.iter().filter(|(outcome, _)| *outcome == row.outcome).map(|(_, time)| *time).min();
        let acceptable = quickest.unwrap_or_default().saturating_mul(MAX_SLOWDOWN_FOR_COST).max(within);
        (row.outcome, row.time().filter(|time| *time > acceptable))
    });
    rows
}

impl Options {
    /// A list of rows that were rated elsewhere. The first one must leave the group as it is.
    pub(crate) fn of_rows(rows: Vec<PlanOption>, within: Duration) -> Self {
        Self { rows, preferred: None, within }
    }

    pub(crate) fn rows(&self) -> &[PlanOption] {
        &self.rows
    }

    pub(crate) fn row(&self, change: &Change) -> Option<&PlanOption> {
        self.rows.iter().find(|row| row.change == *change)
    }

    /// The rows for a screen. An assignor that would move nothing is no option.
    pub(crate) fn shown(&self) -> impl Iterator<Item = &PlanOption> {
        self.rows.iter().filter(|row| row.moves > 0 || row.helps() || !matches!(row.change, Change::Assignor(_, 0)))
    }

    /// The changes that the group can make and that would help, the best first.
    pub(crate) fn helpful(&self) -> impl Iterator<Item = &PlanOption> {
        let mut helpful = ranked(self.rows.iter().filter(|row| row.obstacle.is_none()), self.within);
        helpful.sort_by_key(|row| Some(&row.change) != self.preferred.as_ref());
        helpful.into_iter()
    }

    /// The best row. `None` if the group is late and nothing helps.
    pub(crate) fn recommended(&self) -> Option<&PlanOption> {
        let leave = self.rows.first()?;
        let is_left_alone = match &self.preferred {
            Some(Change::Leave) => true,
            Some(change) if change.is_of_one_member() => false,
            _ => leave.outcome == Outcome::InTime,
        };
        if is_left_alone { Some(leave) } else { self.helpful().next() }
    }

    /// The list with the row that the advice names. A backlog that is seen to drain may be left alone without headroom,
    /// because headroom is for forecasts.
    pub(crate) fn preferring(self, change: Change) -> Self {
        Self { preferred: Some(change), ..self }
    }

    pub(super) fn without_preference(self) -> Self {
        Self { preferred: None, ..self }
    }

    /// The assignor under which the present members would do best, whether or not they can use it.
    pub(crate) fn better_assignment(&self) -> Option<&PlanOption> {
        let switches = self.rows.iter().filter(|row| matches!(row.change, Change::Assignor(_, 0)));
        ranked(switches, self.within).into_iter().next()
    }

    /// The list for a group to which more members have just done nothing. The forecasts that promised otherwise would do
    /// so again for any larger number.
    pub(crate) fn without_scale_outs(mut self) -> Self {
        for row in self.rows.iter_mut().filter(|row| row.more_members > 0) {
            row.obstacle.get_or_insert(Obstacle::AddedInVain);
        }
        self
    }

    /// The list for a group whose trouble is one slow member.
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

    /// The list with a row for this many members. Without rates no count can be searched for, so the advice names one.
    pub(crate) fn with_members(mut self, basis: &Basis, members: usize, terms: Terms) -> Self {
        let more_members = members.saturating_sub(basis.input.members.len());
        let Some(assignor) = basis.scaled_assignor() else { return self };
        if more_members > 0 && !self.rows.is_empty() && self.row(&Change::Members(members)).is_none() {
            let held = Held::default();
            let comparison = Comparison::of(basis, &held, terms);
            self.rows.extend(comparison.and_then(|comparison| comparison.row(Choice { assignor, more_members })));
        }
        self
    }

    /// Marks the rows that the group's client may assign differently. That runs the group's own assignor, so it is left
    /// to a list that is shown.
    pub(super) fn marking_approximate(mut self, basis: &Basis, client: Client) -> Self {
        let model = basis.model(client);
        for row in &mut self.rows {
            if let Some(choice) = basis.choice(&row.change) {
                row.approximate = basis.approximation(choice.assignor, model).is_some();
            }
        }
        self
    }
}

impl Basis {
    /// The list with these figures. The searches for plans and member counts are those of `held`.
    pub(crate) fn options(&self, held: &Held, terms: Terms) -> Options {
        self.rate(held, terms).marking_approximate(self, terms.client)
    }

    /// Forecasts each row of a review: each other assignor, and then the member counts.
    pub(super) fn rate(&self, held: &Held, terms: Terms) -> Options {
        let Some(comparison) = Comparison::of(self, held, terms) else { return Options::default() };
        let choices = self.other_assignors().into_iter().map(Choice::switch_to).chain(held.scale_outs());
        let changes: Vec<PlanOption> = choices.filter_map(|choice| comparison.row(choice)).collect();
        Options {
            rows: std::iter::once(comparison.leave).chain(changes).collect(),
            preferred: held.choices.first().map(|choice| self.change(*choice)),
            within: terms.within,
        }
    }

    /// Replacing a slow member, and stopping it if the others have room.
    pub(crate) fn slow_member_options(&self, slow: &SlowMember) -> Vec<PlanOption> {
        let id = &self.input.members[slow.member].id;
        // Its capacity says nothing about the others, nor about its successor.
        let mut healthy = self.clone();
        healthy.pace.capacity.remove(id);
        let solver = Solver::new(&healthy, None);
        let replace = PlanOption::of(Change::Replace(id.clone()), &solver, &solver.unchanged());
        let question = Question { without: vec![id.clone()], ..Question::of(self.own_assignor().unwrap_or_default()) };
        let has_room = |solved: &Solved<'_>| solver.has_headroom(solved) && solved.drain() != Drain::Never;
        let without = solver.solve(&question).ok().filter(has_room).map(|solved| PlanOption {
            approximate: self.approximation(question.assignor, solver.model()).is_some(),
            ..PlanOption::of(Change::Without(id.clone()), &solver, &solved)
        });
        std::iter::once(replace).chain(without).map(|row| PlanOption { outcome: Outcome::Helps, ..row }).collect()
    }
}

/// Rates changes against leaving a group as it is.
pub(super) struct Comparison<'a> {
    solver: Solver<'a>,
    terms: Terms,
    leave: PlanOption,
}

impl<'a> Comparison<'a> {
    /// `None` if the group has no options.
    pub(super) fn of(basis: &'a Basis, held: &'a Held, terms: Terms) -> Option<Self> {
        let solver = Solver::new(basis, Some(held)).under(terms);
        let now = solver.unchanged();
        if now.drain() == Drain::Done || now.assignment.is_empty() || basis.is_blocked() {
            return None;
        }
        let mut leave = PlanOption::of(Change::Leave, &solver, &now);
        if is_within(leave.drain.drain, terms.within) {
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

    fn outcome(&self, row: &PlanOption, solved: &Solved<'_>) -> Outcome {
        let (leave, within) = (&self.leave, self.terms.within);
        let is_in_time = is_within(row.drain.drain, within);
        // From 32 to 29 minutes is a small gain, but a dearer change must not be advised beside one that is enough.
        let ends_lateness = is_in_time && matches!(leave.drain.drain, Drain::In(time) if time > within);
        let is_gain = ends_lateness
            || is_worthwhile((leave.drain.drain, leave.largest_lag), (row.drain.drain, row.largest_lag))
            || row.cure.gains_in_part(&leave.cure, self.solver.growing_now().len(), within);
        if !is_gain {
            Outcome::NoGain
        } else if row.cure.curable == Drain::Never {
            Outcome::HelpsSome
        } else if !self.solver.has_headroom(solved) {
            Outcome::NoHeadroom
        } else if is_in_time {
            Outcome::InTime
        } else if is_within(row.cure.curable, within) {
            Outcome::RestInTime
        } else {
            Outcome::Helps
        }
    }
}

impl PlanOption {
    fn of(change: Change, solver: &Solver<'_>, result: &Solved<'_>) -> Self {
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

    /// When all has caught up that does.
    fn time(&self) -> Option<Duration> {
        match (self.drain.drain, self.cure.partial.as_ref().map(|partial| partial.time.drain)) {
            (Drain::In(time), _) | (_, Some(Drain::In(time))) => Some(time),
            _ => None,
        }
    }

    /// Whether it is a change for the better.
    pub(crate) fn helps(&self) -> bool {
        self.change != Change::Leave && self.outcome != Outcome::NoGain
    }

    /// Whether it helps, and the group can make it.
    pub(crate) fn is_advisable(&self) -> bool {
        self.helps() && self.obstacle.is_none()
    }

    /// Whether the group can make this change, and no other would cure more.
    pub(super) fn is_cure(&self) -> bool {
        self.outcome <= Outcome::RestInTime && self.is_advisable()
    }

    /// The change, with members counted within their pools: `12 members for rebates`.
    pub(crate) fn label(&self) -> String {
        match (&self.change, PoolGrowth::counted(&self.pools, PoolGrowth::target)) {
            (Change::Members(_), Some(pools)) => pools,
            (Change::Assignor(assignor, _), Some(pools)) => format!("{assignor} assignor and {pools}"),
            (change, _) => change.to_string(),
        }
    }

    /// The members of each pool, if the label only counts the pools.
    pub(crate) fn unnamed_pools(&self) -> &[PoolGrowth] {
        if PoolGrowth::are_few(&self.pools) { &[] } else { &self.pools }
    }

    /// What it cures and what remains, such as `drains in 2m10s`.
    pub(crate) fn effect(&self) -> String {
        let effect = match (self.drain.drain, &self.change, &self.cure.partial) {
            (.., Some(partial)) => partial.to_string(),
            (Drain::In(_), ..) => format!("drains in {}", self.drain),
            (Drain::Never, Change::Without(_) | Change::Replace(_), _) => "not enough alone".to_owned(),
            (Drain::Never, ..) => "never drains".to_owned(),
            (_, Change::Without(_), _) => "only if the others have capacity to spare".to_owned(),
            (_, Change::Replace(_), _) => "drain time unknown".to_owned(),
            _ => format!("largest member lag {}", count(self.largest_lag)),
        };
        let headroom = if self.outcome == Outcome::NoHeadroom { ", without headroom" } else { "" };
        format!("{effect}{headroom}{}", if self.approximate { ", approximate" } else { "" })
    }
}

impl Outcome {
    /// The name in JSON. Its `partial` tells the kinds of help apart.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::InTime => "in_time",
            Self::RestInTime | Self::Helps | Self::HelpsSome => "helps",
            Self::NoHeadroom => "no_headroom",
            Self::NoGain => "no_gain",
        }
    }
}
