//! Folds the frames of a live source, and knows how old the result is.

use thiserror::Error;

use super::reading::Reading;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::View;
use crate::input::source::availability::{Availability, AvailabilityChange};
use crate::input::source::{Input, Source};
use crate::model::frame::Frame;
use crate::model::{Name, Snapshot};
use crate::session::playback::{BackgroundRecorder, RecordingState};
use crate::session::state_file::StateFile;
use crate::support::clock::Clock;

/// The source has ended, and a new one would fail in the same way.
#[derive(Debug, Error)]
#[error("{0}")]
pub(crate) struct SourceEnded(Name);

pub(crate) struct Watcher {
    source: Source,
    monitor: Monitor,
    state_file: StateFile,
    recorder: Option<BackgroundRecorder>,
    availability: Availability,
    since_last_view: Clock,
    collectors: u64,
    /// Whether `--topic` leaves out any topic.
    selects_topics: bool,
}

impl Watcher {
    pub(crate) fn new(source: Source, monitor: Monitor, state_file: StateFile, selects_topics: bool) -> Self {
        Self {
            source,
            monitor,
            state_file,
            recorder: None,
            availability: Availability::default(),
            since_last_view: Clock::start(),
            collectors: 0,
            selects_topics,
        }
    }

    /// Records every frame. Call it before the first one.
    pub(crate) fn record(&mut self, recorder: BackgroundRecorder) {
        self.recorder = Some(recorder);
    }

    /// From now on, groups are packed.
    pub(super) fn pack(&mut self) {
        self.monitor = std::mem::take(&mut self.monitor).with_packed_groups();
    }

    /// Waits for the next view. Returns whether the cluster went or came back with it. This is cancel safe.
    pub(crate) async fn advance(&mut self) -> Result<Option<AvailabilityChange>, SourceEnded> {
        loop {
            let frame = match self.source.inputs.recv().await {
                Some(Input::Frame(frame)) => frame,
                Some(Input::Sample(_)) => continue,
                Some(Input::Ended { failure: Some(cause) }) => return Err(SourceEnded(cause)),
                Some(Input::Ended { failure: None }) | None => {
                    return Err(SourceEnded("the source has stopped".into()));
                }
            };
            self.collectors += u64::from(matches!(frame, Frame::Hello(_)));
            let (is_shown, change) = (frame.is_shown(), self.availability.observe(&frame));
            self.recorder.iter_mut().for_each(|recorder| recorder.keep(&frame));
            self.monitor.fold(frame);
            if is_shown {
                self.since_last_view = Clock::start();
                self.state_file.save_if_due(&self.monitor);
                self.recorder.iter_mut().for_each(|recorder| recorder.observe(&self.monitor));
                return Ok(change);
            }
        }
    }

    pub(crate) fn view(&self) -> View {
        self.monitor.view()
    }

    pub(crate) fn reading(&self) -> Reading {
        let now = self.monitor.now().plus(self.since_last_view.elapsed());
        let reading = Reading {
            view: self.view(),
            now,
            readers_of_other_topics: Vec::new(),
            vanished: self.monitor.vanished_critical_groups(),
            hidden_group_count: self.monitor.hidden_group_count(),
            was_state_lost: self.state_file.was_lost(),
            logs: Snapshot::default(),
        };
        if self.selects_topics { reading.without_readers_of_other_topics() } else { reading }
    }

    pub(super) fn reading_with_logs(&self) -> Reading {
        Reading { logs: self.monitor.logs(), ..self.reading() }
    }

    /// See [`StateFile::is_saved`].
    pub(super) fn is_state_saved(&self) -> Option<bool> {
        self.state_file.is_saved()
    }

    pub(super) fn recording(&self) -> Option<RecordingState> {
        self.recorder.as_ref().map(BackgroundRecorder::state)
    }

    pub(super) fn collector_restarts(&self) -> u64 {
        self.collectors.saturating_sub(1)
    }

    pub(crate) async fn end(self) {
        self.state_file.close(&self.monitor);
        self.recorder.into_iter().for_each(BackgroundRecorder::finish);
        self.source.end().await;
    }
}
