//! Members that got slower: all of them, since a deployment, one of them, or at some records.

use std::collections::BTreeSet;

use crate::assign::client::Client;
use crate::cause::case::speeds::{Reference, Shift, Slowdown, lacks_capacity};
use crate::cause::{Answers, CONSUMER_GROUPS, Case, Evidence, Found, HOT_PARTITION, MORE_MEMBERS, Remedy};
use crate::evidence::Drain;
use crate::model::figures::rate;
use crate::model::figures::{and_more, duration};
use crate::plan;
use crate::rebalances::Change;
use crate::tuning::{MEASURABLE_GROWTH, OUTPUT_FELL_CLEARLY, RATE_ROSE, SCALES, SLOWER};

fn fell(Shift { before, now }: Shift) -> String {
    format!("fell from {} to {}", rate(before), rate(now))
}

fn with_output(found: Found, output: Option<Shift>) -> Found {
    found.figures([("output_before", output.map(|it| it.before)), ("output", output.map(|it| it.now))])
}

pub(crate) const SLOW_DEPLOYMENT: Remedy = Remedy {
    name: "slow_deployment",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: Answers::Slowness(&[]),
    #[cfg(test)]
    docs: "All members were replaced within 15 min before the incident, or with a clear fall of the throughput once the \
           lag was growing. Not if they have been faster since, or if the throughput rose with the input. A rollback is \
           only advised if the throughput fell, and only as a question if nothing shows that it was a deployment. Figures: `ago_ms`, `output_before`, `output`.",
};

pub(in crate::cause) fn slow_deployment(case: &Case<'_>) -> Option<Found> {
    let speeds = &case.speeds;
    let last = case.changes.iter().rfind(|change| change.replaces_all()).filter(|_| speeds.is_too_slow)?;
    let output = last.before.zip(last.after).map(|(before, now)| Shift { before, now });
    let output = output.filter(|output| output.now < OUTPUT_FELL_CLEARLY * output.before);
    // A deployment during the incident did not begin it, and is only blamed for making it worse.
    // The same holds if the lag grew before it, and records only became late afterwards.
    let fits = if last.is_in_open_incident || case.grew_before(last) {
        output.is_some()
    } else {
        last.precedes_open_incident && !speeds.follows_input
    };
    // Members that have been faster since they were deployed clear their version.
    let were_faster = 2 * speeds.behind().filter(|owner| owner.has_slowed()).count() > speeds.behind().count();
    // All members run the new version, so it cannot be what sets one of them apart.
    let is_one_of_many = speeds.alone_behind().is_some() && case.predicted.slow_member.is_some();
    if !fits || were_faster || is_one_of_many {
        return None;
    }
    let (output, ago) = (output.or(speeds.fall), case.now.since(last.ended));
    let event = last.as_noun();
    let roll_back = if last.is_deployment() {
        "Roll back the deployment"
    } else {
        "Check whether that was a deployment, and roll it back"
    };
    let found = match output {
        Some(output) => {
            Found::because(format!("Throughput {} with {event} {} ago", fell(output), duration(ago)), roll_back)
                .adding(&format!(
                    "If the old version is as slow, check the database or API behind it, or {}.",
                    case.quota()
                ))
                .or_else(&SHARED_LIMIT)
        }
        None => Found::because(
            format!("It fell behind after {event} {} ago", duration(ago)),
            "Compare its time per record with the old version's, and roll back if it rose",
        )
        .adding("If it is the same, add members.")
        .or_else(&MORE_MEMBERS),
    };
    Some(with_output(found.figure("ago_ms", ago), output))
}

pub(crate) const SHARED_LIMIT: Remedy = Remedy {
    name: "shared_limit",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: Answers::Slowness(&[]),
    #[cfg(test)]
    docs: "Several members got slower together, or a new member is as slow as the one that it replaced. Or the members \
           grew by a third or more, each got slower, and the total followed by less than a third of that growth. \
           Figures: `members_before`, `members`, `output_before`, `output`.",
};

fn shared_limit(case: &Case<'_>, evidence: &str, output: Option<Shift>) -> Found {
    let action = format!("Check the database or API behind the group, or {}", case.quota());
    let found = Found::because(format!("Probably a shared limit: {evidence}"), action);
    with_output(found, output).checked_by(case.quota_command())
}

