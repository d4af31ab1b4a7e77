//! A group's rebalance history at one moment, and how complete that history is.

use std::sync::Arc;
use std::time::Duration;

use super::History;
use super::finished::FinishedRebalances;
use super::group::GroupHistory;
use crate::diagnosis::rebalances::Rhythm;
use crate::diagnosis::rebalances::frequency::HOUR;
use crate::diagnosis::rebalances::restart::PlannedRebalances;
use crate::diagnosis::rebalances::{
    Frequency, GroupEvent, HistoryGap, HourlyCost, MAX_REBALANCES, Ongoing, Rebalance, RollingRestart, Storm,
};
use crate::model::{At, Evidence, Name, Wall};

/// How far a coordinator's clock must be ahead of lagtop's for the difference to be reported.
const MIN_REPORTED_CLOCK_SKEW: Duration = Duration::from_secs(1);

/// A group's rebalance history at one moment, in the form that screens and reports need.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct RebalanceSummary {
    /// Whether the history comes from polls ([`Evidence::Admin`]) or from `__consumer_offsets`.
    pub evidence: Evidence,
    pub frequency: Frequency,
    /// What the rebalances of the last hour cost; `None` if no partition paused or moved.
    pub cost: Option<HourlyCost>,
    /// The rolling restart that explains all recent rebalances, if there is one. Its rebalances do not count as a
    /// rebalance storm.
    pub restart: Option<RollingRestart>,
    /// The newest series of rebalances with a recurring cause, which may be over.
    pub last_rhythm: Option<Arc<Rhythm>>,
    /// Whether that series goes on.
    pub is_in_rhythm: bool,
    /// Whether the counts of the last 5 minutes and the last hour are lower bounds. That is so if polls may have missed
    /// rebalances, if the history has gaps or does not reach back an hour, or if `__consumer_offsets` cannot be read at
    /// the moment.
    pub lower_bound: bool,
    /// The number of rebalances since the history began, including those that `list` has dropped.
    pub total: usize,
    /// Whether `total` is a lower bound, because the group is older than its history or events are missing.
    pub total_lower_bound: bool,
    /// Why events are missing from the history; `None` if the history has no gap.
    pub missing: Option<HistoryGap>,
    /// When the history begins: at the group's first event or poll, or where lagtop began to read the log. `None` if
    /// nothing is known of the group.
    pub since: Option<Wall>,
    /// A lower bound of how far the coordinator's clock is ahead of lagtop's; `None` if that is less than a second.
    pub clock_ahead: Option<Duration>,
    pub ongoing: Option<Ongoing>,
    /// The rebalances that have ended, newest first, at most 500.
    pub list: Arc<Vec<Arc<Rebalance>>>,
    /// The group's events other than rebalances, newest first, at most 100.
    pub side: Arc<Vec<Arc<GroupEvent>>>,
}

impl RebalanceSummary {
    /// The series of rebalances with a recurring cause that the group is in.
    pub(crate) fn rhythm(&self) -> Option<&Rhythm> {
        self.last_rhythm.as_deref().filter(|_| self.is_in_rhythm)
    }

    /// Whether the summary changes as time passes, even without new events, and so must be computed again.
    pub(crate) fn moves_on(&self) -> bool {
        self.frequency.per_hour > 0
            || self.frequency.not_stable_share.is_some_and(|share| share > 0.0)
            || self.ongoing.is_some()
            || self.is_in_rhythm
            || (self.lower_bound && (self.evidence == Evidence::Log || !self.total_lower_bound))
    }
}

/// The input of [`History::summary`]: the moment to summarise, and what else is known about the group at that moment.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Asked {
    pub at: At,
    /// lagtop's own wall clock; `None` if not known.
    pub wall: Option<Wall>,
    pub storm: Storm,
    /// Whether lagtop reads this group's events from `__consumer_offsets`.
    pub told_by_log: bool,
    /// How far back lagtop has read `__consumer_offsets`.
    pub reach: Reach,
    /// Whether `__consumer_offsets` cannot be read at the moment.
    pub gap: bool,
    /// Whether the group is known not to be rebalancing, from information that is newer than the group's last record in
    /// `__consumer_offsets`.
    pub at_rest: bool,
}

/// How far back lagtop has read `__consumer_offsets`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Not known, because lagtop has not reached the end of the topic yet, or the topic was truncated.
    #[default]
    Unknown,
    /// lagtop has read every record that was written since this time.
    Since(Wall),
    /// lagtop has read every record from the first one on, except those that compaction has removed.
    Whole,
}

