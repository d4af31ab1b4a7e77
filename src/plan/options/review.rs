//! The costly part of the [list of options](super): the plan, the member counts, and what each assignor would
//! assign. A review finds them once, and they are held while the members own the same partitions.

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::change::{Change, Choice};
use super::cure::is_within;
use super::needed::{Needed, Sizing, added_members};
use super::{Comparison, Outcome};
use crate::assign::client::Client;
use crate::assign::{Assignment, Assignor, TopicPartition};
use crate::plan::basis::partition_limits::PartitionLimit;
use crate::plan::forecast::solver::{Solved, Solver};
use crate::plan::{Basis, Options, PlanOption, PoolGrowth, Question};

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
    /// The recommended change cures in time all that can be cured.
    #[serde(default)]
    pub(in crate::plan) is_in_time: bool,
    /// What would help, the recommendation first.
    pub(in crate::plan) choices: Vec<Choice>,
    /// The rows that add members, whether or not they help. Plans of 0.6.0 and earlier have only those in `choices`.
    #[serde(default)]
    scale_outs: Vec<Choice>,
    /// Where the members of those rows go, if the group has several pools.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pools: Vec<(Choice, Vec<PoolGrowth>)>,
    /// How many members the group's own assignor needs.
    pub needed: Option<Needed>,
    /// The partitions that no member reads faster than they were read, sorted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub limits: Vec<PartitionLimit>,
    /// The change that would drain the lag in time if those limits are only presumed, and are really the members'.
    #[serde(skip)]
    cure_without_limits: Option<Choice>,
    /// Its `--drain-within`, for what-if questions. Saved plans do not have it.
    #[serde(skip)]
    pub(in crate::plan) within: Option<Duration>,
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
    pub(in crate::plan) fn assignment(&self, question: &Question) -> Option<Assignment> {
        let is_answer = |more_members| Choice { assignor: Assignor::LagBalanced, more_members }.question() == *question;
        self.plans.iter().find(|(more, _)| is_answer(*more)).map(|(_, members)| Assignment { members: members.clone() })
    }

    pub(in crate::plan) fn built_in_assignment(&self, question: &Question) -> Option<Assignment> {
        self.built_in
            .iter()
            .find(|(choice, _)| choice.question() == *question)
            .map(|(_, assignment)| assignment.clone())
    }

    pub(in crate::plan) fn pools(&self, question: &Question) -> Option<&[PoolGrowth]> {
        self.pools.iter().find(|(choice, _)| choice.question() == *question).map(|(_, pools)| &pools[..])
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
            && self.limits.is_sorted_by_key(|limit| limit.partition)
            && self.limits.iter().all(|limit| limit.per_second > 0.0)
            && self.pools.iter().all(|(choice, pools)| {
                pools.iter().all(|pool| pool.more_members <= partitions && pool.fits(&basis.input))
                    && added_members(pools) == choice.more_members
            })
            && self.plans.iter().all(|(more, members)| {
                members.len().checked_sub(*more) == Some(basis.input.members.len())
                    && members.iter().flatten().all(|tp| basis.input.exists(*tp))
            })
    }

    pub(crate) fn cure_without_limits(&self, basis: &Basis) -> Option<Change> {
        Some(basis.change(self.cure_without_limits?))
    }

    /// The same review with another recommendation, which drains in time.
    pub(in crate::plan) fn recommending(&self, cure: Choice) -> Self {
        let others = self.choices.iter().copied().filter(|choice| *choice != cure);
        Self { choices: std::iter::once(cure).chain(others).collect(), is_in_time: true, ..self.clone() }
    }

    /// Runs the assignor of a row on the group with these new members, and keeps its result.
    fn add(&mut self, solver: &Solver<'_>, assignor: Assignor, growth: Vec<PoolGrowth>) {
        let choice = Choice { assignor, more_members: added_members(&growth) };
        let Ok(Solved { assignment, pools, .. }) = solver.solve_grown(assignor, growth) else { return };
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
    /// Finds the rows of the list, and chooses the recommendation.
    pub(crate) fn review(&self, terms: Terms) -> Held {
        self.review_with_limits(terms, &[])
    }

    /// The same for a group in which these partitions have limits of their own.
    pub(in crate::plan) fn review_with_limits(&self, terms: Terms, limits: &[PartitionLimit]) -> Held {
        let blank = Held { within: Some(terms.within), limits: limits.to_vec(), ..Held::default() };
        let mut held = blank.clone();
        if Comparison::of(self, &held, terms).is_none() {
            return held;
        }
        let solver = Solver::new(self, Some(&blank)).under(terms);
        for assignor in self.other_assignors() {
            held.add(&solver, assignor, Vec::new());
        }
        let own_assignor = self.own_assignor().unwrap_or_default();
        if let Some(sizing) = solver.sizing(own_assignor) {
            let needs_members = self.best_cure(&held, terms).is_none();
            let switch = if needs_members { switch_with_members(&solver, &sizing, terms) } else { None };
            held.needed = Some(sizing.needed);
            if !sizing.growth.is_empty() {
                held.add(&solver, own_assignor, sizing.growth);
            }
            if let Some((assignor, growth)) = switch {
                held.add(&solver, assignor, growth);
            }
        }
        let options = self.rate(&held, terms);
        held.is_in_time = options.helpful().next().is_some_and(PlanOption::is_cure);
        held.choices = options.helpful().filter_map(|row| self.choice(&row.change)).collect();
        if !limits.is_empty() && limits.iter().all(|limit| !limit.is_seen) {
            let unlimited = self.rate(&self.review(terms), terms);
            let cure = unlimited.helpful().find(|row| row.outcome == Outcome::InTime);
            held.cure_without_limits = cure.and_then(|row| self.choice(&row.change));
        }
        held
    }

    /// The best change of a review's list with these figures, if it cures in time all that can be cured.
    pub(in crate::plan) fn best_cure(&self, held: &Held, terms: Terms) -> Option<Choice> {
        let options = self.rate(held, terms).without_preference();
        self.choice(&options.helpful().next().filter(|row| row.is_cure())?.change)
    }
}

