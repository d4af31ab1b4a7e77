//! What polls show of rebalances.
//!
//! For classic groups they show how long a rebalance was prepared, which no record says. If lagtop cannot read
//! `__consumer_offsets`, the rebalances themselves come from the differences between polls. All changes between two
//! polls count as one rebalance, so their number is exact only while the group epoch rises one step at a time.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::cause::{Cause, CauseKind, Certainty, DepartureEvidence, DepartureTime, RIGHT_BEFORE};
use super::cost::Change;
use super::draft::Draft;
use super::group::{GroupHistory, KEPT, ReadAt, line};
use super::members::{TrackedMember, are_same};
use super::moves::{self, Free, Held, Holding};
use super::observed::ObservedRebalance;
use super::polled_state::{Committed, PolledCommits};
use super::rebalance::{DepartedMember, GroupEvent, GroupEventKind, MemberIdentity, Rebalance, Took};
use crate::assign::client::is_cooperative;
use crate::model::{
    At, Departure, Description, Event, FlatGroup, GroupDefaults, GroupKind, GroupState, LogGap, Member, MemberEpoch,
    Name, PartitionTable, Wall,
};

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
    rest: Option<Rest<Arc<FlatGroup>>>,
    /// The group's commits, if only polls cover it and they have been read.
    commits: Option<Arc<PolledCommits>>,
    free: Free,
    pub(super) kind: Option<GroupKind>,
    /// When polls of the group began.
    pub(super) since: Option<Wall>,
    /// Rebalances derived from polls, oldest first.
    pub(super) list: VecDeque<Arc<Rebalance>>,
    pub(super) total: usize,
    /// Whether more than one rebalance may have passed between two polls.
    may_have_missed: bool,
}

/// A group at rest.
#[derive(Debug, Clone, Default)]
struct Rest<Members = BTreeMap<Name, There>> {
    at: At,
    /// The group epoch of a KIP-848, share or streams group.
    epoch: Option<i32>,
    /// The commits at that time. Later ones may be from the next owners of the partitions.
    commits: Option<Arc<PolledCommits>>,
    assignor: Option<Name>,
    members: Members,
    /// The instance ids of its static members that were away (member epoch −2) in the last poll that listed them.
    away: BTreeSet<Name>,
}

/// A member of a group at rest.
#[derive(Debug, Clone, Default)]
struct There {
    known: TrackedMember,
    /// The number of partitions it had, including those of topics that were not selected; `None` if they cannot be
    /// decoded.
    partitions: Option<usize>,
}

