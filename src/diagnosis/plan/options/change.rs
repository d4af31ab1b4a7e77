//! The changes that a group's operator can make, the instructions for each, and what can rule a change out.

use std::fmt;

use serde::{Deserialize, Serialize};

use crate::assign::client::Client;
use crate::assign::program::Program;
use crate::assign::switch::Setup;
use crate::assign::{Assignor, Protocol};
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::plan::Question;
use crate::model::Name;
use crate::model::figures::plural;

/// The built-in assignors to try. The classic sticky assignors are left out: a switch restarts the members, and the
/// result depends on the order of the restarts, so it cannot be forecast.
const PREDICTABLE_ASSIGNORS: [Assignor; 4] =
    [Assignor::RoundRobin, Assignor::Range, Assignor::ServerRange, Assignor::Uniform];

/// A change that an operator can make to a group that is behind.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum PlannedChange {
    /// Leave the group as it is.
    #[default]
    Leave,
    /// Switch to an assignor, and add this many members.
    Assignor(Assignor, usize),
    /// Scale the group to this total number of members.
    Members(usize),
    /// Stop the slow member with this id.
    Without(Name),
    /// Replace the slow member with this id by one that is as fast as the others.
    Replace(Name),
}

/// An assignor and a number of members to add. Saved plans store changes in this form.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(in crate::diagnosis::plan) struct AssignorAndScaleOut {
    pub assignor: Assignor,
    pub more_members: usize,
}

