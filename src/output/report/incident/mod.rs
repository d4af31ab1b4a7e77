//! The review of an incident: what happened to which group, when and why. It is made from the same views as the
//! screens, and tells their causes in the past tense.

mod assignment;
mod bars;
mod causes;
mod chart;
mod curve;
mod episode;
mod explanation;
mod group;
mod rebalances;
mod story;
mod summary;
mod table;
mod trouble;

pub(crate) use summary::REPORT;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::cause::what_changed::Outage;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::rebalances::GroupEventKind;
use crate::diagnosis::tuning::MAX_CHANGE_TO_INCIDENT_DELAY;
use crate::diagnosis::view::View;
use crate::model::{At, Name, Wall};
use crate::output::look::Look;
use crate::session::playback::Timeline;
use causes::CauseSpan;
use chart::Range;
use story::Story;

/// What to review.
pub(crate) struct Scope {
    /// Where the incident begins; `None`: with the first view. Before that, lagtop only knows what records and commits show.
    pub from: Option<At>,
    /// Whether the user named the groups, and so wants a section for each, also if it had no trouble.
    pub has_selection: bool,
    /// How times and figures are written.
    pub look: Look,
}

/// What happened between two times.
pub(crate) struct Incident {
    from: At,
    /// The start that the user asked for. Without one, trouble also counts before the first view.
    chosen_from: Option<At>,
    first: View,
    last: View,
    timeline: Timeline,
    /// The groups that were in trouble or that were asked for, the worst first.
    stories: Vec<Story>,
    /// The user has named groups, and wants a section for each.
    has_selection: bool,
    /// How many groups there were at any time.
    seen: usize,
    /// The episodes of each group that had any.
    counts: Vec<episode::Count>,
    causes: Vec<CauseSpan>,
    /// Oldest first.
    outages: Vec<Outage>,
    /// The groups that were seen to be deleted.
    deleted: BTreeSet<Name>,
    look: Look,
}

/// Reviews what happened to the monitor's groups. `play` shows the monitor after each snapshot, with the
/// time of which polls were left out.
pub(crate) fn review(play: impl FnOnce(&mut dyn FnMut(&Monitor, Duration)), scope: Scope) -> Incident {
    let mut timeline = Timeline::default();
    let (mut first, mut last) = (None, View::default());
    let mut all: BTreeMap<Name, Story> = BTreeMap::new();
    let (mut causes, mut outages, mut deleted) = (Vec::new(), BTreeMap::<Wall, Outage>::new(), BTreeSet::new());
    play(&mut |monitor, leap| {
        let view = monitor.view();
        causes::keep(&mut causes, monitor, &view);
        // When another cluster answers, the monitor forgets the outage that this has ended.
        if let Some(mut last) = outages.last_entry() {
            last.get_mut().is_over = true;
        }
        outages.extend(monitor.shared_causes().outages().last().map(|outage| (outage.began, *outage)));
        timeline.look(&view, leap);
        let started = view.started.unwrap_or_default();
        for group in &view.groups {
            let story = all.entry(group.id.clone()).or_insert_with(|| Story::new(view.now, group, started));
            story.look(monitor, view.now, group);
        }
        for story in all.values_mut().filter(|story| story.last.at < view.now) {
            if monitor.is_deselected(&story.id) {
                story.leave_selection();
            } else {
                story.episodes.vanish();
            }
        }
        if all.len() > view.groups.len() && !Arc::ptr_eq(&view.events, &last.events) {
            let deletions = view.events.iter().filter(|event| matches!(event.what, GroupEventKind::Deleted));
            deleted.extend(deletions.map(|event| event.group.clone()));
        }
        if first.is_none() {
            first = Some(view.clone());
        }
        last = view;
    });
    let first = first.unwrap_or_default();
    for story in all.values_mut() {
        story.judge(timeline.verdicts(&story.id));
        story.episodes.finish(scope.from.unwrap_or(first.now));
    }
    let has_episodes = |story: &Story| story.episodes.worst().is_some();
    let wanted = |story: &Story| scope.has_selection || has_episodes(story);
    let seen = all.len();
    let counts = all.values().filter(|story| has_episodes(story)).map(|story| story.episodes.count()).collect();
    let mut stories: Vec<Story> = all.into_values().filter(wanted).collect();
    let from = match scope.from {
        Some(from) if from < first.now => {
            let started = last.started.unwrap_or_default();
            stories
                .iter()
                .filter_map(|story| story.begins(from, started))
                .min()
                .map_or(first.now, |at| at.min(first.now))
        }
        from => from.unwrap_or(first.now),
    };
    for story in &mut stories {
        for curve in [&mut story.lag, &mut story.input, &mut story.output] {
            curve.begin_at(from.min(first.now));
        }
    }
    stories.sort_by_cached_key(|story| {
        let rank = story.episodes.worst().map(episode::Episode::rank);
        (rank.is_none(), rank, Reverse(story.lag.peak().map(|(_, lag)| lag)))
    });
    Incident {
        from,
        chosen_from: scope.from,
        first,
        last,
        timeline,
        stories,
        has_selection: scope.has_selection,
        seen,
        counts,
        causes,
        outages: outages.into_values().collect(),
        deleted,
        look: scope.look,
    }
}

impl Incident {
    /// Whether the time begins after the end of the recording.
    pub(crate) fn is_too_late(&self) -> bool {
        self.from > self.last.now
    }

    /// Whether there is a group to write about.
    pub(crate) fn has_groups(&self) -> bool {
        !self.stories.is_empty()
    }

    /// The number of groups at the end.
    pub(crate) fn groups(&self) -> usize {
        self.last.groups.len()
    }

    fn wall(&self, at: At) -> Wall {
        self.last.wall(at).unwrap_or_default()
    }

    /// The time of day, or also the date if it is not that of the end.
    fn time(&self, at: At) -> String {
        self.look.zone.time(self.wall(at), Some(self.wall(self.last.now)))
    }

    /// From when on changes and rebalances may have led to an episode.
    fn lead_up(&self, episode: &episode::Episode) -> At {
        episode.began.minus(MAX_CHANGE_TO_INCIDENT_DELAY).max(self.from)
    }

    fn range(&self) -> Range<'_> {
        let started = self.last.started.unwrap_or_default();
        Range { from: self.from, to: self.last.now, started, zone: &self.look.zone, gaps: &self.timeline.gaps }
    }

    /// The time between two moments of which something is known.
    fn known(&self, from: At, to: At) -> Duration {
        let gaps = self.timeline.gaps.iter().map(|(begins, ends)| to.min(*ends).since(from.max(*begins)));
        to.since(from.max(self.chosen_from.unwrap_or(from))).saturating_sub(gaps.sum())
    }
}
