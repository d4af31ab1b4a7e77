//! Compares the backlog of one consumer with the limit, and passes that backlog to [`course`](super::course).

use std::time::Duration;

use super::consumer::ConsumerState;
use super::course::{BacklogCourse, BacklogMarks, BacklogSample};
use super::track::PartitionReading;
use super::track::ages::RecordAge;
use super::{AgeTrend, PartitionEvidence, PollContext, waits};
use crate::evidence::{Direction, TimeLag};
use crate::model::At;
use crate::tuning::{MAX_ASSUMED_COMMIT_INTERVAL, RELATIVE_RATE_NOISE, SAFE_THROUGHPUT_SHARE, SHORTEST};

/// How far a late partition has got with draining its backlog.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Recovery {
    #[default]
    None,
    /// The owner's total backlog has fallen by 10 %, but this partition may still be waiting for the owner, or be
    /// stuck.
    OfOwner,
    /// Both the owner's and this partition's backlog have fallen by 10 %, and the rest is forecast to drain in this
    /// time.
    Within(Duration),
}

/// Whether a consumer's records will be within the user's limit by the end of `--drain-within`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum OnTimeSoon {
    /// The records will still be late, or there is no forecast.
    #[default]
    No,
    Narrowly,
    Surely,
}

/// The age of the partition's oldest unread record. If only a lower bound is known, the lag divided by the produce rate
/// is used when that is higher. Such an estimate is used for trends, but never raises an alert by itself.
fn estimated_age(reading: &PartitionReading<'_>, evidence: &PartitionEvidence) -> Duration {
    reading
        .time_lag
        .at_least()
        .max(reading.time_lag.estimate(reading.records().into(), evidence.rates.written))
        .unwrap_or_default()
}

