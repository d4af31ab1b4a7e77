//! Topics, their hashes (KIP-1101), metadata changes, and their consequences for groups.
//! [`crate::diagnosis::monitor::metadata`] computes these values.

pub(crate) mod news;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use uuid::Uuid;

use crate::metadata::changes::{Change, Effect};
use crate::model::figures::and_more;
use crate::model::{At, GroupKind, Name, Presence, Wall};

/// The topics that go into a group's metadata hash (KIP-1101), and how the computed hash compares with the hash that
/// the coordinator stored.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct GroupMetadata {
    pub state: HashState,
    /// The group hash over the subscribed topics that exist; `None` if it cannot be computed.
    pub computed: Option<i64>,
    /// The hash that the coordinator stored; `None` if lagtop does not read the group from the coordinator log. The
    /// hash is 0 if the group had no topic, or if the broker is older than 4.1.
    pub stored: Option<i64>,
    /// The group epoch that the hash was stored with.
    pub epoch: Option<i32>,
    /// The topics that the group subscribes to, sorted by name. If the subscription is unknown, the assigned topics.
    pub topics: Vec<Arc<TopicMetadata>>,
    /// The members that are assigned partitions without a replica in the member's rack, sorted by member id.
    pub far: Vec<FarMember>,
    /// Changes that concern the group, newest first, at most [`GroupMetadata::KEPT`].
    pub changes: Vec<Outcome>,
    /// When the highlight for the newest change with a consequence ends. `None` if it has ended, or there was none.
    pub highlighted_until: Option<At>,
}

impl GroupMetadata {
    /// The most metadata changes that lagtop keeps for one group.
    pub(crate) const KEPT: usize = 100;

    /// How long a change is highlighted. Rebalances are counted over the same time.
    pub(crate) const HIGHLIGHTED_FOR: Duration = Duration::from_hours(1);

    /// The newest change that has a consequence for the group, such as a new epoch or a rebalance.
    pub(crate) fn newest_with_consequence(&self) -> Option<&Outcome> {
        self.changes.iter().find(|change| change.consequence != Consequence::None)
    }
}

/// How the group hash that lagtop computed compares with the hash that the coordinator stored.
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
    /// The coordinator has just stored a different hash. lagtop's metadata may be out of date, so lagtop reads topics
    /// and racks again.
    Behind {
        since: At,
    },
    /// The stored hash is different, and no change that lagtop saw explains it.
    Different {
        since: At,
        reason: Explanation,
    },
    /// The computed hash is uncertain, because lagtop has never seen these brokers and does not know their racks.
    Unconfirmed {
        brokers: BTreeSet<i32>,
    },
    /// The coordinator stored no hash with the epoch: the broker is older than 4.1, or the group had no topic then.
    NotStored,
    /// lagtop does not read the group from the coordinator log, so the stored hash is unknown.
    NoLog,
    /// The hash cannot be computed. The text says why.
    NotKnown(String),
}

impl HashState {
    /// The state's name in reports.
    pub(crate) fn name(&self) -> &'static str {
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

/// Why the stored group hash differs from the computed hash. lagtop finds the reason by hashing variants of the
/// metadata.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Explanation {
    /// No variant of the metadata that lagtop tried gives the stored hash.
    #[default]
    None,
    /// The stored hash leaves out this topic.
    Without(Name),
    /// The stored hash is from before the last change of this topic.
    Before(Name),
}

