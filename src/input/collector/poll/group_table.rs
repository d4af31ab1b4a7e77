//! The selected groups: one entry each, updated in place. An unchanged description costs a comparison of pointers,
//! and the maps that frames use are built only for what has changed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tokio::time::Instant;

use crate::input::collector::log_state::Sequence;
use crate::input::collector::shared_snapshot::SharedGroup;
use crate::input::kafka::{CallError, CommittedOffset, Offsets, ShareOffset};
use crate::model::{
    At, CommitTable, Description, FlatGroup, Group, GroupKind, GroupState, Name, NoRecords, ShareOffsets,
};

/// What a coordinator answered about one group.
pub(super) struct GroupResponse {
    pub requested_at: At,
    pub received_at: At,
    /// How far the log was read at the request.
    pub log_sequence: Sequence,
    pub description: Result<Arc<FlatGroup>, CallError>,
    pub offsets: GroupOffsets,
}

/// A group's progress.
pub(super) enum GroupOffsets {
    Committed(Result<Offsets<CommittedOffset>, CallError>),
    Share(Result<Offsets<ShareOffset>, CallError>),
    /// Groups of other protocol types have none.
    NotRequested,
}

/// Whether frames report a group.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Existence {
    /// Only the user or an old record has named it.
    #[default]
    Unconfirmed,
    Exists,
    /// Its coordinator does not know it.
    NotFound,
}

/// Where requests about a group go.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Route {
    #[default]
    Unknown,
    /// The broker id, if the client reveals it.
    Coordinator(Option<i32>),
}

/// One selected group.
#[allow(clippy::struct_excessive_bools)] // They are independent.
#[derive(Default)]
pub(super) struct GroupEntry {
    pub kind: GroupKind,
    pub existence: Existence,
    /// Its state in the newest list of groups, or `None` if it is not listed.
    pub listed_state: Option<GroupState>,
    pub route: Route,
    pub requested: Option<Instant>,
    pub is_denied: bool,
    /// Whether the broker had no request that describes a group of this kind when it was last asked.
    pub is_unsupported: bool,
    /// Whether it has answered or failed at least once.
    pub is_seen: bool,
    /// Whether this poll has read its offsets, so that the log ends of its topics are due.
    pub is_refreshed: bool,
    /// The response that waits to be merged.
    pub response: Option<GroupResponse>,
    /// The description in the last response that had one.
    pub polled: Option<Arc<FlatGroup>>,
    /// Whether the description must be built again even if the next response is the same.
    pub is_dirty: bool,
    /// How many responses in a row have contradicted the log.
    pub contradictions: u8,
    /// Whether the reader was current in the last poll, so that it must see every later commit.
    pub is_checked_against_log: bool,
    /// When the log last supplied its figures.
    pub log_confirmed_at: Option<At>,
    /// Whether lagtop has looked for its past since it began to read another topic.
    pub is_past_queued: bool,
    /// Whether lagtop has checked that the history of the log has its commits.
    pub is_history_checked: bool,
    /// Share offsets from a response. They wait for this poll's log end offsets.
    pub share_lags: Option<(At, Offsets<ShareOffset>)>,
    description: Option<Arc<FlatGroup>>,
    commits: Option<Arc<CommitTable>>,
    /// The selected topics that it reads, in order.
    topics: Vec<Name>,
    is_indexed: bool,
    /// What frames have reported, except the description and the commits.
    published: Group,
    delta: Option<Box<SharedGroup>>,
}

impl GroupEntry {
    pub(super) fn description(&self) -> Option<&FlatGroup> {
        self.description.as_deref()
    }

    /// Its description without the assignments.
    pub(super) fn outline(&self) -> Option<&Description> {
        self.description().map(|described| &described.outline)
    }

    pub(super) fn commits(&self) -> Option<&CommitTable> {
        self.commits.as_deref()
    }

    pub(super) fn share_offsets(&self) -> Option<&ShareOffsets> {
        self.newest(|group| group.share.as_ref())
    }

    /// The selected topics that it has committed to, owns or subscribes to, as of [`GroupTable::index_topics`].
    pub(super) fn topics(&self) -> &[Name] {
        &self.topics
    }

    pub(super) fn has_members(&self) -> bool {
        self.outline().is_some_and(|description| !description.members.is_empty())
    }

