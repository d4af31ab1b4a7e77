//! `lagtop doctor`: connects step by step, and says what was found, what works, and what the rest needs. Its text is
//! made for a ticket, so no secret is in it.

mod checkup;
mod features;

use std::collections::BTreeMap;
use std::process::ExitCode;
use std::time::{Duration, Instant};

use crate::cli::args::Doctor;
use crate::cli::connection::Connection;
use crate::cli::default_state::DefaultState;
use crate::cli::error::UsageError;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling};
use crate::diagnosis::monitor::Monitor;
use crate::input::collector::permissions::{Authorizer, Permission};
use crate::input::kafka::{Address, Properties, library_version, reach, reach_issuer, server_address};
use crate::input::source::{Input, Source, live};
use crate::model::figures::plural;
use crate::model::frame::{Frame, Order, Stamped, order};
use crate::model::{Missing, Name, Problem, Snapshot};
use crate::output::report::json::shared_cause::{self, SharedCauseRow};
use crate::output::report::{Format, print_text};
use checkup::{BrokerLine, Checkup, Finding, LogLine, ProblemLine, Server};

/// The longest time for a step on the way to a broker.
const STEP: Duration = Duration::from_secs(5);
/// The time between two polls.
const PAUSE: Duration = Duration::from_millis(250);

pub(in crate::cli) fn run(args: &Doctor, settings: &Settings) -> anyhow::Result<ExitCode> {
    if settings.cluster.collector.is_some() {
        let text = "doctor looks from where it runs: start it there, such as `ssh jump lagtop doctor`";
        return Err(UsageError::Other(text.to_owned()).into());
    }
    let connection = Connection::of(&settings.cluster)?;
    let launch = sources::launch(settings, &connection, Polling { probe_time: true, ..Polling::default() })?;
    let mut checkup = begin(&launch.settings, connection.unused);
    checkup.state_file = settings.default_state.as_ref().map(DefaultState::describe);
    if checkup.servers.iter().any(Server::is_reached) && checkup.token.iter().all(|token| token.ok) {
        let properties = launch.settings.properties.clone();
        let begun = Instant::now();
        let (facts, log_took, failure) =
            sources::block_on(async { observe(live::start(launch), args.timeout, begun).await })?;
        add_facts(&mut checkup, &facts, log_took, failure, Authorizer::of(&properties));
        checkup.brokers = brokers(&facts, &properties);
        checkup.shared_causes = shared_causes(facts);
    }
    let text = match args.format {
        Format::Table => checkup.text(),
        Format::Json => {
            features::add_released_name(&mut checkup.features);
            serde_json::to_string_pretty(&checkup)? + "\n"
        }
    };
    print_text(&text)?;
    Ok(ExitCode::from(u8::from(!checkup.is_well())))
}

/// Tries each server that was given.
fn begin(settings: &order::Settings, unused: Vec<String>) -> Checkup {
    let properties = &settings.properties;
    let get = |key: &str| properties.get(key).cloned();
    // All at once, because a server that does not answer takes several seconds.
    let servers = std::thread::scope(|scope| {
        let look = |server| {
            let address = server_address(server);
            scope.spawn(move || Server::new(&address, &reach(&address, properties, STEP)))
        };
        let looks: Vec<_> = settings.cluster().split(',').map(look).collect();
        looks.into_iter().filter_map(|look| look.join().ok()).collect()
    });
    let protocol = get("security.protocol").unwrap_or_else(|| "plaintext".to_owned()).to_lowercase();
    let mechanism = get("sasl.mechanism").filter(|_| protocol.starts_with("sasl"));
    let fallback_reason = Properties(properties).fallback_reason().map(|reason| reason.to_string());
    Checkup {
        lagtop: env!("CARGO_PKG_VERSION"),
        librdkafka: library_version(),
        openssl: openssl::version::version(),
        client: if fallback_reason.is_some() { "librdkafka" } else { "native" },
        fallback_reason,
        protocol,
        mechanism,
        unused,
        token: reach_issuer(Properties(properties)).as_ref().map(Finding::of),
        servers,
        ..Checkup::default()
    }
}

