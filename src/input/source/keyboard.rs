//! Who reads the terminal while `--collector` runs a command such as ssh. That command opens /dev/tty for its prompts, so
//! pipes do not keep it apart from the dashboard, which would take a passphrase as commands.

use std::io::{self, Write};
use std::path::Path;
use std::process::ExitStatus;

use tokio::process::Command;
use tokio::sync::watch;

/// The exit code of ssh for a failure of its own.
const SSH_FAILED: i32 = 255;
/// What ssh says when a host refuses its login.
const LOGIN_REFUSALS: [&str; 2] = ["Permission denied (", "Too many authentication failures"];
const HOST_KEY_REFUSAL: &str = "Host key verification failed";
/// What ssh says when the process that it started for `ProxyJump` or `ProxyCommand` has ended.
const PROXY_FAILURES: [&str; 2] = ["kex_exchange_identification", "UNKNOWN port 65535"];

#[derive(Debug, Clone)]
pub(super) enum Keyboard {
    /// No dashboard competes with the command.
    Free,
    /// It is the dashboard's, but lent to the command for as long as `is_lent` is true.
    Dashboard { is_lent: watch::Sender<bool>, answers: Answers },
}

/// Who answers the prompts of a command that reconnects.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Answers {
    /// The command is ssh, and gets no answers. It skips the method `password`, but tries `keyboard-interactive` once,
    /// because a second factor that is a push message uses that method and asks nothing.
    NobodyOnce,
    /// The command is ssh, and skips every method that might ask.
    Nobody,
    /// The command is ssh, and asks the user's `SSH_ASKPASS`.
    Askpass,
    /// The command is another program. A wrapper such as sshpass answers on a terminal of its own, so the ssh inside it
    /// must still ask there.
    Wrapper,
}

impl Answers {
    fn of(program: &str, has_askpass: bool) -> Self {
        match (Path::new(program).ends_with("ssh"), has_askpass) {
            (true, true) => Self::Askpass,
            (true, false) => Self::NobodyOnce,
            (false, _) => Self::Wrapper,
        }
    }
}

impl Keyboard {
    /// A keyboard that the first command may use, and a future that completes when the dashboard has it back.
    pub(super) fn lend(program: &str) -> (Self, impl Future<Output = ()> + use<>) {
        let (is_lent, mut changes) = watch::channel(true);
        let answers = Answers::of(program, std::env::var_os("SSH_ASKPASS").is_some());
        // An error means that the source has ended, which frees the keyboard, too.
        (Self::Dashboard { is_lent, answers }, async move { _ = changes.wait_for(|is_lent| !is_lent).await })
    }

    pub(super) fn is_lent(&self) -> bool {
        matches!(self, Self::Dashboard { is_lent, .. } if *is_lent.borrow())
    }

    pub(super) fn take_back(&self) {
        if let Self::Dashboard { is_lent, .. } = self {
            is_lent.send_replace(false);
        }
    }

    /// Passes on a line of the command's stderr while the user waits for it. It may be the address of a single sign-on.
    pub(super) fn show(&self, line: &str) {
        if self.is_lent() {
            let _ = writeln!(io::stderr(), "{line}");
        }
    }

    /// Keeps a command from the terminal if the dashboard has that. The command must have no arguments yet, because ssh
    /// takes options only before the remote command, and uses the first value of each.
    pub(super) fn restrict(&self, command: &mut Command) {
        let Self::Dashboard { answers, .. } = self else { return };
        if self.is_lent() {
            return;
        }
        // The kernel stops a background process that reads the terminal, whichever program it is.
        command.process_group(0);
        match answers {
            // OpenSSH 8.4 and later then ask in the user's own window, and not on the terminal.
            Answers::Askpass => _ = command.env("SSH_ASKPASS_REQUIRE", "force"),
            // Without these options, ssh takes a prompt that fails for an empty password, and sends three of them.
            Answers::NobodyOnce => {
                fail_prompts(command.args(["-o", "PasswordAuthentication=no", "-o", "NumberOfPasswordPrompts=1"]));
            }
            Answers::Nobody => fail_prompts(command.args(["-o", "BatchMode=yes"])),
            Answers::Wrapper => {}
        }
    }

    /// The refusal, if ssh ended for want of an answer. Once a host that takes passwords has refused a login, later
    /// attempts send none: each wrong one brings the account nearer to being locked.
    pub(super) fn note_refusal(&mut self, status: Option<ExitStatus>, last_lines: &[String]) -> Option<Refusal> {
        let is_first_login = self.is_lent();
        let Self::Dashboard { answers, .. } = self else { return None };
        if status?.code() != Some(SSH_FAILED) {
            return None;
        }
        let line_with = |texts: &[&str]| last_lines.iter().find(|line| texts.iter().any(|text| line.contains(text)));
        if line_with(&[HOST_KEY_REFUSAL]).is_some() {
            return Some(if is_first_login { Refusal::NeedsAnswer } else { Refusal::UnverifiedHost });
        }
        let line = line_with(&LOGIN_REFUSALS)?;
        if is_first_login {
            return Some(Refusal::NeedsAnswer);
        }
        let takes_only_keys = line.contains("(publickey") && !line.contains("password") && !line.contains("keyboard");
        if takes_only_keys {
            return Some(Refusal::NeedsKey);
        }
        // lagtop can withhold passwords only from an ssh that it starts itself.
        if *answers == Answers::Wrapper || line_with(&PROXY_FAILURES).is_some() {
            return Some(Refusal::NeedsAnswer);
        }
        // Only `keyboard-interactive` can have sent an answer. A host that did not offer it may ask for a push message
        // once it accepts the key again.
        if *answers == Answers::Askpass || line.contains("keyboard") || !line.contains("(publickey") {
            *answers = Answers::Nobody;
        }
        Some(Refusal::NeedsKey)
    }
}

