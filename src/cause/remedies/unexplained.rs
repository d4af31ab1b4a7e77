//! Where to look if no remedy explains a verdict.

use std::sync::Arc;

use crate::cause::case::absences::short_lived;
use crate::cause::case::speeds::{Shift, is_overloaded};
use crate::cause::{Answers, CONSUMER_GROUPS, Case, Evidence, Found, Remedy, SILENT_MEMBERS, STUCK_RECORD};
use crate::model::GroupKind;
use crate::model::figures::{count, duration, plural, rate};
use crate::rank::{Severity, Verdict};
use crate::rebalances::{CauseKind, Rebalance};
use crate::tuning::MOSTLY_SILENT;
use crate::view;

/// The first step for any verdict that is trouble.
pub(crate) fn place_to_look(verdict: Verdict) -> Option<&'static str> {
    Some(match verdict {
        Verdict::Stalled | Verdict::Stopped => "Check the consumers' logs for the partitions that stand still",
        Verdict::Lagging => "Look for slow calls or retries in the members' logs",
        Verdict::Rewound => "Find out who moved the offsets back: a reset, a seek, or a restart from a checkpoint",
        Verdict::Rebalancing => "Check the logs of the members that leave or do not join, and whether they restart",
        Verdict::Unknown => "Watch the next commits, and check the consumers' logs meanwhile",
        Verdict::CatchingUp => "Check that the partitions that wait move when their turn comes",
        Verdict::Empty | Verdict::Ok => return None,
    })
}

pub(crate) const WHERE_TO_LOOK: Remedy = Remedy {
    name: "where_to_look",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Any,
    #[cfg(test)]
    docs: "The severity is warn or critical, and nothing points to one cause. It says what was seen, and where a cause may \
           show: the host of members that stay for seconds, or the locks of a share group. Figures: `cause`, `member`.",
};

pub(in crate::cause) fn where_to_look(case: &Case<'_>) -> Option<Found> {
    let judgement = &case.judgement;
    let place = place_to_look(judgement.verdict).filter(|_| judgement.severity <= Severity::Warn)?;
    let place = place_for_these_members(case).unwrap_or_else(|| place.to_owned());
    let rates = case.rates.consumed.zip(case.rates.written);
    let seen =
        rates.map(|(read, input)| format!(" It reads {}; {} arrive.", rate(read.per_second), rate(input.per_second)));
    let found = Found { text: format!("Cause unknown.{} {place}.", seen.unwrap_or_default()), ..Found::new(place) };
    let found = if judgement.verdict == Verdict::Rewound { found } else { case.unless_throttled(found) };
    let status = case.framework.status(&case.id);
    Some(status.into_iter().fold(found, |found, status| found.adding(&format!("Begin with {status}."))))
}

/// A nearer place to look, by what is known about the members.
fn place_for_these_members(case: &Case<'_>) -> Option<String> {
    if case.kind == GroupKind::Share && (case.has_stopped() || case.judgement.verdict == Verdict::Lagging) {
        // Records whose lock has expired are delivered again, so the members work and the group gets nowhere.
        return Some(
            "Check whether a batch outlasts share.record.lock.duration.ms; if so, lower max.poll.records".to_owned(),
        );
    }
    let worst = case.judgement.lead().and_then(|lead| case.partitions.get(lead.partition?));
    if let Some(row) = worst
        && case.simple
        && row.commit.is_none()
    {
        // A consumer that assigns itself is not told about added partitions.
        return Some(format!("Check whether its consumers are assigned {}, which has no commit", row.name()));
    }
    if case.judgement.verdict != Verdict::Rebalancing {
        return None;
    }
    if let Some((host, members)) = short_lived(case, case.now) {
        let host = view::host(host)?;
        return Some(format!(
            "Look for a health check or a crash loop on {host}: {members} members from there stayed for seconds"
        ));
    }
    let recent = case.rebalances.list.iter().take_while(|it| case.now.since(it.ended) <= case.storm.window);
    // Polls miss a member that comes and goes between two of them.
    if !recent.clone().all(|rebalance| rebalance.log.is_some() && rebalance.gone.count == 0) {
        return None;
    }
    // A classic generation lists all members and subscriptions. If none differs, a member has asked for it.
    let is_rejoin = |rebalance: &&Arc<Rebalance>| rebalance.causes.iter().all(|cause| cause.kind == CauseKind::Untold);
    if case.kind == GroupKind::Classic && 2 * recent.clone().filter(is_rejoin).count() > recent.count() {
        return Some(
            "Search the members' logs for why one keeps rejoining: members and topics are unchanged".to_owned(),
        );
    }
    case.rebalances.ongoing.is_none().then(|| "No member left, so check what was added or reconfigured".to_owned())
}

