//! How long one look takes, and how old the figures of a running collector get.

use std::collections::BTreeMap;
use std::io::{Read, Seek};
use std::time::{Duration, Instant};

use lagtop::frame::{Decoder, Frame};
use lagtop::model::At;
use serde_json::Value;

use super::support::{Running, run};
use super::watcher::{Watcher, lagtop};
use super::{Arguments, INTERVAL, fleet};

fn median(rounds: usize, mut work: impl FnMut()) -> f64 {
    let time = |_| {
        let began = Instant::now();
        work();
        began.elapsed()
    };
    let mut times: Vec<Duration> = (0..rounds).map(time).collect();
    times.sort_unstable();
    times[rounds / 2].as_secs_f64()
}

/// Prints the time from the start of each program to its figures.
pub(crate) fn one_look(bootstrap: &str, round_trip: Duration, arguments: &Arguments) {
    let rounds = arguments.rounds;
    println!("\n| one look, {round_trip:?} added round trip | s, median of {rounds} | |\n| --- | --- | --- |");
    for log in ["off", "auto"] {
        let snapshot = || lagtop(&["snapshot", "-b", bootstrap, "--coordinator-log", log]);
        let took = median(rounds, || _ = run(&mut snapshot()));
        let report = run(snapshot().args(["--format", "json", "--full"])).json();
        let is_read = |group: &&Value| {
            group["lag"].is_u64() && group["members"].as_array().is_some_and(|all| all.len() == fleet::MEMBERS)
        };
        let (read, complete) =
            (report["groups"].as_array().into_iter().flatten().filter(is_read).count(), &report["complete"]);
        println!(
            "| lagtop snapshot, log {log} | {took:.2} | {read} groups with lag and members, complete: {complete} |"
        );
    }
    if let Some(path) = &arguments.kminion {
        let took = median(rounds, || drop(Watcher::kminion(path, bootstrap)));
        println!("| kminion, start and first scrape | {took:.2} | |");
    }
}

/// Prints the longest time between two reads of any group's commits.
pub(crate) fn oldest_figure(bootstrap: &str) {
    let interval = format!("{}s", INTERVAL.as_secs());
    let mut command = lagtop(&["collect", "-b", bootstrap, "-i", &interval, "--coordinator-log", "off"]);
    let mut file = tempfile::tempfile().expect("a file");
    let collector = Running::start(command.stdout(file.try_clone().expect("a second handle")));
    std::thread::sleep(5 * INTERVAL);
    drop(collector);
    let (mut bytes, mut decoder) = (Vec::new(), Decoder::default());
    file.rewind().and_then(|()| file.read_to_end(&mut bytes)).expect("the frames");
    decoder.push(&bytes);
    let (mut read_at, mut longest, mut end) = (BTreeMap::new(), Duration::ZERO, At::default());
    while let Some(frame) = decoder.next_frame().expect("a frame") {
        let (Frame::Full(snapshot) | Frame::Partial(snapshot)) = frame else { continue };
        end = snapshot.at;
        for (name, at) in snapshot.body.groups.into_iter().filter_map(|(name, group)| Some((name, group.commits_at?))) {
            longest = longest.max(at.since(read_at.insert(name, at).unwrap_or(at)));
        }
    }
    let longest = read_at.values().map(|at| end.since(*at)).fold(longest, Duration::max);
    println!("\nLongest time between two reads of any of {} groups, log off: {longest:?}", read_at.len());
}
