//! Partitions without a commit, or without a share group's start offset. No API shows where a consumer would begin.

use std::fmt;

use serde_json::{Value, json};

use crate::diagnosis::evidence::PartitionLag;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::COMPLETE;
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare, distance, readers, silence};
use crate::diagnosis::verdict::{Finding, Owner, Records, RuleInput, u128_to_json};

declare! {
    NEVER_CONSUMED = "never_consumed", "STALLED", "critical",
        "The partition has an owner and late records, but [no commit](#partitions-without-a-commit), although the \
         group commits in other partitions.";
    COMMITS_NOTHING = "commits_nothing", "UNKNOWN", "unknown",
        "lagtop has never seen the group commit.";
    // No record is known to have waited too long. The partition affects the group's verdict only if its owner has no
    // commit at all.
    NO_COMMIT = "no_commit", "UNKNOWN", "note",
        "The partition has [no commit](#partitions-without-a-commit) yet, so its lag is unknown.";
    // The group has no start offset there.
    NOT_INITIALISED = "not_initialised", "UNKNOWN", "note",
        "No member of the share group has read the partition yet.";
}

/// Why a partition has no commit. `held` is the number of records that the partition's log retains.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Uncommitted {
    NoCommit {
        held: Option<Records>,
    },
    /// A share group has no start offset in this partition yet.
    NotInitialised {
        held: Option<Records>,
    },
    /// No partition of the group has a commit.
    CommitsNothing,
    /// The owner has never committed in this partition, although records arrive and the group commits in other
    /// partitions.
    NeverConsumed {
        held: Records,
    },
}

pub(in crate::diagnosis::verdict) fn find_missing_commit(partition: &RuleInput<'_>) -> Option<Finding> {
    Some(match partition.lag {
        PartitionLag::NotInitialised { held } => {
            let reason = Uncommitted::NotInitialised { held: held.map(Into::into) };
            Finding::new(Severity::Note, Verdict::Unknown, reason)
        }
        PartitionLag::NoCommit { held } => judge_without_commit(partition, held.map(Into::into)),
        _ => return None,
    })
}

fn judge_without_commit(partition: &RuleInput<'_>, held: Option<Records>) -> Finding {
    let (commit, threshold) = (&partition.signs, partition.thresholds.time_lag);
    if let (Owner::Nobody { subscribed: true }, Some(held)) = (partition.ownership, held)
        && let Some(finding) =
            readers::find_missing_consumer(partition, held, &distance::judge_partition_lag(partition))
    {
        return finding;
    }
    if !partition.signs.group_committed {
        return Finding::new(Severity::Unknown, Verdict::Unknown, Uncommitted::CommitsNothing);
    }
    let is_old = partition.time_lag.at_least().is_some_and(|time| time > threshold);
    match (partition.ownership, held) {
        (Owner::Member, Some(held)) if is_old && silence::is_commit_overdue(partition) => {
            Finding::new(Severity::Critical, Verdict::Stalled, Uncommitted::NeverConsumed { held })
        }
        // The owner's other partitions show how a partition is doing that waits its turn.
        (Owner::Member, _) if is_old && !commit.in_turn => distance::unknown_lag_trend_finding(partition),
        (Owner::Member, _) if commit.arrives && commit.watched < COMPLETE && !commit.in_turn => {
            distance::watched_too_briefly_finding(commit.watched)
        }
        (Owner::NoMembers { .. }, Some(held)) if is_old && !commit.duty.is_dormant() && commit.run_period.is_none() => {
            let nobody = readers::find_missing_consumer(partition, held, &distance::judge_partition_lag(partition));
            nobody.unwrap_or(Finding::new(Severity::Note, Verdict::Unknown, Uncommitted::NoCommit { held: Some(held) }))
        }
        _ => Finding::new(Severity::Note, Verdict::Unknown, Uncommitted::NoCommit { held }),
    }
}

impl Explains for Uncommitted {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::NoCommit { .. } => &rules::NO_COMMIT,
            Self::NotInitialised { .. } => &rules::NOT_INITIALISED,
            Self::CommitsNothing => &rules::COMMITS_NOTHING,
            Self::NeverConsumed { .. } => &rules::NEVER_CONSUMED,
        }
    }

    fn figures(&self) -> Value {
        match *self {
            Self::NoCommit { held } | Self::NotInitialised { held } => {
                json!({ "held": held.map(|held| u128_to_json(held.count)) })
            }
            Self::NeverConsumed { held } => json!({ "held": u128_to_json(held.count) }),
            Self::CommitsNothing => Value::Null,
        }
    }

    fn records(&mut self) -> Option<&mut Records> {
        match self {
            Self::NoCommit { held } | Self::NotInitialised { held } => held.as_mut(),
            Self::NeverConsumed { held } => Some(held),
            Self::CommitsNothing => None,
        }
    }
}

impl fmt::Display for Uncommitted {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoCommit { held: None } => f.write_str("no commit"),
            Self::NoCommit { held: Some(held) } => write!(f, "no commit; {held} records in the log"),
            Self::NotInitialised { held: None } => f.write_str("not initialised"),
            Self::NotInitialised { held: Some(held) } => write!(f, "not initialised; {held} records in the log"),
            Self::CommitsNothing => f.write_str("commits nothing"),
            Self::NeverConsumed { held } => {
                write!(f, "assigned, but it has no commit; backlog {held}")
            }
        }
    }
}
