//! The part of a key that tells it from others. Serializers put a schema or its id first, which all keys have in common.

use std::fmt::Write as _;

use super::MAX_SHOWN_CHARS;

/// How much is shown before and after the first character in which two keys differ, at least.
const CONTEXT_CHARS: usize = 16;
/// Fewer printable bytes in a row are often a part of a number.
const MIN_TEXT_BYTES: usize = 6;
/// A schema registry's serializer begins a key with a zero and the schema's id.
const REGISTRY_HEADER_BYTES: usize = 5;
/// Only this much of a binary key is searched for text.
const MAX_BINARY_BYTES: usize = 4096;

/// A small number in binary is valid UTF-8, too.
pub(super) fn as_text(key: &[u8]) -> Option<&str> {
    str::from_utf8(key).ok().filter(|text| !text.contains(char::is_control))
}

pub(super) fn hex(bytes: &[u8]) -> String {
    bytes.iter().fold(String::new(), |mut digits, byte| {
        let _ = write!(digits, "{byte:02x}");
        digits
    })
}

/// A whole key in the form in which it is shown.
enum Readable<'a> {
    Text(&'a str),
    /// The payload of a key from Kafka Connect's JSON converter.
    Payload(&'a str),
    Hex(String),
    /// Texts in quotes, and the bytes around them in hexadecimal digits.
    Mixed(String),
}

impl<'a> Readable<'a> {
    fn of(key: &'a [u8]) -> Self {
        match as_text(key) {
            Some(text) => connect_payload(text).map_or(Self::Text(text), Self::Payload),
            None => of_binary(&key[..key.len().min(MAX_BINARY_BYTES)]),
        }
    }

    fn as_str(&self) -> &str {
        match self {
            Self::Text(text) | Self::Payload(text) => text,
            Self::Hex(text) | Self::Mixed(text) => text,
        }
    }
}

/// Connect and Debezium write `{"schema":{…},"payload":…}`.
fn connect_payload(text: &str) -> Option<&str> {
    let inner = text.strip_prefix(r#"{"schema":"#)?.strip_suffix('}')?;
    Some(inner.split_once(r#","payload":"#)?.1)
}

fn of_binary<'a>(key: &[u8]) -> Readable<'a> {
    // The last byte of a schema's id may be printable.
    let has_header = key.first() == Some(&0) && text_after_length(key, REGISTRY_HEADER_BYTES).is_some();
    let mut index = if has_header { REGISTRY_HEADER_BYTES } else { 0 };
    let (mut parts, mut shown) = (Vec::new(), 0);
    while index < key.len() {
        let Some(text) = text_at(key, index) else {
            index += 1;
            continue;
        };
        parts.extend((shown < index).then(|| format!("0x{}", hex(&key[shown..index]))));
        parts.push(format!("\"{text}\""));
        index += text.len();
        shown = index;
    }
    if parts.is_empty() {
        return Readable::Hex(hex(key));
    }
    parts.extend((shown < key.len()).then(|| format!("0x{}", hex(&key[shown..]))));
    Readable::Mixed(parts.join(" "))
}

fn printable_from(key: &[u8], index: usize) -> &str {
    let valid = key.get(index..).and_then(|rest| rest.utf8_chunks().next()).map_or("", |chunk| chunk.valid());
    valid.split(char::is_control).next().unwrap_or_default()
}

/// The text after this byte, if the byte has its length. Avro writes twice the length, and Protobuf the length itself.
fn text_after_length(key: &[u8], index: usize) -> Option<&str> {
    let (length, text) = (usize::from(*key.get(index)?), printable_from(key, index + 1));
    (text.len() > 1 && [text.len(), 2 * text.len()].contains(&length)).then_some(text)
}

/// The text that begins at this byte of a binary key, if one does.
fn text_at(key: &[u8], index: usize) -> Option<&str> {
    if let Some(text) = index.checked_sub(1).and_then(|before| text_after_length(key, before)) {
        return Some(text);
    }
    // The length of a longer text is printable itself.
    let text = printable_from(key, index);
    (text.len() >= MIN_TEXT_BYTES && text_after_length(key, index).is_none()).then_some(text)
}

/// What to show of `key` beside `others`; `None` if its beginning, as it is, does that best.
pub(super) fn of(key: &[u8], others: &[&[u8]]) -> Option<String> {
    let readable = Readable::of(key);
    let whole = readable.as_str();
    let length = whole.chars().count();
    let shared_with = |other: &&[u8]| {
        whole.chars().zip(Readable::of(other).as_str().chars()).take_while(|(own, other)| own == other).count()
    };
    let shared = others.iter().filter(|other| **other != key).map(shared_with).max();
    let first_own = shared.unwrap_or(0);
    let needed = (first_own + CONTEXT_CHARS).min(length);
    let start = match readable {
        Readable::Mixed(_) if length > MAX_SHOWN_CHARS => {
            // The digits before the text make room for it, unless the keys differ in them.
            let digits = whole.find('"').unwrap_or(0);
            needed.saturating_sub(MAX_SHOWN_CHARS).max(if shared.is_some_and(|shared| shared < digits) {
                0
            } else {
                digits
            })
        }
        _ if needed <= MAX_SHOWN_CHARS => 0,
        _ => first_own.saturating_sub(CONTEXT_CHARS).min(length - MAX_SHOWN_CHARS),
    };
    let part: String = whole.chars().skip(start).take(MAX_SHOWN_CHARS).collect();
    let mark = |is_cut: bool| if is_cut { "…" } else { "" };
    let part = format!("{}{part}{}", mark(start > 0), mark(start + MAX_SHOWN_CHARS < length));
    match readable {
        Readable::Text(_) => (start > 0).then(|| format!("\"{part}\"")),
        Readable::Hex(_) => (start > 0).then(|| format!("0x{part}")),
        Readable::Payload(_) => Some(format!("payload {part}")),
        Readable::Mixed(_) => Some(part),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn excerpts<const N: usize>(keys: &[impl AsRef<[u8]>; N]) -> [String; N] {
        let keys = keys.each_ref().map(AsRef::as_ref);
        keys.map(|key| of(key, &keys).unwrap_or_default())
    }

    #[test]
    fn a_key_of_connect_shows_its_payload() {
        let schema = r#"{"type":"struct","fields":[{"type":"int32","field":"id"}],"name":"db.shop.orders.Key"}"#;
        let key = |id: u32| format!(r#"{{"schema":{schema},"payload":{{"id":{id}}}}}"#);
        assert_eq!(excerpts(&[key(1001), key(7)]), [r#"payload {"id":1001}"#, r#"payload {"id":7}"#]);
    }

    #[test]
    fn long_keys_show_where_they_differ() {
        let key = |id: &str| format!("{}/tenant/{id}/{}", "a".repeat(60), "z".repeat(60));
        let [first, second] = excerpts(&[key("17"), key("42")]);
        assert!(first.starts_with("\"…aaaaaaaa/tenant/17/zz") && second.contains("/42/"), "{first} {second}");
        assert_eq!(excerpts(&["short-1", "short-2"]), ["", ""]);
    }

    #[test]
    fn a_binary_key_shows_its_text() {
        let avro = |text: &str| [&[0, 0, 0, 0, 65, 2 * text.len() as u8], text.as_bytes()].concat();
        let uuid = "3f2b8c1e-7a4d-4e6f-9b0a-5c8d2e1f7a3b";
        assert_eq!(
            excerpts(&[avro("customer-4711"), avro("DE"), avro("Köln")]),
            [r#"0x00000000411a "customer-4711""#, r#"0x000000004104 "DE""#, r#"0x00000000410a "Köln""#]
        );
        let [alone] = excerpts(&[avro(uuid)]);
        assert_eq!(alone, format!("…\"{uuid}\""));
        assert_eq!(excerpts(&[4711_u64.to_be_bytes(), 0x4142_u64.to_be_bytes()]), ["", ""]);
    }

    proptest! {
        #[test]
        fn two_keys_with_one_beginning_are_shown_apart(
            start in prop_oneof![prop::collection::vec(any::<u8>(), 0..200), prop::collection::vec(b'a'..=b'z', 0..200)],
            end in prop::collection::vec(b'a'..=b'z', 0..100),
        ) {
            let keys = b"12".map(|own| [&start[..], &[own], &end[..]].concat());
            let keys = keys.each_ref().map(Vec::as_slice);
            let [one, other] = keys.map(|key| crate::model::sample::RecordKey::of(Some(key), &keys));
            prop_assert_ne!(one, other);
        }
    }
}
