//! The recent metadata changes that affect a group, including those that only its rebalances or lost commits reveal.

use crate::diagnosis::rebalances::{Cause, CauseKind, GroupEventKind, Rebalance, TopicDeletion};
use crate::diagnosis::view::{GroupView, Noticed};
use crate::metadata::changes::{Change, TopicChange};
use crate::model::{Name, Wall};

impl Noticed {
    /// The topic that this change has deleted. It may have been created again.
    pub(crate) fn deleted_topic(&self) -> Option<&Name> {
        match self {
            Self::Metadata(Change::Topic {
                topic,
                change: TopicChange::Deleted { .. } | TopicChange::Recreated { .. },
            }) => Some(topic),
            _ => None,
        }
    }
}

impl GroupView {
    /// The group's rebalances that a metadata change caused, each with that cause, newest first. This is a fallback,
    /// and is empty if lagtop saw a change for this group directly in the cluster's metadata.
    pub(crate) fn rebalances_caused_by_metadata(&self) -> impl Iterator<Item = (&Rebalance, &Cause)> {
        let rebalances =
            if self.metadata.newest_with_consequence().is_none() { &self.rebalances.list[..] } else { &[] };
        rebalances.iter().filter_map(|rebalance| {
            // Added partitions are the better cause to show, because that cause names the topic.
            let grown = rebalance.causes.iter().find(|cause| matches!(cause.kind, CauseKind::Partitions { .. }));
            let hashed = || rebalance.causes.iter().find(|cause| matches!(cause.kind, CauseKind::Metadata { .. }));
            Some((&**rebalance, grown.or_else(hashed)?))
        })
    }

    /// Whether lagtop saw the deletion of this topic of the group in the cluster's metadata.
    pub(crate) fn saw_deletion_of(&self, topic: &Name) -> bool {
        self.metadata.changes.iter().any(|outcome| outcome.change.what.deleted_topic() == Some(topic))
    }

    /// The topic deletions that lagtop inferred from lost commits and did not see in the metadata, each with its time.
    pub(crate) fn inferred_topic_deletions(&self) -> impl Iterator<Item = (Wall, &Name)> {
        self.rebalances.side.iter().filter_map(move |event| match &event.what {
            GroupEventKind::Metadata { subject, deletion: Some(TopicDeletion::Inferred), .. }
                if !self.saw_deletion_of(subject) =>
            {
                Some((event.wall, subject))
            }
            _ => None,
        })
    }

    /// Whether the highlight "hash changed" is on: a metadata change affected the group within the last hour. lagtop saw
    /// that change, or a rebalance had it as its cause.
    pub(crate) fn has_metadata_news(&self) -> bool {
        let oldest_of_hour = || self.rebalances.list.iter().take(self.rebalances.frequency.per_hour).next_back();
        let is_recent =
            |(rebalance, _): (&Rebalance, _)| oldest_of_hour().is_some_and(|it| rebalance.began >= it.began);
        self.metadata.highlighted_until.is_some() || self.rebalances_caused_by_metadata().next().is_some_and(is_recent)
    }

    /// Whether the group has any of the three highlights.
    pub(crate) fn is_highlighted(&self) -> bool {
        self.idle > 0 || self.rebalance_count_in_storm().is_some() || self.has_metadata_news()
    }
}
