//! The view of one group. [`GroupView`] is released and holds what all stages find. `pipeline/fill.rs` fills it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::{
    GroupMetadata, LazyAdvice, MemberView, PackedRows, PartitionView, Rates, RebalanceView, VerdictSince,
    short_name_among,
};
use crate::assign::metrics::Metrics;
use crate::diagnosis::assessment::is_overloaded;
use crate::diagnosis::cause::lag_rise::LagRise;
use crate::diagnosis::evidence::{Direction, DrainView, LagTotals, Thresholds, TimeLag};
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::plan::LazyPlan;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::{Change, MemberIdentity, Storm};
use crate::diagnosis::verdict::{Hidden, Incident, Judgement};
use crate::model::{At, Evidence, GroupKind, GroupState, LogGap, Name, NoPast, Probes, Problem};

/// Everything that screens and reports show about one group.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct GroupView {
    pub id: Name,
    pub kind: GroupKind,
    pub state: GroupState,
    pub evidence: Evidence,
    pub assignor: Option<Name>,
    /// The id of the broker that coordinates the group.
    pub coordinator: Option<i32>,
    /// The generation (classic) or group epoch (KIP-848, share, streams). Only the coordinator log provides this value.
    pub epoch: Option<i32>,
    /// The epoch that the target assignment was computed for.
    pub assignment_epoch: Option<i32>,
    /// The group hash (KIP-1101) that the coordinator stored.
    pub stored_hash: Option<i64>,
    /// The epoch of a streams group's topology.
    pub topology_epoch: Option<i32>,
    /// Why the coordinator log gives no current data for this group, although lagtop reads the log.
    pub log_gap: Option<LogGap>,
    /// Whether the group only stores offsets: no member has ever joined the group.
    pub simple: bool,
    /// Whether `members` still shows the previous generation. While a classic group rebalances, the coordinator log
    /// does not show the new members until they have synced.
    pub last_generation: bool,
    pub rebalances: RebalanceView,
    /// The topics that go into the group hash (KIP-1101), and their recent changes.
    pub metadata: Arc<GroupMetadata>,
    /// When the members and the state were last reported; `None` if never. See [`super::View::described_at`].
    pub described_at: Option<At>,
    /// When the committed offsets were last reported; `None` if never. See [`super::View::commits_at`].
    pub commits_at: Option<At>,
    /// Whether lagtop has read the group's committed offsets, or a share group's progress, even if the answer was
    /// empty.
    pub progress_read: bool,
    /// What lagtop found when it read the records at the group's committed offsets; `None` if lagtop did not read them.
    pub probes: Option<Probes>,
    /// The configuration of a KIP-848, share or streams group; `None` for other groups, and until lagtop has read it.
    pub configs: Option<BTreeMap<Name, Name>>,
    /// The group's members, sorted by member id.
    pub members: Vec<MemberView>,
    /// The partitions that the group commits to, owns or subscribes to, sorted by topic and number.
    pub partitions: Vec<PartitionView>,
    /// The group's partitions in a memory-saving form. While this is set, `members`, `partitions` and `basis` are
    /// empty. Only the dashboard and the exporter use this form.
    pub packed: Option<Box<PackedRows>>,
    pub totals: LagTotals,
    /// The number of members without partitions.
    pub idle: usize,
    /// How evenly the current assignment spreads partitions and lag; `None` if there is no assignment to evaluate.
    pub metrics: Option<Metrics>,
    /// The proposed assignment, computed on first use. See [`Self::plan`].
    pub lazy_plan: LazyPlan,
    /// The input from which assignments are planned. [`crate::diagnosis::plan::what_if()`] uses the input to simulate
    /// other changes.
    pub basis: Option<Arc<Basis>>,
    /// The write and consume rates, summed over the group's partitions.
    pub rates: Rates,
    /// The forecast of when the backlog is gone under the current assignment; `None` if there is no assignment to
    /// evaluate.
    pub drains: Option<DrainView>,
    /// The shortest and the longest likely time until the group's backlog is gone; `None` without a forecast.
    pub drain_range: Option<(Duration, Duration)>,
    /// A lower bound for the time since the group's last commit.
    pub last_commit_age: Duration,
    /// The total lag in records over at most the last 10 minutes, as evenly spaced samples, oldest first.
    pub trend: Vec<u64>,
    /// A bit mask: bit `n` is set if `trend[n]` lies in a period in which lagtop could not read the lag.
    pub trend_gaps: u64,
    /// The time from the first sample of `trend` to the last.
    pub trend_span: Duration,
    /// Whether the lag of the group's worst-performing consumer is rising or falling.
    pub direction: Direction,
    /// The age of the oldest unread record in the group's partitions.
    pub time_lag: TimeLag,
    pub judgement: Judgement,
    /// Why the group's lag rose; `None` without a backlog, and if lagtop has no data from the time of the rise.
    pub lag_rise: Option<LagRise>,
    /// The recommended actions, computed on first use. See [`Self::advice`].
    pub lazy_advice: LazyAdvice,
    /// When the group's current verdict began.
    pub standing: VerdictSince,
    /// The group's incidents, oldest first; read them with [`Self::incidents`].
    pub incident_list: Option<Arc<Vec<Incident>>>,
    /// The changes, such as deployments, that happened around the group's incidents, oldest first.
    pub changes: Vec<Change>,
    /// The number of records that the group's commits have skipped unread, since the start of its known history.
    pub skipped: u64,
    /// The start of the history that lagtop reconstructed from the timestamps of records and commits; `None` if lagtop
    /// knows only what it has observed live.
    pub lived_since: Option<At>,
    /// The group's topics whose history lagtop could not reconstruct, each with the reason.
    pub no_past: Vec<(Name, NoPast)>,
    /// The thresholds that the verdict is based on.
    pub thresholds: Thresholds,
    pub storm: Storm,
    /// Problems of this group and of its topics.
    pub problems: Vec<Problem>,
    /// What missing ACLs may hide about the group; `None` if nothing seems to be hidden.
    pub hidden: Option<Hidden>,
}

