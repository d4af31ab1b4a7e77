//! The properties that Spring Boot gives a consumer, and the settings that lagtop refuses to guess about.

use std::collections::BTreeMap;
use std::path::Path;

use super::documents::{Setting, canonical};
use super::environment::Environment;
use super::error::SpringError;
use crate::cli::client_files::consumer;
use crate::cli::client_files::names::{is_about_security, java_names};
use crate::cli::property::is_secret;

const COMMON: &str = "spring.kafka.";
const SERVERS: &str = "bootstrap.servers";

/// Spring's names, and the Java client's. Raw `properties.*` override these.
const NAMES: &[(&str, &str)] = &[
    ("application-id", "group.id"),
    ("group-id", "group.id"),
    ("auto-offset-reset", "auto.offset.reset"),
    ("isolation-level", "isolation.level"),
    ("ssl.key-password", "ssl.key.password"),
    ("ssl.key-store-certificate-chain", "ssl.keystore.certificate.chain"),
    ("ssl.key-store-key", "ssl.keystore.key"),
    ("ssl.key-store-location", "ssl.keystore.location"),
    ("ssl.key-store-password", "ssl.keystore.password"),
    ("ssl.trust-store-certificates", "ssl.truststore.certificates"),
    ("ssl.trust-store-location", "ssl.truststore.location"),
    ("ssl.trust-store-password", "ssl.truststore.password"),
];
/// Spring Boot 3.5 sets these last, over any raw property.
const CONNECTION_DETAILS: [(&str, &str); 2] =
    [("bootstrap-servers", SERVERS), ("security.protocol", "security.protocol")];

/// Settings that bring in others, or that have their own way to a certificate or a login.
const REFUSED: [&str; 13] = [
    "spring.application.json",
    "spring.cloud.config.uri",
    "spring.cloud.stream.kafka.binder.brokers",
    "spring.cloud.stream.kafka.binder.configuration.security.protocol",
    "spring.cloud.stream.kafka.streams.binder.brokers",
    "spring.config.additional-location",
    "spring.config.import",
    "spring.config.location",
    "spring.config.name",
    "spring.kafka.consumer.ssl.bundle",
    "spring.kafka.jaas.enabled",
    "spring.kafka.ssl.bundle",
    "spring.kafka.streams.ssl.bundle",
];

/// Settings by the Java client's names.
pub(super) type Bound = BTreeMap<String, Setting>;

pub(super) fn is_connection(key: &str) -> bool {
    key == SERVERS || is_about_security(key)
}

/// Fails if something could change the connection that [`bind`] does not read.
pub(super) fn check(environment: &Environment<'_>) -> Result<(), SpringError> {
    let is_on = |setting: &Setting| {
        !environment.resolve(setting).is_ok_and(|it| ["", "false"].contains(&&*it.value.trim().to_lowercase()))
    };
    let by_name = REFUSED.into_iter().find_map(|name| Some((environment.raw(name).filter(is_on)?, name)));
    let of_binder = environment.below("spring.cloud.stream.").find_map(|(name, setting)| {
        let connects =
            ["broker", "bootstrap", "security.", "sasl.", "ssl.", "jaas."].iter().any(|it| name.contains(it));
        (name.contains("kafka.") && connects).then(|| (setting.clone(), "the binder of spring.cloud.stream"))
    });
    let of_jvm = ["JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"].into_iter().find_map(|name| {
        let connects = |options: &Setting| {
            ["kafka", "profiles", "config", "cloud"].iter().any(|it| options.value.contains(&format!("-Dspring.{it}")))
        };
        Some((environment.variable(name).filter(connects)?, "-Dspring.*"))
    });
    by_name
        .or(of_binder)
        .or(of_jvm)
        .map_or(Ok(()), |(setting, what)| Err(SpringError::Refused { origin: setting.origin(), what }))
}

/// The properties of the application's consumer, with their placeholders. Another client stands in only as a whole, so
/// that its password goes to no other cluster than its own.
pub(super) fn bind(environment: &Environment<'_>) -> Bound {
    let has = |client: &str| environment.below(&format!("{COMMON}{client}.")).next().is_some();
    let reader = of_client(if has("streams") && !has("consumer") { "streams" } else { "consumer" }, environment);
    if reader.keys().any(|key| is_connection(key)) && (reader.contains_key(SERVERS) || has("consumer")) {
        return reader;
    }
    let mut others = ["streams", "admin", "producer"].into_iter().map(|client| of_client(client, environment));
    others.find(|other| other.contains_key(SERVERS)).unwrap_or(reader)
}

fn of_client(client: &str, environment: &Environment<'_>) -> Bound {
    let scopes = [COMMON.to_owned(), format!("{COMMON}{client}.")];
    let named = |scope: &str, (name, key): &(&str, &str)| {
        Some(((*key).to_owned(), environment.raw(&format!("{scope}{name}"))?))
    };
    let mut bound = Bound::new();
    for scope in &scopes {
        bound.extend(NAMES.iter().filter_map(|names| named(scope, names)));
        // Any of Java's names may be in a variable. Those in the files may also be misspelt, which gets a warning later.
        let raw = format!("{scope}properties.");
        let mut keys: Vec<&str> = java_names().collect();
        keys.extend(environment.below(&raw).map(|(key, _)| key));
        keys.retain(|key| is_connection(key) || consumer::KEYS.contains(key));
        bound.extend(keys.into_iter().filter_map(|key| named(&raw, &(key, key))));
    }
    for scope in &scopes {
        bound.extend(CONNECTION_DETAILS.iter().filter_map(|names| named(scope, names)));
    }
    bound
}

/// The value as the Java client gets it. `folder` stands for the class path.
pub(super) fn resolve(
    key: &str,
    setting: &Setting,
    environment: &Environment<'_>,
    folder: &Path,
) -> Result<Setting, SpringError> {
    let mut setting = environment.resolve(setting)?;
    let value = setting.value.trim();
    let is_of_maven = !is_secret(key) && value.starts_with('@') || key == "sasl.jaas.config" && has_maven_token(value);
    let is_encrypted = ["{cipher}", "ENC("].iter().any(|mark| value.contains(mark));
    if is_of_maven || is_encrypted {
        let what = if is_encrypted { "an encrypted value" } else { "Maven's @…@" };
        return Err(SpringError::Refused { origin: setting.origin(), what });
    }
    if key.ends_with("store.location") {
        setting.value = match value.strip_prefix("classpath:") {
            Some(resource) => folder.join(resource.trim_start_matches('/')).display().to_string(),
            None => value.trim_start_matches("file:").to_owned(),
        };
    } else if key == "isolation.level" {
        // It is an enum in Spring, so READ_COMMITTED and read-committed are the same.
        setting.value = canonical(value).replace("read", "read_");
    }
    Ok(setting)
}

/// Whether an option of a login module is `"@kafka.user@"` or the like.
fn has_maven_token(module: &str) -> bool {
    module.split(['"', '\'']).any(|part| part.starts_with('@') && part.ends_with('@') && part.contains('.'))
}
