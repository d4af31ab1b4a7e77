//! The two words that rank a group: its verdict and its severity. The state file and the events store them, so stages
//! before `verdict` name them too.

use std::fmt;

/// The state of a partition, a member or a group. The worst comes first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum Verdict {
    /// The consumer is alive, but its commit does not move although records wait. Also a commit past the log end.
    Stalled,
    /// Records wait, and no consumer commits.
    Stopped,
    /// The consumer is behind, and does not catch up.
    Lagging,
    /// The committed offset moved backwards, so the consumer reads the same records again.
    Rewound,
    /// The group is rebalancing.
    Rebalancing,
    /// The consumer is behind, but its lag falls.
    CatchingUp,
    #[default]
    Unknown,
    /// There is nothing to read, or there is no consumer and no lag.
    Empty,
    Ok,
}

impl Verdict {
    /// The verdict as screens and JSON spell it, such as `CATCHING UP`.
    pub fn word(self) -> &'static str {
        match self {
            Self::Ok => "OK",
            Self::CatchingUp => "CATCHING UP",
            Self::Lagging => "LAGGING",
            Self::Stalled => "STALLED",
            Self::Stopped => "STOPPED",
            Self::Rewound => "REWOUND",
            Self::Rebalancing => "REBALANCING",
            Self::Empty => "EMPTY",
            Self::Unknown => "UNKNOWN",
        }
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.word())
    }
}

/// How much a finding matters. The most severe comes first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum Severity {
    Critical,
    Warn,
    /// The finding is worth knowing, but needs no action.
    Note,
    #[default]
    Unknown,
    Ok,
}

impl Severity {
    pub fn name(self) -> &'static str {
        match self {
            Self::Critical => "critical",
            Self::Warn => "warn",
            Self::Note => "note",
            Self::Unknown => "unknown",
            Self::Ok => "ok",
        }
    }
}
