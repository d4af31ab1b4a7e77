//! A command line that variables and configuration keys add flags to.
//!
//! clap can read variables by itself, but then a variable conflicts with typed flags, as in `--demo` with a server in the
//! environment.

use std::collections::BTreeMap;
use std::ffi::OsString;

use clap::error::ErrorKind;
use clap::parser::ValueSource;
use clap::{Arg, ArgMatches, Command};

#[derive(Clone)]
pub(super) struct CommandLine<'a> {
    pub root: &'a Command,
    /// The innermost command that was typed: `show` in `config show`.
    pub command: &'a Command,
    words: Vec<OsString>,
    /// The flag, variable or line that set each argument, by its id.
    origins: BTreeMap<&'a str, String>,
    /// The arguments in `words`. A switch that a variable turned off has an origin, but is not among them.
    present: Vec<&'a Arg>,
}

impl<'a> CommandLine<'a> {
    /// `typed` is what `words` mean so far.
    pub(super) fn new(root: &'a Command, words: Vec<OsString>, typed: &ArgMatches) -> Self {
        let (command, typed) = innermost(root, typed);
        let is_typed = |arg: &&Arg| typed.value_source(arg.get_id().as_str()) == Some(ValueSource::CommandLine);
        let present: Vec<_> = command.get_arguments().filter(is_typed).collect();
        let origins = present.iter().filter_map(|&arg| Some((arg.get_id().as_str(), format!("--{}", arg.get_long()?))));
        Self { root, command, words, origins: origins.collect(), present }
    }

    pub(super) fn flag(&self, name: &str) -> Option<&'a Arg> {
        self.command.get_arguments().find(|arg| arg.get_long() == Some(name))
    }

    pub(super) fn has(&self, id: &str) -> bool {
        self.present.iter().any(|arg| arg.get_id() == id)
    }

    pub(super) fn origin(&self, arg: &Arg) -> Option<&str> {
        self.origins.get(arg.get_id().as_str()).map(String::as_str)
    }

    /// Whether the flag is still unset, and conflicts with nothing that is set.
    pub(super) fn accepts(&self, arg: &Arg) -> bool {
        let conflicts = |one: &Arg, other: &Arg| self.command.get_arg_conflicts_with(one).contains(&other);
        // A variable or a key named `output` means the file of `record`, which a report must not overwrite.
        let is_typed_only = self.command.get_name() == "report" && arg.get_id() == "output";
        !is_typed_only
            && self.origin(arg).is_none()
            && !self.present.iter().any(|other| conflicts(arg, other) || conflicts(other, arg))
    }

    pub(super) fn add(&mut self, arg: &'a Arg, values: &[String], origin: String) {
        let flag = arg.get_long().unwrap_or_default();
        let takes_value = arg.get_num_args().is_some_and(|count| count.takes_values());
        for value in values.iter().filter(|value| takes_value || *value == "true") {
            let word = if takes_value { format!("--{flag}={value}") } else { format!("--{flag}") };
            let end = self.words.iter().position(|word| word == "--").unwrap_or(self.words.len());
            self.words.insert(end, word.into());
            self.present.push(arg);
        }
        self.origins.insert(arg.get_id().as_str(), origin);
    }

    pub(super) fn parse(&self) -> Result<ArgMatches, clap::Error> {
        self.root.clone().try_get_matches_from(&self.words)
    }
}

/// Whether flags that are added later may still resolve the error.
pub(super) fn is_incomplete(error: &clap::Error) -> bool {
    error.kind() == ErrorKind::MissingRequiredArgument
}

pub(super) fn innermost<'c, 'm>(command: &'c Command, matches: &'m ArgMatches) -> (&'c Command, &'m ArgMatches) {
    match matches.subcommand().and_then(|(name, inner)| Some((command.find_subcommand(name)?, inner))) {
        Some((command, matches)) => innermost(command, matches),
        None => (command, matches),
    }
}
