//! Causes that the timestamps of records show when lagtop starts in the middle of an incident, without past commits.

use std::time::Duration;

use crate::diagnosis::cause::case::speeds::{OwnerRates, RateChange};
use crate::diagnosis::cause::catalog::{LONG_BATCH, MORE_MEMBERS, SHARED_BOTTLENECK, SLOW_MEMBER};
use crate::diagnosis::cause::{Case, Found};
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::tuning::{AGE_MARGIN, RATE_RISE_FACTOR, SHORTEST};
use crate::model::figures::{and_more, duration, rate};

/// The first record after a stop may arrive much later in a partition with fewer unread records than this.
pub(super) const MIN_LAG_TO_DATE_A_STOP: u64 = 30;
/// Timestamps show how fast a partition was read before lagtop started, but not who read it.
pub(super) const EARLIER_OWNERS_HINT: &str =
    "Or its partitions had other owners then, and a rebalance has put busy ones together.";
/// Under a level input, a proven earlier throughput needs little margin: it is a lower bound, and no rise competes.
const MIN_FALL_UNDER_LEVEL_INPUT: f64 = 1.05;

/// Whether a commit has stood still since lagtop's first poll, at a record from before it.
pub(super) fn stands_still_since_start(row: &PartitionView) -> bool {
    let signs = &row.signs;
    !signs.has_moved && signs.silent + SHORTEST >= signs.watched && row.least_record_age() > signs.watched
}

/// The age of the oldest unread records of these partitions, if they all arrived at one moment.
pub(super) fn common_record_age<'a>(rows: impl Iterator<Item = &'a PartitionView>) -> Option<Duration> {
    let ages: Vec<Duration> = rows.map(PartitionView::known_record_age).collect::<Option<_>>()?;
    let (youngest, oldest) = (*ages.iter().min()?, *ages.iter().max()?);
    (oldest <= youngest + AGE_MARGIN.max(oldest / 10)).then_some(youngest)
}

/// How long ago a member's partitions stopped, if they all did at one moment and none has moved since.
fn time_since_common_stop(case: &Case<'_>, member: usize) -> Option<Duration> {
    let rows = case.partitions_of(member);
    // A slow member can have equal ages, too, but with frequent commits it has moved by now.
    if rows.clone().any(|row| row.signs.has_moved || row.signs.repeats || row.signs.watched < SHORTEST) {
        return None;
    }
    let busy = rows.filter(|row| row.lag.records() >= Some(MIN_LAG_TO_DATE_A_STOP));
    let youngest = common_record_age(busy.clone())?;
    (youngest > case.thresholds.time_lag && busy.clone().all(stands_still_since_start)).then_some(youngest)
}

/// A sink and a long batch look the same as a hung member, so the step is a check and no restart.
pub(in crate::diagnosis::cause) fn silent_since_start(case: &Case<'_>) -> Option<Found> {
    if case.judgement.severity > Severity::Warn || !case.kind.is_consumer() {
        return None;
    }
    // If another late member works, this one is more likely in a batch of the same backlog.
    let late = case.member_speeds.lagging_owners().map(|owner| owner.member_index);
    let stops: Vec<(Duration, usize)> =
        late.map(|member| Some((time_since_common_stop(case, member)?, member))).collect::<Option<_>>()?;
    let (lasting, member) = *stops.iter().min()?;
    let (label, has) = (case.member_name(Some(member)), if stops.len() > 1 { "have" } else { "has" });
    let why = format!(
        "{label}{} {has} committed nothing that arrived in the last {}",
        and_more(stops.len() - 1),
        duration(lasting)
    );
    let place = format!("the log or a thread dump of {}", case.member_name_with_host(member));
    let fault = if stops.len() > 1 { "waits for a database" } else { "hangs" };
    let action =
        format!("Check {}: it {fault}, commits rarely, or is in a long batch", case.where_to_check_status_or(&place));
    let found = Found::from_cause_and_action(why, action)
        .with_names_to_shorten([&label])
        .with_alternative_cause(&LONG_BATCH)
        .with_figure("members", stops.len())
        .with_figure("member", &case.members[member].id)
        .with_known_figures([("host", case.member_host(member).as_ref())]);
    Some(case.with_intended_pause_hint(found, "sink"))
}

