//! Translates the properties of the Java client into those of librdkafka.
//!
//! What would change how lagtop connects and has no equivalent is an error. What is left out, because lagtop has no use
//! for it (`acks`, deserializers), is listed.

use super::java_properties::Entry;
use super::names::{is_about_security, is_java, is_misspelling, is_printable, java_names};
use super::translation::{Overrides, Translation};
use super::{java_login, java_tls};
use crate::cli::error::UsageError;
use crate::cli::property::canonical;
use crate::input::kafka::is_known_property;
use crate::model::nearest::did_you_mean;

const SERVERS: &str = "bootstrap.servers";
const PROTOCOL: &str = "security.protocol";

/// Times in milliseconds that both clients have, with the least and the most that librdkafka accepts.
const TIMES: [(&str, u64, u64); 4] = [
    ("request.timeout.ms", 10, 900_000),
    ("socket.connection.setup.timeout.ms", 1000, i32::MAX as u64),
    ("reconnect.backoff.ms", 0, 3_600_000),
    ("reconnect.backoff.max.ms", 0, 3_600_000),
];

/// Properties without which the connection would be another one, and what to do instead. One of Kafka's own classes is
/// what lagtop does anyway.
const WITHOUT_EQUIVALENT: &[(&str, &str)] = &[
    ("bootstrap.controllers", "name brokers in bootstrap.servers: controllers know no groups"),
    ("sasl.client.callback.handler.class", BY_COMMAND),
    ("sasl.login.callback.handler.class", BY_COMMAND),
    ("sasl.login.class", "it is Java code"),
    ("sasl.oauthbearer.assertion.file", CLIENT_ASSERTION),
    ("sasl.oauthbearer.assertion.private.key.file", CLIENT_ASSERTION),
    ("sasl.oauthbearer.jwt.retriever.class", BY_COMMAND),
    ("ssl.engine.factory.class", "it is Java code"),
];
const BY_COMMAND: &str = "--token-command can get a token from another program";
const CLIENT_ASSERTION: &str = "it sends an assertion only for the grant of JwtBearerJwtRetriever, and not in place of a \
                                client secret. --token-command can get a token from another program";

pub(super) fn translate(file: &mut Translation<'_>, overrides: Overrides<'_>) -> Result<(), UsageError> {
    if let Some(entry) = file.take(SERVERS)? {
        let servers: Vec<_> = entry.value.split(',').map(str::trim).filter(|server| !server.is_empty()).collect();
        file.put(SERVERS, servers.join(","), &entry);
    }
    // Java refuses an empty protocol. It does not mean plaintext.
    if let Some(entry) = file.take_even_empty(PROTOCOL)? {
        file.put(PROTOCOL, entry.value.as_str(), &entry);
    }
    for key in ["client.id", "client.rack"] {
        file.rename(key, key)?;
    }
    for (key, least, most) in TIMES {
        let Some(entry) = file.take(key)? else { continue };
        let time: u64 = entry.value.parse().map_err(|_| file.error(&entry, "write a number of milliseconds"))?;
        // Java accepts a longest backoff below the first one.
        let first = file.get("reconnect.backoff.ms").and_then(|first| first.parse().ok());
        file.put(key, time.clamp(first.unwrap_or(least), most).to_string(), &entry);
    }
    let default = if overrides.by_token { "SASL_SSL" } else { "PLAINTEXT" };
    let protocol = overrides.protocol.or(file.get(PROTOCOL)).unwrap_or(default).to_uppercase();
    if !protocol.starts_with("SASL") {
        file.ignore_all(|key| key.starts_with("sasl."));
    } else if overrides.by_token {
        java_login::extensions_only(file)?;
    } else {
        java_login::translate(file)?;
    }
    if protocol.ends_with("SSL") {
        java_tls::translate(file, overrides)?;
    } else {
        file.ignore_all(|key| key.starts_with("ssl."));
    }
    std::mem::take(&mut file.entries).values().try_for_each(|entry| remaining(file, entry))
}

fn remaining(file: &mut Translation<'_>, entry: &Entry) -> Result<(), UsageError> {
    let (key, value) = (entry.key.as_str(), entry.value.trim());
    if let Some((_, instead)) = WITHOUT_EQUIVALENT.iter().find(|(name, _)| *name == key)
        && !value.is_empty()
        && !value.starts_with("org.apache.kafka.")
    {
        return Err(file.error(entry, format!("lagtop has no equivalent: {instead}")));
    }
    if is_java(key) || !is_printable(key, value) {
        file.ignore(entry);
        return Ok(());
    }
    if (is_about_security(key) || canonical(key) == SERVERS) && is_known_property(key) {
        if file.get(canonical(key)).is_some_and(|java| java != value) {
            return Err(file.error(entry, "it contradicts the Java client's setting in this file; remove one of them"));
        }
        file.check(entry)?;
        file.put(canonical(key), value, entry);
        return Ok(());
    }
    // Java ignores a misspelt name, and then connects in plaintext or fails without saying why.
    let similar = java_names().filter(|name| is_about_security(name) && is_misspelling(name, key));
    let suggestion = did_you_mean(key, similar);
    if !suggestion.is_empty() {
        let error = file.error(entry, format!("the Java client has no such property{suggestion}"));
        if suggestion.contains(PROTOCOL) && file.get(PROTOCOL).is_none() {
            return Err(error);
        }
        file.client.warnings.push(error.to_string());
    }
    file.ignore(entry);
    Ok(())
}
