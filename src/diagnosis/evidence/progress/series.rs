//! A consumer's offsets at its commits, in bounded memory: 16 bytes per partition and sample.

use std::time::Duration;

use crate::diagnosis::tuning::{
    BATCH_GROWTH_FACTOR, COMMIT_INTERVAL_SAMPLES, MAX_CAUGHT_UP_LATENCY_SECONDS, MAX_SAMPLES_CAUGHT_UP,
    MAX_SAMPLES_WITH_BACKLOG, MIN_BACKLOG_SHARE_WHEN_BUSY, MIN_COMMIT_OVERDUE_TIME, MIN_SAMPLE_INTERVAL,
    MIN_SHARE_OF_INPUT_READ, MIN_UNPAUSED_THROUGHPUT_SHARE, NEGLIGIBLE_LAG,
};
use crate::model::At;

/// A partition's committed offset, and its log end offset at the time of the commit.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Offsets {
    pub commit: i64,
    pub end: i64,
}

impl Offsets {
    pub(super) fn lag(self) -> i64 {
        self.end.saturating_sub(self.commit).max(0)
    }
}

/// When a consumer committed.
#[derive(Debug, Clone, Copy)]
pub(crate) struct CommitTime {
    pub at: At,
    /// How much earlier than `at` the commit may have been made. This is zero if the commit's timestamp is known.
    pub time_uncertainty: Duration,
    /// The number of commits since the last commit that lagtop saw, including this commit.
    pub commits_since_last_seen: u32,
    /// The longest time that records can have waited for this commit.
    pub longest_record_wait: Duration,
}

/// A consumer's totals at one of its commits.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct CommitSample {
    pub at: At,
    /// How many seconds before `at` the commit may have been made.
    pub time_uncertainty_seconds: f64,
    /// The number of commits since the series began.
    pub total_commits: u32,
    /// The number of records that were consumed since the series began.
    pub total_records_consumed: f64,
    /// The number of records that were written since the series began.
    pub total_records_produced: f64,
    /// The consumer's lag in records right after the commit.
    pub lag: f64,
    /// The seconds since the series began in which records waited to be committed.
    seconds_with_lag: f64,
    /// Whether the commit left more lag than a consumer that keeps up would leave.
    pub has_backlog: bool,
    /// Whether the consumer had a backlog ever since the previous sample, so that it consumed as fast as it could.
    pub is_saturated_throughout: bool,
    /// Whether the consumer paused its commits between the previous sample and this sample.
    pub follows_commit_pause: bool,
}

impl CommitSample {
    /// The records consumed per second between this sample and a later sample.
    pub(super) fn throughput_until(&self, later: &Self) -> f64 {
        (later.total_records_consumed - self.total_records_consumed) / later.at.since(self.at).as_secs_f64().max(0.001)
    }
}

/// A consumer's samples and the offsets of its partitions at each sample, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct CommitSeries {
    samples: Vec<CommitSample>,
    /// The offsets of all samples, as one row of `partition_count` entries for each sample.
    offsets: Vec<Offsets>,
    partition_count: usize,
    /// Whether the first sample was taken between two commits, and not at a commit.
    starts_between_commits: bool,
    /// Whether the newest sample is the first commit after a pause.
    has_just_resumed_committing: bool,
}

impl CommitSeries {
    pub(super) fn restart(&mut self, at: At, at_commit: bool, offsets: &[Offsets]) {
        *self = Self {
            samples: vec![CommitSample { at, ..CommitSample::default() }],
            offsets: offsets.to_vec(),
            partition_count: offsets.len(),
            starts_between_commits: !at_commit,
            has_just_resumed_committing: false,
        };
    }

    /// The samples, oldest first, without an initial sample that was taken between two commits.
    pub(super) fn samples(&self) -> &[CommitSample] {
        &self.samples[usize::from(self.starts_between_commits)..]
    }

    pub(super) fn newest_sample(&self) -> Option<&CommitSample> {
        self.samples.last()
    }

    /// A partition's offsets at one of [`Self::samples`].
    pub(super) fn offsets(&self, sample: usize, partition: usize) -> Option<Offsets> {
        self.offsets_of_sample(sample + usize::from(self.starts_between_commits)).get(partition).copied()
    }

