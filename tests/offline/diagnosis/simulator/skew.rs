//! An engineer who takes the first step that Do names for a skewed group, and nothing else.

use lagtop::assign::Assignor;
use lagtop::internal::diagnosis::{DRAIN_WITHIN, GroupView, Monitor, Question, Severity, View, what_if};
use lagtop::internal::frame::{Frame, Hello, Stamped};
use lagtop::internal::model::{At, Zone};
use lagtop::internal::report::advice_text;
use lagtop::internal::tui::picture::{self, Shot};
use lagtop::internal::tui::{Charset, Look, Theme};
use serde_json::Value;

use super::Simulation;
use super::consumer::Consumer;
use super::observer::EPOCH;
use super::skewed_group::{Shape, SkewedGroup, topic};

/// In seconds: how long an old group is healthy, how long trouble lasts before the engineer looks, and when they give up.
const HEALTHY_FOR: i64 = 120;
const PAGED_AFTER: i64 = 120;
const GIVES_UP_AT: i64 = 1200;
/// A step is in time if draining takes at most a quarter longer than `--drain-within`.
const DEADLINE: i64 = DRAIN_WITHIN.as_secs() as i64 * 5 / 4;

/// What a change really did for all partitions but a hot one, the best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Effect {
    InTime,
    /// The lag drains, and at least 15 % sooner than without the change.
    Drains,
    Fails,
}

/// How the first step went.
#[derive(Debug)]
pub(crate) struct FirstStep {
    pub seed: u64,
    pub shape: Shape,
    pub advice: String,
    pub effect: Effect,
    pub added_members: usize,
    /// With the true rates and the best assignor that the group can use. `None` if no option drains in time.
    pub fewest_members: Option<usize>,
    /// The baseline: twice the members in each pool that is late.
    pub doubling: Effect,
    pub doubling_adds: usize,
    pub contradiction: Option<&'static str>,
}

impl FirstStep {
    pub(crate) fn of(seed: u64) -> Self {
        let mut group = SkewedGroup::new(seed);
        let view = watch(&mut group);
        let outcome = lagtop::internal::report::Outcome::of_past(view.clone());
        let json = serde_json::to_value(lagtop::internal::report::json::snapshot(&outcome)).expect("JSON");
        let (advice, options) = (&json["groups"][0]["advice"][0], &json["groups"][0]["all_options"]);
        let options = options.as_array().map_or(&[][..], Vec::as_slice);
        let (fewest_members, members) = (fewest_members(&group), group.members());
        let unchanged = group.drain_seconds();
        let mut doubled = group.clone();
        for (index, pool) in group.pools.iter().enumerate().filter(|(_, pool)| !pool.is_in_time()) {
            pool.consumers.iter().for_each(|_| doubled.add_member(index));
        }
        follow(&mut group, &view.groups[0], advice, options);
        Self {
            seed,
            shape: group.shape,
            advice: advice["text"].as_str().unwrap_or("none").to_owned(),
            effect: group.effect(unchanged),
            added_members: group.members() - members,
            fewest_members,
            doubling: doubled.effect(unchanged),
            doubling_adds: doubled.members() - members,
            contradiction: contradiction(view, advice, options),
        }
    }
}

/// Polls until the group has been in trouble for a while, and Do says more than to wait for a measurement.
fn watch(group: &mut SkewedGroup) -> View {
    let mut monitor = Monitor::default().with_packed_groups();
    monitor.fold(Frame::Hello(Hello { started: EPOCH, cluster: "broker:9092".into(), ..Hello::default() }));
    let (interval, onset) = (group.pools[0].poll_seconds, if group.shape.is_new { 0 } else { HEALTHY_FOR });
    let mut fine_at = 0;
    for poll in 0..GIVES_UP_AT / interval {
        let now = poll * interval;
        if now == onset {
            group.skew();
        }
        monitor.fold(Frame::Full(Stamped { at: At(1000 * now), body: group.snapshot(poll as u64 + 1) }));
        let seen = monitor.view().unpacked().groups.remove(0);
        if seen.judgement.severity > Severity::Warn {
            fine_at = now;
        }
        if now >= fine_at + PAGED_AFTER
            && seen.advice().first().is_some_and(|it| !advice_text(it).contains("next commits"))
        {
            break;
        }
        group.pools.iter_mut().for_each(|pool| pool.run(interval));
    }
    monitor.view().unpacked()
}

