//! Whatever `kafka-consumer-groups.sh` connects with, lagtop connects with; and lagtop reads what that tool prints.
#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;

use serde_json::{Value, json};

use crate::connecting::secured;
use crate::support::certificates::{Authority, Validity};
use crate::support::{
    Cluster, ClusterSpec, GroupSpec, IDENTITY_PASSWORD, consumer_group_command, in_java, lagtop, run, shared,
};

/// Files by listener. `DIR` is the cluster's directory.
const FILES: &[(&str, &str)] = &[
    ("SSL", "security.protocol=SSL \nTRUST"),
    (
        "SSL",
        "security.protocol : ssl\r\nTRUST\r\nssl.client.auth=required\r\nssl.endpoint.identification.algorithm=HTTPS",
    ),
    ("SSL", "security.protocol=SSL\nssl.truststore.location=DIR/ca.jks \nssl.truststore.password=secret "),
    ("SSL", "security.protocol=SSL\nssl.truststore.location=DIR/ca.jks"),
    ("SSL", "security.protocol=SSL\nssl.truststore.location=DIR/ca.jceks\nssl.truststore.type=JCEKS"),
    ("SSL", "security.protocol=SSL\nssl.truststore.location=DIR/legacy-ca.p12\nssl.truststore.password=secret"),
    ("SSL", "security.protocol=SSL\nssl.truststore.location=DIR/SSL.pem\nssl.truststore.type=PEM"),
    ("SSL", "security.protocol=SSL\nTRUST\nssl.keystore.location=DIR/ca.jks\nssl.keystore.password=secret"),
    ("SSL", "security.protocol=SSL\nTRUST\nclient.id=\nssl.key.password=\nsasl.jaas.config="),
    ("SSL", "security.protocol=SSL\nTRUST\nssl.ca.location=DIR/authority.pem\nsasl.mechanism=GSSAPI"),
    (
        "SSL",
        "security.protocol=SSL\nTRUST\nsasl.oauthbearer.sub.claim.name=sub\nssl.protocol=TLSv1.3\nrequest.timeout.ms=20000",
    ),
    ("SSL", "security.protocol=SSL\nTRUST\nssl.engine.factory.class=SECURITY.ssl.DefaultSslEngineFactory"),
    ("NAMED", "security.protocol=SSL\nTRUST\nssl.endpoint.identification.algorithm= "),
    ("MUTUAL", "security.protocol=SSL\nTRUST\nssl.keystore.type=PEM\nssl.keystore.location=DIR/client.pem"),
    ("MUTUAL", "security.protocol=SSL\nTRUST\nssl.keystore.location=DIR/two.p12\nssl.keystore.password=secret"),
    (
        "MUTUAL",
        "security.protocol=SSL\nTRUST\nssl.keystore.location=DIR/two.jks\nssl.keystore.password=secret\nssl.key.password=another",
    ),
    ("SASL", "PLAINLOGIN password=right;\nssl.truststore.location=/no/such.jks"),
    ("SASL", "PLAINLOGIN password=right;\nsasl.username=ann\nsasl.password=right\nsasl.mechanisms=PLAIN"),
    ("SASL", "PLAINLOGIN password=\"${p:DIR/vault.properties:ann}\";\nPROVIDER.FileConfigProvider"),
    ("SASL", "PLAINLOGIN password=\"${p:DIR:ann.txt}\";\nPROVIDER.DirectoryConfigProvider"),
    (
        "SASL",
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=OAUTHBEARER\nOAUTHLOGIN unsecuredLoginStringClaim_sub=ann unsecuredLoginExtension_pool=a;",
    ),
    (
        "BOTH",
        "security.protocol=SASL_SSL\nTRUST\nsasl.mechanism=SCRAM-SHA-256\t\nsasl.jaas.config=SECURITY.scram.ScramLoginModule required \\\n username='sam' password='right'; ",
    ),
];

/// These need variables or system properties, so Apache's tool runs in a process of its own.
const FILES_WITH_ENVIRONMENT: &[&str] = &[
    "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512",
    "PLAINLOGIN password=\"${p:ANN}\";\nPROVIDER.EnvVarConfigProvider",
];

