//! Where the records of a coordinator log come from: librdkafka's reader, or a test's script.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::sync::mpsc::Receiver;

use crate::input::collector::Selection;
use crate::input::kafka::{ConnectError, Counts, Log, LogReader, Message};
use crate::model::frame::Settings;

/// A running reader of one log. See [`LogReader`].
pub(crate) trait Feed: Send + Sync {
    fn messages(&mut self) -> &mut Receiver<Message>;
    fn counts(&self) -> &Counts;
    fn bytes_per_record(&self) -> u64;
    fn add(&self, from: &BTreeMap<i32, i64>) -> Result<(), ConnectError>;
}

/// Starts to read a log from the given offset of each partition.
pub(crate) type OpenLog =
    Box<dyn Fn(Log, &BTreeMap<i32, i64>, &Settings, &Selection) -> Result<Box<dyn Feed>, ConnectError> + Send + Sync>;

/// Reads the logs of the real cluster.
pub(crate) fn open_log() -> OpenLog {
    Box::new(|log, from, Settings { properties, interval_ms, .. }, selection| {
        let selection = selection.clone();
        let is_selected = Box::new(move |group: &str| selection.group(group));
        // Each poll waits for a fetch.
        let fetch_wait = (*interval_ms > 0).then(|| Duration::from_millis(interval_ms / 4));
        Ok(Box::new(LogReader::start(properties, log, from, is_selected, fetch_wait)?))
    })
}

impl Feed for LogReader {
    fn messages(&mut self) -> &mut Receiver<Message> {
        &mut self.messages
    }

    fn counts(&self) -> &Counts {
        &self.counts
    }

    fn bytes_per_record(&self) -> u64 {
        Self::bytes_per_record(self)
    }

    fn add(&self, from: &BTreeMap<i32, i64>) -> Result<(), ConnectError> {
        Self::add(self, from)
    }
}
