//! A member's bar, made of its numbered partitions. Each is a solid block, or `[0━━━][1*━━] 2 3` without colours.
//!
//! The coloured part has the member's true length, to within half a number. Partitions that add too little to it are faint,
//! and those without room are counted.

use std::ops::Range;

use ratatui::style::Style;
use ratatui::text::Span;

use super::Cell;
use crate::look::Look;
use crate::look::shades::Blocks;
use crate::look::theme::Role;
use crate::plan::PartitionSegment;

/// More small partitions than this are only counted, since a row of numbers would look like a long bar.
const MAX_SMALL_PARTITIONS: usize = 4;

pub(super) struct PartitionBar<'a> {
    pub segments: Vec<PartitionSegment<'a>>,
    /// Its length as a share of the scale.
    pub length: f64,
    /// Where a load of 100 % is on that scale.
    pub capacity: Option<f64>,
    /// The style of its brackets.
    pub style: Style,
    /// `None` draws brackets.
    pub blocks: Option<Blocks>,
    /// Its row on screen, which decides the shades.
    pub row: usize,
    /// Words that follow the partitions, if there is room.
    pub remark: Option<&'static str>,
}

/// A partition, or several that are counted together.
#[derive(Clone)]
struct Piece {
    label: String,
    /// The label of a count in a wide block.
    long_label: Option<String>,
    /// Its true width.
    cells: f64,
    moves: bool,
}

struct Block {
    piece: Piece,
    cells: Range<usize>,
    /// The cells by which its label lies further to the right than usual.
    indent: usize,
    is_solid: bool,
}

/// The measures of a bar in cells, without the cell of the mark.
struct Track {
    room: usize,
    length: usize,
    /// The mark of 100 % goes before this cell.
    mark: Option<usize>,
    has_brackets: bool,
}

impl Track {
    fn is_overloaded(&self) -> bool {
        self.mark.is_some_and(|mark| self.length > mark)
    }

    /// A label follows a space or an opening bracket.
    fn label_width(&self, piece: &Piece, is_solid: bool) -> usize {
        1 + piece.label.len() + usize::from(is_solid && self.has_brackets)
    }

    fn is_large(&self, piece: &Piece) -> bool {
        piece.cells >= self.label_width(piece, true) as f64
    }

    /// A piece gives up a quarter of its width for the numbers of others, and a count gives up half.
    fn least_width(&self, piece: &Piece, is_solid: bool) -> usize {
        let quarters = if piece.long_label.is_some() { 2 } else { 3 };
        self.label_width(piece, is_solid).max(piece.cells as usize * quarters / 4)
    }

    fn piece(&self, segment: &PartitionSegment<'_>) -> Piece {
        let label =
            if self.has_brackets { segment.label() } else { format!("{}{}", segment.topic_letter, segment.partition) };
        Piece {
            label,
            long_label: None,
            cells: segment.fraction_of_bar * self.length as f64,
            moves: segment.is_moved_by_plan,
        }
    }

    /// One piece for several partitions.
    fn counted(&self, pieces: &[&Piece], of_all: usize) -> Option<Piece> {
        let (count, moves) = (pieces.len(), pieces.iter().all(|piece| piece.moves));
        let star = if moves && self.has_brackets { "*" } else { "" };
        let noun = if count == of_all { "partitions" } else { "more" };
        (count > 0).then(|| Piece {
            label: format!("+{count}{star}"),
            long_label: (count > 1).then(|| format!("{count} {noun}{star}")),
            cells: pieces.iter().map(|piece| piece.cells).sum(),
            moves,
        })
    }

