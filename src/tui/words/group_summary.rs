//! A group in a few sentences that can be read out on a call: the reason for its verdict, what else matters, and what
//! would help. Nothing is said twice, and nothing repeats the title above.

use std::fmt::{self, Write as _};

use crate::health::verdict::COMPLETE;
use crate::health::verdict::{Distance, Rebalancing, Remark, Unused};
use crate::health::{Finding, Reason, Severity, Verdict};
use crate::model::Wall;
use crate::monitor::view::GroupView;
use crate::tui::look::Look;
use crate::tui::words::advice;
use crate::tui::words::figures::{and_more, capital, count, duration, plural};
use crate::tui::words::member;
use crate::tui::words::rebalance;
use crate::tui::words::verdict::{self, needs};

/// The greatest width of a member's name, and of a partition's topic.
const PART: usize = 24;
/// The most reasons that are shown besides the first.
const OTHERS: usize = 2;

/// The summary of a group.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Summary {
    /// The verdict's reason, then other facts. Each is a sentence or two.
    pub facts: Vec<String>,
    /// What would help, and what would not.
    pub advice: Vec<String>,
}

impl fmt::Display for Summary {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let all: Vec<&str> = self.facts.iter().chain(&self.advice).map(String::as_str).collect();
        f.write_str(&all.join(" "))
    }
}

