//! The waits that a group has recovered from within 15 days. The second highest wait of each kind counts as usual,
//! unless the group is a job whose schedule that wait does not fit. Then the wait is an outage, or a [`DailyDowntime`]. The
//! same goes for every absence and pause after which the group has run as a service, unless such runs are punctual.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::rest::DailyDowntime;
use crate::diagnosis::tuning::{LEARNED_WAIT_RETENTION, MIN_SERVICE_TIME, PATIENCE, USUAL_WAIT_TOLERANCE_FACTOR};
use crate::model::Wall;

/// The maximum number of past waits (periods of high time lag) that are kept for each cause. The two longest set the
/// group's time lag limit; the others take over when those two expire.
const MAX_WAITS_PER_KIND: usize = 5;
/// How many of a group's latest periods without members are always kept. They reveal the schedule of a periodic job,
/// even if two of them were outages.
const RECENT_EMPTY_GROUP_PERIODS_KEPT: usize = 5;
/// The gaps between a scheduled job's runs may vary by their median length divided by this number.
const SCHEDULE_JITTER_DIVISOR: u32 = 20;
/// The variation in the gaps between a scheduled job's runs that is always tolerated, however short the gaps are.
const MIN_SCHEDULE_JITTER: Duration = Duration::from_secs(60);
/// Two downtimes count as a daily pattern if they end at the same time of day, give or take their length divided by
/// this number.
const TIME_OF_DAY_TOLERANCE_DIVISOR: u32 = 4;
/// After a group's longest downtime, its recorded uptime is capped at this multiple of that downtime. So a service that
/// becomes a periodic job is recognized after this many further downtimes of the same length.
const MAX_UPTIME_TO_DOWNTIME_RATIO: u32 = 2;
/// A group that consumes new records on time this many times in a row counts as a service, not a scheduled job. Records
/// may arrive just before a job starts by chance, but not that often.
const MIN_ON_TIME_RUNS_TO_BE_SERVICE: u32 = 5;
/// A group that consumes new records on time this many times in a row counts as started by arriving records, not by a
/// clock. The same number of runs is needed to infer a job's period.
const MIN_ON_TIME_RUNS_TO_BE_EVENT_DRIVEN: u32 = 3;
/// Runs that are long enough for a service count as a job's once this many have begun at equal intervals.
const MIN_PUNCTUAL_RUNS: usize = 4;
const DAY: Duration = Duration::from_hours(24);
const WEEK: Duration = Duration::from_hours(7 * 24);

/// The cause of a period in which records wait too long. If several causes apply, the variant listed last counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum WaitKind {
    /// The consumers commit but are behind, as at a daily peak.
    Backlog,
    /// The consumers commit nothing, like a sink connector that commits only when it closes an output file.
    Pause,
    /// The group has no consumers, like a job between two runs.
    Absence,
}

impl WaitKind {
    pub(crate) const ALL: [Self; 3] = [Self::Backlog, Self::Pause, Self::Absence];
}

/// A period in which a partition's records are older than `--time-lag`. The wait ends when the consumer has caught up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Wait {
    pub kind: WaitKind,
    pub began: Wall,
    /// The highest age that the oldest unread record has reached during the wait.
    pub peak_time_lag: Duration,
    /// The longest time during the wait that the partition's assigned member went without a commit.
    pub longest_time_without_commit: Duration,
    /// How much of the wait lagtop has observed.
    pub observed_duration: Duration,
}

impl Wait {
    /// How long this wait lasted for the cause `kind`; `None` if that cause played no part. A wait for an empty group
    /// also counts as a commit pause, for as long as a member had the partition without committing.
    fn duration_if_counted_as(self, kind: WaitKind) -> Option<Duration> {
        match (self.kind, kind) {
            // A job may also take long to its first commit. That is a pause, and only a pause excuses the next one.
            (WaitKind::Absence, WaitKind::Pause) => Some(self.longest_time_without_commit),
            _ => (self.kind == kind).then_some(self.peak_time_lag),
        }
    }

