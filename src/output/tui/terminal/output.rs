//! Writes frames to the terminal. Each is a single write that has only the changes since the last frame.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use ratatui::backend::{Backend, CrosstermBackend};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use rustix::event::{PollFd, PollFlags, poll};

use crate::model::name::safe;

/// Terminals that support it show a frame longer than this all at once (DEC private mode 2026).
const SYNCHRONIZED: usize = 1024;
const BEGIN: &[u8] = b"\x1b[?2026h";
const END: &[u8] = b"\x1b[?2026l";
/// Asks the terminal for its background colour (OSC 11). Terminals that do not know the question do not answer.
pub(crate) const BACKGROUND: &[u8] = b"\x1b]11;?\x07";
pub(crate) const BELL: &[u8] = b"\x07";
const CLEAR: &[u8] = b"\x1b[0m\x1b[2J";
/// crossterm ends each frame with these and then resets everything anyway.
const NEEDLESS: &[u8] = b"\x1b[39m\x1b[49m\x1b[59m";
const RESET: &[u8] = b"\x1b[0m";

/// The screen as last drawn, and the next frame.
#[derive(Debug)]
pub(crate) struct Output<W> {
    writer: W,
    bytes: Vec<u8>,
    shown: Buffer,
    next: Buffer,
    /// The content of the screen is unknown, so the next frame has to redraw all of it.
    unknown: bool,
    /// The title as last set. `None` if the terminal may show another.
    title: Option<String>,
}

impl<W: Write> Output<W> {
    pub(crate) fn new(writer: W) -> Self {
        // With NO_COLOR, crossterm writes a bare `CSI m` in place of a colour, which also resets bold and reverse
        // (Byron/dua-cli#238). The theme has no colours in that case, so crossterm need not know about NO_COLOR.
        ratatui::crossterm::style::force_color_output(true);
        let empty = Buffer::empty(Rect::default());
        Self { writer, bytes: Vec::new(), shown: empty.clone(), next: empty, unknown: true, title: None }
    }

    /// Makes the next frame redraw the whole screen, because something else has changed it.
    pub(crate) fn forget(&mut self) {
        self.unknown = true;
        self.title = None;
    }

    /// Sets the terminal's title (OSC 2), unless it has that title already.
    pub(crate) fn set_title(&mut self, title: String) -> io::Result<()> {
        if self.title.as_ref() != Some(&title) {
            // A control character in a name would end the sequence, and the terminal would obey what follows.
            self.send(format!("\x1b]0;{}\x1b\\", safe(&title)).as_bytes())?;
            self.title = Some(title);
        }
        Ok(())
    }

    /// Draws a frame of this size. Returns the number of bytes written, which is 0 if nothing has changed.
    pub(crate) fn frame(&mut self, (width, height): (u16, u16), draw: impl FnOnce(&mut Buffer)) -> io::Result<usize> {
        let area = Rect { x: 0, y: 0, width, height };
        if self.next.area == area {
            self.next.reset();
        } else {
            self.next = Buffer::empty(area);
        }
        if self.unknown || self.shown.area != area {
            self.unknown = true;
            self.shown = Buffer::empty(area);
        }
        draw(&mut self.next);
        self.bytes.clear();
        self.bytes.extend_from_slice(BEGIN);
        if self.unknown {
            self.bytes.extend_from_slice(CLEAR);
        }
        let mut changes = self.shown.diff_iter(&self.next).peekable();
        if changes.peek().is_some() {
            CrosstermBackend::new(&mut self.bytes).draw(changes)?;
            let drawn = self.bytes.strip_suffix(RESET).and_then(|drawn| drawn.strip_suffix(NEEDLESS)).map(<[u8]>::len);
            if let Some(drawn) = drawn {
                self.bytes.truncate(drawn);
                self.bytes.extend_from_slice(RESET);
            }
        } else if !self.unknown {
            return Ok(0);
        }
        let frame = if self.bytes.len() > SYNCHRONIZED {
            self.bytes.extend_from_slice(END);
            &self.bytes[..]
        } else {
            &self.bytes[BEGIN.len()..]
        };
        self.writer.write_all(frame)?;
        self.writer.flush()?;
        self.unknown = false;
        std::mem::swap(&mut self.shown, &mut self.next);
        Ok(frame.len())
    }

