//! The partitions of a group.

use super::{by_judgement, is_in_flight};
use crate::health::PartitionLag;
use crate::model::Name;
use crate::monitor::view::{GroupView, PartitionView};
use crate::tui::state::columns::{Spec, TableColumn};
use crate::tui::state::filter::Filter;
use crate::tui::state::searched::PartitionRow;
use crate::tui::state::sorting::{Sort, SortKey, sorted};
use crate::wording::member;

/// The columns, in screen order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum PartitionColumn {
    Verdict,
    Partition,
    Commit,
    End,
    #[default]
    Lag,
    State,
    Behind,
    In,
    Out,
    Leader,
    Owner,
    Planned,
}

impl TableColumn for PartitionColumn {
    const ALL: &'static [Self] = &[
        Self::Verdict,
        Self::Partition,
        Self::Commit,
        Self::End,
        Self::Lag,
        Self::State,
        Self::Behind,
        Self::In,
        Self::Out,
        Self::Leader,
        Self::Owner,
        Self::Planned,
    ];

    fn spec(self) -> Spec {
        match self {
            Self::Verdict => Spec::down("verdict", "VERDICT", 'v'),
            Self::Partition => Spec::up("partition", "PARTITION", 'p'),
            Self::Commit => Spec::down("commit", "COMMIT", 'c'),
            Self::End => Spec::down("end", "END", 'e'),
            // Of a share group, the title is BACKLOG.
            Self::Lag => Spec::down("lag", "LAG", 'l'),
            Self::State => Spec::up("state", "STATE", 't'),
            Self::Behind => Spec::down("behind", "BEHIND", 'b'),
            Self::In => Spec::down("in", "IN/s", 'i'),
            Self::Out => Spec::down("out", "OUT/s", 'u'),
            Self::Leader => Spec::up("leader", "LEADER", 'd'),
            Self::Owner => Spec::up("now", "NOW", 'o'),
            Self::Planned => Spec::up("then", "THEN", 'n'),
        }
    }
}

fn key(group: &GroupView, partition: &PartitionView, place: usize, column: PartitionColumn) -> SortKey {
    let lag = partition.lag.records().map(|lag| if is_in_flight(partition) { 0 } else { lag });
    let owner = |place| member::label_at(group, place).map_or_else(SortKey::default, |label| SortKey::text(&label));
    match column {
        PartitionColumn::Verdict => by_judgement(&partition.judgement).then(lag),
        // Partitions are in this order already.
        PartitionColumn::Partition => SortKey::number(Some(place)),
        PartitionColumn::Commit => SortKey::number(partition.commit),
        PartitionColumn::End => SortKey::number(partition.end),
        PartitionColumn::Lag => SortKey::number(lag),
        PartitionColumn::State => SortKey::number(Some(gravity(&partition.lag))),
        PartitionColumn::Behind => SortKey::number(partition.time_lag.at_least().map(|time| time.as_millis())),
        PartitionColumn::In => SortKey::figure(partition.rates.written.map(|rate| rate.per_second)),
        PartitionColumn::Out => SortKey::figure(partition.rates.consumed.map(|rate| rate.per_second)),
        PartitionColumn::Leader => SortKey::number(partition.leader),
        PartitionColumn::Owner => owner(partition.owner),
        PartitionColumn::Planned => owner(group.planned_owner(place)),
    }
}

/// The partitions of a group that the filter accepts, sorted.
pub(crate) fn rows(group: &GroupView, sort: Sort<PartitionColumn>, filter: &Filter) -> Vec<((Name, i32), usize)> {
    let all = group.partitions.iter().enumerate();
    let shown = all.filter(|(_, row)| filter.is_empty() || filter.accepts(&PartitionRow(group, row)));
    let rows = shown.map(|(place, partition)| {
        ((partition.topic.clone(), partition.partition), place, key(group, partition, place, sort.by))
    });
    sorted(rows.collect(), sort.descending())
}

/// The rank of a state. The worst is 0.
fn gravity(lag: &PartitionLag) -> u8 {
    match lag {
        PartitionLag::Expired { .. } => 0,
        PartitionLag::NoLeader => 1,
        PartitionLag::PastEnd { .. } => 2,
        PartitionLag::TopicGone => 3,
        PartitionLag::PartitionGone => 4,
        PartitionLag::NoCommit { .. } | PartitionLag::NotInitialised { .. } => 5,
        PartitionLag::Abandoned { .. } => 6,
        PartitionLag::Stale { .. } => 7,
        PartitionLag::Unknown => 8,
        PartitionLag::Known(_) | PartitionLag::Backlog(_) => 9,
    }
}
