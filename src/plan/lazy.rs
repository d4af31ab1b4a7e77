//! The plan of a group's view. It is made when a screen, a report or advice first asks for it, because most groups of a
//! cluster are on no screen.

use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

use super::answer::Answer;
use super::bars::{self, TopicLetter};
use super::forecast::load::{DrainRange, Loads};
use super::options::review::RatedReview;
use super::view::{PlanView, Way};
use super::{Basis, Drawbacks, Held, HeldFigures, Options, PartialCure, Question};
use crate::assign::Assignor;
use crate::evidence::Start;
use crate::model::Name;
use crate::view::{GroupView, MemberView, PartitionView};

/// A plan that is made on demand.
#[derive(Debug, Clone, Default)]
pub struct LazyPlan {
    pub(crate) question: Question,
    /// Where the group is taken to begin in partitions without a commit.
    pub(crate) start: Start,
    origin: Origin,
    figures: Option<HeldFigures>,
    /// What follows from them.
    held: OnceLock<Option<Arc<RatedReview>>>,
    made: OnceLock<Option<Box<Placed>>>,
    way: OnceLock<Option<Box<Way>>>,
    /// Those of the current assignment.
    loads: OnceLock<Box<Loads>>,
    topic_letters: OnceLock<Box<[TopicLetter]>>,
}

/// Why a view has the plan that it has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Origin {
    #[default]
    Configured,
    Asked,
    Recommended,
}

/// A plan, and the owner of each partition of the view under it.
#[derive(Debug, Clone)]
struct Placed {
    plan: PlanView,
    /// By place in [`GroupView::partitions`].
    owners: Vec<Option<usize>>,
    /// The same by member. Only a plan that is drawn needs it.
    partitions: OnceLock<Vec<Vec<usize>>>,
    loads: Loads,
    drawbacks: Drawbacks,
    partial: Option<PartialCure>,
    gains_in_part: bool,
}

impl Placed {
    fn new(answer: Answer, partitions: &[PartitionView]) -> Box<Self> {
        // The basis has the topics in the same order as the partitions.
        let topics = partitions.chunk_by(|a, b| a.topic == b.topic).enumerate();
        let owners = topics.flat_map(|(topic, same)| same.iter().map(move |partition| (topic, partition.partition)));
        let owners = owners.map(|(topic, partition)| answer.owner(topic, partition)).collect();
        Box::new(Self {
            plan: answer.plan,
            owners,
            partitions: OnceLock::new(),
            loads: answer.loads.into_iter().collect(),
            drawbacks: answer.drawbacks,
            partial: answer.partial,
            gains_in_part: answer.gains_in_part,
        })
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

    /// The same group's plan for another question, with its answer.
    pub(super) fn answered(&self, answer: Answer, partitions: &[PartitionView], origin: Origin) -> Self {
        let (question, made) = (answer.plan.question.clone(), Some(Placed::new(answer, partitions)).into());
        let (start, figures, held) = (self.start, self.figures.clone(), self.held.clone());
        Self { question, start, origin, figures, held, made, ..Self::default() }
    }

    pub(super) fn hold(&mut self, figures: HeldFigures) {
        self.forget();
        self.figures = Some(figures);
    }

    /// Forgets the plan, because the group's basis has changed.
    pub(crate) fn forget(&mut self) {
        (self.held, self.made, self.way, self.loads, self.topic_letters) = Default::default();
    }

    fn held(&self, basis: &Basis) -> Option<&Held> {
        Some(&self.review(basis)?.held)
    }

    fn review(&self, basis: &Basis) -> Option<&RatedReview> {
        self.held.get_or_init(|| Some(self.figures.as_ref()?.review(basis))).as_deref()
    }

    fn make(&self, group: &GroupView) -> Option<Box<Placed>> {
        let mut whole = Cow::Borrowed(group);
        if group.packed.is_some() {
            whole.to_mut().unpack();
        }
        let basis = whole.basis.as_ref().filter(|basis| !basis.current().is_empty())?;
        let answer =
            basis.answer_holding(&whole.without_silent(&self.question), self.held(basis), whole.client()).ok()?;
        Some(Placed::new(answer, &group.partitions))
    }
}

/// For tests and benches, which need no answer to a question.
impl From<PlanView> for LazyPlan {
    fn from(plan: PlanView) -> Self {
        let question = plan.question.clone();
        Self {
            question,
            made: Some(Box::new(Placed {
                plan,
                owners: Vec::new(),
                partitions: OnceLock::new(),
                loads: Loads::default(),
                drawbacks: Drawbacks::default(),
                partial: None,
                gains_in_part: false,
            }))
            .into(),
            ..Self::default()
        }
    }
}

impl GroupView {
    /// The basis, also of a packed group.
    pub(crate) fn any_basis(&self) -> Option<Arc<Basis>> {
        if self.packed.is_none() {
            return self.basis.clone();
        }
        let mut whole = self.clone();
        whole.unpack();
        whole.basis
    }

