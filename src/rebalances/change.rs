//! A change of the members or the assignor, which may take several rebalances, with the throughput before and after it.

use super::Turnover;
use crate::model::figures::{plural, rate};
use crate::model::{Name, Wall};
use crate::tuning::RATE_NOISE;

/// Members were added, removed or replaced, or the assignor changed.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Change {
    pub began: Wall,
    pub ended: Wall,
    /// The number of members before and after.
    pub members: (usize, usize),
    pub replaced: usize,
    /// The new assignor.
    pub assignor: Option<Name>,
    /// The records per second that the group read; `None` if that is not known.
    pub before: Option<f64>,
    pub after: Option<f64>,
    /// What is known of why members were replaced.
    pub(crate) turnover: Turnover,
    /// It was made during the incident that is still open, or during one that has come back.
    pub(crate) is_in_open_incident: bool,
    /// It was made shortly before that began, or became critical.
    pub(crate) precedes_open_incident: bool,
}

impl Change {
    /// Whether all members were replaced, and something shows that this was done on purpose.
    pub fn is_deployment(&self) -> bool {
        self.replaces_all() && self.turnover == Turnover::Deliberate
    }

    pub(crate) fn replaces_all(&self) -> bool {
        self.replaced > 0 && self.replaced >= self.members.0.min(self.members.1)
    }

    /// What to call a change that replaced all members.
    pub(crate) fn as_noun(&self) -> &'static str {
        if self.is_deployment() { "the deployment" } else { "the change of all members" }
    }

    pub(crate) fn has_helped(&self) -> bool {
        self.before.zip(self.after).is_some_and(|(before, after)| after > before * (1.0 + 2.0 * RATE_NOISE))
    }

    /// Such as `4 to 6 members`, where `to` is a word or an arrow.
    pub(crate) fn describe(&self, to: &str) -> String {
        let (before, after) = self.members;
        let replaced = match self.replaced {
            0 => None,
            _ if self.is_deployment() => Some("deployment".to_owned()),
            members if self.turnover == Turnover::Deliberate => Some(format!("{} replaced", plural(members, "member"))),
            members => Some(format!("{} left and joined", plural(members, "member"))),
        };
        let count = (before != after).then(|| format!("{before} {to} {}", plural(after, "member")));
        let assignor = self.assignor.as_ref().map(|name| format!("assignor {name}"));
        [replaced, count, assignor].into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    /// Such as `60/s to 90/s`.
    pub(crate) fn effect(&self, to: &str) -> Option<String> {
        Some(format!("{} {to} {}", rate(self.before?), rate(self.after?)))
    }
}
