//! How far the drain time of the current assignment may be off.

use std::time::Duration;

use crate::diagnosis::evidence::{Drain, Rates};

/// The smallest relative error that lagtop assumes for a drain time, however steady the measured rates were.
pub(crate) const MIN_RELATIVE_DRAIN_ERROR: f64 = 0.05;
/// The largest relative error at which a drain time is still shown. The real time is then 0.67 to 2 times the one
/// shown.
pub(crate) const MAX_RELATIVE_ERROR_TO_SHOW_DRAIN: f64 = 0.5;
/// The fraction by which the produce rate is expected to vary while a backlog drains, even if the rate was steady so
/// far.
const EXPECTED_PRODUCE_RATE_VARIATION: f64 = 0.1;

/// The shortest and the longest likely drain time around the forecast `drain`, whose relative error is `error`. The
/// range widens as the consume rate in `rates` nears the produce rate. `None` if the range is too wide to help.
pub(crate) fn likely_drain_range(drain: Drain, error: f64, rates: Rates) -> Option<(Duration, Duration)> {
    let Drain::In(time) = drain else { return None };
    let (input, output) = (rates.written?.per_second, rates.consumed?.per_second);
    let error = error + EXPECTED_PRODUCE_RATE_VARIATION * input / (output - input).max(f64::EPSILON);
    (error <= MAX_RELATIVE_ERROR_TO_SHOW_DRAIN).then(|| (time.div_f64(1.0 + error), time.div_f64(1.0 - error)))
}
