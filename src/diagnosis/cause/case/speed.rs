//! One record of each member's speed, and the one comparison of that speed with its past. It serves a lagtop that watched
//! the lag rise as well as one that started late: only the source of the earlier speed differs.

use std::time::Duration;

use crate::assign::program::reading::CommitBatch;
use crate::diagnosis::cause::input_past::MemberPast;
use crate::diagnosis::cause::lag_rise::RiseCause;
use crate::diagnosis::cause::{AdviceContext, Case, ExplainedGroup};
use crate::diagnosis::evidence::{Direction, Drain, PartitionView};
use crate::diagnosis::plan::PlannedChange;
use crate::diagnosis::tuning::{
    DEFAULT_MAX_POLL_RECORDS, MIN_BACKLOG_FOR_CAPACITY, PATIENCE, RATE_RISE_FACTOR, SLOW_MEMBER_SPEED_RATIO,
};
use crate::diagnosis::verdict::rules;
use crate::model::GroupKind;

/// An earlier rate and the current rate, in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct RateChange {
    pub before: f64,
    pub now: f64,
}

/// A speed that a member, or the owner of its partitions, has had. It may have been faster still.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::cause) struct EarlierSpeed {
    pub per_second: f64,
    pub source: SpeedSource,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SpeedSource {
    /// The highest input that lagtop has seen the member keep up with. The highest of many rates is a little too high.
    KeptUp,
    /// The least speed at which the commits can have got where they are, by the timestamps of the records.
    Timestamps,
    /// The input of its partitions before that rose, or their speed under other owners. Neither proves anything.
    Presumed,
}

/// How a member's capacity compares with its earlier speed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::diagnosis::cause) enum SpeedTrend {
    Slower,
    /// It is below its earlier speed, but not by more than that figure may be off.
    MaybeSlower,
    /// It is at least as fast as it is known to have been.
    Same,
    Unknown,
}

/// The speed of a member that owns partitions, in records per second.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::cause) struct MemberSpeed {
    pub member_index: usize,
    pub is_behind: bool,
    pub input: f64,
    pub throughput: f64,
    /// Its throughput on a backlog, or the upper bound of that if its commits give only bounds.
    pub capacity: Option<f64>,
    /// The most that its capacity can be.
    max_capacity: Option<f64>,
    pub earlier: Option<EarlierSpeed>,
    pub reads_single_topic: bool,
}

impl MemberSpeed {
    fn measure(case: &Case<'_>, member: usize, partitions: &[&PartitionView]) -> Self {
        let is_behind = partitions.iter().any(|row| case.has_unusual_backlog(row));
        let throughput = partitions.iter().map(|row| row.consume_rate()).sum::<Option<f64>>();
        let range = case.speed_measurement(member).range;
        let upper_bound = range.filter(|range| range.has_only_bounds).map(|range| range.max);
        let capacity = case.members[member].capacity.map(|capacity| upper_bound.unwrap_or(capacity));
        // A member that keeps up reads only what arrives, so its throughput is no measure of its speed. Nor is that of a
        // KIP-848 member, whose commits may be a batch ahead of its work.
        let capacity = if is_behind && case.kind != GroupKind::Consumer { capacity.or(throughput) } else { capacity };
        Self {
            member_index: member,
            is_behind,
            input: partitions.iter().filter_map(|row| row.produce_rate()).sum(),
            throughput: throughput.unwrap_or(0.0),
            capacity: capacity.filter(|speed| *speed > 0.0),
            max_capacity: range.map(|range| range.max),
            earlier: case.earlier_speed(member),
            reads_single_topic: partitions.iter().all(|row| row.topic == partitions[0].topic),
        }
    }

    pub(in crate::diagnosis::cause) fn trend(&self) -> SpeedTrend {
        let Some((capacity, earlier)) = self.capacity.zip(self.earlier) else { return SpeedTrend::Unknown };
        let is_proven = match earlier.source {
            SpeedSource::KeptUp => capacity < SLOW_MEMBER_SPEED_RATIO * earlier.per_second,
            SpeedSource::Timestamps => {
                self.loses() && self.max_capacity.is_some_and(|most| RATE_RISE_FACTOR * most < earlier.per_second)
            }
            SpeedSource::Presumed => false,
        };
        match earlier.source {
            _ if is_proven => SpeedTrend::Slower,
            _ if RATE_RISE_FACTOR * capacity < earlier.per_second => SpeedTrend::MaybeSlower,
            SpeedSource::KeptUp => SpeedTrend::Same,
            // The commits of a member that slowed before its backlog began never show a higher speed.
            SpeedSource::Timestamps | SpeedSource::Presumed => SpeedTrend::Unknown,
        }
    }

    pub(in crate::diagnosis::cause) fn has_slowed(&self) -> bool {
        self.trend() == SpeedTrend::Slower
    }

