//! The sources of frames: `live` runs a collector as a child process, `recording` reads a pipe, and `demo` simulates an
//! incident. They all look the same behind [`Source`].

pub(crate) mod availability;
mod backoff;
pub(crate) mod demo;
mod keyboard;
pub mod live;
pub(crate) mod member_names;
pub(crate) mod recording;
mod reselection;
mod watchdog;

use std::time::Duration;

use tokio::sync::mpsc;

use crate::model::Name;
use crate::model::frame::{Frame, Order, Pseudonyms};
use crate::model::sample::{Sample, SampleRequest};

/// A message from a source.
// Only a few arrive each second, so they need no box.
#[allow(clippy::large_enum_variant)]
#[derive(Debug, Clone, PartialEq)]
pub enum Input {
    /// A frame. Times only increase over the life of a source, even when a new collector replaces the old one.
    Frame(Frame),
    /// The answer to [`Order::Sample`].
    Sample(Sample),
    /// No more frames will arrive: a recording has ended, or there is a failure that will not pass.
    Ended { failure: Option<Name> },
}

/// A running source. Dropping it ends the process or task behind it. [`Source::end`] also waits for that.
#[derive(Debug)]
pub struct Source {
    pub inputs: mpsc::Receiver<Input>,
    /// Orders to the collector. A recording ignores them.
    pub orders: mpsc::Sender<Order>,
}

/// The longest time that [`Source::end`] waits.
const ENDING: Duration = Duration::from_secs(3);

impl Source {
    /// Ends the source, and waits until it has ended so that a child process is reaped.
    pub(crate) async fn end(self) {
        let Self { inputs, orders } = self;
        // A task may be waiting for room to send more. This releases it.
        drop(inputs);
        let ended = async {
            let _ = orders.send(Order::Stop).await;
            orders.closed().await;
        };
        if tokio::time::timeout(ENDING, ended).await.is_err() {
            tracing::warn!("the source does not end");
        }
    }

    /// A source that has nothing to say. It ends like any other.
    pub(crate) fn silent() -> Self {
        let (alive, inputs) = mpsc::channel(1);
        let (orders, mut ignored) = mpsc::channel(64);
        tokio::spawn(async move {
            let _alive = alive;
            while ignored.recv().await.is_some_and(|order| order != Order::Stop) {}
        });
        Self { inputs, orders }
    }

    /// A source that could not be started.
    pub(crate) fn failed(cause: Name) -> Self {
        let ((sender, inputs), (orders, _)) = (mpsc::channel(1), mpsc::channel(1));
        // A new channel has room.
        let _ = sender.try_send(Input::Ended { failure: Some(cause) });
        Self { inputs, orders }
    }

    /// The same source with pseudonyms instead of names, if there are any.
    #[must_use]
    pub(crate) fn anonymous(self, pseudonyms: Option<Pseudonyms>) -> Self {
        let Some(mut pseudonyms) = pseudonyms else { return self };
        self.each(move |input| match input {
            Input::Frame(frame) => pseudonyms.hide(frame),
            Input::Ended { failure: Some(cause) } => pseudonyms.text(cause),
            Input::Sample(sample) => {
                *sample = Sample { request: SampleRequest::default(), records: Err("--anonymize hides keys".into()) }
            }
            Input::Ended { failure: None } => {}
        })
    }

    /// The same source. `look` sees every message on its way, and may change it.
    #[must_use]
    pub(crate) fn each(self, mut look: impl FnMut(&mut Input) + Send + 'static) -> Self {
        let (sender, inputs) = mpsc::channel(16);
        let Self { inputs: mut rest, orders } = self;
        tokio::spawn(async move {
            while let Some(mut input) = rest.recv().await {
                look(&mut input);
                if sender.send(input).await.is_err() {
                    return;
                }
            }
        });
        Self { inputs, orders }
    }

    /// Waits for the first frame. The error says why there is none.
    pub(crate) async fn opened(mut self) -> Result<Self, Name> {
        let first = self.inputs.recv().await;
        if let Some(Input::Ended { failure: Some(cause) }) = first {
            return Err(cause);
        }
        let (sender, inputs) = mpsc::channel(64);
        let Self { inputs: mut rest, orders } = self;
        tokio::spawn(async move {
            let mut next = first;
            while let Some(input) = next {
                if sender.send(input).await.is_err() {
                    return;
                }
                next = rest.recv().await;
            }
        });
        Ok(Self { inputs, orders })
    }
}
