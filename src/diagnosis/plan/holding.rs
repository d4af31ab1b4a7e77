//! Keeps plans stable. Rates are noisy, so a plan that followed them would change in every poll. A group therefore holds
//! the figures of one poll, and its plans are made from those until they are clearly outdated. If their recommendation
//! does not work for the newest poll, the search runs on that poll instead.
//!
//! Only the group's polls decide which figures are held, and holding them runs no assignor. So the result does not
//! depend on when a screen asks for it.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::solver::Solver;
use super::{OptionRatingSettings, OptionSearchResult, Question};
use crate::assign::{Assignment, Assignor};
use crate::diagnosis::forecast::partition_limits::PartitionSpeedLimit;
use crate::diagnosis::forecast::{Basis, Pace};
use crate::diagnosis::plan::options::pools::consume_rate_to_drain_within;
use crate::diagnosis::plan::options::review::SearchResultWithForecasts;
use crate::model::At;

/// How often the rates are compared with the held ones. Each comparison gives noise a chance to replace them.
const COMPARISON_INTERVAL: Duration = Duration::from_secs(15);
const SAMPLE_INTERVAL: Duration = Duration::from_secs(30);
const MAX_HOLD_TIME: Duration = Duration::from_secs(300);
/// A plan is recomputed once a member capacity, a required consume rate or a partition's speed limit has changed by
/// more than this fraction.
const RELATIVE_RATE_CHANGE_TO_REPLAN: f64 = 0.15;

/// A group's members, lags, rates and partition speed limits in one poll, with the search for its options.
#[derive(Debug, Clone)]
pub(crate) struct HeldPlan {
    basis: Arc<Basis>,
    speed_limits: Arc<[PartitionSpeedLimit]>,
    polled_at: At,
    pub(in crate::diagnosis::plan) rating_settings: OptionRatingSettings,
    /// Runs on first use.
    search: Arc<OnceLock<Arc<OptionSearchResult>>>,
    /// Oldest first.
    samples: Vec<Arc<RateSample>>,
}

/// The rates and backlogs of a later poll. Two cases need them. A plan that is renewed from one poll with a low input
/// recommends what the next polls refute, back and forth. And as backlogs shift, a move of the plan can come to slow the
/// drain, although the plan still works.
#[derive(Debug)]
struct RateSample {
    pace: Pace,
    at: At,
    /// The held plan without the moves that this sample, or an earlier one, showed to be needless.
    simplified_plan: OnceLock<Assignment>,
}

/// What a group remembers for its plans.
#[derive(Debug, Clone, Default)]
pub(crate) struct PlanMemory {
    held: Option<Arc<HeldPlan>>,
    compared_at: At,
}

impl PlanMemory {
    pub(crate) fn held(&self) -> Option<&Arc<HeldPlan>> {
        self.held.as_ref()
    }

    /// Takes in a poll that cannot be planned by rates.
    pub(super) fn forget_if_expired(&mut self, now: At) {
        self.held.take_if(|held| now.since(held.polled_at) >= MAX_HOLD_TIME);
    }

    /// Takes in a poll that has found `basis` and `limits`, and returns what to plan from.
    pub(super) fn keep_or_renew(
        &mut self,
        basis: &Arc<Basis>,
        limits: &Arc<[PartitionSpeedLimit]>,
        rating_settings: OptionRatingSettings,
        now: At,
    ) -> Arc<HeldPlan> {
        let held = self.held.take().filter(|held| {
            held.rating_settings.program == rating_settings.program && held.basis.has_same_assignment_as(basis)
        });
        // A partition limit that appears or ends makes every forecast wrong, so it does not wait for a comparison.
        let is_comparison_due = now.since(self.compared_at) >= COMPARISON_INTERVAL
            || held.as_ref().is_none_or(|held| held.speed_limits.is_empty() != limits.is_empty());
        if is_comparison_due {
            self.compared_at = now;
        }
        let plan_from = |basis, polled_at| {
            let (speed_limits, search) = (Arc::clone(limits), Arc::default());
            Arc::new(HeldPlan { basis, speed_limits, polled_at, rating_settings, search, samples: Vec::new() })
        };
        let mut held = match held {
            Some(held) if !is_comparison_due => held,
            Some(held) if held.basis.has_similar_rates_to(basis, rating_settings.drain_within) => {
                if now.since(held.polled_at) >= MAX_HOLD_TIME {
                    plan_from(basis.with_mean_write_rates(&held.samples).into(), now)
                } else if are_limits_similar(&held.speed_limits, limits) {
                    held
                } else {
                    // Limits change just after a rebalance, when the newest rates are least reliable.
                    plan_from(Arc::clone(&held.basis), held.polled_at)
                }
            }
            _ => plan_from(Arc::clone(basis), now),
        };
        if now.since(held.samples.last().map_or(held.polled_at, |last| last.at)) >= SAMPLE_INTERVAL {
            let sample = RateSample { pace: basis.pace.clone(), at: now, simplified_plan: OnceLock::new() };
            Arc::make_mut(&mut held).samples.push(Arc::new(sample));
        }
        Arc::clone(self.held.insert(held))
    }
}

impl HeldPlan {
    /// The changes that could reduce the group's lag, each with its forecast for `newest`, the group in the latest poll.
    pub(in crate::diagnosis::plan) fn options_with_forecasts(&self, newest: &Basis) -> SearchResultWithForecasts {
        let settings = self.rating_settings;
        let search_on = |basis: &Basis| Arc::new(basis.search_options_with_speed_limits(settings, &self.speed_limits));
        let forecast = |search_result: Arc<OptionSearchResult>| SearchResultWithForecasts {
            options: newest.forecast_options(&search_result, settings),
            search_result,
        };
        let search = self.search.get_or_init(|| search_on(&self.basis));
        let simplified = self.simplified_plan(search).map(|plan| Arc::new(search.with_plan(plan)));
        let mut found = forecast(simplified.unwrap_or_else(|| Arc::clone(search)));
        if !found.is_recommendation_valid(newest, settings.drain_within) {
            found = forecast(search_on(newest));
        }
        SearchResultWithForecasts { options: found.options.with_approximate_flags(newest, settings.program), ..found }
    }

    /// The plan of the `search`, if it is better without some of its moves. A move that one sample drops stays dropped, so
    /// that noise cannot make the plan flicker.
    fn simplified_plan(&self, search: &OptionSearchResult) -> Option<&Assignment> {
        let original = search.lag_balanced_assignment(&Question::of(Assignor::LagBalanced))?;
        let mut latest = None;
        for sample in &self.samples {
            latest = Some(sample.simplified_plan.get_or_init(|| {
                let basis = Basis { pace: sample.pace.clone(), ..Basis::clone(&self.basis) };
                Solver::new(&basis, Some(search)).without_needless_moves(latest.unwrap_or(&original).clone())
            }));
        }
        latest.filter(|plan| **plan != original)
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
    /// A copy in which each partition's input is averaged with its input in the `samples`.
    fn with_mean_write_rates(&self, samples: &[Arc<RateSample>]) -> Self {
        let mut mean = self.clone();
        for (polls, sample) in (2..).zip(samples) {
            for pair in mean.pace.written.iter_mut().flatten().zip(sample.pace.written.iter().flatten()) {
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