    /// The blocks with as many numbers as fit.
    fn blocks(&self, pieces: &[Piece]) -> Vec<Block> {
        let is_minor = |piece: &Piece| !piece.moves && !self.is_large(piece);
        let names_minor = pieces.iter().filter(|piece| is_minor(piece)).count() <= MAX_SMALL_PARTITIONS;
        let largest = (0..pieces.len()).max_by(|a, b| pieces[*a].cells.total_cmp(&pieces[*b].cells));
        let mut wanted: Vec<usize> =
            (0..pieces.len()).filter(|index| names_minor || !is_minor(&pieces[*index])).collect();
        // Within each kind, partitions keep their order, so that noise in the rates moves no number.
        wanted.sort_by_key(|index| {
            let (piece, is_large) = (&pieces[*index], self.is_large(&pieces[*index]));
            (!(is_large && Some(*index) == largest), !piece.moves, !is_large)
        });
        wanted.truncate(self.room / 2);
        let naming = |count: usize| self.place(self.arrange(pieces, &wanted[..count]));
        let only_count =
            || self.place(self.counted(&pieces.iter().collect::<Vec<_>>(), pieces.len()).into_iter().collect());
        let unlabelled = || {
            let piece = Piece { label: String::new(), long_label: None, cells: self.length as f64, moves: false };
            vec![Block { piece, cells: 0..self.length, indent: 0, is_solid: true }]
        };
        (0..=wanted.len()).rev().find_map(naming).or_else(only_count).unwrap_or_else(unlabelled)
    }

    /// The pieces with these indexes, and counts of the others, from left to right.
    fn arrange(&self, pieces: &[Piece], named: &[usize]) -> Vec<Piece> {
        let (mut large, mut small) = (Vec::new(), Vec::new());
        let (mut moving, mut staying) = (Vec::new(), Vec::new());
        for (index, piece) in pieces.iter().enumerate() {
            match named.contains(&index) {
                true if self.is_large(piece) => large.push(piece.clone()),
                true => small.push(piece.clone()),
                false if piece.moves => moving.push(piece),
                false => staying.push(piece),
            }
        }
        small.extend([moving, staying].iter().filter_map(|others| self.counted(others, pieces.len())));
        // What lies beyond the mark is the overload, and an empty partition is no part of that.
        if self.is_overloaded() {
            small.sort_by_key(|piece| self.is_large(piece));
            return [small, large].concat();
        }
        small.sort_by_key(|piece| !piece.moves);
        [large, small].concat()
    }

    /// `None` if the pieces do not fit.
    fn place(&self, pieces: Vec<Piece>) -> Option<Vec<Block>> {
        let is_overloaded = self.is_overloaded();
        let mut limit = if is_overloaded { self.length } else { self.mark.unwrap_or(self.room) };
        let is_always_solid = |piece: &Piece| is_overloaded || piece.moves || self.is_large(piece);
        let reserve = |piece: &Piece| self.least_width(piece, is_always_solid(piece));
        let mut reserved: usize = pieces.iter().map(reserve).sum();
        let (mut blocks, mut start, mut true_end) = (Vec::<Block>::new(), 0, 0.0);
        for piece in pieces {
            // The mark must not split a number, so that goes after the mark.
            let label = start + 1..start + 1 + piece.label.len();
            let indent = match self.mark {
                Some(mark) if is_overloaded && label.contains(&mark) => mark - label.start,
                _ => 0,
            };
            limit = self.room.min(limit + indent);
            (reserved, true_end) = (reserved - reserve(&piece), true_end + piece.cells);
            let solid_width = self.label_width(&piece, true);
            let is_within_bar = start + solid_width / 2 < self.length && start + solid_width + reserved <= limit;
            let is_solid = is_always_solid(&piece) || is_within_bar;
            let wanted_end = (true_end.round() as usize).min(limit.saturating_sub(reserved));
            let least = self.least_width(&piece, is_solid).max(indent + self.label_width(&piece, is_solid));
            let end = wanted_end.max(start + least);
            if end > limit || (!self.is_large(&piece) && self.mark.is_some_and(|mark| end > mark)) {
                return None;
            }
            blocks.push(Block { piece, cells: start..end, indent, is_solid });
            start = end;
        }
        Some(blocks)
    }

