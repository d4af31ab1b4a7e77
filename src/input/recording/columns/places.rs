//! The last figure at each place of a block. The writer must know exactly what the reader will remember.
//!
//! Most figures after a late start are in frames of the past, and their places never recur. So the writer keeps the text of
//! a new subject, which takes a tenth of the memory, and indexes its figures only when the subject comes again.

use std::collections::HashMap;
use std::hash::{BuildHasherDefault, Hasher};

use hashbrown::HashTable;

use super::walk::{Figure, walk_subject};

/// The most places whose last figure is remembered. Each takes about 35 bytes.
const REMEMBERED: usize = 4 << 20;

/// A map whose keys are places or columns.
pub(super) type ByHash<T> = HashMap<u64, T, BuildHasherDefault<Same>>;

/// Places are hashes already.
#[derive(Debug, Default)]
pub(super) struct Same(u64);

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

/// The last figure at a place, and its last difference that was not 0.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Last {
    pub value: i64,
    pub difference: i64,
}

#[derive(Debug)]
enum Subject {
    /// It has come once, with this many figures.
    Text {
        text: Box<[u8]>,
        figures: usize,
    },
    Indexed,
}

#[derive(Debug)]
pub(super) struct Places {
    /// Places and their figures, in the order in which they were indexed.
    last: Vec<(u64, Last)>,
    /// The index of each place.
    indexes: HashTable<u32>,
    /// The index after the last one in use. Frames repeat their order, so this saves most lookups.
    next: usize,
    /// How many more places the reader will remember. It also remembers those that the writer has not indexed.
    room: usize,
    /// Only the writer has these.
    subjects: ByHash<Subject>,
}

impl Default for Places {
    fn default() -> Self {
        Self::at_most(REMEMBERED)
    }
}

impl Places {
    pub(super) fn at_most(places: usize) -> Self {
        Self { last: Vec::new(), indexes: HashTable::new(), next: 0, room: places, subjects: ByHash::default() }
    }

    /// The last figure at a place. [`Self::remember`] must follow.
    pub(super) fn last(&mut self, place: u64) -> Last {
        if self.last.get(self.next).is_none_or(|(expected, _)| *expected != place) {
            let found = self.indexes.find(place, |index| self.last[*index as usize].0 == place);
            self.next = found.map_or(self.last.len(), |index| *index as usize);
        }
        self.last.get(self.next).map_or_default(|(_, last)| *last)
    }

    /// Remembers the figure at a place, by its difference from the last one.
    pub(super) fn remember(&mut self, place: u64, last: Last, difference: i64) {
        let value = last.value.wrapping_add(difference);
        let entry = (place, Last { value, difference: if difference == 0 { last.difference } else { difference } });
        if let Some(known) = self.last.get_mut(self.next) {
            *known = entry;
        } else if self.room > 0 {
            self.room -= 1;
            self.last.push(entry);
            self.indexes.insert_unique(place, self.next as u32, |index| self.last[*index as usize].0);
        }
        self.next += 1;
    }

    /// Remembers a figure, and returns the one before it at its place.
    pub(super) fn replace(&mut self, figure: &Figure) -> Last {
        let last = self.last(figure.place);
        self.remember(figure.place, last, figure.value.wrapping_sub(last.value));
        last
    }

    /// Counts a place that will not recur.
    pub(super) fn leave_out_one(&mut self) {
        self.room = self.room.saturating_sub(1);
    }

    pub(super) fn has_subject(&self, place: u64) -> bool {
        self.subjects.contains_key(&place)
    }

    /// Keeps a subject that is new in the block. `None` if its text is malformed.
    pub(super) fn add_subject(&mut self, place: u64, text: &[u8], figures: usize) -> Option<()> {
        let Some(room) = self.room.checked_sub(figures) else {
            // The reader has room for its first figures only, and later places must not take that room.
            self.subjects.insert(place, Subject::Indexed);
            return self.index(place, text);
        };
        self.room = room;
        self.subjects.insert(place, Subject::Text { text: text.into(), figures });
        Some(())
    }

    /// Makes the figures of a known subject available to [`Self::last`].
    pub(super) fn index_subject(&mut self, place: u64) -> Option<()> {
        let Some(Subject::Text { text, figures }) = self.subjects.insert(place, Subject::Indexed) else {
            return Some(());
        };
        self.room += figures;
        self.index(place, &text)
    }

    fn index(&mut self, place: u64, text: &[u8]) -> Option<()> {
        walk_subject(place, text, &mut |figure: Figure| {
            self.replace(&figure);
            Some(())
        })
    }

    #[cfg(test)]
    pub(super) fn indexed(&self) -> usize {
        self.last.len()
    }
}
