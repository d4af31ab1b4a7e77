//! Signals, for commands that run without a terminal.

use std::io;
use std::sync::Arc;

use tokio::signal::unix::{SignalKind, signal};

/// Turns a write beyond the file size limit (`ulimit -f`) into an error. By default it kills the process.
pub(super) fn survive_file_size_limit() -> io::Result<()> {
    signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default()).map(drop)
}

/// Returns a future that completes at SIGINT, SIGTERM or SIGHUP. SIGHUP stays ignored under `nohup`.
///
/// SIGINT counts even if it was ignored: a shell ignores it for every background job, and scripts send it to end one.
pub(super) fn shutdown() -> io::Result<impl Future<Output = ()>> {
    let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
    // Where the disposition is unknown, it stays as it was inherited.
    let catches_hangup = is_ignored(SignalKind::hangup()) == Some(false);
    let mut hangup = catches_hangup.then(|| signal(SignalKind::hangup())).transpose()?;
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
            Some(()) = async { hangup.as_mut()?.recv().await } => {}
        }
    })
}

fn is_ignored(kind: SignalKind) -> Option<bool> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"))?;
    Some(u128::from_str_radix(mask.trim(), 16).ok()? & (1 << (kind.as_raw_value() - 1)) != 0)
}
