//! Draws a table: the columns that the user has chosen and that fit, their titles, and the rows on screen.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::table::fit::{Offer, Placed, fit};
use crate::output::table::sorting::Sort;
use crate::output::table::{Cell, CellContext, Medium, NeededWidth, Priority, Shown, Table, title_width};
use crate::output::tui::canvas::{Canvas, Label, Panel};
use crate::output::tui::keymap::Command;
use crate::output::tui::state::filter::Field;
use crate::output::tui::state::list::List;
use crate::output::tui::state::widths::Measured;
use crate::output::tui::state::{Focus, State, columns};
use crate::output::wording::figures::plural;

/// The least width of a screen that can spare two cells between columns.
const WITH_WIDE_GAPS: u16 = 140;

/// The rows of a table that are on screen.
pub(crate) struct Listed<'a, T: Table> {
    state: &'a State,
    /// The list whose keys work on this table, if there is one.
    list: Option<Focus>,
    /// The name under which the user chooses its columns.
    choice: Option<columns::Table>,
    sort: Option<Sort<T>>,
    pub rows: Vec<Shown<'a, T>>,
    selected: Option<usize>,
    /// What the rows belong to. With another subject, the columns get new widths.
    pub subject: String,
    /// The filter's field for the names of the rows.
    pub field: Option<Field>,
    /// The columns that matter more or less than usual for these rows.
    pub priorities: &'static [(&'static str, Priority)],
    /// No other column shortens the names of the rows below this.
    pub least_name_width: usize,
    /// Whether shortened names leave the room that they do not fill to the other columns. The widths then depend on the
    /// rows on screen, so this suits only tables whose names are alike.
    pub has_tight_names: bool,
    /// Pairs of columns that change places for these rows.
    pub swapped: &'static [(&'static str, &'static str)],
    /// The widths of rows that the state has not measured.
    widths: Option<Vec<NeededWidth>>,
}

/// What is done in the same way to every table.
pub(crate) trait AnyTable {
    /// The widths that the rows need.
    fn measure(&self) -> Measured;
    /// The name of the column at `x`.
    fn column_at(&self, width: u16, x: u16) -> Option<&'static str>;
}

