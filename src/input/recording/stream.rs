//! Reads frames one after the other, from a recording or from the plain stream of `lagtop collect`.

use std::io::{self, Cursor, ErrorKind, Read};
use std::time::Duration;

use xxhash_rust::xxh3::xxh3_64;

use super::columns::Columns;
use super::parts::Parts;
use super::zstd::Decompressor;
use super::{Head, RecordingError, SIGNATURE_BYTES, VERSION, is_recording, unreadable};
use crate::model::figures::duration;
use crate::model::frame::{Attachment, Decoder, Frame, Gap, Hello, Level, Note, Stamped};
use crate::model::{At, Wall};

/// The longest text, columns and restored frames of a unit in bytes, as the longest frame.
const LONGEST: usize = 256 << 20;
/// The first bytes of any zstd frame.
const ZSTD: [u8; 4] = 0xfd2f_b528_u32.to_le_bytes();

/// A shorter pause between two blocks is not worth a word.
const PAUSE: Duration = Duration::from_secs(30);

/// A stream that is being read.
pub struct Stream {
    input: Input,
    decoder: Decoder,
    clock: Clock,
    reached: Option<Reached>,
    /// A note that follows the next hello, because frames before it are missing.
    missing: Option<Note>,
    next: Option<Frame>,
}

/// How far the blocks of a recording were read. This shows whether anything is missing before the next one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Reached {
    started: Wall,
    /// The number of the block in its stream.
    number: u32,
    /// The time of its newest frame.
    until: Wall,
    /// Whether it was read to its end.
    whole: bool,
}

impl Reached {
    /// The end of the block before the one with this number.
    pub(super) fn before(started: Wall, number: u32, at: At) -> Self {
        Self { started, number: number.wrapping_sub(1), until: started.at(at), whole: true }
    }

    fn is_followed_by(&self, head: &Head) -> bool {
        self.whole && (self.started, self.number.wrapping_add(1)) == (head.started, head.number)
    }
}

enum Input {
    /// Frames as `lagtop collect` writes them.
    Plain(Box<dyn Read + Send>),
    /// The blocks of a recording.
    Blocks(Box<Units>),
    /// The input has ended, or is damaged.
    Ended,
}

/// The units of one block after the other.
struct Units {
    zstd: Decompressor<Parts>,
    columns: Columns,
}

/// Puts several streams in a row on the clock of the first one.
#[derive(Debug, Default)]
struct Clock {
    /// The writer's wall clock at time 0 of the first stream, and of the one that is being read.
    started: Option<Wall>,
    current: Option<Wall>,
    shift: Duration,
    last: At,
}

impl Clock {
    fn greet(&mut self, hello: &mut Hello) {
        let started = *self.started.get_or_insert(hello.started);
        if self.current.replace(hello.started) != Some(hello.started) {
            // Time never goes back, whatever the wall clocks say.
            self.shift = hello.started.since(started).max(self.last.since(At::default()));
        }
        hello.started = started;
    }

    fn put(&mut self, mut frame: Frame) -> Frame {
        match &mut frame {
            Frame::Hello(hello) => self.greet(hello),
            other => other.shift(self.shift),
        }
        self.last = frame.at().unwrap_or_default().max(self.last);
        frame
    }
}

impl Stream {
    /// Opens a stream of either kind.
    pub fn open(input: impl Read + Send + 'static) -> Result<Self, RecordingError> {
        Self::open_after(input, None)
    }

    /// Opens what follows a block that was read.
    pub(super) fn open_after(
        mut input: impl Read + Send + 'static,
        before: Option<Reached>,
    ) -> Result<Self, RecordingError> {
        let mut first = Vec::new();
        input.by_ref().take(SIGNATURE_BYTES as u64).read_to_end(&mut first)?;
        let (is_recording, is_compressed) = (is_recording(&first), first.starts_with(&ZSTD));
        let no_head = unreadable(&first);
        let input: Box<dyn Read + Send> = Box::new(Cursor::new(first).chain(input));
        let mut stream = Self {
            input: Input::Ended,
            decoder: Decoder::default(),
            clock: Clock::default(),
            reached: before,
            missing: None,
            next: None,
        };
        stream.input = if is_recording {
            let mut parts = Parts::new(input);
            let head = parts.next_head()?.ok_or(no_head)?;
            stream.begin(&head, parts.skipped)?;
            Input::Blocks(Box::new(Units { zstd: Decompressor::new(parts), columns: Columns::default() }))
        } else if is_compressed {
            Input::Plain(Box::new(Decompressor::new(input)))
        } else {
            Input::Plain(input)
        };
        Ok(stream)
    }

