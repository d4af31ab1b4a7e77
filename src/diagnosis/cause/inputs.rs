//! The entry point of this stage. A poll records what the search for a cause will need, such as the rise of the lag and
//! what changed around it. The search itself is costly, and waits until something shows the advice.

use std::ops::{Deref, DerefMut};
use std::sync::Arc;
use std::time::Duration;

use super::attempts::forecast::{ForecastTracker, GroupAfterPoll, MissedForecast};
use super::attempts::{AddedPartitions, PartitionCounts};
use super::deployments::{Deployment, DeploymentLog};
use super::input_past::InputPast;
use super::lag_rise::{self, LagRise};
use super::lazy::AdviceCache;
use super::shared_cause::SharedCause;
use super::shared_cause::search::SharedCauseTracker;
use super::symptoms::held::HeldSymptoms;
use super::what_changed::{self, BrokerHistory, CoordinatorHistory, IncidentTimeline, TimelineInput};
use super::{AdviceContext, Disturbance, changes, deadline};
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::history::BacklogHistory;
use crate::diagnosis::evidence::learned::capacity::MeasuredCapacity;
use crate::diagnosis::evidence::limits::rule_book::CommandConfig;
use crate::diagnosis::evidence::logs::LogHistories;
use crate::diagnosis::evidence::{LossDeadline, Retention, Tracker, runs_on_schedule};
use crate::diagnosis::forecast::partition_limits::may_have_backlog;
use crate::diagnosis::plan::{HeldPlan, PlannedGroup};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::COMMIT_GRACE;
use crate::model::{At, FetchQuota, Name, Snapshot, Wall};

/// What this stage reads besides the results of the earlier ones.
#[derive(Clone, Copy)]
pub(crate) struct CauseContext<'a> {
    /// The wall clock at time 0; `None` before the first frame.
    pub started: Option<Wall>,
    /// The address for the commands that advice suggests.
    pub bootstrap_address: Option<&'a Name>,
    pub fetch_quotas: &'a Arc<[FetchQuota]>,
    pub has_just_switched_cluster: bool,
    /// The cluster's brokers and topics.
    pub metadata: &'a Snapshot,
    pub logs: &'a LogHistories,
    pub tracker: &'a Tracker,
    pub backlog_history: &'a BacklogHistory,
    /// The rates and backlogs that the group's plans are made from.
    pub held_plan: Option<&'a Arc<HeldPlan>>,
    pub capacity: Option<&'a MeasuredCapacity>,
    pub settings: AdviceSettings<'a>,
    pub now: At,
}

/// The user's settings that a group's advice depends on.
#[derive(Debug, Clone, Copy)]
pub(crate) struct AdviceSettings<'a> {
    pub target_drain_time: Duration,
    pub shows_advice: bool,
    pub has_group_time_lag_threshold: bool,
    pub command_config: Option<&'a CommandConfig>,
}

/// What this stage remembers about one group between polls.
#[derive(Debug, Clone, Default)]
pub(crate) struct CauseMemory {
    pub input_past: Option<Arc<InputPast>>,
    /// Whether a search by time has added to the history of the group's logs since `input_past` was computed.
    pub has_new_log_history: bool,
    coordinator_history: CoordinatorHistory,
    partition_counts: PartitionCounts,
    last_disturbance: Option<(Wall, Disturbance)>,
    held_symptoms: HeldSymptoms,
    deployment_log: DeploymentLog,
    /// Kept only while the group has a backlog.
    forecast_tracker: Option<Box<ForecastTracker>>,
}

