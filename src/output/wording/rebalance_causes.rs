//! The rebalances of the last hour, counted by their cause.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::diagnosis::rebalances::{CauseKind, DepartureCause, DepartureEvidence, MemberIdentity, Rebalance};
use crate::diagnosis::view::GroupView;
use crate::model::{GroupKind, Name};
use crate::output::look::Look;
use crate::output::wording::cause::REJOINED;
use crate::output::wording::figures::{duration, plural};
use crate::output::wording::rebalance::of_last_hour;

/// The greatest width of a member's name.
const NAME_WIDTH: usize = 40;

/// Rebalances with one cause. A cause that is about members has only the verb, so that it holds for any of them.
struct Tally {
    words: String,
    members: BTreeSet<Name>,
    rebalances: usize,
}

/// Each cause with its number of rebalances, the most frequent first.
pub(crate) fn by_cause(group: &GroupView, look: &Look) -> Vec<(usize, String)> {
    let hour = of_last_hour(&group.rebalances);
    // A rollout becomes a deployment with its last member. Until then, it is only known while it is recent.
    let is_deployed = |rebalance: &Rebalance| group.deployments().iter().any(|row| row.contains(rebalance.began));
    let restart =
        group.rolling_restart().filter(|restart| !hour.iter().take(restart.rebalances).any(|it| is_deployed(it)));
    let of_restart = restart.map_or(0, |restart| restart.rebalances).min(hour.len());
    let mut tallies: Vec<Tally> = Vec::new();
    let mut before: Option<(&Rebalance, usize)> = None;
    for rebalance in hour[of_restart..].iter().rev().filter(|rebalance| !is_deployed(rebalance)) {
        let earlier = before.filter(|(earlier, _)| follows_from(rebalance, earlier));
        let index = earlier.map_or_else(|| tally_of(&mut tallies, group, rebalance), |(_, index)| index);
        tallies[index].rebalances += 1;
        before = Some((rebalance, index));
    }
    let worded = tallies.into_iter().map(|Tally { words, members, rebalances }| match members.first() {
        None => (rebalances, words),
        Some(only) if members.len() == 1 => (rebalances, format!("{} {words}", look.name(only, NAME_WIDTH))),
        Some(_) => (rebalances, format!("{} members {words}", members.len())),
    });
    let restart = restart.map(|it| (of_restart, format!("a rolling restart of {}", plural(it.members, "member"))));
    let deployments = group.deployments().iter().rev().map(|row| {
        let words = format!(
            "the deployment of {} at {}",
            plural(row.members, "member"),
            look.zone.minute(row.began, Some(row.began))
        );
        (hour.iter().filter(|rebalance| row.contains(rebalance.began)).count(), words)
    });
    let mut all: Vec<_> =
        restart.into_iter().chain(deployments).filter(|(count, _)| *count > 0).chain(worded).collect();
    all.sort_by_key(|(count, _)| std::cmp::Reverse(*count));
    all
}

/// A member that was removed comes back, and a cooperative group needs a second round. Neither is a new cause.
fn follows_from(rebalance: &Rebalance, earlier: &Rebalance) -> bool {
    let had_left = |who: &MemberIdentity| {
        earlier.gone.list.iter().any(|gone| (&gone.who.client_id, &gone.who.host) == (&who.client_id, &who.host))
    };
    rebalance.causes.iter().all(|cause| match &cause.kind {
        CauseKind::SecondRound => true,
        CauseKind::Joined { first, .. } => had_left(first),
        _ => false,
    })
}

/// The index of the tally for a rebalance. A departure says more than a join at the same time.
fn tally_of(tallies: &mut Vec<Tally>, group: &GroupView, rebalance: &Rebalance) -> usize {
    let cause = rebalance.causes.iter().min_by_key(|cause| matches!(cause.kind, CauseKind::Joined { .. }));
    let (words, members): (String, Vec<&MemberIdentity>) = match cause.map(|cause| (cause, &cause.kind)) {
        Some((_, CauseKind::Left { first, why, .. })) => {
            let gone = rebalance.gone.list.iter().map(|gone| &*gone.who);
            let words = if group.has_rejoined_after_outage(rebalance) { REJOINED } else { departure(why) };
            (words.to_owned(), gone.chain([&**first]).collect())
        }
        Some((_, CauseKind::Joined { first, .. })) => {
            ("joined".to_owned(), rebalance.joined.list.iter().chain([first]).map(|who| &**who).collect())
        }
        Some((_, CauseKind::Subscription { first, .. })) => ("subscribed to other topics".to_owned(), vec![first]),
        Some((_, CauseKind::Metadata { .. })) => ("the hash of a topic changed".to_owned(), Vec::new()),
        Some((_, CauseKind::Untold)) if group.has_rejoined_after_outage(rebalance) => {
            (format!("the same members {REJOINED}"), Vec::new())
        }
        Some((_, CauseKind::Untold)) if group.kind == GroupKind::Classic && rebalance.log.is_some() => {
            ("the same members joined again".to_owned(), Vec::new())
        }
        other => (
            other.map_or_default(|(cause, _)| {
                cause.with_member_display_name(|who| group.short_member_name(who)).to_string()
            }),
            Vec::new(),
        ),
    };
    let index = tallies.iter().position(|tally| tally.words == words).unwrap_or_else(|| {
        tallies.push(Tally { words, members: BTreeSet::new(), rebalances: 0 });
        tallies.len() - 1
    });
    tallies[index].members.extend(members.into_iter().map(|who| group.short_member_name(who)));
    index
}

fn departure(why: &DepartureEvidence) -> &'static str {
    match why.verdict {
        DepartureCause::Left => "probably shut down",
        DepartureCause::Crashed => "probably crashed",
        DepartureCause::MissedRebalance => "rejoined too late, and got removed",
        DepartureCause::SlowPoll => "probably took too long between polls",
        DepartureCause::CrashedOrSlowPoll => "probably crashed, or polled too late",
        DepartureCause::CannotTell => "left, cause unknown",
    }
}

/// How long they took in all, if that is known.
pub(crate) fn total_time(group: &GroupView) -> Option<String> {
    let hour = of_last_hour(&group.rebalances);
    let total: Duration = hour.iter().map(|rebalance| rebalance.took.known()).sum();
    let at_least = if hour.iter().any(|rebalance| rebalance.took.is_lower_bound()) { "at least " } else { "" };
    (total >= Duration::from_secs(1)).then(|| format!("they took {at_least}{} in all", duration(total)))
}
