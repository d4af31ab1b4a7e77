//! Which profiles `-P` selects, and what cannot go with several of them.

use std::collections::BTreeSet;

use super::command_line::CommandLine;
use super::environment::variable_name;
use crate::cli::config::{Config, Environment};
use crate::cli::error::UsageError;
use crate::input::collector::matchers;
use crate::model::figures::plural;
use crate::model::name::safe;

/// The commands that can watch several clusters. `lagtop` is the dashboard.
const WITH_SEVERAL: [&str; 3] = ["lagtop", "snapshot", "check"];

/// Flags that would send every profile to the same place, by their ids and names.
const OF_ONE_CLUSTER: [(&str, &str); 4] = [
    ("bootstrap_server", "bootstrap-server"),
    ("command_config", "command-config"),
    ("kcat_config", "kcat-config"),
    ("demo", "demo"),
];

pub(super) enum Selected<'a> {
    One(Option<&'a str>),
    /// Also if a glob matches only one: the form of the output must not depend on that.
    Several(Vec<String>),
}

/// `load` reads the file without a profile.
pub(super) fn select(
    asked: &[String],
    load: impl FnOnce() -> Result<Config, UsageError>,
) -> Result<Selected<'_>, UsageError> {
    match asked {
        [] => return Ok(Selected::One(None)),
        [only] if !only.contains(['*', '?', '[', '{', ',']) => return Ok(Selected::One(Some(only))),
        _ => {}
    }
    let config = load()?;
    let (known, mut names) = (&config.provenance.profiles, BTreeSet::new());
    for text in asked {
        if known.contains_key(text) {
            if asked.len() == 1 {
                return Ok(Selected::One(Some(text)));
            }
            names.insert(text);
            continue;
        }
        for pattern in matchers(std::slice::from_ref(text))? {
            let mut matching = known.keys().filter(|name| pattern.is_match(name)).peekable();
            // A cluster that is not watched because of a slip would look fine.
            matching.peek().ok_or_else(|| config.no_profile(pattern.text()))?;
            names.extend(matching);
        }
    }
    Ok(Selected::Several(names.into_iter().cloned().collect()))
}

/// Fails if the command line can only mean one cluster.
pub(super) fn check_several(
    line: &CommandLine<'_>,
    names: &[String],
    environment: Environment<'_>,
) -> Result<(), UsageError> {
    let selects = format!("-P selects {}", plural(names.len(), "profile"));
    let command = line.command.get_name();
    if !WITH_SEVERAL.contains(&command) {
        let first = safe(names.first().map_or("NAME", String::as_str));
        let command = if command == "show" { "config show" } else { command };
        return Err(UsageError::Other(format!("lagtop {command} needs one cluster, and {selects}: write -P {first}")));
    }
    let of_flags = OF_ONE_CLUSTER.into_iter().find_map(|(id, flag)| {
        let variable = Some(variable_name(flag)).filter(|name| environment(name).is_some_and(|it| !it.is_empty()));
        line.has(id).then(|| format!("--{flag}")).or(variable.filter(|_| id != "demo"))
    });
    match of_flags.or_else(|| line.has("files").then(|| "a recording".to_owned())) {
        Some(what) => Err(UsageError::Other(format!("{what} is one cluster, and {selects}: leave one of them out"))),
        None => Ok(()),
    }
}
