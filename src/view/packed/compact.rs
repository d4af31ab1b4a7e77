//! Offsets, times and rates in less room than their usual types take.

use std::num::NonZero;
use std::time::Duration;

use crate::evidence::{Rate, TimeLag};

/// A form in which most values of `T` can be stored.
pub(super) trait Compact<T>: Sized {
    /// `None` if something would be lost.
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
pub(super) struct Optional<C>(Option<C>);

impl<T, C: Compact<T>> Compact<Option<T>> for Optional<C> {
    fn pack(value: Option<T>) -> Option<Self> {
        value.map_or(Some(None), |value| C::pack(value).map(Some)).map(Self)
    }

    fn unpack(self) -> Option<T> {
        self.0.map(C::unpack)
    }
}

/// An offset or a number of records. It is stored plus one, so that `None` takes no room of its own.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Count(NonZero<u64>);

impl<T: TryInto<u64> + TryFrom<u64> + Default> Compact<T> for Count {
    fn pack(count: T) -> Option<Self> {
        NonZero::<u64>::MIN.checked_add(count.try_into().ok()?).map(Self)
    }

    fn unpack(self) -> T {
        // It came from a `T`, so it fits.
        T::try_from(self.0.get() - 1).unwrap_or_default()
    }
}

/// Milliseconds, stored in the same way.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Millis(NonZero<u32>);

impl Compact<Duration> for Millis {
    fn pack(time: Duration) -> Option<Self> {
        let whole = u32::try_from(time.as_secs()).ok()?.checked_mul(1000)?.checked_add(time.subsec_millis())?;
        time.subsec_nanos().is_multiple_of(1_000_000).then_some(Self(NonZero::<u32>::MIN.checked_add(whole)?))
    }

    fn unpack(self) -> Duration {
        Duration::from_millis(u64::from(self.0.get() - 1))
    }
}

/// For times that are computed from rates, or exceed the 49 days of [`Millis`].
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Nanos(u64);

impl Compact<Duration> for Nanos {
    fn pack(time: Duration) -> Option<Self> {
        time.as_nanos().try_into().ok().map(Self)
    }

    fn unpack(self) -> Duration {
        Duration::from_nanos(self.0)
    }
}

/// Aligned like an `f64`, it would take 16 bytes instead of 12.
#[derive(Debug, Clone, Copy, PartialEq)]
#[repr(C, packed(4))]
pub(super) struct PackedRate(f64, Millis);

impl Compact<Rate> for PackedRate {
    fn pack(rate: Rate) -> Option<Self> {
        Some(Self(rate.per_second, Millis::pack(rate.window)?))
    }

    fn unpack(self) -> Rate {
        Rate { per_second: self.0, window: self.1.unpack() }
    }
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum PackedAge {
    None,
    Known { time: Millis, error: Millis },
    MoreThan(Millis),
    Unknown,
}

impl Compact<TimeLag> for PackedAge {
    fn pack(age: TimeLag) -> Option<Self> {
        Some(match age {
            TimeLag::None => Self::None,
            TimeLag::Known { time, error } => Self::Known { time: Millis::pack(time)?, error: Millis::pack(error)? },
            TimeLag::MoreThan(time) => Self::MoreThan(Millis::pack(time)?),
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
