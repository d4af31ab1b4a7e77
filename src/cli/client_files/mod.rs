//! The files that other Kafka clients read: the Java client's `client.properties`, as the Apache tools take it with
//! `--command-config`, Spring's `application.properties` and `.yml`, and files with librdkafka's properties, such as `kcat.conf`.

mod consumer;
pub mod jaas;
mod java_assertion;
mod java_client;
mod java_log;
mod java_login;
mod java_oauth;
pub mod java_properties;
mod java_tls;
mod kcat;
mod names;
pub(super) mod pem;
mod providers;
mod secrets;
mod spring;
mod stores;
mod syntax;
#[cfg(test)]
mod tests;
mod translation;

use std::collections::BTreeMap;
use std::fs::File;
use std::path::Path;

use java_properties::Malformed;
use names::{is_java, is_printable};
use secrecy::ExposeSecret;
use syntax::{Dialect, MAX_FILE_BYTES, Variables};
use translation::{Client, Translation};

use super::error::UsageError;
use super::input::locate_property;
use super::property::{ClientFile, PropertyValue, is_one_of};
use crate::assign::program::Program;
use crate::input::kafka::is_known_property;
use crate::model::name::safe;
use crate::support::text_file::read_bytes;

pub(super) use secrets::withhold_secret_variables;
pub(super) use translation::{Consumer, Overrides};

/// Properties of librdkafka's clients that lagtop has no use for. It joins no group, and has no schemas.
const UNUSED: &[&str] = &[
    "allow.auto.create.topics",
    "auto.offset.reset",
    "basic.auth.",
    "enable.auto.commit",
    "enable.auto.offset.store",
    "group.id",
    "schema.registry.",
    "topic.",
];

/// Reads a file, and translates it into librdkafka's properties.
pub(super) fn read(
    file: &ClientFile,
    overrides: Overrides<'_>,
    variables: Variables<'_>,
) -> Result<Client, UsageError> {
    let name = safe(&file.path().to_string_lossy()).into_owned();
    let bytes = File::open(file.path()).and_then(|file| read_bytes(file, MAX_FILE_BYTES));
    let bytes = bytes.map_err(|error| UsageError::Other(format!("the file {name} cannot be read: {error}")))?;
    withhold_secret_variables(file.path(), &bytes);
    let malformed = |error: Malformed| UsageError::Other(format!("{name}, line {}: {}", error.line, error.cause));
    let default = if matches!(file, ClientFile::Any(_)) { Dialect::Java } else { Dialect::Librdkafka };
    let folder = file.path().parent().unwrap_or(Path::new(""));
    let is_spring = spring::is_spring(file.path(), &bytes);
    let (spring::Application { mut entries, origins, warnings, stand_ins }, dialect) = if is_spring {
        let application = spring::read(file.path(), &bytes, overrides, variables);
        (application.map_err(|error| UsageError::Other(safe(&error.to_string()).into_owned()))?, Dialect::Java)
    } else {
        let (entries, dialect) = syntax::read(&bytes, default).map_err(malformed)?;
        syntax::check_lines(&entries, false).map_err(malformed)?;
        (spring::Application { entries, ..Default::default() }, dialect)
    };
    let is_empty = entries.is_empty();
    // Going on would mean plaintext, whatever the file says. A Spring application that needs only `-b` was checked for that.
    if is_empty && !is_spring && overrides.protocol.is_none() && !overrides.by_token {
        let remedy = "to connect without TLS or a login, write security.protocol=PLAINTEXT into it";
        return Err(UsageError::Other(format!("{name} is empty: {remedy}")));
    }
    if !is_empty && !entries.iter().any(|entry| is_java(&entry.key) || is_known_property(&entry.key)) {
        let remedy = "write lines such as bootstrap.servers=HOST:PORT and security.protocol=SSL";
        return Err(UsageError::Other(format!("{name} has no property of a Kafka client: {remedy}")));
    }
    for entry in &mut entries {
        entry.value = locate_property(&entry.key, &entry.value, folder);
    }
    let mut translation = Translation::new(entries, &name, folder, variables);
    translation.origins = origins;
    translation.client.warnings = warnings.iter().map(|warning| safe(warning).into_owned()).collect();
    translation.client.consumer = consumer::extract(&mut translation, is_spring.then_some(Program::SPRING));
    match dialect {
        Dialect::Java => {
            // A store does not open with an encrypted password, and the encryption is what the user must hear of.
            let blame = |error| stand_ins.values().next().map_or(error, |cause| UsageError::Other(safe(cause).into()));
            java_client::translate(&mut translation, overrides).map_err(blame)?;
            withhold_stand_ins(&mut translation.client, &stand_ins);
            translation.client.is_java_properties = !is_spring;
        }
        Dialect::Librdkafka => {
            translation.ignore_all(|key| is_one_of(UNUSED, key) || is_java(key) && !is_known_property(key));
            let mut entries: Vec<_> = std::mem::take(&mut translation.entries).into_values().collect();
            // A property may have two names, and the last line wins.
            entries.sort_by_key(|entry| entry.line);
            for entry in &entries {
                if !is_printable(&entry.key, &entry.value) && !is_known_property(&entry.key) {
                    let cause = "this is no property of librdkafka; if it continues the line above, join the two";
                    return Err(malformed(Malformed { line: entry.line, cause }));
                }
                translation.check(entry)?;
                translation.put(&entry.key, entry.value.as_str(), entry);
            }
        }
    }
    Ok(translation.client)
}

/// Makes the values that only the application can work out an error, unless `-b` or `-X` replaces them.
fn withhold_stand_ins(client: &mut Client, errors_by_origin: &BTreeMap<String, String>) {
    for property in &mut client.properties {
        if let (PropertyValue::Literal(value), Some(error)) = (&property.value, errors_by_origin.get(&property.origin))
            && spring::stand_in(&property.key, value.expose_secret()).is_some()
        {
            property.value = PropertyValue::Unavailable(safe(error).into_owned());
        }
    }
}
