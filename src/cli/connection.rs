//! How to connect: the client's properties, merged from the command line, the files of other clients, the environment and
//! the configuration file.

use std::collections::BTreeMap;
use std::fs::File;

use secrecy::{ExposeSecret, SecretString};

use super::args::Cluster;
use super::client_files::{self, Overrides, pem};
use super::error::UsageError;
use super::input::expand_home;
use super::logging::say;
use super::parse::check_servers;
use super::property::{
    ClientFile, ConnectionLayer, KafkaClient, Property, PropertyValue, canonical, is_conventional_variable,
    is_property_name, is_secret,
};
use crate::model::name::safe;
use crate::text_file;

const MAX_PROPERTY_BYTES: u64 = 1 << 20;

const SERVERS: &str = "bootstrap.servers";
const PROTOCOL: &str = "security.protocol";
const TOKEN_COMMAND: &str = "sasl.oauthbearer.token.command";
const BROKER_MAP: &str = "lagtop.broker.map";
const CLIENT: &str = "lagtop.client";

#[derive(Debug, Default)]
pub(super) struct Connection {
    /// The value and the origin of each property.
    properties: BTreeMap<String, (SecretString, String)>,
    /// The environment variables that secrets came from.
    pub secret_variables: Vec<String>,
    /// Properties in a client's file that lagtop has no use for.
    pub unused: Vec<String>,
    may_prompt: bool,
    /// The client's file that was read. It describes a whole connection, so layers below it only name servers.
    file: Option<String>,
}

impl Connection {
    /// Merges what was typed with the layers below it. The first that names a property wins.
    pub(super) fn of(cluster: &Cluster) -> Result<Self, UsageError> {
        let connection = Self::merge(cluster, true)?;
        if connection.properties.contains_key(SERVERS) {
            return Ok(connection);
        }
        Err(connection.file.map_or(UsageError::NoCluster, UsageError::NoServers))
    }

    /// The same for display: it asks for no password, and needs no servers.
    pub(super) fn without_prompts(cluster: &Cluster) -> Result<Self, UsageError> {
        Self::merge(cluster, false)
    }

    /// The properties with their secrets, for the Kafka client alone.
    pub(super) fn expose_properties(&self) -> BTreeMap<String, String> {
        self.properties.iter().map(|(key, (value, _))| (key.clone(), value.expose_secret().to_owned())).collect()
    }

    /// Key, value and origin of each property that has no key of its own in the configuration file, without secrets.
    pub(super) fn masked_properties(&self) -> impl Iterator<Item = (&str, String, &str)> {
        let properties = self.properties.iter().filter(|(key, _)| ![BROKER_MAP, CLIENT].contains(&key.as_str()));
        properties.map(|(key, (value, origin))| {
            let value = value.expose_secret();
            // An unknown name may be that of a password, misspelt.
            let is_public = !is_secret(key) && (key.starts_with("lagtop.") || crate::kafka::is_known_property(key));
            let masked = match value.split_once("-----BEGIN ") {
                _ if !is_public => "…".to_owned(),
                Some(_) => "-----BEGIN …".to_owned(),
                None => value.to_owned(),
            };
            (key.as_str(), masked, origin.as_str())
        })
    }

    fn merge(cluster: &Cluster, may_prompt: bool) -> Result<Self, UsageError> {
        let mut connection = Self { may_prompt, ..Self::default() };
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
        Ok(connection)
    }

    fn add_layer(&mut self, layer: &ConnectionLayer) -> Result<(), UsageError> {
        layer.servers.iter().try_for_each(|servers| self.add(servers))?;
        self.secret_variables.extend(layer.secret_variables.iter().cloned());
        if self.file.is_some() {
            return Ok(());
        }
        // Within one layer the last one wins.
        layer.properties.iter().rev().try_for_each(|property| self.add(property))?;
        if let Some(cause) = &layer.file_error {
            return Err(UsageError::Other(cause.clone()));
        }
        layer.file.iter().try_for_each(|file| self.add_file(file))
    }

    fn add_file(&mut self, file: &ClientFile) -> Result<(), UsageError> {
        let overrides = Overrides {
            by_token: self.properties.contains_key(TOKEN_COMMAND),
            protocol: self.properties.get(PROTOCOL).map(|(value, _)| value.expose_secret()),
        };
        let client = client_files::read(file, overrides, &|name| std::env::var(name).ok())?;
        for warning in &client.warnings {
            say(warning);
        }
        self.unused.extend(client.unused);
        self.file = Some(safe(&file.path().to_string_lossy()).into_owned());
        client.properties.iter().rev().try_for_each(|property| self.add(property))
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
        let value = match value {
            PropertyValue::Literal(value) => value.expose_secret().to_owned(),
            PropertyValue::Reference(value) => self.dereference(key, value.expose_secret()).map_err(|error| {
                if origin == "-X" { error } else { UsageError::Other(format!("{origin}: {error}")) }
            })?,
            PropertyValue::Unavailable(cause) => return Err(UsageError::Other(cause.clone())),
        };
        self.properties.insert(key.to_owned(), (normalize(key, value)?.into(), origin.clone()));
        Ok(())
    }

