//! The widths of columns. They are kept while names and figures change, so that nothing jumps: a column grows at once, and
//! shrinks only when the screen has another size or the table other rows.

use std::collections::BTreeMap;

use crate::output::table::NeededWidth;
use crate::output::tui::state::columns::Table;

/// The widths that the rows of each table have needed so far.
#[derive(Debug, Default)]
pub(crate) struct Widths(BTreeMap<&'static str, Measured>);

/// The widths that the rows on screen need, in the order of the table's columns.
#[derive(Debug)]
pub(crate) struct Measured {
    pub table: &'static str,
    /// What decides which rows these are, and the size of the screen.
    pub rows: ((u16, u16), Option<Table>, String),
    pub widths: Vec<NeededWidth>,
}

impl Widths {
    pub(crate) fn take(&mut self, mut measured: Measured) {
        if let Some(kept) = self.0.get(measured.table).filter(|kept| kept.rows == measured.rows) {
            measured.widths.iter_mut().zip(&kept.widths).for_each(|(width, kept)| *width = kept.max(*width));
        }
        self.0.insert(measured.table, measured);
    }

    pub(crate) fn of(&self, table: &str) -> &[NeededWidth] {
        self.0.get(table).map_or(&[], |kept| &kept.widths)
    }
}
