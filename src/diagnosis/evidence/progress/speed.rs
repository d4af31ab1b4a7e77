//! How exactly a consumer's speed is known. The range begins at its second commit, and narrows with each further one.

use crate::model::At;

/// A range counts as narrow if the true speed is within this share of its middle.
const MAX_NARROW_ERROR: f64 = 0.2;

/// The lowest and the highest speed that fit a consumer's commits under a backlog, in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct SpeedRange {
    pub min: f64,
    pub max: f64,
    /// Whether the commits give only the two bounds, so that the middle is no likelier than the ends.
    pub has_only_bounds: bool,
}

impl SpeedRange {
    pub(super) fn around(speed: f64, error: f64) -> Self {
        Self { min: (speed - error).max(0.0), max: speed + error, has_only_bounds: false }
    }

    pub(crate) fn middle(self) -> f64 {
        self.min.midpoint(self.max)
    }

    pub(crate) fn error(self) -> f64 {
        self.max - self.middle()
    }

    pub(crate) fn is_narrow(self) -> bool {
        self.error() <= MAX_NARROW_ERROR * self.middle()
    }

    /// Whether more commits would hardly change how the speed compares with this `input`.
    pub(crate) fn is_conclusive_for(self, input: f64) -> bool {
        self.is_narrow() || !(self.min..=self.max).contains(&input)
    }
}

/// How far the measurement of one consumer has got.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct SpeedMeasurement {
    /// The commits that lagtop has seen under the consumer's present assignment.
    pub commits: u32,
    /// The range around its capacity; `None` without one.
    pub range: Option<SpeedRange>,
    /// When that capacity was measured, if it is exact enough to be remembered.
    pub exact_at: Option<At>,
}
