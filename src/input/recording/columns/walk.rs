//! Finds the figures in the MessagePack text of frames, and gives each its place.

use rmp::Marker;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// The deepest nesting of maps and lists.
const DEEPEST: usize = 64;
/// A subject is the value of a map's entry this deep in a frame, such as `body.groups.billing`: one group or one topic.
const SUBJECT_DEPTH: usize = 3;

/// A figure in a text, or the hole that it left.
pub(super) struct Figure {
    pub start: usize,
    pub end: usize,
    pub value: i64,
    /// Its place in the frame: the names of the fields around it, and its index in each list.
    pub place: u64,
    /// The innermost name around it.
    pub column: u64,
}

/// Receives what a walk finds. `None` ends the walk.
pub(super) trait Visitor {
    /// Called for every figure and every hole, except for keys of maps.
    fn figure(&mut self, figure: Figure) -> Option<()>;

    fn enter_subject(&mut self, _place: u64) -> Option<()> {
        Some(())
    }

    fn leave_subject(&mut self, _place: u64, _text: &[u8]) -> Option<()> {
        Some(())
    }
}

impl<F: FnMut(Figure) -> Option<()>> Visitor for F {
    fn figure(&mut self, figure: Figure) -> Option<()> {
        self(figure)
    }
}

/// Walks through whole frames. `None` if the text is malformed.
pub(super) fn walk(frames: &[u8], visitor: &mut impl Visitor) -> Option<()> {
    let mut walker = Walker { text: frames, at: 0, visitor };
    // A frame begins with its length, in four bytes, and its kind.
    while walker.at < frames.len() {
        let kind = frames.get(walker.at + 4)?;
        walker.at += 5;
        walker.value(u64::from(*kind), u64::from(*kind), DEEPEST)?;
    }
    Some(())
}

/// Walks through the text of one subject again. Its figures get the same places as in their frame, but other columns.
pub(super) fn walk_subject(place: u64, text: &[u8], visitor: &mut impl Visitor) -> Option<()> {
    Walker { text, at: 0, visitor }.value(place, 0, DEEPEST - SUBJECT_DEPTH)
}

struct Walker<'a, V> {
    text: &'a [u8],
    at: usize,
    visitor: &'a mut V,
}

impl<V: Visitor> Walker<'_, V> {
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
                    if depth == DEEPEST - SUBJECT_DEPTH {
                        self.subject(place, column)?;
                    } else {
                        self.value(place, column, depth)?;
                    }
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
        self.visitor.figure(Figure { start, end: self.at, value, place, column })
    }

    fn subject(&mut self, place: u64, column: u64) -> Option<()> {
        let start = self.at;
        self.visitor.enter_subject(place)?;
        self.value(place, column, DEEPEST - SUBJECT_DEPTH)?;
        self.visitor.leave_subject(place, &self.text[start..self.at])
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
