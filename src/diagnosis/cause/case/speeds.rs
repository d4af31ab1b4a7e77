//! How fast the members of a group read, compared with each other and with their own past.

use std::time::Duration;

use crate::assign::program::reading::CommitBatch;
use crate::diagnosis::cause::Case;
use crate::diagnosis::cause::lag_rise::RiseCause;
use crate::diagnosis::evidence::{Direction, Drain, PartitionView};
use crate::diagnosis::plan::{PlannedChange, SlowMember};
use crate::diagnosis::tuning::{
    DEFAULT_MAX_POLL_RECORDS, MIN_BACKLOG_FOR_CAPACITY, PATIENCE, RATE_RISE_FACTOR, SLOW_MEMBER_SPEED_RATIO,
};
use crate::diagnosis::verdict::rules;
use crate::model::GroupKind;

/// An earlier rate and the current rate, in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::cause) struct RateChange {
    pub before: f64,
    pub now: f64,
}

/// Whether one member or all members have slowed down. Speeds are in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::cause) enum Slowdown {
    One { member: usize, speed: f64, reference: SlownessEvidence },
    All(RateChange),
}

/// The comparison that shows a member to be slow.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::cause) enum SlownessEvidence {
    Peers(SlowMember),
    /// The member is slower than it used to be. This is the highest produce rate that it has kept up with, in records
    /// per second.
    Past(f64),
    /// The group's throughput fell, and only this member has fallen behind.
    Output(RateChange),
}

/// The rates of a member that owns partitions, in records per second.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::cause) struct OwnerRates {
    pub member_index: usize,
    pub is_behind: bool,
    pub produce_rate: f64,
    pub consume_rate: f64,
    /// The records per second that the member reads while it has a backlog.
    pub consume_rate_under_backlog: Option<f64>,
    /// The highest produce rate that the member has kept up with, in records per second.
    pub kept_up_with: Option<f64>,
    reads_single_topic: bool,
}

impl OwnerRates {
    pub(in crate::diagnosis::cause) fn has_slowed(&self) -> bool {
        self.consume_rate_under_backlog
            .zip(self.kept_up_with)
            .is_some_and(|(now, before)| now < SLOW_MEMBER_SPEED_RATIO * before)
    }

    /// Whether the member has slowed and reads a single topic. With several topics, its rate also falls when the
    /// traffic merely shifts to a topic with costlier records.
    fn has_slowed_on_single_topic(&self) -> bool {
        self.reads_single_topic && self.has_slowed()
    }
}

/// The upper bound of a member's capacity, in records per second, if the capacity is only roughly known. Such a member
/// counts as slowed only if even this bound is below its earlier speed.
fn member_capacity_upper_bound(case: &Case<'_>, member: usize) -> Option<f64> {
    case.speed_measurement(member).range.filter(|range| range.has_only_bounds).map(|range| range.max)
}

fn measure_partition_owner_rates(case: &Case<'_>) -> Vec<OwnerRates> {
    let behind = case.owners_of_matching_partitions(|row| case.has_unusual_backlog(row));
    let mut assigned = vec![Vec::new(); case.members.len()];
    for partition in &case.partitions {
        if let Some(of_owner) = partition.owner.and_then(|owner| assigned.get_mut(owner)) {
            of_owner.push(partition);
        }
    }
    let owners = assigned.iter().enumerate().filter(|(_, partitions)| !partitions.is_empty());
    let owners = owners.map(|(member, partitions)| {
        let is_behind = behind.contains(&member);
        let output = partitions.iter().map(|partition| partition.consume_rate()).sum::<Option<f64>>();
        // A member that keeps up reads only what arrives, so its output is no measure of its speed.
        // Nor is that of a KIP-848 member, whose commits may be a batch ahead of its work.
        let capacity =
            case.members[member].capacity.map(|capacity| member_capacity_upper_bound(case, member).unwrap_or(capacity));
        let speed = if is_behind && case.kind != GroupKind::Consumer { capacity.or(output) } else { capacity };
        OwnerRates {
            member_index: member,
            is_behind,
            produce_rate: partitions.iter().filter_map(|partition| partition.produce_rate()).sum(),
            consume_rate: output.unwrap_or(0.0),
            consume_rate_under_backlog: speed.filter(|speed| *speed > 0.0),
            kept_up_with: case.members[member].kept_up_with,
            reads_single_topic: partitions.iter().all(|partition| partition.topic == partitions[0].topic),
        }
    });
    owners.collect()
}

