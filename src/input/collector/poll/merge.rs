//! Merges what the coordinators answered with what the log says, and publishes the groups.
//!
//! The responses are enough for every current figure. The log adds to a group only while its reader is current and
//! its records agree with the responses.

use std::sync::Arc;

use super::calls::MAX_WAIT;
use super::group_table::{Existence, GroupEntry, GroupOffsets, GroupResponse};
use super::state::{ClusterState, ListStatus};
use crate::input::collector::Selection;
use crate::input::collector::causes::{self, Cause, Problems};
use crate::input::collector::log_state::{LogState, Partitioner, Sequence};
use crate::input::kafka::{CallError, CommittedOffset, Offsets, ShareOffset};
use crate::model::{
    At, Commit, CommitTable, Description, Evidence, FlatGroup, GroupKind, GroupState, LogGap, Missing, Name, Scope,
    ShareOffsets, SharePartition,
};

/// Marks the groups that the log has changed, and adds those that no list has shown yet. Returns their names.
pub(super) fn follow_log(state: &mut ClusterState) -> Vec<Name> {
    let mut changed: Vec<Name> = state.log.take_dirty().into_iter().collect();
    changed.retain(|name| state.log.group(name).is_some() || state.groups.contains(name));
    for name in &changed {
        let group = state.groups.entry(name);
        group.is_dirty = true;
        if let (GroupKind::Unknown | GroupKind::ShareOrStreams, Some(logged)) = (&group.kind, state.log.group(name)) {
            group.set_kind(&logged.kind);
        }
    }
    changed
}

/// Publishes every group. The readers must have been checked after the responses arrived. `lacks_share_records` means
/// that records of the share log could not be decoded.
pub(super) fn publish_groups(lacks_share_records: bool, state: &mut ClusterState) {
    follow_log(state);
    state.has_group_responses = false;
    let mut groups = std::mem::take(&mut state.groups);
    let mut merger = Merger::new(state);
    let mut vanished = Vec::new();
    for (name, group) in groups.entries_mut() {
        group.is_refreshed = false;
        if merger.has_vanished(name, group) {
            vanished.push(name.clone());
        } else {
            merger.merge(name, group);
            merger.read_share_log(name, group, lacks_share_records);
        }
    }
    for name in &vanished {
        if groups.remove(name) {
            state.log.forget(name);
        }
        state.problems.forget(&Scope::Group(name.clone()));
    }
    groups.index_topics(|topic| state.selection.topic(topic));
    state.groups = groups;
}

/// Publishes the responses that arrived after their poll. Returns whether there were any. Groups whose log is current
/// wait for the next poll, which checks the log again and takes their commits from it.
pub(super) fn publish_late_groups(lacks_share_records: bool, state: &mut ClusterState) -> bool {
    if !std::mem::take(&mut state.has_group_responses) {
        return false;
    }
    let mut groups = std::mem::take(&mut state.groups);
    let (mut merger, mut has_merged) = (Merger::new(state), false);
    for (name, group) in groups.entries_mut() {
        group.is_refreshed = false;
        let is_log_current = || merger.log.partition(name).is_some() && merger.log.gap(name).is_none();
        if group.response.is_some() && !is_log_current() && !merger.has_vanished(name, group) {
            merger.merge(name, group);
            merger.read_share_log(name, group, lacks_share_records);
            has_merged = true;
        }
    }
    groups.index_topics(|topic| state.selection.topic(topic));
    state.groups = groups;
    has_merged
}

/// Publishes, between two polls, the new members and epochs of groups that follow the log. Commits wait for the poll,
/// which reads the log end offsets after them.
pub(super) fn publish_log_changes(state: &mut ClusterState) {
    let changed = follow_log(state);
    let mut groups = std::mem::take(&mut state.groups);
    let mut merger = Merger::new(state);
    for name in &changed {
        let group = groups.entry(name);
        if group.follows_log()
            && merger.log.gap(name).is_none()
            && let Some(described) = merger.description_from_log(name, group, None)
            && merger.set_description(group, Arc::new(described), None)
        {
            group.delta_mut().described_at = Some(merger.now);
        }
    }
    state.groups = groups;
}

/// Completes the polled share offsets with this poll's log end offsets.
pub(super) fn publish_share_lags(state: &mut ClusterState) {
    for (_, group) in state.groups.entries_mut() {
        let Some((at, offsets)) = group.share_lags.take() else { continue };
        let end = |topic: &Name, partition| {
            let mut snapshots = [&state.delta, &state.published].into_iter();
            Some(snapshots.find_map(|snapshot| snapshot.offsets.get(topic)?.end.as_ref())?.get(partition)?.0)
        };
        group.set_share_offsets(share_offsets(at, &offsets, end));
    }
}

