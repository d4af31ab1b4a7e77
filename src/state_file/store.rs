//! The file on disk: its lock, reading it, setting it aside, and replacing it in one step.

use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};
use std::io::{self, BufWriter, ErrorKind};
use std::path::{Path, PathBuf};

use thiserror::Error;

use super::Warn;
use super::format::{self, FormatError};
use crate::health::learned::saved::SavedGroup;
use crate::model::Name;
use crate::model::name::safe;
use crate::monitor::SavedState;
use crate::text_file;

/// Enough for the most groups that a frame may have.
const MAX_FILE_BYTES: u64 = 256 << 20;

/// Why a file has no state that this process can use.
#[derive(Debug, Error)]
enum ReadError {
    /// Its content may be fine, so it stays where it is.
    #[error("{0}")]
    Inaccessible(io::Error),
    #[error("{0}")]
    NoText(io::Error),
    #[error(transparent)]
    Format(#[from] FormatError),
    #[error("it is of another cluster ({0})")]
    OtherCluster(Name),
}

#[derive(Debug, Error)]
enum SaveError {
    #[error("another process holds its lock, so this one only reads it")]
    Locked,
    #[error("{0}. lagtop goes on, but a restart would forget what it knows")]
    Io(#[from] io::Error),
}

pub(super) struct Store {
    path: PathBuf,
    warn: Warn,
    /// `None` while this process only reads.
    lock: Option<File>,
    /// What the file has that this process has not replaced. Groups that it does not watch keep their entries.
    others: Option<SavedState>,
    /// The last warning, so that one cause is not repeated each minute.
    warned: Option<String>,
}

impl Store {
    /// Takes the lock if it is free, and reads the file.
    pub(super) fn open(path: &Path, warn: Warn) -> Self {
        let mut store = Self::new(path, warn);
        if store.take_lock_and_read().is_err() {
            // The first save says why.
            store.read_without_lock();
        }
        store
    }

    pub(super) fn read_only(path: &Path, warn: Warn) -> Self {
        let mut store = Self::new(path, warn);
        store.read_without_lock();
        store
    }

    fn new(path: &Path, warn: Warn) -> Self {
        // A rename would replace a symbolic link, and not the file behind it.
        let path = path.canonicalize().unwrap_or_else(|_| path.to_owned());
        Self { path, warn, lock: None, others: None, warned: None }
    }

    /// What the file had of these groups.
    pub(super) fn selected(&self, is_selected: impl Fn(&Name) -> bool) -> SavedState {
        let Some(SavedState { cluster_id, groups }) = &self.others else { return SavedState::default() };
        let groups = groups.iter().filter(|(id, _)| is_selected(id)).map(|(id, group)| (id.clone(), group.clone()));
        SavedState { cluster_id: cluster_id.clone(), groups: groups.collect() }
    }

    /// Writes this state, unless another process holds the lock. Returns whether it did.
    pub(super) fn save(&mut self, state: &SavedState) -> bool {
        let result = self.try_save(state);
        match &result {
            Ok(()) => self.warned = None,
            Err(error) => self.warn_once(&format!("is not written: {error}")),
        }
        result.is_ok()
    }

    fn try_save(&mut self, state: &SavedState) -> Result<(), SaveError> {
        // A `check` may have held the lock when the exporter started.
        let locked = if self.lock.is_some() { Ok(()) } else { self.take_lock_and_read() };
        if let Some(other) = self.others.as_ref().filter(|other| other.cluster_id != state.cluster_id) {
            let error = ReadError::OtherCluster(other.cluster_id.clone().unwrap_or_else(|| "without an id".into()));
            if locked.is_ok() {
                self.set_aside(&error)?;
            } else {
                self.warn_once(&format!("is not used: {error}"));
            }
            self.others = None;
        }
        locked?;
        let mut none = BTreeMap::new();
        let others = self.others.as_mut().map_or(&mut none, |others| &mut others.groups);
        let newest = state.groups.values().map(|group| group.seen).max().unwrap_or_default();
        others.retain(|id, group| !state.groups.contains_key(id) && !group.is_expired(newest));
        let groups: BTreeMap<&Name, &SavedGroup> = state.groups.iter().chain(&*others).collect();
        let temporary = beside(&self.path, "new");
        let written =
            write(&temporary, state.cluster_id.as_ref(), groups).and_then(|()| fs::rename(&temporary, &self.path));
        if written.is_err() {
            // Half a file would only keep a full disk full.
            let _ = fs::remove_file(&temporary);
        }
        Ok(written?)
    }