    /// Combines the simultaneous waits of two partitions into one wait.
    pub(crate) fn merge(self, other: Self) -> Self {
        Self {
            kind: self.kind.max(other.kind),
            began: self.began.min(other.began),
            peak_time_lag: self.peak_time_lag.max(other.peak_time_lag),
            longest_time_without_commit: self.longest_time_without_commit.max(other.longest_time_without_commit),
            observed_duration: self.observed_duration.max(other.observed_duration),
        }
    }
}

/// A past period of high time lag, after which the group caught up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct PastWait {
    pub kind: WaitKind,
    pub peak_time_lag: Duration,
    /// When the oldest record of the wait was written.
    pub began: Wall,
    pub ended: Wall,
}

impl PastWait {
    /// How often a rest of this length can recur. A weekend covers all hours of the day, but only some days.
    pub(super) fn cycle(self) -> Duration {
        if self.peak_time_lag > DAY { WEEK } else { DAY }
    }

    /// Whether a later wait ended in another cycle, at about the same time of it.
    fn ends_at_same_time_as(self, later: Self) -> bool {
        let (apart, cycle) = (later.ended.since(self.ended), self.cycle().min(later.cycle()));
        let drift = Duration::from_secs(apart.as_secs() % cycle.as_secs());
        apart > cycle / 2
            && drift.min(cycle.saturating_sub(drift))
                <= self.peak_time_lag.min(later.peak_time_lag) / TIME_OF_DAY_TOLERANCE_DIVISOR
    }
}

/// A group's past periods of high time lag, and how long the group has run between its downtimes.
#[derive(Debug, Clone, Default)]
pub(crate) struct WaitHistory {
    /// The past periods of high time lag, oldest first. One is dropped once two later ones with the same cause are as
    /// long, except for the latest periods without members.
    pub(super) waits: Vec<PastWait>,
    /// How long the group has run since its long pauses in committing. Periods without members are counted separately,
    /// so that one kind of downtime cannot make an outage of the other kind look scheduled.
    pub(super) uptime_since_commit_pause: Uptime,
    pub(super) uptime_since_group_was_empty: Uptime,
    /// When the group was last seen running; `None` while it has no members or has stopped committing.
    last_running_at: Option<Wall>,
    /// The longest time between two commits that is still on time for the group.
    max_on_time_commit_interval: Duration,
    on_time_run_streak: Option<OnTimeRunStreak>,
    /// The first and the last of the group's commits since its records were last late, or it last had no work for long.
    unbroken_commits: Option<(Wall, Wall)>,
    /// When those commits last spanned [`MIN_SERVICE_TIME`]. The downtimes before that were no gaps between a job's runs.
    pub(super) served_until: Option<Wall>,
    /// When the oldest wait that is still open began, in any partition.
    late_since: Option<Wall>,
    /// Whether the group's latest runs were triggered by arriving records instead of a clock. This is cleared when the
    /// group next catches up after being late without members.
    pub(super) starts_when_records_arrive: bool,
}

/// The streak of record batches that a group has consumed on time since its last downtime. A service that scales to
/// zero, or assigns partitions itself, has no members between batches, so only this streak shows that it is on time.
#[derive(Debug, Clone, Copy)]
struct OnTimeRunStreak {
    first_commit: Wall,
    last_commit: Wall,
    count: u32,
}

/// How long a group has run since its downtimes of one kind. This tells a periodic job, which is mostly down, from a
/// service, which is mostly up.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Uptime {
    pub time: Duration,
    /// How long the current downtime has lasted; `None` while the group runs.
    current_downtime: Option<Duration>,
}

impl Uptime {
    /// Updates the uptime after a poll. `stop` is the length of the current downtime, if any, and `longest` is the
    /// longest remembered downtime of this kind.
    fn observe_downtime(&mut self, stop: Option<Duration>, longest: Option<Duration>) {
        if stop.is_some() {
            self.current_downtime = self.current_downtime.max(stop);
        } else if let Some(ended) = self.current_downtime.take() {
            // A restart of 2 min each hour must not keep an outage of 2 h usual, so it only takes back its own length.
            self.time = self.time.saturating_sub(ended);
            // What is left keeps a bad afternoon from looking like a schedule. But a service that has become a job must
            // not page for as long as it once ran.
            if longest <= Some(ended) {
                self.time = self.time.min(MAX_UPTIME_TO_DOWNTIME_RATIO * ended);
            }
        }
    }
}

