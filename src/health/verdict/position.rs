//! A commit in a bad place: past the end, before the log start or close to it, or moved back.

use std::fmt;
use std::time::Duration;

use super::{Explains, Finding, PartitionSigns, Records, Severity, Verdict};
use crate::health::{PartitionLag, Rewound};
use crate::model::figures::{count, duration};
use crate::model::millis;

/// How soon retention must reach the commit for a warning.
pub(super) const NEAR_LOSS: Duration = Duration::from_secs(900);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Position {
    /// The commit is past the end of the log.
    PastEnd { by: u128 },
    /// Records were deleted before they were read.
    Lost { records: Records },
    /// Retention will reach the commit.
    NearLoss { time: Duration },
    /// The commit moved back, this long ago.
    Rewound { from: i64, to: i64, ago: Duration },
    /// One offset expired. It may have been a transaction marker, or a record that was read and committed one too low.
    MaybeLost,
}

pub(super) fn past_end(signs: &PartitionSigns) -> Option<Finding> {
    let PartitionLag::PastEnd { by } = signs.lag else { return None };
    Some(Finding::new(Severity::Warn, Verdict::Stalled, Position::PastEnd { by: by.into() }))
}

pub(super) fn lost(signs: &PartitionSigns) -> Option<Finding> {
    let PartitionLag::Expired { lost, .. } = signs.lag else { return None };
    if lost == 1 {
        return Some(Finding::new(Severity::Note, Verdict::Ok, Position::MaybeLost));
    }
    Some(Finding::new(Severity::Critical, Verdict::Lagging, Position::Lost { records: lost.into() }))
}

pub(super) fn near_loss(signs: &PartitionSigns) -> Option<Finding> {
    let time = signs.commit.time_to_loss.filter(|time| *time < NEAR_LOSS)?;
    if signs.control_record || u128::from(signs.without_records) >= signs.waiting().count {
        return None;
    }
    Some(Finding::new(Severity::Critical, Verdict::Lagging, Position::NearLoss { time }))
}

pub(super) fn rewound(signs: &PartitionSigns) -> Option<Finding> {
    let Rewound { from, to, at } = signs.commit.rewound?;
    let reason = Position::Rewound { from, to, ago: signs.now.since(at) };
    Some(Finding::new(Severity::Warn, Verdict::Rewound, reason))
}

impl Explains for Position {
    fn rule(&self) -> &'static str {
        match self {
            Self::PastEnd { .. } => "past_end",
            Self::Lost { .. } => "lost",
            Self::MaybeLost => "maybe_lost",
            Self::NearLoss { .. } => "near_loss",
            Self::Rewound { .. } => "rewound",
        }
    }

    fn records(&mut self) -> Option<&mut Records> {
        if let Self::Lost { records } = self { Some(records) } else { None }
    }

    fn size(&self) -> u128 {
        match self {
            Self::PastEnd { by } => *by,
            Self::MaybeLost => 1,
            Self::Lost { records } => records.count,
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
            Self::MaybeLost => f.write_str("one offset expired: a transaction marker, or at most one unread record"),
            Self::NearLoss { time } => write!(f, "retention deletes unread records in about {}", duration(time)),
            Self::Rewound { from, to, ago } => {
                write!(f, "committed offset moved back from {from} to {to}, {} ago", duration(ago))
            }
        }
    }
}
