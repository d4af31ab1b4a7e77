//! Several clusters below an overview. Each has a whole state of its own, so it opens at once and where it was left.

use std::cmp::Reverse;
use std::sync::Arc;

use crate::diagnosis::rank::Severity;
use crate::diagnosis::view::{GroupHealthCounts, GroupView};
use crate::model::Name;
use crate::output::tui::state::{Freshness, State};

#[derive(Debug)]
pub(in crate::output::tui) struct Clusters {
    /// There is at least one.
    pub states: Vec<State>,
    /// That of the overview. `None` with a single cluster, which has none.
    pub title: Option<Name>,
    /// `None` until the user has chosen one. The worst is selected then.
    pub chosen: Option<usize>,
    /// The selected cluster is on screen, and not the overview.
    pub is_open: bool,
}

/// How a cluster is doing, the worst first. One that cannot be read may be anything, so only a known fault precedes it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::output::tui) enum Condition {
    Critical,
    Unread,
    Warning,
    PartlyUnknown,
    Ok,
}

impl Clusters {
    pub(in crate::output::tui) fn new(mut states: Vec<State>, title: Option<Name>) -> Self {
        for state in &mut states {
            state.overview = if title.is_some() { Overview::Above } else { Overview::None };
        }
        Self { states, is_open: title.is_none(), title, chosen: None }
    }

    /// The indexes of the clusters, the worst first, and otherwise by their names.
    pub(in crate::output::tui) fn order(&self) -> Vec<usize> {
        let mut order: Vec<usize> = (0..self.states.len()).collect();
        order.sort_by_cached_key(|index| self.states[*index].condition());
        order
    }

    pub(in crate::output::tui) fn selected(&self) -> usize {
        self.chosen.or_else(|| self.title.as_ref().and_then(|_| self.order().first().copied())).unwrap_or(0)
    }

    pub(in crate::output::tui) fn state(&self) -> &State {
        &self.states[self.selected()]
    }
}

/// Where a cluster's screens stand to the overview.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::output::tui) enum Overview {
    None,
    Above,
    /// The user has gone back from the list of groups.
    Wanted,
}

impl State {
    /// The counts of its groups, unless they are old or were never read.
    pub(in crate::output::tui) fn current_counts(&self) -> Option<GroupHealthCounts> {
        (self.is_fresh() && self.cluster_problem().is_none() && self.view.listing.is_some()).then_some(self.counts)
    }

    /// Whether groups may be missing from the counts.
    pub(in crate::output::tui) fn lacks_groups(&self) -> bool {
        self.freshness() == Freshness::Connecting
            || !self.view.progress.all_seen
            || self.view.listing.is_none_or(|listing| !listing.complete)
    }

    pub(in crate::output::tui) fn condition(&self) -> Condition {
        match self.current_counts() {
            None => Condition::Unread,
            Some(counts) if counts.critical > 0 => Condition::Critical,
            Some(counts) if counts.warning + counts.dormant.groups > 0 || self.banner().is_some() => Condition::Warning,
            Some(counts) if counts.unknown > 0 || counts.ok + counts.catching_up == 0 || self.lacks_groups() => {
                Condition::PartlyUnknown
            }
            Some(_) => Condition::Ok,
        }
    }

    /// The worst of the groups that are in trouble or unknown.
    pub(in crate::output::tui) fn worst_group(&self) -> Option<&GroupView> {
        let doubtful = |it: &&Arc<GroupView>| {
            it.judgement.severity <= Severity::Warn || it.judgement.severity == Severity::Unknown
        };
        let rank = |it: &&Arc<GroupView>| (it.is_dormant(), it.urgency(), Reverse(it.shown_lag()));
        self.view.groups.iter().filter(doubtful).min_by_key(rank).map(|group| &**group.unpacked())
    }
}
