//! A change of the members or the assignor, which may take several rebalances, with the throughput before and after it.

use super::MemberReplacementCause;
use crate::diagnosis::tuning::RELATIVE_RATE_NOISE;
use crate::model::figures::{plural, rate};
use crate::model::{Name, Wall};

/// A change to a group: members were added, removed or replaced, or the assignor changed.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Change {
    pub began: Wall,
    pub ended: Wall,
    /// The number of members before the change and after it.
    pub members: (usize, usize),
    /// The number of members that left the group and were replaced by a new member.
    pub replaced: usize,
    /// The new assignor; `None` if the assignor did not change.
    pub assignor: Option<Name>,
    /// The group's throughput before the change, in records per second; `None` if not known.
    pub before: Option<f64>,
    /// The group's throughput after the change, in records per second; `None` if not known.
    pub after: Option<f64>,
    /// Whether the members were replaced on purpose, or only joined again.
    pub(crate) member_replacement_cause: MemberReplacementCause,
    /// Whether the change was made during the incident that is open now, which may have been closed and reopened since.
    pub(crate) is_in_open_incident: bool,
    /// Whether the change was made shortly before the open incident began or became critical.
    pub(crate) precedes_open_incident: bool,
    /// Whether the change was made at an unknown time between `began` and `ended`, while the group was not selected.
    pub(crate) was_unwatched: bool,
}

impl Change {
    /// Whether all members were replaced, and there is evidence that someone replaced them on purpose.
    pub fn is_deployment(&self) -> bool {
        self.replaces_all_members() && self.member_replacement_cause == MemberReplacementCause::Deliberate
    }

    pub(crate) fn replaces_all_members(&self) -> bool {
        self.replaced > 0 && self.replaced >= self.members.0.min(self.members.1)
    }

    /// The label for a change that replaced all members: "the deployment" if that was done on purpose, or else "the
    /// change of all members".
    pub(crate) fn full_replacement_label(&self) -> &'static str {
        if self.is_deployment() { "the deployment" } else { "the change of all members" }
    }

    pub(crate) fn has_raised_consume_rate(&self) -> bool {
        self.before.zip(self.after).is_some_and(|(before, after)| after > before * (1.0 + 2.0 * RELATIVE_RATE_NOISE))
    }

    /// Describes the change, such as `4 to 6 members`. `to` is the word or arrow between the two counts.
    pub(crate) fn describe(&self, to: &str) -> String {
        let (before, after) = self.members;
        let replaced = match self.replaced {
            0 => None,
            _ if self.is_deployment() => Some("deployment".to_owned()),
            members if self.member_replacement_cause == MemberReplacementCause::Deliberate => {
                Some(format!("{} replaced", plural(members, "member")))
            }
            members => Some(format!("{} left and joined", plural(members, "member"))),
        };
        let count = (before != after).then(|| format!("{before} {to} {}", plural(after, "member")));
        let assignor = self.assignor.as_ref().map(|name| format!("assignor {name}"));
        // A narrow panel cuts off the end, and a new assignor matters most.
        [assignor, replaced, count].into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    /// The throughput before and after the change, such as `60/s to 90/s`; `None` unless both are known.
    pub(crate) fn describe_consume_rate_change(&self, to: &str) -> Option<String> {
        Some(format!("{} {to} {}", rate(self.before?), rate(self.after?)))
    }
}
