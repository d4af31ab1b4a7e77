//! One group of an incident: its lag over time, what was wrong at the worst moment, its assignments, and its
//! rebalances.

use super::chart::{self, Mark};
use super::summary::{ROWS, folded, labelled};
use super::{Incident, Story, assignment};
use crate::health::rebalances::{GroupEventKind, Rebalance};
use crate::model::figures::{capital, count};
use crate::report::document::{Figure, Item, Part, Table, Title};
use crate::wording::{cause, cost, rebalance};

pub(super) fn parts(incident: &Incident, story: &Story) -> Vec<Part> {
    let title = format!("Lag of {} over time", story.id);
    let svg = chart::lag(&title, &story.lag.points, &story.spans, &marks(incident, story), incident.range());
    let mut parts = vec![Part::Figure(Figure { svg, words: incident.impact(story) })];
    parts.extend(rates(incident, story));
    let moment = &story.worst;
    let summary = incident.summary(moment);
    let mut items: Vec<Item> = summary.fields().map(|(label, text)| labelled(label, text)).collect();
    let advice = moment.group.advice();
    let further = advice.iter().skip(advice.len().saturating_sub(summary.more_advice));
    items.extend(further.map(|advice| labelled("Also", advice.text())));
    let heading = format!("At {}: {}", incident.time(moment.at), moment.group.judgement.verdict);
    parts.extend([Part::Heading(3, heading), Part::List(items)]);
    if let Some(table) = assignment::table(incident, story) {
        parts.extend([Part::Heading(3, "Assignments".to_owned()), folded("member", table)]);
    }
    parts.extend(rebalances(incident, story));
    parts
}

/// The input and output rates over time, if any were measured.
fn rates(incident: &Incident, story: &Story) -> Option<Part> {
    let peaks = [("input", &story.input), ("output", &story.output)].into_iter().filter_map(|(name, curve)| {
        let (at, rate) = curve.peak()?;
        let rate = count(rate.saturating_add(chart::RATE_SCALE / 2) / chart::RATE_SCALE);
        Some(format!("Highest {name}: {rate}/s at {}.", incident.time(at)))
    });
    let words = peaks.collect::<Vec<_>>().join(" ");
    let title = format!("Input and output of {} over time", story.id);
    let svg = chart::rates(&title, &story.input.points, &story.output.points, incident.range());
    (!words.is_empty()).then_some(Part::Figure(Figure { svg, words }))
}

pub(super) fn causes(incident: &Incident, story: &Story, rebalance: &Rebalance) -> String {
    cause::fitted(&story.worst.group, &rebalance.causes, &rebalance.beside, usize::MAX, &incident.look)
}

/// When the group rebalanced, and when its metadata changed.
fn marks(incident: &Incident, story: &Story) -> Vec<Mark> {
    let started = incident.last.started.unwrap_or_default();
    let side = story.last.group.rebalances.side.iter().rev();
    let changes = side.filter(|event| matches!(event.what, GroupEventKind::Metadata { .. }));
    let changes = changes.map(|event| Mark { at: started.when(event.wall), letter: 'M', text: event.what.to_string() });
    let rebalances = incident.rebalances(story).into_iter().map(|rebalance| Mark {
        at: started.when(rebalance.began),
        letter: 'R',
        text: causes(incident, story, rebalance),
    });
    rebalances.chain(changes).filter(|mark| mark.at >= incident.from && mark.at <= incident.last.now).collect()
}

/// Each rebalance with its causes and its cost.
fn rebalances(incident: &Incident, story: &Story) -> Vec<Part> {
    let (group, look) = (&story.last.group, &incident.look);
    let all = incident.rebalances(story);
    let now = incident.wall(incident.last.now);
    let known = format!("{}.", capital(&rebalance::since(&group.rebalances, Some(now), &look.zone)));
    let mut parts = vec![Part::Heading(3, "Rebalances".to_owned())];
    if all.is_empty() {
        parts.push(Part::Text(format!("None. {known}")));
        return parts;
    }
    let row = |rebalance: &&Rebalance| {
        vec![
            look.zone.time(rebalance.began, Some(now)).into(),
            rebalance::took(rebalance.took, look).into(),
            rebalance::epochs(rebalance.from, rebalance.to, look).into(),
            rebalance::moved(rebalance).into(),
            causes(incident, story, rebalance).into(),
            cost::notes(rebalance).join("; ").into(),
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
    let table = Table { head, rows: all.iter().take(ROWS).map(row).collect() };
    parts.extend([Part::Text(known), folded("rebalance", table)]);
    parts
}
