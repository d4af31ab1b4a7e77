//! Partitions without a commit, or without a share group's start offset. No API shows where a consumer would begin.

use std::fmt;

use super::{Explains, Finding, Owner, PartitionSigns, Records, Severity, Verdict};
use crate::health::PartitionLag;

/// Why a partition has no commit. `held` is the number of records in the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Uncommitted {
    NoCommit {
        held: Option<Records>,
    },
    /// A share group has no start offset here yet.
    NotInitialised {
        held: Option<Records>,
    },
    /// No partition of the group has a commit.
    CommitsNothing,
    /// The owner has never committed here, although it does elsewhere and records arrive.
    NeverConsumed {
        held: Records,
    },
}

pub(super) fn find(signs: &PartitionSigns) -> Option<Finding> {
    Some(match signs.lag {
        PartitionLag::NotInitialised { held } => {
            let reason = Uncommitted::NotInitialised { held: held.map(Into::into) };
            Finding::new(Severity::Note, Verdict::Unknown, reason)
        }
        PartitionLag::NoCommit { .. } if !signs.group_commits => {
            Finding::new(Severity::Unknown, Verdict::Unknown, Uncommitted::CommitsNothing)
        }
        PartitionLag::NoCommit { held: Some(held) } if is_never_consumed(signs) => {
            Finding::new(Severity::Warn, Verdict::Stalled, Uncommitted::NeverConsumed { held: held.into() })
        }
        PartitionLag::NoCommit { held } => {
            let reason = Uncommitted::NoCommit { held: held.map(Into::into) };
            Finding::new(Severity::Note, Verdict::Unknown, reason)
        }
        _ => return None,
    })
}

/// Whether the partition has an owner and new records, was watched for long enough, and still has no commit.
fn is_never_consumed(signs: &PartitionSigns) -> bool {
    let commit = &signs.commit;
    signs.owner == Owner::Member && commit.arrives && commit.watched > commit.patience && !commit.in_turn
}

impl Explains for Uncommitted {
    fn rule(&self) -> &'static str {
        match self {
            Self::NoCommit { .. } => "no_commit",
            Self::NotInitialised { .. } => "not_initialised",
            Self::CommitsNothing => "commits_nothing",
            Self::NeverConsumed { .. } => "never_consumed",
        }
    }

    fn records(&mut self) -> Option<&mut Records> {
        match self {
            Self::NoCommit { held } | Self::NotInitialised { held } => held.as_mut(),
            Self::NeverConsumed { held } => Some(held),
            Self::CommitsNothing => None,
        }
    }

    fn size(&self) -> u128 {
        match self {
            Self::NoCommit { held } | Self::NotInitialised { held } => held.unwrap_or_default().count,
            Self::NeverConsumed { held } => held.count,
            Self::CommitsNothing => 0,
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
                write!(f, "assigned but never committed, unlike its group's other partitions; backlog {held}")
            }
        }
    }
}
