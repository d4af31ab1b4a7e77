//! Takes moves out of a plan that was made from earlier figures.

use std::borrow::Cow;

use super::{Solution, Solver};
use crate::assign::Assignment;
use crate::assign::by_rate::FEW_MOVES;
use crate::diagnosis::evidence::Drain;

impl Solver<'_> {
    /// The plan without each move that the group is better off without. No other move takes its place, so what remains
    /// is a part of the plan that the user has seen.
    pub(in crate::diagnosis::plan) fn without_needless_moves(&self, plan: Assignment) -> Assignment {
        let forecast = |assignment| self.forecast_assignment(Cow::Borrowed(&self.basis.input), assignment);
        let mut kept = forecast(plan);
        if kept.moves.count() > FEW_MOVES {
            return kept.assignment;
        }
        for (home, member) in self.basis.input.members.iter().enumerate() {
            for partition in member.owned.iter().filter(|partition| member.topics.contains(&partition.topic)) {
                if kept.assignment.members[home].contains(partition) {
                    continue;
                }
                let mut simpler = kept.assignment.clone();
                simpler.members.iter_mut().for_each(|owned| owned.retain(|other| other != partition));
                simpler.members[home].push(*partition);
                simpler.members[home].sort_unstable();
                let simpler = forecast(simpler);
                if self.is_better(&simpler, &kept) {
                    kept = simpler;
                }
            }
        }
        kept.assignment
    }

    fn is_better(&self, simpler: &Solution<'_>, plan: &Solution<'_>) -> bool {
        let largest = |solved: &Solution<'_>| solved.assignment.members.iter().map(Vec::len).max();
        let idle = |solved: &Solution<'_>| solved.assignment.members.iter().filter(|owned| owned.is_empty()).count();
        // An equal time is not enough: another pool or a hot partition may decide both, and hide what the move does.
        matches!((simpler.group_drain_time(), plan.group_drain_time()), (Drain::In(a), Drain::In(b)) if a < b)
            && self.do_all_members_have_headroom(simpler)
            && largest(simpler) <= largest(plan)
            && idle(simpler) <= idle(plan)
    }
}
