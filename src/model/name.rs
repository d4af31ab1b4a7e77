//! [`Name`]: untrusted text (group ids, topics, client ids, hosts, racks, error texts) that is safe to print.
//!
//! The raw text stays available for identity, sorting, JSON and requests. Every way of *printing* a `Name` goes through
//! [`fmt::Display`], which shows control bytes as visible escapes. So no raw control byte reaches a terminal, which was
//! the fault of CVE-2021-25743 in another tool.

use std::borrow::{Borrow, Cow};
use std::cmp::Ordering;
use std::fmt::{self, Write};
use std::hash::{Hash, Hasher};

use arcstr::ArcStr;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::interner::intern;

/// How an empty name is shown.
const EMPTY: &str = "(empty)";

/// Untrusted text. It is one word, and cheap to clone. `Ord` and `Eq` compare the raw UTF-8 text.
#[derive(Clone, Eq)]
pub struct Name(ArcStr);

// Most equal names share their text, so comparing the addresses first saves a read from memory.
impl PartialEq for Name {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        ArcStr::ptr_eq(&self.0, &other.0) || self.0 == other.0
    }
}

impl Ord for Name {
    #[inline]
    fn cmp(&self, other: &Self) -> Ordering {
        if ArcStr::ptr_eq(&self.0, &other.0) { Ordering::Equal } else { self.0.cmp(&other.0) }
    }
}

impl PartialOrd for Name {
    #[inline]
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Hash for Name {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.0.hash(state);
    }
}

impl Name {
    /// Wraps the raw text unchanged.
    pub fn new(raw: impl AsRef<str>) -> Self {
        Self(raw.as_ref().into())
    }

    /// Wraps raw bytes. Invalid UTF-8 becomes U+FFFD.
    pub fn from_bytes(raw: &[u8]) -> Self {
        Self(intern(raw))
    }

    /// The text as it was received. Use it for identity, requests and JSON, but never for a terminal.
    #[must_use]
    pub fn raw(&self) -> &str {
        &self.0
    }

    /// The text with every control, bidi and zero-width character escaped, borrowed if there is none. Kafka allows
    /// groups with an empty name. It becomes `(empty)`, so that it does not vanish from a sentence.
    #[must_use]
    pub fn safe(&self) -> Cow<'_, str> {
        if self.is_empty() { EMPTY.into() } else { safe(&self.0) }
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Compares like Java's `String.compareTo`: by UTF-16 code units, which differs from UTF-8 order above U+D7FF.
    #[must_use]
    pub fn cmp_utf16(&self, other: &Self) -> Ordering {
        cmp_utf16(&self.0, &other.0)
    }
}

/// Compares like Java's `String.compareTo`, by UTF-16 code units.
#[must_use]
pub(crate) fn cmp_utf16(a: &str, b: &str) -> Ordering {
    // UTF-8 order equals code point order. UTF-16 order differs only if a surrogate meets U+E000..=U+FFFF.
    let common = common_prefix(a.as_bytes(), b.as_bytes());
    let (Some(&x), Some(&y)) = (a.as_bytes().get(common), b.as_bytes().get(common)) else {
        return a.len().cmp(&b.len());
    };
    // Lead bytes 0xEE and 0xEF start U+E000..=U+FFFF, 0xF0.. start the astral planes (surrogates in UTF-16).
    match (x, y) {
        (0xEE..=0xEF, 0xF0..) => Ordering::Greater,
        (0xF0.., 0xEE..=0xEF) => Ordering::Less,
        _ => x.cmp(&y),
    }
}

/// The number of equal bytes at the start of two texts. The ids of one group often differ only at their ends, so it
/// compares eight bytes at a time.
fn common_prefix(a: &[u8], b: &[u8]) -> usize {
    let (eights_of_a, eights_of_b) = (a.as_chunks::<8>().0, b.as_chunks::<8>().0);
    let common = 8 * eights_of_a.iter().zip(eights_of_b).take_while(|(x, y)| x == y).count();
    common + a[common..].iter().zip(&b[common..]).take_while(|(x, y)| x == y).count()
}

/// Powers of 31 for eight characters at once, so that no step has to wait for the previous one.
const POWERS: [i32; 8] = [1_742_810_335, 887_503_681, 28_629_151, 923_521, 29_791, 961, 31, 1];
const EIGHTH: i32 = POWERS[0].wrapping_mul(31);

/// Java's `String.hashCode`.
#[must_use]
pub fn java_hash(text: &str) -> i32 {
    if !text.is_ascii() {
        return text.encode_utf16().fold(0i32, |hash, unit| hash.wrapping_mul(31).wrapping_add(i32::from(unit)));
    }
    let (eights, rest) = text.as_bytes().as_chunks::<8>();
    let of_eight = |eight: &[u8; 8]| {
        eight.iter().zip(POWERS).fold(0i32, |sum, (byte, power)| sum.wrapping_add(power.wrapping_mul(i32::from(*byte))))
    };
    let hash = eights.iter().fold(0i32, |hash, eight| hash.wrapping_mul(EIGHTH).wrapping_add(of_eight(eight)));
    rest.iter().fold(hash, |hash, byte| hash.wrapping_mul(31).wrapping_add(i32::from(*byte)))
}

/// Shows control bytes as visible escapes: `\x1b`, `\n`, `\u{202e}`. The result is borrowed if nothing had to change.
#[must_use]
pub(crate) fn safe(raw: &str) -> Cow<'_, str> {
    // Nearly all texts are printable ASCII, which is quick to check.
    if raw.bytes().all(|byte| (b' '..0x7f).contains(&byte)) || !raw.chars().any(is_unsafe) {
        return Cow::Borrowed(raw);
    }
    let mut out = String::with_capacity(raw.len() + 8);
    for c in raw.chars() {
        match c {
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            c if !is_unsafe(c) => out.push(c),
            c => {
                let code = u32::from(c);
                // Writing to a string cannot fail.
                let _ = if code < 0x100 { write!(out, "\\x{code:02x}") } else { write!(out, "\\u{{{code:x}}}") };
            }
        }
    }
    Cow::Owned(out)
}

