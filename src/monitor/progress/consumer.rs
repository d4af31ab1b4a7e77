//! Feeds a consumer's partitions to the model of progress, and writes what follows from its estimate into their views.

use std::time::Duration;

use crate::assign::client::CommitBatch;
use crate::health::membership::{CRASH_LOOP_OWNERS, CRASH_LOOP_TIME};
use crate::health::partition_history::PATIENCE;
use crate::health::progress::{CommitTime, ConsumerProgress, LONGEST_CYCLE, Neglect, Offsets};
use crate::health::rate::SHORTEST;
use crate::health::{Direction, LogHistory, PartitionHistory, Rate};
use crate::model::{At, Name};
use crate::monitor::view::{PartitionRates, PartitionView};

/// The window of the write rate where there are no commits to measure between.
const INPUT_WINDOW: Duration = Duration::from_secs(30);
/// After this long without a commit, a consumer with an unknown cycle has a throughput of 0.
const AT_REST: Duration = Duration::from_secs(60);

/// A partition in one poll.
pub(super) struct Reading<'a> {
    pub view: &'a mut PartitionView,
    pub history: &'a mut PartitionHistory,
    pub log: &'a LogHistory,
    /// The group's position, if its lag is known.
    pub offset: Option<i64>,
    /// Set if the position advanced since the last poll.
    pub advanced: Option<CommitTime>,
    /// The position cannot be compared with the last one: after a rewind, an outage, or a leap over deleted records.
    pub discontinuous: bool,
    /// The poll is a moment of the past, so its log end is interpolated.
    pub backfilled: bool,
}

impl Reading<'_> {
    fn lag(&self) -> u64 {
        self.view.lag.records().unwrap_or(0)
    }

    fn has_backlog(&self) -> bool {
        self.lag() > 0 && !self.view.rates.in_flight
    }
}

/// Who reads a set of partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reader {
    Member,
    StaticMember,
    /// Consumers that assign themselves, or the members of a share group together.
    Group,
    Nobody,
}

/// A member, or the unassigned partitions of a group.
#[derive(Debug, Clone, Default)]
pub(super) struct Consumer {
    pub progress: ConsumerProgress,
    /// The partitions that the estimate covers.
    covered: Vec<Covered>,
    /// How many partitions it has, and when it last gave some up.
    assigned: usize,
    shrunk_at: Option<At>,
}

/// What happened since the commits that the estimate rests on.
#[derive(Debug, Clone, Copy)]
struct SinceCommit {
    /// How long no partition has advanced, under this owner or an earlier one.
    standstill: Duration,
    /// When the next commit is late, with the time for the batch in hand.
    late_after: Option<Duration>,
    /// The trend and the span of the input rates, if a burst in the estimate's window is over.
    after_burst: Option<(Direction, Duration)>,
}

#[derive(Debug, Clone)]
struct Covered {
    topic: Name,
    partition: i32,
    offsets: Offsets,
    /// Its commits that are not in the model yet.
    pending: u32,
}

impl Consumer {
    pub(super) fn with_cycle(cycle: Option<Duration>) -> Self {
        Self { progress: ConsumerProgress::with_cycle(cycle), ..Self::default() }
    }

