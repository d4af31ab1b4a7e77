//! Which files a recorder may append to or replace.

use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use thiserror::Error;

use super::{Block, RecordingError, Stream, Target, blocks, is_recording};
use crate::model::frame::{Frame, Hello};
use crate::model::{Name, Wall};
use crate::support::output_file::{FileKind, Refusal};
use crate::support::set_aside::{self, beside};

const RECORDING: FileKind = FileKind { name: "a recording", recognizes: |_, beginning| is_recording(beginning) };

/// Why a file is left alone.
#[derive(Debug, Error)]
pub(super) enum Conflict {
    #[error("another lagtop is recording to it")]
    Locked,
    #[error("another recording has taken its place")]
    Replaced,
    #[error("it was emptied")]
    Emptied,
    #[error("it is {existing}, and this would be {new}")]
    OtherKind { existing: &'static str, new: &'static str },
    #[error("--max-size would replace {0}, which is not an earlier part of this recording")]
    UnrelatedRotation(Name),
}

impl From<Conflict> for io::Error {
    fn from(conflict: Conflict) -> Self {
        Self::new(ErrorKind::AlreadyExists, format!("{conflict}; choose another file"))
    }
}

/// Opens and locks a file to append to it. Returns the hello of the recording that it already has.
pub(super) fn open(path: &Path) -> io::Result<(File, Option<Hello>)> {
    let file = RECORDING.append(path)?;
    if !file.metadata()?.is_file() {
        return Ok((file, None));
    }
    match file.try_lock() {
        Ok(()) => {}
        Err(TryLockError::WouldBlock) => return Err(Conflict::Locked.into()),
        // Some network file systems have no locks.
        Err(TryLockError::Error(error)) => tracing::warn!("the recording cannot be locked: {error}"),
    }
    let hello = if file.metadata()?.len() == 0 { None } else { blocks_of(path)?.iter().find_map(Block::hello) };
    Ok((file, hello))
}

fn blocks_of(path: &Path) -> io::Result<Vec<Block>> {
    match blocks(File::open(path)?) {
        Ok(Some(blocks)) => Ok(blocks),
        Ok(None) | Err(RecordingError::NotOurs) => Err(Refusal::OtherKind(RECORDING.name).into()),
        Err(error) => Err(io::Error::other(error)),
    }
}

/// Fails if frames of `new` would make a recording of `existing` look like what it is not.
pub(super) fn check_same_kind(existing: &Hello, new: &Hello) -> Result<(), Conflict> {
    let [existing, new] = [existing, new].map(|hello| match (hello.simulated, hello.pseudonyms) {
        (false, false) => "a recording of a cluster with real names",
        (false, true) => "an anonymized recording of a cluster",
        (true, false) => "a recording of the demo",
        (true, true) => "an anonymized recording of the demo",
    });
    if existing == new { Ok(()) } else { Err(Conflict::OtherKind { existing, new }) }
}

/// `FILE.1`, which a rotation replaces.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Rotated {
    path: PathBuf,
    /// Its last hello; `None` if the file does not exist.
    hello: Option<Hello>,
}

impl Rotated {
    /// Fails if the file exists and is no recording, or is being written.
    pub(super) fn inspect(current: &Path) -> io::Result<Self> {
        let mut rotated = Self { path: earlier_part(current), hello: None };
        match fs::symlink_metadata(&rotated.path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(rotated),
            Ok(about) if about.is_file() && !is_locked(&rotated.path) => rotated.hello = last_hello(&rotated.path),
            _ => {}
        }
        if rotated.hello.is_some() { Ok(rotated) } else { Err(rotated.conflict()) }
    }

    /// This may decode the whole file, so it is read only when the bootstrap list has changed.
    pub(super) fn read_cluster_id(&self) -> Option<Name> {
        blocks_of(&self.path).ok()?.iter().rev().find_map(cluster_of)
    }

