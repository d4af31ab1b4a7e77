//! The review of an incident: what happened to which group, when and why. It is made from the same views as the
//! screens, and written in the same words.

mod assignment;
mod chart;
mod curve;
mod group;
mod summary;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use crate::health::lag_rise::LagRise;
use crate::health::rebalances::Rebalance;
use crate::health::{Judgement, Severity};
use crate::model::{At, Name, Wall};
use crate::monitor::Monitor;
use crate::monitor::view::{GroupView, View};
use crate::playback::{Span, Timeline};
use crate::tui::Look;
use chart::Range;
use curve::Curve;

/// What to review.
pub struct Scope<'a> {
    /// Where the incident begins; `None`: with the first view. Before that, lagtop only knows what records and commits show.
    pub from: Option<At>,
    /// Whether a group was asked for; `None`: all that were in trouble.
    pub selected: Option<&'a dyn Fn(&Name) -> bool>,
    /// How times and figures are written.
    pub look: Look,
}

/// What happened between two times.
pub struct Incident {
    from: At,
    first: View,
    last: View,
    timeline: Timeline,
    /// The groups that were in trouble or that were asked for, the worst first.
    stories: Vec<Story>,
    look: Look,
}

/// What happened to a group.
struct Story {
    id: Name,
    lag: Curve,
    /// The largest rise of its lag, as it was last explained.
    rise: Option<LagRise>,
    /// Its verdicts, oldest first.
    spans: Vec<Span>,
    /// Since when its past is known from before the first view, and the verdict that has held since then.
    lived_since: Option<At>,
    standing: Option<(At, Span)>,
    first: Moment,
    /// When its verdict was worst and, among those times, its lag highest.
    worst: Moment,
    last: Moment,
}

/// A group at a time.
#[derive(Clone)]
struct Moment {
    at: At,
    group: Arc<GroupView>,
}

impl Moment {
    /// How much it shows of what was wrong. During a rebalance, there is no assignment to show.
    fn weight(&self) -> (bool, Reverse<Severity>, Option<u128>) {
        (self.group.metrics.is_some(), Reverse(self.group.judgement.severity), self.group.totals.behind())
    }
}

impl Story {
    fn new(at: At, group: &Arc<GroupView>) -> Self {
        let moment = Moment { at, group: Arc::clone(group) };
        let (first, worst, last) = (moment.clone(), moment.clone(), moment);
        let (lag, spans) = (Curve::default(), Vec::new());
        Self { id: group.id.clone(), lag, rise: None, spans, lived_since: None, standing: None, first, worst, last }
    }

    fn look(&mut self, monitor: &Monitor, at: At, group: &Arc<GroupView>) {
        // At first, the members are not known yet.
        if self.first.group.described_at.is_none() {
            self.first = Moment { at, group: Arc::clone(group) };
        }
        if group.lived_since != self.lived_since {
            self.lived_since = group.lived_since;
            self.lag.begin_with(monitor.lags(&self.id));
            let Judgement { verdict, severity, .. } = group.judgement;
            self.standing = group.standing.since().map(|(since, _)| (at, Span { at: since, verdict, severity }));
        }
        let lag = group.totals.behind().map(|lag| u64::try_from(lag).unwrap_or(u64::MAX));
        self.lag.push(at, lag);
        if let Some(rise) = &group.lag_rise
            && self
                .rise
                .as_ref()
                .is_none_or(|known| rise.records >= known.records || rise.began < known.began.plus(known.lasted))
        {
            self.rise = Some(rise.clone());
        }
        self.last = Moment { at, group: Arc::clone(group) };
        if self.last.weight() > self.worst.weight() {
            self.worst = self.last.clone();
        }
    }

    /// Takes the verdicts that were seen. What the past has shown counts more than what was seen before it was known.
    fn judge(&mut self, seen: &[Span]) {
        let known = self.standing.filter(|(_, standing)| seen.first().is_some_and(|first| standing.at < first.at));
        let later = known.map_or(0, |(at, _)| seen.partition_point(|span| span.at <= at));
        self.spans = known.into_iter().map(|(_, standing)| standing).chain(seen[later..].iter().copied()).collect();
    }

