//! The waits that a group has come back from within a week. The second highest of each kind is usual for it, unless the
//! group is a job with a schedule that such a wait does not fit. Then it is an outage, or a [`DailyRest`].

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::rest::DailyRest;
use crate::model::Wall;
use crate::tuning::{PEAK_SPREAD, USUAL_FOR};

/// The most waits of one kind. Only the two highest decide; the others follow when those expire.
const MAX_WAITS_PER_KIND: usize = 5;
/// This many of the newest absences are kept besides. They show the schedule, and two outages are not half of them.
const RECENT_ABSENCES: usize = 5;
/// A clock starts a job this exactly: to a twentieth of its absence, or to the minute.
const SCHEDULE_JITTER: (u32, Duration) = (20, Duration::from_secs(60));
/// A daily wait ends at the same time of day, give or take its length divided by this.
const DAILY_DRIFT: u32 = 4;
/// After an outage of a service, this many more of that length teach nothing, however soon they follow.
const OUTAGES_IN_A_ROW: u32 = 2;
/// Input may happen to arrive just before a job starts, but not this often in a row.
const PROMPT_RUNS_OF_SERVICE: u32 = 5;
/// This many runs show a period, so as many can show that no record waits for it.
const RUNS_OF_PERIOD: u32 = 3;
pub(super) const DAY: Duration = Duration::from_secs(24 * 3600);

/// Why records wait. A wait that was of several kinds counts as the last of them in this order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum WaitKind {
    /// Commits go on, as at a daily peak.
    Backlog,
    /// Its consumers commit nothing, as a sink between two files.
    Pause,
    /// It has no consumers, as a job between two runs.
    Absence,
}

impl WaitKind {
    pub(crate) const ALL: [Self; 3] = [Self::Backlog, Self::Pause, Self::Absence];
}

/// A time in which the records of a partition are older than `--time-lag`. It ends when its consumer has caught up.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Wait {
    pub kind: WaitKind,
    pub began: Wall,
    /// The highest age so far.
    pub peak: Duration,
    /// The longest time that an owner went without a commit.
    pub silence: Duration,
    /// How much of it lagtop has watched.
    pub watched: Duration,
}

impl Wait {
    /// How long it has been a wait of this kind.
    fn length_as(self, kind: WaitKind) -> Option<Duration> {
        match (self.kind, kind) {
            // A job may also take long to its first commit. That is a pause, and only a pause excuses the next one.
            (WaitKind::Absence, WaitKind::Pause) => Some(self.silence),
            _ => (self.kind == kind).then_some(self.peak),
        }
    }

    /// Two partitions that wait at the same time.
    pub(crate) fn join(self, other: Self) -> Self {
        Self {
            kind: self.kind.max(other.kind),
            began: self.began.min(other.began),
            peak: self.peak.max(other.peak),
            silence: self.silence.max(other.silence),
            watched: self.watched.max(other.watched),
        }
    }
}

/// A wait that the group has come back from.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct PastWait {
    pub kind: WaitKind,
    pub peak: Duration,
    /// When its oldest record was written.
    pub began: Wall,
    pub ended: Wall,
}

