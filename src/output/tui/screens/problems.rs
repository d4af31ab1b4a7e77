//! The problems: what could not be read, why, and what would help. Failures come first, then missing ACLs. The selected
//! one is below them in full.

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::output::table::problems::Problems;
use crate::output::tui::canvas::{Canvas, Panel};
use crate::output::tui::layout;
use crate::output::tui::screens::page;
use crate::output::tui::state::columns::Table;
use crate::output::tui::state::{Focus, Freshness, State};
use crate::output::tui::widgets::table::Listed;
use crate::output::wording::figures::plural;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let (areas, table) = (layout::of_list(state, area), table(state));
    let inner = table.frame(canvas, areas.table, Panel::titled(title(state)), &state.problems);
    if state.problems.is_empty() {
        return canvas.paragraph(inner, &nothing(state), Style::new());
    }
    table.draw(canvas, inner);
    page::selected(canvas, areas.below, state);
}

/// How many there are of each kind.
fn title(state: &State) -> String {
    let gaps = state.view.problems.iter().filter(|problem| problem.is_access_gap()).count();
    let missing = format!("{}: grant them to see everything", plural(gaps, "missing ACL"));
    match (state.view.problems.len() - gaps, gaps) {
        (0, 0) => "Problems".to_owned(),
        (0, _) => missing,
        (failures, 0) => plural(failures, "failure"),
        (failures, _) => format!("{}, and {missing}", plural(failures, "failure")),
    }
}

pub(super) fn table(state: &State) -> Listed<'_, Problems> {
    let rows = state.problems.visible();
    let rows = rows.filter_map(|(_, index, selected)| Some((state.view.problems.get(index)?, true, selected)));
    Listed::new(state, rows).of_list(Focus::Problems, state.problem_sort, Some(Table::Problems))
}

/// Why the table is empty. While data is missing or old, there may be problems that are not known yet.
fn nothing(state: &State) -> String {
    let view = &state.view;
    match state.freshness() {
        _ if !state.filter().is_empty() => return state.filter().nothing("problem"),
        _ if view.listing.is_none() => "Nothing read yet.",
        Freshness::Live | Freshness::Ended if view.progress.all_seen => "No problems.",
        Freshness::Live | Freshness::Ended => "No problems so far. Still reading.",
        _ => "No problems when the cluster was last read.",
    }
    .to_owned()
}
