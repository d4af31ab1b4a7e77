//! Reads bytes from the terminal on a separate thread and parses them into keys. crossterm's reader is not an option:
//! version 0.29 spins forever once the terminal is gone (crossterm-rs/crossterm#793).

use std::os::fd::{AsFd, OwnedFd};
use std::sync::{Arc, Condvar, Mutex, PoisonError};
use std::time::Duration;

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use rustix::io::ioctl_fionread;
use tokio::sync::mpsc::UnboundedSender;

use crate::output::tui::keymap::key::{Key, Mouse};

/// How long to wait for the rest of an escape sequence. A slow link may split one.
const REST: Timespec = Timespec { tv_sec: 0, tv_nsec: 50_000_000 };
/// A longer escape sequence is not one that we know.
const LONGEST: usize = 32;
/// The most bytes kept of a pasted text, which should be a name.
const LONGEST_PASTE: usize = 4096;
/// The terminal puts these around pasted text (bracketed paste).
const PASTE: &[u8] = b"\x1b[200~";
const END_OF_PASTE: &[u8] = b"\x1b[201~";

/// Input from the terminal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Typed {
    Key(Key),
    /// Pasted text. None of it counts as keys.
    Paste(String),
    Mouse(Mouse),
    /// The terminal's background colour: red, green, blue.
    Background([u8; 3]),
}

/// Keeps the thread from reading while another program has the terminal.
#[derive(Debug, Clone, Default)]
pub(crate) struct Reader(Arc<(Mutex<bool>, Condvar)>);

impl Reader {
    /// Once this has returned, a paused reader takes no further byte.
    pub(crate) fn set_paused(&self, is_paused: bool) {
        let (paused, changed) = &*self.0;
        *paused.lock().unwrap_or_else(PoisonError::into_inner) = is_paused;
        changed.notify_one();
    }

    /// Reads only what is there. A read that blocks could not be paused.
    fn read(&self, keys: &OwnedFd, buffer: &mut [u8]) -> rustix::io::Result<usize> {
        let (paused, changed) = &*self.0;
        let paused = paused.lock().unwrap_or_else(PoisonError::into_inner);
        let _unpaused = changed.wait_while(paused, |is_paused| *is_paused);
        if is_readable(keys, Some(&Timespec::default())) {
            rustix::io::read(keys, buffer)
        } else {
            Err(rustix::io::Errno::AGAIN)
        }
    }
}

/// Starts a thread that reads input until the terminal goes away or the receiver is dropped.
pub(crate) fn start(keys: OwnedFd, tell: UnboundedSender<Typed>) -> std::io::Result<Reader> {
    let handle = Reader::default();
    let reader = handle.clone();
    std::thread::Builder::new().name("keys".to_owned()).spawn(move || {
        let mut pending = Pending::default();
        let mut buffer = [0u8; 1024];
        loop {
            let got = match reader.read(&keys, &mut buffer) {
                Ok(0) => return,
                Ok(got) => got,
                Err(rustix::io::Errno::INTR) => continue,
                Err(rustix::io::Errno::AGAIN) => {
                    let _ = is_readable(&keys, None);
                    continue;
                }
                Err(_) => return,
            };
            pending.bytes.extend_from_slice(&buffer[..got]);
            while let Some(typed) = pending.next(|| !is_readable(&keys, Some(&REST))) {
                if tell.send(typed).is_err() {
                    return;
                }
            }
        }
    })?;
    Ok(handle)
}

fn is_readable(keys: &OwnedFd, timeout: Option<&Timespec>) -> bool {
    let mut fds = [PollFd::from_borrowed_fd(keys.as_fd(), PollFlags::IN)];
    let is_ready = poll(&mut fds, timeout).is_ok_and(|ready| ready > 0);
    if !fds[0].revents().contains(PollFlags::NVAL) {
        return is_ready;
    }
    // macOS cannot poll /dev/tty, but it tells how many bytes wait there.
    let has_bytes = || ioctl_fionread(keys).is_ok_and(|bytes| bytes > 0);
    if !has_bytes() {
        std::thread::sleep(Duration::try_from(*timeout.unwrap_or(&REST)).unwrap_or_default());
    }
    has_bytes()
}

/// Bytes that were read but not parsed yet.
#[derive(Debug, Default)]
struct Pending {
    bytes: Vec<u8>,
    /// The part of a pasted text that has arrived so far.
    pasted: Option<Vec<u8>>,
}

