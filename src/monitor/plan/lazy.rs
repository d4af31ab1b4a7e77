//! The plan of a group's view. It is made when a screen, a report or advice first asks for it, because most groups of a
//! cluster are on no screen.

use std::sync::OnceLock;

use super::answer::Answer;
use super::view::{PlanView, Way};
use super::{Basis, Question};
use crate::monitor::view::{GroupView, PartitionView};

/// A plan that is made on demand.
#[derive(Debug, Clone, Default)]
pub struct LazyPlan {
    question: Question,
    made: OnceLock<Option<Box<Placed>>>,
    way: OnceLock<Option<Way>>,
}

/// A plan, and the owner of each partition of the view under it.
#[derive(Debug, Clone)]
struct Placed {
    plan: PlanView,
    /// By place in [`GroupView::partitions`].
    owners: Vec<Option<usize>>,
}

impl Placed {
    fn new(answer: Answer, partitions: &[PartitionView]) -> Box<Self> {
        // The basis has the topics in the same order as the partitions.
        let topics = partitions.chunk_by(|a, b| a.topic == b.topic).enumerate();
        let owners = topics.flat_map(|(topic, same)| same.iter().map(move |partition| (topic, partition.partition)));
        let owners = owners.map(|(topic, partition)| answer.owner(topic, partition)).collect();
        Box::new(Self { plan: answer.plan, owners })
    }
}

/// The question decides the plan: the rest follows from the group's other fields.
impl PartialEq for LazyPlan {
    fn eq(&self, other: &Self) -> bool {
        self.question == other.question
    }
}

impl LazyPlan {
    /// The plan that answers `question`, when something asks for it.
    pub fn of(question: Question) -> Self {
        Self { question, ..Self::default() }
    }

    /// An answer that is known already.
    pub(super) fn known(answer: Answer, partitions: &[PartitionView]) -> Self {
        let question = answer.plan.question.clone();
        Self { question, made: Some(Placed::new(answer, partitions)).into(), way: OnceLock::new() }
    }

    /// Forgets the plan, because the group's basis has changed.
    pub(in crate::monitor) fn forget(&mut self) {
        (self.made, self.way) = (OnceLock::new(), OnceLock::new());
    }

    fn make(&self, basis: Option<&Basis>, partitions: &[PartitionView]) -> Option<Box<Placed>> {
        let basis = basis.filter(|basis| !basis.current().is_empty())?;
        Some(Placed::new(basis.answer(&self.question).ok()?, partitions))
    }
}

/// For tests and benches, which need no answer to a question.
impl From<PlanView> for LazyPlan {
    fn from(plan: PlanView) -> Self {
        let question = plan.question.clone();
        Self { question, made: Some(Box::new(Placed { plan, owners: Vec::new() })).into(), way: OnceLock::new() }
    }
}

impl GroupView {
    fn placed(&self) -> Option<&Placed> {
        let basis = || self.basis.clone().or_else(|| self.packed.as_ref()?.basis());
        let made = self.lazy_plan.made.get_or_init(|| self.lazy_plan.make(basis().as_deref(), &self.partitions));
        made.as_deref()
    }

    /// Another assignment for the group, next to the current one. `None` while nothing is assigned (during a rebalance,
    /// or without topics), for groups that assign no partitions, and if it is not known who owns what.
    pub fn plan(&self) -> Option<&PlanView> {
        self.placed().map(|placed| &placed.plan)
    }

    /// How to get the plan, or come close to it, with an assignor that Kafka ships. `None` if none beats the current
    /// assignment.
    pub fn way(&self) -> Option<&Way> {
        self.lazy_plan.way.get_or_init(|| self.basis.as_ref()?.way(self.plan()?)).as_ref()
    }

    /// The owner of a partition under the plan, as an index into [`PlanView::members`]. `place` is an index into
    /// [`Self::partitions`].
    pub fn planned_owner(&self, place: usize) -> Option<usize> {
        *self.placed()?.owners.get(place)?
    }
}
