//! Logins by PLAIN, SCRAM and OAUTHBEARER. `rsasl` computes the messages and verifies the server's SCRAM signature.

use std::fmt::Display;
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use kafka_protocol::messages::{SaslAuthenticateResponse, SaslHandshakeResponse};
use kafka_protocol::protocol::Decodable;
use rsasl::callback::{Context, Request as PropertyRequest, SessionCallback, SessionData};
use rsasl::prelude::{Mechname, SASLClient, SASLConfig, Session, SessionError};
use rsasl::property::{AuthId, OAuthBearerKV, OAuthBearerToken, Password};
use secrecy::zeroize::Zeroizing;
use secrecy::{ExposeSecret, SecretString};

use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::connecting::connect_error::{ConnectError, WITHOUT_PASSWORD};
use crate::input::kafka::connecting::obstacle::{
    ConnectionFailure as Failure, blames_connection_rate, spares_credentials,
};
use crate::input::kafka::connecting::properties::Properties;
use crate::input::kafka::connecting::token::{CHECK_IAM_POLICY, Tokens};
use crate::input::kafka::error::code::{AUTHENTICATION, TRANSPORT};
use crate::input::kafka::wire::{Request, Transport, Versions, WireError};

const UNSUPPORTED_SASL_MECHANISM: i16 = 33;
/// Kafka allows 4,096 to 16,384. Fewer would make the password cheap to guess, and far more would stall the collector.
const SCRAM_ITERATIONS: RangeInclusive<u32> = 4096..=100_000;
const CHECK_PASSWORD: &str = "check sasl.mechanism, sasl.username and sasl.password";
const CHECK_TOKEN: &str = "check the token's end, issuer and audience";
const CHECK_SERVER: &str = "check that this address is your broker, and use sasl_ssl";

pub(in crate::input::kafka) enum Credentials {
    Password { mechanism: String, username: String, password: SecretString },
    Token { tokens: Arc<Tokens>, extensions: Vec<(String, String)>, remedy: &'static str },
}

impl Credentials {
    /// Returns `None` if the protocol has no login.
    pub(in crate::input::kafka) fn new(properties: Properties<'_>) -> Result<Option<Self>, ConnectError> {
        let required = |name| properties.get(name).ok_or_else(|| ConnectError::client(WITHOUT_PASSWORD));
        Ok(match properties.mechanism() {
            None => None,
            Some("OAUTHBEARER") => {
                let remedy = if properties.uses_msk_iam() { CHECK_IAM_POLICY } else { CHECK_TOKEN };
                Some(Self::Token {
                    tokens: Tokens::shared(properties)?,
                    extensions: properties.oauth_extensions()?,
                    remedy,
                })
            }
            Some(mechanism) => Some(Self::Password {
                mechanism: mechanism.to_owned(),
                username: required("sasl.username")?.to_owned(),
                password: required("sasl.password")?.into(),
            }),
        })
    }

    /// What to log in with now. It may run the token command.
    pub(in crate::input::kafka) async fn current(&self) -> Result<Identity, Failure> {
        match self {
            Self::Password { mechanism, username, password } => Ok(Identity {
                mechanism: mechanism.clone(),
                username: username.clone(),
                secret: password.clone(),
                extensions: Vec::new(),
                remedy: CHECK_PASSWORD,
            }),
            Self::Token { tokens, extensions, remedy } => {
                let token = tokens.get_async().await.map_err(|error| {
                    Failure::lasting(AUTHENTICATION, format!("no OAUTHBEARER token: {error}"), error.remedy())
                })?;
                let (mechanism, extensions) = ("OAUTHBEARER".to_owned(), extensions.clone());
                Ok(Identity { mechanism, username: token.principal, secret: token.text, extensions, remedy })
            }
        }
    }
}

/// The values of one login.
#[derive(Clone)]
pub(in crate::input::kafka) struct Identity {
    mechanism: String,
    username: String,
    /// The password or the token.
    secret: SecretString,
    extensions: Vec<(String, String)>,
    /// What to do if the broker refuses it.
    remedy: &'static str,
}

impl Identity {
    fn session(&self) -> Option<Session> {
        let config = SASLConfig::builder().with_defaults().with_callback(self.clone()).ok()?;
        SASLClient::new(config).start_suggested(&[Mechname::parse(self.mechanism.as_bytes()).ok()?]).ok()
    }
}

impl SessionCallback for Identity {
    fn callback(&self, _: &SessionData, _: &Context, request: &mut PropertyRequest<'_>) -> Result<(), SessionError> {
        let extensions: Vec<_> = self.extensions.iter().map(|(key, value)| (key.as_str(), value.as_str())).collect();
        request
            .satisfy::<AuthId>(&self.username)?
            .satisfy::<Password>(self.secret.expose_secret().as_bytes())?
            .satisfy::<OAuthBearerToken>(self.secret.expose_secret())?
            .satisfy::<OAuthBearerKV>(&extensions)?;
        Ok(())
    }
}

/// A login, or a re-authentication, on a connection with no request in flight.
pub(in crate::input::kafka) struct Login<'a> {
    pub(super) transport: &'a mut Transport,
    pub(super) versions: &'a Versions,
    pub(super) address: &'a Address,
    pub(super) encrypted: bool,
    pub(super) timeout: Duration,
}

