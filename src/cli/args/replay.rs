//! The arguments of `lagtop replay`.

use std::path::PathBuf;

use super::anonymize::Anonymize;
use super::common::{Judging, Log, Planning, Screen};

#[derive(Debug, clap::Args)]
pub struct Replay {
    /// The recording; `-` is standard input. Several recordings of one cluster are played in a row.
    #[arg(required = true, value_name = "FILE")]
    pub files: Vec<PathBuf>,
    /// Where to begin: a time such as 03:12 or 2026-07-04T03:12, -5m before the end, or `start`; shortly before the first
    /// event if not given.
    #[arg(long, value_name = "TIME", allow_hyphen_values = true)]
    pub from: Option<String>,
    /// Start with the cursor on this group.
    #[arg(long, value_name = "GLOB")]
    pub open: Option<String>,
    #[command(flatten)]
    pub planning: Planning,
    #[command(flatten)]
    pub judging: Judging,
    #[command(flatten)]
    pub screen: Screen,
    #[command(flatten)]
    pub anonymize: Anonymize,
    #[command(flatten)]
    pub log: Log,
}
