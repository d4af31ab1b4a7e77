//! TLS with the `ssl.*` properties of librdkafka.

use std::net::IpAddr;
use std::path::{Path, PathBuf};

use openssl::asn1::{Asn1Time, Asn1TimeRef};
use openssl::error::ErrorStack;
use openssl::nid::Nid;
use openssl::pkcs12::Pkcs12;
use openssl::pkey::{PKey, Private};
use openssl::ssl::{Ssl, SslContext, SslContextBuilder, SslMethod, SslMode, SslRef, SslVerifyMode, SslVersion};
use openssl::x509::{X509, X509NameRef, X509Ref, X509VerifyResult};
use tokio::net::TcpStream;
use tokio_openssl::SslStream;

use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::properties::Properties;
use crate::input::kafka::librdkafka::verification::use_java_rules;
use crate::model::Name;

/// A certificate that a broker shows.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Certificate {
    pub subject: String,
    pub issuer: String,
    /// The host names and addresses that it is for.
    pub names: Vec<String>,
    /// Seconds since the Unix epoch.
    pub from: i64,
    pub until: i64,
}

impl Certificate {
    /// The names that a host is compared with. Without a DNS name, the common name counts, but never as an address.
    pub(super) fn valid_names(&self) -> Vec<&str> {
        let is_host = |name: &String| name.parse::<IpAddr>().is_err();
        let common_name = Some(&self.subject).filter(|name| is_host(name) && !self.names.iter().any(is_host));
        self.names.iter().chain(common_name).map(String::as_str).collect()
    }
}

/// What is wrong with a certificate. The codes are those of OpenSSL's `x509_vfy.h`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    /// The cipher suite is anonymous, so OpenSSL had nothing to verify.
    Missing,
    NotYetValid,
    Expired,
    OtherName,
    UnknownAuthority,
    Other(&'static str),
}

impl Fault {
    fn of(result: X509VerifyResult) -> Option<Self> {
        Some(match result.as_raw() {
            0 => return None,
            9 => Self::NotYetValid,
            10 => Self::Expired,
            62 | 64 => Self::OtherName,
            2 | 18..=21 => Self::UnknownAuthority,
            _ => Self::Other(result.error_string()),
        })
    }
}

/// Where the system keeps the certificates of public authorities: a file or a folder. librdkafka's own search fails
/// with an OpenSSL that is linked statically.
pub(in crate::input::kafka) fn public_authorities() -> Option<String> {
    // `openssl-probe` does not know the file of macOS, whose /etc/ssl/certs is empty.
    let path = choose_authorities(openssl_probe::probe(), Path::new("/etc/ssl/cert.pem"))?;
    Some(path.to_string_lossy().into_owned())
}

fn choose_authorities(found: openssl_probe::ProbeResult, other_file: &Path) -> Option<PathBuf> {
    let has_files = |folder: &PathBuf| folder.read_dir().is_ok_and(|mut files| files.next().is_some());
    let folder = || found.cert_dir.into_iter().find(has_files);
    found.cert_file.or_else(folder).or_else(|| other_file.is_file().then(|| other_file.to_owned()))
}

/// The authorities, the client certificate and the checks of all connections.
pub(super) struct Tls {
    context: SslContext,
    verifies_host: bool,
}

impl Tls {
    pub(super) fn new(properties: Properties<'_>) -> Result<Self, ConnectError> {
        type Setter = fn(&mut SslContextBuilder, &str) -> Result<(), ErrorStack>;
        let mut context = builder().map_err(blame("security.protocol"))?;
        if properties.flag("enable.ssl.certificate.verification") == Some(false) {
            context.set_verify(SslVerifyMode::NONE);
        }
        let lists: [(&str, Setter); 3] = [
            ("ssl.cipher.suites", SslContextBuilder::set_cipher_list),
            ("ssl.curves.list", SslContextBuilder::set_groups_list),
            ("ssl.sigalgs.list", SslContextBuilder::set_sigalgs_list),
        ];
        for (name, set) in lists {
            properties.get(name).map_or(Ok(()), |list| set(&mut context, list)).map_err(blame(name))?;
        }
        load_authorities(&mut context, properties)?;
        load_identity(&mut context, properties)?;
        let verifies_host = !properties.is("ssl.endpoint.identification.algorithm", "none");
        Ok(Self { context: context.build(), verifies_host })
    }

