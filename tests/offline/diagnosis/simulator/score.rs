//! The verdict of every poll, held against the truth of a workload.

use std::collections::VecDeque;
use std::ops::Range;

use fastrand::Rng;
use lagtop::internal::diagnosis::{Direction, Distance, Drain, GroupView, Reason, Severity, TimeLag, Verdict};

use super::Observer;
use super::workload::{LENGTH, Workload};

/// How long the shipped alert waits, and the default of `--time-lag`, in seconds.
const ALERT_AFTER: i64 = 120;
const TIME_LAG: i64 = 60;
/// After this many seconds, records in a backlog that does not drain deserve a page, however their consumer commits.
const PAGE_AFTER: i64 = 1200;

/// What is really going on.
#[derive(Default)]
pub(crate) struct Truth {
    /// The unprocessed records of each partition at the recent polls, the newest first.
    backlogs: VecDeque<Vec<i64>>,
}

impl Truth {
    pub(crate) fn record(&mut self, workload: &Workload) {
        self.backlogs.push_front(workload.simulation.logs.iter().map(|log| log.end - log.position).collect());
        self.backlogs.truncate(LENGTH as usize / 4);
    }

    /// Whether records have waited `seconds` longer than the workload makes them by design, and their backlog is not
    /// draining: it has not fallen in the last 10 s, nor in any minute of the time that two commits take to show that.
    fn is_behind(&self, workload: &Workload, seconds: i64) -> bool {
        let simulation = &workload.simulation;
        let polls = |seconds: i64| (seconds / simulation.poll_seconds) as usize;
        let interval = simulation.style.interval();
        let is_late = |partition: &usize| simulation.waited(*partition) > seconds + simulation.delay_seconds + interval;
        let is_not_draining = |partition: usize| {
            // Its owner may come to it later, unless it is stuck.
            let owner = workload.owner(partition).filter(|_| !simulation.logs[partition].stuck);
            let shared =
                owner.map_or(std::slice::from_ref(&partition), |owner| &simulation.consumers[owner].partitions);
            let backlog =
                |poll: usize| self.backlogs.get(poll).map(|all| shared.iter().map(|it| all[*it]).sum::<i64>());
            backlog(0) >= backlog(polls(10))
                && (0..polls(60 + 2 * interval)).all(|poll| backlog(poll) >= backlog(poll + polls(60)))
        };
        (0..simulation.logs.len()).filter(is_late).any(is_not_draining)
    }

    /// Whether a fault has let records wait three times `--time-lag`, and their backlog is not draining.
    pub(crate) fn is_trouble(&self, workload: &Workload) -> bool {
        workload.faults.iter().any(|episode| (episode.from..episode.until).contains(&workload.simulation.seconds()))
            && self.is_behind(workload, 3 * TIME_LAG)
    }
}

pub(crate) fn looks_fine(group: &GroupView) -> bool {
    matches!(group.judgement.severity, Severity::Ok | Severity::Note)
}

/// When and how lagtop watches a workload.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Watch {
    /// From its start, for an hour.
    Hour,
    /// For four hours. Three seeds in four have a fault that stays.
    Night,
    /// The same workloads, for 15 minutes from minute 40.
    FirstLook { has_history: bool },
    /// The same for an hour, with extra rebalances, new collectors, and up to 10 minutes at a time without polls.
    Disturbed,
}

impl Watch {
    /// The seconds in which the workload is watched.
    fn seconds(self) -> Range<i64> {
        match self {
            Self::Hour | Self::Disturbed => 0..LENGTH,
            Self::Night => 0..4 * LENGTH,
            Self::FirstLook { .. } => 2400..3300,
        }
    }

    fn workload(self, seed: u64) -> Workload {
        let mut workload = match self {
            Self::Hour => return Workload::new(seed),
            _ if seed.is_multiple_of(4) => Workload::healthy(seed),
            _ => Workload::with_one_fault(seed),
        };
        workload.simulation.poll_seconds = 5;
        workload
    }
}

/// How one workload went.
#[derive(Debug, Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each is a column of the score")]
pub(crate) struct Score {
    pub seed: u64,
    /// It has no fault.
    pub is_healthy: bool,
    /// Nor did a wave ever make its backlog grow behind records older than `--time-lag`.
    pub keeps_up: bool,
    pub polls: usize,
    pub critical: usize,
    /// It was critical for as long as the alert waits.
    pub paged: bool,
    /// The same for a simple rule: the age is above `--time-lag`.
    pub paged_by_age: bool,
    /// The polls with trouble, and those of them that looked fine.
    pub trouble: usize,
    pub false_ok: usize,
    /// The polls with trouble that deserves a page, and those of them that were not critical.
    pub grave: usize,
    pub missed_page: usize,
}