    /// The value of a property: a file's contents, an environment variable, what the user types, or the text itself.
    /// `text:` stands before a text that begins like one of the others.
    fn dereference(&mut self, key: &str, value: &str) -> Result<String, UsageError> {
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
            let secret = std::env::var(variable).map_err(|_| unset())?;
            self.secret_variables.push(variable.to_owned());
            secret
        } else if value == "prompt" && self.may_prompt {
            let wrong =
                |error| UsageError::Other(format!("property {key}: there is no terminal to ask for it: {error}"));
            rpassword::prompt_password(format!("{}: ", safe(key))).map_err(wrong)?
        } else {
            value.strip_prefix("text:").unwrap_or(value).to_owned()
        })
    }
}

fn normalize(key: &str, value: String) -> Result<String, UsageError> {
    Ok(match key {
        SERVERS => {
            check_servers(&value)?;
            // Like the Java client, ignore the name of a listener.
            let addresses = value.split(',').filter_map(|server| server.trim().rsplit("://").next());
            addresses.collect::<Vec<_>>().join(",")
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

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;

    fn cluster(properties: &[&str]) -> Cluster {
        Cluster {
            bootstrap_server: Some("localhost:9092".into()),
            properties: properties.iter().map(ToString::to_string).collect(),
            ..Cluster::default()
        }
    }

    #[test]
    fn properties_come_from_text_file_and_environment() {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        writeln!(file, "a,b\"c;d=e\\").unwrap();
        let typed = format!("sasl.password=@{}", file.path().display());
        let read = Connection::of(&cluster(&[&typed, "ssl.ca.location=/ca.pem", "x=a=b", "home=env:PATH"])).unwrap();
        assert_eq!(read.expose_properties()["sasl.password"], "a,b\"c;d=e\\");
        assert_eq!(read.expose_properties()["x"], "a=b");
        assert_eq!(read.expose_properties()["home"], std::env::var("PATH").unwrap());
        assert_eq!(read.secret_variables, ["PATH"]);
    }

    #[test]
    fn bad_input_is_named_and_secrets_are_not_repeated() {
        for (typed, named) in [
            ("nonsense", "bad property \"nonsense\""),
            ("=hunter2", "bad property"),
            ("sasl.password=@/no/such/file", "the file /no/such/file cannot be read"),
            ("sasl.password=env:LAGTOP_NO_SUCH", "LAGTOP_NO_SUCH is not set"),
        ] {
            let error = Connection::of(&cluster(&[typed])).err().map(|error| error.to_string()).unwrap();
            assert!(error.contains(named) && !error.contains("hunter2"), "{error}");
        }
        assert!(matches!(Connection::of(&Cluster::default()), Err(UsageError::NoCluster)));
    }

    #[test]
    fn a_clients_file_describes_a_whole_connection() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("client.properties");
        let property = |key: &str, value: &str| Property::literal(key, value, "");
        let below = |servers: &str| ConnectionLayer {
            servers: Some(property(SERVERS, servers)),
            properties: vec![property("sasl.mechanisms", "PLAIN"), property("client.id", "below")],
            ..ConnectionLayer::default()
        };
        let connect = |text: &str, typed: &[&str]| {
            std::fs::write(&path, text).unwrap();
            let cluster = Cluster {
                bootstrap_server: None,
                command_config: Some(path.clone()),
                below: vec![below("one:1"), below("two:2")],
                ..cluster(typed)
            };
            Connection::of(&cluster).unwrap().expose_properties().into_iter().collect::<Vec<_>>()
        };
        let of = |pairs: &[(&str, &str)]| -> Vec<_> {
            pairs.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
        };
        assert_eq!(connect("security.protocol=SSL", &[]), of(&[(SERVERS, "one:1"), ("security.protocol", "SSL")]));
        let mut alone = Cluster { command_config: Some(path.clone()), ..Cluster::default() };
        alone.last_resort = Some(ClientFile::Kcat("/no/such/kcat.conf".into()));
        let error = Connection::of(&alone).err().unwrap().to_string();
        assert!(error.contains("client.properties names no bootstrap.servers: add -b HOST:PORT"), "{error}");
        let own = connect("bootstrap.servers=own:1\nclient.id=@x", &["security.protocol=plaintext"]);
        assert_eq!(own, of(&[(SERVERS, "own:1"), ("client.id", "@x"), ("security.protocol", "plaintext")]));
    }

    #[test]
    fn blank_lines_after_a_value_are_dropped() {
        for end in ["", "\n", "\r\n", "\r", "\n\n  \n"] {
            assert_eq!(without_trailing_lines(&format!("a\nb {end}")), "a\nb ");
        }
    }
}
