//! An incident as a document: the cause, the impact and the remedy, all groups in trouble, what happened to them in its
//! order, each group by itself, and what is missing.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::sync::Arc;
use std::time::Duration;

use super::{Incident, Moment, Story, chart, group};
use crate::health::lag_rise::LagRise;
use crate::health::rebalances::{CauseKind, DepartureCause, GroupEvent, GroupEventKind, Rebalance};
use crate::health::{Severity, Verdict};
use crate::model::At;
use crate::model::figures::{and_more, count, duration, plural};
use crate::report::document::{Cell, Document, Figure, Item, Part, Table, Title};
use crate::wording::group_summary::{self, Summary};
use crate::wording::{advice, event};

/// A longer table is folded.
const OPEN: usize = 12;
/// The most groups in the summary, the most with a section of their own, and the most rows of a table.
const SENTENCES: usize = 10;
pub(super) const SECTIONS: usize = 30;
pub(super) const ROWS: usize = 500;

impl Incident {
    /// The incident as a document. `notes` say what else is missing from the recording.
    pub fn document(&self, notes: Vec<String>) -> Document {
        let last = &self.last;
        let (from, to) = (self.wall(self.from), self.wall(last.now));
        let zone = &self.look.zone;
        let mut about = vec![
            format!("{} to {}", zone.moment(from), zone.time(to, Some(from))),
            duration(to.since(from)),
            plural(self.seen, "group"),
        ];
        about.extend(last.cluster.brokers().map(|brokers| plural(brokers, "broker")));
        about.extend(last.cluster.simulated.then(|| "SIMULATED, without Kafka".to_owned()));
        about.push(format!("lagtop {}", env!("CARGO_PKG_VERSION")));
        let mut parts = self.shared_causes();
        parts.extend([Part::Text(about.join(" · ")), Part::Text(self.lead())]);
        if !self.stories.is_empty() {
            let shown = self.stories.iter().take(SENTENCES);
            parts.extend(shown.flat_map(|story| [Part::Heading(3, story.id.to_string()), self.opening(story)]));
            parts.extend([Part::Heading(2, "Groups".to_owned()), Part::Table(self.table())]);
        }
        parts.extend(self.events());
        for (number, story) in self.stories.iter().enumerate().take(SECTIONS) {
            parts.push(Part::Section(number, story.id.to_string()));
            parts.extend(group::parts(self, story));
        }
        let missing = self.missing(notes);
        if !missing.is_empty() {
            let missing = missing.into_iter().map(Item::from).collect();
            parts.extend([Part::Heading(2, "What lagtop could not see".to_owned()), Part::List(missing)]);
        }
        Document { title: format!("Consumer groups of {}", last.cluster.name), parts }
    }

    fn lead(&self) -> String {
        match self.troubled {
            0 => "No group was in trouble.".to_owned(),
            1 => format!("1 of {} was in trouble.", plural(self.seen, "group")),
            troubled => format!("{troubled} of {} groups were in trouble.", self.seen),
        }
    }

    /// How long a group had each verdict that means trouble, the worst first.
    fn troubles(&self, story: &Story) -> Vec<(Verdict, Duration)> {
        let spans = &story.spans;
        let mut troubles: BTreeMap<Verdict, Duration> = BTreeMap::new();
        for (place, span) in spans.iter().enumerate().filter(|(_, span)| span.severity <= Severity::Warn) {
            let until = spans.get(place + 1).map_or(self.last.now, |next| next.at);
            *troubles.entry(span.verdict).or_default() += self.known(span.at, until);
        }
        troubles.into_iter().collect()
    }

    fn troubles_in_words(&self, story: &Story) -> String {
        let troubles = self.troubles(story);
        let all = troubles.iter().map(|(verdict, time)| format!("{verdict} for {}", duration(*time)));
        all.collect::<Vec<_>>().join(", ")
    }

    pub(super) fn summary(&self, moment: &Moment) -> Summary {
        group_summary::summary(&moment.group, true, Some(self.wall(moment.at)), &self.look)
    }

