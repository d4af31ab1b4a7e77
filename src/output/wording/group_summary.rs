//! A group in three lines that can be read out on a call: what is wrong, why, and what to do. Nothing is said twice, and
//! nothing repeats the title above.

use std::fmt::Write as _;

use crate::diagnosis::assessment::{FloorFinding, PageReason, SeverityReason};
use crate::diagnosis::cause::catalog::NO_INPUT;
use crate::diagnosis::cause::figures::{Cause, SpeedCause, StopCause, WaitCause};
use crate::diagnosis::cause::lag_rise::{LagRise, RiseCause};
use crate::diagnosis::cause::{Advice, SupportingFactKind, generic_first_step};
use crate::diagnosis::evidence::{Drain, TimeLag, TimeLagLimit};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::COMPLETE;
use crate::diagnosis::verdict::{Distance, Finding, Position, Reason, Remark, Silence, Unresolved, Unused, rules};
use crate::diagnosis::view::GroupView;
use crate::model::{Name, Problem, Tense, Wall};
use crate::output::look::Look;
use crate::output::wording::advice;
use crate::output::wording::figures::{and_more, capital, count, duration, plural, rate};
use crate::output::wording::member;
use crate::output::wording::rebalance;
use crate::output::wording::verdict::{self, needs};

/// The greatest width of a member's name, and of a partition's topic.
const PART: usize = 60;
/// The most reasons for idle members.
const OTHERS: usize = 2;

/// The summary of a group. No text ends in a full stop.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Summary {
    pub what: String,
    /// `None` if nothing is wrong, or if the data is old.
    pub why: Option<String>,
    pub action: Option<String>,
    /// Whether `action` asks for something, or only says that there is no advice.
    pub is_actionable: bool,
    /// How many pieces of advice `action` leaves out.
    pub more_advice: usize,
    /// Further facts, the most important first.
    pub also: Vec<String>,
    /// Facts that add only a figure or a time to Why. They are left to the details.
    pub elaborations: Vec<String>,
}

impl Summary {
    /// All texts with their labels.
    pub(crate) fn fields(&self) -> impl Iterator<Item = (&'static str, &str)> {
        let main = [("What", Some(&self.what)), ("Why", self.why.as_ref()), ("Do", self.action.as_ref())];
        let main = main.into_iter().filter_map(|(label, text)| Some((label, text?.as_str())));
        main.chain(self.also.iter().map(|fact| ("Also", fact.as_str())))
    }
}

pub(crate) const NO_CAUSE: &str = "Cause unknown";
const RECOVERY_FAILED: &str = "The recovery failed";
/// A member with this many times the mean lag explains the lag of its group.
const SKEWED: f64 = 1.5;

/// Summarises a group. Unless it is `fresh`, there is no advice: advice on old figures is worse than none.
pub(crate) fn summary(group: &GroupView, fresh: bool, now: Option<Wall>, look: &Look) -> Summary {
    let verdict = group.judgement.verdict;
    let step = fresh.then(|| advice::next_step(group, look)).flatten();
    let is_rebalancing = group.rebalances.frequency.storm.is_some() || verdict == Verdict::Rebalancing;
    let is_quiet = (verdict::is_quiet(group) || group.is_dormant()) && !is_rebalancing;
    let mut facts = facts(group, fresh, now, look);
    // The answer to a question about more input is no step against trouble.
    let has_cause = !is_quiet || (step.is_some() && group.traffic().is_none());
    let why = if fresh && has_cause { take_why(group, &mut facts, look) } else { None };
    let why = match why {
        Some(cause) if group.has_failed_recovery() => Some(format!("{RECOVERY_FAILED}. {cause}")),
        why => why,
    };
    let deadline = now.and_then(|now| super::deadlines::loss_within_a_day(group, now, &look.zone));
    let repetitions = facts.extract_if(.., |(kind, _)| why.is_some() && repeats(group, *kind));
    let elaborations = repetitions.map(|(_, fact)| without_stop(&fact)).collect();
    let mut also: Vec<String> = facts.into_iter().map(|(_, fact)| fact).collect();
    // Housekeeping comes last, unless there is nothing else to do.
    let housekeeping = advice::split(group).1.iter().filter(|_| fresh).map(|it| advice::sentence(it, look));
    let place = if step.is_some() { also.len() } else { 0 };
    also.splice(place..place, housekeeping);
    let action =
        step.as_ref().map(|step| without_stop(&step.action)).or_else(|| first_aid(group, look)).filter(|_| fresh);
    let no_advice = match verdict {
        _ if is_quiet => "Nothing",
        Verdict::CatchingUp => "Wait: it is catching up",
        Verdict::Ok if group.is_falling_behind() => "Watch it: it reads less than it receives",
        _ if group.judgement.completeness < 1.0 => "No advice yet",
        _ => "No advice",
    };
    Summary {
        what: what(group, fresh, look),
        why: why.as_deref().map(without_stop).map(|why| match deadline {
            Some(deadline) => format!("{why}. {deadline}"),
            None => why,
        }),
        is_actionable: action.is_some(),
        action: action.or_else(|| (fresh && verdict != Verdict::Unknown).then(|| no_advice.to_owned())),
        more_advice: step.map_or(0, |step| step.more),
        also: also.iter().map(|fact| without_stop(fact)).collect(),
        elaborations,
    }
}

