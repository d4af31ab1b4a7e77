//! The connection properties, under librdkafka's names, and which client can honour them.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use super::address::{Address, BrokerMap, server_address};
use super::connect_error::ConnectError;
use crate::model::Name;

const SERVERS: &str = "bootstrap.servers";
const CLIENT: &str = "lagtop.client";
const BROKER_MAP: &str = "lagtop.broker.map";
pub(in crate::input::kafka) const TOKEN: &str = "sasl.oauthbearer.token";
pub(crate) const TOKEN_COMMAND: &str = "sasl.oauthbearer.token.command";
/// The file that the token was read from, if the collector can read it again.
pub(in crate::input::kafka) const TOKEN_FILE: &str = "lagtop.token.file";
const EXTENSIONS: &str = "sasl.oauthbearer.extensions";

/// lagtop's own properties, which librdkafka never sees. In these lists, a name that ends with `.` is a prefix.
const OWN: &[&str] = &[CLIENT, BROKER_MAP, "lagtop.msk.", TOKEN, TOKEN_COMMAND, TOKEN_FILE];

/// What lagtop gets OIDC tokens with, for both clients. Those that librdkafka lacks have Java's names.
pub(in crate::input::kafka) const OIDC: &[&str] = &[
    "https.ca.location",
    "https.ca.pem",
    "lagtop.oauth.audience",
    "sasl.login.connect.timeout.ms",
    "sasl.login.read.timeout.ms",
    "sasl.login.retry.backoff.max.ms",
    "sasl.login.retry.backoff.ms",
    "sasl.oauthbearer.assertion.algorithm",
    "sasl.oauthbearer.assertion.claim.aud",
    "sasl.oauthbearer.assertion.claim.exp.seconds",
    "sasl.oauthbearer.assertion.claim.iss",
    "sasl.oauthbearer.assertion.claim.jti.include",
    "sasl.oauthbearer.assertion.claim.nbf.seconds",
    "sasl.oauthbearer.assertion.claim.sub",
    "sasl.oauthbearer.assertion.file",
    "sasl.oauthbearer.assertion.jwt.template.file",
    "sasl.oauthbearer.assertion.private.key.file",
    "sasl.oauthbearer.assertion.private.key.passphrase",
    "sasl.oauthbearer.assertion.private.key.pem",
    "sasl.oauthbearer.client.credentials.client.id",
    "sasl.oauthbearer.client.credentials.client.secret",
    "sasl.oauthbearer.client.id",
    "sasl.oauthbearer.client.secret",
    "sasl.oauthbearer.grant.type",
    "sasl.oauthbearer.header.urlencode",
    "sasl.oauthbearer.metadata.authentication.type",
    "sasl.oauthbearer.method",
    "sasl.oauthbearer.scope",
    // It tells a client where to find its own name in a token. lagtop needs none, since the broker reads the token.
    "sasl.oauthbearer.sub.claim.name",
    "sasl.oauthbearer.token.endpoint.url",
];

/// The properties of librdkafka that the native client honours.
const HONOURED: &[&str] = &[
    "bootstrap.servers",
    "broker.address.family",
    "client.id",
    "enable.ssl.certificate.verification",
    "metadata.broker.list",
    "receive.message.max.bytes",
    "reconnect.backoff.max.ms",
    "reconnect.backoff.ms",
    "request.timeout.ms",
    "sasl.mechanism",
    "sasl.mechanisms",
    EXTENSIONS,
    "sasl.password",
    "sasl.username",
    "security.protocol",
    "socket.connection.setup.timeout.ms",
    "socket.keepalive.enable",
    "socket.timeout.ms",
    "ssl.ca.location",
    "ssl.ca.pem",
    "ssl.certificate.location",
    "ssl.certificate.pem",
    "ssl.cipher.suites",
    "ssl.curves.list",
    "ssl.endpoint.identification.algorithm",
    "ssl.key.location",
    "ssl.key.password",
    "ssl.key.pem",
    "ssl.keystore.location",
    "ssl.keystore.password",
    "ssl.sigalgs.list",
];

