//! Opens a recording, and finds out which time spans it has lost.
//!
//! The head of each block has the checksum of the block before it, so an intact file is verified without decompressing
//! it. Any other block is decoded, and the checksums of its units show how far it can be read.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::fs::File;
use std::io::{self, Cursor, Read};

use super::index::split;
use super::{Block, Encoder, Head, RecordingError, SIGNATURE_BYTES, Stream, Tape, blocks, is_recording};
use crate::model::figures::duration;
use crate::model::frame::{Frame, FrameError, Pseudonyms};
use crate::model::{At, Name, Wall, Zone};

/// How much [`Verify::Quickly`] decodes.
const QUICK_DECODE_BYTES: u64 = 1 << 20;

/// How to verify the blocks of an older lagtop, which have no checksum and must be decoded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Verify {
    Fully,
    /// Only the first ones. Damage in the others is reported when they are played.
    Quickly,
}

/// What can be read of a recording, and what cannot.
#[derive(Debug, Default)]
pub(crate) struct Loaded {
    pub blocks: Vec<Block>,
    pub losses: Vec<Loss>,
}

/// A time span that is missing. A bound is `None` at either end of the recording.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Loss {
    after: Option<Wall>,
    before: Option<Wall>,
    cause: LossCause,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum LossCause {
    Damaged,
    CutOff,
    BlocksMissing,
}

impl LossCause {
    /// The loss behind an error, or the error itself if the bytes are not at fault.
    fn of(error: RecordingError) -> Result<Self, RecordingError> {
        match error {
            RecordingError::Newer(_) | RecordingError::Frame(FrameError::Format { .. }) => Err(error),
            RecordingError::Io(ref cause) if cause.raw_os_error().is_some() => Err(error),
            RecordingError::Cut | RecordingError::Frame(FrameError::Truncated { .. }) => Ok(Self::CutOff),
            _ => Ok(Self::Damaged),
        }
    }
}

impl Loss {
    /// Whether nothing is missing before the last frame.
    fn is_open_end(&self) -> bool {
        self.cause == LossCause::CutOff && self.before.is_none()
    }

    /// A sentence about the recording with this name.
    pub(crate) fn describe(&self, name: &str, zone: &Zone) -> String {
        let span = match (self.after, self.before) {
            (Some(from), Some(to)) => {
                format!("from {} to {} ({})", zone.moment(from), zone.time(to, Some(from)), duration(to.since(from)))
            }
            (Some(from), None) => format!("after {}", zone.moment(from)),
            (None, Some(to)) => format!("before {}", zone.moment(to)),
            (None, None) => "at all".to_owned(),
        };
        match self.cause {
            _ if self.is_open_end() => {
                format!("{name} has no end: no data {span}. It is still being written, or was cut off or damaged.")
            }
            LossCause::CutOff => format!("{name} was cut off or damaged: no data {span}."),
            LossCause::Damaged => format!("{name} is damaged: no data {span}."),
            LossCause::BlocksMissing => format!("{name} has a gap: no data {span}."),
        }
    }
}

/// Opens a recording or a plain stream. The blocks of a regular file stay on disk.
pub(crate) fn load(file: File, depth: Verify) -> Result<Loaded, RecordingError> {
    if file.metadata()?.is_file()
        && let Some(blocks) = blocks(file.try_clone()?)?
    {
        return verify(&blocks, blocks.first().is_some_and(Block::begins_file), depth);
    }
    load_stream(file)
}

/// Reads a recording or a plain stream into memory.
pub(crate) fn load_stream(mut input: impl Read + Send + 'static) -> Result<Loaded, RecordingError> {
    let mut bytes = Vec::new();
    input.by_ref().take(SIGNATURE_BYTES as u64).read_to_end(&mut bytes)?;
    if is_recording(&bytes) {
        input.read_to_end(&mut bytes)?;
        return verify(&split(&bytes)?, Head::read(&bytes).is_some(), Verify::Fully);
    }
    let (mut stream, mut copy) = (Stream::open(Cursor::new(bytes).chain(input))?, TapeWriter::default());
    let end = loop {
        match stream.next_frame() {
            Ok(Some(frame)) => copy.push(&frame)?,
            end => break end,
        }
    };
    let tape = copy.finish()?;
    let losses = match end {
        Ok(_) => Vec::new(),
        Err(error) if tape.size() == 0 => return Err(error),
        Err(error) => {
            vec![Loss { after: Some(tape.started().at(tape.ends())), before: None, cause: LossCause::of(error)? }]
        }
    };
    Ok(Loaded { blocks: tape.into_blocks().collect(), losses })
}

/// A copy in memory, with pseudonyms in place of names.
pub(crate) fn anonymize(tape: &Tape, pseudonyms: &mut Pseudonyms) -> io::Result<Tape> {
    let mut copy = TapeWriter::default();
    for_each_frame(tape, |mut frame| {
        pseudonyms.hide(&mut frame);
        copy.push(&frame)
    })?;
    copy.finish()
}

