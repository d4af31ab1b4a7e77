//! The member and the partition that a group's trouble is about, so that the user can go on from there.

use super::catalog::CRASH_LOOP;
use super::{ExplainedGroup, Figure};
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::{MemberIdentity, RhythmKind};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Culprit {
    /// It may have left the group, as one in a crash loop has half of the time.
    pub member: Option<MemberIdentity>,
    /// An index into the group's partitions.
    pub partition: Option<usize>,
}

impl ExplainedGroup {
    /// The culprit's partition, or else the one with the most lag.
    pub(crate) fn partition_to_sample(&self) -> Option<&PartitionView> {
        let named = self.culprit().partition.and_then(|index| self.partitions.get(index));
        named.or_else(|| self.partitions.iter().max_by_key(|row| row.lag.behind()))
    }

    /// Those that the cause names. Otherwise, the partition that the verdict names, and its owner.
    pub(crate) fn culprit(&self) -> Culprit {
        let cause = self.root_cause_advice();
        let figure = |name| cause.and_then(|cause| cause.figure(name));
        if cause.is_some_and(|cause| cause.is_from_remedy(&CRASH_LOOP))
            && let Some(RhythmKind::Loop { who, .. }) = self.rebalances.rhythm().map(|rhythm| &rhythm.kind)
        {
            return Culprit { member: Some(MemberIdentity::clone(who)), partition: None };
        }
        let named_member = match figure("member") {
            Some(Figure::Name(id)) => self.members.iter().position(|member| member.id == *id),
            _ => None,
        };
        let named_partition = match (figure("topic"), figure("partition")) {
            (Some(Figure::Name(topic)), Some(Figure::Count(number))) => self
                .partitions
                .iter()
                .position(|row| row.topic == *topic && u128::try_from(row.partition) == Ok(*number)),
            _ => None,
        };
        let judgement = named_member.map_or(&self.judgement, |member| &self.members[member].judgement);
        let is_in_trouble = self.judgement.severity <= Severity::Note;
        let partition = named_partition.or_else(|| judgement.lead().filter(|_| is_in_trouble)?.partition);
        let member = named_member.or_else(|| self.partitions.get(partition?)?.owner);
        Culprit { member: member.and_then(|member| self.members.get(member)).map(MemberIdentity::from), partition }
    }
}
