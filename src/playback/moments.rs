//! The views of a few moments, for a command that prints them and ends. It needs no timeline and no way back.

use std::collections::{BTreeMap, BTreeSet};

use super::distant_past::{self, SMALL_PAST_BYTES};
use crate::frame::Frame;
use crate::model::{At, Name};
use crate::monitor::Monitor;
use crate::monitor::view::{GroupView, View};
use crate::recording::Tape;

/// What to find on a tape.
pub(crate) struct Query<'a> {
    pub tape: &'a Tape,
    /// It has seen no frame yet.
    pub monitor: &'a Monitor,
    pub moments: &'a [At],
    pub is_selected: &'a dyn Fn(&Name) -> bool,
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

    /// Leaves out most of a distant past of more than `small` bytes. Judges the other groups only if the selected ones may
    /// depend on them.
    fn run_leaving_out(&self, small: u64) -> Found {
        let mut others = BTreeSet::new();
        let (mut views, mut last, need_others) =
            self.play(small, |id| !others.contains(id) && ((self.is_selected)(id) || !others.insert(id.clone())));
        if need_others && !others.is_empty() {
            (views, last, _) = self.play(small, |_| true);
        }
        let selected = |at: &At| {
            let view = &views[at];
            let groups = view.groups.iter().filter(|group| !others.contains(&group.id)).map(GroupView::to_unpacked);
            View { groups: groups.collect(), ..view.clone() }
        };
        Found { views: self.moments.iter().map(selected).collect(), others, last }
    }

    /// Also returns the monitor at the end, and whether other groups could change any of the views.
    fn play(&self, small: u64, mut is_judged: impl FnMut(&Name) -> bool) -> (BTreeMap<At, View>, Monitor, bool) {
        let (monitor, mut need_others) = (self.monitor.clone().packing(), false);
        let adjust = &mut |frame: &mut Frame| {
            frame.at().into_iter().for_each(self.progress);
            frame.retain_groups(&mut is_judged);
        };
        let first = self.moments.iter().copied().min().unwrap_or_default();
        let mut cursor = distant_past::cross(self.tape, &monitor, first, small, adjust);
        let mut views: BTreeMap<At, View> = self.moments.iter().map(|at| (*at, View::default())).collect();
        for (at, view) in &mut views {
            cursor.play_until(self.tape, *at, adjust);
            *view = cursor.monitor.view();
            need_others |= cursor.monitor.may_depend_on_other_groups();
        }
        (views, cursor.monitor, need_others)
    }
}

#[cfg(test)]
mod tests;
