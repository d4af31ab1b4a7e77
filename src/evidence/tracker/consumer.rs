//! One member, or the unassigned partitions of a group. This feeds their offsets to the model of progress, and returns
//! what holds for all of them.

use std::time::Duration;

use super::track::Reading;
use super::{Context, PartitionRates, Speed};
use crate::assign::client::Client;
use crate::evidence::progress::{CommitTime, ConsumerProgress, CostFit, Offsets};
use crate::evidence::{Direction, LogHistory, PartitionLag, Rate};
use crate::model::{At, GroupKind, Member, Name};
use crate::tuning::{
    COMMIT_GRACE, FIRST_PATIENCE, INPUT_WINDOW, LEAST_PATIENCE, LONGEST_CYCLE, MAX_UNCOMMITTED, SHORTEST,
};

/// Who reads a set of partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Reader {
    Member,
    StaticMember,
    /// Consumers that assign themselves, or the members of a share group together.
    Group,
    Nobody,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Consumer {
    pub progress: ConsumerProgress,
    /// The partitions that the estimate covers.
    covered: Vec<Covered>,
    /// What the records of each of them cost. Empty unless it works on a backlog in several.
    costs: Vec<CostFit>,
    /// How many partitions it has, and when it last gave some up.
    assigned: usize,
    shrunk_at: Option<At>,
    /// Its highest throughput so far, in records per second.
    fastest: f64,
    /// The highest input that its lag stayed level under.
    pub kept_up_with: Option<f64>,
}

#[derive(Debug, Clone)]
struct Covered {
    topic: Name,
    partition: i32,
    offsets: Offsets,
    /// Its commits that are not in the model yet.
    pending: u32,
}

/// When the newest record was written that a consumer has just committed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Frontier {
    /// Its records are older than what is known of their logs.
    Old,
    /// The past of its logs is not known, but they have no lag now. Then the time of the commit stands in.
    Assumed(At),
    /// At this time or later.
    Known(At),
}

/// A consumer after a poll.
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(super) struct ConsumerState<'a> {
    progress: &'a ConsumerProgress,
    pub reader: Reader,
    /// How long no partition has advanced, under this owner or an earlier one.
    pub standstill: Duration,
    /// The standstill before this poll.
    pub last_pause: Duration,
    pub shrunk_at: Option<At>,
    /// It is a member that has more partitions than in the poll before.
    pub has_grown: bool,
    /// When the next commit is late, with the time for the batch in hand.
    pub late_after: Option<Duration>,
    /// Set if it has advanced in this poll.
    pub frontier: Option<Frontier>,
    /// How long ago any of its partitions was seen to move, and one that is unassigned.
    pub moved_ago: Option<Duration>,
    pub moved_alone_ago: Option<Duration>,
    /// The trend of its total lag by its commits; `None` if they do not show it.
    pub trend: Option<Direction>,
    /// Records wait, and it has not committed for longer than it usually takes.
    pub stands_still: bool,
    /// The span of the input rates, if a burst in the estimate's window is over.
    after_burst: Option<Duration>,
    /// Its whole lag is no more than what it usually has between two commits.
    keeps_up: bool,
    /// The share of its lag that it has probably processed since its last commit.
    processed: f64,
}

impl Consumer {
    pub(super) fn new(cycle: Option<Duration>, kept_up_with: Option<f64>, fastest: f64) -> Self {
        Self { progress: ConsumerProgress::with_cycle(cycle), kept_up_with, fastest, ..Self::default() }
    }

    pub(super) fn fastest(&self) -> f64 {
        self.fastest
    }

    pub(super) fn speed(&self, now: At) -> Speed {
        let drain_error = self.progress.relative_error().filter(|_| self.progress.is_saturated());
        let (capacity, throughput) = (self.progress.capacity(now), self.progress.throughput());
        Speed { capacity, throughput, kept_up_with: self.kept_up_with, drain_error }
    }

