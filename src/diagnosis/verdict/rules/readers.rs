//! Records without a consumer: STOPPED. Also consumers that are not members of the group.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use super::distance::{self, Distance};
use crate::diagnosis::evidence::Dormancy;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::MAX_ASSUMED_COMMIT_INTERVAL;
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare};
use crate::diagnosis::verdict::{Finding, Owner, Reason, Records, RuleInput};
use crate::model::figures::duration;
use crate::model::millis;

declare! {
    // The finding is a note while the records are young, and a warning while their age is unknown.
    NO_MEMBERS = "no_members", "STOPPED", "critical",
        "Records are waiting, but the group has no members and does not commit. The group is critical once it is \
         late.";
    // The group must be Stable. The severities are those of `no_members`. Without a commit, the whole log is unread.
    NO_OWNER = "no_owner", "STOPPED", "critical",
        "No member owns the partition, although the group subscribes to its topic. If the partition has no lag, the \
         verdict stays OK.";
    // Late records are critical if the user has named the group, or a member that read only this topic has died.
    // Otherwise they are a warning.
    NOT_SUBSCRIBED = "not_subscribed", "STOPPED", "critical",
        "Records are waiting in a topic to which [no member subscribes any \
         more](#topics-without-a-subscriber).";
    // The commit must have advanced twice, or once if the group never had members.
    STANDALONE = "standalone", "any", "ok",
        "The group commits although it has no members, so its consumers assign themselves their partitions. Other \
         rules judge their lag.";
    BETWEEN_RUNS = "between_runs", "OK", "note",
        "The group has no members, but lagtop has [learned](#the-limit) that it is a job whose next run is not \
         overdue.";
    DORMANT = "dormant", "STOPPED", "warn",
        "Records are waiting for a [dormant](#which-groups-must-be-on-time) group. A console consumer gets only a \
         note.";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Readers {
    /// The group has no members. `lag` is 0 if there is also nothing to read, and `growing` means that records keep
    /// arriving.
    NoMembers { lag: Records, growing: bool },
    /// The partition is unassigned although the group is Stable.
    NoOwner { lag: Records },
    /// No member subscribes to the partition's topic.
    NotSubscribed { lag: Records },
    /// The group has no members, but commits move: a standalone consumer.
    Standalone,
    /// The group is a scheduled job that has no members now, and whose next run is not overdue. `period` is the usual
    /// wait for a run.
    BetweenRuns { period: Duration },
    /// Nobody is expected to start the group again.
    Dormant { lag: Records, dormancy: Dormancy },
}

/// Reports a group that is a scheduled job and has no members between two runs; `None` for any other group.
pub(in crate::diagnosis::verdict) fn find_scheduled_job_between_runs(partition: &RuleInput<'_>) -> Option<Finding> {
    if !matches!(partition.ownership, Owner::NoMembers { .. }) {
        return None;
    }
    let period = partition.signs.run_period?;
    Some(Finding::new(Severity::Note, Verdict::Ok, Readers::BetweenRuns { period }))
}

/// Reports unread records in a dormant group; `None` for any other group.
pub(in crate::diagnosis::verdict) fn find_dormant_group(partition: &RuleInput<'_>) -> Option<Finding> {
    let dormancy = partition.signs.duty.dormancy()?;
    // Only its owner can tell a retired group from a service that died unnoticed.
    let severity = match dormancy {
        Dormancy::Console => Severity::Note,
        // A service that scales to zero looks like a leftover until its second run.
        Dormancy::Leftover if is_on_time(&distance::judge_partition_lag(partition)) => Severity::Note,
        Dormancy::Leftover | Dormancy::StoppedFor(_) => Severity::Warn,
    };
    Some(Finding::new(severity, Verdict::Stopped, Readers::Dormant { lag: partition.unread_records(), dormancy }))
}

fn is_on_time(symptom: &Finding) -> bool {
    matches!(symptom.reason, Reason::Distance(Distance::Within { .. } | Distance::InFlight { .. }))
}

/// Reports unread records that no consumer is there to read; `None` if the partition has or may have a consumer. The
/// severity depends on `symptom`, which is the finding about the records' age.
pub(in crate::diagnosis::verdict) fn find_missing_consumer(
    partition: &RuleInput<'_>,
    lag: Records,
    symptom: &Finding,
) -> Option<Finding> {
    let commit = &partition.signs;
    if commit.unheld {
        return None;
    }
    let severity = match symptom.reason {
        _ if is_on_time(symptom) => Severity::Note,
        Reason::Distance(Distance::WatchedShortly { .. }) => Severity::Warn,
        _ if partition.exceeds_lag_or_time_lag_limit() => Severity::Critical,
        _ => Severity::Warn,
    };
    // A consumer that assigns itself shows only by its commits, and those may be rare.
    let may_still_commit =
        commit.watched <= commit.patience && partition.last_commit_age <= MAX_ASSUMED_COMMIT_INTERVAL;
    let reason = match partition.ownership {
        Owner::NoMembers { ever: false } if may_still_commit => {
            return Some(distance::watched_too_briefly_finding(commit.watched));
        }
        Owner::NoMembers { .. } => Readers::NoMembers { lag, growing: commit.arrives },
        Owner::Nobody { subscribed: true } => Readers::NoOwner { lag },
        Owner::Nobody { subscribed: false } => Readers::NotSubscribed { lag },
        Owner::Member | Owner::Unsettled => return None,
    };
    Some(Finding::new(severity, Verdict::Stopped, reason))
}

/// Reports a partition of a subscribed topic that has no lag, but also no owner that would read new records.
pub(in crate::diagnosis::verdict) fn find_unassigned_without_lag(partition: &RuleInput<'_>) -> Option<Finding> {
    let reason = Readers::NoOwner { lag: Records::default() };
    (partition.ownership == (Owner::Nobody { subscribed: true }))
        .then(|| Finding::new(Severity::Note, Verdict::Ok, reason))
}

/// The finding for a standalone consumer, which commits for the group without being a member.
pub(in crate::diagnosis::verdict) fn find_standalone_consumer(partition: &RuleInput<'_>) -> Option<Finding> {
    let alone = matches!(partition.ownership, Owner::NoMembers { .. });
    alone.then(|| Finding::new(Severity::Ok, Verdict::Ok, Readers::Standalone))
}

impl Explains for Readers {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::NoMembers { .. } => &rules::NO_MEMBERS,
            Self::NoOwner { .. } => &rules::NO_OWNER,
            Self::NotSubscribed { .. } => &rules::NOT_SUBSCRIBED,
            Self::Standalone => &rules::STANDALONE,
            Self::BetweenRuns { .. } => &rules::BETWEEN_RUNS,
            Self::Dormant { .. } => &rules::DORMANT,
        }
    }

    fn figures(&self) -> Value {
        match *self {
            Self::NoMembers { lag, growing } => lag.add_to_json(json!({ "growing": growing })),
            Self::NoOwner { lag } | Self::NotSubscribed { lag } => lag.add_to_json(json!({})),
            Self::BetweenRuns { period } => json!({ "period_ms": millis(period) }),
            Self::Dormant { lag, dormancy } => {
                let unused_ms = if let Dormancy::StoppedFor(time) = dormancy { Some(millis(time)) } else { None };
                lag.add_to_json(json!({ "unused_ms": unused_ms }))
            }
            Self::Standalone => Value::Null,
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
}

impl fmt::Display for Readers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NoMembers { lag: Records { count: 0, .. }, .. } => f.write_str("no members, and no lag"),
            Self::NoMembers { lag, growing: true } => write!(f, "no consumers; backlog {lag} and growing"),
            Self::NoMembers { lag, growing: false } => write!(f, "no consumers; backlog {lag}"),
            Self::NoOwner { lag: Records { count: 0, .. } } => f.write_str("no member owns this partition"),
            Self::NoOwner { lag } => write!(f, "no member owns this partition; backlog {lag}"),
            Self::NotSubscribed { lag: Records { count: 0, .. } } => f.write_str("no member subscribes to its topic"),
            Self::NotSubscribed { lag } => write!(f, "no member subscribes to its topic; backlog {lag}"),
            Self::BetweenRuns { period } => write!(f, "between runs; waits of {} are usual", duration(*period)),
            Self::Dormant { lag, dormancy } => match dormancy {
                Dormancy::StoppedFor(time) => {
                    write!(f, "dormant for {}: retired, or died unnoticed; backlog {lag}", duration(*time))
                }
                Dormancy::Leftover => write!(f, "dormant: left by a short run or a replaced pod; backlog {lag}"),
                Dormancy::Console => write!(f, "dormant: a console consumer; backlog {lag}"),
            },
            Self::Standalone => f.write_str("no members, but commits move: a standalone consumer"),
        }
    }
}
