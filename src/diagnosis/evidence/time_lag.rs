//! How far behind a consumer is, in time.

use std::fmt;
use std::time::Duration;

use crate::model::figures::duration;
use crate::model::millis;

/// A lag in time: the age of the oldest record that the group has not committed yet.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum TimeLag {
    /// The time lag is zero, because no record waits.
    None,
    /// The time lag is `time`, give or take `error`, which is the gap between the two log end samples around the
    /// record.
    Known { time: Duration, error: Duration },
    /// A lower bound. The record is older than the first sample, or was written during an outage.
    MoreThan(Duration),
    /// Unknown, because there are too few samples or the commit is not known.
    #[default]
    Unknown,
}

impl TimeLag {
    /// The time lag or its lower bound; `None` if nothing is known.
    pub fn at_least(self) -> Option<Duration> {
        match self {
            Self::None => Some(Duration::ZERO),
            Self::Known { time, .. } | Self::MoreThan(time) => Some(time),
            Self::Unknown => None,
        }
    }

    /// Whether a record waits, and its age or a lower bound of that is known.
    pub(crate) fn is_measured(self) -> bool {
        matches!(self, Self::Known { .. } | Self::MoreThan(_))
    }

    /// The time lag itself; `None` for a lower bound, too.
    pub(crate) fn known(self) -> Option<Duration> {
        if matches!(self, Self::MoreThan(_)) { None } else { self.at_least() }
    }

    /// Whether the time lag is known to be no longer than `limit`. This is false for a lower bound.
    pub(crate) fn is_at_most(self, limit: Duration) -> bool {
        self.known().is_some_and(|time| time <= limit)
    }

    /// Estimates the time lag as the lag in records divided by the produce rate `written`; `None` if the time lag is
    /// already known exactly, or nothing is produced.
    pub(crate) fn estimate_from_produce_rate(self, lag: u128, written: Option<super::Rate>) -> Option<Duration> {
        let written = written.filter(|rate| rate.per_second > 0.0 && !matches!(self, Self::Known { .. }))?;
        Some(Duration::try_from_secs_f64(lag as f64 / written.per_second).unwrap_or(Duration::MAX))
    }

    /// The state's name, the time lag in milliseconds and its error in milliseconds, as they appear in JSON.
    pub(crate) fn state_millis_and_error(self) -> (&'static str, Option<u64>, Option<u64>) {
        match self {
            Self::None => ("none", Some(0), None),
            Self::Known { time, error } => ("known", Some(millis(time)), Some(millis(error))),
            Self::MoreThan(time) => ("more_than", Some(millis(time)), None),
            Self::Unknown => ("unknown", None, None),
        }
    }

    /// The time lag as a JSON object.
    pub(crate) fn to_json(self) -> serde_json::Value {
        let (state, ms, error_ms) = self.state_millis_and_error();
        serde_json::json!({ "state": state, "ms": ms, "error_ms": error_ms })
    }

    /// The time lag as a phrase, such as `for 12m` or `for more than 12m`; `None` if it is zero or unknown.
    pub(crate) fn lasting(self) -> Option<String> {
        match self {
            Self::Known { time, .. } => Some(format!("for {}", duration(time))),
            Self::MoreThan(time) => Some(format!("for more than {}", duration(time))),
            Self::None | Self::Unknown => None,
        }
    }

    /// The longest of several time lags. The result is only a lower bound if any of them is a lower bound or unknown.
    pub(crate) fn longest(all: impl IntoIterator<Item = Self>) -> Self {
        let mut open = false;
        let all = all.into_iter().inspect(|lag| open |= matches!(lag, Self::MoreThan(_) | Self::Unknown));
        match all.max_by_key(|lag| lag.at_least()).unwrap_or_default() {
            Self::Known { time, .. } if open => Self::MoreThan(time),
            Self::None if open => Self::Unknown,
            longest => longest,
        }
    }
}

impl fmt::Display for TimeLag {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::None => f.write_str("0s"),
            Self::Known { time, .. } => f.write_str(&duration(*time)),
            Self::MoreThan(time) => write!(f, "> {}", duration(*time)),
            Self::Unknown => f.write_str("?"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_longest_is_the_groups() {
        let known = |seconds| TimeLag::Known { time: Duration::from_secs(seconds), error: Duration::ZERO };
        let more = |seconds| TimeLag::MoreThan(Duration::from_secs(seconds));
        assert_eq!(TimeLag::longest([TimeLag::None, known(5), TimeLag::Unknown, more(5), known(4)]), more(5));
        assert_eq!(TimeLag::longest([TimeLag::Unknown, TimeLag::None]), TimeLag::Unknown);
        assert_eq!(TimeLag::longest([known(9), more(5)]), more(9));
        assert_eq!(TimeLag::longest([]), TimeLag::Unknown);
        assert_eq!(
            [TimeLag::None, known(130), more(3), TimeLag::Unknown].map(|lag| lag.to_string()),
            ["0s", "2m10s", "> 3.0s", "?"]
        );
    }
}
