//! When facts become stale, and which gaps between reads are outages.

use std::time::Duration;

use crate::model::{At, Progress};

/// The number of polls in a row that may fail before facts are stale.
const MISSED: u32 = 3;
/// Extra time for a slow answer, so that a short interval does not make facts stale.
const SLACK: Duration = Duration::from_secs(5);

/// How long a fact stays fresh if every poll reads it. A longer gap between two samples is an outage.
pub fn fresh(interval: Duration) -> Duration {
    interval.saturating_mul(MISSED).saturating_add(SLACK)
}

/// How long a fact stays fresh after this poll. While a broker is slow, its facts are old when they arrive, and the next
/// ones take as long.
pub(crate) fn fresh_after(poll: Progress) -> Duration {
    fresh(Duration::from_millis(poll.interval_ms.saturating_add(poll.delay_ms)))
}

/// The times at which lagtop read a group's commits. If there are many groups, lagtop reads some of them in turn, and
/// so only rarely.
#[derive(Debug, Clone, Copy, Default)]
pub struct Looks {
    newest: Option<At>,
    /// The usual time between two reads.
    every: Duration,
}

impl Looks {
    /// Sets when the commits were last known to be current. If the gap before that was an outage, returns its length.
    /// `fresh` is the result of [`fresh`].
    pub fn look(&mut self, at: Option<At>, fresh: Duration) -> Option<Duration> {
        let gap = at.zip(self.newest).filter(|(at, before)| at > before).map(|(at, before)| at.since(before));
        let longest = self.longest(fresh);
        // One long gap is an outage. If gaps stay long, the group is read less often than assumed.
        self.every = gap.map_or(self.every, |gap| gap.min(longest));
        self.newest = self.newest.max(at);
        gap.filter(|gap| *gap > longest)
    }

    /// When the commits were last known to be current, if that is too long ago. They may have changed since. Log end
    /// offsets move on even while the group's coordinator does not answer.
    pub fn stale_since(&self, now: At, fresh: Duration) -> Option<At> {
        self.newest.filter(|newest| now.since(*newest) > self.longest(fresh))
    }

    /// The longest gap between two reads that is no outage.
    pub(crate) fn longest(&self, fresh: Duration) -> Duration {
        fresh.max(self.every.saturating_mul(MISSED))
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
