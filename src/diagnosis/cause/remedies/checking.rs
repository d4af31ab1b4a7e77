//! What lagtop says while an attempt or a disturbance is [pending](crate::diagnosis::cause::attempts::pending).

use std::time::Duration;

use super::stopped::advise_on_unassigned_new_partitions;
use crate::diagnosis::cause::attempts::pending::Check;
use crate::diagnosis::cause::attempts::{AddedPartitions, AttemptOutcome, Step};
use crate::diagnosis::cause::figures::{Millis, RecentEvent, WaitCause};
use crate::diagnosis::cause::{Case, CauseInSummary, CauseProvenance, Disturbance, Found, SupportingFactKind};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::COMMIT_GRACE;

const WAIT_FOR_COMMITS: &str = "Wait for the members' next commits before you change anything";

/// A group also gets this remedy if it is still in a rebalance storm, but the timeout that its members had missed was
/// raised, and none has left since. So does a stalled group for 5 min after a deployment, while the owners of its stuck
/// partitions drain their other ones.
pub(in crate::diagnosis::cause) fn await_effect(case: &Case<'_>) -> Option<Found> {
    Some(match case.pending_check()? {
        Check::Change(change) => advice_after_change(case, change),
        Check::Disturbance { ago, disturbance } => advice_after_disturbance(case, ago, disturbance),
        Check::NewPace { member } => {
            Found::from_cause_and_action(WaitCause::NewPace(case.new_pace()?), WAIT_FOR_COMMITS)
                .with_names_to_shorten([&case.members[member].name()])
                .with_named_member(&case.members[member])
        }
    })
}

/// The storm is still reported for a while after its cure, because it counts the rebalances of the last minutes.
pub(in crate::diagnosis::cause) fn await_end_of_storm(case: &Case<'_>) -> Option<Found> {
    let is_storm = case.rebalances.frequency.storm.is_some() && case.judgement.verdict == Verdict::Rebalancing;
    let (attempt, kind, to) = case.attempts().iter().rev().find_map(|attempt| match attempt.step {
        Step::Timeout { kind, to, .. } => Some((attempt, kind, to)),
        _ => None,
    })?;
    let mut since = case.rebalances.list.iter().take_while(|rebalance| rebalance.began >= attempt.at);
    let has_left = since.any(|it| it.gone.list.iter().any(|gone| kind.of_departure(&gone.why) >= Some(to)));
    if !is_storm || has_left || case.rebalances.ongoing.is_some() || case.now.since(attempt.at) > case.storm.window {
        return None;
    }
    let why = WaitCause::RaisedTimeout { kind, to };
    let found = Found::from_cause_and_action(why, "Wait: no member has left under the new timeout");
    Some(found.with_supporting_fact_kind(SupportingFactKind::Rebalances))
}

/// The partitions that were last added to a group that is behind, while their effect is still open.
fn pending_new_partitions<'a>(case: &'a Case<'_>) -> Option<&'a AddedPartitions> {
    case.attempts().iter().rev().find_map(|attempt| match &attempt.step {
        Step::Partitions(added) if attempt.outcome == AttemptOutcome::Pending && case.is_behind() => Some(added),
        _ => None,
    })
}

/// New partitions take input away from the old ones, so no rate means anything until they have owners. The old ones then
/// seem overloaded until every producer uses the new ones. If no member can be added, that would lead to yet more
/// partitions, which cannot be undone.
pub(in crate::diagnosis::cause) fn await_new_partitions(case: &Case<'_>) -> Option<Found> {
    let added = pending_new_partitions(case)?;
    if let Some(found) = advise_on_unassigned_new_partitions(case) {
        return Some(found);
    }
    if case.is_recovering() || case.members.len() < case.max_useful_members()? {
        return None;
    }
    let ago = case.now.since(added.at);
    let event = RecentEvent::Partitions(added.clone());
    let found = advice_to_wait_after(case, event, ago, "Wait until the input has spread over them");
    Some(found.with_names_to_shorten([&added.topic]))
}

fn advice_after_change(case: &Case<'_>, change: &Change) -> Found {
    let ago = case.now.since(change.ended);
    let action = match change.after {
        None => "Wait until the effect of the change is measured",
        Some(_) => "Wait: it reads more than it receives now",
    };
    advice_to_wait_after(case, RecentEvent::Members(change.clone()), ago, action)
}

fn advice_after_disturbance(case: &Case<'_>, ago: Duration, disturbance: Disturbance) -> Found {
    let event = RecentEvent::Disturbance(disturbance);
    let found = match disturbance {
        Disturbance::Outage { .. } | Disturbance::Restart | Disturbance::Rebalance | Disturbance::OngoingRebalance => {
            advice_to_wait_after(case, event, ago, WAIT_FOR_COMMITS)
        }
        // These have made the backlog that is left.
        _ => Found::from_cause_and_action(WaitCause::RecentChange { ago_ms: Millis(ago), event }, WAIT_FOR_COMMITS),
    };
    Found { cause_provenance: Some(CauseProvenance::Observed), ..found }
}

/// Creates the advice to wait after an event whose age is `ago`. If the group was already behind before it, the
/// summary mentions the event with the next step and not as the cause.
fn advice_to_wait_after(case: &Case<'_>, event: RecentEvent, ago: Duration, action: &str) -> Found {
    let found = Found::from_cause_and_action(WaitCause::RecentChange { ago_ms: Millis(ago), event }, action);
    let was_behind = case.is_behind() && case.time_lag.at_least() > Some(ago + COMMIT_GRACE);
    if was_behind || case.is_incident_older_than(ago) {
        Found { cause_in_summary: CauseInSummary::AfterStep, ..found }
    } else {
        found
    }
}
