//! Who reads the terminal while `--collector` runs a command such as ssh. That command opens /dev/tty for its prompts, so
//! pipes do not keep it apart from the dashboard, which would take a passphrase as commands.

use std::io::{self, Write};
use std::path::Path;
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
        // A wrapper such as sshpass answers on a terminal of its own, so the ssh inside it must still ask there.
        if !Path::new(command.as_std().get_program()).ends_with("ssh") {
            return;
        }
        // OpenSSH 8.4 and later then do not try: they ask in the user's own window, or fail at once.
        command.env("SSH_ASKPASS_REQUIRE", "force");
        if std::env::var_os("SSH_ASKPASS").is_none() {
            command.env("SSH_ASKPASS", "false");
        }
    }

    /// The refusal, if ssh ended for want of an answer.
    pub(super) fn refusal(&self, status: Option<ExitStatus>, last_lines: &[String]) -> Option<Refusal> {
        if matches!(self, Self::Free) || status?.code() != Some(SSH_FAILED) {
            return None;
        }
        let line = last_lines.iter().find(|line| SSH_REFUSALS.iter().any(|refusal| line.contains(refusal)))?;
        let takes_only_keys = line.contains("(publickey") && !line.contains("password") && !line.contains("keyboard");
        Some(if takes_only_keys && !self.is_lent() { Refusal::NeedsKey } else { Refusal::NeedsAnswer })
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Refusal {
    /// A retry works once the agent has the key, or a certificate has been renewed.
    NeedsKey,
    /// No retry could ask either, and each empty password brings the account nearer to being locked.
    NeedsAnswer,
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;

    use super::*;

    fn of_dashboard() -> Keyboard {
        Keyboard::Dashboard { is_lent: watch::channel(false).0 }
    }

    #[test]
    fn only_ssh_itself_is_told_not_to_ask() {
        let is_told = ["ssh", "/usr/bin/ssh", "sshpass"].map(|program| {
            let mut command = Command::new(program);
            of_dashboard().restrict(&mut command);
            command.as_std().get_envs().any(|(name, _)| name == "SSH_ASKPASS_REQUIRE")
        });
        assert_eq!(is_told, [true, true, false]);
    }

    #[test]
    fn a_refused_key_is_tried_again_but_no_password() {
        let lines = ["Permission denied (publickey).", "Permission denied (publickey,password).", "Connection refused"];
        let status = Some(ExitStatus::from_raw(SSH_FAILED << 8));
        let refusals = lines.map(|line| of_dashboard().refusal(status, &[line.to_owned()]));
        assert_eq!(refusals, [Some(Refusal::NeedsKey), Some(Refusal::NeedsAnswer), None]);
    }
}