    /// The lock is on a file of its own, because each save replaces the state file.
    fn take_lock_and_read(&mut self) -> Result<(), SaveError> {
        require_regular_file(&self.path)?;
        let path = beside(&self.path, "lock");
        // Another user's lock file can still be opened for reading, which shows whether it is held.
        let lock = File::options()
            .create(true)
            .append(true)
            .open(&path)
            .or_else(|error| File::open(&path).map_err(|_| error))?;
        lock.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => SaveError::Locked,
            TryLockError::Error(error) => SaveError::Io(error),
        })?;
        self.others = match read(&self.path) {
            Ok(state) => state,
            Err(ReadError::Inaccessible(error)) => return Err(error.into()),
            Err(error) => self.set_aside(&error).map(|()| None)?,
        };
        self.lock = Some(lock);
        Ok(())
    }

    fn read_without_lock(&mut self) {
        match read(&self.path) {
            Ok(state) => self.others = state,
            Err(error) => self.warn_once(&format!("is not used: {error}")),
        }
    }

    /// Gives the file the first free name of `FILE.old`, `FILE.old2` and so on. It may be one that the user still needs.
    fn set_aside(&mut self, why: &ReadError) -> io::Result<()> {
        let names = (1..=u16::MAX).map(|number| if number == 1 { "old".to_owned() } else { format!("old{number}") });
        let free = names.map(|name| beside(&self.path, &name)).find(|path| path.symlink_metadata().is_err());
        let free = free.ok_or(ErrorKind::AlreadyExists)?;
        fs::rename(&self.path, &free)?;
        self.warn_once(&format!("was set aside as {}: {why}. lagtop starts anew", free.display()));
        Ok(())
    }

    fn warn_once(&mut self, what: &str) {
        let text = safe(&format!("the state file {} {what}", self.path.display())).into_owned();
        if self.warned.as_ref() != Some(&text) {
            (self.warn)(&text);
            self.warned = Some(text);
        }
    }
}

/// A folder or a device must be neither read nor replaced.
fn require_regular_file(path: &Path) -> io::Result<()> {
    match path.metadata() {
        Ok(metadata) if !metadata.is_file() => Err(io::Error::other("it is no regular file; name one with --state")),
        _ => Ok(()),
    }
}

/// `None` at a first start.
fn read(path: &Path) -> Result<Option<SavedState>, ReadError> {
    let file = match require_regular_file(path).and_then(|()| File::open(path)) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(None),
        file => file.map_err(ReadError::Inaccessible)?,
    };
    let text = text_file::read(file, MAX_FILE_BYTES).map_err(ReadError::NoText)?;
    // `touch` and `mktemp` make an empty one.
    if text.trim().is_empty() { Ok(None) } else { Ok(Some(format::decode(&text)?)) }
}

fn write(path: &Path, cluster_id: Option<&Name>, groups: BTreeMap<&Name, &SavedGroup>) -> io::Result<()> {
    // What a killed process has left may be a link, or belong to another user.
    let _ = fs::remove_file(path);
    let mut out = BufWriter::new(File::create_new(path)?);
    format::encode(&mut out, cluster_id, groups.into_iter())?;
    // Without this, a crash of the machine could leave an empty file under the new name.
    out.into_inner()?.sync_all()
}

fn beside(path: &Path, extension: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(format!(".{extension}"));
    name.into()
}
