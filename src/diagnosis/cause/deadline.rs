//! When retention begins to delete a group's unread records. It is the earliest time, because a segment goes only once its
//! newest record is due, and brokers check only every few minutes.

use std::time::Duration;

use super::remedies::retention::{Limit, Retention};
use crate::diagnosis::evidence::logs::LogHistories;
use crate::diagnosis::evidence::logs::history::Kept;
use crate::diagnosis::evidence::tracker::is_repartition_topic;
use crate::diagnosis::evidence::{LogHistory, ObservedGroup, PartitionLag, PartitionView, TimeLag};
use crate::model::{Snapshot, Wall};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LossDeadline {
    From(Wall),
    /// That time is known for some limits or partitions, and another may come sooner.
    FromOrSooner(Wall),
    /// The topics keep everything, or the group gains on retention.
    Never,
    Unknown,
}

impl LossDeadline {
    /// `None` if the group is not behind.
    pub(super) fn of(group: &ObservedGroup, metadata: &Snapshot, logs: &LogHistories, now: Wall) -> Option<Self> {
        let is_behind = |row: &&PartitionView| {
            let waits = row.lag.records() > Some(0) && !row.lag_may_be_transaction_marker;
            waits && (row.time_lag.at_least() > Some(group.thresholds.time_lag) || row.owner.is_none())
        };
        let of_row = |row: &PartitionView| {
            // The start of a compacted log also moves by compaction, and its policy may not delete at all.
            let topic = metadata.topics.get(&row.topic).filter(|topic| topic.compacted == Some(false));
            // Kafka Streams moves the start of such a log itself, right behind its commit.
            let log = logs.partition_history(&row.topic, row.partition);
            let kept = log.filter(|_| !is_repartition_topic(&row.topic, &group.id)).and_then(LogHistory::kept);
            Self::of_partition(row, topic.map_or_default(Retention::of), kept, now)
        };
        group.partitions.iter().filter(is_behind).map(of_row).reduce(Self::earlier)
    }

    fn of_partition(row: &PartitionView, limits: Retention, kept: Option<Kept>, now: Wall) -> Self {
        if matches!(row.lag, PartitionLag::Expired { .. }) {
            return Self::From(now);
        }
        let backlog = Backlog::of(row, now);
        let by_records = || kept.and_then(|kept| least_records_kept(kept, limits)).map(|it| backlog.reaches_size(it));
        let by_time = match limits.time {
            Limit::At(millis) => backlog.reaches_age(Duration::from_millis(millis)),
            Limit::Unlimited => Self::Never,
            // A log that keeps so many records keeps them for as long as the input stays the same.
            Limit::Unknown => match kept.and_then(|kept| kept.time).filter(|time| !time.is_zero()) {
                Some(time) => backlog.reaches_age(time),
                None => by_records().unwrap_or(Self::Unknown),
            },
        };
        // Only the log's start shows how many records fit into `retention.bytes`.
        let by_size = if limits.size == Limit::Unlimited { Self::Never } else { by_records().unwrap_or(Self::Unknown) };
        by_time.earlier(by_size)
    }

    fn earlier(self, other: Self) -> Self {
        use LossDeadline::{From, FromOrSooner, Never, Unknown};
        match (self, other) {
            (Never, any) | (any, Never) => any,
            (Unknown, Unknown) => Unknown,
            (From(a), From(b)) => From(a.min(b)),
            (From(at) | FromOrSooner(at), Unknown) | (Unknown, From(at) | FromOrSooner(at)) => FromOrSooner(at),
            (From(a) | FromOrSooner(a), From(b) | FromOrSooner(b)) => FromOrSooner(a.min(b)),
        }
    }
}

/// `None` if a single step may have been all of it, as after DeleteRecords.
fn least_records_kept(kept: Kept, limits: Retention) -> Option<f64> {
    let by_steps = kept.records.saturating_sub(kept.shortest_step) as f64;
    let share_within_limit = limits.size.value().zip(limits.segment.value());
    let by_limits = share_within_limit.map_or(0.0, |(size, segment)| size as f64 / (size as f64 + segment as f64));
    Some(by_steps.max(kept.records as f64 * by_limits)).filter(|records| *records > 0.0)
}

/// A partition's unread records. Rates are records per second.
struct Backlog {
    records: f64,
    /// The highest age that the oldest can have.
    age: Option<Duration>,
    input: Option<f64>,
    /// Zero if it is not known.
    throughput: f64,
    now: Wall,
}

