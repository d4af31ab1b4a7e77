//! Facts that lagtop could not read, or not lately: UNKNOWN.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use crate::diagnosis::evidence::{Hidden, PartitionLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare};
use crate::diagnosis::verdict::{Finding, GroupSigns, RuleInput};
use crate::model::figures::{duration, plural};
use crate::model::millis;

declare! {
    NOT_READ = "not_read", "UNKNOWN", "unknown",
        "lagtop has not been able to read the log end, the commit or the members, or is about to look whether a \
         record waits at the commit.";
    // The rule also applies if the two were read too far apart. A stale partition makes a healthy group UNKNOWN after
    // 30 s.
    STALE = "stale", "UNKNOWN", "unknown",
        "lagtop's last reading of the log end or the commit is too old.";
    NO_LEADER = "no_leader", "UNKNOWN", "critical",
        "The partition has no leader.";
    NO_OFFSETS = "no_offsets", "UNKNOWN", "unknown",
        "This kind of group commits no offsets. The workers of Kafka Connect are an example.";
    NEEDS_LOG = "needs_log", "UNKNOWN", "unknown",
        "lagtop needs READ on `__consumer_offsets` to read this share or streams group, because it [polls with \
         librdkafka](requests.md#the-two-clients).";
    // Tansu leaves assignments out.
    NOT_DECODABLE = "not_decodable", "UNKNOWN", "unknown",
        "lagtop cannot decode this member's assignment, or the broker did not send it. A group whose [history cannot be \
         decoded](coordinator-log.md#records-that-lagtop-cannot-decode) is also UNKNOWN for the first minute.";
    HIDDEN = "hidden", "UNKNOWN", "unknown",
        "The group looks healthy, but missing ACLs [may hide some of its topics](#what-acls-may-hide).";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unread {
    /// lagtop has not read the offsets or members yet, or lacks the permission to read them.
    NotRead,
    /// The lag is old, but it may consist of aborted transactions, and lagtop has not fetched at the commit yet.
    NotFetched,
    /// The log end offset, or the group's commits, were last read this long ago.
    Stale {
        since: Duration,
    },
    NoLeader,
    /// The group uses a protocol that commits no offsets, as the workers of Kafka Connect do.
    NoOffsets,
    /// This is a share or streams group, and lagtop has no READ on `__consumer_offsets`.
    NeedsLog,
    /// A member's assignment cannot be decoded. `bytes` is the size of the encoded assignment.
    NotDecodable {
        bytes: usize,
    },
    /// The group's records in `__consumer_offsets` cannot be decoded, and polls have not replaced them yet.
    HistoryNotDecodable,
    /// Missing ACLs may hide a part of the group.
    Hidden(Hidden),
}

pub(in crate::diagnosis::verdict) fn find_unavailable_offsets(partition: &RuleInput<'_>) -> Option<Finding> {
    let (severity, reason) = match partition.lag {
        PartitionLag::Unknown => (Severity::Unknown, Unread::NotRead),
        PartitionLag::Stale { since, .. } => {
            (Severity::Unknown, Unread::Stale { since: partition.context.now.since(since) })
        }
        PartitionLag::NoLeader => (Severity::Critical, Unread::NoLeader),
        _ if partition.signs.awaits_fetch => (Severity::Unknown, Unread::NotFetched),
        _ => return None,
    };
    Some(Finding::new(severity, Verdict::Unknown, reason))
}

pub(in crate::diagnosis::verdict) fn find_unavailable_group_data(signs: &GroupSigns) -> Option<Finding> {
    let reason = match signs {
        GroupSigns { needs_log: true, .. } => Unread::NeedsLog,
        GroupSigns { described: false, .. } => Unread::NotRead,
        GroupSigns { reads_partitions: false, members: 1.., .. } => Unread::NoOffsets,
        _ => return None,
    };
    Some(Finding::new(Severity::Unknown, Verdict::Unknown, reason))
}

impl Explains for Unread {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::NotRead | Self::NotFetched => &rules::NOT_READ,
            Self::Stale { .. } => &rules::STALE,
            Self::NoLeader => &rules::NO_LEADER,
            Self::NoOffsets => &rules::NO_OFFSETS,
            Self::NeedsLog => &rules::NEEDS_LOG,
            Self::NotDecodable { .. } | Self::HistoryNotDecodable => &rules::NOT_DECODABLE,
            Self::Hidden(_) => &rules::HIDDEN,
        }
    }

    fn figures(&self) -> Value {
        match *self {
            Self::Stale { since } => json!({ "since_ms": millis(since) }),
            Self::NotDecodable { bytes } => json!({ "bytes": bytes }),
            Self::NotRead
            | Self::NotFetched
            | Self::HistoryNotDecodable
            | Self::NoLeader
            | Self::NoOffsets
            | Self::NeedsLog
            | Self::Hidden(_) => Value::Null,
        }
    }

    fn problem_size(&self) -> u128 {
        if let Self::Stale { since } = self { millis(*since).into() } else { 0 }
    }
}

impl fmt::Display for Unread {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::NotRead => f.write_str("not read yet, or not readable"),
            Self::NotFetched => f.write_str("looking whether a record waits at the commit"),
            Self::Stale { since } => write!(f, "not read for {}", duration(since)),
            Self::NoLeader => f.write_str("no leader, so it cannot be read"),
            Self::NoOffsets => f.write_str("such groups commit no offsets"),
            Self::NeedsLog => f.write_str("needs READ on __consumer_offsets"),
            Self::NotDecodable { bytes: 0 } => f.write_str("the broker does not report its assignment"),
            Self::NotDecodable { bytes } => write!(f, "cannot decode its assignment ({})", plural(bytes, "byte")),
            Self::HistoryNotDecodable => f.write_str("cannot decode its history, and has polled it for less than 1m"),
            Self::Hidden(hidden) => hidden.fmt(f),
        }
    }
}

impl fmt::Display for Hidden {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Commits => f.write_str("no commits visible; topics you may not DESCRIBE are hidden"),
            Self::Topics(count) => write!(f, "no DESCRIBE on {count} of its topics"),
            Self::Group => f.write_str("missing ACL to read its members or commits"),
            Self::Shares => f.write_str("backlog unknown for some topics"),
            Self::More => f.write_str("topics you may not DESCRIBE are hidden; it may have commits there"),
        }
    }
}
