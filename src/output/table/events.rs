//! The tables of events: those of all groups, and the rebalances of one.

use std::borrow::Cow;

use super::Priority::{Essential, Fixed, Name as RowName, Optional};
use super::cell::when;
use super::sorting::SortKey;
use super::{Cell, CellContext, Column, Table};
use crate::diagnosis::rebalances::{CauseKind, GroupEventKind, Rebalance};
use crate::model::{Name, Wall};
use crate::output::look::theme::Role;
use crate::output::wording::event::{self, Event};
use crate::output::wording::figures::duration;
use crate::output::wording::verdict::ShownVerdict;
use crate::output::wording::{cause, rebalance};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Events;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Rebalances;

#[derive(Clone, Copy)]
pub struct EventRow<'a> {
    pub(crate) event: Event<'a>,
    /// The newest event has index 0.
    pub(crate) index: usize,
    /// Set if the row also stands for earlier events like it.
    pub(crate) series: Option<Series>,
}

/// Events of one group that are alike, and follow each other closely.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Series {
    pub count: usize,
    pub since: Wall,
}

impl<'a> EventRow<'a> {
    pub(crate) fn new(event: Event<'a>, index: usize) -> Self {
        Self { event, index, series: None }
    }

    fn finished(self) -> Option<&'a Rebalance> {
        if let Event::Rebalance(_, rebalance) = self.event { Some(rebalance) } else { None }
    }

    /// The generations or epochs before and after a rebalance.
    fn epochs(self) -> Option<(Option<i32>, Option<i32>)> {
        match self.event {
            Event::Rebalance(_, rebalance) => Some((rebalance.from, rebalance.to)),
            Event::Ongoing(_, ongoing) => Some((ongoing.from, ongoing.to)),
            Event::Other(_) => None,
        }
    }

    /// Ongoing rebalances, and those that lost a member, stand out.
    fn role(self) -> Role {
        let is_loss = |kind: &CauseKind| matches!(kind, CauseKind::Left { .. } | CauseKind::StaticExpired(_));
        match self.event {
            Event::Ongoing(..) => Role::Warn,
            Event::Rebalance(_, rebalance) if rebalance.causes.iter().any(|cause| is_loss(&cause.kind)) => Role::Warn,
            Event::Rebalance(..) => Role::Text,
            Event::Other(other) => match other.what {
                GroupEventKind::Verdict { severity, to: verdict, .. } => ShownVerdict { severity, verdict }.role(),
                GroupEventKind::Rebalance(_)
                | GroupEventKind::Created
                | GroupEventKind::StaticRestarted(_)
                | GroupEventKind::Metadata { .. }
                | GroupEventKind::SharedCause { has_ended: true, .. }
                | GroupEventKind::Unwatched
                | GroupEventKind::Deleted
                | GroupEventKind::TypeChanged { .. }
                | GroupEventKind::StaticAway(_) => Role::Text,
                GroupEventKind::CommitsBack { .. }
                | GroupEventKind::Skipped { .. }
                | GroupEventKind::TopicLeft { .. } => Role::Warn,
                GroupEventKind::OtherCluster { .. } | GroupEventKind::SharedCause { .. } => Role::Critical,
            },
        }
    }
}

type E = Column<Events>;

impl Table for Events {
    type Row<'a> = EventRow<'a>;
    const NAME: &'static str = "events";
    const ORDER: &'static str = "time";
    const COLUMNS: &'static [E] = &[
        E::new("time", "TIME", Fixed, time).titled(time_title).down('t', by_time),
        E::new("group", "GROUP", RowName, |it, cx| {
            let is_cluster_event = matches!(it.event, Event::Other(event) if event.what.is_cluster_event());
            when(!is_cluster_event, || cx.name(it.event.group()))
        })
        .up('g', |it| SortKey::text(it.event.group())),
        E::new("event", "EVENT", Optional(0), |it, cx| cx.paint(it.role(), event::kind_of(&it.event)))
            .up('e', |it| SortKey::text(&Name::new(event::kind_of(&it.event))))
            .width(14),
        E::new("what", "WHAT", Essential(0), what).up('w', by_what).sentences(48),
    ];
}

