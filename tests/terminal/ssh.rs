//! `--collector` through a real sshd on loopback. The far end runs the simulated cluster.

#![allow(clippy::expect_used)]

use std::fs;
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::PermissionsExt;
use std::process::Command;
use std::time::Duration;

use rustix::process::{Pid, Signal, geteuid, kill_process};
use tempfile::TempDir;

use crate::support::terminal::Terminal;
use crate::support::{Running, wait_until};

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
        for (key, passphrase) in [("host", ""), ("user", passphrase)] {
            let arguments = ["-q", "-t", "ed25519", "-N", passphrase, "-f", &format!("{path}/{key}")];
            assert!(Command::new("ssh-keygen").args(arguments).status().expect("ssh-keygen").success());
        }
        let address = TcpListener::bind("127.0.0.1:0").and_then(|free| free.local_addr()).expect("a port");
        let server = [
            format!("ListenAddress {address}\nHostKey {path}/host\nAuthorizedKeysFile {path}/user.pub"),
            format!("AuthenticationMethods {methods}\nStrictModes no\nPidFile none\nLogLevel VERBOSE"),
            format!(
                "ForceCommand echo $$ >{path}/pid; exec '{}' collect --demo -g billing\n",
                env!("CARGO_BIN_EXE_lagtop")
            ),
        ];
        let client = [
            format!("HostName 127.0.0.1\nPort {}\nUserKnownHostsFile {path}/known_hosts", address.port()),
            format!("IdentityFile {path}/user\nIdentitiesOnly yes\nIdentityAgent none\n"),
        ];
        fs::write(format!("{path}/sshd_config"), server.join("\n")).expect("a file");
        fs::write(format!("{path}/ssh_config"), client.join("\n")).expect("a file");
        if geteuid().is_root() {
            // sshd drops its privileges there, and only its service creates the folder.
            fs::create_dir_all("/run/sshd").expect("a folder");
        }
        let arguments = ["-D", "-E", &format!("{path}/log"), "-f", &format!("{path}/sshd_config")];
        let sshd = Running::start(Command::new("/usr/sbin/sshd").args(arguments));
        wait_until("sshd", Duration::from_secs(30), || TcpStream::connect(address));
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
