//! The evidence about one partition, put together in steps from its track, its owner and its limit.

use std::time::Duration;

use super::backlog::{self, Stall};
use super::consumer::{ConsumerState, Reader};
use super::limit::Allowance;
use super::track::Reading;
use super::{AgeTrend, CommitSigns, Context, PartitionEvidence, PartitionRates};
use crate::evidence::{Direction, TimeLag};
use crate::rebalances::membership::{self, StalledPartition};
use crate::tuning::{
    ARRIVES, COMMIT_GRACE, CRASH_LOOP_OWNERS, CRASH_LOOP_TIME, LEAST_PATIENCE, LONG_CYCLE, RHYTHM_MARGIN, SHORTEST,
};

/// Which way a partition's lag goes. Only a backlog has the last two.
struct Trends {
    own: Direction,
    of_owner: Option<Direction>,
    of_age: Option<AgeTrend>,
}

/// The evidence about the owner's partition with this index.
pub(super) fn conclude(
    reading: &mut Reading<'_>,
    index: usize,
    owner: &ConsumerState<'_>,
    context: &Context<'_>,
) -> PartitionEvidence {
    let (group, now) = (context.poll, context.poll.now);
    let (mut rates, direction) = owner.rates(reading, index, context);
    let open_transaction = if group.is_past { 0 } else { reading.log.open_transaction(group.fresh) };
    let held_at = reading.follow_transaction(open_transaction, context);
    let stall = Stall::follow(reading, owner, held_at, context);
    let allowance = context.limits.apply(reading, owner, stall.standstill, context);
    decide_in_flight(&mut rates, reading, &allowance, stall.standstill.rhythm, context);

    let trends = if reading.records() > 0 && !rates.in_flight {
        follow_backlog(reading, (&mut rates, direction), owner, stall, allowance.limit.time(), context)
    } else {
        clear_backlog(reading, context)
    };
    // A backlog without a trend leaves nothing to keep.
    reading.track.trouble.resolve(|_| ());

    let signs = CommitSigns {
        owner_trend: trends.of_owner,
        age_trend: trends.of_age,
        crash_loop: (!rates.in_flight)
            .then(|| crash_loop(reading, owner, stall.standstill.out_of_turn, context))
            .flatten(),
        run_period: allowance.run_period,
        time_to_loss: follow_retention(reading, &rates, context),
        ..commit_signs(reading, owner, stall, context)
    };
    PartitionEvidence {
        lag: reading.lag,
        measured: reading.measured,
        doubtful: doubtful_records(reading),
        control_record: reading.control_record,
        time_lag: reading.time_lag,
        uncommitted: reading.uncommitted,
        open_transaction,
        open_for: if open_transaction > 0 { reading.log.open_for(now, group.fresh) } else { TimeLag::None },
        awaits_transaction: stall.is_recent(held_at.map(|at| now.since(at))),
        direction: trends.own,
        rates,
        signs,
        limit: allowance.limit,
        is_interpolated: reading.is_late_by_interpolation(context),
        ..PartitionEvidence::default()
    }
}

/// Decides whether the lag only waits for the next commit.
fn decide_in_flight(
    rates: &mut PartitionRates,
    reading: &Reading<'_>,
    allowance: &Allowance,
    rhythm: Duration,
    context: &Context<'_>,
) {
    let (group, age) = (context.poll, reading.age.unwrap_or_default().time);
    let is_exact = matches!(reading.time_lag, TimeLag::Known { .. });
    // A lower bound does not show that records are young. Their number may show that they are not.
    let is_young = || age <= group.thresholds.time_lag && (is_exact || !reading.outlasts_any_cycle(group.now));
    rates.in_flight = allowance.in_rhythm || (rates.in_flight && is_young());
    rates.awaits_commit = allowance.awaits_commit;
    if rhythm >= LONG_CYCLE {
        rates.since_commit = reading.written_after_commit(rhythm.mul_f64(RHYTHM_MARGIN), group.now).unwrap_or(0);
    }
}

/// Takes in a poll with a backlog, and adds to the rates how its owners compare.
fn follow_backlog(
    reading: &mut Reading<'_>,
    (rates, direction): (&mut PartitionRates, Direction),
    owner: &ConsumerState<'_>,
    stall: Stall,
    limit: Duration,
    context: &Context<'_>,
) -> Trends {
    let (trend, of_age) = backlog::trends(reading, owner, limit, context.poll.now);
    let arrives = rates.written.is_some_and(|rate| rate.per_second > 0.0);
    let by_input = if arrives { Direction::Rising } else { Direction::Flat };
    let (own, of_owner) = if stall.is_unread(owner) {
        (by_input, by_input)
    } else {
        (direction, backlog::shared_trend(reading, trend, stall))
    };
    if let Some(member) = reading.poll.owner.and_then(|index| context.poll.description.members.get(index)) {
        let backlog = &mut reading.track.trouble.to_mut().backlog;
        (rates.slowest, rates.slowest_before) = backlog.compare_owners(&member.id, owner.busy_rate());
    }
    Trends { own, of_owner: Some(of_owner), of_age: Some(of_age) }
}

