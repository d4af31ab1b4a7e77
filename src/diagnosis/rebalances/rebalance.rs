//! The plain data of a rebalance: when and why it happened, who joined and left, and what moved. The files beside this
//! one work it out.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::member_name::{MIN_ID_SUFFIX_CHARS, NameForm, NameParts, host_without_leading_slash};
use super::{Cause, Cost, DepartureEvidence};
use crate::assign::program::Program;
use crate::model::{EventMember, Evidence, HostName, Member, MemberEpoch, Name, Wall};

/// A rebalance that has ended.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Rebalance {
    /// The partition and offset of the rebalance's first record in `__consumer_offsets`; `None` if only polls saw the
    /// rebalance.
    pub log: Option<(i32, i64)>,
    /// When the rebalance began, by the coordinator's clock. If only polls saw the rebalance, the time is by lagtop's
    /// clock.
    pub began: Wall,
    pub ended: Wall,
    pub took: Took,
    /// The generation (classic groups) or group epoch (other groups) before the rebalance. `None` if not known: polls
    /// do not show generations.
    pub from: Option<i32>,
    /// The generation or group epoch after the rebalance.
    pub to: Option<i32>,
    /// The number of classic generations that lie between the generations before and after this rebalance. These
    /// generations never completed their sync phase, or compaction has removed their records.
    pub missed: u32,
    /// How often the group epoch rose during the rebalance. Classic groups have no epoch.
    pub bumps: u32,
    /// The causes in order of time; never empty.
    pub causes: Vec<Cause>,
    /// Events during the rebalance that did not trigger it: static members that went away or came back.
    pub beside: Vec<Cause>,
    pub joined: Members<Arc<MemberIdentity>>,
    pub gone: Members<DepartedMember>,
    /// The partitions that moved; `None` if a member's assignment cannot be decoded.
    pub moves: Option<Moves>,
    /// What the rebalance cost. `None` if nothing could pause, because no partition was assigned before or the group
    /// has no members now. Also `None` for share and streams groups.
    pub cost: Option<Cost>,
    /// Whether the group had no members after the rebalance.
    pub emptied: bool,
    /// Whether the lists of members may be incomplete, because lagtop has not read the group's records from its
    /// creation on.
    pub partial: bool,
}

impl Rebalance {
    pub fn evidence(&self) -> Evidence {
        if self.log.is_some() { Evidence::Log } else { Evidence::Admin }
    }

    /// Whether the rebalance happened at an unknown time while the group was not selected. `began` and `ended` are then
    /// the polls before and after that time.
    pub(crate) fn was_unwatched(&self) -> bool {
        self.log.is_none() && self.began < self.ended.minus(self.took.known())
    }

    /// The number of entries in the lists of joined members, departed members and moves. It measures the memory in use.
    pub(super) fn member_and_move_entry_count(&self) -> usize {
        let moves = self.moves.as_ref().map_or(0, |moves| moves.list.len());
        self.joined.list.len() + self.gone.list.len() + moves
    }

    /// Drops the lists of members and moves, but keeps their counts.
    pub(super) fn drop_member_and_move_lists(&mut self) {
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
    /// The exact duration, from the timestamps of two records in `__consumer_offsets`.
    Exact(Duration),
    /// A duration that was estimated from polls, give or take `error`.
    About { took: Duration, error: Duration },
    /// A lower bound, because neither a record nor a poll shows when the rebalance began.
    AtLeast(Duration),
}

impl Default for Took {
    fn default() -> Self {
        Self::AtLeast(Duration::ZERO)
    }
}

impl Took {
    /// The duration of the rebalance as a single number: the exact value, the estimate, or the lower bound.
    pub(crate) fn known(self) -> Duration {
        match self {
            Self::Exact(took) | Self::About { took, .. } | Self::AtLeast(took) => took,
        }
    }

    /// The duration of the rebalance, plus the possible error if the duration is an estimate.
    pub(super) fn duration_plus_error_margin(self) -> Duration {
        if let Self::About { took, error } = self { took + error } else { self.known() }
    }

    pub(crate) fn is_lower_bound(self) -> bool {
        matches!(self, Self::AtLeast(_))
    }
}

/// The ids and the host that identify a group member.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct MemberIdentity {
    pub id: Name,
    pub instance_id: Option<Name>,
    /// The member's `client.id`; empty if only the member id is known.
    pub client_id: Name,
    pub host: Name,
    /// The name that a lookup has found for `host`. It may come late, so it does not tell members apart.
    pub host_name: Option<HostName>,
}

