//! Which partitions moved: the difference between what members had at the end of one rebalance and at the end of the
//! next.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::rebalance::MAX_LISTED_PER_REBALANCE;
use super::{MemberIdentity, Move, Moves};
use crate::model::{Name, PartitionTable};

/// A member and its assigned partitions, which are `None` if they cannot be decoded.
pub(super) type MemberAssignment = (Arc<MemberIdentity>, Option<PartitionTable>);

/// The members that own each partition, by topic and partition number.
type OwnersByPartition = BTreeMap<(Name, i32), Vec<Arc<MemberIdentity>>>;

/// The partitions that are assigned in the whole group after a rebalance.
#[derive(Debug)]
pub(super) enum GroupAssignment {
    /// This many partitions, each assigned to one member.
    Exclusive(usize),
    /// These partitions, each assigned to any number of members, as in a share group.
    Shared(BTreeSet<(Name, i32)>),
}

/// Partitions that are unassigned at the moment, and the last owner of each. A cooperative rebalance takes a partition
/// away in one round and assigns it in the next.
#[derive(Debug, Clone, Default)]
pub(super) struct UnassignedPartitions {
    last_owners: BTreeMap<(Name, i32), Arc<MemberIdentity>>,
    /// Whether the last round revoked a partition from a member that still subscribes to its topic. That member joins
    /// again at once, which starts the second round.
    pub awaits_second_cooperative_round: bool,
}

/// The most unassigned partitions of a group whose last owner is remembered.
const MAX_UNASSIGNED_PARTITIONS: usize = 20_000;

impl UnassignedPartitions {
    pub(super) fn clear(&mut self) {
        *self = Self::default();
    }

    pub(super) fn is_empty(&self) -> bool {
        self.last_owners.is_empty()
    }

    /// Whether the members' new assignments include one of the unassigned partitions.
    pub(super) fn is_any_reassigned<'a>(&self, assigned: impl Iterator<Item = &'a Option<PartitionTable>>) -> bool {
        let mut topics = assigned.flatten().flat_map(PartitionTable::iter);
        !self.is_empty() && topics.any(|(topic, partitions)| self.contains_any(topic, partitions))
    }

    pub(super) fn contains_any(&self, topic: &Name, partitions: &[i32]) -> bool {
        partitions.iter().any(|partition| self.last_owners.contains_key(&(topic.clone(), *partition)))
    }

    /// Forgets the partitions of topics that no member wants any more, since they will not be assigned again.
    pub(super) fn retain_topics(&mut self, wanted: impl Fn(&Name) -> bool) {
        self.last_owners.retain(|(topic, _), _| wanted(topic));
    }

    pub(super) fn last_owners_mut(&mut self) -> impl Iterator<Item = &mut Arc<MemberIdentity>> {
        self.last_owners.values_mut()
    }

    fn remember_owner(&mut self, partition: (Name, i32), who: Arc<MemberIdentity>) {
        if self.last_owners.len() < MAX_UNASSIGNED_PARTITIONS {
            self.last_owners.insert(partition, who);
        }
    }
}

/// How many of a topic's partitions the group's assignment includes, and the highest partition number among them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct TopicCoverage {
    /// The number of partitions that are assigned, or revoked and waiting for a new owner.
    pub partition_count: usize,
    highest_partition: usize,
}

impl TopicCoverage {
    /// The topic's old and new partition count, if the topic has certainly grown: all of its partitions were assigned
    /// in this earlier coverage, and the later coverage (`now`) includes a higher partition.
    pub(super) fn partition_counts_if_grown(self, now: Self) -> Option<(usize, usize)> {
        (self.partition_count == self.highest_partition + 1 && now.highest_partition > self.highest_partition)
            .then_some((self.partition_count, now.highest_partition + 1))
    }
}

