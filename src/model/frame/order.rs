//! Orders: what the parent process sends to a collector's stdin, as one JSON object per line. The first order is the
//! settings, so that no secret is ever on a command line or in the environment. The end of the input means stop.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

use crate::model::Name;
use crate::model::sample::SampleRequest;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Order {
    /// The settings. They must be the first order. Later ones change the selection: a collector takes their `groups`
    /// and where to resume, says hello again, and starts over with the same connections. Up to 0.7.0 it ignores them.
    Settings(Settings),
    /// The new poll interval in milliseconds. With 0 the collector polls only on `PollNow`.
    Interval(u64),
    /// The groups on screen. Every poll reads them, and the others in turn. `None` means that all are read in turn.
    OnScreen(Option<Vec<Name>>),
    PollNow,
    /// Read a sample of each of these partitions. The answers are no frames, so that no recording gets them.
    Sample(Vec<SampleRequest>),
    Stop,
}

/// What a collector observes, and how it connects.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Settings {
    /// librdkafka properties, including `bootstrap.servers`. They may contain secrets.
    pub properties: BTreeMap<String, String>,
    /// Globs of the group ids to watch. Empty means all.
    pub groups: Vec<String>,
    /// Globs of the group ids to leave out. They override `groups`.
    pub exclude_groups: Vec<String>,
    /// Globs of the topics whose partitions count. Empty means all.
    pub topics: Vec<String>,
    /// Topics that the user named. The collector reads them even if no selected group uses them.
    pub named_topics: Vec<Name>,
    /// The poll interval in milliseconds. With 0 the collector polls only on request.
    pub interval_ms: u64,
    /// Whether that interval is only a default, which the collector lengthens for a large selection.
    pub is_interval_default: bool,
    /// Whether to read the coordinator log, and how far back.
    pub log: LogMode,
    pub history: History,
    pub isolation: Isolation,
    /// Whether to ask for what was before the start.
    pub past: PastMode,
    /// Whether to read one record at each commit that has lag, once, for the exact time lag.
    pub probe_time: bool,
    /// How far the previous collector read the coordinator log: the next offset to read, by partition. Reading
    /// starts there at the latest.
    pub resume: BTreeMap<i32, i64>,
    /// `cluster.id` of the cluster that `resume` belongs to. In another cluster the offsets mean nothing.
    pub resume_of: Option<Name>,
}

/// `isolation.level` of the watched consumers: they read to the high watermark, or only to the last stable offset. The
/// user must set it, since no API returns it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "snake_case")]
#[value(rename_all = "snake_case")]
pub enum Isolation {
    #[default]
    ReadUncommitted,
    ReadCommitted,
}

/// Whether to read `__consumer_offsets`. The help shows the comment of each variant.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "snake_case")]
pub enum LogMode {
    /// Read it if the ACLs allow it.
    #[default]
    Auto,
    /// Use only admin calls.
    Off,
    /// Exit with an error if it cannot be read.
    Require,
}

/// Whether to judge on what was before the start. The help shows the comment of each variant.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "snake_case")]
pub enum PastMode {
    /// Ask once for each group that is behind: a few requests for each 250 partitions.
    #[default]
    Auto,
    /// Judge only on what lagtop itself has watched.
    Off,
}

/// How far back a log is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum History {
    All,
    /// Milliseconds back from now.
    Last(u64),
}

impl Default for History {
    fn default() -> Self {
        Self::Last(6 * 3600 * 1000)
    }
}

/// Shows only the names of the properties, since their values may be secrets.
impl fmt::Debug for Settings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Settings")
            .field("properties", &self.properties.keys().collect::<Vec<_>>())
            .field("groups", &self.groups)
            .field("exclude_groups", &self.exclude_groups)
            .field("topics", &self.topics)
            .field("named_topics", &self.named_topics)
            .field("interval_ms", &self.interval_ms)
            .field("is_interval_default", &self.is_interval_default)
            .field("log", &self.log)
            .field("history", &self.history)
            .field("isolation", &self.isolation)
            .field("past", &self.past)
            .field("probe_time", &self.probe_time)
            .field("resume", &self.resume)
            .field("resume_of", &self.resume_of)
            .finish()
    }
}

impl Settings {
    /// Applies [`Order::Interval`].
    pub(crate) fn choose_interval(&mut self, millis: u64) {
        (self.interval_ms, self.is_interval_default) = (millis, false);
    }

    /// Among `named_topics`, this stands for every visible topic that `topics` selects. No topic can have this name.
    pub(crate) const ALL_TOPICS: &str = "*";

    /// The user's name for the cluster: its bootstrap servers.
    pub(crate) fn cluster(&self) -> &str {
        self.properties.get("bootstrap.servers").map_or("", String::as_str)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn debug_shows_no_value() {
        let properties = BTreeMap::from([("sasl.password".to_owned(), "hunter2".to_owned())]);
        let resume = BTreeMap::from([(3, 7)]);
        let order = Order::Settings(Settings { properties, resume, ..Settings::default() });
        let shown = format!("{order:?}");
        assert!(shown.contains("sasl.password") && !shown.contains("hunter2"), "{shown}");
        let line = serde_json::to_string(&order).unwrap();
        assert!(!line.contains('\n'));
        assert_eq!(serde_json::from_str::<Order>(&line).unwrap(), order);
    }
}
