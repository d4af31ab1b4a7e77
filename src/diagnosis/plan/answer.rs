//! Answers a [`Question`] about a [`Basis`] with a [`PlanView`].

use std::collections::HashMap;

use super::drain_range::DrainRange;
use super::pauses::Pauses;
use super::solver::{Solution, Solver};
use super::{
    Drawbacks, Fit, MemberChange, OptionSearchResult, PartialRecovery, PlanView, PlannedMember, Question,
    QuestionError, SubscriptionScaleOut, notes,
};
use crate::assign::metrics::Metrics;
use crate::assign::moves::{Moves, Owner};
use crate::assign::program::Program;
use crate::assign::{Assignment, Assignor, GroupInput};
use crate::diagnosis::evidence::{Drain, DrainView};
use crate::diagnosis::forecast::{Basis, Forecast, MemberLoad, MemberLoads};
use crate::model::Name;
use crate::model::figures::plural;

/// Nothing in the offsets shows a limit that the members have not reached yet.
pub(crate) const NO_SHARED_LIMIT: &str = "more members read more only if they share no limit, such as a database";

/// A plan, and the owner of each partition under it.
#[derive(Debug, Clone, PartialEq)]
pub struct Answer {
    pub plan: PlanView,
    /// The planned owner of each partition, by topic index and partition number, as an index into
    /// [`PlanView::members`].
    planned_owners: Vec<Vec<Option<u32>>>,
    /// The load of each member under the plan, in the order of [`PlanView::members`].
    pub(super) member_loads: Vec<Option<MemberLoad>>,
    pub(crate) drawbacks: Drawbacks,
    /// Which late partitions catch up under the plan. `None` unless some catch up while others stay behind.
    pub(crate) partial_recovery: Option<PartialRecovery>,
    /// Whether the partitions that catch up under the plan justify a rebalance, even if others stay behind.
    pub(super) is_partial_recovery_worthwhile: bool,
}

impl Answer {
    /// The partition count of the topic with index `topic`, including partitions that the what-if question adds.
    pub(crate) fn partitions(&self, topic: usize) -> usize {
        self.planned_owners.get(topic).map_or(0, Vec::len)
    }

    pub(crate) fn drain_range(&self) -> Option<DrainRange> {
        self.loads().drain_range(&self.plan)
    }

    pub(crate) fn loads(&self) -> MemberLoads {
        self.member_loads.iter().copied().collect()
    }

    /// The owner of a partition under the plan, as an index into [`PlanView::members`]. `topic` is an index into the
    /// topics of the [`Basis`].
    pub(crate) fn owner(&self, topic: usize, partition: i32) -> Option<usize> {
        let owner = *self.planned_owners.get(topic)?.get(usize::try_from(partition).ok()?)?;
        owner.map(|owner| owner as usize)
    }
}

impl Basis {
    /// Runs the question's assignor on the group with the question's changes, and forecasts the result.
    ///
    /// # Errors
    /// If the question makes no sense for this group.
    pub fn answer(&self, question: &Question) -> Result<Answer, QuestionError> {
        self.for_traffic(question)?.answer_reusing_cached_plans(question, None, self.program())
    }

