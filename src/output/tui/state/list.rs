//! A list with a selection. The selection is an identity and not an index, so it survives refreshes and sorting. Until
//! the user selects a row, the first one is selected, whichever that is.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use crate::output::tui::state::filter::Filter;

/// How long the order of the rows stays after the cursor has moved.
const HOLD: Duration = Duration::from_secs(1);

/// Rows with an identity `K`, each with its index in the view.
#[derive(Debug, Clone)]
pub struct List<K> {
    rows: Vec<(K, usize)>,
    selected: Option<K>,
    /// The index of the selected row, or the index that it had before it vanished.
    index: usize,
    /// The first row on screen.
    top: usize,
    /// The number of rows that fit on screen.
    height: usize,
    moved_at: Option<Duration>,
    /// The user has not selected a row, so the first one is selected, whichever that is.
    first: bool,
    pub filter: Filter,
}

/// The operations that work on a list with any kind of rows.
pub(crate) trait AnyList {
    fn filter(&self) -> &Filter;
    fn filter_mut(&mut self) -> &mut Filter;
    /// The number of rows that the filter shows.
    fn shown(&self) -> usize;
    /// Moves the cursor by rows.
    fn step(&mut self, by: isize, now: Duration);
    /// Moves the cursor by screenfuls.
    fn page(&mut self, by: isize, now: Duration);
    /// Moves the cursor to the first or the last row.
    fn end(&mut self, last: bool, now: Duration);
    /// Moves the cursor to a row on screen, counted from the top. Returns false if there is none.
    fn click(&mut self, row: usize, now: Duration) -> bool;
    /// Keeps the selected row selected, even if another one becomes the first.
    fn keep(&mut self);
}

impl<K: Ord + Clone> AnyList for List<K> {
    fn filter(&self) -> &Filter {
        &self.filter
    }

    fn filter_mut(&mut self) -> &mut Filter {
        &mut self.filter
    }

    fn shown(&self) -> usize {
        self.rows.len()
    }

    fn step(&mut self, by: isize, now: Duration) {
        self.moved_at = Some(now);
        self.first = false;
        self.select(self.index.saturating_add_signed(by));
    }

    fn page(&mut self, by: isize, now: Duration) {
        let rows = isize::try_from(self.height.saturating_sub(1).max(1)).unwrap_or(1);
        self.step(by * rows, now);
    }

    fn end(&mut self, last: bool, now: Duration) {
        self.moved_at = Some(now);
        self.first = !last;
        self.select(if last { usize::MAX } else { 0 });
    }

    fn click(&mut self, row: usize, now: Duration) -> bool {
        let there = row < self.window().len();
        if there {
            self.moved_at = Some(now);
            self.first = false;
            self.select(self.top + row);
        }
        there
    }

    fn keep(&mut self) {
        self.first = false;
    }
}

impl<K> Default for List<K> {
    fn default() -> Self {
        Self {
            rows: Vec::new(),
            selected: None,
            index: 0,
            top: 0,
            height: 1,
            moved_at: None,
            first: true,
            filter: Filter::default(),
        }
    }
}

