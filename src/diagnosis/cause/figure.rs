//! The numbers and names that support a piece of advice in JSON.

use std::time::Duration;

use crate::model::{Name, millis};

/// A number or a name that the JSON output gives as evidence for a piece of advice. Durations are in milliseconds, and
/// their keys end in `_ms`.
#[derive(Debug, Clone, PartialEq)]
pub enum Figure {
    Count(u128),
    /// Records per second, or a fraction between 0 and 1.
    Rate(f64),
    Name(Name),
}

impl From<usize> for Figure {
    fn from(count: usize) -> Self {
        Self::Count(count as u128)
    }
}

impl From<u128> for Figure {
    fn from(count: u128) -> Self {
        Self::Count(count)
    }
}

impl From<i32> for Figure {
    fn from(number: i32) -> Self {
        Self::from(i64::from(number))
    }
}

impl From<i64> for Figure {
    /// Converts an offset or a partition number. These are never negative, so a negative value becomes 0.
    fn from(offset: i64) -> Self {
        Self::Count(u128::try_from(offset).unwrap_or(0))
    }
}

impl From<Duration> for Figure {
    fn from(time: Duration) -> Self {
        Self::Count(millis(time).into())
    }
}

impl From<f64> for Figure {
    fn from(rate: f64) -> Self {
        Self::Rate(rate)
    }
}

impl From<&Name> for Figure {
    fn from(name: &Name) -> Self {
        Self::Name(name.clone())
    }
}