/// Frames carry the number of finished records instead of the lag, so this derives it from the log end offset.
fn share_offsets(at: At, offsets: &Offsets<ShareOffset>, end: impl Fn(&Name, i32) -> Option<i64>) -> ShareOffsets {
    let partition = |topic: &Name, &ShareOffset { partition, start, lag }: &ShareOffset| {
        let end = end(topic, partition);
        let done =
            start.zip(lag).map(|(start, lag)| end.map_or(0, |end| end.saturating_sub(start).saturating_sub(lag)));
        let done = done.map(|done| i32::try_from(done.max(0)).unwrap_or(i32::MAX));
        let unread_from = end.filter(|_| lag == Some(0) && end > start);
        (partition, SharePartition { start, done, unread_from, until: None })
    };
    let topics = offsets.topics.iter();
    let topics = topics.map(|(topic, rows)| (topic.clone(), rows.iter().map(|row| partition(topic, row)).collect()));
    ShareOffsets { at, topics: topics.collect(), incomplete: !offsets.failed.is_empty() }
}

fn commit_table(offsets: Offsets<CommittedOffset>) -> CommitTable {
    let row = |CommittedOffset { partition, offset, leader_epoch }| {
        (partition, Commit { offset, leader_epoch, committed_at: None })
    };
    let topics = offsets.topics.into_iter().map(|(topic, rows)| (topic, rows.into_iter().map(row).collect()));
    CommitTable::from_sorted(topics.collect())
}

/// The successful parts of a response. The default stands for no response.
#[derive(Default)]
struct Polled {
    requested_at: At,
    received_at: At,
    log_sequence: Sequence,
    description: Option<Arc<FlatGroup>>,
    commits: Option<CommitTable>,
}

struct Merger<'a> {
    log: &'a mut LogState,
    problems: &'a mut Problems,
    selection: &'a Selection,
    needs_share_log: &'a mut bool,
    group_hash_changed: &'a mut bool,
    list_status: ListStatus,
    is_batched: bool,
    now: At,
}

impl<'a> Merger<'a> {
    fn new(state: &'a mut ClusterState) -> Self {
        Self {
            log: &mut state.log,
            problems: &mut state.problems,
            selection: &state.selection,
            needs_share_log: &mut state.needs_share_log,
            group_hash_changed: &mut state.group_hash_changed,
            list_status: state.list_status,
            is_batched: state.is_batched,
            now: state.clock.now(),
        }
    }

    /// Whether a group does not exist. Its coordinator decides: lists leave out groups that are being loaded, and on
    /// some services those without members. The list decides only if the coordinator cannot be asked.
    fn has_vanished(&self, name: &Name, group: &GroupEntry) -> bool {
        if let Some(GroupResponse { description: Ok(described), offsets, .. }) = &group.response {
            let has_commits = matches!(offsets, GroupOffsets::Committed(Ok(offsets)) if !offsets.topics.is_empty());
            let is_undescribed =
                group.existence == Existence::NotFound || group.is_seen && group.description().is_none();
            let is_listed_again = is_undescribed && group.listed_state.is_some();
            return described.outline.state == GroupState::Dead && !has_commits && !is_listed_again;
        }
        let is_unlisted = group.listed_state.is_none() && self.list_status == ListStatus::Complete;
        let is_denied = || group.is_denied && !self.selection.named_groups().any(|named| named == *name);
        is_unlisted && (!group.is_describable(self.is_batched) || is_denied()) && self.log.group(name).is_none()
    }

    fn merge(&mut self, name: &Name, group: &mut GroupEntry) {
        group.is_seen |= group.response.is_some() || !group.is_describable(self.is_batched);
        let polled = match group.response.take() {
            Some(response) if Some(response.requested_at) >= group.log_confirmed_at => {
                self.unpack(name, group, response)
            }
            // A late response would take members and commits back behind those that the log has supplied since. But
            // that log has no share offsets.
            Some(GroupResponse { offsets: GroupOffsets::Share(offsets), received_at, .. }) => {
                self.unpack_share_offsets(name, group, offsets, received_at);
                Polled::default()
            }
            _ => Polled::default(),
        };
        if let Some(described) = &polled.description {
            group.is_dirty |=
                group.polled.replace(Arc::clone(described)).is_none_or(|old| !Arc::ptr_eq(&old, described));
        }
        let gap = self.log.gap(name).or_else(|| self.verify(name, group, &polled));
        if gap.is_none() && self.is_covered(name, group, &polled) {
            self.publish_with_log(name, group, polled);
        } else {
            self.publish_polled(name, group, polled, gap);
        }
        self.report_undecodable(name, group);
    }