impl WaitHistory {
    /// Updates the group's uptime after a poll. `open` is the current period of high time lag, if any. `is_running`
    /// says that a commit advanced, or that members had no late records. `on_time` is the longest normal time between
    /// commits.
    pub(crate) fn observe(&mut self, open: Option<Wait>, is_running: bool, on_time: Duration, now: Wall) {
        self.max_on_time_commit_interval = on_time;
        self.late_since = open.map(|wait| wait.began);
        if open.is_some() {
            self.unbroken_commits = None;
        }
        let absence = open.and_then(|wait| wait.duration_if_counted_as(WaitKind::Absence));
        // Each commit cycle of a sink is a wait, but no stop.
        let pause = open.and_then(|wait| wait.duration_if_counted_as(WaitKind::Pause)).filter(|pause| *pause > on_time);
        self.uptime_since_group_was_empty.observe_downtime(absence, self.peak_time_lags(WaitKind::Absence).max());
        self.uptime_since_commit_pause.observe_downtime(pause, self.peak_time_lags(WaitKind::Pause).max());
        if absence.or(pause).is_some() {
            (self.last_running_at, self.on_time_run_streak) = (None, None);
        } else if is_running {
            let ran_for = self.last_running_at.replace(now).map_or(Duration::ZERO, |last| now.since(last).min(on_time));
            self.uptime_since_group_was_empty.time += ran_for;
            self.uptime_since_commit_pause.time += ran_for;
            // Three outages on one afternoon look like a schedule, until the service runs for longer than they lasted.
            let mut waits = std::mem::take(&mut self.waits);
            waits.retain(|wait| self.may_be_intentional_wait(wait.kind, wait.peak_time_lag));
            self.waits = waits;
        }
    }

    /// Records a poll in which a committed offset advanced and every partition was within its time lag limit.
    pub(crate) fn observe_on_time_commit(&mut self, now: Wall) {
        // Two runs of a job can both find only young records, so the time between them proves nothing.
        let unbroken = self.unbroken_commits.filter(|(_, last)| now.since(*last) <= PATIENCE);
        let first = unbroken.map_or(now, |(first, _)| first);
        self.unbroken_commits = Some((first, now));
        if now.since(first) >= MIN_SERVICE_TIME {
            self.served_until = Some(now);
        }
        let runs =
            self.on_time_run_streak.get_or_insert(OnTimeRunStreak { first_commit: now, last_commit: now, count: 1 });
        runs.count += u32::from(now.since(runs.last_commit) > self.max_on_time_commit_interval);
        runs.last_commit = now;
        self.starts_when_records_arrive |= runs.count >= MIN_ON_TIME_RUNS_TO_BE_EVENT_DRIVEN;
        if runs.count >= MIN_ON_TIME_RUNS_TO_BE_SERVICE {
            for uptime in [&mut self.uptime_since_group_was_empty, &mut self.uptime_since_commit_pause] {
                uptime.time = uptime.time.max(now.since(runs.first_commit));
            }
        }
    }

    pub(super) fn forget_expired_waits(&mut self, now: Wall) {
        self.waits.retain(|wait| now.since(wait.ended) <= LEARNED_WAIT_RETENTION);
        self.served_until.take_if(|served| now.since(*served) > LEARNED_WAIT_RETENTION);
    }

    /// Whether the group has run as a service within the last 15 days.
    pub(crate) fn is_service(&self) -> bool {
        self.served_until.is_some()
    }

    /// Whether the group has run as a service since this downtime. It is kept only to show a daily rest.
    fn was_followed_by_service(&self, wait: PastWait) -> bool {
        wait.kind != WaitKind::Backlog
            && Some(wait.ended) < self.served_until
            && !(wait.kind == WaitKind::Absence && self.returns_punctually())
    }

