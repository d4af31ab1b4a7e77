//! Translates OAUTHBEARER logins: those of Kafka's own callback handler, and of Strimzi's.

use std::collections::BTreeMap;
use std::time::SystemTime;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::{Value, json};

use super::jaas::Login;
use super::java_properties::Entry;
use super::translation::Translation;
use super::{java_assertion, pem, stores};
use crate::cli::error::UsageError;
use crate::cli::input::locate_property;
use crate::cli::property::Property;

const HANDLER: &str = "sasl.login.callback.handler.class";
const STRIMZI_HANDLER: &str = "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler";
const GOOGLE_HANDLER: &str = "com.google.cloud.hosted.kafka.auth.GcpLoginCallbackHandler";
const TOKEN: &str = "sasl.oauthbearer.token";
const ENDPOINT: &str = "sasl.oauthbearer.token.endpoint.url";
/// An unsecured token is made once, so it has to outlast the dashboard.
const UNSECURED_TOKEN_SECONDS: u64 = 365 * 24 * 3600;

/// Google's brokers take an access token only inside a JWT of their own form, which gcloud does not print.
const FOR_GOOGLE: &str = concat!(
    "it is Java code. With gcloud, this replaces it: --token-command '",
    r#"b() { printf %s "$1" | base64 | tr /+ _- | tr -dc A-Za-z0-9_-; }; t=$(gcloud auth print-access-token) && n=$(date +%s) && "#,
    r#"echo $(b "{\"typ\":\"JWT\",\"alg\":\"GOOG_OAUTH2_TOKEN\"}")."#,
    r#"$(b "{\"iat\":$n,\"exp\":$((n+200)),\"iss\":\"Google\",\"scope\":\"kafka\",\"sub\":\"$(gcloud config get account)\"}").$(b "$t")'"#,
);

/// Options of the login module, and their properties. Strimzi's are without their prefix `oauth.`.
const OF_KAFKA: &[(&str, &str)] = &[
    ("clientId", "sasl.oauthbearer.client.id"),
    ("clientSecret", "sasl.oauthbearer.client.secret"),
    ("scope", "sasl.oauthbearer.scope"),
];
const OF_STRIMZI: &[(&str, &str)] = &[
    ("client.id", "sasl.oauthbearer.client.id"),
    ("client.secret", "sasl.oauthbearer.client.secret"),
    ("scope", "sasl.oauthbearer.scope"),
    ("audience", "lagtop.oauth.audience"),
    ("client.credentials.grant.type", "sasl.oauthbearer.grant.type"),
    ("access.token", TOKEN),
];
/// Options with which Java would log in in another way, and perhaps as someone else.
const REFUSED: [&str; 7] = [
    "refresh.token",
    "refresh.token.location",
    "password.grant.username",
    "client.assertion",
    "client.assertion.location",
    "ssl.keystore.location",
    "ssl.keystore.key",
];

