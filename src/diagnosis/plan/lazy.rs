//! The plan in a group's view. It is computed only when a screen, a report or the advice asks for it, because most
//! groups of a cluster are never displayed.

use std::ops::{Deref, DerefMut};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::bars::{self, InputShares, TopicWord};
use super::drain_range::DrainRange;
use super::options::review::SearchResultWithForecasts;
use super::{
    Answer, Drawbacks, HeldPlan, OptionRatingSettings, OptionSearchResult, Options, PartialRecovery, PlanMemory,
    PlanView, Question,
};
use crate::assign::Assignor;
use crate::assign::program::Program;
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::{Drain, NoDrain, PartitionView};
use crate::diagnosis::forecast::partition_limits::PartitionSpeedLimit;
use crate::diagnosis::forecast::{Basis, Headroom, LagSum, MemberLoads, MemberView, Traffic};
use crate::model::{At, Name};

/// The user's settings that a group's plans depend on.
#[derive(Debug, Clone, Copy)]
pub(crate) struct PlanSettings {
    pub assignor: Assignor,
    pub drain_within: Duration,
}

/// An assessed group, to which this dereferences, with its plan.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PlannedGroup {
    pub assessed: AssessedGroup,
    /// The proposed assignment, computed on first use. See [`Self::plan`].
    pub lazy_plan: LazyPlan,
}

impl Deref for PlannedGroup {
    type Target = AssessedGroup;

    fn deref(&self) -> &AssessedGroup {
        &self.assessed
    }
}

impl DerefMut for PlannedGroup {
    fn deref_mut(&mut self) -> &mut AssessedGroup {
        &mut self.assessed
    }
}

/// Prepares a group's plans without running an assignor.
pub(crate) fn prepare(group: AssessedGroup, memory: &mut PlanMemory, settings: PlanSettings, now: At) -> PlannedGroup {
    let latest = group.basis.as_ref().filter(|basis| basis.can_plan_by_rates() && !basis.assigns_tasks());
    let inputs = if let Some(basis) = latest.filter(|_| group.metrics.is_some()) {
        let rating = OptionRatingSettings { program: group.program(), drain_within: settings.drain_within };
        let limits = group.consumers.partition_speed_limits.clone().unwrap_or_default();
        Some(memory.keep_or_renew(basis, &limits, rating, now))
    } else {
        memory.forget_if_expired(now);
        None
    };
    let has_assignment = group.basis.is_some() || group.metrics.is_some();
    let question = if has_assignment { Question::of(settings.assignor) } else { Question::default() };
    PlannedGroup { assessed: group, lazy_plan: LazyPlan::from_held(question, inputs, settings.drain_within) }
}

/// A group's plan, computed on first use and then cached.
#[derive(Debug, Clone, Default)]
pub struct LazyPlan {
    pub(crate) question: Question,
    origin: PlanOrigin,
    drain_within: Duration,
    /// The rates and backlogs that plans are made from. They are kept across polls so that the plan stays stable.
    held: Option<Arc<HeldPlan>>,
    /// The changes that could reduce the group's lag, each with its forecast. Computed on first use.
    options_with_forecasts: OnceLock<Option<Arc<SearchResultWithForecasts>>>,
    cached_plan: OnceLock<Option<Box<PlanWithPartitionOwners>>>,
    /// The load of each member under the current assignment.
    current_member_loads: OnceLock<Box<MemberLoads>>,
    topic_words: OnceLock<Box<[TopicWord]>>,
    input_shares: OnceLock<Box<InputShares>>,
}

/// What chose the plan in a view: the configuration, a what-if question, or the advice.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum PlanOrigin {
    #[default]
    Configured,
    Asked,
    Recommended,
}

/// A plan, with its owners mapped to the partition rows of a [`PlannedGroup`].
#[derive(Debug, Clone)]
struct PlanWithPartitionOwners {
    plan: PlanView,
    /// The planned owner of each partition, in the order of the group's partitions.
    owner_by_partition: Vec<Option<usize>>,
    /// The partition indexes of each member. Computed only when the plan is drawn.
    partition_indexes_by_member: OnceLock<Vec<Vec<usize>>>,
    member_loads: MemberLoads,
    drawbacks: Drawbacks,
    partial_recovery: Option<PartialRecovery>,
    is_partial_recovery_worthwhile: bool,
}

