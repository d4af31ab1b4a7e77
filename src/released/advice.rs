//! The released interface of `cause`. It describes a group in types of its own.

use std::time::Duration;

use crate::assign::Assignor;
use crate::diagnosis::assessment::SeverityReason;
pub use crate::diagnosis::cause::{Advice, Figure, Found, Limit, Planner, Remedy, Retention, Setting};
use crate::diagnosis::cause::{AdviceContext, Case, LagForecast, remedies};
use crate::diagnosis::evidence::{
    CommitSigns, Drain, LagTotals, MemberForecast, PartitionLag, PartitionRates, Rate, TimeLag,
};
use crate::diagnosis::forecast::LagSum;
pub use crate::diagnosis::plan::Needed;
use crate::diagnosis::plan::{Options, Outcome, PlanOption, PlannedChange};
use crate::diagnosis::rebalances::{IdleReason, Summary};
use crate::diagnosis::verdict::{Judgement, Reason, RemarkContent};
use crate::diagnosis::view::{GroupView, MemberView, PartitionView};
use crate::model::{GroupKind, Name, Wall};

/// Every remedy. The order decides nothing.
pub const REMEDIES: &[Remedy] = &[
    remedies::shared::SHARED_CAUSE,
    remedies::partitions::NO_LEADER,
    remedies::retention::RETENTION,
    remedies::losses::SKIPPED_RECORDS,
    remedies::losses::VANISHED_BACKLOG,
    remedies::producers::NO_INPUT,
    remedies::observed::BROKER_TROUBLE,
    remedies::departures::SLOW_POLL,
    remedies::observed::BLOCKED_REBALANCE,
    remedies::restarted::SHARED_INSTANCE_ID,
    remedies::restarted::RESTORING_STATE_STORES,
    remedies::departures::LONG_BATCH,
    remedies::waiting::PARTITION_HANDOVER,
    remedies::stopped::FETCH_QUOTA,
    remedies::offsets::STUCK_RECORD,
    remedies::offsets::COMMIT_PAST_LOG_END,
    remedies::partitions::OPEN_TRANSACTION,
    remedies::stopped::SILENT_MEMBERS,
    remedies::members::SHARED_GROUP_ID,
    remedies::stopped::NO_CONSUMERS,
    remedies::offsets::PARTITION_LEFT_BEHIND,
    remedies::waiting::WAITS_ON_PURPOSE,
    remedies::waiting::BACKLOG_DRAINING,
    remedies::checking::AWAIT_EFFECT,
    remedies::slowness::SLOW_DEPLOYMENT,
    remedies::slowness::SHARED_BOTTLENECK,
    remedies::slowness::COSTLY_RECORDS,
    remedies::slowness::SLOW_MEMBER,
    remedies::partitions::HOT_PARTITION,
    remedies::assignment::SKEWED_LAG,
    remedies::capacity::MORE_MEMBERS,
    remedies::departures::SESSION_TIMEOUT,
    remedies::departures::RESTARTS,
    remedies::assignment::EAGER_PROTOCOL,
    remedies::assignment::SMALL_TOPICS_LEAVE_MEMBERS_IDLE,
    remedies::members::SURPLUS_MEMBERS,
    remedies::members::NEW_TOPICS,
    remedies::offsets::COMMITS_NOTHING,
    remedies::offsets::FIRST_COMMIT,
    remedies::offsets::NOT_SUBSCRIBED,
    remedies::unexplained::WHERE_TO_LOOK,
];

/// Settings that no API and no record shows. Advice names them, and never claims to know their value.
pub const UNSEEN: [&str; 3] = ["auto.offset.reset", "enable.auto.commit", "max.poll.records"];

/// The best other assignment that the group can have.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Plan {
    pub assignor: Assignor,
    pub moves: usize,
    /// The largest lag of a member, now and under the plan.
    pub largest: (u128, u128),
    pub drain: Drain,
    /// Whether the plan is worth its moves.
    pub gains: bool,
}

pub struct Situation<'a> {
    pub kind: &'a GroupKind,
    /// The group's name for its assignor.
    pub assignor: Option<&'a Name>,
    pub judgement: &'a Judgement,
    pub totals: &'a LagTotals,
    pub rebalances: &'a Summary,
    pub now: Wall,
    pub members: Vec<Member>,
    /// In the same order as in the findings of [`Self::judgement`].
    pub partitions: Vec<Partition<'a>>,
    /// When the lag is gone under the current assignment.
    pub drain: Drain,
    /// The time within which the lag should be gone.
    pub drain_within: Duration,
    pub plan: Option<Plan>,
    pub planner: &'a dyn Planner,
}

