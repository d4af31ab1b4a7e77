//! Whether a late backlog has grown, which makes a consumer that still commits critical.
//!
//! The decision uses no throughput and no timer. A consumer's backlog is sampled at its commits, so that batches leave
//! no sawtooth, and is compared with its own high and low marks. Each partition keeps its part of the marks, so that
//! the marks outlast a rebalance. Only a confirmed recovery ends the growth: see `member_phase`.

use std::time::Duration;

use crate::diagnosis::tuning::{
    AGE_MARGIN, BACKLOG_REVERSAL_DIVISOR, FIRST_BACKLOG_RISE_DIVISOR, NOISE_STANDARD_DEVIATIONS,
};

/// A consumer's backlog at one of its commits.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct BacklogSample {
    pub records: u64,
    /// How many records a commit may include that the consumer has not processed yet.
    pub max_committed_unprocessed_records: u64,
    /// The lowest and the highest likely age of the oldest unread record; `None` while that record is not late.
    pub time_lag_range: Option<(Duration, Duration)>,
    /// The number of records that are produced in a period as long as the time lag limit. A rise by this many records
    /// is enough to count as growth, even if it is a tiny fraction of a huge backlog.
    pub records_produced_per_time_lag_limit: Option<u64>,
    /// Whether the consumer gains over whole bursts of input, and its group keeps to its forecast. A burst can then raise
    /// the backlog by any share without ending the recovery.
    pub gains_as_forecast: bool,
}

/// The highest and the lowest size of a backlog since it last changed direction, in records.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct BacklogExtremes {
    /// Whether the backlog rose above its recent minimum while its records got older.
    pub has_grown: bool,
    /// Whether the low mark belongs to a confirmed recovery. A new owner then goes on with that recovery.
    pub has_turned: bool,
    highest_records: u64,
    lowest_records: u64,
    /// The lowest time lag since the backlog's recent minimum; `None` until a commit leaves it above the time lag
    /// limit.
    lowest_time_lag: Option<Duration>,
}

impl BacklogExtremes {
    pub(crate) fn starting_at(records: u64) -> Self {
        Self {
            has_grown: false,
            has_turned: false,
            highest_records: records,
            lowest_records: records,
            lowest_time_lag: None,
        }
    }

    /// Combines two partitions by adding their highest and their lowest backlogs, and taking the worse of both.
    pub(crate) fn merge(self, other: Self) -> Self {
        Self {
            has_grown: self.has_grown || other.has_grown,
            has_turned: self.has_turned && other.has_turned,
            highest_records: self.highest_records.saturating_add(other.highest_records),
            lowest_records: self.lowest_records.saturating_add(other.lowest_records),
            lowest_time_lag: self.lowest_time_lag.max(other.lowest_time_lag),
        }
    }

    /// Updates one partition's highest and lowest backlog whenever its consumer's total reaches a new extreme.
    /// `records` is the partition's backlog, `total` is the consumer's backlog, and `whole` holds the consumer's
    /// extremes.
    pub(crate) fn updated_from_consumer_total(self, records: u64, whole: Self, total: u64) -> Self {
        let mark = |own, of_whole| if of_whole == total { records } else { own };
        Self {
            highest_records: mark(self.highest_records, whole.highest_records),
            lowest_records: mark(self.lowest_records, whole.lowest_records),
            ..whole
        }
    }

    pub(crate) fn has_exceeded_time_lag_limit(self) -> bool {
        self.lowest_time_lag.is_some()
    }

    /// Whether a backlog of this many records is at least 10 % below the recent peak.
    pub(crate) fn is_clearly_below_peak(self, records: u64) -> bool {
        records < self.highest_records
            && self.highest_records - records >= self.highest_records / BACKLOG_REVERSAL_DIVISOR
    }

    /// Whether the backlog has come down to this many records by more than chance, or a commit that is `records_ahead`
    /// of the work, can explain. One that is already draining must reach a new low.
    pub(in crate::diagnosis::evidence::tracker) fn has_fallen_to(self, records: u64, records_ahead: u64) -> bool {
        if self.has_turned {
            return records < self.lowest_records;
        }
        self.is_clearly_below_peak(records)
            && self.highest_records - records > records_ahead.max(backlog_noise_in_records(self.highest_records))
    }

    /// Marks a backlog of this many records as draining, because its recovery is confirmed.
    pub(in crate::diagnosis::evidence::tracker) fn turned_at(self, records: u64) -> Self {
        if self.has_turned {
            self
        } else {
            Self { has_grown: false, has_turned: true, lowest_records: records, ..self }
        }
    }

    /// Resets the peak to the current backlog after the consumer has stalled. An earlier recovery no longer
    /// counts.
    pub(crate) fn updated_after_stall(self, records: u64) -> Self {
        Self { has_turned: false, highest_records: records, ..self }
    }