impl Login<'_> {
    /// Checks that the listener takes this mechanism, or needs no login for `None`. Returns that in words.
    pub(super) async fn handshake(&mut self, mechanism: Option<&str>) -> Result<String, Failure> {
        // No broker has the mechanism "-", so it answers with those that it has.
        let asked = mechanism.unwrap_or("-");
        let response: SaslHandshakeResponse = match self.call(Request::SaslHandshake { mechanism: asked }).await {
            Ok(response) => response,
            // Some other implementations do not answer on a listener without logins.
            Err(_) if mechanism.is_none() => return Ok("not known".to_owned()),
            Err(error) => return Err(self.interrupted(&error)),
        };
        let offered = response.mechanisms.iter().map(|name| &**name).collect::<Vec<_>>().join(", ");
        let channel = if self.encrypted { "ssl" } else { "plaintext" };
        let (cause, remedy) = match (response.error_code, mechanism) {
            (0, _) => return Ok(format!("takes {asked}")),
            (UNSUPPORTED_SASL_MECHANISM, Some(_)) => (
                format!("does not take logins by {asked}, only by {offered}"),
                format!("set sasl.mechanism to one of {offered}"),
            ),
            (UNSUPPORTED_SASL_MECHANISM, None) => (
                format!("wants a login, by {offered}"),
                format!("set security.protocol=sasl_{channel}, sasl.mechanism, sasl.username and sasl.password"),
            ),
            (_, Some(_)) => ("takes no login".to_owned(), format!("set security.protocol={channel}")),
            (_, None) => return Ok("not needed".to_owned()),
        };
        Err(Failure::lasting(AUTHENTICATION, format!("{} {cause}", self.address), remedy))
    }

    /// The first step of a login, which sends no credentials.
    pub(in crate::input::kafka) async fn choose_mechanism(&mut self, identity: &Identity) -> Result<(), Failure> {
        self.handshake(Some(&identity.mechanism)).await.map(drop)
    }

    /// The second step. Returns the lifetime of the session if the broker limits it (KIP-368).
    pub(in crate::input::kafka) async fn authenticate(
        &mut self,
        identity: &Identity,
    ) -> Result<Option<Duration>, Failure> {
        let uses_token = identity.mechanism == "OAUTHBEARER";
        let remedy = identity.remedy;
        let mut session = identity.session().ok_or_else(|| self.refused("the mechanism is not built in", remedy))?;
        let mut message = Zeroizing::new(Vec::new());
        let mut state = session.step(None, &mut *message).map_err(|error| self.refused(error, remedy))?;
        loop {
            let response = self.call(Request::SaslAuthenticate(&message)).await;
            let response: SaslAuthenticateResponse = response.map_err(|error| self.interrupted(&error))?;
            if response.error_code != 0 {
                let told = response.error_message.as_deref().unwrap_or("the broker gives no reason");
                // A broker's login plugin may quote what it was sent.
                let text = told.replace(identity.secret.expose_secret(), "…");
                if spares_credentials(told) {
                    return Err(Failure { is_hang_up: blames_connection_rate(told), ..self.postponed(&text) });
                }
                let text = text.trim_start_matches("Authentication failed during authentication due to ");
                return Err(self.refused(text.trim_start_matches("Authentication failed: "), remedy));
            }
            if uses_token && !response.auth_bytes.is_empty() {
                return Err(self.refused("the broker refuses the token", remedy));
            }
            if state.is_running() {
                if !has_sound_iterations(&response.auth_bytes) {
                    let (min, max) = SCRAM_ITERATIONS.into_inner();
                    let cause = format!("the broker's SCRAM iteration count is not between {min} and {max}");
                    return Err(self.refused(cause, CHECK_SERVER));
                }
                message.clear();
                state = session.step(Some(&response.auth_bytes), &mut *message).map_err(|error| match error {
                    SessionError::MutualAuthenticationFailed => {
                        self.refused("the broker's SCRAM signature is wrong", CHECK_SERVER)
                    }
                    error => self.refused(error, remedy),
                })?;
            }
            if state.is_finished() {
                let lifetime = u64::try_from(response.session_lifetime_ms).ok().filter(|millis| *millis > 0);
                return Ok(lifetime.map(Duration::from_millis));
            }
        }
    }

    async fn call<T: Decodable>(&mut self, request: Request<'_>) -> Result<T, WireError> {
        self.transport.call(&self.versions.encode(request)?, self.timeout).await?.decode()
    }

    fn refused(&self, cause: impl Display, remedy: &str) -> Failure {
        Failure::lasting(AUTHENTICATION, format!("{}: authentication failed: {cause}", self.address), remedy)
    }

    fn postponed(&self, text: &str) -> Failure {
        let cause = format!("{} does not take a login now: {text}", self.address);
        Failure::transient(TRANSPORT, cause, "look for clients that connect too often")
    }

    /// A slow or lost connection says nothing about the credentials.
    fn interrupted(&self, error: &WireError) -> Failure {
        let remedy = match error {
            WireError::Timeout => "if the broker is slow, raise socket.connection.setup.timeout.ms",
            WireError::Unsupported(_) => "try --kafka-client librdkafka",
            _ => "check whether this port takes logins",
        };
        Failure::transient(TRANSPORT, format!("during the login, {} {error}", self.address), remedy)
    }
}

/// Whether a SCRAM message has no iteration count outside [`SCRAM_ITERATIONS`].
fn has_sound_iterations(message: &[u8]) -> bool {
    let message = String::from_utf8_lossy(message);
    let mut counts = message.split(',').filter_map(|attribute| attribute.strip_prefix("i="));
    counts.all(|count| count.parse().is_ok_and(|count| SCRAM_ITERATIONS.contains(&count)))
}
