//! A client's file on its way to librdkafka's properties: the entries that are left, and the result so far.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::path::Path;

use secrecy::{ExposeSecret, SecretString};

use super::java_properties::Entry;
use super::names::is_printable;
use super::providers::Providers;
use super::syntax::Variables;
use crate::cli::error::UsageError;
use crate::cli::property::joined::{JOINED, may_hide_line};
use crate::cli::property::{Property, PropertyValue};
use crate::diagnosis::evidence::limits::rule_book::PropertiesFileGroup;
use crate::model::name::safe;

/// How a file says to connect. Of two properties with one name, the later one counts.
#[derive(Debug, Default)]
pub(in crate::cli) struct Client {
    pub properties: Vec<Property>,
    /// The properties that lagtop has no use for, by name or by line.
    pub unused: Vec<String>,
    pub warnings: Vec<String>,
    pub consumer: Option<Consumer>,
    /// Whether Kafka's own tools can read the file, too.
    pub is_java_properties: bool,
}

/// What the file says about its own group.
#[derive(Debug)]
pub(in crate::cli) struct Consumer {
    pub group: PropertiesFileGroup,
    /// Each setting that was understood, as `KEY = VALUE`, with its origin.
    pub lines: Vec<(String, String)>,
}

/// What the layers above say about the connection, whatever the file says.
#[derive(Clone, Copy, Default)]
#[allow(clippy::struct_excessive_bools)] // each is a flag of its own
pub(in crate::cli) struct Overrides<'a> {
    /// Whether they name the brokers, as `-b` does.
    pub servers: bool,
    /// `--token-command` replaces the file's login.
    pub by_token: bool,
    pub protocol: Option<&'a str>,
    /// Whether they name the authorities, and the client's certificate with its key.
    pub trust: bool,
    pub identity: bool,
}

pub(super) struct Translation<'a> {
    file: &'a str,
    /// Where a relative path is looked for, after the working directory.
    pub folder: &'a Path,
    providers: Providers<'a>,
    pub variables: Variables<'a>,
    pub entries: BTreeMap<String, Entry>,
    /// Where the keys come from, if that is not only this file.
    pub origins: BTreeMap<String, String>,
    pub client: Client,
}

impl<'a> Translation<'a> {
    pub(super) fn new(mut entries: Vec<Entry>, file: &'a str, folder: &'a Path, variables: Variables<'a>) -> Self {
        let providers = Providers::extract(&mut entries, variables);
        let entries = entries.into_iter().map(|entry| (entry.key.clone(), entry)).collect::<BTreeMap<_, _>>();
        Self { file, folder, providers, variables, entries, origins: BTreeMap::new(), client: Client::default() }
    }

    /// Removes an entry, and returns it as Java reads it: resolved and trimmed.
    pub(super) fn take_even_empty(&mut self, key: &str) -> Result<Option<Entry>, UsageError> {
        let Some(entry) = self.entries.remove(key) else { return Ok(None) };
        self.check(&entry)?;
        let value = self.providers.resolve(&entry.value).map_err(|cause| self.error(&entry, cause))?;
        let entry = Entry { value: value.trim_matches(|c| c <= ' ').to_owned(), ..entry };
        self.check(&entry)?;
        Ok(Some(entry))
    }

    /// Fails if the value is not safe to print.
    pub(super) fn check(&self, entry: &Entry) -> Result<(), UsageError> {
        if may_hide_line(&entry.key, &entry.value) { Err(self.error(entry, JOINED)) } else { Ok(()) }
    }

    /// The same, but an empty value counts as none.
    pub(super) fn take(&mut self, key: &str) -> Result<Option<Entry>, UsageError> {
        Ok(self.take_even_empty(key)?.filter(|entry| !entry.value.is_empty()))
    }

    /// Passes an entry on under librdkafka's name.
    pub(super) fn rename(&mut self, java: &str, librdkafka: &str) -> Result<(), UsageError> {
        if let Some(entry) = self.take(java)? {
            self.put(librdkafka, entry.value.as_str(), &entry);
        }
        Ok(())
    }

    pub(super) fn put(&mut self, key: &str, value: impl Into<SecretString>, from: &Entry) {
        self.client.properties.push(Property::literal(key, value, &self.origin(from)));
    }

    /// The value of a property of the result.
    pub(super) fn get(&self, key: &str) -> Option<&str> {
        match &self.client.properties.iter().rfind(|property| property.key == key)?.value {
            PropertyValue::Literal(value) | PropertyValue::Reference(value) => Some(value.expose_secret()),
            PropertyValue::Unavailable(_) => None,
        }
    }

    pub(super) fn ignore(&mut self, entry: &Entry) {
        let name =
            if is_printable(&entry.key, &entry.value) { entry.key.clone() } else { format!("line {}", entry.line) };
        self.client.unused.push(name);
    }

    pub(super) fn ignore_all(&mut self, is_unused: impl Fn(&str) -> bool) {
        let (unused, rest) = std::mem::take(&mut self.entries).into_iter().partition(|(key, _)| is_unused(key));
        self.entries = rest;
        for entry in unused.values() {
            self.ignore(entry);
        }
    }

    /// File and line. An entry without a line is from outside the file, and its key says from where.
    pub(super) fn origin(&self, entry: &Entry) -> String {
        match self.origins.get(&entry.key) {
            Some(origin) => safe(origin).into_owned(),
            None if entry.line == 0 => safe(&entry.key).into_owned(),
            None => format!("{}, line {}", self.file, entry.line),
        }
    }

    pub(super) fn error(&self, entry: &Entry, cause: impl Display) -> UsageError {
        let text = if entry.line == 0 { cause.to_string() } else { format!("{}: {cause}", entry.key) };
        UsageError::Other(format!("{}: {}", self.origin(entry), safe(&text)))
    }
}