/// Whether a fact mostly says again what the title or Why says.
fn repeats(group: &GroupView, kind: SupportingFactKind) -> bool {
    let cause = group.root_cause_advice();
    match kind {
        SupportingFactKind::Backlog => {
            let has_no_consumers = group.members.is_empty() && group.judgement.verdict == Verdict::Stopped;
            has_no_consumers
                || cause.zip(group.lag_rise.as_ref()).is_some_and(|(cause, rise)| has_rates_of_rise(cause, rise))
        }
        // The title counts them, and Why has their cause.
        SupportingFactKind::Rebalances => {
            group.judgement.verdict == Verdict::Rebalancing && group.rebalance_count_in_storm().is_some()
        }
        SupportingFactKind::Load => member_with_most_lag(group).is_some_and(|most| member_in_why(group) == Some(most)),
        _ => false,
    }
}

/// Whether the cause's own sentence has the two rates with which the lag rose.
fn has_rates_of_rise(cause: &Advice, rise: &LagRise) -> bool {
    match (&cause.found.cause, rise.cause) {
        (Cause::Wait(WaitCause::Draining { .. }), RiseCause::InputUp | RiseCause::OutputDown) => {
            cause.tells_how_lag_rose()
        }
        (
            Cause::Speed(
                SpeedCause::SlowerTogether { output_before, output, .. }
                | SpeedCause::SlowDeployment { output_before, output, .. },
            ),
            RiseCause::OutputDown,
        ) => {
            let of_rise = [rise.rates_before.map(|before| before.consume_rate), Some(rise.rates_during.consume_rate)];
            let shown = |rates: [Option<f64>; 2]| rates.map(|it| it.map(crate::model::figures::rate));
            shown([*output_before, *output]) == shown(of_rise)
        }
        _ => false,
    }
}

fn member_in_why(group: &GroupView) -> Option<usize> {
    let Some(cause) = group.root_cause_advice() else {
        // Why is then the sentence about the rebalance.
        let awaited = group.rebalances.ongoing.as_ref()?.waits_for.first()?;
        return group.members.iter().position(|member| member.id == awaited.who.id);
    };
    if cause.supporting_fact_kind() == SupportingFactKind::Load && !cause.has_own_why() {
        return Some(Imbalance::of(group)?.member());
    }
    // The sentence about a commit that one owner does not move names that owner.
    let of_stuck_commit = || match &cause.found.cause {
        Cause::Stop(StopCause::StuckCommit { partitions: Some(_), .. }) => {
            group.partitions[group.partition_named_by_cause()?].owner
        }
        _ => None,
    };
    let named = cause.member_id().and_then(|id| group.members.iter().position(|member| member.id == *id));
    named.or_else(of_stuck_commit)
}

fn member_with_most_lag(group: &GroupView) -> Option<usize> {
    let metrics = group.metrics.as_ref().filter(|metrics| metrics.largest_lag > 0)?;
    metrics.loads.iter().position(|load| load.lag == metrics.largest_lag)
}

/// What is uneven about a group whose members would catch up sooner under another assignment.
enum Imbalance {
    /// The member receives this many percent more than it can read.
    Load { member: usize, excess: f64, is_capacity_assumed: bool },
    /// The member is the last to catch up.
    Lag { member: usize },
}

