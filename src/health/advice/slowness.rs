//! Some members are much slower than the others: because of their hosts, or because of the records that they get.

use std::collections::BTreeSet;

use super::capacity::{fall_of_output, has_slowed, lacks_capacity, rise_of_input};
use super::{
    CAPACITY, CONSUMER_GROUPS, Case, Evidence, Found, HOT_PARTITION, MORE_MEMBERS, Remedy, SHARED_LIMIT, SKEWED_LAG,
    SlowMember, TOO_SLOW, rate,
};
use crate::health::Drain;
use crate::health::changes::Change;
use crate::health::tuning::{AS_SLOW, OUTPUT_FELL, OUTPUT_FELL_CLEARLY, SLOW_OWNER};
use crate::health::verdict::rules;
use crate::model::Name;
use crate::model::figures::and_more;

/// A member that is slow for some reason.
struct Suspect {
    member: usize,
    capacity: f64,
    /// What shows that it is slow.
    reads: String,
}

/// The member that is slower than its peers or, where they do not show their speed, the only one behind since the output
/// fell.
fn suspect(case: &Case<'_>) -> Option<Suspect> {
    // A slow member commits seldom, so the trend of its backlog may be unknown.
    let is_behind = case.is_behind() || case.finding(&rules::NO_TREND).is_some();
    let explains = |slow: &SlowMember| {
        let owned = case.partitions.iter().filter(|it| it.owner == Some(slow.member));
        let is_overloaded = owned.filter_map(|it| it.written).sum::<f64>() > slow.peer_rate && slow.peer_measured;
        // One member does not explain why the others have slowed down, nor an input that no other could handle.
        (slow.peers_keep_up || case.falling_behind().len() == 1 || !has_slowed(case))
            && (!is_overloaded || case.former_rate(slow.member, OUTPUT_FELL).is_some())
    };
    if let Some(slow) = case.context.slow_member.filter(|slow| is_behind && explains(slow)) {
        let least = if slow.peer_measured { "" } else { "at least " };
        let reads = format!("reads {}, the others {least}{}", rate(slow.capacity), rate(slow.peer_rate));
        return Some(Suspect { member: slow.member, capacity: slow.capacity, reads });
    }
    let member = case.alone_behind().or_else(|| case.only_owner()).filter(|_| lacks_capacity(case))?;
    let capacity = case.members.get(member)?.capacity?;
    // Without others that keep up, only a clear fall counts.
    let has_peers = case.only_owner().is_none();
    if let Some(before) = case.former_rate(member, if has_peers { OUTPUT_FELL } else { OUTPUT_FELL_CLEARLY }) {
        let reads = format!("reads {}, and has kept up with {} before", rate(capacity), rate(before));
        return Some(Suspect { member, capacity, reads });
    }
    if !has_peers {
        return None;
    }
    let others = case.context.kept_up_with.iter().enumerate().filter(|(other, _)| *other != member);
    if let Some(best) = others.filter_map(|(_, it)| *it).reduce(f64::max).filter(|best| capacity < SLOW_OWNER * best) {
        let reads = format!("reads {}, and another has kept up with {}", rate(capacity), rate(best));
        return Some(Suspect { member, capacity, reads });
    }
    let is_new = case.context.kept_up_with.get(member)?.is_none();
    let (before, during, _) = fall_of_output(case).filter(|(.., change)| change.is_none() && is_new)?;
    let fall = before.output - during.output;
    // More input would explain it as well.
    let is_slower = capacity < OUTPUT_FELL * (capacity + fall) && during.input - before.input < fall / 2.0;
    let reads = format!("reads {}, and the group's output fell by {}", rate(capacity), rate(fall));
    is_slower.then_some(Suspect { member, capacity, reads })
}

/// A topic whose several owners are all behind, while the other members keep up. Returns it with those owners.
fn topic_behind<'a>(case: &'a Case<'_>) -> Option<(&'a Name, BTreeSet<usize>)> {
    let behind = case.owners(|_, backlog| backlog.exists && backlog.age > case.context.time_lag);
    if behind.len() < 2 || behind.len() == case.owners(|_, _| true).len() {
        return None;
    }
    let mut topics = case.partitions.chunk_by(|a, b| a.topic == b.topic);
    let topic = topics.find(|same| same.iter().filter_map(|it| it.owner).collect::<BTreeSet<_>>() == behind)?;
    Some((&topic[0].topic, behind))
}

pub(crate) const COSTLY_RECORDS: Remedy = Remedy {
    name: "costly_records",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: TOO_SLOW,
    find: costly_records,
    #[cfg(test)]
    docs: "A member is slow, and the former owner of its oldest backlog was as slow. Or the owners of one topic are \
           all behind, and have read less than half of what another member keeps up with. Silences other advice on \
           capacity. Figures: `topic`, `partition`, `capacity`.",
};

