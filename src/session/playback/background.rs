//! Records beside other work, as the exporter does. No trouble with the file ever stops that work: it becomes a warning.

use std::io;
use std::time::{Duration, Instant};

use crate::diagnosis::monitor::Monitor;
use crate::input::recording::{EncodedFrame, Encoder, Keep, Recorder, Status, Tape, Target, make_room};
use crate::model::frame::{Attachment, Frame};
use crate::model::name::safe;
use crate::model::{Name, Wall};

/// What follows the full snapshot that a monitor has just taken in: its limits, and what it has learned once the cluster has
/// answered. With the latter, a reader need not judge the polls before that.
pub(super) fn attachments(monitor: &Monitor) -> impl Iterator<Item = io::Result<EncodedFrame>> {
    let learned = monitor.state_to_record().map(|state| EncodedFrame::attachment(Attachment::Learned, &state));
    learned.into_iter().chain([EncodedFrame::attachment(Attachment::Limits, &monitor.thresholds_for_recording())])
}

/// The time between two attempts to open the file. It is also how long the first waits for the cluster's id.
const RETRY_AFTER: Duration = Duration::from_secs(10);
/// How much waits in memory for a file that is not open. One block is not enough: the history from before the start is
/// often in a block of its own, which the first full snapshot ends before the file is opened.
const MAX_UNWRITTEN: Keep = Keep { time: Duration::from_secs(3600), bytes: 16 << 20 };

pub(crate) struct BackgroundRecorder {
    target: Target,
    /// Without links, so that an alert can tell when the file is in a folder that systemd opens only to root.
    real_path: Name,
    /// `None` until the file is open, and after a failure.
    recorder: Option<Recorder>,
    encoder: Encoder,
    /// The blocks of which no file has had a part; `None` while there is a recorder.
    unwritten: Option<Tape>,
    since_attempt: Instant,
    /// Whether the monitor is about to take in a full snapshot.
    is_state_due: bool,
    /// The last failure that the user was told.
    failure: Option<String>,
    warn: fn(&str),
}

/// What the metrics say about a recording.
#[derive(Debug)]
pub(crate) struct RecordingState {
    pub path: Name,
    pub is_written: bool,
    pub beginning: Option<Wall>,
}

impl BackgroundRecorder {
    pub(crate) fn start(target: Target, warn: fn(&str)) -> Self {
        let target = target.behind_links();
        let path = std::path::absolute(&target.path).unwrap_or_default();
        let real_path = path.parent().and_then(|folder| Some(folder.canonicalize().ok()?.join(path.file_name()?)));
        Self {
            target,
            real_path: Name::new(real_path.unwrap_or(path).to_string_lossy()),
            recorder: None,
            encoder: Encoder::default(),
            unwritten: None,
            since_attempt: Instant::now(),
            is_state_due: false,
            failure: None,
            warn,
        }
    }

    /// Writes a frame, before the monitor takes it in.
    pub(crate) fn keep(&mut self, frame: &Frame) {
        self.is_state_due = matches!(frame, Frame::Full(_));
        self.write(EncodedFrame::new(frame));
    }

    /// Sees the monitor after each snapshot.
    pub(crate) fn observe(&mut self, monitor: &Monitor) {
        if std::mem::take(&mut self.is_state_due) {
            attachments(monitor).for_each(|attachment| self.write(attachment));
        }
        if let Some(recorder) = &self.recorder {
            let Status { failure, written, .. } = recorder.status();
            if failure.is_some() || written > 0 {
                self.report(failure);
            }
        } else if self.unwritten.is_some() {
            let cluster_id = monitor.view().cluster.id;
            let is_due =
                (self.failure.is_none() && cluster_id.is_some()) || self.since_attempt.elapsed() >= RETRY_AFTER;
            if is_due && let Err(error) = self.open(cluster_id.as_ref()) {
                self.report(Some(error.to_string()));
            }
        }
    }

    pub(crate) fn state(&self) -> RecordingState {
        RecordingState {
            path: self.real_path.clone(),
            is_written: self.recorder.is_some() && self.failure.is_none(),
            beginning: self.recorder.as_ref().and_then(Recorder::beginning),
        }
    }

    /// Writes the events that wait for a snapshot, and ends the recording.
    pub(crate) fn finish(mut self) {
        if let (Some(recorder), Ok(Some(piece))) = (&mut self.recorder, self.encoder.flush()) {
            recorder.write(piece);
        }
    }

    fn open(&mut self, cluster_id: Option<&Name>) -> io::Result<()> {
        self.since_attempt = Instant::now();
        let Some(hello) = self.encoder.hello() else { return Ok(()) };
        for name in make_room(&self.target, hello, cluster_id)? {
            self.warn_of_file(&format!(
                "had a part that is not of this cluster; that is now {}",
                safe(&name.to_string_lossy())
            ));
        }
        let recorder = self.recorder.insert(Recorder::start(self.target.clone())?);
        self.unwritten.take().unwrap_or_default().pieces().for_each(|piece| recorder.write(piece));
        Ok(())
    }

    fn write(&mut self, frame: io::Result<EncodedFrame>) {
        let pieces = match frame.and_then(|frame| self.encoder.push_encoded(frame)) {
            Ok(pieces) => pieces,
            Err(error) => return self.report(Some(error.to_string())),
        };
        for piece in pieces {
            // Whatever has happened to the files, the next block starts as a new process would.
            if piece.begins.is_some() && self.failure.is_some() {
                self.recorder = None;
            }
            match &mut self.recorder {
                Some(recorder) => recorder.write(piece),
                None => self.unwritten.get_or_insert_default().append(&piece, Some(MAX_UNWRITTEN)),
            }
        }
    }

    fn report(&mut self, failure: Option<String>) {
        if failure != self.failure {
            self.warn_of_file(&failure.as_ref().map_or_else(
                || "is written again".to_owned(),
                |cause| format!("cannot be written: {cause}. Trying again."),
            ));
            self.failure = failure;
        }
    }

    fn warn_of_file(&self, state: &str) {
        (self.warn)(&format!("the recording {} {state}", safe(&self.target.path.to_string_lossy())));
    }
}
