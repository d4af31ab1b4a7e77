//! What a consumer's [phase](super::phase) means for each of its partitions.
//!
//! A consumer can gain on a cheap partition while a costly or stuck one falls further behind. So its recovery ends a
//! page, but the warning ends only when the late partitions are seen to gain, too.

use std::time::Duration;

use super::consumer::ConsumerState;
use super::lateness::estimated_time_lag;
use super::phase::{RecoveryCourse, RecoveryStage};
use super::track::PartitionReading;
use super::{AgeTrend, PartitionEvidence, PollContext, Workload};
use crate::evidence::{Direction, Drain};
use crate::tuning::MIN_OVERTAKING_LEAD;

/// A partition that waits this many times as long as any other did in this recovery may be stuck.
const MAX_GROWTH_OF_TURN: f64 = 1.5;

/// How far the recovery of a partition has got. Each variant includes the ones before it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Recovery {
    #[default]
    None,
    /// Its owner reads more than it receives.
    Doubted,
    /// No relapses speak against that, so the verdict is CATCHING UP.
    Begun,
    /// That has held for a minute, which ends a page.
    Confirmed,
    /// This partition gains, too, and the owner's backlog is forecast to be gone in this time.
    DrainsIn(Duration),
}

/// Notes for each partition of a draining consumer whether it shares in the drain. Returns whether all late ones prove
/// that by themselves.
pub(super) fn mark_draining_partitions(
    assigned: &[PartitionReading<'_>],
    evidence: &mut [PartitionEvidence],
    (owner, workload): (&ConsumerState<'_>, &Workload),
    recovery: Option<RecoveryCourse>,
    context: &PollContext<'_>,
) -> bool {
    let drains_in = match (recovery, workload.drain_time()) {
        (Some(recovery), _) => recovery.time_left(context.poll.now),
        (None, Drain::In(time)) => time,
        (None, _) => Duration::MAX,
    };
    // Over a few batches that may be committed ahead, a level trend only means that the rates cannot be told apart.
    let is_speed_rough = owner.max_committed_unprocessed_records() > 0
        && workload.capacity.is_none()
        && owner.tracker.progress.is_behind();
    let shows_nothing = |trend| trend == Direction::Unknown || (trend == Direction::Flat && is_speed_rough);
    let last_read = assigned.iter().max_by_key(|reading| (reading.track.commit_moved_at, reading.time_lag.at_least()));
    let age_being_read = last_read.and_then(|reading| reading.time_lag.at_least()).unwrap_or_default();
    let mut do_all_gain = true;
    for reading in assigned {
        let (state, age) = (&reading.track.lagging_or_unassigned_state, reading.time_lag.at_least());
        let evidence = &mut evidence[reading.index];
        // A lower bound must not pass for a young age.
        let likely_age = estimated_time_lag(reading, evidence);
        let signs = &mut evidence.signs;
        let is_below_peak =
            state.backlog_extremes.is_some_and(|marks| marks.is_clearly_below_peak(reading.lag_in_records()));
        // The lag of such a partition swings with its turns. The one with the oldest records must prove the drain.
        let yields_to_older_records =
            signs.has_moved && age.is_some() && likely_age + MIN_OVERTAKING_LEAD < owner.oldest_record_age;
        let gains = (is_below_peak || yields_to_older_records)
            && signs.silent <= 2 * signs.patience
            && signs.owner_trend == Some(Direction::Falling);
        do_all_gain &= gains || likely_age <= context.poll.thresholds.time_lag;
        // One that stands still while its owner reads newer records may be stuck.
        let patience =
            if age > Some(age_being_read + MIN_OVERTAKING_LEAD) { signs.patience } else { 2 * signs.patience };
        let follows_owner = recovery.is_some_and(|recovery| {
            evidence.recovery != Recovery::None
                && recovery.has_reached_all_partitions
                && signs.silent <= patience.max(recovery.longest_turn.mul_f64(MAX_GROWTH_OF_TURN))
        });
        evidence.recovery = if gains || follows_owner { Recovery::DrainsIn(drains_in) } else { Recovery::Confirmed };
        if signs.owner_trend.is_some_and(shows_nothing)
            && signs.age_trend == Some(AgeTrend::Unsettled)
            && !state.backlog.is_passed_over_by_owner()
        {
            signs.owner_trend = Some(Direction::Falling);
        }
    }
    do_all_gain
}

/// Gives the partitions of a recovering consumer its trend, unless it may be passing them over.
pub(super) fn follow_recovering_owner(
    assigned: &[PartitionReading<'_>],
    evidence: &mut [PartitionEvidence],
    recovery: RecoveryCourse,
) {
    for reading in assigned {
        let (backlog, evidence) = (&reading.track.lagging_or_unassigned_state.backlog, &mut evidence[reading.index]);
        // Under a new owner, its turn has not come yet.
        let is_in_doubt = !evidence.signs.has_moved
            && evidence.signs.new_owners == 0
            && evidence.signs.owner_trend == Some(Direction::Unknown);
        if backlog.is_passed_over_by_owner() || is_in_doubt {
            continue;
        }
        evidence.recovery = match recovery.stage {
            RecoveryStage::Doubted => Recovery::Doubted,
            RecoveryStage::Begun => Recovery::Begun,
            RecoveryStage::Confirmed => Recovery::Confirmed,
        };
        let signs = &mut evidence.signs;
        if signs.owner_trend.is_some() {
            (signs.owner_trend, signs.age_trend) = (Some(Direction::Falling), Some(AgeTrend::Unsettled));
        }
    }
}
