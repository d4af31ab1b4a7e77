//! A monitor at a place of a tape.

use std::sync::mpsc::{self, Receiver};
use std::time::Duration;

use crate::diagnosis::monitor::Monitor;
use crate::input::recording::{Block, Reached, RecordingError, Stream, Tape};
use crate::model::At;
use crate::model::frame::Frame;

/// A preview has the snapshots so many seconds before its moment. That shows the input, and which records are older
/// than half a minute.
const PREVIEW: [u64; 3] = [60, 30, 4];
/// How many decoded frames may wait for the monitor. One takes about 2 MB for 1,000 groups.
const READ_AHEAD: usize = 16;

/// A monitor, and the next frame that it reads.
pub(super) struct Cursor {
    pub monitor: Monitor,
    /// Whether the monitor has seen a snapshot, so that it has a view.
    pub seen: bool,
    /// If polls were left out: the first moment before which it has judged enough of them to be trusted.
    pub settled_at: Option<At>,
    /// The number of the block that it reads, and how many frames it has taken from it.
    block: usize,
    taken: usize,
    /// What was read before this block.
    before: Option<Reached>,
    reader: Option<Stream>,
    next: Option<Frame>,
    /// The length of the block when it was last opened. More may have been written since.
    opened: Option<u64>,
    /// The frames, if another thread decodes them.
    decoded: Option<Receiver<Frame>>,
}

impl Clone for Cursor {
    fn clone(&self) -> Self {
        let Self { seen, settled_at, taken, before, .. } = *self;
        Self { seen, settled_at, taken, before, ..Self::new(self.monitor.clone(), self.block) }
    }
}

impl Cursor {
    /// A monitor that has seen nothing, at the beginning of a block.
    pub(super) fn new(monitor: Monitor, block: usize) -> Self {
        Self {
            monitor,
            seen: false,
            settled_at: None,
            block,
            taken: 0,
            before: None,
            reader: None,
            next: None,
            opened: None,
            decoded: None,
        }
    }

    /// Brings a monitor that has seen nothing to a moment at once, with little of what was before.
    pub(super) fn preview(blank: Monitor, tape: &Tape, at: At) -> Self {
        let places = PREVIEW.map(|before| at.minus(Duration::from_secs(before)));
        let mut cursor = Self::new(blank, tape.block_at(places[0]));
        for place in places {
            cursor.leap(tape, place);
        }
        // A log end counts against the commit that was read before it, which must not be half a minute old.
        cursor.play_until(tape, at, &mut |_| ());
        cursor
    }

    /// Gives `play` a cursor at the beginning of a tape, whose frames another thread decodes meanwhile. It can only go
    /// forward, frame by frame.
    pub(super) fn reading_ahead<T>(tape: &Tape, monitor: Monitor, play: impl FnOnce(Self) -> T) -> T {
        let (frames, decoded) = mpsc::sync_channel(READ_AHEAD);
        let first = tape.numbers().start;
        std::thread::scope(|scope| {
            let decode = move || {
                let mut reader = Self::new(Monitor::default(), first);
                while reader.peek(tape).is_some() && reader.take().is_some_and(|frame| frames.send(frame).is_ok()) {}
            };
            // Where no thread can be started, the cursor decodes by itself.
            let thread = std::thread::Builder::new().name("decoder".into()).spawn_scoped(scope, decode);
            play(Self { decoded: thread.is_ok().then_some(decoded), ..Self::new(monitor, first) })
        })
    }

    /// A monitor that has seen everything up to a frame within a block.
    pub(super) fn within(monitor: Monitor, tape: &Tape, block: usize, taken: usize) -> Self {
        let before = tape.block(block).map(Block::before);
        Self { seen: true, taken, before, ..Self::new(monitor, block) }
    }

    /// Whether the block that it reads was dropped.
    pub(super) fn is_behind(&self, tape: &Tape) -> bool {
        self.block < tape.numbers().start
    }

    /// The time of the view.
    pub(super) fn at(&self) -> At {
        self.monitor.now()
    }

    /// The time of the next view; `None` at the end. Takes in the events before it, which no view shows earlier.
    pub(super) fn next_at(&mut self, tape: &Tape) -> Option<At> {
        while !self.peek(tape)?.is_shown() {
            if let Some(frame) = self.take() {
                self.monitor.fold(frame);
            }
        }
        self.next.as_ref().and_then(Frame::at)
    }

