//! A thread that writes frames, so that a slow reader never holds up the polls. While it writes one frame, newer
//! snapshots are merged. A slow reader therefore gets the newest facts, not a queue of old ones. The times of the
//! written frames never go back.

use std::collections::{BTreeSet, VecDeque};
use std::io::Write;
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::thread::JoinHandle;

use tokio::sync::Notify;

use super::shared_snapshot::SharedSnapshot;
use crate::model::frame::{self, Extent, Frame, Gap, Level, Note, Stamped};
use crate::model::sample::Sample;
use crate::model::{At, Event, Name, Wall};

/// The most frames that wait for a slow reader. Further events are dropped, and a note reports them.
const LONGEST_QUEUE: usize = 100_000;

/// Where the collector's frames go. Sending never blocks.
pub(super) trait Sink {
    fn send(&self, frame: Frame);
    fn send_snapshot(&self, extent: Extent, at: At, body: SharedSnapshot);
    fn send_sample(&self, sample: Sample);
    /// Waits until nobody takes frames any more.
    async fn closed(&self);
}

/// Handle of the writer thread.
pub(super) struct Output {
    shared: Arc<Shared>,
    thread: Option<JoinHandle<()>>,
}

#[derive(Default)]
struct Shared {
    queue: Mutex<Queue>,
    wake: Condvar,
    closed: Notify,
}

enum Outgoing {
    Snapshot(Extent, Stamped<SharedSnapshot>),
    Sample(Sample),
    Other(Frame),
}

#[derive(Default)]
struct Queue {
    waiting: VecDeque<Outgoing>,
    /// Time of the newest frame.
    newest: At,
    /// Events that were dropped since the last note.
    dropped: Dropped,
    /// No more frames will come.
    finished: bool,
    /// Why writing failed: the reader closed the pipe, or the disk is full.
    broken: Option<std::io::Error>,
}

impl Queue {
    /// The time of a frame that was made at `at` and is queued now, possibly behind one that was made later.
    fn stamp(&mut self, at: At) -> At {
        self.newest = self.newest.max(at);
        self.newest
    }
}

#[derive(Default)]
struct Dropped {
    events: u64,
    groups: BTreeSet<Name>,
    newest: Wall,
}

impl Dropped {
    fn push(&mut self, event: Event) {
        tracing::debug!("dropped an event of {}: the reader is too slow", event.group);
        self.events += 1;
        self.newest = self.newest.max(event.wall);
        self.groups.insert(event.group);
    }

    /// A note about the dropped events, if there are any.
    fn told(&mut self, at: At) -> Option<Frame> {
        let Self { events, groups, newest } = std::mem::take(self);
        let text = format!("dropped {events} events: the reader was too slow");
        let gap = Gap::Dropped { groups: groups.into_iter().collect(), newest };
        let body = Note { gap: Some(gap), ..Note::new(Level::Warning, text) };
        (events > 0).then_some(Frame::Note(Stamped { at, body }))
    }
}

impl Output {
    pub(super) fn start(mut out: impl Write + Send + 'static) -> std::io::Result<Self> {
        let shared = Arc::new(Shared::default());
        let writer = Arc::clone(&shared);
        let thread = std::thread::Builder::new().name("frames".into()).spawn(move || {
            while let Some(frame) = writer.next() {
                let mut bytes = Vec::new();
                let encoded = match frame {
                    Outgoing::Snapshot(extent, snapshot) => frame::encode_snapshot(extent, &snapshot, &mut bytes),
                    Outgoing::Sample(sample) => frame::encode_sample(&sample, &mut bytes),
                    Outgoing::Other(Frame::Hello(hello)) => frame::encode_collector_hello(&hello, &mut bytes),
                    Outgoing::Other(frame) => frame::encode(&frame, &mut bytes),
                };
                if let Err(error) = encoded {
                    tracing::error!("{error}");
                    continue;
                }
                if let Err(error) = out.write_all(&bytes).and_then(|()| out.flush()) {
                    writer.lock().broken = Some(error);
                    break;
                }
            }
            // `notify_one` also wakes a task that starts to wait later.
            writer.closed.notify_one();
        })?;
        Ok(Self { shared, thread: Some(thread) })
    }

