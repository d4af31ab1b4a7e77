//! The librdkafka client: a consumer handle that never subscribes and never commits.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use rdkafka::client::ClientContext;
use rdkafka::config::{ClientConfig, RDKafkaLogLevel};
use rdkafka::consumer::{BaseConsumer, ConsumerContext};
use rdkafka::error::KafkaError;

use super::resolver::{Resolver, Work};
use super::{hooks, verification};
use crate::input::kafka::connecting::client_errors::ClientErrors;
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::dial;
use crate::input::kafka::connecting::properties::{self, Properties};
use crate::input::kafka::connecting::token::Tokens;
use crate::input::kafka::error::code::TRANSPORT;
use crate::model::Name;

/// Properties that keep lagtop read-only and let it notice quickly when a broker comes or goes. The user's own
/// properties override them, but not those in [`FIXED`].
const DEFAULTS: &[(&str, &str)] = &[
    ("client.id", "lagtop"),
    ("enable.metrics.push", "false"),
    ("topic.metadata.refresh.interval.ms", "5000"),
    ("socket.timeout.ms", "3000"),
    // TCP, TLS and SCRAM take six round trips.
    ("socket.connection.setup.timeout.ms", "10000"),
];

/// The pauses between connection attempts.
const FIRST_BACKOFF: Duration = Duration::from_millis(100);
const MAX_BACKOFF: Duration = Duration::from_secs(5);
/// The largest `socket.timeout.ms` that librdkafka takes.
const MAX_SOCKET_TIMEOUT: Duration = Duration::from_secs(300);

/// Properties that the user cannot change, since they keep lagtop read-only. The first is `group.id`. lagtop never
/// joins that group, but without the property ListConsumerGroupOffsets can dereference NULL
/// (confluentinc/librdkafka#5040).
const FIXED: &[(&str, &str)] = &[
    ("group.id", "lagtop-never-joined"),
    ("enable.auto.commit", "false"),
    ("enable.auto.offset.store", "false"),
    ("allow.auto.create.topics", "false"),
];

/// Kerberos: the file with the keys, whose they are, and how often librdkafka runs `kinit` with them.
const KEY_TABLE: &str = "sasl.kerberos.keytab";
const PRINCIPAL: &str = "sasl.kerberos.principal";
const RELOGIN: &str = "sasl.kerberos.min.time.before.relogin";

/// Properties that would make librdkafka load or run other code next to the secrets, or simulate a cluster. A name that
/// ends with `.` stands for all properties that begin with it.
const REFUSED: &[(&str, &str)] = &[
    ("plugin.library.paths", LOADS),
    ("ssl.engine.location", LOADS),
    ("ssl.engine.id", LOADS),
    ("ssl.providers", LOADS),
    ("sasl.kerberos.kinit.cmd", "it runs a command in the process that holds the secrets"),
    ("test.mock.", "it would pass off a simulated cluster as real; use `lagtop demo`"),
];
const LOADS: &str = "it loads code from a file into the process that holds the secrets";

/// Why this property is refused, or `None` if it is not.
fn refusal(name: &str, value: &str) -> Option<&'static str> {
    let is_plain = |c: char| c.is_alphanumeric() || "/@._-+:=, ".contains(c);
    if [KEY_TABLE, PRINCIPAL].contains(&name) && !value.chars().all(is_plain) {
        return Some("librdkafka hands it to a shell, so only letters, digits and /@._-+:=, may be in it");
    }
    let matches = |refused: &str| name == refused || refused.ends_with('.') && name.starts_with(refused);
    REFUSED.iter().find(|(refused, _)| matches(refused)).map(|(_, reason)| *reason)
}

/// Checks the names and values of the properties, without starting a client.
pub(in crate::input::kafka) fn validate(properties: &BTreeMap<String, String>) -> Result<(), ConnectError> {
    configure(properties, FIXED)?.create_native_config().map(drop).map_err(|error| ConnectError::of(error, properties))
}

