//! The evidence about one partition, put together in steps from its track, its owner and its limit.

use std::time::Duration;

use super::applied_limit::AppliedLimit;
use super::commit_stall::{self, CommitStall};
use super::consumer::{ConsumerKind, ConsumerState};
use super::track::PartitionReading;
use super::{AgeTrend, CommitSigns, PartitionEvidence, PartitionRates, PollContext};
use crate::diagnosis::evidence::{Direction, TimeLag};
use crate::diagnosis::rebalances::membership::{self, StalledPartition};
use crate::diagnosis::tuning::{
    ARRIVES, COMMIT_GRACE, COMMIT_PAUSE_TOLERANCE_FACTOR, MIN_COMMIT_OVERDUE_TIME, MIN_CRASH_LOOP_OWNERS,
    MIN_CRASH_LOOP_STALL, MIN_RARE_COMMIT_INTERVAL, SHORTEST,
};

/// The trends of a partition's own lag, of its owner's lag and of its record age. The last two exist only for a
/// backlog.
struct LagTrends {
    partition_lag: Direction,
    owner_backlog: Option<Direction>,
    time_lag: Option<AgeTrend>,
}

/// Computes the lag, rates and commit behavior of one partition. `index` is its position among its owner's partitions.
pub(super) fn partition_evidence(
    reading: &mut PartitionReading<'_>,
    index: usize,
    owner: &ConsumerState<'_>,
    owner_overdue_after: Duration,
    context: &PollContext<'_>,
) -> PartitionEvidence {
    let (group, now) = (context.poll, context.poll.now);
    let (mut rates, direction) = owner.partition_rates_and_trend(reading, index, context);
    let open_transaction = if group.is_history_replay { 0 } else { reading.log.open_transaction(group.max_fresh_age) };
    let blocked_by_transaction_at = reading.observe_transaction(open_transaction, context);
    let stall = CommitStall::observe(reading, owner, owner_overdue_after, blocked_by_transaction_at, context);
    let allowance = context.limits.limit_for_partition(reading, owner, stall.stalled_commit, context);
    decide_if_lag_only_awaits_commit(&mut rates, reading, &allowance, stall.stalled_commit.usual_commit_pause, context);

    let trends = if reading.lag_in_records() > 0 && !rates.in_flight {
        observe_backlog(reading, (&mut rates, direction), owner, stall, allowance.limit.max_time_lag(), context)
    } else {
        clear_backlog(reading, context)
    };
    // A backlog without a trend leaves nothing to keep.
    reading.track.lagging_or_unassigned_state.update_if_present(|_| ());

    let signs = CommitSigns {
        owner_trend: trends.owner_backlog,
        age_trend: trends.time_lag,
        crash_loop: if rates.in_flight {
            None
        } else {
            crash_loop_owner_count(reading, owner, stall.stalled_commit.unexplained_stall_time, context)
        },
        run_period: allowance.time_between_job_runs,
        ..commit_signs(reading, owner, stall, context)
    };
    PartitionEvidence {
        lag: reading.lag,
        delayed_lag_measurement: reading.delayed_lag_measurement,
        offsets_possibly_without_records: offsets_possibly_without_records(reading),
        lag_may_be_transaction_marker: reading.lag_may_be_transaction_marker,
        may_hide_late_records: reading.may_have_committed_unprocessed(owner.pace(), context),
        time_lag: reading.time_lag,
        unread_records_without_commit: reading.unread_records_without_commit,
        records_behind_open_transaction: open_transaction,
        open_transaction_age: if open_transaction > 0 {
            reading.log.open_for(now, group.max_fresh_age)
        } else {
            TimeLag::None
        },
        awaits_transaction: stall.is_within_commit_timeout(blocked_by_transaction_at.map(|at| now.since(at))),
        lag_trend: trends.partition_lag,
        rates,
        signs,
        is_left_behind: reading.track.lagging_or_unassigned_state.is_left_behind,
        time_lag_limit: allowance.limit,
        is_late_only_by_interpolation: reading.is_late_by_interpolation(context),
        ..PartitionEvidence::default()
    }
}

