//! A partition beside its owner. Clients work through one partition's fetch before the next, so a partition may stand
//! still for minutes and share the trend of its owner. This file decides when it may.

use std::time::Duration;

use xxhash_rust::xxh3::xxh3_64;

use super::consumer::{ConsumerState, Frontier, Reader};
use super::limit::Standstill;
use super::track::Reading;
use super::{AgeTrend, Context};
use crate::evidence::{Direction, TimeLag};
use crate::model::{At, Name};
use crate::tuning::{
    BATCH_MARGIN, COMMIT_GRACE, DRAINS_FOR, FIRST_PATIENCE, LEAST_PATIENCE, LONGEST_CYCLE, OVERTAKEN_BY, PATIENCE,
    PAUSE_SPREAD,
};

/// What a partition remembers of its backlog. All of it outlasts a change of the owner.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Backlog {
    turn: Turn,
    /// When an owner last worked on older records instead.
    in_turn_at: Option<At>,
    /// The last trend that an owner's commits showed, and when they last showed a fall.
    trend: Direction,
    fell_at: Option<At>,
    /// The longest time between two commits of an owner since the backlog began.
    longest_batch: Duration,
    /// The last two owners that worked on it, the newest first: a hash of the id, and the lowest throughput.
    owners: [Option<(u64, f32)>; 2],
}

/// What the owner's commits since the partition stopped say about it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Turn {
    /// They fit a consumer that will come to it.
    Waits,
    /// The owner reads much newer records, but the partition may have moved just before lagtop began to watch.
    Doubtful,
    /// By this time, the owner had read records that arrived after the partition stopped. It may still come later in the
    /// same fetch.
    Passed(At),
    /// The owner has read records that arrived after that, so they are from a later fetch. If that rests on an assumed
    /// frontier, a known one can take it back.
    Overtaken { is_proven: bool },
    /// That has gone on beyond the patience. It holds until the commit moves.
    Stuck,
}

impl Backlog {
    pub(super) const NONE: Self = Self {
        turn: Turn::Waits,
        in_turn_at: None,
        trend: Direction::Unknown,
        fell_at: None,
        longest_batch: Duration::ZERO,
        owners: [None; 2],
    };

    pub(super) fn is_overtaken(&self) -> bool {
        matches!(self.turn, Turn::Overtaken { .. } | Turn::Stuck)
    }

    pub(super) fn is_stuck(&self) -> bool {
        self.turn == Turn::Stuck
    }

    /// What stays when the backlog is gone.
    pub(super) fn cleared(self) -> Self {
        Self { turn: self.turn, in_turn_at: self.in_turn_at, ..Self::NONE }
    }

    /// Whether the owner has read nothing that arrived after the partition stopped.
    pub(super) fn is_first_in_line(&self) -> bool {
        matches!(self.turn, Turn::Waits | Turn::Doubtful)
    }

    /// Forgets what an outage makes doubtful: that it drains and, if the brokers were away, that it was passed over.
    pub(super) fn after_outage(&mut self, brokers_were_away: bool) {
        if self.fell_at.take().is_some() {
            self.trend = Self::NONE.trend;
        }
        if brokers_were_away {
            self.turn = Turn::Waits;
        }
    }

    /// Adds the throughput of its owner. Returns the lowest one of that owner, and of the last other one.
    pub(super) fn compare_owners(&mut self, id: &Name, throughput: Option<f64>) -> (Option<f32>, Option<f32>) {
        let id = xxh3_64(id.raw().as_bytes());
        match (throughput.map(|it| it as f32), &mut self.owners) {
            (Some(rate), [Some((last, lowest)), _]) if *last == id => *lowest = lowest.min(rate),
            (Some(rate), owners) => *owners = [Some((id, rate)), owners[0]],
            (None, _) => {}
        }
        let of = |is_own| self.owners.iter().flatten().find(|(it, _)| (*it == id) == is_own).map(|(_, rate)| *rate);
        (of(true), of(false))
    }

    pub(super) fn has_trend(&self) -> bool {
        self.trend != Direction::Unknown
    }

    /// The part of a standstill in which no owner was seen to work on older records.
    fn out_of_turn(&self, stalled_for: Duration, now: At) -> Duration {
        self.in_turn_at.filter(|_| !self.is_overtaken()).map_or(stalled_for, |at| stalled_for.min(now.since(at)))
    }

    /// A rebalance drops what was fetched, so the order of the partitions begins anew. Rebalances that never end do not
    /// excuse it for ever.
    fn refetched(&mut self, rebalanced_at: Option<At>, out_of_turn: Duration) {
        if matches!(self.turn, Turn::Passed(at) if Some(at) <= rebalanced_at) && out_of_turn <= LONGEST_CYCLE {
            self.turn = Turn::Waits;
        }
    }

