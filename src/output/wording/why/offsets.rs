//! The sentences about records that a group will not read, and about commits that are missing or belong to another log.

use super::When::{self, Now, Then};
use crate::diagnosis::cause::figures::OffsetCause::{
    self, AbandonedTopic, ConsoleConsumer, NoCommit, PastEnd, Retention, SkippedRecords, UnknownStart, VanishedBacklog,
};
use crate::diagnosis::cause::figures::Sum;
use crate::diagnosis::evidence::ledger::{SkipReason, UnreadKind};
use crate::model::figures::{and_more, count, plural};

pub(super) fn describe(cause: &OffsetCause, when: When<'_>) -> Option<String> {
    Some(match (cause, when) {
        (Retention(loss), Now) => {
            let gone = match loss.gone? {
                Sum(1) => "1 offset is gone".to_owned(),
                Sum(records) => format!("{} records are gone", count(records)),
            };
            let condition = if loss.is_start_known { "" } else { "if it starts at the end, " };
            format!("{gone}, and {condition}it also skips the {} that are still in the log", count(loss.readable?.0))
        }

        (&SkippedRecords { gone, readable, possibly_skipped, kind, is_readable_upper_bound, .. }, Now) => {
            let condition = match kind.skip_reason() {
                Some(SkipReason::Leap) => "it did not just recover",
                Some(SkipReason::OffsetReset) => "its offsets were reset",
                Some(SkipReason::CarriedCommit) => "it kept its offset in the new log",
                _ => "it starts at the end",
            };
            let in_log = format!("{} skipped records are still in the log", count(readable));
            let bound = is_readable_upper_bound.then_some("Up to ");
            match (kind.is_lost(), readable, gone) {
                (true, 0, _) if kind == UnreadKind::CutOff => {
                    format!("A truncation of the log deleted at least {} unread records", count(gone))
                }
                (true, 0, _) => format!("The {} skipped records are gone from the log", count(gone)),
                (true, _, 0) => format!("{}{in_log}", bound.unwrap_or("The ")),
                (true, ..) => format!("{}{in_log}, and {} are gone", bound.unwrap_or_default(), count(gone)),
                (false, 0, _) => format!("It may have skipped {} records that are gone", count(possibly_skipped)),
                (false, _, 0) => format!("If {condition}, {in_log}"),
                (false, ..) => format!("{} records are gone; if {condition}, {in_log}", count(gone)),
            }
        }
        (SkippedRecords { topic, partition, records, possibly_skipped, .. }, Then(review)) => {
            let partition = review.partition(topic, *partition);
            match records.saturating_sub(*possibly_skipped) {
                0 => format!("Its commits may have skipped {} records of {partition}", count(*possibly_skipped)),
                lost => format!("Its commits skipped {} records of {partition}", count(lost)),
            }
        }

        (VanishedBacklog { topic, records, other_topics, is_topic_deleted }, Now) => {
            let topics = format!("{topic}{}", and_more(*other_topics));
            let number = records.map_or_default(|Sum(records)| format!("{} ", count(records)));
            if *is_topic_deleted {
                format!("Someone deleted the topic {topics}, with {number}unread records")
            } else {
                format!("Its offsets in {topics} vanished, with {number}unread records")
            }
        }
        (PastEnd { worst, is_log_replaced: true, .. }, Now) => {
            format!("The log of {worst} was truncated or recreated, and the commit belongs to the old one")
        }
        (PastEnd { worst, is_log_replaced: false, .. }, Now) => {
            format!("The log of {worst} was recreated or truncated, or the commit was meant for another log")
        }
        (VanishedBacklog { .. } | PastEnd { .. }, Then(review)) => review.why()?,

        (ConsoleConsumer { .. }, Now) => {
            "A console consumer commits nothing by default, so its lag cannot be known".to_owned()
        }
        (UnknownStart { partitions, records }, Now) => format!(
            "It may or may not read {} records in {} without a commit",
            count(*records),
            plural(*partitions, "partition")
        ),

        (NoCommit { .. } | AbandonedTopic { .. }, _)
        | (Retention(_) | ConsoleConsumer { .. } | UnknownStart { .. }, Then(_)) => return None,
    })
}