/// Whether the traffic has shifted to a few members that are as fast as ever. The others then have less to read, so the
/// group's throughput falls although no member has slowed.
fn has_traffic_shifted_to_few_members(case: &Case<'_>, owners: &[OwnerRates]) -> bool {
    let is_as_fast_as_ever = |owner: &OwnerRates| match (owner.consume_rate_under_backlog, owner.kept_up_with) {
        (None, _) => false,
        (Some(speed), Some(before)) => {
            RATE_RISE_FACTOR * speed >= before && owner.produce_rate > RATE_RISE_FACTOR * before
        }
        // Nothing shows that this member was ever faster, and its busy partitions explain why it is behind.
        (Some(_), None) => {
            case.basis.as_ref().is_some_and(|basis| basis.has_skewed_partition_load(case.context.target_drain_time))
        }
    };
    let behind = || owners.iter().filter(|owner| owner.is_behind);
    (1..owners.len()).contains(&behind().count()) && behind().all(is_as_fast_as_ever)
}

/// The speeds of a group's members, and whether they have fallen. All fields are empty unless the group is behind.
#[derive(Default)]
pub(in crate::diagnosis::cause) struct MemberSpeeds {
    pub is_group_behind: bool,
    pub owner_rates: Vec<OwnerRates>,
    /// The produce rate and the consume rate have both risen since the lag began to rise, so the group has not slowed
    /// down.
    pub produce_and_consume_rates_rose: bool,
    pub has_produce_rate_risen: bool,
    /// The drop in the group's consume rate. `None` if it did not drop, or if a higher produce rate or fewer members
    /// explain the lag.
    pub consume_rate_drop: Option<RateChange>,
    pub slowdown: Option<Slowdown>,
}

impl Case<'_> {
    /// How long a member needs at its measured speed for one default poll of its waiting records, if its client finishes
    /// a poll before it commits or rejoins.
    pub(in crate::diagnosis::cause) fn batch_time(&self, member: usize) -> Option<Duration> {
        let CommitBatch::Poll = self.program.reading.batch? else { return None };
        let member = self.members.get(member)?;
        let records = (member.totals.lag as f64).min(DEFAULT_MAX_POLL_RECORDS);
        Duration::try_from_secs_f64(records / member.capacity?).ok().map(|time| time.min(PATIENCE))
    }
}

impl MemberSpeeds {
    pub(super) fn measure(case: &Case<'_>) -> Self {
        // A slow member commits seldom, so the trend of its backlog may be unknown.
        if !case.is_behind() && case.finding_and_worst_partition(&rules::NO_TREND).is_none() {
            return Self::default();
        }
        let owners = measure_partition_owner_rates(case);
        let rise = case.lag_rise.as_ref();
        let before = rise.and_then(|rise| rise.rates_before);
        let input: f64 = owners.iter().map(|owner| owner.produce_rate).sum();
        let output_now =
            case.partitions.iter().map(PartitionView::consume_rate).sum::<Option<f64>>().filter(|rate| *rate > 0.0);
        // A burst lasts seconds, and few commits fall into it.
        let output_during =
            rise.filter(|rise| rise.cause != RiseCause::Burst).map(|rise| rise.rates_during.consume_rate);
        let has_more_input = before.is_some_and(|before| input > RATE_RISE_FACTOR * before.produce_rate);
        let has_more_output = before
            .zip(output_during.or(output_now))
            .is_some_and(|(before, now)| now > RATE_RISE_FACTOR * before.consume_rate);
        // Fewer members read less, and none of them is slower for it.
        let has_shrunk = !handled_load_with_as_few_members(case)
            && case.changes.last().is_some_and(|change| change.members.1 < change.members.0);
        let has_fallen = rise.is_some_and(|rise| matches!(rise.cause, RiseCause::OutputDown | RiseCause::Both));
        let has_fallen =
            has_fallen && !has_more_input && !has_shrunk && !has_traffic_shifted_to_few_members(case, &owners);
        let fall_to = |output: Option<f64>| {
            let shift = RateChange { before: before?.consume_rate, now: output? };
            // An output of 0 is a stop, which has rules of its own.
            (has_fallen && 0.0 < shift.now && shift.now < shift.before).then_some(shift)
        };
        let throughput_fall = fall_to(output_now.or(output_during));
        let throughput_rose_with_input = has_more_input && has_more_output;
        let speeds = Self {
            is_group_behind: true,
            owner_rates: owners,
            produce_and_consume_rates_rose: throughput_rose_with_input,
            has_produce_rate_risen: has_more_input,
            consume_rate_drop: throughput_fall,
            slowdown: None,
        };
        // The peers of such a member commit ahead, too, and then only seem to keep up.
        let slowest =
            case.forecast.slow_member.filter(|slow| member_capacity_upper_bound(case, slow.member_index).is_none());
        Self { slowdown: speeds.find_slowdown(slowest, fall_to(output_during)), ..speeds }
    }

