//! OIDC logins, on a broker that validates the tokens of an issuer on loopback.
#![allow(clippy::unwrap_used)]

use std::io::{BufRead, BufReader, Write};
use std::net::{TcpListener, TcpStream};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use tempfile::NamedTempFile;

use crate::connecting::closed_port;
use crate::support::exporter::Exporter;
use crate::support::issuer::{Issuer, SECRET, assertion_key};
use crate::support::{Cluster, ClusterSpec, DEADLINE, Ran, lagtop, run, wait_until};

/// The same login for Kafka's handler, for Strimzi's and for librdkafka.
fn files(issuer: &Issuer, bootstrap: &str) -> [NamedTempFile; 3] {
    let (url, authority) = (issuer.url(), issuer.authority.path().display());
    let package = "org.apache.kafka.common.security.oauthbearer";
    let module = format!("sasl.jaas.config={package}.OAuthBearerLoginModule required");
    [
        format!(
            "sasl.login.callback.handler.class={package}.OAuthBearerLoginCallbackHandler\n\
             sasl.oauthbearer.token.endpoint.url={url}\n\
             {module} clientId=lagtop clientSecret='{SECRET}' ssl.truststore.location='{authority}';"
        ),
        format!(
            "sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler\n\
             {module} oauth.client.id=lagtop oauth.client.secret='{SECRET}' oauth.token.endpoint.uri='{url}' \
             oauth.ssl.truststore.location='{authority}';"
        ),
        format!(
            "sasl.oauthbearer.method=OIDC\nsasl.oauthbearer.token.endpoint.url={url}\nhttps.ca.location={authority}\n\
             sasl.oauthbearer.client.id=lagtop\nsasl.oauthbearer.client.secret={SECRET}"
        ),
    ]
    .map(|login| {
        let file = NamedTempFile::new().unwrap();
        let connection =
            format!("bootstrap.servers={bootstrap}\nsecurity.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER");
        std::fs::write(&file, format!("{connection}\n{login}")).unwrap();
        file
    })
}

