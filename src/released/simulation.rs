//! The released interface of the simulation, on top of [`Frames`].
#![allow(deprecated)]

use std::time::Duration;

use crate::input::source::demo::{Frames, Options};
use crate::model::frame::{Frame, Stamped};
use crate::model::{At, Snapshot};

#[doc(hidden)]
#[deprecated(note = "use `Frames`")]
pub struct Simulation {
    frames: Frames,
    elapsed: Duration,
    known: Snapshot,
}

impl Simulation {
    pub fn new(seed: u64) -> Self {
        let frames = Frames::new(Options { seed, ..Options::default() });
        let mut simulation = Self { frames, elapsed: Duration::ZERO, known: Snapshot::default() };
        simulation.advance(Duration::ZERO);
        simulation
    }

    /// Lets time pass.
    pub fn advance(&mut self, time: Duration) {
        self.elapsed += time;
        for frame in self.frames.look(self.elapsed) {
            match frame {
                Frame::Full(full) => self.known = full.body,
                Frame::Partial(partial) => self.known.apply(partial.body),
                _ => {}
            }
        }
    }

    /// The current state, as observed at `at` or, if that is earlier, at the simulated time.
    pub fn snapshot(&self, at: At) -> Snapshot {
        let mut snapshot = Stamped { at: At::default().plus(self.elapsed), body: self.known.clone() };
        snapshot.shift(at.since(snapshot.at));
        snapshot.body
    }
}
