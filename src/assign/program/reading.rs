//! How a program reads and commits on its default settings.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ReadingModel {
    pub order: PartitionOrder,
    /// `None` if the client commits by the clock or after each record.
    pub batch: Option<CommitBatch>,
    /// Whether, under the protocol of KIP-848, a commit can include the batch that is still being processed.
    pub may_commit_ahead: bool,
    /// Whether it commits by a timer whatever its traffic is, so that a missed commit means a blocked task.
    pub commits_by_timer: bool,
}

/// How a member shares its time among its partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum PartitionOrder {
    /// One loop handles all records, so a partition can stand still while the others have their turn.
    InTurns,
    /// Each partition has its own handler. None waits for another, and none gets faster when another is gone.
    Parallel,
}

/// What a client finishes before it commits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CommitBatch {
    /// The result of one poll: `max.poll.records`.
    Poll,
    /// Everything that it has fetched of one partition.
    Fetch,
    /// Everything that it has fetched of all its partitions.
    AllFetches,
}

impl ReadingModel {
    pub(super) const fn in_turns(batch: Option<CommitBatch>) -> Self {
        Self { order: PartitionOrder::InTurns, batch, may_commit_ahead: false, commits_by_timer: false }
    }
}
