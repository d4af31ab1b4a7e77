//! How many members a group needs for its lag to fall, or to be gone in time.

use std::time::Duration;

use super::{Basis, Question};
use crate::assign::Assignor;
use crate::health::Drain;
use crate::health::advice::{Needed, USABLE_CAPACITY};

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
        let cautious = self.with_headroom().needed_at_capacity(within)?;
        if cautious.in_time.is_some() {
            return Some(cautious);
        }
        let Needed { to_fall, in_time, most } = self.needed_at_capacity(within)?;
        Some(Needed { to_fall: cautious.to_fall.or(to_fall.and(Some(most))), in_time: in_time.and(Some(most)), most })
    }

    /// The same group with only the capacity that advice plans with.
    fn with_headroom(&self) -> Self {
        let mut cautious = self.clone();
        cautious.pace.capacity.values_mut().for_each(|capacity| *capacity *= USABLE_CAPACITY);
        cautious
    }

    fn needed_at_capacity(&self, within: Duration) -> Option<Needed> {
        let capacity = self.pace.typical().filter(|capacity| *capacity > 0.0 && self.pace.none.is_none())?;
        let written: f64 = self.pace.written.iter().flatten().copied().sum::<Option<f64>>()?;
        let backlog: u128 = self.pace.backlog.iter().flatten().map(|backlog| u128::from(*backlog)).sum();
        let read = |topic: &u32| self.input.members.iter().any(|member| member.topics.contains(topic));
        let topics = (0..self.input.topics.len() as u32).filter(read);
        let most = topics.map(|topic| self.input.topics[topic as usize].count() as usize).sum();
        // Fewer members than this cannot be enough, however even their partitions are.
        let least = |rate: f64| (rate / capacity).floor() as usize + 1;
        let falls = |drain| matches!(drain, Drain::Done | Drain::In(_));
        let in_time = |drain| drain == Drain::Done || matches!(drain, Drain::In(time) if time <= within);
        let rate = written + backlog as f64 / within.as_secs_f64().max(1.0);
        let to_fall = self.first_enough(least(written), most, falls);
        let in_time = to_fall.and_then(|fall| self.first_enough(least(rate).max(fall), most, in_time));
        Some(Needed { to_fall, in_time, most })
    }

    /// The smallest number of members from `least` to `most` with a drain time that is `enough`. More members are never
    /// worse, so it looks further and further ahead, and then between the last two numbers.
    fn first_enough(&self, least: usize, most: usize, enough: impl Fn(Drain) -> bool) -> Option<usize> {
        let is_enough = |members: usize| self.drain_with(members).is_some_and(&enough);
        let least = least.max(self.input.members.len() + 1);
        let (mut under, mut step) = (least.checked_sub(1)?, 1);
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

    /// When the lag would be gone with this many members.
    fn drain_with(&self, members: usize) -> Option<Drain> {
        self.drain(&self.question_for(members)?).ok()
    }

    /// The question for this many members in all, under the group's own assignor.
    pub(super) fn question_for(&self, members: usize) -> Option<Question> {
        let more = i32::try_from(members.checked_sub(self.input.members.len())?).ok()?;
        Some(Question { members: more, ..Question::of(self.own_assignor().unwrap_or_default()) })
    }
}