impl Pending {
    /// The next input, or `None` if it needs more bytes. `complete` says whether no more bytes will arrive soon.
    fn next(&mut self, complete: impl Fn() -> bool) -> Option<Typed> {
        loop {
            if self.pasted.is_some() {
                return self.paste();
            }
            if self.bytes.starts_with(PASTE) {
                self.bytes.drain(..PASTE.len());
                self.pasted = Some(Vec::new());
                continue;
            }
            match next(&self.bytes, &complete) {
                Parsed::Typed(typed, used) => {
                    self.bytes.drain(..used);
                    return Some(typed);
                }
                Parsed::Nothing(used) => drop(self.bytes.drain(..used)),
                Parsed::More => return None,
            }
        }
    }

    /// Adds bytes to a pasted text. Ctrl-C ends it too: terminals never paste one, and without it a lost end marker
    /// would block all keys.
    fn paste(&mut self) -> Option<Typed> {
        let end = self.bytes.windows(END_OF_PASTE.len()).position(|bytes| bytes == END_OF_PASTE);
        let interrupt = self.bytes.iter().position(|byte| *byte == 3);
        let (taken, used) = match (end, interrupt) {
            (end, Some(interrupt)) if end.is_none_or(|end| interrupt < end) => (interrupt, interrupt),
            (Some(end), _) => (end, end + END_OF_PASTE.len()),
            // The buffer may end with a part of the end marker.
            (None, _) => {
                let sure = self.bytes.len().saturating_sub(END_OF_PASTE.len() - 1);
                (sure, sure)
            }
        };
        let text = self.pasted.get_or_insert_default();
        let room = LONGEST_PASTE.saturating_sub(text.len()).min(taken);
        text.extend_from_slice(&self.bytes[..room]);
        self.bytes.drain(..used);
        if end.is_none() && interrupt.is_none() {
            return None;
        }
        let text = self.pasted.take().unwrap_or_default();
        Some(Typed::Paste(String::from_utf8_lossy(&text).into_owned()))
    }
}

/// The meaning of the first bytes.
#[derive(Debug, PartialEq, Eq)]
enum Parsed {
    /// An input, and its length in bytes.
    Typed(Typed, usize),
    /// This many bytes have no meaning here.
    Nothing(usize),
    /// More bytes are needed.
    More,
}

/// Parses the first input in `bytes`. `complete` says whether no more bytes will arrive soon.
fn next(bytes: &[u8], complete: impl Fn() -> bool) -> Parsed {
    let key = |key, used| Parsed::Typed(Typed::Key(key), used);
    match bytes {
        [] => Parsed::More,
        [0x1b] => {
            if complete() {
                key(Key::Esc, 1)
            } else {
                Parsed::More
            }
        }
        [0x1b, b'O', rest @ ..] => match rest.first() {
            Some(last) => named(&[], *last).map_or(Parsed::Nothing(3), |named| key(named, 3)),
            None if complete() => Parsed::Nothing(2),
            None => Parsed::More,
        },
        [0x1b, b'[', rest @ ..] => {
            let Some(end) = rest.iter().position(|byte| (0x40..=0x7e).contains(byte)) else {
                let stuck = rest.len() > LONGEST || complete();
                return if stuck { Parsed::Nothing(bytes.len()) } else { Parsed::More };
            };
            let used = end + 3;
            let (parameters, last) = (&rest[..end], rest[end]);
            if let Some(report) = parameters.strip_prefix(b"<") {
                return mouse(report, last)
                    .map_or(Parsed::Nothing(used), |mouse| Parsed::Typed(Typed::Mouse(mouse), used));
            }
            named(parameters, last).map_or(Parsed::Nothing(used), |named| key(named, used))
        }
        [0x1b, b']', rest @ ..] if !(rest.is_empty() && complete()) => {
            let end = rest.iter().position(|byte| [0x07, 0x1b].contains(byte));
            match end {
                Some(end) if rest[end] == 0x07 || rest.get(end + 1) == Some(&b'\\') => {
                    let used = end + if rest[end] == 0x07 { 3 } else { 4 };
                    background(&rest[..end])
                        .map_or(Parsed::Nothing(used), |rgb| Parsed::Typed(Typed::Background(rgb), used))
                }
                _ if rest.len() > LONGEST || complete() => Parsed::Nothing(bytes.len()),
                _ => Parsed::More,
            }
        }
        // Alt with a key, or a key right after Esc. No binding uses Alt, so take it as Esc.
        [0x1b, _, ..] => key(Key::Esc, 1),
        [b'\r' | b'\n', ..] => key(Key::Enter, 1),
        [b'\t', ..] => key(Key::Tab, 1),
        [0x7f | 0x08, ..] => key(Key::Backspace, 1),
        [byte @ 1..=0x1a, ..] => key(Key::Ctrl(char::from(byte - 1 + b'a')), 1),
        [0..=0x1f, ..] => Parsed::Nothing(1),
        [first, ..] => {
            let length = match first {
                0..0x80 => 1,
                0xc0..0xe0 => 2,
                0xe0..0xf0 => 3,
                0xf0..0xf8 => 4,
                _ => return Parsed::Nothing(1),
            };
            let Some(character) = bytes.get(..length) else {
                return if complete() { Parsed::Nothing(bytes.len()) } else { Parsed::More };
            };
            let character = std::str::from_utf8(character).ok().and_then(|text| text.chars().next());
            character.map_or(Parsed::Nothing(1), |c| key(Key::Char(c), length))
        }
    }
}

