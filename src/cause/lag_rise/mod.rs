//! Why the lag rose: input went up, output went down, or both; when, and by how much.

mod of_group;

use std::time::Duration;

use super::what_changed::{Outage, RECOVERY_TIME};
use crate::model::calendar::Zone;
use crate::model::figures::rate;
use crate::model::figures::{capital, count, duration};
use crate::model::{At, Name, Wall};
use crate::rebalances::{GroupEventKind, MemberIdentity, Summary};
pub(crate) use of_group::{explain, record};

/// The most samples of a group, of 32 bytes each.
const MAX_SAMPLES: usize = 128;
/// The time before a rise that gives the usual rates: at least the first, and about the second if it is known.
const BASELINE: (Duration, Duration) = (Duration::from_secs(15), Duration::from_secs(300));
/// Fewer records need no explanation.
const SMALLEST_RISE: f64 = 20.0;
/// A rise is named if it makes this share of the lag, and a cause if it makes this share of the rise.
const SIGNIFICANT: f64 = 0.25;
/// In a burst, input is this many times the usual rate.
const BURST_FACTOR: f64 = 4.0;
/// A burst is over once the input has been low for this long.
const BURST_OVER: Duration = Duration::from_secs(5);
/// How long before and after the start of a rise an event counts as at that time. A crash shows a session timeout later.
const COINCIDENT: (Duration, Duration) = (Duration::from_secs(15), Duration::from_secs(60));

/// Gives a member's short name.
type MemberNamer<'a> = &'a dyn Fn(&MemberIdentity) -> Name;

/// The rise that led to a group's current lag.
#[derive(Debug, Clone, PartialEq)]
pub struct LagRise {
    pub(crate) cause: RiseCause,
    pub(crate) began: Wall,
    pub(crate) lasted: Duration,
    /// By how many records the lag rose.
    pub(crate) records: u64,
    /// `None` if the history does not reach back before the rise.
    pub(crate) before: Option<Flow>,
    pub(crate) during: Flow,
    /// The rebalance or metadata change nearest to its start.
    pub(crate) event: Option<(Wall, String)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RiseCause {
    /// Input was much higher for a while, and is back to normal.
    Burst,
    InputUp,
    OutputDown,
    Both,
    /// Output stopped while the cluster was unreachable, and the rise ended soon after.
    Outage(Outage),
    /// Commits moved back.
    Rewind,
    /// Input exceeds output, and no change of either was seen.
    Deficit,
}

/// Records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Flow {
    pub input: f64,
    pub output: f64,
}

#[derive(Debug, Clone, Copy)]
struct Sample {
    at: At,
    /// The sum of the log end offsets.
    written: f64,
    lag: f64,
    /// All records that commits have leapt over so far.
    skipped: f64,
}

impl Sample {
    fn seconds_to(self, later: Self) -> f64 {
        later.at.since(self.at).as_secs_f64().max(0.001)
    }

    fn flow_to(self, later: Self) -> Flow {
        let (written, seconds) = (later.written - self.written, self.seconds_to(later));
        Flow {
            input: written / seconds,
            output: (written - (later.lag - self.lag) - (later.skipped - self.skipped)) / seconds,
        }
    }
}

/// A group's input and lag over time. Thinning keeps the corners of both curves, so an old burst keeps its time.
#[derive(Debug, Clone, Default)]
pub(crate) struct FlowHistory {
    samples: Vec<Sample>,
    partitions: usize,
    /// The sum of the committed offsets.
    committed: i64,
    /// When a commit last moved back.
    pub rewound_at: Option<At>,
}

impl FlowHistory {
    /// Whether these committed offsets differ from those of the last call.
    pub(crate) fn has_new_commits(&mut self, commits: impl Iterator<Item = i64>) -> bool {
        let sum = commits.fold(0, i64::wrapping_add);
        std::mem::replace(&mut self.committed, sum) != sum
    }

