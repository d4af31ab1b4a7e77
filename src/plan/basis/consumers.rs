//! What is known about the application behind a group: from the configuration, from its client ids, and from its
//! behaviour under a backlog.

use std::sync::Arc;
use std::time::Duration;

use super::partition_limits::{PartitionLimit, SpeedHistory, may_have_backlog};
use crate::assign::Assignor;
use crate::assign::client::Client;
use crate::assign::stack::Stack;
use crate::assign::switch::Setup;
use crate::model::{At, Wall};
use crate::plan::forecast::promise::ForecastTracker;
use crate::plan::{MissedForecast, StablePlanInputs};
use crate::view::GroupView;

/// How often lagtop tries to identify a group's client library from its assignment. Each try is costly, because it runs
/// the assignors of all known libraries.
const CLIENT_DETECTION_INTERVAL: Duration = Duration::from_secs(15);

/// What lagtop knows about a group's consumers in one poll: their client library, speed limits and missed forecasts.
#[derive(Debug, Clone, Default)]
pub(crate) struct Consumers {
    /// The client library that the user named: with `--assume-client`, in a group's rule, or in the application's
    /// configuration file.
    pub named: Option<Stack>,
    /// The client library, as inferred from the way the group's partitions are assigned.
    inferred_client: Option<Client>,
    /// The partitions whose consume rate is capped whichever member owns them, each with its cap.
    pub limits: Option<Arc<[PartitionLimit]>>,
    missed_forecast: Option<Arc<MissedForecast>>,
}

/// What the monitor has learned about a group's consumers, kept from one poll to the next.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConsumerObservations {
    /// The client library, as inferred from the way the group's partitions were assigned. It is remembered because a
    /// later assignment, such as one partition for each member, may fit every library.
    inferred_client: Option<Client>,
    backlog: Option<Box<BacklogHistory>>,
}

/// The partition consume rates and past forecasts that lagtop tracks only while a group has a backlog.
#[derive(Debug, Clone, Default)]
struct BacklogHistory {
    client_checked_at: Option<At>,
    speeds: SpeedHistory,
    forecasts: ForecastTracker,
}

impl ConsumerObservations {
    /// Learns from a group that was just assessed, and stores the client library and the partition limits in its view.
    pub(crate) fn observe(&mut self, group: &mut GroupView, now: At) {
        group.lazy_advice.consumers.inferred_client = self.inferred_client;
        if !group.partitions.iter().any(may_have_backlog) {
            self.backlog = None;
        }
        let Some(basis) = group.basis.as_ref().filter(|basis| basis.has_backlog()) else { return };
        let backlog = self.backlog.get_or_insert_default();
        if backlog.client_checked_at.is_none_or(|at| now.since(at) >= CLIENT_DETECTION_INTERVAL) {
            backlog.client_checked_at = Some(now);
            if group.configured_or_client_id_stack().client == Client::Unknown {
                let model = basis.model(self.inferred_client.unwrap_or_default());
                self.inferred_client = if model.fits { model.revealed_client() } else { None };
                group.lazy_advice.consumers.inferred_client = self.inferred_client;
            }
        }
        group.lazy_advice.consumers.limits = Some(backlog.speeds.observe(group, group.client()));
    }

    /// Checks whether the group's last scale-out or assignor switch worked as forecast, and stores a failed forecast in
    /// `group`. `group.changes` must be filled in already. `figures` are the rates and backlogs that plans are made
    /// from.
    pub(crate) fn check_last_change_against_forecast(
        &mut self,
        group: &mut GroupView,
        figures: Option<&StablePlanInputs>,
        now: Wall,
    ) {
        if let Some(backlog) = &mut self.backlog {
            group.lazy_advice.consumers.missed_forecast = backlog.forecasts.observe(group, figures, now);
        }
    }
}

impl GroupView {
    /// The assignor that the group uses, if lagtop implements that assignor.
    pub(crate) fn own_assignor(&self) -> Option<Assignor> {
        self.basis.as_ref()?.own_assignor()
    }

    /// The client library and framework of the group's members, or of its last members while the group is empty.
    pub(crate) fn stack(&self) -> Stack {
        match (self.configured_or_client_id_stack(), self.lazy_advice.consumers.inferred_client) {
            (Stack { client: Client::Unknown, .. }, Some(inferred_client)) => Stack::plain(inferred_client),
            (stated, _) => stated,
        }
    }

    /// The client library and framework according to the configuration or the client ids, without regard to the
    /// assignment.
    fn configured_or_client_id_stack(&self) -> Stack {
        if let Some(named) = self.lazy_advice.consumers.named {
            return named;
        }
        let departures = if self.members.is_empty() { &self.rebalances.list[..] } else { &[] };
        let last = departures.iter().find(|rebalance| rebalance.gone.count > 0);
        let former = last.into_iter().flat_map(|last| &last.gone.list).map(|gone| &gone.who.client_id);
        let current = self.members.iter().take(self.members_now()).map(|member| &member.client_id);
        Stack::of_group(current.chain(former), self.assignor.as_ref())
    }

    pub(crate) fn client(&self) -> Client {
        self.stack().client
    }

    /// The forecast that the group's last change of assignor or member count failed to meet, if any.
    pub(crate) fn missed_forecast(&self) -> Option<&MissedForecast> {
        self.lazy_advice.consumers.missed_forecast.as_deref()
    }

    /// Whether the group's last change added members, and the throughput did not rise as forecast.
    pub(crate) fn has_scaled_in_vain(&self) -> bool {
        self.missed_forecast().is_some_and(|broken| broken.has_scaled_in_vain)
    }

    /// The group's client library, assignor and kind of membership, which decide the instructions for switching
    /// assignors.
    pub(crate) fn setup(&self) -> Setup {
        let stack @ Stack { client, runtime } = self.stack();
        self.basis.as_ref().map_or(Setup { client, runtime, ..Setup::default() }, |basis| basis.setup(stack))
    }
}