    /// Makes a problem of the group's records and assignments that cannot be decoded.
    fn report_undecodable(&mut self, name: &Name, group: &GroupEntry) {
        let mut members = group.outline().into_iter().flat_map(|outline| &outline.members);
        let lacks_assignment = group.kind.reads_partitions() && members.any(|member| member.undecodable.is_some());
        let lacks_records = group.existence == Existence::Exists && self.log.is_undecodable(name);
        for (missing, is_missing, text) in [
            (Missing::Assignments, lacks_assignment, "lagtop cannot decode them, or the broker does not report them"),
            (
                Missing::GroupRecords,
                lacks_records,
                "lagtop cannot decode its records in __consumer_offsets, so it sees only what polls show",
            ),
        ] {
            let scope = Scope::Group(name.clone());
            if is_missing {
                let cause = Cause { text: Name::new(text), remedy: None, lasting: false };
                self.problems.set(scope, missing, cause, self.now);
            } else {
                self.problems.cleared(scope, &missing);
            }
        }
    }

    /// Turns the errors in a response into problems.
    fn unpack(&mut self, name: &Name, group: &mut GroupEntry, response: GroupResponse) -> Polled {
        let GroupResponse { requested_at, received_at, log_sequence, description, offsets } = response;
        if group.is_denied && self.selection.named_groups().any(|named| named == *name) {
            // It is unknown whether the group exists, but the user should see why.
            group.delta_mut();
        }
        let mut description = self.check(name, Missing::Members, description);
        let is_share = description.as_ref().is_some_and(|described| described.kind == GroupKind::Share);
        let commits = match offsets {
            GroupOffsets::Committed(offsets) if !is_share => self.check_offsets(name, offsets),
            GroupOffsets::Share(offsets) => {
                self.unpack_share_offsets(name, group, offsets, received_at);
                None
            }
            _ => None,
        };
        if let Some(dead) = description.take_if(|described| described.outline.state == GroupState::Dead) {
            if commits.as_ref().is_some_and(|commits| !commits.topics.is_empty()) {
                // Some services keep only the offsets of a group without members.
                let empty = Description { state: GroupState::Empty, ..dead.to_model() };
                description = Some(Arc::new(FlatGroup::new(GroupKind::Classic, empty)));
            } else {
                let text = Name::new("the group is listed, but its coordinator does not describe it");
                let cause = Cause { text, remedy: None, lasting: false };
                self.problems.set(Scope::Group(name.clone()), Missing::Members, cause, self.now);
                group.delta_mut();
                return Polled::default();
            }
        }
        let commits = commits.filter(|_| description.is_some() || group.existence == Existence::Exists);
        let commits = commits.map(commit_table);
        Polled { requested_at, received_at, log_sequence, description, commits }
    }

    fn unpack_share_offsets(
        &mut self,
        name: &Name,
        group: &mut GroupEntry,
        offsets: Result<Offsets<ShareOffset>, CallError>,
        at: At,
    ) {
        *self.needs_share_log |= offsets.as_ref().is_err_and(CallError::is_unsupported);
        let Some(mut offsets) = self.check_offsets(name, offsets) else { return };
        offsets.topics.retain(|(topic, _)| self.selection.topic(topic));
        let mut rows = offsets.topics.iter().flat_map(|(_, rows)| rows);
        *self.needs_share_log |= rows.any(|row| row.start.is_some() && row.lag.is_none());
        group.set_share_offsets(share_offsets(at, &offsets, |_, _| None));
        (group.share_lags, group.is_refreshed) = (Some((at, offsets)), true);
    }

    fn check<T>(&mut self, name: &Name, missing: Missing, result: Result<T, CallError>) -> Option<T> {
        let scope = Scope::Group(name.clone());
        match &result {
            // If no broker answers, one problem says so for all groups.
            Err(error) if error.is_of_broker() || self.list_status != ListStatus::Failed => {
                self.problems.failed(scope, missing, error, self.now);
            }
            _ => self.problems.cleared(scope, &missing),
        }
        result.ok()
    }