fn number(value: &Value) -> usize {
    value.as_u64().unwrap_or(0) as usize
}

fn marked(options: &[Value]) -> &Value {
    options.iter().find(|row| row["mark"].is_string()).unwrap_or(&Value::Null)
}

fn added_members(advice: &Value) -> usize {
    number(&advice["more_members"]) + number(&advice["target"]).saturating_sub(number(&advice["members"]))
}

fn follow(group: &mut SkewedGroup, seen: &GroupView, advice: &Value, options: &[Value]) {
    let pool_of = |name: &Value| (0..3).find(|pool| *name == topic(*pool).raw()).unwrap_or(0);
    let (row, added) = (marked(options), added_members(advice));
    let old_members: Vec<usize> = group.pools.iter().map(|pool| pool.consumers.len()).collect();
    // Do names the members of each pool in words, and its row has them as figures.
    match row["pools"].as_array().filter(|_| added > 0) {
        Some(pools) => {
            for pool in pools {
                let new = number(&pool["members_now"])..number(&pool["members"]);
                new.for_each(|_| group.add_member(pool_of(&pool["topics"][0])));
            }
        }
        None => (0..added).for_each(|_| group.add_member(pool_of(&advice["topic"]))),
    }
    if advice["moves"].is_null() {
        return;
    }
    group.assignor = row["assignor"].as_str().and_then(|name| name.parse().ok()).expect("an assignor");
    if group.assignor != Assignor::LagBalanced {
        return group.assign();
    }
    let planned = what_if(seen, &Question { members: added as i32, ..Question::default() }).expect("a plan");
    for (pool, old_members) in old_members.into_iter().enumerate() {
        let (mut sets, mut newcomers) = (vec![Vec::new(); group.pools[pool].consumers.len()], Vec::new());
        for (index, row) in planned.partitions.iter().enumerate().filter(|(_, row)| row.topic == topic(pool)) {
            let id = &planned.members[planned.planned_owner(index).expect("an owner")].id;
            let owner = group.position(pool, id).unwrap_or_else(|| {
                if !newcomers.contains(id) {
                    newcomers.push(id.clone());
                }
                old_members + newcomers.iter().take_while(|other| *other != id).count()
            });
            sets[owner].push(row.partition as usize);
        }
        group.pools[pool].reassign(sets);
    }
}

/// The first statement of the advice or of the first screen that the list of options denies.
fn contradiction(view: View, advice: &Value, options: &[Value]) -> Option<&'static str> {
    let members = view.groups[0].members.len();
    let look = Look { theme: Theme::mono(), charset: Charset::Ascii, zone: Zone::default() };
    let svg =
        picture::shoot(vec![view], &Shot { screen: None, timeline: None, size: (200, 50), look }).expect("a screen");
    let texts = svg.split("</text>").filter_map(|line| line.rsplit_once('>'));
    let screen = texts.flat_map(|(_, text)| text.split_whitespace()).collect::<Vec<_>>().join(" ");
    let has_forecast = |row: &Value| row["drains"]["drain"] == "in" || row["partial"].is_object();
    let helpful = || options.iter().filter(|row| row["outcome"] != "no_gain" && has_forecast(row));
    let mut switches = helpful().filter(|row| row["change"] == "assignor" && row["members"].is_null());
    let row = marked(options);
    let remedy = match row["change"].as_str() {
        Some("assignor") => "skewed_lag",
        Some("members") => "more_members",
        _ => "draining",
    };
    let named = match advice["remedy"].as_str() {
        Some("hot_partition") if advice["moves"].is_number() => "skewed_lag",
        Some("hot_partition" | "skewed_lag") if advice["target"].is_number() => "more_members",
        other => other.unwrap_or_default(),
    };
    let is_step = ["skewed_lag", "more_members", "hot_partition", "draining"].contains(&named);
    let is_row = named == remedy && added_members(advice) == number(&row["members"]).saturating_sub(members);
    let rules = [
        (is_step && has_forecast(row) && !is_row, "Do is not the recommended row"),
        (screen.contains("no other assignment") && switches.clone().count() > 0, "another assignment helps"),
        (screen.contains("too few") && switches.any(|row| row["outcome"] == "in_time"), "the members are enough"),
        (screen.contains("no number of members") && helpful().any(|row| row["change"] == "members"), "members help"),
    ];
    rules.into_iter().find_map(|(holds, name)| holds.then_some(name))
}