    /// Takes in a poll. Partitions with an offset come first.
    pub(super) fn observe(
        &mut self,
        readings: &mut [Reading<'_>],
        member: Option<&Member>,
        context: &Context<'_>,
    ) -> ConsumerState<'_> {
        let (group, seen) = (context.poll, context.seen);
        let throughput = self.progress.throughput().filter(|_| member.is_some());
        self.fastest = self.fastest.max(throughput.unwrap_or(0.0));
        if let Some(rate) = throughput.and(self.progress.level_rate()) {
            self.kept_up_with = Some(rate.max(self.kept_up_with.unwrap_or(0.0)));
        }
        for reading in readings.iter_mut() {
            reading.find_skip(throughput, self.fastest, context);
        }
        let alone = |reading: &Reading<'_>| reading.is_read_alone(context);
        let reader = match member {
            Some(Member { instance_id: Some(_), .. }) => Reader::StaticMember,
            Some(_) => Reader::Member,
            None if group.description.simple
                || readings.iter().any(|reading| alone(reading) || reading.poll.owner.is_some())
                || !group.knows_assignments =>
            {
                Reader::Group
            }
            None => Reader::Nobody,
        };
        let assigned_before = std::mem::replace(&mut self.assigned, readings.len());
        if readings.len() < assigned_before && reader != Reader::Nobody {
            self.shrunk_at = Some(group.now);
        }
        self.progress.commits_in_background = member.is_some() && *group.kind == GroupKind::Consumer;
        // A sum over some partitions is not the consumer's rate.
        let is_unread = |it: &Reading<'_>| matches!(it.lag, PartitionLag::Unknown | PartitionLag::Stale { .. });
        self.progress.is_partial = readings.iter().any(is_unread);
        let known = readings.partition_point(|reading| reading.offset.is_some());
        if known > 0 {
            self.sample(&readings[..known], reader, seen);
        }
        let frontier = readings.iter().filter_map(|reading| reading.frontier(context)).max();
        let last_pause = readings.iter().map(|reading| reading.unmoved_before).min().unwrap_or_default();

        let progress = &self.progress;
        let standstill = readings.iter().map(|reading| reading.track.unmoved_for(seen)).min().unwrap_or_default();
        let cycle = progress.cycle().unwrap_or_default();
        let late_after = progress.late_after().map(|usual| {
            let client = |member: &Member| Client::of_group([&member.client_id], group.description.assignor.as_ref());
            let Some(batch) = member.filter(|_| standstill > usual).and_then(|it| client(it).commit_batch()) else {
                return usual;
            };
            // It took the batch before its next commit was due.
            let taken = seen.minus(standstill).plus(cycle.max(SHORTEST));
            let waiting = |it: &Reading<'_>| Some(it.log.end_at(taken)?.saturating_sub(it.offset?) as f64);
            usual.max(progress.batch_time(batch, readings.iter().filter_map(waiting)))
        });
        // A burst comes at the start of the long cycle that it causes.
        let span = (cycle * 3 / 4).max(INPUT_WINDOW);
        let input = |span| readings.iter().map(|it| Some(it.log.produced_before(span, group.now)?.per_second)).sum();
        let after_burst = progress.trend_after_burst(|| input(span));
        let is_within = |late: Option<Duration>| late.is_some_and(|late| standstill <= late);
        let trend = match after_burst {
            _ if !is_within(late_after) => None,
            Some(trend) => Some(trend),
            // Only the end of its first long batch will show its pace.
            None if !is_within(progress.late_after()) && !progress.is_saturated() => Some(Direction::Unknown),
            // Between two rare commits, only the input is known, and whether the next one is as quick as those before.
            None if standstill >= INPUT_WINDOW && progress.direction() == Some(Direction::Falling) => {
                let has_slowed = standstill > progress.longest_step().max(context.rhythm) + COMMIT_GRACE;
                let trend = if has_slowed { Direction::Unknown } else { Direction::Falling };
                Some(if input(standstill) > progress.throughput() { Direction::Flat } else { trend })
            }
            None => progress.direction(),
        };
        let waited = readings.iter().map(|reading| reading.track.stalled_for(seen)).max().unwrap_or_default();
        let stands_still = waited.min(standstill)
            >= match late_after {
                _ if reader == Reader::Nobody => SHORTEST,
                Some(late) => late.max(context.rhythm),
                None if readings.iter().any(|reading| reading.outlasts_any_cycle(group.now)) => 2 * SHORTEST,
                None if reader == Reader::Group => LONGEST_CYCLE,
                None => FIRST_PATIENCE,
            };
        let lag: f64 = readings.iter().map(|reading| reading.records() as f64).sum();
        let throughput = progress.throughput().unwrap_or(0.0);
        // A new owner has not been seen behind yet, but it may have taken over a backlog.
        let inherits_backlog =
            progress.throughput().is_none() && readings.iter().any(|it| it.track.trouble.backlog.has_trend());
        let keeps_up = !(progress.is_behind() || inherits_backlog)
            && (progress.commits_rarely()
                || lag <= throughput * progress.late_after().unwrap_or_default().as_secs_f64());
        let processed = if progress.is_saturated() && standstill <= late_after.unwrap_or(LEAST_PATIENCE) {
            let age = progress.since_commit(seen).min(cycle);
            ((throughput * age.as_secs_f64() - progress.commit_lead()) / lag.max(1.0)).clamp(0.0, MAX_UNCOMMITTED)
        } else {
            0.0
        };
        let moved_ago = |reading: &Reading<'_>| Some(group.now.since(reading.track.moved?));
        ConsumerState {
            progress,
            reader,
            standstill,
            last_pause,
            shrunk_at: self.shrunk_at,
            has_grown: member.is_some() && (1..readings.len()).contains(&assigned_before),
            late_after,
            frontier,
            moved_ago: readings.iter().filter_map(moved_ago).min().filter(|_| reader != Reader::Nobody),
            moved_alone_ago: readings.iter().filter(|reading| alone(reading)).filter_map(moved_ago).min(),
            trend,
            stands_still,
            after_burst: after_burst.map(|_| span),
            keeps_up,
            processed,
        }
    }

