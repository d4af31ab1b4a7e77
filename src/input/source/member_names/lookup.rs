//! Where the names of addresses come from.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Output};
use std::str::FromStr;
use std::time::{Duration, Instant};

use super::command;
use crate::model::Name;
use crate::model::figures::duration;
use crate::model::name::safe;
use crate::support::text_file;

/// A list of 150,000 pods, the most that Kubernetes supports, has about 10 MB.
const MAX_LIST_BYTES: u64 = 32 << 20;
/// The longest name that DNS and Kubernetes allow.
const MAX_NAME_BYTES: usize = 253;
const TIMEOUT: Duration = Duration::from_secs(20);
/// The most reverse lookups between two pauses.
const MAX_DNS_QUERIES: usize = 200;

/// The value of `--member-names`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum NameSource {
    File(PathBuf),
    /// A program and its arguments.
    Command(Vec<String>),
    Dns,
}

impl FromStr for NameSource {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text.strip_prefix("command:").map(shlex::split) {
            Some(Some(words)) if !words.is_empty() => Ok(Self::Command(words)),
            Some(_) => Err("write a program and its arguments after command:, and close every quote"),
            None if text == "dns" => Ok(Self::Dns),
            None if text.is_empty() => Err("write a file, command:COMMAND or dns"),
            None => Ok(Self::File(text.into())),
        }
    }
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum LookupError {
    #[error("the file {} cannot be read: {}", safe(&.0.to_string_lossy()), .1)]
    File(PathBuf, io::Error),
    #[error("the command cannot be run: {0}")]
    NotRun(#[from] io::Error),
    #[error("the command ended with {status}: {last_words}")]
    Failed { status: ExitStatus, last_words: Name },
    #[error("no line has an address and a name, such as \"10.2.7.14 pay-7d4b9\"")]
    NoNames,
    #[error("there was no answer within {}", duration(*.0))]
    Slow(Duration),
}

/// What one lookup has found.
#[derive(Debug, Default)]
pub(super) struct Names {
    /// `None` for an address with several names, as pods on the network of their node have.
    pub by_address: BTreeMap<IpAddr, Option<Name>>,
    /// Whether it covers all addresses, and not only those in `by_address`.
    pub is_complete: bool,
}

impl Names {
    /// Reads lines as /etc/hosts has them. Others, such as titles and pods without an address, are left out.
    pub(super) fn parse(text: &str) -> Result<Self, LookupError> {
        let mut by_address = BTreeMap::new();
        for line in text.lines() {
            let mut words = line.split('#').next().unwrap_or_default().split_whitespace();
            let Some((address, name)) = words.next().and_then(parse_address).zip(words.next()) else { continue };
            let name = (name.len() <= MAX_NAME_BYTES).then(|| Name::new(name));
            let known = by_address.entry(address).or_insert_with(|| name.clone());
            known.take_if(|known| Some(&*known) != name.as_ref());
        }
        let has_entries = text.lines().any(|line| !line.trim().is_empty() && !line.trim_start().starts_with('#'));
        if by_address.is_empty() && has_entries {
            return Err(LookupError::NoNames);
        }
        Ok(Self { by_address, is_complete: true })
    }
}

/// An address as a list or a broker writes it. Java puts a name and a slash before it, and a zone after it.
pub(super) fn parse_address(text: &str) -> Option<IpAddr> {
    let address: IpAddr = text.rsplit('/').next()?.split('%').next()?.parse().ok()?;
    Some(address.to_canonical())
}

#[derive(Debug, Clone)]
pub(crate) struct Lookup {
    source: NameSource,
}

impl Lookup {
    /// Fails for a file that cannot be used, so that a slip shows before the dashboard opens.
    pub(crate) fn new(source: NameSource) -> Result<Self, LookupError> {
        if let NameSource::File(path) = &source {
            read_file(path)?;
        }
        Ok(Self { source })
    }

    pub(super) fn lists_all_names(&self) -> bool {
        self.source != NameSource::Dns
    }

    /// The least time between two lookups. A command may ask a busy API server for every pod.
    pub(super) fn pause(&self) -> Duration {
        Duration::from_secs(if matches!(self.source, NameSource::Command(_)) { 10 } else { 2 })
    }

    pub(super) async fn run(self, addresses: BTreeSet<IpAddr>) -> Result<Names, LookupError> {
        let lookup = async {
            match self.source {
                NameSource::Command(words) => run_command(&words).await,
                NameSource::File(path) => unblocked(move || read_file(&path)).await?,
                NameSource::Dns => unblocked(move || ask_dns(addresses)).await,
            }
        };
        tokio::time::timeout(TIMEOUT, lookup).await.unwrap_or(Err(LookupError::Slow(TIMEOUT)))
    }
}

async fn unblocked<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, LookupError> {
    Ok(tokio::task::spawn_blocking(work).await.map_err(io::Error::from)?)
}

fn read_file(path: &Path) -> Result<Names, LookupError> {
    let text = File::open(path).and_then(|file| text_file::read(file, MAX_LIST_BYTES));
    Names::parse(&text.map_err(|error| LookupError::File(path.to_owned(), error))?)
}

async fn run_command(words: &[String]) -> Result<Names, LookupError> {
    let Output { status, stdout: list, stderr: errors } = command::run(words, MAX_LIST_BYTES as usize).await?;
    if !status.success() {
        let last_words = Name::new(text_file::decode_lossy(&errors).lines().next_back().unwrap_or("no message"));
        return Err(LookupError::Failed { status, last_words });
    }
    Names::parse(&text_file::decode_lossy(&list))
}

/// The addresses that it does not get to stay wanted.
fn ask_dns(addresses: BTreeSet<IpAddr>) -> Names {
    let began = Instant::now();
    let in_time = addresses.into_iter().take(MAX_DNS_QUERIES).take_while(|_| began.elapsed() < TIMEOUT / 10);
    let by_address = in_time.map(|address| (address, dns_lookup::lookup_addr(&address).ok().map(Name::new))).collect();
    Names { by_address, is_complete: false }
}
