//! Checks forecasts against reality. When a group gets another assignor or more members, this file compares the result
//! with lagtop's forecast for that change: which partitions it would separate, and when they would catch up.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use crate::assign::Assignor;
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::{Drain, ObservedGroup, PartitionView};
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::plan::{ChangeForecast, HeldPlan, RecoveringPartition};
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::{COMMIT_GRACE, COMPLETE, MAX_GAP_WITHIN_ROLLOUT, RATE_RISE_FACTOR};
use crate::model::figures::rate;
use crate::model::{Name, Wall};

/// A forecast counts as missed if clearing the lag takes more than this multiple of the forecast time. At a load of
/// 90 %, a capacity that is only 5 % lower already doubles the time.
const DRAIN_TIME_FACTOR_TO_COUNT_AS_MISS: u32 = 2;

/// Remembers the state of a group with a backlog, so that a later change can be compared with its forecast.
#[derive(Debug, Clone, Default)]
pub(crate) struct ForecastTracker {
    /// The group in the latest poll of its current assignment.
    group_in_latest_poll: Option<GroupBeforeChange>,
    /// The group in the last poll before its most recent rollout (a series of rebalances, as in a deployment).
    group_before_rollout: Option<GroupBeforeChange>,
    /// When the most recent rollout (a series of rebalances) ended, and the forecast of its effect, if there was one.
    rollout_end_and_forecast: Option<(Wall, Option<ChangeForecast>)>,
    /// The highest backlog during that rollout, whose pauses add to what the forecast started from.
    peak_backlog_in_rollout: u128,
    missed_forecast: Option<Arc<MissedForecast>>,
}

/// What one poll has found about a group.
#[derive(Clone, Copy)]
pub(crate) struct GroupAfterPoll<'a> {
    pub group: &'a AssessedGroup,
    pub basis: Option<&'a Arc<Basis>>,
    /// The rates and backlogs that plans are made from.
    pub held_plan: Option<&'a Arc<HeldPlan>>,
    /// The scale-outs, deployments and assignor changes around the group's incidents, oldest first.
    pub changes: &'a [Change],
}

/// A snapshot of a group's members, lags and rates, from which the effect of a later change can be forecast.
#[derive(Debug, Clone)]
struct GroupBeforeChange {
    basis: Arc<Basis>,
    held_plan: Arc<HeldPlan>,
    backlog: u128,
    /// When the group's last rebalance before this poll ended.
    last_rebalance_ended_at: Option<Wall>,
}

/// A forecast that did not come true after the group changed its assignor or its member count.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct MissedForecast {
    /// The drain time that was forecast.
    forecast_drain_time: Duration,
    reason: MissReason,
    /// Added members did not raise the throughput, although the partitions were spread as forecast.
    pub was_scale_out_ineffective: bool,
}

/// Why a change missed its forecast. Rates are records per second.
#[derive(Debug, Clone, PartialEq)]
enum MissReason {
    /// The assignor gave one member two partitions that it was forecast to separate.
    KeptTogether(Assignor, [(Name, i32); 2]),
    InputRose {
        before: f64,
        now: f64,
    },
    NoFaster {
        throughput: f64,
    },
    TooLittleFaster {
        before: f64,
        now: f64,
    },
}

