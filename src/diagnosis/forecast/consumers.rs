//! What is known about the application behind a group: from the configuration, from its client ids, and from its
//! behaviour under a backlog.

use std::sync::Arc;
use std::time::Duration;

use super::partition_limits::{PartitionSpeedLimit, SpeedHistory, may_have_backlog};
use super::{Basis, GroupForecast};
use crate::assign::Assignor;
use crate::assign::client::Client;
use crate::assign::stack::Stack;
use crate::assign::switch::Setup;
use crate::diagnosis::evidence::MemberProgress;
use crate::diagnosis::evidence::progress::SpeedMeasurement;
use crate::diagnosis::view::{GroupView, MemberView, ObservedGroup, RebalanceView};
use crate::model::{At, Name};

/// How often lagtop tries to identify a group's client library from its assignment. Each try is costly, because it runs
/// the assignors of all known libraries.
const LIBRARY_DETECTION_INTERVAL: Duration = Duration::from_secs(15);

/// What lagtop knows about a group's consumers in one poll: their client library, their speed limits and their progress.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConsumerFacts {
    /// The client library that the user named.
    pub configured_library: Option<Stack>,
    /// The client library, as inferred from the way the group's partitions are assigned.
    pub inferred_library: Option<Client>,
    /// The partitions whose consume rate is capped whichever member owns them, each with its cap.
    pub partition_speed_limits: Option<Arc<[PartitionSpeedLimit]>>,
    /// In the order of the members.
    pub member_progress: Box<[MemberProgress]>,
}

/// The names by which a group's clients may be recognized.
#[derive(Clone, Copy)]
struct ClientNames<'a> {
    members: &'a [MemberView],
    /// These name the last members of a group that is empty.
    rebalances: &'a RebalanceView,
    assignor: Option<&'a Name>,
}

impl<'a> ClientNames<'a> {
    fn of(group: &'a ObservedGroup, members: &'a [MemberView]) -> Self {
        Self { members, rebalances: &group.rebalances, assignor: group.assignor.as_ref() }
    }
}

impl ConsumerFacts {
    /// The partitions that no member can read faster than a certain rate, sorted.
    pub(crate) fn speed_limits(&self) -> &[PartitionSpeedLimit] {
        self.partition_speed_limits.as_deref().unwrap_or_default()
    }

    fn library_and_framework(&self, names: ClientNames<'_>) -> Stack {
        match (self.library_from_config_or_client_ids(names), self.inferred_library) {
            (Stack { client: Client::Unknown, .. }, Some(inferred_client)) => Stack::plain(inferred_client),
            (stated, _) => stated,
        }
    }

    fn library_from_config_or_client_ids(&self, names: ClientNames<'_>) -> Stack {
        if let Some(named) = self.configured_library {
            return named;
        }
        let departures = if names.members.is_empty() { &names.rebalances.list[..] } else { &[] };
        let last = departures.iter().find(|rebalance| rebalance.gone.count > 0);
        let former = last.into_iter().flat_map(|last| &last.gone.list).map(|gone| &gone.who.client_id);
        Stack::of_group(names.members.iter().map(|member| &member.client_id).chain(former), names.assignor)
    }
}

impl GroupForecast {
    pub(crate) fn client_library(&self, group: &ObservedGroup) -> Client {
        self.consumers.library_and_framework(ClientNames::of(group, &self.members)).client
    }
}

/// What the monitor has learned about a group's consumers, kept from one poll to the next.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConsumerObservations {
    /// The client library, as inferred from the way the group's partitions were assigned. It is remembered because a
    /// later assignment, such as one partition for each member, may fit every library.
    inferred_library: Option<Client>,
    backlog_history: Option<Box<BacklogHistory>>,
}

/// The partition consume rates that lagtop tracks only while a group has a backlog.
#[derive(Debug, Clone, Default)]
struct BacklogHistory {
    library_detection_tried_at: Option<At>,
    partition_speeds: SpeedHistory,
}

impl ConsumerObservations {
    /// Learns the client library and the limits of partitions from a poll. Forecasts need both, so this comes before them.
    pub(crate) fn observe(
        &mut self,
        group: &ObservedGroup,
        members: &[MemberView],
        basis: Option<&Basis>,
        now: At,
    ) -> ConsumerFacts {
        let mut facts = ConsumerFacts {
            configured_library: group.configured_library,
            inferred_library: self.inferred_library,
            ..ConsumerFacts::default()
        };
        if !group.partitions.iter().any(may_have_backlog) {
            self.backlog_history = None;
        }
        let Some(basis) = basis.filter(|basis| group.kind.is_consumer() && basis.has_backlog()) else { return facts };
        let names = ClientNames::of(group, members);
        let backlog = self.backlog_history.get_or_insert_default();
        if backlog.library_detection_tried_at.is_none_or(|at| now.since(at) >= LIBRARY_DETECTION_INTERVAL) {
            backlog.library_detection_tried_at = Some(now);
            if facts.library_from_config_or_client_ids(names).client == Client::Unknown {
                let model = basis.client_library_to_simulate(self.inferred_library.unwrap_or_default());
                self.inferred_library = if model.fits { model.revealed_client() } else { None };
                facts.inferred_library = self.inferred_library;
            }
        }
        let client = facts.library_and_framework(names).client;
        ConsumerFacts { partition_speed_limits: Some(backlog.partition_speeds.observe(group, client)), ..facts }
    }
}

impl GroupView {
    /// The assignor that the group uses, if lagtop implements that assignor.
    pub(crate) fn current_assignor(&self) -> Option<Assignor> {
        self.basis.as_ref()?.current_assignor()
    }

    /// The client library and framework of the group's members, or of its last members while the group is empty.
    pub(crate) fn library_and_framework(&self) -> Stack {
        // A what-if question may have added members.
        let members = self.members.get(..self.members_now()).unwrap_or(&self.members);
        let names = ClientNames { members, rebalances: &self.rebalances, assignor: self.assignor.as_ref() };
        self.diagnosis().consumers.library_and_framework(names)
    }

    /// The partitions that no member can read faster than a certain rate, sorted.
    pub(crate) fn partition_speed_limits(&self) -> &[PartitionSpeedLimit] {
        self.diagnosis().consumers.speed_limits()
    }

    pub(crate) fn speed_measurement(&self, member: usize) -> SpeedMeasurement {
        self.member_progress(member).speed
    }

    pub(crate) fn member_progress(&self, member: usize) -> MemberProgress {
        self.diagnosis().consumers.member_progress.get(member).copied().unwrap_or_default()
    }

    pub(crate) fn client_library(&self) -> Client {
        self.library_and_framework().client
    }

    /// The group's client library, assignor and kind of membership, which decide the instructions for switching
    /// assignors.
    pub(crate) fn consumer_setup(&self) -> Setup {
        let stack @ Stack { client, runtime } = self.library_and_framework();
        self.basis.as_ref().map_or(Setup { client, runtime, ..Setup::default() }, |basis| basis.consumer_setup(stack))
    }
}
