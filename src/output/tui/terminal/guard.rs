//! The terminal guard. It records each change that it makes to the terminal and undoes exactly those changes, however
//! the program ends. Undoing them twice is harmless.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::{AsFd, OwnedFd};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use rustix::termios::{OptionalActions, Termios, tcgetattr, tcsetattr};

/// A change to the terminal that must be undone.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Step {
    Alternate,
    Hidden,
    /// Bracketed paste: the terminal marks pasted text.
    Paste,
    Mouse,
    /// The terminal saves its title on a stack (XTWINOPS), so that the dashboard can set another.
    Title,
}

impl Step {
    fn does(self) -> &'static [u8] {
        match self {
            Self::Alternate => b"\x1b[?1049h",
            Self::Hidden => b"\x1b[?25l",
            Self::Paste => b"\x1b[?2004h",
            Self::Mouse => b"\x1b[?1000h\x1b[?1006h",
            Self::Title => b"\x1b[22;0t",
        }
    }

    fn undoes(self) -> &'static [u8] {
        match self {
            Self::Alternate => b"\x1b[?1049l",
            Self::Hidden => b"\x1b[?25h",
            Self::Paste => b"\x1b[?2004l",
            Self::Mouse => b"\x1b[?1006l\x1b[?1000l",
            // A terminal without the stack would keep showing old counts, so the title is emptied first.
            Self::Title => b"\x1b]0;\x1b\\\x1b[23;0t",
        }
    }
}

/// Ends a frame that was cut off, and resets all colours.
const PLAIN: &[u8] = b"\x1b[?2026l\x1b[0m";

/// The changes to the terminal that are not undone yet.
#[derive(Debug)]
struct Steps {
    keys: OwnedFd,
    screen: File,
    mouse: bool,
    saves_title: bool,
    /// The settings before raw mode.
    saved: Option<Termios>,
    done: Vec<Step>,
}

/// A terminal that is restored when the last clone is dropped. All clones share the same terminal.
#[derive(Debug, Clone)]
pub(crate) struct Guard {
    steps: Arc<Mutex<Steps>>,
}

impl Guard {
    /// A guard that has not changed anything yet. `keys` is the terminal that keys come from, `screen` the one to draw
    /// on.
    pub(crate) fn new(keys: OwnedFd, screen: File, mouse: bool) -> Self {
        let steps = Steps { keys, screen, mouse, saves_title: false, saved: None, done: Vec::new() };
        Self { steps: Arc::new(Mutex::new(steps)) }
    }

    /// Makes [`Self::enter`] save the terminal's title, and [`Self::restore`] bring it back.
    pub(crate) fn save_title(&self) {
        self.steps().saves_title = true;
    }

    fn steps(&self) -> MutexGuard<'_, Steps> {
        // A panic while the lock was held leaves every step recorded, so the data is still good.
        self.steps.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Switches to raw mode and the alternate screen, hides the cursor, and captures the mouse if wanted. Undoes
    /// everything if a step fails.
    pub(crate) fn enter(&self) -> io::Result<()> {
        let result = self.steps().enter();
        if result.is_err() {
            self.restore();
        }
        result
    }

    /// Undoes all changes to the terminal.
    pub(crate) fn restore(&self) {
        self.steps().restore(true);
    }

    /// Restores only what cannot block. It writes nothing, because the link may be stalled, and does not wait if
    /// another thread holds the lock.
    pub(crate) fn restore_settings(&self) {
        if let Ok(mut steps) = self.steps.try_lock() {
            steps.restore(false);
        }
    }

    /// Whether the other end of the terminal has gone away.
    pub(crate) fn has_hung_up(&self) -> bool {
        tcgetattr(self.steps().keys.as_fd()).is_err()
    }

    /// Whether the dashboard has taken over the terminal.
    pub(crate) fn is_entered(&self) -> bool {
        !self.steps().done.is_empty()
    }
}

impl Steps {
    fn enter(&mut self) -> io::Result<()> {
        if self.saved.is_none() {
            let settings = tcgetattr(self.keys.as_fd())?;
            self.saved = Some(settings);
        }
        if let Some(saved) = &self.saved {
            let mut raw = saved.clone();
            raw.make_raw();
            tcsetattr(self.keys.as_fd(), OptionalActions::Now, &raw)?;
        }
        let steps = [
            Some(Step::Alternate),
            Some(Step::Hidden),
            Some(Step::Paste),
            self.mouse.then_some(Step::Mouse),
            self.saves_title.then_some(Step::Title),
        ];
        for step in steps.into_iter().flatten() {
            // Recorded first, because a write that fails halfway may still have had its effect.
            self.done.push(step);
            self.screen.write_all(step.does())?;
        }
        Ok(())
    }

