//! What `lagtop doctor` found, for people and for programs.

use std::fmt::Write;

use serde::Serialize;

use crate::input::kafka::{Address, BrokerMap, Certificate, Reached, Step};
use crate::model::Problem;
use crate::model::name::safe;
use crate::output::report::json::shared_cause::SharedCauseRow;

#[derive(Debug, Default, Serialize)]
pub(super) struct Checkup {
    pub lagtop: &'static str,
    pub librdkafka: String,
    /// As the linked library names itself. It may be the system's, and not the one in Cargo.lock.
    pub openssl: &'static str,
    /// The client that polls: `native` or `librdkafka`.
    pub client: &'static str,
    /// Why that is librdkafka.
    pub fallback_reason: Option<String>,
    /// `security.protocol`.
    pub protocol: String,
    /// `sasl.mechanism`.
    pub mechanism: Option<String>,
    /// Properties of a client's file that lagtop has no use for.
    pub unused: Vec<String>,
    /// The default state file, and any trouble with it. It is absent if the user has named a file, or turned it off.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub state_file: Option<String>,
    /// Whether the OIDC issuer gives a token.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub token: Option<Finding>,
    /// The servers that were given.
    pub servers: Vec<Server>,
    pub cluster_id: Option<String>,
    /// Whether the cluster lists its groups, with the user's own login.
    pub answer: Option<Finding>,
    pub brokers: Vec<BrokerLine>,
    /// What Metadata shows to be wrong with the cluster.
    pub shared_causes: Vec<SharedCauseRow>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub slow: Vec<ProblemLine>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub refused: Vec<ProblemLine>,
    pub log: Option<LogLine>,
    pub features: Vec<Feature>,
}

#[derive(Debug, Clone, Serialize)]
pub(super) struct Finding {
    pub name: &'static str,
    pub ok: bool,
    pub found: String,
    pub remedy: Option<String>,
    pub took_ms: Option<u128>,
}

#[derive(Debug, Serialize)]
pub(super) struct Server {
    pub address: String,
    pub steps: Vec<Finding>,
    /// The certificates that it showed, its own first.
    pub certificates: Vec<CertificateLine>,
}

#[derive(Debug, Serialize)]
pub(super) struct CertificateLine {
    pub subject: String,
    pub names: Vec<String>,
    pub issuer: String,
    pub from: String,
    pub until: String,
}

/// A broker at the address that it advertises.
#[derive(Debug, Serialize)]
pub(super) struct BrokerLine {
    pub broker: i32,
    pub address: String,
    pub release: Option<String>,
    /// Why it cannot be reached there.
    pub problem: Option<String>,
    pub remedy: Option<String>,
}

/// A broker that answers late, throttles lagtop, or refuses it further connections or logins.
#[derive(Debug, Serialize)]
pub(super) struct ProblemLine {
    found: String,
    remedy: Option<String>,
}

impl ProblemLine {
    pub(super) fn of(problem: &Problem) -> Self {
        Self { found: problem.cause.to_string(), remedy: problem.remedy().map(Into::into) }
    }
}

/// The coordinator log, `__consumer_offsets`.
#[derive(Debug, Serialize)]
pub(super) struct LogLine {
    pub partitions: usize,
    pub caught_up: usize,
    pub records: u64,
    pub took_ms: Option<u128>,
}

/// Something that lagtop shows.
#[derive(Debug, Clone, Serialize)]
pub(super) struct Feature {
    pub name: &'static str,
    /// `yes`, `partly`, `no`, or `unknown` without a group to try it on.
    pub works: &'static str,
    pub needs: Vec<String>,
}

impl Finding {
    pub(super) fn of(step: &Step) -> Self {
        let (found, remedy) = match &step.found {
            Ok(found) => (found, None),
            Err(obstacle) => (&obstacle.cause, Some(safe(&obstacle.remedy).into_owned())),
        };
        let took_ms = Some(step.took.as_millis());
        Self { name: step.name, ok: step.found.is_ok(), found: safe(found).into_owned(), remedy, took_ms }
    }

    fn text(&self) -> String {
        let took = self.took_ms.map_or_else(String::new, |took| format!("  {took}ms"));
        line(if self.ok { "ok" } else { "FAILED" }, self.name, &format!("{}{took}", self.found), self.remedy.as_deref())
    }
}

impl Server {
    pub(super) fn new(address: &str, reached: &Reached) -> Self {
        let certificates = reached.chain.iter().map(CertificateLine::of).collect();
        Self {
            address: safe(address).into_owned(),
            steps: reached.steps.iter().map(Finding::of).collect(),
            certificates,
        }
    }

    pub(super) fn is_reached(&self) -> bool {
        self.steps.iter().all(|step| step.ok)
    }
}

