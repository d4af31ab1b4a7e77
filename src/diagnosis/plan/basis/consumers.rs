//! What is known about the application behind a group: from the configuration, from its client ids, and from its
//! behaviour under a backlog.

use std::sync::Arc;
use std::time::Duration;

use super::partition_limits::{PartitionSpeedLimit, SpeedHistory, may_have_backlog};
use crate::assign::Assignor;
use crate::assign::client::Client;
use crate::assign::stack::Stack;
use crate::assign::switch::Setup;
use crate::diagnosis::evidence::MemberProgress;
use crate::diagnosis::evidence::progress::SpeedMeasurement;
use crate::diagnosis::plan::forecast::promise::ForecastTracker;
use crate::diagnosis::plan::{Basis, MissedForecast, StablePlanInputs};
use crate::diagnosis::view::GroupView;
use crate::model::{At, Wall};

/// How often lagtop tries to identify a group's client library from its assignment. Each try is costly, because it runs
/// the assignors of all known libraries.
const LIBRARY_DETECTION_INTERVAL: Duration = Duration::from_secs(15);

/// What lagtop knows about a group's consumers in one poll: their client library, speed limits and missed forecasts.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConsumerFacts {
    /// The client library that the user named: with `--assume-client`, in a group's rule, or in the application's
    /// configuration file.
    pub configured_library: Option<Stack>,
    /// The client library, as inferred from the way the group's partitions are assigned.
    inferred_library: Option<Client>,
    /// The partitions whose consume rate is capped whichever member owns them, each with its cap.
    pub partition_speed_limits: Option<Arc<[PartitionSpeedLimit]>>,
    missed_forecast: Option<Arc<MissedForecast>>,
    /// In the order of the members.
    pub member_progress: Box<[MemberProgress]>,
}

/// What the monitor has learned about a group's consumers, kept from one poll to the next.
#[derive(Debug, Clone, Default)]
pub(crate) struct ConsumerObservations {
    /// The client library, as inferred from the way the group's partitions were assigned. It is remembered because a
    /// later assignment, such as one partition for each member, may fit every library.
    inferred_library: Option<Client>,
    backlog_history: Option<Box<BacklogHistory>>,
}

/// The partition consume rates and past forecasts that lagtop tracks only while a group has a backlog.
#[derive(Debug, Clone, Default)]
struct BacklogHistory {
    library_detection_tried_at: Option<At>,
    partition_speeds: SpeedHistory,
    forecast_tracker: ForecastTracker,
}

impl ConsumerObservations {
    /// Learns from a group's partitions and members, and stores the client library and the partition limits in its view.
    /// Forecasts need both, so this comes before them.
    pub(crate) fn observe(&mut self, group: &mut GroupView, basis: Option<&Basis>, now: At) {
        group.lazy_advice.consumers.inferred_library = self.inferred_library;
        if !group.partitions.iter().any(may_have_backlog) {
            self.backlog_history = None;
        }
        let Some(basis) = basis.filter(|basis| group.kind.is_consumer() && basis.has_backlog()) else { return };
        let backlog = self.backlog_history.get_or_insert_default();
        if backlog.library_detection_tried_at.is_none_or(|at| now.since(at) >= LIBRARY_DETECTION_INTERVAL) {
            backlog.library_detection_tried_at = Some(now);
            if group.library_from_config_or_client_ids().client == Client::Unknown {
                let model = basis.client_library_to_simulate(self.inferred_library.unwrap_or_default());
                self.inferred_library = if model.fits { model.revealed_client() } else { None };
                group.lazy_advice.consumers.inferred_library = self.inferred_library;
            }
        }
        group.lazy_advice.consumers.partition_speed_limits =
            Some(backlog.partition_speeds.observe(group, group.client_library()));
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
        if let Some(backlog) = &mut self.backlog_history {
            group.lazy_advice.consumers.missed_forecast = backlog.forecast_tracker.observe(group, figures, now);
        }
    }
}

impl GroupView {
    /// The assignor that the group uses, if lagtop implements that assignor.
    pub(crate) fn current_assignor(&self) -> Option<Assignor> {
        self.basis.as_ref()?.current_assignor()
    }

    /// The client library and framework of the group's members, or of its last members while the group is empty.
    pub(crate) fn library_and_framework(&self) -> Stack {
        match (self.library_from_config_or_client_ids(), self.lazy_advice.consumers.inferred_library) {
            (Stack { client: Client::Unknown, .. }, Some(inferred_client)) => Stack::plain(inferred_client),
            (stated, _) => stated,
        }
    }

    /// The client library and framework according to the configuration or the client ids, without regard to the
    /// assignment.
    fn library_from_config_or_client_ids(&self) -> Stack {
        if let Some(named) = self.lazy_advice.consumers.configured_library {
            return named;
        }
        let departures = if self.members.is_empty() { &self.rebalances.list[..] } else { &[] };
        let last = departures.iter().find(|rebalance| rebalance.gone.count > 0);
        let former = last.into_iter().flat_map(|last| &last.gone.list).map(|gone| &gone.who.client_id);
        let current = self.members.iter().take(self.members_now()).map(|member| &member.client_id);
        Stack::of_group(current.chain(former), self.assignor.as_ref())
    }

    /// The partitions that no member can read faster than a certain rate, sorted.
    pub(crate) fn partition_speed_limits(&self) -> &[PartitionSpeedLimit] {
        self.lazy_advice.consumers.partition_speed_limits.as_deref().unwrap_or_default()
    }

    pub(crate) fn speed_measurement(&self, member: usize) -> SpeedMeasurement {
        self.member_progress(member).speed
    }

    pub(crate) fn member_progress(&self, member: usize) -> MemberProgress {
        self.lazy_advice.consumers.member_progress.get(member).copied().unwrap_or_default()
    }

    pub(crate) fn client_library(&self) -> Client {
        self.library_and_framework().client
    }

    /// The forecast that the group's last change of assignor or member count failed to meet, if any.
    pub(crate) fn missed_forecast(&self) -> Option<&MissedForecast> {
        self.lazy_advice.consumers.missed_forecast.as_deref()
    }

    /// Whether the group's last change added members, and the throughput did not rise as forecast.
    pub(crate) fn was_last_scale_out_ineffective(&self) -> bool {
        self.missed_forecast().is_some_and(|broken| broken.was_scale_out_ineffective)
    }

    /// The group's client library, assignor and kind of membership, which decide the instructions for switching
    /// assignors.
    pub(crate) fn consumer_setup(&self) -> Setup {
        let stack @ Stack { client, runtime } = self.library_and_framework();
        self.basis.as_ref().map_or(Setup { client, runtime, ..Setup::default() }, |basis| basis.consumer_setup(stack))
    }
}