const JAAS: &str = "// KafkaClient {\nClient { a.B required; };\nKafkaClient{\n  SECURITY.scram.ScramLoginModule required\n  \
                    username=\"sam\"\n  password=\"right\";\n};\n";

fn write(dir: &Path, name: &str, text: &str) -> String {
    let shorthands = [
        ("TRUST", "ssl.truststore.type=PEM\nssl.truststore.location=DIR/authority.pem"),
        (
            "PLAINLOGIN",
            "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=SECURITY.plain.PlainLoginModule required username=ann",
        ),
        ("OAUTHLOGIN", "sasl.jaas.config=SECURITY.oauthbearer.OAuthBearerLoginModule required"),
        ("PROVIDER", "config.providers=p\nconfig.providers.p.class=org.apache.kafka.common.config.provider"),
        ("SECURITY", "org.apache.kafka.common.security"),
        ("DIR", &in_java(&dir.display().to_string())),
    ];
    let text = shorthands.iter().fold(text.to_owned(), |text, (short, long)| text.replace(short, long));
    std::fs::write(dir.join(name), text).unwrap();
    dir.join(name).display().to_string()
}

fn make_stores(dir: &Path) {
    let keytool = |line: &str| {
        let mut command = Command::new("keytool");
        command.args(line.split(' ')).args(["-noprompt", "-J-Dkeystore.pkcs12.legacy", "-J-XX:TieredStopAtLevel=1"]);
        let ran = run(command.env("OWN", IDENTITY_PASSWORD).current_dir(dir));
        assert_eq!(ran.code, Some(0), "{line}: {ran:?}");
    };
    for (store, kind) in [("ca.jks", "JKS"), ("ca.jceks", "JCEKS"), ("legacy-ca.p12", "PKCS12")] {
        keytool(&format!("-importcert -file authority.pem -keystore {store} -storetype {kind} -storepass secret"));
    }
    // The broker refuses the first key of each store.
    Authority::new("stranger")
        .sign("other", &[], Validity::Now)
        .write_pkcs12(&dir.join("another.p12"), IDENTITY_PASSWORD);
    for (store, kind, password) in [("two.p12", "PKCS12", "secret"), ("two.jks", "JKS", "another")] {
        for key in ["another", "client"] {
            keytool(&format!(
                "-importkeystore -srckeystore {key}.p12 -srcstorepass:env OWN -srcalias own -destalias {key} \
                 -destkeystore {store} -deststoretype {kind} -deststorepass secret -destkeypass {password}"
            ));
        }
    }
}

/// What lagtop says if it does not see the group.
fn refusal(servers: &str, file: &str, variables: &[(&str, &str)]) -> Option<String> {
    let mut command = lagtop(&["snapshot", "-b", servers, "-c", file, "-g", "secured.g", "--timeout", "30s"]);
    let ran = run(command.envs(variables.iter().copied()));
    (ran.code != Some(0) || !ran.out.contains("secured.g"))
        .then(|| format!("{}\n{}", std::fs::read_to_string(file).unwrap(), ran.err))
}

