//! Why an issuer gave no token, and what to check.

use serde_json::Value;
use ureq::http::StatusCode;

use super::MAX_RESPONSE_BYTES;
use super::assertion::AssertionError;
use crate::model::Name;

/// Some issuers append a trace to their description.
const MAX_DESCRIPTION_CHARS: usize = 300;

/// Why an endpoint gave no token. The text has no secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(in crate::input::kafka) enum GrantError {
    #[error("it cannot be reached: {0}")]
    Unreachable(Name),
    #[error("TLS failed: {0}")]
    Tls(Name),
    #[error("HTTP {status}{explanation}")]
    Refused {
        status: StatusCode,
        explanation: Name,
        /// The credentials were sent as they are, and an issuer that decodes them would read others.
        may_need_encoding: bool,
    },
    #[error(transparent)]
    Assertion(#[from] AssertionError),
    #[error("its answer is larger than {} KiB", MAX_RESPONSE_BYTES >> 10)]
    TooLarge,
    #[error("its answer is not JSON with access_token")]
    Malformed,
}

/// The `error` and `error_description` of a response (RFC 6749, section 5.2), which may repeat what was sent.
pub(super) fn explanation(response: &Value, secrets: &[String]) -> Name {
    let part = |separator: &str, field: &str| response[field].as_str().map(|text| format!("{separator}{text}"));
    let mut text: String = [part(", ", "error"), part(": ", "error_description")].into_iter().flatten().collect();
    for secret in secrets.iter().filter(|secret| !secret.is_empty()) {
        text = text.replace(secret, "…");
    }
    text.lines().next().unwrap_or_default().chars().take(MAX_DESCRIPTION_CHARS).collect::<String>().into()
}

impl GrantError {
    /// Whether the same request may succeed later. A wrong secret is not tried again at once: issuers lock such clients out.
    pub(super) fn is_transient(&self) -> bool {
        match self {
            Self::Unreachable(_) => true,
            Self::Refused { status, .. } => matches!(status.as_u16(), 408 | 429 | 500 | 502..=504),
            Self::Tls(_) | Self::Assertion(_) | Self::TooLarge | Self::Malformed => false,
        }
    }

    pub(in crate::input::kafka) fn remedy(&self) -> &'static str {
        match self {
            _ if self.is_transient() => "check that the issuer is up, and sasl.oauthbearer.token.endpoint.url",
            Self::Assertion(_) => "check the properties sasl.oauthbearer.assertion.*",
            Self::Tls(_) if std::env::var("KAFKA_OPTS").is_ok_and(|it| it.contains("javax.net.ssl.trustStore=")) => {
                "lagtop does not use the trust store in KAFKA_OPTS: add it to sasl.jaas.config, as ssl.truststore.location \
                 and ssl.truststore.password"
            }
            Self::Tls(_) => {
                "name the issuer's authority: https.ca.location, or ssl.truststore.location in sasl.jaas.config"
            }
            Self::Refused { status, .. } if status.is_redirection() => {
                "lagtop follows no redirect: write the final URL"
            }
            Self::Refused { explanation, .. } if explanation.raw().to_lowercase().contains("audience") => {
                "check the audience: -X lagtop.oauth.audience=NAME asks for one, and an assertion has its own claim.aud"
            }
            Self::Refused { status, may_need_encoding: true, .. } if matches!(status.as_u16(), 400 | 401) => {
                "check the client's id and secret. They have + or %, so the issuer may need URL encoding: add \
                 -X sasl.oauthbearer.header.urlencode=true"
            }
            Self::Refused { status, .. } if matches!(status.as_u16(), 400 | 401 | 403) => {
                "check the client's id and its secret or assertion, sasl.oauthbearer.scope and lagtop.oauth.audience"
            }
            _ => "check sasl.oauthbearer.token.endpoint.url: it is the token_endpoint of the issuer",
        }
    }
}

impl From<ureq::Error> for GrantError {
    fn from(error: ureq::Error) -> Self {
        match error {
            ureq::Error::BodyExceedsLimit(_) => Self::TooLarge,
            ureq::Error::NativeTls(cause) => Self::Tls(cause.to_string().into()),
            ureq::Error::Io(cause) => Self::Unreachable(cause.to_string().into()),
            ureq::Error::Protocol(_) => Self::Malformed,
            other => Self::Unreachable(other.to_string().into()),
        }
    }
}