    /// Writes the waiting frames and ends the thread. A closed pipe is not an error.
    pub(super) fn finish(&mut self) -> std::io::Result<()> {
        self.shared.lock().finished = true;
        self.shared.wake.notify_one();
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
        match self.shared.lock().broken.take() {
            Some(error) if error.kind() != std::io::ErrorKind::BrokenPipe => Err(error),
            _ => Ok(()),
        }
    }
}

impl Sink for Output {
    fn send(&self, frame: Frame) {
        let mut frame = match frame {
            Frame::Full(Stamped { at, body }) => return self.send_snapshot(Extent::Full, at, body.into()),
            Frame::Partial(Stamped { at, body }) => return self.send_snapshot(Extent::Partial, at, body.into()),
            other => other,
        };
        let mut queue = self.shared.lock();
        if let Some(at) = frame.at_mut() {
            *at = queue.stamp(*at);
        }
        match frame {
            Frame::Event(event) if queue.waiting.len() >= LONGEST_QUEUE => queue.dropped.push(event.body),
            frame => {
                // The note about dropped events comes before the next event.
                let at = queue.newest;
                let gap = if matches!(frame, Frame::Event(_)) { queue.dropped.told(at) } else { None };
                queue.waiting.extend(gap.into_iter().chain([frame]).map(Outgoing::Other));
            }
        }
        self.shared.wake.notify_one();
    }

    /// Queues a snapshot, or merges it into one that is still waiting.
    fn send_snapshot(&self, extent: Extent, at: At, body: SharedSnapshot) {
        let mut queue = self.shared.lock();
        let at = queue.stamp(at);
        if extent == Extent::Full {
            queue.waiting.retain(|waiting| !matches!(waiting, Outgoing::Snapshot(..)));
        }
        if let Some(Outgoing::Snapshot(merged_extent, waiting)) = queue.waiting.back_mut() {
            waiting.at = at;
            waiting.body.apply(body);
            if *merged_extent == Extent::Full {
                waiting.body.rest.gone_groups.clear();
            }
        } else {
            queue.waiting.push_back(Outgoing::Snapshot(extent, Stamped { at, body }));
        }
        self.shared.wake.notify_one();
    }

    fn send_sample(&self, sample: Sample) {
        self.shared.lock().waiting.push_back(Outgoing::Sample(sample));
        self.shared.wake.notify_one();
    }

    /// Waits until the writer thread has ended, because the reader closed the pipe or writing failed.
    async fn closed(&self) {
        self.shared.closed.notified().await;
    }
}