impl MemberIdentity {
    /// The name of its own host if a lookup has found one, and else the address.
    pub(crate) fn named_host(&self) -> &Name {
        self.host_name.as_ref().and_then(HostName::own).unwrap_or(&self.host)
    }

    /// The name or the address of the host on which the member runs; `None` if its address is a gateway's.
    pub(crate) fn own_host(&self) -> Option<Name> {
        if self.host_name.as_ref().and_then(HostName::gateway).is_some() {
            return None;
        }
        host_without_leading_slash(self.named_host())
    }

    /// Whether both identities are the same owner of partitions. A static member keeps its partitions under a new
    /// member id.
    pub(crate) fn is(&self, other: &MemberIdentity) -> bool {
        self.id == other.id || (self.instance_id.is_some() && self.instance_id == other.instance_id)
    }

    /// Whether both members have the same client id and host, and so may be one process that restarted or joined again.
    pub(crate) fn has_same_client_id_and_host(&self, other: &MemberIdentity) -> bool {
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
            host_name: member.host_name.clone(),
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
            host_name: member.host_name.clone(),
        }
    }
}

impl fmt::Display for MemberIdentity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.client_id.is_empty() && self.host.is_empty() {
            return write!(f, "{}", self.id);
        }
        let via = self.host_name.as_ref().and_then(HostName::gateway).map(|gateway| format!(" via {gateway}"));
        if Program::is_default_id(self.client_id.raw()) && self.instance_id.is_none() {
            let via = via.unwrap_or_default();
            return write!(
                f,
                "{}{via}",
                NameParts::from_identity(self).display_name(NameForm::WithSuffix(MIN_ID_SUFFIX_CHARS))
            );
        }
        write!(f, "{}", self.client_id)?;
        if let Some(instance) = &self.instance_id {
            write!(f, " ({instance})")?;
        }
        if let Some(via) = via {
            return f.write_str(&via);
        }
        let host = self.named_host().safe();
        write!(f, " @{}", host.strip_prefix('/').unwrap_or(&host))
    }
}

/// A member that left, and why.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct DepartedMember {
    pub who: Arc<MemberIdentity>,
    pub why: DepartureEvidence,
}

/// The members that joined or left in a rebalance: their full count, and a list that may be shorter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Members<T> {
    pub count: usize,
    /// At most the first 2,000 members. An old rebalance may list none, to save memory.
    pub list: Vec<T>,
}

impl<T> Default for Members<T> {
    fn default() -> Self {
        Self { count: 0, list: Vec::new() }
    }
}

/// The most joined members, departed members and moves that one rebalance lists. The limit applies to each list.
pub(super) const MAX_LISTED_PER_REBALANCE: usize = 2_000;

impl<T> Members<T> {
    pub(super) fn push(&mut self, member: T) {
        self.count += 1;
        if self.list.len() < MAX_LISTED_PER_REBALANCE {
            self.list.push(member);
        }
    }
}

/// The partitions that moved between the end of the previous rebalance and the end of this one.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Moves {
    /// The number of partitions that moved from one member to another. The former owner may have left.
    pub moved: usize,
    /// The number of newly assigned partitions, which no member owned before.
    pub taken: usize,
    /// The number of partitions that lost their owner and got no new one.
    pub dropped: usize,
    /// The number of partitions that were assigned before the rebalance or after it.
    pub of: usize,
    /// The first 2,000 moves, sorted by topic and partition. An old rebalance may list none, to save memory.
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
    /// When the rebalance began, by the coordinator's clock; `None` if only polls have seen the rebalance.
    pub began: Option<Wall>,
    pub lasting: Duration,
    /// Whether `lasting` is a lower bound, because the rebalance may have begun earlier.
    pub at_least: bool,
    /// The group epoch or classic generation before the rebalance.
    pub from: Option<i32>,
    /// The current group epoch. `None` for a classic group, whose next generation is not known until the rebalance
    /// ends.
    pub to: Option<i32>,
    pub bumps: u32,
    pub causes: Vec<Cause>,
    pub beside: Vec<Cause>,
    pub joined: Members<Arc<MemberIdentity>>,
    pub gone: Members<DepartedMember>,
    /// The members that the rebalance still waits for. The list is empty for classic groups, because no record shows
    /// those members.
    pub waits_for: Vec<Waiting>,
}

/// Describes a rebalance in one line: first its causes, and then the events that happened during the rebalance without
/// triggering it (the argument `beside`).
pub(crate) fn in_words(causes: &[Cause], beside: &[Cause]) -> String {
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
    /// Whether the member has finished reconciling at its own epoch. If not, the member has to revoke partitions, or
    /// waits for other members to revoke theirs.
    pub settled: bool,
}
