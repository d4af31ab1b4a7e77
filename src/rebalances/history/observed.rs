//! How long a rebalance took, from the polls before, during and after it.

use std::time::Duration;

use crate::model::At;
use crate::rebalances::rebalance::Took;

/// The most by which the shortest and the longest possible duration may differ. If they differ more, the duration is a
/// lower bound.
const BLUR: Duration = Duration::from_secs(30);

/// A rebalance as polls saw it.
#[derive(Debug, Clone, Copy)]
pub(super) struct ObservedRebalance {
    /// When the group was last seen at rest before it, at the earliest.
    pub before: Option<At>,
    /// When the group was first seen rebalancing, at the latest.
    pub first: At,
    /// When the group was last seen rebalancing, at the earliest.
    pub last: At,
    /// When the group was first seen at rest again, at the latest.
    pub ended: Option<At>,
}

impl ObservedRebalance {
    /// How long it took, if it was over by `end`, took at least `known` and, if that is known, at most `longest`.
    pub(super) fn took(&self, end: At, known: Duration, longest: Option<Duration>) -> Took {
        let end = self.ended.map_or(end, |ended| ended.min(end));
        let least = self.last.since(self.first).min(longest.unwrap_or(Duration::MAX)).max(known);
        let most = self.before.map(|before| end.since(before)).into_iter().chain(longest).min();
        let most = most.filter(|most| *most >= least);
        match most {
            Some(most) if most.saturating_sub(least) <= BLUR => {
                let error = u64::try_from(most.saturating_sub(least).as_millis().div_ceil(2)).unwrap_or(u64::MAX);
                Took::About { took: (most + least) / 2, error: Duration::from_millis(error) }
            }
            _ => Took::AtLeast(least),
        }
    }
}
