//! The groups and topics that the user selected with globs.

use globset::{Glob, GlobBuilder, GlobMatcher, GlobSet, GlobSetBuilder};
use thiserror::Error;

use crate::frame::Settings;
use crate::model::{Description, Name, TopicPartitions, name};

/// A glob with a syntax error.
#[derive(Debug, Error, PartialEq, Eq)]
#[error("bad pattern \"{pattern}\": {cause} (a glob: * any text, ? one character, [ab] one of, \\ before a literal)")]
pub struct PatternError {
    pattern: String,
    cause: String,
}

/// The groups and topics that the user selected.
#[derive(Debug, Clone)]
pub struct Selection {
    groups: Option<Patterns>,
    excluded: Option<Patterns>,
    topics: Option<Patterns>,
}

impl Selection {
    pub fn new(settings: &Settings) -> Result<Self, PatternError> {
        Ok(Self {
            groups: Patterns::new(&settings.groups)?,
            excluded: Patterns::new(&settings.exclude_groups)?,
            topics: Patterns::new(&settings.topics)?,
        })
    }

    pub fn group(&self, group: &str) -> bool {
        self.groups.as_ref().is_none_or(|patterns| patterns.matches(group))
            && !self.excluded.as_ref().is_some_and(|patterns| patterns.matches(group))
    }

    /// The selected groups that the user named in full.
    pub fn named_groups(&self) -> impl Iterator<Item = Name> {
        let patterns = self.groups.iter().flat_map(|patterns| &patterns.exact);
        patterns.filter(|pattern| is_literal(pattern) && self.group(pattern)).map(Name::new)
    }

    /// Whether [`Self::named_groups`] are all that can be selected.
    pub fn has_only_named_groups(&self) -> bool {
        self.groups.as_ref().is_some_and(|patterns| patterns.exact.iter().all(|pattern| is_literal(pattern)))
    }

    pub fn has_all_groups(&self) -> bool {
        self.excluded.is_none() && self.groups.as_ref().is_none_or(|patterns| patterns.exact.iter().any(|it| it == "*"))
    }

    pub fn has_all_topics(&self) -> bool {
        self.topics.is_none()
    }

    pub fn topic(&self, topic: &Name) -> bool {
        self.topics.as_ref().is_none_or(|patterns| patterns.matches(topic.raw()))
    }

    /// See [`leave_out`].
    pub fn leave_out(&self, description: &mut Description) {
        leave_out(description, |topic| self.topic(topic));
    }
}

fn is_literal(pattern: &str) -> bool {
    !pattern.contains(['*', '?', '[', '{', '\\'])
}

/// Removes topics that are not selected from the members' assignments, and counts the removed partitions.
pub(crate) fn leave_out(description: &mut Description, is_selected: impl Fn(&Name) -> bool) {
    let leave_out = |topics: &mut TopicPartitions| {
        let all: usize = topics.values().map(Vec::len).sum();
        topics.retain(|topic, _| is_selected(topic));
        all - topics.values().map(Vec::len).sum::<usize>()
    };
    for member in &mut description.members {
        member.target.as_mut().map(leave_out);
        member.elsewhere = member.assignment.as_mut().map_or(0, leave_out);
    }
}

#[derive(Debug, Clone)]
struct Patterns {
    globs: GlobSet,
    /// The patterns as typed. A name matches itself, whatever special characters it contains.
    exact: Vec<String>,
}

impl PatternError {
    fn new(pattern: &str, cause: &globset::Error) -> Self {
        Self { pattern: name::safe(pattern).into_owned(), cause: cause.kind().to_string() }
    }
}

/// Parses a glob with the syntax that all flags and the configuration file share.
pub(crate) fn glob(pattern: &str) -> Result<Glob, PatternError> {
    let glob = GlobBuilder::new(pattern).backslash_escape(true).empty_alternates(true).build();
    glob.map_err(|cause| PatternError::new(pattern, &cause))
}

/// A matcher for each pattern.
pub(crate) fn matchers(patterns: &[String]) -> Result<Vec<GlobMatcher>, PatternError> {
    patterns.iter().map(|pattern| Ok(glob(pattern)?.compile_matcher())).collect()
}

impl Patterns {
    /// Returns `None` if there are no patterns.
    fn new(patterns: &[String]) -> Result<Option<Self>, PatternError> {
        if patterns.is_empty() {
            return Ok(None);
        }
        let mut globs = GlobSetBuilder::new();
        for pattern in patterns {
            globs.add(glob(pattern)?);
        }
        let globs = globs.build().map_err(|cause| PatternError::new(&patterns.join(" "), &cause))?;
        Ok(Some(Self { globs, exact: patterns.to_vec() }))
    }

    fn matches(&self, name: &str) -> bool {
        self.globs.is_match(name) || self.exact.iter().any(|exact| exact == name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn selection(groups: &[&str], exclude: &[&str]) -> Selection {
        let own = |patterns: &[&str]| patterns.iter().map(ToString::to_string).collect();
        Selection::new(&Settings { groups: own(groups), exclude_groups: own(exclude), ..Settings::default() }).unwrap()
    }

    #[test]
    fn globs_select_and_exclusions_win() {
        let all = selection(&[], &[]);
        assert!(all.group("anything/at all") && all.topic(&"t".into()));
        let some = selection(&["pay-*", "data/data-serving:forwarder", "a{b}"], &["*-test"]);
        for (group, selected) in [
            ("pay-eu/1", true),
            ("pay-eu-test", false),
            ("data/data-serving:forwarder", true),
            ("a{b}", true),
            ("billing", false),
        ] {
            assert_eq!(some.group(group), selected, "{group}");
        }
    }

    #[test]
    fn a_bad_glob_is_named() {
        let settings = Settings { groups: vec!["a[".into()], ..Settings::default() };
        let error = Selection::new(&settings).unwrap_err();
        assert!(error.to_string().contains("bad pattern \"a[\""), "{error}");
    }
}
