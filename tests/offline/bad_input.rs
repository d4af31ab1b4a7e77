//! Bad input and bad environments. `lagtop` must print one clear error with the cause, set the exit code, and reveal no
//! secret.
#![allow(clippy::unwrap_used, clippy::expect_used)]

use std::{
    io::{Read, Write},
    net::TcpListener,
};

#[cfg(target_os = "linux")]
use {
    crate::support::{self, Running},
    std::process::Stdio,
};

use crate::support::{
    lagtop as command,
    refused::{LONG, fails, runtime, steady, usage},
    reserved_address, run,
};

#[test]
fn what_was_typed_is_named() {
    let there = ["-b", "127.0.0.1:1"];
    let with = |more: &[&'static str]| [&there[..], more].concat();
    usage(&with(&["--no-such-flag"]), &["--no-such-flag"]);
    usage(&with(&["--interval", "soon"]), &["--interval", "soon", "write 2s"]);
    usage(&with(&["--interval", "1ms"]), &["--interval", "500ms"]);
    usage(&with(&["--storm", "5"]), &["--storm", "5/5m", "COUNT/TIME"]);
    usage(&with(&["--storm", "5/2h"]), &["--storm", "at most 1h"]);
    usage(&with(&["--timeout", "never"]), &["--timeout", "never"]);
    usage(&with(&["--timeout", "10000000000000000000s"]), &["--timeout", "at most 24h"]);
    usage(&with(&["--observe", "25h"]), &["--observe", "at most 24h"]);
    usage(&with(&["--keep", "5s"]), &["--keep", "at least 1m, at most 24h"]);
    usage(&with(&["--lag", "-1"]), &["'-1' for '--lag <N>'", "write a number of records such as 10000"]);
    usage(&with(&["--time-lag", "0s"]), &["--time-lag", "at least 1s"]);
    usage(&with(&["--format", "xml"]), &["xml", "json"]);
    usage(&with(&["-X", "nonsense"]), &["bad property \"nonsense\"", "KEY=VALUE"]);
    usage(&with(&["-X", "sasl.password=@/no/such/file"]), &["/no/such/file", "sasl.password"]);
    usage(&with(&["-X", "sasl.password=env:LAGTOP_NO_SUCH"]), &["LAGTOP_NO_SUCH is not set"]);
    usage(&with(&["--group", "a["]), &["bad pattern \"a[\""]);
    usage(&with(&["--topic", "{a"]), &["bad pattern \"{a\""]);
    usage(&["-b", "host:port"], &["bad bootstrap server \"host:port\"", "HOST:PORT"]);
    usage(&[], &["no cluster given", "lagtop demo", "lagtop -b broker:9092"]);
    usage(&with(&["--collector", "ssh 'jump"]), &["--collector", "quote"]);
}

#[test]
fn properties_that_load_code_are_refused() {
    for (property, reason) in [
        ("plugin.library.paths=/tmp/planted.so", "property plugin.library.paths is refused: it loads code"),
        ("ssl.engine.location=/tmp/planted.so", "property ssl.engine.location is refused: it loads code"),
        ("ssl.providers=planted", "property ssl.providers is refused: it loads code"),
        ("sasl.kerberos.kinit.cmd=touch planted", "property sasl.kerberos.kinit.cmd is refused: it runs a command"),
        (
            "sasl.kerberos.principal=me;touch planted",
            "property sasl.kerberos.principal is refused: librdkafka hands it",
        ),
        ("test.mock.num.brokers=3", "property test.mock.num.brokers is refused: it would pass off a simulated cluster"),
    ] {
        fails(&["-b", "127.0.0.1:1", "-X", property], 2, &[reason]);
    }
}

#[test]
fn inputs_without_end_are_refused() {
    for args in [&["hash", "--input", "/dev/zero"][..], &["plan", "--input", "/dev/zero"]] {
        let ran = run(&mut command(args));
        assert_eq!(ran.code, Some(2), "{ran:?}");
        assert!(ran.err.contains("--input /dev/zero: cannot be read: larger than 256 MiB"), "{ran:?}");
    }
    usage(&["-b", "127.0.0.1:1", "-X", "sasl.password=@/dev/zero"], &["larger than 1 MiB"]);
}

/// Text from a file must never reach the terminal unescaped, in output or in errors.
#[test]
fn a_file_cannot_steer_the_terminal() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("evil.json");
    let hash = "{\"\\u001b]0;x\\u0007\":1}";
    let plan = "{\"schema\":1,\"group\":\"g\",\"type\":\"classic\\u001b]0;X\\u0007\",\"members\":[{\"member\":\"m\",\
                \"subscription\":[\"t\"]}],\"topics\":[{\"topic\":\"t\",\"lag\":[1]}],\
                \"assumptions\":[\"<script>\\u202e[x](javascript:y)\"]}";
    for (text, args) in [
        (hash, &["hash", "--input"][..]),
        (plan, &["plan", "--format", "table", "--input"]),
        (plan, &["plan", "--format", "markdown", "--input"]),
    ] {
        std::fs::write(&file, text).expect("a file");
        let ran = run(command(args).arg(&file));
        let said = format!("{}{}", ran.out, ran.err);
        assert!(said.contains("x1b"), "it is shown: {ran:?}");
        let raw = |c: char| (c.is_control() && c != '\n') || ('\u{202a}'..='\u{202e}').contains(&c);
        assert!(!said.contains(raw), "{ran:?}");
        assert!(!args.contains(&"markdown") || !said.contains("<script>"), "{ran:?}");
    }
}

