//! Signals, for commands that run without a terminal.

use std::io::{self, IsTerminal};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, LazyLock};

use signal_hook::consts::{SIGINT, SIGTERM};
use tokio::signal::unix::{SignalKind, signal};

use super::logging::say;

/// Turns a write beyond the file size limit (`ulimit -f`) into an error. By default it kills the process.
pub(super) fn survive_file_size_limit() -> io::Result<()> {
    signal_hook::flag::register(signal_hook::consts::SIGXFSZ, Arc::default()).map(drop)
}

/// For SIGINT and SIGTERM: no command handles it.
static UNHANDLED: LazyLock<[Arc<AtomicBool>; 2]> = LazyLock::new(|| [true; 2].map(|it| Arc::new(it.into())));

/// Lets SIGINT and SIGTERM end process 1, as in a container. The kernel drops the signals that it does not handle.
pub(super) fn stay_mortal() -> io::Result<()> {
    if std::process::id() == 1 {
        for (signal, is_unhandled) in [SIGINT, SIGTERM].into_iter().zip(&*UNHANDLED) {
            signal_hook::flag::register_conditional_shutdown(signal, 128 + signal, Arc::clone(is_unhandled))?;
        }
    }
    Ok(())
}

/// Says that the command ends by itself at SIGINT.
pub(super) fn handles_interrupt() {
    UNHANDLED[0].store(false, Ordering::SeqCst);
}

/// The same for SIGTERM, too.
pub(super) fn handles_shutdown() {
    UNHANDLED.iter().for_each(|is_unhandled| is_unhandled.store(false, Ordering::SeqCst));
}

/// What SIGHUP does to a command.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Hangup {
    Ends,
    /// People send it to a server to reload that. It ends the server only if its terminal is gone.
    EndsWithTerminal,
}

/// Returns a future that completes at SIGINT, SIGTERM or SIGHUP. SIGHUP stays ignored under `nohup`.
///
/// SIGINT counts even if it was ignored: a shell ignores it for every background job, and scripts send it to end one.
pub(super) fn shutdown(meaning: Hangup) -> io::Result<impl Future<Output = ()>> {
    let (mut interrupt, mut terminate) = (signal(SignalKind::interrupt())?, signal(SignalKind::terminate())?);
    handles_shutdown();
    // Where the disposition is unknown, it stays as it was inherited.
    let catches_hangup = is_ignored(SignalKind::hangup()) == Some(false);
    let mut hangup = catches_hangup.then(|| signal(SignalKind::hangup())).transpose()?;
    let has_terminal = || io::stdin().is_terminal() || io::stderr().is_terminal();
    let began_in_terminal = has_terminal();
    let hung_up = async move {
        loop {
            hangup.as_mut()?.recv().await?;
            if meaning == Hangup::Ends || began_in_terminal && !has_terminal() {
                return Some(());
            }
            say("SIGHUP is ignored: restart lagtop to apply a changed configuration");
        }
    };
    Ok(async move {
        tokio::select! {
            _ = interrupt.recv() => {}
            _ = terminate.recv() => {}
            Some(()) = hung_up => {}
        }
    })
}

fn is_ignored(kind: SignalKind) -> Option<bool> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"))?;
    Some(u128::from_str_radix(mask.trim(), 16).ok()? & (1 << (kind.as_raw_value() - 1)) != 0)
}
