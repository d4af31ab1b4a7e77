//! What would help? This stage forecasts how a group's lag would drain under other assignors and with other members.
//! A [`Basis`] is the group as an assignor sees it, a [`Question`] says what to change, and a [`PlanView`] is the
//! answer. The dashboard, the reports and saved plans all use this code, so the same facts give the same figures.
//!
//! | entry | subject |
//! | --- | --- |
//! | [`basis`] | the input of a plan: members, lags, rates, and what lagtop has learned about the consumers |
//! | [`forecast`] | runs an assignor, and predicts drain times, loads and pauses |
//! | [`options`] | the ranked list of changes that an operator can make |
//! | [`answer`] | answers one question with a plan |
//! | [`notes`] | the caveats that are shown with a plan |
//! | [`view`] | the plan as screens and reports see it |
//! | [`lazy`] | computes the plan of a group's view on first use |
//! | [`mod@what_if`] | a group's view under a what-if question |
//! | [`bars`] | the bar chart of the current and the planned assignment |
//!
//! # Example
//!
//! Members a and b can each read 50 records a second. Range gives a the partitions 0 and 1, which each receive 30/s
//! and have a backlog of 3,000 records. It gives b the partitions 2 and 3, which each receive 10/s. The load of a is
//! 60 ÷ 50 = 120 %, so its lag never drains. Round robin would give each member one busy and one quiet partition.
//! Each load would be 80 %, which is below the 95 % that a plan may use, and the backlog would drain in
//! 3,000 ÷ (50 − 40) = 300 s, plus the delay of the rebalance. That is within the default `--drain-within` of
//! 30 minutes and needs only a setting, so round robin is the recommended option.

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
use crate::assign::{AssignError, Assignor, GroupInput, MemberInput, Protocol, TopicPartition};
use crate::diagnosis::evidence::{DrainView, NoDrain, Outlook, Reset};
use crate::model::Name;
use forecast::{Forecast, Pace};

pub use answer::{Answer, Answered};
pub(crate) use bars::{AssignmentBarChart, AssignmentSide, BarQuantity, PartitionSegment};
pub(crate) use basis::holding::StablePlanInputs;
pub use basis::{Facts, rounded};
pub(crate) use forecast::drawbacks::Drawbacks;
pub(crate) use forecast::load::{MemberLoad, MemberLoads};
pub(crate) use forecast::outlook::AHEAD;
pub(crate) use forecast::promise::MissedForecast;
pub use lazy::LazyPlan;
#[cfg(test)]
pub(crate) use options::change::ChangeObstacle;
pub(crate) use options::change::PlannedChange;
pub(crate) use options::cure::{LagGrowthCause, PartialRecovery, RemainingLagForecast};
pub use options::needed::Needed;
pub(crate) use options::pools::SubscriptionScaleOut;
pub(crate) use options::review::{OptionRatingSettings, OptionSearchResult};
pub(crate) use options::slow_member::{CapacityErrorMargins, SlowMember};
pub(crate) use options::{Options, Outcome, PlanOption, is_gain_worth_a_rebalance};
pub(crate) use view::{Fit, MemberChange, PlanView, PlannedMember, Way};
pub(crate) use what_if::view_with_recommended_plan;
pub use what_if::what_if;

/// The input of a plan: a group's members, subscriptions, assignment, lags and rates at one moment.
#[derive(Debug, Clone, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Basis {
    /// The group's protocol, which decides what assignors the group can use; `None` if it is not known.
    pub protocol: Option<Protocol>,
    /// The name of the group's current assignor, as the broker reports it.
    pub assignor: Option<Name>,
    /// The members, topics and lags, in the form that assignors take.
    pub input: GroupInput,
    /// The produce rates, backlogs and member capacities that forecasts use.
    pub pace: Pace,
    /// Partitions without a commit, and how many records each of them holds.
    pub uncommitted: Vec<(TopicPartition, u64)>,
    /// The assumed `auto.offset.reset`, which decides whether the records in `uncommitted` count as lag.
    pub reset: Reset,
    /// What the plan assumes about missing data, such as unknown lags, as sentences for the user.
    pub assumptions: Vec<String>,
}

/// A question about a group: what would change under another assignor, with other members or with more partitions.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Question {
    pub assignor: Assignor,
    /// The most partitions that may move to another member. Only `lag-balanced` accepts this limit.
    pub max_moves: Option<u32>,
    /// How many members to add or, if negative, to remove. The members with the least lag are removed first.
    pub members: i32,
    /// The ids of members to remove from the group.
    pub without: Vec<Name>,
    /// New partition counts, as pairs of a topic name and its total number of partitions.
    pub partitions: Vec<(Name, u32)>,
}

