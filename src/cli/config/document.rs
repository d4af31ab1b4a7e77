//! Reads values from the parsed configuration file. Errors name file, line and key, and repeat no secret.

use std::fmt::Display;
use std::path::Path;

use serde::Deserialize;
use toml::Spanned;
use toml::de::{DeTable, DeValue};

use super::keys::{COMMAND_CONFIG, Key, Kind};
use super::tables::Tables;
use super::variables::{Environment, expand};
use crate::cli::error::UsageError;
use crate::cli::input::{expand_home, locate, locate_property};
use crate::cli::property::{ConnectionLayer, Property, PropertyValue, is_secret};
use crate::cli::secret_variables::SecretVariables;
use crate::model::name::safe;
use crate::model::nearest::did_you_mean;
use crate::session::state_file;

pub(super) type Value<'a> = Spanned<DeValue<'a>>;

pub(super) struct Document<'a> {
    pub text: &'a str,
    pub path: String,
    pub environment: Environment<'a>,
}

/// The value of a key, as arguments for its flag.
#[derive(Debug, Clone)]
pub(in crate::cli) enum Arguments {
    Ready(Vec<String>),
    /// Which variable is missing. This is an error only for a command that uses the key.
    Unavailable(String),
}

impl<'a> Document<'a> {
    pub(super) fn parse(&self) -> Result<DeTable<'a>, UsageError> {
        DeTable::parse(self.text).map(Spanned::into_inner).map_err(|error| self.toml_error(&error))
    }

    /// File and line of a byte offset.
    pub(super) fn origin(&self, offset: usize) -> String {
        let line = 1 + self.text.bytes().take(offset).filter(|byte| *byte == b'\n').count();
        format!("{}, line {line}", self.path)
    }

    pub(super) fn error<T>(&self, at: &Spanned<T>, cause: impl Display) -> UsageError {
        UsageError::Other(format!("{}: {}", self.origin(at.span().start), safe(&with_suggestion(&cause.to_string()))))
    }

    fn toml_error(&self, error: &toml::de::Error) -> UsageError {
        let origin = self.origin(error.span().map_or(0, |span| span.start));
        UsageError::Other(format!("{origin}: {}", describe(error, self.text)))
    }

    pub(super) fn arguments(&self, key: &Key, value: &Value<'_>) -> Result<Arguments, UsageError> {
        let mistyped = |value| self.error(value, format!("{}: expected {}", key.name, key.expected));
        let items = match (key.kind, value.get_ref()) {
            (Kind::List, DeValue::Array(items)) => &items[..],
            (Kind::List, _) => return Err(mistyped(value)),
            _ => std::slice::from_ref(value),
        };
        let mut arguments = Vec::new();
        for item in items {
            let error = |cause: &dyn Display| self.error(item, format!("{}: {cause}", key.name));
            let text = match (key.kind, plain(item)) {
                (Kind::Switch, toml::Value::Boolean(switch)) => switch.to_string(),
                (Kind::Count, toml::Value::Integer(count)) => count.to_string(),
                (kind, toml::Value::String(text)) if kind != Kind::Switch => {
                    match expand(&text, false, self.environment) {
                        Ok(text) if kind == Kind::Path && (key.name, &*text) != ("state", state_file::OFF) => {
                            expand_home(&locate(&text, self.folder())).display().to_string()
                        }
                        Ok(text) => text,
                        Err(cause) => return Ok(Arguments::Unavailable(error(&cause).to_string())),
                    }
                }
                _ => return Err(mistyped(item)),
            };
            (key.check)(&text).map_err(|cause| error(&cause))?;
            arguments.push(text);
        }
        Ok(Arguments::Ready(arguments))
    }

    /// Adds the entries of `[properties]`. In TOML, `ssl.ca.location = "…"` is a table in a table.
    pub(super) fn add_properties(
        &self,
        key: &str,
        value: &Value<'_>,
        layer: &mut ConnectionLayer,
    ) -> Result<(), UsageError> {
        let text = match value.get_ref() {
            DeValue::Table(table) => {
                let prefix = if key.is_empty() { String::new() } else { format!("{key}.") };
                return table.iter().try_for_each(|(name, value)| {
                    self.add_properties(&format!("{prefix}{}", name.get_ref()), value, layer)
                });
            }
            _ if key.is_empty() => return Err(self.error(value, "properties: write a table: [properties]")),
            DeValue::String(text) => text.to_string(),
            DeValue::Integer(_) | DeValue::Boolean(_) => plain(value).to_string(),
            _ => return Err(self.error(value, format!("{key}: write \"VALUE\", \"@FILE\" or \"env:NAME\""))),
        };
        let expanded = match expand(&text, is_secret(key), self.environment) {
            Ok(text) => {
                let of_file = text.strip_prefix('@').map(|file| format!("@{}", locate(file, self.folder())));
                PropertyValue::Reference(of_file.unwrap_or_else(|| locate_property(key, &text, self.folder())).into())
            }
            Err(cause) => PropertyValue::Unavailable(self.error(value, format!("{key}: {cause}")).to_string()),
        };
        layer.properties.push(Property {
            key: key.to_owned(),
            value: expanded,
            origin: self.origin(value.span().start),
        });
        Ok(())
    }

    /// Adds what the top of the file or a profile says about secrets. This cannot fail, because it may not be in use.
    pub(super) fn add_secret_variables(&self, section: &DeTable<'_>, secrets: &mut SecretVariables) {
        let mut open = Vec::from_iter(section.get("properties").map(|table| (String::new(), table)));
        while let Some((key, value)) = open.pop() {
            match value.get_ref() {
                DeValue::String(written) => secrets.add_property(key.trim_start_matches('.'), written),
                DeValue::Table(table) => {
                    open.extend(table.iter().map(|(name, value)| (format!("{key}.{}", name.get_ref()), value)));
                }
                _ => {}
            }
        }
        let file = section.get(COMMAND_CONFIG.name).map(|written| self.arguments(&COMMAND_CONFIG, written));
        if let Some(Ok(Arguments::Ready(path))) = file {
            secrets.client_files.push(path.concat().into());
        }
    }

    fn folder(&self) -> &Path {
        Path::new(&self.path).parent().unwrap_or(Path::new(""))
    }

    pub(super) fn tables(&self, section: &DeTable<'_>) -> Result<Tables, UsageError> {
        let mut tables = DeTable::new();
        for (key, value) in section.iter().filter(|(key, _)| Tables::NAMES.contains(&key.get_ref().as_ref())) {
            let mut value = value.clone();
            self.expand_all(&mut value)?;
            tables.insert(key.clone(), value);
        }
        Tables::deserialize(toml::Deserializer::from(Spanned::new(0..0, tables)))
            .map_err(|error| self.toml_error(&error))
    }

    fn expand_all(&self, value: &mut Value<'_>) -> Result<(), UsageError> {
        let at = Spanned::new(value.span(), ());
        match value.get_mut() {
            DeValue::String(text) => {
                let expanded = expand(text, false, self.environment);
                *text = expanded.map_err(|cause| self.error(&at, cause))?.into();
                Ok(())
            }
            DeValue::Array(list) => list.iter_mut().try_for_each(|value| self.expand_all(value)),
            DeValue::Table(table) => table.iter_mut().try_for_each(|(_, value)| self.expand_all(value)),
            _ => Ok(()),
        }
    }
}

