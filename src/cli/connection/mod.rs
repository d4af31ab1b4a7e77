//! How to connect: the client's properties, merged from the command line, the files of other clients, the environment and
//! the configuration file.

mod sources;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::fs::File;
use std::path::PathBuf;

use secrecy::{ExposeSecret, SecretString};

use super::args::Cluster;
use super::client_files::{self, Consumer, Overrides, pem};
use super::error::UsageError;
use super::input::expand_home;
use super::logging::say;
use super::parse::check_servers;
use super::property::joined::{JOINED, may_hide_secret};
use super::property::{
    ClientFile, ConnectionLayer, KafkaClient, Property, PropertyValue, canonical, is_conventional_variable,
    is_property_name, is_secret,
};
use super::secret_variables::SecretVariables;
use crate::diagnosis::evidence::limits::rule_book::CommandConfig;
use crate::input::kafka::Properties;
use crate::model::name::safe;
use crate::support::{subprocess, text_file};
use sources::Chosen;

const MAX_PROPERTY_BYTES: u64 = 1 << 20;

const SERVERS: &str = "bootstrap.servers";
const PROTOCOL: &str = "security.protocol";
const MECHANISM: &str = "sasl.mechanism";
const TOKEN: &str = "sasl.oauthbearer.token";
const TOKEN_FILE: &str = "lagtop.token.file";
const TOKEN_COMMAND: &str = "sasl.oauthbearer.token.command";
const BROKER_MAP: &str = "lagtop.broker.map";
const CLIENT: &str = "lagtop.client";

const PROTOCOLS: [&str; 4] = ["PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"];
const MECHANISMS: [&str; 5] = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", "GSSAPI"];
/// The properties that say who logs in, and the mechanisms that use them.
const LOGINS: [(&str, &[&str]); 3] = [
    ("sasl.username", &["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"]),
    (TOKEN, &["OAUTHBEARER"]),
    (TOKEN_COMMAND, &["OAUTHBEARER"]),
];

/// The value of a property that applies.
#[derive(Debug)]
struct Setting {
    value: SecretString,
    origin: String,
    /// 0 for flags. A client's file is below the properties that stand beside it.
    layer: usize,
}

#[derive(Debug, Default)]
pub(super) struct Connection {
    properties: BTreeMap<String, Setting>,
    /// The layer that is being added.
    layer: usize,
    /// Properties in a client's file that lagtop has no use for.
    pub unused: Vec<String>,
    pub consumer: Option<Consumer>,
    may_prompt: bool,
    profile: Option<String>,
    /// Whether the collector runs on this machine, and so can read its files.
    is_local: bool,
    /// The client's file that was read. It describes a whole connection, so layers below it only name servers.
    file: Option<String>,
    /// The absolute path of that file, if Kafka's own tools can connect with it.
    file_for_kafka_tools: Option<String>,
}

impl Connection {
    /// Merges what was typed with the layers below it. The first that names a property wins.
    pub(super) fn of(cluster: &Cluster) -> Result<Self, UsageError> {
        let connection = Self::merge(cluster, true)?;
        connection.withhold_secrets(&typed_layer(cluster)?);
        if connection.properties.contains_key(SERVERS) {
            return Ok(connection);
        }
        Err(connection.file.map_or(UsageError::NoCluster, UsageError::NoServers))
    }

    /// Keeps the secrets from the programs that lagtop starts. Only those of the flags are not known from the start.
    fn withhold_secrets(&self, typed: &ConnectionLayer) {
        let mut variables = SecretVariables::default();
        variables.add_layer(typed);
        variables.withhold();
        for secret in self.properties.keys().filter(|key| is_secret(key)).filter_map(|key| self.get(key)) {
            subprocess::withhold_copies_of(secret);
        }
    }

    /// The connection for display: it asks for no password, and needs no servers.
    pub(super) fn without_prompts(cluster: &Cluster) -> Result<Self, UsageError> {
        Self::merge(cluster, false)
    }

    /// The properties with their secrets, for the Kafka client alone.
    pub(super) fn expose_properties(&self) -> BTreeMap<String, String> {
        self.properties.iter().map(|(key, setting)| (key.clone(), setting.value.expose_secret().to_owned())).collect()
    }

    /// Key, value and origin of each property that has no key of its own in the configuration file, without secrets.
    pub(super) fn masked_properties(&self) -> impl Iterator<Item = (&str, String, &str)> {
        let properties =
            self.properties.iter().filter(|(key, _)| ![BROKER_MAP, CLIENT, TOKEN_FILE].contains(&key.as_str()));
        properties.map(|(key, Setting { value, origin, .. })| {
            let value = value.expose_secret();
            // An unknown name may be that of a password, misspelt.
            let is_public =
                !is_secret(key) && (key.starts_with("lagtop.") || crate::input::kafka::is_known_property(key));
            let masked = match value.split_once("-----BEGIN ") {
                _ if !is_public => "…".to_owned(),
                Some(_) => "-----BEGIN …".to_owned(),
                None if key.rsplit('.').next() == Some("url") => without_credentials(value),
                None => value.to_owned(),
            };
            (key.as_str(), masked, origin.as_str())
        })
    }

