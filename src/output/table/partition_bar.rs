//! A member's bar, made of its numbered partitions. Each is a solid block, or `[0━━━][1*━━] 2 3` without colours.
//!
//! The blocks are placed first, to scale, and labels get the room that this leaves. Partitions that are too small for
//! their numbers merge into one block. They are counted there, or listed as plain text after the bar.

use std::collections::BTreeMap;
use std::ops::Range;

use ratatui::style::Style;
use ratatui::text::Span;

use super::Cell;
use crate::diagnosis::plan::PartitionSegment;
use crate::diagnosis::rank::Severity;
use crate::output::look::Look;
use crate::output::look::theme::Role;

/// More small partitions than this are only counted, since a row of numbers would look like a long bar.
const MAX_LISTED_PARTITIONS: usize = 4;

pub(super) struct PartitionBar<'a> {
    pub segments: Vec<PartitionSegment<'a>>,
    /// Its length as a share of the scale.
    pub length: f64,
    /// Where a load of 100 % is on that scale.
    pub capacity: Option<f64>,
    pub has_brackets: bool,
    /// Its row on screen, which decides the shades.
    pub row: usize,
    /// Words that follow the partitions, if there is room.
    pub remark: Option<&'static str>,
}

/// One partition, or several small ones that have the same severity, and that all move or all stay.
struct Block<'a> {
    partitions: Vec<PartitionSegment<'a>>,
    cells: Range<usize>,
}

/// The cells of a bar while it is drawn.
struct Track {
    cells: Vec<(char, Style)>,
    /// The cell of the mark of 100 %. Only an overloaded bar covers it.
    mark: Option<usize>,
    /// The cells after the bar in which further partitions can be listed.
    list: Range<usize>,
}

pub(super) fn role(severity: Severity) -> Role {
    match severity {
        Severity::Critical => Role::Critical,
        Severity::Warn => Role::Warn,
        Severity::Unknown | Severity::Note => Role::Text,
        Severity::Ok => Role::Ok,
    }
}

/// Makes the labels of moves stand out without taking a colour.
fn emphasis(label: &str) -> Style {
    if label.ends_with('*') { Style::new().bold().underlined() } else { Style::new() }
}

impl Track {
    /// The cells at which ASCII text can begin within `room`, without the mark splitting it.
    fn starts(&self, room: Range<usize>, text: &str) -> impl DoubleEndedIterator<Item = usize> {
        let starts = room.start..(room.end + 1).saturating_sub(text.len());
        starts.filter(|start| self.mark.is_none_or(|mark| !(*start..start + text.len()).contains(&mark)))
    }

    fn write(&mut self, start: usize, text: &str, style: Style) {
        for (cell, character) in self.cells[start..].iter_mut().zip(text.chars()) {
            *cell = (character, style);
        }
    }

    /// Writes text into a block. Returns whether it fits.
    fn label(&mut self, room: Range<usize>, text: &str) -> bool {
        let Some(start) = self.starts(room, text).next() else { return false };
        self.write(start, text, self.cells[start].1.patch(emphasis(text)));
        true
    }

    /// Writes text after the bar. Returns whether it fits.
    fn append(&mut self, text: &str, style: Style) -> bool {
        let Some(start) = self.starts(self.list.start + 1..self.list.end, text).next() else { return false };
        self.write(start, text, style.patch(emphasis(text)));
        self.list.start = start + text.len();
        true
    }
}

impl<'a> PartitionBar<'a> {
    /// The bar in exactly `width` cells.
    pub(super) fn draw(self, width: usize, look: &Look) -> Cell {
        let (muted, (length, mark)) = (look.style(Role::Muted), self.length_and_mark(width));
        // Text beyond the mark would look like an overload.
        let list = length..mark.filter(|mark| *mark >= length).unwrap_or(width);
        let mut track = Track { cells: vec![(' ', Style::new()); width], mark, list };
        let blocks = self.blocks(length);
        let visible: Vec<&Block<'_>> = blocks.iter().filter(|block| !block.cells.is_empty()).collect();
        // The widest blocks of two rows touch along their whole length, so their shades must differ.
        let widest = (0..visible.len()).rev().max_by_key(|index| visible[*index].cells.len()).unwrap_or(0);
        for (index, block) in visible.into_iter().enumerate() {
            self.paint(&mut track, block, (self.row + widest + index) % 2, look);
        }
        for block in &blocks {
            self.name(&mut track, block, look);
        }
        if let Some(remark) = self.remark {
            let start = track.starts(track.list.start + 1..width, remark).next_back();
            track.write(start.unwrap_or(width), remark, muted);
        }
        if let Some(mark) = mark {
            let style = if mark < length && !self.has_brackets { track.cells[mark].1 } else { muted };
            track.write(mark, look.sign("┃", "|"), style);
        }
        let runs = track.cells.chunk_by(|a, b| a.1 == b.1);
        let spans =
            runs.map(|run| Span::styled(run.iter().map(|(character, _)| character).collect::<String>(), run[0].1));
        Cell { spans: spans.collect(), name: None }
    }

