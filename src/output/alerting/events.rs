//! Finds the events that are new in a view, each exactly once.
//!
//! It reads each group's own history. The view's list of all events has the newest 1,000, and one poll of a large cluster
//! can bring more.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind, Rebalance};
use crate::diagnosis::tuning::SKIP_WARNING_DURATION;
use crate::diagnosis::view::{GroupView, View};
use crate::model::{At, Name, Wall};

/// How long a group that is no longer listed keeps its position and its counters.
const RETENTION: Duration = Duration::from_secs(300);

type Events = Arc<Vec<Arc<GroupEvent>>>;

#[derive(Debug, Default)]
pub(crate) struct EventCursor {
    includes_history: bool,
    groups: BTreeMap<Name, Position>,
    cluster_events: Events,
    /// When the last group that was forgotten was last listed. If its name comes back, so does its history.
    forgotten_until: Option<Wall>,
}

/// What was reported of one group.
#[derive(Debug, Default)]
struct Position {
    not_before: Option<Wall>,
    rebalance: Option<Arc<Rebalance>>,
    other_events: Events,
    listed_at: At,
}

impl EventCursor {
    /// A cursor that also reports what happened before the stream began.
    pub(crate) fn with_history() -> Self {
        Self { includes_history: true, ..Self::default() }
    }

    /// The events since the last call, oldest first.
    pub(crate) fn advance(&mut self, view: &View) -> Vec<GroupEvent> {
        let start = view.started.filter(|_| !self.includes_history);
        let outlives_group = |event: &GroupEvent| has_no_listed_group(event) && Some(event.wall) >= start;
        let mut events = take_new(&mut self.cluster_events, &view.events, outlives_group);
        for group in &view.groups {
            let first = || Position { not_before: start.max(self.forgotten_until), ..Position::default() };
            let position = self.groups.entry(group.id.clone()).or_insert_with(first);
            position.listed_at = view.now;
            position.advance(group, start, &mut events);
        }
        // A new collector knows no groups until it has reached the cluster.
        if view.progress.all_seen && view.listing.is_some_and(|listing| listing.complete) {
            self.groups.retain(|_, position| {
                let is_expired = view.now.since(position.listed_at) > RETENTION;
                if is_expired {
                    self.forgotten_until = self.forgotten_until.max(view.wall(position.listed_at));
                }
                !is_expired
            });
        }
        events.sort_by_key(|event| (event.wall, event.log, event.what != GroupEventKind::Created));
        events
    }

    pub(super) fn remembers(&self, group: &Name) -> bool {
        self.groups.contains_key(group)
    }
}

impl Position {
    fn advance(&mut self, group: &GroupView, started: Option<Wall>, events: &mut Vec<GroupEvent>) {
        let (history, not_before) = (&group.rebalances, self.not_before);
        let last = self.rebalance.clone();
        let new =
            history.list.iter().take_while(|rebalance| last.as_ref().is_none_or(|last| is_after(rebalance, last)));
        for rebalance in history.list[..new.count()].iter().rev() {
            self.rebalance = Some(Arc::clone(rebalance));
            if Some(rebalance.ended) >= not_before {
                let what = GroupEventKind::Rebalance(Arc::clone(rebalance));
                events.push(GroupEvent { group: group.id.clone(), wall: rebalance.began, log: rebalance.log, what });
            }
        }
        // A skip from just before the start is news: it is still a warning, and no process has seen it.
        let is_fresh_skip = |event: &GroupEvent| {
            matches!(event.what, GroupEventKind::Skipped { .. })
                && not_before == started
                && Some(event.wall.plus(SKIP_WARNING_DURATION)) >= started
        };
        let is_wanted = |event: &GroupEvent| {
            !has_no_listed_group(event) && (Some(event.wall) >= not_before || is_fresh_skip(event))
        };
        events.extend(take_new(&mut self.other_events, &history.side, is_wanted));
    }
}

fn has_no_listed_group(event: &GroupEvent) -> bool {
    event.what == GroupEventKind::Deleted || event.what == GroupEventKind::Unwatched || event.what.is_cluster_event()
}

fn is_after(rebalance: &Rebalance, last: &Rebalance) -> bool {
    match (rebalance.log, last.log) {
        // Offsets go back when the log is truncated, and times when the coordinator moves.
        (Some(position), Some(last_position)) => position > last_position || rebalance.began > last.ended,
        (None, None) => rebalance.began > last.began,
        // Polls and the log may both have seen it.
        _ => rebalance.began > last.ended,
    }
}

/// The wanted events of `current` that `seen` lacks, oldest first. `seen` becomes `current`.
fn take_new(seen: &mut Events, current: &Events, is_wanted: impl Fn(&GroupEvent) -> bool) -> Vec<GroupEvent> {
    if Arc::ptr_eq(seen, current) {
        return Vec::new();
    }
    let before = std::mem::replace(seen, Arc::clone(current));
    let is_new = |event: &GroupEvent| !before.iter().any(|old| is_same(old, event));
    current.iter().rev().filter(|event| is_wanted(event) && is_new(event)).map(|event| (**event).clone()).collect()
}

fn is_same(a: &GroupEvent, b: &GroupEvent) -> bool {
    // A rewind grows while more partitions move back.
    let is_rewind = |event: &GroupEvent| matches!(event.what, GroupEventKind::CommitsBack { .. });
    let is_same_kind = match (&a.what, &b.what) {
        // A member may get the name of its host later.
        (GroupEventKind::StaticAway(one), GroupEventKind::StaticAway(other))
        | (GroupEventKind::StaticRestarted(Some(one)), GroupEventKind::StaticRestarted(Some(other))) => {
            one.id == other.id
        }
        (one, other) => one == other || (is_rewind(a) && is_rewind(b)),
    };
    (a.wall, a.log, &a.group) == (b.wall, b.log, &b.group) && is_same_kind
}
