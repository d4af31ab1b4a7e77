//! Settings in the environment: `LAGTOP_LOG_HISTORY=1h` stands for `--log-history 1h`, for every flag.

use std::any::TypeId;
use std::ffi::OsString;
use std::path::PathBuf;

use clap::{Arg, ArgAction};

use crate::cli::config::Environment;
use crate::cli::error::UsageError;
use crate::cli::parse::{check_servers, switch};
use crate::cli::property::{ClientFile, ConnectionLayer, Property};
use crate::cli::secret_variables::SecretVariables;

/// Flags whose variables are not turned into flags. A client file that was typed overrides those of the connection.
const NOT_AS_FLAGS: [&str; 10] = [
    "bootstrap-server",
    "command-config",
    "config",
    "help",
    "kcat-config",
    "orders",
    "profile",
    "property",
    "state",
    "version",
];

/// The variable for a flag.
pub(super) fn variable_name(flag: &str) -> String {
    format!("LAGTOP_{}", flag.replace('-', "_").to_uppercase())
}

/// The text of a variable. An empty one counts as unset.
pub(super) fn text(name: &str, environment: Environment<'_>) -> Result<Option<String>, UsageError> {
    let value = environment(name).filter(|value| !value.is_empty()).map(OsString::into_string);
    value.transpose().map_err(|_| UsageError::Other(format!("{name} is not UTF-8")))
}

fn path(name: &str, environment: Environment<'_>) -> Option<PathBuf> {
    environment(name).filter(|value| !value.is_empty()).map(PathBuf::from)
}

/// The values for a flag, if its variable is set. A flag that can be repeated takes several, separated as in a shell.
pub(super) fn values(arg: &Arg, environment: Environment<'_>) -> Result<Option<Vec<String>>, UsageError> {
    let Some(name) = arg.get_long().filter(|flag| !NOT_AS_FLAGS.contains(flag)).map(variable_name) else {
        return Ok(None);
    };
    let Some(text) = text(&name, environment)? else { return Ok(None) };
    let error = |cause: &str| UsageError::Other(format!("{name}: {cause}"));
    Ok(Some(if arg.get_value_parser().type_id() == TypeId::of::<bool>() {
        vec![switch(&text).ok_or_else(|| error("write true or false"))?.to_string()]
    } else if matches!(arg.get_action(), ArgAction::Append) {
        shlex::split(&text).ok_or_else(|| error("a quote is not closed"))?
    } else {
        vec![text]
    }))
}

/// Adds lagtop's own variables that may hold secrets, and those that they name.
pub(super) fn add_secret_variables(secrets: &mut SecretVariables, environment: Environment<'_>) {
    secrets.names.extend(["property", "token-command", "anonymize"].map(variable_name));
    if let Ok(layer) = connection(environment) {
        secrets.add_layer(&layer);
    }
    if let Ok(Some(command)) = text("LAGTOP_TOKEN_COMMAND", environment) {
        secrets.add_property("sasl.oauthbearer.token.command", &command);
    }
}

/// What the environment says about the connection.
pub(super) fn connection(environment: Environment<'_>) -> Result<ConnectionLayer, UsageError> {
    let mut layer = ConnectionLayer::default();
    if let Some(servers) = text("LAGTOP_BOOTSTRAP_SERVER", environment)? {
        check_servers(&servers).map_err(|error| UsageError::Other(format!("LAGTOP_BOOTSTRAP_SERVER: {error}")))?;
        layer.servers = Some(Property::literal("bootstrap.servers", servers, "LAGTOP_BOOTSTRAP_SERVER"));
    }
    if let Some(properties) = text("LAGTOP_PROPERTY", environment)? {
        let malformed = || UsageError::Other("LAGTOP_PROPERTY: write KEY=VALUE, several with blanks".to_owned());
        for word in shlex::split(&properties).ok_or_else(malformed)? {
            let (key, value) = word.split_once('=').ok_or_else(malformed)?;
            layer.properties.push(Property::reference(key, value, "LAGTOP_PROPERTY"));
        }
    }
    let any = path("LAGTOP_COMMAND_CONFIG", environment).map(ClientFile::Any);
    layer.file = any.or_else(|| path("LAGTOP_KCAT_CONFIG", environment).map(ClientFile::Kcat));
    Ok(layer)
}

/// The file that kcat reads by default, if there is one.
pub(super) fn kcat_default(environment: Environment<'_>) -> Option<ClientFile> {
    let usual = || Some(path("HOME", environment)?.join(".config/kcat.conf")).filter(|path| path.is_file());
    path("KCAT_CONFIG", environment).or_else(usual).map(ClientFile::Kcat)
}
