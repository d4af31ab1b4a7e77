//! What a rebalance cost: the partitions that paused, the records that were not consumed meanwhile, and the partitions
//! that other assignors would have moved.
//!
//! The assignors run with the owners before the rebalance, and with the members after it. Racks are left out.

use std::collections::BTreeMap;
use std::time::Duration;

use super::cause::CauseKind;
use super::frequency::HOUR;
use super::history::group::ReadAt;
use super::history::members::TrackedMember;
use super::rebalance::{MemberIdentity, Rebalance, Took};
use crate::assign::moves::{Moves as Planned, Owner, is_forced};
use crate::assign::{Assignor, FormerMember, GroupInput, MemberInput, TopicInput, TopicPartition};
use crate::model::{At, GroupKind, Name, PartitionTable, Wall};

/// The assignors that a rebalance is compared with.
pub const COMPARED: [Assignor; 5] =
    [Assignor::Range, Assignor::RoundRobin, Assignor::Sticky, Assignor::CooperativeSticky, Assignor::Uniform];
/// Larger groups are not compared. This is the number of members and partitions together.
const LARGEST: usize = 5_000;
/// How long a pace is good for. During a storm there is no time to measure another one.
const RECENT: Duration = Duration::from_secs(900);

/// How many partitions each of [`COMPARED`] moves.
pub type Compared = [u32; COMPARED.len()];

/// What a rebalance cost.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Cost {
    /// The partitions that were assigned before, and that no member read during the rebalance. An eager assignor takes
    /// all partitions away first. `None` if lagtop does not know how the assignor works.
    pub paused: Option<usize>,
    /// `None` if a subscription is not known, for large groups and old rebalances, and for the second round of a
    /// cooperative rebalance, which belongs to the first.
    pub would_move: Option<Compared>,
    /// About how many records the group did not consume because of it. `None` if its rates before are not known.
    pub not_consumed: Option<u64>,
}

impl Cost {
    /// How many partitions this assignor would have moved.
    pub fn by(&self, assignor: Assignor) -> Option<usize> {
        by(self.would_move, assignor)
    }
}

fn by(would_move: Option<Compared>, assignor: Assignor) -> Option<usize> {
    let place = COMPARED.iter().position(|compared| *compared == assignor)?;
    Some(would_move?[place] as usize)
}

/// The cost of all rebalances of the last hour.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct HourlyCost {
    pub moved: usize,
    /// The partitions that paused, summed over the rebalances.
    pub paused: usize,
    /// `None` if one of them was not compared.
    pub would_move: Option<Compared>,
    /// `None` if no rates are known.
    pub not_consumed: Option<u64>,
    /// Whether `not_consumed` leaves out some of them.
    pub at_least: bool,
}

impl HourlyCost {
    /// How many partitions this assignor would have moved.
    pub fn by(&self, assignor: Assignor) -> Option<usize> {
        by(self.would_move, assignor)
    }

    /// `None` if no partition paused or moved.
    pub(super) fn of<'a>(list: impl Iterator<Item = &'a Rebalance>, now: Wall) -> Option<Self> {
        let mut sum = Self { would_move: Some(Compared::default()), ..Self::default() };
        let mut any = false;
        for rebalance in list.filter(|rebalance| now.since(rebalance.began) < HOUR) {
            let Some(cost) = &rebalance.cost else { continue };
            any = true;
            sum.moved += rebalance.moves.as_ref().map_or(0, |moves| moves.moved);
            sum.paused += cost.paused.unwrap_or(0);
            if !rebalance.is_second_round() {
                let each = sum.would_move.zip(cost.would_move);
                sum.would_move = each.map(|(sum, more)| std::array::from_fn(|place| sum[place] + more[place]));
            }
            match cost.not_consumed {
                Some(records) => sum.not_consumed = Some(sum.not_consumed.unwrap_or(0) + records),
                None => sum.at_least |= cost.paused != Some(0),
            }
        }
        any.then_some(sum)
    }
}

/// How fast a group consumed when it was last at rest.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Pace {
    pub at: At,
    /// Records per second.
    pub consumed: f64,
    pub written: f64,
    pub lag: u64,
}

impl Pace {
    /// About how many records a group did not consume while `paused` of its `of` partitions paused. It cannot have
    /// consumed more than its lag and what arrived meanwhile.
    fn not_consumed(&self, now: At, took: Took, (paused, of): (usize, usize)) -> Option<u64> {
        if now.since(self.at) > RECENT || of == 0 {
            return None;
        }
        let seconds = took.known().as_secs_f64();
        let share = paused as f64 / of as f64;
        let there = self.lag as f64 + self.written * seconds;
        Some((self.consumed * seconds * share).min(there).max(0.0).round() as u64)
    }
}

/// Whether all partitions pause during a rebalance, or only those that move.
fn pauses_all(kind: &GroupKind, assignor: Option<&Name>) -> Option<bool> {
    match (kind, assignor.map(Name::raw)) {
        (GroupKind::Consumer, _) | (GroupKind::Classic, Some("cooperative-sticky")) => Some(false),
        (GroupKind::Classic, Some("range" | "roundrobin" | "sticky")) => Some(true),
        _ => None,
    }
}

/// A member before the rebalance, and its partitions; `None` if they cannot be decoded.
pub(super) type Had<'a> = (&'a MemberIdentity, Option<&'a PartitionTable>);