    /// Puts the frames on the clock of a stream that started earlier.
    #[must_use]
    pub(crate) fn on_clock_of(mut self, started: Wall) -> Self {
        self.clock.started = Some(started);
        self
    }

    /// How far it was read; `None` in a plain stream.
    pub(crate) fn reached(&self) -> Option<Reached> {
        self.reached
    }

    /// The last attachment of a kind among the frames so far.
    pub(super) fn attachment<T: serde::de::DeserializeOwned>(&self, kind: Attachment) -> Option<T> {
        self.decoder.attachment(kind)
    }

    /// The next frame; `None` at the end. After an error, the stream has ended.
    pub fn next_frame(&mut self) -> Result<Option<Frame>, RecordingError> {
        if let Some(next) = self.next.take() {
            return Ok(Some(next));
        }
        let next = self.read();
        if next.is_err() {
            self.input = Input::Ended;
        }
        let Some(frame) = next? else { return Ok(None) };
        if let (Some(reached), Some(at)) = (&mut self.reached, frame.at()) {
            reached.until = reached.started.at(at);
        }
        let frame = self.clock.put(frame);
        if matches!(frame, Frame::Hello(_))
            && let Some((body, reached)) = self.missing.take().zip(self.reached)
        {
            let begins = reached.until.since(reached.started);
            self.next = Some(self.clock.put(Frame::Note(Stamped { at: At::default().plus(begins), body })));
        }
        Ok(Some(frame))
    }

    fn read(&mut self) -> Result<Option<Frame>, RecordingError> {
        loop {
            if let Some(frame) = self.decoder.next_frame()? {
                return Ok(Some(frame));
            }
            match &mut self.input {
                Input::Ended => return Ok(None),
                Input::Plain(input) => {
                    let mut buffer = vec![0; 64 << 10];
                    match input.read(&mut buffer) {
                        Ok(0) => {
                            self.input = Input::Ended;
                            self.decoder.finish()?;
                        }
                        Ok(length) => self.decoder.push(&buffer[..length]),
                        Err(error) if error.kind() == ErrorKind::Interrupted => {}
                        Err(error) => return Err(error.into()),
                    }
                }
                Input::Blocks(units) => match units.next() {
                    Ok(Some(frames)) => self.decoder.push(&frames),
                    end => {
                        // Whatever is wrong with a block, the next one can be read.
                        units.columns = Columns::default();
                        let parts = units.zstd.restart();
                        let next = parts.next_head()?;
                        // What follows the end of a block and is no head belongs to a block whose head is lost.
                        let end = if parts.skipped { end.and(Err(RecordingError::Damaged)) } else { end };
                        if let Some(reached) = &mut self.reached {
                            reached.whole = end.is_ok();
                        }
                        let Some(head) = next else {
                            self.input = Input::Ended;
                            end?;
                            continue;
                        };
                        self.begin(&head, false)?;
                    }
                },
            }
        }
    }

    /// Begins a block, and finds out whether frames are missing before it.
    fn begin(&mut self, head: &Head, start_is_lost: bool) -> Result<(), RecordingError> {
        if head.version > VERSION {
            return Err(RecordingError::Newer(head.version));
        }
        let begins = head.started.at(head.at);
        let reached = Reached { started: head.started, number: head.number, until: begins, whole: false };
        let before = self.reached.replace(reached);
        if before.is_some_and(|before| before.is_followed_by(head)) {
            return Ok(());
        }
        let pause = before.map_or(Duration::ZERO, |before| begins.since(before.until));
        let (level, text) = if start_is_lost {
            (Level::Warning, "the beginning of the recording is damaged".to_owned())
        } else if before.is_some_and(|before| !before.whole) {
            (Level::Warning, format!("the recording is damaged or cut off here: {} are missing", duration(pause)))
        } else if pause >= PAUSE {
            (Level::Warning, format!("nothing was recorded for {}", duration(pause)))
        } else {
            (Level::Info, "the recording begins later than its stream".to_owned())
        };
        // A stream that begins here reads its history again.
        let gap = (head.number > 0).then_some(Gap::Before { until: begins });
        self.missing = (gap.is_some() || level == Level::Warning).then(|| Note { gap, ..Note::new(level, text) });
        Ok(())
    }
}

