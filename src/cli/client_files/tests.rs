use std::collections::BTreeMap;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use openssl::x509::X509;
use secrecy::ExposeSecret;

use super::*;
use crate::cli::property::{PropertyValue, canonical};

const SASL: &str = "security.protocol=SASL_SSL\n";

fn client(bytes: impl AsRef<[u8]>, overrides: Overrides<'_>) -> Result<Client, UsageError> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(file.path(), bytes).unwrap();
    read(&ClientFile::Any(file.path().to_owned()), overrides, &|name| (name == "KAFKA_USER").then(|| "ann".to_owned()))
}

/// The properties except the protocol, as `KEY=VALUE` words.
fn words(client: &Client) -> String {
    let properties: BTreeMap<_, _> =
        client.properties.iter().map(|property| (canonical(&property.key), &property.value)).collect();
    let words = properties.iter().filter(|(key, _)| **key != "security.protocol").map(|(key, value)| {
        let PropertyValue::Literal(value) = value else { panic!("{key}") };
        format!("{key}={}", value.expose_secret())
    });
    words.collect::<Vec<_>>().join(" ")
}

fn translated(bytes: impl AsRef<[u8]>) -> String {
    words(&client(bytes, Overrides::default()).unwrap())
}

#[test]
fn only_springs_file_reveals_what_its_group_runs() {
    let program = |text: &str| client(text, Overrides::default()).unwrap().consumer.unwrap().group.program;
    assert_eq!(program("spring.kafka.bootstrap-servers=b:1\nspring.kafka.consumer.group-id=g"), Some(Program::SPRING));
    assert_eq!(program("bootstrap.servers=b:1\ngroup.id=g"), None);
}

#[test]
fn each_login_is_translated() {
    let login =
        |module: &str, options: &str| translated(format!("{SASL}sasl.jaas.config={module} required {options};"));
    assert_eq!(login("a.PlainLoginModule", "username=me password=\"x;y\""), "sasl.password=x;y sasl.username=me");
    assert_eq!(login("a.ScramLoginModule", "username='a b'"), "sasl.username=a b");
    let oidc = login("a.OAuthBearerLoginModule", "clientId=me clientSecret=x scope=kafka");
    assert_eq!(oidc, "sasl.oauthbearer.client.id=me sasl.oauthbearer.client.secret=x sasl.oauthbearer.scope=kafka");
    let keys = login("a.Krb5LoginModule", "useKeyTab=true keyTab=\"/k\" principal=me serviceName=kafka");
    assert_eq!(keys, "sasl.kerberos.keytab=/k sasl.kerberos.principal=me sasl.kerberos.service.name=kafka");
    let iam = login("software.amazon.msk.auth.iam.IAMLoginModule", "awsProfileName=prod");
    assert_eq!(iam, "lagtop.msk.iam=true lagtop.msk.profile=prod sasl.mechanism=OAUTHBEARER");
}

#[test]
fn an_assertion_is_translated_only_for_the_jwt_bearer_retriever() {
    let file = |retriever: &str, lines: &str| {
        let lines = lines.replace('%', "\nsasl.oauthbearer.assertion.");
        format!(
            "{SASL}sasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=https://sso.example\n\
             sasl.oauthbearer.jwt.retriever.class=org.apache.kafka.common.security.oauthbearer.{retriever}{lines}"
        )
    };
    let of_bearer = |lines| translated(file("JwtBearerJwtRetriever", lines)).replace("sasl.oauthbearer.", "");
    let rest = "grant.type=urn:ietf:params:oauth:grant-type:jwt-bearer method=oidc";
    assert!(of_bearer("%file=/ready").contains(&format!("assertion.file=/ready {rest}")));
    let signed = of_bearer(
        "%algorithm=ES256%claim.aud=a%claim.exp.seconds=9%claim.jti.include=true%private.key.file=/key\
         %private.key.passphrase=p%template.file=/template",
    );
    let expected = "assertion.algorithm=ES256 assertion.claim.aud=a assertion.claim.exp.seconds=9 \
                    assertion.claim.jti.include=true assertion.jwt.template.file=/template \
                    assertion.private.key.file=/key assertion.private.key.passphrase=p";
    assert!(signed.contains(&format!("{expected} {rest}")), "{signed}");
    assert!(!of_bearer("").contains("grant.type"), "a client secret may still work");
    let error = client(file("ClientCredentialsJwtRetriever", "%file=/ready"), Overrides::default()).unwrap_err();
    assert!(error.to_string().contains("only for the grant of JwtBearerJwtRetriever"), "{error}");
}

