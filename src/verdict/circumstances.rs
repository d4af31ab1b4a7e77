//! What the rules need to know about a group besides the figures of its partitions. A packed group keeps these values, so
//! that its rows can be judged again.

use std::time::Duration;

use crate::model::{At, FlatGroup, FlatMember, GroupKind, PartitionTable};

/// What the verdict on a group needs of its members.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Membership {
    pub count: usize,
    /// The most partitions that one member has, the index of the first such member, and the sum over all.
    pub most: usize,
    pub largest: usize,
    pub owned: usize,
    /// The members without partitions.
    pub idle: usize,
    pub undecodable: usize,
    pub knows_assignments: bool,
    /// Some member has partitions of a topic that is only known by id.
    pub has_unnamed: bool,
}

impl Membership {
    pub(crate) fn of(kind: &GroupKind, group: &FlatGroup) -> Self {
        let mut all = Self { count: group.members().len(), knows_assignments: true, ..Self::default() };
        for (place, FlatMember { outline: member, assignment, .. }) in group.members().enumerate() {
            let owned = member.others()
                + assignment.filter(|_| kind.reads_partitions()).map_or(0, PartitionTable::partition_count);
            // In a share group, several members can have the same partition.
            if owned > all.most && *kind != GroupKind::Share {
                (all.most, all.largest) = (owned, place);
            }
            all.owned += owned;
            all.idle += usize::from(owned == 0);
            all.undecodable += usize::from(member.undecodable.is_some());
            all.knows_assignments &= assignment.is_some();
            all.has_unnamed |= member.unnamed.is_some();
        }
        all
    }
}

/// How long a rebalance has lasted, and whether it may have lasted longer.
pub(crate) type Lasting = Option<(Duration, bool)>;

/// What the verdicts of a group depend on besides its view.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct JudgedAt {
    pub now: At,
    pub rebalancing: Lasting,
    pub between_rounds: Lasting,
    /// A storm seems to be over.
    pub is_calm: bool,
    pub membership: Membership,
}

impl JudgedAt {
    pub(crate) fn rebalancing(self) -> Lasting {
        self.rebalancing.or(self.between_rounds)
    }
}
