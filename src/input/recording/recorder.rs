//! Writes a recording to a file, on a thread of its own. Neither a slow disk nor a full one holds up who records.

use std::fs::{self, File, Metadata};
use std::io::{self, Write};
use std::os::unix::fs::MetadataExt;
use std::path::PathBuf;
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use super::Piece;
use super::files::{self, Conflict, Rotated};
use crate::model::frame::Hello;
use crate::model::{Name, Wall};
use crate::support::output_file;

/// The most pieces that wait for a slow disk.
const WAITING: usize = 1000;
/// The longest time that the end of a recording waits for the disk.
const LAST_WRITES: Duration = Duration::from_secs(3);

/// Where a recording goes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Target {
    pub path: PathBuf,
    /// The most bytes on disk. At half of them the file is renamed to `FILE.1`, in place of an older one, and a new file
    /// begins.
    pub max_size: Option<u64>,
}

impl Target {
    /// A rotation must rename the file, and not a link to it. That file may not exist yet.
    pub(crate) fn behind_links(self) -> Self {
        Self { path: output_file::behind_links(&self.path), ..self }
    }
}

/// How a recording is doing.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Status {
    /// The bytes written so far.
    pub written: u64,
    /// Why nothing can be written now. The next block is tried again.
    pub failure: Option<String>,
    /// Whether a part is missing, because it could not be written.
    pub incomplete: bool,
}

/// A recording that is being written. Dropping it ends the recording.
pub(crate) struct Recorder {
    pieces: Option<SyncSender<Piece>>,
    /// Disconnected when the thread has ended.
    ended: Receiver<()>,
    /// What the thread says.
    status: Arc<Mutex<Status>>,
    beginning: Arc<Mutex<Option<Wall>>>,
    /// Why the rest of the current block is left out.
    left_out: Option<&'static str>,
    incomplete: bool,
    /// Whether the last piece belongs to a block that goes on.
    within: bool,
    found: Found,
}

/// What was on disk before the recorder started.
#[derive(Debug, Clone, Default)]
struct Found {
    continued: Option<Hello>,
    rotated: Option<Rotated>,
}

impl Recorder {
    /// Locks the file and starts the thread. An existing recording is continued, and any other file is refused.
    pub(crate) fn start(target: Target) -> io::Result<Self> {
        let mut writer = Writer::new(target)?;
        let (status, found) = (Arc::clone(&writer.status), writer.found.clone());
        let beginning = Arc::clone(&writer.beginning);
        let (pieces, received) = mpsc::sync_channel(WAITING);
        let (alive, ended) = mpsc::channel::<()>();
        std::thread::Builder::new().name("recording".into()).spawn(move || {
            let _alive = alive;
            for piece in received {
                writer.take(&piece);
            }
            // The next recorder may start as soon as this one is known to have ended.
            let _ = writer.file.unlock();
        })?;
        Ok(Self {
            pieces: Some(pieces),
            ended,
            status,
            beginning,
            left_out: None,
            incomplete: false,
            within: false,
            found,
        })
    }

    /// Fails if the frames of this source do not belong with those on disk. Call it before the first write.
    pub(crate) fn check_source(&self, hello: &Hello, cluster_id: Option<&Name>) -> io::Result<()> {
        self.found.continued.iter().try_for_each(|existing| files::check_same_kind(existing, hello))?;
        self.found.rotated.iter().try_for_each(|rotated| rotated.check_same_source(hello, cluster_id))
    }

    /// The id of the cluster in `FILE.1`.
    pub(crate) fn earlier_cluster(&self) -> Option<Name> {
        self.found.rotated.as_ref()?.read_cluster_id()
    }

    /// When the oldest part on disk begins.
    pub(crate) fn beginning(&self) -> Option<Wall> {
        *lock(&self.beginning)
    }

    pub(crate) fn status(&self) -> Status {
        let mut status = lock(&self.status).clone();
        status.incomplete |= self.incomplete;
        if let Some(cause) = self.left_out {
            status.failure = Some(cause.to_owned());
        }
        status
    }

    /// Writes what an [`Encoder`](super::Encoder) has made, without waiting for the disk.
    pub(crate) fn write(&mut self, piece: Piece) {
        let begins = piece.begins.is_some();
        if begins {
            self.left_out = None;
        }
        let Some(pieces) = self.pieces.as_ref().filter(|_| self.left_out.is_none()) else { return };
        match pieces.try_send(piece) {
            Ok(()) => self.within = !begins,
            Err(_) => self.leave_out("the disk is too slow"),
        }
    }

    fn leave_out(&mut self, cause: &'static str) {
        (self.left_out, self.incomplete) = (Some(cause), true);
    }

