//! The metadata watch: which changes affect the topic hash (KIP-1101), and which groups get a new epoch from that. It
//! compares successive snapshots. It remembers topics and the racks last seen, and keeps each group's computed hash
//! next to the one that its coordinator stored.
//!
//! The watch says that a change *would* bump an epoch. Only the coordinator log shows that one was bumped. Clients
//! cannot see whether a broker was unregistered, or the rack of a broker that was never up. The watch tries such values
//! until they give the stored hash.

mod explain;
mod group;
mod topics;
pub(crate) mod what_if;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::facts::{GroupFacts, GroupTable};
use crate::metadata::changes::{Change, Effect, Observation};
use crate::model::{At, Event, Name, Snapshot, Wall, What};
use crate::view::metadata;
use crate::view::metadata::{Consequence, GroupMetadata, MetadataChange, MetadataLine, Noticed};
use explain::Found;
use group::{Memory, Resubscribed};
use topics::Topics;

pub use crate::metadata::edit::{Edit, FORMS, edits};
pub use crate::metadata::what_if::{EditError, Foreseen, Foresight, Impact, Reader};
pub use crate::released::monitor::metadata::view;
pub use topics::describe;
pub use what_if::{around, examples, readers, what_if};

/// The most lines in the feed.
const FEED: usize = 1000;

#[derive(Debug, Clone, Default)]
pub struct MetadataWatch {
    topics: Topics,
    groups: BTreeMap<Name, Memory>,
    /// The groups whose state can change by time alone.
    ageing: BTreeSet<Name>,
    feed: BTreeMap<u64, Arc<MetadataLine>>,
    next: u64,
    shown: Arc<Vec<Arc<MetadataLine>>>,
    shown_topics: Arc<BTreeMap<Name, Arc<metadata::TopicMetadata>>>,
    observed: Arc<Observation>,
    stale: bool,
}

/// The time of a look, and what may have changed since the last one.
#[derive(Debug, Clone, Copy)]
pub struct Look<'a> {
    pub at: At,
    pub wall: Option<Wall>,
    /// Topics that may have changed. `None` means any.
    pub topics: Option<&'a BTreeSet<Name>>,
    /// Groups that may have changed.
    pub groups: &'a BTreeSet<Name>,
}

impl MetadataWatch {
    /// Notes whether the names are pseudonyms. No hash can be computed from these.
    pub fn set_pseudonyms(&mut self, pseudonyms: bool) {
        self.topics.pseudonyms = pseudonyms;
    }

    /// Takes in a new event from the log.
    pub fn event(&mut self, event: &Event, at: At, wall: Option<Wall>) {
        // Until lagtop has caught up with the log, its events are old.
        let Some(group) = self.groups.get_mut(&event.group).filter(|group| group.is_told_by_log()) else { return };
        match event.what {
            What::GroupEpoch { epoch, hash, .. } => {
                if let Some(epochs) = group.told(epoch, hash.unwrap_or(0), at) {
                    self.passed(&event.group, epochs, at, wall);
                }
            }
            What::GroupGone => group.gone(),
            _ => {}
        }
    }

    /// Reports that the stored hash of a group changed and changed back.
    fn passed(&mut self, name: &Name, epochs: (i32, i32), at: At, wall: Option<Wall>) {
        let change = self.change(Noticed::Passing { group: name.clone() }, Effect::ChangesHash, None, (at, wall));
        let Some(memory) = self.groups.get_mut(name) else { return };
        let consequence = memory.add_passing(&change, epochs);
        let groups = vec![(name.clone(), memory.kind().clone(), consequence)];
        self.line(MetadataLine { change, groups, more: 0 });
    }

    /// Takes in the newest facts. Returns the groups whose view changed.
    pub fn look(&mut self, facts: &Snapshot, look: Look<'_>) -> BTreeSet<Name> {
        self.groups.retain(|name, _| facts.groups.contains_key(name));
        let groups = facts.groups.iter().map(|(name, group)| (name.clone(), Box::new(GroupFacts::from(group.clone()))));
        self.update(facts, &groups.collect(), look)
    }

