//! Puts a check before the cure of an overload, if lagtop has not seen how the overload began.
//!
//! Members that receive 400 records a second and read 300 look the same whether their input rose from 200, or their
//! database slowed them down from 500. More members or new keys cure only the first. So those steps need evidence that
//! the load is at fault, and a lack of evidence for a slowdown is none.

use super::late_start::EARLIER_OWNERS_HINT;
use crate::diagnosis::cause::case::speeds::{OwnerRates, RateChange};
use crate::diagnosis::cause::catalog::{SHARED_BOTTLENECK, SKEWED_LAG, WHERE_TO_LOOK};
use crate::diagnosis::cause::input_past::MemberPast;
use crate::diagnosis::cause::what_changed::TimelineEvent;
use crate::diagnosis::cause::{Advice, Case, CauseProvenance, Found};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::tuning::{COMPLETE, PATIENCE, RATE_RISE_FACTOR};
use crate::model::Name;
use crate::model::figures::rate;

/// A commit leaves out the batch in progress. In a past of fewer batches, that would hide a fall.
const MIN_BATCHES_IN_PAST: u32 = 20;

/// Why the members may have slowed down.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::cause) enum Doubt {
    /// Their partitions were probably read faster before.
    Fall(RateChange),
    /// Timestamps show the past of their input, and it has no rise that would explain the backlog.
    NoRise,
    /// lagtop has hardly seen them keep up, and nothing shows why they no longer do.
    UnknownPast,
}

impl Doubt {
    /// Whether evidence speaks for a slowdown, and does not merely fail to rule one out.
    pub(in crate::diagnosis::cause) fn points_to_slowdown(self) -> bool {
        self != Self::UnknownPast
    }
}

/// Returns `cure` if the load is shown to be at fault, and else a check that names `cure` as the step after it.
pub(in crate::diagnosis::cause) fn check_before_cure(case: &Case<'_>, cure: Advice) -> Advice {
    let Some(doubt) = doubt_about_load(case) else { return with_note_on_unseen_speed(case, cure) };
    let step = "Check the database, deployments and lost members";
    let check = if let Doubt::Fall(RateChange { before, now }) = doubt {
        let why = format!(
            "Late members read {}, and their partitions were probably once read at {}",
            rate(now),
            rate(before)
        );
        Found::from_cause_and_action(why, step).with_appended_sentence(EARLIER_OWNERS_HINT)
    } else {
        // Without a sentence of its own, the summary gives the measured rates.
        let unknown = "lagtop saw no rise in input, and does not know the members' usual speed".to_owned();
        Found { cause_summary: None, ..Found::from_cause_and_action(unknown, step) }
    };
    let check = case
        .with_quota_hint(check)
        .with_appended_sentence(&format!("If the members are as fast as usual: {}", cure.text()))
        .with_figure("cause", &Name::new(SHARED_BOTTLENECK.name))
        .with_figure("alternative", &Name::new(cure.remedy));
    // The forecasts rest on the present speeds, so the cure's option stays marked and its plan stays on the screen.
    let found = Found {
        names_to_shorten: cure.found.names_to_shorten,
        advised_option: cure.found.advised_option,
        cause_provenance: Some(CauseProvenance::Unknown),
        doubt_about_cure: Some(doubt),
        ..check
    };
    Advice { remedy: WHERE_TO_LOOK.name, source: WHERE_TO_LOOK.source, found }
}

/// Timestamps can show that the input rose, but not that the members are as fast as they were before it.
fn with_note_on_unseen_speed(case: &Case<'_>, cure: Advice) -> Advice {
    // Moving partitions to members with room helps either way, and a scale-out has tested the members.
    let is_right_anyway = cure.is_from_remedy(&SKEWED_LAG) || case.last_scale_out().is_some();
    let was_never_faster = || case.member_speeds.lagging_owners().any(|owner| has_never_kept_up(case, owner));
    if is_right_anyway || case.incident().is_none() || was_seen_keeping_up(case) || was_never_faster() {
        return cure;
    }
    let found = cure.found.with_appended_sentence("lagtop has not seen it keep up, so it may also have slowed down.");
    Advice { found: found.with_alternative_cause(&SHARED_BOTTLENECK), ..cure }
}

