//! How far behind a partition is, and whether it catches up: LAGGING, CATCHING UP or OK.

use std::fmt;
use std::time::Duration;

use super::{Explains, Finding, PartitionSigns, Records, Severity, Verdict};
use crate::health::rate::SHORTEST;
use crate::health::{Away, Direction, PartitionLag, Thresholds, TimeLag};
use crate::model::figures::{count, duration};
use crate::model::millis;

/// A shorter time counts as a single sample.
const MOMENT: Duration = Duration::from_secs(1);

/// How far behind a partition is. `estimate` is the lag divided by the write rate. It is set if the time lag is not known
/// exactly, and is no age: the records may have come in one burst.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Distance {
    /// Behind for longer than the threshold.
    Behind {
        time: TimeLag,
        estimate: Option<Duration>,
        threshold: Duration,
        growing: bool,
    },
    /// Behind by more records than the threshold.
    BehindBy {
        lag: Records,
        threshold: u128,
        growing: bool,
    },
    CatchingUp {
        time: TimeLag,
        estimate: Option<Duration>,
    },
    CaughtUp,
    /// In flight: the lag is what arrives between the commits of a consumer that keeps up.
    InFlight {
        lag: Records,
        threshold: u128,
    },
    /// Behind, but not for longer than the threshold.
    Within {
        time: TimeLag,
        estimate: Option<Duration>,
        threshold: Duration,
    },
    /// Behind for longer than the threshold, but it has not been watched long enough to show whether it catches up.
    NoTrend {
        time: TimeLag,
        threshold: Duration,
        watched: Duration,
    },
    /// It has not been watched long enough to show a trend.
    WatchedShortly {
        watched: Duration,
    },
}

pub(super) fn caught_up() -> Finding {
    Finding::new(Severity::Ok, Verdict::Ok, Distance::CaughtUp)
}

/// The finding for a partition that has a consumer and a lag.
pub(super) fn find(signs: &PartitionSigns) -> Finding {
    let Thresholds { lag: most, time_lag: longest, .. } = signs.thresholds;
    let (lag, time, direction) = (signs.waiting(), signs.time_lag, signs.direction());
    let growing = direction == Direction::Rising;
    let estimate = estimate(signs);
    let severity = if growing { Severity::Critical } else { Severity::Warn };
    // Retention alone also makes a lag fall, so the commit must move. A share group may finish records while its start
    // stays.
    let goes_on = signs.commit.moves || signs.commit.owner_moves || matches!(signs.lag, PartitionLag::Backlog(_));
    let falling = direction == Direction::Falling && goes_on;
    let catching_up = || Finding::new(Severity::Note, Verdict::CatchingUp, Distance::CatchingUp { time, estimate });
    if let Some(threshold) = most.map(u128::from).filter(|most| lag.count > *most) {
        let reason = Distance::BehindBy { lag, threshold, growing };
        return if falling { catching_up() } else { Finding::new(severity, Verdict::Lagging, reason) };
    }
    if let Some(threshold) = signs.in_flight {
        return Finding::new(Severity::Ok, Verdict::Ok, Distance::InFlight { lag, threshold: threshold.into() });
    }
    if time.at_least().max(estimate).is_some_and(|known| known > longest) {
        // No consumer could commit during an outage. Only the time since then shows whether this one lags.
        let seen = |away: &Away| time.at_least().map(|time| time.saturating_sub(away.time)).max(estimate);
        let excused = signs.commit.away.filter(|away| seen(away) <= Some(longest));
        let awaits_trend = signs.commit.owner_trend == Some(Direction::Unknown);
        return match excused {
            _ if falling => catching_up(),
            Some(away) => watched_shortly(away.since),
            None if signs.commit.watched < SHORTEST || awaits_trend => {
                let reason = Distance::NoTrend { time, threshold: longest, watched: signs.commit.watched };
                Finding::new(Severity::Warn, Verdict::Unknown, reason)
            }
            None => {
                let reason = Distance::Behind { time, estimate, threshold: longest, growing };
                Finding::new(severity, Verdict::Lagging, reason)
            }
        };
    }
    // The lag is not old as far as it is known. Only its exact age, or the write rate, shows whether it is older.
    let told = signs.commit.watched >= SHORTEST && (estimate.is_some() || signs.commit.moves);
    if told || matches!(time, TimeLag::Known { .. }) {
        return Finding::new(Severity::Ok, Verdict::Ok, Distance::Within { time, estimate, threshold: longest });
    }
    watched_shortly(signs.commit.watched)
}

