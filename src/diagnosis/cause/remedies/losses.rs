//! Remedies for records that a group will not read by itself any more. They count separately what is gone, and what an
//! offset reset can still bring back.

use super::reset::{WHY_NO_RESET, with_reset};
use super::retention::may_delete_more;
use crate::diagnosis::cause::figures::{OffsetCause, Sum};
use crate::diagnosis::cause::{Case, Found, Setting};
use crate::diagnosis::evidence::ledger::{SkipReason, UnreadCounts, UnreadKind};
use crate::diagnosis::evidence::{PartitionView, SkipCause};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::verdict::rules;

const TELL_OWNERS: &str = "Tell the owners of the data: only its producers can send it again";

/// The ranges of a group's ledger, summed up.
struct Skips {
    all: UnreadCounts,
    /// Those that are still in the log.
    readable: UnreadCounts,
    /// The kind of the range that the advice is about: the newest that a reset can bring back, or else the newest. A
    /// certain loss comes before a possible one.
    leading_kind: UnreadKind,
}

impl Skips {
    fn of(case: &Case<'_>) -> Option<Self> {
        let ranges = || case.partitions.iter().flat_map(|row| case.unread_ranges(row).iter().map(move |it| (row, it)));
        let (_, leading) = ranges()
            .max_by_key(|(row, range)| (range.readable_offsets(row.start).is_some(), range.kind.is_lost(), range.at))?;
        let (mut all, mut readable) = (UnreadCounts::default(), UnreadCounts::default());
        for (row, range) in ranges() {
            let offsets = range.readable_offsets(row.start).unwrap_or_default();
            all.add(range.kind, range.records);
            readable.add(range.kind, offsets.end.abs_diff(offsets.start));
        }
        Some(Self { all, readable, leading_kind: leading.kind })
    }

    /// The records that are certainly lost, and no longer in the log.
    fn gone(&self) -> u64 {
        self.all.lost().saturating_sub(self.readable.skipped)
    }
}

pub(in crate::diagnosis::cause) fn skipped_records(case: &Case<'_>) -> Option<Found> {
    let loss = case.finding_and_worst_partition(&rules::SKIPPED);
    let (_, partition) = loss.or_else(|| case.finding_and_worst_partition(&rules::MAYBE_SKIPPED))?;
    let skips = Skips::of(case)?;
    let readable = skips.readable.lost_or_possibly_skipped();
    let offers_reset = readable > 0 && !case.may_ignore_its_commits();
    let why = OffsetCause::SkippedRecords {
        topic: partition.topic.clone(),
        partition: partition.partition,
        records: skips.all.lost_or_possibly_skipped(),
        gone: skips.gone(),
        readable,
        possibly_skipped: skips.all.possibly_skipped,
        kind: skips.leading_kind,
        is_readable_upper_bound: skips.readable.possibly_skipped > 0,
    };
    let mut found = Found::from_cause_and_action(why, step_after_skip(case, &skips));
    if offers_reset {
        found = with_reset(case, found.with_appended_sentence(when_to_reset(skips.leading_kind)));
    } else if readable > 0 {
        found = found.with_appended_sentence(WHY_NO_RESET);
    }
    let reason = skips.leading_kind.skip_reason();
    let may_be_deliberate = matches!(reason, Some(SkipReason::OffsetReset | SkipReason::Leap));
    let is_truncated = skips.leading_kind.cause() == SkipCause::Truncation;
    if !may_be_deliberate && !is_truncated {
        found = found.with_setting(Setting::without_value(case.program.settings.offset_reset));
    }
    if skips.all.gone > 0 && !is_truncated {
        if case.resumes_at_oldest() && case.given_offset_reset().is_none() {
            found = found.with_appended_sentence(
                "By default, its program then reads on from the log start. If it starts at the end, it has skipped the \
                 rest of the log too: pass --assume-reset latest.",
            );
        }
        if may_delete_more(case, partition) {
            found = found
                .with_appended_sentence("Raise retention.ms first.")
                .with_setting(Setting::without_value("retention.ms"));
        }
    }
    // After a deliberate reset, or with nothing to bring back, a stopped group's next step is to start.
    let awaits_reset = offers_reset && !may_be_deliberate;
    let is_stopped = case.rule_behind_verdict() == Some(&rules::NO_MEMBERS);
    let is_recent_loss = loss.is_some_and(|(finding, _)| finding.severity <= Severity::Warn);
    let has_other_trouble =
        case.judgement.severity <= Severity::Warn && case.rule_behind_verdict() != Some(&rules::MAYBE_SKIPPED);
    found.is_secondary = if is_stopped { !awaits_reset } else { !is_recent_loss && has_other_trouble };
    found.is_small_doubt = skips.all.lost() == 0 && (skips.all.possibly_skipped as f64) < input_of_a_minute(case);
    Some(found)
}

