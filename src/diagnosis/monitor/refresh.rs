//! One pass over the groups after a snapshot. Each group is built, judged and published before the next one. That way
//! its data is read from memory once, and its old view is freed in time for the next group to reuse the memory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::vec;

use foldhash::HashMap;

use super::facts::{GroupFacts, GroupsById};
use super::group::adapters::{self, PollTimes};
use super::group::context::GroupBuildContext;
use super::group::partitions::PolledPartitions;
use super::group::{self, BuiltGroup, DetailLevel};
use super::memory::GroupMemory;
use super::metadata::MetadataWatch;
use super::past;
use super::rest::{self, InactiveGroupOffsets, PolledTopicCache};
use super::resume::UnlistedGroups;
use super::selection::GroupSelectionTracker;
use super::succession::ExpiredGroups;
use crate::diagnosis::cause::shared_cause::search::SharedCauseTracker;
use crate::diagnosis::cause::{self, AdviceSettings, Disturbance, changes, lag_rise, what_changed};
use crate::diagnosis::plan::StablePlanInputs;
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::{GroupEvent, History, Reach};
use crate::diagnosis::view::packed::{self, UnpackInputs};
use crate::diagnosis::view::{GroupView, View};
use crate::model::{Name, NoPast, Snapshot};

/// A callback that receives each group as soon as the group is rebuilt, before the view is complete.
pub(crate) type RebuiltGroupCallback<'a> = &'a mut dyn FnMut(&Arc<GroupView>);

/// The inputs and the state of one pass over the groups after a snapshot.
pub(super) struct RefreshPass<'a> {
    pub context: GroupBuildContext<'a>,
    pub groups: &'a GroupsById,
    /// The new view, without its groups.
    pub view: &'a View,
    pub metadata_watch: &'a MetadataWatch,
    pub topics_without_history: &'a BTreeMap<Name, NoPast>,
    pub poll_times: PollTimes,
    pub coordinator_log_coverage: Reach,
    /// The broker and topic metadata that is shared by all groups stored in compact (packed) form; `None` if the
    /// monitor does not use that form.
    pub metadata_for_packed_groups: Option<&'a Arc<Snapshot>>,
    pub groups_on_screen: &'a [Name],
    pub topic_cache: PolledTopicCache,
    /// Whether the snapshot completes a poll. Other snapshots bring only changes from the coordinator log.
    pub snapshot_completes_poll: bool,
    pub expired_groups: &'a mut ExpiredGroups,
    pub unlisted_groups: &'a mut UnlistedGroups,
    pub selection: &'a GroupSelectionTracker,
    pub shared_causes: &'a mut SharedCauseTracker,
    pub rebalance_and_event_history: &'a mut History,
    /// The events, such as verdict changes, that rebuilding the groups has produced so far.
    pub events: Vec<GroupEvent>,
}

