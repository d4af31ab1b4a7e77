//! A sample of one partition's records, which lagtop reads only on request. It has keys, which can be personal data. So it is
//! no [`Frame`](super::frame::Frame), and never reaches the monitor or a recording. It has no values.

mod excerpt;

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::model::{Name, Wall};

/// The most keys in a sample.
const MAX_KEYS: usize = 5;
/// The most characters that are kept of a key or of a header's name.
const MAX_SHOWN_CHARS: usize = 48;
const MAX_HEADERS: usize = 20;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SampleRequest {
    pub topic: Name,
    pub partition: i32,
    /// The offset at which to read one record, besides the newest ones.
    pub commit: Option<i64>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Sample {
    pub request: SampleRequest,
    /// The error has the cause, and the remedy if there is one.
    pub records: Result<SampledRecords, Name>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SampledRecords {
    /// The first record at or after the commit; `None` if there is none.
    pub at_commit: Option<RecordOutline>,
    /// How many of the newest records were read.
    pub count: usize,
    /// The first and the last of their offsets. An older collector gives none.
    #[serde(default)]
    pub offsets: Option<(i64, i64)>,
    /// The earliest and the latest of their timestamps.
    #[serde(default)]
    pub times: Option<(Wall, Wall)>,
    pub distinct_keys: usize,
    /// Each with its number of records, the commonest first.
    pub commonest_keys: Vec<(RecordKey, usize)>,
    pub median_bytes: Option<usize>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecordOutline {
    pub offset: i64,
    pub time: Option<Wall>,
    /// Its key, its value and its headers, without compression.
    pub bytes: usize,
    pub key: RecordKey,
    pub header_names: Vec<Name>,
}

/// The beginning of a key, and the length of all of it. `excerpt` is what to show instead, if that beginning says little.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum RecordKey {
    Null,
    Text {
        head: Name,
        bytes: usize,
        #[serde(default)]
        excerpt: Option<Name>,
    },
    /// `head` is in hexadecimal digits.
    Binary {
        head: Name,
        bytes: usize,
        #[serde(default)]
        excerpt: Option<Name>,
    },
}

/// No log must get a key.
impl fmt::Debug for RecordKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RecordKey")
    }
}

fn head_of(text: &str) -> Name {
    Name::new(text.chars().take(MAX_SHOWN_CHARS).collect::<String>())
}

impl RecordKey {
    /// `others` are the keys that are shown beside it.
    fn of(key: Option<&[u8]>, others: &[&[u8]]) -> Self {
        let Some(key) = key else { return Self::Null };
        let (bytes, excerpt) = (key.len(), excerpt::of(key, others).map(Name::new));
        match excerpt::as_text(key) {
            Some(text) => Self::Text { head: head_of(text), bytes, excerpt },
            None => {
                Self::Binary { head: Name::new(excerpt::hex(&key[..bytes.min(MAX_SHOWN_CHARS / 2)])), bytes, excerpt }
            }
        }
    }

    /// Its length, if only its beginning is kept.
    pub(crate) fn length_if_cut(&self) -> Option<usize> {
        match self {
            Self::Null => None,
            Self::Text { head, bytes, .. } => (head.raw().len() < *bytes).then_some(*bytes),
            Self::Binary { head, bytes, .. } => (head.raw().len() / 2 < *bytes).then_some(*bytes),
        }
    }
}

/// What a sample takes from a record.
pub(crate) struct ReadRecord {
    pub offset: i64,
    pub time: Option<Wall>,
    pub bytes: usize,
    pub key: Option<Vec<u8>>,
    pub header_names: Vec<String>,
}

impl SampledRecords {
    pub(crate) fn of(at_commit: Option<&ReadRecord>, newest: &[ReadRecord]) -> Self {
        let mut counts: BTreeMap<Option<&[u8]>, usize> = BTreeMap::new();
        for record in newest {
            *counts.entry(record.key.as_deref()).or_default() += 1;
        }
        let mut counts: Vec<_> = counts.into_iter().collect();
        counts.sort_by_key(|(_, count)| Reverse(*count));
        let shown = counts.iter().take(MAX_KEYS).map(|(key, _)| *key).chain(at_commit.map(|it| it.key.as_deref()));
        let shown: Vec<&[u8]> = shown.flatten().collect();
        let offsets = || newest.iter().map(|record| record.offset);
        let times = || newest.iter().filter_map(|record| record.time);
        let mut sizes: Vec<usize> = newest.iter().map(|record| record.bytes).collect();
        sizes.sort_unstable();
        let outline = |record: &ReadRecord| RecordOutline {
            offset: record.offset,
            time: record.time,
            bytes: record.bytes,
            key: RecordKey::of(record.key.as_deref(), &shown),
            header_names: record.header_names.iter().take(MAX_HEADERS).map(|name| head_of(name)).collect(),
        };
        Self {
            at_commit: at_commit.map(outline),
            count: newest.len(),
            offsets: offsets().min().zip(offsets().max()),
            times: times().min().zip(times().max()),
            distinct_keys: counts.len(),
            commonest_keys: counts
                .iter()
                .take(MAX_KEYS)
                .map(|(key, count)| (RecordKey::of(*key, &shown), *count))
                .collect(),
            median_bytes: sizes.get(sizes.len() / 2).copied(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_that_differ_only_beyond_what_is_shown_are_counted_apart() {
        let record = |key: Option<Vec<u8>>| ReadRecord { offset: 0, time: None, bytes: 9, key, header_names: vec![] };
        let long = |last: u8| Some([vec![b'k'; 100_000], vec![last]].concat());
        let keys = [long(b'a'), long(b'b'), long(b'b'), None, Some(vec![0, 0, 1, 255]), Some(Vec::new())];
        let sampled = SampledRecords::of(None, &keys.map(record));
        assert_eq!((sampled.count, sampled.distinct_keys), (6, 5));
        let head = Name::new("k".repeat(MAX_SHOWN_CHARS));
        let excerpt = Some(Name::new(format!("\"…{}b\"", "k".repeat(MAX_SHOWN_CHARS - 1))));
        assert_eq!(sampled.commonest_keys[0], (RecordKey::Text { head, bytes: 100_001, excerpt }, 2));
        assert!(
            sampled
                .commonest_keys
                .contains(&(RecordKey::Binary { head: "000001ff".into(), bytes: 4, excerpt: None }, 1))
        );
        assert!(sampled.commonest_keys.contains(&(RecordKey::Null, 1)));
        assert!(!format!("{sampled:?}").contains("kkk"));
    }
}
