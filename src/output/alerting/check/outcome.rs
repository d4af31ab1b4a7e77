//! The result of a check, as the Monitoring Plugins guidelines define it.

use std::cmp::Reverse;
use std::fmt;

use crate::model::Name;
use crate::model::figures::plural;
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
    pub(super) const ALL: [Self; 4] = [Self::Ok, Self::Warning, Self::Critical, Self::Unknown];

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

    /// The worst of several clusters, by their names. The others that are not OK are named, too.
    pub(crate) fn of_clusters(all: &[(Name, Self)]) -> Self {
        let Some((name, worst)) = all.iter().min_by_key(|(_, it)| Reverse(it.status)) else {
            return Self::settled(Status::Unknown, "no cluster".to_owned());
        };
        let count = |status: Status| all.iter().filter(|(_, it)| it.status == status).count();
        let others = all.iter().filter(|(other, it)| other != name && it.status != Status::Ok);
        let others: Vec<String> = others.map(|(other, it)| format!(", {other} {}", it.status.name())).collect();
        let share = format!("{} of {} ok{}", count(Status::Ok), plural(all.len(), "cluster"), others.concat());
        let counts = Status::ALL.map(|status| format!("clusters_{}={};;;0", status.name(), count(status)));
        Self {
            performance_data: counts.into(),
            ..Self::settled(worst.status, format!("{name}: {}; {share}", worst.text))
        }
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