/// Properties with no bearing on polled requests. They are about fetching records, which librdkafka always does, or
/// about producing, group membership or Kerberos.
const UNRELATED: &[&str] = &[
    "acks",
    "auto.commit.interval.ms",
    "auto.offset.reset",
    "batch.",
    "check.crcs",
    "client.rack",
    "compression.",
    "delivery.timeout.ms",
    "enable.idempotence",
    "fetch.",
    "heartbeat.interval.ms",
    "isolation.level",
    "linger.ms",
    "max.partition.fetch.bytes",
    "max.poll.",
    "message.",
    "metadata.max.age.ms",
    "partition.assignment.strategy",
    "partitioner",
    "queue.buffering.",
    "queued.",
    "retries",
    "sasl.kerberos.",
    "session.timeout.ms",
];

/// Properties that only tune a connection. They apply to librdkafka's own, and are not worth its many requests.
const TUNING: &[&str] = &[
    "api.version.fallback.ms",
    "api.version.request.timeout.ms",
    "broker.address.ttl",
    "broker.version.fallback",
    "client.software.",
    "connections.max.idle.ms",
    "log.connection.close",
    "max.in.flight",
    "max.in.flight.requests.per.connection",
    "metadata.recovery.",
    "retry.backoff.",
    "socket.max.fails",
    "socket.nagle.disable",
    "socket.receive.buffer.bytes",
    "socket.send.buffer.bytes",
    "statistics.interval.ms",
    "topic.metadata.",
];

/// Settings that say what the native client does anyway.
const IMPLIED: &[(&str, &str)] =
    &[("api.version.request", "true"), ("client.dns.lookup", "use_all_dns_ips"), ("enable.metrics.push", "false")];

const NATIVE_MECHANISMS: [&str; 4] = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"];

fn is_among(name: &str, list: &[&str]) -> bool {
    list.iter().any(|entry| name == *entry || entry.ends_with('.') && name.starts_with(entry))
}

/// Whether librdkafka must not see this property.
pub(in crate::input::kafka) fn is_own(name: &str) -> bool {
    is_among(name, OWN) || is_among(name, OIDC)
}

/// Why librdkafka sends the polled requests instead of the native client.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum FallbackReason {
    Requested,
    Mechanism(Name),
    Property(Name),
}

impl fmt::Display for FallbackReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Requested => f.write_str("--kafka-client asks for it"),
            Self::Mechanism(mechanism) => write!(f, "the native client has no {mechanism} login"),
            Self::Property(name) => write!(f, "the native client does not honour {name}"),
        }
    }
}

/// A typed view of the properties. It has no `Debug`, because they hold secrets.
#[derive(Clone, Copy)]
pub(crate) struct Properties<'a>(pub &'a BTreeMap<String, String>);

