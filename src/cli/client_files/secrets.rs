//! The environment variables from which a client's file takes its secrets, whether or not lagtop uses those.

use std::path::Path;

use super::spring;
use super::syntax::{self, Dialect};
use crate::cli::property::{is_secret, referenced_names};
use crate::support::subprocess;

/// Spring and Strimzi read variables such as `OAUTH_CLIENT_SECRET`, which no file names.
const PREFIXES_OF_IMPLIED_VARIABLES: [&str; 2] = ["spring.", "oauth."];

/// Keeps them from the programs that lagtop starts.
pub(in crate::cli) fn withhold_secret_variables(path: &Path, bytes: &[u8]) {
    let all = std::env::vars_os().filter_map(|(name, _)| name.into_string().ok());
    subprocess::withhold_variables(&of_settings(&written_settings(path, bytes), all));
}

/// Those of the `variables` that a secret among these keys and values comes from.
fn of_settings(settings: &[(String, String)], variables: impl Iterator<Item = String>) -> Vec<String> {
    let secret_keys = settings.iter().map(|(key, _)| key).filter(|key| is_secret(&key.to_lowercase()));
    let mut sources: Vec<String> = secret_keys.map(|key| relaxed(key)).collect();
    // In Spring, `password=${app.pw}` may lead on to `app.pw=${PW}`.
    let mut followed = 0;
    while let Some(source) = sources.get(followed).cloned() {
        let values = settings.iter().filter(|(key, _)| relaxed(key) == source);
        for name in values.flat_map(|(_, value)| referenced_names(value)).map(relaxed) {
            if !sources.contains(&name) {
                sources.push(name);
            }
        }
        followed += 1;
    }
    variables.filter(|name| sources.contains(&relaxed(name)) || is_implied_secret(name)).collect()
}

fn is_implied_secret(variable: &str) -> bool {
    let key = variable.to_lowercase().replace('_', ".");
    let is_token = key.rsplit('.').next().is_some_and(|last| ["token", "assertion"].contains(&last));
    PREFIXES_OF_IMPLIED_VARIABLES.iter().any(|prefix| key.starts_with(prefix)) && (is_secret(&key) || is_token)
}

/// To Spring, `app.my-pw`, `APP_MYPW` and `APP_MY_PW` are one name.
fn relaxed(name: &str) -> String {
    name.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_lowercase()).collect()
}

/// The keys and values of a file as they are written. For Spring, also those of its siblings, for all profiles.
fn written_settings(path: &Path, bytes: &[u8]) -> Vec<(String, String)> {
    if spring::is_spring(path, bytes) {
        return spring::written_settings(path, bytes);
    }
    let entries = syntax::read(bytes, Dialect::Java).map_or_default(|(entries, _)| entries);
    entries.into_iter().map(|entry| (entry.key, entry.value)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_of_client_file_gives_its_secret_variables() {
        let all = "BROKERS DB JAAS OAUTH_CLIENT_ID OAUTH_CLIENT_SECRET PW SPRING_PROFILES_ACTIVE STORE_PW";
        let secret = |file: &str, text: &str| {
            let folder = tempfile::tempdir().unwrap();
            let path = folder.path().join(file);
            std::fs::write(&path, text).unwrap();
            std::fs::write(folder.path().join("application-prod.yml"), "spring.datasource.password: ${DB}").unwrap();
            let settings = written_settings(&path, text.as_bytes());
            of_settings(&settings, all.split(' ').map(str::to_owned)).join(" ")
        };
        let java = "bootstrap.servers=${env:BROKERS}\nsasl.jaas.config=\\\n  ${env:JAAS}\n";
        assert_eq!(secret("client.properties", java), "JAAS OAUTH_CLIENT_SECRET");
        let spring = "app.pw: ${PW:${store.pw}}\nspring.kafka:\n  bootstrap-servers: ${BROKERS}\n  \
                      ssl:\n    key-store-password: ${app.pw}\n";
        assert_eq!(secret("application.yml", spring), "DB OAUTH_CLIENT_SECRET PW STORE_PW");
    }
}
