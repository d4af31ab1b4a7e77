//! The resolved settings. Every command reads what it shares with other commands from here.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use jiff::tz::TimeZone;

use super::args::monitoring::{Recorded, Watched};
use super::args::{
    Anonymize, Args, Cluster, Command, Configuration, Dashboard, Hash, Judging, Log, Options, Plan, Recording, Screen,
    Simulation, Watch,
};
use super::config::Provenance;
use super::default_state::DefaultState;
use super::error::UsageError;
use super::named;
use crate::diagnosis::evidence::Thresholds;
use crate::diagnosis::evidence::limits::rule_book::{GroupRule, Ownership, RuleBook};
use crate::diagnosis::monitor::{Monitor, Preferences};
use crate::input::collector::{glob, matchers};
use crate::model::frame::order::{LogMode, PastMode};
use crate::model::nearest::did_you_mean;
use crate::model::pattern::{Pattern, split};
use crate::model::{Name, Zone};
use crate::output::report::Timeout;
use crate::session::state_file::{Location, Scope, StateFile, Warn};

/// How long the first poll may take before the default of `--timeout` begins.
const FIRST_POLL_TIMEOUT: Duration = Duration::from_secs(30);

/// What flags, environment and configuration file say together. A command without a flag has its default here.
#[derive(Debug, Clone)]
pub(super) struct Settings {
    pub cluster: Cluster,
    /// The simulated cluster that replaces `cluster`.
    pub simulation: Option<Simulation>,
    /// The recordings that replace `cluster`.
    pub files: Vec<PathBuf>,
    pub watch: Watch,
    /// Its rules for single groups are in `rules`.
    pub preferences: Preferences,
    pub rules: Arc<RuleBook>,
    pub zone: Zone,
    pub screen: Screen,
    pub recording: Recording,
    pub anonymize: Anonymize,
    pub log: Log,
    /// The state file that the user has named.
    pub state: Option<PathBuf>,
    pub default_state: Option<DefaultState>,
    pub provenance: Provenance,
}

impl Settings {
    pub(super) fn of(args: &mut Args) -> Result<Self, UsageError> {
        let (provenance, state, program) = (args.provenance.clone(), args.state.clone(), args.assume_client);
        let (owners, mut group_rules) = (std::mem::take(&mut args.owners), std::mem::take(&mut args.group_rules));
        let default_state = args.default_state.clone();
        let is_demo = matches!(args.command, Some(Command::Demo(_)));
        let checks_lag = matches!(&args.command, Some(Command::Check(check)) if check.limits.limits_lag());
        let flags = CommonFlags::of(args);
        let (planning, judging) = (flags.watch.planning, flags.judging.cloned().unwrap_or_default());
        let abandoned_after = judging.abandoned_after.unwrap_or(Thresholds::default().abandoned_after);
        let own_limit = provenance.is_limit_for_groups.then_some(judging.time_lag);
        let mut rules: Vec<GroupRule> = match flags.preferences {
            Some(_) => Vec::new(),
            None => rules_of_named(&flags.watch.groups, own_limit).collect(),
        };
        let preferences = flags.preferences.unwrap_or(Preferences {
            reset: planning.assume_reset,
            assignor: planning.plan_assignor,
            storm: planning.storm,
            thresholds: Thresholds { lag: judging.lag, time_lag: judging.time_lag, abandoned_after },
            keep: judging.keep,
            advice: judging.advice,
            drain_within: judging.drain_within,
        });
        if is_demo {
            group_rules.splice(0..0, demo_owners());
        }
        if flags.anonymize.is_some_and(Anonymize::is_wanted) {
            hide_owners(&owners, &mut group_rules)?;
        }
        let owners = selected_owners(&owners, &group_rules)?;
        rules.extend(group_rules);
        // The last rule wins, as a flag does over the file.
        if program.is_some() {
            rules.push(GroupRule { program, ..GroupRule::without_settings(glob("*")?) });
        }
        let mut rules = RuleBook::new(preferences.thresholds, rules, owners);
        rules.has_default_auto_offset_reset = provenance.has_reset;
        rules.has_lag_limit_of_check = checks_lag;
        rules.is_abandoned_after_set_globally |= provenance.origin_of("thresholds.abandoned-after").is_some();
        let rules = Arc::new(rules);
        let screen = flags.screen.cloned().unwrap_or(Screen { utc: flags.utc, ..Screen::default() });
        Ok(Self {
            cluster: flags.cluster.cloned().unwrap_or_default(),
            simulation: flags.simulation,
            files: flags.files.to_vec(),
            watch: flags.watch,
            preferences,
            rules,
            zone: if screen.utc { Zone::default() } else { Zone::new(TimeZone::system()) },
            screen,
            recording: flags.recording.cloned().unwrap_or_default(),
            anonymize: flags.anonymize.cloned().unwrap_or_default(),
            log: flags.log.cloned().unwrap_or_default(),
            state,
            default_state,
            provenance,
        })
    }