#[test]
fn extensions_survive_a_token_command() {
    let text = format!(
        "{SASL}sasl.jaas.config=a.OAuthBearerLoginModule required extension_logicalCluster=lkc extension_identityPoolId='a,b';"
    );
    for by_token in [false, true] {
        let client = client(&text, Overrides { by_token, ..Overrides::default() }).unwrap();
        assert_eq!(words(&client), "sasl.oauthbearer.extensions=identityPoolId=a\\,b,logicalCluster=lkc");
    }
}

#[test]
fn nothing_is_ignored_silently() {
    let error = |text: &str| client(text, Overrides::default()).unwrap_err().to_string();
    for (text, named) in [
        (
            "config.providers=v\nconfig.providers.v.class=a.Vault\nclient.id=${v:x}",
            "line 4: client.id: the config provider v is Java",
        ),
        ("config.providers=e\nconfig.providers.e.class=EnvVarConfigProvider\nclient.id=${e:X}", "${e:X} has no value"),
        ("sasl.login.callback.handler.class=com.example.X", "--token-command can get a token"),
        ("sasl.jaas.config=a.LdapLoginModule required;", "no equivalent of the login module a.LdapLoginModule"),
        ("sasl.jaas.config=a.ScramLoginModule required tokenauth=true;", "cannot log in with a delegation token"),
        (
            "sasl.jaas.config=a.PlainLoginModule required username=a;\nsasl.username=b",
            "line 3: sasl.username: it contradicts",
        ),
        ("ssl.truststore.location=/no/such.p12", "the file /no/such.p12 cannot be read"),
        (
            "ssl.keystore.key=-----BEGIN PRIVATE KEY-----\nAB\n-----END PRIVATE KEY-----",
            "line 2: this PEM text continues",
        ),
    ] {
        let error = error(&format!("{SASL}{text}"));
        assert!(error.contains(named), "{text}: {error}");
    }
    for (text, named) in [
        ("client.id=a\nsecurity.protocl=SSL", "did you mean security.protocol?"),
        ("current-cluster: a\nclusters:\n- name: a", "kaf's YAML"),
        ("contexts:\n  default:\n    brokers:", "kafkactl's YAML"),
        ("profiles:\n  - name: a\n    kafka_api:", "rpk's YAML"),
        ("KAFKA_SECURITY_PROTOCOL=SSL", "has no property of a Kafka client"),
        ("{\"security.protocol\": \"SSL\"}", "has no property of a Kafka client"),
        ("spring.kafka.bootstrap-servers=${a}\na=${a}", "in a circle"),
        ("spring.kafka.bootstrap-servers=${UNSET}", "line 1: a ${…} has no value"),
    ] {
        assert!(error(text).contains(named), "{text}: {}", error(text));
    }
    let client = client(format!("{SASL}acks=all\nssl.truststore.locaton=x\nzStray"), Overrides::default()).unwrap();
    assert_eq!(client.unused, ["acks", "ssl.truststore.locaton", "line 4"]);
    assert!(client.warnings.concat().contains("did you mean ssl.truststore.location?"));
}

#[test]
fn times_apply_and_a_tls_limit_that_does_not_is_a_warning() {
    let times = "reconnect.backoff.ms=2000\nreconnect.backoff.max.ms=1000\nsocket.connection.setup.timeout.ms=20000\n";
    assert_eq!(
        translated(format!("security.protocol=SSL\n{times}")),
        "reconnect.backoff.max.ms=2000 reconnect.backoff.ms=2000 socket.connection.setup.timeout.ms=20000"
    );
    for (line, warnings) in
        [("enabled.protocols=TLSv1.2,TLSv1.3", 0), ("enabled.protocols=TLSv1.3", 1), ("cipher.suites=X", 1)]
    {
        let client = client(format!("security.protocol=SSL\nssl.{line}"), Overrides::default()).unwrap();
        assert_eq!(client.warnings.len(), warnings, "{line}");
    }
}

