//! Packs frames before they are compressed. Successive frames have the same structure, and only their figures differ. So
//! the figures are taken out of the MessagePack text, and each is stored as the difference from the last one at the same
//! place, or by how much that differs from the usual difference. Figures of one kind stand together, in columns, because
//! they compress best beside their like.
//!
//! What remains of a frame is its text with holes, which is nearly the same in every frame and compresses to a few bytes.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

use hashbrown::HashTable;
use rmp::Marker;
use rmp::encode::write_sint;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// Stands where a figure was taken out. MessagePack never uses this byte.
const HOLE: u8 = 0xc1;
/// The most places whose last figure is remembered. Each takes about 35 bytes.
const REMEMBERED: usize = 4 << 20;
/// The most figures in one text. While a column is read, each takes 16 bytes. A million partitions have 10 million.
const MOST_FIGURES: usize = 32 << 20;
/// The deepest nesting of maps and lists.
const DEEPEST: usize = 64;

/// The last figure at each place. The writer and the reader of a block keep the same ones.
#[derive(Debug, Default)]
pub(super) struct Columns {
    /// Places and their figures, in the order in which they first appeared.
    last: Vec<(u64, Last)>,
    /// The index of each place. There are at most [`REMEMBERED`].
    indexes: HashTable<u32>,
    /// The index after the last one in use. Frames repeat their order, so this saves most lookups.
    next: usize,
    /// Places that the writer has left out. The reader remembers them, so they count towards the limit.
    left_out: usize,
}

/// The last figure at a place, and its last difference that was not 0.
#[derive(Debug, Clone, Copy, Default)]
struct Last {
    value: i64,
    difference: i64,
}

/// Places are hashes already.
#[derive(Debug, Default)]
struct Same(u64);

impl Hasher for Same {
    fn write(&mut self, bytes: &[u8]) {
        self.0 = bytes.iter().fold(self.0, |hash, byte| hash << 8 | u64::from(*byte));
    }

    fn write_u64(&mut self, place: u64) {
        self.0 = place;
    }

    fn finish(&self) -> u64 {
        self.0
    }
}

/// What the differences of a column are expected to be.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Expected {
    Nothing,
    /// As the last one at the same place, as for records that are written at a steady rate.
    AsBefore,
    /// As the one before it in the column, as for the times of commits that were made together.
    AsBeside,
}

impl Expected {
    const ALL: [Self; 3] = [Self::Nothing, Self::AsBefore, Self::AsBeside];

    fn of(self, before: i64, beside: i64) -> i64 {
        match self {
            Self::Nothing => 0,
            Self::AsBefore => before,
            Self::AsBeside => beside,
        }
    }
}

/// Frames without their figures, and the figures.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Packed {
    pub text: Vec<u8>,
    /// In the order in which the text first needs them.
    pub columns: Vec<Vec<u8>>,
}

/// A figure in a text, or the hole that it left.
struct Figure {
    start: usize,
    end: usize,
    value: i64,
    /// Its place in the frame: the names of the fields around it, and its index in each list.
    place: u64,
    /// The innermost name around it.
    column: u64,
}

impl Columns {
    /// Packs whole frames of a stream. `None` if they are malformed.
    pub(super) fn pack(&mut self, frames: &[u8]) -> Option<Packed> {
        Self::split(frames, |figure| {
            let last = self.last(figure.place);
            self.remember(figure.place, last, figure.value.wrapping_sub(last.value));
            last
        })
    }

    /// The same for frames whose kinds occur only once in a block, so that no later figure is at their places.
    pub(super) fn pack_unique(&mut self, frames: &[u8]) -> Option<Packed> {
        Self::split(frames, |_| {
            self.left_out += 1;
            Last::default()
        })
    }

    fn split(frames: &[u8], mut last_at: impl FnMut(&Figure) -> Last) -> Option<Packed> {
        let mut text = Vec::with_capacity(frames.len());
        let mut columns: Vec<Vec<(i64, i64)>> = Vec::new();
        let mut names = HashMap::<_, _, BuildHasherDefault<Same>>::default();
        let mut taken = 0;
        walk(frames, &mut |figure| {
            text.extend_from_slice(&frames[taken..figure.start]);
            text.push(HOLE);
            taken = figure.end;
            let column = *names.entry(figure.column).or_insert(columns.len());
            if column == columns.len() {
                columns.push(Vec::new());
            }
            let last = last_at(&figure);
            columns[column].push((figure.value.wrapping_sub(last.value), last.difference));
            Some(())
        })?;
        text.extend_from_slice(&frames[taken..]);
        Some(Packed { text, columns: columns.iter().map(|figures| write_column(figures)).collect() })
    }

