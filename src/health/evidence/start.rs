//! Where a group begins in a partition without a commit. No API reports `auto.offset.reset`, and a new group reads one
//! partition first, so the others can be without a commit for an hour. Its first commits show the setting.

use std::time::Duration;

use super::PartitionPoll;
use super::track::Reading;
use crate::health::progress::ConsumerProgress;
use crate::health::{PartitionLag, Reset};
use crate::model::At;

/// What plans assume for partitions without a commit, and on what grounds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Start {
    /// A flag, the configuration or the consumer's file says so.
    Given(Reset),
    /// The group was seen to read records that were there before it.
    Oldest,
    /// A member was seen to keep up while it left such records alone.
    Newest,
    #[default]
    Unknown,
}

impl Start {
    pub(crate) fn reset(self) -> Reset {
        match self {
            Self::Given(reset) => reset,
            Self::Oldest => Reset::Earliest,
            Self::Newest | Self::Unknown => Reset::Latest,
        }
    }

    /// Adds other evidence. What a group has read outweighs what it has not read yet.
    pub(super) fn and(self, other: Self) -> Self {
        if self == Self::Oldest || other == Self::Unknown { self } else { other }
    }

    /// What the partitions of one member show. `created` is when the group began, if the coordinator log has that.
    pub(super) fn shown_by(owned: &[Reading<'_>], progress: &ConsumerProgress, created: Option<At>) -> Self {
        let is_before_group = |reading: &Reading<'_>| {
            let written = created.and(reading.offset).and_then(|offset| reading.log.written(offset));
            written.is_some_and(|written| Some(written.latest) <= created)
        };
        if owned.iter().any(|reading| reading.began_near_log_start || is_before_group(reading)) {
            return Self::Oldest;
        }
        let has_old_records = |reading: &Reading<'_>| {
            matches!(reading.lag, PartitionLag::NoCommit { held: Some(1..) })
                && reading.track.anomalies.uncommitted_from > reading.poll.facts.start
        };
        let keeps_up = progress.throughput().is_some() && !progress.is_behind();
        if keeps_up && owned.iter().any(has_old_records) { Self::Newest } else { Self::Unknown }
    }

    /// What `auto.offset.reset=by_duration` comes to (KIP-1106): `earliest` if all records without a commit are known to
    /// be younger than `duration`, and `latest` if all are older.
    pub(crate) fn by_duration(duration: Duration, partitions: &[PartitionPoll<'_>], now: At) -> Self {
        let cutoff = now.minus(duration);
        let uncommitted = partitions.iter().filter(|partition| partition.commit.is_none());
        let of_each = uncommitted.filter_map(|partition| {
            let (log, start, (end, _)) = (partition.log?, partition.facts.start?, partition.facts.end?);
            let (oldest, newest) = (log.written(start)?, log.written(end.saturating_sub(1))?);
            Some(if oldest.earliest >= Some(cutoff) || partition.retention.is_some_and(|kept| kept <= duration) {
                Self::Given(Reset::Earliest)
            } else if newest.latest < cutoff {
                Self::Given(Reset::Latest)
            } else {
                Self::Unknown
            })
        });
        of_each.reduce(|all, next| if all == next { all } else { Self::Unknown }).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::{LogHistory, PartitionFacts};

    #[test]
    fn a_reset_by_duration_is_known_only_if_it_covers_all_records_or_none() {
        let (minute, mut log) = (|minute: i64| At(60_000 * minute), LogHistory::default());
        for (at, end) in [(0, 0), (10, 100), (30, 100)] {
            log.end(minute(at), end, Duration::from_secs(3600));
        }
        let partitions = [PartitionPoll {
            topic: &"t".into(),
            partition: 0,
            facts: PartitionFacts { start: Some(0), end: Some((100, minute(30))), ..PartitionFacts::default() },
            log: Some(&log),
            commit: None,
            owner: Some(0),
            without_records: None,
            is_compacted: false,
            retention: None,
        }];
        let start = |minutes: u64| Start::by_duration(Duration::from_secs(60 * minutes), &partitions, minute(30));
        assert_eq!(
            [60, 25, 5].map(start),
            [Start::Given(Reset::Earliest), Start::Unknown, Start::Given(Reset::Latest)]
        );
    }
}
