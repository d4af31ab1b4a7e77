//! `--collector` through a real sshd on loopback. The far end runs the simulated cluster.

#![allow(clippy::expect_used)]

use std::fs;
use std::os::unix::fs::PermissionsExt;

use rustix::process::{Pid, Signal, kill_process};
use tempfile::TempDir;

use crate::support::terminal::Terminal;
use crate::support::{Running, sshd};

/// As commands, it would open the help, close it, and quit.
const PASSPHRASE: &str = "?qqqq";

struct JumpHost {
    _sshd: Running,
    folder: TempDir,
}

impl JumpHost {
    fn start(passphrase: &str) -> Self {
        Self::offering("publickey", passphrase)
    }

    /// `methods` is the value of `AuthenticationMethods`.
    fn offering(methods: &str, passphrase: &str) -> Self {
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().display();
        let command = format!("echo $$ >{path}/pid; exec '{}' collect --demo -g billing", env!("CARGO_BIN_EXE_lagtop"));
        let configuration = format!("AuthenticationMethods {methods}\nLogLevel VERBOSE\nForceCommand {command}");
        let sshd = sshd::start(folder.path(), passphrase, &configuration);
        Self { _sshd: sshd, folder }
    }

    /// A dashboard whose user has answered the question about the unknown host key.
    fn dashboard(&self, answer: &str) -> Terminal {
        self.dashboard_with(answer, &[])
    }

    fn dashboard_with(&self, answer: &str, variables: &[(&str, &str)]) -> Terminal {
        let collector = format!("ssh -F {}/ssh_config jump lagtop", self.folder.path().display());
        let mut terminal = Terminal::start(&["-b", "127.0.0.1:1", "--collector", &collector], (200, 30), variables);
        assert!(!terminal.shows("continue connecting").contains("read-only"));
        terminal.press(&format!("{answer}\r"));
        terminal
    }

    fn collector(&self) -> Option<Pid> {
        Pid::from_raw(fs::read_to_string(self.folder.path().join("pid")).ok()?.trim().parse().ok()?)
    }

    fn log(&self) -> String {
        fs::read_to_string(self.folder.path().join("log")).expect("the log")
    }

    /// Ends the collector, and waits until the dashboard has another one. The host refuses the key `refusals` times first.
    fn interrupt(&self, terminal: &mut Terminal, refusals: usize) {
        let (key, aside) = (self.folder.path().join("user.pub"), self.folder.path().join("aside"));
        let count_refusals = || self.log().matches("Connection closed by authenticating user").count();
        let (first, expected) = (self.collector(), count_refusals() + refusals);
        if refusals > 0 {
            fs::rename(&key, &aside).expect("the key");
        }
        self.kill_collector();
        if refusals > 0 {
            terminal.wait("refusals", |_| count_refusals() >= expected);
            fs::rename(&aside, &key).expect("the key");
        }
        terminal.wait("a new collector", |text| self.collector().or(first) != first && !text.contains("STALE"));
    }

    fn kill_collector(&self) {
        kill_process(self.collector().expect("a collector"), Signal::KILL).expect("a process");
    }
}

#[test]
#[ignore = "long: needs sshd"]
fn ssh_asks_before_the_dashboard_opens_and_never_while_it_is_open() {
    let host = JumpHost::start(PASSPHRASE);
    let mut terminal = host.dashboard("yes");
    terminal.shows("Enter passphrase");
    terminal.press(&format!("{PASSPHRASE}\r"));
    terminal.shows("billing");
    host.kill_collector();
    terminal.shows("ssh-agent");
    assert_eq!(terminal.written().matches("Enter passphrase").count(), 1);
    assert!(!terminal.written().contains(PASSPHRASE));
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
    terminal.restored();
}

#[test]
#[ignore = "long: needs sshd"]
fn a_refused_host_key_ends_lagtop_and_a_login_without_prompts_reconnects() {
    let host = JumpHost::start("");
    assert_eq!(host.dashboard("no").ended(), 2);
    let mut terminal = host.dashboard("yes");
    terminal.shows("billing");
    host.interrupt(&mut terminal, 0);
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
}

#[test]
#[ignore = "long: needs sshd"]
fn a_key_that_is_refused_for_a_while_reconnects_and_no_password_is_sent() {
    let host = JumpHost::offering("publickey password", "");
    let mut terminal = host.dashboard("yes");
    terminal.shows("billing");
    host.interrupt(&mut terminal, 2);
    assert!(terminal.written().contains("(publickey,password)"), "the host offers passwords");
    assert!(!host.log().contains("Failed password"), "{}", host.log());
}

#[test]
#[ignore = "long: needs sshd"]
fn a_reconnect_asks_the_users_askpass() {
    let host = JumpHost::offering("publickey password", PASSPHRASE);
    let askpass = host.folder.path().join("askpass");
    fs::write(&askpass, format!("#!/bin/sh\necho '{PASSPHRASE}'\n")).expect("a file");
    fs::set_permissions(&askpass, fs::Permissions::from_mode(0o700)).expect("a file");
    let mut terminal = host.dashboard_with("yes", &[("SSH_ASKPASS", &askpass.to_string_lossy())]);
    terminal.shows("Enter passphrase");
    terminal.press(&format!("{PASSPHRASE}\r"));
    terminal.shows("billing");
    host.interrupt(&mut terminal, 0);
    assert_eq!(terminal.written().matches("Enter passphrase").count(), 1);
}

#[test]
fn the_manual_page_is_text_on_a_terminal() {
    let mut terminal = Terminal::start(&["man"], (100, 500), &[]);
    let page = terminal.shows("LAGTOP_LOG_HISTORY");
    assert!(page.contains("--collector") && page.contains("--storm") && !page.contains(".TH"), "{page}");
    assert_eq!(terminal.ended(), 0);
}
