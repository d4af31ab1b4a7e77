//! The tables. Each column is declared once, and the screen, text and Markdown all use that declaration. To add a column,
//! add an entry to the `COLUMNS` of its table.

mod cell;
pub(crate) mod events;
pub(crate) mod fit;
pub(crate) mod groups;
pub(crate) mod members;
pub(crate) mod notes;
pub(crate) mod partitions;
pub(crate) mod printed;
pub(crate) mod problems;
pub(crate) mod slices;
pub(crate) mod sorting;

use std::borrow::Cow;
use std::fmt::Debug;

use crate::output::look::text;
pub(crate) use cell::{Cell, CellContext};
use fit::Offer;
use sorting::SortKey;

/// A kind of table.
pub trait Table: Copy + Debug + Default + Eq + 'static {
    type Row<'a>: Copy;
    const NAME: &'static str;
    /// From left to right.
    const COLUMNS: &'static [Column<Self>];
    /// The name of the column that rows are sorted by at first.
    const ORDER: &'static str;
}

/// Where a column appears.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Medium {
    Both,
    Screen,
    Print,
    /// On screen, if the user names it.
    OnRequest,
}

/// What happens to a column when there is too little room. The most important comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Priority {
    /// It stays, even while the user pages through the columns that do not fit.
    Fixed,
    /// The same for the name of the row. It is shortened for essential columns only.
    Name,
    Essential(u8),
    /// It is essential unless it would shorten a name, or hide a highlight in another column.
    AfterNames(u8),
    Optional(u8),
    /// It is shown only once the essential columns have their full widths.
    Spare(u8),
}

type CellOf<T> = for<'a> fn(<T as Table>::Row<'a>, &CellContext<'_>) -> Cell;
type KeyOf<T> = for<'a> fn(<T as Table>::Row<'a>) -> SortKey;
type WidthOf<T> = for<'a> fn(<T as Table>::Row<'a>, &CellContext<'_>) -> usize;
type TitleOf<T> = for<'a> fn(<T as Table>::Row<'a>, &CellContext<'_>) -> Cow<'static, str>;

/// A column. It is left out while all of its cells are empty.
pub struct Column<T: Table> {
    /// The name in `[columns]` and in the palette.
    pub(crate) name: &'static str,
    title: &'static str,
    title_of: Option<TitleOf<T>>,
    pub(crate) priority: Priority,
    cell: CellOf<T>,
    /// The letter of the title that sorts by this column. A space if it has none.
    pub(crate) letter: char,
    descends: bool,
    key: Option<KeyOf<T>>,
    /// The order until the user sorts the table, if that is not quite the column's own. It gets no sort mark.
    initial_key: Option<KeyOf<T>>,
    pub(crate) is_right: bool,
    /// The least and the greatest width on screen. The least keeps columns from jumping while figures change.
    widths: (usize, usize),
    shrinks_to: Option<usize>,
    /// The width that a row's cell needs to show its highlights.
    highlight_width_of: Option<WidthOf<T>>,
    /// The room beyond its least width that no optional column may take.
    reserved: usize,
    pub(crate) medium: Medium,
}

/// The greatest width of a name on screen, and the width down to which essential columns may shorten it.
const NAME_WIDTHS: (usize, usize) = (60, 24);
/// The greatest width of a sentence on screen.
const SENTENCE_WIDTH: usize = 500;
/// With more, a long sentence would leave no room for optional columns.
const RESERVED_FOR_WORDS: usize = 10;

impl<T: Table> Column<T> {
    const fn new(name: &'static str, title: &'static str, priority: Priority, cell: CellOf<T>) -> Self {
        Self {
            name,
            title,
            title_of: None,
            priority,
            cell,
            letter: ' ',
            descends: false,
            key: None,
            initial_key: None,
            is_right: false,
            widths: (0, NAME_WIDTHS.0),
            shrinks_to: if matches!(priority, Priority::Name) { Some(NAME_WIDTHS.1) } else { None },
            highlight_width_of: None,
            reserved: if matches!(priority, Priority::Name) { NAME_WIDTHS.0 } else { RESERVED_FOR_WORDS },
            medium: Medium::Both,
        }
    }

    /// Sorts with the smallest first.
    const fn up(self, letter: char, key: KeyOf<T>) -> Self {
        Self { letter, key: Some(key), ..self }
    }

    /// Sorts with the largest first.
    const fn down(self, letter: char, key: KeyOf<T>) -> Self {
        Self { descends: true, ..self.up(letter, key) }
    }

    const fn initially(self, key: KeyOf<T>) -> Self {
        Self { initial_key: Some(key), ..self }
    }

    /// Figures of about this width, aligned to the right.
    const fn figures(self, width: usize) -> Self {
        Self { is_right: true, widths: (width, self.widths.1), ..self }
    }

    const fn width(self, width: usize) -> Self {
        Self { widths: (width, width), reserved: 0, ..self }
    }

    const fn reserving(self, reserved: usize) -> Self {
        Self { reserved, ..self }
    }

    const fn shrinks_to(self, width: usize) -> Self {
        Self { shrinks_to: Some(width), ..self }
    }

    const fn with_highlights(self, width: WidthOf<T>) -> Self {
        Self { highlight_width_of: Some(width), ..self }
    }

