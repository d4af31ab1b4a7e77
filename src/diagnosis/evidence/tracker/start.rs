//! Where a group begins in a partition without a commit. No API reports `auto.offset.reset`, and a new group reads one
//! partition first, so the others can be without a commit for an hour. Its first commits show the setting.
//!
//! If a member commits some partitions but never begins to read a quiet one, lagtop may take it to have started at the
//! end there. That partition's lag is then unknown, unless the user passes `--assume-reset earliest`.

use std::time::Duration;

use super::track::PartitionReading;
use super::{GroupPoll, PartitionPoll, PollContext, Tracker};
use crate::assign::client::Client;
use crate::diagnosis::evidence::progress::ConsumerProgress;
use crate::diagnosis::evidence::{PartitionLag, Reset};
use crate::model::{At, GroupKind};

/// Where the group starts reading a partition without a commit, and how lagtop knows.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum StartPosition {
    /// A flag, the configuration or the consumer's properties file gives this `auto.offset.reset`.
    Given(Reset),
    /// The group was seen to read records that were written before the group existed.
    Oldest,
    /// A member was seen to keep up without reading the records that were written before it started.
    Newest,
    #[default]
    Unknown,
}

impl StartPosition {
    pub(crate) fn auto_offset_reset(self) -> Reset {
        match self {
            Self::Given(reset) => reset,
            Self::Oldest => Reset::Earliest,
            Self::Newest | Self::Unknown => Reset::Latest,
        }
    }

    /// False only if the group is known to skip the old records of a partition without a commit.
    pub(crate) fn may_be_oldest(self) -> bool {
        self == Self::Unknown || self.auto_offset_reset() == Reset::Earliest
    }

    /// Combines two inferences about where the group starts reading. Evidence that it read from the oldest offset wins;
    /// otherwise `other` wins if it is known.
    pub(super) fn combined_with(self, other: Self) -> Self {
        if self == Self::Oldest || other == Self::Unknown { self } else { other }
    }

    /// The start position that the partitions of one member reveal. `created` is when the group was created, if the
    /// coordinator log shows that.
    pub(super) fn inferred_from(
        owned: &[PartitionReading<'_>],
        progress: &ConsumerProgress,
        created: Option<At>,
    ) -> Self {
        let is_before_group = |reading: &PartitionReading<'_>| {
            let written = created.and(reading.commit_write_time);
            written.is_some_and(|written| Some(written.latest) <= created)
        };
        if owned.iter().any(|reading| reading.began_near_log_start || is_before_group(reading)) {
            return Self::Oldest;
        }
        let has_old_records = |reading: &PartitionReading<'_>| {
            matches!(reading.lag, PartitionLag::NoCommit { held: Some(1..) })
                && reading.track.anomalies.log_end_when_seen_without_commit > reading.poll.facts.start
        };
        let keeps_up = progress.throughput().is_some() && !progress.is_behind();
        if keeps_up && owned.iter().any(has_old_records) { Self::Newest } else { Self::Unknown }
    }

    /// The start position that results from `auto.offset.reset=by_duration` (KIP-1106), with this `duration`.
    /// `assigned` is the latest time at which the consumer can have got its partitions. The result is "earliest" if the
    /// duration covers every record of the partitions without a commit.
    pub(crate) fn resolve_reset_by_duration(
        self,
        duration: Duration,
        partitions: &[PartitionPoll<'_>],
        assigned: At,
    ) -> Self {
        let is_covered = |partition: &PartitionPoll<'_>| {
            let oldest = partition.log.zip(partition.facts.start).and_then(|(log, start)| log.write_time_of(start));
            partition.facts.start == partition.facts.end.map(|(end, _)| end)
                || partition.retention.max_age().is_some_and(|kept| kept <= duration)
                || oldest.is_some_and(|oldest| oldest.earliest >= Some(assigned.minus(duration)))
        };
        if partitions.iter().filter(|partition| partition.commit.is_none()).all(is_covered) {
            return Self::Given(Reset::Earliest);
        }
        // That it reads old records does not mean here that it began at the oldest.
        if self == Self::Newest { self } else { Self::Unknown }
    }
}

impl Tracker {
    /// Notes where the group's program starts by default. That must be remembered, because it matters most while the
    /// group has no members that would show the program.
    pub(super) fn observe_default_start(&mut self, poll: &GroupPoll<'_>) {
        let of_member = self.members.first().map(|(_, member)| member.program);
        let Some(program) = poll.configured_program.or(of_member) else { return };
        self.starts_at_oldest_by_default = *poll.kind == GroupKind::Streams || program.starts_at_oldest;
        self.keeps_commit_of_old_log = !matches!(program.library, Client::Java | Client::Unknown);
    }
}

impl PartitionReading<'_> {
    /// Whether a member owns this partition, and has not committed in it yet.
    pub(super) fn is_assigned_without_commit(&self) -> bool {
        self.poll.owner_member_index.is_some() && matches!(self.lag, PartitionLag::NoCommit { .. })
    }

    /// The records that a forecast must expect the consumer to read. That is the lag, unless a member has yet to commit
    /// in this partition. Then it is the whole log, or only the new records if the group is known to skip the old ones.
    pub(super) fn records_to_read(&self, context: &PollContext<'_>) -> u64 {
        if !self.is_assigned_without_commit() {
            return self.lag_in_records();
        }
        match self.lag {
            PartitionLag::NoCommit { held: Some(held) } if context.start_position.may_be_oldest() => held,
            _ => self.unread_records_without_commit,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::evidence::{LogHistory, PartitionFacts};

    #[test]
    fn a_reset_by_duration_counts_from_the_assignment_and_never_hides_a_backlog() {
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
            owner_member_index: Some(0),
            recordless_offsets_after_commit: None,
            is_compacted: false,
            retention: &crate::diagnosis::evidence::Retention::default(),
            has_old_timestamps: false,
        }];
        let start = |(shown, assigned): (StartPosition, i64)| {
            shown.resolve_reset_by_duration(Duration::from_mins(15), &partitions, minute(assigned))
        };
        assert_eq!(
            [
                (StartPosition::Unknown, 12),
                (StartPosition::Oldest, 20),
                (StartPosition::Unknown, 30),
                (StartPosition::Newest, 30)
            ]
            .map(start),
            [
                StartPosition::Given(Reset::Earliest),
                StartPosition::Unknown,
                StartPosition::Unknown,
                StartPosition::Newest
            ]
        );
    }
}
