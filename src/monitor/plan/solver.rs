//! [`Solver`]: runs an assignor on a group as a [`Question`] wants it, and says when the lag would be gone.

use std::borrow::Cow;
use std::time::Duration;

use super::{Basis, Held, Question, QuestionError};
use crate::assign::by_rate::{self, Demand, Outcome, Rates};
use crate::assign::lag_balanced::{self, FrontierPoint};
use crate::assign::metrics::Metrics;
use crate::assign::moves::Moves;
use crate::assign::{Assignment, Assignor, GroupInput, Protocol, what_if};
use crate::health::{Drain, Forecast, Pace};

#[derive(Clone)]
pub(super) struct Solver<'a> {
    pub basis: &'a Basis,
    /// The basis's pace, weighted by `costs` if there are any.
    pub pace: Cow<'a, Pace>,
    pub costs: Option<Vec<f64>>,
    /// The time in which the lag should be gone.
    pub within: Duration,
    /// Its plans are the answers to their questions.
    held: Option<&'a Held>,
}

/// What an assignor made of a group.
pub(super) struct Solved<'a> {
    pub asked: Cow<'a, GroupInput>,
    pub assignment: Assignment,
    pub frontier: Vec<FrontierPoint>,
    pub moves: Moves,
    pub forecast: Forecast,
    /// It is lag-balanced, and was made from rates.
    pub is_by_rate: bool,
}

impl Solved<'_> {
    pub(super) fn drain(&self) -> Drain {
        self.forecast.group.drain
    }
}

impl Basis {
    /// Whether there is a backlog, and the rates that say how it would drain.
    pub(crate) fn is_planned_by_rate(&self) -> bool {
        self.pace.none.is_none() && self.pace.typical() > Some(0.0) && self.has_backlog() && self.knows_input()
    }

    pub(crate) fn has_backlog(&self) -> bool {
        self.pace.backlog.iter().flatten().any(|backlog| *backlog > 0)
    }

    /// Whether the write rate of every partition that a member could get is known.
    pub(super) fn knows_input(&self) -> bool {
        let is_read = |topic: u32| self.input.members.iter().any(|member| member.topics.contains(&topic));
        (0..).zip(&self.pace.written).all(|(topic, rates)| rates.iter().all(Option::is_some) || !is_read(topic))
    }

    /// Whether members own only partitions of topics that they subscribe to.
    fn is_subscribed(&self) -> bool {
        self.input.members.iter().all(|member| member.owned.iter().all(|tp| member.topics.contains(&tp.topic)))
    }

    /// The group with the changes that the question asks for.
    fn asked(&self, question: &Question, within: Duration) -> Result<Cow<'_, GroupInput>, QuestionError> {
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
            _ => Cow::Owned(self.with_more_members(&asked, by, within)),
        })
    }
}

impl<'a> Solver<'a> {
    pub(super) fn new(basis: &'a Basis, held: Option<&'a Held>) -> Self {
        let is_by_rate = basis.is_planned_by_rate();
        let costs = is_by_rate.then(|| basis.topic_costs()).flatten();
        let pace = costs.as_ref().map_or(Cow::Borrowed(&basis.pace), |costs| Cow::Owned(basis.weighted_pace(costs)));
        let within = held.and_then(|held| held.within).unwrap_or(crate::monitor::DRAIN_WITHIN);
        Self { basis, pace, costs, within, held: held.filter(|_| is_by_rate) }
    }

    pub(super) fn draining_within(self, within: Duration) -> Self {
        Self { within, ..self }
    }

