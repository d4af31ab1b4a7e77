//! How many members a group needs for its lag to fall, or to be gone in time.

use std::time::Duration;

use super::Basis;
use super::change::Choice;
use super::options::WORTHWHILE;
use super::solver::Solver;
use crate::assign::{Assignor, Protocol, TopicPartition};
use crate::health::Drain;
use crate::model::{GroupKind, Name};
use crate::monitor::advice::Needed;
use crate::monitor::view::GroupView;

/// A built-in assignor is blind to load, so one more member can be worse. This many numbers are tried one by one.
const TRIED_IN_TURN: usize = 16;

/// What a number of members must achieve.
#[derive(Clone, Copy)]
struct Goal {
    within: Duration,
    needs_headroom: bool,
}

impl Basis {
    /// The numbers of members that would be enough, if the group's own assignor deals them their partitions. `None` if
    /// the rates or the capacities of its members are not known.
    ///
    /// The numbers leave headroom, unless the partitions allow no number that does.
    pub fn needed(&self, within: Duration) -> Option<Needed> {
        if self.assigns_tasks() {
            // Like range, a task keeps partitions with the same number together.
            let by_range = Self { assignor: Some(Assignor::Range.name().into()), ..self.clone() };
            return by_range.needed(within).filter(|needed| needed.to_fall.is_some());
        }
        let solver = Solver::new(self, None).draining_within(within);
        Some(solver.needed(self.own_assignor().unwrap_or_default())?.0)
    }

    /// More members than this have nothing to do.
    pub(super) fn readable_partitions(&self) -> usize {
        let read = |topic: &u32| self.input.members.iter().any(|member| member.topics.contains(topic));
        let topics = (0..self.input.topics.len() as u32).filter(read);
        topics.map(|topic| self.input.topics[topic as usize].count() as usize).sum()
    }
}

impl GroupView {
    /// The most members that can get a partition, also of a group that is packed or scaled to zero. `None` if its members
    /// share partitions, or get whole tasks.
    pub(crate) fn max_members(&self) -> Option<usize> {
        let name = self.assignor.as_ref().map(Name::raw);
        let protocol = match self.kind {
            GroupKind::Classic if name != Some("stream") => Protocol::Classic,
            GroupKind::Consumer => Protocol::Consumer,
            _ => return None,
        };
        let mut subscriptions: Vec<_> = self.member_summaries().map(|member| member.subscription).collect();
        subscriptions.dedup();
        let is_read = |topic: &Name| subscriptions.iter().any(|it| it.is_none_or(|topics| topics.contains(topic)));
        let topics = self.topic_summaries();
        let sizes = topics.iter().filter(|it| subscriptions.is_empty() || is_read(&it.name)).map(|it| it.partitions);
        // A group that is scaled to zero shows no assignor, and the sum would allow idle pods under range.
        if name.is_none_or(str::is_empty) && sizes.clone().count() > 1 {
            return None;
        }
        let is_range = name.and_then(|name| Assignor::of_group(protocol, name)).is_some_and(Assignor::is_range);
        if is_range && subscriptions.len() <= 1 { sizes.max() } else { sizes.reduce(|a, b| a + b) }
    }
}