impl PlanWithPartitionOwners {
    fn new(answer: Answer, partitions: &[PartitionView]) -> Box<Self> {
        // The basis has the topics in the same order as the partitions.
        let topics = partitions.chunk_by(|a, b| a.topic == b.topic).enumerate();
        let owners = topics.flat_map(|(topic, same)| same.iter().map(move |partition| (topic, partition.partition)));
        let owners = owners.map(|(topic, partition)| answer.owner(topic, partition)).collect();
        Box::new(Self {
            plan: answer.plan,
            owner_by_partition: owners,
            partition_indexes_by_member: OnceLock::new(),
            member_loads: answer.member_loads.into_iter().collect(),
            drawbacks: answer.drawbacks,
            partial_recovery: answer.partial_recovery,
            is_partial_recovery_worthwhile: answer.is_partial_recovery_worthwhile,
        })
    }
}

/// Two plans are equal if they answer the same what-if question. All else follows from the group's other fields.
impl PartialEq for LazyPlan {
    fn eq(&self, other: &Self) -> bool {
        self.question == other.question
    }
}

impl LazyPlan {
    /// Returns a copy that holds the already computed plan in `answer`. `partitions` are the group's partitions, and
    /// `origin` says who asked for the plan.
    pub(super) fn with_answer(&self, answer: Answer, partitions: &[PartitionView], origin: PlanOrigin) -> Self {
        Self {
            question: answer.plan.question.clone(),
            origin,
            held: self.held.clone(),
            drain_within: self.drain_within,
            options_with_forecasts: self.options_with_forecasts.clone(),
            cached_plan: Some(PlanWithPartitionOwners::new(answer, partitions)).into(),
            ..Self::default()
        }
    }

    /// Creates a plan that will be made from `held` figures, which are older than the group's own rates but steadier.
    pub(super) fn from_held(question: Question, held: Option<Arc<HeldPlan>>, drain_within: Duration) -> Self {
        Self { question, drain_within, held, ..Self::default() }
    }

    /// A blank plan for `scaled`, the group at another input, with the options that it would have.
    pub(super) fn for_traffic(
        &self,
        scaled: &Basis,
        program: &'static Program,
        limits: &[PartitionSpeedLimit],
    ) -> Self {
        let terms = OptionRatingSettings { program, drain_within: self.drain_within };
        let search_result = Arc::new(scaled.search_options_for_traffic(terms, limits));
        let found = SearchResultWithForecasts { options: scaled.options(&search_result, terms), search_result };
        Self {
            options_with_forecasts: Some(Arc::new(found)).into(),
            drain_within: self.drain_within,
            ..Self::default()
        }
    }

    /// Discards the cached plan. Call this after the group's members, lags or rates have changed.
    pub(crate) fn clear_cached_results(&mut self) {
        (self.options_with_forecasts, self.cached_plan, self.current_member_loads, self.topic_words) =
            Default::default();
        self.input_shares = OnceLock::new();
    }

    fn option_search(&self, basis: &Basis) -> Option<&OptionSearchResult> {
        Some(&self.options_with_forecasts(basis)?.search_result)
    }

    fn options_with_forecasts(&self, basis: &Basis) -> Option<&SearchResultWithForecasts> {
        self.options_with_forecasts
            .get_or_init(|| Some(self.held.as_ref()?.options_with_forecasts(basis).into()))
            .as_deref()
    }

    fn compute(&self, group: &PlannedGroup) -> Option<Box<PlanWithPartitionOwners>> {
        let basis = group.basis.as_ref().filter(|basis| !basis.current().is_empty())?;
        let answer = basis
            .answer_reusing_cached_plans(
                &group.question_without_stalled_members(&self.question),
                self.option_search(basis),
                group.program(),
            )
            .ok()?;
        Some(PlanWithPartitionOwners::new(answer, &group.partitions))
    }
}

impl PlannedGroup {
    /// The time that the current assignment needs to clear the lag at the present rates. Unlike the displayed drain
    /// time, it is returned even if the observed lag trend does not confirm it yet.
    pub(crate) fn drain_at_present_rates(&self) -> Drain {
        match self.drains.unwrap_or_default().group.drain {
            shown @ Drain::None(NoDrain::Uncertain) => {
                self.basis.as_ref().map_or(shown, |basis| basis.now(self.partition_speed_limits()).drains.group.drain)
            }
            shown => shown,
        }
    }

