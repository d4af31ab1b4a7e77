//! Records beside other work, as the exporter does. No trouble with the file ever stops that work: it becomes a warning.

use std::io;
use std::path::PathBuf;

use crate::frame::Frame;
use crate::model::name::safe;
use crate::monitor::Monitor;
use crate::recording::{EncodedFrame, Encoder, Recorder, Target};

/// What a monitor has learned, to follow the full snapshot that it has just taken in. With it, a reader need not judge the
/// polls before that. `None` before the cluster has answered.
pub(super) fn learned_frame(monitor: &Monitor) -> Option<io::Result<EncodedFrame>> {
    monitor.saved_state().map(|state| EncodedFrame::learned(&state))
}

pub(crate) struct BackgroundRecorder {
    path: PathBuf,
    /// `None` if the file was refused.
    recorder: Option<Recorder>,
    encoder: Encoder,
    /// Whether the monitor is about to take in a full snapshot.
    is_state_due: bool,
    /// The last failure that the user was told.
    failure: Option<String>,
    warn: fn(&str),
}

impl BackgroundRecorder {
    pub(crate) fn start(target: Target, warn: fn(&str)) -> Self {
        let (path, encoder) = (target.path.clone(), Encoder::default());
        let mut this = Self { path, recorder: None, encoder, is_state_due: false, failure: None, warn };
        match Recorder::start(target) {
            Ok(recorder) => this.recorder = Some(recorder),
            Err(error) => this.give_up(&error),
        }
        this
    }

    /// Writes a frame, before the monitor takes it in.
    pub(crate) fn keep(&mut self, frame: &Frame) {
        let Some(recorder) = &self.recorder else { return };
        self.is_state_due = matches!(frame, Frame::Full(_));
        let belongs = if let Frame::Hello(hello) = frame { recorder.check_source(hello) } else { Ok(()) };
        self.write(belongs.and_then(|()| EncodedFrame::new(frame)));
    }

    /// Sees the monitor after each snapshot.
    pub(crate) fn observe(&mut self, monitor: &Monitor) {
        if let Some(learned) = std::mem::take(&mut self.is_state_due).then(|| learned_frame(monitor)).flatten() {
            self.write(learned);
        }
        let Some(failure) = self.recorder.as_ref().map(|recorder| recorder.status().failure) else { return };
        if failure != self.failure {
            self.warn_of_file(&failure.as_ref().map_or_else(
                || "is written again".to_owned(),
                |cause| format!("cannot be written: {cause}. Trying again."),
            ));
            self.failure = failure;
        }
    }

    /// Whether the last write succeeded.
    pub(crate) fn is_written(&self) -> bool {
        self.recorder.is_some() && self.failure.is_none()
    }

    /// Writes the events that wait for a snapshot, and ends the recording.
    pub(crate) fn finish(mut self) {
        if let (Some(recorder), Ok(Some(piece))) = (&mut self.recorder, self.encoder.flush()) {
            recorder.write(piece);
        }
    }

    fn write(&mut self, frame: io::Result<EncodedFrame>) {
        let Some(recorder) = &mut self.recorder else { return };
        match frame.and_then(|frame| self.encoder.push_encoded(frame)) {
            Ok(pieces) => pieces.into_iter().for_each(|piece| recorder.write(piece)),
            Err(error) => self.give_up(&error),
        }
    }

    fn give_up(&mut self, error: &io::Error) {
        self.recorder = None;
        self.warn_of_file(&format!("cannot be written: {error}. Nothing is recorded until a restart."));
    }

    fn warn_of_file(&self, state: &str) {
        (self.warn)(&format!("the recording {} {state}", safe(&self.path.to_string_lossy())));
    }
}
