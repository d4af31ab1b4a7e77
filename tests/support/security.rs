//! Clusters with authentication, encryption and ACLs.

use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use base64::{Engine, engine::general_purpose::URL_SAFE_NO_PAD};
use serde_json::json;

use super::{
    broker::Properties,
    certificates::{Authority, Validity},
    cluster::{Cluster, ClusterSpec},
};

/// The password of `client.p12` in a cluster's directory, which has the same as [`Cluster::identity`].
pub(crate) const IDENTITY_PASSWORD: &str = "own \\ pass";

/// The listener whose certificate is signed by `intermediate.pem` in the cluster's directory.
pub(crate) const CHAINED: &str = "CHAINED";

/// The names of a certificate that is valid for the brokers.
const OWN: &[&str] = &["ip:127.0.0.1", "localhost"];

/// The certificate of a listener.
#[derive(Clone)]
pub(super) struct Certificate {
    listener: String,
    names: &'static [&'static str],
    validity: Validity,
    /// Clients must have a certificate, too.
    mutual: bool,
}

impl ClusterSpec {
    /// Adds the listener `SASL`, without encryption, and these users and passwords for PLAIN. SCRAM-SHA-256 and
    /// SCRAM-SHA-512 work, too: `Tool::add_scram_user` adds users for them. OAUTHBEARER takes tokens without a
    /// signature, such as [`token`] makes.
    #[must_use]
    pub(crate) fn sasl(self, users: &[(&str, &str)]) -> Self {
        self.listener("SASL", "SASL_PLAINTEXT").logins("sasl", users)
    }

    /// Adds the listener `BOTH`, with encryption and the same logins as `SASL`.
    #[must_use]
    pub(crate) fn sasl_tls(self, users: &[(&str, &str)]) -> Self {
        self.tls_listener("BOTH", "SASL_SSL", OWN, Validity::Now).logins("both", users)
    }

    /// Adds the listener `BRIEF`, where a login by SCRAM-SHA-256 lasts two seconds (KIP-368).
    #[must_use]
    pub(crate) fn brief_sessions(self) -> Self {
        let spec = self.listener("BRIEF", "SASL_PLAINTEXT").logins("brief", &[]);
        spec.property("listener.name.brief.scram-sha-256.connections.max.reauth.ms", "2000")
    }

    fn logins(self, listener: &str, users: &[(&str, &str)]) -> Self {
        let quoted = |password: &str| password.replace('\\', "\\\\").replace('"', "\\\"");
        let users: Vec<_> = users.iter().map(|(user, word)| format!(" user_{user}=\"{}\"", quoted(word))).collect();
        let module = "org.apache.kafka.common.security";
        let scram = format!("{module}.scram.ScramLoginModule required;");
        let plain = format!("{module}.plain.PlainLoginModule required{};", users.concat());
        let token =
            format!("{module}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub=\"b\";");
        let all = [("plain", &plain), ("scram-sha-256", &scram), ("scram-sha-512", &scram), ("oauthbearer", &token)];
        let enabled = self.property("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER");
        all.into_iter().fold(enabled, |spec, (mechanism, login)| {
            spec.property(&format!("listener.name.{listener}.{mechanism}.sasl.jaas.config"), login)
        })
    }

    /// Adds the listener `SSL`. `Cluster::authority` signs its certificate.
    #[must_use]
    pub(crate) fn tls(self) -> Self {
        self.tls_listener("SSL", "SSL", OWN, Validity::Now)
    }

    /// Adds a listener whose certificate has these names and is valid then.
    #[must_use]
    pub(crate) fn tls_listener(
        mut self,
        name: &str,
        protocol: &str,
        names: &'static [&'static str],
        validity: Validity,
    ) -> Self {
        self.certificates.push(Certificate { listener: name.to_owned(), names, validity, mutual: false });
        self.listener(name, protocol)
    }

    /// Adds the listener `MUTUAL`, where clients need a certificate. `Cluster::identity` is one.
    #[must_use]
    pub(crate) fn mutual_tls(mut self) -> Self {
        let listener = "MUTUAL".to_owned();
        self.certificates.push(Certificate { listener, names: OWN, validity: Validity::Now, mutual: true });
        self.listener("MUTUAL", "SSL")
    }

    /// Turns on ACLs. Only the tool and the brokers may do anything without `Tool::allow`.
    #[must_use]
    pub(crate) fn acls(self) -> Self {
        self.property("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
            .property("super.users", "User:ANONYMOUS")
    }
}

impl Cluster {
    /// The PEM file with the authority that signed the brokers' certificates.
    pub(crate) fn authority(&self) -> PathBuf {
        self.dir().join("authority.pem")
    }

    /// The PEM file with a client's key and its certificate, signed by the same authority.
    pub(crate) fn identity(&self) -> PathBuf {
        self.dir().join("client.pem")
    }
}

/// The properties of a broker with TLS. Makes the certificates at its first start.
pub(super) fn tls_properties(dir: &Path, certificates: &[Certificate]) -> Properties {
    let authority = dir.join("authority.pem").display().to_string();
    if !certificates.is_empty() && !dir.join("authority.pem").exists() {
        let signer = Authority::new("lagtop-test-authority");
        let write = |file: &str, text: String| std::fs::write(dir.join(file), text).expect("a certificate");
        write("authority.pem", signer.pem());
        let client = signer.sign("client", &[], Validity::Now);
        write("client.pem", client.pem());
        write("expired-client.pem", signer.sign("late", &[], Validity::Expired).pem());
        client.write_pkcs12(&dir.join("client.p12"), IDENTITY_PASSWORD);
        let intermediate = signer.intermediate("lagtop-test-intermediate");
        write("intermediate.pem", intermediate.pem());
        for Certificate { listener, names, validity, .. } in certificates {
            let signer = if listener == CHAINED { &intermediate } else { &signer };
            write(&format!("{listener}.pem"), signer.sign("lagtop-test", names, *validity).pem());
        }
    }
    let of = |certificate: &Certificate| {
        let store = dir.join(format!("{}.pem", certificate.listener)).display().to_string();
        let own = [("keystore.type", "PEM".to_owned()), ("keystore.location", store)];
        let others = [
            ("client.auth", "required".to_owned()),
            ("truststore.type", "PEM".to_owned()),
            ("truststore.location", authority.clone()),
        ];
        let prefix = format!("listener.name.{}.ssl", certificate.listener.to_lowercase());
        let others = others.into_iter().filter(|_| certificate.mutual);
        own.into_iter().chain(others).map(move |(key, value)| (format!("{prefix}.{key}"), value)).collect::<Vec<_>>()
    };
    certificates.iter().flat_map(of).collect()
}

/// A token without a signature that is valid for an hour.
pub(crate) fn token(user: &str) -> String {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("now").as_secs();
    token_until(user, now + 3600)
}

/// The same with another end, in seconds since the Unix epoch.
pub(crate) fn token_until(user: &str, end: u64) -> String {
    let part = |value: serde_json::Value| URL_SAFE_NO_PAD.encode(value.to_string());
    let claims = json!({"sub": user, "iat": end.saturating_sub(3600), "exp": end});
    format!("{}.{}.", part(json!({"alg": "none"})), part(claims))
}