impl RefreshPass<'_> {
    /// Returns the groups of the new view, sorted by id like `previous`. `touched` names the groups that have new data
    /// or are gone, and `new_metadata` the groups whose metadata view changed.
    pub(super) fn run(
        mut self,
        previous: Vec<Arc<GroupView>>,
        memories: &mut HashMap<Name, Box<GroupMemory>>,
        (touched, new_metadata): (&BTreeSet<Name>, &BTreeSet<Name>),
        on_group: RebuiltGroupCallback<'_>,
    ) -> Vec<Arc<GroupView>> {
        let new_history = self.rebalance_and_event_history.take_changed();
        // The time since a rebalance changes a verdict, too.
        let is_ageing = |view: &&Arc<GroupView>| {
            self.snapshot_completes_poll && !touched.contains(&view.id) && view.rebalances.moves_on()
        };
        let ageing: Vec<Name> = previous.iter().filter(is_ageing).map(|view| view.id.clone()).collect();
        let named: BTreeSet<&Name> = touched.iter().chain(new_metadata).chain(&new_history).chain(&ageing).collect();
        let mut groups = Vec::with_capacity(previous.len());
        let mut previous = previous.into_iter();
        for id in named {
            let mut before = advance_to_group(id, &mut previous, &mut groups);
            if !touched.contains(id) {
                let Some(mut view) = before else { continue };
                if new_metadata.contains(id) {
                    let view = Arc::make_mut(&mut view);
                    view.packed.iter_mut().for_each(|packed| packed.drop_cached_unpacked_view());
                    view.metadata = self.metadata_watch.of(id).cloned().unwrap_or_default();
                }
                if (new_history.contains(id) || ageing.binary_search(id).is_ok())
                    && let Some((group, memory)) = self.groups.get(id).zip(memories.get_mut(id))
                    && adapters::rebalance_summary(
                        self.rebalance_and_event_history,
                        (id, group),
                        &view.rebalances,
                        self.coordinator_log_coverage,
                        &self.context,
                    ) != view.rebalances
                {
                    view = self.rebuild_group(id, group, Some(view), memory);
                    on_group(&view);
                }
                groups.push(view);
                continue;
            }
            if let Some((id, group)) = self.groups.get_key_value(id) {
                let memory = memories.entry(id.clone()).or_default();
                if before.is_none()
                    && let Some(usage) = self.expired_groups.take(id)
                {
                    memory.evidence_tracker.usage = usage;
                }
                if memory.inactive_group_offsets.is_some()
                    && (new_history.contains(id) || new_metadata.contains(id) || self.is_on_screen(id))
                {
                    memory.inactive_group_offsets = None;
                }
                let updated = before.take_if(|view| self.try_update_inactive_group(id, group, view, memory));
                let view = updated.unwrap_or_else(|| self.rebuild_group(id, group, before, memory));
                on_group(&view);
                groups.push(view);
                continue;
            }
            if self.selection.is_deselected(id) {
                continue;
            }
            // A new collector knows no groups until it has listed them. Their incidents must outlast that.
            let cluster_state = self.context.cluster_state;
            if cluster_state.progress.is_none_or(|progress| progress.all_seen)
                && cluster_state.listing.is_none_or(|listing| listing.complete)
                && let Some(memory) = memories.remove(id)
            {
                self.unlisted_groups.remember_if_critical(
                    id,
                    &memory,
                    self.view.started.unwrap_or_default(),
                    self.view.now,
                );
                if let Some(usage) = memory.evidence_tracker.into_usage_if_records_unread() {
                    self.expired_groups.insert(id, usage, self.view.now);
                }
            }
            if before.is_some() {
                self.rebalance_and_event_history.gone(id, self.view.wall(self.view.now));
                self.rebalance_and_event_history.set_session_timeout(id, None);
            }
        }
        groups.extend(previous);
        // The views already have what the polls added to the history. They get the new events in the next pass.
        self.rebalance_and_event_history.take_changed();
        self.events.into_iter().for_each(|event| self.rebalance_and_event_history.add(event));
        groups
    }

    fn is_on_screen(&self, id: &Name) -> bool {
        self.groups_on_screen.binary_search(id).is_ok()
    }

    /// Updates the view of an inactive group without computing a new verdict. Returns false if the group must be
    /// rebuilt instead.
    fn try_update_inactive_group(
        &mut self,
        id: &Name,
        group: &GroupFacts,
        view: &mut Arc<GroupView>,
        memory: &mut GroupMemory,
    ) -> bool {
        let context = self.context;
        if !rest::try_update_inactive_group(view, group, memory, &mut self.topic_cache, &context) {
            return false;
        }
        if let Some(poll) = adapters::poll_for_rebalance_history((id, group), None, memory, self.poll_times, &context) {
            self.rebalance_and_event_history.apply_poll_with_assignments(&poll, &group.members_and_assignments);
        }
        let summary = adapters::rebalance_summary(
            self.rebalance_and_event_history,
            (id, group),
            &view.rebalances,
            self.coordinator_log_coverage,
            &context,
        );
        Arc::make_mut(view).rebalances = summary;
        true
    }

    fn rebuild_group(
        &mut self,
        id: &Name,
        group: &GroupFacts,
        before: Option<Arc<GroupView>>,
        memory: &mut GroupMemory,
    ) -> Arc<GroupView> {
        let context = self.context;
        let GroupBuildContext { cluster_state, now, stream_started_at: started, preferences, rules, .. } = context;
        let settings = rules.settings_for_group(id);
        self.rebalance_and_event_history.set_session_timeout(id, group.session_timeout_ms);
        let rows = PolledPartitions::of((id, group), &mut memory.commit_and_end_offset_pairing, &context);
        if let Some(poll) = adapters::poll_for_rebalance_history(
            (id, group),
            Some(&rows.partition_polls),
            memory,
            self.poll_times,
            &context,
        ) {
            self.rebalance_and_event_history.apply_poll_with_assignments(&poll, &group.members_and_assignments);
        }
        let summary = adapters::rebalance_summary(
            self.rebalance_and_event_history,
            (id, group),
            &before.unwrap_or_default().rebalances,
            self.coordinator_log_coverage,
            &context,
        );
        let has_packable_size = (1..=packed::MAX_PACKED_PARTITIONS).contains(&rows.partition_polls.len());
        let packing = if has_packable_size { self.metadata_for_packed_groups } else { None };
        let detail = if packing.is_some() { DetailLevel::Summary } else { DetailLevel::Complete };
        let BuiltGroup { mut view, workloads, judgement_context: judged_at } =
            group::build_group_view((id, group), rows, summary, memory, (&context, detail));
        view.no_past = past::topics_without_history(self.topics_without_history, &view.partitions);
        view.metadata = self.metadata_watch.of(id).cloned().unwrap_or_default();
        if let Some(pace) = adapters::rates_and_lag_if_stable(&view, now) {
            self.rebalance_and_event_history.pace(id, pace);
        }
        memory.stable_plan_inputs = StablePlanInputs::keep_or_renew_after_poll(
            memory.stable_plan_inputs.take(),
            &mut view,
            now,
            preferences.drain_within,
        );
        view.set_ownership(settings.ownership.clone());
        if let Some(started) = started {
            let cluster = &self.shared_causes.broker_history.troubles;
            view.lazy_advice.input_past = memory.input_past_of(&view, context.partition_offset_histories, started, now);
            view.lag_rise = lag_rise::explain_group_lag_rise(
                &mut memory.produce_and_consume_history,
                &view,
                &cluster.outages,
                started,
            );
            view.changes = changes::membership_changes_of_group(
                &memory.produce_and_consume_history,
                &view,
                judged_at.membership.member_count,
                cluster,
                started,
                now,
            );
            memory.consumer_observations.check_last_change_against_forecast(
                &mut view,
                memory.stable_plan_inputs.as_ref(),
                started.at(now),
            );
            self.events.extend(memory.event_reporter.new_events(
                &view,
                group.layout(cluster_state).subscribed_topics.as_ref(),
                now,
                started,
            ));
        }
        self.shared_causes.record_group_symptoms(&mut view, now, started);
        memory.last_disturbance =
            self.view.wall(now).zip(Disturbance::currently_blocking(&view)).or(memory.last_disturbance);
        let is_healthy_job = view.runs_on_schedule() && view.judgement.verdict == Verdict::Ok;
        if !cause::has_just_switched_cluster(self.view) && !is_healthy_job {
            let brokers = &self.shared_causes.broker_history;
            let wishes = AdviceSettings {
                target_drain_time: preferences.drain_within,
                shows_advice: preferences.advice,
                command_config: context.rules.command_config(),
                has_group_time_lag_threshold: settings.has_group_specific_time_lag_limit,
            };
            view.enable_advice(
                (&memory.evidence_tracker, memory.last_disturbance),
                (&cluster_state.topics, context.partition_offset_histories),
                (self.view, brokers),
                wishes,
            );
        }
        if let Some(started) = started {
            memory.coordinator_history.observe(view.coordinator, started.at(now));
            let changed = what_changed::incident_timeline_of_group(
                &view,
                memory.coordinator_history,
                (self.shared_causes, cluster_state),
                started,
                now,
            );
            view.set_incident_timeline(changed);
        }
        memory.inactive_group_offsets = packing
            .and_then(|_| InactiveGroupOffsets::capture_if_inactive(&view, group.layout(cluster_state), &context));
        if let Some(metadata) = packing.cloned() {
            let (layout, group) = (Arc::clone(group.layout(cluster_state)), Arc::clone(&group.members_and_assignments));
            view.pack(UnpackInputs {
                group_description: group,
                layout,
                metadata,
                workloads,
                judgement_context: judged_at,
            });
        }
        Arc::new(view)
    }
}

/// Advances the sorted iterator `groups` to the group with this id, and returns that group if it is present. The
/// skipped groups are appended to `passed`.
fn advance_to_group(
    id: &Name,
    groups: &mut vec::IntoIter<Arc<GroupView>>,
    passed: &mut Vec<Arc<GroupView>>,
) -> Option<Arc<GroupView>> {
    // A poll names nearly every group.
    if groups.as_slice().first()?.id < *id {
        let count = groups.as_slice().partition_point(|group| group.id < *id);
        passed.extend(groups.take(count));
    }
    if groups.as_slice().first()?.id == *id { groups.next() } else { None }
}
