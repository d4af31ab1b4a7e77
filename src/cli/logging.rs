//! lagtop's own log, and messages on stderr.

use std::fs::File;
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::sync::Arc;

use tracing_subscriber::filter::LevelFilter;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{EnvFilter, Layer, fmt};

use super::args::Log;
use super::error::UsageError;
use crate::journal::Journal;

/// Prints a message on stderr.
pub(super) fn say(text: &str) {
    let _ = crate::report::progress::suspend(|| writeln!(io::stderr(), "lagtop: {text}"));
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
    // The log names clusters and groups, so only its owner may read it.
    let file = File::options().create(true).append(true).mode(0o600).open(path);
    let file =
        file.map_err(|error| UsageError::Other(format!("cannot write to log file {}: {error}", path.display())))?;
    let filter = filter("info");
    let to_file = fmt::layer().with_ansi(false).with_writer(Arc::new(file)).log_internal_errors(false);
    tracing_subscriber::registry().with(warnings).with(to_file.with_filter(filter)).init();
    Ok(journal)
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
    let asked = EnvFilter::try_from_env("LAGTOP_LOG").unwrap_or_else(|_| EnvFilter::new(default));
    ["ureq=off", "ureq_proto=off"].into_iter().flat_map(str::parse).fold(asked, EnvFilter::add_directive)
}
