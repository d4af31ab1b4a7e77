//! The blocks of a file, found without reading it.
//!
//! The last head is looked for from the end, and each head says how far back the one before it is. Where that is not so,
//! because the file was cut and then continued, the head before it is looked for again.

use std::fs::File;
use std::io::{self, Cursor, Read};
use std::os::unix::fs::FileExt;
use std::sync::Arc;

use xxhash_rust::xxh3::{Xxh3Default, xxh3_64};

use super::parts::block_head_offsets;
use super::{
    Head, LONGEST_HEAD, Piece, Reached, RecordingError, SIGNATURE_BYTES, Stream, VERSION, is_recording, unreadable,
};
use crate::model::frame::{Attachment, Frame, Hello};
use crate::model::{At, Wall};

/// How much of a file is searched at once.
const CHUNK: u64 = 256 << 10;

/// A part of a recording that can be read without those before it.
#[derive(Debug, Clone)]
pub struct Block {
    /// The writer's wall clock at time 0 of its stream.
    pub started: Wall,
    /// When it begins, by the clock of its stream.
    pub at: At,
    /// The number of blocks before it in its stream.
    pub(super) number: u32,
    /// The checksum of the block before it, unless an older lagtop wrote it.
    pub(super) previous: Option<u64>,
    /// The time of its last frame, if it was read to there.
    pub(super) until: Option<Wall>,
    data: Data,
}

#[derive(Debug, Clone)]
enum Data {
    File { file: Arc<File>, from: u64, to: u64 },
    Memory(Arc<Vec<u8>>),
}

impl Block {
    /// The block that begins with these bytes. More may follow.
    pub(super) fn in_memory(bytes: Vec<u8>) -> Option<Self> {
        let (head, _) = Head::read(&bytes)?;
        Some(Self::of(&head, Data::Memory(Arc::new(bytes))))
    }

    fn of(head: &Head, data: Data) -> Self {
        Self { started: head.started, at: head.at, number: head.number, previous: head.previous, until: None, data }
    }

    /// Whether its writer began this block right after `other`.
    pub(super) fn follows(&self, other: &Self) -> bool {
        (self.started, self.number) == (other.started, other.number.wrapping_add(1))
    }

    /// Whether both are copies of one block. One of them may be longer.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        (self.started, self.number, self.at) == (other.started, other.number, other.at)
    }

    /// Whether it is the first thing in its file.
    pub(super) fn begins_file(&self) -> bool {
        matches!(self.data, Data::File { from: 0, .. })
    }

    /// Who wrote it; `None` if that cannot be read.
    pub(crate) fn hello(&self) -> Option<Hello> {
        match self.open(None).ok()?.next_frame() {
            Ok(Some(Frame::Hello(hello))) => Some(hello),
            _ => None,
        }
    }

    /// What its writer attached when it began. It lies between the first two snapshots.
    pub(crate) fn attachment<T: serde::de::DeserializeOwned>(&self, kind: Attachment) -> Option<T> {
        let mut stream = self.open(None).ok()?;
        std::iter::from_fn(|| stream.next_frame().ok().flatten()).filter(Frame::is_shown).nth(1);
        stream.attachment(kind)
    }

    /// Takes in what was appended to its file, if it is the last block there.
    pub(super) fn grow(&mut self) {
        if let Data::File { file, to, .. } = &mut self.data
            && let Ok(about) = file.metadata()
        {
            (*to, self.until) = (about.len().max(*to), None);
        }
    }

    /// The XXH3 of its bytes.
    pub(super) fn checksum(&self) -> io::Result<u64> {
        let mut part = match &self.data {
            Data::Memory(bytes) => return Ok(xxh3_64(bytes)),
            Data::File { file, from, to } => Part { file: Arc::clone(file), at: *from, end: *to },
        };
        let (mut hash, mut buffer) = (Xxh3Default::new(), vec![0; CHUNK.min(self.size()) as usize]);
        while let length @ 1.. = part.read(&mut buffer)? {
            hash.update(&buffer[..length]);
        }
        Ok(hash.digest())
    }

    /// What was read before this block if nothing is missing there.
    pub(crate) fn before(&self) -> Reached {
        Reached::before(self.started, self.number, self.at)
    }

    /// Adds the bytes that follow, to a block in memory.
    pub(super) fn extend(&mut self, more: &[u8]) {
        if let Data::Memory(bytes) = &mut self.data {
            Arc::make_mut(bytes).extend_from_slice(more);
            self.until = None;
        }
    }

    /// All of a block in memory.
    pub(super) fn piece(&self) -> Option<Piece> {
        let Data::Memory(bytes) = &self.data else { return None };
        Some(Piece { begins: Some(self.at), bytes: bytes.to_vec() })
    }

    /// The length in bytes.
    pub(crate) fn size(&self) -> u64 {
        match &self.data {
            Data::File { from, to, .. } => to - from,
            Data::Memory(bytes) => bytes.len() as u64,
        }
    }

    /// Reads the block, as far as it has been written. `before` is what was read before it.
    pub(crate) fn open(&self, before: Option<Reached>) -> Result<Stream, RecordingError> {
        match &self.data {
            Data::Memory(bytes) => Stream::open_after(Cursor::new(Shared(Arc::clone(bytes))), before),
            Data::File { file, from, to } => {
                Stream::open_after(Part { file: Arc::clone(file), at: *from, end: *to }, before)
            }
        }
    }
}

