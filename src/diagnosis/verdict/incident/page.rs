//! The page for a group's late records: when it opens, and what ends it. Nothing else remembers that a group has paged.
//!
//! # Example
//!
//! A service is down for an hour, and pages. Its members come back and read 3 % more than they receive, which would take
//! 33 hours, so the page stays open. With twice the members, the backlog will be gone in 25 minutes. That suspends the
//! page for as long as the forecast holds, and the page is over once the group has caught up.

use std::time::Duration;

use crate::model::At;

/// A suspended page returns if no forecast has been in time for this long. That leaves new members the time to be
/// measured after a rebalance. A backlog that grows meanwhile fails its recovery sooner.
const MAX_TIME_WITHOUT_FORECAST: Duration = Duration::from_secs(300);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Page {
    /// The group has not been critical for its present backlog.
    #[default]
    None,
    Open,
    /// The group recovers. `forecast_at` is when it was last expected to be on time soon enough.
    Suspended {
        forecast_at: At,
    },
}

/// What one poll shows about a group that has late records.
#[derive(Debug, Clone, Copy, Default)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct PagePoll {
    pub now: At,
    /// Whether the group was seen to commit on time, or has a limit of its own. Any other may be a backfill or the
    /// reader of a retry topic, and so need not get on time.
    pub must_be_on_time: bool,
    /// Whether the floor under all rules applies, because the group is no better than ten minutes ago.
    pub is_below_floor: bool,
    /// Whether a recovery has missed its forecast, and the lost ground is not regained.
    pub has_failed_recovery: bool,
    /// Whether the late records all keep a steady age.
    pub is_steady: bool,
    /// Whether the members' recoveries have held for long enough to count.
    pub is_recovery_confirmed: bool,
    /// Whether every late partition is expected to be on time within `--drain-within`.
    pub drains_in_time: bool,
}

impl Page {
    pub(crate) fn next(self, poll: &PagePoll) -> Self {
        if poll.is_below_floor || poll.has_failed_recovery {
            return Self::Open;
        }
        // The incident of a consumer that waits on purpose never closes, but what it once paged for is over.
        if poll.is_steady && !poll.must_be_on_time {
            return Self::None;
        }
        let is_soon_enough = poll.drains_in_time || !poll.must_be_on_time;
        match self {
            Self::Open if poll.is_recovery_confirmed && is_soon_enough => Self::Suspended { forecast_at: poll.now },
            Self::Suspended { .. } if is_soon_enough => Self::Suspended { forecast_at: poll.now },
            Self::Suspended { forecast_at } if poll.now.since(forecast_at) > MAX_TIME_WITHOUT_FORECAST => Self::Open,
            _ => self,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SUSPENDED: Page = Page::Suspended { forecast_at: At(0) };

    fn service() -> PagePoll {
        PagePoll { must_be_on_time: true, ..PagePoll::default() }
    }

    #[test]
    fn a_steady_age_ends_only_the_page_of_a_group_that_was_never_on_time() {
        assert_eq!(Page::Open.next(&PagePoll { is_steady: true, ..service() }), Page::Open);
        assert_eq!(Page::Open.next(&PagePoll { is_steady: true, ..PagePoll::default() }), Page::None);
    }

    #[test]
    fn a_slow_drain_suspends_only_the_page_of_a_group_that_was_never_on_time() {
        let slow = PagePoll { is_recovery_confirmed: true, ..service() };
        assert_eq!(Page::Open.next(&slow), Page::Open);
        assert_eq!(Page::Open.next(&PagePoll { drains_in_time: true, ..slow }), SUSPENDED);
        assert_eq!(Page::Open.next(&PagePoll { must_be_on_time: false, ..slow }), SUSPENDED);
    }

    #[test]
    fn a_forecast_suspends_no_page_before_the_recovery_is_confirmed_or_below_the_floor() {
        let quick = PagePoll { drains_in_time: true, ..service() };
        assert_eq!(Page::Open.next(&quick), Page::Open);
        assert_eq!(
            SUSPENDED.next(&PagePoll { is_recovery_confirmed: true, is_below_floor: true, ..quick }),
            Page::Open
        );
    }

    #[test]
    fn a_suspended_page_outlasts_a_rebalance_but_returns_without_a_new_forecast() {
        let after = |seconds: i64| SUSPENDED.next(&PagePoll { now: At(1000 * seconds), ..service() });
        assert_eq!([120, 301].map(after), [SUSPENDED, Page::Open]);
    }

    #[test]
    fn a_failed_recovery_brings_the_page_back_whatever_the_next_forecast_says() {
        let failed =
            PagePoll { has_failed_recovery: true, is_recovery_confirmed: true, drains_in_time: true, ..service() };
        assert_eq!(SUSPENDED.next(&failed), Page::Open);
    }
}
