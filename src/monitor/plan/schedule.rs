//! When the monitor reviews a group's plan. That depends on the frames alone, not on what a screen shows, so a replay
//! holds the same plan as the live dashboard did. Only if more reviews are due than [`ReviewBudget`] allows do the groups
//! on screen come first.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::Duration;

use super::{Basis, Held, Terms};
use crate::model::At;
use crate::monitor::view::GroupView;

/// The time between two reviews. It doubles while they change nothing.
const SHORTEST_WAIT: Duration = Duration::from_secs(15);
const LONGEST_WAIT: Duration = Duration::from_secs(60);
/// A change of the input or the capacity by this share brings the next review forward.
const DRIFT: f64 = 0.15;

/// A review takes milliseconds. So this many may follow each other, and then there is one in each such time.
const BURST: u32 = 32;
const TIME_PER_REVIEW: Duration = Duration::from_secs(1);

/// Limits the reviews when hundreds of groups are behind. A group without one is planned for when something shows it.
#[derive(Debug, Clone, Copy, Default)]
pub(in crate::monitor) struct ReviewBudget {
    spent_until: Option<At>,
}

impl ReviewBudget {
    /// Whether there may be a review now. That one is counted.
    pub(in crate::monitor) fn take(&mut self, now: At) -> bool {
        let full = now.minus(BURST * TIME_PER_REVIEW);
        let until = self.spent_until.map_or(full, |until| until.max(full)).plus(TIME_PER_REVIEW);
        self.spent_until = Some(until).filter(|until| *until <= now).or(self.spent_until);
        until <= now
    }
}

/// The last review of a group with a backlog and known rates. Other groups have none, and cost nothing.
#[derive(Debug, Clone, Default)]
pub(in crate::monitor) struct PlanMemory(Option<Box<Reviewed>>);

#[derive(Debug, Clone)]
struct Reviewed {
    held: Arc<Held>,
    shape: u64,
    /// The total input and the typical capacity.
    rates: [f64; 2],
    at: At,
    wait: Duration,
}

impl PlanMemory {
    /// Gives a group that was just judged its held plan, after a review if one is due and `may_review`.
    pub(in crate::monitor) fn hold(
        &mut self,
        group: &mut GroupView,
        now: At,
        within: Duration,
        may_review: impl FnOnce() -> bool,
    ) {
        let is_planned = |basis: &&Arc<Basis>| basis.is_planned_by_rate() && !basis.assigns_tasks();
        let Some(basis) = group.basis.as_ref().filter(is_planned).filter(|_| group.metrics.is_some()) else {
            self.0.take_if(|last| now.since(last.at) > 2 * LONGEST_WAIT);
            return;
        };
        let (shape, terms) = (basis.shape(), Terms { client: group.client(), within });
        let rates = [basis.pace.written.iter().flatten().flatten().sum(), basis.pace.typical().unwrap_or(0.0)];
        let last = self.0.take().filter(|last| last.shape == shape);
        let is_due = |last: &Reviewed| {
            let has_drifted = last.rates.iter().zip(rates).any(|(then, now)| (now - then).abs() > DRIFT * then);
            now.since(last.at) >= if has_drifted { SHORTEST_WAIT / 3 } else { last.wait }
        };
        let reviews = last.as_deref().is_none_or(is_due) && may_review();
        let reviewed = match last {
            Some(last) if !reviews => last,
            None if !reviews => return,
            last => {
                let held = basis.review(terms, last.as_ref().map(|last| &*last.held));
                let unchanged = last.filter(|last| held.agrees_with(&last.held));
                let wait = unchanged.map_or(SHORTEST_WAIT, |last| (2 * last.wait).min(LONGEST_WAIT));
                Box::new(Reviewed { held: Arc::new(held), shape, rates, at: now, wait })
            }
        };
        group.lazy_plan.hold(Arc::clone(&reviewed.held), terms);
        self.0 = Some(reviewed);
    }
}

impl Held {
    fn agrees_with(&self, earlier: &Self) -> bool {
        let plan = |held: &Self| held.assignment(&super::Question::default());
        !self.is_doubted
            && self.challenges == 0
            && self.choices.first() == earlier.choices.first()
            && plan(self) == plan(earlier)
    }
}

impl Basis {
    /// A hash of who owns what, and who could.
    fn shape(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        (&self.assignor, self.protocol).hash(&mut hasher);
        self.input.topics.iter().for_each(|topic| (&topic.name, topic.partitions).hash(&mut hasher));
        self.input.members.iter().for_each(|member| (&member.id, &member.topics, &member.owned).hash(&mut hasher));
        hasher.finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reviews_come_in_one_burst_and_then_one_a_second() {
        let mut budget = ReviewBudget::default();
        let counts = [0, 0, 5, 1000].map(|second| (0..100).filter(|_| budget.take(At(1000 * second))).count());
        assert_eq!(counts, [32, 0, 5, 32]);
    }
}
