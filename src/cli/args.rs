//! The command line arguments, as typed.

use std::path::PathBuf;
use std::time::Duration;

use clap::{Args as ClapArgs, Parser, Subcommand};

use super::config::Provenance;
use super::parse::{bytes, wait};
use crate::assign::program::Program;
use crate::diagnosis::evidence::limits::rule_book::GroupRule;
use crate::output::report::Format;
use crate::output::tui::{ColourWish, Profile};
use common::CLUSTER;

mod anonymize;
mod common;
mod demo;
mod hash;
pub(super) mod monitoring;
mod plan;
mod replay;
mod report;
mod snapshot;

pub(crate) use anonymize::Anonymize;
pub(crate) use common::{Cluster, Options};
pub(crate) use common::{Judging, Log, Recording, Screen, Watch};
pub(crate) use demo::{Demo, Simulation};
pub(crate) use hash::Hash;
pub(crate) use monitoring::{Check, Events, Exporter};
pub(crate) use plan::Plan;
pub(crate) use replay::Replay;
pub(crate) use report::{Report, ReportFormat};
pub(crate) use snapshot::Snapshot;
pub(crate) use snapshot::SnapshotFormat;

/// top for Apache Kafka consumer groups: lag, members, and a lag-balanced assignment next to the current one.
///
/// Without a command, lagtop opens the dashboard. It is read-only: it joins no group, commits nothing, changes nothing.
#[derive(Debug, Parser)]
#[command(name = "lagtop", version, args_conflicts_with_subcommands = true)]
#[command(
    after_help = "Examples:\n  lagtop -b broker:9092\n  lagtop -c client.properties -g 'billing*'\n  lagtop snapshot -b broker:9092 --format json\n  lagtop demo\n\nEvery flag can be set in the environment: --log-history is LAGTOP_LOG_HISTORY. Flags override the environment, which overrides the configuration file (lagtop config show)."
)]
pub struct Args {
    #[command(subcommand)]
    pub command: Option<Command>,
    #[command(flatten)]
    pub dashboard: Dashboard,
    /// Read defaults and limits for single groups from this file [default: lagtop/config.toml in $XDG_CONFIG_HOME or
    /// ~/.config] [env: LAGTOP_CONFIG].
    #[arg(long, global = true, value_name = "FILE", help_heading = "Configuration")]
    pub config: Option<PathBuf>,
    /// Use [profile.NAME] of the configuration file. A glob, or several -P, watches several clusters [env:
    /// LAGTOP_PROFILE].
    #[arg(short = 'P', long, global = true, value_name = "NAME", help_heading = "Configuration")]
    #[arg(action = clap::ArgAction::Append)]
    pub profile: Option<String>,
    /// Select the groups that have this owner in the configuration file.
    #[arg(long = "owner", global = true, value_name = "GLOB", help_heading = "Configuration")]
    pub(super) owners: Vec<String>,
    /// Keep open incidents and learned limits in this file, or nowhere with `off` [default: a file
    /// in ~/.local/state/lagtop].
    #[arg(long, global = true, value_name = "FILE", help_heading = "Configuration")]
    pub(super) state: Option<PathBuf>,
    /// What the groups' consumers run, if their client ids do not show it, such as spring, flink, quix or sarama.
    /// Forecasts and settings then fit that program. A wrong name prints all names.
    #[arg(long, global = true, value_name = "CLIENT", help_heading = "Configuration")]
    pub(super) assume_client: Option<&'static Program>,
    /// Set if the command watches a cluster, and nothing names a state file or turns it off.
    #[arg(skip)]
    pub(super) default_state: Option<super::default_state::DefaultState>,
    /// Where each setting comes from.
    #[arg(skip)]
    pub(super) provenance: Provenance,
    /// The tables `[[thresholds.group]]` of the configuration file.
    #[arg(skip)]
    pub(super) group_rules: Vec<GroupRule>,
    /// If `-P` selects several profiles: the same command line with each of them, or why it has no meaning there.
    #[arg(skip)]
    pub(super) by_profile: Vec<(String, Result<Self, String>)>,
}

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Print the state of the groups once, without a terminal.
    Snapshot(Box<Snapshot>),
    /// Print one status line and exit with 0, 1, 2 or 3: for Nagios, Icinga, and as a gate for deployments.
    Check(Box<Check>),
    /// Serve metrics to Prometheus.
    Exporter(Box<Exporter>),
    /// Print a line for each verdict change, rebalance and metadata change.
    Events(Box<Events>),
    /// Open the dashboard on a simulated cluster. Needs no Kafka.
    Demo(Demo),
    /// Play a recording of `lagtop record` or `lagtop collect`, from a file or (`-`) from standard input.
    Replay(Replay),
    /// Review an incident on one page: which group, when, why, and what would have helped.
    Report(Box<Report>),
    /// Show another assignment for one group, with its moves and its gains.
    Plan(Box<Plan>),
    /// Find out why a cluster cannot be read: test the connection to each broker, and list missing ACLs.
    Doctor(Doctor),
    /// Print the topic hashes (KIP-1101), or predict which groups a change rebalances.
    Hash(Hash),
    /// Record what happens to the groups, without a terminal, for `lagtop replay`.
    Record(Box<Record>),
    /// Write what lagtop observes to standard output, as a plain stream for `lagtop replay -`.
    #[command(hide = true)]
    Collect(Collect),
    /// List the profiles of the configuration file.
    Profiles,
    /// Show the configuration that applies, or an example.
    #[command(subcommand)]
    Config(Configuration),
    /// List the colour themes, each in its own colours.
    Themes(Themes),
    /// Print completions for a shell: `source <(lagtop completions bash)`.
    Completions(Completions),
    /// Print the manual page, or that of one command: `lagtop man | man -l -`.
    Man(Man),
}

