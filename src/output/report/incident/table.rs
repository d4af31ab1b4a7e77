//! The table that opens a review: the worst incidents, each with its cause and what ended it.

use super::Incident;
use super::episode::{Count, End, Episode, MAX_LISTED};
use super::story::{Moment, Story};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::MAX_CHANGE_TO_INCIDENT_DELAY;
use crate::model::figures::{and_more, count, duration, plural};
use crate::output::report::document::{Cell, Part, Table, Title};

/// The worst episode of an incident, with the index of its story, and those of other groups that have the same cause.
struct Row<'a> {
    number: usize,
    story: &'a Story,
    episode: &'a Episode,
    others: Vec<&'a Episode>,
}

/// Turns the links to all other stories than these into plain text.
pub(super) fn keep_links(parts: &mut [Part], sections: &[usize]) {
    let tables = parts.iter_mut().filter_map(|part| if let Part::Table(table) = part { Some(table) } else { None });
    for cell in tables.flat_map(|table| &mut table.rows).flatten() {
        if let Cell::Link(text, number) = cell
            && !sections.contains(number)
        {
            *cell = Cell::Text(std::mem::take(text));
        }
    }
}

impl Incident {
    /// Each row links to its group's section, until [`keep_links`] says which sections fit.
    pub(super) fn table(&self) -> Vec<Part> {
        let stories = self.stories.iter().enumerate();
        let all = stories.flat_map(|(number, story)| story.episodes.list().iter().map(move |it| (number, story, it)));
        let mut all: Vec<_> = all.collect();
        // No group's repeated trouble takes the only row of another.
        let is_repeat =
            |story: &Story, it: &Episode| story.episodes.worst().is_some_and(|worst| worst.began != it.began);
        all.sort_by_cached_key(|(_, story, it)| (!it.is_serious(), is_repeat(story, it), it.rank()));
        let mut rows: Vec<Row<'_>> = Vec::new();
        for (number, story, episode) in all {
            // Lost records are a group's own, whatever the cause.
            let same = rows.iter().position(|row| episode.lost() == 0 && row.episode.shares_cause_with(episode));
            match same {
                Some(index) => rows[index].others.push(episode),
                None if rows.len() < MAX_LISTED => rows.push(Row { number, story, episode, others: Vec::new() }),
                None => {}
            }
        }
        rows.sort_by_cached_key(|row| row.episode.rank());
        if rows.is_empty() {
            return Vec::new();
        }
        let row = |&Row { number, story, episode, ref others }: &Row<'_>| {
            let (id, (severity, worst)) = (format!("{}{}", story.id, and_more(others.len())), episode.worst);
            let verdict = episode.typical().map_or(worst, |moment| moment.group.judgement.verdict);
            let all = || others.iter().copied().chain([episode]);
            let first = all().min_by_key(|it| it.began).unwrap_or(episode);
            let last = all().max_by_key(|it| (it.end.is_none(), it.until())).unwrap_or(episode);
            let is_cut = first.or_earlier || last.end.is_none();
            let ending = if last.end.is_none() { self.ending(story, last) } else { self.ending(story, episode) };
            vec![
                Cell::Link(id, number),
                format!("{}{}", if first.or_earlier { "≤" } else { "" }, self.time(first.began)).into(),
                format!("{}{}", if is_cut { "≥" } else { "" }, duration(last.until().since(first.began))).into(),
                Cell::Word(verdict.to_string(), severity),
                self.causes_of(story, episode).swap_remove(0).words.into(),
                lost(episode).into(),
                ending.into(),
            ]
        };
        let (text, figures) = (|it: &str| Title::Text(it.to_owned()), |it: &str| Title::Figures(it.to_owned()));
        let head = vec![
            text("GROUP"),
            figures("START"),
            figures("LENGTH"),
            text("VERDICT"),
            text("CAUSE"),
            figures("RECORDS LOST"),
            text("ENDED BY"),
        ];
        let mut parts = vec![Part::Table(Table { head, rows: rows.iter().map(row).collect() })];
        let listed: usize = rows.iter().map(|row| 1 + row.others.len()).sum();
        let counts = || self.stories.iter().map(|story| story.episodes.count());
        let rest = counts().map(Count::all).sum::<usize>() - listed;
        let serious = counts().map(|it| it.serious).sum::<usize>().saturating_sub(listed);
        let kinds = [(serious, "serious incident"), (rest - serious, "lesser incident")];
        let kinds: Vec<_> = kinds.iter().filter(|(n, _)| *n > 0).map(|(n, kind)| plural(*n, kind)).collect();
        parts.extend((rest > 0).then(|| Part::Text(format!("Not listed: {}.", kinds.join(" and ")))));
        parts
    }

    /// What ended an episode.
    pub(super) fn ending(&self, story: &Story, episode: &Episode) -> String {
        let started = self.last.started.unwrap_or_default();
        let is_deleted = || self.deleted.contains(&story.id);
        let ending = match (episode.end, episode.typical().zip(episode.last.as_ref())) {
            (None, _) if story.is_unwatched() => "still open, no longer watched",
            (None, _) if episode.has_lost_topic => "still open, topic deleted",
            (None, _) => "still open",
            _ if episode.has_lost_topic && episode.has_backlog_vanished => "topic deleted",
            (Some(End::Vanished), _) if is_deleted() => "group deleted or expired",
            (Some(End::Vanished), _) => "group no longer listed",
            (_, None) => "not seen",
            _ if episode.has_backlog_vanished => "offsets vanished",
            _ if episode.ended_by_reset(started) => "offset reset",
            (_, Some((during, after))) => match self.fix(episode, after) {
                Some(change) => return change.describe("→"),
                None => recovery(during, after),
            },
        };
        ending.to_owned()
    }

    /// The last change after which the group read faster, or soon got better.
    fn fix<'a>(&self, episode: &Episode, after: &'a Moment) -> Option<&'a Change> {
        let just_before = self.wall(episode.turned.minus(MAX_CHANGE_TO_INCIDENT_DELAY))..=self.wall(episode.turned);
        let changes = after.group.changes.iter().filter(|it| it.ended > self.wall(episode.began) && it.members.1 > 0);
        changes.rev().find(|change| change.has_raised_consume_rate() || just_before.contains(&change.began))
    }
}

/// How a group recovered without a change of its members.
fn recovery(during: &Moment, after: &Moment) -> &'static str {
    let input = |moment: &Moment| moment.group.rates.written.map(|rate| rate.per_second);
    let output = during.group.rates.consumed.map(|rate| rate.per_second);
    match (during.group.judgement.verdict, output.zip(input(during)).zip(input(after))) {
        (Verdict::Stalled | Verdict::Stopped, _) => "commits resumed",
        (Verdict::Rebalancing, _) => "rebalances ended",
        (_, Some(((output, before), now))) if before > output && now < output => "input fell",
        (_, Some(((output, before), _))) if before > output => "output rose",
        _ => "caught up",
    }
}

fn lost(episode: &Episode) -> String {
    match (episode.lost(), episode.unread.possibly_skipped) {
        (0, 0) if episode.last.is_some() && !episode.has_backlog_vanished => "0".to_owned(),
        (0, 0) => "?".to_owned(),
        (0, possible) => format!("≤{}", count(possible)),
        (lost, 0) => count(lost),
        (lost, _) => format!("≥{}", count(lost)),
    }
}