/// The members before a rebalance and after it.
#[derive(Debug)]
pub(super) struct Change<'a> {
    pub before: Vec<Had<'a>>,
    pub now: Vec<&'a TrackedMember>,
    /// The generation before.
    pub generation: Option<i32>,

    /// The assignor of a classic group.
    pub assignor: Option<&'a Name>,
    /// Whether it follows from the partitions that a cooperative rebalance took away.
    pub second_round: bool,
}

impl Change<'_> {
    /// `None` if no partition was assigned before, or if the group has no members now. Then nothing could pause.
    pub(super) fn cost(&self, of: &Rebalance, kind: &GroupKind, read: ReadAt, pace: Option<Pace>) -> Option<Cost> {
        let held: usize = self.before.iter().filter_map(|(_, held)| *held).map(PartitionTable::partition_count).sum();
        let streams = self.assignor.is_some_and(|assignor| assignor.raw() == "stream");
        if !kind.is_consumer() || streams || held == 0 || self.now.is_empty() {
            return None;
        }
        // A long log has too many rebalances to compare them all.
        let recent = read.wall.is_some_and(|read| read.since(of.ended) < HOUR);
        let compares = !self.second_round && recent && held + self.now.len() <= LARGEST;
        let would_move = if compares { self.group().and_then(|group| would_move(&group)) } else { None };
        let moved = of.moves.as_ref().map(|moves| moves.moved);
        let paused = pauses_all(kind, self.assignor).and_then(|all| if all { Some(held) } else { moved });
        let not_consumed = paused.and_then(|paused| pace?.not_consumed(read.at, of.took, (paused.min(held), held)));
        Some(Cost { paused, would_move, not_consumed })
    }

    /// The group as an assignor saw it; `None` if a subscription is not known.
    fn group(&self) -> Option<GroupInput> {
        let mut topics = Topics::default();
        for (_, held) in &self.before {
            topics.extend((*held)?);
        }
        self.now.iter().filter_map(|known| known.held.as_ref()).for_each(|held| topics.extend(held));
        let mut gone: Vec<Option<Had<'_>>> = self.before.iter().copied().map(Some).collect();
        let mut members = Vec::with_capacity(self.now.len());
        for known in &self.now {
            if known.regex.as_ref().is_some_and(|regex| !regex.is_empty()) {
                return None;
            }
            // A topic without any assigned partition probably does not exist.
            let subscribed = known.subscription.as_ref()?.iter().filter_map(|topic| topics.places.get(topic).copied());
            let had = gone.iter_mut().find(|had| had.is_some_and(|(who, _)| who.is(&known.who))).and_then(Option::take);
            let owned = topics.owned(had.and_then(|(_, held)| held));
            members.push(MemberInput {
                id: known.who.id.clone(),
                instance_id: known.who.instance_id.clone(),
                topics: subscribed.collect(),
                generation: self.generation.filter(|_| !owned.is_empty()),
                owned,
                ..MemberInput::default()
            });
        }
        let former = |(who, held): Had<'_>| FormerMember { id: who.id.clone(), owned: topics.owned(held) };
        let departed = gone.into_iter().flatten().map(former).collect();
        Some(GroupInput { members, departed, topics: topics.inputs, ..GroupInput::default() })
    }
}

impl Rebalance {
    /// Whether it followed from the partitions that a cooperative rebalance had taken away.
    pub fn is_second_round(&self) -> bool {
        self.causes.iter().any(|cause| cause.kind == CauseKind::SecondRound)
    }
}

fn would_move(group: &GroupInput) -> Option<Compared> {
    let mut all = Compared::default();
    for (moves, assignor) in all.iter_mut().zip(COMPARED) {
        let planned = Planned::between(group, &assignor.assign(group).ok()?);
        // A cooperative assignor first takes a partition away, and assigns it in the next round.
        let stays = |(partition, owner): &&(TopicPartition, Owner)| !is_forced(group, *owner, partition.topic);
        let withheld = planned.released.iter().filter(stays).count();
        *moves = u32::try_from(planned.count() + withheld).ok()?;
    }
    Some(all)
}

/// The topics of a group. Each has as many partitions as were assigned before or are now.
#[derive(Default)]
struct Topics {
    places: BTreeMap<Name, u32>,
    inputs: Vec<TopicInput>,
}

impl Topics {
    fn extend(&mut self, held: &PartitionTable) {
        for (topic, partitions) in held.iter() {
            let count = partitions.iter().filter_map(|number| u32::try_from(*number).ok()).max().map(|most| most + 1);
            let next = self.inputs.len() as u32;
            let place = *self.places.entry(topic.clone()).or_insert(next);
            if place == next {
                self.inputs.push(TopicInput { name: topic.clone(), ..TopicInput::default() });
            }
            let known = &mut self.inputs[place as usize].partitions;
            *known = (*known).max(count);
        }
    }

    fn owned(&self, held: Option<&PartitionTable>) -> Vec<TopicPartition> {
        let held = held.into_iter().flat_map(PartitionTable::iter);
        let held = held.filter_map(|(topic, numbers)| Some((*self.places.get(topic)?, numbers)));
        let each = held.flat_map(|(topic, numbers)| {
            let numbers = numbers.iter().filter_map(|number| u32::try_from(*number).ok());
            numbers.map(move |partition| TopicPartition { topic, partition })
        });
        each.collect()
    }
}