/// The records that arrive within a minute in the partitions that have unread ranges.
fn input_of_a_minute(case: &Case<'_>) -> f64 {
    let affected = case.partitions.iter().filter(|row| !case.unread_ranges(row).is_empty());
    60.0 * affected.filter_map(PartitionView::produce_rate).sum::<f64>()
}

fn step_after_skip(case: &Case<'_>, skips: &Skips) -> String {
    let offset_reset = case.program.settings.offset_reset;
    let log = case.where_to_check_status_or("its log");
    let is_readable = skips.readable.lost_or_possibly_skipped() > 0;
    match skips.leading_kind {
        UnreadKind::Skipped(SkipReason::OffsetReset) => "Find out who skipped these records".to_owned(),
        UnreadKind::Skipped(SkipReason::Leap) | UnreadKind::PossiblySkipped(SkipReason::Leap) => {
            format!("Check {log} for a seek, an offset reset or dropped records")
        }
        UnreadKind::PossiblySkipped(SkipReason::OffsetReset) => "Find out whether someone skipped records".to_owned(),
        UnreadKind::PossiblySkipped(SkipReason::CarriedCommit) => {
            format!("Check {log} for a truncation that it followed")
        }
        UnreadKind::PossiblySkipped(_) if !is_readable => format!("Check {log} for an offset that was out of range"),
        _ if !is_readable => TELL_OWNERS.to_owned(),
        _ if case.may_ignore_its_commits() => format!("Check {log} for where the job went on"),
        UnreadKind::PossiblySkipped(_) => format!("Check whether {offset_reset} makes it start at the end"),
        UnreadKind::Skipped(SkipReason::CarriedCommit) => {
            "Stop the group, and reset its offsets: they belong to the log as it was before".to_owned()
        }
        _ => {
            format!("Stop the group, and reset its offsets: {offset_reset} made it start at the end")
        }
    }
}

fn when_to_reset(kind: UnreadKind) -> &'static str {
    match kind {
        UnreadKind::PossiblySkipped(_) => {
            "It may also have read them. Only if it has not, stop the group and reset its offsets."
        }
        UnreadKind::Skipped(SkipReason::OffsetReset | SkipReason::Leap) => {
            "If they matter, stop the group and reset its offsets to before them."
        }
        _ => "It then reads those that are left.",
    }
}

pub(in crate::diagnosis::cause) fn vanished_backlog(case: &Case<'_>) -> Option<Found> {
    let all = &case.severity_assessment().vanished_backlogs;
    let worst = all.iter().max_by_key(|backlog| (backlog.is_topic_deleted, backlog.records))?;
    let alike = || all.iter().filter(|backlog| backlog.is_topic_deleted == worst.is_topic_deleted);
    let records: Option<u128> = alike().map(|backlog| backlog.records.map(u128::from)).sum();
    let why = OffsetCause::VanishedBacklog {
        topic: worst.topic.clone(),
        records: records.map(Sum),
        other_topics: alike().count() - 1,
        is_topic_deleted: worst.is_topic_deleted,
    };
    let action = if worst.is_topic_deleted {
        TELL_OWNERS
    } else {
        "Check whether the topic still exists; if so, set the offsets before a consumer starts"
    };
    let found = Found::from_cause_and_action(why, action).with_names_to_shorten([&worst.topic]);
    Some(found.with_appended_sentence("If the group is retired, pass --exclude-group."))
}
