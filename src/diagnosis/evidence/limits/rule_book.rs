//! What the user has said about single groups: their limits, and who owns them. A team has thousands of rules, so each
//! group is matched once.

use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use foldhash::HashMap;
use globset::Glob;

use crate::assign::program::Program;
use crate::diagnosis::evidence::{Reset, Thresholds, TimeLagLimit};
use crate::model::Name;
use crate::model::pattern::{LazyGlob, Pattern};

/// The cache of group settings is cleared at this size. Some tools create groups with random ids, which would fill it
/// without end.
const MAX_CACHED_GROUPS: usize = 250_000;

/// The team that owns a group, and the address of the group's runbook.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Ownership {
    pub owner: Option<Name>,
    pub runbook: Option<Name>,
}

impl Ownership {
    /// The owner and the runbook, if set, each with the name of its configuration key.
    pub(crate) fn labeled_owner_and_runbook(&self) -> impl Iterator<Item = (&'static str, &Name)> {
        [("owner", &self.owner), ("runbook", &self.runbook)]
            .into_iter()
            .filter_map(|(key, value)| Some((key, value.as_ref()?)))
    }

    /// The owner and the runbook as text to append to a message about the group: `; owner pay; runbook https://…`.
    pub(crate) fn owner_and_runbook_suffix(&self) -> String {
        self.labeled_owner_and_runbook().flat_map(|(key, value)| ["; ".to_owned(), format!("{key} {value}")]).collect()
    }
}

/// The settings for the groups that match one glob.
#[derive(Debug, Clone)]
pub struct GroupRule {
    /// The glob for the group ids that the rule applies to. The profiles of one configuration file share the glob.
    pub(crate) group_id_glob: Arc<LazyGlob>,
    pub max_lag_records: Option<u64>,
    pub max_time_lag: Option<Duration>,
    pub abandoned_after: Option<Duration>,
    pub max_time_without_new_records: Option<Duration>,
    pub auto_offset_reset: Option<Reset>,
    pub(crate) program: Option<&'static Program>,
    pub(crate) ownership: Ownership,
}

impl GroupRule {
    /// A rule that selects groups but sets nothing for them, as `--group` does.
    pub fn without_settings(groups: Glob) -> Self {
        let (lag, time_lag, abandoned_after, max_silence, reset, program, ownership) = Default::default();
        Self {
            group_id_glob: Arc::new(groups.into()),
            max_lag_records: lag,
            max_time_lag: time_lag,
            abandoned_after,
            max_time_without_new_records: max_silence,
            auto_offset_reset: reset,
            program,
            ownership,
        }
    }

    /// Whether the rule marks its groups as important to the user: its glob is narrower than `*`, and it either sets a
    /// limit or only selects the groups.
    fn marks_groups_as_important(&self) -> bool {
        let sets_something_else =
            self.auto_offset_reset.is_some() || self.program.is_some() || self.ownership != Ownership::default();
        self.group_id_glob.text() != "*" && (self.has_limit() || !sets_something_else)
    }

    /// Whether the rule would do nothing but select its groups if it named no owner and no runbook.
    pub(crate) fn sets_only_ownership(&self) -> bool {
        !self.has_limit() && self.auto_offset_reset.is_none() && self.program.is_none()
    }

    fn has_limit(&self) -> bool {
        self.max_lag_records.is_some()
            || [self.max_time_lag, self.abandoned_after, self.max_time_without_new_records].iter().any(Option::is_some)
    }
}

