//! The trends of members and groups, and which drain times are shown. A drain time never contradicts its trend.

use std::time::Duration;

use super::judged::{JudgedGroup, JudgedRow};
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::{
    Direction, Drain, DrainView, LagTotals, MemberForecast, NoDrain, PartitionLag, PartitionView, Reset, StartPosition,
};
use crate::diagnosis::forecast::uncertainty::{
    MAX_RELATIVE_ERROR_TO_SHOW_DRAIN, MIN_RELATIVE_DRAIN_ERROR, likely_drain_range,
};
use crate::diagnosis::forecast::{GroupForecast, MemberView};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::Judgement;

/// The relative error of a drain time that is assumed if the member's capacity is not being measured, but is taken from
/// another member or from an earlier measurement.
const DEFAULT_RELATIVE_DRAIN_ERROR: f64 = 0.4;
/// A slow broker casts doubt on some seconds' worth of every lag, which is a tenth of a backlog that has just become late.
/// Up to this share, the doubt only widens the range of a drain time, so that such a group still gets its options.
const MAX_DOUBTFUL_SHARE_OF_LAG: f64 = 0.25;

/// The verdicts, trends and drain times that a group's members are shown with, and what follows from them for the group.
#[derive(Debug, Default)]
pub(crate) struct MemberAssessments {
    /// In the order of the members.
    pub by_member: Vec<MemberAssessment>,
    pub direction: Direction,
    pub drains: Option<DrainView>,
    pub drain_range: Option<(Duration, Duration)>,
    /// Why no assignment of the group has a drain time, if that is so.
    pub no_drain: Option<NoDrain>,
}

#[derive(Debug)]
pub(crate) struct MemberAssessment {
    pub judgement: Judgement,
    pub direction: Direction,
    /// The member's forecast, unless that lacks evidence.
    pub drain: MemberForecast,
    pub drain_range: Option<(Duration, Duration)>,
    depends_on_start_offset: bool,
}

impl MemberAssessment {
    fn of(group: &JudgedGroup<'_>, member: &MemberView, judgement: Judgement) -> Self {
        let indexes = member.partitions.iter().flatten().copied();
        let assigned = indexes.clone().map(|index| &group.partitions[index]);
        let direction = lag_trend_of_worst_partition(indexes.map(|index| group.row(index)));
        let needs_start = depends_on_start_offset(group.start_position, member.drain.drain, assigned.clone());
        let drain =
            member.drain.withheld(reason_for_no_drain_time(judgement.verdict, &member.totals, assigned, needs_start));
        let error = relative_drain_error(member);
        let too_wide = matches!(drain.drain, Drain::In(_)) && error > MAX_RELATIVE_ERROR_TO_SHOW_DRAIN;
        let drain = withhold_if_unreliable(drain, direction, too_wide);
        let drain_range = likely_drain_range(drain.drain, error, member.rates);
        Self { judgement, direction, drain, drain_range, depends_on_start_offset: needs_start }
    }
}

impl MemberAssessments {
    /// `judgements` are those of the members, and `verdict` is that of the group.
    pub(super) fn of(group: &JudgedGroup<'_>, judgements: Vec<Judgement>, verdict: Verdict) -> Self {
        let GroupForecast { members, drains, standalone_drain_range, .. } = group.forecast;
        let by_member: Vec<MemberAssessment> = members
            .iter()
            .zip(judgements)
            .map(|(member, judgement)| MemberAssessment::of(group, member, judgement))
            .collect();
        let direction = lag_trend_of_worst_partition(group.rows());
        let lacks_start = if members.is_empty() {
            depends_on_start_offset(group.start_position, Drain::Unknown, group.partitions.iter())
        } else {
            by_member.iter().any(|member| member.depends_on_start_offset)
        };
        // The forecast would count on the speed that a silent member had before it stopped.
        let counts_on_silent_member = drains.is_some_and(|drains| drains.group.drain != Drain::Never)
            && members.iter().any(|member| member.is_silent(&group.partitions));
        let no_drain = reason_for_no_drain_time(verdict, &group.totals, group.partitions.iter(), lacks_start)
            .or(counts_on_silent_member.then_some(NoDrain::Uncertain));
        let has_uncertain_member = by_member.iter().any(|member| member.drain.drain == Drain::None(NoDrain::Uncertain));
        let drains = drains.map(|drains| {
            let too_wide = has_uncertain_member && matches!(drains.group.drain, Drain::In(_));
            DrainView { group: withhold_if_unreliable(drains.group.withheld(no_drain), direction, too_wide), ..drains }
        });
        let draining = by_member.iter().filter(|member| matches!(member.drain.drain, Drain::In(_)));
        // A member without a range may be the last to finish.
        let slowest = draining.map(|member| member.drain_range).reduce(|a, b| Some((a?.0.max(b?.0), a?.1.max(b?.1))));
        let has_drain_time = drains.is_some_and(|drains| matches!(drains.group.drain, Drain::In(_)));
        let drain_range = if has_drain_time { slowest.unwrap_or(*standalone_drain_range) } else { None };
        Self { by_member, direction, drains, drain_range, no_drain }
    }
}

/// Whether a group's lag rises, and its members read too little ever to catch up.
pub(crate) fn is_overloaded(direction: Direction, drains: Option<DrainView>) -> bool {
    direction == Direction::Rising && drains.is_some_and(|drains| drains.group.drain == Drain::Never)
}

impl AssessedGroup {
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
        if self.start_position.auto_offset_reset() == Reset::Earliest {
            self.uncommitted_partitions_and_records()
        } else {
            None
        }
    }

    /// The (partitions, records) without a committed offset that prevent a forecast, because the group's
    /// `auto.offset.reset` is unknown.
    pub(crate) fn backlog_if_reset_is_earliest(&self) -> Option<(usize, u128)> {
        let is_withheld = self.basis.as_ref()?.pace.none == Some(NoDrain::NotKnown) && !self.totals.at_least();
        if is_withheld && self.start_position == StartPosition::Unknown {
            self.uncommitted_partitions_and_records()
        } else {
            None
        }
    }
}

/// The lag trend of the partition with the worst verdict. A consumer that catches up does not make up for another that
/// falls behind.
fn lag_trend_of_worst_partition<'a>(partitions: impl Iterator<Item = JudgedRow<'a>>) -> Direction {
    let ranked = partitions.filter(|partition| partition.lag.records().is_some()).map(|partition| {
        let judgement = partition.judgement;
        let direction = partition.signs.owner_trend.unwrap_or(partition.lag_trend);
        let severity = if judgement.verdict == Verdict::Ok { Severity::Ok } else { judgement.severity };
        let order = match direction {
            Direction::Rising => 0,
            Direction::Falling => 1,
            Direction::Flat => 2,
            Direction::Unknown => 3,
        };
        ((severity, judgement.verdict, order), direction)
    });
    ranked.min_by_key(|(rank, _)| *rank).map_or_default(|(_, direction)| direction)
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
    let error_of_rates = member.drain_error.unwrap_or(DEFAULT_RELATIVE_DRAIN_ERROR).max(MIN_RELATIVE_DRAIN_ERROR);
    error_of_rates.max(doubtful_share(&member.totals))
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
        _ => (doubtful_share(totals) > MAX_DOUBTFUL_SHARE_OF_LAG).then_some(NoDrain::UpperBound),
    }
}

/// The share of a lag that may not exist.
fn doubtful_share(totals: &LagTotals) -> f64 {
    totals.doubtful as f64 / totals.lag.max(1) as f64
}
