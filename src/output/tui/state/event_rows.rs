//! The rows of the rebalances screen and of the events screen: which events they show, in which order, and what
//! identifies them.

use std::collections::BTreeSet;

use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind};
use crate::diagnosis::view::{GroupView, View};
use crate::model::{Name, Wall};
use crate::output::table::events::{EventRow, Events, Rebalances};
use crate::output::table::sorting::Sort;
use crate::output::tui::state::event_series::{SeriesByIndex, folded};
use crate::output::tui::state::filter::Filter;
use crate::output::wording::event::Event;

/// The identity of an event.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct EventKey {
    pub group: Name,
    /// `None` while the rebalance is ongoing.
    wall: Option<Wall>,
    log: Option<(i32, i64)>,
    what: &'static str,
    who: Option<Name>,
}

/// A line of the rebalances screen: an event, and the number of a line of its details. 0 is the event's own row.
pub(crate) type EventLineKey = (EventKey, usize);

impl EventKey {
    /// Whether this event belongs to a group, not to the whole cluster.
    pub(crate) fn is_of_a_group(&self) -> bool {
        self.what != "other_cluster"
    }

    /// When it happened.
    pub(in crate::output::tui) fn time(&self) -> Option<Wall> {
        self.wall
    }

    /// The identity of `event`.
    pub(crate) fn of(event: &Event<'_>) -> Self {
        let (group, wall, log, what) = match event {
            Event::Ongoing(group, _) => (*group, None, None, "ongoing"),
            Event::Rebalance(group, rebalance) => (*group, Some(rebalance.began), rebalance.log, "rebalance"),
            Event::Other(happening) => (&happening.group, Some(happening.wall), happening.log, happening.what.name()),
        };
        let who = match event {
            Event::Other(GroupEvent {
                what: GroupEventKind::StaticAway(who) | GroupEventKind::StaticRestarted(Some(who)),
                ..
            }) => Some(who.id.clone()),
            Event::Other(GroupEvent {
                what: GroupEventKind::TopicLeft { topic: what } | GroupEventKind::Metadata { subject: what, .. },
                ..
            }) => Some(what.clone()),
            Event::Other(GroupEvent { what: GroupEventKind::SharedCause { name, .. }, .. }) => Some(Name::new(name)),
            _ => None,
        };
        Self { group: group.clone(), wall, log, what, who }
    }
}

/// The events of a group: an ongoing rebalance first, then the newest.
pub(crate) fn events_of_group(group: &GroupView) -> Vec<Event<'_>> {
    let known = &group.rebalances;
    let mut out = Vec::with_capacity(known.list.len() + known.side.len() + 1);
    out.extend(known.ongoing.as_ref().map(|ongoing| Event::Ongoing(&group.id, ongoing)));
    let mut side = known.side.iter().peekable();
    for rebalance in known.list.iter() {
        while let Some(other) = side.next_if(|other| other.wall > rebalance.began) {
            out.push(Event::of(other));
        }
        out.push(Event::Rebalance(&group.id, rebalance));
    }
    out.extend(side.map(|other| Event::of(other)));
    out
}

/// The lines of the rebalances screen, each with its index in [`events_of_group`].
pub(crate) fn lines(
    group: &GroupView,
    expanded: &BTreeSet<EventKey>,
    sort: Sort<Rebalances>,
    filter: &Filter,
) -> Vec<(EventLineKey, usize)> {
    let events = events_of_group(group);
    filter.resolve::<Event<'_>>(&events.iter());
    let shown = events.iter().enumerate().filter(|(_, event)| filter.is_empty() || filter.accepts(*event));
    let rows = shown.map(|(index, event)| ((event, index), EventRow::new(*event, index)));
    let mut lines = Vec::new();
    for (event, place) in sort.sorted(rows) {
        let key = EventKey::of(event);
        let details = if expanded.contains(&key) { event.details().len() } else { 0 };
        lines.extend((0..=details).map(|line| ((key.clone(), line), place)));
    }
    lines
}

/// The rows of the events screen, each with its index in the view, and the series that some of them stand for. A user who
/// filters is looking for single events.
pub(crate) fn feed(view: &View, sort: Sort<Events>, filter: &Filter) -> (Vec<(EventKey, usize)>, SeriesByIndex) {
    filter.resolve::<Event<'_>>(&view.events.iter().map(|happening| Event::of(happening)));
    let (indexes, series) =
        if filter.is_empty() { folded(&view.events) } else { ((0..view.events.len()).collect(), SeriesByIndex::new()) };
    let rows = indexes.into_iter().map(|index| EventRow::new(Event::of(&view.events[index]), index));
    let shown = rows.filter(|row| filter.is_empty() || filter.accepts(&row.event));
    (sort.sorted(shown.map(|row| ((EventKey::of(&row.event), row.index), row))), series)
}

/// The event with this identity.
pub(crate) fn find<'a>(view: &'a View, key: &EventKey) -> Option<Event<'a>> {
    let group = view.group(&key.group).map_or_default(|group| events_of_group(group));
    let found = group.into_iter().find(|event| EventKey::of(event) == *key);
    found.or_else(|| view.events.iter().map(|happening| Event::of(happening)).find(|event| EventKey::of(event) == *key))
}
