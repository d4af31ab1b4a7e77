//! A forecast is a promise. When a group gets another assignor or more members, this compares what follows with what lagtop
//! had forecast for that change: which partitions it would separate, and when they would catch up.

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::solver::Solver;
use crate::assign::{Assignor, TopicPartition};
use crate::evidence::Drain;
use crate::model::figures::rate;
use crate::model::{Name, Wall};
use crate::plan::{Basis, HeldFigures, Question};
use crate::rebalances::Change;
use crate::tuning::{COMPLETE, MAX_GAP_WITHIN_ROLLOUT, RATE_ROSE};
use crate::view::{GroupView, PartitionView};

/// A drain may take this many times as long as was forecast. At a load of 90 %, a capacity that is 5 % lower does that.
const TOLERATED_DELAY: u32 = 2;

/// What the monitor keeps of a group with a backlog, to check a change later.
#[derive(Debug, Clone, Default)]
pub(in crate::plan) struct Promises {
    /// The last poll of the present assignment, and the last one before the newest rollout.
    latest: Option<Before>,
    before_rollout: Option<Before>,
    /// What was forecast for that rollout, by the time at which it ended.
    promise: Option<(Wall, Option<Promise>)>,
    broken: Option<Arc<BrokenPromise>>,
}

/// A group as lagtop's forecasts saw it.
#[derive(Debug, Clone)]
struct Before {
    basis: Arc<Basis>,
    figures: HeldFigures,
    /// The end of its last rebalance until then.
    assigned_at: Option<Wall>,
}

#[derive(Debug, Clone)]
struct Promise {
    assignor: Assignor,
    /// The late partitions that were to catch up, the busiest first, and when the last one would.
    cured: Vec<Cured>,
    time: Duration,
    /// What all partitions received, in records per second.
    input: f64,
}

#[derive(Debug, Clone)]
struct Cured {
    topic: Name,
    partition: i32,
    /// The indexes of its owners before the change, and in the forecast.
    old_owner: usize,
    new_owner: usize,
}

/// A change that did not do what lagtop had forecast.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct BrokenPromise {
    /// The drain time that was forecast.
    time: Duration,
    miss: Miss,
    /// More members did nothing, although they got the partitions that they were to relieve.
    pub has_scaled_in_vain: bool,
}

/// What went otherwise. Rates are records per second.
#[derive(Debug, Clone, PartialEq)]
enum Miss {
    KeptTogether(Assignor, [(Name, i32); 2]),
    InputRose { before: f64, now: f64 },
    NoFaster { throughput: f64 },
    TooLittleFaster { before: f64, now: f64 },
}

impl Promises {
    /// Takes in a poll of a group whose changes are known. Returns the promise that its last change has broken.
    pub(in crate::plan) fn observe(
        &mut self,
        group: &GroupView,
        figures: Option<&HeldFigures>,
        now: Wall,
    ) -> Option<Arc<BrokenPromise>> {
        let now = now.plus(group.rebalances.clock_ahead.unwrap_or_default());
        let assigned_at = group.rebalances.list.first().map(|rebalance| rebalance.ended);
        if let Some(before) = self.latest.take_if(|latest| latest.assigned_at != assigned_at) {
            (self.before_rollout, self.promise, self.broken) = (Some(before), None, None);
        }
        // Between two restarts of a rollout, the group is neither what it was nor what it will be.
        let is_calm = group.rebalances.ongoing.is_none()
            && assigned_at.is_none_or(|ended| now.since(ended) > MAX_GAP_WITHIN_ROLLOUT);
        if let Some((basis, figures)) = group.basis.as_ref().zip(figures)
            && is_calm
            && basis.is_planned_by_rate()
        {
            self.latest = Some(Before { basis: Arc::clone(basis), figures: figures.clone(), assigned_at });
        }
        self.check(group, now);
        self.broken.clone()
    }

    fn check(&mut self, group: &GroupView, now: Wall) {
        let (Some(before), Some(basis), [earlier @ .., change]) =
            (&self.before_rollout, &group.basis, &group.changes[..])
        else {
            return;
        };
        // The figures must be from after every other change, and from before this one.
        let is_its_start = before.assigned_at < Some(change.ended)
            && earlier.last().is_none_or(|previous| Some(previous.ended) <= before.assigned_at);
        if !is_its_start || change.after.is_none() {
            self.broken = None;
            return;
        }
        self.promise.take_if(|(ended, _)| *ended != change.ended);
        let (_, Some(promise)) = self.promise.get_or_insert_with(|| (change.ended, before.promise_for(basis))) else {
            return;
        };
        let deadline = promise.time.saturating_mul(TOLERATED_DELAY).saturating_add(COMPLETE);
        let time_left = deadline.saturating_sub(now.since(change.ended));
        let (mut late, mut is_open) = (Vec::new(), false);
        for cured in &promise.cured {
            let Some(owner) = cured.row(group).filter(|row| row.signs.owner_trend.is_some()).and_then(|row| row.owner)
            else {
                continue;
            };
            match group.members.get(owner).map(|member| member.drain.drain).unwrap_or_default() {
                Drain::Never => late.push((cured, owner)),
                Drain::In(time) if time > time_left => late.push((cured, owner)),
                Drain::In(_) | Drain::Done => {}
                Drain::Unknown | Drain::None(_) => is_open = true,
            }
        }
        // A chance burst shortens the window of a rate. So only a whole minute can change the reason for a miss.
        let is_brief = |(cured, _): &(&Cured, usize)| {
            cured.row(group).and_then(|row| row.rates.written).is_none_or(|rate| rate.window < COMPLETE)
        };
        if self.broken.is_some() && late.iter().any(is_brief) {
            return;
        }
        // A poll without a drain time changes no verdict on the promise.
        if !late.is_empty() || !is_open {
            self.broken = promise.miss(&late, change, basis).map(|miss| {
                // The total cannot show what one more member did in a group that lacked only a few per cent.
                let was_to_show = change.before.is_some_and(|before| promise.input > RATE_ROSE * before);
                let has_scaled_in_vain =
                    change.members.1 > change.members.0 && was_to_show && matches!(miss, Miss::NoFaster { .. });
                Arc::new(BrokenPromise { time: promise.time, miss, has_scaled_in_vain })
            });
        }
    }
}

