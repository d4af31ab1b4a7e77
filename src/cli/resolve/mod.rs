//! Which setting wins: flags override the environment, which overrides the configuration file, which overrides defaults.
//!
//! Variables and keys become flags before the command line is parsed. So a command that has a flag also has its variable
//! and its key.

mod command_line;
pub(super) mod environment;
mod order;
mod profiles;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::ffi::OsString;
use std::path::PathBuf;
use std::sync::Arc;

use clap::{Arg, ArgMatches, CommandFactory, FromArgMatches};

use super::args::{Args, Command};
use super::config::{Arguments, Config, ConsumerFlags, Environment, KEYS, Key, Kind, Provenance};
use super::default_state::DefaultState;
use super::error::UsageError;
use super::help;
use super::parse::months_warning;
use super::settings::CommonFlags;
use crate::model::Name;
use crate::output::tui;
use crate::session::state_file;
use command_line::{CommandLine, innermost, is_incomplete};
use profiles::Selected;

/// These commands help to write a configuration, so a broken one must not stop them.
const WITHOUT_CONFIG: [&str; 4] = ["themes", "completions", "man", "example"];

/// In these commands, `--group` and `--topic` name the subject. The file's selection is no default for that.
const WITH_SUBJECT: [&str; 2] = ["plan", "hash"];

/// The commands that judge groups, and so have a use for `--state` and `--assume-client`. `lagtop` is the dashboard, and
/// `show` lists its settings.
const WITH_STATE: [&str; 10] =
    ["lagtop", "show", "check", "demo", "events", "exporter", "plan", "replay", "report", "snapshot"];

/// The commands that show any number of groups, and so have a use for `--owner`.
const WITH_OWNERS: [&str; 9] =
    ["lagtop", "show", "check", "demo", "events", "exporter", "replay", "report", "snapshot"];

