//! Starts what the settings say to watch: a collector, or a simulated cluster.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;

use super::connection::Connection;
use super::error::UsageError;
use super::logging::{say, warn_on_screen};
use super::settings::Settings;
use super::signals::{self, Hangup};
use crate::input::source::live::{self, Launch};
use crate::input::source::member_names::Lookup;
use crate::input::source::{Source, demo};
use crate::model::frame::order;
use crate::model::name::safe;
use crate::model::{At, Name, millis};
use crate::output::alerting::watcher::{SourceEnded, Watcher};

/// What a command asks of its source, beyond the settings.
#[derive(Debug, Clone, Default)]
#[allow(clippy::struct_excessive_bools)] // each is a wish of its own
pub(super) struct Polling {
    /// With zero, the source polls only on request.
    pub interval: Duration,
    /// Whether a large selection gets a longer one.
    pub is_interval_default: bool,
    pub probe_time: bool,
    /// Topics to read even if no selected group uses them.
    pub named_topics: Vec<Name>,
    /// Whether to read the replicas and offsets of every visible topic.
    pub all_topics: bool,
    /// Whether a poll with a new member waits for its name.
    pub awaits_names: bool,
}

impl Polling {
    pub(super) fn every(interval: Duration) -> Self {
        Self { interval, ..Self::default() }
    }

    /// For a command that runs until it is stopped.
    pub(super) fn continuous(settings: &Settings) -> Self {
        let is_interval_default = settings.provenance.origin_of("interval").is_none();
        Self { is_interval_default, ..Self::every(settings.interval()) }
    }
}

/// Starts a source, inside a runtime.
pub(super) type Start = Box<dyn FnOnce() -> Source + Send>;

/// Checks the settings, and asks for passwords.
pub(super) fn prepare(settings: &Settings, polling: Polling) -> Result<Start, UsageError> {
    if settings.simulation.is_some() {
        let options = simulation(settings, polling)?;
        return Ok(Box::new(|| demo::start(options)));
    }
    let is_awaited = polling.awaits_names;
    let launch = launch(settings, &Connection::of(&settings.cluster)?, polling)?;
    let names = member_names(settings)?.map(|lookup| lookup.awaited(is_awaited));
    Ok(Box::new(|| live::start(launch).with_member_names(names, say)))
}

fn member_names(settings: &Settings) -> Result<Option<Lookup>, UsageError> {
    let lookup = settings.cluster.member_names.clone().map(Lookup::new);
    lookup
        .transpose()
        .map_err(|error| UsageError::Other(format!("member-names: {error} (write a file, command:COMMAND or dns)")))
}

/// Starts a collector for the dashboard, inside a runtime. A command of the user's first gets the terminal for its prompts.
pub(super) fn for_dashboard(settings: &Settings, launch: Launch) -> Result<Start, UsageError> {
    let names = member_names(settings)?;
    let Some(program) = settings.cluster.collector.as_ref().and(launch.command.first()).cloned() else {
        return Ok(Box::new(|| live::start(launch).with_member_names(names, warn_on_screen)));
    };
    Ok(Box::new(move || {
        say(&format!("starting the collector for {} with {}", safe(launch.settings.cluster()), safe(&program)));
        tokio::runtime::Handle::current()
            .block_on(live::start_before_dashboard(launch))
            .with_member_names(names, warn_on_screen)
    }))
}

/// The options of the simulated cluster.
pub(super) fn simulation(settings: &Settings, polling: Polling) -> Result<demo::Options, UsageError> {
    let (watch, simulation) = (&settings.watch, settings.simulation.unwrap_or_default());
    let selection = Arc::new(watch.selection()?);
    let near_miss = selection.unmatched(demo::group_ids(), At::default());
    let (groups, topics) = (Arc::clone(&selection), selection);
    Ok(demo::Options {
        interval: polling.interval,
        named: polling.named_topics,
        seed: simulation.seed,
        scenario: simulation.scenario,
        groups: Some(Arc::new(move |group| groups.group(group.raw()))),
        topics: Some(Arc::new(move |topic| topics.topic(topic))),
        near_miss,
        log: watch.coordinator_log,
        isolation: watch.isolation,
        captions: true,
        names_members: true,
        ..demo::Options::default()
    })
}

