//! The views of a few moments, for a command that prints them and ends. It needs no timeline and no way back.

use std::collections::{BTreeMap, BTreeSet};

use super::cursor::Cursor;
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
    /// Judges the other groups only if the selected ones may depend on them.
    pub(crate) fn run(&self) -> Found {
        let mut others = BTreeSet::new();
        let (mut views, mut last, need_others) =
            self.play(|id| !others.contains(id) && ((self.is_selected)(id) || !others.insert(id.clone())));
        if need_others && !others.is_empty() {
            (views, last, _) = self.play(|_| true);
        }
        let selected = |at: &At| {
            let view = &views[at];
            let groups = view.groups.iter().filter(|group| !others.contains(&group.id)).map(GroupView::to_unpacked);
            View { groups: groups.collect(), ..view.clone() }
        };
        Found { views: self.moments.iter().map(selected).collect(), others, last }
    }

    /// Also returns the monitor at the end, and whether other groups could change any of the views.
    fn play(&self, mut is_judged: impl FnMut(&Name) -> bool) -> (BTreeMap<At, View>, Monitor, bool) {
        let monitor = self.monitor.clone().packing();
        let (mut cursor, mut need_others) = (Cursor::new(monitor, self.tape.numbers().start), false);
        let mut views: BTreeMap<At, View> = self.moments.iter().map(|at| (*at, View::default())).collect();
        for (at, view) in &mut views {
            cursor.play_until(self.tape, *at, &mut |frame| {
                frame.at().into_iter().for_each(self.progress);
                frame.retain_groups(&mut is_judged);
            });
            *view = cursor.monitor.view();
            need_others |= cursor.monitor.may_depend_on_other_groups();
        }
        (views, cursor.monitor, need_others)
    }
}
