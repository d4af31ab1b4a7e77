//! The arguments of `lagtop hash`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Args as ClapArgs;

use super::common::{CLUSTER, Cluster, Log};
use super::demo::Simulation;
use crate::cli::parse::{history, wait};
use crate::metadata::edit::Edit;
use crate::model::frame::order::{History, LogMode};
use crate::output::report::Format;

#[derive(Debug, ClapArgs)]
#[command(
    group = clap::ArgGroup::new("what").required(true).multiple(true).args(["topics", "groups", "input", "what_if", "cost"]),
    after_help = "Examples:\n  lagtop hash -b broker:9092 --topic orders\n  lagtop hash -b broker:9092 --what-if partitions:orders=+4 rack:3=c\n  lagtop hash -b broker:9092 --group 'billing*' --format json > hash.json\n  lagtop hash --input hash.json --what-if unregister:3"
)]
pub struct Hash {
    #[command(flatten)]
    pub cluster: Cluster,
    /// Topics, by name; repeatable.
    #[arg(short = 't', long = "topic", value_name = "NAME", num_args = 1..)]
    pub topics: Vec<String>,
    /// Groups (exact name, or else a glob; repeatable): their hashes and those of their topics.
    #[arg(short = 'g', long = "group", value_name = "GLOB")]
    pub groups: Vec<String>,
    /// Which groups would rebalance after these changes, and why others would not: partitions:TOPIC=+N,
    /// move:TOPIC-PARTITION=FROM:TO, rack:BROKER=RACK, unregister:BROKER, create:TOPIC=N and others
    /// (docs/reference/metadata-hash.md). Of all groups if none is given.
    #[arg(long, value_name = "CHANGE", num_args = 1..)]
    pub what_if: Vec<Edit>,
    /// Estimate the work that brokers need to detect metadata changes for these groups, under each strategy of KIP-1101.
    #[arg(long, hide = true)]
    pub cost: bool,
    /// Compute from a file instead of a cluster: the output of `lagtop hash --format json`, or topics with ids and racks
    /// (docs/reference/metadata-hash.md); `-` is standard input.
    #[arg(long, value_name = "FILE", conflicts_with_all = ["topics", "groups"], conflicts_with_all = CLUSTER)]
    pub input: Option<PathBuf>,
    /// Use a simulated cluster instead of a real one.
    #[arg(long, conflicts_with_all = CLUSTER, conflicts_with = "input")]
    pub demo: bool,
    #[command(flatten)]
    pub simulation: Simulation,
    #[arg(long, value_enum, default_value_t)]
    pub format: Format,
    /// How long to wait for all topics and groups. The default counts from the end of the first poll.
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = wait)]
    pub timeout: Duration,
    /// Whether to read the coordinator log, __consumer_offsets (needs READ on it).
    #[arg(long, value_enum, default_value_t)]
    pub coordinator_log: LogMode,
    /// How far back to read the coordinator log: a time such as 1h, or `all`. The default stops at about 20 MB.
    #[arg(long, value_name = "TIME|all", default_value = "6h", value_parser = history)]
    pub log_history: Option<History>,
    #[command(flatten)]
    pub log: Log,
}
