//! What a group can really do about its lag, ranked by drain time: another assignor that its client has, more members,
//! or doing without a slow member.

use std::fmt;
use std::time::Duration;

use super::{Basis, CapacityErrors, Question};
use crate::assign::Assignor;
use crate::assign::client::Client;
use crate::health::advice::{SlowMember, USABLE_CAPACITY};
use crate::health::{Drain, MemberForecast};
use crate::model::Name;

/// A change must cut the drain time, or else the largest member lag, to this share. Less is within the forecast's error.
const WORTHWHILE: f64 = 0.85;
/// The assignors to try, built-in ones first. The classic sticky ones are missing: a switch restarts the members, and
/// their result depends on the order of the restarts.
const CANDIDATES: [Assignor; 5] =
    [Assignor::RoundRobin, Assignor::Range, Assignor::ServerRange, Assignor::Uniform, Assignor::LagBased];

/// A change that the group's operator can make.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Change {
    Assignor(Assignor),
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
    /// The changes that would help, the fastest first. `within` is the time in which the lag should be gone.
    pub(crate) fn options(&self, client: Client, within: Duration, errors: &CapacityErrors) -> Vec<PlanOption> {
        let now = self.now();
        let before = (now.drains.group.drain, now.metrics.largest_lag);
        if before.0 == Drain::Done || self.is_blocked() || self.current().is_empty() {
            return Vec::new();
        }
        let slow = self.slow_member(errors);
        let mut options = slow.map(|slow| self.slow_member_options(&slow)).unwrap_or_default();
        // Whatever the assignor or the number of members, the slow one would get its share.
        if slow.is_none_or(|slow| !slow.peers_keep_up) {
            let others = self.assignor_options(client).into_iter().chain(self.members_option(within));
            options.extend(others.filter(|option| is_worthwhile(before, (option.drain.drain, option.largest_lag))));
        }
        options.sort_by_key(|option| match option.drain.drain {
            Drain::In(time) => (time.as_secs(), 0),
            _ if slow.is_some() => (u64::MAX, 0),
            _ => (u64::MAX, option.largest_lag),
        });
        options
    }

    fn option(&self, change: Change, question: &Question) -> Option<PlanOption> {
        let plan = self.answer(question).ok()?.plan;
        let (drain, largest_lag) = (plan.drains.group, plan.metrics.largest_lag);
        Some(PlanOption { change, drain, largest_lag, moves: plan.moves, approximate: plan.approximate })
    }

    /// Whether some member would be left without headroom, even one that gets no backlog.
    fn overloads(&self, question: &Question) -> bool {
        let (Ok(answer), Some(typical)) = (self.answer(question), self.pace.typical()) else { return false };
        let mut inputs = vec![0.0; answer.plan.members.len()];
        for (topic, rates) in self.pace.written.iter().enumerate() {
            for (partition, rate) in (0..).zip(rates) {
                if let Some(owner) = answer.owner(topic, partition) {
                    inputs[owner] += rate.unwrap_or(0.0);
                }
            }
        }
        self.input.members.iter().zip(inputs).any(|(member, input)| {
            let capacity = self.pace.capacity.get(&member.id).copied().unwrap_or(typical);
            input > (USABLE_CAPACITY * capacity).max(self.pace.keeps_up_with(&member.owned).unwrap_or(0.0))
        })
    }

    fn assignor_options(&self, client: Client) -> Vec<PlanOption> {
        // An application with an assignor of its own probably depends on it.
        let Some((own, protocol)) = self.own_assignor().zip(self.protocol) else { return Vec::new() };
        let usable = CANDIDATES.into_iter().filter(|assignor| {
            *assignor != own
                && assignor.protocols().contains(&protocol)
                && client.setting(*assignor).is_some()
                && !client.differs(*assignor)
                && !self.overloads(&Question::of(*assignor))
        });
        usable.filter_map(|assignor| self.option(Change::Assignor(assignor), &Question::of(assignor))).collect()
    }

    fn members_option(&self, within: Duration) -> Option<PlanOption> {
        let needed = self.needed(within)?;
        let members = needed.in_time.or(needed.to_fall)?;
        self.option(Change::Members(members), &self.question_for(members)?)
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
        let has_room = !healthy.overloads(&question);
        let without = healthy.option(Change::Without(id.clone()), &question).filter(|_| has_room);
        std::iter::once(replace).chain(without).collect()
    }
}

impl Change {
    /// The name in JSON.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Assignor(_) => "assignor",
            Self::Members(_) => "members",
            Self::Without(_) => "without_member",
            Self::Replace(_) => "replace_member",
        }
    }

    /// How to make the change, if it takes a setting.
    pub(crate) fn instruction(&self, client: Client) -> Option<String> {
        let Self::Assignor(assignor) = self else { return None };
        let source = if assignor.is_built_in() { "" } else { ", from lagtop's examples/lag-based-assignor" };
        Some(format!("{}{source}", client.instruction(*assignor)?))
    }
}

impl fmt::Display for Change {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Assignor(assignor) => write!(f, "{assignor} assignor"),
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