    pub(in crate::diagnosis::cause) fn lagging_owners(&self) -> impl Iterator<Item = &OwnerRates> + Clone {
        self.owner_rates.iter().filter(|owner| owner.is_behind)
    }

    pub(in crate::diagnosis::cause) fn sole_lagging_owner(&self) -> Option<&OwnerRates> {
        if self.lagging_owners().count() == 1 { self.lagging_owners().next() } else { None }
    }

    /// The summed earlier and current consume rates of the lagging members that have slowed down. `None` if none has. A
    /// small slowdown may be noise, so it counts only if all comparable lagging members show it, and the group's
    /// traffic and consume rate have not both risen.
    pub(in crate::diagnosis::cause) fn rate_drop_of_lagging_members(&self) -> Option<RateChange> {
        let shift = |owner: &OwnerRates| {
            Some(RateChange { before: owner.kept_up_with?, now: owner.consume_rate_under_backlog? })
        };
        let mut compared = self.lagging_owners().filter_map(shift);
        // In a new group, few members have a past to compare with, and those few are the ones whose first rates were
        // off.
        let are_most_compared = 2 * compared.clone().count() > self.lagging_owners().count();
        let is_general = !self.produce_and_consume_rates_rose
            && are_most_compared
            && compared.all(|shift| RATE_RISE_FACTOR * shift.now < shift.before);
        let slower =
            self.lagging_owners().filter(|owner| is_general || owner.has_slowed_on_single_topic()).filter_map(shift);
        slower.reduce(|a, b| RateChange { before: a.before + b.before, now: a.now + b.now })
    }

    /// Decides whether one member, all members or none have slowed. `slowest` is the member that is slow compared with
    /// its peers, and `fall_in_rise` is how the throughput fell while the lag rose.
    fn find_slowdown(&self, slowest: Option<SlowMember>, fall_in_rise: Option<RateChange>) -> Option<Slowdown> {
        let of_member = |member, speed, reference| match fall_in_rise {
            Some(fall) if self.is_last_member_to_recover(speed, fall) => Slowdown::All(fall),
            _ => Slowdown::One { member, speed, reference },
        };
        let compared = self
            .lagging_owners()
            .filter(|owner| owner.consume_rate_under_backlog.and(owner.kept_up_with).is_some())
            .count();
        let slowed: Vec<&OwnerRates> = self.lagging_owners().filter(|owner| owner.has_slowed()).collect();
        // Members that got more input also seem slower than ever, if they had never been busy before.
        let has_fallen =
            self.consume_rate_drop.is_some() || (2 * slowed.len() > compared && !self.produce_and_consume_rates_rose);
        if let Some(slow) = slowest.filter(|slow| self.is_slow_member_the_cause(slow, &slowed, has_fallen)) {
            return Some(of_member(slow.member_index, slow.capacity, SlownessEvidence::Peers(slow)));
        }
        if !has_fallen {
            return None;
        }
        let suspect = match slowed[..] {
            // One that slowed only stands out if others were measured, too.
            [only] if compared > 1 => Some(only),
            _ => self.sole_lagging_owner(),
        };
        let of_suspect = suspect.and_then(|suspect| {
            let past = if suspect.has_slowed() { suspect.kept_up_with.map(SlownessEvidence::Past) } else { None };
            let reference = past.or(self.consume_rate_drop.map(SlownessEvidence::Output))?;
            Some(of_member(suspect.member_index, suspect.consume_rate_under_backlog?, reference))
        });
        let sum = |of: fn(&OwnerRates) -> Option<f64>| slowed.iter().filter_map(|owner| of(owner)).sum();
        let of_slowed =
            RateChange { before: sum(|owner| owner.kept_up_with), now: sum(|owner| owner.consume_rate_under_backlog) };
        let fall = self.consume_rate_drop.unwrap_or(of_slowed);
        // Members that keep up read only what arrives, so a fall within the noise may be theirs.
        let is_shared = RATE_RISE_FACTOR * fall.now < fall.before
            || !slowed.is_empty()
            || 2 * self.lagging_owners().count() > self.owner_rates.len();
        of_suspect.or(is_shared.then_some(Slowdown::All(fall)))
    }

