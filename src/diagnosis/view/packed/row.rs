//! A compact form of a [`PartitionView`], at most a quarter of its size. The form leaves out only
//! the fields that the group's layout stores.

use super::compact::{Compact, PackedCount, PackedMillis, PackedNanos, PackedOption, PackedRate, PackedTimeLag};
use crate::diagnosis::evidence::layout::GroupLayout;
use crate::diagnosis::evidence::recovery::RecoveryShare;
use crate::diagnosis::evidence::{
    AgeTrend, CatchUpForecast, CommitSigns, Direction, Duty, LossDeadline, PartitionEvidence, PartitionLag,
    PartitionView, TimeLag, TimeLagLimit,
};
use crate::model::At;

/// The rows of a group. What only some rows need is in lists of its own, in the order of the rows. Each poll replaces
/// the rows of all groups, and a box for each row would make that slow.
#[derive(Debug, PartialEq)]
pub(crate) struct PackedPartitions {
    rows: Box<[PackedRow]>,
    backlogs: Box<[BacklogFields]>,
    whole_rows: Box<[PartitionView]>,
    /// The limit of all packed rows. Only a learned limit can differ between the partitions of a group.
    time_lag_limit: TimeLagLimit,
}

#[derive(Debug, Clone, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "nearly all rows are plain")]
pub(crate) enum PackedRow {
    Packed {
        lag: u64,
        end_at: At,
        common: CommonFields,
        has_backlog_fields: bool,
    },
    /// A row that does not fit the compact form: its lag is unknown, or a rarely used field is set.
    Whole,
}

