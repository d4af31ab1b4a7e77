//! One whole incident: a fault pages, somebody tries a fix, and lagtop watches until the backlog is gone.

use fastrand::Rng;
use lagtop::internal::diagnosis::{GroupView, Severity, Verdict};

use super::{CommitStyle, Simulation};

const MEMBERS: usize = 3;
/// How long lagtop watches after the fix.
const WATCHED_SECONDS: i64 = 1200;

#[derive(Debug, Clone, Copy)]
pub(crate) enum Trouble {
    Stopped,
    HungMember,
    SlowDatabase,
    MoreInput,
}

/// What lagtop said after the fix. Times are seconds since then.
#[derive(Debug)]
pub(crate) struct IncidentScore {
    /// The seed, the trouble and the commit style, for reproducing it.
    pub _setup: (u64, Trouble, CommitStyle),
    /// Whether the fix lets the members read more than they receive.
    pub is_cured: bool,
    pub catching_up_after: Option<i64>,
    pub page_ended_after: Option<i64>,
    /// The same for a baseline that pages while records are late.
    pub on_time_after: Option<i64>,
    /// Whether the verdict or the severity got worse after it had begun to catch up.
    pub has_relapsed: bool,
}

impl IncidentScore {
    /// `None` if the group was not critical at the time of the fix.
    pub(crate) fn of(seed: u64) -> Option<Self> {
        let mut rng = Rng::with_seed(seed);
        let (capacity, load) = (25.0 * 40_f64.powf(rng.f64()), 0.45 + 0.25 * rng.f64());
        let trouble = rng.choice([Trouble::Stopped, Trouble::HungMember, Trouble::SlowDatabase, Trouble::MoreInput])?;
        let style = rng.choice([CommitStyle::Advanced(5), CommitStyle::Poll, CommitStyle::Background])?;
        let (is_cured, lasts) = (rng.u8(..3) > 0, rng.i64(300..480));
        let mut simulation = Simulation::of(rng, vec![capacity; MEMBERS], 12, load * capacity);
        simulation.style = style;
        simulation.watch(180);
        trouble.begin(&mut simulation, capacity);
        if simulation.watch(lasts).last()?.judgement.severity != Severity::Critical {
            return None;
        }
        trouble.fix(&mut simulation, capacity, is_cured);
        let polls = simulation.watch(WATCHED_SECONDS);
        let time_until = |holds: &dyn Fn(&GroupView) -> bool| {
            Some((1 + polls.iter().position(|group| holds(group))? as i64) * simulation.poll_seconds)
        };
        let is_draining = |group: &GroupView| matches!(group.judgement.verdict, Verdict::CatchingUp | Verdict::Ok);
        let draining = || polls.iter().skip_while(|group| !is_draining(group));
        Some(Self {
            _setup: (seed, trouble, style),
            is_cured,
            catching_up_after: time_until(&is_draining),
            page_ended_after: time_until(&|group| group.judgement.severity != Severity::Critical),
            on_time_after: time_until(&|group| group.time_lag.at_least() <= Some(group.thresholds.time_lag)),
            has_relapsed: !draining().all(|group| is_draining(group))
                || !draining().is_sorted_by_key(|group| group.judgement.severity.min(Severity::Note)),
        })
    }
}

impl Trouble {
    fn begin(self, simulation: &mut Simulation, capacity: f64) {
        match self {
            Self::Stopped => simulation.running = false,
            Self::HungMember => simulation.consumers[0].hangs = true,
            Self::SlowDatabase => set_capacities(simulation, 0.5 * simulation.input),
            Self::MoreInput => simulation.input = 1.5 * capacity,
        }
    }

    /// A fix that is no cure leaves at least one member a tenth short of its input.
    fn fix(self, simulation: &mut Simulation, capacity: f64, is_cure: bool) {
        let new_capacity = if is_cure { capacity } else { 0.9 * simulation.input };
        match self {
            Self::Stopped => {
                simulation.start();
                set_capacities(simulation, new_capacity);
            }
            Self::HungMember => {
                simulation.leave(0);
                simulation.join(new_capacity);
                // The new member takes over the backlog.
                simulation.consumers.rotate_right(1);
                simulation.rebalance();
            }
            Self::SlowDatabase => set_capacities(simulation, new_capacity),
            Self::MoreInput => (0..if is_cure { MEMBERS } else { 1 }).for_each(|_| simulation.join(capacity)),
        }
    }
}

fn set_capacities(simulation: &mut Simulation, capacity: f64) {
    simulation.consumers.iter_mut().for_each(|consumer| consumer.capacity = capacity);
}