    /// The same with these `groups` instead of those in `facts`. The look must name the groups that are gone.
    pub(super) fn update(&mut self, facts: &Snapshot, groups: &GroupTable, look: Look<'_>) -> BTreeSet<Name> {
        let mut resubscribed = Vec::new();
        for name in look.groups {
            if let Some((name, group)) = groups.get_key_value(name) {
                let memory = self.groups.entry(name.clone()).or_default();
                let (change, passed) = memory.describe(group, facts.log.as_ref().is_none_or(|log| log.whole), look.at);
                resubscribed.extend(change.map(|change| (name.clone(), change)));
                if let Some(epochs) = passed {
                    self.passed(name, epochs, look.at, look.wall);
                }
            } else {
                self.groups.remove(name);
            }
        }
        let changes = self.topics.look(facts, look.topics);
        for (name, change) in resubscribed {
            self.resubscribed(name, change, look);
        }
        let mut touched: BTreeSet<Name> = look.groups.clone();
        self.noticed(changes, look);
        touched.append(&mut self.ageing);
        self.compute(&mut touched);
        // Only a group with a stored hash can differ from it.
        let hashed = touched.iter().filter(|name| self.groups.get(*name).is_some_and(Memory::has_hash));
        for name in hashed.cloned().collect::<Vec<_>>() {
            let before = self.topics.brokers.clone();
            if self.explain(&name) {
                let changes = self.topics.recheck(before);
                self.noticed(changes, look);
                self.compute(&mut touched);
            }
        }
        if self.topics.take_other() {
            self.shown_topics = Arc::new(self.topics.all());
            self.observed = Arc::new(self.topics.observed());
        }
        let mut shown = BTreeSet::new();
        for name in &touched {
            if let (Some(memory), Some(group)) = (self.groups.get_mut(name), groups.get(name))
                && memory.render(group, &self.topics, look.at)
            {
                shown.insert(name.clone());
                self.show(name);
            }
        }
        touched.retain(|name| self.groups.get(name).is_some_and(Memory::moves_on));
        self.ageing = touched;
        shown
    }

    /// The metadata view of a group.
    pub fn of(&self, group: &Name) -> Option<&Arc<GroupMetadata>> {
        self.groups.get(group).map(|memory| &memory.view)
    }

    /// Changes, newest first, at most 1000.
    pub fn feed(&mut self) -> Arc<Vec<Arc<MetadataLine>>> {
        if std::mem::take(&mut self.stale) {
            self.shown = Arc::new(self.feed.values().rev().cloned().collect());
        }
        Arc::clone(&self.shown)
    }

    /// The current topics, by name.
    pub fn topics(&self) -> &Arc<BTreeMap<Name, Arc<metadata::TopicMetadata>>> {
        &self.shown_topics
    }

    /// The same topics and the brokers, as [`what_if()`] needs them.
    pub fn observed(&self) -> &Arc<Observation> {
        &self.observed
    }

    /// The memory that topics and their hashes take, in bytes. Used to measure the watch.
    pub fn heap_size(&self) -> usize {
        self.topics.heap_size()
    }

