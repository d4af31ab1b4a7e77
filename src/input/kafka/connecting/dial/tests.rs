//! Both clients against brokers in this process.

mod broker;
#[allow(dead_code)]
#[path = "../../../../../tests/support/certificates.rs"]
mod certificates;

use std::net::SocketAddr;
use std::time::Instant;

use openssl::pkey::PKey;
use openssl::ssl::{SslContext, SslMethod, SslVersion};
use openssl::x509::X509;

use super::*;
use crate::input::kafka::connecting::properties::parse;
use crate::input::kafka::{Address, Admin, Client, ErrorKind};
use broker::{AUTHENTICATE, Broker, METADATA};
use certificates::{Authority, Validity};

const DEADLINE: Duration = Duration::from_secs(60);
/// With timeouts that a loaded machine does not reach.
const LOGIN: &str = "sasl.mechanism=PLAIN;sasl.username=u;sasl.password=p;socket.connection.setup.timeout.ms=60000;request.timeout.ms=60000";

/// A broker with the certificate and the key in this text.
fn with_certificate(pem: &str) -> Broker {
    let mut tls = SslContext::builder(SslMethod::tls_server()).unwrap();
    tls.set_certificate(&X509::from_pem(pem.as_bytes()).unwrap()).unwrap();
    tls.set_private_key(&PKey::private_key_from_pem(pem.as_bytes()).unwrap()).unwrap();
    Broker::start(Some(tls.build()))
}

/// The TLS error of librdkafka, or `None` if it sends a request.
fn librdkafka_refusal(broker: &Broker, properties: &BTreeMap<String, String>) -> Option<String> {
    let (before, started) = (broker.requests().len(), Instant::now());
    let client = Client::connect_without_group(properties).unwrap();
    // Its thread delivers the client's errors.
    let _admin = Admin::new(&client, DEADLINE).unwrap();
    while broker.requests().len() == before {
        client.cluster_id(Duration::from_millis(10));
        if let Some(error) = client.errors().newest(DEADLINE).filter(|error| error.kind == ErrorKind::Tls) {
            return Some(error.text.to_string());
        }
        assert!(started.elapsed() < DEADLINE);
    }
    None
}

/// Java's `HostnameChecker` gives the same answers.
#[test]
fn the_common_name_counts_only_without_a_dns_name() {
    let (authority, stranger) = (Authority::new("authority"), Authority::new("stranger"));
    for (signer, common_name, names, host, refusal) in [
        (&authority, "a.kafka.test", &[][..], "a.kafka.test", None),
        (&authority, "*.kafka.test", &["ip:127.0.0.9"], "a.kafka.test", None),
        (&authority, "other", &["broker*.kafka.test"], "broker-1.kafka.test", None),
        (&authority, "b.kafka.test", &[], "a.kafka.test", Some("another name: b.kafka.test, not a.kafka.test")),
        (&authority, "a.kafka.test", &["b.kafka.test"], "a.kafka.test", Some("another name: b.kafka.test, not")),
        (&authority, "127.0.0.1", &[], "127.0.0.1", Some("another name: no name, not 127.0.0.1")),
        (&stranger, "a.kafka.test", &[], "a.kafka.test", Some("unknown authority")),
    ] {
        let broker = with_certificate(&signer.sign(common_name, names, Validity::Now).pem());
        let properties = parse(&format!(
            "security.protocol=ssl;bootstrap.servers={host}:1;lagtop.broker.map={host}:1={};ssl.ca.pem={}",
            broker.address,
            authority.pem()
        ));
        let cause = reach(&format!("{host}:1"), &properties, DEADLINE).obstacle().map(|found| found.cause.clone());
        let is_expected = |refusal| cause.as_ref().is_some_and(|cause| cause.contains(refusal));
        assert!(refusal.map_or(cause.is_none(), is_expected), "{common_name} {names:?}: {cause:?}");
        assert_eq!(librdkafka_refusal(&broker, &properties).is_none(), refusal.is_none(), "{common_name} {names:?}");
    }
}

