//! Each fault with each of three clients. A group has three members and twelve partitions, and its input uses 55 % of its
//! capacity until the onset.

use super::END_S;
use crate::worker::Library::{Java, Librdkafka};
use crate::workloads::{Truth, Workload, group};

const PARTITIONS: usize = 12;
/// The time for a record at which a member hangs.
const FOREVER_MS: i64 = END_S * 1000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Fix {
    None,
    Members(usize),
    TooFewMembers(usize),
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
    ("surge", &["more_members"], Fix::Members(6), |workload| {
        workload.later_input.iter_mut().for_each(|rate| *rate *= 2.7);
    }),
    ("skew", &["skewed_lag"], Fix::None, |workload| {
        workload.later_input[..3].iter_mut().for_each(|rate| *rate *= 3.8);
    }),
    ("slowpod", &["slow_member"], Fix::Restart, |workload| workload.slow_member_ms = Some(4 * workload.worker.cost_ms)),
    ("slowdb", &["shared_limit"], Fix::None, |workload| workload.worker.later_cost_ms *= 3),
    ("dead", &["no_consumers"], Fix::Members(3), |workload| workload.truth = Truth::Stopped),
    ("halfback", &["no_consumers"], Fix::TooFewMembers(1), |workload| workload.truth = Truth::Stopped),
    ("poison", &["stuck_record", "left_behind"], Fix::None, |workload| workload.truth = Truth::Needs("stuck_record")),
    ("hung", &["silent_members"], Fix::Restart, |workload| workload.slow_member_ms = Some(FOREVER_MS)),
    ("dbdown", &["silent_members"], Fix::None, |workload| workload.worker.later_cost_ms = FOREVER_MS),
];

/// The seed draws each group's speed, between 25 and 50 records a second for a member.
pub(super) fn all(seed: u64) -> Vec<Fault> {
    let (mut rng, mut faults) = (fastrand::Rng::with_seed(seed), Vec::new());
    for (kind, causes, fix, change) in KINDS {
        for (client, library) in [("java", Java), ("kip848", Java), ("rd", Librdkafka)] {
            let cost_ms = rng.i64(20..=40);
            let input = 0.55 * 3.0 * 1000.0 / cost_ms as f64 / PARTITIONS as f64;
            let healthy = group(format!("{kind}-{client}").leak(), library, 3, &[input; PARTITIONS]);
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
