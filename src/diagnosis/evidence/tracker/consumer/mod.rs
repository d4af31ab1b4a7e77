//! One member, or the unassigned partitions of a group. This file passes their offsets to the model in `progress`, and
//! returns what applies to all of the consumer's partitions.

mod lag_trend;
pub(super) mod silence;
pub(super) mod workload;

use std::time::Duration;

use super::track::backlog::NewestConsumedWriteTime;
use super::track::{OwnerPace, PartitionReading, PassedBacklog, ReadingSpeed};
use super::{PartitionRates, PollContext};
use crate::assign::program::Program;
use crate::diagnosis::evidence::ledger::Ledger;
use crate::diagnosis::evidence::progress::{CommitTime, ConsumerProgress, Offsets, ProcessingTimeRegression};
use crate::diagnosis::evidence::recovery::MemberPhase;
use crate::diagnosis::evidence::{Direction, PartitionLag, Rate};
use crate::diagnosis::tuning::{
    COMMIT_GRACE, COMPLETE, MAX_ASSUMED_COMMIT_INTERVAL, MAX_UNCOMMITTED_LAG_SHARE, RATE_RISE_FACTOR, SHORTEST,
};
use crate::model::{At, GroupKind, Member, Name};
use lag_trend::LagTrend;
use silence::Silence;
use workload::{MemberProgress, Workload};

/// The kind of consumer that reads a set of partitions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ConsumerKind {
    Member,
    StaticMember,
    /// Consumers that assign partitions themselves, or all members of a share group together.
    Group,
    Nobody,
}

/// What the tracker remembers about one member, or about the unassigned partitions of a group.
#[derive(Debug, Clone, Default)]
pub(super) struct ConsumerTracker {
    pub progress: ConsumerProgress,
    pub program: &'static Program,
    pub phase: MemberPhase,
    /// The partitions whose offsets are sampled in `progress`.
    sampled_partitions: Vec<SampledPartition>,
    /// The processing cost of each sampled partition's records. This is empty unless the consumer has a backlog and
    /// several partitions.
    processing_time_by_partition: Vec<ProcessingTimeRegression>,
    /// How many partitions the consumer had in the last poll.
    partition_count: usize,
    /// When the consumer's number of partitions last fell.
    lost_partitions_at: Option<At>,
    /// The consumer's highest throughput so far, in records per second.
    peak_throughput: f64,
    /// The highest produce rate, in records per second, at which the consumer's lag stayed flat.
    pub kept_up_with: Option<f64>,
    first_seen_at: Option<At>,
    /// Whether this member was seen to begin at the oldest record, where it had no valid commit.
    starts_at_oldest: bool,
}

#[derive(Debug, Clone)]
struct SampledPartition {
    topic: Name,
    partition: i32,
    offsets: Offsets,
    /// The number of the partition's commits that are not yet part of a sample.
    unsampled_commits: u32,
}

/// What one poll shows about a consumer as a whole.
pub(super) struct ConsumerState<'a> {
    pub tracker: &'a ConsumerTracker,
    pub consumer_kind: ConsumerKind,
    pub silence: Silence,
    /// How long all of the consumer's committed offsets had been unchanged before this poll.
    pub commit_pause_before_this_poll: Duration,
    pub lost_partitions_at: Option<At>,
    /// Whether the consumer is a member that has more partitions than in the previous poll.
    pub has_gained_partitions: bool,
    /// The write time of the newest record that the consumer committed in this poll; `None` if no commit advanced.
    pub newest_consumed_write_time: Option<NewestConsumedWriteTime>,
    /// How long ago the commit of any of the consumer's partitions last moved.
    pub time_since_last_seen_commit_advance: Option<Duration>,
    /// How long ago a consumer that is not a member last moved the commit of one of these partitions.
    pub time_since_non_member_commit: Option<Duration>,
    /// Whether this poll's commits show it working off the backlog of some partitions, faster than records arrive there.
    pub drains_some_backlogs: bool,
    pub trend: LagTrend,
    /// The age of the oldest unread record in any of its partitions.
    pub oldest_record_age: Duration,
    /// Whether the consumer's total lag is no more than it usually has between two commits.
    keeps_up_with_producers: bool,
    /// The share of its lag that the consumer has probably processed since its last commit.
    fraction_of_lag_already_processed: f64,
}

