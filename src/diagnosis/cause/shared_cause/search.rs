//! Keeps the symptoms of all groups for the search for shared causes, and reports when such a cause begins and ends.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use super::{CommitProgress, HealthyPeers, ReplicaFault, SharedCause, Symptoms, symptoms};
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::cause::lag_rise::LagRise;
use crate::diagnosis::cause::what_changed::{BrokerHistory, BrokerState, Outage};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind};
use crate::diagnosis::tuning::EVENT_DEBOUNCE_TIME;
use crate::model::{At, Broker, Missing, Name, Problem, Wall};

/// Two groups count as getting into trouble "in the same minute" if their trouble began at most this far apart.
const SAME_MINUTE_TOLERANCE: Duration = Duration::from_secs(30);

/// The state of the search for shared causes, which is kept from poll to poll.
#[derive(Debug, Clone, Default)]
pub(crate) struct SharedCauseTracker {
    symptoms_by_group: BTreeMap<Name, Symptoms>,
    /// The shared cause of each affected group, by group id.
    cause_by_group: BTreeMap<Name, Arc<SharedCause>>,
    tracked_causes: Vec<TrackedCause>,
    pub broker_history: BrokerHistory,
    /// When the trouble of each group began, with the group id, as of the last search. Sorted by time.
    group_trouble_start_times: Vec<(At, Name)>,
}

/// What the search needs to know about the cluster after a poll.
pub(crate) struct ClusterPoll<'a> {
    pub now: At,
    /// The wall clock at time 0; `None` before the first frame.
    pub started: Option<Wall>,
    pub poll_interval: Duration,
    /// The brokers that are up, by id.
    pub brokers: &'a BTreeMap<i32, Broker>,
    pub problems: &'a [Problem],
}

/// A shared cause that is active, or that ended too recently to be reported as over.
#[derive(Debug, Clone)]
struct TrackedCause {
    cause: Arc<SharedCause>,
    first_seen: At,
    /// The cause as it was when it affected the most groups.
    cause_at_most_groups_affected: Arc<SharedCause>,
    /// The time of the first search that no longer found the cause.
    missing_since: Option<At>,
    /// The kind of cause, such as `broker_down`, that the last event about this cause reported. `None` before the first
    /// event.
    last_reported_kind_name: Option<&'static str>,
}

impl SharedCauseTracker {
    /// Records the symptoms of a group that has just got its verdict, and returns its cause from the last
    /// search. A troubled group keeps its old symptoms while its verdict is unknown.
    pub(crate) fn record_group_symptoms(
        &mut self,
        group: &AssessedGroup,
        lag_rise: Option<&LagRise>,
        now: At,
        started: Option<Wall>,
    ) -> Option<Arc<SharedCause>> {
        let judgement = &group.judgement;
        match symptoms::symptoms_of_group(group, lag_rise, now, started) {
            Some(mut symptoms) => {
                let has_stopped = |candidate: &Symptoms| candidate.commit_progress == CommitProgress::StandStill;
                let before = self
                    .symptoms_by_group
                    .get(&group.id)
                    .filter(|before| has_stopped(before) && has_stopped(&symptoms));
                symptoms.has_members |= before.is_some_and(|before| before.has_members);
                self.symptoms_by_group.insert(group.id.clone(), symptoms);
            }
            None if judgement.verdict == Verdict::Unknown && judgement.severity <= Severity::Warn => {}
            None => {
                self.symptoms_by_group.remove(&group.id);
                return None;
            }
        }
        self.cause_by_group.get(&group.id).cloned()
    }

    /// Forgets the shared causes of groups that lagtop no longer watches, without reporting those causes as over.
    pub(crate) fn forget_causes_of(&mut self, groups: &BTreeSet<Name>) {
        for cause in groups.iter().filter_map(|id| self.cause_by_group.get(id)) {
            self.tracked_causes.retain(|tracked| !cause.is_same_fault_as(&tracked.cause));
        }
    }

