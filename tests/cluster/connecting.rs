//! Brokers that reject `lagtop`, or advertise an address where nothing listens. It must print one clear error with the
//! cause and the remedy.
#![allow(clippy::expect_used)]

use crate::support::{
    CHAINED, Cluster, ClusterSpec, DEADLINE,
    certificates::{Authority, Validity},
    lagtop as command,
    refused::{LONG, SECRET, runtime, steady},
    reserved_address, run, shared, token, token_until, wait_until,
};

/// The password of the user `odd`: with everything that a file format, JAAS or a shell may take for something else.
pub(crate) const ODD: &str = "@a b\"c'd\\e=f:g;h#i!j$k%l{m}n/o,ü€\\n&|*?<>~`^[]()";

/// One broker with a listener for each way to connect, and for each way to fail.
pub(crate) fn secured() -> &'static Cluster {
    static CLUSTER: std::sync::OnceLock<Cluster> = std::sync::OnceLock::new();
    CLUSTER.get_or_init(|| {
        let users = [("ann", "right"), ("odd", ODD)];
        let spec = ClusterSpec::one().sasl(&users).sasl_tls(&users).tls().mutual_tls();
        let own = &["ip:127.0.0.1"];
        let spec = spec
            .tls_listener("EXPIRED", "SSL", own, Validity::Expired)
            .tls_listener("LATER", "SSL", own, Validity::Later)
            .tls_listener("NAMED", "SSL", &["broker.example"], Validity::Now)
            .property("listener.name.both.sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256")
            .tls_listener("TUNNEL", "SSL", own, Validity::Now)
            .advertise("TUNNEL", closed_port())
            .tls_listener(CHAINED, "SSL", own, Validity::Now)
            .brief_sessions()
            .listener("FAR", "PLAINTEXT")
            .advertise("FAR", closed_port());
        let kafka = Cluster::start_shared(&spec);
        kafka.add_scram_user("SCRAM-SHA-256", "sam", "right");
        kafka.add_scram_user("SCRAM-SHA-512", "sam", "right");
        kafka.add_scram_user("SCRAM-SHA-256", "odd", ODD);
        // `doctor` needs a group to try things on.
        kafka.create_topic("secured.t", 1);
        kafka.commit_standalone("secured.g", &[("secured.t", 0, 0)]);
        kafka
    })
}

/// A port on which nothing listens.
pub(crate) fn closed_port() -> u16 {
    static PORT: std::sync::OnceLock<u16> = std::sync::OnceLock::new();
    *PORT.get_or_init(|| reserved_address().port())
}

#[test]
fn a_broker_that_advertises_where_nothing_listens() {
    let bootstrap = secured().bootstrap_of("FAR");
    let said = format!("the bootstrap server answered; broker 1 advertises 127.0.0.1:{}", closed_port());
    let flag = format!("--broker-map 127.0.0.1:{}=HOST:PORT", closed_port());
    let ran = runtime(&["-b", &bootstrap, "--timeout", "8s"], &[&said, "Connection refused", &flag]);
    assert_eq!(ran.out, "");
    // The refused connection may be known before the list of brokers.
    let doctor = wait_until("the doctor to try the broker's address", DEADLINE, || {
        let doctor = run(&mut command(&["doctor", "-b", &bootstrap, "--timeout", "8s"]));
        assert_eq!((doctor.code, doctor.err.as_str()), (Some(1), ""), "{doctor:?}");
        if doctor.out.contains("broker 1   it") { Ok(doctor.out) } else { Err(doctor.out) }
    });
    insta::assert_snapshot!(steady(&doctor));
}

const LOGIN: &[&str] = &["authentication failed", "check sasl.mechanism, sasl.username and sasl.password"];

/// A way to fail: its name, the listener, the properties, and what the error must say.
type Failure = (&'static str, &'static str, Vec<String>, &'static [&'static str]);

