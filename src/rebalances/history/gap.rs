//! Why a part of a group's history is missing.

use std::fmt;

/// Why events of a group are missing although lagtop reads the log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HistoryGap {
    /// The stream's reader was too slow, so the writer dropped events.
    Dropped,
    /// The group's partition of the log went back. An unclean leader election lost records.
    Cut,
    /// lagtop did not continue to read the group's partition of the log where it had stopped.
    Skipped,
}

impl fmt::Display for HistoryGap {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Dropped => "events were dropped: the stream's reader was too slow",
            Self::Cut => "records were lost in an unclean leader election",
            Self::Skipped => "part of the log was skipped: deleted, or too long",
        })
    }
}
