//! `lagtop man`: manual pages, made from the arguments.

use std::io::{self, IsTerminal};
use std::process::ExitCode;

use anyhow::Context;
use clap::CommandFactory;

use crate::cli::args::{Args, Man};
use crate::cli::error::UsageError;
use crate::model::name::safe;
use crate::model::nearest::did_you_mean;
use crate::output::report::print_text;

/// Prints the manual page of lagtop or of one of its commands: as text on a terminal, and otherwise as roff, for `man`.
pub(in crate::cli) fn run(args: &Man) -> anyhow::Result<ExitCode> {
    let name = args.command.as_deref();
    if io::stdout().is_terminal() {
        // A jump host or a container seldom has `man`.
        print_text(subject(name)?.render_long_help().to_string())?;
    } else {
        print_text(page(name)?)?;
    }
    Ok(ExitCode::SUCCESS)
}

fn subject(command: Option<&str>) -> Result<clap::Command, UsageError> {
    let mut whole = Args::command();
    // This gives each command its full name and the arguments that all commands have.
    whole.build();
    Ok(match command {
        None => whole,
        Some(name) => {
            let unknown = || {
                let near = did_you_mean(name, whole.get_subcommands().map(clap::Command::get_name));
                UsageError::Other(format!("unknown command `{}`{near}", safe(name)))
            };
            whole.find_subcommand(name).ok_or_else(unknown)?.clone()
        }
    })
}

fn page(command: Option<&str>) -> anyhow::Result<Vec<u8>> {
    let mut text = Vec::new();
    clap_mangen::Man::new(subject(command)?).render(&mut text).context("making the manual page")?;
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_arguments_are_consistent() {
        Args::command().debug_assert();
    }

    #[test]
    fn every_command_has_a_page() {
        let text = |command| String::from_utf8(page(command).unwrap()).unwrap();
        assert!(text(None).contains("bootstrap") && text(None).contains("snapshot"));
        assert!(text(Some("snapshot")).contains("lagtop\\-snapshot"), "{}", text(Some("snapshot")));
        for command in Args::command().get_subcommands() {
            assert!(!text(Some(command.get_name())).is_empty());
        }
        assert!(page(Some("snapshto")).unwrap_err().to_string().contains("did you mean snapshot?"));
    }

    #[test]
    fn a_slip_in_a_command_is_understood() {
        let error = Args::command().try_get_matches_from(["lagtop", "snapshto"]).unwrap_err().to_string();
        assert!(error.contains("'snapshot'"), "{error}");
    }
}