/// What all rules together say about one group.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools)] // independent facts
pub(crate) struct GroupSettings {
    pub thresholds: Thresholds,
    /// The group is critical if its topics receive no record for longer than this.
    pub max_time_without_new_records: Option<Duration>,
    pub auto_offset_reset: Option<Reset>,
    /// The duration of `auto.offset.reset=by_duration`, if the consumer's properties file sets it.
    pub auto_offset_reset_duration: Option<Duration>,
    /// The client library or framework that the group's consumers run. This overrides what their client ids suggest.
    pub program: Option<&'static Program>,
    /// Whether the user has selected the group by a pattern other than `*`.
    pub is_explicitly_selected: bool,
    /// Whether that pattern is the group's exact id.
    pub is_named_exactly: bool,
    /// Whether the user has given the group's exact id, or a limit for it. Time alone then abandons none of its topics.
    /// A bare `prod-*` does not count: it only selects, and matches groups whose old topics the user does not know.
    pub is_named_or_limited: bool,
    /// Whether a rule sets `time_lag` for this group. Nothing that lagtop learns raises such a limit.
    pub has_group_specific_time_lag_limit: bool,
    /// Whether the user has set `abandoned_after` for the group. Only then can an alert end because its topic has been
    /// abandoned for that long.
    pub is_abandoned_after_configured: bool,
    pub ownership: Option<Arc<Ownership>>,
}

impl GroupSettings {
    pub(crate) fn time_lag_limit(&self) -> TimeLagLimit {
        let time = self.thresholds.time_lag;
        if self.has_group_specific_time_lag_limit { TimeLagLimit::Own(time) } else { TimeLagLimit::General(time) }
    }
}

/// The group named in the consumer properties file that lagtop connects with, or the group that a replay opens.
#[derive(Debug, Clone, Default)]
pub(crate) struct PropertiesFileGroup {
    pub id: Name,
    pub auto_offset_reset: Option<Reset>,
    pub auto_offset_reset_duration: Option<Duration>,
    pub reads_committed: Option<bool>,
    /// The consumer's client library or framework, if the format of its properties file reveals that.
    pub program: Option<&'static Program>,
}

/// The properties file with which Kafka's tools connect.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CommandConfig {
    pub file: Name,
    /// Whether it has a `group.id`, as the file of an application does.
    pub names_group: bool,
}

/// All the user's rules for groups, with a cache of the settings that result for each group.
#[derive(Debug, Default)]
pub(crate) struct RuleBook {
    /// The group of the consumer properties file. It is set only when lagtop connects, because the file may be a pipe,
    /// and a replay never reads the file.
    properties_file_group: OnceLock<PropertiesFileGroup>,
    /// The `--command-config` that Kafka's tools need for this cluster. It too is set only when lagtop connects.
    command_config: OnceLock<CommandConfig>,
    default_thresholds: Thresholds,
    /// Whether the user has set `assume-reset` for all groups, so that lagtop does not infer it.
    pub has_default_auto_offset_reset: bool,
    /// Whether the user has set `abandoned-after` for all groups.
    pub is_abandoned_after_set_globally: bool,
    /// Whether `check` has a limit for the lag of the selected groups, such as `--critical-lag`.
    pub has_lag_limit_of_check: bool,
    /// The rules in the order of the configuration. For each key, the last matching rule that sets the key wins.
    rules: Vec<GroupRule>,
    /// The patterns of `--owner`. Without any, all groups are selected.
    owner_patterns: Vec<Pattern>,
    settings_cache: Mutex<HashMap<Name, GroupSettings>>,
}

impl RuleBook {
    pub(crate) fn new(default: Thresholds, rules: Vec<GroupRule>, owner_patterns: Vec<Pattern>) -> Self {
        // A recording stores only the value, and not whether its user chose it.
        let has_default_abandoned_after = default.abandoned_after != Thresholds::default().abandoned_after;
        Self {
            default_thresholds: default,
            is_abandoned_after_set_globally: has_default_abandoned_after,
            rules,
            owner_patterns,
            ..Self::default()
        }
    }

    /// A copy of these rules with new default thresholds. `below` holds extra rules that get the lowest priority.
    pub(crate) fn with_defaults_and_fallback_rules(&self, default: Thresholds, below: Vec<GroupRule>) -> Self {
        Self {
            has_default_auto_offset_reset: self.has_default_auto_offset_reset,
            is_abandoned_after_set_globally: self.is_abandoned_after_set_globally,
            has_lag_limit_of_check: self.has_lag_limit_of_check,
            ..Self::new(default, [below, self.rules.clone()].concat(), self.owner_patterns.clone())
        }
    }

