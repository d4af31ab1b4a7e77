//! Where a commit lies in its log: past the end, before the log start or close to it, moved back, or jumped forward.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use crate::diagnosis::evidence::{PartitionLag, Rewound, Skip, SkipCause};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{COMMIT_GRACE, NEAR_LOSS, PAGES_AFTER};
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare};
use crate::diagnosis::verdict::{Finding, Records, RuleInput, u128_to_json};
use crate::model::figures::{count, duration};
use crate::model::millis;

declare! {
    // Two polls in a row must show that.
    PAST_END = "past_end", "STALLED", "warn",
        "The committed offset is past the end of the log.";
    LOST = "lost", "LAGGING or STOPPED", "critical",
        "Retention has deleted unread records, or a topic [was deleted](#incidents) during an incident.";
    // It may also be one real record, or the client may commit an offset that is one too low.
    MAYBE_LOST = "maybe_lost", "OK", "note",
        "Retention has deleted exactly one unread offset, which may be only a transaction marker.";
    // `evidence/loss_deadline.rs` gives the time.
    NEAR_LOSS = "near_loss", "LAGGING", "warn or critical",
        "Retention [is about to delete](../culprit.md#can-it-wait-until-morning) unread records, or will delete some \
         before the backlog has drained.";
    // The cause is `retention` if the log start had passed the commit, and `reset` if the group had no members or no
    // commit. It is `leap` if a running consumer passed most of its backlog 20 times faster than it can read. The
    // finding becomes a note after 5 min.
    SKIPPED = "skipped", "LAGGING", "warn",
        "The group has [skipped records](#lost-records). The field `cause` is `retention`, `reset`, `truncation` or \
         `leap`. A `leap` is a jump of a running consumer.";
    // Reading them would have left the same offsets. The finding is a note for a leap, and otherwise after 5 min.
    MAYBE_SKIPPED = "maybe_skipped", "LAGGING", "warn",
        "The group has [possibly skipped records](#lost-records).";
    // The rule ends when the commit reaches its former place, or the end of the log. A commit that has returned to one
    // offset twice must also have stayed away from it for 5 min.
    REWOUND = "rewound", "REWOUND", "warn",
        "The committed offset has moved back, and the group is reading records again.";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Position {
    /// The commit is past the end of the log.
    PastEnd { by: u128 },
    /// Records were deleted before they were read.
    Lost { records: Records },
    /// Retention will soon delete unread records. `time` is the time until the deadline.
    NearLoss { time: Duration },
    /// The committed offset moved backwards. `ago` is the time since then.
    Rewound { from: i64, to: i64, ago: Duration },
    /// Exactly one unread offset expired. That offset may have been a transaction marker, or a record that the consumer
    /// read but committed one too low.
    MaybeLost,
    /// The committed offset jumped over unread records. `ago` is the time since then.
    Skipped { records: Records, cause: SkipCause, ago: Duration },
    /// The same, but reading the records would have left the same offsets.
    MaybeSkipped { records: u128, cause: SkipCause, ago: Duration },
}

pub(in crate::diagnosis::verdict) fn find_commit_past_log_end(partition: &RuleInput<'_>) -> Option<Finding> {
    let PartitionLag::PastEnd { by } = partition.lag else { return None };
    Some(Finding::new(Severity::Warn, Verdict::Stalled, Position::PastEnd { by: by.into() }))
}

pub(in crate::diagnosis::verdict) fn find_lost_records(partition: &RuleInput<'_>) -> Option<Finding> {
    let PartitionLag::Expired { lost, .. } = partition.lag else { return None };
    if lost == 1 {
        return Some(Finding::new(Severity::Note, Verdict::Ok, Position::MaybeLost));
    }
    Some(Finding::new(Severity::Critical, Verdict::Lagging, Position::Lost { records: lost.into() }))
}

pub(in crate::diagnosis::verdict) fn find_imminent_retention_loss(partition: &RuleInput<'_>) -> Option<Finding> {
    let time = partition.signs.time_to_loss(partition.context.now)?;
    // In a topic that keeps records for ten minutes, every rebalance has a deadline within NEAR_LOSS. It counts once the
    // records have waited for longer than they have left. If a page would come too late by then, it counts as soon as they
    // have waited for longer than a regular commit takes.
    let least_wait = if time <= PAGES_AFTER { time.min(COMMIT_GRACE) } else { time };
    let is_near = time < NEAR_LOSS && partition.time_lag.at_least().unwrap_or_default() >= least_wait;
    let precedes_drain = partition.exceeds_lag_or_time_lag_limit() && partition.loses_records_before_drain;
    let severity = if is_near { Severity::Critical } else { precedes_drain.then_some(Severity::Warn)? };
    Some(Finding::new(severity, Verdict::Lagging, Position::NearLoss { time }))
}

pub(in crate::diagnosis::verdict) fn find_commit_rewind(partition: &RuleInput<'_>) -> Option<Finding> {
    let Rewound { from, to, at, .. } = partition.signs.rewound?;
    let reason = Position::Rewound { from, to, ago: partition.context.now.since(at) };
    Some(Finding::new(Severity::Warn, Verdict::Rewound, reason))
}

pub(in crate::diagnosis::verdict) fn find_skipped_records(partition: &RuleInput<'_>) -> Option<Finding> {
    let Skip { records, cause, at } = partition.signs.skipped?;
    let reason = Position::Skipped { records: records.into(), cause, ago: partition.context.now.since(at) };
    Some(Finding::new(Severity::Warn, Verdict::Lagging, reason))
}

impl Explains for Position {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::PastEnd { .. } => &rules::PAST_END,
            Self::Lost { .. } => &rules::LOST,
            Self::MaybeLost => &rules::MAYBE_LOST,
            Self::NearLoss { .. } => &rules::NEAR_LOSS,
            Self::Rewound { .. } => &rules::REWOUND,
            Self::MaybeSkipped { .. } => &rules::MAYBE_SKIPPED,
            Self::Skipped { .. } => &rules::SKIPPED,
        }
    }

    fn figures(&self) -> Value {
        match *self {
            Self::PastEnd { by } => json!({ "by": u128_to_json(by) }),
            Self::Lost { records } => json!({ "records": u128_to_json(records.count) }),
            Self::MaybeLost => Value::Null,
            Self::NearLoss { time } => json!({ "time_to_loss_ms": millis(time) }),
            Self::Rewound { from, to, ago } => json!({ "from": from, "to": to, "ago_ms": millis(ago) }),
            Self::Skipped { records: Records { count: records, .. }, cause, ago }
            | Self::MaybeSkipped { records, cause, ago } => {
                json!({ "records": u128_to_json(records), "cause": cause.name(), "ago_ms": millis(ago) })
            }
        }
    }

    fn records(&mut self) -> Option<&mut Records> {
        if let Self::Lost { records } | Self::Skipped { records, .. } = self { Some(records) } else { None }
    }

    fn problem_size(&self) -> u128 {
        match self {
            Self::PastEnd { by } => *by,
            Self::MaybeLost | Self::Lost { .. } | Self::Skipped { .. } | Self::MaybeSkipped { .. } => 0,
            Self::NearLoss { time } => u128::from(u64::MAX - millis(*time)),
            Self::Rewound { from, to, .. } => from.abs_diff(*to).into(),
        }
    }
}

impl fmt::Display for Position {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::PastEnd { by } => write!(f, "committed offset is {} past the end of the log", count(by)),
            Self::Lost { records } => write!(f, "{records} records were deleted before they were read"),
            Self::MaybeSkipped { records, ago, .. } => {
                write!(f, "may have skipped {} records, {} ago", count(records), duration(ago))
            }
            Self::Skipped { records, cause, ago } => {
                write!(f, "{}, {} ago", cause.describe(records.count), duration(ago))
            }
            Self::MaybeLost => f.write_str("one offset expired: a transaction marker, or at most one unread record"),
            Self::NearLoss { time: Duration::ZERO } => f.write_str("retention can delete unread records at any moment"),
            Self::NearLoss { time } => write!(f, "retention deletes unread records in about {}", duration(time)),
            Self::Rewound { from, to, ago } => {
                write!(f, "committed offset moved back from {from} to {to}, {} ago", duration(ago))
            }
        }
    }
}
