//! From a group's view to the advice for it. Like a plan, advice is made when a
//! screen or a report first asks for it: how many members are enough takes several plans to find out.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::remedies::observed::BROKER_TROUBLE;
use super::remedies::settling::AWAIT_EFFECT;
use super::shared_cause::SharedCause;
use super::what_changed::{BrokerHistory, Observation, WhatChanged};
use super::{Advice, Case, Disturbance, Limit, Planner, Prospects, Provenance, Retention, Surroundings, plan_command};
use crate::assessment::Assessment;
use crate::assign::Assignor;
use crate::evidence::limits::rule_book::Ownership;
use crate::evidence::{Direction, Drain, NoDrain, Tracker};
use crate::model::{Name, Topic, Wall};
use crate::plan::basis::consumers::Consumers;
use crate::plan::{Change, Needed, Options, Outcome, PlanOption, Question, Terms, is_worthwhile, recommending};
use crate::rank::{Severity, Verdict};
use crate::rebalances::DepartureCause;
use crate::view::{GroupView, View};

/// How long after a switch to another cluster no advice is given. Offsets that came from the old cluster, and consumers
/// that have not followed yet, look like faults.
const SETTLES: Duration = Duration::from_secs(600);

/// Whether another cluster answers since a short time.
pub(crate) fn is_new_cluster(view: &View) -> bool {
    view.switched.as_ref().is_some_and(|switched| view.now.since(switched.at) < SETTLES)
}

/// Advice that is made on demand.
#[derive(Debug, Clone, Default)]
pub struct LazyAdvice {
    /// `None` if no advice is given.
    basis: Option<Surroundings>,
    /// With `--advice=false`, the cause is still found.
    is_hidden: bool,
    /// These five are known also if no advice is given.
    pub(crate) consumers: Consumers,
    shared_cause: Option<Arc<SharedCause>>,
    pub(crate) assessment: Assessment,
    what_changed: Option<Arc<WhatChanged>>,
    ownership: Option<Arc<Ownership>>,
    made: OnceLock<Vec<Advice>>,
    /// The list of options as the rates give it, and as the cause leaves it.
    simulated_options: OnceLock<Box<Options>>,
    options: OnceLock<Box<Options>>,
    /// The view with the recommended plan, if that is not its own.
    recommending: OnceLock<Option<Arc<GroupView>>>,
}

/// The advice follows from the group's other fields.
impl PartialEq for LazyAdvice {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

/// The user's settings that a group's advice depends on.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Wishes {
    pub drain_within: Duration,
    pub shows_advice: bool,
    pub has_own_limit: bool,
}

impl GroupView {
    /// Notes what the advice for a group that was just judged will need.
    pub(crate) fn enable_advice(
        &mut self,
        (tracker, disturbed): (&Tracker, Option<(Wall, Disturbance)>),
        topics: &BTreeMap<Name, Topic>,
        (view, brokers): (&View, &BrokerHistory),
        wishes: Wishes,
    ) {
        if self.is_dormant() || (self.judgement.severity == Severity::Ok && self.rebalances.frequency.per_hour == 0) {
            return;
        }
        let read = self.partitions.chunk_by(|a, b| a.topic == b.topic).filter_map(|same| same.first());
        let retention =
            read.filter_map(|partition| Some((partition.topic.clone(), retention(topics.get(&partition.topic)?))));
        let basis = Surroundings {
            now: view.wall(view.now).unwrap_or_default(),
            at: view.now,
            disturbed,
            may_pause: tracker.may_pause_for(self.thresholds.time_lag) && !wishes.has_own_limit,
            costly: tracker
                .costly_partitions()
                .map(|(topic, partition, speed)| (topic.clone(), partition, speed))
                .collect(),
            rough_capacities: tracker.rough_capacities().collect(),
            was_stuck_before_handover: self.judgement.verdict == Verdict::Stalled
                && tracker.was_stuck_before_handover(),
            bootstrap: bootstrap(view),
            fetch_quotas: Arc::clone(&view.cluster.fetch_quotas),
            cluster: Arc::clone(&brokers.troubles),
            drain_within: wishes.drain_within,
            retention: retention.collect(),
        };
        (self.lazy_advice.basis, self.lazy_advice.is_hidden) = (Some(basis), !wishes.shows_advice);
    }
}