    /// The rules that can change a group's health verdict: those that set a limit or select particular groups.
    pub(crate) fn rules_that_affect_verdicts(&self) -> impl Iterator<Item = &GroupRule> {
        self.rules.iter().filter(|rule| rule.has_limit() || rule.marks_groups_as_important())
    }

    pub(crate) fn set_properties_file_group(&self, group: PropertiesFileGroup) {
        self.properties_file_group.get_or_init(|| group);
    }

    pub(crate) fn properties_file_group(&self) -> Option<&PropertiesFileGroup> {
        self.properties_file_group.get()
    }

    pub(crate) fn set_command_config(&self, config: CommandConfig) {
        self.command_config.get_or_init(|| config);
    }

    pub(crate) fn command_config(&self) -> Option<&CommandConfig> {
        self.command_config.get()
    }

    /// Whether the group uses `read_committed`; `None` unless its consumer properties file says so.
    pub(crate) fn reads_committed(&self, group: &Name) -> Option<bool> {
        self.properties_file_group().filter(|own| own.id == *group)?.reads_committed
    }

    pub(crate) fn settings_for_group(&self, group: &Name) -> GroupSettings {
        let settings = self.settings_from_rules(group);
        let own = self.properties_file_group().filter(|own| own.id == *group);
        GroupSettings {
            auto_offset_reset: settings.auto_offset_reset.or(own.and_then(|own| own.auto_offset_reset)),
            auto_offset_reset_duration: own.and_then(|own| own.auto_offset_reset_duration),
            program: settings.program.or(own.and_then(|own| own.program)),
            is_abandoned_after_configured: settings.is_abandoned_after_configured
                || self.is_abandoned_after_set_globally,
            ..settings
        }
    }

    fn settings_from_rules(&self, group: &Name) -> GroupSettings {
        if self.rules.is_empty() {
            return GroupSettings { thresholds: self.default_thresholds, ..GroupSettings::default() };
        }
        let mut settings_cache = self.settings_cache.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(known) = settings_cache.get(group) {
            return known.clone();
        }
        if settings_cache.len() == MAX_CACHED_GROUPS {
            settings_cache.clear();
        }
        settings_cache.entry(group.clone()).insert_entry(self.merge_matching_rules(group)).get().clone()
    }

    fn merge_matching_rules(&self, group: &Name) -> GroupSettings {
        let matching: Vec<&GroupRule> =
            self.rules.iter().rev().filter(|rule| rule.group_id_glob.is_match(group.raw())).collect();
        let last = || matching.iter();
        let time_lag = last().find_map(|rule| rule.max_time_lag);
        let has_lag_limit = self.has_lag_limit_of_check || self.default_thresholds.lag.is_some();
        let ownership = Ownership {
            owner: last().find_map(|rule| rule.ownership.owner.clone()),
            runbook: last().find_map(|rule| rule.ownership.runbook.clone()),
        };
        GroupSettings {
            thresholds: Thresholds {
                lag: last().find_map(|rule| rule.max_lag_records).or(self.default_thresholds.lag),
                time_lag: time_lag.unwrap_or(self.default_thresholds.time_lag),
                abandoned_after: last()
                    .find_map(|rule| rule.abandoned_after)
                    .unwrap_or(self.default_thresholds.abandoned_after),
            },
            max_time_without_new_records: last().find_map(|rule| rule.max_time_without_new_records),
            auto_offset_reset: last().find_map(|rule| rule.auto_offset_reset),
            auto_offset_reset_duration: None,
            program: last().find_map(|rule| rule.program),
            is_explicitly_selected: last().any(|rule| rule.marks_groups_as_important()),
            is_named_exactly: last().any(|rule| rule.marks_groups_as_important() && !rule.group_id_glob.has_wildcard()),
            is_named_or_limited: last().any(|rule| {
                rule.marks_groups_as_important()
                    && (has_lag_limit || rule.has_limit() || !rule.group_id_glob.has_wildcard())
            }),
            has_group_specific_time_lag_limit: time_lag.is_some(),
            is_abandoned_after_configured: last().any(|rule| rule.abandoned_after.is_some()),
            ownership: (ownership != Ownership::default()).then(|| Arc::new(ownership)),
        }
    }

