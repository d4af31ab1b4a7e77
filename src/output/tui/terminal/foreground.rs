//! Lends the terminal to a command of the user, as a shell does to a job. The command gets a process group of its own, so
//! that Ctrl-C reaches neither lagtop nor its collector.

use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::ExitStatus;

use nix::sys::signal::{SigSet, SigmaskHow, Signal as MaskedSignal};
use rustix::process::{Pid, Signal, WaitOptions, getpgrp, kill_process_group, waitpid};
use rustix::termios::{OptionalActions, QueueSelector, Termios, tcflush, tcgetattr, tcsetattr, tcsetpgrp};
use tokio::task::JoinHandle;

use crate::output::tui::keymap::action::Invocation;
use crate::support::subprocess::{self, Purpose};

/// A running command. Dropping this hangs it up.
pub(crate) struct Foreground {
    pub name: String,
    group: Pid,
    ended: JoinHandle<io::Result<ExitStatus>>,
}

impl Foreground {
    /// The terminal must be in the state in which the shell has left it.
    pub(crate) fn start(invocation: Invocation, terminal: &OwnedFd) -> io::Result<Self> {
        let (terminal, settings) = (terminal.try_clone()?, tcgetattr(terminal)?);
        let mut command = subprocess::command(&invocation.program, Purpose::Tool);
        // lagtop's own stdin may carry frames, and its stderr may be a file.
        command.args(&invocation.arguments).stdin(terminal.try_clone()?).stderr(io::stdout()).process_group(0);
        let group = Pid::from_child(&command.spawn()?);
        let ended = tokio::task::spawn_blocking(move || attend(group, &terminal, &settings));
        Ok(Self { name: invocation.name, group, ended })
    }

    /// Waits until it has ended, and lagtop has the terminal again. This is cancel safe.
    pub(crate) async fn ended(&mut self) -> io::Result<ExitStatus> {
        (&mut self.ended).await?
    }
}

impl Drop for Foreground {
    fn drop(&mut self) {
        if !self.ended.is_finished() {
            let _ = kill_process_group(self.group, Signal::HUP);
        }
    }
}

/// Leaves the output of a failed command on the screen, while the terminal passes on single keys. Dropping this ends that.
pub(crate) struct Pause {
    terminal: OwnedFd,
    settings: Termios,
}

impl Pause {
    pub(crate) fn begin(terminal: &OwnedFd) -> io::Result<Self> {
        let pause = Self { terminal: terminal.try_clone()?, settings: tcgetattr(terminal)? };
        let mut raw = pause.settings.clone();
        raw.make_raw();
        tcsetattr(terminal, OptionalActions::Now, &raw)?;
        // What was typed for the command must not end the pause.
        tcflush(terminal, QueueSelector::IFlush)?;
        Ok(pause)
    }
}

impl Drop for Pause {
    fn drop(&mut self) {
        let _ = tcsetattr(&self.terminal, OptionalActions::Now, &self.settings);
    }
}

fn attend(group: Pid, terminal: &OwnedFd, settings: &Termios) -> io::Result<ExitStatus> {
    // A process in the background may take the terminal back only while it blocks this signal.
    let mask = SigSet::from(MaskedSignal::SIGTTOU).thread_swap_mask(SigmaskHow::SIG_BLOCK)?;
    // This fails only for a terminal without job control, which any process may read.
    let _ = tcsetpgrp(terminal, group);
    let status = wait(group);
    let _ = tcsetpgrp(terminal, getpgrp());
    // A command that is killed leaves its own settings.
    let _ = tcsetattr(terminal, OptionalActions::Now, settings);
    mask.thread_set_mask()?;
    status
}

fn wait(group: Pid) -> io::Result<ExitStatus> {
    loop {
        match waitpid(Some(group), WaitOptions::UNTRACED) {
            // It has read the terminal before it had it, or got a Ctrl-Z. No shell knows of it, so none would continue it.
            Ok(Some((_, status))) if status.stopped() => kill_process_group(group, Signal::CONT)?,
            Ok(Some((_, status))) => return Ok(ExitStatus::from_raw(status.as_raw())),
            Ok(None) | Err(rustix::io::Errno::INTR) => {}
            Err(error) => return Err(error.into()),
        }
    }
}

/// What lagtop says about the end of a command; `None` if it has succeeded, or the user has ended it.
pub(crate) fn failure(name: &str, ended: io::Result<ExitStatus>) -> Option<String> {
    let interrupt = Signal::INT.as_raw();
    match ended.map(|status| (status.code(), status.signal())) {
        Ok((Some(code), _)) if code != 0 && code != 128 + interrupt => {
            Some(format!("{name} failed with exit status {code}"))
        }
        Ok((_, Some(signal))) if signal != interrupt => Some(format!("{name} was ended by signal {signal}")),
        Ok(_) => None,
        Err(error) => Some(format!("{name} cannot be run: {error}")),
    }
}
