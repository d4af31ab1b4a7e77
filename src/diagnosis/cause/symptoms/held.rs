//! Keeps a cause that was inferred from speeds while the measurements waver.
//!
//! A member that reads one partition after the other is below its peers in one poll, and not in the next. Without a memory,
//! Do would change between replacing it and adding members. So such a cause stays until the group rebalances, as it does
//! when the user acts, or until a minute of polls has not confirmed it. The memory is fed by the polls and not by the
//! screens, so every output gives the same cause for the same moment.

use std::mem::discriminant;
use std::sync::Arc;
use std::time::Duration;

use super::shift::RateShift;
use super::{BacklogScope, Symptoms};
use crate::diagnosis::cause::disturbance::pending_disturbance;
use crate::diagnosis::cause::{Case, ExplainedGroup, LagForecast};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::plan::Options;
use crate::diagnosis::tuning::COMPLETE;
use crate::model::{At, Wall};

/// Speeds change only with commits, which most clients send every 5 s.
const SAMPLE_INTERVAL: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, Default)]
pub(in crate::diagnosis::cause) struct HeldSymptoms {
    /// With the time at which they were last measured.
    held: Option<(Arc<Symptoms>, At)>,
    sampled_at: Option<At>,
    /// The last sample. One alone may be a passing error, which must not be made to last.
    previous: Option<Arc<Symptoms>>,
    /// The end of the last rebalance and the number of partitions. The indexes in the symptoms hold only while these do.
    assignment: (Option<Wall>, usize),
}

impl HeldSymptoms {
    pub(in crate::diagnosis::cause) fn observe(&mut self, group: &ExplainedGroup, now: At) -> Option<Arc<Symptoms>> {
        let assignment = (group.rebalances.list.first().map(|last| last.ended), group.partitions.len());
        let is_settled = group.is_behind() && group.incident().is_some() && group.rebalances.ongoing.is_none();
        if !is_settled || assignment != self.assignment {
            *self = Self { assignment, ..Self::default() };
        }
        if !is_settled {
            return None;
        }
        let context = group.advice_context.as_ref()?;
        self.held.take_if(|(_, measured_at)| now.since(*measured_at) > COMPLETE);
        if self.sampled_at.is_none_or(|at| now.since(at) >= SAMPLE_INTERVAL) {
            self.sampled_at = Some(now);
            // The search for options is costly, and no slowdown depends on it.
            let options = Options::default();
            let forecast =
                LagForecast { drain_time: Drain::Unknown, plan_options: &options, slow_member: group.slow_member() };
            let case = Case::new(group, context, group.program(), forecast, group);
            let current =
                Symptoms::of_slowdown(&case).filter(|it| it.names_a_cause() && pending_disturbance(&case).is_none());
            let previous = std::mem::replace(&mut self.previous, current.map(Arc::new));
            let confirmed = self.held.as_ref().map(|(held, _)| held).or(previous.as_ref());
            if let Some(current) =
                self.previous.as_ref().filter(|it| confirmed.is_some_and(|earlier| it.replaces(earlier)))
            {
                self.held = Some((Arc::clone(current), now));
            }
        }
        self.held.as_ref().map(|(held, _)| Arc::clone(held))
    }
}

impl Symptoms {
    /// Suspects are not held, because they must give way to a cause at once. Without a measured fall, a deployment is one.
    fn names_a_cause(&self) -> bool {
        !matches!(
            (self.scope, &self.shift),
            (_, RateShift::SlowerSinceDeployment(_, None))
                | (BacklogScope::Unknown, RateShift::SlowerThanPeers(_))
                | (BacklogScope::SomeMembers, RateShift::SlowerThanBefore(_))
        )
    }

    /// Whether these confirm `held` with newer figures, or refute it. When all members slow down, one is always the first.
    pub(super) fn replaces(&self, held: &Self) -> bool {
        let is_alike = (self.scope, discriminant(&self.shift), self.shift.sole_slower_member())
            == (held.scope, discriminant(&held.shift), held.shift.sole_slower_member());
        is_alike || matches!((self.scope, &self.shift), (BacklogScope::AllMembers, RateShift::SlowerThanBefore(_)))
    }
}
