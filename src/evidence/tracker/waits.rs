//! Why the records of a partition wait. That decides which learned limit applies to them, and what their wait teaches once
//! the consumer has caught up.

use std::time::Duration;

use super::consumer::{ConsumerState, Reader};
use super::track::Reading;
use super::{Context, PartitionEvidence};
use crate::evidence::learned::{Learned, RaisedLimit, Wait, WaitKind};

/// The wait that a partition is in. It may have begun under the process before this one.
pub(super) fn open_wait(reading: &Reading<'_>, context: &Context<'_>) -> Option<Wait> {
    reading.track.trouble.wait.or_else(|| {
        let (wait, last_read) = context.resumed_wait?;
        let written = reading.log.written(reading.offset?)?;
        (written.earliest < Some(last_read)).then_some(wait)
    })
}

/// Whether its wait began under the process before this one.
pub(super) fn is_resumed(reading: &Reading<'_>, context: &Context<'_>) -> bool {
    context.resumed_wait.zip(open_wait(reading, context)).is_some_and(|((saved, _), wait)| saved.began == wait.began)
}

/// Follows the waits of a consumer's partitions, and learns from those that it has come back from.
pub(super) fn follow(
    assigned: &mut [Reading<'_>],
    evidence: &[PartitionEvidence],
    owner: &ConsumerState<'_>,
    learned: &mut Learned,
    context: &Context<'_>,
) {
    let (group, limit) = (context.poll, context.poll.thresholds.time_lag);
    let is_young = |reading: &Reading<'_>| reading.time_lag.is_at_most(limit / 2) || reading.control_record;
    let has_caught_up = |reading: &Reading<'_>| {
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
            reading.track.trouble.resolve(|trouble| trouble.wait = None);
        } else if is_back && (is_young(reading) || reading.advance.is_some()) {
            reading.track.trouble.resolve(|trouble| {
                if let Some(wait) = trouble.wait.take().filter(|_| !group.is_past) {
                    learned.waits.came_back(wait, limit, group.wall(group.now));
                }
            });
        } else if let Some(age) = age.filter(|age| *age > limit) {
            let wait = extended(open_wait(reading, context), reading, evidence, age, owner, context);
            reading.track.trouble.to_mut().wait = wait;
        }
    }
}

/// Follows how long the whole group has run on time. That tells an outage of a service from the rest of a job.
pub(super) fn follow_uptime(readings: &[Reading<'_>], learned: &mut Learned, context: &Context<'_>) {
    let (group, now) = (context.poll, context.poll.wall(context.poll.now));
    let open_wait = readings.iter().filter_map(|reading| reading.track.trouble.wait).reduce(Wait::join);
    let is_on_time = open_wait.is_none() && context.stale_since.is_none();
    let has_advanced = readings.iter().any(|reading| reading.advance.is_some());
    // A service with hourly input commits for a minute in each hour, and is on time for all of it.
    let is_running = has_advanced || (is_on_time && !group.description.members.is_empty());
    let cycle = group.thresholds.time_lag.max(RaisedLimit::Rhythm(context.rhythm).time());
    learned.waits.observe(open_wait, is_running, cycle, now);
    // After a gap in the polls, nothing shows how long the records had waited.
    if has_advanced && is_on_time && context.away.is_none() {
        learned.waits.read_promptly(now);
    }
}

/// A wait after one more poll, in which the oldest record has this age. `None` while its kind is not known.
fn extended(
    so_far: Option<Wait>,
    reading: &Reading<'_>,
    evidence: &PartitionEvidence,
    age: Duration,
    owner: &ConsumerState<'_>,
    context: &Context<'_>,
) -> Option<Wait> {
    let (group, track, signs) = (context.poll, &*reading.track, &evidence.signs);
    // The members of a group that is behind anyway may restart. That makes no job of it.
    let was_away = track.unassigned_for(group.now) > age / 2 || !track.was_assigned();
    let kind = if owner.reader == Reader::Nobody && group.is_absent() && was_away {
        Some(WaitKind::Absence)
    } else if !signs.in_turn && signs.stalled_for > age / 2 {
        Some(WaitKind::Pause)
    } else {
        (signs.has_moved || signs.in_turn).then_some(WaitKind::Backlog)
    };
    let kind = kind.max(so_far.map(|wait| wait.kind))?;
    let began = group.wall(group.now);
    let so_far = so_far.unwrap_or(Wait { kind, began, peak: age, silence: Duration::ZERO, watched: Duration::ZERO });
    // The backlog that an outage of the brokers leaves says nothing about the group.
    let is_watched = !group.is_past && context.away.is_none() && (signs.away.is_none() || kind != WaitKind::Backlog);
    let elapsed =
        context.seen_before.filter(|_| is_watched).map_or(Duration::ZERO, |before| context.seen.since(before));
    let has_owner = reading.poll.owner.is_some() && !signs.in_turn;
    Some(Wait {
        kind,
        began: so_far.began,
        peak: so_far.peak.max(age),
        silence: so_far.silence.max(if has_owner { signs.silent } else { Duration::ZERO }),
        watched: so_far.watched + context.rested + elapsed,
    })
}
