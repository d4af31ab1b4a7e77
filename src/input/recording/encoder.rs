//! Turns frames into the bytes of a recording.

use std::io;

use xxhash_rust::xxh3::{Xxh3Default, xxh3_64};

use super::columns::Columns;
use super::zstd::Compressor;
use super::{Head, VERSION};
use crate::model::frame::{Attachment, Frame, Hello, encode, encode_attachment};
use crate::model::{At, Wall};

/// zstd's level. Higher ones take much longer and save a few percent, since little is left to find.
const LEVEL: i32 = 1;
/// Events wait for the next snapshot, but not more of them than this, in bytes.
const WAITING: usize = 64 << 10;
/// Columns from this length on are compressed by themselves, with statistics of their own.
const OWN_STATISTICS: usize = 256;

/// Bytes to append to a recording.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Piece {
    /// The time of a block that begins with these bytes.
    pub begins: Option<At>,
    pub bytes: Vec<u8>,
}

impl Piece {
    /// Ends a block whose encoder goes on elsewhere: the last block of a zstd frame, which is empty.
    pub(super) fn end() -> Self {
        Self { begins: None, bytes: vec![1, 0, 0] }
    }
}

/// A frame on its way to an [`Encoder`]. A snapshot travels as bytes, which are much cheaper than a copy of its maps.
pub(crate) enum EncodedFrame {
    Hello(Box<Hello>),
    Stamped {
        at: At,
        kind: FrameKind,
        bytes: Vec<u8>,
    },
    /// It belongs to the full snapshot before it.
    Attachment(Vec<u8>),
}

/// What a frame means for blocks and views.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FrameKind {
    Full,
    Partial,
    Event,
    Other,
}

impl EncodedFrame {
    pub(crate) fn new(frame: &Frame) -> io::Result<Self> {
        let kind = match frame {
            Frame::Hello(hello) => return Ok(Self::Hello(Box::new(hello.clone()))),
            Frame::Full(_) => FrameKind::Full,
            Frame::Partial(_) => FrameKind::Partial,
            Frame::Event(_) => FrameKind::Event,
            _ => FrameKind::Other,
        };
        let mut bytes = Vec::new();
        encode(frame, &mut bytes).map_err(io::Error::other)?;
        Ok(Self::Stamped { at: frame.at().unwrap_or_default(), kind, bytes })
    }

    pub(crate) fn attachment(kind: Attachment, value: &impl serde::Serialize) -> io::Result<Self> {
        let mut bytes = Vec::new();
        encode_attachment(kind, value, &mut bytes).map_err(io::Error::other)?;
        Ok(Self::Attachment(bytes))
    }
}

/// Turns the frames of one source into the blocks of a recording.
#[derive(Default)]
pub struct Encoder {
    hello: Option<Hello>,
    block: Option<Open>,
    /// The number of blocks that were begun, and the length of the last finished one.
    begun: u32,
    before: u64,
    previous_checksum: u64,
    /// When the newest block begins.
    begins: At,
}

/// The block that is being written.
struct Open {
    zstd: Compressor,
    columns: Columns,
    /// Whole frames that belong to the next unit.
    waiting: Vec<u8>,
    /// Whether the next unit is the first one.
    fresh: bool,
    /// Whether it is the block's only hello and only full snapshot.
    is_full: bool,
    length: u64,
    checksum: Box<Xxh3Default>,
}

impl Encoder {
    /// Adds a frame. Returns what is to be written now.
    pub fn push(&mut self, frame: &Frame) -> io::Result<Vec<Piece>> {
        self.push_encoded(EncodedFrame::new(frame)?)
    }

    pub(crate) fn push_encoded(&mut self, frame: EncodedFrame) -> io::Result<Vec<Piece>> {
        let (at, kind, bytes) = match frame {
            EncodedFrame::Hello(hello) => {
                // A new collector says hello with its own clock, but the source goes on with the clock of the first one.
                let started = self.started().unwrap_or(hello.started);
                self.hello = Some(Hello { started, ..*hello });
                return Ok(Vec::new());
            }
            EncodedFrame::Attachment(bytes) => {
                if let Some(block) = &mut self.block {
                    block.waiting.extend(bytes);
                }
                return Ok(Vec::new());
            }
            EncodedFrame::Stamped { at, kind, bytes } => (at, kind, bytes),
        };
        let mut pieces = Vec::new();
        if kind == FrameKind::Full || self.block.is_none() {
            pieces.extend(self.finish()?);
            pieces.push(self.begin(at)?);
        }
        let Some(block) = &mut self.block else { return Ok(pieces) };
        block.is_full = kind == FrameKind::Full;
        // Few bytes wait, and a snapshot has megabytes.
        if bytes.len() > block.waiting.len() {
            let earlier = std::mem::replace(&mut block.waiting, bytes);
            block.waiting.splice(..0, earlier);
        } else {
            block.waiting.extend(bytes);
        }
        if kind != FrameKind::Event || block.waiting.len() >= WAITING {
            pieces.push(Piece { begins: None, bytes: block.flush()? });
        }
        Ok(pieces)
    }

    /// Forgets the block that is being written. The next one says that frames are missing before it.
    pub(crate) fn begin_late(&mut self) {
        (self.block, self.before, self.begun) = (None, 0, self.begun.max(1));
    }