impl ForecastTracker {
    /// Records one poll. Returns the forecast for the group's last scale-out or assignor switch if it did not come
    /// true.
    pub(crate) fn observe(&mut self, poll: GroupAfterPoll<'_>, now: Wall) -> Option<Arc<MissedForecast>> {
        let group = &poll.group;
        let now = now.plus(group.rebalances.clock_ahead.unwrap_or_default());
        let assigned_at = group.rebalances.list.first().map(|rebalance| rebalance.ended);
        if let Some(before) = self.group_in_latest_poll.take_if(|latest| latest.last_rebalance_ended_at != assigned_at)
        {
            (self.group_before_rollout, self.rollout_end_and_forecast, self.missed_forecast) =
                (Some(before), None, None);
            self.peak_backlog_in_rollout = 0;
        }
        // Between two restarts of a rollout, the group is in a transient state that is no basis for a forecast.
        let is_calm = group.rebalances.ongoing.is_none()
            && assigned_at.is_none_or(|ended| now.since(ended) > MAX_GAP_WITHIN_ROLLOUT);
        if group.rebalances.ongoing.is_some() || assigned_at.is_some_and(|ended| now.since(ended) <= COMMIT_GRACE) {
            self.peak_backlog_in_rollout = self.peak_backlog_in_rollout.max(group.totals.lag);
        }
        if let Some((basis, figures)) = poll.basis.zip(poll.held_plan)
            && is_calm
            && basis.can_plan_by_rates()
        {
            self.group_in_latest_poll = Some(GroupBeforeChange {
                basis: Arc::clone(basis),
                held_plan: Arc::clone(figures),
                backlog: group.totals.lag,
                last_rebalance_ended_at: assigned_at,
            });
        }
        self.update_missed_forecast(poll, now);
        self.missed_forecast.clone()
    }

    /// Compares the current drain times with the forecast for the group's last change, and records whether it was
    /// missed.
    fn update_missed_forecast(&mut self, poll: GroupAfterPoll<'_>, now: Wall) {
        let group = &poll.group;
        let (Some(before), Some(basis), [earlier @ .., change]) =
            (&self.group_before_rollout, poll.basis, poll.changes)
        else {
            return;
        };
        // The figures must be from after every other change, and from before this one.
        let is_its_start = before.last_rebalance_ended_at < Some(change.ended)
            && earlier.last().is_none_or(|previous| Some(previous.ended) <= before.last_rebalance_ended_at);
        if !is_its_start || change.after.is_none() {
            self.missed_forecast = None;
            return;
        }
        self.rollout_end_and_forecast.take_if(|(ended, _)| *ended != change.ended);
        let (_, Some(forecast)) = self
            .rollout_end_and_forecast
            .get_or_insert_with(|| (change.ended, before.held_plan.forecast_change(&before.basis, basis)))
        else {
            return;
        };
        let growth = (self.peak_backlog_in_rollout as f64 / before.backlog.max(1) as f64).max(1.0);
        let drain_time =
            Duration::try_from_secs_f64(forecast.drain_time.as_secs_f64() * growth).unwrap_or(Duration::MAX);
        let deadline = drain_time.saturating_mul(DRAIN_TIME_FACTOR_TO_COUNT_AS_MISS).saturating_add(COMPLETE);
        let time_left = deadline.saturating_sub(now.since(change.ended));
        let (mut late, mut is_open) = (Vec::new(), false);
        for cured in &forecast.recovering_partitions {
            let Some(owner) =
                cured.find_in_group(group).filter(|row| row.signs.owner_trend.is_some()).and_then(|row| row.owner)
            else {
                continue;
            };
            match group.members.get(owner).map_or_default(|member| member.drain.drain) {
                Drain::Never => late.push((cured, owner)),
                Drain::In(time) if time > time_left => late.push((cured, owner)),
                Drain::In(_) | Drain::Done => {}
                Drain::Unknown | Drain::None(_) => is_open = true,
            }
        }
        // A chance burst shortens the window of a rate. So only a whole minute can change the reason for a miss.
        let is_brief = |(cured, _): &(&RecoveringPartition, usize)| {
            cured.find_in_group(group).and_then(|row| row.rates.written).is_none_or(|rate| rate.window < COMPLETE)
        };
        if self.missed_forecast.is_some() && late.iter().any(is_brief) {
            return;
        }
        // A poll without a drain time neither confirms nor refutes the forecast.
        if !late.is_empty() || !is_open {
            self.missed_forecast = forecast.miss_reason(&late, change, basis).map(|miss| {
                // The total cannot show what one more member did in a group that lacked only a few per cent.
                let was_to_show = change.before.is_some_and(|before| forecast.total_input > RATE_RISE_FACTOR * before);
                let has_scaled_in_vain =
                    change.members.1 > change.members.0 && was_to_show && matches!(miss, MissReason::NoFaster { .. });
                Arc::new(MissedForecast {
                    forecast_drain_time: forecast.drain_time,
                    reason: miss,
                    was_scale_out_ineffective: has_scaled_in_vain,
                })
            });
        }
    }
}