    /// Restores the frames. `rest` has all columns, one after the other. `None` if they do not fit the text, or if the
    /// frames would be longer than `longest` bytes.
    pub(super) fn unpack(&mut self, text: &[u8], mut rest: &[u8], longest: usize) -> Option<Vec<u8>> {
        let mut counts: Vec<usize> = Vec::new();
        let mut names = HashMap::<_, _, BuildHasherDefault<Same>>::default();
        let mut all = 0;
        walk(text, &mut |hole| {
            all += 1;
            let column = *names.entry(hole.column).or_insert(counts.len());
            if column == counts.len() {
                counts.push(0);
            }
            counts[column] += 1;
            // A text that has figures left was not packed by us.
            (text[hole.start] == HOLE && all <= MOST_FIGURES).then_some(())
        })?;
        let columns: Option<Vec<_>> = counts.into_iter().map(|count| read_column(&mut rest, count)).collect();
        let mut columns: Vec<_> =
            columns?.into_iter().map(|(expected, codes)| (expected, 0, codes.into_iter())).collect();
        let mut frames = Vec::with_capacity(text.len());
        let mut taken = 0;
        walk(text, &mut |hole| {
            frames.extend_from_slice(&text[taken..hole.start]);
            taken = hole.end;
            let last = self.last(hole.place);
            let (expected, beside, codes) = columns.get_mut(*names.get(&hole.column)?)?;
            let difference = difference(codes.next()?, expected.of(last.difference, *beside));
            if difference != 0 {
                *beside = difference;
            }
            self.remember(hole.place, last, difference);
            write_sint(&mut frames, last.value.wrapping_add(difference)).ok()?;
            (frames.len() <= longest).then_some(())
        })?;
        frames.extend_from_slice(&text[taken..]);
        (rest.is_empty() && frames.len() <= longest).then_some(frames)
    }

    /// The last figure at a place. [`Self::remember`] must follow.
    fn last(&mut self, place: u64) -> Last {
        if self.last.get(self.next).is_none_or(|(expected, _)| *expected != place) {
            let found = self.indexes.find(place, |index| self.last[*index as usize].0 == place);
            self.next = found.map_or(self.last.len(), |index| *index as usize);
        }
        self.last.get(self.next).map(|(_, last)| *last).unwrap_or_default()
    }

    /// Remembers the figure at a place, by its difference from the last one.
    fn remember(&mut self, place: u64, last: Last, difference: i64) {
        let value = last.value.wrapping_add(difference);
        let entry = (place, Last { value, difference: if difference == 0 { last.difference } else { difference } });
        if let Some(known) = self.last.get_mut(self.next) {
            *known = entry;
        } else if self.last.len() + self.left_out < REMEMBERED {
            self.last.push(entry);
            self.indexes.insert_unique(place, self.next as u32, |index| self.last[*index as usize].0);
        }
        self.next += 1;
    }
}

/// The code of a difference: 0 if there is none, and else a number that grows with the distance from what was expected.
fn code(difference: i64, expected: i64) -> u64 {
    let (code, none) = (zigzag(difference.wrapping_sub(expected)), zigzag(expected.wrapping_neg()));
    match difference {
        0 => 0,
        _ if code < none => code + 1,
        _ => code,
    }
}

fn difference(code: u64, expected: i64) -> i64 {
    let none = zigzag(expected.wrapping_neg());
    match code {
        0 => 0,
        _ => unzigzag(if code <= none { code - 1 } else { code }).wrapping_add(expected),
    }
}

/// Maps small differences of either sign to small numbers.
fn zigzag(value: i64) -> u64 {
    ((value << 1) ^ (value >> 63)).cast_unsigned()
}

fn unzigzag(value: u64) -> i64 {
    (value >> 1).cast_signed() ^ -(value & 1).cast_signed()
}

/// Writes a column of differences, each with the last one at its place: a byte with what is expected of them, then their
/// codes in groups of seven bits: the lowest group of each, then the next group of those that have one, and so on. The
/// highest bit of a byte says that its number goes on.
fn write_column(differences: &[(i64, i64)]) -> Vec<u8> {
    let codes = |expected: Expected| {
        let mut beside = 0;
        let code = move |(difference, before): &(i64, i64)| {
            let code = code(*difference, expected.of(*before, beside));
            if *difference != 0 {
                beside = *difference;
            }
            code
        };
        differences.iter().map(code)
    };
    let bits = |expected: &Expected| codes(*expected).map(|code| u64::from(64 - code.leading_zeros())).sum::<u64>();
    let best = Expected::ALL.into_iter().min_by_key(bits).unwrap_or(Expected::Nothing);
    let mut left: Vec<u64> = codes(best).collect();
    let mut out = Vec::with_capacity(1 + differences.len() + differences.len() / 4);
    out.push(best as u8);
    while !left.is_empty() {
        left.retain_mut(|number| {
            let low = (*number & 0x7f) as u8;
            *number >>= 7;
            out.push(if *number > 0 { low | 0x80 } else { low });
            *number > 0
        });
    }
    out
}

