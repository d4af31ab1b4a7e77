//! After a disturbance such as a rebalance, offsets and speeds prove nothing until the members have committed again. A
//! member in its first batch seems to hang, and a rate that includes the pause makes a member seem slow. A group has
//! "settled" once those commits have arrived.

use std::time::Duration;

use crate::cause::case::speeds::lacks_capacity;
use crate::cause::what_changed::IncidentTimeline;
use crate::cause::{AddressedRules, CONSUMER_GROUPS_DOC_TITLE, Case, CauseProvenance, Found, Remedy, RequiredData};
use crate::evidence::{Direction, Drain, RecoveryStage};
use crate::model::figures::{duration, plural};
use crate::rank::{Severity, Verdict};
use crate::rebalances::{Change, GroupEventKind, Rebalance};
use crate::tuning::{COMMIT_GRACE, COMPLETE, MAX_GAP_WITHIN_ROLLOUT, PAGES_AFTER, PATIENCE};
use crate::verdict::rules;
use crate::view::{GroupView, MemberView};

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
    pub(crate) fn currently_blocking(group: &GroupView) -> Option<Self> {
        if group.shared_cause().is_some_and(|cause| cause.rules_out_consumer_fault()) {
            return Some(Self::SharedCause);
        }
        let lead = group.judgement.lead().filter(|lead| lead.severity <= Severity::Note)?;
        (*lead.reason.rule_definition() == rules::OPEN_TRANSACTION).then_some(Self::Transaction)
    }
}

