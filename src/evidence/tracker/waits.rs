//! Why the records of a partition wait. That decides which learned limit applies to them, and what their wait teaches
//! once the consumer has caught up.

use std::time::Duration;

use super::consumer::{ConsumerKind, ConsumerState};
use super::track::PartitionReading;
use super::{PartitionEvidence, PollContext};
use crate::evidence::learned::{Learned, RaisedLimit, Wait, WaitKind};

/// The partition's ongoing period of high time lag, which may have begun before lagtop restarted.
pub(super) fn open_wait(reading: &PartitionReading<'_>, context: &PollContext<'_>) -> Option<Wait> {
    reading.track.trouble.wait.or_else(|| {
        let (wait, last_read) = context.resumed_wait?;
        let written = reading.log.written(reading.offset?)?;
        (written.earliest < Some(last_read)).then_some(wait)
    })
}

/// Whether the partition's ongoing period of high time lag began before lagtop restarted.
pub(super) fn is_resumed(reading: &PartitionReading<'_>, context: &PollContext<'_>) -> bool {
    context.resumed_wait.zip(open_wait(reading, context)).is_some_and(|((saved, _), wait)| saved.began == wait.began)
}

/// Starts, extends or ends the period of high time lag in each of a consumer's partitions. Periods that end are
/// remembered, to learn which delays are usual for the group.
pub(super) fn update_waits(
    assigned: &mut [PartitionReading<'_>],
    evidence: &[PartitionEvidence],
    owner: &ConsumerState<'_>,
    learned: &mut Learned,
    context: &PollContext<'_>,
) {
    let (group, limit) = (context.poll, context.poll.thresholds.time_lag);
    let is_young = |reading: &PartitionReading<'_>| reading.time_lag.is_at_most(limit / 2) || reading.control_record;
    let has_caught_up = |reading: &PartitionReading<'_>| {
        (is_young(reading) || reading.has_caught_up(context)) && !reading.may_be_ahead_of_work(owner, context)
    };
    // A consumer that falls behind still reads each partition to its end in turn, so all must have caught up at once.
    let is_back = assigned.iter().any(|reading| reading.track.trouble.wait.is_some())
        && assigned.iter().all(|reading| reading.offset.is_none() || has_caught_up(reading));
    for reading in assigned {
        let evidence = &evidence[reading.index];
        let age = reading.age.and(reading.offset).and(reading.time_lag.at_least());
        if evidence.signs.rewound.is_some() || reading.skipped > 0 {
            // An offset reset is no catching up.
            reading.track.trouble.update_if_present(|trouble| trouble.wait = None);
        } else if is_back && (is_young(reading) || reading.advance.is_some()) {
            reading.track.trouble.update_if_present(|trouble| {
                if let Some(wait) = trouble.wait.take()
                    && !group.is_past
                {
                    learned.waits.came_back(wait, limit, group.wall_time_at(group.now));
                }
            });
        } else if let Some(age) = age.filter(|age| *age > limit) {
            let wait = extend_wait(open_wait(reading, context), reading, evidence, age, owner, context);
            reading.track.trouble.to_mut().wait = wait;
        }
    }
}

/// Updates how long the whole group has run on time. The uptime distinguishes an outage of a service from the gap
/// between a job's runs.
pub(super) fn update_uptime(readings: &[PartitionReading<'_>], learned: &mut Learned, context: &PollContext<'_>) {
    let (group, now) = (context.poll, context.poll.wall_time_at(context.poll.now));
    let open_wait = readings.iter().filter_map(|reading| reading.track.trouble.wait).reduce(Wait::join);
    let is_on_time = open_wait.is_none() && context.stale_since.is_none();
    let has_advanced = readings.iter().any(|reading| reading.advance.is_some());
    // A service with hourly input commits for a minute in each hour, and is on time for all of it.
    let is_running = has_advanced || (is_on_time && !group.description.members.is_empty());
    let cycle = group.thresholds.time_lag.max(RaisedLimit::Rhythm(context.usual_commit_pause).time());
    learned.waits.observe(open_wait, is_running, cycle, now);
    // After a gap in the polls, nothing shows how long the records had waited.
    if has_advanced && is_on_time && context.outage_before_poll.is_none() {
        learned.waits.observe_prompt_read(now);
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
    let kind = if owner.consumer_kind == ConsumerKind::Nobody && group.is_absent() && was_away {
        Some(WaitKind::Absence)
    } else if !signs.in_turn && signs.stalled_for > age / 2 {
        Some(WaitKind::Pause)
    } else {
        (signs.has_moved || signs.in_turn).then_some(WaitKind::Backlog)
    };
    let kind = kind.max(so_far.map(|wait| wait.kind))?;
    let began = group.wall_time_at(group.now);
    let so_far = so_far.unwrap_or(Wait { kind, began, peak: age, silence: Duration::ZERO, watched: Duration::ZERO });
    // The backlog that an outage of the brokers leaves says nothing about the group.
    let is_watched =
        !group.is_past && context.outage_before_poll.is_none() && (signs.away.is_none() || kind != WaitKind::Backlog);
    let elapsed = match context.previous_read_at {
        Some(before) if is_watched => context.commits_read_at.since(before),
        _ => Duration::ZERO,
    };
    let has_owner = reading.poll.owner.is_some() && !signs.in_turn;
    Some(Wait {
        kind,
        began: so_far.began,
        peak: so_far.peak.max(age),
        silence: so_far.silence.max(if has_owner { signs.silent } else { Duration::ZERO }),
        watched: so_far.watched + context.idle_polls_time + elapsed,
    })
}
