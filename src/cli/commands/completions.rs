//! `lagtop completions`.

use std::process::ExitCode;

use clap::CommandFactory;

use crate::cli::args::{Args, Completions};
use crate::output::report::print_text;

/// Prints the completions for a shell.
pub(in crate::cli) fn run(args: &Completions) -> anyhow::Result<ExitCode> {
    let mut text = Vec::new();
    clap_complete::generate(args.shell, &mut Args::command(), "lagtop", &mut text);
    print_text(&text)?;
    Ok(ExitCode::SUCCESS)
}
