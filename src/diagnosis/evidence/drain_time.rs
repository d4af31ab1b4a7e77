//! The one function that forecasts. The trend, the excuse for a drain, a group's row and every option get their drain
//! times from [`drain_time`].
//!
//! For example, a member reads 100 records a second. Its two partitions have 3,000 unread records each, and receive 25 a
//! second each, so it needs 6,000 ÷ (100 − 50) = 120 s. If one of them cannot be read faster than 35 a second, that
//! partition needs 3,000 ÷ (35 − 25) = 300 s, and so does the member.

use std::time::Duration;

use super::Drain;

/// The longest drain time that is forecast. A backlog that takes longer counts as never draining.
const MAX_DRAIN_TIME: Duration = Duration::from_hours(100 * 365 * 24);
/// Rates are rounded, so a capacity within this multiple of the input leaves nothing to spare.
const MIN_CAPACITY_OVER_INPUT: f64 = 1.002;

/// What a partition, or several together, ask of their consumer. Rates are in records per second.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct Demand {
    pub backlog: f64,
    pub input: Option<f64>,
    /// The rate at which it is read at most, however much time its consumer has.
    pub speed_limit: Option<f64>,
}

impl Demand {
    /// How long a consumer without other work needs at `capacity` records per second.
    pub(crate) fn drain_time_at(self, capacity: f64) -> Drain {
        drain_time([self], Some(capacity), Duration::ZERO)
    }
}

/// How long a consumer of this `capacity` needs to clear its backlog. The time counts from the end of a `pause`, such as
/// a rebalance, in which the backlog grows.
pub(crate) fn drain_time(demands: impl IntoIterator<Item = Demand>, capacity: Option<f64>, pause: Duration) -> Drain {
    let at_speed = |backlog: f64, input: f64, speed: f64| {
        if speed <= MIN_CAPACITY_OVER_INPUT * input {
            return Drain::Never;
        }
        match Duration::try_from_secs_f64((backlog + input * pause.as_secs_f64()) / (speed - input)) {
            Ok(time) if time <= MAX_DRAIN_TIME => Drain::In(time),
            _ => Drain::Never,
        }
    };
    let (mut backlog, mut input, mut slowest_partition) = (0.0, Some(0.0), Drain::Done);
    for demand in demands {
        backlog += demand.backlog;
        input = input.zip(demand.input).map(|(sum, own)| sum + own);
        if let Some((limit, own_input)) = demand.speed_limit.zip(demand.input)
            && demand.backlog > 0.0
        {
            slowest_partition = longest_drain([slowest_partition, at_speed(demand.backlog, own_input, limit)]);
        }
    }
    let together = match capacity.zip(input) {
        Some((capacity, input)) if backlog > 0.0 || input > capacity => at_speed(backlog, input, capacity),
        None if backlog > 0.0 => Drain::Unknown,
        _ => Drain::Done,
    };
    longest_drain([together, slowest_partition])
}

/// When the last of several backlogs is gone. One that never drains decides even if another is unknown.
pub(crate) fn longest_drain(drains: impl IntoIterator<Item = Drain>) -> Drain {
    let order = |drain: &Drain| match *drain {
        Drain::Done => (0, Duration::ZERO),
        Drain::In(time) => (1, time),
        Drain::Unknown | Drain::None(_) => (2, Duration::ZERO),
        Drain::Never => (3, Duration::ZERO),
    };
    drains.into_iter().max_by_key(order).unwrap_or(Drain::Done)
}

/// Whether a backlog is gone, or will be gone in no more than the time `within`.
pub(crate) fn drains_within(drain: Drain, within: Duration) -> bool {
    drain == Drain::Done || matches!(drain, Drain::In(time) if time <= within)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_member_is_no_faster_than_its_most_limited_partition() {
        let free = Demand { backlog: 3000.0, input: Some(25.0), speed_limit: None };
        let with_limit = |speed_limit| drain_time([free, Demand { speed_limit, ..free }], Some(100.0), Duration::ZERO);
        let seconds = |seconds| Drain::In(Duration::from_secs(seconds));
        assert_eq!(
            [None, Some(90.0), Some(35.0), Some(25.0)].map(with_limit),
            [seconds(120), seconds(120), seconds(300), Drain::Never]
        );
        assert_eq!(drain_time([free, Demand { input: None, ..free }], Some(100.0), Duration::ZERO), Drain::Unknown);
    }
}