#[derive(Debug, thiserror::Error)]
enum ResolveError {
    /// Also a request for help or for the version.
    #[error(transparent)]
    Clap(#[from] clap::Error),
    #[error(transparent)]
    Usage(#[from] UsageError),
}

impl Args {
    /// The arguments as typed, completed from the environment and the configuration file. Ends the program where clap
    /// does: with help, or with an error of its own.
    pub fn read(words: Vec<OsString>) -> Result<Self, UsageError> {
        let resolved = resolve(words.clone(), &|name| std::env::var_os(name));
        resolved.map_err(|error| match error {
            // clap's exit code 2 would mean CRITICAL in `check`.
            ResolveError::Clap(error) => {
                if !(error.use_stderr() && is_check(words)) {
                    error.exit();
                }
                UsageError::Other(error.to_string().trim_start_matches("error: ").to_owned())
            }
            ResolveError::Usage(error) => error,
        })
    }
}

/// Whether a command line, which may be invalid, runs `lagtop check`.
pub(super) fn is_check(words: Vec<OsString>) -> bool {
    let mut root = Args::command();
    root.build();
    order::command_first(&root, words).get(1).is_some_and(|command| command == "check")
}

fn resolve(words: Vec<OsString>, environment: Environment<'_>) -> Result<Args, ResolveError> {
    let words = help::spelled_out(words);
    let mut root = match words.iter().filter_map(|word| word.to_str()).find(|word| ["-h", "--help"].contains(word)) {
        Some("-h") => help::brief(Args::command()),
        Some(_) => help::compact(Args::command()),
        None => Args::command(),
    };
    root.build();
    let words = order::command_first(&root, words);
    let typed = match root.clone().try_get_matches_from(&words) {
        Err(error) if is_incomplete(&error) => Args::command().ignore_errors(true).try_get_matches_from(&words)?,
        typed => typed.map_err(help::with_hint)?,
    };
    let mut line = CommandLine::new(&root, words, &typed);
    // The parent has resolved everything, and sends it in orders.
    if line.has("orders") {
        return Ok(Args::from_arg_matches(&line.parse()?)?);
    }
    let name = line.command.get_name();
    if line.has("owners") && !WITH_OWNERS.contains(&name) {
        return Err(UsageError::Other(format!("--owner has no use with lagtop {name}; leave it out")).into());
    }
    if line.has("assume_client") && !WITH_STATE.contains(&name) {
        return Err(UsageError::Other(format!("--assume-client has no use with lagtop {name}; leave it out")).into());
    }
    add_variables(&mut line, environment)?;
    if WITHOUT_CONFIG.contains(&name) {
        return complete(line, Config::default(), environment);
    }
    let mut asked: Vec<String> = typed.get_many("profile").into_iter().flatten().cloned().collect();
    if asked.is_empty() {
        asked.extend(environment::text("LAGTOP_PROFILE", environment)?);
    }
    asked.retain(|_| name != "profiles");
    let path = typed.get_one::<PathBuf>("config").map(PathBuf::as_path);
    let load = |profile: Option<&str>| Config::load(path, profile, environment);
    let names = match profiles::select(&asked, || load(None))? {
        Selected::One(profile) => return complete(line, load(profile)?, environment),
        Selected::Several(names) => names,
    };
    profiles::check_several(&line, &names, environment)?;

    let mut globs = HashMap::new();
    let mut with_shared_globs = |config: Config| {
        let mut args = complete(line.clone(), config, environment)?;
        for rule in &mut args.group_rules {
            rule.group_id_glob = Arc::clone(
                globs.entry(rule.group_id_glob.text().to_owned()).or_insert_with(|| Arc::clone(&rule.group_id_glob)),
            );
        }
        // Only `config show` prints the rules as they are written, and it takes one profile.
        args.provenance.settings.retain(|setting| setting.key != "thresholds.group");
        Ok::<_, ResolveError>(args)
    };
    // A mistake in one profile must not keep the other clusters from being watched.
    let of_profile = |name: String| {
        let args = load(Some(&name)).map_err(Into::into).and_then(&mut with_shared_globs);
        (name, args.map_err(|error| first_line(&error)))
    };
    let by_profile = names.into_iter().map(of_profile).collect();
    let mut args = complete(line, load(None)?, environment)?;
    (args.provenance.profile, args.by_profile) = (Some(asked.join(" ")), by_profile);
    Ok(args)
}

fn first_line(error: &impl std::fmt::Display) -> String {
    error.to_string().lines().next().unwrap_or_default().trim_start_matches("error: ").to_owned()
}

/// Adds the configuration file to flags and variables.
fn complete(mut line: CommandLine<'_>, mut config: Config, environment: Environment<'_>) -> Result<Args, ResolveError> {
    config.provenance.consumer_flags =
        ConsumerFlags { reset: line.has("assume_reset"), isolation: line.has("isolation") };
    config.provenance.is_limit_for_groups = line.has("time_lag") && line.has("groups");
    add_keys(&mut line, &config, environment)?;
    add_state(&mut line, &config, environment)?;
    let default_state = uses_default_state(&line, &config, environment).then(|| DefaultState::of(environment));
    config.provenance.is_default_timeout = !line.has("timeout");
    config.provenance.has_reset = line.has("assume_reset");
    let matches = line.parse()?;
    let command_matches = innermost(line.root, &matches).1;
    record_origins(&line, command_matches, &mut config.provenance);
    let mut args = Args::from_arg_matches(&matches)?;
    args.default_state = default_state;
    args.state.take_if(|path| path.as_os_str() == state_file::OFF);
    // The variable is set for all commands.
    args.owners.retain(|_| WITH_OWNERS.contains(&line.command.get_name()));
    add_tables(&mut args, config, environment)?;
    Ok(args)
}

fn add_variables(line: &mut CommandLine<'_>, environment: Environment<'_>) -> Result<(), UsageError> {
    let open: Vec<&Arg> = line.command.get_arguments().filter(|arg| line.accepts(arg)).collect();
    for arg in open {
        let Some(values) = environment::values(arg, environment)? else { continue };
        let name = environment::variable_name(arg.get_long().unwrap_or_default());
        line.add(arg, &values, name.clone());
        if let Some(error) = line.parse().err().filter(|error| !is_incomplete(error)) {
            return Err(UsageError::Other(format!("{name}: {}", first_line(&error))));
        }
    }
    Ok(())
}

fn add_keys(line: &mut CommandLine<'_>, config: &Config, environment: Environment<'_>) -> Result<(), UsageError> {
    let command = line.command.get_name();
    let is_live = is_live(line);
    let applies = |key: &&Key| match key.flag {
        "state" => false,
        "group" | "topic" if WITH_SUBJECT.contains(&command) => false,
        "theme" => environment("NO_COLOR").is_none_or(|value| value.is_empty()),
        _ => is_live || !key.live_only,
    };
    for setting in &config.provenance.settings {
        let Some(key) = KEYS.iter().find(|key| key.name == setting.key).filter(applies) else { continue };
        let Some(arg) = line.flag(key.flag).filter(|arg| line.accepts(arg)) else { continue };
        match &config.arguments[key.name] {
            Arguments::Ready(values) => line.add(arg, values, setting.origin.clone()),
            Arguments::Unavailable(cause) => return Err(UsageError::Other(cause.clone())),
        }
    }
    Ok(())
}

fn is_live(line: &CommandLine<'_>) -> bool {
    line.command.get_name() != "demo" && !["demo", "files", "input"].iter().any(|id| line.has(id))
}

/// The state file belongs to the user's own cluster. Only the flag applies it to a recording or a simulation, which would
/// otherwise replace it. Pseudonyms match none of its groups.
fn add_state(line: &mut CommandLine<'_>, config: &Config, environment: Environment<'_>) -> Result<(), UsageError> {
    let command = line.command.get_name();
    let is_usable = WITH_STATE.contains(&command) && !line.has("anonymize");
    if line.has("state") && !is_usable {
        let other = if line.has("anonymize") { "--anonymize".to_owned() } else { format!("lagtop {command}") };
        return Err(UsageError::Other(format!("--state has no use with {other}; leave it out")));
    }
    let Some(arg) = line.flag("state").filter(|arg| is_usable && is_live(line) && line.accepts(arg)) else {
        return Ok(());
    };
    if let Some(path) = environment::text("LAGTOP_STATE", environment)? {
        line.add(arg, &[path], "LAGTOP_STATE".to_owned());
    } else if let Some(setting) = config.provenance.settings.iter().find(|setting| setting.key == "state") {
        match &config.arguments["state"] {
            Arguments::Ready(values) => line.add(arg, values, setting.origin.clone()),
            Arguments::Unavailable(cause) => return Err(UsageError::Other(cause.clone())),
        }
    }
    Ok(())
}

/// `doctor` takes no `--state`, but tells of the default file unless the other commands would use another.
fn uses_default_state(line: &CommandLine<'_>, config: &Config, environment: Environment<'_>) -> bool {
    let command = line.command.get_name();
    let is_chosen = line.has("state")
        || environment("LAGTOP_STATE").is_some_and(|value| !value.is_empty())
        || config.provenance.settings.iter().any(|setting| setting.key == "state");
    (WITH_STATE.contains(&command) || command == "doctor") && is_live(line) && !line.has("anonymize") && !is_chosen
}

/// Adds flags, variables and defaults to what the file says, and warns of times in months.
fn record_origins(line: &CommandLine<'_>, matches: &ArgMatches, provenance: &mut Provenance) {
    for arg in line.command.get_arguments() {
        let raw = matches.try_get_raw(arg.get_id().as_str()).ok().flatten().into_iter().flatten();
        let values: Vec<String> = raw.map(|value| value.to_string_lossy().into_owned()).collect();
        let (Some(flag), Some(first)) = (arg.get_long(), values.first()) else { continue };
        let origin = line.origin(arg).unwrap_or("default");
        if arg.get_value_names().is_some_and(|names| names.iter().any(|name| name.starts_with("TIME"))) {
            provenance.warnings.extend(months_warning(first).map(|warning| format!("{origin}: {warning}")));
        }
        let (key, kind) = match KEYS.iter().find(|key| key.flag == flag) {
            Some(key) => (key.name, key.kind),
            None if flag == "command-config" => (flag, Kind::Path),
            None => continue,
        };
        if !provenance.settings.iter().any(|setting| setting.key == key && setting.origin == origin) {
            let value = match (kind, first.parse::<i64>()) {
                (Kind::List, _) => values.into(),
                (Kind::Switch, _) => (first == "true").into(),
                (Kind::Count, Ok(count)) => count.into(),
                _ => first.as_str().into(),
            };
            provenance.set(key, value, origin.to_owned());
        }
    }
    // These times have no flag.
    for setting in &provenance.settings {
        let times: Vec<&toml::Value> = match (setting.key.as_str(), setting.value.as_array()) {
            ("thresholds.abandoned-after", _) => vec![&setting.value],
            ("thresholds.group", Some(rules)) => {
                let keys = ["time-lag", "abandoned-after", "max-silence"];
                rules.iter().flat_map(|rule| keys.map(|key| rule.get(key))).flatten().collect()
            }
            _ => continue,
        };
        let warnings = times.iter().filter_map(|time| months_warning(time.as_str()?));
        provenance.warnings.extend(warnings.map(|warning| format!("{}: {warning}", setting.origin)));
    }
    provenance.settings.sort_by(|a, b| a.key.cmp(&b.key));
}

/// Adds what no flag stands for: the layers of the connection, rules for some groups, keys, actions, columns and profiles.
fn add_tables(args: &mut Args, config: Config, environment: Environment<'_>) -> Result<(), UsageError> {
    let general = config.tables.thresholds.general();
    args.group_rules = config.tables.thresholds.into_group_rules();
    let flags = CommonFlags::of(args);
    if let Some(cluster) = flags.cluster {
        cluster.below = [vec![environment::connection(environment)?], config.connections].concat();
        cluster.last_resort = environment::kcat_default(environment);
        cluster.profile_name.clone_from(&config.provenance.profile);
    }
    if let Some(judging) = flags.judging {
        judging.abandoned_after = Some(general.abandoned_after);
    }
    if let Some(screen) = flags.screen {
        let keymap = config.tables.keys.unwrap_or_default().with_actions(config.tables.actions);
        let path = config.provenance.path.as_deref().unwrap_or_default();
        screen.keymap = keymap.map_err(|clash| UsageError::Other(format!("{path}: {clash}")))?;
        screen.columns = config.tables.columns.unwrap_or_default();
    }
    if let Some(Command::Plan(plan)) = &mut args.command {
        let explicit_reset = config.provenance.consumer_flags.reset;
        // An explicit reset is about the one group, so it overrides the group's rule and a saved input. A default does not.
        plan.preferences.reset = plan.assume_reset.unwrap_or_default();
        plan.assume_reset = plan.assume_reset.filter(|_| explicit_reset);
        for rule in args.group_rules.iter_mut().filter(|_| explicit_reset) {
            rule.auto_offset_reset = None;
        }
        plan.preferences.thresholds = general;
    }
    let file = args.config.as_ref().map(|file| ["--config".into(), file.as_os_str().to_owned()]);
    let profile = |name: &String| tui::Profile {
        name: Name::new(name),
        arguments: file.iter().flatten().cloned().chain(["--profile".into(), name.into()]).collect(),
    };
    args.dashboard.profiles = config.provenance.profiles.keys().map(profile).collect();
    args.provenance = config.provenance;
    environment::add_secret_variables(&mut args.provenance.secret_variables, environment);
    Ok(())
}