/// Why a group cannot make a change, or why the change would not work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ChangeObstacle {
    /// The change needs a client-side assignor, but the group's protocol assigns on the broker.
    BrokerAssigns,
    /// The group's program does not have the assignor.
    NotInClient(&'static Program),
    /// The client's assignor raises an error if subscriptions differ.
    FailsInClient(&'static Program),
    /// The group uses a custom assignor, on which the application probably depends.
    CustomAssignor,
    /// A slow member causes the lag, and would still own partitions under any assignor and with any number of members.
    SlowMember,
    /// The last scale-out did not raise the throughput, although the forecast said that it would.
    ScaleOutDidNotHelp,
    /// A deployment has left the assignor as it was, and the program may be one that ignores the setting.
    AssignorDidNotChange,
}

impl AssignorAndScaleOut {
    pub(super) fn switch_to(assignor: Assignor) -> Self {
        Self { assignor, more_members: 0 }
    }

    pub(in crate::diagnosis::plan) fn to_what_if_question(self) -> Question {
        Question { members: i32::try_from(self.more_members).unwrap_or(i32::MAX), ..Question::of(self.assignor) }
    }

    /// A sort key for the effort of a change. A built-in assignor is cheaper than a custom class, and both are cheaper
    /// than another member.
    pub(in crate::diagnosis::plan) fn effort_sort_key(self) -> impl Ord {
        (self.more_members, !self.assignor.is_built_in())
    }
}

impl Basis {
    /// The assignors that the group could switch to: the other built-in ones of its protocol, and `lag-balanced`. A
    /// group that already uses `lag-balanced` can get a new plan.
    pub(super) fn other_assignors(&self) -> Vec<Assignor> {
        let Some(protocol) = self.protocol else { return Vec::new() };
        let is_other =
            |other: &Assignor| other.protocols().contains(&protocol) && self.current_assignor() != Some(*other);
        PREDICTABLE_ASSIGNORS.into_iter().filter(is_other).chain([Assignor::LagBalanced]).collect()
    }

    /// The assignor that forecasts use if only the number of members changes. `None` if the group uses `lag-balanced`,
    /// because more members then need a new plan.
    pub(super) fn assignor_for_scale_out(&self) -> Option<Assignor> {
        let own = self.current_assignor();
        (own != Some(Assignor::LagBalanced)).then(|| own.unwrap_or_default())
    }

    /// Converts an assignor and a number of added members to the change that the user sees: a plain scale-out if the
    /// assignor stays, and otherwise a switch of the assignor.
    pub(in crate::diagnosis::plan) fn to_planned_change(
        &self,
        AssignorAndScaleOut { assignor, more_members }: AssignorAndScaleOut,
    ) -> PlannedChange {
        if more_members > 0 && self.assignor_for_scale_out() == Some(assignor) {
            PlannedChange::Members(self.input.members.len() + more_members)
        } else {
            PlannedChange::Assignor(assignor, more_members)
        }
    }

    /// The assignor and the added members that a change amounts to. `None` for changes that are neither a switch nor a
    /// scale-out.
    pub(super) fn to_assignor_and_scale_out(&self, change: &PlannedChange) -> Option<AssignorAndScaleOut> {
        match *change {
            PlannedChange::Assignor(assignor, more_members) => Some(AssignorAndScaleOut { assignor, more_members }),
            PlannedChange::Members(members) => Some(AssignorAndScaleOut {
                assignor: self.assignor_for_scale_out()?,
                more_members: members.checked_sub(self.input.members.len())?,
            }),
            PlannedChange::Leave | PlannedChange::Without(_) | PlannedChange::Replace(_) => None,
        }
    }

    /// The reason why a group that runs `program` cannot switch to `assignor`. `None` if it can switch.
    pub(in crate::diagnosis::plan) fn obstacle_to_assignor_switch(
        &self,
        assignor: Assignor,
        program: &'static Program,
    ) -> Option<ChangeObstacle> {
        if !assignor.is_built_in() && self.protocol != Some(Protocol::Classic) {
            Some(ChangeObstacle::BrokerAssigns)
        } else if self.unknown_assignor().is_some() {
            Some(ChangeObstacle::CustomAssignor)
        } else if program.setting(assignor).is_none() {
            Some(ChangeObstacle::NotInClient(program))
        } else {
            program.library.may_fail(assignor, &self.input).then_some(ChangeObstacle::FailsInClient(program))
        }
    }
}

impl PlannedChange {
    /// The what-if question for this change, if the change switches the assignor.
    pub(crate) fn question_for_assignor_switch(&self) -> Option<Question> {
        let Self::Assignor(assignor, more_members) = *self else { return None };
        Some(AssignorAndScaleOut { assignor, more_members }.to_what_if_question())
    }

    /// Whether the change stops or replaces a single slow member.
    pub(crate) fn targets_slow_member(&self) -> bool {
        matches!(self, Self::Without(_) | Self::Replace(_))
    }

    /// Whether the change needs one of the custom Java assignors in examples/.
    pub(crate) fn needs_custom_java_assignor(&self) -> bool {
        matches!(self, Self::Assignor(assignor, _) if !assignor.is_built_in())
    }

    /// The name of this kind of change in JSON output.
    pub(crate) fn json_name(&self) -> &'static str {
        match self {
            Self::Leave => "none",
            Self::Assignor(..) => "assignor",
            Self::Members(_) => "members",
            Self::Without(_) => "without_member",
            Self::Replace(_) => "replace_member",
        }
    }

    /// The instruction for the user, if the change switches the assignor. `plan_command` returns the command line that
    /// prints the plan for a given number of added members.
    pub(crate) fn assignor_switch_instruction(
        &self,
        setup: Setup,
        plan_command: impl Fn(usize) -> Option<String>,
    ) -> Option<String> {
        let Self::Assignor(assignor, more_members) = *self else { return None };
        let setting = setup.instruction(assignor)?;
        let setting = match assignor {
            Assignor::LagBalanced => {
                let only = if setup.program.library == Client::Java { "" } else { " (Java only)" };
                format!("what `{}` prints, for lagtop's examples/planned-assignor{only}", plan_command(more_members)?)
            }
            Assignor::LagBased => format!("{setting}, from lagtop's examples/lag-based-assignor"),
            _ => setting,
        };
        let cautions: Vec<&str> = setup.cautions(assignor).collect();
        Some(if cautions.is_empty() { setting } else { format!("{setting} ({})", cautions.join(" ")) })
    }
}

impl fmt::Display for PlannedChange {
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

impl fmt::Display for ChangeObstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::BrokerAssigns => f.write_str("not possible: the broker assigns"),
            Self::NotInClient(program) => write!(f, "not possible with {}", program.title),
            Self::FailsInClient(program) => write!(f, "fails in {} if subscriptions differ", program.title),
            Self::CustomAssignor => f.write_str("the group may need its own assignor"),
            Self::SlowMember => f.write_str("the slow member would keep a share"),
            Self::ScaleOutDidNotHelp => f.write_str("more members did not help"),
            Self::AssignorDidNotChange => f.write_str("a deployment did not change the assignor"),
        }
    }
}
