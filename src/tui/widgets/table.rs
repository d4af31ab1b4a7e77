//! Tables: choosing the columns that fit, and drawing their cells.

use std::borrow::Cow;

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;

use crate::look::text;
use crate::look::theme::Role;
use crate::tui::canvas::Canvas;
use crate::tui::state::columns::{Columns, Table, TableColumn};
use crate::tui::state::sorting::Sort;

/// A column that a table offers, and how much room it takes.
#[derive(Debug, Clone)]
pub(crate) struct Column<C> {
    pub id: C,
    pub title: Cow<'static, str>,
    /// The least width.
    pub min: u16,
    /// The width that fits all of its cells.
    pub want: u16,
    pub right: bool,
    /// `Some(descending)` if the table is sorted by this column.
    pub sorted: Option<bool>,
    /// It stays on screen while the user looks at columns that do not fit.
    pub stays: bool,
}

impl<C: TableColumn> Column<C> {
    /// A column of this width, with its usual title.
    pub(crate) fn new(id: C, sort: Sort<C>, width: u16) -> Self {
        let title = id.spec().title.into();
        Self { id, title, min: width, want: width, right: false, sorted: sort.mark(id), stays: false }
    }

    /// It may be as narrow as `min` if there is no room.
    pub(crate) fn or(self, min: u16) -> Self {
        Self { min: min.min(self.want), ..self }
    }

    pub(crate) fn right(self) -> Self {
        Self { right: true, ..self }
    }

    pub(crate) fn stays(self) -> Self {
        Self { stays: true, ..self }
    }

    pub(crate) fn titled(self, title: impl Into<Cow<'static, str>>) -> Self {
        Self { title: title.into(), ..self }
    }
}

/// A column that is shown, and its width.
#[derive(Debug, Clone)]
pub(crate) struct Fitted<C> {
    pub column: Column<C>,
    pub width: u16,
}

impl<C> Fitted<C> {
    /// A column with a fixed width, whose title is drawn apart.
    pub(crate) fn fixed(id: C, width: u16, right: bool) -> Self {
        let column = Column { id, title: "".into(), min: width, want: width, right, sorted: None, stays: false };
        Self { column, width }
    }
}

/// The columns on screen, in screen order.
#[derive(Debug, Clone)]
pub(crate) struct Fit<C> {
    pub columns: Vec<Fitted<C>>,
    /// The number of columns that do not fit.
    pub hidden: usize,
}

/// The columns that fit into `width`, with one cell between them. `ranked` has the most important columns first. All
/// columns share the remaining width, up to what each wants.
pub(crate) fn fit<C: TableColumn>(ranked: Vec<Column<C>>, table: Table, own: &Columns, width: u16) -> Fit<C> {
    let chosen = own.of(table);
    let ranked: Vec<Column<C>> = if let Some(names) = chosen {
        let find = |name: &&'static str| ranked.iter().find(|column| column.id.spec().name == *name).cloned();
        names.iter().filter_map(find).collect()
    } else {
        ranked.into_iter().filter(|column| !own.hides(table, column.id.spec().name)).collect()
    };
    let all = ranked.len();
    let (fixed, mut rest): (Vec<_>, Vec<_>) = ranked.into_iter().partition(|column| column.stays);
    let fixed = take(&fixed, width, 0);
    let used = fixed.iter().map(|fitted| fitted.width + 1).sum::<u16>().saturating_sub(1);
    let mut more = take(&rest, width, used);
    // After the last columns come the first again.
    let pages = own.page % pages(&rest, width, used);
    for _ in 0..pages {
        rest.drain(..more.len());
        more = take(&rest, width, used);
    }
    let mut columns = [fixed, more].concat();
    grow(&mut columns, width);
    let hidden = all - columns.len();
    match chosen {
        None => columns.sort_by_key(|fitted| fitted.column.id),
        Some(names) => {
            columns.sort_by_key(|fitted| names.iter().position(|name| *name == fitted.column.id.spec().name));
        }
    }
    Fit { columns, hidden }
}

/// How many times the columns fill the width.
fn pages<C: Clone>(columns: &[Column<C>], width: u16, used: u16) -> usize {
    let (mut pages, mut rest) = (1, columns);
    loop {
        let shown = take(rest, width, used).len();
        if shown == 0 || shown >= rest.len() {
            return pages;
        }
        (pages, rest) = (pages + 1, &rest[shown..]);
    }
}

/// The first columns that fit beside `used` cells, each as narrow as it may be. The first one that does not fit ends the
/// table.
fn take<C: Clone>(columns: &[Column<C>], width: u16, mut used: u16) -> Vec<Fitted<C>> {
    let mut fitted = Vec::with_capacity(columns.len());
    for column in columns {
        let gap = u16::from(used > 0);
        let Some(left) = width.checked_sub(used.saturating_add(gap)) else { break };
        // The first column always stays, even if it is cut off.
        if column.min > left && used > 0 {
            break;
        }
        let width = column.min.min(left);
        used += gap + width;
        fitted.push(Fitted { column: column.clone(), width });
    }
    fitted
}

/// Shares the remaining width among the columns that want more.
fn grow<C>(columns: &mut [Fitted<C>], width: u16) {
    let mut used = columns.iter().map(|fitted| fitted.width + 1).sum::<u16>().saturating_sub(1);
    let mut grown = true;
    while used < width && grown {
        grown = false;
        for fitted in columns.iter_mut().filter(|fitted| fitted.width < fitted.column.want) {
            if used < width {
                fitted.width += 1;
                used += 1;
                grown = true;
            }
        }
    }
}