/// Records take minutes to become late, so a group that is OK at lagtop's start may have slowed before it.
fn was_seen_keeping_up(case: &Case<'_>) -> bool {
    case.incident().is_some_and(|incident| {
        let needed = case.context.monotonic_now.since(incident.began) + PATIENCE;
        !incident.or_earlier && case.partitions.iter().any(|row| row.signs.watched >= needed)
    })
}

fn doubt_about_load(case: &Case<'_>) -> Option<Doubt> {
    let incident = case.incident()?;
    let incident_age = case.context.monotonic_now.since(incident.began);
    // A member that gains on its backlog is fast enough, whatever made that backlog.
    let gains = |owner: &OwnerRates| owner.consume_rate_under_backlog > Some(owner.produce_rate);
    let losing: Vec<&OwnerRates> = case.member_speeds.lagging_owners().filter(|owner| !gains(owner)).collect();
    // A job that commits without members, as Flink does, shows only whether it gains as a whole.
    let is_gaining = if case.commits_without_members() {
        matches!(case.forecast.drain_time, Drain::In(_))
    } else {
        losing.is_empty()
    };
    // A scale-out is a better test than any past, and one that has not helped has a remedy of its own.
    if is_gaining || case.last_scale_out().is_some() {
        return None;
    }
    let with_past: Vec<(f64, MemberPast)> =
        losing.iter().filter_map(|owner| owner.consume_rate_under_backlog.zip(past_of(case, owner))).collect();
    // A fall that the commits prove has already been named as the cause. To put a check first, a likely one is enough:
    // most groups keep up with their input until it rises.
    let earlier_speed = |past: &MemberPast| past.proven_throughput.max(past.input_before_rise.unwrap_or(0.0));
    let speeds = RateChange {
        before: with_past.iter().map(|(_, past)| earlier_speed(past)).sum(),
        now: with_past.iter().map(|(speed, _)| speed).sum(),
    };
    if speeds.before > RATE_RISE_FACTOR * speeds.now {
        return Some(Doubt::Fall(speeds));
    }
    // A rise that came after lagtop had found the group behind leaves open why it was behind.
    let came_in_time = |rise: &TimelineEvent| !incident.or_earlier || case.now.since(rise.at) >= incident_age;
    let has_input_risen = case.produce_rate_rise_event().is_some_and(came_in_time)
        || with_past.iter().any(|(_, past)| past.input_before_rise.is_some());
    let is_load_at_fault = has_input_risen
        // Other members have room for the load, whether or not the group was faster once.
        || case.is_unevenly_assigned()
        || losing.iter().any(|owner| has_never_kept_up(case, owner));
    if was_seen_keeping_up(case) || is_load_at_fault {
        return None;
    }
    Some(if with_past.is_empty() { Doubt::UnknownPast } else { Doubt::NoRise })
}

fn past_of(case: &Case<'_>, owner: &OwnerRates) -> Option<MemberPast> {
    case.input_past()?.of_member(&case.members[owner.member_index].id)
}

/// Whether the member's partitions have received too much since their first record, and were never read faster. A
/// shorter past proves nothing, because a slowdown may be older.
fn has_never_kept_up(case: &Case<'_>, owner: &OwnerRates) -> bool {
    let Some(speed) = owner.consume_rate_under_backlog else { return false };
    let Some(past) = past_of(case, owner) else { return has_only_just_begun(case, owner.member_index, speed) };
    let batch_time = case.batch_time(owner.member_index).unwrap_or_default();
    let is_whole_life = past.has_first_records && past.known_for >= MIN_BATCHES_IN_PAST * batch_time;
    // A speed from a few commits is too rough to prove a fall, and just as little does it rule one out.
    let least_speed = case.speed_measurement(owner.member_index).range.map_or(speed, |range| range.min);
    let was_never_faster = past.proven_throughput <= RATE_RISE_FACTOR * least_speed;
    past.mean_input > speed && was_never_faster && is_whole_life
}

/// Whether the member has read nearly everything up to its commits while lagtop watched. A topic that new has no past.
fn has_only_just_begun(case: &Case<'_>, member: usize, speed: f64) -> bool {
    let rows = case.partitions_of(member);
    let read: f64 = rows.clone().filter_map(|row| row.commit).map(|offset| offset as f64).sum();
    let watched = rows.map(|row| row.signs.watched).max().unwrap_or_default();
    read <= RATE_RISE_FACTOR * speed * (watched + COMPLETE).as_secs_f64()
}
