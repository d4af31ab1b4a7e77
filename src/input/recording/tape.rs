//! The blocks that can be gone back to: those of recordings, or those that a dashboard keeps of what it sees.

use std::cmp::Reverse;
use std::collections::VecDeque;
use std::ops::Range;
use std::time::Duration;

use super::{Block, Piece};
use crate::model::frame::Frame;
use crate::model::{At, Wall};

/// How much a dashboard keeps.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Keep {
    pub time: Duration,
    pub bytes: u64,
}

/// Blocks in a row. All times are on the clock of the first stream.
#[derive(Debug, Clone, Default)]
pub struct Tape {
    blocks: VecDeque<Block>,
    /// The number of blocks that were dropped. Blocks are counted from the first one ever.
    dropped: usize,
    /// The wall clock at time 0.
    started: Wall,
}

impl Tape {
    /// The blocks of recordings of one cluster, in any order.
    pub fn of(mut blocks: Vec<Block>) -> Self {
        // Older writers could stamp a block earlier than the one before it.
        for next in 1..blocks.len() {
            if blocks[next].follows(&blocks[next - 1]) {
                blocks[next].at = blocks[next].at.max(blocks[next - 1].at);
            }
        }
        // A dashboard that records to one file twice repeats what it has kept. The longest copy stays.
        blocks.sort_by_key(|block| (block.started.at(block.at), block.number, Reverse(block.size())));
        blocks.dedup_by(|later, earlier| later.is_same(earlier));
        let started = blocks.first().map_or_default(|block| block.started);
        Self { blocks: blocks.into(), dropped: 0, started }
    }

    /// Appends what was encoded. If there is more than `keep`, the oldest blocks are dropped.
    pub(crate) fn append(&mut self, piece: &Piece, keep: Option<Keep>) {
        if piece.begins.is_none() {
            if let Some(newest) = self.blocks.back_mut() {
                newest.extend(&piece.bytes);
            }
            return;
        }
        let Some(block) = Block::in_memory(piece.bytes.clone()) else { return };
        if self.blocks.is_empty() {
            self.started = block.started;
        }
        self.blocks.push_back(block);
        while let Some(keep) = keep
            && let (Some(second), Some(newest)) = (self.blocks.get(1), self.blocks.back())
            && (self.time(newest).since(self.time(second)) >= keep.time || self.size() > keep.bytes)
        {
            self.blocks.pop_front();
            self.dropped += 1;
        }
    }

    /// Continues with the blocks that the file of its last one has now. After a rotation, that is another file.
    pub(super) fn continue_with(&mut self, blocks: Vec<Block>) {
        let Some(last) = self.blocks.back_mut() else { return };
        let known = blocks.iter().position(|block| block.is_same(last));
        if known.is_none() {
            last.grow();
        }
        let begins = last.started.at(last.at);
        if known.is_some() {
            self.blocks.pop_back();
        }
        let is_later = |block: &Block| block.started.at(block.at) >= begins;
        self.blocks.extend(blocks.into_iter().skip(known.unwrap_or(0)).filter(is_later));
    }

    /// All that it has in memory, as it was appended.
    pub(crate) fn pieces(&self) -> impl Iterator<Item = Piece> {
        self.blocks.iter().filter_map(Block::piece)
    }

    pub(crate) fn into_blocks(self) -> impl Iterator<Item = Block> {
        self.blocks.into_iter()
    }

    /// The bytes that the blocks take.
    pub(crate) fn size(&self) -> u64 {
        self.blocks.iter().map(Block::size).sum()
    }

    /// The wall clock at time 0.
    pub(crate) fn started(&self) -> Wall {
        self.started
    }

    /// When the first and the last block begin.
    pub(crate) fn range(&self) -> (At, At) {
        let time = |block: Option<&Block>| block.map_or_else(At::default, |block| self.time(block));
        (time(self.blocks.front()), time(self.blocks.back()))
    }

    /// When the last frame was written. May read the last block.
    pub(crate) fn ends(&self) -> At {
        let (_, begins) = self.range();
        match self.blocks.back() {
            Some(Block { until: Some(until), .. }) => self.started.when(*until).max(begins),
            last => self.frames(last).filter_map(|frame| frame.at()).fold(begins, At::max),
        }
    }

    /// When the first snapshot was written.
    pub(crate) fn first_view(&self) -> Option<At> {
        self.frames(self.blocks.front()).find(Frame::is_shown)?.at()
    }

    /// The frames of a block, as far as they can be read.
    fn frames(&self, block: Option<&Block>) -> impl Iterator<Item = Frame> + use<> {
        let mut stream = block.and_then(|block| Some(block.open(None).ok()?.on_clock_of(self.started)));
        std::iter::from_fn(move || stream.as_mut()?.next_frame().ok().flatten())
    }

    /// Notes the time of the last frame, so that [`Self::ends`] need not read it.
    pub(super) fn end_at(&mut self, until: Option<Wall>) {
        self.blocks.back_mut().into_iter().for_each(|last| last.until = until);
    }

    /// The numbers of the blocks that are there.
    pub(crate) fn numbers(&self) -> Range<usize> {
        self.dropped..self.dropped + self.blocks.len()
    }

    pub(crate) fn block(&self, number: usize) -> Option<&Block> {
        self.blocks.get(number.checked_sub(self.dropped)?)
    }

    /// The number of the last block that begins at `at` or before, or else of the first one.
    pub(crate) fn block_at(&self, at: At) -> usize {
        let later = self.blocks.partition_point(|block| self.time(block) <= at);
        self.dropped + later.saturating_sub(1)
    }

    /// When a block begins.
    pub(crate) fn time(&self, block: &Block) -> At {
        block.at.plus(block.started.since(self.started))
    }
}