impl Imbalance {
    fn of(group: &GroupView) -> Option<Self> {
        if !group.is_unevenly_assigned() {
            return None;
        }
        let (member, load) = group.current_member_loads().most_loaded_member()?;
        let excess = (100.0 * (load.produce_rate_over_capacity - 1.0)).round();
        if excess >= 1.0 {
            return Some(Self::Load { member, excess, is_capacity_assumed: load.is_capacity_assumed });
        }
        Some(Self::Lag { member: group.drains?.last? })
    }

    fn member(&self) -> usize {
        let (Self::Load { member, .. } | Self::Lag { member }) = self;
        *member
    }
}

/// All that is worth saying about a group, in the order of Also.
fn facts(group: &GroupView, fresh: bool, now: Option<Wall>, look: &Look) -> Vec<(SupportingFactKind, String)> {
    let rebalances = rebalance::sentence(group, now, look);
    let others = others(group, group.judgement.lead(), rebalances.is_some(), look);
    // Until the group catches up, Why has the change of pace.
    let is_recovering = group.judgement.verdict == Verdict::CatchingUp;
    let what_came_of_fix = advice::last_change(group, now, look)
        .or_else(|| is_recovering.then(|| group.new_pace())?.as_ref().map(super::why::new_pace));
    let first = [
        (SupportingFactKind::Other, what_came_of_fix.filter(|_| fresh)),
        (SupportingFactKind::Other, assumed_backlog(group)),
        (SupportingFactKind::Backlog, origin_of_backlog(group, now, look)),
        (SupportingFactKind::Load, largest(group, look)),
        (SupportingFactKind::Access, unseen_members(group)),
        (SupportingFactKind::Other, limit(group)),
        (SupportingFactKind::IdleMembers, idle(group)),
    ];
    let no_plan = group.no_plan().filter(|_| !verdict::is_quiet(group)).map(capital);
    let last = [
        (SupportingFactKind::Rebalances, rebalances),
        (SupportingFactKind::Access, problem(group)),
        (SupportingFactKind::Other, no_plan),
        (SupportingFactKind::Headroom, if fresh { super::headroom::sentence(group, now, look) } else { None }),
    ];
    let drawbacks = if fresh { super::plan::drawbacks(group) } else { Vec::new() };
    let drawbacks = drawbacks.iter().map(|drawback| (SupportingFactKind::Other, Some(capital(drawback))));
    let all = drawbacks
        .chain(first)
        .chain(others.into_iter().map(|fact| (SupportingFactKind::Other, Some(fact))))
        .chain(last);
    all.filter_map(|(subject, fact)| Some((subject, fact?))).collect()
}

fn origin_of_backlog(group: &GroupView, now: Option<Wall>, look: &Look) -> Option<String> {
    let before_start = group.input_rise_before_start().map(|rise| rise.describe(|wall| look.zone.time(wall, now)));
    before_start.or_else(|| group.lag_rise.as_ref().map(|rise| rise.describe(&look.zone, now)))
}

/// Words the group's cause: in that cause's own sentence, or by the fact that it is about.
fn take_why(group: &GroupView, facts: &mut Vec<(SupportingFactKind, String)>, look: &Look) -> Option<String> {
    let cause = group.root_cause_advice().or(advice::split(group).0.first());
    let is_unknown = cause.is_some_and(Advice::is_cause_unknown);
    let subject = match (cause.filter(|_| !is_unknown).map(Advice::supporting_fact_kind), group.judgement.verdict) {
        (Some(SupportingFactKind::Backlog), _) if verdict::is_quiet(group) => SupportingFactKind::Other,
        (Some(subject), _) => subject,
        // Without a cause, what was seen of the verdict takes its place.
        (None, Verdict::Unknown) => SupportingFactKind::Access,
        (None, verdict) if verdict == Verdict::Rebalancing || group.rebalance_count_in_storm().is_some() => {
            SupportingFactKind::Rebalances
        }
        (None, Verdict::Stopped) if group.members.is_empty() => SupportingFactKind::Rebalances,
        (None, _) => SupportingFactKind::Backlog,
    };
    let mut take = |subject| Some(facts.remove(facts.iter().position(|(other, _)| *other == subject)?).1);
    let seen = cause.and_then(|cause| advice::why(cause, look)).or_else(|| match subject {
        SupportingFactKind::Load => unevenness(group, Tense::Present, look),
        _ => take(subject),
    });
    // A step that answers the finding itself must not read like a guess. Why a group has no members is still open.
    let is_unexplained = is_unknown || cause.is_none() || group.members.is_empty();
    match seen
        .or_else(|| take(SupportingFactKind::Backlog))
        .or_else(|| match (flow(group), group.latest_change().filter(|_| is_unknown)) {
            (Some(flow), Some(change)) => Some(format!("{flow}. {change}")),
            (flow, change) => flow.or(change),
        })
        .or_else(|| take(SupportingFactKind::Load))
    {
        // The cause is not unknown, but still to come.
        seen if is_unexplained && group.awaited_commit().is_some() => {
            seen.or_else(|| Some(format!("{}/s arrive", rate(Some(group.rates.written?)))))
        }
        Some(seen) if is_unknown => Some(format!("{NO_CAUSE}. {seen}")),
        None if group.judgement.severity <= Severity::Warn && is_unexplained => Some(NO_CAUSE.to_owned()),
        seen => seen,
    }
}

