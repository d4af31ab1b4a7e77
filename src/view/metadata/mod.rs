//! The output of the metadata watch: topics, hashes, changes, and what the changes did to groups.

pub(crate) mod news;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use uuid::Uuid;

use crate::model::figures::and_more;
use crate::model::{At, GroupKind, Name, Presence, Wall};

use crate::metadata::changes::{Change, Effect};

/// The input of a group's hash, and how that hash compares with the one that the coordinator stored.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct GroupMetadata {
    pub state: HashState,
    /// The group hash over the subscribed topics that exist; `None` if it cannot be computed.
    pub computed: Option<i64>,
    /// The hash that the coordinator stored. 0 means none: the group had no topic, or the broker is older than 4.1.
    /// `None` if the log does not cover the group.
    pub stored: Option<i64>,
    /// The group epoch that the hash was stored with.
    pub epoch: Option<i32>,
    /// The topics that the group subscribes to, by name. If the subscription is unknown, the topics that it reads.
    pub topics: Vec<Arc<TopicMetadata>>,
    /// Members that have a rack but hold partitions without a replica in it, by member id.
    pub far: Vec<FarMember>,
    /// Changes that concern the group, newest first, at most [`GroupMetadata::KEPT`].
    pub changes: Vec<Outcome>,
}

impl GroupMetadata {
    /// The most changes that are kept for a group.
    pub const KEPT: usize = 100;

    /// The number of the newest change that has a consequence for the group: a new epoch or, for a classic group, a
    /// rebalance.
    pub fn newest(&self) -> Option<u64> {
        self.changes.iter().find(|change| change.consequence != Consequence::None).map(|change| change.change.number)
    }
}

/// How the computed hash compares with the stored one.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum HashState {
    /// Classic groups and groups of other protocols: the coordinator keeps no hash for them.
    #[default]
    NotUsed,
    Equal,
    /// Metadata changed, and the coordinator has not bumped the epoch yet.
    Pending {
        since: At,
    },
    /// The coordinator stored another hash a moment ago. lagtop is reading topics and racks again.
    Behind {
        since: At,
    },
    /// The stored hash is different, and no change that lagtop saw explains it.
    Different {
        since: At,
        reason: Explanation,
    },
    /// A broker with replicas was never seen, so its rack is unknown.
    Unconfirmed {
        brokers: BTreeSet<i32>,
    },
    /// The coordinator stored no hash with the epoch: the broker is older than 4.1, or the group had no topic then.
    NotStored,
    /// There is no log to compare with.
    NoLog,
    /// The hash cannot be computed. The text says why.
    NotKnown(String),
}

impl HashState {
    /// The state's name in reports.
    pub fn name(&self) -> &'static str {
        match self {
            Self::NotUsed => "not_used",
            Self::Equal => "equal",
            Self::Pending { .. } => "pending",
            Self::Behind { .. } => "behind",
            Self::Different { .. } => "different",
            Self::Unconfirmed { .. } => "unconfirmed",
            Self::NotStored => "not_stored",
            Self::NoLog => "no_log",
            Self::NotKnown(_) => "not_known",
        }
    }
}

/// The input that gives the stored hash, found by trying.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Explanation {
    /// Nothing that was tried gives the stored hash.
    #[default]
    None,
    /// The stored hash leaves out this topic.
    Without(Name),
    /// The stored hash is from before the last change of this topic.
    Before(Name),
}

/// A topic, and what goes into its hash.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct TopicMetadata {
    pub name: Name,
    pub presence: Presence,
    pub id: Option<Uuid>,
    pub partitions: usize,
    /// The number of replicas in each rack. `None` stands for brokers without a rack.
    pub racks: Vec<(Option<Name>, usize)>,
    /// `None` if the topic does not exist, or if its id is not known.
    pub hash: Option<i64>,
    /// The newest change, of the topic or of its racks, that would change the hash.
    pub changed: Option<Arc<MetadataChange>>,
    /// Partitions whose replicas (two or more) all share one rack.
    pub one_rack: Vec<i32>,
    /// Brokers with replicas whose rack is not certain: last seen before they stopped, never seen, or inferred from a
    /// stored hash.
    pub last_seen: BTreeSet<i32>,
    pub unknown: BTreeSet<i32>,
    pub inferred: BTreeSet<i32>,
}

