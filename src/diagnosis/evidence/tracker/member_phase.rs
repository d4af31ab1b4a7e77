//! The steps of a [`MemberPhase`], decided from the consumer's workload. A recovery begins with a forecast, and ends only
//! on evidence against that forecast. So it does not follow each swing of the measured rates. Nothing but a recovery
//! makes a group CATCHING UP. The end of a page during a drain, and the drain's excuse, need a confirmed one.
//!
//! For example, a member has 6,000 records to read and gains 20 a second. If its rates then become unclear, it stays
//! recovering for as long as it has gained at least half of that: 5,400 records may be left after a minute.
//!
//! The group's history cannot take this over, because it has only the total lag. The total falls while a member gains
//! on its cheap partitions and a costly one falls behind, which would be a false OK: see
//! `a_total_that_falls_does_not_excuse_a_partition_that_has_not_gained`. And the total stands still during each slow
//! batch, so a cured group would fall back to LAGGING again and again.

use std::time::Duration;

use super::consumer::{ConsumerKind, ConsumerState};
use super::track::PartitionReading;
use super::track::growth::{BacklogExtremes, backlog_noise_in_records};
use super::{AgeTrend, GroupPoll, PartitionEvidence, PollContext, Workload, waits};
use crate::diagnosis::evidence::Direction;
use crate::diagnosis::evidence::drain_time::drains_within;
use crate::diagnosis::evidence::recovery::{DrainForecast, GroupBacklog, MemberPhase, RecoveryCourse};
use crate::diagnosis::tuning::{
    DEFAULT_COMMIT_INTERVAL, DEFAULT_MAX_POLL_RECORDS, NOISE_STANDARD_DEVIATIONS, RECENT_RATE_WINDOW, RECOVERS_AFTER,
    RELATIVE_RATE_NOISE, SLOW_MEMBER_SPEED_RATIO,
};

impl DrainForecast {
    /// Whether the backlog will be gone within `--drain-within`.
    pub(super) fn is_in_time(self, poll: &GroupPoll<'_>) -> bool {
        self.time_left(poll.now) <= poll.allowed_drain_time
    }
}

impl RecoveryCourse {
    /// The recovery, confirmed if it has held for long enough by this poll.
    fn confirmed_if_it_has_held(self, input: &PhaseInput<'_>) -> Self {
        let context = input.context;
        let now = context.poll.now;
        // What the previous process had accepted need not prove itself again, or a restart would raise a warning.
        if context.was_recovering_before_restart {
            return Self { is_confirmed: true, has_reached_all_partitions: true, ..self };
        }
        // The rates start over after a gap in the polls, so for a while nothing could refute the old forecast.
        if context.outage_before_poll >= Some(RECOVERS_AFTER) {
            return Self { began: now, is_confirmed: false, ..self };
        }
        // The previous process saw more than a replay of the past shows, so the replay must not end its page.
        let counted_from = context.was_critical_until.map_or(self.began, |until| until.max(self.began));
        // A sink seems to gain while it flushes its partitions, and loses that again before its next flush.
        let has_held = now.since(counted_from) >= RECOVERS_AFTER.max(context.usual_commit_pause);
        Self { is_confirmed: self.is_confirmed || (has_held && !input.contradicts(self.forecast)), ..self }
    }
}

/// One consumer in one poll.
pub(super) struct PhaseInput<'a> {
    pub readings: &'a [PartitionReading<'a>],
    pub evidence: &'a [PartitionEvidence],
    pub owner: &'a ConsumerState<'a>,
    pub workload: &'a Workload,
    pub context: &'a PollContext<'a>,
}

impl MemberPhase {
    pub(super) fn next(self, poll: &PhaseInput<'_>) -> Self {
        let now = poll.context.poll.now;
        match self {
            _ if poll.owner.consumer_kind == ConsumerKind::Nobody => Self::NoRecovery,
            _ if poll.owner.silence.is_stalled => Self::Stalled,
            _ if poll.readings.iter().any(PartitionReading::is_losing_records) => self.without_recovery(poll),
            _ if poll.context.poll.is_disturbed_repeatedly => self.without_recovery(poll),
            Self::Recovering(course) if !poll.refutes(course.forecast) => {
                let turns = poll.readings.iter().filter_map(|reading| reading.commit_advance);
                let turn = turns.map(|advance| advance.preceding_commit_pause).max().unwrap_or_default();
                let course = RecoveryCourse {
                    longest_turn: course.longest_turn.max(turn.min(now.since(course.began))),
                    forecast: poll.renewed(course.forecast),
                    ..course
                };
                Self::Recovering(course.confirmed_if_it_has_held(poll))
            }
            _ if poll.context.has_input_in_unknown_partitions => self.without_recovery(poll),
            _ => poll.new_recovery().map_or_else(|| self.without_recovery(poll), Self::Recovering),
        }
    }