/// Shared bytes, for a [`Cursor`].
struct Shared(Arc<Vec<u8>>);

impl AsRef<[u8]> for Shared {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

/// A part of a file. Reading it does not move the file's own position.
struct Part {
    file: Arc<File>,
    at: u64,
    end: u64,
}

impl Read for Part {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let room = usize::try_from(self.end.saturating_sub(self.at)).unwrap_or(usize::MAX).min(buffer.len());
        let length = self.file.read_at(&mut buffer[..room], self.at)?;
        self.at += length as u64;
        Ok(length)
    }
}

/// The blocks of a file, oldest first. `None` if it is not a recording but perhaps a plain stream.
pub fn blocks(file: File) -> Result<Option<Vec<Block>>, RecordingError> {
    let file = Arc::new(file);
    let mut end = file.metadata()?.len();
    let mut first = vec![0; LONGEST_HEAD];
    let length = file.read_at(&mut first, 0)?;
    first.truncate(length);
    if !is_recording(&first) {
        return Ok(None);
    }
    let mut blocks = Vec::new();
    let mut expected = None;
    while end > 0 {
        let known = expected.take().and_then(|at| Some((at, head_at(&file, at)?)));
        let Some((from, head)) = known.map_or_else(|| last_head(&file, end), |known| Ok(Some(known)))? else { break };
        if head.version > VERSION {
            return Err(RecordingError::Newer(head.version));
        }
        expected = from.checked_sub(head.back).filter(|before| *before < from);
        let data = Data::File { file: Arc::clone(&file), from, to: end };
        blocks.push(Block::of(&head, data));
        end = from;
    }
    if blocks.is_empty() {
        return Err(unreadable(&first));
    }
    blocks.reverse();
    Ok(Some(blocks))
}

/// The blocks of a recording in memory, oldest first.
pub(super) fn split(bytes: &[u8]) -> Result<Vec<Block>, RecordingError> {
    let mut starts: Vec<usize> =
        block_head_offsets(bytes).filter(|start| Head::read(&bytes[*start..]).is_some()).collect();
    if starts.is_empty() {
        return Err(unreadable(bytes));
    }
    starts.push(bytes.len());
    Ok(starts.windows(2).filter_map(|range| Block::in_memory(bytes[range[0]..range[1]].to_vec())).collect())
}

/// The head that begins at this place of a file.
fn head_at(file: &File, at: u64) -> Option<Head> {
    let mut bytes = vec![0; 2 * LONGEST_HEAD];
    let length = file.read_at(&mut bytes, at).ok()?;
    Head::read(&bytes[..length]).map(|(head, _)| head)
}

