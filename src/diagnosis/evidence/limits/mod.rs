//! The limits and the other settings that the user gives groups.

pub(crate) mod reset;
pub(crate) mod rule_book;
pub(crate) mod thresholds;
