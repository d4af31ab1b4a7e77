//! [`Packing`]: partitions on members, and the local search that makes every member meet a [`Goal`].

mod fewest_moves;

use std::ops::{Add, Sub};

use super::search::USABLE;
pub(super) use fewest_moves::Requirements;

/// The owner of a partition that has none, or whose owner must give it up.
pub(super) const NOBODY: u32 = u32::MAX;
/// In a larger group, a step looks at this many of the members with the most room, and at as many others in turn.
const PARTNERS: usize = 6;
/// A step looks at about this many partitions of each member.
const CANDIDATES: usize = 12;
/// A member that weighs this much for each member of its group is in a cycle, which so many arbitrary steps break.
const MAX_WEIGHT: f64 = 10.0;
const SHAKES: usize = 4;

/// What partitions ask of their owner.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct Demand {
    /// Records per second.
    pub input: f64,
    pub backlog: f64,
}

impl Add for Demand {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self { input: self.input + other.input, backlog: self.backlog + other.backlog }
    }
}

impl Sub for Demand {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self { input: self.input - other.input, backlog: self.backlog - other.backlog }
    }
}

/// Every member has caught up within a time, and its input takes at most a share of its capacity.
#[derive(Debug, Clone, Copy)]
pub(super) struct Goal {
    /// 1 ÷ that time in seconds; 0 for no limit.
    pub urgency: f64,
    pub usable: f64,
}

impl Goal {
    /// The records per second that a member lacks. Negative if it has room.
    fn shortfall(self, demand: Demand, capacity: f64) -> f64 {
        demand.input + larger(demand.backlog * self.urgency - capacity, -self.usable * capacity)
    }
}

/// `f64::max` in one instruction, for a `floor` that is a number.
fn larger(value: f64, floor: f64) -> f64 {
    if value > floor { value } else { floor }
}

/// What a member could give back in a step: nothing, or one of its candidates. The demands lie side by side, so that
/// the compiler rates several steps at once.
#[derive(Default)]
struct Returns {
    count: usize,
    partitions: [Option<u32>; CANDIDATES + 1],
    inputs: [f64; CANDIDATES + 1],
    backlogs: [f64; CANDIDATES + 1],
}

impl Returns {
    fn fill(&mut self, candidates: impl Iterator<Item = u32>, demands: &[Demand]) {
        self.count = 1;
        for partition in candidates {
            Demand { input: self.inputs[self.count], backlog: self.backlogs[self.count] } = demands[partition as usize];
            self.partitions[self.count] = Some(partition);
            self.count += 1;
        }
    }

    fn demands(&self) -> impl Iterator<Item = Demand> {
        self.inputs[..self.count].iter().zip(&self.backlogs).map(|(&input, &backlog)| Demand { input, backlog })
    }
}

/// A group as numbers.
#[derive(Clone)]
pub(super) struct Instance {
    /// By partition.
    pub demands: Vec<Demand>,
    pub homes: Vec<u32>,
    pub topics: Vec<u32>,
    /// The member that a hot partition must have, and [`NOBODY`] for the others. Empty if none is hot.
    pub pins: Vec<u32>,
    /// By member.
    pub capacities: Vec<f64>,
    /// Whether a member subscribes to a topic, by member and topic. Empty if all subscribe to all.
    pub subscriptions: Vec<Vec<bool>>,
    /// Each topic's input ÷ the capacity of its subscribers. A member that has more than this share of a topic takes no
    /// more of it. Empty if topics need not be spread.
    pub shares: Vec<f64>,
    /// The input of each partition if its topic's traffic evens out. No member takes more of that than it can read. Empty
    /// if the assignment need not last.
    pub even_inputs: Vec<f64>,
    /// The most partitions that may be away from their homes.
    pub max_moves: usize,
}

impl Instance {
    /// Whether giving the partition to this owner counts as a move.
    pub(super) fn is_away(&self, partition: u32, owner: u32) -> bool {
        let home = self.homes[partition as usize];
        home != owner && home != NOBODY && owner != NOBODY
    }

    pub(super) fn reads(&self, member: u32, partition: u32) -> bool {
        self.subscriptions.get(member as usize).is_none_or(|topics| topics[self.topics[partition as usize] as usize])
    }

