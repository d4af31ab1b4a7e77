//! The tabs of a group's screen. They have no state of their own: each is a screen, a pane or a page about one group.

use crate::model::{Name, Wall};
use crate::output::tui::state::lanes::lanes;
use crate::output::tui::state::{Page, Pane, Screen, State};
use crate::output::wording::{hash_changes, rebalance_causes};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tab {
    Assignment,
    Partitions,
    Rebalances,
    TopicHash,
    Details,
}

impl Tab {
    pub(crate) const ALL: [Self; 5] =
        [Self::Assignment, Self::Partitions, Self::Rebalances, Self::TopicHash, Self::Details];

    /// The tab that is this many to the right, in a circle.
    pub(crate) fn beside(self, by: isize) -> Self {
        Self::ALL[(self as isize + by).rem_euclid(Self::ALL.len() as isize) as usize]
    }
}

impl State {
    /// The tab on screen, and its group.
    pub(in crate::output::tui) fn tab(&self) -> Option<(Tab, &Name)> {
        Some(match (&self.page, self.screen()) {
            (Some(Page::Group(id)), _) => (Tab::Details, id),
            (Some(Page::Metadata(Some(id))), _) => (Tab::TopicHash, id),
            (None, Screen::Group(id)) if self.pane == Pane::Members => (Tab::Assignment, id),
            (None, Screen::Group(id)) => (Tab::Partitions, id),
            (None, Screen::Rebalances(id)) => (Tab::Rebalances, id),
            _ => return None,
        })
    }

    /// Works out what the open tab sums up. That takes a pass over all groups or all rebalances, so it is done for each
    /// view, and not for each frame.
    pub(in crate::output::tui) fn update_tab(&mut self) {
        let group_on = |open| self.tab().filter(|(tab, _)| *tab == open).and_then(|(_, id)| self.group(id));
        let outlook = group_on(Tab::TopicHash).map(|group| hash_changes::outlook(&self.view, group, &self.look));
        let rebalances = group_on(Tab::Rebalances).map(|group| {
            (rebalance_causes::by_cause(group, &self.look), lanes(group, Wall::default(), Wall::default()).len())
        });
        self.hash_outlook = outlook.unwrap_or_default();
        (self.rebalance_causes, self.lane_count) = rebalances.unwrap_or_default();
    }
}