    /// Adds a commit of the owner that left this partition out. Its oldest record is `age` old.
    fn passed_over(&mut self, frontier: Frontier, stalled_for: Duration, age: Duration, has_moved: bool, now: At) {
        let is_after = |time: At| matches!(frontier, Frontier::Known(at) | Frontier::Assumed(at) if at > time);
        let is_newer = is_after(now.minus(stalled_for).plus(OVERTAKEN_BY));
        let is_proven = matches!(frontier, Frontier::Known(_));
        self.turn = match self.turn {
            Turn::Overtaken { is_proven: was } if was || is_newer => Turn::Overtaken { is_proven: was || is_proven },
            Turn::Passed(at) if is_after(at) => Turn::Overtaken { is_proven },
            Turn::Passed(_) | Turn::Stuck => self.turn,
            _ if is_newer => Turn::Passed(now),
            _ if !has_moved && is_after(now.minus(age).plus(OVERTAKEN_BY.max(age / 2))) => Turn::Doubtful,
            _ => Turn::Waits,
        };
        if self.turn == Turn::Waits && !is_after(now.minus(OVERTAKEN_BY)) {
            self.in_turn_at = Some(now);
        }
    }

    /// Adds the trend of the owner's lag, and returns the one that holds for this partition. A new owner needs some
    /// commits for a trend of its own. Until then the last one holds.
    fn follow(&mut self, owner: &ConsumerState<'_>, now: At) -> Direction {
        if owner.frontier.is_some() && self.has_trend() {
            self.longest_batch = self.longest_batch.max(owner.last_pause);
        }
        self.longest_batch = self.longest_batch.max(owner.background_batch().mul_f64(BATCH_MARGIN));
        // An owner that has more to read than before may no longer gain.
        let is_void = owner.stands_still || (owner.has_grown && self.fell_at.is_some());
        let trend = if is_void { Direction::Unknown } else { owner.trend.unwrap_or(self.trend) };
        self.trend = trend;
        self.fell_at = match trend {
            Direction::Falling => Some(now),
            Direction::Unknown => None,
            _ => self.fell_at.filter(|at| now.since(*at) <= DRAINS_FOR),
        };
        if self.fell_at.is_some() { Direction::Falling } else { trend }
    }
}

/// How long a commit may take before it is overdue.
fn patience(reading: &Reading<'_>, owner: &ConsumerState<'_>, rhythm: Duration, context: &Context<'_>) -> Duration {
    let now = context.poll.now;
    let usual = match (reading.track.rhythm(), owner.reader) {
        (Some(_), _) => (rhythm * PAUSE_SPREAD).clamp(LEAST_PATIENCE, PATIENCE).max(2 * rhythm),
        (None, Reader::Group) if owner.moved_alone_ago.is_some() && owner.late_after.is_none() => LONGEST_CYCLE,
        (None, _) if owner.late_after.is_some() && reading.outlasts_any_cycle(now) => LEAST_PATIENCE.max(2 * rhythm),
        (None, _) if owner.late_after.is_none() => FIRST_PATIENCE.max(2 * rhythm),
        (None, _) => PATIENCE.max(2 * rhythm),
    };
    let batch = (2 * reading.track.trouble.backlog.longest_batch).min(LONGEST_CYCLE);
    context.limits.patience(usual.max(batch).max(owner.late_after.unwrap_or_default()), reading, context)
}

/// Notes whether the owner's last commit passed the partition over.
fn follow_turn(
    reading: &mut Reading<'_>,
    owner: &ConsumerState<'_>,
    (stalled_for, patience): (Duration, Duration),
    context: &Context<'_>,
) {
    let (now, age) = (context.poll.now, reading.age.map_or(Duration::ZERO, |age| age.time));
    let has_moved = reading.track.moved.is_some();
    // In a rebalance, all partitions are unassigned. The last commits of their members pass over no other one.
    let is_read = reading.poll.owner.is_some() || owner.moved_alone_ago.is_some_and(|ago| Some(ago) == owner.moved_ago);
    match (owner.frontier, reading.advance) {
        (Some(frontier), None) if !stalled_for.is_zero() && is_read => {
            // A partition may miss the first fetch of its new owner, and come last in the second.
            let owned_for =
                reading.track.anomalies.handover.map_or(Duration::MAX, |handover| now.since(handover.first));
            let backlog = &mut reading.track.trouble.to_mut().backlog;
            backlog.refetched(context.rebalanced_at, backlog.out_of_turn(stalled_for, now));
            backlog.passed_over(frontier, stalled_for, age, has_moved, now);
            if backlog.turn == (Turn::Overtaken { is_proven: true }) && stalled_for.min(owned_for) > patience {
                backlog.turn = Turn::Stuck;
            }
        }
        _ if reading.track.moved == Some(context.seen)
            || reading.track.anomalies.held_at == Some(now)
            || reading.time_lag == TimeLag::None =>
        {
            reading.track.trouble.resolve(|it| (it.backlog.turn, it.backlog.in_turn_at) = (Turn::Waits, None));
        }
        _ => {}
    }
}

