//! What a rebalance cost: the partitions that paused, the records that were not consumed meanwhile, and the partitions
//! that other assignors would have moved.
//!
//! The assignors run with the owners before the rebalance, and with the members after it. Racks are left out.

use std::collections::BTreeMap;
use std::time::Duration;

use super::frequency::HOUR;
use super::history::members::TrackedMember;
use super::{CauseKind, MemberIdentity, ReadAt, Rebalance, Took};
use crate::assign::moves::{Moves as PlannedMoves, Owner, is_forced};
use crate::assign::{Assignor, FormerMember, GroupInput, MemberInput, TopicInput, TopicPartition};
use crate::model::{At, GroupKind, Name, PartitionTable, Wall};

/// The assignors that lagtop simulates for each rebalance, to show how many partitions they would have moved.
pub(crate) const COMPARED: [Assignor; 5] =
    [Assignor::Range, Assignor::RoundRobin, Assignor::Sticky, Assignor::CooperativeSticky, Assignor::Uniform];
/// The most members plus partitions that a group may have for lagtop to simulate other assignors on it.
const MAX_GROUP_SIZE_TO_SIMULATE: usize = 5_000;
/// The maximum age of a group's measured consume and produce rates for estimating the cost of a rebalance. Old rates
/// are needed because a group that rebalances constantly is never stable for long enough to measure new ones.
const MAX_AGE_OF_RATES_FOR_COST: Duration = Duration::from_mins(15);

/// The number of partitions that each simulated assignor would move, in the order of [`COMPARED`].
pub(crate) type Compared = [u32; COMPARED.len()];

/// What a rebalance cost: paused partitions and records that were not consumed.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Cost {
    /// The partitions that were assigned before, and that no member read during the rebalance. An eager assignor takes
    /// all partitions away first. `None` if lagtop does not know how the assignor works.
    pub paused: Option<usize>,
    /// How many partitions each assignor in [`COMPARED`] would have moved. `None` if a subscription is not known, for
    /// large groups and old rebalances, and for the second round of a cooperative rebalance, which belongs to the first
    /// round.
    pub would_move: Option<Compared>,
    /// About how many records the group did not consume because of the rebalance; `None` if the group's earlier rates
    /// are not known.
    pub not_consumed: Option<u64>,
}

impl Cost {
    /// How many partitions this assignor would have moved.
    pub(crate) fn by(&self, assignor: Assignor) -> Option<usize> {
        simulated_move_count(self.would_move, assignor)
    }
}

fn simulated_move_count(would_move: Option<Compared>, assignor: Assignor) -> Option<usize> {
    let index = COMPARED.iter().position(|compared| *compared == assignor)?;
    Some(would_move?[index] as usize)
}

/// The cost of all rebalances of the last hour.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct HourlyCost {
    pub moved: usize,
    /// The partitions that paused, summed over the rebalances.
    pub paused: usize,
    /// How many partitions each assignor in [`COMPARED`] would have moved in all; `None` if a rebalance was not
    /// simulated.
    pub would_move: Option<Compared>,
    /// About how many records the group did not consume because of the rebalances; `None` if no rates are known.
    pub not_consumed: Option<u64>,
    /// Whether `not_consumed` is a lower bound, because some rebalances have no estimate.
    pub at_least: bool,
}

impl HourlyCost {
    /// How many partitions this assignor would have moved.
    pub(crate) fn by(&self, assignor: Assignor) -> Option<usize> {
        simulated_move_count(self.would_move, assignor)
    }

    /// Sums the cost of the rebalances that began in the hour before `now`; `None` if none of them has a cost.
    pub(super) fn sum_over_last_hour<'a>(list: impl Iterator<Item = &'a Rebalance>, now: Wall) -> Option<Self> {
        let mut sum = Self { would_move: Some(Compared::default()), ..Self::default() };
        let mut any = false;
        for rebalance in list.filter(|rebalance| now.since(rebalance.began) < HOUR) {
            let Some(cost) = &rebalance.cost else { continue };
            any = true;
            sum.moved += rebalance.moves.as_ref().map_or(0, |moves| moves.moved);
            sum.paused += cost.paused.unwrap_or(0);
            if !rebalance.is_second_round() {
                let each = sum.would_move.zip(cost.would_move);
                sum.would_move = each.map(|(sum, more)| std::array::from_fn(|index| sum[index] + more[index]));
            }
            match cost.not_consumed {
                Some(records) => sum.not_consumed = Some(sum.not_consumed.unwrap_or(0) + records),
                None => sum.at_least |= cost.paused != Some(0),
            }
        }
        any.then_some(sum)
    }
}

