//! Creates every file that lagtop writes. A new file is private, and a file of another kind is never changed.
//!
//! A file's kind is known by its first bytes, because names say little: a recording may be called `night.lagtop.1`.
//! Each writer declares a [`FileKind`] beside the code that knows its format.

use std::fs::{self, File, Metadata, OpenOptions};
use std::io::{self, ErrorKind, Read, Write};
use std::os::fd::AsFd;
use std::os::unix::fs::{FileExt, FileTypeExt, MetadataExt, OpenOptionsExt, fchown};
use std::path::{Path, PathBuf};

use rustix::fs::{Access, AtFlags, CWD, accessat};
use thiserror::Error;

/// How much of a file is read to tell its kind. The title of an HTML report begins after about 250 bytes.
const BEGINNING_BYTES: u64 = 1024;

/// Why a path is not written to. It travels within an [`io::Error`].
#[derive(Debug, Error)]
pub(crate) enum Refusal {
    #[error("it exists and is not {0}; choose another file")]
    OtherKind(&'static str),
    #[error("it exists and cannot be read to see whether it is {kind}: {cause}; choose another file")]
    Unreadable { kind: &'static str, cause: io::Error },
    #[error("its folder does not exist; create the folder first")]
    NoFolder,
}

impl From<Refusal> for io::Error {
    fn from(refusal: Refusal) -> Self {
        let kind = match &refusal {
            Refusal::OtherKind(_) => ErrorKind::AlreadyExists,
            Refusal::Unreadable { cause, .. } => cause.kind(),
            Refusal::NoFolder => ErrorKind::NotFound,
        };
        Self::new(kind, refusal)
    }
}

/// A kind of file that lagtop writes.
pub(crate) struct FileKind {
    /// With its article, as in "a report".
    pub name: &'static str,
    /// Whether the file at this path, which begins with these bytes, is of this kind.
    pub recognizes: fn(&Path, &[u8]) -> bool,
}

impl FileKind {
    /// Fails if the path, or what it links to, holds anything but this kind. Pipes and terminals hold nothing, and
    /// neither does the empty file that `mktemp` or `touch` makes.
    pub(crate) fn check(&self, path: &Path) -> Result<(), Refusal> {
        // Opening the file will say what is wrong with the path.
        let Ok(about) = path.metadata() else { return Ok(()) };
        if about.is_dir() || about.file_type().is_block_device() {
            return Err(Refusal::OtherKind(self.name));
        }
        if !about.is_file() || about.len() == 0 {
            return Ok(());
        }
        let mut beginning = Vec::new();
        File::open(path)
            .and_then(|file| file.take(BEGINNING_BYTES).read_to_end(&mut beginning))
            .map_err(|cause| Refusal::Unreadable { kind: self.name, cause })?;
        if (self.recognizes)(path, &beginning) { Ok(()) } else { Err(Refusal::OtherKind(self.name)) }
    }

    /// Fails where [`Self::replace`] would, and leaves no file behind. Call it before work that takes long.
    pub(crate) fn check_replaceable(&self, path: &Path) -> io::Result<()> {
        if standard_stream(path).is_some() {
            return Ok(());
        }
        self.check(path)?;
        let check_access =
            |path: &Path| accessat(CWD, path, Access::WRITE_OK, AtFlags::EACCESS).map_err(io::Error::from);
        match check_access(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            result => return result,
        }
        let file = std::path::absolute(behind_links(path))?;
        check_access(file.parent().filter(|folder| folder.is_dir()).ok_or(Refusal::NoFolder)?)
    }

    /// Replaces the content. An existing file keeps its mode, its owner and the links to it. If the disk is full, it also
    /// keeps its content.
    pub(crate) fn replace(&self, path: &Path, content: &[u8]) -> io::Result<()> {
        if let Some(mut stream) = standard_stream(path) {
            return stream.write_all(content);
        }
        self.check(path)?;
        let mut file = match File::options().write(true).open(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => return write_new(&behind_links(path), content),
            file => file?,
        };
        let about = file.metadata()?;
        if !about.is_file() {
            return file.write_all(content);
        }
        // A rename would cut off a hard link, and only root can give the new file to another user.
        let user = rustix::process::geteuid();
        if about.nlink() != 1 || !(user.is_root() || user.as_raw() == about.uid()) {
            return overwrite(&file, about.len(), content);
        }
        let path = behind_links(path);
        let temporary = path.with_file_name(format!(".lagtop-{:016x}.new", fastrand::u64(..)));
        match replace_in_one_step(&path, &temporary, |mut new| new.write_all(content)) {
            // The folder may be closed to new files, or a container may have mounted the file alone.
            Err(error)
                if matches!(
                    error.kind(),
                    ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem | ErrorKind::ResourceBusy
                ) =>
            {
                overwrite(&file, about.len(), content)
            }
            result => result,
        }
    }

    /// Opens a file to add to it, and only for that: a pipe that was also open for reading would never fail when its
    /// reader ends.
    pub(crate) fn append(&self, path: &Path) -> io::Result<File> {
        self.check(path)?;
        private().create(true).append(true).open(path)
    }
}

/// Whatever lagtop writes names hosts or groups, so only its owner may read a new file.
fn private() -> OpenOptions {
    let mut options = File::options();
    options.mode(0o600);
    options
}

/// Creates a file with this content. Fails if anything has that name, even a link.
pub(crate) fn write_new(path: &Path, content: &[u8]) -> io::Result<()> {
    create_whole(path, |mut file| file.write_all(content))
}

/// Creates a file, and removes it again if `write` fails. Half a file would pass for a whole one, and keep a disk full.
fn create_whole(path: &Path, write: impl FnOnce(&File) -> io::Result<()>) -> io::Result<()> {
    let file = private().write(true).create_new(true).open(path)?;
    write(&file).inspect_err(|_| drop(fs::remove_file(path)))
}

/// Writes a new file under the name `temporary`, and then renames it to `path`. So `path` always has a whole content, the
/// old one or the new one. It keeps its mode.
pub(crate) fn replace_in_one_step(
    path: &Path,
    temporary: &Path,
    write: impl FnOnce(&File) -> io::Result<()>,
) -> io::Result<()> {
    create_whole(temporary, |file| {
        if let Ok(before) = path.metadata() {
            // A run as root must not take the file away from its user. Others may not change owners.
            let _ = fchown(file, Some(before.uid()), Some(before.gid()));
            file.set_permissions(before.permissions())?;
        }
        write(file)?;
        // Without this, a crash of the machine could leave an empty file under the new name.
        file.sync_all()?;
        fs::rename(temporary, path)
    })
}

/// Replaces the content of a file that cannot be renamed over. The part beyond its `old_length` is written first, because
/// only that part needs more room. A copy-on-write file system needs room for the rest, too.
fn overwrite(file: &File, old_length: u64, content: &[u8]) -> io::Result<()> {
    let (head, tail) = content.split_at(usize::try_from(old_length).unwrap_or(usize::MAX).min(content.len()));
    // A network file system may report a full disk only when it syncs.
    if let Err(error) = file.write_all_at(tail, old_length).and_then(|()| file.sync_data()) {
        file.set_len(old_length)?;
        return Err(error);
    }
    file.write_all_at(head, 0)?;
    file.set_len(content.len() as u64)
}

/// Opens a file that is only locked, and never written. It is not private: another user's process must open it, at
/// least for reading, to see whether the lock is held.
pub(crate) fn open_lock(path: &Path) -> io::Result<File> {
    File::options().create(true).append(true).open(path).or_else(|error| File::open(path).map_err(|_| error))
}

/// Standard output or standard error, if the path leads to one of them, as `/dev/stdout` does. The caller's `>` or `>>`
/// has decided what happens to a file behind it, and opening that file again would lose the position in it.
pub(crate) fn standard_stream(path: &Path) -> Option<File> {
    let named = path.metadata().ok()?;
    let streams = [io::stdout().as_fd().try_clone_to_owned(), io::stderr().as_fd().try_clone_to_owned()];
    let is_named = |stream: &File| stream.metadata().is_ok_and(|about| is_same_inode(&about, &named));
    streams.into_iter().flatten().map(File::from).find(is_named)
}

/// The file that a symbolic link leads to, which may not exist yet. A rename must move that file, and not the link.
pub(crate) fn behind_links(path: &Path) -> PathBuf {
    let Ok(link) = path.read_link() else { return path.to_owned() };
    path.canonicalize().unwrap_or_else(|_| path.with_file_name(link))
}

/// Whether both paths lead to one regular file, or will once it is created.
pub(crate) fn is_same_file(first: &Path, second: &Path) -> bool {
    if let (Ok(first), Ok(second)) = (first.metadata(), second.metadata()) {
        return first.is_file() && is_same_inode(&first, &second);
    }
    let future_path = |path: &Path| {
        let path = std::path::absolute(behind_links(path)).ok()?;
        Some(path.parent()?.canonicalize().ok()?.join(path.file_name()?))
    };
    future_path(first).is_some_and(|first| Some(first) == future_path(second))
}

fn is_same_inode(first: &Metadata, second: &Metadata) -> bool {
    (first.dev(), first.ino()) == (second.dev(), second.ino())
}
