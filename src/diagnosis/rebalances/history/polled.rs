//! What polls show of rebalances.
//!
//! For classic groups they show how long a rebalance was prepared, which no record says. If lagtop cannot read
//! `__consumer_offsets`, the rebalances themselves come from the differences between polls. All changes between two
//! polls count as one rebalance, so their number is exact only while the group epoch rises one step at a time.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use super::draft::PendingRebalance;
use super::finished::{FinishedRebalances, rebalance_event};
use super::group::GroupHistory;
use super::members::{MembersById, TrackedMember, find_same_member, have_same_members, restarted_static_members};
use super::observed::ObservedRebalance;
use super::polled_state::{Committed, PolledCommits};
use super::transition::AssignmentTransition;
use crate::diagnosis::rebalances::cause::{DepartureTime, MAX_COMMIT_TO_CLEAN_LEAVE_TIME};
use crate::diagnosis::rebalances::moves::UnassignedPartitions;
use crate::diagnosis::rebalances::{
    Cause, CauseKind, Certainty, DepartedMember, DepartureEvidence, GroupEvent, GroupEventKind, MemberIdentity, ReadAt,
    Rebalance, Took,
};
use crate::model::{
    At, Departure, Description, Event, FlatGroup, GroupDefaults, GroupKind, GroupState, HostName, LogGap, Member,
    MemberEpoch, Name, PartitionTable, Wall,
};

/// What one poll showed of a group.
#[derive(Debug, Clone)]
pub(crate) struct Poll<'a> {
    pub group: &'a Name,
    pub kind: &'a GroupKind,
    /// The group's state as screens show it, which may come from the epochs or from the list of groups.
    pub state: GroupState,
    pub description: &'a Description,
    /// When lagtop sent the request. The answer describes the group at some moment between this time and the answer's
    /// arrival.
    pub asked: At,
    /// When the answer arrived.
    pub at: At,
    pub wall: Wall,
    /// The latest time at which the group is known to have still been in its previous state. It is set only if the data
    /// source omits polls in which nothing changed.
    pub unchanged_until: Option<At>,
    /// Whether polls are the only source for this group, because lagtop does not read its events from
    /// `__consumer_offsets`. The group's rebalances are then derived from polls.
    pub alone: bool,
    /// The group's commits, if polls are the only source for the group; `None` if the commits could not be read yet.
    pub commits: Option<Vec<Committed<'a>>>,
}

/// How far apart a record and a poll may be in time, and still be taken to show the same rebalance.
const MAX_GAP_TO_MATCH_RECORD_AND_POLL: Duration = Duration::from_secs(30);
/// How long after a rebalance lagtop may notice the changed subscription that caused it. The librdkafka client reads
/// the subscriptions of classic members only rarely.
const MAX_DELAY_TO_SEE_NEW_SUBSCRIPTION: Duration = Duration::from_secs(120);

/// What polls have shown of one group.
#[derive(Debug, Clone, Default)]
pub(super) struct PollHistory {
    /// When lagtop sent the last poll of the group, and whether the group was rebalancing then.
    last_poll_at_and_was_rebalancing: Option<(At, bool)>,
    observed_rebalance: Option<ObservedRebalance>,
    /// A snapshot of the group from the last poll that found it stable.
    last_stable: Option<StableSnapshot>,
    /// The group's latest commits, if polls are the only source for the group and the commits have been read.
    commits: Option<Arc<PolledCommits>>,
    pub(super) unassigned: UnassignedPartitions,
    /// The names that were found during the rebalance that polls see now. Those who left in it come from `last_stable`,
    /// which is older.
    pub(super) late_host_names: BTreeMap<Name, HostName>,
    pub(super) kind: Option<GroupKind>,
    /// When lagtop first polled the group.
    pub(super) first_poll_at: Option<Wall>,
    /// Rebalances derived from polls.
    pub(super) finished_rebalances: FinishedRebalances,
    /// Whether more than one rebalance may have passed between two polls.
    may_have_missed_rebalances: bool,
}