    pub(in crate::diagnosis::cause) fn may_have_slowed(&self) -> bool {
        matches!(self.trend(), SpeedTrend::Slower | SpeedTrend::MaybeSlower)
    }

    /// Whether it is known to receive more than it can read.
    pub(in crate::diagnosis::cause) fn loses(&self) -> bool {
        self.capacity.is_some_and(|capacity| capacity < self.input)
    }

    pub(in crate::diagnosis::cause) fn change(&self) -> Option<RateChange> {
        Some(RateChange { before: self.earlier?.per_second, now: self.capacity? })
    }
}

/// The summed earlier speeds and capacities of those members that have both.
pub(in crate::diagnosis::cause) fn summed_change<'a>(
    members: impl Iterator<Item = &'a MemberSpeed>,
) -> Option<RateChange> {
    members
        .filter_map(MemberSpeed::change)
        .reduce(|a, b| RateChange { before: a.before + b.before, now: a.now + b.now })
}

/// The speeds of a group's members, and its rates beside those before its lag rose. Empty unless the group is behind.
#[derive(Default)]
pub(in crate::diagnosis::cause) struct MemberSpeeds {
    pub is_group_behind: bool,
    pub owners: Vec<MemberSpeed>,
    pub has_input_risen: bool,
    /// The group reads more than before, too.
    pub has_throughput_risen_with_input: bool,
    /// `None` if the throughput did not fall, or if more input, fewer members or a shift of the input explain the lag.
    pub throughput_fall: Option<RateChange>,
    /// The same for the time in which the lag rose.
    pub throughput_fall_during_rise: Option<RateChange>,
}

impl MemberSpeeds {
    pub(super) fn measure(case: &Case<'_>) -> Self {
        // A slow member commits seldom, so the trend of its backlog may be unknown.
        if !case.is_behind() && case.finding_and_worst_partition(&rules::NO_TREND).is_none() {
            return Self::default();
        }
        let mut assigned = vec![Vec::new(); case.members.len()];
        for partition in &case.partitions {
            if let Some(of_owner) = partition.owner.and_then(|owner| assigned.get_mut(owner)) {
                of_owner.push(partition);
            }
        }
        let owners = assigned.iter().enumerate().filter(|(_, partitions)| !partitions.is_empty());
        let owners: Vec<_> =
            owners.map(|(member, partitions)| MemberSpeed::measure(case, member, partitions)).collect();
        let rise = case.lag_rise.as_ref();
        let before = rise.and_then(|rise| rise.rates_before);
        let input: f64 = owners.iter().map(|owner| owner.input).sum();
        let output_now =
            case.partitions.iter().map(PartitionView::consume_rate).sum::<Option<f64>>().filter(|rate| *rate > 0.0);
        // A burst lasts seconds, and few commits fall into it.
        let output_during =
            rise.filter(|rise| rise.cause != RiseCause::Burst).map(|rise| rise.rates_during.consume_rate);
        let has_input_risen = before.is_some_and(|before| input > RATE_RISE_FACTOR * before.produce_rate);
        let has_more_output = before
            .zip(output_during.or(output_now))
            .is_some_and(|(before, now)| now > RATE_RISE_FACTOR * before.consume_rate);
        // Fewer members read less, and none of them is slower for it.
        let has_shrunk = !handled_load_with_as_few_members(case)
            && case.changes.last().is_some_and(|change| change.members.1 < change.members.0);
        let has_fallen = rise.is_some_and(|rise| matches!(rise.cause, RiseCause::OutputDown | RiseCause::Both))
            && !(has_input_risen || has_shrunk || has_input_shifted_to_few_members(case, &owners));
        let fall_to = |output: Option<f64>| {
            let change = RateChange { before: before?.consume_rate, now: output? };
            // An output of 0 is a stop, which has rules of its own.
            (has_fallen && 0.0 < change.now && change.now < change.before).then_some(change)
        };
        Self {
            is_group_behind: true,
            owners,
            has_input_risen,
            has_throughput_risen_with_input: has_input_risen && has_more_output,
            throughput_fall: fall_to(output_now.or(output_during)),
            throughput_fall_during_rise: fall_to(output_during),
        }
    }

    pub(in crate::diagnosis::cause) fn lagging_owners(&self) -> impl Iterator<Item = &MemberSpeed> + Clone {
        self.owners.iter().filter(|owner| owner.is_behind)
    }

    pub(in crate::diagnosis::cause) fn sole_lagging_owner(&self) -> Option<&MemberSpeed> {
        if self.lagging_owners().count() == 1 { self.lagging_owners().next() } else { None }
    }
}