    /// Adds the step from its last commit to this one. Without a step, or without a backlog, it starts over.
    fn fit_costs(&mut self, readings: &[Reading<'_>], commit: Option<CommitTime>) {
        let Some(commit) = commit.filter(|_| self.progress.is_behind() && readings.len() > 1) else {
            self.costs = Vec::new();
            return;
        };
        let read = readings
            .iter()
            .zip(&self.covered)
            .map(|(it, before)| it.offset.map_or(0.0, |offset| offset.saturating_sub(before.offsets.commit) as f64));
        let (all, seconds) = (read.clone().sum::<f64>(), self.progress.since_commit(commit.at).as_secs_f64());
        self.costs.resize(readings.len(), CostFit::default());
        self.costs.iter_mut().zip(read).for_each(|(fit, own)| fit.add(own, all - own, seconds));
    }

    /// Its partitions whose records cost more than its others, and how fast it reads them.
    pub(super) fn costly_partitions(&self) -> impl Iterator<Item = (&Name, i32, f64)> {
        self.covered
            .iter()
            .zip(&self.costs)
            .filter_map(|(it, fit)| Some((&it.topic, it.partition, fit.costly_speed()?)))
    }

    /// Adds the offsets to the model.
    fn sample(&mut self, readings: &[Reading<'_>], reader: Reader, seen: At) {
        let continues = |(reading, covered): (&Reading<'_>, &Covered)| {
            (reading.advance.is_some() || reading.offset == Some(covered.offsets.commit))
                && !reading.discontinuous
                && (reading.poll.partition, reading.poll.topic) == (covered.partition, &covered.topic)
        };
        let continues = readings.len() == self.covered.len() && readings.iter().zip(&self.covered).all(continues);
        let times = readings.iter().filter_map(|reading| Some(reading.advance?.time));
        let time =
            times.reduce(|a, b| CommitTime { waited: a.waited.max(b.waited), ..if a.at > b.at { a } else { b } });
        if continues && time.is_none() {
            return;
        }
        if !continues {
            let covered = readings.iter().map(|Reading { poll, .. }| Covered {
                topic: poll.topic.clone(),
                partition: poll.partition,
                offsets: Offsets::default(),
                pending: 0,
            });
            self.covered = covered.collect();
        }
        let at = time.map_or(seen, |time| time.at);
        self.fit_costs(readings, time.filter(|time| continues && time.commits <= 1 && reader != Reader::Group));
        let (mut commits, mut complete) = (0, true);
        for (reading, covered) in readings.iter().zip(&mut self.covered) {
            if reading.advance.is_some() || covered.pending == 0 {
                let commit = reading.offset.unwrap_or(0);
                let end = reading.log.end_at(at).or(reading.poll.facts.end.map(|(end, _)| end));
                covered.offsets = Offsets { commit, end: end.unwrap_or(commit).max(commit) };
            }
            covered.pending = covered.pending.saturating_add(reading.advance.map_or(0, |it| it.time.commits.max(1)));
            commits = commits.max(covered.pending);
            complete &= covered.pending > 0 || reading.track.stalled_for(seen).is_zero();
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
    }
}

/// How fast a log grows, where there are no commits to measure between.
pub(crate) fn input_rate(log: &LogHistory, now: At) -> Option<Rate> {
    /// Fewer records at once are ordinary traffic.
    const MIN_FILLING_RECORDS: i64 = 100;
    // Filling a new topic is no rate, so a window must begin after the first sample that has those records. The
    // search of the past dates the very first record by itself, so this asks for the second.
    let first_records = log.written(1).filter(|written| written.earliest.is_some()).map(|written| written.latest);
    let filled = first_records.filter(|at| *at <= now && log.end_at(*at) >= Some(MIN_FILLING_RECORDS));
    let mut windows =
        [INPUT_WINDOW, SHORTEST].into_iter().filter(|span| filled.is_none_or(|at| now.since(at) >= *span));
    windows.find_map(|span| log.produced_before(span, now))
}

impl Reading<'_> {
    /// The input without commits to measure between. A first look does not search the past of a log without lag, but a
    /// log that ends where its owner has stood all along has received nothing.
    fn input(&self, context: &Context<'_>) -> Option<Rate> {
        input_rate(self.log, context.poll.now).or_else(|| {
            let ((end, _), window) = (self.poll.facts.end?, self.track.unmoved_for(context.seen));
            let is_at_end = self.poll.owner.is_some() && !context.poll.is_past && end == self.offset.unwrap_or(0);
            (is_at_end && window >= SHORTEST).then_some(Rate { per_second: 0.0, window })
        })
    }

    fn frontier(&self, context: &Context<'_>) -> Option<Frontier> {
        let (advance, offset) = self.advance.zip(self.offset)?;
        Some(match self.log.written(offset - 1).and_then(|written| written.earliest) {
            Some(earliest) => Frontier::Known(earliest),
            None if context.poll.is_past && self.log.end_at(context.poll.now).is_none() => {
                Frontier::Assumed(advance.time.at)
            }
            None => Frontier::Old,
        })
    }

    /// Whether a consumer that is no member has committed it. A commit that moves only once may have been set by hand.
    pub(super) fn is_read_alone(&self, context: &Context<'_>) -> bool {
        let needed = if context.poll.description.simple { 1 } else { 2 };
        self.poll.facts.share.is_none() && self.track.advances_alone() >= needed
    }

    /// Whether its oldest record is older than all samples of its log.
    pub(super) fn is_before_history(&self) -> bool {
        self.offset.and_then(|offset| self.log.written(offset)).is_some_and(|it| it.earliest.is_none())
    }

    /// Whether no commit cycle explains its lag.
    pub(super) fn outlasts_any_cycle(&self, now: At) -> bool {
        let Some(age) = self.age else { return false };
        let input = || self.log.produced_before(SHORTEST, now).map(|rate| rate.per_second);
        age.time > LONGEST_CYCLE
            || (self.is_before_history()
                && input().is_some_and(|input| self.records() as f64 > input * LONGEST_CYCLE.as_secs_f64()))
    }
}

impl ConsumerState<'_> {
    /// Its throughput, if it works at its limit.
    pub(super) fn busy_rate(&self) -> Option<f64> {
        self.progress.throughput().filter(|_| self.progress.is_saturated())
    }

    /// Whether its backlog grows, although commits that are ahead of the work may hide that.
    pub(super) fn is_outrun(&self) -> bool {
        self.progress.is_outrun() && self.trend == Some(Direction::Rising)
    }

    pub(super) fn background_batch(&self) -> Duration {
        self.progress.background_batch()
    }

    /// By how many records its commits may be ahead of its work.
    pub(super) fn commit_lead(&self) -> u64 {
        self.progress.commit_lead() as u64
    }

    /// The rates of its partition with this index, and the trend of that partition's own lag. `in_flight` says what the
    /// sizes of its commits suggest.
    pub(super) fn rates(
        &self,
        reading: &Reading<'_>,
        index: usize,
        context: &Context<'_>,
    ) -> (PartitionRates, Direction) {
        let (progress, now) = (self.progress, context.poll.now);
        let at_rest = self.standstill > self.late_after.unwrap_or(LEAST_PATIENCE).max(context.rhythm);
        let (known, lag) = (reading.offset.is_some(), reading.records());
        let estimate = progress.partition(index).filter(|_| known);
        let lately = self.after_burst.and_then(|span| reading.log.produced_before(span, now));
        let current = estimate.filter(|_| !at_rest).map(|it| lately.map_or(it, |written| it.with_input(written)));
        let on_time =
            known && progress.late_after().is_some_and(|late| reading.track.stalled_for(context.seen) <= late);
        let small = estimate.is_some_and(|estimate| lag <= estimate.two_steps && !progress.commits_rarely());
        let resting = (known && at_rest).then_some(Rate { per_second: 0.0, window: self.standstill });
        let rates = PartitionRates {
            written: current.map(|estimate| estimate.written).or_else(|| reading.input(context)),
            consumed: current.map(|estimate| estimate.consumed).or(resting),
            in_flight: on_time && (self.keeps_up || small),
            two_steps: estimate.map(|estimate| estimate.two_steps),
            uncommitted: (lag as f64 * self.processed) as u64,
            ..PartitionRates::default()
        };
        (rates, current.map_or(Direction::Unknown, |estimate| estimate.direction))
    }
}