/// The key for a control sequence, from its parameters and its last byte.
fn named(parameters: &[u8], last: u8) -> Option<Key> {
    let first = || std::str::from_utf8(parameters).ok()?.split(';').next()?.parse::<u8>().ok();
    Some(match last {
        b'A' => Key::Up,
        b'B' => Key::Down,
        b'C' => Key::Right,
        b'D' => Key::Left,
        b'H' => Key::Home,
        b'F' => Key::End,
        b'P'..=b'S' => Key::Function(last - b'P' + 1),
        b'Z' => Key::BackTab,
        b'~' => match first()? {
            1 | 7 => Key::Home,
            3 => Key::Delete,
            4 | 8 => Key::End,
            5 => Key::PageUp,
            6 => Key::PageDown,
            number @ 11..=15 => Key::Function(number - 10),
            number @ 17..=21 => Key::Function(number - 11),
            number @ 23..=24 => Key::Function(number - 12),
            _ => return None,
        },
        _ => return None,
    })
}

/// Parses the answer to [`BACKGROUND`](super::output::BACKGROUND), such as `11;rgb:1e1e/1e1e/1e1e`. A component has one
/// to four digits.
fn background(report: &[u8]) -> Option<[u8; 3]> {
    let text = std::str::from_utf8(report).ok()?;
    let components = text.strip_prefix("11;rgb:").or_else(|| text.strip_prefix("11;rgba:"))?;
    let mut components = components.split('/').map(|digits| {
        let most = 16u32.checked_pow(u32::try_from(digits.len()).ok()?)?.checked_sub(1)?;
        u8::try_from(u32::from_str_radix(digits, 16).ok()?.checked_mul(255)?.checked_div(most)?).ok()
    });
    Some([components.next()??, components.next()??, components.next()??])
}

