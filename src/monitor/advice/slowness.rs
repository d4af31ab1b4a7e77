//! Members that got slower: all of them, since a deployment, one of them, or at some records.

use super::diagnosis::{Cause, Reference, Shift};
use super::{CAPACITY, CONSUMER_GROUPS, Case, Evidence, Found, MORE_MEMBERS, Remedy, TOO_SLOW, rate};
use crate::health::Drain;
use crate::health::tuning::RATE_ROSE;
use crate::model::figures::{and_more, duration};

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
    answers: TOO_SLOW,
    find: slow_deployment,
    #[cfg(test)]
    docs: "All members were replaced within 15 min before the incident, or during it with a clear fall of the \
           throughput. Not if they have been faster since, or if the throughput rose with the input. A rollback is \
           only advised if the throughput fell. Figures: `ago_ms`, `output_before`, `output`.",
};

fn slow_deployment(case: &Case<'_>) -> Option<Found> {
    let Cause::Deployment { change, output } = case.cause()? else { return None };
    let ago = case.now.since(case.context.changes[change].ended);
    let found = match output {
        Some(output) => Found::because(
            format!("Throughput {} with the deployment {} ago", fell(output), duration(ago)),
            "Roll back the deployment",
        )
        .adding(&format!("If the old version is as slow, check the database or API behind it, or {}.", case.quota()))
        .or_else(&SHARED_LIMIT),
        None => Found::because(
            format!("It fell behind after the deployment {} ago", duration(ago)),
            "Compare its time per record with the old version's, and roll back if it rose",
        )
        .adding("If it is the same, add members.")
        .or_else(&MORE_MEMBERS),
    };
    Some(with_output(found.figure("ago_ms", ago), output).silencing(CAPACITY))
}

pub(crate) const SHARED_LIMIT: Remedy = Remedy {
    name: "shared_limit",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: TOO_SLOW,
    find: shared_limit,
    #[cfg(test)]
    docs: "Several members got slower together, or a new member is as slow as the one that it replaced. Or the members \
           grew by a third or more, each got slower, and the total followed by less than a third of that growth. \
           Figures: `members_before`, `members`, `output_before`, `output`.",
};

fn shared_limit(case: &Case<'_>) -> Option<Found> {
    let action = format!("Check the database or API behind the group, or {}", case.quota());
    let (found, output) = match case.cause()? {
        Cause::DoesNotScale { members: (from, to), output } => {
            let more = if output.now > RATE_ROSE * output.before { "little more" } else { "no more" };
            let why =
                format!("Probably a shared limit: {to} members read {more} than {from} did ({})", rate(output.now));
            let found = Found::because(why, action).figure("members_before", from).figure("members", to);
            (found.adding("If those are fine, its records cost more.").or_else(&COSTLY_RECORDS), Some(output))
        }
        Cause::SlowerForAll { output } => {
            let why = match output {
                Some(output) => format!("Probably a shared limit: throughput {}, and not for one member", fell(output)),
                None => "Probably a shared limit: a new member is as slow as the one that it replaced".to_owned(),
            };
            (Found::because(why, action).adding("If those are fine, add members.").or_else(&MORE_MEMBERS), output)
        }
        _ => return None,
    };
    Some(with_output(found, output).checked_by(case.quota_command()).silencing(CAPACITY))
}

pub(crate) const COSTLY_RECORDS: Remedy = Remedy {
    name: "costly_records",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: TOO_SLOW,
    find: costly_records,
    #[cfg(test)]
    docs: "A member is slow, and the time between its commits shows that one partition's records take twice as long as \
           its others, or the former owner of that partition was as slow. Or the owners of one topic are all behind \
           and slow, and the other members keep up. Figures: `topic`, `partition`, `capacity`.",
};

fn costly_records(case: &Case<'_>) -> Option<Found> {
    let (found, partition, speed) = match case.cause()? {
        Cause::CostlyPartition { partition, speed } => {
            let partition = &case.partitions[partition];
            let why = format!(
                "Records of {} probably cost more than others: they are read at {}",
                partition.name(),
                rate(speed)
            );
            let found = Found::because(why, "Find what makes those records slow, or spread their keys");
            let found = found.adding("If they cost as much as ever, replace their consumer.").or_else(&SLOW_MEMBER);
            (found.figure("partition", partition.number), partition, speed)
        }
        Cause::CostlyTopic { partition, speed, others } => {
            let partition = &case.partitions[partition];
            let (topic, own, others) = (&partition.topic, rate(speed), rate(others));
            let why = format!("Records of {topic} probably cost more: its owners slow to {own}, others read {others}");
            let action = "Give that topic consumers of its own, or find what makes its records slow";
            (Found::because(why, action), partition, speed)
        }
        _ => return None,
    };
    let found = found.naming([&partition.topic]).figure("topic", &partition.topic);
    Some(found.figure("capacity", speed).silencing(CAPACITY))
}

pub(crate) const SLOW_MEMBER: Remedy = Remedy {
    name: "slow_member",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: TOO_SLOW,
    find: slow_member,
    #[cfg(test)]
    docs: "One member is slow beside its peers or its own past, or it alone is behind since the throughput fell. Not \
           for a member that has just replaced another. Look at its host first. Stop it without a replacement only if \
           the others have capacity to spare. Figures: `member`, `client_id`, `host`, `capacity`, `peer_rate`, \
           `drain_without_ms`.",
};

fn slow_member(case: &Case<'_>) -> Option<Found> {
    let Cause::SlowMember { member, speed, reference } = case.cause()? else { return None };
    let (label, peers) = (case.label(Some(member)), if let Reference::Peers(it) = reference { Some(it) } else { None });
    let beside = match reference {
        Reference::Peers(it) if it.peer_measured => format!("the others {}", rate(it.peer_rate)),
        Reference::Peers(it) => format!("the others at least {}", rate(it.peer_rate)),
        Reference::Past(before) => format!("and has kept up with {} before", rate(before)),
        Reference::Output(output) => format!("and the group's throughput {}", fell(output)),
    };
    let why = format!("Probably a slow member: {label} reads {}, {beside}", rate(speed));
    let who = format!("{}{}", case.located(member), and_more(peers.map_or(0, |it| it.also_slow)));
    // Only members that keep up show that the cause is not in what all of them call.
    let found = if case.only_owner().is_some() {
        Found::because(why, format!("Check {who}, and the database or API behind it"))
            .adding(&format!("If its replacement is as slow, the cause is behind it, or {}.", case.quota()))
            .or_else(&SHARED_LIMIT)
    } else {
        Found::because(why, format!("Check or replace {who}"))
            .adding("If its replacement is as slow, the cause is in the records.")
            .or_else(&COSTLY_RECORDS)
    };
    let (id, host) = (case.context.identities.get(member), case.host(member));
    let found = found
        .naming([&label])
        .figures([("member", id.map(|it| &it.id)), ("client_id", id.map(|it| &it.client_id)), ("host", host.as_ref())])
        .figures([("capacity", Some(speed)), ("peer_rate", peers.map(|it| it.peer_rate))]);
    Some(match case.context.drain_without_slow {
        drain @ Drain::In(time) if !matches!(case.drain, Drain::In(now) if now <= time) => {
            found.adding(&format!("Without it, the lag drains in {drain}.")).figure("drain_without_ms", time)
        }
        _ => found,
    })
}