impl Units {
    /// The frames of the next unit; `None` at the end of the block.
    fn next(&mut self) -> Result<Option<Vec<u8>>, RecordingError> {
        let mut begins = [0];
        if self.zstd.read(&mut begins).map_err(cause)? == 0 {
            return Ok(None);
        }
        let mut figures = [[0; 4]; 3];
        for figure in &mut figures {
            self.zstd.read_exact(figure).map_err(cause)?;
        }
        let [text, columns, check] = figures.map(u32::from_le_bytes);
        let (text, columns) = (self.bytes(text)?, self.bytes(columns)?);
        let frames = self.columns.unpack(&text, &columns, LONGEST);
        frames.filter(|frames| xxh3_64(frames) as u32 == check).ok_or(RecordingError::Damaged).map(Some)
    }

    /// The next `length` bytes. Memory is taken as they are read, not as a damaged length asks for.
    fn bytes(&mut self, length: u32) -> Result<Vec<u8>, RecordingError> {
        if length as usize > LONGEST {
            return Err(RecordingError::Damaged);
        }
        let mut bytes = Vec::new();
        self.zstd.by_ref().take(u64::from(length)).read_to_end(&mut bytes).map_err(cause)?;
        if bytes.len() < length as usize { Err(RecordingError::Cut) } else { Ok(bytes) }
    }
}

