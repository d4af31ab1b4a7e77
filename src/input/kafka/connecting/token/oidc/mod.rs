//! Tokens from an OIDC issuer. Timeouts and retries are those of Kafka's Java client (KIP-768).

mod assertion;
mod error;
mod grant;

use std::path::Path;
use std::time::{Duration, Instant};

use openssl::x509::X509;
use serde_json::Value;
use ureq::http::{Request, Uri};
use ureq::tls::{Certificate, RootCerts};

use super::proxy;
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::properties::Properties;
use crate::input::kafka::librdkafka::verification::with_java_rules;
use crate::model::Name;
pub(in crate::input::kafka) use error::GrantError;
use grant::{Grant, Proof};

const METHOD: &str = "sasl.oauthbearer.method";
const ENDPOINT: &str = "sasl.oauthbearer.token.endpoint.url";
const AZURE_INSTANCE_ENDPOINT: &str = "http://169.254.169.254/metadata/identity/oauth2/token";

/// Java has no default, and waits for ever. That would stop every new connection.
const TIMEOUT: Duration = Duration::from_secs(10);
/// Java's defaults: the first pause, which doubles, and the time for all attempts.
const FIRST_BACKOFF: Duration = Duration::from_millis(100);
const RETRY_FOR: Duration = Duration::from_secs(10);
/// A token with many groups in its claims has some tens of kilobytes.
const MAX_RESPONSE_BYTES: u64 = 256 << 10;

/// A request for a token. It has no `Debug`, because it holds the secret.
#[derive(PartialEq, Eq)]
pub(super) struct TokenRequest {
    endpoint: Uri,
    grant: Grant,
    /// The scope and the audience.
    wishes: Vec<(&'static str, String)>,
    /// The endpoint's own authorities, in DER. `None` stands for the public ones, never for those of the brokers.
    authorities: Option<Vec<Vec<u8>>>,
    connect_timeout: Duration,
    read_timeout: Duration,
    first_backoff: Duration,
    retry_for: Duration,
}

impl TokenRequest {
    /// `None` if the properties do not ask for OIDC.
    pub(super) fn of(properties: Properties<'_>) -> Result<Option<Self>, ConnectError> {
        if properties.get(METHOD).is_none() || properties.is(METHOD, "default") {
            return Ok(None);
        }
        if !properties.is(METHOD, "oidc") {
            return Err(ConnectError::property(METHOD, "write oidc or default"));
        }
        let grant = Grant::of(properties)?;
        let wishes = [("scope", "sasl.oauthbearer.scope"), ("audience", "lagtop.oauth.audience")];
        let wishes = wishes.into_iter().filter_map(|(field, name)| Some((field, properties.get(name)?.trim().into())));
        let time =
            |name, default| properties.millis(name).map(|time| time.filter(|time| !time.is_zero()).unwrap_or(default));
        Ok(Some(Self {
            endpoint: endpoint(properties, &grant)?,
            grant,
            wishes: wishes.collect(),
            authorities: authorities(properties)?,
            connect_timeout: time("sasl.login.connect.timeout.ms", TIMEOUT)?,
            read_timeout: time("sasl.login.read.timeout.ms", TIMEOUT)?,
            first_backoff: time("sasl.login.retry.backoff.ms", FIRST_BACKOFF)?,
            retry_for: properties.millis("sasl.login.retry.backoff.max.ms")?.unwrap_or(RETRY_FOR),
        }))
    }

    /// The URL and the proxy, without users and the query, which may hold secrets.
    pub(super) fn endpoint(&self) -> Name {
        let host = self.endpoint.authority().and_then(|it| it.as_str().rsplit('@').next()).unwrap_or_default();
        let proxy = proxy::describe(&self.endpoint).map(|route| format!(" ({route})"));
        let scheme = self.endpoint.scheme_str().unwrap_or_default();
        format!("{scheme}://{host}{}{}", self.endpoint.path(), proxy.unwrap_or_default()).into()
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
        let Proof { header, form, mut secrets } = self.grant.proof()?;
        let send = || {
            let request = Request::builder().uri(&self.endpoint).header("Accept", "application/json");
            let request = header.iter().fold(request, |request, (name, value)| request.header(*name, value.as_str()));
            if form.is_empty() {
                return self.agent().run(request.body(())?);
            }
            let body =
                form_urlencoded::Serializer::new(String::new()).extend_pairs(form.iter().chain(&self.wishes)).finish();
            self.agent()
                .run(request.method("POST").header("Content-Type", "application/x-www-form-urlencoded").body(body)?)
        };
        // The client makes its TLS context on this thread, and so trusts a store as it does for brokers.
        let mut response = with_java_rules(send)?;
        let body = response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_vec()?;
        let (status, mut json) = (response.status(), serde_json::from_slice::<Value>(&body).unwrap_or_default());
        if !status.is_success() {
            secrets.extend(self.endpoint.query().map(str::to_owned));
            let explanation = error::explanation(&json, &secrets);
            return Err(GrantError::Refused { status, explanation, may_need_encoding: self.grant.may_need_encoding() });
        }
        // Google answers an assertion with an id token, and librdkafka takes that.
        let is_jwt = |token: &Value| token.as_str().is_some_and(|token| token.split('.').count() == 3);
        if matches!(self.grant, Grant::JwtBearer(_)) && !is_jwt(&json["access_token"]) && is_jwt(&json["id_token"]) {
            json["access_token"] = json["id_token"].take();
        }
        if json["access_token"].is_string() { Ok(json.to_string()) } else { Err(GrantError::Malformed) }
    }

    fn agent(&self) -> ureq::Agent {
        let roots = match &self.authorities {
            Some(own) => own.iter().map(|der| Certificate::from_der(der).to_owned()).into(),
            None => RootCerts::PlatformVerifier,
        };
        let config = proxy::agent(&self.endpoint, roots, self.connect_timeout)
            .timeout_recv_response(Some(self.read_timeout))
            .timeout_global(Some(self.connect_timeout + self.read_timeout));
        config.build().new_agent()
    }
}

fn endpoint(properties: Properties<'_>, grant: &Grant) -> Result<Uri, ConnectError> {
    let mut url = properties.get(ENDPOINT).map(|url| url.trim().to_owned());
    let mut options = properties.get("sasl.oauthbearer.config").unwrap_or_default().split(',');
    if let (Grant::AzureInstance, Some(query)) = (grant, options.find_map(|it| it.trim().strip_prefix("query="))) {
        let url = url.get_or_insert_with(|| AZURE_INSTANCE_ENDPOINT.to_owned());
        url.extend([if url.contains('?') { "&" } else { "?" }, query]);
    }
    let is_http = |url: &Uri| matches!(url.scheme_str(), Some("http" | "https"));
    let url = url.and_then(|url| url.parse().ok()).filter(is_http);
    url.ok_or_else(|| ConnectError::property(ENDPOINT, "OIDC needs a URL such as https://HOST/token"))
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
    let read = |path: &Path| crate::support::text_file::read_bytes(std::fs::File::open(path)?, MAX_BYTES);
    let Ok(folder) = path.read_dir() else { return read(path) };
    Ok(folder.flatten().filter_map(|file| read(&file.path()).ok()).collect::<Vec<_>>().join(&b'\n'))
}
