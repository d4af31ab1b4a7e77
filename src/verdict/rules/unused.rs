//! Partitions with nothing to read, or that no consumer is meant to read: EMPTY.

use std::fmt;

use crate::evidence::PartitionLag;
use crate::rank::{Severity, Verdict};
use crate::verdict::rules::{self, Rule, declare};
use crate::verdict::{Explains, Finding, PartitionSigns};

declare! {
    NOTHING = "nothing", "EMPTY",
        "no commit, and the log is empty";
    TOPIC_GONE = "topic_gone", "EMPTY, note",
        "there is a commit, but the topic no longer exists";
    PARTITION_GONE = "partition_gone", "EMPTY, note",
        "the same for the partition";
    ABANDONED = "abandoned", "EMPTY, note",
        "all subscriptions are known, none has the topic, and it has had neither an owner nor a commit for a day \
         (`abandoned-after`). Unless you have set that key: not in a group that you named or gave a limit, not after its \
         listener left, and not while it pages";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unused {
    Nothing,
    TopicGone,
    PartitionGone,
    /// No member subscribes to it any more.
    Abandoned,
}

pub(in crate::verdict) fn find(signs: &PartitionSigns) -> Option<Finding> {
    let (severity, reason) = match signs.lag {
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