impl<K: Ord + Clone> List<K> {
    pub(crate) fn len(&self) -> usize {
        self.rows.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    /// The identity of the selected row, and its index in the view.
    pub(crate) fn selected(&self) -> Option<&(K, usize)> {
        self.rows.get(self.index)
    }

    /// The index of the selected row.
    pub(crate) fn index(&self) -> usize {
        self.index
    }

    /// The indexes of the rows on screen.
    pub(in crate::output::tui) fn window(&self) -> Range<usize> {
        self.top..(self.top + self.height).min(self.rows.len()).max(self.top)
    }

    /// The rows on screen: the identity, the index in the view, and whether the row is selected.
    pub(crate) fn visible(&self) -> impl Iterator<Item = (&K, usize, bool)> {
        let window = self.window();
        let rows = self.rows.get(window.clone()).unwrap_or_default();
        rows.iter().zip(window).map(|((key, place), index)| (key, *place, index == self.index))
    }

    /// The index in the view of each row, from the top.
    pub(in crate::output::tui) fn indexes(&self) -> impl DoubleEndedIterator<Item = usize> + ExactSizeIterator {
        self.rows.iter().map(|(_, index)| *index)
    }

    /// The rows after the selected one, and then from the top up to it.
    pub(in crate::output::tui) fn others_in_turn(&self) -> impl DoubleEndedIterator<Item = &(K, usize)> {
        self.rows.iter().skip(self.index + 1).chain(self.rows.iter().take(self.index))
    }

    /// Whether the order must not change, because the cursor has just moved.
    pub(crate) fn holds(&self, now: Duration) -> bool {
        self.moved_at.is_some_and(|moved| now < moved + HOLD)
    }

    /// Replaces the rows. With `hold`, rows that were there before keep their order on screen.
    pub(crate) fn replace(&mut self, sorted: Vec<(K, usize)>, hold: bool) {
        if !hold || self.rows.is_empty() {
            self.rows = sorted;
        } else if !self.has_same_rows(&sorted) {
            let mut places: BTreeMap<&K, usize> = sorted.iter().map(|(key, place)| (key, *place)).collect();
            let kept = std::mem::take(&mut self.rows);
            let kept = kept.into_iter().filter_map(|(key, _)| places.remove(&key).map(|place| (key, place)));
            let mut rows: Vec<(K, usize)> = kept.collect();
            rows.extend(sorted.iter().filter(|(key, _)| places.contains_key(key)).cloned());
            self.rows = rows;
        }
        let found = self.selected.as_ref().and_then(|selected| self.rows.iter().position(|(key, _)| key == selected));
        let index = if self.first { 0 } else { found.unwrap_or(self.index) };
        // The list follows a row that moves only as far as it must, because the rows above are worse.
        if index != self.index {
            self.top = 0;
        }
        self.select(index);
    }

    /// Whether these are its rows, with the same indexes in the view, in any order.
    fn has_same_rows(&self, rows: &[(K, usize)]) -> bool {
        let keys: foldhash::HashMap<usize, &K> = rows.iter().map(|(key, index)| (*index, key)).collect();
        self.rows.len() == rows.len() && self.rows.iter().all(|(key, index)| keys.get(index) == Some(&key))
    }

    pub(in crate::output::tui) fn contains(&self, key: &K) -> bool {
        self.rows.iter().any(|(known, _)| known == key)
    }

    /// Selects the row with this identity, or the first row if there is none.
    pub(crate) fn select_key(&mut self, key: &K) {
        self.first = false;
        self.select(self.rows.iter().position(|(known, _)| known == key).unwrap_or(0));
    }

    /// Sets the number of rows that fit on screen. New room shows the rows above first, which are worse.
    pub(crate) fn fit(&mut self, height: usize) {
        self.top = self.top.saturating_sub(height.saturating_sub(self.height));
        self.height = height.max(1);
        self.scroll();
    }

    fn select(&mut self, index: usize) {
        self.index = index.min(self.rows.len().saturating_sub(1));
        if let Some((key, _)) = self.rows.get(self.index) {
            self.selected = Some(key.clone());
        }
        self.scroll();
    }

    /// Scrolls so that the selected row is on screen and no space is wasted.
    fn scroll(&mut self) {
        let lowest = (self.index + 1).saturating_sub(self.height);
        self.top = self.top.clamp(lowest, self.index.max(lowest));
        self.top = self.top.min(self.rows.len().saturating_sub(self.height));
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const T: Duration = Duration::ZERO;

    fn rows(keys: &str) -> Vec<(char, usize)> {
        keys.chars().enumerate().map(|(place, key)| (key, place)).collect()
    }

    fn shown(list: &List<char>) -> String {
        list.rows.iter().map(|(key, _)| *key).collect()
    }

    #[test]
    fn the_selection_is_an_identity() {
        let mut list = List::default();
        list.replace(rows("abc"), false);
        list.step(1, T);
        list.replace(rows("xcab"), false);
        assert_eq!(list.selected(), Some(&('b', 3)));
        list.replace(rows("xca"), false);
        assert_eq!(list.selected().map(|row| row.0), Some('a'), "the row that took its place");
        list.replace(rows(""), false);
        assert_eq!(list.selected(), None);
        list.replace(rows("xca"), false);
        assert_eq!(list.selected().map(|row| row.0), Some('a'), "it comes back");
    }

    #[test]
    fn until_a_row_is_chosen_the_first_is_selected() {
        let mut list = List::default();
        list.replace(rows("abc"), false);
        list.replace(rows("cab"), false);
        assert_eq!(list.selected(), Some(&('c', 0)));
        list.keep();
        list.replace(rows("abc"), false);
        assert_eq!(list.selected(), Some(&('c', 2)), "it was opened");
        list.end(false, T);
        list.replace(rows("bca"), false);
        assert_eq!(list.selected(), Some(&('b', 0)), "back to the first");
    }

    #[test]
    fn the_order_holds_while_the_cursor_moves() {
        let mut list = List::default();
        list.replace(rows("abcd"), false);
        list.step(1, T);
        assert!(list.holds(Duration::from_millis(999)) && !list.holds(Duration::from_secs(1)));
        list.replace(rows("edcb"), true);
        assert_eq!(shown(&list), "bcde");
        assert_eq!(list.selected(), Some(&('b', 3)));
        list.replace(rows("edcb"), false);
        assert_eq!(shown(&list), "edcb");
    }

    #[test]
    fn the_list_scrolls_back_when_the_selected_row_returns() {
        let mut list = List::default();
        list.replace(rows("abcdef"), false);
        list.fit(3);
        list.step(2, T);
        list.replace(rows("abdefc"), false);
        assert_eq!(list.window(), 3..6);
        list.replace(rows("abcdef"), false);
        assert_eq!(list.window(), 0..3);
    }

    proptest! {
        #[test]
        fn the_selected_row_is_always_on_screen(
            steps in proptest::collection::vec((-50isize..50, 0usize..40, 0usize..30), 1..20)
        ) {
            let mut list = List::default();
            for (by, len, height) in steps {
                list.replace((0..len).map(|key| (key, key)).collect(), by % 2 == 0);
                list.fit(height);
                list.step(by, T);
                let visible: Vec<_> = list.visible().collect();
                prop_assert_eq!(visible.iter().filter(|row| row.2).count(), usize::from(len > 0));
                prop_assert_eq!(visible.len(), height.max(1).min(len));
            }
        }
    }
}
