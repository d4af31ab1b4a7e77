//! The two words that rank a group: its verdict and its severity. The state file and the events store them, so stages
//! before `verdict` name them too.

use std::fmt;

/// The state of a partition, a member or a group. The worst comes first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum Verdict {
    /// Its consumer is alive, but its commit does not move past the records that wait. Or the commit is past the end.
    Stalled,
    /// Records wait, and no consumer commits.
    Stopped,
    /// It is behind and does not catch up.
    Lagging,
    /// Its commit moved back, so it reads the same records again.
    Rewound,
    /// The group is rebalancing.
    Rebalancing,
    /// It is behind and catches up.
    CatchingUp,
    #[default]
    Unknown,
    /// There is nothing to read, or there is no consumer and no lag.
    Empty,
    Ok,
}

impl Verdict {
    /// The word on screens and in JSON.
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
    /// Worth knowing, but there is nothing to do.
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