    fn placed(&self) -> Option<&Placed> {
        self.lazy_plan.made.get_or_init(|| self.lazy_plan.make(self)).as_deref()
    }

    /// A member that has crashed stays in the group until its session ends, with the capacity that it once had.
    /// A lag-balanced plan must leave it nothing, as long as others read.
    pub(super) fn without_silent(&self, question: &Question) -> Question {
        let is_silent = |member: &&MemberView| {
            let mut rows = member.partitions.iter().flatten().filter_map(|index| self.partitions.get(*index));
            rows.clone().any(|row| row.signs.owner_trend.is_some() && !row.rates.awaits_commit)
                && rows.all(|row| row.rates.consumed.is_some_and(|rate| rate.per_second == 0.0))
        };
        let others_read = self.rates.consumed.is_some_and(|rate| rate.per_second > 0.0);
        let mut question = question.clone();
        if question.assignor == Assignor::LagBalanced && question.without.is_empty() && others_read {
            question.without = self.members.iter().filter(is_silent).map(|member| member.id.clone()).collect();
        }
        question
    }

    /// Another assignment for the group, next to the current one. `None` while nothing is assigned (during a rebalance,
    /// or without topics), for groups that assign no partitions, and if it is not known who owns what.
    pub fn plan(&self) -> Option<&PlanView> {
        self.placed().map(|placed| &placed.plan)
    }

    /// The loads of its members now.
    pub(crate) fn loads(&self) -> &Loads {
        self.lazy_plan.loads.get_or_init(|| Box::new(self.any_basis().map(|basis| basis.loads()).unwrap_or_default()))
    }

    /// The same under the plan, by index into [`PlanView::members`].
    pub(crate) fn planned_loads(&self) -> Option<&Loads> {
        self.placed().map(|placed| &placed.loads)
    }

    /// What the plan cures, if that is not the whole lag.
    pub(crate) fn planned_partial_cure(&self) -> Option<&PartialCure> {
        self.placed()?.partial.as_ref()
    }

    /// Whether that part is worth the plan's moves.
    pub(crate) fn gains_in_part(&self) -> bool {
        self.placed().is_some_and(|placed| placed.gains_in_part)
    }

    /// What the plan costs in the long run, in sentences.
    pub(crate) fn plan_drawbacks(&self) -> Vec<String> {
        self.placed().map(|placed| placed.drawbacks.sentences(&|id| self.name_by_id(id))).unwrap_or_default()
    }

    pub(crate) fn name_by_id(&self, id: &Name) -> Name {
        self.members.iter().find(|member| member.id == *id).map_or_else(|| id.clone(), MemberView::name)
    }

    /// The plans and the recommendation that hold for a group with a backlog and known rates.
    pub(crate) fn held(&self) -> Option<&Held> {
        self.lazy_plan.held(self.basis.as_ref()?)
    }

    /// The list of options that follows from [`Self::held`].
    pub(crate) fn held_options(&self) -> Option<Options> {
        Some(self.lazy_plan.review(self.basis.as_ref()?)?.options.clone())
    }

