//! What a partial snapshot changes: the facts, what was derived from them, and which groups must be rebuilt.
//!
//! A push from the coordinator log rebuilds only the groups that it names.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::Changed;
use crate::evidence::freshness::fresh_after;
use crate::model::{At, Name, Snapshot};
use crate::monitor::group::adapters;
use crate::monitor::{Monitor, metadata_of};

impl Monitor {
    /// Applies a partial snapshot to the facts, and forgets what was derived from those that it replaces.
    pub(crate) fn apply(&mut self, mut delta: Snapshot) {
        for id in std::mem::take(&mut delta.gone_groups) {
            self.groups.remove(&id);
            self.wake(&id);
            self.unwatched.insert(id);
        }
        for (id, newer) in std::mem::take(&mut delta.groups) {
            let changed = if let Some(group) = self.groups.get_mut(&id) {
                group.apply(newer)
            } else {
                self.groups.insert(id.clone(), Box::new(newer.into()));
                Changed::Members
            };
            if changed > Changed::Times {
                self.wake(&id);
            }
            if changed == Changed::Members {
                self.unwatched.insert(id);
            }
        }
        if delta.problems.is_some() {
            self.wake_all();
        }
        if delta.log.as_ref().is_some_and(|log| log.whole != self.facts.log.as_ref().is_none_or(|it| it.whole)) {
            self.watch_all();
        }
        let has_new_metadata =
            !delta.topics.is_empty() || delta.cluster.as_ref().is_some_and(|it| it.brokers != *self.view.cluster.nodes);
        self.facts.apply(delta);
        if has_new_metadata {
            self.invalidate_metadata();
        }
    }

    /// Ends the [`rest`] of a group.
    pub(in crate::monitor) fn wake(&mut self, id: &Name) {
        self.memory.get_mut(id).into_iter().for_each(|memory| memory.rest = None);
    }

    fn wake_all(&mut self) {
        self.memory.values_mut().for_each(|memory| memory.rest = None);
    }

    pub(in crate::monitor) fn watch_all(&mut self) {
        self.unwatched.extend(self.groups.keys().cloned());
    }

    /// Forgets what was derived from the brokers and the topics.
    pub(in crate::monitor) fn invalidate_metadata(&mut self) {
        self.groups.values_mut().for_each(|group| group.invalidate_layout());
        self.wake_all();
        self.watch_all();
        self.packing.iter_mut().for_each(|metadata| *metadata = Arc::new(metadata_of(&self.facts)));
    }

    /// The groups that a partial snapshot has news about.
    pub(in crate::monitor) fn touched(&self, news: &Snapshot) -> BTreeSet<Name> {
        let topics: BTreeSet<&Name> = news.topics.keys().chain(news.offsets.keys()).collect();
        let named = news.groups.keys().chain(&news.gone_groups);
        if news.problems.is_some() {
            return named.chain(self.groups.keys()).cloned().collect();
        }
        named.chain(self.readers(&topics)).cloned().collect()
    }

    /// The groups without news whose commits are stale at `now`. While no broker answers, no snapshot names them.
    pub(in crate::monitor) fn overdue(&self, now: At, touched: &BTreeSet<Name>) -> Vec<Name> {
        let fresh = fresh_after(self.facts.progress.unwrap_or_default());
        let overdue = self.groups.iter().filter(|(id, group)| {
            !touched.contains(*id)
                && adapters::commits_seen_at(group, &self.facts).is_some_and(|seen| now.since(seen) > fresh)
                && self.memory.get(*id).is_some_and(|memory| memory.tracker.is_stale(now, fresh))
        });
        overdue.map(|(id, _)| id.clone()).collect()
    }

    /// The groups that read any of these topics.
    pub(in crate::monitor) fn readers<'a>(&'a self, topics: &BTreeSet<&Name>) -> impl Iterator<Item = &'a Name> {
        let groups = self.groups.iter().take_while(|_| !topics.is_empty());
        groups.filter(|(_, group)| group.layout(&self.facts).has_any(topics)).map(|(id, _)| id)
    }
}