fn configure(properties: &BTreeMap<String, String>, fixed: &[(&str, &str)]) -> Result<ClientConfig, ConnectError> {
    let mut config = ClientConfig::new();
    for (name, value) in DEFAULTS {
        config.set(*name, *value);
    }
    for (name, value) in properties.iter().filter(|(name, _)| !properties::is_own(name)) {
        if FIXED.iter().any(|(fixed, _)| fixed == name) {
            return Err(ConnectError::Fixed(name.clone()));
        }
        if let Some(reason) = refusal(name, value) {
            return Err(ConnectError::Refused { name: name.clone(), reason });
        }
        config.set(name, value);
    }
    for (name, value) in fixed {
        config.set(*name, *value);
    }
    if !properties.contains_key(KEY_TABLE) && !properties.contains_key(RELOGIN) {
        // There is nothing to log in with again: the ticket of `kinit` counts.
        config.set(RELOGIN, "0");
    }
    let settings = Properties(properties);
    settings.check_schemes()?;
    let millis = |duration: Duration| duration.as_millis().to_string();
    let [first, max] = settings.reconnect_backoff(FIRST_BACKOFF, MAX_BACKOFF)?;
    config.set("reconnect.backoff.ms", millis(first)).set("reconnect.backoff.max.ms", millis(max));
    // To librdkafka, `request.timeout.ms` is a property of producers.
    if let Some(timeout) = settings.millis("request.timeout.ms")? {
        if !(10..=i32::MAX as u128).contains(&timeout.as_millis()) {
            return Err(ConnectError::property("request.timeout.ms", format!("expected 10 to {}", i32::MAX)));
        }
        config.remove("request.timeout.ms").set("socket.timeout.ms", millis(timeout.min(MAX_SOCKET_TIMEOUT)));
    }
    // librdkafka looks for the broker's certificate only if the handshake had to wait: `rd_kafka_transport_ssl_connect`
    // skips that check for a peer that answers at once. So no suite without a certificate is offered.
    if let Some(suites) = settings.get("ssl.cipher.suites")
        && settings.flag("enable.ssl.certificate.verification") != Some(false)
    {
        config.set("ssl.cipher.suites", format!("{suites}:!aNULL"));
    }
    // The extensions come with each token.
    config.remove("sasl.oauthbearer.extensions");
    Ok(config)
}

/// A handle for a cluster. It is cheap to clone.
#[derive(Clone)]
pub(crate) struct Client {
    pub(super) consumer: Arc<BaseConsumer<Context>>,
    errors: ClientErrors,
}

impl Client {
    /// Creates a handle that can read records and ask coordinators. It connects in the background and reports failures
    /// in [`Client::errors`]. Use it only for clusters that have a group: it asks for the coordinator of its
    /// `group.id`, and a broker then creates `__consumer_offsets` if that does not exist.
    pub(crate) fn connect(properties: &BTreeMap<String, String>) -> Result<Self, ConnectError> {
        Self::with(properties, FIXED, ClientErrors::of(properties), Work::Fetches)
    }

    /// Creates a handle for clusters that may have no group. It has no `group.id`, so that brokers create nothing. It
    /// must not ask for commits.
    pub(crate) fn connect_without_group(properties: &BTreeMap<String, String>) -> Result<Self, ConnectError> {
        Self::with(properties, &FIXED[1..], ClientErrors::of(properties), Work::Polls)
    }

    /// Creates a second handle, as [`Self::connect`] does, with the same [`Client::errors`].
    pub(crate) fn with_group(&self, properties: &BTreeMap<String, String>) -> Result<Self, ConnectError> {
        Self::with(properties, FIXED, self.errors.clone(), Work::Polls)
    }

    fn with(
        properties: &BTreeMap<String, String>,
        fixed: &[(&str, &str)],
        errors: ClientErrors,
        work: Work,
    ) -> Result<Self, ConnectError> {
        let (mut config, settings) = (configure(properties, fixed)?, Properties(properties));
        // librdkafka does not find the public authorities itself.
        let has_own_trust = properties.keys().any(|name| name.starts_with("ssl.ca."));
        if let Some(authorities) = dial::public_authorities().filter(|_| !has_own_trust) {
            config.set("ssl.ca.location", authorities);
        }
        // A closed connection appears only in the log, at this level.
        let verbose = tracing::enabled!(target: "librdkafka", tracing::Level::DEBUG);
        config.set_log_level(if verbose { RDKafkaLogLevel::Debug } else { RDKafkaLogLevel::Info });
        let map = settings.broker_map()?;
        // librdkafka looks up canonical names only for the servers that it is created with.
        let uses_resolver =
            !(map.is_empty() && settings.is("client.dns.lookup", "resolve_canonical_bootstrap_servers_only"));
        let resolver = Resolver::new(settings, errors.clone(), work)?;
        if uses_resolver {
            config.remove("bootstrap.servers").remove("metadata.broker.list");
        }
        let consumer =
            verification::with_java_rules(|| config.create_with_context(Context { errors: errors.clone(), resolver }));
        let consumer: Arc<BaseConsumer<Context>> =
            Arc::new(consumer.map_err(|error| ConnectError::of(error, properties))?);
        if uses_resolver {
            hooks::bootstrap_through_resolver(&consumer, &settings.bootstrap()?)?;
        }
        let makes_own_tokens = settings.flag("enable.sasl.oauthbearer.unsecure.jwt") == Some(true);
        if settings.mechanism() == Some("OAUTHBEARER") && !makes_own_tokens {
            hooks::supply_tokens(&consumer, Tokens::shared(settings)?, settings.oauth_extensions()?)?;
        }
        Ok(Self { consumer, errors })
    }

