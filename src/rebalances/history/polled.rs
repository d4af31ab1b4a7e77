//! What polls show of rebalances.
//!
//! For classic groups they show how long a rebalance was prepared, which no record says. If lagtop cannot read
//! `__consumer_offsets`, the rebalances themselves come from the differences between polls. All changes between two
//! polls count as one rebalance, so their number is exact only while the group epoch rises one step at a time.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use super::finished::{Finished, line};
use crate::rebalances::cause::{Cause, CauseKind, Certainty, DepartureEvidence, DepartureTime, RIGHT_BEFORE};

use super::draft::Draft;
use super::group::{GroupHistory, ReadAt};
use super::members::{Roster, TrackedMember, are_same, counterpart, restarted};
use super::observed::ObservedRebalance;
use super::polled_state::{Committed, PolledCommits};
use super::transition::Transition;
use crate::model::{
    At, Departure, Description, Event, FlatGroup, GroupDefaults, GroupKind, GroupState, LogGap, Member, MemberEpoch,
    Name, PartitionTable, Wall,
};
use crate::rebalances::event::{GroupEvent, GroupEventKind};
use crate::rebalances::moves::Free;
use crate::rebalances::rebalance::{DepartedMember, MemberIdentity, Rebalance, Took};

/// What one poll showed of a group.
#[derive(Debug, Clone)]
pub struct Poll<'a> {
    pub group: &'a Name,
    pub kind: &'a GroupKind,
    /// The state on screen, which may come from the epochs or from the list of groups.
    pub state: GroupState,
    pub description: &'a Description,
    /// When lagtop sent the request. The answer describes the group at some time after this, ...
    pub asked: At,
    /// ... and before this, when the answer came.
    pub at: At,
    pub wall: Wall,
    /// The time until which the group's previous state held at least. This is set only if the source reports nothing
    /// but changes.
    pub unchanged_until: Option<At>,
    /// Whether only polls cover this group, now and later. Its rebalances then come from polls.
    pub alone: bool,
    /// The group's commits if only polls cover it; `None` if they could not be read yet.
    pub commits: Option<Vec<Committed<'a>>>,
}

/// How close a record's time must be to our clock to match the poll beside it.
const LIVE: Duration = Duration::from_secs(30);
/// How long after a rebalance lagtop may notice a changed subscription. librdkafka reads the subscriptions of classic
/// members only rarely.
const SUBSCRIPTIONS_LATER: Duration = Duration::from_secs(120);

/// What polls have shown of one group.
#[derive(Debug, Clone, Default)]
pub(super) struct Polled {
    /// When the group was last seen, at the earliest, and whether it was rebalancing.
    last: Option<(At, bool)>,
    watch: Option<ObservedRebalance>,
    /// The group as it was when it last was at rest.
    rest: Option<Rest>,
    /// The group's commits, if only polls cover it and they have been read.
    commits: Option<Arc<PolledCommits>>,
    free: Free,
    pub(super) kind: Option<GroupKind>,
    /// When polls of the group began.
    pub(super) since: Option<Wall>,
    /// Rebalances derived from polls.
    pub(super) finished: Finished,
    /// Whether more than one rebalance may have passed between two polls.
    may_have_missed: bool,
}

/// A group at rest.
#[derive(Debug, Clone, Default)]
struct Rest {
    at: At,
    /// The group epoch of a KIP-848, share or streams group.
    epoch: Option<i32>,
    /// The commits at that time. Later ones may be from the next owners of the partitions.
    commits: Option<Arc<PolledCommits>>,
    assignor: Option<Name>,
    members: Arc<FlatGroup>,
    /// The instance ids of its static members that were away (member epoch −2) in the last poll that listed them.
    away: BTreeSet<Name>,
}

/// What the state in a poll says about rebalances.
enum Observation {
    /// The state is not known, or the group is rebalancing.
    Nothing,
    /// The group is at rest, and no poll saw it rebalancing before.
    AtRest,
    /// The group is at rest again after a rebalance.
    Ended(ObservedRebalance),
}

