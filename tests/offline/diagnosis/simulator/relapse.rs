//! Incidents that the first answer does not end: a disturbance that recurs, and a fix that is of no use.

use fastrand::Rng;
use lagtop::internal::diagnosis::{Advice, GroupView, Verdict};
use lagtop::internal::report::advice_text;

use super::{CommitStyle, Simulation};

const MEMBERS: usize = 3;
const ROUNDS: usize = 7;

/// A group of three that has kept up for six minutes, and the capacity of a member.
fn healthy_group(seed: u64) -> (Simulation, f64) {
    let mut rng = Rng::with_seed(seed);
    let (capacity, load) = (25.0 * 40_f64.powf(rng.f64()), 0.45 + 0.3 * rng.f64());
    let style = [CommitStyle::Advanced(5), CommitStyle::Poll][rng.usize(..2)];
    let mut simulation = Simulation::of(rng, vec![capacity; MEMBERS], 12, load * capacity);
    simulation.style = style;
    simulation.watch(360);
    (simulation, capacity)
}

fn is_wait(group: &GroupView) -> bool {
    group.advice().first().is_some_and(|advice| advice_text(advice).contains("Wait"))
}

#[derive(Debug, Clone, Copy)]
enum Disturbance {
    /// A member dies this many seconds after it began to read, and the group stands still until its session has ended.
    Crash { uptime: i64, pause: i64 },
    /// The group grows by two members and shrinks again, with this many seconds between two steps.
    Scaling { step: i64 },
}

/// What lagtop said about a disturbance that recurs. The counts are of polls.
#[derive(Debug)]
pub(crate) struct Recurring {
    /// The seed and the disturbance, for reproducing it.
    _setup: (u64, Disturbance),
    pub waits_after_third: usize,
    pub recoveries_after_third: usize,
    pub is_named: bool,
    /// Whether it was still the cause after ten minutes without it.
    pub is_named_after_cure: bool,
}

impl Recurring {
    pub(crate) fn of(seed: u64) -> Self {
        let (mut simulation, capacity) = healthy_group(seed);
        let disturbance = if seed.is_multiple_of(4) {
            Disturbance::Scaling { step: simulation.rng.i64(20..45) }
        } else {
            Disturbance::Crash { uptime: simulation.rng.i64(10..60), pause: simulation.rng.i64(10..45) }
        };
        let rounds: Vec<_> = (0..ROUNDS).map(|_| disturbance.watch_round(&mut simulation, capacity)).collect();
        let after_third = || rounds[3..].iter().flatten();
        let is_named = |group: &GroupView| group.advice().iter().any(|advice| advice.remedy == disturbance.remedy());
        Self {
            _setup: (seed, disturbance),
            waits_after_third: after_third().filter(|group| is_wait(group)).count(),
            recoveries_after_third: after_third().filter(|it| it.judgement.verdict == Verdict::CatchingUp).count(),
            is_named: after_third().any(|group| is_named(group)),
            is_named_after_cure: simulation.watch(600).last().is_some_and(|group| is_named(group)),
        }
    }
}

impl Disturbance {
    fn remedy(self) -> &'static str {
        match self {
            Self::Crash { .. } => "crash_loop",
            Self::Scaling { .. } => "autoscaler",
        }
    }

    fn watch_round(self, simulation: &mut Simulation, capacity: f64) -> Vec<std::sync::Arc<GroupView>> {
        match self {
            Self::Crash { uptime, pause } => {
                simulation.consumers[MEMBERS - 1].hangs = true;
                simulation.join(capacity);
                simulation.rebalancing_until_ms = simulation.now_ms + 1000 * (pause + 60);
                let mut polls = simulation.watch(pause);
                simulation.leave(MEMBERS - 1);
                polls.extend(simulation.watch(uptime));
                polls
            }
            Self::Scaling { step } => {
                let watch_step = |is_up: bool| {
                    if is_up {
                        simulation.join(capacity);
                    } else {
                        simulation.leave(simulation.consumers.len() - 1);
                    }
                    simulation.watch(step)
                };
                [true, true, false, false].into_iter().flat_map(watch_step).collect()
            }
        }
    }
}

/// A fault whose usual fix is of no use.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Setback {
    /// The restarted member is stuck at the same record.
    StuckAgain,
    /// The replacement of a slow member is as slow.
    SlowAgain,
    /// The replacement of a member that hangs does the same.
    HangsAgain,
    /// New members meet a limit that all share.
    SharedLimit,
}

/// What lagtop said in the quarter of an hour after a useless fix.
#[derive(Debug)]
pub(crate) struct UselessFix {
    /// The seed, for reproducing it.
    _seed: u64,
    pub setback: Setback,
    /// The first step that asked for the same fix, and how many seconds after the fix.
    pub repeated: Option<(i64, String)>,
    pub waited_seconds: i64,
}

impl UselessFix {
    /// `None` if lagtop did not advise that fix in the first place.
    pub(crate) fn of(seed: u64) -> Option<Self> {
        let (mut simulation, capacity) = healthy_group(seed);
        let setback = Setback::ALL[seed as usize % Setback::ALL.len()];
        setback.begin(&mut simulation, capacity);
        simulation.watch(420).last()?.advice().first().filter(|advice| setback.is_fix(advice))?;
        setback.fix(&mut simulation, capacity);
        let (polls, interval) = (simulation.watch(900), simulation.poll_seconds);
        let repeated = (1..).zip(&polls).find_map(|(poll, group)| {
            let step = group.advice().first().filter(|advice| setback.is_fix(advice))?;
            Some((poll * interval, advice_text(step)))
        });
        let waited_seconds = polls.iter().filter(|group| is_wait(group)).count() as i64 * interval;
        Some(Self { _seed: seed, setback, repeated, waited_seconds })
    }
}

impl Setback {
    pub(crate) const ALL: [Self; 4] = [Self::StuckAgain, Self::SlowAgain, Self::HangsAgain, Self::SharedLimit];

    fn begin(self, simulation: &mut Simulation, capacity: f64) {
        let last = &mut simulation.consumers[MEMBERS - 1];
        match self {
            Self::StuckAgain => simulation.logs[last.partitions[0]].stuck = true,
            Self::SlowAgain => last.capacity = 0.4 * simulation.input,
            Self::HangsAgain => last.hangs = true,
            Self::SharedLimit => {
                (simulation.input, simulation.shared_limit) = (1.4 * capacity, MEMBERS as f64 * capacity);
            }
        }
    }

    fn is_fix(self, advice: &Advice) -> bool {
        let step = advice_text(advice);
        match self {
            Self::StuckAgain | Self::HangsAgain => {
                ["restart that member", "restart it"].iter().any(|it| step.contains(it))
            }
            Self::SlowAgain => step.contains("Check or replace"),
            Self::SharedLimit => advice.remedy == "more_members",
        }
    }

    fn fix(self, simulation: &mut Simulation, capacity: f64) {
        if self == Self::SharedLimit {
            return (0..MEMBERS).for_each(|_| simulation.join(capacity));
        }
        simulation.leave(MEMBERS - 1);
        simulation.join(capacity);
        self.begin(simulation, capacity);
    }
}
