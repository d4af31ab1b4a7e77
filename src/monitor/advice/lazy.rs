//! From a group's view to the advice for it. Like a plan, advice is made when a
//! screen or a report first asks for it: how many members are enough takes several plans to find out.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::{
    Advice, Backlog, Context, Limit, Member, Needed, Partition, Plan, Planner, Retention, SKEWED_LAG, SLOW_MEMBER,
    Situation, advise_in, plan_command,
};
use crate::assign::Assignor;
use crate::assign::client::Client;
use crate::assign::switch::Setup;
use crate::health::evidence::Tracker;
use crate::health::rebalances::MemberIdentity;
use crate::health::rule_book::{GroupSettings, Ownership};
use crate::health::shared_cause::SharedCause;
use crate::health::what_changed::{BrokerHistory, BrokerTrouble, WhatChanged};
use crate::health::{Direction, Drain, Incident, NoDrain, Severity, Verdict};
use crate::model::{At, FetchQuota, MemberLog, Name, Topic, Wall};
use crate::monitor::assessment::Assessment;
use crate::monitor::parallel;
use crate::monitor::plan::{Change, PlanOption, Question, Terms, recommending};
use crate::monitor::preferences::Preferences;
use crate::monitor::view::{GroupView, PartitionView, View};

/// How long after a switch to another cluster no advice is given. Offsets that came from the old cluster, and consumers
/// that have not followed yet, look like faults.
const SETTLES: Duration = Duration::from_secs(600);

/// Whether another cluster answers since a short time.
pub(in crate::monitor) fn is_new_cluster(view: &View) -> bool {
    view.switched.as_ref().is_some_and(|switched| view.now.since(switched.at) < SETTLES)
}

/// Advice that is made on demand.
#[derive(Debug, Clone, Default)]
pub struct LazyAdvice {
    /// `None` if no advice is given.
    basis: Option<AdviceBasis>,
    /// These four are known also if no advice is given.
    shared_cause: Option<Arc<SharedCause>>,
    pub(in crate::monitor) assessment: Assessment,
    what_changed: Option<Arc<WhatChanged>>,
    ownership: Option<Arc<Ownership>>,
    made: OnceLock<Vec<Advice>>,
    options: OnceLock<Vec<PlanOption>>,
    /// The view with the recommended plan, if that is not its own.
    recommending: OnceLock<Option<Arc<GroupView>>>,
}

/// What advice depends on besides the group's view.
#[derive(Debug, Clone)]
struct AdviceBasis {
    now: Wall,
    /// The same moment on the clock of the stream.
    at: At,
    drain_within: Duration,
    /// See [`Context::may_pause`].
    may_pause: bool,
    /// The partitions with a [`Backlog::costly_speed`].
    costly: Box<[(Name, i32, f64)]>,
    bootstrap: Option<Name>,
    fetch_quotas: Arc<[FetchQuota]>,
    brokers: Arc<Vec<BrokerTrouble>>,
    /// What the group's topics keep, sorted by name.
    retention: Box<[(Name, Retention)]>,
}

