//! One copy of each decoded name. Ids, topics and hosts repeat in every poll and every record, and equal names that share
//! their text are compared without reading it.

use std::hash::BuildHasher;
use std::sync::{LazyLock, Mutex, PoisonError};

use arcstr::ArcStr;
use hashbrown::HashTable;

/// A longer text is rarely a name. A topic's has at most 249 bytes.
const MAX_BYTES: usize = 255;

static NAMES: LazyLock<Mutex<Interner>> = LazyLock::new(Mutex::default);

/// The shared copy of a text. Invalid UTF-8 becomes U+FFFD.
pub(super) fn intern(bytes: &[u8]) -> ArcStr {
    match bytes.len() {
        0 => ArcStr::default(),
        1..=MAX_BYTES => NAMES.lock().unwrap_or_else(PoisonError::into_inner).intern(bytes),
        _ => String::from_utf8_lossy(bytes).into(),
    }
}

#[derive(Default)]
struct Interner {
    texts: HashTable<ArcStr>,
    hasher: foldhash::fast::RandomState,
}

impl Interner {
    fn intern(&mut self, bytes: &[u8]) -> ArcStr {
        let Self { texts, hasher } = self;
        let (hash, rehash) = (hasher.hash_one(bytes), |text: &ArcStr| hasher.hash_one(text.as_bytes()));
        if let Some(known) = texts.find(hash, |text| text.as_bytes() == bytes) {
            return ArcStr::clone(known);
        }
        let Ok(text) = str::from_utf8(bytes) else { return String::from_utf8_lossy(bytes).into() };
        // Member ids come and go. Room for half as many again spreads the cost of a sweep over that many new names.
        if texts.len() == texts.capacity() {
            texts.retain(|text| ArcStr::strong_count(text) > Some(1));
            texts.reserve(texts.len() / 2 + 1, rehash);
        }
        ArcStr::clone(texts.insert_unique(hash, text.into(), rehash).get())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_in_use_stays_shared_and_others_do_not_add_up() {
        let mut interner = Interner::default();
        let topic = interner.intern(b"orders");
        for id in (0..10_000).map(|number| format!("member-{number}")) {
            assert_eq!(*interner.intern(id.as_bytes()), id);
        }
        assert!(ArcStr::ptr_eq(&topic, &interner.intern(b"orders")));
        assert!(interner.texts.capacity() < 100);
        assert_eq!(&*interner.intern(b"a\xff"), "a\u{fffd}");
    }
}