    /// Recent errors of the background connections. Failed logins and TLS errors appear only here.
    pub(crate) fn errors(&self) -> &ClientErrors {
        &self.errors
    }

    /// `cluster.id`, if a broker answers within `timeout`. Blocks.
    #[cfg(test)]
    pub(crate) fn cluster_id(&self, timeout: Duration) -> Option<Name> {
        rdkafka::consumer::Consumer::client(&*self.consumer).fetch_cluster_id(timeout).map(Name::from)
    }
}

/// The version of librdkafka, such as `2.12.1`.
pub(crate) fn library_version() -> String {
    rdkafka::util::get_rdkafka_version().1
}

/// `_PARTITION_EOF`, which is not an error.
const PARTITION_EOF: i32 = -191;

/// Callbacks of librdkafka. They send its log to `tracing`, never to the terminal.
pub(super) struct Context {
    errors: ClientErrors,
    resolver: Resolver,
}

impl AsRef<Resolver> for Context {
    fn as_ref(&self) -> &Resolver {
        &self.resolver
    }
}

impl ConsumerContext for Context {}

impl ClientContext for Context {
    fn log(&self, level: RDKafkaLogLevel, facility: &str, message: &str) {
        if facility == "FAIL" {
            if self.resolver.is_closing() {
                return;
            }
            // The message is "[thrd:NAME]: NAME: cause".
            let text =
                message.strip_prefix('[').and_then(|rest| rest.split_once("]: ")).map_or(message, |(_, text)| text);
            self.resolver.take_failure(text);
            // Errors and worse also arrive through `error`, with their code.
            if (level as i32) > RDKafkaLogLevel::Error as i32 {
                self.errors.push(TRANSPORT, text);
            }
        }
        let message = Name::new(message);
        match level {
            RDKafkaLogLevel::Emerg | RDKafkaLogLevel::Alert | RDKafkaLogLevel::Critical | RDKafkaLogLevel::Error => {
                tracing::error!(target: "librdkafka", "{facility}: {message}");
            }
            RDKafkaLogLevel::Warning => tracing::warn!(target: "librdkafka", "{facility}: {message}"),
            RDKafkaLogLevel::Notice | RDKafkaLogLevel::Info => {
                tracing::info!(target: "librdkafka", "{facility}: {message}");
            }
            RDKafkaLogLevel::Debug => tracing::debug!(target: "librdkafka", "{facility}: {message}"),
        }
    }

    fn error(&self, error: KafkaError, reason: &str) {
        let code = error.rdkafka_error_code().map_or(0, |code| code as i32);
        // The end of a partition also arrives here, after each new record.
        if code == PARTITION_EOF || self.resolver.is_closing() {
            return;
        }
        if self.errors.push(code, reason) {
            tracing::warn!(target: "librdkafka", "error {code}: {}", Name::new(reason));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_end_of_a_partition_is_no_error() {
        let context = Context { errors: ClientErrors::default(), resolver: Resolver::default() };
        let eof = rdkafka::types::RDKafkaErrorCode::PartitionEOF;
        context.error(KafkaError::Global(eof), "Fetch from broker 1 reached end of partition");
        assert_eq!(context.errors.newest(Duration::from_secs(60)), None);
    }

    #[test]
    fn a_long_backoff_and_lagtops_own_properties_are_accepted() {
        let properties =
            properties::parse("reconnect.backoff.ms=60000;lagtop.client=librdkafka;request.timeout.ms=900000");
        Client::connect_without_group(&properties).unwrap();
    }
}
