//! Files whose lines were joined, split or wrapped.

use super::*;

/// `%` is a secret. Each file is well-formed.
const FILES: [&str; 6] = [
    "bootstrap.servers=a:1\nsecurity.protocol=SASL_SSL\nsasl.mechanism=PLAIN\n\
     sasl.jaas.config=a.PlainLoginModule required \\\n username=\"u\" \\\n password=\"%\";\nclient.id=c\nssl.key.password=%",
    "security.protocol: SSL\nssl.truststore.location: STORE\nssl.truststore.password: secret\nclient.rack: r\n\
     ssl.key.password: %\nbootstrap.servers: a:1\nbasic.auth.user.info: u:%",
    "metadata.broker.list=a:1\nsasl.password=%\nsecurity.protocol=sasl_ssl\nssl.key.password=%\nsasl.mechanisms=PLAIN\n\
     ssl.keystore.password=%\nsasl.username=u\nsasl.oauthbearer.token=%\nssl.ca.location=/ca\nbasic.auth.user.info=u:%",
    "security.protocol = SASL_SSL\nvault.key = %\nbootstrap.servers = a\nconfluent.license = %\nsasl.mechanism = OAUTHBEARER\n\
     sasl.oauthbearer.token.endpoint.url = https://idp/t\nsasl.oauthbearer.client.credentials.client.secret = %\n\
     sasl.oauthbearer.scope = s\nsasl.jaas.config = a.OAuthBearerLoginModule required clientSecret=\"%\";",
    "bootstrap.servers a:1\nssl.key.password %\nclient.id c\nssl.keystore.password %\nsecurity.protocol SSL",
    "spring.kafka.bootstrap-servers=a:1\nspring.datasource.password=%\nspring.kafka.security.protocol=SASL_SSL\n\
     spring.kafka.ssl.key-password=%\nspring.kafka.properties[sasl.mechanism]=PLAIN\n\
     spring.kafka.properties[sasl.jaas.config]=a.PlainLoginModule required username='u' password='%';",
];
/// Its parts look like the name of a property, and each has a `qz`.
const MARKER: &str = "qzqz.qzqz=qzqz";
/// By `>>`, by folded YAML, by `echo`, and by a stray backslash.
const JOINTS: [&str; 4] = ["", " ", "\\n", "\\\n"];

/// The error, or else all that lagtop or its collector may print about the file.
fn printed(text: &str) -> Result<String, String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    let store = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/vectors/keys-and-authorities.p12");
    std::fs::write(&file, text.replace("STORE", store)).unwrap();
    let plain = |text: String| text.replace(file.path().to_str().unwrap(), "FILE").replace(store, "STORE");
    let cluster = Cluster { command_config: Some(file.path().to_owned()), ..Cluster::default() };
    let connection = Connection::without_prompts(&cluster).map_err(|error| plain(error.to_string()))?;
    let shown = connection.masked_properties().map(|(key, value, _)| format!("{key}={value}"));
    Ok(plain(shown.chain(connection.unused.clone()).collect::<Vec<_>>().join("\n")))
}

fn damage(text: &str, dice: &mut fastrand::Rng) -> String {
    let mut text = text.to_owned();
    let ends: Vec<usize> = text.match_indices('\n').map(|(at, _)| at).collect();
    let (joint, line_end) = (JOINTS[dice.usize(..4)], ["\n", "\n  ", "\\\n"][dice.usize(..3)]);
    match (dice.u8(..4), dice.choice(ends)) {
        (0, Some(end)) => text.replace_range(end..=end, joint),
        (1, _) => text = text.replace('\n', joint),
        (2, _) => text.insert_str(dice.usize(..text.len()), line_end),
        _ => {
            let width = dice.usize(20..80);
            let rows = text.lines().flat_map(|line| line.as_bytes().chunks(width)).map(String::from_utf8_lossy);
            text = rows.collect::<Vec<_>>().join("\n");
        }
    }
    text
}

