//! One pass over the groups after a snapshot. Each group is built, judged and published before the next one, so that its
//! data is read from memory once, and its old view is freed in time for the next group to use the space.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::vec;

use foldhash::HashMap;

use super::facts::{GroupFacts, GroupTable};
use super::group::adapters::{self, Polls};
use super::group::context::BuildContext;
use super::group::partitions::PolledPartitions;
use super::group::{self, Built, Detail};
use super::memory::GroupMemory;
use super::metadata::MetadataWatch;
use super::past;
use super::rest::{self, Rest, TopicCache};
use super::resume::Unlisted;
use super::selection::Selection;
use super::succession::ExpiredGroups;
use crate::cause::lag_rise;
use crate::cause::shared_cause::search::SharedCauses;
use crate::cause::what_changed;
use crate::cause::{self, Disturbance, Wishes, changes};
use crate::model::{Name, NoPast, Snapshot};
use crate::plan::HeldFigures;
use crate::rank::Verdict;
use crate::rebalances::{GroupEvent, History, Reach};
use crate::view::packed::{self, Sources};
use crate::view::{GroupView, View};

/// Receives each rebuilt group before the view is complete.
pub(crate) type OnGroup<'a> = &'a mut dyn FnMut(&Arc<GroupView>);

pub(super) struct Refresh<'a> {
    pub context: BuildContext<'a>,
    pub groups: &'a GroupTable,
    /// The new view, without its groups.
    pub view: &'a View,
    pub watch: &'a MetadataWatch,
    pub no_past: &'a BTreeMap<Name, NoPast>,
    pub polls: Polls,
    pub reach: Reach,
    /// The brokers and the topics, if groups are packed.
    pub packing: Option<&'a Arc<Snapshot>>,
    pub on_screen: &'a [Name],
    pub topic_cache: TopicCache,
    /// The snapshot ends a poll. Otherwise it only has news from the coordinator log.
    pub ends_poll: bool,
    pub expired: &'a mut ExpiredGroups,
    pub unlisted: &'a mut Unlisted,
    pub selection: &'a Selection,
    pub shared_causes: &'a mut SharedCauses,
    pub history: &'a mut History,
    /// The events that the verdicts of this pass have caused.
    pub events: Vec<GroupEvent>,
}

