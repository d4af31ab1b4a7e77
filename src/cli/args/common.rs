//! The groups of flags that several commands have.

use std::fmt;
use std::path::PathBuf;
use std::time::Duration;

use clap::Args as ClapArgs;
use ratatui::style::Color;

use crate::assign::Assignor;
use crate::cli::parse::{broker_mapping, bytes, colour, history, interval, keep, longer_than, records, wait};
use crate::cli::property::{ClientFile, ConnectionLayer, KafkaClient};
use crate::diagnosis::evidence::{Reset, Thresholds};
use crate::diagnosis::monitor::Preferences;
use crate::diagnosis::rebalances::Storm;
use crate::input::collector::{PatternError, Selection};
use crate::input::source::member_names::NameSource;
use crate::model::frame::order::{History, Isolation, LogMode, PastMode, Settings};
use crate::output::tui::{ColourWish, Columns, Keymap};

/// The flags that say which cluster. They mean nothing where there is none.
pub(super) const CLUSTER: [&str; 9] = [
    "bootstrap_server",
    "command_config",
    "kcat_config",
    "properties",
    "token_command",
    "collector",
    "broker_map",
    "kafka_client",
    "member_names",
];

/// The flags that mean nothing for a recording.
pub(super) const LIVE: [&str; 9] =
    ["topics", "interval", "coordinator_log", "log_history", "past", "isolation", "timeout", "observe", "demo"];

/// The options of the dashboard on any cluster, also on a simulated one.
#[derive(Debug, ClapArgs)]
pub struct Options {
    #[command(flatten)]
    pub watch: Watch,
    #[command(flatten)]
    pub judging: Judging,
    #[command(flatten)]
    pub screen: Screen,
    #[command(flatten)]
    pub recording: Recording,
    #[command(flatten)]
    pub log: Log,
}

/// Which cluster, and how to reach it.
#[derive(Clone, Default, ClapArgs)]
#[command(next_help_heading = "Cluster")]
pub struct Cluster {
    /// Brokers to connect to first.
    #[arg(short = 'b', long, value_name = "HOST:PORT,...")]
    pub bootstrap_server: Option<String>,
    /// Read connection settings from the file of a Java, librdkafka or Spring Boot client.
    #[arg(short = 'c', long, value_name = "FILE")]
    pub command_config: Option<PathBuf>,
    /// Connect as kcat does with this file, such as ~/.config/kcat.conf.
    #[arg(short = 'F', long, value_name = "FILE", conflicts_with = "command_config")]
    pub kcat_config: Option<PathBuf>,
    /// A librdkafka property. Keep secrets off the command line: KEY=prompt asks for it,
    /// KEY=@FILE reads a file, KEY=env:NAME a variable.
    #[arg(short = 'X', long = "property", value_name = "KEY=VALUE")]
    pub properties: Vec<String>,
    /// Log in with the OAuth token that this command prints. The collector runs the command again before the token expires.
    #[arg(long, value_name = "COMMAND")]
    pub token_command: Option<String>,
    /// Read the cluster from another host, as in 'ssh jump lagtop'. lagtop appends `collect --orders`.
    #[arg(long, value_name = "COMMAND")]
    pub collector: Option<String>,
    /// Reach a broker at another address than it advertises, as behind `ssh -L` or `kubectl port-forward` (repeatable).
    /// TLS verifies the advertised name.
    #[arg(long, value_name = "ADVERTISED=REACHABLE", value_parser = broker_mapping)]
    pub(in crate::cli) broker_map: Vec<String>,
    /// Which client polls the cluster. `lagtop doctor` says which one is in use, and why.
    #[arg(long, value_enum, value_name = "CLIENT", default_value_t)]
    pub(in crate::cli) kafka_client: KafkaClient,
    /// Show the names of the members' hosts, such as their pods. The list has an address and a name on each line, or is
    /// from `kubectl get pods -A -o wide`.
    #[arg(long, value_name = "FILE|command:COMMAND|dns")]
    pub(in crate::cli) member_names: Option<NameSource>,
    /// What the environment and the configuration file say, the first before the next.
    #[arg(skip)]
    pub below: Vec<ConnectionLayer>,
    /// The file to use if nothing else names a cluster.
    #[arg(skip)]
    pub(in crate::cli) last_resort: Option<ClientFile>,
    /// The profile in use. A prompt names it.
    #[arg(skip)]
    pub(in crate::cli) profile_name: Option<String>,
}

/// Leaves out the properties and the token command, which may hold secrets.
impl fmt::Debug for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Cluster").field("bootstrap_server", &self.bootstrap_server).finish_non_exhaustive()
    }
}

/// What to watch, how often.
#[derive(Debug, Clone, Default, ClapArgs)]
#[command(next_help_heading = "Selection")]
pub struct Watch {
    /// Watch only these groups. Separate globs with commas, or repeat the flag.
    #[arg(short = 'g', long = "group", value_name = "GLOB")]
    pub groups: Vec<String>,
    /// Groups to leave out (glob, repeatable); overrides --group.
    #[arg(long = "exclude-group", value_name = "GLOB")]
    pub exclude_groups: Vec<String>,
    /// Count only the partitions of these topics (globs, repeatable). Groups that read none of them are left out of the
    /// dashboard, the table, the metrics and `check`.
    #[arg(short = 't', long = "topic", value_name = "GLOB")]
    pub topics: Vec<String>,
    /// Time between polls, at least 500ms. Unset, it is 5s beyond 1,000 partitions.
    #[arg(short = 'i', long, value_name = "TIME", default_value = "2s", value_parser = interval)]
    pub interval: Option<Duration>,
    /// Whether to read the coordinator log, __consumer_offsets (needs READ on it). It shows history from before the
    /// start, causes of rebalances, epochs, and share and streams groups.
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
    #[command(flatten)]
    pub planning: Planning,
}

