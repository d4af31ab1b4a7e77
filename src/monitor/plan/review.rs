//! The search for what to recommend: assignor and member count together, the cheapest change first.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::options::is_worthwhile;
use super::solver::Solver;
use super::{Basis, Question};
use crate::assign::client::Client;
use crate::assign::metrics::Metrics;
use crate::assign::{Assignment, Assignor, TopicPartition};
use crate::health::Drain;
use crate::monitor::advice::{Needed, USABLE_CAPACITY};

/// The assignors to try. The classic sticky ones are missing: a switch restarts the members, and their result depends on
/// the order of the restarts.
const CANDIDATES: [Assignor; 5] =
    [Assignor::RoundRobin, Assignor::Range, Assignor::ServerRange, Assignor::Uniform, Assignor::LagBalanced];

/// An assignor, and how many members to add.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Choice {
    pub assignor: Assignor,
    pub more_members: usize,
}

/// The plans and the recommendation that a review chose. They hold while the members own the same partitions.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Held {
    /// The lag-balanced plans, with the number of members that each adds.
    plans: Vec<(usize, Vec<Vec<TopicPartition>>)>,
    /// What the built-in assignors among the choices would assign. That does not depend on lags, so no poll need run them again.
    #[serde(skip)]
    built_in: Vec<(Choice, Assignment)>,
    /// The recommended change drains the lag in time.
    #[serde(default)]
    is_in_time: bool,
    /// What would help, the recommendation first.
    pub(super) choices: Vec<Choice>,
    /// How many members the group's own assignor needs.
    pub needed: Option<Needed>,
    /// Its `--drain-within`, for what-if questions. Saved plans do not have it.
    #[serde(skip)]
    pub(super) within: Option<Duration>,
}

impl Choice {
    const BALANCED: Self = Self { assignor: Assignor::LagBalanced, more_members: 0 };

    pub(crate) fn question(self) -> Question {
        Question { members: i32::try_from(self.more_members).unwrap_or(i32::MAX), ..Question::of(self.assignor) }
    }
}

impl Held {
    /// The lag-balanced plan that answers a question, if this has one.
    pub(super) fn assignment(&self, question: &Question) -> Option<Assignment> {
        let is_answer = |more_members| Choice { more_members, ..Choice::BALANCED }.question() == *question;
        self.plans.iter().find(|(more, _)| is_answer(*more)).map(|(_, members)| Assignment { members: members.clone() })
    }

    pub(super) fn built_in_assignment(&self, question: &Question) -> Option<Assignment> {
        self.built_in
            .iter()
            .find(|(choice, _)| choice.question() == *question)
            .map(|(_, assignment)| assignment.clone())
    }

    /// Whether each plan gives existing partitions to the members that it is for. A file may say anything.
    pub(crate) fn fits(&self, basis: &Basis) -> bool {
        let partitions: usize = basis.input.topics.iter().map(|topic| topic.count() as usize).sum();
        self.choices.iter().all(|choice| choice.more_members <= partitions)
            && self.plans.iter().all(|(more, members)| {
                members.len().checked_sub(*more) == Some(basis.input.members.len())
                    && members.iter().flatten().all(|tp| basis.input.exists(*tp))
            })
    }
}

/// What a review needs besides the group.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Terms {
    pub client: Client,
    /// The time in which the lag should be gone.
    pub within: Duration,
}

/// How well a change does, the best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Effect {
    InTime,
    Late,
    /// Without rates: the largest member lag.
    Evener(u128),
}

/// A change that is worth making.
#[derive(Debug, Clone, Copy)]
struct Candidate {
    choice: Choice,
    effect: Effect,
    /// In tenths of a member.
    cost: usize,
}

struct Review<'a> {
    basis: &'a Basis,
    terms: Terms,
    /// The drain time and the largest member lag now.
    now: (Drain, u128),
}

impl Basis {
    /// Chooses the plan and the recommendation.
    pub(crate) fn review(&self, terms: Terms) -> Held {
        let review = Review::of(self, terms);
        let mut held = Held { within: Some(terms.within), ..Held::default() };
        if review.now.0 == Drain::Done || self.is_blocked() || self.current().is_empty() {
            return held;
        }
        let (fresh, mut candidates) = (Solver::new(self, None).draining_within(terms.within), Vec::<Candidate>::new());
        held.plans.extend(fresh.solve(&Choice::BALANCED.question()).ok().map(|best| (0, best.assignment.members)));
        held.needed = self.needed(terms.within);
        let solver = Solver::new(self, Some(&held));
        let own = held.needed.and_then(|needed| needed.in_time.or(needed.to_fall)).zip(self.scaled_assignor());
        let own = own.map(|(members, assignor)| Choice { assignor, more_members: members - self.input.members.len() });
        candidates.extend(own.and_then(|choice| review.rate(&solver, choice)));
        let mut plans = Vec::new();
        for assignor in review.assignors() {
            let alone = Choice { assignor, more_members: 0 };
            let has_room = assignor == Assignor::LagBalanced || !solver.overloads(&alone.question());
            candidates.extend(review.rate(&solver, alone).filter(|_| has_room));
        }
        for assignor in review.assignors() {
            let cheapest = candidates.iter().filter(|it| it.effect == Effect::InTime).map(|it| it.cost).min();
            let Some((choice, assignment)) = review.with_more_members(&fresh, assignor, cheapest) else { continue };
            plans.extend((assignor == Assignor::LagBalanced).then_some((choice.more_members, assignment.members)));
            let with_plan = Held { plans: plans.clone(), ..Held::default() };
            candidates.extend(review.rate(&Solver::new(self, Some(&with_plan)), choice));
        }
        held.plans.extend(plans);
        if let Some(unswitched) = review.without_switch(&fresh, &candidates) {
            let members = self.input.members.len() + unswitched.choice.more_members;
            let at_most = |count: Option<usize>| Some(count.map_or(members, |count| count.min(members)));
            held.needed = held.needed.map(|it| Needed { to_fall: at_most(it.to_fall), in_time: Some(members), ..it });
            candidates.retain(|other| other.choice.assignor != unswitched.choice.assignor);
            candidates.push(unswitched);
        }
        candidates.sort_by_key(|candidate| (candidate.effect, candidate.cost));
        held.choices = candidates.iter().map(|candidate| candidate.choice).collect();
        held.is_in_time = candidates.first().is_some_and(|first| first.effect == Effect::InTime);
        held
    }

