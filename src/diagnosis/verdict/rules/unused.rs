//! Partitions with nothing to read, or that no consumer is meant to read: EMPTY.
//!
//! A topic without a subscriber is abandoned after a day, unless it has lost a member of its own, or the user has
//! selected its group by the exact id, or has given it a limit.

use std::fmt;

use crate::diagnosis::evidence::PartitionLag;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare};
use crate::diagnosis::verdict::{Finding, RuleInput};

declare! {
    NOTHING = "nothing", "EMPTY", "ok",
        "The partition is empty, and the group has no commit in it.";
    TOPIC_GONE = "topic_gone", "EMPTY", "note",
        "The group has a commit in a topic that no longer exists.";
    PARTITION_GONE = "partition_gone", "EMPTY", "note",
        "The group has a commit in a partition that no longer exists.";
    // No member subscribes to the topic, and it has had neither an owner nor a commit for a day (`abandoned-after`).
    // All subscriptions must be known.
    ABANDONED = "abandoned", "EMPTY", "note",
        "The group has [stopped reading the topic](#topics-without-a-subscriber), but still has offsets \
         there.";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unused {
    Nothing,
    TopicGone,
    PartitionGone,
    /// No member subscribes to the partition's topic any more, and the group has not used the topic for a long time.
    Abandoned,
}

pub(in crate::diagnosis::verdict) fn find_unused_partition(partition: &RuleInput<'_>) -> Option<Finding> {
    let (severity, reason) = match partition.lag {
        PartitionLag::NoCommit { held: Some(0) } | PartitionLag::NotInitialised { held: Some(0) } => {
            (Severity::Ok, Unused::Nothing)
        }
        PartitionLag::TopicGone => (Severity::Note, Unused::TopicGone),
        PartitionLag::PartitionGone => (Severity::Note, Unused::PartitionGone),
        PartitionLag::Abandoned { .. } => (Severity::Note, Unused::Abandoned),
        _ => return None,
    };
    Some(Finding::new(severity, Verdict::Empty, reason))
}

impl Explains for Unused {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::Nothing => &rules::NOTHING,
            Self::TopicGone => &rules::TOPIC_GONE,
            Self::PartitionGone => &rules::PARTITION_GONE,
            Self::Abandoned => &rules::ABANDONED,
        }
    }
}

impl fmt::Display for Unused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Nothing => "nothing to read",
            Self::TopicGone => "topic gone",
            Self::PartitionGone => "partition gone",
            Self::Abandoned => "abandoned: no member subscribes to it anymore",
        })
    }
}
