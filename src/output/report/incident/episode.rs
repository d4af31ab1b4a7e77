//! The incidents of one group over any length of time. The monitor opens and closes them. It forgets them after a while,
//! so the review keeps the worst, each with the moments that explain it.

use std::cmp::Reverse;
use std::sync::Arc;
use std::time::Duration;

use super::story::Moment;
use super::trouble::Trouble;
use crate::diagnosis::cause::lag_rise::{LagRise, RiseCause};
use crate::diagnosis::cause::what_changed::TimelineEvent;
use crate::diagnosis::evidence::SkipCause;
use crate::diagnosis::evidence::ledger::UnreadCounts;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind};
use crate::diagnosis::tuning::{PAGES_AFTER, SKIP_WARNING_DURATION};
use crate::diagnosis::verdict::{Incident, VerdictSpan};
use crate::model::{At, Wall};

/// The most episodes that a review lists.
pub(super) const MAX_LISTED: usize = 25;

/// An [`Incident`], and what was seen of it.
pub(super) struct Episode {
    pub began: At,
    /// It was already open when the history begins.
    pub or_earlier: bool,
    /// When the group stopped, if that opened the incident. Its records were late only a while afterwards.
    pub stopped_at: Option<At>,
    /// `None` while it is open.
    pub end: Option<End>,
    /// Its worst verdict.
    pub worst: (Severity, Verdict),
    /// Until when it had that severity.
    pub turned: At,
    latest: VerdictSpan,
    /// How long it was critical.
    critical: Duration,
    /// What the group's ledger last showed.
    pub unread: UnreadCounts,
    /// Whether unread records went with a deleted topic.
    pub has_lost_topic: bool,
    /// The skipped records that a reset could still have brought back then.
    pub recoverable: u64,
    /// Whether its backlog disappeared with the group's commits.
    pub has_backlog_vanished: bool,
    /// Its offset resets and leaps, oldest first.
    pub skips: Vec<Arc<GroupEvent>>,
    /// The largest rise of its lag, as it was last explained.
    pub rise: Option<LagRise>,
    /// Moments of its worst severity.
    trouble: Trouble,
    /// `None` if it was over before lagtop watched.
    pub last: Option<Moment>,
    /// What changed, as last listed. The moment in which an incident ends has no list any more.
    pub changes: Vec<TimelineEvent>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum End {
    Recovered,
    /// The cluster no longer lists the group.
    Vanished,
}

impl Episode {
    /// When it ended, or was last seen.
    pub(super) fn until(&self) -> At {
        self.latest.at
    }

    /// The records that were deleted unread, or skipped and not read again.
    pub(super) fn lost(&self) -> u64 {
        self.unread.lost()
    }

    /// The reset of a group that had no worse trouble.
    pub(super) fn mere_reset(&self) -> Option<&GroupEvent> {
        let first = self.skips.first().filter(|_| self.worst.0 > Severity::Critical)?;
        is_reset(first).then_some(first)
    }

    /// Whether a reset came just before its end. The warning of a skip lasts a while.
    pub(super) fn ended_by_reset(&self, started: Wall) -> bool {
        let since = started.at(self.until().minus(SKIP_WARNING_DURATION + PAGES_AFTER));
        self.mere_reset().is_none() && self.skips.last().is_some_and(|last| is_reset(last) && last.wall >= since)
    }

    /// Whether it lost records, would have paged, or still might.
    pub(super) fn is_serious(&self) -> bool {
        let is_cut_off = self.latest.severity == Severity::Critical;
        self.lost() > 0 || self.critical >= PAGES_AFTER || is_cut_off
    }

    /// The worst comes first.
    pub(super) fn rank(&self) -> Reverse<([bool; 3], Duration, Duration)> {
        Reverse((
            [self.lost() > 0, self.is_serious(), self.end.is_none()],
            self.critical,
            self.until().since(self.began),
        ))
    }

    /// The moment that explains it, if lagtop has watched any.
    pub(super) fn typical(&self) -> Option<&Moment> {
        self.trouble.typical()
    }

    /// When the step of that moment was first advised.
    pub(super) fn first_advised_at(&self) -> Option<At> {
        self.trouble.first_advised_at()
    }

    /// Whether one shared cause explains both.
    pub(super) fn shares_cause_with(&self, other: &Self) -> bool {
        let cause = |episode: &Self| episode.typical().and_then(|moment| moment.group.shared_cause().cloned());
        self.began <= other.until()
            && other.began <= self.until()
            && cause(self).zip(cause(other)).is_some_and(|(own, other)| own.is_same_fault_as(&other))
    }