impl PastWait {
    /// Whether a later wait ended on another day, at about the same time of day.
    fn recurs_daily_as(self, later: Self) -> bool {
        let apart = later.ended.since(self.ended);
        let drift = Duration::from_secs(apart.as_secs() % DAY.as_secs());
        apart > DAY / 2 && drift.min(DAY.saturating_sub(drift)) <= self.peak.min(later.peak) / DAILY_DRIFT
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct WaitHistory {
    /// Oldest first. One that two later ones of its kind reach is dropped, unless it is a recent absence.
    pub(super) waits: Vec<PastWait>,
    /// One for each kind of stop, so that no wait of another kind makes an outage look like a schedule.
    pub(super) since_pause: Uptime,
    pub(super) since_absence: Uptime,
    /// When it was last seen to run outside a stop.
    ran_at: Option<Wall>,
    /// Commits up to this far apart are in its rhythm.
    cycle: Duration,
    prompt_runs: Option<PromptRuns>,
    /// Its newest runs began when records arrived. That holds until it has come back from an absence.
    pub(super) runs_on_input: bool,
}

/// The batches of input that a group has read since its last stop. A service that scales to zero, or assigns itself, has
/// no members between them that could show it to be on time.
#[derive(Debug, Clone, Copy)]
struct PromptRuns {
    first_commit: Wall,
    last_commit: Wall,
    count: u32,
}

/// How long a group has run since its stops of one kind. A job is stopped for most of its time, and a service is not.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Uptime {
    pub time: Duration,
    /// The length so far of the stop that is under way.
    open_stop: Option<Duration>,
}

impl Uptime {
    /// Takes in the stop that is under way. `longest` is the longest one of this kind that is remembered.
    fn follow(&mut self, stop: Option<Duration>, longest: Option<Duration>) {
        if stop.is_some() {
            self.open_stop = self.open_stop.max(stop);
        } else if let Some(ended) = self.open_stop.take() {
            // A restart of 2 min each hour must not keep an outage of 2 h usual, so it only takes back its own length.
            self.time = self.time.saturating_sub(ended);
            // What is left keeps a bad afternoon from looking like a schedule. But a service that has become a job must
            // not page for as long as it once ran.
            if longest <= Some(ended) {
                self.time = self.time.min(OUTAGES_IN_A_ROW * ended);
            }
        }
    }
}

impl WaitHistory {
    /// Takes in a poll: the wait that is open, and whether a commit moved or members had nothing late. Commits up to
    /// `on_time` apart are in rhythm.
    pub(crate) fn observe(&mut self, open: Option<Wait>, is_running: bool, on_time: Duration, now: Wall) {
        self.cycle = on_time;
        let absence = open.and_then(|wait| wait.length_as(WaitKind::Absence));
        // Each commit cycle of a sink is a wait, but no stop.
        let pause = open.and_then(|wait| wait.length_as(WaitKind::Pause)).filter(|pause| *pause > on_time);
        self.since_absence.follow(absence, self.peaks(WaitKind::Absence).max());
        self.since_pause.follow(pause, self.peaks(WaitKind::Pause).max());
        if absence.or(pause).is_some() {
            (self.ran_at, self.prompt_runs) = (None, None);
        } else if is_running {
            let ran_for = self.ran_at.replace(now).map_or(Duration::ZERO, |last| now.since(last).min(on_time));
            self.since_absence.time += ran_for;
            self.since_pause.time += ran_for;
            // Three outages on one afternoon look like a schedule, until the service runs for longer than they lasted.
            let mut waits = std::mem::take(&mut self.waits);
            waits.retain(|wait| self.may_be_by_design(wait.kind, wait.peak));
            self.waits = waits;
        }
    }

    /// Takes in a poll in which a commit moved while nothing was late.
    pub(crate) fn read_promptly(&mut self, now: Wall) {
        let runs = self.prompt_runs.get_or_insert(PromptRuns { first_commit: now, last_commit: now, count: 1 });
        runs.count += u32::from(now.since(runs.last_commit) > self.cycle);
        runs.last_commit = now;
        self.runs_on_input |= runs.count >= RUNS_OF_PERIOD;
        if runs.count >= PROMPT_RUNS_OF_SERVICE {
            for uptime in [&mut self.since_absence, &mut self.since_pause] {
                uptime.time = uptime.time.max(now.since(runs.first_commit));
            }
        }
    }

    pub(super) fn expire(&mut self, now: Wall) {
        self.waits.retain(|wait| now.since(wait.ended) <= USUAL_FOR);
    }

    /// Whether a wait of this length may be by design. A service that is down each night still runs most of the time.
    pub(crate) fn may_be_by_design(&self, kind: WaitKind, length: Duration) -> bool {
        match kind {
            WaitKind::Backlog => true,
            // The cycles of a sink stay usual. After a restart, nothing else shows that its last commit caught up.
            WaitKind::Pause => length <= self.cycle || self.since_pause.time < length,
            WaitKind::Absence => self.since_absence.time < length,
        }
    }

    /// Learns from a wait that has ended. Its records became late at the age `limit`.
    pub(crate) fn came_back(&mut self, wait: Wait, limit: Duration, now: Wall) {
        self.runs_on_input &= wait.kind != WaitKind::Absence;
        // Nobody knows what the group did while lagtop was not watching, so that time teaches nothing.
        let watched = wait.peak.min(wait.watched + limit);
        for kind in WaitKind::ALL {
            let Some(peak) = wait.length_as(kind).map(|length| length.min(watched)) else { continue };
            if peak > limit && self.may_be_by_design(kind, peak) {
                self.add(PastWait { kind, peak, began: wait.began.minus(limit), ended: now }, wait.began);
            }
        }
    }