impl Polled {
    /// How long the classic rebalance took that this record ends. The record has the time of the sync phase. Only polls
    /// know the rest, by the stream's own clock. It cannot have begun before the generation that synced at `before`.
    pub(super) fn took(&mut self, event: &Event, joined_at: Option<Wall>, before: Option<Wall>, seen: ReadAt) -> Took {
        let sync = joined_at.map_or(Duration::ZERO, |joined| event.wall.since(joined));
        let close = |wall: Wall| wall.since(event.wall).max(event.wall.since(wall)) <= LIVE;
        if !seen.wall.is_some_and(close) {
            return Took::AtLeast(sync);
        }
        let Some(watch) = self.watch.take() else { return Took::AtLeast(sync) };
        if watch.ended.is_some_and(|ended| seen.at.since(ended) > LIVE) {
            return Took::AtLeast(sync);
        }
        // The group was at rest when the record was written, which was after this time. The next rebalance may have
        // begun since.
        self.last = Some((watch.last, false));
        watch.took(seen.at, sync, before.map(|before| event.wall.since(before)))
    }

    /// Since when the group has been rebalancing, and whether it may be longer.
    pub(super) fn rebalancing(&self) -> Option<(At, bool)> {
        let watch = self.watch.filter(|watch| watch.ended.is_none())?;
        Some((watch.first, watch.before.is_none()))
    }

    fn note(&mut self, poll: &Poll<'_>) -> Observation {
        let rebalancing = match poll.state {
            GroupState::PreparingRebalance
            | GroupState::CompletingRebalance
            | GroupState::Assigning
            | GroupState::Reconciling => true,
            GroupState::Stable | GroupState::Empty => false,
            GroupState::Unknown | GroupState::NotReady | GroupState::Dead => return Observation::Nothing,
        };
        let before = self.last.filter(|(_, rebalancing)| !rebalancing).map(|(at, _)| at);
        let before = before.map(|at| poll.unchanged_until.map_or(at, |until| until.max(at)).min(poll.at));
        self.last = Some((poll.asked, rebalancing));
        match &mut self.watch {
            Some(watch) if watch.ended.is_none() => {
                if rebalancing {
                    watch.last = watch.last.max(poll.asked);
                    return Observation::Nothing;
                }
                watch.ended = Some(poll.at);
                Observation::Ended(*watch)
            }
            _ if rebalancing => {
                self.watch = Some(ObservedRebalance { before, first: poll.at, last: poll.asked, ended: None });
                Observation::Nothing
            }
            _ => Observation::AtRest,
        }
    }
}

impl GroupHistory {
    /// Adds a poll.
    pub(in crate::rebalances) fn poll(
        &mut self,
        poll: &Poll<'_>,
        described: &Arc<FlatGroup>,
        out: &mut Vec<GroupEvent>,
    ) {
        self.name_members(poll.description);
        self.polled.since.get_or_insert(poll.wall);
        let commits = self.polled.note_commits(poll);
        if let Some(rest) = &mut self.polled.rest {
            rest.note_absences(&poll.description.members);
        }
        let watch = match self.polled.note(poll) {
            Observation::Nothing => return,
            Observation::AtRest => None,
            Observation::Ended(watch) => Some(watch),
        };
        let (members, assignor) = (Arc::clone(described), &poll.description.assignor);
        let epoch = poll.description.epoch.filter(|_| !matches!(poll.kind, GroupKind::Classic | GroupKind::Other(_)));
        let polled = &mut self.polled;
        if let Some(rest) = polled.rest.as_mut().filter(|_| watch.is_none() && polled.kind.as_ref() == Some(poll.kind))
            && (rest.epoch, &rest.assignor) == (epoch, assignor)
            && are_same(&rest.members, described)
        {
            (rest.at, rest.commits, rest.members) = (poll.at, commits, members);
            polled.may_have_missed |= epoch.is_none();
            polled.watch.take_if(|_| poll.alone);
            return;
        }
        let now = Rest { at: poll.at, epoch, commits, assignor: assignor.clone(), members, away: BTreeSet::new() };
        let before = polled.rest.replace(now.clone());
        let known = self.polled.kind.replace(poll.kind.clone());
        if let Some(before) = &before {
            self.polled.may_have_missed |= before.bumps_until(&now).is_none_or(|bumps| bumps > u32::from(poll.alone));
        }
        if !poll.alone {
            return;
        }
        let side = |what| GroupEvent { group: poll.group.clone(), wall: poll.wall, log: None, what };
        let real = |kind: &GroupKind| !matches!(kind, GroupKind::Unknown | GroupKind::ShareOrStreams);
        let changed_type = known.filter(|known| known != poll.kind && real(known) && real(poll.kind));
        let same_type = changed_type.is_none();
        if let Some(from) = changed_type {
            self.side(side(GroupEventKind::TypeChanged { from, to: poll.kind.clone() }), out);
        }
        if let Some(before) = before {
            self.derive(poll, (&before, &now), watch, same_type, out);
        }
    }

