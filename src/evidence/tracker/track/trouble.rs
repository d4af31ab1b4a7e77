//! What a track remembers only while something is wrong. On a bad night every partition has [`Trouble`], but few have
//! [`Anomalies`].

use std::ops::Deref;
use std::time::Duration;

use super::ages::Ages;
use crate::evidence::learned::Wait;
use crate::evidence::tracker::backlog::Backlog;
use crate::evidence::tracker::course::Marks;
use crate::evidence::tracker::{Rewound, Skip};
use crate::model::At;

/// A partition that is behind, or has no owner.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::evidence::tracker) struct Trouble {
    /// Retention had passed the commit in the last poll.
    pub expired: bool,
    /// The records per second of the last commit, if it left a backlog.
    pub pace: Option<f64>,
    /// Since when it is unassigned, and how often the commit has advanced since.
    pub unassigned: Option<(At, u8)>,
    pub ages: Option<Ages>,
    pub backlog: Backlog,
    pub marks: Option<Marks>,
    /// Set from when it is late until its consumer has caught up.
    pub wait: Option<Wait>,
}

impl Empty for Trouble {
    const EMPTY: &'static Self = &Self {
        expired: false,
        pace: None,
        unassigned: None,
        ages: None,
        backlog: Backlog::NONE,
        marks: None,
        wait: None,
    };
}

/// What has disturbed the sequence of its commits.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::evidence::tracker) struct Anomalies {
    pub handover: Option<Handover>,
    /// When an open transaction last held this commit.
    pub held_at: Option<At>,
    pub(in crate::evidence::tracker) past_end: Option<PastEnd>,
    pub rewound: Option<Rewound>,
    pub skip: Option<Skip>,
    /// When the last outage ended, and how long it was.
    pub away: Option<(At, Duration)>,
    /// Without a commit: the first offset that was written while a consumer should have read it.
    pub uncommitted_from: Option<i64>,
}

impl Empty for Anomalies {
    const EMPTY: &'static Self = &Self {
        handover: None,
        held_at: None,
        past_end: None,
        rewound: None,
        skip: None,
        away: None,
        uncommitted_from: None,
    };
}

/// The new owners of a partition since its commit last moved.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::evidence::tracker) struct Handover {
    pub first: At,
    pub last: At,
    pub owners: u8,
    /// The partition had no owner for a while before the first of them, as between two runs of a job.
    pub follows_absence: bool,
    /// The commit was stuck under the owner before them.
    pub was_stuck: bool,
}

/// A commit that is past the end of its log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::evidence::tracker) struct PastEnd {
    pub commit: i64,
    /// When lagtop first read an end that the commit is past.
    pub end_read: At,
    /// Whether the commit was also past an end that was read later. That rules out a race between the two reads.
    pub confirmed: bool,
}

pub(in crate::evidence::tracker) trait Empty: Copy + PartialEq + 'static {
    const EMPTY: &'static Self;
}

/// A value that takes memory only while it is not empty.
#[derive(Debug, Clone)]
pub(in crate::evidence::tracker) struct Sparse<T>(Option<Box<T>>);

impl<T> Default for Sparse<T> {
    fn default() -> Self {
        Self(None)
    }
}

impl<T: Empty> Deref for Sparse<T> {
    type Target = T;

    fn deref(&self) -> &T {
        self.0.as_deref().unwrap_or(T::EMPTY)
    }
}

impl<T: Empty> Sparse<T> {
    pub(in crate::evidence::tracker) fn to_mut(&mut self) -> &mut T {
        self.0.get_or_insert_with(|| Box::new(*T::EMPTY))
    }

    /// Changes the value if there is one, and frees it if nothing is left.
    pub(in crate::evidence::tracker) fn resolve(&mut self, change: impl FnOnce(&mut T)) {
        self.0.take_if(|value| {
            change(value);
            **value == *T::EMPTY
        });
    }
}
