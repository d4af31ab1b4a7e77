//! The captions of a narrator, as in the demo, and whether the dashboard opens the screens that they are about.

use crate::diagnosis::view::{Breakdown, Caption};
use crate::model::Name;
use crate::output::tui::state::{Page, Screen, State, Tab};

/// What the dashboard does with captions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Narration {
    /// It shows them, and opens the screen that each one is about. A key of the user ends that.
    #[default]
    Followed,
    Shown,
    Hidden,
}

/// What a caption is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(in crate::output::tui) enum Subject {
    /// The list, with this group selected if there is one.
    List(Option<Name>),
    Tab(Tab, Name),
    /// The changes of the topics under all groups.
    Metadata,
    Screen(Screen),
}

impl Subject {
    /// A recording of a later version may name a screen that is unknown here. The list stands in for that.
    fn of(caption: &Caption) -> Self {
        let text = caption.screen.raw();
        match text.split_once(':').map_or((text, None), |(screen, id)| (screen, Some(Name::new(id)))) {
            ("group", Some(id)) => Self::Tab(Tab::Assignment, id),
            ("rebalances", Some(id)) => Self::Tab(Tab::Rebalances, id),
            ("metadata", Some(id)) => Self::Tab(Tab::TopicHash, id),
            ("metadata", None) => Self::Metadata,
            ("problems", _) => Self::Screen(Screen::Problems),
            ("events", _) => Self::Screen(Screen::Events),
            ("brokers", _) => Self::Screen(Screen::By(Breakdown::Brokers)),
            (_, group) => Self::List(group),
        }
    }

    pub(in crate::output::tui) fn group(&self) -> Option<&Name> {
        match self {
            Self::List(group) => group.as_ref(),
            Self::Tab(_, group) => Some(group),
            Self::Metadata | Self::Screen(_) => None,
        }
    }
}

impl State {
    /// The caption on screen. It is shown only while its subject is.
    pub(crate) fn caption(&self) -> Option<&Caption> {
        let is_selected = match self.caption_subject()? {
            Subject::List(Some(id)) => self.groups.selected().is_some_and(|(selected, _)| *selected == id),
            _ => true,
        };
        if is_selected && self.is_on_captioned_screen() { self.view.caption.as_ref() } else { None }
    }

    /// What the newest caption is about, unless captions are hidden.
    pub(in crate::output::tui) fn caption_subject(&self) -> Option<Subject> {
        if self.narration == Narration::Hidden { None } else { self.view.caption.as_ref().map(Subject::of) }
    }

    /// Whether the screen keeps rows for the caption. The list does so for any selected group, or it would jump.
    pub(in crate::output::tui) fn is_on_captioned_screen(&self) -> bool {
        let is_open = |screen: &Screen| self.page.is_none() && self.screen() == screen;
        self.caption_subject().is_some_and(|subject| match &subject {
            Subject::List(group) => {
                is_open(&Screen::Groups) && group.as_ref().is_none_or(|id| self.view.group(id).is_some())
            }
            Subject::Tab(tab, id) => self.tab() == Some((*tab, id)),
            Subject::Metadata => self.page == Some(Page::Metadata(None)),
            Subject::Screen(screen) => is_open(screen),
        })
    }
}
