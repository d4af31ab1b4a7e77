//! Writes to a terminal or a pipe on a thread of its own. Behind a hung SSH connection, a write blocks for hours, and
//! polling, judging and recording must go on meanwhile.

use std::io::{self, Write};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError, mpsc};
use std::time::Duration;

use tokio::sync::Notify;

/// Once this many bytes wait, further writes are dropped whole. Callers skip what a later write replaces, such as
/// pictures, so only days of messages reach this limit.
const MAX_PENDING_BYTES: usize = 1 << 20;

/// A writer that never blocks. Clones share one queue, and the thread ends with the last clone.
#[derive(Debug, Clone)]
pub(crate) struct BackgroundWriter {
    queue: mpsc::Sender<Vec<u8>>,
    shared: Arc<Shared>,
}

#[derive(Debug, Default)]
struct Shared {
    backlog: Mutex<Backlog>,
    /// These wake a thread and a task after each write.
    written: Condvar,
    written_async: Notify,
}

#[derive(Debug, Default)]
struct Backlog {
    pending_bytes: usize,
    /// The last error that no caller has seen yet.
    error: Option<io::Error>,
}

impl Shared {
    fn backlog(&self) -> MutexGuard<'_, Backlog> {
        self.backlog.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl BackgroundWriter {
    pub(crate) fn start(mut destination: impl Write + Send + 'static) -> io::Result<Self> {
        let (queue, received) = mpsc::channel::<Vec<u8>>();
        let writer = Self { queue, shared: Arc::default() };
        let shared = Arc::clone(&writer.shared);
        std::thread::Builder::new().name("output".into()).spawn(move || {
            for bytes in received {
                let result = destination.write_all(&bytes).and_then(|()| destination.flush());
                let mut backlog = shared.backlog();
                backlog.pending_bytes -= bytes.len();
                if let Err(error) = result {
                    backlog.error = Some(error);
                }
                shared.written.notify_all();
                shared.written_async.notify_one();
            }
        })?;
        Ok(writer)
    }

    /// Whether the destination has taken everything so far.
    pub(crate) fn is_idle(&self) -> bool {
        self.shared.backlog().pending_bytes == 0
    }

    /// Completes once the writer is idle. This is cancel safe, and meant for one task.
    pub(crate) async fn idle(&self) {
        while !self.is_idle() {
            self.shared.written_async.notified().await;
        }
    }

    /// Blocks until the writer is idle, but no longer than `timeout`.
    pub(crate) fn wait_until_idle(&self, timeout: Duration) {
        drop(
            self.shared.written.wait_timeout_while(self.shared.backlog(), timeout, |backlog| backlog.pending_bytes > 0),
        );
    }
}

impl Write for BackgroundWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let mut backlog = self.shared.backlog();
        if backlog.pending_bytes < MAX_PENDING_BYTES {
            self.queue.send(bytes.to_vec()).map_err(|_| io::ErrorKind::BrokenPipe)?;
            backlog.pending_bytes += bytes.len();
        }
        Ok(bytes.len())
    }

    /// Returns the error of an earlier write, and waits for nothing.
    fn flush(&mut self) -> io::Result<()> {
        self.shared.backlog().error.take().map_or(Ok(()), Err)
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    #[test]
    fn a_reader_that_stalls_holds_up_nothing_and_memory_stays_bounded() {
        let (mut reader, pipe) = io::pipe().unwrap();
        let mut writer = BackgroundWriter::start(pipe).unwrap();
        let more_than_a_pipe_holds = vec![b'x'; 2 * MAX_PENDING_BYTES];
        writer.write_all(&more_than_a_pipe_holds).unwrap();
        writer.write_all(b"dropped").unwrap();
        assert!(!writer.is_idle());
        reader.read_exact(&mut more_than_a_pipe_holds.clone()).unwrap();
        writer.wait_until_idle(Duration::MAX);
        writer.write_all(b"back").unwrap();
        drop(writer);
        assert_eq!(io::read_to_string(reader).unwrap(), "back");
    }

    #[test]
    fn a_failed_write_is_reported_by_the_next_flush() {
        let mut writer = BackgroundWriter::start(io::Cursor::new([0; 2])).unwrap();
        writer.write_all(b"too long").unwrap();
        writer.wait_until_idle(Duration::MAX);
        assert_eq!(writer.flush().unwrap_err().kind(), io::ErrorKind::WriteZero);
    }
}
