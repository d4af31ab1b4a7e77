//! Finds the groups that are late by the same time throughout a tape, as a retry consumer or a mirror is, from snapshots
//! that are minutes apart. Their trouble has no beginning to go back to.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::diagnosis::monitor::Monitor;
use crate::model::{At, IntoMap, Name};

/// The snapshots show an age only to within the five minutes between them, and they are not exactly on time.
const AGE_ERROR: Duration = Duration::from_secs(6 * 60);

struct Delay {
    /// At the last snapshot.
    lag: u128,
    /// The lowest and the highest age of its oldest record.
    ages: Option<(Duration, Duration)>,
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
        let groups = late.map(|group| (group.id.clone(), Delay { lag: group.totals.lag, ages: None })).into_map();
        Self { tape_began, groups }
    }

    pub(super) fn observe(&mut self, monitor: &Monitor) {
        let (view, watched) = (monitor.view(), monitor.now().since(self.tape_began));
        self.groups.retain(|id, delay| {
            let Some(group) = view.group(id) else { return false };
            let age = group.time_lag.at_least().unwrap_or_default();
            // While the record may be older than the tape, its lower bound rises however constant the delay is.
            if age + AGE_ERROR < watched {
                delay.ages =
                    Some(delay.ages.map_or((age, age), |(lowest, highest)| (lowest.min(age), highest.max(age))));
            }
            // The age is too coarse to show that a sink or a job with a short cycle has caught up. Its lag does.
            let has_halved = group.totals.lag <= delay.lag / 2;
            delay.lag = group.totals.lag;
            !has_halved && delay.ages.is_none_or(|(lowest, highest)| highest <= lowest + AGE_ERROR)
        });
    }

    pub(super) fn contains(&self, group: &Name) -> bool {
        self.groups.get(group).is_some_and(|delay| delay.ages.is_some())
    }
}
