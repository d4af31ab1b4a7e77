//! Text as people save it, read up to a size limit. `/dev/zero` gives an error instead of filling the memory.

use std::io::{self, Read};

/// The whole text, or an error if it is longer than `longest` bytes.
pub(crate) fn read(from: impl Read, longest: u64) -> io::Result<String> {
    let bytes = read_bytes(from, longest)?;
    let text = decode_by_bom(&bytes).or_else(|| String::from_utf8(bytes).ok());
    text.ok_or_else(|| io::Error::other("it is not UTF-8 text; save it as UTF-8"))
}

/// The text of a file that begins with a byte-order mark, as Notepad and PowerShell write it.
pub(crate) fn decode_by_bom(bytes: &[u8]) -> Option<String> {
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

/// All bytes, or an error if there are more than `longest`.
pub(crate) fn read_bytes(from: impl Read, longest: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if from.take(longest + 1).read_to_end(&mut bytes)? as u64 > longest {
        let mib = longest >> 20;
        return Err(io::Error::other(format!("larger than {mib} MiB; is it the right file?")));
    }
    Ok(bytes)
}
