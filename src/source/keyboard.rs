//! Who reads the terminal while `--collector` runs a command such as ssh. That command opens /dev/tty for its prompts, so
//! pipes do not keep it apart from the dashboard, which would take a passphrase as commands.

use std::io::{self, Write};
use std::process::ExitStatus;

use tokio::process::Command;
use tokio::sync::watch;

/// The exit code of ssh for a failure of its own.
const SSH_FAILED: i32 = 255;
/// What ssh says when it needed an answer, and got none or a wrong one.
const SSH_REFUSALS: [&str; 3] =
    ["Permission denied (", "Too many authentication failures", "Host key verification failed"];

#[derive(Debug, Clone)]
pub(super) enum Keyboard {
    /// No dashboard competes with the command.
    Free,
    /// It is the dashboard's, but lent to the command for as long as this is true.
    Dashboard { is_lent: watch::Sender<bool> },
}

impl Keyboard {
    /// A keyboard that the first command may use, and a future that completes when the dashboard has it back.
    pub(super) fn lend() -> (Self, impl Future<Output = ()>) {
        let (is_lent, mut changes) = watch::channel(true);
        // An error means that the source has ended, which frees the keyboard, too.
        (Self::Dashboard { is_lent }, async move { _ = changes.wait_for(|is_lent| !is_lent).await })
    }

    pub(super) fn is_lent(&self) -> bool {
        matches!(self, Self::Dashboard { is_lent } if *is_lent.borrow())
    }

    pub(super) fn take_back(&self) {
        if let Self::Dashboard { is_lent } = self {
            is_lent.send_replace(false);
        }
    }

    /// Passes on a line of the command's stderr while the user waits for it. It may be the address of a single sign-on.
    pub(super) fn show(&self, line: &str) {
        if self.is_lent() {
            let _ = writeln!(io::stderr(), "{line}");
        }
    }

    /// Keeps a command from the terminal if the dashboard has that.
    pub(super) fn restrict(&self, command: &mut Command) {
        if matches!(self, Self::Free) || self.is_lent() {
            return;
        }
        // The kernel stops a background process that reads the terminal, whichever program it is.
        command.process_group(0);
        // OpenSSH 8.4 and later then do not try: they ask in the user's own window, or fail at once.
        command.env("SSH_ASKPASS_REQUIRE", "force");
        if std::env::var_os("SSH_ASKPASS").is_none() {
            command.env("SSH_ASKPASS", "false");
        }
    }

    /// What to do if ssh ended for want of an answer. No retry could ask either, and failed logins may lock the account.
    pub(super) fn remedy_for_refusal(&self, status: Option<ExitStatus>, last_lines: &[String]) -> Option<&'static str> {
        let is_refused = status?.code() == Some(SSH_FAILED)
            && last_lines.iter().any(|line| SSH_REFUSALS.iter().any(|refusal| line.contains(refusal)));
        (is_refused && !matches!(self, Self::Free))
            .then_some("start lagtop again to log in, and use ssh-agent to let it reconnect")
    }
}
