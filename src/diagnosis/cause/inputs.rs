//! The entry point of this stage. A poll records what the search for a cause will need, such as the rise of the lag and
//! what changed around it. The search itself is costly, and waits until something shows the advice.

use std::sync::Arc;
use std::time::Duration;

use super::input_past::InputPast;
use super::lag_rise::{self, LagAndRateHistory, LagRise};
use super::lazy::AdviceCache;
use super::shared_cause::SharedCause;
use super::shared_cause::search::SharedCauseTracker;
use super::what_changed::{self, BrokerHistory, CoordinatorHistory, IncidentTimeline, TimelineInput};
use super::{AdviceContext, Disturbance, Limit, Retention, changes};
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::Tracker;
use crate::diagnosis::evidence::logs::LogHistories;
use crate::diagnosis::forecast::partition_limits::may_have_backlog;
use crate::diagnosis::plan::{ForecastTracker, GroupAfterPoll, MissedForecast, PreparedPlan, StablePlanInputs};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::COMMIT_GRACE;
use crate::diagnosis::view::{ObservedGroup, View, runs_on_schedule};
use crate::model::{At, Name, Snapshot, Topic, Wall};

/// How long lagtop gives no advice after its address starts leading to another cluster. Offsets from the old cluster,
/// and consumers that have not moved yet, would look like faults.
const ADVICE_PAUSE_AFTER_CLUSTER_SWITCH: Duration = Duration::from_secs(600);

/// Whether lagtop's address began to lead to another cluster less than [`ADVICE_PAUSE_AFTER_CLUSTER_SWITCH`] ago.
pub(crate) fn has_just_switched_cluster(view: &View) -> bool {
    view.switched.as_ref().is_some_and(|switched| view.now.since(switched.at) < ADVICE_PAUSE_AFTER_CLUSTER_SWITCH)
}

/// What this stage reads besides the results of the earlier ones.
#[derive(Clone, Copy)]
pub(crate) struct CauseContext<'a> {
    /// The view of the cluster, without its groups.
    pub view: &'a View,
    /// The cluster's brokers and topics.
    pub metadata: &'a Snapshot,
    pub logs: &'a LogHistories,
    pub tracker: &'a Tracker,
    /// The rates and backlogs that the group's plans are made from.
    pub plan_inputs: Option<&'a StablePlanInputs>,
    pub settings: AdviceSettings<'a>,
    pub now: At,
}

/// The user's settings that a group's advice depends on.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AdviceSettings<'a> {
    pub target_drain_time: Duration,
    pub shows_advice: bool,
    pub has_group_time_lag_threshold: bool,
    pub command_config: Option<&'a Name>,
    /// How long the history of the lag is kept.
    pub history_retention: Duration,
}

/// What this stage remembers about one group between polls.
#[derive(Debug, Clone, Default)]
pub(crate) struct CauseMemory {
    pub lag_history: LagAndRateHistory,
    pub input_past: Option<Arc<InputPast>>,
    /// Whether a search by time has added to the history of the group's logs since `input_past` was computed.
    pub has_new_log_history: bool,
    coordinator_history: CoordinatorHistory,
    last_disturbance: Option<(Wall, Disturbance)>,
    /// Kept only while the group has a backlog.
    forecast_tracker: Option<Box<ForecastTracker>>,
}

/// The result of this stage in one poll.
#[derive(Debug, Default)]
pub(crate) struct PreparedCause {
    pub lag_rise: Option<LagRise>,
    /// The scale-outs, deployments and assignor changes around the group's incidents, oldest first.
    pub changes: Vec<Change>,
    pub inputs: CauseInputs,
}

/// What a group's advice needs besides the released fields of its view, and the advice once it has been computed.
#[derive(Debug, Clone, Default)]
pub(crate) struct CauseInputs {
    pub(super) input_past: Option<Arc<InputPast>>,
    pub(super) missed_forecast: Option<Arc<MissedForecast>>,
    pub shared_cause: Option<Arc<SharedCause>>,
    pub incident_timeline: Option<Arc<IncidentTimeline>>,
    /// `None` if the group gets no advice.
    pub(super) context: Option<AdviceContext>,
    /// Set by `--advice=false`. lagtop then hides the advice, but still finds the cause.
    pub(super) is_advice_hidden: bool,
    pub(super) cache: AdviceCache,
}

/// Records what may explain the group's trouble, and adds its symptoms to the search for causes that groups share.
pub(crate) fn prepare(
    group: AssessedGroup<'_>,
    plan: &PreparedPlan,
    memory: &mut CauseMemory,
    shared_causes: &mut SharedCauseTracker,
    context: CauseContext<'_>,
) -> PreparedCause {
    let CauseContext { view, now, .. } = context;
    memory.record_lag(&group, context.tracker, context.settings.history_retention);
    let mut cause = memory.recent_history(group, plan, &shared_causes.broker_history, context).unwrap_or_default();
    cause.inputs.shared_cause = shared_causes.record_group_symptoms(group, cause.lag_rise.as_ref(), now, view.started);
    let disturbance =
        Disturbance::currently_blocking(&group.assessment.judgement, cause.inputs.shared_cause.as_deref());
    memory.last_disturbance = view.wall(view.now).zip(disturbance).or(memory.last_disturbance);
    if needs_advice(group, view) {
        cause.inputs.context = Some(advice_context(group, memory, &shared_causes.broker_history, context));
        cause.inputs.is_advice_hidden = !context.settings.shows_advice;
    }
    if let Some(started) = view.started {
        memory.coordinator_history.observe(group.coordinator, started.at(now));
        let timeline = what_changed::incident_timeline_of_group(&TimelineInput {
            group,
            lag_rise: cause.lag_rise.as_ref(),
            changes: &cause.changes,
            input_past: cause.inputs.input_past.as_deref(),
            coordinators: memory.coordinator_history,
            shared_causes,
            metadata: context.metadata,
            started,
            now,
        });
        cause.inputs.incident_timeline = timeline.map(Arc::new);
    }
    cause
}

