//! How a client proves to an issuer who it is.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;

use super::assertion::{Assertion, AssertionError};
use crate::input::kafka::connecting::connect_error::{ConnectError, OTHER_GRANT};
use crate::input::kafka::connecting::properties::Properties;

const GRANT: &str = "sasl.oauthbearer.grant.type";
const METADATA: &str = "sasl.oauthbearer.metadata.authentication.type";
const CLIENT_CREDENTIALS: &str = "client_credentials";
const JWT_BEARER: &str = "urn:ietf:params:oauth:grant-type:jwt-bearer";

/// It has no `Debug`, because it holds secrets.
#[derive(PartialEq, Eq)]
pub(super) enum Grant {
    /// RFC 6749, section 4.4. The RFC asks for URL encoding, but some issuers do not decode. So Kafka has it off by default.
    ClientCredentials { id: String, secret: String, is_encoded: bool },
    /// RFC 7523, section 2.1.
    JwtBearer(Assertion),
    /// Azure's instance metadata service knows the machine that asks.
    AzureInstance,
}

/// What one request carries.
#[derive(Default)]
pub(super) struct Proof {
    pub header: Option<(&'static str, String)>,
    pub form: Vec<(&'static str, String)>,
    /// Each form in which the issuer might repeat a secret.
    pub secrets: Vec<String>,
}

impl Grant {
    pub(super) fn of(properties: Properties<'_>) -> Result<Self, ConnectError> {
        if properties.is(METADATA, "azure_imds") {
            return Ok(Self::AzureInstance);
        }
        if properties.is(GRANT, JWT_BEARER) {
            return Assertion::of(properties).map(Self::JwtBearer);
        }
        for (name, default) in [(METADATA, "none"), (GRANT, CLIENT_CREDENTIALS)] {
            if properties.get(name).is_some() && !properties.is(name, default) {
                return Err(ConnectError::property(name, OTHER_GRANT));
            }
        }
        let credential = |part: &str| {
            let name = format!("sasl.oauthbearer.client.{part}");
            let value =
                properties.get(&name).or(properties.get(&format!("sasl.oauthbearer.client.credentials.client.{part}")));
            value.map(|value| value.trim().to_owned()).ok_or_else(|| ConnectError::client(format!("OIDC needs {name}")))
        };
        let is_encoded = properties.flag("sasl.oauthbearer.header.urlencode") == Some(true);
        Ok(Self::ClientCredentials { id: credential("id")?, secret: credential("secret")?, is_encoded })
    }

    pub(super) fn proof(&self) -> Result<Proof, AssertionError> {
        Ok(match self {
            Self::ClientCredentials { id, secret, is_encoded } => {
                let pair = [id, secret].map(|part| if *is_encoded { url_encoded(part) } else { part.clone() });
                let basic = STANDARD.encode(pair.join(":"));
                let decoded =
                    percent_encoding::percent_decode_str(&secret.replace('+', " ")).decode_utf8_lossy().into();
                Proof {
                    header: Some(("Authorization", format!("Basic {basic}"))),
                    form: vec![("grant_type", CLIENT_CREDENTIALS.to_owned())],
                    secrets: vec![basic, url_encoded(secret), secret.clone(), decoded],
                }
            }
            Self::JwtBearer(assertion) => {
                let jwt = assertion.jwt()?;
                let secrets = jwt.split('.').map(str::to_owned).collect();
                Proof { header: None, form: vec![("grant_type", JWT_BEARER.to_owned()), ("assertion", jwt)], secrets }
            }
            Self::AzureInstance => Proof { header: Some(("Metadata", "true".to_owned())), ..Proof::default() },
        })
    }

    pub(super) fn may_need_encoding(&self) -> bool {
        let Self::ClientCredentials { id, secret, is_encoded: false } = self else { return false };
        [id, secret].iter().any(|part| part.contains(['+', '%']))
    }
}

fn url_encoded(text: &str) -> String {
    form_urlencoded::byte_serialize(text.as_bytes()).collect()
}