fn doctor(file: &NamedTempFile, args: &[&str]) -> Ran {
    run(lagtop(&["doctor", "--format=json", "--timeout=50s", "-c"]).arg(file.path()).args(args))
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn tokens_are_renewed_and_an_outage_of_the_issuer_passes() {
    let (issuer, kafka) = (Issuer::start(), Cluster::start(&ClusterSpec::one().oidc()));
    kafka.create_topic("t", 1);
    kafka.alter_offsets("g", &[("t", 0, 0)]);
    let files = files(&issuer, &kafka.bootstrap_of("OIDC"));
    for file in &files {
        let found = doctor(file, &[]).json();
        assert!(found["client"] == "native" && found["token"]["ok"] == true, "{found:#}");
        assert!(found["log"]["records"].as_u64() > Some(0), "librdkafka logs in, too: {found:#}");
    }
    let key = NamedTempFile::new().unwrap();
    std::fs::write(&key, assertion_key()).unwrap();
    let key_file = format!("assertion.private.key.file={}", key.path().display());
    for login in [
        &["sub.claim.name=sub"][..],
        &["client.secret=unused", "grant.type=urn:ietf:params:oauth:grant-type:jwt-bearer", &key_file],
        &["client.secret=unused", "metadata.authentication.type=azure_imds", "config=query=resource=kafka"],
    ] {
        let properties = login.iter().map(|property| format!("-Xsasl.oauthbearer.{property}"));
        let ran = run(lagtop(&["snapshot", "--format=json", "-c"]).arg(files[2].path()).args(properties));
        assert_eq!(ran.json()["groups"][0]["group"], "g", "{login:?}");
    }
    let other_audience = doctor(&files[0], &["-Xlagtop.oauth.audience=other"]);
    assert!(other_audience.out.contains("refuses the token"), "{other_audience:?}");
    let log = NamedTempFile::new().unwrap();
    let mut wrong = lagtop(&["snapshot", "-Xsasl.oauthbearer.client.secret=hunter2", "-c"]);
    let wrong = run(wrong.arg(files[0].path()).arg("--log-file").arg(log.path()).env("LAGTOP_LOG", "trace"));
    assert!(wrong.code == Some(1) && wrong.err.contains("invalid_client"), "{wrong:?}");
    let printed = std::fs::read_to_string(&log).unwrap() + &wrong.err;
    // The others are the beginning of the header in Base64, and of a hex dump of the request.
    assert!(!["hunter2", "bGFndG9w", "504f 5354"].iter().any(|secret| printed.contains(secret)), "{printed}");

    let exporter = Exporter::start(lagtop(&["exporter", "-i500ms", "-c"]).arg(files[0].path()));
    let wait_for_requests = |count: usize| {
        issuer.take_requests();
        let mut seen = 0;
        wait_until("requests for a token", DEADLINE + Duration::from_secs(60), || {
            seen += issuer.take_requests().len();
            if seen >= count { Ok(()) } else { Err(seen.to_string()) }
        });
    };
    let reads_lag = |lag| {
        kafka.produce("t", 0, 1);
        exporter.wait_for(r#"lagtop_group_lag_records{group="g"}"#, lag)
    };
    wait_for_requests(2);
    reads_lag(1);
    issuer.fail(Some(("503 Down", "")));
    // One every five seconds: a minute.
    wait_for_requests(12);
    exporter.wait_for("lagtop_up", 0);
    assert!(exporter.stderr().contains("gives no token: HTTP 503"), "{}", exporter.stderr());
    issuer.fail(None);
    assert!(reads_lag(2).contains("lagtop_collector_restarts_total 0"));
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn the_secret_goes_only_to_the_issuer_and_only_passing_faults_are_retried() {
    let issuer = Issuer::start();
    let [file, ..] = files(&issuer, &format!("127.0.0.1:{}", closed_port()));
    let fails = |args: &[&str], cause: &str| {
        let token = &doctor(&file, args).json()["token"];
        assert!(token["ok"] == false && token["found"].as_str().unwrap().contains(cause), "{token}");
        issuer.take_requests()
    };
    assert_eq!(fails(&["-Xhttps.ca.location=probe"], "TLS failed"), []);
    let encoded =
        fails(&["-Xsasl.oauthbearer.header.urlencode=true", "-Xsasl.oauthbearer.scope=a b&c"], "invalid_client");
    assert_eq!(encoded, [("lagtop:r%2Bi%2Fg+ht".to_owned(), "grant_type=client_credentials&scope=a+b%26c".to_owned())]);
    for (status, body, cause) in [
        (&*format!("302 Found\r\nLocation: {}", issuer.url()), "", "HTTP 302"),
        ("200 OK", &*" ".repeat(300_000), "larger than 256 KiB"),
        ("200 OK", "<html>", "not JSON"),
    ] {
        issuer.fail(Some((status, body)));
        assert_eq!(fails(&[], cause).len(), 1, "{cause}");
    }
    issuer.fail(Some(("503 Down", "")));
    assert!(fails(&[], "HTTP 503").len() > 1);
}

#[test]
fn any_certificate_of_the_chain_is_an_anchor_and_a_failure_names_its_likely_cause() {
    let issuer = Issuer::start();
    let [.., file] = files(&issuer, &format!("127.0.0.1:{}", closed_port()));
    let says = |property: &str, variables: &[(&str, &str)], expected: &[&str]| {
        let mut doctor = lagtop(&["doctor", "--format=json", "-X", property, "-c"]);
        let token = run(doctor.arg(file.path()).envs(variables.iter().copied())).json()["token"].to_string();
        assert!(expected.iter().all(|text| token.contains(text)) && !token.contains("hunter"), "{token}");
    };
    for certificate in &issuer.chain {
        let store = NamedTempFile::new().unwrap();
        std::fs::write(&store, certificate.to_pem().unwrap()).unwrap();
        says(&format!("https.ca.location={}", store.path().display()), &[], &["valid for"]);
    }
    let other_name = issuer.url().replace("127.0.0.1", "localhost");
    says(&format!("sasl.oauthbearer.token.endpoint.url={other_name}"), &[], &["TLS failed"]);
    says("https.ca.location=probe", &[("KAFKA_OPTS", "-Djavax.net.ssl.trustStore=a")], &["TLS failed", "KAFKA_OPTS"]);
    says("sasl.oauthbearer.client.secret=hunter+2", &[], &["invalid_client: lagtop:…", "header.urlencode=true"]);
    let proxy = format!("127.0.0.1:{}", closed_port());
    let variables = [("https_proxy", &*format!("http://me:hunter2@{proxy}")), ("no_proxy", "other")];
    says(
        "sasl.login.retry.backoff.max.ms=0",
        &variables,
        &[&format!("through the proxy {proxy}"), "cannot be reached"],
    );
    issuer.fail(Some(("403 No", r#"{"error":"access_denied","error_description":"No audience was given"}"#)));
    says("client.id=a", &[], &["No audience was given", "-X lagtop.oauth.audience"]);
}

/// The finding of `doctor` about the token. No variable of the developer's machine chooses another proxy.
fn token_finding(file: &NamedTempFile, variables: &[(&str, &str)]) -> serde_json::Value {
    let mut doctor = lagtop(&["doctor", "--format=json", "-Xsasl.login.retry.backoff.max.ms=0", "-c"]);
    doctor.arg(file.path()).env_clear().env("HOME", "/nowhere").envs(variables.iter().copied());
    run(&mut doctor).json()["token"].take()
}

/// Serves one CONNECT request, and returns its first line. The tunnel always leads to `issuer`.
fn tunnel_once(listener: &TcpListener, issuer: &str) -> String {
    let (mut client, _) = listener.accept().unwrap();
    let lines = BufReader::new(&client).lines().map(Result::unwrap);
    let mut head: Vec<String> = lines.take_while(|line| !line.is_empty()).collect();
    let server = TcpStream::connect(issuer).unwrap();
    client.write_all(b"HTTP/1.1 200 OK\r\n\r\n").unwrap();
    std::thread::scope(|scope| {
        scope.spawn(|| std::io::copy(&mut &client, &mut &server));
        _ = std::io::copy(&mut &server, &mut &client);
    });
    head.swap_remove(0)
}

#[test]
fn http_proxy_is_used_unless_no_proxy_names_the_issuer() {
    let issuer = Issuer::start();
    let [.., file] = files(&issuer, &format!("127.0.0.1:{}", closed_port()));
    let address = issuer.url().split('/').nth(2).unwrap().to_owned();
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let proxy = format!("http://{}", listener.local_addr().unwrap());
    let gets_token = |variables: &[(&str, &str)]| {
        let token = token_finding(&file, variables);
        assert!(token["ok"] == true && issuer.take_requests().len() == 1, "{token}");
    };
    let (requests, tunnelled) = std::sync::mpsc::channel();
    let (accepting, target) = (listener.try_clone().unwrap(), address.clone());
    std::thread::spawn(move || requests.send(tunnel_once(&accepting, &target)));
    gets_token(&[("http_proxy", &proxy)]);
    assert_eq!(tunnelled.recv_timeout(DEADLINE).unwrap(), format!("CONNECT {address} HTTP/1.1"));
    // The proxy still listens, but it no longer answers.
    let (host, _) = address.rsplit_once(':').unwrap();
    gets_token(&[("http_proxy", &proxy), ("no_proxy", host)]);
    let token = token_finding(&file, &[("http_proxy", &format!("http://127.0.0.1:{}", closed_port()))]);
    assert!(token["ok"] == false && issuer.take_requests().is_empty(), "{token}");
}

#[test]
fn javas_jwt_bearer_retriever_gets_a_token_with_a_key_beside_its_file() {
    let (issuer, folder) = (Issuer::start(), tempfile::tempdir().unwrap());
    std::fs::write(folder.path().join("key.pem"), assertion_key()).unwrap();
    std::fs::write(folder.path().join("template.json"), r#"{"payload": {"sub": "of-template"}}"#).unwrap();
    let package = "org.apache.kafka.common.security.oauthbearer";
    let text = format!(
        "bootstrap.servers=127.0.0.1:{}\nsecurity.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\n\
         sasl.login.callback.handler.class={package}.OAuthBearerLoginCallbackHandler\n\
         sasl.jaas.config={package}.OAuthBearerLoginModule required ssl.truststore.location='{}';\n\
         sasl.oauthbearer.token.endpoint.url={}\n\
         sasl.oauthbearer.jwt.retriever.class={package}.JwtBearerJwtRetriever\n\
         sasl.oauthbearer.assertion.private.key.file=key.pem\nsasl.oauthbearer.assertion.template.file=template.json\n\
         sasl.oauthbearer.assertion.claim.iss=of-file\nsasl.oauthbearer.assertion.claim.sub=of-file",
        closed_port(),
        issuer.authority.path().display(),
        issuer.url(),
    );
    let file = NamedTempFile::new_in(&folder).unwrap();
    std::fs::write(&file, text).unwrap();
    let token = token_finding(&file, &[]);
    assert_eq!(token["ok"], true, "{token}");
    let (_, form) = issuer.take_requests().remove(0);
    let claims = URL_SAFE_NO_PAD.decode(form.split('.').nth(1).unwrap()).unwrap();
    let claims: serde_json::Value = serde_json::from_slice(&claims).unwrap();
    assert_eq!([&claims["iss"], &claims["sub"]], ["of-file", "of-template"]);
}
