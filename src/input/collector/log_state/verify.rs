//! Checks what the log says about a group against a poll, and combines the two.

use std::collections::BTreeMap;

use super::group::{LogGroup, Sequence};
use super::membership::{Classic, ClassicMember, Current, LogMember};
use super::topics::{TopicNames, TopicRef};
use crate::model::{CommitTable, Description, EventMember, Evidence, GroupKind, GroupState, Member, Name};

impl LogGroup {
    /// Whether the records that were read describe every member. One record describes a whole classic group.
    pub(crate) fn has_all_members(&self) -> bool {
        self.complete || self.classic.as_ref().is_some_and(|classic| classic.generation >= 0)
    }

    /// Whether a poll saw other members than the log has, although no record has arrived since its request.
    pub(crate) fn contradicts(&self, polled: &Description, requested: Sequence) -> bool {
        let at_rest = matches!(polled.state, GroupState::Stable | GroupState::Empty);
        if !at_rest || !self.has_all_members() || self.members_changed > requested {
            return false;
        }
        let mut ids: Vec<&Name> = match &self.classic {
            Some(classic) => classic.members.iter().map(|member| &member.who.id).collect(),
            None => self.members.keys().collect(),
        };
        ids.sort_unstable();
        !ids.into_iter().eq(polled.members.iter().map(|member| &member.id))
    }

    /// Adds commit times to polled commits, and the commits on topics that ACLs hide from the poll. The log changes an
    /// offset only forwards, and only if the group has committed since the request.
    pub(crate) fn annotate_commits(&self, polled: &mut CommitTable, requested: Sequence) {
        let is_newer = self.commits_changed > requested;
        polled.overlay_timed(&self.commits, |logged, polled| {
            polled.offset == logged.offset || (is_newer && polled.offset < logged.offset)
        });
    }

    /// The commits in a poll without a response: those of the log, and the `previous` ones that are older than it.
    pub(crate) fn merged_commits(&self, previous: Option<&CommitTable>) -> CommitTable {
        let mut commits = CommitTable::default();
        let older =
            previous.into_iter().flat_map(CommitTable::iter).filter(|(.., commit)| commit.committed_at.is_none());
        for (topic, partition, commit) in older {
            commits.insert(topic, partition, commit.clone());
        }
        commits.overlay_timed(&self.commits, |_, _| true);
        commits
    }

    /// Adds to a polled description what no request returns, as far as the part of the log that was read has it.
    pub(crate) fn annotate(&self, polled: Description, names: &TopicNames) -> Description {
        let mut description = Description { evidence: Evidence::Log, ..polled };
        if self.epoch >= description.epoch {
            (description.epoch, description.stored_hash) = (self.epoch, self.hash);
        }
        description.assignment_epoch = description.assignment_epoch.or(self.assignment_epoch);
        for member in &mut description.members {
            let Some(logged) = self.members.get(&member.id) else { continue };
            let logged = self.modern_row(logged, names);
            member.subscription = member.subscription.take().or(logged.subscription);
            let Some(logged) = logged.log else { continue };
            let details = member.log.get_or_insert_with(|| logged.clone());
            details.rebalance_timeout_ms = logged.rebalance_timeout_ms;
            details.session_timeout_ms = logged.session_timeout_ms;
            details.assignor = logged.assignor;
            if details.epoch == logged.epoch {
                (details.pending_revocation, details.waits) = (logged.pending_revocation, logged.waits);
            }
        }
        description
    }

    /// Takes members and commits whose records are older than the part of the log that was read. Later events need
    /// them to name a member that leaves or a commit that moves back. They never become current figures.
    pub(crate) fn backfill(&mut self, kind: &GroupKind, polled: &Description, commits: &CommitTable) {
        self.backfilled = true;
        for (topic, partition, commit) in commits.iter() {
            if self.commits.get(topic, partition).is_none() {
                self.commits.insert(topic, partition, commit.clone());
            }
        }
        if matches!(kind, GroupKind::Consumer | GroupKind::Share | GroupKind::Streams) {
            for member in &polled.members {
                backfill_member(self.members.entry(member.id.clone()).or_default(), member);
            }
        } else if self.classic.is_none() {
            let members = polled.members.iter().map(event_member).map(ClassicMember::new).collect();
            self.classic = Some(Classic { generation: -1, simple: polled.simple, members, ..Classic::default() });
        }
        self.kind = kind.clone();
        self.empty_since = self.empty_since.filter(|_| !self.has_members());
    }
}

fn event_member(member: &Member) -> EventMember {
    EventMember {
        id: member.id.clone(),
        instance_id: member.instance_id.clone(),
        client_id: member.client_id.clone(),
        host: member.host.clone(),
        rack: member.rack.clone(),
        subscription: member.subscription.clone(),
        held: member.assignment.clone(),
        undecodable: member.undecodable,
        ..EventMember::default()
    }
}

fn backfill_member(logged: &mut LogMember, polled: &Member) {
    if logged.who.client_id.is_empty() {
        logged.who = EventMember { held: None, ..event_member(polled) };
    }
    if let (None, Some(assignment)) = (&logged.current, &polled.assignment) {
        let held: BTreeMap<_, _> =
            assignment.iter().map(|(topic, numbers)| (TopicRef::Named(topic.clone()), numbers.clone())).collect();
        logged.current = Some(Current { held, ..Current::default() });
    }
}