/// A review, rated with newer figures. The ratings decide whether it still holds, and then become the list, so that each
/// row is forecast once.
#[derive(Debug)]
pub(in crate::plan) struct RatedReview {
    pub held: Arc<Held>,
    pub options: Options,
}

impl RatedReview {
    /// Whether what the review recommended still does what it was chosen for. It may use up its headroom: that is there
    /// for the noise in the rates. `basis` has the figures of the ratings.
    pub(in crate::plan) fn is_borne_out(&self, basis: &Basis, within: Duration) -> bool {
        let Some(recommended) = self.held.choices.first() else { return self.options.helpful().next().is_none() };
        let row = self.options.row(&basis.change(*recommended));
        row.is_some_and(|row| row.helps() && (!self.held.is_in_time || is_within(row.cure.curable, within)))
    }
}

/// Another assignor with more members, if the group's own needs many more. Range keeps neighbours together, so it may
/// take a member for each of 200 partitions to separate two busy ones.
fn switch_with_members(solver: &Solver<'_>, own: &Sizing, terms: Terms) -> Option<(Assignor, Vec<PoolGrowth>)> {
    let basis = solver.basis;
    let own_assignor = basis.own_assignor()?;
    let mut most_added =
        if own.is_cure { added_members(&own.growth).saturating_sub(MEMBERS_SAVED_BY_SWITCH) } else { usize::MAX };
    let mut best = None;
    for assignor in basis.other_assignors() {
        if assignor == own_assignor || basis.obstacle(assignor, terms.client).is_some() {
            continue;
        }
        let Some(growth) = solver.fewest_with_switch(assignor, most_added) else { continue };
        // If as many would do under the group's own assignor but for the headroom, only noise favours the switch.
        let unswitched = solver.solve_grown(own_assignor, growth.clone());
        if !unswitched.is_ok_and(|solved| is_within(solver.cure(&solved).curable, terms.within)) {
            most_added = added_members(&growth) - 1;
            best = Some((assignor, growth));
        }
    }
    best
}
