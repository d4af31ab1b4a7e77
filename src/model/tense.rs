//! A screen says what is wrong now, and a review says what was wrong then.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Tense {
    Present,
    Past,
}

impl Tense {
    /// The form of a verb in this tense.
    pub(crate) fn verb(self, present: &'static str, past: &'static str) -> &'static str {
        match self {
            Self::Present => present,
            Self::Past => past,
        }
    }

    /// The form of "to be" for this many things.
    pub(crate) fn be(self, things: usize) -> &'static str {
        if things == 1 { self.verb("is", "was") } else { self.verb("are", "were") }
    }
}
