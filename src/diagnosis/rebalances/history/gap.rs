//! Why a part of a group's history is missing.

use std::fmt;

/// Why events of a group are missing although lagtop reads `__consumer_offsets`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HistoryGap {
    /// The collector dropped events, because the process that reads its frames was too slow.
    Dropped,
    /// The group's partition of `__consumer_offsets` was truncated: an unclean leader election lost records.
    Cut,
    /// lagtop skipped records in the group's partition of `__consumer_offsets`, because they were deleted or too many.
    Skipped,
    /// lagtop cannot decode one of the group's records, and uses none after it.
    Undecodable,
}

impl fmt::Display for HistoryGap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Dropped => "events were dropped: the stream's reader was too slow",
            Self::Cut => "records were lost in an unclean leader election",
            Self::Skipped => "part of the log was skipped: deleted, or too long",
            Self::Undecodable => "a record cannot be decoded",
        })
    }
}
