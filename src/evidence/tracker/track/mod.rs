//! One partition of one group over time: its state, when its commit moved and how far, and who had it. A partition
//! that keeps up has a few plain fields. What only trouble needs is in boxes.

pub(super) mod ages;
mod pauses;
mod purge;
mod skips;
mod trouble;

use std::ops::Range;
use std::time::Duration;

use super::backlog::Backlog;
use super::course::Course;
use super::{Away, Committed, Context, PartitionPoll, Rewound};
use crate::evidence::progress::CommitTime;
use crate::evidence::{LogHistory, PartitionFacts, PartitionLag, TimeLag};
use crate::model::{At, GroupKind, Name, Wall};
use crate::rebalances::membership;
use crate::tuning::{CHECKPOINT_SHARE, MAX_CLOCK_LEAD, MAX_COMMIT_DELAY, MIN_ABSENCE, SHORTEST, SKIP_SHOWN};
use ages::Age;
use purge::{PurgeEvidence, is_repartition_topic};
use trouble::{Anomalies, Handover, PastEnd, Sparse, Trouble};

#[derive(Debug, Clone, Default)]
pub(super) struct Track {
    /// The log that this is about. See [`LogHistory::life`].
    life: u32,
    /// When lagtop began to watch it.
    pub since: Option<At>,
    /// The newest commit, and the time of its record.
    commit: Option<(i64, Option<Wall>)>,
    /// When lagtop last saw a new commit record, with whatever offset.
    pub recommitted: Option<At>,
    /// When lagtop last saw the offset change.
    pub moved: Option<At>,
    /// Since when there is something to read.
    lagging: Option<At>,
    /// The last known lag, and when the log end offset was read for it.
    last_lag: Option<(u64, At)>,
    /// The last member that had it.
    owner: Option<Name>,
    /// The last two pauses after which a commit caught up, in seconds, the newest first.
    pauses: Option<[f32; 2]>,
    /// The same, as far as they count as its rhythm.
    counted: [f32; 2],
    /// The age of the oldest record that the last commit left, in seconds.
    left: Option<f32>,
    pub purge: PurgeEvidence,
    pub trouble: Sparse<Trouble>,
    pub anomalies: Sparse<Anomalies>,
}

/// A partition in one poll.
pub(super) struct Reading<'a> {
    /// Its place in the poll.
    pub index: usize,
    pub poll: &'a PartitionPoll<'a>,
    pub log: &'a LogHistory,
    pub track: &'a mut Track,
    pub lag: PartitionLag,
    pub measured: Option<(At, bool)>,
    /// The lag is one record, which may be a transaction marker.
    pub control_record: bool,
    /// The group's position, if its lag is known.
    pub offset: Option<i64>,
    pub time_lag: TimeLag,
    /// Without a commit: the records that are known to wait.
    pub uncommitted: u64,
    /// The best estimate of the time lag; `None` if nothing is known to wait.
    pub age: Option<Age>,
    /// Set if the position advanced since the last poll.
    pub advance: Option<Advance>,
    /// The position cannot be compared with the last one: after a rewind, an outage or a leap.
    pub discontinuous: bool,
    /// How long the commit had stood still before this poll changed anything.
    pub unmoved_before: Duration,
    pub rewound: Option<Rewound>,
    /// The records that the commit leapt over in this poll.
    pub skipped: u64,
    /// This poll has its first commit, which lies in the older half of the records that it had without one.
    pub began_near_log_start: bool,
}

/// A commit that moved forward.
#[derive(Debug, Clone, Copy)]
#[allow(clippy::struct_excessive_bools)] // they are independent
pub(super) struct Advance {
    pub time: CommitTime,
    from: i64,
    /// How long records had waited for it, and whether lagtop saw all of that time.
    pause: Duration,
    is_whole_pause: bool,
    /// Whether lagtop had seen the commit move before.
    is_repeated: bool,
    is_new_owner: bool,
    /// The partition had no commit before.
    is_first: bool,
    /// If the partition had no owner for a part of the pause: how long it has had one since.
    after_absence: Option<Duration>,
}

impl Track {
    /// Notes that the log grew by `records` until `read_at`, and that the commit stood still.
    pub(super) fn add_to_lag(&mut self, records: u64, read_at: At) {
        self.last_lag = self.last_lag.map(|(lag, _)| (lag.saturating_add(records), read_at));
        let lag = self.last_lag.map(|(lag, _)| lag);
        self.trouble.resolve(|it| it.marks = it.marks.zip(lag).map(|(marks, lag)| marks.at_standstill(lag)));
    }

