//! Recordings: frames in a file, or in memory, that can be read from any point.
//!
//! A recording is a sequence of blocks of about five minutes. Each begins with everything that is known, so it can be read
//! without those before it. In the file, a block is:
//!
//! 1. A [`Head`]: the length and checksum of the block before it, the time of this one, and a checksum of its own. From
//!    the last head, a reader finds all others. It is a *skippable frame* of zstd. Older writers left both checksums out.
//! 2. A zstd frame with units: a byte that is 1 in the first unit of a block and else 0, the length of a text and of its
//!    columns, a checksum of the frames that they restore, the text, and the columns (see `columns`). A unit ends with
//!    each snapshot and is written at once, so a process that is killed loses nothing, and a file that was cut has every
//!    frame up to the cut.
//!
//! The frames inside are those of [`frame`](crate::model::frame). `lagtop collect` writes them plainly, and [`Stream`]
//! reads both.
//!
//! Nothing shows that a file was cut exactly between two blocks. The plain stream has no checksums at all.

mod columns;
mod encoder;
mod files;
mod follow;
mod index;
mod load;
mod parts;
mod recorder;
mod stream;
mod tape;
mod zstd;

use serde::{Deserialize, Serialize};
use thiserror::Error;
use xxhash_rust::xxh3::xxh3_64;

use crate::model::frame::FrameError;
use crate::model::{At, Wall};

pub(crate) use encoder::EncodedFrame;
pub use encoder::Encoder;
pub(crate) use encoder::Piece;
pub(crate) use files::{earlier_part, make_room};
pub(crate) use follow::Follower;
pub(crate) use index::Block;
pub use index::blocks;
pub(crate) use load::{Loaded, Verify, anonymize, group_ids, load, load_stream};
pub(crate) use recorder::{Recorder, Status, Target};
pub(crate) use stream::Reached;
pub use stream::Stream;
pub(crate) use tape::Keep;
pub use tape::Tape;

/// The version of the format. A reader refuses newer ones.
const VERSION: u32 = 1;
/// The first bytes of a head: a skippable frame of zstd.
const SKIPPABLE: u32 = 0x184d_2a5a;
/// What follows the length of a head. No other data has it by chance.
const TAG: &[u8; 16] = b"lagtop recording";
/// The length of the magic number, the length and the tag, with which each head begins.
const SIGNATURE_BYTES: usize = 8 + TAG.len();
/// The longest head in bytes, without the tag.
const LONGEST_HEAD: usize = 1024;

/// Why a recording cannot be read, or cannot be read any further.
#[derive(Debug, Error)]
pub enum RecordingError {
    #[error("this is not a recording of lagtop")]
    NotOurs,
    #[error("the recording has version {0}, this lagtop reads up to {VERSION}: use a newer lagtop")]
    Newer(u32),
    #[error("the recording was cut off here, because lagtop was killed or the disk was full")]
    Cut,
    #[error("the recording is damaged here")]
    Damaged,
    #[error("cannot read the recording: {0}")]
    Io(#[from] std::io::Error),
    #[error(transparent)]
    Frame(#[from] FrameError),
}

/// The head of a block.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct Head {
    version: u32,
    /// The writer's wall clock at the stream's time 0.
    started: Wall,
    /// The time of the block's first frame.
    at: At,
    /// The number of blocks before it in the same stream. If the first block of a file has some, older frames are missing.
    number: u32,
    /// The length of the block before it. A reader that goes back by this much finds its head.
    back: u64,
    /// The XXH3 of all bytes of the block before it. Only a head with this field ends in a checksum of its own.
    #[serde(skip_serializing_if = "Option::is_none")]
    previous: Option<u64>,
}

impl Head {
    fn write(&self, out: &mut Vec<u8>) -> Result<(), rmp_serde::encode::Error> {
        let start = out.len();
        out.extend_from_slice(&SKIPPABLE.to_le_bytes());
        out.extend_from_slice(&[0; 4]);
        out.extend_from_slice(TAG);
        rmp_serde::encode::write_named(out, self)?;
        if self.previous.is_some() {
            let checksum = xxh3_64(&out[start + SIGNATURE_BYTES..]);
            out.extend_from_slice(&checksum.to_le_bytes());
        }
        let length = u32::try_from(out.len() - start - 8).unwrap_or(u32::MAX);
        out[start + 4..start + 8].copy_from_slice(&length.to_le_bytes());
        Ok(())
    }

    /// The head at the start of `bytes`, and its length. `None` if there is none, or if it is cut off or damaged.
    fn read(bytes: &[u8]) -> Option<(Self, usize)> {
        let rest = bytes.strip_prefix(&SKIPPABLE.to_le_bytes())?;
        let (length, rest) = rest.split_first_chunk::<4>()?;
        let length = u32::from_le_bytes(*length) as usize;
        let body = rest.get(..length)?.strip_prefix(TAG).filter(|body| body.len() <= LONGEST_HEAD)?;
        let head: Self = rmp_serde::from_slice(body).ok()?;
        let is_intact = match head.previous {
            Some(_) => body.split_last_chunk().is_some_and(|(fields, sum)| xxh3_64(fields).to_le_bytes() == *sum),
            None => head.version == 1,
        };
        is_intact.then_some((head, 8 + length))
    }
}

/// Whether an input that begins with these bytes is a recording. One sign is enough, since the other may be damaged.
fn is_recording(first: &[u8]) -> bool {
    first.starts_with(&SKIPPABLE.to_le_bytes()) || has_tag(first)
}

fn has_tag(first: &[u8]) -> bool {
    first.get(8..SIGNATURE_BYTES) == Some(TAG)
}

/// The error for a recording that begins with these bytes and has no intact head.
fn unreadable(first: &[u8]) -> RecordingError {
    match first.get(SIGNATURE_BYTES..).map(rmp_serde::from_slice::<Head>) {
        _ if !has_tag(first) => RecordingError::NotOurs,
        Some(Ok(head)) if head.version > VERSION => RecordingError::Newer(head.version),
        _ => RecordingError::Damaged,
    }
}