/// A group as a poll saw it while the group was Stable or Empty.
#[derive(Debug, Clone, Default)]
struct StableSnapshot {
    at: At,
    /// Whether the group left the selection after this poll.
    precedes_unwatched_time: bool,
    /// The group epoch of a KIP-848, share or streams group.
    epoch: Option<i32>,
    /// The commits at the time of this poll. Later commits may be from the next owners of the partitions.
    commits: Option<Arc<PolledCommits>>,
    assignor: Option<Name>,
    members: Arc<FlatGroup>,
    /// The instance ids of the static members that were away (member epoch −2) in the last poll that listed them.
    absent_static_instance_ids: BTreeSet<Name>,
}

/// What the state in a poll says about rebalances.
enum PolledGroupState {
    /// The group's state is not known, or the group is still rebalancing.
    Inconclusive,
    /// The group is stable, and the poll before did not see it rebalancing.
    Stable,
    /// The group is stable again after this rebalance.
    RebalanceEnded(ObservedRebalance),
}

impl PollHistory {
    /// How long a classic rebalance took. The generation record in `event` shows only the length of the sync phase, so
    /// polls supply the join phase. `joined_at` is when the join phase ended, `before` is when the previous rebalance
    /// ended, and `seen` is when lagtop read the record.
    pub(super) fn classic_rebalance_duration(
        &mut self,
        event: &Event,
        joined_at: Option<Wall>,
        before: Option<Wall>,
        seen: ReadAt,
    ) -> Took {
        let sync = joined_at.map_or(Duration::ZERO, |joined| event.wall.since(joined));
        let close = |wall: Wall| wall.since(event.wall).max(event.wall.since(wall)) <= MAX_GAP_TO_MATCH_RECORD_AND_POLL;
        if !seen.wall.is_some_and(close) {
            return Took::AtLeast(sync);
        }
        let Some(observed) = self.observed_rebalance.take() else { return Took::AtLeast(sync) };
        if observed.stable_again_since.is_some_and(|ended| seen.at.since(ended) > MAX_GAP_TO_MATCH_RECORD_AND_POLL) {
            return Took::AtLeast(sync);
        }
        // The group was at rest when the record was written, which was after this time. The next rebalance may have
        // begun since.
        self.last_poll_at_and_was_rebalancing = Some((observed.last_seen_at, false));
        observed.estimate_duration(seen.at, sync, before.map(|before| event.wall.since(before)))
    }

    /// When a poll first saw the ongoing rebalance, and whether the rebalance may have begun before polling did; `None`
    /// if the group is not rebalancing.
    pub(super) fn rebalancing_since(&self) -> Option<(At, bool)> {
        let observed = self.observed_rebalance.filter(|observed| observed.stable_again_since.is_none())?;
        Some((observed.first_seen_at, observed.last_seen_stable_at.is_none()))
    }

    fn observe_state(&mut self, poll: &Poll<'_>) -> PolledGroupState {
        let rebalancing = match poll.state {
            GroupState::PreparingRebalance
            | GroupState::CompletingRebalance
            | GroupState::Assigning
            | GroupState::Reconciling => true,
            GroupState::Stable | GroupState::Empty => false,
            GroupState::Unknown | GroupState::NotReady | GroupState::Dead => return PolledGroupState::Inconclusive,
        };
        let before = self.last_poll_at_and_was_rebalancing.filter(|(_, rebalancing)| !rebalancing).map(|(at, _)| at);
        let before = before.map(|at| poll.unchanged_until.map_or(at, |until| until.max(at)).min(poll.at));
        self.last_poll_at_and_was_rebalancing = Some((poll.asked, rebalancing));
        match &mut self.observed_rebalance {
            Some(observed) if observed.stable_again_since.is_none() => {
                if rebalancing {
                    observed.last_seen_at = observed.last_seen_at.max(poll.asked);
                    return PolledGroupState::Inconclusive;
                }
                observed.stable_again_since = Some(poll.at);
                PolledGroupState::RebalanceEnded(*observed)
            }
            _ if rebalancing => {
                self.observed_rebalance = Some(ObservedRebalance {
                    last_seen_stable_at: before,
                    first_seen_at: poll.at,
                    last_seen_at: poll.asked,
                    stable_again_since: None,
                });
                PolledGroupState::Inconclusive
            }
            _ => PolledGroupState::Stable,
        }
    }
}