/// Takes in a poll without a backlog. A lag that is not known ends none.
fn clear_backlog(reading: &mut Reading<'_>, context: &Context<'_>) -> Trends {
    let is_known = reading.offset.is_some();
    if is_known {
        reading.track.trouble.resolve(|trouble| (trouble.backlog, trouble.ages) = (trouble.backlog.cleared(), None));
    }
    let own = if is_known && watched_for(reading, context) >= SHORTEST { Direction::Flat } else { Direction::Unknown };
    Trends { own, of_owner: None, of_age: None }
}

fn watched_for(reading: &Reading<'_>, context: &Context<'_>) -> Duration {
    reading.track.since.map_or(Duration::ZERO, |since| context.poll.now.since(since))
}

/// The signs that need no rates.
fn commit_signs(reading: &Reading<'_>, owner: &ConsumerState<'_>, stall: Stall, context: &Context<'_>) -> CommitSigns {
    let (track, now, in_turn) = (&*reading.track, context.poll.now, stall.standstill.in_turn);
    let (alone, handover) = (reading.is_read_alone(context), track.anomalies.handover);
    let moves = stall.is_recent(track.moved.map(|at| now.since(at)));
    CommitSigns {
        watched: watched_for(reading, context),
        silent: stall.silent,
        patience: stall.patience,
        moves,
        has_moved: track.moved.is_some(),
        // A new owner commits the offset at which it starts.
        repeats: stall.is_recent(track.recommitted.map(|at| now.since(at) + COMMIT_GRACE))
            && handover.is_none_or(|handover| now.since(handover.last) + COMMIT_GRACE >= LEAST_PATIENCE),
        owner_moves: stall.owner_moves,
        unheld: (alone && moves) || (stall.is_recent(owner.moved_alone_ago) && (in_turn || stall.is_overtaken)),
        alone,
        in_turn,
        stalled_for: stall.standstill.out_of_turn,
        new_owners: handover.map_or(0, |handover| handover.owners),
        group_committed: context.has_committed,
        record_found: reading.poll.without_records == Some(0) && !(context.has_reached_end && reading.records() == 1),
        away: reading.time_lag.at_least().and_then(|time| track.away_within(time, now)),
        arrives: reading.log.grew_before(ARRIVES, now),
        rewound: reading.rewound,
        skipped: track.anomalies.skip,
        ..CommitSigns::default()
    }
}

/// The offsets of the lag that may have no record.
fn doubtful_records(reading: &Reading<'_>) -> u64 {
    match (reading.lag.records(), reading.poll.without_records) {
        (Some(lag), _) if reading.poll.is_compacted => lag,
        (Some(lag), Some(offsets @ 1..)) => offsets.min(lag),
        (lag, _) => u64::from(lag.is_some() && reading.control_record),
    }
}

/// Takes in the log start. Returns how long it will take to reach the commit, if it may.
fn follow_retention(reading: &mut Reading<'_>, rates: &PartitionRates, context: &Context<'_>) -> Option<Duration> {
    let pace = rates.consumed.map_or(0.0, |rate| rate.per_second);
    reading.track.purge.observe(reading.poll.facts.start, reading.offset, pace);
    let is_safe = rates.in_flight || reading.track.purge.follows_commit() || context.poll.is_past;
    if is_safe { None } else { time_to_loss(reading, pace) }
}

/// How long until retention reaches a commit that moves by `pace` records a second: by the speed of the log start, or
/// by the age of the oldest record once that has used up half of `retention.ms`.
fn time_to_loss(reading: &Reading<'_>, pace: f64) -> Option<Duration> {
    let offset = reading.offset.filter(|offset| reading.poll.facts.start <= Some(*offset))?;
    let near = reading.poll.retention.zip(reading.time_lag.at_least()).filter(|(retention, age)| *age > *retention / 2);
    let by_age = near.and_then(|(retention, age)| {
        let ageing = Some(1.0 - pace * age.as_secs_f64() / reading.records() as f64).filter(|it| *it > 0.0)?;
        Duration::try_from_secs_f64(retention.saturating_sub(age).as_secs_f64() / ageing).ok()
    });
    reading.log.time_to_loss(offset, pace).into_iter().chain(by_age).min()
}

/// How many owners in a row stopped at the commit, if that is a crash loop.
fn crash_loop(
    reading: &Reading<'_>,
    owner: &ConsumerState<'_>,
    stalled_for: Duration,
    context: &Context<'_>,
) -> Option<usize> {
    let group = context.poll;
    if stalled_for < CRASH_LOOP_TIME || group.is_deploying {
        return None;
    }
    // The restarts of a static member cause no rebalance.
    let is_static = owner.reader == Reader::StaticMember && reading.track.trouble.backlog.is_overtaken();
    let restarts = reading.track.anomalies.handover.map(|handover| usize::from(handover.owners));
    let stalled = StalledPartition { topic: reading.poll.topic, partition: reading.poll.partition, stalled_for };
    let assignor = group.description.assignor.as_ref();
    let departures =
        group.rebalances_now.and_then(|now| membership::crash_loop(&stalled, group.rebalances, assignor, now));
    departures.max(restarts.filter(|restarts| is_static && *restarts >= CRASH_LOOP_OWNERS))
}