/// The lag divided by the write rate, if the time lag is not known exactly.
fn estimate(signs: &PartitionSigns) -> Option<Duration> {
    let known = matches!(signs.time_lag, TimeLag::Known { .. });
    let writing = signs.written.filter(|rate| rate.per_second > 0.0 && !known)?;
    let time = signs.waiting().count as f64 / writing.per_second;
    Some(Duration::try_from_secs_f64(time).unwrap_or(Duration::MAX))
}

fn watched_shortly(watched: Duration) -> Finding {
    Finding::new(Severity::Unknown, Verdict::Unknown, Distance::WatchedShortly { watched })
}

impl Explains for Distance {
    fn rule(&self) -> &'static str {
        match self {
            Self::Behind { .. } => "behind",
            Self::BehindBy { .. } => "behind_by",
            Self::CatchingUp { .. } => "catching_up",
            Self::CaughtUp => "caught_up",
            Self::InFlight { .. } => "in_flight",
            Self::Within { .. } => "within",
            Self::NoTrend { .. } => "no_trend",
            Self::WatchedShortly { .. } => "watched_shortly",
        }
    }

    fn records(&mut self) -> Option<&mut Records> {
        if let Self::InFlight { lag, .. } = self { Some(lag) } else { None }
    }

    fn size(&self) -> u128 {
        match self {
            Self::BehindBy { lag, .. } | Self::InFlight { lag, .. } => lag.count,
            Self::Behind { time, estimate, .. }
            | Self::CatchingUp { time, estimate }
            | Self::Within { time, estimate, .. } => millis(time.at_least().max(*estimate).unwrap_or_default()).into(),
            Self::NoTrend { time, .. } => millis(time.at_least().unwrap_or_default()).into(),
            Self::CaughtUp | Self::WatchedShortly { .. } => 0,
        }
    }

    fn after_verdict(&self) -> String {
        if let Self::CatchingUp { time, estimate } = *self { behind(time, estimate) } else { self.to_string() }
    }
}

/// `behind for 12m`, `behind for more than 4.0s`, or `backlog equals 9m of input` if that says more.
fn behind(time: TimeLag, estimate: Option<Duration>) -> String {
    // Use the estimate if the time is not known, or if the estimate is longer than its lower bound.
    let tells_more = |estimate: &Duration| match time {
        TimeLag::Known { .. } => false,
        TimeLag::MoreThan(time) => *estimate > time,
        TimeLag::None | TimeLag::Unknown => true,
    };
    match (estimate.filter(tells_more), time.lasting()) {
        (Some(estimate), _) => format!("backlog equals {} of input", duration(estimate)),
        (None, Some(lasting)) => format!("behind {lasting}"),
        (None, None) => "behind".to_owned(),
    }
}

impl fmt::Display for Distance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let towards = |growing: bool| if growing { " and falling further behind" } else { "" };
        match *self {
            Self::Behind { time, estimate, growing, .. } => {
                write!(f, "{}{}", behind(time, estimate), towards(growing))
            }
            Self::BehindBy { lag, threshold, growing } => {
                write!(f, "{lag} records behind, more than {}{}", count(threshold), towards(growing))
            }
            Self::CatchingUp { .. } => write!(f, "{}, catching up", self.after_verdict()),
            Self::CaughtUp => f.write_str("caught up"),
            Self::InFlight { lag, .. } => write!(f, "{lag} in flight"),
            Self::Within { time, estimate, threshold } => {
                write!(f, "{}, less than {}", behind(time, estimate), duration(threshold))
            }
            Self::NoTrend { time, .. } => write!(f, "{}; no trend yet", behind(time, None)),
            Self::WatchedShortly { watched } if watched < MOMENT => f.write_str("one sample; no trend yet"),
            Self::WatchedShortly { watched } => {
                write!(f, "{} of data; no trend yet", duration(watched))
            }
        }
    }
}
