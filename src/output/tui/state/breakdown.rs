//! The rows by topic, host or broker. They take a pass over every partition, so for a large view another thread adds
//! them up, and the last ones stay on screen until then.

use std::sync::Arc;

use crate::diagnosis::view::{Breakdown, GroupView, Slice, View};
use crate::output::tui::state::{Screen, State};

/// The most partitions that are added up while a key waits.
const INLINE_PARTITIONS: usize = 5000;

/// Where the rows are added up, and how far that is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::output::tui) enum Summing {
    /// There is no other thread, as for a picture.
    Inline,
    Due,
    Running,
    Done,
}

/// A breakdown, and the groups that its rows refer to.
pub(in crate::output::tui) struct Summed {
    breakdown: Breakdown,
    slices: Vec<Slice>,
    groups: Vec<Arc<GroupView>>,
}

impl State {
    /// What the rows of the open breakdown stand for.
    pub(in crate::output::tui) fn breakdown(&self) -> Option<Breakdown> {
        let Screen::By(breakdown) = *self.screen() else { return None };
        Some(breakdown)
    }

    pub(in crate::output::tui) fn has_owners(&self) -> bool {
        self.view.groups.iter().any(|group| group.owning_team().is_some())
    }

    fn sums_inline(&self) -> bool {
        let partitions = || self.view.groups.iter().map(|group| group.partition_count()).sum::<usize>();
        self.summing == Summing::Inline || partitions() <= INLINE_PARTITIONS
    }

    fn set_summing(&mut self, summing: Summing) {
        if self.summing != Summing::Inline {
            self.summing = summing;
        }
    }

    /// Whether the open breakdown still waits for its first rows.
    pub(in crate::output::tui) fn awaits_slices(&self) -> bool {
        self.slices.0.is_empty() && matches!(self.summing, Summing::Due | Summing::Running)
    }

    pub(in crate::output::tui) fn forget_slices(&mut self) {
        self.slices.0.clear();
        self.set_summing(Summing::Due);
    }

    /// Marks the rows as those of an earlier view.
    pub(super) fn outdate_slices(&mut self, earlier: &View) {
        if !matches!(self.screen(), Screen::By(_)) || self.sums_inline() {
            return self.forget_slices();
        }
        renumber(&mut self.slices.0, &earlier.groups, &self.view.groups);
        self.set_summing(Summing::Due);
    }

    /// Adds up the missing rows of a small view.
    pub(super) fn sum_inline(&mut self) {
        if let Some(breakdown) = self.breakdown()
            && self.slices.0.is_empty()
            && self.sums_inline()
        {
            self.slices.0 = self.view.by(breakdown);
            self.set_summing(Summing::Done);
        }
    }

    /// The work for another thread, if any is due. Its result goes to [`Self::take_summed`].
    pub(in crate::output::tui) fn begin_summing(&mut self) -> Option<impl FnOnce() -> Summed + use<>> {
        let (Some(breakdown), Summing::Due) = (self.breakdown(), self.summing) else { return None };
        self.summing = Summing::Running;
        let view = self.view.clone();
        Some(move || Summed { breakdown, slices: view.by(breakdown), groups: view.groups })
    }

    pub(in crate::output::tui) fn take_summed(&mut self, Summed { breakdown, mut slices, groups }: Summed) {
        match self.summing {
            // A smaller view was added up meanwhile.
            Summing::Inline | Summing::Done => return,
            _ if self.breakdown() != Some(breakdown) => return self.forget_slices(),
            Summing::Running => self.summing = Summing::Done,
            Summing::Due => {}
        }
        renumber(&mut slices, &groups, &self.view.groups);
        self.slices.0 = slices;
        self.arrange(true);
    }
}

/// Makes rows refer to the same groups in another view, without those that are gone.
fn renumber(slices: &mut [Slice], from: &[Arc<GroupView>], to: &[Arc<GroupView>]) {
    if from.iter().map(|group| &group.id).eq(to.iter().map(|group| &group.id)) {
        return;
    }
    let indexes: Vec<_> = from.iter().map(|old| to.binary_search_by(|new| new.id.cmp(&old.id)).ok()).collect();
    for slice in slices {
        slice.groups = slice.groups.iter().filter_map(|old| *indexes.get(*old)?).collect();
    }
}
