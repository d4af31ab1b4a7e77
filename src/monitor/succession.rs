//! Groups that come and go: a generated id that a newer one has replaced, and a group that returns after it had expired.

use std::collections::{BTreeMap, BTreeSet};

use super::Monitor;
use super::facts::GroupFacts;
use crate::evidence::Usage;
use crate::model::group_id::around_uuid;
use crate::model::{At, GroupState, Name};

const MAX_EXPIRED: usize = 1000;

/// The last groups that vanished with unread records.
#[derive(Debug, Clone, Default)]
pub(super) struct ExpiredGroups(BTreeMap<Name, (At, Usage)>);

impl ExpiredGroups {
    pub(super) fn insert(&mut self, id: &Name, usage: Usage, now: At) {
        if self.0.len() >= MAX_EXPIRED
            && let Some(oldest) = self.0.iter().min_by_key(|(_, (at, _))| *at).map(|(id, _)| id.clone())
        {
            self.0.remove(&oldest);
        }
        self.0.insert(id.clone(), (now, usage));
    }

    pub(super) fn take(&mut self, id: &Name) -> Option<Usage> {
        self.0.remove(id).map(|(_, usage)| usage)
    }
}

pub(super) fn may_have_successor(id: &Name, group: &GroupFacts) -> bool {
    group.state() == GroupState::Empty && around_uuid(id).is_some()
}

impl Monitor {
    /// Marks each of these groups that is empty, if one whose id differs only in its UUID has taken over its topics.
    pub(super) fn find_successors(&mut self, touched: &BTreeSet<Name>) {
        let tracker = |id: &Name| self.memory.get(id).map(|memory| &memory.tracker);
        let usage = |id: &Name| tracker(id).map(|tracker| &tracker.usage);
        let generated = touched.iter().filter_map(|id| Some((id, around_uuid(id)?, &**self.groups.get(id)?)));
        let mut left = generated
            .filter(|(id, _, group)| group.state() == GroupState::Empty && usage(id).is_none_or(|it| !it.is_superseded))
            .peekable();
        if left.peek().is_none() {
            return;
        }
        let topics = |group: &GroupFacts| -> Vec<Name> {
            group.layout(&self.facts).topics.iter().map(|it| it.name.clone()).collect()
        };
        let mut newest = BTreeMap::new();
        for (id, group) in self.groups.iter().filter(|(_, group)| !group.described.outline.members.is_empty()) {
            let Some(stem) = around_uuid(id) else { continue };
            let appeared = usage(id).and_then(Usage::appeared).unwrap_or(self.wall_now());
            let known = newest.entry((stem, topics(group))).or_insert(appeared);
            *known = appeared.max(*known);
        }
        let superseded = left.filter(|(id, stem, group)| {
            newest.get(&(*stem, topics(group))).is_some_and(|at| tracker(id).is_none_or(|it| it.may_precede(*at)))
        });
        for id in superseded.map(|(id, ..)| id).collect::<Vec<_>>() {
            self.memory.entry(id.clone()).or_default().tracker.usage.is_superseded = true;
            self.wake(id);
        }
    }
}
