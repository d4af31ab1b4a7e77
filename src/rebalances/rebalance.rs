//! The plain data of a rebalance: when and why it happened, who joined and left, and what moved. The files beside this
//! one work it out.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::cause::{Cause, DepartureEvidence};
use super::cost::Cost;
use super::member_name::{NameForm, NameParts, SHORTEST_SUFFIX};
use crate::assign::client::Client;
use crate::model::{EventMember, Evidence, Member, MemberEpoch, Name, Wall};

/// A rebalance that has ended.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Rebalance {
    /// The partition and offset of its first record in `__consumer_offsets`; `None` if only polls saw it.
    pub log: Option<(i32, i64)>,
    /// When it began, by the coordinator's clock. If only polls saw it, this is by the clock of the machine that
    /// polled.
    pub began: Wall,
    pub ended: Wall,
    pub took: Took,
    /// Classic: generations. KIP-848, share, streams: group epochs. Polls see no generations.
    pub from: Option<i32>,
    pub to: Option<i32>,
    /// Classic: the generations between `from` and `to`. These rounds never synced, or their records are compacted
    /// away.
    pub missed: u32,
    /// KIP-848, share, streams: the number of bumps of the group epoch during it.
    pub bumps: u32,
    /// The causes in order of time; never empty.
    pub causes: Vec<Cause>,
    /// What happened at the same time but did not trigger it: static members that went away or came back.
    pub beside: Vec<Cause>,
    pub joined: Members<Arc<MemberIdentity>>,
    pub gone: Members<DepartedMember>,
    /// The partitions that moved; `None` if what the members have cannot be decoded.
    pub moves: Option<Moves>,
    /// `None` if nothing could pause: no partition was assigned before, or the group has no members now. Also `None` for
    /// share and streams groups.
    pub cost: Option<Cost>,
    /// Whether it left the group without members.
    pub emptied: bool,
    /// Whether some members may not be known, because the log does not cover the group from its beginning. What is
    /// listed is true, but there may be more.
    pub partial: bool,
}

impl Rebalance {
    pub fn evidence(&self) -> Evidence {
        if self.log.is_some() { Evidence::Log } else { Evidence::Admin }
    }

    /// The number of members and moves that it lists.
    pub(super) fn details(&self) -> usize {
        let moves = self.moves.as_ref().map_or(0, |moves| moves.list.len());
        self.joined.list.len() + self.gone.list.len() + moves
    }

    /// Drops the lists of members and moves, but keeps their counts.
    pub(super) fn thin(&mut self) {
        self.joined.list = Vec::new();
        self.gone.list = Vec::new();
        if let Some(moves) = &mut self.moves {
            moves.list = Vec::new();
        }
    }
}

/// How long a rebalance took.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Took {
    /// Exact, between two records.
    Exact(Duration),
    /// Between polls, give or take `error`.
    About { took: Duration, error: Duration },
    /// A lower bound. No record shows when it began, and no poll saw that.
    AtLeast(Duration),
}

impl Default for Took {
    fn default() -> Self {
        Self::AtLeast(Duration::ZERO)
    }
}

impl Took {
    /// The duration, or the part of it that is known.
    pub fn known(self) -> Duration {
        match self {
            Self::Exact(took) | Self::About { took, .. } | Self::AtLeast(took) => took,
        }
    }

    /// The longest duration that the evidence speaks for.
    pub(super) fn longest(self) -> Duration {
        if let Self::About { took, error } = self { took + error } else { self.known() }
    }

    pub fn is_lower_bound(self) -> bool {
        matches!(self, Self::AtLeast(_))
    }
}

/// What people know a member by.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MemberIdentity {
    pub id: Name,
    pub instance_id: Option<Name>,
    /// Empty if only the id is known.
    pub client_id: Name,
    pub host: Name,
}

/// The name that distinguishes a member from the others. For a static member it is the instance id, otherwise the member
/// id. In a classic group the member id starts with the client id. In a KIP-848 group it is only a UUID, so the client id
/// is put before it.
pub fn member_label(id: &Name, instance_id: Option<&Name>, client_id: &Name) -> Name {
    if let Some(instance) = instance_id {
        return instance.clone();
    }
    if client_id.is_empty() || id.raw().starts_with(client_id.raw()) {
        return id.clone();
    }
    Name::new(format!("{}/{}", client_id.raw(), id.raw()))
}

impl MemberIdentity {
    /// Whether both are the same owner of partitions. A static member keeps them under a new id.
    pub fn is(&self, other: &MemberIdentity) -> bool {
        self.id == other.id || (self.instance_id.is_some() && self.instance_id == other.instance_id)
    }

