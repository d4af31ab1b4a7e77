//! Java's trust stores and key stores (JKS, PKCS12, PEM) as PEM.

use std::fs::File;
use std::io;
use std::sync::LazyLock;

use openssl::asn1::Asn1Time;
use openssl::error::ErrorStack;
use openssl::pkcs12::Pkcs12;
use openssl::pkey::{PKey, Private};
use openssl::provider::Provider;
use openssl::x509::{X509, X509VerifyResult};
use secrecy::SecretString;
use thiserror::Error;

use super::pem;
use crate::cli::input::expand_home;
use crate::input::kafka::pkcs12_entries;
use crate::support::text_file::{decode_lossy, read_bytes};

/// A trust store with every public authority has less than 300 KB.
const MAX_STORE_BYTES: u64 = 16 << 20;

/// RC2, with which Java encrypted PKCS12 stores until 2021.
static LEGACY_CIPHERS: LazyLock<Option<Provider>> = LazyLock::new(|| Provider::try_load(None, "legacy", true).ok());

/// Each text follows "the file PATH".
#[derive(Debug, Error)]
pub(super) enum StoreError {
    #[error("cannot be read: {0}")]
    Unreadable(#[from] io::Error),
    #[error("is not a JKS, PKCS12 or PEM store")]
    UnknownFormat,
    #[error("needs a password")]
    NoPassword,
    #[error("cannot be opened: the password is wrong, or the file is damaged")]
    WrongPassword,
    #[error(
        "has a cipher of Java 8, and OpenSSL's legacy module is missing here. Install that (Debian: \
         openssl-provider-legacy), or convert the file with a newer Java: \
         keytool -importkeystore -srckeystore OLD -destkeystore NEW.p12"
    )]
    LegacyCipher,
    #[error("has no key that the password opens: check ssl.key.password")]
    WrongKeyPassword,
    #[error("is a JCEKS store with keys. Convert it: keytool -importkeystore -srckeystore OLD -destkeystore NEW.p12")]
    Jceks,
    #[error("is damaged: {0}")]
    Jks(#[from] jks::KeyStoreError),
    #[error("holds a certificate or key that OpenSSL refuses: {0}")]
    OpenSsl(#[from] ErrorStack),
}

/// A client's certificate chain and its key, as PEM.
pub(super) struct Identity {
    pub chain: String,
    pub key: SecretString,
}

enum Store {
    Pem(String),
    Entries { certificates: Vec<X509>, keys: Vec<PKey<Private>> },
}

/// The certificates of a trust store.
pub(super) fn trusted(path: &str, password: Option<&str>) -> Result<String, StoreError> {
    Ok(match read(path, password, None)? {
        Store::Pem(text) => pem::certificates(&text),
        Store::Entries { certificates, .. } => to_pem(&certificates)?,
    })
}

/// The identity in a key store, if it has a key. Of several, it takes one that a `trusted` authority signed and that has
/// not expired.
pub(super) fn identity(
    path: &str,
    password: Option<&str>,
    key_password: Option<&str>,
    trusted: &str,
) -> Result<Option<Identity>, StoreError> {
    let (certificates, keys) = match read(path, password.or(key_password), key_password.or(password).or(Some("")))? {
        Store::Entries { certificates, keys } => (certificates, keys),
        Store::Pem(text) => {
            let key = Some(pem::private_keys(&text)).filter(|key| !key.is_empty());
            return Ok(key.map(|key| Identity { chain: pem::certificates(&text), key: key.into() }));
        }
    };
    let (trusted, now) = (X509::stack_from_pem(trusted.as_bytes())?, Asn1Time::days_from_now(0)?);
    let pairs = keys.iter().flat_map(|key| certificates.iter().map(move |leaf| (key, leaf)));
    let pairs = pairs.filter(|(key, leaf)| is_for(leaf, key));
    let best = pairs.map(|(key, leaf)| (key, chain(leaf, &certificates))).min_by_key(|(_, chain)| {
        let is_trusted = chain.iter().any(|certificate| issuer(certificate, &trusted).is_some());
        (!is_trusted, chain.iter().any(|certificate| certificate.not_after() < now))
    });
    let Some((key, chain)) = best else { return Ok(None) };
    let key = String::from_utf8_lossy(&key.private_key_to_pem_pkcs8()?).into_owned();
    Ok(Some(Identity { chain: to_pem(&chain)?, key: key.into() }))
}

fn issuer<'a>(certificate: &X509, among: &'a [X509]) -> Option<&'a X509> {
    among.iter().find(|issuer| issuer.issued(certificate) == X509VerifyResult::OK)
}

fn chain(leaf: &X509, among: &[X509]) -> Vec<X509> {
    let mut chain = vec![leaf.clone()];
    while let Some(next) = chain.last().and_then(|last| issuer(last, among)).filter(|next| !chain.contains(next)) {
        chain.push(next.clone());
    }
    chain
}

fn to_pem(certificates: &[X509]) -> Result<String, ErrorStack> {
    certificates.iter().map(|certificate| Ok(String::from_utf8_lossy(&certificate.to_pem()?).into_owned())).collect()
}

