//! Whether members that receive more than they read may also have slowed down.
//!
//! Members that receive 400 records a second and read 300 look the same whether their input rose from 200, or their
//! database slowed them down from 500. More members or new keys cure only the first. So those steps need evidence that
//! the load is at fault, and a lack of evidence for a slowdown is none.

use super::BacklogScope;
use crate::diagnosis::cause::Case;
use crate::diagnosis::cause::case::speed::{MemberSpeed, RateChange, SpeedSource, summed_change};
use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::plan::options::slow_member::SLOW_SPEED_RATIO_TO_CAUGHT_UP_PEER;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::{COMPLETE, MAX_GAP_WITHIN_ROLLOUT, PATIENCE, RATE_RISE_FACTOR};

/// A commit leaves out the batch in progress. In a past of fewer batches, that would hide a fall.
const MIN_BATCHES_IN_PAST: u32 = 20;

/// Input swings by less than this factor on an ordinary day, and may do so while the members slow down.
const MIN_RISE_TO_BLAME_LOAD: f64 = 1.5;

/// Why the members may have slowed down.
#[derive(Debug, Clone, PartialEq)]
pub(in crate::diagnosis::cause) enum Doubt {
    /// The late members are somewhat below their earlier speed.
    Fall(RateChange, SpeedSource),
    /// Members were replaced shortly before the lag rose, and nothing compares their speed with the old ones'.
    Deployment(Change),
    /// lagtop has not seen the late members keep up, and a peer keeps up with clearly more than they read.
    FasterPeer { late: f64, peer: f64 },
    /// Timestamps show the past of their input, and it has no rise that would explain the backlog.
    NoRise,
    /// lagtop has hardly seen them keep up, and nothing shows why they no longer do.
    UnknownPast,
}

pub(super) fn doubt_about_load(case: &Case<'_>, scope: BacklogScope) -> Option<Doubt> {
    // A scale-out is a better test than any past, and one that has not helped is a cause by itself. A rollout that
    // lagtop saw only a part of may also end with more members, and tests nothing.
    if case.judgement.severity > Severity::Warn || case.last_scale_out().is_some_and(|change| change.replaced == 0) {
        return None;
    }
    if let Some(doubt) = slight_fall(case).or_else(|| faster_peer(case)) {
        return Some(doubt);
    }
    let doubt = deployment(case).or_else(|| unseen_onset(case))?;
    // If other members have room, moving partitions helps whether or not the group was faster once. New keys do not.
    let helps_either_way = !matches!(scope, BacklogScope::Partition(_)) && case.is_unevenly_assigned();
    (!helps_either_way).then_some(doubt)
}

fn slight_fall(case: &Case<'_>) -> Option<Doubt> {
    let speeds = &case.member_speeds;
    let late = || speeds.lagging_owners();
    // Members that got more input seem a little slower than ever, if lagtop had never seen them busy.
    let is_noise = |owner: &MemberSpeed| {
        speeds.has_throughput_risen_with_input && owner.earlier.is_some_and(|it| it.source == SpeedSource::KeptUp)
    };
    let compared = || late().filter(|owner| owner.change().is_some() && !is_noise(owner));
    // In a new group, few members have a past to compare with, and those few are the ones whose first rates were off.
    let of_most = summed_change(compared())
        .filter(|fall| RATE_RISE_FACTOR * fall.now < fall.before && 2 * compared().count() > late().count());
    // With several topics, a member's speed also falls when the input shifts to one with costlier records.
    let of_some = || summed_change(late().filter(|owner| owner.has_slowed() && owner.reads_single_topic));
    Some(Doubt::Fall(of_most.or_else(of_some)?, late().find(|owner| owner.may_have_slowed())?.earlier?.source))
}

/// One such peer does not prove a slow member, as most of them would, but more members may be the wrong cure.
fn faster_peer(case: &Case<'_>) -> Option<Doubt> {
    let speeds = &case.member_speeds;
    // Records of another topic may cost less.
    let has_one_topic = case.partitions.first()?.topic == case.partitions.last()?.topic;
    let late = speeds.lagging_owners().filter_map(|owner| owner.capacity).reduce(f64::max)?;
    let peer = speeds.owners.iter().filter(|owner| !owner.is_behind).map(|owner| owner.throughput).reduce(f64::max)?;
    let is_faster = late < SLOW_SPEED_RATIO_TO_CAUGHT_UP_PEER * peer;
    (has_one_topic && is_faster && !was_seen_keeping_up(case)).then_some(Doubt::FasterPeer { late, peer })
}