    /// A monitor that has seen nothing, and continues from no state file.
    pub(super) fn blank_monitor(&self) -> Monitor {
        Monitor::with_rules(self.preferences.clone(), Arc::clone(&self.rules))
    }

    /// A new monitor, and the state file that it continues from if there is one. The caller closes that at the end.
    pub(super) fn monitor(&self, warn: Warn) -> Result<(StateFile, Monitor), UsageError> {
        let monitor = self.blank_monitor();
        let by_default = || Some(Location::Default(self.default_state.as_ref()?.path()?));
        let Some(location) = self.state.clone().map(Location::Named).or_else(by_default) else {
            return Ok((StateFile::default(), monitor));
        };
        let selection = self.watch.selection()?;
        let topics = if self.selects_topics() { matchers(&self.watch.topics)? } else { Vec::new() };
        let scope = Scope { topics, is_live: self.files.is_empty() && self.simulation.is_none() };
        Ok(StateFile::open(
            &location,
            monitor,
            scope,
            |group| selection.group(group.raw()) && self.rules.group_passes_owner_filter(group),
            warn,
        ))
    }

    /// What a report's `--timeout` means.
    pub(super) fn timeout(&self, limit: Duration) -> Timeout {
        Timeout {
            limit,
            first_poll: if self.provenance.is_default_timeout { FIRST_POLL_TIMEOUT } else { Duration::ZERO },
        }
    }

    /// Whether `--topic` leaves out any topic.
    pub(super) fn selects_topics(&self) -> bool {
        !self.watch.topics.is_empty() && !self.watch.topics.iter().any(|pattern| pattern == "*")
    }

    /// Whether `--group` or `--owner` leaves out any group.
    pub(super) fn selects_groups(&self) -> bool {
        self.rules.has_owner_filter()
            || !self.watch.groups.is_empty() && !self.watch.groups.iter().any(|pattern| pattern == "*")
    }

    /// The time between two polls.
    pub(super) fn interval(&self) -> Duration {
        self.watch.interval.unwrap_or_default()
    }
}

/// A rule for each pattern of `--group`. Selecting groups reports those that are no globs.
fn rules_of_named(lists: &[String], time_lag: Option<Duration>) -> impl Iterator<Item = GroupRule> {
    let patterns =
        lists.iter().flat_map(|list| split(list).into_iter().map(str::to_owned).chain([globset::escape(list)]));
    let patterns = patterns.collect::<BTreeSet<_>>().into_iter();
    patterns.filter_map(move |pattern| {
        Some(GroupRule { max_time_lag: time_lag, ..GroupRule::without_settings(glob(&pattern).ok()?) })
    })
}

/// The teams of the simulated cluster. The user's own rules come later, and win.
fn demo_owners() -> impl Iterator<Item = GroupRule> {
    let teams = [
        ("*", "platform"),
        ("{billing,fraud-*,*ledger*}", "payments"),
        ("{checkout,orders-*,inventory-*,shipping}", "shop"),
    ];
    teams.into_iter().filter_map(|(groups, team)| {
        let ownership = Ownership { owner: Some(Name::new(team)), runbook: None };
        Some(GroupRule { ownership, ..GroupRule::without_settings(glob(groups).ok()?) })
    })
}

/// Pseudonyms hide the names of teams, too. A rule for `*` would still match them.
fn hide_owners(selected: &[String], rules: &mut Vec<GroupRule>) -> Result<(), UsageError> {
    if !selected.is_empty() {
        return Err(UsageError::Other("--anonymize hides the owners, so --owner finds none: use --group".to_owned()));
    }
    rules.retain_mut(|rule| {
        rule.ownership = Ownership::default();
        !rule.sets_only_ownership()
    });
    Ok(())
}

/// The patterns of `--owner`. Each must match an owner.
fn selected_owners(lists: &[String], rules: &[GroupRule]) -> Result<Vec<Pattern>, UsageError> {
    let known = || rules.iter().filter_map(|rule| rule.ownership.owner.as_ref()).map(Name::raw);
    let patterns = matchers(lists)?;
    match patterns.iter().find(|pattern| !known().any(|owner| pattern.is_match(owner))) {
        None => Ok(patterns),
        Some(unknown) => {
            let near = did_you_mean(unknown.text(), known());
            Err(UsageError::Other(format!("--owner {unknown}: no [[thresholds.group]] has this owner{near}")))
        }
    }
}

/// The common flags that a command has. The mutable ones also take tables of the configuration file.
#[derive(Default)]
pub(super) struct CommonFlags<'a> {
    pub cluster: Option<&'a mut Cluster>,
    pub judging: Option<&'a mut Judging>,
    pub screen: Option<&'a mut Screen>,
    simulation: Option<Simulation>,
    files: &'a [PathBuf],
    watch: Watch,
    /// Replaces what `judging` and `watch` say.
    preferences: Option<Preferences>,
    utc: bool,
    recording: Option<&'a Recording>,
    anonymize: Option<&'a Anonymize>,
    log: Option<&'a Log>,
}

