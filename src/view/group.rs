//! The view of one group. [`GroupView`] is released, and holds what the later stages find, so this file may name their types.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::{GroupMetadata, MemberView, PackedRows, PartitionView, Rates, RebalanceView, VerdictSince};
use crate::assign::metrics::Metrics;
use crate::cause::LazyAdvice;
use crate::cause::lag_rise::LagRise;
use crate::evidence::DrainView;
use crate::evidence::{Direction, Drain, LagTotals, Thresholds, TimeLag};
use crate::model::{At, Evidence, GroupKind, GroupState, LogGap, Name, NoPast, Probes, Problem};
use crate::plan::{Basis, LazyPlan};
use crate::rank::Verdict;
use crate::rebalances::member_name::NameParts;
use crate::rebalances::{Change, FIVE_MINUTES, MemberIdentity, Storm};
use crate::verdict::{Hidden, Incident, Judgement, Readers, Reason};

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
    /// The input of the plan. [`crate::plan::what_if`] uses it to answer other questions.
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
    pub lag_rise: Option<LagRise>,
    /// See [`Self::advice`].
    pub lazy_advice: LazyAdvice,
    /// Since when the verdict holds.
    pub standing: VerdictSince,
    /// See [`Self::incidents`].
    pub incident_list: Option<Arc<Vec<Incident>>>,
    /// What was changed around them, oldest first.
    pub changes: Vec<Change>,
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

    /// Whether the group is OK but will not stay so: its lag grows, and it receives more than its capacity.
    pub fn is_falling_behind(&self) -> bool {
        self.judgement.verdict == Verdict::Ok && self.is_overloaded()
    }

    pub(crate) fn is_overloaded(&self) -> bool {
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
    pub(crate) fn runs_on_schedule(&self) -> bool {
        !self.partitions.is_empty() && self.partitions.iter().all(|partition| partition.signs.run_period.is_some())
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
