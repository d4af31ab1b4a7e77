//! Reads Java's `.properties` files as `java.util.Properties` does, which is how the Apache tools read their
//! `--command-config`.
//!
//! The crate java-properties 2.0 differs from it where a password can tell: it takes bytes for Windows-1252, not for
//! ISO 8859-1, and refuses a character beyond U+FFFF that is written as `\uD83D\uDE00`. The vectors in
//! `tests/vectors/java_properties.jsonl` were made by Java itself.

/// A property and the line where it begins.
#[derive(Clone, PartialEq, Eq)]
pub struct Entry {
    pub key: String,
    /// May be a secret.
    pub value: String,
    pub line: usize,
}

/// Why a file cannot be read. It never repeats a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Malformed {
    pub line: usize,
    pub cause: &'static str,
}

const BLANKS: [char; 3] = [' ', '\t', '\x0c'];

/// The properties in the order of the file. If a key comes twice, the last one counts.
pub fn read(bytes: &[u8]) -> Result<Vec<Entry>, Malformed> {
    // ISO 8859-1: each byte is the character with that number.
    let text: String = bytes.iter().copied().map(char::from).collect();
    read_text(&text)
}

/// The same for a file whose encoding is known.
pub(super) fn read_text(text: &str) -> Result<Vec<Entry>, Malformed> {
    let mut entries = Vec::new();
    for (line, text) in logical_lines(text) {
        let (key, value) = split(&text);
        let unescaped = |text| unescape(text).ok_or(Malformed { line, cause: "\\u needs four hexadecimal digits" });
        let entry = Entry { key: unescaped(key)?, value: unescaped(value)?, line };
        // A property without a name means nothing.
        if !entry.key.is_empty() {
            entries.push(entry);
        }
    }
    Ok(entries)
}

/// Lines without comments, and with the lines that a backslash at the end continues.
fn logical_lines(text: &str) -> Vec<(usize, String)> {
    let text = text.replace("\r\n", "\n").replace('\r', "\n");
    let (mut lines, mut logical, mut first) = (Vec::new(), String::new(), 0);
    let mut open = false;
    for (number, line) in text.split('\n').enumerate() {
        let line = line.trim_start_matches(BLANKS);
        if logical.is_empty() {
            if line.is_empty() || line.starts_with(['#', '!']) {
                continue;
            }
            first = number + 1;
        }
        let backslashes = line.len() - line.trim_end_matches('\\').len();
        open = backslashes % 2 == 1;
        logical.push_str(if open { &line[..line.len() - 1] } else { line });
        if !open {
            lines.push((first, std::mem::take(&mut logical)));
        }
    }
    if open && !logical.is_empty() {
        lines.push((first, logical));
    }
    lines
}

/// The key ends at the first `=`, `:` or blank without a backslash before it.
fn split(line: &str) -> (&str, &str) {
    let mut escaped = false;
    let end = line.find(|c: char| {
        let ends = !escaped && (c == '=' || c == ':' || BLANKS.contains(&c));
        escaped = c == '\\' && !escaped;
        ends
    });
    let (key, rest) = line.split_at(end.unwrap_or(line.len()));
    let rest = rest.trim_start_matches(BLANKS);
    (key, rest.strip_prefix(['=', ':']).unwrap_or(rest).trim_start_matches(BLANKS))
}

fn unescape(text: &str) -> Option<String> {
    // `\u` gives UTF-16 code units, and a character may need two of them.
    let mut units: Vec<u16> = Vec::with_capacity(text.len());
    let mut chars = text.chars();
    while let Some(c) = chars.next() {
        let c = if c == '\\' {
            chars.next()?
        } else {
            units.extend_from_slice(c.encode_utf16(&mut [0; 2]));
            continue;
        };
        units.push(match c {
            't' => 0x09,
            'n' => 0x0a,
            'f' => 0x0c,
            'r' => 0x0d,
            'u' => {
                let digits = chars.as_str().get(..4).filter(|digits| digits.bytes().all(|b| b.is_ascii_hexdigit()))?;
                chars = chars.as_str()[4..].chars();
                u16::from_str_radix(digits, 16).ok()?
            }
            other => other as u16,
        });
    }
    Some(String::from_utf16_lossy(&units))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_is_named_and_a_value_is_not() {
        let entries = read(b"# a\\\n\n a = 1\\\n   2\nb:x").unwrap_or_default();
        let entries: Vec<_> = entries.iter().map(|e| (e.line, e.key.as_str(), e.value.as_str())).collect();
        assert_eq!(entries, [(3, "a", "12"), (5, "b", "x")]);
        let malformed = read(b"a=1\npassword=\\u00g0").err();
        assert_eq!(malformed, Some(Malformed { line: 2, cause: "\\u needs four hexadecimal digits" }));
    }
}