impl GroupView {
    /// The lag in records that lists show and sort by. If the current lag is unknown, this is the last known lag.
    pub(crate) fn shown_lag(&self) -> Option<u128> {
        self.totals.behind().or_else(|| self.totals.was_behind())
    }

    /// Whether the group's verdict is still OK, although its lag grows and records are produced faster than it can
    /// consume them.
    pub(crate) fn is_falling_behind(&self) -> bool {
        self.judgement.verdict == Verdict::Ok && self.is_overloaded()
    }

    pub(crate) fn is_overloaded(&self) -> bool {
        is_overloaded(self.direction, self.drains)
    }

    /// The samples of [`Self::trend`], with `None` for each sample at which lagtop could not read the lag.
    pub(crate) fn lag_chart_points(&self) -> impl Iterator<Item = Option<u64>> {
        self.trend.iter().zip(0..).map(|(lag, bit)| (self.trend_gaps.unbounded_shr(bit) & 1 == 0).then_some(*lag))
    }

    /// The group's incidents within the period of `--keep`, oldest first.
    pub fn incidents(&self) -> &[Incident] {
        self.incident_list.as_ref().map_or(&[], |list| list)
    }

    /// The group's incident that has not ended yet, if any.
    pub fn incident(&self) -> Option<&Incident> {
        self.incidents().last().filter(|incident| incident.ended.is_none())
    }

    /// Whether the group has long been unused, or has a generated id. Such a group never pages.
    pub fn is_dormant(&self) -> bool {
        self.judgement.is_dormant()
    }

    /// Whether the group is a warning or critical for something that happens now.
    pub(crate) fn is_in_live_trouble(&self) -> bool {
        self.judgement.severity <= Severity::Warn && !self.is_dormant()
    }

    /// Whether the group is dormant, and someone may miss its unread records. Nobody misses those of a generated id.
    pub(crate) fn has_dormant_backlog(&self) -> bool {
        self.is_dormant() && self.judgement.severity <= Severity::Warn
    }

    /// The short name of a current or former member.
    pub(crate) fn short_member_name(&self, who: &MemberIdentity) -> Name {
        short_name_among(&self.members, who)
    }

    /// The number of recent rebalances to display while the group rebalances too often (a storm); `None` otherwise.
    pub(crate) fn rebalance_count_in_storm(&self) -> Option<usize> {
        self.rebalances.frequency.count_in_storm(self.storm)
    }

    /// The number of members that the group really has, without members that a what-if simulation added.
    pub fn members_now(&self) -> usize {
        self.basis.as_ref().map_or(self.members.len(), |basis| basis.input.members.len())
    }

    /// When lagtop last read the group's members, committed offsets or log end offsets.
    pub fn observed_at(&self) -> Option<At> {
        self.end_offsets_read_at().max(self.described_at).max(self.commits_at)
    }

    /// The largest member lag divided by the mean; `None` without lag or members, or if a lag is unknown.
    pub fn skew(&self) -> Option<f64> {
        if self.totals.has_unknown() {
            return None;
        }
        self.metrics.as_ref().and_then(|metrics| metrics.lag_over_mean)
    }
}