/// The options of an `OAuthBearerLoginModule`.
pub(super) fn module(file: &mut Translation<'_>, login: &Login, entry: &Entry) -> Result<(), UsageError> {
    let handler = |class: &str| file.entries.get(HANDLER).filter(|handler| handler.value.trim() == class);
    if let Some(handler) = handler(GOOGLE_HANDLER) {
        return Err(file.error(handler, FOR_GOOGLE));
    }
    let is_strimzi = handler(STRIMZI_HANDLER).is_some();
    let (prefix, names) = if is_strimzi { ("oauth.", OF_STRIMZI) } else { ("", OF_KAFKA) };
    let variables = file.variables;
    let option = |name: &str| {
        let name = format!("{prefix}{name}");
        // For Strimzi, OAUTH_CLIENT_SECRET overrides oauth.client.secret.
        let variable = variables(&name.replace('.', "_").to_uppercase()).filter(|_| is_strimzi);
        variable.or_else(|| login.options.get(&name).cloned()).filter(|value| !value.is_empty())
    };
    if let Some(name) = REFUSED.iter().find(|name| option(name).is_some()) {
        return Err(file.error(
            entry,
            format!("lagtop lacks {prefix}{name}: --token-command can get a token from another program"),
        ));
    }
    let mut properties: BTreeMap<&str, String> =
        names.iter().filter_map(|(name, key)| Some((*key, option(name)?))).collect();
    properties.extend(unsecured_token(login).map(|token| (TOKEN, token)));
    if let Some(certificates) = option("ssl.truststore.certificates") {
        properties.insert("https.ca.pem", pem::certificates(&certificates));
    } else if let Some(path) = option("ssl.truststore.location") {
        let path = locate_property("ssl.truststore.location", &path, file.folder);
        let trusted = stores::trusted(&path, option("ssl.truststore.password").as_deref());
        properties
            .insert("https.ca.pem", trusted.map_err(|cause| file.error(entry, format!("the file {path} {cause}")))?);
    }
    if properties.get("https.ca.pem").is_some_and(String::is_empty) {
        return Err(file.error(entry, "its trust store holds no certificate"));
    }
    if is_strimzi {
        file.entries.remove(HANDLER);
        for (name, key) in [
            ("connect.timeout.seconds", "sasl.login.connect.timeout.ms"),
            ("read.timeout.seconds", "sasl.login.read.timeout.ms"),
        ] {
            let Some(seconds) = option(name) else { continue };
            let seconds: u32 =
                seconds.parse().map_err(|_| file.error(entry, format!("oauth.{name}: write a whole number")))?;
            properties.insert(key, (u64::from(seconds) * 1000).to_string());
        }
        if let Some(url) =
            option("access.token.location").map(|path| format!("file:{path}")).or_else(|| option("token.endpoint.uri"))
        {
            endpoint(file, &url, entry);
        }
    }
    for (key, value) in properties {
        file.put(key, value, entry);
    }
    Ok(())
}

/// The properties beside the login module. As in Java, they override its options.
pub(super) fn properties(file: &mut Translation<'_>) -> Result<(), UsageError> {
    for key in [
        "sasl.oauthbearer.scope",
        "sasl.oauthbearer.header.urlencode",
        "sasl.login.connect.timeout.ms",
        "sasl.login.read.timeout.ms",
        "sasl.login.retry.backoff.ms",
        "sasl.login.retry.backoff.max.ms",
    ] {
        file.rename(key, key)?;
    }
    for name in ["client.id", "client.secret"] {
        file.rename(&format!("sasl.oauthbearer.client.credentials.{name}"), &format!("sasl.oauthbearer.{name}"))?;
    }
    if file.get("sasl.mechanism") == Some("OAUTHBEARER")
        && let Some(entry) = file.take(ENDPOINT)?
    {
        endpoint(file, &entry.value, &entry);
        java_assertion::translate(file)?;
    }
    Ok(())
}

fn endpoint(file: &mut Translation<'_>, url: &str, entry: &Entry) {
    if let Some(path) = url.strip_prefix("file:") {
        file.client.properties.push(Property::reference(TOKEN, format!("@{path}"), &file.origin(entry)));
    } else {
        file.put("sasl.oauthbearer.method", "oidc", entry);
        file.put(ENDPOINT, url, entry);
    }
}

/// The token without a signature that Kafka's default handler makes for test clusters.
fn unsecured_token(login: &Login) -> Option<String> {
    let claims = login.options.iter().filter_map(|(option, value)| {
        let (kind, name) = option.strip_prefix("unsecuredLogin")?.split_once("Claim_")?;
        let value: Value = match kind {
            "Number" => value.parse::<f64>().ok()?.into(),
            // The first character separates the items.
            "List" => value.split(value.chars().next()?).skip(1).collect(),
            _ => value.as_str().into(),
        };
        Some((name, value))
    });
    let mut claims = Some(claims.collect::<Value>()).filter(|claims| *claims != json!({}))?;
    let now = SystemTime::UNIX_EPOCH.elapsed().ok()?.as_secs();
    (claims["iat"], claims["exp"]) = (now.into(), (now + UNSECURED_TOKEN_SECONDS).into());
    let [header, claims] = [json!({"alg": "none"}), claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string()));
    Some(format!("{header}.{claims}."))
}
