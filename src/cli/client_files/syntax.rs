//! Tells the kinds of client files apart, and reads their entries.

use encoding_rs::Encoding;

use super::java_properties::{self, Entry, Malformed};
use super::names::java_names;
use super::{java_log, kcat};
use crate::cli::property::is_one_of;
use crate::cli::property::joined::{JOINED, inner_names};
use crate::support::text_file::decode_lossy;

/// Real files are far shorter, also with certificates in them.
pub(super) const MAX_FILE_BYTES: u64 = 1 << 20;

/// Looks up an environment variable.
pub(super) type Variables<'a> = &'a dyn Fn(&str) -> Option<String>;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Dialect {
    Java,
    Librdkafka,
}

/// Properties that only one of the two clients has.
const OF_LIBRDKAFKA: &[&str] = &[
    "enable.ssl.certificate.verification",
    "metadata.broker.list",
    "sasl.mechanisms",
    "sasl.oauthbearer.client.secret",
    "sasl.oauthbearer.method",
    "sasl.password",
    "sasl.username",
    "ssl.ca.",
    "ssl.certificate.",
    "ssl.key.location",
    "ssl.key.pem",
];
const OF_JAVA: &[&str] = &[
    "sasl.jaas.config",
    "sasl.login.",
    "ssl.truststore.",
    "ssl.keystore.type",
    "ssl.keystore.key",
    "config.providers",
    "spring.",
];

/// Lines that mark the YAML file of another tool, and what to write instead. The first match counts.
const YAML: &[(&[&str], &str)] = &[
    (
        &["kafka_api:", "rpk:"],
        "this is rpk's YAML, and lagtop reads properties. Write bootstrap.servers (from kafka_api.brokers), \
         security.protocol, sasl.mechanism, sasl.username (sasl.user), sasl.password, ssl.ca.location (tls.ca_file)",
    ),
    (
        &["clusters:"],
        "this is kaf's YAML, and lagtop reads properties. Write bootstrap.servers (from brokers), \
         security.protocol, sasl.mechanism, sasl.username, sasl.password (all under SASL), ssl.ca.location (TLS.cafile)",
    ),
    (
        &["contexts:"],
        "this is kafkactl's YAML, and lagtop reads properties. Write bootstrap.servers (from brokers), \
         security.protocol, sasl.mechanism, sasl.username, sasl.password (all under sasl), ssl.ca.location (tls.ca)",
    ),
];

/// The file as text, with line feeds.
pub(super) fn text(bytes: &[u8]) -> String {
    decode_lossy(bytes).replace("\r\n", "\n").replace('\r', "\n")
}

/// The entries in the order of the file. `default` is the dialect of a file that both clients could read.
pub(super) fn read(bytes: &[u8], default: Dialect) -> Result<(Vec<Entry>, Dialect), Malformed> {
    // Java reads ISO 8859-1, so only a byte-order mark can name another encoding.
    let decoded = Encoding::for_bom(bytes).and_then(|(encoding, mark_length)| {
        encoding.decode_without_bom_handling_and_without_replacement(&bytes[mark_length..])
    });
    let java = decoded.as_deref().map_or_else(|| java_properties::read(bytes), java_properties::read_text);
    let text = text(bytes);
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    for (marks, cause) in YAML {
        if let Some(index) = lines.iter().position(|line| marks.contains(line)) {
            return Err(Malformed { line: index + 1, cause });
        }
    }
    if let Some(entry) = java.iter().flatten().find(|entry| has_broken_pem(entry)) {
        let cause =
            "this PEM text continues on the next line: end each of its lines with a backslash, or name a PEM file";
        return Err(Malformed { line: entry.line, cause });
    }
    let has =
        |names| lines.iter().any(|line| is_one_of(names, line.split(['=', ':', ' ', '\t']).next().unwrap_or_default()));
    if !has(OF_JAVA) && (has(OF_LIBRDKAFKA) || default == Dialect::Librdkafka) {
        return Ok((kcat::read(&text)?, Dialect::Librdkafka));
    }
    let mut entries = java?;
    if java_log::is_logged(&entries) {
        return Ok((java_log::as_properties(entries)?, Dialect::Java));
    }
    // In a file for both clients, librdkafka reads its own keys without escapes.
    for entry in entries.iter_mut().filter(|entry| is_one_of(OF_LIBRDKAFKA, &entry.key)) {
        let line = lines.get(entry.line - 1).filter(|line| !line.ends_with('\\'));
        if let Some(raw) = line.and_then(|line| kcat::read(line).ok()?.pop()).filter(|raw| raw.key == entry.key) {
            entry.value = raw.value;
        }
    }
    Ok((entries, Dialect::Java))
}

/// Fails if a value has swallowed a property. Whether or not lagtop uses that value, the property would be lost, and
/// without `security.protocol` the connection would be in plaintext.
pub(super) fn check_lines(entries: &[Entry], is_spring: bool) -> Result<(), Malformed> {
    let of_librdkafka = OF_LIBRDKAFKA.iter().copied();
    let known: Vec<&str> = java_names().chain(of_librdkafka).filter(|name| name.contains('.')).collect();
    let is_property = |(name, separator): (&str, char)| match separator {
        _ if is_spring => separator != ' ' && name.contains("spring.kafka."),
        '=' => known.iter().any(|known| name.ends_with(known) || known.ends_with('.') && name.contains(known)),
        ':' => known.iter().any(|known| name.ends_with(known)),
        _ => false,
    };
    let is_joined = |Entry { key, value, .. }: &&Entry| {
        // These have options that are named like properties. A login module ends with a semicolon.
        let value = match key.trim_end_matches(']') {
            key if key.ends_with("jaas.config") => value.rsplit_once(';').map_or("", |(_, after)| after),
            "sasl.oauthbearer.config" | "sasl.oauthbearer.token.command" => "",
            key if key.ends_with("url") => value.split('?').next().unwrap_or_default(),
            _ => value,
        };
        let before_protocol = key.strip_suffix("security.protocol").unwrap_or_default();
        before_protocol.ends_with(char::is_alphanumeric) || inner_names(value).any(is_property)
    };
    entries.iter().find(is_joined).map_or(Ok(()), |entry| Err(Malformed { line: entry.line, cause: JOINED }))
}

fn has_broken_pem(entry: &Entry) -> bool {
    entry.key.contains("-----BEGIN")
        || entry.value.matches("-----BEGIN").count() > entry.value.matches("-----END").count()
}

/// Replaces each `${…}` for which `look_up` has a value.
pub(super) fn replace_placeholders<E>(
    text: &str,
    mut look_up: impl FnMut(&str) -> Result<Option<String>, E>,
) -> Result<String, E> {
    let (mut replaced, mut rest) = (String::new(), text);
    while let Some((before, (name, after))) =
        rest.split_once("${").and_then(|(before, open)| Some((before, open.split_once('}')?)))
    {
        replaced += before;
        replaced += &look_up(name)?.unwrap_or_else(|| format!("${{{name}}}"));
        rest = after;
    }
    Ok(replaced + rest)
}