fn failures(kafka: &Cluster) -> Vec<Failure> {
    let file = |name: &str, text: String| {
        let path = kafka.dir().join(name);
        std::fs::write(&path, text).expect("a file");
        path.display().to_string()
    };
    let other = Authority::new("other");
    let (unknown, stranger) = (file("other.pem", other.pem()), other.sign("stranger", &[], Validity::Now).pem());
    let stranger = file("stranger.pem", stranger);
    let late = kafka.dir().join("expired-client.pem").display().to_string();
    let known = format!("ssl.ca.location={}", kafka.authority().display());
    let tls = |more: &[String]| [&["security.protocol=ssl".to_owned(), known.clone()], more].concat();
    let of = |properties: &[&str]| properties.iter().map(ToString::to_string).collect::<Vec<_>>();
    let plain = of(&["security.protocol=sasl_plaintext", "sasl.username=ann", "sasl.password=right"]);
    let login = |mechanism: &str| [&plain[..], &[format!("sasl.mechanism={mechanism}")]].concat();
    let wrong = |mechanism: &str, user: &str| {
        let words = [("mechanism", mechanism), ("username", user), ("password", SECRET)];
        [&plain[..1], &words.map(|(key, value)| format!("sasl.{key}={value}"))].concat()
    };
    let token = |text: &str| {
        [&plain[..1], &of(&["sasl.mechanism=OAUTHBEARER"]), &[format!("sasl.oauthbearer.token={text}")]].concat()
    };
    let encrypted = [login("SCRAM-SHA-512"), vec!["security.protocol=sasl_ssl".to_owned(), known.clone()]].concat();
    vec![
        ("plaintext to a TLS port", "SSL", vec![], &["speaks TLS", "set security.protocol=ssl"]),
        (
            "TLS to a plaintext port",
            "PLAINTEXT",
            tls(&[]),
            &["speaks Kafka without TLS", "security.protocol=plaintext"],
        ),
        ("no login", "SASL", vec![], &["wants a login, by PLAIN", "set security.protocol=sasl_plaintext"]),
        ("a login that is not needed", "PLAINTEXT", login("PLAIN"), &["takes no login", "security.protocol=plaintext"]),
        (
            "a mechanism that is not offered",
            "BOTH",
            encrypted,
            &["does not take logins by SCRAM-SHA-512, only by PLAIN, SCRAM-SHA-256", "set sasl.mechanism"],
        ),
        ("an expired certificate", "EXPIRED", tls(&[]), &["certificate expired at 20", "set this machine's clock"]),
        ("a certificate of the future", "LATER", tls(&[]), &["is not valid before 20", "set this machine's clock"]),
        (
            "a certificate for another name",
            "NAMED",
            tls(&[]),
            &["is for another name: broker.example, not 127.0.0.1", "connect by a name"],
        ),
        (
            "an unknown authority",
            "SSL",
            vec!["security.protocol=ssl".to_owned(), format!("ssl.ca.location={unknown}")],
            &["unknown authority: lagtop-test-authority", "set ssl.ca.location"],
        ),
        ("no certificate of the client", "MUTUAL", tls(&[]), &["asks for a client certificate", "ssl.key.location"]),
        (
            "a client's certificate of a stranger",
            "MUTUAL",
            tls(&[format!("ssl.certificate.location={stranger}"), format!("ssl.key.location={stranger}")]),
            &["refuses your certificate", "an authority of the broker has signed it"],
        ),
        (
            "a client's certificate that has expired",
            "MUTUAL",
            tls(&[format!("ssl.certificate.location={late}"), format!("ssl.key.location={late}")]),
            &["refuses your certificate, which expired at 20", "renew it"],
        ),
        ("a wrong password by PLAIN", "SASL", wrong("PLAIN", "ann"), LOGIN),
        ("a wrong password by SCRAM-SHA-256", "SASL", wrong("SCRAM-SHA-256", "sam"), LOGIN),
        ("an unknown user by SCRAM-SHA-512", "SASL", wrong("SCRAM-SHA-512", "nobody"), LOGIN),
        (
            "a token that the broker refuses",
            "SASL",
            token("abc"),
            &["authentication failed: the broker refuses the token"],
        ),
        ("a token that has ended", "SASL", token(&token_until("ann", 1)), &["the token has expired"]),
    ]
}

