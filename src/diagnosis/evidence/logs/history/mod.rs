//! The history of a partition's log: its end and start offsets over time. All groups that read the log share it.
//!
//! Memory: at most [`MAX_END_SAMPLES`] ends and [`MAX_START_SAMPLES`] starts of 16 bytes, about 2.5 KB a partition.

mod cycles;
mod identity;
mod kept;
mod timestamp_lag;

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use crate::diagnosis::evidence::{Rate, Samples, TimeLag};
use crate::diagnosis::tuning::{MAX_UNSEEN_TRANSACTION_TIME, SHORTEST};
use crate::model::At;
use cycles::CycleSearch;
pub(crate) use cycles::InputCycle;
pub(crate) use identity::{NewLog, TopicTag};
use kept::Deletions;
pub(crate) use kept::Kept;
use timestamp_lag::TimestampLags;

const MAX_END_SAMPLES: usize = 128;
const MAX_START_SAMPLES: usize = 24;
/// A time lag counts as exact if it is at least this many times the gap between the two log end samples around its
/// record. Otherwise it is only a lower bound, unless the gap is a normal poll interval.
const MIN_TIME_LAG_TO_SAMPLE_GAP_RATIO: u32 = 4;

/// The start, end and last stable offsets of one partition's log over time.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct LogHistory {
    /// Change old samples only through [`Self::end_offsets_mut`].
    end_offsets: Samples,
    cycle_search: CycleSearch,
    start_offsets: Samples,
    /// Whether the log start has moved. Until then, no group needs to read its samples.
    has_start_moved: bool,
    deletions: Option<Box<Deletions>>,
    timestamp_lags: Option<Box<TimestampLags>>,
    /// When the last stable offset was read, its value, and whether it stayed unchanged below the log end for two
    /// polls.
    stable: Option<(At, i64, bool)>,
    /// How often the log was replaced by a new log of the same name. A lower end offset or a new topic id shows a
    /// replacement.
    generation: u32,
    last_replacement: Option<Box<NewLog>>,
    topic_tag: Option<TopicTag>,
    /// Whether lagtop has seen an open transaction in the log.
    has_transactions: bool,
}

impl LogHistory {
    /// The time of the oldest sample of the log end offset.
    pub(crate) fn known_since(&self) -> Option<At> {
        self.end_offsets.oldest().map(|(at, _)| at)
    }

