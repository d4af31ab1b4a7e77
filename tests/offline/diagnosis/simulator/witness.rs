//! Two lagtops watch one fault. The witness sees everything from the start, and the other one has handicaps.

use std::collections::BTreeSet;
use std::fmt;

use fastrand::Rng;
use lagtop::internal::diagnosis::{GroupView, Monitor, Severity, Verdict};
use lagtop::internal::frame::{Frame, Hello, Stamped};
use lagtop::internal::model::{At, Past, Snapshot};

use super::follow::true_causes;
use super::observer::EPOCH;
use super::workload::{Fault, Workload};
use super::{Observer, Simulation};

/// The steps that cost money, a rollout or records.
const COSTLY_REMEDIES: [&str; 6] =
    ["more_members", "skewed_lag", "slow_member", "stuck_record", "slow_deployment", "hot_partition"];
/// How long both watch after the second has started, in seconds.
const WATCHED_SECONDS: i64 = 300;

/// What the second lagtop lacks. Times are in seconds.
#[derive(Debug, Clone, Copy)]
struct Handicaps {
    starts_after_fault: i64,
    reads_log: bool,
    /// How long after its first poll it learns the ages of the records; `None` if it never does.
    ages_after: Option<i64>,
    /// The time between reading the commits and the log ends.
    answer_time: i64,
    lost_poll_percent: u8,
    /// When it sees nothing, counted from its start.
    gap: (i64, i64),
}

impl Handicaps {
    fn draw(rng: &mut Rng) -> Self {
        let gap_begins = rng.i64(20..WATCHED_SECONDS);
        Self {
            starts_after_fault: rng.i64(0..480),
            reads_log: rng.u8(..3) == 0,
            ages_after: [Some(0), Some(0), Some(10), Some(40), None][rng.usize(..5)],
            answer_time: [0, 0, 1, 3][rng.usize(..4)],
            lost_poll_percent: [0, 0, 10, 30][rng.usize(..4)],
            gap: (gap_begins, gap_begins + [0, 0, 30, 90][rng.usize(..4)]),
        }
    }
}

/// How the second lagtop differed from the witness and from the truth.
pub(crate) struct Comparison {
    seed: u64,
    fault: Fault,
    handicaps: Handicaps,
    /// The seconds at which it called the group OK, although the witness paged for records of twice the limit's age.
    pub false_oks: Vec<i64>,
    /// Its first step in each poll in which that was a costly one.
    pub costly_steps: Vec<&'static str>,
    /// Those of them that the witness never gave.
    pub unwitnessed_steps: Vec<&'static str>,
    /// How many of those name the simulated fault all the same.
    pub right_unwitnessed_steps: usize,
}

impl Comparison {
    pub(crate) fn of(seed: u64) -> Self {
        let mut workload = Workload::with_one_fault(seed);
        let mut rng = Rng::with_seed(!seed);
        let handicaps = Handicaps::draw(&mut rng);
        let start = workload.faults[0].from + handicaps.starts_after_fault;
        let (mut witness, mut second) = (Observer::default(), HandicappedObserver::default());
        let (mut known_steps, mut costly_steps, mut false_oks) = (BTreeSet::new(), Vec::new(), Vec::new());
        let mut next_poll = start;
        while workload.simulation.seconds() < start + WATCHED_SECONDS {
            workload.run(1);
            let (simulation, now) = (&workload.simulation, workload.simulation.seconds());
            if now % simulation.poll_seconds == 0 {
                known_steps.extend(costly_step(&witness.poll(simulation, true)));
            }
            if now >= next_poll && second.commits_read.is_none() {
                second.commits_read = Some((now, simulation.snapshot(handicaps.reads_log, 0)));
                next_poll = now + simulation.poll_seconds.max(2 * handicaps.answer_time);
            }
            let Some((_, commits)) = second.commits_read.take_if(|(at, _)| now >= *at + handicaps.answer_time) else {
                continue;
            };
            if rng.u8(..100) < handicaps.lost_poll_percent
                || (handicaps.gap.0..handicaps.gap.1).contains(&(now - start))
            {
                continue;
            }
            second.finish_poll(simulation, commits, handicaps);
            let (group, witnessed) =
                (&second.monitor.view().unpacked().groups[0], &witness.monitor.view().unpacked().groups[0]);
            costly_steps.extend(costly_step(group));
            let is_clearly_late = witnessed.judgement.severity == Severity::Critical
                && simulation.age() > 2 * witnessed.thresholds.time_lag.as_secs() as i64;
            if is_clearly_late && group.judgement.verdict == Verdict::Ok {
                false_oks.push(now);
            }
        }
        let unwitnessed_steps: Vec<_> =
            costly_steps.iter().copied().filter(|step| !known_steps.contains(step)).collect();
        let fault = workload.faults[0].fault;
        let causes = true_causes(&workload, fault);
        let right_unwitnessed_steps = unwitnessed_steps.iter().filter(|step| causes.contains(step)).count();
        Self { seed, fault, handicaps, false_oks, costly_steps, unwitnessed_steps, right_unwitnessed_steps }
    }
}

impl fmt::Display for Comparison {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self {
            seed, fault, handicaps, false_oks, unwitnessed_steps: steps, right_unwitnessed_steps: right, ..
        } = self;
        let kinds: BTreeSet<_> = steps.iter().collect();
        write!(
            f,
            "seed {seed}, {fault:?}, {handicaps:?}: false OK at {false_oks:?}, {} of {kinds:?}, {right} right",
            steps.len()
        )
    }
}

fn costly_step(group: &GroupView) -> Option<&'static str> {
    let first = group.advice().first()?.remedy;
    (group.judgement.severity <= Severity::Warn && COSTLY_REMEDIES.contains(&first)).then_some(first)
}

#[derive(Default)]
struct HandicappedObserver {
    monitor: Monitor,
    polls: u64,
    /// The second at which the poll that is under way read the groups, and what it read.
    commits_read: Option<(i64, Snapshot)>,
    /// The result of the search by time, and the second at which it arrives.
    past: Option<(i64, Past)>,
}

impl HandicappedObserver {
    /// Reads the log ends, and folds them with the commits that were read before.
    fn finish_poll(&mut self, simulation: &Simulation, commits: Snapshot, handicaps: Handicaps) {
        let (at, now) = (At(simulation.now_ms), simulation.seconds());
        if self.polls == 0 {
            self.monitor.fold(Frame::Hello(Hello {
                started: EPOCH,
                cluster: "broker:9092".into(),
                ..Hello::default()
            }));
            self.past = handicaps.ages_after.map(|after| (now + after, simulation.past(handicaps.reads_log)));
        }
        if let Some((_, body)) = self.past.take_if(|(due, _)| now >= *due) {
            self.monitor.fold(Frame::Past(Stamped { at, body }));
        }
        self.polls += 1;
        let body = Snapshot { groups: commits.groups, ..simulation.snapshot(false, self.polls) };
        self.monitor.fold(Frame::Full(Stamped { at, body }));
    }
}
