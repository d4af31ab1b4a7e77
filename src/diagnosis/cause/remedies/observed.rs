//! Trouble that an observed change explains: an outage, a broker, or a rebalance that does not end. These come before
//! any cause that is inferred from speeds, because speeds mean little while one lasts.

use crate::diagnosis::cause::catalog::SHARED_BOTTLENECK;
use crate::diagnosis::cause::disturbance::pending_disturbance;
use crate::diagnosis::cause::what_changed::{BrokerState, MAX_GROUP_RECOVERY_AFTER_OUTAGE, TimelineEventKind};
use crate::diagnosis::cause::{Case, Found};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::model::GroupKind;
use crate::model::figures::{capital, duration};

/// Advises waiting after the cluster was unreachable. Once the members have committed again, their rates show whether
/// the backlog needs more than time.
pub(in crate::diagnosis::cause) fn wait_after_outage(case: &Case<'_>) -> Option<Found> {
    let seen = case.latest_possible_cause_event(|what| matches!(what, TimelineEventKind::Outage(_)));
    let outage = match seen.map(|event| &event.kind) {
        Some(TimelineEventKind::Outage(outage)) if is_still_in_trouble(case) => outage,
        // The members rejoin before the group is late, so it may have no incident, and no timeline.
        _ if case.judgement.verdict == Verdict::Rebalancing => case.context.cluster_troubles.outages.last()?,
        _ => return None,
    };
    let ago = case.now.since(outage.ended_or_last_seen_at);
    if !outage.is_over || ago > MAX_GROUP_RECOVERY_AFTER_OUTAGE || pending_disturbance(case).is_none() {
        return None;
    }
    let why = format!("The cluster was unreachable for {}, until {} ago", duration(outage.lasted()), duration(ago));
    let found =
        Found::from_cause_and_action(why, "Wait for the members to rejoin and commit, and restart none of them")
            .with_appended_sentence("The brokers' logs show whether they were down.");
    Some(found.with_figure("outage_ms", outage.lasted()).with_triggering_event(seen))
}

/// Whether the group is in trouble and not catching up. A group that is catching up has recovered from the broker
/// trouble.
fn is_still_in_trouble(case: &Case<'_>) -> bool {
    let judgement = &case.judgement;
    judgement.severity == Severity::Critical
        || (judgement.severity == Severity::Warn && judgement.verdict != Verdict::CatchingUp)
}

/// The group fell behind or rebalanced within a minute of losing its coordinator, which is still away. Or its
/// throughput fell while its coordinator or a leader of its partitions took seconds to answer lagtop. Or it stopped or
/// rebalanced while the whole cluster was unreachable, less than 3 min ago, and its members have not committed since.
pub(in crate::diagnosis::cause) fn broker_trouble(case: &Case<'_>) -> Option<Found> {
    let seen = case.latest_possible_cause_event(|what| matches!(what, TimelineEventKind::Broker { .. }));
    let what @ TimelineEventKind::Broker { trouble, .. } = &seen?.kind else { return None };
    if !is_still_in_trouble(case) {
        return None;
    }
    let (why, broker) =
        (format!("{} {} ago", capital(&what.to_string()), duration(case.now.since(trouble.began))), trouble.broker);
    let found = match trouble.state {
        BrokerState::Lost => Found::from_cause_and_action(
            why,
            format!("Check broker {broker}, and give the members a minute to find the new coordinator"),
        ),
        BrokerState::Slow => {
            Found::from_cause_and_action(why, format!("Check the load, the disks and the network of broker {broker}"))
                .with_appended_sentence("If it is well again and the lag still grows, check what the consumers call.")
                .with_alternative_cause(&SHARED_BOTTLENECK)
        }
    };
    Some(found.with_figure("broker", broker).with_triggering_event(seen))
}

/// The coordinator waits for every member to join again, and a member does that only when it polls. No API shows which
/// one is missing.
pub(in crate::diagnosis::cause) fn blocked_rebalance(case: &Case<'_>) -> Option<Found> {
    let seen = case.latest_possible_cause_event(|what| matches!(what, TimelineEventKind::Rebalancing { .. }));
    let what @ TimelineEventKind::Rebalancing { lasting, .. } = &seen?.kind else { return None };
    // KIP-848 members go on reading while they wait for each other.
    if case.kind != GroupKind::Classic || case.judgement.severity > Severity::Warn {
        return None;
    }
    let batch = (0..case.members.len()).filter_map(|member| case.batch_time(member)).max();
    if let Some(batch) = batch.filter(|batch| batch > lasting) {
        let action = format!("Wait: members rejoin after their batch, which can take {}", duration(batch));
        let found = Found::from_cause_and_action(capital(&what.to_string()), action);
        return Some(found.with_figure("lasting_ms", *lasting).with_triggering_event(seen));
    }
    let limit = case.rebalance_timeout().map_or_else(|| "its poll interval".to_owned(), duration);
    let action = format!("Find the member that is gone or does not poll: the others wait for it up to {limit}");
    let found = Found::from_cause_and_action(capital(&what.to_string()), action)
        .with_appended_sentence("Thread dumps show it: the others wait inside poll. Restarting them does not help.");
    Some(found.with_figure("lasting_ms", *lasting).with_triggering_event(seen))
}