    /// Whether the user asked for the plan, with a what-if question or `--plan-assignor`.
    pub(crate) fn is_plan_requested(&self) -> bool {
        match self.lazy_plan.origin {
            Origin::Configured => self.lazy_plan.question != Question::of(Assignor::default()),
            Origin::Asked => true,
            Origin::Recommended => false,
        }
    }

    /// Whether Do is about the plan: it was asked for, or it is the recommended option.
    pub(crate) fn is_plan_next_step(&self) -> bool {
        self.is_plan_requested()
            || self.advised_switch().is_some_and(|advised| advised.assignor == Assignor::LagBalanced)
    }

    /// Whether the plan is the one to copy: Do is about it, or it would help and Do names no other option.
    pub(crate) fn offers_plan(&self) -> bool {
        self.is_plan_next_step() || (self.would_gain() && self.advised_change().is_none())
    }

    /// The partitions that the plan gives a member, as indexes into [`Self::partitions`].
    pub(crate) fn planned_partitions(&self, member: usize) -> &[usize] {
        let Some(placed) = self.placed() else { return &[] };
        let by_member = placed.partitions.get_or_init(|| {
            let mut by_member = vec![Vec::new(); placed.plan.members.len()];
            for (index, owner) in placed.owners.iter().enumerate() {
                if let Some(partitions) = owner.and_then(|owner| by_member.get_mut(owner)) {
                    partitions.push(index);
                }
            }
            by_member
        });
        by_member.get(member).map_or(&[], Vec::as_slice)
    }

    /// Makes the plan, and all that the bars of both assignments need.
    pub(crate) fn prepare_bars(&self) {
        self.loads();
        self.topic_letters();
        self.planned_partitions(0);
    }

    /// Sorted by topic.
    pub(super) fn topic_letters(&self) -> &[TopicLetter] {
        self.lazy_plan.topic_letters.get_or_init(|| bars::topic_letters(&self.partitions))
    }

    /// The shortest and the longest likely drain time under the plan.
    pub(crate) fn planned_drain_range(&self) -> Option<DrainRange> {
        self.planned_loads()?.drain_range(self.plan()?)
    }

    /// How to get the plan, or come close to it, with an assignor that Kafka ships. `None` if none beats the current
    /// assignment.
    pub fn way(&self) -> Option<&Way> {
        self.lazy_plan.way.get_or_init(|| self.basis.as_ref()?.way(self.plan()?).map(Box::new)).as_deref()
    }

    /// The owner of a partition under the plan, as an index into [`PlanView::members`]. `place` is an index into
    /// [`Self::partitions`].
    pub fn planned_owner(&self, place: usize) -> Option<usize> {
        *self.placed()?.owners.get(place)?
    }
}

impl GroupView {
    /// How many records less the most loaded member has under the plan. Negative if it has more; `None` without a plan.
    pub fn gain(&self) -> Option<i128> {
        let (plan, now) = (self.plan()?, self.metrics.as_ref()?);
        Some(difference(now.largest_lag, plan.metrics.largest_lag))
    }

    /// How many records less a member has under the plan. Negative if it has more; `None` without a plan.
    pub fn member_gain(&self, place: usize) -> Option<i128> {
        let then = self.plan()?.members.get(place)?.lag;
        let now = self.metrics.as_ref()?.loads.get(place).map_or(0, |load| load.lag);
        Some(difference(now, then))
    }

    /// Why the group can have no plan, in a few words. `None` if it only lacks an assignment.
    pub fn no_plan(&self) -> Option<&'static str> {
        let tasks = self.basis.as_ref().is_some_and(|basis| basis.assigns_tasks());
        tasks.then_some("no plan: Kafka Streams assigns whole tasks")
    }
}

/// `a − b`. Sums of lags are far from the limits of 128 bits.
fn difference(a: u128, b: u128) -> i128 {
    i128::try_from(a).unwrap_or(i128::MAX) - i128::try_from(b).unwrap_or(i128::MAX)
}
