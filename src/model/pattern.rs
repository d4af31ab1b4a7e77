//! The patterns with which users select groups and topics: globs, with commas between them.

use std::fmt;

use globset::GlobSet;

use crate::model::name::safe;

/// One glob of a list such as `billing*,orders`.
#[derive(Debug, Clone)]
pub(crate) struct Pattern {
    pub text: String,
    /// The whole list. A group id may contain commas, so the list is a pattern, too.
    pub list: String,
    /// `text` and `list` as globs.
    pub globs: GlobSet,
}

impl Pattern {
    /// A name matches itself, whatever special characters it contains.
    pub(crate) fn is_match(&self, name: &str) -> bool {
        self.globs.is_match(name) || name == self.text || name == self.list
    }

    /// Whether it names one group or topic in full.
    pub(crate) fn is_literal(&self) -> bool {
        !self.text.contains(['*', '?', '[', '{', '\\'])
    }
}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&safe(&self.text))
    }
}

/// The globs of a list. A comma within `{}` or `[]`, or after a backslash, belongs to its glob.
pub(crate) fn split(list: &str) -> Vec<&str> {
    let (mut depth, mut is_escaped) = (0_usize, false);
    let is_separator = |c: char| {
        match c {
            _ if std::mem::take(&mut is_escaped) => return false,
            '\\' => is_escaped = true,
            '{' | '[' => depth += 1,
            '}' | ']' => depth = depth.saturating_sub(1),
            _ => {}
        }
        c == ',' && depth == 0
    };
    let parts: Vec<&str> = list.split(is_separator).collect();
    let named: Vec<&str> = parts.iter().map(|part| part.trim()).filter(|part| !part.is_empty()).collect();
    if parts.len() == 1 || named.is_empty() { vec![list] } else { named }
}
