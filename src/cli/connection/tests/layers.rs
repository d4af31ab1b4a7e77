//! What a layer replaces in the layers below it.

use super::*;

const STORE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/vectors/keys-and-authorities.p12");

fn words(text: &str) -> Vec<&str> {
    text.split_whitespace().collect()
}

/// The names of the properties that apply, beside the servers, the protocol and the mechanism.
fn names(cluster: &Cluster) -> Result<String, String> {
    let properties = Connection::of(cluster).map_err(|error| error.to_string())?.expose_properties();
    let names = properties.keys().map(String::as_str).filter(|key| ![SERVERS, PROTOCOL, MECHANISM].contains(key));
    Ok(names.collect::<Vec<_>>().join(" "))
}

fn over_profile(typed: &str, profile: &str) -> Cluster {
    let pairs = profile.split_whitespace().filter_map(|word| word.split_once('='));
    let properties = pairs.map(|(key, value)| Property::reference(key, value, "profile")).collect();
    Cluster { below: vec![ConnectionLayer { properties, ..ConnectionLayer::default() }], ..cluster(&words(typed)) }
}

fn over_file(typed: &str, text: &str) -> Result<String, String> {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, text).unwrap();
    names(&Cluster { command_config: Some(file.path().to_owned()), ..cluster(&words(typed)) })
}

#[test]
fn flags_replace_the_stores_of_a_java_file() {
    const OWN: &str = "ssl.certificate.location=c ssl.key.location=k";
    let file = |store: &str| {
        let stores =
            ["truststore", "keystore"].map(|kind| format!("ssl.{kind}.location={store}\nssl.{kind}.password=secret\n"));
        format!("security.protocol=SSL\n{}", stores.concat())
    };
    for (typed, expected) in [
        ("", "ssl.ca.pem ssl.certificate.pem ssl.key.pem"),
        (OWN, "ssl.ca.pem ssl.certificate.location ssl.key.location"),
        ("ssl.keystore.location=s", "ssl.ca.pem ssl.keystore.location"),
        ("ssl.ca.location=a", "ssl.ca.location ssl.certificate.pem ssl.key.pem"),
    ] {
        assert_eq!(over_file(typed, &file(STORE)).unwrap(), expected, "{typed}");
    }
    let all = over_file(&format!("{OWN} ssl.ca.location=a"), &file("/no/such.p12"));
    assert_eq!(all.unwrap(), "ssl.ca.location ssl.certificate.location ssl.key.location");
}

#[test]
fn a_source_replaces_the_other_sources_of_its_part() {
    const OIDC: &str = "sasl.oauthbearer.method=oidc sasl.oauthbearer.client.secret=s";
    for (typed, profile, expected) in [
        ("ssl.certificate.pem=c ssl.key.pem=k", "ssl.keystore.location=s", "ssl.certificate.pem ssl.key.pem"),
        ("ssl.ca.pem=a", "ssl.ca.location=b enable.ssl.certificate.verification=false", "ssl.ca.pem"),
        ("sasl.oauthbearer.token=t", OIDC, "sasl.oauthbearer.token"),
        ("sasl.oauthbearer.method=oidc", "sasl.oauthbearer.token=@/no/such", "sasl.oauthbearer.method"),
        // These complete what is below.
        ("ssl.key.pem=k", "ssl.certificate.location=c ssl.key.location=k", "ssl.certificate.location ssl.key.pem"),
        ("ssl.key.password=p", "ssl.key.location=k", "ssl.key.location ssl.key.password"),
        ("sasl.oauthbearer.client.secret=t", OIDC, "sasl.oauthbearer.client.secret sasl.oauthbearer.method"),
        (
            "sasl.oauthbearer.method=default",
            "sasl.oauthbearer.token=t",
            "sasl.oauthbearer.method sasl.oauthbearer.token",
        ),
    ] {
        assert_eq!(names(&over_profile(typed, profile)).unwrap(), expected, "{typed} over {profile}");
    }
    for profile in ["sasl.oauthbearer.token=t", OIDC, "enable.sasl.oauthbearer.unsecure.jwt=true"] {
        let cluster = Cluster { token_command: Some("true".into()), ..over_profile("", profile) };
        assert_eq!(names(&cluster).unwrap(), TOKEN_COMMAND, "{profile}");
    }
}

