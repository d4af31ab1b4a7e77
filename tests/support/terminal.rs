//! A pseudo-terminal for the dashboard, with a terminal emulator that keeps its screen.

use std::{
    fs::File,
    io::{Read, Write},
    num::NonZeroU16,
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering},
    },
    thread,
};

use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};
use rustix::process::{Pid, Signal, kill_process};
use rustix::termios::{LocalModes, tcgetattr};

use super::lagtop::LAGTOP;
use super::wait::{DEADLINE, wait_until};

/// A program in a terminal. Dropping it kills the program.
pub(crate) struct Terminal {
    child: Box<dyn Child + Send + Sync>,
    /// `None` once the terminal has gone away.
    ends: Option<(Box<dyn MasterPty + Send>, Box<dyn Write + Send>)>,
    seen: Arc<Mutex<Seen>>,
    gone: Arc<AtomicBool>,
}

struct Seen {
    screen: vt100::Parser,
    /// Every byte that was written to the terminal.
    written: Vec<u8>,
}

fn cells(count: u16) -> NonZeroU16 {
    NonZeroU16::new(count).expect("at least one")
}

fn size(columns: u16, rows: u16) -> PtySize {
    PtySize { rows, cols: columns, pixel_width: 0, pixel_height: 0 }
}

impl Terminal {
    /// Runs `lagtop` with these arguments in a terminal of this size. The environment has only these variables, TERM
    /// and LANG.
    pub(crate) fn start(args: &[&str], (columns, rows): (u16, u16), environment: &[(&str, &str)]) -> Self {
        let mut command = CommandBuilder::new(LAGTOP);
        command.args(args);
        Self::run(command, (columns, rows), environment)
    }

