//! Folds the events that repeat, so that one crash loop cannot fill the events screen.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind};
use crate::model::Name;
use crate::output::table::events::Series;

/// After a longer pause, the same event is news again.
const MAX_PAUSE: Duration = Duration::from_mins(5);
/// Two events may be chance.
const MIN_SERIES: usize = 3;

/// Each series, by the index of its newest event.
pub(crate) type SeriesByIndex = BTreeMap<usize, Series>;

/// What the events of a series share. Members are left out, because one that restarts gets a new id.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Likeness {
    Rebalance { causes: Vec<&'static str> },
    Verdict(Severity, Verdict),
    StaticAway,
    StaticRestarted,
}

impl Likeness {
    /// `None` for an event that is worth a row each time, such as a loss.
    fn of(event: &GroupEventKind) -> Option<Self> {
        match event {
            GroupEventKind::Rebalance(rebalance) => {
                Some(Self::Rebalance { causes: rebalance.causes.iter().map(|cause| cause.kind.name()).collect() })
            }
            GroupEventKind::Verdict { severity, to, .. } => Some(Self::Verdict(*severity, *to)),
            GroupEventKind::StaticAway(_) => Some(Self::StaticAway),
            GroupEventKind::StaticRestarted(_) => Some(Self::StaticRestarted),
            _ => None,
        }
    }
}

/// The indexes of the events that keep a row, and the series among them. `events` has the newest first.
pub(super) fn folded(events: &[Arc<GroupEvent>]) -> (Vec<usize>, SeriesByIndex) {
    let (mut rows, mut all_series) = (Vec::new(), SeriesByIndex::new());
    let mut alike: BTreeMap<(&Name, Likeness), Vec<usize>> = BTreeMap::new();
    for (index, event) in events.iter().enumerate() {
        match Likeness::of(&event.what) {
            Some(likeness) => alike.entry((&event.group, likeness)).or_default().push(index),
            None => rows.push(index),
        }
    }
    let is_close = |newer: &usize, older: &usize| events[*newer].wall.since(events[*older].wall) <= MAX_PAUSE;
    for run in alike.values().flat_map(|indexes| indexes.chunk_by(is_close)) {
        match *run {
            [newest, .., oldest] if run.len() >= MIN_SERIES => {
                rows.push(newest);
                all_series.insert(newest, Series { count: run.len(), since: events[oldest].wall });
            }
            _ => rows.extend(run),
        }
    }
    (rows, all_series)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Wall;

    #[test]
    fn only_close_events_of_one_group_and_kind_are_folded() {
        let event = |group: &str, minute: i64, what| {
            Arc::new(GroupEvent { group: group.into(), wall: Wall(minute * 60_000), log: None, what })
        };
        let restart = |group, minute| event(group, minute, GroupEventKind::StaticRestarted(None));
        let created = |minute| event("a", minute, GroupEventKind::Created);
        let events = [
            [restart("a", 50), restart("b", 49), restart("a", 48), restart("b", 47), restart("a", 46)],
            [created(45), created(44), created(43), restart("a", 30), restart("b", 29)],
        ];
        let (mut rows, series) = folded(events.as_flattened());
        rows.sort_unstable();
        assert_eq!(rows, [0, 1, 3, 5, 6, 7, 8, 9]);
        assert_eq!(series, [(0, Series { count: 3, since: Wall(46 * 60_000) })].into());
    }
}
