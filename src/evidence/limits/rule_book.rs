//! What the user has said about single groups: their limits, and who owns them. A team has thousands of rules, so each
//! group is matched once.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use foldhash::HashMap;
use globset::Glob;

use crate::assign::stack::Stack;
use crate::evidence::{Limit, Reset, Rule, Rules, Thresholds};
use crate::model::Name;
use crate::model::pattern::{LazyGlob, Pattern};

/// Tools make groups with random ids, so the matches start over at this many.
const MAX_MATCHED: usize = 250_000;

/// Whom to call about a group, and what they have written down.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Ownership {
    pub owner: Option<Name>,
    pub runbook: Option<Name>,
}

impl Ownership {
    /// What is set, each with its name.
    pub(crate) fn fields(&self) -> impl Iterator<Item = (&'static str, &Name)> {
        [("owner", &self.owner), ("runbook", &self.runbook)]
            .into_iter()
            .filter_map(|(key, it)| Some((key, it.as_ref()?)))
    }

    /// The end of a line about the group: `; owner pay; runbook https://…`.
    pub(crate) fn suffix(&self) -> String {
        self.fields().flat_map(|(key, value)| ["; ".to_owned(), format!("{key} {value}")]).collect()
    }
}

/// A [`Rule`] with all keys of the configuration file.
#[derive(Debug, Clone)]
pub(crate) struct GroupRule {
    /// The profiles of one file share it.
    pub groups: Arc<LazyGlob>,
    pub lag: Option<u64>,
    pub time_lag: Option<Duration>,
    pub abandoned_after: Option<Duration>,
    pub max_silence: Option<Duration>,
    pub reset: Option<Reset>,
    pub stack: Option<Stack>,
    pub ownership: Ownership,
}

impl GroupRule {
    /// A rule that only names its groups, as `--group` does.
    pub(crate) fn naming(groups: Glob) -> Self {
        let (lag, time_lag, abandoned_after, max_silence, reset, stack, ownership) = Default::default();
        Self { groups: Arc::new(groups.into()), lag, time_lag, abandoned_after, max_silence, reset, stack, ownership }
    }

    /// Whether it singles its groups out. That a team owns a group does not say that the group is in use.
    fn singles_out_groups(&self) -> bool {
        let sets_something_else =
            self.reset.is_some() || self.stack.is_some() || self.ownership != Ownership::default();
        self.groups.text() != "*" && (self.has_limit() || !sets_something_else)
    }

    fn has_limit(&self) -> bool {
        self.lag.is_some() || [self.time_lag, self.abandoned_after, self.max_silence].iter().any(Option::is_some)
    }
}

impl From<&Rule> for GroupRule {
    fn from(&Rule { ref groups, lag, time_lag, abandoned_after, reset }: &Rule) -> Self {
        Self { lag, time_lag, abandoned_after, reset, ..Self::naming(groups.glob().clone()) }
    }
}

/// What all rules together say about one group.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct GroupSettings {
    pub thresholds: Thresholds,
    /// A longer time without input is critical.
    pub max_silence: Option<Duration>,
    pub reset: Option<Reset>,
    /// Its own file has `auto.offset.reset=by_duration`.
    pub reset_by_duration: Option<Duration>,
    /// What its consumers run, whatever their client ids say.
    pub stack: Option<Stack>,
    /// The user has singled it out, by any pattern but `*`.
    pub is_named: bool,
    /// Its `time_lag` is its own, and so exact.
    pub has_own_limit: bool,
    /// The user has set its `abandoned_after`, which then also ends a page.
    pub has_abandoned_after: bool,
    pub ownership: Option<Arc<Ownership>>,
}

impl GroupSettings {
    pub(crate) fn limit(&self) -> Limit {
        let time = self.thresholds.time_lag;
        if self.has_own_limit { Limit::Own(time) } else { Limit::General(time) }
    }
}

/// The group of the consumer whose file lagtop connects with, or the one that a replay opens.
#[derive(Debug, Clone, Default)]
pub(crate) struct OwnGroup {
    pub id: Name,
    pub reset: Option<Reset>,
    pub reset_by_duration: Option<Duration>,
    pub reads_committed: Option<bool>,
    /// Set if the kind of the file reveals it.
    pub stack: Option<Stack>,
}