    fn restore(&mut self, write: bool) {
        if write && !self.done.is_empty() {
            let undo = self.done.drain(..).rev().flat_map(Step::undoes).copied();
            let bytes: Vec<u8> = PLAIN.iter().copied().chain(undo).collect();
            // A write fails if the terminal is gone. Then there is nothing to restore.
            let _ = self.screen.write_all(&bytes);
        }
        if let Some(saved) = self.saved.take() {
            let _ = tcsetattr(self.keys.as_fd(), OptionalActions::Now, &saved);
        }
    }
}

impl Drop for Steps {
    fn drop(&mut self) {
        self.restore(true);
    }
}

/// A panic hook that restores the terminal first, so that the panic message stays readable. Dropping this removes the
/// hook.
pub(crate) struct PanicHook {
    before: Arc<Hook>,
}

type Hook = dyn Fn(&std::panic::PanicHookInfo<'_>) + Sync + Send + 'static;

impl PanicHook {
    pub(crate) fn install(guard: &Guard) -> Self {
        let before: Arc<Hook> = Arc::from(std::panic::take_hook());
        let (guard, next) = (guard.clone(), Arc::clone(&before));
        std::panic::set_hook(Box::new(move |info| {
            guard.restore();
            next(info);
        }));
        Self { before }
    }
}

impl Drop for PanicHook {
    fn drop(&mut self) {
        if !std::thread::panicking() {
            let before = Arc::clone(&self.before);
            std::panic::set_hook(Box::new(move |info| before(info)));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use portable_pty::{MasterPty, PtySize, native_pty_system};
    use rustix::termios::LocalModes;

    use super::*;

    fn terminal() -> (Box<dyn MasterPty + Send>, File) {
        let pair = native_pty_system().openpty(PtySize::default()).unwrap();
        let path = pair.master.tty_name().unwrap();
        // The file keeps the slave side open.
        let tty = File::options().read(true).write(true).open(path).unwrap();
        (pair.master, tty)
    }

    fn is_raw(tty: &File) -> bool {
        !tcgetattr(tty).unwrap().local_modes.contains(LocalModes::ICANON)
    }

    #[test]
    fn what_was_done_is_undone_once() {
        let (master, tty) = terminal();
        let mut output = master.try_clone_reader().unwrap();
        let guard = Guard::new(tty.try_clone().unwrap().into(), tty.try_clone().unwrap(), true);
        guard.restore();
        assert!(!guard.is_entered() && !is_raw(&tty), "nothing was done yet");
        guard.enter().unwrap();
        assert!(guard.is_entered() && is_raw(&tty));
        guard.restore();
        guard.restore();
        drop(guard);
        assert!(!is_raw(&tty));
        let expected = "\x1b[?1049h\x1b[?25l\x1b[?2004h\x1b[?1000h\x1b[?1006h\
            \x1b[?2026l\x1b[0m\x1b[?1006l\x1b[?1000l\x1b[?2004l\x1b[?25h\x1b[?1049l";
        let mut written = vec![0; expected.len()];
        output.read_exact(&mut written).unwrap();
        assert_eq!(String::from_utf8_lossy(&written), expected);
    }

    #[test]
    fn a_guard_that_is_dropped_restores() {
        let (_master, tty) = terminal();
        let guard = Guard::new(tty.try_clone().unwrap().into(), tty.try_clone().unwrap(), false);
        guard.enter().unwrap();
        drop(guard);
        assert!(!is_raw(&tty));
    }

    #[test]
    fn a_panic_anywhere_restores_before_it_is_told() {
        let (_master, tty) = terminal();
        let guard = Guard::new(tty.try_clone().unwrap().into(), tty.try_clone().unwrap(), false);
        let hook = PanicHook::install(&guard);
        guard.enter().unwrap();
        assert!(std::thread::spawn(|| panic!("on purpose")).join().is_err());
        assert!(!is_raw(&tty) && !guard.is_entered());
        drop(hook);
    }

    #[test]
    fn settings_come_back_without_a_write() {
        let (_master, tty) = terminal();
        let guard = Guard::new(tty.try_clone().unwrap().into(), tty.try_clone().unwrap(), false);
        guard.enter().unwrap();
        guard.restore_settings();
        assert!(!is_raw(&tty) && guard.is_entered());
    }
}
