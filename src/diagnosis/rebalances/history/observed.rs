//! How long a rebalance took, from the polls before, during and after it.

use std::time::Duration;

use crate::diagnosis::rebalances::Took;
use crate::model::At;

/// The widest gap between the shortest and the longest possible duration of a rebalance for which lagtop reports an
/// estimate. If the gap is wider, only the lower bound is reported.
const MAX_DURATION_UNCERTAINTY: Duration = Duration::from_secs(30);

/// The times of the polls before, during and after one rebalance.
#[derive(Debug, Clone, Copy)]
pub(super) struct ObservedRebalance {
    /// The latest time before the rebalance at which the group is certain to have been stable; `None` if the poll
    /// before did not see the group stable.
    pub last_seen_stable_at: Option<At>,
    /// When lagtop received the first answer that showed the group rebalancing.
    pub first_seen_at: At,
    /// When lagtop sent the last request that showed the group rebalancing.
    pub last_seen_at: At,
    /// When lagtop received the first answer that showed the group stable again.
    pub stable_again_since: Option<At>,
}

impl ObservedRebalance {
    /// Estimates how long the rebalance took. `end` is a time by which the rebalance was over, `known` is a lower bound
    /// of its duration, and `longest` is an upper bound.
    pub(super) fn estimate_duration(&self, end: At, known: Duration, longest: Option<Duration>) -> Took {
        let end = self.stable_again_since.map_or(end, |ended| ended.min(end));
        let least = self.last_seen_at.since(self.first_seen_at).min(longest.unwrap_or(Duration::MAX)).max(known);
        let most = self.last_seen_stable_at.map(|before| end.since(before)).into_iter().chain(longest).min();
        let most = most.filter(|most| *most >= least);
        match most {
            Some(most) if most.saturating_sub(least) <= MAX_DURATION_UNCERTAINTY => {
                let error = u64::try_from(most.saturating_sub(least).as_millis().div_ceil(2)).unwrap_or(u64::MAX);
                Took::About { took: (most + least) / 2, error: Duration::from_millis(error) }
            }
            _ => Took::AtLeast(least),
        }
    }
}
