//! The recent metadata changes that affect a group, including those that only its rebalances or lost commits reveal.

use crate::diagnosis::rebalances::{Cause, CauseKind, GroupEventKind, Rebalance};
use crate::diagnosis::view::{GroupView, Noticed};
use crate::metadata::changes::{Change, TopicChange};
use crate::model::{Name, Wall};

/// The text that marks a metadata event as a topic deletion. The public event type has no field for the kind of change.
pub(crate) const TOPIC_DELETED_TEXT: &str = "deleted";

impl GroupView {
    /// The group's rebalances that a metadata change caused, each with that cause, newest first. This is a fallback,
    /// and is empty if lagtop saw a change for this group directly in the cluster's metadata.
    pub(crate) fn rebalances_caused_by_metadata(&self) -> impl Iterator<Item = (&Rebalance, &Cause)> {
        let rebalances = if self.metadata.newest().is_none() { &self.rebalances.list[..] } else { &[] };
        rebalances.iter().filter_map(|rebalance| {
            // Added partitions are the better cause to show, because that cause names the topic.
            let grown = rebalance.causes.iter().find(|cause| matches!(cause.kind, CauseKind::Partitions { .. }));
            let hashed = || rebalance.causes.iter().find(|cause| matches!(cause.kind, CauseKind::Metadata { .. }));
            Some((&**rebalance, grown.or_else(hashed)?))
        })
    }

    /// Whether lagtop saw the deletion of this topic of the group in the cluster's metadata.
    pub(crate) fn saw_deletion_of(&self, topic: &Name) -> bool {
        self.metadata.changes.iter().any(|outcome| match &outcome.change.what {
            Noticed::Metadata(Change::Topic { topic: deleted, change: TopicChange::Deleted { .. } }) => {
                deleted == topic
            }
            _ => false,
        })
    }

    /// The topic deletions that lagtop inferred from lost commits and did not see in the metadata, each with its time.
    pub(crate) fn inferred_topic_deletions(&self) -> impl Iterator<Item = (Wall, &Name)> {
        self.rebalances.side.iter().filter_map(move |event| match &event.what {
            GroupEventKind::Metadata { subject, text }
                if text == TOPIC_DELETED_TEXT && !self.saw_deletion_of(subject) =>
            {
                Some((event.wall, subject))
            }
            _ => None,
        })
    }

    /// The sequence number of the newest metadata change that affects the group. Returns 0 if lagtop saw no such change
    /// directly, but a rebalance in the last hour had one as its cause.
    pub(crate) fn newest_metadata_change_number(&self) -> Option<u64> {
        self.metadata.newest().or_else(|| {
            let (rebalance, _) = self.rebalances_caused_by_metadata().next()?;
            let oldest_of_hour = self.rebalances.list.iter().take(self.rebalances.frequency.per_hour).next_back()?;
            (rebalance.began >= oldest_of_hour.began).then_some(0)
        })
    }
}
