//! Trouble that an observed change explains: an outage, a broker, or a rebalance that does not end. These come before
//! any cause that is inferred from speeds, because speeds mean little while one lasts.

use crate::diagnosis::cause::catalog::SHARED_BOTTLENECK;
use crate::diagnosis::cause::disturbance::pending_disturbance;
use crate::diagnosis::cause::figures::{ExternalCause, MembershipCause, Millis};
use crate::diagnosis::cause::what_changed::{BrokerState, MAX_GROUP_RECOVERY_AFTER_OUTAGE, TimelineEventKind};
use crate::diagnosis::cause::{Case, Found};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::model::GroupKind;
use crate::model::figures::duration;

/// Advises waiting after the cluster was unreachable. Once the members have committed again, their rates show whether
/// the backlog needs more than time.
pub(in crate::diagnosis::cause) fn wait_after_outage(case: &Case<'_>) -> Option<Found> {
    let seen = case.latest_possible_cause_event(|what| matches!(what, TimelineEventKind::Outage(_)));
    let outage = match seen.map(|event| &event.kind) {
        Some(TimelineEventKind::Outage(outage)) if case.is_still_in_trouble() => outage,
        // The members rejoin before the group is late, so it may have no incident, and no timeline.
        _ if case.judgement.verdict == Verdict::Rebalancing => case.context.cluster_troubles.outages.last()?,
        _ => return None,
    };
    let ago = case.now.since(outage.ended_or_last_seen_at);
    if !outage.is_over || ago > MAX_GROUP_RECOVERY_AFTER_OUTAGE || pending_disturbance(case).is_none() {
        return None;
    }
    let why = ExternalCause::Outage { outage_ms: Millis(outage.lasted()), ago };
    let found =
        Found::from_cause_and_action(why, "Wait for the members to rejoin and commit, and restart none of them")
            .with_appended_sentence("The brokers' logs show whether they were down.");
    Some(found.with_triggering_event(seen))
}

/// The group fell behind or rebalanced within a minute of losing its coordinator, which is still away. Or its
/// throughput fell while its coordinator or a leader of its partitions took seconds to answer lagtop. Or it stopped or
/// rebalanced while the whole cluster was unreachable, less than 3 min ago, and its members have not committed since.
pub(in crate::diagnosis::cause) fn broker_trouble(case: &Case<'_>) -> Option<Found> {
    let seen = case.latest_possible_cause_event(|what| matches!(what, TimelineEventKind::Broker { .. }));
    let what @ TimelineEventKind::Broker { trouble, .. } = &seen?.kind else { return None };
    if !case.is_still_in_trouble() {
        return None;
    }
    let broker = trouble.broker;
    let why = ExternalCause::BrokerTrouble { broker, event: what.clone(), ago: case.now.since(trouble.began) };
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
    Some(found.with_triggering_event(seen))
}

/// The coordinator waits for every member to join again, and a member does that only when it polls. No API shows which
/// one is missing, or why, so the advice lists the explanations.
pub(in crate::diagnosis::cause) fn blocked_rebalance(case: &Case<'_>) -> Option<Found> {
    let seen = case.latest_possible_cause_event(|what| matches!(what, TimelineEventKind::Rebalancing { .. }));
    let what @ TimelineEventKind::Rebalancing { lasting, .. } = &seen?.kind else { return None };
    // KIP-848 members go on reading while they wait for each other.
    if case.kind != GroupKind::Classic || case.judgement.severity > Severity::Warn {
        return None;
    }
    let why = MembershipCause::BlockedRebalance { lasting_ms: Millis(*lasting), event: what.clone() };
    let batch = (0..case.members.len()).filter_map(|member| case.batch_time(member)).max();
    if let Some(batch) = batch.filter(|batch| batch > lasting) {
        let action = format!("Wait: members rejoin after their batch, which can take {}", duration(batch));
        return Some(Found::from_cause_and_action(why, action).with_triggering_event(seen));
    }
    // A static member keeps its place until its session ends, even if its process is gone for good.
    let (action, explanations) = if case.members.iter().any(|member| member.instance_id.is_some()) {
        (
            "Compare the static members' group.instance.id with the running processes",
            "It waits for an id that no process has any more, or for a member that hangs or is in a long batch.",
        )
    } else {
        (
            "Take thread dumps of the members, and look for one that is not inside poll",
            "Such a member hangs or is in a long batch. If there is none, one is gone.",
        )
    };
    let mut found = Found::from_cause_and_action(why, action)
        .with_appended_sentence(explanations)
        .with_appended_sentence("Restarting the others does not help.");
    if let Some(limit) = case.rebalance_timeout().filter(|limit| limit > lasting) {
        found = found.with_appended_sentence(&format!("Each round waits for up to {}.", duration(limit)));
    }
    Some(found.with_triggering_event(seen))
}
