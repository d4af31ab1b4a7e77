//! Takes one group through the stages after a poll. [`Pipeline::diagnose`] is the whole story:
//!
//! ```text
//! rebalances → evidence → verdict → forecast → assessment → plan → cause
//! ```
//!
//! Each stage reads the earlier results and returns its own. It changes only what it remembers: in the group's
//! [`GroupMemory`], or for rebalances and shared causes in the memory of the whole cluster. `verdict` judges single
//! partitions, and `assessment` decides the verdict and the severity of the group.
//!
//! A group *at rest*, without members and commits, skips the stages, and only gets new lags and ages. The dashboard and
//! the exporter also *pack* their views into a compact form without member rows.
//!
//! | entry | subject |
//! | --- | --- |
//! | [`facts`], [`context`], [`preferences`] | the input: a group's newest data, and what all groups share |
//! | [`memory`] | what the stages remember about a group between polls |
//! | [`partitions`], [`pairing`], [`adapters`], [`hidden`], [`observe`] | from those facts to the evidence |
//! | [`first_look`] | the verdicts that wait for lagtop's first fetch at a commit |
//! | [`display`], [`events`] | the output: the group's view, and the events that it gives rise to |
//! | [`rest`] | the polls in which a group only gets new lags |
//! | [`unpacking`] | the way back from a packed view |

pub(super) mod adapters;
pub(super) mod context;
mod display;
pub(super) mod events;
pub(super) mod facts;
mod first_look;
mod hidden;
pub(super) mod memory;
mod observe;
mod pairing;
mod partitions;
pub(super) mod preferences;
pub(super) mod rest;
mod unpacking;

use std::sync::Arc;

use super::assessment::{self, AssessedGroup};
use super::cause::shared_cause::search::SharedCauseTracker;
use super::cause::{self, AdviceSettings, CauseContext, ExplainedGroup};
use super::evidence::{GroupEvidence, ObservedGroup, PartitionPoll};
use super::forecast::{self, ForecastInput};
use super::plan::{self, PlanSettings, PlannedGroup};
use super::rebalances::{GroupEvent, History, Reach, RebalanceSummary};
use super::verdict::incident::Incidents;
use super::verdict::{self, JudgementContext};
use super::view::packed::{MAX_PACKED_PARTITIONS, UnpackInputs};
use super::view::{GroupMetadata, GroupView, View};
use crate::model::{Name, Snapshot};
use adapters::PollTimes;
use context::GroupBuildContext;
use facts::GroupFacts;
use memory::GroupMemory;
use pairing::CommitAndEndOffsetPairing;
use partitions::PolledPartitions;
use rest::{InactiveGroupOffsets, PolledTopicCache};

/// What all groups share in one pass after a snapshot.
pub(super) struct Pipeline<'a> {
    pub context: GroupBuildContext<'a>,
    /// The new view, without its groups.
    pub view: &'a View,
    /// The address for the commands that advice suggests.
    pub bootstrap_address: Option<Name>,
    /// The topics that go into a group's hash (KIP-1101), and their recent changes.
    pub group_metadata: &'a dyn Fn(&Name) -> Arc<GroupMetadata>,
    pub poll_times: PollTimes,
    pub coordinator_log_coverage: Reach,
    /// The brokers and topics that all packed groups share; `None` if the monitor packs no groups.
    pub metadata_for_packed_groups: Option<&'a Arc<Snapshot>>,
    pub topic_cache: PolledTopicCache,
    pub shared_causes: &'a mut SharedCauseTracker,
    pub history: &'a mut History,
    /// The events, such as new verdicts, that the groups have given rise to so far.
    pub events: Vec<GroupEvent>,
}

