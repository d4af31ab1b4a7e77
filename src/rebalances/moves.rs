//! Which partitions moved: the difference between what members had at the end of one rebalance and at the end of the
//! next.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::rebalance::{LISTED, MemberIdentity, Move, Moves};
use crate::model::{Name, PartitionTable};

/// A member and the partitions it had; `None` if they cannot be decoded.
pub(super) type Holding = (Arc<MemberIdentity>, Option<PartitionTable>);

/// The members that have each partition.
type Owners = BTreeMap<(Name, i32), Vec<Arc<MemberIdentity>>>;

/// The partitions that the whole group has now.
#[derive(Debug)]
pub(super) enum Held {
    /// This many partitions, each assigned to one member.
    Each(usize),
    /// These partitions, each assigned to any number of members (share groups).
    Together(BTreeSet<(Name, i32)>),
}

/// Partitions that are unassigned at the moment, and the last owner of each. A cooperative rebalance takes a partition
/// away in one round and assigns it in the next.
#[derive(Debug, Clone, Default)]
pub(super) struct Free {
    last_owners: BTreeMap<(Name, i32), Arc<MemberIdentity>>,
    /// The last round took one of them from a member that still wants its topic. That member joins again at once.
    pub awaits_rejoin: bool,
}

/// The most partitions that are remembered.
const FREE: usize = 20_000;

impl Free {
    pub(super) fn clear(&mut self) {
        *self = Self::default();
    }

    pub(super) fn is_empty(&self) -> bool {
        self.last_owners.is_empty()
    }

    /// Whether one of them is assigned again.
    pub(super) fn is_handed_out<'a>(&self, held: impl Iterator<Item = &'a Option<PartitionTable>>) -> bool {
        let mut topics = held.flatten().flat_map(PartitionTable::iter);
        !self.is_empty() && topics.any(|(topic, partitions)| self.contains_any(topic, partitions))
    }

    pub(super) fn contains_any(&self, topic: &Name, partitions: &[i32]) -> bool {
        partitions.iter().any(|partition| self.last_owners.contains_key(&(topic.clone(), *partition)))
    }

    /// Forgets the partitions of topics that no member wants any more, since they will not be assigned again.
    pub(super) fn forget_unless(&mut self, wanted: impl Fn(&Name) -> bool) {
        self.last_owners.retain(|(topic, _), _| wanted(topic));
    }

    fn put(&mut self, partition: (Name, i32), who: Arc<MemberIdentity>) {
        if self.last_owners.len() < FREE {
            self.last_owners.insert(partition, who);
        }
    }
}

/// The number of a topic's partitions that are assigned or between two members, and the highest partition number.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Extent {
    pub count: usize,
    highest: usize,
}

impl Extent {
    /// The number of partitions before and now, if the topic has more now. That is certain only if all of them were
    /// assigned before, and a higher one is assigned now.
    pub(super) fn grown(self, now: Self) -> Option<(usize, usize)> {
        (self.count == self.highest + 1 && now.highest > self.highest).then_some((self.count, now.highest + 1))
    }
}

/// The extent of each topic. Each partition must have at most one owner, so this is not for share groups.
pub(super) fn extents<'a>(
    held: impl Iterator<Item = &'a Option<PartitionTable>>,
    free: &Free,
) -> BTreeMap<Name, Extent> {
    let mut extents: BTreeMap<Name, Extent> = BTreeMap::new();
    let mut add = |topic: &Name, partitions: &[i32]| {
        let Some(highest) = partitions.iter().max().and_then(|highest| usize::try_from(*highest).ok()) else { return };
        let extent = extents.entry(topic.clone()).or_default();
        extent.count += partitions.len();
        extent.highest = extent.highest.max(highest);
    };
    held.flatten().flat_map(PartitionTable::iter).for_each(|(topic, partitions)| add(topic, partitions));
    free.last_owners.keys().for_each(|(topic, partition)| add(topic, &[*partition]));
    extents
}