/// The last head that begins before `end`, and its place.
fn last_head(file: &File, mut end: u64) -> io::Result<Option<(u64, Head)>> {
    while end > 0 {
        let from = end.saturating_sub(CHUNK);
        // A head that begins just before `end` ends behind it.
        let mut bytes = vec![0; (end - from) as usize + SIGNATURE_BYTES];
        let length = file.read_at(&mut bytes, from)?;
        let places = block_head_offsets(&bytes[..length]).map(|place| from + place as u64).filter(|place| *place < end);
        if let Some(found) = places.rev().find_map(|place| Some((place, head_at(file, place)?))) {
            return Ok(Some(found));
        }
        end = from;
    }
    Ok(None)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::recording::Encoder;
    use crate::input::source::demo::{Frames, Options};
    use std::io::Write;

    /// The bytes of a recording of 12 minutes, which has three blocks.
    fn recording(started: i64) -> Vec<u8> {
        let (mut demo, mut encoder) = (Frames::new(Options::default()), Encoder::default());
        let frames = [Frames::hello(Wall(started))].into_iter().chain((0..72).map(|poll| demo.poll(At(poll * 10_000))));
        frames.flat_map(|frame| encoder.push(&frame).unwrap()).flat_map(|piece| piece.bytes).collect()
    }

    fn blocks_of(parts: &[&[u8]]) -> Vec<Wall> {
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(&parts.concat()).unwrap();
        let blocks = blocks(file).unwrap().unwrap();
        assert_eq!(blocks.iter().map(Block::size).sum::<u64>(), parts.concat().len() as u64);
        blocks.iter().map(|block| block.started.at(block.at)).collect()
    }

    #[test]
    fn blocks_are_found_behind_any_cut() {
        let (first, second) = (recording(1_000_000), recording(3_000_000));
        let all = [0, 300, 600].map(|second| Wall(1_000_000 + second * 1000));
        assert_eq!(blocks_of(&[&first]), all);
        assert_eq!(blocks_of(&[&first[..first.len() * 9 / 10]]), all);
        let both = blocks_of(&[&first[..first.len() - 5], &second]);
        assert_eq!((both.len(), &both[..3], both[3]), (6, &all[..], Wall(3_000_000)));
        // Ten bytes are missing in the middle, as after a full disk.
        let (before, after) = first.split_at(first.len() / 2);
        assert_eq!(blocks_of(&[before, &after[10..], &second]).len(), 6);
    }

    #[test]
    fn wherever_a_file_is_cut_it_says_that_its_end_is_missing() {
        let bytes = recording(1_000_000);
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(&bytes).unwrap();
        let ends: Vec<u64> = blocks(file.try_clone().unwrap()).unwrap().unwrap().iter().map(Block::size).collect();
        let ends = [ends[0], ends[0] + ends[1]];
        let mut place = 12_345u64;
        let random = || {
            place = (place * 48_271) % 0x7fff_ffff;
            place % bytes.len() as u64
        };
        let mut cuts: Vec<u64> = std::iter::repeat_with(random).take(1000).chain(ends).collect();
        cuts.sort_unstable();
        for cut in cuts.into_iter().rev() {
            file.set_len(cut).unwrap();
            // Of the first head, nothing may be left.
            let Ok(Some(blocks)) = blocks(file.try_clone().unwrap()) else {
                assert!(cut < 200, "nothing opens at {cut}");
                continue;
            };
            let all = 1 + ends.iter().filter(|end| cut > **end + 200).count();
            assert!(blocks.len() >= all, "{} of {all} blocks at {cut}", blocks.len());
        }
    }

    #[test]
    fn other_files_have_no_blocks() {
        let mut file = tempfile::tempfile().unwrap();
        file.write_all(b"chapter one").unwrap();
        assert!(blocks(file).unwrap().is_none());
    }
}
