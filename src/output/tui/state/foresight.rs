//! The what-if question about topics and brokers, with its answer. The monitor computes the answer.

use crate::diagnosis::monitor::metadata::what_if;
use crate::metadata::edit::{Edit, edits};
use crate::metadata::what_if::{EditError, Foresight};
use crate::output::tui::state::{Page, State};

/// A question, and what the view answers.
#[derive(Debug)]
pub(crate) struct Foreseen {
    pub edits: Vec<Edit>,
    pub answer: Result<Foresight, EditError>,
}

impl State {
    /// Asks what these changes would do, such as `partitions:orders=+4 rack:3=c`. Returns an error if they are none, or
    /// if they make no sense for this cluster.
    pub(in crate::output::tui) fn foresee(&mut self, text: &str) -> Result<(), String> {
        let edits = edits(text)?;
        let answer = what_if(&self.view, &edits).map_err(|error| error.to_string())?;
        self.foreseen = Some(Foreseen { edits, answer: Ok(answer) });
        Ok(())
    }

    /// Answers the question on screen again from the newest data.
    pub(in crate::output::tui) fn foresee_again(&mut self) {
        if let Some(foreseen) = self.foreseen.as_mut().filter(|_| self.page == Some(Page::WhatIf)) {
            foreseen.answer = what_if(&self.view, &foreseen.edits);
        }
    }
}
