//! Whether a group that comes and goes at regular times is a scheduled job. A restart loop is just as regular, so the
//! rebalances alone do not tell. A job differs in that each run reads at least the records that were waiting for it.

use std::time::Duration;

use super::{GroupPoll, PartitionPoll, Tracker};
use crate::diagnosis::rebalances::membership::{last_run_began, scheduled_job_period};
use crate::diagnosis::tuning::NEGLIGIBLE_LAG;
use crate::model::At;

impl Tracker {
    /// The time from one run to the next, if the group counts as a job in this poll.
    pub(super) fn observe_job_schedule(
        &mut self,
        poll: &GroupPoll<'_>,
        partitions: &[PartitionPoll<'_>],
    ) -> Option<Duration> {
        let now = poll.now_by_rebalance_clock?;
        // The last commit of a run may arrive a poll later than the news that its members have left.
        if poll.time_since_rebalance() > Some(poll.max_fresh_age)
            && let Some(began) = last_run_began(poll.rebalances)
        {
            let began = poll.now.minus(now.since(began));
            self.has_unfinished_run = partitions.iter().any(|partition| self.was_left_unfinished(partition, began));
        }
        let is_failing = self.has_unfinished_run || poll.recovery.pages_for_failure();
        // Three outages of a service can be as regular as the runs of a job.
        if is_failing || self.learned.waits.is_service() { None } else { scheduled_job_period(poll.rebalances, now) }
    }

    /// Whether the run that began at `run_began` has read in a partition, but not all that was there by then. A
    /// partition that it has not touched may belong to a topic that the job has dropped.
    fn was_left_unfinished(&self, partition: &PartitionPoll<'_>, run_began: At) -> bool {
        let topic = self.topics.binary_search_by(|(name, _)| name.cmp(partition.topic)).ok();
        let track = topic.and_then(|topic| self.topics[topic].1.get(usize::try_from(partition.partition).ok()?));
        let oldest_unread = || partition.log?.write_time_of(partition.commit?.offset.saturating_add(NEGLIGIBLE_LAG));
        track.is_some_and(|track| track.commit_moved_at > Some(run_began))
            && oldest_unread().is_some_and(|written| written.latest < run_began)
    }
}
