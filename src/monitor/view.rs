//! The view: what the facts mean at one moment. Every number on a screen or in a report comes from here.

mod rows;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::plan::{Basis, LazyPlan};
use crate::assign::Assignor;
use crate::assign::metrics::Metrics;
use crate::health::member_name::NameParts;
use crate::health::rebalances::FIVE_MINUTES;
use crate::health::rebalances::{GroupEvent, MemberIdentity, Storm};
use crate::health::{Direction, Drain, Incident, Judgement, LagTotals, Reason, Severity, Thresholds, TimeLag, Verdict};
use crate::metadata::changes::Observation;
use crate::model::{
    At, Broker, Evidence, GroupKind, GroupState, Listing, LogGap, LogProgress, Name, NoPast, Probes, Problem, Progress,
    Wall,
};

pub use self::rows::{MemberView, PartitionRates, PartitionView, Rates};
pub use super::advice::LazyAdvice;
pub(crate) use super::breakdown::Dimension;
pub use super::breakdown::{Breakdown, Slice};
pub use super::metadata::view::{
    Consequence, Effect, Explanation, FarMember, GroupMetadata, HashState, MetadataChange, MetadataLine, Noticed,
    Outcome, TopicMetadata,
};
pub use super::packed::PackedRows;
pub use super::plan::view::{DrainView, Fit, MemberChange, Pauses, PlanView, PlannedMember, Way};
pub(crate) use super::standing::{Counts, FreshCounts};
pub use super::standing::{Tally, TallyPart, VerdictSince};
pub use crate::health::rebalances::Summary as RebalanceView;
use crate::health::verdict::Readers;
pub use crate::health::verdict::{CommitSigns, Hidden};

/// What to say if brokers list no groups at all.
pub const NO_GROUPS: &str =
    "There are no consumer groups yet. If the cluster has ACLs, a group is visible only with DESCRIBE on it.";

/// Everything that there is to show. Cheap to clone: successive views share the groups.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct View {
    /// The time of the newest frame, by the stream's clock.
    pub now: At,
    /// The writer's wall clock at the stream's time 0; `None` before the first frame.
    pub started: Option<Wall>,
    pub cluster: ClusterView,
    /// The last switch to another cluster. Everything else in the view is about the new one.
    pub switched: Option<Switched>,
    pub feed: Feed,
    pub listing: Option<Listing>,
    pub progress: Progress,
    /// How far lagtop has read the coordinator log; `None` if it does not read it.
    pub log: Option<LogProgress>,
    /// Sorted by group id.
    pub groups: Vec<Arc<GroupView>>,
    pub problems: Arc<Vec<Problem>>,
    /// The assignor whose plans are shown next to the current assignments.
    pub assignor: Assignor,
    /// Events of all groups, newest first, at most 1000.
    pub events: Arc<Vec<Arc<GroupEvent>>>,
    /// How many older events are no longer listed.
    pub events_forgotten: usize,
    /// Topics that the selected groups read, or that the user named.
    pub topics: Arc<BTreeMap<Name, Arc<TopicMetadata>>>,
    /// The same topics with their replicas, and the brokers. [`super::metadata::what_if`] needs them.
    pub observed: Arc<Observation>,
    /// Changes of topics, racks and subscriptions, newest first, at most 1000.
    pub metadata_feed: Arc<Vec<Arc<MetadataLine>>>,
    /// What a narrator says now, as in the demo.
    pub caption: Option<Caption>,
}

/// What a narrator says about what is on screen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Caption {
    pub text: Name,
    /// The screen that it is about, named as in `lagtop snapshot --screen`.
    pub screen: Name,
}

/// A switch to another cluster, which shows by its `cluster.id`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Switched {
    pub from: Name,
    pub to: Name,
    pub at: At,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ClusterView {
    /// The user's name for the cluster: the bootstrap servers, or the name of a simulation.
    pub name: Name,
    pub id: Option<Name>,
    pub controller: Option<i32>,
    /// The brokers that are up, by id.
    pub nodes: Arc<BTreeMap<i32, Broker>>,
    pub simulated: bool,
    pub fetch_quotas: Arc<[crate::model::FetchQuota]>,
}