    /// Runs any command in the same way.
    pub(crate) fn run(mut command: CommandBuilder, (columns, rows): (u16, u16), environment: &[(&str, &str)]) -> Self {
        let pair = native_pty_system().openpty(size(columns, rows)).expect("a pseudo-terminal");
        command.env_clear();
        command.env("TERM", "xterm-256color");
        command.env("LANG", "C.UTF-8");
        for (name, value) in environment {
            command.env(name, value);
        }
        let child = pair.slave.spawn_command(command).expect("the program starts");
        drop(pair.slave);
        let screen = vt100::Parser::new(cells(rows), cells(columns), 0);
        let seen = Arc::new(Mutex::new(Seen { screen, written: Vec::new() }));
        let gone = Arc::new(AtomicBool::new(false));
        let mut output = pair.master.try_clone_reader().expect("a reader");
        let (kept, leave) = (Arc::clone(&seen), Arc::clone(&gone));
        thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Ok(length @ 1..) = output.read(&mut buffer) {
                let mut seen = kept.lock().unwrap();
                seen.screen.process(&buffer[..length]);
                seen.written.extend_from_slice(&buffer[..length]);
                if leave.load(Ordering::Acquire) {
                    return;
                }
            }
        });
        let keys = pair.master.take_writer().expect("a writer");
        Self { child, ends: Some((pair.master, keys)), seen, gone }
    }

    fn seen(&self) -> MutexGuard<'_, Seen> {
        self.seen.lock().unwrap()
    }

    /// Types keys, given as bytes.
    pub(crate) fn press(&mut self, keys: &str) {
        let (_, writer) = self.ends.as_mut().expect("a terminal");
        writer.write_all(keys.as_bytes()).and_then(|()| writer.flush()).expect("keys are taken");
    }

    pub(crate) fn resize(&self, columns: u16, rows: u16) {
        self.seen().screen.screen_mut().set_size(cells(rows), cells(columns));
        let (master, _) = self.ends.as_ref().expect("a terminal");
        master.resize(size(columns, rows)).expect("a new size");
    }

    pub(crate) fn signal(&self, signal: Signal) {
        let pid = Pid::from_raw(self.pid().cast_signed()).expect("a process id");
        kill_process(pid, signal).expect("a signal is sent");
    }

    /// Stops reading what is written to the terminal, after the next bytes.
    pub(crate) fn stall(&self) {
        self.gone.store(true, Ordering::Release);
    }

    /// Makes every write to the terminal block, as behind a hung SSH connection, or lets writes through again.
    pub(crate) fn set_blocked(&self, is_blocked: bool) {
        use rustix::termios::{Action, tcflow};
        let name = self.ends.as_ref().and_then(|(master, _)| master.tty_name()).expect("a terminal");
        let action = if is_blocked { Action::OOff } else { Action::OOn };
        tcflow(File::open(name).expect("a terminal"), action).expect("flow control");
    }

    /// Makes the terminal go away. Its other end closes with the next bytes.
    pub(crate) fn vanish(&mut self) {
        self.gone.store(true, Ordering::Release);
        self.ends = None;
    }

    pub(crate) fn pid(&self) -> u32 {
        self.child.process_id().expect("a process id")
    }

    /// The screen as text, one line per row.
    pub(crate) fn text(&self) -> String {
        self.seen().screen.screen().contents()
    }

    /// Everything that was written to the terminal so far.
    pub(crate) fn written(&self) -> String {
        String::from_utf8_lossy(&self.seen().written).into_owned()
    }

    pub(crate) fn bytes_written(&self) -> usize {
        self.seen().written.len()
    }

    /// Waits until a wholly drawn screen satisfies `shows`. Returns the screen.
    #[track_caller]
    pub(crate) fn wait(&self, what: &str, shows: impl Fn(&str) -> bool) -> String {
        wait_until(what, DEADLINE, || {
            let seen = self.seen();
            // A frame is a synchronized update, and may arrive in pieces.
            let is_drawing =
                seen.written.windows(8).rfind(|code| code.starts_with(b"\x1b[?2026")) == Some(b"\x1b[?2026h");
            let text = seen.screen.screen().contents();
            drop(seen);
            if !is_drawing && shows(&text) { Ok(text) } else { Err(format!("\n{text}")) }
        })
    }

    /// Waits until these words are on the screen. Returns the screen.
    #[track_caller]
    pub(crate) fn shows(&self, words: &str) -> String {
        self.wait(words, |text| text.contains(words))
    }

    /// Waits until the program has ended. Returns its exit code.
    #[track_caller]
    pub(crate) fn ended(&mut self) -> u32 {
        let child = &mut self.child;
        wait_until("the program to end", DEADLINE, || match child.try_wait() {
            Ok(Some(status)) => Ok(status.exit_code()),
            Ok(None) => Err("it runs".to_owned()),
            Err(error) => Err(error.to_string()),
        })
    }

    /// Waits until the terminal is back to normal: its modes, the cursor, the screen, and line input with echo.
    #[track_caller]
    pub(crate) fn restored(&self) {
        wait_until("the terminal to be restored", DEADLINE, || {
            let written = self.written();
            if !written.ends_with("\x1b[?2026l\x1b[0m\x1b]0;\x1b\\\x1b[23;0t\x1b[?2004l\x1b[?25h\x1b[?1049l") {
                let end: String = written.chars().skip(written.chars().count().saturating_sub(60)).collect();
                return Err(format!("it ends with {end:?}"));
            }
            let (modes, canonical) = (self.local_modes(), LocalModes::ICANON | LocalModes::ECHO);
            if modes.contains(canonical) { Ok(()) } else { Err(format!("still raw: {modes:?}")) }
        });
    }

    /// Waits until the program has turned the echo off, which it may do only after it has printed its prompt.
    #[track_caller]
    pub(crate) fn hides_input(&self) {
        wait_until("the echo to be off", DEADLINE, || {
            if self.local_modes().contains(LocalModes::ECHO) { Err("it is on".to_owned()) } else { Ok(()) }
        });
    }

    /// Waits until the program has lent the terminal to a command, which may print before that. Only then does Ctrl-C reach it.
    #[track_caller]
    pub(crate) fn is_lent(&self) {
        let (master, _) = self.ends.as_ref().expect("a terminal");
        wait_until("the terminal to be lent", DEADLINE, || match master.process_group_leader() {
            Some(leader) if leader.cast_unsigned() != self.pid() => Ok(()),
            leader => Err(format!("the foreground is {leader:?}")),
        });
    }

    fn local_modes(&self) -> LocalModes {
        let name = self.ends.as_ref().and_then(|(master, _)| master.tty_name()).expect("a terminal");
        tcgetattr(File::open(name).expect("a terminal")).expect("modes").local_modes
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