    /// Finds the rebalance, if there was one, between two polls that saw the group at rest.
    fn derive(
        &mut self,
        poll: &Poll<'_>,
        (before, now): (&Rest, &Rest),
        watch: Option<ObservedRebalance>,
        same_type: bool,
        out: &mut Vec<GroupEvent>,
    ) {
        let side = |what| GroupEvent { group: poll.group.clone(), wall: poll.wall, log: None, what };
        let (former, members) = (before.roster(), now.roster());
        let mut draft = before.turnover(&former, &members, poll, &self.defaults);
        draft.compare_assignors(before.assignor.as_ref().filter(|_| same_type), now.assignor.as_ref(), poll.wall);
        for [_, member] in restarted(&former, &members) {
            self.side(side(GroupEventKind::StaticRestarted(Some(Arc::clone(&member.who)))), out);
            draft.beside(CauseKind::StaticBack(Arc::clone(&member.who)), poll.wall);
        }
        let transition = Transition::new(&former, &members, now.assignor.as_ref(), &mut self.polled.free);
        let has_static = former.values().chain(members.values()).any(|member| member.who.instance_id.is_some());
        let changed = transition.moves.as_ref().is_some_and(|moves| moves.moved + moves.taken + moves.dropped > 0);
        // A KIP-848 group is also not Stable while a static member is away, although it does not rebalance then.
        let away = *poll.kind == GroupKind::Consumer && has_static;
        let bumps = before.bumps_until(now);
        let changed = changed || bumps.is_some_and(|bumps| bumps > 0);
        let watch = watch.filter(|_| !away || changed || !draft.causes.is_empty());
        let alone = watch.is_none() && !changed && draft.causes.is_empty();
        for (was, is) in members.values().filter_map(|member| Some((counterpart(&member.who, &former)?, member))) {
            draft.compare_subscriptions(was, is, poll.wall);
        }
        self.polled.watch = None;
        if alone && (draft.causes.is_empty() || self.polled.belongs_to_last(&draft, poll, out)) {
            return;
        }
        transition.add_causes(&mut draft, poll.wall);
        // It is not known for how long the static member was away.
        let took = watch.filter(|_| !away).map_or(Took::default(), |watch| watch.took(poll.at, Duration::ZERO, None));
        if members.is_empty() {
            self.polled.free.clear();
        }
        if draft.causes.is_empty() {
            draft.cause(CauseKind::Untold, Certainty::Likely, poll.wall);
        }
        let mut rebalance = Rebalance {
            from: bumps.and(before.epoch),
            to: bumps.and(now.epoch),
            bumps: bumps.unwrap_or(0),
            emptied: members.is_empty(),
            ..draft.finish(poll.wall, took, transition.moves)
        };
        let read = ReadAt { at: poll.at, wall: Some(poll.wall) };
        rebalance.cost = transition.change.cost(&rebalance, poll.kind, read, self.pace);
        // If the log has stopped covering the group, polls continue its history.
        let continues_log = self.since.is_some() && poll.description.log_gap == Some(LogGap::Failed);
        let finished = if continues_log { &mut self.finished } else { &mut self.polled.finished };
        finished.push(poll.group, rebalance, out);
    }

