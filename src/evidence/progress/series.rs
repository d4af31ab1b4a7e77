//! A consumer's offsets at its commits, in bounded memory: 16 bytes per partition and sample.

use std::time::Duration;

use crate::model::At;
use crate::tuning::{
    BATCH_MARGIN, BUSY_SHARE, CYCLE_SAMPLES, FALLS_BEHIND, KEPT_PACE, LATENCY_SECONDS, LEAST_PATIENCE, MAX_SAMPLES,
    MAX_SAMPLES_CAUGHT_UP, NEGLIGIBLE_LAG, SAMPLE_SPACING,
};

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
    /// How much earlier it may have been, if only a poll saw it.
    pub error: Duration,
    /// The number of commits since the last one that was seen, this one included.
    pub commits: u32,
    /// How long records had waited for it, at most.
    pub waited: Duration,
}

/// A consumer at one of its commits.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Sample {
    pub at: At,
    /// How many seconds earlier the commit may have been.
    pub error: f64,
    /// Commits, consumed records and written records since the series began.
    pub commits: u32,
    pub consumed: f64,
    pub written: f64,
    /// The records that the commit left.
    pub lag: f64,
    /// The seconds since then in which there was something to commit.
    active: f64,
    /// The commit left more lag than a consumer that keeps up would.
    pub behind: bool,
    /// It was busy and behind since the sample before, so its throughput was its capacity.
    pub saturated: bool,
    /// Commits paused since the sample before.
    pub after_pause: bool,
}

impl Sample {
    /// Records consumed per second from here to a later sample.
    pub(super) fn pace_to(&self, later: &Self) -> f64 {
        (later.consumed - self.consumed) / later.at.since(self.at).as_secs_f64().max(0.001)
    }
}

/// Samples, oldest first.
#[derive(Debug, Clone, Default)]
pub(super) struct Series {
    samples: Vec<Sample>,
    /// One row of `width` partitions for each sample.
    offsets: Vec<Offsets>,
    width: usize,
    /// The first sample was taken at an unknown point of a commit cycle.
    starts_mid_cycle: bool,
    /// The newest sample is the first commit after a pause.
    resuming: bool,
}

impl Series {
    pub(super) fn restart(&mut self, at: At, at_commit: bool, offsets: &[Offsets]) {
        *self = Self {
            samples: vec![Sample { at, ..Sample::default() }],
            offsets: offsets.to_vec(),
            width: offsets.len(),
            starts_mid_cycle: !at_commit,
            resuming: false,
        };
    }

    /// The samples that were taken at commits.
    pub(super) fn samples(&self) -> &[Sample] {
        &self.samples[usize::from(self.starts_mid_cycle)..]
    }

    pub(super) fn newest(&self) -> Option<&Sample> {
        self.samples.last()
    }

    /// A partition's offsets at one of [`Self::samples`].
    pub(super) fn offsets(&self, sample: usize, partition: usize) -> Option<Offsets> {
        self.row(sample + usize::from(self.starts_mid_cycle)).get(partition).copied()
    }

    fn row(&self, sample: usize) -> &[Offsets] {
        self.offsets.get(sample * self.width..(sample + 1) * self.width).unwrap_or_default()
    }

    /// Adds a commit. If it took longer than `late_after`, the consumer has paused.
    pub(super) fn push(&mut self, time: CommitTime, offsets: &[Offsets], late_after: Option<Duration>) {
        let Some(last) = self.newest().copied().filter(|_| offsets.len() == self.width) else {
            return self.restart(time.at, true, offsets);
        };
        let mut sample = self.measure(time, offsets, &last);
        let gap = sample.at.since(last.at) / time.commits.max(1);
        // Batches grow with a backlog. A commit that is late but as much larger follows no pause.
        let kept_pace =
            matches!(self.samples[..], [.., before, _] if last.pace_to(&sample) > KEPT_PACE * before.pace_to(&last));
        let paused = (sample.behind || last.behind) && !kept_pace && late_after.is_some_and(|late| gap > late);
        if self.starts_mid_cycle && self.samples.len() == 2 {
            self.starts_mid_cycle = false;
            // The first step was a whole cycle only if it took as long as the second.
            if last.at.since(self.samples[0].at).abs_diff(gap) > gap / 20 {
                self.drop_oldest(1);
            }
        }
        // The first commit after an outage is often a retry with old offsets, and the next one leaps. They count as one.
        let crowded = matches!(self.samples[..], [.., before, _] if last.at.since(before.at) < SAMPLE_SPACING);
        let replaces = !paused && self.samples.len() > 1 && (crowded || (self.resuming && gap < SAMPLE_SPACING));
        if replaces {
            self.samples.pop();
            self.offsets.truncate(self.samples.len() * self.width);
        }
        sample.after_pause = paused || (replaces && last.after_pause);
        self.resuming = paused;
        let lately_behind = self.samples.iter().rev().take(MAX_SAMPLES_CAUGHT_UP).any(|sample| sample.behind);
        let most = if lately_behind { MAX_SAMPLES } else { MAX_SAMPLES_CAUGHT_UP };
        self.drop_oldest((self.samples.len() + 1).saturating_sub(most));
        if !lately_behind {
            // Most consumers keep up, so their spare capacity would add up.
            self.samples.shrink_to(most);
            self.samples.reserve_exact(1);
            self.offsets.shrink_to(most * self.width);
            self.offsets.reserve_exact(self.width);
        }
        self.samples.push(sample);
        self.offsets.extend_from_slice(offsets);
    }

