//! The remedy for a partition that lags because of [a throughput limit of its
//! own](crate::diagnosis::forecast::partition_limits), and not because its member is at capacity.

use crate::diagnosis::cause::case::speed::is_overloaded;
use crate::diagnosis::cause::catalog::{MORE_MEMBERS, SHARED_BOTTLENECK, SKEWED_LAG};
use crate::diagnosis::cause::figures::{PartitionLimit, SpeedCause};
use crate::diagnosis::cause::{Case, Found};
use crate::diagnosis::evidence::drain_time::Demand;
use crate::diagnosis::forecast::partition_limits::PartitionSpeedLimit;
use crate::diagnosis::plan::PlannedChange;
use crate::diagnosis::tuning::TARGET_UTILIZATION;
use crate::model::figures::plural;

pub(in crate::diagnosis::cause) fn partition_at_its_throughput_limit(case: &Case<'_>) -> Option<Found> {
    // An option that cures other partitions is the first step, and names this one as what remains.
    if !is_overloaded(case) || case.forecast.plan_options.helpful_options_best_first().next().is_some() {
        return None;
    }
    let (basis, held) = (case.basis.as_ref()?, case.cached_option_search()?);
    let backlog = |limit: &PartitionSpeedLimit| basis.pace.backlog(limit.partition);
    let input = |limit: &PartitionSpeedLimit| basis.pace.written(limit.partition).unwrap_or(0.0);
    let stays_late = |limit: &&PartitionSpeedLimit| {
        backlog(limit) > 0
            && case.context.drains_too_late(
                Demand { backlog: backlog(limit) as f64, input: Some(input(limit)), speed_limit: None }
                    .drain_time_at(limit.per_second),
            )
    };
    let limit = held.limits.iter().filter(stays_late).max_by_key(|limit| backlog(limit))?;
    let (topic, number) = (&basis.input.topics.get(limit.partition.topic as usize)?.name, limit.partition.partition);
    let (input, speed) = (input(limit), limit.per_second);
    let spread = ((input / (speed * TARGET_UTILIZATION)).ceil() as usize).max(2);
    let has_own_handler = case.program.reads_partitions_in_parallel();
    let why = SpeedCause::HotPartition {
        topic: topic.clone(),
        partition: number.try_into().ok()?,
        share_of_lag: backlog(limit) as f64 / case.totals.lag.max(1) as f64,
        written: input,
        capacity: speed,
        spread_over: spread,
        limit: if has_own_handler { PartitionLimit::OwnHandler } else { PartitionLimit::NoFasterAlone },
    };
    let found = if let Some(change) = held.fix_if_partitions_are_unlimited(basis) {
        // Only the application's code tells the two cases apart, and new keys cannot be undone.
        let (step, remedy) = match change {
            PlannedChange::Members(members) => (format!("scale to {members} members"), &MORE_MEMBERS),
            PlannedChange::Assignor(assignor, 0) => (format!("switch to {assignor}"), &SKEWED_LAG),
            PlannedChange::Assignor(assignor, more) => {
                (format!("switch to {assignor} and add {}", plural(more, "member")), &SKEWED_LAG)
            }
            PlannedChange::Leave | PlannedChange::Without(_) | PlannedChange::Replace(_) => return None,
        };
        let action = format!("Speed up the handlers; if those of a member share a lock or a pool, {step} instead");
        Found::from_cause_and_action(why, action).with_alternative_cause(remedy)
    } else {
        let action = format!("Speed up its handler, or spread its keys over {spread} partitions: no assignment helps");
        Found::from_cause_and_action(why, action)
            .with_appended_sentence("A database that all members share would look the same.")
            .with_alternative_cause(&SHARED_BOTTLENECK)
    };
    let found =
        found.with_appended_sentence("A handler can also process records concurrently, if their order allows it.");
    Some(found.with_names_to_shorten([topic]).with_triggering_event(case.produce_rate_rise_event()))
}
