//! The groups. What the list needs to know of a group is computed once for each [`GroupView`]: with thousands of groups,
//! only those that have changed are looked at again.

use std::cell::OnceCell;
use std::cmp::Ordering;
use std::collections::BTreeSet;
use std::sync::Arc;

use crate::diagnosis::view::{Fold, GroupView, TallyPart};
use crate::model::{At, Name};
use crate::output::table::groups::Groups;
use crate::output::table::notes;
use crate::output::table::sorting::{Sort, SortKey};
use crate::output::tui::state::breakdown::Summing;
use crate::output::tui::state::filter::{self, Filter};
use crate::output::tui::state::ranking::Ranking;

/// What is known of a group until it changes.
#[derive(Debug, Clone, Default)]
struct Known {
    key: SortKey,
    /// The terms of the filter accept it.
    found: bool,
    /// What a filter searches, once one has asked for it.
    texts: OnceCell<Option<Box<str>>>,
    tally: TallyPart,
    has_metadata_news: bool,
    observed_at: Option<At>,
}

impl Known {
    fn new(group: &Arc<GroupView>, key: SortKey, filter: &Filter) -> Self {
        Self {
            key,
            found: filter.finds_in(&**group, || None, &|accepts| notes::any(group, accepts)),
            texts: OnceCell::new(),
            tally: TallyPart::of(group),
            has_metadata_news: group.has_metadata_news(),
            observed_at: group.observed_at(),
        }
    }

    /// See [`filter::texts`].
    fn texts(&self, group: &GroupView) -> Option<&str> {
        self.texts.get_or_init(|| filter::texts(group)).as_deref()
    }
}

/// What is known of each group of the view, and the order of all of them.
#[derive(Debug, Default)]
pub(crate) struct GroupIndex {
    /// In the order of the view.
    known: Vec<Known>,
    /// The indexes of all groups, sorted.
    order: Vec<usize>,
    sort: Sort<Groups>,
    pub(super) ranking: Ranking,
    /// The text of the filter that `found` is about.
    filter: String,
    /// The rows on screen are not those of this index.
    stale: bool,
    /// Groups were replaced since the last view.
    unsorted: bool,
    /// For each folded row, the group in whose place it stands.
    folded_into: Vec<(Name, Fold)>,
}

impl GroupIndex {
    /// The places of all groups in the view, in the order of the groups screen.
    pub(crate) fn order(&self) -> &[usize] {
        &self.order
    }

    /// Takes in the groups of a new view. `before` are those of the last one. Both are sorted by id.
    pub(crate) fn adopt(&mut self, before: &[Arc<GroupView>], groups: &[Arc<GroupView>], filter: &Filter) {
        let same = |(old, new): (&Arc<GroupView>, &Arc<GroupView>)| Arc::ptr_eq(old, new);
        if !std::mem::take(&mut self.unsorted)
            && before.len() == groups.len()
            && self.known.len() == groups.len()
            && before.iter().zip(groups).all(same)
        {
            return;
        }
        self.ranking.outdate();
        let old = std::mem::take(&mut self.known);
        let mut old = before.iter().zip(old).peekable();
        self.known.reserve(groups.len());
        for group in groups {
            while old.next_if(|(before, _)| !Arc::ptr_eq(before, group) && before.id < group.id).is_some() {}
            let unchanged = old.next_if(|(before, _)| Arc::ptr_eq(before, group));
            let known = unchanged.map(|(_, known)| known);
            self.known.push(known.unwrap_or_else(|| Known::new(group, self.ranking.key(group, self.sort), filter)));
        }
        if self.order.len() != groups.len() {
            self.order = (0..groups.len()).collect();
        }
        self.arrange();
    }

    /// Takes in one group ahead of its view.
    pub(crate) fn replace(&mut self, index: usize, group: &Arc<GroupView>, filter: &Filter) {
        if let Some(known) = self.known.get_mut(index) {
            (*known, self.unsorted) = (Known::new(group, self.ranking.key(group, self.sort), filter), true);
        }
    }

    /// Sorts by another column, or in another direction.
    pub(super) fn sort(&mut self, groups: &[Arc<GroupView>], sort: Sort<Groups>, summing: Summing) {
        let before = std::mem::replace(&mut self.sort, sort);
        if sort.by != before.by {
            self.ranking = Ranking::new(sort, summing);
            self.update_keys(groups);
        } else if sort != before {
            self.arrange();
        }
    }

