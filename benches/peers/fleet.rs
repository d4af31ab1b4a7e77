//! Thousands of groups with faked members. Each has 5 members and 20 partitions, and commits once an interval.

use std::sync::Barrier;
use std::sync::atomic::{AtomicBool, AtomicI64, Ordering::Relaxed};
use std::thread;
use std::time::Instant;

use super::INTERVAL;
use super::support::Cluster;
use super::support::fake_members::FakeMembers;

pub(crate) const MEMBERS: usize = 5;
const TOPICS: usize = 100;
const PARTITIONS: usize = 20;
/// A broker answers one request of a connection at a time.
const COMMITTERS: usize = 16;

/// Sets a flag when dropped, so that a panic also stops the threads.
struct StopOnDrop<'a>(&'a AtomicBool);

impl Drop for StopOnDrop<'_> {
    fn drop(&mut self) {
        self.0.store(true, Relaxed);
    }
}

/// Runs `measure` beside this many groups, and a producer that writes to every partition once an interval.
pub(crate) fn run(kafka: &Cluster, groups: usize, measure: impl FnOnce()) {
    let topics: Vec<String> = (0..TOPICS).map(|number| format!("bench-{number:03}")).collect();
    for topic in &topics {
        kafka.create_topic(topic, PARTITIONS);
    }
    let (stop, log_end, formed) = (AtomicBool::new(false), AtomicI64::new(0), Barrier::new(COMMITTERS + 1));
    let repeat = |work: &mut dyn FnMut()| {
        while !stop.load(Relaxed) {
            let began = Instant::now();
            work();
            thread::sleep(INTERVAL.saturating_sub(began.elapsed()));
        }
    };
    let commit = &|first: usize| {
        let mut members = FakeMembers::connect(&kafka.bootstrap(), MEMBERS);
        let form =
            |number: usize| members.form(&format!("group-{number:04}"), &topics[number % TOPICS], PARTITIONS as i32);
        let mut groups: Vec<_> = (first..groups).step_by(COMMITTERS).map(form).collect();
        let mut commit_all = || groups.iter_mut().for_each(|group| _ = members.commit(group, log_end.load(Relaxed)));
        commit_all();
        formed.wait();
        thread::sleep(INTERVAL * first as u32 / COMMITTERS as u32);
        repeat(&mut commit_all);
    };
    thread::scope(|scope| {
        let _stop = StopOnDrop(&stop);
        for first in 0..COMMITTERS {
            scope.spawn(move || commit(first));
        }
        scope.spawn(|| {
            repeat(&mut || {
                kafka.produce_each(&topics, PARTITIONS);
                log_end.fetch_add(1, Relaxed);
            });
        });
        formed.wait();
        measure();
    });
}