/// The address for commands: the one that the user gave, or else a broker's.
fn bootstrap(view: &View) -> Option<Name> {
    let cluster = &view.cluster;
    let is_address = |text: &str| text.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
    if cluster.name.raw().split(',').all(is_address) {
        return Some(cluster.name.clone());
    }
    cluster.nodes.values().next().map(|broker| Name::new(format!("{}:{}", broker.host.raw(), broker.port)))
}

impl GroupView {
    /// What it suffers from together with other groups, or what the cluster does to it.
    pub(crate) fn shared_cause(&self) -> Option<&Arc<SharedCause>> {
        self.lazy_advice.shared_cause.as_ref()
    }

    /// Forgets the advice that was made without it.
    pub(super) fn set_shared_cause(&mut self, shared_cause: Option<Arc<SharedCause>>) {
        let (made, simulated_options, options, recommending) = Default::default();
        self.lazy_advice = LazyAdvice {
            shared_cause,
            made,
            simulated_options,
            options,
            recommending,
            ..std::mem::take(&mut self.lazy_advice)
        };
        self.packed.iter_mut().for_each(|packed| packed.forget_unpacked());
    }

    /// Whether a member that was gone at this time may have lost its session because of the brokers.
    pub(crate) fn follows_outage(&self, departure: DepartureCause, time: Wall) -> bool {
        self.lazy_advice.basis.as_ref().is_some_and(|basis| basis.cluster.explain(departure, time))
    }

    /// What changed around its open incident.
    pub(crate) fn what_changed(&self) -> Option<&WhatChanged> {
        self.lazy_advice.what_changed.as_deref()
    }

    pub(crate) fn set_what_changed(&mut self, what_changed: Option<WhatChanged>) {
        self.lazy_advice.what_changed = what_changed.map(Arc::new);
    }

    pub(crate) fn ownership(&self) -> Option<&Ownership> {
        self.lazy_advice.ownership.as_deref()
    }

    pub(crate) fn owner(&self) -> Option<&Name> {
        self.ownership()?.owner.as_ref()
    }

    pub(crate) fn set_ownership(&mut self, ownership: Option<Arc<Ownership>>) {
        self.lazy_advice.ownership = ownership;
    }

    /// The assignor that it uses, if lagtop knows that one.
    pub(crate) fn own_assignor(&self) -> Option<Assignor> {
        self.basis.as_ref()?.own_assignor()
    }

    /// How to make a change, if it takes a setting.
    pub(crate) fn instruction(&self, change: &Change) -> Option<String> {
        let bootstrap = self.lazy_advice.basis.as_ref().and_then(|basis| basis.bootstrap.as_ref());
        change.instruction(self.setup(), |more_members| plan_command(bootstrap, &self.id, more_members))
    }

    /// Whether its cause leaves room for another assignment or more members.
    fn may_scale(&self) -> bool {
        !self.lazy_advice.is_hidden && !self.has_outside_cause() && !self.advice().iter().any(Advice::rules_out_scaling)
    }

    /// Whether its members' loads are a fact that its cause leaves standing. An unknown cause, a restart and a lost
    /// coordinator all change nothing about one member that gets too much beside others with room.
    fn has_measured_skew(&self) -> bool {
        let is_beside_skew = self.cause().is_some_and(|cause| {
            let has_lost_coordinator = self.what_changed().is_some_and(WhatChanged::has_lost_coordinator);
            cause.provenance() == Some(Provenance::Unknown)
                || cause.row().is_some()
                || (has_lost_coordinator && (cause.is(&AWAIT_EFFECT) || cause.is(&BROKER_TROUBLE)))
        });
        let is_overloaded = || self.loads().highest().is_some_and(|(_, load)| load.ratio > 1.0);
        is_beside_skew
            && !self.lazy_advice.is_hidden
            && !self.has_outside_cause()
            && is_overloaded()
            && self.is_unevenly_assigned()
    }

    fn has_outside_cause(&self) -> bool {
        self.shared_cause().is_some_and(|cause| cause.clears_consumers())
    }