fn arguments(kafka: &Cluster, listener: &str, properties: &[String]) -> Vec<String> {
    let typed = properties.iter().flat_map(|property| ["-X".to_owned(), property.clone()]);
    ["-b".to_owned(), kafka.bootstrap_of(listener)].into_iter().chain(typed).collect()
}

/// Each failure has a cause and a remedy of its own, at once, in a report and in the words of `doctor`.
#[test]
fn every_failure_has_its_own_cause_and_remedy() {
    let kafka = secured();
    let failures = failures(kafka);
    let said = std::thread::scope(|scope| {
        let run_both = |(name, listener, properties, named): &Failure| {
            let args = arguments(kafka, listener, properties);
            let args: Vec<&str> = args.iter().map(String::as_str).collect();
            let address = kafka.bootstrap_of(listener);
            runtime(&[&args[..], &LONG].concat(), &[&[&*address], *named].concat());
            let doctor = run(command(&["doctor"]).args(&args));
            assert_eq!((doctor.code, doctor.err.as_str()), (Some(1), ""), "{name}: {doctor:?}");
            format!("### {name}\n{}\n", steady(&doctor.out))
        };
        let running: Vec<_> = failures.iter().map(|failure| scope.spawn(move || run_both(failure))).collect();
        running.into_iter().map(|run| run.join().expect("a failure with its cause")).collect::<String>()
    });
    insta::assert_snapshot!(said);
}

#[test]
fn every_right_way_works() {
    let kafka = secured();
    let (authority, identity) = (kafka.authority().display().to_string(), kafka.identity().display().to_string());
    let tls = |protocol: &str| vec![format!("security.protocol={protocol}"), format!("ssl.ca.location={authority}")];
    let login = |mechanism: &str, user: &str| {
        let properties = [("mechanism", mechanism), ("username", user), ("password", "right")];
        properties.map(|(key, value)| format!("sasl.{key}={value}")).to_vec()
    };
    let mutual = vec![format!("ssl.certificate.location={identity}"), format!("ssl.key.location={identity}")];
    let open = || vec!["security.protocol=sasl_plaintext".to_owned()];
    let token = vec!["sasl.mechanism=OAUTHBEARER".to_owned(), format!("sasl.oauthbearer.token={}", token("ann"))];
    for (listener, properties) in [
        ("SSL", tls("SSL")),
        ("NAMED", [tls("ssl"), vec!["ssl.endpoint.identification.algorithm=none".to_owned()]].concat()),
        ("MUTUAL", [tls("ssl"), mutual].concat()),
        ("BOTH", [tls("sasl_ssl"), login("PLAIN", "ann")].concat()),
        ("SASL", [open(), login("SCRAM-SHA-512", "sam")].concat()),
        ("SASL", [open(), token].concat()),
    ] {
        let args = arguments(kafka, listener, &properties);
        let ran = run(command(&["snapshot"]).args(&args));
        assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""), "{listener}: {ran:?}");
        if listener == "BOTH" {
            let doctor = run(command(&["doctor"]).args(&args));
            assert_eq!((doctor.code, doctor.err.as_str()), (Some(0), ""), "{doctor:?}");
            insta::assert_snapshot!(steady(&doctor.out));
        }
    }
}

#[test]
fn a_command_gives_the_token() {
    let kafka = secured();
    let address = kafka.bootstrap_of("SASL");
    let args = ["-b", &address, "-X", "security.protocol=sasl_plaintext", "--token-command"];
    let good = format!("echo '{{\"access_token\":\"{}\",\"expires_in\":60}}'", token("ann"));
    let ran = run(command(&["snapshot"]).args(args).arg(good));
    assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""), "{ran:?}");
    let bad = "echo 'no credentials found' >&2; exit 1";
    let named = ["the token command failed", "no credentials found", "check --token-command"];
    runtime(&[&args[..], &[bad], &LONG].concat(), &named);
}

#[test]
fn a_selection_that_matches_nothing() {
    let kafka = shared();
    kafka.create_topic("b.t", 1);
    kafka.commit_standalone("b.g", &[("b.t", 0, 0)]);
    let bootstrap = kafka.bootstrap();
    runtime(&["-b", &bootstrap, "-g", "nobody-*"], &["none of the", "matches the selection"]);
}
