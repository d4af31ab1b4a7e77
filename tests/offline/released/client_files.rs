//! The client files that a release read still give the connection that they gave.

use super::{path, read};
use crate::support::{lagtop, run};

#[test]
#[ignore = "long: starts lagtop for every file"]
fn client_files_give_the_same_connection() {
    for release in ["8f09a03b", "c1e4d6b9", "42db74e0"] {
        let connections = read(&format!("{release}.connections.txt"));
        assert!(connections.split("\n\n").count() > 10);
        for (head, expected) in connections.trim_end().split("\n\n").map(|case| case.split_once('\n').unwrap()) {
            let mut words = head.split('\t');
            let mut show = lagtop(&["config", "show", "-c", words.next().unwrap()]);
            let ran = run(show.envs(words.filter_map(|pair| pair.split_once('='))).current_dir(path("client-files")));
            let is_connection = |line: &&str| line.starts_with("bootstrap-server") || line.starts_with("properties.");
            let properties = ran.out.lines().filter(is_connection).filter_map(|line| line.split("  # ").next());
            let properties: Vec<&str> = properties.map(str::trim_end).collect();
            assert_eq!((ran.code, properties.join("\n").as_str()), (Some(0), expected), "{release}, {head}: {ran:?}");
        }
    }
}

#[test]
fn an_encrypted_value_is_an_error_only_if_no_flag_replaces_it() {
    let file = tempfile::NamedTempFile::with_suffix(".yml").unwrap();
    let login = r#"a.PlainLoginModule required username="u" password="ENC(x)";"#;
    let text = format!(
        "spring.kafka:\n  bootstrap-servers: '@kafka.servers@'\n  security.protocol: SASL_SSL\n  \
         properties: {{sasl.mechanism: PLAIN, sasl.jaas.config: '{login}'}}"
    );
    std::fs::write(&file, text).unwrap();
    let doctor = |flags: &[&str]| run(lagtop(&["doctor", "--timeout=1s", "-c"]).arg(file.path()).args(flags));
    let (servers, password) = ("-b127.0.0.1:1", "-Xsasl.password=p");
    for (ran, cause) in [(doctor(&[password]), "Maven"), (doctor(&[servers]), "encrypted")] {
        assert!(ran.code == Some(2) && ran.err.contains(cause), "{ran:?}");
    }
    assert_eq!(doctor(&[servers, password]).code, Some(1), "it tries to connect");
}

#[test]
fn an_xml_import_gets_a_warning() {
    let ran = run(lagtop(&["config", "show", "-c", "xml-import/application.yml"]).current_dir(path("client-files")));
    assert!(ran.code == Some(0) && ran.err.contains("a.xml is XML"), "{ran:?}");
}

#[test]
fn the_flag_completes_a_spring_file_without_brokers() {
    let file = tempfile::NamedTempFile::with_suffix(".properties").unwrap();
    std::fs::write(&file, "spring.kafka.consumer.group-id=sorter\nspring.kafka.listener.concurrency=4\n").unwrap();
    let doctor = |flags: &[&str]| run(lagtop(&["doctor", "--timeout=1s", "-c"]).arg(file.path()).args(flags));
    let ran = doctor(&[]);
    assert!(ran.code == Some(2) && ran.err.contains("add -b HOST:PORT"), "{ran:?}");
    assert_eq!(doctor(&["-b127.0.0.1:1"]).code, Some(1), "it tries to connect");
}
