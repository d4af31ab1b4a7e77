//! Too many members, too few, or a slow one.

use super::{CAPACITY, Case, Found, Needed, Setting, rate};
use crate::health::verdict::rules;
use crate::health::{Drain, IdleReason, Verdict};
use crate::model::Name;
use crate::model::figures::{and_more, duration, plural};

/// A lag of fewer records says too little about capacity.
const SMALLEST_BACKLOG: u128 = 50;

/// Members that can never get a partition.
pub(super) fn surplus_members(case: &Case<'_>) -> Option<Found> {
    let idle = case.members.iter().filter(|member| !member.idle_assumed).filter_map(|member| member.idle);
    let (members, most, thing) = idle.into_iter().find_map(|idle| match idle {
        IdleReason::MoreMembersThanPartitions { members, partitions } => Some((members, partitions, "partition")),
        IdleReason::MoreMembersThanTasks { members, tasks } => Some((members, tasks, "task")),
        _ => None,
    })?;
    let surplus = members.checked_sub(most).filter(|surplus| *surplus > 0)?;
    let (are, them) = if surplus == 1 { ("is", "it") } else { ("are", "them") };
    let text = format!("{surplus} of {members} members {are} surplus: stop {them}, or add {}.", plural(surplus, thing));
    let found = Found::new(text).figure("surplus", surplus).figure("members", members).figure("most", most);
    Some(found.setting(Setting::at_least("partitions", &members).now(Some(most))))
}

/// A member with a backlog that is much slower than its peers.
pub(super) fn slow_member(case: &Case<'_>) -> Option<Found> {
    // A slow member commits seldom, so the trend of its backlog may be unknown.
    let slow = case.context.slow_member.filter(|_| is_behind(case) || case.finding(&rules::NO_TREND).is_some())?;
    let (who, label) = (case.context.identities.get(slow.member)?, case.label(Some(slow.member)));
    let host = Name::new(who.host.raw().trim_start_matches('/'));
    let least = if slow.peer_measured { "" } else { "at least " };
    let reads = format!("reads {}, the others {least}{}", rate(slow.capacity), rate(slow.peer_rate));
    let action = format!("Check or replace {label} on {host}{}", and_more(slow.also_slow));
    let (text, why) = (format!("{action}: it {reads}."), format!("{label} {reads}"));
    let found = Found::new(text)
        .brief(why, action)
        .naming([&label])
        .figure("member", &who.id)
        .figure("client_id", &who.client_id);
    let mut found = found.figure("host", &host).figure("capacity", slow.capacity).figure("peer_rate", slow.peer_rate);
    if let drain @ Drain::In(time) = case.context.drain_without_slow
        && !matches!(case.drain, Drain::In(now) if now <= time)
    {
        found = found.adding(&format!("Without it, the lag drains in {drain}.")).figure("drain_without_ms", time);
    }
    Some(found.silencing(if slow.peers_keep_up { CAPACITY } else { &["skewed_lag"] }))
}

fn is_behind(case: &Case<'_>) -> bool {
    matches!(case.judgement.verdict, Verdict::Lagging | Verdict::CatchingUp)
}

/// A group that needs more members to get rid of its lag, or to do it in time.
pub(super) fn more_members(case: &Case<'_>) -> Option<Found> {
    let late = |drain: Drain| match drain {
        Drain::Never => true,
        Drain::In(time) => time > case.drain_within,
        _ => false,
    };
    // A consumer that delays its records on purpose looks as if it had no capacity to spare.
    let trickles = case.totals.lag < SMALLEST_BACKLOG;
    let better = case.plan.as_ref().filter(|plan| plan.gains).map(|plan| plan.drain);
    if trickles
        || !is_behind(case)
        || !late(case.drain)
        || better.is_some_and(|drain| matches!(drain, Drain::In(_)) && !late(drain))
    {
        return None;
    }
    let Needed { to_fall, in_time, most } = case.planner.needed(case.drain_within)?;
    let now = case.members.len();
    let within = duration(case.drain_within);
    let text = match (to_fall.filter(|_| case.drain == Drain::Never), in_time) {
        (Some(fall), Some(done)) if fall < done => {
            format!("{fall} members would shrink the lag, {done} would clear it within {within} (now {now}).")
        }
        (_, Some(done)) => format!("{done} members would clear the lag within {within} (now {now})."),
        (Some(fall), None) => {
            format!(
                "{fall} members would shrink the lag (now {now}). With only {most} partitions, no number of members \
                     clears it within {within}."
            )
        }
        (None, None) if case.drain == Drain::Never => {
            format!(
                "Add partitions and members, or speed up the consumers: with {}, no number of members keeps up.",
                plural(most, "partition")
            )
        }
        (None, None) => {
            format!(
                "Speed up the consumers: even one for each of the {most} partitions would not clear the lag within \
                     {within}."
            )
        }
    };
    let found = Found::new(text).figure("members", now).figure("most", most);
    let found = found.figure("drain_within_ms", case.drain_within);
    let found = to_fall.into_iter().fold(found, |found, fall| found.figure("to_fall", fall));
    Some(in_time.into_iter().fold(found, |found, done| found.figure("in_time", done)))
}