impl Shared {
    fn lock(&self) -> std::sync::MutexGuard<'_, Queue> {
        self.queue.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The next frame to write, or `None` at the end.
    fn next(&self) -> Option<Outgoing> {
        let mut queue = self.lock();
        loop {
            if let Some(frame) = queue.waiting.pop_front() {
                return Some(frame);
            }
            // The history of the log comes as one burst of events.
            queue.waiting.shrink_to_fit();
            let at = queue.newest;
            if let Some(gap) = queue.dropped.told(at) {
                return Some(Outgoing::Other(gap));
            }
            if queue.finished || queue.broken.is_some() {
                return None;
            }
            queue = self.wake.wait(queue).unwrap_or_else(PoisonError::into_inner);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Snapshot;
    use crate::model::frame::{Decoder, Hello};
    use std::sync::mpsc;

    /// A writer that takes one write for each permit.
    struct Slow {
        permits: mpsc::Receiver<()>,
        written: Arc<Mutex<Vec<u8>>>,
    }

    impl Write for Slow {
        fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
            self.permits.recv().map_err(|_| std::io::ErrorKind::BrokenPipe)?;
            self.written.lock().unwrap().extend_from_slice(bytes);
            Ok(bytes.len())
        }

        fn flush(&mut self) -> std::io::Result<()> {
            Ok(())
        }
    }

    fn partial(at: i64, group: &str) -> Frame {
        let mut body = Snapshot::default();
        body.groups.insert(Name::new(group), crate::model::Group::default());
        Frame::Partial(Stamped { at: At(at), body })
    }

    #[test]
    fn a_slow_reader_gets_the_newest_facts_merged() {
        let (permit, permits) = mpsc::channel();
        let written = Arc::new(Mutex::new(Vec::new()));
        let mut output = Output::start(Slow { permits, written: Arc::clone(&written) }).unwrap();
        let hello = Frame::Hello(Hello { format: frame::FORMAT, ..Hello::default() });
        output.send(hello.clone());
        // The writer is in its first write, or about to start it. Nothing that waits behind it may be lost.
        for (at, group) in [(1, "a"), (2, "b"), (3, "c")] {
            output.send(partial(at, group));
        }
        for _ in 0..8 {
            permit.send(()).unwrap();
        }
        output.finish().unwrap();
        let mut decoder = Decoder::default();
        decoder.push(&written.lock().unwrap());
        assert_eq!(decoder.next_frame().unwrap(), Some(hello));
        let mut known = Snapshot::default();
        let mut last = At(0);
        while let Some(frame) = decoder.next_frame().unwrap() {
            let Frame::Partial(stamped) = frame else { panic!("{frame:?}") };
            last = stamped.at;
            known.apply(stamped.body);
        }
        assert_eq!((last, known.groups.len()), (At(3), 3));
    }

    #[test]
    fn the_times_of_frames_never_go_back() {
        let (permit, permits) = mpsc::channel();
        let written = Arc::new(Mutex::new(Vec::new()));
        let mut output = Output::start(Slow { permits, written: Arc::clone(&written) }).unwrap();
        let note = |at| Frame::Note(Stamped { at: At(at), body: Note::new(Level::Warning, "a note") });
        let hello = Frame::Hello(Hello { format: frame::FORMAT, ..Hello::default() });
        for frame in [hello, note(55), partial(54, "a"), note(53), partial(60, "a"), note(59)] {
            output.send(frame);
            permit.send(()).unwrap();
        }
        output.finish().unwrap();
        let mut decoder = Decoder::default();
        decoder.push(&written.lock().unwrap());
        let frames = std::iter::from_fn(|| decoder.next_frame().unwrap());
        assert_eq!(frames.filter_map(|frame| frame.at()).collect::<Vec<_>>(), [55, 55, 55, 60, 60].map(At));
    }

    #[test]
    fn what_is_dropped_is_told_in_its_place() {
        let (permit, permits) = mpsc::channel();
        let written = Arc::new(Mutex::new(Vec::new()));
        let mut output = Output::start(Slow { permits, written: Arc::clone(&written) }).unwrap();
        let event = |offset: i64, group: &str| {
            let what = crate::model::What::GroupGone;
            let body = Event { group: Name::new(group), wall: Wall(offset), log: (0, offset), what };
            Frame::Event(Stamped { at: At(1), body })
        };
        output.send(Frame::Hello(Hello { format: frame::FORMAT, ..Hello::default() }));
        // The writer holds at most one of them.
        let kept = LONGEST_QUEUE as i64 + 1;
        (0..kept + 5).for_each(|offset| output.send(event(offset, if offset < kept { "kept" } else { "dropped" })));
        let room = || output.shared.lock().waiting.len() < LONGEST_QUEUE;
        while !room() {
            permit.send(()).unwrap();
            std::thread::yield_now();
        }
        output.send(event(kept + 9, "kept"));
        (0..2 * kept).for_each(|_| permit.send(()).unwrap());
        output.finish().unwrap();
        let mut decoder = Decoder::default();
        decoder.push(&written.lock().unwrap());
        let (mut dropped, mut last) = (0, -1);
        while let Some(frame) = decoder.next_frame().unwrap() {
            match frame {
                Frame::Event(event) => last = event.body.log.1,
                Frame::Note(note) => {
                    let Some(Gap::Dropped { groups, newest }) = note.body.gap else { panic!("{note:?}") };
                    dropped += 1;
                    assert!(last < kept && groups.contains(&"dropped".into()), "{last} {groups:?}");
                    assert_eq!(newest, Wall(kept + 4));
                }
                _ => {}
            }
        }
        assert_eq!((dropped, last), (1, kept + 9));
    }

    #[tokio::test]
    async fn a_reader_that_is_gone_is_noticed() {
        let (permit, permits) = mpsc::channel();
        drop(permit);
        let output = Output::start(Slow { permits, written: Arc::default() }).unwrap();
        output.send(partial(1, "a"));
        output.closed().await;
    }
}
