//! Records without a consumer: STOPPED. Also consumers that are not members of the group.

use std::fmt;
use std::time::Duration;

use super::distance::Distance;
use super::{Explains, Finding, Owner, PartitionSigns, Records, Severity, Verdict};
use crate::health::TimeLag;
use crate::model::figures::duration;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Readers {
    /// The group has no members. `lag` is 0 if there is also nothing to read, and `growing` means that records keep
    /// arriving.
    NoMembers { lag: Records, growing: bool },
    /// The partition is unassigned although the group is Stable.
    NoOwner { lag: Records },
    /// No member subscribes to its topic.
    NotSubscribed { lag: Records },
    /// The group has no members, but commits move: a standalone consumer.
    Standalone,
    /// A job that runs once per `period` has no members now, and its next run is not overdue.
    BetweenRuns { period: Duration },
    /// Nobody uses the group any more. `unused_for` is `None` if its name shows that a tool made it for one run.
    Dormant { lag: Records, unused_for: Option<Duration> },
}

/// The finding if records wait for the next run of a job.
pub(super) fn between_runs(signs: &PartitionSigns) -> Option<Finding> {
    let period = signs.commit.run_period.filter(|_| matches!(signs.owner, Owner::NoMembers { .. }))?;
    Some(Finding::new(Severity::Note, Verdict::Ok, Readers::BetweenRuns { period }))
}

/// The finding if records wait and there is no consumer.
pub(super) fn nobody(signs: &PartitionSigns) -> Option<Finding> {
    let (lag, commit) = (signs.waiting(), &signs.commit);
    if commit.unheld {
        return None;
    }
    // A service that restarts is away for a moment, so a short absence is only a warning.
    let away = commit.away.map_or(Duration::ZERO, |away| away.time);
    let seen = |time: Duration| time.saturating_sub(away);
    let shortly = matches!(signs.time_lag, TimeLag::Known { time, .. } if seen(time) <= signs.thresholds.time_lag);
    let left = if shortly { Severity::Warn } else { Severity::Critical };
    let growing = commit.arrives;
    let (severity, reason) = match signs.owner {
        // A consumer that assigns itself shows only by its commits, and those may be rare.
        Owner::NoMembers { ever: false } if growing && commit.watched <= commit.patience => {
            let reason = Distance::WatchedShortly { watched: commit.watched };
            return Some(Finding::new(Severity::Unknown, Verdict::Unknown, reason));
        }
        Owner::NoMembers { ever } => {
            // If no commit was seen to move, it is not known whether the group ever had a consumer.
            let severity = if growing && (ever || commit.alone) { left } else { Severity::Note };
            (severity, Readers::NoMembers { lag, growing })
        }
        Owner::Nobody { subscribed: true } => (if growing { left } else { Severity::Note }, Readers::NoOwner { lag }),
        Owner::Nobody { subscribed: false } => (Severity::Note, Readers::NotSubscribed { lag }),
        Owner::Member | Owner::Unsettled => return None,
    };
    Some(Finding::new(severity, Verdict::Stopped, reason))
}

/// The finding if no records wait, but new ones would have no consumer.
pub(super) fn nobody_later(signs: &PartitionSigns) -> Option<Finding> {
    let reason = Readers::NoOwner { lag: Records::default() };
    (signs.owner == (Owner::Nobody { subscribed: true })).then(|| Finding::new(Severity::Note, Verdict::Ok, reason))
}

/// The finding if a consumer commits that is not a member.
pub(super) fn standalone(signs: &PartitionSigns) -> Option<Finding> {
    let alone = matches!(signs.owner, Owner::NoMembers { .. });
    alone.then(|| Finding::new(Severity::Ok, Verdict::Ok, Readers::Standalone))
}

impl Explains for Readers {
    fn rule(&self) -> &'static str {
        match self {
            Self::NoMembers { .. } => "no_members",
            Self::NoOwner { .. } => "no_owner",
            Self::NotSubscribed { .. } => "not_subscribed",
            Self::Standalone => "standalone",
            Self::BetweenRuns { .. } => "between_runs",
            Self::Dormant { .. } => "dormant",
        }
    }

    fn records(&mut self) -> Option<&mut Records> {
        match self {
            Self::NoMembers { lag, .. }
            | Self::NoOwner { lag }
            | Self::NotSubscribed { lag }
            | Self::Dormant { lag, .. } => Some(lag),
            Self::Standalone | Self::BetweenRuns { .. } => None,
        }
    }

    fn size(&self) -> u128 {
        match self {
            Self::NoMembers { lag, .. }
            | Self::NoOwner { lag }
            | Self::NotSubscribed { lag }
            | Self::Dormant { lag, .. } => lag.count,
            Self::Standalone | Self::BetweenRuns { .. } => 0,
        }
    }
}

impl fmt::Display for Readers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoMembers { lag: Records { count: 0, .. }, .. } => f.write_str("no members, and no lag"),
            Self::NoMembers { lag, growing: true } => write!(f, "no consumers; backlog {lag} and growing"),
            Self::NoMembers { lag, growing: false } => write!(f, "no consumers; backlog {lag}"),
            Self::NoOwner { lag: Records { count: 0, .. } } => f.write_str("unassigned although the group is Stable"),
            Self::NoOwner { lag } => write!(f, "unassigned although the group is Stable; backlog {lag}"),
            Self::NotSubscribed { lag: Records { count: 0, .. } } => f.write_str("no member subscribes to its topic"),
            Self::NotSubscribed { lag } => write!(f, "no member subscribes to its topic; backlog {lag}"),
            Self::BetweenRuns { period } => write!(f, "between runs; it runs about every {}", duration(*period)),
            Self::Dormant { lag, unused_for: None } => write!(f, "dormant: left behind by a tool; backlog {lag}"),
            Self::Dormant { lag, unused_for: Some(time) } => {
                write!(f, "dormant: no members or commits for {}; backlog {lag}", duration(*time))
            }
            Self::Standalone => f.write_str("no members, but commits move: a standalone consumer"),
        }
    }
}
