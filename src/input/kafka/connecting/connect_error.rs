//! Why the Kafka client cannot start or log in, and what to do.

use std::collections::BTreeMap;
use std::fmt::Display;

use rdkafka::error::KafkaError;
use thiserror::Error;

use super::obstacle::Obstacle;
use crate::model::Name;

#[derive(Debug, Error)]
pub enum ConnectError {
    #[error("property {0} cannot be set: lagtop fixes it to stay read-only")]
    Fixed(String),
    #[error("property {name} is refused: {reason}")]
    Refused { name: String, reason: &'static str },
    #[error("property {name} is not accepted: {cause}")]
    Property { name: String, cause: Name },
    #[error("the Kafka client cannot start: {0}")]
    Client(Name),
}

pub(in crate::input::kafka) const WITHOUT_PASSWORD: &str =
    "set sasl.username and sasl.password, such as sasl.password=prompt";
pub(in crate::input::kafka) const OTHER_GRANT: &str =
    "lagtop cannot get a token in this way: use --token-command (docs/connect.md)";
const WITHOUT_MECHANISM: &str =
    "set sasl.mechanism to PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER: without it, the login is by Kerberos";

/// What librdkafka says, and what that means here.
const MEANINGS: [(&str, &str); 4] = [
    (
        "No provider for SASL mechanism GSSAPI",
        "this lagtop has no Kerberos: build it with `--features gssapi` (docs/connect.md)",
    ),
    ("depends on libcurl", OTHER_GRANT),
    ("sasl.username and sasl.password must be set", WITHOUT_PASSWORD),
    ("ssl.key.location failed", "no PEM key can be read from ssl.key.location: check the file and ssl.key.password"),
];

impl ConnectError {
    pub(in crate::input::kafka) fn property(name: &str, cause: impl Display) -> Self {
        Self::Property { name: name.to_owned(), cause: Name::from(cause.to_string()) }
    }

    pub(in crate::input::kafka) fn client(cause: impl Display) -> Self {
        Self::Client(Name::from(cause.to_string()))
    }

    /// Explains an error of the client with these properties. The text never repeats a value, which may be a secret.
    pub(in crate::input::kafka) fn of(error: KafkaError, properties: &BTreeMap<String, String>) -> Self {
        let meaning = |text: &str| MEANINGS.iter().find(|(told, _)| text.contains(told)).map(|(_, meaning)| *meaning);
        match error {
            KafkaError::ClientConfig(_, text, name, value) => {
                let cause = meaning(&text).map_or_else(|| without_value(&text, &name, &value), str::to_owned);
                Self::Property { name, cause: Name::from(cause) }
            }
            KafkaError::ClientCreation(text) => {
                let unnamed = text.contains("mechanism GSSAPI") && !properties.contains_key("sasl.mechanism");
                let meaning = if unnamed { Some(WITHOUT_MECHANISM) } else { meaning(&text) };
                Self::Client(Name::new(meaning.unwrap_or(&text)))
            }
            other => Self::Client(Name::from(other.to_string())),
        }
    }
}

/// Explains a failed login that librdkafka or the broker tells in the words of a protocol. `address` is the broker's.
pub(in crate::input::kafka) fn of_login(text: &str, address: Option<&str>) -> Option<Obstacle> {
    let broker = address.unwrap_or("the broker");
    let (cause, remedy) = if text.contains(r#""status":"invalid_token""#) {
        (
            format!("{broker}: authentication failed: the broker refuses the token"),
            "check the token's end, issuer and audience",
        )
    } else if let Some((_, told)) = text.split_once("GSSAPI Error: ") {
        // The last of the two texts says what is wrong.
        let told = told.split_once(" (").map_or(told, |(_, minor)| minor.strip_suffix(')').unwrap_or(minor));
        let remedy = "get a ticket with `kinit`, or check the properties sasl.kerberos.*";
        (format!("{broker}: authentication failed: {told}"), remedy)
    } else {
        return None;
    };
    Some(Obstacle { cause, remedy: remedy.to_owned(), lasting: true })
}

/// librdkafka repeats values, or parts of them, in quotes.
fn without_value(text: &str, name: &str, value: &str) -> String {
    let text = text.replace(&format!("\"{value}\""), "\"…\"");
    let part = |(at, part): (usize, &str)| {
        let repeats = at % 2 == 1 && part != name && value.contains(part);
        if repeats { "…".to_owned() } else { part.to_owned() }
    };
    text.split('"').enumerate().map(part).collect::<Vec<_>>().join("\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_is_not_repeated_and_other_words_stay() {
        let told = "Invalid value \"hunter2\" for configuration property \"debug\"";
        let shown = "Invalid value \"…\" for configuration property \"debug\"";
        for value in ["hunter2", "all,hunter2"] {
            assert_eq!(without_value(told, "debug", value), shown);
        }
        assert_eq!(
            without_value("Expected bool value for \"x\": true or false", "x", "a"),
            "Expected bool value for \"x\": true or false"
        );
        assert_eq!(without_value("Unsupported value \"a\"b\" for", "x", "a\"b"), "Unsupported value \"…\" for");
    }

    #[test]
    fn failed_logins_are_told_in_plain_words() {
        let told = |text: &str| of_login(text, Some("h:1")).map(|found| found.cause);
        let kerberos = "h:1: SASL(-1): generic failure: GSSAPI Error: No credentials were supplied (No Kerberos \
                        credentials available (default cache: FILE:/c))";
        let cause = "h:1: authentication failed: No Kerberos credentials available (default cache: FILE:/c)";
        assert_eq!(told(kerberos).as_deref(), Some(cause));
    }

    #[test]
    fn a_login_without_a_mechanism_is_not_blamed_on_kerberos() {
        let told = "No provider for SASL mechanism GSSAPI: recompile librdkafka with libsasl2 or openssl support.";
        let of = |properties: &[(&str, &str)]| {
            let properties = properties.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect();
            ConnectError::of(KafkaError::ClientCreation(told.to_owned()), &properties).to_string()
        };
        assert!(of(&[]).contains("set sasl.mechanism to PLAIN"), "{}", of(&[]));
        assert!(of(&[("sasl.mechanism", "GSSAPI")]).contains("--features gssapi"));
    }
}
