//! The list of options as JSON, for snapshots and plans. docs/reference/advice.md describes it.

use serde::Serialize;

use super::plans::{self, DrainRow};
use crate::assign::Assignor;
use crate::assign::switch::Setup;
use crate::diagnosis::forecast::rounded;
use crate::diagnosis::plan::{Mark, Options, PartialRecovery, PlanOption, PlannedChange, RemainingLagForecast};
use crate::diagnosis::view::GroupView;
use crate::model::Name;
use crate::output::wording::plan::effort;

#[derive(Debug, Serialize)]
#[allow(clippy::struct_excessive_bools)] // each is a field of the JSON
pub(in crate::output::report) struct OptionRow {
    change: &'static str,
    assignor: Option<&'static str>,
    members: Option<usize>,
    member: Option<Name>,
    property: Option<String>,
    /// `null` if it depends on a client library that is not known.
    value: Option<String>,
    drains: DrainRow,
    /// Set if only some of the late partitions catch up, or the others take much longer.
    #[serde(skip_serializing_if = "Option::is_none")]
    partial: Option<PartialRow>,
    largest_lag: Option<u128>,
    /// The lag of some partitions is unknown.
    at_least: bool,
    moves: usize,
    out_of_rack: usize,
    approximate: bool,
    outcome: &'static str,
    usable: bool,
    recommended: bool,
    mark: Option<Mark>,
    /// What it takes, or why it is not usable.
    takes: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pools: Vec<PoolRow>,
}

#[derive(Debug, Serialize)]
struct PartialRow {
    text: String,
    late: usize,
    cured: usize,
    drains: DrainRow,
    /// The partitions that stay behind, how many of them would not without the change, and the busiest one.
    remaining: usize,
    harmed: usize,
    topic: Name,
    partition: u32,
    /// Records per second. `null` if they catch up in the end.
    growth: Option<f64>,
}

impl PartialRow {
    fn of(partial: &PartialRecovery) -> Self {
        let remainder = &partial.partitions_staying_behind;
        Self {
            text: partial.to_string(),
            late: partial.late_partition_count,
            cured: partial.recovering_partition_count,
            drains: plans::drain(partial.catch_up_time),
            remaining: remainder.partition_count,
            harmed: remainder.count_made_late_by_plan,
            topic: remainder.busiest_partition_topic.clone(),
            partition: remainder.busiest_partition_number,
            growth: match remainder.lag_forecast {
                RemainingLagForecast::Grows { per_second, .. } => Some(rounded(per_second)),
                RemainingLagForecast::Takes(_) => None,
            },
        }
    }
}

#[derive(Debug, Serialize)]
struct PoolRow {
    topics: Vec<Name>,
    members_now: usize,
    members: usize,
}

impl OptionRow {
    pub(in crate::output::report) fn of(option: &PlanOption, list: &Options, setup: Setup, members_now: usize) -> Self {
        let (assignor, member) = match &option.change {
            PlannedChange::Assignor(assignor, _) => (Some(*assignor), None),
            PlannedChange::Without(member) | PlannedChange::Replace(member) => (None, Some(member.clone())),
            PlannedChange::Leave | PlannedChange::Members(_) => (None, None),
        };
        let mark = list.mark_of(option);
        let usable = option.obstacle.is_none();
        let to_set = if usable { assignor } else { None };
        let setting = to_set.and_then(|assignor| setup.program.setting(assignor));
        let pools = option.scale_outs_by_subscription.iter();
        Self {
            change: option.change.json_name(),
            assignor: assignor.map(Assignor::name),
            members: (option.added_members > 0).then_some(members_now + option.added_members),
            member,
            property: setting.map(|(name, _)| name.to_owned()),
            value: to_set
                .filter(|assignor| setup.program.knows_value(*assignor))
                .and_then(|assignor| setup.value(assignor)),
            drains: plans::drain(option.drain),
            partial: option.recovery_forecast.partial_recovery.as_ref().map(PartialRow::of),
            largest_lag: option.largest_member_lag.figure(),
            at_least: option.largest_member_lag.is_lower_bound,
            moves: option.moved_partition_count,
            out_of_rack: option.partitions_moved_out_of_rack,
            approximate: option.is_forecast_approximate,
            outcome: option.outcome.json_name(),
            usable,
            recommended: mark == Some(Mark::Recommended),
            mark,
            takes: effort(option, setup),
            pools: pools
                .map(|pool| PoolRow {
                    topics: pool.topics.clone(),
                    members_now: pool.members,
                    members: pool.target_member_count(),
                })
                .collect(),
        }
    }
}

pub(super) fn of_group(group: &GroupView) -> Vec<OptionRow> {
    let list = group.plan_options();
    list.all_rows()
        .iter()
        .map(|option| OptionRow::of(option, list, group.consumer_setup(), group.members_now()))
        .collect()
}
