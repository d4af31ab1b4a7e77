//! The fast paths of the dashboard and the exporter conclude the same as a plain monitor: packed groups, and groups
//! at rest.

use std::fs::File;
use std::sync::Arc;

use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::GroupView;
use crate::diagnosis::view::packed::row::{PackedPartitions, PackedRow};
use crate::input::recording::Stream;
use crate::model::frame::{Frame, Hello, Stamped};
use crate::model::{At, Group, Name};
use crate::offline_tests::simulator::observer::EPOCH;
use crate::offline_tests::simulator::workload::{Episode, Fault, Workload};

/// Compares every group after every frame. Returns how often one was at rest.
fn compare(subject: &str, frames: impl Iterator<Item = Frame>) -> usize {
    let (mut plain, mut fast, mut rests) = (Monitor::default(), Monitor::default().with_packed_groups(), 0);
    for frame in frames {
        plain.fold(frame.clone());
        fast.fold(frame);
        assert_eq!(fast.view.groups.len(), plain.view.groups.len(), "{subject}");
        for (expected, group) in plain.view.groups.iter().zip(&fast.view.groups) {
            let conclusions = |group: &Arc<GroupView>| {
                let remedies: Vec<_> = group.unpacked().advice().iter().map(|advice| advice.remedy).collect();
                (group.judgement.rank(), group.totals.lag, group.idle, remedies)
            };
            assert_eq!(conclusions(group), conclusions(expected), "{subject}: {} at {:?}", group.id, fast.now());
            if let Some(packed) = &group.packed {
                let unpacked = PackedPartitions::of(&expected.partitions).unpack(&packed.unpack_inputs.layout);
                assert_eq!(unpacked, expected.partitions, "{subject}");
            }
            rests += usize::from(fast.group_memories[&group.id].inactive_group_offsets.is_some());
        }
    }
    rests
}

#[test]
#[ignore = "long: simulates many workloads"]
fn fast_paths_agree_on_simulated_faults() {
    let seeds = std::env::var("LAGTOP_TEST_SEEDS").map_or(Fault::ALL.len() as u64, |seeds| seeds.parse().unwrap());
    // With seed 24, a tenth of the backlog arrives while the group rests.
    let rests = (0..seeds).chain([24]).map(|seed| {
        let fault = Fault::ALL[seed as usize % Fault::ALL.len()];
        let (mut workload, mut before) = (Workload::healthy(seed), Group::default());
        workload.faults.push(Episode { fault, from: 200, until: 800, partition: 0, overload: 2.0, member: 0 });
        workload.simulation.poll_seconds = 5;
        let polls = (1..240).map(|poll| {
            workload.run(5);
            let mut body = workload.simulation.snapshot(workload.simulation.reads_log, poll);
            // A collector leaves out what has not changed. Only then can a group rest.
            let group = body.groups.get_mut(&Name::new("g")).unwrap();
            let before = std::mem::replace(&mut before, group.clone());
            group.description.take_if(|description| Some(&*description) == before.description.as_ref());
            group.commits.take_if(|commits| Some(&*commits) == before.commits.as_ref());
            body.topics.retain(|_, _| poll == 1);
            Frame::Partial(Stamped { at: At(1000 * workload.simulation.seconds()), body })
        });
        let hello = Frame::Hello(Hello { started: EPOCH, ..Hello::default() });
        compare(&format!("seed {seed}"), std::iter::once(hello).chain(polls))
    });
    assert!(rests.sum::<usize>() > 0);
}

/// `tests/replay-diff` names more recordings, one a line.
#[test]
fn fast_paths_agree_on_recordings() {
    let files = std::env::var("LAGTOP_TEST_RECORDINGS").unwrap_or(
        "tests/data/recordings/healthy/checkpoints.lagtop\ntests/data/recordings/offsets/stopped-past-retention.lagtop"
            .into(),
    );
    for file in files.lines() {
        let mut stream = Stream::open(File::open(file).unwrap()).unwrap();
        compare(file, std::iter::from_fn(|| stream.next_frame().ok().flatten()));
    }
}

#[test]
fn a_packed_row_takes_a_quarter_of_the_room_at_most() {
    let (packed, whole) = (size_of::<PackedRow>(), size_of::<PartitionView>());
    assert!(4 * packed <= whole, "{packed} bytes of {whole}");
}
