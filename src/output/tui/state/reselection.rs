//! The groups that the dashboard watches, which `:watch` and `:group` change while it runs.

use crate::model::Name;

#[derive(Debug, Clone)]
pub(crate) struct Reselection {
    /// Lists of patterns, as `--group` takes them. Empty means all groups.
    pub(in crate::output::tui) patterns: Vec<String>,
    /// Whether a collector accepts such a list. One that it refuses would end it.
    pub(in crate::output::tui) is_valid: fn(&str) -> bool,
    /// The group that `:group` has added. It opens when it appears, unless the user has gone on.
    pub(in crate::output::tui) awaited: Option<Name>,
}

impl Reselection {
    pub(crate) fn new(patterns: Vec<String>, is_valid: fn(&str) -> bool) -> Self {
        Self { patterns, is_valid, awaited: None }
    }

    /// The patterns with one more. `None` if that would add no group.
    pub(in crate::output::tui) fn adding(&self, pattern: &str) -> Option<Vec<String>> {
        let has_it = self.patterns.is_empty() || self.patterns.iter().any(|known| known == "*" || known == pattern);
        (!has_it).then(|| self.patterns.iter().cloned().chain([pattern.to_owned()]).collect())
    }
}