    /// Fails if it has another source than `new`. Only the id of its cluster shows that another bootstrap list is none.
    pub(super) fn check_same_source(&self, new: &Hello, cluster_id: Option<&Name>) -> io::Result<()> {
        let has_same_id = || cluster_id.is_some() && self.read_cluster_id().as_ref() == cluster_id;
        // Each random key gives the cluster another pseudonym.
        let is_same = |old: &Hello| {
            check_same_kind(old, new).is_ok() && (new.pseudonyms || old.cluster == new.cluster || has_same_id())
        };
        if self.hello.as_ref().is_none_or(is_same) { Ok(()) } else { Err(self.conflict()) }
    }

    /// Renames `current` to this file, unless another file has taken its place.
    pub(super) fn replace_with(&mut self, current: &Path) -> io::Result<()> {
        if self.path.exists() && (self.hello.is_none() || last_hello(&self.path) != self.hello) {
            return Err(self.conflict());
        }
        fs::rename(current, &self.path)?;
        self.hello = last_hello(&self.path);
        Ok(())
    }

    fn conflict(&self) -> io::Error {
        Conflict::UnrelatedRotation(self.path.display().to_string().into()).into()
    }
}

fn last_hello(path: &Path) -> Option<Hello> {
    blocks_of(path).ok()?.iter().rev().find_map(Block::hello)
}

fn is_locked(path: &Path) -> bool {
    File::open(path).is_ok_and(|file| matches!(file.try_lock_shared(), Err(TryLockError::WouldBlock)))
}

/// `FILE.1`.
pub(crate) fn earlier_part(path: &Path) -> PathBuf {
    beside(path, "1")
}

/// When the recording begins, with its earlier part.
pub(super) fn beginning(path: &Path) -> Option<Wall> {
    [&earlier_part(path), path].into_iter().filter(|part| part.is_file()).find_map(|part| {
        let mut stream = Stream::open(File::open(part).ok()?).ok()?;
        let mut frames = std::iter::from_fn(|| stream.next_frame().ok()?);
        let Frame::Hello(hello) = frames.next()? else { return None };
        Some(hello.started.at(frames.find_map(|frame| frame.at())?))
    })
}

/// Renames the files that would keep an unattended recorder from recording this cluster, and returns their new names.
/// The bootstrap list plays no part: it changes whenever a broker is added.
pub(crate) fn make_room(target: &Target, hello: &Hello, cluster_id: Option<&Name>) -> io::Result<Vec<PathBuf>> {
    let (current, earlier) = (&target.path, earlier_part(&target.path));
    let fits = |blocks: &[Block]| {
        let is_same_kind = blocks.iter().find_map(Block::hello).is_some_and(|old| check_same_kind(&old, hello).is_ok());
        is_same_kind && blocks.iter().rev().find_map(cluster_of).zip(cluster_id).is_none_or(|(old, new)| old == *new)
    };
    if [current, &earlier].into_iter().any(|part| part.is_file() && is_locked(part)) {
        return Err(Conflict::Locked.into());
    }
    let mut renamed = Vec::new();
    if current.metadata().is_ok_and(|about| about.is_file() && about.len() > 0) {
        match blocks_of(current) {
            Ok(blocks) if fits(&blocks) => {}
            // A file with another name may be there because the path was mistyped.
            Err(error) if current.extension().is_none_or(|extension| extension != "lagtop") => return Err(error),
            _ => renamed.push(set_aside::rename(current)?),
        }
    }
    if target.max_size.is_some()
        && let Ok(about) = earlier.symlink_metadata()
        && !(about.is_file() && blocks_of(&earlier).is_ok_and(|blocks| fits(&blocks)))
    {
        renamed.push(set_aside::rename(&earlier)?);
    }
    Ok(renamed)
}

fn cluster_of(block: &Block) -> Option<Name> {
    let mut stream = block.open(None).ok()?;
    std::iter::from_fn(|| stream.next_frame().ok()?).find_map(|frame| match frame {
        Frame::Full(snapshot) | Frame::Partial(snapshot) => snapshot.body.cluster?.id,
        _ => None,
    })
}