impl<'a> Properties<'a> {
    /// The value, unless it is missing or empty.
    pub(in crate::input::kafka) fn get(self, name: &str) -> Option<&'a str> {
        self.0.get(name).map(String::as_str).filter(|value| !value.is_empty())
    }

    /// Whether a property has this keyword as its value. librdkafka ignores case and leading blanks.
    pub(in crate::input::kafka) fn is(self, name: &str, keyword: &str) -> bool {
        self.get(name).is_some_and(|value| value.trim().eq_ignore_ascii_case(keyword))
    }

    pub(in crate::input::kafka) fn flag(self, name: &str) -> Option<bool> {
        self.get(name).map(|_| !["false", "f", "0"].iter().any(|keyword| self.is(name, keyword)))
    }

    pub(in crate::input::kafka) fn number(self, name: &str) -> Result<Option<u64>, ConnectError> {
        let parsed = self.get(name).map(|value| value.trim().parse()).transpose();
        parsed.map_err(|_| ConnectError::property(name, "expected a whole number"))
    }

    pub(in crate::input::kafka) fn millis(self, name: &str) -> Result<Option<Duration>, ConnectError> {
        Ok(self.number(name)?.map(Duration::from_millis))
    }

    /// The user's timeout for a request, under Java's name or librdkafka's.
    pub(in crate::input::kafka) fn request_timeout(self) -> Result<Option<Duration>, ConnectError> {
        Ok(self.millis("request.timeout.ms")?.or(self.millis("socket.timeout.ms")?))
    }

    /// The first and the longest pause between connection attempts. A default yields to a value of the user.
    pub(in crate::input::kafka) fn reconnect_backoff(
        self,
        first: Duration,
        max: Duration,
    ) -> Result<[Duration; 2], ConnectError> {
        let own_max = self.millis("reconnect.backoff.max.ms")?;
        let first = self.millis("reconnect.backoff.ms")?.unwrap_or(first.min(own_max.unwrap_or(max)));
        Ok([first, own_max.unwrap_or(max).max(first)])
    }

    pub(in crate::input::kafka) fn uses_tls(self) -> bool {
        self.is("security.protocol", "ssl") || self.is("security.protocol", "sasl_ssl")
    }

    /// Whether the login is an IAM identity on Amazon MSK. A token or a token command comes first.
    pub(crate) fn uses_msk_iam(self) -> bool {
        self.flag("lagtop.msk.iam") == Some(true) && self.get(TOKEN).is_none() && self.get(TOKEN_COMMAND).is_none()
    }

    /// The SASL mechanism, if the protocol has a login.
    pub(in crate::input::kafka) fn mechanism(self) -> Option<&'a str> {
        let uses_sasl = self.is("security.protocol", "sasl_plaintext") || self.is("security.protocol", "sasl_ssl");
        uses_sasl.then(|| self.get("sasl.mechanism").or(self.get("sasl.mechanisms")).unwrap_or("GSSAPI"))
    }

    /// The SASL extensions of OAUTHBEARER (RFC 7628, section 3.1).
    pub(in crate::input::kafka) fn oauth_extensions(self) -> Result<Vec<(String, String)>, ConnectError> {
        let is_valid = |(key, value): &(&str, &str)| {
            !["", "auth"].contains(key)
                && key.bytes().all(|byte| byte.is_ascii_alphabetic())
                && value.bytes().all(|byte| byte.is_ascii_graphic() || byte == b' ')
        };
        // As in librdkafka, a backslash escapes a comma or a backslash.
        let (mut pairs, mut pair) = (Vec::new(), String::new());
        let mut characters = self.get(EXTENSIONS).unwrap_or_default().chars();
        while let Some(character) = characters.next() {
            match character {
                ',' => pairs.push(std::mem::take(&mut pair)),
                '\\' => pair.extend(characters.next()),
                _ => pair.push(character),
            }
        }
        pairs.extend(Some(pair).filter(|pair| !pair.is_empty()));
        let split = |pair: &String| {
            pair.trim().split_once('=').filter(is_valid).map(|(key, value)| (key.to_owned(), value.to_owned()))
        };
        let expected = "expected KEY=VALUE,... with keys of letters (not `auth`) and values of printable ASCII";
        pairs.iter().map(split).collect::<Option<_>>().ok_or_else(|| ConnectError::property(EXTENSIONS, expected))
    }

    pub(crate) fn broker_map(self) -> Result<BrokerMap, ConnectError> {
        self.get(BROKER_MAP).unwrap_or_default().parse().map_err(|error| ConnectError::property(BROKER_MAP, error))
    }

    fn servers(self) -> impl Iterator<Item = &'a str> {
        let servers = self.get(SERVERS).or(self.get("metadata.broker.list")).unwrap_or_default();
        servers.split([',', ' ']).filter(|server| !server.is_empty())
    }

    /// Fails if a server is written as `SSL://HOST` or `SASL_SSL://HOST`, and the connection would be in plaintext.
    /// Otherwise the scheme is a listener's name, and means nothing.
    pub(crate) fn check_schemes(self) -> Result<(), ConnectError> {
        let mut schemes = self.servers().filter_map(|server| Some(server.split_once("://")?.0.to_ascii_lowercase()));
        match schemes.find(|scheme| ["ssl", "sasl_ssl"].contains(&scheme.trim())) {
            Some(scheme) if !self.uses_tls() => {
                Err(ConnectError::property(SERVERS, format!("{scheme}:// needs -X security.protocol={scheme}")))
            }
            _ => Ok(()),
        }
    }

    /// The bootstrap servers, under their advertised names if the broker map has them.
    pub(in crate::input::kafka) fn bootstrap(self) -> Result<Vec<Address>, ConnectError> {
        self.check_schemes()?;
        let map = self.broker_map()?;
        let address = |server: &str| {
            let given = server_address(server).parse().map_err(|error| ConnectError::property(SERVERS, error))?;
            Ok(map.advertised(given))
        };
        self.servers().map(address).collect()
    }

    /// Why the native client cannot be used, or `None` if it can. It never ignores a property that it does not know.
    pub(crate) fn fallback_reason(self) -> Option<FallbackReason> {
        if self.is(CLIENT, "librdkafka") {
            return Some(FallbackReason::Requested);
        }
        if let Some(mechanism) = self.mechanism().filter(|mechanism| !NATIVE_MECHANISMS.contains(mechanism)) {
            return Some(FallbackReason::Mechanism(Name::new(mechanism)));
        }
        let is_covered = |name: &str| {
            [OWN, OIDC, HONOURED, UNRELATED, TUNING].iter().any(|list| is_among(name, list))
                || IMPLIED.iter().any(|(implied, value)| name == *implied && self.is(name, value))
        };
        self.0.keys().find(|name| !is_covered(name)).map(|name| FallbackReason::Property(Name::new(name)))
    }
}

