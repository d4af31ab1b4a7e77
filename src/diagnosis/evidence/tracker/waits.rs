//! Why the records of a partition wait. That decides which learned limit applies to them, and what their wait teaches
//! once the consumer has caught up.

use std::time::Duration;

use super::consumer::{ConsumerKind, ConsumerState};
use super::track::PartitionReading;
use super::{PartitionEvidence, PollContext};
use crate::diagnosis::evidence::learned::{LearnedBehavior, RaisedLimit, Wait, WaitKind};

/// The partition's ongoing period of high time lag, which may have begun before lagtop restarted.
pub(super) fn open_wait(reading: &PartitionReading<'_>, context: &PollContext<'_>) -> Option<Wait> {
    reading.track.lagging_or_unassigned_state.open_wait.or_else(|| {
        let (wait, last_read) = context.wait_open_before_restart?;
        let written = reading.commit_write_time?;
        (written.earliest < Some(last_read)).then_some(wait)
    })
}

/// Whether the partition's ongoing period of high time lag began before lagtop restarted.
pub(super) fn wait_began_before_lagtop_restart(reading: &PartitionReading<'_>, context: &PollContext<'_>) -> bool {
    context
        .wait_open_before_restart
        .zip(open_wait(reading, context))
        .is_some_and(|((saved, _), wait)| saved.began == wait.began)
}

/// Starts, extends or ends the period of high time lag in each of a consumer's partitions. Periods that end are
/// remembered, to learn which delays are usual for the group.
pub(super) fn update_waits(
    assigned: &mut [PartitionReading<'_>],
    evidence: &[PartitionEvidence],
    owner: &ConsumerState<'_>,
    learned: &mut LearnedBehavior,
    context: &PollContext<'_>,
) {
    let (group, limit) = (context.poll, context.poll.thresholds.time_lag);
    let is_young = |reading: &PartitionReading<'_>| {
        reading.time_lag.is_at_most(limit / 2 + context.limits.retry_delay(reading.poll.topic))
            || reading.lag_may_be_transaction_marker
    };
    let has_caught_up = |reading: &PartitionReading<'_>| {
        (is_young(reading) || reading.has_caught_up(context))
            && !reading.may_have_committed_unprocessed(owner.pace(), context)
    };
    // A consumer that falls behind still reads each partition to its end in turn, so all must have caught up at once.
    let is_back = assigned.iter().any(|reading| reading.track.lagging_or_unassigned_state.open_wait.is_some())
        && assigned.iter().all(|reading| reading.committed_offset.is_none() || has_caught_up(reading));
    for reading in assigned {
        let evidence = &evidence[reading.index];
        let age = reading.oldest_unread_record_age.and(reading.committed_offset).and(reading.time_lag.at_least());
        if evidence.signs.rewound.is_some() || reading.has_passed_unread_offsets {
            // An offset reset is no catching up.
            reading.track.lagging_or_unassigned_state.update_if_present(|trouble| trouble.open_wait = None);
        } else if is_back && (is_young(reading) || reading.commit_advance.is_some()) {
            reading.track.lagging_or_unassigned_state.update_if_present(|trouble| {
                if let Some(wait) = trouble.open_wait.take()
                    && !group.is_history_replay
                {
                    learned.waits.learn_from_ended_wait(wait, limit, group.wall_time_at(group.now));
                }
            });
        } else if let Some(age) = age.filter(|age| *age > limit + context.limits.retry_delay(reading.poll.topic)) {
            let wait = extend_wait(open_wait(reading, context), reading, evidence, age, owner, context);
            reading.track.lagging_or_unassigned_state.to_mut().open_wait = wait;
        }
    }
}

/// Whether this poll's commit covers a record that was not late yet. The lag after a commit does not show that: the
/// reader of a quiet topic has none either, however long it waits.
pub(super) fn has_committed_on_time(reading: &PartitionReading<'_>, context: &PollContext<'_>) -> bool {
    let limit = context.poll.thresholds.time_lag + context.limits.retry_delay(reading.poll.topic);
    reading.newest_committed_record_age(context.poll.now).is_some_and(|age| age <= limit)
}

