//! The forecast stage answers: how busy is each member, and when will the backlog be gone under the current assignment?
//! The assessment needs that to excuse a drain, and decides which drain times are reliable enough to show.
//!
//! | entry | subject |
//! | --- | --- |
//! | this file | the stage's entry points and its result |
//! | [`member_row`], [`members`] | a row for each member, with its partitions, rates and capacity |
//! | [`basis`] | the group as an assignor sees it |
//! | [`consumers`] | the group's client library |
//! | [`partition_limits`] | partitions that no member can read faster |
//! | [`pace`], [`load`], [`outlook`] | the drain times, the loads and the future lags under any assignment |
//! | [`current`] | those figures for the current assignment |
//! | [`uncertainty`] | how far its drain time may be off |
//! | [`headroom`] | how much more input a healthy group can take |
//! | [`idle`] | why a member has no partitions |
//!
//! # Example
//!
//! A member has read 50 records a second under a backlog, which is its capacity. Its two partitions each receive 20 a
//! second, and have 3,000 unread records. Its load is 40 ÷ 50 = 80 %, and it needs 6,000 ÷ (50 − 40) = 600 s.

mod basis;
mod consumers;
mod current;
mod headroom;
mod idle;
mod lag_sum;
mod load;
mod member_row;
mod members;
mod outlook;
mod pace;
pub(crate) mod partition_limits;
pub(crate) mod uncertainty;

use std::time::Duration;

use crate::assign::metrics::Metrics;
use crate::diagnosis::evidence::layout::GroupLayout;
use crate::diagnosis::evidence::{Drain, DrainView, MemberForecast, NoDrain, ObservedGroup, StartPosition, Workload};
use crate::diagnosis::rebalances::typical_rebalance_duration;
use crate::model::{At, FlatGroup, GroupKind, Snapshot};
use uncertainty::{MAX_RELATIVE_ERROR_TO_SHOW_DRAIN, MIN_RELATIVE_DRAIN_ERROR, likely_drain_range};

pub use basis::Basis;
pub(crate) use basis::{Facts, rounded};
pub(crate) use consumers::{ConsumerFacts, ConsumerObservations};
pub(crate) use current::Answered;
pub(crate) use headroom::Traffic;
pub(crate) use headroom::{Headroom, HeadroomMemory, MIN_SHOWN_LOAD, SpareCapacity, SteadyRates};
pub(crate) use lag_sum::LagSum;
pub(crate) use load::{MemberLoad, MemberLoads};
pub use member_row::MemberView;
pub(crate) use member_row::short_name_among;
pub(crate) use outlook::AHEAD;
pub(crate) use pace::Forecast;
pub use pace::Pace;

#[derive(Clone, Copy)]
pub(crate) struct ForecastInput<'a> {
    pub group: &'a ObservedGroup,
    pub description: &'a FlatGroup,
    pub layout: &'a GroupLayout,
    /// In the order of the members.
    pub workloads: &'a [Workload],
    /// The workload of the consumers that use `assign()`, and so are no members.
    pub standalone_workload: Option<&'a Workload>,
    /// The cluster's brokers and topics.
    pub metadata: &'a Snapshot,
}

/// The loads and drain times of a group's current assignment, whether or not they are reliable enough to show.
#[derive(Debug, Default)]
pub(crate) struct GroupForecast {
    /// The rows have no verdicts, trends and drain ranges yet.
    pub members: Vec<MemberView>,
    pub idle_member_count: usize,
    pub metrics: Option<Metrics>,
    pub drains: Option<DrainView>,
    /// The shortest and the longest likely drain time of consumers that are no members.
    pub standalone_drain_range: Option<(Duration, Duration)>,
    pub consumers: ConsumerFacts,
    /// `None` for a group that can have no plan.
    pub basis: Option<Basis>,
}

/// Forecasts the current assignment, and learns the client library and the limits of partitions from this poll.
pub(crate) fn forecast(input: ForecastInput<'_>, observations: &mut ConsumerObservations, now: At) -> GroupForecast {
    let members = members::member_rows(input);
    let basis = basis_of(input, &members);
    let consumers = observations.observe(input.group, &members, basis.as_ref(), now);
    GroupForecast::of(input, members, basis, consumers)
}