/// Why a [`Question`] cannot be answered for a group.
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
    /// Returns this basis with the lags of uncommitted partitions recomputed for an `auto.offset.reset` of `reset`.
    #[must_use]
    pub fn with_reset(mut self, reset: Reset) -> Self {
        self.reset = reset;
        for (TopicPartition { topic, partition }, retained) in &self.uncommitted {
            let lag = if reset == Reset::Earliest { *retained } else { 0 };
            let (topic, partition) = (*topic as usize, *partition as usize);
            let lags = self.input.topics.get_mut(topic).and_then(|topic| topic.lags.get_mut(partition));
            let backlog = self.pace.backlog.get_mut(topic).and_then(|topic| topic.get_mut(partition));
            lags.into_iter().chain(backlog).for_each(|known| *known = lag);
        }
        self
    }

    /// Applies a known `auto.offset.reset` to the partitions without a commit. Also re-enables a forecast that was
    /// withheld only because that setting was unknown.
    pub(crate) fn with_known_offset_reset(self, reset: Reset) -> Self {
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
    pub(crate) fn current_assignor(&self) -> Option<Assignor> {
        Assignor::of_group(self.protocol?, self.assignor.as_ref()?.raw())
    }

    /// The client library and framework of the group's consumers, as far as the member ids reveal them.
    pub(crate) fn library_and_framework(&self) -> Stack {
        Stack::of_group(self.input.members.iter().map(|member| &member.id), self.assignor.as_ref())
    }

    pub(crate) fn client_library(&self) -> Client {
        self.library_and_framework().client
    }

    /// Chooses the client library whose assignor implementations lagtop simulates for this group. `assumed` is the
    /// library that the group seems to use, which is checked against the current assignment.
    pub(crate) fn client_library_to_simulate(&self, assumed: Client) -> ClientModel {
        match self.current_assignor() {
            Some(own) if own.is_built_in() && self.protocol == Some(Protocol::Classic) => {
                ClientModel::of(assumed, own, &self.input)
            }
            _ => ClientModel { client: assumed, fits: true },
        }
    }

    /// Fills in an unknown client library in `stack` with the library that the current assignment points to. A known
    /// library is left as it is.
    pub(crate) fn infer_library_if_unknown(&self, stack: Stack) -> Stack {
        if stack.client != Client::Unknown {
            return stack;
        }
        self.client_library_to_simulate(stack.client).revealed_client().map_or(stack, Stack::plain)
    }

    /// The group's client library, assignor and kind of membership, which decide the instructions for switching
    /// assignors.
    pub(crate) fn consumer_setup(&self, Stack { client, runtime }: Stack) -> Setup {
        let has_static_members = self.input.members.iter().any(|member| member.instance_id.is_some());
        Setup {
            client,
            runtime,
            assignor: self.current_assignor(),
            has_static_members,
            topics: self.input.topics.len(),
        }
    }

    /// Whether a consumer has stopped, has stalled or is silent, which no other assignment would fix. A silent member
    /// is the only reason for which the input of a plan is marked as uncertain.
    fn has_blocked_consumer(&self) -> bool {
        matches!(self.pace.none, Some(NoDrain::Stopped | NoDrain::Stalled | NoDrain::Uncertain))
    }

    /// The name of the group's assignor, if it is a custom one that lagtop cannot simulate.
    pub fn unknown_assignor(&self) -> Option<&Name> {
        let (protocol, name) = (self.protocol?, self.assignor.as_ref()?);
        (!name.is_empty() && Assignor::of_group(protocol, name.raw()).is_none()).then_some(name)
    }

    /// The number of Kafka Streams tasks in the current assignment. Partitions with the same number on the same member
    /// are one task (a-0 and b-0).
    pub fn tasks(&self) -> usize {
        let tasks_of = |member: &MemberInput| {
            let mut numbers: Vec<u32> = member.owned.iter().map(|tp| tp.partition).collect();
            numbers.sort_unstable();
            numbers.dedup();
            numbers.len()
        };
        self.input.members.iter().map(tasks_of).sum()
    }
}

impl Question {
    /// Creates a what-if question that changes only the assignor.
    pub fn of(assignor: Assignor) -> Self {
        Self { assignor, ..Self::default() }
    }

    /// Whether the question changes only the assignor: no members, no partition counts, and no limit on moves.
    pub fn is_plain(&self) -> bool {
        *self == Self::of(self.assignor)
    }
}

impl DrainView {
    fn from_forecast(forecast: &Forecast, rebalance: Option<Duration>, ahead: [Option<Outlook>; 2]) -> Self {
        let Forecast { group, last, measured, members, .. } = forecast;
        Self { group: *group, last: *last, measured: *measured, of: members.len(), rebalance, ahead }
    }
}

#[cfg(test)]
mod tests;