    /// Takes in a poll.
    pub(super) fn observe<'a>(
        &'a mut self,
        index: usize,
        poll: &'a PartitionPoll<'a>,
        log: &'a LogHistory,
        context: &Context<'_>,
    ) -> Reading<'a> {
        let (group, now) = (context.poll, context.poll.now);
        if self.life != log.life() {
            let past_end = self.anomalies.past_end;
            *self = Self { life: log.life(), owner: self.owner.take(), ..Self::default() };
            self.anomalies.to_mut().past_end = past_end;
        }
        if let Some(away) = context.away {
            self.discount_outage(away, now);
        }
        if group.is_described {
            self.assign(poll.owner.and_then(|index| group.description.members.get(index)).map(|it| &it.id), now);
        }
        let (before, unmoved_before) = (self.commit.map(|(offset, _)| offset), self.unmoved_for(now));
        // A consumer that began at the end just before lagtop looked also commits below the end that lagtop saw, but not
        // that far below.
        let middle = poll.facts.start.zip(self.anomalies.uncommitted_from).map(|(start, end)| start.midpoint(end));
        let began_near_log_start = poll.commit.is_some_and(|commit| Some(commit.offset) < middle);
        let advance = if poll.facts.unread { None } else { self.commit(poll, log, context) };
        // Read this before the lag clears it, so that a commit that moved back to the log end is reported once, too.
        let rewound = self.anomalies.rewound;
        let facts = self.facts(poll, context);
        let lag = PartitionLag::of(&facts, now, group.fresh);
        let measured = facts.confirmed.and(lag.behind()).and_then(|_| facts.measure(now, group.fresh));
        let control_record = lag.behind() == Some(1)
            && poll.without_records != Some(0)
            && *group.kind != GroupKind::Share
            && !log.grew_before(SHORTEST, now);
        let offset = poll.commit.map(|commit| commit.offset);
        // The time lag counts from the first record that the group can read.
        let oldest = match lag {
            PartitionLag::NoCommit { .. } => self.uncommitted_from(poll, context),
            _ => offset
                .filter(|_| lag.behind().is_some())
                .map(|it| it.saturating_add_unsigned(poll.without_records.unwrap_or(0))),
        };
        let waits =
            oldest.zip(poll.facts.end).is_some_and(|(oldest, (end, _))| oldest < end) && lag.behind() != Some(0);
        let written = oldest.filter(|_| waits).and_then(|oldest| log.written(oldest));
        let uncommitted = match (lag, oldest.zip(poll.facts.end)) {
            (PartitionLag::NoCommit { held }, Some((oldest, (end, _)))) if waits => {
                end.abs_diff(oldest).min(held.unwrap_or(u64::MAX))
            }
            _ => 0,
        };
        let time_lag = match (lag.behind(), written) {
            (Some(_), _) if !waits => TimeLag::None,
            (_, None) => TimeLag::Unknown,
            (Some(_), Some(written)) => written.time_lag(now, if group.is_past { Duration::MAX } else { group.fresh }),
            (None, Some(written)) => written.at_least(now),
        };
        // A commit that goes missing does not show that the records behind it were read.
        if lag.behind().is_some() || (matches!(lag, PartitionLag::NoCommit { .. }) && (waits || self.moved.is_none())) {
            self.lagging = (waits && !control_record).then(|| self.lagging.unwrap_or(now));
        }
        // A lag of the past is an estimate, and must never be shown as the last known one.
        if let Some(lag) = lag.behind().filter(|_| !group.is_past) {
            self.last_lag = Some((lag, measured.map(|it| it.at).or(facts.end.map(|(_, at)| at)).unwrap_or(now)));
        }
        let is_recent = |at: At, time: Duration| now.since(at) <= time;
        self.anomalies.resolve(|it| {
            // At the end of the log there is nothing to read again. A reset of a commit past the end leads there.
            it.rewound = it.rewound.filter(|rewound| lag.behind() != Some(0) && is_recent(rewound.at, group.keep));
            it.skip = it.skip.filter(|skip| is_recent(skip.at, SKIP_SHOWN));
            it.away = it.away.filter(|(ended, _)| is_recent(*ended, group.keep));
        });
        Reading {
            index,
            poll,
            log,
            lag,
            measured: measured.map(|it| (it.at, it.position != facts.position())),
            control_record,
            offset: offset.filter(|_| lag.records().is_some()),
            time_lag,
            uncommitted,
            age: written.filter(|_| !control_record).map(|it| Age::new(now.since(it.estimate), it.gap())),
            advance,
            discontinuous: context.away.is_some() || before.is_none() || offset < before,
            unmoved_before,
            rewound,
            skipped: 0,
            began_near_log_start,
            track: self,
        }
    }

    fn assign(&mut self, owner: Option<&Name>, now: At) {
        let Some(owner) = owner else {
            self.trouble.to_mut().unassigned.get_or_insert((now, 0));
            // A run that found nothing to read has left no commit. The next one still gets its time for the first.
            if self.lagging.is_none() {
                self.anomalies.resolve(|it| it.handover = None);
            }
            return;
        };
        let follows_absence = self.unassigned_for(now) >= MIN_ABSENCE;
        self.trouble.resolve(|it| it.unassigned = None);
        if self.owner.as_ref() != Some(owner) {
            // The first owner that lagtop sees may have had it for long.
            if self.since.is_some() {
                let was_stuck = self.trouble.backlog.is_stuck();
                let first = Handover { first: now, last: now, owners: 0, follows_absence, was_stuck };
                let handover = self.anomalies.to_mut().handover.get_or_insert(first);
                (handover.last, handover.owners) = (now, handover.owners.saturating_add(1));
            }
            self.owner = Some(owner.clone());
        }
    }

    /// Takes in the newest commit.
    fn commit(&mut self, poll: &PartitionPoll<'_>, log: &LogHistory, context: &Context<'_>) -> Option<Advance> {
        self.since.get_or_insert(context.seen);
        let Some(commit) = poll.commit else {
            (self.commit, self.recommitted) = (None, None);
            self.anomalies.resolve(|it| it.rewound = None);
            return None;
        };
        let stalled_for = self.stalled_for(context.poll.now);
        let last = self.commit.replace((commit.offset, commit.recorded));
        if last.and_then(|(_, recorded)| recorded).zip(commit.recorded).is_some_and(|(last, new)| new > last) {
            self.recommitted = Some(commit.seen);
        }
        let first = self.anomalies.uncommitted_from.filter(|from| *from < commit.offset);
        self.anomalies.resolve(|it| {
            it.rewound = it.rewound.filter(|rewound| commit.offset < rewound.from);
            it.uncommitted_from = None;
        });
        let from = last.map(|(offset, _)| offset).or(first).filter(|from| *from != commit.offset)?;
        let is_repeated = self.moved.replace(commit.seen).is_some();
        let is_new_owner = self.anomalies.handover.is_some();
        let returned = self.anomalies.handover.filter(|handover| handover.follows_absence);
        let after_absence = returned.map(|handover| commit.seen.since(handover.first));
        self.anomalies.resolve(|it| (it.handover, it.held_at) = (None, None));
        if commit.offset < from {
            // A share group's start offset is only a lower bound while it is not known which records above it are done.
            if poll.facts.share.is_some_and(|share| share.unread_from.is_none() && share.done > Some(0)) {
                return None;
            }
            let from = self.anomalies.rewound.map_or(from, |before| before.from.max(from));
            let trouble = self.trouble.to_mut();
            self.anomalies.to_mut().rewound = Some(Rewound { from, to: commit.offset, at: commit.seen });
            // The old lag says nothing about the trend from here on.
            (trouble.backlog, trouble.ages, trouble.pace, trouble.marks) = (Backlog::NONE, None, None, None);
            self.left = None;
            return None;
        }
        // The last commit of a member may be seen after it has left.
        self.trouble.resolve(|it| {
            if let Some((_, advances)) = it.unassigned.as_mut().filter(|(since, _)| Some(*since) < context.seen_before)
            {
                *advances = advances.saturating_add(1);
            }
        });
        let time = commit_time(commit, stalled_for, context)?;
        let written = if is_repeated { None } else { log.written(from).filter(|written| written.earliest.is_some()) };
        let waited = written.map(|it| time.at.since(it.estimate));
        // A pause that lagtop has watched in full is measured like every later one, or it would excuse more than they do.
        // Before a partition's first commit, no standstill is counted.
        let is_watched = last.is_some() && !context.poll.is_past && written.is_some_and(|it| it.earliest >= self.since);
        let pause = waited.filter(|_| !is_watched).unwrap_or(stalled_for);
        let pause = commit.since.map_or(pause, |since| pause.min(since.pause));
        let is_whole_pause = is_repeated || waited.is_some();
        Some(Advance {
            time,
            from,
            pause,
            is_whole_pause,
            is_repeated,
            is_new_owner,
            is_first: last.is_none(),
            after_absence,
        })
    }

    /// The facts that decide the state of the partition, with those that only its history shows.
    fn facts(&mut self, poll: &PartitionPoll<'_>, context: &Context<'_>) -> PartitionFacts {
        let (group, facts) = (context.poll, poll.facts);
        self.purge.by_name = is_repartition_topic(poll.topic, group.id);
        // A purge can pass a commit that lagtop read a moment earlier.
        let purged = facts.commit.filter(|_| self.purge.by_name && poll.owner.is_some());
        PartitionFacts {
            start: facts.start.map(|start| purged.map_or(start, |commit| commit.min(start))),
            before: self.last_lag,
            past_end_before: self.is_past_end(facts.commit_at_end(), facts.end),
            stale_since: context.stale_since,
            owned: poll.owner.is_some(),
            at_rest: facts.subscribed == Some(false) && self.is_given_up(poll, context),
            ..facts
        }
    }

    /// Whether the partition has had neither a commit nor an owner for `abandoned_after`.
    fn is_given_up(&self, poll: &PartitionPoll<'_>, context: &Context<'_>) -> bool {
        let (group, long) = (context.poll, context.poll.thresholds.abandoned_after);
        let recorded = context.newest_commit.zip(poll.commit.and_then(|commit| commit.recorded));
        let at_rest =
            recorded.is_some_and(|(newest, it)| newest.since(it) >= long) || self.unmoved_for(group.now) >= long;
        let unassigned = self.trouble.unassigned.filter(|_| self.owner.is_some());
        let moved_lately = |now| membership::moved_within(poll.topic, poll.partition, group.rebalances, long, now);
        at_rest
            && (group.may_abandon)(poll.topic)
            && unassigned.is_none_or(|(since, _)| group.now.since(since) >= long)
            && !group.rebalances_now.is_some_and(moved_lately)
    }

    /// Whether the commit is past the end of its log, and was also past an end that was read earlier. One read is not
    /// enough: a commit often passes an end that was read a moment before it.
    fn is_past_end(&mut self, commit: Option<i64>, end: Option<(i64, At)>) -> bool {
        let Some((commit, (_, end_read))) = commit.zip(end).filter(|(commit, (end, _))| commit > end) else {
            self.anomalies.resolve(|it| it.past_end = None);
            return false;
        };
        let past = match self.anomalies.past_end {
            Some(before) if commit <= before.commit => {
                PastEnd { commit, confirmed: before.confirmed || end_read > before.end_read, ..before }
            }
            _ => PastEnd { commit, end_read, confirmed: false },
        };
        self.anomalies.to_mut().past_end = Some(past);
        past.confirmed
    }

    pub(super) fn may_be_past_end(&self) -> bool {
        self.anomalies.past_end.is_some_and(|past| !past.confirmed)
    }

    /// The oldest offset that is known to wait in a partition without a commit. Its owner may have begun at the end of
    /// the log, so only later records count. Without an owner, nobody has read any.
    fn uncommitted_from(&mut self, poll: &PartitionPoll<'_>, context: &Context<'_>) -> Option<i64> {
        let (end, _) = poll.facts.end?;
        let from = *self.anomalies.to_mut().uncommitted_from.get_or_insert(end);
        if self.owner.is_none() && poll.facts.subscribed == Some(true) {
            return poll.facts.start;
        }
        context.has_committed.then_some(from)
    }

    /// Adds an outage of length `away` that ended at `now`. That time counts neither as silence nor as time with lag or
    /// without an owner.
    pub(super) fn discount_outage(&mut self, away: Duration, now: At) {
        let (trouble, anomalies) = (self.trouble.to_mut(), self.anomalies.to_mut());
        let counted =
            [anomalies.handover.as_mut().map(|it| &mut it.first), trouble.unassigned.as_mut().map(|(at, _)| at)];
        for at in [self.since.as_mut(), self.moved.as_mut(), self.lagging.as_mut()].into_iter().chain(counted).flatten()
        {
            *at = at.plus(away).min(now);
        }
        (anomalies.away, trouble.pace) = (Some((now, away)), None);
        trouble.backlog.after_outage(false);
        trouble.marks.take_if(|marks| marks.course == Course::Draining);
    }

    /// Its commit and the end of its log, if records waited when both were last known.
    pub(super) fn unread(&self) -> Option<Range<i64>> {
        let ((commit, _), (lag, _)) = self.commit.zip(self.last_lag)?;
        (lag > 0).then(|| commit..commit.saturating_add_unsigned(lag))
    }

    pub(super) fn offset(&self) -> Option<i64> {
        self.commit.map(|(offset, _)| offset)
    }

    /// Whether lagtop has watched it without a commit, and has seen none since.
    pub(super) fn awaits_first_commit(&self) -> bool {
        self.anomalies.uncommitted_from.is_some() && self.commit.is_none()
    }

    /// Whether lagtop has ever seen it with an owner.
    pub(super) fn was_assigned(&self) -> bool {
        self.owner.is_some()
    }

    /// Keeps the leap that an earlier track of the same partition saw, and its wait if that is still the same one.
    pub(super) fn inherit(&mut self, earlier: Option<&Self>) {
        let Some(earlier) = earlier else { return };
        if let Some(skip) = earlier.anomalies.skip {
            self.anomalies.to_mut().skip = Some(skip);
        }
        if let Some(watched) = earlier.trouble.wait.filter(|_| earlier.offset() == self.offset()) {
            let wait = &mut self.trouble.to_mut().wait;
            *wait = Some(wait.map_or(watched, |replayed| replayed.join(watched)));
        }
    }

    /// The part of the last outage that is within the last `window`, and how long ago the outage ended.
    pub(super) fn away_within(&self, window: Duration, now: At) -> Option<Away> {
        let (ended, away) = self.anomalies.away?;
        let since = now.since(ended);
        let within = window.checked_sub(since).filter(|rest| !rest.is_zero())?;
        Some(Away { time: away.min(within), since })
    }

    /// How long the commit has been the same, as far as lagtop has watched.
    pub(super) fn unmoved_for(&self, now: At) -> Duration {
        self.moved.or(self.since).map_or(Duration::ZERO, |at| now.since(at))
    }

    /// How long the commit has been the same although records wait, under whatever owner.
    pub(super) fn stalled_for(&self, now: At) -> Duration {
        self.lagging.map_or(Duration::ZERO, |at| now.since(at).min(self.unmoved_for(now)))
    }

    pub(super) fn unassigned_for(&self, now: At) -> Duration {
        self.trouble.unassigned.map_or(Duration::ZERO, |(since, _)| now.since(since))
    }

    /// How often the commit has advanced since the partition is unassigned.
    pub(super) fn advances_alone(&self) -> u8 {
        self.trouble.unassigned.map_or(0, |(_, advances)| advances)
    }

    /// The pause after which its own commits catch up.
    pub(super) fn rhythm(&self) -> Option<Duration> {
        self.pauses.map(|_| Duration::from_secs_f32(self.counted[0].max(self.counted[1])))
    }

    pub(super) fn forget_pauses(&mut self) {
        (self.pauses, self.counted, self.left) = Default::default();
    }

    /// Whether the last commit left only records that a consumer with this pause would: young ones.
    pub(super) fn had_caught_up(&self, pause: Duration, time_lag: Duration) -> bool {
        self.left.is_some_and(|left| left <= (time_lag / 2).max(pause / CHECKPOINT_SHARE).as_secs_f32())
    }
}

