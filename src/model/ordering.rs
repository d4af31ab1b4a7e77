//! Sorting without a copy of the algorithm for each call.
//!
//! The compiler makes about 8 KB of code for each `sort_by`, and for each `collect` into a `BTreeMap`, which sorts too.
//! Hundreds of them add megabytes to the binary, and to the memory of both processes. The methods here give the same
//! results. They are slower on long lists, so the assignors and the code that handles every partition in every poll use
//! the standard ones.

use std::cmp::Ordering;
use std::collections::BTreeMap;

/// Stable sorts that share their code.
pub(crate) trait OrderBy<T> {
    fn order_by(&mut self, compare: impl FnMut(&T, &T) -> Ordering);

    fn order_by_key<K: Ord>(&mut self, mut key: impl FnMut(&T) -> K) {
        self.order_by(|a, b| key(a).cmp(&key(b)));
    }
}

impl<T> OrderBy<T> for [T] {
    fn order_by(&mut self, mut compare: impl FnMut(&T, &T) -> Ordering) {
        let order = sorted_indexes(self.len(), &mut |a, b| compare(&self[a], &self[b]));
        permute(order, &mut |a, b| self.swap(a, b));
    }
}

fn sorted_indexes(count: usize, compare: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<usize> {
    let mut indexes: Vec<usize> = (0..count).collect();
    indexes.sort_by(|a, b| compare(*a, *b));
    indexes
}

/// Brings the item with the index `order[place]` to each place, one cycle of the permutation after the other.
fn permute(mut order: Vec<usize>, swap: &mut dyn FnMut(usize, usize)) {
    for start in 0..order.len() {
        let mut place = start;
        loop {
            // A place that points to itself is done.
            let source = std::mem::replace(&mut order[place], place);
            if source == start {
                break;
            }
            swap(place, source);
            place = source;
        }
    }
}

pub(crate) trait IntoMap<K: Ord, V>: Iterator<Item = (K, V)> + Sized {
    /// Collects the pairs by inserting them. Of two with the same key, the later value stays.
    fn into_map(self) -> BTreeMap<K, V> {
        let mut map = BTreeMap::new();
        map.extend(self);
        map
    }
}

impl<K: Ord, V, I: Iterator<Item = (K, V)>> IntoMap<K, V> for I {}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn the_results_are_those_of_the_standard_library(
            pairs in proptest::collection::vec((0u8..12, any::<u16>()), 0..80),
        ) {
            prop_assert_eq!(pairs.iter().copied().into_map(), pairs.iter().copied().collect::<BTreeMap<_, _>>());
            let (mut ordered, mut sorted) = (pairs.clone(), pairs);
            ordered.order_by_key(|(key, _)| *key);
            sorted.sort_by_key(|(key, _)| *key);
            prop_assert_eq!(ordered, sorted);
        }
    }
}