impl GroupHistory {
    /// Applies a poll to the group's history, and appends the resulting user-visible events to `out`. `described` has
    /// the members and their assignments.
    pub(in crate::diagnosis::rebalances) fn apply_poll(
        &mut self,
        poll: &Poll<'_>,
        described: &Arc<FlatGroup>,
        out: &mut Vec<GroupEvent>,
    ) {
        self.fill_in_member_identities(poll.description);
        self.polled.first_poll_at.get_or_insert(poll.wall);
        let commits = self.polled.track_commits(poll);
        if let Some(stable) = &mut self.polled.last_stable {
            stable.update_absent_static_members(&poll.description.members);
        }
        let observed = match self.polled.observe_state(poll) {
            PolledGroupState::Inconclusive => return,
            PolledGroupState::Stable => None,
            PolledGroupState::RebalanceEnded(observed) => Some(observed),
        };
        let (members, assignor) = (Arc::clone(described), &poll.description.assignor);
        let has_epoch = !matches!(poll.kind, GroupKind::Classic | GroupKind::Other(_));
        let epoch = if has_epoch { poll.description.epoch } else { None };
        let polled = &mut self.polled;
        if observed.is_none()
            && polled.kind.as_ref() == Some(poll.kind)
            && let Some(stable) = polled.last_stable.as_mut()
            && (stable.epoch, &stable.assignor) == (epoch, assignor)
            && have_same_members(&stable.members, described)
        {
            (stable.at, stable.commits, stable.members) = (poll.at, commits, members);
            stable.precedes_unwatched_time = false;
            polled.may_have_missed_rebalances |= epoch.is_none();
            if poll.alone {
                polled.observed_rebalance = None;
            }
            return;
        }
        let now = StableSnapshot {
            precedes_unwatched_time: false,
            at: poll.at,
            epoch,
            commits,
            assignor: assignor.clone(),
            members,
            absent_static_instance_ids: BTreeSet::new(),
        };
        let before = polled.last_stable.replace(now.clone());
        let known = self.polled.kind.replace(poll.kind.clone());
        if let Some(before) = &before {
            self.polled.may_have_missed_rebalances |=
                before.epoch_bumps_until(&now).is_none_or(|bumps| bumps > u32::from(poll.alone));
        }
        if !poll.alone {
            return;
        }
        let side = |what| GroupEvent { group: poll.group.clone(), wall: poll.wall, log: None, what };
        let real = |kind: &GroupKind| !matches!(kind, GroupKind::Unknown | GroupKind::ShareOrStreams);
        let changed_type = known.filter(|known| known != poll.kind && real(known) && real(poll.kind));
        let same_type = changed_type.is_none();
        if let Some(from) = changed_type {
            self.push_non_rebalance_event(side(GroupEventKind::TypeChanged { from, to: poll.kind.clone() }), out);
        }
        if let Some(before) = before {
            self.record_rebalance_between_polls(poll, (&before, &now), observed, same_type, out);
        }
    }

