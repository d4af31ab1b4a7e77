//! Converts frames to bytes and back, without I/O.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::budget::Budget;
use super::{FORMAT, Frame, Hello, Note, Stamped};
use crate::model::name::safe;
use crate::model::sample::Sample;
use crate::model::{Event, Name, Past, Snapshot};

/// The longest frame in bytes. A snapshot of a million partitions, each read by two groups, has 180 MiB.
const LONGEST: usize = 256 << 20;
/// The memory in bytes that one decoded frame may take. A million partitions take 214 MiB.
const MEMORY: usize = 512 << 20;
/// The longest text in bytes. Kafka's protocol has none over 32,767, but a message may contain several names.
const LONGEST_TEXT: usize = 256 << 10;
/// The most groups in one snapshot. Each group takes kilobytes in the view.
const MOST_GROUPS: usize = 200_000;
/// The bytes of a longer frame are freed at once, so that what is built from it can have their space.
const LARGE_FRAME_BYTES: usize = 256 << 10;
/// The deepest nesting of maps and lists. It is more than twice that of any frame.
const DEEPEST: usize = 32;

const HELLO: u8 = 1;
const FULL: u8 = 2;
const PARTIAL: u8 = 3;
const EVENT: u8 = 4;
const NOTE: u8 = 5;
const INTERRUPTED: u8 = 6;
const PAST: u8 = 7;
const LEARNED: u8 = 8;
const LIMITS: u8 = 9;
const SAMPLE: u8 = 10;
/// The most samples that wait to be taken. Only a reader that has ordered them takes any.
const MOST_SAMPLES: usize = 32;

/// What the writer's monitor adds to a full snapshot. It is no fact, and no [`Frame`]: a reader has to ask for it.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Attachment {
    /// What it had learned, for a reader that skips the past.
    Learned,
    /// The limits that it judged by.
    Limits,
}

/// The fields of a collector's hello that [`Hello`] lacks. Only its parent process needs them.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
struct Capabilities {
    /// It obeys a second [`Order::Settings`](super::Order::Settings).
    reselects: bool,
    /// It obeys [`Order::Sample`](super::Order::Sample).
    samples: bool,
}

#[derive(Debug, Error)]
pub enum FrameError {
    #[error("this is not a stream of lagtop frames: it begins with \"{0}\"")]
    NotAStream(String),
    #[error(
        "the stream has format {found}, this lagtop reads format {FORMAT}: use a lagtop of the writer's version ({version})"
    )]
    Format { found: u32, version: String },
    #[error("damaged frame at byte {at}: {cause}")]
    Damaged { at: u64, cause: String },
    #[error("the stream ends inside a frame, after byte {at}")]
    Truncated { at: u64 },
    #[error("frame cannot be written: {0}")]
    Encode(#[from] rmp_serde::encode::Error),
}

/// Appends the bytes of `frame` to `out`.
pub fn encode(frame: &Frame, out: &mut Vec<u8>) -> Result<(), FrameError> {
    match frame {
        Frame::Hello(hello) => body(HELLO, hello, out),
        Frame::Full(snapshot) => body(FULL, snapshot, out),
        Frame::Partial(snapshot) => body(PARTIAL, snapshot, out),
        Frame::Event(event) => body(EVENT, event, out),
        Frame::Note(note) => body(NOTE, note, out),
        Frame::Interrupted(cause) => body(INTERRUPTED, cause, out),
        Frame::Past(past) => body(PAST, past, out),
    }
}

/// Appends a hello with the capabilities of this version's collector.
pub(crate) fn encode_collector_hello(hello: &Hello, out: &mut Vec<u8>) -> Result<(), FrameError> {
    #[derive(Serialize)]
    struct CollectorHello<'a> {
        #[serde(flatten)]
        hello: &'a Hello,
        #[serde(flatten)]
        capabilities: Capabilities,
    }
    body(HELLO, &CollectorHello { hello, capabilities: Capabilities { reselects: true, samples: true } }, out)
}

/// Whether a snapshot has everything, or only what changed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extent {
    Full,
    Partial,
}

/// Appends a snapshot frame. The body must serialize like a [`Snapshot`].
pub(crate) fn encode_snapshot(
    extent: Extent,
    snapshot: &Stamped<impl serde::Serialize>,
    out: &mut Vec<u8>,
) -> Result<(), FrameError> {
    body(if extent == Extent::Full { FULL } else { PARTIAL }, snapshot, out)
}

