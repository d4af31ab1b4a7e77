//! The captions of a narrator, as in the demo, and whether the dashboard opens the screens that they are about.

use crate::tui::state::State;
use crate::view::Caption;

/// What the dashboard does with captions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Narration {
    /// It shows them, and opens the screen that each one is about. A key of the user ends that.
    #[default]
    Followed,
    Shown,
    Hidden,
}

impl State {
    /// The caption on screen.
    pub fn caption(&self) -> Option<&Caption> {
        self.view.caption.as_ref().filter(|_| self.narration != Narration::Hidden)
    }
}