    /// The times of the samples of the log end, oldest first.
    pub(crate) fn sample_times(&self) -> impl Iterator<Item = At> + '_ {
        self.end_offsets.iter().map(|(at, _)| at)
    }

    /// Where the log ended at a time, interpolated between two samples; `None` before the first.
    pub(crate) fn end_at(&self, at: At) -> Option<i64> {
        self.end_offsets.interpolate_backwards(at, Duration::ZERO).next().flatten().map(|end| end as i64)
    }

    /// [`Self::end_at`] for each of the times, which must ascend.
    pub(crate) fn ends_at(&self, times: impl Iterator<Item = At>) -> impl Iterator<Item = Option<i64>> {
        self.end_offsets.interpolate_at(times).map(|end| Some(end? as i64))
    }

    /// Adds the log end offset (high watermark) that was read at `at`. An offset below the previous one means that the
    /// log was replaced, so the history starts over.
    pub(crate) fn end(&mut self, at: At, end: i64, keep: Duration) {
        match self.end_offsets.newest() {
            Some((_, last)) if end < last => self.renewed(self.truncated_to(end, at)),
            Some((last, _)) if at <= last => return,
            _ => {}
        }
        self.cycle_search.observe_sample(at);
        self.end_offsets.push(at, end, keep, MAX_END_SAMPLES);
    }

    /// The samples of the log end for a change, which outdates the search for cycles in them.
    fn end_offsets_mut(&mut self) -> &mut Samples {
        self.cycle_search = CycleSearch::default();
        &mut self.end_offsets
    }

    /// Adds log end offsets from before lagtop started, or from an outage. `past` is oldest first. Offsets that lagtop
    /// has polled take precedence: each past offset is clamped between its polled neighbours.
    pub(crate) fn recall(&mut self, past: &[(At, i64)], keep: Duration) {
        let read: Vec<(At, i64)> = std::mem::take(self.end_offsets_mut()).iter().collect();
        let Some((newest, _)) = read.last().copied() else { return };
        let mut all: BTreeMap<At, i64> = past.iter().copied().filter(|(at, _)| *at < newest).collect();
        for (at, end) in &mut all {
            let later = read.partition_point(|(read, _)| read <= at);
            let before = later.checked_sub(1).and_then(|index| read.get(index)).map(|(_, end)| *end);
            let after = read.get(later).map(|(_, end)| *end);
            *end = before.map_or(*end, |before| before.max(*end));
            *end = after.map_or(*end, |after| after.min(*end));
        }
        all.extend(read);
        for (at, end) in all {
            self.end_offsets_mut().push(at, end, keep, MAX_END_SAMPLES);
        }
    }

    /// Drops the samples of the log end before `at`, because they came from record timestamps that are wrong.
    pub(crate) fn forget_before(&mut self, at: At) {
        self.end_offsets_mut().forget_before(at);
    }

    /// Adds the log start offset that was read at the time `at`. `keep` is how long samples are retained.
    pub(crate) fn start(&mut self, at: At, start: i64, keep: Duration) {
        let newest = self.start_offsets.newest();
        if newest.is_none_or(|(last, _)| at > last) {
            self.has_start_moved |= newest.is_some_and(|(_, before)| start != before);
            if let Some(before) = newest.filter(|(_, before)| start > *before) {
                self.observe_deletion(before, (at, start));
            }
            self.start_offsets.push(at, start, keep, MAX_START_SAMPLES);
        }
    }

    /// Whether the log start has moved since lagtop began to watch, or since the topic's retention was raised.
    pub(super) fn has_start_moved(&self) -> bool {
        self.has_start_moved
    }

    /// Forgets how fast the log start has moved.
    pub(super) fn forget_start_offsets(&mut self) {
        (self.start_offsets, self.has_start_moved, self.deletions) = Default::default();
    }

    /// Adds the last stable offset, which was read just before `end`. If that offset stays the same and below the end
    /// in two polls, an open transaction blocks it. If the offset moves, it trails only by what was written between the
    /// two reads.
    pub(crate) fn stable(&mut self, at: At, stable: i64, end: i64) {
        // Without a transaction, the two offsets are equal at every moment. After a truncation, both are lower.
        self.has_transactions |= self
            .end_offsets
            .newest()
            .is_some_and(|(read_at, earlier)| read_at < at && (stable + 1..=end).contains(&earlier));
        match self.stable {
            Some((last, ..)) if at <= last => {}
            Some((_, before, _)) => self.stable = Some((at, stable, stable == before && stable < end)),
            None => self.stable = Some((at, stable, false)),
        }
    }

    /// The number of records between the last stable offset and the newest log end, which an open transaction holds
    /// back. It is 0 if the last stable offset is stale, meaning older than the duration `fresh`.
    pub(crate) fn open_transaction(&self, fresh: Duration) -> u64 {
        let (Some((at, stable, true)), Some((read, end))) = (self.stable, self.end_offsets.newest()) else { return 0 };
        if read.since(at) > fresh { 0 } else { u64::try_from(end.saturating_sub(stable)).unwrap_or(0) }
    }

    pub(crate) fn has_transactions(&self) -> bool {
        self.has_transactions
    }

    /// Whether most of these offsets may belong to aborted transactions, which a consumer passes at once. Records that
    /// came in one burst may be a transaction that lagtop never saw open.
    pub(crate) fn may_be_aborted(&self, offsets: Range<i64>) -> bool {
        let quarter = (offsets.end - offsets.start) / 4;
        let (first, last) = (self.write_time_of(offsets.start + quarter), self.write_time_of(offsets.end - quarter));
        let shortest_time =
            first.zip(last.and_then(|last| last.earliest)).map(|(first, last)| last.since(first.latest));
        self.has_transactions || shortest_time.is_none_or(|time| time <= MAX_UNSEEN_TRANSACTION_TIME)
    }

    /// The log start offset, and when it was read.
    pub(crate) fn newest_start(&self) -> Option<(At, i64)> {
        self.start_offsets.newest()
    }

    pub(crate) fn newest_end(&self) -> Option<i64> {
        self.end_offsets.newest().map(|(_, end)| end)
    }

    /// How long the oldest open transaction has been open, which is the age of the record at the last stable offset.
    pub(crate) fn open_for(&self, now: At, interval: Duration) -> TimeLag {
        self.stable.map_or(TimeLag::Unknown, |(_, stable, _)| self.time_lag(stable, now, interval))
    }

    /// Clears the history, because the log was replaced by a new log of the same name.
    fn renewed(&mut self, log: NewLog) {
        self.last_replacement = Some(Box::new(log));
        self.end_offsets_mut().clear();
        self.start_offsets.clear();
        (self.has_start_moved, self.deletions, self.timestamp_lags) = (false, None, None);
        self.stable = None;
        self.generation += 1;
    }

    /// How often the log was replaced by a new log of the same name; each call of [`Self::renewed`] adds one.
    pub(crate) fn life(&self) -> u32 {
        self.generation
    }

    /// Whether the log end offset grew in the period of length `window` that ends at `now`.
    pub(crate) fn grew_within(&self, window: Duration, now: At) -> bool {
        // Ends ascend, so the first sample with the newest end shows when it last moved.
        let mut samples = self.end_offsets.iter().rev();
        let Some((mut moved, newest)) = samples.next() else { return false };
        for (at, end) in samples {
            if end < newest {
                return now.since(moved) <= window;
            }
            moved = at;
        }
        false
    }

    /// How fast records are written, over at least `window`; `None` if the history is shorter.
    pub(crate) fn produced(&self, window: Duration) -> Option<Rate> {
        let (now, end) = self.end_offsets.newest()?;
        let from = now.minus(window.max(SHORTEST));
        let (then, before) = self.end_offsets.iter().rev().find(|(at, _)| *at <= from)?;
        // A log that stands still keeps only its first and last sample. Hours of that must not dilute the input after
        // it.
        let has_resumed = end > before
            && self.end_offsets.samples_since_last_at_or_below(before).next().is_some_and(|(last, _)| last >= from);
        Some(Rate::from_records_in_window(end - before, now.since(if has_resumed { from } else { then })))
    }

    /// The time lag of the offset `commit`: how long ago the log end passed it, interpolated between two samples. This
    /// is a lower bound if the offset is below the oldest sample, or was written during an outage. `interval` is the
    /// longest normal gap between samples.
    pub(crate) fn time_lag(&self, commit: i64, now: At, interval: Duration) -> TimeLag {
        match self.end_offsets.newest() {
            Some((_, end)) if end <= commit => TimeLag::None,
            _ => self.write_time_of(commit).map_or(TimeLag::Unknown, |written| written.time_lag(now, interval)),
        }
    }

    /// When the record at `offset` was written; `None` if the log has not reached it.
    pub(crate) fn write_time_of(&self, offset: i64) -> Option<RecordWriteTime> {
        let mut samples = self.end_offsets.samples_since_last_at_or_below(offset);
        let (first, first_end) = samples.next()?;
        if first_end > offset {
            return Some(RecordWriteTime { earliest: None, estimate: first, latest: first });
        }
        let (latest, end) = samples.next()?;
        let part = end.abs_diff(offset) as f64 / end.abs_diff(first_end) as f64;
        let estimate = latest.minus(latest.since(first).mul_f64(part.clamp(0.0, 1.0)));
        Some(RecordWriteTime { earliest: Some(first), estimate, latest })
    }

    /// Whether the log end offset grew in the period of length `window` that ends at `now`. Unlike in
    /// [`Self::grew_within`], that period may end in the past.
    pub(crate) fn grew_in_window_ending_at(&self, window: Duration, now: At) -> bool {
        if self.end_offsets.newest().is_none_or(|(newest, _)| newest <= now) {
            return self.grew_within(window, now);
        }
        self.end_at(now) > self.end_at(now.minus(window)).or(self.end_offsets.oldest().map(|(_, end)| end))
    }

    /// The produce rate in the period of length `window` that ends at `now`. Unlike in [`Self::produced`], that period
    /// may end in the past.
    pub(crate) fn produce_rate_in_window_ending_at(&self, window: Duration, now: At) -> Option<Rate> {
        if self.end_offsets.newest()?.0 <= now {
            return self.produced(window);
        }
        Some(Rate::from_records_in_window(self.end_at(now)? - self.end_at(now.minus(window))?, window))
    }

    /// The last cycle of the log's input; `None` unless bursts or waves still recur.
    pub(crate) fn input_cycle(&self, now: At) -> Option<InputCycle> {
        self.cycle_search.last_cycle(&self.end_offsets, now)
    }

    /// The records from `offset` on, in the batches between two samples: the earliest time at which each batch can have
    /// arrived, and the offset after it. The offset must be within the history.
    pub(crate) fn arrivals_from(&self, offset: i64) -> impl Iterator<Item = (At, i64)> + '_ {
        let samples = || self.end_offsets.samples_since_last_at_or_below(offset);
        samples().zip(samples().skip(1)).map(|((at, _), (_, end))| (at, end))
    }
}