fn deployment(case: &Case<'_>) -> Option<Doubt> {
    // The members that were there at the first poll may have been the new ones already.
    let watched_since = case.rebalances.since;
    let may_be_end_of_rollout = |change: &Change| {
        change.replaced > 0 && watched_since.is_some_and(|since| change.began.since(since) <= MAX_GAP_WITHIN_ROLLOUT)
    };
    let last = case.changes.last()?;
    if !(may_be_end_of_rollout(last) || (last.replaces_all_members() && last.precedes_open_incident)) {
        return None;
    }
    // A version that has kept up for minutes, until its input rose, is no suspect.
    let has_kept_up = case.produce_rate_rise_event().is_some_and(|rise| rise.at > last.ended.plus(PATIENCE));
    (!has_kept_up && !case.lag_grew_before(last)).then(|| Doubt::Deployment(last.clone()))
}

fn unseen_onset(case: &Case<'_>) -> Option<Doubt> {
    let incident = case.incident()?;
    let incident_age = case.context.monotonic_now.since(incident.began);
    // A member that gains on its backlog is fast enough, whatever made that backlog.
    let losing = || case.member_speeds.lagging_owners().filter(|owner| owner.capacity <= Some(owner.input));
    // A job that commits without members, as Flink does, shows only whether it gains as a whole.
    let is_gaining = if case.commits_without_members() {
        matches!(case.forecast.drain_time, Drain::In(_))
    } else {
        losing().next().is_none()
    };
    let past = |owner: &MemberSpeed| owner.capacity.and(case.past_of(owner.member_index));
    let doubt = if losing().any(|owner| past(owner).is_some()) { Doubt::NoRise } else { Doubt::UnknownPast };
    let is_clear = |before: f64, now: f64| now >= MIN_RISE_TO_BLAME_LOAD * before;
    // A burst that is over does not explain members that still lose. A rise that came after lagtop had found the group
    // behind leaves open why it was behind.
    let has_input_risen = case.produce_rate_rise_event().is_some_and(|rise| {
        matches!(rise.kind, TimelineEventKind::InputRose { before, now, .. } if is_clear(before, now))
            && (!incident.or_earlier || case.now.since(rise.at) >= incident_age)
    }) || losing().any(|owner| {
        past(owner).and_then(|it| it.input_before_rise).is_some_and(|before| is_clear(before, owner.input))
    });
    let is_load_at_fault = has_input_risen || losing().any(|owner| has_never_kept_up(case, owner));
    (!is_gaining && !was_seen_keeping_up(case) && !is_load_at_fault).then_some(doubt)
}

/// Whether only timestamps blame the load. They can show that the input rose, but not that the members are as fast as they
/// were before it.
pub(in crate::diagnosis::cause) fn is_earlier_speed_unseen(case: &Case<'_>) -> bool {
    case.incident().is_some()
        && case.last_scale_out().is_none()
        && !was_seen_keeping_up(case)
        && !case.member_speeds.lagging_owners().any(|owner| has_never_kept_up(case, owner))
}

/// Records take minutes to become late, so a group that is OK at lagtop's start may have slowed before it.
fn was_seen_keeping_up(case: &Case<'_>) -> bool {
    case.incident().is_some_and(|incident| {
        let needed = case.context.monotonic_now.since(incident.began) + PATIENCE;
        !incident.or_earlier && case.partitions.iter().any(|row| row.signs.watched >= needed)
    })
}

/// Whether the member's partitions have received too much since their first record, and were never read faster. A
/// shorter past proves nothing, because a slowdown may be older.
fn has_never_kept_up(case: &Case<'_>, owner: &MemberSpeed) -> bool {
    let Some(speed) = owner.capacity else { return false };
    let Some(past) = case.past_of(owner.member_index) else {
        return has_only_just_begun(case, owner.member_index, speed);
    };
    let batch_time = case.batch_time(owner.member_index).unwrap_or_default();
    let is_whole_life = past.has_first_records && past.known_for >= MIN_BATCHES_IN_PAST * batch_time;
    // A speed from a few commits is too rough to prove a fall, and just as little does it rule one out.
    let least_speed = case.speed_measurement(owner.member_index).range.map_or(speed, |range| range.min);
    let was_never_faster = past.proven_throughput <= RATE_RISE_FACTOR * least_speed;
    past.mean_input > speed && was_never_faster && is_whole_life
}

/// Whether the member has read nearly everything up to its commits while lagtop watched. A topic that new has no past.
fn has_only_just_begun(case: &Case<'_>, member: usize, speed: f64) -> bool {
    let rows = case.partitions_of(member);
    let read: f64 = rows.clone().filter_map(|row| row.commit).map(|offset| offset as f64).sum();
    let watched = rows.map(|row| row.signs.watched).max().unwrap_or_default();
    read <= RATE_RISE_FACTOR * speed * (watched + COMPLETE).as_secs_f64()
}
