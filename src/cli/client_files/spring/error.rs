//! Why the connection of a Spring application is not known.

use thiserror::Error;

use super::yaml::YamlError;

/// What replaces anything that lagtop does not follow.
const INSTEAD: &str = "Write those that you need into a new kafka.properties: spring.kafka.bootstrap-servers, \
                       spring.kafka.security.protocol, spring.kafka.ssl.trust-store-location, \
                       spring.kafka.ssl.trust-store-password, spring.kafka.properties.sasl.mechanism and \
                       spring.kafka.properties.sasl.jaas.config";

/// It never repeats a value, which may be a secret. An origin is a file with its line, or a variable.
#[derive(Debug, Error)]
pub(in crate::cli::client_files) enum SpringError {
    #[error("the file {file} cannot be read: {cause}")]
    Unreadable { file: String, cause: std::io::Error },
    #[error("the file {file} is {format}, and lagtop reads only YAML and properties")]
    Format { file: String, format: &'static str },
    #[error("{file}, {cause}")]
    Yaml { file: String, cause: YamlError },
    #[error("{origin}: {cause}")]
    Malformed { origin: String, cause: &'static str },
    #[error("{origin}: lagtop does not follow {what}, which may change the connection. {INSTEAD}")]
    NotFollowed { origin: String, what: &'static str },
    #[error("{origin}: there are more than {limit} {what}")]
    Limit { origin: String, limit: usize, what: &'static str },
    #[error("{file}: its profiles disagree about {key}: {profiles}. Choose one with SPRING_PROFILES_ACTIVE=NAME")]
    Ambiguous { file: String, key: String, profiles: String },
    #[error("{file}: SPRING_PROFILES_ACTIVE names none of its profiles: {profiles}")]
    NoProfile { file: String, profiles: String },
    #[error(
        "{file}: it has no spring.kafka.bootstrap-servers, TLS or login. If it has the consumer's other settings, add -b HOST:PORT"
    )]
    NoConnection { file: String },
}

impl SpringError {
    /// The same for an application whose other settings have a connection.
    pub(super) fn as_warning(&self) -> String {
        match self {
            Self::NotFollowed { origin, what } => {
                format!("{origin}: lagtop does not follow {what}, so the application may connect differently")
            }
            _ => format!("{self}. lagtop leaves that out, so the application may connect differently"),
        }
    }
}
