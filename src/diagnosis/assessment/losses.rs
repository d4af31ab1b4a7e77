//! What a group's [`Ledger`] means for its view: the counts that screens and reviews give, and the finding about records
//! that it may have skipped, or lost a while ago. A recent, certain loss is a finding of its partition instead, by the rules
//! in `verdict`.

use super::SeverityReasoning;
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::ledger::{Ledger, UnreadCounts, UnreadKind, UnreadRange};
use crate::diagnosis::evidence::logs::history::NewLog;
use crate::diagnosis::evidence::{LagTotals, ObservedGroup, PartitionView};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::{Finding, Position};
use crate::model::At;

/// The finding about the unread ranges that no partition reports, for a group that otherwise has this severity and verdict.
pub(super) fn find_unread_ranges(
    group: &ObservedGroup,
    ledger: &Ledger,
    (severity, verdict): (Severity, Verdict),
    now: At,
) -> Option<Finding> {
    if !ledger.has_findings() {
        return None;
    }
    let finding = |rank, is_wanted: &dyn Fn(&PartitionView, &UnreadRange) -> bool| {
        finding_about(group, ledger, rank, now, is_wanted)
    };
    let is_possible = |range: &UnreadRange| !range.kind.is_lost() && range.is_recent(now);
    // A skip leaves no backlog, so the group would look healthy.
    let warned = if verdict == Verdict::Ok && severity > Severity::Warn { Verdict::Lagging } else { verdict };
    let (warning, note) = ((Severity::Warn, warned), (Severity::Note, verdict));
    let lasting = || {
        let needs_advice = |row: &PartitionView, range: &UnreadRange| range.needs_advice(row.start, now);
        let is_reported = group.partitions.iter().any(|row| row.signs.skipped.is_some());
        let lost = finding(note, &|row, range| range.kind.is_lost() && needs_advice(row, range));
        lost.or_else(|| finding(note, &needs_advice)).filter(|_| !is_reported)
    };
    finding(warning, &|row, range| is_possible(range) && range.calls_for_reset(row.start))
        .or_else(|| finding(note, &|_, range| is_possible(range)))
        .or_else(lasting)
}

/// One finding for all the wanted ranges. It names the partition with the most records, and its newest range.
fn finding_about(
    group: &ObservedGroup,
    ledger: &Ledger,
    (severity, verdict): (Severity, Verdict),
    now: At,
    is_wanted: &dyn Fn(&PartitionView, &UnreadRange) -> bool,
) -> Option<Finding> {
    let partitions = group.partitions.iter().enumerate().filter_map(|(index, row)| {
        let mut ranges = ledger.ranges_of(&row.topic, row.partition).iter().filter(|range| is_wanted(row, range));
        let newest = ranges.next_back()?;
        Some((index, newest, ranges.map(|range| range.records).fold(newest.records, u64::saturating_add)))
    });
    let partitions: Vec<(usize, &UnreadRange, u64)> = partitions.collect();
    let &(worst, newest, _) = partitions.iter().max_by_key(|(.., records)| *records)?;
    let records = partitions.iter().map(|(.., records)| *records).fold(0, u64::saturating_add);
    let (cause, ago) = (newest.kind.cause(), now.since(newest.at));
    let reason = if newest.kind.is_lost() {
        Position::Skipped { records: records.into(), cause, ago }
    } else {
        Position::MaybeSkipped { records: records.into(), cause, ago }
    };
    Some(Finding { partition: Some(worst), count: partitions.len(), ..Finding::new(severity, verdict, reason) })
}

impl SeverityReasoning {
    /// The ranges of the current incident, and what retention has deleted beyond the commits of a group with these totals.
    pub(crate) fn unread_counts(&self, totals: &LagTotals) -> UnreadCounts {
        let mut counts = self.ledger.as_ref().map_or_default(|ledger| ledger.counts());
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

    /// The log into which a partition's commit was carried over from the one before.
    pub(crate) fn log_after_commit(&self, row: &PartitionView) -> Option<NewLog> {
        self.severity_assessment().ledger.as_ref()?.log_after_commit(&row.topic, row.partition)
    }

    /// What the group's commits have passed unread in the last five minutes. Of the records that it has only possibly
    /// skipped, those count that Kafka still has. `rows` are its partitions, which a packed group does not hold.
    pub(crate) fn recently_unread_counts(&self, rows: &[PartitionView], now: At) -> UnreadCounts {
        let mut counts = UnreadCounts::default();
        for row in rows {
            let recent = self.unread_ranges(row).iter().filter(|range| range.is_recent(now));
            for range in recent.filter(|range| range.kind.is_lost() || range.readable_offsets(row.start).is_some()) {
                counts.add(range.kind, range.records);
            }
        }
        counts
    }

    /// What the group has not read in its current incident, and will not read by itself.
    pub(crate) fn unread_counts(&self) -> UnreadCounts {
        self.severity_assessment().unread_counts(&self.totals)
    }

    /// The part of [`Self::unread_counts`] that a reset can bring back.
    pub(crate) fn readable_unread_counts(&self) -> UnreadCounts {
        let mut counts = UnreadCounts::default();
        let Some(ledger) = &self.severity_assessment().ledger else { return counts };
        for row in &self.partitions {
            for range in self.unread_ranges(row).iter().filter(|range| ledger.is_in_current_incident(range)) {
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
