//! The terminal: setup, restore, input and output. No other module touches it.

pub(super) mod environment;
pub(super) mod foreground;
pub(super) mod guard;
pub(super) mod input;
pub(super) mod output;
pub(super) mod signals;
pub(super) mod tmux;
