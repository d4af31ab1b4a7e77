//! The answers for members that receive more than they can read: the cheapest cure, or a check before it.

use super::assignment::{advise_on_idle_members_in_overload, skewed_lag};
use super::capacity::{more_members, unusable_balanced_option};
use super::own_limit::partition_at_its_throughput_limit;
use super::partitions::hot_partition;
use super::slowness::EARLIER_OWNERS_HINT;
use super::unexplained::ask_for_auto_offset_reset_value;
use crate::diagnosis::cause::case::speed::{SpeedSource, is_overloaded};
use crate::diagnosis::cause::catalog::{
    HOT_PARTITION, MORE_MEMBERS, SHARED_BOTTLENECK, SKEWED_LAG, SLOW_DEPLOYMENT, SLOW_MEMBER,
    SMALL_TOPICS_LEAVE_MEMBERS_IDLE, WHERE_TO_LOOK,
};
use crate::diagnosis::cause::figures::SpeedCause;
use crate::diagnosis::cause::symptoms::BacklogScope;
use crate::diagnosis::cause::symptoms::doubt::{Doubt, is_earlier_speed_unseen};
use crate::diagnosis::cause::{Answer, Case, CauseInSummary, CauseProvenance, CheckBeforeCure, Found};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::Change;

pub(in crate::diagnosis::cause) fn cure(case: &Case<'_>, scope: BacklogScope) -> Option<Answer> {
    let (remedy, found) = cheapest_cure(case, scope)?;
    // Moving partitions to members with room helps either way.
    let is_in_doubt = [HOT_PARTITION.name, MORE_MEMBERS.name].contains(&remedy.name) && is_earlier_speed_unseen(case);
    if !is_in_doubt {
        return Some((remedy, found));
    }
    let found = found.with_appended_sentence("lagtop has not seen it keep up, so it may also have slowed down.");
    Some((remedy, found.with_alternative_cause(&SHARED_BOTTLENECK)))
}

/// Words the best row of the group's options, or says why none helps.
fn cheapest_cure(case: &Case<'_>, scope: BacklogScope) -> Option<Answer> {
    let hot = partition_at_its_throughput_limit(case).or_else(|| {
        if let BacklogScope::Partition(index) = scope { hot_partition(case, &case.partitions[index]) } else { None }
    });
    if let Some(found) = hot {
        return Some((&HOT_PARTITION, found));
    }
    // Which option is best then depends on whether the group will read its partitions without a commit.
    let is_uneven = case.member_speeds.owners.iter().any(|owner| !owner.is_behind);
    if is_uneven
        && case.judgement.severity <= Severity::Warn
        && let Some(found) = ask_for_auto_offset_reset_value(case)
    {
        return Some((&WHERE_TO_LOOK, found));
    }
    if let Some(found) = skewed_lag(case) {
        return Some((&SKEWED_LAG, found));
    }
    if let Some(found) = advise_on_idle_members_in_overload(case) {
        return Some((&SMALL_TOPICS_LEAVE_MEMBERS_IDLE, found));
    }
    let found = more_members(case)?;
    // The group has enough capacity, but no other way to part its busy partitions.
    let is_skew = found.advised_option.is_some() && unusable_balanced_option(case).is_some();
    Some((if is_skew { &SKEWED_LAG } else { &MORE_MEMBERS }, found))
}

/// A check whether the members have slowed down, with the cure of the overload as the step after it.
pub(in crate::diagnosis::cause) fn check_before_cure(
    case: &Case<'_>,
    scope: BacklogScope,
    doubt: &Doubt,
) -> Option<Answer> {
    let cure = cheapest_cure(case, scope);
    if cure.is_none() && !is_overloaded(case) {
        return None;
    }
    let (time_per_record, surroundings) =
        ("Check whether a record takes longer than before", "Check the database, deployments and lost members");
    let check = match *doubt {
        Doubt::Fall(fall, source @ SpeedSource::KeptUp) => {
            Found::from_cause_and_action(SpeedCause::SlightFall { fall, source }, time_per_record)
        }
        Doubt::Fall(fall, source @ (SpeedSource::Timestamps | SpeedSource::Presumed)) => {
            Found::from_cause_and_action(SpeedCause::SlightFall { fall, source }, surroundings)
                .with_appended_sentence(EARLIER_OWNERS_HINT)
        }
        Doubt::Deployment(ref change) => {
            let why = SpeedCause::OverloadAfterChange {
                is_deployment: change.is_deployment(),
                ago: case.now.since(change.ended),
                has_input_risen: case.produce_rate_rise_event().is_some(),
            };
            Found::from_cause_and_action(why, time_per_record)
        }
        Doubt::FasterPeer { late, peer } => {
            let action = "Check whether the late members are slow, or their records cost more";
            Found::from_cause_and_action(SpeedCause::FasterPeer { late, peer }, action)
        }
        // Without a sentence of its own, the summary gives the measured rates.
        Doubt::NoRise | Doubt::UnknownPast => Found {
            cause_in_summary: CauseInSummary::Nowhere,
            ..Found::from_cause_and_action(SpeedCause::UnknownUsualSpeed, surroundings)
        },
    };
    let check = case.with_quota_hint(check);
    let suspect = match doubt {
        Doubt::Deployment(_) => &SLOW_DEPLOYMENT,
        Doubt::FasterPeer { .. } => &SLOW_MEMBER,
        Doubt::Fall(..) | Doubt::NoRise | Doubt::UnknownPast => &SHARED_BOTTLENECK,
    };
    let Some((remedy, cure)) = cure.filter(|(remedy, _)| remedy.name != WHERE_TO_LOOK.name) else {
        let check = check.with_appended_sentence("If not, it needs more members or another assignment.");
        return Some((&WHERE_TO_LOOK, check.with_cause_and_alternative(suspect, &MORE_MEMBERS)));
    };
    let check = check
        .with_quoted_text("If the members are as fast as usual:", cure.full_text)
        .with_cause_and_alternative(suspect, remedy);
    // The forecasts rest on the present speeds, so the cure's option stays marked and its plan stays on the screen.
    let found = Found {
        names_to_shorten: cure.names_to_shorten,
        advised_option: cure.advised_option,
        check_before_cure: Some(if *doubt == Doubt::UnknownPast {
            CheckBeforeCure::PastIsUnknown
        } else {
            CheckBeforeCure::SlowdownIsSuspected
        }),
        ..check
    };
    Some((&WHERE_TO_LOOK, found))
}

pub(in crate::diagnosis::cause) fn restore_lost_members(case: &Case<'_>, loss: &Change) -> Answer {
    let before = loss.members.0;
    let why = SpeedCause::LostMembers { before, now: case.members.len(), ago: case.now.since(loss.ended) };
    let where_to_check = case.where_to_check_status_or("their logs");
    let found = Found::from_cause_and_action(
        why,
        format!("Go back to at least {before} members, and check {where_to_check} for failures"),
    );
    let found = found.with_triggering_event(case.member_loss_event());
    let found = Found { cause_provenance: Some(CauseProvenance::Observed), ..found };
    let mut found = match more_members(case) {
        Some(Found { full_text, step, alternative, .. }) => {
            Found { step, alternative, ..found }.with_quoted_text("If they were stopped on purpose:", full_text)
        }
        None => found,
    };
    found.step.scale_out.members.get_or_insert(case.members.len());
    (&MORE_MEMBERS, found)
}
