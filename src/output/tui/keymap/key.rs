//! Keys, and their names in the help, the footer and the configuration file.

use std::fmt;
use std::str::FromStr;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Key {
    Char(char),
    Ctrl(char),
    Enter,
    Esc,
    Backspace,
    Delete,
    Tab,
    BackTab,
    Up,
    Down,
    Left,
    Right,
    PageUp,
    PageDown,
    Home,
    End,
    Function(u8),
}

/// A mouse event. Columns and rows start at 0.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Mouse {
    Click { column: u16, row: u16 },
    WheelUp,
    WheelDown,
}

/// The names of keys. Where a key has several, the first one is shown.
const NAMES: [(&str, Key); 20] = [
    ("Space", Key::Char(' ')),
    ("Enter", Key::Enter),
    ("Return", Key::Enter),
    ("Esc", Key::Esc),
    ("Escape", Key::Esc),
    ("Backspace", Key::Backspace),
    ("Del", Key::Delete),
    ("Delete", Key::Delete),
    ("Tab", Key::Tab),
    ("Shift-Tab", Key::BackTab),
    ("Up", Key::Up),
    ("Down", Key::Down),
    ("Left", Key::Left),
    ("Right", Key::Right),
    ("PgUp", Key::PageUp),
    ("PageUp", Key::PageUp),
    ("PgDn", Key::PageDown),
    ("PageDown", Key::PageDown),
    ("Home", Key::Home),
    ("End", Key::End),
];

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Char(c) if *c != ' ' => write!(f, "{c}"),
            Self::Ctrl(c) => write!(f, "Ctrl-{}", c.to_ascii_uppercase()),
            Self::Function(number) => write!(f, "F{number}"),
            named => f.write_str(NAMES.iter().find(|(_, key)| key == named).map_or("?", |(name, _)| name)),
        }
    }
}

impl FromStr for Key {
    type Err = String;

    /// Parses a character, or a name such as `Enter`, `Ctrl-L` or `F5`.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut characters = text.chars();
        if let (Some(character), None) = (characters.next(), characters.next())
            && !character.is_control()
        {
            return Ok(Self::Char(character));
        }
        if let Some((_, key)) = NAMES.iter().find(|(name, _)| name.eq_ignore_ascii_case(text)) {
            return Ok(*key);
        }
        let lower = text.to_ascii_lowercase();
        let control = lower.strip_prefix("ctrl-").or_else(|| lower.strip_prefix("c-")).map(str::as_bytes);
        let function = lower.strip_prefix('f').and_then(|number| number.parse().ok());
        match (control, function) {
            // Terminals send Ctrl-I as Tab, and Ctrl-J and Ctrl-M as Enter.
            (Some([letter @ b'a'..=b'z']), _) if !b"ijm".contains(letter) => Ok(Self::Ctrl(char::from(*letter))),
            (_, Some(number @ 1..=12)) => Ok(Self::Function(number)),
            _ => {
                let text = crate::model::name::safe(text);
                Err(format!("\"{text}\" is not a key: use a character, or Enter, Space, Tab, PgUp, Ctrl-L, F5"))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_is_read_as_it_is_shown() {
        let named = NAMES.iter().map(|(_, key)| *key);
        for key in named.chain([Key::Char('x'), Key::Char('組'), Key::Ctrl('l'), Key::Function(12)]) {
            assert_eq!(key.to_string().parse(), Ok(key));
        }
        assert_eq!(("ctrl-L".parse(), "space".parse()), (Ok(Key::Ctrl('l')), Ok(Key::Char(' '))));
        for none in ["", "\x1b", "Ctrl-I", "Ctrl-1", "F0", "F13", "Alt-x", "xy"] {
            assert!(none.parse::<Key>().unwrap_err().contains("is not a key"), "{none:?}");
        }
    }
}