    /// Names members of which the log has shown only the id. That happens if lagtop has not read it from the beginning.
    fn name_members(&mut self, description: &Description) {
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

impl Polled {
    /// Whether the group epochs prove that polls saw every rebalance.
    pub(super) fn is_exact(&self) -> bool {
        !self.may_have_missed && self.rest.as_ref().is_some_and(|rest| rest.epoch.is_some())
    }

    fn note_commits(&mut self, poll: &Poll<'_>) -> Option<Arc<PolledCommits>> {
        // The log has the commits from now on.
        self.commits.take_if(|_| !poll.alone);
        let commits = Arc::new(PolledCommits::new(poll.commits.as_ref()?, poll.wall, self.commits.as_deref()));
        self.commits = Some(Arc::clone(&commits));
        Some(commits)
    }

    /// Adds causes that were seen without a rebalance to the last one, if that was not long ago. Returns whether it
    /// was.
    fn belongs_to_last(&mut self, draft: &Draft, poll: &Poll<'_>, out: &mut Vec<GroupEvent>) -> bool {
        let last = self.finished.list.back_mut().filter(|last| poll.wall.since(last.ended) <= SUBSCRIPTIONS_LATER);
        let Some(last) = last else { return false };
        let causes = &mut Arc::make_mut(last).causes;
        causes.retain(|cause| cause.kind != CauseKind::Untold);
        causes.extend(draft.causes.iter().map(|cause| Cause { certainty: Certainty::Likely, ..cause.clone() }));
        out.push(line(poll.group, last));
        true
    }
}

impl Rest {
    fn roster(&self) -> Roster {
        self.members.members().map(|member| (member.outline.id.clone(), member.into())).collect()
    }

    /// By how much the group epoch has risen, if both polls had one.
    fn bumps_until(&self, later: &Self) -> Option<u32> {
        u32::try_from(later.epoch?.checked_sub(self.epoch?)?).ok()
    }

    fn note_absences(&mut self, members: &[Member]) {
        for member in members {
            let Some(instance) = &member.instance_id else { continue };
            if member.log.as_ref().is_none_or(|log| log.epoch != Some(MemberEpoch::AWAY)) {
                self.away.remove(instance);
            } else if self.members.outline.members.iter().any(|known| known.instance_id.as_ref() == Some(instance)) {
                self.away.insert(instance.clone());
            }
        }
    }

    /// The members that have left and joined since. `former` are its own.
    fn turnover(&self, former: &Roster, members: &Roster, poll: &Poll<'_>, defaults: &GroupDefaults) -> Draft {
        let mut draft = Draft::default();
        let gone: Vec<_> = former.values().filter(|member| counterpart(&member.who, members).is_none()).collect();
        let held_up = gone.len() > 1 && *poll.kind != GroupKind::Consumer;
        for member in gone {
            let (departure, error) = self.departure(member, poll);
            let left = DepartureTime { wall: poll.wall, error, held_up };
            let was_away = member.who.instance_id.as_ref().is_some_and(|instance| self.away.contains(instance));
            let held = member.held.as_ref().map(|held| held.partition_count() + member.elsewhere);
            let why = DepartureEvidence::of(&departure, left, held, was_away, (defaults, Some(poll.kind)));
            draft.gone(DepartedMember { who: Arc::clone(&member.who), why }, poll.wall);
        }
        for member in members.values().filter(|member| counterpart(&member.who, former).is_none()) {
            draft.joined(Arc::clone(&member.who), Certainty::Certain, poll.wall);
        }
        draft
    }

    /// The departure of a member, and how much shorter the time since its last commit may be. That commit was made
    /// between `after` and the first poll that saw it.
    fn departure(&self, member: &TrackedMember, poll: &Poll<'_>) -> (Departure, Duration) {
        // After a longer gap it is not known well enough when the member left.
        let soon = poll.at.since(self.at) <= RIGHT_BEFORE;
        let (mut departure, mut newest) = (Departure::default(), None);
        for (topic, partitions) in member.held.iter().flat_map(PartitionTable::iter) {
            for commit in partitions.iter().filter_map(|partition| self.commits.as_ref()?.get(topic, *partition)) {
                departure.last_commit = departure.last_commit.max(commit.after.filter(|_| soon));
                departure.lag_waiting = departure.lag_waiting.max(commit.lag_waiting);
                newest = newest.max(commit.wall);
            }
        }
        let seen = departure.last_commit.zip(newest).map_or(Duration::ZERO, |(after, newest)| newest.since(after));
        (departure, seen + poll.at.since(self.at))
    }
}