    /// The `--command-config` for suggested commands; `None` if the cluster needs no TLS and no login. If lagtop has no
    /// such file, the usual name stands for the one that the user must supply.
    pub(super) fn command_config_for_kafka_tools(&self) -> Option<CommandConfig> {
        let is_secured = self.get(PROTOCOL).is_some_and(|protocol| !protocol.eq_ignore_ascii_case("PLAINTEXT"));
        is_secured.then(|| match self.file_for_kafka_tools.as_deref() {
            Some(file) => CommandConfig { file: file.into(), names_group: self.consumer.is_some() },
            None => CommandConfig { file: "client.properties".into(), names_group: false },
        })
    }

    /// The value of a property, unless it is missing or empty.
    fn get(&self, key: &str) -> Option<&str> {
        self.properties.get(key).map(|setting| setting.value.expose_secret().trim()).filter(|value| !value.is_empty())
    }

    fn merge(cluster: &Cluster, may_prompt: bool) -> Result<Self, UsageError> {
        let mut connection = Self { may_prompt, is_local: cluster.collector.is_none(), ..Self::default() };
        connection.profile.clone_from(&cluster.profile_name);
        for layer in std::iter::once(&typed_layer(cluster)?).chain(&cluster.below) {
            connection.add_layer(layer)?;
        }
        let is_open = connection.file.is_none() && !connection.properties.contains_key(SERVERS);
        if let Some(file) = cluster.last_resort.as_ref().filter(|_| is_open) {
            connection.add_file(file)?;
        }
        if cluster.token_command.is_some() {
            connection.add(&Property::literal(PROTOCOL, "sasl_ssl", "--token-command"))?;
        }
        connection.check_protocol()?;
        connection.check_identity()?;
        Ok(connection)
    }

    /// Checks the protocol against the mechanism and the servers, and then removes the names of their listeners.
    fn check_protocol(&mut self) -> Result<(), UsageError> {
        if self.get(MECHANISM).is_some_and(|mechanism| !MECHANISMS.contains(&mechanism)) {
            if self.mechanism().is_some() {
                return Err(not_one_of(&MECHANISMS, MECHANISM, &self.properties[MECHANISM].origin));
            }
            self.properties.remove(MECHANISM);
            self.unused.push(MECHANISM.to_owned());
        }
        let schemes = Properties(&self.expose_properties()).check_schemes();
        let Some(Setting { value, origin, .. }) = self.properties.get_mut(SERVERS) else { return Ok(()) };
        schemes.map_err(|error| UsageError::Other(format!("{origin}: {error}")))?;
        let addresses = value.expose_secret().split(',').filter_map(|server| server.trim().rsplit("://").next());
        *value = addresses.collect::<Vec<_>>().join(",").into();
        Ok(())
    }

    /// The SASL mechanism, if the protocol has a login.
    fn mechanism(&self) -> Option<&str> {
        let uses_sasl = self.get(PROTOCOL)?.to_ascii_uppercase().starts_with("SASL");
        uses_sasl.then(|| self.get(MECHANISM).unwrap_or("GSSAPI"))
    }

    /// Objects if a layer names a login, and a layer below it would connect as someone else. For flags that is an error.
    /// The environment and the top of the configuration file may be meant for another cluster.
    fn check_identity(&self) -> Result<(), UsageError> {
        let uses_tls = self.get(PROTOCOL).is_some_and(|protocol| protocol.eq_ignore_ascii_case("ssl"));
        for (key, mechanisms) in LOGINS.into_iter().filter(|(key, _)| self.get(key).is_some()) {
            let (deciding, other, remedy) = match self.mechanism() {
                Some(mechanism) if !mechanisms.contains(&mechanism) => (MECHANISM, mechanism, mechanisms.join(" or ")),
                None if uses_tls && self.chosen().has_identity() => (PROTOCOL, "certificate", "sasl_ssl".to_owned()),
                _ => continue,
            };
            let login = &self.properties[key];
            if let Some(below) = self.properties.get(deciding).filter(|setting| setting.layer > login.layer) {
                let cause = format!("{}: {key} would be ignored: {} logs in by {other}", login.origin, below.origin);
                let text = format!("{cause}. Add -X {deciding}={remedy}");
                if login.layer == 0 {
                    return Err(UsageError::Other(text));
                }
                say(&text);
            }
        }
        Ok(())
    }