    /// Groups that read one of these topics.
    fn readers<'a>(&self, topics: impl Iterator<Item = &'a Name>) -> BTreeSet<Name> {
        let topics: BTreeSet<&Name> = topics.collect();
        let reads = |group: &Memory| {
            if topics.len() < group.topics().len() {
                topics.iter().any(|topic| group.topics().contains(*topic))
            } else {
                group.topics().iter().any(|topic| topics.contains(topic))
            }
        };
        self.groups.iter().filter(|(_, group)| reads(group)).map(|(name, _)| name.clone()).collect()
    }

    /// Computes the hashes of these groups, and adds the groups that read a changed topic.
    fn compute(&mut self, groups: &mut BTreeSet<Name>) {
        let redone = self.topics.take_redone();
        if !redone.is_empty() {
            for name in self.readers(redone.iter()) {
                if let Some(memory) = self.groups.get_mut(&name) {
                    memory.tried = None;
                }
                groups.insert(name);
            }
        }
        for name in groups.iter() {
            if let Some(memory) = self.groups.get_mut(name) {
                memory.compute(&self.topics);
            }
        }
    }

    /// Tries to explain why the stored hash differs. Returns true if brokers explain it, and then corrects them.
    fn explain(&mut self, name: &Name) -> bool {
        let Some(memory) = self.groups.get_mut(name) else { return false };
        let Some(mismatch) = memory.mismatch().filter(|_| memory.pending().is_none()) else { return false };
        if memory.tried == Some(mismatch) {
            return false;
        }
        memory.tried = Some(mismatch);
        match explain::explain(memory, &self.topics, mismatch.1) {
            Found::Brokers(brokers) => {
                self.topics.brokers = brokers;
                true
            }
            Found::Reason(reason) => {
                memory.reason = reason;
                false
            }
        }
    }

    fn resubscribed(&mut self, name: Name, change: Resubscribed, look: Look<'_>) {
        let Resubscribed { added, removed } = change;
        // The hash leaves out topics that do not exist. A topic that was not read yet most likely exists.
        let exists = |topic: &Name| self.topics.view(topic).is_none_or(|topic| topic.hash.is_some());
        let effect = if added.iter().chain(&removed).any(exists) { Effect::ChangesHash } else { Effect::KeepsHash };
        let what = Noticed::Subscription { group: name.clone(), added, removed };
        let change = self.change(what, effect, None, (look.at, look.wall));
        self.publish(&change, vec![name]);
    }

    /// Adds changes of topics and brokers to the feed and to the groups that read them.
    fn noticed(&mut self, changes: Vec<topics::Found>, look: Look<'_>) {
        if changes.is_empty() {
            return;
        }
        let mut readers: BTreeMap<Name, Vec<Name>> = BTreeMap::new();
        for (group, memory) in &self.groups {
            for topic in memory.topics() {
                readers.entry(topic.clone()).or_default().push(group.clone());
            }
        }
        for topics::Found { change, hash } in changes {
            let groups: BTreeSet<Name> = match &change {
                Change::Topic { topic, .. } => readers.get(topic).into_iter().flatten().cloned().collect(),
                Change::Broker { id, .. } => {
                    self.topics.on_broker(*id).filter_map(|topic| readers.get(topic)).flatten().cloned().collect()
                }
            };
            let effect = change.effect();
            let change = self.change(Noticed::Metadata(change), effect, hash, (look.at, look.wall));
            if let (Noticed::Metadata(Change::Topic { topic, .. }), Effect::ChangesHash) = (&change.what, effect) {
                self.topics.changed(topic, &change);
            }
            self.publish(&change, groups.into_iter().collect());
        }
    }

    fn change(
        &mut self,
        what: Noticed,
        effect: Effect,
        hash: Option<(i64, i64)>,
        (at, wall): (At, Option<Wall>),
    ) -> Arc<MetadataChange> {
        self.next += 1;
        Arc::new(MetadataChange { number: self.next, at, wall, what, effect, hash })
    }

    fn publish(&mut self, change: &Arc<MetadataChange>, groups: Vec<Name>) {
        let mut line = MetadataLine { change: Arc::clone(change), groups: Vec::new(), more: 0 };
        for name in groups {
            let Some(memory) = self.groups.get_mut(&name) else { continue };
            let consequence = memory.add(change);
            if line.groups.len() < MetadataLine::NAMED {
                line.groups.push((name, memory.kind().clone(), consequence));
            } else {
                line.more += 1;
            }
        }
        self.line(line);
    }

    fn line(&mut self, line: MetadataLine) {
        self.stale = true;
        self.feed.insert(line.change.number, Arc::new(line));
        if self.feed.len() > FEED {
            // A broker that stops moves many leaders. So drop changes that keep the hash first.
            let least = self.feed.iter().find(|(_, line)| line.change.effect == Effect::KeepsHash);
            let least = least.or_else(|| self.feed.first_key_value()).map(|(number, _)| *number);
            least.and_then(|number| self.feed.remove(&number));
        }
    }

    /// Updates the feed with the newest consequences of a group's changes.
    fn show(&mut self, name: &Name) {
        let Some(memory) = self.groups.get(name) else { return };
        for outcome in &memory.view.changes {
            let Some(line) = self.feed.get_mut(&outcome.change.number) else { continue };
            let place = line.groups.iter().position(|(group, ..)| group == name);
            if let Some(place) = place.filter(|place| line.groups[*place].2 != outcome.consequence) {
                Arc::make_mut(line).groups[place].2 = outcome.consequence;
                self.stale = true;
            }
        }
    }
}

impl Consequence {
    /// Whether the change may affect which member owns which partition.
    pub fn matters(self) -> bool {
        !matches!(self, Self::None | Self::Undone)
    }
}

#[cfg(test)]
mod tests;

#[doc(hidden)]
pub use crate::metadata::has_hash;

#[allow(deprecated)]
pub use crate::released::names::Watch;