    /// Ends the recording, and returns how it went.
    pub(crate) fn finish(mut self) -> Status {
        self.end();
        self.status()
    }

    fn end(&mut self) {
        if self.within {
            self.write(Piece::end());
            self.within = false;
        }
        if self.pieces.take().is_some() && self.ended.recv_timeout(LAST_WRITES) == Err(mpsc::RecvTimeoutError::Timeout)
        {
            self.leave_out("the disk does not answer");
        }
    }
}

impl Drop for Recorder {
    fn drop(&mut self) {
        self.end();
    }
}

fn lock<T>(shared: &Mutex<T>) -> MutexGuard<'_, T> {
    shared.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The part that runs on the thread.
struct Writer {
    target: Target,
    file: File,
    found: Found,
    status: Arc<Mutex<Status>>,
    beginning: Arc<Mutex<Option<Wall>>>,
    /// Writing failed within the current block.
    broken: bool,
}

impl Writer {
    fn new(mut target: Target) -> io::Result<Self> {
        if target.max_size.is_some() {
            target = target.behind_links();
        }
        let rotated = target.max_size.map(|_| Rotated::inspect(&target.path)).transpose()?;
        let (file, continued) = files::open(&target.path)?;
        Ok(Self {
            file,
            found: Found { continued, rotated },
            target,
            status: Arc::default(),
            beginning: Arc::default(),
            broken: false,
        })
    }

    fn take(&mut self, piece: &Piece) {
        let begins = piece.begins.is_some();
        self.broken &= !begins;
        if self.broken {
            return;
        }
        let written = if begins { self.next_block() } else { self.check_not_emptied() }
            .and_then(|()| self.file.write_all(&piece.bytes));
        if begins || lock(&self.beginning).is_none() {
            let beginning = files::beginning(&self.target.path);
            *lock(&self.beginning) = beginning;
        }
        let mut status = lock(&self.status);
        match written {
            Ok(()) => {
                status.written += piece.bytes.len() as u64;
                status.failure = None;
            }
            Err(error) => {
                self.broken = true;
                (status.failure, status.incomplete) = (Some(error.to_string()), true);
            }
        }
    }

    /// The rest of a block would leave a file that begins like no recording.
    fn check_not_emptied(&self) -> io::Result<()> {
        let about = self.file.metadata()?;
        if about.is_file() && about.len() == 0 { Err(io::Error::other(Conflict::Emptied)) } else { Ok(()) }
    }