fn without_stop(sentence: &str) -> String {
    sentence.strip_suffix('.').unwrap_or(sentence).to_owned()
}

/// What to do where no advice applies.
fn first_aid(group: &GroupView, look: &Look) -> Option<String> {
    if let Some(mut awaited) = group.awaited_commit() {
        awaited.member = Name::new(look.name(&awaited.member, PART));
        return Some(awaited.to_string());
    }
    match group.judgement.verdict {
        _ if group.has_dormant_backlog() => Some(super::folded::DORMANT_STEP.to_owned()),
        Verdict::CatchingUp => group
            .plan_options()
            .helpful_options_best_first()
            .find(|option| !group.is_second_change_needless(option.drain.drain))
            .map(|best| format!("Wait. Faster: {}", super::plan::option(best))),
        verdict => {
            let remedy = group.problems.iter().find_map(Problem::remedy).filter(|_| verdict == Verdict::Unknown);
            let place = generic_first_step(verdict).filter(|_| group.judgement.severity <= Severity::Warn);
            remedy.map(|remedy| capital(&remedy)).or(place.map(str::to_owned))
        }
    }
}

/// The first thing that could not be read. The remedy for an unknown group is its [`first_aid`].
fn problem(group: &GroupView) -> Option<String> {
    let mut first = group.problems.first()?.clone();
    first.remedy.take_if(|_| group.judgement.verdict == Verdict::Unknown);
    Some(match group.problems.len() {
        1 => capital(&first.to_string()),
        all => format!("{all} problems, first: {first}"),
    })
}

fn flow(group: &GroupView) -> Option<String> {
    let (written, consumed) = group.rates.written.filter(|rate| rate.per_second >= 0.1).zip(group.rates.consumed)?;
    Some(format!("It reads {}/s; {}/s arrive", rate(Some(consumed)), rate(Some(written))))
}

/// Why no members with partitions are shown, unless the verdict says so.
fn unseen_members(group: &GroupView) -> Option<String> {
    match (needs(&group.kind), group.members.len()) {
        (Some(_), 0) => Some("Its members and lag are only in __consumer_offsets".to_owned()),
        (None, 0) if group.described_at.is_none() && group.problems.is_empty() => {
            Some("Members not read yet".to_owned())
        }
        (None, members @ 1..) if !group.kind.reads_partitions() => {
            Some(format!("{} of type {}", plural(members, "member"), group.kind))
        }
        _ => None,
    }
}

/// Its limit, if that is why it is milder or graver than other groups would be.
fn limit(group: &GroupView) -> Option<String> {
    let given = duration(group.thresholds.time_lag);
    match (group.severity_assessment().time_lag_limit, group.severity_assessment().severity_reason) {
        (_, SeverityReason::Page(PageReason::Floor(FloorFinding::GetsWorse))) => {
            Some("It is further behind than 5 and 10 minutes ago".to_owned())
        }
        (_, SeverityReason::Page(PageReason::Floor(FloorFinding::NoBetter))) => {
            Some("It is no better than 5 and 10 minutes ago".to_owned())
        }
        (TimeLagLimit::Raised(limit), _) => {
            Some(format!("Its limit is raised from {given} to {}: {limit}", duration(limit.max_time_lag())))
        }
        (_, SeverityReason::OwnLimit) => Some(format!("It is beyond its own limit of {given}")),
        _ => None,
    }
}

