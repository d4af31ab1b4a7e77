//! After a disturbance, offsets and speeds prove nothing until the members have committed again. A member in its first
//! batch looks like one that hangs, and a rate that includes the pause like that of a slow one.

use std::time::Duration;

use super::{Answers, CONSUMER_GROUPS, Case, Evidence, Found, Provenance, Remedy};
use crate::health::Severity;
use crate::health::rebalances::GroupEventKind;
use crate::health::tuning::{COMPLETE, PAGES_AFTER, PATIENCE};
use crate::health::verdict::rules;
use crate::health::what_changed::WhatChanged;
use crate::model::figures::{duration, plural};
use crate::monitor::view::GroupView;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Disturbance {
    SharedCause,
    Transaction,
    LostCoordinator { broker: i32 },
    Restart,
    Rebalance,
    OngoingRebalance,
}

impl Disturbance {
    /// What holds a group up now, and will leave no trace in its view.
    pub(in crate::monitor) fn of(group: &GroupView) -> Option<Self> {
        if group.shared_cause().is_some_and(|cause| cause.clears_consumers()) {
            return Some(Self::SharedCause);
        }
        let lead = group.judgement.lead().filter(|lead| lead.severity <= Severity::Note)?;
        (*lead.reason.declaration() == rules::OPEN_TRANSACTION).then_some(Self::Transaction)
    }
}

/// The last disturbance and how long ago it was, unless the group has settled since.
pub(super) fn unsettled(case: &Case<'_>) -> Option<(Duration, Disturbance)> {
    let history = &case.rebalances;
    let restart = history.side.iter().find(|event| matches!(event.what, GroupEventKind::StaticRestarted(_)));
    let disturbances = [
        // While a shared cause lasts, it decides itself what may be said beside it.
        case.around.disturbed.filter(|_| case.shared_cause().is_none()),
        case.what_changed()
            .and_then(WhatChanged::lost_coordinator)
            .map(|lost| (lost.began, Disturbance::LostCoordinator { broker: lost.broker })),
        restart.map(|event| (event.wall, Disturbance::Restart)),
        history
            .list
            .first()
            .map(|last| (last.ended.minus(history.clock_ahead.unwrap_or_default()), Disturbance::Rebalance)),
        history.ongoing.as_ref().map(|ongoing| (case.now.minus(ongoing.lasting), Disturbance::OngoingRebalance)),
    ];
    let (ago, disturbance) = disturbances.into_iter().flatten().map(|(at, what)| (case.now.since(at), what)).min()?;
    // A member that really hangs never commits again, so its page must not go without a cause for long.
    if ago > if case.has_stopped() { PAGES_AFTER } else { PATIENCE } {
        return None;
    }
    let have_committed = || {
        let measured = case.owners(|row| row.signs.new_owners == 0 && row.signs.silent < ago && row.output().is_some());
        case.owners(|row| case.is_unusual(row)).is_subset(&measured)
    };
    (ago < COMPLETE || history.ongoing.is_some() || !have_committed()).then_some((ago, disturbance))
}

pub(crate) const AWAIT_EFFECT: Remedy = Remedy {
    name: "await_effect",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Any,
    #[cfg(test)]
    docs: "The group has not [settled](#three-rules) yet. Or members were added or replaced, or the assignor changed, less than 5 min ago, and the throughput since \
           is not known yet. Another assignor also gets that time if the group reads more than it receives. New members without partitions are no change. Figures: `ago_ms`.",
};

pub(super) fn await_commits(case: &Case<'_>) -> Option<Found> {
    // A storm does not end by waiting, and no commit explains a reset or a fact that is missing.
    let is_about_commits = case.is_behind() || case.has_stopped();
    if !is_about_commits || case.rebalances.frequency.storm.is_some() || case.judgement.severity > Severity::Warn {
        return None;
    }
    let (ago, disturbance) = unsettled(case)?;
    let what = match disturbance {
        Disturbance::SharedCause => "A shared cause ended",
        Disturbance::Transaction => "A transaction that held it ended",
        Disturbance::LostCoordinator { broker } => &format!("Broker {broker}, its coordinator, was lost"),
        Disturbance::Restart => "A static member restarted",
        Disturbance::Rebalance => "It rebalanced",
        Disturbance::OngoingRebalance => "A rebalance began",
    };
    let action = "Wait for the members' next commits before you change anything";
    let found = Found::because(format!("{what} {} ago", duration(ago)), action);
    Some(Found { provenance: Some(Provenance::Observed), ..found.figure("ago_ms", ago) })
}

pub(super) fn await_effect(case: &Case<'_>) -> Option<Found> {
    let change = case.tried().next().filter(|_| case.speeds.is_too_slow)?;
    let (what, ago) = (change.describe("to"), case.now.since(change.ended));
    // New members without partitions change nothing.
    let has_effect = change.replaced > 0 || change.assignor.is_some() || case.owners_added(change).is_some();
    if !has_effect || ago >= PATIENCE || change.members.1 < change.members.0 {
        return None;
    }
    let input: f64 = case.speeds.owners.iter().map(|owner| owner.input).sum();
    let action = match change.after {
        None => "Wait until the effect of that change is measured",
        // Under a new assignment, each member's rates need some minutes to forget the old one. Until then they would
        // advise yet another plan, although the group gains as a whole.
        Some(output) if change.assignor.is_some() && output > input => {
            "Wait: it reads more than it receives since then"
        }
        Some(_) => return None,
    };
    let why = match change.members {
        (0, started) => format!("{} started {} ago", plural(started, "member"), duration(ago)),
        _ => format!("Changed {} ago: {what}", duration(ago)),
    };
    Some(Found::because(why, action).figure("ago_ms", ago))
}