/// A group's consume rate, produce rate and lag when it was last stable. They serve to estimate what a rebalance cost.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct Pace {
    pub at: At,
    /// The records that the group read per second.
    pub consumed: f64,
    /// The records that were written to the group's partitions per second.
    pub written: f64,
    pub lag: u64,
}

impl Pace {
    /// Estimates how many records a group did not consume because a rebalance paused some of its partitions. The
    /// estimate is capped at the group's lag plus the records produced meanwhile. `None` if the rates are too old, or
    /// the group has no partitions.
    fn records_not_consumed(&self, now: At, took: Took, (paused, total): (usize, usize)) -> Option<u64> {
        if now.since(self.at) > MAX_AGE_OF_RATES_FOR_COST || total == 0 {
            return None;
        }
        let seconds = took.known().as_secs_f64();
        let share = paused as f64 / total as f64;
        let available = self.lag as f64 + self.written * seconds;
        Some((self.consumed * seconds * share).min(available).max(0.0).round() as u64)
    }
}

/// Whether all partitions pause during a rebalance (eager), or only those that move; `None` for an unknown assignor.
fn pauses_all_partitions(kind: &GroupKind, assignor: Option<&Name>) -> Option<bool> {
    match (kind, assignor.map(Name::raw)) {
        (GroupKind::Consumer, _) | (GroupKind::Classic, Some("cooperative-sticky")) => Some(false),
        (GroupKind::Classic, Some("range" | "roundrobin" | "sticky")) => Some(true),
        _ => None,
    }
}

/// A member before the rebalance, and its partitions; `None` if they cannot be decoded.
pub(super) type FormerAssignment<'a> = (&'a MemberIdentity, Option<&'a PartitionTable>);

/// A group's members and their partitions before a rebalance and after it.
#[derive(Debug)]
pub(super) struct MembersBeforeAndAfter<'a> {
    pub before: Vec<FormerAssignment<'a>>,
    /// The members after the rebalance.
    pub after: Vec<&'a TrackedMember>,
    /// The generation or group epoch before the rebalance.
    pub generation_before: Option<i32>,
    /// The assignor of a classic group.
    pub assignor: Option<&'a Name>,
    /// Whether the rebalance only assigns the partitions that the previous cooperative round revoked.
    pub is_second_cooperative_round: bool,
}