/// The records per second that arrive in those partitions whose commit has moved lately. The window is short,
/// so that it soon leaves out the burst that made the backlog.
fn input_of_moving_partitions(readings: &[PartitionReading<'_>], now: At) -> f64 {
    let moving =
        readings.iter().filter(|reading| reading.track.commit_moved_at.is_some_and(|at| now.since(at) <= COMPLETE));
    moving
        .filter_map(|reading| reading.log.produce_rate_in_window_ending_at(SHORTEST, now))
        .map(|rate| rate.per_second)
        .sum()
}

impl ConsumerTracker {
    pub(super) fn new(
        program: &'static Program,
        cycle: Option<Duration>,
        kept_up_with: Option<f64>,
        peak_throughput: f64,
    ) -> Self {
        Self {
            program,
            progress: ConsumerProgress::with_commit_interval(cycle),
            kept_up_with,
            peak_throughput,
            ..Self::default()
        }
    }

    pub(super) fn peak_throughput(&self) -> f64 {
        self.peak_throughput
    }

    /// The part of the consumer's workload that outlasts its assignment: how fast it is.
    pub(super) fn workload_without_partitions(&self, now: At) -> Workload {
        let drain_error =
            if self.progress.is_saturated() { self.progress.relative_error_of_lag_change_rate() } else { None };
        let (capacity, throughput) = (self.progress.capacity(now), self.progress.throughput());
        Workload {
            capacity,
            throughput,
            progress: MemberProgress { speed: self.progress.speed_measurement(now), ..MemberProgress::default() },
            kept_up_with: self.kept_up_with,
            drain_rate_relative_error: drain_error,
            ..Workload::default()
        }
    }

    /// Updates the consumer with one poll. In `readings`, the partitions with a known offset must come first.
    pub(super) fn observe(
        &mut self,
        readings: &mut [PartitionReading<'_>],
        member: Option<&Member>,
        ledger: &mut Ledger,
        context: &PollContext<'_>,
    ) -> ConsumerState<'_> {
        let (group, seen) = (context.poll, context.commits_read_at);
        let throughput = if member.is_some() { self.progress.throughput() } else { None };
        self.peak_throughput = self.peak_throughput.max(throughput.unwrap_or(0.0));
        if let Some(rate) = throughput.and(self.progress.sustained_produce_rate()) {
            self.kept_up_with = Some(rate.max(self.kept_up_with.unwrap_or(0.0)));
        }
        for reading in readings.iter_mut() {
            reading.restore_continuity(ledger, context);
        }
        let speed = ReadingSpeed {
            passed: PassedBacklog::of(readings),
            throughput,
            peak_throughput: self.peak_throughput,
            capacity: member.and(self.progress.capacity(group.now)),
            kept_up_with: self.kept_up_with,
            next_commit_late_after: self.progress.next_commit_late_after(),
        };
        let first_seen_at = *self.first_seen_at.get_or_insert(seen);
        for reading in readings.iter_mut() {
            self.starts_at_oldest |= reading.update_ledger(ledger, speed, context) && member.is_some();
        }
        // One setting decides for all partitions of a member, whichever of them shows it first.
        if self.starts_at_oldest {
            for reading in readings.iter() {
                ledger.rule_out_start_at_end(reading.poll.topic, reading.poll.partition, first_seen_at);
            }
        }
        let alone = |reading: &PartitionReading<'_>| reading.has_standalone_consumer(context);
        let consumer_kind = match member {
            Some(Member { instance_id: Some(_), .. }) => ConsumerKind::StaticMember,
            Some(_) => ConsumerKind::Member,
            None if group.description.simple
                || readings.iter().any(|reading| alone(reading) || reading.poll.owner_member_index.is_some())
                || !group.knows_assignments =>
            {
                ConsumerKind::Group
            }
            None => ConsumerKind::Nobody,
        };
        let assigned_before = std::mem::replace(&mut self.partition_count, readings.len());
        if readings.len() < assigned_before && consumer_kind != ConsumerKind::Nobody {
            self.lost_partitions_at = Some(group.now);
        }
        self.progress.commits_in_background =
            self.program.reading.may_commit_ahead && member.is_some() && *group.kind == GroupKind::Consumer;
        // A sum over some partitions is not the consumer's rate.
        let is_unread =
            |reading: &PartitionReading<'_>| matches!(reading.lag, PartitionLag::Unknown | PartitionLag::Stale { .. });
        self.progress.has_unknown_offsets = readings.iter().any(is_unread);
        let known = readings.partition_point(|reading| reading.committed_offset.is_some());
        if known > 0 {
            self.sample_offsets(&readings[..known], consumer_kind, seen);
        }
        let read_frontier = readings.iter().filter_map(|reading| reading.newest_consumed_write_time(context)).max();
        let pause_before_poll =
            readings.iter().map(|reading| reading.commit_pause_before_this_poll).min().unwrap_or_default();

        let progress = &self.progress;
        let silence = Silence::measure(readings, self, consumer_kind, context);
        let trend = LagTrend::measure(readings, progress, silence, context);
        let lag: f64 = readings.iter().map(|reading| reading.lag_in_records() as f64).sum();
        let throughput = progress.throughput().unwrap_or(0.0);
        // A new owner has not been seen behind yet, but it may have taken over a backlog.
        let inherits_backlog = progress.throughput().is_none()
            && readings.iter().any(|reading| reading.track.lagging_or_unassigned_state.backlog.has_trend());
        let keeps_up = !(progress.is_behind() || inherits_backlog)
            && (progress.commits_rarely()
                || lag <= throughput * progress.next_commit_late_after().unwrap_or_default().as_secs_f64());
        let processed_lag_share = if progress.is_saturated() && silence.lasted <= silence.explained_time() {
            let age = progress.time_since_commit(seen).min(progress.commit_interval().unwrap_or_default());
            ((throughput * age.as_secs_f64() - progress.max_committed_unprocessed_records()) / lag.max(1.0))
                .clamp(0.0, MAX_UNCOMMITTED_LAG_SHARE)
        } else {
            0.0
        };
        let since_last_advance = |reading: &PartitionReading<'_>| Some(group.now.since(reading.track.commit_moved_at?));
        let oldest_of_one_turn = COMMIT_GRACE.max(3 * progress.commit_interval().unwrap_or_default());
        let drains_some_backlogs =
            readings.iter().any(|reading| reading.age_of_first_committed_record() > oldest_of_one_turn)
                && throughput > RATE_RISE_FACTOR * input_of_moving_partitions(readings, group.now);
        ConsumerState {
            tracker: self,
            drains_some_backlogs,
            consumer_kind,
            silence,
            commit_pause_before_this_poll: pause_before_poll,
            lost_partitions_at: self.lost_partitions_at,
            has_gained_partitions: member.is_some() && (1..readings.len()).contains(&assigned_before),

            newest_consumed_write_time: read_frontier,
            time_since_last_seen_commit_advance: if consumer_kind == ConsumerKind::Nobody {
                None
            } else {
                readings.iter().filter_map(since_last_advance).min()
            },
            time_since_non_member_commit: readings
                .iter()
                .filter(|reading| alone(reading))
                .filter_map(since_last_advance)
                .min(),
            trend,
            oldest_record_age: readings
                .iter()
                .filter_map(|reading| reading.time_lag.at_least())
                .max()
                .unwrap_or_default(),

            keeps_up_with_producers: keeps_up,
            fraction_of_lag_already_processed: processed_lag_share,
        }
    }

    /// Updates each partition's estimate of processing time per record, from the records and the time since the
    /// consumer's last commit. The estimates start over if there is no usable commit or no backlog.
    fn update_processing_time_estimates(&mut self, readings: &[PartitionReading<'_>], commit: Option<CommitTime>) {
        let has_backlog_in_several = self.progress.is_behind() && readings.len() > 1;
        let commit = match commit {
            Some(commit) if has_backlog_in_several => commit,
            _ => {
                self.processing_time_by_partition = Vec::new();
                return;
            }
        };
        let read = readings.iter().zip(&self.sampled_partitions).map(|(reading, before)| {
            reading.committed_offset.map_or(0.0, |offset| offset.saturating_sub(before.offsets.commit) as f64)
        });
        let (all, seconds) = (read.clone().sum::<f64>(), self.progress.time_since_commit(commit.at).as_secs_f64());
        self.processing_time_by_partition.resize(readings.len(), ProcessingTimeRegression::default());
        self.processing_time_by_partition
            .iter_mut()
            .zip(read)
            .for_each(|(fit, own)| fit.add_commit_sample(own, all - own, seconds));
    }

    fn is_equally_fast_in_its_partitions(&self) -> bool {
        let mut compared = self
            .processing_time_by_partition
            .iter()
            .filter_map(ProcessingTimeRegression::costs_no_more_than_others)
            .peekable();
        compared.peek().is_some() && compared.all(|is_ordinary| is_ordinary)
    }

    /// The partitions whose records take the consumer longer than its other records, each with its speed in records per
    /// second.
    pub(super) fn slow_to_process_partitions(&self) -> impl Iterator<Item = (&Name, i32, f64)> {
        self.sampled_partitions.iter().zip(&self.processing_time_by_partition).filter_map(|(sampled, fit)| {
            Some((&sampled.topic, sampled.partition, fit.consume_rate_if_unusually_slow()?))
        })
    }

    /// Adds the offsets of this poll to the consumer's rate measurement. The measurement starts over if they are not
    /// comparable with the previous offsets, as after a rewind or a new assignment.
    fn sample_offsets(&mut self, readings: &[PartitionReading<'_>], consumer_kind: ConsumerKind, seen: At) {
        let continues = |(reading, sampled): (&PartitionReading<'_>, &SampledPartition)| {
            (reading.commit_advance.is_some() || reading.committed_offset == Some(sampled.offsets.commit))
                && !reading.has_offset_discontinuity
                && (reading.poll.partition, reading.poll.topic) == (sampled.partition, &sampled.topic)
        };
        let continues = readings.len() == self.sampled_partitions.len()
            && readings.iter().zip(&self.sampled_partitions).all(continues);
        let times = readings.iter().filter_map(|reading| Some(reading.commit_advance?.time));
        let time = times.reduce(|a, b| CommitTime {
            longest_record_wait: a.longest_record_wait.max(b.longest_record_wait),
            ..if a.at > b.at { a } else { b }
        });
        if continues && time.is_none() {
            return;
        }
        if !continues {
            let sampled = readings.iter().map(|PartitionReading { poll, .. }| SampledPartition {
                topic: poll.topic.clone(),
                partition: poll.partition,
                offsets: Offsets::default(),
                unsampled_commits: 0,
            });
            self.sampled_partitions = sampled.collect();
        }
        let at = time.map_or(seen, |time| time.at);
        self.update_processing_time_estimates(
            readings,
            time.filter(|time| continues && time.commits_since_last_seen <= 1 && consumer_kind != ConsumerKind::Group),
        );
        let (mut commits, mut complete) = (0, true);
        for (reading, sampled) in readings.iter().zip(&mut self.sampled_partitions) {
            if reading.commit_advance.is_some() || sampled.unsampled_commits == 0 {
                let commit = reading.committed_offset.unwrap_or(0);
                let end = reading.log.end_at(at).or(reading.poll.facts.end.map(|(end, _)| end));
                sampled.offsets = Offsets { commit, end: end.unwrap_or(commit).max(commit) };
            }
            sampled.unsampled_commits = sampled.unsampled_commits.saturating_add(
                reading.commit_advance.map_or(0, |advance| advance.time.commits_since_last_seen.max(1)),
            );
            commits = commits.max(sampled.unsampled_commits);
            complete &= sampled.unsampled_commits > 0 || reading.track.stalled_for(seen).is_zero();
        }
        // The tasks of a job commit one by one. Their cycle ends when all have committed, or one has twice.
        let complete = complete || commits > 1 || consumer_kind != ConsumerKind::Group;
        let offsets: Vec<Offsets> = self.sampled_partitions.iter().map(|sampled| sampled.offsets).collect();
        let cycle_end = if complete { time } else { None };
        match cycle_end {
            Some(time) if continues => {
                self.progress.observe_commit(CommitTime { commits_since_last_seen: commits, ..time }, &offsets);
            }
            None if continues => {}
            time => self.progress.restart_sampling(at, time.is_some(), &offsets),
        }
        if complete {
            self.sampled_partitions.iter_mut().for_each(|sampled| sampled.unsampled_commits = 0);
        }
    }
}

impl PartitionReading<'_> {
    fn newest_consumed_write_time(&self, context: &PollContext<'_>) -> Option<NewestConsumedWriteTime> {
        let (advance, offset) = self.commit_advance.zip(self.committed_offset)?;
        Some(match self.log.write_time_of(offset - 1).and_then(|written| written.earliest) {
            Some(earliest) => NewestConsumedWriteTime::Known(earliest),
            None if context.poll.is_history_replay && self.log.end_at(context.poll.now).is_none() => {
                NewestConsumedWriteTime::Assumed(advance.time.at)
            }
            None => NewestConsumedWriteTime::Old,
        })
    }

    /// How old the newest record of this poll's commit is at most; `None` without a commit, or if that is unknown.
    pub(super) fn newest_committed_record_age(&self, now: At) -> Option<Duration> {
        let (_, offset) = self.commit_advance.zip(self.committed_offset)?;
        Some(now.since(self.log.write_time_of(offset - 1)?.earliest?))
    }

    /// Whether a consumer that is not a member commits this partition. The members of a share group commit nothing.
    pub(super) fn has_standalone_consumer(&self, context: &PollContext<'_>) -> bool {
        self.poll.facts.share.is_none() && self.track.has_commits_without_owner(context)
    }

    /// Whether the partition's oldest unread record is older than all samples of its log.
    pub(super) fn commit_predates_log_history(&self) -> bool {
        self.commit_write_time.is_some_and(|written| written.earliest.is_none())
    }

    /// Whether the partition's lag is too old or too large to be explained by even the longest commit interval.
    pub(super) fn lag_exceeds_any_commit_interval(&self, now: At) -> bool {
        let Some(age) = self.oldest_unread_record_age else { return false };
        let input = || self.log.produce_rate_in_window_ending_at(SHORTEST, now).map(|rate| rate.per_second);
        age.time > MAX_ASSUMED_COMMIT_INTERVAL
            || (self.commit_predates_log_history()
                && input().is_some_and(|input| {
                    self.lag_in_records() as f64 > input * MAX_ASSUMED_COMMIT_INTERVAL.as_secs_f64()
                }))
    }
}

impl ConsumerState<'_> {
    pub(super) fn pace(&self) -> OwnerPace {
        OwnerPace {
            commit_pause: self.commit_pause_before_this_poll,
            was_just_saturated: self.tracker.progress.was_just_saturated(),
            is_lag_rising: self.trend.direction == Some(Direction::Rising),
            max_committed_unprocessed_records: self.max_committed_unprocessed_records(),
        }
    }

    /// The consumer's throughput in records per second, if it has worked on a backlog for the whole rate window.
    pub(super) fn saturated_throughput(&self) -> Option<f64> {
        if self.tracker.progress.is_saturated() { self.tracker.progress.throughput() } else { None }
    }

    /// Whether the consumer's backlog certainly grows, even after allowing for records that are committed but
    /// unprocessed.
    pub(super) fn is_slower_than_producers(&self) -> bool {
        self.tracker.progress.is_slower_than_producers() && self.trend.direction == Some(Direction::Rising)
    }

    pub(super) fn batch_time_with_background_commits(&self) -> Duration {
        self.tracker.progress.batch_time_with_background_commits()
    }

    /// By how many records the consumer's commits may be ahead of what it has processed.
    pub(super) fn max_committed_unprocessed_records(&self) -> u64 {
        self.tracker.progress.max_committed_unprocessed_records() as u64
    }

    /// The produce rate, consume rate and lag trend of the consumer's partition at position `index`. The result's
    /// `in_flight` flag (the lag only awaits the next commit) is a first guess from the sizes of the commits.
    pub(super) fn partition_rates_and_trend(
        &self,
        reading: &PartitionReading<'_>,
        index: usize,
        context: &PollContext<'_>,
    ) -> (PartitionRates, Direction) {
        let (progress, now) = (&self.tracker.progress, context.poll.now);
        let at_rest = self.silence.lasted > self.silence.explained_time().max(context.usual_commit_pause);
        let (known, lag) = (reading.committed_offset.is_some(), reading.lag_in_records());
        let estimate = if known { progress.partition_rates(index) } else { None };
        let lately = self
            .trend
            .input_window_after_burst
            .and_then(|span| reading.log.produce_rate_in_window_ending_at(span, now));
        let current = if at_rest {
            None
        } else {
            estimate.map(|estimate| lately.map_or(estimate, |written| estimate.with_produce_rate(written)))
        };
        let on_time = known
            && progress
                .next_commit_late_after()
                .is_some_and(|late| reading.track.stalled_for(context.commits_read_at) <= late);
        let small =
            estimate.is_some_and(|estimate| lag <= estimate.records_in_two_commits && !progress.commits_rarely());
        let resting = (known && at_rest).then_some(Rate { per_second: 0.0, window: self.silence.lasted });
        let rates = PartitionRates {
            written: current
                .map(|estimate| estimate.produce_rate)
                .or_else(|| reading.produce_rate_from_log_history(context)),
            consumed: current.map(|estimate| estimate.consume_rate).or(resting),
            in_flight: on_time && (self.keeps_up_with_producers || small),
            two_steps: estimate.map(|estimate| estimate.records_in_two_commits),
            uncommitted: (lag as f64 * self.fraction_of_lag_already_processed) as u64,
            ..PartitionRates::default()
        };
        (rates, current.map_or(Direction::Unknown, |estimate| estimate.lag_trend))
    }
}