    /// Whether a member that reads `speed` records per second is merely the last to recover from `fall`, a drop in the
    /// whole group's consume rate. When a shared database recovers, some member always shows it last.
    fn is_last_member_to_recover(&self, speed: f64, fall: RateChange) -> bool {
        let average = fall.now / self.owner_rates.len() as f64;
        // A much lower average comes from a stop, which says nothing about speeds.
        (SLOW_MEMBER_SPEED_RATIO * speed..=speed).contains(&average)
            && self.owner_rates.iter().all(|owner| owner.is_behind)
            && self.owner_rates.iter().any(|owner| owner.consume_rate_under_backlog > Some(RATE_RISE_FACTOR * speed))
    }

    /// Whether a member that is slower than its peers is the cause of the lag, and not merely the slowest.
    fn is_slow_member_the_cause(&self, slow: &SlowMember, slowed: &[&OwnerRates], has_fallen: bool) -> bool {
        // When a shared database slows down, some member is always the slowest. Two that slowed point to such a cause.
        if slowed.len() >= 2 {
            return false;
        }
        let is_alone = self.sole_lagging_owner().is_some();
        // The group's output fell, and other members are behind too.
        if has_fallen && !slow.peers_keep_up && !is_alone {
            return false;
        }
        if !self.produce_and_consume_rates_rose || slowed.iter().any(|owner| owner.member_index == slow.member_index) {
            return true;
        }
        // After the input rose, members fall behind at their old speeds, the slowest first. It is only at fault if a
        // member like its peers would keep up in its place: it reads 60/s of 100/s, and they read their 100/s.
        let input = self
            .owner_rates
            .iter()
            .find(|owner| owner.member_index == slow.member_index)
            .map_or(0.0, |owner| owner.produce_rate);
        slow.peers_keep_up && input <= RATE_RISE_FACTOR * slow.median_peer_consume_rate
    }
}

/// Whether the group has kept up with the current produce rate before, with at most as many members as it has now. If
/// so, the lag is not caused by a scale-in.
pub(in crate::diagnosis::cause) fn handled_load_with_as_few_members(case: &Case<'_>) -> bool {
    let input: f64 = case
        .partitions
        .iter()
        .filter(|partition| partition.owner.is_some())
        .filter_map(PartitionView::produce_rate)
        .sum();
    let as_few = case.changes.iter().filter(|change| (1..=case.members.len()).contains(&change.members.0));
    input > 0.0 && as_few.filter_map(|change| change.before).any(|read| RATE_RISE_FACTOR * read >= input)
}

pub(in crate::diagnosis::cause) fn drains_too_late(case: &Case<'_>, drain: Drain) -> bool {
    match drain {
        Drain::Never => true,
        Drain::In(time) => time > case.context.target_drain_time,
        _ => false,
    }
}

/// Whether the group has a backlog that is known not to drain within `--drain-within`.
pub(in crate::diagnosis::cause) fn lacks_capacity(case: &Case<'_>) -> bool {
    case.totals.lag >= MIN_BACKLOG_FOR_CAPACITY && case.is_behind() && drains_too_late(case, case.forecast.drain_time)
}

/// Whether the group is behind because its members receive more records than they can read.
pub(in crate::diagnosis::cause) fn is_overloaded(case: &Case<'_>) -> bool {
    // Without a measured speed, only more input shows that a member which is behind has too much to read.
    let grows_with_input = case.member_speeds.has_produce_rate_risen && case.direction == Direction::Rising;
    let loses = |owner: &OwnerRates| {
        owner.consume_rate_under_backlog.map_or(grows_with_input, |speed| speed < owner.produce_rate)
    };
    let needs_no_change =
        case.forecast.plan_options.marked().is_some_and(|option| option.change == PlannedChange::Leave);
    if !case.member_speeds.is_group_behind || needs_no_change {
        return false;
    }
    lacks_capacity(case)
        || case.recommended_reassignment_option().is_some()
        || case.member_speeds.lagging_owners().any(loses)
}
