//! The blocks that can be gone back to: those of recordings, or those that a dashboard keeps of what it sees.

use std::cmp::Reverse;
use std::collections::VecDeque;
use std::ops::Range;
use std::time::Duration;

use super::{Block, Piece};
use crate::model::{At, Wall};

/// How much a dashboard keeps.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Keep {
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
        let started = blocks.first().map(|block| block.started).unwrap_or_default();
        Self { blocks: blocks.into(), dropped: 0, started }
    }

    /// Appends what was encoded. If there is more than `keep`, the oldest blocks are dropped.
    pub fn append(&mut self, piece: &Piece, keep: Option<Keep>) {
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

    /// All that it has in memory, as it was appended.
    pub fn pieces(&self) -> impl Iterator<Item = Piece> {
        self.blocks.iter().filter_map(Block::piece)
    }

    pub fn into_blocks(self) -> impl Iterator<Item = Block> {
        self.blocks.into_iter()
    }

    /// The bytes that the blocks take.
    pub fn size(&self) -> u64 {
        self.blocks.iter().map(Block::size).sum()
    }

    /// The wall clock at time 0.
    pub fn started(&self) -> Wall {
        self.started
    }

    /// When the first and the last block begin.
    pub fn range(&self) -> (At, At) {
        let time = |block: Option<&Block>| block.map_or_else(At::default, |block| self.time(block));
        (time(self.blocks.front()), time(self.blocks.back()))
    }

    /// When the last frame was written. Reads the last block.
    pub fn ends(&self) -> At {
        let (_, begins) = self.range();
        let Some(Ok(stream)) = self.blocks.back().map(|block| block.open(None)) else { return begins };
        let mut stream = stream.on_clock_of(self.started);
        let frames = std::iter::from_fn(|| stream.next_frame().ok().flatten());
        frames.filter_map(|frame| frame.at()).fold(begins, At::max)
    }

    /// The numbers of the blocks that are there.
    pub fn numbers(&self) -> Range<usize> {
        self.dropped..self.dropped + self.blocks.len()
    }

    pub fn block(&self, number: usize) -> Option<&Block> {
        self.blocks.get(number.checked_sub(self.dropped)?)
    }

    /// The number of the last block that begins at `at` or before, or else of the first one.
    pub fn block_at(&self, at: At) -> usize {
        let later = self.blocks.partition_point(|block| self.time(block) <= at);
        self.dropped + later.saturating_sub(1)
    }

    /// When a block begins.
    fn time(&self, block: &Block) -> At {
        block.at.plus(block.started.since(self.started))
    }
}
