//! Stage 2: the rules. They turn evidence into verdicts on partitions, members and groups, and remember nothing.
//!
//! `partition` and `group` apply the rules. Each of the other files has all about one family of rules: the check, the
//! sentence, the figures and the documentation. The tables of docs/reference/health-rules.md are generated from them.

mod circumstances;
mod group;
pub(crate) mod incident;
mod partition;
mod reason;
pub(crate) mod rules;
mod signs;
#[cfg(test)]
mod tests;

pub(crate) use circumstances::{JudgedAt, Lasting, Membership};
pub use group::{GroupSigns, Grouped, judge_group, judge_member};
pub(crate) use incident::{Incident, VerdictSpan};
pub use partition::judge;
use reason::Explains;
pub(crate) use reason::number;
pub use reason::{Reason, Records};
pub use rules::distance::Distance;
pub use rules::position::Position;
pub use rules::readers::Readers;
pub(crate) use rules::readers::judge_without_listener;
pub use rules::rebalancing::Rebalancing;
pub use rules::remarks::Remark;
pub use rules::silence::Silence;
pub use rules::uncommitted::Uncommitted;
pub use rules::unread::{Hidden, Unread};
pub use rules::unreadable::Unreadable;
pub use rules::unresolved::Unresolved;
pub use rules::unused::Unused;
pub use signs::{Owner, PartitionSigns, is_quiet};

use crate::rank::{Severity, Verdict};

/// A verdict with its reasons.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Judgement {
    pub verdict: Verdict,
    pub severity: Severity,
    /// How complete the evidence is, from 0 (one poll) to 1 (all of it).
    pub completeness: f64,
    /// The deciding reason first, then the most severe.
    pub reasons: Vec<Finding>,
}

/// One reason, the verdict that it leads to, and where it was found.
#[derive(Debug, Clone, PartialEq)]
pub struct Finding {
    pub verdict: Verdict,
    pub severity: Severity,
    pub reason: Reason,
    /// For a group or a member, the place in the group of the partition that shows the reason most; `None` if the
    /// reason is about the whole.
    pub partition: Option<usize>,
    /// The number of partitions that it applies to.
    pub count: usize,
}

impl Finding {
    fn is_loss(&self) -> bool {
        matches!(self.reason, Reason::Position(Position::Lost { .. } | Position::NearLoss { .. }))
    }

    pub(crate) fn new(severity: Severity, verdict: Verdict, reason: impl Into<Reason>) -> Self {
        Self { verdict, severity, reason: reason.into(), partition: None, count: 1 }
    }
}

impl Judgement {
    /// Whether records are late, and the next commits will show if that is critical or passes.
    pub(crate) fn awaits_trend(&self) -> bool {
        matches!(self.lead().map(|lead| lead.reason), Some(Reason::Distance(Distance::NoTrend { .. })))
    }

    /// The order of judgements. The most severe comes first.
    pub fn rank(&self) -> (Severity, Verdict) {
        (self.severity, self.verdict)
    }

    /// The finding that decided the verdict.
    pub fn lead(&self) -> Option<&Finding> {
        self.reasons.first()
    }

    /// Records that were deleted unread or are about to be, unless that is the lead. It is told first.
    pub(crate) fn loss_beside_lead(&self) -> Option<&Finding> {
        self.reasons.iter().find(|finding| finding.is_loss()).filter(|_| !self.lead().is_some_and(Finding::is_loss))
    }

    /// The verdict UNKNOWN, for a single reason.
    pub fn unknown(reason: Unread) -> Self {
        Self::of(vec![Finding::new(Severity::Unknown, Verdict::Unknown, reason)], 0.0)
    }

    /// Adds a remark. It turns the severity OK into a note, but does not change the verdict.
    pub fn note(&mut self, remark: Remark) {
        self.add_note(remark.into());
    }

    pub(crate) fn add_note(&mut self, reason: Reason) {
        self.reasons.push(Finding::new(Severity::Note, self.verdict, reason));
        if self.severity == Severity::Ok {
            self.severity = Severity::Note;
        }
    }

    /// The judgement that follows from these findings. The most severe one decides.
    pub(crate) fn of(mut reasons: Vec<Finding>, completeness: f64) -> Self {
        reasons.sort_by_key(|finding| (finding.severity, finding.verdict, !finding.is_loss()));
        let first = reasons.first().map(|finding| (finding.severity, finding.verdict));
        let (severity, verdict) = first.unwrap_or_default();
        Self { verdict, severity, completeness, reasons }
    }
}
