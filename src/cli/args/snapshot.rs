//! The arguments of `lagtop snapshot`.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args as ClapArgs, ValueEnum};

use super::anonymize::Anonymize;
use super::common::{CLUSTER, Cluster, Judging, LIVE, Log, Watch};
use super::demo::Simulation;
use super::monitoring::Series;
use crate::cli::parse::{size, wait};
use crate::model::frame::Pseudonyms;
use crate::output::tui::picture::ShotScreen;

#[derive(Debug, ClapArgs)]
#[command(
    after_help = "Examples:\n  lagtop snapshot -b broker:9092 --format json\n  lagtop snapshot -b broker:9092 -g billing --partitions\n  lagtop snapshot night.lagtop --at 03:12 --format svg --screen group:billing > billing.svg"
)]
#[allow(clippy::struct_excessive_bools)] // each is a flag of its own
pub struct Snapshot {
    /// Recordings of one cluster to look into, instead of the cluster; `-` is standard input.
    #[arg(value_name = "FILE", conflicts_with_all = CLUSTER, conflicts_with_all = LIVE)]
    pub files: Vec<PathBuf>,
    /// The moment of the recording: a time such as 03:12 or 2026-07-04T03:12, +5m after its beginning, or -5m before its
    /// end. Its end if not given. With --format svg, several moments make a picture that moves.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true, requires = "files")]
    pub at: Vec<String>,
    #[command(flatten)]
    pub cluster: Cluster,
    #[command(flatten)]
    pub watch: Watch,
    #[command(flatten)]
    pub judging: Judging,
    #[arg(long, value_enum, default_value_t)]
    pub format: SnapshotFormat,
    /// In the table and in Markdown, list the members, topics and partitions of each group, too. JSON always has them.
    #[arg(long)]
    pub partitions: bool,
    /// With --format json: leave out fields that are null, zero or the inner figures of a verdict.
    #[arg(long)]
    pub brief: bool,
    /// Read and show times in UTC instead of the local time zone.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_value_t = false, default_missing_value = "true")]
    pub utc: bool,
    /// How long to wait for all selected groups. The default counts from the end of the first poll.
    #[arg(long, value_name = "TIME", default_value = "10s", value_parser = wait)]
    pub timeout: Duration,
    /// Read one record at each commit with lag, to get the exact time lag (needs READ on the topics; at most 2000
    /// partitions, 5s).
    #[arg(long, conflicts_with = "demo")]
    pub probe_time: bool,
    /// For each of the ten worst groups with lag, show the commonest keys of one partition, and the record at its commit
    /// (needs READ on the topics). Values are never shown.
    #[arg(long, conflicts_with = "files")]
    pub probe_keys: bool,
    /// Then keep watching for this long, polling at --interval. Rates, time lags and verdicts need more than one poll.
    /// Ctrl-C ends it early.
    #[arg(long, value_name = "TIME", default_value = "0s", value_parser = wait)]
    pub observe: Duration,
    /// Use a simulated cluster instead of a real one.
    #[arg(long, conflicts_with_all = CLUSTER)]
    pub demo: bool,
    #[command(flatten)]
    pub simulation: Simulation,
    /// With --format svg: groups, group:NAME, partitions:NAME, rebalances:NAME, hash:NAME, details:NAME, events,
    /// problems, topics, hosts, brokers or help. If not given: groups, or what the captions of a recorded demo are about.
    #[arg(long, value_name = "NAME", help_heading = "Picture")]
    pub screen: Option<ShotScreen>,
    /// With --format svg: columns and rows.
    #[arg(long, value_name = "COLUMNSxROWS", default_value = "120x40", value_parser = size, help_heading = "Picture")]
    pub size: (u16, u16),
    /// With --format svg: the name of a theme, or a file with your own theme.
    #[arg(long, value_name = "NAME|FILE", default_value = "default", help_heading = "Picture")]
    pub theme: String,
    #[command(flatten)]
    pub anonymize: Anonymize,
    #[command(flatten)]
    pub log: Log,
    #[command(flatten)]
    pub(in crate::cli) series: Series,
}

impl Snapshot {
    /// The screen to draw. Its group may have a pseudonym.
    pub(in crate::cli) fn shown(&self, pseudonyms: Option<&Pseudonyms>) -> Option<ShotScreen> {
        let screen = self.screen.clone()?;
        Some(match pseudonyms {
            Some(pseudonyms) => screen.renamed(|name| pseudonyms.of_group(name)),
            None => screen,
        })
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, ValueEnum)]
pub enum SnapshotFormat {
    /// For people.
    #[default]
    Table,
    /// For programs: schema in docs/reference/snapshot-json.md.
    Json,
    /// For a ticket.
    Markdown,
    /// A screen of the dashboard as a picture.
    Svg,
    /// The metrics of `lagtop exporter` (docs/monitoring.md).
    Prometheus,
}
