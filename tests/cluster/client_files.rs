//! From the files that people have to a cluster: client.properties of the Java client, kcat.conf, and our own.
#![allow(clippy::expect_used)]

use std::process::Command;

use super::connecting::{ODD, secured};
use crate::support::terminal::Terminal;
use crate::support::{
    Cluster, DEADLINE, IDENTITY_PASSWORD, Running, in_java, lagtop as command, refused::usage, run, wait_until,
};

#[track_caller]
fn connects(args: &[&str]) {
    let ran = run(command(&["snapshot"]).args(args));
    assert_eq!((ran.code, ran.err.as_str()), (Some(0), ""), "{ran:?}");
}

#[track_caller]
fn written(kafka: &Cluster, name: &str, text: &str) -> String {
    let path = kafka.dir().join(name);
    std::fs::write(&path, text).expect("a file");
    path.display().to_string()
}

/// Runs a command in a shell, as a user would.
fn shell(line: &str) {
    let output = Command::new("sh").args(["-c", line]).output().expect("a shell");
    assert!(output.status.success(), "{line}: {output:?}");
}

/// A file as the Apache tools take it.
fn client_properties(kafka: &Cluster, mechanism: &str, module: &str) -> String {
    let (address, authority) = (kafka.bootstrap_of("BOTH"), kafka.authority().display().to_string());
    let module = format!("org.apache.kafka.common.security.{module}LoginModule");
    let in_jaas = ODD.replace('\\', "\\\\").replace('"', "\\\"");
    let text = format!(
        "# of the platform team\nbootstrap.servers={address}\nsecurity.protocol=SASL_SSL\n\
         sasl.mechanism={mechanism}\nsasl.jaas.config={module} required \\\n    username=\"odd\" password=\"{}\";\n\
         ssl.truststore.type=PEM\nssl.truststore.location={authority}\ngroup.id=mine\nacks=all\n",
        in_java(&in_jaas)
    );
    written(kafka, &format!("{mechanism}.properties"), &text)
}

/// As a new user would: the file at hand, one command, and the groups are there.
#[test]
fn from_a_clients_file_to_the_dashboard() {
    let kafka = secured();
    kafka.create_topic("file.t", 1);
    kafka.produce("file.t", 0, 53);
    kafka.commit_standalone("file.g", &[("file.t", 0, 11)]);
    let file = client_properties(kafka, "SCRAM-SHA-256", "scram.Scram");
    let mut terminal = Terminal::start(&["-c", &file], (120, 40), &[]);
    terminal
        .wait("the group with its lag", |text| text.lines().any(|line| line.contains("file.g") && line.contains("42")));
    terminal.press("q");
    assert_eq!(terminal.ended(), 0);
}

#[test]
fn a_password_with_every_awkward_character_in_each_kind_of_file() {
    let kafka = secured();
    let address = kafka.bootstrap_of("BOTH");
    let authority = kafka.authority().display().to_string();
    connects(&["-c", &client_properties(kafka, "PLAIN", "plain.Plain")]);
    connects(&["-c", &client_properties(kafka, "SCRAM-SHA-256", "scram.Scram")]);
    let rdkafka = format!(
        "bootstrap.servers={address}\nsecurity.protocol=sasl_ssl\nsasl.mechanisms=PLAIN\nsasl.username=odd\n\
         sasl.password={ODD}\nssl.ca.location={authority}\ngroup.id=mine\n"
    );
    let rdkafka = written(kafka, "kcat.conf", &rdkafka);
    connects(&["-c", &rdkafka]);
    connects(&["-F", &rdkafka]);
    let ran = run(command(&["snapshot"]).env("KCAT_CONFIG", &rdkafka));
    assert_eq!(ran.code, Some(0), "kcat's own file is the last resort: {ran:?}");
    let own = format!(
        "bootstrap-server = \"{address}\"\n[properties]\nsecurity.protocol = \"sasl_ssl\"\nsasl.mechanism = \"PLAIN\"\n\
         sasl.username = \"odd\"\nsasl.password = '''text:{ODD}'''\nssl.ca.location = \"{authority}\"\n"
    );
    connects(&["--config", &written(kafka, "own.toml", &own)]);
}

