//! The section of one group: the cause, the impact and the remedy of its worst incident, its lag and rates over time,
//! its assignments, and its rebalances.

use std::collections::BTreeMap;
use std::time::Duration;

use super::chart::{self, Mark};
use super::episode::{End, Episode};
use super::story::{Moment, Story};
use super::summary::labelled;
use super::{Incident, assignment, rebalances};
use crate::diagnosis::cause::what_changed::{TimelineEvent, TimelineEventKind};
use crate::diagnosis::evidence::limits::rule_book::Ownership;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::GroupEventKind;
use crate::model::Tense;
use crate::model::figures::{count, duration, plural};
use crate::output::report::document::{Figure, Item, Part};
use crate::output::wording::{advice, group_summary};

pub(super) fn parts(incident: &Incident, story: &Story) -> Vec<Part> {
    let mut items = match story.episodes.worst() {
        Some(episode) => incident.account(story, episode),
        None => vec![labelled("Impact", "No trouble")],
    };
    if let Some(Ownership { owner, runbook }) = story.last.group.ownership() {
        items.extend(owner.iter().map(|owner| Item { about: Some("Owner:".to_owned()), text: owner.raw().to_owned() }));
        items.extend(runbook.iter().map(|address| Item::runbook(address.raw())));
    }
    let mut parts = vec![Part::List(items), lag(incident, story)];
    parts.extend(rates(incident, story));
    parts.extend(assignment::beside_plan(incident, story));
    parts.extend(assignment::folded(incident, story));
    parts.extend(rebalances::deployments(incident, story));
    parts.push(rebalances::folded(incident, story));
    parts
}

impl Incident {
    /// What the dashboard advised at a moment. It has the time at which the same words first appeared.
    fn remedy(&self, episode: &Episode, moment: &Moment) -> String {
        let summary = group_summary::summary(&moment.group, true, Some(self.wall(moment.at)), &self.look);
        match summary.action {
            Some(action) if summary.is_actionable => {
                format!("{action} (advised at {})", self.time(episode.first_advised_at().unwrap_or(moment.at)))
            }
            _ => "No advice".to_owned(),
        }
    }

    fn account(&self, story: &Story, episode: &Episode) -> Vec<Item> {
        let causes: Vec<String> = self.causes_of(story, episode).into_iter().map(|cause| cause.words).collect();
        let causes = causes.join(". ");
        let causes =
            causes.strip_prefix(group_summary::NO_CAUSE).map(|rest| format!("Unknown{rest}")).unwrap_or(causes);
        let mut items = vec![labelled("Cause", &causes), labelled("Impact", &self.impact(story, episode))];
        items.extend(episode.typical().map(|moment| labelled("Remedy", &self.remedy(episode, moment))));
        let changes = episode.changes.iter().map(|change| with_later_effect(change, story));
        let now = Some(self.wall(self.last.now));
        items.extend(
            changes.map(|change| labelled("Changed", &advice::observation(&change, Tense::Past, now, &self.look))),
        );
        let others = story.episodes.count();
        let others = others.all() - 1;
        let is_open = story.episodes.list().iter().skip(1).any(|other| other.end.is_none());
        let open = if is_open { ", one still open" } else { "" };
        items.extend((others > 0).then(|| labelled("Also", &(plural(others, "lesser incident") + open))));
        items
    }

