//! The time between two polls. Unless the user has chosen it, a large selection is polled less often, because the cost of
//! a poll grows with its partitions.

use std::time::Duration;

use super::state::ClusterState;
use crate::model::frame::Settings;

/// Consumers commit this often by default, so quicker polls would find few more commits.
const LARGE_SELECTION_INTERVAL: Duration = Duration::from_secs(5);
/// A selection is large beyond this many partitions. Each group counts its own, also in a topic that others read.
const LARGE_BEYOND: usize = 1000;
/// It stays large down to this many, so that groups that come and go do not change the interval each time.
const SMALL_AGAIN_BELOW: usize = 800;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::input::collector) enum Interval {
    /// With zero, the collector polls only on request.
    Chosen(Duration),
    Default {
        for_small_selection: Duration,
        is_selection_large: bool,
    },
}

impl Interval {
    pub(in crate::input::collector) fn of(settings: &Settings) -> Self {
        let time = Duration::from_millis(settings.interval_ms);
        if settings.is_interval_default && !time.is_zero() {
            Self::Default { for_small_selection: time, is_selection_large: false }
        } else {
            Self::Chosen(time)
        }
    }

    pub(in crate::input::collector) fn get(self) -> Duration {
        match self {
            Self::Chosen(time) | Self::Default { for_small_selection: time, is_selection_large: false } => time,
            Self::Default { is_selection_large: true, .. } => LARGE_SELECTION_INTERVAL,
        }
    }

    pub(in crate::input::collector) fn is_zero(self) -> bool {
        self.get().is_zero()
    }

    pub(super) fn follow_selection(&mut self, state: &ClusterState) {
        let topics = state.groups.iter().flat_map(|(_, group)| group.topics());
        self.follow(topics.filter_map(|topic| state.partitions.get(topic)).map(Vec::len).sum());
    }

    fn follow(&mut self, partitions: usize) {
        if let Self::Default { is_selection_large, .. } = self {
            *is_selection_large = partitions > LARGE_BEYOND || (*is_selection_large && partitions >= SMALL_AGAIN_BELOW);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_selection_near_the_limit_does_not_change_the_interval_back_and_forth() {
        let mut interval =
            Interval::of(&Settings { interval_ms: 2000, is_interval_default: true, ..Settings::default() });
        let seconds = [1000, 1001, 990, 1010, 800, 799, 990].map(|partitions| {
            interval.follow(partitions);
            interval.get().as_secs()
        });
        assert_eq!(seconds, [2, 5, 5, 5, 5, 2, 2]);
    }
}