/// Reads a column of `count` codes and takes its bytes off `rest`. `None` if there are too few.
fn read_column(rest: &mut &[u8], count: usize) -> Option<(Expected, Vec<u64>)> {
    let (expected, codes) = rest.split_first()?;
    let expected = *Expected::ALL.get(usize::from(*expected))?;
    *rest = codes;
    // Checked first, so that a false count cannot fill the memory.
    if count > rest.len() {
        return None;
    }
    let mut numbers = vec![0u64; count];
    let mut left: Vec<usize> = (0..count).collect();
    for shift in (0..64).step_by(7) {
        if left.is_empty() {
            break;
        }
        let (bytes, others) = rest.split_at_checked(left.len())?;
        *rest = others;
        let mut bytes = bytes.iter();
        left.retain(|place| {
            let byte = bytes.next().copied().unwrap_or(0);
            numbers[*place] |= u64::from(byte & 0x7f) << shift;
            byte & 0x80 != 0
        });
    }
    left.is_empty().then_some((expected, numbers))
}

/// Calls `found` for every figure and every hole, except for keys of maps. `None` if the text is malformed.
fn walk(frames: &[u8], found: &mut impl FnMut(Figure) -> Option<()>) -> Option<()> {
    let mut walker = Walker { text: frames, at: 0, found };
    // A frame begins with its length, in four bytes, and its kind.
    while walker.at < frames.len() {
        let kind = frames.get(walker.at + 4)?;
        walker.at += 5;
        walker.value(u64::from(*kind), u64::from(*kind), DEEPEST)?;
    }
    Some(())
}

struct Walker<'a, F> {
    text: &'a [u8],
    at: usize,
    found: &'a mut F,
}

