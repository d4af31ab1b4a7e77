//! Translates the jwt-bearer grant of the Java client (KIP-1139). librdkafka has nearly the same names for it.

use std::fs::File;

use serde_json::Value;

use super::syntax::MAX_FILE_BYTES;
use super::translation::Translation;
use crate::cli::error::UsageError;
use crate::cli::input::locate;
use crate::support::text_file;

const RETRIEVER: &str = "sasl.oauthbearer.jwt.retriever.class";
const JWT_BEARER_RETRIEVER: &str = "org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever";
const JWT_BEARER: &str = "urn:ietf:params:oauth:grant-type:jwt-bearer";
const PREFIX: &str = "sasl.oauthbearer.assertion.";
const TEMPLATE: &str = "sasl.oauthbearer.assertion.jwt.template.file";

/// Where an assertion comes from: it is ready, or the client signs one.
const SOURCES: [&str; 2] = ["file", "private.key.file"];
const SAME_NAMES: [&str; 5] =
    ["algorithm", "private.key.passphrase", "claim.exp.seconds", "claim.nbf.seconds", "claim.jti.include"];

/// Does nothing for another retriever. Those send an assertion in place of a client secret, which is another grant.
pub(super) fn translate(file: &mut Translation<'_>) -> Result<(), UsageError> {
    let key = |name: &str| format!("{PREFIX}{name}");
    let value = |key: &str| file.entries.get(key).map_or("", |entry| entry.value.trim());
    if value(RETRIEVER) != JWT_BEARER_RETRIEVER || SOURCES.iter().all(|source| value(&key(source)).is_empty()) {
        return Ok(());
    }
    if let Some(retriever) = file.take(RETRIEVER)? {
        file.put("sasl.oauthbearer.grant.type", JWT_BEARER, &retriever);
    }
    for source in SOURCES {
        rename_path(file, &key(source), &key(source))?;
    }
    rename_path(file, &key("template.file"), TEMPLATE)?;
    for name in SAME_NAMES {
        file.rename(&key(name), &key(name))?;
    }
    // A claim in the template overrides the property in Java, but not in librdkafka. The wrong one is another identity.
    let template = file.get(TEMPLATE).and_then(read_template).unwrap_or_default();
    for claim in ["aud", "iss", "sub"] {
        if template["payload"].get(claim).is_none() {
            let key = key(&format!("claim.{claim}"));
            file.rename(&key, &key)?;
        }
    }
    Ok(())
}

fn rename_path(file: &mut Translation<'_>, java: &str, librdkafka: &str) -> Result<(), UsageError> {
    if let Some(entry) = file.take(java)? {
        file.put(librdkafka, locate(&entry.value, file.folder), &entry);
    }
    Ok(())
}

/// The login reads the file again, and reports what is wrong with it.
fn read_template(path: &str) -> Option<Value> {
    serde_json::from_str(&text_file::read(File::open(path).ok()?, MAX_FILE_BYTES).ok()?).ok()
}
