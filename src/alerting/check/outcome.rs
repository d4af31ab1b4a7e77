//! The result of a check, as the Monitoring Plugins guidelines define it.

use std::fmt;

use crate::model::name::safe;

/// The most urgent comes last. Missing data hides a warning, but never a fault that is known to be critical.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Status {
    Ok,
    Warning,
    Unknown,
    Critical,
}

impl Status {
    pub(crate) fn exit_code(self) -> u8 {
        match self {
            Self::Ok => 0,
            Self::Warning => 1,
            Self::Critical => 2,
            Self::Unknown => 3,
        }
    }

    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Warning => "warning",
            Self::Critical => "critical",
            Self::Unknown => "unknown",
        }
    }
}

/// It prints as the status line.
#[derive(Debug, Clone)]
pub(crate) struct Outcome {
    pub status: Status,
    pub(super) text: String,
    /// Whether watching for longer may decide what is still open.
    pub(super) is_pending: bool,
    pub(super) performance_data: Vec<String>,
}

impl Outcome {
    pub(crate) fn settled(status: Status, text: String) -> Self {
        Self { status, text, is_pending: false, performance_data: Vec::new() }
    }

    pub(super) fn pending(status: Status, text: String) -> Self {
        Self { is_pending: true, ..Self::settled(status, text) }
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Performance data begins at the first bar, and the format has no escape for one.
        write!(f, "LAGTOP {} - {}", self.status.name().to_uppercase(), safe(&self.text).replace('|', "\\x7c"))?;
        if self.performance_data.is_empty() { Ok(()) } else { write!(f, " | {}", self.performance_data.join(" ")) }
    }
}
