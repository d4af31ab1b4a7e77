//! What lasts longer than one poll on screen. In go frames and what a monitor has learned. Out come the view of any
//! earlier moment ([`playback`]), and the file from which the next process continues ([`state_file`]).

pub(crate) mod playback;
pub(crate) mod state_file;
