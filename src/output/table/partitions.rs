//! The table of a group's partitions: commit, log end offset, lag with its state, current owner and planned owner.

use std::borrow::Cow;

use super::Priority::{Essential, Fixed, Name as RowName, Optional};
use super::cell::{or_dash, when};
use super::sorting::SortKey;
use super::{Cell, CellContext, Column, Medium, Table};
use crate::diagnosis::evidence::{PartitionLag, PartitionView};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::verdict::Judgement;
use crate::diagnosis::view::GroupView;
use crate::model::GroupKind;
use crate::output::look::theme::Role;
use crate::output::wording::figures::rate;
use crate::output::wording::plan_effect::shown_plan;
use crate::output::wording::{member, verdict};

/// The least width with room for the verdict's word.
const WITH_WORD: usize = 80;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Partitions;

#[derive(Clone, Copy)]
pub struct PartitionRow<'a> {
    pub(crate) group: &'a GroupView,
    pub(crate) partition: &'a PartitionView,
    pub(crate) judgement: &'a Judgement,
    /// Its index in the group.
    pub(crate) index: usize,
}

impl<'a> PartitionRow<'a> {
    pub(crate) fn at(group: &'a GroupView, index: usize) -> Option<Self> {
        Some(Self {
            group,
            partition: group.partitions.get(index)?,
            judgement: group.partition_judgements.get(index)?,
            index,
        })
    }

    pub(crate) fn all(group: &'a GroupView) -> impl Iterator<Item = Self> + Clone {
        (0..).map_while(|index| Self::at(group, index))
    }

    fn is_shared(self) -> bool {
        self.group.kind == GroupKind::Share
    }

    /// The title for a share group, or else the usual one.
    fn title(self, shared: &'static str, usual: &'static str) -> Cow<'static, str> {
        if self.is_shared() { shared } else { usual }.into()
    }

    fn commit(self) -> Option<i64> {
        if self.is_shared() { self.partition.share.and_then(|share| share.start) } else { self.partition.commit }
    }

    fn by_member(self, index: Option<usize>) -> SortKey {
        member::label_at(self.group, index).map_or_else(SortKey::default, |name| SortKey::text(&name))
    }
}

type C = Column<Partitions>;

impl Table for Partitions {
    type Row<'a> = PartitionRow<'a>;
    const NAME: &'static str = "partitions";
    const ORDER: &'static str = "lag";
    const COLUMNS: &'static [C] = &[
        C::new("verdict", "VERDICT", Fixed, |it, cx| cx.verdict(verdict::shown(it.judgement, true), WITH_WORD))
            .titled(|_, cx| cx.verdict_title(WITH_WORD))
            .down('v', |it| SortKey::verdict(it.judgement.rank()).then(backlog(it))),
        C::new("partition", "PARTITION", RowName, |it, cx| {
            cx.name(&it.partition.topic).then(format!("-{}", it.partition.partition))
        })
        .up('p', |it| SortKey::count(it.index)),
        C::new("commit", "COMMIT", Optional(2), |it, _| or_dash(it.commit()))
            .titled(|it, _| it.title("START", "COMMIT"))
            .down('c', |it| SortKey::number(it.commit()))
            .figures(7),
        C::new("end", "END", Optional(3), |it, _| or_dash(it.partition.end))
            .down('e', |it| SortKey::number(it.partition.end))
            .figures(6),
        C::new("lag", "LAG", Essential(0), |it, cx| or_dash(verdict::lag(it.partition, cx.look)))
            .titled(|it, _| it.title("BACKLOG", "LAG"))
            .down('l', |it| SortKey::number(it.partition.lag.records()))
            .initially(|it| SortKey::number(backlog(it)))
            .figures(6),
        C::new("state", "STATE", Essential(1), |it, cx| {
            let words = verdict::unusual_state(it.partition, cx.view.now);
            cx.paint(verdict::lag_role(&it.partition.lag).unwrap_or(Role::Text), words)
        })
        .up('t', |it| SortKey::number(Some(gravity(&it.partition.lag))))
        .shrinks_to(10),
        C::new("behind", "BEHIND", Optional(4), |it, cx| {
            when(!it.is_shared(), || cx.behind(it.partition.time_lag, it.partition.lag.records().is_some()))
        })
        .down('b', |it| SortKey::time(it.partition.time_lag))
        .figures(7),
        C::new("in", "IN/s", Optional(5), |it, _| when(!it.is_shared(), || rate(it.partition.rates.written)))
            .down('i', |it| SortKey::rate(it.partition.rates.written))
            .figures(5),
        C::new("out", "OUT/s", Optional(6), |it, _| when(!it.is_shared(), || rate(it.partition.rates.consumed)))
            .down('u', |it| SortKey::rate(it.partition.rates.consumed))
            .figures(5),
        C::new("leader", "LEADER", Optional(7), |it, _| or_dash(it.partition.leader))
            .up('d', |it| SortKey::number(it.partition.leader))
            .figures(1),
        C::new("now", "CONSUMER", Optional(0), owner).up('o', |it| it.by_member(it.partition.owner)).shrinks_to(16),
        C::new("then", "THEN", Optional(1), planned)
            .up('n', |it| it.by_member(it.group.planned_owner(it.index)))
            .shrinks_to(18)
            .only(Medium::Screen),
    ];
}

/// The lag, unless it is only what is in flight between two commits. That changes with every poll, so it does not decide
/// the order of rows.
pub(super) fn backlog(PartitionRow { partition, judgement, .. }: PartitionRow<'_>) -> Option<u64> {
    let is_in_flight = partition.rates.in_flight && judgement.verdict == Verdict::Ok;
    partition.lag.records().map(|lag| if is_in_flight { 0 } else { lag })
}

fn owner(row: PartitionRow<'_>, cx: &CellContext<'_>) -> Cell {
    if !row.is_shared() {
        return member::label_at(row.group, row.partition.owner).map_or_else(|| "-".into(), |name| cx.name(&name));
    }
    // Several members of a share group may hold a partition.
    let mut holders = row.group.members.iter().filter(|it| it.partitions.iter().flatten().any(|it| *it == row.index));
    let Some(first) = holders.next() else { return "-".into() };
    let more = holders.count();
    cx.name(&first.name()).then(when(more > 0, || format!(" +{more}")))
}

fn planned(row: PartitionRow<'_>, cx: &CellContext<'_>) -> Cell {
    when(shown_plan(row.group).is_some(), || match row.group.planned_owner(row.index) {
        owner if owner == row.partition.owner => cx.muted("="),
        owner => {
            let name = member::label_at(row.group, owner).map_or_else(|| "-".into(), |name| cx.name(&name));
            Cell::from(format!("{} ", cx.look.glyphs().to)).then(name)
        }
    })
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
