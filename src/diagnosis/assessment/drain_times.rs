//! The trends of members and groups, and which drain times are shown. A drain time never contradicts its trend.

use std::time::Duration;

use crate::diagnosis::evidence::{
    Direction, Drain, DrainView, LagTotals, MemberForecast, NoDrain, PartitionLag, Reset, StartPosition, Workload,
};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::{GroupView, MemberView, PartitionView, Rates};

/// The smallest relative error that lagtop assumes for a drain time, however steady the measured rates were.
const MIN_RELATIVE_DRAIN_ERROR: f64 = 0.05;
/// The largest relative error at which a drain time is still shown. The real time is then 0.67 to 2 times the one
/// shown.
const MAX_RELATIVE_ERROR_TO_SHOW_DRAIN: f64 = 0.5;
/// The relative error of a drain time that is assumed if the member's capacity is not being measured, but is taken from
/// another member or from an earlier measurement.
const DEFAULT_RELATIVE_DRAIN_ERROR: f64 = 0.4;

/// The fraction by which the produce rate is expected to vary while a backlog drains, even if the rate was steady so
/// far.
const EXPECTED_PRODUCE_RATE_VARIATION: f64 = 0.1;

/// Sets the lag trend and the drain time range of a group and its members, and removes drain times that lack evidence.
/// Returns the reason if no assignment of this group can have a drain time.
pub(crate) fn set_trends_and_drain_ranges(group: &mut GroupView, verdict: Verdict) -> Option<NoDrain> {
    let partitions = &group.partitions;
    group.direction = lag_trend_of_worst_partition(partitions.iter());
    let start = group.lazy_plan.start_without_commit;
    let (mut uncertain, mut lacks_start) = (false, false);
    for member in &mut group.members {
        let assigned = member.partitions.iter().flatten().filter_map(|index| partitions.get(*index));
        member.direction = lag_trend_of_worst_partition(assigned.clone());
        let needs_start = depends_on_start_offset(start, member.drain.drain, assigned.clone());
        lacks_start |= needs_start;
        member.drain = member.drain.withheld(reason_for_no_drain_time(
            member.judgement.verdict,
            &member.totals,
            assigned,
            needs_start,
        ));
        let too_wide = matches!(member.drain.drain, Drain::In(_))
            && relative_drain_error(member) > MAX_RELATIVE_ERROR_TO_SHOW_DRAIN;
        member.drain = withhold_if_unreliable(member.drain, member.direction, too_wide);
        member.drain_range = likely_drain_range(member.drain.drain, relative_drain_error(member), member.rates);
        uncertain |= member.drain.drain == Drain::None(NoDrain::Uncertain);
    }
    if group.members.is_empty() {
        lacks_start = depends_on_start_offset(start, Drain::Unknown, partitions.iter());
    }
    // The forecast would count on the speed that a silent member had before it stopped.
    let counts_on_silent_member = group.drains.is_some_and(|drains| drains.group.drain != Drain::Never)
        && group.members.iter().any(|member| member.is_silent(partitions));
    let why = reason_for_no_drain_time(verdict, &group.totals, partitions.iter(), lacks_start)
        .or(counts_on_silent_member.then_some(NoDrain::Uncertain));
    if let Some(drains) = &mut group.drains {
        let too_wide = uncertain && matches!(drains.group.drain, Drain::In(_));
        drains.group = withhold_if_unreliable(drains.group.withheld(why), group.direction, too_wide);
        let draining = group.members.iter().filter(|member| matches!(member.drain.drain, Drain::In(_)));
        // A member without a range may be the last to finish.
        let slowest = draining.map(|member| member.drain_range).reduce(|a, b| Some((a?.0.max(b?.0), a?.1.max(b?.1))));
        let has_drain_time = matches!(drains.group.drain, Drain::In(_));
        group.drain_range = if has_drain_time { slowest.unwrap_or(group.drain_range) } else { None };
    }
    why
}

impl GroupView {
    /// Counts the assigned partitions that have records but no committed offset. Returns (partitions, records).
    fn uncommitted_partitions_and_records(&self) -> Option<(usize, u128)> {
        let each = self.partitions.iter().filter_map(|row| match row.lag {
            PartitionLag::NoCommit { held: Some(records @ 1..) } if row.owner.is_some() => Some((1, records.into())),
            _ => None,
        });
        each.reduce(|all, next| (all.0 + next.0, all.1 + next.1))
    }

    /// The (partitions, records) without a committed offset that forecasts count as backlog, because the group is taken
    /// to start at the earliest offset. The measured lag does not include these records.
    pub(crate) fn backlog_assumed_without_commit(&self) -> Option<(usize, u128)> {
        if self.lazy_plan.start_without_commit.auto_offset_reset() == Reset::Earliest {
            self.uncommitted_partitions_and_records()
        } else {
            None
        }
    }

    /// The (partitions, records) without a committed offset that prevent a forecast, because the group's
    /// `auto.offset.reset` is unknown.
    pub(crate) fn backlog_if_reset_is_earliest(&self) -> Option<(usize, u128)> {
        let is_withheld = self.basis.as_ref()?.pace.none == Some(NoDrain::NotKnown) && !self.totals.at_least();
        if is_withheld && self.lazy_plan.start_without_commit == StartPosition::Unknown {
            self.uncommitted_partitions_and_records()
        } else {
            None
        }
    }
}