impl ClusterView {
    /// How many brokers are up; `None` before any was seen.
    pub fn brokers(&self) -> Option<usize> {
        Some(self.nodes.len()).filter(|brokers| *brokers > 0)
    }
}

/// Whether frames still arrive.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Feed {
    /// No facts yet.
    #[default]
    Connecting,
    Live,
    /// The source is interrupted, so the facts on screen are old.
    Stale {
        since: At,
        cause: Name,
    },
    /// The recording has ended.
    Ended,
    /// The source failed, and will not recover.
    Failed {
        cause: Name,
    },
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct GroupView {
    pub id: Name,
    pub kind: GroupKind,
    pub state: GroupState,
    pub evidence: Evidence,
    pub assignor: Option<Name>,
    /// Broker id.
    pub coordinator: Option<i32>,
    /// The generation (classic) or group epoch (KIP-848, share, streams). Only the log has this and the next three
    /// fields.
    pub epoch: Option<i32>,
    /// The epoch that the target assignment was computed for.
    pub assignment_epoch: Option<i32>,
    /// The group hash (KIP-1101) that the coordinator stored.
    pub stored_hash: Option<i64>,
    /// Streams groups: the epoch of the topology.
    pub topology_epoch: Option<i32>,
    /// Why the log does not cover this group now, although lagtop reads it.
    pub log_gap: Option<LogGap>,
    /// No member has ever joined the group.
    pub simple: bool,
    /// The members and their assignments are those of the last generation. While a classic group rebalances, the log
    /// does not show who joins until the new generation has synced.
    pub last_generation: bool,
    pub rebalances: RebalanceView,
    /// The input of the group hash (KIP-1101), and what changed in it.
    pub metadata: Arc<GroupMetadata>,
    /// When members and state were last reported; `None` if never. See [`View::described_at`].
    pub described_at: Option<At>,
    /// When the commits were last reported; `None` if never. See [`View::commits_at`].
    pub commits_at: Option<At>,
    /// The group's commits or, for a share group, its progress were read. There may be none.
    pub progress_read: bool,
    /// The records at its committed offsets, if lagtop read them.
    pub probes: Option<Probes>,
    /// The configuration of a KIP-848, share or streams group. `None` for other groups, and if it was not read.
    pub configs: Option<BTreeMap<Name, Name>>,
    /// Sorted by member id.
    pub members: Vec<MemberView>,
    /// The partitions that the group commits to, owns or subscribes to, sorted by topic and number.
    pub partitions: Vec<PartitionView>,
    /// Only the dashboard and the exporter set this, in place of `members`, `partitions` and `basis`.
    pub packed: Option<Box<PackedRows>>,
    pub totals: LagTotals,
    /// Members without partitions.
    pub idle: usize,
    /// Figures for the current assignment; `None` if there is none to judge.
    pub metrics: Option<Metrics>,
    /// See [`Self::plan`].
    pub lazy_plan: LazyPlan,
    /// The input of the plan. [`super::what_if`] uses it to answer other questions.
    pub basis: Option<Arc<Basis>>,
    /// The sum over all partitions.
    pub rates: Rates,
    /// When the current assignment drains the lag; `None` if there is none to judge.
    pub drains: Option<DrainView>,
    /// The shortest and the longest likely drain time, if there is one.
    pub drain_range: Option<(Duration, Duration)>,
    /// How long ago the group last committed, at least.
    pub last_commit_age: Duration,
    /// The total lag over the last 10 minutes, or as much of them as is known. The samples are evenly spaced, oldest
    /// first.
    pub trend: Vec<u64>,
    /// Bit `n` is set if sample `n` lies in a time in which the lag could not be read.
    pub trend_gaps: u64,
    /// The time from the first sample to the last.
    pub trend_span: Duration,
    /// The trend of the consumer that is worst off.
    pub direction: Direction,
    /// The longest time lag of its partitions.
    pub time_lag: TimeLag,
    pub judgement: Judgement,
    /// Why its lag rose; `None` without a backlog, and if lagtop does not know the rise.
    pub lag_rise: Option<crate::health::lag_rise::LagRise>,
    /// See [`Self::advice`].
    pub lazy_advice: LazyAdvice,
    /// Since when the verdict holds.
    pub standing: VerdictSince,
    /// See [`Self::incidents`].
    pub incident_list: Option<Arc<Vec<Incident>>>,
    /// What was changed around them, oldest first.
    pub changes: Vec<crate::health::Change>,
    /// All records that its commits have leapt over since its history begins.
    pub skipped: u64,
    /// Since when the group's past is known from the timestamps of records and commits. `None` if lagtop only knows what
    /// it has watched itself.
    pub lived_since: Option<At>,
    /// Its topics whose past could not be used, and why.
    pub no_past: Vec<(Name, NoPast)>,
    /// The thresholds that the verdict is based on.
    pub thresholds: Thresholds,
    pub storm: Storm,
    /// Problems of this group and of its topics.
    pub problems: Vec<Problem>,
    /// Set if missing rights may hide part of the group.
    pub hidden: Option<Hidden>,
}

