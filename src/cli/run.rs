//! Runs a command. The exit code is 0 on success, 1 for a failure at run time, 2 for usage or configuration.

use std::ffi::OsString;
use std::process::ExitCode;

use super::args::{Args, Command};
use super::error::UsageError;
use super::logging::{log_to_file, log_to_stderr, say};
use super::resolve::is_check;
use super::settings::Settings;
use super::{clusters, commands, outputs};
use crate::model::name::safe;
use crate::output::report::progress;
use crate::support::journal::Journal;

/// Runs the command that was typed.
pub fn run(mut args: Args) -> anyhow::Result<ExitCode> {
    super::signals::survive_file_size_limit()?;
    super::signals::stay_mortal()?;
    let settings = &Settings::of(&mut args)?;
    settings.provenance.secret_variables.withhold();
    let clusters = &clusters::several(&mut args, settings)?;
    outputs::check_distinct(args.command.as_ref(), settings)?;
    for settings in clusters.iter().filter_map(|(_, settings)| settings.as_ref().ok()) {
        outputs::check_distinct(args.command.as_ref(), settings)?;
    }
    for warning in &settings.provenance.warnings {
        say(warning);
    }
    let journal = if matches!(args.command, Some(Command::Collect(_))) {
        log_to_stderr();
        Journal::default()
    } else {
        log_to_file(&settings.log)?
    };
    let Some(command) = &args.command else {
        return commands::dashboard::run(&args, settings, clusters, journal);
    };
    let is_report = matches!(
        command,
        Command::Check(_) | Command::Hash(_) | Command::Plan(_) | Command::Report(_) | Command::Snapshot(_)
    );
    // A live source shows nothing until its collector runs: ssh may ask for a password first.
    let _progress = is_report.then(|| progress::start((!settings.files.is_empty()).then_some("reading the recording")));
    match command {
        Command::Check(args) if !clusters.is_empty() => commands::check::run_several(args, clusters),
        Command::Snapshot(args) if !clusters.is_empty() => commands::snapshot::run_several(args, settings, clusters),
        Command::Demo(args) => commands::demo::run(args, settings, clusters, journal),
        // Several profiles were refused earlier.
        _ if !clusters.is_empty() => {
            Err(UsageError::Other("this command needs one cluster: choose another --scenario".to_owned()).into())
        }
        Command::Check(args) => commands::check::run(args, settings),
        Command::Events(args) => commands::events::run(args, settings),
        Command::Exporter(args) => commands::exporter::run(args, settings),
        Command::Collect(args) => commands::collect::run(args, settings),
        Command::Config(args) => commands::config::run(args, settings),
        Command::Doctor(args) => commands::doctor::run(args, settings),
        Command::Hash(args) => commands::hash::run(args, settings),
        Command::Plan(args) => commands::plan::run(args, settings),
        Command::Record(args) => commands::record::run(args, settings),
        Command::Replay(args) => commands::replay::run(args, settings, journal),
        Command::Report(args) => commands::report::run(args, settings),
        Command::Snapshot(args) => commands::snapshot::run(args, settings),
        Command::Profiles => commands::profiles::run(settings),
        Command::Themes(args) => commands::themes::run(args),
        Command::Completions(args) => commands::completions::run(args),
        Command::Man(args) => commands::man::run(args),
    }
}

/// Prints the error that ended the command line `words`, and returns its exit code.
pub fn fail(words: &[OsString], error: &anyhow::Error) -> ExitCode {
    // An error may repeat text from others: a name, a key, a line of a file.
    let text = format!("{error:#}");
    say(&text.lines().map(safe).collect::<Vec<_>>().join("\n"));
    if is_check(words.to_vec()) {
        return commands::check::fail(&text);
    }
    ExitCode::from(if error.is::<UsageError>() { 2 } else { 1 })
}