    /// Adds the log end offset and the lag of each partition that has both. Replaces samples from `at` on.
    pub(crate) fn record(
        &mut self,
        at: At,
        partitions: impl Iterator<Item = (i64, u64)>,
        skipped: u64,
        keep: Duration,
    ) {
        let (mut sample, mut known) = (Sample { at, written: 0.0, lag: 0.0, skipped: skipped as f64 }, 0);
        for (end, lag) in partitions {
            sample.written += end as f64;
            sample.lag += lag as f64;
            known += 1;
        }
        // A replay of the past counts from zero.
        let recounted = self.samples.iter().rfind(|old| old.at < at).is_some_and(|old| old.skipped > sample.skipped);
        // Partitions drop out while their broker is away.
        if known < self.partitions
            && self.samples.last().is_some_and(|last| last.at <= at && at.since(last.at) < BASELINE.1)
        {
            return;
        }
        while self.samples.pop_if(|old| old.at >= at).is_some() {}
        self.samples.drain(..self.samples.iter().take_while(|old| at.since(old.at) > keep).count());
        if recounted
            || known != self.partitions
            || self.samples.last().is_some_and(|last| last.written > sample.written)
        {
            self.samples.clear();
        }
        self.partitions = known;
        if self.samples.len() == MAX_SAMPLES {
            self.thin();
        }
        self.samples.push(sample);
    }

    /// Drops the samples between two times, except the newest one. After an outage, producers send within seconds what
    /// they have held back. Over the whole gap, that is their usual input and no burst.
    pub(crate) fn bridge(&mut self, from: At, until: At) {
        let first = self.samples.partition_point(|sample| sample.at <= from);
        let newest = self.samples.len().saturating_sub(1);
        let end = self.samples.partition_point(|sample| sample.at < until).min(newest);
        if first < end {
            self.samples.drain(first..end);
        }
    }

    /// The mean rates at the start and the end of successive spans, which are long enough to even out commits.
    pub(crate) fn flows(&self) -> Vec<(At, Flow)> {
        let mut ends = self.samples.clone();
        ends.dedup_by(|next, kept| next.at.since(kept.at) < Duration::from_secs(60));
        ends.windows(2).flat_map(|span| [span[0].at, span[1].at].map(|at| (at, span[0].flow_to(span[1])))).collect()
    }

    /// The records per second that were read in a span, or in the part of it that is known if that is long enough.
    pub(crate) fn output(&self, from: At, until: At) -> Option<f64> {
        let read = |at: At| {
            let later = self.samples.partition_point(|sample| sample.at <= at);
            let sample = *self.samples.get(later.checked_sub(1)?)?;
            let since = self.samples.get(later).map_or(0.0, |next| sample.flow_to(*next).output);
            Some(sample.written - sample.lag - sample.skipped + since * at.since(sample.at).as_secs_f64())
        };
        let (from, until) = (from.max(self.samples.first()?.at), until.min(self.samples.last()?.at));
        let span = Some(until.since(from)).filter(|span| *span >= crate::tuning::COMPLETE)?;
        Some((read(until)? - read(from)?) / span.as_secs_f64()).filter(|rate| *rate >= 0.0)
    }

    /// Drops the sample that its neighbours predict best (Visvalingam's algorithm).
    fn thin(&mut self) {
        let area = |three: &[Sample]| {
            let (first, second) = (three[0].flow_to(three[1]), three[1].flow_to(three[2]));
            // The constant spreads the samples of a straight line evenly.
            let bend = (first.input - second.input).abs() + (first.output - second.output).abs() + 0.001;
            bend * three[0].seconds_to(three[1]) * three[1].seconds_to(three[2])
        };
        if let Some((index, _)) = self.samples.windows(3).map(area).enumerate().min_by(|a, b| a.1.total_cmp(&b.1)) {
            self.samples.remove(index + 1);
        }
    }

