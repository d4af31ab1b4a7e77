//! The topics whose records are meant to wait before they are read.

use std::time::Duration;

use crate::model::Name;

/// A smaller number in a name counts the attempt, as in `orders-retry-0`.
const MIN_DELAY_MILLIS: u64 = 100;
/// A larger figure in a name is more likely a date or an id.
const MAX_DELAY: Duration = Duration::from_hours(24);

/// Spring names them `orders-retry` or `orders-retry-2000`, and other applications `orders.retry.5m`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct RetryTopic {
    /// `None` if its name gives none.
    pub delay: Option<Duration>,
}

impl RetryTopic {
    pub(crate) fn of(topic: &Name) -> Option<Self> {
        let mut figure = None;
        for word in topic.raw().rsplit(['-', '.', '_']) {
            if !word.starts_with(|first: char| first.is_ascii_digit()) {
                return word.eq_ignore_ascii_case("retry").then(|| Self { delay: figure.and_then(parse_delay) });
            }
            figure = Some(word);
        }
        None
    }
}

fn parse_delay(figure: &str) -> Option<Duration> {
    let delay = match figure.parse::<u64>() {
        Ok(millis) => (millis >= MIN_DELAY_MILLIS).then(|| Duration::from_millis(millis)),
        Err(_) => humantime::parse_duration(&figure.to_ascii_lowercase()).ok(),
    };
    delay.filter(|delay| *delay <= MAX_DELAY)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_delay_or_the_number_of_an_attempt_may_follow_the_word_retry() {
        let seconds = |name: &str| Some(RetryTopic::of(&name.into())?.delay.map(|delay| delay.as_secs()));
        let with_delay = ["orders-retry-2000", "orders-retry-2000-1", "orders.retry.5m", "ORDERS_RETRY_5M"];
        assert_eq!(with_delay.map(seconds), [2, 2, 300, 300].map(|delay| Some(Some(delay))));
        assert_eq!(["orders-retry", "orders-retry-3", "orders-retry-99d"].map(seconds), [Some(None); 3]);
        assert_eq!(["orders", "retry-log", "orders-2000"].map(seconds), [None; 3]);
    }
}
