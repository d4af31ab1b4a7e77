//! Runs the search for shared causes after a poll, gives each group its cause, and reports when one begins and ends.
//!
//! A view has no field for the causes. Its groups carry theirs, and it shows what Metadata says about the replicas.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use crate::cause;
use crate::cause::shared_cause::{Axis, Commits, Fault, Peers, Place, ReplicaFault, SharedCause, Symptoms, symptoms};
use crate::cause::what_changed::{BrokerHistory, BrokerState, Outage};
use crate::model::{At, Missing, Name, Problem, ReplicaProblem, Scope, Wall};
use crate::rank::{Severity, Verdict};
use crate::rebalances::{GroupEvent, GroupEventKind};
use crate::tuning::EVENT_AFTER;
use crate::view;
use crate::view::{GroupView, View};

/// To either side of a group's onset.
const MAX_ONSET_DISTANCE: Duration = Duration::from_secs(30);

#[derive(Debug, Clone, Default)]
pub(crate) struct SharedCauses {
    symptoms: BTreeMap<Name, Symptoms>,
    /// The cause of each group that has one.
    of_groups: BTreeMap<Name, Arc<SharedCause>>,
    known: Vec<Known>,
    pub brokers: BrokerHistory,
    /// When the trouble of each group began, at the last search. Sorted by time.
    onsets: Vec<(At, Name)>,
}

/// A cause that holds, or did a moment ago.
#[derive(Debug, Clone)]
struct Known {
    cause: Arc<SharedCause>,
    first_seen: At,
    /// As it was when the most groups suffered from it.
    peak: Arc<SharedCause>,
    /// The first search that did not find it any more.
    missing_since: Option<At>,
    /// Its name in the last event.
    reported: Option<&'static str>,
}

impl SharedCauses {
    /// Takes in a group that was just judged, and gives it the cause that it had at the last search. Symptoms stay while
    /// it cannot be read.
    pub(crate) fn observe(&mut self, group: &mut GroupView, now: At, started: Option<Wall>) {
        match symptoms::of(group, now, started) {
            Some(mut symptoms) => {
                let has_stopped = |it: &Symptoms| it.commits == Commits::StandStill;
                let before =
                    self.symptoms.get(&group.id).filter(|before| has_stopped(before) && has_stopped(&symptoms));
                symptoms.has_members |= before.is_some_and(|before| before.has_members);
                self.symptoms.insert(group.id.clone(), symptoms);
            }
            None if group.judgement.verdict == Verdict::Unknown && group.judgement.severity <= Severity::Warn => {}
            None => {
                self.symptoms.remove(&group.id);
                return;
            }
        }
        group.set_shared_cause(self.of_groups.get(&group.id).cloned());
    }

    /// Drops the causes of groups that are no longer watched, without the event that says that they are over.
    pub(crate) fn forget_causes_of(&mut self, groups: &BTreeSet<Name>) {
        for cause in groups.iter().filter_map(|id| self.of_groups.get(id)) {
            self.known.retain(|known| !cause.continues(&known.cause));
        }
    }

    /// How many other groups got into trouble in the same minute as this one, and when the first of them did.
    pub(in crate::cause) fn others_in_same_minute(&self, id: &Name) -> Option<(usize, At)> {
        let onset = self.symptoms.get(id)?.onset?;
        let from = self.onsets.partition_point(|(at, _)| *at < onset.minus(MAX_ONSET_DISTANCE));
        let until = self.onsets.partition_point(|(at, _)| *at <= onset.plus(MAX_ONSET_DISTANCE));
        let mut others = self.onsets[from..until].iter().filter(|(_, other)| other != id);
        let (first, _) = others.next()?;
        Some((1 + others.count(), *first))
    }

    /// Searches, and updates the groups of the view. Returns the events.
    pub(crate) fn search(&mut self, view: &mut View) -> Vec<GroupEvent> {
        let index = |view: &View, id: &Name| view.groups.binary_search_by(|group| group.id.cmp(id)).ok();
        self.symptoms.retain(|id, _| index(view, id).is_some());
        let replicas = self.observe_brokers(view);
        let in_trouble = self.symptoms.iter().filter(|(_, symptoms)| symptoms.is_in_trouble);
        self.onsets = in_trouble.filter_map(|(id, symptoms)| Some((symptoms.onset?, id.clone()))).collect();
        self.onsets.sort_unstable_by_key(|(at, _)| *at);
        let (ids, symptoms): (Vec<&Name>, Vec<&Symptoms>) = self.symptoms.iter().unzip();
        let peers = WellGroups { view, unwell: &self.symptoms, groups: OnceCell::new(), places: Default::default() };
        let found = super::find(replicas, &symptoms, &peers, view.now);
        let before = std::mem::take(&mut self.of_groups);
        for known in &mut self.known {
            known.missing_since.get_or_insert(view.now);
        }
        for (cause, groups) in found {
            let cause = remember(&mut self.known, cause, view.now);
            self.of_groups.extend(groups.into_iter().map(|group| (ids[group].clone(), Arc::clone(&cause))));
        }
        for id in before.keys().chain(self.of_groups.keys()) {
            let cause = self.of_groups.get(id);
            if let Some(index) = index(view, id).filter(|index| view.groups[*index].shared_cause() != cause) {
                Arc::make_mut(&mut view.groups[index]).set_shared_cause(cause.cloned());
            }
        }
        self.observe_connection(view).into_iter().chain(self.events(view)).collect()
    }

