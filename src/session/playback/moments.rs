//! The views of a few moments, for a command that prints them and ends. It needs no timeline and no way back.

use std::collections::{BTreeMap, BTreeSet};

use super::distant_past::{self, SMALL_PAST_BYTES};
use super::relevance::OnTheirOwn;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::{GroupView, View};
use crate::input::recording::Tape;
use crate::model::frame::Frame;
use crate::model::{At, Name};

/// What to find on a tape.
pub(crate) struct Query<'a> {
    pub tape: &'a Tape,
    /// It has seen no frame yet.
    pub monitor: &'a Monitor,
    pub moments: &'a [At],
    /// `None` selects all groups.
    pub is_selected: Option<&'a dyn Fn(&Name) -> bool>,
    /// Is told how far the tape was played.
    pub progress: &'a dyn Fn(At),
}

pub(crate) struct Found {
    /// The last view at or before each moment, or else the first of the tape. They have only the selected groups.
    pub views: Vec<View>,
    /// The groups that are not selected.
    pub others: BTreeSet<Name>,
    /// The monitor at the latest of the moments.
    pub last: Monitor,
}

impl Query<'_> {
    pub(crate) fn run(&self) -> Found {
        self.run_leaving_out(SMALL_PAST_BYTES)
    }

    /// Leaves out most of a distant past of more than `small` bytes.
    fn run_leaving_out(&self, small: u64) -> Found {
        let blank = self.monitor.clone().with_packed_groups();
        let mut on_their_own = self.is_selected.and_then(|it| OnTheirOwn::at(self.moments, self.tape, &blank, it));
        let mut others = BTreeSet::new();
        let adjust = &mut |frame: &mut Frame| {
            frame.at().into_iter().for_each(self.progress);
            let Some(is_selected) = self.is_selected else { return };
            // Matching a name against the selection is slow, so each of the others is matched once.
            frame.retain_groups(|id| {
                let is_other = others.contains(id) || (!is_selected(id) && others.insert(id.clone()));
                !is_other || on_their_own.is_none()
            });
            if let Some(on_their_own) = &mut on_their_own {
                on_their_own.leave_out_other_topics(frame);
            }
        };
        let first = self.moments.iter().copied().min().unwrap_or_default();
        let mut cursor = distant_past::cross(self.tape, &blank, first, small, adjust);
        let mut views: BTreeMap<At, View> = self.moments.iter().map(|at| (*at, View::default())).collect();
        for (at, view) in &mut views {
            cursor.play_until(self.tape, *at, adjust);
            *view = cursor.monitor.view();
        }
        let selected = |at: &At| {
            let view = &views[at];
            let groups = view.groups.iter().filter(|group| !others.contains(&group.id)).map(GroupView::to_unpacked);
            View { groups: groups.collect(), ..view.clone() }
        };
        Found { views: self.moments.iter().map(selected).collect(), others, last: cursor.monitor }
    }
}

#[cfg(test)]
mod tests;
