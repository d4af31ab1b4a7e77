//! The rows of the rebalances screen and of the events screen: which events they show, in which order, and what
//! identifies them.

use std::collections::BTreeSet;

use crate::health::rebalances::{GroupEvent, GroupEventKind};
use crate::model::{Name, Wall};
use crate::monitor::view::{GroupView, View};
use crate::tui::state::columns::{Spec, TableColumn};
use crate::tui::state::filter::Filter;
use crate::tui::state::sorting::{Sort, SortKey, sorted};
use crate::wording::event::{self, Event};

/// The columns of the events screen, in screen order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum EventColumn {
    #[default]
    Time,
    Group,
    Event,
    What,
}

impl TableColumn for EventColumn {
    const ALL: &'static [Self] = &[Self::Time, Self::Group, Self::Event, Self::What];

    fn spec(self) -> Spec {
        match self {
            Self::Time => Spec::down("time", "TIME", 't'),
            Self::Group => Spec::up("group", "GROUP", 'g'),
            Self::Event => Spec::up("event", "EVENT", 'e'),
            Self::What => Spec::up("what", "WHAT", 'w'),
        }
    }
}

/// The columns of the rebalances screen, in screen order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum RebalanceColumn {
    #[default]
    Time,
    /// Generations or epochs.
    Epochs,
    Took,
    Why,
    Moved,
}

impl TableColumn for RebalanceColumn {
    const ALL: &'static [Self] = &[Self::Time, Self::Epochs, Self::Took, Self::Why, Self::Moved];

    fn spec(self) -> Spec {
        match self {
            Self::Time => Spec::down("time", "TIME", 't'),
            // The title is GENERATION for classic groups.
            Self::Epochs => Spec::down("epoch", "EPOCH", 'e'),
            Self::Took => Spec::down("took", "TOOK", 'k'),
            Self::Why => Spec::up("why", "WHY", 'w'),
            Self::Moved => Spec::down("moved", "MOVED", 'm'),
        }
    }
}

fn rebalance_key(event: &Event<'_>, place: usize, column: RebalanceColumn) -> SortKey {
    let (took, moved, to) = match event {
        Event::Rebalance(_, rebalance) => {
            let moved = rebalance.moves.as_ref().map(|moves| moves.moved + moves.taken + moves.dropped);
            (Some(rebalance.took.known()), moved, rebalance.to)
        }
        Event::Ongoing(_, ongoing) => (Some(ongoing.lasting), None, ongoing.to),
        Event::Other(_) => (None, None, None),
    };
    match column {
        // The newest is at place 0.
        RebalanceColumn::Time => SortKey::number(Some(-(place as i128))),
        RebalanceColumn::Epochs => SortKey::number(to),
        RebalanceColumn::Took => SortKey::number(took.map(|took| took.as_millis())),
        RebalanceColumn::Why => SortKey::text(&Name::new(event::what(event))),
        RebalanceColumn::Moved => SortKey::number(moved),
    }
}

fn event_key(event: &Event<'_>, place: usize, column: EventColumn) -> SortKey {
    match column {
        EventColumn::Time => SortKey::number(Some(-(place as i128))),
        EventColumn::Group => SortKey::text(event.group()),
        EventColumn::Event => SortKey::text(&Name::new(event::kind_of(event))),
        EventColumn::What => SortKey::text(&Name::new(event::what(event))),
    }
}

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
    pub fn is_of_a_group(&self) -> bool {
        self.what != "other_cluster"
    }

    /// The identity of `event`.
    pub fn of(event: &Event<'_>) -> Self {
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
    sort: Sort<RebalanceColumn>,
    filter: &Filter,
) -> Vec<(EventLineKey, usize)> {
    let events = events_of_group(group);
    let shown = events.iter().enumerate().filter(|(_, event)| filter.is_empty() || filter.accepts(*event));
    let rows = shown.map(|(place, event)| (event, place, rebalance_key(event, place, sort.by)));
    let mut lines = Vec::new();
    for (event, place) in sorted(rows.collect(), sort.descending()) {
        let key = EventKey::of(event);
        let details = if expanded.contains(&key) { event.details().len() } else { 0 };
        lines.extend((0..=details).map(|line| ((key.clone(), line), place)));
    }
    lines
}

/// The rows of the events screen, each with its index in the view.
pub(crate) fn feed(view: &View, sort: Sort<EventColumn>, filter: &Filter) -> Vec<(EventKey, usize)> {
    let events = view.events.iter().enumerate().map(|(place, happening)| (Event::of(happening), place));
    let shown = events.filter(|(event, _)| filter.is_empty() || filter.accepts(event));
    let rows = shown.map(|(event, place)| (EventKey::of(&event), place, event_key(&event, place, sort.by)));
    sorted(rows.collect(), sort.descending())
}

/// The event with this identity.
pub(crate) fn find<'a>(view: &'a View, key: &EventKey) -> Option<Event<'a>> {
    let group = view.group(&key.group).map(|group| events_of_group(group)).unwrap_or_default();
    let found = group.into_iter().find(|event| EventKey::of(event) == *key);
    found.or_else(|| view.events.iter().map(|happening| Event::of(happening)).find(|event| EventKey::of(event) == *key))
}
