//! What the advice waits for: an attempt whose outcome is pending, or the commits after a disturbance.
//!
//! For example, three members join a late group at 03:10:00. The advice is to wait until their commits show what it reads
//! now. It then recovers if the backlog will be gone in time, and otherwise gets a new step.

use std::time::Duration;

use super::AttemptOutcome;
use crate::diagnosis::cause::disturbance::pending_disturbance;
use crate::diagnosis::cause::{Case, Disturbance};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::Change;

/// What has changed, so that lagtop waits for a new measurement.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::cause) enum Check<'a> {
    /// Members were added or replaced, or the assignor changed.
    Change(&'a Change),
    Disturbance {
        ago: Duration,
        disturbance: Disturbance,
    },
    /// This member has just sped up or resumed. When a database recovers, the others are still in their slow batches,
    /// and comparing them with that member would blame them.
    NewPace {
        member: usize,
    },
}

impl Case<'_> {
    /// The change whose effect lagtop has yet to measure; `None` if the group is known to recover.
    pub(in crate::diagnosis::cause) fn pending_check(&self) -> Option<Check<'_>> {
        if self.is_recovering() {
            return None;
        }
        pending_change(self).map(Check::Change).or_else(|| awaited_commits(self))
    }
}

/// The last change of the incident, if it is a pending attempt that can have an effect.
fn pending_change<'a>(case: &'a Case<'_>) -> Option<&'a Change> {
    let last = case
        .last_change_during_incident()
        .filter(|last| case.has_effect(last) && case.member_speeds.is_group_behind)?;
    let mut pending = case.attempts().iter().filter(|attempt| attempt.outcome == AttemptOutcome::Pending);
    pending.any(|attempt| attempt.change() == Some(last)).then_some(last)
}

/// Why the next commits must be awaited although no fix is known.
fn awaited_commits<'a>(case: &Case<'_>) -> Option<Check<'a>> {
    if case.judgement.severity > Severity::Warn {
        return None;
    }
    if let Some((ago, disturbance)) = pending_disturbance(case) {
        // A storm does not end by waiting, and no commit explains a reset or a fact that is missing.
        let is_about_commits = (case.is_behind() || case.has_stopped()) && case.rebalances.frequency.storm.is_none();
        return is_about_commits.then_some(Check::Disturbance { ago, disturbance });
    }
    let member = case.member_with_new_pace()?;
    Some(Check::NewPace { member })
}
