//! Client properties and where they come from. Any value may be a secret, so none can be printed by accident.

pub(super) mod joined;

use std::path::{Path, PathBuf};

use secrecy::SecretString;

/// Parts of the names of properties whose values are secret.
const SECRET_NAMES: [&str; 10] = [
    "password",
    "secret",
    "passphrase",
    "key.pem",
    "keystore.key",
    "private.key",
    "jaas.config",
    "user.info",
    "oauthbearer.config",
    "oauthbearer.token",
];

/// Whether the value of a property must not be shown.
pub(super) fn is_secret(property: &str) -> bool {
    property != "sasl.oauthbearer.token.endpoint.url" && SECRET_NAMES.iter().any(|part| property.contains(part))
}

/// Whether a part of a secret's value is surely the name of an environment variable, which an error may repeat.
pub(super) fn is_conventional_variable(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit() || byte == b'_')
}

/// The names in a shell's `$NAME` and `${NAME}`, in Spring's `${NAME:default}`, and in a config provider's `${env:NAME}`.
/// The last two look alike, so both of their parts count.
pub(super) fn referenced_names(text: &str) -> impl Iterator<Item = &str> {
    let names = text.split('$').skip(1).flat_map(|rest| match rest.strip_prefix('{') {
        Some(braced) => braced.split('}').take(1).flat_map(|inner| inner.split(':')).collect::<Vec<_>>(),
        None => rest.split(|c: char| !c.is_ascii_alphanumeric() && c != '_').take(1).collect(),
    });
    names.filter(|name| !name.is_empty())
}

/// Whether a text has the form of a librdkafka property's name.
pub(super) fn is_property_name(name: &str) -> bool {
    !name.is_empty()
        && name.bytes().all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"._".contains(&byte))
}

/// A name that ends with `.` stands for all properties that begin with it.
pub(super) fn is_one_of(names: &[&str], key: &str) -> bool {
    names.iter().any(|name| key == *name || name.ends_with('.') && key.starts_with(name))
}

/// librdkafka has two names for some properties. With one for each, a layer can replace what is below it.
pub(super) fn canonical(key: &str) -> &str {
    match key {
        "metadata.broker.list" => "bootstrap.servers",
        "sasl.mechanisms" => "sasl.mechanism",
        key => key,
    }
}

/// A property of librdkafka.
#[derive(Debug, Clone)]
pub(super) struct Property {
    pub key: String,
    pub value: PropertyValue,
    /// The flag, the variable, or the file and line.
    pub origin: String,
}

#[derive(Debug, Clone)]
pub(super) enum PropertyValue {
    /// The value itself, even if it begins with `@`.
    Literal(SecretString),
    /// `@FILE`, `env:NAME`, `prompt`, `text:VALUE`, or the value itself.
    Reference(SecretString),
    /// Why there is no value. This is an error only if the property is used.
    Unavailable(String),
}

impl Property {
    pub(super) fn literal(key: &str, value: impl Into<SecretString>, origin: &str) -> Self {
        Self { key: key.to_owned(), value: PropertyValue::Literal(value.into()), origin: origin.to_owned() }
    }

    pub(super) fn reference(key: &str, value: impl Into<SecretString>, origin: &str) -> Self {
        Self { key: key.to_owned(), value: PropertyValue::Reference(value.into()), origin: origin.to_owned() }
    }
}

/// Another client's file that says how to connect.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ClientFile {
    /// `--command-config`: the Java client's properties, or librdkafka's.
    Any(PathBuf),
    /// `-F`: as kcat reads it.
    Kcat(PathBuf),
}

impl ClientFile {
    pub(super) fn path(&self) -> &Path {
        match self {
            Self::Any(path) | Self::Kcat(path) => path,
        }
    }
}

/// What the environment, a profile or the rest of the configuration file says about the connection.
#[derive(Debug, Clone, Default)]
pub struct ConnectionLayer {
    pub(super) servers: Option<Property>,
    pub(super) properties: Vec<Property>,
    pub(super) file: Option<ClientFile>,
    /// Why the path of `file` is not known. This is an error only if the file is used.
    pub(super) file_error: Option<String>,
}

/// Which client polls the cluster.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, clap::ValueEnum)]
pub(super) enum KafkaClient {
    /// lagtop's own, which batches requests, unless a setting needs librdkafka.
    #[default]
    Auto,
    /// Always librdkafka, which asks for one group at a time.
    Librdkafka,
}
