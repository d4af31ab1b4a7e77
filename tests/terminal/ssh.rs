//! `--collector` through a real sshd on loopback. The far end runs the simulated cluster.

#![allow(clippy::expect_used)]

use std::fs;
use std::net::{TcpListener, TcpStream};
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
        let folder = tempfile::tempdir().expect("a folder");
        let path = folder.path().display();
        for (key, passphrase) in [("host", ""), ("user", passphrase)] {
            let arguments = ["-q", "-t", "ed25519", "-N", passphrase, "-f", &format!("{path}/{key}")];
            assert!(Command::new("ssh-keygen").args(arguments).status().expect("ssh-keygen").success());
        }
        let address = TcpListener::bind("127.0.0.1:0").and_then(|free| free.local_addr()).expect("a port");
        let server = [
            format!("ListenAddress {address}\nHostKey {path}/host\nAuthorizedKeysFile {path}/user.pub"),
            "AuthenticationMethods publickey\nStrictModes no\nPidFile none\nLogLevel ERROR".to_owned(),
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
        let sshd =
            Running::start(Command::new("/usr/sbin/sshd").args(["-D", "-e", "-f", &format!("{path}/sshd_config")]));
        wait_until("sshd", Duration::from_secs(30), || TcpStream::connect(address));
        Self { _sshd: sshd, folder }
    }

    /// A dashboard whose user has answered the question about the unknown host key.
    fn dashboard(&self, answer: &str) -> Terminal {
        let collector = format!("ssh -F {}/ssh_config jump lagtop", self.folder.path().display());
        let mut terminal = Terminal::start(&["-b", "127.0.0.1:1", "--collector", &collector], (200, 30), &[]);
        assert!(!terminal.shows("continue connecting").contains("read-only"));
        terminal.press(&format!("{answer}\r"));
        terminal
    }

    fn collector(&self) -> Option<Pid> {
        Pid::from_raw(fs::read_to_string(self.folder.path().join("pid")).ok()?.trim().parse().ok()?)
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
    let first = host.collector();
    host.kill_collector();
    terminal.wait("a new collector", |text| host.collector().or(first) != first && !text.contains("STALE"));
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
}

#[test]
fn the_manual_page_is_text_on_a_terminal() {
    let mut terminal = Terminal::start(&["man"], (100, 500), &[]);
    let page = terminal.shows("LAGTOP_LOG_HISTORY");
    assert!(page.contains("--collector") && page.contains("--storm") && !page.contains(".TH"), "{page}");
    assert_eq!(terminal.ended(), 0);
}
