//! Each fault with each of three clients. The seed draws each group's shape: 3 to 5 members, one or two topics, 2 to 4
//! partitions of each for a member, and an input that uses 45 to 60 % of the capacity until the onset.

use super::END_S;
use crate::worker::Library::{Java, Librdkafka};
use crate::workloads::{Truth, Workload, group};

/// The time for a record at which a member hangs.
const FOREVER_MS: i64 = END_S * 1000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fix {
    None,
    /// The group gets this multiple of the members that it began with.
    Members(usize),
    /// A single member comes back, which is too few.
    OneMember,
    /// The faulty member is restarted.
    Restart,
}

pub(super) struct Fault {
    pub workload: Workload,
    /// The remedies that name its cause. A healthy group has none.
    pub causes: &'static [&'static str],
    pub fix: Fix,
}

/// A fault's name, causes and fix, and how it changes a healthy workload.
type Kind = (&'static str, &'static [&'static str], Fix, fn(&mut Workload));

const KINDS: [Kind; 10] = [
    ("calm", &[], Fix::None, |_| ()),
    ("surge", &["more_members"], Fix::Members(2), |workload| {
        workload.later_input.iter_mut().for_each(|rate| *rate *= 2.7);
    }),
    ("skew", &["skewed_lag"], Fix::None, |workload| {
        let of_first_member = workload.later_input.len() / workload.members;
        workload.later_input[..of_first_member].iter_mut().for_each(|rate| *rate *= 2.7);
    }),
    ("slowpod", &["slow_member"], Fix::Restart, |workload| workload.slow_member_ms = Some(4 * workload.worker.cost_ms)),
    ("slowdb", &["shared_limit"], Fix::None, |workload| workload.worker.later_cost_ms *= 3),
    ("dead", &["no_consumers"], Fix::Members(1), |workload| workload.truth = Truth::Stopped),
    ("halfback", &["no_consumers"], Fix::OneMember, |workload| workload.truth = Truth::Stopped),
    ("poison", &["stuck_record", "left_behind"], Fix::None, |workload| workload.truth = Truth::Needs("stuck_record")),
    ("hung", &["silent_members"], Fix::Restart, |workload| workload.slow_member_ms = Some(FOREVER_MS)),
    ("dbdown", &["silent_members"], Fix::None, |workload| workload.worker.later_cost_ms = FOREVER_MS),
];

/// A member reads between 12 and 50 records a second.
pub(super) fn all(seed: u64) -> Vec<Fault> {
    let (mut rng, mut faults) = (fastrand::Rng::with_seed(seed), Vec::new());
    for (kind, causes, fix, change) in KINDS {
        for (client, library) in [("java", Java), ("kip848", Java), ("rd", Librdkafka)] {
            let (cost_ms, members, load) = (rng.i64(20..=80), rng.usize(3..=5), 0.45 + 0.15 * rng.f64());
            let partitions = members * rng.usize(2..=4);
            let name: &str = format!("{kind}-{client}").leak();
            let mut topics = vec![name.to_owned()];
            topics.extend((rng.u8(..3) == 0).then(|| format!("{name}.b")));
            let input = load * (1000 * members) as f64 / cost_ms as f64 / (partitions * topics.len()) as f64;
            let mut healthy = group(name, library, members, &vec![input; partitions]);
            (healthy.worker.topics, healthy.record_bytes) = (topics, [500, 1500][rng.usize(..2)]);
            let mut workload = match client {
                // A worker that commits its batches would move its commit back at the poison record.
                "java" if kind == "poison" => healthy,
                "java" => healthy.batch_commits(),
                "kip848" => healthy.kip848().set("group.remote.assignor", "range"),
                _ => healthy.set("enable.auto.offset.store", "false"),
            };
            (workload.worker.cost_ms, workload.worker.later_cost_ms) = (cost_ms, cost_ms);
            change(&mut workload);
            faults.push(Fault { workload, causes, fix });
        }
    }
    faults
}