    /// Writes bytes that are not part of the screen.
    pub(crate) fn send(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.writer.write_all(bytes)?;
        self.writer.flush()
    }
}

/// A terminal to write to. If another program made it non-blocking, writes wait until it is ready.
#[derive(Debug)]
pub(crate) struct Tty(pub File);

impl Write for Tty {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        loop {
            match self.0.write(bytes) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                    let mut fds = [PollFd::from_borrowed_fd(self.0.as_fd(), PollFlags::OUT)];
                    poll(&mut fds, None)?;
                }
                result => return result,
            }
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// The escape sequence that copies `text` to the clipboard (OSC 52).
pub(crate) fn clipboard(text: &str) -> Vec<u8> {
    format!("\x1b]52;c;{}\x07", STANDARD.encode(text)).into_bytes()
}

#[cfg(test)]
mod tests {
    use ratatui::style::{Color, Modifier, Style};

    use super::*;

    /// Records each write.
    #[derive(Default)]
    struct Log(Vec<Vec<u8>>);

    impl Write for Log {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            self.0.push(bytes.to_vec());
            Ok(bytes.len())
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    fn say(text: &str) -> impl FnOnce(&mut Buffer) {
        move |buffer| {
            buffer.set_string(0, 0, text, Style::new());
        }
    }

    #[test]
    fn a_frame_is_one_write_and_nothing_new_is_none() {
        let mut output = Output::new(Log::default());
        output.frame((80, 24), say("hello")).unwrap();
        assert_eq!(output.writer.0.len(), 1);
        assert!(output.writer.0[0].starts_with(CLEAR));
        assert_eq!(output.frame((80, 24), say("hello")).unwrap(), 0);
        assert_eq!(output.writer.0.len(), 1);
        let small = output.frame((80, 24), say("hellO")).unwrap();
        assert!(small < 20, "{small}");
        output.forget();
        output.frame((80, 24), say("hellO")).unwrap();
        assert!(output.writer.0[2].starts_with(CLEAR));
    }

    #[test]
    fn large_frames_are_synchronized() {
        let mut output = Output::new(Log::default());
        output.frame((80, 24), say(&"x".repeat(80))).unwrap();
        assert!(!output.writer.0[0].starts_with(BEGIN));
        output
            .frame((80, 40), |buffer| {
                for y in 0..40 {
                    buffer.set_string(0, y, "y".repeat(80), Style::new());
                }
            })
            .unwrap();
        assert!(output.writer.0[1].starts_with(BEGIN) && output.writer.0[1].ends_with(END));
    }

    #[test]
    fn attributes_survive_without_colour() {
        let mut output = Output::new(Log::default());
        let style = Style::new().fg(Color::Reset).add_modifier(Modifier::REVERSED | Modifier::BOLD);
        output
            .frame((10, 1), |buffer| {
                buffer.set_string(0, 0, "x", style);
            })
            .unwrap();
        let written = String::from_utf8(output.writer.0[0].clone()).unwrap();
        let (before, _) = written.split_once('x').unwrap();
        let after_clear = &before[CLEAR.len()..];
        assert!(after_clear.contains("\x1b[7m") && after_clear.contains("\x1b[1m"), "{written:?}");
        assert!(!after_clear.contains("\x1b[m") && !after_clear.contains("\x1b[0m"), "{written:?}");
    }

    #[test]
    fn a_title_is_escaped_and_sent_once_until_the_screen_is_lost() {
        let mut output = Output::new(Log::default());
        let hostile = "a\x07\x1b]0;b\u{9c}";
        output.set_title(hostile.to_owned()).unwrap();
        output.set_title(hostile.to_owned()).unwrap();
        assert_eq!(output.writer.0.len(), 1);
        let written = String::from_utf8(output.writer.0[0].clone()).unwrap();
        let title = written.strip_prefix("\x1b]0;").unwrap().strip_suffix("\x1b\\").unwrap();
        assert!(title.contains("]0;b") && !title.contains(char::is_control), "{title:?}");
        output.forget();
        output.set_title(hostile.to_owned()).unwrap();
        assert_eq!(output.writer.0.len(), 2);
    }

    #[test]
    fn the_clipboard_gets_base64() {
        assert_eq!(clipboard("f"), b"\x1b]52;c;Zg==\x07");
    }
}
