//! The player's way over the distant past. A job's waits may take seconds to learn, and the keys of time must be answered
//! meanwhile, so a thread of its own takes it.

use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::Duration;

use super::cursor::Cursor;
use super::distant_past;
use crate::diagnosis::monitor::Monitor;
use crate::input::recording::Tape;
use crate::model::At;

/// A thread on its way to the last stretch before a moment.
pub(super) struct Crossing {
    pub goal: At,
    arrival: Receiver<Cursor>,
}

impl Crossing {
    /// If the thread cannot be started, [`Self::wait`] says that it has failed.
    pub(super) fn start(tape: &Tape, blank: &Monitor, goal: At, small: u64) -> Self {
        let (tape, blank, (arrive, arrival)) = (tape.clone(), blank.clone(), mpsc::channel());
        let cross = move || arrive.send(distant_past::cross(&tape, &blank, goal, small, &mut |_| {})).is_ok();
        let _ = std::thread::Builder::new().name("distant past".into()).spawn(cross);
        Self { goal, arrival }
    }

    pub(super) fn wait(&self, time: Duration) -> Result<Cursor, RecvTimeoutError> {
        self.arrival.recv_timeout(time)
    }
}
