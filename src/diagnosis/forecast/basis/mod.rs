//! A group as an assignor sees it, with its rates. Forecasts and plans both start from this. [`build`] makes it from
//! what lagtop has observed.

mod build;

pub(crate) use build::{Facts, rounded};

use super::Pace;
use crate::assign::client::Client;
use crate::assign::client_model::ClientModel;
use crate::assign::program::Program;
use crate::assign::switch::Setup;
use crate::assign::{Assignor, GroupInput, MemberInput, Protocol, TopicPartition};
use crate::diagnosis::evidence::Reset;
use crate::model::Name;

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

impl Basis {
    /// Returns this basis with the lags of uncommitted partitions recomputed for an `auto.offset.reset` of `reset`.
    #[must_use]
    pub(crate) fn with_reset(mut self, reset: Reset) -> Self {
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

    /// Whether the assignor assigns tasks, not partitions: Kafka Streams on the classic protocol. Then there is no
    /// plan.
    pub(crate) fn assigns_tasks(&self) -> bool {
        self.protocol == Some(Protocol::Classic) && self.assignor.as_ref().is_some_and(|name| name.raw() == "stream")
    }

    /// The group's assignor, if lagtop knows it.
    pub(crate) fn current_assignor(&self) -> Option<Assignor> {
        Assignor::of_group(self.protocol?, self.assignor.as_ref()?.raw())
    }

    /// The program of the group's consumers, as far as the member ids reveal it.
    pub(crate) fn program(&self) -> &'static Program {
        Program::of_group(self.input.members.iter().map(|member| &member.id), self.assignor.as_ref())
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

    /// The group's client library, assignor and kind of membership, which decide the instructions for switching
    /// assignors.
    pub(crate) fn consumer_setup(&self, program: &'static Program) -> Setup {
        let has_static_members = self.input.members.iter().any(|member| member.instance_id.is_some());
        Setup { program, assignor: self.current_assignor(), has_static_members, topics: self.input.topics.len() }
    }

    pub(crate) fn has_backlog(&self) -> bool {
        self.pace.backlog.iter().flatten().any(|backlog| *backlog > 0)
    }

    /// Whether the produce rate of every partition that a member could get is known.
    pub(crate) fn knows_all_write_rates(&self) -> bool {
        let is_read = |topic: u32| self.input.members.iter().any(|member| member.topics.contains(&topic));
        (0..).zip(&self.pace.written).all(|(topic, rates)| rates.iter().all(Option::is_some) || !is_read(topic))
    }

    /// The number of Kafka Streams tasks in the current assignment. Partitions with the same number on the same member
    /// are one task (a-0 and b-0).
    pub(crate) fn tasks(&self) -> usize {
        let tasks_of = |member: &MemberInput| {
            let mut numbers: Vec<u32> = member.owned.iter().map(|tp| tp.partition).collect();
            numbers.sort_unstable();
            numbers.dedup();
            numbers.len()
        };
        self.input.members.iter().map(tasks_of).sum()
    }
}
