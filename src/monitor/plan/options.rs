//! What a group can really do about its lag, with the effect of each change: another assignor that its client has, more
//! members, both, or doing without a slow member. `review` chooses and ranks them.

use std::fmt;

use super::review::Choice;
use super::solver::Solver;
use super::{Basis, CapacityErrors, Held, Question};
use crate::assign::Assignor;
use crate::assign::client::Client;
use crate::assign::switch::Setup;
use crate::health::{Drain, MemberForecast};
use crate::model::Name;
use crate::model::figures::plural;
use crate::monitor::advice::{SlowMember, USABLE_CAPACITY};

/// A change must cut the drain time, or else the largest member lag, to this share. Less is within the forecast's error.
const WORTHWHILE: f64 = 0.85;

/// A change that the group's operator can make.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Change {
    /// Switch to an assignor, and add this many members.
    Assignor(Assignor, usize),
    /// Run this many members in all.
    Members(usize),
    /// Stop the slow member with this id.
    Without(Name),
    /// Replace it with one that is as fast as the others.
    Replace(Name),
}

/// A change with its predicted effect.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PlanOption {
    pub change: Change,
    pub drain: MemberForecast,
    pub largest_lag: u128,
    pub moves: usize,
    /// The client may assign differently than lagtop predicts.
    pub approximate: bool,
}

/// Whether a change is worth a rebalance. Each side is a drain time and the largest member lag.
pub(crate) fn is_worthwhile(before: (Drain, u128), after: (Drain, u128)) -> bool {
    match (before.0, after.0) {
        (Drain::Done, _) | (_, Drain::Never) => false,
        (Drain::In(before), Drain::In(after)) => after < before.mul_f64(WORTHWHILE),
        (Drain::Never, Drain::In(_) | Drain::Done) => true,
        _ => (after.1 as f64) < before.1 as f64 * WORTHWHILE,
    }
}

impl Basis {
    /// The changes that would help, the recommended one first.
    pub(crate) fn options(&self, held: &Held, errors: &CapacityErrors) -> Vec<PlanOption> {
        let now = self.now();
        let before = (now.drains.group.drain, now.metrics.largest_lag);
        if before.0 == Drain::Done || self.is_blocked() || self.current().is_empty() {
            return Vec::new();
        }
        let slow = self.slow_member(errors);
        let mut options = slow.map(|slow| self.slow_member_options(&slow)).unwrap_or_default();
        // Whatever the assignor or the number of members, the slow one would get its share.
        if slow.is_none_or(|slow| !slow.peers_keep_up) {
            let others = held.choices.iter().filter_map(|it| self.option(self.change(*it), &it.question(), Some(held)));
            options.extend(others.filter(|option| is_worthwhile(before, (option.drain.drain, option.largest_lag))));
        }
        options
    }

    fn change(&self, Choice { assignor, more_members }: Choice) -> Change {
        if self.is_switch(assignor) {
            Change::Assignor(assignor, more_members)
        } else {
            Change::Members(self.input.members.len() + more_members)
        }
    }

    fn option(&self, change: Change, question: &Question, held: Option<&Held>) -> Option<PlanOption> {
        let plan = self.answer_holding(question, held).ok()?.plan;
        let (drain, largest_lag) = (plan.drains.group, plan.metrics.largest_lag);
        Some(PlanOption { change, drain, largest_lag, moves: plan.moves, approximate: plan.approximate })
    }

    fn slow_member_options(&self, slow: &SlowMember) -> Vec<PlanOption> {
        let id = &self.input.members[slow.member].id;
        // Its capacity says nothing about the others, nor about its successor.
        let mut healthy = self.clone();
        healthy.pace.capacity.remove(id);
        let now = healthy.now();
        let replace = PlanOption {
            change: Change::Replace(id.clone()),
            drain: now.drains.group,
            largest_lag: now.metrics.largest_lag,
            moves: 0,
            approximate: false,
        };
        let question = Question { without: vec![id.clone()], ..Question::of(self.own_assignor().unwrap_or_default()) };
        let has_room = !Solver::new(&healthy, None).overloads(&question);
        let without = healthy.option(Change::Without(id.clone()), &question, None).filter(|_| has_room);
        std::iter::once(replace).chain(without).collect()
    }
}

impl Solver<'_> {
    /// Whether some member would be left without headroom, even one that gets no backlog.
    pub(super) fn overloads(&self, question: &Question) -> bool {
        let Ok(solved) = self.solve(question) else { return false };
        solved.asked.members.iter().zip(self.loads(&solved)).any(|(member, (input, capacity))| {
            let handled = self.pace.keeps_up_with(&member.owned).unwrap_or(0.0);
            capacity.is_some_and(|capacity| input > (USABLE_CAPACITY * capacity).max(handled + 1e-9))
        })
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
            Self::Assignor(..) => "assignor",
            Self::Members(_) => "members",
            Self::Without(_) => "without_member",
            Self::Replace(_) => "replace_member",
        }
    }

    /// How to make the change, if it takes a setting. `plan_command` prints the plan with so many more members.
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
            Self::Assignor(assignor, 0) => write!(f, "{assignor} assignor"),
            Self::Assignor(assignor, more) => write!(f, "{assignor} assignor and {}", plural(*more, "more member")),
            Self::Members(members) => write!(f, "{members} members"),
            Self::Without(member) => write!(f, "stop slow member {member}"),
            Self::Replace(member) => write!(f, "replace slow member {member}"),
        }
    }
}

impl PlanOption {
    /// Its effect, such as `drains in 2m10s`.
    pub(crate) fn effect(&self) -> String {
        let effect = match (self.drain.drain, &self.change) {
            (Drain::In(_), _) => format!("drains in {}", self.drain),
            (Drain::Never, _) => "not enough alone".to_owned(),
            (_, Change::Without(_)) => "only if the others have capacity to spare".to_owned(),
            (_, Change::Replace(_)) => "drain time unknown".to_owned(),
            _ => format!("largest member lag {}", crate::model::figures::count(self.largest_lag)),
        };
        if self.approximate { format!("{effect}, approximate") } else { effect }
    }
}
