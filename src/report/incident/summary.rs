//! A review as a document of bounded length: shared causes, the table of incidents, a section for each of the worst
//! groups, and what is missing.

use super::episode::Count;
use super::{Incident, group};
use crate::health::tuning::PAGES_AFTER;
use crate::model::At;
use crate::model::figures::{duration, plural};
use crate::report::document::{Document, Item, Part, words};

/// The most words of a review. Sections are added while they fit.
const MAX_WORDS: usize = 3000;
/// Those for the title, and for the sentences that count what was left out.
const RESERVED_WORDS: usize = 100;
const MAX_SECTIONS: usize = 10;
/// The most gaps that are listed, and the most problems.
const MAX_MISSING: usize = 5;

impl Incident {
    /// The incident as a document. `notes` say what else is missing from the recording.
    pub fn document(&self, notes: Vec<String>) -> Document {
        let mut parts = self.shared_causes();
        parts.extend([Part::Text(self.about()), Part::Text(self.lead())]);
        let missing = self.missing(notes);
        let mut room = MAX_WORDS.saturating_sub(RESERVED_WORDS + words(&parts) + words(&missing));
        // The table comes first on the page, but only links to the sections that fit.
        room = room.saturating_sub(words(&self.table(0)));
        let sections = self.stories.iter().take(MAX_SECTIONS).enumerate().map_while(|(number, story)| {
            let mut section = vec![Part::Section(number, story.id.to_string())];
            section.extend(group::parts(self, story));
            let fits = number == 0 || words(&section) <= room;
            room = room.saturating_sub(words(&section));
            fits.then_some(section)
        });
        let sections: Vec<Vec<Part>> = sections.collect();
        parts.extend(self.table(sections.len()));
        let rest = self.stories.len() - sections.len();
        if rest > 0 {
            let text = format!("No section for {}. For any of them, add --group NAME.", plural(rest, "more group"));
            parts.push(Part::Text(text));
        }
        parts.extend(sections.into_iter().flatten().chain(missing));
        Document { title: format!("Consumer groups of {}", self.last.cluster.name), parts }
    }

    fn about(&self) -> String {
        let (from, to, zone) = (self.wall(self.from), self.wall(self.last.now), &self.look.zone);
        let mut about = vec![
            format!("{} to {}", zone.moment(from), zone.time(to, Some(from))),
            duration(to.since(from)),
            plural(self.seen, "group"),
        ];
        about.extend(self.last.cluster.brokers().map(|brokers| plural(brokers, "broker")));
        about.extend(self.last.cluster.simulated.then(|| "SIMULATED, without Kafka".to_owned()));
        about.push(format!("lagtop {}", env!("CARGO_PKG_VERSION")));
        about.join(" · ")
    }

    fn lead(&self) -> String {
        let troubled = self.counts.iter().filter(|Count { serious, .. }| *serious > 0).count();
        let (all, lesser, time) = (plural(self.seen, "group"), self.counts.len() - troubled, duration(PAGES_AFTER));
        let were = if troubled == 1 { "was" } else { "were" };
        let serious =
            format!("{troubled} of {all} {were} in trouble: critical for {time} or at the end, or losing records.");
        let slight = "had only slight incidents, such as warnings.";
        match (troubled, lesser) {
            (0, 0) => "No group was in trouble.".to_owned(),
            (0, _) => format!("{lesser} of {all} {slight}"),
            (_, 0) => serious,
            _ => format!("{serious} {lesser} more {slight}"),
        }
    }

    /// What the evidence lacks.
    fn missing(&self, notes: Vec<String>) -> Vec<Part> {
        let mut missing = first_of(notes, "more damaged part");
        if self.from < self.first.now {
            let watched = self.time(self.first.now);
            missing.push(format!(
                "lagtop watched from {watched} on. What was before follows from __consumer_offsets and the times of records."
            ));
        }
        let gap = |(from, to): &(At, At)| format!("No data from {} to {}.", self.time(*from), self.time(*to));
        missing.extend(first_of(self.timeline.gaps.iter().map(gap).collect(), "more gap"));
        if self.last.log.is_none() {
            let text = "__consumer_offsets was not read, so rebalances were counted by polling. Some may be missing.";
            missing.push(text.to_owned());
        }
        let mut seen = foldhash::HashSet::default();
        let problems = self.first.problems.iter().chain(self.last.problems.iter()).map(ToString::to_string);
        missing.extend(first_of(problems.filter(|problem| seen.insert(problem.clone())).collect(), "more problem"));
        if missing.is_empty() {
            return Vec::new();
        }
        let list = Part::List(missing.into_iter().map(Item::from).collect());
        vec![Part::Heading(2, "What lagtop could not see".to_owned()), list]
    }
}

/// The first few sentences, and one that counts the others.
fn first_of(mut all: Vec<String>, other: &str) -> Vec<String> {
    let more = all.split_off(all.len().min(MAX_MISSING)).len();
    all.extend((more > 0).then(|| format!("Not listed: {}.", plural(more, other))));
    all
}

pub(super) fn labelled(label: &str, text: &str) -> Item {
    Item { about: Some(format!("{label}:")), text: text.trim_end_matches('.').to_owned() }
}
