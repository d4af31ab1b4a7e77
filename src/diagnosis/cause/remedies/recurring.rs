//! Remedies for rebalances that recur. Their pauses are the cause of the lag, and no reason to wait.

use super::departures::{advise_static_membership, session_timeout};
use super::offsets::commit_stuck_across_owners;
use crate::diagnosis::cause::attempts::{AttemptOutcome, Timeout};
use crate::diagnosis::cause::case::absences::step_for_short_lived_members;
use crate::diagnosis::cause::figures::{MembershipCause, Millis, RoundEffect};
use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::diagnosis::cause::{Case, Found, SupportingFactKind};
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{DepartureCause, Rhythm, RhythmKind};
use crate::diagnosis::tuning::DEFAULT_COMMIT_INTERVAL;
use crate::model::GroupKind;
use crate::model::figures::duration;

/// Why the group rebalances, and what each round costs.
fn with_rhythm(case: &Case<'_>, rhythm: &Rhythm, swing: Option<(usize, usize)>, action: String) -> Found {
    let who = match &rhythm.kind {
        RhythmKind::Loop { who, .. } => Some(case.short_member_name(who)),
        RhythmKind::Scaling { .. } => None,
    };
    // KIP-848 members go on reading.
    let effect = if case.kind == GroupKind::Classic { RoundEffect::StandsStill } else { RoundEffect::GoesOnReading };
    let (fewest, most) = swing.unzip();
    let why = MembershipCause::Recurrence {
        rounds: rhythm.rounds,
        period_ms: Millis(rhythm.period),
        pause_ms: Millis(rhythm.pause),
        fewest,
        most,
        rhythm: rhythm.clone(),
        who,
        // A shorter pause is within the error of the polls.
        effect: (rhythm.pause >= DEFAULT_COMMIT_INTERVAL).then_some(effect),
    };
    Found::from_cause_and_action(why, action)
        .with_supporting_fact_kind(SupportingFactKind::Rebalances)
        .with_triggering_event(
            case.latest_possible_cause_event(|kind| matches!(kind, TimelineEventKind::Recurrence(_))),
        )
}

/// Whether no partition is much less late than the rest, although several members read them. No single record explains
/// that.
fn do_all_partitions_wait(case: &Case<'_>) -> bool {
    let ages = || case.partitions.iter().map(PartitionView::least_record_age);
    case.members.len().min(case.partitions.len()) > 1 && ages().min().map(|youngest| 2 * youngest) >= ages().max()
}

/// A member has left for the third time soon after it joined. Without lag, a longer session comes first if it could have
/// saved the member and has not been tried, and so does an instance id for a member that shuts down cleanly.
pub(in crate::diagnosis::cause) fn crash_loop(case: &Case<'_>) -> Option<Found> {
    let rhythm = case.rebalances.rhythm()?;
    let RhythmKind::Loop { who, others, cause } = &rhythm.kind else { return None };
    // Evictions have a remedy of their own, which also knows when they are over.
    let absences = || case.member_absences.iter().filter(|absence| absence.rebalance.ended >= rhythm.since);
    let evictions =
        absences().filter(|it| it.is_slow_poll_eviction && it.departed_member.why.rebalance_timeout.is_some());
    if cause.is_eviction() || 2 * evictions.count() > absences().count() {
        return None;
    }
    let has_lag = case.judgement.severity <= Severity::Warn && case.judgement.verdict != Verdict::Rebalancing;
    let longer_session = session_timeout(case);
    let raise = case.last_raise_of(Timeout::Session).or_else(|| case.last_raise_of(Timeout::PollInterval));
    let is_being_cured = matches!(raise, Some((_, AttemptOutcome::Pending | AttemptOutcome::Helped)))
        && case.attempts().last().is_some_and(|attempt| attempt.at >= rhythm.last);
    if !has_lag && (longer_session.is_some() || is_being_cured || advise_static_membership(case).is_some()) {
        return None;
    }
    let name = case.short_member_name(who);
    let whose = if *others == 0 { "its".to_owned() } else { format!("{name}'s") };
    let fate = if *cause == DepartureCause::Crashed { "dies" } else { "leaves" };
    let log = case.where_to_check_status_or(&format!("{whose} log and exit status"));
    // A health check that joins the group leaves cleanly, and has no log to check.
    let leaves_cleanly = *cause != DepartureCause::Crashed && rhythm.pause < DEFAULT_COMMIT_INTERVAL;
    let of_health_check = step_for_short_lived_members(case, case.now).filter(|_| leaves_cleanly);
    let step = of_health_check.unwrap_or_else(|| {
        format!("Find out why it {fate}: check {log} for a crash, a memory limit or a failed probe")
    });
    let mut found = with_rhythm(case, rhythm, None, step).with_named_member((**who).clone());
    if let Some((timeout, AttemptOutcome::DidNotHelp(_))) = case.last_raise_of(Timeout::Session) {
        let failure = format!(
            "A session timeout of {} did not help, and makes each stop longer: set it back.",
            duration(timeout)
        );
        found = found.with_appended_sentence(&failure);
    } else if let Some(advice) = longer_session {
        found = found.with_appended_sentence(&format!("If it only freezes: {}.", advice.next_step));
    }
    if let Some(stuck) = commit_stuck_across_owners(case).filter(|_| !do_all_partitions_wait(case)) {
        found = found.with_cause_in_text(" ", stuck.cause, ", so it may fail at that record.");
        (found.likelier_cause, found.alternative) = (stuck.likelier_cause, stuck.alternative);
    }
    Some(found.with_names_to_shorten([&name]))
}

/// Members leave cleanly for the third time, while their number goes up and down.
pub(in crate::diagnosis::cause) fn autoscaler(case: &Case<'_>) -> Option<Found> {
    let rhythm = case.rebalances.rhythm()?;
    let RhythmKind::Scaling { fewest, most } = rhythm.kind else { return None };
    let ongoing = case.rebalances.ongoing.as_ref().map_or(0, |it| it.gone.count as isize - it.joined.count as isize);
    let [fewest, most] = [fewest, most].map(|relative| case.members.len().saturating_add_signed(ongoing + relative));
    // A group that keeps losing all its members is being restarted.
    if fewest == 0 {
        return None;
    }
    let action =
        format!("Hold it at {most} members, or make its autoscaler wait longer before it scales down to {fewest}");
    Some(with_rhythm(case, rhythm, Some((fewest, most)), action))
}
