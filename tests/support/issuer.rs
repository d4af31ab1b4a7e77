//! An OIDC issuer on loopback, and a listener that validates its tokens.

use std::io::{self, BufRead, BufReader, Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, LazyLock, Mutex};
use std::time::SystemTime;

use base64::Engine;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use openssl::hash::MessageDigest;
use openssl::pkey::{PKey, Private};
use openssl::rsa::Rsa;
use openssl::sign::{Signer, Verifier};
use openssl::ssl::{SslAcceptor, SslMethod};
use openssl::x509::X509;
use serde_json::json;

use super::ClusterSpec;
use super::certificates::{Authority, Validity};
use super::jars::key_set_path;

/// The secret of the client `lagtop`. URL encoding would change it.
pub(crate) const SECRET: &str = "r+i/g ht";
const LIFETIME_SECONDS: u64 = 10;

static KEY: LazyLock<PKey<Private>> = LazyLock::new(|| PKey::from_rsa(Rsa::generate(2048).unwrap()).unwrap());

impl ClusterSpec {
    /// Adds the listener `OIDC`. It checks signature, issuer and audience, and ends a session with its token.
    #[must_use]
    pub(crate) fn oidc(self) -> Self {
        let rsa = KEY.rsa().unwrap();
        let [n, e] = [rsa.n(), rsa.e()].map(|number| URL_SAFE_NO_PAD.encode(number.to_vec()));
        let keys = json!({"keys": [{"kty": "RSA", "kid": "k", "alg": "RS256", "n": n, "e": e}]});
        std::fs::create_dir_all(key_set_path().parent().unwrap()).unwrap();
        std::fs::write(key_set_path(), keys.to_string()).unwrap();
        let (listener, package) = ("listener.name.oidc.oauthbearer", "org.apache.kafka.common.security.oauthbearer");
        self.listener("OIDC", "SASL_PLAINTEXT")
            .property("sasl.enabled.mechanisms", "OAUTHBEARER")
            .property(&format!("{listener}.sasl.jaas.config"), &format!("{package}.OAuthBearerLoginModule required;"))
            .property(
                &format!("{listener}.sasl.server.callback.handler.class"),
                &format!("{package}.OAuthBearerValidatorCallbackHandler"),
            )
            .property(&format!("{listener}.connections.max.reauth.ms"), "3600000")
            .property("sasl.oauthbearer.jwks.endpoint.url", &format!("file:{}", key_set_path().display()))
            .property("sasl.oauthbearer.expected.issuer", "test")
            .property("sasl.oauthbearer.expected.audience", "kafka")
    }
}

#[derive(Default)]
struct Script {
    /// The status line with its headers, and the body, of a response that replaces the right one.
    fault: Option<(String, String)>,
    /// The credentials and the form of each request.
    requests: Vec<(String, String)>,
}

pub(crate) struct Issuer {
    address: SocketAddr,
    script: Arc<Mutex<Script>>,
    /// The PEM file of its root authority.
    pub authority: tempfile::NamedTempFile,
    /// Its certificate, and that of the authority below the root.
    pub chain: [X509; 2],
}