/// How many members are idle, and why.
fn idle(group: &GroupView) -> Option<String> {
    if group.idle == 0 {
        return None;
    }
    let mut reasons: Vec<String> = Vec::new();
    for reason in group.members.iter().filter_map(member::idle) {
        if !reasons.contains(&reason) {
            reasons.push(reason);
        }
    }
    let more = and_more(reasons.len().saturating_sub(OTHERS));
    reasons.truncate(OTHERS);
    let colon = if reasons.is_empty() { "" } else { ": " };
    let reasons = reasons.join("; ");
    Some(format!("{} of {} members idle{colon}{reasons}{more}.", group.idle, group.members_now()))
}

/// The main thing about a group. The verdict itself is already in the title above.
fn what(group: &GroupView, fresh: bool, look: &Look) -> String {
    let verdict = group.judgement.verdict;
    let storm = group.rebalance_count_in_storm();
    let storm = storm.map(|count| format!("{} in {}", plural(count, "rebalance"), duration(group.storm.window)));
    let reason = reason(group, look);
    let reason = match (storm, reason) {
        (Some(storm), Some(reason)) if verdict != Verdict::Rebalancing => Some(format!("{reason}. {storm}")),
        (None, None) if verdict == Verdict::Empty => Some("no members and nothing to read".to_owned()),
        (storm, reason) => storm.or(reason),
    };
    let mut what = match (fresh, reason) {
        (true, Some(reason)) => capital(&reason),
        (true, None) => capital(&verdict.word().to_lowercase()),
        (false, _) if verdict == Verdict::Unknown => "Old data".to_owned(),
        (false, Some(reason)) => format!("Old data. Was {verdict}: {reason}"),
        (false, None) => format!("Old data. Was {verdict}"),
    };
    if verdict != Verdict::Unknown && group.judgement.completeness < 1.0 {
        let watched = COMPLETE.mul_f64(group.judgement.completeness);
        let watched =
            if watched.is_zero() { "one sample".to_owned() } else { format!("{} of data", duration(watched)) };
        let _ = write!(what, ". Based on {watched}");
    }
    what
}

/// The finding that explains the verdict. That a partition has not recovered yet only explains the severity of a group that
/// is catching up.
fn lead(group: &GroupView) -> Option<&Finding> {
    let lead = group.judgement.lead()?;
    let is_unresolved = |finding: &Finding| matches!(finding.reason, Reason::Unresolved(_));
    if group.judgement.verdict != Verdict::CatchingUp || !is_unresolved(lead) {
        return Some(lead);
    }
    let mut findings = group.judgement.reasons.iter();
    findings.find(|finding| finding.verdict == Verdict::CatchingUp && !is_unresolved(finding)).or(Some(lead))
}

/// The reason for a group's verdict.
pub(crate) fn reason(group: &GroupView, look: &Look) -> Option<String> {
    if let Some(topic) = group
        .problems
        .iter()
        .find_map(Problem::starved_topic)
        .filter(|_| group.severity_assessment().severity_reason == SeverityReason::Starved)
    {
        return Some(format!("gets no new records from {}", look.name(topic, PART)));
    }
    let reason = needs(&group.kind).map(str::to_owned);
    let reason = reason.or_else(|| group.excuse_to_show_in_summary().map(ToString::to_string));
    let reason = reason.or_else(|| overall_lag(group, verdict::bound(&group.totals, look)));
    let loss = group.describe_additional_data_loss().map_or_default(|loss| format!("{loss}; "));
    reason.or_else(|| lead(group).map(|lead| main_reason(group, lead, look))).map(|reason| loss + &reason)
}

/// The lag of a whole group that is OK. Its first finding is about one partition, which may hold little of that lag.
/// `bound` is the sign before the figure.
fn overall_lag(group: &GroupView, bound: &str) -> Option<String> {
    let lag = format!("{bound}{}", count(group.totals.behind().filter(|lag| *lag > 0)?));
    if group.is_falling_behind() {
        return Some(format!("not late yet, but its lag of {lag} grows"));
    }
    let is_near = |finding: &&Finding| {
        matches!(
            finding.reason,
            Reason::Distance(Distance::CaughtUp | Distance::InFlight { .. } | Distance::Within { .. })
        )
    };
    group.judgement.lead().filter(is_near).filter(|_| group.judgement.verdict == Verdict::Ok)?;
    let mut reasons = group.judgement.reasons.iter().map(|finding| &finding.reason);
    Some(match reasons.find(|reason| matches!(reason, Reason::Distance(Distance::Within { .. }))) {
        _ if group.drains.is_some_and(|drains| drains.group.drain == Drain::Done) => {
            format!("keeping up: {lag} in flight")
        }
        Some(within) if group.time_lag.at_least() <= Some(group.thresholds.time_lag) => {
            format!("lag {lag}, {}", with_age(*within, group.time_lag))
        }
        _ => format!("lag {lag}, within its limits"),
    })
}

