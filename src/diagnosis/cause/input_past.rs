//! What the timestamps of records show about a backlog that began before lagtop started. They need only DESCRIBE.
//!
//! They give the input's past, and so whether it rose. They also bound a member's earlier speed, because no commit is
//! ahead of its log. If a log ended at 10,000 ten minutes ago and the commit is at 22,000 now, its consumers have read at
//! least 20 records a second since. A member that reads 12 now has slowed, or once had help.
//!
//! If the input rose before lagtop started, timestamps do not show whether the members slowed down as well.

use std::collections::BTreeMap;
use std::time::Duration;

use super::lag_rise::LagRise;
use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::evidence::logs::LogHistories;
use crate::diagnosis::evidence::{LogHistory, ObservedGroup, PartitionView};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::tuning::{COMMIT_GRACE, COMPLETE, RELATIVE_RATE_NOISE};
use crate::model::figures::rate;
use crate::model::input_rise::InputRise;
use crate::model::{At, Name, Wall};

/// The chart of the input covers as long a time as that of the lag, in steps of 30 s.
pub(crate) const INPUT_CHART_STEP: Duration = Duration::from_secs(30);
const INPUT_CHART_STEPS: u32 = 20;
/// A time that is known this well is given as one time, and a rougher one as a range.
const MAX_SPAN_OF_ONE_TIME: Duration = Duration::from_secs(15);

/// The past of a group's input, as of the last search by time.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct InputPast {
    pub rise: Option<InputRise>,
    /// The records per second in each [`INPUT_CHART_STEP`] before `until`, newest first.
    pub rates: Box<[f32]>,
    pub until: At,
    members: BTreeMap<Name, MemberPast>,
}

/// The past of the partitions that one member owns.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct MemberPast {
    /// They must have been read at this many records per second, or faster, for some time.
    pub proven_throughput: f64,
    /// The records per second that they received before their input rose. `None` if no rise is known.
    pub input_before_rise: Option<f64>,
    /// Their mean input per second in the time `known_for`.
    pub mean_input: f64,
    pub known_for: Duration,
    /// Whether that time reaches back to when the topic was new.
    pub has_first_records: bool,
}

impl InputPast {
    /// `None` for a group without a backlog, or without a known past. `started` is the wall clock at time 0.
    pub(crate) fn of(
        group: &ObservedGroup,
        members: &[MemberView],
        logs: &LogHistories,
        started: Wall,
        now: At,
    ) -> Option<Self> {
        if group.time_lag.at_least() <= Some(COMMIT_GRACE) {
            return None;
        }
        let all = SummedLogs::of(group.partitions.iter(), logs, now)?;
        let of_member = |member: &MemberView| {
            let rows = member.partitions.iter().flatten().filter_map(|index| group.partitions.get(*index));
            let own = SummedLogs::of(rows, logs, now)?;
            let ((from, first_end), (until, last_end)) = (*own.ends.first()?, *own.ends.last()?);
            let known_for = until.since(from);
            let past = MemberPast {
                proven_throughput: own.least_throughput_to_reach_commits(now),
                input_before_rise: own.rise(started).map(|rise| rise.before),
                mean_input: last_end.saturating_sub(first_end) as f64 / known_for.max(COMPLETE).as_secs_f64(),
                known_for,
                has_first_records: own.has_first_records,
            };
            Some((member.id.clone(), past))
        };
        Some(Self {
            rise: all.rise(started).filter(|_| all.has_all_input),
            rates: all.chart_rates(now),
            until: now,
            members: members.iter().filter_map(of_member).collect(),
        })
    }

    /// The rise of the input, unless a history of the lag that reaches back to `lived_since` explains the backlog.
    pub(super) fn rise_unless_explained(
        &self,
        lag_rise: Option<&LagRise>,
        lived_since: Option<At>,
    ) -> Option<InputRise> {
        let is_explained = lag_rise.is_some_and(|rise| rise.rates_before.is_some());
        if is_explained && lived_since.is_some() { None } else { self.rise }
    }

    pub(super) fn of_member(&self, id: &Name) -> Option<MemberPast> {
        self.members.get(id).copied()
    }
}

/// The logs of several partitions, as if they were one.
struct SummedLogs<'a> {
    logs: Vec<&'a LogHistory>,
    /// Whether the logs that were left out receive next to nothing.
    has_all_input: bool,
    /// Whether the known past reaches back to when the topic was new.
    has_first_records: bool,
    committed: i64,
    /// Their summed end offsets, oldest first, at the times at which the log with the largest lag was sampled.
    ends: Vec<(At, i64)>,
}