/// How to start a collector.
pub(super) fn launch(settings: &Settings, connection: &Connection, polling: Polling) -> Result<Launch, UsageError> {
    let Settings { cluster, watch, rules, .. } = settings;
    watch.selection()?;
    if !connection.unused.is_empty() {
        tracing::info!("properties that lagtop has no use for: {}", connection.unused.join(", "));
    }
    if let Some(config) = connection.command_config_for_kafka_tools() {
        rules.set_command_config(config);
    }
    let mut properties = connection.expose_properties();
    check_no_descriptor(&properties)?;
    if let Some(state) = &settings.default_state {
        state.name_after(&properties, cluster.collector.as_deref());
    }
    if let Some(mut own) = connection.consumer.as_ref().map(|consumer| consumer.group.clone()) {
        let flags = settings.provenance.consumer_flags;
        own.auto_offset_reset.take_if(|_| flags.reset);
        own.auto_offset_reset_duration.take_if(|_| flags.reset);
        own.reads_committed.take_if(|_| flags.isolation);
        // The collector then reads last stable offsets in every poll. `isolation` below would apply to all groups.
        if own.reads_committed == Some(true) {
            properties.insert("isolation.level".to_owned(), "read_committed".to_owned());
        }
        rules.set_properties_file_group(own);
    }
    let settings = order::Settings {
        properties,
        groups: if watch.groups.is_empty() { rules.group_globs_of_selected_owners() } else { watch.groups.clone() },
        exclude_groups: watch.exclude_groups.clone(),
        topics: watch.topics.clone(),
        named_topics: if polling.all_topics {
            vec![Name::new(order::Settings::ALL_TOPICS)]
        } else {
            polling.named_topics
        },
        interval_ms: millis(polling.interval),
        is_interval_default: polling.is_interval_default,
        log: watch.coordinator_log,
        history: watch.log_history.unwrap_or_default(),
        isolation: watch.isolation,
        past: watch.past,
        probe_time: polling.probe_time,
        ..order::Settings::default()
    };
    let mut command = if let Some(typed) = &cluster.collector {
        let words = shlex::split(typed).filter(|words| !words.is_empty());
        words.ok_or_else(|| UsageError::Collector(safe(typed).into_owned()))?
    } else {
        // A chroot may have no /proc.
        let own = std::env::current_exe().or_else(|error| std::env::args_os().next().map(Into::into).ok_or(error));
        let own = own.map_err(|error| UsageError::Other(format!("lagtop cannot find its own program: {error}")))?;
        vec![own.to_string_lossy().into_owned()]
    };
    command.extend(["collect".to_owned(), "--orders".to_owned()]);
    Ok(Launch { command, settings })
}

/// The collector opens these files, and gets none of lagtop's descriptors.
fn check_no_descriptor(properties: &BTreeMap<String, String>) -> Result<(), UsageError> {
    for (key, path) in properties {
        let Some(subject) = key.strip_suffix(".location").filter(|_| path.starts_with("/dev/fd/")) else { continue };
        let has_pem_form = ["ssl.ca", "ssl.certificate", "ssl.key", "https.ca"].contains(&subject);
        let or_pem = if has_pem_form { format!(", or write {subject}.pem=@{}", safe(path)) } else { String::new() };
        return Err(UsageError::Other(format!("{key}: the collector cannot read a descriptor: name a file{or_pem}")));
    }
    Ok(())
}

pub(super) fn runtime() -> anyhow::Result<tokio::runtime::Runtime> {
    let mut builder = tokio::runtime::Builder::new_multi_thread();
    builder.worker_threads(2).enable_all().build().context("starting the async runtime")
}

/// Runs a task on a runtime of its own.
pub(super) fn block_on<T>(task: impl Future<Output = T>) -> anyhow::Result<T> {
    let runtime = runtime()?;
    let result = runtime.block_on(task);
    runtime.shutdown_timeout(Duration::from_secs(1));
    Ok(result)
}

/// Polls at the interval while `task` runs. Returns `None` if a signal ends it.
pub(super) fn watch<T>(
    settings: &Settings,
    task: impl AsyncFnOnce(&mut Watcher) -> anyhow::Result<T>,
) -> anyhow::Result<Option<T>> {
    let polling = Polling { awaits_names: true, ..Polling::continuous(settings) };
    watch_prepared(settings, prepare(settings, polling)?, Hangup::Ends, task)
}

pub(super) fn watch_prepared<T>(
    settings: &Settings,
    start: Start,
    hangup: Hangup,
    task: impl AsyncFnOnce(&mut Watcher) -> anyhow::Result<T>,
) -> anyhow::Result<Option<T>> {
    let (state_file, monitor) = settings.monitor(say)?;
    block_on(async {
        let shutdown = signals::shutdown(hangup)?;
        let mut watcher = Watcher::new(start(), monitor, state_file, settings.selects_topics());
        let result = tokio::select! {
            result = task(&mut watcher) => result.map(Some),
            () = shutdown => Ok(None),
        };
        watcher.end().await;
        // A live source only gives up if the configuration is at fault.
        result.map_err(
            |error| if error.is::<SourceEnded>() { UsageError::Other(error.to_string()).into() } else { error },
        )
    })?
}

/// Completes at the first Ctrl-C.
pub(super) async fn interrupted() {
    super::signals::handles_interrupt();
    if let Err(error) = tokio::signal::ctrl_c().await {
        tracing::warn!("Ctrl-C ends the program without a report: {error}");
        std::future::pending::<()>().await;
    }
}