#[test]
fn the_last_of_a_repeated_key_wins() {
    assert_eq!(translated("bootstrap.servers=a:1\nbootstrap.servers=b:1"), "bootstrap.servers=b:1");
    assert_eq!(translated("metadata.broker.list=a:1\nbootstrap.servers=b:1"), "bootstrap.servers=b:1");
    assert_eq!(translated("bootstrap.servers=b:1\nmetadata.broker.list=a:1"), "bootstrap.servers=a:1");
}

#[test]
fn files_from_windows_read_like_clean_ones() {
    for key in ["client.id", "sasl.username"] {
        let text = format!("\u{feff}bootstrap.servers=a:1\r\n{key}=zoë\r\n");
        let utf16: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        for bytes in [text.into_bytes(), utf16] {
            assert_eq!(translated(bytes), format!("bootstrap.servers=a:1 {key}=zoë"));
        }
    }
}

#[test]
fn spring_properties_are_those_of_its_consumers() {
    let text = "server.port=${UNSET}\napp.host=b\nspring.kafka.consumer.bootstrapServers=${app.host}:${PORT:2}\n\
                spring.kafka.bootstrap-servers=a:1\nspring.kafka.security.protocol=SASL_SSL\n\
                spring.kafka.properties[sasl.mechanism]=PLAIN\n\
                spring.kafka.properties.sasl.jaas.config=a.PlainLoginModule required username='${kafka.user}';";
    assert_eq!(translated(text), "bootstrap.servers=b:2 sasl.mechanism=PLAIN sasl.username=ann");
}

/// `keytool` made the store. `own` has a key and is signed by `issuer`; `both` signed the key `second` and is a trusted
/// entry, too; `marked` is only that. The expected names are the accepted issuers of Java's `TrustManagerFactory`.
#[test]
fn a_trust_store_does_not_trust_the_issuers_of_its_keys() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/vectors/keys-and-authorities.p12");
    let pem = stores::trusted(path, Some("secret")).unwrap();
    let name = |certificate: &X509| certificate.subject_name().entries().next().unwrap().data().to_string().unwrap();
    let mut names: Vec<String> = X509::stack_from_pem(pem.as_bytes()).unwrap().iter().map(name).collect();
    names.sort();
    assert_eq!(names, ["both", "marked", "own", "second"]);
    let identity = stores::identity(path, Some("secret"), None, "").unwrap().unwrap();
    assert_eq!(identity.chain.matches("BEGIN").count(), 2, "a key store keeps the chain");
}

#[test]
fn springs_yaml_means_what_its_twin_does() {
    let twin = translated(
        "spring.kafka.bootstrap-servers=a:1,b:2\nspring.kafka.security.protocol=SASL_SSL\n\
         spring.kafka.properties.sasl.mechanism=PLAIN\nspring.kafka.consumer.properties[sasl.jaas.config]=\
         a.PlainLoginModule required username=${KAFKA_USER} password=\"${pass:0123}\";",
    );
    assert_eq!(twin, "bootstrap.servers=a:1,b:2 sasl.mechanism=PLAIN sasl.password=0123 sasl.username=ann");
    let yaml = r#"
defaults: &login
  sasl.mechanism: PLAIN
spring: # the application
  kafka:
    bootstrapServers:
      - a:1
      - b:2
    security.protocol: SASL_SSL
    properties:
      <<: *login
    consumer:
      properties:
        "[sasl.jaas.config]": >
          a.PlainLoginModule required
          username=${KAFKA_USER} password="${pass:0123}";
---
spring:
  config.activate.on-profile: debug
logging.level.root: DEBUG
"#;
    let utf16: Vec<u8> = format!("\u{feff}{yaml}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    for saved in [yaml.into(), yaml.replace('\n', "\r\n").into_bytes(), format!("\u{feff}{yaml}").into_bytes(), utf16] {
        assert_eq!(translated(saved), twin);
    }
    assert_eq!(translated(yaml.replace(": ", ":\u{a0}").replace("\n  ", "\n\u{a0} ")), twin, "from a wiki");
}