/// The column at `x`, counted from the left edge of the table.
pub(crate) fn at<C: TableColumn>(columns: &[Fitted<C>], x: u16) -> Option<C> {
    let mut start = 0;
    for fitted in columns {
        start += fitted.width + 1;
        if x < start {
            return Some(fitted.column.id);
        }
    }
    None
}

/// Draws the column titles. While the user chooses a column to sort by, each shows its letter.
pub(crate) fn head<C: TableColumn>(canvas: &mut Canvas<'_>, area: Rect, columns: &[Fitted<C>], choosing: bool) {
    if area.height == 0 {
        return;
    }
    let mut x = area.x;
    for fitted in columns {
        let Column { id, title, right, sorted, .. } = &fitted.column;
        title_at(canvas, (x, area.y, fitted.width), title, (*sorted, *right), choosing.then(|| id.spec().letter));
        x += fitted.width + 1;
    }
}

/// Draws a column title with the direction that the table is sorted in, and marks its letter.
pub(crate) fn title_at(
    canvas: &mut Canvas<'_>,
    (x, y, width): (u16, u16, u16),
    title: &str,
    (sorted, right): (Option<bool>, bool),
    letter: Option<char>,
) {
    let look = canvas.look;
    let glyphs = look.glyphs();
    let mark = match sorted {
        Some(true) => glyphs.descending,
        Some(false) => glyphs.ascending,
        None => "",
    };
    let room = usize::from(width).saturating_sub(text::width(mark));
    let title = text::head(title, room, "").into_owned();
    let style = look.style(Role::Muted);
    let style = if sorted.is_some() { style.add_modifier(Modifier::BOLD) } else { style };
    let used = (text::width(&title) + text::width(mark)) as u16;
    let start = if right { x + width - used.min(width) } else { x };
    let end = canvas.put(start, y, width, &title, style);
    canvas.put(end, y, (x + width).saturating_sub(end), mark, style);
    let place = letter.and_then(|letter| Some((letter, title.to_lowercase().find(letter)?)));
    if let Some((letter, place)) = place.filter(|(letter, _)| *letter != ' ') {
        let marked = look.style(Role::Accent).add_modifier(Modifier::BOLD | Modifier::UNDERLINED);
        canvas.put(start + place as u16, y, 1, letter.encode_utf8(&mut [0; 4]), marked);
    }
}

/// Draws a row of cells.
pub(crate) fn row<'c, C: Copy>(
    canvas: &mut Canvas<'_>,
    (x, y): (u16, u16),
    columns: &[Fitted<C>],
    mut cell: impl FnMut(C, u16) -> Line<'c>,
) {
    let mut x = x;
    for fitted in columns {
        let line = cell(fitted.column.id, fitted.width);
        let used = u16::try_from(line.width()).unwrap_or(u16::MAX).min(fitted.width);
        let start = if fitted.column.right { x + fitted.width - used } else { x };
        canvas.line(start, y, fitted.width, &line);
        x += fitted.width + 1;
    }
}

/// Marks a row as selected or as outdated. `name` is the column with the row's name.
pub(crate) fn mark<C: PartialEq>(
    canvas: &mut Canvas<'_>,
    area: Rect,
    columns: &[Fitted<C>],
    name: &C,
    (selected, fresh): (bool, bool),
) {
    if !fresh {
        canvas.style(area, canvas.look.style(Role::Muted));
    }
    if selected {
        let before = columns.iter().take_while(|fitted| fitted.column.id != *name);
        let x = area.x + before.map(|fitted| fitted.width + 1).sum::<u16>();
        let width = columns.iter().find(|fitted| fitted.column.id == *name).map_or(0, |fitted| fitted.width);
        canvas.select(area, Rect { x, width, ..area });
    }
}

/// A cell with a single style.
pub(crate) fn cell<'c>(text: impl Into<Cow<'c, str>>, style: Style) -> Line<'c> {
    Line::styled(text, style)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::state::event_rows::EventColumn::{self, Event, Group, Time, What};

    fn shown(width: u16, chosen: &[&str], page: usize) -> (Vec<(EventColumn, u16)>, usize) {
        let mut columns = Columns::default();
        columns.choose(Table::Events, chosen).unwrap();
        columns.page = page;
        let column = |id, width| Column::new(id, Sort::default(), width);
        let ranked = vec![column(Time, 8).stays(), column(What, 30).or(10), column(Group, 10), column(Event, 9)];
        let fit = fit(ranked, Table::Events, &columns, width);
        (fit.columns.iter().map(|fitted| (fitted.column.id, fitted.width)).collect(), fit.hidden)
    }

    #[test]
    fn the_most_important_columns_stay_and_share_the_width() {
        assert_eq!(shown(60, &[], 0), (vec![(Time, 8), (Group, 10), (Event, 9), (What, 30)], 0));
        assert_eq!(shown(30, &[], 0), (vec![(Time, 8), (Group, 10), (What, 10)], 1));
        assert_eq!(shown(5, &[], 0), (vec![(Time, 5)], 3));
    }

    #[test]
    fn the_next_page_has_the_columns_that_do_not_fit() {
        let page = |page| shown(30, &[], page);
        assert_eq!(page(1), (vec![(Time, 8), (Event, 9)], 2));
        assert_eq!(page(2), page(0), "and then the first again");
    }

    #[test]
    fn chosen_columns_have_the_order_of_the_user() {
        assert_eq!(shown(60, &["what", "time"], 0), (vec![(What, 30), (Time, 8)], 0));
    }

    #[test]
    fn a_click_finds_its_column() {
        let column = |id, width| Fitted { column: Column::new(id, Sort::default(), width), width };
        let columns = [column(Time, 8), column(Group, 10)];
        assert_eq!(
            [0, 8, 9, 19, 20].map(|x| at(&columns, x)),
            [Some(Time), Some(Time), Some(Group), Some(Group), None]
        );
    }
}