    /// The cause, the impact and the remedy of a group's trouble.
    fn opening(&self, story: &Story) -> Part {
        let impact = labelled("Impact", &self.impact(story));
        if self.troubles(story).is_empty() {
            return Part::List(vec![impact]);
        }
        let moment = &story.worst;
        let Summary { what, why, action, .. } = self.summary(moment);
        let describe = |rise: &LagRise, now| rise.describe(&self.look.zone, Some(self.wall(now)));
        // The story knows the whole rise, and the moment only its beginning.
        let begun = moment.group.lag_rise.as_ref().map(|rise| describe(rise, moment.at)).unwrap_or_default();
        let why = why.filter(|why| !begun.starts_with(why.as_str()));
        let rise = story.rise.as_ref().map(|rise| describe(rise, self.last.now));
        // That a group is behind is the impact, and no cause.
        let is_explained = moment.group.judgement.verdict == Verdict::Lagging && (why.is_some() || rise.is_some());
        let cause: Vec<String> = (!is_explained).then_some(what).into_iter().chain(why).chain(rise).collect();
        let remedy = action.unwrap_or_else(|| "No advice".to_owned());
        let changes = story.last.group.changes.iter().filter(|change| change.ended >= self.wall(self.from));
        let tried =
            changes.map(|it| labelled("Changed", &advice::change(it, Some(self.wall(self.last.now)), &self.look)));
        let opening = [labelled("Cause", &cause.join(". ")), impact, labelled("Remedy", &remedy)];
        Part::List(opening.into_iter().chain(tried).collect())
    }

    /// What happened to a group, in a few sentences.
    pub(super) fn impact(&self, story: &Story) -> String {
        let first = story.spans.iter().find(|span| span.severity <= Severity::Warn).map(|span| span.at.max(self.from));
        let end = story.last.group.judgement.verdict;
        let mut says = match first {
            Some(first) if first > self.from => {
                format!("{}, first at {}; {end} at the end.", self.troubles_in_words(story), self.time(first))
            }
            Some(_) => format!("{}, from the beginning; {end} at the end.", self.troubles_in_words(story)),
            None => "No trouble.".to_owned(),
        };
        if let Some((at, most)) = story.lag.peak().filter(|(_, most)| *most > 0) {
            let end = story.last.group.totals.behind().map_or_else(|| "unknown".to_owned(), count);
            // Writing to a string cannot fail.
            let _ = write!(says, " Its lag peaked at {} at {}, and was {end} at the end.", count(most), self.time(at));
        }
        for event in story.last.group.rebalances.side.iter().rev().filter(|event| event.wall >= self.wall(self.from)) {
            if matches!(event.what, GroupEventKind::Skipped { .. }) {
                let time = self.look.zone.time(event.wall, Some(self.wall(self.last.now)));
                let _ = write!(says, " At {time}, {}.", event.what);
            }
        }
        match self.rebalances(story).as_slice() {
            [] => {}
            [only] => _ = write!(says, " One rebalance: {}.", group::causes(self, story, only)),
            all => {
                let least = if story.last.group.rebalances.lower_bound { " At least" } else { "" };
                let _ = write!(says, "{least} {} rebalances: {}.", all.len(), causes(all));
            }
        }
        says
    }

    fn table(&self) -> Table {
        let head = vec![
            Title::Text("GROUP".to_owned()),
            Title::Text("OVER TIME".to_owned()),
            Title::Text("AT THE END".to_owned()),
            Title::Figures("HIGHEST LAG".to_owned()),
            Title::Figures("LAG AT THE END".to_owned()),
            Title::Figures("REBALANCES".to_owned()),
        ];
        let row = |(number, story): (usize, &Story)| {
            let id = story.id.to_string();
            let svg = chart::band(&story.spans, self.range());
            let judgement = &story.last.group.judgement;
            let lag = |lag: Option<u128>| Cell::Text(lag.map_or_else(|| "-".to_owned(), count));
            vec![
                if number < SECTIONS { Cell::Link(id, number) } else { Cell::Text(id) },
                Cell::Figure(Figure { svg, words: self.troubles_in_words(story) }),
                Cell::Word(judgement.verdict.to_string(), judgement.severity),
                lag(story.lag.peak().map(|(_, lag)| lag.into())),
                lag(story.last.group.totals.behind()),
                self.rebalances(story).len().to_string().into(),
            ]
        };
        Table { head, rows: self.stories.iter().enumerate().take(ROWS).map(row).collect() }
    }

