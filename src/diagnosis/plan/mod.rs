//! The plan stage answers: what would help? It forecasts how a group's lag would drain under other assignors and with
//! other members. A [`Question`] says what to change in a [`Basis`], and a [`PlanView`] is the answer. Plans are costly,
//! so a poll only [prepares](prepare) them. The dashboard, the reports and saved plans all use this code, so the same
//! facts give the same figures.
//!
//! | entry | subject |
//! | --- | --- |
//! | [`lazy`] | prepares the plan of a group, and computes it on first use |
//! | [`holding`] | keeps the figures of plans stable across polls |
//! | [`costs`] | weights the rates of topics whose records differ in cost |
//! | [`solver`] | runs an assignor, and forecasts the result |
//! | [`options`] | the ranked list of changes that an operator can make |
//! | [`answer`] | answers one question with a plan |
//! | [`drain_range`], [`pauses`], [`drawbacks`], [`notes`] | the caveats that are shown with a plan |
//! | [`change_forecast`] | what a change that was made should achieve |
//! | [`view`] | the plan as screens and reports see it |
//! | [`mod@what_if`] | a group's view under a what-if question |
//! | [`bars`] | the bar chart of the current and the planned assignment |
//!
//! # Example
//!
//! Members a and b can each read 50 records a second. Range gives a the partitions 0 and 1, which each receive 30/s
//! and have a backlog of 3,000 records. It gives b the partitions 2 and 3, which each receive 10/s. The load of a is
//! 60 ÷ 50 = 120 %, so its lag never drains. Round robin would give each member one busy and one quiet partition.
//! Each load would be 80 %, which is below the 95 % that a plan may use, and the backlog would drain in
//! 3,000 ÷ (50 − 40) = 300 s, plus the delay of the rebalance. That is within the default `--drain-within` of
//! 30 minutes and needs only a setting, so round robin is the recommended option.

mod answer;
mod bars;
mod change_forecast;
mod costs;
mod drain_range;
mod drawbacks;
mod holding;
mod lazy;
mod notes;
pub(crate) mod options;
pub(crate) mod pauses;
mod solver;
pub(crate) mod view;
mod way;
mod what_if;

use std::borrow::Cow;

use crate::assign::program::Program;
use crate::assign::what_if::WhatIfError;
use crate::assign::{AssignError, Assignor, TopicPartition};
use crate::diagnosis::evidence::{NoDrain, Reset};
use crate::diagnosis::forecast::{Basis, Traffic};
use crate::model::Name;

pub(crate) use answer::{Answer, NO_SHARED_LIMIT};
pub(crate) use bars::{
    AssignmentBarChart, AssignmentSide, BarQuantity, Holding, ListedPartition, MemberOutlook, short_topic_names,
};
pub(crate) use change_forecast::{ChangeForecast, RecoveringPartition};
pub(crate) use drawbacks::Drawbacks;
pub(crate) use holding::{HeldPlan, PlanMemory};
pub(crate) use lazy::{PlanOrigin, PlanSettings, PlannedGroup, prepare};
#[cfg(test)]
pub(crate) use options::change::ChangeObstacle;
pub(crate) use options::change::PlannedChange;
pub(crate) use options::cure::{LagGrowthCause, PartialRecovery, RemainingLagForecast};
pub(crate) use options::needed::Needed;
pub(crate) use options::pools::SubscriptionScaleOut;
pub(crate) use options::review::{OptionRatingSettings, OptionSearchResult};
pub(crate) use options::slow_member::{CapacityErrorMargins, SlowMember};
pub(crate) use options::{Caveat, Mark, Options, Outcome, PlanOption, is_gain_worth_a_rebalance};
pub(crate) use view::{Fit, MemberChange, PlanView, PlannedMember, Way};