    /// Sentences, which take the room that is left, but at least this width.
    const fn sentences(self, width: usize) -> Self {
        Self { widths: (0, SENTENCE_WIDTH), ..self.shrinks_to(width) }
    }

    const fn only(self, medium: Medium) -> Self {
        Self { medium, ..self }
    }

    /// A title that depends on the table's first row or on its context.
    const fn titled(self, title: TitleOf<T>) -> Self {
        Self { title_of: Some(title), ..self }
    }

    pub(crate) fn is_sortable(&self) -> bool {
        self.key.is_some()
    }

    pub(crate) fn title(&self, rows: &[Shown<'_, T>], context: &CellContext<'_>) -> Cow<'static, str> {
        self.title_of.zip(rows.first()).map_or(self.title.into(), |(title, first)| title(first.row, context))
    }

    /// The widths that the cells of these rows need on screen.
    pub(crate) fn needed(&self, rows: &[Shown<'_, T>], context: &CellContext<'_>) -> NeededWidth {
        let (least, most) = self.widths;
        let mut widths = rows.iter().map(|shown| self.cell_of(shown, context, most).width()).filter(|width| *width > 0);
        let widest = if least == most { widths.next() } else { widths.max() };
        let highlight_width = |shown: &Shown<'_, T>| Some(self.highlight_width_of?(shown.row, &shown.context(context)));
        NeededWidth {
            full: widest.map_or(0, |widest| widest.clamp(least, most)),
            for_highlights: rows.iter().filter_map(highlight_width).max().unwrap_or(0),
        }
    }

    /// What the column at `index` asks for, given what its cells and its title need.
    pub(crate) fn offer(&self, index: usize, needed: NeededWidth, context: &CellContext<'_>) -> Offer {
        let width = needed.full;
        let share = context.width / if self.priority == Priority::Name { 3 } else { 2 };
        let least = self.shrinks_to.map_or(width, |least| least.min(share).min(width));
        let (priority, is_right, has_words) = (self.priority, self.is_right, self.widths.0 < self.widths.1);
        Offer {
            index,
            position: index,
            priority,
            least,
            for_highlights: needed.for_highlights.clamp(least, width),
            wanted: width,
            useful: width,
            reserved: self.reserved.min(width - least),
            is_right,
            has_words,
        }
    }

    /// The cells of these rows, each in at most `room` terminal cells.
    pub(crate) fn cells(&self, rows: &[Shown<'_, T>], context: &CellContext<'_>, room: usize) -> Vec<Cell> {
        let mut cells: Vec<Cell> = rows.iter().map(|shown| self.cell_of(shown, context, room)).collect();
        cell::shorten(&mut cells, room, context.look.glyphs().ellipsis);
        cells
    }

    fn cell_of(&self, shown: &Shown<'_, T>, context: &CellContext<'_>, room: usize) -> Cell {
        (self.cell)(shown.row, &shown.context(context).with_room(room))
    }
}

/// The room that the cells of a column need.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct NeededWidth {
    /// With this width, no cell is shortened. It is 0 if all cells are empty.
    pub full: usize,
    /// With this width, the cells still show their highlights.
    pub for_highlights: usize,
}

impl NeededWidth {
    /// Enough room for both.
    pub(crate) fn max(self, other: Self) -> Self {
        Self { full: self.full.max(other.full), for_highlights: self.for_highlights.max(other.for_highlights) }
    }
}

/// A row, and whether its figures are current.
pub(crate) struct Shown<'a, T: Table> {
    pub row: T::Row<'a>,
    pub is_fresh: bool,
}

impl<T: Table> Shown<'_, T> {
    /// The context of this row's cells.
    pub(crate) fn context<'c>(&self, of_table: &CellContext<'c>) -> CellContext<'c> {
        CellContext { is_fresh: self.is_fresh, ..*of_table }
    }
}

/// The names of the columns that the user can choose and sort by.
pub(crate) fn names<T: Table>() -> Vec<&'static str> {
    T::COLUMNS.iter().filter(|column| column.is_sortable()).map(|column| column.name).collect()
}

/// The width of a title, with the mark of the sorted column. Without a title, there is no mark.
pub(crate) fn title_width(title: &str, is_sorted: bool) -> usize {
    text::width(title) + usize::from(is_sorted && !title.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check<T: Table>() {
        assert!(names::<T>().contains(&T::ORDER));
        for (index, Column { name, title, letter, .. }) in T::COLUMNS.iter().enumerate() {
            let others = || T::COLUMNS[..index].iter();
            assert!(name.chars().all(|c| c.is_ascii_lowercase() || c == '-'), "{name}");
            assert!(others().all(|other| other.name != *name), "{name} twice");
            if *letter != ' ' {
                // `s` goes on to the next column.
                assert!(*letter != 's' && title.to_lowercase().contains(*letter), "{name}: {letter} is not in {title}");
                assert!(others().all(|other| other.letter != *letter), "{name}: {letter} twice");
            }
        }
    }

    #[test]
    fn each_column_has_a_name_and_a_letter_of_its_own() {
        check::<groups::Groups>();
        check::<members::Members>();
        check::<partitions::Partitions>();
        check::<slices::Slices>();
        check::<events::Rebalances>();
        check::<events::Events>();
        check::<problems::Problems>();
    }
}
