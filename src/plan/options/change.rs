//! The changes that a group's operator can make, what each one takes, and what stands in its way.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::assign::client::Client;
use crate::assign::switch::Setup;
use crate::assign::{Assignor, Protocol};
use crate::model::Name;
use crate::model::figures::plural;
use crate::plan::{Basis, Question};

/// The built-in assignors to try. The classic sticky ones are missing: a switch restarts the members, and their result
/// depends on the order of the restarts, so no forecast would hold.
const PREDICTABLE: [Assignor; 4] = [Assignor::RoundRobin, Assignor::Range, Assignor::ServerRange, Assignor::Uniform];

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum Change {
    #[default]
    Leave,
    /// Switch to an assignor, and add this many members.
    Assignor(Assignor, usize),
    /// Run this many members in all.
    Members(usize),
    /// Stop the slow member with this id.
    Without(Name),
    /// Replace it with one that is as fast as the others.
    Replace(Name),
}

/// An assignor, and how many members to add. Saved plans have changes in this form.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::plan) struct Choice {
    pub assignor: Assignor,
    pub more_members: usize,
}

/// Why a group cannot use a change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Obstacle {
    BrokerAssigns,
    NotInClient(Client),
    /// The client's assignor raises an error if subscriptions differ.
    FailsInClient(Client),
    /// An application with an assignor of its own probably depends on it.
    CustomAssignor,
    /// Whatever the assignor or the number of members, the slow one would get its share.
    SlowMember,
    /// The members that were last added raised no throughput, against the forecast.
    AddedInVain,
}

impl Choice {
    pub(super) fn switch_to(assignor: Assignor) -> Self {
        Self { assignor, more_members: 0 }
    }

    pub(in crate::plan) fn question(self) -> Question {
        Question { members: i32::try_from(self.more_members).unwrap_or(i32::MAX), ..Question::of(self.assignor) }
    }

    /// A setting is cheaper than a class, and either is cheaper than a member.
    pub(in crate::plan) fn cost(self) -> impl Ord {
        (self.more_members, !self.assignor.is_built_in())
    }
}

impl Basis {
    /// The other assignors of its protocol, and the plan. A group that follows a plan can get a new one.
    pub(super) fn other_assignors(&self) -> Vec<Assignor> {
        let Some(protocol) = self.protocol else { return Vec::new() };
        let is_other = |other: &Assignor| other.protocols().contains(&protocol) && self.own_assignor() != Some(*other);
        PREDICTABLE.into_iter().filter(is_other).chain([Assignor::LagBalanced]).collect()
    }

    /// The assignor that stands for the group's own if only the number of members changes. `None` if the group follows
    /// a plan, since more members need a new one.
    pub(super) fn scaled_assignor(&self) -> Option<Assignor> {
        let own = self.own_assignor();
        (own != Some(Assignor::LagBalanced)).then(|| own.unwrap_or_default())
    }

    pub(in crate::plan) fn change(&self, Choice { assignor, more_members }: Choice) -> Change {
        if more_members > 0 && self.scaled_assignor() == Some(assignor) {
            Change::Members(self.input.members.len() + more_members)
        } else {
            Change::Assignor(assignor, more_members)
        }
    }

    /// The reverse of [`Self::change`].
    pub(super) fn choice(&self, change: &Change) -> Option<Choice> {
        match *change {
            Change::Assignor(assignor, more_members) => Some(Choice { assignor, more_members }),
            Change::Members(members) => Some(Choice {
                assignor: self.scaled_assignor()?,
                more_members: members.checked_sub(self.input.members.len())?,
            }),
            Change::Leave | Change::Without(_) | Change::Replace(_) => None,
        }
    }

    /// Why the group cannot switch to an assignor.
    pub(in crate::plan) fn obstacle(&self, assignor: Assignor, client: Client) -> Option<Obstacle> {
        if !assignor.is_built_in() && self.protocol != Some(Protocol::Classic) {
            Some(Obstacle::BrokerAssigns)
        } else if self.unknown_assignor().is_some() {
            Some(Obstacle::CustomAssignor)
        } else if client.setting(assignor).is_none() {
            Some(Obstacle::NotInClient(client))
        } else {
            client.may_fail(assignor, &self.input).then_some(Obstacle::FailsInClient(client))
        }
    }
}

impl Change {
    /// The question that shows a switch of the assignor.
    pub(crate) fn reassignment(&self) -> Option<Question> {
        let Self::Assignor(assignor, more_members) = *self else { return None };
        Some(Choice { assignor, more_members }.question())
    }

    pub(crate) fn is_of_one_member(&self) -> bool {
        matches!(self, Self::Without(_) | Self::Replace(_))
    }

    /// Whether it takes one of the Java classes in examples/.
    pub(crate) fn needs_java(&self) -> bool {
        matches!(self, Self::Assignor(assignor, _) if !assignor.is_built_in())
    }

    /// The name in JSON.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Leave => "none",
            Self::Assignor(..) => "assignor",
            Self::Members(_) => "members",
            Self::Without(_) => "without_member",
            Self::Replace(_) => "replace_member",
        }
    }

    /// How to make the change, if it takes a setting. `plan_command` prints the plan with a number of added members.
    pub(crate) fn instruction(&self, setup: Setup, plan_command: impl Fn(usize) -> Option<String>) -> Option<String> {
        let Self::Assignor(assignor, more_members) = *self else { return None };
        let setting = setup.instruction(assignor)?;
        let setting = match assignor {
            Assignor::LagBalanced => {
                let only = if setup.client == Client::Java { "" } else { " (Java only)" };
                format!("what `{}` prints, for lagtop's examples/planned-assignor{only}", plan_command(more_members)?)
            }
            Assignor::LagBased => format!("{setting}, from lagtop's examples/lag-based-assignor"),
            _ => setting,
        };
        let cautions: Vec<&str> = setup.cautions(assignor).collect();
        Some(if cautions.is_empty() { setting } else { format!("{setting} ({})", cautions.join(" ")) })
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Leave => f.write_str("leave it"),
            Self::Assignor(assignor, 0) => write!(f, "{assignor} assignor"),
            Self::Assignor(assignor, more) => write!(f, "{assignor} assignor and {}", plural(*more, "more member")),
            Self::Members(members) => write!(f, "{members} members"),
            Self::Without(member) => write!(f, "stop slow member {member}"),
            Self::Replace(member) => write!(f, "replace slow member {member}"),
        }
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::BrokerAssigns => f.write_str("not possible: the broker assigns"),
            Self::NotInClient(client) => write!(f, "not possible with {}", client.name()),
            Self::FailsInClient(client) => write!(f, "fails in {} if subscriptions differ", client.name()),
            Self::CustomAssignor => f.write_str("the group may need its own assignor"),
            Self::SlowMember => f.write_str("the slow member would keep a share"),
            Self::AddedInVain => f.write_str("more members did not help"),
        }
    }
}
