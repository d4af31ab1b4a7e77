//! What a group's [`Ledger`] means for its view: the counts that screens and reviews give, and the finding about records
//! that it may have skipped. A certain loss is a finding of its partition instead, by the rules in `verdict`.

use super::SeverityReasoning;
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::ledger::{Ledger, SkipReason, UnreadCounts, UnreadKind, UnreadRange};
use crate::diagnosis::evidence::{LagTotals, ObservedGroup, PartitionView};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::{Finding, Position};
use crate::model::At;

/// The finding that recent commits may have skipped records, for a group that otherwise has this severity and verdict.
pub(super) fn find_possible_skips(
    group: &ObservedGroup,
    ledger: &Ledger,
    (severity, verdict): (Severity, Verdict),
    now: At,
) -> Option<Finding> {
    if ledger.is_empty() {
        return None;
    }
    let possible = group.partitions.iter().enumerate().filter_map(|(index, row)| {
        let mut ranges = ledger.ranges_of(&row.topic, row.partition).iter().filter(|range| !range.kind.is_lost());
        let newest = ranges.next_back().filter(|newest| newest.is_recent(now))?;
        Some((index, newest, ranges.map(|range| range.records).fold(newest.records, u64::saturating_add)))
    });
    let possible: Vec<(usize, &UnreadRange, u64)> = possible.collect();
    let &(worst, newest, _) = possible.iter().max_by_key(|(.., records)| *records)?;
    let records = possible.iter().map(|(.., records)| u128::from(*records)).sum();
    let reason = Position::MaybeSkipped { records, cause: newest.kind.cause(), ago: now.since(newest.at) };
    // Most clients start a partition without a commit at its end unless they are told otherwise, so that skip is likely.
    let is_likely = newest.kind.skip_reason() == Some(SkipReason::MissingCommit);
    // A group that works through a backlog has not started at the end. A stop proves nothing, so the warning outlasts it.
    let finding = match verdict {
        Verdict::Ok if is_likely && severity > Severity::Warn => Finding::new(Severity::Warn, Verdict::Lagging, reason),
        Verdict::Stopped if is_likely && severity > Severity::Warn => Finding::new(Severity::Warn, verdict, reason),
        _ => Finding::new(Severity::Note, verdict, reason),
    };
    Some(Finding { partition: Some(worst), count: possible.len(), ..finding })
}

impl SeverityReasoning {
    /// The ranges in the ledger, and what retention has deleted beyond the commits of a group with these totals.
    pub(crate) fn unread_counts(&self, totals: &LagTotals) -> UnreadCounts {
        let mut counts = self.ledger.as_ref().map(|ledger| ledger.counts()).unwrap_or_default();
        counts.add(UnreadKind::Gone, u64::try_from(totals.lost).unwrap_or(u64::MAX));
        counts
    }
}

impl AssessedGroup {
    /// The ranges of a partition that the group has passed without reading, oldest first.
    pub(crate) fn unread_ranges(&self, row: &PartitionView) -> &[UnreadRange] {
        let ledger = self.severity_assessment().ledger.as_ref();
        ledger.map_or(&[], |ledger| ledger.ranges_of(&row.topic, row.partition))
    }

    /// What the group has not read in its current incident, and will not read by itself.
    pub(crate) fn unread_counts(&self) -> UnreadCounts {
        self.severity_assessment().unread_counts(&self.totals)
    }

    /// The part of [`Self::unread_counts`] that a reset can bring back.
    pub(crate) fn readable_unread_counts(&self) -> UnreadCounts {
        let mut counts = UnreadCounts::default();
        for row in &self.partitions {
            for range in self.unread_ranges(row) {
                let readable = range.readable_offsets(row.start).unwrap_or_default();
                counts.add(range.kind, readable.end.abs_diff(readable.start));
            }
        }
        counts
    }

    /// The records that the group has lost and moved past during its open incident. A finding tells of those that its
    /// commits have not passed yet.
    pub(crate) fn lost_records(&self) -> Option<u64> {
        let ledger = self.incident().and(self.severity_assessment().ledger.as_ref())?;
        let in_finding = u64::try_from(self.records_in_deleted_topics()).unwrap_or(u64::MAX);
        Some(ledger.counts().lost().saturating_sub(in_finding)).filter(|records| *records > 0)
    }
}