/// The fewest new members with which the group is in time, under any assignor that it can use.
fn fewest_members(group: &SkewedGroup) -> Option<usize> {
    let assignors: &[Assignor] = match group.shape {
        Shape { is_kip_848: true, .. } => &[Assignor::Uniform, Assignor::ServerRange],
        Shape { is_java: true, .. } => &[Assignor::Range, Assignor::RoundRobin, Assignor::LagBalanced],
        _ => &[Assignor::Range, Assignor::RoundRobin],
    };
    let with = |assignor: &Assignor| {
        let mut trial = group.clone();
        trial.assignor = if assignor.is_built_in() { *assignor } else { Assignor::Range };
        trial.assign();
        loop {
            if !assignor.is_built_in() {
                trial.pools.iter_mut().for_each(Simulation::balance);
            }
            match trial.pools.iter().position(|pool| !pool.is_in_time()) {
                None => return Some(trial.members() - group.members()),
                Some(late) if trial.pools[late].consumers.len() == trial.pools[late].logs.len() => return None,
                Some(late) => trial.add_member(late),
            }
        }
    };
    assignors.iter().filter_map(with).min()
}

impl SkewedGroup {
    fn members(&self) -> usize {
        self.pools.iter().map(|pool| pool.consumers.len()).sum()
    }

    /// How long the last member needs at the true rates. It is infinite if one never catches up.
    fn drain_seconds(&self) -> f64 {
        let members = self.pools.iter().flat_map(|pool| pool.curable_consumers().map(move |consumer| (pool, consumer)));
        let times = members.map(|(pool, consumer)| {
            let input: f64 = consumer.partitions.iter().map(|partition| pool.input_of(*partition)).sum();
            let backlog: f64 = consumer.partitions.iter().map(|partition| pool.backlog(*partition)).sum();
            if input < consumer.capacity { backlog / (consumer.capacity - input) } else { f64::INFINITY }
        });
        times.fold(0.0, f64::max)
    }

    /// Runs the consumers until the deadline. They are in time if no record has then waited for a minute.
    fn effect(&mut self, seconds_unchanged: f64) -> Effect {
        let is_sooner = self.drain_seconds() < 0.85 * seconds_unchanged;
        let is_in_time = self.pools.iter_mut().all(|pool| {
            pool.run(DEADLINE);
            (0..pool.logs.len()).all(|partition| pool.is_hot(partition) || pool.waited(partition) < 60)
        });
        match (is_in_time, is_sooner) {
            (true, _) => Effect::InTime,
            (false, true) => Effect::Drains,
            (false, false) => Effect::Fails,
        }
    }
}

impl Simulation {
    fn backlog(&self, partition: usize) -> f64 {
        (self.logs[partition].end - self.logs[partition].position) as f64
    }

    /// The true rate at which a partition must be read to be in time.
    fn demand(&self, partition: usize) -> f64 {
        self.input_of(partition) + self.backlog(partition) / DRAIN_WITHIN.as_secs_f64()
    }

    /// All but one that has nothing but a hot partition.
    fn curable_consumers(&self) -> impl Iterator<Item = &Consumer> {
        self.consumers.iter().filter(|consumer| !matches!(consumer.partitions[..], [only] if self.is_hot(only)))
    }

    fn is_in_time(&self) -> bool {
        let demand = |partitions: &[usize]| partitions.iter().map(|partition| self.demand(*partition)).sum::<f64>();
        self.curable_consumers().all(|consumer| demand(&consumer.partitions) <= consumer.capacity)
    }

    /// Gives each partition to the member with the most room, the busiest first. It shares no code with lagtop's plan.
    fn balance(&mut self) {
        let mut partitions: Vec<usize> = (0..self.logs.len()).collect();
        partitions.sort_by(|a, b| self.demand(*b).total_cmp(&self.demand(*a)));
        let mut members: Vec<_> = self.consumers.iter().map(|consumer| (consumer.capacity, Vec::new())).collect();
        for partition in partitions {
            let (room, set) = members.iter_mut().max_by(|a, b| a.0.total_cmp(&b.0)).expect("a member");
            *room -= self.demand(partition);
            set.push(partition);
        }
        self.reassign(members.into_iter().map(|(_, set)| set).collect());
    }
}
