//! Handles signals on a separate thread, because a write to a stalled link can block the dashboard and a signal must
//! still end it. Also notices a terminal that goes away without a signal.

use std::os::fd::{AsFd, OwnedFd};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use rustix::event::{PollFd, PollFlags, poll};
use signal_hook::consts::{SIGCONT, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGWINCH};
use signal_hook::iterator::{Handle, Signals};
use tokio::sync::mpsc::UnboundedSender;

use super::guard::Guard;

/// How long the dashboard may take to end by itself.
const PATIENCE: Duration = Duration::from_secs(2);

/// An event that concerns the process or its terminal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum TerminalEvent {
    /// A signal that ends the program. The exit code is 128 plus its number.
    Fatal(i32),
    Suspend,
    Continued,
    Resized,
    /// The terminal went away.
    Gone,
}

/// The running watches. Dropping it stops the signal handling.
#[derive(Debug)]
pub(crate) struct SignalWatch {
    handle: Handle,
    /// Set when the dashboard has ended, so that the process is not killed.
    done: Arc<AtomicBool>,
}

impl SignalWatch {
    /// Starts both watches, which send their events to `tell`. `keys` is the terminal.
    pub(crate) fn start(keys: OwnedFd, guard: Guard, tell: UnboundedSender<TerminalEvent>) -> std::io::Result<Self> {
        let mut signals = Signals::new([SIGTERM, SIGINT, SIGQUIT, SIGHUP, SIGTSTP, SIGCONT, SIGWINCH])?;
        let handle = signals.handle();
        let done = Arc::new(AtomicBool::new(false));
        let (gone_done, gone_guard, gone_tell) = (Arc::clone(&done), guard.clone(), tell.clone());
        let finished = Arc::clone(&done);
        std::thread::Builder::new().name("signals".to_owned()).spawn(move || {
            for signal in signals.forever() {
                let happening = match signal {
                    SIGTSTP => TerminalEvent::Suspend,
                    SIGCONT => TerminalEvent::Continued,
                    SIGWINCH => TerminalEvent::Resized,
                    fatal => TerminalEvent::Fatal(fatal),
                };
                let _ = tell.send(happening);
                if let TerminalEvent::Fatal(signal) = happening {
                    exit_unless(&finished, &guard, 128 + signal);
                    return;
                }
            }
        })?;
        std::thread::Builder::new().name("terminal".to_owned()).spawn(move || {
            if wait_for_hangup(&keys) {
                let _ = gone_tell.send(TerminalEvent::Gone);
                exit_unless(&gone_done, &gone_guard, 128 + SIGHUP);
            }
        })?;
        Ok(Self { handle, done })
    }
}

impl Drop for SignalWatch {
    fn drop(&mut self) {
        self.done.store(true, Ordering::Release);
        self.handle.close();
    }
}

/// Exits the process if the dashboard has not ended within [`PATIENCE`].
fn exit_unless(done: &AtomicBool, guard: &Guard, code: i32) {
    let step = Duration::from_millis(50);
    let mut waited = Duration::ZERO;
    while waited < PATIENCE {
        if done.load(Ordering::Acquire) {
            return;
        }
        std::thread::sleep(step);
        waited += step;
    }
    guard.restore_settings();
    std::process::exit(code);
}

/// Waits until the terminal hangs up. Returns false if it is not possible to wait for that.
fn wait_for_hangup(keys: &OwnedFd) -> bool {
    loop {
        // poll always reports POLLHUP and POLLERR, even if they are not requested.
        let mut fds = [PollFd::from_borrowed_fd(keys.as_fd(), PollFlags::empty())];
        match poll(&mut fds, None) {
            Ok(_) if fds[0].revents().intersects(PollFlags::HUP | PollFlags::ERR) => return true,
            Ok(_) if fds[0].revents().contains(PollFlags::NVAL) => return false,
            Ok(_) | Err(rustix::io::Errno::INTR) => {}
            Err(_) => return false,
        }
    }
}

#[cfg(test)]
mod tests {
    use std::fs::File;

    use portable_pty::{PtySize, native_pty_system};

    use super::*;

    #[test]
    fn a_terminal_that_goes_is_noticed() {
        let pair = native_pty_system().openpty(PtySize::default()).unwrap();
        let tty = File::options().read(true).write(true).open(pair.master.tty_name().unwrap()).unwrap();
        let watch = std::thread::spawn(move || wait_for_hangup(&tty.into()));
        std::thread::sleep(Duration::from_millis(50));
        assert!(!watch.is_finished());
        drop(pair);
        assert!(watch.join().unwrap());
    }
}
