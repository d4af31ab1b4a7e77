//! lagtop's own log, and messages on stderr.

use std::io::{self, IsTerminal, Write};
use std::path::Path;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tracing_subscriber::filter::LevelFilter;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Layer, fmt};

use super::args::Log;
use super::error::UsageError;
use crate::support::background_writer::BackgroundWriter;
use crate::support::journal::Journal;
use crate::support::output_file::{FileKind, standard_stream};

/// How long a command that ends waits for stderr to take its last messages.
const LAST_MESSAGES_TIMEOUT: Duration = Duration::from_secs(2);
const ERASE_LINE: &str = "\r\x1b[K";
const LOG: FileKind = FileKind { name: "a log", recognizes: is_log };

/// The queue for stderr, while a [`NonBlockingStderr`] exists.
fn stderr_queue() -> MutexGuard<'static, Option<BackgroundWriter>> {
    static QUEUE: Mutex<Option<BackgroundWriter>> = Mutex::new(None);
    QUEUE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Adds a warning to the dashboard's problems. Nothing else may write to the terminal while it is open.
pub(super) fn warn_on_screen(text: &str) {
    tracing::warn!("{text}");
}

/// Prints a message on stderr.
pub(super) fn say(text: &str) {
    let line = format!("lagtop: {text}\n");
    let queue = stderr_queue().clone();
    let _ = match queue {
        Some(mut queue) => queue.write_all(line.as_bytes()),
        None => crate::output::report::progress::suspend(|| io::stderr().write_all(line.as_bytes())),
    };
}

/// While this value exists, [`say`] does not wait for stderr. Commands that run unattended need that, because their
/// terminal may hang.
pub(super) struct NonBlockingStderr(BackgroundWriter);

impl NonBlockingStderr {
    pub(super) fn start() -> io::Result<Self> {
        let queue = BackgroundWriter::start(io::stderr())?;
        *stderr_queue() = Some(queue.clone());
        Ok(Self(queue))
    }

    /// Replaces the last line of the terminal, unless the terminal has not taken the previous line yet.
    pub(super) fn set_status_line(&mut self, text: &str) {
        if self.0.is_idle() {
            self.write_in_foreground(&format!("{ERASE_LINE}{text}"));
        }
    }

    pub(super) fn erase_status_line(&mut self) {
        self.write_in_foreground(ERASE_LINE);
    }

    /// A background job must not overwrite the shell's prompt.
    fn write_in_foreground(&mut self, text: &str) {
        let stderr = io::stderr();
        if stderr.is_terminal() && rustix::termios::tcgetpgrp(&stderr) == Ok(rustix::process::getpgrp()) {
            let _ = self.0.write_all(text.as_bytes());
        }
    }
}

impl Drop for NonBlockingStderr {
    fn drop(&mut self) {
        self.0.wait_until_idle(LAST_MESSAGES_TIMEOUT);
        *stderr_queue() = None;
    }
}

/// Starts the log: to a file if the user wants one, and warnings also to the journal that the dashboard shows.
pub(super) fn log_to_file(log: &Log) -> anyhow::Result<Journal> {
    let journal = Journal::default();
    let warnings = journal.clone().with_filter(LevelFilter::WARN);
    let Some(path) = &log.log_file else {
        // A program that embeds lagtop may have its own subscriber.
        let _ = tracing_subscriber::registry().with(warnings).try_init();
        return Ok(journal);
    };
    let file = standard_stream(path).map_or_else(|| LOG.append(path), Ok);
    let file = file.map_err(|cause| UsageError::Output { what: "log file", path: path.clone(), cause })?;
    let filter = filter("info");
    let to_file = fmt::layer().with_ansi(false).with_writer(Arc::new(file)).log_internal_errors(false);
    tracing_subscriber::registry().with(warnings).with(to_file.with_filter(filter)).init();
    Ok(journal)
}

/// Whether a file begins with a line of lagtop's log or one of its messages, or is a text that is named like a log.
/// Several programs may share such a file.
fn is_log(path: &Path, beginning: &[u8]) -> bool {
    let text = String::from_utf8_lossy(beginning);
    let begins_with_time = text.split_once(' ').is_some_and(|(time, rest)| {
        let level = rest.split_whitespace().next().unwrap_or_default();
        humantime::parse_rfc3339(time).is_ok() && level.parse::<tracing::Level>().is_ok()
    });
    let is_named_log = path.extension().is_some_and(|extension| extension == "log") && !beginning.contains(&0);
    begins_with_time || text.starts_with("lagtop: ") || is_named_log
}

/// Starts the collector's log. Its stdout is the stream, and its parent reads stderr.
pub(super) fn log_to_stderr() {
    let filter = filter("warn,librdkafka=error");
    tracing_subscriber::fmt()
        .with_env_filter(filter)
        .with_ansi(false)
        .with_writer(io::stderr)
        .log_internal_errors(false)
        .init();
}

/// What `LAGTOP_LOG` asks for, except the HTTP client's log: it dumps whole requests, with their secrets.
fn filter(default: &str) -> EnvFilter {
    let directives = std::env::var("LAGTOP_LOG");
    let asked = directives.ok().and_then(|directives| EnvFilter::builder().parse(directives).ok());
    let asked = asked.unwrap_or_else(|| EnvFilter::new(default));
    ["ureq=off", "ureq_proto=off"].into_iter().flat_map(str::parse).fold(asked, EnvFilter::add_directive)
}
