//! The newest data of each group, in flat arrays that are updated in place. `layout` lists a group's partitions.

mod layout;

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};

use crate::diagnosis::evidence::layout::GroupLayout;
use crate::model::{
    At, CommitTable, Description, FlatGroup, FlatMember, Group, GroupKind, GroupState, Member, Name, NoRecords, Probes,
    ShareOffsets, Snapshot,
};

/// The newest data of each selected group, by group id.
pub(crate) type GroupsById = BTreeMap<Name, Box<GroupFacts>>;

/// The newest data that the collector has reported about a group. The public fields correspond to those of [`Group`].
#[derive(Debug, Clone, Default)]
pub(crate) struct GroupFacts {
    pub kind: GroupKind,
    state_from_list_groups: Option<GroupState>,
    /// The group's members and their assignments. Empty until `is_described` is true.
    pub members_and_assignments: Arc<FlatGroup>,
    is_described: bool,
    pub described_at: Option<At>,
    pub describe_requested_at: Option<At>,
    pub commits: Option<CommitTable>,
    pub commits_fetched_at: Option<At>,
    pub offset_fetch_duration_ms: Option<u32>,
    pub share_group_offsets: Option<ShareOffsets>,
    pub probes_at_committed_offsets: Option<Probes>,
    pub offset_ranges_without_records: Option<BTreeMap<Name, BTreeMap<i32, NoRecords>>>,
    pub configs: Option<BTreeMap<Name, Name>>,
    pub session_timeout_ms: Option<i32>,
    /// Since when the group is missing from the list, probably because an ACL hides it.
    pub unlisted_since: Option<At>,
    layout: OnceLock<Arc<GroupLayout>>,
}

/// How much of a group an update has changed, from least to most.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum GroupChangeExtent {
    /// Only the read times changed: the group was read again with the same result.
    ReadTimesOnly,
    /// The group's commits, listed state, configuration or other data changed, but not its description.
    OffsetsOrConfig,
    /// The group's protocol type or its description (state, members, assignments) changed.
    Members,
}

/// The flat form of a description, in which assignments that the broker has left out are unknown instead of empty.
fn flatten(kind: &GroupKind, mut description: Description) -> FlatGroup {
    // A classic group cannot become Stable without choosing an assignor. Tansu reports neither it nor its result.
    let lacks_assignor =
        *kind == GroupKind::Classic && description.state == GroupState::Stable && description.assignor.is_none();
    let owns_nothing =
        |member: &Member| member.others() == 0 && member.assignment.as_ref().is_some_and(BTreeMap::is_empty);
    if lacks_assignor && description.members.iter().all(owns_nothing) {
        for member in &mut description.members {
            (member.assignment, member.undecodable) = (None, Some(0));
        }
    }
    FlatGroup::new(kind.clone(), description)
}

impl From<Group> for GroupFacts {
    fn from(group: Group) -> Self {
        let mut facts = Self::default();
        facts.apply(group);
        facts
    }
}

impl GroupFacts {
    /// A group that the brokers no longer list, so that nothing about it is current.
    pub(crate) fn unlisted(kind: GroupKind, since: At) -> Self {
        Self { kind, unlisted_since: Some(since), ..Self::default() }
    }

