//! The best drain time that can be found, and then the simplest packing that comes near it.

use super::packing::{Demand, Goal, Instance, Packing};

/// The share of its capacity that a member's input may take.
pub(crate) const USABLE: f64 = 0.95;
/// The same if no assignment leaves that much to spare. Rates are rounded, so a smaller surplus means nothing.
const BARELY: f64 = 0.997;
/// A plan may be this much worse than the best one, to save moves.
pub(super) const TOLERANCE: f64 = 1.1;
/// The search for the best time ends when it is known this closely.
const PRECISION: f64 = 1.02;
/// Then it tries harder for this share of the best time.
const LAST_TRY: f64 = 0.97;
const MAX_LAST_TRIES: usize = 16;
/// How many steps a repair looks at without progress, for each partition and at most.
const IDLE_STEPS: usize = 400;
const MAX_IDLE_STEPS: usize = 30_000;
/// The most moves for which it is worth trying to do without one more.
pub(crate) const FEW_MOVES: usize = 16;

/// What the best assignment achieves, the best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Outcome {
    Drains,
    /// It drains, but some member has less than 5 % to spare.
    Tight,
    /// The lag grows, as slowly as possible.
    Grows,
}

pub(super) struct Best<'a> {
    pub packing: Packing<'a>,
    pub outcome: Outcome,
    start: Packing<'a>,
    idle_steps: usize,
    /// No saved move is worth a longer drain time than this, in seconds.
    deadline: f64,
}

impl Outcome {
    pub(super) fn usable_share(self) -> f64 {
        match self {
            Self::Drains => USABLE,
            Self::Tight => BARELY,
            Self::Grows => 1.0,
        }
    }

    fn goal(self, seconds: f64) -> Goal {
        Goal { urgency: 1.0 / seconds.max(1e-3), usable: self.usable_share() }
    }
}

impl Instance {
    fn total(&self) -> (Demand, f64) {
        (self.demands.iter().fold(Demand::default(), |sum, demand| sum + *demand), self.capacities.iter().sum())
    }

    fn fastest(&self) -> f64 {
        self.capacities.iter().copied().fold(0.0, f64::max)
    }

    /// No assignment drains sooner, in seconds: neither all partitions on all members, nor one on the fastest member.
    pub(super) fn least_time(&self) -> f64 {
        let time = |demand: Demand, capacity: f64| match capacity - demand.input {
            spare if spare > 0.0 => demand.backlog / spare,
            _ => f64::INFINITY,
        };
        let ((total, capacity), fastest) = (self.total(), self.fastest());
        self.demands.iter().map(|demand| time(*demand, fastest)).fold(time(total, capacity), f64::max)
    }

    /// No assignment has less input beyond this share of the capacities, in records per second.
    fn least_excess(&self, usable: f64) -> f64 {
        let ((total, capacity), limit) = (self.total(), usable * self.fastest());
        let too_hot: f64 = self.demands.iter().map(|demand| (demand.input - limit).max(0.0)).sum();
        too_hot.max(total.input - usable * capacity)
    }