/// Decides whether a consumer's backlog grows or drains, and writes the result into the evidence of its partitions.
pub(super) fn update_backlog_course(
    assigned: &mut [PartitionReading<'_>],
    evidence: &mut [PartitionEvidence],
    owner: &ConsumerState<'_>,
    context: &PollContext<'_>,
) {
    let is_unsettled =
        |reading: &PartitionReading<'_>| evidence[reading.index].signs.age_trend == Some(AgeTrend::Unsettled);
    if !assigned.iter().any(is_unsettled) {
        for reading in assigned.iter_mut().filter(|reading| reading.offset.is_some()) {
            reading.track.trouble.update_if_present(|trouble| trouble.marks = None);
        }
        return;
    }
    update_backlog_marks(assigned, evidence, owner, context);
    let course = assigned
        .iter()
        .filter_map(|reading| reading.offset.and(reading.track.trouble.marks))
        .map(|marks| marks.course)
        .min();
    let net_drain_rate = net_drain_rate(assigned, evidence);
    // Only a backlog that falls has a forecast, and the search for bursts is too costly for all others.
    let falls = |reading: &PartitionReading<'_>| evidence[reading.index].signs.owner_trend == Some(Direction::Falling);
    let has_forecast = course == Some(BacklogCourse::Draining) || assigned.iter().any(falls);
    let extra_input_from_bursts =
        if has_forecast { extra_input_from_bursts(assigned, evidence, context.poll.now) } else { 0.0 };
    let records: f64 = assigned.iter().map(|reading| reading.records() as f64).sum();
    let drains_in = net_drain_rate.and_then(|net_drain_rate| {
        Duration::try_from_secs_f64(records / (net_drain_rate - extra_input_from_bursts)).ok()
    });
    let drains_in = drains_in.unwrap_or(Duration::MAX);
    let on_time_soon = on_time_soon(assigned, evidence, extra_input_from_bursts, context);
    for reading in assigned {
        let evidence = &mut evidence[reading.index];
        evidence.on_time_soon = on_time_soon;
        let gains = reading.track.trouble.marks.is_some_and(|marks| marks.has_fallen_to(reading.records()));
        if course == Some(BacklogCourse::Draining) {
            let signs = &mut evidence.signs;
            let gains = gains && signs.silent <= 2 * signs.patience && signs.owner_trend == Some(Direction::Falling);
            evidence.recovery = if gains { Recovery::Within(drains_in) } else { Recovery::OfOwner };
            if signs.owner_trend == Some(Direction::Unknown) && !reading.track.trouble.backlog.is_overtaken() {
                signs.owner_trend = Some(Direction::Falling);
            }
        }
        if evidence.signs.age_trend != Some(AgeTrend::Unsettled) {
            continue;
        }
        let likely_age = estimated_age(reading, evidence);
        let signs = &mut evidence.signs;
        // At startup, nothing but a fault explains a consumer that stands still behind records this old.
        // A commit that appeared while lagtop watched is the first of a new group, which may be in its second batch.
        let is_older_than_watch = !signs.has_moved && signs.silent + SHORTEST >= signs.watched;
        let hangs = owner.is_stalled
            && is_older_than_watch
            && reading.time_lag.at_least() > Some(MAX_ASSUMED_COMMIT_INTERVAL)
            && signs.silent >= 2 * SHORTEST;
        let age = reading.time_lag.at_least().unwrap_or_default();
        // Nothing that was learned excuses more records than `--lag`.
        let usual = if exceeds_lag_limit(reading, context) { None } else { evidence.limit.usual_wait(age, likely_age) };
        let has_grown =
            course == Some(BacklogCourse::Growing) || owner.is_slower_than_input() || (hangs && usual.is_none());
        signs.age_trend = Some(match usual {
            Some(usual) => usual.age_trend(has_grown, signs.owner_trend, age),
            None if has_grown => AgeTrend::Growing,
            None => AgeTrend::Unsettled,
        });
        if !has_grown {
            continue;
        }
        reading.track.trouble.to_mut().ages.iter_mut().for_each(|ages| ages.has_grown = true);
        let has_stopped_growing = |trend: &Direction| match trend {
            Direction::Flat => net_drain_rate >= Some(0.0) && !hangs,
            _ => *trend == Direction::Falling,
        };
        signs.owner_trend = signs.owner_trend.filter(has_stopped_growing).or(Some(Direction::Rising));
    }
}

fn exceeds_lag_limit(reading: &PartitionReading<'_>, context: &PollContext<'_>) -> bool {
    context.poll.thresholds.lag.is_some_and(|most| reading.records() > most)
}

/// Updates the recent highest and lowest size of a consumer's backlog, if the consumer has just committed or is
/// stalled.
fn update_backlog_marks(
    assigned: &mut [PartitionReading<'_>],
    evidence: &[PartitionEvidence],
    owner: &ConsumerState<'_>,
    context: &PollContext<'_>,
) {
    let committed = assigned.iter().filter_map(|reading| Some(reading.advance?.time.at)).max();
    if committed.is_none() && !owner.is_stalled {
        return;
    }
    let (now, limit) = (context.poll.now, context.poll.thresholds.time_lag);
    let at = committed.unwrap_or(now);
    // What piles up behind a transaction says nothing about the consumer.
    let parts = assigned
        .iter_mut()
        .filter(|reading| reading.offset.is_some() && !evidence[reading.index].awaits_transaction)
        .map(|reading| {
            let records = reading.backlog_at(at, now);
            (reading.track.trouble.marks.unwrap_or(BacklogMarks::starting_at(records)), records, reading)
        });
    let parts: Vec<_> = parts.collect();
    let Some(before) = parts.iter().map(|(marks, ..)| *marks).reduce(BacklogMarks::join) else { return };
    let total = parts.iter().fold(0_u64, |sum, (_, records, _)| sum.saturating_add(*records));
    let readings = || parts.iter().map(|(.., reading)| &**reading);
    let unsteady =
        || readings().filter(|reading| !matches!(evidence[reading.index].signs.age_trend, Some(AgeTrend::Steady(_))));
    // An age that swings around the limit keeps its marks.
    let late_from = if before.was_late() { limit / 2 } else { limit };
    let is_late = |reading: &PartitionReading<'_>| {
        estimated_age(reading, &evidence[reading.index]).max(reading.age_of_first_committed_record()) > late_from
            || exceeds_lag_limit(reading, context)
    };
    // A sink commits its partitions one by one, each up to its end. Their sum says nothing.
    let is_behind = |reading: &PartitionReading<'_>| {
        reading.track.moved_at.is_some() && (!reading.has_caught_up(context) || exceeds_lag_limit(reading, context))
    };
    let is_late = unsteady().any(is_late) && (before.was_late() || readings().any(is_behind));
    // A lower bound grows with the time watched.
    let ages = unsteady().filter_map(|reading| {
        let known = reading.age?;
        let time =
            if reading.is_before_history() { estimated_age(reading, &evidence[reading.index]) } else { known.time };
        Some(RecordAge { time: time.saturating_sub(now.since(at)), ..known })
    });
    let input: Option<f64> = readings().map(|reading| Some(evidence[reading.index].rates.written?.per_second)).sum();
    let oldest = readings().map(|reading| estimated_age(reading, &evidence[reading.index])).max().unwrap_or_default();
    let sample = BacklogSample {
        is_input_low: input
            .is_some_and(|input| input * oldest.as_secs_f64() < (1.0 - RELATIVE_RATE_NOISE) * total as f64),
        is_resumed: readings().any(|reading| waits::is_resumed(reading, context)),
        records: total,
        max_records_ahead: owner.max_records_committed_ahead(),
        age: if is_late { ages.map(RecordAge::range).reduce(|a, b| (a.0.max(b.0), a.1.max(b.1))) } else { None },
        records_within_limit: input.map(|input| (input * limit.as_secs_f64()) as u64),
    };
    let after = if committed.is_some() { before.at_commit(sample) } else { before.after_standstill(total) };
    for (marks, records, reading) in parts {
        reading.track.trouble.to_mut().marks = Some(marks.for_partition(records, after, total));
    }
}