/// The least that the late members' partitions were once read at, and their present speed, if that is clearly lower.
/// Also returns whether their input has risen.
fn proven_fall(case: &Case<'_>) -> Option<(RateChange, bool)> {
    // The coordinator log has given the past commits, which show more.
    if case.lived_since.is_some() {
        return None;
    }
    let (mut fall, mut highest_speed, mut has_input_risen) = (RateChange { before: 0.0, now: 0.0 }, 0.0, false);
    for member in case.member_speeds.lagging_owners().map(|owner| owner.member_index) {
        let past = case.input_past()?.of_member(&case.members[member].id)?;
        has_input_risen |= past.input_before_rise.is_some();
        if let Some(range) = case.speed_measurement(member).range {
            fall.before += past.proven_throughput;
            fall.now += range.middle();
            highest_speed += range.max;
        }
    }
    let least = if has_input_risen { RATE_RISE_FACTOR * highest_speed } else { MIN_FALL_UNDER_LEVEL_INPUT * fall.now };
    let loses = |owner: &OwnerRates| owner.consume_rate < owner.produce_rate;
    // After a change, the members own other partitions than those whose past is known.
    (fall.before > least && case.changes.is_empty() && case.member_speeds.lagging_owners().any(loses))
        .then_some((fall, has_input_risen))
}

fn describe_fall(RateChange { before, now }: RateChange, has_input_risen: bool) -> String {
    let input = if has_input_risen { "" } else { ", at a level input" };
    format!("{}, down from at least {}{input}", rate(now), rate(before))
}

/// Most members read less than their partitions were read at before. More of them might only load a database further.
pub(in crate::diagnosis::cause) fn group_reads_less(case: &Case<'_>) -> Option<Found> {
    let (fall, has_input_risen) = proven_fall(case)?;
    if 2 * case.member_speeds.lagging_owners().count() <= case.member_speeds.owner_rates.len() {
        return None;
    }
    let why =
        format!("Its members became slower, or fewer: the late ones read {}", describe_fall(fall, has_input_risen));
    let found = Found::from_cause_and_action(
        why,
        "Check the database or API behind the group, and whether members are missing",
    );
    Some(
        case.with_quota_hint(found)
            .with_appended_sentence(EARLIER_OWNERS_HINT)
            .with_appended_sentence("If those are fine, add members.")
            .with_alternative_cause(&MORE_MEMBERS)
            .with_figure("output_before", fall.before)
            .with_figure("output", fall.now),
    )
}

/// One member reads less than before, and its input does not set it apart from its peers.
pub(in crate::diagnosis::cause) fn member_reads_less(case: &Case<'_>) -> Option<Found> {
    let (late, (fall, has_input_risen)) = case.member_speeds.sole_lagging_owner().zip(proven_fall(case))?;
    let mut peers = case.member_speeds.owner_rates.iter().filter(|owner| !owner.is_behind);
    if !peers.any(|peer| peer.produce_rate > fall.now) {
        return None;
    }
    let label = case.member_name(Some(late.member_index));
    let why = format!("{label} reads {}", describe_fall(fall, has_input_risen));
    let who = case.member_name_with_host(late.member_index);
    let action = format!("Take thread dumps of {who}: it, its records or what it calls got slower");
    Some(
        Found::from_cause_and_action(why, action)
            .with_appended_sentence(EARLIER_OWNERS_HINT)
            .with_names_to_shorten([&label])
            .with_named_member(&case.members[late.member_index])
            .with_cause_and_alternative(&SLOW_MEMBER, &SHARED_BOTTLENECK),
    )
}