    fn new(incident: &Incident, first: VerdictSpan) -> Self {
        Self {
            began: incident.began,
            or_earlier: incident.or_earlier,
            stopped_at: None,
            end: None,
            worst: (first.severity, first.verdict),
            turned: first.at,
            latest: first,
            critical: Duration::ZERO,
            unread: UnreadCounts::default(),
            has_lost_topic: false,
            recoverable: 0,
            has_backlog_vanished: false,
            skips: Vec::new(),
            rise: None,
            trouble: Trouble::default(),
            last: None,
            changes: Vec::new(),
        }
    }

    /// Takes in the incident's verdicts that are new, and that the last one still holds at `now` if it is open.
    fn follow(&mut self, incident: &Incident, now: At) {
        let known_until = self.latest.at;
        let current = incident.verdicts.last().map(|last| VerdictSpan { at: incident.ended.unwrap_or(now), ..*last });
        for span in incident.verdicts.iter().copied().filter(|span| span.at > known_until).chain(current) {
            if self.latest.severity == Severity::Critical {
                self.critical += span.at.since(self.latest.at);
            }
            // A group is critical for its lag, and not because it catches up.
            let is_turning = (span.severity, span.verdict) == (Severity::Critical, Verdict::CatchingUp);
            self.worst = self.worst.min((span.severity, if is_turning { Verdict::Lagging } else { span.verdict }));
            if self.worst.0 == self.latest.severity.min(span.severity) {
                self.turned = span.at;
            }
            self.latest = span;
        }
        self.end = incident.ended.map(|_| End::Recovered);
    }

    fn watch(&mut self, moment: &Moment, started: Wall) {
        let group = &moment.group;
        self.trouble.sample(moment);
        if let (Verdict::Stopped, Some((since, false))) = (group.judgement.verdict, group.standing.since())
            && since < self.began
        {
            self.stopped_at = Some(since);
        }
        // What is gone stays gone, although a group no longer shows it once its commits have expired.
        let unread = group.unread_counts();
        self.unread = UnreadCounts { gone: unread.gone.max(self.unread.gone), ..unread };
        self.recoverable = group.readable_unread_counts().skipped;
        self.has_lost_topic |= group.records_in_deleted_topics() > 0;
        if group.judgement.severity == Severity::Critical {
            self.has_backlog_vanished = !group.severity_assessment().vanished_backlogs.is_empty();
        }
        let known = self.skips.last().map(|event| event.wall);
        // A skip is seen a little after the commit that made it.
        let since = started.at(self.began.minus(PAGES_AFTER));
        let news = group.rebalances.side.iter().take_while(|event| event.wall >= since && Some(event.wall) > known);
        let skips: Vec<_> = news.filter(|event| matches!(event.what, GroupEventKind::Skipped { .. })).collect();
        self.skips.extend(skips.into_iter().rev().cloned());
        if let Some(rise) = &group.lag_rise
            && self.rise.as_ref().is_none_or(|known| {
                rise.lag_increase_records >= known.lag_increase_records || rise.began < known.began.plus(known.lasted)
            })
            && (rise.cause != RiseCause::Deficit || self.rise.as_ref().is_none_or(|known| known.cause == rise.cause))
        {
            self.rise = Some(rise.clone());
        }
        if let Some(events) = group.what_changed() {
            self.changes = events;
        }
        self.last = Some(moment.clone());
    }
}

fn is_reset(event: &GroupEvent) -> bool {
    matches!(event.what, GroupEventKind::Skipped { cause: SkipCause::Reset, .. })
}

/// How many episodes there were, by how grave they were.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Count {
    pub serious: usize,
    /// These were critical, but not for long enough to page.
    pub briefly_critical: usize,
    pub warnings: usize,
}

pub(super) struct Episodes {
    /// The wall clock at time 0.
    started: Wall,
    /// The newest. It is open, or may reopen.
    current: Option<Episode>,
    /// The worst of the others, the worst first.
    settled: Vec<Episode>,
    /// Those that were not kept.
    dropped: Count,
}

impl Episodes {
    pub(super) fn new(started: Wall) -> Self {
        Self { started, current: None, settled: Vec::new(), dropped: Count::default() }
    }

    /// Takes in the group's incidents after a poll.
    pub(super) fn look(&mut self, moment: &Moment) {
        let started = self.started;
        self.follow(moment.group.incidents(), moment.at);
        let is_part = |episode: &&mut Episode| episode.end != Some(End::Vanished) && episode.until() == moment.at;
        if let Some(episode) = self.current.as_mut().filter(is_part) {
            episode.watch(moment, started);
        }
    }

    fn follow(&mut self, incidents: &[Incident], now: At) {
        // A replay of the past replaces the incidents of its time, and may show that there was none.
        self.retain(|episode| {
            let is_forgotten =
                episode.end.is_some() && incidents.first().is_none_or(|first| episode.until() < first.began);
            is_forgotten || incidents.iter().any(|incident| incident.began == episode.began)
        });
        for incident in incidents {
            let Some(first) = incident.verdicts.first() else { continue };
            let newest = self.current.as_ref().map(|episode| episode.began);
            if Some(incident.began) < newest || self.settled.iter().any(|episode| episode.began == incident.began) {
                continue;
            }
            if Some(incident.began) > newest
                && let Some(kept) = self.shelve()
            {
                kept.trouble.settle();
            }
            self.current.get_or_insert_with(|| Episode::new(incident, *first)).follow(incident, now);
        }
    }