/// The moves between what members had before and what they have now. Members whose partitions cannot have changed may
/// be left out. `None` if the partitions of a member cannot be decoded.
pub(super) fn between(before: &[Holding], now: &[Holding], held: &Held, free: &mut Free) -> Option<Moves> {
    let (mut lost, mut gained) = (owners(before)?, owners(now)?);
    // A partition that stays with its member has not moved. A static member may have a new id.
    lost.retain(|partition, losers| {
        let Some(gainers) = gained.get_mut(partition) else { return true };
        losers.retain(|loser| {
            let kept = gainers.iter().position(|gainer| gainer.is(loser));
            kept.map(|place| gainers.remove(place)).is_none()
        });
        !losers.is_empty()
    });
    gained.retain(|_, gainers| !gainers.is_empty());
    let of = match held {
        Held::Each(count) => *count,
        Held::Together(partitions) => partitions.len(),
    };
    let mut moves = Moves { of, ..Moves::default() };
    for (partition, losers) in lost {
        let gainers = gained.remove(&partition).unwrap_or_default();
        // A partition that nobody has now is still one of the group's.
        match held {
            _ if !gainers.is_empty() => {}
            Held::Each(_) => {
                moves.of += losers.len();
                for who in &losers {
                    free.put(partition.clone(), Arc::clone(who));
                }
            }
            Held::Together(others) => moves.of += usize::from(!others.contains(&partition)),
        }
        for place in 0..losers.len().max(gainers.len()) {
            add(&mut moves, &partition, losers.get(place).cloned(), gainers.get(place).cloned());
        }
    }
    for (partition, gainers) in gained {
        let mut holder = free.last_owners.remove(&partition);
        for to in gainers {
            let from = holder.take();
            // A member may get back what it had given up.
            if !from.as_ref().is_some_and(|who| who.is(&to)) {
                add(&mut moves, &partition, from, Some(to));
            }
        }
    }
    moves
        .list
        .sort_unstable_by(|a, b| (&a.topic, a.partition, &a.from, &a.to).cmp(&(&b.topic, b.partition, &b.from, &b.to)));
    Some(moves)
}

fn add(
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
    if moves.list.len() < LISTED {
        moves.list.push(Move { topic: topic.clone(), partition: *partition, from, to });
    }
}

/// The owners of each partition; `None` if the partitions of a member cannot be decoded. In a share group a partition
/// can have several owners.
fn owners(holdings: &[Holding]) -> Option<Owners> {
    let mut owners = Owners::new();
    for (who, held) in holdings {
        for (topic, partitions) in held.as_ref()?.iter() {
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

    fn holding(id: &str, partitions: &[i32]) -> Holding {
        (who(id), Some((&BTreeMap::from([("t".into(), partitions.to_vec())])).into()))
    }

    fn shown(moves: &Moves) -> Vec<String> {
        let name = |who: &Option<Arc<MemberIdentity>>| who.as_ref().map_or("-".to_owned(), |who| who.id.to_string());
        moves.list.iter().map(|m| format!("{}-{} {}>{}", m.topic, m.partition, name(&m.from), name(&m.to))).collect()
    }

    #[test]
    fn each_kind_of_change_is_counted() {
        let mut free = Free::default();
        let (before, now) = ([holding("a", &[0, 1, 2])], [holding("a", &[0]), holding("b", &[1, 3])]);
        let moves = between(&before, &now, &Held::Each(3), &mut free).unwrap();
        assert_eq!((moves.moved, moves.taken, moves.dropped, moves.of), (1, 1, 1, 4));
        assert_eq!(shown(&moves), ["t-1 a>b", "t-2 a>-", "t-3 ->b"]);
        // The next round assigns what a gave up, so it counts as moved from a.
        let moves = between(&[holding("b", &[1, 3])], &[holding("b", &[1, 2, 3])], &Held::Each(4), &mut free).unwrap();
        assert_eq!((moves.moved, moves.taken, moves.of), (1, 0, 4));
        assert_eq!(shown(&moves), ["t-2 a>b"]);
        assert!(free.is_empty());
    }

    #[test]
    fn who_gets_its_own_back_has_not_moved_anything() {
        let mut free = Free::default();
        between(&[holding("a", &[0])], &[holding("a", &[])], &Held::Each(0), &mut free);
        let moves = between(&[holding("a", &[])], &[holding("a", &[0])], &Held::Each(1), &mut free).unwrap();
        assert_eq!(moves, Moves { of: 1, ..Moves::default() });
    }

    #[test]
    fn a_static_member_keeps_its_partitions_under_a_new_id() {
        let named = |id: &str| Arc::new(MemberIdentity { instance_id: Some("i".into()), ..(*who(id)).clone() });
        let held = || Some(PartitionTable::from(&BTreeMap::from([("t".into(), vec![0, 1])])));
        let moves =
            between(&[(named("a"), held())], &[(named("b"), held())], &Held::Each(2), &mut Free::default()).unwrap();
        assert_eq!(moves, Moves { of: 2, ..Moves::default() });
    }

    #[test]
    fn share_members_hold_a_partition_together() {
        let mut free = Free::default();
        let before = [holding("a", &[0]), holding("b", &[0])];
        let now = [holding("b", &[0]), holding("c", &[0]), holding("d", &[0])];
        let together = Held::Together(BTreeSet::from([("t".into(), 0)]));
        let moves = between(&before, &now, &together, &mut free).unwrap();
        assert_eq!(shown(&moves), ["t-0 ->d", "t-0 a>c"]);
        assert_eq!((moves.moved, moves.taken, moves.of), (1, 1, 1));
        assert!(free.is_empty());
    }

    #[test]
    fn what_cannot_be_decoded_is_unknown() {
        assert_eq!(between(&[(who("a"), None)], &[], &Held::Each(0), &mut Free::default()), None);
    }
}
