//! Copies through tmux, which by default ignores the clipboard sequence (OSC 52) of an application.

use std::io::{self, Write};
use std::process::Stdio;

use crate::support::subprocess::{self, Purpose};

/// Whether lagtop runs in tmux, and that has taken the text.
pub(crate) fn load_buffer(text: &str) -> bool {
    // `-w` passes it on to the outer terminal. Before 3.2, tmux lacks that flag.
    let forms: [&[&str]; 2] = [&["-w", "-"], &["-"]];
    std::env::var_os("TMUX").is_some() && forms.into_iter().any(|arguments| run(arguments, text).unwrap_or(false))
}

fn run(arguments: &[&str], text: &str) -> io::Result<bool> {
    let mut tmux = subprocess::command("tmux", Purpose::Tool)
        .arg("load-buffer")
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .spawn()?;
    let is_written = tmux.stdin.take().is_some_and(|mut input| input.write_all(text.as_bytes()).is_ok());
    Ok(tmux.wait()?.success() && is_written)
}