    fn plan_with_partition_owners(&self) -> Option<&PlanWithPartitionOwners> {
        self.lazy_plan.cached_plan.get_or_init(|| self.lazy_plan.compute(self)).as_deref()
    }

    /// Returns a copy of `question` that excludes stalled members from a lag-balanced plan. A member is stalled if it
    /// has a backlog but reads nothing while others read, as after a crash until its session times out.
    pub(super) fn question_without_stalled_members(&self, question: &Question) -> Question {
        let is_silent = |member: &&MemberView| member.is_silent(&self.partitions);
        let others_read = self.rates.consumed.is_some_and(|rate| rate.per_second > 0.0);
        let mut question = question.clone();
        if question.assignor == Assignor::LagBalanced && question.without.is_empty() && others_read {
            question.without = self.members.iter().filter(is_silent).map(|member| member.id.clone()).collect();
        }
        question
    }

    /// The planned assignment, for comparison with the current one. `None` while nothing is assigned (during a
    /// rebalance, or without topics), for groups that assign no partitions, and if the owners are unknown.
    pub fn plan(&self) -> Option<&PlanView> {
        self.plan_with_partition_owners().map(|mapped_plan| &mapped_plan.plan)
    }

    /// The load (produce rate ÷ capacity) of each member under the current assignment.
    pub(crate) fn current_member_loads(&self) -> &MemberLoads {
        self.lazy_plan
            .current_member_loads
            .get_or_init(|| Box::new(self.basis.as_ref().map_or_default(|basis| basis.current_member_loads())))
    }

    /// The load of each member under the plan, in the order of [`PlanView::members`].
    pub(crate) fn planned_loads(&self) -> Option<&MemberLoads> {
        self.plan_with_partition_owners().map(|mapped_plan| &mapped_plan.member_loads)
    }

    /// Which late partitions catch up under the plan, if only some of them do.
    pub(crate) fn planned_partial_recovery(&self) -> Option<&PartialRecovery> {
        self.plan_with_partition_owners()?.partial_recovery.as_ref()
    }

    /// Whether the plan is worth a rebalance for the partitions that catch up, although others stay behind.
    pub(crate) fn is_partial_recovery_worthwhile(&self) -> bool {
        self.plan_with_partition_owners().is_some_and(|mapped_plan| mapped_plan.is_partial_recovery_worthwhile)
    }

    /// Sentences on the plan's lasting disadvantages, such as reads across racks.
    pub(crate) fn plan_drawbacks(&self) -> Vec<String> {
        self.plan_with_partition_owners()
            .map_or_default(|mapped_plan| mapped_plan.drawbacks.sentences(&|id| self.member_name_by_id(id)))
    }

    /// The display name of the member with this id, or the id itself if the group has no such member.
    pub(crate) fn member_name_by_id(&self, id: &Name) -> Name {
        self.members.iter().find(|member| member.id == *id).map_or_else(|| id.clone(), MemberView::name)
    }

    /// The cached result of the search for changes that reduce the lag: candidate assignments and the recommended
    /// change. `None` unless the group has a backlog and known rates.
    pub(crate) fn cached_option_search(&self) -> Option<&OptionSearchResult> {
        self.lazy_plan.option_search(self.basis.as_ref()?)
    }

    /// The changes that could reduce the group's lag, each with its forecast, from the cached search.
    pub(crate) fn options_with_forecasts(&self) -> Option<Options> {
        Some(self.lazy_plan.options_with_forecasts(self.basis.as_ref()?)?.options.clone())
    }

    /// Whether the user asked for the plan, with a what-if question or `--plan-assignor`.
    pub(crate) fn is_plan_requested(&self) -> bool {
        match self.lazy_plan.origin {
            PlanOrigin::Configured => self.lazy_plan.question != Question::of(Assignor::default()),
            PlanOrigin::Asked => true,
            PlanOrigin::Recommended => false,
        }
    }