/// The reason for the verdict, and where it is worst.
fn main_reason(group: &GroupView, lead: &Finding, look: &Look) -> String {
    let of_group = with_age(lead.reason, group.time_lag);
    // The worst partition need not be the oldest, and must not be named beside the age of another.
    if of_group.to_string() != lead.reason.to_string() {
        return of_group.to_string();
    }
    let reason = reason_with_member(group, &lead.reason, look).unwrap_or_else(|| lead.reason.to_string());
    let hanging = group.members.iter().filter(|member| member.judgement.verdict == Verdict::Stopped).count();
    match lead.reason {
        Reason::Silence(Silence::Silent { .. })
            if hanging > 0 && !group.shared_cause().is_some_and(|cause| cause.rules_out_consumer_fault()) =>
        {
            let hang = if hanging == 1 { "hangs" } else { "hang" };
            format!(
                "{hanging} of {} {hang}: {}",
                plural(group.members_now(), "member"),
                placed(group, lead, &reason, look)
            )
        }
        Reason::Rebalancing(_) | Reason::Distance(Distance::CaughtUp) | Reason::Unused(Unused::Nothing) => reason,
        _ => placed(group, lead, &reason, look),
    }
}

/// A reason with the age of the whole group, which its row shows.
fn with_age(mut reason: Reason, age: TimeLag) -> Reason {
    if let Some(time) = age_in(&mut reason) {
        *time = age;
    }
    reason
}

fn age_in(reason: &mut Reason) -> Option<&mut TimeLag> {
    use Distance::{Behind, CatchingUp, NoTrend, UsualPeak, Within};
    match reason {
        Reason::Distance(
            Behind { time, .. }
            | CatchingUp { time, .. }
            | NoTrend { time, .. }
            | UsualPeak { time, .. }
            | Within { time, .. },
        )
        | Reason::Unresolved(Unresolved { time, .. }) => Some(time),
        _ => None,
    }
}

/// The other findings that matter.
fn others(group: &GroupView, lead: Option<&Finding>, past: bool, look: &Look) -> Vec<String> {
    let told = |reason: &Reason| match reason {
        // The summary has its own sentences for idle members and for problems.
        Reason::Remark(Remark::Idle { .. } | Remark::Problems { .. }) => true,
        Reason::Remark(_) if *reason.rule_definition() == rules::NO_INPUT => {
            group.advice().iter().any(|it| it.is_from_remedy(&NO_INPUT))
        }
        Reason::Rebalancing(_) => past,
        Reason::Position(Position::Skipped { .. } | Position::MaybeSkipped { .. }) => {
            *reason.rule_definition() == rules::SKIPPED && group.lost_records().is_some()
        }
        // The summary already says how much data the verdict is based on.
        Reason::Distance(Distance::WatchedShortly { .. }) => group.judgement.completeness < 1.0,
        // The title or the column BEHIND says how far behind the group is.
        Reason::Distance(_) | Reason::Unresolved(_) => {
            lead.is_some_and(|lead| matches!(lead.reason, Reason::Distance(_) | Reason::Unresolved(_)))
                || age_in(&mut { *reason }).is_some_and(|age| age.at_least() == group.time_lag.at_least())
        }
        _ => false,
    };
    let mut others: Vec<&Finding> = Vec::new();
    for finding in &group.judgement.reasons {
        let said = lead
            .iter()
            .chain(&group.judgement.secondary_retention_loss_finding())
            .chain(&others)
            .any(|other| is_same(other, finding));
        if finding.severity < Severity::Ok && !said && !told(&finding.reason) {
            others.push(finding);
        }
    }
    let shown = others.iter().map(|finding| {
        let reason =
            reason_with_member(group, &finding.reason, look).unwrap_or_else(|| capital(&finding.reason.to_string()));
        placed(group, finding, &reason, look)
    });
    shown.collect()
}

