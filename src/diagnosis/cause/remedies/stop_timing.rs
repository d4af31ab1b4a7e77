//! What the timing of a stop says about its cause: whether it came with a deployment, in all partitions at once, or again
//! under new owners.

use super::slowness::roll_back_step;
use crate::diagnosis::cause::catalog::{SHARED_BOTTLENECK, SLOW_DEPLOYMENT, STUCK_RECORD};
use crate::diagnosis::cause::figures::{Millis, RecentEvent, SilenceSign, StopCause, WaitCause};
use crate::diagnosis::cause::symptoms::stop::{common_record_age, datable_partitions, stop_of_all_polling_members};
use crate::diagnosis::cause::{Case, Found};
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::{COMMIT_GRACE, PATIENCE};
use crate::diagnosis::verdict::rules;

pub(super) fn all_stopped_at_once(case: &Case<'_>) -> Option<Found> {
    let (members, ago) = stop_of_all_polling_members(case)?;
    let why =
        StopCause::SilentMembers { members, member: None, host: None, sign: SilenceSign::StoppedTogether { ago } };
    let found = Found::from_cause_and_action(why, "Check what they share: a database, an API, or a new record format")
        .with_appended_sentence(&format!("Look at {}.", case.where_to_check_status_or("their logs")));
    Some(case.with_quota_hint(found).with_alternative_cause(&SHARED_BOTTLENECK))
}

/// The last change, if the old members committed until it replaced them, and the new ones never have.
pub(super) fn replacement_that_ended_commits<'a>(case: &'a Case<'_>, worst: &PartitionView) -> Option<&'a Change> {
    let last = case.changes.last().filter(|last| last.replaces_all_members() && !last.is_in_open_incident)?;
    let (began_ago, ended_ago) = (case.now.since(last.began), case.now.since(last.ended));
    let worked_until_then = worst.known_record_age()? <= began_ago + case.thresholds.time_lag;
    // A bound on the age cannot show a commit, but it leaves one possible, and then the change is not to blame.
    let may_have_committed_since =
        |row: &PartitionView| row.has_backlog() && row.least_record_age() + COMMIT_GRACE < ended_ago;
    (worked_until_then && !datable_partitions(case).any(may_have_committed_since)).then_some(last)
}

/// `why` adds who is silent to a sign.
pub(super) fn commits_ended_with_deployment(
    case: &Case<'_>,
    worst: &PartitionView,
    why: &dyn Fn(SilenceSign) -> StopCause,
) -> Option<Found> {
    let last = replacement_that_ended_commits(case, worst)?;
    let sign = SilenceSign::EndedWithChange { change: last.clone(), ago: case.now.since(last.ended) };
    let found = Found::from_cause_and_action(why(sign), roll_back_step(last)).with_appended_sentence(
        "If the old version commits nothing either, check a database or an API that it waits for.",
    );
    Some(found.with_cause_and_alternative(&SLOW_DEPLOYMENT, &SHARED_BOTTLENECK))
}

/// The partitions stopped one after the other, and new owners stopped there again. A dependency would have stopped them
/// together, and a restart would have freed members that hang.
pub(super) fn stopped_again_under_new_owners(
    case: &Case<'_>,
    worst: &PartitionView,
    why: &dyn Fn(SilenceSign) -> StopCause,
) -> Option<Found> {
    let are_ages_known = datable_partitions(case).all(|row| row.known_record_age().is_some());
    if !case.attempted_changes().any(Change::replaces_all_members)
        || !are_ages_known
        || datable_partitions(case).count() < 2
        || common_record_age(datable_partitions(case)).is_some()
    {
        return None;
    }
    let action = format!(
        "Search {} for a record that fails, from offset {} of {} on",
        case.where_to_check_status_or("their logs"),
        worst.commit?,
        worst.name()
    );
    let found = Found::from_cause_and_action(why(SilenceSign::AgainUnderNewOwners), action);
    Some(found.with_names_to_shorten([&worst.topic]).with_cause_and_alternative(&STUCK_RECORD, &SHARED_BOTTLENECK))
}

/// After a deployment, each member works through its backlogs in turn. A partition that was stuck before then looks
/// stuck until its turn comes.
pub(in crate::diagnosis::cause) fn wait_for_turn_after_fix(case: &Case<'_>) -> Option<Found> {
    let fix = case.last_change_during_incident().filter(|last| last.replaces_all_members())?;
    let ago = case.now.since(fix.ended);
    let waiting = case.owners_of_matching_partitions(|row| case.has_finding(row, &rules::STUCK));
    let draining = case.owners_of_matching_partitions(|row| {
        row.signs.moves && row.signs.stalled_for < ago && row.least_record_age() > case.thresholds.time_lag
    });
    if case.judgement.verdict != Verdict::Stalled
        || ago > PATIENCE
        || waiting.is_empty()
        || !waiting.is_subset(&draining)
    {
        return None;
    }
    let moving = case.partitions.iter().filter(|row| row.signs.moves).count();
    let why = WaitCause::RecentChange { ago_ms: Millis(ago), event: RecentEvent::Fix { change: fix.clone(), moving } };
    Some(Found::from_cause_and_action(why, "Wait until the other partitions have had their turn"))
}