    /// A client that trusts nobody. Its handshake shows whether a port speaks TLS.
    pub(super) fn without_authorities() -> Result<Self, ErrorStack> {
        Ok(Self { context: builder()?.build(), verifies_host: true })
    }

    /// A stream that is ready for its handshake with `host`.
    pub(super) fn wrap(&self, stream: TcpStream, host: &Name) -> Result<SslStream<TcpStream>, ErrorStack> {
        // OpenSSL takes an empty name as "check nothing" and a leading dot as "any subdomain", and cannot take a NUL.
        let host = host.safe();
        let host = Some(host.trim_matches('.')).filter(|host| !host.is_empty()).unwrap_or("invalid");
        let mut ssl = Ssl::new(&self.context)?;
        let address = host.parse::<IpAddr>().ok();
        if address.is_none() {
            ssl.set_hostname(host)?;
        }
        if self.verifies_host {
            let checks = ssl.param_mut();
            match address {
                Some(address) => checks.set_ip(address)?,
                None => checks.set_host(host)?,
            }
        }
        SslStream::new(ssl, stream)
    }

    pub(super) fn client_certificate(&self) -> Option<Certificate> {
        self.context.certificate().map(certificate)
    }
}

/// The certificates that a broker showed, its own first.
pub(super) fn peer_chain(ssl: &SslRef) -> Vec<Certificate> {
    ssl.peer_cert_chain().into_iter().flatten().map(certificate).collect()
}

/// Why the broker's certificate was refused, if it was.
pub(super) fn fault(ssl: &SslRef) -> Option<Fault> {
    let missing = (ssl.is_init_finished() && ssl.peer_certificate().is_none()).then_some(Fault::Missing);
    Fault::of(ssl.verify_result()).or(missing).filter(|_| ssl.verify_mode() != SslVerifyMode::NONE)
}

fn builder() -> Result<SslContextBuilder, ErrorStack> {
    let mut context = SslContext::builder(SslMethod::tls_client())?;
    context.set_min_proto_version(Some(SslVersion::TLS1_2))?;
    // The send buffer may grow and move between two attempts to write it.
    context.set_mode(SslMode::ACCEPT_MOVING_WRITE_BUFFER | SslMode::ENABLE_PARTIAL_WRITE);
    context.set_verify(SslVerifyMode::PEER);
    use_java_rules(&mut context);
    Ok(context)
}

fn load_authorities(context: &mut SslContextBuilder, properties: Properties<'_>) -> Result<(), ConnectError> {
    let pem = properties.get("ssl.ca.pem");
    let location = match properties.get("ssl.ca.location") {
        None if pem.is_some() => None,
        None | Some("probe") => public_authorities(),
        Some(location) => Some(location.to_owned()),
    };
    if let Some(location) = location {
        let path = Path::new(&location);
        let (file, folder) = if path.is_dir() { (None, Some(path)) } else { (Some(path), None) };
        path.metadata().map_err(|error| ConnectError::property("ssl.ca.location", error))?;
        context.load_verify_locations(file, folder).map_err(blame("ssl.ca.location"))?;
    }
    if let Some(pem) = pem {
        for authority in certificates("ssl.ca.pem", pem.as_bytes())? {
            context.cert_store_mut().add_cert(authority).map_err(blame("ssl.ca.pem"))?;
        }
    }
    Ok(())
}

fn load_identity(context: &mut SslContextBuilder, properties: Properties<'_>) -> Result<(), ConnectError> {
    let (chain, key) = identity(properties)?;
    let mut chain = chain.into_iter();
    let (own, key) = match (chain.next(), key) {
        (None, None) => return Ok(()),
        (Some(own), Some(key)) => (own, key),
        (Some(_), None) => {
            return Err(ConnectError::client("a client certificate needs its key: set ssl.key.location"));
        }
        (None, Some(_)) => {
            return Err(ConnectError::client("a client key needs its certificate: set ssl.certificate.location"));
        }
    };
    let mut install = || {
        context.set_certificate(&own)?;
        context.set_private_key(&key)?;
        context.check_private_key()?;
        chain.try_for_each(|issuer| context.add_extra_chain_cert(issuer))
    };
    install().map_err(|error| {
        ConnectError::client(format!("the client certificate and its key cannot be used: {}", reason(&error)))
    })
}