impl Pipeline<'_> {
    /// Returns the new view of a group. `previous` is its last one.
    pub(super) fn diagnose(
        &mut self,
        id: &Name,
        facts: &GroupFacts,
        mut previous: Option<Arc<GroupView>>,
        memory: &mut GroupMemory,
    ) -> Arc<GroupView> {
        if let Some(at_rest) = previous.take_if(|view| self.update_if_at_rest(id, facts, view, memory)) {
            return at_rest;
        }
        let context = self.context;
        let GroupBuildContext { now, stream_started_at: started, .. } = context;
        let polled = PolledPartitions::of((id, facts), &mut memory.commit_and_end_offset_pairing, &context);
        let rebalances = self.track_rebalances(id, facts, Some(&polled.partition_polls), previous.as_deref(), memory);
        // The new view can then reuse the memory of the old one.
        drop(previous);
        let (observed, evidence) = observe::gather_evidence(id, facts, polled, rebalances, memory, &context);
        let findings = verdict::judge_partitions(&observed, evidence.job_time, started, now);
        let input = forecast_input(&observed, &evidence, facts, &context);
        let mut forecast = forecast::forecast(input, &mut memory.consumer_observations, now);
        let (logs, clock) = (context.partition_offset_histories, (started.unwrap_or_default(), now));
        forecast.consumers.steady_rates = memory.headroom.observe(&observed, &forecast, logs, clock);
        let conditions = context.assessment_context();
        let (mut remembered, mut no_incidents) = (memory.for_assessment(), Incidents::default());
        if first_look::are_incidents_unproven(remembered.incidents, &observed.partitions) {
            remembered.incidents = &mut no_incidents;
        }
        let assessment = assessment::assess(&observed, &evidence, &forecast, &findings, &mut remembered, &conditions);
        let judgement_context = findings.context;
        let assessed = AssessedGroup::new(observed, forecast, findings, assessment);
        let planned = plan::prepare(assessed, &mut memory.plan, self.plan_settings(), now);
        let explained = self.prepare_cause(planned, memory);
        self.publish(explained, judgement_context, evidence, facts, memory)
    }

    /// The shortcut for a group [at rest](rest): updates its view without a new verdict. Returns false for any other.
    fn update_if_at_rest(
        &mut self,
        id: &Name,
        facts: &GroupFacts,
        view: &mut Arc<GroupView>,
        memory: &mut GroupMemory,
    ) -> bool {
        let is_at_rest = rest::try_update_inactive_group(view, facts, memory, &mut self.topic_cache, &self.context);
        if is_at_rest {
            let rebalances = self.track_rebalances(id, facts, None, Some(view), memory);
            Arc::make_mut(view).rebalances = rebalances;
        }
        is_at_rest
    }

    /// `partitions` is `None` for a group at rest.
    fn track_rebalances(
        &mut self,
        id: &Name,
        facts: &GroupFacts,
        partitions: Option<&[PartitionPoll<'_>]>,
        previous: Option<&GroupView>,
        memory: &mut GroupMemory,
    ) -> RebalanceSummary {
        if partitions.is_some() {
            self.history.set_session_timeout(id, facts.session_timeout_ms);
        }
        let poll =
            adapters::poll_for_rebalance_history((id, facts), partitions, memory, self.poll_times, &self.context);
        if let Some(poll) = poll {
            self.history.apply_poll(&poll, &facts.members_and_assignments);
        }
        match previous {
            Some(previous) => self.rebalance_summary(id, facts, &previous.rebalances),
            None => self.rebalance_summary(id, facts, &RebalanceSummary::default()),
        }
    }

    /// The group's rebalances so far. The unchanged lists of the `previous` summary are reused.
    pub(super) fn rebalance_summary(
        &self,
        id: &Name,
        facts: &GroupFacts,
        previous: &RebalanceSummary,
    ) -> RebalanceSummary {
        adapters::rebalance_summary(self.history, (id, facts), previous, self.coordinator_log_coverage, &self.context)
    }

    fn plan_settings(&self) -> PlanSettings {
        let preferences = self.context.preferences;
        PlanSettings { assignor: preferences.assignor, drain_within: preferences.drain_within }
    }

    fn prepare_cause(&mut self, group: PlannedGroup, memory: &mut GroupMemory) -> ExplainedGroup {
        let GroupBuildContext { preferences, rules, .. } = self.context;
        let context = CauseContext {
            started: self.view.started,
            bootstrap_address: self.bootstrap_address.as_ref(),
            fetch_quotas: &self.view.cluster.fetch_quotas,
            has_just_switched_cluster: self.view.has_just_switched_cluster(),
            metadata: self.context.cluster_state,
            logs: self.context.partition_offset_histories,
            tracker: &memory.evidence_tracker,
            backlog_history: &memory.backlog_history,
            held_plan: memory.plan.held(),
            capacity: memory.headroom.capacity(),
            settings: AdviceSettings {
                target_drain_time: preferences.drain_within,
                shows_advice: preferences.advice,
                command_config: rules.command_config(),
                has_group_time_lag_threshold: rules.settings_for_group(&group.id).has_group_specific_time_lag_limit,
            },
            now: self.context.now,
        };
        cause::prepare(group, &mut memory.cause, self.shared_causes, context)
    }

    /// Makes the view, notes its events, and packs it if the monitor does that.
    fn publish(
        &mut self,
        group: ExplainedGroup,
        judgement_context: JudgementContext,
        evidence: GroupEvidence,
        facts: &GroupFacts,
        memory: &mut GroupMemory,
    ) -> Arc<GroupView> {
        let context = &self.context;
        let layout = facts.layout(context.cluster_state);
        let packing = self.metadata_if_packed(&group).cloned();
        let metadata = (self.group_metadata)(&group.id);
        let mut view = GroupView { metadata, ..display::view_of(group, facts, memory, context) };
        if let Some(pace) = adapters::rates_and_lag_if_stable(&view, context.now) {
            self.history.pace(&view.id, pace);
        }
        if let Some(started) = context.stream_started_at {
            let subscribed = layout.subscribed_topics.as_ref();
            self.events.extend(memory.event_reporter.new_events(&view, subscribed, context.now, started));
        }
        memory.require_verdict();
        if let Some(metadata) = packing {
            memory.inactive_group_offsets = InactiveGroupOffsets::capture_if_inactive(&view, context);
            view.pack(UnpackInputs {
                group_description: Arc::clone(&facts.members_and_assignments),
                layout: Arc::clone(layout),
                metadata,
                workloads: evidence.workloads,
                judgement_context,
            });
        }
        Arc::new(view)
    }

    fn metadata_if_packed(&self, group: &ObservedGroup) -> Option<&Arc<Snapshot>> {
        self.metadata_for_packed_groups.filter(|_| (1..=MAX_PACKED_PARTITIONS).contains(&group.partitions.len()))
    }
}

