//! The result of this stage, and the group as the later stages read it.

use std::ops::{Deref, DerefMut};
use std::sync::{Arc, LazyLock};
use std::time::Duration;

use super::drain_times::{MemberAssessments, is_overloaded};
use super::judged::{JudgedGroup, JudgedRow, RaisedVerdicts};
use super::{SeverityReasoning, VerdictSince, members};
use crate::assign::metrics::Metrics;
use crate::diagnosis::evidence::{Direction, DrainView, ObservedGroup, PartitionView};
use crate::diagnosis::forecast::{
    Basis, ConsumerFacts, GroupForecast, Headroom, MemberView, SpareCapacity, short_name_among,
};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::MemberIdentity;
use crate::diagnosis::tuning::COMMIT_GRACE;
use crate::diagnosis::verdict::{Incident, Judgement, PartitionFindings, Unresolved};
use crate::model::{GroupKind, Name};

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
    pub(super) fn open_incident(&self) -> Option<&Incident> {
        self.incidents.as_ref()?.last().filter(|incident| incident.ended.is_none())
    }
}

/// An observed group, to which this dereferences, with its forecast and its verdicts.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct AssessedGroup {
    pub observed: ObservedGroup,
    /// The group's members, sorted by member id.
    pub members: Vec<MemberView>,
    /// The number of members without partitions.
    pub idle: usize,
    /// How evenly the current assignment spreads partitions and lag; `None` if there is no assignment to evaluate.
    pub metrics: Option<Metrics>,
    /// The input from which assignments are planned.
    pub basis: Option<Arc<Basis>>,
    pub(crate) consumers: ConsumerFacts,
    /// The forecast of when the backlog is gone under the current assignment; `None` if there is no assignment to
    /// evaluate.
    pub drains: Option<DrainView>,
    /// The shortest and the longest likely time until the group's backlog is gone; `None` without a forecast.
    pub drain_range: Option<(Duration, Duration)>,
    /// `None` unless the group keeps up, and its input is known.
    pub(crate) spare_capacity: Option<SpareCapacity>,
    /// Whether the lag of the group's worst-performing consumer is rising or falling.
    pub direction: Direction,
    pub judgement: Judgement,
    /// In the order of the partitions.
    pub partition_judgements: Vec<Judgement>,
    /// The earlier problems from which partitions have not recovered yet, each with the index of its partition.
    unresolved: Vec<(usize, Unresolved)>,
    pub(crate) reasoning: SeverityReasoning,
    /// When the group's current verdict began.
    pub standing: VerdictSince,
    /// The group's incidents, oldest first; read them with [`Self::incidents`].
    pub incident_list: Option<Arc<Vec<Incident>>>,
}

impl Deref for AssessedGroup {
    type Target = ObservedGroup;

    fn deref(&self) -> &ObservedGroup {
        &self.observed
    }
}

impl DerefMut for AssessedGroup {
    fn deref_mut(&mut self) -> &mut ObservedGroup {
        &mut self.observed
    }
}

impl AssessedGroup {
    pub(crate) fn new(
        observed: ObservedGroup,
        forecast: GroupForecast,
        findings: PartitionFindings,
        assessment: Assessment,
    ) -> Self {
        let Assessment { judgement, reasoning, raised_verdicts, members: assessed, incidents, standing } = assessment;
        let mut partition_judgements = findings.by_partition;
        for (by_rules, raised) in partition_judgements.iter_mut().zip(raised_verdicts.judgements) {
            if let Some(raised) = raised {
                *by_rules = raised;
            }
        }
        let mut members = forecast.members;
        for (row, member) in members.iter_mut().zip(assessed.by_member) {
            row.judgement = member.judgement;
            row.direction = member.direction;
            row.drain = member.drain;
            row.drain_range = member.drain_range;
        }
        let mut basis = forecast.basis;
        let mut spare_capacity = None;
        if let Some(basis) = &mut basis {
            // Plans must not show a drain time that the group itself does not show.
            basis.pace.none = assessed.no_drain;
            // A commit that comes a little late makes a backlog of the records in flight.
            let are_records_fresh = !basis.has_backlog() || observed.time_lag.is_at_most(COMMIT_GRACE);
            if judgement.verdict == Verdict::Ok
                && are_records_fresh
                && !is_overloaded(assessed.direction, assessed.drains)
                && let Some(rates) = &forecast.consumers.steady_rates
            {
                spare_capacity = basis.settle(rates, &observed.partitions);
            }
        }
        Self {
            observed,
            members,
            idle: forecast.idle_member_count,
            metrics: forecast.metrics,
            basis: basis.map(Arc::new),
            spare_capacity,
            consumers: forecast.consumers,
            drains: assessed.drains,
            drain_range: assessed.drain_range,
            direction: assessed.direction,
            judgement,
            partition_judgements,
            unresolved: raised_verdicts.unresolved,
            reasoning,
            standing,
            incident_list: incidents,
        }
    }

