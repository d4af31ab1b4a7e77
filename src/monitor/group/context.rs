//! The input that the views of all groups share.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::assessment::Conditions;
use crate::evidence::Between;
use crate::evidence::limits::rule_book::RuleBook;
use crate::evidence::logs::Logs;
use crate::model::{At, Name, Snapshot, Wall};
use crate::monitor::preferences::Preferences;

/// In a backfill, the commits of each partition since the moment before.
pub(crate) type Since = BTreeMap<Name, BTreeMap<i32, Between>>;

/// What a view is built from, besides the group's own facts.
#[derive(Clone, Copy)]
pub(in crate::monitor) struct BuildContext<'a> {
    /// Everything but the groups.
    pub facts: &'a Snapshot,
    pub logs: &'a Logs,
    pub now: At,
    /// The wall clock at the stream's time 0.
    pub started: Option<Wall>,
    /// How long the facts that every poll reads stay fresh.
    pub fresh: Duration,
    pub preferences: &'a Preferences,
    pub rules: &'a RuleBook,
    /// Set during a backfill.
    pub past: Option<&'a Since>,
}

impl<'a> BuildContext<'a> {
    pub(in crate::monitor) fn conditions(&self) -> Conditions<'a> {
        let Self { now, started, rules, logs, preferences, past, .. } = *self;
        Conditions { now, started, is_past: past.is_some(), drain_within: preferences.drain_within, rules, logs }
    }

    /// Whether a group's lag ends at the last stable offset.
    pub(in crate::monitor) fn reads_committed(&self, group: &Name) -> bool {
        self.rules.reads_committed(group).unwrap_or(self.facts.progress.is_some_and(|progress| progress.read_committed))
    }
}
