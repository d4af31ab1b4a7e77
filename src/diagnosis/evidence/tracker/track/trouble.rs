//! What a track remembers only while something is wrong. In a large incident every partition has a
//! [`LaggingOrUnassignedState`], but few have [`CommitAnomalies`].

use std::ops::Deref;
use std::time::Duration;

use super::ages::TimeLagPlateau;
use super::backlog::BacklogState;
use super::growth::BacklogExtremes;
use super::resets::Unassigned;
use crate::diagnosis::evidence::learned::Wait;
use crate::diagnosis::evidence::tracker::Rewound;
use crate::model::At;

/// The extra state of a partition that is behind, or has no owner.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::evidence::tracker) struct LaggingOrUnassignedState {
    /// The log start in the last poll, if it had passed the commit.
    pub log_start_beyond_commit: Option<i64>,
    /// The last step of the commit that came from reading, if that step left a backlog.
    pub last_step_on_backlog: Option<ReadingStep>,
    /// Whether lagtop had found a committed record at the commit, in the last poll.
    pub has_record_at_commit: bool,
    pub unassigned: Option<Unassigned>,
    pub time_lag_plateau: Option<TimeLagPlateau>,
    pub backlog: BacklogState,
    pub backlog_extremes: Option<BacklogExtremes>,
    /// Whether the partition has dropped out of its owner's recovery. This lasts until its commit moves.
    pub is_left_behind: bool,
    /// The partition's ongoing period of high time lag, from when it exceeds the limit until its consumer has caught
    /// up.
    pub open_wait: Option<Wait>,
}

impl HasEmptyValue for LaggingOrUnassignedState {
    const EMPTY: &'static Self = &Self {
        log_start_beyond_commit: None,
        last_step_on_backlog: None,
        has_record_at_commit: false,
        unassigned: None,
        time_lag_plateau: None,
        backlog: BacklogState::NONE,
        backlog_extremes: None,
        is_left_behind: false,
        open_wait: None,
    };
}

/// The unusual events in a partition's commit history, such as a change of owner, a rewind or an outage.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::evidence::tracker) struct CommitAnomalies {
    pub owner_changes: Option<OwnerChanges>,
    /// When an open transaction last kept this commit from advancing.
    pub blocked_by_transaction_at: Option<At>,
    pub(in crate::diagnosis::evidence::tracker) past_end: Option<CommitPastLogEnd>,
    pub rewound: Option<Rewound>,
    /// The first offset that the group is meant to read in a partition without a commit, if lagtop knows one.
    pub expected_start: Option<i64>,
    /// Whether that is the log start, as soon as lagtop has read it.
    pub is_expected_at_log_start: bool,
    /// Whether a poll could not read the commit since lagtop last saw it.
    pub has_missed_commits: bool,
    /// When the log start was last seen ahead of a commit that still moves.
    pub overtaken_by_retention_at: Option<At>,
    /// When the last outage ended, and how long it was.
    pub last_outage: Option<(At, Duration)>,
    /// The log end offset when lagtop first saw the partition without a commit. A consumer should have read all later
    /// records.
    pub log_end_when_seen_without_commit: Option<i64>,
}

impl HasEmptyValue for CommitAnomalies {
    const EMPTY: &'static Self = &Self {
        owner_changes: None,
        blocked_by_transaction_at: None,
        past_end: None,
        rewound: None,
        expected_start: None,
        is_expected_at_log_start: false,
        has_missed_commits: false,
        overtaken_by_retention_at: None,
        last_outage: None,
        log_end_when_seen_without_commit: None,
    };
}

/// The records that a consumer read from one commit of a partition to the next, and how long that took.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::evidence::tracker) struct ReadingStep {
    records: f32,
    seconds: f32,
}

impl ReadingStep {
    pub(super) fn new(records: u64, time: Duration) -> Self {
        Self { records: records as f32, seconds: time.as_secs_f32().max(1.0) }
    }

    pub(super) fn records_per_second(self) -> f64 {
        f64::from(self.records / self.seconds)
    }

    /// The records in a like step that took `time`. Polls blur that time, so only a whole further commit counts, and
    /// a consumer that had read for longer still would have committed in between.
    pub(super) fn records_in(self, time: Duration) -> f64 {
        f64::from(self.records * (time.as_secs_f32() / self.seconds).floor().clamp(1.0, 2.0))
    }
}

/// The new owners of a partition since its commit last moved.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::evidence::tracker) struct OwnerChanges {
    pub first_owner_at: At,
    pub last_owner_at: At,
    /// When the first of these owners came, or the last that took over from a working one. Owners that come and go
    /// without any commit share one deadline, or a crash loop would never be overdue.
    pub commit_awaited_since: At,
    /// Whether the last owner commits its other partitions, and this one only waits for its turn.
    pub awaits_turn: bool,
    pub owner_count: u8,
    /// Whether the partition was unassigned for a while before the first new owner, as between two runs of a job.
    pub follows_unassigned_time: bool,
    /// Whether the commit was already stuck under the previous owner.
    pub was_stuck_under_previous_owner: bool,
}

/// A commit that is past the end of its log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::diagnosis::evidence::tracker) struct CommitPastLogEnd {
    pub commit: i64,
    /// When lagtop first read a log end offset that was below the commit.
    pub log_end_read_at: At,
    /// Whether the commit also exceeded a log end offset that was read later. That rules out a race between the two
    /// reads.
    pub confirmed: bool,
}

pub(in crate::diagnosis::evidence::tracker) trait HasEmptyValue:
    Copy + PartialEq + 'static
{
    const EMPTY: &'static Self;
}

/// A value that takes memory only while it is not empty.
#[derive(Debug, Clone)]
pub(in crate::diagnosis::evidence::tracker) struct BoxedUnlessEmpty<T>(Option<Box<T>>);

impl<T> Default for BoxedUnlessEmpty<T> {
    fn default() -> Self {
        Self(None)
    }
}

impl<T: HasEmptyValue> Deref for BoxedUnlessEmpty<T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.0.as_deref().unwrap_or(T::EMPTY)
    }
}

impl<T: HasEmptyValue> BoxedUnlessEmpty<T> {
    pub(in crate::diagnosis::evidence::tracker) fn to_mut(&mut self) -> &mut T {
        self.0.get_or_insert_with(|| Box::new(*T::EMPTY))
    }

    /// Changes the value unless it is empty, and frees its memory if the change leaves it empty.
    pub(in crate::diagnosis::evidence::tracker) fn update_if_present(&mut self, change: impl FnOnce(&mut T)) {
        self.0.take_if(|value| {
            change(value);
            **value == *T::EMPTY
        });
    }
}