    fn offsets_of_sample(&self, sample: usize) -> &[Offsets] {
        self.offsets.get(sample * self.partition_count..(sample + 1) * self.partition_count).unwrap_or_default()
    }

    /// Adds a sample for a commit. `late_after` is the longest normal time between commits; after a longer gap, the
    /// sample may be marked as following a pause.
    pub(super) fn push(&mut self, time: CommitTime, offsets: &[Offsets], late_after: Option<Duration>) {
        let last = match self.newest_sample() {
            Some(last) if offsets.len() == self.partition_count => *last,
            _ => return self.restart(time.at, true, offsets),
        };
        let mut sample = self.sample_for_commit(time, offsets, &last);
        let gap = sample.at.since(last.at) / time.commits_since_last_seen.max(1);
        // Batches grow with a backlog. A commit that is late but as much larger follows no pause.
        let kept_pace = matches!(self.samples[..], [.., before, _]
            if last.throughput_until(&sample) > MIN_UNPAUSED_THROUGHPUT_SHARE * before.throughput_until(&last));
        let paused =
            (sample.has_backlog || last.has_backlog) && !kept_pace && late_after.is_some_and(|late| gap > late);
        if self.starts_between_commits && self.samples.len() == 2 {
            self.starts_between_commits = false;
            // The first step was a whole cycle only if it took as long as the second.
            if last.at.since(self.samples[0].at).abs_diff(gap) > gap / 20 {
                self.drop_oldest(1);
            }
        }
        // The first commit after an outage is often a retry with old offsets, and the next one leaps. They count as
        // one.
        let crowded = matches!(self.samples[..], [.., before, _] if last.at.since(before.at) < MIN_SAMPLE_INTERVAL);
        let replaces = !paused
            && self.samples.len() > 1
            && (crowded || (self.has_just_resumed_committing && gap < MIN_SAMPLE_INTERVAL));
        if replaces {
            self.samples.pop();
            self.offsets.truncate(self.samples.len() * self.partition_count);
        }
        sample.follows_commit_pause = paused || (replaces && last.follows_commit_pause);
        self.has_just_resumed_committing = paused;
        let lately_behind = self.samples.iter().rev().take(MAX_SAMPLES_CAUGHT_UP).any(|sample| sample.has_backlog);
        let most = if lately_behind { MAX_SAMPLES_WITH_BACKLOG } else { MAX_SAMPLES_CAUGHT_UP };
        self.drop_oldest((self.samples.len() + 1).saturating_sub(most));
        if !lately_behind {
            // Most consumers keep up, so their spare capacity would add up.
            self.samples.shrink_to(most);
            self.samples.reserve_exact(1);
            self.offsets.shrink_to(most * self.partition_count);
            self.offsets.reserve_exact(self.partition_count);
        }
        self.samples.push(sample);
        self.offsets.extend_from_slice(offsets);
    }

    fn drop_oldest(&mut self, count: usize) {
        self.samples.drain(..count);
        self.offsets.drain(..count * self.partition_count);
    }