    /// A review for several polls.
    pub(super) fn lasting_review(&self, terms: Terms) -> Held {
        let (held, solver) = (self.review(terms), Solver::new(self, None));
        let choices = held.choices.iter().filter(|choice| choice.assignor.is_built_in());
        let built_in =
            choices.filter_map(|choice| Some((*choice, solver.solve(&choice.question()).ok()?.assignment))).collect();
        Held { built_in, ..held }
    }

    /// Whether what a review recommended still does what it was chosen for.
    pub(super) fn bears_out(&self, held: &Held, terms: Terms) -> bool {
        let (review, solver) = (Review::of(self, terms), Solver::new(self, Some(held)));
        let holds = |now: Candidate| now.effect == Effect::InTime || !held.is_in_time;
        held.choices.first().is_none_or(|choice| review.rate(&solver, *choice).is_some_and(holds))
    }
}

impl<'a> Review<'a> {
    fn of(basis: &'a Basis, terms: Terms) -> Self {
        let now = basis.now();
        Self { basis, terms, now: (now.drains.group.drain, now.metrics.largest_lag) }
    }

    /// The assignors that the group can switch to. A new plan is a switch, too.
    fn assignors(&self) -> impl Iterator<Item = Assignor> + '_ {
        // An application with an assignor of its own probably depends on it.
        let own = self.basis.own_assignor().zip(self.basis.protocol);
        CANDIDATES.into_iter().filter(move |assignor| {
            own.is_some_and(|(_, protocol)| assignor.protocols().contains(&protocol))
                && self.basis.is_switch(*assignor)
                && self.terms.client.setting(*assignor).is_some()
                && !self.terms.client.differs(*assignor)
        })
    }

    /// A setting is cheaper than a class, and either is cheaper than a member. Two changes at once must save two members.
    fn cost(&self, Choice { assignor, more_members }: Choice) -> usize {
        let switch = if assignor.is_built_in() { 5 } else { 9 } + if more_members > 0 { 10 } else { 0 };
        10 * more_members + if self.basis.is_switch(assignor) { switch } else { 0 }
    }

    /// `None` if the change is not worth making.
    fn rate(&self, solver: &Solver<'_>, choice: Choice) -> Option<Candidate> {
        let plan = solver.solve(&choice.question()).ok()?;
        let (drain, largest_lag) = (plan.drain(), Metrics::of(&plan.asked, &plan.assignment).largest_lag);
        let effect = match drain {
            Drain::In(time) if time <= self.terms.within => Effect::InTime,
            Drain::In(_) => Effect::Late,
            _ => Effect::Evener(largest_lag),
        };
        let candidate = Candidate { choice, effect, cost: self.cost(choice) };
        is_worthwhile(self.now, (drain, largest_lag)).then_some(candidate)
    }

    /// The fewest members with which another assignor is in time, with headroom, if that costs less than `cheapest`.
    fn with_more_members(
        &self,
        solver: &Solver<'_>,
        assignor: Assignor,
        cheapest: Option<usize>,
    ) -> Option<(Choice, Assignment)> {
        let (now, cautious) = (self.basis.input.members.len(), solver.with_capacity(USABLE_CAPACITY));
        let choice = |members: usize| Choice { assignor, more_members: members - now };
        let mut affordable =
            (now + 1..=self.basis.readable_partitions()).map(|members| (members, self.cost(choice(members))));
        let most = affordable.rfind(|(_, cost)| cheapest.is_none_or(|cheapest| *cost < cheapest))?.0;
        let members = cautious.fewest_in_time(assignor, self.terms.within, 0..=most)?;
        Some((choice(members), cautious.solve(&choice(members).question()).ok()?.assignment))
    }

    /// The members of the best change without its switch of the assignor, if they keep half of their headroom. Noise in the
    /// rates alone can favour another assignment by that much.
    fn without_switch(&self, solver: &Solver<'_>, candidates: &[Candidate]) -> Option<Candidate> {
        let best = candidates.iter().min_by_key(|it| (it.effect, it.cost))?.choice;
        let assignor = self.basis.scaled_assignor().filter(|own| *own != best.assignor && best.more_members > 0)?;
        let tolerant = solver.with_capacity(f64::midpoint(USABLE_CAPACITY, 1.0));
        self.rate(&tolerant, Choice { assignor, ..best }).filter(|it| it.effect == Effect::InTime)
    }
}
