//! Keeps plans stable. Rates are noisy, so a plan that followed them would change in every poll. Plans are therefore
//! made from figures (rates, backlogs and capacities) that the monitor keeps until they are clearly outdated. The
//! figures depend only on the group's own polls, and keeping them runs no assignor.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::solver::Solver;
use super::{OptionRatingSettings, OptionSearchResult, Question};
use crate::assign::{Assignment, Assignor};
use crate::diagnosis::forecast::partition_limits::PartitionSpeedLimit;
use crate::diagnosis::forecast::{Basis, Pace};
use crate::diagnosis::plan::options::change::AssignorAndScaleOut;
use crate::diagnosis::plan::options::pools::consume_rate_to_drain_within;
use crate::diagnosis::plan::options::review::SearchResultWithForecasts;
use crate::model::At;

/// The shortest time for which the rates and backlogs behind a plan are kept before newer ones may replace them.
const MIN_PLAN_REFRESH_INTERVAL: Duration = Duration::from_secs(15);
/// The longest time for which the rates and backlogs behind a plan are kept, even if the rates have not changed.
const MAX_PLAN_INPUT_AGE: Duration = Duration::from_secs(300);
/// A plan is recomputed once a member capacity, a required consume rate or a partition's speed limit has changed by
/// more than this fraction.
const RELATIVE_RATE_CHANGE_TO_REPLAN: f64 = 0.15;
/// In how many consecutive rate samples another option must be the best before it replaces the recommended option.
/// These samples span a minute.
const SAMPLES_TO_CHANGE_ADVICE: usize = 3;
/// How often the rates are sampled to check whether another change should be recommended.
const RATE_SAMPLE_INTERVAL: Duration = Duration::from_secs(30);
/// The extra fraction of member capacity that an option must leave unused before it may replace the recommended option.
/// This keeps a briefly favourable rate from changing the advice.
const CAPACITY_MARGIN_TO_CHANGE_ADVICE: f64 = 0.03;

/// Groups with at least this many partitions cache the forecasts of their options across polls, because each forecast
/// takes milliseconds. Smaller groups recompute them in every poll.
const MIN_PARTITIONS_TO_CACHE_OPTIONS: usize = 200;

/// A snapshot of a group's rates and backlogs, used to check whether the recommended option is still the best.
#[derive(Debug)]
struct RateSample {
    rates_and_backlogs: Pace,
    sampled_at: At,
    /// The best assignor switch or scale-out at this sample's rates, if it clears the lag within `--drain-within`.
    best_change_draining_in_time: OnceLock<Option<AssignorAndScaleOut>>,
    /// The baseline's plan without the moves that this sample, or an earlier one, showed to be needless.
    simplified_plan: OnceLock<Assignment>,
}

/// A group's members, lags, rates and partition speed limits in one poll, with the lazily computed search for changes
/// that reduce its lag.
#[derive(Debug)]
struct PlanInputs {
    basis: Arc<Basis>,
    partition_speed_limits: Arc<[PartitionSpeedLimit]>,
    polled_at: At,
    option_search: OnceLock<Arc<OptionSearchResult>>,
}

/// The rates and backlogs that a group's plans are made from. They are kept across polls so that plans stay stable.
#[derive(Debug, Clone)]
pub(crate) struct StablePlanInputs {
    /// The rates and backlogs that the recommendation normally comes from. They are kept for up to five minutes.
    baseline_inputs: Arc<PlanInputs>,
    /// Newer rates and backlogs, used when the latest poll contradicts the recommendation that follows from `baseline`.
    recent_inputs: Arc<PlanInputs>,
    /// Periodic samples of the group's rates since `baseline` was taken, oldest first. All are kept, so that a replaced
    /// recommendation does not come back.
    rate_samples: Vec<Arc<RateSample>>,
    pub(in crate::diagnosis::plan) rating_settings: OptionRatingSettings,
    /// The options of a group with many partitions, with their forecasts. Cached until the plan inputs change.
    cached_options: Option<Arc<OnceLock<Arc<SearchResultWithForecasts>>>>,
}

impl StablePlanInputs {
    /// Whether these figures are too old to wait for the next poll that can be planned by rates.
    pub(super) fn has_expired(&self, now: At) -> bool {
        now.since(self.baseline_inputs.polled_at) >= MAX_PLAN_INPUT_AGE
    }

