//! A commit that keeps returning to one offset. Java's KIP-848 client auto-commits what it has fetched. If its application
//! seeks back to a failing record, the commit alternates between that record and the log end, so its advances are no progress.

use std::time::Duration;

use super::Ledger;
use crate::diagnosis::evidence::Rewound;
use crate::diagnosis::tuning::PATIENCE;
use crate::model::{At, Name};

/// How much of the time between two lagtop processes counts as time in which the commit has stayed away. One restart must
/// not end the alarm, but repeated runs of `check` must, although each watches for only seconds.
const MAX_COUNTED_DOWNTIME: Duration = Duration::from_secs(60);

/// A partition's last rewind. It is kept until the commit has stayed away from the offset that it led to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct LastRewind {
    pub rewind: Rewound,
    /// When the commit was last at that offset. Time in which lagtop could not read the commit is left out.
    pub away_since: At,
}

impl LastRewind {
    /// The rewind for a process that starts `downtime` after the previous one last read the commit.
    pub(super) fn after_restart(self, downtime: Duration) -> Self {
        Self { away_since: self.away_since.plus(downtime.saturating_sub(MAX_COUNTED_DOWNTIME)), ..self }
    }
}

/// A current read of a partition's commit.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CommitRead {
    pub offset: i64,
    pub is_at_log_end: bool,
    pub at: At,
    /// Set if a member has moved the commit back since the previous read.
    pub new_rewind: Option<Rewound>,
    /// For how long before this read lagtop could not read the commit.
    pub outage: Duration,
}

impl Ledger {
    pub(crate) fn follow_rewinds(&mut self, topic: &Name, partition: i32, read: CommitRead) {
        if let Some(rewind) = read.new_rewind {
            let last = &mut self.entry(topic, partition).last_rewind;
            let is_repeated = last.is_some_and(|last| last.rewind.to == rewind.to);
            *last = Some(LastRewind { rewind: Rewound { is_repeated, ..rewind }, away_since: read.at });
        } else if let Some(entry) = self.get_mut(topic, partition) {
            entry.last_rewind.take_if(|last| {
                // No record can fail at the log end, and a quiet topic would keep the commit there indefinitely.
                let has_left = read.offset != last.rewind.to || read.is_at_log_end;
                last.away_since = if has_left { last.away_since.plus(read.outage).min(read.at) } else { read.at };
                read.at.since(last.away_since) > PATIENCE
            });
        }
    }

    /// The partition's last rewind, if the one before it led to the same offset.
    pub(crate) fn repeated_rewind(&self, topic: &Name, partition: i32) -> Option<Rewound> {
        self.get(topic, partition)?.last_rewind.map(|last| last.rewind).filter(|rewind| rewind.is_repeated)
    }
}
