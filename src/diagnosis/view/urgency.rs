//! The order in which lists and `check` name groups, and the groups that share a row.

use std::cmp::Reverse;

use super::GroupView;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::model::At;

/// Groups that had stopped before lagtop began, or that nobody misses. A cluster with a past has hundreds of them, so each
/// kind shares a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Fold {
    FoundStopped,
    Dormant,
}

impl Fold {
    pub(crate) const ALL: [Self; 2] = [Self::FoundStopped, Self::Dormant];

    /// Whether this many groups share a row.
    pub(crate) fn applies_to(self, groups: usize) -> bool {
        groups > if self == Self::FoundStopped { 10 } else { 1 }
    }
}

/// The worst group is the least. The fields are in the order in which they decide.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Urgency {
    pub severity: Severity,
    /// `None` for a group in service.
    pub fold: Option<Fold>,
    pub loses_records_soon: Reverse<bool>,
    pub verdict: Verdict,
    pub stopped_by: Reverse<Option<At>>,
}

impl GroupView {
    pub(crate) fn fold(&self) -> Option<Fold> {
        if self.is_found_stopped() {
            Some(Fold::FoundStopped)
        } else {
            self.has_dormant_backlog().then_some(Fold::Dormant)
        }
    }

    pub(crate) fn urgency(&self) -> Urgency {
        let (severity, verdict) = self.judgement.rank();
        let fold = self.fold();
        Urgency {
            severity,
            fold,
            loses_records_soon: Reverse(self.loses_records_soon),
            verdict: if fold.is_some() { Verdict::Stopped } else { verdict },
            stopped_by: Reverse(if severity <= Severity::Warn { self.stopped_by } else { None }),
        }
    }
}