/// JSON text with the same characters as JSON escapes (`\u202e`), since serde escapes only C0. Line ends stay: outside
/// of strings there are no other control characters.
#[must_use]
pub(crate) fn safe_json(text: &str) -> Cow<'_, str> {
    let unsafe_here = |c: char| c != '\n' && is_unsafe(c);
    if !text.chars().any(unsafe_here) {
        return Cow::Borrowed(text);
    }
    let mut out = String::with_capacity(text.len() + 16);
    for c in text.chars() {
        if unsafe_here(c) {
            for unit in c.encode_utf16(&mut [0; 2]) {
                // Writing to a string cannot fail.
                let _ = write!(out, "\\u{unit:04x}");
            }
        } else {
            out.push(c);
        }
    }
    Cow::Owned(out)
}

/// C0, DEL, C1, bidi controls, invisible formatting characters, and the two that XML forbids.
fn is_unsafe(c: char) -> bool {
    matches!(
        c,
        '\0'..='\x1f'
            | '\x7f'..='\u{9f}'
            | '\u{ad}'
            | '\u{61c}'
            | '\u{180e}'
            | '\u{200b}'..='\u{200f}'
            | '\u{2028}'..='\u{202e}'
            | '\u{2060}'..='\u{206f}'
            | '\u{feff}'
            | '\u{fff9}'..='\u{fffb}'
            | '\u{fffe}'..='\u{ffff}'
            | '\u{e0000}'..='\u{e007f}'
    )
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.safe())
    }
}

impl fmt::Debug for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "\"{}\"", safe(&self.0))
    }
}

impl From<&str> for Name {
    fn from(raw: &str) -> Self {
        Self::new(raw)
    }
}

impl From<String> for Name {
    fn from(raw: String) -> Self {
        Self::new(raw)
    }
}

impl Borrow<str> for Name {
    fn borrow(&self) -> &str {
        &self.0
    }
}

impl Default for Name {
    fn default() -> Self {
        Self::new("")
    }
}

impl Serialize for Name {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

impl<'de> Deserialize<'de> for Name {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_str(NameVisitor)
    }
}

struct NameVisitor;

impl de::Visitor<'_> for NameVisitor {
    type Value = Name;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a string")
    }

    fn visit_str<E>(self, raw: &str) -> Result<Name, E> {
        Ok(Name::from_bytes(raw.as_bytes()))
    }

    fn visit_bytes<E: de::Error>(self, raw: &[u8]) -> Result<Name, E> {
        let text = str::from_utf8(raw).map_err(|_| E::invalid_value(de::Unexpected::Bytes(raw), &self))?;
        self.visit_str(text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_empty_name_is_seen() {
        let name = Name::default();
        assert_eq!((name.to_string(), name.safe().as_ref(), name.raw()), ("(empty)".to_owned(), "(empty)", ""));
        assert_eq!(format!("{name:10}|"), "(empty)   |");
        assert_eq!(crate::model::Scope::Group(name.clone()).to_string(), "group (empty)");
        assert_eq!(
            (serde_json::to_string(&name).unwrap(), format!("{name:?}")),
            ("\"\"".to_owned(), "\"\"".to_owned())
        );
    }
    use proptest::prelude::*;

    #[test]
    fn control_bytes_become_visible() {
        let name = Name::new("a\x1b[2J\u{9b}\u{202e}\u{200b}\r\n\t\0z");
        assert_eq!(name.to_string(), "a\\x1b[2J\\x9b\\u{202e}\\u{200b}\\r\\n\\t\\x00z");
        assert_eq!(format!("{name:?}"), format!("\"{name}\""));
        assert_eq!(serde_json::to_string(&name).ok(), serde_json::to_string(name.raw()).ok());
    }

    #[test]
    fn plain_names_are_unchanged() {
        for raw in ["data/data-serving:forwarder", "principal@test", "组组组", "e\u{301}", "a b 🦀"] {
            assert_eq!(Name::new(raw).to_string(), raw);
        }
    }

    proptest! {
        #[test]
        fn nothing_unsafe_survives(raw in any::<String>()) {
            let printed = Name::new(&raw).to_string();
            prop_assert!(!printed.chars().any(is_unsafe));
        }

        #[test]
        fn json_stays_the_same_value(raw in any::<String>()) {
            let raw = raw + "\u{9b}\u{202e}\u{e0041}\x1b\n";
            let text = serde_json::to_string_pretty(&[&raw]).unwrap();
            let safe = safe_json(&text);
            prop_assert!(!safe.chars().any(|c| c != '\n' && is_unsafe(c)));
            prop_assert_eq!(serde_json::from_str::<Vec<String>>(&safe).unwrap(), [raw]);
        }

        #[test]
        fn utf16_order_is_javas(same in ".{0,20}", a in any::<String>(), b in any::<String>()) {
            let units = |s: &str| s.encode_utf16().collect::<Vec<_>>();
            let (a, b) = (same.clone() + &a, same + &b);
            prop_assert_eq!(cmp_utf16(&a, &b), units(&a).cmp(&units(&b)));
        }

        #[test]
        fn a_hash_of_plain_text_is_that_of_its_units(text in "[ -~]{0,40}") {
            let each = text.bytes().fold(0i32, |hash, byte| hash.wrapping_mul(31).wrapping_add(i32::from(byte)));
            prop_assert_eq!(java_hash(&text), each);
        }
    }
}