impl<'a, T: Table> Listed<'a, T> {
    /// Each row comes with whether it is current, and whether it is selected.
    pub(crate) fn new(state: &'a State, rows: impl Iterator<Item = (T::Row<'a>, bool, bool)>) -> Self {
        let mut selected = None;
        let shown = |(index, (row, is_fresh, is_selected)): (usize, (T::Row<'a>, bool, bool))| {
            selected = selected.or(is_selected.then_some(index));
            Shown { row, is_fresh }
        };
        let rows = rows.enumerate().map(shown).collect();
        Self {
            state,
            list: None,
            choice: None,
            sort: None,
            rows,
            selected,
            subject: String::new(),
            field: None,
            priorities: &[],
            least_name_width: 0,
            has_tight_names: false,
            swapped: &[],
            widths: None,
        }
    }

    pub(crate) fn of_list(self, list: Focus, sort: Sort<T>, choice: Option<columns::Table>) -> Self {
        Self { list: Some(list), sort: Some(sort), choice, ..self }
    }

    /// For a table with other rows than the list whose widths the state keeps.
    pub(crate) fn with_own_widths(self) -> Self {
        Self { widths: Some(self.measure().widths), ..self }
    }

    pub(crate) fn context(&self) -> CellContext<'a> {
        CellContext::new(&self.state.look, &self.state.view, self.state.stream_now(), usize::from(self.state.size.0))
    }

    fn position_of(&self, index: usize) -> usize {
        let mut both_ways = self.swapped.iter().flat_map(|(a, b)| [(a, b), (b, a)]);
        let partner = both_ways.find(|(name, _)| **name == T::COLUMNS[index].name);
        partner.and_then(|(_, other)| T::COLUMNS.iter().position(|column| column.name == *other)).unwrap_or(index)
    }

    fn offers(&self) -> Vec<Offer> {
        let (own, context) = (&self.state.columns, self.context());
        let kept = self.widths.as_deref().unwrap_or_else(|| self.state.widths.of(T::NAME));
        let chosen = self.choice.and_then(|table| own.of(table));
        let offer = |index: usize| {
            let (column, needed) = (&T::COLUMNS[index], kept.get(index).copied().unwrap_or_default());
            let title =
                title_width(&column.title(&self.rows, &context), self.sort.is_some_and(|sort| sort.by == index));
            let offer = column.offer(index, NeededWidth { full: needed.full.max(title), ..needed }, &context);
            let offer = if offer.priority == Priority::Name { offer.at_least(self.least_name_width) } else { offer };
            // An order that the user has chosen cannot be read without its column.
            let is_sorted = self.sort.is_some_and(|sort| sort != Sort::default() && sort.by == index);
            let (position, priority) = if let Some(chosen) = chosen {
                let position =
                    chosen.iter().position(|name| *name == column.name).or(is_sorted.then_some(chosen.len()))?;
                (position, Priority::Essential(position as u8))
            } else {
                let is_hidden = self.choice.is_some_and(|table| own.hides(table, column.name));
                if !is_sorted && (needed.full == 0 || column.medium == Medium::OnRequest || is_hidden) {
                    return None;
                }
                let changed = self.priorities.iter().find(|(name, _)| *name == column.name);
                (self.position_of(index), changed.map_or(offer.priority, |(_, priority)| *priority))
            };
            let priority = match offer.priority {
                Priority::Fixed | Priority::Name => offer.priority,
                _ if is_sorted => Priority::Fixed,
                _ => priority,
            };
            Some(Offer { position, priority, ..offer })
        };
        (0..T::COLUMNS.len()).filter_map(offer).collect()
    }

    pub(crate) fn fit(&self, width: u16) -> Vec<Placed> {
        let gap = if self.state.size.0 >= WITH_WIDE_GAPS { 2 } else { 1 };
        let page = self.choice.map_or(0, |_| self.state.columns.page);
        let mut offers = self.offers();
        if !self.has_tight_names {
            return fit(offers, usize::from(width), gap, page);
        }
        let columns = fit(offers.clone(), usize::from(width), gap, page);
        let names = offers.iter_mut().find(|offer| offer.priority == Priority::Name);
        let Some(names) = names else { return columns };
        let shortened = columns.iter().find(|placed| placed.index == names.index && placed.width < names.wanted);
        let Some(shortened) = shortened else { return columns };
        // Names lose whole words, so `…7d9f8b6c5-0c562` may be all that a column of 23 cells shows.
        let cells = T::COLUMNS[names.index].cells(&self.rows, &self.context(), shortened.width);
        names.useful = cells.iter().map(Cell::width).max().unwrap_or(0);
        fit(offers, usize::from(width), gap, page)
    }

    pub(crate) fn has_focus(&self) -> bool {
        self.list == Some(self.state.focused())
    }

    /// Draws the panel around the table, which counts the rows and columns that do not fit. Returns the room in it.
    pub(crate) fn frame<K: Ord + Clone>(
        &self,
        canvas: &mut Canvas<'_>,
        area: Rect,
        mut panel: Panel,
        list: &List<K>,
    ) -> Rect {
        let (muted, window) = (canvas.look.style(Role::Muted), list.window());
        if panel.footer.0.is_empty() && window.end < list.len() {
            panel.footer = Label(format!("{} more", list.len() - window.end), muted);
        }
        let hidden = self.offers().len() - self.fit(canvas.frames.inner(area).width).len();
        if self.has_focus() && self.choice.is_some() && hidden > 0 {
            let key = self.state.keymap.key(Command::MoreColumns);
            panel.bottom_right = Label(format!("{} (press {key})", plural(hidden, "more column")), muted);
        }
        let inner = Panel { has_focus: self.has_focus(), ..panel }.draw(canvas, area);
        canvas.scrollbar(area, window.start, window.len(), list.len());
        inner
    }

    pub(crate) fn draw(&self, canvas: &mut Canvas<'_>, area: Rect) {
        self.draw_with(canvas, area, |_, _, _, _| {});
    }

    /// Draws the titles and the rows, and returns the columns. `over` may draw over the row with an index.
    pub(crate) fn draw_with(
        &self,
        canvas: &mut Canvas<'_>,
        area: Rect,
        mut over: impl FnMut(&mut Canvas<'_>, Rect, usize, &[Placed]),
    ) -> Vec<Placed> {
        if area.height == 0 {
            return Vec::new();
        }
        let (columns, context) = (self.fit(area.width), self.context());
        let rows = &self.rows[..self.rows.len().min(usize::from(area.height) - 1)];
        let is_focused = self.has_focus();
        let mut name = Rect::default();
        for Placed { index, x, width } in &columns {
            let column = &T::COLUMNS[*index];
            let place = Rect { x: area.x + *x as u16, width: *width as u16, height: 1, ..area };
            let descends = self.sort.and_then(|sort| sort.mark(*index));
            let letter = Some(column.letter).filter(|it| *it != ' ' && is_focused && self.state.columns.choosing);
            title(canvas, place, &column.title(rows, &context.with_room(*width)), column.is_right, descends, letter);
            let is_name = column.priority == Priority::Name;
            name = if is_name || name.width <= 1 { place } else { name };
            for (cell, y) in column.cells(rows, &context, *width).into_iter().zip(area.y + 1..) {
                let indent = if column.is_right { width.saturating_sub(cell.width()) as u16 } else { 0 };
                let line = self.line(cell, self.field.filter(|_| is_name && is_focused));
                canvas.line(place.x + indent, y, place.width - indent, &line);
            }
        }
        for (index, (shown, y)) in rows.iter().zip(area.y + 1..).enumerate() {
            let row = Rect { y, height: 1, ..area };
            over(canvas, row, index, &columns);
            if !shown.is_fresh {
                canvas.style(row, canvas.look.style(Role::Muted));
            }
            if is_focused && self.selected == Some(index) {
                canvas.select(row, Rect { y, ..name });
            }
        }
        columns
    }

    /// A cell in which the matches of the filter for `field` are marked.
    fn line(&self, Cell { mut spans, name }: Cell, field: Option<Field>) -> Line<'static> {
        if let Some((index, field)) = name.zip(field) {
            let Span { content, style } = spans[index].clone();
            let found = style.patch(self.state.look.style(Role::Found));
            let (mut parts, mut from) = (Vec::new(), 0);
            for mark in self.state.filter().marks(field, &content) {
                parts.push(Span::styled(content[from..mark.start].to_owned(), style));
                from = mark.end;
                parts.push(Span::styled(content[mark].to_owned(), found));
            }
            parts.push(Span::styled(content[from..].to_owned(), style));
            spans.splice(index..=index, parts);
        }
        Line::from(spans)
    }
}

