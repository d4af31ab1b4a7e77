//! `range`: the client-side `RangeAssignor` of Kafka 4.4, with its rack-aware mode (KIP-881).
//!
//! It assigns contiguous ranges topic by topic. Static members come first, by instance id, then the others by
//! member id. The first `n % m` members get one partition more. The rack-aware mode needs a topic whose members and
//! replicas have racks in common, and a partition without a replica in every rack. Then members first get
//! partitions in their own rack, and the rest is assigned as ranges up to each member's limit. It ignores current
//! owners, so it is not sticky.

use std::collections::BTreeMap;

use super::assignment::Assignment;
use super::input::{GroupInput, TopicPartition};

/// Assigns ranges. A group without members or topics gets an empty assignment. O((P + M) log M), times the replicas of
/// a partition if racks matter.
///
/// Lists are in topic order (Java: hash order without racks, sorted with racks) and ascending within a topic.
pub fn assign(group: &GroupInput) -> Assignment {
    assign_in_order(group, group.members_static_first(), true)
}

/// The same for a client that sorts its members in another way, or ignores racks.
pub(super) fn assign_in_order(group: &GroupInput, order: Vec<u32>, is_rack_aware: bool) -> Assignment {
    let mut plan = Assignment::empty(group.members.len());
    let subscribers = group.subscribers_in(order);
    let mut topics = Vec::new();
    for (topic, members) in subscribers.iter().enumerate() {
        if !members.is_empty() && group.topics[topic].count() > 0 {
            topics.push(Ranges::of(group, topic as u32, members));
        }
    }
    if is_rack_aware && topics.iter().any(|ranges| ranges.needs_racks) {
        match_racks(&mut topics, &mut plan);
    }
    for ranges in &mut topics {
        ranges.deal(&mut plan);
    }
    plan.sorted()
}

/// A topic whose partitions are being assigned.
struct Ranges<'a> {
    topic: u32,
    /// The subscribers in the order in which they get partitions.
    members: &'a [u32],
    /// The rack of each of `members`. An empty rack name counts as none.
    member_racks: Vec<Option<u32>>,
    /// The racks of each partition, without duplicates. Empty if no subscriber has a rack.
    racks: Vec<Vec<u32>>,
    needs_racks: bool,
    /// The partitions that are not assigned yet.
    free: Vec<bool>,
    /// How many partitions each of `members` has.
    taken: Vec<u32>,
    /// How many partitions every member may have.
    base: u32,
    /// How many members may have one partition more.
    extras: u32,
}

impl<'a> Ranges<'a> {
    fn of(group: &GroupInput, topic: u32, members: &'a [u32]) -> Self {
        let input = &group.topics[topic as usize];
        let count = input.count();
        let rack_of = |&m: &u32| group.members[m as usize].rack.filter(|&rack| !group.racks[rack as usize].is_empty());
        let member_racks: Vec<Option<u32>> = members.iter().map(rack_of).collect();
        let mut racks = Vec::new();
        let mut needs_racks = false;
        if member_racks.iter().any(Option::is_some) {
            racks = (0..count as usize)
                .map(|p| {
                    let mut racks = input.racks.get(p).cloned().unwrap_or_default();
                    racks.sort_unstable();
                    racks.dedup();
                    racks
                })
                .collect();
            let mut all: Vec<u32> = racks.iter().flatten().copied().collect();
            all.sort_unstable();
            all.dedup();
            let meet = member_racks.iter().flatten().any(|rack| all.binary_search(rack).is_ok());
            needs_racks = meet && racks.iter().any(|racks| *racks != all);
        }
        let m = members.len() as u32;
        let (base, extras) = (count / m, count % m);
        let free = vec![true; count as usize];
        let taken = vec![0; members.len()];
        Self { topic, members, member_racks, racks, needs_racks, free, taken, base, extras }
    }

    /// How many more partitions the member at `place` may take. This number never grows.
    fn room(&self, place: usize) -> u32 {
        (self.base + u32::from(self.extras > 0)).saturating_sub(self.taken[place])
    }

    fn give(&mut self, place: usize, partitions: &[u32], plan: &mut Assignment) {
        let member = &mut plan.members[self.members[place] as usize];
        for &partition in partitions {
            self.free[partition as usize] = false;
            member.push(TopicPartition { topic: self.topic, partition });
        }
        self.taken[place] += partitions.len() as u32;
        if self.taken[place] > self.base {
            self.extras -= 1;
        }
    }

    /// Assigns the remaining partitions as plain ranges.
    fn deal(&mut self, plan: &mut Assignment) {
        let left: Vec<u32> = (0..self.free.len() as u32).filter(|&p| self.free[p as usize]).collect();
        let mut rest = left.as_slice();
        for place in 0..self.members.len() {
            let (mine, others) = rest.split_at(rest.len().min(self.room(place) as usize));
            if !mine.is_empty() {
                self.give(place, mine, plan);
            }
            rest = others;
        }
    }

    /// Gives each member in order the first partitions in its rack. A member without a rack gets any partitions.
    fn deal_by_rack(&mut self, rack_count: usize, plan: &mut Assignment) {
        let mut queues: Vec<Vec<u32>> = vec![Vec::new(); rack_count];
        for (partition, racks) in self.racks.iter().enumerate() {
            for &rack in racks {
                queues[rack as usize].push(partition as u32);
            }
        }
        let all: Vec<u32> = (0..self.free.len() as u32).collect();
        let mut next = vec![0; rack_count + 1];
        for place in 0..self.members.len() {
            let (queue, next) = match self.member_racks[place] {
                Some(rack) => (&queues[rack as usize], &mut next[rack as usize]),
                None => (&all, &mut next[rack_count]),
            };
            let mut mine = Vec::new();
            while mine.len() < self.room(place) as usize && *next < queue.len() {
                if self.free[queue[*next] as usize] {
                    mine.push(queue[*next]);
                }
                *next += 1;
            }
            if !mine.is_empty() {
                self.give(place, &mine, plan);
            }
        }
    }
}

