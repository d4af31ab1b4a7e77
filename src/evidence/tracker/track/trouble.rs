//! What a track remembers only while something is wrong. In a large incident every partition has a [`TroubleState`],
//! but few have [`CommitAnomalies`].

use std::ops::Deref;
use std::time::Duration;

use super::ages::AgeLevel;
use crate::evidence::learned::Wait;
use crate::evidence::tracker::backlog::BacklogState;
use crate::evidence::tracker::course::BacklogMarks;
use crate::evidence::tracker::{Rewound, Skip};
use crate::model::At;

/// The extra state of a partition that is behind, or has no owner.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::evidence::tracker) struct TroubleState {
    /// Whether the commit was below the log start offset in the last poll.
    pub is_commit_expired: bool,
    /// The records per second by which the last commit advanced, if that commit left a backlog.
    pub last_commit_rate: Option<f64>,
    /// Since when the partition has been unassigned, and how often its commit has advanced since.
    pub unassigned: Option<(At, u8)>,
    pub ages: Option<AgeLevel>,
    pub backlog: BacklogState,
    pub marks: Option<BacklogMarks>,
    /// The partition's ongoing period of high time lag, from when it exceeds the limit until its consumer has caught
    /// up.
    pub wait: Option<Wait>,
}

impl HasEmptyValue for TroubleState {
    const EMPTY: &'static Self = &Self {
        is_commit_expired: false,
        last_commit_rate: None,
        unassigned: None,
        ages: None,
        backlog: BacklogState::NONE,
        marks: None,
        wait: None,
    };
}

/// The unusual events in a partition's commit history, such as a change of owner, a rewind or an outage.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::evidence::tracker) struct CommitAnomalies {
    pub handover: Option<Handover>,
    /// When an open transaction last kept this commit from advancing.
    pub blocked_by_transaction_at: Option<At>,
    pub(in crate::evidence::tracker) past_end: Option<PastEnd>,
    pub rewound: Option<Rewound>,
    pub skip: Option<Skip>,
    /// When the last outage ended, and how long it was.
    pub last_outage: Option<(At, Duration)>,
    /// The log end offset when lagtop first saw the partition without a commit. A consumer should have read all later
    /// records.
    pub uncommitted_from: Option<i64>,
}

impl HasEmptyValue for CommitAnomalies {
    const EMPTY: &'static Self = &Self {
        handover: None,
        blocked_by_transaction_at: None,
        past_end: None,
        rewound: None,
        skip: None,
        last_outage: None,
        uncommitted_from: None,
    };
}

/// The new owners of a partition since its commit last moved.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::evidence::tracker) struct Handover {
    pub first_owner_at: At,
    pub last_owner_at: At,
    pub owner_count: u8,
    /// Whether the partition was unassigned for a while before the first new owner, as between two runs of a job.
    pub follows_unassigned_time: bool,
    /// Whether the commit was already stuck under the previous owner.
    pub was_stuck: bool,
}

/// A commit that is past the end of its log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::evidence::tracker) struct PastEnd {
    pub commit: i64,
    /// When lagtop first read a log end offset that was below the commit.
    pub end_read: At,
    /// Whether the commit also exceeded a log end offset that was read later. That rules out a race between the two
    /// reads.
    pub confirmed: bool,
}

pub(in crate::evidence::tracker) trait HasEmptyValue: Copy + PartialEq + 'static {
    const EMPTY: &'static Self;
}

/// A value that takes memory only while it is not empty.
#[derive(Debug, Clone)]
pub(in crate::evidence::tracker) struct BoxedUnlessEmpty<T>(Option<Box<T>>);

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
    pub(in crate::evidence::tracker) fn to_mut(&mut self) -> &mut T {
        self.0.get_or_insert_with(|| Box::new(*T::EMPTY))
    }

    /// Changes the value unless it is empty, and frees its memory if the change leaves it empty.
    pub(in crate::evidence::tracker) fn update_if_present(&mut self, change: impl FnOnce(&mut T)) {
        self.0.take_if(|value| {
            change(value);
            **value == *T::EMPTY
        });
    }
}
