//! The rebalances of a group in a review: counted in a sentence, and listed with their causes and costs.

use super::Incident;
use super::episode::Episode;
use super::story::Story;
use crate::diagnosis::rebalances::{CauseKind, DepartureCause, Rebalance};
use crate::diagnosis::view::GroupView;
use crate::model::At;
use crate::model::figures::{and_more, capital, plural};
use crate::output::report::document::{Part, Table, Title};
use crate::output::wording::{cause, cost, deployment, rebalance};

/// The most that are listed beside other groups, and in the review of a single one.
const MAX_LISTED: (usize, usize) = (5, 12);

/// Those that began between two times, oldest first.
fn between<'a>(incident: &Incident, story: &'a Story, from: At, to: At) -> Vec<&'a Rebalance> {
    let time = incident.wall(from)..=incident.wall(to);
    story.rebalances().into_iter().filter(|rebalance| time.contains(&rebalance.began)).collect()
}

pub(super) fn causes(incident: &Incident, story: &Story, rebalance: &Rebalance) -> String {
    cause::of_finished(story.view_after(rebalance), rebalance, usize::MAX, &incident.look)
}

/// Counts those of an episode, if it had any.
pub(super) fn sentence(incident: &Incident, story: &Story, episode: &Episode) -> Option<String> {
    let least = if story.last.group.rebalances.lower_bound { "At least " } else { "" };
    match between(incident, story, incident.lead_up(episode), episode.until()).as_slice() {
        [] => None,
        [only] => Some(format!("One rebalance: {}", causes(incident, story, only))),
        all => Some(format!("{least}{} rebalances: {}", all.len(), kinds(story, all))),
    }
}

/// The rebalances from the start of the worst episode on, and earlier ones if there is room.
pub(super) fn folded(incident: &Incident, story: &Story) -> Part {
    let (group, look, now) = (&story.last.group, &incident.look, incident.wall(incident.last.now));
    let all = between(incident, story, incident.from, incident.last.now);
    let known = format!("{}.", capital(&rebalance::since(&group.rebalances, Some(now), &look.zone)));
    if all.is_empty() {
        return Part::Text(format!("No rebalances. {known}"));
    }
    let most = if incident.stories.len() > 1 { MAX_LISTED.0 } else { MAX_LISTED.1 };
    let began = story.episodes.worst().map_or(now, |episode| incident.wall(incident.lead_up(episode)));
    let first = all.partition_point(|rebalance| rebalance.began < began).min(all.len().saturating_sub(most));
    let row = |rebalance: &&Rebalance| {
        vec![
            look.zone.time(rebalance.began, Some(now)).into(),
            rebalance::took(rebalance.took, look).into(),
            rebalance::epochs(rebalance.from, rebalance.to, look).into(),
            rebalance::moved(rebalance).into(),
            causes(incident, story, rebalance).into(),
            cost::pause(rebalance).unwrap_or_default().into(),
        ]
    };
    let head = vec![
        Title::Text("TIME".to_owned()),
        Title::Figures("TOOK".to_owned()),
        Title::Figures(rebalance::epochs_title(&group.kind).to_owned()),
        Title::Figures("MOVED".to_owned()),
        Title::Text("WHY".to_owned()),
        Title::Text("COST".to_owned()),
    ];
    let table = Table { head, rows: all[first..].iter().take(most).map(row).collect() };
    let part = if all.len() > most { format!("{most} of ") } else { String::new() };
    // The comparison is much the same for each rebalance, so the one that moved the most stands for all.
    let compared = all[first..]
        .iter()
        .take(most)
        .rev()
        .filter(|it| it.cost.as_ref().is_some_and(|cost| cost.would_move.is_some()));
    let comparison = compared.max_by_key(|it| it.moves.as_ref().map(|moves| moves.moved)).map(|largest| {
        let time = look.zone.time(largest.began, Some(now));
        Part::Text(format!("At {time}, other assignors {}.", cost::with_other_assignors(largest).join("; ")))
    });
    let parts = [Part::Text(known), Part::Table(table)].into_iter().chain(comparison);
    Part::Folded(part + &plural(all.len(), "rebalance"), parts.collect())
}

/// The deployments in the time of the review, if there were any.
pub(super) fn deployments(incident: &Incident, story: &Story) -> Option<Part> {
    let (from, now) = (incident.wall(incident.from), incident.wall(incident.last.now));
    let own = story.last.group.deployments().iter().filter(|row| row.ended >= from);
    let rows: Vec<_> = own.map(|row| deployment::cells(row, Some(now), &incident.look)).collect();
    if rows.is_empty() {
        return None;
    }
    let figures = 1..deployment::TITLES.len() - 1;
    let title = |(column, title)| if figures.contains(&column) { Title::figures(title) } else { Title::text(title) };
    let label = plural(rows.len(), "deployment");
    let table = Part::table(deployment::TITLES.into_iter().enumerate().map(title), rows);
    Some(Part::Folded(label, vec![table, Part::Text(format!("{}.", capital(deployment::STANDSTILL)))]))
}

/// How often each kind of cause began a rebalance, the most frequent first.
fn kinds(story: &Story, rebalances: &[&Rebalance]) -> String {
    let mut kinds: Vec<(usize, &str)> = Vec::new();
    for kind in rebalances.iter().filter_map(|rebalance| kind(story.view_after(rebalance), rebalance)) {
        match kinds.iter_mut().find(|(_, known)| *known == kind) {
            Some((count, _)) => *count += 1,
            None => kinds.push((1, kind)),
        }
    }
    kinds.sort_by_key(|(count, _)| std::cmp::Reverse(*count));
    let more = and_more(kinds.len().saturating_sub(4));
    let kinds: Vec<String> = kinds.iter().take(4).map(|(count, kind)| format!("{count} {kind}")).collect();
    kinds.join(", ") + &more
}

fn kind(group: &GroupView, rebalance: &Rebalance) -> Option<&'static str> {
    Some(match &rebalance.causes.first()?.kind {
        _ if group.has_rejoined_after_outage(rebalance) => "after an outage",
        CauseKind::Joined { .. } => "because members joined",
        CauseKind::Left { why, .. } => match why.verdict {
            DepartureCause::Left => "because members left",
            DepartureCause::Crashed => "after crashes",
            DepartureCause::MissedRebalance => "because members rejoined too late",
            DepartureCause::SlowPoll => "after slow polls",
            DepartureCause::CrashedOrSlowPoll => "after crashes or slow polls",
            DepartureCause::CannotTell => "because members left for an unknown reason",
        },
        CauseKind::StaticAway(_) | CauseKind::StaticBack(_) | CauseKind::StaticExpired(_) => "around static members",
        CauseKind::Subscription { .. } => "after changed subscriptions",
        CauseKind::Metadata { .. } | CauseKind::Partitions { .. } => "after hash changes",
        CauseKind::Assignor { .. } => "after a change of the assignor",
        CauseKind::SecondRound => "second rounds",
        CauseKind::Untold => "without a known cause",
    })
}
