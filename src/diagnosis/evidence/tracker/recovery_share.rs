//! What a consumer's [phase](super::member_phase) means for each of its partitions.
//!
//! A consumer can gain on a cheap partition while a costly or stuck one falls further behind. So its recovery
//! excuses the late partitions only when they are seen to gain, too.
//!
//! The member can still be CATCHING UP meanwhile, and its page stays. In a group that lagtop has never seen on time,
//! such a false recovery gives a warning for some minutes instead.

use std::time::Duration;

use super::consumer::ConsumerState;
use super::partition_evidence::estimated_time_lag;
use super::track::PartitionReading;
use super::{AgeTrend, PartitionEvidence, PollContext, Workload};
use crate::diagnosis::evidence::recovery::{RecoveryCourse, RecoveryShare};
use crate::diagnosis::evidence::{Direction, Drain};
use crate::diagnosis::tuning::{MIN_OVERTAKING_LEAD, PATIENCE};

/// A partition that waits this many times as long as any other did in this recovery may be stuck.
const MAX_GROWTH_OF_TURN: f64 = 1.5;

/// The age of the records in the partition that the consumer has committed last.
fn age_being_read(assigned: &[PartitionReading<'_>]) -> Duration {
    let last_read = assigned.iter().max_by_key(|reading| (reading.track.commit_moved_at, reading.time_lag.at_least()));
    last_read.and_then(|reading| reading.time_lag.at_least()).unwrap_or_default()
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
        (Some(recovery), _) => recovery.forecast.time_left(context.poll.now),
        (None, Drain::In(time)) => time,
        (None, _) => Duration::MAX,
    };
    // Over a few batches that may be committed ahead, a level trend only means that the rates cannot be told apart.
    let is_speed_rough = owner.max_committed_unprocessed_records() > 0
        && workload.capacity.is_none()
        && owner.tracker.progress.is_behind();
    let shows_nothing = |trend| trend == Direction::Unknown || (trend == Direction::Flat && is_speed_rough);
    let age_being_read = age_being_read(assigned);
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
            evidence.recovery.is_some()
                && recovery.has_reached_all_partitions
                && signs.silent <= patience.max(recovery.longest_turn.mul_f64(MAX_GROWTH_OF_TURN))
        });
        evidence.recovery = Some(RecoveryShare {
            is_confirmed: true,
            is_in_time: drains_in <= context.poll.allowed_drain_time,
            drains_in: (gains || follows_owner).then_some(drains_in),
        });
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
    context: &PollContext<'_>,
) {
    let is_in_time = recovery.forecast.is_in_time(context.poll);
    for reading in assigned {
        let (backlog, evidence) = (&reading.track.lagging_or_unassigned_state.backlog, &mut evidence[reading.index]);
        // Under a new owner, its turn has not come yet.
        let is_in_doubt = !evidence.signs.has_moved
            && evidence.signs.new_owners == 0
            && evidence.signs.owner_trend == Some(Direction::Unknown);
        if backlog.is_passed_over_by_owner() || is_in_doubt {
            continue;
        }
        evidence.recovery = Some(RecoveryShare { is_confirmed: recovery.is_confirmed, is_in_time, drains_in: None });
        let signs = &mut evidence.signs;
        if signs.owner_trend.is_some() {
            (signs.owner_trend, signs.age_trend) = (Some(Direction::Falling), Some(AgeTrend::Unsettled));
        }
    }
}

/// Notes the partitions that took part in a recovery, and have stopped while their owner goes on with newer records.
/// Such a partition may still wait for an unusually long turn, so this is no proof that it is stuck. But the owner's
/// forecast no longer speaks for it.
pub(super) fn mark_partitions_left_behind(
    assigned: &mut [PartitionReading<'_>],
    evidence: &[PartitionEvidence],
    recovery: RecoveryCourse,
) {
    let longest_wait = PATIENCE.max(recovery.longest_turn.mul_f64(MAX_GROWTH_OF_TURN));
    let age_being_read = age_being_read(assigned);
    for reading in assigned {
        let signs = &evidence[reading.index].signs;
        if reading.track.commit_moved_at >= Some(recovery.began)
            && signs.silent > longest_wait.max(signs.patience)
            && reading.time_lag.at_least() > Some(age_being_read + MIN_OVERTAKING_LEAD)
        {
            reading.track.lagging_or_unassigned_state.to_mut().is_left_behind = true;
        }
    }
}
