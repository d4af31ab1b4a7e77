//! The partitions of one consumer against the limit. This feeds their backlog to [`course`](super::course).

use std::time::Duration;

use super::consumer::ConsumerState;
use super::course::{Course, Marks, Sample};
use super::track::Reading;
use super::track::ages::Age;
use super::{AgeTrend, Context, PartitionEvidence, waits};
use crate::evidence::{Direction, TimeLag};
use crate::model::At;
use crate::tuning::{LONGEST_CYCLE, RATE_NOISE, SHORTEST, SURE_THROUGHPUT};

/// How far a late partition has recovered.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Recovery {
    #[default]
    None,
    /// A tenth of its owner's backlog is gone. It may wait for its turn, or be stuck.
    OfOwner,
    /// So is a tenth of its own, and the owner's rates clear the rest in this time.
    Within(Duration),
}

/// Whether a consumer's records will be within the user's limit by the end of `--drain-within`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum OnTimeSoon {
    /// Also if that is not known.
    #[default]
    No,
    Narrowly,
    Surely,
}

/// The age of its oldest record. If only a lower bound is known, lag ÷ input counts, too: it shows a trend, although the
/// rules page for no such estimate.
fn age(reading: &Reading<'_>, evidence: &PartitionEvidence) -> Duration {
    reading
        .time_lag
        .at_least()
        .max(reading.time_lag.estimate(reading.records().into(), evidence.rates.written))
        .unwrap_or_default()
}

