//! The metadata watch finds which changes affect a topic hash (KIP-1101), and which groups get a new epoch as a result.
//! The watch compares successive snapshots, and compares each group's computed hash with the hash that the coordinator
//! stored.
//!
//! The watch predicts that a change *would* bump an epoch. Only the coordinator log shows that an epoch was bumped.
//! Clients cannot see whether a broker was unregistered, or the rack of a broker that was never up, so the watch tries
//! such values until they give the stored hash.
//!
//! `topics` tracks topics and brokers, `group` tracks the hashes of one group, `explain` searches for the metadata
//! behind a stored hash, and `what_if` predicts the effect of a planned change.

mod explain;
mod group;
mod topics;
pub(crate) mod what_if;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::diagnosis::pipeline::facts::{GroupFacts, GroupsById};
use crate::diagnosis::view::{GroupMetadata, MetadataChange, MetadataLine, Noticed, TopicMetadata};
use crate::metadata::changes::{Change, Effect, Observation};
use crate::model::{At, Event, Name, Snapshot, Wall, What};
use explain::MismatchCause;
use group::{GroupHashTracker, SubscriptionChange};
use topics::KnownTopics;

pub(crate) use topics::describe;
pub(crate) use what_if::{around, examples, readers, what_if};

/// The most entries in the list of recent metadata changes.
const MAX_METADATA_CHANGES_KEPT: usize = 1000;

/// Detects metadata changes between snapshots, and tracks their effect on each group's hash and epoch.
#[derive(Debug, Clone, Default)]
pub struct MetadataWatch {
    topics: KnownTopics,
    groups: BTreeMap<Name, GroupHashTracker>,
    /// The groups for which lagtop waits for its metadata to catch up with the coordinator's hash. Every update checks
    /// them again, because the wait can time out.
    groups_awaiting_metadata_refresh: BTreeSet<Name>,
    /// When the highlight of a group ends. Nothing else may touch the group then.
    highlight_ends: BTreeSet<(At, Name)>,
    changes_by_number: BTreeMap<u64, Arc<MetadataLine>>,
    /// The sequence number of the newest change.
    last_change_number: u64,
    published_changes: Arc<Vec<Arc<MetadataLine>>>,
    published_topics: Arc<BTreeMap<Name, Arc<TopicMetadata>>>,
    observed: Arc<Observation>,
    /// Whether the list of metadata changes was modified since its shared copy for views was built.
    are_published_changes_stale: bool,
}

/// The parameters of one check for metadata changes: its time, and the topics and groups that may have changed since
/// the previous check.
#[derive(Debug, Clone, Copy)]
pub struct Look<'a> {
    pub at: At,
    pub wall: Option<Wall>,
    /// The topics that may have changed; `None` means all topics.
    pub topics: Option<&'a BTreeSet<Name>>,
    /// Groups that may have changed.
    pub groups: &'a BTreeSet<Name>,
}

impl MetadataWatch {
    /// Sets whether topic names were replaced by pseudonyms, from which no real hash can be computed.
    pub(crate) fn set_pseudonyms(&mut self, pseudonyms: bool) {
        self.topics.are_topic_names_anonymized = pseudonyms;
    }

    /// Applies a new event from the coordinator log: a group's new epoch and hash, or a group's deletion.
    pub(crate) fn event(&mut self, event: &Event, at: At, wall: Option<Wall>) {
        // Until lagtop has caught up with the log, its events are old.
        let Some(group) = self.groups.get_mut(&event.group).filter(|group| group.is_covered_by_log()) else { return };
        match event.what {
            What::GroupEpoch { epoch, hash, .. } => {
                if let Some(epochs) = group.record_stored_hash(epoch, hash.unwrap_or(0), at) {
                    self.report_reverted_hash_change(&event.group, epochs, at, wall);
                }
            }
            What::GroupGone => group.forget_stored_hash(),
            _ => {}
        }
    }

    /// Reports that the stored hash of a group changed and changed back.
    fn report_reverted_hash_change(&mut self, name: &Name, epochs: (i32, i32), at: At, wall: Option<Wall>) {
        let change =
            self.new_numbered_change(Noticed::Passing { group: name.clone() }, Effect::ChangesHash, None, (at, wall));
        let Some(memory) = self.groups.get_mut(name) else { return };
        let consequence = memory.record_reverted_hash_change(&change, epochs);
        let groups = vec![(name.clone(), memory.kind().clone(), consequence)];
        self.add_to_change_list(MetadataLine { change, groups, more: 0 });
    }

    /// Compares a snapshot with the last known metadata. Returns the groups whose metadata view changed.
    pub fn look(&mut self, facts: &Snapshot, look: Look<'_>) -> BTreeSet<Name> {
        self.groups.retain(|name, _| facts.groups.contains_key(name));
        let groups = facts.groups.iter().map(|(name, group)| (name.clone(), Box::new(GroupFacts::from(group.clone()))));
        self.update(facts, &groups.collect(), look)
    }

