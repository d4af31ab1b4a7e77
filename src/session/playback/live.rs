//! What a dashboard keeps of what it sees, so that it can go back while it is live.

use std::collections::VecDeque;
use std::io;
use std::time::Duration;

use super::cursor::Cursor;
use super::{MOST_COPIES, Player, affordable, keep, partitions};
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::View;
use crate::input::recording::{EncodedFrame, Encoder, Keep, Piece, Tape};
use crate::model::At;
use crate::model::frame::Hello;

/// The memory that copies of the monitor may take, in bytes.
const COPIES: usize = 8 << 20;
/// How many views of how many partitions are kept while nobody goes back. Most dashboards never do.
const RECENT: usize = 4_000;
/// The least time between two copies.
const LEAST: Duration = Duration::from_secs(15);

/// The time between two copies of a monitor with this view. `None` if it is too large for copies.
pub(super) fn between_copies(view: &View, kept: Duration) -> Option<Duration> {
    let copies = u32::try_from(affordable(view, COPIES).min(MOST_COPIES)).ok().filter(|copies| *copies > 0)?;
    Some((kept / copies).max(LEAST))
}

/// Whether a view is too large to keep beside the next one.
pub(super) fn is_large(view: &View) -> bool {
    partitions(view) > RECENT
}

/// Turns the frames of a live source into a tape.
#[derive(Default)]
pub(super) struct Live {
    encoder: Encoder,
    keep: Keep,
    /// The number of frames in the newest block.
    frames: usize,
    pub recent: VecDeque<View>,
}

impl Live {
    /// The time of the next view after `at`.
    pub(super) fn after(&self, at: At) -> Option<At> {
        self.recent.iter().map(|view| view.now).find(|now| *now > at)
    }
}

impl Player {
    /// A player for a dashboard, which gives it every frame that it sees.
    pub(super) fn live(blank: Monitor, keep: Keep) -> Self {
        Self { live: Some(Live { keep, ..Live::default() }), ..Self::new(Tape::default(), blank, None) }
    }

    /// Appends the next frame. Returns what a recording appends, too.
    pub(super) fn add(&mut self, frame: EncodedFrame) -> io::Result<Vec<Piece>> {
        let Some(live) = &mut self.live else { return Ok(Vec::new()) };
        let is_stamped = matches!(frame, EncodedFrame::Stamped { .. });
        let pieces = live.encoder.push_encoded(frame)?;
        for piece in &pieces {
            if piece.begins.is_some() {
                // It begins with a hello.
                live.frames = 1;
            }
            if !live.keep.time.is_zero() {
                self.tape.append(piece, Some(live.keep));
            }
        }
        live.frames += usize::from(is_stamped);
        let tape = &self.tape;
        self.copies.retain(|copy| !copy.is_behind(tape));
        self.timeline.forget(self.tape.range().0);
        Ok(pieces)
    }

    /// The events that wait for the next snapshot, for a recording that ends.
    pub(super) fn flush(&mut self) -> io::Result<Option<Piece>> {
        let Some(live) = &mut self.live else { return Ok(None) };
        let piece = live.encoder.flush()?;
        if let Some(piece) = &piece {
            self.tape.append(piece, Some(live.keep));
        }
        Ok(piece)
    }

    /// Takes in the view after the last frame.
    pub(super) fn look(&mut self, view: View) {
        self.timeline.look(&view, Duration::ZERO);
        if let Some(live) = &mut self.live {
            keep(&mut live.recent, view, RECENT);
        }
    }

    /// Frees the newest views. The next one follows at once.
    pub(super) fn release_views(&mut self) {
        self.live.iter_mut().for_each(|live| live.recent.clear());
    }

    /// Takes in a copy of the monitor after the last frame.
    pub(super) fn copy(&mut self, monitor: Monitor) {
        if let (Some(live), Some(newest)) = (&self.live, self.tape.numbers().last()) {
            self.copies.push(Cursor::within(monitor, &self.tape, newest, live.frames));
        }
    }

    /// Everything that is kept, for a recording. If nothing is, the recording begins with the next full snapshot.
    pub(super) fn begin_recording(&mut self) -> impl Iterator<Item = Piece> {
        if let Some(live) = self.live.as_mut().filter(|live| live.keep.time.is_zero()) {
            live.encoder.begin_late();
        }
        self.tape.pieces()
    }

    /// The newest hello of the live source.
    pub(super) fn hello(&self) -> Option<&Hello> {
        self.live.as_ref()?.encoder.hello()
    }

    /// The time of the newest view.
    pub(super) fn newest(&self) -> At {
        self.live.as_ref().and_then(|live| live.recent.back()).map_or_else(|| self.at(), |view| view.now)
    }
}