    pub(super) fn update_keys(&mut self, groups: &[Arc<GroupView>]) {
        for (known, group) in self.known.iter_mut().zip(groups) {
            known.key = self.ranking.key(group, self.sort);
        }
        self.arrange();
    }

    /// Gathers what a filter searches, so that the first letter is answered as quickly as the next ones.
    pub(crate) fn prepare_filter(&self, groups: &[Arc<GroupView>]) {
        for (known, group) in self.known.iter().zip(groups) {
            known.texts(group);
        }
    }

    /// Looks for the groups that another filter finds.
    pub(crate) fn filter(&mut self, groups: &[Arc<GroupView>], filter: &Filter) {
        // One new group can change what an ambiguous term means for all the others.
        let is_ambiguous = filter.is_ambiguous();
        if filter.text() == self.filter && !(is_ambiguous && self.stale) {
            return;
        }
        filter.resolve::<GroupView>(&groups.iter().map(Arc::as_ref));
        // A longer word finds fewer groups.
        let narrows = !is_ambiguous && filter.narrows(&self.filter);
        for (known, group) in self.known.iter_mut().zip(groups) {
            known.found = (known.found || !narrows)
                && filter.finds_in(&**group, || known.texts(group), &|accepts| notes::any(group, accepts));
        }
        filter.text().clone_into(&mut self.filter);
        self.stale = true;
    }

    fn arrange(&mut self) {
        let (known, descending) = (&self.known, self.sort.descending());
        // The order from before is nearly right, which makes sorting cheap.
        self.order.sort_by(|a, b| {
            let by_key = match (known.get(*a), known.get(*b)) {
                (Some(a), Some(b)) => a.key.compare(&b.key, descending),
                _ => Ordering::Equal,
            };
            by_key.then(a.cmp(b))
        });
        self.stale = true;
    }

    /// The rows that the filter shows, sorted. Unless the user searches, the groups of each [`Fold`] share the row of
    /// their first.
    pub(crate) fn rows(
        &mut self,
        groups: &[Arc<GroupView>],
        filter: &Filter,
        marked: &BTreeSet<Name>,
    ) -> Vec<(Name, usize)> {
        self.stale = false;
        let shown = |place: usize| {
            let (known, group) = self.known.get(place).zip(groups.get(place))?;
            let accepted = known.found
                && (!filter.only_trouble || known.tally.in_trouble())
                && (!filter.only_marked || marked.contains(&group.id));
            accepted.then(|| (group.id.clone(), place))
        };
        let mut rows: Vec<(Name, usize)> = self.order.iter().filter_map(|place| shown(*place)).collect();
        self.folded_into.clear();
        if !filter.text().is_empty() || filter.only_marked {
            return rows;
        }
        for fold in Fold::ALL {
            let is_folded = |(_, place): &(Name, usize)| groups[*place].fold() == Some(fold);
            if fold.applies_to(rows.iter().filter(|row| is_folded(row)).count())
                && let Some((first, _)) = rows.iter().find(|row| is_folded(row)).cloned()
            {
                rows.retain(|row| row.0 == first || !is_folded(row));
                self.folded_into.push((first, fold));
            }
        }
        rows
    }

    /// The groups that this group's row stands for, if it is a folded one.
    pub(crate) fn fold_in_row(&self, id: &Name) -> Option<Fold> {
        self.folded_into.iter().find(|(first, _)| first == id).map(|(_, fold)| *fold)
    }

    /// Whether the rows may have changed since they were last asked for.
    pub(crate) fn is_stale(&self) -> bool {
        self.stale
    }

    pub(crate) fn tally<'a, T: FromIterator<&'a TallyPart>>(&'a self) -> T {
        self.known.iter().map(|known| &known.tally).collect()
    }

    /// [`GroupView::has_metadata_news`] of each group of the view.
    pub(crate) fn metadata_news(&self) -> impl Iterator<Item = bool> {
        self.known.iter().map(|known| known.has_metadata_news)
    }

    /// When any group was last read.
    pub(crate) fn observed_at(&self) -> Option<At> {
        self.known.iter().filter_map(|known| known.observed_at).max()
    }
}