    /// The events that wait for the next snapshot.
    pub(crate) fn flush(&mut self) -> io::Result<Option<Piece>> {
        let Some(block) = &mut self.block else { return Ok(None) };
        Ok(Some(Piece { begins: None, bytes: block.flush()? }))
    }

    /// Ends the block that is being written, if there is one.
    pub(crate) fn finish(&mut self) -> io::Result<Option<Piece>> {
        let Some(mut block) = self.block.take() else { return Ok(None) };
        let mut bytes = block.flush()?;
        block.zstd.finish()?;
        let mut end = block.zstd.take();
        // The length already has what was flushed.
        self.before = block.length + end.len() as u64;
        block.checksum.update(&end);
        self.previous_checksum = block.checksum.digest();
        bytes.append(&mut end);
        Ok(Some(Piece { begins: None, bytes }))
    }

    /// The newest hello.
    pub(crate) fn hello(&self) -> Option<&Hello> {
        self.hello.as_ref()
    }

    fn started(&self) -> Option<Wall> {
        self.hello.as_ref().map(|hello| hello.started)
    }

    fn begin(&mut self, at: At) -> io::Result<Piece> {
        // A snapshot may be stamped earlier than the events before it, but readers sort blocks by time.
        let at = if self.begun == 0 { at } else { at.max(self.begins) };
        self.begins = at;
        let head = Head {
            version: VERSION,
            started: self.started().unwrap_or_default(),
            at,
            number: self.begun,
            back: self.before,
            previous: Some(self.previous_checksum),
        };
        let mut bytes = Vec::new();
        head.write(&mut bytes).map_err(io::Error::other)?;
        let mut waiting = Vec::new();
        encode(&Frame::Hello(self.hello.clone().unwrap_or_default()), &mut waiting).map_err(io::Error::other)?;
        let zstd = Compressor::new(LEVEL)?;
        let mut checksum = Box::new(Xxh3Default::new());
        checksum.update(&bytes);
        self.begun += 1;
        self.block = Some(Open {
            zstd,
            columns: Columns::default(),
            waiting,
            fresh: true,
            is_full: false,
            length: bytes.len() as u64,
            checksum,
        });
        Ok(Piece { begins: Some(at), bytes })
    }
}

impl Open {
    /// Compresses the waiting frames as one unit. Returns the bytes to write.
    fn flush(&mut self) -> io::Result<Vec<u8>> {
        if !self.waiting.is_empty() {
            let pack = if self.is_full { Columns::pack_unique } else { Columns::pack };
            let packed =
                pack(&mut self.columns, &self.waiting).ok_or_else(|| io::Error::other("a frame is malformed"))?;
            let length = |bytes: usize| u32::try_from(bytes).map_err(io::Error::other);
            let columns = length(packed.columns.iter().map(Vec::len).sum())?;
            let check = xxh3_64(&self.waiting) as u32;
            self.zstd.write(&[u8::from(std::mem::take(&mut self.fresh))])?;
            for figure in [length(packed.text.len())?, columns, check] {
                self.zstd.write(&figure.to_le_bytes())?;
            }
            self.waiting = Vec::new();
            self.zstd.write(&packed.text)?;
            for column in &packed.columns {
                if column.len() >= OWN_STATISTICS {
                    self.zstd.flush()?;
                }
                self.zstd.write(column)?;
            }
        }
        self.zstd.flush()?;
        let bytes = self.zstd.take();
        self.checksum.update(&bytes);
        self.length += bytes.len() as u64;
        Ok(bytes)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::frame::Stamped;
    use crate::model::{Event, Name, Snapshot, What};

    #[test]
    fn a_head_tells_the_length_of_the_block_before_it() {
        let full = |at| Frame::Full(Stamped { at: At(at), body: Snapshot::default() });
        let event = Event { group: Name::new("g"), wall: Wall(1), log: (0, 0), what: What::GroupGone };
        let mut encoder = Encoder::default();
        // The event waits for the next snapshot, and is written with the end of the block.
        let frames = [full(1), Frame::Event(Stamped { at: At(2), body: event }), full(3)];
        let pieces: Vec<Piece> = frames.iter().flat_map(|frame| encoder.push(frame).unwrap()).collect();
        let second = pieces.iter().rposition(|piece| piece.begins.is_some()).unwrap();
        let length: usize = pieces[..second].iter().map(|piece| piece.bytes.len()).sum();
        assert_eq!(Head::read(&pieces[second].bytes).unwrap().0.back, length as u64);
        let block: Vec<u8> = pieces[..second].iter().flat_map(|piece| piece.bytes.clone()).collect();
        assert_eq!(Head::read(&pieces[second].bytes).unwrap().0.previous, Some(xxh3_64(&block)));
    }

    #[test]
    fn no_block_begins_before_the_previous_one() {
        let mut encoder = Encoder::default();
        let frames = [7, 6, 8].map(|at| Frame::Full(Stamped { at: At(at), body: Snapshot::default() }));
        let pieces = frames.iter().flat_map(|frame| encoder.push(frame).unwrap());
        let times: Vec<At> = pieces.filter_map(|piece| Some(Head::read(&piece.bytes)?.0.at)).collect();
        assert_eq!(times, [7, 7, 8].map(At));
    }
}
