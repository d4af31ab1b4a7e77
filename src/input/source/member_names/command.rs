//! Runs the command that lists the names, and ends all that it has started.

use std::io;
use std::os::fd::AsFd;
use std::os::unix::process::CommandExt;
use std::process::{Output, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, WaitOptions, kill_process_group, waitpgid};
use tokio::io::AsyncReadExt;

use crate::support::subprocess::{self, Purpose};

/// A killed process ends at once, unless it belongs to another user or waits for a disk.
const MAX_TIME_TO_DIE: Duration = Duration::from_millis(200);

/// Kills a process group when it is dropped: after its leader has ended, at a timeout, and when lagtop ends.
struct ProcessGroup(Pid);

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        // Its orphans come to this process meanwhile. In a container, no init may be there to reap them.
        #[cfg(target_os = "linux")]
        let _ = rustix::process::set_child_subreaper(Some(rustix::process::getpid()));
        let _ = kill_process_group(self.0, Signal::KILL);
        let began = Instant::now();
        // This fails when no child is left in the group.
        while let Ok(reaped) = waitpgid(self.0, WaitOptions::NOHANG)
            && began.elapsed() < MAX_TIME_TO_DIE
        {
            if reaped.is_none() {
                std::thread::sleep(Duration::from_millis(1));
            }
        }
        #[cfg(target_os = "linux")]
        let _ = rustix::process::set_child_subreaper(None);
    }
}

/// What the command has printed when it ends. A child that it leaves behind may hold its pipes open for much longer.
pub(super) async fn run(words: &[String], max_bytes: usize) -> io::Result<Output> {
    let (program, arguments) = words.split_first().ok_or(io::ErrorKind::NotFound)?;
    let mut command = subprocess::command(program, Purpose::Tool);
    // In a group of its own, it also cannot take the dashboard's keys for a prompt.
    command.args(arguments).stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped()).process_group(0);
    let mut child = tokio::process::Command::from(command).spawn()?;
    let _group = child.id().and_then(|id| Pid::from_raw(id as i32)).map(ProcessGroup);
    let (mut out, mut err) = child.stdout.take().zip(child.stderr.take()).ok_or(io::Error::other("it has no pipes"))?;
    let (mut stdout, mut stderr) = (Vec::new(), Vec::new());
    let (mut is_out_open, mut is_err_open) = (true, true);
    let status = loop {
        tokio::select! {
            read = out.read_buf(&mut stdout), if is_out_open => is_out_open = read? > 0,
            read = err.read_buf(&mut stderr), if is_err_open => is_err_open = read? > 0,
            status = child.wait() => break status?,
        }
        if stdout.len() + stderr.len() > max_bytes {
            return Err(io::Error::other(format!("it prints more than {} MiB", max_bytes >> 20)));
        }
    };
    read_waiting_bytes(&out, &mut stdout)?;
    read_waiting_bytes(&err, &mut stderr)?;
    Ok(Output { status, stdout, stderr })
}

fn read_waiting_bytes(pipe: &impl AsFd, bytes: &mut Vec<u8>) -> io::Result<()> {
    let mut waiting = vec![0; rustix::io::ioctl_fionread(pipe)? as usize];
    let length = if waiting.is_empty() { 0 } else { rustix::io::read(pipe, &mut waiting[..])? };
    bytes.extend(&waiting[..length]);
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::fs::File;
    use std::io::Read;
    use std::path::PathBuf;

    use super::*;

    /// A command whose child holds a named pipe open for as long as it lives.
    fn with_child(folder: &tempfile::TempDir, rest: &str) -> ([String; 3], PathBuf) {
        let pipe = folder.path().join("alive");
        assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        let script = format!("exec 3> {}; sleep 600 & {rest}", pipe.display());
        (["sh".to_owned(), "-c".to_owned(), script], pipe)
    }

    async fn in_time<T: Send + 'static>(work: impl FnOnce() -> io::Result<T> + Send + 'static) -> T {
        let (sender, result) = tokio::sync::oneshot::channel();
        std::thread::spawn(move || sender.send(work()).is_ok());
        tokio::time::timeout(std::time::Duration::from_secs(60), result).await.unwrap().unwrap().unwrap()
    }

    #[tokio::test]
    async fn a_command_that_succeeds_does_not_wait_for_its_child() {
        let folder = tempfile::tempdir().unwrap();
        let (words, pipe) = with_child(&folder, "seq 100000");
        let command = tokio::spawn(async move { run(&words, 1 << 20).await });
        in_time(|| std::fs::read(pipe)).await;
        assert!(command.await.unwrap().unwrap().stdout.ends_with(b"\n99999\n100000\n"));
    }

    #[tokio::test]
    async fn a_command_that_is_given_up_ends_with_its_children() {
        let folder = tempfile::tempdir().unwrap();
        let (words, pipe) = with_child(&folder, "echo >&3; wait");
        let command = tokio::spawn(async move { run(&words, 1 << 20).await });
        let mut alive = in_time(|| File::open(pipe).and_then(|mut it| it.read_exact(&mut [0]).map(|()| it))).await;
        command.abort();
        assert_eq!(in_time(move || alive.read_to_end(&mut Vec::new())).await, 0);
    }

    #[tokio::test]
    async fn endless_output_is_an_error() {
        assert_eq!(run(&["yes".to_owned()], 1 << 20).await.unwrap_err().to_string(), "it prints more than 1 MiB");
    }
}