    fn length_and_mark(&self, width: usize) -> (usize, Option<usize>) {
        let length = (self.length.clamp(0.0, 1.0) * width as f64).round() as usize;
        let Some((capacity, last)) = self.capacity.zip(width.checked_sub(1)) else { return (length, None) };
        let mark = ((capacity * width as f64) as usize).min(last);
        // Rounding must not decide whether a bar covers the mark.
        (if self.length > capacity { length.max(mark + 1) } else { length.min(mark) }, Some(mark))
    }

    /// The blocks from left to right. Large partitions keep their order, so that noise in the rates moves no number.
    fn blocks(&self, length: usize) -> Vec<Block<'a>> {
        let (mut large, mut small) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
        for segment in &self.segments {
            let cells = (segment.fraction_of_bar * length as f64).round() as usize;
            if cells > segment.label().len() + usize::from(self.has_brackets) {
                large.push(vec![*segment]);
            } else {
                small.entry((segment.severity, !segment.is_moved_by_plan)).or_default().push(*segment);
            }
        }
        // Edges are rounded instead of widths, so that the errors do not add up.
        let edge = |fraction: f64| ((fraction * length as f64).round() as usize).min(length);
        let mut filled = 0.0;
        let place = |partitions: Vec<PartitionSegment<'a>>| {
            let start = edge(filled);
            filled += partitions.iter().map(|segment| segment.fraction_of_bar).sum::<f64>();
            Block { partitions, cells: start..edge(filled) }
        };
        large.into_iter().chain(small.into_values()).map(place).collect()
    }

    fn paint(&self, track: &mut Track, block: &Block<'_>, shade: usize, look: &Look) {
        let (role, width, line) = (role(block.partitions[0].severity), block.cells.len(), look.glyphs().bar[7]);
        let (text, style) = match look.blocks(role) {
            Some(blocks) if !self.has_brackets => {
                let edge = if block.cells.start > 0 { blocks.edge } else { ' ' };
                (format!("{edge:width$}"), blocks.shades[shade])
            }
            _ if width > 2 => (format!("[{}]", line.repeat(width - 2)), look.style(role)),
            _ => (line.repeat(width), look.style(role)),
        };
        track.write(block.cells.start, &text, style);
    }

    /// Says which partitions a block has, as exactly as the room allows.
    fn name(&self, track: &mut Track, block: &Block<'_>, look: &Look) {
        let (first, count) = (block.partitions[0], block.partitions.len());
        let inside = block.cells.start + 1..block.cells.end.saturating_sub(usize::from(self.has_brackets));
        if count == 1 && track.label(inside.clone(), &first.label()) {
            return;
        }
        let style = match first.severity {
            Severity::Critical | Severity::Warn => look.style(role(first.severity)),
            _ if first.is_moved_by_plan => Style::new(),
            _ => look.style(Role::Muted),
        };
        let numbers = || block.partitions.iter().map(PartitionSegment::label).collect::<Vec<_>>().join(" ");
        if count <= MAX_LISTED_PARTITIONS && track.append(&numbers(), style) {
            return;
        }
        let star = if first.is_moved_by_plan { "*" } else { "" };
        let noun = if count == self.segments.len() { "partitions" } else { "more" };
        let short = format!("+{count}{star}");
        let is_counted = track.label(inside.clone(), &format!("{count} {noun}{star}"))
            || track.label(inside.clone(), &short)
            || track.append(&short, style);
        // A star in the block's first cell would seem to belong to the number before it.
        if !is_counted && first.is_moved_by_plan {
            track.label(inside, star);
        }
    }
}

#[cfg(test)]
mod tests;
