//! A commit that is overdue although the partition has an owner: STOPPED, or STALLED if the owner is alive.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::COMMIT_GRACE;
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare};
use crate::diagnosis::verdict::{Finding, Owner, RuleInput};
use crate::model::figures::duration;
use crate::model::millis;

declare! {
    // Until the records are late, the finding is a note.
    SILENT = "silent", "STOPPED", "critical",
        "A member's commit is overdue, and nothing shows that the member is still working. The group is critical once \
         it is late.";
    // An owner that is still working off older records elsewhere may just not have reached this partition.
    STUCK = "stuck", "STALLED", "critical",
        "One partition's commit is overdue, although its owner reads newer records in other partitions. The group is \
         critical once it is late.";
    // The commit must be overdue, and only `__consumer_offsets` shows the repeats. The consumer may also be unable to
    // fetch. The finding is a warning until the records are late.
    REPEATS = "repeats", "STALLED", "critical",
        "The consumer keeps committing the same offset, although records are waiting. It may have paused the \
         partition, or may be failing at a record.";
    // Three owners in a row left or restarted at the same commit, which has stood still for at least 30 s. They went
    // too soon to have been evicted for a slow poll.
    CRASH_LOOP = "crash_loop", "STALLED", "critical",
        "Three owners in a row have left or restarted at the same offset, so one record probably crashes them.";
    // The rule no longer applies once lagtop has seen the group commit the end of a log. The finding is a note until
    // the commit is overdue.
    LAST_RECORD = "last_record", "OK, then STALLED", "warn",
        "Exactly one record is unread. Either the consumer is stuck at that record, or it commits an offset that is \
         one too low.";
}

/// Why a commit counts as overdue. `silent` is how long lagtop has waited for the commit, and `patience` is how long a
/// commit may take.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Silence {
    /// The commit is overdue, and nothing shows that the partition's owner is alive.
    Silent { silent: Duration, patience: Duration },
    /// The owner keeps up with its other partitions and has time to spare, but this commit does not move.
    Stuck { silent: Duration, patience: Duration },
    /// The same offset is committed again and again. Commits do not show why: the consumer may not fetch (paused, or
    /// cut off from the leader), or it may fail at a record.
    Repeats { silent: Duration, patience: Duration },
    /// This many owners in a row left the group without getting past this commit.
    CrashLoop { silent: Duration, owners: usize },
    /// The only unread offset is a real record. The consumer is stuck there, or commits the offset of the last record
    /// that it read instead of the next offset.
    LastRecord { silent: Duration },
}

/// Whether a partition's commit is overdue: records have waited for longer than a commit may take, and the commit has
/// stood still for nearly all of that time.
pub(super) fn is_commit_overdue(partition: &RuleInput<'_>) -> bool {
    let commit = &partition.signs;
    let age_counts = partition.in_flight_limit().is_none() && commit.away.is_none();
    let waited = match partition.time_lag.at_least() {
        Some(age) if age <= commit.silent + COMMIT_GRACE && age_counts => age,
        _ => Duration::ZERO,
    };
    commit.silent.max(waited) > commit.patience && !commit.in_turn
}

pub(in crate::diagnosis::verdict) fn find_crash_loop(partition: &RuleInput<'_>) -> Option<Finding> {
    let reason = Silence::CrashLoop { silent: partition.signs.stalled_for, owners: partition.signs.crash_loop? };
    Some(Finding::new(partition.severity_of_stalled_commit(partition.signs.stalled_for), Verdict::Stalled, reason))
}

pub(in crate::diagnosis::verdict) fn find_unread_last_record(partition: &RuleInput<'_>) -> Option<Finding> {
    let commit = &partition.signs;
    let unread = commit.record_found && partition.unread_records().count == 1 && partition.in_flight_limit().is_none();
    let (severity, verdict) =
        if is_commit_overdue(partition) { (Severity::Warn, Verdict::Stalled) } else { (Severity::Note, Verdict::Ok) };
    let reason = Silence::LastRecord { silent: commit.silent };
    (unread && partition.ownership == Owner::Member).then(|| Finding::new(severity, verdict, reason))
}

pub(in crate::diagnosis::verdict) fn find_overdue_commit(partition: &RuleInput<'_>) -> Option<Finding> {
    let (silent, patience) = (partition.signs.silent, partition.signs.patience);
    // During a rebalance, only a commit that was passed over shows anything.
    if !is_commit_overdue(partition) || (partition.context.rebalancing.is_some() && !partition.signs.owner_moves) {
        return None;
    }
    let (verdict, reason) = if partition.signs.owner_moves {
        (Verdict::Stalled, Silence::Stuck { silent, patience })
    } else if partition.signs.repeats {
        (Verdict::Stalled, Silence::Repeats { silent, patience })
    } else {
        (Verdict::Stopped, Silence::Silent { silent, patience })
    };
    let severity = match partition.severity_of_stalled_commit(silent) {
        // A sink connector that flushes rarely looks the same.
        Severity::Warn if verdict == Verdict::Stopped && matches!(partition.time_lag, TimeLag::Known { .. }) => {
            Severity::Note
        }
        severity => severity,
    };
    Some(Finding::new(severity, verdict, reason))
}

impl Explains for Silence {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::Silent { .. } => &rules::SILENT,
            Self::Stuck { .. } => &rules::STUCK,
            Self::Repeats { .. } => &rules::REPEATS,
            Self::CrashLoop { .. } => &rules::CRASH_LOOP,
            Self::LastRecord { .. } => &rules::LAST_RECORD,
        }
    }

    fn figures(&self) -> Value {
        match *self {
            Self::CrashLoop { silent, owners } => json!({ "silent_ms": millis(silent), "owners": owners }),
            Self::LastRecord { silent } => json!({ "silent_ms": millis(silent) }),
            Self::Silent { silent, patience }
            | Self::Stuck { silent, patience }
            | Self::Repeats { silent, patience } => {
                json!({ "silent_ms": millis(silent), "patience_ms": millis(patience) })
            }
        }
    }

    fn problem_size(&self) -> u128 {
        let (Self::Silent { silent, .. }
        | Self::Stuck { silent, .. }
        | Self::Repeats { silent, .. }
        | Self::CrashLoop { silent, .. }
        | Self::LastRecord { silent }) = self;
        millis(*silent).into()
    }
}

impl fmt::Display for Silence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Silent { silent, .. } => write!(f, "no commit for {} despite a backlog", duration(*silent)),
            Self::CrashLoop { silent, owners } => {
                write!(f, "{owners} owners in a row stopped at the same offset within {}", duration(*silent))
            }
            Self::LastRecord { .. } => {
                f.write_str("the last record stays unread: the consumer is stuck there, or commits one too low")
            }
            Self::Stuck { silent, .. } => {
                write!(f, "commit stuck for {} while its owner's other partitions move", duration(*silent))
            }
            Self::Repeats { silent, .. } => {
                write!(f, "same offset committed for {} despite a backlog", duration(*silent))
            }
        }
    }
}
