//! Translates the Java client's SASL properties and its JAAS login module.

use std::fs::File;

use super::jaas::{self, Login};
use super::java_oauth;
use super::java_properties::Entry;
use super::syntax::MAX_FILE_BYTES;
use super::translation::Translation;
use crate::cli::error::UsageError;
use crate::cli::input::expand_home;
use crate::support::text_file;

const MECHANISM: &str = "sasl.mechanism";
const HANDLERS: [&str; 2] = ["sasl.login.callback.handler.class", "sasl.client.callback.handler.class"];

/// Options of login modules, and their properties.
const PASSWORD: &[(&str, &str)] = &[("username", "sasl.username"), ("password", "sasl.password")];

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
    file.rename("sasl.kerberos.service.name", "sasl.kerberos.service.name")?;
    java_oauth::properties(file)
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
            return java_oauth::module(file, login, entry);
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
        let name = ["extension_", "unsecuredLoginExtension_", "oauth.sasl.extension."]
            .iter()
            .find_map(|it| option.strip_prefix(it))?;
        Some(format!("{name}={}", value.replace('\\', "\\\\").replace(',', "\\,")))
    });
    let pairs: Vec<String> = pairs.collect();
    if !pairs.is_empty() {
        file.put("sasl.oauthbearer.extensions", pairs.join(","), entry);
    }
}