    /// Compares the topics and brokers in `facts`, and the `groups`, with the last known metadata. Returns the groups
    /// whose metadata view changed. `look.groups` names the groups to check, and must include deleted groups.
    pub(super) fn update(&mut self, facts: &Snapshot, groups: &GroupsById, look: Look<'_>) -> BTreeSet<Name> {
        let mut resubscribed = Vec::new();
        for name in look.groups {
            if let Some((name, group)) = groups.get_key_value(name) {
                let memory = self.groups.entry(name.clone()).or_default();
                let (change, transient_epochs) =
                    memory.update(group, facts.log.as_ref().is_none_or(|log| log.whole), look.at);
                resubscribed.extend(change.map(|change| (name.clone(), change)));
                if let Some(epochs) = transient_epochs {
                    self.report_reverted_hash_change(name, epochs, look.at, look.wall);
                }
            } else {
                self.groups.remove(name);
            }
        }
        let changes = self.topics.update(facts, look.topics);
        for (name, change) in resubscribed {
            self.report_subscription_change(name, change, look);
        }
        let mut touched: BTreeSet<Name> = look.groups.clone();
        self.report_changes(changes, look);
        touched.append(&mut self.groups_awaiting_metadata_refresh);
        while self.highlight_ends.first().is_some_and(|(end, _)| *end <= look.at) {
            touched.extend(self.highlight_ends.pop_first().map(|(_, name)| name));
        }
        self.compute_group_hashes(&mut touched);
        // Only a group with a stored hash can differ from it.
        let hashed =
            touched.iter().filter(|name| self.groups.get(*name).is_some_and(GroupHashTracker::protocol_has_hash));
        for name in hashed.cloned().collect::<Vec<_>>() {
            let before = self.topics.brokers.clone();
            if self.investigate_hash_mismatch(&name) {
                let changes = self.topics.changes_from_corrected_brokers(before);
                self.report_changes(changes, look);
                self.compute_group_hashes(&mut touched);
            }
        }
        if self.topics.take_view_changed() {
            self.published_topics = Arc::new(self.topics.views());
            self.observed = Arc::new(self.topics.topic_and_broker_states());
        }
        let mut changed_groups = BTreeSet::new();
        for name in &touched {
            if let (Some(memory), Some(group)) = (self.groups.get_mut(name), groups.get(name))
                && memory.rebuild_view(group, &self.topics, look.at)
            {
                changed_groups.insert(name.clone());
                self.highlight_ends.extend(memory.view.highlighted_until.map(|end| (end, name.clone())));
                self.update_group_effects_in_change_list(name);
            }
        }
        touched.retain(|name| self.groups.get(name).is_some_and(GroupHashTracker::is_waiting_for_metadata_refresh));
        self.groups_awaiting_metadata_refresh = touched;
        changed_groups
    }

    /// The metadata view of a group.
    pub fn of(&self, group: &Name) -> Option<&Arc<GroupMetadata>> {
        self.groups.get(group).map(|memory| &memory.view)
    }

    /// The recent metadata changes, newest first, at most 1000.
    pub(crate) fn feed(&mut self) -> Arc<Vec<Arc<MetadataLine>>> {
        if std::mem::take(&mut self.are_published_changes_stale) {
            self.published_changes = Arc::new(self.changes_by_number.values().rev().cloned().collect());
        }
        Arc::clone(&self.published_changes)
    }

    /// The current topics, by name.
    pub(crate) fn topics(&self) -> &Arc<BTreeMap<Name, Arc<TopicMetadata>>> {
        &self.published_topics
    }

    /// The last known state of the topics and brokers, which is the input of [`what_if()`].
    pub(crate) fn observed(&self) -> &Arc<Observation> {
        &self.observed
    }