/// A small file can take a lot of memory once it is parsed.
#[test]
#[ignore = "long: tries large or many inputs"]
fn inputs_that_would_fill_the_memory_are_refused() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("bomb.json");
    let many = |count: usize, element: &str| vec![element; count].join(",");
    let racks = many(12_000_000, "[]");
    let racks = format!(r#"{{"topics":[{{"name":"t","id":"{}","partitions":[{racks}]}}]}}"#, "A".repeat(22));
    let lags = many(36_000_000, "1");
    let lags = format!(r#"{{"input":{{"schema":1,"group":"g","topics":[{{"topic":"t","lag":[{lags}]}}]}}}}"#);
    for (command_name, text) in [("hash", racks), ("plan", lags)] {
        std::fs::write(&file, text).expect("a file");
        let ran = run(command(&[command_name, "--input"]).arg(&file));
        assert_eq!(ran.code, Some(2), "{ran:?}");
        assert!(ran.err.contains("too large: it would take more than 256 MiB"), "{ran:?}");
    }
}

/// Runs every command that holds settings, and checks the collectors that they start, too.
#[cfg(target_os = "linux")]
#[test]
fn no_process_that_holds_secrets_dumps_core() {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port");
    let servers = silent.local_addr().expect("its address").to_string();
    for args in [
        &["snapshot", "--timeout", "60s"][..],
        &["plan", "--group", "g", "--timeout", "60s"],
        &["hash", "--topic", "t", "--timeout", "60s"],
        &["collect"],
    ] {
        let child = Running::start(command(args).args(["-b", &servers]).stdout(Stdio::piped()));
        support::wait_until(&format!("no core of {args:?}"), support::DEADLINE, || {
            let limits = std::fs::read_to_string(format!("/proc/{}/limits", child.id())).expect("its limits");
            let line = limits.lines().find(|line| line.starts_with("Max core file size")).expect("a limit");
            let off = line.split_whitespace().skip(4).take(2).eq(["0", "0"]);
            off.then_some(()).ok_or(line.to_owned())
        });
    }
}

/// Other users can read the arguments of every process.
#[cfg(target_os = "linux")]
#[test]
fn a_secret_on_the_command_line_is_not_in_the_list_of_processes() {
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port");
    let servers = silent.local_addr().expect("its address").to_string();
    let password = format!("sasl.password={}", support::refused::SECRET);
    let login = ["-X", "security.protocol=sasl_plaintext", "-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=me"];
    let mut command = command(&["snapshot", "-b", &servers, "--timeout", "60s", "-X", &password]);
    let child = Running::start(command.args(login).stdout(Stdio::null()));
    support::wait_until("the secret to go", support::DEADLINE, || {
        let words = std::fs::read(format!("/proc/{}/cmdline", child.id())).expect("its arguments");
        let words = String::from_utf8_lossy(&words).replace('\0', " ");
        if words.contains("sasl.password=xxxxxxxxxxx -X") { Ok(()) } else { Err(words) }
    });
}

/// Runs `lagtop snapshot` with this configuration file. It must fail with a usage error on one line, which names the
/// file, the line and all of `named`.
#[track_caller]
fn misconfigured(text: &str, line: usize, named: &[&str]) {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("c.toml");
    std::fs::write(&file, text).expect("a file");
    let file = file.display().to_string();
    let place = format!("lagtop: {file}, line {line}: ");
    let ran = fails(&["--config", &file], 2, &[&[&*place], named].concat());
    assert_eq!((&*ran.out, ran.err.lines().count()), ("", 1), "{ran:?}");
}

#[test]
fn what_a_configuration_file_says_is_named() {
    // Syntax.
    misconfigured("interval = 2s", 1, &["interval", "put text in quotes"]);
    misconfigured("\n\nmouse", 3, &["expected `=`"]);
    misconfigured("keep = \"1h\"\nkeep = \"2h\"", 2, &["keep: duplicate key"]);
    // Keys.
    misconfigured(
        "colour = \"red\"",
        1,
        &["unknown key `colour`; did you mean color?", "`bootstrap-server`", "`theme`", "`thresholds`"],
    );
    misconfigured("\"\\u001b[2J\" = 1", 1, &["unknown key"]);
    misconfigured(
        "[thresholds]\nlags = 1",
        2,
        &["thresholds", "`lags`", "`lag`, `time-lag`, `abandoned-after`, `group`"],
    );
    misconfigured("[[thresholds.group]]\nlag = 1", 1, &["missing key `match`"]);
    // Types.
    misconfigured("interval = 2", 1, &["interval", "a time such as \"2s\""]);
    misconfigured("groups = \"a\"", 1, &["groups", "a list of globs such as"]);
    misconfigured("mouse = \"yes\"", 1, &["mouse", "true or false"]);
    misconfigured("[thresholds]\nlag = -1", 2, &["thresholds.lag", "a number of records such as 10000"]);
    misconfigured("[thresholds.group]\nmatch = \"a\"", 1, &["[[thresholds.group]]"]);
    // Values.
    misconfigured("interval = \"1ms\"", 1, &["interval", "shortest interval is 500ms"]);
    misconfigured("keep = \"5s\"", 1, &["keep", "at least 1m, at most 24h"]);
    misconfigured("storm = \"5\"", 1, &["storm", "5/5m"]);
    misconfigured("log-history = \"long\"", 1, &["log-history", "write 6h, 30m or all"]);
    misconfigured("coordinator-log = \"on\"", 1, &["coordinator-log", "\"auto\" or \"off\" or \"require\""]);
    misconfigured("plan-assignor = \"best\"", 1, &["plan-assignor", "lag-balanced, lag-based"]);
    misconfigured("theme = \"solar\"", 1, &["theme", "the themes are auto, default, light"]);
    misconfigured("bootstrap-server = \"host:port\"", 1, &["bootstrap-server", "write HOST:PORT"]);
    misconfigured("groups = [\n\"a\",\n\"b[\"]", 3, &["groups", "bad pattern \"b[\""]);
    misconfigured("[thresholds]\ntime-lag = \"0s\"", 2, &["thresholds.time-lag", "at least 1s"]);
    misconfigured(
        "[[thresholds.group]]\nmatch = \"a[\"\nlag = 1",
        2,
        &["thresholds.group.match", "bad pattern \"a[\""],
    );
    misconfigured("[[thresholds.group]]\nmatch = \"a\"", 1, &["\"a\" has no threshold", "lag, time-lag"]);
}

#[test]
fn secrets_of_a_configuration_file_are_not_repeated() {
    let servers = "bootstrap-server = \"127.0.0.1:1\"\n[properties]\n";
    for (value, named) in [
        ("hunter2-7Gq", "put text in quotes"),
        ("\"hunter2-7Gq", "sasl.password"),
        ("[\"hunter2-7Gq\"]", "\"@FILE\" or \"env:NAME\""),
        ("\"@/no/such/file\"", "the file /no/such/file cannot be read"),
        ("\"env:LAGTOP_NO_SUCH\"", "LAGTOP_NO_SUCH is not set"),
    ] {
        misconfigured(&format!("{servers}sasl.password = {value}"), 3, &["sasl.password", named]);
    }
    misconfigured("properties = \"sasl.password=hunter2-7Gq\"", 1, &["properties", "write a table: [properties]"]);
}

#[test]
fn a_configuration_file_that_cannot_be_read() {
    let (missing, folder) = ("/no/such/config.toml", std::env::temp_dir().display().to_string());
    usage(&["--config", missing], &[missing, "cannot be read", "No such file", "use /dev/null"]);
    usage(&["--config", &folder], &[&folder, "Is a directory"]);
    usage(&["--config", "/dev/zero"], &["/dev/zero", "is it the right file?"]);
    let ran = run(command(&["snapshot"]).env("LAGTOP_CONFIG", missing));
    assert!(ran.code == Some(2) && ran.err.contains(missing), "{ran:?}");
    let ran = run(command(&["snapshot"]).env("LAGTOP_BOOTSTRAP_SERVER", "host:port"));
    assert!(ran.code == Some(2) && ran.err.contains("LAGTOP_BOOTSTRAP_SERVER: bad bootstrap server"), "{ran:?}");
    // An empty configuration file is not an error, and neither is a missing one in the default place.
    usage(&["--config", "/dev/null"], &["no cluster given"]);
    usage(&[], &["no cluster given"]);
}

/// The variable replaces a missing option and never conflicts with one. The collector ignores it, because it only takes
/// orders.
#[test]
#[ignore = "long: tries large or many inputs"]
fn a_server_in_the_environment() {
    let with = |args: &[&str]| run(command(args).env("LAGTOP_BOOTSTRAP_SERVER", "127.0.0.1:1"));
    let ran = with(&["snapshot", "--timeout", "2s"]);
    assert!(ran.code == Some(1) && ran.err.contains("127.0.0.1:1"), "{ran:?}");
    let ran = with(&["snapshot", "--demo", "--timeout", "2s"]);
    assert_eq!(ran.code, Some(0), "{ran:?}");
    let ran = with(&["hash", "--input", "/no/such.json"]);
    assert!(ran.code == Some(2) && ran.err.contains("/no/such.json"), "{ran:?}");
}

#[test]
fn what_the_client_refuses_is_named() {
    let with = |property: &'static str| ["-b", "127.0.0.1:1", "--timeout", "10m", "-X", property];
    usage(&with("no.such.property=hunter2-7Gq"), &["no.such.property"]);
    usage(&with("socket.timeout.ms=hunter2-7Gq"), &["socket.timeout.ms"]);
    usage(&with("security.protocol=hunter2-7Gq"), &["security.protocol"]);
    usage(&with("group.id=mine"), &["group.id", "read-only"]);
    let login = ["-X", "security.protocol=sasl_ssl"];
    if !cfg!(feature = "gssapi") {
        usage(&[&with("client.id=x")[..], &login].concat(), &["set sasl.mechanism to PLAIN"]);
    }
    usage(&[&with("sasl.mechanism=PLAIN")[..], &login].concat(), &["set sasl.username and sasl.password"]);
    let tls = ["-X", "security.protocol=ssl"];
    usage(&[&with("ssl.ca.location=/no/such/ca.pem")[..], &tls].concat(), &["ssl.ca.location"]);
    usage(&["-b", "127.0.0.1:1", "--collector", "/no/such/program"], &["/no/such/program", "cannot start collector"]);
}

#[test]
#[ignore = "long: tries large or many inputs"]
fn a_closed_port() {
    let address = reserved_address().to_string();
    let ran = runtime(&["-b", &address, "--timeout", "2s"], &[&address, "Connection refused", "check host and port"]);
    assert_eq!(ran.out, "");
    runtime(&["-b", &address, "--timeout", "1s", "--format", "svg"], &["could not be read"]);
    let ran = runtime(&["-b", &address, "--timeout", "1s", "--format", "json"], &["Connection refused"]);
    assert_eq!((&ran.json()["complete"], &ran.json()["problems"][0]["missing"]), (&false.into(), &"connection".into()));
}

/// A listener on loopback that answers every connection with `answer` and closes it.
fn stranger(answer: &'static [u8]) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address").to_string();
    std::thread::spawn(move || {
        for mut stream in listener.incoming().flatten() {
            let _ = stream.read(&mut [0; 1024]);
            let _ = stream.write_all(answer);
        }
    });
    address
}

#[test]
#[ignore = "long: tries large or many inputs"]
fn a_port_that_is_not_kafka() {
    let http = stranger(b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n");
    runtime(&[&["-b", &http][..], &LONG].concat(), &[&http, "does not speak Kafka", "check host and port"]);
    let closing = stranger(b"");
    runtime(&[&["-b", &closing][..], &LONG].concat(), &[&closing, "closed the connection", "no Kafka port"]);
    // Accepts connections, but never answers.
    let silent = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = silent.local_addr().expect("an address").to_string();
    runtime(&["-b", &address, "--timeout", "2s"], &[&address]);
}

/// `doctor` says at which step the way to a server ends, and what to do.
#[test]
#[ignore = "long: tries large or many inputs"]
fn the_doctor_names_the_step_that_fails() {
    let (closed, silent) = (reserved_address().to_string(), TcpListener::bind("127.0.0.1:0").expect("a port"));
    // No name may be that long, so no server is asked for it.
    let unknown = format!("{}.example:9092", "broker".repeat(11));
    let tls = ["-X", "security.protocol=ssl"];
    let failures: [(&str, String, &[&str]); 7] = [
        ("a name that does not resolve", unknown, &[]),
        ("nothing listens", closed.clone(), &[]),
        ("a web server", stranger(b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n"), &[]),
        ("a web server, asked for TLS", stranger(b"HTTP/1.1 400 Bad Request\r\nConnection: close\r\n\r\n"), &tls),
        ("a server that closes connections", stranger(b""), &[]),
        ("a server that does not answer", silent.local_addr().expect("an address").to_string(), &[]),
        ("two servers, of which none works", format!("{closed},{closed}"), &[]),
    ];
    let said = std::thread::scope(|scope| {
        let look = |(name, server, more): &(&str, String, &[&str])| {
            let ran = run(command(&["doctor", "-b", server]).args(*more));
            assert_eq!((ran.code, ran.err.as_str()), (Some(1), ""), "{name}: {ran:?}");
            format!("### {name}\n{}\n", steady(&ran.out))
        };
        let looking: Vec<_> = failures.iter().map(|failure| scope.spawn(move || look(failure))).collect();
        looking.into_iter().map(|look| look.join().expect("a failure with its cause")).collect::<String>()
    });
    insta::assert_snapshot!(said);
}

#[test]
fn habits_from_other_tools_get_the_right_flag() {
    for (args, hint) in [
        (&["kafka-1:9092"][..], "write -b kafka-1:9092"),
        (&["--utc", "a:1,b:2"], "write -b a:1,b:2"),
        (&["snapshot", "kafka-1:9092"], "write -b kafka-1:9092"),
        (&["--brokers", "kafka-1:9092"], "-b HOST:PORT"),
        (&["snapshot", "--brokers=kafka-1:9092"], "-b HOST:PORT"),
        (&["--json"], "--format json"),
        (&["snapshot", "--json"], "--format json"),
        (&["groups"], "lagtop snapshot"),
        (&["describe", "billing"], "-g NAME --partitions"),
    ] {
        let ran = run(&mut command(args));
        assert!(ran.code == Some(2) && ran.err.contains(hint) && !ran.err.contains("similar"), "{args:?}: {ran:?}");
    }
}

#[test]
fn only_the_long_help_has_every_flag() {
    let [short, long] = ["-h", "--help"].map(|flag| run(&mut command(&[flag])).out);
    assert!(short.lines().count() <= 50 && !short.contains("--keep-frames"), "{short}");
    assert!(long.contains("--keep-frames") && long.contains("  completions "), "{long}");
}
