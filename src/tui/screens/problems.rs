//! The problems: what could not be read, why, and what would help. Failures come first, then missing ACLs. The selected
//! one is below them in full.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::look::theme::Role;
use crate::table::problems::Problems;
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::screens::page;
use crate::tui::state::columns::Table;
use crate::tui::state::{Focus, Freshness, State};
use crate::tui::widgets::table::Listed;
use crate::wording::figures::plural;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let places = layout::problems(state, area);
    if state.problems.is_empty() {
        canvas.paragraph(area, &nothing(state), Style::new());
        return;
    }
    head(canvas, places.tally, state);
    table(state).draw(canvas, places.table);
    page::selected(canvas, places.below, state);
}

/// How many there are of each kind.
fn head(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let gaps = state.view.problems.iter().filter(|problem| problem.is_access_gap()).count();
    let failures = state.view.problems.len() - gaps;
    let (failed, missing) =
        (plural(failures, "failure"), format!("{}: grant them to see everything", plural(gaps, "missing ACL")));
    let mut x = area.x;
    for (words, role) in
        [(failed, Role::Warn), (missing, Role::Accent)].into_iter().filter(|(words, _)| !words.starts_with('0'))
    {
        let style = canvas.look.style(role).add_modifier(Modifier::BOLD);
        x = canvas.put(x, area.y, area.right().saturating_sub(x).min(area.width * area.height), &words, style) + 2;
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