/// How many partitions of each topic the group covers. Each partition must have at most one owner, so this function is
/// not for share groups.
pub(super) fn topic_coverage<'a>(
    assigned: impl Iterator<Item = &'a Option<PartitionTable>>,
    unassigned: &UnassignedPartitions,
) -> BTreeMap<Name, TopicCoverage> {
    let mut topic_coverage: BTreeMap<Name, TopicCoverage> = BTreeMap::new();
    let mut add = |topic: &Name, partitions: &[i32]| {
        let Some(highest) = partitions.iter().max().and_then(|highest| usize::try_from(*highest).ok()) else { return };
        let extent = topic_coverage.entry(topic.clone()).or_default();
        extent.partition_count += partitions.len();
        extent.highest_partition = extent.highest_partition.max(highest);
    };
    assigned.flatten().flat_map(PartitionTable::iter).for_each(|(topic, partitions)| add(topic, partitions));
    unassigned.last_owners.keys().for_each(|(topic, partition)| add(topic, &[*partition]));
    topic_coverage
}

/// The partitions that changed owner between an earlier and a later assignment; `None` if the partitions of a member
/// cannot be decoded. Callers may leave out members whose partitions cannot have changed. `assigned` describes the
/// whole group, and `unassigned` is updated with the partitions that lost or got an owner.
pub(super) fn moves_between(
    before: &[MemberAssignment],
    now: &[MemberAssignment],
    assigned: &GroupAssignment,
    unassigned: &mut UnassignedPartitions,
) -> Option<Moves> {
    let (mut lost, mut gained) = (owners_by_partition(before)?, owners_by_partition(now)?);
    // A partition that stays with its member has not moved. A static member may have a new id.
    lost.retain(|partition, losers| {
        let Some(gainers) = gained.get_mut(partition) else { return true };
        losers.retain(|loser| {
            let kept = gainers.iter().position(|gainer| gainer.is(loser));
            kept.map(|index| gainers.remove(index)).is_none()
        });
        !losers.is_empty()
    });
    gained.retain(|_, gainers| !gainers.is_empty());
    let of = match assigned {
        GroupAssignment::Exclusive(count) => *count,
        GroupAssignment::Shared(partitions) => partitions.len(),
    };
    let mut moves = Moves { of, ..Moves::default() };
    for (partition, losers) in lost {
        let gainers = gained.remove(&partition).unwrap_or_default();
        // A partition that nobody has now is still one of the group's.
        match assigned {
            _ if !gainers.is_empty() => {}
            GroupAssignment::Exclusive(_) => {
                moves.of += losers.len();
                for who in &losers {
                    unassigned.remember_owner(partition.clone(), Arc::clone(who));
                }
            }
            GroupAssignment::Shared(others) => moves.of += usize::from(!others.contains(&partition)),
        }
        for index in 0..losers.len().max(gainers.len()) {
            add_move(&mut moves, &partition, losers.get(index).cloned(), gainers.get(index).cloned());
        }
    }
    for (partition, gainers) in gained {
        let mut holder = unassigned.last_owners.remove(&partition);
        for to in gainers {
            let from = holder.take();
            // A member may get back what it had given up.
            if !from.as_ref().is_some_and(|who| who.is(&to)) {
                add_move(&mut moves, &partition, from, Some(to));
            }
        }
    }
    moves
        .list
        .sort_unstable_by(|a, b| (&a.topic, a.partition, &a.from, &a.to).cmp(&(&b.topic, b.partition, &b.from, &b.to)));
    Some(moves)
}

fn add_move(
    moves: &mut Moves,
    (topic, partition): &(Name, i32),
    from: Option<Arc<MemberIdentity>>,
    to: Option<Arc<MemberIdentity>>,
) {
    match (&from, &to) {
        (Some(_), Some(_)) => moves.moved += 1,
        (Some(_), None) => moves.dropped += 1,
        (None, _) => moves.taken += 1,
    }
    if moves.list.len() < MAX_LISTED_PER_REBALANCE {
        moves.list.push(Move { topic: topic.clone(), partition: *partition, from, to });
    }
}

