//! The one offset reset that brings back all records that a group has skipped, or is about to skip. People run it as
//! printed, so it names every partition concerned and no other: the others would read their whole logs again.

use crate::diagnosis::cause::commands::Location;
use crate::diagnosis::cause::{Case, Found};
use crate::diagnosis::evidence::ledger::{SkipReason, UnreadRange};
use crate::diagnosis::evidence::logs::history::NewLog;
use crate::diagnosis::evidence::{PartitionLag, PartitionView};
use crate::model::figures::count;

/// What stands in place of the reset for a group that may ignore its commits.
pub(super) const WHY_NO_RESET: &str = "It commits without joining the group, as Flink does, and a job that restores a \
    checkpoint ignores a reset. If it is a plain consumer, pass --assume-client to get one.";

/// Where one partition's commit goes.
struct Target<'a> {
    partition: &'a PartitionView,
    offset: i64,
    /// The records from there on that the group has already read.
    repeated: u64,
    /// Those that it has possibly skipped, and so may have read too.
    maybe_repeated: u64,
}

impl<'a> Target<'a> {
    /// The first unread offset that is still in the log.
    fn before_ranges(partition: &'a PartitionView, ranges: &[UnreadRange]) -> Option<Self> {
        let readable = || ranges.iter().filter_map(|range| range.readable_offsets(partition.start));
        let offset = readable().map(|offsets| offsets.start).min()?;
        let records = |is_lost: bool| -> u64 {
            let of_kind = ranges.iter().filter(|range| range.kind.is_lost() == is_lost);
            of_kind
                .filter_map(|range| range.readable_offsets(partition.start))
                .map(|it| it.end.abs_diff(it.start))
                .sum()
        };
        let (skipped, maybe_repeated) = (records(true), records(false));
        let passed = partition.commit.map_or(0, |commit| commit.max(offset).abs_diff(offset));
        Some(Self { partition, offset, repeated: passed.saturating_sub(skipped + maybe_repeated), maybe_repeated })
    }

    fn at_log_start(partition: &'a PartitionView) -> Option<Self> {
        Some(Self { partition, offset: partition.start?, repeated: 0, maybe_repeated: 0 })
    }

    /// Where the new records of a truncated or recreated log begin at the earliest, or before that at an unread range.
    fn in_new_log(partition: &'a PartitionView, log: NewLog, ranges: &[UnreadRange]) -> Option<Self> {
        let first_new = log.earliest_first_offset.max(partition.start?);
        let maybe_repeated = log.latest_first_offset.max(first_new).abs_diff(first_new);
        let earlier = Self::before_ranges(partition, ranges).filter(|earlier| earlier.offset < first_new);
        let Some(earlier) = earlier else {
            return Some(Self { partition, offset: first_new, repeated: 0, maybe_repeated });
        };
        let new_records = partition.commit?.max(first_new).abs_diff(first_new);
        let repeated = earlier.repeated.saturating_sub(new_records);
        Some(Self { repeated, maybe_repeated: earlier.maybe_repeated + maybe_repeated, ..earlier })
    }
}

/// Adds the reset to a piece of advice, with the number of records that it makes the group read twice.
pub(super) fn with_reset(case: &Case<'_>, found: Found) -> Found {
    let targets = targets(case);
    let repeated = targets.iter().map(|target| target.repeated).fold(0, u64::saturating_add);
    let cost = match repeated {
        0 => "The reset repeats no record that was committed.".to_owned(),
        1 => "The reset makes the group read 1 later record again.".to_owned(),
        _ => format!("The reset makes the group read {} later records again.", count(repeated)),
    };
    let maybe_repeated = targets.iter().map(|target| target.maybe_repeated).fold(0, u64::saturating_add);
    let mut found = found.with_appended_sentence(&cost);
    if maybe_repeated > 0 {
        found = found.with_appended_sentence(&format!("It may repeat up to {} more.", count(maybe_repeated)));
    }
    (found.step.repeated, found.step.maybe_repeated) = (Some(repeated), Some(maybe_repeated));
    found.with_command(command(case, &targets))
}

fn targets<'a>(case: &'a Case<'_>) -> Vec<Target<'a>> {
    let mut targets = Vec::new();
    for rows in case.partitions.chunk_by(|a, b| a.topic == b.topic) {
        let has_begun_at_end = rows
            .iter()
            .flat_map(|row| case.unread_ranges(row))
            .any(|range| range.kind.skip_reason() == Some(SkipReason::MissingCommit));
        // The restart after the reset would skip these. Some clients commit only once a new record has arrived.
        let lacks_valid_commit = |row: &PartitionView| match row.lag {
            PartitionLag::Expired { .. } => true,
            PartitionLag::NoCommit { .. } => has_begun_at_end,
            _ => false,
        };
        targets.extend(rows.iter().filter_map(|row| {
            if let Some(log) = case.log_after_commit(row).filter(|_| matches!(row.lag, PartitionLag::PastEnd { .. })) {
                Target::in_new_log(row, log, case.unread_ranges(row))
            } else if lacks_valid_commit(row) {
                Target::at_log_start(row)
            } else {
                Target::before_ranges(row, case.unread_ranges(row))
            }
        }));
    }
    targets
}

fn command(case: &Case<'_>, targets: &[Target<'_>]) -> Option<String> {
    let locations: Vec<Location<'_>> = targets.iter().map(|target| target.partition.at(target.offset)).collect();
    if targets.iter().all(|target| Some(target.offset) == target.partition.start) {
        return case.group_commands()?.reset_to_earliest(&locations);
    }
    case.group_commands()?.reset_from_file(&locations)
}
