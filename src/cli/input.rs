//! Files that the user names, read up to a size limit. `/dev/zero` gives an error instead of filling the memory.

use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use super::error::UsageError;
use crate::model::name::safe;

/// The longest saved input of `plan` and `hash`, in bytes. A million partitions take less than half of it.
const LONGEST_INPUT: u64 = 256 << 20;

/// The whole text, or an error if it is longer than `longest` bytes.
pub(super) fn read(from: impl Read, longest: u64) -> io::Result<String> {
    let bytes = read_bytes(from, longest)?;
    let text = decode_by_bom(&bytes).or_else(|| String::from_utf8(bytes).ok());
    text.ok_or_else(|| io::Error::other("it is not UTF-8 text; save it as UTF-8"))
}

/// The text of a file that begins with a byte-order mark, as Notepad and PowerShell write it.
pub(super) fn decode_by_bom(bytes: &[u8]) -> Option<String> {
    let utf16 = |bytes: &[u8], unit: fn([u8; 2]) -> u16| {
        char::decode_utf16(bytes.as_chunks().0.iter().copied().map(unit)).collect::<Result<String, _>>().ok()
    };
    match bytes {
        [0xef, 0xbb, 0xbf, text @ ..] => String::from_utf8(text.to_vec()).ok(),
        [0xff, 0xfe, text @ ..] => utf16(text, u16::from_le_bytes),
        [0xfe, 0xff, text @ ..] => utf16(text, u16::from_be_bytes),
        _ => None,
    }
}

/// The path with the home directory in place of a leading `~`. No shell does this for a path in a file.
pub(super) fn expand_home(path: &str) -> PathBuf {
    let in_home = path.strip_prefix("~/").and_then(|rest| Some(std::env::home_dir()?.join(rest)));
    in_home.unwrap_or_else(|| path.into())
}

/// All bytes, or an error if there are more than `longest`.
pub(super) fn read_bytes(from: impl Read, longest: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if from.take(longest + 1).read_to_end(&mut bytes)? as u64 > longest {
        let mib = longest >> 20;
        return Err(io::Error::other(format!("larger than {mib} MiB; is it the right file?")));
    }
    Ok(bytes)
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
