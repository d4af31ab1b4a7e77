//! The sort keys of groups. Sorting by gain needs the plan of every group, so another thread computes those keys, and
//! the last ones count until then.

use std::collections::BTreeMap;

use crate::diagnosis::view::GroupView;
use crate::model::Name;
use crate::output::table::groups::{GroupRow, Groups, PLAN_COLUMN};
use crate::output::table::sorting::{Sort, SortKey};
use crate::output::tui::state::State;
use crate::output::tui::state::breakdown::Summing;

const WAITING: &str = "making the plans to sort by ...";

/// The sort key of each group.
pub(in crate::output::tui) type Ranked = BTreeMap<Name, SortKey>;

/// Where the keys come from.
#[derive(Debug, Default)]
pub(super) enum Ranking {
    #[default]
    Inline,
    Deferred {
        keys: Ranked,
        /// Groups have changed since the last work began.
        is_due: bool,
    },
}

impl Ranking {
    pub(super) fn new(sort: Sort<Groups>, summing: Summing) -> Self {
        let is_deferred = sort.column().name == PLAN_COLUMN && summing != Summing::Inline;
        if is_deferred { Self::Deferred { keys: Ranked::new(), is_due: true } } else { Self::Inline }
    }

    pub(super) fn key(&self, group: &GroupView, sort: Sort<Groups>) -> SortKey {
        match self {
            Self::Inline => sort.key(GroupRow::of(group)),
            Self::Deferred { keys, .. } => keys.get(&group.id).cloned().unwrap_or_default(),
        }
    }

    pub(super) fn outdate(&mut self) {
        if let Self::Deferred { is_due, .. } = self {
            *is_due = true;
        }
    }
}

impl State {
    /// The work for another thread, if any is due. Its result goes to [`Self::take_ranked`].
    pub(in crate::output::tui) fn begin_ranking(&mut self) -> Option<impl FnOnce() -> Ranked + use<>> {
        let Ranking::Deferred { is_due: is_due @ true, keys } = &mut self.index.ranking else { return None };
        *is_due = false;
        if keys.is_empty() {
            self.say(WAITING);
        }
        let (groups, sort) = (self.view.groups.clone(), self.group_sort);
        Some(move || groups.into_iter().map(|group| (group.id.clone(), sort.key(GroupRow::of(&group)))).collect())
    }

    pub(in crate::output::tui) fn take_ranked(&mut self, ranked: Ranked) {
        self.message.take_if(|(text, _)| text == WAITING);
        let Ranking::Deferred { keys, .. } = &mut self.index.ranking else { return };
        *keys = ranked;
        self.index.update_keys(&self.view.groups);
        self.arrange(true);
    }
}
