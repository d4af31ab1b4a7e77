//! Spring Boot's `application.properties` or `application.yml`, as the properties that its consumers get.

use std::collections::BTreeMap;
use std::path::Path;

use super::java_properties::{Entry, Malformed};
use super::names::{is_about_security, is_java};
use super::spring_yaml;
use super::syntax::{MAX_FILE_BYTES, Variables, replace_placeholders};
use crate::model::name::safe;

const ACTIVE_PROFILE: &str = "SPRING_PROFILES_ACTIVE";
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

/// The entries about the connection, each with whether it is a raw property, and with the Java client's name. A later
/// one wins.
fn ranked(entries: &[Entry]) -> Result<Vec<(bool, &str, &Entry)>, Malformed> {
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
    Ok(ranked.into_iter().map(|((_, is_raw), key, entry)| (is_raw, key, entry)).collect())
}

/// The entries about the connection; a later one wins. `folder` stands for the class path.
pub(super) fn translate(entries: &[Entry], folder: &Path, variables: Variables<'_>) -> Result<Vec<Entry>, Malformed> {
    let resolved = ranked(entries)?.into_iter().map(|(is_raw, key, entry)| {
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

/// The connection of a YAML file. Spring's own variable chooses among its profiles. Without that, they must agree: the
/// profile that a file itself activates is mostly that of a developer's laptop.
pub(super) fn translate_yaml(text: &str, folder: &Path, variables: Variables<'_>) -> Result<Vec<Entry>, String> {
    let documents = spring_yaml::read(text).map_err(|error| error.to_string())?;
    let malformed = |Malformed { line, cause }| format!("line {line}: {cause}");
    let mut by_profile = spring_yaml::by_profile(&documents);
    let names = || documents.iter().filter_map(|it| it.profile.as_deref()).map(safe).collect::<Vec<_>>().join(", ");
    if let Some(active) = variables(ACTIVE_PROFILE).filter(|active| !active.is_empty() && by_profile.len() > 1) {
        let is_active = |profile: Option<&str>| profile.unwrap_or("default").split(',').any(|it| it.trim() == active);
        let entries = by_profile.iter().find(|(profile, _)| is_active(**profile)).map(|(_, entries)| entries);
        let entries = entries.ok_or_else(|| format!("{ACTIVE_PROFILE} names none of its profiles: {}", names()))?;
        return translate(entries, folder, variables).map_err(malformed);
    }
    // Placeholders stay as they are, so that a variable of another profile need not be set.
    let connection = |entries: &Vec<Entry>| -> Result<BTreeMap<String, String>, Malformed> {
        Ok(ranked(entries)?.into_iter().map(|(_, key, entry)| (key.to_owned(), entry.value.clone())).collect())
    };
    // A file may leave the whole connection to its profiles.
    by_profile.retain(|_, entries| connection(entries).map_or(true, |it| !it.is_empty()));
    let connections = by_profile.values().map(connection).collect::<Result<Vec<_>, _>>().map_err(malformed)?;
    let differs = |key: &&String| connections.iter().any(|other| other.get(*key) != connections[0].get(*key));
    if let Some(key) = connections.iter().flat_map(BTreeMap::keys).find(differs) {
        let all: Vec<_> = by_profile.keys().map(|profile| safe(profile.unwrap_or("default"))).collect();
        let key = if is_java(key) { key } else { "the connection" };
        return Err(format!(
            "its profiles disagree about {key}: {}. Choose one with {ACTIVE_PROFILE}=NAME",
            all.join(", ")
        ));
    }
    let entries = by_profile.into_values().next().ok_or("it has no spring.kafka.bootstrap-servers, TLS or login")?;
    translate(&entries, folder, variables).map_err(malformed)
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