/// Even with everything in the log.
#[test]
fn no_log_and_no_frame_has_a_secret() {
    let kafka = secured();
    let file = client_properties(kafka, "PLAIN", "plain.Plain");
    let made = |name: &str| std::fs::File::create(kafka.dir().join(name)).expect("a file");
    let mut command = command(&["collect", "-c", &file, "-X", "debug=all", "-i", "500ms"]);
    command.env("LAGTOP_LOG", "trace").stdout(made("frames")).stderr(made("log"));
    let collector = Running::start(&mut command);
    let read = |name: &str| {
        let bytes = std::fs::read(kafka.dir().join(name)).expect("a file");
        String::from_utf8_lossy(&bytes).into_owned()
    };
    wait_until("the cluster in the frames, and librdkafka's settings in the log", DEADLINE, || {
        let log = read("log");
        let has_settings = log.contains("sasl.password") && log.contains("PLAIN");
        if read("frames").contains(kafka.id()) && has_settings { Ok(()) } else { Err(log) }
    });
    drop(collector);
    let log = read("log");
    for part in ["c'd", "%l{m}n", "&|*?<>"] {
        assert!(ODD.contains(part) && !log.contains(part) && !read("frames").contains(part), "{part}: {log}");
    }
}

#[test]
fn stores_that_java_made() {
    let kafka = secured();
    let dir = |name: &str| kafka.dir().join(name).display().to_string();
    let import = |store: &str, kind: &str| {
        let (authority, store) = (kafka.authority().display().to_string(), dir(store));
        let password = "-storepass storepass -noprompt";
        shell(&format!(
            "keytool -importcert -alias ca -file {authority} -storetype {kind} -keystore {store} {password}"
        ));
    };
    import("trust.p12", "PKCS12");
    import("trust.jks", "JKS");
    let client = |trust: &str| {
        let text = format!(
            "bootstrap.servers={}\nsecurity.protocol=SSL\nssl.truststore.location={}\nssl.truststore.password=storepass\n\
             ssl.keystore.location={}\nssl.keystore.password={}\n",
            kafka.bootstrap_of("MUTUAL"),
            dir(trust),
            dir("client.p12"),
            in_java(IDENTITY_PASSWORD)
        );
        written(kafka, &format!("{trust}.properties"), &text)
    };
    connects(&["-c", &client("trust.p12")]);
    connects(&["-c", &client("trust.jks")]);
    let wrong = client("trust.p12");
    let text = std::fs::read_to_string(&wrong).expect("a file").replace("=storepass", "=hunter2-7Gq");
    usage(
        &["-c", &written(kafka, "wrong.properties", &text)],
        &["line 3: ssl.truststore.location", "password is wrong"],
    );
}

#[test]
#[ignore = "long: waits for real brokers and clients"]
fn a_consumers_file_applies_to_its_group_alone_and_yields_to_flags() {
    let kafka = crate::support::shared();
    kafka.create_topic("own.t", 1);
    kafka.produce("own.t", 0, 3);
    let transaction = kafka.begin("own");
    transaction.produce("own.t", 0, 5);
    for group in ["own.a", "own.b"] {
        kafka.alter_offsets(group, &[("own.t", 0, 0)]);
    }
    let _members = kafka.start_group(&crate::support::GroupSpec::consumer("own.b").topics(&["own.t"]), 1);
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, "group.id=own.b\nauto.offset.reset=earliest\nisolation.level=read_committed")
        .expect("a file");
    let json = |args: &[&str]| {
        run(crate::support::lagtop(args).args(["--format=json", "-b", &kafka.bootstrap(), "-c"]).arg(file.path()))
            .json()
    };
    let lags = |flag: &str| {
        let report = json(&["snapshot", "-gown.*", flag]);
        ["own.a", "own.b"].map(|id| crate::support::group(&report, id)["lag"].clone())
    };
    assert_eq!(["--utc", "--isolation=read_uncommitted"].map(lags), [[8, 3], [8, 8]]);
    for (flag, reset) in [("--utc", "earliest"), ("--assume-reset=latest", "latest")] {
        let plan = json(&["plan", "-gown.b", flag]).to_string();
        assert!(plan.contains(&format!(r#""assume_reset":"{reset}""#)), "{plan}");
    }
    transaction.abort();
}
