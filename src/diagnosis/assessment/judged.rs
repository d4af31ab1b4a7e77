//! The verdicts on a group's partitions as the assessment sees them. It raises a few of those that the rules have found,
//! and keeps these apart, because no stage changes the result of another.

use std::ops::Deref;

use crate::diagnosis::evidence::{ObservedGroup, PartitionView};
use crate::diagnosis::forecast::GroupForecast;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::{Distance, Finding, Judgement, PartitionFindings, Reason, Unresolved};

/// The verdicts that differ from what the rules have found.
#[derive(Debug, Default)]
pub(crate) struct RaisedVerdicts {
    /// In the order of the partitions. Empty until one is raised, as for nearly all groups.
    pub judgements: Vec<Option<Judgement>>,
    /// The earlier problems from which partitions have not recovered yet, each with the index of its partition.
    pub unresolved: Vec<(usize, Unresolved)>,
}

impl RaisedVerdicts {
    pub(super) fn judgement<'a>(&'a self, findings: &'a PartitionFindings, partition: usize) -> &'a Judgement {
        self.judgements.get(partition).and_then(Option::as_ref).unwrap_or(&findings.by_partition[partition])
    }
}

/// The results of the earlier stages, and the verdicts that the assessment has raised so far.
pub(super) struct JudgedGroup<'a> {
    pub observed: &'a ObservedGroup,
    pub forecast: &'a GroupForecast,
    pub findings: &'a PartitionFindings,
    pub raised: RaisedVerdicts,
}

impl Deref for JudgedGroup<'_> {
    type Target = ObservedGroup;

    fn deref(&self) -> &ObservedGroup {
        self.observed
    }
}

/// A partition with its verdict.
#[derive(Clone, Copy)]
pub(crate) struct JudgedRow<'a> {
    pub view: &'a PartitionView,
    pub judgement: &'a Judgement,
}

impl Deref for JudgedRow<'_> {
    type Target = PartitionView;

    fn deref(&self) -> &PartitionView {
        self.view
    }
}

impl JudgedGroup<'_> {
    pub(super) fn row(&self, index: usize) -> JudgedRow<'_> {
        JudgedRow { view: &self.partitions[index], judgement: self.raised.judgement(self.findings, index) }
    }

    pub(super) fn rows(&self) -> impl Iterator<Item = JudgedRow<'_>> + Clone {
        (0..self.partitions.len()).map(|index| self.row(index))
    }

    /// Lets an earlier problem decide a partition's verdict, because nothing has shown a recovery.
    pub(super) fn keep_unresolved(&mut self, index: usize, unresolved: Unresolved) {
        self.judgement_to_raise(index).override_with_unresolved_verdict(unresolved);
        self.raised.unresolved.push((index, unresolved));
    }

    /// Makes the partitions with the indexes in `late` critical. Their members and the incident inherit that severity.
    pub(super) fn make_critical(&mut self, late: &[usize]) {
        let threshold = self.thresholds.time_lag;
        for &index in late {
            if self.row(index).judgement.severity == Severity::Critical {
                continue;
            }
            let time = self.partitions[index].time_lag;
            let judgement = self.judgement_to_raise(index);
            let Judgement { mut reasons, completeness, .. } = std::mem::take(judgement);
            // The age is enough, so it does not matter that a trend is missing.
            reasons.retain(|finding| finding.verdict != Verdict::Unknown);
            let symptom = reasons.iter_mut().find(|finding| {
                matches!(finding.verdict, Verdict::Stopped | Verdict::Stalled)
                    || matches!(finding.reason, Reason::Distance(_))
            });
            if let Some(symptom) = symptom {
                symptom.severity = Severity::Critical;
            } else {
                let behind = Distance::Behind { time, estimate: None, threshold, growing: false };
                reasons.push(Finding::new(Severity::Critical, Verdict::Lagging, behind));
            }
            *judgement = Judgement::from_findings(reasons, completeness);
        }
    }

    fn judgement_to_raise(&mut self, index: usize) -> &mut Judgement {
        self.raised.judgements.resize(self.observed.partitions.len(), None);
        self.raised.judgements[index].get_or_insert_with(|| self.findings.by_partition[index].clone())
    }
}