    /// Whether the plan is worth its moves: the lag, or that of some partitions, drains clearly sooner. Without drain
    /// times, the most loaded member must have clearly less of it.
    /// No assignment cures a consumer that hangs or is stuck, nor what the advice rules out.
    pub fn would_gain(&self) -> bool {
        let drain = self.drain_at_present_rates();
        let is_blocked = matches!(self.judgement.rank(), (Severity::Critical, Verdict::Stopped | Verdict::Stalled));
        let plan = (drain != Drain::Done && !is_blocked).then(|| self.plan()).flatten().filter(|plan| plan.moves > 0);
        // A silent member is a fault to mend, and no reason to rebalance the others.
        let plan = plan.filter(|plan| plan.question.without.is_empty() || self.is_plan_requested());
        plan.zip(self.metrics.as_ref()).is_some_and(|(plan, now)| {
            let then = (plan.drains.group.drain, plan.metrics.largest_lag);
            is_worthwhile((drain, now.largest_lag), then) || self.gains_in_part()
        }) && !self.is_plan_ruled_out()
    }

    /// Whether no assignment would cure its trouble, whatever the forecasts say. In a storm, none would last.
    pub(crate) fn is_plan_ruled_out(&self) -> bool {
        let is_in_storm = self.rebalances.frequency.storm.is_some() && self.advised_switch().is_none();
        let is_ruled_out_by_cause = self.advice().iter().any(Advice::rules_out_plans) && !self.has_measured_skew();
        is_in_storm || self.has_outside_cause() || is_ruled_out_by_cause
    }

    /// The what-if question that draws an option.
    pub(crate) fn question_of(&self, option: &PlanOption) -> Option<Question> {
        match option.change {
            Change::Members(_) => Some(Question {
                members: option.more_members.try_into().ok()?,
                ..Question::of(self.own_assignor().unwrap_or_default())
            }),
            _ => option.change.reassignment(),
        }
    }

    /// The option that Do is about: the one that the user asked for, or else the advised one.
    pub(crate) fn marked_option(&self) -> Option<&PlanOption> {
        if self.is_plan_requested() {
            let is_asked = |option: &&PlanOption| self.question_of(option).as_ref() == Some(&self.lazy_plan.question);
            return self.options().rows().iter().find(is_asked);
        }
        self.options().row(self.advised_change()?)
    }

    /// What it can do about its lag, with the row that Do names as the recommended one. The list is empty if its cause
    /// makes the forecasts void.
    pub(crate) fn options(&self) -> &Options {
        self.lazy_advice.options.get_or_init(|| {
            let (Some(basis), Some(terms)) = (&self.basis, self.terms()) else { return Box::default() };
            if !self.may_scale() && !self.has_measured_skew() {
                return Box::default();
            }
            let options = self.simulated_options().clone();
            let mut primary = self.advice().iter().filter(|advice| !advice.is_secondary());
            Box::new(match primary.find_map(Advice::row) {
                // The plan finds the slowest member, and the diagnosis decides whether that is the cause.
                Some(change) if change.is_of_one_member() => match basis.slow_member(&self.capacity_errors()) {
                    Some(slow) => options.with_slow_member(basis, &slow),
                    None => options,
                },
                Some(change @ Change::Members(members)) => {
                    options.with_members(basis, *members, terms).preferring(change.clone())
                }
                Some(change) if options.row(change).is_some() => options.preferring(change.clone()),
                _ => options,
            })
        })
    }

    fn terms(&self) -> Option<Terms> {
        Some(Terms { client: self.client(), within: self.lazy_advice.basis.as_ref()?.drain_within })
    }

    /// Whether its present members would be enough under another assignment, even if it cannot have that one.
    pub(crate) fn is_unevenly_assigned(&self) -> bool {
        let options = self.simulated_options();
        // An assignment that only halves a wait of hours is not the cause, beside members that would end it in time.
        let best = options.recommended().map_or(Outcome::Helps, |best| best.outcome);
        options.better_assignment().is_some_and(|row| row.is_by_rate && row.outcome <= best)
    }

    /// How many members would drain its lag within `--drain-within`: those that it has, or more. `None` if no number is
    /// known to, as when they all wait for one database.
    pub(crate) fn members_needed(&self) -> Option<usize> {
        let within = self.lazy_advice.basis.as_ref()?.drain_within;
        if matches!(self.drains?.group.drain, Drain::In(time) if time <= within) {
            return Some(self.members_now());
        }
        self.may_scale().then(|| Planner::needed(self, within)?.in_time).flatten()
    }

