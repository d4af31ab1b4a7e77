//! The newest metadata change that matters to a group. Its rebalances also show those from before lagtop started.

use crate::health::rebalances::{Cause, CauseKind, Rebalance};
use crate::monitor::view::GroupView;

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

    /// A number that grows with each such change. One that lagtop did not watch is 0, and is news for an hour.
    pub(crate) fn metadata_news(&self) -> Option<u64> {
        self.metadata.newest().or_else(|| {
            let (rebalance, _) = self.unwatched_metadata_changes().next()?;
            let oldest_of_hour = self.rebalances.list.iter().take(self.rebalances.frequency.per_hour).next_back()?;
            (rebalance.began >= oldest_of_hour.began).then_some(0)
        })
    }
}