    /// Whether the group's latest returns were equally far apart, as no outages are. A service that is off each night is
    /// punctual too, but only its nights are excused.
    fn returns_punctually(&self) -> bool {
        let absences = self.waits.iter().rev().filter(|wait| wait.kind == WaitKind::Absence);
        let returns: Vec<Wall> = absences.map(|wait| wait.ended).take(MIN_PUNCTUAL_RUNS).collect();
        let periods = || returns.array_windows().map(|[later, earlier]| later.since(*earlier));
        periods().min().zip(periods().max()).is_some_and(|(shortest, longest)| {
            returns.len() == MIN_PUNCTUAL_RUNS && longest <= (shortest + schedule_jitter(shortest)).min(DAY / 2)
        })
    }

    /// Whether it may be intended that records wait this long for this cause. A downtime may be intended only if it is
    /// longer than the group's uptime: a service that is down each night still runs most of the time.
    pub(crate) fn may_be_intentional_wait(&self, kind: WaitKind, length: Duration) -> bool {
        match kind {
            WaitKind::Backlog => true,
            // The cycles of a sink stay usual. After a restart, nothing else shows that its last commit caught up.
            WaitKind::Pause => {
                length <= self.max_on_time_commit_interval || self.uptime_since_commit_pause.time < length
            }
            WaitKind::Absence => self.uptime_since_group_was_empty.time < length,
        }
    }

    /// Remembers a period of high time lag after the group has caught up. `limit` is the time lag limit that was
    /// exceeded.
    pub(crate) fn learn_from_ended_wait(&mut self, wait: Wait, limit: Duration, now: Wall) {
        self.starts_when_records_arrive &= wait.kind != WaitKind::Absence;
        // Nobody knows what the group did while lagtop was not watching, so that time teaches nothing.
        let watched = wait.peak_time_lag.min(wait.observed_duration + limit);
        for kind in WaitKind::ALL {
            let Some(peak) = wait.duration_if_counted_as(kind).map(|length| length.min(watched)) else { continue };
            if peak > limit && self.may_be_intentional_wait(kind, peak) {
                // The members drain one backlog by turns. Until the last has caught up, that is one incident.
                let open_elsewhere = if kind == WaitKind::Backlog { self.late_since } else { None };
                self.add_past_wait(
                    PastWait { kind, peak_time_lag: peak, began: wait.began.minus(limit), ended: now },
                    open_elsewhere.map_or(wait.began, |since| since.min(wait.began)),
                );
            }
        }
    }

    fn add_past_wait(&mut self, mut new: PastWait, late_since: Wall) {
        // The partitions of one outage come back one by one. Waits that overlap are one.
        for earlier in self.waits.extract_if(.., |wait| wait.kind == new.kind && wait.ended >= late_since) {
            (new.peak_time_lag, new.ended) =
                (new.peak_time_lag.max(earlier.peak_time_lag), new.ended.min(earlier.ended));
            new.began = new.began.min(earlier.began);
        }
        self.waits.push(new);
        let of_kind = |waits: &[PastWait], index: &usize| waits[*index].kind == new.kind;
        let recent = if new.kind == WaitKind::Absence { RECENT_EMPTY_GROUP_PERIODS_KEPT } else { 0 };
        let older = |waits: &[PastWait]| -> Vec<usize> {
            (0..waits.len()).rev().filter(|index| of_kind(waits, index)).skip(recent).collect()
        };
        let longest = self.longest_wait_on_schedule(new.kind);
        // Two nights do not stand for a rest at noon, nor for a wait that is usual at all hours.
        let stands_for = |later: PastWait, wait: PastWait| {
            later.peak_time_lag >= wait.peak_time_lag
                && (later.peak_time_lag <= longest || wait.ends_at_same_time_as(later))
        };
        for index in older(&self.waits) {
            let later = (index + 1..self.waits.len()).filter(|later| of_kind(&self.waits, later));
            let reached = later.filter(|later| stands_for(self.waits[*later], self.waits[index])).count();
            if reached >= 2 {
                self.waits.remove(index);
            }
        }
        let older = older(&self.waits);
        if older.len() > MAX_WAITS_PER_KIND
            && let Some(lowest) = older.into_iter().min_by_key(|index| (self.waits[*index].peak_time_lag, *index))
        {
            self.waits.remove(lowest);
        }
    }

    fn peak_time_lags(&self, kind: WaitKind) -> impl DoubleEndedIterator<Item = Duration> {
        self.waits.iter().filter(move |wait| wait.kind == kind).map(|wait| wait.peak_time_lag)
    }

