//! The last measured capacity of a group's members. It shows only under a backlog, which may be weeks ago, so the state
//! file stores this type: its fields must keep their names and meanings.

use serde::{Deserialize, Serialize};

use super::saved::MemberHash;
use crate::model::{Name, Wall};

/// Rates are in records per second.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct MeasuredCapacity {
    pub at: Wall,
    /// The median of the members that were measured.
    pub median: f32,
    /// The slowest first.
    members: Vec<(MemberHash, f32)>,
    /// The speed of a single partition, if the members could not give one all their capacity.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub partition: Option<f32>,
}

impl MeasuredCapacity {
    /// `None` if no member has a usable capacity.
    pub(crate) fn of<'a>(at: Wall, members: impl Iterator<Item = (&'a Name, f64)>) -> Option<Self> {
        // JSON has no infinity.
        let mut members: Vec<(MemberHash, f32)> =
            members.map(|(id, rate)| (id.into(), rate as f32)).filter(|(_, rate)| rate.is_normal()).collect();
        members.sort_by(|a, b| a.1.total_cmp(&b.1));
        let median = members.get(members.len().checked_sub(1)? / 2)?.1;
        Some(Self { at, median, members, partition: None })
    }

    pub(crate) fn of_member(&self, id: &Name) -> Option<f64> {
        let id = MemberHash::from(id);
        self.members.iter().find(|(known, _)| *known == id).map(|(_, rate)| f64::from(*rate))
    }

    pub(crate) fn of_slowest_member(&self) -> f64 {
        self.members.first().map_or(self.median, |(_, rate)| *rate).into()
    }

    /// A copy with only the slowest members. They limit the headroom, and the others count as the median.
    pub(super) fn with_slowest(&self, count: usize) -> Self {
        Self { members: self.members.iter().take(count).copied().collect(), ..*self }
    }
}
