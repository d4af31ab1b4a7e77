//! Passes the backlogs of one consumer to [`Backlog::loss_deadline`], with the speeds that it has proven.

use super::track::PartitionReading;
use super::{PartitionEvidence, PollContext, Workload};
use crate::diagnosis::evidence::loss_deadline::{Backlog, TRUSTED_SHARE_OF_SPEED};
use crate::diagnosis::evidence::{Drain, LossDeadline, PartitionLag};

pub(super) fn set_loss_deadlines(
    readings: &mut [PartitionReading<'_>],
    evidence: &mut [PartitionEvidence],
    workload: &Workload,
    context: &PollContext<'_>,
) {
    // The log starts of the past are unknown.
    if context.poll.is_history_replay {
        return;
    }
    let total_speed = readings.iter().map(|reading| trusted_speed(reading, &evidence[reading.index], workload)).sum();
    let time_of = |drain| if let Drain::In(time) = drain { Some(time) } else { None };
    let drains_in = time_of(workload.demand.drain_time_at(total_speed));
    let expected_drain = time_of(workload.drain_time()).map(|time| context.poll.now.plus(time));
    for reading in readings {
        let row = &mut evidence[reading.index];
        let poll = reading.poll;
        let pace = row.rates.consumed.map_or(0.0, |rate| rate.per_second);
        reading.track.purge_evidence.observe(
            poll.facts.start,
            reading.committed_offset,
            reading.commit_advance.is_some(),
            pace,
        );
        let (PartitionLag::Known(records @ 1..), Some(first_unread)) = (reading.lag, poll.first_unread_offset()) else {
            continue;
        };
        let has_no_record =
            row.lag_may_be_transaction_marker || poll.recordless_offsets_after_commit.unwrap_or(0) >= records;
        if row.rates.in_flight || has_no_record {
            continue;
        }
        let backlog = Backlog {
            log: reading.log,
            first_unread,
            records,
            input: row.rates.written.map(|rate| rate.per_second),
            speed: trusted_speed(reading, row, workload),
            // The owner's drain does not speak for a partition that it passes over.
            drains_in: drains_in.filter(|_| row.signs.moves || row.signs.in_turn),
            does_start_show_retention: !poll.is_compacted && !reading.track.purge_evidence.log_start_follows_commit(),
            has_old_timestamps: poll.has_old_timestamps,
            now: context.poll.now,
        };
        let deadline = if reading.is_losing_records() {
            LossDeadline::From(backlog.now)
        } else {
            backlog.loss_deadline(*poll.retention)
        };
        row.signs.loss_deadline = Some(deadline);
        row.loses_records_before_drain = deadline.time().is_some_and(|at| Some(at) < expected_drain);
    }
}

fn trusted_speed(reading: &PartitionReading<'_>, row: &PartitionEvidence, workload: &Workload) -> f64 {
    // A rate outlasts a stop by its window, and would put the deadline off. Kafka does not report the stop of a consumer
    // that assigns itself, so its first backlog may mean just that.
    let reads_without_membership = row.signs.unheld && workload.capacity.is_some();
    let is_being_read = row.signs.moves && (reading.poll.owner_member_index.is_some() || reads_without_membership);
    row.rates.consumed.filter(|_| is_being_read).map_or(0.0, |rate| TRUSTED_SHARE_OF_SPEED * rate.per_second)
}
