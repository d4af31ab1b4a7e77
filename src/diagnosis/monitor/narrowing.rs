//! Takes the groups that the user did not select out of a recording's frames, as a collector would have left them out.

use std::fmt;
use std::sync::Arc;

use foldhash::HashMap;

use super::Monitor;
use crate::model::Name;

/// Whether a group is selected.
pub(crate) type GroupFilter = Arc<dyn Fn(&Name) -> bool + Send + Sync>;

#[derive(Clone)]
pub(super) struct Narrowing {
    filter: GroupFilter,
    /// Matching a name against globs is slow, so each is matched once.
    is_selected: HashMap<Name, bool>,
}

impl fmt::Debug for Narrowing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.is_selected.fmt(f)
    }
}

impl Narrowing {
    fn selects(&mut self, group: &Name) -> bool {
        if let Some(known) = self.is_selected.get(group) {
            return *known;
        }
        *self.is_selected.entry(group.clone()).or_insert((self.filter)(group))
    }
}

impl Monitor {
    /// Makes a monitor that has seen nothing judge only these groups.
    #[must_use]
    pub(crate) fn judging_only(self, filter: GroupFilter) -> Self {
        Self { narrowing: Some(Narrowing { filter, is_selected: HashMap::default() }), ..self }
    }

    /// The groups that the frames so far have named to a monitor that is [`Self::judging_only`] some.
    pub(crate) fn groups_met(&self) -> impl Iterator<Item = &Name> {
        self.narrowing.iter().flat_map(|narrowing| narrowing.is_selected.keys())
    }

    /// Those of them that it has left out.
    pub(crate) fn groups_left_out(&self) -> impl Iterator<Item = &Name> {
        let all = self.narrowing.iter().flat_map(|narrowing| &narrowing.is_selected);
        all.filter(|(_, is_selected)| !**is_selected).map(|(group, _)| group)
    }

    /// The collector selects by globs, and does not know which owner's rule applies to a group.
    pub(super) fn judges(&mut self, group: &Name) -> bool {
        self.narrowing.as_mut().is_none_or(|it| it.selects(group)) && self.rules.group_passes_owner_filter(group)
    }
}
