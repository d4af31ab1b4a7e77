//! Takes needless moves out of a plan, by branch and bound. The local search can miss a simple plan, because it only
//! takes steps that pay at once.
//!
//! A member that misses a requirement must give away one of its own partitions, so the search branches on that partition
//! and its receiver. It deepens by one move at a time, and is exact unless it runs out of steps.

use super::{Demand, Packing};

/// The most moves that one search tries. The search is exponential, and runs while a screen waits for its plan.
const MAX_STEPS: usize = 20_000;
/// Sums in another order differ in their last digits, which must not make an equal drain time a longer one.
const ROUNDING: f64 = 1e-9;
/// Of the plans with the fewest moves, a later one replaces an earlier one if it takes at most this share of its time.
const QUICKER: f64 = 0.99;

/// What a simpler plan must achieve on every member. Rates are in records per second.
pub(in crate::assign::by_rate) struct Requirements<'a> {
    pub drain_seconds: f64,
    /// The capacities at which that time counts, by member.
    pub capacities: &'a [f64],
    /// The share of its capacity in the instance that a member's input may take.
    pub usable: f64,
    pub max_partitions: usize,
    /// Each partition's input under even traffic, if the plan must also hold then.
    pub even_inputs: Option<&'a [f64]>,
}

struct Search<'a, 'b> {
    packing: Packing<'a>,
    requirements: Requirements<'b>,
    /// The partitions that each member has now and may give away, the heaviest first.
    own: Vec<Vec<u32>>,
    /// The partitions that have moved in this branch, or whose moves were all tried.
    is_decided: Vec<bool>,
    /// [`Self::least_moves_from`] of each member. A move changes that only for its giver and its receiver.
    least_moves: Vec<Option<usize>>,
    steps_left: usize,
    found: Option<Vec<u32>>,
}

impl Requirements<'_> {
    /// The throughput that drains `demand` in time.
    fn needed_throughput(&self, demand: Demand) -> f64 {
        demand.input + demand.backlog / self.drain_seconds.max(1e-3)
    }
}

impl Packing<'_> {
    pub(in crate::assign::by_rate) fn with_owners(mut self, owners: &[u32]) -> Self {
        (0..).zip(owners).for_each(|(partition, owner)| self.put(partition, *owner));
        self
    }

    pub(in crate::assign::by_rate) fn largest_partition_count(&self) -> usize {
        self.held.iter().map(Vec::len).max().unwrap_or(0)
    }

    /// The owners under a plan with fewer moves than this one, if one is found. Pinned partitions and those without a
    /// home stay where this plan has them.
    pub(in crate::assign::by_rate) fn with_fewer_moves(mut self, requirements: Requirements<'_>) -> Option<Vec<u32>> {
        let (instance, planned_moves) = (self.of, self.moves);
        let mut own = vec![Vec::new(); self.held.len()];
        for (partition, &home) in (0..).zip(&instance.homes) {
            if let (Some(own), None) = (own.get_mut(home as usize), instance.pin(partition)) {
                own.push(partition);
                self.put(partition, home);
            }
        }
        let weight = |partition: &u32| requirements.needed_throughput(instance.demands[*partition as usize]);
        for partitions in &mut own {
            partitions.sort_by(|a, b| weight(b).total_cmp(&weight(a)));
        }
        let mut budgets = 0..planned_moves - self.moves;
        let is_decided = vec![false; self.owners.len()];
        let mut search = Search {
            packing: self,
            requirements,
            own,
            is_decided,
            least_moves: Vec::new(),
            steps_left: MAX_STEPS,
            found: None,
        };
        search.bound_all();
        budgets.find_map(|moves| {
            search.branch(moves);
            search.found.take()
        })
    }
}

impl Search<'_, '_> {
    /// A lower bound on the partitions that a member must still give away. `None` if all of them would not be enough.
    fn least_moves_from(&self, member: usize) -> Option<usize> {
        let (packing, required) = (&self.packing, &self.requirements);
        let (load, held, capacity) = (packing.loads[member], &packing.held[member], packing.of.capacities[member]);
        let mut movable = self.own[member].iter().filter(|partition| !self.is_decided[**partition as usize]);
        let (mut excess, mut moves) = (required.needed_throughput(load) - required.capacities[member], 0);
        while excess > ROUNDING * capacity {
            excess -= required.needed_throughput(packing.of.demands[*movable.next()? as usize]);
            moves += 1;
        }
        let even_load = |inputs: &[f64]| held.iter().map(|partition| inputs[*partition as usize]).sum::<f64>();
        let is_too_busy =
            load.input > required.usable * capacity || required.even_inputs.map(even_load) >= Some(capacity);
        Some(moves.max(usize::from(is_too_busy)).max(held.len().saturating_sub(required.max_partitions)))
    }

    fn bound(&mut self, member: usize) {
        self.least_moves[member] = self.least_moves_from(member);
    }

    fn bound_all(&mut self) {
        self.least_moves = (0..self.own.len()).map(|member| self.least_moves_from(member)).collect();
    }

    fn branch(&mut self, moves_left: usize) {
        let members = self.own.len();
        let (mut needed, mut giver) = (0, None);
        for (member, least_moves) in self.least_moves.iter().enumerate() {
            match *least_moves {
                Some(0) => {}
                Some(moves) if needed + moves <= moves_left => (needed, giver) = (needed + moves, Some(member)),
                _ => return,
            }
        }
        let Some(giver) = giver else { return self.accept() };
        let movable: Vec<u32> = self.own[giver].iter().copied().filter(|it| !self.is_decided[*it as usize]).collect();
        for &partition in &movable {
            self.is_decided[partition as usize] = true;
            for receiver in (0..members as u32).filter(|receiver| *receiver as usize != giver) {
                if self.steps_left > 0 && self.packing.may_take(receiver, partition, None) {
                    self.steps_left -= 1;
                    self.packing.put(partition, receiver);
                    self.bound(giver);
                    self.bound(receiver as usize);
                    self.branch(moves_left - 1);
                    self.packing.put(partition, giver as u32);
                    self.bound(receiver as usize);
                }
            }
            // The remaining branches keep this partition at home.
            if self.least_moves_from(giver).is_none_or(|moves| moves > moves_left) {
                break;
            }
        }
        for partition in movable {
            self.is_decided[partition as usize] = false;
        }
        self.bound(giver);
    }

    /// Keeps the present packing unless it takes a member's last partition, and asks more of the next one.
    fn accept(&mut self) {
        let packing = &self.packing;
        if packing.held.iter().zip(&packing.is_working).all(|(held, is_working)| !held.is_empty() || !is_working) {
            self.found = Some(packing.owners.clone());
            self.requirements.drain_seconds = QUICKER * packing.drain_time_at(self.requirements.capacities);
            self.bound_all();
        }
    }
}