/// Watches until everything was asked for and the coordinator log was read, or until more will not come. Returns the
/// facts, how long reading the log took, and why there are no facts.
async fn observe(mut source: Source, timeout: Duration, begun: Instant) -> (Snapshot, Option<Duration>, Option<Name>) {
    let (mut facts, mut log_took, mut failure) = (Snapshot::default(), None, None);
    let mut polls = 0;
    let deadline = tokio::time::Instant::now() + timeout;
    while let Ok(Some(input)) = tokio::time::timeout_at(deadline, source.inputs.recv()).await {
        match input {
            Input::Frame(Frame::Full(snapshot) | Frame::Partial(snapshot)) => facts.apply(snapshot.body),
            Input::Frame(Frame::Interrupted(cause)) => {
                failure = Some(cause.body);
                continue;
            }
            Input::Frame(_) | Input::Sample(_) => continue,
            Input::Ended { failure: cause } => {
                failure = cause.or(failure);
                break;
            }
        }
        let log = facts.log.as_ref();
        let read = log.is_some_and(|log| log.partitions > 0 && log.caught_up >= log.partitions);
        if read && log_took.is_none() {
            log_took = Some(begun.elapsed());
        }
        let problems = facts.problems.iter().flatten();
        let refused = problems.clone().any(|problem| problem.missing == Missing::Connection && problem.lasting);
        let no_log = problems.clone().any(|problem| problem.missing == Missing::CoordinatorLog);
        let progress = facts.progress.unwrap_or_default();
        let no_groups = facts.listing.is_some_and(|listing| listing.total == 0);
        if refused || progress.all_seen && facts.listing.is_some() && (read || no_log || no_groups) {
            break;
        }
        if progress.polls != polls {
            polls = progress.polls;
            tokio::time::sleep(PAUSE).await;
            let _ = source.orders.send(Order::PollNow).await;
        }
    }
    source.end().await;
    (facts, log_took, failure)
}

fn add_facts(
    checkup: &mut Checkup,
    facts: &Snapshot,
    log_took: Option<Duration>,
    failure: Option<Name>,
    authorizer: Authorizer,
) {
    let problems: Vec<&Problem> = facts.problems.iter().flatten().collect();
    let Some(listing) = facts.listing else {
        let known = problems.iter().find(|problem| problem.missing == Missing::Connection).or(problems.first());
        let cause = known.map(|problem| problem.cause.to_string()).or_else(|| failure.map(|cause| cause.to_string()));
        let cause = cause.unwrap_or_else(|| "no answer within --timeout".to_owned());
        let remedy = known.and_then(|problem| problem.remedy()).map(std::borrow::Cow::into_owned);
        checkup.answer = Some(Finding { name: "groups", ok: false, found: cause, remedy, took_ms: None });
        return;
    };
    checkup.cluster_id = facts.cluster.as_ref().and_then(|cluster| Some(cluster.id.as_ref()?.to_string()));
    let found = match listing.total {
        0 => format!(
            "no visible groups: there are none, or you need {} on them",
            authorizer.name(Permission::DescribeGroup)
        ),
        total => plural(total, "group"),
    };
    let unmatched = problems.iter().filter(|problem| problem.is_unmatched_pattern());
    let found = unmatched.fold(found, |found, problem| format!("{found}; {problem}"));
    checkup.answer = Some(Finding { name: "groups", ok: true, found, remedy: None, took_ms: None });
    checkup.log = facts.log.as_ref().filter(|log| log.partitions > 0).map(|log| LogLine {
        partitions: log.partitions,
        caught_up: log.caught_up,
        records: log.read,
        took_ms: log_took.map(|took| took.as_millis()),
    });
    let slow = problems.iter().filter(|problem| problem.missing == Missing::TimelyAnswers);
    checkup.slow = slow.map(|problem| ProblemLine::of(problem)).collect();
    checkup.refused = problems.iter().filter(|problem| problem.is_refusal()).map(|it| ProblemLine::of(it)).collect();
    checkup.features = features::all(facts);
}

/// A single snapshot shows no other shared cause than lost replicas.
fn shared_causes(facts: Snapshot) -> Vec<SharedCauseRow> {
    let at = facts.offsets.values().filter_map(|offsets| Some(offsets.end.as_ref()?.at)).max().unwrap_or_default();
    let mut monitor = Monitor::default();
    monitor.fold(Frame::Full(Stamped { at, body: facts }));
    shared_cause::rows(&monitor.view())
}

/// Tries the address that each broker advertises, all at the same time.
fn brokers(facts: &Snapshot, properties: &BTreeMap<String, String>) -> Vec<BrokerLine> {
    let map = &Properties(properties).broker_map().unwrap_or_default();
    let brokers = facts.cluster.iter().flat_map(|cluster| &cluster.brokers);
    std::thread::scope(|scope| {
        let looking = brokers.map(|(id, broker)| {
            let address = Address::new(broker.host.raw(), broker.port);
            scope.spawn(move || BrokerLine::new(*id, &address, &reach(&address.to_string(), properties, STEP), map))
        });
        let looking: Vec<_> = looking.collect();
        looking.into_iter().filter_map(|line| line.join().ok()).collect()
    })
}
