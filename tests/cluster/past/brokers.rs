//! The past of logs whose leader is down at the first look.

use std::time::Duration;

use lagtop::internal::diagnosis::{PartitionLag, PartitionView, TimeLag, View};
use lagtop::internal::model::Name;
use serde_json::json;

use super::{WRITTEN, now_ms, write};
use crate::support::{Cluster, ClusterSpec, DEADLINE, Frames, wait_until};

/// How long ago the group stopped.
const STOPPED: i64 = 900;

fn shows(view: &View, partition: usize, wanted: impl Fn(&PartitionView) -> bool) -> Result<(), String> {
    let group = view.group(&Name::new("g")).ok_or("no group")?;
    let partition = group.partitions.get(partition).ok_or("no partition")?;
    if wanted(partition) { Ok(()) } else { Err(format!("{partition:?}")) }
}

#[test]
#[ignore = "long: waits through an outage"]
fn a_broker_that_is_down_hides_only_the_past_of_its_own_logs() {
    let kafka = Cluster::start(&ClusterSpec::three());
    let begin = now_ms() - 3_600_000;
    kafka.create_topic_with("t", json!({"replicas": [[1], [2], [3]]}));
    let stopped = WRITTEN * (3600 - STOPPED);
    for partition in 0..3 {
        write(&kafka, ("t", partition), begin, 0..3600 * WRITTEN);
    }
    let knows = |partition: &PartitionView| match partition.time_lag {
        TimeLag::Known { time, .. } => {
            let since = Duration::from_millis((now_ms() - begin - 1000 * (3600 - STOPPED)) as u64);
            time.abs_diff(since) < Duration::from_secs(60)
        }
        _ => false,
    };
    kafka.kill_broker(3);
    let frames = Frames::collect(&kafka.bootstrap(), &["-g", "g"]);
    // A coordinator that takes over may hide the last commits of the killed one until it has written itself.
    let commits = json!({"group": "g", "offsets": [("t", 0, stopped), ("t", 1, stopped), ("t", 2, stopped)]});
    wait_until("a coordinator that takes the commits", DEADLINE, || kafka.try_call("alter_offsets", commits.clone()));
    frames.until_shown("the past of two logs, and that the third cannot be read", |view| {
        shows(view, 0, knows)?;
        shows(view, 1, knows)?;
        shows(view, 2, |partition| partition.lag == PartitionLag::NoLeader)
    });
    kafka.start_broker(3, &[]);
    frames.until_shown("the past of the third", |view| shows(view, 2, knows));
}