/// A member.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Member {
    /// What the member is called on screens.
    pub label: Name,
    /// Why it has no partitions, if it has none.
    pub idle: Option<IdleReason>,
    /// Whether that assumes that all members subscribe to the same topics.
    pub idle_assumed: bool,
    /// Its throughput while it had a backlog, in records per second.
    pub capacity: Option<f64>,
}

/// A partition.
#[derive(Debug, Clone, Default)]
pub struct Partition<'a> {
    pub topic: Name,
    pub number: i32,
    pub lag: PartitionLag,
    /// The index of the member that has it.
    pub owner: Option<usize>,
    pub commit: Option<i64>,
    pub start: Option<i64>,
    pub end: Option<i64>,
    /// Last stable offset.
    pub stable: Option<i64>,
    /// How long a transaction has been open.
    pub open_for: TimeLag,
    /// Records per second.
    pub written: Option<f64>,
    pub consumed: Option<f64>,
    pub time_to_loss: Option<Duration>,
    pub retention: Retention,
    pub judgement: Option<&'a Judgement>,
}

/// The advice for a group whose client is not known, the root cause first.
pub fn advise(situation: &Situation<'_>) -> Vec<Advice> {
    let options = Options::from_rated_options(situation.rows(), situation.drain_within);
    let prospects = LagForecast { drain_time: situation.drain, plan_options: &options, slow_member: None };
    let group = situation.to_view();
    Case::new(&group, &situation.surroundings(), group.program(), prospects, situation.planner).advise()
}

impl Situation<'_> {
    /// Its plan as rows of a list of options.
    pub(crate) fn rows(&self) -> Vec<PlanOption> {
        let forecast = |drain| MemberForecast { drain, assumed: false };
        let exact = |records| LagSum { records, is_lower_bound: false };
        let largest_lag = self.plan.as_ref().map_or(0, |plan| plan.largest.0);
        let leave =
            PlanOption { drain: forecast(self.drain), largest_member_lag: exact(largest_lag), ..PlanOption::default() };
        let plan = self.plan.as_ref().filter(|plan| plan.gains).map(|plan| PlanOption {
            change: PlannedChange::Assignor(plan.assignor, 0),
            drain: forecast(plan.drain),
            largest_member_lag: exact(plan.largest.1),
            moved_partition_count: plan.moves,
            is_based_on_rates: true,
            outcome: Outcome::Helps,
            ..PlanOption::default()
        });
        std::iter::once(leave).chain(plan).collect()
    }

    pub(crate) fn surroundings(&self) -> AdviceContext {
        let known = self.partitions.iter().filter(|partition| partition.retention != Retention::default());
        let retention = known.map(|partition| (partition.topic.clone(), partition.retention)).collect();
        AdviceContext {
            now: self.now,
            target_drain_time: self.drain_within,
            retention_by_topic: retention,
            ..AdviceContext::default()
        }
    }

    pub(crate) fn to_view(&self) -> GroupView {
        let members = self.members.iter().map(|&Member { ref label, idle, idle_assumed, capacity }| MemberView {
            id: label.clone(),
            idle,
            idle_assumed,
            capacity,
            ..MemberView::default()
        });
        let mut group = GroupView {
            kind: self.kind.clone(),
            assignor: self.assignor.cloned(),
            judgement: self.judgement.clone(),
            totals: *self.totals,
            rebalances: self.rebalances.clone(),
            members: members.collect(),
            partitions: self.partitions.iter().map(Partition::to_view).collect(),
            ..GroupView::default()
        };
        // Without an assessment, only the findings say that the input has stopped.
        for finding in &self.judgement.reasons {
            if let Reason::Remark(remark) = finding.reason
                && let RemarkContent::NoInput(lasting) = remark.content()
            {
                group.diagnosis_mut().reasoning.severity_reason = SeverityReason::InputStopped(lasting);
            }
        }
        group
    }
}

impl Partition<'_> {
    fn to_view(&self) -> PartitionView {
        let Self { number: partition, lag, owner, commit, start, end, stable, open_for, time_to_loss, .. } = *self;
        let [written, consumed] =
            [self.written, self.consumed].map(|rate| Some(Rate { per_second: rate?, ..Rate::default() }));
        PartitionView {
            topic: self.topic.clone(),
            partition,
            lag,
            owner,
            commit,
            start,
            end,
            stable,
            open_for,
            signs: CommitSigns { time_to_loss, ..CommitSigns::default() },
            rates: PartitionRates { written, consumed, ..PartitionRates::default() },
            judgement: self.judgement.cloned().unwrap_or(Judgement { completeness: 1.0, ..Judgement::default() }),
            ..PartitionView::default()
        }
    }
}