    /// Applies the fields that `newer` contains, as [`Snapshot::apply`] does.
    pub(crate) fn apply(&mut self, newer: Group) -> GroupChangeExtent {
        if newer.configs.is_some() {
            self.session_timeout_ms = newer.session_timeout_ms();
        }
        let mut has_new_members =
            self.kind != newer.kind || (self.described_at.is_none() && newer.described_at.is_some());
        self.kind = newer.kind;
        self.unlisted_since = None;
        if let Some(described) = newer.description.map(|description| flatten(&self.kind, description))
            && (!self.is_described || *self.members_and_assignments != described)
        {
            (self.members_and_assignments, self.is_described, has_new_members) = (Arc::new(described), true, true);
        }
        let has_same_partitions =
            newer.commits.as_ref().is_none_or(|commits| self.commits.get_or_insert_default().replace(commits));
        if has_new_members || !has_same_partitions || newer.share.is_some() {
            self.invalidate_layout();
        }
        overwrite_if_some(&mut self.described_at, newer.described_at);
        overwrite_if_some(&mut self.describe_requested_at, newer.description_asked_at);
        if newer.commits_at.is_some() {
            (self.commits_fetched_at, self.offset_fetch_duration_ms) = (newer.commits_at, newer.commits_took_ms);
        }
        let has_new_figures = newer.commits.is_some()
            | overwrite_if_some(&mut self.state_from_list_groups, newer.listed_state)
            | overwrite_if_some(&mut self.share_group_offsets, newer.share)
            | overwrite_if_some(&mut self.probes_at_committed_offsets, newer.probes)
            | overwrite_if_some(&mut self.offset_ranges_without_records, newer.no_records)
            | overwrite_if_some(&mut self.configs, newer.configs);
        match (has_new_members, has_new_figures) {
            (true, _) => GroupChangeExtent::Members,
            (false, true) => GroupChangeExtent::OffsetsOrConfig,
            (false, false) => GroupChangeExtent::ReadTimesOnly,
        }
    }

    /// Converts the data back to a [`Group`], the form in which snapshots carry it.
    pub(crate) fn to_model(&self) -> Group {
        Group {
            kind: self.kind.clone(),
            listed_state: self.state_from_list_groups,
            description: self.is_described.then(|| self.members_and_assignments.to_model()),
            described_at: self.described_at,
            description_asked_at: self.describe_requested_at,
            commits: self.commits.as_ref().map(CommitTable::to_model),
            commits_at: self.commits_fetched_at,
            commits_took_ms: self.offset_fetch_duration_ms,
            share: self.share_group_offsets.clone(),
            probes: self.probes_at_committed_offsets.clone(),
            no_records: self.offset_ranges_without_records.clone(),
            configs: self.configs.clone(),
        }
    }

    /// The group's description without the assignments; `None` until the group has been described.
    pub(crate) fn description(&self) -> Option<&Description> {
        self.is_described.then_some(&self.members_and_assignments.outline)
    }

    pub(crate) fn is_read_from_coordinator_log(&self) -> bool {
        self.members_and_assignments.outline.follows_log()
    }

    /// The group's state. librdkafka does not know `Assigning` and `Reconciling`, so lagtop derives those two states
    /// from the current and target assignments.
    pub(crate) fn state(&self) -> GroupState {
        let Some(outline) = self.description() else { return self.state_from_list_groups.unwrap_or_default() };
        if outline.state != GroupState::Unknown || self.kind != GroupKind::Consumer || outline.members.is_empty() {
            return outline.state;
        }
        if self.members_and_assignments.members().any(FlatMember::is_reconciling) {
            GroupState::Reconciling
        } else {
            GroupState::Assigning
        }
    }

    /// The group's partitions, each with its assigned member and its leader. `facts` supplies the topic metadata. The
    /// result is cached, so call [`Self::invalidate_layout`] whenever that metadata changes.
    pub(crate) fn layout(&self, facts: &Snapshot) -> &Arc<GroupLayout> {
        self.layout.get_or_init(|| Arc::new(GroupLayout::of(self, &facts.topics)))
    }

    pub(crate) fn invalidate_layout(&mut self) {
        self.layout.take();
    }
}

/// Overwrites `known` with `newer`, unless `newer` is `None`. Returns whether `known` changed.
fn overwrite_if_some<T: PartialEq>(known: &mut Option<T>, newer: Option<T>) -> bool {
    let differs = newer.is_some() && *known != newer;
    if differs {
        *known = newer;
    }
    differs
}

#[cfg(test)]
mod tests;