    /// Makes the block before last, and begins a new file if this one is full, or was deleted or replaced.
    fn next_block(&mut self) -> io::Result<()> {
        let about = self.file.metadata()?;
        if !about.is_file() {
            return Ok(());
        }
        self.file.sync_data()?;
        let path = &self.target.path;
        let is_same = |there: Metadata| (there.dev(), there.ino()) == (about.dev(), about.ino());
        let is_there = fs::metadata(path).is_ok_and(is_same);
        let is_full = self.target.max_size.is_some_and(|most| about.len() >= most / 2);
        if let Some(rotated) = self.found.rotated.as_mut().filter(|_| is_full && is_there) {
            rotated.replace_with(path)?;
        }
        if is_full || !is_there {
            let (file, None) = files::open(path)? else { return Err(Conflict::Replaced.into()) };
            self.file = file;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::recording::{Encoder, Stream};
    use crate::model::frame::{FORMAT, Frame, Stamped};
    use crate::model::{At, Group, Snapshot};
    use std::path::Path;

    fn snapshot(at: i64) -> Stamped<Snapshot> {
        let group = Group { commits_at: Some(At(at)), ..Group::default() };
        Stamped { at: At(at), body: Snapshot { groups: [(Name::new("g"), group)].into(), ..Snapshot::default() } }
    }

    /// Full snapshots, so that each begins a block.
    fn frames(times: impl Iterator<Item = i64>) -> impl Iterator<Item = Frame> {
        let hello = Frame::Hello(Hello { format: FORMAT, ..Hello::default() });
        std::iter::once(hello).chain(times.map(|at| Frame::Full(snapshot(at))))
    }

    fn record(target: &Target, times: impl Iterator<Item = i64>) -> Status {
        let (mut encoder, mut recorder) = (Encoder::default(), Recorder::start(target.clone()).unwrap());
        for frame in frames(times) {
            encoder.push(&frame).unwrap().into_iter().for_each(|piece| recorder.write(piece));
        }
        recorder.finish()
    }

    fn times(path: &Path) -> Vec<i64> {
        let mut stream = Stream::open(File::open(path).unwrap()).unwrap();
        let frames = std::iter::from_fn(|| stream.next_frame().unwrap());
        frames.filter_map(|frame| if let Frame::Full(full) = frame { Some(full.at.0) } else { None }).collect()
    }

    #[test]
    fn a_full_file_makes_room_for_the_next() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("r");
        let target = Target { path: path.clone(), max_size: Some(20_000) };
        // Without the thread, which leaves pieces out when the disk is slow.
        let (mut encoder, mut writer) = (Encoder::default(), Writer::new(target).unwrap());
        for frame in frames(0..400) {
            encoder.push(&frame).unwrap().iter().for_each(|piece| writer.take(piece));
        }
        encoder.finish().unwrap().iter().for_each(|piece| writer.take(piece));
        let status = lock(&writer.status).clone();
        assert_eq!((status.failure, status.incomplete), (None, false));
        let older = folder.path().join("r.1");
        let on_disk = std::fs::metadata(&path).unwrap().len() + std::fs::metadata(&older).unwrap().len();
        assert!(on_disk <= 20_000 + 1000 && status.written > 40_000, "{on_disk} of {}", status.written);
        let kept: Vec<i64> = times(&older).into_iter().chain(times(&path)).collect();
        assert!(kept.len() > 20 && kept.is_sorted() && kept.last() == Some(&399), "{kept:?}");
        assert_eq!(std::fs::read_dir(folder.path()).unwrap().count(), 2);
    }

    #[test]
    fn only_a_recording_is_continued() {
        let folder = tempfile::tempdir().unwrap();
        let target = Target { path: folder.path().join("r"), max_size: None };
        record(&target, 0..2);
        record(&target, 2..4);
        assert_eq!(times(&target.path).len(), 4);
        std::fs::write(&target.path, "my thesis").unwrap();
        let error = Recorder::start(target.clone()).err().unwrap();
        assert!(error.to_string().contains("is not a recording"), "{error}");
        assert_eq!(std::fs::read(&target.path).unwrap(), b"my thesis");
    }

    #[test]
    fn a_deleted_file_is_begun_anew() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("r");
        let target = Target { path: path.clone(), max_size: Some(1 << 30) };
        let (mut encoder, mut writer) = (Encoder::default(), Writer::new(target).unwrap());
        for (number, frame) in frames(0..6).enumerate() {
            encoder.push(&frame).unwrap().iter().for_each(|piece| writer.take(piece));
            if number == 3 {
                fs::remove_file(&path).unwrap();
            }
        }
        encoder.finish().unwrap().iter().for_each(|piece| writer.take(piece));
        assert_eq!(lock(&writer.status).failure, None);
        assert_eq!(times(&path), [3, 4, 5]);
    }

    #[test]
    fn what_is_left_out_is_told_until_the_next_block() {
        let (pieces, received) = mpsc::sync_channel(1);
        let (alive, ended) = mpsc::channel();
        let mut recorder = Recorder {
            pieces: Some(pieces),
            ended,
            status: Arc::default(),
            beginning: Arc::default(),
            left_out: None,
            incomplete: false,
            within: false,
            found: Found::default(),
        };
        let piece = |begins: Option<i64>| Piece { begins: begins.map(At), bytes: vec![0] };
        recorder.write(piece(Some(1)));
        recorder.write(piece(None));
        assert_eq!(recorder.status().failure.as_deref(), Some("the disk is too slow"));
        // The thread has written what was there before, but the rest of the block is still missing.
        received.recv().unwrap();
        recorder.write(piece(None));
        assert!(recorder.status().failure.is_some() && received.try_recv().is_err());
        recorder.write(piece(Some(2)));
        assert_eq!(recorder.status(), Status { incomplete: true, ..Status::default() });
        drop(alive);
    }

    /// `/dev/full` has no space left.
    #[cfg(target_os = "linux")]
    #[test]
    fn a_full_disk_is_told() {
        let status = record(&Target { path: "/dev/full".into(), max_size: None }, 0..2);
        assert!(status.incomplete && status.failure.unwrap().contains("No space left"));
    }

    #[test]
    fn rotation_spares_a_file_that_appears_later() {
        let folder = tempfile::tempdir().unwrap();
        let mut writer = Writer::new(Target { path: folder.path().join("r"), max_size: Some(1000) }).unwrap();
        fs::write(folder.path().join("r.1"), "my thesis").unwrap();
        let mut encoder = Encoder::default();
        frames(0..10).flat_map(|frame| encoder.push(&frame).unwrap()).for_each(|piece| writer.take(&piece));
        assert!(lock(&writer.status).failure.as_ref().unwrap().contains("would replace"));
        assert_eq!(fs::read(folder.path().join("r.1")).unwrap(), b"my thesis");
    }
}