fn costly_records(case: &Case<'_>) -> Option<Found> {
    let of_partition = || {
        let Suspect { member, capacity, .. } = suspect(case)?;
        // The pace of a group's only member swings with the partition that it reads.
        let is_successor = case.only_owner().is_some() && case.tried().any(|change| change.replaced > 0);
        let as_slow = (AS_SLOW * capacity).max(case.context.slow_member.map_or(0.0, |it| SLOW_OWNER * it.peer_rate));
        let moved = case.backlogs().filter(|(partition, backlog)| {
            partition.owner == Some(member)
                && backlog.slowest_before.is_some_and(|it| is_successor || f64::from(it) <= as_slow)
        });
        let (partition, _) = moved.max_by_key(|(_, backlog)| backlog.age)?;
        let why = format!("The slowness moved with {}: its records cost more ({})", partition.name(), rate(capacity));
        let action = "Find what makes them slow, or spread their keys";
        // Only a faster member shows that it is not slow for all.
        let found = match case.context.slow_member {
            Some(_) => Found::because(why, action.to_owned()),
            None => Found::because(why, format!("{action}. Or a database or API has become slow for all records"))
                .or_else(&SHARED_LIMIT),
        };
        Some((found.figure("partition", partition.number).silencing(CAPACITY), &partition.topic, capacity))
    };
    let of_topic = || {
        let (topic, owners) = topic_behind(case).filter(|_| case.is_behind())?;
        let slowest = case.backlogs().filter(|(it, _)| it.topic == *topic).filter_map(|(_, backlog)| backlog.slowest);
        let capacity = f64::from(slowest.reduce(f32::max)?);
        let mut read = vec![0.0; case.members.len()];
        for partition in &case.partitions {
            if let Some(sum) =
                partition.owner.filter(|owner| !owners.contains(owner)).and_then(|owner| read.get_mut(owner))
            {
                *sum += partition.consumed.unwrap_or(0.0);
            }
        }
        let others = read.into_iter().reduce(f64::max).filter(|others| capacity < SLOW_OWNER * others)?;
        let why = format!(
            "Records of {topic} cost more: its owners slow to {}, others read {}",
            rate(capacity),
            rate(others)
        );
        let action = "Give that topic consumers of its own, or find what makes its records slow".to_owned();
        Some((Found::because(why, action).silencing(CAPACITY), topic, capacity))
    };
    let (found, topic, capacity) = of_topic().or_else(of_partition)?;
    Some(found.naming([topic]).figure("topic", topic).figure("capacity", capacity))
}

pub(crate) const SLOW_MEMBER: Remedy = Remedy {
    name: "slow_member",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: TOO_SLOW,
    find: slow_member,
    #[cfg(test)]
    docs: "A member with a backlog has at most 65 % of the median capacity of those that read the same topics, or 80 % \
           of what they keep up with, beyond the errors of both figures. Or it alone of several is behind, and reads \
           less than before, or half of what another has kept up with. A group's only member counts if it reads a \
           fifth less than before, and more members would not keep up either. Not for a member that has just replaced \
           another. Look at its host first. Stop it without a replacement only if the others have capacity to spare. \
           Figures: `member`, `client_id`, `host`, `capacity`, `peer_rate`, `drain_without_ms`.",
};

fn slow_member(case: &Case<'_>) -> Option<Found> {
    let Suspect { member, capacity, reads } = suspect(case).filter(|_| topic_behind(case).is_none())?;
    let (who, label, slow) = (case.context.identities.get(member)?, case.label(Some(member)), case.context.slow_member);
    // A second member tells a slow host from a slow database, and may cure both.
    if case.members.len() == 1 && case.planner.needed(case.drain_within).is_some_and(|it| it.to_fall.is_some()) {
        return None;
    }
    // Another replacement only helps if it is of another member, and the rest can handle their input.
    let is_spent = |change: &Change| {
        let rebalances = case.rebalances.list.iter().filter(|it| (change.began..=change.ended).contains(&it.began));
        let mut joined = rebalances.flat_map(|it| &it.joined.list);
        change.replaced == 1 && (slow.is_none_or(|it| !it.peers_keep_up) || joined.any(|new| new.id == who.id))
    };
    if case.tried().any(is_spent) {
        return None;
    }
    let action = format!("Check or replace {}{}", case.located(member), and_more(slow.map_or(0, |it| it.also_slow)));
    // Only members that keep up show that the cause is not in what all of them call.
    let (test, other) =
        match (case.only_owner(), rise_of_input(case).filter(|_| case.former_rate(member, OUTPUT_FELL).is_none())) {
            (_, Some((before, now))) => (
                format!(
                    "But the input rose from {} to {}: if it was always as slow, add members",
                    rate(before),
                    rate(now)
                ),
                &MORE_MEMBERS,
            ),
            (Some(_), None) => (
                format!("If the next one is as slow, check the database or API behind it, or {}", case.quota()),
                &SHARED_LIMIT,
            ),
            (None, None) => ("If the next owner is as slow, the records cost more".to_owned(), &COSTLY_RECORDS),
        };
    let mut found = Found::new(format!("{action}: it {reads}. {test}."))
        .brief(format!("{label} {reads}"), format!("{action}. {test}"))
        .naming([&label])
        .or_else(other)
        .figure("member", &who.id)
        .figure("client_id", &who.client_id)
        .figure("host", &case.host(member)?)
        .figures([("capacity", Some(capacity)), ("peer_rate", slow.map(|it| it.peer_rate))]);
    if let drain @ Drain::In(time) = case.context.drain_without_slow
        && !matches!(case.drain, Drain::In(now) if now <= time)
    {
        found = found.adding(&format!("Without it, the lag drains in {drain}.")).figure("drain_without_ms", time);
    }
    Some(match slow {
        Some(slow) if slow.peers_keep_up => found.silencing(CAPACITY),
        Some(_) => found.silencing(&[SKEWED_LAG]),
        None if case.only_owner().is_some() => found.silencing(&[HOT_PARTITION]),
        None => found,
    })
}
