//! The state file keeps what a monitor has learned, and its open incidents, for the next process.
//!
//! No trouble with the file ever stops the watching. It becomes a warning, and a thread of its own does the writing, so
//! that a disk that hangs delays no poll.

mod entries;
mod format;
mod store;
#[cfg(test)]
mod tests;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::time::{Duration, SystemTime};

use crate::diagnosis::monitor::{Monitor, SavedState};
use crate::model::{Name, Wall};
use crate::support::clock::Clock;
pub(crate) use entries::Scope;
use store::Store;
pub(crate) use store::trouble_with_default_file;

/// The value of `--state` that turns the state file off.
pub(crate) const OFF: &str = "off";
/// The time between two saves of a process that keeps running. That is what `kill -9` can lose.
const SAVE_INTERVAL: Duration = Duration::from_secs(60);
/// How long the end of the program waits for the last save.
const LAST_SAVE_TIMEOUT: Duration = Duration::from_secs(10);

/// Where warnings go.
pub(crate) type Warn = fn(&str);

#[derive(Debug, Clone)]
pub(crate) enum Location {
    /// The user has named the file. One process at a time writes it, and its trouble raises alarms.
    Named(PathBuf),
    /// All runs with one cluster and one login write this file in turn.
    Default(PathBuf),
}

/// A state file in use. The default is none, and does nothing.
#[derive(Default)]
pub(crate) struct StateFile(Option<Writer>);

struct Writer {
    states: SyncSender<SavedState>,
    /// Disconnected when the thread has ended.
    ended: Receiver<()>,
    is_saved: Arc<AtomicBool>,
    raises_alarms: bool,
    /// `None` before the first save.
    since_save: Option<Clock>,
    lost_until: Option<Wall>,
}

impl StateFile {
    /// Opens the file, and lets the monitor continue with the selected groups in it.
    pub(crate) fn open(
        location: &Location,
        monitor: Monitor,
        scope: Scope,
        is_selected: impl Fn(&Name) -> bool,
        warn: Warn,
    ) -> (Self, Monitor) {
        let mut store = Store::open(location, scope, warn);
        let (entries, limit_of) = (&store.entries, |id: &Name| monitor.limit_to_save(id));
        let unselected = entries.scope.is_live.then(|| entries.selected(|id| !is_selected(id), limit_of));
        let selected = entries.selected(&is_selected, limit_of);
        let mut monitor = monitor.resuming_from_saved_states(selected, entries.scope.is_live);
        if let Some(unselected) = unselected {
            monitor = monitor.with_saved_unselected_groups(unselected);
        }
        let raises_alarms = matches!(location, Location::Named(_));
        let lost_until = if raises_alarms { store.lost_until() } else { None };
        let (states, received) = mpsc::sync_channel::<SavedState>(1);
        let (running, ended) = mpsc::channel::<()>();
        let is_saved = Arc::new(AtomicBool::new(true));
        let result = Arc::clone(&is_saved);
        let write = move || {
            for state in received {
                result.store(store.save(&state), Ordering::Relaxed);
            }
            // The lock must be free by the time that the program counts as ended.
            drop((store, running));
        };
        if let Err(error) = std::thread::Builder::new().name("state".into()).spawn(write) {
            warn(&format!("the state is not saved: {error}"));
            is_saved.store(false, Ordering::Relaxed);
        }
        (Self(Some(Writer { states, ended, is_saved, raises_alarms, since_save: None, lost_until })), monitor)
    }

    /// A monitor that continues with what the file has. It never writes the file.
    pub(crate) fn read_only(path: &Path, monitor: Monitor, warn: Warn) -> Monitor {
        let states = Store::read_only(path, warn).entries.selected(|_| true, |id| monitor.limit_to_save(id));
        monitor.resuming_from_saved_states(states, false)
    }

    /// Saves the monitor's state if that is due: once it has seen every group, and then each minute.
    pub(crate) fn save_if_due(&mut self, monitor: &Monitor) {
        let Some(writer) = &mut self.0 else { return };
        if writer
            .since_save
            .as_ref()
            .map_or_else(|| monitor.has_polled_every_group(), |since| since.elapsed() >= SAVE_INTERVAL)
            && let Some(state) = monitor.state_to_write_to_file()
        {
            writer.since_save = Some(Clock::start());
            // The thread has not even taken the state of a minute ago.
            if writer.states.try_send(state).is_err() {
                writer.is_saved.store(false, Ordering::Relaxed);
            }
        }
    }

    /// Whether the last save succeeded. `None` unless the user has named a file.
    pub(crate) fn is_saved(&self) -> Option<bool> {
        self.0.as_ref().filter(|writer| writer.raises_alarms).map(|writer| writer.is_saved.load(Ordering::Relaxed))
    }

    /// Whether an earlier state could not be read within the last day. A dead service may then pass for dormant.
    pub(crate) fn was_lost(&self) -> bool {
        self.0.as_ref().is_some_and(|writer| writer.lost_until > Some(Wall::from(SystemTime::now())))
    }

    /// Saves the monitor's state, and releases the lock.
    pub(crate) fn close(self, monitor: &Monitor) {
        let Some(Writer { states, ended, .. }) = self.0 else { return };
        if let Some(state) = monitor.state_to_write_to_file() {
            // Sending waits for the save before, so it must not happen on this thread.
            let _ = std::thread::Builder::new().spawn(move || states.send(state));
        } else {
            drop(states);
        }
        let _ = ended.recv_timeout(LAST_SAVE_TIMEOUT);
    }
}
