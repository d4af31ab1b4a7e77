//! Errors in flags, variables and files.

use std::path::PathBuf;

use thiserror::Error;

use crate::input::collector::PatternError;

/// An error in the input, with its remedy. The exit code is 2.
#[derive(Debug, Error)]
pub enum UsageError {
    #[error(
        "no cluster given.

  lagtop demo                   look at a simulated cluster
  lagtop -b broker:9092         watch a cluster
  lagtop -c client.properties   connect as the Apache tools do
  lagtop --help                 everything else

To watch the same cluster every time, write bootstrap-server = \"broker:9092\" into ~/.config/lagtop/config.toml."
    )]
    NoCluster,
    #[error("{0} names no bootstrap.servers: add -b HOST:PORT")]
    NoServers(String),
    #[error("bad bootstrap server \"{0}\": write HOST:PORT, several with commas")]
    Bootstrap(String),
    #[error("bad bootstrap server \"{0}\": an IPv6 address needs brackets, such as [::1]:9092")]
    Brackets(String),
    #[error("bad property \"{0}\": write KEY=VALUE, KEY=@FILE or KEY=env:NAME")]
    Property(String),
    #[error("property {key}: the file {file} cannot be read: {cause}")]
    PropertyFile { key: String, file: String, cause: std::io::Error },
    #[error("property {key}: the environment variable {variable} is not set")]
    PropertyVariable { key: String, variable: String },
    #[error("--collector \"{0}\" is not a command: a quote is not closed")]
    Collector(String),
    #[error("the {what} {} cannot be written: {cause}", path.display())]
    Output { what: &'static str, path: PathBuf, cause: std::io::Error },
    #[error("{first} and {second} both name {}: give each its own file", path.display())]
    SharedOutput { first: &'static str, second: &'static str, path: PathBuf },
    #[error(transparent)]
    Pattern(#[from] PatternError),
    #[error("{0}")]
    Other(String),
}

/// The beginning of an error, in one line.
pub(super) fn first_paragraph(error: &str) -> String {
    error.lines().map(str::trim).take_while(|line| !line.is_empty()).collect::<Vec<_>>().join(" ")
}