pub(crate) fn encode_attachment(
    kind: Attachment,
    value: &impl serde::Serialize,
    out: &mut Vec<u8>,
) -> Result<(), FrameError> {
    match kind {
        Attachment::Learned => body(LEARNED, value, out),
        Attachment::Limits => body(LIMITS, value, out),
    }
}

pub(crate) fn encode_sample(sample: &Sample, out: &mut Vec<u8>) -> Result<(), FrameError> {
    body(SAMPLE, sample, out)
}

fn body<T: serde::Serialize>(kind: u8, value: &T, out: &mut Vec<u8>) -> Result<(), FrameError> {
    let start = out.len();
    out.extend_from_slice(&[0, 0, 0, 0, kind]);
    rmp_serde::encode::write_named(out, value)?;
    let length = u32::try_from(out.len() - start - 4).unwrap_or(u32::MAX);
    out[start..start + 4].copy_from_slice(&length.to_be_bytes());
    Ok(())
}

/// Splits a stream of bytes into frames. Push the bytes, then take frames until there are none left.
#[derive(Debug, Default)]
pub struct Decoder {
    buffer: Vec<u8>,
    /// The number of bytes in `buffer` that were already taken.
    taken: usize,
    /// The number of bytes in the stream before `buffer`.
    before: u64,
    greeted: bool,
    capabilities: Capabilities,
    /// The payloads of the last attachments.
    learned: Option<Vec<u8>>,
    limits: Option<Vec<u8>>,
    samples: Vec<Sample>,
}

impl Decoder {
    pub fn push(&mut self, bytes: &[u8]) {
        self.discard_taken();
        self.buffer.extend_from_slice(bytes);
    }

    fn discard_taken(&mut self) {
        self.buffer.drain(..self.taken);
        self.before += self.taken as u64;
        self.taken = 0;
    }

    /// The next whole frame of a known kind, or `None` if it needs more bytes.
    pub fn next_frame(&mut self) -> Result<Option<Frame>, FrameError> {
        loop {
            let rest = &self.buffer[self.taken..];
            let Some((head, rest)) = rest.split_first_chunk::<4>() else { return Ok(None) };
            let length = u32::from_be_bytes(*head) as usize;
            let known_kind = rest.first().is_none_or(|kind| *kind == HELLO);
            if !self.greeted && (length == 0 || length > LONGEST || !known_kind) {
                return Err(self.not_a_stream());
            }
            if length == 0 || length > LONGEST {
                let mib = LONGEST >> 20;
                return Err(self.damaged(&format!("impossible length: {length} bytes, at most {mib} MiB are read")));
            }
            let Some(frame) = rest.get(..length) else { return Ok(None) };
            let (kind, payload) = (frame[0], &frame[1..]);
            let frame = match kind {
                HELLO => {
                    let hello = self.hello(payload)?;
                    self.capabilities = self.read(payload)?;
                    Some(Frame::Hello(hello))
                }
                FULL => Some(Frame::Full(self.snapshot(payload)?)),
                PARTIAL => Some(Frame::Partial(self.snapshot(payload)?)),
                EVENT => self.event(payload)?.map(Frame::Event),
                NOTE => Some(Frame::Note(self.read::<Stamped<Note>>(payload)?)),
                INTERRUPTED => Some(Frame::Interrupted(self.read::<Stamped<Name>>(payload)?)),
                PAST => Some(Frame::Past(self.read::<Stamped<Past>>(payload)?)),
                LIMITS => {
                    self.limits = Some(payload.to_vec());
                    None
                }
                SAMPLE if self.samples.len() < MOST_SAMPLES => {
                    // The cause of an error could quote a key.
                    let sample = self.read(payload).ok();
                    self.samples.extend(sample);
                    None
                }
                LEARNED => {
                    self.learned = Some(payload.to_vec());
                    None
                }
                _ => None,
            };
            self.taken += 4 + length;
            if length > LARGE_FRAME_BYTES && self.taken > self.buffer.len() / 2 {
                self.discard_taken();
                self.buffer.shrink_to_fit();
            }
            if let Some(frame) = frame {
                self.greeted = true;
                return Ok(Some(frame));
            }
        }
    }

