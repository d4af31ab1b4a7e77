//! How each client library reads and commits on its default settings. Every stage takes these facts from this table.

use super::client::Client;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ReadingModel {
    pub order: PartitionOrder,
    /// `None` if the client commits by the clock or after each record.
    pub batch: Option<CommitBatch>,
    /// Whether, under the protocol of KIP-848, a commit can include the batch that is still being processed.
    pub may_commit_ahead: bool,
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

impl Client {
    pub(crate) fn reading_model(self) -> ReadingModel {
        use CommitBatch::{AllFetches, Fetch, Poll};
        use PartitionOrder::{InTurns, Parallel};
        let (order, batch, may_commit_ahead) = match self {
            // Most custom client ids hide Java, also under Spring and Kafka Streams.
            Self::Java | Self::Unknown => (InTurns, Some(Poll), true),
            Self::KafkaPython { .. } => (InTurns, Some(Poll), false),
            Self::KafkaJs => (InTurns, Some(Fetch), false),
            // It commits every 5 s, but only the results of earlier calls of `PollFetches`.
            Self::FranzGo => (InTurns, Some(AllFetches), false),
            Self::Librdkafka | Self::Aiokafka | Self::KafkaGo => (InTurns, None, false),
            Self::Sarama => (Parallel, None, false),
        };
        ReadingModel { order, batch, may_commit_ahead }
    }

    pub(crate) fn reads_partitions_in_parallel(self) -> bool {
        self.reading_model().order == PartitionOrder::Parallel
    }
}