/// A planned group, to which this dereferences, with what may explain its trouble, and its advice.
#[derive(Debug, Clone, Default)]
pub struct ExplainedGroup {
    pub planned: PlannedGroup,
    /// Why the group's lag rose; `None` without a backlog, and if lagtop has no data from the time of the rise.
    pub lag_rise: Option<LagRise>,
    /// The changes, such as deployments, that happened around the group's incidents, oldest first.
    pub changes: Vec<Change>,
    /// Read them with [`Self::deployments`].
    deployment_list: Option<Arc<Vec<Deployment>>>,
    /// `None` if the group is not behind.
    pub(crate) loss_deadline: Option<LossDeadline>,
    /// Whether the group is in trouble, and that deadline is within the hour.
    pub(crate) loses_records_soon: bool,
    pub(super) input_past: Option<Arc<InputPast>>,
    /// Set if the last of `changes` has missed its forecast.
    pub(super) last_missed_forecast: Option<Arc<MissedForecast>>,
    pub(super) added_partitions: Vec<AddedPartitions>,
    pub(super) shared_cause: Option<Arc<SharedCause>>,
    pub(super) incident_timeline: Option<Arc<IncidentTimeline>>,
    /// `None` if the group gets no advice.
    pub(super) advice_context: Option<AdviceContext>,
    /// Set by `--advice=false`. lagtop then hides the advice, but still finds the cause.
    pub(super) is_advice_hidden: bool,
    pub(super) cache: AdviceCache,
}

impl ExplainedGroup {
    /// The rollouts that replaced all its members, oldest first.
    pub fn deployments(&self) -> &[Deployment] {
        self.deployment_list.as_deref().map_or(&[], Vec::as_slice)
    }
}

impl Deref for ExplainedGroup {
    type Target = PlannedGroup;

    fn deref(&self) -> &PlannedGroup {
        &self.planned
    }
}

impl DerefMut for ExplainedGroup {
    fn deref_mut(&mut self) -> &mut PlannedGroup {
        &mut self.planned
    }
}

/// Compares the conclusions. The advice itself may not be computed yet: compare [`ExplainedGroup::advice`].
impl PartialEq for ExplainedGroup {
    fn eq(&self, other: &Self) -> bool {
        self.planned == other.planned
            && self.lag_rise == other.lag_rise
            && self.changes == other.changes
            && self.shared_cause == other.shared_cause
            && self.incident_timeline == other.incident_timeline
    }
}

/// Records what may explain the group's trouble, and adds its symptoms to the search for causes that groups share.
pub(crate) fn prepare(
    planned: PlannedGroup,
    memory: &mut CauseMemory,
    shared_causes: &mut SharedCauseTracker,
    context: CauseContext<'_>,
) -> ExplainedGroup {
    let CauseContext { started, now, .. } = context;
    let group = &planned.assessed;
    let RecentHistory { input_past, lag_rise, changes, deployments, missed_forecast } =
        memory.recent_history(group, &shared_causes.broker_history, context).unwrap_or_default();
    let shared_cause = shared_causes.record_group_symptoms(group, lag_rise.as_ref(), now, started);
    let disturbance = Disturbance::currently_blocking(&group.judgement, shared_cause.as_deref());
    memory.last_disturbance = started.map(|started| started.at(now)).zip(disturbance).or(memory.last_disturbance);
    let advice_context = (needs_advice(group) && !context.has_just_switched_cluster)
        .then(|| advice_context(group, memory, &shared_causes.broker_history, context));
    let incident_timeline = started.and_then(|started| {
        memory.coordinator_history.observe(group.coordinator, started.at(now));
        memory.partition_counts.observe(group, group.incident().is_some(), started.at(now));
        what_changed::incident_timeline_of_group(&TimelineInput {
            group,
            lag_rise: lag_rise.as_ref(),
            changes: &changes,
            input_past: input_past.as_deref(),
            coordinators: memory.coordinator_history,
            shared_causes,
            metadata: context.metadata,
            started,
            now,
        })
    });
    let loss_deadline = deadline::of_group(group, now);
    let mut group = ExplainedGroup {
        loss_deadline: loss_deadline.zip(started).map(|(deadline, started)| deadline.on_wall_clock(started)),
        loses_records_soon: deadline::is_soon(group, loss_deadline, now),
        planned,
        lag_rise,
        changes,
        deployment_list: deployments,
        input_past,
        last_missed_forecast: missed_forecast,
        added_partitions: memory.partition_counts.added.clone(),
        shared_cause,
        incident_timeline: incident_timeline.map(Arc::new),
        is_advice_hidden: advice_context.is_some() && !context.settings.shows_advice,
        advice_context,
        cache: AdviceCache::default(),
    };
    let held_symptoms = memory.held_symptoms.observe(&group, now);
    if let Some(context) = &mut group.advice_context {
        context.held_symptoms = held_symptoms;
    }
    group
}

