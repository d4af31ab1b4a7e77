//! Whether a consumer gains on its backlog: its throughput compared with the input that it must expect.

use std::time::Duration;

use super::silence::Silence;
use super::workload::CycleInput;
use crate::diagnosis::evidence::Direction;
use crate::diagnosis::evidence::progress::ConsumerProgress;
use crate::diagnosis::evidence::tracker::PollContext;
use crate::diagnosis::evidence::tracker::track::PartitionReading;
use crate::diagnosis::tuning::{COMMIT_GRACE, INPUT_RATE_WINDOW, PATIENCE};

pub(in crate::diagnosis::evidence::tracker) struct LagTrend {
    /// `None` if the consumer's commits show no trend.
    pub direction: Option<Direction>,
    /// Set if the expected input is the mean over whole cycles.
    pub cycle_input: Option<CycleInput>,
    /// A shorter window for the input, set if the normal one includes a burst that is over.
    pub input_window_after_burst: Option<Duration>,
}

impl LagTrend {
    pub(in crate::diagnosis::evidence::tracker) fn measure(
        readings: &[PartitionReading<'_>],
        progress: &ConsumerProgress,
        silence: Silence,
        context: &PollContext<'_>,
    ) -> Self {
        // A burst comes at the start of the long commit interval that it causes.
        let recent = (progress.commit_interval().unwrap_or_default() * 3 / 4).max(INPUT_RATE_WINDOW);
        let input = |window| {
            let rate =
                |reading: &PartitionReading<'_>| reading.log.produce_rate_in_window_ending_at(window, context.poll.now);
            readings.iter().map(|reading| Some(rate(reading)?.per_second)).sum()
        };
        let after_burst = progress.lag_trend_after_produce_burst(|| input(recent));
        let is_within = |late: Option<Duration>| late.is_some_and(|late| silence.lasted <= late);
        let is_in_first_long_batch = !is_within(progress.next_commit_late_after()) && !progress.is_saturated();
        let at_present_input = match after_burst {
            _ if !is_within(silence.next_commit_late_after) => None,
            // A member that hangs must not pass for catching up for as long as a whole fetch may take.
            Some(trend) if !is_in_first_long_batch || silence.explained_time() <= PATIENCE => Some(trend),
            // Only the end of that batch will show its pace, or that it works at all.
            _ if is_in_first_long_batch => Some(Direction::Unknown),
            // Between two rare commits, only the input is known, and whether the next one is as quick as those before.
            _ if silence.lasted >= INPUT_RATE_WINDOW && progress.lag_trend() == Some(Direction::Falling) => {
                let has_slowed =
                    silence.lasted > progress.longest_sample_gap().max(context.usual_commit_pause) + COMMIT_GRACE;
                let trend = if has_slowed { Direction::Unknown } else { Direction::Falling };
                Some(if input(silence.lasted) > progress.throughput() { Direction::Flat } else { trend })
            }
            _ => progress.lag_trend_including(input_without_commit(readings, context)),
        };
        // Between two bursts, a backlog that never drains falls, too.
        let cycle_input = match progress.throughput() {
            Some(throughput) if progress.is_behind() => CycleInput::measure(readings, throughput, context),
            _ => None,
        };
        let direction = match (&cycle_input, at_present_input) {
            (Some(input), Some(Direction::Falling | Direction::Flat)) => progress.lag_trend_at(input.total()),
            _ => at_present_input,
        };
        Self { direction, cycle_input, input_window_after_burst: after_burst.map(|_| recent) }
    }
}

/// The records per second that arrive in assigned partitions without a commit. Rates from commit to commit lack them.
fn input_without_commit(readings: &[PartitionReading<'_>], context: &PollContext<'_>) -> f64 {
    readings
        .iter()
        .filter(|reading| reading.is_assigned_without_commit())
        .filter_map(|reading| Some(reading.produce_rate_from_log_history(context)?.per_second))
        .sum()
}