/// Repeats the forecast of a poll from which lagtop has already learned `consumers`.
pub(crate) fn repeat_forecast(input: ForecastInput<'_>, consumers: ConsumerFacts) -> GroupForecast {
    let members = members::member_rows(input);
    let basis = basis_of(input, &members);
    GroupForecast::of(input, members, basis, consumers)
}

/// The members without drain times, for a moment before lagtop started. Nothing shows the forecasts of the past.
pub(crate) fn forecast_of_past(input: ForecastInput<'_>) -> GroupForecast {
    GroupForecast::of(input, members::member_rows(input), None, ConsumerFacts::default())
}

impl GroupForecast {
    fn of(input: ForecastInput<'_>, members: Vec<MemberView>, basis: Option<Basis>, consumers: ConsumerFacts) -> Self {
        let group = input.group;
        let idle_members = members.iter().filter(|member| member.is_idle());
        let idle_member_count = if idle::can_have_idle_members(group) { idle_members.count() } else { 0 };
        let member_progress = input.workloads.iter().map(|workload| workload.progress).collect();
        let consumers = ConsumerFacts { member_progress, ..consumers };
        let mut forecast = Self { members, idle_member_count, consumers, ..Self::default() };
        if let Some(basis) = basis {
            forecast.evaluate_assignment(group, basis);
        } else if let Some(workload) = input.standalone_workload.filter(|_| forecast.members.is_empty()) {
            forecast.evaluate_standalone_consumers(group, workload);
        }
        forecast
    }

    fn evaluate_assignment(&mut self, group: &ObservedGroup, basis: Basis) {
        idle::explain_idle_members(&mut self.members, group, &basis);
        if self.members.iter().any(|member| member.undecodable.is_some()) {
            return;
        }
        let current = basis.now(self.consumers.speed_limits());
        for (member, drain) in self.members.iter_mut().zip(current.members) {
            member.drain = drain;
        }
        // During a rebalance there may be no assignment to judge.
        if !group.state.is_assigning() || !basis.current().is_empty() {
            self.metrics = Some(current.metrics);
            self.drains = Some(current.drains);
        }
        // Streams groups have no plan and take no what-if questions, since they do not assign single partitions.
        self.basis = group.kind.is_consumer().then_some(basis);
    }

    fn evaluate_standalone_consumers(&mut self, group: &ObservedGroup, workload: &Workload) {
        let is_running = group.partitions.iter().any(|partition| partition.signs.unheld);
        let Some(capacity) = workload.capacity.filter(|_| is_running) else { return };
        let Some(error) = workload.drain_rate_relative_error else { return };
        let error = error.max(MIN_RELATIVE_DRAIN_ERROR);
        let drain = match workload.demand.drain_time_at(capacity) {
            Drain::In(_) if error > MAX_RELATIVE_ERROR_TO_SHOW_DRAIN => Drain::None(NoDrain::Uncertain),
            drain => drain,
        };
        self.drains = Some(DrainView { group: MemberForecast { drain, assumed: false }, ..DrainView::default() });
        self.standalone_drain_range = likely_drain_range(drain, error, group.rates);
    }
}

/// `None` for a group without members, or one that assigns no partitions.
fn basis_of(input: ForecastInput<'_>, members: &[MemberView]) -> Option<Basis> {
    let ForecastInput { group, description, .. } = input;
    if members.is_empty() || !(group.kind.is_consumer() || group.kind == GroupKind::Streams) {
        return None;
    }
    let capacity = members.iter().filter_map(|member| Some((member.id.clone(), member.capacity?))).collect();
    let facts = Facts {
        kind: &group.kind,
        description: &description.outline,
        snapshot: input.metadata,
        partitions: &group.partitions,
        reset: group.start_position.auto_offset_reset(),
        reconciling: members.iter().any(|member| member.reconciling),
        capacity: &capacity,
        rebalance: typical_rebalance_duration(&group.rebalances, &description.outline.members),
    };
    let mut basis = Basis::from_flat_group(description, &facts);
    if group.start_position == StartPosition::Oldest && basis.uncommitted.iter().any(|(_, records)| *records > 0) {
        basis.assumptions.push("the group's first commits lie among records that were there before it".to_owned());
    }
    Some(basis.with_expected_input(input.workloads, &group.partitions))
}
