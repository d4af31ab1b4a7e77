//! The arguments of `lagtop check`, `lagtop exporter` and `lagtop events`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args as ClapArgs, ValueEnum};

use super::common::{CLUSTER, Cluster, Judging, Log, Watch};
use super::demo::Simulation;
use crate::cli::parse::{bytes, longer_than, records, wait};
use crate::output::alerting::metrics::{Extras, Topics};

/// The flags of [`Watched`] that a recording has already decided.
const POLLING: [&str; 7] = ["topics", "interval", "coordinator_log", "log_history", "past", "isolation", "demo"];

/// What to watch, and how to judge it.
#[derive(Debug, ClapArgs)]
pub(in crate::cli) struct Watched {
    #[command(flatten)]
    pub cluster: Cluster,
    /// Use a simulated cluster instead of a real one.
    #[arg(long, conflicts_with_all = CLUSTER)]
    pub demo: bool,
    #[command(flatten)]
    pub simulation: Simulation,
    #[command(flatten)]
    pub watch: Watch,
    #[command(flatten)]
    pub judging: Judging,
    #[command(flatten)]
    pub log: Log,
}

/// Recordings to read instead of a cluster.
#[derive(Debug, ClapArgs)]
pub(in crate::cli) struct Recorded {
    /// Recordings of one cluster to read instead of the cluster; `-` is standard input.
    #[arg(value_name = "FILE", conflicts_with_all = CLUSTER, conflicts_with_all = POLLING)]
    pub files: Vec<PathBuf>,
    /// Read and show times in UTC instead of the local time zone.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_value_t = false, default_missing_value = "true")]
    pub utc: bool,
}

#[derive(Debug, ClapArgs)]
#[command(
    after_help = "Exit codes: 0 OK, 1 warning, 2 critical, 3 unknown.\n\nExamples:\n  lagtop check -b broker:9092 -g 'billing*' --critical-time-lag 5m\n  lagtop check -b broker:9092 -g billing --wait 10m"
)]
pub struct Check {
    /// The longest time to watch for a verdict.
    #[arg(long, value_name = "TIME", default_value = "30s", value_parser = wait, conflicts_with = "files")]
    pub(in crate::cli) timeout: Duration,
    /// Wait up to this long until the groups are stable and caught up: a gate for deployments. Replaces --timeout.
    #[arg(long, value_name = "TIME", value_parser = wait, conflicts_with = "files")]
    pub(in crate::cli) wait: Option<Duration>,
    /// The moment of the recording, such as 03:12, +5m or -5m; its end if not given.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, requires = "files")]
    pub(in crate::cli) at: Option<String>,
    #[command(flatten)]
    pub(in crate::cli) recorded: Recorded,
    #[command(flatten)]
    pub(in crate::cli) limits: Limits,
    #[command(flatten)]
    pub(in crate::cli) watched: Watched,
}

#[derive(Debug, ClapArgs)]
#[command(next_help_heading = "Limits for each group, on top of its severity")]
pub(in crate::cli) struct Limits {
    /// Warning above this total lag, in records.
    #[arg(long, value_name = "N", value_parser = records)]
    pub warning_lag: Option<u64>,
    /// Critical above this total lag, in records.
    #[arg(long, value_name = "N", value_parser = records)]
    pub critical_lag: Option<u64>,
    /// Warning above this time lag.
    #[arg(long, value_name = "TIME", value_parser = longer_than)]
    pub warning_time_lag: Option<Duration>,
    /// Critical above this time lag.
    #[arg(long, value_name = "TIME", value_parser = longer_than)]
    pub critical_time_lag: Option<Duration>,
    /// Warning above this number of idle members.
    #[arg(long, value_name = "N")]
    pub warning_idle: Option<u32>,
    /// Critical above this number of idle members.
    #[arg(long, value_name = "N")]
    pub critical_idle: Option<u32>,
    /// Warning above this number of rebalances in the last 5 minutes.
    #[arg(long, value_name = "N")]
    pub warning_rebalances: Option<u32>,
    /// Critical above this number of rebalances in the last 5 minutes.
    #[arg(long, value_name = "N")]
    pub critical_rebalances: Option<u32>,
}

#[derive(Debug, ClapArgs)]
#[command(
    after_help = "Examples:\n  lagtop exporter -b broker:9092\n  lagtop exporter -c client.properties --listen 0.0.0.0:9308 --compat kafka-exporter"
)]
pub struct Exporter {
    /// The address of /metrics, /healthz and /readyz. There is no TLS and no login.
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:9308")]
    pub(in crate::cli) listen: String,
    /// Also record to this file, for `replay` and `report` after a page. An existing recording is continued.
    #[arg(long, value_name = "FILE")]
    pub(in crate::cli) record: Option<PathBuf>,
    /// The size limit of the recording, such as 500MB. At half of the limit, lagtop renames the file to FILE.1 and starts a
    /// new one.
    #[arg(long, value_name = "SIZE", value_parser = bytes)]
    pub(in crate::cli) max_size: Option<u64>,
    #[command(flatten)]
    pub(in crate::cli) series: Series,
    #[command(flatten)]
    pub(in crate::cli) watched: Watched,
}

#[derive(Debug, Clone, Copy, ClapArgs)]
#[command(next_help_heading = "Prometheus")]
pub(in crate::cli) struct Series {
    /// Add the lag and the time lag of each partition.
    #[arg(long)]
    per_partition: bool,
    /// Add the lag and the time lag of each member, by its client id and host.
    #[arg(long)]
    per_member: bool,
    /// Add the metric names of another exporter, for existing dashboards.
    #[arg(long, value_enum, value_name = "EXPORTER")]
    compat: Option<Compat>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Compat {
    KafkaExporter,
}

impl Series {
    pub(in crate::cli) fn extras(self, selects_groups: bool) -> Extras {
        let topics = if selects_groups { Topics::OfGroups } else { Topics::All };
        Extras {
            partitions: self.per_partition,
            members: self.per_member,
            kafka_exporter: self.compat.map(|Compat::KafkaExporter| topics),
        }
    }
}

#[derive(Debug, ClapArgs)]
#[command(after_help = "Examples:\n  lagtop events -b broker:9092\n  lagtop events night.lagtop --format json")]
pub struct Events {
    #[arg(long, value_enum, default_value_t)]
    pub(in crate::cli) format: EventFormat,
    #[command(flatten)]
    pub(in crate::cli) recorded: Recorded,
    #[command(flatten)]
    pub(in crate::cli) watched: Watched,
}

#[derive(Debug, Clone, Copy, Default, ValueEnum)]
pub(in crate::cli) enum EventFormat {
    /// For people.
    #[default]
    Text,
    /// One object per line (docs/monitoring.md).
    Json,
}

impl Limits {
    /// Whether a limit is about unread records: their number or their age.
    pub(in crate::cli) fn limits_lag(&self) -> bool {
        self.warning_lag.or(self.critical_lag).is_some() || self.warning_time_lag.or(self.critical_time_lag).is_some()
    }
}