#[derive(Debug, Default)]
pub(crate) struct RuleBook {
    /// Known only once lagtop connects: the file may be a pipe, and a replay never reads it.
    own_group: OnceLock<OwnGroup>,
    default: Thresholds,
    /// The user has set `assume-reset` for all groups, so lagtop does not infer it.
    pub has_default_reset: bool,
    /// The same for `abandoned-after`.
    pub has_default_abandoned_after: bool,
    /// For each key, the last matching rule that sets it wins.
    rules: Vec<GroupRule>,
    /// The patterns of `--owner`. Without any, all groups are selected.
    owners: Vec<Pattern>,
    matched: Mutex<HashMap<Name, GroupSettings>>,
}

impl From<&Rules> for RuleBook {
    fn from(rules: &Rules) -> Self {
        Self::new(rules.default, rules.rules.iter().map(GroupRule::from).collect(), Vec::new())
    }
}

impl RuleBook {
    pub(crate) fn new(default: Thresholds, rules: Vec<GroupRule>, owners: Vec<Pattern>) -> Self {
        // A program that uses the library can only show its choice by another value.
        let has_default_abandoned_after = default.abandoned_after != Thresholds::default().abandoned_after;
        Self { default, has_default_abandoned_after, rules, owners, ..Self::default() }
    }

    /// The same rules with other defaults, and over further rules, which they override.
    pub(crate) fn over(&self, default: Thresholds, below: Vec<GroupRule>) -> Self {
        Self {
            has_default_reset: self.has_default_reset,
            has_default_abandoned_after: self.has_default_abandoned_after,
            ..Self::new(default, [below, self.rules.clone()].concat(), self.owners.clone())
        }
    }

    /// The rules that can change a verdict.
    pub(crate) fn judging_rules(&self) -> impl Iterator<Item = &GroupRule> {
        self.rules.iter().filter(|rule| rule.has_limit() || rule.singles_out_groups())
    }

    pub(crate) fn set_own_group(&self, group: OwnGroup) {
        self.own_group.get_or_init(|| group);
    }

    pub(crate) fn own_group(&self) -> Option<&OwnGroup> {
        self.own_group.get()
    }

    /// Whether the group reads only committed records, if its own file says so.
    pub(crate) fn reads_committed(&self, group: &Name) -> Option<bool> {
        self.own_group().filter(|own| own.id == *group)?.reads_committed
    }

    pub(crate) fn of(&self, group: &Name) -> GroupSettings {
        let settings = self.of_rules(group);
        let own = self.own_group().filter(|own| own.id == *group);
        GroupSettings {
            reset: settings.reset.or(own.and_then(|own| own.reset)),
            reset_by_duration: own.and_then(|own| own.reset_by_duration),
            stack: settings.stack.or(own.and_then(|own| own.stack)),
            has_abandoned_after: settings.has_abandoned_after || self.has_default_abandoned_after,
            ..settings
        }
    }

    fn of_rules(&self, group: &Name) -> GroupSettings {
        if self.rules.is_empty() {
            return GroupSettings { thresholds: self.default, ..GroupSettings::default() };
        }
        let mut matched = self.matched.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = matched.get(group) {
            return known.clone();
        }
        if matched.len() == MAX_MATCHED {
            matched.clear();
        }
        matched.entry(group.clone()).insert_entry(self.match_all(group)).get().clone()
    }

