//! The list of groups, and the selected one below it: which one is in trouble, why, and whether another assignment would
//! help.

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::monitor::view::{GroupView, NO_GROUPS};
use crate::table::groups::{GroupRow, Groups, listed};
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::screens::{group, start, tally};
use crate::tui::state::columns::Table;
use crate::tui::state::filter::Field;
use crate::tui::state::{Focus, Freshness, State};
use crate::tui::widgets::table::Listed;
use crate::wording::selection::{NO_READERS, suggestion};

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let places = layout::groups(state, area);
    if state.freshness() == Freshness::Connecting && state.groups.is_empty() {
        return start::draw(canvas, area, state);
    }
    tally::draw(canvas, places.tally, state);
    if state.groups.is_empty() {
        let below = Rect { y: places.table.y + 1, height: places.table.height.saturating_sub(1), ..area };
        canvas.paragraph(below, &nothing(state), Style::new());
        return;
    }
    table(state).draw(canvas, places.table);
    if let Some(group) = state.selected_group() {
        group::draw_in(canvas, &places.group, state, group);
    }
}

pub(super) fn table(state: &State) -> Listed<'_, Groups> {
    let rows = state.groups.visible();
    table_of(state, rows.filter_map(|(_, index, selected)| Some((listed(state.view.groups.get(index)?), selected))))
}

/// A table of these groups, each with whether it is selected.
pub(super) fn table_of<'a>(
    state: &'a State,
    groups: impl Iterator<Item = (&'a GroupView, bool)>,
) -> Listed<'a, Groups> {
    let row = |(group, is_selected): (&'a GroupView, bool)| {
        let (is_marked, has_metadata_news) = (state.marked.contains(&group.id), state.has_metadata_news(group));
        (GroupRow { is_marked, has_metadata_news, ..GroupRow::of(group) }, state.is_fresh_group(group), is_selected)
    };
    let mut table = Listed::new(state, groups.map(row)).of_list(Focus::Groups, state.group_sort, Some(Table::Groups));
    table.field = Some(Field::Group);
    table
}

/// Why the table is empty.
fn nothing(state: &State) -> String {
    if !state.filter().is_empty() {
        return state.filter().nothing("group");
    }
    match state.view.listing {
        None => "Nothing read yet.".to_owned(),
        Some(listing) if !listing.complete => {
            "No group matches the selection yet. The list of groups is incomplete; 3 shows why.".to_owned()
        }
        Some(listing) if listing.total > 0 => match suggestion(&state.view) {
            Some(near) => format!("No group matches --group; {near}"),
            None if state.selects_topics => NO_READERS.to_owned(),
            None => "No group matches --group and --exclude-group.".to_owned(),
        },
        Some(_) => NO_GROUPS.to_owned(),
    }
}
