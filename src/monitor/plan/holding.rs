//! Rates are noisy, and a plan that follows them would change in every poll. So plans are made from figures that the monitor
//! holds until they are clearly outdated. Those depend on the group's own polls alone, and holding them costs no plan.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::{Basis, Held, Terms};
use crate::model::At;
use crate::monitor::view::GroupView;

/// How long figures are held, at least and at most.
const SHORTEST_HOLD: Duration = Duration::from_secs(15);
const LONGEST_HOLD: Duration = Duration::from_secs(300);
/// A change by this share outdates them.
const DRIFT: f64 = 0.15;

/// The figures of one poll. They are reviewed when something first asks.
#[derive(Debug)]
struct Figures {
    basis: Arc<Basis>,
    at: At,
    review: OnceLock<Arc<Held>>,
}

/// What is held for a group with a backlog and known rates.
#[derive(Debug, Clone)]
pub(in crate::monitor) struct HeldFigures {
    settled: Arc<Figures>,
    /// For when the newest poll does not bear out what follows from the settled ones.
    recent: Arc<Figures>,
    terms: Terms,
}

impl HeldFigures {
    /// What to hold after a group was judged. Its view gets that, too.
    pub(in crate::monitor) fn after(
        held: Option<Self>,
        group: &mut GroupView,
        now: At,
        within: Duration,
    ) -> Option<Self> {
        let is_planned = |basis: &&Arc<Basis>| basis.is_planned_by_rate() && !basis.assigns_tasks();
        let Some(basis) = group.basis.as_ref().filter(is_planned).filter(|_| group.metrics.is_some()) else {
            return held.filter(|held| now.since(held.settled.at) < LONGEST_HOLD);
        };
        let new = || Arc::new(Figures { basis: Arc::clone(basis), at: now, review: OnceLock::new() });
        let (settled, recent) = match held.filter(|held| held.settled.basis.has_shape_of(basis)) {
            Some(held) if now.since(held.recent.at) < SHORTEST_HOLD => (held.settled, held.recent),
            Some(held)
                if now.since(held.settled.at) < LONGEST_HOLD && held.settled.basis.is_close_to(basis, within) =>
            {
                (held.settled, new())
            }
            _ => {
                let figures = new();
                (Arc::clone(&figures), figures)
            }
        };
        let held = Self { settled, recent, terms: Terms { client: group.client(), within } };
        group.lazy_plan.hold(held.clone());
        Some(held)
    }

    /// The first review that the newest figures bear out, or else their own.
    pub(super) fn review(&self, newest: &Basis) -> Arc<Held> {
        let held = [&self.settled, &self.recent].into_iter();
        let mut reviews = held.map(|it| it.review.get_or_init(|| it.basis.lasting_review(self.terms).into()));
        let valid = reviews.find(|review| newest.bears_out(review, self.terms));
        valid.map_or_else(|| newest.review(self.terms).into(), Arc::clone)
    }
}

impl Basis {
    /// Whether the same members own, and could own, the same partitions.
    fn has_shape_of(&self, other: &Self) -> bool {
        let (ours, theirs) = (&self.input, &other.input);
        let [topics, other_topics] = [ours, theirs].map(|it| it.topics.iter().map(|it| (&it.name, it.partitions)));
        let [members, other_members] =
            [ours, theirs].map(|it| it.members.iter().map(|it| (&it.id, &it.topics, &it.owned)));
        (&self.assignor, self.protocol) == (&other.assignor, other.protocol)
            && topics.eq(other_topics)
            && members.eq(other_members)
    }

    /// Whether the capacity and the demand are about the same, in all and for each partition. Both have the same shape.
    fn is_close_to(&self, other: &Self, within: Duration) -> bool {
        let [capacity, other_capacity] = [self, other].map(|it| it.pace.typical().unwrap_or(0.0));
        let is_close = |before: f64, now: f64, scale: f64| (now - before).abs() <= DRIFT * scale;
        let total = self.demands(within).sum();
        is_close(capacity, other_capacity, capacity)
            && is_close(total, other.demands(within).sum(), total)
            && self
                .demands(within)
                .zip(other.demands(within))
                .all(|(before, now)| is_close(before, now, capacity.max(before)))
    }

    /// The rate at which each partition must be read for its backlog to be gone in time.
    fn demands(&self, within: Duration) -> impl Iterator<Item = f64> {
        let partitions = self.pace.written.iter().flatten().zip(self.pace.backlog.iter().flatten());
        partitions.map(move |(input, backlog)| input.unwrap_or(0.0) + *backlog as f64 / within.as_secs_f64().max(1.0))
    }
}