    /// Records the rebalance, if there was one, between two polls that saw the group stable.
    fn record_rebalance_between_polls(
        &mut self,
        poll: &Poll<'_>,
        (before, now): (&StableSnapshot, &StableSnapshot),
        observed: Option<ObservedRebalance>,
        same_type: bool,
        out: &mut Vec<GroupEvent>,
    ) {
        let side = |what| GroupEvent { group: poll.group.clone(), wall: poll.wall, log: None, what };
        let (former, members) = (before.members_by_id(), now.members_by_id());
        let mut draft = before.collect_joins_and_departures(&former, &members, poll, &self.broker_defaults);
        let former_assignor = if same_type { before.assignor.as_ref() } else { None };
        draft.add_cause_if_assignor_changed(former_assignor, now.assignor.as_ref(), poll.wall);
        for [_, member] in restarted_static_members(&former, &members) {
            self.push_non_rebalance_event(side(GroupEventKind::StaticRestarted(Some(Arc::clone(&member.who)))), out);
            draft.add_non_triggering_event(CauseKind::StaticBack(Arc::clone(&member.who)), poll.wall);
        }
        let transition =
            AssignmentTransition::new(&former, &members, now.assignor.as_ref(), &mut self.polled.unassigned);
        let has_static = former.values().chain(members.values()).any(|member| member.who.instance_id.is_some());
        let changed = transition.moves.as_ref().is_some_and(|moves| moves.moved + moves.taken + moves.dropped > 0);
        // A KIP-848 group is also not Stable while a static member is away, although it does not rebalance then.
        let away = *poll.kind == GroupKind::Consumer && has_static;
        let bumps = before.epoch_bumps_until(now);
        let changed = changed || bumps.is_some_and(|bumps| bumps > 0);
        let is_only_absence = away && !changed && draft.causes.is_empty();
        let observed = if is_only_absence { None } else { observed };
        let alone = observed.is_none() && !changed && draft.causes.is_empty();
        for (was, is) in members.values().filter_map(|member| Some((find_same_member(&member.who, &former)?, member))) {
            draft.add_cause_if_subscription_changed(was, is, poll.wall);
        }
        self.polled.observed_rebalance = None;
        if alone && (draft.causes.is_empty() || self.polled.merge_into_last_rebalance(&draft, poll, out)) {
            return;
        }
        transition.add_causes(&mut draft, poll.wall);
        // It is not known for how long the static member was away.
        let took = match observed {
            Some(observed) if !away => observed.estimate_duration(poll.at, Duration::ZERO, None),
            _ => Took::default(),
        };
        if members.is_empty() {
            self.polled.unassigned.clear();
        }
        if draft.causes.is_empty() {
            draft.add_cause(CauseKind::Untold, Certainty::Likely, poll.wall);
        }
        let mut rebalance = Rebalance {
            from: bumps.and(before.epoch),
            to: bumps.and(now.epoch),
            bumps: bumps.unwrap_or(0),
            emptied: members.is_empty(),
            ..draft.finish(poll.wall, took, transition.moves)
        };
        let read = ReadAt { at: poll.at, wall: Some(poll.wall) };
        rebalance.cost = transition.members.rebalance_cost(&rebalance, poll.kind, read, self.last_stable_rates);
        if before.precedes_unwatched_time {
            rebalance.began = poll.wall.minus(now.at.since(before.at));
        }
        // If the log has stopped covering the group, polls continue its history.
        let continues_log = self.first_event_at.is_some() && poll.description.log_gap == Some(LogGap::Failed);
        let finished = if continues_log { &mut self.finished_rebalances } else { &mut self.polled.finished_rebalances };
        finished.push(poll.group, rebalance, out);
    }

    /// Fills in the client id and host of members whose records have shown only the member id. That happens if lagtop
    /// has not read `__consumer_offsets` from the beginning.
    fn fill_in_member_identities(&mut self, description: &Description) {
        if self.members.values().all(|known| !known.who.client_id.is_empty() || !known.who.host.is_empty()) {
            return;
        }
        for member in &description.members {
            if let Some(known) = self.members.get_mut(&member.id)
                && known.who.client_id.is_empty()
            {
                known.who = Arc::new(MemberIdentity::from(member));
            }
        }
    }
}

impl PollHistory {
    pub(super) fn mark_unwatched(&mut self) {
        if let Some(stable) = &mut self.last_stable {
            stable.precedes_unwatched_time = true;
        }
    }

    /// Takes over those of the `logged` rebalances that ended while lagtop was polling.
    pub(super) fn continue_after_log(&mut self, mut logged: FinishedRebalances) {
        let Some(since) = self.first_poll_at else { return };
        // Polls derived no rebalances while the log covered the group.
        self.may_have_missed_rebalances = true;
        logged.forget_before(since);
        if !logged.list.is_empty() {
            self.finished_rebalances = logged;
        }
    }

    /// Whether the group epochs prove that polls saw every rebalance.
    pub(super) fn has_seen_every_rebalance(&self) -> bool {
        !self.may_have_missed_rebalances && self.last_stable.as_ref().is_some_and(|stable| stable.epoch.is_some())
    }

    fn track_commits(&mut self, poll: &Poll<'_>) -> Option<Arc<PolledCommits>> {
        // The log has the commits from now on.
        if !poll.alone {
            self.commits = None;
        }
        let commits = Arc::new(PolledCommits::new(poll.commits.as_ref()?, poll.wall, self.commits.as_deref()));
        self.commits = Some(Arc::clone(&commits));
        Some(commits)
    }

