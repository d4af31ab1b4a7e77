//! The events of the feed. The history keeps them beside the rebalances. The feed also has what later stages
//! find, so this file may name their types.

use std::fmt;
use std::sync::Arc;

use super::{MemberIdentity, Rebalance, in_words};
use crate::diagnosis::evidence::SkipCause;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::Reason;
use crate::model::figures::{and_more, plural};
use crate::model::{GroupKind, Name, Wall};

/// An event of one group. Each event is one line of the feed, the list of events across all groups.
#[derive(Debug, Clone, PartialEq)]
pub struct GroupEvent {
    pub group: Name,
    pub wall: Wall,
    /// The partition and offset of the event's record in `__consumer_offsets`; `None` if the event has another source.
    pub log: Option<(i32, i64)>,
    pub what: GroupEventKind,
}

#[derive(Debug, Clone, PartialEq)]
pub enum GroupEventKind {
    Rebalance(Arc<Rebalance>),
    Created,
    Deleted,
    TypeChanged {
        from: GroupKind,
        to: GroupKind,
    },
    /// A static member went away and may come back. Its partitions are not reassigned until its session expires.
    StaticAway(Arc<MemberIdentity>),
    /// A static member came back under a new member id, and kept its partitions. `None` if the record does not say
    /// which member.
    StaticRestarted(Option<Arc<MemberIdentity>>),
    /// Committed offsets moved backwards, because they were reset or a member committed late. All moves within 5 s
    /// form one event.
    CommitsBack {
        partitions: usize,
        /// How many records the commits moved back, summed over all partitions.
        records: u64,
        /// The first partition that moved back.
        topic: Name,
        partition: i32,
        from: i64,
        to: i64,
    },
    /// Commits jumped over records that no consumer read.
    Skipped {
        cause: SkipCause,
        partitions: usize,
        /// How many records were skipped, summed over all partitions.
        records: u64,
        /// The topic of the first partition in which records were skipped.
        topic: Name,
        partition: i32,
    },
    /// The group's verdict or severity changed, and has kept its new value for a few seconds.
    Verdict {
        from: Verdict,
        to: Verdict,
        severity: Severity,
        severity_before: Severity,
        /// The reason that decided the group's new verdict. The next field names the partition that is affected most.
        reason: Reason,
        partition: Option<(Name, i32)>,
    },
    /// Topics, racks or subscriptions changed in a way that may change the assignment (KIP-1101).
    Metadata {
        subject: Name,
        text: String,
        /// Set if the subject is a topic that was deleted. It may have been created again.
        deletion: Option<TopicDeletion>,
    },
    /// A fault that affects several groups at once began or ended. This belongs to no group.
    SharedCause {
        /// The kind of fault, as JSON reports name it.
        name: &'static str,
        text: String,
        has_ended: bool,
    },
    /// The group has left the selection.
    Unwatched,
    /// The last member that subscribed to a topic left, or changed its subscription.
    TopicLeft {
        topic: Name,
    },
    /// lagtop reads another cluster (`cluster.id`) from here on. This belongs to no group.
    OtherCluster {
        from: Name,
        to: Name,
    },
}

/// How lagtop knows that a topic was deleted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TopicDeletion {
    /// The cluster's metadata showed it.
    Seen,
    /// The group lost its commits there, and no longer subscribes to it.
    Inferred,
}

impl GroupEventKind {
    /// Whether the event concerns the whole cluster, and not one group.
    pub(crate) fn is_cluster_event(&self) -> bool {
        matches!(self, Self::OtherCluster { .. } | Self::SharedCause { .. })
    }

    /// The name of this kind of event in JSON reports, such as `rebalance`.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::SharedCause { .. } => "shared_cause",
            Self::Unwatched => "unwatched",
            Self::Rebalance(_) => "rebalance",
            Self::Created => "created",
            Self::Deleted => "deleted",
            Self::TypeChanged { .. } => "type_changed",
            Self::StaticAway(_) => "static_away",
            Self::StaticRestarted(_) => "static_restarted",
            Self::CommitsBack { .. } => "commits_back",
            Self::Skipped { .. } => "skipped",
            Self::Verdict { .. } => "verdict",
            Self::TopicLeft { .. } => "topic_left",
            Self::Metadata { .. } => "metadata",
            Self::OtherCluster { .. } => "other_cluster",
        }
    }
}

impl fmt::Display for GroupEventKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Rebalance(rebalance) if rebalance.was_unwatched() => {
                write!(f, "while it was not watched: {}", in_words(&rebalance.causes, &rebalance.beside))
            }
            Self::Rebalance(rebalance) => f.write_str(&in_words(&rebalance.causes, &rebalance.beside)),
            Self::OtherCluster { from, to } => write!(f, "another cluster answers: {to}, not {from}"),
            Self::Created => f.write_str("group created"),
            Self::Deleted => f.write_str("group deleted"),
            Self::TypeChanged { from, to } => write!(f, "group changed from {from} to {to}"),
            Self::StaticAway(who) => write!(f, "static member {who} left, may come back"),
            Self::StaticRestarted(Some(who)) => write!(f, "static member {who} restarted"),
            Self::StaticRestarted(None) => f.write_str("a static member restarted"),
            Self::Verdict { from, to, severity, severity_before, reason, partition } => {
                match severity {
                    Severity::Note | Severity::Ok if from == to => write!(f, "{to}, no longer in trouble: "),
                    _ if from == to => write!(f, "{to}, now {}: ", severity.name()),
                    Severity::Critical if severity == severity_before => {
                        write!(f, "{to}, was {from}, still critical: ")
                    }
                    Severity::Critical => write!(f, "{to}, was {from}, now critical: "),
                    _ => write!(f, "{to}, was {from}: "),
                }?;
                match partition {
                    Some((topic, number)) => write!(f, "{topic}-{number}: {reason}"),
                    None => write!(f, "{reason}"),
                }
            }
            Self::Skipped { cause, partitions, records, topic, partition } => {
                write!(f, "{topic}-{partition}{}: {}", and_more(partitions - 1), cause.describe((*records).into()))
            }
            Self::SharedCause { text, has_ended: true, .. } => write!(f, "over: {text}"),
            Self::SharedCause { text, .. } => f.write_str(text),
            Self::Unwatched => f.write_str("no longer watched"),
            Self::Metadata { subject, text, .. } => write!(f, "{subject}: {text}"),
            Self::TopicLeft { topic } => write!(f, "no member subscribes to {topic} any more"),
            Self::CommitsBack { partitions, records, topic, partition, from, to } => {
                write!(f, "commit of {topic}-{partition} moved back from {from} to {to}")?;
                match partitions {
                    0 | 1 => Ok(()),
                    more => write!(f, " (and {}, {records} records in all)", plural(more - 1, "more partition")),
                }
            }
        }
    }
}
