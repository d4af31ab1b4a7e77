//! Tokens from an OIDC issuer, by OAuth's client-credentials grant (RFC 6749, section 4.4). Encoding, timeouts and
//! retries are those of Kafka's Java client (KIP-768).

use std::path::Path;
use std::time::{Duration, Instant};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use openssl::x509::X509;
use serde_json::Value;
use ureq::http::{StatusCode, Uri};
use ureq::tls::{Certificate, RootCerts, TlsConfig, TlsProvider};

use crate::kafka::connecting::connect_error::{ConnectError, OTHER_GRANT};
use crate::kafka::connecting::properties::Properties;
use crate::model::Name;

const METHOD: &str = "sasl.oauthbearer.method";
const GRANT: &str = "sasl.oauthbearer.grant.type";
const ENDPOINT: &str = "sasl.oauthbearer.token.endpoint.url";

/// Java has no default, and waits for ever. That would stop every new connection.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Java's defaults: the first pause, which doubles, and the time for all attempts.
const FIRST_BACKOFF: Duration = Duration::from_millis(100);
const RETRY_FOR: Duration = Duration::from_secs(10);
/// A token with many groups in its claims has some tens of kilobytes.
const MAX_RESPONSE_BYTES: u64 = 256 << 10;

/// Why an endpoint gave no token. It never quotes the response, which may repeat the secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(in crate::kafka) enum GrantError {
    #[error("it cannot be reached: {0}")]
    Unreachable(Name),
    #[error("TLS failed: {0}")]
    Tls(Name),
    #[error("HTTP {status}{}", .code.map(|code| format!(", {code}")).unwrap_or_default())]
    Refused { status: StatusCode, code: Option<&'static str> },
    #[error("its answer is larger than {} KiB", MAX_RESPONSE_BYTES >> 10)]
    TooLarge,
    #[error("its answer is not JSON with access_token")]
    Malformed,
}

/// The errors of RFC 6749, section 5.2.
const ERROR_CODES: [&str; 6] = [
    "invalid_request",
    "invalid_client",
    "invalid_grant",
    "unauthorized_client",
    "unsupported_grant_type",
    "invalid_scope",
];

impl GrantError {
    /// Whether the same request may succeed later. A wrong secret is not tried again at once: issuers lock such clients out.
    fn is_transient(&self) -> bool {
        match self {
            Self::Unreachable(_) => true,
            Self::Refused { status, .. } => matches!(status.as_u16(), 408 | 429 | 500 | 502..=504),
            Self::Tls(_) | Self::TooLarge | Self::Malformed => false,
        }
    }

