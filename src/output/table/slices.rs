//! The tables of topics, hosts and brokers: of all groups, or the topics of one.

use std::cmp::Reverse;
use std::sync::Arc;

use super::Priority::{Essential, Fixed, Name as RowName, Optional};
use super::cell::when;
use super::groups::WITH_WORD;
use super::sorting::SortKey;
use super::{Cell, CellContext, Column, Table};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::{Breakdown, GroupView, Slice, View};
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::wording::breakdown::noun;
use crate::output::wording::figures::rate_sum;
use crate::output::wording::verdict::ShownVerdict;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Slices;

#[derive(Clone, Copy)]
pub struct SliceRow<'a> {
    pub(crate) slice: &'a Slice,
    /// `None` for a topic of one group.
    breakdown: Option<Breakdown>,
    /// Set for a broker.
    broker: Option<BrokerState>,
}

/// The verdicts of its partitions say nothing about a broker: those that a dead one led have moved to the live ones.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum BrokerState {
    Down,
    Slow,
    Up,
}

impl BrokerState {
    fn shown(self) -> (ShownVerdict, &'static str) {
        let (severity, word) = match self {
            Self::Down => (Severity::Critical, "DOWN"),
            Self::Slow => (Severity::Warn, "SLOW"),
            Self::Up => (Severity::Ok, "UP"),
        };
        (ShownVerdict { severity, verdict: Verdict::Ok }, word)
    }
}

impl<'a> SliceRow<'a> {
    pub(crate) fn of_group(slice: &'a Slice) -> Self {
        Self { slice, breakdown: None, broker: None }
    }

    pub(crate) fn in_view(slice: &'a Slice, breakdown: Breakdown, view: &View) -> Self {
        let id =
            slice.name.raw().parse().ok().filter(|_| breakdown == Breakdown::Brokers && !view.cluster.nodes.is_empty());
        let broker = id.map(|id: i32| match view.cluster.nodes.get(&id) {
            None => BrokerState::Down,
            Some(_) if view.problems.iter().any(|problem| problem.slow_broker() == Some(id)) => BrokerState::Slow,
            Some(_) => BrokerState::Up,
        });
        Self { slice, breakdown: Some(breakdown), broker }
    }

    fn shown(self) -> (ShownVerdict, &'static str) {
        let (severity, verdict) = self.slice.worst;
        self.broker.map_or((ShownVerdict { severity, verdict }, verdict.word()), BrokerState::shown)
    }
}

/// The topics of a group that has several, the largest lag first.
pub(crate) fn topics_of(group: &Arc<GroupView>) -> Vec<Slice> {
    let rows = &group.unpacked().partitions;
    if rows.first().map(|row| &row.topic) == rows.last().map(|row| &row.topic) {
        return Vec::new();
    }
    let mut topics = View { groups: vec![Arc::clone(group)], ..View::default() }.by(Breakdown::Topics);
    // The order does not follow what is in flight.
    let is_quiet = crate::output::wording::verdict::is_quiet(group);
    topics.sort_by_key(|topic| Reverse(topic.totals.behind().filter(|_| !is_quiet)));
    topics
}

type C = Column<Slices>;

impl Table for Slices {
    type Row<'a> = SliceRow<'a>;
    const NAME: &'static str = "slices";
    const ORDER: &'static str = "verdict";
    const COLUMNS: &'static [C] = &[
        C::new("verdict", "VERDICT", Fixed, |it, cx| cx.state(it.shown().0, it.shown().1, WITH_WORD))
            .titled(|_, cx| cx.verdict_title(WITH_WORD))
            .down('v', |it| {
                let ShownVerdict { severity, verdict } = it.shown().0;
                SortKey::verdict((severity, verdict)).then(it.slice.totals.behind())
            }),
        C::new("name", "TOPIC", RowName, |it, cx| {
            if it.slice.name.is_empty() { cx.muted("none") } else { cx.name(&it.slice.name) }
        })
        .titled(|it, _| noun(it.breakdown.unwrap_or(Breakdown::Topics)).to_uppercase().into())
        .up('o', |it| match it.slice.name.raw().parse::<i32>() {
            Ok(id) => SortKey::number(Some(id)),
            Err(_) => SortKey::text(&it.slice.name),
        }),
        C::new("groups", "GROUPS", Optional(0), |it, cx| when(it.breakdown.is_some(), || groups(it.slice, cx)))
            .down('g', |it| SortKey::count(it.slice.groups.len()))
            .shrinks_to(8),
        C::new("coordinates", "COORDINATES", Optional(1), |it, _| {
            when(it.breakdown == Some(Breakdown::Brokers), || it.slice.coordinates.to_string())
        })
        .down('c', |it| SortKey::count(it.slice.coordinates))
        .figures(3),
        C::new("partitions", "PARTITIONS", Optional(4), |it, _| it.slice.partitions.to_string().into())
            .down('p', |it| SortKey::count(it.slice.partitions))
            .figures(3),
        C::new("lag", "LAG", Essential(0), |it, cx| cx.lag(&it.slice.totals, it.slice.totals.behind()))
            .down('l', |it| SortKey::number(it.slice.totals.behind()))
            .figures(6),
        C::new("behind", "BEHIND", Essential(1), |it, cx| {
            cx.behind(it.slice.time_lag, it.slice.totals.behind().is_some())
        })
        .down('b', |it| SortKey::time(it.slice.time_lag))
        .figures(7),
        C::new("in", "IN/s", Optional(5), |it, cx| rate_sum(it.slice.rates.written, cx.look).into())
            .down('i', |it| SortKey::rate(it.slice.rates.written))
            .figures(5),
        C::new("out", "OUT/s", Optional(6), |it, cx| rate_sum(it.slice.rates.consumed, cx.look).into())
            .down('u', |it| SortKey::rate(it.slice.rates.consumed))
            .figures(5),
        C::new("members", "MEMBERS", Optional(2), |it, _| {
            let idle = when(it.slice.idle > 0, || format!(" ({} idle)", it.slice.idle));
            when(it.breakdown != Some(Breakdown::Brokers), || Cell::from(format!("{:>3}", it.slice.members)).then(idle))
        })
        .down('m', |it| SortKey::count(it.slice.members)),
    ];
}

fn groups(slice: &Slice, cx: &CellContext<'_>) -> Cell {
    match (slice.groups.len(), slice.in_trouble) {
        (all, 0) => all.to_string().into(),
        (all, trouble) => {
            let wordings = [format!("{all} ({trouble} in trouble)"), format!("{all} ({trouble})"), all.to_string()];
            cx.paint(Role::Warn, text::first_fitting(wordings, cx.room))
        }
    }
}