    fn without_recovery(self, poll: &PhaseInput<'_>) -> Self {
        let now = poll.context.poll.now;
        match self {
            Self::Stalled | Self::Checking if poll.workload.throughput.is_none() => Self::Checking,
            _ if poll.own_evidence().all(|own| own.signs.age_trend.is_none()) => Self::NoRecovery,
            Self::NoRecovery => {
                poll.lower_speed_before().map_or(self, |speed_before| Self::SpedUp { since: now, speed_before })
            }
            Self::SpedUp { since, .. } if now.since(since) < RECOVERS_AFTER => self,
            _ => Self::NotEnough,
        }
    }
}

impl PhaseInput<'_> {
    fn unread(&self) -> u64 {
        self.readings.iter().map(|reading| reading.records_to_read(self.context)).fold(0, u64::saturating_add)
    }

    fn own_evidence(&self) -> impl Iterator<Item = &PartitionEvidence> {
        self.readings.iter().map(|reading| &self.evidence[reading.index])
    }

    /// The forecast, if the consumer has just committed, and clearly reads more than it receives. Without a measured
    /// surplus, the forecast only says that the backlog will not rise.
    fn clear_forecast(&self) -> Option<DrainForecast> {
        self.owner.newest_consumed_write_time?;
        let (poll, progress) = (self.context.poll, &self.owner.tracker.progress);
        let input = self.workload.demand.input?;
        let throughput = self.workload.throughput.unwrap_or(0.0).max(input);
        let forecast = DrainForecast { made_at: poll.now, backlog: self.unread() as f64, throughput, input };
        let is_quick = progress.is_behind() && drains_within(self.workload.drain_time(), poll.allowed_drain_time);
        let gains = match self.owner.trend.direction {
            // A surplus that needs hours is within the swings of the input. It counts by itself only if the rates are
            // exact, and the backlog was not seen to grow.
            Some(Direction::Falling) => {
                let is_credible = !progress.commits_in_background && !self.has_backlog_grown();
                is_quick || is_credible || self.has_backlog_fallen()
            }
            // Rates are rough after a change of pace, and if commits may be ahead. The backlog still shows a gain.
            Some(Direction::Flat) => {
                let has_sped_up = is_quick && self.lower_speed_before().is_some();
                (has_sped_up || progress.commits_in_background) && self.has_backlog_fallen()
            }
            // A new owner has no rates yet.
            Some(Direction::Unknown) | None => self.has_backlog_fallen(),
            Some(Direction::Rising) => false,
        };
        gains.then_some(forecast)
    }

    /// The forecast to keep after this poll. A promise to be done in time stays until it is refuted.
    fn renewed(&self, earlier: DrainForecast) -> DrainForecast {
        let poll = self.context.poll;
        match self.clear_forecast() {
            Some(latest) if latest.is_in_time(poll) || !earlier.is_in_time(poll) => latest,
            _ => earlier,
        }
    }

    /// Whether the measured rates do not keep the forecast's promise.
    fn contradicts(&self, forecast: DrainForecast) -> bool {
        let (progress, poll) = (&self.owner.tracker.progress, self.context.poll);
        // Commits that may be a batch ahead give rates that swing by more than a consumer's surplus.
        let are_rates_exact = !progress.commits_in_background && progress.is_saturated();
        let promised_time = if forecast.is_in_time(poll) { poll.allowed_drain_time } else { Duration::MAX };
        are_rates_exact && !drains_within(self.workload.drain_time(), promised_time)
    }

    fn refutes(&self, forecast: DrainForecast) -> bool {
        let (owner, poll) = (self.owner, self.context.poll);
        // A chance change of the input restarts the rate window, whose first rates are noisy.
        let is_outdated = poll.now.since(forecast.made_at) >= RECENT_RATE_WINDOW;
        (is_outdated && self.contradicts(forecast))
            || owner.trend.direction == Some(Direction::Rising)
            || (self.is_any_age_steady() && !forecast.is_in_time(poll) && !self.is_clearly_below_peak())
            || owner.has_gained_partitions
            || owner.tracker.progress.has_unknown_offsets
            || !self.is_coming_true(forecast)
    }

    /// Whether the consumer's backlog is no larger than the forecast allows, given how imprecise commits are.
    fn is_coming_true(&self, forecast: DrainForecast) -> bool {
        let now = self.context.poll.now;
        // A forecast without a surplus cannot be missed, so it must be renewed.
        if forecast.throughput <= forecast.input && now.since(forecast.made_at) >= RECOVERS_AFTER {
            return false;
        }
        let unread = self.unread();
        let uncommitted = forecast.throughput * self.owner.silence.lasted.as_secs_f64();
        (unread as f64 - uncommitted).max(0.0)
            <= forecast.allowed_backlog(now) + self.backlog_imprecision(unread, forecast.input)
    }

    /// By how many records two measurements of the same backlog can differ, if `input` records arrive in a second.
    fn backlog_imprecision(&self, unread: u64, input: f64) -> f64 {
        let progress = &self.owner.tracker.progress;
        let batch_ahead = if progress.commits_in_background { DEFAULT_MAX_POLL_RECORDS } else { 0.0 };
        // The forecast may have been made just before a burst, which brings the input of a whole period at once.
        let input_ahead = DEFAULT_COMMIT_INTERVAL + progress.burst_period().unwrap_or_default();
        batch_ahead + backlog_noise_in_records(unread) as f64 + input * input_ahead.as_secs_f64()
    }

    /// Adds the consumer, which is in this `phase`, to the backlog of its group.
    pub(super) fn add_to_group_backlog(&self, phase: MemberPhase, group: &mut GroupBacklog) {
        let behind = || self.readings.iter().filter(|reading| !self.evidence[reading.index].rates.in_flight);
        let records = behind().map(|reading| reading.records_to_read(self.context)).fold(0, u64::saturating_add);
        if records == 0 {
            return;
        }
        group.records = group.records.saturating_add(records);
        if let Some(course) = phase.recovery() {
            group.throughput += course.forecast.throughput;
            group.input += course.forecast.input;
        }
        let has_trend = matches!(self.owner.trend.direction, Some(Direction::Flat | Direction::Rising));
        group.has_unmeasured_member |=
            !has_trend || matches!(phase, MemberPhase::Checking | MemberPhase::SpedUp { .. });
        // A backlog that drains over several waves of input rises with each of them.
        let cycles = behind().filter_map(|reading| reading.log.input_cycle(self.context.poll.now));
        let input_of_one_cycle: f64 = cycles.map(|cycle| cycle.mean_rate * cycle.period.as_secs_f64()).sum();
        // A new member may be as fast as any before it, until its first commits show its speed.
        let speed = self.workload.throughput.unwrap_or(self.owner.tracker.peak_throughput());
        let silence = self.owner.silence;
        let uncommitted = if silence.is_stalled { 0.0 } else { speed * silence.lasted.as_secs_f64() };
        let input = self.workload.demand.input.unwrap_or(0.0);
        group.imprecision += self.backlog_imprecision(records, input) + input_of_one_cycle + uncommitted;
    }

    fn extremes(&self) -> Option<BacklogExtremes> {
        let each =
            self.readings.iter().filter_map(|reading| reading.track.lagging_or_unassigned_state.backlog_extremes);
        each.reduce(BacklogExtremes::merge)
    }

    /// A steady age speaks against a recovery, because the lag of a consumer that waits on purpose falls with its input.
    fn is_any_age_steady(&self) -> bool {
        self.own_evidence().any(|own| matches!(own.signs.age_trend, Some(AgeTrend::Steady(_))))
    }

    fn is_clearly_below_peak(&self) -> bool {
        self.extremes().is_some_and(|extremes| extremes.is_clearly_below_peak(self.unread()))
    }

    fn has_backlog_grown(&self) -> bool {
        self.extremes().is_some_and(|extremes| extremes.has_grown)
    }

    fn has_backlog_fallen(&self) -> bool {
        let records_ahead = self.owner.max_committed_unprocessed_records();
        self.extremes().is_some_and(|extremes| extremes.has_fallen_to(self.unread(), records_ahead))
    }

    fn new_recovery(&self) -> Option<RecoveryCourse> {
        let forecast = self.clear_forecast()?;
        if self.is_any_age_steady() || self.may_be_lull(forecast) {
            return None;
        }
        Some(RecoveryCourse {
            began: forecast.made_at,
            is_confirmed: false,
            speed_before: self.lower_speed_before(),
            has_reached_all_partitions: false,
            longest_turn: Duration::ZERO,
            forecast,
        })
    }

    /// The consumer's lowest speed under this backlog, if it is clearly faster now. One that reads several topics changes
    /// its speed with the mix of their records.
    fn lower_speed_before(&self) -> Option<f32> {
        let slowest = self.own_evidence().filter_map(|evidence| evidence.rates.slowest).reduce(f32::min)?;
        let has_one_topic = self.readings.windows(2).all(|pair| pair[0].poll.topic == pair[1].poll.topic);
        // The lowest of many measurements is low by chance, too.
        let noise = NOISE_STANDARD_DEVIATIONS * (f64::from(slowest) / RECENT_RATE_WINDOW.as_secs_f64()).sqrt();
        (has_one_topic && f64::from(slowest) + noise < SLOW_MEMBER_SPEED_RATIO * self.workload.throughput?)
            .then_some(slowest)
    }

    /// Whether a backlog that grew only dips: its records arrived faster than the consumer reads, and less than a tenth
    /// of them is gone. The first lull of a wave looks like that, before any cycle is known.
    fn may_be_lull(&self, forecast: DrainForecast) -> bool {
        let arrival_rate: f64 = self
            .readings
            .iter()
            .filter_map(|reading| {
                Some(reading.lag_in_records() as f64 / reading.oldest_unread_record_age?.time.as_secs_f64().max(1.0))
            })
            .sum();
        // The state file does not say whether the backlog was seen to grow.
        let began_before_restart = |reading| waits::wait_began_before_lagtop_restart(reading, self.context);
        let may_have_grown =
            !self.context.was_recovering_before_restart && self.readings.iter().any(began_before_restart);
        (self.has_backlog_grown() || may_have_grown)
            && forecast.throughput < (1.0 + RELATIVE_RATE_NOISE) * arrival_rate
            && !self.is_clearly_below_peak()
    }
}
