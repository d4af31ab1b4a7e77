//! Runs `lagtop exporter`, and speaks HTTP to it and to Prometheus.

use std::collections::BTreeMap;
use std::io::{self, Read, Write};
use std::net::TcpStream;
use std::process::Command;

use tempfile::NamedTempFile;

use super::{DEADLINE, Running, wait_until};

/// Sends raw bytes, and returns the whole response.
pub(crate) fn exchange(address: &str, request: &str) -> io::Result<String> {
    let mut stream = TcpStream::connect(address)?;
    stream.set_read_timeout(Some(super::wait::scaled(DEADLINE)))?;
    stream.write_all(request.as_bytes())?;
    let mut response = String::new();
    stream.read_to_string(&mut response)?;
    Ok(response)
}

/// The status and the body.
pub(crate) fn get(address: &str, path: &str) -> io::Result<(u16, String)> {
    let response = exchange(address, &format!("GET {path} HTTP/1.0\r\n\r\n"))?;
    let (head, body) = response.split_once("\r\n\r\n").ok_or(io::ErrorKind::UnexpectedEof)?;
    Ok((head[9..12].parse().unwrap(), body.to_owned()))
}

/// The values of an exposition, by name and labels as they are written.
pub(crate) fn samples(text: &str) -> BTreeMap<String, f64> {
    let lines = text.lines().filter(|line| !line.starts_with('#')).map(|line| line.rsplit_once(' ').unwrap());
    lines.map(|(series, value)| (series.to_owned(), value.parse().unwrap())).collect()
}

pub(crate) struct Exporter {
    pub process: Running,
    pub address: String,
    stderr: NamedTempFile,
}

impl Exporter {
    /// Runs an `exporter` command on a free port, and waits until it is ready.
    pub(crate) fn start(command: &mut Command) -> Self {
        Self::start_at(command, "127.0.0.1:0")
    }

    /// The same on a given address.
    pub(crate) fn start_at(command: &mut Command, address: &str) -> Self {
        let stderr = NamedTempFile::new().unwrap();
        let process = Running::start(command.args(["--listen", address]).stderr(stderr.reopen().unwrap()));
        let mut exporter = Self { process, address: String::new(), stderr };
        exporter.address = wait_until("the exporter to be ready", DEADLINE, || {
            let stderr = exporter.stderr();
            let address = stderr.split('/').nth(2).filter(|_| stderr.contains("/metrics")).map(str::to_owned);
            address.filter(|address| matches!(get(address, "/readyz"), Ok((200, _)))).ok_or(stderr)
        });
        exporter
    }

    pub(crate) fn stderr(&self) -> String {
        std::fs::read_to_string(&self.stderr).unwrap()
    }

    pub(crate) fn scrape(&self) -> String {
        let (status, body) = get(&self.address, "/metrics").unwrap();
        assert_eq!(status, 200);
        body
    }

    /// Waits until a series has a value. Returns that scrape.
    #[track_caller]
    pub(crate) fn wait_for(&self, series: &str, value: u32) -> String {
        let line = format!("\n{series} {value}\n");
        wait_until(&line, DEADLINE, || {
            let text = self.scrape();
            if text.contains(&line) { Ok(text) } else { Err(text) }
        })
    }

    /// The process id of its collector.
    pub(crate) fn collector(&self) -> u32 {
        super::processes::first_child(self.process.id()).expect("a collector")
    }
}

/// A number in /proc/PID/status. Memory is in KiB.
pub(crate) fn process_status(pid: u32, field: &str) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{pid}/status")).ok()?;
    status.lines().find_map(|line| line.strip_prefix(field)?.split_whitespace().next()?.parse().ok())
}