impl Rest<Arc<FlatGroup>> {
    fn unpack(self) -> Rest {
        let members = self.members.members().map(|member| {
            let partitions = member.assignment.map(|assigned| assigned.partition_count() + member.outline.others());
            (member.outline.id.clone(), There { known: member.into(), partitions })
        });
        Rest {
            at: self.at,
            epoch: self.epoch,
            commits: self.commits,
            assignor: self.assignor,
            members: members.collect(),
            away: self.away,
        }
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
    pub(super) fn poll(&mut self, poll: &Poll<'_>, described: &Arc<FlatGroup>, out: &mut Vec<GroupEvent>) {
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
            self.derive(poll, (&before.unpack(), &now.unpack()), watch, same_type, out);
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
        let (mut draft, back) = compare(before, now, poll, &self.defaults);
        if same_type {
            assignor_changed(&mut draft, before, now, poll.wall);
        }
        for who in &back {
            self.side(side(GroupEventKind::StaticRestarted(Some(Arc::clone(who)))), out);
        }
        let was = moves::extents(before.held(), &self.polled.free);
        let (lost, gained) = (differing(before, now), differing(now, before));
        let held = now.members.values().map(|there| there.known.partitions()).sum();
        let was_free = self.polled.free.is_handed_out(now.held());
        let moves = moves::between(&lost, &gained, &Held::Each(held), &mut self.polled.free);
        let changed = moves.as_ref().is_some_and(|moves| moves.moved + moves.taken + moves.dropped > 0);
        // A KIP-848 group is also not Stable while a static member is away, although it does not rebalance then.
        let away = *poll.kind == GroupKind::Consumer && (before.has_static() || now.has_static());
        let bumps = before.bumps_until(now);
        let changed = changed || bumps.is_some_and(|bumps| bumps > 0);
        let watch = watch.filter(|_| !away || changed || !draft.causes.is_empty());
        let alone = watch.is_none() && !changed && draft.causes.is_empty();
        resubscribed(&mut draft, before, now, poll.wall);
        if alone && (draft.causes.is_empty() || self.polled.belongs_to_last(&draft, poll, out)) {
            self.polled.watch = None;
            return;
        }
        draft.resized(was, &moves::extents(now.held(), &self.polled.free), poll.wall);
        for who in back {
            draft.beside(CauseKind::StaticBack(who), poll.wall);
        }
        let cooperative = now.assignor.as_ref().is_some_and(is_cooperative);
        let second_round = cooperative && was_free;
        if second_round {
            draft.cause(CauseKind::SecondRound, Certainty::Likely, poll.wall);
        }
        if draft.causes.is_empty() {
            draft.cause(CauseKind::Untold, Certainty::Likely, poll.wall);
        }
        self.polled.watch = None;
        // It is not known for how long the static member was away.
        let took = watch.filter(|_| !away).map_or(Took::default(), |watch| watch.took(poll.at, Duration::ZERO, None));
        let compare = Change { second_round, ..before.change(now, poll) }.compare();
        let cost = compare.map(|compare| compare.cost(moves.as_ref(), took, self.pace));
        let emptied = now.members.is_empty();
        if emptied {
            self.polled.free.clear();
        }
        let rebalance = Rebalance {
            log: None,
            began: poll.wall.minus(took.known()),
            ended: poll.wall,
            took,
            from: bumps.and(before.epoch),
            to: bumps.and(now.epoch),
            bumps: bumps.unwrap_or(0),
            causes: draft.causes,
            beside: draft.beside,
            joined: draft.joined,
            gone: draft.gone,
            moves,
            cost,
            emptied,
            ..Rebalance::default()
        };
        if self.since.is_some() && poll.description.log_gap == Some(LogGap::Failed) {
            // The log has stopped covering the group, and polls continue its history.
            return self.push(poll.group, rebalance, out);
        }
        let rebalance = Arc::new(rebalance);
        out.push(line(poll.group, &rebalance));
        self.polled.push(rebalance);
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

    fn push(&mut self, rebalance: Arc<Rebalance>) {
        self.total += 1;
        self.list.push_back(rebalance);
        if self.list.len() > KEPT {
            self.list.pop_front();
        }
        let mut details: usize = self.list.iter().map(|rebalance| rebalance.details()).sum();
        for old in &mut self.list {
            if details <= super::group::DETAILS {
                break;
            }
            details -= old.details();
            Arc::make_mut(old).thin();
        }
    }
}

impl Polled {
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
        let last = self.list.back_mut().filter(|last| poll.wall.since(last.ended) <= SUBSCRIPTIONS_LATER);
        let Some(last) = last else { return false };
        let causes = &mut Arc::make_mut(last).causes;
        causes.retain(|cause| cause.kind != CauseKind::Untold);
        causes.extend(draft.causes.iter().map(|cause| Cause { certainty: Certainty::Likely, ..cause.clone() }));
        out.push(line(poll.group, last));
        true
    }
}

impl<Members> Rest<Members> {
    /// By how much the group epoch has risen, if both polls had one.
    fn bumps_until(&self, later: &Self) -> Option<u32> {
        u32::try_from(later.epoch?.checked_sub(self.epoch?)?).ok()
    }
}

impl Rest {
    /// The members that are not in `other`.
    fn without<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = &'a There> {
        self.members.iter().filter(|(id, _)| !other.members.contains_key(*id)).map(|(_, there)| there)
    }

    fn same_instance(&self, who: &MemberIdentity) -> Option<&There> {
        who.instance_id.as_ref()?;
        self.members.values().find(|there| there.known.who.instance_id == who.instance_id)
    }

