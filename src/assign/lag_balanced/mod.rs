//! `lag-balanced`: lagtop's own assignor, which balances all topics of the group at once. Kafka has no such assignor.
//! It extends `lag-based`, which looks at one topic at a time and ignores the cost of a change.
//!
//! 1. Partition counts are as even as subscriptions allow: Σ count² is minimal.
//! 2. There are several starting points: the current assignment made even, all partitions assigned by lag in rounds,
//!    and the result of `lag-based` if its counts are even. Moves and swaps between the most and the least loaded
//!    members improve them.
//! 3. T is the lowest value found for the largest member lag. A plan must be within 1 % of T, within twice the lower
//!    bound, and no worse than `lag-based`. Among those, the one with the fewest moves wins.
//!
//! This is a heuristic. In 300,000 groups of up to 4 members and 9 partitions, the largest member lag was 0.04 % above the
//! optimum on average, and 14 % at worst. With unequal subscriptions, it was twice the optimum at worst.
//!
//! The same group gives the same plan in any order of members and topics, since member id, topic name and partition break
//! ties.

mod even;
pub(super) mod problem;
mod state;
#[cfg(test)]
mod tests;

use serde::Serialize;

use super::assignment::Assignment;
use super::input::GroupInput;
use super::lag_based;
use problem::{NOBODY, Problem};
use state::{Point, State, Trail};

/// The plan, and what plans with fewer moves would achieve.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LagBalanced {
    pub assignment: Assignment,
    /// The moves that every plan makes, because the owner left or does not subscribe.
    pub forced: u32,
    /// The lowest value found for the largest member lag after 0, 1, 2, … voluntary moves. The list ascends
    /// and contains only numbers of moves that gain something. The first entry has only forced moves and
    /// newly assigned partitions.
    pub frontier: Vec<FrontierPoint>,
}

/// What a number of moves achieves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct FrontierPoint {
    /// The number of voluntary moves, without the forced ones.
    pub moves: u32,
    /// The largest lag of any member after these moves.
    pub largest_lag: u128,
    /// Whether partition counts are then as even as possible.
    pub even: bool,
}

/// The plan without a limit on moves.
pub fn assign(group: &GroupInput) -> Assignment {
    plan(group, None).assignment
}

/// The plan with at most `max_moves` moves. Forced moves count first, and the plan makes them even if there are more.
/// If too few moves are left, partition counts stay less even than possible.
pub fn plan(group: &GroupInput, max_moves: Option<u32>) -> LagBalanced {
    let problem = Problem::of(group);
    if problem.members == 0 || problem.lags.is_empty() {
        return LagBalanced { assignment: Assignment::empty(group.members.len()), ..LagBalanced::default() };
    }
    let mut search = Search::of(&problem);
    search.run(group);
    let chosen = search.choose(max_moves.map(|max| max.saturating_sub(problem.forced)));
    LagBalanced {
        assignment: problem.assignment(&search.owners(chosen)),
        forced: problem.forced,
        frontier: search.frontier(),
    }
}

/// One state of one trail, by their indexes.
type Place = (usize, usize);

/// Everything that the search has tried.
struct Search<'a> {
    problem: &'a Problem,
    trails: Vec<Trail>,
    /// The minimal Σ count².
    squares: u64,
    /// The highest value that a plan may have for the largest member lag.
    limit: u128,
}

impl<'a> Search<'a> {
    fn of(problem: &'a Problem) -> Self {
        Self { problem, trails: Vec::new(), squares: u64::MAX, limit: u128::MAX }
    }