    /// Notes whether the cluster answers. Returns the event of an outage that has begun or ended.
    fn observe_connection(&mut self, view: &View) -> Option<GroupEvent> {
        let started = view.started?;
        // A broker that refuses the login is up.
        let lost = view.problems.iter().find(|problem| problem.missing == Missing::Connection && !problem.lasting);
        let outage = self.brokers.observe_connection(lost.map(|lost| started.at(lost.since)), started.at(view.now))?;
        let what = GroupEventKind::of_shared_cause(Outage::NAME, &outage.to_string(), outage.is_over);
        let wall = if outage.is_over { outage.until } else { outage.began };
        Some(GroupEvent { group: Name::default(), wall, log: None, what })
    }

    /// Adds the brokers that are lost or slow to their history. Returns what is wrong with the replicas.
    fn observe_brokers(&mut self, view: &View) -> ReplicaFault {
        let fault = view.replica_fault();
        let Some(started) = view.started else { return fault };
        let slow = view.problems.iter().filter_map(Problem::slow_broker).map(|id| (id, BrokerState::Slow));
        let lost = fault.down.iter().map(|id| (*id, BrokerState::Lost));
        self.brokers.observe(view.cluster.nodes.keys().copied(), lost.chain(slow), started.at(view.now));
        // `None` is the least, so one loss without a time leaves the time of all unknown.
        let first_loss = fault.down.iter().map(|id| self.brokers.lost_at(*id)).min().flatten();
        ReplicaFault { down_since: first_loss.map(|wall| started.when(wall)), ..fault }
    }

    /// A cause is an event once it has held for a moment, when it gets another name, and when it has been gone as long.
    fn events(&mut self, view: &View) -> Vec<GroupEvent> {
        let mut events = Vec::new();
        let mut report = |at: At, cause: &SharedCause, has_ended| {
            let what = GroupEventKind::of_shared_cause(cause.name(), &cause.to_string(), has_ended);
            events.extend(view.wall(at).map(|wall| GroupEvent { group: Name::default(), wall, log: None, what }));
        };
        self.known.retain_mut(|Known { cause, first_seen, missing_since, reported, .. }| {
            let has_held = |since: &At| view.now.since(*since) >= EVENT_AFTER;
            let ended = missing_since.filter(has_held);
            if let Some(at) = ended.filter(|_| reported.is_some()) {
                report(at, cause, true);
            } else if missing_since.is_none() && has_held(first_seen) && *reported != Some(cause.name()) {
                report(if reported.is_some() { view.now } else { *first_seen }, cause, false);
                *reported = Some(cause.name());
            }
            ended.is_none()
        });
        events
    }
}

/// Notes that a cause holds now. It keeps its beginning, which each poll estimates a little differently.
fn remember(known: &mut Vec<Known>, mut cause: SharedCause, now: At) -> Arc<SharedCause> {
    if let Some(known) = known.iter_mut().find(|known| cause.continues(&known.cause)) {
        cause.began = known.cause.began.or(cause.began);
        (known.cause, known.missing_since) = (Arc::new(cause), None);
        if known.cause.groups > known.peak.groups {
            known.peak = Arc::clone(&known.cause);
        }
        return Arc::clone(&known.cause);
    }
    let cause = Arc::new(cause);
    known.push(Known {
        cause: Arc::clone(&cause),
        first_seen: now,
        peak: Arc::clone(&cause),
        missing_since: None,
        reported: None,
    });
    cause
}

struct WellGroups<'a> {
    view: &'a View,
    unwell: &'a BTreeMap<Name, Symptoms>,
    groups: OnceCell<Vec<&'a GroupView>>,
    /// By [`Axis`].
    places: [OnceCell<BTreeMap<Place, usize>>; 3],
}

