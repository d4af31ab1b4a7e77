//! Explains when and by how much a group's lag rose, and whether the input rose, the throughput fell, or both.

mod of_group;
#[cfg(test)]
mod tests;

use std::time::Duration;

use super::what_changed::{MAX_GROUP_RECOVERY_AFTER_OUTAGE, Outage};
use crate::diagnosis::evidence::history::{Flow, ProduceConsumeRates};
use crate::diagnosis::rebalances::{GroupEventKind, MemberIdentity, RebalanceSummary};
use crate::model::calendar::Zone;
use crate::model::figures::{capital, count, duration, rate};
use crate::model::input_rise::InputRise;
use crate::model::{At, Name, Wall};
pub(crate) use of_group::explain_group_lag_rise;

/// The least history that lagtop needs before a rise of the lag to compute the usual produce and consume rates.
const MIN_HISTORY_FOR_BASELINE_RATES: Duration = Duration::from_secs(15);
/// How much history before a rise of the lag is averaged to get the usual produce and consume rates, if there is that
/// much.
const BASELINE_RATE_WINDOW: Duration = Duration::from_secs(300);
/// A rise of the lag by fewer records than this needs no explanation.
const MIN_LAG_RISE_RECORDS: f64 = 20.0;
/// The threshold for two tests. A rise of the lag is reported only if it makes up this fraction of the current lag. A
/// change of the produce or consume rate counts as a cause only if it explains this fraction of the rise.
const MIN_SIGNIFICANT_SHARE_OF_LAG: f64 = 0.25;
/// The produce rate at the peak of a burst is more than this many times the rate before and after the burst.
const MIN_BURST_PRODUCE_RATE_FACTOR: f64 = 4.0;
/// A burst of records is over once the produce rate has been low for this long.
const LOW_TRAFFIC_TIME_TO_END_BURST: Duration = Duration::from_secs(5);
/// An event such as a rebalance counts as simultaneous with a rise of the lag if it is within this time of the rise's
/// start.
const MAX_TIME_BETWEEN_EVENT_AND_RISE: Duration = Duration::from_secs(15);
/// How long after the consume rate drops a rebalance may still explain the drop. The coordinator notices a crashed
/// member only a session timeout later.
const MAX_CRASH_DETECTION_DELAY: Duration = Duration::from_secs(60);

/// A function that returns a member's display name.
type MemberNamer<'a> = &'a dyn Fn(&MemberIdentity) -> Name;

/// The increase that led to a group's current lag: when it began, how large it was, and why it happened.
#[derive(Debug, Clone, PartialEq)]
pub struct LagRise {
    pub(crate) cause: RiseCause,
    pub(crate) began: Wall,
    pub(crate) onset: Onset,
    pub(crate) lasted: Duration,
    /// By how many records the lag rose.
    pub(crate) lag_increase_records: u64,
    /// The usual produce and consume rates before the lag rose. `None` if the history does not reach back that far.
    pub(crate) rates_before: Option<ProduceConsumeRates>,
    pub(crate) rates_during: ProduceConsumeRates,
    /// The time and the description of the rebalance or metadata change that is nearest to the start of the rise.
    pub(crate) coinciding_event: Option<(Wall, String)>,
}

/// How lagtop knows when a rise began.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) enum Onset {
    /// From its own polls, or from the times of commits.
    #[default]
    Seen,
    /// The input changed before lagtop started, somewhere near one of a few samples.
    Interpolated,
    /// The input rose before lagtop started, and a search by time has found this rise.
    Searched(InputRise),
}

impl Onset {
    /// `at 07:54:00`, `at about 07:54:00`, or a range.
    pub(crate) fn describe(self, began: Wall, time: impl Fn(Wall) -> String) -> String {
        match self {
            Self::Seen => format!("at {}", time(began)),
            Self::Interpolated => format!("at about {}", time(began)),
            Self::Searched(rise) => rise.describe_time(time),
        }
    }