    /// Whether it has members, and frames have not said yet where no record waits for them.
    pub(super) fn awaits_first_look(&self) -> bool {
        self.has_members() && self.no_records().is_none()
    }

    pub(super) fn follows_log(&self) -> bool {
        self.outline().is_some_and(Description::follows_log)
    }

    /// Whether the client has a request for it. librdkafka has none for share and streams groups.
    pub(super) fn has_request(&self, is_batched: bool) -> bool {
        is_batched || !matches!(self.kind, GroupKind::Share | GroupKind::Streams | GroupKind::ShareOrStreams)
    }

    /// Whether a request can describe it, as far as its coordinator has shown.
    pub(super) fn is_describable(&self, is_batched: bool) -> bool {
        !self.is_unsupported && self.has_request(is_batched)
    }

    pub(super) fn no_records(&self) -> Option<&BTreeMap<Name, BTreeMap<i32, NoRecords>>> {
        self.newest(|group| group.no_records.as_ref())
    }

    fn newest<'a, T>(&'a self, get: impl Fn(&'a Group) -> Option<T>) -> Option<T> {
        self.delta.as_ref().and_then(|delta| get(&delta.rest)).or_else(|| get(&self.published))
    }

    /// What the next frame reports about the group. This confirms that it exists.
    pub(super) fn delta_mut(&mut self) -> &mut Group {
        &mut self.shared_delta_mut().rest
    }

    fn shared_delta_mut(&mut self) -> &mut SharedGroup {
        self.existence = Existence::Exists;
        self.delta.get_or_insert_default()
    }

    pub(super) fn set_kind(&mut self, kind: &GroupKind) {
        if self.kind != *kind && *kind != GroupKind::Unknown {
            self.kind = kind.clone();
            if self.existence == Existence::Exists {
                self.delta_mut();
            }
        }
    }

    /// Returns whether the description has changed.
    pub(super) fn set_description(&mut self, described: Arc<FlatGroup>) -> bool {
        self.set_kind(&described.kind);
        let has_changed = self.description() != Some(&described);
        if has_changed {
            self.shared_delta_mut().description = Some(Arc::clone(&described));
            self.is_indexed = false;
        }
        self.description = Some(described);
        has_changed
    }

    /// Returns whether the commits have changed.
    pub(super) fn set_commits(&mut self, commits: CommitTable) -> bool {
        if self.commits() == Some(&commits) {
            return false;
        }
        if !commits.topics().map(|(topic, _)| topic).eq(self.committed_topics()) {
            self.is_indexed = false;
        }
        let commits = Arc::new(commits);
        self.shared_delta_mut().commits = Some(Arc::clone(&commits));
        self.commits = Some(commits);
        true
    }

    pub(super) fn set_share_offsets(&mut self, offsets: ShareOffsets) {
        if self.share_offsets().is_none_or(|known| !known.topics.keys().eq(offsets.topics.keys())) {
            self.is_indexed = false;
        }
        self.delta_mut().share = Some(offsets);
    }

    fn committed_topics(&self) -> impl Iterator<Item = &Name> {
        self.commits().into_iter().flat_map(CommitTable::topics).map(|(topic, _)| topic)
    }

    fn all_topics(&self) -> BTreeSet<&Name> {
        let shared = self.share_offsets().into_iter().flat_map(|share| share.topics.keys());
        let described = self.description().into_iter().flat_map(FlatGroup::topics);
        self.committed_topics().chain(shared).chain(described).collect()
    }
}

/// The selected groups, and names that may turn out to be groups.
#[derive(Default)]
pub(super) struct GroupTable {
    entries: BTreeMap<Name, Box<GroupEntry>>,
    /// Groups that have vanished since the last frame.
    gone: BTreeSet<Name>,
    topics: BTreeSet<Name>,
}

impl GroupTable {
    /// The groups that exist.
    pub(super) fn iter(&self) -> impl Iterator<Item = (&Name, &GroupEntry)> {
        let entries = self.entries.iter().map(|(name, entry)| (name, &**entry));
        entries.filter(|(_, entry)| entry.existence == Existence::Exists)
    }

    pub(super) fn names(&self) -> impl Iterator<Item = &Name> {
        self.iter().map(|(name, _)| name)
    }