impl Issuer {
    pub(crate) fn start() -> Self {
        let (root, authority) = (Authority::new("issuer-root"), tempfile::NamedTempFile::new().unwrap());
        std::fs::write(&authority, root.pem()).unwrap();
        let signer = root.intermediate("issuer-authority");
        let identity = signer.sign("issuer", &["ip:127.0.0.1"], Validity::Now).pem();
        let chain = [&identity, &signer.pem()].map(|pem| X509::from_pem(pem.as_bytes()).unwrap());
        let mut tls = SslAcceptor::mozilla_intermediate_v5(SslMethod::tls()).unwrap();
        tls.set_certificate(&chain[0]).unwrap();
        tls.add_extra_chain_cert(chain[1].clone()).unwrap();
        tls.set_private_key(&PKey::private_key_from_pem(identity.as_bytes()).unwrap()).unwrap();
        let (tls, listener) = (tls.build(), TcpListener::bind("127.0.0.1:0").unwrap());
        let issuer = Self { address: listener.local_addr().unwrap(), script: Arc::default(), authority, chain };
        let script = Arc::downgrade(&issuer.script);
        std::thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let Some(script) = script.upgrade() else { return };
                if let Ok(stream) = tls.accept(stream) {
                    let _ = answer(stream, &script);
                }
            }
        });
        issuer
    }

    pub(crate) fn url(&self) -> String {
        format!("https://{}/token", self.address)
    }

    /// From now on, every request gets this status and body. `None` ends that.
    pub(crate) fn fail(&self, fault: Option<(&str, &str)>) {
        self.script.lock().unwrap().fault = fault.map(|(status, body)| (status.to_owned(), body.to_owned()));
    }

    /// The credentials and the form of each request since the last call.
    pub(crate) fn take_requests(&self) -> Vec<(String, String)> {
        std::mem::take(&mut self.script.lock().unwrap().requests)
    }
}

impl Drop for Issuer {
    /// The thread ends at the first connection after its script is gone.
    fn drop(&mut self) {
        self.script = Arc::default();
        let _ = TcpStream::connect(self.address);
    }
}

fn answer(stream: impl Read + Write, script: &Mutex<Script>) -> io::Result<()> {
    let (mut stream, mut head) = (BufReader::new(stream), String::new());
    while stream.read_line(&mut head)? > 2 {}
    let header = |name: &str| head.lines().find(|line| line.to_lowercase().starts_with(name))?.rsplit(' ').next();
    let mut form = String::new();
    (&mut stream).take(header("content-length:").map_or(0, |it| it.parse().unwrap())).read_to_string(&mut form)?;
    let credentials =
        String::from_utf8(STANDARD.decode(header("authorization:").unwrap_or_default()).unwrap()).unwrap();
    let mut script = script.lock().unwrap();
    let (status, body) = script.fault.clone().unwrap_or_else(|| {
        let is_of_instance = head.starts_with("GET /token?resource=kafka ") && header("metadata:") == Some("true");
        if credentials == format!("lagtop:{SECRET}") || has_valid_assertion(&form) || is_of_instance {
            let audience = form.split_once("audience=").map_or("kafka", |(_, audience)| audience);
            ("200 OK".to_owned(), json!({"access_token": signed_token(audience)}).to_string())
        } else {
            ("401 No".to_owned(), json!({"error": "invalid_client", "error_description": credentials}).to_string())
        }
    });
    script.requests.push((credentials, form));
    write!(stream.get_mut(), "HTTP/1.1 {status}\r\nConnection: close\r\nContent-Length: {}\r\n\r\n{body}", body.len())
}

/// The key whose assertions the issuer accepts.
pub(crate) fn assertion_key() -> Vec<u8> {
    KEY.private_key_to_pem_pkcs8().unwrap()
}

fn has_valid_assertion(form: &str) -> bool {
    let assertion = form.strip_prefix("grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Ajwt-bearer&assertion=");
    assertion.and_then(|jwt| jwt.rsplit_once('.')).is_some_and(|(text, signature)| {
        let mut verifier = Verifier::new(MessageDigest::sha256(), &KEY).unwrap();
        verifier.verify_oneshot(&URL_SAFE_NO_PAD.decode(signature).unwrap(), text.as_bytes()).unwrap()
    })
}

fn signed_token(audience: &str) -> String {
    let now = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_secs();
    let claims = json!({"iss": "test", "aud": audience, "sub": "lagtop", "iat": now, "exp": now + LIFETIME_SECONDS});
    let text =
        [json!({"alg": "RS256", "kid": "k"}), claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
    let signature = Signer::new(MessageDigest::sha256(), &KEY).unwrap().sign_oneshot_to_vec(text.as_bytes()).unwrap();
    format!("{text}.{}", URL_SAFE_NO_PAD.encode(signature))
}
