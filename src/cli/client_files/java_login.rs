//! Translates the Java client's SASL properties and its JAAS login module.

use std::fs::File;
use std::time::SystemTime;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::{Value, json};

use super::jaas::{self, Login};
use super::java_properties::Entry;
use super::syntax::MAX_FILE_BYTES;
use super::translation::Translation;
use crate::cli::error::UsageError;
use crate::cli::input::expand_home;
use crate::cli::property::Property;
use crate::text_file;

const MECHANISM: &str = "sasl.mechanism";
const TOKEN: &str = "sasl.oauthbearer.token";
const HANDLERS: [&str; 2] = ["sasl.login.callback.handler.class", "sasl.client.callback.handler.class"];

/// An unsecured token is made once, so it has to outlast the dashboard.
const UNSECURED_TOKEN_SECONDS: u64 = 365 * 24 * 3600;

/// Options of login modules, and their properties.
const PASSWORD: &[(&str, &str)] = &[("username", "sasl.username"), ("password", "sasl.password")];
const OAUTH: &[(&str, &str)] = &[
    ("clientId", "sasl.oauthbearer.client.id"),
    ("clientSecret", "sasl.oauthbearer.client.secret"),
    ("scope", "sasl.oauthbearer.scope"),
];
const KERBEROS: &[(&str, &str)] = &[
    ("principal", "sasl.kerberos.principal"),
    ("keyTab", "sasl.kerberos.keytab"),
    ("serviceName", "sasl.kerberos.service.name"),
];
const MSK_IAM: &[(&str, &str)] = &[
    ("awsProfileName", "lagtop.msk.profile"),
    ("awsRoleArn", "lagtop.msk.role.arn"),
    ("awsRoleSessionName", "lagtop.msk.role.session.name"),
];

/// With `--token-command`, only the extensions of the file's login count.
pub(super) fn extensions_only(file: &mut Translation<'_>) -> Result<(), UsageError> {
    let has_extensions = file.entries.get("sasl.jaas.config").is_some_and(|entry| entry.value.contains("extension_"));
    match login(file) {
        Ok(Some((login, entry))) => extensions(file, &login, &entry),
        Err(error) if has_extensions => return Err(error),
        _ => {}
    }
    file.ignore_all(|key| key.starts_with("sasl.") && key != "sasl.oauthbearer.extensions");
    Ok(())
}

pub(super) fn translate(file: &mut Translation<'_>) -> Result<(), UsageError> {
    file.rename(MECHANISM, MECHANISM)?;
    let is_msk_class = |entry: &Entry| entry.value.contains("software.amazon.msk.auth.iam.");
    let is_msk = file.get(MECHANISM) == Some("AWS_MSK_IAM") || file.entries.values().any(is_msk_class);
    match login(file)? {
        Some((login, entry)) if is_msk => msk_iam(file, &login, &entry)?,
        Some((login, entry)) => module(file, &login, &entry)?,
        None => {}
    }
    for key in ["sasl.kerberos.service.name", "sasl.oauthbearer.scope"] {
        file.rename(key, key)?;
    }
    for name in ["client.id", "client.secret"] {
        file.rename(&format!("sasl.oauthbearer.client.credentials.{name}"), &format!("sasl.oauthbearer.{name}"))?;
    }
    if file.get(MECHANISM) == Some("OAUTHBEARER")
        && let Some(entry) = file.take("sasl.oauthbearer.token.endpoint.url")?
    {
        if let Some(path) = entry.value.strip_prefix("file:") {
            file.client.properties.push(Property::reference(TOKEN, format!("@{path}"), &file.origin(&entry)));
        } else {
            file.put("sasl.oauthbearer.method", "oidc", &entry);
            file.put(&entry.key, entry.value.as_str(), &entry);
        }
    }
    Ok(())
}

/// The login module of `sasl.jaas.config`, or else of the JAAS file that `KAFKA_OPTS` names.
fn login(file: &mut Translation<'_>) -> Result<Option<(Login, Entry)>, UsageError> {
    if let Some(entry) = file.take("sasl.jaas.config")? {
        return Ok(Some((jaas::read(&entry.value).map_err(|cause| file.error(&entry, cause))?, entry)));
    }
    let options = (file.variables)("KAFKA_OPTS").and_then(|options| shlex::split(&options)).unwrap_or_default();
    let path = options.iter().rev().find_map(|option| option.strip_prefix("-Djava.security.auth.login.config="));
    let Some(path) = path.filter(|_| !file.entries.contains_key("sasl.username")) else { return Ok(None) };
    let path = path.trim_start_matches('=').trim_start_matches("file:");
    let entry = Entry { key: format!("{path} (from KAFKA_OPTS)"), value: String::new(), line: 0 };
    let text = File::open(expand_home(path)).and_then(|jaas| text_file::read(jaas, MAX_FILE_BYTES));
    let text = text.map_err(|cause| file.error(&entry, format!("it cannot be read: {cause}")))?;
    Ok(Some((jaas::read_file(&text).map_err(|cause| file.error(&entry, cause))?, entry)))
}

fn module(file: &mut Translation<'_>, login: &Login, entry: &Entry) -> Result<(), UsageError> {
    let names = match login.module.rsplit('.').next().unwrap_or_default() {
        "PlainLoginModule" | "ScramLoginModule" => PASSWORD,
        "OAuthBearerLoginModule" => {
            extensions(file, login, entry);
            if let Some(token) = unsecured_token(login) {
                file.put(TOKEN, token, entry);
            }
            OAUTH
        }
        "Krb5LoginModule" => KERBEROS,
        _ => return Err(file.error(entry, format!("lagtop has no equivalent of the login module {}", login.module))),
    };
    if login.options.get("tokenauth").is_some_and(|value| value.eq_ignore_ascii_case("true")) {
        return Err(file.error(entry, "lagtop cannot log in with a delegation token; use its owner's login"));
    }
    options(file, names, login, entry);
    Ok(())
}

/// MSK takes the same IAM identity by OAUTHBEARER, on the same port.
fn msk_iam(file: &mut Translation<'_>, login: &Login, entry: &Entry) -> Result<(), UsageError> {
    let is_unsupported =
        |option: &&String| option.starts_with("awsRole") && MSK_IAM.iter().all(|(name, _)| name != option);
    if let Some(option) = login.options.keys().find(is_unsupported) {
        return Err(
            file.error(entry, format!("lagtop lacks {option}: put it in an AWS profile, and set awsProfileName"))
        );
    }
    file.entries.retain(|key, _| !HANDLERS.contains(&key.as_str()));
    file.put(MECHANISM, "OAUTHBEARER", entry);
    file.put("lagtop.msk.iam", "true", entry);
    options(file, MSK_IAM, login, entry);
    Ok(())
}

fn options(file: &mut Translation<'_>, names: &[(&str, &str)], login: &Login, entry: &Entry) {
    for (option, key) in names {
        if let Some(value) = login.options.get(*option) {
            file.put(key, value.as_str(), entry);
        }
    }
}

/// SASL extensions (KIP-342), such as Confluent Cloud's `logicalCluster`.
fn extensions(file: &mut Translation<'_>, login: &Login, entry: &Entry) {
    let pairs = login.options.iter().filter_map(|(option, value)| {
        let name = option.strip_prefix("extension_").or_else(|| option.strip_prefix("unsecuredLoginExtension_"))?;
        Some(format!("{name}={}", value.replace('\\', "\\\\").replace(',', "\\,")))
    });
    let pairs: Vec<String> = pairs.collect();
    if !pairs.is_empty() {
        file.put("sasl.oauthbearer.extensions", pairs.join(","), entry);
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