impl MembersBeforeAndAfter<'_> {
    /// What the rebalance cost. `None` if nothing could pause, because no partition was assigned before or the group
    /// has no members now. Also `None` for groups other than plain consumer groups.
    pub(super) fn rebalance_cost(
        &self,
        rebalance: &Rebalance,
        kind: &GroupKind,
        read: ReadAt,
        pace: Option<Pace>,
    ) -> Option<Cost> {
        let assigned: usize =
            self.before.iter().filter_map(|(_, assigned)| *assigned).map(PartitionTable::partition_count).sum();
        let streams = self.assignor.is_some_and(|assignor| assignor.raw() == "stream");
        if !kind.is_consumer() || streams || assigned == 0 || self.after.is_empty() {
            return None;
        }
        // A long log has too many rebalances to compare them all.
        let recent = read.wall.is_some_and(|read| read.since(rebalance.ended) < HOUR);
        let compares =
            !self.is_second_cooperative_round && recent && assigned + self.after.len() <= MAX_GROUP_SIZE_TO_SIMULATE;
        let would_move =
            if compares { self.assignor_input().and_then(|group| simulate_assignors(&group)) } else { None };
        let moved = rebalance.moves.as_ref().map(|moves| moves.moved);
        let paused =
            pauses_all_partitions(kind, self.assignor).and_then(|all| if all { Some(assigned) } else { moved });
        let not_consumed = paused
            .and_then(|paused| pace?.records_not_consumed(read.at, rebalance.took, (paused.min(assigned), assigned)));
        Some(Cost { paused, would_move, not_consumed })
    }

    /// The group as the assignor saw it in this rebalance; `None` if a subscription is not known.
    fn assignor_input(&self) -> Option<GroupInput> {
        let mut topics = AssignorTopics::default();
        for (_, assigned) in &self.before {
            topics.add_topics_of((*assigned)?);
        }
        self.after
            .iter()
            .filter_map(|known| known.assigned.as_ref())
            .for_each(|assigned| topics.add_topics_of(assigned));
        let mut gone: Vec<Option<FormerAssignment<'_>>> = self.before.iter().copied().map(Some).collect();
        let mut members = Vec::with_capacity(self.after.len());
        for known in &self.after {
            if known.regex.as_ref().is_some_and(|regex| !regex.is_empty()) {
                return None;
            }
            // A topic without any assigned partition probably does not exist.
            let subscribed =
                known.subscription.as_ref()?.iter().filter_map(|topic| topics.index_by_name.get(topic).copied());
            let had = gone.iter_mut().find(|had| had.is_some_and(|(who, _)| who.is(&known.who))).and_then(Option::take);
            let owned = topics.indexed_partitions(had.and_then(|(_, assigned)| assigned));
            members.push(MemberInput {
                id: known.who.id.clone(),
                instance_id: known.who.instance_id.clone(),
                topics: subscribed.collect(),
                generation: if owned.is_empty() { None } else { self.generation_before },
                owned,
                ..MemberInput::default()
            });
        }
        let former = |(who, assigned): FormerAssignment<'_>| FormerMember {
            id: who.id.clone(),
            owned: topics.indexed_partitions(assigned),
        };
        let departed = gone.into_iter().flatten().map(former).collect();
        Some(GroupInput { members, departed, topics: topics.topics, ..GroupInput::default() })
    }
}

impl Rebalance {
    /// Whether this rebalance only assigned the partitions that the previous cooperative round had revoked.
    pub(crate) fn is_second_round(&self) -> bool {
        self.causes.iter().any(|cause| cause.kind == CauseKind::SecondRound)
    }
}

fn simulate_assignors(group: &GroupInput) -> Option<Compared> {
    let mut all = Compared::default();
    for (moves, assignor) in all.iter_mut().zip(COMPARED) {
        let planned = PlannedMoves::between(group, &assignor.assign(group).ok()?);
        // A cooperative assignor first takes a partition away, and assigns it in the next round.
        let stays = |(partition, owner): &&(TopicPartition, Owner)| !is_forced(group, *owner, partition.topic);
        let withheld = planned.released.iter().filter(stays).count();
        *moves = u32::try_from(planned.count() + withheld).ok()?;
    }
    Some(all)
}

/// The topics of a group as input for an assignor. A topic's partition count comes from the highest partition that was
/// assigned before the rebalance or after it.
#[derive(Default)]
struct AssignorTopics {
    index_by_name: BTreeMap<Name, u32>,
    topics: Vec<TopicInput>,
}

impl AssignorTopics {
    fn add_topics_of(&mut self, assigned: &PartitionTable) {
        for (topic, partitions) in assigned.iter() {
            let count = partitions.iter().filter_map(|number| u32::try_from(*number).ok()).max().map(|most| most + 1);
            let next = self.topics.len() as u32;
            let index = *self.index_by_name.entry(topic.clone()).or_insert(next);
            if index == next {
                self.topics.push(TopicInput { name: topic.clone(), ..TopicInput::default() });
            }
            let known = &mut self.topics[index as usize].partitions;
            *known = (*known).max(count);
        }
    }

    fn indexed_partitions(&self, assigned: Option<&PartitionTable>) -> Vec<TopicPartition> {
        let assigned = assigned.into_iter().flat_map(PartitionTable::iter);
        let assigned = assigned.filter_map(|(topic, numbers)| Some((*self.index_by_name.get(topic)?, numbers)));
        let each = assigned.flat_map(|(topic, numbers)| {
            let numbers = numbers.iter().filter_map(|number| u32::try_from(*number).ok());
            numbers.map(move |partition| TopicPartition { topic, partition })
        });
        each.collect()
    }
}
