//! How fast records are written or consumed. Each rate carries the window that it was measured over.

use std::time::Duration;

/// Records per second, and the window that they were measured over.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct Rate {
    pub per_second: f64,
    pub window: Duration,
}

impl Rate {
    pub(crate) fn from_records_in_window(records: i64, window: Duration) -> Self {
        let seconds = window.as_secs_f64();
        Self { per_second: if seconds > 0.0 { records as f64 / seconds } else { 0.0 }, window }
    }

    /// The sum of the known rates, over the longest of their windows; `None` if no rate is known.
    pub(crate) fn sum(rates: impl IntoIterator<Item = Option<Rate>>) -> Option<Rate> {
        let add = |sum: Rate, rate: Rate| Rate {
            per_second: sum.per_second + rate.per_second,
            window: sum.window.max(rate.window),
        };
        rates.into_iter().flatten().reduce(add)
    }

    /// Marks a sum of rates as a lower bound if some of the rates were unknown. The mark is a window of zero.
    pub(crate) fn as_lower_bound_if(self, lacks_parts: bool) -> Self {
        Self { window: if lacks_parts { Duration::ZERO } else { self.window }, ..self }
    }

    pub(crate) fn is_lower_bound(self) -> bool {
        self.window.is_zero()
    }
}
