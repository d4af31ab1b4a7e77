//! Compact forms of offsets, durations and rates.

use std::num::NonZero;
use std::time::Duration;

use crate::diagnosis::evidence::{Rate, TimeLag};

/// A smaller type that can store most values of `T` exactly.
pub(super) trait Compact<T>: Sized {
    /// Converts `value` to the compact form; `None` if the form cannot store the value exactly.
    fn pack(value: T) -> Option<Self>;
    fn unpack(self) -> T;
}

impl<T> Compact<T> for T {
    fn pack(value: T) -> Option<Self> {
        Some(value)
    }

    fn unpack(self) -> T {
        self
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct PackedOption<C>(Option<C>);

impl<T, C: Compact<T>> Compact<Option<T>> for PackedOption<C> {
    fn pack(value: Option<T>) -> Option<Self> {
        value.map_or(Some(None), |value| C::pack(value).map(Some)).map(Self)
    }

    fn unpack(self) -> Option<T> {
        self.0.map(C::unpack)
    }
}

/// An offset or a number of records. The value is stored plus one, so that an `Option` of it needs no extra byte.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct PackedCount(NonZero<u64>);

impl<T: TryInto<u64> + TryFrom<u64> + Default> Compact<T> for PackedCount {
    fn pack(count: T) -> Option<Self> {
        NonZero::<u64>::MIN.checked_add(count.try_into().ok()?).map(Self)
    }

    fn unpack(self) -> T {
        // It came from a `T`, so it fits.
        T::try_from(self.0.get() - 1).unwrap_or_default()
    }
}

/// A duration in whole milliseconds. The value is stored plus one, so that an `Option` of it needs no extra byte.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct PackedMillis(NonZero<u32>);

impl Compact<Duration> for PackedMillis {
    fn pack(time: Duration) -> Option<Self> {
        let whole = u32::try_from(time.as_secs()).ok()?.checked_mul(1000)?.checked_add(time.subsec_millis())?;
        time.subsec_nanos().is_multiple_of(1_000_000).then_some(Self(NonZero::<u32>::MIN.checked_add(whole)?))
    }

    fn unpack(self) -> Duration {
        Duration::from_millis(u64::from(self.0.get() - 1))
    }
}

/// A duration in nanoseconds, for values that are not whole milliseconds or exceed the 49 days of [`PackedMillis`].
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct PackedNanos(u64);

impl Compact<Duration> for PackedNanos {
    fn pack(time: Duration) -> Option<Self> {
        time.as_nanos().try_into().ok().map(Self)
    }

    fn unpack(self) -> Duration {
        Duration::from_nanos(self.0)
    }
}

/// A rate in records per second, and its window. An alignment of 4 reduces the size from 16 bytes to 12.
#[derive(Debug, Clone, Copy, PartialEq)]
#[repr(C, packed(4))]
pub(super) struct PackedRate(f64, PackedMillis);

impl Compact<Rate> for PackedRate {
    fn pack(rate: Rate) -> Option<Self> {
        Some(Self(rate.per_second, PackedMillis::pack(rate.window)?))
    }

    fn unpack(self) -> Rate {
        Rate { per_second: self.0, window: self.1.unpack() }
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum PackedTimeLag {
    None,
    Known { time: PackedMillis, error: PackedMillis },
    MoreThan(PackedMillis),
    Unknown,
}

impl Compact<TimeLag> for PackedTimeLag {
    fn pack(age: TimeLag) -> Option<Self> {
        Some(match age {
            TimeLag::None => Self::None,
            TimeLag::Known { time, error } => {
                Self::Known { time: PackedMillis::pack(time)?, error: PackedMillis::pack(error)? }
            }
            TimeLag::MoreThan(time) => Self::MoreThan(PackedMillis::pack(time)?),
            TimeLag::Unknown => Self::Unknown,
        })
    }

    fn unpack(self) -> TimeLag {
        match self {
            Self::None => TimeLag::None,
            Self::Known { time, error } => TimeLag::Known { time: time.unpack(), error: error.unpack() },
            Self::MoreThan(time) => TimeLag::MoreThan(time.unpack()),
            Self::Unknown => TimeLag::Unknown,
        }
    }
}
