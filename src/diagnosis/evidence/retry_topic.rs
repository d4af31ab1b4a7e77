//! The topics whose records are meant to wait before they are read.

use crate::model::Name;

/// Spring names them `orders-retry` or `orders-retry-2000`, and other applications `orders.retry.5m`.
pub(crate) fn is_retry_topic(topic: &Name) -> bool {
    let is_delay = |word: &&str| word.starts_with(|first: char| first.is_ascii_digit());
    let mut words_from_end = topic.raw().rsplit(['-', '.', '_']).skip_while(is_delay);
    words_from_end.next().is_some_and(|word| word.eq_ignore_ascii_case("retry"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_delay_may_follow_the_word_retry() {
        let names = ["orders-retry", "orders-retry-2000", "orders.retry.5m", "ORDERS_RETRY", "orders", "retry-log"];
        assert_eq!(names.map(|name| is_retry_topic(&name.into())), [true, true, true, true, false, false]);
    }
}