/// When a commit was made that this poll is the first to see; `None` if it may be of any age.
fn commit_time(commit: Committed, stalled_for: Duration, context: &Context<'_>) -> Option<CommitTime> {
    let commits = commit.since.map_or(1, |since| since.count);
    let before = context.seen_before.filter(|_| context.away.is_none());
    // The poll that saw the last commit may have seen no lag.
    let waited = stalled_for + commit.seen.since(before.unwrap_or(commit.seen));
    let plausible = before.unwrap_or(commit.seen).minus(MAX_COMMIT_DELAY)..=commit.seen.plus(MAX_CLOCK_LEAD);
    let recorded = commit.recorded.zip(context.poll.started).map(|(wall, zero)| At(wall.0.saturating_sub(zero.0)));
    match recorded.filter(|at| plausible.contains(at)) {
        Some(at) => Some(CommitTime { at, error: Duration::ZERO, commits, waited }),
        None => Some(CommitTime { at: commit.seen, error: commit.seen.since(before?), commits, waited }),
    }
}

impl Reading<'_> {
    pub(super) fn records(&self) -> u64 {
        self.lag.records().unwrap_or(0)
    }

    /// How long the oldest record that its commit has just passed had waited, at least.
    pub(super) fn waited(&self) -> Duration {
        let advance = self.advance.filter(|advance| advance.time.commits <= 1);
        advance.and_then(|it| Some(it.time.at.since(self.log.written(it.from)?.latest))).unwrap_or_default()
    }

    /// The part of its lag that arrived within `span` after its commit last moved.
    pub(super) fn written_after_commit(&self, span: Duration, now: At) -> Option<u64> {
        let moved = self.track.moved?;
        let until = if now.since(moved) > span { self.log.end_at(moved.plus(span)) } else { None };
        let (end, then) = (until.or(self.poll.facts.end.map(|(end, _)| end))?, self.log.end_at(moved)?);
        Some(u64::try_from(end.saturating_sub(then)).unwrap_or(0).min(self.records()))
    }
}
