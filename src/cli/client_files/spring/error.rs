//! Why the connection of a Spring application is not known.

use thiserror::Error;

use super::yaml::YamlError;

/// What replaces anything that lagtop does not follow.
const INSTEAD: &str = "Write spring.kafka.bootstrap-servers, .security.protocol, .ssl.trust-store-location and \
                       .properties.sasl.jaas.config, as far as needed, into a new kafka.properties";

/// It never repeats a value, which may be a secret. An origin is a file with its line, or a variable.
#[derive(Debug, Error)]
pub(in crate::cli::client_files) enum SpringError {
    #[error("the file {file} cannot be read: {cause}")]
    Unreadable { file: String, cause: std::io::Error },
    #[error("{file}, {cause}")]
    Yaml { file: String, cause: YamlError },
    #[error("{origin}: {cause}")]
    Malformed { origin: String, cause: &'static str },
    #[error("{origin}: lagtop does not follow {what}, which may change the connection. {INSTEAD}")]
    Refused { origin: String, what: &'static str },
    #[error("{origin}: there are more than {limit} {what}")]
    Limit { origin: String, limit: usize, what: &'static str },
    #[error("{file}: its profiles disagree about {key}: {profiles}. Choose one with SPRING_PROFILES_ACTIVE=NAME")]
    Ambiguous { file: String, key: String, profiles: String },
    #[error("{file}: SPRING_PROFILES_ACTIVE names none of its profiles: {profiles}")]
    NoProfile { file: String, profiles: String },
    #[error("{file}: it has no spring.kafka.bootstrap-servers, TLS or login")]
    NoConnection { file: String },
}
