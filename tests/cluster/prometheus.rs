//! A real Prometheus with the shipped alert rules.
#![allow(clippy::unwrap_used)]

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use regex::Regex;
use serde_json::{Value, json};

use crate::support::exporter::get;
use crate::support::{DEADLINE, Running, reserved_address, wait_until};

pub(crate) const ASSETS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/monitoring");

pub(crate) struct Prometheus {
    _process: Running,
    pub address: String,
}

impl Prometheus {
    /// Scrapes `target` every second. The alert rules are the shipped ones, but wait only for a second.
    pub(crate) fn start(folder: &Path, target: &str) -> Self {
        let rules = fs::read_to_string(format!("{ASSETS}/alerts.yml")).unwrap();
        fs::write(folder.join("alerts.yml"), &*Regex::new("for: [0-9]+m").unwrap().replace_all(&rules, "for: 1s"))
            .unwrap();
        let config = json!({
            "global": { "scrape_interval": "1s", "evaluation_interval": "1s" },
            "rule_files": ["alerts.yml"],
            "scrape_configs": [{ "job_name": "lagtop", "static_configs": [{ "targets": [target] }] }],
        });
        fs::write(folder.join("prometheus.yml"), config.to_string()).unwrap();
        let address = reserved_address().to_string();
        let mut command = Command::new("prometheus");
        command.args(["--config.file=prometheus.yml", "--storage.tsdb.path=data", "--web.listen-address", &address]);
        Self { _process: Running::start(command.current_dir(folder).stderr(Stdio::null())), address }
    }

    /// The series that a query returns now.
    pub(crate) fn series(&self, query: &str) -> Result<Vec<Value>, String> {
        let encoded: Vec<String> = query.bytes().map(|byte| format!("%{byte:02x}")).collect();
        let (_, body) = get(&self.address, &format!("/api/v1/query?query={}", encoded.concat())).unwrap_or_default();
        serde_json::from_str::<Value>(&body).unwrap_or_default()["data"]["result"].as_array().cloned().ok_or(body)
    }

    /// The first of them.
    pub(crate) fn query(&self, query: &str) -> Result<Value, String> {
        self.series(query)?.into_iter().next().ok_or_else(|| "no series".to_owned())
    }

    /// Waits until a query returns series. Returns the first.
    #[track_caller]
    pub(crate) fn wait_for(&self, query: &str) -> Value {
        wait_until(query, DEADLINE, || self.query(query))
    }
}