impl GroupView {
    /// The lag that lists show and sort by: records behind, or the last known number if the current one is unknown.
    pub fn shown_lag(&self) -> Option<u128> {
        self.totals.behind().or_else(|| self.totals.was_behind())
    }

    /// How many records less the most loaded member has under the plan. Negative if it has more; `None` without a plan.
    pub fn gain(&self) -> Option<i128> {
        let (plan, now) = (self.plan()?, self.metrics.as_ref()?);
        Some(difference(now.largest_lag, plan.metrics.largest_lag))
    }

    /// Whether the plan is worth its moves: the lag, or that of some partitions, drains clearly sooner. Without drain
    /// times, the most loaded member must have clearly less of it.
    /// No assignment cures a consumer that hangs or is stuck, nor what the advice rules out.
    pub fn would_gain(&self) -> bool {
        let drain = self.drain_at_present_rates();
        let is_blocked = matches!(self.judgement.rank(), (Severity::Critical, Verdict::Stopped | Verdict::Stalled));
        let plan = (drain != Drain::Done && !is_blocked).then(|| self.plan()).flatten().filter(|plan| plan.moves > 0);
        // A silent member is a fault to mend, and no reason to rebalance the others.
        let plan = plan.filter(|plan| plan.question.without.is_empty() || self.is_plan_requested());
        plan.zip(self.metrics.as_ref()).is_some_and(|(plan, now)| {
            let then = (plan.drains.group.drain, plan.metrics.largest_lag);
            super::plan::is_worthwhile((drain, now.largest_lag), then) || self.gains_in_part()
        }) && !self.is_plan_ruled_out()
    }

    /// How many records less a member has under the plan. Negative if it has more; `None` without a plan.
    pub fn member_gain(&self, place: usize) -> Option<i128> {
        let then = self.plan()?.members.get(place)?.lag;
        let now = self.metrics.as_ref()?.loads.get(place).map_or(0, |load| load.lag);
        Some(difference(now, then))
    }

    /// Whether the group is OK but will not stay so: its lag grows, and it receives more than its capacity.
    pub fn is_falling_behind(&self) -> bool {
        self.judgement.verdict == Verdict::Ok && self.is_overloaded()
    }

    pub(super) fn is_overloaded(&self) -> bool {
        self.direction == Direction::Rising && self.drains.is_some_and(|drains| drains.group.drain == Drain::Never)
    }

    /// [`Self::trend`], with `None` for its gaps.
    pub(crate) fn lag_curve(&self) -> impl Iterator<Item = Option<u64>> {
        self.trend.iter().zip(0..).map(|(lag, bit)| (self.trend_gaps.unbounded_shr(bit) & 1 == 0).then_some(*lag))
    }

    /// Its incidents within `--keep`, oldest first.
    pub fn incidents(&self) -> &[Incident] {
        self.incident_list.as_ref().map_or(&[], |list| list)
    }

    /// The incident that is open.
    pub fn incident(&self) -> Option<&Incident> {
        self.incidents().last().filter(|incident| incident.ended.is_none())
    }

