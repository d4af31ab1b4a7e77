//! The newest facts about a group, in flat arrays that are updated in place.

mod delta;
mod layout;
pub(super) mod timestamps;

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use crate::model::{
    At, CommitTable, Description, FlatGroup, FlatMember, Group, GroupKind, GroupState, Name, NoRecords, Probes,
    ShareOffsets, Snapshot,
};
use crate::view::packed::layout::Layout;

/// The selected groups by id.
pub(super) type GroupTable = BTreeMap<Name, Box<GroupFacts>>;

/// All that frames have said about a group. The public fields are those of [`Group`].
#[derive(Debug, Clone, Default)]
pub(super) struct GroupFacts {
    pub kind: GroupKind,
    listed_state: Option<GroupState>,
    /// It has no members until the group `is_described`.
    pub described: Arc<FlatGroup>,
    is_described: bool,
    pub described_at: Option<At>,
    pub description_asked_at: Option<At>,
    pub commits: Option<CommitTable>,
    pub commits_at: Option<At>,
    pub commits_took_ms: Option<u32>,
    pub share: Option<ShareOffsets>,
    pub probes: Option<Probes>,
    pub no_records: Option<BTreeMap<Name, BTreeMap<i32, NoRecords>>>,
    pub configs: Option<BTreeMap<Name, Name>>,
    pub session_timeout_ms: Option<i32>,
    layout: OnceLock<Arc<Layout>>,
}

/// How much an update has changed, the least first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Changed {
    /// The group was only read again.
    Times,
    Figures,
    /// Its kind or its description.
    Members,
}

impl From<Group> for GroupFacts {
    fn from(group: Group) -> Self {
        let mut facts = Self::default();
        facts.apply(group);
        facts
    }
}

impl GroupFacts {
    /// Applies the fields that `newer` contains, as [`Snapshot::apply`] does.
    pub(super) fn apply(&mut self, newer: Group) -> Changed {
        if newer.configs.is_some() {
            self.session_timeout_ms = newer.session_timeout_ms();
        }
        let mut has_new_members =
            self.kind != newer.kind || (self.described_at.is_none() && newer.described_at.is_some());
        self.kind = newer.kind;
        if let Some(described) = newer.description.map(|description| FlatGroup::new(self.kind.clone(), description))
            && (!self.is_described || *self.described != described)
        {
            (self.described, self.is_described, has_new_members) = (Arc::new(described), true, true);
        }
        let has_same_partitions =
            newer.commits.as_ref().is_none_or(|it| self.commits.get_or_insert_default().replace(it));
        if has_new_members || !has_same_partitions || newer.share.is_some() {
            self.invalidate_layout();
        }
        update(&mut self.described_at, newer.described_at);
        update(&mut self.description_asked_at, newer.description_asked_at);
        if newer.commits_at.is_some() {
            (self.commits_at, self.commits_took_ms) = (newer.commits_at, newer.commits_took_ms);
        }
        let has_new_figures = newer.commits.is_some()
            | update(&mut self.listed_state, newer.listed_state)
            | update(&mut self.share, newer.share)
            | update(&mut self.probes, newer.probes)
            | update(&mut self.no_records, newer.no_records)
            | update(&mut self.configs, newer.configs);
        match (has_new_members, has_new_figures) {
            (true, _) => Changed::Members,
            (false, true) => Changed::Figures,
            (false, false) => Changed::Times,
        }
    }

    /// The form that frames use.
    pub(super) fn to_model(&self) -> Group {
        Group {
            kind: self.kind.clone(),
            listed_state: self.listed_state,
            description: self.is_described.then(|| self.described.to_model()),
            described_at: self.described_at,
            description_asked_at: self.description_asked_at,
            commits: self.commits.as_ref().map(CommitTable::to_model),
            commits_at: self.commits_at,
            commits_took_ms: self.commits_took_ms,
            share: self.share.clone(),
            probes: self.probes.clone(),
            no_records: self.no_records.clone(),
            configs: self.configs.clone(),
        }
    }

    /// Its description without the assignments, if it has one.
    pub(super) fn outline(&self) -> Option<&Description> {
        self.is_described.then_some(&self.described.outline)
    }

    pub(super) fn follows_log(&self) -> bool {
        self.described.outline.follows_log()
    }

    /// Its state. librdkafka does not know Assigning and Reconciling: they follow from current and target assignment.
    pub(super) fn state(&self) -> GroupState {
        let Some(outline) = self.outline() else { return self.listed_state.unwrap_or_default() };
        if outline.state != GroupState::Unknown || self.kind != GroupKind::Consumer || outline.members.is_empty() {
            return outline.state;
        }
        if self.described.members().any(FlatMember::is_reconciling) {
            GroupState::Reconciling
        } else {
            GroupState::Assigning
        }
    }

    /// It is cached. Whoever changes the topics of `facts` must call [`Self::invalidate_layout`].
    pub(super) fn layout(&self, facts: &Snapshot) -> &Arc<Layout> {
        self.layout.get_or_init(|| Arc::new(Layout::of(self, &facts.topics)))
    }

    pub(super) fn invalidate_layout(&mut self) {
        self.layout.take();
    }
}

/// Takes a newer value, if there is one. Returns whether it differs.
fn update<T: PartialEq>(known: &mut Option<T>, newer: Option<T>) -> bool {
    let differs = newer.is_some() && *known != newer;
    if differs {
        *known = newer;
    }
    differs
}

#[cfg(test)]
mod tests;
