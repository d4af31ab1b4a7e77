//! Computes a group's advice when a screen or a report first asks for it. Advice is lazy because it is costly: finding
//! out how many members are enough takes several simulated plans.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::attempts::Attempt;
use super::remedies::unexplained::generic_first_step;
use super::shared_cause::SharedCause;
use super::what_changed::{IncidentTimeline, TimelineEvent, TimelineEventKind};
use super::{Advice, Case, CheckBeforeCure, LagForecast, Planner, lagtop_plan_command};
use crate::assign::Assignor;
use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::cause::catalog::{AWAIT_EFFECT, BROKER_TROUBLE, WHERE_TO_LOOK};
use crate::diagnosis::evidence::{Direction, Drain, NoDrain};
use crate::diagnosis::plan::{
    AssignmentBarChart, Caveat, Needed, OptionRatingSettings, Options, Outcome, PlanOption, PlannedChange, Question,
    SlowMember, is_gain_worth_a_rebalance,
};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::DepartureCause;
use crate::model::Wall;
use crate::model::figures::duration;

/// What has been computed from a group's inputs so far.
#[derive(Debug, Clone, Default)]
pub(super) struct AdviceCache {
    pub attempts: OnceLock<Vec<Attempt>>,
    advice: OnceLock<Vec<Advice>>,
    /// The changes that could clear the lag, such as more members, simulated from the rates alone without regard to the
    /// cause.
    simulated_plan_options: OnceLock<Box<Options>>,
    /// Those of the changes that suit the cause of the trouble.
    applicable_plan_options: OnceLock<Box<Options>>,
    /// Those that the group would have at the input that the user asked about.
    options_for_traffic: OnceLock<Box<Options>>,
}

impl ExplainedGroup {
    /// The fault that this group shares with other groups, or the cluster fault that affects it.
    pub(crate) fn shared_cause(&self) -> Option<&Arc<SharedCause>> {
        self.shared_cause.as_ref()
    }

    /// Replaces the group's shared cause after a search across all groups. The cached advice depends on it.
    pub(crate) fn set_shared_cause(&mut self, shared_cause: Option<Arc<SharedCause>>) {
        self.shared_cause = shared_cause;
        self.cache = AdviceCache::default();
    }

    /// Whether a broker failure may explain why a member left the group at `time`.
    pub(crate) fn may_broker_fault_explain_departure(&self, departure: DepartureCause, time: Wall) -> bool {
        self.advice_context.as_ref().is_some_and(|basis| basis.cluster_troubles.may_explain_departure(departure, time))
    }

    /// The events that lagtop observed around the group's open incident.
    pub(crate) fn incident_timeline(&self) -> Option<&IncidentTimeline> {
        self.incident_timeline.as_deref()
    }

    /// `The latest change, 3m ago: input rose from 20/s to 60/s`, if the open incident has one.
    pub(crate) fn latest_change(&self) -> Option<String> {
        let events = &self.incident_timeline()?.events;
        let event = events.iter().rfind(|event| !matches!(event.kind, TimelineEventKind::OtherGroups(_)))?;
        let ago = duration(self.advice_context.as_ref()?.now.since(event.at));
        Some(format!("The latest change, {ago} ago: {}", event.kind))
    }

    /// The instruction for applying `change` to this group, if the change needs a client setting.
    pub(crate) fn instruction_to_apply(&self, change: &PlannedChange) -> Option<String> {
        let bootstrap = self.advice_context.as_ref().and_then(|basis| basis.bootstrap_address.as_ref());
        change.assignor_switch_instruction(self.consumer_setup(), |more_members| {
            lagtop_plan_command(bootstrap, &self.id, more_members)
        })
    }

    /// Whether another assignment or more members could help, given the cause of the group's trouble.
    fn may_benefit_from_scaling(&self) -> bool {
        !self.is_advice_hidden
            && !self.has_cause_outside_consumers()
            && !self.advice().iter().any(Advice::rules_out_scaling)
    }

    /// Whether one member is measurably overloaded while others have spare capacity, and the diagnosed cause leaves
    /// that measurement valid. An unknown cause and a lost coordinator do, for example.
    fn has_measured_load_skew(&self) -> bool {
        let is_beside_skew = self.root_cause_advice().is_some_and(|cause| {
            let has_lost_coordinator = self.incident_timeline().is_some_and(IncidentTimeline::has_lost_coordinator);
            cause.is_from_remedy(&WHERE_TO_LOOK)
                || cause.advised_option().is_some()
                || (has_lost_coordinator
                    && (cause.is_from_remedy(&AWAIT_EFFECT) || cause.is_from_remedy(&BROKER_TROUBLE)))
        });
        let is_overloaded = || {
            self.current_member_loads()
                .most_loaded_member()
                .is_some_and(|(_, load)| load.produce_rate_over_capacity > 1.0)
        };
        is_beside_skew
            && !self.is_advice_hidden
            && !self.has_cause_outside_consumers()
            && is_overloaded()
            && self.is_unevenly_assigned()
    }