/// A question about a group: what would change under another assignor, with other members or with more partitions.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Question {
    pub assignor: Assignor,
    /// The most partitions that may move to another member. Only `lag-balanced` accepts this limit.
    pub max_moves: Option<u32>,
    /// How many members to add or, if negative, to remove. The members with the least lag are removed first.
    pub members: i32,
    /// The ids of members to remove from the group.
    pub without: Vec<Name>,
    /// New partition counts, as pairs of a topic name and its total number of partitions.
    pub partitions: Vec<(Name, u32)>,
    /// A multiple of the input. It changes the current assignment's figures, too, so [`Basis::for_traffic`] applies it
    /// before the rest.
    pub traffic: Option<Traffic>,
}

/// Why a [`Question`] cannot be answered for a group.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum QuestionError {
    #[error(transparent)]
    WhatIf(#[from] WhatIfError),
    #[error(transparent)]
    Assign(#[from] AssignError),
    /// The group runs Kafka Streams on the classic protocol.
    #[error("Kafka Streams assigns whole tasks, so there is no plan by partition")]
    Tasks,
    #[error("a limit on moves needs lag-balanced, not {0}")]
    MaxMoves(Assignor),
    #[error(
        "the members' capacity is unknown; stopping them for a minute or two while lagtop watches would measure it"
    )]
    UnknownCapacity,
    #[error("the group has no forecast at present, because it has stopped or its input is not measured yet")]
    NoForecast,
}

impl Basis {
    /// The group at the question's multiple of its input.
    pub(crate) fn for_traffic(&self, question: &Question) -> Result<Cow<'_, Self>, QuestionError> {
        let Some(traffic) = question.traffic else { return Ok(Cow::Borrowed(self)) };
        if self.pace.none.is_some() || !self.knows_all_write_rates() {
            return Err(QuestionError::NoForecast);
        }
        self.with_traffic(traffic).map(Cow::Owned).ok_or(QuestionError::UnknownCapacity)
    }

    /// Applies a known `auto.offset.reset` to the partitions without a commit. Also re-enables a forecast that was
    /// withheld only because that setting was unknown.
    pub(crate) fn with_known_offset_reset(self, reset: Reset) -> Self {
        let mut basis = self.with_reset(reset);
        // Nothing shows how many records have arrived since a consumer began at the end of such a partition.
        let has_unknown_lag = |(partition, _): &(TopicPartition, u64)| basis.pace.written(*partition) > Some(0.0);
        if reset == Reset::Earliest || !basis.uncommitted.iter().any(has_unknown_lag) {
            basis.pace.none = None;
        }
        basis
    }

    /// The program if it is known, or else the library that the current assignment points to.
    pub(crate) fn infer_library_if_unknown(&self, program: &'static Program) -> &'static Program {
        if program.is_known() {
            return program;
        }
        self.client_library_to_simulate(program.library).revealed_client().map_or(program, Program::of_library)
    }

    /// Whether a consumer has stopped, has stalled or is silent, which no other assignment would fix. A silent member
    /// is the only reason for which the input of a plan is marked as uncertain.
    fn has_blocked_consumer(&self) -> bool {
        matches!(self.pace.none, Some(NoDrain::Stopped | NoDrain::Stalled | NoDrain::Uncertain))
    }

    /// The name of the group's assignor, if it is a custom one that lagtop cannot simulate.
    pub(crate) fn unknown_assignor(&self) -> Option<&Name> {
        let (protocol, name) = (self.protocol?, self.assignor.as_ref()?);
        (!name.is_empty() && Assignor::of_group(protocol, name.raw()).is_none()).then_some(name)
    }
}

impl Question {
    /// Creates a what-if question that changes only the assignor.
    pub fn of(assignor: Assignor) -> Self {
        Self { assignor, ..Self::default() }
    }

    /// Whether the question changes only the assignor: no members, partition counts, input or limit on moves.
    pub(crate) fn is_plain(&self) -> bool {
        *self == Self::of(self.assignor)
    }
}

#[cfg(test)]
mod tests;
