//! The costly part of the [list of options](super::options): the plan, the member counts, and what each assignor would
//! assign. A review finds them once, and they are held while the members own the same partitions.

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::change::Choice;
use super::options::{Comparison, Ratings};
use super::solver::{Solved, Solver};
use super::{Basis, Question};
use crate::assign::client::Client;
use crate::assign::{Assignment, Assignor, TopicPartition};
use crate::monitor::advice::Needed;

/// Two changes at once are offered only if they save this many members.
const MEMBERS_SAVED_BY_SWITCH: usize = 2;

/// What a review found. Saved plans have it, too.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Held {
    /// The lag-balanced plans, with the number of members that each adds.
    plans: Vec<(usize, Vec<Vec<TopicPartition>>)>,
    /// What the built-in assignors would assign. That does not depend on lags, so no poll need run them again.
    #[serde(skip)]
    built_in: Vec<(Choice, Assignment)>,
    /// The recommended change drains the lag in time.
    #[serde(default)]
    pub(super) is_in_time: bool,
    /// What would help, the recommendation first.
    pub(super) choices: Vec<Choice>,
    /// The rows that add members, whether or not they help. Plans of 0.6.0 and earlier have only those in `choices`.
    #[serde(default)]
    scale_outs: Vec<Choice>,
    /// How many members the group's own assignor needs.
    pub needed: Option<Needed>,
    /// Its `--drain-within`, for what-if questions. Saved plans do not have it.
    #[serde(skip)]
    pub(super) within: Option<Duration>,
}

/// What a review needs besides the group.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Terms {
    pub client: Client,
    /// The time in which the lag should be gone.
    pub within: Duration,
}

impl Held {
    /// The lag-balanced plan that answers a question, if this has one.
    pub(super) fn assignment(&self, question: &Question) -> Option<Assignment> {
        let is_answer = |more_members| Choice { assignor: Assignor::LagBalanced, more_members }.question() == *question;
        self.plans.iter().find(|(more, _)| is_answer(*more)).map(|(_, members)| Assignment { members: members.clone() })
    }

    pub(super) fn built_in_assignment(&self, question: &Question) -> Option<Assignment> {
        self.built_in
            .iter()
            .find(|(choice, _)| choice.question() == *question)
            .map(|(_, assignment)| assignment.clone())
    }

    /// The changes that add members, the cheapest first.
    pub(super) fn scale_outs(&self) -> Vec<Choice> {
        let mut all = if self.scale_outs.is_empty() { self.choices.clone() } else { self.scale_outs.clone() };
        all.retain(|choice| choice.more_members > 0);
        all.sort_by_key(|choice| choice.cost());
        all
    }

    /// Whether each plan gives existing partitions to the members that it is for. A file may say anything.
    pub(crate) fn fits(&self, basis: &Basis) -> bool {
        let partitions: usize = basis.input.topics.iter().map(|topic| topic.count() as usize).sum();
        self.choices.iter().chain(&self.scale_outs).all(|choice| choice.more_members <= partitions)
            && self.plans.iter().all(|(more, members)| {
                members.len().checked_sub(*more) == Some(basis.input.members.len())
                    && members.iter().flatten().all(|tp| basis.input.exists(*tp))
            })
    }

    /// The same review with another recommendation, which drains in time.
    pub(super) fn recommending(&self, cure: Choice) -> Self {
        let others = self.choices.iter().copied().filter(|choice| *choice != cure);
        Self { choices: std::iter::once(cure).chain(others).collect(), is_in_time: true, ..self.clone() }
    }

    /// Runs the assignor of a row, and keeps its result.
    fn add(&mut self, solver: &Solver<'_>, choice: Choice) {
        let Ok(Solved { assignment, .. }) = solver.solve(&choice.question()) else { return };
        if choice.more_members > 0 {
            self.scale_outs.push(choice);
            // Which pool gets a new member follows the newest figures, and the assignment must agree with that.
            if solver.basis.input.has_several_pools() {
                return;
            }
        }
        if choice.assignor == Assignor::LagBalanced {
            self.plans.push((choice.more_members, assignment.members));
        } else {
            self.built_in.push((choice, assignment));
        }
    }
}

