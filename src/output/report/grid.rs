//! The small tables of `plan` and `hash`, which no screen shows.

use std::fmt::Write;

use comfy_table::{CellAlignment, Table, presets};

/// The title of a column. Figures are aligned to the right.
#[derive(Debug, Clone, Copy)]
pub(super) enum Column {
    Text(&'static str),
    Figures(&'static str),
}

pub(super) struct Grid(Table);

impl Grid {
    pub(super) fn plain(columns: &[Column]) -> Self {
        let mut table = Table::new();
        table.load_style(presets::NOTHING);
        table.set_header(columns.iter().map(|(Column::Text(title) | Column::Figures(title))| title));
        for (drawn, column) in table.column_iter_mut().zip(columns) {
            if let Column::Figures(_) = column {
                drawn.set_cell_alignment(CellAlignment::Right);
            }
        }
        Self(table)
    }

    pub(super) fn markdown(columns: &[Column]) -> Self {
        let mut grid = Self::plain(columns);
        grid.0.load_style(presets::ASCII_MARKDOWN);
        grid
    }

    pub(super) fn add_row(&mut self, cells: impl IntoIterator<Item = String>) {
        self.0.add_row(cells);
    }

    pub(super) fn write_to(&self, out: &mut String) {
        for line in self.0.lines() {
            // Writing to a string cannot fail.
            let _ = writeln!(out, "{}", line.trim_end());
        }
    }
}