    /// Groups that read one of these topics.
    fn groups_reading<'a>(&self, topics: impl Iterator<Item = &'a Name>) -> BTreeSet<Name> {
        let topics: BTreeSet<&Name> = topics.collect();
        let reads = |group: &GroupHashTracker| {
            if topics.len() < group.topics().len() {
                topics.iter().any(|topic| group.topics().contains(*topic))
            } else {
                group.topics().iter().any(|topic| topics.contains(topic))
            }
        };
        self.groups.iter().filter(|(_, group)| reads(group)).map(|(name, _)| name.clone()).collect()
    }

    /// Adds the groups that read a changed topic to `groups`, and then computes the hash of every group in `groups`.
    fn compute_group_hashes(&mut self, groups: &mut BTreeSet<Name>) {
        let redone = self.topics.take_topics_with_recomputed_hash();
        if !redone.is_empty() {
            for name in self.groups_reading(redone.iter()) {
                if let Some(memory) = self.groups.get_mut(&name) {
                    memory.last_investigated_hash_mismatch = None;
                }
                groups.insert(name);
            }
        }
        for name in groups.iter() {
            if let Some(memory) = self.groups.get_mut(name) {
                memory.compute_hash(&self.topics);
            }
        }
    }

    /// Searches for the reason why the coordinator's metadata hash for a group differs from lagtop's. If other racks or
    /// registration states of offline brokers explain the difference, adopts those states and returns true.
    fn investigate_hash_mismatch(&mut self, name: &Name) -> bool {
        let Some(memory) = self.groups.get_mut(name) else { return false };
        let Some(mismatch) = memory.hash_mismatch() else { return false };
        if memory.epoch_bump_pending_since().is_some() || memory.last_investigated_hash_mismatch == Some(mismatch) {
            return false;
        }
        memory.last_investigated_hash_mismatch = Some(mismatch);
        match explain::find_hash_mismatch_cause(memory, &self.topics, mismatch.1) {
            MismatchCause::Brokers(brokers) => {
                self.topics.brokers = brokers;
                true
            }
            MismatchCause::Reason(reason) => {
                memory.mismatch_reason = reason;
                false
            }
        }
    }

    fn report_subscription_change(&mut self, name: Name, change: SubscriptionChange, look: Look<'_>) {
        let SubscriptionChange { added, removed } = change;
        // The hash leaves out topics that do not exist. A topic that was not read yet most likely exists.
        let exists = |topic: &Name| self.topics.view(topic).is_none_or(|topic| topic.hash.is_some());
        let effect = if added.iter().chain(&removed).any(exists) { Effect::ChangesHash } else { Effect::KeepsHash };
        let what = Noticed::Subscription { group: name.clone(), added, removed };
        let change = self.new_numbered_change(what, effect, None, (look.at, look.wall));
        self.publish_change(&change, vec![name]);
    }

    /// Adds changes of topics and brokers to the list of recent changes, and records them for each group that reads an
    /// affected topic.
    fn report_changes(&mut self, changes: Vec<topics::DetectedChange>, look: Look<'_>) {
        if changes.is_empty() {
            return;
        }
        let mut readers: BTreeMap<Name, Vec<Name>> = BTreeMap::new();
        for (group, memory) in &self.groups {
            for topic in memory.topics() {
                readers.entry(topic.clone()).or_default().push(group.clone());
            }
        }
        for topics::DetectedChange { change, old_and_new_topic_hash: hash } in changes {
            let groups: BTreeSet<Name> = match &change {
                Change::Topic { topic, .. } => readers.get(topic).into_iter().flatten().cloned().collect(),
                Change::Broker { id, .. } => self
                    .topics
                    .topics_on_broker(*id)
                    .filter_map(|topic| readers.get(topic))
                    .flatten()
                    .cloned()
                    .collect(),
            };
            let effect = change.effect();
            let change = self.new_numbered_change(Noticed::Metadata(change), effect, hash, (look.at, look.wall));
            if let (Noticed::Metadata(Change::Topic { topic, .. }), Effect::ChangesHash) = (&change.what, effect) {
                self.topics.set_last_change(topic, &change);
            }
            self.publish_change(&change, groups.into_iter().collect());
        }
    }

    fn new_numbered_change(
        &mut self,
        what: Noticed,
        effect: Effect,
        hash: Option<(i64, i64)>,
        (at, wall): (At, Option<Wall>),
    ) -> Arc<MetadataChange> {
        self.last_change_number += 1;
        Arc::new(MetadataChange { number: self.last_change_number, at, wall, what, effect, hash })
    }

    fn publish_change(&mut self, change: &Arc<MetadataChange>, groups: Vec<Name>) {
        let mut line = MetadataLine { change: Arc::clone(change), groups: Vec::new(), more: 0 };
        for name in groups {
            let Some(memory) = self.groups.get_mut(&name) else { continue };
            let consequence = memory.record_change(change);
            if line.groups.len() < MetadataLine::NAMED {
                line.groups.push((name, memory.kind().clone(), consequence));
            } else {
                line.more += 1;
            }
        }
        self.add_to_change_list(line);
    }

    fn add_to_change_list(&mut self, line: MetadataLine) {
        self.are_published_changes_stale = true;
        self.changes_by_number.insert(line.change.number, Arc::new(line));
        if self.changes_by_number.len() > MAX_METADATA_CHANGES_KEPT {
            // A broker that stops moves many leaders. So drop changes that keep the hash first.
            let least = self.changes_by_number.iter().find(|(_, line)| line.change.effect == Effect::KeepsHash);
            let least = least.or_else(|| self.changes_by_number.first_key_value()).map(|(number, _)| *number);
            least.and_then(|number| self.changes_by_number.remove(&number));
        }
    }

    /// Copies the latest known effect of each metadata change on this group, such as an epoch bump, into the
    /// cluster-wide list of changes.
    fn update_group_effects_in_change_list(&mut self, name: &Name) {
        let Some(memory) = self.groups.get(name) else { return };
        for outcome in &memory.view.changes {
            let Some(line) = self.changes_by_number.get_mut(&outcome.change.number) else { continue };
            let index = line.groups.iter().position(|(group, ..)| group == name);
            if let Some(index) = index.filter(|index| line.groups[*index].2 != outcome.consequence) {
                Arc::make_mut(line).groups[index].2 = outcome.consequence;
                self.are_published_changes_stale = true;
            }
        }
    }
}

#[cfg(test)]
mod tests;