/// Sets the drain time of a group whose consumers use `assign()` and so are not members.
pub(crate) fn set_standalone_drain_time(group: &mut GroupView, workload: &Workload) {
    let running = group.partitions.iter().any(|partition| partition.signs.unheld);
    if !running {
        return;
    }
    let Some(capacity) = workload.capacity else { return };
    let Some(error) = workload.drain_rate_relative_error.map(|error| error.max(MIN_RELATIVE_DRAIN_ERROR)) else {
        return;
    };
    let drain = match workload.demand.drain_time_at(capacity) {
        Drain::In(_) if error > MAX_RELATIVE_ERROR_TO_SHOW_DRAIN => Drain::None(NoDrain::Uncertain),
        drain => drain,
    };
    group.drains = Some(DrainView { group: MemberForecast { drain, assumed: false }, ..DrainView::default() });
    group.drain_range = likely_drain_range(drain, error, group.rates);
}

/// The lag trend of the partition with the worst verdict. A consumer that catches up does not make up for another that
/// falls behind.
pub(crate) fn lag_trend_of_worst_partition<'a>(partitions: impl Iterator<Item = &'a PartitionView>) -> Direction {
    let ranked = partitions.filter(|partition| partition.lag.records().is_some()).map(|partition| {
        let (judgement, backlog) = (&partition.judgement, partition.signs.owner_trend);
        let direction = backlog.unwrap_or(partition.direction);
        let severity = if judgement.verdict == Verdict::Ok { Severity::Ok } else { judgement.severity };
        let order = match direction {
            Direction::Rising => 0,
            Direction::Falling => 1,
            Direction::Flat => 2,
            Direction::Unknown => 3,
        };
        ((severity, judgement.verdict, order), direction)
    });
    ranked.min_by_key(|(rank, _)| *rank).map(|(_, direction)| direction).unwrap_or_default()
}

/// Returns the forecast, or withholds its drain time if the range is too wide or the observed lag trend contradicts it.
fn withhold_if_unreliable(forecast: MemberForecast, trend: Direction, too_wide: bool) -> MemberForecast {
    let contradicted = match forecast.drain {
        Drain::In(_) => trend != Direction::Falling,
        Drain::Never => matches!(trend, Direction::Falling | Direction::Unknown),
        _ => false,
    };
    forecast.withheld((too_wide || contradicted).then_some(NoDrain::Uncertain))
}

/// The relative error of a member's drain time: 0.1 means ±10 %.
fn relative_drain_error(member: &MemberView) -> f64 {
    member.drain_error.unwrap_or(DEFAULT_RELATIVE_DRAIN_ERROR).max(MIN_RELATIVE_DRAIN_ERROR)
}

/// The shortest and the longest likely drain time around the forecast `drain`, whose relative error is `error`. The
/// range widens as the consume rate in `rates` nears the produce rate. `None` if the range is too wide to help.
fn likely_drain_range(drain: Drain, error: f64, rates: Rates) -> Option<(Duration, Duration)> {
    let Drain::In(time) = drain else { return None };
    let (input, output) = (rates.written?.per_second, rates.consumed?.per_second);
    let error = error + EXPECTED_PRODUCE_RATE_VARIATION * input / (output - input).max(f64::EPSILON);
    (error <= MAX_RELATIVE_ERROR_TO_SHOW_DRAIN).then(|| (time.div_f64(1.0 + error), time.div_f64(1.0 - error)))
}

/// Whether a consumer's drain time depends on its unknown start offset in partitions that have no commit yet.
fn depends_on_start_offset<'a>(
    start: StartPosition,
    drain: Drain,
    partitions: impl Iterator<Item = &'a PartitionView> + Clone,
) -> bool {
    if !partitions.clone().any(|row| row.signs.owner_trend.is_some()) {
        return false;
    }
    let (mut lag, mut uncommitted) = (0.0, 0.0);
    for row in partitions {
        match row.lag {
            PartitionLag::NoCommit { held: Some(_) } if start.auto_offset_reset() == Reset::Earliest => {}
            // Records arrive there, and nothing shows how many have since the consumer took its position.
            PartitionLag::NoCommit { held: None | Some(1..) } if row.signs.in_turn => return true,
            PartitionLag::NoCommit { held } => uncommitted += held.unwrap_or(0) as f64,
            other => lag += other.records().unwrap_or(0) as f64,
        }
    }
    // A consumer that receives more than it can read never catches up, wherever it begins.
    start == StartPosition::Unknown && drain != Drain::Never && uncommitted > MIN_RELATIVE_DRAIN_ERROR * lag
}

/// The reason to show no drain time, if there is one. A drain time needs a known lag and a consumer that makes
/// progress.
fn reason_for_no_drain_time<'a>(
    verdict: Verdict,
    totals: &LagTotals,
    mut partitions: impl Iterator<Item = &'a PartitionView>,
    lacks_start: bool,
) -> Option<NoDrain> {
    let rewound = partitions.any(|partition| partition.signs.rewound.is_some() && partition.rates.consumed.is_none());
    match verdict {
        Verdict::Stopped => Some(NoDrain::Stopped),
        Verdict::Stalled => Some(NoDrain::Stalled),
        _ if rewound => Some(NoDrain::Rewound),
        _ if totals.at_least() || lacks_start => Some(NoDrain::NotKnown),
        _ => totals.at_most().then_some(NoDrain::UpperBound),
    }
}
