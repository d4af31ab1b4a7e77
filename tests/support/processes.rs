//! Other processes, as `ps` and `pgrep` show them. macOS has no /proc.

use std::process::Command;

/// Both tools print nothing, and exit with 1, if no process matches.
fn output(program: &str, args: &[&str]) -> String {
    let output = Command::new(program).args(args).output().expect("ps and pgrep (Debian: procps)");
    assert!(output.stderr.is_empty(), "{program}: {output:?}");
    String::from_utf8_lossy(&output.stdout).trim().to_owned()
}

pub(crate) fn first_child(parent: u32) -> Option<u32> {
    output("pgrep", &["-P", &parent.to_string()]).lines().next()?.parse().ok()
}

/// An ended process stays listed until its parent has waited for it, and no test controls the parent of an orphan.
pub(crate) fn is_running(pid: &str) -> bool {
    output("ps", &["-o", "stat=", "-p", pid]).chars().next().is_some_and(|state| state != 'Z')
}

pub(crate) fn open_descriptors(pid: &str) -> usize {
    if cfg!(target_os = "linux") {
        return std::fs::read_dir(format!("/proc/{pid}/fd")).expect("the process").count();
    }
    output("lsof", &["-w", "-F", "f", "-p", pid]).lines().count()
}
