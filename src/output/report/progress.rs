//! A line on a terminal's stderr that shows what a slow command is doing. There is one stderr, so there is one line for
//! the process. Without [`start`], the other functions do nothing.

use std::io::{self, Write};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use rustix::termios::{tcgetpgrp, tcgetwinsize};

use crate::diagnosis::view::View;
use crate::model::At;
use crate::model::figures::plural;

/// A command that ends sooner shows nothing.
const DELAY: Duration = Duration::from_secs(1);
const REDRAW_INTERVAL: Duration = Duration::from_millis(250);
const ERASE_LINE: &str = "\r\x1b[K";

static LINE: Mutex<Option<Line>> = Mutex::new(None);

struct Line {
    /// `None` hides the line.
    activity: Option<String>,
    is_drawn: bool,
}

impl Line {
    fn draw(&mut self, elapsed: Duration) {
        let Some(activity) = self.activity.as_ref().filter(|_| is_foreground()) else { return };
        // A line that wraps could not be erased.
        let columns = tcgetwinsize(io::stderr()).map_or(0, |size| usize::from(size.ws_col));
        let width = columns.checked_sub(1).unwrap_or(79);
        let text = format!("lagtop: {activity} ({}s)", elapsed.as_secs());
        let _ = io::stderr().write_all(format!("{ERASE_LINE}{text:.width$}").as_bytes());
        self.is_drawn = true;
    }

    fn erase(&mut self) {
        if std::mem::take(&mut self.is_drawn) {
            let _ = io::stderr().write_all(ERASE_LINE.as_bytes());
        }
    }
}

/// Whether stderr is a terminal, and this is not a background job of it.
fn is_foreground() -> bool {
    tcgetpgrp(io::stderr()).is_ok_and(|group| group == rustix::process::getpgrp())
}

fn line() -> MutexGuard<'static, Option<Line>> {
    LINE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Removes the line when it is dropped.
pub(crate) struct Guard;

impl Drop for Guard {
    fn drop(&mut self) {
        finish();
    }
}

/// Shows the line from a second on, if stderr is a terminal that can erase it.
pub(crate) fn start(activity: Option<&str>) -> Guard {
    if is_foreground() && std::env::var_os("TERM").is_some_and(|term| term != "dumb") {
        *line() = Some(Line { activity: activity.map(str::to_owned), is_drawn: false });
        let started = Instant::now();
        // The command works without the line, too.
        let _ = thread::Builder::new().name("progress".to_owned()).spawn(move || {
            thread::sleep(DELAY);
            while line().as_mut().map(|line| line.draw(started.elapsed())).is_some() {
                thread::sleep(REDRAW_INTERVAL);
            }
        });
    }
    Guard
}

/// Says what the command is doing now.
pub(crate) fn set(activity: impl FnOnce() -> String) {
    if let Some(line) = line().as_mut() {
        line.activity = Some(activity());
    }
}

/// Erases the line while something else is written to the terminal.
pub(crate) fn suspend<T>(write: impl FnOnce() -> T) -> T {
    let mut line = line();
    line.iter_mut().for_each(Line::erase);
    write()
}

/// Removes the line for good.
pub(crate) fn finish() {
    line().take().iter_mut().for_each(Line::erase);
}

/// Says how far a recording has been played between two times.
pub(crate) fn of_recording(at: At, (from, to): (At, At)) {
    let share = at.since(from).div_duration_f64(to.since(from).max(REDRAW_INTERVAL));
    set(|| format!("reading the recording, {:.0} %", 100.0 * share.min(1.0)));
}

/// How far a cluster has been read.
pub(crate) fn reading(view: &View) -> String {
    if view.listing.is_none() {
        return "connecting".to_owned();
    }
    let read = view.groups.iter().filter(|group| group.described_at.is_some()).count();
    let groups = plural(view.groups.len(), "group");
    match view.log.as_ref().filter(|log| log.caught_up < log.partitions) {
        Some(log) => format!("reading __consumer_offsets, {} of {} partitions", log.caught_up, log.partitions),
        None if read < view.groups.len() => format!("read {read} of {groups}"),
        None => format!("reading the offsets of {groups}"),
    }
}