/// The rack-aware part. Topics with equal subscribers (and racks) and equal partition counts are matched together, so
/// that equal partition numbers stay with one member.
fn match_racks(topics: &mut [Ranges], plan: &mut Assignment) {
    let rack_count = topics.iter().flat_map(|t| t.racks.iter().flatten().chain(t.member_racks.iter().flatten()));
    let rack_count = rack_count.max().map_or(0, |&rack| rack as usize + 1);
    let mut together: BTreeMap<(&[u32], usize), Vec<usize>> = BTreeMap::new();
    for (place, topic) in topics.iter().enumerate() {
        together.entry((topic.members, topic.free.len())).or_default().push(place);
    }
    for ((members, count), places) in together {
        match places.as_slice() {
            &[one] if topics[one].needs_racks => topics[one].deal_by_rack(rack_count, plan),
            [_] => {}
            several => match_together(topics, several, members.len(), count as u32, rack_count, plan),
        }
    }
}

/// Gives partition p of all `several` topics to the first member that has room and a rack in all of them. The topics
/// have the same members and are always assigned together, so the room in the first topic is the room in all.
fn match_together(
    topics: &mut [Ranges],
    several: &[usize],
    members: usize,
    partitions: u32,
    rack_count: usize,
    plan: &mut Assignment,
) {
    // Members by rack, those without a rack last. Room never grows, so members without room can be skipped for good.
    let first = several[0];
    let mut by_rack: Vec<Vec<usize>> = vec![Vec::new(); rack_count + 1];
    for place in 0..members {
        by_rack[topics[first].member_racks[place].map_or(rack_count, |rack| rack as usize)].push(place);
    }
    let mut next = vec![0; rack_count + 1];
    for partition in 0..partitions {
        let in_all = |rack: u32| {
            several.iter().all(|&t| topics[t].racks.get(partition as usize).is_some_and(|racks| racks.contains(&rack)))
        };
        let racks = topics[first].racks.get(partition as usize).map_or(&[][..], Vec::as_slice);
        let candidates = racks.iter().copied().filter(|&rack| in_all(rack)).chain([rack_count as u32]);
        let mut best: Option<usize> = None;
        for rack in candidates {
            let (queue, next) = (&by_rack[rack as usize], &mut next[rack as usize]);
            while queue.get(*next).is_some_and(|&place| topics[first].room(place) == 0) {
                *next += 1;
            }
            best = [best, queue.get(*next).copied()].into_iter().flatten().min();
        }
        if let Some(place) = best {
            for &t in several {
                topics[t].give(place, &[partition], plan);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::input::{MemberInput, TopicInput};
    use super::*;

    fn group(members: &[(&str, Option<&str>)], partitions: u32) -> GroupInput {
        let member = |&(id, instance): &(&str, Option<&str>)| MemberInput {
            id: id.into(),
            instance_id: instance.map(Into::into),
            topics: vec![0],
            ..MemberInput::default()
        };
        let topic = TopicInput { name: "t".into(), partitions: Some(partitions), ..TopicInput::default() };
        GroupInput { members: members.iter().map(member).collect(), topics: vec![topic], ..GroupInput::default() }
    }

    fn partitions(group: &GroupInput) -> Vec<Vec<u32>> {
        assign(group).members.iter().map(|tps| tps.iter().map(|tp| tp.partition).collect()).collect()
    }

    /// Ranges are contiguous, the first members get one more, and surplus members stay idle.
    #[test]
    fn ranges_are_contiguous() {
        assert_eq!(partitions(&group(&[("C0", None), ("C1", None)], 3)), [vec![0, 1], vec![2]]);
        let idle = (0..8).map(|m| format!("m{m}")).collect::<Vec<_>>();
        let idle: Vec<(&str, Option<&str>)> = idle.iter().map(|id| (id.as_str(), None)).collect();
        assert_eq!(partitions(&group(&idle, 6)).iter().filter(|tps| tps.is_empty()).count(), 2);
    }

    /// Ties follow Java's string order, and static members come before the others.
    #[test]
    fn members_take_in_javas_order() {
        let members = [("m2", None), ("m10", None), ("z", Some("i"))];
        assert_eq!(partitions(&group(&members, 3)), [vec![2], vec![1], vec![0]]);
    }

    #[test]
    fn racks_come_before_ranges() {
        let mut group = group(&[("a", None), ("b", None)], 4);
        let (east, west) = (group.rack("east"), group.rack("west"));
        group.members[0].rack = Some(east);
        group.members[1].rack = Some(west);
        group.topics[0].racks = vec![vec![west], vec![west], vec![east], vec![east]];
        assert_eq!(partitions(&group), [vec![2, 3], vec![0, 1]]);
    }

    /// Without members or partitions the assignment is empty.
    #[test]
    fn nothing_is_no_error() {
        assert!(assign(&GroupInput::default()).members.is_empty());
        assert!(partitions(&group(&[], 3)).is_empty());
        assert_eq!(partitions(&group(&[("a", None)], 0)), [Vec::<u32>::new()]);
    }
}