impl<F: FnMut(Figure) -> Option<()>> Walker<'_, F> {
    fn value(&mut self, place: u64, column: u64, depth: usize) -> Option<()> {
        let start = self.at;
        let marker = self.marker()?;
        let value = match marker {
            Marker::Reserved => 0,
            Marker::FixPos(value) => i64::from(value),
            Marker::FixNeg(value) => i64::from(value),
            Marker::U8 | Marker::U16 | Marker::U32 | Marker::U64 => {
                let bytes = 1 << (marker.to_u8() - Marker::U8.to_u8());
                // What does not fit stays in the text.
                let Ok(value) = i64::try_from(self.unsigned(bytes)?) else { return Some(()) };
                value
            }
            Marker::I8 | Marker::I16 | Marker::I32 | Marker::I64 => {
                let bytes = 1 << (marker.to_u8() - Marker::I8.to_u8());
                let unused = 64 - 8 * bytes as u32;
                (self.unsigned(bytes)? << unused).cast_signed() >> unused
            }
            Marker::FixMap(_) | Marker::Map16 | Marker::Map32 => {
                let depth = depth.checked_sub(1)?;
                for _ in 0..self.length(marker)? {
                    let key = self.at;
                    let is_text = matches!(self.marker()?, Marker::FixStr(_) | Marker::Str8 | Marker::Str16);
                    self.at = key;
                    self.skip()?;
                    let place = xxh3_64_with_seed(&self.text[key..self.at], place);
                    let column = if is_text { xxh3_64_with_seed(&self.text[key..self.at], 0) } else { column };
                    self.value(place, column, depth)?;
                }
                return Some(());
            }
            Marker::FixArray(_) | Marker::Array16 | Marker::Array32 => {
                let depth = depth.checked_sub(1)?;
                for index in 0..self.length(marker)? {
                    self.value(xxh3_64_with_seed(&index.to_le_bytes(), place), column, depth)?;
                }
                return Some(());
            }
            _ => {
                self.at = start;
                return self.skip();
            }
        };
        (self.found)(Figure { start, end: self.at, value, place, column })
    }

    /// Skips a value that is no map and no list.
    fn skip(&mut self) -> Option<()> {
        let marker = self.marker()?;
        let length = match marker {
            Marker::Null | Marker::False | Marker::True | Marker::FixPos(_) | Marker::FixNeg(_) => 0,
            Marker::U8 | Marker::I8 => 1,
            Marker::U16 | Marker::I16 => 2,
            Marker::U32 | Marker::I32 | Marker::F32 => 4,
            Marker::U64 | Marker::I64 | Marker::F64 => 8,
            Marker::FixStr(_)
            | Marker::Str8
            | Marker::Str16
            | Marker::Str32
            | Marker::Bin8
            | Marker::Bin16
            | Marker::Bin32 => usize::try_from(self.length(marker)?).ok()?,
            // Frames have no extension types.
            _ => return None,
        };
        self.at = self.at.checked_add(length).filter(|end| *end <= self.text.len())?;
        Some(())
    }

    fn marker(&mut self) -> Option<Marker> {
        let marker = Marker::from_u8(*self.text.get(self.at)?);
        self.at += 1;
        Some(marker)
    }

    /// The length that belongs to a marker.
    fn length(&mut self, marker: Marker) -> Option<u64> {
        match marker {
            Marker::FixStr(length) | Marker::FixMap(length) | Marker::FixArray(length) => Some(u64::from(length)),
            Marker::Str8 | Marker::Bin8 => self.unsigned(1),
            Marker::Str16 | Marker::Bin16 | Marker::Map16 | Marker::Array16 => self.unsigned(2),
            _ => self.unsigned(4),
        }
    }

    fn unsigned(&mut self, bytes: usize) -> Option<u64> {
        let digits = self.text.get(self.at..self.at + bytes)?;
        self.at += bytes;
        Some(digits.iter().fold(0, |value, byte| value << 8 | u64::from(*byte)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    fn joined(packed: &Packed) -> Vec<u8> {
        packed.columns.concat()
    }

    #[test]
    fn figures_leave_only_their_differences() {
        let frame = |end: i64| {
            let mut text = vec![0, 0, 0, 9, 3];
            text.extend(
                rmp_serde::to_vec_named(&serde_json::json!({"t": {"ends": [end, end + 5], "name": "x"}})).unwrap(),
            );
            text
        };
        let mut writer = Columns::default();
        let first = writer.pack(&frame(1_000_000)).unwrap();
        let second = writer.pack(&frame(1_000_003)).unwrap();
        assert_eq!(first.text, second.text);
        assert_eq!(second.columns, [[2, 6, 1]], "both are 3 higher");
        let mut reader = Columns::default();
        for (packed, end) in [(first, 1_000_000), (second, 1_000_003)] {
            assert_eq!(reader.unpack(&packed.text, &joined(&packed), 1 << 20), Some(frame(end)));
        }
    }

    fn any_value() -> impl Strategy<Value = serde_json::Value> {
        let leaf = prop_oneof![
            any::<i64>().prop_map(Into::into),
            any::<u64>().prop_map(Into::into),
            (-200i64..70_000).prop_map(Into::into),
            any::<f64>().prop_map(Into::into),
            any::<bool>().prop_map(Into::into),
            ".{0,40}".prop_map(Into::into),
            Just(serde_json::Value::Null),
        ];
        leaf.prop_recursive(4, 60, 20, |inner| {
            prop_oneof![
                proptest::collection::vec(inner.clone(), 0..20).prop_map(Into::into),
                proptest::collection::btree_map(".{0,9}", inner, 0..20)
                    .prop_map(|map| map.into_iter().collect::<serde_json::Map<_, _>>().into()),
            ]
        })
    }

    proptest! {
        #[test]
        fn frames_are_restored(values in proptest::collection::vec(any_value(), 0..6)) {
            let (mut writer, mut reader) = (Columns::default(), Columns::default());
            for value in values {
                let mut frame = vec![0, 0, 0, 9, 2];
                frame.extend(rmp_serde::to_vec_named(&value).unwrap());
                let packed = writer.pack(&frame).unwrap();
                prop_assert_eq!(reader.unpack(&packed.text, &joined(&packed), 1 << 20), Some(frame));
            }
        }

        #[test]
        fn any_bytes_are_refused_or_restored(
            text in proptest::collection::vec(any::<u8>(), 0..200),
            rest in proptest::collection::vec(any::<u8>(), 0..200),
        ) {
            let restored = Columns::default().unpack(&text, &rest, 1000);
            prop_assert!(restored.is_none_or(|frames| frames.len() <= 1000));
        }

        #[test]
        fn columns_have_every_difference(all in proptest::collection::vec((any::<i64>(), any::<i64>()), 0..50)) {
            let bytes = write_column(&all);
            let mut rest = &bytes[..];
            let (expected, codes) = read_column(&mut rest, all.len()).unwrap();
            let mut beside = 0;
            for (code, (written, before)) in codes.into_iter().zip(all) {
                prop_assert_eq!(difference(code, expected.of(before, beside)), written);
                beside = if written == 0 { beside } else { written };
            }
            prop_assert!(rest.is_empty());
        }
    }
}
