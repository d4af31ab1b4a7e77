//! The limits that a monitor judges by, for a recording. Without them, a replay would show a paged group as OK.
//!
//! This is a stored format, so no field may change its name or its meaning. Values are written as on the command line, which
//! lets a reader check them as it checks its own.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::Monitor;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct RecordedLimits {
    pub general: Limits,
    pub drain_within: Option<String>,
    pub storm: Option<String>,
    /// A glob and the limits of its groups. For each limit, the last match wins. A glob without any is one of `--group`.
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
    pub(crate) fn limits(&self) -> RecordedLimits {
        let text = |time: Duration| humantime::format_duration(time).to_string();
        let groups = self.rules.judging_rules().map(|rule| {
            let [time_lag, abandoned_after, max_silence] =
                [rule.time_lag, rule.abandoned_after, rule.max_silence].map(|time| time.map(text));
            (rule.groups.text().to_owned(), Limits { lag: rule.lag, time_lag, abandoned_after, max_silence })
        });
        let general = self.preferences.thresholds.default;
        RecordedLimits {
            general: Limits {
                lag: general.lag,
                time_lag: Some(text(general.time_lag)),
                abandoned_after: self.rules.has_default_abandoned_after.then(|| text(general.abandoned_after)),
                max_silence: None,
            },
            drain_within: Some(text(self.preferences.drain_within)),
            storm: Some(self.preferences.storm.to_string()),
            groups: groups.collect(),
        }
    }
}