#[test]
fn no_part_of_a_secret_is_printed() {
    let mut dice = fastrand::Rng::with_seed(1);
    for file in FILES.map(|file| file.replace('%', MARKER)) {
        assert_eq!(printed(&file).err(), None, "{file}");
        for _ in 0..100 {
            let once = damage(&file, &mut dice);
            let text = if dice.bool() { damage(&once, &mut dice) } else { once };
            let printed = printed(&text).unwrap_or_else(|error| error);
            assert!(!printed.contains("qz"), "{text}\n\nprints\n\n{printed}");
        }
    }
}

#[test]
fn the_line_and_the_mistake_are_named() {
    for joint in JOINTS {
        for (first, second) in [
            ("sasl.mechanism=PLAIN", "sasl.jaas.config=a.PlainLoginModule required password=x;"),
            ("sasl.username=u", "vault.key=x"),
            // These would connect in plaintext.
            ("acks=all", "security.protocol=SSL"),
            ("ssl.truststore.password=x", "security.protocol: SSL"),
            ("sasl.jaas.config=a.PlainLoginModule required;", "security.protocol=SASL_SSL"),
        ] {
            // librdkafka's files have no continuation lines.
            if !(first.starts_with("sasl.username") && joint == "\\\n") {
                let error = printed(&format!("bootstrap.servers=a:1\n{first}{joint}{second}")).unwrap_err();
                assert!(error.starts_with("FILE, line 2: ") && error.ends_with(JOINED), "{first}{joint}: {error}");
            }
        }
    }
    assert!(printed("ssl.key.password=hun\nter2security.protocol=SSL").unwrap_err().starts_with("FILE, line 2: "));
    for typed in ["sasl.mechanism=PLAIN sasl.password=hunter2", "sasl.username=u\nhunter2"] {
        let error = Connection::of(&cluster(&[typed])).unwrap_err().to_string();
        assert!(error.ends_with("give each its own -X") && !error.contains("hunter2"), "{error}");
    }
}

#[test]
fn a_value_that_cannot_be_parsed_is_not_repeated() {
    for text in [
        "bootstrap.servers=u:hunter2@a:1",
        "security.protocol=SSLhunter2",
        "security.protocol=",
        "sasl.mechanism=PLAINhunter2\nsecurity.protocol=SASL_SSL",
    ] {
        let error = printed(text).unwrap_err();
        assert!(
            error.starts_with("FILE, line 1: ") && error.contains("write ") && !error.contains("hunter2"),
            "{error}"
        );
    }
    assert_eq!(printed("sasl.mechanisms=hunter2").unwrap(), "sasl.mechanism");
    assert_eq!(printed("acks=1\nssl.key.password\\\n hunter2=x").unwrap(), "line 2\nacks");
    let url = "sasl.oauthbearer.token.endpoint.url=https://";
    let shown = printed(&format!("sasl.mechanisms=OAUTHBEARER\n{url}u:hunter2@idp/t?client.id=a&password=hunter2"));
    assert!(shown.unwrap().ends_with(&format!("{url}…@idp/t?…")));
}

#[test]
fn values_that_only_look_like_settings_are_read() {
    for text in [
        "bootstrap.servers=kafka-ssl.secrets.example:9093,ssl.ca.example:9093",
        "sasl.username=CN=a.b,OU=c d\nssl.cipher.suites=ALL:@SECLEVEL=1\nssl.ca.location=/run/secrets/my ca.pem",
        "sasl.password=Endpoint=sb://a.b/;SharedAccessKeyName=c.d;SharedAccessKey=e.f=",
        "sasl.mechanisms=OAUTHBEARER\nsasl.oauthbearer.extensions=logicalCluster=a.b,secretPool=c",
        "security.protocol=SASL_SSL\nsasl.jaas.config=a.OAuthBearerLoginModule required oauth.client.id=\"a;b\";",
        "spring.kafka.bootstrap-servers=${spring.kafka.host:a}\napp.options=-Dssl.keystore.location=/a",
    ] {
        assert_eq!(printed(text).err(), None, "{text}");
    }
}