    /// Whether `--owner` leaves out any group.
    pub(crate) fn has_owner_filter(&self) -> bool {
        !self.owner_patterns.is_empty()
    }

    fn has_selected_owner(&self, ownership: &Ownership) -> bool {
        ownership
            .owner
            .as_ref()
            .is_some_and(|owner| self.owner_patterns.iter().any(|pattern| pattern.is_match(owner.raw())))
    }

    pub(crate) fn group_passes_owner_filter(&self, group: &Name) -> bool {
        !self.has_owner_filter()
            || self.settings_for_group(group).ownership.is_some_and(|ownership| self.has_selected_owner(&ownership))
    }

    /// Globs for the collector that match at least the groups of the selected owners. A literal name gets a `*`,
    /// because the collector would otherwise report a named group that does not exist as missing.
    pub(crate) fn group_globs_of_selected_owners(&self) -> Vec<String> {
        let globs =
            self.rules.iter().filter(|rule| self.has_selected_owner(&rule.ownership)).map(|rule| &rule.group_id_glob);
        globs.map(|glob| format!("{}{}", glob.text(), if glob.is_literal() { "*" } else { "" })).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rule(glob: &str) -> GroupRule {
        GroupRule::without_settings(Glob::new(glob).unwrap())
    }

    fn owned(glob: &str, owner: Option<&str>, runbook: Option<&str>) -> GroupRule {
        GroupRule {
            ownership: Ownership { owner: owner.map(Name::new), runbook: runbook.map(Name::new) },
            ..rule(glob)
        }
    }

    #[test]
    fn for_each_key_the_last_rule_that_sets_it_wins() {
        let limit = GroupRule { max_time_lag: Some(Duration::from_secs(5)), ..rule("pay-eu") };
        let rules = vec![owned("*", Some("platform"), Some("wiki")), limit, owned("pay-*", Some("pay"), None)];
        let book = RuleBook::new(Thresholds::default(), rules, Vec::new());
        let of = |group: &str| book.settings_for_group(&Name::new(group));
        let suffixes = ["pay-eu", "audit"].map(|group| of(group).ownership.unwrap().owner_and_runbook_suffix());
        assert_eq!(suffixes, ["; owner pay; runbook wiki", "; owner platform; runbook wiki"]);
        assert_eq!([of("pay-eu"), of("pay-us")].map(|settings| settings.thresholds.time_lag.as_secs()), [5, 60]);
    }

    #[test]
    fn only_a_limit_or_a_selection_names_a_group() {
        for (rule, is_named) in [
            (owned("a*", Some("pay"), None), false),
            (GroupRule { auto_offset_reset: Some(Reset::None), ..rule("a*") }, false),
            (
                GroupRule {
                    max_time_without_new_records: Some(Duration::from_secs(60)),
                    ..owned("a*", Some("pay"), None)
                },
                true,
            ),
            (GroupRule { program: Some(Program::SPRING), ..rule("a*") }, false),
            (GroupRule { max_lag_records: Some(5), ..rule("*") }, false),
            (rule("a*"), true),
        ] {
            let book = RuleBook::new(Thresholds::default(), vec![rule.clone()], Vec::new());
            assert_eq!(book.settings_for_group(&Name::new("audit")).is_explicitly_selected, is_named, "{rule:?}");
        }
    }

    #[test]
    fn a_group_is_matched_once() {
        let mut book = RuleBook::new(Thresholds::default(), vec![owned("a*", Some("pay"), None)], Vec::new());
        let first = book.settings_for_group(&Name::new("audit"));
        book.rules = vec![rule("other")];
        assert!(first.ownership.is_some() && book.settings_for_group(&Name::new("audit")) == first);
    }
}