    /// The last attachment of a kind among the frames so far. `None` if there is none that can be read.
    pub(crate) fn attachment<T: DeserializeOwned>(&self, kind: Attachment) -> Option<T> {
        let payload = match kind {
            Attachment::Learned => &self.learned,
            Attachment::Limits => &self.limits,
        };
        self.read(payload.as_deref()?).ok()
    }

    /// Whether the writer of the last hello can change its selection while it runs.
    pub(crate) fn writer_reselects(&self) -> bool {
        self.capabilities.reselects
    }

    pub(crate) fn writer_samples(&self) -> bool {
        self.capabilities.samples
    }

    /// Takes out the samples among the frames so far.
    pub(crate) fn take_samples(&mut self) -> Vec<Sample> {
        std::mem::take(&mut self.samples)
    }

    /// Checks the end of the stream, which must be between two frames.
    pub(crate) fn finish(&self) -> Result<(), FrameError> {
        match (self.buffer.len() - self.taken, self.greeted) {
            (0, true) => Ok(()),
            (_, false) => Err(self.not_a_stream()),
            (_, true) => Err(FrameError::Truncated { at: self.position() }),
        }
    }

    fn hello(&self, payload: &[u8]) -> Result<Hello, FrameError> {
        let hello: Hello = self.read(payload)?;
        if hello.format != FORMAT {
            return Err(FrameError::Format { found: hello.format, version: safe(&hello.version).into_owned() });
        }
        Ok(hello)
    }

    fn snapshot(&self, payload: &[u8]) -> Result<Stamped<Snapshot>, FrameError> {
        let snapshot: Stamped<Snapshot> = self.read(payload)?;
        let groups = snapshot.body.groups.len();
        if groups > MOST_GROUPS {
            return Err(self.damaged(&format!("{groups} groups, at most {MOST_GROUPS} are read")));
        }
        Ok(snapshot)
    }

    /// An event, or `None` if its kind is unknown.
    fn event(&self, payload: &[u8]) -> Result<Option<Stamped<Event>>, FrameError> {
        let budget = Budget::new(MEMORY, LONGEST_TEXT).with_fallbacks();
        match self.read_within(&budget, payload) {
            Err(_) if budget.met_unsupported_variant() => Ok(None),
            event => event.map(Some),
        }
    }

    fn read<T: DeserializeOwned>(&self, payload: &[u8]) -> Result<T, FrameError> {
        self.read_within(&Budget::new(MEMORY, LONGEST_TEXT).with_fallbacks(), payload)
    }

    fn read_within<T: DeserializeOwned>(&self, budget: &Budget, payload: &[u8]) -> Result<T, FrameError> {
        let mut from = rmp_serde::Deserializer::from_read_ref(payload);
        from.set_max_depth(DEEPEST);
        budget
            .read(&mut from)
            .map_err(|error| if self.greeted { self.damaged(&error.to_string()) } else { self.not_a_stream() })
    }

    fn position(&self) -> u64 {
        self.before + self.taken as u64
    }

    fn damaged(&self, cause: &str) -> FrameError {
        FrameError::Damaged { at: self.position(), cause: cause.to_owned() }
    }