/// Whether the group has caught up in all partitions whose records have been late, and may not be meant to wait.
pub(super) fn is_none_open(readings: &[PartitionReading<'_>], context: &PollContext<'_>) -> bool {
    readings.iter().all(|reading| {
        reading.track.lagging_or_unassigned_state.open_wait.is_none()
            || reading.poll.facts.subscribed == Some(false)
            || context.limits.is_retry_delay_unknown(reading.poll.topic)
    })
}

/// Updates how long the whole group has run on time. The uptime distinguishes an outage of a service from the gap
/// between a job's runs.
pub(super) fn update_uptime(
    readings: &[PartitionReading<'_>],
    learned: &mut LearnedBehavior,
    context: &PollContext<'_>,
) {
    let (group, now) = (context.poll, context.poll.wall_time_at(context.poll.now));
    let open_wait =
        readings.iter().filter_map(|reading| reading.track.lagging_or_unassigned_state.open_wait).reduce(Wait::merge);
    let is_on_time = open_wait.is_none() && context.commits_stale_since.is_none();
    let has_advanced = readings.iter().any(|reading| reading.commit_advance.is_some());
    // A service with hourly input commits for a minute in each hour, and is on time for all of it.
    let is_running = has_advanced || (is_on_time && !group.description.members.is_empty());
    let cycle = group.thresholds.time_lag.max(RaisedLimit::Rhythm(context.usual_commit_pause).max_time_lag());
    learned.waits.observe(open_wait, is_running, cycle, now);
    // After a gap in the polls, nothing shows how long the records had waited.
    if has_advanced && is_on_time && context.outage_before_poll.is_none() {
        learned.waits.observe_on_time_commit(now);
    }
}

/// Extends a period of high time lag by one poll. `so_far` is the period up to the previous poll, and `age` is the
/// current time lag. `None` while the cause of the lag is unknown.
fn extend_wait(
    so_far: Option<Wait>,
    reading: &PartitionReading<'_>,
    evidence: &PartitionEvidence,
    age: Duration,
    owner: &ConsumerState<'_>,
    context: &PollContext<'_>,
) -> Option<Wait> {
    let (group, track, signs) = (context.poll, &*reading.track, &evidence.signs);
    // The members of a group that is behind anyway may restart. That makes no job of it.
    let was_away = track.unassigned_for(group.now) > age / 2 || !track.was_assigned();
    let kind = if owner.consumer_kind == ConsumerKind::Nobody && group.have_all_members_left() && was_away {
        Some(WaitKind::Absence)
    } else if !signs.in_turn && signs.stalled_for > age / 2 {
        Some(WaitKind::Pause)
    } else {
        (signs.has_moved || signs.in_turn).then_some(WaitKind::Backlog)
    };
    let kind = kind.max(so_far.map(|wait| wait.kind))?;
    let began = group.wall_time_at(group.now);
    let so_far = so_far.unwrap_or(Wait {
        kind,
        began,
        peak_time_lag: age,
        longest_time_without_commit: Duration::ZERO,
        observed_duration: Duration::ZERO,
    });
    // The backlog that an outage of the brokers leaves says nothing about the group.
    let is_watched = !group.is_history_replay
        && context.outage_before_poll.is_none()
        && (signs.away.is_none() || kind != WaitKind::Backlog);
    let elapsed = match context.previous_read_at {
        Some(before) if is_watched => context.commits_read_at.since(before),
        _ => Duration::ZERO,
    };
    let has_owner = reading.poll.owner_member_index.is_some() && !signs.in_turn;
    Some(Wait {
        kind,
        began: so_far.began,
        peak_time_lag: so_far.peak_time_lag.max(age),
        longest_time_without_commit: so_far.longest_time_without_commit.max(if has_owner {
            signs.silent
        } else {
            Duration::ZERO
        }),
        observed_duration: so_far.observed_duration + context.time_covered_by_idle_polls + elapsed,
    })
}
