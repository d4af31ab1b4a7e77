//! The members of a group.

use super::{by_drain, by_judgement, is_in_flight};
use crate::model::Name;
use crate::monitor::view::{GroupView, MemberView};
use crate::tui::state::columns::{Spec, TableColumn};
use crate::tui::state::filter::Filter;
use crate::tui::state::searched::MemberRow;
use crate::tui::state::sorting::{Sort, SortKey, sorted};
use crate::wording::member;
use crate::wording::plan_effect::{is_bystander, shown_plan};

/// The columns: those of the current assignment, then those of the plan.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum MemberColumn {
    Verdict,
    Member,
    Host,
    Partitions,
    #[default]
    Lag,
    Behind,
    PlannedLag,
    PlannedPartitions,
    /// The lag that the plan takes from the member.
    Moves,
    Drains,
}

impl TableColumn for MemberColumn {
    const ALL: &'static [Self] = &[
        Self::Verdict,
        Self::Member,
        Self::Host,
        Self::Partitions,
        Self::Lag,
        Self::Behind,
        Self::PlannedLag,
        Self::PlannedPartitions,
        Self::Moves,
        Self::Drains,
    ];

    fn spec(self) -> Spec {
        match self {
            Self::Verdict => Spec::down("verdict", "VERDICT", 'v'),
            Self::Member => Spec::up("member", "MEMBER", 'm'),
            Self::Host => Spec::up("host", "HOST", 'h'),
            Self::Partitions => Spec::down("partitions", "PART", 'p'),
            Self::Lag => Spec::down("lag", "LAG", 'l'),
            Self::Behind => Spec::down("behind", "BEHIND", 'b'),
            Self::PlannedLag => Spec::down("planned-lag", "LAG", 'a'),
            Self::PlannedPartitions => Spec::down("planned-partitions", "PART", 't'),
            Self::Moves => Spec::down("moves", "MOVES", 'o'),
            Self::Drains => Spec::down("drains", "DRAINS", 'd'),
        }
    }
}

fn key(group: &GroupView, member: &MemberView, place: usize, column: MemberColumn, shows_plan: bool) -> SortKey {
    let planned = || group.plan()?.members.get(place);
    let held = member.partitions.as_ref().map_or(0, Vec::len);
    let partitions = member.partitions.iter().flatten().filter_map(|index| group.partitions.get(*index));
    let in_flight =
        partitions.filter(|partition| is_in_flight(partition)).filter_map(|partition| partition.lag.records());
    let lag = member::lag_now(group, member, place).saturating_sub(in_flight.map(u128::from).sum());
    match column {
        MemberColumn::Verdict => by_judgement(&member.judgement).then(Some(lag)),
        MemberColumn::Member => SortKey::text(&member.name()),
        MemberColumn::Host => SortKey::text(&member::host(member)),
        MemberColumn::Partitions => SortKey::number(Some(held)),
        // Beside a plan, those that give or receive a backlog come first, and those without any last.
        MemberColumn::Lag if shows_plan => {
            let rank =
                if planned().is_some_and(|it| it.moves_backlog) { 2 } else { u128::from(!is_bystander(group, place)) };
            SortKey::number(Some((rank << 100) + lag)).then(Some(held))
        }
        MemberColumn::Lag => SortKey::number(Some(lag)).then(Some(held)),
        MemberColumn::Behind => SortKey::number(member.time_lag.at_least().map(|time| time.as_millis())),
        MemberColumn::PlannedLag => SortKey::number(planned().map(|planned| planned.lag)),
        MemberColumn::PlannedPartitions => SortKey::number(planned().map(|planned| planned.partitions)),
        MemberColumn::Moves => SortKey::number(group.member_gain(place)),
        MemberColumn::Drains => planned().map_or_else(SortKey::default, |planned| by_drain(planned.drain)),
    }
}

/// The members of a group that the filter accepts, sorted.
pub(crate) fn rows(group: &GroupView, sort: Sort<MemberColumn>, filter: &Filter) -> Vec<(Name, usize)> {
    let (all, shows_plan) = (group.members.iter().enumerate(), shown_plan(group).is_some());
    let shown = all.filter(|(_, member)| filter.is_empty() || filter.accepts(&MemberRow(group, member)));
    let mut shown: Vec<(Name, &MemberView, usize)> =
        shown.map(|(place, member)| (member.name(), member, place)).collect();
    shown.sort_by(|(a, ..), (b, ..)| a.cmp(b));
    let rows = shown.into_iter().map(|(_, member, place)| {
        let key = key(group, member, place, sort.by, shows_plan);
        (member.id.clone(), place, key)
    });
    sorted(rows.collect(), sort.descending())
}
