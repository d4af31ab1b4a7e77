//! The rows of every list: rebuilt when the view, a filter or an order changes.

use std::sync::Arc;

use crate::diagnosis::rank::Severity;
use crate::diagnosis::view::{Fold, GroupView, View};
use crate::model::{Name, Problem};
use crate::output::table::slices::SliceRow;
use crate::output::tui::state::filter::Filter;
use crate::output::tui::state::list::List;
use crate::output::tui::state::{Screen, State, event_rows};
use crate::output::wording::folded;
use crate::output::wording::selection::may_read_selected_topics;

impl State {
    /// Replaces the view. Call [`arrange`](Self::arrange) to rebuild the rows.
    pub(in crate::output::tui) fn replace_view(&mut self, mut view: View) {
        view.groups.retain(|group| !self.selects_topics || may_read_selected_topics(group));
        self.hidden.take_from(&mut view);
        self.index.adopt(&self.view.groups, &view.groups, &self.groups.filter);
        let earlier = std::mem::replace(&mut self.view, view);
        self.outdate_slices(&earlier);
        (self.tally, self.counts, self.fresh_counts) = (self.index.tally(), self.index.tally(), self.index.tally());
        self.shared_causes = self.view.shared_causes();
        self.newest = self.index.observed_at().max(self.view.listed_at());
    }

    /// Takes groups of the next view ahead of it, which frees their old versions. Nothing on screen changes: the visible
    /// groups, the order and the totals wait for the view.
    pub(in crate::output::tui) fn replace_off_screen(&mut self, groups: Vec<Arc<GroupView>>) {
        let lists_groups = matches!(self.screen(), Screen::Groups | Screen::Group(_) | Screen::By(_));
        if self.paused || self.travel.moment.is_some() || !lists_groups {
            return;
        }
        for group in groups {
            let is_visible = self.shown.as_ref() == Some(&group.id) || self.on_screen.binary_search(&group.id).is_ok();
            if !is_visible && let Ok(index) = self.view.groups.binary_search_by(|known| known.id.cmp(&group.id)) {
                self.index.replace(index, &group, &self.groups.filter);
                self.view.groups[index] = group;
            }
        }
    }

    /// Rebuilds and sorts the rows of every list on screen. The caller fits them to the screen.
    ///
    /// With `hold`, rows that were there before keep their order while the cursor moves or a prompt is open.
    pub(in crate::output::tui) fn arrange(&mut self, hold: bool) {
        let (now, prompted) = (self.now, self.prompt.is_some());
        let holds = |holds: bool| hold && (holds || prompted);
        let hold_groups = holds(self.groups.holds(now));
        self.index.sort(&self.view.groups, self.group_sort, self.summing);
        self.index.filter(&self.view.groups, &self.groups.filter);
        // With thousands of groups, most polls change none of the rows.
        if !hold || self.held || self.groups.filter.only_marked || self.index.is_stale() {
            let rows = self.index.rows(&self.view.groups, &self.groups.filter, &self.marked);
            self.groups.replace(rows, hold_groups);
        }
        let is_critical =
            |index: usize| self.view.groups.get(index).is_some_and(|it| it.judgement.severity == Severity::Critical);
        self.critical_rows =
            (0..).zip(self.groups.indexes()).filter_map(|(row, index)| is_critical(index).then_some(row)).collect();
        // A group that appears later must not take the cursor from the user.
        if let Some(id) = self.start_at.take_if(|id| self.view.progress.all_seen || self.view.group(id).is_some())
            && self.view.group(&id).is_some()
        {
            self.unfold_if_hidden(&id);
            self.groups.select_key(&id);
        }
        let hold_members = holds(self.members.holds(now));
        let hold_partitions = holds(self.partitions.holds(now));
        self.arrange_shown(hold_members, hold_partitions);
        let mut hold_slices = false;
        self.sum_inline();
        match self.screens.last() {
            Some(&Screen::By(breakdown)) if !self.awaits_slices() => {
                let (all, list) = &mut self.slices;
                hold_slices = holds(list.holds(now));
                list.filter.resolve::<(_, _)>(&all.iter().map(|slice| (breakdown, slice)));
                let rows = all.iter().enumerate().filter(|(_, slice)| list.filter.accepts(&(breakdown, *slice)));
                let rows =
                    rows.map(|(index, it)| ((it.name.clone(), index), SliceRow::in_view(it, breakdown, &self.view)));
                list.replace(self.slice_sort.sorted(rows), hold_slices);
            }
            Some(Screen::Rebalances(_)) => {
                let (sort, filter) = (self.rebalance_sort, &self.rebalances.filter);
                let lines = self.open_group().map(|group| event_rows::lines(group, &self.expanded, sort, filter));
                self.rebalances.replace(lines.unwrap_or_default(), false);
            }
            Some(Screen::Problems) => {
                self.problems.filter.resolve::<Problem>(&self.view.problems.iter());
                let rows = self.view.problems.iter().enumerate().filter(|(_, it)| self.problems.filter.accepts(*it));
                let mut rows: Vec<_> =
                    rows.map(|(index, it)| (((it.scope.clone(), it.missing.clone()), index), it)).collect();
                rows.sort_by(|(a, _), (b, _)| a.cmp(b));
                self.problems.replace(self.problem_sort.sorted(rows.into_iter()), false);
            }
            Some(Screen::Events) => {
                let (rows, series) = event_rows::feed(&self.view, self.event_sort, &self.events.filter);
                self.event_series = series;
                self.events.replace(rows, false);
            }
            _ => {}
        }
        self.held = hold_groups || hold_members || hold_partitions || hold_slices;
    }

    /// Lists the groups of a folded row with a filter for them, which Esc clears.
    pub(in crate::output::tui) fn unfold(&mut self, fold: Fold) {
        self.groups.filter = Filter::new(folded::label(fold));
        self.arrange(false);
    }

    /// Gives a group a row of its own, if it shares one.
    pub(in crate::output::tui) fn unfold_if_hidden(&mut self, id: &Name) {
        if let Some(fold) = self.view.group(id).and_then(|group| group.fold())
            && (!self.groups.contains(id) || self.index.fold_in_row(id).is_some())
        {
            self.unfold(fold);
        }
    }

    /// Shows the members and partitions of the newly selected group.
    pub(in crate::output::tui) fn follow_selection(&mut self) {
        let shown = self.shown_group().map(|group| group.id.clone());
        if shown != self.shown {
            self.shown = shown;
            if *self.screen() == Screen::Groups {
                (self.members, self.partitions) = (List::default(), List::default());
                self.ask_anew();
            }
            self.arrange_shown(false, false);
        }
    }
}