#[track_caller]
fn assert_apache_connects(kafka: &Cluster, servers: &str, file: &str) {
    let args = ["--bootstrap-server", servers, "--command-config", file, "--list", "--timeout", "30000"];
    let printed = kafka.call("consumer_groups_at", json!({"args": args}));
    assert!(printed["out"].as_str().unwrap().contains("secured.g"), "{file}: {printed}");
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn both_tools_connect_with_each_file() {
    let kafka = secured();
    let dir = kafka.dir();
    make_stores(dir);
    write(dir, "vault.properties", "ann=right\n");
    write(dir, "ann.txt", "right");
    let mut refusals = Vec::new();
    for (index, (listener, text)) in FILES.iter().enumerate() {
        let servers = format!("INTERNAL://{}", kafka.bootstrap_of(listener));
        let file = write(dir, &format!("apache-{index}.properties"), text);
        assert_apache_connects(kafka, &servers, &file);
        refusals.extend(refusal(&servers, &file, &[]));
    }
    let options =
        format!("-XX:TieredStopAtLevel=1 -Djava.security.auth.login.config={}", write(dir, "client.jaas", JAAS));
    let variables = [("KAFKA_OPTS", &*options), ("JDK_JAVA_OPTIONS", &options), ("ANN", "right")];
    for text in FILES_WITH_ENVIRONMENT {
        let (servers, file) = (kafka.bootstrap_of("SASL"), write(dir, "apache.properties", text));
        let ran = run(consumer_group_command(&servers)
            .args(["--command-config", &file, "--timeout", "30000"])
            .envs(variables));
        assert!(ran.out.contains("secured.g"), "{text}: {ran:?}");
        refusals.extend(refusal(&servers, &file, &variables));
    }
    assert!(refusals.is_empty(), "{}", refusals.join("\n"));
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_trust_store_may_hold_only_the_intermediate() {
    let dir = tempfile::tempdir().unwrap();
    let intermediate = Authority::new("root").intermediate("intermediate");
    let chain = intermediate.sign("broker", &["ip:127.0.0.1"], Validity::Now).pem() + &intermediate.pem();
    std::fs::write(dir.path().join("broker.pem"), chain).unwrap();
    std::fs::write(dir.path().join("authority.pem"), intermediate.pem()).unwrap();
    let spec = ClusterSpec::one().listener("SSL", "SSL").property("ssl.keystore.type", "PEM");
    let kafka =
        Cluster::start(&spec.property("ssl.keystore.location", dir.path().join("broker.pem").to_str().unwrap()));
    kafka.create_topic("secured.t", 1);
    kafka.commit_standalone("secured.g", &[("secured.t", 0, 0)]);
    let (servers, file) =
        (kafka.bootstrap_of("SSL"), write(dir.path(), "client.properties", "security.protocol=SSL\nTRUST"));
    assert_apache_connects(&kafka, &servers, &file);
    assert_eq!(refusal(&servers, &file, &[("LAGTOP_COORDINATOR_LOG", "require")]), None);
}

#[test]
fn the_names_of_java_properties_are_those_of_its_config_defs() {
    let names: Vec<Vec<String>> = serde_json::from_value(shared().call("config_names", json!({}))).unwrap();
    let ours: BTreeSet<&str> = include_str!("../../src/cli/client_files/java_names.txt").lines().collect();
    assert_eq!(ours, names.iter().flatten().map(String::as_str).collect());
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_plan_from_a_paste_has_the_input_of_the_live_one() {
    let kafka = shared();
    kafka.create_topic("paste.t", 2);
    kafka.produce("paste.t", 0, 70);
    kafka.produce("paste.t", 1, 20);
    for (group, spec) in
        [("paste.a", GroupSpec::classic("paste.a", "range")), ("paste.b", GroupSpec::consumer("paste.b"))]
    {
        kafka.commit_standalone(group, &[("paste.t", 0, 30)]);
        let _members = kafka.start_group(&spec.topics(&["paste.t"]), 3);
        let input = |source: &[&str]| {
            let plan =
                run(lagtop(&["plan", "-g", group, "--assume-reset", "earliest", "--format", "json"]).args(source))
                    .json();
            let input = &plan["input"];
            let owned = input["members"]
                .as_array()
                .unwrap()
                .iter()
                .map(|member| (member["member"].to_string(), member["owned"].clone()));
            json!([input["topics"][0]["lag"], input["type"], input["assignor"], owned.collect::<Value>()])
        };
        let live = input(&["-b", &kafka.bootstrap(), "--observe", "0s", "--timeout", "30s"]);
        assert_eq!(live[0], json!([40, 20]));
        for verbose in [&[][..], &["--verbose"]] {
            let tables = ["--offsets", "--members", "--state"]
                .map(|table| kafka.consumer_groups(&[&["--describe", "--group", group, table], verbose].concat()).out);
            let file = kafka.dir().join("paste.txt");
            std::fs::write(&file, tables.concat()).unwrap();
            assert_eq!(input(&["--input", file.to_str().unwrap()]), live, "{}", tables.concat());
        }
    }
}
