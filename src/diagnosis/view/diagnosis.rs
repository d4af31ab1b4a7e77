//! What the stages have found beyond the released fields of a [`GroupView`]. A released struct can get no new field, so
//! the [`Diagnosis`] travels in the one field that has always been opaque.

use std::sync::Arc;
use std::time::Duration;

use super::GroupView;
use crate::diagnosis::assessment::SeverityReasoning;
use crate::diagnosis::cause::CauseInputs;
use crate::diagnosis::evidence::limits::rule_book::Ownership;
use crate::diagnosis::evidence::{StartPosition, TimeLag};
use crate::diagnosis::forecast::ConsumerFacts;
use crate::model::Name;

/// What lagtop needs to give advice about a group. See [`GroupView::advice`].
#[derive(Debug, Clone, Default, PartialEq)]
pub struct LazyAdvice {
    diagnosis: Diagnosis,
}

impl Diagnosis {
    pub(crate) fn into_shell(self) -> LazyAdvice {
        LazyAdvice { diagnosis: self }
    }
}

/// The private results of the stages, in their order.
#[derive(Debug, Clone, Default)]
pub(crate) struct Diagnosis {
    /// Who to tell, according to the configuration.
    pub ownership: Option<Arc<Ownership>>,
    /// Where the group begins in a partition without a commit.
    pub start_position: StartPosition,
    /// By how much the oldest record is probably older than the lower bound of its age. Both grow alike between polls.
    pub likely_excess_over_time_lag: Duration,
    pub consumers: ConsumerFacts,
    pub reasoning: SeverityReasoning,
    pub cause: CauseInputs,
}

/// Compares the conclusions. The advice itself may not be computed yet: compare [`GroupView::advice`].
impl PartialEq for Diagnosis {
    fn eq(&self, other: &Self) -> bool {
        self.reasoning == other.reasoning
            && self.cause.shared_cause == other.cause.shared_cause
            && self.cause.incident_timeline == other.cause.incident_timeline
            && self.ownership == other.ownership
    }
}

impl GroupView {
    pub(crate) fn diagnosis(&self) -> &Diagnosis {
        &self.lazy_advice.diagnosis
    }

    pub(crate) fn diagnosis_mut(&mut self) -> &mut Diagnosis {
        &mut self.lazy_advice.diagnosis
    }

    /// The reasoning behind the group's severity.
    pub(crate) fn severity_assessment(&self) -> &SeverityReasoning {
        &self.diagnosis().reasoning
    }

    /// Whether records wait in this partition of the group, although it has no commit. They do not count if the
    /// assessment has set all such records aside, as those of an abandoned topic.
    pub(crate) fn awaits_reader_without_commit(&self, partition: &super::PartitionView) -> bool {
        partition.unread_without_commit > 0 && self.severity_assessment().records_without_commit.is_some()
    }

    /// The likely age of the oldest unread record, if the time lag is a lower bound that is more than a tenth below it.
    pub(crate) fn likely_time_lag(&self) -> Option<Duration> {
        let TimeLag::MoreThan(bound) = self.time_lag else { return None };
        let excess = self.diagnosis().likely_excess_over_time_lag;
        (excess > bound / 10).then_some(bound + excess)
    }

    pub(crate) fn ownership(&self) -> Option<&Ownership> {
        self.diagnosis().ownership.as_deref()
    }

    pub(crate) fn owning_team(&self) -> Option<&Name> {
        self.ownership()?.owner.as_ref()
    }
}