    /// Judges the members and partitions again, for a group that has kept only its conclusions.
    pub(crate) fn with_rows(self, forecast: GroupForecast, findings: PartitionFindings) -> Self {
        let Self { observed, judgement, unresolved, reasoning, standing, incident_list: incidents, .. } = self;
        let raised = RaisedVerdicts::default();
        let mut group = JudgedGroup { observed: &observed, forecast: &forecast, findings: &findings, raised };
        group.make_critical(&reasoning.partitions_over_user_set_limit);
        for (index, unresolved) in unresolved {
            group.keep_unresolved(index, unresolved);
        }
        let members = MemberAssessments::of(&group, members::combine_findings(&group).by_member, judgement.verdict);
        let assessment =
            Assessment { judgement, reasoning, raised_verdicts: group.raised, members, incidents, standing };
        Self::new(observed, forecast, findings, assessment)
    }

    /// The partitions with their verdicts.
    pub(crate) fn rows(&self) -> impl Iterator<Item = JudgedRow<'_>> + Clone {
        self.partitions.iter().zip(&self.partition_judgements).map(|(view, judgement)| JudgedRow { view, judgement })
    }

    /// The verdict on one of the group's partitions.
    pub(crate) fn judgement_of(&self, row: &PartitionView) -> &Judgement {
        static UNKNOWN: LazyLock<Judgement> = LazyLock::new(Judgement::default);
        let index = self.partitions.element_offset(row).or_else(|| {
            self.partitions.binary_search_by(|own| (&own.topic, own.partition).cmp(&(&row.topic, row.partition))).ok()
        });
        index.and_then(|index| self.partition_judgements.get(index)).unwrap_or(&UNKNOWN)
    }

    /// Whether the group's verdict is still OK, although its lag grows and records are produced faster than it can
    /// consume them.
    pub(crate) fn is_falling_behind(&self) -> bool {
        self.judgement.verdict == Verdict::Ok && self.is_overloaded()
    }

    /// Whether the group's lag is only the noise between two commits, so that its input is what can be balanced.
    pub(crate) fn keeps_up(&self) -> bool {
        self.spare_capacity.is_some()
    }

    /// `None` unless the group keeps up, and its capacity is known.
    pub fn headroom(&self) -> Option<Headroom> {
        if let SpareCapacity::Measured { headroom, .. } = self.spare_capacity? { Some(headroom) } else { None }
    }

    pub(crate) fn is_overloaded(&self) -> bool {
        is_overloaded(self.direction, self.drains)
    }

    /// The group's incidents within the period of `--keep`, oldest first.
    pub fn incidents(&self) -> &[Incident] {
        self.incident_list.as_ref().map_or(&[], |list| list)
    }

    /// The group's incident that has not ended yet, if any.
    pub fn incident(&self) -> Option<&Incident> {
        self.incidents().last().filter(|incident| incident.ended.is_none())
    }

    /// Whether nobody is expected to start the group again, although it has unread records. Such a group never pages.
    pub fn is_dormant(&self) -> bool {
        self.judgement.is_dormant()
    }

    /// Whether the group is critical for a stop from shortly before lagtop began.
    pub(crate) fn is_found_stopped(&self) -> bool {
        self.was_found_stopped && self.judgement.severity == Severity::Critical
    }

    /// Whether the group is a warning or critical for something that happens now.
    pub(crate) fn is_in_live_trouble(&self) -> bool {
        self.judgement.severity <= Severity::Warn && !self.is_dormant()
    }

    /// Whether the group is dormant, and someone may miss its unread records. Nobody misses those of a console consumer.
    pub(crate) fn has_dormant_backlog(&self) -> bool {
        self.is_dormant() && self.judgement.severity <= Severity::Warn
    }

    /// How many members are on KIP-848, and how many there are, while the others still use the classic protocol. The
    /// coordinator converts the group as soon as the first one joins.
    pub(crate) fn kip848_migration(&self) -> Option<(usize, usize)> {
        let (classic, all) = (self.membership.classic_member_count, self.membership.member_count);
        (self.kind == GroupKind::Consumer && classic > 0).then(|| (all - classic, all))
    }

    /// The short name of a current or former member.
    pub(crate) fn short_member_name(&self, who: &MemberIdentity) -> Name {
        short_name_among(&self.members, who)
    }

    /// The number of members that the group really has, without members that a what-if simulation added.
    pub(crate) fn members_now(&self) -> usize {
        self.basis.as_ref().map_or(self.members.len(), |basis| basis.input.members.len())
    }

    /// The largest member lag divided by the mean; `None` without lag or members, or if a lag is unknown.
    pub(crate) fn skew(&self) -> Option<f64> {
        if self.totals.has_unknown() {
            return None;
        }
        self.metrics.as_ref().and_then(|metrics| metrics.lag_over_mean)
    }

    /// The reasoning behind the group's severity.
    pub(crate) fn severity_assessment(&self) -> &SeverityReasoning {
        &self.reasoning
    }

    /// Whether records wait in this partition of the group, although it has no commit. They do not count if the
    /// assessment has set all such records aside, as those of an abandoned topic.
    pub(crate) fn awaits_reader_without_commit(&self, partition: &PartitionView) -> bool {
        partition.unread_records_without_commit > 0 && self.severity_assessment().records_without_commit.is_some()
    }
}
