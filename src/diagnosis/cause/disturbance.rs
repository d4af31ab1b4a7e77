//! After a disturbance such as a rebalance, offsets and speeds prove nothing until the members have committed again. A
//! member in its first batch seems to hang, and a rate that includes the pause makes a member seem slow.

use std::time::Duration;

use super::Case;
use super::case::speed::lacks_capacity;
use super::shared_cause::SharedCause;
use super::what_changed::IncidentTimeline;
use crate::diagnosis::evidence::Direction;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::{Change, GroupEventKind, Rebalance};
use crate::diagnosis::tuning::{COMMIT_GRACE, COMPLETE, MAX_GAP_WITHIN_ROLLOUT, PAGES_AFTER, PATIENCE};
use crate::diagnosis::verdict::{Judgement, rules};

/// An event that makes a group's offsets and rates unreliable for a while.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Disturbance {
    SharedCause,
    Transaction,
    LostCoordinator { broker: i32 },
    Outage { lasted: Duration },
    Restart,
    Rebalance,
    OngoingRebalance,
}

impl Disturbance {
    /// Returns what blocks the group now, if that is an open transaction or a fault shared with other groups. The
    /// caller must remember it, because the group's view keeps no trace of it once it ends.
    pub(crate) fn currently_blocking(judgement: &Judgement, shared_cause: Option<&SharedCause>) -> Option<Self> {
        if shared_cause.is_some_and(SharedCause::rules_out_consumer_fault) {
            return Some(Self::SharedCause);
        }
        let lead = judgement.lead().filter(|lead| lead.severity <= Severity::Note)?;
        (*lead.reason.rule_definition() == rules::OPEN_TRANSACTION).then_some(Self::Transaction)
    }
}

/// Returns the age and the kind of the latest event, such as a rebalance, that still makes the group's rates
/// unreliable. `None` if the rates are reliable again.
pub(super) fn pending_disturbance(case: &Case<'_>) -> Option<(Duration, Disturbance)> {
    *case.pending_disturbance.get_or_init(|| disturbances_still_skewing_rates(case).min())
}

/// Returns each event, such as a rebalance or an outage, that still makes the group's rates unreliable, with how long
/// ago it was.
fn disturbances_still_skewing_rates(case: &Case<'_>) -> impl Iterator<Item = (Duration, Disturbance)> {
    let history = &case.rebalances;
    let restart = history.side.iter().find(|event| matches!(event.what, GroupEventKind::StaticRestarted(_)));
    let disturbances = [
        // While a shared cause lasts, it decides itself what may be said beside it.
        if case.shared_cause().is_none() { case.context.last_disturbance } else { None },
        case.incident_timeline()
            .and_then(IncidentTimeline::lost_coordinator)
            .map(|lost| (lost.began, Disturbance::LostCoordinator { broker: lost.broker })),
        // Rates that include an outage, and what the producers sent after it, show neither input nor capacity.
        case.context
            .cluster_troubles
            .outages
            .last()
            .map(|outage| (outage.ended_or_last_seen_at, Disturbance::Outage { lasted: outage.lasted() })),
        restart.map(|event| (event.wall, Disturbance::Restart)),
        history.list.first().map(|last| (case.now.minus(time_since_rebalance(case, last)), Disturbance::Rebalance)),
        history.ongoing.as_ref().map(|ongoing| (case.now.minus(ongoing.lasting), Disturbance::OngoingRebalance)),
    ];
    let all = disturbances.into_iter().flatten().map(|(at, what)| (case.now.since(at), what));
    all.filter(|(ago, _)| !are_rates_reliable_again(case, *ago))
}

fn are_rates_reliable_again(case: &Case<'_>, ago: Duration) -> bool {
    // A member that really hangs never commits again, so its page must not go without a cause for long.
    if ago > if case.has_stopped() { PAGES_AFTER } else { PATIENCE } {
        return true;
    }
    let have_committed = || {
        let measured = case.owners_of_matching_partitions(|partition| {
            partition.signs.new_owners == 0 && partition.signs.silent < ago && partition.consume_rate().is_some()
        });
        case.owners_of_matching_partitions(|row| case.has_unusual_backlog(row)).is_subset(&measured)
    };
    ago >= COMPLETE && case.rebalances.ongoing.is_none() && have_committed()
}

/// Whether the member that is furthest from catching up was already in the group before the last rebalance. If so, its
/// measured capacity is still valid, and lagtop need not wait to name the cause.
pub(super) fn did_bottleneck_join_before_rebalance(case: &Case<'_>) -> bool {
    // An outage spoils the measured speeds, even if a rebalance has followed it.
    if disturbances_still_skewing_rates(case)
        .any(|(_, what)| !matches!(what, Disturbance::Rebalance | Disturbance::Restart))
    {
        return false;
    }
    // New partitions have no input rate for some seconds. Until then, no option has a forecast.
    if case.current_member_loads().most_loaded_member().is_none() {
        return false;
    }
    // After a deployment or a switch of the assignor, every member is a new one.
    let has_replaced_all = |change: &Change| change.replaces_all_members() || change.assignor.is_some();
    if case.attempted_changes().any(|change| has_replaced_all(change) && case.now.since(change.ended) < PATIENCE) {
        return false;
    }
    let Some(bottleneck) = case.drains.and_then(|drains| case.members.get(drains.last?)) else { return false };
    let recent = case.rebalances.list.iter().take_while(|rebalance| time_since_rebalance(case, rebalance) < COMPLETE);
    let is_new = recent.flat_map(|rebalance| &rebalance.joined.list).any(|joined| joined.id == bottleneck.id);
    bottleneck.capacity.is_some() && bottleneck.direction == Direction::Rising && !is_new && lacks_capacity(case)
}

/// Whether a rollout or a scale-out may still be in progress, which further advice would only disturb. A new assignor
/// takes effect with the last restart of a rollout, and the members of a scale-out join within seconds of each other.
pub(super) fn may_be_rolling_out(case: &Case<'_>) -> bool {
    if disturbances_still_skewing_rates(case).any(|(_, what)| what == Disturbance::Restart) {
        return true;
    }
    case.rebalances.list.iter().any(|rebalance| {
        let ago = time_since_rebalance(case, rebalance);
        match rebalance.gone.count {
            0 => ago <= COMMIT_GRACE,
            _ if case.is_incident_older_than(ago) => ago <= MAX_GAP_WITHIN_ROLLOUT,
            // A restart from before the trouble is no cure, but its member may be about to come back.
            _ => ago <= COMPLETE,
        }
    })
}

fn time_since_rebalance(case: &Case<'_>, rebalance: &Rebalance) -> Duration {
    case.now.since(rebalance.ended.minus(case.rebalances.clock_ahead.unwrap_or_default()))
}
