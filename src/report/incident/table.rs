//! The table that opens a review: the worst incidents, each with its cause and what ended it.

use super::Incident;
use super::episode::{End, Episode, MAX_LISTED};
use super::story::{Moment, Story};
use crate::health::SkipCause;
use crate::health::tuning::CHANGE_LEAD;
use crate::health::{Change, Verdict};
use crate::model::figures::{count, duration, plural};
use crate::report::document::{Cell, Part, Table, Title};

impl Incident {
    /// The first `sections` groups have a section to link to.
    pub(super) fn table(&self, sections: usize) -> Vec<Part> {
        let stories = self.stories.iter().enumerate();
        let all = stories.flat_map(|(number, story)| story.episodes.list().iter().map(move |it| (number, story, it)));
        let mut all: Vec<_> = all.collect();
        // No group's repeated trouble takes the only row of another.
        let is_repeat =
            |story: &Story, it: &Episode| story.episodes.worst().is_some_and(|worst| worst.began != it.began);
        all.sort_by_cached_key(|(_, story, it)| (!it.is_serious(), is_repeat(story, it), it.rank()));
        all.truncate(MAX_LISTED);
        all.sort_by_cached_key(|(_, _, episode)| episode.rank());
        if all.is_empty() {
            return Vec::new();
        }
        let row = |&(number, story, episode): &(usize, &Story, &Episode)| {
            let (id, (severity, worst)) = (story.id.to_string(), episode.worst);
            let verdict = episode.typical().map_or(worst, |moment| moment.group.judgement.verdict);
            let is_cut = episode.or_earlier || episode.end.is_none();
            vec![
                if number < sections { Cell::Link(id, number) } else { Cell::Text(id) },
                format!("{}{}", if episode.or_earlier { "≤" } else { "" }, self.time(episode.began)).into(),
                format!("{}{}", if is_cut { "≥" } else { "" }, duration(episode.until().since(episode.began))).into(),
                Cell::Word(verdict.to_string(), severity),
                self.causes_of(episode).swap_remove(0).into(),
                lost(episode).into(),
                self.ending(story, episode).into(),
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
        let mut parts = vec![Part::Table(Table { head, rows: all.iter().map(row).collect() })];
        let counts = || self.stories.iter().map(|story| story.episodes.count());
        let rest = counts().map(|it| it.serious + it.lesser).sum::<usize>() - all.len();
        let serious = counts().map(|it| it.serious).sum::<usize>().saturating_sub(all.len());
        let kinds = [(serious, "serious incident"), (rest - serious, "slight incident")];
        let kinds: Vec<_> = kinds.iter().filter(|(n, _)| *n > 0).map(|(n, kind)| plural(*n, kind)).collect();
        parts.extend((rest > 0).then(|| Part::Text(format!("Not listed: {}.", kinds.join(" and ")))));
        parts
    }

    /// What ended an episode.
    pub(super) fn ending(&self, story: &Story, episode: &Episode) -> String {
        let started = self.last.started.unwrap_or_default();
        let is_deleted = || self.deleted.contains(&story.id);
        let ending = match (episode.end, episode.typical().zip(episode.last.as_ref())) {
            (None, _) => "still open",
            (Some(End::Vanished), _) if is_deleted() => "group deleted or expired",
            (Some(End::Vanished), _) => "group no longer listed",
            (_, None) => "not seen",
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
        let just_before = self.wall(episode.turned.minus(CHANGE_LEAD))..=self.wall(episode.turned);
        let changes = after.group.changes.iter().filter(|it| it.ended > self.wall(episode.began) && it.members.1 > 0);
        changes.rev().find(|change| change.has_helped() || just_before.contains(&change.began))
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
    match (episode.lost(), episode.skipped(SkipCause::Leap)) {
        (0, 0) if episode.last.is_some() => "0".to_owned(),
        (0, 0) => "?".to_owned(),
        (0, leapt) => format!("≤{}", count(leapt)),
        (lost, _) => count(lost),
    }
}