    /// The rise that led to the newest lag. `started` is the wall clock at the stream's time 0.
    pub(crate) fn explain(
        &self,
        started: Wall,
        history: &Summary,
        outages: &[Outage],
        name: MemberNamer<'_>,
    ) -> Option<LagRise> {
        let rise = self.rise()?;
        let burst = self.burst(rise);
        let (start, end) = burst.unwrap_or(rise);
        let (first, last) = (self.samples[start], self.samples[end]);
        let during = first.flow_to(last);
        let before = self.baseline(start);
        let threshold = SIGNIFICANT * (during.input - during.output);
        let changed =
            before.map(|before| (during.input - before.input >= threshold, before.output - during.output >= threshold));
        let (began, ended) = (started.at(first.at), started.at(last.at));
        let outage = outages.iter().rfind(|outage| {
            outage.reaches(began) && began <= outage.until && ended <= outage.until.plus(RECOVERY_TIME)
        });
        let cause = match changed {
            _ if -during.output >= threshold && self.rewound_at >= Some(first.at) => RiseCause::Rewind,
            // The lag of a sink counts as of its commits, and leaps when one is overdue. Such rates explain nothing.
            _ if -during.output >= threshold => return None,
            _ if burst.is_some() => RiseCause::Burst,
            Some((true, true)) => RiseCause::Both,
            Some((true, false)) => RiseCause::InputUp,
            Some((false, true)) => outage.map_or(RiseCause::OutputDown, |outage| RiseCause::Outage(*outage)),
            Some((false, false)) | None => RiseCause::Deficit,
        };
        let event = coincident(history, began, matches!(cause, RiseCause::OutputDown | RiseCause::Both), name);
        // A deficit may have begun at any earlier time, and the rebalances after an outage are its effect.
        let event = if matches!(cause, RiseCause::Deficit | RiseCause::Outage(_)) { None } else { event };
        let (lasted, records) = (last.at.since(first.at), (last.lag - first.lag) as u64);
        Some(LagRise { cause, began, lasted, records, before, during, event })
    }

    /// The usual rates before the sample with this index.
    fn baseline(&self, start: usize) -> Option<Flow> {
        let (earlier, first) = (&self.samples[..start], self.samples[start]);
        let oldest = *earlier.iter().rfind(|old| first.at.since(old.at) >= BASELINE.1).or(earlier.first())?;
        let span = Some(first.at.since(oldest.at)).filter(|span| *span >= BASELINE.0)?;
        // A change of the input can precede the start of the rise by a commit cycle.
        let unchanged = earlier.iter().rfind(|old| old.at > oldest.at && first.at.since(old.at) >= span / 4);
        let input = oldest.flow_to(unchanged.copied().unwrap_or(first)).input;
        // Output beyond the input only drained an earlier backlog.
        Some(Flow { input, output: oldest.flow_to(first).output.min(input) })
    }

    /// The indexes where the lag left its floor for the last time, and where it stopped rising.
    fn rise(&self) -> Option<(usize, usize)> {
        let samples = &self.samples;
        let now = samples.last()?.lag;
        let floor = samples.iter().map(|sample| sample.lag).fold(now, f64::min);
        if now - floor < SMALLEST_RISE.max(SIGNIFICANT * now) {
            return None;
        }
        let low = samples.iter().rposition(|sample| sample.lag <= floor + 0.1 * (now - floor))?;
        let peak = (low..samples.len()).rev().max_by(|a, b| samples[*a].lag.total_cmp(&samples[*b].lag))?;
        // Against a line of half the rise's slope, the curve is lowest where the rise begins.
        let slope = 0.5 * (samples[peak].lag - samples[low].lag) / samples[low].seconds_to(samples[peak]);
        let tilted = |index: &usize| samples[*index].lag - slope * samples[0].seconds_to(samples[*index]);
        let start = (0..peak).min_by(|a, b| tilted(a).total_cmp(&tilted(b)))?;
        // The start follows a commit and the peak precedes one. Whole commit cycles give the true output.
        let committed = |index: &usize| samples[index - 1].flow_to(samples[*index]).output > 0.0;
        let high =
            |index: &usize| samples[*index].lag >= samples[start].lag + 0.7 * (samples[peak].lag - samples[start].lag);
        let end = (start + 1..=peak).rev().take_while(high).find(committed).unwrap_or(peak);
        Some((start, end))
    }

