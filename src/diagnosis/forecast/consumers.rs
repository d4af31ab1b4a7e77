//! What is known about the application behind a group: from the configuration, from its client ids, and from its
//! behaviour under a backlog.

use std::sync::Arc;
use std::time::Duration;

use super::partition_limits::{PartitionSpeedLimit, SpeedHistory, may_have_backlog};
use super::{Basis, SteadyRates};
use crate::assign::client::Client;
use crate::assign::program::Program;
use crate::diagnosis::evidence::{MemberProgress, ObservedGroup};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rebalances::RebalanceSummary;
use crate::model::{At, Name};

/// How often lagtop tries to identify a group's client library from its assignment. Each try is costly, because it runs
/// the assignors of all known libraries.
const LIBRARY_DETECTION_INTERVAL: Duration = Duration::from_secs(15);

/// What lagtop knows about a group's consumers in one poll: their client library, their speed limits and their progress.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct ConsumerFacts {
    /// The program that the user named.
    pub configured_program: Option<&'static Program>,
    /// The client library, as inferred from the way the group's partitions are assigned.
    pub inferred_library: Option<Client>,
    /// The partitions whose consume rate is capped whichever member owns them, each with its cap.
    pub partition_speed_limits: Option<Arc<[PartitionSpeedLimit]>>,
    /// In the order of the members.
    pub member_progress: Box<[MemberProgress]>,
    pub steady_rates: Option<Arc<SteadyRates>>,
}

/// The names by which a group's clients may be recognized.
#[derive(Clone, Copy)]
struct ClientNames<'a> {
    group: &'a Name,
    members: &'a [MemberView],
    /// These name the last members of a group that is empty.
    rebalances: &'a RebalanceSummary,
    assignor: Option<&'a Name>,
}

impl<'a> ClientNames<'a> {
    fn of(group: &'a ObservedGroup, members: &'a [MemberView]) -> Self {
        Self { group: &group.id, members, rebalances: &group.rebalances, assignor: group.assignor.as_ref() }
    }
}

impl ConsumerFacts {
    /// The partitions that no member can read faster than a certain rate, sorted.
    pub(crate) fn speed_limits(&self) -> &[PartitionSpeedLimit] {
        self.partition_speed_limits.as_deref().unwrap_or_default()
    }

    pub(crate) fn program_of(&self, group: &ObservedGroup, members: &[MemberView]) -> &'static Program {
        self.program(ClientNames::of(group, members))
    }

    fn program(&self, names: ClientNames<'_>) -> &'static Program {
        let stated = self.program_from_config_or_names(names);
        match self.inferred_library {
            Some(library) if !stated.is_known() => Program::of_library(library),
            _ => stated,
        }
    }

    fn program_from_config_or_names(&self, names: ClientNames<'_>) -> &'static Program {
        if let Some(named) = self.configured_program {
            return named;
        }
        let departures = if names.members.is_empty() { &names.rebalances.list[..] } else { &[] };
        let last = departures.iter().find(|rebalance| rebalance.gone.count > 0);
        let former = last.into_iter().flat_map(|last| &last.gone.list);
        let former = former.map(|gone| (&gone.who.client_id, gone.who.instance_id.as_ref()));
        let present = names.members.iter().map(|member| (&member.client_id, member.instance_id.as_ref()));
        let by_ids = Program::of_members(present.chain(former), names.assignor);
        if by_ids.is_known() || names.members.iter().any(|member| !member.client_id.is_empty()) {
            return by_ids;
        }
        Program::of_group_id(names.group).unwrap_or(by_ids)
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
    pub(crate) fn inferred_library(&self) -> Option<Client> {
        self.inferred_library
    }

    /// Learns the client library and the limits of partitions from a poll. Forecasts need both, so this comes before them.
    pub(crate) fn observe(
        &mut self,
        group: &ObservedGroup,
        members: &[MemberView],
        basis: Option<&Basis>,
        now: At,
    ) -> ConsumerFacts {
        let mut facts = ConsumerFacts {
            configured_program: group.configured_program,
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
            if !facts.program_from_config_or_names(names).is_known() {
                let model = basis.client_library_to_simulate(self.inferred_library.unwrap_or_default());
                self.inferred_library = if model.fits { model.revealed_client() } else { None };
                facts.inferred_library = self.inferred_library;
            }
        }
        let program = facts.program(names);
        ConsumerFacts { partition_speed_limits: Some(backlog.partition_speeds.observe(group, program)), ..facts }
    }
}