    /// What happened to these groups, in the order of time.
    fn events(&self) -> Vec<Part> {
        let time = self.wall(self.from)..=self.wall(self.last.now);
        let concerns = |event: &&Arc<GroupEvent>| {
            let of_cluster = event.what.is_of_cluster();
            let of_story = || self.stories.iter().any(|story| story.id == event.group);
            time.contains(&event.wall) && (of_cluster || of_story())
        };
        let all: Vec<&Arc<GroupEvent>> = self.last.events.iter().filter(concerns).collect();
        if all.is_empty() {
            return Vec::new();
        }
        let row = |event: &&Arc<GroupEvent>| {
            let severity = match event.what {
                GroupEventKind::Verdict { severity, .. } => severity,
                GroupEventKind::Skipped { .. } => Severity::Warn,
                _ => Severity::Note,
            };
            vec![
                self.look.zone.time(event.wall, Some(self.wall(self.last.now))).into(),
                if event.what.is_of_cluster() { String::new() } else { event.group.to_string() }.into(),
                Cell::Word(event::kind(&event.what).to_owned(), severity),
                match (&event.what, self.stories.iter().find(|story| story.id == event.group)) {
                    (GroupEventKind::Rebalance(rebalance), Some(story)) => group::causes(self, story, rebalance).into(),
                    (what, _) => what.to_string().into(),
                },
            ]
        };
        let head = ["TIME", "GROUP", "EVENT", "WHAT"].map(|title| Title::Text(title.to_owned())).into();
        let table = Table { head, rows: all.iter().rev().map(row).collect() };
        vec![Part::Heading(2, "What happened".to_owned()), folded("event", table)]
    }

    /// What the evidence lacks.
    fn missing(&self, notes: Vec<String>) -> Vec<String> {
        let mut missing = notes;
        if self.from < self.first.now {
            let watched = self.time(self.first.now);
            missing.push(format!(
                "lagtop watched from {watched} on. What was before follows from __consumer_offsets and the times of records."
            ));
        }
        let gap = |(from, to): &(At, At)| format!("No data from {} to {}.", self.time(*from), self.time(*to));
        missing.extend(self.timeline.gaps.iter().take(ROWS).map(gap));
        if self.last.log.is_none() {
            let text = "__consumer_offsets was not read, so rebalances were counted by polling. Some may be missing.";
            missing.push(text.to_owned());
        }
        if self.last.events_forgotten > 0 {
            missing.push(format!("{} are not listed.", plural(self.last.events_forgotten, "older event")));
        }
        for problem in self.first.problems.iter().chain(self.last.problems.iter()).take(ROWS) {
            let problem = problem.to_string();
            if !missing.contains(&problem) {
                missing.push(problem);
            }
        }
        missing
    }
}

pub(super) fn labelled(label: &str, text: &str) -> Item {
    Item { about: Some(format!("{label}:")), text: text.trim_end_matches('.').to_owned() }
}

/// The table, folded if it is long.
pub(super) fn folded(thing: &str, table: Table) -> Part {
    if table.rows.len() <= OPEN {
        return Part::Table(table);
    }
    Part::Folded(plural(table.rows.len(), thing), vec![Part::Table(table)])
}

/// How often each kind of cause began a rebalance, the most frequent first.
fn causes(rebalances: &[&Rebalance]) -> String {
    let mut kinds: Vec<(usize, &str)> = Vec::new();
    for kind in rebalances.iter().filter_map(|rebalance| rebalance.causes.first()).map(|cause| kind(&cause.kind)) {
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

fn kind(cause: &CauseKind) -> &'static str {
    match cause {
        CauseKind::Joined { .. } => "because members joined",
        CauseKind::Left { why, .. } => match why.verdict {
            DepartureCause::Left => "because members left",
            DepartureCause::Crashed => "after crashes",
            DepartureCause::SlowPoll => "after slow polls",
            DepartureCause::CrashedOrSlowPoll => "after crashes or slow polls",
            DepartureCause::CannotTell => "because members left for an unknown reason",
        },
        CauseKind::StaticAway(_) | CauseKind::StaticBack(_) | CauseKind::StaticExpired(_) => "around static members",
        CauseKind::Subscription { .. } => "after changed subscriptions",
        CauseKind::Metadata { .. } | CauseKind::Partitions { .. } => "after metadata changes",
        CauseKind::Assignor { .. } => "after a change of the assignor",
        CauseKind::SecondRound => "second rounds",
        CauseKind::Untold => "without a known cause",
    }
}