#[test]
fn a_typed_login_is_not_dropped_for_the_identity_below() {
    const PASSWORD: &str = "security.protocol=sasl_ssl sasl.mechanism=PLAIN sasl.username=admin";
    for (typed, profile, remedy) in [
        ("sasl.oauthbearer.token=t", PASSWORD, "sasl.mechanism=OAUTHBEARER"),
        ("sasl.username=u", "security.protocol=sasl_ssl sasl.mechanism=GSSAPI", "sasl.mechanism=PLAIN"),
        ("sasl.username=u", "security.protocol=ssl ssl.keystore.location=admin", "security.protocol=sasl_ssl"),
    ] {
        let error = names(&over_profile(typed, profile)).unwrap_err();
        assert!(error.contains("would be ignored") && error.contains(remedy), "{error}");
        assert!(names(&over_profile(&format!("{typed} {remedy}"), profile)).is_ok(), "{remedy}");
    }
    assert!(names(&over_profile("sasl.username=u", "security.protocol=plaintext")).is_ok());
}

#[test]
fn neither_a_tls_scheme_nor_an_empty_file_means_plaintext() {
    let servers = |servers: &str, profile| {
        let cluster = Cluster { bootstrap_server: Some(servers.into()), ..over_profile("", profile) };
        Connection::of(&cluster).map(|connection| connection.expose_properties()[SERVERS].clone())
    };
    for (typed, profile) in [("SSL://a:1", ""), ("a:1, sasl_ssl://b:1", "security.protocol=sasl_plaintext")] {
        assert!(servers(typed, profile).unwrap_err().to_string().contains(":// needs -X security.protocol="));
    }
    assert_eq!(servers("SSL://a:1, SSL://b:1", "security.protocol=SASL_SSL").unwrap(), "a:1,b:1");
    assert_eq!(servers("INTERNAL://a:1", "").unwrap(), "a:1");
    for text in ["", "\u{feff}\r\n", "# security.protocol=SSL\n"] {
        assert!(over_file("", text).unwrap_err().contains("is empty"), "{text}");
        assert!(over_file("security.protocol=plaintext", text).is_ok());
    }
}

#[test]
fn a_collector_on_this_machine_is_told_the_file_of_the_token() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "t").unwrap();
    let (path, both) = (file.path().display(), format!("{TOKEN_FILE} {TOKEN}"));
    let local = cluster(&[&format!("{TOKEN}=@{path}")]);
    assert_eq!(names(&local).unwrap(), both);
    assert_eq!(names(&Cluster { collector: Some("ssh jump lagtop".into()), ..local }).unwrap(), TOKEN);
    let descriptor = std::os::fd::AsRawFd::as_raw_fd(file.as_file());
    assert_eq!(names(&cluster(&[&format!("{TOKEN}=@/dev/fd/{descriptor}")])).unwrap(), TOKEN);
    let java = "security.protocol=SASL_SSL\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=file://";
    assert_eq!(over_file("", &format!("{java}{path}")).unwrap(), both);
}

#[test]
fn suggested_commands_get_the_login_file_only_if_it_holds_the_whole_connection() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let command_config = |typed: &str, text: &str| {
        std::fs::write(&file, text).unwrap();
        let cluster = Cluster { command_config: Some(file.path().to_owned()), ..cluster(&words(typed)) };
        let config = Connection::of(&cluster).unwrap().command_config_for_kafka_tools();
        config.map(|config| (config.file.raw().to_owned(), config.names_group))
    };
    let path = file.path().display().to_string();
    assert_eq!(command_config("", "security.protocol=SSL"), Some((path.clone(), false)));
    assert_eq!(command_config("", "security.protocol=SSL\ngroup.id=g"), Some((path, true)));
    assert_eq!(command_config("security.protocol=ssl", "group.id=g"), Some(("client.properties".to_owned(), false)));
    assert_eq!(command_config("", "security.protocol=PLAINTEXT"), None);
}