    fn has_cause_outside_consumers(&self) -> bool {
        self.shared_cause().is_some_and(|cause| cause.rules_out_consumer_fault())
    }

    /// Whether the planned assignment is worth its partition moves, because the lag of the group or of some partitions
    /// drains clearly sooner. Without drain times, it must clearly cut the largest lag of a member. Always false if a
    /// consumer hangs or is stuck, or if the advice rules out a reassignment.
    pub fn would_gain(&self) -> bool {
        let drain = self.drain_at_present_rates();
        let is_blocked = matches!(self.judgement.rank(), (Severity::Critical, Verdict::Stopped | Verdict::Stalled));
        if drain == Drain::Done || self.keeps_up() || is_blocked {
            return false;
        }
        let plan = self.plan().filter(|plan| plan.moves > 0);
        // A silent member is a fault to mend, and no reason to rebalance the others.
        let plan = plan.filter(|plan| plan.question.without.is_empty() || self.is_plan_requested());
        let plan =
            plan.filter(|plan| self.is_plan_requested() || !self.is_second_change_needless(plan.drains.group.drain));
        plan.zip(self.metrics.as_ref()).is_some_and(|(plan, now)| {
            let then = (plan.drains.group.drain, plan.metrics.largest_lag);
            is_gain_worth_a_rebalance((drain, now.largest_lag), then) || self.is_partial_recovery_worthwhile()
        }) && !self.is_plan_ruled_out()
    }

    /// Whether reassigning partitions is pointless whatever the forecasts say, because the trouble has another cause or
    /// the group keeps rebalancing.
    pub(crate) fn is_plan_ruled_out(&self) -> bool {
        let is_in_storm = self.rebalances.frequency.storm.is_some() && self.advised_reassignment().is_none();
        let is_ruled_out_by_cause =
            self.advice().iter().any(Advice::rules_out_reassignment) && !self.has_measured_load_skew();
        is_in_storm || self.has_cause_outside_consumers() || is_ruled_out_by_cause
    }

    /// Whether the members or the assignor changed so recently that the rates still mix the old and the new assignment.
    pub(crate) fn awaits_effect_of_change(&self) -> bool {
        self.advice_even_if_hidden().first().is_some_and(|advice| advice.is_from_remedy(&AWAIT_EFFECT))
    }

