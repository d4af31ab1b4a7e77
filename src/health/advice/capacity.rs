//! Groups that read less than they receive, or seem to: whether more members would help, by what was tried.

use super::{
    CAPACITY, CONSUMER_GROUPS, COSTLY_RECORDS, Case, Evidence, Found, HOT_PARTITION, Needed, Partition, Remedy,
    Setting, TOO_SLOW, rate,
};
use crate::health::changes::Change;
use crate::health::lag_rise::{Flow, RiseCause};
use crate::health::tuning::{
    AGE_MARGIN, CHANGE_LEAD, COINCIDENT, MEASURABLE_GROWTH, OUTPUT_FELL, OUTPUT_FELL_CLEARLY, PATIENCE, SCALES,
    SMALLEST_BACKLOG,
};
use crate::health::verdict::Distance;
use crate::health::{Drain, Reason, Severity};
use crate::model::figures::{duration, plural};

fn is_late(case: &Case<'_>, drain: Drain) -> bool {
    match drain {
        Drain::Never => true,
        Drain::In(time) => time > case.drain_within,
        _ => false,
    }
}

/// Whether a backlog does not drain in time.
pub(super) fn lacks_capacity(case: &Case<'_>) -> bool {
    case.totals.lag >= SMALLEST_BACKLOG && case.is_behind() && is_late(case, case.drain)
}

/// The rates before and during the rise of the lag, if it rose because the output fell, and the change at that time.
pub(super) fn fall_of_output<'a>(case: &'a Case<'_>) -> Option<(Flow, Flow, Option<&'a Change>)> {
    let rise =
        case.context.lag_rise.as_ref().filter(|it| matches!(it.cause, RiseCause::OutputDown | RiseCause::Both))?;
    let is_near = |it: &&Change| (it.began.minus(COINCIDENT.0)..=it.ended.plus(COINCIDENT.1)).contains(&rise.began);
    // Between two rare commits, the output seems to be 0.
    let before = rise.before.filter(|before| 0.0 < rise.during.output && rise.during.output < before.output)?;
    Some((before, rise.during, case.context.changes.iter().find(is_near)))
}

/// The input before and during the rise of the lag, if it rose for that reason alone.
pub(super) fn rise_of_input(case: &Case<'_>) -> Option<(f64, f64)> {
    let rise = case.context.lag_rise.as_ref().filter(|it| it.cause == RiseCause::InputUp)?;
    Some((rise.before?.input, rise.during.input)).filter(|(before, during)| *before < OUTPUT_FELL_CLEARLY * during)
}

pub(crate) const WAITS_ON_PURPOSE: Remedy = Remedy {
    name: "waits_on_purpose",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: TOO_SLOW,
    find: waits_on_purpose,
    #[cfg(test)]
    docs: "The age of its records is steady in a whole topic, or its [framework](#frameworks) waits by design. Not if \
           the group was fine until its lag rose. The advice has the configuration that accepts this age, and silences \
           advice on capacity. A group that reads exactly as much as it receives looks the same, until more members \
           leave the age as it is. Figures: `level_ms`. Settings: `time-lag`.",
};

fn waits_on_purpose(case: &Case<'_>) -> Option<Found> {
    let level = case.judgement.reasons.iter().find_map(|finding| match finding.reason {
        Reason::Distance(Distance::Steady { level, .. }) if case.backlogs().any(|(_, it)| it.may_wait) => Some(level),
        _ => None,
    });
    let is_growing = case.judgement.severity == Severity::Critical;
    let level = level.filter(|_| !is_growing);
    let scaled = case.scale_out().filter(|change| change.after.is_some());
    let level = level.filter(|_| !scaled.is_some_and(Change::has_helped));
    let (why, is_proven) = match (case.framework.waits, scaled.map(|change| change.members)) {
        _ if !TOO_SLOW.contains(&case.reason()?) => return None,
        (Some(why), _) if !(is_growing && case.members.is_empty()) => (why.to_owned(), true),
        _ if level.is_none() => return None,
        (_, Some((from, to))) => {
            (format!("The age is the same with {to} members as with {from}: it waits on purpose"), true)
        }
        _ => ("It waits on purpose, or reads just as much as arrives".to_owned(), false),
    };
    let action = match level {
        Some(_) if is_proven => "Set its time-lag in [[thresholds.group]]".to_owned(),
        Some(_) => "Add a member. If the delay is intended, set its time-lag in [[thresholds.group]]".to_owned(),
        None if is_growing => "Check the consumer's log: the age grows beyond any fixed delay".to_owned(),
        None => "Nothing, while the age stays near its delay".to_owned(),
    };
    let found = Found::because(why, action).figures([("level_ms", level)]).silencing(CAPACITY);
    let found = level.into_iter().fold(found, |found, level| case.accepting(found, level + AGE_MARGIN));
    Some(if is_proven { found } else { found.or_else(&MORE_MEMBERS) })
}