/// Reads a store by its contents, whatever its declared type. Without a `key_password`, it is a trust store: it has no
/// keys, and of a key's chain only the key's own certificate, as in Java.
fn read(path: &str, password: Option<&str>, key_password: Option<&str>) -> Result<Store, StoreError> {
    let bytes = read_bytes(File::open(expand_home(path))?, MAX_STORE_BYTES)?;
    match bytes[..] {
        [0xce, 0xce, 0xce, 0xce, ..] if key_password.is_some() => Err(StoreError::Jceks),
        [0xfe, 0xed, 0xfe, 0xed, ..] | [0xce, 0xce, 0xce, 0xce, ..] => read_jks(bytes, password, key_password),
        // A DER sequence.
        [0x30, ..] => read_pkcs12(&bytes, password, key_password.is_none()),
        _ => {
            let text = decode_lossy(&bytes);
            if text.contains("-----BEGIN ") { Ok(Store::Pem(text)) } else { Err(StoreError::UnknownFormat) }
        }
    }
}

fn read_pkcs12(bytes: &[u8], password: Option<&str>, is_trust_store: bool) -> Result<Store, StoreError> {
    let has_legacy_ciphers = LEGACY_CIPHERS.is_some();
    let store = Pkcs12::from_der(bytes).map_err(|_| StoreError::UnknownFormat)?;
    let refused = if password.is_some() { StoreError::WrongPassword } else { StoreError::NoPassword };
    let password = password.filter(|password| !password.contains('\0')).unwrap_or_default();
    // OpenSSL checks the password first, and only then looks for the cipher.
    let lacks_cipher = |stack: &ErrorStack| stack.errors().iter().any(|error| error.reason() == Some("unsupported"));
    let parsed = store.parse2(password).map_err(|stack| {
        if !has_legacy_ciphers && lacks_cipher(&stack) { StoreError::LegacyCipher } else { refused }
    })?;
    let entries = pkcs12_entries(&store, password)?;
    let mut certificates: Vec<X509> = parsed.cert.into_iter().chain(parsed.ca.into_iter().flatten()).collect();
    let mut keys: Vec<_> = parsed.pkey.into_iter().chain(entries.keys).collect();
    // Without a key there is no chain, so a store of `openssl pkcs12 -nokeys` counts although nothing in it is marked.
    if is_trust_store && !keys.is_empty() {
        certificates.retain(|certificate| keys.iter().any(|key| is_for(certificate, key)));
        certificates.extend(entries.trusted);
        keys.clear();
    }
    Ok(Store::Entries { certificates, keys })
}

fn is_for(certificate: &X509, key: &PKey<Private>) -> bool {
    certificate.public_key().is_ok_and(|public| public.public_eq(key))
}

fn read_jks(mut bytes: Vec<u8>, password: Option<&str>, key_password: Option<&str>) -> Result<Store, StoreError> {
    let utf16 = |password: &str| password.encode_utf16().flat_map(u16::to_be_bytes).collect::<Vec<u8>>();
    // The crate trusts lengths before it checks the digest, and knows only Latin-1 passwords. Java skips the check if
    // there is no password.
    let (contents, digest) = bytes.split_last_chunk::<20>().ok_or(StoreError::UnknownFormat)?;
    let expected =
        |password| openssl::sha::sha1(&[&utf16(password)[..], jks::common::WHITENER_MESSAGE, contents].concat());
    if password.is_some_and(|password| expected(password) != *digest) {
        return Err(StoreError::WrongPassword);
    }
    // JCEKS stores certificates as JKS does.
    bytes[..4].copy_from_slice(&jks::common::MAGIC.to_be_bytes());
    let options = jks::KeyStoreOptions {
        password_bytes: <[u8]>::to_vec,
        ordered_aliases: true,
        case_exact_aliases: true,
        ..Default::default()
    };
    let mut store = jks::KeyStore::with_options(options);
    match store.load(&bytes[..], b"") {
        Ok(()) | Err(jks::KeyStoreError::InvalidDigest) => {}
        Err(error) => return Err(error.into()),
    }
    let (mut certificates, mut keys, mut is_locked) = (Vec::new(), Vec::new(), false);
    for alias in store.aliases() {
        if store.is_trusted_certificate_entry(&alias) {
            certificates.push(store.get_trusted_certificate_entry(&alias)?.certificate);
            continue;
        }
        let chain = store.get_private_key_entry_certificate_chain(&alias)?;
        let Some(password) = key_password else {
            certificates.extend(chain.into_iter().next());
            continue;
        };
        certificates.extend(chain);
        match store.get_private_key_entry(&alias, &utf16(password)) {
            Ok(entry) => keys.push(PKey::private_key_from_pkcs8(&entry.private_key)?),
            Err(_) => is_locked = true,
        }
    }
    if is_locked && keys.is_empty() {
        return Err(StoreError::WrongKeyPassword);
    }
    let certificates = certificates.iter().map(|certificate| X509::from_der(&certificate.content));
    Ok(Store::Entries { certificates: certificates.collect::<Result<_, _>>()?, keys })
}