    fn pin(&self, partition: u32) -> Option<u32> {
        self.pins.get(partition as usize).copied().filter(|member| *member != NOBODY)
    }
}

/// A partition goes to a member, which may give one back.
#[derive(Debug, Clone, Copy)]
struct Step {
    partition: u32,
    to: u32,
    back: Option<u32>,
}

#[derive(Clone)]
pub(super) struct Packing<'a> {
    of: &'a Instance,
    pub owners: Vec<u32>,
    held: Vec<Vec<u32>>,
    loads: Vec<Demand>,
    /// The input of each topic on each member, if topics are spread.
    topic_loads: Vec<f64>,
    /// The sum of [`Instance::even_inputs`] on each member.
    even_loads: Vec<f64>,
    /// Members that own something now, and so must keep something.
    is_working: Vec<bool>,
    /// Members that keep up now, and must go on doing so. Empty if the goal sees to that.
    is_protected: Vec<bool>,
    pub moves: usize,
    pub max_moves: usize,
    /// Shifts the samples of members and partitions from step to step.
    turn: usize,
}

impl<'a> Packing<'a> {
    /// Partitions without an owner go to the subscribers with the most room under `goal`, the heaviest first.
    pub(super) fn new(of: &'a Instance, goal: Goal) -> Self {
        let members = of.capacities.len();
        let mut packing = Self {
            of,
            owners: vec![NOBODY; of.homes.len()],
            held: vec![Vec::new(); members],
            loads: vec![Demand::default(); members],
            topic_loads: vec![0.0; members * of.shares.len()],
            even_loads: vec![0.0; members],
            is_working: vec![false; members],
            is_protected: Vec::new(),
            moves: 0,
            max_moves: of.max_moves,
            turn: 0,
        };
        of.homes.iter().filter(|home| **home != NOBODY).for_each(|home| packing.is_working[*home as usize] = true);
        let mut orphans = Vec::new();
        for (partition, &home) in (0..).zip(&of.homes) {
            let owner = of.pin(partition).unwrap_or(home);
            if owner == NOBODY || !packing.lasts_with(owner, partition, None) {
                orphans.push(partition);
            } else {
                packing.put(partition, owner);
            }
        }
        let weight = |partition: &u32| goal.shortfall(of.demands[*partition as usize], 0.0);
        orphans.sort_by(|a, b| weight(b).total_cmp(&weight(a)));
        for partition in orphans {
            let count = |member: &u32| packing.held[*member as usize].len();
            let need = |member: &u32| if weight(&partition) > 0.0 { packing.shortfall(*member, goal) } else { 0.0 };
            let subscribers = (0..members as u32).filter(|member| of.reads(*member, partition));
            let is_full = |member: &u32| !packing.lasts_with(*member, partition, None);
            let best = subscribers.min_by(|a, b| {
                is_full(a).cmp(&is_full(b)).then(need(a).total_cmp(&need(b))).then(count(a).cmp(&count(b)))
            });
            packing.put(partition, best.unwrap_or(0));
        }
        packing
    }