    /// Attributes changes that a poll noticed late, such as a new subscription, to the last rebalance as likely causes.
    /// Returns false, and does nothing, unless a rebalance ended recently.
    fn merge_into_last_rebalance(
        &mut self,
        draft: &PendingRebalance,
        poll: &Poll<'_>,
        out: &mut Vec<GroupEvent>,
    ) -> bool {
        let last = self
            .finished_rebalances
            .list
            .back_mut()
            .filter(|last| poll.wall.since(last.ended) <= MAX_DELAY_TO_SEE_NEW_SUBSCRIPTION);
        let Some(last) = last else { return false };
        let causes = &mut Arc::make_mut(last).causes;
        causes.retain(|cause| cause.kind != CauseKind::Untold);
        causes.extend(draft.causes.iter().map(|cause| Cause { certainty: Certainty::Likely, ..cause.clone() }));
        out.push(rebalance_event(poll.group, last));
        true
    }
}

impl StableSnapshot {
    fn members_by_id(&self) -> MembersById {
        self.members.members().map(|member| (member.outline.id.clone(), member.into())).collect()
    }

    /// By how much the group epoch rose from this poll to the `later` one; `None` unless both polls showed an epoch.
    fn epoch_bumps_until(&self, later: &Self) -> Option<u32> {
        u32::try_from(later.epoch?.checked_sub(self.epoch?)?).ok()
    }

    fn update_absent_static_members(&mut self, members: &[Member]) {
        for member in members {
            let Some(instance) = &member.instance_id else { continue };
            if member.log.as_ref().is_none_or(|log| log.epoch != Some(MemberEpoch::AWAY)) {
                self.absent_static_instance_ids.remove(instance);
            } else if self.members.outline.members.iter().any(|known| known.instance_id.as_ref() == Some(instance)) {
                self.absent_static_instance_ids.insert(instance.clone());
            }
        }
    }

    /// Collects the members that left and joined since this snapshot into a pending rebalance. `former` has the members
    /// of this snapshot, and `members` has the current ones.
    fn collect_joins_and_departures(
        &self,
        former: &MembersById,
        members: &MembersById,
        poll: &Poll<'_>,
        defaults: &GroupDefaults,
    ) -> PendingRebalance {
        let mut draft = PendingRebalance::default();
        let gone: Vec<_> = former.values().filter(|member| find_same_member(&member.who, members).is_none()).collect();
        let held_up = gone.len() > 1 && *poll.kind != GroupKind::Consumer;
        for member in gone {
            let (departure, error) = self.reconstruct_departure(member, poll);
            let left = DepartureTime { wall: poll.wall, uncertainty: error, left_with_others: held_up };
            let was_away = member
                .who
                .instance_id
                .as_ref()
                .is_some_and(|instance| self.absent_static_instance_ids.contains(instance));
            let assigned = member
                .assigned
                .as_ref()
                .map(|assigned| assigned.partition_count() + member.partition_count_in_omitted_topics);
            let why =
                DepartureEvidence::from_departure(&departure, left, assigned, was_away, (defaults, Some(poll.kind)));
            draft.add_departed(DepartedMember { who: Arc::clone(&member.who), why }, poll.wall);
        }
        for member in members.values().filter(|member| find_same_member(&member.who, former).is_none()) {
            draft.add_joined(Arc::clone(&member.who), Certainty::Certain, poll.wall);
        }
        draft
    }

    /// Reconstructs the departure of a member from the polled commits. Also returns by how much the time since the
    /// member's last commit may be overestimated, because polls show only between which two polls a commit was made.
    fn reconstruct_departure(&self, member: &TrackedMember, poll: &Poll<'_>) -> (Departure, Duration) {
        // After a longer gap it is not known well enough when the member left.
        let soon = poll.at.since(self.at) <= MAX_COMMIT_TO_CLEAN_LEAVE_TIME;
        let (mut departure, mut newest) = (Departure::default(), None);
        for (topic, partitions) in member.assigned.iter().flat_map(PartitionTable::iter) {
            for commit in partitions.iter().filter_map(|partition| self.commits.as_ref()?.get(topic, *partition)) {
                if soon {
                    departure.last_commit = departure.last_commit.max(commit.previous_offset_last_seen_at);
                }
                departure.lag_waiting = departure.lag_waiting.max(commit.has_lag);
                newest = newest.max(commit.first_seen_at);
            }
        }
        let seen = departure.last_commit.zip(newest).map_or(Duration::ZERO, |(after, newest)| newest.since(after));
        (departure, seen + poll.at.since(self.at))
    }
}
