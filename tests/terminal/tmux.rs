//! The dashboard in a tmux without a configuration, which ignores the clipboard sequence.

use std::process::Command;
use std::time::Duration;

use crate::support::{LAGTOP, Ran, run, wait_until};

/// A server of its own, which ends with the test.
struct Tmux(tempfile::TempDir);

impl Tmux {
    fn run(&self, arguments: &[&str]) -> Ran {
        run(Command::new("tmux").args(["-f", "/dev/null", "-S"]).arg(self.0.path().join("socket")).args(arguments))
    }

    fn wait_for(&self, arguments: &[&str], text: &str) {
        wait_until(text, Duration::from_secs(60), || {
            let out = self.run(arguments).out;
            if out.contains(text) { Ok(()) } else { Err(out) }
        });
    }
}

impl Drop for Tmux {
    fn drop(&mut self) {
        self.run(&["kill-server"]);
    }
}

#[test]
#[ignore = "long: needs tmux"]
fn y_fills_the_paste_buffer() {
    let tmux = Tmux(tempfile::tempdir().expect("a folder"));
    tmux.run(&["new-session", "-d", LAGTOP, "demo", "--no-captions", "-g", "audit"]);
    tmux.wait_for(&["capture-pane", "-p"], "audit: ");
    tmux.run(&["send-keys", "y"]);
    tmux.wait_for(&["show-buffer"], "audit");
}
