//! What an assignment cures, and what remains. One partition that no member can read makes every assignment's drain time
//! "never", however much it does for the others. So changes are judged by the partitions that can be cured.
//!
//! For example, members read 20/s. One has orders-41 at 32/s and three quiet partitions, and another is at 168 %. A plan
//! that leaves orders-41 alone and relieves the second member cures 7 of the 8 late partitions. orders-41 remains, and
//! grows by 12/s.

use std::time::Duration;

use super::WORTHWHILE;
use crate::assign::by_rate::{HotPartition, USABLE};
use crate::assign::{GroupInput, TopicPartition};
use crate::evidence::{Drain, MemberForecast};
use crate::model::Name;
use crate::model::figures::{and_more, plural, rate};
use crate::plan::forecast::Pace;
use crate::plan::forecast::solver::{Solved, Solver};
use crate::tuning::HOT;

/// A partition that does catch up is planned apart if it takes this many times as long as the next one.
const MUCH_LONGER: f64 = 2.0;

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Cure {
    /// When all partitions but the hot ones have caught up. Without a hot partition, this is the group's drain time.
    pub curable: Drain,
    /// `None` if the late partitions catch up together, or none of them does.
    pub partial: Option<PartialCure>,
}

/// Some late partitions catch up, and others never do or take much longer.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PartialCure {
    /// The partitions that have a backlog now, or are on an overloaded member.
    pub late: usize,
    /// How many of them catch up, and when the last one does.
    pub cured: usize,
    pub time: MemberForecast,
    pub remainder: Remainder,
}

/// The partitions that stay behind.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Remainder {
    /// The busiest of them.
    pub topic: Name,
    pub partition: u32,
    pub partitions: usize,
    /// How many of them would catch up if nothing changed.
    pub harmed: usize,
    pub fate: Fate,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Fate {
    Takes(Duration),
    Grows { per_second: f64, limit: Limit },
}

/// Why the busiest partition of a remainder grows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Limit {
    /// Its member has too much to read, and another assignment or more members could change that.
    Member,
    /// No member can read it, and it gets much more than the others of its topic.
    HotKeys,
    /// No member can read it, and the others of its topic have no room for its keys.
    TooFewPartitions,
}

/// The partitions that no member reads in time even if it has no other, sorted. Those that catch up in the end
/// count only if they stand out: a backlog that is large everywhere is for all members to share. No member reads
/// a partition faster than its `own_limit`.
pub(in crate::plan) fn hot_partitions(
    group: &GroupInput,
    pace: &Pace,
    own_limit: impl Fn(TopicPartition) -> Option<f64>,
    within: Duration,
) -> Vec<HotPartition> {
    let mut alone = Vec::new();
    for (topic, fastest) in (0..).zip(fastest_subscribers(group, pace)) {
        let Some(fastest) = fastest else { continue };
        for partition in (0..group.topics[topic as usize].count()).map(|partition| TopicPartition { topic, partition })
        {
            let (backlog, input) = (pace.backlog(partition), pace.written(partition).unwrap_or(0.0));
            if backlog > 0 {
                let speed = own_limit(partition).map_or(fastest, |limit| limit.min(fastest));
                let seconds = match Drain::of(backlog as f64, speed, input) {
                    Drain::In(time) => time.as_secs_f64(),
                    _ => f64::INFINITY,
                };
                alone.push(HotPartition { partition, seconds });
            }
        }
    }
    alone.sort_by(|a, b| b.seconds.total_cmp(&a.seconds));
    let hopeless = alone.partition_point(|hot| hot.seconds.is_infinite());
    let ends_hot_ones = |count: &usize| {
        let (last, next) = (alone[count - 1].seconds, alone.get(*count).map_or(0.0, |next| next.seconds));
        last > within.as_secs_f64() && last >= MUCH_LONGER * next
    };
    // Each needs a member of its own, and the other partitions need one, too.
    let most = alone.len().min(group.members.len().saturating_sub(1));
    alone.truncate((hopeless + 1..=most).rfind(ends_hot_ones).unwrap_or(hopeless));
    alone.sort_unstable_by_key(|hot| hot.partition);
    alone
}

