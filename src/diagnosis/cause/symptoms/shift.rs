//! What changed for a group whose commits move: its load, or the speed of its members against their past or their peers.

use super::doubt::Doubt;
use crate::diagnosis::cause::Case;
use crate::diagnosis::cause::case::speed::{
    MemberSpeed, MemberSpeeds, RateChange, SpeedSource, handled_load_with_as_few_members, summed_change,
};
use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::diagnosis::plan::SlowMember;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::{RATE_RISE_FACTOR, SLOW_MEMBER_SPEED_RATIO, THROUGHPUT_DROP_RATIO};

#[derive(Debug, Clone)]
pub(in crate::diagnosis::cause) enum RateShift {
    /// The members are as fast as ever, and receive more than that.
    Load,
    /// Members left as the lag began to rise, and have not come back.
    FewerMembers(Change),
    /// It fell behind, or its throughput fell by this much, when all members were replaced.
    SlowerSinceDeployment(Change, Option<RateChange>),
    SlowerThanPeers(SlowMember),
    SlowerThanBefore(Slowdown),
    /// A member is slower, and reads one partition's records at only this speed.
    SlowerOnItsRecords(f64),
    /// The members receive more than they read, and may also have slowed down.
    Unclear(Doubt),
    /// The speeds are not measured yet.
    Unknown,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::cause) struct Slowdown {
    /// The only member that has slowed, with its capacity.
    pub sole_member: Option<(usize, f64)>,
    pub fall: RateChange,
    /// Where the slower members' earlier speed is from. `None` if `fall` is that of the whole group's throughput.
    pub source: Option<SpeedSource>,
}

impl RateShift {
    pub(super) fn of_slowdown(case: &Case<'_>) -> Option<Self> {
        if !case.are_speeds_known {
            return None;
        }
        // The remaining members get unequal shares after a loss, so some only seem slow.
        lost_members(case).or_else(|| slower_since_deployment(case)).or_else(|| slower_members(case))
    }

    pub(super) fn sole_slower_member(&self) -> Option<usize> {
        match self {
            Self::SlowerThanPeers(slow) => Some(slow.member_index),
            Self::SlowerThanBefore(slowdown) => Some(slowdown.sole_member?.0),
            _ => None,
        }
    }
}

fn lost_members(case: &Case<'_>) -> Option<RateShift> {
    let speeds = &case.member_speeds;
    if !speeds.is_group_behind || case.judgement.severity > Severity::Warn {
        return None;
    }
    let TimelineEventKind::Members { change, .. } = &case.member_loss_event()?.kind else { return None };
    // If lagtop starts during a rollout, it first sees extra members. Only a number at which it has measured the group's
    // throughput is known to be the usual one.
    change.before?;
    // Members that went are no reason for the others to read at half their speed.
    let have_slowed = speeds.lagging_owners().next().is_some() && speeds.lagging_owners().all(MemberSpeed::has_slowed);
    (!have_slowed && !handled_load_with_as_few_members(case)).then_some(RateShift::FewerMembers(change.clone()))
}

fn slower_since_deployment(case: &Case<'_>) -> Option<RateShift> {
    let speeds = &case.member_speeds;
    let last = case.changes.iter().rfind(|change| change.replaces_all_members() && speeds.is_group_behind)?;
    let fall = last.before.zip(last.after).map(|(before, now)| RateChange { before, now });
    let fall = fall.filter(|fall| fall.now < THROUGHPUT_DROP_RATIO * fall.before);
    // A deployment after the lag began to grow is only blamed for making it worse.
    let fits = if last.is_in_open_incident || case.lag_grew_before(last) {
        fall.is_some()
    } else {
        last.precedes_open_incident && !speeds.has_throughput_risen_with_input
    };
    // Members that have been faster since they were deployed clear their version.
    let was_faster = |owner: &&MemberSpeed| {
        owner.may_have_slowed() && owner.earlier.is_some_and(|earlier| earlier.source == SpeedSource::KeptUp)
    };
    let were_faster = 2 * speeds.lagging_owners().filter(was_faster).count() > speeds.lagging_owners().count();
    // All members run the new version, so it cannot be what sets one of them apart.
    let is_one_of_many = speeds.sole_lagging_owner().is_some() && case.forecast.slow_member.is_some();
    (fits && !were_faster && !is_one_of_many)
        .then(|| RateShift::SlowerSinceDeployment(last.clone(), fall.or(speeds.throughput_fall)))
}

