//! The newest metadata change that matters to a group. Its rebalances also show those from before lagtop started.

use crate::metadata::changes::{Change, TopicChange};
use crate::model::{Name, Wall};
use crate::rebalances::{Cause, CauseKind, GroupEventKind, Rebalance};
use crate::view::{GroupView, Noticed};

/// The text of the event for a deleted topic. The released event has no other field for the kind of a change.
pub(crate) const DELETED: &str = "deleted";

impl GroupView {
    /// The rebalances that metadata caused, newest first, if lagtop has watched no such change itself.
    pub(crate) fn unwatched_metadata_changes(&self) -> impl Iterator<Item = (&Rebalance, &Cause)> {
        let rebalances = self.rebalances.list.iter().take_while(|_| self.metadata.newest().is_none());
        rebalances.filter_map(|rebalance| {
            // It names the topic.
            let grown = rebalance.causes.iter().find(|it| matches!(it.kind, CauseKind::Partitions { .. }));
            let hashed = || rebalance.causes.iter().find(|it| matches!(it.kind, CauseKind::Metadata { .. }));
            Some((&**rebalance, grown.or_else(hashed)?))
        })
    }

    /// Whether the metadata showed that this topic of the group was deleted.
    pub(crate) fn saw_deletion_of(&self, topic: &Name) -> bool {
        self.metadata.changes.iter().any(|outcome| {
            matches!(&outcome.change.what, Noticed::Metadata(Change::Topic { topic: deleted, change: TopicChange::Deleted { .. } }) if deleted == topic)
        })
    }

    /// The topics whose deletion only the loss of their commits showed, each with its time.
    pub(crate) fn unwatched_deletions(&self) -> impl Iterator<Item = (Wall, &Name)> {
        self.rebalances.side.iter().filter_map(move |event| match &event.what {
            GroupEventKind::Metadata { subject, text } if text == DELETED && !self.saw_deletion_of(subject) => {
                Some((event.wall, subject))
            }
            _ => None,
        })
    }

    /// A number that grows with each such change. One that lagtop did not watch is 0, and is news for an hour.
    pub(crate) fn metadata_news(&self) -> Option<u64> {
        self.metadata.newest().or_else(|| {
            let (rebalance, _) = self.unwatched_metadata_changes().next()?;
            let oldest_of_hour = self.rebalances.list.iter().take(self.rebalances.frequency.per_hour).next_back()?;
            (rebalance.began >= oldest_of_hour.began).then_some(0)
        })
    }
}