    pub(crate) fn is_rough(self) -> bool {
        match self {
            Self::Seen => false,
            Self::Interpolated => true,
            Self::Searched(rise) => rise.is_time_rough(),
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RiseCause {
    /// The produce rate was much higher for a while, and is back to normal.
    Burst,
    InputUp,
    OutputDown,
    Both,
    /// Consumption stopped while the cluster was unreachable, and the lag stopped rising soon after.
    Outage(Outage),
    /// The group's committed offsets moved back, as after an offset reset.
    Rewind,
    /// The produce rate exceeds the consume rate, but lagtop saw no change in either.
    Deficit,
}

impl Flow {
    /// Whether the history begins with more unread records than arrive within `limit`, and too shortly before `at` for
    /// usual rates. A few large batches in that time would pass for a throughput that the group has never had.
    fn begins_with_backlog_shortly_before(&self, at: At, limit: Duration) -> bool {
        self.samples.first().zip(self.samples.last()).is_some_and(|(first, last)| {
            at.since(first.at) < BASELINE_RATE_WINDOW
                && first.lag > first.rates_until(*last).produce_rate * limit.as_secs_f64()
        })
    }

    fn has_lag_doubled(&self) -> bool {
        self.samples.first().zip(self.samples.last()).is_some_and(|(first, last)| last.lag > 2.0 * first.lag)
    }

    /// Explains the increase that led to the current lag. `started` is the wall-clock time at which monitoring began,
    /// `history` has the group's rebalances, and `name` returns a member's display name.
    pub(crate) fn explain_lag_rise(
        &self,
        started: Wall,
        history: &RebalanceSummary,
        outages: &[Outage],
        name: MemberNamer<'_>,
    ) -> Option<LagRise> {
        let rise = self.find_lag_rise_sample_range()?;
        let burst = self.find_burst_sample_range(rise);
        let (start, end) = burst.unwrap_or(rise);
        let (first, last) = (self.samples[start], self.samples[end]);
        let during = first.rates_until(last);
        let before = self.baseline_rates_before_sample(start);
        let threshold = MIN_SIGNIFICANT_SHARE_OF_LAG * (during.produce_rate - during.consume_rate);
        let changed = before.map(|before| {
            (
                during.produce_rate - before.produce_rate >= threshold,
                before.consume_rate - during.consume_rate >= threshold,
            )
        });
        let (began, ended) = (started.at(first.at), started.at(last.at));
        let outage = outages.iter().rfind(|outage| {
            outage.may_have_caused_event_at(began)
                && began <= outage.ended_or_last_seen_at
                && ended <= outage.ended_or_last_seen_at.plus(MAX_GROUP_RECOVERY_AFTER_OUTAGE)
        });
        let cause = match changed {
            _ if -during.consume_rate >= threshold && self.rewound_at >= Some(first.at) => RiseCause::Rewind,
            // The lag of a sink counts as of its commits, and leaps when one is overdue. Such rates explain nothing.
            _ if -during.consume_rate >= threshold => return None,
            _ if burst.is_some() => RiseCause::Burst,
            Some((true, true)) => RiseCause::Both,
            Some((true, false)) => RiseCause::InputUp,
            Some((false, true)) => outage.map_or(RiseCause::OutputDown, |outage| RiseCause::Outage(*outage)),
            Some((false, false)) | None => RiseCause::Deficit,
        };
        let event = event_nearest_lag_rise_start(
            history,
            began,
            matches!(cause, RiseCause::OutputDown | RiseCause::Both),
            name,
        );
        // A deficit may have begun at any earlier time, and the rebalances after an outage are its effect.
        let event = if matches!(cause, RiseCause::Deficit | RiseCause::Outage(_)) { None } else { event };
        let (lasted, records) = (last.at.since(first.at), (last.lag - first.lag) as u64);
        Some(LagRise {
            cause,
            began,
            onset: Onset::Seen,
            lasted,
            lag_increase_records: records,
            rates_before: before,
            rates_during: during,
            coinciding_event: event,
        })
    }

    /// The usual produce and consume rates before the sample with the index `start`.
    fn baseline_rates_before_sample(&self, start: usize) -> Option<ProduceConsumeRates> {
        let (earlier, first) = (&self.samples[..start], self.samples[start]);
        let oldest = *earlier.iter().rfind(|old| first.at.since(old.at) >= BASELINE_RATE_WINDOW).or(earlier.first())?;
        let span = Some(first.at.since(oldest.at)).filter(|span| *span >= MIN_HISTORY_FOR_BASELINE_RATES)?;
        // A change of the input can precede the start of the rise by a commit cycle.
        let unchanged = earlier.iter().rfind(|old| old.at > oldest.at && first.at.since(old.at) >= span / 4);
        let input = oldest.rates_until(unchanged.copied().unwrap_or(first)).produce_rate;
        // Output beyond the input only drained an earlier backlog.
        Some(ProduceConsumeRates {
            produce_rate: input,
            consume_rate: oldest.rates_until(first).consume_rate.min(input),
        })
    }

    /// The indexes of the samples at which the latest rise of the lag began and ended. `None` if the lag has hardly
    /// risen.
    fn find_lag_rise_sample_range(&self) -> Option<(usize, usize)> {
        let samples = &self.samples;
        let now = samples.last()?.lag;
        let floor = samples.iter().map(|sample| sample.lag).fold(now, f64::min);
        if now - floor < MIN_LAG_RISE_RECORDS.max(MIN_SIGNIFICANT_SHARE_OF_LAG * now) {
            return None;
        }
        let low = samples.iter().rposition(|sample| sample.lag <= floor + 0.1 * (now - floor))?;
        let peak = (low..samples.len()).rev().max_by(|a, b| samples[*a].lag.total_cmp(&samples[*b].lag))?;
        // Against a line of half the rise's slope, the curve is lowest where the rise begins.
        let slope = 0.5 * (samples[peak].lag - samples[low].lag) / samples[low].seconds_until(samples[peak]);
        let tilted = |index: &usize| samples[*index].lag - slope * samples[0].seconds_until(samples[*index]);
        let start = (0..peak).min_by(|a, b| tilted(a).total_cmp(&tilted(b)))?;
        // The start follows a commit and the peak precedes one. Whole commit cycles give the true output.
        let committed = |index: &usize| samples[index - 1].rates_until(samples[*index]).consume_rate > 0.0;
        let high =
            |index: &usize| samples[*index].lag >= samples[start].lag + 0.7 * (samples[peak].lag - samples[start].lag);
        let end = (start + 1..=peak).rev().take_while(high).find(committed).unwrap_or(peak);
        Some((start, end))
    }

    /// The first and last sample index of a finished burst of produced records, if it caused at least half of the lag's
    /// rise between the two given sample indexes.
    fn find_burst_sample_range(&self, (start, end): (usize, usize)) -> Option<(usize, usize)> {
        let samples = &self.samples;
        let input = |index: usize| samples[index].rates_until(samples[index + 1]).produce_rate;
        let steepest = (start..end).max_by(|a, b| input(*a).total_cmp(&input(*b)))?;
        let is_calm = |index: &usize| input(*index) * MIN_BURST_PRODUCE_RATE_FACTOR < input(steepest);
        // Input that was high from the first sample on may have been the usual one.
        let from = (0..steepest).rfind(is_calm)? + 1;
        let to = (steepest..samples.len() - 1).find(is_calm)?;
        // One calm poll does not end a burst: producers write in batches.
        let newest = *samples.last()?;
        let is_over = newest.at.since(samples[to].at) >= LOW_TRAFFIC_TIME_TO_END_BURST
            && 2.0 * samples[to].rates_until(newest).produce_rate < samples[from].rates_until(samples[to]).produce_rate;
        (is_over && samples[to].lag - samples[from].lag >= 0.5 * (samples[end].lag - samples[start].lag))
            .then_some((from, to))
    }
}

/// The time and the description of the rebalance or metadata change nearest to the start of a rise. If the throughput
/// fell, the event may come later, because a crashed member is only noticed when its session ends.
fn event_nearest_lag_rise_start(
    history: &RebalanceSummary,
    began: Wall,
    output_fell: bool,
    name: MemberNamer<'_>,
) -> Option<(Wall, String)> {
    let window = began.minus(MAX_TIME_BETWEEN_EVENT_AND_RISE)..=began.plus(if output_fell {
        MAX_CRASH_DETECTION_DELAY
    } else {
        MAX_TIME_BETWEEN_EVENT_AND_RISE
    });
    let rebalances =
        history.list.iter().filter(|rebalance| window.contains(&rebalance.began) && !rebalance.was_unwatched());
    let rebalances = rebalances.filter_map(|rebalance| {
        Some((rebalance.began, format!("rebalance, {}", rebalance.causes.first()?.with_member_display_name(name))))
    });
    let changes = history.side.iter().filter(|event| matches!(event.what, GroupEventKind::Metadata { .. }));
    let changes =
        changes.filter(|event| window.contains(&event.wall)).map(|event| (event.wall, event.what.to_string()));
    changes.chain(rebalances).min_by_key(|(wall, _)| wall.0.abs_diff(began.0))
}

impl RiseCause {
    /// The value of `lag_rise.cause` in JSON.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Burst => "burst",
            Self::InputUp => "input_up",
            Self::OutputDown | Self::Outage(_) => "output_down",
            Self::Both => "input_up_output_down",
            Self::Rewind => "rewind",
            Self::Deficit => "deficit",
        }
    }
}

impl LagRise {
    /// Why the lag rose, as the value of `lag_rise.cause` in JSON, such as `burst` or `output_down`.
    pub fn cause(&self) -> &'static str {
        self.cause.name()
    }