type R = Column<Rebalances>;

impl Table for Rebalances {
    type Row<'a> = EventRow<'a>;
    const NAME: &'static str = "rebalances";
    const ORDER: &'static str = "time";
    const COLUMNS: &'static [R] = &[
        R::new("time", "TIME", Fixed, time).titled(time_title).down('t', by_time),
        R::new("epoch", "EPOCH", Optional(2), |it, cx| {
            it.epochs().map_or_else(Cell::default, |(from, to)| cx.muted(rebalance::epochs(from, to, cx.look)))
        })
        .titled(|it, cx| cx.view.group(it.event.group()).map_or("EPOCH", |it| rebalance::epochs_title(&it.kind)).into())
        .down('e', |it| SortKey::number(it.epochs().and_then(|(_, to)| to))),
        R::new("took", "TOOK", Optional(0), took)
            .down('k', |it| match it.event {
                Event::Ongoing(_, ongoing) => SortKey::number(Some(ongoing.lasting.as_millis())),
                _ => SortKey::number(it.finished().map(|rebalance| rebalance.took.known().as_millis())),
            })
            .figures(5),
        R::new("why", "WHY", Essential(0), what).up('w', by_what).sentences(48),
        R::new("moved", "MOVED", Optional(1), |it, _| it.finished().map_or_default(rebalance::moved).into()).down(
            'm',
            |it| {
                let moves = it.finished().and_then(|rebalance| rebalance.moves.as_ref());
                SortKey::number(moves.map(|moves| moves.moved + moves.taken + moves.dropped))
            },
        ),
    ];
}

fn time(row: EventRow<'_>, cx: &CellContext<'_>) -> Cell {
    let now = || cx.paint(Role::Warn, "now");
    row.event.wall().map_or_else(now, |wall| cx.look.zone.time(wall, cx.view.wall(cx.now)).into())
}

/// The title with the current UTC offset, such as `TIME +02` or `TIME UTC`.
fn time_title(_: EventRow<'_>, cx: &CellContext<'_>) -> Cow<'static, str> {
    crate::output::wording::time::title(cx.look, cx.view.wall(cx.now)).into()
}

fn by_time(row: EventRow<'_>) -> SortKey {
    SortKey::number(Some(-(row.index as i128)))
}

fn by_what(row: EventRow<'_>) -> SortKey {
    SortKey::text(&Name::new(event::what(&row.event)))
}

fn took(row: EventRow<'_>, cx: &CellContext<'_>) -> Cell {
    match row.event {
        Event::Rebalance(_, rebalance) => rebalance::took(rebalance.took, cx.look).into(),
        Event::Ongoing(_, ongoing) => {
            let least = if ongoing.at_least { cx.look.glyphs().at_least } else { "" };
            cx.paint(Role::Warn, format!("{least}{}", duration(ongoing.lasting)))
        }
        Event::Other(_) => Cell::default(),
    }
}

/// What happened, with members named as in their table.
fn what(row: EventRow<'_>, cx: &CellContext<'_>) -> Cell {
    let times = row.series.map_or_else(String::new, |Series { count, since }| {
        format!("{count} times since {}: ", cx.look.zone.minute(since, cx.view.wall(cx.now)))
    });
    let cx = &cx.with_room(cx.room.saturating_sub(times.len()));
    let words = match (row.event, cx.view.group(row.event.group())) {
        (Event::Rebalance(_, it), Some(group)) => cause::of_finished(group, it, cx.room, cx.look),
        (Event::Ongoing(_, ongoing), Some(group)) => {
            let prefix = "rebalancing; ";
            match cause::of_ongoing(group, ongoing, cx.room.saturating_sub(prefix.len()), cx.look) {
                why if why.is_empty() => event::what(&row.event),
                why => format!("{prefix}{why}"),
            }
        }
        _ => event::what(&row.event),
    };
    cx.paint(row.role(), cx.text(&(times + &words)))
}