    /// Ends the open episode of a group that is gone.
    pub(super) fn vanish(&mut self) {
        self.current.iter_mut().for_each(|episode| _ = episode.end.get_or_insert(End::Vanished));
    }

    /// Ends the review, which begins at `from`.
    pub(super) fn finish(&mut self, from: At) {
        self.shelve();
        self.retain(|episode| episode.until() >= from);
    }

    /// The worst first. Complete after [`Self::finish`].
    pub(super) fn list(&self) -> &[Episode] {
        &self.settled
    }

    pub(super) fn worst(&self) -> Option<&Episode> {
        self.settled.first()
    }

    pub(super) fn count(&self) -> Count {
        self.settled.iter().fold(self.dropped, Count::with)
    }

    /// Moves the newest episode to the others. Returns it if it is among the worst.
    fn shelve(&mut self) -> Option<&mut Episode> {
        let episode = self.current.take()?;
        self.settled.sort_by_cached_key(Episode::rank);
        let place = self.settled.partition_point(|other| other.rank() <= episode.rank());
        self.settled.insert(place, episode);
        self.dropped = self.settled.drain(self.settled.len().min(MAX_LISTED)..).fold(self.dropped, |n, it| n.with(&it));
        self.settled.get_mut(place)
    }

    fn retain(&mut self, keeps: impl Fn(&Episode) -> bool) {
        self.current.take_if(|episode| !keeps(episode));
        self.settled.retain(keeps);
    }
}

impl Count {
    fn with(mut self, episode: &Episode) -> Self {
        *match episode.worst.0 {
            _ if episode.is_serious() => &mut self.serious,
            Severity::Critical => &mut self.briefly_critical,
            _ => &mut self.warnings,
        } += 1;
        self
    }

    pub(super) fn all(self) -> usize {
        self.serious + self.briefly_critical + self.warnings
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::evidence::TimeLag;
    use crate::diagnosis::verdict::Judgement;
    use crate::diagnosis::verdict::incident::Incidents;

    const OK: (Severity, Verdict) = (Severity::Ok, Verdict::Ok);
    const LATE: (Severity, Verdict) = (Severity::Warn, Verdict::Lagging);
    const STOPPED: (Severity, Verdict) = (Severity::Critical, Verdict::Stopped);
    const DRAINS: (Severity, Verdict) = (Severity::Note, Verdict::CatchingUp);

    /// The episodes of a group with these verdicts by minute.
    fn episodes(verdicts: impl IntoIterator<Item = (i64, (Severity, Verdict))>) -> Episodes {
        let (mut incidents, mut episodes) = (Incidents::default(), Episodes::new(Wall(0)));
        for (minute, (severity, verdict)) in verdicts {
            let now = At(minute * 60_000);
            incidents.record_group_verdict(
                &Judgement { verdict, severity, ..Judgement::default() },
                TimeLag::None,
                now,
                crate::diagnosis::monitor::Preferences::default().keep,
            );
            episodes.follow(&incidents.list().unwrap_or_default(), now);
        }
        episodes.finish(At(0));
        episodes
    }

    fn minutes(episodes: &Episodes) -> Vec<(i64, i64)> {
        episodes.list().iter().map(|it| (it.began.0 / 60_000, it.until().0 / 60_000)).collect()
    }

    #[test]
    fn an_episode_lasts_until_the_group_has_caught_up_for_five_minutes() {
        let all = episodes([(1, STOPPED), (9, DRAINS), (20, OK), (24, LATE), (30, OK), (31, OK), (36, LATE), (90, OK)]);
        assert_eq!(
            (minutes(&all), all.count()),
            (vec![(1, 30), (36, 90)], Count { serious: 1, briefly_critical: 0, warnings: 1 })
        );
    }

    #[test]
    fn a_short_stop_is_only_serious_if_its_end_was_not_seen() {
        let serious = |last| episodes([(1, STOPPED), (2, last)]).count().serious;
        assert_eq!([OK, STOPPED].map(serious), [0, 1]);
    }

    #[test]
    fn the_worst_are_kept_and_all_are_counted() {
        let all = episodes((0..100).flat_map(|n| [(200 * n, STOPPED), (200 * n + 100 - n, OK)]));
        assert_eq!(
            (all.list().len(), all.count()),
            (MAX_LISTED, Count { serious: 99, briefly_critical: 1, warnings: 0 })
        );
        assert_eq!(minutes(&all)[..2], [(0, 100), (200, 299)]);
    }
}