    /// The number of records that producers wrote while the lag rose.
    pub(crate) fn records_produced(&self) -> u64 {
        (self.rates_during.produce_rate * self.lasted.as_secs_f64()).round() as u64
    }

    /// Describes the rise in one sentence, and any simultaneous event in a second. The text is in the past tense,
    /// because the rates may have changed since. A time on another day than `now` gets a date.
    pub fn describe(&self, zone: &Zone, now: Option<Wall>) -> String {
        self.describe_with_time_format(|wall| zone.time(wall, now))
    }

    pub(crate) fn describe_with_time_format(&self, time: impl Fn(Wall) -> String) -> String {
        let (at, during, before) =
            (self.onset.describe(self.began, &time), self.rates_during, self.rates_before.unwrap_or(self.rates_during));
        let (old_input, new_input) = match self.onset {
            Onset::Searched(rise) => (rise.before, rise.after),
            Onset::Seen | Onset::Interpolated => (before.produce_rate, during.produce_rate),
        };
        let input = format!("rose from {} to {}", rate(old_input), rate(new_input));
        let output = format!("fell from {} to {}", rate(before.consume_rate), rate(during.consume_rate));
        let cause = match self.cause {
            RiseCause::Burst => format!("A burst of {} records arrived {at}", count(self.records_produced())),
            RiseCause::InputUp => format!("Input {input} {at}"),
            RiseCause::OutputDown => format!("Output {output} {at}"),
            RiseCause::Both => format!("Input {input} and output {output} {at}"),
            RiseCause::Outage(outage) => format!("{} at {}", capital(&outage.to_string()), time(outage.began)),
            RiseCause::Rewind => format!("Commits moved back {at}"),
            RiseCause::Deficit => {
                format!("It read only {} while {} arrived", rate(during.consume_rate), rate(during.produce_rate))
            }
        };
        let event = self.coinciding_event.as_ref().map(|(wall, what)| format!(" At {}: {what}.", time(*wall)));
        format!(
            "{cause}: lag +{} in {}.{}",
            count(self.lag_increase_records),
            duration(self.lasted),
            event.unwrap_or_default()
        )
    }
}