/// Decides whether the partition's lag is only in flight, which means that it waits for the next regular commit.
fn decide_if_lag_only_awaits_commit(
    rates: &mut PartitionRates,
    reading: &PartitionReading<'_>,
    allowance: &AppliedLimit,
    usual_commit_pause: Duration,
    context: &PollContext<'_>,
) {
    let (group, age) = (context.poll, reading.oldest_unread_record_age.unwrap_or_default().time);
    let is_exact = matches!(reading.time_lag, TimeLag::Known { .. });
    // A lower bound does not show that records are young. Their number may show that they are not.
    let is_young =
        || age <= group.thresholds.time_lag && (is_exact || !reading.lag_exceeds_any_commit_interval(group.now));
    rates.in_flight = allowance.is_commit_on_schedule || (rates.in_flight && is_young());
    rates.awaits_commit = allowance.awaits_infrequent_commit;
    if usual_commit_pause >= MIN_RARE_COMMIT_INTERVAL {
        rates.since_commit = reading
            .records_produced_after_commit(usual_commit_pause.mul_f64(COMMIT_PAUSE_TOLERANCE_FACTOR), group.now)
            .unwrap_or(0);
    }
}

/// Updates the state of a partition that has a backlog, and returns its lag trends. Also stores the lowest consume
/// rates of its current and previous owner in `rates`.
fn observe_backlog(
    reading: &mut PartitionReading<'_>,
    (rates, direction): (&mut PartitionRates, Direction),
    owner: &ConsumerState<'_>,
    stall: CommitStall,
    limit: Duration,
    context: &PollContext<'_>,
) -> LagTrends {
    let (trend, of_age) = commit_stall::backlog_trends(reading, owner, limit, context.poll);
    let arrives = rates.written.is_some_and(|rate| rate.per_second > 0.0);
    let by_input = if arrives { Direction::Rising } else { Direction::Flat };
    let (own, of_owner) = if stall.is_not_being_consumed(owner) {
        (by_input, by_input)
    } else {
        (direction, commit_stall::owner_lag_trend_for_partition(reading, trend, stall))
    };
    if let Some(member) = reading.poll.owner_member_index.and_then(|index| context.poll.description.members.get(index))
    {
        let backlog = &mut reading.track.lagging_or_unassigned_state.to_mut().backlog;
        (rates.slowest, rates.slowest_before) =
            backlog.record_owner_throughput(&member.id, owner.saturated_throughput());
    }
    LagTrends { partition_lag: own, owner_backlog: Some(of_owner), time_lag: Some(of_age) }
}

/// Clears the backlog state of a partition that has no backlog in this poll. If the lag is unknown, the state stays.
fn clear_backlog(reading: &mut PartitionReading<'_>, context: &PollContext<'_>) -> LagTrends {
    let is_known = reading.committed_offset.is_some();
    if is_known {
        reading.track.lagging_or_unassigned_state.update_if_present(|trouble| {
            (trouble.backlog, trouble.time_lag_plateau) = (trouble.backlog.with_only_starvation_state(), None);
        });
    }
    let own = if is_known && time_partition_was_observed(reading, context) >= SHORTEST {
        Direction::Flat
    } else {
        Direction::Unknown
    };
    LagTrends { partition_lag: own, owner_backlog: None, time_lag: None }
}

/// The age of the partition's oldest unread record. If only a lower bound is known, the lag divided by the produce rate
/// is used when that is higher. Such an estimate is used for trends, but never raises an alert by itself.
pub(super) fn estimated_time_lag(reading: &PartitionReading<'_>, evidence: &PartitionEvidence) -> Duration {
    reading
        .time_lag
        .at_least()
        .max(reading.time_lag.estimate_from_produce_rate(reading.lag_in_records().into(), evidence.rates.written))
        .unwrap_or_default()
}

