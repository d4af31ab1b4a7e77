//! Chooses the columns that fit into a width, and places them.

use super::Priority;

/// The rest of a longer name is not worth the main figures of all rows.
const LONG_NAME: usize = 40;

/// A column, and the room that it asks for.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Offer {
    /// Its index in the `COLUMNS` of its table.
    pub index: usize,
    /// Columns are placed in this order.
    pub position: usize,
    pub priority: Priority,
    pub least: usize,
    /// The width that shows its highlights. It lies between `least` and `wanted`.
    pub for_highlights: usize,
    pub wanted: usize,
    /// The width beyond which more room would stay blank. It is `wanted`, unless the cells are shortened in steps.
    pub useful: usize,
    pub is_right: bool,
    /// It has words, which are cut below `wanted`.
    pub has_words: bool,
    /// The room beyond its least width that no optional column may take.
    pub reserved: usize,
}

impl Offer {
    /// The same column, which shrinks no further than to `width`.
    pub(crate) fn at_least(self, width: usize) -> Self {
        let least = width.clamp(self.least, self.wanted);
        let (for_highlights, reserved) = (self.for_highlights.max(least), self.reserved.min(self.wanted - least));
        Self { least, for_highlights, reserved, ..self }
    }

    /// The room beyond its least width that a later column must leave to this one.
    fn reserved_from(&self, later: &Self) -> usize {
        let for_highlights = self.for_highlights - self.least;
        match (self.priority, later.priority) {
            (Priority::Optional(_) | Priority::Spare(_), _) => 0,
            (_, Priority::Spare(_)) => self.wanted - self.least,
            (_, Priority::Optional(_)) => self.reserved.max(for_highlights),
            (Priority::Name, Priority::AfterNames(_)) => self.wanted.min(LONG_NAME).saturating_sub(self.least),
            (_, Priority::AfterNames(_)) => for_highlights,
            _ => 0,
        }
    }
}

/// A column that is shown. `x` counts from the left edge of the table.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Placed {
    pub index: usize,
    pub x: usize,
    pub width: usize,
}

/// The columns that fit, from left to right, with `gap` cells between them. Each `page` after the first has the next
/// columns that did not fit, and after the last comes the first again.
pub(crate) fn fit(mut offers: Vec<Offer>, width: usize, gap: usize, page: usize) -> Vec<Placed> {
    offers.sort_by_key(|offer| offer.priority);
    let (fixed, mut rest) = offers.split_at(offers.partition_point(|offer| offer.priority <= Priority::Name));
    let mut pages = Vec::new();
    while pages.is_empty() || (page > 0 && !rest.is_empty()) {
        let shown = take(fixed, rest, width, gap, pages.is_empty());
        rest = &rest[(shown.len() - fixed.len()).max(1).min(rest.len())..];
        pages.push(shown);
    }
    let mut shown = pages.swap_remove(page % pages.len());
    grow(&mut shown, width, gap);
    let clip = |placed: Placed| Placed { width: placed.width.min(width.saturating_sub(placed.x)), ..placed };
    place(&shown, gap).into_iter().map(clip).collect()
}

/// The fixed columns and the first of the others. The first that does not fit ends the table.
fn take(fixed: &[Offer], rest: &[Offer], width: usize, gap: usize, is_first_page: bool) -> Vec<Offer> {
    let mut shown = fixed.to_vec();
    shown.sort_by_key(|offer| offer.position);
    for offer in rest {
        // On later pages, the user has asked for the other columns.
        let reserved: usize =
            if is_first_page { shown.iter().map(|other| other.reserved_from(offer)).sum() } else { 0 };
        let index = shown.partition_point(|other| other.position < offer.position);
        shown.insert(index, *offer);
        if span(&shown, gap) + reserved > width {
            shown.remove(index);
            break;
        }
    }
    shown
}