    /// Goes to the next view. Returns false at the end.
    pub(super) fn step(&mut self, tape: &Tape) -> bool {
        self.next_at(tape);
        let Some(frame) = self.take() else { return false };
        self.monitor.fold(frame);
        self.seen = true;
        true
    }

    /// Takes in all frames up to a moment, or up to the first view. `adjust` sees each of them before the monitor does.
    pub(super) fn play_until(&mut self, tape: &Tape, at: At, adjust: &mut dyn FnMut(&mut Frame)) {
        loop {
            let is_later = self.peek(tape).is_some_and(|frame| frame.is_shown() && frame.at() > Some(at));
            let Some(mut frame) = (!is_later || !self.seen).then(|| self.take()).flatten() else { return };
            self.seen |= frame.is_shown();
            adjust(&mut frame);
            self.monitor.fold(frame);
        }
    }

    /// Leaves out everything up to a block. The monitor is told that events are missing.
    pub(super) fn skip_to(&mut self, block: usize) {
        *self = Self { seen: self.seen, ..Self::new(std::mem::take(&mut self.monitor), block) };
    }

    /// Takes in the full snapshot that opens each block after this one and before `end`, and stands at the beginning of
    /// `end`. `look` sees the monitor after each of them.
    pub(super) fn skim(
        &mut self,
        tape: &Tape,
        end: usize,
        adjust: &mut dyn FnMut(&mut Frame),
        mut look: impl FnMut(&Monitor),
    ) {
        while self.block + 1 < end {
            self.skip_to(self.block + 1);
            while self.peek(tape).is_some()
                && let Some(mut frame) = self.take()
            {
                let is_shown = frame.is_shown();
                adjust(&mut frame);
                self.monitor.fold(frame);
                if is_shown {
                    look(&self.monitor);
                    break;
                }
            }
        }
        self.skip_to(end);
    }

    /// Goes to a moment, and shows the monitor everything new at once.
    pub(super) fn leap(&mut self, tape: &Tape, at: At) {
        let mut news: Option<Frame> = None;
        let mut leapt = false;
        // Before the first snapshot, there is nothing to show.
        while self.next_at(tape).is_some_and(|next| next <= at || !(self.seen || leapt))
            && let Some(frame) = self.take()
        {
            leapt = true;
            match (&mut news, frame) {
                (Some(known), Frame::Partial(newer)) => known.add(newer),
                (_, frame @ (Frame::Full(_) | Frame::Partial(_))) => news = Some(frame),
                // It says that no data arrived.
                (_, other) => news.take().into_iter().chain([other]).for_each(|frame| self.monitor.fold(frame)),
            }
        }
        if let Some(news) = news {
            self.monitor.fold(news);
        }
        self.seen |= leapt;
    }

    fn take(&mut self) -> Option<Frame> {
        self.taken += usize::from(self.next.is_some());
        self.next.take()
    }

    fn peek(&mut self, tape: &Tape) -> Option<&Frame> {
        if let Some(decoded) = &self.decoded {
            self.next = self.next.take().or_else(|| decoded.recv().ok());
            return self.next.as_ref();
        }
        while self.next.is_none() {
            let block = tape.block(self.block)?;
            let is_last = self.block + 1 == tape.numbers().end;
            let read = match &mut self.reader {
                Some(reader) => reader.next_frame(),
                None if is_last && self.opened == Some(block.size()) => return None,
                None => {
                    self.opened = Some(block.size());
                    self.open(tape, block).and_then(|reader| self.reader.insert(reader).next_frame())
                }
            };
            match read {
                Ok(Some(frame)) => self.next = Some(frame),
                // More has followed, or may follow.
                _ if is_last || self.opened != Some(block.size()) => self.reader = None,
                // A block that was cut off or damaged costs only itself.
                _ => {
                    self.before = self.reader.take().and_then(|reader| reader.reached());
                    (self.block, self.taken, self.opened) = (self.block + 1, 0, None);
                }
            }
        }
        self.next.as_ref()
    }

    /// Opens the block at the next frame.
    fn open(&self, tape: &Tape, block: &Block) -> Result<Stream, RecordingError> {
        let mut reader = block.open(self.before)?.on_clock_of(tape.started());
        for _ in 0..self.taken {
            reader.next_frame()?;
        }
        Ok(reader)
    }
}
