//! A commit that is overdue although the partition has an owner: STOPPED, or STALLED if the owner is alive.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use crate::evidence::TimeLag;
use crate::model::figures::duration;
use crate::model::millis;
use crate::rank::{Severity, Verdict};
use crate::tuning::COMMIT_GRACE;
use crate::verdict::rules::{self, Rule, declare};
use crate::verdict::{Explains, Finding, Owner, PartitionSigns};

declare! {
    SILENT = "silent", "STOPPED; note, critical when late",
        "the commit is overdue, and its owner shows no sign of life";
    STUCK = "stuck", "STALLED; warn, critical when late",
        "the commit is overdue, and its owner has passed it over";
    REPEATS = "repeats", "STALLED; warn, critical when late",
        "the commit is overdue, and the same offset is committed again and again (only `__consumer_offsets` shows \
         this). The consumer may be paused, fail at a record, or be unable to fetch";
    CRASH_LOOP = "crash_loop", "STALLED; warn, critical when late",
        "three owners in a row left or restarted at the same commit within 30 s or more, sooner than a slow poll \
         would evict them";
    LAST_RECORD = "last_record", "OK, note; STALLED, warn when overdue",
        "the lag is 1, and lagtop read a real record there (needs READ on the topic): the consumer is stuck there, or \
         commits one too low. Not once the group has committed the end of a log";
}

/// Why a commit counts as overdue. `silent` is how long it has been due, and `patience` is how long it may take.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Silence {
    /// Nothing shows that the owner is alive.
    Silent { silent: Duration, patience: Duration },
    /// The owner keeps up with its other partitions and has time to spare, but this commit does not move.
    Stuck { silent: Duration, patience: Duration },
    /// The same offset is committed again and again. Commits do not show why: the consumer may not fetch (paused, or
    /// cut off from the leader), or it may fail at a record.
    Repeats { silent: Duration, patience: Duration },
    /// This many owners in a row left the group without getting past this commit.
    CrashLoop { silent: Duration, owners: usize },
    /// The only unread offset is a real record. The consumer is stuck there, or commits the offset of the last record
    /// that it read instead of the next one.
    LastRecord { silent: Duration },
}

/// Whether records have waited for longer than the patience, and the commit has stood still for nearly all of that time.
pub(super) fn is_overdue(signs: &PartitionSigns) -> bool {
    let commit = &signs.commit;
    let waited =
        signs.time_lag.at_least().filter(|age| *age <= commit.silent + COMMIT_GRACE && signs.in_flight.is_none());
    commit.silent.max(waited.filter(|_| commit.away.is_none()).unwrap_or_default()) > commit.patience && !commit.in_turn
}

pub(in crate::verdict) fn crash_loop(signs: &PartitionSigns) -> Option<Finding> {
    let reason = Silence::CrashLoop { silent: signs.commit.stalled_for, owners: signs.commit.crash_loop? };
    Some(Finding::new(signs.severity_of_stop(signs.commit.stalled_for), Verdict::Stalled, reason))
}

pub(in crate::verdict) fn last_record(signs: &PartitionSigns) -> Option<Finding> {
    let commit = &signs.commit;
    let unread = commit.record_found && signs.waiting().count == 1 && signs.in_flight.is_none();
    let (severity, verdict) =
        if is_overdue(signs) { (Severity::Warn, Verdict::Stalled) } else { (Severity::Note, Verdict::Ok) };
    let reason = Silence::LastRecord { silent: commit.silent };
    (unread && signs.owner == Owner::Member).then(|| Finding::new(severity, verdict, reason))
}

pub(in crate::verdict) fn find(signs: &PartitionSigns) -> Option<Finding> {
    let (silent, patience) = (signs.commit.silent, signs.commit.patience);
    // During a rebalance, only a commit that was passed over shows anything.
    if !is_overdue(signs) || (signs.rebalancing.is_some() && !signs.commit.owner_moves) {
        return None;
    }
    let (verdict, reason) = if signs.commit.owner_moves {
        (Verdict::Stalled, Silence::Stuck { silent, patience })
    } else if signs.commit.repeats {
        (Verdict::Stalled, Silence::Repeats { silent, patience })
    } else {
        (Verdict::Stopped, Silence::Silent { silent, patience })
    };
    let severity = match signs.severity_of_stop(silent) {
        // A sink looks like this.
        Severity::Warn if verdict == Verdict::Stopped && matches!(signs.time_lag, TimeLag::Known { .. }) => {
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

    fn size(&self) -> u128 {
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