    /// When the first thing is known that happened at `from` or later.
    fn begins(&self, from: At, started: Wall) -> Option<At> {
        let rebalances = self.last.group.rebalances.list.iter().map(|rebalance| started.when(rebalance.began));
        let all = self.lag.points.iter().map(|(at, _)| *at).chain(rebalances);
        all.filter(|at| *at >= from).min()
    }
}

/// Reviews what happened. `play` shows the monitor after each snapshot, with the time of which polls were left out.
pub fn review(play: impl FnOnce(&mut dyn FnMut(&Monitor, Duration)), scope: Scope<'_>) -> Incident {
    review_among(play, scope, &|_| true)
}

/// Like [`review`], for the groups that `is_included` accepts.
pub(crate) fn review_among(
    play: impl FnOnce(&mut dyn FnMut(&Monitor, Duration)),
    scope: Scope<'_>,
    is_included: &dyn Fn(&Name) -> bool,
) -> Incident {
    let mut timeline = Timeline::default();
    let (mut first, mut last) = (None, View::default());
    let mut all: BTreeMap<Name, Story> = BTreeMap::new();
    play(&mut |monitor, leap| {
        let mut view = monitor.view();
        view.groups.retain(|group| is_included(&group.id));
        timeline.look(&view, leap);
        for group in &view.groups {
            let story = all.entry(group.id.clone()).or_insert_with(|| Story::new(view.now, group));
            story.look(monitor, view.now, group);
        }
        if first.is_none() {
            first = Some(view.clone());
        }
        last = view;
    });
    let first = first.unwrap_or_default();
    for story in all.values_mut() {
        story.judge(timeline.verdicts(&story.id));
    }
    let severity = |story: &Story| story.spans.iter().map(|span| span.severity).min().unwrap_or_default();
    let wanted = |story: &Story| match scope.selected {
        Some(selected) => selected(&story.id),
        None => severity(story) <= Severity::Warn,
    };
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
        story.lag.begin_at(from.min(first.now));
    }
    stories.sort_by_key(|story| (severity(story), Reverse(story.lag.peak().map(|(_, lag)| lag))));
    Incident { from, first, last, timeline, stories, look: scope.look }
}

impl Incident {
    /// Whether the time begins after the end of the recording.
    pub fn is_too_late(&self) -> bool {
        self.from > self.last.now
    }

    /// Whether there is a group to write about.
    pub fn has_groups(&self) -> bool {
        !self.stories.is_empty()
    }

    /// The number of groups at the end.
    pub fn groups(&self) -> usize {
        self.last.groups.len()
    }

    fn wall(&self, at: At) -> Wall {
        self.last.wall(at).unwrap_or_default()
    }

    /// The time of day, or also the date if it is not that of the end.
    fn time(&self, at: At) -> String {
        self.look.zone.time(self.wall(at), Some(self.wall(self.last.now)))
    }

    fn range(&self) -> Range<'_> {
        let started = self.last.started.unwrap_or_default();
        Range { from: self.from, to: self.last.now, started, zone: &self.look.zone, gaps: &self.timeline.gaps }
    }

    /// The time between two moments of which something is known.
    fn known(&self, from: At, to: At) -> Duration {
        let gaps = self.timeline.gaps.iter().map(|(begins, ends)| to.min(*ends).since(from.max(*begins)));
        to.since(from.max(self.from)).saturating_sub(gaps.sum())
    }

    /// The rebalances of a group that began within the time, oldest first.
    fn rebalances<'a>(&self, story: &'a Story) -> Vec<&'a Rebalance> {
        let time = self.wall(self.from)..=self.wall(self.last.now);
        let list = story.last.group.rebalances.list.iter().rev();
        list.filter(|rebalance| time.contains(&rebalance.began)).map(|rebalance| &**rebalance).collect()
    }
}
