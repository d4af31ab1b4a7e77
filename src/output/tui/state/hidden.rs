//! The groups that the user has put aside with `:watch !name`. The source still reads them, so a recording stays whole, and
//! they come back with their history.

use std::sync::Arc;

use globset::{Glob, GlobMatcher};

use crate::diagnosis::view::{GroupView, View};
use crate::model::Name;
use crate::output::tui::state::State;

#[derive(Debug, Default)]
pub(in crate::output::tui) struct HiddenGroups {
    globs: Vec<GlobMatcher>,
    /// Those of the view on screen.
    groups: Vec<Arc<GroupView>>,
}

impl HiddenGroups {
    pub(in crate::output::tui) fn contains(&self, id: &Name) -> bool {
        self.globs.iter().any(|glob| is_match(glob, id))
    }

    pub(in crate::output::tui) fn count(&self) -> usize {
        self.groups.len()
    }

    pub(super) fn take_from(&mut self, view: &mut View) {
        self.groups = view.groups.extract_if(.., |group| self.contains(&group.id)).collect();
    }
}

/// A name matches itself, whatever special characters it contains.
fn is_match(glob: &GlobMatcher, id: &Name) -> bool {
    glob.is_match(id.raw()) || glob.glob().glob() == id.raw()
}

impl State {
    /// Hides more groups, or with `replace` only these. Call [`arrange`](Self::arrange) to rebuild the rows.
    pub(in crate::output::tui) fn hide(&mut self, globs: &[Glob], replace: bool) {
        if replace {
            self.hidden.globs.clear();
        }
        self.hidden.globs.extend(globs.iter().map(Glob::compile_matcher));
        self.apply_hidden();
    }

    /// Shows a group again, and those that were hidden together with it.
    pub(in crate::output::tui) fn unhide(&mut self, id: &Name) {
        self.hidden.globs.retain(|glob| !is_match(glob, id));
        self.apply_hidden();
    }

    fn apply_hidden(&mut self) {
        let mut view = self.view.clone();
        view.groups.append(&mut self.hidden.groups);
        view.groups.sort_by(|a, b| a.id.cmp(&b.id));
        self.replace_view(view);
    }
}