pub(crate) const AWAIT_EFFECT: Remedy = Remedy {
    name: "await_effect",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: TOO_SLOW,
    find: await_effect,
    #[cfg(test)]
    docs: "Members were added or replaced, or the assignor changed, less than 5 min ago, and the throughput since \
           is not known yet. Silences advice on capacity, whose figures are from before. Figures: `ago_ms`.",
};

fn await_effect(case: &Case<'_>) -> Option<Found> {
    let change = case.tried().next().filter(|change| change.after.is_none() && change.members.1 >= change.members.0)?;
    let ago = Some(case.now.since(change.ended)).filter(|ago| *ago < PATIENCE && case.is_behind())?;
    let text = format!("Wait: the effect of the last change ({}) is not measured yet.", change.describe("to"));
    Some(Found::new(text).figure("ago_ms", ago).silencing(CAPACITY))
}

pub(crate) const SLOW_DEPLOYMENT: Remedy = Remedy {
    name: "slow_deployment",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: TOO_SLOW,
    find: slow_deployment,
    #[cfg(test)]
    docs: "All members were replaced, the output fell then, and the lag does not drain in time. It ends with the \
           next deployment. Figures: `ago_ms`, `output_before`, `output`.",
};

fn slow_deployment(case: &Case<'_>) -> Option<Found> {
    let last = case.context.changes.iter().rfind(|change| change.is_deployment() && lacks_capacity(case));
    let last = last.filter(|_| !were_faster(case, OUTPUT_FELL_CLEARLY))?;
    let at_rise = fall_of_output(case).filter(|(.., change)| *change == Some(last));
    let at_rise = at_rise.map(|(before, during, _)| (before.output, during.output));
    // Members that all have a backlog work at their limit. Before, they did only if that was during the incident.
    let share = if last.is_in_open_incident { OUTPUT_FELL_CLEARLY } else { OUTPUT_FELL };
    let is_limit = is_saturated(case) && last.members.1 >= last.members.0 && fall_of_output(case).is_none();
    let below_before = last.before.zip(last.after).filter(|(before, after)| *after < share * before);
    let (before, after) = at_rise.or(below_before.filter(|_| is_limit || last.is_in_open_incident))?;
    let ago = case.now.since(last.ended);
    let why = format!("Output fell from {} to {} with the deployment {} ago", rate(before), rate(after), duration(ago));
    let (doubt, other) = slowness_elsewhere(case);
    let found = Found::because(why, "Roll it back, or find what made it slower".to_owned());
    let found = found.adding(&format!("If the old version is as slow, check {doubt}.")).or_else(other);
    let found = found.figure("ago_ms", ago);
    Some(found.figure("output_before", before).figure("output", after).silencing(CAPACITY))
}

pub(crate) const SHARED_LIMIT: Remedy = Remedy {
    name: "shared_limit",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: TOO_SLOW,
    find: shared_limit,
    #[cfg(test)]
    docs: "The members grew by a third or more, each got slower, and the total followed by less than a third of that \
           growth. Silences advice on capacity. Until that was tried, a shared limit is only the second cause of other \
           advice. If only some members are behind, costly records are its second cause. Figures: `members_before`, \
           `members`, `output_before`, `output`.",
};

