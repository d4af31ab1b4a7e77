//! What only programs and files of earlier releases need. Nothing here decides anything in lagtop.
//!
//! Other modules only re-export these items under their released paths, or translate released names with them.

pub mod advice;
pub(crate) mod commit_signs;
mod direction;
pub mod health;
pub mod monitor;
pub(crate) mod names;
pub mod partition_history;
mod way;

pub use crate::input::{collector, kafka, recording, source};
pub use crate::output::{report, tui};
pub use crate::session::playback;
pub use crate::support::{clock, journal};

// `model` is public itself, so a public `model::frame` would be one more path to keep.
pub mod frame {
    pub use crate::model::frame::*;
}
