//! Plants a marker in every kind of secret, in well-formed and malformed input, and searches every output for it.
//! Files that are damaged at random are in `src/cli/connection/tests/joined.rs`.
#![allow(clippy::unwrap_used)]

use crate::connecting::secured;
use crate::support::{lagtop, run};

const MARKER: &str = "Xy9marker";
const PLAIN: &str = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n";

/// The flag that names the file, the file, and more flags. `%` is the marker. These reach the broker.
const WELL_FORMED: &[(&str, &str, &[&str])] = &[
    (
        "-c",
        "PLAIN sasl.jaas.config=a.PlainLoginModule required username=ann password=\"%\";\nbasic.auth.user.info=a:%\n%",
        &[],
    ),
    (
        "-F",
        "PLAIN sasl.username=ann\nsasl.password=%\nssl.key.password=%\nssl.keystore.password=%",
        &["--kafka-client=librdkafka"],
    ),
    (
        "-c",
        "security.protocol=SSL\nssl.truststore.location=DIR/authority.pem\nssl.keystore.location=DIR/client.pem",
        &[],
    ),
    (
        "-F",
        "security.protocol=SSL\nssl.ca.location=DIR/authority.pem",
        &["-Xssl.certificate.pem=@DIR/client.pem", "-Xssl.key.pem=@DIR/client.pem"],
    ),
    ("-c", "security.protocol=SASL_PLAINTEXT", &["--token-command", "echo %"]),
    (
        "-F",
        "security.protocol=sasl_plaintext\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token=%",
        &["--kafka-client=librdkafka"],
    ),
];

/// These end with exit code 2.
const MALFORMED: &[(&str, &str, &[&str])] = &[
    (
        "-c",
        "security.protocol=SSL\nssl.keystore.key=-----BEGIN PRIVATE KEY-----\n%\n%==\n-----END PRIVATE KEY-----",
        &[],
    ),
    ("-F", "ssl.key.pem=-----BEGIN PRIVATE KEY-----\n%==\n-----END PRIVATE KEY-----", &[]),
    ("-F", "sasl.password=\n%=", &[]),
    ("-c", "PLAIN client.id=a\\\nsasl.jaas.config=a.PlainLoginModule required username=ann password=%;", &[]),
    ("-F", "PLAIN sasl.username=ann sasl.password=%", &[]),
    ("-F", "sasl.username=a\nsasl.pasword=%", &[]),
    ("-c", "PLAIN sasl.jaas.config=a.PlainLoginModule required\npassword=\"%\";", &[]),
    ("-c", "PLAIN sasl.jaas.config=a.PlainLoginModule required password=a %;", &[]),
    ("-c", "security.protocol=SSL\nssl.keystore.location=DIR/client.p12\nssl.keystore.password=%", &[]),
    ("-c", "spring.kafka.ssl.key-password=a${%}", &[]),
    ("--config", "properties.sasl.password = 'ab${%}cd'", &[]),
    ("--config", "properties.sasl.password = '@%'", &[]),
    ("--config", "properties.sasl.password = 'env:%'", &[]),
    ("--config", "properties.sasl.password = %", &[]),
    ("--config", "", &["-X", "sasl.password:%"]),
    ("--config", "", &["-X", "sasl.password %=="]),
];

const COMMANDS: [&[&str]; 3] = [
    &["config", "show"],
    &["doctor", "-g", "secured.g"],
    &["snapshot", "-g", "secured.g", "--format", "json", "--timeout", "30s"],
];

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn no_output_has_a_secret() {
    let kafka = secured();
    let identity = std::fs::read_to_string(kafka.identity()).unwrap();
    let secrets = [MARKER, identity.lines().nth(2).unwrap()];
    let fill =
        |text: &str| text.replace("PLAIN ", PLAIN).replace('%', MARKER).replace("DIR", kafka.dir().to_str().unwrap());
    let check = |(flag, text, more): &(&str, &str, &[&str]), is_malformed: bool| {
        let dir = tempfile::tempdir().unwrap();
        std::fs::write(dir.path().join("file"), fill(text)).unwrap();
        let servers = kafka.bootstrap_of(if text.contains("=SSL") { "MUTUAL" } else { "SASL" });
        for args in COMMANDS {
            let mut command = lagtop(args);
            command
                .args([flag, "file", "-b", &servers, "-X", "debug=all", "--log-file", "log"])
                .args(more.iter().map(|word| fill(word)));
            let ran = run(command.current_dir(&dir).env("LAGTOP_LOG", "trace"));
            let log = std::fs::read_to_string(dir.path().join("log")).unwrap_or_default();
            if args[0] == "snapshot" {
                assert_eq!(ran.code == Some(2), is_malformed, "{text}: {ran:?}");
                assert!(is_malformed || !log.is_empty(), "{text}: nothing was logged");
            }
            let mut lines = ran.out.lines().chain(ran.err.lines()).chain(log.lines());
            assert_eq!(lines.find(|line| secrets.iter().any(|secret| line.contains(secret))), None, "{args:?} {text}");
        }
    };
    std::thread::scope(|scope| {
        for case in WELL_FORMED {
            scope.spawn(|| check(case, false));
        }
        for case in MALFORMED {
            check(case, true);
        }
    });
}