    fn text(&self, block: &Block, look: &Look) -> String {
        let (piece, cells, width) = (&block.piece, &block.cells, block.cells.len());
        // The mark must not split the words.
        let end = self.mark.filter(|mark| *mark > cells.start).map_or(cells.end, |mark| mark.min(cells.end));
        let long_label = piece.long_label.as_ref().filter(|words| cells.start + words.len() + 2 <= end);
        let label = long_label.unwrap_or(&piece.label);
        if !self.has_brackets || !block.is_solid {
            return format!("{}{label:width$}", " ".repeat(1 + block.indent)).chars().take(width).collect();
        }
        let line = look.glyphs().bar[7];
        match width.checked_sub(block.indent + label.len() + 2) {
            Some(rest) => format!("[{}{label}{}]", line.repeat(block.indent), line.repeat(rest)),
            None => line.repeat(width),
        }
    }
}

impl PartitionBar<'_> {
    /// The bar in exactly `width` cells.
    pub(super) fn draw(self, width: usize, look: &Look) -> Cell {
        let (track, muted) = (self.track(width), look.style(Role::Muted));
        let pieces: Vec<Piece> = self.segments.iter().map(|segment| track.piece(segment)).collect();
        let blocks = track.blocks(&pieces);
        let mut cells: Vec<(char, Style)> = Vec::with_capacity(width);
        // The widest blocks of two rows touch along their whole length, so their shades must differ.
        let widest = (0..blocks.len()).rev().max_by_key(|index| blocks[*index].cells.len()).unwrap_or(0);
        for (index, block) in blocks.iter().enumerate() {
            let style = self.block_style(block, (self.row + widest + index) % 2, look);
            cells.extend(track.text(block, look).chars().map(|character| (character, style)));
        }
        let end = cells.len();
        cells.resize(track.room, (' ', Style::new()));
        if let Some(remark) = self.remark {
            let is_whole =
                |start: &usize| track.mark.is_none_or(|mark| !(start + 1..start + remark.len()).contains(&mark));
            let start = (end + 1..=track.room.saturating_sub(remark.len())).rfind(is_whole);
            for (cell, character) in cells[start.unwrap_or(track.room)..].iter_mut().zip(remark.chars()) {
                *cell = (character, muted);
            }
        }
        if let Some(mark) = track.mark.filter(|mark| *mark < width) {
            let is_in_block = blocks.iter().any(|block| block.cells.start < mark && mark < block.cells.end);
            let style = if is_in_block && self.blocks.is_some() { cells[mark].1 } else { muted };
            cells.splice(mark..mark, look.sign("┃", "|").chars().map(|sign| (sign, style)));
        }
        let runs = cells.chunk_by(|a, b| a.1 == b.1);
        let spans =
            runs.map(|run| Span::styled(run.iter().map(|(character, _)| character).collect::<String>(), run[0].1));
        Cell { spans: spans.collect(), name: None }
    }

    fn track(&self, width: usize) -> Track {
        let room = width.saturating_sub(usize::from(self.capacity.is_some()));
        let cells = |share: f64| (share.clamp(0.0, 1.0) * room as f64).round() as usize;
        let mark = self.capacity.map(|capacity| cells(capacity).min(room.saturating_sub(1)));
        // Rounding must not decide whether a bar crosses the mark.
        let length = match self.capacity.zip(mark) {
            Some((capacity, mark)) if self.length > capacity => cells(self.length).max(mark + 1).min(room),
            Some((_, mark)) => cells(self.length).min(mark),
            None => cells(self.length),
        };
        Track { room, length, mark, has_brackets: self.blocks.is_none() }
    }

    fn block_style(&self, block: &Block, shade: usize, look: &Look) -> Style {
        let muted = look.style(Role::Muted);
        match self.blocks {
            Some(blocks) if block.piece.moves => blocks.moving[shade],
            Some(blocks) if block.is_solid => blocks.staying[shade],
            Some(blocks) => blocks.faint.map_or(muted, |faint| faint[shade]),
            None if block.piece.moves => look.theme.highlight(),
            None if block.is_solid => self.style,
            None => muted,
        }
    }
}

#[cfg(test)]
mod tests;