impl CertificateLine {
    fn of(certificate: &Certificate) -> Self {
        let day =
            |seconds| jiff::Timestamp::from_second(seconds).map_or_else(|_| "?".to_owned(), |time| time.to_string());
        Self {
            subject: safe(&certificate.subject).into_owned(),
            names: certificate.names.iter().map(|name| safe(name).into_owned()).collect(),
            issuer: safe(&certificate.issuer).into_owned(),
            from: day(certificate.from),
            until: day(certificate.until),
        }
    }
}

impl BrokerLine {
    pub(super) fn new(broker: i32, address: &Address, reached: &Reached, map: &BrokerMap) -> Self {
        let obstacle = reached.obstacle();
        Self {
            broker,
            address: address.to_string(),
            release: reached.versions.as_ref().map(crate::input::kafka::Versions::release),
            problem: obstacle.map(|obstacle| safe(&obstacle.cause).into_owned()),
            remedy: obstacle.map(|obstacle| {
                if reached.is_unreachable() { map.remedy(broker, address) } else { safe(&obstacle.remedy).into_owned() }
            }),
        }
    }
}

/// A line of the text: how it went, what it is about, and what was found.
fn line(mark: &str, name: &str, found: &str, remedy: Option<&str>) -> String {
    let remedy = remedy.map_or_else(String::new, |remedy| format!("          > {remedy}\n"));
    format!("  {mark:6}  {name:9}  {found}\n{remedy}")
}

impl Checkup {
    /// Whether everything answers, and no replicas are lost. Missing ACLs do not count.
    pub(super) fn is_well(&self) -> bool {
        let servers = self.servers.iter().any(Server::is_reached);
        let brokers = self.brokers.iter().all(|broker| broker.problem.is_none());
        servers && brokers && self.shared_causes.is_empty() && self.answer.as_ref().is_some_and(|answer| answer.ok)
    }

    pub(super) fn text(&self) -> String {
        let login = self.mechanism.as_ref().map_or_else(String::new, |mechanism| format!(", {}", safe(mechanism)));
        let mut text = format!("lagtop {}, librdkafka {}, {}\n", self.lagtop, self.librdkafka, self.openssl);
        let _ = writeln!(text, "connecting by {}{login}", safe(&self.protocol));
        let _ = match &self.fallback_reason {
            None => writeln!(text, "polling with the native client"),
            Some(reason) => writeln!(text, "polling with librdkafka, one group a request: {reason}"),
        };
        if !self.unused.is_empty() {
            let _ = writeln!(text, "no use for: {}", self.unused.join(", "));
        }
        if let Some(state_file) = &self.state_file {
            let _ = writeln!(text, "state file: {state_file}");
        }
        if let Some(token) = &self.token {
            let _ = write!(text, "\nissuer\n{}", token.text());
        }
        for server in &self.servers {
            let _ =
                write!(text, "\n{}\n{}", server.address, server.steps.iter().map(Finding::text).collect::<String>());
            for certificate in &server.certificates {
                let CertificateLine { subject, names, issuer, from, until } = certificate;
                let names = if names.is_empty() { String::new() } else { format!(" for {}", names.join(", ")) };
                let _ = writeln!(text, "          certificate {subject}{names}: {from} to {until}, signed by {issuer}");
            }
        }
        let Some(answer) = &self.answer else { return text };
        let id = self.cluster_id.as_ref().map_or_else(String::new, |id| format!(" {id}"));
        let _ = write!(text, "\ncluster{id}\n{}", answer.text());
        for broker in &self.brokers {
            let release = broker.release.as_ref().map_or_else(String::new, |release| format!(", Kafka {release}"));
            let (mark, found) = match &broker.problem {
                None => ("ok", format!("{}{release}", broker.address)),
                Some(problem) => ("FAILED", format!("it advertises {}: {problem}", broker.address)),
            };
            text += &line(mark, &format!("broker {}", broker.broker), &found, broker.remedy.as_deref());
        }
        for cause in &self.shared_causes {
            text += &line("FAILED", "replicas", &cause.text, Some(&cause.action));
        }
        for slow in &self.slow {
            text += &line("slow", "answers", &slow.found, slow.remedy.as_deref());
        }
        for refused in &self.refused {
            text += &line("slow", "limit", &refused.found, refused.remedy.as_deref());
        }
        if let Some(log) = &self.log {
            let LogLine { partitions, caught_up, records, took_ms } = log;
            let took = took_ms.map_or_else(String::new, |took| format!("  {took}ms"));
            let found = format!("__consumer_offsets: {caught_up} of {partitions} partitions, {records} records{took}");
            text += &line(if caught_up == partitions { "ok" } else { "slow" }, "log", &found, None);
        }
        if !self.features.is_empty() {
            text += "\nwhat works\n";
        }
        for feature in &self.features {
            let more = feature.needs.len().saturating_sub(3);
            let mut needs = feature.needs.iter().take(3).cloned().collect::<Vec<_>>().join("; ");
            if more > 0 {
                let _ = write!(needs, "; and {more} more");
            }
            let needs = if needs.is_empty() { needs } else { format!(": {needs}") };
            let _ = writeln!(text, "  {:7} {}{needs}", feature.works, feature.name);
        }
        text
    }
}