    /// The bars of the current assignment and, with `shows_plan`, those of the plan.
    pub(crate) fn bar_chart(&self, shows_plan: bool) -> AssignmentBarChart<'_> {
        AssignmentBarChart { group: self, shows_plan, is_plan_ruled_out: shows_plan && self.is_plan_ruled_out() }
    }

    /// The parameters for a what-if simulation, such as the assignor and the added members, that shows the effect of
    /// `option`.
    pub(crate) fn what_if_question_for(&self, option: &PlanOption) -> Option<Question> {
        let question = match option.change {
            PlannedChange::Members(_) => Some(Question {
                members: option.added_members.try_into().ok()?,
                ..Question::of(self.current_assignor().unwrap_or_default())
            }),
            _ => option.change.question_for_assignor_switch(),
        };
        Some(Question { traffic: self.traffic(), ..question? })
    }

    /// The way to clear the lag that the screen presents as the next step: the one that the user asked to simulate, or
    /// else the advised one.
    pub(crate) fn highlighted_option(&self) -> Option<&PlanOption> {
        // The question what more input would need is answered by the best option, whichever is drawn.
        if self.traffic().is_some() {
            return self.plan_options().marked();
        }
        if self.is_plan_requested() {
            // A limit on the moves makes no other option.
            let asked = Question { max_moves: None, ..self.lazy_plan.question.clone() };
            let is_asked = |option: &&PlanOption| self.what_if_question_for(option).as_ref() == Some(&asked);
            return self.plan_options().all_rows().iter().find(is_asked);
        }
        self.plan_options().option_for_change(self.advised_change()?)
    }

    /// The changes that could clear the group's lag, such as more members, with the advised one marked as recommended.
    /// The list is empty if the cause of the trouble invalidates the forecasts.
    pub(crate) fn plan_options(&self) -> &Options {
        if self.traffic().is_some() && self.may_benefit_from_scaling() {
            return self
                .cache
                .options_for_traffic
                .get_or_init(|| Box::new(self.options_with_forecasts().unwrap_or_default()));
        }
        let options = || Box::new(self.options_that_fit_advice().with_caveat(self.caveat_about_options()));
        self.cache.applicable_plan_options.get_or_init(options)
    }

    pub(crate) fn caveat_about_options(&self) -> Option<Caveat> {
        if self.advice().iter().any(|advice| advice.found.check_before_cure.is_some()) {
            return Some(Caveat::NeedsCheckFirst);
        }
        self.has_no_cause_yet().then_some(Caveat::NoCauseYet)
    }

    fn has_no_cause_yet(&self) -> bool {
        let says_only_measuring =
            |advice: &Advice| advice.is_from_remedy(&WHERE_TO_LOOK) && self.awaited_commit().is_some();
        !self.is_advice_hidden && self.root_cause_advice().is_none_or(says_only_measuring)
    }

    /// Whether the group is in trouble, and its advice waits for more polls. Once waiting would not help, every such
    /// group has advice, if only where to look.
    pub(crate) fn is_cause_pending(&self) -> bool {
        self.judgement.severity <= Severity::Warn
            && generic_first_step(self.judgement.verdict).is_some()
            && self.has_no_cause_yet()
    }

    fn options_that_fit_advice(&self) -> Options {
        let (Some(basis), Some(terms)) = (&self.basis, self.plan_option_constraints()) else {
            return Options::default();
        };
        if !self.is_advice_hidden
            && !self.has_cause_outside_consumers()
            && let Some(options) = self.options_of_unblocked_pools(terms)
        {
            return options;
        }
        if !self.may_benefit_from_scaling() && !self.has_measured_load_skew() {
            return Options::default();
        }
        let options = self.simulated_plan_options().clone();
        let mut primary = self.advice().iter().filter(|advice| !advice.is_secondary());
        match primary.find_map(Advice::advised_option) {
            // The plan finds the slowest member, and the diagnosis decides whether that is the cause.
            Some(change) if change.targets_slow_member() => match basis.slow_member(&self.capacity_error_margins()) {
                Some(slow) => options.with_slow_member_options(basis, &slow),
                None => options,
            },
            Some(change @ PlannedChange::Members(members)) => {
                options.with_scale_out_option(basis, *members, terms).with_preferred_change(change.clone())
            }
            Some(change) if options.option_for_change(change).is_some() => {
                options.with_preferred_change(change.clone())
            }
            _ => options,
        }
    }

    pub(crate) fn plan_option_constraints(&self) -> Option<OptionRatingSettings> {
        Some(OptionRatingSettings {
            program: self.program(),
            drain_within: self.advice_context.as_ref()?.target_drain_time,
        })
    }

    /// Whether the group's current members would be enough under another assignment, even one that the group cannot
    /// use.
    pub(crate) fn is_unevenly_assigned(&self) -> bool {
        let options = self.simulated_plan_options();
        // An assignment that only halves a wait of hours is not the cause, beside members that would end it in time.
        let best = options.marked().map_or(Outcome::Helps, |best| best.outcome);
        options.best_assignor_switch().is_some_and(|option| option.is_based_on_rates && option.outcome <= best)
    }

    /// How many members would drain the group's lag within `--drain-within`; never fewer than it has. `None` if no
    /// number is known to be enough, as when all members wait for one database.
    pub(crate) fn members_needed(&self) -> Option<usize> {
        let within = self.advice_context.as_ref()?.target_drain_time;
        if matches!(self.drains?.group.drain, Drain::In(time) if time <= within) {
            return Some(self.members_now());
        }
        // An autoscaler acts on this number at once, and cannot make the check that the advice puts first.
        let may_have_slowed = self
            .advice()
            .iter()
            .any(|advice| advice.found.check_before_cure == Some(CheckBeforeCure::SlowdownIsSuspected));
        if may_have_slowed || !self.may_benefit_from_scaling() {
            return None;
        }
        Planner::needed(self, within)?.in_time
    }

    pub(super) fn simulated_plan_options(&self) -> &Options {
        self.cache.simulated_plan_options.get_or_init(|| {
            let (Some(basis), Some(terms)) = (&self.basis, self.plan_option_constraints()) else {
                return Box::default();
            };
            let options =
                self.options_with_forecasts().unwrap_or_else(|| basis.options(&basis.search_options(terms), terms));
            let options = options.with_current_forecast(self.drains.unwrap_or_default().group);
            let may_ignore_setting =
                terms.program.may_hide_fixed_assignor() && self.assignor_that_outlasted_deployment().is_some();
            let options = if may_ignore_setting { options.without_assignor_switches() } else { options };
            Box::new(if self.was_last_scale_out_ineffective() { options.without_scale_outs() } else { options })
        })
    }

    /// The change of members or assignor that the advice recommends as the next step. It may be missing from the
    /// simulated ways to clear the lag, because an assignor that uses idle members is advised even without a backlog.
    pub(crate) fn advised_change(&self) -> Option<&PlannedChange> {
        self.advice().first()?.advised_option()
    }

    /// The parameters for a what-if simulation of the advised change, if that change reassigns partitions with another
    /// assignor or with lagtop's own plan. It may also add members.
    pub(crate) fn advised_reassignment(&self) -> Option<Question> {
        self.advised_change()?.question_for_assignor_switch()
    }

    /// The advice for this group, with the root cause first. Empty with `--advice=false`.
    pub fn advice(&self) -> &[Advice] {
        if self.is_advice_hidden { &[] } else { self.advice_even_if_hidden() }
    }

    fn advice_even_if_hidden(&self) -> &[Advice] {
        let advise = |context| Case::new(self, context, self.program(), self.lag_forecast(), self).advise();
        self.cache.advice.get_or_init(|| self.advice_context.as_ref().map_or_default(advise))
    }

    fn lag_forecast(&self) -> LagForecast<'_> {
        let shown = self.drains.unwrap_or_default().group.drain;
        // A group whose capacity about equals its input has no drain time that could be shown, and still needs advice.
        let stagnates = shown == Drain::None(NoDrain::Uncertain) && self.direction == Direction::Flat;
        LagForecast {
            drain_time: if stagnates { self.drain_at_present_rates() } else { shown },
            plan_options: self.simulated_plan_options(),
            slow_member: self.slow_member(),
        }
    }

    /// The member that is clearly slower than its peers, unless that is only because it has fewer partitions.
    pub(super) fn slow_member(&self) -> Option<SlowMember> {
        let basis = self.basis.as_ref()?;
        let slow = basis.slow_member(&self.capacity_error_margins())?;
        (!basis.is_as_fast_per_partition_as_peers(slow.member_index, self.partition_speed_limits())).then_some(slow)
    }

    /// The advice that names the cause of the group's trouble. It is computed on first use, because that takes
    /// simulated plans.
    pub(crate) fn root_cause_advice(&self) -> Option<&Advice> {
        let primary = || self.advice_even_if_hidden().iter().filter(|advice| !advice.is_secondary());
        // A loss, or restarts that make a storm, may be all that is wrong.
        let first = primary().find(|advice| advice.cause_provenance().is_some()).or_else(|| primary().next())?;
        Some(first.found.cause_before_rebalance.as_deref().unwrap_or(first))
    }

    /// Whether `observation` is the event that led to the cause of the group's trouble.
    pub(crate) fn is_explained_by(&self, observation: &TimelineEvent) -> bool {
        self.root_cause_advice().is_some_and(|cause| {
            cause
                .found
                .triggering_event
                .as_ref()
                .is_some_and(|event| (event.at, &event.kind) == (observation.at, &observation.kind))
        })
    }
}

