//! Spring Boot's `application.properties`, as the properties that its consumers get.

use std::path::Path;

use super::java_properties::{Entry, Malformed};
use super::names::is_about_security;
use super::syntax::{MAX_FILE_BYTES, Variables, replace_placeholders};

const PREFIX: &str = "spring.kafka.";
/// The most placeholders for one value. It ends a circle of them.
const MAX_PLACEHOLDERS: usize = 64;

/// Spring's names without dashes, and the Java client's.
const NAMES: &[(&str, &str)] = &[
    ("bootstrapservers", "bootstrap.servers"),
    ("security.protocol", "security.protocol"),
    ("ssl.keypassword", "ssl.key.password"),
    ("ssl.keystorecertificatechain", "ssl.keystore.certificate.chain"),
    ("ssl.keystorekey", "ssl.keystore.key"),
    ("ssl.keystorelocation", "ssl.keystore.location"),
    ("ssl.keystorepassword", "ssl.keystore.password"),
    ("ssl.truststorecertificates", "ssl.truststore.certificates"),
    ("ssl.truststorelocation", "ssl.truststore.location"),
    ("ssl.truststorepassword", "ssl.truststore.password"),
];

pub(super) fn is_spring(entries: &[Entry]) -> bool {
    let has_own_connection =
        entries.iter().any(|entry| ["bootstrap.servers", "security.protocol"].contains(&&*entry.key));
    !has_own_connection && entries.iter().any(|entry| entry.key.starts_with(PREFIX))
}

/// The entries about the connection; a later one wins. `folder` stands for the class path.
pub(super) fn translate(entries: &[Entry], folder: &Path, variables: Variables<'_>) -> Result<Vec<Entry>, Malformed> {
    let mut ranked = Vec::new();
    for entry in entries {
        let error = |cause| Malformed { line: entry.line, cause };
        if entry.key == "spring.config.activate.on-profile" {
            return Err(error(
                "this file has several Spring profiles: copy the one that you need to a file of its own",
            ));
        }
        let Some(name) = entry.key.strip_prefix(PREFIX) else { continue };
        // What only another client has is better than plaintext.
        let scopes = [("producer.", 0), ("admin.", 1), ("streams.", 2), ("consumer.", 4)];
        let of_client = scopes.iter().find_map(|(scope, rank)| Some((name.strip_prefix(scope)?, *rank)));
        let (name, rank) = of_client.unwrap_or((name, 3));
        let raw = name.strip_prefix("properties").map(|key| key.trim_matches(['.', '[', ']']));
        let relaxed = name.trim_end_matches("[0]").replace(['-', '_'], "").to_lowercase();
        if relaxed == "ssl.bundle" || relaxed == "jaas.enabled" && entry.value.trim() == "true" {
            return Err(error(
                "lagtop reads no SSL bundle and no spring.kafka.jaas: write spring.kafka.ssl.trust-store-location or spring.kafka.properties.sasl.jaas.config",
            ));
        }
        let key = raw.or_else(|| NAMES.iter().find(|(spring, _)| *spring == relaxed).map(|(_, java)| *java));
        if let Some(key) = key.filter(|key| is_about_security(key) || *key == "bootstrap.servers") {
            ranked.push(((rank, raw.is_some()), key, entry));
        }
    }
    ranked.sort_by_key(|(rank, ..)| *rank);
    let resolved = ranked.into_iter().map(|((_, is_raw), key, entry)| {
        let mut budget = MAX_PLACEHOLDERS;
        let mut value = resolve(entry, entries, variables, &mut budget)?;
        if !is_raw && key.ends_with("store.location") {
            value = match value.strip_prefix("classpath:") {
                Some(resource) => folder.join(resource.trim_start_matches('/')).display().to_string(),
                None => value.trim_start_matches("file:").to_owned(),
            };
        }
        Ok(Entry { key: key.to_owned(), value, line: entry.line })
    });
    resolved.collect()
}

/// The value with `${NAME}` and `${NAME:default}` taken from the environment, or else from the file.
fn resolve(
    entry: &Entry,
    entries: &[Entry],
    variables: Variables<'_>,
    budget: &mut usize,
) -> Result<String, Malformed> {
    let error = |cause| Malformed { line: entry.line, cause };
    let value = replace_placeholders(&entry.value, |placeholder| {
        *budget = budget.checked_sub(1).ok_or(error("the placeholders refer to each other in a circle"))?;
        let (name, default) =
            placeholder.split_once(':').map_or((placeholder, None), |(name, rest)| (name, Some(rest)));
        let variable = variables(name).or_else(|| variables(&name.replace(['.', '-'], "_").to_uppercase()));
        match (variable, entries.iter().rfind(|entry| entry.key == name), default) {
            (Some(value), ..) => Ok(Some(value)),
            (_, Some(other), _) => resolve(other, entries, variables, budget).map(Some),
            (.., Some(default)) => Ok(Some(default.to_owned())),
            _ => Err(error("a ${…} has no value: set its environment variable")),
        }
    })?;
    if value.len() as u64 > MAX_FILE_BYTES { Err(error("the value is larger than 1 MiB")) } else { Ok(value) }
}