    /// Returns the plan inputs to use after a poll that has found `basis` and `limits`. The previous inputs `held` are
    /// kept unless they are outdated.
    pub(super) fn keep_or_renew(
        held: Option<Self>,
        basis: &Arc<Basis>,
        limits: &Arc<[PartitionSpeedLimit]>,
        rating_settings: OptionRatingSettings,
        now: At,
    ) -> Self {
        let OptionRatingSettings { program, drain_within: within } = rating_settings;
        let figures_at = |basis: Arc<Basis>, at: At| {
            Arc::new(PlanInputs {
                basis,
                partition_speed_limits: Arc::clone(limits),
                polled_at: at,
                option_search: OnceLock::new(),
            })
        };
        let figures = |basis| figures_at(basis, now);
        let newest = || figures(Arc::clone(basis));
        let fits = |held: &Self| {
            held.rating_settings.program == program && held.baseline_inputs.basis.has_same_assignment_as(basis)
        };
        // A partition limit that appears or ends makes every forecast wrong, so the figures are renewed at once.
        let is_limited_alike = |held: &Self| held.recent_inputs.partition_speed_limits.is_empty() == limits.is_empty();
        let mut cached_options = None;
        let (baseline, recent, mut samples) = match held.filter(fits) {
            Some(held)
                if now.since(held.recent_inputs.polled_at) < MIN_PLAN_REFRESH_INTERVAL && is_limited_alike(&held) =>
            {
                cached_options = held.cached_options;
                (held.baseline_inputs, held.recent_inputs, held.rate_samples)
            }
            Some(held) if held.baseline_inputs.basis.has_similar_rates_to(basis, within) => {
                if held.has_expired(now) {
                    (figures(basis.with_mean_write_rates(&held.rate_samples).into()), newest(), Vec::new())
                } else if are_limits_similar(&held.baseline_inputs.partition_speed_limits, limits) {
                    (held.baseline_inputs, newest(), held.rate_samples)
                } else {
                    // Changed limits do not make the baseline rates wrong. Limits change just after a rebalance, when
                    // the newest rates are least reliable.
                    (
                        figures_at(Arc::clone(&held.baseline_inputs.basis), held.baseline_inputs.polled_at),
                        newest(),
                        Vec::new(),
                    )
                }
            }
            _ => {
                let figures = newest();
                (Arc::clone(&figures), figures, Vec::new())
            }
        };
        if now.since(samples.last().map_or(baseline.polled_at, |last| last.sampled_at)) >= RATE_SAMPLE_INTERVAL {
            samples.push(Arc::new(RateSample {
                rates_and_backlogs: basis.pace.clone(),
                sampled_at: now,
                best_change_draining_in_time: OnceLock::new(),
                simplified_plan: OnceLock::new(),
            }));
            cached_options = None;
        }
        let is_large = basis.pace.backlog.iter().map(Vec::len).sum::<usize>() >= MIN_PARTITIONS_TO_CACHE_OPTIONS;
        let cached_options = is_large.then(|| cached_options.unwrap_or_default());
        Self {
            baseline_inputs: baseline,
            recent_inputs: recent,
            rate_samples: samples,
            rating_settings,
            cached_options,
        }
    }

    /// The changes that could reduce the group's lag, each with its forecast. `newest` is the group in the latest poll.
    pub(in crate::diagnosis::plan) fn options_with_forecasts(&self, newest: &Basis) -> Arc<SearchResultWithForecasts> {
        match &self.cached_options {
            Some(cached_options) => Arc::clone(
                cached_options.get_or_init(|| self.reuse_or_redo_option_search(&self.recent_inputs.basis).into()),
            ),
            None => self.reuse_or_redo_option_search(newest).into(),
        }
    }

    /// Reuses a cached search for options if its recommendation still works for `newest`, the group in the latest poll.
    /// Otherwise searches again.
    fn reuse_or_redo_option_search(&self, newest: &Basis) -> SearchResultWithForecasts {
        let review_of = |figures: &PlanInputs| {
            let review = || {
                figures
                    .basis
                    .search_options_with_speed_limits(self.rating_settings, &figures.partition_speed_limits)
                    .into()
            };
            Arc::clone(figures.option_search.get_or_init(review))
        };
        let baseline = review_of(&self.baseline_inputs);
        let simplified_plan = self.simplified_plan(&baseline);
        let of_baseline = self.with_better_recommendation(&baseline).map(Arc::new).into_iter().chain([baseline]);
        let reviews = of_baseline
            .map(|review| simplified_plan.map(|plan| Arc::new(review.with_plan(plan))).unwrap_or(review))
            .chain(std::iter::once_with(|| review_of(&self.recent_inputs)));
        let rate = |held: Arc<OptionSearchResult>| SearchResultWithForecasts {
            options: newest.forecast_options(&held, self.rating_settings),
            search_result: held,
        };
        let borne_out =
            reviews.map(rate).find(|review| review.is_recommendation_valid(newest, self.rating_settings.drain_within));
        let own_review = || {
            rate(
                newest
                    .search_options_with_speed_limits(self.rating_settings, &self.recent_inputs.partition_speed_limits)
                    .into(),
            )
        };
        let SearchResultWithForecasts { search_result: held, options } = borne_out.unwrap_or_else(own_review);
        SearchResultWithForecasts {
            search_result: held,
            options: options.with_approximate_flags(newest, self.rating_settings.program),
        }
    }

    /// The baseline's plan, if backlogs have shifted so that it is better without some of its moves. A move that one sample
    /// drops stays dropped, so that noise cannot make the plan flicker.
    fn simplified_plan(&self, baseline: &OptionSearchResult) -> Option<&Assignment> {
        let original = baseline.lag_balanced_assignment(&Question::of(Assignor::LagBalanced))?;
        let mut latest = None;
        for sample in &self.rate_samples {
            latest = Some(sample.simplified_plan.get_or_init(|| {
                let basis = self.basis_at(sample);
                Solver::new(&basis, Some(baseline)).without_needless_moves(latest.unwrap_or(&original).clone())
            }));
        }
        latest.filter(|plan| **plan != original)
    }