pub(in crate::cause) fn does_not_scale(case: &Case<'_>) -> Option<Found> {
    // An autoscaler reacts to the lag before records are late, so before the incident opens.
    let rise = case.lag_rise.as_ref();
    let is_under_backlog =
        |change: &&Change| change.is_in_open_incident || rise.is_some_and(|rise| rise.began < change.began);
    let mut tried = case.changes.iter().rev().take_while(is_under_backlog).filter(|change| change.members.0 > 0);
    let (change, (from, to)) = tried.find_map(|change| Some((change, case.owners_added(change)?)))?;
    let (output, growth) = (Shift { before: change.before?, now: change.after? }, to as f64 / from as f64 - 1.0);
    // A member that is as fast as before, beside others with little to do, shows a skew.
    let fastest = case.speeds.owners.iter().filter_map(|owner| owner.speed).fold(0.0, f64::max);
    let is_slower = fastest < f64::midpoint(output.before / from as f64, output.before / to as f64);
    let busy = case.owners(|row| row.has_backlog() && !case.may_wait(row)).len();
    // Members without a backlog read no more than arrives, so their number proves nothing.
    let are_busy = busy > from || (is_slower && busy > 1 && 2 * busy >= from);
    let has_scaled = output.now >= output.before * (1.0 + SCALES * growth);
    if growth < MEASURABLE_GROWTH - f64::EPSILON || has_scaled || !are_busy || !lacks_capacity(case) {
        return None;
    }
    let more = if output.now > RATE_ROSE * output.before { "little more" } else { "no more" };
    let evidence = format!("{to} members read {more} than {from} did ({})", rate(output.now));
    let found = shared_limit(case, &evidence, Some(output)).figure("members_before", from).figure("members", to);
    if case.client == Client::Sarama {
        let other =
            "If those are fine, speed up the handlers: sarama runs one for each partition, whatever the members.";
        return Some(found.adding(other).or_else(&HOT_PARTITION));
    }
    Some(found.adding("If those are fine, its records cost more.").or_else(&COSTLY_RECORDS))
}

pub(in crate::cause) fn slower_for_all(case: &Case<'_>) -> Option<Found> {
    let found = match case.speeds.slowdown? {
        Slowdown::All(output) => shared_limit(
            case,
            &format!("all members slowed together, from {} to {}", rate(output.before), rate(output.now)),
            Some(output),
        ),
        // The rows for one slow member come first, and decline only after a replacement.
        Slowdown::One { .. } => {
            shared_limit(case, "a new member was as slow as the one that it replaced", case.speeds.fall)
        }
    };
    Some(found.adding("If those are fine, add members.").or_else(&MORE_MEMBERS))
}

pub(crate) const COSTLY_RECORDS: Remedy = Remedy {
    name: "costly_records",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: Answers::Slowness(&[]),
    #[cfg(test)]
    docs: "A member is slow, and the time between its commits shows that one partition's records take twice as long as \
           its others, or the former owner of that partition was as slow. Or the owners of one topic are all behind \
           and slow, and the other members keep up. Figures: `topic`, `partition`, `capacity`.",
};

/// Several members are not slow by chance if they are exactly the owners of one topic.
pub(in crate::cause) fn costly_topic(case: &Case<'_>) -> Option<Found> {
    let late = case.owners(|row| row.has_backlog() && row.age() > case.thresholds.time_lag);
    let others = case.speeds.owners.iter().filter(|owner| late.len() > 1 && !late.contains(&owner.member));
    let others = others.map(|owner| owner.output).reduce(f64::max)?;
    let mut topics = case.partitions.chunk_by(|a, b| a.topic == b.topic);
    let rows = topics.find(|rows| rows.iter().filter_map(|row| row.owner).collect::<BTreeSet<_>>() == late)?;
    let (topic, speed) = (&rows[0].topic, f64::from(rows.iter().filter_map(|row| row.rates.slowest).reduce(f32::max)?));
    let why = format!(
        "Records of {topic} probably cost more: its owners slow to {}, others read {}",
        rate(speed),
        rate(others)
    );
    let found = Found::because(why, "Give that topic consumers of its own, or find what makes its records slow");
    (speed < SLOWER * others).then(|| found.naming([topic]).figure("topic", topic).figure("capacity", speed))
}