/// Makes every prompt of ssh fail. The ssh that connects to the host of `ProxyJump` inherits variables, but no options.
fn fail_prompts(command: &mut Command) {
    command.env("SSH_ASKPASS_REQUIRE", "force").env("SSH_ASKPASS", "false");
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Refusal {
    /// A retry works once the agent has the key, a certificate has been renewed, or the host accepts the key again.
    NeedsKey,
    /// A retry works once the host's key is known.
    UnverifiedHost,
    /// The user has failed to log in, or a retry might send a wrong password.
    NeedsAnswer,
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;

    use super::*;

    const OF_KEY: &str = "Permission denied (publickey).";
    const OF_PASSWORD: &str = "Permission denied (publickey,password).";

    fn of_dashboard(program: &str, has_askpass: bool) -> Keyboard {
        Keyboard::Dashboard { is_lent: watch::channel(false).0, answers: Answers::of(program, has_askpass) }
    }

    fn refusal(keyboard: &mut Keyboard, stderr: &str) -> Option<Refusal> {
        let lines: Vec<String> = stderr.lines().map(str::to_owned).collect();
        keyboard.note_refusal(Some(ExitStatus::from_raw(SSH_FAILED << 8)), &lines)
    }

    /// The arguments and the names of the variables that a reconnect gets.
    fn additions(keyboard: &Keyboard) -> String {
        let mut command = Command::new("program");
        keyboard.restrict(&mut command);
        let words = command.as_std().get_args().chain(command.as_std().get_envs().map(|(name, _)| name));
        words.map(|word| word.to_string_lossy()).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn a_reconnect_asks_only_the_users_askpass_or_wrapper() {
        assert_eq!(
            additions(&of_dashboard("/usr/bin/ssh", false)),
            "-o PasswordAuthentication=no -o NumberOfPasswordPrompts=1 SSH_ASKPASS SSH_ASKPASS_REQUIRE"
        );
        assert_eq!(additions(&of_dashboard("ssh", true)), "SSH_ASKPASS_REQUIRE");
        assert_eq!(additions(&of_dashboard("sshpass", false)), "");
        assert_eq!(additions(&Keyboard::lend("ssh").0), "");
    }

    #[test]
    fn a_refusal_is_final_only_if_a_retry_might_send_a_password() {
        let of_proxy = format!("{OF_PASSWORD}\nConnection closed by UNKNOWN port 65535");
        for (program, stderr, expected) in [
            ("ssh", OF_KEY, Some(Refusal::NeedsKey)),
            ("ssh", OF_PASSWORD, Some(Refusal::NeedsKey)),
            ("ssh", "Too many authentication failures", Some(Refusal::NeedsKey)),
            ("ssh", HOST_KEY_REFUSAL, Some(Refusal::UnverifiedHost)),
            ("ssh", &of_proxy, Some(Refusal::NeedsAnswer)),
            ("ssh", "Connection refused", None),
            ("wrapper", OF_KEY, Some(Refusal::NeedsKey)),
            ("wrapper", OF_PASSWORD, Some(Refusal::NeedsAnswer)),
        ] {
            assert_eq!(refusal(&mut of_dashboard(program, false), stderr), expected, "{program}: {stderr}");
        }
        assert_eq!(refusal(&mut Keyboard::lend("ssh").0, OF_KEY), Some(Refusal::NeedsAnswer), "the first login");
    }

    #[test]
    fn keyboard_interactive_is_tried_until_the_host_has_refused_it() {
        let mut keyboard = of_dashboard("ssh", false);
        refusal(&mut keyboard, OF_PASSWORD);
        assert!(!additions(&keyboard).contains("BatchMode"));
        refusal(&mut keyboard, "Permission denied (publickey,keyboard-interactive).");
        assert_eq!(additions(&keyboard), "-o BatchMode=yes SSH_ASKPASS SSH_ASKPASS_REQUIRE");
    }

    #[test]
    fn askpass_is_used_until_a_password_may_have_been_refused() {
        let mut keyboard = of_dashboard("ssh", true);
        refusal(&mut keyboard, OF_KEY);
        assert!(!additions(&keyboard).contains("BatchMode"));
        assert_eq!(refusal(&mut keyboard, OF_PASSWORD), Some(Refusal::NeedsKey));
        assert!(additions(&keyboard).contains("BatchMode"));
    }
}