/// Returns the age and the kind of the latest event, such as a rebalance, that still makes the group's rates
/// unreliable. `None` if the rates are reliable again.
pub(in crate::cause) fn pending_disturbance(case: &Case<'_>) -> Option<(Duration, Disturbance)> {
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
pub(in crate::cause) fn did_bottleneck_join_before_rebalance(case: &Case<'_>) -> bool {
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
    if case.changes_during_incident().any(|change| has_replaced_all(change) && case.now.since(change.ended) < PATIENCE)
    {
        return false;
    }
    let Some(bottleneck) = case.drains.and_then(|drains| case.members.get(drains.last?)) else { return false };
    let recent = case.rebalances.list.iter().take_while(|rebalance| time_since_rebalance(case, rebalance) < COMPLETE);
    let is_new = recent.flat_map(|rebalance| &rebalance.joined.list).any(|joined| joined.id == bottleneck.id);
    bottleneck.capacity.is_some() && bottleneck.direction == Direction::Rising && !is_new && lacks_capacity(case)
}

/// Whether a rollout or a scale-out may still be in progress, which further advice would only disturb. A new assignor
/// takes effect with the last restart of a rollout, and the members of a scale-out join within seconds of each other.
pub(in crate::cause) fn may_be_rolling_out(case: &Case<'_>) -> bool {
    if disturbances_still_skewing_rates(case).any(|(_, what)| what == Disturbance::Restart) {
        return true;
    }
    case.rebalances.list.iter().any(|rebalance| {
        let ago = time_since_rebalance(case, rebalance);
        match rebalance.gone.count {
            0 => ago <= COMMIT_GRACE,
            _ if is_incident_older_than(case, ago) => ago <= MAX_GAP_WITHIN_ROLLOUT,
            // A restart from before the trouble is no cure, but its member may be about to come back.
            _ => ago <= COMPLETE,
        }
    })
}

fn time_since_rebalance(case: &Case<'_>, rebalance: &Rebalance) -> Duration {
    case.now.since(rebalance.ended.minus(case.rebalances.clock_ahead.unwrap_or_default()))
}

/// Whether the group has an open incident that is older than the duration `ago`.
fn is_incident_older_than(case: &Case<'_>, ago: Duration) -> bool {
    case.incident().is_some_and(|incident| ago < case.context.monotonic_now.since(incident.began))
}

/// Creates the advice to wait after an event, which `event` describes and whose age is `ago`. If the group was already
/// behind before it, the summary mentions the event with the next step and not as the cause.
fn advice_to_wait_after(case: &Case<'_>, event: String, ago: Duration, action: &str) -> Found {
    let step = format!("{action} ({})", lowercase_first_letter(&event));
    let found = Found::from_cause_and_action(event, action).with_figure("ago_ms", ago);
    let was_behind = case.is_behind() && case.time_lag.at_least() > Some(ago + COMMIT_GRACE);
    if was_behind || is_incident_older_than(case, ago) {
        Found { cause_summary: None, next_step: step, ..found }
    } else {
        found
    }
}

fn lowercase_first_letter(sentence: &str) -> String {
    let mut characters = sentence.chars();
    characters.next().into_iter().flat_map(char::to_lowercase).chain(characters).collect()
}

/// lagtop also waits if members were added or replaced, or the assignor changed, less than 5 min ago, and the
/// throughput since is not known yet. lagtop waits the full 5 min if the group reads more than it receives, unless a
/// member is still overloaded under the same assignor. It also waits for a minute after a member has sped up, and after
/// a stop until the new speed is known. New members without partitions do not count as a change. Or the group is still
/// in a rebalance storm, but the timeout that its members had missed was raised, and none has left since.
pub(crate) const AWAIT_EFFECT: Remedy = Remedy {
    name: "await_effect",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "The members, their speed or the assignment have just changed, and lagtop has not measured the effect yet. \
           Make no further change for the moment. Figures: `ago_ms`, `cause` (the remedy whose cause has outlasted the \
           change).",
};

pub(in crate::cause) fn advise_waiting_for_commits(case: &Case<'_>) -> Option<Found> {
    // A storm does not end by waiting, and no commit explains a reset or a fact that is missing.
    let is_about_commits = case.is_behind() || case.has_stopped();
    if !is_about_commits || case.rebalances.frequency.storm.is_some() || case.judgement.severity > Severity::Warn {
        return None;
    }
    let (ago, disturbance) = pending_disturbance(case)?;
    let what = match disturbance {
        Disturbance::SharedCause => "A shared cause ended",
        Disturbance::Transaction => "A transaction that held it ended",
        Disturbance::LostCoordinator { broker } => &format!("Broker {broker}, its coordinator, was lost"),
        Disturbance::Outage { lasted } => &format!("The cluster was unreachable for {}, until", duration(lasted)),
        Disturbance::Restart => "A static member restarted",
        Disturbance::Rebalance => "It rebalanced",
        Disturbance::OngoingRebalance => "A rebalance began",
    };
    let action = "Wait for the members' next commits before you change anything";
    let event = format!("{what} {} ago", duration(ago));
    let found = match disturbance {
        Disturbance::Outage { .. } | Disturbance::Restart | Disturbance::Rebalance | Disturbance::OngoingRebalance => {
            advice_to_wait_after(case, event, ago, action)
        }
        // These have made the backlog that is left.
        _ => Found::from_cause_and_action(event, action).with_figure("ago_ms", ago),
    };
    Some(Found { cause_provenance: Some(CauseProvenance::Observed), ..found })
}

/// Waits while a member has just sped up or resumed. When a database recovers, the others are still in their slow
/// batches, and comparing them with that member would blame them.
pub(in crate::cause) fn await_new_pace(case: &Case<'_>) -> Option<Found> {
    let is_new = |member: &usize| {
        let progress = case.member_progress(*member);
        progress.pace_change.is_some() && progress.recovery != Some(RecoveryStage::Confirmed)
    };
    let member = case.late_members().find(is_new)?;
    if !case.is_behind() || case.judgement.severity > Severity::Warn {
        return None;
    }
    let action = "Wait for the members' next commits before you change anything";
    let found = Found::from_cause_and_action(case.describe_pace_change()?, action);
    Some(found.with_names_to_shorten([&case.members[member].name()]))
}

/// Whether the group does not catch up yet, although a member holds its own, and none is seen to lose.
fn is_unclear(case: &Case<'_>) -> bool {
    let loses = |member: &MemberView| member.direction == Direction::Rising && member.drain.drain == Drain::Never;
    case.judgement.verdict != Verdict::CatchingUp
        && case.members.iter().any(|member| matches!(member.direction, Direction::Flat | Direction::Falling))
        && !case.members.iter().any(loses)
        && case.missed_forecast().is_none()
}

pub(in crate::cause) fn await_effect(case: &Case<'_>) -> Option<Found> {
    if !case.member_speeds.is_group_behind {
        return None;
    }
    let change = case.changes_during_incident().next()?;
    let (what, ago) = (change.describe("to"), case.now.since(change.ended));
    // New members without partitions change nothing.
    let has_effect =
        change.replaced > 0 || change.assignor.is_some() || case.owner_counts_if_increased(change).is_some();
    if !has_effect || ago >= PATIENCE || change.members.1 < change.members.0 {
        return None;
    }
    let input: f64 = case.member_speeds.owner_rates.iter().map(|owner| owner.produce_rate).sum();
    let action = match change.after {
        None => "Wait until the effect of the change is measured",
        // Under a new assignment, each member's rates need some minutes to forget the old one. Until then they would
        // advise yet another plan, although the group gains as a whole.
        Some(output) if output > input && (change.assignor.is_some() || is_unclear(case)) => {
            "Wait: it reads more than it receives now"
        }
        Some(_) => return None,
    };
    let why = match change.members {
        (0, started) => format!("{} started {} ago", plural(started, "member"), duration(ago)),
        _ => format!("Changed {} ago: {what}", duration(ago)),
    };
    Some(advice_to_wait_after(case, why, ago, action))
}