impl Before {
    /// What lagtop had forecast for the change that led to `after`. `None` if that is no option, or was to cure nothing.
    fn promise_for(&self, after: &Basis) -> Option<Promise> {
        let (basis, assignor) = (&*self.basis, after.own_assignor()?);
        let added = after.input.members.len().checked_sub(basis.input.members.len())?;
        if added == 0 && basis.own_assignor() == Some(assignor) {
            return None;
        }
        let review = self.figures.review(basis);
        let solver = Solver::new(basis, Some(&review.held)).under(self.figures.terms);
        let forecast = solver.solve(&Question { members: added.try_into().ok()?, ..Question::of(assignor) }).ok()?;
        let old_owners = basis.input.members.iter().enumerate();
        let old_owners: HashMap<TopicPartition, usize> =
            old_owners.flat_map(|(index, member)| member.owned.iter().map(move |tp| (*tp, index))).collect();
        let (mut cured, mut time) = (Vec::new(), Duration::ZERO);
        for (new_owner, drain) in solver.curable_drains(&forecast).enumerate() {
            let Drain::In(own_time) = drain else { continue };
            time = time.max(own_time);
            for tp in forecast.assignment.members[new_owner].iter().filter(|tp| basis.pace.backlog(**tp) > 0) {
                let Some(&old_owner) = old_owners.get(tp) else { continue };
                let (topic, partition) =
                    (basis.input.topics[tp.topic as usize].name.clone(), tp.partition.try_into().ok()?);
                cured.push((basis.pace.written(*tp).unwrap_or(0.0), Cured { topic, partition, old_owner, new_owner }));
            }
        }
        cured.sort_by(|(a, _), (b, _)| b.total_cmp(a));
        let cured: Vec<Cured> = cured.into_iter().map(|(_, cured)| cured).collect();
        (!cured.is_empty()).then(|| Promise { assignor, cured, time, input: total_input(basis) })
    }
}

impl Promise {
    /// Why these partitions, each with its owner, do not catch up. `None` if there are none.
    fn miss(&self, late: &[(&Cured, usize)], change: &Change, after: &Basis) -> Option<Miss> {
        let (busiest, owner) = *late.first()?;
        let was_to_leave = |other: &Cured| other.old_owner == busiest.old_owner && other.new_owner != busiest.new_owner;
        if let Some((other, _)) = late.iter().find(|(other, other_owner)| *other_owner == owner && was_to_leave(other))
        {
            let mut pair = [busiest, other].map(|cured| (cured.topic.clone(), cured.partition));
            pair.sort();
            return Some(Miss::KeptTogether(self.assignor, pair));
        }
        let (input, now) = (total_input(after), change.after?);
        Some(if input > RATE_ROSE * self.input {
            Miss::InputRose { before: self.input, now: input }
        } else if now > RATE_ROSE * change.before? {
            Miss::TooLittleFaster { before: change.before?, now }
        } else {
            Miss::NoFaster { throughput: now }
        })
    }
}

impl Cured {
    fn row<'a>(&self, group: &'a GroupView) -> Option<&'a PartitionView> {
        let index =
            group.partitions.binary_search_by(|row| (&row.topic, row.partition).cmp(&(&self.topic, self.partition)));
        group.partitions.get(index.ok()?)
    }
}

fn total_input(basis: &Basis) -> f64 {
    basis.pace.written.iter().flatten().flatten().sum()
}

/// Such as `was to clear the lag in 2m, but roundrobin kept orders-1 and orders-2 together`.
impl fmt::Display for BrokenPromise {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "was to clear the lag in {}, but ", Drain::In(self.time))?;
        match &self.miss {
            Miss::KeptTogether(assignor, [(topic, partition), (other_topic, other_partition)]) => {
                write!(f, "{assignor} kept {topic}-{partition} and {other_topic}-{other_partition} together")
            }
            Miss::InputRose { before, now } => write!(f, "the input rose from {} to {}", rate(*before), rate(*now)),
            Miss::NoFaster { throughput } => write!(f, "the group still reads only {}", rate(*throughput)),
            Miss::TooLittleFaster { before, now } => {
                write!(f, "the throughput rose only from {} to {}", rate(*before), rate(*now))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_miss_is_blamed_on_the_input_before_the_throughput() {
        let cured = Cured { topic: "orders".into(), partition: 0, old_owner: 0, new_owner: 1 };
        let promise = Promise { assignor: Assignor::Range, cured: Vec::new(), time: COMPLETE, input: 100.0 };
        let miss = |input: f64, output: f64| {
            let mut after = Basis::default();
            after.pace.written = vec![vec![Some(input)]];
            let change = Change { before: Some(80.0), after: Some(output), ..Change::default() };
            promise.miss(&[(&cured, 1)], &change, &after)
        };
        assert_eq!(miss(200.0, 120.0), Some(Miss::InputRose { before: 100.0, now: 200.0 }));
        assert_eq!(miss(102.0, 100.0), Some(Miss::TooLittleFaster { before: 80.0, now: 100.0 }));
        assert_eq!(miss(102.0, 81.0), Some(Miss::NoFaster { throughput: 81.0 }));
    }
}