    fn add(&mut self, mut new: PastWait, late_since: Wall) {
        // The partitions of one outage come back one by one. Waits that overlap are one.
        for earlier in self.waits.extract_if(.., |wait| wait.kind == new.kind && wait.ended >= late_since) {
            (new.peak, new.ended) = (new.peak.max(earlier.peak), new.ended.min(earlier.ended));
            new.began = new.began.min(earlier.began);
        }
        self.waits.push(new);
        let of_kind = |waits: &[PastWait], index: &usize| waits[*index].kind == new.kind;
        let recent = if new.kind == WaitKind::Absence { RECENT_ABSENCES } else { 0 };
        let older = |waits: &[PastWait]| -> Vec<usize> {
            (0..waits.len()).rev().filter(|index| of_kind(waits, index)).skip(recent).collect()
        };
        let longest = self.longest_on_schedule(new.kind);
        // Two nights do not stand for a rest at noon, nor for a wait that is usual at all hours.
        let stands_for = |later: PastWait, wait: PastWait| {
            later.peak >= wait.peak && (later.peak <= longest || wait.recurs_daily_as(later))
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
            && let Some(lowest) = older.into_iter().min_by_key(|index| (self.waits[*index].peak, *index))
        {
            self.waits.remove(lowest);
        }
    }

    fn peaks(&self, kind: WaitKind) -> impl DoubleEndedIterator<Item = Duration> {
        self.waits.iter().filter(move |wait| wait.kind == kind).map(|wait| wait.peak)
    }

    /// The median of the newest absences, if most of them are about that long. A job that runs on demand has none.
    fn schedule(&self) -> Option<Duration> {
        let mut recent: Vec<Duration> = self.peaks(WaitKind::Absence).rev().take(RECENT_ABSENCES).collect();
        recent.sort_unstable();
        let median = *recent.get(recent.len() / 2)?;
        let jitter = (median / SCHEDULE_JITTER.0).max(SCHEDULE_JITTER.1);
        let alike = recent.iter().filter(|peak| peak.abs_diff(median) <= jitter).count();
        // A run that is missed doubles the absence. One that is just somewhat longer shows that no clock sets them.
        let varies = recent.iter().any(|peak| median + jitter < *peak && *peak <= median.mul_f64(PEAK_SPREAD));
        (alike > RECENT_ABSENCES / 2 && !varies).then_some(median)
    }

    /// The longest wait of a kind that fits the schedule, if the group is a job that has one.
    fn longest_on_schedule(&self, kind: WaitKind) -> Duration {
        let schedule = if kind == WaitKind::Backlog { None } else { self.schedule() };
        schedule.map_or(Duration::MAX, |schedule| schedule.mul_f64(PEAK_SPREAD))
    }

    /// Each two waits of a kind, the earlier one first.
    fn pairs(&self, kind: WaitKind) -> impl Iterator<Item = [PastWait; 2]> {
        let waits = move || self.waits.iter().copied().filter(move |wait| wait.kind == kind);
        waits().enumerate().flat_map(move |(index, first)| waits().skip(index + 1).map(move |later| [first, later]))
    }

    /// The longest wait of a kind that the group has had twice, and that is usual at any hour.
    pub(super) fn usual(&self, kind: WaitKind) -> Option<Duration> {
        let longest = self.longest_on_schedule(kind);
        self.pairs(kind).map(|[first, later]| first.peak.min(later.peak)).filter(|peak| *peak <= longest).max()
    }

    /// The stops that are far longer than a job's schedule, and recur at one time of day. Others of that length were outages.
    pub(crate) fn daily_rests(&self) -> Vec<DailyRest> {
        let of_kind = |kind| {
            let usual_limit = self.longest_on_schedule(kind);
            let rests = self.pairs(kind).map(move |waits| DailyRest { waits, usual_limit });
            rests.filter(move |rest| rest.length() > usual_limit && rest.waits[0].recurs_daily_as(rest.waits[1]))
        };
        [WaitKind::Pause, WaitKind::Absence].into_iter().flat_map(of_kind).collect()
    }

    /// The waits that are, or may become, part of a daily rest.
    pub(super) fn off_schedule(&self) -> impl Iterator<Item = &PastWait> {
        self.waits.iter().filter(|wait| wait.peak > self.longest_on_schedule(wait.kind))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::evidence::learned::{Learned, SavedGroup};

    const MINUTE: Duration = Duration::from_secs(60);

    fn minute(minute: u32) -> Wall {
        Wall(0).plus(minute * MINUTE)
    }

    fn watched(kind: WaitKind, from: u32, until: u32) -> Wait {
        let peak = (until - from) * MINUTE;
        Wait { kind, began: minute(from), peak, silence: Duration::ZERO, watched: peak }
    }

    /// Adds a wait that ends at a minute, and returns the usual one of its kind in minutes.
    fn add(history: &mut WaitHistory, wait: Wait, until: u32) -> Option<u64> {
        history.expire(minute(until));
        history.observe(Some(wait), false, MINUTE, wait.began);
        history.came_back(wait, MINUTE, minute(until));
        history.observe(None, true, MINUTE, minute(until));
        history.usual(wait.kind).map(|usual| usual.as_secs() / 60)
    }

    fn run(history: &mut WaitHistory, minutes: std::ops::Range<u32>) {
        minutes.for_each(|now| history.observe(None, true, MINUTE, minute(now)));
    }

    #[test]
    fn it_is_the_second_highest_of_a_week() {
        let mut history = WaitHistory::default();
        let waits = [(0, 30), (5, 31), (100, 110), (200, 290), (300, 305), (10_200, 10_202)];
        let usual = waits.map(|(from, until)| add(&mut history, watched(WaitKind::Backlog, from, until), until));
        assert_eq!(usual, [None, None, Some(10), Some(30), Some(30), Some(5)]);
        assert_eq!([WaitKind::Pause, WaitKind::Absence].map(|kind| history.usual(kind)), [None; 2]);
    }

    #[test]
    fn the_highest_stay_however_many_waits_follow() {
        let mut history = WaitHistory::default();
        let peaks = [33, 32, 31, 30, 29, 58, 28, 52, 27, 26, 25];
        let waits = (0..)
            .step_by(100)
            .zip(peaks)
            .map(|(from, peak)| (watched(WaitKind::Backlog, from, from + peak), from + peak));
        assert_eq!(waits.map(|(wait, until)| add(&mut history, wait, until)).last(), Some(Some(52)));
        assert_eq!(history.waits.len(), MAX_WAITS_PER_KIND);
        // Absences stay, too, as long as they have no schedule beside which they would be outages.
        assert_eq!(after_absences([33, 32, 31, 30, 29, 58, 28, 52, 27, 24, 21, 18, 15, 12, 9, 6]), Some(52));
    }

    /// The usual absence of a job that has come back after each of these times, in minutes.
    fn after_absences(lengths: impl IntoIterator<Item = u32>) -> Option<u64> {
        with_absences(lengths).usual(WaitKind::Absence).map(|usual| usual.as_secs() / 60)
    }

    fn with_absences(lengths: impl IntoIterator<Item = u32>) -> WaitHistory {
        let (mut history, mut now) = (WaitHistory::default(), 0);
        for length in lengths {
            now += length + 1;
            add(&mut history, watched(WaitKind::Absence, now - length, now), now);
        }
        history
    }

    /// The lengths of its daily rests in minutes, each once.
    fn rests(history: &WaitHistory) -> Vec<u64> {
        let lengths = history.daily_rests().into_iter().map(|rest| rest.length().as_secs() / 60);
        lengths.collect::<BTreeSet<_>>().into_iter().collect()
    }

    #[test]
    fn two_outages_of_an_hourly_job_teach_nothing_and_two_nights_only_a_rest() {
        for (runs_between, expected) in [(0, vec![]), (3, vec![]), (22, vec![]), (16, vec![479])] {
            let history = with_absences([vec![59; 6], vec![479], vec![59; runs_between], vec![479, 59]].concat());
            assert_eq!((history.usual(WaitKind::Absence), rests(&history)), (Some(59 * MINUTE), expected));
        }
    }

    #[test]
    fn a_job_may_rest_twice_a_day_and_a_restart_keeps_the_hours() {
        let day = [vec![59; 6], vec![179], vec![59; 7], vec![479]].concat();
        let mut learned = Learned { waits: with_absences([day.repeat(4), vec![59; 5]].concat()), ..Default::default() };
        assert_eq!(rests(&learned.waits), [179, 479]);

        // A long drain ends a wait well after its peak.
        learned.waits.waits.iter_mut().for_each(|wait| wait.ended = wait.ended.plus(100 * MINUTE));
        let file = serde_json::to_string(&SavedGroup::new(&learned, None, minute(6060))).unwrap();
        let restarted = Learned::from(serde_json::from_str::<SavedGroup>(&file).unwrap());
        assert!(restarted.waits.off_schedule().eq(learned.waits.off_schedule()));
    }

    #[test]
    fn two_outages_are_not_usual_for_a_group_that_reads_each_batch_at_once() {
        let after_two_outages = |hourly_batches: u32| {
            let mut history = WaitHistory::default();
            let [_, usual] = [0, 1440].map(|day| {
                for now in (1..=hourly_batches).map(|batch| minute(day + 60 * batch)) {
                    history.observe(None, true, MINUTE, now);
                    history.read_promptly(now);
                }
                add(&mut history, watched(WaitKind::Absence, day + 600, day + 720), day + 720)
            });
            usual
        };
        assert_eq!([2, 5].map(after_two_outages), [Some(120), None]);
    }

    #[test]
    fn the_period_of_its_input_excuses_no_absence() {
        let period = Some(240 * MINUTE);
        let mut learned = Learned { run_period: period, ..Default::default() };
        let usual = [0, 240, 480].map(|now| {
            learned.waits.observe(None, true, MINUTE, minute(now));
            learned.waits.read_promptly(minute(now));
            learned.usual(WaitKind::Absence)
        });
        assert_eq!(usual, [period, period, None]);
        let outage = watched(WaitKind::Absence, 720, 730);
        learned.waits.observe(Some(outage), false, MINUTE, minute(730));
        assert_eq!(learned.usual(WaitKind::Absence), None);

        let file = serde_json::to_string(&SavedGroup::new(&learned, None, minute(730))).unwrap();
        let restarted = Learned { run_period: period, ..serde_json::from_str::<SavedGroup>(&file).unwrap().into() };
        let mut replayed = Learned { run_period: period, ..Default::default() };
        replayed.adopt(learned);
        assert_eq!([restarted, replayed].map(|later| later.usual(WaitKind::Absence)), [None; 2]);
    }

    #[test]
    fn a_job_may_change_its_schedule_or_have_none() {
        assert_eq!(after_absences([14, 14, 14, 14, 59, 59]), Some(14));
        assert_eq!(after_absences([14, 14, 14, 14, 59, 59, 59]), Some(59));
        assert_eq!(after_absences([200, 5, 170, 20, 8, 60, 35]), Some(170));
        assert_eq!(after_absences([92, 86, 42, 41, 22, 35, 31, 37]), Some(86), "it wakes when enough records wait");
    }

    #[test]
    fn outages_of_a_service_are_no_schedule() {
        let after_two_nights = |runs_for: u32| {
            let mut history = WaitHistory::default();
            [0, 1440].map(|day| {
                run(&mut history, day..day + runs_for);
                add(&mut history, watched(WaitKind::Absence, day + 1000, day + 1420), day + 1420)
            })[1]
        };
        assert_eq!([5, 1000].map(after_two_nights), [Some(420), None]);
    }

    #[test]
    fn a_service_becomes_a_job_only_after_five_stops_in_a_row() {
        let mut history = WaitHistory::default();
        run(&mut history, 0..1000);
        let stop = |from| add(&mut history, watched(WaitKind::Absence, from, from + 60), from + 60);
        assert_eq!([1000, 1061, 1122, 1183, 1244].map(stop), [None, None, None, None, Some(60)]);
    }

    #[test]
    fn a_schedule_ends_when_the_group_runs_for_longer_than_it_stopped() {
        let mut history = WaitHistory::default();
        let usual = [0, 60].map(|from| add(&mut history, watched(WaitKind::Absence, from, from + 40), from + 40));
        assert_eq!(usual, [None, Some(40)]);
        run(&mut history, 100..135);
        assert_eq!(history.usual(WaitKind::Absence), Some(40 * MINUTE));
        run(&mut history, 135..145);
        assert_eq!(history.usual(WaitKind::Absence), None);
    }

    #[test]
    fn time_that_was_not_watched_teaches_nothing() {
        let mut history = WaitHistory::default();
        let half_watched = |from| Wait { watched: 9 * MINUTE, ..watched(WaitKind::Absence, from, from + 500) };
        assert_eq!([0, 1000].map(|from| add(&mut history, half_watched(from), from + 500)), [None, Some(10)]);
    }

    #[test]
    fn one_outage_counts_once_although_short_waits_end_between_its_partitions() {
        let mut history = WaitHistory::default();
        for (began, ended) in [(0, 15), (16, 18), (0, 19)] {
            history.came_back(watched(WaitKind::Backlog, began, ended), MINUTE, minute(ended));
        }
        assert_eq!(history.usual(WaitKind::Backlog), None);
    }
}
