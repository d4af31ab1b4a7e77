//! One file for each family of remedies. A function that takes a `Case` returns the advice of a remedy from the
//! catalog, or `None` if that remedy does not apply.

pub(crate) mod assignment;
pub(crate) mod capacity;
pub(crate) mod checking;
pub(crate) mod departures;
pub(crate) mod losses;
pub(crate) mod members;
mod more_partitions;
pub(crate) mod observed;
pub(crate) mod offsets;
pub(super) mod overload;
mod own_limit;
pub(crate) mod partitions;
pub(crate) mod producers;
pub(super) mod recurring;
mod reset;
pub(crate) mod restarted;
pub(crate) mod retention;
pub(crate) mod shared;
pub(crate) mod slowness;
pub(crate) mod stop_timing;
pub(crate) mod stopped;
pub(crate) mod unexplained;
pub(crate) mod waiting;
