//! `lagtop config`, `lagtop profiles` and the environment: what applies, and where it comes from.
#![allow(clippy::expect_used)]

use crate::support::{lagtop as command, refused::SECRET, run};

const INCIDENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/incident.lagtop");

const FILE: &str = r#"
bootstrap-server = "top:1"
interval = "7s"
groups = ["${TEAM}-*"]

[properties]
sasl.username = "me"
sasl.password = "hunter2-7Gq"

[profile.prod]
bootstrap-server = "prod1:1,prod2:1"
interval = "3s"

[profile.prod.thresholds]
lag = 5

[profile.test]
command-config = "test.properties"
"#;

#[test]
fn each_setting_is_shown_with_its_origin() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("c.toml");
    std::fs::write(&file, FILE).expect("a file");
    let path = file.display().to_string();
    let run = |args: &[&str]| {
        let mut command = command(&["--config", &path]);
        let ran = run(command.args(args).env("TEAM", "pay").env("LAGTOP_KEEP", "2h"));
        assert!(!ran.out.contains(SECRET) && !ran.err.contains(SECRET), "{ran:?}");
        ran
    };
    let shown = run(&["-P", "prod", "config", "show", "--utc"]).out;
    let line = |key: &str| {
        let line = shown.lines().find(|line| line.starts_with(&format!("{key} = ")));
        let line = line.unwrap_or_else(|| panic!("no {key} in {shown}"));
        let (setting, place) = line.split_once("  # ").expect("a place");
        (setting.trim().to_owned(), place.replace(&path, "FILE"))
    };
    for (key, setting, place) in [
        ("bootstrap-server", "bootstrap-server = \"prod1:1,prod2:1\"", "FILE, line 11"),
        ("interval", "interval = \"3s\"", "FILE, line 12"),
        ("groups", "groups = [\"${TEAM}-*\"]", "FILE, line 4"),
        ("thresholds.lag", "thresholds.lag = 5", "FILE, line 15"),
        ("keep", "keep = \"2h\"", "LAGTOP_KEEP"),
        ("utc", "utc = true", "--utc"),
        ("log-history", "log-history = \"6h\"", "default"),
        ("properties.sasl.password", "properties.sasl.password = \"…\"", "FILE, line 8"),
    ] {
        assert_eq!(line(key), (setting.to_owned(), place.to_owned()));
    }
    // What it prints is a configuration file.
    let again = folder.path().join("again.toml");
    std::fs::write(&again, &shown).expect("a file");
    let ran = crate::support::run(command(&["config", "show", "--config"]).arg(&again).env("TEAM", "pay"));
    assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""), "{ran:?}");
    assert_eq!(run(&["profiles"]).out, "prod  prod1:1,prod2:1\ntest  test.properties\n");
    let unknown = run(&["-P", "prodd"]);
    assert!(unknown.code == Some(2) && unknown.err.contains("did you mean prod?"), "{unknown:?}");
}

#[test]
fn the_example_can_be_saved_and_used() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("c.toml");
    let example = run(&mut command(&["config", "example"]));
    std::fs::write(&file, &example.out).expect("a file");
    let shown = run(command(&["-P", "test", "config", "show", "--config"]).arg(&file).env("KAFKA_PASSWORD", SECRET));
    assert!(shown.code == Some(2) && shown.err.contains("client.properties cannot be read"), "{shown:?}");
    let unset = run(command(&["config", "show", "--config"]).arg(&file));
    assert!(unset.code == Some(2) && unset.err.contains("KAFKA_PASSWORD is not set"), "{unset:?}");
}

#[test]
fn no_command_prints_a_password_from_joined_lines() {
    let file = tempfile::NamedTempFile::new().expect("a file");
    let login = format!("sasl.jaas.config=a.PlainLoginModule required username=\"u\" password=\"{SECRET}\";\n");
    let start = "bootstrap.servers=127.0.0.1:1\nsecurity.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN";
    for (text, line) in [(format!("{start}{login}"), 3), (format!("{start}\n").replace('\n', "\\n") + &login, 1)] {
        std::fs::write(&file, text).expect("a file");
        for (args, code) in [(&["check"][..], 3), (&["doctor"], 2), (&["config", "show"], 2)] {
            let ran = run(command(args).arg("-c").arg(file.path()));
            assert!(!ran.out.contains(SECRET) && !ran.err.contains(SECRET), "{ran:?}");
            let mistake = format!("line {line}: the value runs into another setting");
            assert!(ran.code == Some(code) && ran.err.contains(&mistake), "{ran:?}");
        }
    }
}

#[test]
fn a_variable_is_named_in_its_error() {
    let ran = run(command(&["snapshot", "--demo"]).env("LAGTOP_INTERVAL", "soon"));
    assert!(ran.code == Some(2) && ran.err.starts_with("lagtop: LAGTOP_INTERVAL: invalid value 'soon'"), "{ran:?}");
}

/// Runs a command with this configuration file, in a zone that is not UTC.
fn configured(text: &str, args: &[&str]) -> crate::support::Ran {
    let home = tempfile::tempdir().expect("a folder");
    std::fs::write(home.path().join("c.toml"), text).expect("a file");
    std::fs::write(home.path().join("kcat.conf"), "bootstrap.servers=first:1\nbootstrap.servers=last:1\n")
        .expect("a file");
    run(command(args).current_dir(&home).env("HOME", home.path()).env("LAGTOP_CONFIG", "c.toml").env("TZ", "JST-9"))
}

