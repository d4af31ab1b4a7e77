//! Tells a purge from retention. An application that deletes what it has read moves the log start up to its commit and
//! never past it, as Kafka Streams does with its repartition topics.

use crate::model::Name;
use crate::tuning::PURGE_DELAY_SECONDS;

/// Whether `topic` is a repartition topic of the Kafka Streams application `group`.
pub(crate) fn is_repartition_topic(topic: &Name, group: &Name) -> bool {
    topic.raw().ends_with("-repartition") && topic.raw().strip_prefix(group.raw()).is_some_and(|it| it.starts_with('-'))
}

/// How a partition's log start has moved in relation to a group's commit.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct PurgeEvidence {
    start: Option<i64>,
    /// Steps of the log start that ended just behind the commit, less four for each that did not. Retention that closes
    /// in on a commit ends with a few steps that look like a purge.
    score: i8,
    /// The topic's name shows that the group purges it.
    pub by_name: bool,
}

impl PurgeEvidence {
    /// Adds the newest offsets. The group consumes `pace` records per second.
    pub(crate) fn observe(&mut self, start: Option<i64>, commit: Option<i64>, pace: f64) {
        let Some((start, commit)) = start.zip(commit) else { return };
        if self.start.replace(start).is_some_and(|before| start > before) {
            let follows = start <= commit && commit.saturating_sub(start) as f64 <= pace * PURGE_DELAY_SECONDS;
            self.score = self.score.saturating_add(if follows { 1 } else { -4 }).min(8);
        }
    }

    pub(crate) fn follows_commit(self) -> bool {
        self.by_name || self.score > 0
    }
}