    fn check_offsets<P>(&mut self, name: &Name, result: Result<Offsets<P>, CallError>) -> Option<Offsets<P>> {
        let (offsets, scope) = (self.check(name, Missing::Commits, result)?, Scope::Group(name.clone()));
        match offsets.failed.first() {
            None => self.problems.cleared(scope, &Missing::SomeCommits),
            Some((topic, _, error)) => {
                let cause = causes::explain(&Scope::Topic(topic.clone()), error, self.problems.authorizer());
                self.problems.set(scope, Missing::SomeCommits, cause, self.now);
            }
        }
        Some(offsets)
    }

    /// Compares a current log with the response. Returns the gap if they disagree.
    fn verify(&mut self, name: &Name, group: &mut GroupEntry, polled: &Polled) -> Option<LogGap> {
        let Some(logged) = self.log.group(name).filter(|logged| logged.partition.is_some()) else {
            // The reader would have seen these commits if the group were in the partition that Java's hash gives.
            let commits = polled.commits.as_ref().filter(|_| self.log.partition(name).is_some())?;
            let previous = group.commits().filter(|_| group.is_checked_against_log);
            let has_moved = commits.iter().any(|(topic, partition, commit)| {
                previous
                    .and_then(|previous| previous.get(topic, partition))
                    .is_some_and(|old| old.offset != commit.offset)
            });
            let is_missing = has_moved || (self.log.is_complete(name) && !commits.is_empty() && !group.follows_log());
            group.is_checked_against_log = true;
            if is_missing {
                self.log.partitioner = Partitioner::Other;
            }
            return None;
        };
        if let Some(described) = polled.description.as_ref().filter(|_| group.is_dirty || !group.follows_log()) {
            let contradicts = logged.contradicts(&described.outline, polled.log_sequence);
            group.contradictions = if contradicts { group.contradictions.saturating_add(1) } else { 0 };
        }
        match group.contradictions {
            0 => None,
            // A classic group changes a moment before its record is written.
            1 => Some(LogGap::CatchingUp),
            _ => Some(LogGap::Failed),
        }
    }

    /// Whether a current log, together with the response if there is one, has everything about the group.
    fn is_covered(&self, name: &Name, group: &GroupEntry, polled: &Polled) -> bool {
        let has_offsets = polled.commits.is_some() || group.kind == GroupKind::Share || !group.kind.reads_partitions();
        let is_polled = polled.description.is_some() && has_offsets;
        let is_unchanged = group.follows_log() && !group.is_dirty;
        match self.log.group(name).filter(|logged| logged.partition.is_some()) {
            Some(logged) => is_polled || is_unchanged || logged.complete,
            // The group has been quiet for as far back as the log was read.
            None => {
                self.log.partitioner == Partitioner::JavaHash
                    && !self.log.is_complete(name)
                    && (is_polled || is_unchanged)
            }
        }
    }

    fn publish_with_log(&mut self, name: &Name, group: &mut GroupEntry, polled: Polled) {
        let (was_following, logged) = (group.follows_log(), self.log.group_mut(name));
        let is_newer = logged.members_changed > polled.log_sequence;
        if let Some(described) =
            polled.description.as_ref().filter(|_| !logged.complete && !logged.backfilled && !is_newer)
        {
            logged.backfill(
                &described.kind,
                &described.to_model(),
                polled.commits.as_ref().unwrap_or(&CommitTable::default()),
            );
        }
        let commits = match polled.commits {
            None if logged.complete => logged.commits.clone(),
            None => logged.merged_commits(group.commits()),
            Some(mut commits) => {
                logged.annotate_commits(&mut commits, polled.log_sequence);
                commits
            }
        };
        // What has not changed is as fresh as the log's progress, so frames do not repeat its time.
        if self.set_commits(group, commits) || !was_following {
            group.delta_mut().commits_at = Some(self.now);
        }
        if group.is_dirty || !was_following {
            // No record says that a classic group is rebalancing, but a newer one ends the rebalance.
            let state = polled.description.as_ref().filter(|_| !is_newer).map(|described| described.outline.state);
            let annotated = || {
                let described = polled.description.as_ref()?;
                let description = self.log.group(name)?.annotate(described.to_model(), &self.log.names);
                Some(FlatGroup::new(described.kind.clone(), description))
            };
            if let Some(described) = self.description_from_log(name, group, state).or_else(annotated)
                && self.set_description(group, Arc::new(described), None)
            {
                group.delta_mut().described_at = Some(self.now);
            }
            group.is_dirty = state.is_none_or(GroupState::is_between_generations) && polled.description.is_some();
        }
        for missing in [Missing::Members, Missing::Commits] {
            if missing == Missing::Members || group.kind != GroupKind::Share {
                self.problems.cleared(Scope::Group(name.clone()), &missing);
            }
        }
        (group.is_seen, group.log_confirmed_at) = (true, Some(self.now));
    }