/// The extra produce rate to expect from coming bursts, in records per second: the mean rate over a whole cycle of
/// bursts, minus the current rate.
fn extra_input_from_bursts(assigned: &[PartitionReading<'_>], evidence: &[PartitionEvidence], now: At) -> f64 {
    let excess = |reading: &PartitionReading<'_>| {
        let written = evidence[reading.index].rates.written?.per_second;
        Some(reading.log.input_rate_per_burst_cycle(now)? - written)
    };
    assigned.iter().filter_map(excess).sum::<f64>().max(0.0)
}

/// Whether the consumer will be within its limit by the end of `--drain-within`. To be on time in 30 min under a limit
/// of 3 h, a consumer must by then have read what is 150 min old now. Under a limit of 10 min, it must also read what
/// arrives in the next 20 min.
fn on_time_soon(
    assigned: &[PartitionReading<'_>],
    evidence: &[PartitionEvidence],
    extra_input_from_bursts: f64,
    context: &PollContext<'_>,
) -> OnTimeSoon {
    let (now, limit, within) = (context.poll.now, context.poll.limit.time(), context.poll.drain_within);
    let arrivals_due = within.saturating_sub(limit).as_secs_f64();
    let (mut due, mut read) = (extra_input_from_bursts * arrivals_due, 0.0);
    for reading in assigned {
        let rates = &evidence[reading.index].rates;
        let input = rates.written.unwrap_or_default().per_second;
        let by_age = reading.backlog_at(now.minus(limit.saturating_sub(within)), now) as f64 + input * arrivals_due;
        let unread_by_then = reading.records() as f64 + input * within.as_secs_f64();
        due += context.poll.thresholds.lag.map_or(by_age, |most| by_age.max(unread_by_then - most as f64));
        read += rates.consumed.unwrap_or_default().per_second * within.as_secs_f64();
    }
    if due < SAFE_THROUGHPUT_SHARE * read {
        OnTimeSoon::Surely
    } else if due < read {
        OnTimeSoon::Narrowly
    } else {
        OnTimeSoon::No
    }
}

/// The records per second that the consumer reads beyond its input; `None` without rates.
fn net_drain_rate(assigned: &[PartitionReading<'_>], evidence: &[PartitionEvidence]) -> Option<f64> {
    let rates = assigned.iter().map(|reading| &evidence[reading.index].rates);
    rates
        .filter_map(|rates| Some(rates.consumed?.per_second - rates.written?.per_second))
        .reduce(|sum, net_drain_rate| sum + net_drain_rate)
}

impl PartitionReading<'_> {
    /// The partition's lag without the records that were written after `at`.
    fn backlog_at(&self, at: At, now: At) -> u64 {
        let later = self.log.end_at(now).zip(self.log.end_at(at)).map_or(0, |(now, then)| now.saturating_sub(then));
        self.records().saturating_sub(later.try_into().unwrap_or(0))
    }

    /// Whether the partition's last commit caught up, leaving only recently written records.
    pub(super) fn has_caught_up(&self, context: &PollContext<'_>) -> bool {
        self.track.had_caught_up(context.usual_commit_pause, context.poll.thresholds.time_lag)
    }

    /// Whether the time lag exceeds the limit only by an unreliable estimate, interpolated between two samples of the
    /// log end that are far apart.
    pub(super) fn is_late_by_interpolation(&self, context: &PollContext<'_>) -> bool {
        let (group, limit) = (context.poll, context.poll.thresholds.time_lag);
        let written = if group.is_past { self.offset.and_then(|offset| self.log.written(offset)) } else { None };
        matches!(self.time_lag, TimeLag::Known { time, .. } if time > limit)
            && written.is_some_and(|written| written.time_lag(group.now, group.fresh).at_least() <= Some(limit))
    }
}
