//! Whether a lag is rising or falling.

/// Whether a lag is rising, falling or level.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Direction {
    Rising,
    Falling,
    Flat,
    /// There are too few commits or polls to show a direction.
    #[default]
    Unknown,
}

impl Direction {
    /// Classifies a change of the lag as rising or falling. It counts as flat if its size is within the margin `error`.
    pub(crate) fn of_change(change: f64, error: f64) -> Self {
        if change > error {
            Self::Rising
        } else if change < -error {
            Self::Falling
        } else {
            Self::Flat
        }
    }
}