/// The group in a few sentences.
pub(crate) fn summary(group: &GroupView, fresh: bool, now: Option<Wall>, look: &Look) -> Summary {
    let verdict = group.judgement.verdict;
    let past = rebalance::sentence(group, now, look);
    let lead = group.judgement.lead();
    let (largest, most) = largest(group, look).unzip();
    let why = lead.and_then(|lead| why(group, lead, past.is_some(), largest, look));
    let mut facts = vec![verdict_sentence(group, why, fresh)];
    if verdict != Verdict::Unknown && group.judgement.completeness < 1.0 {
        let watched = COMPLETE.mul_f64(group.judgement.completeness);
        let watched =
            if watched.is_zero() { "one sample".to_owned() } else { format!("{} of data", duration(watched)) };
        let _ = write!(facts[0], " Based on {watched}.");
    }
    if !group.kind.reads_partitions() && needs(&group.kind).is_none() && !group.members.is_empty() {
        facts.push(format!("{} of type {}.", plural(group.members.len(), "member"), group.kind));
    }
    let urgent = group.rebalances.frequency.storm.is_some() || verdict == Verdict::Rebalancing;
    facts.extend(past.clone().filter(|_| urgent));
    facts.extend(group.lag_rise.as_ref().map(|rise| rise.describe(&look.zone, now)));
    facts.extend(others(group, lead, past.is_some(), look));
    facts.extend(most);
    facts.extend(idle(group));
    facts.extend(past.filter(|_| !urgent));
    match group.problems.as_slice() {
        [] => {}
        [problem] => facts.push(format!("Problem: {problem}.")),
        [problem, ..] => facts.push(format!("{} problems, first: {problem}.", group.problems.len())),
    }
    // Advice on old figures is worse than none.
    let advice = if fresh { advice::sentences(group, look) } else { Vec::new() };
    Summary { facts, advice }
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

/// The reason for the verdict. The verdict itself is already in the title above.
fn verdict_sentence(group: &GroupView, why: Option<String>, fresh: bool) -> String {
    let verdict = group.judgement.verdict;
    let why = match (needs(&group.kind), verdict) {
        (Some(needs), _) => Some(capital(needs)),
        (None, Verdict::Empty) => why.or_else(|| Some("no members and nothing to read".to_owned())),
        _ => why,
    };
    match (fresh, why) {
        (true, Some(why)) if group.is_falling_behind() => format!("OK, but falling behind: {why}."),
        (true, Some(why)) => format!("{}.", capital(&why)),
        (true, None) => format!("{}.", capital(&verdict.word().to_lowercase())),
        (false, _) if verdict == Verdict::Unknown => "Old data.".to_owned(),
        (false, Some(why)) => format!("Old data. Was {verdict}: {why}."),
        (false, None) => format!("Old data. Was {verdict}."),
    }
}

/// The reason for the verdict. `past` means that the summary also describes the rebalances of the last hour. `largest`
/// is the member that the summary names for its lag.
fn why(group: &GroupView, lead: &Finding, past: bool, largest: Option<usize>, look: &Look) -> Option<String> {
    let reason = reason_with_member(group, &lead.reason, look).unwrap_or_else(|| lead.reason.to_string());
    match lead.reason {
        Reason::Rebalancing(Rebalancing::Ongoing { .. }) if past => None,
        Reason::Rebalancing(Rebalancing::Ongoing { .. })
        | Reason::Distance(Distance::CaughtUp)
        | Reason::Unused(Unused::Nothing) => Some(reason),
        _ => {
            let owner = owner(group, lead).filter(|owner| lead.severity < Severity::Ok && Some(*owner) != largest);
            Some(placed(group, lead, &reason, owner, look))
        }
    }
}

/// The index of the member that owns the partition where a finding is worst.
fn owner(group: &GroupView, finding: &Finding) -> Option<usize> {
    group.partitions.get(finding.partition?)?.owner.filter(|_| group.members.len() > 1)
}

/// The other findings that matter, and how many more there are.
fn others(group: &GroupView, lead: Option<&Finding>, past: bool, look: &Look) -> Vec<String> {
    let told = |reason: &Reason| match reason {
        // The summary has its own sentences for idle members and for problems.
        Reason::Remark(Remark::Idle { .. } | Remark::Problems { .. }) => true,
        Reason::Rebalancing(_) => past,
        // The summary already says how much data the verdict is based on.
        Reason::Distance(Distance::WatchedShortly { .. }) => group.judgement.completeness < 1.0,
        _ => false,
    };
    let mut others: Vec<&Finding> = Vec::new();
    for finding in &group.judgement.reasons {
        let said = lead.iter().chain(&others).any(|other| is_same(other, finding));
        if finding.severity < Severity::Ok && !said && !told(&finding.reason) {
            others.push(finding);
        }
    }
    let shown = others.iter().take(OTHERS).map(|finding| {
        let reason =
            reason_with_member(group, &finding.reason, look).unwrap_or_else(|| capital(&finding.reason.to_string()));
        format!("{}.", placed(group, finding, &reason, None, look))
    });
    let mut says: Vec<String> = shown.collect();
    if others.len() > OTHERS {
        says.push(format!("{} more (d).", plural(others.len() - OTHERS, "reason")));
    }
    says
}

/// The text of a reason that names a member. `None` for all other reasons.
pub(crate) fn reason_with_member(group: &GroupView, reason: &Reason, look: &Look) -> Option<String> {
    let called = |place| member::label_at(group, Some(place)).map(|label| look.name(&label, PART));
    match *reason {
        Reason::Remark(Remark::Uneven { partitions, of, members, member }) => {
            Some(format!("{}, one of {members} members, owns {partitions} of {of} partitions", called(member)?))
        }
        Reason::Remark(Remark::NothingArrives { members, first }) => {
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

/// A reason and the place where it is worst: `no commit for 6m although there is a backlog (payments-3 of pay-7f3 and 4
/// more)`.
fn placed(group: &GroupView, finding: &Finding, reason: &str, owner: Option<usize>, look: &Look) -> String {
    match place(group, finding, owner, look) {
        Some(place) => format!("{reason} ({place})"),
        None => reason.to_owned(),
    }
}

fn place(group: &GroupView, finding: &Finding, owner: Option<usize>, look: &Look) -> Option<String> {
    let place = partition(group, finding, look)?;
    let owner = member::label_at(group, owner);
    let owner = owner.map_or_else(String::new, |owner| format!(" of {}", look.name(&owner, PART)));
    let same = group.judgement.reasons.iter().filter(|other| is_same(other, finding));
    let count: usize = same.map(|finding| finding.count).sum();
    Some(format!("{place}{owner}{}", and_more(count.saturating_sub(1))))
}

/// The partition where a finding is worst, such as `payments-3`.
pub(crate) fn partition(group: &GroupView, finding: &Finding, look: &Look) -> Option<String> {
    let partition = group.partitions.get(finding.partition?)?;
    Some(format!("{}-{}", look.name(&partition.topic, PART), partition.partition))
}

/// The member with the most lag: its index, and a sentence about it.
fn largest(group: &GroupView, look: &Look) -> Option<(usize, String)> {
    if matches!(group.judgement.verdict, Verdict::Ok | Verdict::Empty | Verdict::Unknown) || group.members.len() < 2 {
        return None;
    }
    let metrics = group.metrics.as_ref().filter(|metrics| metrics.largest_lag > 0)?;
    let place = metrics.loads.iter().position(|load| load.lag == metrics.largest_lag)?;
    let label = member::label_at(group, Some(place))?;
    let over = metrics.lag_over_mean.map_or_else(String::new, |over| format!(", {over:.1} times the mean"));
    let bound = group.members.get(place).map_or("", |member| verdict::bound(&member.totals, look));
    let (largest, total) = (count(metrics.largest_lag), verdict::total(&group.totals, look));
    Some((place, format!("{} has {bound}{largest} of the {total} lag{over}.", look.name(&label, PART))))
}