    fn chosen(&self) -> Chosen {
        Chosen::of(|key| self.get(key))
    }

    fn add_layer(&mut self, layer: &ConnectionLayer) -> Result<(), UsageError> {
        layer.servers.iter().try_for_each(|servers| self.add(servers))?;
        if self.file.is_some() {
            return Ok(());
        }
        self.add_properties(&layer.properties)?;
        if let Some(cause) = &layer.file_error {
            return Err(UsageError::Other(cause.clone()));
        }
        layer.file.iter().try_for_each(|file| self.add_file(file))
    }

    fn add_file(&mut self, file: &ClientFile) -> Result<(), UsageError> {
        let chosen = self.chosen();
        let overrides = Overrides {
            servers: self.properties.contains_key(SERVERS),
            by_token: self.properties.contains_key(TOKEN_COMMAND),
            protocol: self.get(PROTOCOL),
            trust: chosen.has_trust(),
            identity: chosen.has_identity(),
        };
        let client = client_files::read(file, overrides, &|name| std::env::var(name).ok())?;
        for warning in &client.warnings {
            say(warning);
        }
        // A pipe can be read only once, and flags above the file may hold what it lacks.
        let is_whole_connection = client.is_java_properties && self.get(PROTOCOL).is_none() && file.path().is_file();
        let path = std::path::absolute(file.path()).ok().filter(|_| is_whole_connection);
        self.file_for_kafka_tools = path.and_then(|path| path.into_os_string().into_string().ok());
        self.unused.extend(client.unused);
        self.consumer = client.consumer;
        self.file = Some(safe(&file.path().to_string_lossy()).into_owned());
        self.add_properties(&client.properties)
    }

    /// Adds a layer below the others. Within it, the last of two properties with one name wins.
    fn add_properties(&mut self, properties: &[Property]) -> Result<(), UsageError> {
        let above = self.chosen();
        let mut properties = properties.iter().rev().filter(|property| !above.replaces(&property.key));
        properties.try_for_each(|property| self.add(property))?;
        self.layer += 1;
        Ok(())
    }

    fn add(&mut self, Property { key, value, origin }: &Property) -> Result<(), UsageError> {
        if !is_property_name(key) {
            // It may be a line of a key or a password.
            return Err(UsageError::Other(format!("{origin}: a property's name has only a-z, 0-9, _ and points")));
        }
        let key = canonical(key);
        // A property from above wins, so this one is not even read.
        if self.properties.contains_key(key) {
            return Ok(());
        }
        let text = match value {
            PropertyValue::Literal(value) => value.expose_secret().to_owned(),
            PropertyValue::Reference(value) => self.dereference(key, value.expose_secret()).map_err(|error| {
                if origin == "-X" { error } else { UsageError::Other(format!("{origin}: {error}")) }
            })?,
            PropertyValue::Unavailable(cause) => return Err(UsageError::Other(cause.clone())),
        };
        let layer = self.layer;
        let setting = |text: String| Setting { value: text.into(), origin: origin.clone(), layer };
        self.properties.insert(key.to_owned(), setting(parse(key, text, origin)?));
        if let PropertyValue::Reference(reference) = value
            && key == TOKEN
            && self.is_local
            && let Some(path) = reference.expose_secret().strip_prefix('@').and_then(lasting_file)
        {
            self.properties.insert(TOKEN_FILE.to_owned(), setting(path.display().to_string()));
        }
        Ok(())
    }

    /// The value of a property: a file's contents, an environment variable, what the user types, or the text itself.
    /// `text:` stands before a text that begins like one of the others.
    fn dereference(&self, key: &str, value: &str) -> Result<String, UsageError> {
        // A password may begin with `@`, so an error repeats only what is surely a path or a variable.
        let printable = |name: &str, is_sure: bool| {
            if is_sure || !is_secret(key) {
                safe(name).into_owned()
            } else {
                "… (for the value itself, write text:VALUE)".to_owned()
            }
        };
        Ok(if let Some(file) = value.strip_prefix('@') {
            let text = File::open(expand_home(file)).and_then(|file| text_file::read(file, MAX_PROPERTY_BYTES));
            let text = text.map_err(|cause| UsageError::PropertyFile {
                key: key.to_owned(),
                file: printable(file, ["/", "./", "../", "~/"].iter().any(|start| file.starts_with(start))),
                cause,
            })?;
            without_trailing_lines(&text).to_owned()
        } else if let Some(variable) = value.strip_prefix("env:") {
            let unset = || UsageError::PropertyVariable {
                key: key.to_owned(),
                variable: printable(variable, is_conventional_variable(variable)),
            };
            std::env::var(variable).map_err(|_| unset())?
        } else if value == "prompt" && self.may_prompt {
            let wrong =
                |error| UsageError::Other(format!("property {key}: there is no terminal to ask for it: {error}"));
            let profile = self.profile.as_ref().map_or_default(|name| format!("profile {}, ", safe(name)));
            rpassword::prompt_password(format!("{profile}{}: ", safe(key))).map_err(wrong)?
        } else {
            value.strip_prefix("text:").unwrap_or(value).to_owned()
        })
    }
}

