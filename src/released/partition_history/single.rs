//! The released estimates for a single partition. They treat it as a consumer of its own in the model of progress.

#![allow(deprecated)]

use std::time::Duration;

use super::{Committed, LastCommit, PartitionHistory};
use crate::diagnosis::evidence::progress::{CommitTime, ConsumerProgress, Offsets};
use crate::diagnosis::evidence::{Direction, Rate, Samples, trend};
use crate::model::At;

const MAX_LAG_SAMPLES: usize = 48;
/// After this long without a commit, the consume rate is 0.
const AT_REST: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, Default)]
pub(super) struct SinglePartition {
    progress: ConsumerProgress,
    /// A commit that waits for its lag.
    pending: Option<(CommitTime, i64)>,
    seen: At,
    lags: Samples,
}

impl SinglePartition {
    fn flush(&mut self, lag: u64) {
        if let Some((time, commit)) = self.pending.take() {
            self.progress.observe_commit(time, &[Offsets { commit, end: commit.saturating_add_unsigned(lag) }]);
        }
    }
}

impl PartitionHistory {
    /// Adds the newest commit. [`Self::lag`] then adds the lag behind it. If the commit moved back, the window starts
    /// over.
    pub fn commit(&mut self, commit: Committed) {
        let comparable =
            |last: &LastCommit| last.offset <= commit.offset && last.recorded.xor(commit.recorded).is_none();
        let last = self.last.filter(comparable).filter(|_| self.single.is_some());
        self.record_commit(commit);
        if last.is_none() {
            self.single = None;
        }
        let single = self.single.get_or_insert_default();
        single.flush(0);
        single.seen = commit.seen;
        if last.is_none_or(|last| last.offset < commit.offset) {
            let at = commit.recorded.map_or(commit.seen, |wall| At(wall.0));
            let commits = commit.since.map_or(1, |since| since.count);
            single.pending = Some((
                CommitTime {
                    at,
                    time_uncertainty: Duration::ZERO,
                    commits_since_last_seen: commits,
                    longest_record_wait: Duration::MAX,
                },
                commit.offset,
            ));
        }
    }

    /// Adds the lag at a time, and drops lags older than `keep`.
    pub fn lag(&mut self, at: At, lag: u64, keep: Duration) {
        self.record_lag(at, lag, keep);
        let single = self.single.get_or_insert_default();
        single.flush(lag);
        single.lags.push(at, i64::try_from(lag).unwrap_or(i64::MAX), keep, MAX_LAG_SAMPLES);
    }

    fn progress(&self) -> ConsumerProgress {
        let mut single = self.single.clone().unwrap_or_default();
        single.flush(0);
        single.progress
    }

    /// The direction of the total lag of several partitions over the last minute.
    #[deprecated(note = "use `MemberView::direction`")]
    pub fn direction_of(all: &[&Self]) -> Direction {
        let lags: Option<Vec<&Samples>> = all.iter().map(|history| Some(&history.single.as_ref()?.lags)).collect();
        Direction::of_sum(&lags.unwrap_or_default(), trend::WINDOW)
    }

    /// The direction of the lag over the last minute.
    #[deprecated(note = "use `PartitionView::direction`")]
    pub fn direction(&self) -> Direction {
        Self::direction_of(&[self])
    }

    /// How fast the group commits here; `None` if there are too few commits yet.
    #[deprecated(note = "use `PartitionView::rates`")]
    pub fn consumed(&self) -> Option<Rate> {
        let (progress, pause) = (self.progress(), self.unmoved_for(self.single.as_ref()?.seen));
        if pause > progress.next_commit_late_after().unwrap_or_default().max(AT_REST) {
            return Some(Rate::from_records_in_window(0, pause));
        }
        progress.partition_rates(0).filter(|_| !progress.is_first_estimate()).map(|estimate| estimate.consume_rate)
    }

    /// The most records that can be in flight between two commits; `None` if there are too few commits yet.
    #[deprecated(note = "use `PartitionView::rates`")]
    pub fn two_steps(&self) -> Option<u64> {
        let progress = self.progress();
        progress
            .partition_rates(0)
            .filter(|_| !progress.is_first_estimate())
            .map(|estimate| estimate.records_in_two_commits)
    }

    /// Whether a lag is only in flight between two commits, so that the group is not behind.
    #[deprecated(note = "use `PartitionView::rates`")]
    pub fn in_flight(&self, lag: u64) -> bool {
        self.two_steps().is_some_and(|most| lag <= most)
    }

    /// Whether there was a backlog throughout the window. If so, the rate shows how much the consumer can do.
    #[deprecated(note = "use `MemberView::capacity`")]
    pub fn was_backlogged(&self) -> bool {
        self.progress().is_saturated()
    }
}