/// How long a commit has stood still, and what its owner did meanwhile.
#[derive(Clone, Copy)]
pub(super) struct Stall {
    pub standstill: Standstill,
    /// The part of the standstill in which its owner could have committed.
    pub silent: Duration,
    pub patience: Duration,
    pub owner_moves: bool,
    pub is_overtaken: bool,
}

impl Stall {
    /// Takes in a poll. `held_at` is when a transaction last held the commit.
    pub(super) fn follow(
        reading: &mut Reading<'_>,
        owner: &ConsumerState<'_>,
        held_at: Option<At>,
        context: &Context<'_>,
    ) -> Self {
        let (now, age) = (context.poll.now, reading.age.unwrap_or_default().time);
        let is_exact = matches!(reading.time_lag, TimeLag::Known { .. });
        let lasting = reading.track.stalled_for(now).min(if is_exact { age } else { Duration::MAX });
        let rhythm = reading.track.rhythm().unwrap_or_default().max(context.rhythm);
        let patience = patience(reading, owner, rhythm, context);

        // An owner does not pass over what it cannot read.
        let readable_for = held_at.map_or(lasting, |at| lasting.min(now.since(at)));
        follow_turn(reading, owner, (readable_for, patience), context);
        let backlog = reading.track.trouble.backlog;
        let is_overtaken = backlog.is_overtaken();

        // The first new owner gets time for a commit of its own. So does one whose last commits may have been in the
        // partitions that it gave up. Neither takes back a proof.
        let within = |ago: Option<Duration>| ago.is_some_and(|ago| ago <= patience);
        let handover = reading.track.anomalies.handover.map(|handover| handover.first);
        let began = handover.max(owner.shrunk_at.filter(|_| !within(owner.moved_ago))).filter(|_| !backlog.is_stuck());
        let silent = began.map_or(readable_for, |since| readable_for.min(now.since(since)));
        let is_handed_over =
            reading.poll.owner.is_none() || handover.is_some() || within(owner.shrunk_at.map(|at| now.since(at)));
        let owner_moves =
            within(owner.moved_ago.map(|ago| ago + COMMIT_GRACE)) || (backlog.is_stuck() && is_handed_over);
        let in_turn = within(owner.moved_ago)
            && !is_overtaken
            && !lasting.is_zero()
            && reading.track.unmoved_for(now) > owner.standstill;
        let standstill = Standstill { lasting, out_of_turn: backlog.out_of_turn(lasting, now), in_turn, rhythm };
        Self { standstill, silent, patience, owner_moves, is_overtaken }
    }

    /// Whether something happened within the patience.
    pub(super) fn is_recent(self, ago: Option<Duration>) -> bool {
        ago.is_some_and(|ago| ago <= self.patience)
    }

    /// Whether nobody works on the partition, so that only its input moves its lag.
    pub(super) fn is_unread(self, owner: &ConsumerState<'_>) -> bool {
        (self.is_overtaken && self.silent > self.patience) || owner.stands_still
    }
}

/// The owner's trend, unless the partition may have been passed over.
pub(super) fn shared_trend(reading: &Reading<'_>, trend: Direction, stall: Stall) -> Direction {
    let is_older_than_watch =
        reading.track.moved.is_none() && reading.age.unwrap_or_default().time > 2 * stall.standstill.lasting;
    match (reading.track.trouble.backlog.turn, trend) {
        (Turn::Passed(_), Direction::Falling) if is_older_than_watch => Direction::Unknown,
        (Turn::Overtaken { .. } | Turn::Stuck, _) | (Turn::Doubtful, Direction::Falling) => Direction::Unknown,
        _ => trend,
    }
}

/// The trend of a backlog by its owner's rates, and whether its age is steady.
pub(super) fn trends(
    reading: &mut Reading<'_>,
    owner: &ConsumerState<'_>,
    limit: Duration,
    now: At,
) -> (Direction, AgeTrend) {
    let (age, pause) = (reading.age.unwrap_or_default(), owner.late_after.unwrap_or_default() / 2);
    let trouble = reading.track.trouble.to_mut();
    let trend = trouble.backlog.follow(owner, now);
    // The age of a backlog that was growing hardly falls at first when it drains.
    let ages = trouble.ages.filter(|ages| !ages.has_grown || trend != Direction::Falling);
    let Some(level) = ages.and_then(|ages| ages.steady(age, pause, limit)) else {
        return (trend, AgeTrend::Unsettled);
    };
    // What an owner reads at a steady age may be its input, not its limit.
    trouble.backlog.owners = [None; 2];
    (Direction::Flat, AgeTrend::Steady(level))
}