/// A member that commits nothing has no speed. It would pass for the slowest one, although it may hang.
pub(in crate::cause) fn silence(case: &Case<'_>) -> Option<Found> {
    let member = case.speeds.alone_behind().filter(|owner| case.members[owner.member].capacity.is_none())?.member;
    let owned = || case.partitions.iter().filter(|row| row.owner == Some(member) && row.input() > Some(0.0));
    let lasting = owned().map(|row| row.signs.silent).min()?;
    let is_silent =
        owned().all(|row| lasting >= row.age().mul_f64(MOSTLY_SILENT)) || owned().all(|row| row.output() == Some(0.0));
    if !is_silent
        || owned().any(|row| !row.has_backlog())
        || !case.is_watched
        || case.judgement.severity > Severity::Warn
    {
        return None;
    }
    let label = case.label(Some(member));
    let why = format!("{label} has committed nothing for {}", duration(lasting));
    let action = format!("Take a thread dump of {label}: it hangs, waits at a record, or is in a long batch");
    let found = Found::because(why, action).either(&SILENT_MEMBERS, &STUCK_RECORD).naming([&label]);
    let found = case.unless_throttled(found);
    Some(found.figures([("member", case.members.get(member).map(|who| &who.id))]))
}

/// Members that lack capacity, but may also have got slower. New members or keys would cure only the first.
pub(in crate::cause) fn overload_or_slowdown(case: &Case<'_>) -> Option<Found> {
    if !is_overloaded(case) || case.judgement.severity > Severity::Warn {
        return None;
    }
    let why = if let Some(Shift { before, now }) = case.speeds.shortfall() {
        format!("Members that are behind read {}, and have kept up with {}", rate(now), rate(before))
    } else if case.is_unevenly_assigned() {
        // Other members have room, whether or not the new version is slower.
        return None;
    } else {
        let deployment = case
            .changes
            .last()
            .filter(|change| change.replaces_all() && change.precedes_open_incident && !case.grew_before(change))?;
        let load = if case.more_input().is_some() { "Its input rose" } else { "More arrives than it reads" };
        let also = if deployment.is_deployment() { "it was also deployed" } else { "all members also left and joined" };
        format!("{load}, but {also} {} ago", duration(case.now.since(deployment.ended)))
    };
    let found = Found::because(why, "Check whether a record takes longer than before");
    Some(found.adding("If not, it needs more members or another assignment."))
}

/// Some members are behind and others are not, and the cure depends on records that the group may never read.
pub(in crate::cause) fn unknown_start(case: &Case<'_>) -> Option<Found> {
    let is_uneven = case.speeds.owners.iter().any(|owner| !owner.is_behind);
    if is_uneven && case.judgement.severity <= Severity::Warn { ask_for_start(case) } else { None }
}

pub(super) fn ask_for_start(case: &Case<'_>) -> Option<Found> {
    let (partitions, records) = case.possible_backlog()?;
    let why = format!(
        "It may or may not read {} records in {} without a commit",
        count(records),
        plural(partitions, "partition")
    );
    let setting = case.client.dialect().offset_reset;
    Some(Found::because(why, format!("Look up its {setting}, and pass that as --assume-reset to get a forecast")))
}
