//! Splits many items into pipelined requests, and pairs the answers with the items again.

use std::hash::Hash;

use foldhash::{HashMap, HashMapExt};
use futures::StreamExt;
use futures::stream::FuturesOrdered;

use crate::input::kafka::error::{CallError, code};

/// The most groups in a request. It bounds the size of a response and the time that a coordinator spends on it.
pub(super) const GROUPS_PER_REQUEST: usize = 500;

/// One result for each item, in the order of the items.
pub(super) type Results<T> = Vec<Result<T, CallError>>;

pub(super) fn fail_all<T>(count: usize, error: &CallError) -> Results<T> {
    (0..count).map(|_| Err(error.clone())).collect()
}

/// Runs `ask` on all chunks at once. If it fails, each item of that chunk gets the error.
pub(super) async fn in_chunks<'a, I, T, F>(items: &'a [I], size: usize, ask: impl Fn(&'a [I]) -> F) -> Results<T>
where
    F: Future<Output = Result<Results<T>, CallError>>,
{
    let mut answers = FuturesOrdered::new();
    for chunk in items.chunks(size) {
        answers.push_back(ask(chunk));
    }
    let mut results = Vec::with_capacity(items.len());
    while let Some(answer) = answers.next().await {
        let count = size.min(items.len() - results.len());
        results.extend(answer.unwrap_or_else(|error| fail_all(count, &error)));
    }
    results
}

/// Puts answers into the order of their distinct keys. Brokers answer in any order.
pub(super) fn align<K: Hash + Eq, T>(
    keys: impl IntoIterator<Item = K>,
    answers: impl IntoIterator<Item = (K, Result<T, CallError>)>,
) -> Results<T> {
    let keys = keys.into_iter();
    let mut by_key = HashMap::with_capacity(keys.size_hint().0);
    by_key.extend(answers);
    let missing = || Err(CallError::local(code::BAD_MESSAGE, "the broker's response leaves it out"));
    keys.map(|key| by_key.remove(&key).unwrap_or_else(missing)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn each_chunk_and_each_item_fails_alone() {
        let results = in_chunks(&[1, 2, 3, 4, 5, 6, 7], 2, |chunk| async move {
            let answers = chunk.iter().rev().filter(|item| **item != 5).map(|item| (item, Ok(item * 10)));
            if matches!(chunk[0], 3 | 7) { Err(CallError::Timeout) } else { Ok(align(chunk, answers)) }
        });
        let values: Vec<_> = results.await.into_iter().map(Result::ok).collect();
        assert_eq!(values, [Some(10), Some(20), None, None, None, Some(60), None]);
    }
}