    pub(super) fn instance(&self) -> &'a Instance {
        self.of
    }

    /// From now on, no step makes a partition fall behind whose owner keeps up. The least growth in all could be had that
    /// way: members at 150 % and 80 % grow faster than at 120 % and 110 %, but then every partition is late.
    pub(super) fn protect_healthy_members(&mut self) {
        let members = self.loads.iter().zip(&self.of.capacities).zip(&self.is_working);
        let keeps_up = |((load, capacity), is_working): ((&Demand, &f64), &bool)| *is_working && load.input < *capacity;
        self.is_protected = members.map(keeps_up).collect();
    }

    /// Whether a protected member stays below its limit with more input, or another one gets no protected partition.
    fn is_harmless(&self, member: u32, taken: Option<u32>, more_input: f64) -> bool {
        let is_protected = |member: u32| self.is_protected.get(member as usize) == Some(&true);
        if !is_protected(member) {
            return taken.is_none_or(|partition| !is_protected(self.of.homes[partition as usize]));
        }
        let (load, capacity) = (self.loads[member as usize], self.of.capacities[member as usize]);
        more_input <= 0.0 || load.input + more_input <= USABLE * capacity
    }

    /// The time in seconds until the last member has caught up.
    pub(super) fn drain_time(&self) -> f64 {
        self.drain_time_at(&self.of.capacities)
    }

    pub(super) fn drain_time_at(&self, capacities: &[f64]) -> f64 {
        let time = |(load, capacity): (&Demand, &f64)| match capacity - load.input {
            spare if spare > 0.0 => load.backlog / spare,
            _ if load.backlog > 1e-6 => f64::INFINITY,
            _ => 0.0,
        };
        self.loads.iter().zip(capacities).map(time).fold(0.0, f64::max)
    }

    /// The records per second that all members lack together.
    pub(super) fn excess(&self, goal: Goal) -> f64 {
        (0..self.held.len() as u32).map(|member| self.shortfall(member, goal).max(0.0)).sum()
    }

    /// The lower, the more even are the partition counts.
    pub(super) fn squares(&self) -> usize {
        self.held.iter().map(|held| held.len().pow(2)).sum()
    }

    fn shortfall(&self, member: u32, goal: Goal) -> f64 {
        self.shortfall_with(member, Demand::default(), goal)
    }

    fn shortfall_with(&self, member: u32, more: Demand, goal: Goal) -> f64 {
        goal.shortfall(self.loads[member as usize] + more, self.of.capacities[member as usize])
    }

    /// Whether no member is overloaded if the partitions receive these inputs.
    pub(super) fn keeps_up_with(&self, inputs: &[f64]) -> bool {
        self.keeps_up_at(inputs, &self.of.capacities)
    }

    /// The same with other capacities.
    pub(super) fn keeps_up_at(&self, inputs: &[f64], capacities: &[f64]) -> bool {
        let input = |held: &Vec<u32>| held.iter().map(|partition| inputs[*partition as usize]).sum::<f64>();
        self.held.iter().zip(capacities).all(|(held, capacity)| input(held) < *capacity)
    }

    /// Whether a member could also read a partition under even traffic, if it gives up `given` for it.
    fn lasts_with(&self, member: u32, partition: u32, given: Option<u32>) -> bool {
        let Some(taken) = self.of.even_inputs.get(partition as usize) else { return true };
        let given = given.map_or(0.0, |given| self.of.even_inputs[given as usize]);
        self.even_loads[member as usize] + taken - given < self.of.capacities[member as usize]
    }

    /// Whether a member may take a partition, if it gives up `given` for it.
    fn may_take(&self, member: u32, partition: u32, given: Option<u32>) -> bool {
        let Instance { homes, topics, shares, demands, capacities, .. } = self.of;
        let is_below_share = || {
            let topic = topics[partition as usize];
            let given = given.filter(|given| topics[*given as usize] == topic);
            let load = self.topic_loads[member as usize * shares.len() + topic as usize];
            load - given.map_or(0.0, |given| demands[given as usize].input)
                <= shares[topic as usize] * capacities[member as usize] + 1e-9
        };
        self.of.reads(member, partition)
            && self.of.pin(partition).is_none()
            && self.lasts_with(member, partition, given)
            && (shares.is_empty() || homes[partition as usize] == member || is_below_share())
    }

    fn is_allowed(&self, step @ Step { partition, to, back }: Step) -> bool {
        let from = self.owners[partition as usize];
        let moved_input = self.transfer(step).input;
        self.moves.saturating_add_signed(self.added_moves(step)) <= self.max_moves
            && self.is_harmless(to, Some(partition), moved_input)
            && self.is_harmless(from, back, -moved_input)
            && self.may_take(to, partition, back)
            && match back {
                Some(back) => self.may_take(from, back, Some(partition)),
                None => self.held[from as usize].len() > usize::from(self.is_working[from as usize]),
            }
    }

    fn added_moves(&self, Step { partition, to, back }: Step) -> isize {
        let from = self.owners[partition as usize];
        let change = |it, from, to| isize::from(self.of.is_away(it, to)) - isize::from(self.of.is_away(it, from));
        change(partition, from, to) + back.map_or(0, |back| change(back, to, from))
    }

    /// What the receiver of a step gains and its giver loses.
    fn transfer(&self, step: Step) -> Demand {
        let demand = |partition: u32| self.of.demands[partition as usize];
        demand(step.partition) - step.back.map_or_default(demand)
    }

    fn put(&mut self, partition: u32, to: u32) {
        let (from, demand) = (self.owners[partition as usize], self.of.demands[partition as usize]);
        self.moves =
            self.moves + usize::from(self.of.is_away(partition, to)) - usize::from(self.of.is_away(partition, from));
        self.owners[partition as usize] = to;
        let (topic, topics) = (self.of.topics[partition as usize] as usize, self.of.shares.len());
        let even_input = self.of.even_inputs.get(partition as usize).unwrap_or(&0.0);
        self.even_loads[to as usize] += even_input;
        if from != NOBODY {
            self.even_loads[from as usize] -= even_input;
            self.held[from as usize].retain(|held| *held != partition);
            self.loads[from as usize] = self.loads[from as usize] - demand;
            if topics > 0 {
                self.topic_loads[from as usize * topics + topic] -= demand.input;
            }
        }
        self.held[to as usize].push(partition);
        self.loads[to as usize] = self.loads[to as usize] + demand;
        if topics > 0 {
            self.topic_loads[to as usize * topics + topic] += demand.input;
        }
    }

    /// Takes a step, and notes in `undo` where its partitions were.
    fn take(&mut self, Step { partition, to, back }: Step, undo: &mut Vec<(u32, u32)>) {
        let from = self.owners[partition as usize];
        undo.push((partition, from));
        self.put(partition, to);
        if let Some(back) = back {
            undo.push((back, to));
            self.put(back, from);
        }
    }

    /// Moves and swaps partitions until the excess is at most `enough`, and returns whether it is. Otherwise it gives up
    /// after looking at `idle_steps` steps without progress, and leaves the best packing that it saw.
    ///
    /// A member that no step helps weighs more from then on, until its excess is worth passing on to another member (the
    /// breakout method of Morris, 1993). Members that only pass it back and forth are shaken out of that.
    pub(super) fn repair(&mut self, goal: Goal, enough: f64, idle_steps: usize) -> bool {
        let members = self.held.len() as u32;
        let mut weights = vec![1.0; members as usize];
        let (mut best, mut tried, mut undo) = (self.excess(goal), 0, Vec::new());
        let (mut order, mut roomy): (Vec<(f64, u32)>, Vec<u32>) = Default::default();
        while best > enough && tried <= idle_steps {
            order.clear();
            order.extend((0..members).map(|member| (self.shortfall(member, goal), member)));
            order.sort_unstable_by(|a, b| b.0.total_cmp(&a.0).then(a.1.cmp(&b.1)));
            roomy.clear();
            roomy.extend(order.iter().map(|(_, member)| *member));
            tried += order.len();
            for &(_, member) in order.iter().take_while(|(shortfall, _)| *shortfall > 0.0) {
                if self.shortfall(member, goal) <= 0.0 {
                    continue;
                }
                match self.best_step(member, &roomy, goal, &weights, &mut tried) {
                    Some(step) => {
                        self.take(step, &mut undo);
                        if roomy.len() > 2 * PARTNERS
                            && let Some(index) = roomy.iter().rev().take(PARTNERS).position(|it| *it == step.to)
                        {
                            roomy.remove(roomy.len() - 1 - index);
                        }
                    }
                    None => weights[member as usize] *= 2.0,
                }
            }
            let excess = self.excess(goal);
            if excess < best * (1.0 - 1e-9) {
                tried = if excess < 0.98 * best { 0 } else { tried };
                best = excess;
                undo.clear();
            } else if weights.iter().any(|weight| *weight > MAX_WEIGHT * f64::from(members)) {
                weights.fill(1.0);
                self.shake(&mut undo);
            }
        }
        undo.into_iter().rev().for_each(|(partition, owner)| self.put(partition, owner));
        best <= enough
    }

    /// Takes a few arbitrary steps, the same in every run.
    fn shake(&mut self, undo: &mut Vec<(u32, u32)>) {
        for _ in 0..SHAKES {
            self.turn += 1;
            let bits = (self.turn as u64).pow(2).wrapping_mul(0x9e37_79b9_7f4a_7c15);
            let [partition, other] =
                [bits >> 40, (bits >> 16) & 0xff_ffff].map(|it| (it % self.owners.len() as u64) as u32);
            let step =
                Step { partition, to: self.owners[other as usize], back: self.turn.is_multiple_of(2).then_some(other) };
            if step.to != self.owners[partition as usize] && self.is_allowed(step) {
                self.take(step, undo);
            }
        }
    }

    /// The step that takes the most weighted excess off `from` and its partner for each move that it adds. `roomy` ends
    /// with the members that have the most room.
    fn best_step(&mut self, from: u32, roomy: &[u32], goal: Goal, weights: &[f64], tried: &mut usize) -> Option<Step> {
        self.turn += 1;
        let members = self.held.len();
        let is_large = members > 2 * PARTNERS;
        let others = 0..if is_large { PARTNERS } else { 0 };
        let others = others.map(|index| ((self.turn * PARTNERS + index) % members) as u32);
        let partners = roomy.iter().rev().copied().take(if is_large { PARTNERS } else { members });
        let candidates = |member: u32| {
            let held = &self.held[member as usize];
            let stride = held.len().div_ceil(CANDIDATES).max(1);
            held[self.turn % stride..].iter().copied().step_by(stride)
        };
        let excess = |member: u32| {
            let member = member as usize;
            let (weight, load, capacity) = (weights[member], self.loads[member], self.of.capacities[member]);
            move |more: Demand| weight * larger(goal.shortfall(load + more, capacity), 0.0)
        };
        let (mut best, mut best_value) = (None, 1e-9 * self.of.capacities[from as usize]);
        let (offered, giver) = (candidates(from), excess(from));
        let (mut returns, mut gains) = (Returns::default(), [0.0; CANDIDATES + 1]);
        for to in partners.chain(others).filter(|to| *to != from) {
            let (receiver, backs) = (excess(to), candidates(to));
            let before = giver(Demand::default()) + receiver(Demand::default());
            *tried += offered.len() * (1 + backs.len());
            // No step gains more than the excess of both.
            if before <= best_value {
                continue;
            }
            returns.fill(backs, &self.of.demands);
            for partition in offered.clone() {
                let demand = self.of.demands[partition as usize];
                for (gain, back) in gains.iter_mut().zip(returns.demands()) {
                    *gain = before - giver(back - demand) - receiver(demand - back);
                }
                for (&gain, &back) in gains[..returns.count].iter().zip(&returns.partitions) {
                    if gain <= best_value {
                        continue;
                    }
                    let step = Step { partition, to, back };
                    let value = gain / (1.0 + self.added_moves(step).max(0) as f64);
                    if value > best_value && self.is_allowed(step) {
                        (best, best_value) = (Some(step), value);
                    }
                }
            }
        }
        best
    }

    /// Sends partitions home, and then evens out the counts with those that stay away, while the excess is at most
    /// `enough`.
    pub(super) fn simplify(&mut self, goal: Goal, enough: f64) {
        let mut room = (enough - self.excess(goal)).max(0.0);
        loop {
            let before = (self.moves, self.squares());
            let mut by_count: Vec<u32> = (0..self.held.len() as u32).collect();
            by_count.sort_by_key(|member| self.held[*member as usize].len());
            for partition in 0..self.owners.len() as u32 {
                let (from, home) = (self.owners[partition as usize], self.of.homes[partition as usize]);
                if from == home {
                    continue;
                }
                let guests =
                    self.held.get(home as usize).into_iter().flatten().filter(|it| self.of.is_away(**it, home));
                let backs = std::iter::once(None).chain(guests.take(CANDIDATES).copied().map(Some));
                let home = backs.filter(|_| home != NOBODY).map(|back| Step { partition, to: home, back });
                let has_fewer = |to: &&u32| self.held[**to as usize].len() + 1 < self.held[from as usize].len();
                let evener = by_count.iter().take(2 * PARTNERS).filter(has_fewer);
                let cost = |step: Step| {
                    let change = |member, more| {
                        self.shortfall_with(member, more, goal).max(0.0) - self.shortfall(member, goal).max(0.0)
                    };
                    change(from, Demand::default() - self.transfer(step)) + change(step.to, self.transfer(step))
                };
                let mut steps = home.chain(evener.map(|to| Step { partition, to: *to, back: None }));
                if let Some(step) = steps.find(|step| cost(*step) <= room && self.is_allowed(*step)) {
                    room -= cost(step);
                    self.take(step, &mut Vec::new());
                }
            }
            if (self.moves, self.squares()) == before {
                return;
            }
        }
    }
}
