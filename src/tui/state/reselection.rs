//! Another selection of groups. lagtop starts again for it, so that the new groups get their history like any others, and
//! those that are dropped do not count as vanished.

use std::ffi::OsString;
use std::fmt;

/// The dashboard's command line, and the groups that it selects.
#[derive(Clone, Default)]
pub(crate) struct Reselection {
    /// Without the program and `--group`.
    arguments: Vec<OsString>,
    /// From flags, variables or the configuration. Empty means all groups.
    pub groups: Vec<String>,
}

impl Reselection {
    pub(crate) fn of(command_line: &[OsString]) -> Self {
        let (mut words, mut arguments) = (command_line.iter().skip(1), Vec::new());
        while let Some(word) = words.next() {
            match word.to_str().unwrap_or_default() {
                "-g" | "--group" => _ = words.next(),
                flag if flag.starts_with("-g") || flag.starts_with("--group=") => {}
                _ => arguments.push(word.clone()),
            }
        }
        Self { arguments, groups: Vec::new() }
    }

    /// The arguments that watch only these patterns.
    pub(super) fn only<'a>(&self, patterns: impl IntoIterator<Item = &'a str>) -> Vec<OsString> {
        let flags = patterns.into_iter().map(|pattern| format!("--group={pattern}").into());
        self.arguments.iter().cloned().chain(flags).collect()
    }

    /// The arguments that watch one more pattern. `None` if all groups are watched.
    pub(super) fn adding(&self, pattern: &str) -> Option<Vec<OsString>> {
        let has_all = self.groups.is_empty() || self.groups.iter().any(|group| group == "*");
        (!has_all).then(|| self.only(self.groups.iter().map(String::as_str).chain([pattern])))
    }
}

/// The arguments may hold secrets.
impl fmt::Debug for Reselection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Reselection").field("groups", &self.groups).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_spelling_of_the_flag_is_replaced_and_other_flags_stay() {
        let words: Vec<OsString> =
            "lagtop -g a -b k:1 -gb --group c --group=d --utc".split(' ').map(Into::into).collect();
        let mut selection = Reselection::of(&words);
        assert_eq!(selection.only(["x*"]), ["-b", "k:1", "--utc", "--group=x*"]);
        assert_eq!(selection.adding("x"), None);
        selection.groups = vec!["a".to_owned()];
        assert_eq!(selection.adding("-x").unwrap()[3..], ["--group=a", "--group=-x"]);
    }
}
