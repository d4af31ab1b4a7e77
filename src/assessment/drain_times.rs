//! The trends of members and groups, and which drain times are shown. A drain time never contradicts its trend.

use std::sync::Arc;
use std::time::Duration;

use crate::evidence::DrainView;
use crate::evidence::{Direction, Drain, LagTotals, MemberForecast, NoDrain, PartitionLag, Reset, Speed, Start};
use crate::rank::{Severity, Verdict};
use crate::view::{GroupView, MemberView, PartitionView, Rates};

/// The least relative error of a drain time, and the largest that still helps: a range from 0.67 to 2 times the figure.
const MIN_ERROR: f64 = 0.05;
const MAX_ERROR: f64 = 0.5;
/// The relative error of a drain time that rests on another member's capacity, or on an earlier one.
const ASSUMED_ERROR: f64 = 0.4;

/// Real input wanders by this share while a backlog drains, however steady it was while it was measured.
const INPUT_WANDER: f64 = 0.1;

/// Sets the trends and the ranges of drain times in a group that was just judged, and removes drain times without a basis.
pub(crate) fn finish(group: &mut GroupView, verdict: Verdict) {
    let partitions = &group.partitions;
    group.direction = trend(partitions.iter());
    let start = group.lazy_plan.start;
    let (mut uncertain, mut lacks_start) = (false, false);
    for member in &mut group.members {
        let held = member.partitions.iter().flatten().filter_map(|index| partitions.get(*index));
        member.direction = trend(held.clone());
        let is_open = depends_on_start(start, member.drain.drain, held.clone());
        lacks_start |= is_open;
        member.drain = member.drain.withheld(no_drain(member.judgement.verdict, &member.totals, held, is_open));
        let too_wide = matches!(member.drain.drain, Drain::In(_)) && relative_error(member) > MAX_ERROR;
        member.drain = checked(member.drain, member.direction, too_wide);
        member.drain_range = range(member.drain.drain, relative_error(member), member.rates);
        uncertain |= member.drain.drain == Drain::None(NoDrain::Uncertain);
    }
    if group.members.is_empty() {
        lacks_start = depends_on_start(start, Drain::Unknown, partitions.iter());
    }
    let why = no_drain(verdict, &group.totals, partitions.iter(), lacks_start);
    if let Some(drains) = &mut group.drains {
        let too_wide = uncertain && matches!(drains.group.drain, Drain::In(_));
        drains.group = checked(drains.group.withheld(why), group.direction, too_wide);
        let draining = group.members.iter().filter(|member| matches!(member.drain.drain, Drain::In(_)));
        // A member without a range may be the last to finish.
        let slowest = draining.map(|member| member.drain_range).reduce(|a, b| Some((a?.0.max(b?.0), a?.1.max(b?.1))));
        group.drain_range = slowest.unwrap_or(group.drain_range).filter(|_| matches!(drains.group.drain, Drain::In(_)));
    }
    // This is for the plan and for what-if questions.
    if let Some(basis) = group.basis.as_mut().filter(|_| why.is_some()) {
        Arc::make_mut(basis).pace.none = why;
        group.lazy_plan.forget();
    }
}

impl GroupView {
    /// The partitions with records and without a commit: their number, and their records.
    fn unstarted(&self) -> Option<(usize, u128)> {
        let each = self.partitions.iter().filter_map(|row| match row.lag {
            PartitionLag::NoCommit { held: Some(records @ 1..) } if row.owner.is_some() => Some((1, records.into())),
            _ => None,
        });
        each.reduce(|all, next| (all.0 + next.0, all.1 + next.1))
    }

    /// Those partitions, if forecasts count their records although the measured lag does not.
    pub(crate) fn assumed_backlog(&self) -> Option<(usize, u128)> {
        if self.lazy_plan.start.reset() == Reset::Earliest { self.unstarted() } else { None }
    }

    /// Those partitions, if there is no forecast because the group may or may not read their records.
    pub(crate) fn possible_backlog(&self) -> Option<(usize, u128)> {
        let is_withheld = self.basis.as_ref()?.pace.none == Some(NoDrain::NotKnown) && !self.totals.at_least();
        if is_withheld && self.lazy_plan.start == Start::Unknown { self.unstarted() } else { None }
    }