    pub(super) fn simulated_options(&self) -> &Options {
        self.lazy_advice.simulated_options.get_or_init(|| {
            let (Some(basis), Some(terms)) = (&self.basis, self.terms()) else { return Box::default() };
            let options = self.held_options().unwrap_or_else(|| basis.options(&basis.review(terms), terms));
            Box::new(if self.has_scaled_in_vain() { options.without_scale_outs() } else { options })
        })
    }

    /// The row that Do names. Idle members need no backlog, so the assignor for them may be in no list.
    pub(crate) fn advised_change(&self) -> Option<&Change> {
        self.advice().first()?.row()
    }

    /// The assignor or the plan that Do is about. It may add members.
    pub(crate) fn advised_switch(&self) -> Option<Question> {
        self.advised_change()?.reassignment()
    }

    /// The view whose plan is the recommended one. That is this view, unless the advice adds members to the plan.
    pub(crate) fn as_recommended(&self) -> &Self {
        let other = || {
            let question = self.advised_switch().filter(|advised| advised.assignor == Assignor::LagBalanced)?;
            if question.is_plain() || self.is_plan_requested() {
                return None;
            }
            recommending(self, &question).map(Arc::new)
        };
        self.lazy_advice.recommending.get_or_init(other).as_deref().unwrap_or(self)
    }

    /// Makes the plans and the advice, so that a screen need not.
    pub(crate) fn prepare(&self) {
        self.options();
        self.prepare_bars();
        self.as_recommended().options();
        self.as_recommended().prepare_bars();
    }

    /// What would help, the root cause first.
    pub fn advice(&self) -> &[Advice] {
        if self.lazy_advice.is_hidden { &[] } else { self.diagnosis() }
    }

    fn diagnosis(&self) -> &[Advice] {
        let advise = |around| Case::new(self, around, self.client(), self.prospects(), self).advise();
        self.lazy_advice.made.get_or_init(|| self.lazy_advice.basis.as_ref().map(advise).unwrap_or_default())
    }

    fn prospects(&self) -> Prospects<'_> {
        let shown = self.drains.unwrap_or_default().group.drain;
        // A group whose capacity about equals its input has no drain time that could be shown, and still needs advice.
        let stagnates = shown == Drain::None(NoDrain::Uncertain) && self.direction == Direction::Flat;
        Prospects {
            drain: if stagnates { self.drain_at_present_rates() } else { shown },
            options: self.simulated_options(),
            slow_member: self.basis.as_ref().and_then(|basis| {
                let limits = self.lazy_advice.consumers.limits.as_deref().unwrap_or_default();
                basis.slow_member(&self.capacity_errors()).filter(|slow| !basis.has_usual_handlers(slow.member, limits))
            }),
        }
    }

    /// Step 4 of its assessment. It takes plans to find, so that waits until something shows it.
    pub(crate) fn cause(&self) -> Option<&Advice> {
        let primary = || self.diagnosis().iter().filter(|advice| !advice.is_secondary());
        // A loss, or restarts that make a storm, may be all that is wrong.
        let first = primary().find(|advice| advice.provenance().is_some()).or_else(|| primary().next())?;
        Some(first.found.lasting_cause.as_deref().unwrap_or(first))
    }

    /// Whether this is the change that brought its cause about.
    pub(crate) fn is_explained_by(&self, observation: &Observation) -> bool {
        self.cause().is_some_and(|cause| cause.found.explained_by.as_ref() == Some(observation))
    }
}

fn retention(topic: &Topic) -> Retention {
    Retention {
        time: Limit::of(topic.retention_ms),
        size: Limit::of(topic.retention_bytes),
        segment: Limit::of(topic.segment_bytes),
    }
}

impl Planner for GroupView {
    fn nearest(&self) -> Option<(&'static str, &'static str, Assignor, u128)> {
        let (assignor, option) = self.simulated_options().helpful().find_map(|option| match option.change {
            Change::Assignor(assignor, 0) if assignor.is_built_in() => Some((assignor, option)),
            _ => None,
        })?;
        let (property, value) = self.client().setting(assignor)?;
        Some((property, value, assignor, option.largest_lag))
    }

    fn needed(&self, within: Duration) -> Option<Needed> {
        let is_held = self.lazy_advice.basis.as_ref().is_some_and(|advice| advice.drain_within == within);
        self.held().filter(|_| is_held).map_or_else(|| self.basis.as_ref()?.needed(within), |held| held.needed)
    }
}