/// The absolute path of a file that another process can read again: no pipe, and no descriptor of this process. Links
/// stay unresolved, because Kubernetes replaces a token by changing one.
fn lasting_file(path: &str) -> Option<PathBuf> {
    let path = std::path::absolute(expand_home(path)).ok()?;
    let is_own = ["/dev/stdin", "/dev/fd", "/proc"].iter().any(|own| path.starts_with(own));
    (!is_own && path.is_file()).then_some(path)
}

/// A URL without `USER:PASSWORD@` and without its query.
fn without_credentials(url: &str) -> String {
    let (address, query) = url.split_once('?').map_or((url, ""), |(address, _)| (address, "?…"));
    match address.split_once("://").zip(address.rsplit_once('@')) {
        Some(((scheme, _), (_, rest))) => format!("{scheme}://…@{rest}{query}"),
        None => format!("{address}{query}"),
    }
}

fn not_one_of(words: &[&str], key: &str, origin: &str) -> UsageError {
    UsageError::Other(format!("{origin}: {key}: write one of {}", words.join(", ")))
}

/// The value as the client takes it. Unless it is a secret, it may be printed from here on.
fn parse(key: &str, value: String, origin: &str) -> Result<String, UsageError> {
    let is_flag = origin.starts_with('-');
    if may_hide_secret(key, &value) {
        let cause =
            if is_flag { "the value has several lines or another setting: give each its own -X" } else { JOINED };
        return Err(UsageError::Other(format!("{origin}: {key}: {cause}")));
    }
    Ok(match key {
        SERVERS => match check_servers(&value) {
            Ok(()) => value,
            Err(error) if is_flag => return Err(error),
            Err(_) => {
                let remedy = "write HOST:PORT, several with commas, and an IPv6 address as [::1]:9092";
                return Err(UsageError::Other(format!("{origin}: {key}: {remedy}")));
            }
        },
        PROTOCOL if !PROTOCOLS.iter().any(|protocol| protocol.eq_ignore_ascii_case(value.trim())) => {
            return Err(not_one_of(&PROTOCOLS, key, origin));
        }
        // librdkafka logs certificates, and one PEM file often holds the private key, too.
        "ssl.ca.pem" | "ssl.certificate.pem" | "https.ca.pem" if value.contains("PRIVATE KEY") => {
            pem::certificates(&value)
        }
        _ if matches!(key.rsplit('.').next(), Some("location" | "keytab")) => expand_home(&value).display().to_string(),
        _ => value,
    })
}

/// What the flags say about the connection.
fn typed_layer(cluster: &Cluster) -> Result<ConnectionLayer, UsageError> {
    let mut properties = Vec::new();
    if let Some(command) = &cluster.token_command {
        properties.push(Property::literal(TOKEN_COMMAND, command.as_str(), "--token-command"));
        properties.push(Property::literal("sasl.mechanism", "OAUTHBEARER", "--token-command"));
    }
    if !cluster.broker_map.is_empty() {
        properties.push(Property::literal(BROKER_MAP, cluster.broker_map.join(","), "--broker-map"));
    }
    if cluster.kafka_client == KafkaClient::Librdkafka {
        properties.push(Property::literal(CLIENT, "librdkafka", "--kafka-client"));
    }
    for typed in &cluster.properties {
        let Some((key, value)) = typed.split_once('=').filter(|(key, _)| is_property_name(key.trim())) else {
            // Whatever follows the name may be a secret.
            let name = typed.split(['=', ':', ' ']).next().filter(|name| is_property_name(name));
            return Err(UsageError::Property(name.unwrap_or("…").to_owned()));
        };
        properties.push(Property::reference(key.trim(), value, "-X"));
    }
    let file = cluster.command_config.clone().map(ClientFile::Any);
    Ok(ConnectionLayer {
        servers: cluster
            .bootstrap_server
            .as_deref()
            .map(|servers| Property::literal(SERVERS, servers, "--bootstrap-server")),
        properties,
        file: file.or_else(|| cluster.kcat_config.clone().map(ClientFile::Kcat)),
        ..ConnectionLayer::default()
    })
}

/// A file's value, without the line end and the blank lines after it. Spaces in its last line may belong to a password.
fn without_trailing_lines(text: &str) -> &str {
    let end = text.trim_end().len();
    text[end..].find(['\r', '\n']).map_or(text, |spaces| &text[..end + spaces])
}
