//! The coordinator logs in the polls. `wanted` decides which partitions to read, `start` from where, and `readers`
//! reads them within the `budget`. `watermarks` checks in every poll whether the readers are current.
//! [`crate::input::collector::log_state`] decides what the records mean.

mod budget;
mod feed;
mod readers;
mod start;
mod wanted;
mod watermarks;

#[cfg(test)]
pub(crate) use feed::Feed;
pub(crate) use feed::{OpenLog, open_log};
pub(super) use readers::Readers;
pub(super) use watermarks::{
    ask_last_stable_offsets, ask_watermarks, expire_watermarks, is_about_to_catch_up, is_reading_history, take_offsets,
};
