//! The programs that watch a cluster: the parts of `lagtop`, and other tools if their paths are given.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::OnceLock;
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

use super::process;
use super::support::terminal::Terminal;
use super::support::{self, DEADLINE, LAGTOP, Running, reserved_address, wait_until};

/// The binary to measure, if it is not the one that Cargo built.
pub(crate) static BINARY: OnceLock<PathBuf> = OnceLock::new();

pub(crate) fn binary() -> &'static Path {
    BINARY.get().map_or(Path::new(LAGTOP), PathBuf::as_path)
}

pub(crate) fn lagtop(args: &[&str]) -> Command {
    command(binary(), args)
}

/// Each run pays for its default state file, and learns nothing from an earlier one.
fn new_state_home() -> String {
    format!("{}/peers-state/{:x}", env!("CARGO_TARGET_TMPDIR"), fastrand::u64(..))
}

pub(crate) fn command(binary: &Path, args: &[&str]) -> Command {
    let mut command = Command::new(binary);
    command.env_clear().env("HOME", "/nowhere").env("XDG_STATE_HOME", new_state_home()).stdin(Stdio::null()).args(args);
    command
}

pub(crate) fn in_terminal(binary: &Path, args: &[&str], size: (u16, u16)) -> Terminal {
    let mut command = portable_pty::CommandBuilder::new(binary);
    command.args(args);
    Terminal::run(command, size, &[("XDG_STATE_HOME", &new_state_home())])
}

/// A program that watches continuously.
pub(crate) enum Watcher {
    /// The dashboard in a terminal. Its collector is a child process.
    Dashboard(Terminal),
    Collector(Running),
    /// An exporter. It is scraped once per interval.
    Exporter {
        process: Running,
        port: u16,
    },
}

impl Watcher {
    /// Starts lagtop in one of the ways that `--ways` names.
    pub(crate) fn lagtop(way: &str, binary: &Path, bootstrap: &str, flags: &[&str]) -> Self {
        let start = if way == "exporter" { Self::exporter } else { Self::dashboard };
        start(binary, bootstrap, flags)
    }

    pub(crate) fn dashboard(binary: &Path, bootstrap: &str, flags: &[&str]) -> Self {
        let terminal = in_terminal(binary, &[&["-b", bootstrap], flags].concat(), (120, 40));
        terminal.wait("groups on the screen", |text| text.contains("group-"));
        Self::Dashboard(terminal)
    }

    pub(crate) fn collector(binary: &Path, bootstrap: &str, flags: &[&str]) -> Self {
        let mut command = command(binary, &["collect", "-b", bootstrap]);
        command.args(flags).stdout(Stdio::null()).stderr(Stdio::null());
        Self::Collector(Running::start(&mut command))
    }

    pub(crate) fn exporter(binary: &Path, bootstrap: &str, flags: &[&str]) -> Self {
        let port = reserved_address().port();
        let mut command = command(binary, &["exporter", "-b", bootstrap, "--listen", &format!("127.0.0.1:{port}")]);
        let process = Running::start(command.args(flags).stderr(Stdio::null()));
        wait_until("the exporter's figures", DEADLINE, || scrape(port));
        Self::Exporter { process, port }
    }

    pub(crate) fn kminion(path: &Path, bootstrap: &str) -> Self {
        let port = reserved_address().port();
        let mut command = Command::new(path);
        command
            .env("KAFKA_BROKERS", bootstrap)
            .env("EXPORTER_HOST", "127.0.0.1")
            .env("EXPORTER_PORT", port.to_string());
        command.env("MINION_CONSUMERGROUPS_SCRAPEMODE", "adminApi");
        command.env("LOGGER_LEVEL", "error").stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        let process = Running::start(&mut command);
        wait_until("kminion's figures", DEADLINE, || scrape(port));
        Self::Exporter { process, port }
    }

    /// Lets the program exit by itself. Dropping it kills it.
    pub(crate) fn stop(self) {
        match self {
            Self::Dashboard(mut terminal) => {
                terminal.signal(Signal::TERM);
                terminal.ended();
            }
            Self::Collector(mut process) | Self::Exporter { mut process, .. } => {
                kill_process(Pid::from_child(&process), Signal::TERM).expect("a running process");
                process.wait().expect("its status");
            }
        }
    }

    /// The process id, and that of a collector that it started.
    pub(crate) fn pids(&self) -> (u32, Option<u32>) {
        match self {
            Self::Dashboard(terminal) => (terminal.pid(), process::children(terminal.pid()).first().copied()),
            Self::Collector(process) | Self::Exporter { process, .. } => {
                (process.id(), process::children(process.id()).first().copied())
            }
        }
    }
}

/// Lets the programs watch for this long. Exporters are scraped at the start of each interval. A slow scrape
/// makes it longer, and is never left out.
pub(crate) fn watch(watchers: &[&Watcher], window: Duration, interval: Duration) {
    for _ in 0..window.as_millis().div_ceil(interval.as_millis()) {
        let round = Instant::now();
        for watcher in watchers {
            if let Watcher::Exporter { port, .. } = watcher {
                let _ = scrape(*port);
            }
        }
        thread::sleep(interval.saturating_sub(round.elapsed()));
    }
}

/// Scrapes an exporter.
fn scrape(port: u16) -> Result<usize, String> {
    let read = || -> std::io::Result<String> {
        let mut stream = TcpStream::connect(("127.0.0.1", port))?;
        stream.write_all(b"GET /metrics HTTP/1.0\r\nHost: localhost\r\n\r\n")?;
        let mut text = Vec::new();
        stream.read_to_end(&mut text)?;
        Ok(String::from_utf8_lossy(&text).into_owned())
    };
    let text = read().map_err(|e| e.to_string())?;
    let series = ["kminion_kafka_consumer_group_topic_lag{", "lagtop_group_lag_records{"];
    if series.iter().any(|name| text.contains(name)) {
        Ok(text.len())
    } else {
        Err(format!("{} bytes without a lag", text.len()))
    }
}

/// A program that reads the figures once and ends.
pub(crate) struct Once {
    pub name: &'static str,
    pub command: Box<dyn Fn(&str) -> Command>,
}

/// All such programs that can run here.
pub(crate) fn once(kafkatop: Option<&PathBuf>, apache: bool) -> Vec<Once> {
    let mut all: Vec<Once> = vec![
        Once { name: "lagtop snapshot (table)", command: Box::new(|bootstrap| lagtop(&["snapshot", "-b", bootstrap])) },
        Once {
            name: "lagtop snapshot (table), log off",
            command: Box::new(|bootstrap| lagtop(&["snapshot", "-b", bootstrap, "--coordinator-log", "off"])),
        },
        Once {
            name: "lagtop snapshot (JSON), log off",
            command: Box::new(|bootstrap| {
                lagtop(&["snapshot", "-b", bootstrap, "--coordinator-log=off", "--format=json"])
            }),
        },
    ];
    if let Some(path) = kafkatop.cloned() {
        let command = move |bootstrap: &str| {
            let mut command = Command::new(&path);
            command.args(["-kafka-broker", bootstrap, "-use-initial-broker-only", "-summary-json"]);
            command
        };
        all.push(Once { name: "kafkatop -summary-json", command: Box::new(command) });
    }
    if apache {
        all.push(Once { name: "kafka-consumer-groups.sh", command: Box::new(support::consumer_group_command) });
    }
    all
}
