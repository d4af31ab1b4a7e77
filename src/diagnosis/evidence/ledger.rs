//! The ledger of a group: for each partition, the ranges of offsets that the group has passed without reading them. The
//! counter, the events, the advice, its reset and the review all read it. `tracker/track/skips.rs` writes it.
//!
//! It covers the group's current incident, and at least the last five minutes. A range enters it when the commit has
//! moved past that range. Until then, a commit below the log start shows its loss by itself, as
//! [`PartitionLag::Expired`](super::PartitionLag::Expired).

use std::collections::BTreeMap;
use std::ops::Range;

use super::{Skip, SkipCause};
use crate::diagnosis::tuning::SKIP_WARNING_DURATION;
use crate::model::{At, Name};

/// Why a consumer went on at a later offset.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SkipReason {
    /// Its commit was below the log start, and it started over at the end.
    ExpiredCommit,
    /// It had no commit, and started at the end.
    MissingCommit,
    /// Someone moved the commit while the group had no members.
    OffsetReset,
    /// A running consumer moved its commit far ahead.
    Leap,
    /// It may have lost its offset while lagtop could not see it, or did not know its speed yet.
    Unobserved,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum UnreadKind {
    /// The log start passed the commit.
    Gone,
    Skipped(SkipReason),
    /// The same offsets would also result from reading. Such a range is no loss, and never pages.
    PossiblySkipped(SkipReason),
}

impl UnreadKind {
    pub(crate) fn is_lost(self) -> bool {
        !matches!(self, Self::PossiblySkipped(_))
    }

    pub(crate) fn skip_reason(self) -> Option<SkipReason> {
        match self {
            Self::Gone => None,
            Self::Skipped(reason) | Self::PossiblySkipped(reason) => Some(reason),
        }
    }