/// The value as it is written, without positions.
pub(super) fn plain(value: &Value<'_>) -> toml::Value {
    match value.get_ref() {
        DeValue::String(text) => text.clone().into_owned().into(),
        DeValue::Boolean(switch) => (*switch).into(),
        DeValue::Array(list) => toml::Value::Array(list.iter().map(plain).collect()),
        DeValue::Table(table) => {
            let pairs = table.iter().map(|(key, value)| (key.get_ref().clone().into_owned(), plain(value)));
            toml::Value::Table(pairs.collect())
        }
        DeValue::Integer(number) => {
            i64::from_str_radix(number.as_str(), number.radix()).map_or_else(|_| number.as_str().into(), Into::into)
        }
        DeValue::Float(number) => number.as_str().into(),
        DeValue::Datetime(time) => time.to_string().into(),
    }
}

/// The message. If it is about an unknown key that looks like a known one, it suggests that one.
fn with_suggestion(message: &str) -> String {
    let mut names = message.split('`').skip(1).step_by(2);
    let (Some(typed), true) = (names.next(), message.starts_with("unknown key")) else { return message.to_owned() };
    let known = format!("`{typed}`");
    message.replacen(&known, &(known.clone() + &did_you_mean(typed, names)), 1)
}

/// The key, the cause and the remedy. Leaves out the text around the error, which may hold secrets.
fn describe(error: &toml::de::Error, text: &str) -> String {
    let words = [("unknown field", "unknown key"), ("missing field", "missing key")];
    let message = words.iter().fold(error.message().to_owned(), |message, (from, to)| message.replacen(from, to, 1));
    let message = with_suggestion(&message);
    let alone = {
        let mut error = error.clone();
        error.set_input(None);
        error.to_string()
    };
    // For an error in a value, the parser knows the path of keys. For an error in the syntax, the key is in the line.
    let syntax = !message.starts_with("unknown key");
    let path = alone.trim_end().rsplit_once("\nin `").map(|(_, path)| path.trim_end_matches('`').to_owned());
    let of_line = || {
        let start = error.span()?.start;
        let line_start = text.get(..start)?.rfind('\n').map_or(0, |end| end + 1);
        let key = text.get(line_start..)?.lines().next()?.split_once('=')?.0.trim();
        let bare = |c: char| c.is_ascii_alphanumeric() || "-_.\"".contains(c);
        (!key.is_empty() && key.chars().all(bare)).then(|| key.to_owned())
    };
    let unquoted = message.starts_with("string values must be quoted");
    let message = if unquoted { "put text in quotes: key = \"text\"".to_owned() } else { message };
    match path.or_else(|| of_line().filter(|_| syntax)) {
        Some(key) => safe(&format!("{key}: {message}")).into_owned(),
        None => safe(&message).into_owned(),
    }
}