/// Parses a mouse report (SGR, 1006): the button, and the column and row from 1. `M` is a press.
fn mouse(report: &[u8], last: u8) -> Option<Mouse> {
    let mut numbers = std::str::from_utf8(report).ok()?.split(';').map(|number| number.parse::<u16>().ok());
    let (button, column, row) = (numbers.next()??, numbers.next()??, numbers.next()??);
    match (button, last) {
        (0, b'M') => Some(Mouse::Click { column: column.saturating_sub(1), row: row.saturating_sub(1) }),
        (64, b'M') => Some(Mouse::WheelUp),
        (65, b'M') => Some(Mouse::WheelDown),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn typed(bytes: &[u8]) -> Vec<Typed> {
        let mut pending = Pending { bytes: bytes.to_vec(), pasted: None };
        std::iter::from_fn(|| pending.next(|| true)).collect()
    }

    #[test]
    fn sequences_become_keys() {
        let cases: [(&[u8], &[Key]); 15] = [
            (b"q", &[Key::Char('q')]),
            (b"\x1b", &[Key::Esc]),
            (b"\x1b\x1b", &[Key::Esc, Key::Esc]),
            (b"\x1b[A\x1b[B", &[Key::Up, Key::Down]),
            (b"\x1bOA\x1bOP", &[Key::Up, Key::Function(1)]),
            (b"\x1b[5~\x1b[6~", &[Key::PageUp, Key::PageDown]),
            (b"\x1b[H\x1b[4~\x1b[3~", &[Key::Home, Key::End, Key::Delete]),
            (b"\x1b[15~\x1b[17~\x1b[24~", &[Key::Function(5), Key::Function(6), Key::Function(12)]),
            (b"\x1b[1;5C", &[Key::Right]),
            (b"\x1b[Z\t", &[Key::BackTab, Key::Tab]),
            (b"\x03\x0c\x1a", &[Key::Ctrl('c'), Key::Ctrl('l'), Key::Ctrl('z')]),
            (b"\r\x7f", &[Key::Enter, Key::Backspace]),
            (b"\x1b[<0;3;4mj", &[Key::Char('j')]),
            ("é组".as_bytes(), &[Key::Char('é'), Key::Char('组')]),
            (b"\xff\x1b[99~k\x1bx", &[Key::Char('k'), Key::Esc, Key::Char('x')]),
        ];
        for (bytes, expected) in cases {
            assert_eq!(typed(bytes), expected.iter().copied().map(Typed::Key).collect::<Vec<_>>(), "{bytes:?}");
        }
    }

    #[test]
    fn the_mouse_clicks_and_turns() {
        let click = Mouse::Click { column: 2, row: 3 };
        let expected = [Mouse::WheelUp, Mouse::WheelDown, click].map(Typed::Mouse);
        assert_eq!(typed(b"\x1b[<64;3;4M\x1b[<65;3;4M\x1b[<0;3;4M\x1b[<2;3;4M"), expected);
    }

    #[test]
    fn nothing_that_is_pasted_is_a_key() {
        let paste = |text: &str| Typed::Paste(text.to_owned());
        assert_eq!(typed(b"\x1b[200~q\x1b[A\n\x1b[201~j"), [paste("q\x1b[A\n"), Typed::Key(Key::Char('j'))]);
        // Byte by byte, as over a slow link.
        let mut pending = Pending::default();
        for byte in b"\x1b[200~billing\x1b[201" {
            pending.bytes.push(*byte);
            assert_eq!(pending.next(|| false), None);
        }
        pending.bytes.push(b'~');
        assert_eq!(pending.next(|| false), Some(paste("billing")));
        // The end marker never arrives.
        assert_eq!(typed(b"\x1b[200~q\x03"), [paste("q"), Typed::Key(Key::Ctrl('c'))]);
        let long = [PASTE, &vec![b'q'; 1 << 20], END_OF_PASTE].concat();
        assert_eq!(typed(&long), [paste(&"q".repeat(LONGEST_PASTE))]);
    }

    #[test]
    fn the_terminal_says_its_background() {
        let dark = Typed::Background([30, 30, 255]);
        assert_eq!(typed(b"\x1b]11;rgb:1e1e/1e1e/ffff\x07j"), [dark.clone(), Typed::Key(Key::Char('j'))]);
        assert_eq!(typed(b"\x1b]11;rgba:1e/1e/ff/ff\x1b\\"), [dark]);
        for other in [&b"\x1b]11;rgb:zz/1/1\x07"[..], b"\x1b]11;rgb:/\x07", b"\x1b]52;c;q\x07", b"\x1b]11;rgb:1e"] {
            assert_eq!(typed(other), [], "{other:?}");
        }
        assert_eq!(next(b"\x1b]11;rgb:1e", || false), Parsed::More);
    }

    #[test]
    fn half_a_sequence_waits_for_the_rest() {
        for bytes in [&b"\x1b"[..], b"\x1b[", b"\x1b[1;", b"\x1bO", b"\xe7\xbb"] {
            assert_eq!(next(bytes, || false), Parsed::More);
            assert_ne!(next(bytes, || true), Parsed::More);
        }
    }

    proptest! {
        #[test]
        fn every_input_is_used_up(bytes in proptest::collection::vec(any::<u8>(), 0..80)) {
            let mut pending = Pending { bytes, pasted: None };
            while pending.next(|| true).is_some() {}
            proptest::prop_assert!(pending.bytes.is_empty() || pending.pasted.is_some(), "{:?}", pending.bytes);
        }
    }
}