impl History {
    /// Summarises a group's rebalance history. `asked` gives the current time and the state of the log reader. `before`
    /// is the previous summary, whose lists are reused if they have not changed.
    pub(crate) fn summary(&self, name: &Name, asked: Asked, before: &RebalanceSummary) -> RebalanceSummary {
        let Some(group) = self.groups.get(name) else { return RebalanceSummary::default() };
        let by_log = asked.told_by_log || group.first_event_at.is_some();
        let first = group.first_event_at.or(group.polled.first_poll_at);
        let since = match asked.reach {
            Reach::Since(read) if by_log => Some(first.map_or(read, |first| first.min(read))),
            _ => first,
        };
        let newest = if by_log { group.newest_event_at } else { None };
        let now = asked.wall.max(newest).unwrap_or_default();
        let ahead = asked.wall.zip(newest).map(|(wall, newest)| newest.since(wall));
        let &FinishedRebalances { ref list, count_including_dropped: total, .. } =
            if by_log { &group.finished_rebalances } else { &group.polled.finished_rebalances };
        let ongoing = if asked.at_rest { None } else { group.ongoing_rebalance(asked.at, now) };
        let lasting = ongoing.as_ref().map(|ongoing| now.minus(ongoing.lasting));
        let mut frequency =
            Frequency::of(list.iter().map(|rebalance| &**rebalance), lasting, now, since.unwrap_or(now), asked.storm);
        let recent = list.iter().rev().take_while(|rebalance| now.since(rebalance.began) < asked.storm.window).count();
        let newest_first = reuse_if_unchanged(&before.list, list.iter().rev());
        let side = reuse_if_unchanged(&before.side, group.non_rebalance_events.iter().rev());
        let last_rhythm = if Arc::ptr_eq(&newest_first, &before.list) && Arc::ptr_eq(&side, &before.side) {
            before.last_rhythm.clone()
        } else {
            Rhythm::find(&newest_first, &side).map(Arc::new)
        };
        // The rebalance that waits for a dead member may have begun in time, and end late.
        let is_in_rhythm = last_rhythm.as_ref().is_some_and(|rhythm| lasting.unwrap_or(now) <= rhythm.until);
        let PlannedRebalances { count_exempt_from_storm: excused, restart } = if is_in_rhythm {
            PlannedRebalances::default()
        } else {
            PlannedRebalances::find_in(list.range(list.len() - recent..).map(|rebalance| &**rebalance))
        };
        frequency.storm =
            frequency.storm.map(|count| count.saturating_sub(excused)).filter(|count| *count >= asked.storm.count);
        let from_the_beginning = by_log && (group.covers_group_creation || asked.reach == Reach::Whole);
        let reaches_back = from_the_beginning || since.is_some_and(|since| now.since(since) >= HOUR);
        // Polls lack nothing that the log has lost, but the user should see why they stand in for it.
        let missing = group.missing_events_until.filter(|(why, _)| by_log || *why == HistoryGap::Undecodable);
        let missing_lately = missing.is_some_and(|(_, until)| now.since(until) < HOUR);
        let overflown =
            list.len() == MAX_REBALANCES && list.front().is_some_and(|oldest| now.since(oldest.began) < HOUR);
        RebalanceSummary {
            evidence: if by_log { Evidence::Log } else { Evidence::Admin },
            frequency,
            cost: HourlyCost::sum_over_last_hour(list.iter().map(|rebalance| &**rebalance), now),
            restart,
            last_rhythm,
            is_in_rhythm,
            lower_bound: !(by_log || group.polled.has_seen_every_rebalance())
                || asked.gap
                || !reaches_back
                || overflown
                || missing_lately,
            total,
            total_lower_bound: if by_log {
                !group.covers_group_creation
                    || asked.gap
                    || missing.is_some()
                    || list.back().is_some_and(|last| last.log.is_none())
            } else {
                !group.polled.has_seen_every_rebalance()
            },
            missing: missing.map(|(why, _)| why),
            since,
            clock_ahead: ahead.filter(|ahead| *ahead >= MIN_REPORTED_CLOCK_SKEW),
            ongoing,
            list: newest_first,
            side,
        }
    }
}

/// Returns the previous list if it has the same items as the current one, so that its memory is shared. Otherwise
/// collects the current items into a new list.
fn reuse_if_unchanged<'a, T: 'a>(
    before: &Arc<Vec<Arc<T>>>,
    now: impl ExactSizeIterator<Item = &'a Arc<T>> + Clone,
) -> Arc<Vec<Arc<T>>> {
    let same = before.len() == now.len() && before.iter().zip(now.clone()).all(|(a, b)| Arc::ptr_eq(a, b));
    if same { Arc::clone(before) } else { Arc::new(now.cloned().collect()) }
}

impl GroupHistory {
    /// The rebalance that is under way; `None` if the group is not rebalancing.
    fn ongoing_rebalance(&self, at: At, now: Wall) -> Option<Ongoing> {
        if let Some(begun) = self.pending_rebalance.start {
            return Some(Ongoing {
                began: Some(begun.wall),
                lasting: now.since(begun.wall),
                at_least: !self.knows_all_members,
                from: Some(begun.previous_group_epoch),
                to: self.epoch,
                bumps: self.pending_rebalance.epoch_bumps,
                causes: self.pending_rebalance.causes.clone(),
                beside: self.pending_rebalance.non_triggering_events.clone(),
                joined: self.pending_rebalance.joined.clone(),
                gone: self.pending_rebalance.departed.clone(),
                waits_for: self.unreconciled_members(),
            });
        }
        let (first, at_least) = self.polled.rebalancing_since()?;
        // The epochs show that it is over.
        if self.epoch.is_some() && self.assignment_epoch == self.epoch {
            return None;
        }
        Some(Ongoing { lasting: at.since(first), at_least, from: self.generation, ..Ongoing::default() })
    }
}