    fn start(&self) -> Packing<'_> {
        Packing::new(self, Outcome::Drains.goal(self.least_time()))
    }

    fn idle_steps(&self) -> usize {
        (IDLE_STEPS * self.demands.len()).min(MAX_IDLE_STEPS)
    }

    /// The packing with the shortest drain time that was found, or else with the slowest growth.
    pub(super) fn best(&self) -> Best<'_> {
        self.best_draining().unwrap_or_else(|| self.slowest_growth())
    }

    /// The packing with the shortest drain time, if one that drains was found.
    pub(super) fn best_draining(&self) -> Option<Best<'_>> {
        let (start, idle_steps) = (self.start(), self.idle_steps());
        let mut packing = start.clone();
        let outcome = [Outcome::Drains, Outcome::Tight].into_iter().find(|outcome| {
            let goal = outcome.goal(f64::INFINITY);
            self.least_excess(goal.usable) <= 0.0 && packing.repair(goal, 0.0, 4 * idle_steps)
        })?;
        Some(self.shortened(packing, outcome, start, f64::INFINITY))
    }

    fn slowest_growth(&self) -> Best<'_> {
        let (mut start, idle_steps) = (self.start(), self.idle_steps());
        start.protect_healthy_members();
        let mut packing = start.clone();
        packing.repair(Outcome::Grows.goal(f64::INFINITY), PRECISION * self.least_excess(1.0), idle_steps);
        Best { packing, outcome: Outcome::Grows, start, idle_steps, deadline: f64::INFINITY }
    }

    /// The best packing that also holds under [`Self::even_inputs`], if one drains within `deadline` seconds.
    pub(super) fn best_lasting(&self, deadline: f64) -> Option<Best<'_>> {
        let start = self.start();
        let mut packing = start.clone();
        let is_found = start.keeps_up_with(&self.even_inputs)
            && packing.repair(Outcome::Drains.goal(deadline), 0.0, 4 * self.idle_steps());
        is_found.then(|| self.shortened(packing, Outcome::Drains, start, deadline))
    }

    /// Bisects the drain time, from that of a packing which drains.
    fn shortened<'a>(
        &'a self,
        mut packing: Packing<'a>,
        outcome: Outcome,
        start: Packing<'a>,
        deadline: f64,
    ) -> Best<'a> {
        let idle_steps = self.idle_steps();
        let mut too_short = self.least_time().max(1e-3);
        let mut tried = packing.clone();
        let mut improve = |packing: &mut Packing<'a>, seconds: f64, idle_steps| {
            let is_met =
                tried.repair(outcome.goal(seconds), 0.0, idle_steps) && tried.drain_time() < packing.drain_time();
            if is_met {
                packing.clone_from(&tried);
            }
            is_met
        };
        while packing.drain_time() > PRECISION * too_short {
            let seconds = (packing.drain_time() * too_short).sqrt();
            if !improve(&mut packing, seconds, idle_steps / 2) {
                too_short = seconds.max(PRECISION * too_short);
            }
        }
        // A repair that gave up early may have ruled out too much.
        let least = self.least_time().max(1e-3);
        for _ in 0..MAX_LAST_TRIES {
            let seconds = LAST_TRY * packing.drain_time();
            if seconds < least || !improve(&mut packing, seconds, (3 * idle_steps).min(MAX_IDLE_STEPS)) {
                break;
            }
        }
        Best { packing, outcome, start, idle_steps, deadline }
    }
}

impl<'a> Best<'a> {
    /// In seconds. It is infinite if the lag grows.
    pub(super) fn drain_time(&self) -> f64 {
        if self.outcome == Outcome::Grows { f64::INFINITY } else { self.packing.drain_time() }
    }

    /// The longest drain time that is accepted to save moves, in seconds.
    pub(super) fn time_limit(&self, soon_enough: f64) -> f64 {
        (TOLERANCE * self.drain_time().max(soon_enough)).min(self.deadline)
    }

    /// Of the packings within [`TOLERANCE`], the one with the fewest moves, and then the most even counts. No packing
    /// needs to be quicker than `soon_enough`, in seconds.
    pub(super) fn simplest(&self, soon_enough: f64) -> Packing<'a> {
        let (goal, enough) = if self.outcome == Outcome::Grows {
            let goal = self.outcome.goal(f64::INFINITY);
            (goal, TOLERANCE * self.packing.excess(goal))
        } else {
            (self.outcome.goal(self.time_limit(soon_enough)), 0.0)
        };
        let mut simplest = self.packing.clone();
        simplest.simplify(goal, enough);
        let mut max_moves = self.start.max_moves;
        loop {
            let mut tried = self.start.clone();
            tried.max_moves = max_moves;
            if tried.repair(goal, enough, self.idle_steps) {
                tried.simplify(goal, enough);
                if (tried.moves, tried.squares()) < (simplest.moves, simplest.squares()) {
                    simplest = tried;
                }
            }
            match simplest.moves.checked_sub(1) {
                Some(fewer) if fewer < max_moves.min(FEW_MOVES) => max_moves = fewer,
                _ => return simplest,
            }
        }
    }
}
