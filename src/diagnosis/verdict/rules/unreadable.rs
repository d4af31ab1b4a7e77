//! Offsets without a record that a consumer could read. They are no lag.

use std::fmt;

use serde_json::{Value, json};

use crate::diagnosis::evidence::{AgeTrend, TimeLag, is_blocked_by_transaction};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{HANGING_TRANSACTION, LONG_TRANSACTION};
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare};
use crate::diagnosis::verdict::{Finding, Records, RuleInput, u128_to_json};
use crate::model::figures::count;

declare! {
    // A partition is quiet if nothing was written to it for 10 s.
    CONTROL_RECORD = "control_record", "OK", "ok",
        "The lag is 1 in a quiet partition, so the last offset is probably a transaction marker.";
    // lagtop has fetched at the commit, and found no committed record up to the log end.
    NO_RECORDS = "no_records", "OK", "ok",
        "The lag contains no records that a consumer would receive, for example because their transactions were \
         aborted.";
    // With `--isolation read_committed`, the lag does not include the records that are held back. The group gets no
    // warning while those records are within the limit. When the transaction ends, the members get their usual time to
    // commit. The finding is a note from `--time-lag` on.
    OPEN_TRANSACTION = "open_transaction", "OK, then STALLED", "critical",
        "An open transaction keeps the consumers from reading. The group gets a warning after 5 min, and is critical \
         after 15 min, unless such a wait is [usual](#the-limit) for the group.";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unreadable {
    /// The lag is a single offset, which may be a transaction marker.
    ControlRecord,
    /// lagtop fetched from the commit on, and found no committed record up to the log end, as after aborted
    /// transactions.
    NoRecords { lag: Records },
    /// A `read_committed` consumer has read all that it may, and an open transaction holds back the remaining `to_end`
    /// records. `open_for` is the age of the oldest of those records.
    OpenTransaction { to_end: Records, open_for: TimeLag },
}

/// Reports a lag that may contain no record that a consumer could read, because it consists of transaction markers,
/// aborted records or an open transaction.
pub(in crate::diagnosis::verdict) fn find_lag_without_readable_records(partition: &RuleInput<'_>) -> Option<Finding> {
    if partition.lag_may_be_transaction_marker {
        return Some(Finding::new(Severity::Ok, Verdict::Ok, Unreadable::ControlRecord));
    }
    let lag = partition.unread_records();
    if u128::from(partition.without_records) >= lag.count {
        return Some(Finding::new(Severity::Ok, Verdict::Ok, Unreadable::NoRecords { lag }));
    }
    // No API shows a group's isolation level. But one whose commit is beyond the open transaction does not wait for it.
    if is_blocked_by_transaction(
        partition.records_to_log_end(),
        partition.records_behind_open_transaction,
        partition.without_records,
    ) {
        find_open_transaction(partition)
    } else {
        None
    }
}

/// Reports an open transaction that keeps `read_committed` consumers from reading records. A long transaction is not
/// the consumer's fault, but it blocks the consumer.
pub(in crate::diagnosis::verdict) fn find_open_transaction(partition: &RuleInput<'_>) -> Option<Finding> {
    let (to_end, open_for) = (partition.records_behind_open_transaction, partition.open_transaction_age);
    let long = open_for.at_least().is_some_and(|time| time > partition.thresholds.time_lag);
    // The reader of a producer that always commits rarely has learned a limit for that.
    let is_usual = partition.unread_records().count > 0
        && (partition.in_flight_limit().is_some() || matches!(partition.signs.age_trend, Some(AgeTrend::Usual(_))));
    let blocks = partition.records_to_log_end() >= to_end
        && open_for.at_least() > Some(LONG_TRANSACTION)
        && !is_usual
        && !partition.signs.duty.is_dormant();
    let (severity, verdict) = match (long, blocks) {
        (true, true) if open_for.at_least() > Some(HANGING_TRANSACTION) => (Severity::Critical, Verdict::Stalled),
        (true, true) => (Severity::Warn, Verdict::Stalled),
        (true, false) => (Severity::Note, Verdict::Ok),
        (false, _) => (Severity::Ok, Verdict::Ok),
    };
    let reason = Unreadable::OpenTransaction { to_end: to_end.into(), open_for };
    (to_end > 0).then(|| Finding::new(severity, verdict, reason))
}

impl Explains for Unreadable {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::ControlRecord => &rules::CONTROL_RECORD,
            Self::NoRecords { .. } => &rules::NO_RECORDS,
            Self::OpenTransaction { .. } => &rules::OPEN_TRANSACTION,
        }
    }

    fn figures(&self) -> Value {
        match *self {
            Self::OpenTransaction { to_end, open_for } => {
                json!({ "to_end": u128_to_json(to_end.count), "open_for": open_for.to_json() })
            }
            Self::NoRecords { lag } => lag.add_to_json(json!({})),
            Self::ControlRecord => Value::Null,
        }
    }

    fn records(&mut self) -> Option<&mut Records> {
        match self {
            Self::ControlRecord => None,
            Self::NoRecords { lag: records } | Self::OpenTransaction { to_end: records, .. } => Some(records),
        }
    }
}

impl fmt::Display for Unreadable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ControlRecord => f.write_str("at most one record, which may be a transaction's marker"),
            Self::NoRecords { lag } => {
                write!(f, "nothing to read: no committed record in the last {} offsets", count(lag.count))
            }
            Self::OpenTransaction { to_end, open_for } => {
                write!(f, "caught up except for {to_end} records of an open transaction")?;
                open_for.lasting().map_or(Ok(()), |lasting| write!(f, ", {lasting}"))
            }
        }
    }
}
