//! Finds the groups that are late by the same time throughout a tape, as a retry consumer or a mirror is, from snapshots
//! that are minutes apart. Their trouble has no beginning to go back to.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::monitor::Monitor;
use crate::model::{At, Name};

/// The snapshots show an age only to within the five minutes between them, and they are not exactly on time.
const AGE_ERROR: Duration = Duration::from_mins(6);

struct Delay {
    /// At the last snapshot.
    lag: u128,
    /// The lowest and the highest age of its oldest record.
    ages: Option<(Duration, Duration)>,
}

impl Delay {
    /// Takes a snapshot at `watched` after the tape's beginning, and returns whether the delay may still be constant.
    fn observe(&mut self, time_lag: TimeLag, lag: u128, watched: Duration) -> bool {
        match time_lag.at_least() {
            // Only the first snapshots are too early to show an age.
            None if watched > AGE_ERROR => return false,
            // While the record may be older than the tape, its lower bound rises however constant the delay is.
            Some(age) if age + AGE_ERROR < watched => {
                self.ages = Some(self.ages.map_or((age, age), |(lowest, highest)| (lowest.min(age), highest.max(age))));
            }
            _ => {}
        }
        // The age is too coarse to show that a sink or a job with a short cycle has caught up. Its lag does.
        let has_halved = lag <= self.lag / 2;
        self.lag = lag;
        !has_halved && self.ages.is_none_or(|(lowest, highest)| highest <= lowest + AGE_ERROR)
    }
}

/// The groups that no snapshot has ruled out. In doubt a group is ruled out, which only costs time.
pub(super) struct ConstantDelays {
    tape_began: At,
    groups: BTreeMap<Name, Delay>,
}

impl ConstantDelays {
    /// Begins with the groups that the first look at a tape has not found on time.
    pub(super) fn among_late_groups(monitor: &Monitor, tape_began: At) -> Self {
        let view = monitor.view();
        let late = view.groups.iter().filter(|group| !group.time_lag.is_at_most(group.thresholds.time_lag));
        let groups = late
            .map(|group| (group.id.clone(), Delay { lag: group.totals.lag, ages: None }))
            .collect::<BTreeMap<_, _>>();
        Self { tape_began, groups }
    }

    pub(super) fn observe(&mut self, monitor: &Monitor) {
        let (view, watched) = (monitor.view(), monitor.now().since(self.tape_began));
        self.groups.retain(|id, delay| {
            view.group(id).is_some_and(|group| delay.observe(group.time_lag, group.totals.lag, watched))
        });
    }

    pub(super) fn contains(&self, group: &Name) -> bool {
        self.groups.get(group).is_some_and(|delay| delay.ages.is_some())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_age_is_no_constant_delay() {
        let is_constant = |age: TimeLag| {
            let mut delay = Delay { lag: 1000, ages: None };
            [5, 20, 25].into_iter().all(|minutes| delay.observe(age, 1000, Duration::from_mins(minutes)))
        };
        assert!(is_constant(TimeLag::Known { time: Duration::from_mins(10), error: Duration::ZERO }));
        assert!(!is_constant(TimeLag::Unknown));
    }
}
