//! Rebalances that were planned: deployments, scaling, and the runs of a job. They may be many within a short time, but
//! they are no storm, since they end by themselves. In a deployment, no member that replaced another one leaves again.

use std::collections::BTreeSet;
use std::time::Duration;

use super::{DepartedMember, DepartureCause, Rebalance};
use crate::diagnosis::tuning::{COMMIT_GRACE, MAX_DEPLOYMENTS, MIN_ABSENCE};
use crate::model::Name;

/// A rolling restart that is under way, or has just ended.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RollingRestart {
    /// The number of members that have left during the restart.
    pub members: usize,
    pub rebalances: usize,
}

/// The recent rebalances of a group that deployments, scaling or the runs of a job explain.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct PlannedRebalances {
    /// How many of the recent rebalances are planned, and so do not count towards the threshold of a rebalance storm.
    pub count_exempt_from_storm: usize,
    /// The rolling restart, if all of the rebalances belong to one deployment.
    pub restart: Option<RollingRestart>,
}

impl PlannedRebalances {
    /// Finds the planned rebalances in `list`, which begins with the oldest rebalance.
    pub(super) fn find_in<'a>(list: impl Iterator<Item = &'a Rebalance>) -> Self {
        let (mut left, mut replacements) = (BTreeSet::<&Name>::new(), BTreeSet::<&Name>::new());
        let (mut deployments, mut planned, mut finished_runs) = (1, 0_usize, 0);
        let (mut all, mut joined, mut is_pure) = (0, 0, true);
        // Members that failed and have not been replaced yet.
        let mut failed = 0_usize;
        let mut list = list.peekable();
        while let Some(rebalance) = list.next() {
            let (came, went) = (&rebalance.joined, &rebalance.gone);
            all += 1;
            if rebalance.is_second_round() && rebalance.causes.len() == 1 {
                continue;
            }
            let is_listed = came.count == came.list.len() && went.count == went.list.len();
            // A member that comes back under its id was not restarted.
            let returns = came.list.iter().any(|who| left.contains(&who.id));
            left.extend(went.list.iter().map(|gone| &gone.who.id));
            failed += went.list.iter().filter(|gone| !may_be_planned_shutdown(gone, rebalance)).count();
            let follows_failure = failed > 0 && came.count > 0;
            failed = failed.saturating_sub(came.count);
            if !is_listed
                || follows_failure
                || returns
                || came.count + went.count == 0
                || !went.list.iter().all(|gone| may_be_planned_shutdown(gone, rebalance))
            {
                is_pure = false;
                continue;
            }
            planned += 1;
            joined += came.count;
            if rebalance.ends_scheduled_job_run(list.peek().map(|next| next.began.since(rebalance.ended))) {
                finished_runs += std::mem::take(&mut planned);
                (deployments, is_pure) = (1, false);
                (left, replacements) = Default::default();
                continue;
            }
            if went.list.iter().any(|gone| replacements.contains(&gone.who.id)) {
                deployments += 1;
                replacements.clear();
            }
            if !left.is_empty() {
                replacements.extend(came.list.iter().map(|who| &who.id));
            }
        }
        let is_restart = is_pure && deployments == 1 && left.len() > 1 && 2 * joined >= left.len();
        Self {
            count_exempt_from_storm: finished_runs
                + if deployments <= MAX_DEPLOYMENTS { planned.saturating_sub(deployments) } else { 0 },
            restart: is_restart.then_some(RollingRestart { members: left.len(), rebalances: all }),
        }
    }
}

impl Rebalance {
    /// Whether this rebalance ended the run of a job, or scaled a service to zero: the last members left with nothing
    /// to read. `absence` is the time until the next member joined, or `None` if none has.
    pub(crate) fn ends_scheduled_job_run(&self, absence: Option<Duration>) -> bool {
        self.emptied
            && self.gone.list.iter().all(|gone| gone.why.lag_waiting == Some(false))
            && absence.is_none_or(|absence| absence >= MIN_ABSENCE)
    }
}

/// Whether a member may have been stopped on purpose. That includes a member whose session expired and that never came
/// back, because it may have been killed on purpose.
fn may_be_planned_shutdown(gone: &DepartedMember, rebalance: &Rebalance) -> bool {
    match gone.why.verdict {
        DepartureCause::Left => true,
        // A consumer commits its work when it closes. Polls may miss that.
        DepartureCause::CannotTell => {
            rebalance.log.is_none()
                || gone.why.lag_waiting != Some(true)
                || gone.why.quiet.is_none_or(|quiet| quiet <= COMMIT_GRACE)
        }
        DepartureCause::Crashed => gone.why.back_after.is_none(),
        DepartureCause::SlowPoll | DepartureCause::MissedRebalance | DepartureCause::CrashedOrSlowPoll => false,
    }
}