    /// The stretch of much higher input that made at least half of a rise, if it is over.
    fn burst(&self, (start, end): (usize, usize)) -> Option<(usize, usize)> {
        let samples = &self.samples;
        let input = |index: usize| samples[index].flow_to(samples[index + 1]).input;
        let steepest = (start..end).max_by(|a, b| input(*a).total_cmp(&input(*b)))?;
        let is_calm = |index: &usize| input(*index) * BURST_FACTOR < input(steepest);
        // Input that was high from the first sample on may have been the usual one.
        let from = (0..steepest).rfind(is_calm)? + 1;
        let to = (steepest..samples.len() - 1).find(is_calm)?;
        // One calm poll does not end a burst: producers write in batches.
        let newest = *samples.last()?;
        let is_over = newest.at.since(samples[to].at) >= BURST_OVER
            && 2.0 * samples[to].flow_to(newest).input < samples[from].flow_to(samples[to]).input;
        (is_over && samples[to].lag - samples[from].lag >= 0.5 * (samples[end].lag - samples[start].lag))
            .then_some((from, to))
    }
}

/// The rebalance or metadata change nearest to the start of a rise. Only a fall of the output can show late.
fn coincident(history: &Summary, began: Wall, output_fell: bool, name: MemberNamer<'_>) -> Option<(Wall, String)> {
    let window = began.minus(COINCIDENT.0)..=began.plus(if output_fell { COINCIDENT.1 } else { COINCIDENT.0 });
    let rebalances = history.list.iter().filter(|rebalance| window.contains(&rebalance.began));
    let rebalances = rebalances.filter_map(|rebalance| {
        Some((rebalance.began, format!("rebalance, {}", rebalance.causes.first()?.renamed(name))))
    });
    let changes = history.side.iter().filter(|event| matches!(event.what, GroupEventKind::Metadata { .. }));
    let changes =
        changes.filter(|event| window.contains(&event.wall)).map(|event| (event.wall, event.what.to_string()));
    changes.chain(rebalances).min_by_key(|(wall, _)| wall.0.abs_diff(began.0))
}

