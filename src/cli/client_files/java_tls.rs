//! Translates the Java client's TLS properties.

use super::java_properties::Entry;
use super::translation::{Overrides, Translation};
use super::{pem, stores};
use crate::cli::error::UsageError;

pub(super) fn translate(file: &mut Translation<'_>, overrides: Overrides<'_>) -> Result<(), UsageError> {
    if let Some(entry) = file.take_even_empty("ssl.endpoint.identification.algorithm")? {
        // In Java, an empty text switches the check of the name off.
        file.put(
            &entry.key,
            if entry.value.is_empty() { "none".to_owned() } else { entry.value.to_lowercase() },
            &entry,
        );
    }
    let suites = file.take("ssl.cipher.suites")?;
    let versions = file.take("ssl.enabled.protocols")?.filter(|entry| !entry.value.contains("TLSv1.2"));
    for entry in suites.iter().chain(&versions) {
        let warning = file.error(entry, "not enforced: lagtop offers TLS 1.2 and 1.3 with OpenSSL's default ciphers");
        file.client.warnings.push(warning.to_string());
        file.ignore(entry);
    }
    // A store that was replaced need not open. The trust store still helps to choose among several keys.
    trust(file).or_else(|error| if overrides.trust { Ok(()) } else { Err(error) })?;
    if overrides.identity {
        file.ignore_all(|key| key.starts_with("ssl.keystore."));
    }
    identity(file)?;
    // A file for both clients names its certificates twice, in two formats.
    if file.get("ssl.ca.pem").is_some() {
        file.ignore_all(|key| key.starts_with("ssl.ca."));
    }
    if file.get("ssl.key.pem").is_some() {
        file.ignore_all(|key| key.starts_with("ssl.certificate.") || key.starts_with("ssl.key."));
    }
    Ok(())
}

fn value(entry: Option<&Entry>) -> Option<&str> {
    entry.map(|entry| entry.value.as_str())
}

/// The authorities that sign the brokers' certificates.
fn trust(file: &mut Translation<'_>) -> Result<(), UsageError> {
    let password = file.take("ssl.truststore.password")?;
    file.take("ssl.truststore.type")?;
    let (certificates, entry) = if let Some(entry) = file.take("ssl.truststore.certificates")? {
        (pem::certificates(&entry.value), entry)
    } else if let Some(entry) = file.take("ssl.truststore.location")? {
        let trusted = stores::trusted(&entry.value, value(password.as_ref()));
        (trusted.map_err(|cause| file.error(&entry, format!("the file {} {cause}", entry.value)))?, entry)
    } else {
        return Ok(());
    };
    if certificates.is_empty() {
        return Err(file.error(&entry, "it holds no certificate"));
    }
    file.put("ssl.ca.pem", certificates, &entry);
    Ok(())
}

/// The client's own certificate and key.
fn identity(file: &mut Translation<'_>) -> Result<(), UsageError> {
    if let Some(entry) = file.take("ssl.keystore.certificate.chain")? {
        file.put("ssl.certificate.pem", pem::certificates(&entry.value), &entry);
    }
    if let Some(entry) = file.take("ssl.keystore.key")? {
        file.put("ssl.key.pem", pem::private_keys(&entry.value), &entry);
    }
    file.rename("ssl.key.password", "ssl.key.password")?;
    let password = file.take("ssl.keystore.password")?;
    file.take("ssl.keystore.type")?;
    let Some(entry) = file.take("ssl.keystore.location")? else { return Ok(()) };
    let (key_password, trusted) = (file.get("ssl.key.password"), file.get("ssl.ca.pem").unwrap_or_default());
    match stores::identity(&entry.value, value(password.as_ref()), key_password, trusted) {
        Ok(Some(identity)) => {
            file.put("ssl.certificate.pem", identity.chain, &entry);
            file.put("ssl.key.pem", identity.key, &entry);
        }
        Ok(None) => {
            let warning = file.error(&entry, "the store holds no key, so lagtop has no client certificate");
            file.client.warnings.push(warning.to_string());
        }
        Err(cause) => return Err(file.error(&entry, format!("the file {} {cause}", entry.value))),
    }
    Ok(())
}
