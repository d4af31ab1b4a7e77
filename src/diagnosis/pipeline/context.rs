//! The input that the views of all groups share.

use std::collections::BTreeMap;
use std::time::Duration;

use super::preferences::Preferences;
use crate::diagnosis::assessment::AssessmentContext;
use crate::diagnosis::evidence::limits::rule_book::RuleBook;
use crate::diagnosis::evidence::logs::LogHistories;
use crate::diagnosis::evidence::{Between, Reset};
use crate::model::{At, Name, NoPast, Snapshot, Wall};

/// By topic and partition: the number of commits, and the longest pause between commits, since the previous step of a
/// backfill. A backfill replays a group's past commits in steps.
pub(crate) type CommitsSinceLastBackfillStep = BTreeMap<Name, BTreeMap<i32, Between>>;

/// The input for building a group's view that is the same for all groups.
#[derive(Clone, Copy)]
pub(crate) struct GroupBuildContext<'a> {
    /// The newest data of the cluster: brokers, topics, offsets and problems, but no groups.
    pub cluster_state: &'a Snapshot,
    pub partition_offset_histories: &'a LogHistories,
    /// The topics whose history lagtop could not reconstruct, each with the reason.
    pub topics_without_history: &'a BTreeMap<Name, NoPast>,
    pub now: At,
    /// The wall-clock time at which monitoring started. Values of type `At` count from this time.
    pub stream_started_at: Option<Wall>,
    /// Polled data, such as offsets, counts as stale once it is older than this.
    pub max_data_age: Duration,
    pub preferences: &'a Preferences,
    pub rules: &'a RuleBook,
    /// While a group's past commits are replayed, the commits since the previous replay step; `None` for a live poll.
    pub backfill_step_commits: Option<&'a CommitsSinceLastBackfillStep>,
}

impl<'a> GroupBuildContext<'a> {
    pub(crate) fn assessment_context(&self) -> AssessmentContext<'a> {
        let Self {
            now,
            stream_started_at: started,
            rules,
            partition_offset_histories: logs,
            preferences,
            backfill_step_commits: past,
            ..
        } = *self;
        AssessmentContext {
            now,
            monitoring_started_at: started,
            is_backfilled_moment: past.is_some(),
            drain_within: preferences.drain_within,
            incident_retention: preferences.keep,
            rules,
            partition_logs: logs,
        }
    }

    /// The `auto.offset.reset` that the user gave for this group, or else for all groups. `None` if there is none, or
    /// if the group resets by duration.
    pub(crate) fn configured_reset(&self, group: &Name) -> Option<Reset> {
        let settings = self.rules.settings_for_group(group);
        let has_default = self.rules.has_default_auto_offset_reset || self.preferences.reset != Reset::default();
        match (settings.auto_offset_reset, settings.auto_offset_reset_duration) {
            (None, None) if has_default => Some(self.preferences.reset),
            (reset, _) => reset,
        }
    }

    /// Whether the group's lag counts up to the last stable offset, as for `isolation.level=read_committed`.
    pub(crate) fn uses_read_committed_isolation(&self, group: &Name) -> bool {
        self.rules
            .reads_committed(group)
            .unwrap_or(self.cluster_state.progress.is_some_and(|progress| progress.read_committed))
    }
}
