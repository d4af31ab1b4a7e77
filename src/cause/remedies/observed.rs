//! Trouble that an observed change explains: an outage, a broker, or a rebalance that does not end. These come before any
//! cause that is inferred from speeds, because speeds mean little while one lasts.

use super::settling::unsettled;
use crate::cause::what_changed::{BrokerState, Observed, RECOVERY_TIME};
use crate::cause::{Answers, CONSUMER_GROUPS, Case, Evidence, Found, Remedy, SHARED_LIMIT};
use crate::model::GroupKind;
use crate::model::figures::{capital, duration};
use crate::rank::{Severity, Verdict};
use crate::verdict::rules;

/// A proven stop is not among them: a member may hang, or meet a bad record, while a broker is down.
const SLOW_OR_REBALANCING: Answers = Answers::Slowness(&[&rules::REBALANCING, &rules::UNRESOLVED]);

pub(crate) const BROKER_TROUBLE: Remedy = Remedy {
    name: "broker_trouble",
    source: "Kafka documentation, Operations",
    evidence: Evidence::Facts,
    answers: SLOW_OR_REBALANCING,
    #[cfg(test)]
    docs: "The group fell behind or rebalanced within a minute of losing its coordinator, which is still away. Or its throughput fell \
           while its coordinator or a leader of its partitions took seconds to answer lagtop. Or it stopped or rebalanced \
           while the whole cluster was unreachable, less than 3 min ago, and has not settled since. Figures: `broker`, `outage_ms`.",
};

/// Once the members have committed again, their rates show whether the backlog needs more than time.
pub(in crate::cause) fn outage(case: &Case<'_>) -> Option<Found> {
    let seen = case.observed(|what| matches!(what, Observed::Outage(_)));
    let Observed::Outage(outage) = &seen?.what else { return None };
    let ago = case.now.since(outage.until);
    if !outage.is_over || !suffers(case) || ago > RECOVERY_TIME || unsettled(case).is_none() {
        return None;
    }
    let why = format!("The cluster was unreachable for {}, until {} ago", duration(outage.lasted()), duration(ago));
    let found = Found::because(why, "Wait for the members to rejoin and commit, and restart none of them")
        .adding("The brokers' logs show whether they were down.");
    Some(found.figure("outage_ms", outage.lasted()).explained_by(seen))
}

/// A group that gains on its backlog has got over the brokers' trouble.
fn suffers(case: &Case<'_>) -> bool {
    case.judgement.severity <= Severity::Warn && case.judgement.verdict != Verdict::CatchingUp
}

pub(in crate::cause) fn broker_trouble(case: &Case<'_>) -> Option<Found> {
    let seen = case.observed(|what| matches!(what, Observed::Broker { .. }));
    let what @ Observed::Broker { trouble, .. } = &seen?.what else { return None };
    if !suffers(case) {
        return None;
    }
    let (why, broker) =
        (format!("{} {} ago", capital(&what.to_string()), duration(case.now.since(trouble.began))), trouble.broker);
    let found = match trouble.state {
        BrokerState::Lost => Found::because(
            why,
            format!("Check broker {broker}, and give the members a minute to find the new coordinator"),
        ),
        BrokerState::Slow => {
            Found::because(why, format!("Check the load, the disks and the network of broker {broker}"))
                .adding("If it is well again and the lag still grows, check what the consumers call.")
                .or_else(&SHARED_LIMIT)
        }
    };
    Some(found.figure("broker", broker).explained_by(seen))
}

pub(crate) const BLOCKED_REBALANCE: Remedy = Remedy {
    name: "blocked_rebalance",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: SLOW_OR_REBALANCING,
    #[cfg(test)]
    docs: "A classic group has been rebalancing for more than 30 s. Its coordinator waits for every member to join again, \
           and a member does that only when it polls. No API shows which one is missing. Figures: `lasting_ms`.",
};

pub(in crate::cause) fn blocked_rebalance(case: &Case<'_>) -> Option<Found> {
    let seen = case.observed(|what| matches!(what, Observed::Rebalancing { .. }));
    let what @ Observed::Rebalancing { lasting, .. } = &seen?.what else { return None };
    // KIP-848 members go on reading while they wait for each other.
    if case.kind != GroupKind::Classic || case.judgement.severity > Severity::Warn {
        return None;
    }
    let limit = case.rebalance_timeout().map_or_else(|| "its poll interval".to_owned(), duration);
    let action = format!("Find the member that is gone or does not poll: the others wait for it up to {limit}");
    let found = Found::because(capital(&what.to_string()), action)
        .adding("Thread dumps show it: the others wait inside poll. Restarting them does not help.");
    Some(found.figure("lasting_ms", *lasting).explained_by(seen))
}