/// Takes a moment before lagtop started through the same stages, up to its assessment. It needs no plan and no cause.
pub(super) fn diagnose_past_moment(
    id: &Name,
    facts: &GroupFacts,
    rebalances: RebalanceSummary,
    memory: &mut GroupMemory,
    context: &GroupBuildContext<'_>,
) -> GroupView {
    let polled = PolledPartitions::of((id, facts), &mut CommitAndEndOffsetPairing::default(), context);
    let (observed, evidence) = observe::gather_evidence(id, facts, polled, rebalances, memory, context);
    let input = forecast_input(&observed, &evidence, facts, context);
    let forecast = forecast::forecast_of_past(input);
    let findings = verdict::judge_partitions(&observed, evidence.job_time, context.stream_started_at, context.now);
    let conditions = context.assessment_context();
    let assessment =
        assessment::assess(&observed, &evidence, &forecast, &findings, &mut memory.for_assessment(), &conditions);
    let mut group = ExplainedGroup::default();
    group.assessed = AssessedGroup::new(observed, forecast, findings, assessment);
    display::view_of(group, facts, memory, context)
}

fn forecast_input<'a>(
    group: &'a ObservedGroup,
    evidence: &'a GroupEvidence,
    facts: &'a GroupFacts,
    context: &GroupBuildContext<'a>,
) -> ForecastInput<'a> {
    ForecastInput {
        group,
        description: &facts.members_and_assignments,
        layout: facts.layout(context.cluster_state),
        workloads: &evidence.workloads,
        standalone_workload: Some(&evidence.standalone_workload),
        metadata: context.cluster_state,
    }
}