    fn run(&mut self, group: &GroupInput) {
        let start = State::keeping_homes(self.problem);
        let mut even = start.clone();
        even.make_even();
        self.squares = even.squares();
        let was_even = start.squares() == self.squares;

        let mut ends = Vec::new();
        let mut lag_based = State::from_assignment(self.problem, group, &lag_based::assign(group));
        if lag_based.squares() == self.squares {
            self.limit = lag_based.largest();
            lag_based.relabel();
            ends.push(self.follow(lag_based, u128::MAX));
        }
        if self.problem.homes.iter().any(|&home| home != NOBODY) {
            let mut dealt = State::dealt(self.problem);
            dealt.make_even();
            dealt.relabel();
            ends.push(self.follow(dealt, u128::MAX));
        }
        // A search from the current assignment needs the fewest moves, so give it time to catch up with the others.
        let others = ends.iter().map(State::largest).min().unwrap_or(u128::MAX);
        let enough = self.limit.min(others.saturating_add(others / 100));
        ends.push(self.follow(start, enough));
        if !was_even {
            ends.push(self.follow(even, enough));
        }

        let best = self.places().filter(|&place| self.is_even(place)).map(|place| self.point(place).largest).min();
        let best = best.unwrap_or(u128::MAX);
        self.limit = self.limit.min(best.saturating_add(best / 100));
        if self.problem.equal {
            // Assigning in rounds stays within twice the bound, and the tolerance of 1 % must not exceed that.
            self.limit = self.limit.min(self.problem.lower_bound().saturating_mul(2).max(best));
        }
        for mut end in ends {
            if end.squares() == self.squares && end.largest() <= self.limit {
                end.take_back(self.limit);
                self.trails.push(end.trail());
            }
        }
    }

    /// Improves a state and keeps every step. Returns the final state.
    fn follow(&mut self, mut state: State<'a>, enough: u128) -> State<'a> {
        let mut trail = state.trail();
        state.improve(&mut trail, enough);
        self.trails.push(trail);
        state
    }

    fn places(&self) -> impl Iterator<Item = Place> + '_ {
        let trails = self.trails.iter().enumerate();
        trails.flat_map(|(trail, steps)| (0..steps.points.len()).map(move |step| (trail, step)))
    }

    fn point(&self, (trail, step): Place) -> Point {
        self.trails[trail].points[step]
    }

    fn is_even(&self, place: Place) -> bool {
        self.point(place).squares == self.squares
    }

    /// The state with the fewest moves among the even ones within the limit. If that exceeds the budget, the one with
    /// the fewest moves among those that the budget allows and that are within 1 % of their best.
    fn choose(&self, budget: Option<u32>) -> Place {
        let good = self.places().filter(|&place| self.is_even(place) && self.point(place).largest <= self.limit);
        let best = good.min_by_key(|&place| (self.point(place).moved, self.point(place).largest));
        let Some(budget) = budget.filter(|&budget| best.is_none_or(|place| self.point(place).moved > budget)) else {
            return best.unwrap_or_default();
        };
        let allowed = || self.places().filter(|&place| self.point(place).moved <= budget);
        let least = allowed().map(|place| self.point(place).largest).min().unwrap_or(0);
        let limit = least.saturating_add(least / 100);
        let near = allowed().filter(|&place| self.point(place).largest <= limit);
        let key = |point: Point| (point.moved, point.squares, point.largest);
        near.min_by_key(|&place| key(self.point(place))).unwrap_or_default()
    }

    /// The owners in a state, found by repeating the steps of its trail.
    fn owners(&self, (trail, step): Place) -> Vec<u32> {
        let trail = &self.trails[trail];
        let mut owners = trail.start.clone();
        for &(number, to) in &trail.log[..trail.points[step].steps] {
            owners[number as usize] = to;
        }
        owners
    }

    fn frontier(&self) -> Vec<FrontierPoint> {
        let mut points: Vec<Point> = self.places().map(|place| self.point(place)).collect();
        points.sort_by_key(|point| (point.moved, point.largest, point.squares));
        let mut frontier: Vec<FrontierPoint> = Vec::new();
        for point in points {
            if frontier.last().is_none_or(|last| point.largest < last.largest_lag) {
                let even = point.squares == self.squares;
                frontier.push(FrontierPoint { moves: point.moved, largest_lag: point.largest, even });
            }
        }
        frontier
    }
}