    pub(super) fn get(&self, group: &Name) -> Option<&GroupEntry> {
        self.entries.get(group).map(|entry| &**entry).filter(|entry| entry.existence == Existence::Exists)
    }

    pub(super) fn contains(&self, group: &Name) -> bool {
        self.get(group).is_some()
    }

    pub(super) fn kind(&self, group: &Name) -> GroupKind {
        self.get(group).map_or_default(|entry| entry.kind.clone())
    }

    pub(super) fn follows_log(&self, group: &Name) -> bool {
        self.get(group).is_some_and(GroupEntry::follows_log)
    }

    /// All entries, whether their groups exist or not.
    pub(super) fn entries_mut(&mut self) -> impl Iterator<Item = (&Name, &mut GroupEntry)> {
        self.entries.iter_mut().map(|(name, entry)| (name, &mut **entry))
    }

    /// The entry for a name, created if it is missing.
    pub(super) fn entry(&mut self, group: &Name) -> &mut GroupEntry {
        self.entries.entry(group.clone()).or_default()
    }

    /// Adds to what the next frame reports about a group, if it still exists.
    pub(super) fn update(&mut self, group: &Name, change: impl FnOnce(&mut Group)) {
        if self.contains(group) {
            change(self.entry(group).delta_mut());
        }
    }

    /// Removes a group that does not exist. If it is still listed, its entry stays for one more poll, to find out
    /// whether the list was only outdated. Returns whether frames had reported the group.
    pub(super) fn remove(&mut self, group: &Name) -> bool {
        let Some(entry) = self.entries.remove(group) else { return false };
        if entry.listed_state.is_some() {
            self.entry(group).existence = Existence::NotFound;
        }
        entry.existence == Existence::Exists && self.gone.insert(group.clone())
    }

    /// The selected topics that any group has committed to, owns or subscribes to, as of [`Self::index_topics`].
    pub(super) fn topics(&self) -> &BTreeSet<Name> {
        &self.topics
    }

    /// The topics of the groups whose offsets this poll has read.
    pub(super) fn refreshed_topics(&self) -> BTreeSet<Name> {
        if self.iter().all(|(_, entry)| entry.is_refreshed) {
            return self.topics.clone();
        }
        self.topics_where(|entry| entry.is_refreshed)
    }

    fn topics_where(&self, is_wanted: impl Fn(&GroupEntry) -> bool) -> BTreeSet<Name> {
        let entries = self.iter().filter(|(_, entry)| is_wanted(entry));
        entries.flat_map(|(_, entry)| &entry.topics).cloned().collect()
    }

    /// Updates the topics of the groups that have changed.
    pub(super) fn index_topics(&mut self, is_selected: impl Fn(&Name) -> bool) {
        let mut has_changed = !self.gone.is_empty();
        for entry in self.entries.values_mut().filter(|entry| !entry.is_indexed) {
            let topics: Vec<Name> =
                entry.all_topics().into_iter().filter(|topic| is_selected(topic)).cloned().collect();
            entry.is_past_queued &= topics.iter().all(|topic| entry.topics.binary_search(topic).is_ok());
            (entry.topics, entry.is_indexed, has_changed) = (topics, true, true);
        }
        if has_changed {
            self.topics = self.topics_where(|_| true);
        }
    }

    /// The groups that have changed since the last call, and those that have vanished.
    pub(super) fn take_delta(&mut self) -> (BTreeMap<Name, Box<SharedGroup>>, BTreeSet<Name>) {
        let changed = self.entries.iter_mut().filter_map(|(name, entry)| {
            let mut delta = entry.delta.take()?;
            delta.rest.kind = entry.kind.clone();
            entry.published.apply(delta.rest.clone());
            Some((name.clone(), delta))
        });
        (changed.collect(), std::mem::take(&mut self.gone))
    }

    /// All groups as a full snapshot has them.
    pub(super) fn full(&self) -> BTreeMap<Name, Box<SharedGroup>> {
        let group = |entry: &GroupEntry| SharedGroup {
            rest: entry.published.clone(),
            description: entry.description.clone(),
            commits: entry.commits.clone(),
        };
        self.iter().map(|(name, entry)| (name.clone(), Box::new(group(entry)))).collect()
    }
}
