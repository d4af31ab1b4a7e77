//! What the plans of a group predict: the effect of another assignment, and of more or fewer members.

use std::time::Duration;

use super::Surroundings;
use crate::assign::Assignor;
use crate::health::{Direction, Drain, NoDrain};
use crate::monitor::plan::{Change, Outcome, PoolGrowth};
use crate::monitor::view::GroupView;

#[derive(Debug, Clone, Default)]
pub(crate) struct Predictions {
    /// When the lag is gone under the current assignment.
    pub drain: Drain,
    pub plan: Option<Plan>,
    /// The client may not assign as that plan predicts.
    pub plan_is_approximate: bool,
    /// How many more members that plan needs.
    pub plan_adds: usize,
    /// The best change that needs no Java class, with its effect.
    pub without_java: Option<String>,
    /// The option that only adds members: their number in all, and its drain time.
    pub scaled: Option<(usize, Drain)>,
    /// The pools that the recommended change adds members to, or else those that are behind. Empty if there is only one.
    pub pools: Vec<PoolGrowth>,
    /// Another assignment would help, or some partitions are much busier than the others.
    pub is_skewed: bool,
    /// The list of options recommends leaving the group alone.
    pub needs_no_change: bool,
    pub slow_member: Option<SlowMember>,
    /// The drain time if the slow member stopped.
    pub drain_without_slow: Drain,
    /// The drain time of the present members under an assignor that would be enough, and that they cannot use.
    pub balanced_drain: Drain,
}

impl Predictions {
    /// The other assignment that the list of options recommends.
    pub(super) fn advised_plan(&self) -> Option<&Plan> {
        self.plan.as_ref().filter(|plan| plan.gains)
    }

    pub(super) fn of(group: &GroupView, around: &Surroundings) -> Self {
        let shown = group.drains.unwrap_or_default().group.drain;
        // A group whose capacity about equals its input has no drain time that could be shown, and still needs advice.
        let stagnates = shown == Drain::None(NoDrain::Uncertain) && group.direction == Direction::Flat;
        let (options, basis) = (group.simulated_options(), group.basis.as_deref());
        let best = options.recommended();
        let question = best.and_then(|option| option.change.reassignment());
        let without_java = options.helpful().find(|option| !option.change.needs_java());
        let slow_member = basis.and_then(|basis| basis.slow_member(&group.capacity_errors()));
        let mut of_slow_member =
            basis.zip(slow_member).into_iter().flat_map(|(basis, slow)| basis.slow_member_options(&slow));
        let without_slow = of_slow_member.find(|option| matches!(option.change, Change::Without(_)));
        let balanced = options.rows().iter().find(|row| row.obstacle.is_some() && row.outcome == Outcome::InTime);
        let pools = match best.filter(|best| best.more_members > 0) {
            Some(scale_out) => scale_out.pools.clone(),
            None => basis.map(|basis| basis.pools_behind(around.drain_within)).unwrap_or_default(),
        };
        Self {
            drain: if stagnates { group.drain_at_present_rates() } else { shown },
            plan: best.zip(question.as_ref()).zip(group.metrics.as_ref()).map(|((option, question), metrics)| Plan {
                assignor: question.assignor,
                moves: option.moves,
                largest: (metrics.largest_lag, option.largest_lag),
                drain: option.drain.drain,
                // Without capacities, a skew cannot be told from a slow member.
                gains: matches!(option.drain.drain, Drain::In(_)),
            }),
            plan_is_approximate: best.is_some_and(|option| option.approximate),
            plan_adds: best.map_or(0, |option| option.more_members),
            without_java: without_java.map(|option| format!("{} ({})", option.label(), option.effect())),
            scaled: options.helpful().find_map(|option| match option.change {
                Change::Members(members) => Some((members, option.drain.drain)),
                _ => None,
            }),
            pools,
            is_skewed: options.better_assignment().is_some()
                || basis.is_some_and(|basis| basis.has_busy_partitions(around.drain_within)),
            needs_no_change: best.is_some_and(|option| option.change == Change::Leave),
            slow_member,
            drain_without_slow: without_slow.map_or(Drain::Unknown, |option| option.drain.drain),
            balanced_drain: balanced.map_or(Drain::Unknown, |option| option.drain.drain),
        }
    }
}

/// The best other assignment that the group can have.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Plan {
    pub assignor: Assignor,
    pub moves: usize,
    /// The largest lag of a member, now and under the plan.
    pub largest: (u128, u128),
    pub drain: Drain,
    /// Whether the plan is worth its moves.
    pub gains: bool,
}

/// Questions that take time to answer. A remedy asks them only if the answer matters.
pub trait Planner {
    /// The built-in assignor that comes nearest to the plan: its setting, and the largest lag of a member under it.
    /// `None` if none is better than the current assignment.
    fn nearest(&self) -> Option<(&'static str, &'static str, Assignor, u128)>;

    /// How many members the group needs.
    fn needed(&self, within: Duration) -> Option<Needed>;
}

/// The number of members that a group needs, if its own assignor deals them their partitions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Needed {
    /// For the lag to fall; `None` if no number of members is enough.
    pub to_fall: Option<usize>,
    /// For the lag to be gone in time.
    pub in_time: Option<usize>,
    /// More members than this have nothing to do.
    pub most: usize,
}

/// A member that is much slower than those that read the same topics. Rates are records per second.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct SlowMember {
    /// Its index among the members.
    pub member: usize,
    pub capacity: f64,
    /// The median peer's capacity if `peer_measured`, or else a lower bound of it.
    pub peer_rate: f64,
    pub peer_measured: bool,
    /// How many other members are slow, too.
    pub also_slow: usize,
    /// Whether all normal peers can handle their input.
    pub peers_keep_up: bool,
}