/// A member that is slow because of what it reads.
pub(in crate::cause) fn costly_partition(case: &Case<'_>) -> Option<Found> {
    let Slowdown::One { member, speed, .. } = case.speeds.slowdown? else { return None };
    let owned = || case.partitions.iter().filter(|row| row.owner == Some(member) && row.has_backlog());
    let measured = case.around.costly.iter().filter_map(|(topic, partition, speed)| {
        Some((owned().find(|row| (&row.topic, row.partition) == (topic, *partition))?, *speed))
    });
    // A partition that was slow under its former owner, too, has taken the slowness with it.
    let was_as_slow = |before: f32| case.speeds.owners.len() > 1 && SLOWER * f64::from(before) <= speed;
    let moved = owned().filter(|row| row.rates.slowest_before.is_some_and(was_as_slow)).max_by_key(|row| row.age());
    let (row, speed) = measured.min_by(|a, b| a.1.total_cmp(&b.1)).or(moved.map(|row| (row, speed)))?;
    let why = format!("Records of {} probably cost more than others: they are read at {}", row.name(), rate(speed));
    let found = Found::because(why, "Find what makes those records slow, or spread their keys").naming([&row.topic]);
    let found = found.adding("If they cost as much as ever, replace their consumer.").or_else(&SLOW_MEMBER);
    Some(found.figure("partition", row.partition).figure("topic", &row.topic).figure("capacity", speed))
}

pub(crate) const SLOW_MEMBER: Remedy = Remedy {
    name: "slow_member",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: Answers::Slowness(&[]),
    #[cfg(test)]
    docs: "One member is slow beside its peers. Not \
           for a member that has just replaced another. Look at its host first. Stop it without a replacement only if \
           the others have capacity to spare. Figures: `member`, `client_id`, `host`, `capacity`, `peer_rate`, \
           `drain_without_ms`.",
};

fn beside(reference: Reference) -> String {
    match reference {
        Reference::Peers(peers) if peers.peer_measured => format!("the others {}", rate(peers.peer_rate)),
        Reference::Peers(peers) => format!("the others at least {}", rate(peers.peer_rate)),
        Reference::Past(before) => format!("and has kept up with {} before", rate(before)),
        Reference::Output(output) => format!("and the group's throughput {}", fell(output)),
    }
}

/// Only a faster peer and a second partition point to the member. Without the one a database would slow it just the
/// same, and without the other its records would.
pub(in crate::cause) fn slower_without_witness(case: &Case<'_>) -> Option<Found> {
    let Slowdown::One { member, speed, reference } = case.speeds.slowdown? else { return None };
    let alternative = match reference {
        _ if case.tried().any(|change| change.replaced == 1) => return None,
        Reference::Peers(_) => case.sole_partition(member).map(|_| &COSTLY_RECORDS)?,
        Reference::Past(_) | Reference::Output(_) => &SHARED_LIMIT,
    };
    let label = case.label(Some(member));
    let why = format!("{label} reads {}, {}", rate(speed), beside(reference));
    let action = format!("Take thread dumps of {}: it, its records or what it calls got slower", case.located(member));
    Some(case.unless_throttled(Found::because(why, action).naming([&label]).either(&SLOW_MEMBER, alternative)))
}

pub(in crate::cause) fn slow_member(case: &Case<'_>) -> Option<Found> {
    let slowdown = case.speeds.slowdown?;
    let Slowdown::One { member, speed, reference: reference @ Reference::Peers(peers) } = slowdown else { return None };
    let label = case.label(Some(member));
    // Another replacement only helps if it is of another member, and the rest can handle their input.
    let is_spent = |change: &Change| {
        let rebalances = case.rebalances.list.iter().filter(|it| (change.began..=change.ended).contains(&it.began));
        let is_newcomer = rebalances.flat_map(|it| &it.joined.list).any(|new| new.id == case.members[member].id);
        change.replaced == 1 && (is_newcomer || !peers.peers_keep_up)
    };
    if case.tried().any(is_spent) {
        return None;
    }
    let why = format!("Probably a slow member: {label} reads {}, {}", rate(speed), beside(reference));
    let who = format!("{}{}", case.located(member), and_more(peers.also_slow));
    let found = Found::because(why, format!("Check or replace {who}"))
        .adding("If its replacement is as slow, the cause is in the records.")
        .or_else(&COSTLY_RECORDS);
    let (id, host) = (case.members.get(member), case.host(member));
    let found = case
        .before_restart(found)
        .naming([&label])
        .figures([("member", id.map(|it| &it.id)), ("client_id", id.map(|it| &it.client_id)), ("host", host.as_ref())])
        .figure("capacity", speed)
        .figure("peer_rate", peers.peer_rate);
    let rows = case.basis.as_ref().map(|basis| basis.slow_member_options(&peers)).unwrap_or_default();
    let without = rows.iter().find(|row| matches!(row.change, plan::Change::Without(_)));
    let found = Found { row: rows.first().map(|replace| replace.change.clone()), ..found };
    Some(match without.map(|row| row.drain.drain).unwrap_or_default() {
        drain @ Drain::In(time) if !matches!(case.predicted.drain, Drain::In(now) if now <= time) => {
            found.adding(&format!("Without it, the lag drains in {drain}.")).figure("drain_without_ms", time)
        }
        _ => found,
    })
}
