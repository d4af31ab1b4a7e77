//! Whether the backlog of one consumer grows or drains, and whether it will be within the limit in time.

use super::consumer::ConsumerState;
use super::partition_evidence::estimated_time_lag;
use super::recovery_share::{follow_recovering_owner, mark_draining_partitions, mark_partitions_left_behind};
use super::track::PartitionReading;
use super::track::ages::RecordAge;
use super::track::growth::{BacklogExtremes, BacklogSample};
use super::{AgeTrend, CatchUpForecast, PartitionEvidence, PollContext, Workload};
use crate::diagnosis::evidence::recovery::MemberPhase;
use crate::diagnosis::evidence::{Direction, TimeLag};
use crate::diagnosis::tuning::{MAX_ASSUMED_COMMIT_INTERVAL, SAFE_THROUGHPUT_SHARE, SHORTEST};
use crate::model::At;

/// Decides whether a consumer's backlog grows or drains, and writes the result into the evidence of its partitions.
pub(super) fn update_backlog_direction(
    assigned: &mut [PartitionReading<'_>],
    evidence: &mut [PartitionEvidence],
    (owner, workload): (&ConsumerState<'_>, &Workload),
    phase: &mut MemberPhase,
    context: &PollContext<'_>,
) {
    if let MemberPhase::Recovering(recovery) = phase {
        follow_recovering_owner(assigned, evidence, *recovery, context);
        mark_partitions_left_behind(assigned, evidence, *recovery);
    }
    let is_unsettled =
        |reading: &PartitionReading<'_>| evidence[reading.index].signs.age_trend == Some(AgeTrend::Unsettled);
    if !assigned.iter().any(is_unsettled) {
        for reading in assigned.iter_mut().filter(|reading| reading.committed_offset.is_some()) {
            reading.track.lagging_or_unassigned_state.update_if_present(|trouble| trouble.backlog_extremes = None);
        }
        return;
    }
    update_backlog_extremes(assigned, evidence, owner, context);
    let recovery = phase.recovery();
    let is_confirmed = recovery.is_some_and(|recovery| recovery.is_confirmed);
    // Without the owner's own recovery, an earlier one counts only for as long as the group keeps its promise.
    let has_no_recovery = !is_confirmed && context.poll.recovery.promise().is_none();
    for reading in assigned.iter_mut() {
        let records = reading.lag_in_records();
        reading.track.lagging_or_unassigned_state.update_if_present(|trouble| match &mut trouble.backlog_extremes {
            Some(marks) if is_confirmed => *marks = marks.turned_at(records),
            Some(marks) if has_no_recovery => marks.has_turned = false,
            _ => {}
        });
    }
    let marks = assigned
        .iter()
        .filter_map(|reading| reading.committed_offset.and(reading.track.lagging_or_unassigned_state.backlog_extremes))
        .reduce(BacklogExtremes::merge);
    // Near its end, a backlog is on time after each commit, and so has no marks.
    let is_draining = marks.map_or(is_confirmed, |marks| marks.has_turned);
    // A consumer that has stalled no longer has the pace of its last commits.
    let pace = if owner.silence.is_stalled { None } else { workload.throughput };
    let keeps_pace = workload.demand.input.is_some_and(|input| pace.unwrap_or(0.0) >= input);
    if is_draining {
        let do_all_gain = mark_draining_partitions(assigned, evidence, (owner, workload), recovery, context);
        if let MemberPhase::Recovering(recovery) = phase {
            // Records that are not late yet have had nothing to prove.
            let was_tested = owner.oldest_record_age > context.poll.thresholds.time_lag || is_confirmed;
            recovery.has_reached_all_partitions |= do_all_gain && was_tested;
        }
    }
    let on_time_soon = pace.map_or_default(|pace| forecast_catch_up(assigned, evidence, workload, pace, context));
    for reading in assigned {
        let evidence = &mut evidence[reading.index];
        evidence.catch_up_forecast = on_time_soon;
        if evidence.signs.age_trend != Some(AgeTrend::Unsettled) {
            continue;
        }
        let likely_age = estimated_time_lag(reading, evidence);
        let signs = &mut evidence.signs;
        // At startup, nothing but a fault explains a consumer that stands still behind records this old.
        // A commit that appeared while lagtop watched is the first of a new group, which may be in its second batch.
        let is_older_than_watch = !signs.has_moved && signs.silent + SHORTEST >= signs.watched;
        let hangs = owner.silence.is_stalled
            && is_older_than_watch
            && reading.time_lag.at_least() > Some(MAX_ASSUMED_COMMIT_INTERVAL)
            && signs.silent >= 2 * SHORTEST;
        let age = reading.time_lag.at_least().unwrap_or_default();
        // Nothing that was learned excuses more records than `--lag`.
        let usual = if exceeds_lag_limit(reading, context) {
            None
        } else {
            evidence.time_lag_limit.usual_wait_excusing_time_lag(age, likely_age)
        };
        // The incident keeps a page until the recovery is confirmed. Within a learned limit, only this keeps the warning.
        let is_turning = evidence.recovery.is_some() && usual.is_none();
        let has_grown = (marks.is_some_and(|marks| marks.has_grown) && !is_turning)
            || owner.is_slower_than_producers()
            || (hangs && usual.is_none());
        signs.age_trend = Some(match usual {
            Some(usual) => usual.age_trend(has_grown, signs.owner_trend, age),
            None if has_grown => AgeTrend::Growing,
            None => AgeTrend::Unsettled,
        });
        if !has_grown {
            // Only the owner's phase decides that a backlog drains. A trend may be left over from an earlier owner.
            if evidence.recovery.is_none() && signs.owner_trend == Some(Direction::Falling) {
                signs.owner_trend = Some(Direction::Flat);
            }
            continue;
        }
        reading
            .track
            .lagging_or_unassigned_state
            .to_mut()
            .time_lag_plateau
            .iter_mut()
            .for_each(|ages| ages.has_backlog_grown = true);
        let has_stopped_growing = |trend: &Direction| match trend {
            Direction::Flat => keeps_pace && !hangs,
            _ => *trend == Direction::Falling,
        };
        signs.owner_trend = signs.owner_trend.filter(has_stopped_growing).or(Some(Direction::Rising));
    }
}

fn exceeds_lag_limit(reading: &PartitionReading<'_>, context: &PollContext<'_>) -> bool {
    context.poll.thresholds.lag.is_some_and(|most| reading.lag_in_records() > most)
}

/// Updates the recent highest and lowest size of a consumer's backlog, if the consumer has just committed or is
/// stalled.
fn update_backlog_extremes(
    assigned: &mut [PartitionReading<'_>],
    evidence: &[PartitionEvidence],
    owner: &ConsumerState<'_>,
    context: &PollContext<'_>,
) {
    let committed = assigned.iter().filter_map(|reading| Some(reading.commit_advance?.time.at)).max();
    if committed.is_none() && !owner.silence.is_stalled {
        return;
    }
    let (now, limit) = (context.poll.now, context.poll.thresholds.time_lag);
    let at = committed.unwrap_or(now);
    // What piles up behind a transaction says nothing about the consumer.
    let parts = assigned
        .iter_mut()
        .filter(|reading| reading.committed_offset.is_some() && !evidence[reading.index].awaits_transaction)
        .map(|reading| {
            let records = reading.unread_records_produced_by(at, context);
            (
                reading
                    .track
                    .lagging_or_unassigned_state
                    .backlog_extremes
                    .unwrap_or(BacklogExtremes::starting_at(records)),
                records,
                reading,
            )
        });
    let parts: Vec<_> = parts.collect();
    let Some(before) = parts.iter().map(|(marks, ..)| *marks).reduce(BacklogExtremes::merge) else { return };
    let total = parts.iter().fold(0_u64, |sum, (_, records, _)| sum.saturating_add(*records));
    let readings = || parts.iter().map(|(.., reading)| &**reading);
    let unsteady =
        || readings().filter(|reading| !matches!(evidence[reading.index].signs.age_trend, Some(AgeTrend::Steady(_))));
    // An age that swings around the limit keeps its marks.
    let late_from = if before.has_exceeded_time_lag_limit() { limit / 2 } else { limit };
    let is_late = |reading: &PartitionReading<'_>| {
        estimated_time_lag(reading, &evidence[reading.index]).max(reading.age_of_first_committed_record()) > late_from
            || exceeds_lag_limit(reading, context)
    };
    // A sink commits its partitions one by one, each up to its end. Their sum says nothing.
    let is_behind = |reading: &PartitionReading<'_>| {
        reading.track.commit_moved_at.is_some()
            && (!reading.has_caught_up(context) || exceeds_lag_limit(reading, context))
    };
    let is_late = unsteady().any(is_late) && (before.has_exceeded_time_lag_limit() || readings().any(is_behind));
    // A lower bound grows with the time watched.
    let ages = unsteady().filter_map(|reading| {
        let known = reading.oldest_unread_record_age?;
        let time = if reading.commit_predates_log_history() {
            estimated_time_lag(reading, &evidence[reading.index])
        } else {
            known.time
        };
        Some(RecordAge { time: time.saturating_sub(now.since(at)), ..known })
    });
    let input: Option<f64> = readings().map(|reading| Some(evidence[reading.index].rates.written?.per_second)).sum();
    let sample = BacklogSample {
        records: total,
        max_committed_unprocessed_records: owner.max_committed_unprocessed_records(),
        time_lag_range: if is_late {
            ages.map(RecordAge::likely_min_and_max).reduce(|a, b| (a.0.max(b.0), a.1.max(b.1)))
        } else {
            None
        },
        records_produced_per_time_lag_limit: input.map(|input| (input * limit.as_secs_f64()) as u64),
        gains_as_forecast: owner.trend.direction == Some(Direction::Falling)
            && context.poll.recovery.promise().is_some(),
    };
    let after =
        if committed.is_some() { before.updated_after_commit(sample) } else { before.updated_after_stall(total) };
    for (marks, records, reading) in parts {
        reading.track.lagging_or_unassigned_state.to_mut().backlog_extremes =
            Some(marks.updated_from_consumer_total(records, after, total));
    }
}

/// Whether the consumer will be within its limit by the end of `--drain-within`. To be on time in 30 min under a limit
/// of 3 h, a consumer must by then have read what is 150 min old now. Under a limit of 10 min, it must also read what
/// arrives in the next 20 min.
fn forecast_catch_up(
    assigned: &[PartitionReading<'_>],
    evidence: &[PartitionEvidence],
    workload: &Workload,
    pace: f64,
    context: &PollContext<'_>,
) -> CatchUpForecast {
    let (now, limit, within) =
        (context.poll.now, context.poll.time_lag_limit.max_time_lag(), context.poll.allowed_drain_time);
    let arrivals_due = within.saturating_sub(limit).as_secs_f64();
    let (mut due, read) = (0.0, pace * within.as_secs_f64());
    for (position, reading) in assigned.iter().enumerate() {
        let present = evidence[reading.index].rates.written.unwrap_or_default().per_second;
        let input = workload.cycle_input.as_ref().map_or(present, |input| input.by_partition[position].1);
        let by_age = reading.unread_records_produced_by(now.minus(limit.saturating_sub(within)), context) as f64
            + input * arrivals_due;
        let unread_by_then = reading.records_to_read(context) as f64 + input * within.as_secs_f64();
        due += context.poll.thresholds.lag.map_or(by_age, |most| by_age.max(unread_by_then - most as f64));
    }
    if due < SAFE_THROUGHPUT_SHARE * read {
        CatchUpForecast::Surely
    } else if due < read {
        CatchUpForecast::Narrowly
    } else {
        CatchUpForecast::No
    }
}

impl PartitionReading<'_> {
    /// The records to read in this partition, without those that were written after `at`.
    fn unread_records_produced_by(&self, at: At, context: &PollContext<'_>) -> u64 {
        let now = context.poll.now;
        let later = self.log.end_at(now).zip(self.log.end_at(at)).map_or(0, |(now, then)| now.saturating_sub(then));
        self.records_to_read(context).saturating_sub(later.try_into().unwrap_or(0))
    }

    /// Whether the partition's last commit caught up, leaving only recently written records.
    pub(super) fn has_caught_up(&self, context: &PollContext<'_>) -> bool {
        self.track.last_commit_caught_up(context.usual_commit_pause, context.poll.thresholds.time_lag)
    }

    /// Whether the time lag exceeds the limit only by an unreliable estimate, interpolated between two samples of the
    /// log end that are far apart.
    pub(super) fn is_late_by_interpolation(&self, context: &PollContext<'_>) -> bool {
        let (group, limit) = (context.poll, context.poll.thresholds.time_lag);
        let written = self.commit_write_time.filter(|_| group.is_history_replay);
        matches!(self.time_lag, TimeLag::Known { time, .. } if time > limit)
            && written.is_some_and(|written| written.time_lag(group.now, group.max_fresh_age).at_least() <= Some(limit))
    }
}