impl<'a> WellGroups<'a> {
    fn all(&self) -> &[&'a GroupView] {
        let consumes = |it: &&GroupView| symptoms::is_read(it.rates.consumed, it.time_lag);
        let groups = self.view.groups.iter().map(Arc::as_ref).filter(consumes);
        self.groups.get_or_init(|| groups.filter(|it| !self.unwell.contains_key(&it.id)).collect())
    }
}

impl Peers for WellGroups<'_> {
    fn groups(&self) -> usize {
        self.all().len()
    }

    fn places(&self, axis: Axis) -> &BTreeMap<Place, usize> {
        self.places[axis as usize].get_or_init(|| {
            let mut places = BTreeMap::new();
            let mut count = |place: Place| *places.entry(place).or_default() += 1;
            for group in self.all() {
                match axis {
                    Axis::Leader => group.partition_leaders().map(Place::Broker).for_each(&mut count),
                    Axis::Coordinator => group.coordinator.into_iter().map(Place::Broker).for_each(&mut count),
                    Axis::Host => {
                        let hosts = group.member_summaries().filter_map(|member| view::host(member.host));
                        hosts.map(Place::Host).for_each(&mut count);
                    }
                }
            }
            places
        })
    }
}

impl View {
    /// What several groups suffer from, and what is wrong with the cluster. The gravest comes first.
    pub(crate) fn shared_causes(&self) -> Vec<Arc<SharedCause>> {
        let mut causes: Vec<Arc<SharedCause>> = Vec::new();
        for cause in self.groups.iter().filter_map(|group| group.shared_cause()) {
            if !causes.iter().any(|known| Arc::ptr_eq(known, cause) || cause.continues(known)) {
                causes.push(Arc::clone(cause));
            }
        }
        let has_replicas = causes.iter().any(|cause| matches!(cause.fault, Fault::Replicas(_)));
        let replicas = (!has_replicas).then(|| self.replica_fault()).filter(ReplicaFault::is_fault);
        let switched = self.switched.as_ref().filter(|_| cause::is_new_cluster(self));
        let another = switched.map(|it| Fault::AnotherCluster { from: it.from.clone(), to: it.to.clone() });
        causes.extend(
            replicas.map(Fault::Replicas).into_iter().chain(another).map(SharedCause::of_cluster).map(Arc::new),
        );
        causes.sort_by_key(|cause| (cause.groups == 0, !cause.is_of_brokers(), std::cmp::Reverse(cause.groups)));
        causes
    }

    /// The brokers that have replicas of the groups' topics or of `__consumer_offsets`, and are not in the cluster.
    pub(crate) fn missing_brokers(&self) -> BTreeSet<i32> {
        // The rack of a broker that is down is never certain.
        let replicas = self.topics.values().flat_map(|it| it.last_seen.iter().chain(&it.unknown).chain(&it.inferred));
        let is_down = |id: &i32| !self.cluster.nodes.is_empty() && !self.cluster.nodes.contains_key(id);
        replicas.copied().chain(self.out_of_sync()).filter(is_down).collect()
    }

    fn out_of_sync(&self) -> impl Iterator<Item = i32> {
        let kinds = [ReplicaProblem::OutOfSync, ReplicaProblem::SpareOutOfSync];
        kinds.into_iter().flat_map(|kind| self.replica_problems(kind)).filter_map(|scope| match scope {
            Scope::Broker(id) => Some(*id),
            _ => None,
        })
    }

    fn replica_problems(&self, kind: ReplicaProblem) -> impl Iterator<Item = &Scope> {
        self.problems.iter().filter(move |it| ReplicaProblem::of(&it.missing) == Some(kind)).map(|it| &it.scope)
    }

    fn replica_fault(&self) -> ReplicaFault {
        ReplicaFault {
            down: self.missing_brokers().into_iter().collect(),
            out_of_sync: self.out_of_sync().filter(|id| self.cluster.nodes.contains_key(id)).collect(),
            under_min_isr: self.problems.iter().filter_map(Problem::starved_topic).cloned().collect(),
            commits_are_safe: self.replica_problems(ReplicaProblem::SpareOutOfSync).next().is_some(),
            ..ReplicaFault::default()
        }
    }
}

impl SharedCauses {
    /// The outages of the last hour, oldest first.
    pub(crate) fn outages(&self) -> &[Outage] {
        &self.brokers.troubles.outages
    }

    /// The shared causes that hold and have lasted for long enough to be an event, each with when it was first seen.
    pub(crate) fn confirmed_causes(&self) -> impl Iterator<Item = (At, &Arc<SharedCause>)> {
        let confirmed = self.known.iter().filter(|known| known.reported.is_some() && known.missing_since.is_none());
        confirmed.map(|known| (known.first_seen, &known.peak))
    }
}
