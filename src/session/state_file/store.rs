//! The file on disk: its lock, reading it, setting it aside, and replacing it in one step.

use std::fs::{self, DirBuilder, File, TryLockError};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use thiserror::Error;

use super::entries::{Entries, Scope};
use super::format::{self, FormatError, Section};
use super::{Location, Warn};
use crate::model::Wall;
use crate::support::output_file::{self, FileKind, Refusal};
use crate::support::set_aside::{self, beside};

use crate::diagnosis::monitor::SavedState;
use crate::model::name::safe;
use crate::support::text_file;

/// Enough for the most groups that a frame may have.
const MAX_FILE_BYTES: u64 = 256 << 20;
/// A `check` from cron must report a loss more than once, or its scheduler would never notify anybody.
const LOSS_IS_NEWS_FOR: Duration = Duration::from_hours(24);
/// What a killed process leaves in `FILE.new`. After a crash of the machine, that can be zeros.
const UNFINISHED_STATE: FileKind = FileKind {
    name: "a state file",
    recognizes: |_, beginning| {
        format::is_state(&String::from_utf8_lossy(beginning)) || beginning.iter().all(|byte| *byte == 0)
    },
};

/// Why a file has no state that this process can use.
#[derive(Debug, Error)]
enum ReadError {
    /// Its content may be fine, so it stays where it is.
    #[error("{0}")]
    Inaccessible(io::Error),
    /// The path may be mistyped, so it stays where it is, too.
    #[error("it is no state file; name another one with --state")]
    NoState,
    #[error(transparent)]
    Format(#[from] FormatError),
}

impl ReadError {
    /// Nobody can mistype the path of the default file, so any other content there is damage.
    fn is_damage(&self, is_default: bool) -> bool {
        matches!(self, Self::Format(_)) || (is_default && matches!(self, Self::NoState))
    }
}

#[derive(Debug, Error)]
enum SaveError {
    #[error("another process holds its lock, so this one only reads it")]
    Locked,
    #[error("lagtop needs the name {} while it saves, and that is no state file; move it away", .0.display())]
    TemporaryTaken(PathBuf),
    #[error("{0}. lagtop goes on, but a restart would forget what it knows")]
    Io(#[from] io::Error),
}

pub(super) struct Store {
    path: PathBuf,
    /// Whether this is the default file, which each run locks only while it saves.
    is_default: bool,
    warn: Warn,
    /// `None` while this process only reads.
    lock: Option<File>,
    pub entries: Entries,
    /// There is a file that could not be read.
    is_unread: bool,
    /// The last warning, so that one cause is not repeated each minute.
    warned: Option<String>,
}

impl Store {
    /// Takes the lock if it is free, and reads the file.
    pub(super) fn open(location: &Location, scope: Scope, warn: Warn) -> Self {
        let mut store = match location {
            Location::Named(path) => Self::new(path, scope, warn),
            // Nobody has asked for this file, so only `doctor` tells of its trouble.
            Location::Default(path) => {
                Self { is_default: true, ..Self::new(path, scope, |trouble| tracing::info!("{trouble}")) }
            }
        };
        if store.is_default || store.take_lock_and_read().is_err() {
            // The first save says why.
            store.read_without_lock();
        }
        store
    }

    pub(super) fn read_only(path: &Path, warn: Warn) -> Self {
        let mut store = Self::new(path, Scope::default(), warn);
        store.read_without_lock();
        store
    }

    fn new(path: &Path, scope: Scope, warn: Warn) -> Self {
        // A rename would replace a symbolic link, and not the file behind it.
        let path = path.canonicalize().unwrap_or_else(|_| output_file::behind_links(path));
        Self { path, is_default: false, warn, lock: None, entries: Entries::new(scope), is_unread: false, warned: None }
    }

    /// Until when it is a problem that an earlier state is missing.
    pub(super) fn lost_until(&self) -> Option<Wall> {
        if self.is_unread {
            return Some(Wall::from(SystemTime::now()).plus(LOSS_IS_NEWS_FOR));
        }
        // One that can be read is somebody's backup: lagtop would not have set it aside.
        let present = set_aside::names(&self.path).take_while(|path| path.exists());
        let unusable = present.filter(|path| matches!(read(path), Err(ReadError::Format(_))));
        // A rename sets the time of the last change of status.
        let renamed = unusable.filter_map(|path| Some(path.metadata().ok()?.ctime())).max()?;
        Some(Wall(renamed.saturating_mul(1000)).plus(LOSS_IS_NEWS_FOR))
    }

    /// Writes this state, unless another process holds the lock. Returns whether it did.
    pub(super) fn save(&mut self, state: &SavedState) -> bool {
        let result = self.try_save(state);
        self.lock.take_if(|_| self.is_default);
        match &result {
            Ok(()) => self.warned = None,
            Err(error) => self.warn_once(&format!("is not written: {error}")),
        }
        result.is_ok()
    }