/// The owners of each partition; `None` if the partitions of a member cannot be decoded. In a share group a partition
/// can have several owners.
fn owners_by_partition(holdings: &[MemberAssignment]) -> Option<OwnersByPartition> {
    let mut owners = OwnersByPartition::new();
    for (who, assigned) in holdings {
        for (topic, partitions) in assigned.as_ref()?.iter() {
            for partition in partitions {
                owners.entry((topic.clone(), *partition)).or_default().push(Arc::clone(who));
            }
        }
    }
    Some(owners)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn who(id: &str) -> Arc<MemberIdentity> {
        Arc::new(MemberIdentity { id: id.into(), ..MemberIdentity::default() })
    }

    fn holding(id: &str, partitions: &[i32]) -> MemberAssignment {
        (who(id), Some((&BTreeMap::from([("t".into(), partitions.to_vec())])).into()))
    }

    fn shown(moves: &Moves) -> Vec<String> {
        let name = |who: &Option<Arc<MemberIdentity>>| who.as_ref().map_or("-".to_owned(), |who| who.id.to_string());
        moves.list.iter().map(|m| format!("{}-{} {}>{}", m.topic, m.partition, name(&m.from), name(&m.to))).collect()
    }

    #[test]
    fn each_kind_of_change_is_counted() {
        let mut unassigned = UnassignedPartitions::default();
        let (before, now) = ([holding("a", &[0, 1, 2])], [holding("a", &[0]), holding("b", &[1, 3])]);
        let moves = moves_between(&before, &now, &GroupAssignment::Exclusive(3), &mut unassigned).unwrap();
        assert_eq!((moves.moved, moves.taken, moves.dropped, moves.of), (1, 1, 1, 4));
        assert_eq!(shown(&moves), ["t-1 a>b", "t-2 a>-", "t-3 ->b"]);
        // The next round assigns what a gave up, so it counts as moved from a.
        let moves = moves_between(
            &[holding("b", &[1, 3])],
            &[holding("b", &[1, 2, 3])],
            &GroupAssignment::Exclusive(4),
            &mut unassigned,
        )
        .unwrap();
        assert_eq!((moves.moved, moves.taken, moves.of), (1, 0, 4));
        assert_eq!(shown(&moves), ["t-2 a>b"]);
        assert!(unassigned.is_empty());
    }

    #[test]
    fn who_gets_its_own_back_has_not_moved_anything() {
        let mut unassigned = UnassignedPartitions::default();
        moves_between(&[holding("a", &[0])], &[holding("a", &[])], &GroupAssignment::Exclusive(0), &mut unassigned);
        let moves =
            moves_between(&[holding("a", &[])], &[holding("a", &[0])], &GroupAssignment::Exclusive(1), &mut unassigned)
                .unwrap();
        assert_eq!(moves, Moves { of: 1, ..Moves::default() });
    }

    #[test]
    fn a_static_member_keeps_its_partitions_under_a_new_id() {
        let named = |id: &str| Arc::new(MemberIdentity { instance_id: Some("i".into()), ..(*who(id)).clone() });
        let assigned = || Some(PartitionTable::from(&BTreeMap::from([("t".into(), vec![0, 1])])));
        let moves = moves_between(
            &[(named("a"), assigned())],
            &[(named("b"), assigned())],
            &GroupAssignment::Exclusive(2),
            &mut UnassignedPartitions::default(),
        )
        .unwrap();
        assert_eq!(moves, Moves { of: 2, ..Moves::default() });
    }

    #[test]
    fn share_members_hold_a_partition_together() {
        let mut unassigned = UnassignedPartitions::default();
        let before = [holding("a", &[0]), holding("b", &[0])];
        let now = [holding("b", &[0]), holding("c", &[0]), holding("d", &[0])];
        let together = GroupAssignment::Shared(BTreeSet::from([("t".into(), 0)]));
        let moves = moves_between(&before, &now, &together, &mut unassigned).unwrap();
        assert_eq!(shown(&moves), ["t-0 ->d", "t-0 a>c"]);
        assert_eq!((moves.moved, moves.taken, moves.of), (1, 1, 1));
        assert!(unassigned.is_empty());
    }

    #[test]
    fn what_cannot_be_decoded_is_unknown() {
        assert_eq!(
            moves_between(
                &[(who("a"), None)],
                &[],
                &GroupAssignment::Exclusive(0),
                &mut UnassignedPartitions::default()
            ),
            None
        );
    }
}