    /// The median length of the group's latest periods without members, if most of them are about that long; `None` for
    /// a job that runs on demand.
    fn time_between_scheduled_runs(&self) -> Option<Duration> {
        let mut recent: Vec<Duration> =
            self.peak_time_lags(WaitKind::Absence).rev().take(RECENT_EMPTY_GROUP_PERIODS_KEPT).collect();
        recent.sort_unstable();
        let median = *recent.get(recent.len() / 2)?;
        let jitter = schedule_jitter(median);
        let alike = recent.iter().filter(|peak| peak.abs_diff(median) <= jitter).count();
        // A run that is missed doubles the absence. One that is just somewhat longer shows that no clock sets them.
        let varies =
            recent.iter().any(|peak| median + jitter < *peak && *peak <= median.mul_f64(USUAL_WAIT_TOLERANCE_FACTOR));
        (alike > RECENT_EMPTY_GROUP_PERIODS_KEPT / 2 && !varies).then_some(median)
    }

    /// The longest time that the job's schedule can make records wait for this cause; `Duration::MAX` without a
    /// schedule.
    fn longest_wait_on_schedule(&self, kind: WaitKind) -> Duration {
        let scheduled_absence = if kind == WaitKind::Backlog { None } else { self.time_between_scheduled_runs() };
        scheduled_absence
            .map_or(Duration::MAX, |scheduled_absence| scheduled_absence.mul_f64(USUAL_WAIT_TOLERANCE_FACTOR))
    }

    /// All pairs of past waits of one kind, with the earlier wait first in each pair.
    fn pairs_of_waits(&self, kind: WaitKind) -> impl Iterator<Item = [PastWait; 2]> {
        let waits = move || self.waits.iter().copied().filter(move |wait| wait.kind == kind);
        waits().enumerate().flat_map(move |(index, first)| waits().skip(index + 1).map(move |later| [first, later]))
    }

    /// The highest time lag with this cause that the group has twice recovered from, leaving out waits that are too
    /// long for its schedule.
    pub(super) fn usual_wait_length(&self, kind: WaitKind) -> Option<Duration> {
        let longest = self.longest_wait_on_schedule(kind);
        self.pairs_of_waits(kind)
            .filter(|[first, _]| !self.was_followed_by_service(*first))
            .map(|[first, later]| first.peak_time_lag.min(later.peak_time_lag))
            .filter(|peak| *peak <= longest)
            .max()
    }

    /// Whether a downtime can only be an outage or a part of a daily rest.
    fn is_off_schedule(&self, wait: PastWait) -> bool {
        wait.peak_time_lag > self.longest_wait_on_schedule(wait.kind) || self.was_followed_by_service(wait)
    }

    /// The downtimes that recur at one time of day, and are no gaps between a job's runs, such as nights. Other
    /// downtimes of that kind were outages.
    pub(crate) fn daily_downtimes(&self) -> Vec<DailyDowntime> {
        let pairs = [WaitKind::Pause, WaitKind::Absence].into_iter().flat_map(|kind| self.pairs_of_waits(kind));
        let rest = |waits @ [first, later]: [PastWait; 2]| {
            if !first.ends_at_same_time_as(later) {
                return None;
            }
            let length = first.peak_time_lag.min(later.peak_time_lag);
            let on_schedule = self.longest_wait_on_schedule(first.kind);
            if length > on_schedule {
                return Some(DailyDowntime { waits, tolerance: on_schedule });
            }
            let tolerance = length / TIME_OF_DAY_TOLERANCE_DIVISOR;
            self.was_followed_by_service(first).then_some(DailyDowntime { waits, tolerance })
        };
        pairs.filter_map(rest).collect()
    }

    pub(super) fn off_schedule_waits(&self) -> impl Iterator<Item = &PastWait> {
        self.waits.iter().filter(|wait| self.is_off_schedule(**wait))
    }
}

fn schedule_jitter(period: Duration) -> Duration {
    (period / SCHEDULE_JITTER_DIVISOR).max(MIN_SCHEDULE_JITTER)
}

#[cfg(test)]
mod tests;