    /// Whether both may be the same process, restarted or joined again.
    pub(crate) fn resembles(&self, other: &MemberIdentity) -> bool {
        !self.client_id.is_empty() && self.client_id == other.client_id && self.host == other.host
    }
}

impl From<&EventMember> for MemberIdentity {
    fn from(member: &EventMember) -> Self {
        Self {
            id: member.id.clone(),
            instance_id: member.instance_id.clone(),
            client_id: member.client_id.clone(),
            host: member.host.clone(),
        }
    }
}

impl From<&Member> for MemberIdentity {
    fn from(member: &Member) -> Self {
        Self {
            id: member.id.clone(),
            instance_id: member.instance_id.clone(),
            client_id: member.client_id.clone(),
            host: member.host.clone(),
        }
    }
}

impl fmt::Display for MemberIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.client_id.is_empty() && self.host.is_empty() {
            return write!(f, "{}", self.id);
        }
        if Client::is_default_id(self.client_id.raw()) && self.instance_id.is_none() {
            return write!(f, "{}", NameParts::of(self).name(NameForm::WithSuffix(SHORTEST_SUFFIX)));
        }
        write!(f, "{}", self.client_id)?;
        if let Some(instance) = &self.instance_id {
            write!(f, " ({instance})")?;
        }
        let host = self.host.safe();
        write!(f, " @{}", host.strip_prefix('/').unwrap_or(&host))
    }
}

/// A member that left, and why.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DepartedMember {
    pub who: Arc<MemberIdentity>,
    pub why: DepartureEvidence,
}

/// The members that joined or left in a rebalance. Not all of them may be listed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Members<T> {
    pub count: usize,
    /// At most the first 2,000. An old rebalance may list none.
    pub list: Vec<T>,
}

impl<T> Default for Members<T> {
    fn default() -> Self {
        Self { count: 0, list: Vec::new() }
    }
}

/// The most members of a kind, and the most moves, that one rebalance lists.
pub(super) const LISTED: usize = 2_000;

impl<T> Members<T> {
    pub(super) fn push(&mut self, member: T) {
        self.count += 1;
        if self.list.len() < LISTED {
            self.list.push(member);
        }
    }
}

/// The partitions that moved between the end of the previous rebalance and the end of this one.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Moves {
    /// Moved from one member to another. The first one may have left.
    pub moved: usize,
    /// Newly assigned. No member had them before.
    pub taken: usize,
    /// Unassigned now.
    pub dropped: usize,
    /// All partitions that members have now or had before.
    pub of: usize,
    /// Sorted by topic and partition. At most the first 2,000, and an old rebalance may list none.
    pub list: Vec<Move>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Move {
    pub topic: Name,
    pub partition: i32,
    /// The last owner, even if the partition was unassigned in between, as in a cooperative rebalance of two rounds.
    pub from: Option<Arc<MemberIdentity>>,
    pub to: Option<Arc<MemberIdentity>>,
}

/// A rebalance that has not ended yet.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Ongoing {
    /// When it began, by the coordinator's clock; `None` if only polls have seen it.
    pub began: Option<Wall>,
    pub lasting: Duration,
    /// Whether it may have begun earlier.
    pub at_least: bool,
    /// The group epoch before it and now. A classic group has only the generation before it, because the next one is
    /// not known until the end.
    pub from: Option<i32>,
    pub to: Option<i32>,
    pub bumps: u32,
    pub causes: Vec<Cause>,
    pub beside: Vec<Cause>,
    pub joined: Members<Arc<MemberIdentity>>,
    pub gone: Members<DepartedMember>,
    /// The members that it still waits for. It is empty for classic groups, because no record shows them.
    pub waits_for: Vec<Waiting>,
}

/// The causes in one line, and after them what happened beside them.
pub fn in_words(causes: &[Cause], beside: &[Cause]) -> String {
    let joined = |causes: &[Cause]| causes.iter().map(ToString::to_string).collect::<Vec<_>>().join("; ");
    match (causes, beside) {
        (causes, []) => joined(causes),
        ([], beside) => format!("also: {}", joined(beside)),
        (causes, beside) => format!("{} (also: {})", joined(causes), joined(beside)),
    }
}

/// A member that a rebalance waits for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Waiting {
    pub who: Arc<MemberIdentity>,
    pub epoch: Option<MemberEpoch>,
    /// Whether it is done. If not, it has to give up partitions, or waits for others to do so.
    pub settled: bool,
}