/// Declares a struct that stores fields of a [`PartitionView`], each in a [`Compact`] form. `silent in signs` stands
/// for `signs.silent`. Packing and unpacking use the same list of fields, so they cannot disagree.
macro_rules! packed {
    ($(#[$meta:meta])* $name:ident { $($field:ident $(in $part:ident)?: $compact:ty,)* }) => {
        $(#[$meta])*
        #[derive(Debug, Clone, PartialEq)]
        pub(crate) struct $name { $($field: $compact,)* }

        impl $name {
            fn pack(row: &PartitionView) -> Option<Self> {
                Some(Self { $($field: Compact::pack(row $(.$part)? .$field)?,)* })
            }

            fn unpack_into(&self, row: &mut PartitionView) {
                $(row $(.$part)? .$field = self.$field.unpack();)*
            }
        }
    };
}

packed!(
    /// The fields that are stored for every partition with a known lag.
    CommonFields {
        commit: PackedOption<PackedCount>,
        start: PackedOption<PackedCount>,
        end: PackedOption<PackedCount>,
        stable: PackedOption<PackedCount>,
        lag_may_be_transaction_marker: bool,
        may_hide_late_records: bool,
        time_lag: PackedTimeLag,
        lag_trend: Direction,
        written in rates: PackedOption<PackedRate>,
        consumed in rates: PackedOption<PackedRate>,
        in_flight in rates: bool,
        two_steps in rates: PackedOption<PackedCount>,
        awaits_commit in rates: bool,
        watched in signs: PackedNanos,
        silent in signs: PackedMillis,
        patience in signs: PackedNanos,
        stalled_for in signs: PackedMillis,
        moves in signs: bool,
        has_moved in signs: bool,
        repeats in signs: bool,
        owner_moves in signs: bool,
        unheld in signs: bool,
        alone in signs: bool,
        in_turn in signs: bool,
        new_owners in signs: u8,
        group_committed in signs: bool,
        record_found in signs: bool,
        arrives in signs: bool,
    }
);

packed!(
    /// The fields that keep their default values unless the partition has a backlog.
    #[derive(Default)]
    BacklogFields {
        doubtful: u64,
        offsets_possibly_without_records: u64,
        delayed_lag_measurement: Option<(At, bool)>,
        may_delay_records_on_purpose: bool,
        loses_records_before_drain: bool,
        recovery: Option<RecoveryShare>,
        catch_up_forecast: CatchUpForecast,
        owner_trend in signs: Option<Direction>,
        age_trend in signs: Option<AgeTrend>,
        duty in signs: Duty,
        loss_deadline in signs: Option<LossDeadline<At>>,
        awaits_fetch in signs: bool,
        uncommitted in rates: u64,
        since_commit in rates: u64,
        slowest in rates: Option<f32>,
        slowest_before in rates: Option<f32>,
    }
);

impl PackedPartitions {
    pub(crate) fn of(partitions: &[PartitionView]) -> Self {
        let (mut backlogs, mut whole_rows) = (Vec::new(), Vec::new());
        let time_lag_limit = partitions.first().map_or_default(|row| row.time_lag_limit);
        let rows = partitions.iter().enumerate().map(|(index, partition)| {
            let packed = PackedRow::try_pack(partition).filter(|_| partition.time_lag_limit == time_lag_limit);
            let Some((row, backlog)) = packed else {
                whole_rows.push(partition.clone());
                return PackedRow::Whole;
            };
            if matches!(row, PackedRow::Packed { has_backlog_fields: true, .. }) {
                // If one row has a backlog, the others usually have one too.
                backlogs.reserve_exact(partitions.len() - index);
                backlogs.push(backlog);
            }
            row
        });
        Self { rows: rows.collect(), backlogs: backlogs.into(), whole_rows: whole_rows.into(), time_lag_limit }
    }

    pub(super) fn len(&self) -> usize {
        self.rows.len()
    }

    /// `layout` is the layout that the group had when they were packed.
    pub(crate) fn unpack(&self, layout: &GroupLayout) -> Vec<PartitionView> {
        let (mut backlogs, mut whole_rows) = (self.backlogs.iter(), self.whole_rows.iter());
        let mut partitions = Vec::with_capacity(self.rows.len());
        for (packed, (topic, partition)) in self.rows.iter().zip(layout.partitions()) {
            let PackedRow::Packed { lag, end_at, ref common, has_backlog_fields } = *packed else {
                partitions.extend(whole_rows.next().cloned());
                continue;
            };
            let mut row = PartitionView {
                topic: topic.name.clone(),
                partition: partition.number,
                end_at: Some(end_at),
                evidence: PartitionEvidence {
                    lag: PartitionLag::Known(lag),
                    open_transaction_age: TimeLag::None,
                    time_lag_limit: self.time_lag_limit,
                    ..PartitionEvidence::default()
                },
                owner: partition.owner(),
                subscribed: topic.has_subscriber,
                leader: partition.leader,
                ..PartitionView::default()
            };
            common.unpack_into(&mut row);
            if has_backlog_fields && let Some(backlog) = backlogs.next() {
                backlog.unpack_into(&mut row);
            }
            partitions.push(row);
        }
        partitions
    }
}

impl PackedRow {
    /// Converts a partition row to the compact form; `None` if that would lose a value. The pattern in the body checks
    /// that every field without compact storage has its usual value.
    fn try_pack(row: &PartitionView) -> Option<(Self, BacklogFields)> {
        let PartitionView {
            end_at: Some(end_at),
            is_unpaired: false,
            without_records: 0,
            share: None,
            denied: false,
            ..
        } = *row
        else {
            return None;
        };
        let PartitionEvidence {
            lag: PartitionLag::Known(lag),
            unread_records_without_commit: 0,
            records_behind_open_transaction: 0,
            open_transaction_age: TimeLag::None,
            awaits_transaction: false,
            is_left_behind: false,
            is_late_only_by_interpolation: false,
            signs: CommitSigns { crash_loop: None, run_period: None, away: None, rewound: None, skipped: None, .. },
            ..
        } = row.evidence
        else {
            return None;
        };
        let (common, backlog) = (CommonFields::pack(row)?, BacklogFields::pack(row)?);
        Some((Self::Packed { lag, end_at, common, has_backlog_fields: backlog != BacklogFields::default() }, backlog))
    }
}
