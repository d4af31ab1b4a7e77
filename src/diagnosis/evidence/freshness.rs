//! When facts become stale, and which gaps between reads are outages.

use std::time::Duration;

use crate::model::{At, Progress};

/// The number of polls in a row that may fail before the last values read from the cluster count as stale.
const MAX_MISSED_POLLS: u32 = 3;
/// Extra time allowed for a slow broker response, so that polled values do not go stale at once when the poll interval
/// is short.
const SLOW_RESPONSE_ALLOWANCE: Duration = Duration::from_secs(5);

/// The age at which a polled value becomes stale, given the poll interval. A longer gap between two reads is an outage.
pub(crate) fn fresh(interval: Duration) -> Duration {
    interval.saturating_mul(MAX_MISSED_POLLS).saturating_add(SLOW_RESPONSE_ALLOWANCE)
}

/// The age at which the values of this poll become stale. A slow broker's delay is added to the poll interval, because
/// its responses are already old when they arrive.
pub(crate) fn freshness_limit_after(poll: Progress) -> Duration {
    fresh(Duration::from_millis(poll.interval_ms.saturating_add(poll.delay_ms)))
}

/// When and how often lagtop reads a group's commits. In a cluster with many groups, some groups are not read in every
/// poll.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Looks {
    last_read_at: Option<At>,
    /// The usual time between two reads.
    usual_read_interval: Duration,
}

impl Looks {
    /// Records a read of the group's commits at the time `at`. If the gap since the previous read was long enough to be
    /// an outage, returns its length. `fresh` is the age at which polled values become stale; see [`fresh`].
    pub(crate) fn look(&mut self, at: Option<At>, fresh: Duration) -> Option<Duration> {
        let gap = at.zip(self.last_read_at).filter(|(at, before)| at > before).map(|(at, before)| at.since(before));
        let longest_normal_gap = self.longest_normal_read_gap(fresh);
        // One long gap is an outage. If gaps stay long, the group is read less often than assumed.
        self.usual_read_interval = gap.map_or(self.usual_read_interval, |gap| gap.min(longest_normal_gap));
        self.last_read_at = self.last_read_at.max(at);
        gap.filter(|gap| *gap > longest_normal_gap)
    }

    /// The time of the last read of the group's commits, if that read is now stale; otherwise `None`. The commits may
    /// have changed since, because log end offsets move on even while the group's coordinator does not answer.
    pub(crate) fn stale_since(&self, now: At, fresh: Duration) -> Option<At> {
        self.last_read_at.filter(|last_read_at| now.since(*last_read_at) > self.longest_normal_read_gap(fresh))
    }

    /// The longest normal gap between two reads of the group's commits. A longer gap counts as an outage.
    pub(crate) fn longest_normal_read_gap(&self, fresh: Duration) -> Duration {
        fresh.max(self.usual_read_interval.saturating_mul(MAX_MISSED_POLLS))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FRESH: Duration = Duration::from_secs(11);

    fn seconds(seconds: u64) -> Duration {
        Duration::from_secs(seconds)
    }

    #[test]
    fn three_polls_may_be_missing() {
        assert_eq!(fresh(seconds(2)), FRESH);
        assert_eq!(fresh(Duration::MAX), Duration::MAX);
    }

    #[test]
    fn an_outage_is_longer_than_it_takes_from_look_to_look() {
        let mut looks = Looks::default();
        let mut look = |at: i64| looks.look(Some(At(at * 1000)), FRESH);
        assert_eq!([look(0), look(2), look(2), look(13)], [None; 4]);
        assert_eq!(look(133), Some(seconds(120)), "longer than 3 times 11 s");
        // Read in turn, once a minute.
        assert_eq!([look(193), look(253)], [None; 2]);
        assert_eq!(looks.stale_since(At(433_000), FRESH), None);
        assert_eq!(looks.stale_since(At(433_001), FRESH), Some(At(253_000)));
    }
}