    /// Whether nobody uses the group any more, so that its lag does not matter.
    pub fn is_dormant(&self) -> bool {
        self.judgement.lead().is_some_and(|lead| matches!(lead.reason, Reason::Readers(Readers::Dormant { .. })))
    }

    /// The short name of a current or former member.
    pub(crate) fn name_of(&self, who: &MemberIdentity) -> Name {
        NameParts::of(who).name_among(self.members.iter().map(MemberView::name_parts))
    }

    /// All rebalances in the time of its storm, also the second rounds and deployments that do not make one.
    pub(crate) fn storm_count(&self) -> Option<usize> {
        let frequency = &self.rebalances.frequency;
        frequency
            .storm
            .map(|count| if self.storm.window == FIVE_MINUTES { count.max(frequency.per_5min) } else { count })
    }

    /// Whether it is a job whose members come and go by design.
    pub(super) fn runs_on_schedule(&self) -> bool {
        !self.partitions.is_empty() && self.partitions.iter().all(|partition| partition.signs.run_period.is_some())
    }

    /// Why the group can have no plan, in a few words. `None` if it only lacks an assignment.
    pub fn no_plan(&self) -> Option<&'static str> {
        let tasks = self.basis.as_ref().is_some_and(|basis| basis.assigns_tasks());
        tasks.then_some("no plan: Kafka Streams assigns whole tasks")
    }

    /// The number of current members, without those that a question added.
    pub fn members_now(&self) -> usize {
        self.basis.as_ref().map_or(self.members.len(), |basis| basis.input.members.len())
    }

    /// When anything of the group was last read.
    pub fn observed_at(&self) -> Option<At> {
        self.ends_read_at().max(self.described_at).max(self.commits_at)
    }

    /// The largest member lag divided by the mean; `None` without lag or members.
    pub fn skew(&self) -> Option<f64> {
        self.metrics.as_ref().and_then(|metrics| metrics.lag_over_mean)
    }
}

/// When `told` was last known to be true. If the log covers the group, this is as fresh as the log, even if nothing
/// happens.
pub(super) fn seen_at(told: Option<At>, follows_log: bool, log: Option<&LogProgress>) -> Option<At> {
    let read = log.filter(|_| follows_log).map(|log| log.observed_at);
    told.max(read.filter(|_| told.is_some()))
}

/// `a − b`. Sums of lags are far from the limits of 128 bits.
fn difference(a: u128, b: u128) -> i128 {
    i128::try_from(a).unwrap_or(i128::MAX) - i128::try_from(b).unwrap_or(i128::MAX)
}

impl View {
    /// The problem that names the patterns of `--group` which match no group.
    pub(crate) fn unmatched_patterns(&self) -> Option<&Problem> {
        self.problems.iter().find(|problem| problem.is_unmatched_pattern())
    }

    fn seen_at(&self, group: &GroupView, told: Option<At>) -> Option<At> {
        let follows_log = group.evidence == Evidence::Log && group.log_gap.is_none();
        seen_at(told, follows_log, self.log.as_ref())
    }

    /// When members and state of the group were last seen; `None`: never.
    pub fn described_at(&self, group: &GroupView) -> Option<At> {
        self.seen_at(group, group.described_at)
    }

    /// When its commits were last read; `None`: never.
    pub fn commits_at(&self, group: &GroupView) -> Option<At> {
        self.seen_at(group, group.commits_at)
    }

    /// When the list of groups or the coordinator log was last read. [`GroupView::observed_at`] has the time of a group.
    pub fn listed_at(&self) -> Option<At> {
        let listing = self.listing.map(|listing| listing.observed_at);
        listing.max(self.log.as_ref().map(|log| log.observed_at))
    }

    pub fn group(&self, id: &Name) -> Option<&Arc<GroupView>> {
        let place = self.groups.binary_search_by(|group| group.id.cmp(id)).ok()?;
        self.groups.get(place).map(GroupView::unpacked)
    }

    /// Wall clock at a time of the stream.
    pub fn wall(&self, at: At) -> Option<Wall> {
        Some(self.started?.at(at))
    }
}