    /// How many other groups got into trouble in the same minute as this one, and when the first of them did.
    pub(in crate::diagnosis::cause) fn other_groups_hit_in_same_minute(&self, id: &Name) -> Option<(usize, At)> {
        let onset = self.symptoms_by_group.get(id)?.trouble_began_at?;
        let from = self.group_trouble_start_times.partition_point(|(at, _)| *at < onset.minus(SAME_MINUTE_TOLERANCE));
        let until = self.group_trouble_start_times.partition_point(|(at, _)| *at <= onset.plus(SAME_MINUTE_TOLERANCE));
        let mut others = self.group_trouble_start_times[from..until].iter().filter(|(_, other)| other != id);
        let (first, _) = others.next()?;
        Some((1 + others.count(), *first))
    }

    /// Readies a search after a poll, and returns what is wrong with the replicas.
    pub(crate) fn begin_search(
        &mut self,
        cluster: &ClusterPoll<'_>,
        replicas: ReplicaFault,
        is_watched: impl Fn(&Name) -> bool,
    ) -> ReplicaFault {
        self.symptoms_by_group.retain(|id, _| is_watched(id));
        let in_trouble = self.symptoms_by_group.iter().filter(|(_, symptoms)| symptoms.is_in_trouble);
        self.group_trouble_start_times =
            in_trouble.filter_map(|(id, symptoms)| Some((symptoms.trouble_began_at?, id.clone()))).collect();
        self.group_trouble_start_times.sort_by_key(|(at, _)| *at);
        self.observe_brokers(cluster, replicas)
    }

    pub(crate) fn has_symptoms(&self, group: &Name) -> bool {
        self.symptoms_by_group.contains_key(group)
    }

    /// The causes that groups share now, each with the ids of its groups.
    pub(crate) fn search(
        &self,
        replicas: ReplicaFault,
        peers: &impl HealthyPeers,
        now: At,
    ) -> Vec<(SharedCause, Vec<Name>)> {
        let (ids, symptoms): (Vec<&Name>, Vec<&Symptoms>) = self.symptoms_by_group.iter().unzip();
        let found = super::find_shared_causes(replicas, &symptoms, peers, now).into_iter();
        found.map(|(cause, groups)| (cause, groups.into_iter().map(|group| ids[group].clone()).collect())).collect()
    }

    /// Takes in the result of a search, and calls `assign` for each group that has or had a cause. Returns an event for
    /// each cause or outage that began or ended.
    pub(crate) fn end_search(
        &mut self,
        found: Vec<(SharedCause, Vec<Name>)>,
        cluster: &ClusterPoll<'_>,
        mut assign: impl FnMut(&Name, Option<&Arc<SharedCause>>),
    ) -> Vec<GroupEvent> {
        let before = std::mem::take(&mut self.cause_by_group);
        for tracked in &mut self.tracked_causes {
            tracked.missing_since.get_or_insert(cluster.now);
        }
        for (cause, groups) in found {
            let cause = track_cause(&mut self.tracked_causes, cause, cluster.now);
            self.cause_by_group.extend(groups.into_iter().map(|id| (id, Arc::clone(&cause))));
        }
        for id in before.keys().chain(self.cause_by_group.keys()) {
            assign(id, self.cause_by_group.get(id));
        }
        self.observe_connection(cluster).into_iter().chain(self.report_cause_changes(cluster)).collect()
    }

    /// Records whether the cluster answers lagtop. Returns an event if an outage has just begun or ended.
    fn observe_connection(&mut self, cluster: &ClusterPoll<'_>) -> Option<GroupEvent> {
        let started = cluster.started?;
        // A broker that refuses the login is up.
        let lost = cluster.problems.iter().find(|problem| problem.missing == Missing::Connection && !problem.lasting);
        let outage =
            self.broker_history.observe_connection(lost.map(|lost| started.at(lost.since)), started.at(cluster.now))?;
        let what = GroupEventKind::SharedCause {
            name: Outage::EVENT_NAME,
            text: outage.to_string(),
            has_ended: outage.is_over,
        };
        let wall = if outage.is_over { outage.ended_or_last_seen_at } else { outage.began };
        Some(GroupEvent { group: Name::default(), wall, log: None, what })
    }

