//! Plans: other assignments for a group, next to the current one. A [`Basis`] is the group as an assignor sees it, a
//! [`Question`] is what to change, and a [`PlanView`] is the answer. The dashboard, the reports and the replay of a
//! saved plan all use this code, so the same facts give the same figures.
//!
//! [`PlanView`]: self::view::PlanView

mod answer;
mod bars;
pub(crate) mod basis;
pub(crate) mod forecast;
mod lazy;
mod notes;
pub(crate) mod options;
pub(crate) mod view;
pub(crate) mod what_if;

use std::time::Duration;

use crate::assign::client::Client;
use crate::assign::client_model::ClientModel;
use crate::assign::stack::Stack;
use crate::assign::switch::Setup;
use crate::assign::what_if::WhatIfError;
use crate::assign::{AssignError, Assignor, GroupInput, Protocol, TopicPartition};
use crate::evidence::DrainView;
use crate::evidence::NoDrain;
use crate::evidence::Outlook;
use crate::model::Name;
use forecast::{Forecast, Pace};

use crate::evidence::Reset;
pub use answer::{Answer, Answered};
pub(crate) use bars::{Bars, Measure, Segment, Side};
pub(crate) use basis::holding::HeldFigures;
pub use basis::{Facts, rounded};
pub(crate) use forecast::drawbacks::Drawbacks;
pub(crate) use forecast::load::{Loads, MemberLoad};
pub(crate) use forecast::outlook::AHEAD;
pub(crate) use forecast::promise::BrokenPromise;
use forecast::promise::Promises;
pub use lazy::LazyPlan;
pub(crate) use options::change::Change;
#[cfg(test)]
pub(crate) use options::change::Obstacle;
pub(crate) use options::cure::{Fate, Limit, PartialCure};
pub use options::needed::Needed;
pub(crate) use options::pools::PoolGrowth;
pub(crate) use options::review::{Held, Terms};
pub(crate) use options::slow_member::{CapacityErrors, SlowMember};
pub(crate) use options::{Options, Outcome, PlanOption, is_worthwhile};
pub(crate) use view::{Fit, MemberChange, PlanView, PlannedMember, Way};
pub(crate) use what_if::recommending;
pub use what_if::what_if;

/// The input of a plan.
#[derive(Debug, Clone, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Basis {
    /// The group's protocol, which decides what assignors it can use; `None` if it is not known.
    pub protocol: Option<Protocol>,
    /// The group's current assignor, by the group's name for it.
    pub assignor: Option<Name>,
    pub input: GroupInput,
    pub pace: Pace,
    /// Partitions without a commit, and how many records each of them holds.
    pub uncommitted: Vec<(TopicPartition, u64)>,
    /// What they count for.
    pub reset: Reset,
    /// What the plan assumes besides, in words.
    pub assumptions: Vec<String>,
}

/// A question about a group: what would change under another assignor, with other members or with more partitions.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Question {
    pub assignor: Assignor,
    /// `lag-balanced` only: the most partitions that may change hands.
    pub max_moves: Option<u32>,
    /// How many members to add or, if negative, to remove. Those with the least lag leave.
    pub members: i32,
    /// Members that leave.
    pub without: Vec<Name>,
    /// Topics, and how many partitions each of them would have.
    pub partitions: Vec<(Name, u32)>,
}

