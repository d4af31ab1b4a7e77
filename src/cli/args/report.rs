//! The arguments of `lagtop report`.

use std::path::PathBuf;
use std::time::Duration;

use clap::ValueEnum;

use super::anonymize::Anonymize;
use super::common::{CLUSTER, Cluster, Judging, LIVE, Log, Watch};
use super::demo::Simulation;
use crate::cli::parse::wait;

#[derive(Debug, clap::Args)]
#[command(
    after_help = "Examples:\n  lagtop report night.lagtop -o night.html\n  lagtop report night.lagtop --from 03:10 --to 03:40 --group billing --format markdown\n  lagtop report -b broker:9092 --last 1h -o now.html"
)]
pub struct Report {
    /// The recording; `-` is standard input. Several recordings of one cluster are read in a row. Without one, lagtop asks
    /// the cluster what it still knows.
    #[arg(value_name = "FILE", conflicts_with_all = CLUSTER, conflicts_with_all = LIVE)]
    pub files: Vec<PathBuf>,
    /// Where the incident begins: a time such as 03:12 or 2026-07-04T03:12; the beginning if not given.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    pub from: Option<String>,
    /// Where it ends; the end of the recording if not given.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, requires = "files")]
    pub to: Option<String>,
    /// Review the last part of the recording or, without one, what happened until now [default without a recording: 1h].
    #[arg(long, value_name = "TIME", conflicts_with_all = ["from", "to"], value_parser = wait)]
    pub last: Option<Duration>,
    #[arg(long, value_enum, default_value_t)]
    pub format: ReportFormat,
    /// Write the report to this file instead of standard output. A name that ends in .md gets Markdown. An existing
    /// file is replaced only if it is a report or empty.
    #[arg(short, long, value_name = "FILE")]
    pub(in crate::cli) output: Option<PathBuf>,
    /// Show times in UTC instead of the local time zone.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_value_t = false, default_missing_value = "true")]
    pub utc: bool,
    /// How long to wait for all selected groups. The default counts from the end of the first poll.
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = wait)]
    pub timeout: Duration,
    /// Then keep watching for this long, to see how the groups move. Ctrl-C ends it early.
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = wait)]
    pub observe: Duration,
    /// Use a simulated cluster instead of a real one.
    #[arg(long, conflicts_with_all = CLUSTER)]
    pub demo: bool,
    #[command(flatten)]
    pub simulation: Simulation,
    #[command(flatten)]
    pub cluster: Cluster,
    #[command(flatten)]
    pub watch: Watch,
    #[command(flatten)]
    pub judging: Judging,
    #[command(flatten)]
    pub anonymize: Anonymize,
    #[command(flatten)]
    pub log: Log,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum ReportFormat {
    /// One page with charts, which loads nothing and needs no script.
    #[default]
    Html,
    /// For a ticket.
    Markdown,
}
