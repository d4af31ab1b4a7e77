//! Lets a reader judge a recording by the limits of its writer, except where the reader has set its own.

use std::sync::Arc;
use std::time::Duration;

use super::parse::longer_than;
use super::settings::Settings;
use crate::diagnosis::evidence::limits::rule_book::GroupRule;
use crate::diagnosis::monitor::recorded_limits::{Limits, RecordedLimits};
use crate::input::collector::glob;
use crate::input::recording::Tape;
use crate::model::At;
use crate::model::frame::{Attachment, Pseudonyms};

const LAG: &str = "thresholds.lag";
const TIME_LAG: &str = "thresholds.time-lag";

/// The limits of the process that was recording at a time. `lagtop record` judges nothing, and so has none.
pub(super) fn at(tape: &Tape, at: At) -> Option<RecordedLimits> {
    let number = tape.block_at(at);
    let started = tape.block(number)?.started;
    // A first block may have no snapshot, and the last may end with its first one.
    let near = [Some(number), number.checked_sub(1), Some(number + 1)].into_iter().filter_map(|it| tape.block(it?));
    near.filter(|block| block.started == started).find_map(|block| block.attachment(Attachment::Limits))
}

impl Settings {
    /// These settings over the recorded ones. `pseudonyms` are those of the whole tape.
    pub(super) fn over_recorded(&self, recorded: &RecordedLimits, pseudonyms: Option<&Pseudonyms>) -> Self {
        let is_unset = |key: &str| self.provenance.origin_of(key).is_none();
        let time_for = |key: &str, text: &Option<String>| time(text.as_deref()).filter(|_| is_unset(key));
        let mut preferences = self.preferences.clone();
        preferences.drain_within = time_for("drain-within", &recorded.drain_within).unwrap_or(preferences.drain_within);
        if let Some(storm) = recorded.storm.as_ref().and_then(|text| text.parse().ok()).filter(|_| is_unset("storm")) {
            preferences.storm = storm;
        }
        let general = &mut preferences.thresholds;
        let abandoned_after = time_for("thresholds.abandoned-after", &recorded.general.abandoned_after);
        general.lag = general.lag.or(recorded.general.lag);
        general.time_lag = time_for(TIME_LAG, &recorded.general.time_lag).unwrap_or(general.time_lag);
        general.abandoned_after = abandoned_after.unwrap_or(general.abandoned_after);

        let rules = recorded.groups.iter().filter_map(|(pattern, limits)| self.recorded_rule(pattern, limits));
        let mut rules = self.rules.with_defaults_and_fallback_rules(
            *general,
            rules.flat_map(|rule| for_pseudonyms(rule, pseudonyms)).collect(),
        );
        rules.is_abandoned_after_set_globally |= abandoned_after.is_some();
        Self { preferences, rules: Arc::new(rules), ..self.clone() }
    }

    /// A flag asks how the recording looks under that limit. A general limit in the reader's file does not, and must not
    /// hide a group that paged for its own.
    fn recorded_rule(&self, pattern: &str, limits: &Limits) -> Option<GroupRule> {
        let is_flag = |key| self.provenance.origin_of(key).is_some_and(|origin| origin.starts_with("--"));
        Some(GroupRule {
            max_lag_records: limits.lag.filter(|_| !is_flag(LAG)),
            max_time_lag: time(limits.time_lag.as_deref()).filter(|_| !is_flag(TIME_LAG)),
            abandoned_after: time(limits.abandoned_after.as_deref()),
            max_time_without_new_records: time(limits.max_silence.as_deref()),
            ..GroupRule::without_settings(glob(pattern).ok()?)
        })
    }
}

fn time(text: Option<&str>) -> Option<Duration> {
    longer_than(text?).ok()
}

/// No glob matches the pseudonyms of its groups, so each of them gets a rule of its own.
fn for_pseudonyms(rule: GroupRule, pseudonyms: Option<&Pseudonyms>) -> Vec<GroupRule> {
    let Some(pseudonyms) = pseudonyms.filter(|_| rule.group_id_glob.text() != "*") else { return vec![rule] };
    let codes = pseudonyms.groups(|group| rule.group_id_glob.is_match(group.raw()));
    let globs = codes.iter().filter_map(|code| glob(&globset::escape(code.raw())).ok());
    globs.map(|glob| GroupRule { group_id_glob: Arc::new(glob.into()), ..rule.clone() }).collect()
}
