//! How many members a group needs for its lag to fall, or to be gone in time.

use std::ops::RangeInclusive;
use std::time::Duration;

use super::solver::Solver;
use super::{Basis, Question};
use crate::assign::{Assignor, Protocol, TopicPartition};
use crate::health::Drain;
use crate::model::{GroupKind, Name};
use crate::monitor::advice::{Needed, USABLE_CAPACITY};
use crate::monitor::view::GroupView;

/// Under range, more members can be worse. So this many numbers of members are tried one by one.
const TRIED_IN_TURN: usize = 16;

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
        let (solver, assignor) =
            (Solver::new(self, None).draining_within(within), self.own_assignor().unwrap_or_default());
        let cautious = solver.with_capacity(USABLE_CAPACITY).needed(assignor, within)?;
        if cautious.in_time.is_some() {
            return Some(cautious);
        }
        let Needed { to_fall, in_time, most } = solver.needed(assignor, within)?;
        Some(Needed { to_fall: cautious.to_fall.or(to_fall.and(Some(most))), in_time: in_time.and(Some(most)), most })
    }

    /// More members than this have nothing to do.
    pub(super) fn readable_partitions(&self) -> usize {
        let read = |topic: &u32| self.input.members.iter().any(|member| member.topics.contains(topic));
        let topics = (0..self.input.topics.len() as u32).filter(read);
        topics.map(|topic| self.input.topics[topic as usize].count() as usize).sum()
    }

    /// No more members than this get partitions from an assignor. Range deals each topic by itself.
    fn most_owners(&self, assignor: Assignor) -> usize {
        let members = &self.input.members;
        if !assignor.is_range() || members.windows(2).any(|pair| pair[0].topics != pair[1].topics) {
            return self.readable_partitions();
        }
        self.input.topics.iter().map(|topic| topic.count() as usize).max().unwrap_or(0)
    }

    /// The assignor that stands for the group's own if only the number of members changes. `None` if the group follows
    /// a plan, since more members need a new one.
    pub(super) fn scaled_assignor(&self) -> Option<Assignor> {
        let own = self.own_assignor();
        (own != Some(Assignor::LagBalanced)).then(|| own.unwrap_or_default())
    }

    /// Whether the group needs other settings to get this assignor's result.
    pub(super) fn is_switch(&self, assignor: Assignor) -> bool {
        self.scaled_assignor() != Some(assignor)
    }

    /// The question for this many members in all.
    pub(super) fn question_for(&self, assignor: Assignor, members: usize) -> Option<Question> {
        let more = i32::try_from(members.checked_sub(self.input.members.len())?).ok()?;
        Some(Question { members: more, ..Question::of(assignor) })
    }
}

impl GroupView {
    /// [`Basis::most_owners`] for a group that may be packed, or scaled to zero. `None` if its members share partitions,
    /// or get whole tasks.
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
    fn needed(&self, assignor: Assignor, within: Duration) -> Option<Needed> {
        let most = self.basis.readable_partitions();
        let falls = |drain| matches!(drain, Drain::Done | Drain::In(_));
        let to_fall = self.first_enough(assignor, self.least_members(Duration::MAX)?..=most, falls);
        let in_time = to_fall.and_then(|fall| self.fewest_in_time(assignor, within, fall..=most));
        Some(Needed { to_fall, in_time, most })
    }

    /// Fewer members than this cannot be enough, however even their partitions are. `None` without rates.
    fn least_members(&self, within: Duration) -> Option<usize> {
        let capacity = self.pace.typical().filter(|capacity| *capacity > 0.0 && self.pace.none.is_none())?;
        let written: f64 = self.pace.written.iter().flatten().copied().sum::<Option<f64>>()?;
        let backlog: f64 = self.pace.backlog.iter().flatten().map(|backlog| *backlog as f64).sum();
        Some((((written + backlog / within.as_secs_f64().max(1.0)) / capacity).floor() as usize).saturating_add(1))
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

    /// The fewest members, more than there are, with which the lag is gone in time.
    pub(super) fn fewest_in_time(
        &self,
        assignor: Assignor,
        within: Duration,
        members: RangeInclusive<usize>,
    ) -> Option<usize> {
        let in_time = |drain| drain == Drain::Done || matches!(drain, Drain::In(time) if time <= within);
        self.first_enough(assignor, self.least_members(within)?.max(*members.start())..=*members.end(), in_time)
    }

    /// The smallest number of members with a drain time that is `enough`. After [`TRIED_IN_TURN`], it looks
    /// further and further ahead, and then between the last two numbers.
    fn first_enough(
        &self,
        assignor: Assignor,
        members: RangeInclusive<usize>,
        enough: impl Fn(Drain) -> bool,
    ) -> Option<usize> {
        let drain = |members: usize| self.drain(&self.basis.question_for(assignor, members)?);
        let (inputs, fastest) = (self.inputs(), self.fastest());
        let is_enough =
            |members: usize| least_peak_input(&inputs, members) <= fastest && drain(members).is_some_and(&enough);
        let (least, most) = members.into_inner();
        let most = most.min(self.basis.most_owners(assignor));
        let first = least.max(self.basis.input.members.len() + 1);
        let (mut under, mut step) =
            (most.min(first.saturating_add(if assignor.is_range() { TRIED_IN_TURN } else { 0 })), 1);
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
