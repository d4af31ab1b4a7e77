//! How to get a plan, or come close to it, with an assignor that Kafka ships; and notes about plans.

use super::view::{PlanView, Way};
use super::{Basis, Question};
use crate::assign::metrics::Metrics;
use crate::assign::{Assignment, Assignor, GroupInput, Protocol};

impl Basis {
    /// How to get the plan, or come close to it, with a built-in assignor. `None` if none is better than the current
    /// assignment.
    ///
    /// The best way is the plan's own assignor. The next best is one that does as well: no more lag for the most loaded
    /// member, the same partition counts, and no more moves. Otherwise it is the one that comes closest. This runs
    /// every built-in assignor, which takes too long to do for every group in every poll.
    pub fn way(&self, plan: &PlanView) -> Option<Way> {
        let question = &plan.question;
        let candidates = Assignor::ALL.into_iter().filter(|assignor| assignor.is_built_in());
        let usable = candidates.filter(|assignor| self.protocol.is_some_and(|p| assignor.protocols().contains(&p)));
        let client = self.client();
        let way = |assignor: Assignor| {
            let (property, value) = client.setting(assignor).filter(|_| assignor.is_built_in())?;
            let asked = Question { assignor, max_moves: None, ..question.clone() };
            let built_in = self.answer(&asked).ok()?.plan;
            let exact = assignor == question.assignor;
            let (largest_lag, moves) = (built_in.metrics.largest_lag, built_in.moves);
            let same = exact
                || (largest_lag <= plan.metrics.largest_lag
                    && moves <= plan.moves
                    && counts(&built_in) == counts(plan));
            Some(Way { property, value, assignor, exact, same, largest_lag, moves })
        };
        let fits = self.protocol.is_some_and(|protocol| question.assignor.protocols().contains(&protocol));
        if let Some(own) = fits.then(|| way(question.assignor)).flatten() {
            return Some(own);
        }
        let key = |way: &Way| (!way.same, way.largest_lag, way.moves, way.assignor.depends_on_hash_order());
        let nearest = usable.filter(|assignor| !client.differs(*assignor)).filter_map(way).min_by_key(key)?;
        let current = self.current();
        let now = Metrics::of(&self.input, &current).largest_lag;
        // The lag of unassigned partitions is in no member's total. Such an assignment cannot be compared with the
        // plan.
        let complete = current.len() >= plan.metrics.loads.iter().map(|load| load.partitions as usize).sum();
        (nearest.same || !complete || nearest.largest_lag < now).then_some(nearest)
    }

    /// Why the group's client may assign differently than lagtop's copy of Java's assignor.
    pub(super) fn approximation(&self, assignor: Assignor) -> Option<String> {
        if self.protocol != Some(Protocol::Classic)
            || !assignor.is_built_in()
            || assignor.protocols() != [Protocol::Classic]
        {
            return None;
        }
        let client = self.client();
        if client.differs(assignor) {
            return Some(format!("{} does not assign like Java's {assignor}, which lagtop computes", client.name()));
        }
        // Clients may order their members differently. That gives the same sets of partitions.
        let sets = |mut assignment: Assignment| {
            assignment.members.iter_mut().for_each(|partitions| partitions.sort_unstable());
            assignment.members.sort_unstable();
            assignment.members
        };
        let own = self.own_assignor().filter(|own| own.is_built_in())?;
        let (current, predicted) = (self.current(), own.assign(&self.input).ok()?);
        (current.len() == predicted.len() && sets(current) != sets(predicted))
            .then(|| format!("lagtop's {own} does not reproduce the group's current assignment"))
    }
}

/// The partition counts of the members, sorted.
fn counts(plan: &PlanView) -> Vec<u32> {
    let mut counts: Vec<u32> = plan.metrics.loads.iter().map(|load| load.partitions).collect();
    counts.sort_unstable();
    counts
}

/// Notes about an assignor's plan, for the user.
pub(super) fn notes(
    assignor: Assignor,
    asked: &GroupInput,
    metrics: &Metrics,
    protocol: Option<Protocol>,
) -> Vec<String> {
    let mut notes = Vec::new();
    let counts = || metrics.loads.iter().map(|load| load.partitions);
    let (most, least) = (counts().max().unwrap_or(0), counts().min().unwrap_or(0));
    let share_topics = || asked.members.windows(2).all(|it| it[0].topics == it[1].topics && it[0].topics.len() > 1);
    if assignor == Assignor::LagBased && most > least + 1 && share_topics() {
        notes.push(format!(
            "lag-based works topic by topic: one member gets {most} partitions, another {least}, with the same topics"
        ));
    }
    if assignor.depends_on_hash_order() {
        notes.push("the result depends on the order of a Java hash table; a restart may give another one".to_owned());
    }
    match protocol.filter(|protocol| !assignor.protocols().contains(protocol)) {
        Some(Protocol::Consumer) => notes.push("not available: the broker assigns KIP-848 groups".to_owned()),
        Some(Protocol::Classic) => notes.push("not available: members assign classic groups".to_owned()),
        _ => {}
    }
    notes
}
