//! Follows a recording that is still being written.

use std::fs::{self, File, Metadata};
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;

use super::{Tape, blocks};

/// The file with the last blocks of a tape. It goes by the path, since `--max-size` renames the file and begins a new one.
#[derive(Debug)]
pub struct Follower {
    path: PathBuf,
    /// The inode and the length that the tape has. `None` before the first look.
    seen: Option<(u64, u64)>,
}

impl Follower {
    pub(crate) fn new(path: PathBuf) -> Self {
        Self { path, seen: None }
    }

    /// Adds what was written since. Returns whether the tape has grown.
    pub(crate) fn catch_up(&mut self, tape: &mut Tape) -> bool {
        // Opening a pipe would wait for a writer.
        let now = fs::metadata(&self.path).ok().filter(Metadata::is_file).map(|about| (about.ino(), about.len()));
        if now.is_none() || std::mem::replace(&mut self.seen, now) == now {
            return false;
        }
        // A new file has no head for a moment, and then its length changes again.
        let Some(blocks) = File::open(&self.path).ok().and_then(|file| blocks(file).ok()?) else { return false };
        let before = tape.size();
        tape.continue_with(blocks);
        tape.size() > before
    }
}
