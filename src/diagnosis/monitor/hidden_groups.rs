//! Groups that drop out of the brokers' list because lagtop has lost its permission to describe them. No answer says so,
//! but Kafka deletes no group that has members. So if ACLs apply to lagtop and such a group is suddenly gone, it counts as
//! hidden, together with the groups that go in the same poll. A hidden group stays in the view with its last severity.
//!
//! A group without members that becomes hidden on its own looks like a deleted one, and is reported as vanished if it
//! was critical.

use std::collections::BTreeMap;

use super::Monitor;
use crate::diagnosis::evidence::freshness::freshness_limit_after;
use crate::diagnosis::pipeline::adapters::commits_confirmed_at;
use crate::diagnosis::pipeline::facts::GroupFacts;
use crate::diagnosis::tuning::VANISHED_GROUP_RETENTION;
use crate::model::{At, Name, Problem, Snapshot};

/// The hidden groups, each with the time at which it left the list.
pub(super) type HiddenGroups = BTreeMap<Name, At>;

impl Monitor {
    /// Takes the groups that are only hidden out of the gone groups of a partial snapshot. A group that has been hidden
    /// for a day is added to them instead, because lagtop would never learn of its deletion.
    pub(super) fn keep_hidden_groups(&mut self, delta: &mut Snapshot, now: At) {
        self.hidden_groups.retain(|id, since| {
            let is_listed = delta.groups.contains_key(id);
            let has_expired = !is_listed && now.since(*since) > VANISHED_GROUP_RETENTION;
            delta.gone_groups.extend(has_expired.then(|| id.clone()));
            !is_listed && !has_expired
        });
        if !delta.gone_groups.iter().any(|id| self.had_members_just_now(id, now)) || !self.do_acls_apply(delta) {
            return;
        }
        for id in std::mem::take(&mut delta.gone_groups) {
            let Some(group) = self.groups.get_mut(&id) else { continue };
            **group = GroupFacts::unlisted(group.kind.clone(), now);
            self.require_full_rebuild(&id);
            self.hidden_groups.insert(id, now);
        }
    }

    /// Drops the facts of all groups before a full snapshot, except for the groups that are still hidden.
    pub(super) fn forget_listed_groups(&mut self, full: &Snapshot) {
        self.hidden_groups.retain(|id, _| !full.groups.contains_key(id) && !self.selection.is_deselected(id));
        self.groups.retain(|id, _| self.hidden_groups.contains_key(id));
    }

    pub(crate) fn hidden_group_count(&self) -> usize {
        self.hidden_groups.len()
    }

    /// After a gap in the polls, the members may have left long ago.
    fn had_members_just_now(&self, id: &Name, now: At) -> bool {
        let Some(group) = self.groups.get(id) else { return false };
        let max_data_age = freshness_limit_after(self.cluster_state.progress.unwrap_or_default());
        !group.members_and_assignments.outline.members.is_empty()
            && commits_confirmed_at(group, &self.cluster_state).is_some_and(|seen| now.since(seen) <= max_data_age)
    }

    fn do_acls_apply(&self, delta: &Snapshot) -> bool {
        [&self.cluster_state, delta].iter().any(|snapshot| {
            snapshot.cluster.as_ref().is_some_and(|cluster| cluster.hides_topics)
                || snapshot.problems.iter().flatten().any(Problem::is_access_gap)
        })
    }
}
