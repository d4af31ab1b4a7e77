//! A group as one poll and its evidence show it, before any forecast or verdict. All later stages read this, and none
//! changes it.

use std::collections::BTreeMap;
use std::time::Duration;

use super::layout::Membership;
use super::{LagTotals, PartitionView, Rates, StartPosition, Thresholds, TimeLag};
use crate::assign::program::Program;
use crate::diagnosis::rebalances::{RebalanceSummary, Storm};
use crate::model::{At, GroupKind, GroupState, Name, NoPast, Problem};

#[derive(Debug, Clone, Default, PartialEq)]
pub struct ObservedGroup {
    pub id: Name,
    pub kind: GroupKind,
    pub state: GroupState,
    pub assignor: Option<Name>,
    /// The id of the broker that coordinates the group.
    pub coordinator: Option<i32>,
    /// The generation (classic) or group epoch (KIP-848, share, streams). Only the coordinator log provides this value.
    pub epoch: Option<i32>,
    /// The epoch that the target assignment was computed for.
    pub assignment_epoch: Option<i32>,
    /// Whether the group only stores offsets: no member has ever joined the group.
    pub simple: bool,
    /// When the members and the state were last reported; `None` if never.
    pub described_at: Option<At>,
    /// Whether lagtop has read the group's committed offsets, or a share group's progress, even if the answer was
    /// empty.
    pub progress_read: bool,
    /// The configuration of a KIP-848, share or streams group; `None` for other groups, and until lagtop has read it.
    pub configs: Option<BTreeMap<Name, Name>>,
    pub(crate) membership: Membership,
    pub rebalances: RebalanceSummary,
    /// How long a cooperative group has been rebalancing, if it has revoked partitions in a first round and awaits the
    /// second. The broker reports such a group as Stable.
    pub(crate) wait_for_second_cooperative_round: RebalanceDuration,
    /// The partitions that the group commits to, owns or subscribes to, sorted by topic and number.
    pub partitions: Vec<PartitionView>,
    pub totals: LagTotals,
    /// The age of the oldest unread record in the group's partitions.
    pub time_lag: TimeLag,
    /// The write and consume rates, summed over the group's partitions.
    pub rates: Rates,
    /// A lower bound for the time since the group's last commit.
    pub last_commit_age: Duration,
    /// The latest time at which a group without consumers can have stopped.
    pub(crate) stopped_by: Option<At>,
    /// Whether it had stopped shortly before lagtop began, and has not run since.
    pub(crate) was_found_stopped: bool,
    /// The part of the lost records that is in topics which the group has dropped.
    pub(crate) lost_in_dropped_topics: u128,
    /// Where the group begins in a partition without a commit.
    pub(crate) start_position: StartPosition,
    /// The client library that the user named: with `--assume-client`, in a group's rule, or in the application's
    /// configuration file.
    pub(crate) configured_program: Option<&'static Program>,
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

/// Whether these are the partitions of a scheduled job, whose members come and go by design.
pub(crate) fn runs_on_schedule(partitions: &[PartitionView]) -> bool {
    !partitions.is_empty() && partitions.iter().all(|partition| partition.signs.run_period.is_some())
}

/// How long a rebalance has lasted, and whether that duration is only a lower bound; `None` without a rebalance.
pub(crate) type RebalanceDuration = Option<(Duration, bool)>;

/// The part of a group that missing ACLs may hide. Brokers silently leave out the topics on which the principal lacks
/// DESCRIBE.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Hidden {
    /// The broker returned no commits at all for the group. It may have left them out for lack of DESCRIBE on their
    /// topics.
    Commits,
    /// The group is known to read this many topics on which lagtop lacks DESCRIBE.
    Topics(usize),
    /// lagtop lacks the permission to read the group's members or commits.
    Group,
    /// A share group's progress in some topics is not known, because lagtop cannot read the topics' names or some of
    /// the group's records.
    Shares,
    /// Some commits are visible, but the principal lacks DESCRIBE on some topics, so the group may have more commits.
    More,
}

impl ObservedGroup {
    /// The lag in records that lists show and sort by. If the current lag is unknown, this is the last known lag.
    pub(crate) fn shown_lag(&self) -> Option<u128> {
        self.totals.behind().or_else(|| self.totals.was_behind())
    }
    /// The number of recent rebalances to display while the group rebalances too often (a storm); `None` otherwise.
    pub(crate) fn rebalance_count_in_storm(&self) -> Option<usize> {
        self.rebalances.frequency.count_in_storm(self.storm)
    }
}