    fn try_save(&mut self, state: &SavedState) -> Result<(), SaveError> {
        // A `check` may have held the lock when the exporter started.
        if self.lock.is_none() {
            self.take_lock_and_read()?;
        }
        self.entries.update(state);
        let temporary = beside(&self.path, "new");
        clear_temporary(&temporary)?;
        Ok(output_file::replace_in_one_step(&self.path, &temporary, |file| write(file, &self.entries.sections))?)
    }

    /// The lock is on a file of its own, because each save replaces the state file.
    fn take_lock_and_read(&mut self) -> Result<(), SaveError> {
        require_regular_file(&self.path)?;
        if self.is_default {
            create_folder_of(&self.path)?;
        } else if !beside(&self.path, "lock").exists()
            && let Err(error @ ReadError::NoState) = read(&self.path)
        {
            // Not even a lock file belongs beside a file of another kind.
            return Err(io::Error::other(error).into());
        }
        let lock = output_file::open_lock(&beside(&self.path, "lock"))?;
        // Another run holds the lock of the default file for a moment, and only this thread waits for it.
        let locked = if self.is_default { lock.lock().map_err(TryLockError::Error) } else { lock.try_lock() };
        locked.map_err(|error| match error {
            TryLockError::WouldBlock => SaveError::Locked,
            TryLockError::Error(error) => SaveError::Io(error),
        })?;
        self.entries.sections = match read(&self.path) {
            Ok(sections) => sections,
            Err(why) if why.is_damage(self.is_default) => {
                let name = set_aside::rename(&self.path)?;
                self.warn_once(&format!("was set aside as {}: {why}. lagtop starts anew", name.display()));
                Vec::new()
            }
            Err(error) => return Err(io::Error::other(error).into()),
        };
        self.lock = Some(lock);
        Ok(())
    }

    fn read_without_lock(&mut self) {
        match read(&self.path) {
            Ok(sections) => self.entries.sections = sections,
            Err(error) => {
                self.is_unread = true;
                self.warn_once(&format!("is not used: {error}"));
            }
        }
    }

    fn warn_once(&mut self, what: &str) {
        let text = safe(&format!("the state file {} {what}", self.path.display())).into_owned();
        if self.warned.as_ref() != Some(&text) {
            (self.warn)(&text);
            self.warned = Some(text);
        }
    }
}

/// Why a run would not continue from the default file, or could not save it.
pub(crate) fn trouble_with_default_file(path: &Path) -> Option<String> {
    match read(path) {
        Err(why) if why.is_damage(true) => return Some("it is damaged, or a newer lagtop wrote it".to_owned()),
        Err(why) => return Some(format!("it cannot be read: {why}")),
        Ok(_) => {}
    }
    let folder = path.ancestors().skip(1).find(|folder| folder.exists())?;
    if let Err(why) = rustix::fs::access(folder, rustix::fs::Access::WRITE_OK) {
        return Some(format!("it cannot be written: {}", io::Error::from(why)));
    }
    let damaged = set_aside::names(path).next().filter(|old| old.exists())?;
    Some(format!("a damaged one was set aside as {}", damaged.display()))
}

fn create_folder_of(path: &Path) -> io::Result<()> {
    path.parent().map_or(Ok(()), |folder| DirBuilder::new().recursive(true).mode(0o700).create(folder))
}

/// Removes what a killed process has left under the temporary name, and nothing else.
fn clear_temporary(path: &Path) -> Result<(), SaveError> {
    match UNFINISHED_STATE.check(path) {
        // If that fails, creating the file says why.
        Ok(()) => drop(fs::remove_file(path)),
        // A run as root may have left it, which must not keep the exporter's user from saving.
        Err(Refusal::Unreadable { .. }) => drop(set_aside::rename(path)?),
        Err(_) => return Err(SaveError::TemporaryTaken(path.to_owned())),
    }
    Ok(())
}

/// A folder or a device must be neither read nor replaced.
fn require_regular_file(path: &Path) -> io::Result<()> {
    match path.metadata() {
        Ok(metadata) if !metadata.is_file() => Err(io::Error::other("it is no regular file; name one with --state")),
        _ => Ok(()),
    }
}

/// Empty at a first start.
fn read(path: &Path) -> Result<Vec<Section>, ReadError> {
    let file = match require_regular_file(path).and_then(|()| File::open(path)) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Ok(Vec::new()),
        file => file.map_err(ReadError::Inaccessible)?,
    };
    let bytes = text_file::read_bytes(file, MAX_FILE_BYTES).map_err(|_| ReadError::NoState)?;
    if !bytes.is_empty() && bytes.iter().all(|byte| *byte == 0) {
        return Err(FormatError::Zeroed.into());
    }
    let text = text_file::read(&bytes[..], MAX_FILE_BYTES).map_err(|_| ReadError::NoState)?;
    // `touch` and `mktemp` make an empty one.
    if text.trim().is_empty() {
        return Ok(Vec::new());
    }
    if format::is_state(&text) { Ok(format::decode(&text)?) } else { Err(ReadError::NoState) }
}

fn write(file: &File, sections: &[Section]) -> io::Result<()> {
    let (first, others) = sections.split_first().ok_or(ErrorKind::InvalidInput)?;
    let mut out = BufWriter::new(file);
    format::encode(&mut out, first, others)?;
    out.flush()
}