    /// Computes the plan for a what-if question, as `program` would assign it. If the cached search
    /// result `held` already has an assignment for the question, no assignor is run. The basis must have the
    /// question's input already.
    pub(crate) fn answer_reusing_cached_plans(
        &self,
        question: &Question,
        held: Option<&OptionSearchResult>,
        program: &'static Program,
    ) -> Result<Answer, QuestionError> {
        let solver = Solver::new(self, held).with_program(program);
        let result = solver.solve(&Question { traffic: None, ..question.clone() })?;
        let (rate_plan_notes, cost_assumption) =
            (solver.notes_on_rate_based_plan(&result), solver.topic_cost_assumption_sentence(&result));
        let asked_loads =
            self.member_loads(solver.rates_for_solution(&result), &result.what_if_group, &result.assignment);
        let drawbacks = Drawbacks::of(&solver, &result);
        let cure = solver.recovery_forecast(&result);
        let is_partial_gain_worthwhile = cure.partial_recovery.is_some()
            && cure.is_partial_recovery_worthwhile(
                &solver.recovery_forecast(&solver.current_solution()),
                solver.partitions_with_growing_lag_now().len(),
                solver.drain_within,
            );
        let Solution {
            what_if_group: asked,
            assignment,
            largest_lag_by_move_count: frontier,
            moves,
            forecast,
            scale_outs_by_subscription: pools,
            ..
        } = result;
        let metrics = Metrics::of(&asked, &assignment);
        let members = self.planned_members(&asked, &assignment, &metrics, &forecast, &moves);
        let indexes_by_id: HashMap<&Name, usize> =
            members.iter().enumerate().map(|(index, member)| (&member.id, index)).collect();
        let index_of = |member: usize| indexes_by_id.get(&asked.members[member].id).copied();
        let mut owners: Vec<Vec<Option<u32>>> =
            asked.topics.iter().map(|topic| vec![None; topic.count() as usize]).collect();
        for (member, assigned) in assignment.members.iter().enumerate() {
            let owner = index_of(member).map(|index| index as u32);
            for tp in assigned {
                owners[tp.topic as usize][tp.partition as usize] = owner;
            }
        }
        let mut loads = vec![None; members.len()];
        for (member, load) in asked_loads.into_iter().enumerate() {
            if let Some(index) = index_of(member) {
                loads[index] = Some(load);
            }
        }
        let rebalance = if moves.count() > 0 { self.pace.rebalance } else { None };
        // The outlook counts records as if all cost the same.
        let ahead = if solver.record_cost_by_topic.is_some() {
            [None; 2]
        } else {
            self.pace.outlook(&asked, &assignment, moves.count())
        };
        let mut drains = DrainView::from_forecast(&forecast, rebalance, ahead);
        drains.last = drains.last.and_then(index_of);
        let pauses = self.partition_pauses_for_switch(question.assignor, moves.count());
        let approximation_note = self
            .why_plan_is_approximate(question.assignor, solver.simulated_client_library())
            .map(|why| format!("approximate: {why}"));
        let mut notes: Vec<String> = approximation_note.iter().cloned().chain(rate_plan_notes).collect();
        notes.extend(notes::assignor_caveats(question.assignor, &asked, &metrics, self.protocol));
        notes.extend(pauses.map(Pauses::to_sentence));
        notes.extend(self.unknown_assignor().map(|own| {
            format!(
                "the group's assignor {own} is unknown to lagtop; this is the plan if it used {}",
                question.assignor
            )
        }));
        let plan = PlanView {
            approximate: approximation_note.is_some(),
            assignor: question.assignor,
            question: question.clone(),
            if_used: self.unknown_assignor().is_some(),
            notes,
            pauses,
            fit: self.assignor_support_in_library(question.assignor, program),
            hash_order: question.assignor.depends_on_hash_order(),
            moves: moves.count(),
            forced: moves.forced.len(),
            assumptions: self
                .plan_assumption_sentences(question, &drains, &pools)
                .into_iter()
                .chain(cost_assumption)
                .collect(),
            members,
            metrics,
            drains,
            frontier,
        };
        Ok(Answer {
            plan,
            planned_owners: owners,
            member_loads: loads,
            drawbacks,
            partial_recovery: cure.partial_recovery,
            is_partial_recovery_worthwhile: is_partial_gain_worthwhile,
        })
    }

    /// Whether the group can select `assignor` by configuration, needs a custom class for it, or cannot use it at all.
    pub(crate) fn fit(&self, assignor: Assignor) -> Fit {
        self.assignor_support_in_library(assignor, self.program())
    }

    fn assignor_support_in_library(&self, assignor: Assignor, program: &'static Program) -> Fit {
        match self.protocol {
            Some(protocol) if !assignor.protocols().contains(&protocol) => Fit::NotThisProtocol,
            None => Fit::NotThisProtocol,
            Some(_) if assignor == Assignor::Simple => Fit::BuiltIn,
            Some(_) if assignor.is_built_in() && program.setting(assignor).is_some() => Fit::BuiltIn,
            Some(_) => Fit::OwnClass,
        }
    }

    /// One row for each current member, followed by one for each member that the question adds.
    fn planned_members(
        &self,
        asked: &GroupInput,
        assignment: &Assignment,
        metrics: &Metrics,
        forecast: &Forecast,
        moves: &Moves,
    ) -> Vec<PlannedMember> {
        let all = asked.members.iter().zip(&metrics.loads).zip(&forecast.members).zip(&assignment.members);
        let planned = all.map(|(((member, load), drain), assigned)| PlannedMember {
            id: member.id.clone(),
            presence: MemberChange::New,
            partitions: load.partitions as usize,
            lag: load.lag,
            is_lag_lower_bound: self.pace.lacks_lag_of(assigned),
            drain: *drain,
            ..PlannedMember::default()
        });
        let (mut planned, mut departed): (Vec<_>, _) = (planned.collect(), vec![0; asked.departed.len()]);
        let handovers =
            moves.voluntary.iter().chain(&moves.forced).map(|moved| (moved.partition, Some(moved.from), moved.to));
        for (partition, from, to) in handovers.chain(moves.taken.iter().map(|(partition, to)| (*partition, None, *to)))
        {
            let has_backlog = self.pace.backlog(partition) > 0;
            planned[to as usize].gained += 1;
            planned[to as usize].moves_backlog |= has_backlog;
            match from {
                Some(Owner::Member(from)) => {
                    planned[from as usize].lost += 1;
                    planned[from as usize].moves_backlog |= has_backlog;
                }
                Some(Owner::Former(from)) => departed[from as usize] += 1,
                None => {}
            }
        }
        let mut known: HashMap<&Name, PlannedMember> =
            asked.members.iter().map(|member| &member.id).zip(planned).collect();
        let lost_by =
            |id: &Name| asked.departed.iter().position(|gone| gone.id == *id).map_or(0, |gone| departed[gone]);
        let mut members: Vec<PlannedMember> = Vec::with_capacity(known.len());
        for member in &self.input.members {
            members.push(match known.remove(&member.id) {
                Some(planned) => PlannedMember { presence: MemberChange::Stays, ..planned },
                None => PlannedMember {
                    id: member.id.clone(),
                    presence: MemberChange::Leaves,
                    lost: lost_by(&member.id),
                    ..PlannedMember::default()
                },
            });
        }
        members.extend(asked.members.iter().filter_map(|member| known.remove(&member.id)));
        members
    }

