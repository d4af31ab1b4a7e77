//! What is selected on the screen.

use crate::diagnosis::view::{GroupView, Slice};
use crate::output::table::groups::listed;
use crate::output::tui::state::event_rows::EventKey;
use crate::output::tui::state::{Focus, Page, Screen, State};

impl State {
    /// The selected group in the list of groups.
    pub(crate) fn selected_group(&self) -> Option<&GroupView> {
        let (_, index) = self.groups.selected()?;
        Some(self.with_answer(self.view.groups.get(*index)?.unpacked()))
    }

    /// The group whose members and partitions are on screen: the open one, or the selected one on the groups screen.
    pub(crate) fn shown_group(&self) -> Option<&GroupView> {
        if *self.screen() == Screen::Groups { self.selected_group() } else { self.open_group() }
    }

    /// Whether any group has idle members, a storm of rebalances, or a change of its topics.
    pub(in crate::output::tui) fn has_highlights(&self) -> bool {
        self.counts.idle_members + self.counts.groups_in_rebalance_storm > 0
            || self.groups_with_metadata_news().next().is_some()
    }

    /// Moves the cursor to the next such group, or to the one before.
    pub(in crate::output::tui) fn select_highlighted(&mut self, is_forward: bool) {
        let found = {
            let groups = self.groups.others_in_turn().filter_map(|(_, index)| self.view.groups.get(*index));
            let mut ids = groups.filter(|group| group.is_highlighted()).map(|group| group.id.clone());
            if is_forward { ids.next() } else { ids.next_back() }
        };
        match found {
            Some(id) => self.groups.select_key(&id),
            None => self.say("no other group has idle members, a storm or a changed topic"),
        }
    }

    /// The selected row of the open breakdown.
    pub(crate) fn selected_slice(&self) -> Option<&Slice> {
        self.slices.1.selected().and_then(|(_, place)| self.slices.0.get(*place))
    }

    /// The groups of the selected slice, in the order of the groups screen.
    pub(crate) fn slice_groups(&self) -> impl Iterator<Item = &GroupView> {
        let places = self.selected_slice().map_or_default(|slice| slice.groups.as_slice());
        let ordered = self.index.order().iter().filter(|place| places.binary_search(place).is_ok());
        ordered.filter_map(|place| self.view.groups.get(*place)).map(listed)
    }

    /// The selected event.
    pub(crate) fn selected_event(&self) -> Option<&EventKey> {
        match self.focused() {
            Focus::Rebalances => self.rebalances.selected().map(|((key, _), _)| key),
            Focus::Events => self.events.selected().map(|(key, _)| key),
            Focus::Groups | Focus::Slices | Focus::Members | Focus::Partitions | Focus::Problems => None,
        }
    }

    /// The detail page of the selected row.
    pub(crate) fn selected_page(&self) -> Option<Page> {
        let group = || self.open_group_id().cloned();
        match self.focused() {
            Focus::Groups => self.groups.selected().map(|(id, _)| Page::Group(id.clone())),
            Focus::Slices => None,
            Focus::Members => self.members.selected().and_then(|(id, _)| Some(Page::Member(group()?, id.clone()))),
            Focus::Partitions => {
                let selected = self.partitions.selected();
                selected.and_then(|((topic, number), _)| Some(Page::Partition(group()?, topic.clone(), *number)))
            }
            Focus::Problems => self.problems.selected().map(|(key, _)| Page::Problem(key.clone())),
            Focus::Rebalances | Focus::Events => self.selected_event().cloned().map(Page::Event),
        }
    }
}