/// Whether the input has shifted to a few members that are as fast as ever. The others then have less to read, so the
/// group's throughput falls although no member has slowed.
fn has_input_shifted_to_few_members(case: &Case<'_>, owners: &[MemberSpeed]) -> bool {
    let got_more = |owner: &MemberSpeed| match owner.trend() {
        SpeedTrend::Same => owner.change().is_some_and(|speed| owner.input > RATE_RISE_FACTOR * speed.before),
        // Nothing shows that this member was ever faster, and its busy partitions explain why it is behind.
        SpeedTrend::Unknown => {
            owner.capacity.is_some()
                && case.basis.as_ref().is_some_and(|it| it.has_skewed_partition_load(case.context.target_drain_time))
        }
        SpeedTrend::Slower | SpeedTrend::MaybeSlower => false,
    };
    let behind = || owners.iter().filter(|owner| owner.is_behind);
    (1..owners.len()).contains(&behind().count()) && behind().all(got_more)
}

impl Case<'_> {
    /// The highest speed that the member has had. What lagtop has seen itself counts before what timestamps suggest.
    fn earlier_speed(&self, member: usize) -> Option<EarlierSpeed> {
        let kept_up = self.members[member].kept_up_with.map(|speed| (speed, SpeedSource::KeptUp));
        let of_timestamps = self.past_of(member).map(|past| match past.input_before_rise {
            Some(input) if input > past.proven_throughput => (input, SpeedSource::Presumed),
            // After a change, the members own other partitions than those whose past is known. And the coordinator log,
            // if it was read, has the past commits, which show more.
            _ if !self.changes.is_empty() || self.lived_since.is_some() => {
                (past.proven_throughput, SpeedSource::Presumed)
            }
            _ => (past.proven_throughput, SpeedSource::Timestamps),
        });
        // A member that was only seen to keep up with a lull, after a late start, may have been faster before.
        let is_higher = |(speed, _): &(f64, _)| kept_up.is_none_or(|(seen, _)| *speed > RATE_RISE_FACTOR * seen);
        let (per_second, source) = of_timestamps.filter(is_higher).or(kept_up)?;
        Some(EarlierSpeed { per_second, source })
    }

    pub(in crate::diagnosis::cause) fn past_of(&self, member: usize) -> Option<MemberPast> {
        self.input_past()?.of_member(&self.members[member].id)
    }

    /// How long a member needs at its measured speed for one default poll of its waiting records, if its client finishes
    /// a poll before it commits or rejoins.
    pub(in crate::diagnosis::cause) fn batch_time(&self, member: usize) -> Option<Duration> {
        let CommitBatch::Poll = self.program.reading.batch? else { return None };
        let member = self.members.get(member)?;
        let records = (member.totals.lag as f64).min(DEFAULT_MAX_POLL_RECORDS);
        Duration::try_from_secs_f64(records / member.capacity?).ok().map(|time| time.min(PATIENCE))
    }
}

/// Whether the group has kept up with the current produce rate before, with at most as many members as it has now. If
/// so, the lag is not caused by a scale-in.
pub(in crate::diagnosis::cause) fn handled_load_with_as_few_members(case: &Case<'_>) -> bool {
    let input = case.input_of_owned_partitions();
    let as_few = case.changes.iter().filter(|change| (1..=case.members.len()).contains(&change.members.0));
    input > 0.0 && as_few.filter_map(|change| change.before).any(|read| RATE_RISE_FACTOR * read >= input)
}

impl ExplainedGroup {
    /// Records per second.
    pub(in crate::diagnosis::cause) fn input_of_owned_partitions(&self) -> f64 {
        self.partitions.iter().filter(|row| row.owner.is_some()).filter_map(PartitionView::produce_rate).sum()
    }
}

impl AdviceContext {
    pub(in crate::diagnosis::cause) fn drains_too_late(&self, drain: Drain) -> bool {
        match drain {
            Drain::Never => true,
            Drain::In(time) => time > self.target_drain_time,
            _ => false,
        }
    }
}

/// Whether the group has a backlog that is known not to drain within `--drain-within`.
pub(in crate::diagnosis::cause) fn lacks_capacity(case: &Case<'_>) -> bool {
    case.totals.lag >= MIN_BACKLOG_FOR_CAPACITY
        && case.is_behind()
        && case.context.drains_too_late(case.forecast.drain_time)
}

/// Whether the group is behind because its members receive more records than they can read.
pub(in crate::diagnosis::cause) fn is_overloaded(case: &Case<'_>) -> bool {
    // Without a measured speed, only more input shows that a member which is behind has too much to read.
    let grows_with_input = case.member_speeds.has_input_risen && case.direction == Direction::Rising;
    let loses = |owner: &MemberSpeed| owner.capacity.map_or(grows_with_input, |speed| speed < owner.input);
    let needs_no_change =
        case.forecast.plan_options.marked().is_some_and(|option| option.change == PlannedChange::Leave);
    if !case.member_speeds.is_group_behind || needs_no_change {
        return false;
    }
    lacks_capacity(case)
        || case.recommended_reassignment_option().is_some()
        || case.member_speeds.lagging_owners().any(loses)
}