/// When a record was written: between two samples of the log end offset.
#[derive(Debug, Clone, Copy)]
pub(crate) struct RecordWriteTime {
    /// The earliest time at which the record can have been written; `None` if the record is older than the first
    /// sample.
    pub earliest: Option<At>,
    pub estimate: At,
    pub latest: At,
}

impl RecordWriteTime {
    /// The time between the two samples around the record; zero if the record is older than the first sample.
    pub(crate) fn uncertainty(self) -> Duration {
        self.earliest.map_or(Duration::ZERO, |earliest| self.latest.since(earliest))
    }

    /// The record's age; only a lower bound if it was written while lagtop could not read the log. `interval` is the
    /// longest normal gap between two samples of the log end.
    pub(crate) fn time_lag(self, now: At, interval: Duration) -> TimeLag {
        let (time, error) = (now.since(self.estimate), self.uncertainty());
        if self.earliest.is_none() || error > interval.max(time / MIN_TIME_LAG_TO_SAMPLE_GAP_RATIO) {
            return self.time_lag_lower_bound(now);
        }
        TimeLag::Known { time, error }
    }

    /// The lower bound of the record's age, or `Unknown` if that bound is below a second.
    pub(crate) fn time_lag_lower_bound(self, now: At) -> TimeLag {
        let age = now.since(self.latest);
        if age < Duration::from_secs(1) { TimeLag::Unknown } else { TimeLag::MoreThan(age) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    const HOUR: Duration = Duration::from_secs(3600);
    const INTERVAL: Duration = Duration::from_secs(10);

    fn log(ends: &[(i64, i64)]) -> LogHistory {
        let mut log = LogHistory::default();
        for (seconds, end) in ends {
            log.end(At(seconds * 1000), *end, HOUR);
        }
        log
    }

    fn known(seconds: f64, error: u64) -> TimeLag {
        TimeLag::Known { time: Duration::from_secs_f64(seconds), error: Duration::from_secs(error) }
    }

    #[test]
    fn time_lag_is_that_of_the_first_end_past_the_commit() {
        let log = log(&[(0, 0), (2, 100), (4, 100), (6, 300)]);
        let lag = |commit| log.time_lag(commit, At(10_000), INTERVAL);
        assert_eq!(lag(300), TimeLag::None);
        assert_eq!(lag(301), TimeLag::None, "past the end");
        assert_eq!(lag(200), known(5.0, 2));
        // The end stood at 100 until 4 s.
        assert_eq!(lag(100), known(6.0, 2));
        assert_eq!(lag(50), known(9.0, 2));
        assert_eq!(lag(0), known(10.0, 2));
        assert_eq!(lag(-1), TimeLag::MoreThan(Duration::from_secs(10)));
        assert_eq!(LogHistory::default().time_lag(0, At(5), INTERVAL), TimeLag::Unknown);
    }

    #[test]
    fn the_rate_of_bursts_follows_new_samples_and_the_time_that_is_asked_for() {
        let end_after = |minutes: i64| 6000 * ((minutes + 7) / 10).min(3);
        let mut log = log(&(0..=30).map(|minute| (60 * minute, end_after(minute))).collect::<Vec<_>>());
        let minute = |minute: i64| At(60_000 * minute);
        let rates = [30, 5, 30].map(|now| log.input_cycle(minute(now)).map(|cycle| cycle.mean_rate));
        assert_eq!(rates, [Some(10.0), None, Some(10.0)], "after 5 minutes there was a single burst");
        log.renewed(NewLog::RECREATED);
        assert_eq!(log.input_cycle(minute(30)).map(|cycle| cycle.mean_rate), None);
    }

    #[test]
    fn one_sample_tells_nothing() {
        assert_eq!(log(&[(5, 100)]).time_lag(50, At(5000), INTERVAL), TimeLag::Unknown);
        assert_eq!(log(&[(5, 100)]).time_lag(100, At(5000), INTERVAL), TimeLag::None);
    }

    #[test]
    fn what_was_written_while_nobody_looked_is_older_than_the_look_after() {
        let suspended = log(&[(0, 100), (2, 110), (3000, 900), (3002, 910)]);
        assert_eq!(suspended.time_lag(500, At(3_004_000), INTERVAL), TimeLag::MoreThan(Duration::from_secs(4)));
        assert_eq!(suspended.time_lag(905, At(3_004_000), INTERVAL), known(3.0, 2));
        // A quarter of the time lag may lie between two samples.
        let coarse = log(&[(0, 0), (80, 100), (400, 400)]);
        assert_eq!(coarse.time_lag(50, At(400_000), INTERVAL), known(360.0, 80));
    }

    #[test]
    fn ends_of_the_past_come_before_those_that_were_read() {
        let mut log = LogHistory::default();
        log.recall(&[(At(-60_000), 50)], HOUR);
        assert_eq!(log.time_lag(0, At(0), INTERVAL), TimeLag::Unknown, "of a log that was never read nothing is known");
        for seconds in [0, 2] {
            log.end(At(seconds * 1000), 1000 + seconds, HOUR);
        }
        // The last two contradict what was read: they are later than 0, or above the end that was read then.
        log.recall(&[(At(-60_000), 400), (At(-20_000), 800), (At(-1000), 1007), (At(5000), 2000)], HOUR);
        assert_eq!(
            log.end_offsets.iter().map(|(at, end)| (at.0, end)).collect::<Vec<_>>(),
            [(-60_000, 400), (-20_000, 800), (-1000, 1000), (0, 1000), (2000, 1002)]
        );
        assert_eq!(log.time_lag(600, At(2000), HOUR), known(42.0, 40));
        assert_eq!(log.produced(Duration::ZERO).map(|rate| rate.window.as_secs()), Some(22));
        // Records that were written while lagtop was not watching are filled in.
        log.end(At(602_000), 5002, HOUR);
        assert_eq!(log.time_lag(3002, At(602_000), INTERVAL), TimeLag::Unknown);
        log.recall(&[(At(100_000), 2000), (At(300_000), 3002), (At(301_000), 3100)], HOUR);
        assert_eq!(log.time_lag(3002, At(602_000), INTERVAL), known(302.0, 1));
    }

    #[test]
    fn an_end_that_falls_is_that_of_another_log() {
        let mut log = log(&[(0, 100), (2, 200), (12, 300)]);
        assert!(log.produced(Duration::ZERO).is_some());
        log.end(At(14_000), 10, HOUR);
        assert_eq!((log.life(), log.produced(Duration::ZERO)), (1, None));
        assert_eq!(log.time_lag(5, At(14_000), INTERVAL), TimeLag::Unknown);
    }

    #[test]
    fn a_stable_offset_that_stands_still_is_held() {
        let mut log = LogHistory::default();
        let mut look = |seconds: i64, stable: i64, end: i64| {
            log.stable(At(seconds * 1000), stable, end);
            log.end(At(seconds * 1000), end, HOUR);
            log.open_transaction(INTERVAL)
        };
        assert_eq!(look(0, 100, 103), 0, "once may be what was written in between");
        assert_eq!(look(2, 200, 203), 0);
        assert_eq!(look(4, 200, 250), 50);
        assert_eq!(look(6, 200, 260), 60);
        assert_eq!(look(8, 260, 260), 0);
        let mut held = LogHistory::default();
        for (seconds, end) in [(0, 200), (2, 200), (4, 250), (6, 260)] {
            held.stable(At(seconds * 1000), 200, end);
            held.end(At(seconds * 1000), end, HOUR);
        }
        let open_for = held.open_for(At(10_000), INTERVAL).at_least();
        assert_eq!(open_for, Some(Duration::from_secs(8)), "the first of them was written between 2 and 4");
        log.stable(At(10_000), 260, 270);
        log.end(At(10_000), 270, HOUR);
        log.end(At(21_000), 300, HOUR);
        assert_eq!(log.open_transaction(INTERVAL), 0, "too old");
    }

    #[test]
    fn the_log_start_has_a_speed_from_its_second_step() {
        let mut log = LogHistory::default();
        let speeds = [(0, 0), (60, 1000), (90, 1000), (100, 2000)].map(|(seconds, start)| {
            log.start(At(seconds * 1000), start, HOUR);
            log.start_speed()
        });
        assert_eq!(speeds, [None, None, None, Some(20.0)]);
    }

    proptest! {
        #[test]
        fn a_time_lag_is_sane_and_does_not_depend_on_the_clocks_zero(
            steps in proptest::collection::vec((1i64..5000, 0i64..100), 1..60),
            commit in 0i64..5000,
            later in 0i64..100_000,
        ) {
            let (mut at, mut end) = (0, 0);
            let samples: Vec<(i64, i64)> = steps.iter().map(|(time, records)| {
                (at, end) = (at + time, end + records);
                (at, end)
            }).collect();
            let lag = |shift: i64| {
                let mut log = LogHistory::default();
                for (at, end) in &samples {
                    log.end(At(at + shift), *end, HOUR);
                }
                log.time_lag(commit, At(at + shift + later), INTERVAL)
            };
            let here = lag(0);
            prop_assert_eq!(here, lag(1_000_000));
            prop_assert_eq!(here == TimeLag::None, commit >= end);
            if let TimeLag::Known { time, error } = here {
                // This holds for any time at which the end may have passed the commit.
                let (first_seen, _) = samples.iter().find(|(_, end)| *end > commit).unwrap();
                let exceeded = at + later - first_seen;
                let seen = Duration::from_millis(exceeded.unsigned_abs());
                prop_assert!(seen <= time && time <= seen + error + Duration::from_millis(1), "{:?} {:?}", time, seen);
            }
        }
    }

    #[test]
    fn a_long_silence_is_no_part_of_the_input_after_it() {
        let resumed = log(&[(0, 0), (1000, 0), (3000, 0), (3010, 600), (3020, 1200)]);
        let window = Duration::from_secs(30);
        assert_eq!(resumed.produced(window), Some(Rate { per_second: 40.0, window }));
    }
}
