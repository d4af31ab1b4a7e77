//! A review as a document of bounded length: outages, shared causes, the table of incidents, a section for each of the worst
//! groups, and what is missing.

use std::time::Duration;

use super::table::keep_links;
use super::{Incident, chart, group};
use crate::diagnosis::tuning::{COMPLETE, PAGES_AFTER};
use crate::model::figures::{and_more, duration, plural};
use crate::model::past::spacing;
use crate::model::{At, Tense};
use crate::output::report::document::{Document, Figure, Item, Part, words};
use crate::output::wording::figures::round_time;
use crate::support::output_file::FileKind;

/// The most words of a review. Sections are added while they fit.
const MAX_WORDS: usize = 3000;
/// Those for the title, and for the sentences that count what was left out.
const RESERVED_WORDS: usize = 100;
const MAX_SECTIONS: usize = 10;
const MAX_LANES: usize = 25;
/// The most gaps that are listed, and the most problems.
const MAX_MISSING: usize = 5;
/// The reports of every release have this title, so it shows which files a new report may replace.
const TITLE_START: &str = "Consumer groups of ";

pub(crate) const REPORT: FileKind = FileKind { name: "a report", recognizes: |_, beginning| is_report(beginning) };

fn is_report(beginning: &[u8]) -> bool {
    let text = String::from_utf8_lossy(beginning);
    let is_page = text.starts_with("<!DOCTYPE html>") && text.contains(&format!("<title>{TITLE_START}"));
    is_page || text.starts_with(&format!("# {TITLE_START}"))
}

impl Incident {
    /// The incident as a document. `notes` say what else is missing from the recording.
    pub(crate) fn document(&self, notes: Vec<String>) -> Document {
        let mut parts = self.shared_causes();
        parts.extend([Part::Text(self.about()), Part::Text(self.lead())]);
        let (timeline, missing) = (self.overview(), self.missing(notes));
        let mut room = MAX_WORDS.saturating_sub(RESERVED_WORDS + words(&parts) + words(&timeline) + words(&missing));
        let mut table = self.table();
        room = room.saturating_sub(words(&table));
        let numbers = self.own_stories();
        let sections = numbers.iter().map_while(|&number| {
            let story = &self.stories[number];
            let mut section = vec![Part::Section(number, story.id.to_string())];
            section.extend(group::parts(self, story));
            let fits = number == 0 || words(&section) <= room;
            room = room.saturating_sub(words(&section));
            fits.then_some(section)
        });
        let sections: Vec<Vec<Part>> = sections.collect();
        keep_links(&mut table, &numbers[..sections.len()]);
        parts.extend(table.into_iter().chain(timeline));
        let rest = self.stories.len() - sections.len();
        if rest > 0 {
            let text = format!("No section for {}. For any of them, add --group NAME.", plural(rest, "more group"));
            parts.push(Part::Text(text));
        }
        parts.extend(sections.into_iter().flatten().chain(missing));
        Document { title: format!("{TITLE_START}{}", self.last.cluster.name), parts }
    }

    /// The indexes of the stories that deserve a section. The worst group of a shared cause stands for the others.
    fn own_stories(&self) -> Vec<usize> {
        let worst = |number: usize| self.stories[number].episodes.worst();
        let mut own: Vec<usize> = Vec::new();
        for number in 0..self.stories.len() {
            let is_told =
                worst(number).filter(|episode| !self.has_selection && episode.lost() == 0).is_some_and(|episode| {
                    own.iter().filter_map(|other| worst(*other)).any(|other| other.shares_cause_with(episode))
                });
            if !is_told && own.len() < MAX_SECTIONS {
                own.push(number);
            }
        }
        own
    }

    /// The verdicts of all groups in trouble on one time axis, in the order in which their trouble began.
    fn overview(&self) -> Vec<Part> {
        let troubled = self.stories.iter().filter_map(|story| Some((story.episodes.worst()?.began, story)));
        let mut lanes: Vec<_> = troubled.collect();
        if lanes.len() < 2 {
            return Vec::new();
        }
        let more = and_more(lanes.split_off(lanes.len().min(MAX_LANES)).len());
        lanes.sort_by_key(|(began, _)| *began);
        let onsets: Vec<String> =
            lanes.iter().map(|(began, story)| format!("{} at {}", story.id, self.time(*began))).collect();
        let names = self.look.names(lanes.iter().map(|(_, story)| &story.id), chart::LANE_NAME_WIDTH);
        let lanes: Vec<_> = names.into_iter().zip(lanes.iter().map(|(_, story)| &story.spans[..])).collect();
        let svg = chart::lanes(&lanes, &more, self.range());
        vec![Part::Figure(Figure { svg, words: format!("Trouble began in {}{more}.", onsets.join(", ")) })]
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

    /// Counts the groups by their gravest episode.
    fn lead(&self) -> String {
        let troubled = self.counts.iter().filter(|count| count.serious > 0).count();
        let critical = self.counts.iter().filter(|count| count.serious == 0 && count.briefly_critical > 0).count();
        let (time, were) = (duration(PAGES_AFTER), |groups| Tense::Past.be(groups));
        let kinds = [
            (troubled, format!("{} in trouble: critical for {time} or at the end, or losing records", were(troubled))),
            (critical, format!("{} critical for less than {time}", were(critical))),
            (self.counts.len() - troubled - critical, "had only warnings".to_owned()),
        ];
        let sentences = kinds.iter().filter(|(groups, _)| *groups > 0).enumerate().map(|(index, (groups, what))| {
            let among = if index == 0 { format!("of {}", plural(self.seen, "group")) } else { "more".to_owned() };
            format!("{groups} {among} {what}.")
        });
        sentences.reduce(|lead, next| format!("{lead} {next}")).unwrap_or_else(|| "No group was in trouble.".to_owned())
    }

    /// Which incidents between `asked` and lagtop's first poll the review may lack.
    fn incidents_missed_since(&self, asked: At) -> String {
        let watched = self.time(self.first.now);
        if self.last.log.is_none() {
            return format!("Without __consumer_offsets, it misses every incident that had ended by {watched}.");
        }
        // Two samples must fall into an incident, and the records must be late at both.
        let shortest = |age| round_time(2 * spacing(age) + COMPLETE);
        let (oldest, newest) = (shortest(self.first.now.since(asked)), shortest(Duration::ZERO));
        format!(
            "It has only samples of that time. It can miss an incident of up to {oldest} around {}, and of up to {newest} \
             just before {watched}. Among hundreds of groups, it can miss longer ones.",
            self.time(asked)
        )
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
        if let Some(asked) = self.chosen_from.filter(|asked| *asked < self.first.now) {
            missing.push(self.incidents_missed_since(asked));
        }
        let gap = |(from, to): &(At, At)| format!("No data from {} to {}.", self.time(*from), self.time(*to));
        missing.extend(first_of(self.timeline.gaps.iter().map(gap).collect(), "more gap"));
        let unwatched = self.stories.iter().flat_map(|story| {
            story.unwatched.iter().map(|(left, back)| match back {
                Some(back) => {
                    format!("{} was not watched from {} to {}.", story.id, self.time(*left), self.time(*back))
                }
                None => format!("{} was no longer watched after {}.", story.id, self.time(*left)),
            })
        });
        missing.extend(first_of(unwatched.collect(), "more unwatched period"));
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
