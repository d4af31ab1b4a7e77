//! Two clocks that must never be mixed: the monotonic clock of a stream, and the wall clock.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use serde::{Deserialize, Serialize};

/// Milliseconds on the monotonic clock of the stream that carries the fact. 0 is the start of that stream, and what
/// happened before has a negative time. Ages, rates and durations use only this clock, so a replay gives the same
/// figures.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct At(pub i64);

impl At {
    /// The time from `earlier` to `self`, or zero if `earlier` is later.
    #[inline]
    pub fn since(self, earlier: At) -> Duration {
        Duration::from_millis(u64::try_from(self.0.saturating_sub(earlier.0)).unwrap_or(0))
    }

    #[must_use]
    #[inline]
    pub fn plus(self, duration: Duration) -> At {
        At(self.0.saturating_add_unsigned(millis(duration)))
    }

    #[must_use]
    #[inline]
    pub(crate) fn minus(self, duration: Duration) -> At {
        At(self.0.saturating_sub_unsigned(millis(duration)))
    }
}

/// Milliseconds since the Unix epoch on some machine's wall clock. It is for people to read and for record timestamps.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct Wall(pub i64);

impl Wall {
    /// The time from `earlier` to `self` on the same clock, or zero if that clock was set back.
    #[inline]
    pub(crate) fn since(self, earlier: Wall) -> Duration {
        Duration::from_millis(u64::try_from(self.0.saturating_sub(earlier.0)).unwrap_or(0))
    }

    #[must_use]
    #[inline]
    pub(crate) fn plus(self, duration: Duration) -> Wall {
        Wall(self.0.saturating_add_unsigned(millis(duration)))
    }

    #[must_use]
    #[inline]
    pub fn minus(self, duration: Duration) -> Wall {
        Wall(self.0.saturating_sub_unsigned(millis(duration)))
    }

    /// The wall clock at time `at` of a stream that started at `self`.
    #[must_use]
    pub fn at(self, at: At) -> Wall {
        Wall(self.0.saturating_add(at.0))
    }

    /// The time of a stream that started at `self` when the wall clock shows `wall`.
    pub(crate) fn when(self, wall: Wall) -> At {
        At(wall.0.saturating_sub(self.0))
    }
}

impl From<SystemTime> for Wall {
    fn from(time: SystemTime) -> Self {
        match time.duration_since(UNIX_EPOCH) {
            Ok(after) => Wall(0).plus(after),
            Err(before) => Wall(0).minus(before.duration()),
        }
    }
}

/// A duration in whole milliseconds, at most `u64::MAX`.
#[inline]
pub(crate) fn millis(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_stop_at_the_ends_of_their_clocks() {
        let second = Duration::from_secs(1);
        assert_eq!((At(500).minus(second), At(i64::MIN).minus(second)), (At(-500), At(i64::MIN)));
        assert_eq!((At(i64::MAX).plus(second), Wall(i64::MAX).plus(second)), (At(i64::MAX), Wall(i64::MAX)));
        assert_eq!((Wall(0).minus(second), Wall(i64::MIN).minus(second)), (Wall(-1000), Wall(i64::MIN)));
        assert_eq!((Wall(-5).at(At(7)), Wall(1).at(At(i64::MAX))), (Wall(2), Wall(i64::MAX)));
        assert_eq!((Wall(5).when(Wall(2)), Wall(-1).when(Wall(i64::MAX))), (At(-3), At(i64::MAX)));
        assert_eq!((At(5).since(At(-7)).as_millis(), At(-7).since(At(5)).as_millis()), (12, 0));
        assert_eq!((Wall(5).since(Wall(2)).as_millis(), Wall(2).since(Wall(5)).as_millis()), (3, 0));
        assert_eq!(millis(Duration::MAX), u64::MAX);
    }
}
