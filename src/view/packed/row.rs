//! A partition of a group in a fifth of the room of its view. Nothing is lost but its judgement, and what the layout has.

use super::compact::{Compact, Count, Millis, Nanos, Optional, PackedAge, PackedRate};
use super::layout::{PartitionLayout, TopicLayout};
use crate::evidence::{AgeTrend, CommitSigns, Direction, Dormancy, PartitionLag, TimeLag};
use crate::model::At;
use crate::verdict::Judgement;
use crate::view::PartitionView;

#[derive(Debug, Clone, PartialEq)]
#[allow(clippy::large_enum_variant, reason = "nearly all rows are plain")]
pub(crate) enum PackedRow {
    Plain {
        lag: u64,
        end_at: At,
        figures: Figures,
        backlog: Option<Box<Backlog>>,
    },
    /// Its lag is not known, or something rare has happened to it.
    Whole(Box<PartitionView>),
}

/// Declares a struct that keeps fields of a [`PartitionView`], each in a [`Compact`] form. `silent in signs` stands for
/// `signs.silent`. One list serves both directions, so they cannot disagree.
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
    /// What every partition with a known lag has.
    Figures {
        commit: Optional<Count>,
        start: Optional<Count>,
        end: Optional<Count>,
        stable: Optional<Count>,
        control_record: bool,
        time_lag: PackedAge,
        direction: Direction,
        written in rates: Optional<PackedRate>,
        consumed in rates: Optional<PackedRate>,
        in_flight in rates: bool,
        two_steps in rates: Optional<Count>,
        awaits_commit in rates: bool,
        watched in signs: Nanos,
        silent in signs: Millis,
        patience in signs: Nanos,
        stalled_for in signs: Millis,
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
    /// What a partition lacks while it keeps up.
    #[derive(Default)]
    Backlog {
        doubtful: u64,
        may_wait: bool,
        owner_trend in signs: Option<Direction>,
        age_trend in signs: Option<AgeTrend>,
        dormancy in signs: Option<Dormancy>,
        uncommitted in rates: u64,
        since_commit in rates: u64,
        slowest in rates: Option<f32>,
        slowest_before in rates: Option<f32>,
    }
);

impl PackedRow {
    pub(crate) fn of(row: &PartitionView) -> Self {
        let whole = || Self::Whole(Box::new(PartitionView { judgement: Judgement::default(), ..row.clone() }));
        Self::plain(row).unwrap_or_else(whole)
    }

    /// The pattern has every field that neither the lists above nor the layout keep. These types are released, so they
    /// get no more.
    fn plain(row: &PartitionView) -> Option<Self> {
        let PartitionView {
            lag: PartitionLag::Known(lag),
            end_at: Some(end_at),
            is_unpaired: false,
            open_transaction: 0,
            open_for: TimeLag::None,
            without_records: 0,
            unresolved: None,
            share: None,
            denied: false,
            signs:
                CommitSigns {
                    crash_loop: None,
                    run_period: None,
                    away: None,
                    rewound: None,
                    skipped: None,
                    time_to_loss: None,
                    ..
                },
            ..
        } = *row
        else {
            return None;
        };
        let backlog = Some(Backlog::pack(row)?).filter(|backlog| *backlog != Backlog::default());
        Some(Self::Plain { lag, end_at, figures: Figures::pack(row)?, backlog: backlog.map(Box::new) })
    }

    pub(crate) fn unpack(&self, topic: &TopicLayout, partition: PartitionLayout) -> PartitionView {
        let (lag, end_at, figures, backlog) = match self {
            Self::Plain { lag, end_at, figures, backlog } => (*lag, *end_at, figures, backlog),
            Self::Whole(row) => return PartitionView::clone(row),
        };
        let mut row = PartitionView {
            topic: topic.name.clone(),
            partition: partition.number,
            lag: PartitionLag::Known(lag),
            end_at: Some(end_at),
            open_for: TimeLag::None,
            owner: partition.owner(),
            subscribed: topic.subscribed,
            leader: partition.leader,
            ..PartitionView::default()
        };
        figures.unpack_into(&mut row);
        if let Some(backlog) = backlog {
            backlog.unpack_into(&mut row);
        }
        row
    }
}