    pub(super) fn remedy(&self) -> &'static str {
        match self {
            _ if self.is_transient() => "check that the issuer is up, and sasl.oauthbearer.token.endpoint.url",
            Self::Tls(_) => {
                "name the issuer's authority: https.ca.location, or ssl.truststore.location in sasl.jaas.config"
            }
            Self::Refused { status, .. } if status.is_redirection() => {
                "lagtop follows no redirect: write the final URL"
            }
            Self::Refused { status, .. } if matches!(status.as_u16(), 400 | 401 | 403) => {
                "check sasl.oauthbearer.client.id, sasl.oauthbearer.client.secret and sasl.oauthbearer.scope"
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

/// A request for a token. It has no `Debug`, because it holds the secret.
#[derive(PartialEq, Eq)]
pub(super) struct ClientCredentials {
    endpoint: Uri,
    authorization: String,
    form: String,
    /// The endpoint's own authorities, in DER. `None` stands for the public ones, never for those of the brokers.
    authorities: Option<Vec<Vec<u8>>>,
    connect_timeout: Duration,
    read_timeout: Duration,
    first_backoff: Duration,
    retry_for: Duration,
}

impl ClientCredentials {
    /// `None` if the properties do not ask for OIDC.
    pub(super) fn of(properties: Properties<'_>) -> Result<Option<Self>, ConnectError> {
        if properties.get(METHOD).is_none() || properties.is(METHOD, "default") {
            return Ok(None);
        }
        if !properties.is(METHOD, "oidc") {
            return Err(ConnectError::property(METHOD, "write oidc or default"));
        }
        if properties.get(GRANT).is_some() && !properties.is(GRANT, "client_credentials") {
            return Err(ConnectError::property(GRANT, OTHER_GRANT));
        }
        let is_http = |url: &Uri| matches!(url.scheme_str(), Some("http" | "https"));
        let endpoint = properties.get(ENDPOINT).and_then(|url| url.trim().parse().ok()).filter(is_http);
        let endpoint =
            endpoint.ok_or_else(|| ConnectError::property(ENDPOINT, "OIDC needs a URL such as https://HOST/token"))?;

        let credential = |part: &str| {
            let name = format!("sasl.oauthbearer.client.{part}");
            let value =
                properties.get(&name).or(properties.get(&format!("sasl.oauthbearer.client.credentials.client.{part}")));
            let value = value.ok_or_else(|| ConnectError::client(format!("OIDC needs {name}")))?.trim();
            // The RFC asks for the encoding, but some issuers do not decode. So Kafka has it off by default.
            let encodes = properties.flag("sasl.oauthbearer.header.urlencode") == Some(true);
            Ok::<_, ConnectError>(if encodes {
                form_urlencoded::byte_serialize(value.as_bytes()).collect()
            } else {
                value.to_owned()
            })
        };
        let authorization =
            format!("Basic {}", STANDARD.encode(format!("{}:{}", credential("id")?, credential("secret")?)));

        let optional = [("scope", "sasl.oauthbearer.scope"), ("audience", "lagtop.oauth.audience")];
        let form = form_urlencoded::Serializer::new(String::new())
            .append_pair("grant_type", "client_credentials")
            .extend_pairs(optional.iter().filter_map(|(field, name)| Some((field, properties.get(name)?.trim()))))
            .finish();
        let time =
            |name, default| properties.millis(name).map(|time| time.filter(|time| !time.is_zero()).unwrap_or(default));
        Ok(Some(Self {
            endpoint,
            authorization,
            form,
            authorities: authorities(properties)?,
            connect_timeout: time("sasl.login.connect.timeout.ms", TIMEOUT)?,
            read_timeout: time("sasl.login.read.timeout.ms", TIMEOUT)?,
            first_backoff: time("sasl.login.retry.backoff.ms", FIRST_BACKOFF)?,
            retry_for: properties.millis("sasl.login.retry.backoff.max.ms")?.unwrap_or(RETRY_FOR),
        }))
    }

    /// The URL without its user and its query, which may hold secrets.
    pub(super) fn endpoint(&self) -> Name {
        let host = self.endpoint.authority().and_then(|it| it.as_str().rsplit('@').next()).unwrap_or_default();
        format!("{}://{host}{}", self.endpoint.scheme_str().unwrap_or_default(), self.endpoint.path()).into()
    }

    /// Repeats [`Self::request`] while it fails for a passing reason.
    pub(super) fn request_with_retries(&self) -> Result<String, GrantError> {
        let (began, mut backoff) = (Instant::now(), self.first_backoff);
        loop {
            match self.request() {
                Err(error) if error.is_transient() && began.elapsed() + backoff < self.retry_for => {
                    std::thread::sleep(backoff);
                }
                outcome => return outcome,
            }
            backoff *= 2;
        }
    }

    /// The endpoint's response: JSON with `access_token`. Blocks.
    pub(super) fn request(&self) -> Result<String, GrantError> {
        let mut response = self
            .agent()
            .post(&self.endpoint)
            .header("Authorization", &self.authorization)
            .header("Accept", "application/json")
            .content_type("application/x-www-form-urlencoded")
            .send(&self.form)?;
        let body = response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_vec()?;
        let json: Value = serde_json::from_slice(&body).unwrap_or_default();
        if !response.status().is_success() {
            let code = ERROR_CODES.into_iter().find(|code| json["error"] == *code);
            return Err(GrantError::Refused { status: response.status(), code });
        }
        if json["access_token"].is_string() { Ok(json.to_string()) } else { Err(GrantError::Malformed) }
    }

    fn agent(&self) -> ureq::Agent {
        let roots = match &self.authorities {
            Some(own) => own.iter().map(|der| Certificate::from_der(der).to_owned()).into(),
            None => RootCerts::PlatformVerifier,
        };
        let config = ureq::Agent::config_builder()
            .tls_config(TlsConfig::builder().provider(TlsProvider::NativeTls).root_certs(roots).build())
            .http_status_as_error(false)
            .max_redirects(0)
            .timeout_connect(Some(self.connect_timeout))
            .timeout_recv_response(Some(self.read_timeout))
            .timeout_global(Some(self.connect_timeout + self.read_timeout));
        // A proxy only tunnels TLS, but it would read the secret in plain HTTP.
        let config = if self.endpoint.scheme_str() == Some("https") { config } else { config.proxy(None) };
        config.build().new_agent()
    }
}

fn authorities(properties: Properties<'_>) -> Result<Option<Vec<Vec<u8>>>, ConnectError> {
    const PEM: &str = "https.ca.pem";
    const LOCATION: &str = "https.ca.location";
    let (name, pem) = match (properties.get(PEM), properties.get(LOCATION)) {
        (Some(pem), _) => (PEM, pem.as_bytes().to_vec()),
        (None, None | Some("probe")) => return Ok(None),
        (None, Some(path)) => {
            (LOCATION, read_all(Path::new(path)).map_err(|cause| ConnectError::property(LOCATION, cause))?)
        }
    };
    let certificates: Vec<_> =
        X509::stack_from_pem(&pem).into_iter().flatten().filter_map(|it| it.to_der().ok()).collect();
    if certificates.is_empty() {
        Err(ConnectError::property(name, "it holds no PEM certificate"))
    } else {
        Ok(Some(certificates))
    }
}

/// A file, or the files of a folder: librdkafka takes either.
fn read_all(path: &Path) -> std::io::Result<Vec<u8>> {
    const MAX_BYTES: u64 = 16 << 20;
    let read = |path: &Path| crate::text_file::read_bytes(std::fs::File::open(path)?, MAX_BYTES);
    let Ok(folder) = path.read_dir() else { return read(path) };
    Ok(folder.flatten().filter_map(|file| read(&file.path()).ok()).collect::<Vec<_>>().join(&b'\n'))
}
