//! Decides whether the members' speeds are known well enough to name a cause, and says what lagtop waits for until then.

use std::fmt;

use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::PATIENCE;
use crate::diagnosis::verdict::Reason;
use crate::model::Name;

/// The late member whose next commit lagtop waits for.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct AwaitedCommit {
    pub member: Name,
    commits_seen: u32,
}

impl fmt::Display for AwaitedCommit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Measuring: {} has ", self.member)?;
        match self.commits_seen {
            0 => f.write_str("not committed yet"),
            1 => f.write_str("committed once"),
            commits => write!(f, "committed {commits} times, and its speed is still unclear"),
        }
    }
}

impl ExplainedGroup {
    /// The late members, by index.
    pub(in crate::diagnosis::cause) fn late_members(&self) -> impl Iterator<Item = usize> + Clone {
        (0..self.members.len()).filter(|member| self.is_late_member(*member))
    }

    fn is_late_member(&self, member: usize) -> bool {
        self.partitions_of(member).any(|row| self.has_old_backlog(row))
    }

    /// Whether the partition has a backlog that is half way to the limit or beyond.
    pub(in crate::diagnosis::cause) fn has_old_backlog(&self, row: &PartitionView) -> bool {
        row.has_backlog() && row.least_record_age() > self.thresholds.time_lag / 2
    }

    pub(in crate::diagnosis::cause) fn partitions_of(
        &self,
        member: usize,
    ) -> impl Iterator<Item = &PartitionView> + Clone {
        self.members[member].partitions.iter().flatten().filter_map(|index| self.partitions.get(*index))
    }

    fn has_conclusive_speed(&self, member: usize) -> bool {
        let (range, input) = (self.speed_measurement(member).range, self.members[member].rates.written);
        range.zip(input).is_some_and(|(range, input)| range.is_conclusive_for(input.per_second))
    }

    /// Whether the speeds of most late members are conclusive. In a large group, one of them always takes longer.
    pub(in crate::diagnosis::cause) fn are_late_members_measured(&self) -> bool {
        // A member whose records have no age yet may be as late as any, and must not pass for one that keeps up.
        let late = self.late_members();
        let is_undated = |row: &PartitionView| row.has_backlog() && row.known_record_age().is_none();
        let may_be_late = |member: usize| !self.is_late_member(member) && self.partitions_of(member).any(is_undated);
        if (0..self.members.len()).any(may_be_late) {
            return false;
        }
        2 * late.clone().filter(|member| self.has_conclusive_speed(*member)).count() > late.count()
    }

    /// The commit that lagtop waits for before it names the cause of a backlog that it did not see begin. It waits no
    /// longer than a batch may take.
    pub(crate) fn awaited_commit(&self) -> Option<AwaitedCommit> {
        let is_late = self.judgement.verdict == Verdict::Lagging && self.judgement.severity <= Severity::Warn
            // No speed explains lost or skipped records.
            && !matches!(self.judgement.lead()?.reason, Reason::Position(_));
        let has_just_begun_watching = self.partitions.iter().all(|row| row.signs.watched < PATIENCE);
        if !(is_late && self.kind.is_consumer() && self.incident()?.or_earlier && has_just_begun_watching)
            || self.are_late_members_measured()
        {
            return None;
        }
        let unmeasured = self.late_members().filter(|member| !self.has_conclusive_speed(*member));
        let (commits_seen, member) = unmeasured.map(|member| (self.speed_measurement(member).commits, member)).min()?;
        Some(AwaitedCommit { member: self.members[member].name(), commits_seen })
    }
}
