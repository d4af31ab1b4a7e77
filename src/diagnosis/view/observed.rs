//! A group as one poll and its evidence show it, before any forecast or verdict. All later stages read this, and none
//! changes it.

use std::time::Duration;

use super::{PartitionView, Rates, RebalanceView};
use crate::assign::program::Program;
use crate::diagnosis::evidence::{LagTotals, StartPosition, Thresholds, TimeLag};
use crate::diagnosis::rebalances::Storm;
use crate::diagnosis::verdict::{Hidden, Membership, RebalanceDuration};
use crate::model::{At, GroupKind, GroupState, Name, NoPast, Problem};

/// A field without a comment is documented at its namesake in [`super::GroupView`].
#[derive(Debug, Default)]
pub(crate) struct ObservedGroup {
    pub id: Name,
    pub kind: GroupKind,
    pub state: GroupState,
    pub assignor: Option<Name>,
    pub coordinator: Option<i32>,
    pub epoch: Option<i32>,
    pub assignment_epoch: Option<i32>,
    pub simple: bool,
    pub described_at: Option<At>,
    pub progress_read: bool,
    pub membership: Membership,
    pub rebalances: RebalanceView,
    /// How long a cooperative group has been rebalancing, if it has revoked partitions in a first round and awaits the
    /// second. The broker reports such a group as Stable.
    pub wait_for_second_cooperative_round: RebalanceDuration,
    /// The rows have no verdicts yet. Stages that need those read them from the `verdict` and `assessment` stages.
    pub partitions: Vec<PartitionView>,
    pub totals: LagTotals,
    pub time_lag: TimeLag,
    pub rates: Rates,
    pub last_commit_age: Duration,
    /// Where the group begins in a partition without a commit.
    pub start_position: StartPosition,
    /// The client library that the user named: with `--assume-client`, in a group's rule, or in the application's
    /// configuration file.
    pub configured_program: Option<&'static Program>,
    pub lived_since: Option<At>,
    pub no_past: Vec<(Name, NoPast)>,
    pub thresholds: Thresholds,
    pub storm: Storm,
    pub problems: Vec<Problem>,
    pub hidden: Option<Hidden>,
}

/// Whether these are the partitions of a scheduled job, whose members come and go by design.
pub(crate) fn runs_on_schedule(partitions: &[PartitionView]) -> bool {
    !partitions.is_empty() && partitions.iter().all(|partition| partition.signs.run_period.is_some())
}
