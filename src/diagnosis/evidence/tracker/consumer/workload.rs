//! A consumer's workload: what it has to read, what it receives, and how fast it is. The later stages forecast from
//! this value.

use super::ConsumerState;
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::evidence::drain_time::{Demand, drains_within};
use crate::diagnosis::evidence::progress::SpeedMeasurement;
use crate::diagnosis::evidence::recovery::MemberPhase;
use crate::diagnosis::evidence::tracker::produce_rate::recent_produce_rate;
use crate::diagnosis::evidence::tracker::track::PartitionReading;
use crate::diagnosis::evidence::tracker::{GroupPoll, PartitionEvidence, PollContext};

/// The workload of a member, or of all consumers that assign themselves. Rates are in records per second.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Workload {
    /// The records still to process in all its partitions, and the input that it must expect there. A partition
    /// without a commit counts with its whole log, unless the group is known to start at the end.
    pub demand: Demand,
    /// Set if that input is the mean over whole cycles instead of the present one.
    pub cycle_input: Option<Box<CycleInput>>,
    /// Its throughput when it last had a backlog.
    pub capacity: Option<f64>,
    pub progress: MemberProgress,
    pub throughput: Option<f64>,
    /// The highest input that it has kept up with.
    pub kept_up_with: Option<f64>,
    /// The relative error of the rate at which it drains its backlog; `None` unless it works on a backlog now.
    pub drain_rate_relative_error: Option<f64>,
}

/// The part of a workload that the cause stage needs beside a member's row.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct MemberProgress {
    pub speed: SpeedMeasurement,
    /// Whether it recovers, and will be done within `--drain-within`. A slower recovery still needs a remedy.
    pub recovers_in_time: bool,
    pub is_recovery_confirmed: bool,
    /// Whether its pace has changed so recently that its peers may not show the same change yet.
    pub is_pace_new: bool,
    /// What has just changed about its pace.
    pub pace_change: Option<PaceChange>,
    /// Whether it has a backlog although its last commit in each partition, after a long pause, reached the log end.
    pub commits_rarely_at_log_end: bool,
    /// Whether it was seen to work on a backlog in several partitions, and none of them takes it much longer.
    pub is_equally_fast_in_its_partitions: bool,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum PaceChange {
    Resumed,
    /// It read this many records per second before.
    Faster(f32),
}

impl MemberProgress {
    pub(in crate::diagnosis::evidence::tracker) fn in_phase(self, phase: MemberPhase, poll: &GroupPoll<'_>) -> Self {
        let pace_change = match phase {
            MemberPhase::Checking => Some(PaceChange::Resumed),
            MemberPhase::Recovering(course) => course.speed_before.map(PaceChange::Faster),
            MemberPhase::SpedUp { speed_before, .. } => Some(PaceChange::Faster(speed_before)),
            MemberPhase::NoRecovery | MemberPhase::NotEnough | MemberPhase::Stalled => None,
        };
        let recovers_in_time = phase.recovery().is_some_and(|course| course.forecast.is_in_time(poll));
        let is_recovery_confirmed = phase.recovery().is_some_and(|course| course.is_confirmed);
        let is_pace_new = pace_change.is_some() && !is_recovery_confirmed;
        Self { recovers_in_time, is_recovery_confirmed, is_pace_new, pace_change, ..self }
    }
}

/// The mean input of a consumer's partitions over whole bursts or waves.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct CycleInput {
    /// Each partition's index in the poll, with its records per second.
    pub by_partition: Vec<(usize, f64)>,
}

impl CycleInput {
    /// Measures it for a consumer with a backlog. `None` if the present input is the one to expect: no cycle recurs, the
    /// input is above its mean, or the backlog will be gone before the input rises again.
    pub(in crate::diagnosis::evidence::tracker) fn measure(
        readings: &[PartitionReading<'_>],
        throughput: f64,
        context: &PollContext<'_>,
    ) -> Option<Self> {
        let now = context.poll.now;
        let next_rise_at =
            readings.iter().filter_map(|reading| Some(reading.log.input_cycle(now)?.next_rise_at)).min()?;
        let (mut present, mut by_partition) = (0.0, Vec::with_capacity(readings.len()));
        for reading in readings {
            let rate = recent_produce_rate(reading.log, now)?.per_second;
            present += rate;
            by_partition.push((reading.index, reading.log.input_cycle(now).map_or(rate, |cycle| cycle.mean_rate)));
        }
        let backlog = readings.iter().map(|reading| reading.records_to_read(context) as f64).sum();
        let in_this_lull = Demand { backlog, input: Some(present), speed_limit: None }.drain_time_at(throughput);
        let cycle_input = Self { by_partition };
        (cycle_input.total() > present && !drains_within(in_this_lull, next_rise_at.since(now))).then_some(cycle_input)
    }

    pub(in crate::diagnosis::evidence::tracker) fn total(&self) -> f64 {
        self.by_partition.iter().map(|(_, rate)| rate).sum()
    }
}

impl Workload {
    /// Measures a consumer whose partitions have their rates in `evidence`.
    pub(in crate::diagnosis::evidence::tracker) fn measure(
        readings: &[PartitionReading<'_>],
        evidence: &[PartitionEvidence],
        consumer: &ConsumerState<'_>,
        context: &PollContext<'_>,
    ) -> Self {
        let (mut backlog, mut present_input) = (0.0, Some(0.0));
        for reading in readings {
            let rates = &evidence[reading.index].rates;
            backlog += rates.backlog_among(reading.records_to_read(context)) as f64;
            present_input = present_input.zip(rates.written).map(|(sum, own)| sum + own.per_second);
        }
        let input = consumer.trend.cycle_input.as_ref().map(CycleInput::total).or(present_input);
        let speeds = consumer.tracker.workload_without_partitions(context.poll.now);
        let commits_rarely_at_log_end = backlog > 0.0
            && readings.iter().all(|reading| reading.track.has_last_commit_reached_log_end())
            && readings.iter().any(|reading| reading.track.was_last_commit_pause_long());
        Self {
            demand: Demand { backlog, input, speed_limit: None },
            cycle_input: consumer.trend.cycle_input.clone().map(Box::new),
            progress: MemberProgress {
                commits_rarely_at_log_end,
                is_equally_fast_in_its_partitions: consumer.tracker.is_equally_fast_in_its_partitions(),
                ..speeds.progress
            },
            ..speeds
        }
    }

    /// How long the backlog takes if the consumer keeps its present pace.
    pub(crate) fn drain_time(&self) -> Drain {
        self.throughput.map_or(Drain::Unknown, |throughput| self.demand.drain_time_at(throughput))
    }
}
