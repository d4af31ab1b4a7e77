//! What only programs and files of earlier releases need. Nothing here decides anything in lagtop.
//!
//! Other modules only re-export these items under their released paths.

pub mod advice;
pub(crate) mod commit_signs;
mod direction;
mod encodings;
pub mod health;
pub(crate) mod monitor;
pub(crate) mod names;
pub mod partition_history;
pub(crate) mod simulation;
mod way;