/// Sets the course of a consumer's backlog in the evidence of its partitions.
pub(super) fn follow_course(
    assigned: &mut [Reading<'_>],
    evidence: &mut [PartitionEvidence],
    owner: &ConsumerState<'_>,
    context: &Context<'_>,
) {
    let is_unsettled = |it: &Reading<'_>| evidence[it.index].signs.age_trend == Some(AgeTrend::Unsettled);
    if !assigned.iter().any(is_unsettled) {
        for reading in assigned.iter_mut().filter(|it| it.offset.is_some()) {
            reading.track.trouble.resolve(|it| it.marks = None);
        }
        return;
    }
    move_marks(assigned, evidence, owner, context);
    let course = assigned.iter().filter_map(|it| it.offset.and(it.track.trouble.marks)).map(|marks| marks.course).min();
    let gain = gain(assigned, evidence);
    // Only a backlog that falls has a forecast, and the search for bursts is too costly for all others.
    let falls = |reading: &Reading<'_>| evidence[reading.index].signs.owner_trend == Some(Direction::Falling);
    let has_forecast = course == Some(Course::Draining) || assigned.iter().any(falls);
    let coming_bursts = if has_forecast { coming_bursts(assigned, evidence, context.poll.now) } else { 0.0 };
    let records: f64 = assigned.iter().map(|it| it.records() as f64).sum();
    let drains_in = gain.and_then(|gain| Duration::try_from_secs_f64(records / (gain - coming_bursts)).ok());
    let drains_in = drains_in.unwrap_or(Duration::MAX);
    let on_time_soon = on_time_soon(assigned, evidence, coming_bursts, context);
    for reading in assigned {
        let evidence = &mut evidence[reading.index];
        evidence.on_time_soon = on_time_soon;
        let gains = reading.track.trouble.marks.is_some_and(|marks| marks.has_fallen_to(reading.records()));
        if course == Some(Course::Draining) {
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
        let likely_age = age(reading, evidence);
        let signs = &mut evidence.signs;
        // At a first look, nothing but a fault explains a consumer that stands still behind records this old.
        // A commit that appeared while lagtop watched is the first of a new group, which may be in its second batch.
        let is_older_than_watch = !signs.has_moved && signs.silent + SHORTEST >= signs.watched;
        let hangs = owner.stands_still
            && is_older_than_watch
            && reading.time_lag.at_least() > Some(LONGEST_CYCLE)
            && signs.silent >= 2 * SHORTEST;
        let age = reading.time_lag.at_least().unwrap_or_default();
        // Nothing that was learned excuses more records than `--lag`.
        let usual = evidence.limit.usual_wait(age, likely_age).filter(|_| !is_over_lag(reading, context));
        let has_grown = course == Some(Course::Growing) || owner.is_outrun() || (hangs && usual.is_none());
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
            Direction::Flat => gain >= Some(0.0) && !hangs,
            _ => *trend == Direction::Falling,
        };
        signs.owner_trend = signs.owner_trend.filter(has_stopped_growing).or(Some(Direction::Rising));
    }
}

fn is_over_lag(reading: &Reading<'_>, context: &Context<'_>) -> bool {
    context.poll.thresholds.lag.is_some_and(|most| reading.records() > most)
}

fn move_marks(
    assigned: &mut [Reading<'_>],
    evidence: &[PartitionEvidence],
    owner: &ConsumerState<'_>,
    context: &Context<'_>,
) {
    let committed = assigned.iter().filter_map(|it| Some(it.advance?.time.at)).max();
    if committed.is_none() && !owner.stands_still {
        return;
    }
    let (now, limit) = (context.poll.now, context.poll.thresholds.time_lag);
    let at = committed.unwrap_or(now);
    // What piles up behind a transaction says nothing about the consumer.
    let parts =
        assigned.iter_mut().filter(|it| it.offset.is_some() && !evidence[it.index].awaits_transaction).map(|reading| {
            let records = reading.backlog_at(at, now);
            (reading.track.trouble.marks.unwrap_or(Marks::at(records)), records, reading)
        });
    let parts: Vec<_> = parts.collect();
    let Some(before) = parts.iter().map(|(marks, ..)| *marks).reduce(Marks::join) else { return };
    let total = parts.iter().fold(0_u64, |sum, (_, records, _)| sum.saturating_add(*records));
    let readings = || parts.iter().map(|(.., reading)| &**reading);
    let unsteady = || readings().filter(|it| !matches!(evidence[it.index].signs.age_trend, Some(AgeTrend::Steady(_))));
    // An age that swings around the limit keeps its marks.
    let late_from = if before.was_late() { limit / 2 } else { limit };
    let is_late =
        |it: &Reading<'_>| age(it, &evidence[it.index]).max(it.waited()) > late_from || is_over_lag(it, context);
    // A sink commits its partitions one by one, each up to its end. Their sum says nothing.
    let is_behind =
        |it: &Reading<'_>| it.track.moved.is_some() && (!it.has_caught_up(context) || is_over_lag(it, context));
    let is_late = unsteady().any(is_late) && (before.was_late() || readings().any(is_behind));
    // A lower bound grows with the time watched.
    let ages = unsteady().filter_map(|it| {
        let known = it.age?;
        let time = if it.is_before_history() { age(it, &evidence[it.index]) } else { known.time };
        Some(Age { time: time.saturating_sub(now.since(at)), ..known })
    });
    let input: Option<f64> = readings().map(|it| Some(evidence[it.index].rates.written?.per_second)).sum();
    let oldest = readings().map(|it| age(it, &evidence[it.index])).max().unwrap_or_default();
    let sample = Sample {
        is_lull: input.is_some_and(|input| input * oldest.as_secs_f64() < (1.0 - RATE_NOISE) * total as f64),
        is_resumed: readings().any(|reading| waits::is_resumed(reading, context)),
        records: total,
        error: owner.commit_lead(),
        age: ages.map(Age::range).reduce(|a, b| (a.0.max(b.0), a.1.max(b.1))).filter(|_| is_late),
        within_limit: input.map(|input| (input * limit.as_secs_f64()) as u64),
    };
    let after = if committed.is_some() { before.at_commit(sample) } else { before.at_standstill(total) };
    for (marks, records, reading) in parts {
        reading.track.trouble.to_mut().marks = Some(marks.as_part(records, after, total));
    }
}

/// The records per second by which a consumer's input over a whole cycle of its bursts exceeds its input now.
fn coming_bursts(assigned: &[Reading<'_>], evidence: &[PartitionEvidence], now: At) -> f64 {
    let excess = |reading: &Reading<'_>| {
        let written = evidence[reading.index].rates.written?.per_second;
        Some(reading.log.produced_per_cycle(now)? - written)
    };
    assigned.iter().filter_map(excess).sum::<f64>().max(0.0)
}

/// To be on time in 30 min under a limit of 3 h, a consumer must by then have read what is 150 min old now. Under a limit
/// of 10 min, it must also read what arrives in the next 20.
fn on_time_soon(
    assigned: &[Reading<'_>],
    evidence: &[PartitionEvidence],
    coming_bursts: f64,
    context: &Context<'_>,
) -> OnTimeSoon {
    let (now, limit, within) = (context.poll.now, context.poll.limit.time(), context.poll.drain_within);
    let arrivals_due = within.saturating_sub(limit).as_secs_f64();
    let (mut due, mut read) = (coming_bursts * arrivals_due, 0.0);
    for reading in assigned {
        let rates = &evidence[reading.index].rates;
        let input = rates.written.unwrap_or_default().per_second;
        let by_age = reading.backlog_at(now.minus(limit.saturating_sub(within)), now) as f64 + input * arrivals_due;
        let unread_by_then = reading.records() as f64 + input * within.as_secs_f64();
        due += context.poll.thresholds.lag.map_or(by_age, |most| by_age.max(unread_by_then - most as f64));
        read += rates.consumed.unwrap_or_default().per_second * within.as_secs_f64();
    }
    if due < SURE_THROUGHPUT * read {
        OnTimeSoon::Surely
    } else if due < read {
        OnTimeSoon::Narrowly
    } else {
        OnTimeSoon::No
    }
}

/// The records per second that the consumer reads beyond its input; `None` without rates.
fn gain(assigned: &[Reading<'_>], evidence: &[PartitionEvidence]) -> Option<f64> {
    let rates = assigned.iter().map(|it| &evidence[it.index].rates);
    rates.filter_map(|it| Some(it.consumed?.per_second - it.written?.per_second)).reduce(|sum, gain| sum + gain)
}

impl Reading<'_> {
    /// Its lag without what was written after `at`.
    fn backlog_at(&self, at: At, now: At) -> u64 {
        let later = self.log.end_at(now).zip(self.log.end_at(at)).map_or(0, |(now, then)| now.saturating_sub(then));
        self.records().saturating_sub(later.try_into().unwrap_or(0))
    }

    /// Whether its last commit left only young records.
    pub(super) fn has_caught_up(&self, context: &Context<'_>) -> bool {
        self.track.had_caught_up(context.rhythm, context.poll.thresholds.time_lag)
    }

    /// Whether only a line between two distant samples of its log says that it is late.
    pub(super) fn is_late_by_interpolation(&self, context: &Context<'_>) -> bool {
        let (group, limit) = (context.poll, context.poll.thresholds.time_lag);
        let written = self.offset.filter(|_| group.is_past).and_then(|offset| self.log.written(offset));
        matches!(self.time_lag, TimeLag::Known { time, .. } if time > limit)
            && written.is_some_and(|it| it.time_lag(group.now, group.fresh).at_least() <= Some(limit))
    }
}
