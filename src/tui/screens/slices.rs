//! All topics, hosts or brokers, and below them the groups of the selected one.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::look::theme::Role;
use crate::monitor::view::{Breakdown, Slice};
use crate::table::groups::Groups;
use crate::table::slices::{SliceRow, Slices};
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::screens::{groups, tally};
use crate::tui::state::searched::field_of;
use crate::tui::state::{Focus, State};
use crate::tui::widgets::table::Listed;
use crate::wording::breakdown::{concentration, noun};
use crate::wording::figures::plural;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, breakdown: Breakdown) {
    let places = layout::slices(state, area);
    tally::draw(canvas, places.tally, state);
    if state.awaits_slices() {
        return canvas.paragraph(places.table, "Adding up the partitions.", Style::new());
    }
    let (slices, list) = &state.slices;
    if list.is_empty() {
        let what = noun(breakdown);
        let nothing = if list.filter.is_empty() { format!("No {what}s yet.") } else { list.filter.nothing(what) };
        return canvas.paragraph(places.table, &nothing, Style::new());
    }
    if let Some((sentence, is_concentrated)) =
        concentration(breakdown, slices, &state.shared_causes).filter(|_| state.is_fresh())
    {
        let style = if is_concentrated { state.look.style(Role::Warn) } else { Style::new() };
        let place = Rect { y: places.tally.y + 1, height: places.tally.height.saturating_sub(1), ..places.tally };
        canvas.paragraph(place, &sentence, style.add_modifier(Modifier::BOLD));
    }
    table(state, breakdown).draw(canvas, places.table);
    let Some(slice) = state.selected_slice().filter(|_| places.below.height > 2) else { return };
    let title = Rect { height: 1, ..places.below };
    canvas.heading(title, &heading(state, breakdown, slice));
    groups(state).draw(canvas, Rect { y: title.y + 1, height: places.below.height - 1, ..places.below });
}

pub(super) fn table(state: &State, breakdown: Breakdown) -> Listed<'_, Slices> {
    let (slices, list) = &state.slices;
    let row = |index: usize| Some(SliceRow::in_view(slices.get(index)?, breakdown, &state.view));
    let rows = list.visible().filter_map(|(_, index, selected)| Some((row(index)?, state.is_fresh(), selected)));
    let mut table = Listed::new(state, rows).of_list(Focus::Slices, state.slice_sort, state.table());
    table.field = Some(field_of(breakdown));
    table
}

/// The groups of the selected row.
pub(super) fn groups(state: &State) -> Listed<'_, Groups> {
    let rows = usize::from(layout::slices(state, layout::frame(state).body).below.height.saturating_sub(2));
    let mut table = groups::table_of(state, state.slice_groups().take(rows).map(|group| (group, false)));
    table.subject = format!("{:?}", state.table());
    table
}

/// The title above the groups of a slice: `orders: 3 groups`, `broker 2, kafka-2:9092, rack b: 12 groups`.
fn heading(state: &State, breakdown: Breakdown, slice: &Slice) -> String {
    let name = state.look.full(&slice.name);
    let mut words = if breakdown == Breakdown::Brokers { format!("broker {name}") } else { name.into_owned() };
    let node = slice.name.raw().parse().ok().and_then(|id: i32| state.view.cluster.nodes.get(&id));
    if let Some(node) = node.filter(|_| breakdown == Breakdown::Brokers) {
        words = format!("{words}, {}:{}", state.look.full(&node.host), node.port);
        if let Some(rack) = &node.rack {
            words = format!("{words}, rack {}", state.look.full(rack));
        }
    }
    format!("{words}: {}", plural(slice.groups.len(), "group"))
}