impl<'a> SummedLogs<'a> {
    /// Sums the logs that are known as far back as those with a backlog. One whose known past begins later would look
    /// like a rise of the input.
    fn of<'r>(rows: impl Iterator<Item = &'r PartitionView> + Clone, all: &'a LogHistories, now: At) -> Option<Self> {
        let with_log = |row: &'r PartitionView| {
            let log = all.partition_history(&row.topic, row.partition)?;
            Some((row, log, log.known_since()?))
        };
        let sampled: Vec<_> = rows.clone().filter_map(with_log).collect();
        let late = sampled.iter().filter(|(row, ..)| row.least_record_age() > COMMIT_GRACE);
        let known_since = late.clone().map(|(.., since)| *since).max()?;
        // Searches reach back differently far, and a shorter past of more logs is worth more.
        let known_since = sampled
            .iter()
            .map(|(.., since)| *since)
            .filter(|since| now.since(*since) >= now.since(known_since) / 2)
            .fold(known_since, At::max);
        let known = sampled.iter().filter(|(.., since)| *since <= known_since);
        let input: f64 = rows.filter_map(PartitionView::produce_rate).sum();
        let known_input: f64 = known.clone().filter_map(|(row, ..)| row.produce_rate()).sum();
        let has_all_input = known_input >= (1.0 - RELATIVE_RATE_NOISE) * input;
        let committed = known.clone().filter_map(|(row, ..)| row.commit).fold(0, i64::saturating_add);
        let logs: Vec<_> = known.map(|(_, log, _)| *log).collect();
        let (_, largest, _) = late.max_by_key(|(row, ..)| row.lag.records())?;
        // The logs of a new topic begin seconds apart, so their sum would make the time before look like low input.
        let began = largest.write_time_of(0).and_then(|written| written.earliest);
        let times: Vec<At> = largest.sample_times().filter(|at| *at >= known_since && Some(*at) >= began).collect();
        let ends = summed_ends(&logs, &times);
        let has_first_records = began >= Some(known_since);
        (now.since(known_since) >= COMPLETE).then_some(Self { logs, has_all_input, has_first_records, committed, ends })
    }

    /// The records per second in each step of the chart that the logs are known for, newest first.
    fn chart_rates(&self, now: At) -> Box<[f32]> {
        let is_known = |at: &At| self.has_all_input && self.ends.first().is_some_and(|(first, _)| at >= first);
        let times: Vec<At> =
            (0..=INPUT_CHART_STEPS).rev().map(|step| now.minus(step * INPUT_CHART_STEP)).filter(is_known).collect();
        let rate = |pair: &[(At, i64)]| pair[1].1.saturating_sub(pair[0].1) as f32 / INPUT_CHART_STEP.as_secs_f32();
        summed_ends(&self.logs, &times).windows(2).rev().map(rate).collect()
    }

    fn rise(&self, started: Wall) -> Option<InputRise> {
        InputRise::find(&self.ends.iter().map(|(at, end)| (started.at(*at), *end)).collect::<Vec<_>>())
    }

    fn least_throughput_to_reach_commits(&self, now: At) -> f64 {
        let earlier = self.ends.iter().filter(|(at, _)| now.since(*at) >= COMPLETE);
        earlier
            .map(|(at, end)| self.committed.saturating_sub(*end) as f64 / now.since(*at).as_secs_f64())
            .fold(0.0, f64::max)
    }
}

/// Each of the times, which must ascend, with the sum of the logs' end offsets then.
fn summed_ends(logs: &[&LogHistory], times: &[At]) -> Vec<(At, i64)> {
    let mut sums: Vec<(At, i64)> = times.iter().map(|at| (*at, 0)).collect();
    // One log at a time, because the samples of thousands do not fit into the processor's cache.
    for log in logs {
        for ((_, sum), end) in sums.iter_mut().zip(log.ends_at(times.iter().copied())) {
            *sum = sum.saturating_add(end.unwrap_or(0));
        }
    }
    sums
}

impl InputRise {
    pub(crate) fn is_time_rough(self) -> bool {
        self.between.1.since(self.between.0) > MAX_SPAN_OF_ONE_TIME
    }

    /// `at 07:54:00`, or `between 07:46:06 and 07:59:06`. People match this with their deployments.
    pub(crate) fn describe_time(self, time: impl Fn(Wall) -> String) -> String {
        if self.is_time_rough() {
            format!("between {} and {}", time(self.between.0), time(self.between.1))
        } else {
            format!("at {}", time(self.at))
        }
    }

    pub(crate) fn describe(self, time: impl Fn(Wall) -> String) -> String {
        format!("Input rose from {} to {} {}", rate(self.before), rate(self.after), self.describe_time(time))
    }
}

impl ExplainedGroup {
    pub(crate) fn input_past(&self) -> Option<&InputPast> {
        self.input_past.as_deref()
    }

    /// The rise of the input before lagtop started, unless the history of the lag explains the backlog.
    pub(crate) fn input_rise_before_start(&self) -> Option<InputRise> {
        self.input_past()?.rise_unless_explained(self.lag_rise.as_ref(), self.lived_since)
    }
}
