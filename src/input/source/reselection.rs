//! Follows a change of the selected groups from the order to the frames, and announces it in them.
//!
//! A collector begins each selection with a hello. It does not say that groups are missing because of the selection, and an
//! older one could not. So the source adds that, or a reader would take those groups for deleted.

use crate::model::frame::{Frame, Stamped};
use crate::model::{At, Problem, Snapshot};

#[derive(Debug, Default)]
pub(super) struct Reselection {
    /// The patterns that the frames are about.
    watched: Vec<String>,
    /// The patterns that a collector was given, until its hello.
    ordered: Option<Vec<String>>,
    changed_at: Option<At>,
    /// The time of the newest frame, and the collector's problems then.
    newest: At,
    problems: Vec<Problem>,
}

impl Reselection {
    pub(super) fn new(watched: Vec<String>) -> Self {
        Self { watched, ..Self::default() }
    }

    /// Whether to order these patterns now. Orders go one at a time, so that each hello answers a known one.
    pub(super) fn is_due(&self, wanted: &[String]) -> bool {
        self.ordered.is_none() && self.watched != wanted
    }

    /// Notes that a collector was given these patterns.
    pub(super) fn expect_hello(&mut self, patterns: &[String]) {
        self.ordered = Some(patterns.to_vec());
    }

    /// The patterns that the frames are about.
    pub(super) fn watched(&self) -> &[String] {
        &self.watched
    }

    /// Takes in a frame, and adds the announcement to its problems. Returns a frame that must follow it.
    pub(super) fn announce_in(&mut self, frame: &mut Frame) -> Option<Frame> {
        self.newest = self.newest.max(frame.at().unwrap_or_default());
        let problems = match frame {
            Frame::Hello(_) => return self.begin_selection(),
            Frame::Full(snapshot) if self.changed_at.is_some() => snapshot.body.problems.get_or_insert_default(),
            Frame::Full(snapshot) | Frame::Partial(snapshot) => snapshot.body.problems.as_mut()?,
            _ => return None,
        };
        self.problems.clone_from(problems);
        problems.extend(self.changed_at.map(Problem::reselection));
        None
    }

    /// The events of the new groups may come before their first snapshot, so a change is announced at once.
    fn begin_selection(&mut self) -> Option<Frame> {
        self.watched = self.ordered.take().filter(|ordered| *ordered != self.watched)?;
        self.changed_at = Some(self.newest);
        let problems = self.problems.iter().cloned().chain([Problem::reselection(self.newest)]).collect();
        let body = Snapshot { problems: Some(problems), ..Snapshot::default() };
        Some(Frame::Partial(Stamped { at: self.newest, body }))
    }
}
