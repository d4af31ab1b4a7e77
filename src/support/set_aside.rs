//! Moves a file out of the way without losing it.

use std::path::{Path, PathBuf};
use std::{fs, io};

/// `FILE.extension`.
pub(crate) fn beside(path: &Path, extension: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(format!(".{extension}"));
    name.into()
}

/// `FILE.old`, `FILE.old2` and so on.
pub(crate) fn names(path: &Path) -> impl Iterator<Item = PathBuf> {
    (1..=u16::MAX).map(|number| beside(path, &if number == 1 { "old".to_owned() } else { format!("old{number}") }))
}

/// Gives the file the first free one of those names, and returns that.
pub(crate) fn rename(path: &Path) -> io::Result<PathBuf> {
    let free = names(path).find(|name| name.symlink_metadata().is_err()).ok_or(io::ErrorKind::AlreadyExists)?;
    fs::rename(path, &free)?;
    Ok(free)
}
