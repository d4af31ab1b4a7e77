//! A plan as screens and reports see it.

use super::Question;
use super::pauses::Pauses;
use crate::assign::Assignor;
use crate::assign::lag_balanced::FrontierPoint;
use crate::assign::metrics::Metrics;
use crate::diagnosis::evidence::{Drain, DrainView, MemberForecast};
use crate::diagnosis::forecast::LagSum;
use crate::model::Name;

/// The assignment that an assignor would make, for the group as it is or with the changes that a question asks for.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PlanView {
    pub assignor: Assignor,
    pub question: Question,
    /// The group's members in their order, including those that leave, followed by new ones.
    pub members: Vec<PlannedMember>,
    /// The lags and partition counts of the members that stay or are new, in the order of [`Self::members`].
    pub metrics: Metrics,
    pub drains: DrainView,
    /// How many partitions move to another member.
    pub moves: usize,
    /// How many of the moves are unavoidable, because the owner left or does not subscribe to the topic.
    pub forced: usize,
    /// The trade-off between moved partitions and balance: for each number of moves, unavoidable ones included, the
    /// smallest achievable lag of the member with the most lag. Only `lag-balanced` fills this in. A plan that is made
    /// from rates has just two points: no moves, and the plan.
    pub frontier: Vec<FrontierPoint>,
    /// Whether the group could switch to the plan's assignor.
    pub fit: Fit,
    /// The plan depends on the iteration order of a Java hash table. In a real rebalance a member may get other
    /// partitions, but the same number of them.
    pub hash_order: bool,
    /// lagtop does not know the group's own assignor. This is the plan that the group would have if it used
    /// [`Self::assignor`].
    pub if_used: bool,
    /// The group's client may assign differently than lagtop predicts. A note says why.
    pub approximate: bool,
    /// How many partitions pause during the switch to the plan; `None` if nothing moves, or if that is not known.
    pub pauses: Option<Pauses>,
    /// Caveats about the plan, as sentences for the user.
    pub notes: Vec<String>,
    /// The assumptions behind the plan, as sentences for the user.
    pub assumptions: Vec<String>,
}

/// One member's partitions, lag and drain time under a plan.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PlannedMember {
    pub id: Name,
    pub presence: MemberChange,
    pub partitions: usize,
    /// The total lag of the member's planned partitions, in records.
    pub lag: u128,
    /// The lag of some of those partitions is unknown.
    pub is_lag_lower_bound: bool,
    /// How many partitions the member would receive that it does not have now.
    pub gained: usize,
    /// How many of its current partitions the member would give up.
    pub lost: usize,
    /// At least one partition that the member gains or loses has a backlog.
    pub moves_backlog: bool,
    pub drain: MemberForecast,
}

/// Whether a member stays in, joins or leaves the group in a what-if scenario.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum MemberChange {
    #[default]
    Stays,
    New,
    Leaves,
}

/// Whether a group can select an assignor by configuration, needs a custom class for it, or cannot use it at all.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Fit {
    /// The group can switch to the assignor by configuration alone.
    BuiltIn,
    /// The group needs a custom class in `partition.assignment.strategy`, because the assignor is not part of Kafka.
    OwnClass,
    /// The assignor is not available to groups of this protocol.
    #[default]
    NotThisProtocol,
}

/// A built-in assignor that gives a plan's result or comes close to it, with the client setting that selects it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Way {
    /// The name of the client property that selects the assignor, such as `partition.assignment.strategy`.
    pub property: &'static str,
    pub value: &'static str,
    pub assignor: Assignor,
    /// Whether the plan was computed with this very assignor, so that selecting it reproduces the plan.
    pub exact: bool,
    /// The built-in assignor does as well as the plan: no more lag for the most loaded member, the same partition
    /// counts, and no more moves. Members may get other partitions.
    pub same: bool,
    /// The largest member lag under the built-in assignor, in records.
    pub largest_lag: u128,
    /// How many partitions the built-in assignor would move.
    pub moves: usize,
}

impl PlannedMember {
    pub(crate) fn lag_sum(&self) -> LagSum {
        LagSum { records: self.lag, is_lower_bound: self.is_lag_lower_bound }
    }

    /// Whether the plan leaves this member unaffected: it stays, no partition with a backlog moves to or from it, and
    /// it is caught up before and after. `now` is the member's forecast under the current assignment.
    pub(crate) fn is_unaffected_by_plan(&self, now: MemberForecast) -> bool {
        self.presence == MemberChange::Stays && !self.moves_backlog && [now.drain, self.drain.drain] == [Drain::Done; 2]
    }
}

impl PlanView {
    pub(crate) fn largest_member_lag(&self) -> LagSum {
        let is_lower_bound = self.members.iter().any(|member| member.is_lag_lower_bound);
        LagSum { records: self.metrics.largest_lag, is_lower_bound }
    }

    /// How many members the plan table collapses into one summary row. `bystanders` is the number of members that the
    /// plan does not affect. They are collapsed if there are at least 6 and some other member is affected.
    pub(crate) fn collapsed_member_count(&self, bystanders: usize) -> usize {
        if (6..self.members.len()).contains(&bystanders) { bystanders } else { 0 }
    }
}

impl Fit {
    pub(crate) fn words(self) -> &'static str {
        match self {
            Self::BuiltIn => "built in",
            Self::OwnClass => "needs a custom assignor",
            Self::NotThisProtocol => "not available for this group's protocol",
        }
    }
}
