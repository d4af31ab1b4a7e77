//! Distinguishes a purge from retention. An application that deletes what it has read moves the log start up to its
//! commit and never past it, as Kafka Streams does with its repartition topics.

use crate::diagnosis::tuning::PURGE_DELAY_SECONDS;
use crate::model::Name;

/// Whether `topic` is a repartition topic of the Kafka Streams application `group`.
pub(super) fn is_repartition_topic(topic: &Name, group: &Name) -> bool {
    topic.raw().ends_with("-repartition")
        && topic.raw().strip_prefix(group.raw()).is_some_and(|suffix| suffix.starts_with('-'))
}

/// How a partition's log start has moved in relation to a group's commit.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct PurgeEvidence {
    last_log_start: Option<i64>,
    /// A score that is positive if the application seems to delete the records it has consumed. It gains one when the
    /// log start moves to just behind the commit, and loses four for any other move, because retention can look alike
    /// briefly.
    purge_score: i8,
    /// Whether the topic is named like a repartition topic of the group, which Kafka Streams purges.
    pub is_repartition_by_name: bool,
}

impl PurgeEvidence {
    /// Records the newest log start offset and commit. The group consumes `pace` records per second.
    pub(crate) fn observe(&mut self, start: Option<i64>, commit: Option<i64>, pace: f64) {
        let Some((start, commit)) = start.zip(commit) else { return };
        if self.last_log_start.replace(start).is_some_and(|before| start > before) {
            let follows = start <= commit && commit.saturating_sub(start) as f64 <= pace * PURGE_DELAY_SECONDS;
            self.purge_score = self.purge_score.saturating_add(if follows { 1 } else { -4 }).min(8);
        }
    }

    pub(crate) fn log_start_follows_commit(self) -> bool {
        self.is_repartition_by_name || self.purge_score > 0
    }
}