    fn publish_polled(&mut self, name: &Name, group: &mut GroupEntry, polled: Polled, gap: Option<LogGap>) {
        group.is_checked_against_log &= gap.is_none();
        if group.follows_log() {
            // From now on the log's progress no longer says how fresh the group is.
            let confirmed_at = group.log_confirmed_at;
            let delta = group.delta_mut();
            (delta.described_at, delta.commits_at) = (confirmed_at, confirmed_at);
        }
        if let Some(commits) = polled.commits {
            self.set_commits(group, commits);
            let (took, delta) = (polled.received_at.since(polled.requested_at), group.delta_mut());
            delta.commits_at = Some(polled.received_at);
            delta.commits_took_ms = u32::try_from(took.as_millis()).ok().filter(|_| took > MAX_WAIT);
        }
        let marks = group.outline().map(|description| (description.evidence, description.log_gap));
        if let Some(described) = polled.description {
            if std::mem::take(&mut group.is_dirty) || marks != Some((Evidence::Admin, gap)) {
                self.set_description(group, described, gap);
            }
            let delta = group.delta_mut();
            (delta.described_at, delta.description_asked_at) = (Some(polled.received_at), Some(polled.requested_at));
        } else if let Some(described) = group.description() {
            let gap = gap.or((described.outline.evidence == Evidence::Log).then_some(LogGap::CatchingUp));
            if described.outline.log_gap != gap {
                let described = Arc::new(FlatGroup::new(group.kind.clone(), described.to_model()));
                self.set_description(group, described, gap);
            }
        } else if gap == Some(LogGap::Held)
            && !group.is_describable(self.is_batched)
            && let Some(described) = self.description_from_log(name, group, None)
        {
            // The members from before the open transaction are all that can be known.
            self.set_description(group, Arc::new(described), gap);
            group.delta_mut().described_at = Some(self.now);
        }
    }

    /// The group as its records describe it, if they describe every member.
    fn description_from_log(&self, name: &Name, group: &GroupEntry, state: Option<GroupState>) -> Option<FlatGroup> {
        let logged = self.log.group(name).filter(|logged| logged.has_all_members())?;
        let kind = self.log.kind(name)?.clone();
        // Without a record about members, the log has no state either.
        let state = state.or((logged.kind == GroupKind::Unknown).then_some(GroupState::Empty));
        let mut description = self.log.description(name, state)?;
        if description.assignor.is_none() && matches!(kind, GroupKind::Consumer | GroupKind::Share | GroupKind::Streams)
        {
            // No record contains the brokers' default assignor.
            let polled = group.polled.as_ref().filter(|polled| polled.kind == kind);
            description.assignor = polled.and_then(|polled| polled.outline.assignor.clone());
        }
        Some(FlatGroup::new(kind, description))
    }

    fn set_description(&mut self, group: &mut GroupEntry, mut described: Arc<FlatGroup>, gap: Option<LogGap>) -> bool {
        if described.outline.log_gap != gap {
            Arc::make_mut(&mut described).outline.log_gap = gap;
        }
        // A description that was published before has lost its other topics already.
        if !self.selection.has_all_topics() && described.outline.members.iter().all(|member| member.elsewhere == 0) {
            let mut description = described.to_model();
            self.selection.leave_out(&mut description);
            described = Arc::new(FlatGroup::new(described.kind.clone(), description));
        }
        let hashes = group.outline().and_then(|old| old.stored_hash).zip(described.outline.stored_hash);
        *self.group_hash_changed |= hashes.is_some_and(|(old, new)| old != new);
        group.set_description(described)
    }

    fn set_commits(&self, group: &mut GroupEntry, mut commits: CommitTable) -> bool {
        commits.retain_topics(|topic| self.selection.topic(topic));
        group.is_refreshed = true;
        group.set_commits(commits)
    }

    /// Takes a share group's offsets from `__share_group_state` where requests do not return its lag.
    fn read_share_log(&mut self, name: &Name, group: &mut GroupEntry, incomplete: bool) {
        if group.kind != GroupKind::Share || group.existence != Existence::Exists {
            return;
        }
        *self.needs_share_log |= group.is_denied || !group.is_describable(self.is_batched);
        if let Some(mut offsets) = self.log.share(name, incomplete, self.now) {
            offsets.topics.retain(|topic, _| self.selection.topic(topic));
            group.set_share_offsets(offsets);
            (group.share_lags, group.is_refreshed) = (None, true);
            self.problems.cleared(Scope::Group(name.clone()), &Missing::Commits);
        }
    }
}
