//! The member and the partition that a group's trouble is about, so that the user can go on from there.

use super::{Advice, ExplainedGroup};
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::MemberIdentity;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Culprit {
    /// It may have left the group, as one in a crash loop has half of the time.
    pub member: Option<MemberIdentity>,
    /// An index into the group's partitions.
    pub partition: Option<usize>,
}

fn furthest_behind<'a>(rows: impl Iterator<Item = &'a PartitionView>) -> Option<&'a PartitionView> {
    rows.max_by_key(|row| row.lag.behind())
}

impl ExplainedGroup {
    /// The partition that is furthest behind, unless the cause is about another one, such as a stuck record.
    pub(crate) fn partition_to_sample(&self) -> Option<&PartitionView> {
        let named = self.partition_named_by_cause().and_then(|index| self.partitions.get(index));
        named.or_else(|| furthest_behind(self.partitions.iter()))
    }

    pub(crate) fn partition_to_sample_of(&self, member: &MemberView) -> Option<&PartitionView> {
        furthest_behind(member.partitions.iter().flatten().filter_map(|index| self.partitions.get(*index)))
    }

    pub(crate) fn partition_named_by_cause(&self) -> Option<usize> {
        let named = self.root_cause_advice()?.found.cause.partition()?;
        self.partitions.iter().position(|row| (&row.topic, row.partition) == named)
    }

    /// Those that the cause names. Otherwise, the partition that the verdict names, and its owner or the last member to leave.
    pub(crate) fn culprit(&self) -> Culprit {
        let cause = self.root_cause_advice();
        let named = cause.and_then(|cause| cause.found.named_member.as_ref());
        let named_id = cause.and_then(Advice::member_id);
        let named_member = named_id.and_then(|id| self.members.iter().position(|member| member.id == *id));
        if named.is_some() && named_member.is_none() {
            return Culprit { member: named.cloned(), partition: None };
        }
        let judgement = named_member.map_or(&self.judgement, |member| &self.members[member].judgement);
        let is_in_trouble = self.judgement.severity <= Severity::Note;
        let partition =
            self.partition_named_by_cause().or_else(|| judgement.lead().filter(|_| is_in_trouble)?.partition);
        let member = named_member.or_else(|| self.partitions.get(partition?)?.owner);
        let present = member.and_then(|member| self.members.get(member)).map(MemberIdentity::from);
        Culprit { member: present.or_else(|| self.last_to_leave().filter(|_| is_in_trouble).cloned()), partition }
    }

    /// The member whose departure began the latest rebalance, or left the group empty.
    fn last_to_leave(&self) -> Option<&MemberIdentity> {
        let gone = match &self.rebalances.ongoing {
            Some(ongoing) if ongoing.gone.count > 0 => &ongoing.gone,
            _ => &self.rebalances.list.first()?.gone,
        };
        gone.list.first().map(|gone| &*gone.who)
    }
}