fn shared_limit(case: &Case<'_>) -> Option<Found> {
    let (working, busy) = (case.owners(|_, _| true).len(), case.owners(|_, it| it.exists && !it.may_wait).len());
    let mut tried = case.tried().filter(|change| change.members.0 > 0);
    let (change, (from, to)) = tried.find_map(|change| Some((change, case.owners_added(change)?)))?;
    let (before, after) = (change.before?, change.after?);
    let growth = to as f64 / from as f64 - 1.0;
    // A member that is as fast as before, beside others with little to do, shows a skew.
    let fastest = case.members.iter().filter_map(|member| member.capacity).fold(0.0, f64::max);
    let is_slower = fastest < f64::midpoint(before / from as f64, before / to as f64);
    // One member that is behind may have costly records.
    let got_slower = busy > from || (is_slower && busy > 1 && 2 * busy >= from);
    let has_scaled = after >= before * (1.0 + SCALES * growth);
    if growth < MEASURABLE_GROWTH - f64::EPSILON || has_scaled || !got_slower || !lacks_capacity(case) {
        return None;
    }
    let more = if OUTPUT_FELL * after > before { "little more" } else { "no more" };
    let why = format!("{to} members read {more} than {from} did ({})", rate(after));
    let found = Found::because(why, format!("Check the database or API behind them, or {}", case.quota()));
    let found = match case.backlogs().max_by_key(|(_, it)| it.age) {
        Some((oldest, _)) if case.falling_behind().len() < working || case.context.slow_member.is_some() => {
            let doubt = format!("If those are fine, the records of {} cost more.", oldest.name());
            found.adding(&doubt).naming([&oldest.topic]).or_else(&COSTLY_RECORDS)
        }
        _ => found,
    };
    let found = found.figure("members_before", from).figure("members", to).figure("output_before", before);
    Some(found.figure("output", after).checked_by(case.quota_command()).silencing(CAPACITY))
}

/// Whether every member that has partitions has a backlog.
fn is_saturated(case: &Case<'_>) -> bool {
    case.owners(|_, backlog| backlog.exists) == case.owners(|_, _| true)
}

/// Whether most members that fall behind read less than this share of what they have kept up with. Then their version
/// is not what made them slow.
fn were_faster(case: &Case<'_>, share: f64) -> bool {
    let behind = case.falling_behind();
    2 * behind.iter().filter(|member| case.former_rate(**member, share).is_some()).count() > behind.len()
}

/// What can slow a group down without any change to it.
pub(super) fn slowness_elsewhere(case: &Case<'_>) -> (String, &'static Remedy) {
    // Costly records would have made the new member slow.
    if case.alone_behind().is_some() && !case.has_replaced_in_vain() {
        ("the cost of the records that wait".to_owned(), &COSTLY_RECORDS)
    } else {
        (format!("the database or API behind it, or {}", case.quota()), &SHARED_LIMIT)
    }
}

