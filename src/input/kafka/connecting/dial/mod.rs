//! Opens a connection to a broker step by step: name, TCP, TLS, ApiVersions, login.
//!
//! The native client and `lagtop doctor` take the same steps, so both name the same cause and remedy.

mod sasl;
mod steps;
#[cfg(test)]
mod tests;
mod tls;

use std::collections::BTreeMap;
use std::time::{Duration, Instant, SystemTime};

pub(in crate::input::kafka) use sasl::Credentials;
pub(in crate::input::kafka) use steps::{Attempt, Dialer, Opened};
pub(crate) use steps::{Reached, Step};
pub(crate) use tls::Certificate;
pub(in crate::input::kafka) use tls::public_authorities;

use super::connect_error::ConnectError;
use super::obstacle::Obstacle;
use super::properties::Properties;
use super::token::Tokens;
use crate::model::figures::duration;

/// Tries to reach `HOST:PORT` with these properties, and checks that the broker takes the login mechanism. It sends no
/// credentials. Blocks; each step after the name lookup takes at most `within`.
pub(crate) fn reach(address: &str, properties: &BTreeMap<String, String>, within: Duration) -> Reached {
    let examine = || {
        let dialer = Dialer::new(Properties(properties))?;
        let address = dialer.map.advertised(address.parse().map_err(ConnectError::client)?);
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(ConnectError::client)?;
        let attempt = Attempt { dialer: &dialer, address: &address, timeout: within, diagnose: true };
        let reached = runtime.block_on(attempt.examine());
        // A name lookup that timed out may still run.
        runtime.shutdown_background();
        Ok(reached)
    };
    // The caller's thread may belong to another runtime.
    let outcome = std::thread::scope(|scope| scope.spawn(examine).join());
    outcome.unwrap_or_else(|panic| std::panic::resume_unwind(panic)).unwrap_or_else(|error: ConnectError| {
        let remedy = "check the properties, and the files and passwords that they name".to_owned();
        let found = Err(Obstacle { cause: error.to_string(), remedy, lasting: true });
        Reached { steps: vec![Step { name: "settings", found, took: Duration::ZERO }], ..Reached::default() }
    })
}

/// Asks the OIDC issuer for a token, if the login has one. [`reach`] reports wrong settings. Blocks.
pub(crate) fn reach_issuer(properties: Properties<'_>) -> Option<Step> {
    properties.mechanism().filter(|mechanism| *mechanism == "OAUTHBEARER")?;
    let tokens = Tokens::shared(properties).ok()?;
    let (endpoint, began) = (tokens.endpoint()?, Instant::now());
    let found = match tokens.get() {
        Ok(token) => {
            let lifetime = duration(token.expires_at.since(SystemTime::now().into()));
            Ok(format!("from {endpoint}, valid for {lifetime}"))
        }
        Err(error) => Err(Obstacle { cause: error.to_string(), remedy: error.remedy().to_owned(), lasting: true }),
    };
    Some(Step { name: "token", found, took: began.elapsed() })
}
