//! Packs frames before they are compressed. Successive frames have the same structure, and only their figures differ. So
//! the figures are taken out of the MessagePack text, and each is stored as the difference from the last one at the same
//! place, or by how much that differs from the usual difference. Figures of one kind stand together, in columns, because
//! they compress best beside their like.
//!
//! What remains of a frame is its text with holes, which is nearly the same in every frame and compresses to a few bytes.

mod places;
mod walk;

use rmp::encode::write_sint;

use places::{ByHash, Last, Places};
use walk::{Figure, Visitor, walk};

/// Stands where a figure was taken out. MessagePack never uses this byte.
const HOLE: u8 = 0xc1;
/// The most figures in one text. While a column is read, each takes 16 bytes. A million partitions have 10 million.
const MOST_FIGURES: usize = 32 << 20;

/// Packs or unpacks the frames of one block, in their order.
#[derive(Debug, Default)]
pub(super) struct Columns {
    places: Places,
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

impl Columns {
    /// Packs whole frames of a stream. `None` if they are malformed.
    pub(super) fn pack(&mut self, frames: &[u8]) -> Option<Packed> {
        self.split(frames, Recurrence::Likely)
    }

    /// The same for frames whose kinds occur only once in a block, so that no later figure is at their places.
    pub(super) fn pack_unique(&mut self, frames: &[u8]) -> Option<Packed> {
        self.split(frames, Recurrence::Never)
    }

    fn split(&mut self, frames: &[u8], recurrence: Recurrence) -> Option<Packed> {
        let mut splitter = Splitter {
            frames,
            places: &mut self.places,
            recurrence,
            taken: 0,
            text: Vec::with_capacity(frames.len()),
            columns: Vec::new(),
            column_indexes: ByHash::default(),
        };
        walk(frames, &mut splitter)?;
        let Splitter { mut text, taken, columns, .. } = splitter;
        text.extend_from_slice(&frames[taken..]);
        Some(Packed { text, columns: columns.iter().map(|figures| write_column(figures)).collect() })
    }

    /// Restores the frames. `rest` has all columns, one after the other. `None` if they do not fit the text, or if the
    /// frames would be longer than `longest` bytes.
    pub(super) fn unpack(&mut self, text: &[u8], mut rest: &[u8], longest: usize) -> Option<Vec<u8>> {
        let mut counts: Vec<usize> = Vec::new();
        let mut names = ByHash::default();
        let mut all = 0;
        walk(text, &mut |hole: Figure| {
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
        walk(text, &mut |hole: Figure| {
            frames.extend_from_slice(&text[taken..hole.start]);
            taken = hole.end;
            let last = self.places.last(hole.place);
            let (expected, beside, codes) = columns.get_mut(*names.get(&hole.column)?)?;
            let difference = difference(codes.next()?, expected.of(last.difference, *beside));
            if difference != 0 {
                *beside = difference;
            }
            self.places.remember(hole.place, last, difference);
            write_sint(&mut frames, last.value.wrapping_add(difference)).ok()?;
            (frames.len() <= longest).then_some(())
        })?;
        frames.extend_from_slice(&text[taken..]);
        (rest.is_empty() && frames.len() <= longest).then_some(frames)
    }
}

/// Whether later frames of the block will have figures at the same places.
#[derive(Debug, Clone, Copy)]
enum Recurrence {
    Never,
    Likely,
    /// The walk is within a subject that is new in the block, and has met this many of its figures.
    Unknown {
        figures: usize,
    },
}

/// Takes the figures out of frames.
struct Splitter<'a> {
    frames: &'a [u8],
    places: &'a mut Places,
    recurrence: Recurrence,
    /// How many bytes of the frames are done.
    taken: usize,
    text: Vec<u8>,
    /// Each difference, with the last one at its place.
    columns: Vec<Vec<(i64, i64)>>,
    column_indexes: ByHash<usize>,
}

impl Visitor for Splitter<'_> {
    fn figure(&mut self, figure: Figure) -> Option<()> {
        self.text.extend_from_slice(&self.frames[self.taken..figure.start]);
        self.text.push(HOLE);
        self.taken = figure.end;
        let column = *self.column_indexes.entry(figure.column).or_insert(self.columns.len());
        if column == self.columns.len() {
            self.columns.push(Vec::new());
        }
        let last = match &mut self.recurrence {
            Recurrence::Likely => self.places.replace(&figure),
            Recurrence::Never => {
                self.places.leave_out_one();
                Last::default()
            }
            Recurrence::Unknown { figures } => {
                *figures += 1;
                Last::default()
            }
        };
        self.columns[column].push((figure.value.wrapping_sub(last.value), last.difference));
        Some(())
    }

    fn enter_subject(&mut self, place: u64) -> Option<()> {
        match self.recurrence {
            Recurrence::Likely if self.places.has_subject(place) => return self.places.index_subject(place),
            Recurrence::Likely => self.recurrence = Recurrence::Unknown { figures: 0 },
            Recurrence::Never | Recurrence::Unknown { .. } => {}
        }
        Some(())
    }

    fn leave_subject(&mut self, place: u64, text: &[u8]) -> Option<()> {
        let Recurrence::Unknown { figures } = self.recurrence else { return Some(()) };
        self.recurrence = Recurrence::Likely;
        self.places.add_subject(place, text, figures)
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

    fn frame_of(value: &serde_json::Value) -> Vec<u8> {
        [vec![0, 0, 0, 9, 7], rmp_serde::to_vec_named(value).unwrap()].concat()
    }

    #[test]
    fn a_subject_is_indexed_only_when_it_comes_again() {
        let past = |group: &str| frame_of(&serde_json::json!({"body": {"groups": {group: [10, 20, 30]}}}));
        let mut writer = Columns::default();
        let mut indexed_after = |group| {
            writer.pack(&past(group)).unwrap();
            writer.places.indexed()
        };
        assert_eq!(["a", "b", "a", "a"].map(&mut indexed_after), [0, 0, 3, 3]);
    }

    /// A frame with a few of the same few groups, so that places recur.
    fn any_groups() -> impl Strategy<Value = serde_json::Value> {
        let groups = proptest::collection::btree_map("[a-e]", proptest::collection::vec(0i64..1000, 0..6), 0..4);
        (0i64..1000, groups).prop_map(|(at, groups)| serde_json::json!({"at": at, "body": {"groups": groups}}))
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
                let frame = frame_of(&value);
                let packed = writer.pack(&frame).unwrap();
                prop_assert_eq!(reader.unpack(&packed.text, &joined(&packed), 1 << 20), Some(frame));
            }
        }

        #[test]
        fn the_writer_and_the_reader_remember_the_same_places_up_to_the_limit(
            values in proptest::collection::vec(any_groups(), 0..12),
            limit in 0usize..30,
        ) {
            let [mut writer, mut reader] = [(); 2].map(|()| Columns { places: Places::at_most(limit) });
            for frame in values.iter().map(frame_of) {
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