/// A member that has a rack but reads some partitions from other racks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FarMember {
    pub member: Name,
    pub rack: Name,
    /// How many of the member's partitions have no replica in its rack, and how many it holds.
    pub far: usize,
    pub held: usize,
}

/// A change, as lagtop noticed it.
#[derive(Debug, Clone, PartialEq)]
pub struct MetadataChange {
    /// The number of the change. Later changes have higher numbers.
    pub number: u64,
    pub at: At,
    pub wall: Option<Wall>,
    pub what: Noticed,
    pub effect: Effect,
    /// The topic's hash before and after the change, if both are known. 0 means that there is no such topic.
    pub hash: Option<(i64, i64)>,
}

/// The kind of a change.
#[derive(Debug, Clone, PartialEq)]
pub enum Noticed {
    Metadata(Change),
    /// A group's subscription changed: by name, because its regex matches other topics, or by its topology.
    Subscription {
        group: Name,
        added: Vec<Name>,
        removed: Vec<Name>,
    },
    /// The stored hash changed and changed back between two looks.
    Passing {
        group: Name,
    },
}

impl Noticed {
    pub fn subject(&self) -> Name {
        match self {
            Self::Metadata(change) => change.subject(),
            Self::Subscription { group, .. } | Self::Passing { group } => group.clone(),
        }
    }
}

impl std::fmt::Display for Noticed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let list = |names: &[Name]| {
            let named: Vec<String> = names.iter().take(3).map(Name::to_string).collect();
            format!("{}{}", named.join(", "), and_more(names.len() - named.len()))
        };
        match self {
            Self::Metadata(change) => change.fmt(f),
            Self::Passing { .. } => f.write_str("stored hash changed and changed back, probably a reassignment"),
            Self::Subscription { added, removed, .. } => match (added.is_empty(), removed.is_empty()) {
                (false, true) => write!(f, "subscribes to {}", list(added)),
                (true, _) => write!(f, "no longer subscribes to {}", list(removed)),
                (false, false) => write!(f, "subscribes to {}, no longer to {}", list(added), list(removed)),
            },
        }
    }
}

/// A change, and its consequence for one group.
#[derive(Debug, Clone, PartialEq)]
pub struct Outcome {
    pub change: Arc<MetadataChange>,
    pub consequence: Consequence,
}

/// The consequence of a change for a group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Consequence {
    /// None: the hash stays the same or, for a classic group, no client rejoins.
    None,
    /// The group should get a new epoch. There is no log that could confirm it.
    WouldBump,
    /// The group should get a new epoch. The log has not shown one yet.
    Pending,
    /// The group got a new epoch with the new hash. `after` counts from when lagtop noticed the change; `None` if
    /// lagtop saw the epoch first.
    Bumped { from: i32, to: i32, after: Option<Duration> },
    /// The hash changed back before the group got a new epoch.
    Undone,
    /// A classic group rebalances when one of its clients sees the new partition count.
    Rejoins,
    /// The consequence depends on a rack that was never seen.
    Unconfirmed,
}

/// A line in the feed of all changes.
#[derive(Debug, Clone, PartialEq)]
pub struct MetadataLine {
    pub change: Arc<MetadataChange>,
    /// Groups that subscribe to the topic, by id, at most [`MetadataLine::NAMED`].
    pub groups: Vec<(Name, GroupKind, Consequence)>,
    /// How many more groups subscribe to it.
    pub more: usize,
}

impl MetadataLine {
    pub const NAMED: usize = 20;
}
