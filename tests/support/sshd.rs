//! A real sshd on loopback, with one user key.

use std::fs;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use rustix::process::geteuid;

use super::{Running, reserved_address, wait_until};

/// Starts it with these further lines of configuration. Its files and its `log` go to `folder`, and `ssh -F FOLDER/ssh_config jump`
/// logs in.
pub(crate) fn start(folder: &Path, passphrase: &str, configuration: &str) -> Running {
    let path = folder.display();
    for (key, passphrase) in [("host", ""), ("user", passphrase)] {
        let arguments = ["-q", "-t", "ed25519", "-N", passphrase, "-f", &format!("{path}/{key}")];
        assert!(Command::new("ssh-keygen").args(arguments).status().expect("ssh-keygen").success());
    }
    let address = reserved_address();
    let server = [
        format!("ListenAddress {address}\nHostKey {path}/host\nAuthorizedKeysFile {path}/user.pub"),
        format!("StrictModes no\nPidFile {path}/sshd.pid\n{configuration}\n"),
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
    // It writes this file once it listens. A connection would only prove that something does.
    wait_until("sshd to listen", Duration::from_secs(30), || {
        fs::metadata(folder.join("sshd.pid")).map_err(|_| fs::read_to_string(folder.join("log")).unwrap_or_default())
    });
    sshd
}