impl Backlog {
    fn of(row: &PartitionView, now: Wall) -> Self {
        Self {
            records: row.lag.records().unwrap_or(0) as f64,
            age: if let TimeLag::Known { time, error } = row.time_lag { Some(time + error) } else { None },
            input: row.rates.written.map(|rate| rate.per_second),
            // A rate outlasts a stop by its window, and would put the deadline off.
            throughput: row
                .rates
                .consumed
                .filter(|_| row.owner.is_some() && row.signs.moves)
                .map_or(0.0, |rate| rate.per_second),
            now,
        }
    }

    fn reaches_age(&self, limit: Duration) -> LossDeadline {
        let Some(age) = self.age.map(|age| age.as_secs_f64()) else { return LossDeadline::Unknown };
        self.closes(limit.as_secs_f64() - age, 1.0 - self.throughput * age / self.records)
    }

    fn reaches_size(&self, limit: f64) -> LossDeadline {
        // A lull must not put the deadline off.
        let mean_input = self.age.filter(|age| !age.is_zero()).map(|age| self.records / age.as_secs_f64());
        let Some(input) = self.input.into_iter().chain(mean_input).reduce(f64::max) else {
            return LossDeadline::Unknown;
        };
        self.closes(limit - self.records, input - self.throughput)
    }

    fn closes(&self, gap: f64, per_second: f64) -> LossDeadline {
        if gap <= 0.0 {
            return LossDeadline::From(self.now);
        }
        let time = Duration::try_from_secs_f64(gap / per_second).ok();
        time.map_or(LossDeadline::Never, |time| LossDeadline::From(self.now.plus(time)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::evidence::Rate;

    const MINUTE: Duration = Duration::from_secs(60);
    const HALF_HOUR: Retention =
        Retention { time: Limit::At(1_800_000), size: Limit::Unlimited, segment: Limit::At(1000) };

    /// Ten records arrive each second, and the oldest unread one is 9 minutes old.
    fn row(throughput: i64) -> PartitionView {
        let mut row = PartitionView::default();
        (row.lag, row.time_lag) =
            (PartitionLag::Known(5400), TimeLag::Known { time: 9 * MINUTE, error: Duration::ZERO });
        (row.owner, row.signs.moves) = (Some(0), true);
        row.rates.written = Some(Rate::from_records_in_window(600, MINUTE));
        row.rates.consumed = Some(Rate::from_records_in_window(60 * throughput, MINUTE));
        row
    }

    fn deadline(row: &PartitionView, limits: Retention, kept: Option<Kept>) -> LossDeadline {
        LossDeadline::of_partition(row, limits, kept, Wall(0))
    }

    fn minutes(minutes: i64) -> Wall {
        Wall(60_000 * minutes)
    }

    #[test]
    fn the_age_of_a_backlog_nears_the_retention_more_slowly_while_it_is_read() {
        assert_eq!(
            [0, 5, 10, 20].map(|throughput| deadline(&row(throughput), HALF_HOUR, None)),
            [
                LossDeadline::From(minutes(21)),
                LossDeadline::From(minutes(42)),
                LossDeadline::Never,
                LossDeadline::Never
            ]
        );
    }

    #[test]
    fn a_group_that_has_just_stopped_reads_nothing_whatever_its_rate() {
        let row = PartitionView { owner: None, ..row(20) };
        assert_eq!(deadline(&row, HALF_HOUR, None), LossDeadline::From(minutes(21)));
    }

    #[test]
    fn an_age_that_is_only_a_lower_bound_gives_no_deadline() {
        let mut row = row(0);
        row.time_lag = TimeLag::MoreThan(9 * MINUTE);
        assert_eq!(deadline(&row, HALF_HOUR, None), LossDeadline::Unknown);
    }

    #[test]
    fn a_size_limit_counts_once_the_start_has_moved() {
        let limits = Retention { size: Limit::At(9000), ..HALF_HOUR };
        assert_eq!(deadline(&row(0), limits, None), LossDeadline::FromOrSooner(minutes(21)));
        let kept = Kept { records: 10_000, shortest_step: 5000, time: None };
        assert_eq!(deadline(&row(0), limits, Some(kept)), LossDeadline::From(minutes(6)));
    }

    #[test]
    fn without_the_configuration_a_segment_of_what_is_kept_does_not_count() {
        let of = |kept| deadline(&row(0), Retention::default(), kept);
        assert_eq!(of(None), LossDeadline::Unknown);
        let kept = Kept { records: 18_600, shortest_step: 600, time: None };
        assert_eq!(of(Some(kept)), LossDeadline::From(minutes(21)));
        assert_eq!(of(Some(Kept { time: Some(20 * MINUTE), ..kept })), LossDeadline::From(minutes(11)));
        assert_eq!(of(Some(Kept { shortest_step: 50_000, ..kept })), LossDeadline::Unknown, "DeleteRecords");
    }
}
