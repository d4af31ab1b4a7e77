//! Text as people save it, read up to a size limit. `/dev/zero` gives an error instead of filling the memory.

use std::io::{self, Read};

use encoding_rs::UTF_8;

/// The whole text, or an error if it is longer than `longest` bytes.
pub(crate) fn read(from: impl Read, longest: u64) -> io::Result<String> {
    let bytes = read_bytes(from, longest)?;
    // A byte-order mark, as Notepad and PowerShell write it, overrides the encoding.
    let (text, _, is_malformed) = UTF_8.decode(&bytes);
    if is_malformed {
        return Err(io::Error::other("it is not UTF-8 text; save it as UTF-8"));
    }
    Ok(text.into_owned())
}

/// The text in UTF-8, or in the encoding that its byte-order mark names. Malformed bytes become U+FFFD.
pub(crate) fn decode_lossy(bytes: &[u8]) -> String {
    UTF_8.decode(bytes).0.into_owned()
}

/// All bytes, or an error if there are more than `longest`.
pub(crate) fn read_bytes(from: impl Read, longest: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if from.take(longest + 1).read_to_end(&mut bytes)? as u64 > longest {
        let mib = longest >> 20;
        return Err(io::Error::other(format!("larger than {mib} MiB; is it the right file?")));
    }
    Ok(bytes)
}
