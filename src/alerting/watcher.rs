//! Folds the frames of a live source, and knows how old the result is.

use thiserror::Error;

use super::reading::Reading;
use crate::clock::Clock;
use crate::frame::Frame;
use crate::model::Name;
use crate::monitor::{Monitor, Preferences};
use crate::source::availability::{Availability, Change};
use crate::source::{Input, Source};

/// The source has ended, and a new one would fail in the same way.
#[derive(Debug, Error)]
#[error("{0}")]
pub(crate) struct SourceEnded(Name);

pub(crate) struct Watcher {
    source: Source,
    monitor: Monitor,
    availability: Availability,
    since_last_view: Clock,
    collectors: u64,
}

impl Watcher {
    pub(crate) fn new(source: Source, preferences: &Preferences) -> Self {
        let monitor = Monitor::new(preferences.clone());
        Self { source, monitor, availability: Availability::default(), since_last_view: Clock::start(), collectors: 0 }
    }

    /// From now on, groups are packed.
    pub(super) fn pack(&mut self) {
        self.monitor = std::mem::take(&mut self.monitor).packing();
    }

    /// Waits for the next view. Returns whether the cluster went or came back with it. This is cancel safe.
    pub(crate) async fn advance(&mut self) -> Result<Option<Change>, SourceEnded> {
        loop {
            let frame = match self.source.inputs.recv().await {
                Some(Input::Frame(frame)) => frame,
                Some(Input::Ended { failure: Some(cause) }) => return Err(SourceEnded(cause)),
                Some(Input::Ended { failure: None }) | None => {
                    return Err(SourceEnded("the source has stopped".into()));
                }
            };
            self.collectors += u64::from(matches!(frame, Frame::Hello(_)));
            let (is_shown, change) = (frame.is_shown(), self.availability.observe(&frame));
            self.monitor.fold(frame);
            if is_shown {
                self.since_last_view = Clock::start();
                return Ok(change);
            }
        }
    }

    pub(crate) fn reading(&self) -> Reading {
        Reading { view: self.monitor.view(), now: self.monitor.now().plus(self.since_last_view.elapsed()) }
    }

    pub(super) fn collector_restarts(&self) -> u64 {
        self.collectors.saturating_sub(1)
    }

    pub(crate) async fn end(self) {
        self.source.end().await;
    }
}
