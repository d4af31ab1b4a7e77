//! Moving the cursor in the focused list, or scrolling the open page.

use crate::output::tui::state::State;

/// Moves by rows or lines.
pub(crate) fn step(state: &mut State, by: isize) {
    if state.page.is_some() {
        state.page_top = state.page_top.saturating_add_signed(by);
        return;
    }
    let now = state.now;
    state.focused_list_mut().step(by, now);
}

/// Moves by screenfuls.
pub(crate) fn page(state: &mut State, by: isize) {
    if state.page.is_some() {
        let rows = isize::try_from(state.page_rows.max(1)).unwrap_or(1);
        return step(state, by * rows);
    }
    let now = state.now;
    state.focused_list_mut().page(by, now);
}

/// Moves to the first or the last row or line.
pub(crate) fn end(state: &mut State, last: bool) {
    if state.page.is_some() {
        // Fitting the page to the screen limits this to its last line.
        state.page_top = if last { usize::MAX } else { 0 };
        return;
    }
    let now = state.now;
    state.focused_list_mut().end(last, now);
}
