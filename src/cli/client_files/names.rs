//! The names of client properties.

use crate::cli::property::joined::runs_into_secret;
use crate::cli::property::{is_one_of, is_property_name};
use crate::input::kafka::is_known_property;

/// Every property of Kafka's admin client, consumer and producer. A test compares the list with their `ConfigDef`s.
const JAVA: &str = include_str!("java_names.txt");

/// How the names of other tools begin that often share a file with those.
const OTHER_FAMILIES: [&str; 9] =
    ["admin", "basic", "bearer", "confluent", "consumer", "lagtop", "producer", "schema", "topic"];

pub(super) fn java_names() -> impl Iterator<Item = &'static str> {
    JAVA.lines()
}

pub(super) fn is_java(key: &str) -> bool {
    java_names().any(|name| name == key)
}

pub(super) fn is_about_security(key: &str) -> bool {
    is_one_of(&["sasl.", "security.", "ssl.", "enable.ssl.", "enable.sasl.", "https."], key)
}

/// Whether a key is surely a name, and not a stray line of a private key or a password: it is known, or like a known one.
pub(super) fn is_printable(key: &str, value: &str) -> bool {
    let is_like_known = |(first, _): (&str, &str)| {
        OTHER_FAMILIES.contains(&first)
            || java_names().any(|name| name.split('.').next() == Some(first))
            || java_names().any(|name| is_misspelling(name, key))
    };
    let is_name = is_property_name(key) && !value.is_empty() && !runs_into_secret(key);
    is_java(key) || is_name && (key.split_once('.').is_some_and(is_like_known) || is_known_property(key))
}

/// What stands before a whole name is no typing error. It may be the end of a wrapped password.
pub(super) fn is_misspelling(name: &str, key: &str) -> bool {
    !key.ends_with(name) && name.len().abs_diff(key.len()) <= 2 && strsim::damerau_levenshtein(name, key) <= 2
}
