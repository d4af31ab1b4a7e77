//! Tables in print: as text, within the width of a terminal or not, and as cells for a document.

use std::fmt::Write;

use super::fit::{Placed, fit};
use super::{Cell, CellContext, Column, Medium, Priority, SENTENCE_WIDTH, Shown, Table};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::view::View;
use crate::model::Name;
use crate::model::name::safe;
use crate::output::look::{Look, text};

const GAP: usize = 2;
/// With less room than this, a sentence goes below its row.
const NARROWEST_SENTENCE: usize = 30;

/// A table with all of its text.
pub(crate) struct Printed {
    pub columns: Vec<PrintedColumn>,
}

pub(crate) struct PrintedColumn {
    pub title: String,
    pub is_right: bool,
    priority: Priority,
    is_sentence: bool,
    cells: Vec<Cell>,
}

impl PrintedColumn {
    pub(crate) fn texts(&self) -> impl Iterator<Item = String> {
        self.cells.iter().map(Cell::text)
    }

    fn width(&self) -> usize {
        self.cells.iter().map(Cell::width).fold(text::width(&self.title), usize::max)
    }
}

impl Printed {
    pub(crate) fn of<'a, T: Table>(rows: impl IntoIterator<Item = T::Row<'a>>, view: &View, look: &Look) -> Self {
        Self::with_empty_columns::<T>(rows, view, look).without_empty_columns()
    }

    /// The rows of several clusters, each with the name of its cluster. A cluster that could not be read has the cause
    /// instead of a row. The first column of `T` is the verdict, and the last a sentence.
    pub(crate) fn of_clusters<'a, T: Table>(
        rows: impl IntoIterator<Item = (&'a Name, Result<(T::Row<'a>, &'a View), &'a str>)>,
        look: &Look,
    ) -> Self {
        let (mut all, mut names) = (Self::with_empty_columns::<T>([], &View::default(), look), Vec::new());
        let last = all.columns.len().saturating_sub(1);
        for (name, row) in rows {
            names.push(name.to_string().into());
            match row {
                Ok((row, view)) => {
                    for (column, part) in
                        all.columns.iter_mut().zip(Self::with_empty_columns::<T>([row], view, look).columns)
                    {
                        column.cells.extend(part.cells);
                        column.title = part.title;
                    }
                }
                Err(cause) => all.columns.iter_mut().enumerate().for_each(|(index, column)| {
                    column.cells.push(match index {
                        0 => Verdict::Unknown.word().into(),
                        _ if index == last => safe(cause).into_owned().into(),
                        _ => Cell::default(),
                    });
                }),
            }
        }
        let (title, priority) = ("CLUSTER".to_owned(), Priority::Fixed);
        all.columns.insert(1, PrintedColumn { title, is_right: false, priority, is_sentence: false, cells: names });
        all.without_empty_columns()
    }

    fn with_empty_columns<'a, T: Table>(rows: impl IntoIterator<Item = T::Row<'a>>, view: &View, look: &Look) -> Self {
        let rows: Vec<Shown<'a, T>> = rows.into_iter().map(|row| Shown { row, is_fresh: true }).collect();
        let context = CellContext { is_print: true, ..CellContext::new(look, view, view.now, usize::MAX) };
        let printed = |column: &Column<T>| PrintedColumn {
            title: column.title(&rows, &context).into_owned(),
            is_right: column.is_right,
            priority: column.priority,
            is_sentence: column.widths.1 == SENTENCE_WIDTH,
            cells: column.cells(&rows, &context, usize::MAX),
        };
        let columns = T::COLUMNS.iter().filter(|column| matches!(column.medium, Medium::Both | Medium::Print));
        Self { columns: columns.map(printed).collect() }
    }

    fn without_empty_columns(mut self) -> Self {
        self.columns.retain(|column| column.cells.iter().any(|it| it.width() > 0));
        self
    }

    /// The lines of the table. Within a `width`, columns give way, but a sentence in the last column wraps and stays whole.
    pub(crate) fn text(&self, width: Option<usize>) -> String {
        let sentences = self.columns.last().filter(|last| last.is_sentence && width.is_some());
        let (columns, width) = (&self.columns[..self.columns.len() - usize::from(sentences.is_some())], width);
        let width = width.unwrap_or(usize::MAX / 2);
        let essential = columns.iter().filter(|column| column.priority < Priority::Optional(0));
        let left = width.saturating_sub(essential.map(|column| column.width() + GAP).sum());
        let beside = sentences.filter(|_| left >= NARROWEST_SENTENCE);
        let reserved = beside.map_or(0, |it| GAP + it.width().min(width * 2 / 5).clamp(NARROWEST_SENTENCE, left));
        let offer = |(index, column): (usize, &PrintedColumn)| {
            let (priority, wanted, is_right) = (column.priority, column.width(), column.is_right);
            let least = if priority == Priority::Name { wanted.min(width / 3) } else { wanted };
            super::Offer {
                index,
                position: index,
                priority,
                least,
                for_highlights: least,
                wanted,
                useful: wanted,
                is_right,
                reserved: wanted - least,
                has_words: priority == Priority::Name,
            }
        };
        let placed = fit(columns.iter().enumerate().map(offer).collect(), width - reserved, GAP, 0);
        let mut lines = self.lines(&placed);
        if let Some(sentences) = sentences {
            let indent = GAP + placed.last().filter(|_| beside.is_some()).map_or(0, |last| last.x + last.width);
            for (line, sentence) in lines.iter_mut().zip([sentences.title.clone()].into_iter().chain(sentences.texts()))
            {
                let mut parts = text::wrap(&sentence, width.saturating_sub(indent)).into_iter();
                if let Some(first) = beside.and_then(|_| parts.next()) {
                    pad(line, indent);
                    line.push_str(&first);
                }
                // Writing to a string cannot fail.
                parts.for_each(|part| _ = write!(line, "\n{:indent$}{part}", ""));
            }
        }
        lines.into_iter().map(|line| line + "\n").collect()
    }

    /// The titles, and then a line for each row.
    fn lines(&self, placed: &[Placed]) -> Vec<String> {
        let mut lines = vec![String::new(); self.columns.first().map_or(0, |column| 1 + column.cells.len())];
        for Placed { index, x, width } in placed {
            let column = &self.columns[*index];
            let mut cells: Vec<Cell> = [column.title.clone().into()].into_iter().chain(column.cells.clone()).collect();
            super::cell::shorten(&mut cells, *width, "...");
            for (line, cell) in lines.iter_mut().zip(cells).filter(|(_, cell)| cell.width() > 0) {
                pad(line, x + if column.is_right { width.saturating_sub(cell.width()) } else { 0 });
                line.push_str(&cell.text());
            }
        }
        lines
    }
}

fn pad(line: &mut String, width: usize) {
    line.push_str(&" ".repeat(width.saturating_sub(text::width(line))));
}
