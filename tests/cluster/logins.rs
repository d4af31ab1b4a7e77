//! TLS and SASL in both clients: tunnels, distance, trust anchors, tokens, and servers that are not what they claim.
#![allow(clippy::expect_used)]

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

use crate::connecting::{ODD, closed_port, secured};
use crate::support::refused::{LONG, runtime};
use crate::support::{CHAINED, Collector, DEADLINE, Proxy, group, lagtop, run, token, wait_until};

const CLIENTS: [&str; 2] = ["--kafka-client=auto", "--kafka-client=librdkafka"];
const SCRAM: [&str; 3] = ["-Xsasl.mechanism=SCRAM-SHA-256", "-Xsasl.username=sam", "-Xsasl.password=right"];
const SASL: &str = "-Xsecurity.protocol=sasl_plaintext";
const TLS: &str = "-Xsecurity.protocol=ssl";

fn trusting(file: &str) -> String {
    format!("-Xssl.ca.location={}", secured().dir().join(file).display())
}

/// Checks that polls work, and that librdkafka fetches records.
#[track_caller]
fn polls_and_fetches(bootstrap: &str, args: &[&str]) {
    let ran = run(lagtop(&["doctor", "--format=json", "--timeout=50s", "-b", bootstrap]).args(args));
    assert!(ran.code == Some(0) && ran.json()["log"]["records"].as_u64() > Some(0), "{args:?}: {ran:?}");
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_mapped_broker_is_verified_against_its_advertised_name() {
    // The certificate names 127.0.0.1, which the broker advertises with a closed port. It does not name localhost.
    let reachable = secured().address_of(1, "TUNNEL").replace("127.0.0.1", "localhost");
    let (map, trust) = (format!("--broker-map=127.0.0.1:{}={reachable}", closed_port()), trusting("authority.pem"));
    for client in CLIENTS {
        polls_and_fetches(&reachable, &[client, TLS, &trust, &map]);
    }
    // The reverse: the certificate names only the reachable address.
    let map = format!("--broker-map=localhost:{}={}", closed_port(), secured().address_of(1, "TUNNEL"));
    for client in CLIENTS {
        let args = ["-b", &format!("localhost:{}", closed_port()), client, TLS, &trust, &map];
        runtime(&[&args[..], &LONG].concat(), &["is for another name"]);
    }
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn an_intermediate_or_the_brokers_certificate_is_a_trust_anchor_but_a_sibling_is_not() {
    let bootstrap = secured().bootstrap_of("SSL");
    for client in CLIENTS {
        polls_and_fetches(&secured().bootstrap_of(CHAINED), &[client, TLS, &trusting("intermediate.pem")]);
        polls_and_fetches(&bootstrap, &[client, TLS, &trusting("SSL.pem")]);
        runtime(&[&["-b", &bootstrap, client, TLS, &trusting("BOTH.pem")][..], &LONG].concat(), &["authority"]);
    }
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn tls_and_scram_work_at_a_round_trip_of_550_ms() {
    let proxy = Proxy::tunnel(secured().bootstrap_of("BOTH"));
    proxy.delay(Duration::from_millis(550));
    let args = ["-Xsecurity.protocol=sasl_ssl", &trusting("authority.pem"), &proxy.broker_map(), "-g", "secured.g"];
    let report = run(lagtop(&["snapshot", "--format=json", "-b", &proxy.address()]).args(args).args(SCRAM)).json();
    assert!(report["complete"] == true && group(&report, "secured.g")["lag"] == 0, "{report:#}");
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_wrong_scram_signature_and_a_weak_iteration_count_are_refused() {
    // The byte before the signature is its length.
    let cases: [(&[u8], &[u8], &str); 2] =
        [(b"\x2fv=", b"AAAAAAAA", "SCRAM signature is wrong"), (b",i=", b"0001", "iteration count is not between")];
    for (marker, forged, error) in cases {
        let proxy = Proxy::tunnel(secured().bootstrap_of("SASL"));
        proxy.rewrite(36, move |_, body| {
            if let Some(at) = body.windows(marker.len()).position(|window| window == marker) {
                body[at + marker.len()..][..forged.len()].copy_from_slice(forged);
            }
        });
        runtime(&[&["-b", &proxy.address(), &proxy.broker_map(), SASL][..], &SCRAM, &LONG].concat(), &[error]);
        assert_eq!(proxy.requests().into_keys().collect::<Vec<_>>(), [17, 18, 36], "nothing follows such a login");
    }
}

#[test]
fn all_connections_share_one_token_with_its_extensions() {
    for client in CLIENTS {
        let proxy = Proxy::tunnel(secured().bootstrap_of("SASL"));
        let runs = tempfile::NamedTempFile::new().expect("a file");
        let command = format!("--token-command=echo run >> {}; echo {}", runs.path().display(), token("ann"));
        let extensions = r"-Xsasl.oauthbearer.extensions=logicalCluster=lkc-1,identityPoolId=a\,b";
        polls_and_fetches(&proxy.address(), &[client, SASL, &proxy.broker_map(), &command, extensions]);
        assert_eq!(std::fs::read_to_string(&runs).expect("the file"), "run\n", "{client}");
        assert!(proxy.logins().len() > 1);
        for (_, login) in proxy.logins() {
            assert!(login.contains("\x01logicalCluster=lkc-1\x01identityPoolId=a,b\x01"), "{client}: {login:?}");
        }
    }
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_slow_broker_gets_up_to_eight_connections_but_no_more_wrong_passwords() {
    let snapshot = |delay: u64, password: &str| {
        let proxy = Proxy::tunnel(secured().bootstrap_of("SASL"));
        proxy.slow_down_all(Duration::from_millis(delay));
        let mut command = lagtop(&["snapshot", "--coordinator-log=off", "-b", &proxy.address(), &proxy.broker_map()]);
        let login = [SASL, "-Xsasl.mechanism=PLAIN", "-Xsasl.username=ann", &format!("-Xsasl.password={password}")];
        let ran = run(command.args(login).args(LONG));
        assert_eq!(ran.err.contains("authentication failed"), password != "right", "{ran:?}");
        proxy.logins().len()
    };
    // One more connection asks the bootstrap address for the brokers.
    assert!((4..=9).contains(&snapshot(250, "right")));
    // Directories lock an account after a few failed logins.
    assert_eq!(snapshot(250, "wrong"), 1);
}

#[test]
fn a_session_is_renewed_on_the_same_connection() {
    let proxy = Proxy::tunnel(secured().bootstrap_of("BRIEF"));
    let mut command = lagtop(&["collect", "-i", "500ms", "--coordinator-log=off", SASL, "-b", &proxy.address()]);
    let mut collector = Collector::start(command.args(SCRAM).arg(proxy.broker_map()));
    wait_until("three logins of two messages each on one connection", DEADLINE, || {
        let connections: Vec<usize> = proxy.logins().into_iter().map(|(connection, _)| connection).collect();
        let count = |one: &usize| connections.iter().filter(|other| *other == one).count();
        if connections.iter().any(|one| count(one) >= 6) { Ok(()) } else { Err(format!("{connections:?}")) }
    });
    collector.until("polls without a problem", |view| view.progress.polls > 8 && view.problems.is_empty());
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn no_secret_reaches_a_trace_log() {
    let (bootstrap, good_token) = (secured().bootstrap_of("SASL"), token("ann"));
    let cases = [
        ("PLAIN", "sasl.password", ODD, 0),
        ("SCRAM-SHA-256", "sasl.password", "wrong-hunter2-wrong", 1),
        ("OAUTHBEARER", "sasl.oauthbearer.token", &good_token, 0),
        ("OAUTHBEARER", "sasl.oauthbearer.token", "no!token-hunter2-at-all", 1),
    ];
    for client in CLIENTS {
        for (mechanism, property, secret, code) in cases {
            let log = tempfile::NamedTempFile::new().expect("a file");
            let mut command = lagtop(&["snapshot", "--timeout=50s", "-b", &bootstrap, client, SASL]);
            command.args([format!("-Xsasl.mechanism={mechanism}"), format!("-X{property}=env:SECRET")]);
            command.args(["-Xsasl.username=odd", "--log-file"]).arg(log.path());
            let ran = run(command.env("SECRET", secret).env("LAGTOP_LOG", "trace"));
            assert_eq!(ran.code, Some(code), "{client} {mechanism}: {ran:?}");
            let all = std::fs::read_to_string(&log).expect("the log") + &ran.out + &ran.err;
            let proof = if client == CLIENTS[0] { "sending SaslAuthenticate" } else { "polling with librdkafka" };
            // No kind of escaping changes this part.
            assert!(all.contains(proof) && !all.contains(&secret[9..19]), "{client} {mechanism}: {all}");
        }
    }
}

/// Apache Kafka refuses the token. The proxy shows what MSK would get.
#[test]
fn an_msk_iam_file_sends_a_signed_url_or_names_the_missing_feature() {
    let proxy = Proxy::tunnel(secured().bootstrap_of("SASL"));
    let file = tempfile::NamedTempFile::new().expect("a file");
    let text = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=AWS_MSK_IAM\n\
                sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required;\n";
    std::fs::write(&file, text).expect("a file");
    let mut command = lagtop(&["snapshot", "-b", &proxy.address(), "-c"]);
    command.arg(file.path()).args(LONG).env_clear().envs([
        ("HOME", "/nowhere"),
        ("AWS_EC2_METADATA_DISABLED", "true"),
        ("AWS_REGION", "eu-west-1"),
        ("AWS_ACCESS_KEY_ID", "AKIDEXAMPLE"),
        ("AWS_SECRET_ACCESS_KEY", "example"),
    ]);
    let ran = run(&mut command);
    if cfg!(feature = "msk-iam") {
        let start = format!("auth=Bearer {}", URL_SAFE_NO_PAD.encode("https://kafka.eu-west-1.amazonaws.com/?"));
        assert!(ran.err.contains("refuses the token") && proxy.logins()[0].1.contains(&start), "{ran:?}");
        assert!(ran.err.contains("kafka-cluster:Connect"), "{ran:?}");
    } else {
        assert!(ran.err.contains("--features msk-iam") && proxy.connections() == 0, "{ran:?}");
    }
}
