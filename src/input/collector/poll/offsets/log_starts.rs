//! The topics whose log starts are read in every poll. If a log start passes a commit, the consumer jumps with its next
//! fetch, and only a start from just then tells that jump from reading.

use std::collections::{BTreeMap, BTreeSet};

use tokio::time::Instant;

use crate::input::collector::poll::schedule;
use crate::input::collector::poll::state::ClusterState;
use crate::model::{CommitTable, Name, TopicOffsets};

/// Two earlier ends of a topic's logs, which are one [`schedule::LOG_STARTS`] apart. A commit below the older is late.
struct EarlierEnds {
    older: Vec<Option<i64>>,
    newer: Vec<Option<i64>>,
    newer_at: Instant,
}

#[derive(Default)]
pub(super) struct LogStartsAtRisk {
    earlier_ends: BTreeMap<Name, EarlierEnds>,
    /// The topics that were at risk the last time. A commit that has just jumped is no longer late.
    before: BTreeSet<Name>,
}

impl LogStartsAtRisk {
    /// The topics in which a commit is late, or so close to the log start that retention may soon pass it, now or when this
    /// was last asked.
    pub(super) fn topics(&mut self, state: &ClusterState) -> BTreeSet<Name> {
        self.remember_ends(state);
        let mut at_risk = BTreeSet::new();
        for (topic, commits) in
            state.groups.iter().filter_map(|(_, group)| group.commits()).flat_map(CommitTable::topics)
        {
            if at_risk.contains(topic) {
                continue;
            }
            let offsets = state.published.offsets.get(topic).zip(self.earlier_ends.get(topic));
            let Some((TopicOffsets { start: Some(starts), end: Some(ends), .. }, earlier)) = offsets else {
                at_risk.insert(topic.clone());
                continue;
            };
            let is_at_risk = commits.iter().any(|(partition, commit)| {
                let Some(((start, _), (end, _))) = starts.get(*partition).zip(ends.get(*partition)) else {
                    return false;
                };
                // A single offset may be a transaction marker, which no consumer commits.
                let is_late = earlier
                    .older
                    .get(*partition as usize)
                    .is_some_and(|end| *end > Some(commit.offset.saturating_add(1)));
                is_late || (start > 0 && commit.offset - start <= (end - start) / 10)
            });
            at_risk.extend(is_at_risk.then(|| topic.clone()));
        }
        let before = std::mem::replace(&mut self.before, at_risk.clone());
        at_risk.extend(before);
        at_risk
    }

    pub(super) fn last_topics(&self) -> &BTreeSet<Name> {
        &self.before
    }

    fn remember_ends(&mut self, state: &ClusterState) {
        let now = Instant::now();
        self.earlier_ends.retain(|topic, _| state.published.offsets.contains_key(topic));
        for (topic, offsets) in &state.published.offsets {
            let Some(ends) = offsets.end.as_ref().map(|ends| &ends.values) else { continue };
            match self.earlier_ends.get_mut(topic) {
                Some(known) if now.duration_since(known.newer_at) >= schedule::LOG_STARTS => {
                    known.older = std::mem::replace(&mut known.newer, ends.clone());
                    known.newer_at = now;
                }
                Some(_) => {}
                None => {
                    let first = EarlierEnds { older: ends.clone(), newer: ends.clone(), newer_at: now };
                    self.earlier_ends.insert(topic.clone(), first);
                }
            }
        }
    }
}