/// How the lag rose, what was changed, and what came of that.
#[derive(Default)]
struct RecentHistory {
    input_past: Option<Arc<InputPast>>,
    lag_rise: Option<LagRise>,
    changes: Vec<Change>,
    deployments: Option<Arc<Vec<Deployment>>>,
    missed_forecast: Option<Arc<MissedForecast>>,
}

impl CauseMemory {
    /// `None` before the wall clock is known.
    fn recent_history(
        &mut self,
        group: &AssessedGroup,
        brokers: &BrokerHistory,
        context: CauseContext<'_>,
    ) -> Option<RecentHistory> {
        let started = context.started?;
        let now = context.now;
        if std::mem::take(&mut self.has_new_log_history) {
            self.input_past = InputPast::of(group, &group.members, context.logs, started, now).map(Arc::new);
        } else if group.time_lag.is_at_most(COMMIT_GRACE) || !group.no_past.is_empty() {
            self.input_past = None;
        }
        let input_past = self.input_past.clone();
        let outages = &brokers.troubles.outages;
        let lag_rise =
            lag_rise::explain_group_lag_rise(context.backlog_history, group, input_past.as_deref(), outages, started);
        let history = changes::history_of_group(context.backlog_history, group, &brokers.troubles, started, now);
        let changes = history.membership_changes();
        let deployments = self.deployment_log.observe(group, &history, context.capacity);
        let poll =
            GroupAfterPoll { group, basis: group.basis.as_ref(), held_plan: context.held_plan, changes: &changes };
        let missed_forecast = self.check_last_change_against_forecast(poll, started.at(now));
        Some(RecentHistory { input_past, lag_rise, changes, deployments, missed_forecast })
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
fn needs_advice(group: &AssessedGroup) -> bool {
    let judgement = &group.judgement;
    let is_calm = judgement.severity == Severity::Ok && group.rebalances.frequency.per_hour == 0;
    let is_healthy_job =
        judgement.verdict == Verdict::Ok && runs_on_schedule(&group.partitions) && group.reasoning.ledger.is_none();
    !(is_calm || is_healthy_job || judgement.is_dormant())
}

fn advice_context(
    group: &AssessedGroup,
    memory: &CauseMemory,
    brokers: &BrokerHistory,
    context: CauseContext<'_>,
) -> AdviceContext {
    let CauseContext { metadata, logs, tracker, settings, now, .. } = context;
    let topics = group.partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| &rows[0].topic);
    let log_start_trends = topics.clone().map(|topic| (topic.clone(), logs.log_start_trend(topic)));
    let retention = topics.filter_map(|topic| Some((topic.clone(), Retention::of(metadata.topics.get(topic)?))));
    let has_unread_records = group.reasoning.ledger.is_some() || group.totals.lost > 0;
    AdviceContext {
        now: context.started.map_or_default(|started| started.at(now)),
        monotonic_now: now,
        last_disturbance: memory.last_disturbance,
        may_pause_by_design: tracker.may_intentionally_lag_for(group.thresholds.time_lag)
            && !settings.has_group_time_lag_threshold,
        slow_partition_consume_rates: tracker
            .slow_to_process_partitions()
            .map(|(topic, partition, speed)| (topic.clone(), partition, speed))
            .collect(),
        was_stuck_before_owner_changed: group.judgement.verdict == Verdict::Stalled
            && tracker.was_stuck_before_owner_change(),
        bootstrap_address: context.bootstrap_address.cloned(),
        command_config: settings.command_config.cloned(),
        fetch_quotas: Arc::clone(context.fetch_quotas),
        cluster_troubles: Arc::clone(&brokers.troubles),
        target_drain_time: settings.target_drain_time,
        retention_by_topic: retention.collect(),
        log_start_trends: if has_unread_records { log_start_trends.collect() } else { Box::default() },
        starts_at_oldest_by_default: tracker.starts_at_oldest_by_default,
        held_symptoms: None,
    }
}
