//! Formatting of figures. All values come from the view.

use std::time::Duration;

use crate::diagnosis::evidence::NoDrain;
use crate::diagnosis::evidence::{Drain, MemberForecast, Rate};
pub(crate) use crate::model::figures::{and_more, byte_size, capital, count, duration, plural};
use crate::output::look::Look;

/// Records per second: `0.4`, `12`, `1.4k`.
pub(crate) fn rate(rate: Option<Rate>) -> String {
    match rate {
        None => "-".to_owned(),
        Some(rate) if rate.per_second > 0.0 && rate.per_second < 9.95 => format!("{:.1}", rate.per_second),
        Some(rate) => count(rate.per_second.max(0.0).round() as u64),
    }
}

/// A sum of rates, which may be a lower bound.
pub(crate) fn rate_sum(sum: Option<Rate>, look: &Look) -> String {
    let sign = if sum.is_some_and(Rate::is_lower_bound) { look.glyphs().at_least } else { "" };
    format!("{sign}{}", rate(sum))
}

/// A drain time in a few cells, or `?` if it is not known.
pub(crate) fn drain(forecast: MemberForecast) -> String {
    match forecast.drain {
        Drain::None(NoDrain::Stopped) => "stopped".to_owned(),
        Drain::None(NoDrain::Stalled) => "stalled".to_owned(),
        Drain::None(_) | Drain::Unknown => "?".to_owned(),
        Drain::Done | Drain::In(_) | Drain::Never => forecast.to_string(),
    }
}

/// A time that may be off by `error`: `about 12m`, `3.0s to 7.0s`, or `at most 3.4s`.
pub(crate) fn approximate(time: Duration, error: Duration) -> String {
    match time.saturating_sub(error) {
        _ if error <= time / 10 => format!("about {}", duration(time)),
        least if least < Duration::from_millis(100) => format!("at most {}", duration(time.saturating_add(error))),
        least => format!("{} to {}", duration(least), duration(time.saturating_add(error))),
    }
}

/// The range of a drain time, such as `2m10s to 2m40s`.
pub(crate) fn drain_range((low, high): (Duration, Duration)) -> String {
    format!("{} to {}", Drain::In(low), Drain::In(high))
}

/// How much the range of a forecast allows to say.
#[derive(Debug, Clone, Copy)]
pub(super) enum Precision {
    About,
    Range,
    LowerBound,
}

impl Precision {
    pub(super) fn of((low, high): (Duration, Duration)) -> Self {
        let (low, high) = (low.as_secs_f64(), high.as_secs_f64());
        // "About" allows for a quarter to either side.
        if high <= 1.6 * low {
            Self::About
        } else if high < 5.0 * low {
            Self::Range
        } else {
            Self::LowerBound
        }
    }
}

/// A likely time with no more precision than its range allows: `about 6m`, `4m to 9m`, or `20m or more`.
pub(crate) fn likely_time((low, high): (Duration, Duration)) -> String {
    let (from, to) = (round_time(low), round_time(high));
    match Precision::of((low, high)) {
        Precision::About => format!("about {}", round_time(low + high.saturating_sub(low) / 2)),
        _ if from == to => format!("about {from}"),
        Precision::Range => format!("{from} to {to}"),
        Precision::LowerBound => format!("{from} or more"),
    }
}

/// A forecast in whole steps that are about a fifth of it, or less.
pub(crate) fn round_time(time: Duration) -> String {
    let step = match time.as_secs() {
        0..60 => 10,
        60..180 => 30,
        180..1200 => 60,
        1200..7200 => 300,
        _ => 3600,
    };
    duration(Duration::from_secs((time.as_secs().saturating_add(step / 2) / step).max(1) * step))
}

/// A ratio with at most one decimal, such as `3.1` or `120`.
pub(crate) fn ratio(value: Option<f64>) -> String {
    match value {
        None => "-".to_owned(),
        Some(value) if value < 99.95 => format!("{value:.1}"),
        Some(value) => format!("{value:.0}"),
    }
}

/// A poll interval. Whole seconds have no decimals.
pub(crate) fn interval(milliseconds: u64) -> String {
    match milliseconds {
        0 => "off".to_owned(),
        _ if milliseconds.is_multiple_of(1000) => {
            let seconds = milliseconds / 1000;
            if seconds < 60 { format!("{seconds}s") } else { duration(Duration::from_secs(seconds)) }
        }
        _ => format!("{milliseconds}ms"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_forecast_is_as_precise_as_its_range() {
        let times = [(330, 390), (240, 540), (1210, 9000), (1, 3)];
        let said = times.map(|(low, high)| likely_time((Duration::from_secs(low), Duration::from_secs(high))));
        assert_eq!(said, ["about 6m", "4m to 9m", "20m or more", "about 10s"]);
        assert_eq!(likely_time((Duration::from_secs(300), Duration::MAX)), "5m or more");
    }

    #[test]
    fn rates_and_drains_are_short() {
        let written = |per_second| rate(Some(Rate { per_second, window: Duration::from_secs(10) }));
        assert_eq!([0.0, 0.04, 0.36, 9.94, 9.96, 1400.2].map(written), ["0", "0.0", "0.4", "9.9", "10", "1.4k"]);
        assert_eq!(rate(None), "-");
        assert_eq!(drain(MemberForecast::default()), "?");
        assert_eq!(drain(MemberForecast { drain: Drain::Never, assumed: true }), "~never");
    }

    #[test]
    fn an_uncertain_time_is_a_range() {
        let words = |(time, error)| approximate(Duration::from_millis(time), Duration::from_millis(error));
        assert_eq!(
            [(1700, 1700), (5000, 2000), (720_000, 2000)].map(words),
            ["at most 3.4s", "3.0s to 7.0s", "about 12m"]
        );
    }

    #[test]
    fn intervals_and_ratios_are_short() {
        assert_eq!((interval(2000), interval(500), interval(60_000)), ("2s".into(), "500ms".into(), "1m".into()));
        assert_eq!((ratio(Some(3.12)), ratio(None), ratio(Some(120.4))), ("3.1".into(), "-".into(), "120".into()));
    }
}
