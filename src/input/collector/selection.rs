//! The groups and topics that the user selected with globs.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use globset::{Glob, GlobBuilder};
use thiserror::Error;

use crate::model::figures::and_more;
use crate::model::frame::Settings;
use crate::model::nearest::resembles;
use crate::model::pattern::{LazyGlob, Pattern, looks_like_regex, split};
use crate::model::{At, Description, Missing, Name, Problem, Scope, TopicPartitions, name};

/// The most groups to suggest.
const SUGGESTIONS: usize = 3;
/// The most patterns without a match that are named. Each takes a search among all groups.
const MAX_NAMED_PATTERNS: usize = 10;

/// A glob with a syntax error.
#[derive(Debug, Error, PartialEq, Eq)]
#[error("bad pattern \"{pattern}\": {cause} (a glob: * any text, ? one character, [ab] one of, \\ before a literal)")]
pub struct PatternError {
    pattern: String,
    cause: String,
}

/// The groups and topics that the user selected.
#[derive(Debug, Clone)]
pub(crate) struct Selection {
    /// Without patterns, all groups or topics are selected.
    groups: Vec<Pattern>,
    /// Shared, so that the reader of the coordinator log selects what polls do.
    excluded: Arc<[Exclusion]>,
    topics: Vec<Pattern>,
}

#[derive(Debug)]
struct Exclusion {
    pattern: Pattern,
    /// A group has the whole list as its id, so that group alone is meant.
    is_group_id: AtomicBool,
}

impl Selection {
    pub(crate) fn new(settings: &Settings) -> Result<Self, PatternError> {
        let exclusion = |pattern| Exclusion { pattern, is_group_id: AtomicBool::new(false) };
        Ok(Self {
            groups: matchers(&settings.groups)?,
            excluded: matchers(&settings.exclude_groups)?.into_iter().map(exclusion).collect(),
            topics: matchers(&settings.topics)?,
        })
    }

    pub(crate) fn group(&self, group: &str) -> bool {
        (self.groups.is_empty() || any_matches(&self.groups, group)) && !self.excludes(group)
    }

    fn excludes(&self, group: &str) -> bool {
        self.excluded.iter().any(|Exclusion { pattern, is_group_id }| {
            if is_group_id.load(Ordering::Relaxed) { group == pattern.list.text() } else { pattern.is_match(group) }
        })
    }

    /// Whether an exclusion such as `a,b` may be a list, or the id of one group.
    pub(crate) fn is_ambiguous(&self) -> bool {
        self.excluded.iter().any(|it| it.pattern.text() != it.pattern.list.text())
    }

    /// Settles that by the groups that exist.
    pub(crate) fn resolve<'a>(&self, groups: impl Iterator<Item = &'a str>) {
        for group in groups {
            let meant = self.excluded.iter().filter(|it| it.pattern.list.text() == group && it.pattern.text() != group);
            meant.for_each(|it| it.is_group_id.store(true, Ordering::Relaxed));
        }
    }

    /// The selected groups that the user named in full.
    pub(crate) fn named_groups(&self) -> impl Iterator<Item = Name> {
        self.groups.iter().filter(|it| it.is_literal() && self.group(it.text())).map(|it| Name::new(it.text()))
    }

    /// Whether the user named every group in full.
    pub(crate) fn has_only_named_groups(&self) -> bool {
        !self.groups.is_empty() && self.groups.iter().all(Pattern::is_literal)
    }

    pub(crate) fn has_all_groups(&self) -> bool {
        self.excluded.is_empty() && (self.groups.is_empty() || self.groups.iter().any(|it| it.text() == "*"))
    }

    pub(crate) fn has_all_topics(&self) -> bool {
        self.topics.is_empty()
    }

    pub(crate) fn topic(&self, topic: &Name) -> bool {
        self.topics.is_empty() || any_matches(&self.topics, topic.raw())
    }

    /// A problem that names the patterns which match none of these groups. Beside a group that is fine, a misspelt name
    /// would otherwise read as "all is well".
    pub(crate) fn unmatched<'a>(&self, groups: impl Iterator<Item = &'a str>, since: At) -> Option<Problem> {
        // `*` says what no pattern at all says.
        let mut patterns = self.groups.iter().filter(|pattern| pattern.text() != "*").peekable();
        patterns.peek()?;
        let groups: BTreeSet<&str> = groups.collect();
        let has_match =
            |pattern: &Pattern| groups.contains(pattern.text()) || groups.iter().any(|group| pattern.is_match(group));
        let unmatched: Vec<&str> = patterns.filter(|pattern| !has_match(pattern)).map(Pattern::text).collect();
        if unmatched.is_empty() {
            return None;
        }
        let hints = unmatched.iter().take(MAX_NAMED_PATTERNS).filter_map(|pattern| self.hint(pattern, &groups));
        Some(Problem {
            scope: Scope::Cluster,
            missing: Missing::SelectedGroup,
            cause: Name::new(format!("no visible group matches {}", quoted(&unmatched, MAX_NAMED_PATTERNS))),
            remedy: hints.reduce(|all, next| format!("{all} {next}")),
            lasting: false,
            since,
        })
    }

    /// What the user may have meant by a pattern that matches none of these groups.
    fn hint(&self, pattern: &str, groups: &BTreeSet<&str>) -> Option<String> {
        if looks_like_regex(pattern) || pattern.contains('|') || pattern.contains(".+") {
            let as_glob = pattern.trim_matches(['^', '$']).replace(".*", "*").replace(".+", "*").replace("\\.", ".");
            let as_glob = as_glob.replace('(', "{").replace(')', "}").replace('|', ",");
            let has_match = |glob: &String| {
                matchers(std::slice::from_ref(glob))
                    .is_ok_and(|globs| groups.iter().any(|group| any_matches(&globs, group)))
            };
            // An expression need not match the whole id, as a glob must.
            let meant = [as_glob.clone(), as_glob + "*"].into_iter().find(has_match);
            let meant = meant.map_or_else(|| ".".to_owned(), |glob| format!(": did you mean {}?", quoted(&[&glob], 1)));
            return Some(format!(
                "{} looks like a regular expression, but --group takes globs{meant}",
                quoted(&[pattern], 1)
            ));
        }
        let is_near = |group: &&str| resembles(pattern.trim_matches('*'), group) && !self.excludes(group);
        let near: Vec<&str> = groups.iter().copied().filter(is_near).collect();
        (!near.is_empty()).then(|| format!("did you mean {}?", quoted(&near, SUGGESTIONS)))
    }

    /// See [`leave_out`].
    pub(crate) fn leave_out(&self, description: &mut Description) {
        leave_out(description, |topic| self.topic(topic));
    }
}