#[test]
fn an_unset_variable_stops_only_what_needs_it() {
    let text = "properties.client.id = 'a${b'\n[profile.prod]\nbootstrap-server = '${PROD}'\n\
                properties.sasl.password = '${PROD_PW}'\n[profile.test]\nbootstrap-server = 'test:1'";
    for args in [&["profiles"][..], &["-P", "prod", "profiles"], &["-P", "prod", "snapshot", "--demo"]] {
        let ran = configured(text, args);
        assert_eq!(ran.code, Some(0), "{ran:?}");
    }
    assert!(configured(text, &["-P", "test", "config", "show"]).out.contains("client.id = \"a${b\""));
    let ran = configured(text, &["-P", "prod", "config", "show", "-b", "a:1"]);
    assert!(
        ran.code == Some(2) && ran.err.contains("line 4: sasl.password: the environment variable PROD_PW"),
        "{ran:?}"
    );
}

#[test]
fn a_clients_file_is_found_and_its_last_line_wins() {
    for (text, args) in [
        ("", &["-F", "kcat.conf", "config", "show"][..]),
        ("\u{feff}command-config = '~/kcat.conf'\r\n", &["config", "show"]),
    ] {
        let ran = configured(text, args);
        assert!(ran.out.contains("bootstrap-server = \"last:1\""), "{ran:?}");
    }
}

#[test]
fn utc_applies_to_the_moment_of_a_recording() {
    let args = ["snapshot", INCIDENT, "--at", "19:06:30", "--format", "json"];
    assert_eq!(configured("", &args).code, Some(2), "nothing was recorded at that local time");
    let ran = configured("utc = true", &args);
    assert!(ran.json()["taken_at"].as_str().expect("a time").contains("T19:06:"), "{ran:?}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_report_leaves_out_excluded_groups() {
    let report = |more: &[&str]| {
        let args = ["report", "--demo", "--scenario", "storm@end", "--observe", "0s", "--format", "markdown"];
        let file = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/released/266deeb.lagtop");
        [(&args[..], "fraud"), (&["report", file, "--format", "markdown"], "nightly")].map(|(args, group)| {
            let ran = run(command(args).args(more));
            assert_eq!(ran.code, Some(0), "{ran:?}");
            ran.out.contains(group)
        })
    };
    assert_eq!(
        (report(&[]), report(&["--exclude-group", "fraud*", "--exclude-group", "night*"])),
        ([true; 2], [false; 2])
    );
}

#[test]
fn anonymize_true_means_a_random_key() {
    let name = |key: &str| {
        let ran = run(command(&["snapshot", INCIDENT, "--format", "json"]).env("LAGTOP_ANONYMIZE", key));
        ran.json()["groups"][0]["group"].clone()
    };
    assert_ne!(name("true"), name("true"));
    assert_eq!(name("a key"), name("a key"));
}

/// Only the system's OpenSSL has its legacy ciphers in a module, which a machine with a copied binary may lack.
#[test]
fn an_old_key_store_opens_or_its_cipher_is_blamed_and_not_its_password() {
    let folder = tempfile::tempdir().unwrap();
    let show = |password: &str, has_modules: bool| {
        let store = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/vectors/java8.p12");
        let text =
            format!("security.protocol=SSL\nssl.truststore.location={store}\nssl.truststore.password={password}");
        std::fs::write(folder.path().join("c"), text).unwrap();
        let modules = (!has_modules).then_some(("OPENSSL_MODULES", folder.path()));
        run(command(&["config", "show", "-c", "c"]).envs(modules).current_dir(&folder))
    };
    let ran = show("changeit", true);
    assert_eq!(ran.code, Some(0), "{ran:?}");
    let ran = show("changeit", false);
    if cfg!(any(feature = "vendored-openssl", target_os = "macos")) {
        assert_eq!(ran.code, Some(0), "{ran:?}");
    } else {
        assert!(ran.err.contains("legacy module is missing") && ran.err.contains("keytool"), "{ran:?}");
    }
    assert!(show("wrong", false).err.contains("the password is wrong"));
}

#[test]
fn the_brokers_on_the_command_line_complete_a_spring_binder_without_a_login() {
    let folder = tempfile::tempdir().unwrap();
    let show = |setting: &str| {
        let text = format!("spring.cloud.stream.kafka.binder:\n  brokers: theirs:9092\n  {setting}\n");
        std::fs::write(folder.path().join("binder.yml"), text).unwrap();
        run(command(&["config", "show", "-c", "binder.yml", "-b", "ours:9092"]).current_dir(&folder))
    };
    let ran = show("autoCreateTopics: true");
    assert!(ran.code == Some(0) && ran.out.contains("ours:9092") && ran.err.is_empty(), "{ran:?}");
    for login in ["jaas.options.username: ann", "configuration.ssl.truststore.location: ca.jks"] {
        let ran = show(login);
        assert!(ran.code == Some(2) && ran.err.contains("does not follow the binder"), "{ran:?}");
    }
}

#[test]
fn relative_paths_are_also_found_beside_their_file() {
    let folder = tempfile::tempdir().unwrap();
    let files = [
        ("config.toml", "command-config = 'eu.properties'"),
        ("eu.properties", "bootstrap.servers=eu:1\nssl.ca.location=ca.pem"),
        ("ca.pem", ""),
    ];
    for (name, text) in files {
        std::fs::write(folder.path().join(name), text).unwrap();
    }
    let ran = run(crate::support::lagtop(&["config", "show", "--config"]).arg(folder.path().join("config.toml")));
    assert!(ran.out.contains("eu:1") && ran.out.contains(folder.path().join("ca.pem").to_str().unwrap()), "{ran:?}");
}