fn slower_members(case: &Case<'_>) -> Option<RateShift> {
    let speeds = &case.member_speeds;
    let compared = speeds.lagging_owners().filter(|owner| owner.change().is_some()).count();
    let slowed: Vec<&MemberSpeed> = speeds.lagging_owners().filter(|owner| owner.has_slowed()).collect();
    // Members that got more input also seem slower than ever, if they had never been busy before.
    let has_fallen =
        speeds.throughput_fall.is_some() || (2 * slowed.len() > compared && !speeds.has_throughput_risen_with_input);
    let of_group = |fall| RateShift::SlowerThanBefore(Slowdown { sole_member: None, fall, source: None });
    // When a shared database recovers, some member always shows it last.
    let unless_last_to_recover = |capacity, shift| match speeds.throughput_fall_during_rise {
        Some(fall) if is_last_to_recover(speeds, capacity, fall) => of_group(fall),
        _ => shift,
    };
    // The peers of a member whose commits give only bounds commit ahead, too, and then only seem to keep up.
    let is_measured =
        |slow: &SlowMember| case.speed_measurement(slow.member_index).range.is_none_or(|it| !it.has_only_bounds);
    let slowest = case.forecast.slow_member.filter(is_measured);
    if let Some(slow) = slowest.filter(|slow| stands_out_among_peers(speeds, slow, &slowed, has_fallen)) {
        return Some(unless_last_to_recover(slow.capacity, RateShift::SlowerThanPeers(slow)));
    }
    if !has_fallen {
        return None;
    }
    let source = slowed.first().and_then(|owner| owner.earlier).map(|earlier| earlier.source);
    let of_members = summed_change(slowed.iter().copied()).map(|fall| (fall, source));
    let of_throughput = speeds.throughput_fall.map(|fall| (fall, None));
    let sole = match slowed[..] {
        // One that slowed only stands out if others were measured, too.
        [only] if compared > 1 => Some(only),
        _ => speeds.sole_lagging_owner(),
    };
    if let Some(member @ (_, capacity)) = sole.and_then(|sole| Some((sole.member_index, sole.capacity?))) {
        let (fall, source) = of_members.or(of_throughput)?;
        let slowdown = Slowdown { sole_member: Some(member), fall, source };
        return Some(unless_last_to_recover(capacity, RateShift::SlowerThanBefore(slowdown)));
    }
    let (fall, source) = of_throughput.or(of_members)?;
    // Members that keep up read only what arrives, so a fall within the noise may be theirs.
    let is_clear = RATE_RISE_FACTOR * fall.now < fall.before
        || !slowed.is_empty()
        || 2 * speeds.lagging_owners().count() > speeds.owners.len();
    is_clear.then_some(RateShift::SlowerThanBefore(Slowdown { sole_member: None, fall, source }))
}

/// Whether a member of this `capacity` is still at the pace that all had during `fall`, while others are faster again.
fn is_last_to_recover(speeds: &MemberSpeeds, capacity: f64, fall: RateChange) -> bool {
    let average = fall.now / speeds.owners.len() as f64;
    // A much lower average comes from a stop, which says nothing about speeds.
    (SLOW_MEMBER_SPEED_RATIO * capacity..=capacity).contains(&average)
        && speeds.owners.iter().all(|owner| owner.is_behind)
        && speeds.owners.iter().any(|owner| owner.capacity > Some(RATE_RISE_FACTOR * capacity))
}

/// Whether a member that is slower than its peers is the cause of the lag, and not merely the slowest.
fn stands_out_among_peers(speeds: &MemberSpeeds, slow: &SlowMember, slowed: &[&MemberSpeed], has_fallen: bool) -> bool {
    // When a shared database slows down, some member is always the slowest. Two that slowed point to such a cause, and so
    // does a fall of the group's throughput that leaves others behind too.
    if slowed.len() >= 2 || (has_fallen && !slow.peers_keep_up && speeds.sole_lagging_owner().is_none()) {
        return false;
    }
    if !speeds.has_throughput_risen_with_input || slowed.iter().any(|owner| owner.member_index == slow.member_index) {
        return true;
    }
    // After the input rose, members fall behind at their old speeds, the slowest first. It is only at fault if a member
    // like its peers would keep up in its place: it reads 60/s of 100/s, and they read their 100/s.
    let own = speeds.owners.iter().find(|owner| owner.member_index == slow.member_index);
    slow.peers_keep_up && own.map_or(0.0, |owner| owner.input) <= RATE_RISE_FACTOR * slow.median_peer_consume_rate
}