    /// The group as it is.
    pub(super) fn unchanged(&self) -> Solved<'a> {
        self.judge(Cow::Borrowed(&self.basis.input), self.basis.current())
    }

    pub(super) fn solve(&self, question: &Question) -> Result<Solved<'a>, QuestionError> {
        let asked = self.basis.asked(question, self.within)?;
        if question.assignor != Assignor::LagBalanced {
            let held = self.held.and_then(|held| held.built_in_assignment(question));
            let assignment = held.map_or_else(|| assign(&asked, question.assignor), Ok)?;
            return Ok(self.judge(asked, assignment));
        }
        if !self.basis.is_planned_by_rate() {
            return Ok(self.by_lag(asked, question.max_moves));
        }
        let mut solved = match self.held.and_then(|held| held.assignment(question)) {
            Some(held) => self.judge(asked, held),
            None => self.by_rate(asked, question.max_moves),
        };
        solved.is_by_rate = true;
        solved.frontier = frontier(&solved);
        Ok(solved)
    }

    fn judge(&self, asked: Cow<'a, GroupInput>, assignment: Assignment) -> Solved<'a> {
        let moves = Moves::between(&asked, &assignment);
        let (frontier, forecast) = Default::default();
        let solved = Solved { asked, assignment, frontier, moves, forecast, is_by_rate: false };
        Solved {
            forecast: self.pace_for(&solved).forecast(&solved.asked, &solved.assignment, solved.moves.count()),
            ..solved
        }
    }

    /// Each member's own figures say best how it does with the partitions that it has.
    pub(super) fn pace_for(&self, solved: &Solved<'_>) -> &Pace {
        let is_unchanged = matches!(solved.asked, Cow::Borrowed(_)) && solved.moves == Moves::default();
        if is_unchanged { &self.basis.pace } else { &self.pace }
    }

    fn by_lag(&self, asked: Cow<'a, GroupInput>, max_moves: Option<u32>) -> Solved<'a> {
        // Lag in flight is no reason to move anything.
        let is_in_flight = self.basis.knows_input() && !self.basis.has_backlog();
        let mut weighed = Cow::Borrowed(&*asked);
        if is_in_flight {
            let current = self.judge(asked.clone(), Assignment::current(&asked));
            let (frontier, is_whole) =
                (frontier(&current), current.assignment.len() == self.basis.readable_partitions());
            // Most groups of a cluster are like this, and need no search.
            if matches!(asked, Cow::Borrowed(_)) && is_whole && frontier[0].even && self.basis.is_subscribed() {
                return Solved { frontier, ..current };
            }
            weighed.to_mut().topics.iter_mut().for_each(|topic| topic.lags.clear());
        }
        let plan = lag_balanced::plan(&weighed, max_moves);
        let mut solved = self.judge(asked, plan.assignment);
        let forced = solved.moves.forced.len() as u32;
        let points = plan.frontier.into_iter().map(|point| FrontierPoint { moves: point.moves + forced, ..point });
        solved.frontier = if is_in_flight { frontier(&solved) } else { points.collect() };
        solved
    }

    fn by_rate(&self, asked: Cow<'a, GroupInput>, max_moves: Option<u32>) -> Solved<'a> {
        let pause = self.pace.rebalance.unwrap_or_default().as_secs_f64();
        let demand = |tp| {
            let input = self.pace.written(tp).unwrap_or(0.0).max(0.0);
            Demand { input, backlog: self.pace.backlog(tp) as f64 + input * pause }
        };
        let known = |capacity: Option<f64>| capacity.unwrap_or(0.0).max(0.0);
        let plan = |capacities: &[f64]| {
            by_rate::plan(
                &asked,
                &Rates {
                    demand: &demand,
                    capacities,
                    spreads_topics: self.costs.is_none(),
                    drain_within: self.within.as_secs_f64() - pause,
                },
                max_moves,
            )
        };
        let likely: Vec<f64> = self.pace.capacities(&asked).map(known).collect();
        let cautious: Vec<f64> = self.pace.cautious_capacities(&asked).map(known).collect();
        let safe = (cautious != likely).then(|| plan(&cautious)).filter(|(_, outcome)| *outcome == Outcome::Drains);
        let (assignment, outcome) = safe.unwrap_or_else(|| plan(&likely));
        let planned = self.judge(asked.clone(), assignment);
        if outcome == Outcome::Grows || !planned.moves.forced.is_empty() || !planned.moves.taken.is_empty() {
            return planned;
        }
        // Staying as it is needs no pause.
        let current = Assignment::current(&asked);
        let unchanged = Some(current).filter(|current| current.len() == planned.assignment.len());
        let unchanged = unchanged.map(|current| self.judge(asked, current));
        let is_no_slower =
            |now: &Solved<'_>| matches!((now.drain(), planned.drain()), (Drain::In(a), Drain::In(b)) if a <= b);
        unchanged.filter(is_no_slower).unwrap_or(planned)
    }

    /// Whether every member has capacity to spare, also one that gets no backlog. Unknown capacities do not object.
    pub(super) fn has_headroom(&self, solved: &Solved<'_>) -> bool {
        let pace = self.pace_for(solved);
        solved.assignment.members.iter().zip(pace.capacities(&solved.asked)).all(|(assigned, capacity)| {
            let input: f64 = assigned.iter().filter_map(|tp| pace.written(*tp)).sum();
            capacity.is_none_or(|capacity| input <= by_rate::USABLE * capacity + 1e-9)
        })
    }
}

/// The frontier of a plan that does not balance lag: where the group is without moves, and the plan.
fn frontier(solved: &Solved<'_>) -> Vec<FrontierPoint> {
    let point = |assignment: &Assignment, moves: usize| {
        let Metrics { largest_lag, loads, .. } = Metrics::of(&solved.asked, assignment);
        let counts = || loads.iter().map(|load| load.partitions);
        FrontierPoint {
            moves: moves as u32,
            largest_lag,
            even: counts().max() <= counts().min().map(|least| least + 1),
        }
    };
    let Moves { voluntary, forced, taken, .. } = &solved.moves;
    let may_stay = !voluntary.is_empty() && forced.is_empty() && taken.is_empty();
    let now = may_stay.then(|| point(&Assignment::current(&solved.asked), 0));
    now.into_iter().chain([point(&solved.assignment, solved.moves.count())]).collect()
}

/// A coordinator leaves topics that do not exist out of subscriptions, so its assignors never see them.
fn assign(asked: &GroupInput, assignor: Assignor) -> Result<Assignment, QuestionError> {
    let by_client = assignor.protocols().contains(&Protocol::Classic);
    let missing = |topic: &u32| asked.topics.get(*topic as usize).is_none_or(|topic| topic.partitions.is_none());
    if by_client || !asked.members.iter().flat_map(|member| &member.topics).any(missing) {
        return Ok(assignor.assign(asked)?);
    }
    let mut existing = asked.clone();
    for member in &mut existing.members {
        member.topics.retain(|topic| !missing(topic));
    }
    Ok(assignor.assign(&existing)?)
}
