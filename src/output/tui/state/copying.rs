//! What `y` copies. The footer and the key both ask here.

use crate::diagnosis::view::GroupView;
use crate::output::tui::state::{Screen, State, Tab};
use crate::output::wording::plan_effect::shown_plan;
use crate::output::wording::{advice, plan_properties};

/// What is copied instead of the selected name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::output::tui) enum Copied {
    Plan,
    Setting,
    Step,
}

impl Copied {
    pub(in crate::output::tui) fn name(self) -> &'static str {
        match self {
            Self::Plan => "the plan",
            Self::Setting => "the setting",
            Self::Step => "the step",
        }
    }

    pub(in crate::output::tui) fn text(self, group: &GroupView) -> Option<String> {
        if self == Self::Plan { plan_properties::of_shown(group) } else { advice::pasted_commands(group) }
    }
}

impl State {
    pub(in crate::output::tui) fn copied(&self) -> Option<(Copied, &GroupView)> {
        let is_on_list = *self.screen() == Screen::Groups && self.page.is_none() && self.marked.is_empty();
        let (group, is_on_details) = match self.tab() {
            Some((tab @ (Tab::Assignment | Tab::Details), id)) => (self.group(id)?, tab == Tab::Details),
            None if is_on_list => (self.selected_group()?, false),
            _ => return None,
        };
        let copied = if advice::built_in_step(group).is_some() {
            Copied::Setting
        } else if shown_plan(group).is_some() && plan_properties::applicable(group).is_some() {
            Copied::Plan
        } else if is_on_details && advice::has_commands(group) {
            Copied::Step
        } else {
            return None;
        };
        self.is_fresh_group(group).then_some((copied, group))
    }
}