/// A topic, and the metadata that goes into the topic's hash (KIP-1101).
#[derive(Debug, Clone, Default, PartialEq)]
pub struct TopicMetadata {
    pub name: Name,
    pub presence: Presence,
    pub id: Option<Uuid>,
    pub partitions: usize,
    /// The number of replicas in each rack. `None` stands for brokers without a rack.
    pub racks: Vec<(Option<Name>, usize)>,
    /// The topic's hash; `None` if the topic does not exist, or if its id is unknown.
    pub hash: Option<i64>,
    /// The newest change to the topic, or to the racks of its replicas, that affects the topic's hash.
    pub changed: Option<Arc<MetadataChange>>,
    /// The numbers of the partitions that have two or more replicas, all in the same rack.
    pub one_rack: Vec<i32>,
    /// The stopped brokers with replicas of the topic. lagtop assumes that each still has the rack that it last
    /// reported.
    pub last_seen: BTreeSet<i32>,
    /// The brokers with replicas of the topic that lagtop has never seen, so that their racks are unknown.
    pub unknown: BTreeSet<i32>,
    /// The brokers with replicas of the topic whose racks lagtop inferred from a stored hash.
    pub inferred: BTreeSet<i32>,
}

/// A member that has a rack but reads some partitions from other racks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FarMember {
    pub member: Name,
    pub rack: Name,
    /// The number of the member's partitions that have no replica in the member's rack.
    pub far: usize,
    /// The number of the member's assigned partitions, in topics whose brokers have racks.
    pub held: usize,
}

/// A change of a topic, a broker or a subscription, with the time at which lagtop noticed the change.
#[derive(Debug, Clone, PartialEq)]
pub struct MetadataChange {
    /// The number of the change. Later changes have higher numbers.
    pub number: u64,
    pub at: At,
    pub wall: Option<Wall>,
    pub what: Noticed,
    pub effect: Effect,
    /// The topic's hash before and after the change, if both are known. A hash of 0 means that the topic does not
    /// exist.
    pub hash: Option<(i64, i64)>,
}

/// What changed: the cluster's metadata, a group's subscription, or only a group's stored hash.
#[derive(Debug, Clone, PartialEq)]
pub enum Noticed {
    Metadata(Change),
    /// A group's subscribed topics changed: its members name other topics, its regex matches others, or its topology
    /// changed.
    Subscription {
        group: Name,
        added: Vec<Name>,
        removed: Vec<Name>,
    },
    /// A group's stored hash changed and changed back between two reads of the metadata.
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

/// A metadata change, and its effect on one group, such as an epoch bump or a rebalance.
#[derive(Debug, Clone, PartialEq)]
pub struct Outcome {
    pub change: Arc<MetadataChange>,
    pub consequence: Consequence,
}

/// The effect of a metadata change on a group, such as an epoch bump or a rebalance.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Consequence {
    /// The change has no effect: the group's hash stays the same or, in a classic group, no client rejoins.
    None,
    /// The group should get a new epoch, but lagtop cannot confirm the epoch without the coordinator log.
    WouldBump,
    /// The group should get a new epoch, but the coordinator log has not shown that epoch yet.
    Pending,
    /// The coordinator bumped the group's epoch and stored the new hash. `from` and `to` are the old and the new epoch.
    /// `after` is the delay between lagtop noticing the change and the bump; `None` if lagtop saw the bump first.
    Bumped { from: i32, to: i32, after: Option<Duration> },
    /// The hash changed back before the group got a new epoch.
    Undone,
    /// A classic group rebalances when one of its clients sees the new partition count.
    Rejoins,
    /// The effect on the group is unknown, because it depends on the rack of a broker that lagtop has never seen.
    Unconfirmed,
}

impl Consequence {
    /// Whether the change may affect which member owns which partition.
    pub fn matters(self) -> bool {
        !matches!(self, Self::None | Self::Undone)
    }
}

/// An entry in the list of all metadata changes: one change, and its effect on each group, such as an epoch bump.
#[derive(Debug, Clone, PartialEq)]
pub struct MetadataLine {
    pub change: Arc<MetadataChange>,
    /// The groups that the change concerns, sorted by id, at most [`MetadataLine::NAMED`].
    pub groups: Vec<(Name, GroupKind, Consequence)>,
    /// The number of further groups that the change concerns, which `groups` leaves out.
    pub more: usize,
}

impl MetadataLine {
    /// The most affected groups that are listed by name for one metadata change.
    pub const NAMED: usize = 20;
}
