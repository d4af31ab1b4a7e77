//! Where the names of addresses come from.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::io;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::process::{ExitStatus, Output};
use std::str::FromStr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use super::command;
use super::list::{Host, Names};
use crate::model::Name;
use crate::model::figures::duration;
use crate::model::name::safe;
use crate::support::text_file;

/// A list of 150,000 pods, the most that Kubernetes supports, has about 10 MB.
const MAX_LIST_BYTES: u64 = 32 << 20;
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
    #[error("no line has an address and a name, such as \"10.2.7.14 pay-7d4b9\" or a row of kubectl get pods -o wide")]
    NoNames,
    #[error("there was no answer within {}", duration(*.0))]
    Slow(Duration),
}

#[derive(Debug, Clone)]
pub(crate) struct Lookup {
    source: NameSource,
    /// The names from a pipe, which can be read only once.
    of_pipe: Option<Arc<Names>>,
    /// Whether the file has no names yet. It may get them later.
    pub(super) starts_empty: bool,
    /// Whether a poll with a new member waits for its name, because what is printed cannot be corrected later.
    pub(super) is_awaited: bool,
}

impl Lookup {
    /// Fails for a file that cannot be used, so that a slip shows before the dashboard opens.
    pub(crate) fn new(source: NameSource) -> Result<Self, LookupError> {
        let (mut of_pipe, mut starts_empty) = (None, false);
        match &source {
            NameSource::File(path) if !path.is_file() || path.starts_with("/dev/fd") => {
                of_pipe = Some(read_pipe(path)?);
            }
            NameSource::File(path) => starts_empty = read_file(path)?.by_name.is_empty(),
            NameSource::Command(_) | NameSource::Dns => {}
        }
        Ok(Self { source, of_pipe, starts_empty, is_awaited: false })
    }

    pub(crate) fn awaited(self, is_awaited: bool) -> Self {
        Self { is_awaited, ..self }
    }

    pub(super) fn lists_all_names(&self) -> bool {
        self.source != NameSource::Dns
    }

    /// The least time between two lookups. A command may ask a busy API server for every pod.
    pub(super) fn pause(&self) -> Duration {
        Duration::from_secs(if matches!(self.source, NameSource::Command(_)) { 10 } else { 2 })
    }

    pub(super) async fn run(self, addresses: BTreeSet<IpAddr>) -> Result<Arc<Names>, LookupError> {
        if let Some(names) = self.of_pipe {
            return Ok(names);
        }
        let lookup = async {
            match self.source {
                NameSource::Command(words) => run_command(&words).await,
                NameSource::File(path) => unblocked(move || read_file(&path)).await?,
                NameSource::Dns => unblocked(move || ask_dns(addresses)).await,
            }
        };
        tokio::time::timeout(TIMEOUT, lookup).await.unwrap_or(Err(LookupError::Slow(TIMEOUT))).map(Arc::new)
    }
}

async fn unblocked<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, LookupError> {
    Ok(tokio::task::spawn_blocking(work).await.map_err(io::Error::from)?)
}

fn read_file(path: &Path) -> Result<Names, LookupError> {
    let unreadable = |error| LookupError::File(path.to_owned(), error);
    let file = File::open(path).map_err(unreadable)?;
    let changed_at = file.metadata().and_then(|metadata| metadata.modified()).ok();
    let unchanged_for = changed_at.and_then(|time| time.elapsed().ok()).unwrap_or_default();
    Names::parse(&text_file::read(file, MAX_LIST_BYTES).map_err(unreadable)?, unchanged_for).ok_or(LookupError::NoNames)
}

fn read_pipe(path: &Path) -> Result<Arc<Names>, LookupError> {
    /// With several profiles, each one asks for the same pipe.
    static PIPES: Mutex<BTreeMap<PathBuf, Arc<Names>>> = Mutex::new(BTreeMap::new());
    let mut pipes = PIPES.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(names) = pipes.get(path) {
        return Ok(Arc::clone(names));
    }
    let names = Arc::new(read_file(path)?);
    // Its writer has probably failed, and no names can follow. /dev/null is the way to ask for none.
    if names.by_name.is_empty() && path != Path::new("/dev/null") {
        return Err(LookupError::NoNames);
    }
    pipes.insert(path.to_owned(), Arc::clone(&names));
    Ok(names)
}

async fn run_command(words: &[String]) -> Result<Names, LookupError> {
    let Output { status, stdout, stderr } = command::run(words, MAX_LIST_BYTES as usize).await?;
    if !status.success() {
        let last_words = Name::new(text_file::decode_lossy(&stderr).lines().next_back().unwrap_or("no message"));
        return Err(LookupError::Failed { status, last_words });
    }
    Names::parse(&text_file::decode_lossy(&stdout), Duration::ZERO).ok_or(LookupError::NoNames)
}

/// The addresses that it does not get to stay wanted.
fn ask_dns(addresses: BTreeSet<IpAddr>) -> Names {
    let began = Instant::now();
    let in_time = addresses.into_iter().take(MAX_DNS_QUERIES).take_while(|_| began.elapsed() < TIMEOUT / 10);
    let host = |address| dns_lookup::lookup_addr(&address).ok().map(|name| Host::new(&name, Some(address)));
    Names { by_address: in_time.map(|address| (address, host(address))).collect(), ..Names::default() }
}
