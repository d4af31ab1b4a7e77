//! One file for each family of remedies: the rules that a remedy answers, when it is given, what it says, and its
//! section of the manual.

pub(crate) mod assignment;
pub(crate) mod capacity;
pub(crate) mod departures;
pub(crate) mod members;
pub(crate) mod observed;
pub(crate) mod offsets;
pub(super) mod own_limit;
pub(crate) mod partitions;
pub(crate) mod producers;
pub(crate) mod restarted;
pub(crate) mod settling;
pub(crate) mod shared;
pub(crate) mod slowness;
pub(crate) mod stopped;
pub(crate) mod unexplained;
pub(crate) mod waiting;
