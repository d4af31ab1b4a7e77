//! A range of offsets that a group has passed without reading it, and why.

use std::ops::Range;

use serde::{Deserialize, Serialize};

use crate::diagnosis::evidence::SkipCause;
use crate::diagnosis::tuning::{LOSS_NOTE_DURATION, SKIP_WARNING_DURATION, UNREAD_RANGE_RETENTION};
use crate::model::At;

/// Why a consumer went on at a later offset. State files store these names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum SkipReason {
    /// Its commit was below the log start, and it started over at the end.
    ExpiredCommit,
    /// It had no commit, and started at the end.
    MissingCommit,
    /// Its commit was made in an earlier log, and points into the middle of the new one.
    CarriedCommit,
    /// Someone moved the commit while the group had no members.
    OffsetReset,
    /// A running consumer moved its commit far ahead.
    Leap,
    /// It may have lost its offset while lagtop could not see it, or did not know its speed yet.
    Unobserved,
}

/// State files store these names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum UnreadKind {
    /// The log start passed the commit.
    Gone,
    /// The log lost its end, as in an unclean leader election.
    CutOff,
    Skipped(SkipReason),
    /// The same offsets would also result from reading. Such a range is no loss, and never pages.
    PossiblySkipped(SkipReason),
}

impl UnreadKind {
    pub(crate) fn skipped(reason: SkipReason, is_certain: bool) -> Self {
        if is_certain { Self::Skipped(reason) } else { Self::PossiblySkipped(reason) }
    }

    pub(crate) fn is_lost(self) -> bool {
        !matches!(self, Self::PossiblySkipped(_))
    }

    pub(crate) fn skip_reason(self) -> Option<SkipReason> {
        match self {
            Self::Gone | Self::CutOff => None,
            Self::Skipped(reason) | Self::PossiblySkipped(reason) => Some(reason),
        }
    }

    /// The cause as JSON names it. `auto.offset.reset` without a commit counts as a reset.
    pub(crate) fn cause(self) -> SkipCause {
        match self.skip_reason() {
            None if self == Self::CutOff => SkipCause::Truncation,
            None | Some(SkipReason::ExpiredCommit | SkipReason::Unobserved) => SkipCause::Retention,
            Some(SkipReason::MissingCommit | SkipReason::OffsetReset) => SkipCause::Reset,
            Some(SkipReason::CarriedCommit) => SkipCause::Truncation,
            Some(SkipReason::Leap) => SkipCause::Leap,
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct UnreadRange {
    pub kind: UnreadKind,
    /// The number of its offsets. It outlasts `offsets`, which mean nothing once the log has been replaced.
    pub records: u64,
    pub(super) offsets: Range<i64>,
    /// When lagtop saw the commit pass it.
    pub at: At,
}

impl UnreadRange {
    /// `None` for fewer than two offsets, because a single one may be a transaction marker.
    pub(super) fn new(kind: UnreadKind, offsets: Range<i64>, at: At) -> Option<Self> {
        let records = u64::try_from(offsets.end.saturating_sub(offsets.start)).ok().filter(|records| *records > 1)?;
        Some(Self { kind, records, offsets, at })
    }

    /// The offsets that a reset can still bring back, from a log that starts at `log_start`.
    pub(crate) fn readable_offsets(&self, log_start: Option<i64>) -> Option<Range<i64>> {
        let first = log_start.map_or(self.offsets.start, |start| start.max(self.offsets.start));
        (self.kind.skip_reason().is_some() && first < self.offsets.end).then_some(first..self.offsets.end)
    }

    pub(crate) fn is_recent(&self, now: At) -> bool {
        now.since(self.at) <= SKIP_WARNING_DURATION
    }

    /// Whether a reset would probably bring records back. A possible leap is more often a consumer that has recovered.
    pub(crate) fn calls_for_reset(&self, log_start: Option<i64>) -> bool {
        self.kind != UnreadKind::PossiblySkipped(SkipReason::Leap) && self.readable_offsets(log_start).is_some()
    }

    /// Whether the group's advice still tells of it, even if its warning and its incident are over.
    pub(crate) fn needs_advice(&self, log_start: Option<i64>, now: At) -> bool {
        let age = now.since(self.at);
        (self.kind.is_lost() && age <= LOSS_NOTE_DURATION)
            || (self.calls_for_reset(log_start) && age <= UNREAD_RANGE_RETENTION)
    }
}

/// Numbers of records that a group did not read.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct UnreadCounts {
    pub gone: u64,
    pub skipped: u64,
    pub possibly_skipped: u64,
}

impl UnreadCounts {
    pub(crate) fn lost(self) -> u64 {
        self.gone.saturating_add(self.skipped)
    }

    pub(crate) fn lost_or_possibly_skipped(self) -> u64 {
        self.lost().saturating_add(self.possibly_skipped)
    }

    pub(crate) fn add(&mut self, kind: UnreadKind, records: u64) {
        let count = match kind {
            UnreadKind::Gone | UnreadKind::CutOff => &mut self.gone,
            UnreadKind::Skipped(_) => &mut self.skipped,
            UnreadKind::PossiblySkipped(_) => &mut self.possibly_skipped,
        };
        *count = count.saturating_add(records);
    }
}

/// The parts of `whole` that lie in none of the `holes`.
pub(super) fn subtract(whole: Range<i64>, holes: impl Iterator<Item = Range<i64>>) -> Vec<Range<i64>> {
    holes.filter(|hole| !hole.is_empty()).fold(vec![whole], |parts, hole| {
        let around = |part: Range<i64>| [part.start..part.end.min(hole.start), part.start.max(hole.end)..part.end];
        parts.into_iter().flat_map(around).filter(|part| !part.is_empty()).collect()
    })
}

pub(super) fn intersection(a: &Range<i64>, b: &Range<i64>) -> Range<i64> {
    a.start.max(b.start)..a.end.min(b.end)
}
