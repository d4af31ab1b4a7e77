mod joined;
mod layers;

use super::*;
use std::io::Write;

fn cluster(properties: &[&str]) -> Cluster {
    Cluster {
        bootstrap_server: Some("localhost:9092".into()),
        properties: properties.iter().map(ToString::to_string).collect(),
        ..Cluster::default()
    }
}

#[test]
fn properties_come_from_text_file_and_environment() {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    writeln!(file, "a,b\"c;d=e\\").unwrap();
    let typed = format!("sasl.password=@{}", file.path().display());
    let read = Connection::of(&cluster(&[&typed, "ssl.ca.location=/ca.pem", "x=a=b", "home=env:PATH"])).unwrap();
    assert_eq!(read.expose_properties()["sasl.password"], "a,b\"c;d=e\\");
    assert_eq!(read.expose_properties()["x"], "a=b");
    assert_eq!(read.expose_properties()["home"], std::env::var("PATH").unwrap());
}

#[test]
fn bad_input_is_named_and_secrets_are_not_repeated() {
    for (typed, named) in [
        ("nonsense", "bad property \"nonsense\""),
        ("=hunter2", "bad property"),
        ("sasl.password=@/no/such/file", "the file /no/such/file cannot be read"),
        ("sasl.password=env:LAGTOP_NO_SUCH", "LAGTOP_NO_SUCH is not set"),
    ] {
        let error = Connection::of(&cluster(&[typed])).err().map(|error| error.to_string()).unwrap();
        assert!(error.contains(named) && !error.contains("hunter2"), "{error}");
    }
    assert!(matches!(Connection::of(&Cluster::default()), Err(UsageError::NoCluster)));
}

#[test]
fn a_clients_file_describes_a_whole_connection() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("client.properties");
    let property = |key: &str, value: &str| Property::literal(key, value, "");
    let below = |servers: &str| ConnectionLayer {
        servers: Some(property(SERVERS, servers)),
        properties: vec![property("sasl.mechanisms", "PLAIN"), property("client.id", "below")],
        ..ConnectionLayer::default()
    };
    let connect = |text: &str, typed: &[&str]| {
        std::fs::write(&path, text).unwrap();
        let cluster = Cluster {
            bootstrap_server: None,
            command_config: Some(path.clone()),
            below: vec![below("one:1"), below("two:2")],
            ..cluster(typed)
        };
        Connection::of(&cluster).unwrap().expose_properties().into_iter().collect::<Vec<_>>()
    };
    let of = |pairs: &[(&str, &str)]| -> Vec<_> {
        pairs.iter().map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
    };
    assert_eq!(connect("security.protocol=SSL", &[]), of(&[(SERVERS, "one:1"), ("security.protocol", "SSL")]));
    let mut alone = Cluster { command_config: Some(path.clone()), ..Cluster::default() };
    alone.last_resort = Some(ClientFile::Kcat("/no/such/kcat.conf".into()));
    let error = Connection::of(&alone).err().unwrap().to_string();
    assert!(error.contains("client.properties names no bootstrap.servers: add -b HOST:PORT"), "{error}");
    let own = connect("bootstrap.servers=own:1\nclient.id=@x", &["security.protocol=plaintext"]);
    assert_eq!(own, of(&[(SERVERS, "own:1"), ("client.id", "@x"), ("security.protocol", "plaintext")]));
}

#[test]
fn blank_lines_after_a_value_are_dropped() {
    for end in ["", "\n", "\r\n", "\r", "\n\n  \n"] {
        assert_eq!(without_trailing_lines(&format!("a\nb {end}")), "a\nb ");
    }
}
