//! The view of a plan, for screens and reports.

use crate::assign::Assignor;
use crate::assign::lag_balanced::FrontierPoint;
use crate::assign::metrics::Metrics;
use crate::evidence::DrainView;
use crate::evidence::{Drain, MemberForecast};
use crate::model::Name;

use super::Question;
use super::forecast::pauses::Pauses;

/// The assignment that an assignor would make, for the group as it is or with the changes that a question asks for.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct PlanView {
    pub assignor: Assignor,
    pub question: Question,
    /// The group's members in their order, including those that leave, followed by new ones.
    pub members: Vec<PlannedMember>,
    /// Figures for the members that stay or are new, in the order of [`Self::members`].
    pub metrics: Metrics,
    pub drains: DrainView,
    /// How many partitions change hands.
    pub moves: usize,
    /// How many of these moves any plan needs, because the owner left or does not subscribe to the topic.
    pub forced: usize,
    /// The smallest possible lag of the most loaded member for each number of moves, while more moves still help.
    /// Forced moves count. Only `lag-balanced` has it. A plan by rates has two points: no moves, and the plan.
    pub frontier: Vec<FrontierPoint>,
    pub fit: Fit,
    /// The plan depends on the order of a Java hash table. Another run may assign other partitions, but the same
    /// number.
    pub hash_order: bool,
    /// lagtop does not know the group's own assignor. This is the plan that the group would have if it used
    /// [`Self::assignor`].
    pub if_used: bool,
    /// The group's client may assign differently than lagtop predicts. A note says why.
    pub approximate: bool,
    /// Which partitions pause on the way to it; `None` if nothing moves, or if that is not known.
    pub pauses: Option<Pauses>,
    /// Notes for the user.
    pub notes: Vec<String>,
    /// What the plan assumes, in words.
    pub assumptions: Vec<String>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PlannedMember {
    pub id: Name,
    pub presence: MemberChange,
    pub partitions: usize,
    /// Lag of those partitions, in records.
    pub lag: u128,
    /// How many partitions the member would get, and how many it would give up.
    pub gained: usize,
    pub lost: usize,
    /// Some of them have a backlog.
    pub moves_backlog: bool,
    pub drain: MemberForecast,
}

/// Whether a member stays, joins or leaves under a question.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum MemberChange {
    #[default]
    Stays,
    New,
    Leaves,
}

/// Whether a group could use an assignor.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Fit {
    /// Yes, by configuration only.
    BuiltIn,
    /// Only with a custom class in `partition.assignment.strategy`: the assignor is not part of Kafka.
    OwnClass,
    /// No, the assignor is not available to groups of this protocol.
    #[default]
    NotThisProtocol,
}

/// An assignor that Kafka ships and that gives the plan, or comes close to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Way {
    /// The client's property.
    pub property: &'static str,
    pub value: &'static str,
    pub assignor: Assignor,
    /// It is the plan's own assignor.
    pub exact: bool,
    /// It does as well as the plan: no more lag for the most loaded member, the same partition counts, and no more
    /// moves. Members may get other partitions.
    pub same: bool,
    /// The largest member lag, and the number of moves, that it gives.
    pub largest_lag: u128,
    pub moves: usize,
}

impl PlannedMember {
    /// Whether it stays, and has no backlog under the plan, nor with its drain time `now`.
    pub(crate) fn is_bystander(&self, now: MemberForecast) -> bool {
        self.presence == MemberChange::Stays && !self.moves_backlog && [now.drain, self.drain.drain] == [Drain::Done; 2]
    }
}

impl PlanView {
    /// How many of its members share one row: the bystanders, if they are many and not all.
    pub(crate) fn folded(&self, bystanders: usize) -> usize {
        if (6..self.members.len()).contains(&bystanders) { bystanders } else { 0 }
    }
}

impl Fit {
    pub fn words(self) -> &'static str {
        match self {
            Self::BuiltIn => "built in",
            Self::OwnClass => "needs a custom assignor",
            Self::NotThisProtocol => "not available for this group's protocol",
        }
    }
}