/// Builds [`CommonFlags`] from the named fields of a command's arguments.
macro_rules! common_flags {
    ($args:ident: $($field:ident),+) => {{
        let mut flags = CommonFlags::default();
        $(common_flags!(@set flags, $args, $field);)+
        flags
    }};
    (@set $flags:ident, $args:ident, demo) => { $flags.simulation = $args.demo.then_some($args.simulation) };
    (@set $flags:ident, $args:ident, files) => { $flags.files = &$args.files };
    (@set $flags:ident, $args:ident, watch) => { $flags.watch = $args.watch.clone() };
    (@set $flags:ident, $args:ident, planning) => { $flags.watch.planning = $args.planning };
    (@set $flags:ident, $args:ident, utc) => { $flags.utc = $args.utc };
    (@set $flags:ident, $args:ident, $field:ident) => { $flags.$field = Some(&mut $args.$field) };
}

impl<'a> CommonFlags<'a> {
    pub(super) fn of(args: &'a mut Args) -> Self {
        let Some(command) = &mut args.command else { return Self::of_dashboard(&mut args.dashboard) };
        match command {
            Command::Config(Configuration::Show(dashboard)) => Self::of_dashboard(dashboard),
            Command::Demo(args) => {
                let simulation = Some(Simulation { scenario: args.scenario, seed: args.seed });
                Self { simulation, ..Self::of_options(&mut args.options) }
            }
            Command::Snapshot(args) => common_flags!(args: cluster, demo, files, watch, judging, utc, anonymize, log),
            Command::Report(args) => common_flags!(args: cluster, demo, files, watch, judging, utc, anonymize, log),
            Command::Replay(args) => common_flags!(args: files, planning, judging, screen, anonymize, log),
            Command::Record(args) => common_flags!(args: cluster, demo, watch, anonymize, log),
            Command::Collect(args) => common_flags!(args: cluster, demo, watch),
            Command::Check(args) => Self::of_monitoring(&mut args.watched, Some(&args.recorded)),
            Command::Events(args) => Self::of_monitoring(&mut args.watched, Some(&args.recorded)),
            Command::Exporter(args) => Self::of_monitoring(&mut args.watched, None),
            Command::Plan(args) => Self::of_plan(args),
            Command::Hash(args) => Self::of_hash(args),
            Command::Doctor(args) => {
                let (groups, exclude_groups) = (args.groups.clone(), args.exclude_groups.clone());
                Self {
                    watch: Watch { groups, exclude_groups, ..Watch::default() },
                    ..common_flags!(args: cluster, log)
                }
            }
            Command::Themes(_)
            | Command::Completions(_)
            | Command::Man(_)
            | Command::Profiles
            | Command::Config(Configuration::Example) => Self::default(),
        }
    }

    fn of_dashboard(args: &'a mut Dashboard) -> Self {
        Self { cluster: Some(&mut args.cluster), ..Self::of_options(&mut args.options) }
    }

    fn of_options(args: &'a mut Options) -> Self {
        common_flags!(args: watch, judging, screen, recording, log)
    }

    fn of_monitoring(args: &'a mut Watched, recorded: Option<&'a Recorded>) -> Self {
        let (files, utc) = recorded.map_or_default(|recorded| (&recorded.files[..], recorded.utc));
        Self { files, utc, ..common_flags!(args: cluster, demo, watch, judging, log) }
    }

    fn of_plan(args: &'a mut Plan) -> Self {
        let watch = Watch {
            groups: args.group.iter().map(|name| named::pattern(name)).collect(),
            coordinator_log: args.coordinator_log,
            log_history: args.log_history,
            past: args.past,
            isolation: args.isolation,
            ..Watch::default()
        };
        let preferences = Some(Preferences {
            assignor: args.assignor,
            drain_within: args.drain_within,
            storm: args.storm,
            ..args.preferences.clone()
        });
        Self { watch, preferences, ..common_flags!(args: cluster, demo, files, utc, log) }
    }

    fn of_hash(args: &'a mut Hash) -> Self {
        // The hashes of topics need neither groups nor the log.
        let topics_only = args.groups.is_empty() && !args.cost && args.what_if.is_empty();
        let watch = Watch {
            groups: args.groups.iter().map(|name| named::pattern(name)).collect(),
            exclude_groups: if topics_only { vec!["*".to_owned()] } else { Vec::new() },
            past: PastMode::Off,
            coordinator_log: if topics_only { LogMode::Off } else { args.coordinator_log },
            log_history: args.log_history,
            ..Watch::default()
        };
        Self { watch, ..common_flags!(args: cluster, demo, log) }
    }
}
