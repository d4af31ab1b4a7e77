//! The properties that Spring Boot gives a consumer.

use std::collections::BTreeMap;
use std::path::Path;

use super::documents::{Setting, canonical};
use super::environment::Environment;
use super::error::SpringError;
use crate::cli::client_files::consumer;
use crate::cli::client_files::names::{is_about_security, java_names};

const COMMON: &str = "spring.kafka.";
pub(super) const SERVERS: &str = "bootstrap.servers";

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

/// Settings by the Java client's names.
pub(super) type Bound = BTreeMap<String, Setting>;

pub(super) fn is_connection(key: &str) -> bool {
    key == SERVERS || is_about_security(key)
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