/// The certificates that the client shows, its own first, and its key.
fn identity(properties: Properties<'_>) -> Result<(Vec<X509>, Option<PKey<Private>>), ConnectError> {
    let file = |name: &'static str| {
        let content = properties.get(name).map(std::fs::read).transpose();
        content.map(|bytes| Some(name).zip(bytes)).map_err(|error| ConnectError::property(name, error))
    };
    let pem = |inline: &'static str, location| match properties.get(inline) {
        Some(text) => Ok(Some((inline, text.as_bytes().to_vec()))),
        None => file(location),
    };
    let unreadable = |what: &str, name: &str, password: &str| {
        ConnectError::client(format!("no {what} can be read from {name}: check the file and {password}"))
    };
    if let Some((name, bytes)) = file("ssl.keystore.location")? {
        let password = properties.get("ssl.keystore.password").unwrap_or_default();
        let store = Pkcs12::from_der(&bytes).and_then(|store| store.parse2(password));
        let store = store.map_err(|_| unreadable("PKCS12 store", name, "ssl.keystore.password"))?;
        return Ok((store.cert.into_iter().chain(store.ca.into_iter().flatten()).collect(), store.pkey));
    }
    let key = pem("ssl.key.pem", "ssl.key.location")?.map(|(name, bytes)| {
        let password = properties.get("ssl.key.password").unwrap_or_default();
        PKey::private_key_from_pem_passphrase(&bytes, password.as_bytes())
            .map_err(|_| unreadable("PEM key", name, "ssl.key.password"))
    });
    let chain = pem("ssl.certificate.pem", "ssl.certificate.location")?.map(|(name, bytes)| certificates(name, &bytes));
    Ok((chain.transpose()?.unwrap_or_default(), key.transpose()?))
}

fn certificates(property: &str, pem: &[u8]) -> Result<Vec<X509>, ConnectError> {
    let found = X509::stack_from_pem(pem).map_err(blame(property))?;
    if found.is_empty() { Err(ConnectError::property(property, "it holds no PEM certificate")) } else { Ok(found) }
}

fn blame(property: &str) -> impl Fn(ErrorStack) -> ConnectError {
    move |error| ConnectError::property(property, reason(&error))
}

/// The most telling words of an error of OpenSSL.
fn reason(error: &ErrorStack) -> String {
    error.errors().iter().find_map(openssl::error::Error::reason).unwrap_or("unknown error").to_owned()
}

fn certificate(certificate: &X509Ref) -> Certificate {
    let names = certificate.subject_alt_names().into_iter().flatten().filter_map(|name| {
        let address = |bytes: &[u8]| match bytes.len() {
            4 => <[u8; 4]>::try_from(bytes).ok().map(IpAddr::from),
            _ => <[u8; 16]>::try_from(bytes).ok().map(IpAddr::from),
        };
        name.dnsname().map(str::to_owned).or_else(|| Some(address(name.ipaddress()?)?.to_string()))
    });
    Certificate {
        subject: common_name(certificate.subject_name()),
        issuer: common_name(certificate.issuer_name()),
        names: names.collect(),
        from: seconds(certificate.not_before()),
        until: seconds(certificate.not_after()),
    }
}

fn common_name(name: &X509NameRef) -> String {
    let entry = name.entries_by_nid(Nid::COMMONNAME).next().or_else(|| name.entries().last());
    let text = entry.and_then(|entry| entry.data().to_string().ok());
    text.unwrap_or_else(|| "(no name)".to_owned())
}

fn seconds(time: &Asn1TimeRef) -> i64 {
    let since = Asn1Time::from_unix(0).and_then(|epoch| epoch.diff(time));
    since.map_or(0, |since| i64::from(since.days) * 86_400 + i64::from(since.secs))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_authorities_of_macos_are_found_beside_its_empty_folder() {
        let etc = tempfile::tempdir().unwrap();
        let (folder, file) = (etc.path().join("certs"), etc.path().join("cert.pem"));
        let chosen = || {
            choose_authorities(openssl_probe::ProbeResult { cert_file: None, cert_dir: vec![folder.clone()] }, &file)
        };
        std::fs::create_dir(&folder).unwrap();
        std::fs::write(&file, "").unwrap();
        assert_eq!(chosen().as_ref(), Some(&file));
        std::fs::write(folder.join("0a1b2c3d.0"), "").unwrap();
        assert_eq!(chosen().as_ref(), Some(&folder));
    }
}