fn time_partition_was_observed(reading: &PartitionReading<'_>, context: &PollContext<'_>) -> Duration {
    reading.track.watched_since.map_or(Duration::ZERO, |since| context.poll.now.since(since))
}

/// The fields of [`CommitSigns`] that can be computed without rates.
fn commit_signs(
    reading: &PartitionReading<'_>,
    owner: &ConsumerState<'_>,
    stall: CommitStall,
    context: &PollContext<'_>,
) -> CommitSigns {
    let (track, now, in_turn) =
        (&*reading.track, context.poll.now, stall.stalled_commit.is_queued_behind_other_partitions);
    let (alone, handover) = (reading.has_standalone_consumer(context), track.anomalies.owner_changes);
    let moves = stall.is_within_commit_timeout(track.commit_moved_at.map(|at| now.since(at)));
    CommitSigns {
        watched: time_partition_was_observed(reading, context),
        silent: stall.owner_time_without_commit,
        patience: stall.commit_overdue_after,
        moves,
        has_moved: track.commit_moved_at.is_some(),
        // A new owner commits the offset at which it starts.
        repeats: stall
            .is_within_commit_timeout(track.last_commit_record_seen_at.map(|at| now.since(at) + COMMIT_GRACE))
            && handover
                .is_none_or(|handover| now.since(handover.last_owner_at) + COMMIT_GRACE >= MIN_COMMIT_OVERDUE_TIME),
        owner_moves: stall.owner_advances_any_partition,
        unheld: (alone && moves)
            || (stall.is_within_commit_timeout(owner.time_since_non_member_commit)
                && (in_turn || stall.is_passed_over_by_owner)),
        alone,
        in_turn,
        stalled_for: stall.stalled_commit.unexplained_stall_time,
        new_owners: handover.map_or(0, |handover| handover.owner_count),
        group_committed: context.group_has_ever_committed,
        record_found: reading.poll.recordless_offsets_after_commit == Some(0)
            && !(context.has_ever_committed_log_end && reading.lag_in_records() == 1),
        away: reading.time_lag.at_least().and_then(|time| track.outage_within(time, now)),
        arrives: reading.log.grew_in_window_ending_at(ARRIVES, now),
        rewound: reading.rewound,
        skipped: reading.recent_loss,
        ..CommitSigns::default()
    }
}

/// How many offsets of the lag may have no record, because of compaction or transaction markers.
fn offsets_possibly_without_records(reading: &PartitionReading<'_>) -> u64 {
    match (reading.lag.records(), reading.poll.recordless_offsets_after_commit) {
        (Some(lag), _) if reading.poll.is_compacted => lag,
        (Some(lag), Some(offsets @ 1..)) => offsets.min(lag),
        (lag, _) => u64::from(lag.is_some() && reading.lag_may_be_transaction_marker),
    }
}

/// How many members in a row got this partition and then left or restarted at the same committed offset; `None` unless
/// that amounts to a crash loop.
fn crash_loop_owner_count(
    reading: &PartitionReading<'_>,
    owner: &ConsumerState<'_>,
    stalled_for: Duration,
    context: &PollContext<'_>,
) -> Option<usize> {
    let group = context.poll;
    if stalled_for < MIN_CRASH_LOOP_STALL || group.is_deploying {
        return None;
    }
    // The restarts of a static member cause no rebalance.
    let is_static = owner.consumer_kind == ConsumerKind::StaticMember
        && reading.track.lagging_or_unassigned_state.backlog.is_passed_over_by_owner();
    let restarts = reading.track.anomalies.owner_changes.map(|handover| usize::from(handover.owner_count));
    let stalled = StalledPartition { topic: reading.poll.topic, partition: reading.poll.partition, stalled_for };
    let assignor = group.description.assignor.as_ref();
    let departures = group
        .now_by_rebalance_clock
        .and_then(|now| membership::count_owners_in_crash_loop(&stalled, group.rebalances, assignor, now));
    departures.max(restarts.filter(|restarts| is_static && *restarts >= MIN_CRASH_LOOP_OWNERS))
}