/// The advice follows from the group's other fields.
impl PartialEq for LazyAdvice {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl GroupView {
    /// Notes what the advice for a group that was just judged will need.
    pub(in crate::monitor) fn enable_advice(
        &mut self,
        tracker: &Tracker,
        topics: &BTreeMap<Name, Topic>,
        (view, brokers): (&View, &BrokerHistory),
        (preferences, settings): (&Preferences, &GroupSettings),
    ) {
        if self.is_dormant() || (self.judgement.severity == Severity::Ok && self.rebalances.frequency.per_hour == 0) {
            return;
        }
        let read = self.partitions.chunk_by(|a, b| a.topic == b.topic).filter_map(|same| same.first());
        let retention =
            read.filter_map(|partition| Some((partition.topic.clone(), retention(topics.get(&partition.topic)?))));
        let basis = AdviceBasis {
            now: view.wall(view.now).unwrap_or_default(),
            at: view.now,
            may_pause: tracker.may_pause_for(self.thresholds.time_lag) && !settings.has_own_limit,
            costly: tracker
                .costly_partitions()
                .map(|(topic, partition, speed)| (topic.clone(), partition, speed))
                .collect(),
            bootstrap: bootstrap(view),
            fetch_quotas: Arc::clone(&view.cluster.fetch_quotas),
            brokers: Arc::clone(&brokers.troubles),
            drain_within: preferences.drain_within,
            retention: retention.collect(),
        };
        self.lazy_advice.basis = Some(basis);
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
    pub(in crate::monitor) fn set_shared_cause(&mut self, shared_cause: Option<Arc<SharedCause>>) {
        let (made, options, recommending) = Default::default();
        self.lazy_advice =
            LazyAdvice { shared_cause, made, options, recommending, ..std::mem::take(&mut self.lazy_advice) };
        self.packed.iter_mut().for_each(|packed| packed.forget_unpacked());
    }

    /// What changed around its open incident.
    pub(crate) fn what_changed(&self) -> Option<&WhatChanged> {
        self.lazy_advice.what_changed.as_deref()
    }

    pub(in crate::monitor) fn set_what_changed(&mut self, what_changed: Option<WhatChanged>) {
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

    /// The client library of its members or, while it has none, of the last ones.
    pub(crate) fn client(&self) -> Client {
        let last =
            self.rebalances.list.iter().find(|rebalance| rebalance.gone.count > 0).filter(|_| self.members.is_empty());
        let former = last.into_iter().flat_map(|last| &last.gone.list).map(|gone| &gone.who.client_id);
        let current = self.members.iter().take(self.members_now()).map(|member| &member.client_id);
        Client::of_group(current.chain(former), self.assignor.as_ref())
    }

    /// What a switch of its assignor starts from.
    pub(crate) fn setup(&self) -> Setup {
        let setup = self.basis.as_ref().map(|basis| basis.setup()).unwrap_or_default();
        Setup { client: self.client(), ..setup }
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

    /// The changes that would drain its lag sooner, the recommended one first.
    pub(crate) fn options(&self) -> &[PlanOption] {
        if self.advice().iter().any(Advice::rules_out_scaling) {
            return &[];
        }
        // The plan finds the slowest member, and the diagnosis decides whether that is the cause.
        let (all, is_cause) = (self.simulated_options(), self.advice().iter().any(|advice| advice.is(&SLOW_MEMBER)));
        &all[if is_cause { 0 } else { all.iter().take_while(|option| option.change.is_of_one_member()).count() }..]
    }

    /// How many members would drain its lag within `--drain-within`: those that it has, or more. `None` if no number is
    /// known to, as when they all wait for one database.
    pub(crate) fn members_needed(&self) -> Option<usize> {
        let within = self.lazy_advice.basis.as_ref()?.drain_within;
        if matches!(self.drains?.group.drain, Drain::In(time) if time <= within) {
            return Some(self.members_now());
        }
        let may_scale = !self.advice().iter().any(Advice::rules_out_scaling);
        may_scale.then(|| Planner::needed(self, within)?.in_time).flatten()
    }

    fn simulated_options(&self) -> &[PlanOption] {
        self.lazy_advice.options.get_or_init(|| {
            let (Some(basis), Some(advice)) = (&self.basis, &self.lazy_advice.basis) else { return Vec::new() };
            let (terms, errors) =
                (Terms { client: self.client(), within: advice.drain_within }, self.capacity_errors());
            self.held().map_or_else(|| basis.options(&basis.review(terms), &errors), |it| basis.options(it, &errors))
        })
    }

    /// The options that change the assignor or the number of members.
    fn scaling_options(&self) -> impl Iterator<Item = &PlanOption> {
        self.simulated_options().iter().filter(|it| matches!(it.change, Change::Assignor(..) | Change::Members(_)))
    }

    /// The lag-balanced plan that the first piece of advice is about. It may add members.
    fn recommended_plan(&self) -> Option<Question> {
        self.advice().first().filter(|first| first.is(&SKEWED_LAG))?;
        let question = self.scaling_options().next()?.change.reassignment()?;
        (question.assignor == Assignor::LagBalanced).then_some(question)
    }

    /// The view whose plan is the recommended one. That is this view, unless the advice adds members to the plan.
    pub(crate) fn as_recommended(&self) -> &Self {
        let other = || {
            let question =
                self.recommended_plan().filter(|it| *it != Question::default() && !self.is_plan_requested())?;
            recommending(self, &question).map(Arc::new)
        };
        self.lazy_advice.recommending.get_or_init(other).as_deref().unwrap_or(self)
    }

    /// Makes the plans and the advice, so that a screen need not.
    pub(crate) fn prepare(&self) {
        self.plan();
        self.options();
        self.as_recommended().plan();
        self.loads();
        self.as_recommended().loads();
    }

    /// What would help, the root cause first.
    pub fn advice(&self) -> &[Advice] {
        let LazyAdvice { basis, made, .. } = &self.lazy_advice;
        made.get_or_init(|| basis.as_ref().map(|basis| make(self, basis)).unwrap_or_default())
    }
}

impl View {
    /// Makes the plans and the advice of the groups in trouble, for an output that shows them all.
    pub(crate) fn prepare(&self) {
        let mut troubled: Vec<_> = self.groups.iter().filter(|it| it.judgement.severity <= Severity::Warn).collect();
        parallel::in_parts(&mut troubled, |part| part.iter().for_each(|group| _ = (group.plan(), group.advice())));
    }
}

fn make(group: &GroupView, basis: &AdviceBasis) -> Vec<Advice> {
    let members = group.members.iter().map(|member| Member {
        label: member.name(),
        idle: member.idle,
        idle_assumed: member.idle_assumed,
        capacity: member.capacity,
    });
    let best = group.scaling_options().next().and_then(|option| Some((option.change.reassignment()?, option)));
    let plan = best.as_ref().zip(group.metrics.as_ref()).map(|((question, option), metrics)| Plan {
        assignor: question.assignor,
        moves: option.moves,
        largest: (metrics.largest_lag, option.largest_lag),
        drain: option.drain.drain,
        // Without capacities, a skew cannot be told from a slow member.
        gains: matches!(option.drain.drain, Drain::In(_)),
    });
    let mut context = context(group, basis);
    if let Some((question, option)) = best {
        (context.plan_is_approximate, context.plan_adds) =
            (option.approximate, question.members.unsigned_abs() as usize);
        let without_java = group.scaling_options().find(|option| !option.change.needs_java());
        context.without_java = without_java.map(|option| format!("{} ({})", option.change, option.effect()));
    }
    let situation = Situation {
        kind: &group.kind,
        assignor: group.assignor.as_ref(),
        judgement: &group.judgement,
        totals: &group.totals,
        rebalances: &group.rebalances,
        now: basis.now,
        members: members.collect(),
        partitions: group.partitions.iter().map(|partition| self::partition(partition, &basis.retention)).collect(),
        drain: drain(group),
        drain_within: basis.drain_within,
        plan,
        planner: group,
    };
    advise_in(&situation, &context)
}

/// The current drain time. A group whose capacity about equals its input has none that could be shown, and still needs
/// advice.
fn drain(group: &GroupView) -> Drain {
    let shown = group.drains.unwrap_or_default().group.drain;
    let stagnates = shown == Drain::None(NoDrain::Uncertain) && group.direction == Direction::Flat;
    if stagnates { group.drain_at_present_rates() } else { shown }
}

fn context(group: &GroupView, basis: &AdviceBasis) -> Context {
    let shortest = |timeout: fn(&MemberLog) -> Option<i32>| {
        let all = group.members.iter().filter_map(|member| timeout(member.log.as_ref()?));
        all.filter_map(|millis| u64::try_from(millis).ok()).min()
    };
    let configured = group.configs.iter().flatten().find(|(key, _)| key.raw().ends_with(".session.timeout.ms"));
    let session = shortest(|log| log.session_timeout_ms).or_else(|| configured?.1.raw().parse().ok());
    let identities = group.members.iter().map(|member| MemberIdentity {
        id: member.id.clone(),
        instance_id: member.instance_id.clone(),
        client_id: member.client_id.clone(),
        host: member.host.clone(),
    });
    let without = group.simulated_options().iter().find(|option| matches!(option.change, Change::Without(_)));
    let balanced = group.held().and_then(|_| group.plan()).filter(|plan| plan.question == Question::default());
    // A consumer that was fine under traffic until its lag rose does not wait on purpose.
    let was_prompt = group.lag_rise.as_ref().zip(group.incident()).is_some_and(|(rise, incident)| {
        let opened = basis.now.minus(basis.at.since(incident.began));
        !incident.or_earlier && rise.began <= opened && rise.before.is_some_and(|before| before.output > 0.0)
    });
    let wall = |at: At| basis.now.minus(basis.at.since(at));
    // An incident that began with rebalances is the restarts' own.
    let began_with_backlog =
        |incident: &&Incident| incident.verdicts.first().is_some_and(|it| it.verdict != Verdict::Rebalancing);
    let backlog_incidents = group.incidents().iter().filter(began_with_backlog);
    Context {
        what_changed: group.lazy_advice.what_changed.clone().unwrap_or_default(),
        brokers: Arc::clone(&basis.brokers),
        backlog_incidents: backlog_incidents.map(|it| wall(it.began)..=it.ended.map_or(basis.now, wall)).collect(),
        group: group.id.clone(),
        bootstrap: basis.bootstrap.clone(),
        client: group.client(),
        identities: identities.collect(),
        rebalance_timeout: shortest(|log| log.rebalance_timeout_ms).map(Duration::from_millis),
        session_timeout: session.map(Duration::from_millis),
        slow_member: group.basis.as_ref().and_then(|basis| basis.slow_member(&group.capacity_errors())),
        scaled: group.scaling_options().find_map(|option| match option.change {
            Change::Members(members) => Some((members, option.drain.drain)),
            _ => None,
        }),
        drain_without_slow: without.map_or(Drain::Unknown, |option| option.drain.drain),
        subscriptions: group.members.iter().map(|member| member.subscription.clone()).collect(),
        kept_up_with: group.members.iter().map(|member| member.kept_up_with).collect(),
        backlogs: group.partitions.iter().map(|partition| backlog(partition, was_prompt, basis)).collect(),
        time_lag: group.thresholds.time_lag,
        stuck: group.incident().into_iter().flat_map(|incident| &incident.stuck).find_map(|stuck| {
            let is_it = |it: &PartitionView| {
                (&it.topic, it.partition, it.commit) == (&stuck.topic, stuck.partition, Some(stuck.offset))
            };
            group.partitions.iter().position(is_it)
        }),
        may_pause: basis.may_pause && !was_prompt,
        shared_cause: group.shared_cause().cloned(),
        assessment: group.assessment().clone(),
        balanced_drain: balanced.map_or(Drain::Unknown, |plan| plan.drains.group.drain),
        changes: group.changes.clone(),
        lag_rise: group.lag_rise.clone(),
        fetch_quotas: Arc::clone(&basis.fetch_quotas),
        ..Context::default()
    }
}

fn backlog(partition: &PartitionView, was_prompt: bool, basis: &AdviceBasis) -> Backlog {
    let costly =
        basis.costly.iter().find(|(topic, number, _)| (topic, *number) == (&partition.topic, partition.partition));
    Backlog {
        costly_speed: costly.map(|(.., speed)| *speed),
        exists: partition.signs.owner_trend.is_some(),
        age: partition.time_lag.at_least().unwrap_or_default(),
        may_wait: partition.may_wait && !was_prompt,
        silent: partition.signs.silent,
        stalled_for: partition.signs.stalled_for,
        new_owners: partition.signs.new_owners,
        slowest: partition.rates.slowest,
        slowest_before: partition.rates.slowest_before,
    }
}

fn retention(topic: &Topic) -> Retention {
    Retention {
        time: Limit::of(topic.retention_ms),
        size: Limit::of(topic.retention_bytes),
        segment: Limit::of(topic.segment_bytes),
    }
}

fn partition<'a>(partition: &'a PartitionView, retention: &[(Name, Retention)]) -> Partition<'a> {
    Partition {
        topic: partition.topic.clone(),
        number: partition.partition,
        lag: partition.lag,
        owner: partition.owner,
        commit: partition.commit,
        start: partition.start,
        end: partition.end,
        stable: partition.stable,
        open_for: partition.open_for,
        written: partition.rates.written.map(|rate| rate.per_second),
        consumed: partition.rates.consumed.map(|rate| rate.per_second),
        time_to_loss: partition.signs.time_to_loss,
        // Without the topic's configuration, each limit is unknown.
        retention: retention
            .binary_search_by(|(topic, _)| topic.cmp(&partition.topic))
            .map(|index| retention[index].1)
            .unwrap_or_default(),
        judgement: Some(&partition.judgement),
    }
}

impl Planner for GroupView {
    fn nearest(&self) -> Option<(&'static str, &'static str, Assignor, u128)> {
        let (assignor, option) = self.scaling_options().find_map(|option| match option.change {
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
