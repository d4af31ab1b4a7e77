//! The list of groups, and the selected one below it: which one is in trouble, why, and whether another assignment would
//! help.

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::monitor::view::NO_GROUPS;
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::screens::{group, group_cells, start, tally};
use crate::tui::state::{Freshness, State};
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
    let rows = state.groups.visible();
    let rows = rows.filter_map(|(_, place, selected)| Some((&**state.view.groups.get(place)?.unpacked(), selected)));
    group_cells::draw(canvas, places.table, state, rows);
    if let Some(group) = state.selected_group() {
        group::draw_in(canvas, &places.group, state, group);
    }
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