    fn not_a_stream(&self) -> FrameError {
        let head = String::from_utf8_lossy(&self.buffer[self.taken..]);
        FrameError::NotAStream(safe(&head.chars().take(60).collect::<String>()).into_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::frame::{Gap, Level};
    use crate::model::{At, Group, Wall};
    use proptest::prelude::*;

    fn hello() -> Frame {
        Frame::Hello(Hello { format: FORMAT, version: "1".into(), cluster: Name::new("c"), ..Hello::default() })
    }

    fn frames() -> Vec<Frame> {
        let mut snapshot = Snapshot::default();
        snapshot.groups.insert(Name::new("g\x1b"), Group::default());
        let gap = Some(Gap::Dropped { groups: vec![Name::new("g")], newest: Wall(8) });
        let note = Note { gap, ..Note::new(Level::Warning, "n") };
        vec![
            hello(),
            Frame::Full(Stamped { at: At(5), body: snapshot.clone() }),
            Frame::Partial(Stamped { at: At(7), body: snapshot }),
            Frame::Note(Stamped { at: At(9), body: note }),
            Frame::Interrupted(Stamped { at: At(10), body: Name::new("c") }),
        ]
    }

    fn bytes(frames: &[Frame]) -> Vec<u8> {
        let mut out = Vec::new();
        for frame in frames {
            encode(frame, &mut out).unwrap();
        }
        out
    }

    fn decode(bytes: &[u8], chunk: usize) -> Result<Vec<Frame>, FrameError> {
        let mut decoder = Decoder::default();
        let mut out = Vec::new();
        for piece in bytes.chunks(chunk) {
            decoder.push(piece);
            while let Some(frame) = decoder.next_frame()? {
                out.push(frame);
            }
        }
        decoder.finish()?;
        Ok(out)
    }

    #[test]
    fn frames_survive_any_cut() {
        let all = bytes(&frames());
        for chunk in [1, 3, 7, all.len()] {
            assert_eq!(decode(&all, chunk).unwrap(), frames());
        }
    }

    #[test]
    fn unknown_kinds_are_skipped() {
        let mut all = bytes(&[hello()]);
        all.extend_from_slice(&[0, 0, 0, 3, 200, 1, 2]);
        all.extend(bytes(&frames()[1..]));
        assert_eq!(decode(&all, 5).unwrap(), frames());
    }

    #[test]
    fn what_is_not_a_stream_is_named() {
        for text in ["Welcome to jump host\n", "PK\u{3}\u{4}....", "x"] {
            let error = decode(text.as_bytes(), 4).unwrap_err();
            assert!(matches!(error, FrameError::NotAStream(_)), "{error}");
            assert!(error.to_string().contains("not a stream of lagtop frames"));
        }
        let other = Frame::Hello(Hello { format: 99, ..Hello::default() });
        assert!(decode(&bytes(&[other]), 64).unwrap_err().to_string().contains("format 99"));
        let all = bytes(&frames());
        assert!(matches!(decode(&all[..all.len() - 1], 64), Err(FrameError::Truncated { .. })));
    }

    /// Decodes a partial snapshot with this MessagePack body, in a stream that has had its hello.
    fn decode_partial(body: &[u8]) -> Result<Option<Frame>, FrameError> {
        let mut payload = vec![PARTIAL, 0x82];
        payload.extend_from_slice(b"\xa2at\x01\xa4body");
        payload.extend_from_slice(body);
        let mut decoder = Decoder::default();
        decoder.push(&bytes(&[hello()]));
        decoder.next_frame().unwrap();
        decoder.push(&u32::try_from(payload.len()).unwrap().to_be_bytes());
        decoder.push(&payload);
        decoder.next_frame()
    }

    #[test]
    fn bombs_are_refused() {
        // One group whose members are 20 million empty maps of one byte each.
        let mut members = b"\x81\xa6groups\x81\xa1g\x81\xabdescription\x81\xa7members\xdd".to_vec();
        members.extend_from_slice(&20_000_000u32.to_be_bytes());
        members.extend(std::iter::repeat_n(0x80, 20_000_000));
        let error = decode_partial(&members).unwrap_err().to_string();
        assert!(error.contains("it would take more than 512 MiB"), "{error}");
        // A name of 32 MB.
        let mut name = b"\x81\xabgone_groups\x91\xdb".to_vec();
        name.extend_from_slice(&32_000_000u32.to_be_bytes());
        name.extend(std::iter::repeat_n(b'g', 32_000_000));
        let error = decode_partial(&name).unwrap_err().to_string();
        assert!(error.contains("a text of 32000000 bytes, at most 262144 are read"), "{error}");
        // Nested lists, in an unknown field.
        let mut nested = b"\x81\xa1x".to_vec();
        nested.extend(std::iter::repeat_n(0x91, 100_000));
        let error = decode_partial(&nested).unwrap_err().to_string();
        assert!(error.contains("depth limit exceeded"), "{error}");
        // Each of these groups would take kilobytes in the view.
        let mut groups = b"\x81\xa6groups\xdf".to_vec();
        groups.extend_from_slice(&300_000u32.to_be_bytes());
        for group in 0..300_000 {
            groups.push(0xa6);
            groups.extend_from_slice(format!("{group:06}").as_bytes());
            groups.push(0x80);
        }
        let error = decode_partial(&groups).unwrap_err().to_string();
        assert!(error.contains("300000 groups, at most 200000 are read"), "{error}");
        // A frame that claims to be longer than allowed.
        let mut decoder = Decoder::default();
        decoder.push(&bytes(&[hello()]));
        decoder.next_frame().unwrap();
        decoder.push(&u32::MAX.to_be_bytes());
        let error = decoder.next_frame().unwrap_err().to_string();
        assert!(error.contains("4294967295 bytes, at most 256 MiB are read"), "{error}");
    }

    #[test]
    fn many_groups_that_are_gone_are_folded_quickly() {
        let mut known = Snapshot::default();
        let gone: std::collections::BTreeSet<Name> =
            (0..200_000).map(|group| Name::from(format!("g{group}"))).collect();
        // Comparing every group with every other took minutes.
        known.apply(Snapshot { gone_groups: gone.clone(), ..Snapshot::default() });
        known.apply(Snapshot { gone_groups: gone.clone(), ..Snapshot::default() });
        assert_eq!(known.gone_groups, gone);
    }

    /// A snapshot with this many partitions, each consumed by two groups, with every fact that a frame can contain.
    fn snapshot_of(partitions: i32) -> Snapshot {
        use crate::model::{Column, Commit, Commits, Description, Member, MemberLog, Partition, Topic, TopicOffsets};
        let mut snapshot = Snapshot::default();
        for topic in 0..partitions / 1000 {
            let name = Name::from(format!("a-topic-with-a-name-of-the-usual-length-{topic}"));
            let partition = Partition { leader: Some(1), replicas: vec![1, 2, 3], isr: vec![1, 2, 3] };
            let partitions = vec![partition; 1000];
            snapshot.topics.insert(name.clone(), Topic { partitions, ..Topic::default() });
            let column = || Some(Column { values: vec![Some(1 << 40); 1000], ..Column::default() });
            let offsets = TopicOffsets { start: column(), end: column(), stable: column() };
            snapshot.offsets.insert(name.clone(), offsets);
            for group in 0..2 {
                let group = snapshot.groups.entry(Name::from(format!("group-{group}"))).or_default();
                let commit = Commit { offset: 1 << 40, leader_epoch: Some(400), committed_at: Some(Wall(1 << 40)) };
                let commits = group.commits.get_or_insert_with(Commits::default);
                commits.topics.insert(name.clone(), (0..1000).map(|number| (number, commit.clone())).collect());
                let held = || [(name.clone(), (0..1000).collect())].into();
                let log = Some(Box::new(MemberLog { pending_revocation: held(), ..MemberLog::default() }));
                let id = Name::from(format!("consumer-{topic}"));
                let member = Member { id, assignment: Some(held()), target: Some(held()), log, ..Member::default() };
                group.description.get_or_insert_with(Description::default).members.push(member);
            }
        }
        snapshot
    }

    #[test]
    fn a_million_partitions_fit() {
        let mut out = Vec::new();
        let snapshot = Stamped { at: At(5), body: snapshot_of(20_000) };
        encode(&Frame::Full(snapshot.clone()), &mut out).unwrap();
        let budget = Budget::new(MEMORY, LONGEST_TEXT);
        let mut from = rmp_serde::Deserializer::from_read_ref(&out[5..]);
        assert_eq!(budget.read::<Stamped<Snapshot>, _>(&mut from).unwrap(), snapshot);
        assert!(out.len() * 50 <= LONGEST, "{} bytes", out.len());
        assert!(budget.used() * 50 <= MEMORY, "{} bytes", budget.used());
        // The budget counts only real elements.
        assert!(
            budget.used() >= 20_000 * (size_of::<crate::model::Partition>() + 2 * size_of::<crate::model::Commit>())
        );
    }

    proptest! {
        #[test]
        fn random_bytes_never_panic(noise in proptest::collection::vec(any::<u8>(), 0..200), at in 0usize..80) {
            let _ = decode(&noise, 16);
            let mut all = bytes(&frames());
            for (index, byte) in noise.iter().enumerate() {
                if let Some(target) = all.get_mut(at + index) { *target ^= byte; }
            }
            let _ = decode(&all, 16);
        }
    }
}
