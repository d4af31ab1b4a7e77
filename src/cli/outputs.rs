//! Keeps one command from writing two kinds of data to the same file.

use std::path::Path;

use super::args::Command;
use super::error::UsageError;
use super::settings::Settings;
use crate::support::output_file::is_same_file;

/// Each writer refuses a file of another kind, but a new file is of no kind until one of them has written to it.
pub(super) fn check_distinct(command: Option<&Command>, settings: &Settings) -> Result<(), UsageError> {
    let of_command = match command {
        Some(Command::Exporter(args)) => ("--record", args.record.as_deref()),
        Some(Command::Record(args)) => ("--output", Some(args.output.as_path())),
        Some(Command::Report(args)) => ("--output", args.output.as_deref()),
        _ => ("--record", settings.recording.record.as_deref()),
    };
    let named = [of_command, ("--state", settings.state.as_deref()), ("--log-file", settings.log.log_file.as_deref())];
    let outputs: Vec<(&str, &Path)> = named.into_iter().filter_map(|(flag, path)| Some((flag, path?))).collect();
    for (index, &(second, path)) in outputs.iter().enumerate() {
        if let Some(&(first, _)) = outputs[..index].iter().find(|(_, other)| is_same_file(other, path)) {
            return Err(UsageError::SharedOutput { first, second, path: path.to_owned() });
        }
    }
    Ok(())
}