impl RiseCause {
    /// The name in JSON.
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
    /// What changed, as `lag_rise.cause` in JSON names it.
    pub fn cause(&self) -> &'static str {
        self.cause.name()
    }

    /// The records that were written during the rise.
    pub(crate) fn arrived(&self) -> u64 {
        (self.during.input * self.lasted.as_secs_f64()).round() as u64
    }

    /// The rise in a sentence in the past tense, because its rates need not be those of now, and the event at that
    /// time in another. Times on another day than `now` have a date.
    pub fn describe(&self, zone: &Zone, now: Option<Wall>) -> String {
        self.describe_with(|wall| zone.time(wall, now))
    }

    pub(crate) fn describe_with(&self, time: impl Fn(Wall) -> String) -> String {
        let (at, during, before) = (time(self.began), self.during, self.before.unwrap_or(self.during));
        let input = format!("rose from {} to {}", rate(before.input), rate(during.input));
        let output = format!("fell from {} to {}", rate(before.output), rate(during.output));
        let cause = match self.cause {
            RiseCause::Burst => format!("A burst of {} records arrived at {at}", count(self.arrived())),
            RiseCause::InputUp => format!("Input {input} at {at}"),
            RiseCause::OutputDown => format!("Output {output} at {at}"),
            RiseCause::Both => format!("Input {input} and output {output} at {at}"),
            RiseCause::Outage(outage) => format!("{} at {}", capital(&outage.to_string()), time(outage.began)),
            RiseCause::Rewind => format!("Commits moved back at {at}"),
            RiseCause::Deficit => format!("It read only {} while {} arrived", rate(during.output), rate(during.input)),
        };
        let event = self.event.as_ref().map(|(wall, what)| format!(" At {}: {what}.", time(*wall)));
        format!("{cause}: lag +{} in {}.{}", count(self.records), duration(self.lasted), event.unwrap_or_default())
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::rebalances::GroupEvent;

    /// Polls every 2 s for 20 minutes. `rates` gives input and capacity at each second; commits come every 5 s.
    fn watch(rates: impl Fn(i64) -> (i64, i64)) -> FlowHistory {
        let (mut history, mut end, mut position, mut commit) = (FlowHistory::default(), 0, 0, 0);
        for second in 0..1200 {
            let (input, capacity) = rates(second);
            end += input;
            position = end.min(position + capacity);
            if second % 5 == 0 {
                commit = position;
            }
            if second % 2 == 0 {
                history.record(At(second * 1000), [(end, (end - commit) as u64)].into_iter(), 0, Duration::MAX);
            }
        }
        history
    }

    #[test]
    fn each_cause_is_found_with_its_time_and_rates() {
        for (after, cause) in
            [((200, 120), RiseCause::InputUp), ((100, 40), RiseCause::OutputDown), ((150, 50), RiseCause::Both)]
        {
            let history = watch(|second| if second < 600 { (100, 120) } else { after });
            let rise = history.explain(Wall(0), &Summary::default(), &[], &|who| who.id.clone()).unwrap();
            assert_eq!(rise.cause, cause);
            assert!(rise.began.0.abs_diff(600_000) <= 15_000, "{rise:?}");
            assert!((rise.during.input - after.0 as f64).abs() < 3.0, "{rise:?}");
            assert!((rise.during.output - after.1 as f64).abs() < 3.0, "{rise:?}");
        }
    }

    #[test]
    fn an_old_burst_keeps_its_time_beside_a_slow_rise() {
        let history = watch(|second| (if second == 301 { 8000 } else { 11 }, 10));
        let rise = history.explain(Wall(0), &Summary::default(), &[], &|who| who.id.clone()).unwrap();
        assert_eq!((rise.cause, rise.began, rise.records / 100), (RiseCause::Burst, Wall(300_000), 80));
    }

    #[test]
    fn no_change_is_claimed_that_was_not_seen() {
        let cause = |history: FlowHistory| {
            history.explain(Wall(0), &Summary::default(), &[], &|who| who.id.clone()).map(|rise| rise.cause)
        };
        let hiccup = |second| if second < 600 || (1000..1004).contains(&second) { 5 } else { 90 };
        assert_eq!(cause(watch(|second| (hiccup(second), 50))), Some(RiseCause::InputUp));
        assert_eq!(cause(watch(|_| (30, 20))), Some(RiseCause::Deficit));
        let overload = |second| (if second < 1100 { 20 } else { 1 }, 10);
        assert_eq!(cause(watch(overload)), Some(RiseCause::Deficit), "no calm time came before");
        assert_eq!(cause(watch(|second| (if second == 0 { 90_000 } else { 10 }, 20))), None, "it only fell");
    }

    #[test]
    fn what_producers_held_back_during_an_outage_is_no_burst() {
        let mut history = watch(|second| match second {
            1100..1145 => (0, 0),
            1145 => (4600, 0),
            _ => (100, 110),
        });
        let outage = Outage { began: Wall(1_100_000), until: Wall(1_144_000), is_over: true };
        let cause = |history: &FlowHistory| {
            history.explain(Wall(0), &Summary::default(), &[outage], &|who| who.id.clone()).map(|rise| rise.cause)
        };
        assert_eq!(cause(&history), Some(RiseCause::Burst));
        history.bridge(At(outage.began.0), At(outage.caught_up_at().0));
        assert_eq!(cause(&history), Some(RiseCause::Outage(outage)));
    }

    #[test]
    fn only_an_event_at_that_time_is_named() {
        let history = watch(|second| (100, if second <= 600 { 120 } else { 0 }));
        let said = |at: i64| {
            let what = GroupEventKind::Metadata { subject: "t".into(), text: "6 partitions".into() };
            let event = GroupEvent { group: "g".into(), wall: Wall(at * 1000), log: None, what };
            let summary = Summary { side: Arc::new(vec![Arc::new(event)]), ..Summary::default() };
            history
                .explain(Wall(0), &summary, &[], &|who| who.id.clone())
                .unwrap()
                .describe_with(|wall| (wall.0 / 1000).to_string())
        };
        assert!(said(605).starts_with("Output fell from ") && said(605).ends_with("At 605: t: 6 partitions."));
        assert!(!said(300).contains("partitions"));
    }

    #[test]
    fn only_a_commit_that_moved_back_is_a_rewind() {
        let mut history = watch(|_| (100, 120));
        history.record(At(1_200_000), [(120_100, 50_000)].into_iter(), 0, Duration::MAX);
        let cause = |rewound_at| {
            let history = FlowHistory { rewound_at, ..history.clone() };
            history.explain(Wall(0), &Summary::default(), &[], &|who| who.id.clone()).map(|rise| rise.cause)
        };
        assert_eq!([None, Some(At(5000)), Some(At(1_200_000))].map(cause), [None, None, Some(RiseCause::Rewind)]);
    }
}