/// Reads `KEY=VALUE` pairs separated by `;`.
#[cfg(test)]
pub(in crate::input::kafka) fn parse(text: &str) -> BTreeMap<String, String> {
    text.split(';').filter_map(|pair| pair.split_once('=')).map(|(key, value)| (key.into(), value.into())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_the_native_client_cannot_honour_goes_to_librdkafka() {
        let reason = |text: &str| Properties(&parse(text)).fallback_reason();
        assert_eq!(reason("security.protocol=SASL_SSL;sasl.mechanisms=PLAIN;session.timeout.ms=45000"), None);
        assert_eq!(reason("client.dns.lookup=use_all_dns_ips;fetch.max.bytes=1;lagtop.broker.map=a:1=b:1"), None);
        assert_eq!(reason("connections.max.idle.ms=180000;socket.keepalive.enable=true"), None);
        assert_eq!(reason("lagtop.client=librdkafka"), Some(FallbackReason::Requested));
        assert_eq!(reason("security.protocol=sasl_ssl"), Some(FallbackReason::Mechanism("GSSAPI".into())));
        assert_eq!(reason("sasl.oauthbearer.method=OIDC"), None);
        for name in ["ssl.crl.location", "client.dns.lookup", "debug", "ssl.of.the.future"] {
            assert_eq!(reason(&format!("{name}=x")), Some(FallbackReason::Property(name.into())));
        }
    }

    #[test]
    fn a_default_backoff_yields_to_the_users() {
        let backoff = |text: &str| {
            let range = Properties(&parse(text)).reconnect_backoff(Duration::from_millis(200), Duration::from_secs(2));
            range.unwrap().map(|pause| pause.as_millis())
        };
        assert_eq!(backoff(""), [200, 2000]);
        assert_eq!(backoff("reconnect.backoff.ms=9000"), [9000, 9000]);
        assert_eq!(backoff("reconnect.backoff.max.ms=50"), [50, 50]);
    }

    #[test]
    fn extensions_keep_their_commas_and_cannot_forge_a_field() {
        let read = |text: &str| Properties(&parse(&format!("{EXTENSIONS}={text}"))).oauth_extensions().ok();
        let pairs = vec![("pool".to_owned(), "a,b".to_owned()), ("cluster".to_owned(), "c".to_owned())];
        for text in ["pool=a\\,b, cluster=c", "pool=a\\,b,cluster=c,"] {
            assert_eq!(read(text).as_ref(), Some(&pairs), "{text}");
        }
        for text in ["pool", "auth=x", "a=b\x01auth=x"] {
            assert_eq!(read(text), None, "{text}");
        }
    }

    #[test]
    fn a_tls_scheme_is_never_dialled_in_plaintext() {
        assert!(Properties(&parse("bootstrap.servers=SSL://a:1")).bootstrap().is_err());
        let servers = Properties(&parse("bootstrap.servers=INTERNAL://a:1, b")).bootstrap().unwrap();
        assert_eq!(servers, [Address::new("a", 1), Address::new("b", 9092)]);
    }
}