    /// The drain time that a plan must beat. It is also known while the trend is too young or too flat to confirm it.
    pub(crate) fn drain_at_present_rates(&self) -> Drain {
        match self.drains.unwrap_or_default().group.drain {
            shown @ Drain::None(NoDrain::Uncertain) => self.any_basis().map_or(shown, |it| it.now().drains.group.drain),
            shown => shown,
        }
    }
}

/// Sets the forecast of a group whose consumers assign themselves.
pub(crate) fn of_standalone(group: &mut GroupView, speed: Speed) {
    let running = group.partitions.iter().any(|partition| partition.signs.unheld);
    let Some((capacity, written)) = speed.capacity.zip(group.rates.written).filter(|_| running) else { return };
    let Some(error) = speed.drain_error.map(|error| error.max(MIN_ERROR)) else { return };
    let backlog = |it: &PartitionView| it.lag.records().unwrap_or(0).saturating_sub(it.rates.uncommitted) as f64;
    let drain = match Drain::of(group.partitions.iter().map(backlog).sum(), capacity, written.per_second) {
        Drain::In(_) if error > MAX_ERROR => Drain::None(NoDrain::Uncertain),
        drain => drain,
    };
    group.drains = Some(DrainView { group: MemberForecast { drain, assumed: false }, ..DrainView::default() });
    group.drain_range = range(drain, error, group.rates);
}

/// The trend of the consumer that is worst off. One that catches up does not make up for one that falls behind.
pub(crate) fn trend<'a>(partitions: impl Iterator<Item = &'a PartitionView>) -> Direction {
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

/// The forecast, unless its range is too wide or the lag does not move as it predicts.
fn checked(forecast: MemberForecast, trend: Direction, too_wide: bool) -> MemberForecast {
    let contradicted = match forecast.drain {
        Drain::In(_) => trend != Direction::Falling,
        Drain::Never => matches!(trend, Direction::Falling | Direction::Unknown),
        _ => false,
    };
    forecast.withheld((too_wide || contradicted).then_some(NoDrain::Uncertain))
}

fn relative_error(member: &MemberView) -> f64 {
    member.drain_error.unwrap_or(ASSUMED_ERROR).max(MIN_ERROR)
}

/// `None` if it would be too wide to help. With a quarter to spare, a tenth more input takes 40 % of the gain.
fn range(drain: Drain, error: f64, rates: Rates) -> Option<(Duration, Duration)> {
    let Drain::In(time) = drain else { return None };
    let (input, output) = (rates.written?.per_second, rates.consumed?.per_second);
    let error = error + INPUT_WANDER * input / (output - input).max(f64::EPSILON);
    (error <= MAX_ERROR).then(|| (time.div_f64(1.0 + error), time.div_f64(1.0 - error)))
}

/// Whether a consumer with a backlog has not come to some partitions yet, and its drain time depends on where it begins.
fn depends_on_start<'a>(
    start: Start,
    drain: Drain,
    partitions: impl Iterator<Item = &'a PartitionView> + Clone,
) -> bool {
    if !partitions.clone().any(|row| row.signs.owner_trend.is_some()) {
        return false;
    }
    let (mut lag, mut uncommitted) = (0.0, 0.0);
    for row in partitions {
        match row.lag {
            PartitionLag::NoCommit { held: Some(_) } if start.reset() == Reset::Earliest => {}
            // Records arrive there, and nothing shows how many have since the consumer took its position.
            PartitionLag::NoCommit { held: None | Some(1..) } if row.signs.in_turn => return true,
            PartitionLag::NoCommit { held } => uncommitted += held.unwrap_or(0) as f64,
            other => lag += other.records().unwrap_or(0) as f64,
        }
    }
    // A consumer that receives more than it can read never catches up, wherever it begins.
    start == Start::Unknown && drain != Drain::Never && uncommitted > MIN_ERROR * lag
}

/// Why there is no drain time. It needs a known lag and a consumer that makes progress.
fn no_drain<'a>(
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