/// For each topic, the capacity of the fastest member that subscribes to it.
fn fastest_subscribers(group: &GroupInput, pace: &Pace) -> Vec<Option<f64>> {
    let mut fastest = vec![None; group.topics.len()];
    for (member, capacity) in group.members.iter().zip(pace.capacities(group)) {
        for topic in &member.topics {
            if capacity > fastest[*topic as usize] {
                fastest[*topic as usize] = capacity;
            }
        }
    }
    fastest
}

impl Solver<'_> {
    fn hot_seconds(&self, partition: TopicPartition) -> Option<f64> {
        let index = self.hot().binary_search_by_key(&partition, |hot| hot.partition).ok()?;
        Some(self.hot()[index].seconds)
    }

    pub(super) fn is_hot(&self, partition: TopicPartition) -> bool {
        self.hot_seconds(partition).is_some()
    }

    fn is_hopeless(&self, partition: TopicPartition) -> bool {
        self.hot_seconds(partition).is_some_and(f64::is_infinite)
    }

    /// Those that have anything to read. The others cannot be late, whoever owns them.
    fn active<'p>(&'p self, partitions: &'p [TopicPartition]) -> impl Iterator<Item = TopicPartition> + Clone + 'p {
        let is_active = |tp: &TopicPartition| self.pace.backlog(*tp) > 0 || self.pace.written(*tp) > Some(0.0);
        partitions.iter().copied().filter(is_active)
    }

    /// The partitions that are late if their member is. Beside a partition with a limit of its own, the others keep up.
    fn late_with<'s>(
        &'s self,
        solved: &'s Solved<'_>,
        member: usize,
    ) -> impl Iterator<Item = TopicPartition> + Clone + 's {
        let shares_fate = solved.held_by_limits.binary_search(&member).is_err();
        self.active(&solved.assignment.members[member]).filter(move |tp| shares_fate || self.pace.backlog(*tp) > 0)
    }

    /// Whether no other assignment could do more for the partitions of a member: it has one hot partition, or only
    /// partitions that never catch up, or only their own limits hold them back.
    fn is_set_aside(&self, solved: &Solved<'_>, member: usize) -> bool {
        if solved.held_by_limits.binary_search(&member).is_ok() {
            return true;
        }
        if self.hot().is_empty() {
            return false;
        }
        let mut active = self.active(&solved.assignment.members[member]);
        match active.clone().count() {
            0 => false,
            1 => active.all(|partition| self.is_hot(partition)),
            _ => active.all(|partition| self.is_hopeless(partition)),
        }
    }

    /// For each member, when the partitions that can be cured have caught up, with the pause of the rebalance.
    pub(in crate::plan) fn curable_drains<'s>(&'s self, solved: &'s Solved<'_>) -> impl Iterator<Item = Drain> + 's {
        solved.forecast.members.iter().enumerate().map(|(member, forecast)| {
            if self.is_set_aside(solved, member) { Drain::Done } else { self.with_pause(solved, forecast.drain) }
        })
    }

    fn with_pause(&self, solved: &Solved<'_>, drain: Drain) -> Drain {
        match (drain, self.pace.rebalance) {
            (Drain::In(time), Some(pause)) if solved.moves.count() > 0 => Drain::In(time.saturating_add(pause)),
            _ => drain,
        }
    }

    /// For each member, whether it has capacity to spare, also if it gets no backlog. Unknown capacities do not object, and
    /// neither does a member that is set aside.
    pub(super) fn headroom<'s>(&'s self, solved: &'s Solved<'_>) -> impl Iterator<Item = bool> + 's {
        let pace = self.pace_for(solved);
        let members = solved.assignment.members.iter().zip(pace.capacities(&solved.asked));
        members.enumerate().map(move |(member, (partitions, capacity))| {
            let input: f64 = partitions.iter().filter_map(|tp| pace.written(*tp)).sum();
            capacity.is_none_or(|capacity| input <= USABLE * capacity + 1e-9) || self.is_set_aside(solved, member)
        })
    }

    pub(in crate::plan) fn has_headroom(&self, solved: &Solved<'_>) -> bool {
        self.headroom(solved).all(|has_headroom| has_headroom)
    }

    /// The partitions that never catch up under an assignment, sorted.
    pub(in crate::plan) fn growing_partitions(&self, solved: &Solved<'_>) -> Vec<TopicPartition> {
        let overloaded =
            solved.forecast.members.iter().enumerate().filter(|(_, forecast)| forecast.drain == Drain::Never);
        let mut growing: Vec<_> = overloaded.flat_map(|(member, _)| self.late_with(solved, member)).collect();
        growing.sort_unstable();
        growing
    }

    pub(in crate::plan) fn cure(&self, solved: &Solved<'_>) -> Cure {
        let whole = solved.drain();
        let may_have_parts = whole == Drain::Never || (matches!(whole, Drain::In(_)) && !self.hot().is_empty());
        // A partition without an owner is in no member's forecast.
        if !may_have_parts || !self.is_by_rate || solved.forecast.unheld.is_some() {
            return Cure { curable: whole, partial: None };
        }
        Cure { curable: latest(self.curable_drains(solved)), partial: self.partial_cure(solved) }
    }

    fn partial_cure(&self, solved: &Solved<'_>) -> Option<PartialCure> {
        let is_growing_now = |partition: &TopicPartition| self.growing_now().binary_search(partition).is_ok();
        let is_late = |partition: &TopicPartition| self.pace.backlog(*partition) > 0 || is_growing_now(partition);
        let (mut cured, mut time) = (0, MemberForecast { drain: Drain::Done, assumed: false });
        let mut behind = Vec::new();
        for (member, partitions) in solved.assignment.members.iter().enumerate() {
            let forecast = solved.forecast.members[member];
            if forecast.drain == Drain::Never || self.is_set_aside(solved, member) {
                behind.push(member);
            } else {
                cured += self.active(partitions).filter(is_late).count();
                time.drain = latest([time.drain, self.with_pause(solved, forecast.drain)].into_iter());
                time.assumed |= forecast.assumed;
            }
        }
        if cured == 0 {
            return None;
        }
        let remaining = behind.iter().flat_map(|member| self.late_with(solved, *member));
        let input = |partition: &TopicPartition| self.pace.written(*partition).unwrap_or(0.0);
        let busiest = remaining
            .clone()
            .max_by(|a, b| self.is_hopeless(*a).cmp(&self.is_hopeless(*b)).then(input(a).total_cmp(&input(b))))?;
        let fate = match solved.drain() {
            Drain::In(whole) if time.drain == Drain::In(whole) => return None,
            Drain::In(whole) => Fate::Takes(whole),
            _ => Fate::Grows { per_second: self.growth(solved, &behind, busiest), limit: self.limit(busiest) },
        };
        let growing = self.growing_partitions(solved);
        let harmed = growing.iter().filter(|partition| !is_growing_now(partition) && !self.is_hot(**partition)).count();
        let remainder = Remainder {
            topic: solved.asked.topics[busiest.topic as usize].name.clone(),
            partition: busiest.partition,
            partitions: if growing.is_empty() { remaining.clone().count() } else { growing.len() },
            harmed,
            fate,
        };
        Some(PartialCure { late: cured + remaining.filter(is_late).count(), cured, time, remainder })
    }

    /// The records per second that these members receive beyond their capacities, as records of `busiest`.
    fn growth(&self, solved: &Solved<'_>, members: &[usize], busiest: TopicPartition) -> f64 {
        let pace = self.pace_for(solved);
        let capacities: Vec<Option<f64>> = pace.capacities(&solved.asked).collect();
        let excess = |member: &usize| {
            let input: f64 = solved.assignment.members[*member].iter().filter_map(|tp| pace.written(*tp)).sum();
            (input - capacities[*member].unwrap_or(input)).max(0.0)
        };
        // A weighted pace counts records of the cheapest topic.
        let cost = match &self.costs {
            Some(costs) if !solved.is_unchanged() => costs[busiest.topic as usize],
            _ => 1.0,
        };
        members.iter().map(excess).sum::<f64>() / cost
    }

    fn limit(&self, partition: TopicPartition) -> Limit {
        if !self.is_hopeless(partition) {
            return Limit::Member;
        }
        let inputs = &self.pace.written[partition.topic as usize];
        let input = self.pace.written(partition).unwrap_or(0.0);
        let others = inputs.iter().flatten().sum::<f64>() - input;
        let stands_out = inputs.len() > 1 && input * (inputs.len() - 1) as f64 > HOT * others;
        if stands_out { Limit::HotKeys } else { Limit::TooFewPartitions }
    }
}

