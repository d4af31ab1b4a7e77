//! The patterns with which users select groups and topics: globs, with commas between them.

use std::fmt;
use std::sync::{Arc, OnceLock};

use globset::{Glob, GlobSet};

use crate::model::name::safe;

/// The characters with which a glob stops being a plain name.
const SPECIAL: [char; 5] = ['*', '?', '[', '{', '\\'];

/// A glob that is compiled when the first name begins as it does. Users have thousands, and a compiled one takes
/// kilobytes. Most are whole names, or a team's prefix.
#[derive(Debug, Clone)]
pub(crate) struct LazyGlob {
    glob: Glob,
    /// The length of the plain text that every match begins with.
    prefix: usize,
    /// `None` if it is too large to compile. No name is that long.
    compiled: OnceLock<Option<GlobSet>>,
}

impl From<Glob> for LazyGlob {
    fn from(glob: Glob) -> Self {
        let ignores_case = glob.regex().starts_with("(?-u)(?i)");
        let prefix = if ignores_case { 0 } else { glob.glob().find(SPECIAL).unwrap_or(glob.glob().len()) };
        Self { glob, prefix, compiled: OnceLock::new() }
    }
}

impl LazyGlob {
    pub(crate) fn text(&self) -> &str {
        self.glob.glob()
    }

    /// Whether it names one group or topic in full.
    pub(crate) fn is_literal(&self) -> bool {
        self.prefix == self.text().len()
    }

    /// Whether it can match names that it does not spell out. `{billing,orders}` and `a\*b` cannot.
    pub(crate) fn has_wildcard(&self) -> bool {
        let mut characters = self.text().chars();
        while let Some(character) = characters.next() {
            match character {
                '*' | '?' => return true,
                '\\' => _ = characters.next(),
                // A class of one character, such as `[*]`, is another way to escape it.
                '[' if characters.nth(1) != Some(']') => return true,
                _ => {}
            }
        }
        false
    }

    pub(crate) fn is_match(&self, name: &str) -> bool {
        let (prefix, rest) = self.text().split_at(self.prefix);
        let compiled = || self.compiled.get_or_init(|| GlobSet::new([&self.glob]).ok());
        match rest {
            "" => name == prefix,
            "*" => name.starts_with(prefix),
            _ => name.starts_with(prefix) && compiled().as_ref().is_some_and(|glob| glob.is_match(name)),
        }
    }
}

/// One glob of a list such as `billing*,orders`.
#[derive(Debug, Clone)]
pub(crate) struct Pattern {
    pub glob: LazyGlob,
    /// The whole list. A group id may contain commas, so the list is a pattern, too. Its globs share it.
    pub list: Arc<LazyGlob>,
}

impl Pattern {
    pub(crate) fn text(&self) -> &str {
        self.glob.text()
    }

    /// A name matches itself, whatever special characters it contains.
    pub(crate) fn is_match(&self, name: &str) -> bool {
        let is_match = |glob: &LazyGlob| glob.is_match(name) || name == glob.text();
        // A list differs from its glob by a comma.
        is_match(&self.glob) || (name.contains(',') && is_match(&self.list))
    }

    pub(crate) fn is_literal(&self) -> bool {
        self.glob.is_literal()
    }
}

impl fmt::Display for Pattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&safe(self.text()))
    }
}

/// Whether a text has what regular expressions usually have. People bring those from kafka_exporter and k9s.
pub(crate) fn looks_like_regex(text: &str) -> bool {
    text.starts_with('^') || text.ends_with('$') || text.contains(".*")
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

#[cfg(test)]
mod tests {
    use globset::GlobBuilder;
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_lazy_glob_matches_what_a_compiled_one_does(
            text in r"([abA/,]|\*|\?|\[ab\]|\{a,b\}|\\\*){0,4}",
            name in r"[abA/,*]{0,4}",
            ignores_case: bool,
        ) {
            let glob = GlobBuilder::new(&text).backslash_escape(true).case_insensitive(ignores_case).build().unwrap();
            prop_assume!(!text.is_empty());
            prop_assert_eq!(LazyGlob::from(glob.clone()).is_match(&name), glob.compile_matcher().is_match(&name));
        }
    }
}