    fn basis_at(&self, sample: &RateSample) -> Basis {
        Basis { pace: sample.rates_and_backlogs.clone(), ..Basis::clone(&self.baseline_inputs.basis) }
    }

    /// Returns a copy of the search result `baseline` that recommends another option, if that option cleared the lag in
    /// time in several consecutive rate samples. It must be cheaper than the old one, unless the old one is too slow.
    fn with_better_recommendation(&self, baseline: &OptionSearchResult) -> Option<OptionSearchResult> {
        let recommended = baseline.choices.first()?;
        let cure_at = |sample: &Arc<RateSample>| {
            *sample.best_change_draining_in_time.get_or_init(|| {
                let mut basis = self.basis_at(sample);
                basis
                    .pace
                    .capacity
                    .values_mut()
                    .for_each(|capacity| *capacity *= 1.0 - CAPACITY_MARGIN_TO_CHANGE_ADVICE);
                basis.best_change_draining_in_time(baseline, self.rating_settings)
            })
        };
        let lasting = self.rate_samples.windows(SAMPLES_TO_CHANGE_ADVICE).filter_map(|run| {
            let cure = cure_at(&run[0])?;
            run.iter().all(|sample| cure_at(sample) == Some(cure)).then_some(cure)
        });
        let cheapest = lasting.min_by_key(|cure| cure.effort_sort_key())?;
        (cheapest.effort_sort_key() < recommended.effort_sort_key() || !baseline.is_in_time)
            .then(|| baseline.with_recommendation(cheapest))
    }
}

/// Whether two lists have about the same speed limits for the same partitions, and agree on which were observed.
fn are_limits_similar(before: &[PartitionSpeedLimit], now: &[PartitionSpeedLimit]) -> bool {
    before.len() == now.len()
        && before.iter().zip(now).all(|(before, now)| {
            (before.partition, before.is_seen) == (now.partition, now.is_seen)
                && (now.per_second - before.per_second).abs() <= RELATIVE_RATE_CHANGE_TO_REPLAN * before.per_second
        })
}

impl Basis {
    /// Returns a copy in which each partition's produce rate is averaged with its rates in `samples`, so that one
    /// unusual poll does not decide the recommendation.
    fn with_mean_write_rates(&self, samples: &[Arc<RateSample>]) -> Self {
        let mut mean = self.clone();
        for (polls, sample) in (2..).zip(samples) {
            for pair in mean.pace.written.iter_mut().flatten().zip(sample.rates_and_backlogs.written.iter().flatten()) {
                if let (Some(mean), Some(rate)) = pair {
                    *mean += (rate - *mean) / f64::from(polls);
                }
            }
        }
        mean
    }

    /// Whether both snapshots of the group can be planned by rates, and differ in little but their backlogs.
    pub(crate) fn is_planned_like(&self, other: &Self) -> bool {
        self.can_plan_by_rates()
            && other.can_plan_by_rates()
            && self.has_same_assignment_as(other)
            && self.has_similar_rates_to(other, Duration::MAX)
    }

    /// Whether both snapshots of the group have the same assignor, topics, members, subscriptions and assignment.
    fn has_same_assignment_as(&self, other: &Self) -> bool {
        let (ours, theirs) = (&self.input, &other.input);
        let [topics, other_topics] =
            [ours, theirs].map(|group| group.topics.iter().map(|topic| (&topic.name, topic.partitions)));
        let [members, other_members] =
            [ours, theirs].map(|group| group.members.iter().map(|member| (&member.id, &member.topics, &member.owned)));
        (&self.assignor, self.protocol) == (&other.assignor, other.protocol)
            && topics.eq(other_topics)
            && members.eq(other_members)
    }

    /// Whether two snapshots of a group with the same partitions have about the same median member capacity, and need
    /// about the same consume rates to clear the lag in the time `within`.
    fn has_similar_rates_to(&self, other: &Self, within: Duration) -> bool {
        let [capacity, other_capacity] = [self, other].map(|basis| basis.pace.typical().unwrap_or(0.0));
        let is_close =
            |before: f64, now: f64, scale: f64| (now - before).abs() <= RELATIVE_RATE_CHANGE_TO_REPLAN * scale;
        let total = self.consume_rates_to_drain_within(within).sum();
        is_close(capacity, other_capacity, capacity)
            && is_close(total, other.consume_rates_to_drain_within(within).sum(), total)
            && self
                .consume_rates_to_drain_within(within)
                .zip(other.consume_rates_to_drain_within(within))
                .all(|(before, now)| is_close(before, now, capacity.max(before)))
    }

    /// For each partition, the records per second that must be read to clear its backlog in the time `within`.
    fn consume_rates_to_drain_within(&self, within: Duration) -> impl Iterator<Item = f64> {
        let partitions = self.pace.written.iter().flatten().zip(self.pace.backlog.iter().flatten());
        partitions.map(move |(input, backlog)| consume_rate_to_drain_within(*input, *backlog, within))
    }
}