impl Planner for ExplainedGroup {
    fn nearest(&self) -> Option<(&'static str, &'static str, Assignor, u128)> {
        let (assignor, option) =
            self.simulated_plan_options().helpful_options_best_first().find_map(|option| match option.change {
                PlannedChange::Assignor(assignor, 0) if assignor.is_built_in() => Some((assignor, option)),
                _ => None,
            })?;
        let (property, value) = self.program().setting(assignor)?;
        Some((property, value, assignor, option.largest_member_lag.records))
    }

    fn needed(&self, within: Duration) -> Option<Needed> {
        let is_cached = self.advice_context.as_ref().is_some_and(|context| context.target_drain_time == within);
        match self.cached_option_search() {
            Some(held) if is_cached => held.needed,
            _ => self.basis.as_ref()?.needed(within),
        }
    }
}

impl ExplainedGroup {
    /// Whether the next step shown to the user is an assignment plan, because the user asked for one or the advice
    /// recommends it.
    pub(crate) fn is_plan_requested_or_advised(&self) -> bool {
        self.is_plan_requested()
            || self.advised_reassignment().is_some_and(|advised| advised.assignor == Assignor::LagBalanced)
    }

    /// Whether to offer the assignment plan for copying. That is so if the plan is the next step, or if it would help
    /// and the advice names no other change.
    pub(crate) fn should_offer_plan_for_copying(&self) -> bool {
        self.is_plan_requested_or_advised() || (self.would_gain() && self.advised_change().is_none())
    }
}