/// Highlights get the spare width first. Then the name and other words share it until they have their reserves. The rest
/// goes to the name, then to other words, and then equally to the other columns that want more.
fn grow(shown: &mut [Offer], width: usize, gap: usize) {
    let mut spare = width.saturating_sub(span(shown, gap));
    // The width up to which a column grows in each turn.
    let turns: [fn(&Offer) -> usize; 5] = [
        |offer| offer.for_highlights,
        |offer| match offer.priority {
            Priority::Name => offer.wanted,
            _ if offer.has_words => offer.least + offer.reserved,
            _ => 0,
        },
        |offer| if offer.priority == Priority::Name { offer.wanted } else { 0 },
        |offer| if offer.has_words { offer.wanted } else { 0 },
        |offer| offer.wanted,
    ];
    for limits in turns.map(|limit| shown.iter().map(|offer| limit(offer).min(offer.useful)).collect::<Vec<_>>()) {
        let mut growing: Vec<(usize, &mut Offer)> = limits.into_iter().zip(shown.iter_mut()).collect();
        loop {
            growing.retain(|(limit, offer)| offer.least < *limit);
            let Some(portion @ 1..) = spare.checked_div(growing.len()) else { break };
            for (limit, offer) in &mut growing {
                let more = portion.min(*limit - offer.least);
                (offer.least, spare) = (offer.least + more, spare - more);
            }
        }
    }
}

/// Figures are at least two cells from a text on their right, or the two titles would read as one.
fn place(shown: &[Offer], gap: usize) -> Vec<Placed> {
    let (mut end, mut before) = (0, None::<&Offer>);
    let mut placed = Vec::with_capacity(shown.len());
    for offer in shown {
        let x = end + before.map_or(0, |before| if before.is_right && !offer.is_right { gap.max(2) } else { gap });
        placed.push(Placed { index: offer.index, x, width: offer.least });
        (end, before) = (x + offer.least, Some(offer));
    }
    placed
}

fn span(shown: &[Offer], gap: usize) -> usize {
    place(shown, gap).last().map_or(0, |last| last.x + last.width)
}

#[cfg(test)]
mod tests {
    use super::Priority::{Essential, Fixed, Name, Optional};
    use super::*;

    /// The index and the width of each column.
    fn shown(width: usize, page: usize) -> Vec<(usize, usize)> {
        let columns = [(Fixed, 5, 5), (Name, 10, 30), (Optional(1), 9, 9), (Essential(0), 6, 6), (Optional(0), 4, 8)];
        let offer = |(index, (priority, least, wanted)): (usize, (Priority, usize, usize))| Offer {
            index,
            position: index,
            priority,
            least,
            for_highlights: least,
            wanted,
            useful: wanted,
            is_right: false,
            has_words: true,
            reserved: wanted - least,
        };
        let placed = fit(columns.into_iter().enumerate().map(offer).collect(), width, 1, page);
        placed.iter().map(|placed| (placed.index, placed.width)).collect()
    }

    #[test]
    fn the_name_gives_way_to_essential_columns_only() {
        assert_eq!(shown(80, 0), [(0, 5), (1, 30), (2, 9), (3, 6), (4, 8)]);
        assert_eq!(shown(49, 0), [(0, 5), (1, 27), (3, 6), (4, 8)]);
        assert_eq!(shown(47, 0), [(0, 5), (1, 30), (3, 6)]);
        assert_eq!(shown(30, 0), [(0, 5), (1, 17), (3, 6)]);
        assert_eq!(shown(8, 0), [(0, 5), (1, 2)]);
    }

    #[test]
    fn later_pages_have_the_columns_that_do_not_fit() {
        assert_eq!(shown(47, 1), [(0, 5), (1, 22), (2, 9), (4, 8)]);
        assert_eq!(shown(30, 1), [(0, 5), (1, 15), (4, 8)]);
        assert_eq!(shown(30, 2), [(0, 5), (1, 14), (2, 9)]);
        assert_eq!(shown(30, 3), shown(30, 0));
    }
}
