//! The arguments of `lagtop plan`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args as ClapArgs;

use super::common::{CLUSTER, Cluster, Log};
use super::demo::Simulation;
use crate::assign::Assignor;
use crate::cli::parse::{history, longer_than, members, partitions, wait};
use crate::diagnosis::evidence::Reset;
use crate::diagnosis::forecast::Traffic;
use crate::diagnosis::monitor::Preferences;
use crate::diagnosis::rebalances::Storm;
use crate::model::frame::order::{History, Isolation, LogMode, PastMode};
use crate::output::report::plan::PlanFormat;

#[derive(Debug, ClapArgs)]
#[command(
    after_help = "Examples:\n  lagtop plan -b broker:9092 --group billing\n  lagtop plan -b broker:9092 --group billing --members +2 --format json > plan.json\n  lagtop plan -b broker:9092 --group billing --format properties\n  lagtop plan --input plan.json --assignor sticky\n  lagtop plan night.lagtop --at 03:12 --group billing"
)]
pub struct Plan {
    /// Recordings of one cluster to take the group from, instead of the cluster; `-` is standard input.
    #[arg(value_name = "FILE", conflicts_with_all = CLUSTER, conflicts_with_all = ["input", "demo", "observe", "isolation"])]
    pub files: Vec<PathBuf>,
    /// The moment of the recording, such as 03:12, +5m or -5m; its end if not given.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, requires = "files")]
    pub at: Option<String>,
    /// Read and show times in UTC instead of the local time zone.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_value_t = false, default_missing_value = "true")]
    pub utc: bool,
    #[command(flatten)]
    pub cluster: Cluster,
    /// The group's id, or a glob that matches only one group.
    #[arg(short, long, value_name = "ID", required_unless_present = "input")]
    pub group: Option<String>,
    /// Use a saved group instead of a cluster: the output of `lagtop plan --format json` or of
    /// `kafka-consumer-groups.sh --describe` or `rpk group describe`; `-` is standard input.
    #[arg(
        long,
        value_name = "FILE",
        conflicts_with_all = CLUSTER,
        conflicts_with_all = ["demo", "observe"]
    )]
    pub input: Option<PathBuf>,
    /// Use a simulated cluster instead of a real one.
    #[arg(long, conflicts_with_all = CLUSTER)]
    pub demo: bool,
    #[command(flatten)]
    pub simulation: Simulation,
    /// The assignor to try: lag-balanced, lag-based, range, roundrobin, sticky, cooperative-sticky, uniform,
    /// server-range or simple.
    #[arg(long, value_name = "NAME", default_value_t, help_heading = "Question")]
    pub assignor: Assignor,
    /// Add members (+2), or remove those with the least lag (-1).
    #[arg(long, value_name = "+N|-N", allow_hyphen_values = true, value_parser = members, help_heading = "Question")]
    pub members: Option<i32>,
    /// Multiply the input of every partition, as in 3x. This needs a measured capacity.
    #[arg(long, value_name = "FACTOR", help_heading = "Question")]
    pub traffic: Option<Traffic>,
    /// Remove the member with this id or name (repeatable).
    #[arg(long, value_name = "ID", help_heading = "Question")]
    pub without: Vec<String>,
    /// Give a topic this many partitions (repeatable).
    #[arg(long, value_name = "TOPIC=N", value_parser = partitions, help_heading = "Question")]
    pub partitions: Vec<(String, u32)>,
    /// lag-balanced only: move at most this many partitions.
    #[arg(long, value_name = "N", help_heading = "Question")]
    pub max_moves: Option<u32>,
    /// The time within which the lag should be gone. The options say how many members that takes. With --input, the
    /// default is that of the saved group.
    #[arg(long, value_name = "TIME", default_value = "30m", value_parser = longer_than, help_heading = "Question")]
    pub drain_within: Duration,
    #[arg(long, value_enum, default_value_t)]
    pub format: PlanFormat,
    /// Also show every member, how even both assignments are, and the lag to expect later.
    #[arg(long)]
    pub stats: bool,
    /// Watch the group for up to this long, until its drain times and the cause of its lag are known; 0s: do not watch.
    #[arg(long, value_name = "TIME", default_value = "30s", value_parser = wait)]
    pub observe: Duration,
    /// How long to wait for the group. The default counts from the end of the first poll.
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = wait)]
    pub timeout: Duration,
    /// Whether to read the coordinator log, __consumer_offsets (needs READ on it).
    #[arg(long, value_enum, default_value_t)]
    pub coordinator_log: LogMode,
    /// How far back to read the coordinator log: a time such as 1h, or `all`. The default stops at about 20 MB.
    #[arg(long, value_name = "TIME|all", default_value = "6h", value_parser = history)]
    pub log_history: Option<History>,
    /// Whether to look up how groups did before lagtop started. With `off`, a lagging group has no trend at first.
    #[arg(long = "history", value_enum, default_value_t)]
    pub past: PastMode,
    /// The consumers' isolation.level, which no API reports. With read_committed, lag ends at the last stable offset,
    /// and every poll asks for it.
    #[arg(long, value_enum, default_value_t)]
    pub isolation: Isolation,
    /// Where the group starts to read without a commit: no API reports its auto.offset.reset. The default is that of the
    /// configuration or of the saved group, or else what the group's first commits show.
    #[arg(long, value_enum)]
    pub assume_reset: Option<Reset>,
    /// How many rebalances within what time (at most 1h) count as a rebalance storm, which no plan cures.
    #[arg(long, value_name = "COUNT/TIME", default_value_t, conflicts_with = "input")]
    pub storm: Storm,
    /// What the configuration file says about groups.
    #[arg(skip)]
    pub preferences: Preferences,
    #[command(flatten)]
    pub log: Log,
}