    /// Updates the highest and lowest backlog, and whether it grows, with the backlog that a commit left.
    pub(crate) fn updated_after_commit(self, sample: BacklogSample) -> Self {
        let BacklogSample {
            records,
            max_committed_unprocessed_records: max_records_ahead,
            time_lag_range: age,
            records_produced_per_time_lag_limit: records_within_limit,
            gains_as_forecast,
        } = sample;
        let high_mark = self.highest_records.max(records);
        let at_low = Self {
            highest_records: high_mark,
            lowest_records: records,
            lowest_time_lag: age.map(|(_, most)| most),
            ..self
        };
        let Some((lowest_age, (least, most))) = self.lowest_time_lag.zip(age) else {
            return Self { has_grown: false, ..at_low };
        };
        let rise = records.saturating_sub(self.lowest_records);
        let has_risen_by = |step: u64| rise > step.max(backlog_noise_in_records(self.lowest_records));
        let (tenth, is_older) = (self.lowest_records / BACKLOG_REVERSAL_DIVISOR, least > lowest_age + AGE_MARGIN);
        let at_high = Self { has_grown: is_older, has_turned: false, highest_records: records, ..self };
        let first_rise = (self.lowest_records / FIRST_BACKLOG_RISE_DIVISOR)
            .min(records_within_limit.unwrap_or(u64::MAX))
            .max(max_records_ahead.min(tenth));
        let has_begun_to_rise = if self.has_turned {
            !gains_as_forecast && has_risen_by(tenth.max(max_records_ahead))
        } else {
            !self.has_grown && is_older && has_risen_by(first_rise)
        };
        if has_begun_to_rise {
            at_high
        } else if rise == 0 {
            at_low
        } else {
            Self { highest_records: high_mark, lowest_time_lag: Some(lowest_age.min(most)), ..self }
        }
    }
}

/// The random fluctuation, in records, to expect in a backlog of this size. Below 900 records, it exceeds 10 %.
pub(in crate::diagnosis::evidence::tracker) fn backlog_noise_in_records(records: u64) -> u64 {
    (NOISE_STANDARD_DEVIATIONS * (records as f64).sqrt()) as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn late(records: u64, seconds: u64) -> BacklogSample {
        let age = Duration::from_secs(seconds);
        BacklogSample { records, time_lag_range: Some((age, age)), ..BacklogSample::default() }
    }

    /// Whether the backlog has grown after each commit. 100 records arrive in a second.
    fn courses<const N: usize>(backlogs: [u64; N], adjust: impl Fn(BacklogSample) -> BacklogSample) -> [bool; N] {
        let mut marks = BacklogExtremes::starting_at(backlogs[0]);
        backlogs.map(|records| {
            marks = marks.updated_after_commit(adjust(late(records, records / 100)));
            marks.has_grown
        })
    }

    fn grown(from: u64, to: u64) -> BacklogExtremes {
        [from, to].into_iter().fold(BacklogExtremes::starting_at(from), |marks, records| {
            marks.updated_after_commit(late(records, records / 100))
        })
    }

    #[test]
    fn a_fall_alone_does_not_end_the_growth() {
        assert_eq!(
            courses([20_000, 21_000, 21_100, 30_000, 15_000], |sample| sample),
            [false, false, true, true, true]
        );
    }

    #[test]
    fn after_a_recovery_it_grows_again_by_a_tenth() {
        let recovered = grown(20_000, 30_000).turned_at(27_000);
        assert_eq!(
            [29_700, 29_701]
                .map(|records| recovered.updated_after_commit(late(records, records / 100)))
                .map(|marks| (marks.has_turned, marks.has_grown)),
            [(true, false), (false, true)]
        );
    }

    #[test]
    fn more_records_of_the_same_age_are_no_growth() {
        assert_eq!(courses([20_000, 40_000], |sample| late(sample.records, 200)), [false; 2]);
    }

    #[test]
    fn growth_before_it_is_late_does_not_count() {
        let late_from = |sample: BacklogSample| BacklogSample {
            time_lag_range: if sample.records > 6000 { sample.time_lag_range } else { None },
            ..sample
        };
        assert_eq!(courses([100, 5000, 50_000, 49_000], late_from), [false; 4]);
    }

    #[test]
    fn a_huge_backlog_grows_once_it_has_lost_the_limit_again() {
        let with_input = |sample| BacklogSample { records_produced_per_time_lag_limit: Some(6000), ..sample };
        assert_eq!(courses([1_000_000, 1_006_000, 1_006_001], with_input), [false, false, true]);
    }

    #[test]
    fn a_batch_that_is_committed_early_is_no_fall() {
        assert_eq!([2500, 2499].map(|records| grown(1000, 3000).has_fallen_to(records, 500)), [false, true]);
    }

    #[test]
    fn a_new_owner_goes_on_from_the_marks_of_its_partitions() {
        let whole = BacklogExtremes::starting_at(10_000)
            .updated_after_commit(late(10_000, 100))
            .updated_after_commit(late(30_000, 300));
        let part = BacklogExtremes::starting_at(5000)
            .updated_from_consumer_total(20_000, whole, 30_000)
            .merge(BacklogExtremes::starting_at(0));
        assert!(part.has_grown);
        assert_eq!([18_001, 18_000].map(|records| part.has_fallen_to(records, 0)), [false, true]);
    }

    #[test]
    fn what_drained_before_a_stop_must_fall_again() {
        let stopped = grown(5000, 10_000).turned_at(5000).updated_after_stall(5200);
        assert!(!stopped.has_turned && !stopped.has_grown);
        assert_eq!([5000, 4680].map(|records| stopped.has_fallen_to(records, 0)), [false, true]);
    }
}