#[derive(Debug, Subcommand)]
pub enum Configuration {
    /// Print each setting and where it comes from. Takes the flags of the dashboard. Secrets are hidden.
    Show(Box<Dashboard>),
    /// Print a configuration file with every key and a comment.
    Example,
}

#[derive(Debug, ClapArgs)]
pub struct Themes {
    /// When to use colours; auto: only in a terminal.
    #[arg(long, value_enum, value_name = "WHEN", default_value_t)]
    pub color: ColourWish,
}

#[derive(Debug, ClapArgs)]
pub struct Completions {
    pub shell: clap_complete::Shell,
}

#[derive(Debug, ClapArgs)]
pub struct Man {
    /// The command, such as snapshot; lagtop itself if not given.
    pub command: Option<String>,
}

#[derive(Debug, ClapArgs)]
pub struct Dashboard {
    #[command(flatten)]
    pub cluster: Cluster,
    #[command(flatten)]
    pub options: Options,
    /// The profiles of the configuration file.
    #[arg(skip)]
    pub profiles: Vec<Profile>,
}

#[derive(Debug, ClapArgs)]
pub struct Doctor {
    #[command(flatten)]
    pub cluster: Cluster,
    /// Groups to look at (glob, repeatable); all groups if not given.
    #[arg(short = 'g', long = "group", value_name = "GLOB")]
    pub groups: Vec<String>,
    /// Groups to leave out (glob, repeatable); overrides --group.
    #[arg(long = "exclude-group", value_name = "GLOB")]
    pub exclude_groups: Vec<String>,
    /// `table` for people and tickets, `json` for programs (docs/connect.md).
    #[arg(long, value_enum, default_value_t, hide_possible_values = true)]
    pub format: Format,
    /// How long to wait for the cluster's answers.
    #[arg(long, value_name = "TIME", default_value = "15s", value_parser = wait)]
    pub timeout: Duration,
    #[command(flatten)]
    pub log: Log,
}

#[derive(Debug, ClapArgs)]
#[command(
    after_help = "Examples:\n  lagtop record -b broker:9092 --output night.lagtop --max-size 1GB\n  lagtop replay night.lagtop"
)]
pub struct Record {
    #[command(flatten)]
    pub cluster: Cluster,
    #[command(flatten)]
    pub watch: Watch,
    /// The recording; `-` is standard output. An existing recording is continued.
    #[arg(short, long, value_name = "FILE")]
    pub output: PathBuf,
    /// The size limit of the recording, such as 500MB. At half of the limit, lagtop renames the file to FILE.1 and starts a
    /// new one.
    #[arg(long, value_name = "SIZE", value_parser = bytes)]
    pub max_size: Option<u64>,
    /// How long to record, from the first poll on; until Ctrl-C if not given.
    #[arg(long = "for", value_name = "TIME", value_parser = wait)]
    pub time: Option<Duration>,
    /// Record a simulated cluster instead of a real one.
    #[arg(long, conflicts_with_all = CLUSTER)]
    pub demo: bool,
    #[command(flatten)]
    pub simulation: Simulation,
    #[command(flatten)]
    pub anonymize: Anonymize,
    #[command(flatten)]
    pub log: Log,
}

#[derive(Debug, ClapArgs)]
pub struct Collect {
    /// Read settings and orders from standard input, as the dashboard sends them, and none from flags.
    #[arg(long, conflicts_with_all = CLUSTER, conflicts_with_all = ["groups", "exclude_groups", "topics"])]
    pub orders: bool,
    /// Write what happens in a simulated cluster instead of a real one.
    #[arg(long, conflicts_with_all = CLUSTER, conflicts_with = "orders")]
    pub demo: bool,
    #[command(flatten)]
    pub simulation: Simulation,
    #[command(flatten)]
    pub cluster: Cluster,
    #[command(flatten)]
    pub watch: Watch,
}