/// The text of a reason that names a member. `None` for all other reasons.
pub(crate) fn reason_with_member(group: &GroupView, reason: &Reason, look: &Look) -> Option<String> {
    let called = |place| member::label_at(group, Some(place)).map(|label| look.name(&label, PART));
    let Reason::Remark(remark) = reason else { return None };
    match *remark {
        Remark::Uneven { partitions, of, members, member } => {
            Some(format!("{}, one of {members} members, owns {partitions} of {of} partitions", called(member)?))
        }
        Remark::NothingArrives { members, first } => {
            let owns = if members == 1 { "owns" } else { "own" };
            let more = and_more(members.saturating_sub(1));
            Some(format!("{}{more} {owns} only partitions without new records", called(first)?))
        }
        _ => None,
    }
}

/// Whether two findings have the same rule and the same verdict. The summary shows only one of them.
fn is_same(a: &Finding, b: &Finding) -> bool {
    (a.verdict, a.reason.rule()) == (b.verdict, b.reason.rule())
}

/// A reason and the place where it is worst: `no commit for 6m despite a backlog (payments-3 and 4 more)`.
fn placed(group: &GroupView, finding: &Finding, reason: &str, look: &Look) -> String {
    let Some(place) = partition(group, finding, look) else { return reason.to_owned() };
    let same = group.judgement.reasons.iter().filter(|other| is_same(other, finding));
    let count: usize = same.map(|finding| finding.count).sum();
    format!("{reason} ({place}{})", and_more(count.saturating_sub(1)))
}

/// The partition where a finding is worst, such as `payments-3`.
pub(crate) fn partition(group: &GroupView, finding: &Finding, look: &Look) -> Option<String> {
    let partition = group.partitions.get(finding.partition?)?;
    Some(format!("{}-{}", look.name(&partition.topic, PART), partition.partition))
}

/// What is uneven, if the same members would catch up sooner under another assignment.
pub(crate) fn unevenness(group: &GroupView, tense: Tense, look: &Look) -> Option<String> {
    let imbalance = Imbalance::of(group)?;
    let name = look.name(&member::label_at(group, Some(imbalance.member()))?, PART);
    if let Imbalance::Load { excess, is_capacity_assumed, .. } = imbalance {
        let about = if is_capacity_assumed { "about " } else { "" };
        let (gets, can, have) = (tense.verb("gets", "got"), tense.verb("can", "could"), tense.verb("have", "had"));
        return Some(format!(
            "Uneven load: {name} {gets} {about}{excess}% more than it {can} read. Others {have} room"
        ));
    }
    // These lags are those of the forecast, which may count partitions without a commit.
    let loads = &group.metrics.as_ref()?.loads;
    let (own, total) =
        (count(loads.get(imbalance.member())?.lag), count(loads.iter().map(|load| load.lag).sum::<u128>()));
    let share = if own == total { "all".to_owned() } else { format!("{own} of the") };
    Some(format!("Uneven lag: {name} {} {share} {total} records to read", tense.verb("has", "had")))
}

/// That forecasts count more records than the lag does.
fn assumed_backlog(group: &GroupView) -> Option<String> {
    let (partitions, records) = group.backlog_assumed_without_commit().filter(|_| !verdict::is_quiet(group))?;
    let partitions = plural(partitions, "partition");
    Some(format!("Assumes earliest: {} more records in {partitions} without a commit", count(records)))
}

/// The member with much more lag than the others.
fn largest(group: &GroupView, look: &Look) -> Option<String> {
    if verdict::is_quiet(group) || group.judgement.verdict == Verdict::Unknown || group.skew()? < SKEWED {
        return None;
    }
    // The members' figures then include records that the measured lag does not.
    if group.backlog_assumed_without_commit().is_some() {
        return None;
    }
    let (metrics, place) = (group.metrics.as_ref()?, member_with_most_lag(group)?);
    let label = member::label_at(group, Some(place))?;
    let bound = group.members.get(place).map_or("", |member| verdict::bound(&member.totals, look));
    let (largest, total) = (count(metrics.largest_lag), verdict::total(&group.totals, look));
    let share = match metrics.largest_lag == group.totals.lag {
        _ if largest != total => format!("{bound}{largest}"),
        true => "all".to_owned(),
        false => "nearly all".to_owned(),
    };
    Some(format!("{} has {share} of the {total} lag", look.name(&label, PART)))
}
