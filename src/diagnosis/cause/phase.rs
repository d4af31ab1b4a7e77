//! Whether the advice is a step or a wait. That follows from the [phases](crate::diagnosis::evidence::recovery) of the
//! members and of the group, and from the group's recent changes.
//!
//! For example, three members join a late group at 03:10:00. The group is checking until their commits show what it reads
//! now. It is then recovering if the backlog will be gone in time, and otherwise in trouble again, with a new step.

use std::time::Duration;

use super::disturbance::pending_disturbance;
use super::lag_rise::RiseCause;
use super::remedies::unexplained::sole_lagging_member_not_committing;
use super::{Case, Disturbance};
use crate::diagnosis::evidence::{Direction, Drain};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::{COMPLETE, PATIENCE, RATE_RISE_FACTOR};
use crate::diagnosis::verdict::Distance::{Behind, BehindBy};
use crate::diagnosis::verdict::{Reason, rules};
use crate::model::At;

/// What has changed, so that lagtop waits for a new measurement.
#[derive(Debug, Clone, Copy)]
pub(super) enum Check<'a> {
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
    /// Whether the group needs nothing but time.
    pub(super) fn is_recovering(&self) -> bool {
        // The rates of the members that still work must not make a stop or a rebalance look like a recovery.
        let is_interrupted = self.has_stopped() || self.judgement.verdict == Verdict::Rebalancing;
        !is_interrupted && is_draining(self)
    }

    /// The change whose effect lagtop has yet to measure; `None` if the group is known to recover.
    pub(super) fn pending_check(&self) -> Option<Check<'_>> {
        if self.is_recovering() {
            return None;
        }
        unmeasured_change(self).map(Check::Change).or_else(|| awaited_commits(self))
    }
}

/// Whether the members recover, and the backlog is expected to be gone within `--drain-within` or has no drain time yet.
fn is_draining(case: &Case<'_>) -> bool {
    let mut behind = case.member_speeds.lagging_owners().peekable();
    // The verdict also speaks for consumers that assign themselves, and the members' phases for records that are not
    // late yet. After a reset, the group reads old records on purpose, so waiting for its commits is safe.
    let recovers = case.judgement.verdict == Verdict::CatchingUp
        || (behind.peek().is_some() && behind.all(|owner| case.member_progress(owner.member_index).recovers_in_time))
        || case.lag_rise.as_ref().is_some_and(|rise| rise.cause == RiseCause::Rewind);
    let is_in_time = match (case.forecast.drain_time, case.judgement.lead().map(|lead| lead.reason)) {
        (Drain::In(time), _) => time <= case.context.target_drain_time || is_drain_time_premature(case),
        // What is seen to grow does not drain, whatever the rates promise.
        (Drain::Never, _)
        | (_, Some(Reason::Distance(Behind { growing: true, .. } | BehindBy { growing: true, .. }))) => false,
        _ => true,
    };
    // One member that falls silent while it alone is behind may hang. Several are more likely in long batches, and the
    // causes that come after this one would mistake them for slow.
    let may_hang = || {
        case.members.iter().any(|member| member.is_silent(&case.partitions))
            && sole_lagging_member_not_committing(case).is_some()
    };
    recovers
        && is_in_time
        && !may_hang()
        && case.member_speeds.is_group_behind
        && case.finding_and_worst_partition(&rules::STEADILY_BEHIND).is_none()
}

/// Whether a recovery is too fresh for its drain time to justify a costly step. That time rests on the difference of two
/// rates, so it is far rougher than either. It is also outdated if a member already reads more than its capacity.
fn is_drain_time_premature(case: &Case<'_>) -> bool {
    let has_sped_up = |member: &MemberView| {
        let speeds = member.capacity.zip(member.rates.consumed);
        speeds.is_some_and(|(capacity, throughput)| throughput.per_second > RATE_RISE_FACTOR * capacity)
    };
    // The history before the start counts as watched, but the speeds are measured anew.
    let has_just_started = !case.is_watched_long_enough || case.context.monotonic_now.since(At(0)) < COMPLETE;
    case.judgement.verdict == Verdict::CatchingUp && (has_just_started || case.members.iter().any(has_sped_up))
}

/// The last change of the incident, unless its effect is clear. lagtop waits for that for at most [`PATIENCE`].
fn unmeasured_change<'a>(case: &'a Case<'_>) -> Option<&'a Change> {
    let change = case.last_change_during_incident()?;
    // New members without partitions change nothing.
    let has_effect =
        change.replaced > 0 || change.assignor.is_some() || case.owner_counts_if_increased(change).is_some();
    let (members_before, members_after) = change.members;
    let may_help = has_effect && members_after >= members_before;
    if !may_help || !case.member_speeds.is_group_behind || case.now.since(change.ended) >= PATIENCE {
        return None;
    }
    let Some(throughput) = change.after else { return Some(change) };
    let input: f64 = case.member_speeds.owner_rates.iter().map(|owner| owner.produce_rate).sum();
    // Under a new assignment, each member's rates need some minutes to forget the old one. Until then they would
    // advise yet another plan, although the group gains as a whole.
    (throughput > input && (change.assignor.is_some() || is_unclear(case))).then_some(change)
}

/// Whether the group does not catch up yet, although a member holds its own, and none is seen to lose.
fn is_unclear(case: &Case<'_>) -> bool {
    let loses = |member: &MemberView| member.direction == Direction::Rising && member.drain.drain == Drain::Never;
    case.judgement.verdict != Verdict::CatchingUp
        && case.members.iter().any(|member| matches!(member.direction, Direction::Flat | Direction::Falling))
        && !case.members.iter().any(loses)
        && case.missed_forecast().is_none()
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