    /// Builds the sample for a commit, by comparison with a sample that is at least [`MIN_SAMPLE_INTERVAL`] older if
    /// one exists.
    fn sample_for_commit(&self, time: CommitTime, offsets: &[Offsets], last: &CommitSample) -> CommitSample {
        let at = time.at.max(last.at.plus(Duration::from_millis(1)));
        let index = self.samples.iter().rposition(|sample| at.since(sample.at) >= MIN_SAMPLE_INTERVAL).unwrap_or(0);
        let base = self.samples[index];
        let (mut consumed, mut written, mut lag, mut lag_before, mut had_waited) = (0.0, 0.0, 0.0, 0.0, 0.0);
        let mut unfinished = false;
        let backlog = |offsets: &Offsets| Some(offsets.lag()).filter(|lag| *lag > NEGLIGIBLE_LAG).unwrap_or(0) as f64;
        for (now, before) in offsets.iter().zip(self.offsets_of_sample(index)) {
            let advance = now.commit.saturating_sub(before.commit) as f64;
            consumed += advance;
            written += now.end.saturating_sub(before.end).max(0) as f64;
            lag += backlog(now);
            lag_before += backlog(before);
            had_waited += advance.min(backlog(before));
            unfinished |= advance > 0.0 && backlog(now) > advance;
        }
        let commits = last.total_commits.wrapping_add(time.commits_since_last_seen.max(1));
        let seconds = at.since(base.at).as_secs_f64().max(0.001);
        // If every poll sees a new commit, that is probably only seconds old, however far apart the polls are.
        let every_poll = at.since(last.at) <= time.time_uncertainty + time.time_uncertainty / 2;
        let error = if every_poll { time.time_uncertainty.min(MIN_SAMPLE_INTERVAL / 2) } else { time.time_uncertainty }
            .as_secs_f64();
        // A consumer that commits after each batch is one batch behind when it does.
        let step = consumed / f64::from(commits.wrapping_sub(base.total_commits).max(1));
        let normal_lag =
            BATCH_GROWTH_FACTOR * step + written.min(consumed) / seconds * (MAX_CAUGHT_UP_LATENCY_SECONDS + error);
        // With minutes between commits, a whole step of backlog would take too long to show.
        let over_a_minute = lag > (MIN_COMMIT_OVERDUE_TIME.as_secs_f64() + error) * written / seconds;
        let has_backlog = lag > normal_lag
            || (over_a_minute
                && (consumed < MIN_SHARE_OF_INPUT_READ * written || (base.has_backlog && lag > step / 2.0)));
        let busy = unfinished || had_waited >= MIN_BACKLOG_SHARE_WHEN_BUSY * consumed;
        CommitSample {
            at,
            time_uncertainty_seconds: error,
            total_commits: commits,
            total_records_consumed: base.total_records_consumed + consumed,
            total_records_produced: base.total_records_produced + written,
            lag,
            seconds_with_lag: last.seconds_with_lag + at.since(last.at).min(time.longest_record_wait).as_secs_f64(),
            has_backlog,
            is_saturated_throughout: busy && has_backlog && (base.has_backlog || lag_before > normal_lag),
            follows_commit_pause: false,
        }
    }

    /// The longer of the consumer's last two commit intervals, without the time in which no record waited.
    pub(super) fn longest_recent_commit_interval(&self) -> Duration {
        self.samples.windows(2).rev().take(2).map(time_per_commit).max().unwrap_or_default()
    }

    /// The consumer's usual time between commits: the median, or its longest recent interval under a backlog if that is
    /// longer. Only time with unread records counts, because a quiet topic would otherwise hide a hung consumer.
    pub(super) fn commit_interval(&self) -> Option<Duration> {
        let mut cycles = [Duration::ZERO; COMMIT_INTERVAL_SAMPLES];
        let (mut count, mut longest_batch) = (0, Duration::ZERO);
        for (commit_interval, pair) in cycles.iter_mut().zip(self.samples().windows(2).rev()) {
            *commit_interval = time_per_commit(pair);
            count += 1;
            if pair[1].is_saturated_throughout && !pair[1].follows_commit_pause {
                longest_batch = longest_batch.max(*commit_interval);
            }
        }
        cycles[..count].sort_unstable();
        cycles[..count].get(count / 2).map(|median| longest_batch.max(*median))
    }
}

/// The mean commit interval between two successive samples, counting only the time in which records waited.
fn time_per_commit(pair: &[CommitSample]) -> Duration {
    Duration::from_secs_f64(pair[1].seconds_with_lag - pair[0].seconds_with_lag)
        / pair[1].total_commits.wrapping_sub(pair[0].total_commits).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_is_bounded_and_small_without_a_backlog() {
        for (lag, most) in [(0, MAX_SAMPLES_CAUGHT_UP), (10_000, MAX_SAMPLES_WITH_BACKLOG)] {
            let mut series = CommitSeries::default();
            for second in 0..2000 {
                let time = CommitTime {
                    at: At(1000 * second),
                    time_uncertainty: Duration::ZERO,
                    commits_since_last_seen: 1,
                    longest_record_wait: Duration::MAX,
                };
                series.push(time, &[Offsets { commit: 10 * second, end: 10 * second + lag }; 3], None);
            }
            assert_eq!((series.samples.len(), series.offsets.len()), (most, 3 * most));
            assert_eq!(series.commit_interval(), Some(Duration::from_secs(1)));
        }
    }
}
