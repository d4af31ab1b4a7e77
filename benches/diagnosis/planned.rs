//! Groups that follow `lagtop plan --format properties`: Zipf inputs on two topics, and members of unequal speed.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use lagtop::internal::diagnosis::{GroupView, MemberView};
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::support::{lagtop, run};
use crate::worker::Library::Java;
use crate::workloads::{Truth, Workload, group};

const MEMBERS: usize = 4;
/// In each of the two topics.
const PARTITIONS: usize = 8;
/// How long the burst at the onset keeps a member busy that otherwise keeps up, in seconds.
const BUSY_S: f64 = 70.0;
/// The burst of a member that cannot keep up, in seconds of its work. It is then over a minute behind at the diagnosis.
const OVERLOADED_BURST_S: f64 = 40.0;

/// The partitions of each member, by its name.
pub(crate) type Sets = BTreeMap<String, BTreeSet<String>>;

/// What `lagtop plan` printed.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Printed {
    pub settings: BTreeMap<String, String>,
    pub forecast_s: Option<f64>,
    /// The range that screens show, in seconds. It may have no end.
    #[serde(default)]
    pub likely_s: Option<(f64, Option<f64>)>,
    pub moves: u64,
}

impl Printed {
    /// The plan at the end of a recording.
    pub(crate) fn of(recording: &Path, group: &str) -> Self {
        // Without a deadline: a debug build on a busy machine takes minutes to replay the recording.
        let saved = lagtop(&["plan", "-g", group, "--format", "json"]).arg(recording).output().expect("lagtop").stdout;
        let file = recording.with_file_name(format!("{group}.json"));
        std::fs::write(&file, &saved).expect("a file for the plan");
        let printed = run(lagtop(&["plan", "--format", "properties", "--input"]).arg(file)).out;
        let settings = printed.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once('='));
        let report = serde_json::from_slice::<Value>(&saved).expect("a plan");
        let (plan, seconds) = (&report["plan"], |ms: &Value| ms.as_f64().map(|ms| ms / 1000.0));
        let likely = &report["likely_drain"];
        Self {
            settings: settings.map(|(key, value)| (key.to_owned(), value.to_owned())).collect(),
            forecast_s: seconds(&plan["drains"]["ms"]),
            likely_s: seconds(&likely["least_ms"]).map(|least| (least, seconds(&likely["most_ms"]))),
            moves: plan["moves"].as_u64().expect("moves"),
        }
    }

    pub(crate) fn sets(&self) -> Sets {
        let set = |(key, name): (&String, &String)| {
            let partitions = &self.settings[&format!("{}.partitions", key.strip_suffix(".member")?)];
            Some((name.clone(), partitions.split(',').map(str::to_owned).collect()))
        };
        self.settings.iter().filter_map(set).collect()
    }
}

/// Whether the members of a group own these sets: each one its own, if the members have names.
pub(crate) fn are_owned(sets: &Sets, group: &GroupView) -> bool {
    let is_planned = |member: &MemberView| {
        let owned = member.partitions.iter().flatten().map(|index| &group.partitions[*index]);
        let owned = owned.map(|partition| format!("{}-{}", partition.topic, partition.partition)).collect();
        let own = sets.get(member.instance_id.as_ref().unwrap_or(&member.client_id).raw());
        own.map_or_else(|| sets.values().any(|set| *set == owned), |own| *own == owned)
    };
    group.members.len() == sets.len() && group.members.iter().all(is_planned)
}

/// Ten groups whose members were all seen with a backlog, half of them static, and two in which lagtop has to
/// assume the capacity of those that keep up.
pub(crate) fn workloads(seed: u64) -> Vec<Workload> {
    let mut random = fastrand::Rng::with_seed(seed);
    let kinds = [("static", 5), ("dynamic", 5), ("unmeasured", 2)];
    let names = kinds.into_iter().flat_map(|(kind, count)| (0..count).map(move |number| (kind, number)));
    names.map(|(kind, number)| zipf(format!("zipf-{kind}-{number}").leak(), kind, &mut random)).collect()
}

fn zipf(name: &'static str, kind: &str, random: &mut fastrand::Rng) -> Workload {
    let owner = |index: usize| index % PARTITIONS / (PARTITIONS / MEMBERS);
    let (costs, input, loads) = loop {
        // From 8.7 to 11.8 records a second.
        let costs: Vec<i64> = (0..MEMBERS).map(|_| random.i64(85..=115)).collect();
        let (skew, busy) = (0.5 + 0.4 * random.f64(), 0.6 + 0.15 * random.f64());
        let mut input: Vec<f64> = (1..=2 * PARTITIONS).map(|rank| (rank as f64).powf(-skew)).collect();
        let scale = busy * costs.iter().map(|cost| 1000.0 / *cost as f64).sum::<f64>() / input.iter().sum::<f64>();
        for rate in &mut input {
            *rate *= scale;
        }
        random.shuffle(&mut input);
        let mut loads = [0.0; MEMBERS];
        input
            .iter()
            .enumerate()
            .for_each(|(index, rate)| loads[owner(index)] += rate * costs[owner(index)] as f64 / 1e3);
        if (1.2..1.35).contains(&loads.iter().copied().fold(0.0, f64::max)) && input.iter().all(|rate| *rate < 5.5) {
            break (costs, input, loads);
        }
    };
    let burst = |index: usize| {
        let seconds = match loads[owner(index)] {
            1.2.. => OVERLOADED_BURST_S,
            _ if kind == "unmeasured" => 0.0,
            load => BUSY_S * (1.0 - load).max(0.0),
        };
        // By input, so that the member's oldest records are of the same age in all its partitions.
        (seconds * input[index] / loads[owner(index)]) as u32
    };
    // A full batch would hold up each rebalance for 50 s.
    let mut workload = group(name, Java, MEMBERS, &[0.2; 2 * PARTITIONS]).set("max.poll.records", "10");
    // The input of a second arrives at once, so a member that has caught up lets no record wait much longer.
    workload.worker.late_ms = 1500;
    workload.worker.topics.push(format!("{name}.b"));
    Workload {
        truth: Truth::Needs("skewed_lag"),
        burst: (0..input.len()).map(burst).collect(),
        later_input: input,
        member_costs_ms: costs,
        ..if kind == "dynamic" { workload } else { workload.set("group.instance.id", "ID") }
    }
}
