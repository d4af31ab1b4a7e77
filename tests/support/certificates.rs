//! Certificates of brokers and clients, made by the tests: good ones, and one for each way to be wrong.

use std::path::Path;

use openssl::asn1::Asn1Time;
use openssl::bn::{BigNum, MsbOption};
use openssl::ec::{EcGroup, EcKey};
use openssl::hash::MessageDigest;
use openssl::nid::Nid;
use openssl::pkcs12::Pkcs12;
use openssl::pkey::{PKey, Private};
use openssl::x509::extension::{BasicConstraints, SubjectAlternativeName};
use openssl::x509::{X509, X509Builder, X509Name};

const DAY: i64 = 24 * 3600;

/// When a certificate is valid, in days from now.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Validity {
    Now,
    Expired,
    Later,
}

/// A certificate authority.
pub(crate) struct Authority {
    certificate: X509,
    key: PKey<Private>,
}

/// A certificate with its key.
pub(crate) struct Identity {
    certificate: X509,
    key: PKey<Private>,
}

impl Authority {
    pub(crate) fn new(name: &str) -> Self {
        Self::signed_by(None, name)
    }

    pub(crate) fn intermediate(&self, name: &str) -> Self {
        Self::signed_by(Some(self), name)
    }

    fn signed_by(issuer: Option<&Self>, name: &str) -> Self {
        let key = key();
        let mut builder = builder(name, &key, Validity::Now);
        let own = subject(name);
        builder.set_issuer_name(issuer.map_or(&own, |issuer| issuer.certificate.subject_name())).expect("an issuer");
        builder.append_extension(BasicConstraints::new().critical().ca().build().expect("CA")).expect("CA");
        builder.sign(issuer.map_or(&key, |issuer| &issuer.key), MessageDigest::sha256()).expect("a signature");
        Self { certificate: builder.build(), key }
    }

    /// Signs a certificate for these names: host names, and addresses with `ip:` before them.
    pub(crate) fn sign(&self, name: &str, alternatives: &[&str], validity: Validity) -> Identity {
        let key = key();
        let mut builder = builder(name, &key, validity);
        builder.set_issuer_name(self.certificate.subject_name()).expect("an issuer");
        if !alternatives.is_empty() {
            let mut names = SubjectAlternativeName::new();
            for name in alternatives {
                match name.strip_prefix("ip:") {
                    Some(address) => names.ip(address),
                    None => names.dns(name),
                };
            }
            let names = names.build(&builder.x509v3_context(Some(&self.certificate), None)).expect("names");
            builder.append_extension(names).expect("names");
        }
        builder.sign(&self.key, MessageDigest::sha256()).expect("a signature");
        Identity { certificate: builder.build(), key }
    }

    pub(crate) fn pem(&self) -> String {
        text(self.certificate.to_pem())
    }
}

impl Identity {
    /// The certificate and the key, as a Java PEM store has them.
    pub(crate) fn pem(&self) -> String {
        text(self.key.private_key_to_pem_pkcs8()) + &text(self.certificate.to_pem())
    }

    /// Writes a PKCS12 store.
    pub(crate) fn write_pkcs12(&self, path: &Path, password: &str) {
        let store = Pkcs12::builder().name("own").pkey(&self.key).cert(&self.certificate).build2(password);
        std::fs::write(path, store.and_then(|store| store.to_der()).expect("a store")).expect("a file");
    }
}

fn key() -> PKey<Private> {
    let group = EcGroup::from_curve_name(Nid::X9_62_PRIME256V1).expect("a curve");
    PKey::from_ec_key(EcKey::generate(&group).expect("a key")).expect("a key")
}

fn subject(name: &str) -> X509Name {
    let mut subject = X509Name::builder().expect("a name");
    subject.append_entry_by_text("CN", name).expect("a name");
    subject.build()
}

fn builder(name: &str, key: &PKey<Private>, validity: Validity) -> X509Builder {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).expect("now").as_secs();
    let at = |days: i64| Asn1Time::from_unix(now.cast_signed() + days * DAY).expect("a time");
    let (from, until) = match validity {
        Validity::Now => (-1, 365),
        Validity::Expired => (-20, -10),
        Validity::Later => (10, 20),
    };
    let mut serial = BigNum::new().expect("a number");
    serial.rand(127, MsbOption::MAYBE_ZERO, false).expect("a number");
    let mut builder = X509::builder().expect("a builder");
    builder.set_version(2).expect("version 3");
    builder.set_serial_number(&serial.to_asn1_integer().expect("a number")).expect("a number");
    builder.set_subject_name(&subject(name)).expect("a name");
    builder.set_pubkey(key).expect("a key");
    builder.set_not_before(&at(from)).expect("a time");
    builder.set_not_after(&at(until)).expect("a time");
    builder
}

fn text(pem: Result<Vec<u8>, openssl::error::ErrorStack>) -> String {
    String::from_utf8(pem.expect("PEM")).expect("text")
}