    /// Adds the brokers that are lost or slow to their history. Returns what is wrong with the replicas.
    fn observe_brokers(&mut self, cluster: &ClusterPoll<'_>, fault: ReplicaFault) -> ReplicaFault {
        let Some(started) = cluster.started else { return fault };
        let slow = cluster.problems.iter().filter_map(Problem::slow_broker).map(|id| (id, BrokerState::Slow));
        let lost = fault.down_broker_ids.iter().map(|id| (*id, BrokerState::Lost));
        self.broker_history.record_broker_states(
            cluster.brokers.keys().copied(),
            lost.chain(slow),
            cluster.poll_interval,
            started.at(cluster.now),
        );
        // `None` is the least, so one loss without a time leaves the time of all unknown.
        let first_loss = fault.down_broker_ids.iter().map(|id| self.broker_history.lost_at(*id)).min().flatten();
        ReplicaFault { down_since: first_loss.map(|wall| started.when(wall)), ..fault }
    }

    /// Returns an event for each shared cause that has lasted for [`EVENT_DEBOUNCE_TIME`], has changed its kind, or has
    /// been gone for that long.
    fn report_cause_changes(&mut self, cluster: &ClusterPoll<'_>) -> Vec<GroupEvent> {
        let mut events = Vec::new();
        let mut report = |at: At, cause: &SharedCause, has_ended| {
            let what = GroupEventKind::SharedCause { name: cause.kind_name(), text: cause.to_string(), has_ended };
            events.extend(cluster.started.map(|started| GroupEvent {
                group: Name::default(),
                wall: started.at(at),
                log: None,
                what,
            }));
        };
        self.tracked_causes.retain_mut(
            |TrackedCause { cause, first_seen, missing_since, last_reported_kind_name: reported_name, .. }| {
                let has_held = |since: &At| cluster.now.since(*since) >= EVENT_DEBOUNCE_TIME;
                let ended = missing_since.filter(has_held);
                if let Some(at) = ended
                    && reported_name.is_some()
                {
                    report(at, cause, true);
                } else if missing_since.is_none() && has_held(first_seen) && *reported_name != Some(cause.kind_name()) {
                    report(if reported_name.is_some() { cluster.now } else { *first_seen }, cause, false);
                    *reported_name = Some(cause.kind_name());
                }
                ended.is_none()
            },
        );
        events
    }
}

/// Records that a cause is active now. A known cause keeps its start time, because each poll estimates that time a
/// little differently.
fn track_cause(tracked: &mut Vec<TrackedCause>, mut cause: SharedCause, now: At) -> Arc<SharedCause> {
    if let Some(tracked) = tracked.iter_mut().find(|tracked| cause.is_same_fault_as(&tracked.cause)) {
        cause.began = tracked.cause.began.or(cause.began);
        (tracked.cause, tracked.missing_since) = (Arc::new(cause), None);
        if tracked.cause.affected_group_count > tracked.cause_at_most_groups_affected.affected_group_count {
            tracked.cause_at_most_groups_affected = Arc::clone(&tracked.cause);
        }
        return Arc::clone(&tracked.cause);
    }
    let cause = Arc::new(cause);
    tracked.push(TrackedCause {
        cause: Arc::clone(&cause),
        first_seen: now,
        cause_at_most_groups_affected: Arc::clone(&cause),
        missing_since: None,
        last_reported_kind_name: None,
    });
    cause
}

impl SharedCauseTracker {
    /// The outages of the last hour, oldest first.
    pub(crate) fn outages(&self) -> &[Outage] {
        &self.broker_history.troubles.outages
    }

    /// The active shared causes that have lasted long enough to be reported, each with the time when lagtop first saw
    /// it.
    pub(crate) fn confirmed_causes(&self) -> impl Iterator<Item = (At, &Arc<SharedCause>)> {
        let confirmed = self
            .tracked_causes
            .iter()
            .filter(|tracked| tracked.last_reported_kind_name.is_some() && tracked.missing_since.is_none());
        confirmed.map(|tracked| (tracked.first_seen, &tracked.cause_at_most_groups_affected))
    }
}