    /// The cause as JSON names it. `auto.offset.reset` without a commit counts as a reset.
    pub(crate) fn cause(self) -> SkipCause {
        match self.skip_reason() {
            None | Some(SkipReason::ExpiredCommit | SkipReason::Unobserved) => SkipCause::Retention,
            Some(SkipReason::MissingCommit | SkipReason::OffsetReset) => SkipCause::Reset,
            Some(SkipReason::Leap) => SkipCause::Leap,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct UnreadRange {
    pub kind: UnreadKind,
    /// The number of its offsets. It outlasts `offsets`, which mean nothing once the log has been replaced.
    pub records: u64,
    offsets: Range<i64>,
    /// When lagtop saw the commit pass it.
    pub at: At,
}

impl UnreadRange {
    /// `None` for fewer than two offsets, because a single one may be a transaction marker.
    pub(crate) fn new(kind: UnreadKind, offsets: Range<i64>, at: At) -> Option<Self> {
        let records = u64::try_from(offsets.end.saturating_sub(offsets.start)).ok().filter(|records| *records > 1)?;
        Some(Self { kind, records, offsets, at })
    }

    /// The offsets that a reset can still bring back, from a log that starts at `log_start`.
    pub(crate) fn readable_offsets(&self, log_start: Option<i64>) -> Option<Range<i64>> {
        let first = log_start.map_or(self.offsets.start, |start| start.max(self.offsets.start));
        (self.kind != UnreadKind::Gone && first < self.offsets.end).then_some(first..self.offsets.end)
    }

    pub(crate) fn is_recent(&self, now: At) -> bool {
        now.since(self.at) <= SKIP_WARNING_DURATION
    }
}

/// Numbers of records that a group did not read.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct UnreadCounts {
    pub gone: u64,
    pub skipped: u64,
    pub possibly_skipped: u64,
}

impl UnreadCounts {
    pub(crate) fn lost(self) -> u64 {
        self.gone.saturating_add(self.skipped)
    }

    pub(crate) fn lost_or_possibly_skipped(self) -> u64 {
        self.lost().saturating_add(self.possibly_skipped)
    }

    pub(crate) fn add(&mut self, kind: UnreadKind, records: u64) {
        let count = match kind {
            UnreadKind::Gone => &mut self.gone,
            UnreadKind::Skipped(_) => &mut self.skipped,
            UnreadKind::PossiblySkipped(_) => &mut self.possibly_skipped,
        };
        *count = count.saturating_add(records);
    }
}

/// The backlog that went with a deleted topic. It has no offsets any more, and the state file keeps only its size.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct DeletedBacklog {
    pub records: u64,
    pub at: At,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Ledger {
    /// The ranges of each partition that has any, oldest first.
    ranges: BTreeMap<(Name, i32), Vec<UnreadRange>>,
    deleted_topics: BTreeMap<Name, DeletedBacklog>,
    /// All ranges that were ever added. Counters and rates need a sum that never falls.
    running_total: UnreadCounts,
}

impl Ledger {
    pub(crate) fn is_empty(&self) -> bool {
        self.ranges.is_empty() && self.deleted_topics.is_empty()
    }

    pub(crate) fn add(&mut self, topic: &Name, partition: i32, mut range: UnreadRange) {
        self.running_total.add(range.kind, range.records);
        let ranges = self.ranges.entry((topic.clone(), partition)).or_default();
        // A slow consumer at the log start loses records again and again, for days. Nothing needs their offsets.
        if range.kind == UnreadKind::Gone {
            for earlier in ranges.extract_if(.., |earlier| earlier.kind == UnreadKind::Gone) {
                range.records = range.records.saturating_add(earlier.records);
            }
        }
        ranges.push(range);
    }

    /// Takes out the skipped offsets that the group will read after all, because its commit is back at `commit`.
    pub(crate) fn read_again_from(&mut self, topic: &Name, partition: i32, commit: i64) {
        let Some(ranges) = self.ranges.get_mut(&(topic.clone(), partition)) else { return };
        for range in ranges.iter_mut() {
            if let Some(again) = range.readable_offsets(Some(commit)) {
                range.records = range.records.saturating_sub(again.end.abs_diff(again.start));
                range.offsets.end = again.start;
            }
        }
        ranges.retain(|range| range.records > 0);
    }

    /// Takes out the ranges since `since` that were in doubt only because the consumer might have started at the end.
    pub(crate) fn rule_out_start_at_end(&mut self, topic: &Name, partition: i32, since: At) {
        let Some(ranges) = self.ranges.get_mut(&(topic.clone(), partition)) else { return };
        ranges.retain(|range| {
            use SkipReason::{ExpiredCommit, MissingCommit};
            range.at < since || !matches!(range.kind, UnreadKind::PossiblySkipped(ExpiredCommit | MissingCommit))
        });
    }

    /// Notes that a partition has a new log, in which the same offsets are other records.
    pub(crate) fn forget_offsets(&mut self, topic: &Name, partition: i32) {
        for range in self.ranges.get_mut(&(topic.clone(), partition)).into_iter().flatten() {
            range.offsets = 0..0;
        }
    }

    /// Sets what went with a topic. `None` takes that back, because the topic turned out to be there still.
    pub(crate) fn set_deleted_backlog(&mut self, topic: &Name, backlog: Option<DeletedBacklog>) {
        match backlog {
            Some(backlog) => self.deleted_topics.insert(topic.clone(), backlog),
            None => self.deleted_topics.remove(topic),
        };
    }

    pub(crate) fn forget_before(&mut self, cutoff: At) {
        self.ranges.retain(|_, ranges| {
            ranges.retain(|range| range.at >= cutoff);
            !ranges.is_empty()
        });
        self.deleted_topics.retain(|_, backlog| backlog.at >= cutoff);
    }

    /// Adds what a replay of the past has found. A replay does not know the log starts of the past, so a partition that
    /// lagtop has watched skip keeps its own ranges.
    pub(crate) fn add_replayed(&mut self, replayed: Self) {
        for ((topic, partition), ranges) in replayed.ranges {
            if self.ranges_of(&topic, partition).is_empty() {
                for range in ranges {
                    self.add(&topic, partition, range);
                }
            }
        }
    }

    pub(crate) fn ranges_of(&self, topic: &Name, partition: i32) -> &[UnreadRange] {
        if self.ranges.is_empty() {
            return &[];
        }
        self.ranges.get(&(topic.clone(), partition)).map_or(&[], Vec::as_slice)
    }

    /// What a partition has lost, if its commit has passed some of that within the last five minutes.
    pub(crate) fn recent_loss(&self, topic: &Name, partition: i32, now: At) -> Option<Skip> {
        let mut lost = self.ranges_of(topic, partition).iter().filter(|range| range.kind.is_lost());
        let newest = lost.next_back().filter(|newest| newest.is_recent(now))?;
        let records = lost.map(|range| range.records).fold(newest.records, u64::saturating_add);
        Some(Skip { records, cause: newest.kind.cause(), at: newest.at })
    }

    /// The records in all ranges and deleted topics.
    pub(crate) fn counts(&self) -> UnreadCounts {
        let mut counts = UnreadCounts::default();
        for range in self.ranges.values().flatten() {
            counts.add(range.kind, range.records);
        }
        for backlog in self.deleted_topics.values() {
            counts.add(UnreadKind::Gone, backlog.records);
        }
        counts
    }

    pub(crate) fn running_total(&self) -> UnreadCounts {
        self.running_total
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SKIPPED: UnreadKind = UnreadKind::Skipped(SkipReason::ExpiredCommit);

    fn ledger_of(ranges: &[(UnreadKind, Range<i64>)]) -> Ledger {
        let mut ledger = Ledger::default();
        for (second, (kind, offsets)) in (0..).zip(ranges) {
            ledger.add(&"t".into(), 0, UnreadRange::new(*kind, offsets.clone(), At(1000 * second)).unwrap());
        }
        ledger
    }

    #[test]
    fn what_is_read_again_is_no_longer_lost() {
        let mut ledger = ledger_of(&[(UnreadKind::Gone, 0..100), (SKIPPED, 100..500), (SKIPPED, 600..700)]);
        ledger.read_again_from(&"t".into(), 0, 150);
        assert_eq!(ledger.counts(), UnreadCounts { gone: 100, skipped: 50, possibly_skipped: 0 });
        assert_eq!(ledger.running_total().lost(), 600);
    }

    #[test]
    fn a_loss_that_goes_on_takes_one_range() {
        let ledger = ledger_of(&[(UnreadKind::Gone, 0..100), (UnreadKind::Gone, 140..200)]);
        assert_eq!((ledger.ranges_of(&"t".into(), 0).len(), ledger.counts().gone), (1, 160));
    }

    #[test]
    fn no_reset_reaches_into_a_log_that_was_replaced() {
        let mut ledger = ledger_of(&[(SKIPPED, 100..500)]);
        ledger.forget_offsets(&"t".into(), 0);
        ledger.read_again_from(&"t".into(), 0, 0);
        assert_eq!(ledger.ranges_of(&"t".into(), 0)[0].readable_offsets(Some(0)), None);
        assert_eq!(ledger.counts().lost(), 400);
    }
}