    /// Takes in a poll, and fills in the rates, trends and signs of the partitions. Those with an offset come first.
    /// `seen` is when the commits were last known to be current.
    pub(super) fn update(
        &mut self,
        readings: &mut [Reading<'_>],
        reader: Reader,
        batch: impl FnOnce() -> Option<CommitBatch>,
        seen: At,
        now: At,
    ) {
        if readings.len() < std::mem::replace(&mut self.assigned, readings.len()) && reader != Reader::Nobody {
            self.shrunk_at = Some(now);
        }
        let known = readings.partition_point(|reading| reading.offset.is_some());
        let committed = known > 0 && self.observe(&readings[..known], reader, seen);
        let since = self.since_commit(readings, batch, seen);
        self.set_rates(readings, since, seen);
        self.set_trends(&mut readings[..known], reader, since, seen);
        self.set_signs(readings, reader, since, committed, now);
    }

    fn since_commit(
        &self,
        readings: &[Reading<'_>],
        batch: impl FnOnce() -> Option<CommitBatch>,
        seen: At,
    ) -> SinceCommit {
        let (progress, standstill) = (&self.progress, Self::standstill(readings, seen));
        let cycle = progress.cycle().unwrap_or_default();
        let late_after = progress.late_after().map(|usual| {
            let Some(batch) = (standstill > usual).then(batch).flatten() else { return usual };
            // It took the batch before its next commit was due.
            let taken = seen.minus(standstill).plus(cycle.max(SHORTEST));
            let waiting =
                |reading: &Reading<'_>| Some(reading.log.end_at(taken)?.saturating_sub(reading.offset?) as f64);
            usual.max(progress.batch_time(batch, readings.iter().filter_map(waiting)))
        });
        // A burst comes at the start of the long cycle that it causes.
        let span = (cycle * 3 / 4).max(INPUT_WINDOW);
        let input = || readings.iter().map(|reading| Some(reading.log.produced(span)?.per_second)).sum();
        SinceCommit { standstill, late_after, after_burst: progress.trend_after_burst(input).zip(Some(span)) }
    }

    /// Adds the offsets to the model. Returns whether they continue its series with a commit.
    fn observe(&mut self, readings: &[Reading<'_>], reader: Reader, seen: At) -> bool {
        let continues = |(reading, covered): (&Reading<'_>, &Covered)| {
            (reading.advanced.is_some() || reading.offset == Some(covered.offsets.commit))
                && !reading.discontinuous
                && (reading.view.partition, &reading.view.topic) == (covered.partition, &covered.topic)
        };
        let continues = readings.len() == self.covered.len() && readings.iter().zip(&self.covered).all(continues);
        let time = readings
            .iter()
            .filter_map(|reading| reading.advanced)
            .reduce(|a, b| CommitTime { waited: a.waited.max(b.waited), ..if a.at > b.at { a } else { b } });
        if continues && time.is_none() {
            return false;
        }
        if !continues {
            let covered = readings.iter().map(|Reading { view, .. }| Covered {
                topic: view.topic.clone(),
                partition: view.partition,
                offsets: Offsets::default(),
                pending: 0,
            });
            self.covered = covered.collect();
        }
        let at = time.map_or(seen, |time| time.at);
        let (mut commits, mut complete) = (0, true);
        for (reading, covered) in readings.iter().zip(&mut self.covered) {
            if reading.advanced.is_some() || covered.pending == 0 {
                let commit = reading.offset.unwrap_or(0);
                let end = reading.log.end_at(at).or(reading.view.end).unwrap_or(commit).max(commit);
                covered.offsets = Offsets { commit, end };
            }
            covered.pending = covered.pending.saturating_add(reading.advanced.map_or(0, |time| time.commits.max(1)));
            commits = commits.max(covered.pending);
            complete &= covered.pending > 0 || reading.history.stalled_for(seen).is_zero();
        }
        // The tasks of a job commit one by one. Their cycle ends when all have committed, or one has twice.
        let complete = complete || commits > 1 || reader != Reader::Group;
        let offsets: Vec<Offsets> = self.covered.iter().map(|covered| covered.offsets).collect();
        match time.filter(|_| complete) {
            Some(time) if continues => self.progress.commit(CommitTime { commits, ..time }, &offsets),
            None if continues => {}
            time => self.progress.restart(at, time.is_some(), &offsets),
        }
        if complete {
            self.covered.iter_mut().for_each(|covered| covered.pending = 0);
        }
        continues && complete
    }

    /// How long no partition has advanced, under this owner or an earlier one.
    fn standstill(readings: &[Reading<'_>], seen: At) -> Duration {
        readings.iter().map(|reading| reading.history.unmoved_for(seen)).min().unwrap_or_default()
    }

    fn set_rates(&self, readings: &mut [Reading<'_>], since: SinceCommit, seen: At) {
        let progress = &self.progress;
        let (standstill, late_after) = (since.standstill, progress.late_after());
        let at_rest = standstill > since.late_after.unwrap_or(AT_REST);
        let lag: f64 = readings.iter().map(|reading| reading.lag() as f64).sum();
        let throughput = progress.throughput().unwrap_or(0.0);
        // A new owner has not been seen behind yet, but it may have taken over a backlog.
        let inherits_backlog = progress.throughput().is_none()
            && readings.iter().any(|reading| reading.history.owner_trend != Direction::Unknown);
        let keeps_up = !(progress.is_behind() || inherits_backlog)
            && (progress.commits_rarely() || lag <= throughput * late_after.unwrap_or_default().as_secs_f64());
        let processed = if progress.is_saturated() && !at_rest {
            let age = progress.since_commit(seen).min(progress.cycle().unwrap_or_default());
            ((throughput * age.as_secs_f64() - progress.commit_lead()) / lag.max(1.0)).clamp(0.0, 0.9)
        } else {
            0.0
        };
        for (index, reading) in readings.iter_mut().enumerate() {
            let (known, lag) = (reading.offset.is_some(), reading.lag());
            let estimate = progress.partition(index).filter(|_| known);
            let lately = since.after_burst.and_then(|(_, span)| reading.log.produced(span));
            let current = estimate.filter(|_| !at_rest).map(|it| lately.map_or(it, |written| it.with_input(written)));
            let on_time = known && late_after.is_some_and(|late| reading.history.stalled_for(seen) <= late);
            let small = estimate.is_some_and(|estimate| match progress.lag_at_commit(index) {
                Some(left) if progress.commits_rarely() => left <= estimate.two_steps / 8,
                _ => lag <= estimate.two_steps,
            });
            let from_log = || reading.log.produced(INPUT_WINDOW).or_else(|| reading.log.produced(Duration::ZERO));
            let resting = (known && at_rest).then_some(Rate { per_second: 0.0, window: standstill });
            reading.view.rates = PartitionRates {
                written: current.map(|estimate| estimate.written).or_else(from_log),
                consumed: current.map(|estimate| estimate.consumed).or(resting),
                in_flight: on_time && (keeps_up || small),
                two_steps: estimate.map(|estimate| estimate.two_steps),
                uncommitted: (lag as f64 * processed) as u64,
            };
            reading.view.direction = current.map_or(Direction::Unknown, |estimate| estimate.direction);
        }
    }

    fn set_trends(&self, readings: &mut [Reading<'_>], reader: Reader, since: SinceCommit, seen: At) {
        let input = |reading: &Reading<'_>| reading.view.rates.written.map_or(0.0, |rate| rate.per_second);
        let unread = |input: f64| if input > 0.0 { Direction::Rising } else { Direction::Flat };
        let behind = || readings.iter().filter(|reading| reading.has_backlog());
        let arriving: f64 = behind().map(input).sum();
        let lag: f64 = behind().map(|reading| reading.lag() as f64).sum();
        let standstill = Self::standstill(readings, seen);
        let waited = behind().map(|reading| reading.history.stalled_for(seen)).max().unwrap_or_default();
        let late_after = since.late_after;
        let stands_still = waited.min(standstill)
            >= match late_after {
                _ if reader == Reader::Nobody => SHORTEST,
                Some(late) => late,
                // No commit cycle explains so much lag.
                None if lag > arriving * LONGEST_CYCLE.as_secs_f64() => 2 * SHORTEST,
                None if reader == Reader::Group => LONGEST_CYCLE,
                None => PATIENCE,
            };
        let is_within = |late: Option<Duration>| late.is_some_and(|late| standstill <= late);
        let estimated = match since.after_burst {
            _ if !is_within(late_after) => None,
            Some((trend, _)) => Some(trend),
            // Only the end of its first long batch will show its pace.
            None if !is_within(self.progress.late_after()) && !self.progress.is_saturated() => Some(Direction::Unknown),
            None => self.progress.direction(),
        };
        let trend = if stands_still { Some(unread(arriving)) } else { estimated };
        for reading in readings {
            if !reading.has_backlog() {
                let watched = reading.view.signs.watched >= SHORTEST;
                reading.view.direction = if watched { Direction::Flat } else { Direction::Unknown };
                reading.history.owner_trend = Direction::Unknown;
                continue;
            }
            // A new owner needs some commits for a trend of its own. Until then the last one holds.
            let mut trend = trend.unwrap_or(reading.history.owner_trend);
            if stands_still || reading.history.neglect().is_proven() {
                reading.view.direction = unread(input(reading));
                trend = if stands_still { trend } else { reading.view.direction };
            }
            // What a standstill showed ends with the next commit.
            reading.history.owner_trend = if stands_still { Direction::Unknown } else { trend };
            reading.view.signs.owner_trend = Some(trend);
        }
    }

    /// Tells partitions that wait their turn from those that their owner neglects.
    fn set_signs(&self, readings: &mut [Reading<'_>], reader: Reader, since: SinceCommit, committed: bool, now: At) {
        let progress = &self.progress;
        let first_cycle = reader == Reader::Group && readings.iter().any(|reading| reading.view.signs.alone);
        let least_patience = since.late_after.or(first_cycle.then_some(LONGEST_CYCLE)).unwrap_or_default();
        for Reading { view, history, .. } in readings.iter_mut() {
            let signs = &mut view.signs;
            signs.patience = signs.patience.max(least_patience);
            signs.moves = history.moved_within(signs.patience, now);
            signs.unheld = signs.alone && signs.moves;
        }
        let moves = reader != Reader::Nobody && readings.iter().any(|reading| reading.view.signs.moves);
        let standalone = readings.iter().any(|reading| reading.view.signs.unheld);
        let standstill = Self::standstill(readings, now);
        let advanced_lag = readings.iter().filter(|reading| reading.advanced.is_some()).map(Reading::lag).max();
        for reading in readings {
            if reader == Reader::StaticMember && advanced_lag.is_some_and(|lag| lag < reading.lag() / 4) {
                let owned_since = reading.history.owned_since;
                reading.history.neglect_mut().passed_over_by(owned_since);
            }
            let waits = reading.has_backlog() || reading.view.lag.records().is_none();
            let Reading { view, history, log, advanced, offset, backfilled, .. } = reading;
            if committed && waits && advanced.is_none() && reader != Reader::Nobody {
                history.neglect_mut().passed_over(now, progress.is_busy());
                // Interpolated log ends can make a busy owner look idle, so proof from the past does not last.
                if progress.is_saturated() && (*backfilled || !history.neglect().is_proven()) {
                    *history.neglect_mut() = Neglect::default();
                    history.waited_its_turn(now);
                }
            }
            let signs = &mut view.signs;
            let overdue = if offset.is_some() { signs.silent } else { signs.watched } > signs.patience;
            let left_out = waits && history.unmoved_for(now) > standstill;
            // Its last commits may have been in the partitions that it gave up.
            if let Some(at) = self.shrunk_at.filter(|_| !moves && !history.neglect().is_proven()) {
                signs.silent = signs.silent.min(now.since(at));
            }
            signs.owner_moves = moves;
            signs.in_turn = moves && left_out && !history.neglect().is_proven() && (progress.is_busy() || overdue);
            signs.unheld |= standalone && signs.in_turn;
            signs.stalled_for = history.stalled_out_of_turn(now);
            let owners = history.neglect().former_owners();
            signs.crash_loop =
                (owners >= CRASH_LOOP_OWNERS && signs.stalled_for >= CRASH_LOOP_TIME && reader == Reader::StaticMember)
                    .then_some(owners);
            let pace = view.rates.consumed.map_or(0.0, |rate| rate.per_second);
            history.purge.observe(view.start, *offset, pace);
            let safe = view.rates.in_flight || history.purge.follows_commit();
            signs.time_to_loss = offset.filter(|_| !safe).and_then(|offset| log.time_to_loss(offset, pace));
        }
    }
}