/// Whether the group reads less than before its lag rose, with neither less to read nor another set of members.
pub(super) fn has_slowed(case: &Case<'_>) -> bool {
    let total = |of: fn(&Partition<'_>) -> Option<f64>| case.partitions.iter().map(of).sum::<Option<f64>>();
    let before = case.context.lag_rise.as_ref().and_then(|rise| rise.before);
    let is_lower = before.zip(total(|it| it.consumed)).is_some_and(|(before, now)| {
        now < OUTPUT_FELL * before.output
            && (is_saturated(case) || total(|it| it.written) >= Some(OUTPUT_FELL * before.input))
    });
    let fell = fall_of_output(case).filter(|(before, during, _)| during.output < OUTPUT_FELL * before.output);
    let has_shrunk = case.context.changes.last().is_some_and(|change| change.members.1 < change.members.0);
    were_faster(case, OUTPUT_FELL) || fell.map_or(is_lower && !has_shrunk, |(.., change)| change.is_none())
}

/// Adds the second cause that advice on members and partitions must admit: that the members have become slower.
pub(super) fn unless_slowed(case: &Case<'_>, found: Found) -> Found {
    let deployment = case.context.changes.iter().rfind(|change| change.is_deployment());
    let at_fall = fall_of_output(case).and_then(|(.., change)| change);
    // A group that waits on purpose is in its incident long before any deployment.
    let is_recent = |change: &Change| {
        case.now.since(change.ended) <= CHANGE_LEAD && !has_slowed(case) && rise_of_input(case).is_none()
    };
    let deployment = deployment.filter(|it| it.precedes_open_incident || at_fall == Some(*it) || is_recent(it));
    let deployment = deployment.filter(|_| !were_faster(case, OUTPUT_FELL_CLEARLY));
    let (doubt, other) = match deployment.map(|it| duration(case.now.since(it.ended))) {
        Some(ago) => {
            (format!("Or the deployment {ago} ago made it slower: compare its time per record"), &SLOW_DEPLOYMENT)
        }
        None if has_slowed(case) => {
            let (doubt, other) = slowness_elsewhere(case);
            (format!("But its output fell: first check {doubt}"), other)
        }
        None if case.has_replaced_in_vain() => {
            let (doubt, other) = slowness_elsewhere(case);
            (format!("But a new member changed nothing: first check {doubt}"), other)
        }
        None => return found,
    };
    let brief = found.brief.clone().map(|(cause, action)| (cause, format!("{action}. {doubt}")));
    Found { brief, ..found }.adding(&format!("{doubt}.")).or_else(other)
}

pub(crate) const MORE_MEMBERS: Remedy = Remedy {
    name: "more_members",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: TOO_SLOW,
    find: more_members,
    #[cfg(test)]
    docs: "The lag of at least 50 records never drains, or takes longer than `--drain-within`, and no cheaper \
           [option](#options) clears it in time. lagtop simulates each number of members with the group's own \
           assignor. A new member gets the median capacity, and the numbers plan with 85 % of each. More than twice \
           the members is advised in a first step that shows whether the group scales. Not while the effect of the \
           last new members is unknown, or none although all are busy. Figures: `members`, `most`, `drain_within_ms`, \
           `to_fall` and `in_time` (the members that shrink the lag, and that clear it in time), `first_step`. \
           Settings: `tasks.max`, `num.stream.threads`.",
};

fn more_members(case: &Case<'_>) -> Option<Found> {
    let better = case.plan.as_ref().filter(|plan| plan.gains).map(|plan| plan.drain);
    if !lacks_capacity(case) || better.is_some_and(|drain| matches!(drain, Drain::In(_)) && !is_late(case, drain)) {
        return None;
    }
    let has_added_nothing = is_saturated(case) && case.scale_out().is_some_and(|it| it.after <= it.before);
    if has_added_nothing || case.has_unmeasured_scale_out() {
        return None;
    }
    let Needed { to_fall, in_time, most } = case.planner.needed(case.drain_within)?;
    let now = case.members.len();
    let within = duration(case.drain_within);
    let text = match (to_fall.filter(|_| case.drain == Drain::Never), in_time) {
        (Some(fall), Some(done)) if fall < done => {
            format!("{fall} members would shrink the lag, {done} would clear it within {within} (now {now}).")
        }
        (_, Some(done)) => format!("{done} members would clear the lag within {within} (now {now})."),
        (Some(fall), None) => {
            format!(
                "{fall} members would shrink the lag (now {now}). With only {most} partitions, no number of members \
                     clears it within {within}."
            )
        }
        (None, None) if case.drain == Drain::Never => {
            format!(
                "Add partitions and members, or speed up the consumers: with {}, no number of members keeps up.",
                plural(most, "partition")
            )
        }
        (None, None) => {
            format!(
                "Speed up the consumers: even one for each of the {most} partitions would not clear the lag within \
                     {within}."
            )
        }
    };
    let mut found = Found::new(text).figure("members", now).figure("most", most);
    if let Some(setting) = case.framework.member_count {
        found = found.adding(&format!("Members are added with {setting}.")).setting(Setting::named(setting));
    }
    let has_scaled = case.scale_out().is_some_and(Change::has_helped);
    let goal = in_time.or(to_fall).unwrap_or(usize::MAX);
    let step = Some((2 * now).min(most)).filter(|step| now < *step && *step < goal && case.scale_out().is_none());
    if !has_scaled {
        found = unless_slowed(case, found);
    }
    if to_fall.is_none() && case.drain == Drain::Never {
        found = found.or_else(&HOT_PARTITION);
    }
    if let Some(step) = step {
        found = found
            .adding(&format!("Try {step} first: unless the total rises too, the limit is shared."))
            .or_else(&SHARED_LIMIT);
    }
    let figures = [("to_fall", to_fall), ("in_time", in_time), ("first_step", step)];
    Some(found.figure("drain_within_ms", case.drain_within).figures(figures))
}
