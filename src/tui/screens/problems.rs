//! The problems: what could not be read, why, and what would help. Failures come first, then missing ACLs. The selected
//! one is below them in full.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;

use crate::look::text;
use crate::look::theme::Role;
use crate::model::Problem;
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::screens::page;
use crate::tui::state::columns::{Table, TableColumn};
use crate::tui::state::rows::problems::ProblemColumn;
use crate::tui::state::{Freshness, State};
use crate::tui::widgets::table::{self, Column, Fit, cell};
use crate::wording::figures::{duration, plural};

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let places = layout::problems(state, area);
    if state.problems.is_empty() {
        canvas.paragraph(area, &nothing(state), Style::new());
        return;
    }
    head(canvas, places.tally, state);
    let columns = columns(state, places.table.width).columns;
    table::head(canvas, places.table, &columns, state.columns.choosing);
    for ((problem, selected), y) in visible(state).zip(places.table.y + 1..places.table.bottom()) {
        table::row(canvas, (area.x, y), &columns, |id, width| content(state, problem, id, usize::from(width)));
        table::mark(canvas, Rect { y, height: 1, ..area }, &columns, &ProblemColumn::Scope, (selected, true));
    }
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

/// The problems on screen, and whether each is selected.
fn visible(state: &State) -> impl Iterator<Item = (&Problem, bool)> {
    let visible = state.problems.visible();
    visible.filter_map(|(_, place, selected)| Some((state.view.problems.get(place)?, selected)))
}

/// The widths that the rows on screen need, by the names of columns.
pub(super) fn needed(state: &State) -> Vec<(&'static str, u16)> {
    let longest = |of: &dyn Fn(&Problem) -> usize| visible(state).map(|(problem, _)| of(problem)).max().unwrap_or(0);
    let scope = longest(&|problem| text::width(&problem.scope.to_string()));
    let cause = longest(&|problem| text::width(&problem.cause.safe()));
    vec![
        (ProblemColumn::Scope.spec().name, scope.min(40) as u16),
        (ProblemColumn::Cause.spec().name, cause.min(200) as u16),
    ]
}

pub(super) fn columns(state: &State, width: u16) -> Fit<ProblemColumn> {
    let needs = |column: ProblemColumn| state.widths.of(Table::Problems, column.spec().name);
    let column = |id, width| Column::new(id, state.problem_sort, width);
    let ranked = vec![
        column(ProblemColumn::Kind, 7),
        column(ProblemColumn::Scope, needs(ProblemColumn::Scope).max(6)).or(16).stays(),
        column(ProblemColumn::Cause, needs(ProblemColumn::Cause).max(16)).or(16),
        column(ProblemColumn::Remedy, 200).or(16),
        column(ProblemColumn::Missing, 14).or(12),
        column(ProblemColumn::Since, 6),
    ];
    table::fit(ranked, Table::Problems, &state.columns, width)
}

fn content(state: &State, problem: &Problem, id: ProblemColumn, width: usize) -> Line<'static> {
    let look = &state.look;
    let ellipsis = look.glyphs().ellipsis;
    let cut = |text: &str| text::head(&look.text(text), width, ellipsis).into_owned();
    let plain = Style::new();
    match id {
        ProblemColumn::Kind if problem.is_access_gap() => cell("access", look.style(Role::Accent)),
        ProblemColumn::Kind => cell("failure", look.style(Role::Warn)),
        ProblemColumn::Since => cell(duration(state.since(problem.since)), look.style(Role::Muted)),
        ProblemColumn::Scope => {
            cell(text::shorten(&look.text(&problem.scope.to_string()), width, ellipsis).into_owned(), plain)
        }
        ProblemColumn::Missing => cell(cut(&problem.missing()), plain),
        ProblemColumn::Cause => cell(cut(problem.cause.safe().as_ref()), plain),
        ProblemColumn::Remedy => cell(cut(problem.remedy().as_deref().unwrap_or("-")), plain),
    }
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