impl Basis {
    /// Finds the rows of the list, and chooses the recommendation.
    pub(crate) fn review(&self, terms: Terms) -> Held {
        let mut held = Held { within: Some(terms.within), ..Held::default() };
        if Comparison::of(self, &held, terms).is_none() {
            return held;
        }
        let solver = Solver::new(self, None).draining_within(terms.within);
        for assignor in self.other_assignors() {
            held.add(&solver, Choice::switch_to(assignor));
        }
        let needs_members = self.cheapest_cure(&held, terms).is_none();
        if let Some((needed, members)) = solver.needed(self.own_assignor().unwrap_or_default()) {
            held.needed = Some(needed);
            // If no count works, the row has the highest one, and so shows that.
            if let Some(choice) = solver.scale_out(self.own_assignor().unwrap_or_default(), members) {
                held.add(&solver, choice);
            }
            if let Some(choice) = needs_members.then(|| switch_with_members(&solver, needed, terms)).flatten() {
                held.add(&solver, choice);
            }
        }
        let mut helpful: Vec<_> = Comparison::of(self, &held, terms).iter().flat_map(Comparison::rows).collect();
        helpful.retain(|(_, row)| row.is_advisable());
        helpful.sort_by_key(|(_, row)| row.outcome);
        held.is_in_time = helpful.first().is_some_and(|(_, row)| row.is_cure());
        held.choices = helpful.into_iter().map(|(choice, _)| choice).collect();
        held
    }

    /// The first change of a review's list that drains in time with these figures.
    pub(super) fn cheapest_cure(&self, held: &Held, terms: Terms) -> Option<Choice> {
        Comparison::of(self, held, terms)?.rows().find(|(_, row)| row.is_cure()).map(|(choice, _)| choice)
    }
}

/// A review, rated with the newest figures. The ratings decide whether it still holds, and then become the list, so that a
/// poll forecasts each row once.
#[derive(Debug)]
pub(super) struct RatedReview {
    pub held: Arc<Held>,
    pub ratings: Option<Ratings>,
}

impl RatedReview {
    /// Whether what the review recommended still does what it was chosen for. It may use up its headroom: that is there
    /// for the noise in the rates.
    pub(super) fn is_borne_out(&self, within: Duration) -> bool {
        let mut rows = self.ratings.iter().flat_map(|ratings| &ratings.changes);
        let Some(recommended) = self.held.choices.first() else { return !rows.any(|(_, row)| row.is_advisable()) };
        rows.any(|(choice, row)| {
            choice == recommended && row.helps() && (!self.held.is_in_time || row.drains_within(within))
        })
    }
}

/// Another assignor with more members, if the group's own needs many more. Range keeps neighbours together, so it may
/// take a member for each of 200 partitions to separate two busy ones.
fn switch_with_members(solver: &Solver<'_>, own: Needed, terms: Terms) -> Option<Choice> {
    let basis = solver.basis;
    let own_assignor = basis.own_assignor()?;
    let mut most = own.in_time.map_or(usize::MAX, |members| members.saturating_sub(MEMBERS_SAVED_BY_SWITCH));
    let mut best = None;
    for assignor in basis.other_assignors() {
        if assignor == own_assignor || basis.obstacle(assignor, terms.client).is_some() {
            continue;
        }
        let Some(members) = solver.fewest_in_time(assignor, most) else { continue };
        // If as many would do under the group's own assignor but for the headroom, only noise favours the switch.
        if solver.drain_with(own_assignor, members).is_none_or(|(time, _)| time > terms.within) {
            best = solver.scale_out(assignor, Some(members));
            most = members - 1;
        }
    }
    best
}