/// The ids of all groups on a tape. This reads all of it.
pub(crate) fn group_ids(tape: &Tape) -> BTreeSet<Name> {
    let mut ids = BTreeSet::new();
    let Ok(()) = for_each_frame::<Infallible>(tape, |frame| {
        if let Frame::Full(snapshot) | Frame::Partial(snapshot) = frame {
            ids.extend(snapshot.body.groups.into_keys());
        }
        Ok(())
    });
    ids
}

fn for_each_frame<E>(tape: &Tape, mut visit: impl FnMut(Frame) -> Result<(), E>) -> Result<(), E> {
    let mut reached = None;
    // Damage was reported when the blocks were loaded.
    for block in tape.numbers().filter_map(|number| tape.block(number)) {
        let Ok(stream) = block.open(reached) else { continue };
        let mut stream = stream.on_clock_of(tape.started());
        while let Ok(Some(frame)) = stream.next_frame() {
            visit(frame)?;
        }
        reached = stream.reached();
    }
    Ok(())
}

#[derive(Default)]
struct TapeWriter {
    encoder: Encoder,
    tape: Tape,
    until: Option<At>,
}

impl TapeWriter {
    fn push(&mut self, frame: &Frame) -> io::Result<()> {
        self.until = self.until.max(frame.at());
        self.encoder.push(frame)?.iter().for_each(|piece| self.tape.append(piece, None));
        Ok(())
    }

    fn finish(mut self) -> io::Result<Tape> {
        self.encoder.finish()?.iter().for_each(|piece| self.tape.append(piece, None));
        self.tape.end_at(self.until.map(|at| self.tape.started().at(at)));
        Ok(self.tape)
    }
}

/// Keeps the blocks, in file order, of which anything can be read.
fn verify(blocks: &[Block], start_is_intact: bool, depth: Verify) -> Result<Loaded, RecordingError> {
    let mut loaded = Loaded::default();
    // Why frames are missing since `last_frame`, if they are.
    let mut pending = (!start_is_intact).then_some(LossCause::Damaged);
    let mut last_frame = None;
    let mut decoded_bytes = 0;
    for (index, block) in blocks.iter().enumerate() {
        let begins = block.started.at(block.at);
        let is_trusted = |next: &Block| match next.previous {
            Some(expected) => block.checksum().is_ok_and(|found| found == expected),
            None => depth == Verify::Quickly && decoded_bytes > QUICK_DECODE_BYTES,
        };
        let extent = match blocks.get(index + 1) {
            Some(next) if next.follows(block) && is_trusted(next) => {
                Extent { until: Some(next.started.at(next.at)), fault: None }
            }
            _ => {
                decoded_bytes += block.size();
                Extent::decode(block)?
            }
        };
        if extent.until.is_none() {
            pending = pending.or(extent.fault).or(Some(LossCause::CutOff));
            continue;
        }
        let skips_blocks =
            loaded.blocks.last().is_some_and(|last| last.started == block.started && !block.follows(last))
                && !loaded.blocks.iter().any(|earlier| earlier.is_same(block));
        if let Some(cause) = pending.or(skips_blocks.then_some(LossCause::BlocksMissing)) {
            loaded.losses.push(Loss { after: last_frame, before: Some(begins), cause });
        }
        (pending, last_frame) = (extent.fault, extent.until);
        let mut block = block.clone();
        // Of the others, it may only be known when the next one begins.
        block.until = extent.until.filter(|_| index + 1 == blocks.len());
        loaded.blocks.push(block);
    }
    if loaded.blocks.is_empty() {
        return Err(if pending == Some(LossCause::CutOff) { RecordingError::Cut } else { RecordingError::Damaged });
    }
    loaded.losses.extend(pending.map(|cause| Loss { after: last_frame, before: None, cause }));
    Ok(loaded)
}

/// How far a block can be read.
struct Extent {
    /// The time of its last intact frame.
    until: Option<Wall>,
    fault: Option<LossCause>,
}

impl Extent {
    fn decode(block: &Block) -> Result<Self, RecordingError> {
        let mut until = None;
        let end = block.open(Some(block.before())).and_then(|mut stream| {
            while let Some(frame) = stream.next_frame()? {
                // A head without a checksum must agree with the frames, which have one.
                let contradicts_head = match &frame {
                    Frame::Hello(hello) => hello.started != block.started,
                    _ => until.is_none() && frame.at() != Some(block.at),
                };
                if contradicts_head && block.previous.is_none() {
                    return Err(RecordingError::Damaged);
                }
                until = until.max(frame.at().map(|at| block.started.at(at)));
            }
            Ok(())
        });
        Ok(Self { until, fault: end.err().map(LossCause::of).transpose()? })
    }
}