    /// The partitions that the plan gives a member, as indexes into the group's partitions.
    pub(crate) fn planned_partitions(&self, member: usize) -> &[usize] {
        let Some(mapped_plan) = self.plan_with_partition_owners() else { return &[] };
        let by_member = mapped_plan.partition_indexes_by_member.get_or_init(|| {
            let mut by_member = vec![Vec::new(); mapped_plan.plan.members.len()];
            for (index, owner) in mapped_plan.owner_by_partition.iter().enumerate() {
                if let Some(partitions) = owner.and_then(|owner| by_member.get_mut(owner)) {
                    partitions.push(index);
                }
            }
            by_member
        });
        by_member.get(member).map_or(&[], Vec::as_slice)
    }

    /// Computes and caches all data for the assignment bar chart in advance, so that drawing the chart is fast.
    pub(crate) fn precompute_bar_chart(&self) {
        self.current_member_loads();
        self.topic_words();
        self.planned_partitions(0);
        self.input_shares();
    }

    pub(super) fn input_shares(&self) -> &InputShares {
        self.lazy_plan.input_shares.get_or_init(|| Box::new(InputShares::of(self)))
    }

    /// The multiple of the input that the user asked about.
    pub(crate) fn traffic(&self) -> Option<Traffic> {
        self.lazy_plan.question.traffic
    }

    /// The headroom under the current assignment, at the input that the user asked about.
    pub(crate) fn headroom_at_traffic(&self) -> Option<Headroom> {
        self.basis.as_ref()?.pace.headroom(self.current_member_loads())
    }

    /// How much input a group that keeps up could take under the plan.
    pub(crate) fn planned_headroom(&self) -> Option<Headroom> {
        self.headroom().and(self.basis.as_ref())?.pace.headroom(self.planned_loads()?)
    }

    /// The plan, if the group keeps up and the plan changes something.
    pub(crate) fn plan_to_balance_input(&self) -> Option<&PlanView> {
        if !self.keeps_up() {
            return None;
        }
        self.plan().filter(|plan| plan.members.iter().any(|member| member.gained > 0))
    }

    /// The short name of each topic, sorted by topic name.
    pub(super) fn topic_words(&self) -> &[TopicWord] {
        self.lazy_plan.topic_words.get_or_init(|| bars::topic_words(&self.partitions))
    }

    /// The shortest and the longest likely drain time under the plan.
    pub(crate) fn planned_drain_range(&self) -> Option<DrainRange> {
        self.planned_loads()?.drain_range(self.plan()?)
    }

    /// The owner under the plan of the partition at `index` in the group's partitions, as an index into
    /// [`PlanView::members`].
    pub fn planned_owner(&self, index: usize) -> Option<usize> {
        *self.plan_with_partition_owners()?.owner_by_partition.get(index)?
    }
}

impl PlannedGroup {
    /// The current lag of the member at `index`. If there is a plan, this is the figure that the plan is compared with.
    pub(crate) fn member_lag(&self, index: usize) -> LagSum {
        let totals = self.members.get(index).map_or_default(|member| member.totals);
        let load = self.metrics.as_ref().and_then(|metrics| metrics.loads.get(index));
        LagSum { records: load.map_or(totals.lag, |load| load.lag), is_lower_bound: totals.has_unknown() }
    }

    /// The largest member lag under the current assignment; `None` without one.
    pub(crate) fn largest_member_lag(&self) -> Option<LagSum> {
        Some(LagSum { records: self.metrics.as_ref()?.largest_lag, is_lower_bound: self.totals.has_unknown() })
    }

    /// By how many records the plan lowers the largest member lag. Negative if that lag rises; `None` without a plan.
    pub(crate) fn gain(&self) -> Option<i128> {
        if self.keeps_up() && !self.is_plan_requested() {
            return Some(0);
        }
        let (plan, now) = (self.plan()?, self.metrics.as_ref()?);
        Some(signed_difference(now.largest_lag, plan.metrics.largest_lag))
    }

    /// Why this kind of group never has a plan, in a few words. `None` for groups that can have one.
    pub(crate) fn no_plan(&self) -> Option<&'static str> {
        let tasks = self.basis.as_ref().is_some_and(|basis| basis.assigns_tasks());
        tasks.then_some("no plan: Kafka Streams assigns whole tasks")
    }
}

/// Returns `a − b` with its sign. Sums of lags are far too small to overflow 128 bits.
fn signed_difference(a: u128, b: u128) -> i128 {
    i128::try_from(a).unwrap_or(i128::MAX) - i128::try_from(b).unwrap_or(i128::MAX)
}