impl Watch {
    /// The groups and topics that the user asked for.
    pub(crate) fn selection(&self) -> Result<Selection, PatternError> {
        Selection::new(&Settings {
            groups: self.groups.clone(),
            exclude_groups: self.exclude_groups.clone(),
            topics: self.topics.clone(),
            ..Settings::default()
        })
    }
}

/// How the alternative assignments are made.
#[derive(Debug, Clone, Copy, Default, ClapArgs)]
pub struct Planning {
    /// Where a group without a valid commit starts to read. No API reports its auto.offset.reset, so by default lagtop
    /// infers it from the group's program and its first commits.
    #[arg(long, value_enum, default_value_t, hide_default_value = true)]
    pub assume_reset: Reset,
    /// How many rebalances within what time (at most 1h) count as a rebalance storm.
    #[arg(long, value_name = "COUNT/TIME", default_value_t)]
    pub storm: Storm,
    /// The assignor to compare with the current assignment: lag-balanced, lag-based, range, roundrobin, sticky,
    /// cooperative-sticky, uniform, server-range, simple.
    #[arg(long, value_name = "NAME", default_value_t)]
    pub plan_assignor: Assignor,
}

/// When a group counts as lagging, and how much history to keep.
#[derive(Debug, Clone, ClapArgs)]
#[command(next_help_heading = "Judging")]
pub struct Judging {
    /// A partition with a lag of more than N records is lagging, whatever its time lag. If not given, only time counts.
    #[arg(long, value_name = "N", allow_negative_numbers = true, value_parser = records)]
    pub lag: Option<u64>,
    /// How long records may wait before a group counts as behind. With --group, lagtop never learns a higher limit.
    #[arg(long, value_name = "TIME", default_value = "1m", value_parser = longer_than)]
    pub time_lag: Duration,
    /// How much history of lags and commits to keep, from 1m to 24h. A longer history takes no more memory: about 2.5 KB
    /// for each partition, and 2 KB for each group that reads it.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = keep)]
    pub keep: Duration,
    /// Whether to say what would help a group (docs/reference/advice.md).
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_value_t = true, default_missing_value = "true", action = clap::ArgAction::Set)]
    pub advice: bool,
    /// The time within which a lag should be gone. Advice says how many members that takes.
    #[arg(long, value_name = "TIME", default_value = "30m", value_parser = longer_than)]
    pub drain_within: Duration,
    /// Only the configuration file can set this threshold.
    #[arg(skip)]
    pub abandoned_after: Option<Duration>,
}

impl Default for Judging {
    fn default() -> Self {
        let Thresholds { lag, time_lag, .. } = Thresholds::default();
        let Preferences { advice, drain_within, keep, .. } = Preferences::default();
        Self { lag, time_lag, keep, advice, drain_within, abandoned_after: None }
    }
}

#[derive(Debug, Clone, Default, ClapArgs)]
#[command(next_help_heading = "Screen")]
#[allow(clippy::struct_excessive_bools)] // each is a flag of its own
pub struct Screen {
    /// The theme: auto (default or light, to match the terminal's background), a name from `lagtop themes`, or a file
    /// with your own theme.
    #[arg(long, value_name = "NAME|FILE")]
    pub theme: Option<String>,
    /// When to use colours; auto: depends on the terminal, NO_COLOR and CLICOLOR_FORCE.
    #[arg(long, value_enum, value_name = "WHEN", default_value_t)]
    pub color: ColourWish,
    /// The colour of the profile's name in the header, such as red or #ff8800. Set it in the profile, to tell
    /// production from test.
    #[arg(long, value_name = "COLOR", value_parser = colour)]
    pub profile_color: Option<Color>,
    /// Draw with ASCII characters only, as in a terminal without UTF-8.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_value_t = false, default_missing_value = "true")]
    pub ascii: bool,
    /// Select and scroll with the mouse. The terminal's own selection then needs Shift.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_value_t = false, default_missing_value = "true")]
    pub mouse: bool,
    /// Show times in UTC instead of the local time zone.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_value_t = false, default_missing_value = "true")]
    pub utc: bool,
    /// Ring the terminal's bell when a group becomes critical.
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_value_t = false, default_missing_value = "true", action = clap::ArgAction::Set)]
    pub bell: bool,
    /// The key bindings from the configuration file.
    #[arg(skip)]
    pub keymap: Keymap,
    /// The columns of tables from the configuration file.
    #[arg(skip)]
    pub columns: Columns,
}

/// What the dashboard writes to a file.
#[derive(Debug, Clone, Default, ClapArgs)]
#[command(next_help_heading = "Recording")]
pub struct Recording {
    /// Record to this file while the dashboard is open. An existing recording is continued.
    #[arg(long, value_name = "FILE")]
    pub record: Option<PathBuf>,
    /// The size limit of the recording, such as 500MB. At half of the limit, lagtop renames the file to FILE.1 and starts a
    /// new one.
    #[arg(long, value_name = "SIZE", value_parser = bytes)]
    pub max_size: Option<u64>,
    /// How much of the past to keep in memory, so that `[` goes back to it; 0s: nothing. At most 64 MB, compressed.
    #[arg(long, value_name = "TIME", default_value = "1h", value_parser = wait)]
    pub keep_frames: Duration,
}

#[derive(Debug, Clone, Default, ClapArgs)]
#[command(next_help_heading = "Log")]
pub struct Log {
    /// Write a log to this file, or add to the log in it. While the dashboard is open, nothing is logged to the terminal.
    #[arg(long, value_name = "FILE")]
    pub log_file: Option<PathBuf>,
}
