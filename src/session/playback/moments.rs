//! The views of a few moments, for a command that prints them and ends. It needs no timeline and no way back.

use std::collections::BTreeMap;

use super::distant_past::{self, SMALL_PAST_BYTES};
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::View;
use crate::input::recording::Tape;
use crate::model::At;
use crate::model::frame::Frame;

/// What to find on a tape.
pub(crate) struct Query<'a> {
    pub tape: &'a Tape,
    /// It has seen no frame yet.
    pub monitor: &'a Monitor,
    pub moments: &'a [At],
    /// Is told how far the tape was played.
    pub progress: &'a dyn Fn(At),
}

pub(crate) struct Found {
    /// The last view at or before each moment, or else the first of the tape.
    pub views: Vec<View>,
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
        let adjust = &mut |frame: &mut Frame| frame.at().into_iter().for_each(self.progress);
        let first = self.moments.iter().copied().min().unwrap_or_default();
        let mut cursor = distant_past::cross(self.tape, &blank, first, small, adjust);
        let mut views: BTreeMap<At, View> = self.moments.iter().map(|at| (*at, View::default())).collect();
        for (at, view) in &mut views {
            cursor.play_until(self.tape, *at, adjust);
            *view = cursor.monitor.view();
        }
        Found { views: self.moments.iter().map(|at| views[at].clone().unpacked()).collect(), last: cursor.monitor }
    }
}

#[cfg(test)]
mod tests;
