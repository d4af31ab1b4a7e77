//! The result of this stage, and how the later stages read it together with the earlier ones.

use std::ops::Deref;
use std::sync::Arc;

use super::drain_times::MemberAssessments;
use super::judged::{JudgedGroup, JudgedRow, RaisedVerdicts};
use super::{SeverityReasoning, members};
use crate::diagnosis::forecast::{Basis, GroupForecast};
use crate::diagnosis::verdict::{Incident, Judgement, PartitionFindings};
use crate::diagnosis::view::{ObservedGroup, VerdictSince};

/// How bad it is. The default says that nothing is known.
#[derive(Debug, Default)]
pub(crate) struct Assessment {
    /// The group's verdict and severity.
    pub judgement: Judgement,
    pub reasoning: SeverityReasoning,
    pub raised_verdicts: RaisedVerdicts,
    pub members: MemberAssessments,
    /// Oldest first.
    pub incidents: Option<Arc<Vec<Incident>>>,
    pub standing: VerdictSince,
}

impl Assessment {
    pub(crate) fn open_incident(&self) -> Option<&Incident> {
        self.incidents.as_ref()?.last().filter(|incident| incident.ended.is_none())
    }

    /// Readies a forecast's basis for plans, which must not show a drain time that the group itself does not show.
    pub(crate) fn basis_for_plans(&self, mut basis: Basis) -> Arc<Basis> {
        basis.pace.none = self.members.no_drain;
        Arc::new(basis)
    }

    /// Adds the members of `forecast` to an assessment that was made without them. The group's severity stays.
    pub(crate) fn with_members(
        self,
        observed: &ObservedGroup,
        forecast: &GroupForecast,
        findings: &PartitionFindings,
    ) -> Self {
        let group = JudgedGroup { observed, forecast, findings, raised: self.raised_verdicts };
        let members =
            MemberAssessments::of(&group, members::combine_findings(&group).by_member, self.judgement.verdict);
        Self { raised_verdicts: group.raised, members, ..self }
    }

    /// Raises the verdicts on partitions again, for an assessment that has kept only its conclusions. The rows of
    /// `observed` must have their unresolved problems.
    pub(crate) fn with_raised_verdicts(
        self,
        observed: &ObservedGroup,
        forecast: &GroupForecast,
        findings: &PartitionFindings,
    ) -> Self {
        let mut group = JudgedGroup { observed, forecast, findings, raised: RaisedVerdicts::default() };
        group.make_critical(&self.reasoning.partitions_over_user_set_limit);
        for (index, row) in observed.partitions.iter().enumerate() {
            if let Some(unresolved) = row.unresolved {
                group.keep_unresolved(index, unresolved);
            }
        }
        Self { raised_verdicts: group.raised, ..self }
    }
}

/// The results of all stages up to the assessment.
#[derive(Clone, Copy)]
pub(crate) struct AssessedGroup<'a> {
    pub observed: &'a ObservedGroup,
    pub forecast: &'a GroupForecast,
    pub findings: &'a PartitionFindings,
    pub assessment: &'a Assessment,
}

impl Deref for AssessedGroup<'_> {
    type Target = ObservedGroup;

    fn deref(&self) -> &ObservedGroup {
        self.observed
    }
}

impl<'a> AssessedGroup<'a> {
    /// The partitions with their final verdicts.
    pub(crate) fn rows(self) -> impl Iterator<Item = JudgedRow<'a>> {
        let judgement = move |index| self.assessment.raised_verdicts.judgement(self.findings, index);
        self.observed
            .partitions
            .iter()
            .enumerate()
            .map(move |(index, view)| JudgedRow { view, judgement: judgement(index) })
    }
}