/// The drain time of members that must all catch up.
pub(in crate::plan) fn latest(drains: impl Iterator<Item = Drain>) -> Drain {
    let order = |drain: &Drain| match *drain {
        Drain::Done => (0, Duration::ZERO),
        Drain::In(time) => (1, time),
        Drain::Unknown | Drain::None(_) => (2, Duration::ZERO),
        Drain::Never => (3, Duration::ZERO),
    };
    drains.max_by_key(order).unwrap_or(Drain::Done)
}

/// Whether there is no backlog left after this time.
pub(super) fn is_within(drain: Drain, within: Duration) -> bool {
    drain == Drain::Done || matches!(drain, Drain::In(time) if time <= within)
}

impl Cure {
    /// Whether it is worth a rebalance for the part that it cures, even if the group as a whole is no better off.
    pub(in crate::plan) fn gains_in_part(&self, now: &Self, growing_now: usize, within: Duration) -> bool {
        let Some(partial) = &self.partial else { return false };
        match (now.curable, self.curable) {
            (now, _) if is_within(now, within) => false,
            (Drain::In(now), Drain::In(then)) => then <= within || then < now.mul_f64(WORTHWHILE),
            (Drain::In(_) | Drain::Never, Drain::Done) | (Drain::Never, Drain::In(_)) => true,
            // An assignor that is blind to load cures some partitions by luck, and makes as many others late.
            (Drain::Never, Drain::Never) => {
                let Remainder { partitions, harmed, .. } = partial.remainder;
                harmed == 0 && partitions < growing_now && is_within(partial.time.drain, within)
            }
            _ => false,
        }
    }
}

impl PartialCure {
    /// Such as `7 of 8 late partitions catch up in 9m`.
    pub(crate) fn cured_words(&self) -> String {
        let verb = if self.cured == 1 { "catches" } else { "catch" };
        format!("{} of {} {verb} up in {}", self.cured, plural(self.late, "late partition"), self.time)
    }
}

impl Remainder {
    /// Such as `orders-41`, or `orders-41 and 3 more`.
    pub(crate) fn names(&self) -> String {
        format!("{}-{}{}", self.topic, self.partition, and_more(self.partitions - 1))
    }

    /// What becomes of them, such as `still grows by 12/s`.
    pub(crate) fn fate_words(&self) -> String {
        let ending = if self.partitions == 1 { "s" } else { "" };
        match self.fate {
            Fate::Takes(time) => format!("take{ending} {}", Drain::In(time)),
            Fate::Grows { per_second, .. } if self.harmed > 0 => format!("grow{ending} by {}", rate(per_second)),
            Fate::Grows { per_second, .. } => format!("still grow{ending} by {}", rate(per_second)),
        }
    }
}

impl std::fmt::Display for PartialCure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}; {} {}", self.cured_words(), self.remainder.names(), self.remainder.fate_words())
    }
}