impl Refresh<'_> {
    /// Returns the groups of the new view. `touched` have new data or are gone, and `new_metadata` have another metadata
    /// view. Both lists of groups are sorted by id.
    pub(super) fn run(
        mut self,
        previous: Vec<Arc<GroupView>>,
        memories: &mut HashMap<Name, Box<GroupMemory>>,
        (touched, new_metadata): (&BTreeSet<Name>, &BTreeSet<Name>),
        on_group: OnGroup<'_>,
    ) -> Vec<Arc<GroupView>> {
        let new_history = self.history.take_changed();
        // The time since a rebalance changes a verdict, too.
        let is_ageing =
            |view: &&Arc<GroupView>| self.ends_poll && !touched.contains(&view.id) && view.rebalances.moves_on();
        let ageing: Vec<Name> = previous.iter().filter(is_ageing).map(|view| view.id.clone()).collect();
        let named: BTreeSet<&Name> = touched.iter().chain(new_metadata).chain(&new_history).chain(&ageing).collect();
        let mut groups = Vec::with_capacity(previous.len());
        let mut previous = previous.into_iter();
        for id in named {
            let mut before = take_until(id, &mut previous, &mut groups);
            if !touched.contains(id) {
                let Some(mut view) = before else { continue };
                if new_metadata.contains(id) {
                    let view = Arc::make_mut(&mut view);
                    view.packed.iter_mut().for_each(|packed| packed.forget_unpacked());
                    view.metadata = self.watch.of(id).cloned().unwrap_or_default();
                }
                if (new_history.contains(id) || ageing.binary_search(id).is_ok())
                    && let Some((group, memory)) = self.groups.get(id).zip(memories.get_mut(id))
                    && adapters::summary(self.history, (id, group), &view.rebalances, self.reach, &self.context)
                        != view.rebalances
                {
                    view = self.rebuild(id, group, Some(view), memory);
                    on_group(&view);
                }
                groups.push(view);
                continue;
            }
            if let Some((id, group)) = self.groups.get_key_value(id) {
                let memory = memories.entry(id.clone()).or_default();
                if let Some(usage) = before.is_none().then(|| self.expired.take(id)).flatten() {
                    memory.tracker.usage = usage;
                }
                memory.rest.take_if(|_| new_history.contains(id) || new_metadata.contains(id) || self.is_shown(id));
                let updated = before.take_if(|view| self.update(id, group, view, memory));
                let view = updated.unwrap_or_else(|| self.rebuild(id, group, before, memory));
                on_group(&view);
                groups.push(view);
                continue;
            }
            if self.selection.is_deselected(id) {
                continue;
            }
            // A new collector knows no groups until it has listed them. Their incidents must outlast that.
            let facts = self.context.facts;
            if facts.progress.is_none_or(|it| it.all_seen)
                && facts.listing.is_none_or(|listing| listing.complete)
                && let Some(memory) = memories.remove(id)
            {
                self.unlisted.remove(id, &memory, self.view.started.unwrap_or_default(), self.view.now);
                if let Some(usage) = memory.tracker.into_expired() {
                    self.expired.insert(id, usage, self.view.now);
                }
            }
            if before.is_some() {
                self.history.gone(id, self.view.wall(self.view.now));
                self.history.set_session_timeout(id, None);
            }
        }
        groups.extend(previous);
        // The views already have what the polls added to the history. They get the new events in the next pass.
        self.history.take_changed();
        self.events.into_iter().for_each(|event| self.history.add(event));
        groups
    }

    fn is_shown(&self, id: &Name) -> bool {
        self.on_screen.binary_search(id).is_ok()
    }

    /// Brings the view of a group at rest up to date. Returns false if it must be rebuilt instead.
    fn update(&mut self, id: &Name, group: &GroupFacts, view: &mut Arc<GroupView>, memory: &mut GroupMemory) -> bool {
        let context = self.context;
        if !rest::update(view, group, memory, &mut self.topic_cache, &context) {
            return false;
        }
        if let Some(poll) = adapters::poll((id, group), None, memory, self.polls, &context) {
            self.history.poll_flat(&poll, &group.described);
        }
        let summary = adapters::summary(self.history, (id, group), &view.rebalances, self.reach, &context);
        Arc::make_mut(view).rebalances = summary;
        true
    }

    fn rebuild(
        &mut self,
        id: &Name,
        group: &GroupFacts,
        before: Option<Arc<GroupView>>,
        memory: &mut GroupMemory,
    ) -> Arc<GroupView> {
        let context = self.context;
        let BuildContext { facts, now, started, preferences, rules, .. } = context;
        let settings = rules.of(id);
        self.history.set_session_timeout(id, group.session_timeout_ms);
        let rows = PolledPartitions::of((id, group), &mut memory.late, &context);
        if let Some(poll) = adapters::poll((id, group), Some(&rows.polls), memory, self.polls, &context) {
            self.history.poll_flat(&poll, &group.described);
        }
        let summary =
            adapters::summary(self.history, (id, group), &before.unwrap_or_default().rebalances, self.reach, &context);
        let packing = self.packing.filter(|_| (1..=packed::MAX_PARTITIONS).contains(&rows.polls.len()));
        let detail = if packing.is_some() { Detail::Figures } else { Detail::Whole };
        let Built { mut view, speeds, judged_at } =
            group::build((id, group), rows, summary, memory, (&context, detail));
        view.no_past = past::unknown(self.no_past, &view.partitions);
        view.metadata = self.watch.of(id).cloned().unwrap_or_default();
        if let Some(pace) = adapters::pace(&view, now) {
            self.history.pace(id, pace);
        }
        memory.experience.observe(&mut view, now);
        memory.plan = HeldFigures::after(memory.plan.take(), &mut view, now, preferences.drain_within);
        view.set_ownership(settings.ownership.clone());
        if let Some(started) = started {
            let cluster = &self.shared_causes.brokers.troubles;
            view.lag_rise = lag_rise::explain(&mut memory.flow, &view, &cluster.outages, started);
            view.changes = changes::of_group(&memory.flow, &view, judged_at.membership.count, cluster, started, now);
            memory.experience.check_promise(&mut view, memory.plan.as_ref(), started.at(now));
            self.events.extend(memory.events.look(&view, group.layout(facts).subscribed.as_ref(), now, started));
        }
        self.shared_causes.observe(&mut view, now, started);
        memory.disturbed = self.view.wall(now).zip(Disturbance::of(&view)).or(memory.disturbed);
        let is_healthy_job = view.runs_on_schedule() && view.judgement.verdict == Verdict::Ok;
        if !cause::is_new_cluster(self.view) && !is_healthy_job {
            let brokers = &self.shared_causes.brokers;
            let wishes = Wishes {
                drain_within: preferences.drain_within,
                shows_advice: preferences.advice,
                has_own_limit: settings.has_own_limit,
            };
            view.enable_advice((&memory.tracker, memory.disturbed), &facts.topics, (self.view, brokers), wishes);
        }
        if let Some(started) = started {
            memory.coordinators.observe(view.coordinator, started.at(now));
            let changed = what_changed::of_group(&view, memory.coordinators, (self.shared_causes, facts), started, now);
            view.set_what_changed(changed);
        }
        memory.rest = packing.and_then(|_| Rest::of(&view, &context));
        if let Some(metadata) = packing.cloned() {
            let (layout, group) = (Arc::clone(group.layout(facts)), Arc::clone(&group.described));
            view.pack(Sources { group, layout, metadata, speeds, judged_at });
        }
        Arc::new(view)
    }
}

/// Moves the groups before `id` to `passed`, and returns the one with that id. It reads few of them.
fn take_until(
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
