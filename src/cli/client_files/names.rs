//! The names of client properties.

use crate::cli::property::is_property_name;

/// Every property of Kafka's admin client, consumer and producer. A test compares the list with their `ConfigDef`s.
const JAVA: &str = include_str!("java_names.txt");

pub(super) fn java_names() -> impl Iterator<Item = &'static str> {
    JAVA.lines()
}

pub(super) fn is_java(key: &str) -> bool {
    java_names().any(|name| name == key)
}

pub(super) fn is_about_security(key: &str) -> bool {
    is_one_of(&["sasl.", "security.", "ssl.", "enable.ssl.", "enable.sasl.", "https."], key)
}

/// Whether a key is surely a name, and not a stray line of a private key or a password.
pub(super) fn is_printable(key: &str, value: &str) -> bool {
    is_java(key) || is_property_name(key) && key.contains('.') && !value.is_empty()
}

/// A name that ends with `.` stands for all properties that begin with it.
pub(super) fn is_one_of(names: &[&str], key: &str) -> bool {
    names.iter().any(|name| key == *name || name.ends_with('.') && key.starts_with(name))
}
