//! The figures of a group that `check` can put limits on, and their performance data.

use std::time::Duration;

use super::outcome::{Outcome, Status};
use crate::model::figures::duration;
use crate::model::{Evidence, LogGap};
use crate::output::alerting::reading::{Figure, GroupReading, Reading};

const REBALANCE_WINDOW: Duration = Duration::from_secs(300);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Measure {
    Lag,
    /// In seconds.
    TimeLag,
    IdleMembers,
    /// Within [`REBALANCE_WINDOW`].
    Rebalances,
}

/// The values above which a measure of any one group is a warning, or critical.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Limit {
    pub measure: Measure,
    pub warning: Option<f64>,
    pub critical: Option<f64>,
}

impl Measure {
    /// Its name in performance data.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Lag => "lag",
            Self::TimeLag => "time_lag",
            Self::IdleMembers => "idle",
            Self::Rebalances => "rebalances",
        }
    }

    fn words(self) -> &'static str {
        match self {
            Self::Lag => "lag",
            Self::TimeLag => "time lag",
            Self::IdleMembers => "idle members",
            Self::Rebalances => "rebalances in 5m",
        }
    }

    fn show(self, value: f64) -> String {
        let time = Duration::try_from_secs_f64(value).ok().filter(|_| self == Self::TimeLag);
        time.map_or_else(|| value.to_string(), duration)
    }

    /// `None` if the group has no such figure, because it has no commits.
    fn of(self, group: &GroupReading<'_>, reading: &Reading) -> Option<Figure> {
        Some(match self {
            Self::Lag | Self::TimeLag if group.is_wholly_known() && group.lag.records == Figure::Unknown => {
                return None;
            }
            Self::Lag => group.lag.records,
            Self::TimeLag => group.lag.seconds,
            Self::IdleMembers => Figure::new(group.idle_members(), true),
            Self::Rebalances => {
                let (history, now) = (&group.view.rebalances, reading.view.wall(reading.now));
                let covers_window =
                    now.zip(history.since).is_some_and(|(now, since)| now.since(since) >= REBALANCE_WINDOW);
                let is_logged = history.evidence == Evidence::Log && !history.lower_bound;
                // However far back a log reaches, it says nothing about the time since it failed.
                let is_whole = (is_logged || covers_window) && group.view.log_gap != Some(LogGap::Failed);
                Figure::new(Some(history.frequency.per_5min as f64), is_whole || group.view.simple)
            }
        })
    }
}

impl Limit {
    /// `None` if the group is known to be within the limit.
    pub(super) fn judge(&self, group: &GroupReading<'_>, reading: &Reading) -> Option<Outcome> {
        self.warning.or(self.critical)?;
        let (measure, figure) = (self.measure, self.measure.of(group, reading)?);
        for (status, limit) in [(Status::Critical, self.critical), (Status::Warning, self.warning)] {
            if let Some((value, limit)) = figure.at_least().zip(limit).filter(|(value, limit)| value > limit) {
                let bound = if figure.exact().is_some() { "" } else { "at least " };
                let text = format!("{} {bound}{}, limit {}", measure.words(), measure.show(value), measure.show(limit));
                return Some(Outcome::settled(status, text));
            }
        }
        let remedy = match (measure, group.view.log_gap) {
            (Measure::Rebalances, Some(LogGap::Failed)) => " (its records in __consumer_offsets are not readable)",
            (Measure::Rebalances, _) => " (needs READ on __consumer_offsets)",
            _ => "",
        };
        figure
            .exact()
            .is_none()
            .then(|| Outcome::pending(Status::Unknown, format!("{} unknown{remedy}", measure.words())))
    }

    /// The largest value of any group, as `label=value;warn;crit;min`. `U` stands for an unknown value.
    pub(super) fn performance_data(&self, groups: &[GroupReading<'_>], reading: &Reading) -> String {
        let values: Option<Vec<f64>> =
            groups.iter().filter_map(|group| self.measure.of(group, reading)).map(Figure::exact).collect();
        let largest =
            values.filter(|_| reading.has_all_groups()).and_then(|values| values.into_iter().reduce(f64::max));
        let value = match (largest, self.measure) {
            (None, _) => "U".to_owned(),
            (Some(seconds), Measure::TimeLag) => format!("{seconds:.1}s"),
            (Some(count), _) => count.to_string(),
        };
        let [warning, critical] =
            [self.warning, self.critical].map(|limit| limit.map_or_default(|limit| limit.to_string()));
        format!("{}={value};{warning};{critical};0", self.measure.name())
    }
}
