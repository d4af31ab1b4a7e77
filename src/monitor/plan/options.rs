//! The one list of what a group that is behind can do, the cheapest change first. Every row gets the same forecast and
//! needs the same headroom. Advice, screens and reports read this list, and search for nothing themselves.

use std::time::Duration;

use super::change::{Change, Choice, Obstacle};
use super::solver::{Solved, Solver};
use super::{Basis, Held, PoolGrowth, Question, Terms};
use crate::assign::metrics::Metrics;
use crate::health::{Drain, MemberForecast};
use crate::model::figures::{count, plural};
use crate::monitor::advice::SlowMember;

/// A change must cut the drain time, or else the largest member lag, to this share. Less is within the forecast's error.
pub(super) const WORTHWHILE: f64 = 0.85;

/// How well a change does, the best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    /// The lag is gone within `--drain-within`.
    InTime,
    /// The lag is gone markedly sooner than now. Without rates, it is markedly more even.
    Helps,
    /// It would help, but a small error in the rates would overload a member.
    NoHeadroom,
    NoGain,
}

/// A row of the list: a change with its predicted effect.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PlanOption {
    pub change: Change,
    pub drain: MemberForecast,
    pub largest_lag: u128,
    pub moves: usize,
    /// The client may assign differently than lagtop predicts.
    pub approximate: bool,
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
}

/// The rows of a review under the figures of one poll.
#[derive(Debug)]
pub(super) struct Ratings {
    leave: PlanOption,
    pub changes: Vec<(Choice, PlanOption)>,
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

impl Options {
    pub(crate) fn rows(&self) -> &[PlanOption] {
        &self.rows
    }

    /// The changes that the group can make and that would help, the best first. Of two that do as well, the cheaper
    /// one is better.
    pub(crate) fn helpful(&self) -> impl Iterator<Item = &PlanOption> {
        let mut helpful: Vec<_> = self.rows.iter().filter(|row| row.is_advisable()).collect();
        helpful.sort_by_key(|row| (Some(&row.change) != self.preferred.as_ref(), row.outcome));
        helpful.into_iter()
    }

    /// The first usable row that drains in time, or else the first that helps. `None` if nothing helps.
    pub(crate) fn recommended(&self) -> Option<&PlanOption> {
        let leave = self.rows.first()?;
        let is_left_alone = match &self.preferred {
            Some(Change::Leave) => true,
            Some(change) if change.is_of_one_member() => false,
            _ => leave.outcome == Outcome::InTime,
        };
        if is_left_alone { Some(leave) } else { self.helpful().next() }
    }

    /// The list for a group whose backlog is seen to drain. Headroom is for forecasts, so leaving it needs none.
    pub(crate) fn while_draining(self) -> Self {
        Self { preferred: Some(Change::Leave), ..self }
    }

    /// The assignor under which the present members would do best, whether or not they can use it.
    pub(crate) fn better_assignment(&self) -> Option<&PlanOption> {
        let switches = self.rows.iter().filter(|row| matches!(row.change, Change::Assignor(_, 0)));
        switches.filter(|row| row.helps()).min_by_key(|row| row.outcome)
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
}

impl Basis {
    /// The list with the newest figures. The searches for plans and member counts are those of `held`.
    pub(crate) fn options(&self, held: &Held, terms: Terms) -> Options {
        self.list(held, self.rate(held, terms).as_ref())
    }

    /// Forecasts each row of a review. `None` if the group has no options.
    pub(super) fn rate(&self, held: &Held, terms: Terms) -> Option<Ratings> {
        let comparison = Comparison::of(self, held, terms)?;
        let changes = comparison.rows().collect();
        Some(Ratings { leave: comparison.leave, changes })
    }

    pub(super) fn list(&self, held: &Held, ratings: Option<&Ratings>) -> Options {
        let Some(Ratings { leave, changes }) = ratings else { return Options::default() };
        let changes = changes.iter().map(|(choice, row)| {
            // This runs the group's own assignor, so it is left to the rows that are shown.
            PlanOption { approximate: self.approximation(choice.assignor).is_some(), ..row.clone() }
        });
        Options {
            rows: std::iter::once(leave.clone()).chain(changes).collect(),
            preferred: held.choices.first().map(|choice| self.change(*choice)),
        }
    }

    /// Replacing a slow member, and stopping it if the others have room.
    pub(crate) fn slow_member_options(&self, slow: &SlowMember) -> Vec<PlanOption> {
        let id = &self.input.members[slow.member].id;
        // Its capacity says nothing about the others, nor about its successor.
        let mut healthy = self.clone();
        healthy.pace.capacity.remove(id);
        let solver = Solver::new(&healthy, None);
        let replace = PlanOption::of(Change::Replace(id.clone()), &solver.unchanged());
        let question = Question { without: vec![id.clone()], ..Question::of(self.own_assignor().unwrap_or_default()) };
        let without = solver.solve(&question).ok().filter(|solved| solver.has_headroom(solved));
        let without = without.map(|solved| PlanOption {
            approximate: self.approximation(question.assignor).is_some(),
            ..PlanOption::of(Change::Without(id.clone()), &solved)
        });
        std::iter::once(replace).chain(without).map(|row| PlanOption { outcome: Outcome::Helps, ..row }).collect()
    }
}

/// Rates changes against leaving a group as it is.
pub(super) struct Comparison<'a> {
    solver: Solver<'a>,
    held: &'a Held,
    terms: Terms,
    leave: PlanOption,
}

impl<'a> Comparison<'a> {
    /// `None` if the group has no options.
    pub(super) fn of(basis: &'a Basis, held: &'a Held, terms: Terms) -> Option<Self> {
        let solver = Solver::new(basis, Some(held)).draining_within(terms.within);
        let now = solver.unchanged();
        if now.drain() == Drain::Done || now.assignment.is_empty() || basis.is_blocked() {
            return None;
        }
        let mut leave = PlanOption::of(Change::Leave, &now);
        if leave.drains_within(terms.within) {
            leave.outcome = if solver.has_headroom(&now) { Outcome::InTime } else { Outcome::NoHeadroom };
        }
        Some(Self { solver, held, terms, leave })
    }