/// Why zstd could not go on.
fn cause(error: io::Error) -> RecordingError {
    match (error.kind(), error.raw_os_error()) {
        (ErrorKind::UnexpectedEof, _) => RecordingError::Cut,
        (_, Some(_)) => RecordingError::Io(error),
        (_, None) => RecordingError::Damaged,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::recording::{Encoder, SKIPPABLE};
    use crate::input::source::demo::{Frames, Options, Selected};
    use crate::model::Wall;
    use std::sync::Arc;

    /// What the simulated cluster reports about its groups in ten minutes.
    fn frames(groups: Option<&'static str>) -> Vec<Frame> {
        let groups = groups.map(|name| -> Selected { Arc::new(move |group| group.raw() == name) });
        let mut demo = Frames::new(Options { groups, ..Options::default() });
        let mut frames = vec![Frames::hello(Wall(1_700_000_000_000))];
        frames.extend((0..60).map(|poll| demo.poll(At(poll * 10_000))));
        frames
    }

    fn recorded(frames: &[Frame]) -> Vec<u8> {
        let mut encoder = Encoder::default();
        let mut bytes: Vec<u8> =
            frames.iter().flat_map(|frame| encoder.push(frame).unwrap()).flat_map(|piece| piece.bytes).collect();
        bytes.extend(encoder.finish().unwrap().into_iter().flat_map(|piece| piece.bytes));
        bytes
    }

    /// All frames that can be read, without the hello that each block repeats, and why there are no more.
    fn read(bytes: Vec<u8>) -> (Vec<Frame>, Option<RecordingError>) {
        let mut stream = match Stream::open(Cursor::new(bytes)) {
            Ok(stream) => stream,
            Err(error) => return (Vec::new(), Some(error)),
        };
        let mut frames: Vec<Frame> = Vec::new();
        loop {
            match stream.next_frame() {
                Ok(Some(Frame::Hello(_))) if !frames.is_empty() => {}
                Ok(Some(frame)) => frames.push(frame),
                Ok(None) => return (frames, None),
                Err(error) => return (frames, Some(error)),
            }
        }
    }

    #[test]
    fn every_frame_comes_back_and_takes_little_room() {
        let frames = frames(None);
        let bytes = recorded(&frames);
        let (back, end) = read(bytes.clone());
        assert!(end.is_none() && back == frames);
        let mut plain = Vec::new();
        for frame in &frames {
            crate::model::frame::encode(frame, &mut plain).unwrap();
        }
        assert!(bytes.len() * 10 < plain.len(), "{} of {}", bytes.len(), plain.len());
        assert_eq!(read(plain.clone()).0, frames, "the plain stream is read, too");
        let mut zstd = super::super::zstd::Compressor::new(1).unwrap();
        zstd.write(&plain).and_then(|()| zstd.finish()).unwrap();
        assert_eq!(read(zstd.take()).0, frames, "and a compressed one");
    }

    #[test]
    #[ignore = "long: tries every byte"]
    fn a_cut_recording_has_every_frame_up_to_the_cut() {
        let frames = frames(Some("billing"));
        let mut encoder = Encoder::default();
        // The number of frames that are in the file at each length.
        let (mut bytes, mut whole) = (Vec::new(), Vec::new());
        for (count, frame) in (1..).zip(&frames) {
            bytes.extend(encoder.push(frame).unwrap().into_iter().flat_map(|piece| piece.bytes));
            whole.push((bytes.len(), count));
        }
        let mut place = 12_345;
        for _ in 0..1000 {
            place = (place * 48_271) % 0x7fff_ffff;
            let cut = place % bytes.len();
            let (back, end) = read(bytes[..cut].to_vec());
            let all = whole.iter().rev().find(|(length, _)| *length <= cut).map_or(0, |(_, count)| *count);
            // The hello is written with the first snapshot.
            assert!(back.len() >= all || all == 1, "{} of {all} frames at {cut}", back.len());
            assert!(frames.starts_with(&back), "at {cut}");
            let in_head = (cut.saturating_sub(120)..cut).any(|start| Head::read(&bytes[start..]).is_some());
            assert!(
                in_head || !matches!(end, Some(RecordingError::Damaged | RecordingError::Io(_))),
                "{end:?} at {cut}"
            );
        }
    }

    #[test]
    fn damage_is_found() {
        let frames = frames(Some("billing"));
        let bytes = recorded(&frames);
        for place in (0..bytes.len()).step_by(bytes.len() / 200) {
            let mut damaged = bytes.clone();
            damaged[place] ^= 0x10;
            let (back, _) = read(damaged);
            let mut rest = frames.iter();
            let mut back = back.iter().filter(|frame| !matches!(frame, Frame::Note(_)));
            assert!(back.all(|frame| rest.any(|known| known == frame)), "a damaged byte at {place} changes a frame");
        }
    }

    #[test]
    fn what_follows_a_cut_is_read_too() {
        let (first, second) = (frames(Some("billing")), {
            let mut demo = Frames::new(Options::default());
            // Ten minutes after the first one, and longer than a block.
            let polls = (0..40).map(|poll| demo.poll(At(poll * 10_000)));
            [Frames::hello(Wall(1_700_001_200_000))].into_iter().chain(polls).collect::<Vec<_>>()
        });
        let cut = recorded(&first).len() - 5;
        let (back, end) = read([&recorded(&first)[..cut], &recorded(&second)[..]].concat());
        assert!(end.is_none(), "{end:?}");
        let notes: Vec<String> = back
            .iter()
            .filter_map(|frame| if let Frame::Note(note) = frame { Some(note.body.text.to_string()) } else { None })
            .collect();
        assert_eq!(notes, ["the recording is damaged or cut off here: 10m20s are missing"]);
        let times: Vec<i64> = back
            .iter()
            .filter(|frame| matches!(frame, Frame::Full(_) | Frame::Partial(_)))
            .map(|f| f.at().unwrap().0)
            .collect();
        assert_eq!(times.len(), 59 + 40);
        assert_eq!((times[58], times[59], times[98]), (580_000, 1_200_000, 1_590_000));
    }

    #[test]
    fn streams_in_a_row_have_one_clock() {
        let stream = |started: i64| {
            let mut demo = Frames::new(Options::default());
            recorded(&[Frames::hello(Wall(started)), demo.poll(At(1000)), demo.poll(At(3000))])
        };
        let both = [stream(50_000), stream(60_000)].concat();
        let times: Vec<_> = read(both).0.iter().filter_map(Frame::at).collect();
        assert_eq!(times, [1000, 3000, 11_000, 13_000].map(At));
    }

    #[test]
    fn what_begins_later_says_so() {
        let frames = frames(Some("billing"));
        let bytes = recorded(&frames);
        let second = (1..bytes.len()).find(|place| Head::read(&bytes[*place..]).is_some()).unwrap();
        let (back, _) = read(bytes[second..].to_vec());
        let Frame::Note(Stamped { at, body }) = &back[1] else { panic!("{:?}", back[1]) };
        assert_eq!((*at, &body.gap), (At(300_000), &Some(Gap::Before { until: Wall(1_700_000_300_000) })));
    }

    #[test]
    fn newer_and_other_files_are_named() {
        let mut newer = Vec::new();
        Head { version: 2, previous: Some(0), ..Head::default() }.write(&mut newer).unwrap();
        assert!(matches!(read(newer).1, Some(RecordingError::Newer(2))));
        let other = [&SKIPPABLE.to_le_bytes()[..], &[200, 0, 0, 0], &[7; 300]].concat();
        assert!(matches!(read(other).1, Some(RecordingError::NotOurs)));
        for text in ["", "hello", "my thesis, chapter one"] {
            assert!(matches!(read(text.into()).1, Some(RecordingError::Frame(_))), "{text}");
        }
    }
}
