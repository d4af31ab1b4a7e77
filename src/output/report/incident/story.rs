//! What happened to one group, gathered from one view after the other.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use super::chart;
use super::curve::Curve;
use super::episode::Episodes;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::Rebalance;
use crate::diagnosis::view::GroupView;
use crate::model::{At, Name, Wall};
use crate::session::playback::Span;

/// While owners change, the view has no output rate. Then the chart shows how far commits moved within this time.
const COMMIT_RATE_SPAN: Duration = Duration::from_secs(20);

pub(super) struct Story {
    pub id: Name,
    pub lag: Curve,
    /// Records written and committed per second, times [`chart::RATE_SCALE`].
    pub input: Curve,
    pub output: Curve,
    pub episodes: Episodes,
    /// The end of the last [`COMMIT_RATE_SPAN`], and the commit rate within it.
    commit_rate: (Moment, Option<f64>),
    /// Its verdicts, oldest first.
    pub spans: Vec<Span>,
    /// Since when its past is known from before the first view.
    lived_since: Option<At>,
    /// When that became known, and the verdicts of its incidents until then.
    past: Option<(At, Vec<Span>)>,
    /// When it left the selection each time, and when it was back.
    pub unwatched: Vec<(At, Option<At>)>,
    pub first: Moment,
    pub last: Moment,
}

/// A group at a time.
#[derive(Clone)]
pub(super) struct Moment {
    pub at: At,
    pub group: Arc<GroupView>,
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
    pub(super) fn weight(&self) -> (bool, Reverse<Severity>, Option<u128>) {
        (self.group.metrics.is_some(), Reverse(self.group.judgement.severity), self.group.totals.behind())
    }
}

impl Story {
    pub(super) fn new(at: At, group: &Arc<GroupView>, started: Wall) -> Self {
        let moment = Moment { at, group: Arc::clone(group) };
        Self {
            id: group.id.clone(),
            lag: Curve::default(),
            input: Curve::default(),
            output: Curve::default(),
            episodes: Episodes::new(started),
            commit_rate: (moment.clone(), None),
            spans: Vec::new(),
            lived_since: None,
            past: None,
            unwatched: Vec::new(),
            first: moment.clone(),
            last: moment,
        }
    }

    pub(super) fn look(&mut self, monitor: &Monitor, at: At, group: &Arc<GroupView>) {
        let scaled = |per_second: f64| (per_second.max(0.0) * chart::RATE_SCALE as f64).round() as i64;
        self.last = Moment { at, group: Arc::clone(group) };
        if let Some((_, back @ None)) = self.unwatched.last_mut() {
            *back = Some(at);
        }
        // At first, the members are not known yet.
        if self.first.group.described_at.is_none() {
            self.first = self.last.clone();
        }
        if group.lived_since != self.lived_since {
            self.lived_since = group.lived_since;
            self.lag.begin_with(monitor.lags(&self.id));
            let flows = monitor.produce_and_consume_rate_history(&self.id);
            self.input.begin_with(flows.iter().map(|(at, flow)| (*at, scaled(flow.produce_rate))));
            self.output.begin_with(flows.iter().map(|(at, flow)| (*at, scaled(flow.consume_rate))));
            if self.past.is_none() {
                let verdicts = group.incidents().iter().flat_map(|incident| &incident.verdicts);
                let spans = verdicts.map(|it| Span { at: it.at, verdict: it.verdict, severity: it.severity });
                self.past = Some((at, spans.collect()));
            }
        }
        let lag = group.totals.behind().map(|lag| u64::try_from(lag).unwrap_or(u64::MAX));
        self.lag.push(at, lag);
        self.input.push(at, group.rates.written.map(|rate| scaled(rate.per_second).unsigned_abs()));
        if at.since(self.commit_rate.0.at) >= COMMIT_RATE_SPAN {
            self.commit_rate = (self.last.clone(), self.last.commit_rate_since(&self.commit_rate.0));
        }
        let output = group.rates.consumed.map(|rate| rate.per_second).or(self.commit_rate.1);
        self.output.push(at, output.map(|rate| scaled(rate).unsigned_abs()));
        self.episodes.look(&self.last);
    }

    pub(super) fn leave_selection(&mut self) {
        if !self.is_unwatched() {
            self.unwatched.push((self.last.at, None));
        }
    }

    /// Whether it has left the selection, and has not come back.
    pub(super) fn is_unwatched(&self) -> bool {
        matches!(self.unwatched.last(), Some((_, None)))
    }

    /// Takes the verdicts that were seen. What the past has shown counts more than what was seen before it was known.
    pub(super) fn judge(&mut self, seen: &[Span]) {
        let (known_at, past) = self.past.take().filter(|(_, past)| !past.is_empty()).unzip();
        let past = past.unwrap_or_default();
        let earlier = seen.partition_point(|span| Some(span.at) < past.first().map(|first| first.at));
        let later = seen.partition_point(|span| Some(span.at) <= known_at);
        self.spans = [&seen[..earlier], &past, &seen[later..]].concat();
        if self.is_unwatched() {
            self.spans.push(Span { at: self.last.at, verdict: Verdict::Unknown, severity: Severity::Unknown });
        }
    }

    /// When the first thing is known that happened at `from` or later.
    pub(super) fn begins(&self, from: At, started: Wall) -> Option<At> {
        let rebalances = self.last.group.rebalances.list.iter().map(|rebalance| started.when(rebalance.began));
        let verdicts = self.spans.iter().map(|span| span.at.max(from));
        let all = self.lag.points.iter().map(|(at, _)| *at).chain(rebalances).chain(verdicts);
        all.filter(|at| *at >= from).min()
    }

    /// The moment that explains its worst episode, or else the last one.
    pub(super) fn typical(&self) -> &Moment {
        self.episodes.worst().and_then(|episode| episode.typical()).unwrap_or(&self.last)
    }

    /// The moments whose views have the rebalances that a review lists, oldest first. A view only has the latest.
    fn moments_with_rebalances(&self) -> impl DoubleEndedIterator<Item = &Moment> {
        let ending = self.episodes.worst().and_then(|episode| episode.last.as_ref());
        [self.typical()].into_iter().chain(ending).chain([&self.last])
    }

    /// A view that knows what led to a rebalance, such as an outage. The typical one is preferred, because the rest of the
    /// review names members as that view does.
    pub(super) fn view_after(&self, rebalance: &Rebalance) -> &GroupView {
        let mut views = self.moments_with_rebalances().map(|moment| &moment.group);
        views
            .find(|view| view.rebalances.list.iter().any(|known| known.began == rebalance.began))
            .unwrap_or(&self.last.group)
    }

    /// Its latest rebalances and those of its worst episode, oldest first.
    pub(super) fn rebalances(&self) -> Vec<&Rebalance> {
        let mut all: Vec<&Rebalance> = Vec::new();
        for moment in self.moments_with_rebalances().rev() {
            let oldest = all.last().map(|rebalance| rebalance.began);
            let list = moment.group.rebalances.list.iter().map(|rebalance| &**rebalance);
            all.extend(list.filter(|rebalance| oldest.is_none_or(|oldest| rebalance.began < oldest)));
        }
        all.reverse();
        all
    }
}