    /// Each other assignor, and then the member counts.
    pub(super) fn rows(&self) -> impl Iterator<Item = (Choice, PlanOption)> {
        let switches = self.solver.basis.other_assignors().into_iter().map(Choice::switch_to);
        switches.chain(self.held.scale_outs()).filter_map(|choice| Some((choice, self.row(choice)?)))
    }

    fn row(&self, choice: Choice) -> Option<PlanOption> {
        let basis = self.solver.basis;
        let solved = self.solver.solve(&choice.question()).ok()?;
        let row = PlanOption::of(basis.change(choice), &solved);
        Some(PlanOption {
            outcome: self.outcome(&row, &solved),
            obstacle: row.change.reassignment().and_then(|switch| basis.obstacle(switch.assignor, self.terms.client)),
            more_members: choice.more_members,
            pools: basis.grow_pools(choice.more_members, self.terms.within),
            ..row
        })
    }

    fn outcome(&self, row: &PlanOption, solved: &Solved<'_>) -> Outcome {
        let (leave, within) = (&self.leave, self.terms.within);
        let is_in_time = row.drains_within(within);
        // From 32 to 29 minutes is a small gain, but a dearer change must not be advised beside one that is enough.
        let ends_lateness = is_in_time && matches!(leave.drain.drain, Drain::In(time) if time > within);
        if !ends_lateness && !is_worthwhile((leave.drain.drain, leave.largest_lag), (row.drain.drain, row.largest_lag))
        {
            return Outcome::NoGain;
        }
        match (self.solver.has_headroom(solved), is_in_time) {
            (true, true) => Outcome::InTime,
            (true, false) => Outcome::Helps,
            (false, _) => Outcome::NoHeadroom,
        }
    }
}

impl PlanOption {
    fn of(change: Change, solved: &Solved<'_>) -> Self {
        Self {
            change,
            drain: solved.forecast.group,
            largest_lag: Metrics::of(&solved.asked, &solved.assignment).largest_lag,
            moves: solved.moves.count(),
            approximate: false,
            outcome: Outcome::NoGain,
            obstacle: None,
            more_members: 0,
            pools: Vec::new(),
        }
    }

    pub(super) fn drains_within(&self, within: Duration) -> bool {
        matches!(self.drain.drain, Drain::In(time) if time <= within)
    }

    /// Whether it is a change for the better.
    pub(crate) fn helps(&self) -> bool {
        self.change != Change::Leave && self.outcome != Outcome::NoGain
    }

    /// Whether it helps, and the group can make it.
    pub(crate) fn is_advisable(&self) -> bool {
        self.helps() && self.obstacle.is_none()
    }

    /// Whether the group can make this change, and needs no other.
    pub(super) fn is_cure(&self) -> bool {
        self.outcome == Outcome::InTime && self.obstacle.is_none()
    }

    /// The change, with members counted within their pools: `12 members for rebates`.
    pub(crate) fn label(&self) -> String {
        let pools = self.pools.iter().map(|pool| format!("{} for {}", plural(pool.target(), "member"), pool.label()));
        match (&self.change, pools.reduce(|all, next| format!("{all}, {next}"))) {
            (Change::Members(_), Some(pools)) => pools,
            (Change::Assignor(assignor, _), Some(pools)) => format!("{assignor} assignor and {pools}"),
            (change, _) => change.to_string(),
        }
    }

    /// Its effect, such as `drains in 2m10s`.
    pub(crate) fn effect(&self) -> String {
        let effect = match (self.drain.drain, &self.change) {
            (Drain::In(_), _) if self.outcome == Outcome::NoHeadroom => {
                format!("drains in {}, without headroom", self.drain)
            }
            (Drain::In(_), _) => format!("drains in {}", self.drain),
            (Drain::Never, Change::Without(_) | Change::Replace(_)) => "not enough alone".to_owned(),
            (Drain::Never, _) => "never drains".to_owned(),
            (_, Change::Without(_)) => "only if the others have capacity to spare".to_owned(),
            (_, Change::Replace(_)) => "drain time unknown".to_owned(),
            _ => format!("largest member lag {}", count(self.largest_lag)),
        };
        if self.approximate { format!("{effect}, approximate") } else { effect }
    }
}

impl Outcome {
    /// The name in JSON.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::InTime => "in_time",
            Self::Helps => "helps",
            Self::NoHeadroom => "no_headroom",
            Self::NoGain => "no_gain",
        }
    }
}
