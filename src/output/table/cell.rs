//! Cells, and the kinds of them that several tables have.

use ratatui::style::Style;
use ratatui::text::Span;

use crate::diagnosis::evidence::{LagTotals, TimeLag};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::view::View;
use crate::model::{At, Name};
use crate::output::look::theme::Role;
use crate::output::look::{Look, names, text};
use crate::output::wording::figures::count;
use crate::output::wording::verdict::{self, ShownVerdict, WORD};

/// What a cell depends on, apart from its row.
#[derive(Clone, Copy)]
pub(crate) struct CellContext<'a> {
    pub(crate) look: &'a Look,
    pub(crate) view: &'a View,
    /// The stream's time, which moves on between two views.
    pub(crate) now: At,
    /// The width of the terminal.
    pub(crate) width: usize,
    /// In print, counts are exact and verdicts have no glyph.
    pub(crate) is_print: bool,
    pub(super) is_fresh: bool,
    /// The width of the cell.
    pub(super) room: usize,
}

/// Styled text, which may contain a name.
#[derive(Debug, Clone, Default)]
pub(crate) struct Cell {
    pub(crate) spans: Vec<Span<'static>>,
    /// The index of the span with the name.
    pub(crate) name: Option<usize>,
}

impl<T: Into<std::borrow::Cow<'static, str>>> From<T> for Cell {
    fn from(text: T) -> Self {
        Self { spans: vec![Span::raw(text)], name: None }
    }
}

impl Cell {
    pub(super) fn styled(mut self, style: Style) -> Self {
        self.spans.iter_mut().for_each(|span| span.style = span.style.patch(style));
        self
    }

    pub(super) fn then(mut self, next: impl Into<Self>) -> Self {
        let next = next.into();
        self.name = self.name.or(next.name.map(|index| self.spans.len() + index));
        self.spans.extend(next.spans);
        self
    }

    /// The parts, with spaces between them.
    pub(super) fn words(parts: impl IntoIterator<Item = Option<Self>>) -> Self {
        parts.into_iter().flatten().reduce(|all, next| all.then(" ").then(next)).unwrap_or_default()
    }

    pub(crate) fn width(&self) -> usize {
        self.spans.iter().map(|span| text::width(&span.content)).sum()
    }

    pub(super) fn text(&self) -> String {
        self.spans.iter().map(|span| &*span.content).collect()
    }
}

/// Makes the cells of a column fit. Their names are shortened together, and other text loses its end.
pub(super) fn shorten(cells: &mut [Cell], room: usize, ellipsis: &str) {
    if cells.iter().all(|cell| cell.width() <= room) {
        return;
    }
    let beside = |cell: &Cell| Some(cell.width() - text::width(&cell.spans[cell.name?].content));
    let name_room = room.saturating_sub(cells.iter().filter_map(beside).max().unwrap_or(0));
    let full: Vec<&str> = cells.iter().filter_map(|cell| Some(&*cell.spans[cell.name?].content)).collect();
    let mut short = names::abbreviate(&full, name_room, ellipsis).into_iter();
    for cell in cells {
        match (cell.name, &mut cell.spans[..]) {
            (Some(index), spans) => spans[index].content = short.next().unwrap_or_default().into(),
            (None, [only]) => only.content = text::head(&only.content, room, ellipsis).into_owned().into(),
            (None, _) => {}
        }
    }
}

impl<'a> CellContext<'a> {
    pub(crate) fn new(look: &'a Look, view: &'a View, now: At, width: usize) -> Self {
        Self { look, view, now, width, is_print: false, is_fresh: true, room: usize::MAX }
    }

    pub(crate) fn with_room(self, room: usize) -> Self {
        Self { room, ..self }
    }

    pub(super) fn paint(&self, role: Role, text: impl Into<Cell>) -> Cell {
        text.into().styled(self.look.style(role))
    }

    pub(super) fn highlighted(&self, text: impl Into<Cell>) -> Cell {
        text.into().styled(self.look.style(Role::Highlight))
    }

    pub(super) fn muted(&self, text: impl Into<Cell>) -> Cell {
        self.paint(Role::Muted, text)
    }

    pub(super) fn name(&self, name: &Name) -> Cell {
        let text = if self.is_print { name.safe() } else { self.look.full(name) };
        Cell { name: Some(0), ..text.into_owned().into() }
    }

    /// A sentence that may contain untrusted text.
    pub(super) fn text(&self, words: &str) -> Cell {
        let text = if self.is_print { crate::model::name::safe(words) } else { self.look.text(words) };
        text.into_owned().into()
    }

    /// A verdict, which is unknown if the row is old. On a screen narrower than `with_word`, only its mark shows.
    pub(super) fn verdict(&self, shown: ShownVerdict, with_word: usize) -> Cell {
        self.state(shown, shown.verdict.word(), with_word)
    }

    /// The same with another word, for a row whose own state says more than a verdict.
    pub(super) fn state(&self, shown: ShownVerdict, word: &'static str, with_word: usize) -> Cell {
        let (shown, word) =
            if self.is_fresh { (shown, word) } else { (ShownVerdict::UNKNOWN, Verdict::Unknown.word()) };
        match self.width {
            _ if self.is_print => word.into(),
            narrow if narrow < with_word => self.paint(shown.role(), shown.glyph()),
            _ => self.paint(shown.role(), shown.marked(&format!("{word:0$}", usize::from(WORD)), self.look)),
        }
    }

    pub(super) fn verdict_title(&self, with_word: usize) -> std::borrow::Cow<'static, str> {
        if self.is_print || self.width >= with_word { "VERDICT" } else { "" }.into()
    }

    pub(super) fn count(&self, records: impl Into<u128>) -> String {
        if self.is_print { records.into().to_string() } else { count(records) }
    }

    /// A sum of lags with its signs: `≤ ≥ ~` before a bound, `?` after an old sum, and `*` after the backlog of a share
    /// group. On screen, a sum that leaves out partitions is a lower bound, and every sum has a cell for the last sign.
    pub(super) fn lag(&self, totals: &LagTotals, records: Option<u128>) -> Cell {
        let (bound, records, sign) = match (records, totals.was_behind()) {
            (None, Some(old)) => ("", self.count(old), "?"),
            (None, None) => ("", "-".to_owned(), ""),
            (Some(records), _) => {
                let is_partial = !totals.exceptions().is_empty() && !self.is_print;
                let bound = match verdict::bound(totals, self.look) {
                    "" if is_partial => self.look.glyphs().at_least,
                    bound => bound,
                };
                (bound, self.count(records), if totals.shared > 0 { "*" } else { "" })
            }
        };
        format!("{bound}{records}{sign:width$}", width = usize::from(!self.is_print)).into()
    }

    pub(super) fn behind(&self, time: TimeLag, is_lag_known: bool) -> Cell {
        let words = verdict::behind(time, is_lag_known, self.look);
        if time == TimeLag::Unknown { self.muted(words) } else { words.into() }
    }
}

/// A value that may be missing.
pub(super) fn or_dash(value: Option<impl ToString>) -> Cell {
    value.map_or_else(|| "-".into(), |value| value.to_string().into())
}

/// A cell that only some rows or tables have.
pub(super) fn when<C: Into<Cell>>(applies: bool, cell: impl FnOnce() -> C) -> Cell {
    if applies { cell().into() } else { Cell::default() }
}