    /// What an episode did to its group, in a few sentences.
    fn impact(&self, story: &Story, episode: &Episode) -> String {
        let troubles = self.troubles(story, episode);
        let troubles = troubles.iter().map(|(verdict, time)| format!("{verdict} for {}", duration(*time)));
        let follows_unwatched_time = story.unwatched.iter().any(|(left, _)| *left < episode.began);
        let start = episode.stopped_at.unwrap_or(episode.began);
        let began = if episode.or_earlier && follows_unwatched_time {
            format!("from {} or earlier", self.time(episode.began))
        } else if episode.or_earlier || Some(start) <= self.chosen_from {
            "from the beginning".to_owned()
        } else {
            format!("from {}", self.time(start))
        };
        let end = match episode.end {
            None if story.is_unwatched() => {
                format!("Still open, but no longer watched after {}", self.time(story.last.at))
            }
            None => format!("{} at the end", story.last.group.judgement.verdict),
            Some(End::Recovered | End::Vanished) => {
                format!("Over at {}: {}", self.time(episode.until()), self.ending(story, episode))
            }
        };
        let mut says = vec![troubles.chain([began]).collect::<Vec<_>>().join(", ")];
        let peak = story.lag.peak_within(episode.began..=episode.until()).filter(|(_, most)| *most > 0);
        says.extend(peak.map(|(at, most)| format!("Its lag peaked at {} at {}", count(most), self.time(at))));
        let now = Some(self.wall(self.last.now));
        says.extend(
            episode.skips.first().map(|skip| format!("At {}, {}", self.look.zone.time(skip.wall, now), skip.what)),
        );
        let is_all_told = episode.lost() == 0 || episode.skips.len() == 1;
        says.extend((!is_all_told).then(|| format!("{} records were lost in all", count(episode.lost()))));
        if episode.recoverable > 0 {
            says.push(format!("{} skipped records were still in the log then", count(episode.recoverable)));
        }
        if episode.unread.possibly_skipped > 0 {
            let more = if episode.lost() > 0 { " more" } else { "" };
            says.push(format!("It may have skipped {}{more} records", count(episode.unread.possibly_skipped)));
        }
        says.extend(rebalances::sentence(self, story, episode));
        says.push(end);
        says.join(". ")
    }

    /// How long an episode had each verdict that means trouble, the worst first.
    fn troubles(&self, story: &Story, episode: &Episode) -> BTreeMap<Verdict, Duration> {
        let mut troubles: BTreeMap<Verdict, Duration> = BTreeMap::new();
        troubles.extend(episode.stopped_at.map(|at| (Verdict::Stopped, self.known(at, episode.began))));
        // Catching up is a part of the incident, even once it is quick enough to be only a note.
        let spans = story.spans.iter().enumerate();
        for (place, span) in spans.filter(|(_, it)| it.severity <= Severity::Warn || it.verdict == Verdict::CatchingUp)
        {
            let until = story.spans.get(place + 1).map_or(episode.until(), |next| next.at.min(episode.until()));
            if until > episode.began && span.at <= until {
                *troubles.entry(span.verdict).or_default() += self.known(span.at.max(episode.began), until);
            }
        }
        troubles
    }
}

/// A fix can end an incident before its effect is measured. Later views have that effect.
fn with_later_effect(event: &TimelineEvent, story: &Story) -> TimelineEvent {
    let mut event = event.clone();
    if let TimelineEventKind::Members { change, .. } = &mut event.kind {
        let later = story.last.group.changes.iter().find(|later| later.began == change.began);
        change.after = change.after.or(later.and_then(|later| later.after));
    }
    event
}

fn lag(incident: &Incident, story: &Story) -> Part {
    let title = format!("Lag of {} over time", story.id);
    let svg = chart::lag(&title, &story.lag.points, &story.spans, &marks(incident, story), incident.range());
    let lag = story.last.group.totals.behind().map_or_else(|| "unknown".to_owned(), count);
    Part::Figure(Figure { svg, words: format!("Lag at {}: {lag}.", incident.time(story.last.at)) })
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

/// When the group rebalanced, and when its metadata changed.
fn marks(incident: &Incident, story: &Story) -> Vec<Mark> {
    let started = incident.last.started.unwrap_or_default();
    let side = story.last.group.rebalances.side.iter().rev();
    let changes = side.filter(|event| matches!(event.what, GroupEventKind::Metadata { .. }));
    let changes = changes.map(|event| Mark { at: started.when(event.wall), letter: 'M', text: event.what.to_string() });
    let rebalances = story.rebalances().into_iter().map(|rebalance| Mark {
        at: started.when(rebalance.began),
        letter: 'R',
        text: rebalances::causes(incident, story, rebalance),
    });
    rebalances.chain(changes).filter(|mark| mark.at >= incident.from && mark.at <= incident.last.now).collect()
}