impl ChangeForecast {
    /// Explains why partitions do not catch up as forecast. `late` lists them with their owners' indexes, `change` is
    /// the change that was made, and `after` is the group since then. `None` if `late` is empty.
    fn miss_reason(
        &self,
        late: &[(&RecoveringPartition, usize)],
        change: &Change,
        after: &Basis,
    ) -> Option<MissReason> {
        let (busiest, owner) = *late.first()?;
        let was_to_leave =
            |other: &RecoveringPartition| other.old_owner == busiest.old_owner && other.new_owner != busiest.new_owner;
        if let Some((other, _)) = late.iter().find(|(other, other_owner)| *other_owner == owner && was_to_leave(other))
        {
            let mut pair = [busiest, other].map(|cured| (cured.topic.clone(), cured.partition));
            pair.sort();
            return Some(MissReason::KeptTogether(self.assignor, pair));
        }
        let (input, now) = (after.pace.total_input(), change.after?);
        Some(if input > RATE_RISE_FACTOR * self.total_input {
            MissReason::InputRose { before: self.total_input, now: input }
        } else if now > RATE_RISE_FACTOR * change.before? {
            MissReason::TooLittleFaster { before: change.before?, now }
        } else {
            MissReason::NoFaster { throughput: now }
        })
    }
}

impl RecoveringPartition {
    fn find_in_group<'a>(&self, group: &'a ObservedGroup) -> Option<&'a PartitionView> {
        let index =
            group.partitions.binary_search_by(|row| (&row.topic, row.partition).cmp(&(&self.topic, self.partition)));
        group.partitions.get(index.ok()?)
    }
}

/// Formats as `was to clear the lag in 2m, but roundrobin kept orders-1 and orders-2 together`.
impl fmt::Display for MissedForecast {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "was to clear the lag in {}, but ", Drain::In(self.forecast_drain_time))?;
        match &self.reason {
            MissReason::KeptTogether(assignor, [(topic, partition), (other_topic, other_partition)]) => {
                write!(f, "{assignor} kept {topic}-{partition} and {other_topic}-{other_partition} together")
            }
            MissReason::InputRose { before, now } => {
                write!(f, "the input rose from {} to {}", rate(*before), rate(*now))
            }
            MissReason::NoFaster { throughput } => write!(f, "the group still reads only {}", rate(*throughput)),
            MissReason::TooLittleFaster { before, now } => {
                write!(f, "the throughput rose only from {} to {}", rate(*before), rate(*now))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_miss_is_blamed_on_the_input_before_the_throughput() {
        let cured = RecoveringPartition { topic: "orders".into(), partition: 0, old_owner: 0, new_owner: 1 };
        let forecast = ChangeForecast {
            assignor: Assignor::Range,
            recovering_partitions: Vec::new(),
            drain_time: COMPLETE,
            total_input: 100.0,
        };
        let miss = |input: f64, output: f64| {
            let mut after = Basis::default();
            after.pace.written = vec![vec![Some(input)]];
            let change = Change { before: Some(80.0), after: Some(output), ..Change::default() };
            forecast.miss_reason(&[(&cured, 1)], &change, &after)
        };
        assert_eq!(miss(200.0, 120.0), Some(MissReason::InputRose { before: 100.0, now: 200.0 }));
        assert_eq!(miss(102.0, 100.0), Some(MissReason::TooLittleFaster { before: 80.0, now: 100.0 }));
        assert_eq!(miss(102.0, 81.0), Some(MissReason::NoFaster { throughput: 81.0 }));
    }
}
