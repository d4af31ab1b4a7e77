//! The table of groups within the width of a terminal. The reason always stays: it wraps, and other columns give way.

use std::fmt::Write;

use super::FIGURES;
use crate::look::text;

/// Indexes into [`super::titles`]. Verdict, group and lag are always shown; the others in this order, while they fit.
const ALWAYS: [usize; 3] = [0, GROUP, 5];
const OPTIONAL: [usize; 9] = [6, 4, 7, 11, 3, 2, 10, 8, 9];
const GROUP: usize = 1;
const WHY: usize = 12;
const GAP: usize = 2;
/// With less room than this, the reason goes below its row.
const NARROWEST_REASON: usize = 24;

/// The lines of the table. The first row has the titles.
pub(super) fn table(rows: &[Vec<String>], width: usize) -> String {
    let widest = |column: usize| rows.iter().map(|row| text::width(&row[column])).max().unwrap_or(0);
    let mut widths: Vec<usize> = (0..WHY).map(widest).collect();
    let others: usize = ALWAYS.iter().filter(|column| **column != GROUP).map(|column| widths[*column] + GAP).sum();
    widths[GROUP] = widths[GROUP].min(width.saturating_sub(others).max(8));
    let mut used = others + widths[GROUP] + GAP;
    let is_below = used + NARROWEST_REASON > width;
    let reserved = if is_below { 0 } else { widest(WHY).min(width * 2 / 5).max(NARROWEST_REASON) };
    let mut shown = ALWAYS.to_vec();
    for column in OPTIONAL.into_iter().filter(|column| rows.iter().skip(1).any(|row| !row[*column].is_empty())) {
        if used + widths[column] + GAP + reserved > width {
            break;
        }
        used += widths[column] + GAP;
        shown.push(column);
    }
    shown.sort_unstable();
    let indent = if is_below { GAP } else { used };
    let mut out = String::new();
    for row in rows {
        let mut line = String::new();
        for column in &shown {
            let cell = text::shorten(&row[*column], widths[*column], "...");
            let padding = widths[*column].saturating_sub(text::width(&cell));
            let (before, after) = if FIGURES.contains(column) { (padding, GAP) } else { (0, padding + GAP) };
            // Writing to a string cannot fail.
            let _ = write!(line, "{:before$}{cell}{:after$}", "", "");
        }
        let mut reason = text::wrap(&row[WHY], width.saturating_sub(indent)).into_iter();
        if !is_below {
            line.extend(reason.next());
        }
        let _ = writeln!(out, "{}", line.trim_end());
        for rest in reason {
            let _ = writeln!(out, "{:indent$}{rest}", "");
        }
    }
    out
}

/// A paragraph whose later lines are indented.
pub(super) fn paragraph(words: &str, width: usize) -> String {
    text::wrap(words, width.saturating_sub(GAP)).join("\n  ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_width_keeps_the_whole_reason() {
        let reason = "no commit for 6m despite a backlog (payments-3 and 4 more)";
        for name in ["billing".to_owned(), "组".repeat(70)] {
            let mut row = vec!["CATCHING UP".to_owned(); WHY + 1];
            (row[GROUP], row[WHY]) = (name, reason.to_owned());
            for width in 40..250 {
                let table = table(&[vec!["TITLE".to_owned(); WHY + 1], row.clone()], width);
                assert!(table.lines().all(|line| text::width(line) <= width), "{width}:\n{table}");
                assert!(table.split_whitespace().collect::<Vec<_>>().join(" ").ends_with(reason), "{table}");
            }
        }
    }
}