impl Score {
    /// Watches the workload of a seed. `each` gets every poll, and whether there was trouble.
    pub(crate) fn of(watch: Watch, seed: u64, each: impl FnMut(&Workload, &GroupView, bool)) -> Self {
        Self::of_workload(watch.workload(seed), watch, seed, each)
    }

    /// The same for a regression test.
    pub(crate) fn pinned(watch: Watch, seed: u64, each: impl FnMut(&Workload, &GroupView, bool)) -> Self {
        Self::of_workload(Workload::pinned(seed, || watch.workload(seed)), watch, seed, each)
    }

    fn of_workload(
        mut workload: Workload,
        watch: Watch,
        seed: u64,
        mut each: impl FnMut(&Workload, &GroupView, bool),
    ) -> Self {
        let (seconds, mut observer, mut truth) = (watch.seconds(), Observer::default(), Truth::default());
        observer.lacks_history = matches!(watch, Watch::FirstLook { has_history: false });
        let is_healthy = workload.faults.is_empty();
        let mut score = Self { seed, is_healthy, keeps_up: is_healthy, ..Self::default() };
        let (mut calm_at, mut away_until) = (0, seconds.start);
        let (mut rng, mut young_at) = (Rng::with_seed(seed), 0);
        while workload.simulation.seconds() < seconds.end {
            workload.run(workload.simulation.poll_seconds);
            truth.record(&workload);
            score.keeps_up = score.keeps_up && !truth.is_behind(&workload, TIME_LAG);
            let (now, is_trouble) = (workload.simulation.seconds(), truth.is_trouble(&workload));
            if matches!(watch, Watch::Disturbed) && now > 200 {
                match rng.usize(..150) {
                    0 => away_until = now + rng.i64(10..600),
                    1 => observer.restart_collector(&workload.simulation),
                    2 => workload.simulation.rebalance(),
                    _ => {}
                }
            }
            if now < away_until {
                (calm_at, young_at) = (now, now);
                continue;
            }
            let group = observer.poll(&workload.simulation, workload.simulation.reads_log);
            each(&workload, &group, is_trouble);
            let is_critical = group.judgement.severity == Severity::Critical;
            calm_at = if is_critical { calm_at } else { now };
            score.paged |= now - calm_at > ALERT_AFTER;
            let is_old = group.time_lag.at_least().is_some_and(|age| age.as_secs() as i64 > TIME_LAG);
            young_at = if is_old { young_at } else { now };
            score.paged_by_age |= now - young_at > ALERT_AFTER;
            score.polls += 1;
            score.critical += usize::from(is_critical);
            score.trouble += usize::from(is_trouble);
            score.false_ok += usize::from(is_trouble && looks_fine(&group));
            let is_grave = is_trouble && truth.is_behind(&workload, PAGE_AFTER);
            score.grave += usize::from(is_grave);
            score.missed_page += usize::from(is_grave && !is_critical);
        }
        score
    }
}

/// Checks what holds for every group at every moment.
pub(crate) fn assert_consistent(group: &GroupView) {
    let members = group.members.iter().map(|it| (&it.judgement, it.direction, it.drain.drain, it.drain_range));
    let whole = (&group.judgement, group.direction, group.drains.unwrap_or_default().group.drain, group.drain_range);
    for (judgement, trend, drain, range) in members.chain([whole]) {
        let verdict_agrees = match judgement.lead().map(|lead| lead.reason) {
            Some(Reason::Distance(Distance::Behind { growing: true, .. })) => trend == Direction::Rising,
            Some(Reason::Distance(Distance::Steady { .. })) => trend != Direction::Falling,
            _ => judgement.verdict != Verdict::CatchingUp || trend == Direction::Falling,
        };
        let drain_agrees = match drain {
            Drain::In(time) => trend == Direction::Falling && range.is_none_or(|(low, high)| low < time && time < high),
            Drain::Never => trend != Direction::Falling,
            _ => range.is_none(),
        };
        assert!(verdict_agrees && drain_agrees, "{}: {trend:?} {drain:?} {range:?} {judgement:?}", group.id);
    }
    if group.partitions.iter().any(|partition| matches!(partition.time_lag, TimeLag::MoreThan(_))) {
        assert!(matches!(group.time_lag, TimeLag::MoreThan(_)), "{}: {:?}", group.id, group.time_lag);
    }
}
