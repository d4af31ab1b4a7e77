//! What do the rules find, and which incidents are open? The rules turn evidence into verdicts on partitions, members
//! and groups, and remember nothing. Only `incident` keeps state from one poll to the next.
//!
//! | entry | subject |
//! | --- | --- |
//! | `findings` | the entry point: applies the rules to each partition of a group |
//! | `rules/` | one file for each family of rules: the check, the sentence, the figures and the documentation |
//! | `rule_input` | what a rule reads about a partition |
//! | `reason` | one type for the reasons of all families |
//! | `partition` | applies the rules to a partition, in order |
//! | `group` | combines the partitions' findings into a verdict on a member or a group |
//! | `incident/` | remembers trouble until there is evidence of recovery |
//!
//! The tables of docs/reference/rules.md are generated from `rules/`.
//!
//! # Example
//!
//! `--time-lag` is 60 s by default. A group has 6 partitions, whose owners all commit, and 5 have no lag. While the
//! oldest unread record of the sixth is 40 s old, the rule `within` finds that partition OK. Once the record is 90 s
//! old and the backlog has grown, the rule `behind` finds it LAGGING and critical. The most severe partition decides
//! for the group, so an [`Incident`] opens. If the group recovers, and is late again within 5 minutes, the same
//! incident reopens.

mod findings;
mod group;
pub(crate) mod incident;
mod partition;
mod reason;
mod rule_input;
pub(crate) mod rules;
#[cfg(test)]
mod tests;

pub(crate) use findings::{JudgementContext, PartitionFindings, judge_partitions};
pub(crate) use group::{GroupSigns, Grouped, judge_group, judge_member};
pub(crate) use incident::{Incident, VerdictSpan};
pub(crate) use partition::judge;
pub use reason::Reason;
pub(crate) use reason::Records;
pub(crate) use reason::u128_to_json;
pub(crate) use rule_input::{Owner, RuleInput, is_quiet};
pub use rules::distance::Distance;
pub(crate) use rules::position::Position;
pub(crate) use rules::readers::Readers;
pub(crate) use rules::rebalancing::Rebalancing;
pub(crate) use rules::remarks::Remark;
pub(crate) use rules::silence::Silence;
pub(crate) use rules::uncommitted::Uncommitted;
pub(crate) use rules::unread::Unread;
pub(crate) use rules::unreadable::Unreadable;
pub(crate) use rules::unresolved::Unresolved;
pub(crate) use rules::unused::Unused;

use crate::diagnosis::rank::{Severity, Verdict};

/// A verdict with its reasons.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Judgement {
    pub verdict: Verdict,
    pub severity: Severity,
    /// How much of the history that the rules need has been observed, from 0 (a single poll) to 1 (all of it).
    pub completeness: f64,
    /// The findings behind the verdict. The deciding one comes first, and the others follow by severity.
    pub reasons: Vec<Finding>,
}

/// The result of one rule: the reason, the verdict and severity that it leads to, and the partitions that it applies
/// to.
#[derive(Debug, Clone, PartialEq)]
pub struct Finding {
    pub verdict: Verdict,
    pub severity: Severity,
    pub reason: Reason,
    /// In the verdict on a group or a member, the index of the partition that the reason affects most; `None` if the
    /// reason is about the whole group or member.
    pub partition: Option<usize>,
    /// The number of partitions that the finding applies to.
    pub count: usize,
}

impl Finding {
    pub(crate) fn is_about_retention_loss(&self) -> bool {
        matches!(self.reason, Reason::Position(Position::Lost { .. } | Position::NearLoss { .. }))
    }

    pub(crate) fn new(severity: Severity, verdict: Verdict, reason: impl Into<Reason>) -> Self {
        Self { verdict, severity, reason: reason.into(), partition: None, count: 1 }
    }
}

impl Judgement {
    /// Whether the time lag exceeds its limit, but there are too few commits yet to show whether the backlog grows or
    /// drains.
    pub(crate) fn is_late_without_known_lag_trend(&self) -> bool {
        matches!(self.lead().map(|lead| lead.reason), Some(Reason::Distance(Distance::NoTrend { .. })))
    }

    /// The key to sort judgements by. The most severe judgement sorts first.
    pub fn rank(&self) -> (Severity, Verdict) {
        (self.severity, self.verdict)
    }

    /// The finding that decided the verdict.
    pub fn lead(&self) -> Option<&Finding> {
        self.reasons.first()
    }

    /// The finding that retention has deleted unread records or is about to, if a different finding decides the
    /// verdict. Screens use it to mention the loss first anyway.
    pub(crate) fn secondary_retention_loss_finding(&self) -> Option<&Finding> {
        if self.lead().is_some_and(Finding::is_about_retention_loss) {
            return None;
        }
        self.reasons.iter().find(|finding| finding.is_about_retention_loss())
    }

    /// A judgement with the verdict UNKNOWN, for facts that lagtop could not read.
    pub(crate) fn unknown(reason: Unread) -> Self {
        Self::from_findings(vec![Finding::new(Severity::Unknown, Verdict::Unknown, reason)], 0.0)
    }

    /// Adds a remark to the reasons. A remark raises the severity from OK to a note, but does not change the verdict.
    pub(crate) fn note(&mut self, remark: Remark) {
        self.add_note(remark.into());
    }

    /// Whether this is about the unread records of a dormant group.
    pub(crate) fn is_dormant(&self) -> bool {
        self.lead().is_some_and(|lead| matches!(lead.reason, Reason::Readers(Readers::Dormant { .. })))
    }

    pub(crate) fn add_note(&mut self, reason: Reason) {
        self.add_note_about_partitions(reason, None, 1);
    }

    /// Adds a note that applies to `count` partitions, and most of all to the one with the index `worst`.
    pub(crate) fn add_note_about_partitions(&mut self, reason: Reason, worst: Option<usize>, count: usize) {
        self.reasons.push(Finding { partition: worst, count, ..Finding::new(Severity::Note, self.verdict, reason) });
        if self.severity == Severity::Ok {
            self.severity = Severity::Note;
        }
    }

    /// The judgement that follows from these findings. The most severe one decides.
    pub(crate) fn from_findings(mut reasons: Vec<Finding>, completeness: f64) -> Self {
        reasons.sort_by_key(|finding| (finding.severity, finding.verdict, !finding.is_about_retention_loss()));
        let first = reasons.first().map(|finding| (finding.severity, finding.verdict));
        let (severity, verdict) = first.unwrap_or_default();
        Self { verdict, severity, completeness, reasons }
    }
}