#[tokio::test]
async fn a_peer_without_a_certificate_gets_no_password() {
    let mut tls = SslContext::builder(SslMethod::tls_server()).unwrap();
    tls.set_max_proto_version(Some(SslVersion::TLS1_2)).unwrap();
    tls.set_cipher_list("aNULL:@SECLEVEL=0").unwrap();
    let broker = Broker::start(Some(tls.build()));
    let text = format!(
        "bootstrap.servers={};security.protocol=sasl_ssl;{LOGIN};ssl.cipher.suites=ALL:@SECLEVEL=0",
        broker.address
    );
    let error = crate::input::kafka::connect(&parse(&text)).unwrap().metadata(None).await.unwrap_err();
    assert!(error.to_string().contains("certificate is missing"), "{error}");
    // The handshake itself must fail, since librdkafka's check after it does not always run.
    let refusal = librdkafka_refusal(&broker, &parse(&text)).unwrap();
    assert!(refusal.contains("handshake failed"), "{refusal}");
    assert_eq!(broker.requests(), []);
    let unverified = parse(&format!("{text};enable.ssl.certificate.verification=false"));
    crate::input::kafka::connect(&unverified).unwrap().metadata(None).await.unwrap();
    assert_eq!(librdkafka_refusal(&broker, &unverified), None);
}

#[tokio::test]
async fn each_address_of_a_name_is_tried_and_one_that_failed_comes_last() {
    let (dialer, address) = (Dialer::new(Properties(&parse(""))).unwrap(), Address::new("kafka.test", 1));
    let open = async |peers: &[SocketAddr]| {
        let attempt = Attempt { dialer: &dialer, address: &address, timeout: DEADLINE, diagnose: false };
        let opened = attempt.open_any(peers.to_vec(), &mut Reached::default()).await;
        opened.map(|opened| opened.peer).map_err(|failure| failure.obstacle.cause)
    };
    // A load balancer with nothing behind it.
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let empty = listener.local_addr().unwrap();
    let (accepted, mut connections) = tokio::sync::mpsc::unbounded_channel();
    tokio::spawn(async move { while listener.accept().await.is_ok_and(|_| accepted.send(()).is_ok()) {} });
    let (broker, other) = (Broker::start(None), Broker::start(None));
    assert_eq!(open(&[empty, broker.address]).await, Ok(broker.address));
    assert!(connections.try_recv().is_ok());
    assert_eq!(open(&[empty, broker.address]).await, Ok(broker.address));
    assert!(connections.try_recv().is_err());
    dialer.demote(broker.address);
    assert_eq!(open(&[broker.address, other.address]).await, Ok(other.address));
    let unlistening = tokio::net::TcpSocket::new_v4().unwrap();
    unlistening.bind(([127, 0, 0, 1], 0).into()).unwrap();
    let cause = open(&[empty, unlistening.local_addr().unwrap()]).await.unwrap_err();
    assert!(cause.contains("closed the connection"), "{cause}");
}

#[tokio::test]
async fn a_refused_reauthentication_fails_no_request() {
    let broker = Broker::start(None);
    let text = format!("bootstrap.servers={};security.protocol=sasl_plaintext;{LOGIN}", broker.address);
    let (client, started) = (crate::input::kafka::connect(&parse(&text)).unwrap(), Instant::now());
    while !broker.requests().contains(&(1, METADATA)) {
        client.metadata(None).await.unwrap();
        assert!(started.elapsed() < DEADLINE);
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(broker.requests().iter().filter(|request| **request == (0, AUTHENTICATE)).count(), 2);
    assert_eq!(client.errors().count(), 0);
}

#[test]
fn a_broker_that_only_offers_a_login_is_not_said_to_want_one() {
    let broker = Broker::start(None);
    let reached = reach(&broker.address.to_string(), &BTreeMap::new(), DEADLINE);
    assert_eq!(reached.steps.last().map(|step| (step.name, step.found.as_deref())), Some(("login", Ok("not needed"))));
    assert!(broker.requests().contains(&(1, METADATA)));
}
