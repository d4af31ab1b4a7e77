//! Flap damping of a group's verdict. A worse one shows at once. A milder one must hold for a while, and for longer after
//! each relapse.

use std::time::Duration;

use super::Overdue;
use crate::health::tuning::{AFTER_RELAPSE, CALM_FOR, DRAINS_FOR, MILDER_AFTER, RECOVERY, SHORTEST, USUAL_PEAK};
use crate::health::{Direction, Severity, TimeLag, Verdict};
use crate::model::At;

/// A severity and a verdict. The worse is the lesser.
pub(super) type Rank = (Severity, Verdict);

pub(super) const DRAINING: Rank = (Severity::Note, Verdict::CatchingUp);

/// The records of a group that are not in flight.
#[derive(Debug, Clone, Copy)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct GroupBacklog {
    /// The age of the oldest.
    pub oldest: TimeLag,
    pub trend: Direction,
    /// The group's `--time-lag`.
    pub threshold: Duration,
    pub overdue: Overdue,
    /// Some are overdue, and no outage hid a part of the time that they have waited.
    pub is_overdue: bool,
    /// The group is rebalancing, or was a moment ago.
    pub has_new_owners: bool,
    /// Records wait in a partition that its new owner has not committed yet.
    pub awaits_new_owner: bool,
    /// A partition only shares the trend of its owner: its own commit was never seen to move.
    pub has_unmoved: bool,
    /// It is predicted to be gone in a moment.
    pub is_nearly_gone: bool,
    /// Not even the records in flight have waited for long, unless commits are rare.
    pub is_gone: bool,
}

impl GroupBacklog {
    /// Whether its oldest record is known to have waited for more than this many times the threshold.
    pub(super) fn is_older(&self, thresholds: f64) -> bool {
        self.oldest.at_least().is_some_and(|age| age > self.threshold.mul_f64(thresholds))
    }

    /// Whether it is older than any usual peak, or its age is not known well enough to rule that out.
    pub(super) fn may_be_old(&self) -> bool {
        !self.oldest.is_at_most(self.threshold.mul_f64(USUAL_PEAK))
    }
}

#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Damping {
    /// The verdict on the group while it is in trouble or catches up, and when the rules last agreed.
    shown: Option<(Rank, At)>,
    /// Its last change was for the better.
    has_eased: bool,
    /// How often the next one was for the worse.
    relapses: u32,
}

impl Damping {
    pub(super) fn shown(&self) -> Option<Rank> {
        self.shown.map(|(rank, _)| rank)
    }

    /// Takes in the verdict of the rules. Returns the one that stays in its place, if any. `all_gain` says that no
    /// partition is still in trouble by its own figures.
    pub(super) fn hold(&mut self, new: Rank, backlog: &GroupBacklog, all_gain: bool, now: At) -> Option<Rank> {
        let Some((shown, at)) = self.shown.filter(|(shown, _)| *shown < new) else {
            self.show(new, now);
            return None;
        };
        // What drains is not stuck, even if its recovery is not proven.
        let is_unstuck = (shown.1, new.1) == (Verdict::Stalled, Verdict::CatchingUp);
        if now.since(at) >= self.hold_down(shown, new, backlog, all_gain) {
            self.show(new, now);
            None
        } else if new.1 == Verdict::Ok && backlog.trend == Direction::Falling && now.since(at) >= self.penalty() {
            self.show(DRAINING, at);
            Some(DRAINING)
        } else {
            Some(if is_unstuck { (Severity::Warn, Verdict::CatchingUp) } else { shown })
        }
    }

    pub(super) fn show(&mut self, new @ (severity, verdict): Rank, now: At) {
        if severity > Severity::Warn && !matches!(verdict, Verdict::CatchingUp | Verdict::Stopped) {
            *self = Self::default();
            return;
        }
        if let Some(shown) = self.shown().filter(|shown| *shown != new) {
            self.relapses += u32::from(self.has_eased && new < shown);
            self.has_eased = shown < new;
        }
        self.shown = (verdict != Verdict::Unknown).then_some((new, now));
    }

    /// How long a milder verdict must hold.
    fn hold_down(&self, shown: Rank, new: Rank, backlog: &GroupBacklog, all_gain: bool) -> Duration {
        let is_old = backlog.is_older(USUAL_PEAK);
        match (shown, new.1) {
            // An age that swings around the threshold would open and close an incident with every commit.
            ((_, Verdict::Lagging | Verdict::CatchingUp), Verdict::Ok) if backlog.is_older(0.5) => CALM_FOR,
            ((_, Verdict::Lagging), Verdict::Ok) if !backlog.is_gone => DRAINS_FOR,
            // A member that is back may crash again before it reads.
            ((Severity::Note, Verdict::Stopped), Verdict::Ok) if !backlog.is_gone || backlog.awaits_new_owner => {
                MILDER_AFTER
            }
            (_, Verdict::Ok | Verdict::Empty) | ((_, Verdict::CatchingUp), _) => Duration::ZERO,
            // The last commits of the old owners say nothing about the new ones.
            (_, Verdict::CatchingUp) if is_old && backlog.has_new_owners => Duration::MAX,
            (_, Verdict::CatchingUp) if is_old && !all_gain => self.penalty().max(RECOVERY.0),
            ((_, Verdict::Lagging | Verdict::Stalled), Verdict::CatchingUp) => self.penalty().max(SHORTEST),
            _ if shown.0 != new.0 => Duration::ZERO,
            // In a storm, each rebalance hides the backlog for a moment.
            ((_, Verdict::Lagging), Verdict::Rebalancing) => self.penalty().max(AFTER_RELAPSE.0),
            // A crashing member comes and goes, and so do the signs of its life.
            ((_, Verdict::Stalled | Verdict::Stopped), _) => self.penalty().max(MILDER_AFTER),
            _ => Duration::ZERO,
        }
    }

    fn penalty(&self) -> Duration {
        AFTER_RELAPSE.0.saturating_mul(self.relapses.saturating_pow(2)).min(AFTER_RELAPSE.1)
    }
}
