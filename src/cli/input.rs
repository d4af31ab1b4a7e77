//! Files that the user names.

use std::fs::File;
use std::io;
use std::path::{Path, PathBuf};

use super::error::UsageError;
use crate::model::name::safe;
use crate::support::text_file::read;

/// The longest saved input of `plan` and `hash`, in bytes. A million partitions take less than half of it.
const LONGEST_INPUT: u64 = 256 << 20;

/// The path with the home directory in place of a leading `~`. No shell does this for a path in a file.
pub(super) fn expand_home(path: &str) -> PathBuf {
    let in_home = path.strip_prefix("~/").and_then(|rest| Some(std::env::home_dir()?.join(rest)));
    in_home.unwrap_or_else(|| path.into())
}

/// The text of the `--input` file (`-` for stdin), and the name of the file for errors.
pub(super) fn read_input(file: &Path) -> Result<(String, String), UsageError> {
    let from_stdin = file.as_os_str() == "-";
    let shown = if from_stdin { "standard input".into() } else { safe(&file.to_string_lossy()).into_owned() };
    let text = if from_stdin {
        read(io::stdin().lock(), LONGEST_INPUT)
    } else {
        File::open(file).and_then(|file| read(file, LONGEST_INPUT))
    };
    match text {
        Ok(text) => Ok((text, shown)),
        Err(error) => Err(UsageError::Other(format!("--input {shown}: cannot be read: {error}"))),
    }
}

/// A relative path in a file means the working directory, as for Kafka's tools. If nothing is there, it means the `folder`
/// of that file: a service runs in `/`.
pub(super) fn locate(path: &str, folder: &Path) -> String {
    let beside = folder.join(path);
    if !expand_home(path).exists() && beside.is_file() { beside.display().to_string() } else { path.to_owned() }
}

/// The same for the value of a property, if that names a file.
pub(super) fn locate_property(key: &str, value: &str, folder: &Path) -> String {
    if matches!(key.rsplit('.').next(), Some("location" | "keytab")) { locate(value, folder) } else { value.to_owned() }
}