    /// The assumptions behind a plan, as sentences for the user.
    fn plan_assumption_sentences(
        &self,
        question: &Question,
        drains: &DrainView,
        pools: &[SubscriptionScaleOut],
    ) -> Vec<String> {
        let reset = if self.uncommitted.is_empty() { None } else { Some(self.reset.words().to_owned()) };
        let mut assumptions: Vec<String> = reset.into_iter().chain(self.assumptions.iter().cloned()).collect();
        if drains.group.assumed {
            let DrainView { measured, of, .. } = drains;
            assumptions.push(format!("unmeasured members count as the median ({measured} of {of} measured)"));
        }
        if question.members > 0 {
            let topics =
                pools.iter().map(SubscriptionScaleOut::topics_label).reduce(|all, next| format!("{all}, or to {next}"));
            let topics = topics.as_deref().unwrap_or("the same topics as most members");
            assumptions.push(format!("new members subscribe to {topics}"));
            assumptions.push(NO_SHARED_LIMIT.to_owned());
        }
        if !question.partitions.is_empty() {
            assumptions.push("new partitions are empty and receive nothing".to_owned());
        }
        assumptions
    }
}

impl Solver<'_> {
    /// Notes for the user on results of a rate-based plan that may surprise, such as uneven partition counts.
    fn notes_on_rate_based_plan(&self, solved: &Solution<'_>) -> Vec<String> {
        let mut rate_plan_notes = Vec::new();
        if !self.partition_speed_limits.is_empty() {
            let partitions = plural(self.partition_speed_limits.len(), "partition");
            rate_plan_notes
                .push(format!("no member would read {partitions} faster than now: each has a limit of its own"));
        }
        if !solved.is_planned_by_rates {
            return rate_plan_notes;
        }
        if self.recovery_forecast(solved).drain_except_hot_partitions == Drain::Never
            || (solved.group_drain_time() == Drain::Never && solved.moves.count() == 0)
        {
            rate_plan_notes
                .push("no assignment found that drains the lag; it grows most slowly under this one".to_owned());
        } else if !self.do_all_members_have_headroom(solved) {
            rate_plan_notes.push("a member has less than 5 % of its capacity to spare".to_owned());
        }
        let counts = || solved.assignment.members.iter().map(Vec::len);
        let (least, most) = (counts().min().unwrap_or(0), counts().max().unwrap_or(0));
        if most > least + 1 && solved.moves.count() > 0 {
            rate_plan_notes.push(format!("partition counts are uneven on purpose: {least} to {most}"));
        }
        rate_plan_notes
    }

    /// A sentence on what a plan for several topics assumes about the processing cost of each topic's records.
    fn topic_cost_assumption_sentence(&self, solved: &Solution<'_>) -> Option<String> {
        let topics = &self.basis.input.topics;
        let read = (0..topics.len())
            .filter(|topic| self.cost_weighted_rates.written.get(*topic).is_some_and(|rates| !rates.is_empty()));
        if read.clone().count() < 2 || solved.moves.count() == 0 || !self.basis.can_plan_by_rates() {
            return None;
        }
        let Some(costs) = &self.record_cost_by_topic else {
            let spread = if solved.is_planned_by_rates { ", but each topic stays spread" } else { "" };
            return Some(format!("records of all topics cost the same{spread}"));
        };
        let by_cost = |a: &usize, b: &usize| costs[*a].total_cmp(&costs[*b]);
        let (cheap, costly) = read.clone().min_by(by_cost).zip(read.max_by(by_cost))?;
        let (ratio, cheap, costly) = (costs[costly] / costs[cheap], &topics[cheap].name, &topics[costly].name);
        Some(format!(
            "a record of {costly} costs {ratio:.1} times as much as one of {cheap}, going by the members' throughput; \
             members that keep up have room"
        ))
    }
}