/// Why a question has no answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum QuestionError {
    #[error(transparent)]
    WhatIf(#[from] WhatIfError),
    #[error(transparent)]
    Assign(#[from] AssignError),
    /// The group runs Kafka Streams on the classic protocol.
    #[error("Kafka Streams assigns whole tasks, so there is no plan by partition")]
    Tasks,
    #[error("a limit on moves needs lag-balanced, not {0}")]
    MaxMoves(Assignor),
}

impl Basis {
    /// The same group, if its consumers have this `auto.offset.reset`.
    #[must_use]
    pub fn with_reset(mut self, reset: Reset) -> Self {
        self.reset = reset;
        for (TopicPartition { topic, partition }, held) in &self.uncommitted {
            let lag = if reset == Reset::Earliest { *held } else { 0 };
            let (topic, partition) = (*topic as usize, *partition as usize);
            let lags = self.input.topics.get_mut(topic).and_then(|topic| topic.lags.get_mut(partition));
            let backlog = self.pace.backlog.get_mut(topic).and_then(|topic| topic.get_mut(partition));
            lags.into_iter().chain(backlog).for_each(|known| *known = lag);
        }
        self
    }

    /// The same for a group that has no forecast only because that setting was unknown.
    pub(crate) fn starting_at(self, reset: Reset) -> Self {
        let mut basis = self.with_reset(reset);
        // Nothing shows how many records have arrived since a consumer began at the end of such a partition.
        let has_unknown_lag = |(partition, _): &(TopicPartition, u64)| basis.pace.written(*partition) > Some(0.0);
        if reset == Reset::Earliest || !basis.uncommitted.iter().any(has_unknown_lag) {
            basis.pace.none = None;
        }
        basis
    }

    /// Whether the assignor assigns tasks, not partitions: Kafka Streams on the classic protocol. Then there is no
    /// plan.
    pub fn assigns_tasks(&self) -> bool {
        self.protocol == Some(Protocol::Classic) && self.assignor.as_ref().is_some_and(|name| name.raw() == "stream")
    }

    /// The group's assignor, if lagtop knows it.
    pub(crate) fn own_assignor(&self) -> Option<Assignor> {
        Assignor::of_group(self.protocol?, self.assignor.as_ref()?.raw())
    }

    /// Its consumers, as far as the member ids reveal them.
    pub(crate) fn stack(&self) -> Stack {
        Stack::of_group(self.input.members.iter().map(|member| &member.id), self.assignor.as_ref())
    }

    pub(crate) fn client(&self) -> Client {
        self.stack().client
    }

    /// Whose assignors forecast the group, if `assumed` is what its client seems to be.
    pub(crate) fn model(&self, assumed: Client) -> ClientModel {
        match self.own_assignor() {
            Some(own) if own.is_built_in() && self.protocol == Some(Protocol::Classic) => {
                ClientModel::of(assumed, own, &self.input)
            }
            _ => ClientModel { client: assumed, fits: true },
        }
    }

    /// The same stack, with the library that the assignment reveals if no client id does.
    pub(crate) fn with_revealed_client(&self, stack: Stack) -> Stack {
        if stack.client != Client::Unknown {
            return stack;
        }
        self.model(stack.client).revealed_client().map_or(stack, Stack::plain)
    }

    /// What a switch of the assignor starts from.
    pub(crate) fn setup(&self, Stack { client, runtime }: Stack) -> Setup {
        let has_static_members = self.input.members.iter().any(|member| member.instance_id.is_some());
        Setup { client, runtime, assignor: self.own_assignor(), has_static_members, topics: self.input.topics.len() }
    }

    /// Whether consumers have stopped or are stuck, which no assignment cures.
    fn is_blocked(&self) -> bool {
        matches!(self.pace.none, Some(NoDrain::Stopped | NoDrain::Stalled))
    }

    /// The group's assignor, if lagtop does not know what it does.
    pub fn unknown_assignor(&self) -> Option<&Name> {
        let (protocol, name) = (self.protocol?, self.assignor.as_ref()?);
        (!name.is_empty() && Assignor::of_group(protocol, name.raw()).is_none()).then_some(name)
    }

    /// The number of tasks that the assignment shows. Partitions with the same number on the same member are one task
    /// (a-0 and b-0).
    pub fn tasks(&self) -> usize {
        let held = |member: &crate::assign::MemberInput| {
            let mut numbers: Vec<u32> = member.owned.iter().map(|tp| tp.partition).collect();
            numbers.sort_unstable();
            numbers.dedup();
            numbers.len()
        };
        self.input.members.iter().map(held).sum()
    }
}

impl Question {
    /// The question for the unchanged group under this assignor.
    pub fn of(assignor: Assignor) -> Self {
        Self { assignor, ..Self::default() }
    }

    /// Whether the question leaves the group unchanged.
    pub fn is_plain(&self) -> bool {
        *self == Self::of(self.assignor)
    }
}

impl DrainView {
    fn of(forecast: &Forecast, rebalance: Option<Duration>, ahead: [Option<Outlook>; 2]) -> Self {
        let Forecast { group, last, measured, members, .. } = forecast;
        Self { group: *group, last: *last, measured: *measured, of: members.len(), rebalance, ahead }
    }
}

#[cfg(test)]
mod tests;
