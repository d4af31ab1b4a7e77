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
    /// Whether the commit has moved since the log start last did.
    has_commit_moved: bool,
    /// A score that is positive if the application seems to delete the records it has consumed. It gains one when the
    /// log start moves to just behind the commit, and loses four for any other move, because retention can look alike
    /// briefly.
    purge_score: i8,
    /// Whether the topic is named like a repartition topic of the group, which Kafka Streams purges.
    pub is_repartition_by_name: bool,
}

impl PurgeEvidence {
    /// Records the newest log start offset and commit. The group consumes `pace` records per second.
    pub(crate) fn observe(&mut self, start: Option<i64>, commit: Option<i64>, has_commit_moved: bool, pace: f64) {
        let Some((start, commit)) = start.zip(commit) else { return };
        self.has_commit_moved |= has_commit_moved;
        if self.last_log_start.replace(start).is_some_and(|before| start > before) {
            // A purge reaches a commit that stands still in one step. Retention creeps up on it.
            let is_near = std::mem::take(&mut self.has_commit_moved)
                && commit.saturating_sub(start) as f64 <= pace * PURGE_DELAY_SECONDS;
            let follows = start == commit || (start < commit && is_near);
            self.purge_score = self.purge_score.saturating_add(if follows { 1 } else { -4 }).min(8);
        }
    }

    pub(crate) fn log_start_follows_commit(self) -> bool {
        self.is_repartition_by_name || self.purge_score > 0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_start_that_creeps_up_on_a_stopped_commit_is_no_purge() {
        let is_purge = |steps: &[(i64, i64, bool)]| {
            let mut evidence = PurgeEvidence::default();
            for (start, commit, moved) in steps {
                evidence.observe(Some(*start), Some(*commit), *moved, 10.0);
            }
            evidence.log_start_follows_commit()
        };
        assert!(is_purge(&[(0, 300, true), (300, 600, true), (600, 600, false)]));
        assert!(!is_purge(&[(0, 300, true), (50, 600, true), (100, 600, false)]));
    }
}
