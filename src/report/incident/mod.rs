//! The review of an incident: what happened to which group, when and why. It is made from the same views as the
//! screens, and written in the same words.

mod assignment;
mod causes;
mod chart;
mod curve;
mod group;
mod summary;
mod trouble;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use crate::health::Severity;
use crate::health::lag_rise::LagRise;
use crate::health::rebalances::Rebalance;
use crate::look::Look;
use crate::model::{At, Name, Wall};
use crate::monitor::Monitor;
use crate::monitor::view::{GroupView, View};
use crate::playback::{Span, Timeline};
use causes::CauseSpan;
use chart::Range;
use curve::Curve;
use trouble::Trouble;

/// While owners change, the view has no output rate. Then the chart shows how far commits moved within this time.
const COMMIT_RATE_SPAN: Duration = Duration::from_secs(20);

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
    /// How many groups there were at any time, and how many of them were in trouble.
    seen: usize,
    troubled: usize,
    causes: Vec<CauseSpan>,
    look: Look,
}

/// What happened to a group.
struct Story {
    id: Name,
    lag: Curve,
    /// Records written and committed per second, times [`chart::RATE_SCALE`].
    input: Curve,
    output: Curve,
    trouble: Trouble,
    /// The end of the last [`COMMIT_RATE_SPAN`], and the commit rate within it.
    commit_rate: (Moment, Option<f64>),
    /// The largest rise of its lag, as it was last explained.
    rise: Option<LagRise>,
    /// Its verdicts, oldest first.
    spans: Vec<Span>,
    /// Since when its past is known from before the first view.
    lived_since: Option<At>,
    /// When that became known, and the verdicts of its incidents until then.
    past: Option<(At, Vec<Span>)>,
    first: Moment,
    /// When its verdict was worst and, among those times, its lag highest. In the end, [`Trouble::typical`].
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
    /// Records committed per second; `None` if a commit is stale or moved back, or if the partitions changed.
    fn commit_rate_since(&self, earlier: &Self) -> Option<f64> {
        let pairs = earlier.group.partitions.iter().zip(&self.group.partitions);
        let steps = pairs.filter(|(before, _)| before.commit.is_some()).map(|(before, now)| {
            let is_same = (&before.topic, before.partition) == (&now.topic, now.partition);
            before.raw().and(now.raw()).filter(|_| is_same)?;
            now.commit?.checked_sub(before.commit?).filter(|step| *step >= 0).map(|step| step as f64)
        });
        let records = steps.reduce(|sum, step| Some(sum? + step?))??;
        let skipped = self.group.skipped.checked_sub(earlier.group.skipped)?;
        Some((records - skipped as f64).max(0.0) / self.at.since(earlier.at).as_secs_f64())
    }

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
        Self {
            id: group.id.clone(),
            lag,
            input: Curve::default(),
            output: Curve::default(),
            trouble: Trouble::default(),
            commit_rate: (first.clone(), None),
            rise: None,
            spans,
            lived_since: None,
            past: None,
            first,
            worst,
            last,
        }
    }

    fn look(&mut self, monitor: &Monitor, at: At, group: &Arc<GroupView>) {
        let scaled = |per_second: f64| (per_second.max(0.0) * chart::RATE_SCALE as f64).round() as i64;
        // At first, the members are not known yet.
        if self.first.group.described_at.is_none() {
            self.first = Moment { at, group: Arc::clone(group) };
        }
        if group.lived_since != self.lived_since {
            self.lived_since = group.lived_since;
            self.lag.begin_with(monitor.lags(&self.id));
            let flows = monitor.flows(&self.id);
            self.input.begin_with(flows.iter().map(|(at, flow)| (*at, scaled(flow.input))));
            self.output.begin_with(flows.iter().map(|(at, flow)| (*at, scaled(flow.output))));
            let verdicts = group.incidents().iter().flat_map(|incident| &incident.verdicts);
            let spans = verdicts.map(|it| Span { at: it.at, verdict: it.verdict, severity: it.severity });
            self.past.get_or_insert_with(|| (at, spans.collect()));
        }
        let lag = group.totals.behind().map(|lag| u64::try_from(lag).unwrap_or(u64::MAX));
        self.lag.push(at, lag);
        self.input.push(at, group.rates.written.map(|rate| scaled(rate.per_second).unsigned_abs()));
        let moment = Moment { at, group: Arc::clone(group) };
        self.trouble.sample(&moment);
        if at.since(self.commit_rate.0.at) >= COMMIT_RATE_SPAN {
            let rate = moment.commit_rate_since(&self.commit_rate.0);
            self.commit_rate = (moment, rate);
        }
        let output = group.rates.consumed.map(|rate| rate.per_second).or(self.commit_rate.1);
        self.output.push(at, output.map(|rate| scaled(rate).unsigned_abs()));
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
        let (known_at, past) = self.past.take().filter(|(_, past)| !past.is_empty()).unzip();
        let later = seen.partition_point(|span| Some(span.at) <= known_at);
        self.spans = past.into_iter().flatten().chain(seen[later..].iter().copied()).collect();
    }

    /// When the first thing is known that happened at `from` or later.
    fn begins(&self, from: At, started: Wall) -> Option<At> {
        let rebalances = self.last.group.rebalances.list.iter().map(|rebalance| started.when(rebalance.began));
        let verdicts = self.spans.iter().map(|span| span.at.max(from));
        let all = self.lag.points.iter().map(|(at, _)| *at).chain(rebalances).chain(verdicts);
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
    let mut causes = Vec::new();
    play(&mut |monitor, leap| {
        let mut view = monitor.view();
        view.groups.retain(|group| is_included(&group.id));
        causes::follow(&mut causes, &view, last.now);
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
    let (seen, troubled) = (all.len(), all.values().filter(|story| severity(story) <= Severity::Warn).count());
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
    stories.sort_by_key(|story| (severity(story), Reverse(story.lag.peak().map(|(_, lag)| lag))));
    for story in stories.iter_mut().take(summary::SECTIONS) {
        story.worst = story.trouble.typical(&story.worst).clone();
    }
    Incident { from, first, last, timeline, stories, seen, troubled, causes, look: scope.look }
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