    fn change<'a>(&'a self, now: &'a Self, poll: &Poll<'a>) -> Change<'a> {
        Change {
            before: self.members.values().map(|there| (&*there.known.who, there.known.held.as_ref())).collect(),
            now: now.members.values().map(|there| &there.known).collect(),
            generation: None,
            kind: Some(poll.kind),
            assignor: now.assignor.as_ref(),
            second_round: false,
            ended: poll.wall,
            read: ReadAt { at: poll.at, wall: Some(poll.wall) },
        }
    }

    fn has_static(&self) -> bool {
        self.members.values().any(|there| there.known.who.instance_id.is_some())
    }

    /// The departure of a member, and how much shorter the time since its last commit may be. That commit was made
    /// between `after` and the first poll that saw it.
    fn departure(&self, there: &There, poll: &Poll<'_>) -> (Departure, Duration) {
        // After a longer gap it is not known well enough when the member left.
        let soon = poll.at.since(self.at) <= RIGHT_BEFORE;
        let (mut departure, mut newest) = (Departure::default(), None);
        for (topic, partitions) in there.known.held.iter().flat_map(PartitionTable::iter) {
            for partition in partitions {
                let commits = self.commits.as_ref();
                let Some(commit) = commits.and_then(|commits| commits.get(topic, *partition)) else {
                    continue;
                };
                departure.last_commit = departure.last_commit.max(commit.after.filter(|_| soon));
                newest = newest.max(commit.wall);
                if let Some(waiting) = commit.lag_waiting {
                    departure.lag_waiting = Some(waiting || departure.lag_waiting == Some(true));
                }
            }
        }
        let seen = departure.last_commit.zip(newest).map_or(Duration::ZERO, |(after, newest)| newest.since(after));
        (departure, seen + poll.at.since(self.at))
    }

    fn held(&self) -> impl Iterator<Item = &Option<PartitionTable>> {
        self.members.values().map(|there| &there.known.held)
    }
}

/// The members that joined and left, and the static members that came back under another id.
fn compare(before: &Rest, now: &Rest, poll: &Poll<'_>, defaults: &GroupDefaults) -> (Draft, Vec<Arc<MemberIdentity>>) {
    let (mut draft, mut back) = (Draft::default(), Vec::new());
    let gone: Vec<&There> = before.without(now).filter(|there| now.same_instance(&there.known.who).is_none()).collect();
    let held_up = gone.len() > 1 && *poll.kind != GroupKind::Consumer;
    for there in gone {
        let (departure, error) = before.departure(there, poll);
        let left = DepartureTime { wall: poll.wall, error, held_up };
        let was_away = there.known.who.instance_id.as_ref().is_some_and(|instance| before.away.contains(instance));
        let why = DepartureEvidence::of(&departure, left, there.partitions, was_away, (defaults, Some(poll.kind)));
        draft.gone(DepartedMember { who: Arc::clone(&there.known.who), why }, poll.wall);
    }
    for there in now.without(before) {
        let who = Arc::clone(&there.known.who);
        if before.same_instance(&who).is_some() {
            back.push(who);
        } else {
            draft.joined(who, Certainty::Certain, poll.wall);
        }
    }
    (draft, back)
}

fn assignor_changed(draft: &mut Draft, before: &Rest, now: &Rest, wall: Wall) {
    let named = |rest: &Rest| rest.assignor.clone().filter(|assignor| !assignor.is_empty());
    let (from, to) = (named(before), named(now));
    if from.is_some() && to.is_some() && from != to {
        draft.cause(CauseKind::Assignor { from, to }, Certainty::Certain, wall);
    }
}

/// Adds members that changed their subscription as a cause. Unknown subscriptions do not count.
fn resubscribed(draft: &mut Draft, before: &Rest, now: &Rest, wall: Wall) {
    for there in now.members.values() {
        let who = &there.known.who;
        let same = before.members.get(&who.id).or_else(|| before.same_instance(who));
        if let Some((added, removed)) = same.and_then(|same| same.known.resubscribed(&there.known)) {
            let kind = CauseKind::Subscription { first: Arc::clone(who), members: 1, added, removed };
            draft.cause(kind, Certainty::Certain, wall);
        }
    }
}

/// What members of `these` have, if it differs from what they have in `others`.
fn differing(these: &Rest, others: &Rest) -> Vec<Holding> {
    let differs = |(id, there): &(&Name, &There)| {
        let held = &there.known.held;
        held.is_none() || others.members.get(*id).is_none_or(|other| other.known.held != *held)
    };
    let holding = |(_, there): (&Name, &There)| (Arc::clone(&there.known.who), there.known.held.clone());
    these.members.iter().filter(differs).map(holding).collect()
}
