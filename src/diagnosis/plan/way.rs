//! The field `way` in a plan's JSON: the built-in assignor that gives a plan, or comes closest to it.

use super::{Options, PlanOption, PlanView, PlannedChange, Question, Way};
use crate::assign::Assignor;
use crate::assign::metrics::Metrics;
use crate::assign::program::Program;
use crate::diagnosis::forecast::Basis;

impl Basis {
    /// How to get the plan, or come close to it, with a built-in assignor. `None` if none is better than the current
    /// assignment.
    ///
    /// The best way is the plan's own assignor. The next best is one that does as well: no more lag for the most loaded
    /// member, the same partition counts, and no more moves. Otherwise it is the one that comes closest. This runs
    /// every built-in assignor, which takes too long to do for every group in every poll.
    pub(super) fn way_for(&self, plan: &PlanView, program: &'static Program) -> Option<Way> {
        let question = &plan.question;
        let candidates = Assignor::ALL.into_iter().filter(|assignor| assignor.is_built_in());
        let usable = candidates.filter(|assignor| self.protocol.is_some_and(|p| assignor.protocols().contains(&p)));
        let way = |assignor: Assignor| self.way_with(assignor, plan, program);
        let fits = self.protocol.is_some_and(|protocol| question.assignor.protocols().contains(&protocol));
        if let Some(own) = fits.then(|| way(question.assignor)).flatten() {
            return Some(own);
        }
        let key = |way: &Way| (!way.same, way.largest_lag, way.moves, way.assignor.depends_on_hash_order());
        let nearest =
            usable.filter(|assignor| !program.library.is_approximate(*assignor)).filter_map(way).min_by_key(key)?;
        let current = self.current();
        let now = Metrics::of(&self.input, &current).largest_lag;
        // The lag of unassigned partitions is in no member's total. Such an assignment cannot be compared with the
        // plan.
        let complete = current.len() >= plan.metrics.loads.iter().map(|load| load.partitions as usize).sum();
        (nearest.same || !complete || nearest.largest_lag < now).then_some(nearest)
    }

    /// The same, but if the list of options has a built-in assignor that helps, it is that one.
    pub(crate) fn listed_way(&self, plan: &PlanView, options: &Options, program: &'static Program) -> Option<Way> {
        let built_in = |row: &PlanOption| match row.change {
            PlannedChange::Assignor(assignor, 0) if assignor.is_built_in() => Some(assignor),
            _ => None,
        };
        match options.helpful_options_best_first().find_map(built_in) {
            Some(listed) if plan.question.is_plain() && !plan.assignor.is_built_in() => {
                self.way_with(listed, plan, program)
            }
            _ => self.way_for(plan, program),
        }
    }

    fn way_with(&self, assignor: Assignor, plan: &PlanView, program: &'static Program) -> Option<Way> {
        if !assignor.is_built_in() {
            return None;
        }
        let (property, value) = program.setting(assignor)?;
        let question = Question { assignor, max_moves: None, ..plan.question.clone() };
        let built_in = self.answer_reusing_cached_plans(&question, None, program).ok()?.plan;
        let exact = assignor == plan.question.assignor;
        let (largest_lag, moves) = (built_in.metrics.largest_lag, built_in.moves);
        let is_as_good =
            largest_lag <= plan.metrics.largest_lag && moves <= plan.moves && counts(&built_in) == counts(plan);
        Some(Way { property, value, assignor, exact, same: exact || is_as_good, largest_lag, moves })
    }
}

/// The partition counts of the members, sorted.
fn counts(plan: &PlanView) -> Vec<u32> {
    let mut counts: Vec<u32> = plan.metrics.loads.iter().map(|load| load.partitions).collect();
    counts.sort_unstable();
    counts
}