/// The first names, and how many more there are. Pseudonyms replace what is in quotes.
fn quoted(names: &[&str], limit: usize) -> String {
    let shown: Vec<String> = names.iter().take(limit).map(|text| format!("\"{}\"", name::safe(text))).collect();
    shown.join(", ") + &and_more(names.len() - shown.len())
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

/// The patterns of these lists.
pub(crate) fn matchers(lists: &[String]) -> Result<Vec<Pattern>, PatternError> {
    let mut patterns = Vec::new();
    for list in lists {
        // An error names the glob, and not its whole list.
        let globs = split(list).into_iter().map(glob).collect::<Result<Vec<Glob>, _>>()?;
        let list = Arc::new(LazyGlob::from(glob(list)?));
        patterns.extend(globs.into_iter().map(|glob| Pattern { glob: glob.into(), list: Arc::clone(&list) }));
    }
    Ok(patterns)
}

fn any_matches(patterns: &[Pattern], name: &str) -> bool {
    patterns.iter().any(|pattern| pattern.is_match(name))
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
    fn commas_separate_patterns_and_may_be_part_of_an_id() {
        let selected = |list: &str| {
            let groups = ["a", "b", "a,b", "ax", "c"].into_iter();
            groups.filter(|group| selection(&[list], &[]).group(group)).collect::<Vec<_>>().join(" ")
        };
        assert_eq!(["a,b", "b, a?,", "a\\,b", "{a,b},c", ","].map(selected), ["a b a,b", "b ax", "a,b", "a b c", ""]);
        assert_eq!(selection(&["a,b"], &["x,b"]).named_groups().collect::<Vec<_>>(), [Name::new("a")]);
    }

    #[test]
    fn an_exclusion_that_is_the_id_of_a_group_hides_no_other() {
        let shown = |groups: &[&str]| {
            let selection = selection(&[], &["a,b"]);
            let of_reader = selection.clone();
            selection.resolve(groups.iter().copied());
            groups.iter().copied().filter(|group| of_reader.group(group)).collect::<Vec<_>>().join(" ")
        };
        assert_eq!([shown(&["a", "b", "c"]), shown(&["a", "a,b", "b", "c"])], ["c", "a b c"]);
    }

    #[test]
    fn a_part_of_an_id_or_a_slip_suggests_groups() {
        let groups = ["prod.payments.ledger-writer.v1", "prod.payments.ledger-writer.v2", "prod.fraud.v1", "billing"];
        let remedy = |typed: &str| selection(&[typed], &["*.v1"]).unmatched(groups.into_iter(), At(0))?.remedy;
        for typed in ["ledger-writer", "Ledger*", "ledger-writter", "prod.payment.ledger-writer.v2"] {
            assert_eq!(remedy(typed).unwrap(), "did you mean \"prod.payments.ledger-writer.v2\"?", "{typed}");
        }
        assert_eq!(["billing", "shipping", "fraud"].map(remedy), [None, None, None]);
    }

    #[test]
    fn each_pattern_without_a_match_is_named_also_beside_one_that_has_a_match() {
        let groups = ["a,b", "click-app", "order-app"];
        let said = |typed: &str| Some(selection(&[typed], &[]).unmatched(groups.into_iter(), At(0))?.to_string());
        assert_eq!(
            said("order-app,clik-app,x*").unwrap(),
            r#"no visible group matches "clik-app", "x*" (did you mean "click-app"?)"#
        );
        assert_eq!(["*", "a,b", "order*,click-app"].map(said), [None, None, None]);
        for (expression, glob) in [(".*", "*"), ("^order", "order*"), ("^(click|order)-.+$", "{click,order}-*")] {
            let hint = format!("looks like a regular expression, but --group takes globs: did you mean \"{glob}\"?");
            assert!(said(expression).unwrap().contains(&hint), "{:?}", said(expression));
        }
    }

    #[test]
    fn a_long_list_is_kept_once() {
        let list = (0..20_000).map(|number| format!("team-{number}.orders")).collect::<Vec<_>>().join(",");
        let selection = selection(&[&list], &[]);
        assert!(selection.group("team-19999.orders") && !selection.group("team-1") && !selection.group("a,b"));
        assert!(selection.groups.iter().all(|it| Arc::ptr_eq(&it.list, &selection.groups[0].list)));
    }

    #[test]
    fn a_bad_glob_is_named() {
        let settings = Settings { groups: vec!["a[".into()], ..Settings::default() };
        let error = Selection::new(&settings).unwrap_err();
        assert!(error.to_string().contains("bad pattern \"a[\""), "{error}");
    }
}