impl Solver<'_> {
    /// The member counts for an assignor, and the one to advise. `None` without rates.
    pub(super) fn needed(&self, assignor: Assignor) -> Option<(Needed, Option<usize>)> {
        self.least_members(self.within)?;
        let members = self.fewest_in_time(assignor, usize::MAX).or_else(|| self.fewest_near_best(assignor));
        let is_in_time =
            |members: &usize| self.drain_with(assignor, *members).is_some_and(|(time, _)| time <= self.within);
        let falls = Goal { within: Duration::MAX, needs_headroom: true };
        let needed = Needed {
            to_fall: members.and_then(|members| self.fewest(assignor, falls, members - 1)).or(members),
            in_time: members.filter(is_in_time),
            most: self.basis.readable_partitions(),
        };
        Some((needed, members))
    }

    /// The change to this many members, or else to the most that can work. `None` if the group has that many.
    pub(super) fn scale_out(&self, assignor: Assignor, members: Option<usize>) -> Option<Choice> {
        let members = members.unwrap_or_else(|| self.basis.most_members(assignor, self.within));
        let more_members = members.saturating_sub(self.basis.input.members.len());
        (more_members > 0).then_some(Choice { assignor, more_members })
    }

    /// Runs an assignor on more members. Returns the drain time if there is one, and whether all have headroom.
    pub(super) fn drain_with(&self, assignor: Assignor, members: usize) -> Option<(Duration, bool)> {
        let solved = self.solve(&self.scale_out(assignor, Some(members))?.question()).ok()?;
        let time = match solved.drain() {
            Drain::Done => Duration::ZERO,
            Drain::In(time) => time,
            Drain::Never | Drain::None(_) | Drain::Unknown => return None,
        };
        Some((time, self.has_headroom(&solved)))
    }

    /// The fewest members, more than there are and at most `most`, with which the lag is gone in time.
    pub(super) fn fewest_in_time(&self, assignor: Assignor, most: usize) -> Option<usize> {
        self.fewest(assignor, Goal { within: self.within, needs_headroom: true }, most)
    }

    /// The fewest members that do about as well as one for each partition. One large backlog can make every count late,
    /// and one busy partition can leave every count without headroom.
    fn fewest_near_best(&self, assignor: Assignor) -> Option<usize> {
        let most = self.basis.most_members(assignor, self.within);
        let (best, needs_headroom) = self.drain_with(assignor, most)?;
        // Half of a marked gain, so that the smaller count does not give one away.
        let near_best = best.div_f64(f64::midpoint(WORTHWHILE, 1.0));
        self.fewest(assignor, Goal { within: near_best.max(self.within), needs_headroom }, most).or(Some(most))
    }

    /// Fewer members than this cannot be enough, however even their partitions are. `None` without rates.
    fn least_members(&self, within: Duration) -> Option<usize> {
        let capacity = self.fastest();
        if capacity <= 0.0 || self.pace.none.is_some() || !self.basis.knows_input() {
            return None;
        }
        let input: f64 = self.inputs().iter().sum();
        let owned = self.basis.input.members.iter().flat_map(|member| &member.owned);
        let backlog: f64 = owned.map(|tp| self.pace.backlog(*tp) as f64).sum();
        Some(((input + backlog / within.as_secs_f64().max(1.0)) / capacity).ceil() as usize)
    }

    /// The write rates of the partitions that members can get, the highest first.
    fn inputs(&self) -> Vec<f64> {
        let group = &self.basis.input;
        let topics =
            (0..).zip(&group.topics).filter(|(topic, _)| group.members.iter().any(|it| it.topics.contains(topic)));
        let partitions =
            topics.flat_map(|(topic, it)| (0..it.count()).map(move |partition| TopicPartition { topic, partition }));
        let mut inputs: Vec<f64> = partitions.filter_map(|tp| self.pace.written(tp)).collect();
        inputs.sort_unstable_by(|a, b| b.total_cmp(a));
        inputs
    }

    /// The highest capacity of a member, also of one that is added.
    fn fastest(&self) -> f64 {
        self.pace.capacities(&self.basis.input).flatten().chain(self.pace.typical()).fold(0.0, f64::max)
    }

    /// The smallest number of members that reaches a goal. After [`TRIED_IN_TURN`], it looks further and further ahead,
    /// and then between the last two numbers.
    fn fewest(&self, assignor: Assignor, goal: Goal, most: usize) -> Option<usize> {
        let (inputs, fastest) = (self.inputs(), self.fastest());
        let reaches_goal = |(time, has_headroom)| time <= goal.within && (has_headroom || !goal.needs_headroom);
        let is_enough = |members: usize| {
            least_peak_input(&inputs, members) <= fastest
                && self.drain_with(assignor, members).is_some_and(reaches_goal)
        };
        let most = most.min(self.basis.most_members(assignor, self.within));
        let first = self.least_members(goal.within)?.max(self.basis.input.members.len() + 1);
        let in_turn = if assignor.is_built_in() { TRIED_IN_TURN } else { 0 };
        let (mut under, mut step) = (most.min(first.saturating_add(in_turn)), 1);
        if let Some(members) = (first..=under).find(|members| is_enough(*members)) {
            return Some(members);
        }
        while under < most {
            let next = (under + step).min(most);
            if !is_enough(next) {
                (under, step) = (next, 2 * step);
                continue;
            }
            let mut over = next;
            while over - under > 1 {
                let middle = usize::midpoint(under, over);
                if is_enough(middle) { over = middle } else { under = middle }
            }
            return Some(over);
        }
        None
    }
}

/// Under any assignment, some member gets at least this input. By the pigeonhole principle, one has k + 1 of the
/// k × `members` + 1 busiest partitions. `inputs` descend.
fn least_peak_input(inputs: &[f64], members: usize) -> f64 {
    let lasts = (0..inputs.len()).step_by(members.max(1));
    lasts.enumerate().map(|(k, last)| inputs[last - k..=last].iter().sum()).fold(0.0, f64::max)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_assignment_has_a_lower_peak_input_than_the_bound() {
        assert_eq!([2, 3, 5].map(|members| least_peak_input(&[4.0; 5], members) as u32), [12, 8, 4]);
        let mut random = fastrand::Rng::with_seed(1);
        for _ in 0..200 {
            let mut inputs: Vec<f64> = (0..random.usize(1..7)).map(|_| f64::from(random.u8(..20))).collect();
            inputs.sort_unstable_by(|a, b| b.total_cmp(a));
            let members = random.usize(1..4);
            for assignment in 0..members.pow(inputs.len() as u32) {
                let mut loads = vec![0.0; members];
                (0..).zip(&inputs).for_each(|(digit, input)| loads[assignment / members.pow(digit) % members] += input);
                assert!(loads.iter().any(|load| *load >= least_peak_input(&inputs, members)), "{inputs:?} {members}");
            }
        }
    }
}