    fn match_all(&self, group: &Name) -> GroupSettings {
        let matching: Vec<&GroupRule> = self.rules.iter().rev().filter(|it| it.groups.is_match(group.raw())).collect();
        let last = || matching.iter();
        let time_lag = last().find_map(|it| it.time_lag);
        let ownership = Ownership {
            owner: last().find_map(|it| it.ownership.owner.clone()),
            runbook: last().find_map(|it| it.ownership.runbook.clone()),
        };
        GroupSettings {
            thresholds: Thresholds {
                lag: last().find_map(|it| it.lag).or(self.default.lag),
                time_lag: time_lag.unwrap_or(self.default.time_lag),
                abandoned_after: last().find_map(|it| it.abandoned_after).unwrap_or(self.default.abandoned_after),
            },
            max_silence: last().find_map(|it| it.max_silence),
            reset: last().find_map(|it| it.reset),
            reset_by_duration: None,
            stack: last().find_map(|rule| rule.stack),
            is_named: last().any(|it| it.singles_out_groups()),
            has_own_limit: time_lag.is_some(),
            has_abandoned_after: last().any(|it| it.abandoned_after.is_some()),
            ownership: (ownership != Ownership::default()).then(|| Arc::new(ownership)),
        }
    }

    /// Whether `--owner` leaves out any group.
    pub(crate) fn selects_owners(&self) -> bool {
        !self.owners.is_empty()
    }

    fn is_selected(&self, ownership: &Ownership) -> bool {
        ownership.owner.as_ref().is_some_and(|owner| self.owners.iter().any(|it| it.is_match(owner.raw())))
    }

    pub(crate) fn selects(&self, group: &Name) -> bool {
        !self.selects_owners() || self.of(group).ownership.is_some_and(|it| self.is_selected(&it))
    }

    /// Globs for the collector that match at least the groups of the selected owners. None of them is a whole name: the
    /// collector would miss a group that is named and does not exist.
    pub(crate) fn globs_of_selected(&self) -> Vec<String> {
        let globs = self.rules.iter().filter(|rule| self.is_selected(&rule.ownership)).map(|rule| &rule.groups);
        globs.map(|glob| format!("{}{}", glob.text(), if glob.is_literal() { "*" } else { "" })).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rule(glob: &str) -> GroupRule {
        GroupRule::naming(Glob::new(glob).unwrap())
    }

    fn owned(glob: &str, owner: Option<&str>, runbook: Option<&str>) -> GroupRule {
        GroupRule {
            ownership: Ownership { owner: owner.map(Name::new), runbook: runbook.map(Name::new) },
            ..rule(glob)
        }
    }

    #[test]
    fn for_each_key_the_last_rule_that_sets_it_wins() {
        let limit = GroupRule { time_lag: Some(Duration::from_secs(5)), ..rule("pay-eu") };
        let rules = vec![owned("*", Some("platform"), Some("wiki")), limit, owned("pay-*", Some("pay"), None)];
        let book = RuleBook::new(Thresholds::default(), rules, Vec::new());
        let of = |group: &str| book.of(&Name::new(group));
        let suffixes = ["pay-eu", "audit"].map(|group| of(group).ownership.unwrap().suffix());
        assert_eq!(suffixes, ["; owner pay; runbook wiki", "; owner platform; runbook wiki"]);
        assert_eq!([of("pay-eu"), of("pay-us")].map(|it| it.thresholds.time_lag.as_secs()), [5, 60]);
    }

    #[test]
    fn only_a_limit_or_a_selection_names_a_group() {
        for (rule, is_named) in [
            (owned("a*", Some("pay"), None), false),
            (GroupRule { reset: Some(Reset::None), ..rule("a*") }, false),
            (GroupRule { max_silence: Some(Duration::from_secs(60)), ..owned("a*", Some("pay"), None) }, true),
            (GroupRule { stack: Some(Stack::SPRING), ..rule("a*") }, false),
            (GroupRule { lag: Some(5), ..rule("*") }, false),
            (rule("a*"), true),
        ] {
            let book = RuleBook::new(Thresholds::default(), vec![rule.clone()], Vec::new());
            assert_eq!(book.of(&Name::new("audit")).is_named, is_named, "{rule:?}");
        }
    }

    #[test]
    fn a_group_is_matched_once() {
        let mut book = RuleBook::new(Thresholds::default(), vec![owned("a*", Some("pay"), None)], Vec::new());
        let first = book.of(&Name::new("audit"));
        book.rules = vec![rule("other")];
        assert!(first.ownership.is_some() && book.of(&Name::new("audit")) == first);
    }
}