impl<T: Table> AnyTable for Listed<'_, T> {
    fn measure(&self) -> Measured {
        let context = self.context();
        let needed = T::COLUMNS.iter().map(|column| match column.medium {
            Medium::Print => NeededWidth::default(),
            _ => column.needed(&self.rows, &context),
        });
        let filter = if self.has_focus() { self.state.filter().text() } else { "" };
        let rows = (self.state.size, self.choice, format!("{}\n{filter}", self.subject));
        Measured { table: T::NAME, rows, widths: needed.collect() }
    }

    fn column_at(&self, width: u16, x: u16) -> Option<&'static str> {
        let at = self.fit(width).into_iter().find(|placed| usize::from(x) <= placed.x + placed.width);
        at.map(|placed| T::COLUMNS[placed.index].name)
    }
}

/// Draws a column's title, with the direction if the table is sorted by it, and marks its letter.
fn title(
    canvas: &mut Canvas<'_>,
    area: Rect,
    title: &str,
    is_right: bool,
    descends: Option<bool>,
    letter: Option<char>,
) {
    let (look, glyphs) = (canvas.look, canvas.look.glyphs());
    let mark =
        descends.filter(|_| !title.is_empty()).map_or("", |it| if it { glyphs.descending } else { glyphs.ascending });
    let title = format!("{}{mark}", text::head(title, usize::from(area.width).saturating_sub(text::width(mark)), ""));
    let x = if is_right { area.right().saturating_sub(text::width(&title) as u16).max(area.x) } else { area.x };
    let bold = if descends.is_some() { Style::new().add_modifier(Modifier::BOLD) } else { Style::new() };
    canvas.put(x, area.y, area.width, &title, look.style(Role::Muted).patch(bold));
    if let Some((letter, place)) = letter.and_then(|letter| Some((letter, title.to_lowercase().find(letter)?))) {
        let marked = look.style(Role::Accent).add_modifier(Modifier::BOLD | Modifier::UNDERLINED);
        canvas.put(x + place as u16, area.y, 1, letter.encode_utf8(&mut [0; 4]), marked);
    }
}