    fn drop_oldest(&mut self, count: usize) {
        self.samples.drain(..count);
        self.offsets.drain(..count * self.width);
    }

    /// The sample for a commit, compared with one that is at least [`SAMPLE_SPACING`] older if there is one.
    fn measure(&self, time: CommitTime, offsets: &[Offsets], last: &Sample) -> Sample {
        let at = time.at.max(last.at.plus(Duration::from_millis(1)));
        let index = self.samples.iter().rposition(|sample| at.since(sample.at) >= SAMPLE_SPACING).unwrap_or(0);
        let base = self.samples[index];
        let (mut consumed, mut written, mut lag, mut lag_before, mut had_waited) = (0.0, 0.0, 0.0, 0.0, 0.0);
        let mut unfinished = false;
        let backlog = |offsets: &Offsets| Some(offsets.lag()).filter(|lag| *lag > NEGLIGIBLE_LAG).unwrap_or(0) as f64;
        for (now, before) in offsets.iter().zip(self.row(index)) {
            let advance = now.commit.saturating_sub(before.commit) as f64;
            consumed += advance;
            written += now.end.saturating_sub(before.end).max(0) as f64;
            lag += backlog(now);
            lag_before += backlog(before);
            had_waited += advance.min(backlog(before));
            unfinished |= advance > 0.0 && backlog(now) > advance;
        }
        let commits = last.commits.wrapping_add(time.commits.max(1));
        let seconds = at.since(base.at).as_secs_f64().max(0.001);
        // If every poll sees a new commit, that is probably only seconds old, however far apart the polls are.
        let every_poll = at.since(last.at) <= time.error + time.error / 2;
        let error = if every_poll { time.error.min(SAMPLE_SPACING / 2) } else { time.error }.as_secs_f64();
        // A consumer that commits after each batch is one batch behind when it does.
        let step = consumed / f64::from(commits.wrapping_sub(base.commits).max(1));
        let normal_lag = BATCH_MARGIN * step + written.min(consumed) / seconds * (LATENCY_SECONDS + error);
        // With minutes between commits, a whole step of backlog would take too long to show.
        let over_a_minute = lag > (LEAST_PATIENCE.as_secs_f64() + error) * written / seconds;
        let behind = lag > normal_lag
            || (over_a_minute && (consumed < FALLS_BEHIND * written || (base.behind && lag > step / 2.0)));
        let busy = unfinished || had_waited >= BUSY_SHARE * consumed;
        Sample {
            at,
            error,
            commits,
            consumed: base.consumed + consumed,
            written: base.written + written,
            lag,
            active: last.active + at.since(last.at).min(time.waited).as_secs_f64(),
            behind,
            saturated: busy && behind && (base.behind || lag_before > normal_lag),
            after_pause: false,
        }
    }

    /// The longer of its last two steps, without the time in which nothing waited.
    pub(super) fn longest_recent_step(&self) -> Duration {
        self.samples.windows(2).rev().take(2).map(time_per_commit).max().unwrap_or_default()
    }

    /// The median time from commit to commit, or the longest that a batch of a backlog took. Time without lag does not
    /// count, or a quiet topic would hide a hang.
    pub(super) fn cycle(&self) -> Option<Duration> {
        let mut cycles = [Duration::ZERO; CYCLE_SAMPLES];
        let (mut count, mut longest_batch) = (0, Duration::ZERO);
        for (cycle, pair) in cycles.iter_mut().zip(self.samples().windows(2).rev()) {
            *cycle = time_per_commit(pair);
            count += 1;
            if pair[1].saturated && !pair[1].after_pause {
                longest_batch = longest_batch.max(*cycle);
            }
        }
        cycles[..count].sort_unstable();
        cycles[..count].get(count / 2).map(|median| longest_batch.max(*median))
    }
}

/// The time with lag that each commit between two successive samples took.
fn time_per_commit(pair: &[Sample]) -> Duration {
    Duration::from_secs_f64(pair[1].active - pair[0].active) / pair[1].commits.wrapping_sub(pair[0].commits).max(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn memory_is_bounded_and_small_without_a_backlog() {
        for (lag, most) in [(0, MAX_SAMPLES_CAUGHT_UP), (10_000, MAX_SAMPLES)] {
            let mut series = Series::default();
            for second in 0..2000 {
                let time =
                    CommitTime { at: At(1000 * second), error: Duration::ZERO, commits: 1, waited: Duration::MAX };
                series.push(time, &[Offsets { commit: 10 * second, end: 10 * second + lag }; 3], None);
            }
            assert_eq!((series.samples.len(), series.offsets.len()), (most, 3 * most));
            assert_eq!(series.cycle(), Some(Duration::from_secs(1)));
        }
    }
}