#[test]
fn yaml_past_a_limit_is_refused_and_no_error_repeats_a_value() {
    let laughs: String =
        (1..9).flat_map(|n| [format!("k{n}: &k{n} "), format!("[{}]\n", format!("*k{}, ", n - 1).repeat(6))]).collect();
    for (text, named) in [
        ("  kafka:\n\tpassword: hunter2".to_owned(), "this is not YAML"),
        ("  password: \"hunter2".to_owned(), "this is not YAML"),
        (format!("  a: {}hunter2{}", "[".repeat(40), "]".repeat(40)), "more than 32 levels"),
        (format!("  a: &a hunter2\nb: [{}]", "*a, ".repeat(51)), "more than 50 aliases"),
        ("  a: &a [*a]".to_owned(), "within its own anchor"),
        (format!("  a: &k0 hunter2\n{laughs}"), "more than 8 MiB"),
        ("  a: hunter2\n".to_owned() + &"---\na: b\n".repeat(60), "more than 50 documents"),
        ("  application.name: hunter2".to_owned(), "has no spring.kafka.bootstrap-servers"),
    ] {
        let error = client(format!("spring:\n{text}"), Overrides::default()).unwrap_err().to_string();
        assert!(error.contains(named) && !error.contains("hunter2"), "{text}: {error}");
    }
}

#[test]
fn the_handlers_of_strimzi_and_google_are_read_or_refused_by_name() {
    let file = |handler: &str, options: &str| {
        format!(
            "{SASL}sasl.login.callback.handler.class={handler}\nsasl.jaas.config=a.OAuthBearerLoginModule required {options};"
        )
    };
    let error = |text| client(text, Overrides::default()).unwrap_err().to_string();
    let strimzi = "io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler";
    assert_eq!(
        translated(file(strimzi, "oauth.audience=k oauth.read.timeout.seconds='3' oauth.sasl.extension.pool=p")),
        "lagtop.oauth.audience=k sasl.login.read.timeout.ms=3000 sasl.oauthbearer.extensions=pool=p"
    );
    assert!(error(file(strimzi, "oauth.refresh.token=x")).contains("lagtop lacks oauth.refresh.token"));
    let google = error(file("com.google.cloud.hosted.kafka.auth.GcpLoginCallbackHandler", ""));
    let command = shlex::split(google.split_once("--token-command ").unwrap().1).unwrap().remove(0);
    let printed =
        std::process::Command::new("sh").arg("-c").arg(format!("gcloud() {{ echo $1; }}; {command}")).output().unwrap();
    let decode = |part| String::from_utf8(URL_SAFE_NO_PAD.decode(part).unwrap()).unwrap();
    let parts: Vec<String> = printed.stdout.trim_ascii().split(|byte| *byte == b'.').map(decode).collect();
    assert_eq!(serde_json::from_str::<serde_json::Value>(&parts[1]).unwrap()["sub"], "config");
    assert_eq!(parts[2], "auth");
}

#[test]
fn the_settings_in_the_log_of_a_java_client_are_read() {
    let logged = "10:45:29.508 INFO o.a.k.clients.consumer.ConsumerConfig : ConsumerConfig values: \n\
        \tbootstrap.servers = [b1:9092, [::1]:9092]\n\tclient.id = \n\tmetric.reporters = []\n\tsasl.jaas.config = null\n\
        \tsasl.oauthbearer.jwt.retriever.class = class org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever\n\
        \tsecurity.protocol = SSL\n\tssl.engine.factory.class = null\n\tssl.truststore.location = null\n";
    assert_eq!(translated(logged), translated("bootstrap.servers=b1:9092,[::1]:9092\nsecurity.protocol=SSL"));
    let error = client(logged.replace("config = null", "config = [hidden]"), Overrides::default()).err().unwrap();
    assert!(
        error.to_string().ends_with("line 5: Java's log hides this secret: write it in place of [hidden]"),
        "{error}"
    );
}
