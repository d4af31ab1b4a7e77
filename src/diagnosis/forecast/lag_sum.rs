//! The lag of a member, as plans add it up. Assignors need a number for each partition, so an unknown lag weighs nothing
//! there. No output may show that 0 as a figure.

use std::fmt;

use crate::model::figures::count;

/// A sum of lags, in records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct LagSum {
    pub records: u128,
    /// The lag of some of its partitions is unknown.
    pub is_lower_bound: bool,
}

impl LagSum {
    /// The sum or its lower bound. A bound of 0 says nothing, and gives `None`.
    pub(crate) fn figure(self) -> Option<u128> {
        (self.records > 0 || !self.is_lower_bound).then_some(self.records)
    }

    /// For a table: `900`, `≥900` or `?`. `at_least` is the sign of a bound, and `format` writes the number.
    pub(crate) fn cell(self, at_least: &str, format: impl FnOnce(u128) -> String) -> String {
        let sign = if self.is_lower_bound { at_least } else { "" };
        self.figure().map_or_else(|| "?".to_owned(), |records| format!("{sign}{}", format(records)))
    }
}

/// For a sentence: `1.2k`, `at least 1.2k` or `unknown`.
impl fmt::Display for LagSum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.figure().is_some() { f.write_str(&self.cell("at least ", count)) } else { f.write_str("unknown") }
    }
}