impl CauseMemory {
    /// Adds a poll to the history of the lag. A moment before lagtop started takes only this step of the stage.
    pub(crate) fn record_lag(&mut self, group: &ObservedGroup, tracker: &Tracker, keep: Duration) {
        let unread = tracker.ledger.running_total().lost_or_possibly_skipped();
        lag_rise::record_lag_sample(&mut self.lag_history, &group.partitions, unread, keep);
    }

    /// How the lag rose, what was changed, and what came of that. `None` before the wall clock is known.
    fn recent_history(
        &mut self,
        group: AssessedGroup<'_>,
        plan: &PreparedPlan,
        brokers: &BrokerHistory,
        context: CauseContext<'_>,
    ) -> Option<PreparedCause> {
        let started = context.view.started?;
        let now = context.now;
        if std::mem::take(&mut self.has_new_log_history) {
            self.input_past = InputPast::of(&group, &group.forecast.members, context.logs, started, now).map(Arc::new);
        } else if group.time_lag.is_at_most(COMMIT_GRACE) || !group.no_past.is_empty() {
            self.input_past = None;
        }
        let input_past = self.input_past.clone();
        let outages = &brokers.troubles.outages;
        let lag_rise =
            lag_rise::explain_group_lag_rise(&mut self.lag_history, group, input_past.as_deref(), outages, started);
        let changes = changes::membership_changes_of_group(&self.lag_history, group, &brokers.troubles, started, now);
        let poll =
            GroupAfterPoll { group, basis: plan.basis.as_ref(), plan_inputs: context.plan_inputs, changes: &changes };
        let missed_forecast = self.check_last_change_against_forecast(poll, started.at(now));
        let inputs = CauseInputs { input_past, missed_forecast, ..CauseInputs::default() };
        Some(PreparedCause { lag_rise, changes, inputs })
    }

    fn check_last_change_against_forecast(
        &mut self,
        poll: GroupAfterPoll<'_>,
        now: Wall,
    ) -> Option<Arc<MissedForecast>> {
        if !poll.group.partitions.iter().any(may_have_backlog) {
            self.forecast_tracker = None;
        }
        if poll.basis.is_some_and(|basis| basis.has_backlog()) {
            self.forecast_tracker.get_or_insert_default();
        }
        self.forecast_tracker.as_mut()?.observe(poll, now)
    }
}

/// A dormant group gets no advice, and neither does a healthy one, unless it has rebalanced and is no job.
fn needs_advice(group: AssessedGroup<'_>, view: &View) -> bool {
    let judgement = &group.assessment.judgement;
    let is_calm = judgement.severity == Severity::Ok && group.rebalances.frequency.per_hour == 0;
    let is_healthy_job = judgement.verdict == Verdict::Ok && runs_on_schedule(&group.partitions);
    !(is_calm || is_healthy_job || judgement.is_dormant() || has_just_switched_cluster(view))
}

fn advice_context(
    group: AssessedGroup<'_>,
    memory: &CauseMemory,
    brokers: &BrokerHistory,
    context: CauseContext<'_>,
) -> AdviceContext {
    let CauseContext { view, metadata, logs, tracker, settings, .. } = context;
    let topics = group.partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| &rows[0].topic);
    let log_start_trends = topics.clone().map(|topic| (topic.clone(), logs.log_start_trend(topic)));
    let retention = topics.filter_map(|topic| Some((topic.clone(), retention_limits(metadata.topics.get(topic)?))));
    let has_unread_records = group.assessment.reasoning.unread_counts(&group.totals).lost_or_possibly_skipped() > 0;
    AdviceContext {
        now: view.wall(view.now).unwrap_or_default(),
        monotonic_now: view.now,
        last_disturbance: memory.last_disturbance,
        may_pause_by_design: tracker.may_intentionally_lag_for(group.thresholds.time_lag)
            && !settings.has_group_time_lag_threshold,
        slow_partition_consume_rates: tracker
            .slow_to_process_partitions()
            .map(|(topic, partition, speed)| (topic.clone(), partition, speed))
            .collect(),
        was_stuck_before_owner_changed: group.assessment.judgement.verdict == Verdict::Stalled
            && tracker.was_stuck_before_owner_change(),
        bootstrap_address: bootstrap_address(view),
        command_config: settings.command_config.cloned(),
        fetch_quotas: Arc::clone(&view.cluster.fetch_quotas),
        cluster_troubles: Arc::clone(&brokers.troubles),
        target_drain_time: settings.target_drain_time,
        retention_by_topic: retention.collect(),
        log_start_trends: if has_unread_records { log_start_trends.collect() } else { Box::default() },
        starts_at_oldest_by_default: tracker.starts_at_oldest_by_default,
    }
}

/// The bootstrap address to put into suggested commands: the address that the user gave, or else that of a broker.
fn bootstrap_address(view: &View) -> Option<Name> {
    let cluster = &view.cluster;
    let is_address = |text: &str| text.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    if cluster.name.raw().split(',').all(is_address) {
        return Some(cluster.name.clone());
    }
    cluster.nodes.values().next().map(|broker| Name::new(format!("{}:{}", broker.host.raw(), broker.port)))
}

fn retention_limits(topic: &Topic) -> Retention {
    Retention {
        time: Limit::of(topic.retention_ms),
        size: Limit::of(topic.retention_bytes),
        segment: Limit::of(topic.segment_bytes),
    }
}
