//! The thresholds that a monitor judges by, in the form that a recording stores. Without them, a replay could show a
//! group as OK that had raised an alert.
//!
//! This is a stored format, so no field may change its name or its meaning. Values are written as on the command line,
//! so that a reader can validate them like its own arguments.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::Monitor;

/// The thresholds that were in force while a recording was made.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct RecordedLimits {
    pub general: Limits,
    pub drain_within: Option<String>,
    pub storm: Option<String>,
    /// Globs of group ids, each with the limits of the matching groups. For each limit, the last match wins. A glob
    /// without limits comes from `--group`.
    pub groups: Vec<(String, Limits)>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Limits {
    pub lag: Option<u64>,
    pub time_lag: Option<String>,
    pub abandoned_after: Option<String>,
    pub max_silence: Option<String>,
}

impl Monitor {
    /// The monitor's thresholds, in the form that a recording stores.
    pub(crate) fn thresholds_for_recording(&self) -> RecordedLimits {
        let text = |time: Duration| humantime::format_duration(time).to_string();
        let groups = self.rules.rules_that_affect_verdicts().map(|rule| {
            let [time_lag, abandoned_after, max_silence] =
                [rule.max_time_lag, rule.abandoned_after, rule.max_time_without_new_records].map(|time| time.map(text));
            (
                rule.group_id_glob.text().to_owned(),
                Limits { lag: rule.max_lag_records, time_lag, abandoned_after, max_silence },
            )
        });
        let general = self.preferences.thresholds;
        RecordedLimits {
            general: Limits {
                lag: general.lag,
                time_lag: Some(text(general.time_lag)),
                abandoned_after: self.rules.is_abandoned_after_set_globally.then(|| text(general.abandoned_after)),
                max_silence: None,
            },
            drain_within: Some(text(self.preferences.drain_within)),
            storm: Some(self.preferences.storm.to_string()),
            groups: groups.collect(),
        }
    }
}
