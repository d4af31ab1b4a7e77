//! What happened when: the verdicts of each group over time, and its events. It is gathered from one view after the other.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind};
use crate::diagnosis::view::View;
use crate::model::{At, Name, Wall};

/// The most changes of verdicts, and the most events, that are remembered. Each takes about 100 bytes.
const MOST: usize = 100_000;
/// After this time without a view, nothing is known of the time in between.
const GAP: Duration = Duration::from_secs(30);

/// A moment at which something happened to a group.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Mark {
    /// When it was first seen.
    pub at: At,
    pub group: Name,
    pub kind: MarkKind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum MarkKind {
    Rebalance,
    Metadata,
    Verdict,
    /// Commits that moved back, deletions and everything else.
    Other,
}

impl MarkKind {
    fn of(event: &GroupEvent) -> Self {
        match event.what {
            GroupEventKind::OtherCluster { .. } | GroupEventKind::SharedCause { .. } | GroupEventKind::Unwatched => {
                Self::Other
            }
            GroupEventKind::Rebalance(_) => Self::Rebalance,
            GroupEventKind::Metadata { .. } => Self::Metadata,
            GroupEventKind::Verdict { .. } => Self::Verdict,
            _ => Self::Other,
        }
    }
}

/// A verdict of a group, from `at` until the next one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Span {
    pub at: At,
    pub verdict: Verdict,
    pub severity: Severity,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Timeline {
    /// The times of the first and the last view.
    pub range: Option<(At, At)>,
    /// The times of which nothing is known, from the last view before to the first one after.
    pub gaps: Vec<(At, At)>,
    /// The time between two polls, by the last view.
    interval: Duration,
    verdicts: BTreeMap<Name, Vec<Span>>,
    changes: usize,
    marks: BTreeSet<Mark>,
    /// The events that have marks, or were too old for one.
    known: BTreeSet<(Wall, Name, MarkKind)>,
    feed: Arc<Vec<Arc<GroupEvent>>>,
}

impl Timeline {
    /// Takes in the next view. `leap` is the longest time without one if polls are left out, or else zero.
    pub(crate) fn look(&mut self, view: &View, leap: Duration) {
        let now = view.now;
        let begins = self.range.is_none();
        let (first, last) = self.range.get_or_insert((now, now));
        // The view before this one said when to expect the next.
        let interval = Duration::from_millis(view.progress.interval_ms);
        let expected = std::mem::replace(&mut self.interval, interval).max(interval);
        if now.since(*last) > GAP.max(expected.saturating_mul(3)).max(leap) {
            self.gaps.push((*last, now));
        }
        *last = now.max(*last);
        let first = *first;
        // Both are sorted by id.
        let (mut known, mut new) = (self.verdicts.iter_mut().peekable(), Vec::new());
        for group in &view.groups {
            let span = Span { at: now, verdict: group.judgement.verdict, severity: group.judgement.severity };
            let same = |last: &Span| (last.verdict, last.severity) == (span.verdict, span.severity);
            while known.next_if(|(id, _)| **id < group.id).is_some() {}
            match known.next_if(|(id, _)| **id == group.id).map(|(_, spans)| spans) {
                Some(spans) if self.changes >= MOST || spans.last().is_some_and(same) => continue,
                Some(spans) => spans.push(span),
                None => new.push((group.id.clone(), vec![span])),
            }
            self.changes += 1;
        }
        self.verdicts.extend(new);
        if Arc::ptr_eq(&self.feed, &view.events) {
            return;
        }
        let before = std::mem::replace(&mut self.feed, Arc::clone(&view.events));
        let seen: foldhash::HashSet<_> = before.iter().map(Arc::as_ptr).collect();
        let began = view.wall(first).unwrap_or_default();
        for event in view
            .events
            .iter()
            .filter(|event| !seen.contains(&Arc::as_ptr(event)))
            .take_while(|event| event.wall >= began)
        {
            let kind = MarkKind::of(event);
            if self.known.len() < MOST && self.known.insert((event.wall, event.group.clone(), kind)) && !begins {
                self.marks.insert(Mark { at: now, group: event.group.clone(), kind });
            }
        }
    }

    /// The verdicts of a group, oldest first.
    pub(crate) fn verdicts(&self, group: &Name) -> &[Span] {
        self.verdicts.get(group).map_or(&[], Vec::as_slice)
    }

    /// The marks of a group, or of all groups, oldest first.
    pub(crate) fn marks(&self, group: Option<&Name>) -> impl DoubleEndedIterator<Item = &Mark> {
        self.marks.iter().filter(move |mark| group.is_none_or(|group| mark.group == *group))
    }

    /// The next mark after `at`, or the last one before it.
    pub(crate) fn next(&self, at: At, group: Option<&Name>, forward: bool) -> Option<&Mark> {
        if forward { self.marks(group).find(|mark| mark.at > at) } else { self.marks(group).rfind(|mark| mark.at < at) }
    }

    /// Forgets what happened before `at`.
    pub(crate) fn forget(&mut self, at: At) {
        let Some((first, last)) = self.range.as_mut().filter(|(first, _)| *first < at) else { return };
        (*first, *last) = (at, at.max(*last));
        self.gaps.retain(|(_, until)| *until > at);
        self.marks.retain(|mark| mark.at >= at);
        for spans in self.verdicts.values_mut() {
            // The verdict that held at that time stays.
            let older = spans.partition_point(|span| span.at <= at).saturating_sub(1);
            self.changes -= spans.drain(..older).len();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Progress;

    #[test]
    fn a_shorter_interval_makes_no_gap_of_the_last_one() {
        let mut timeline = Timeline::default();
        for (second, interval_ms) in [(0, 60_000), (60, 2000), (62, 2000), (122, 2000)] {
            let progress = Progress { interval_ms, ..Progress::default() };
            timeline.look(&View { now: At(second * 1000), progress, ..View::default() }, Duration::ZERO);
        }
        assert_eq!(timeline.gaps, [(At(62_000), At(122_000))]);
    }
}
