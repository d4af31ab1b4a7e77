//! How long one look and a key take, and how old the figures of a running collector get.

use std::collections::BTreeMap;
use std::io::{Read, Seek};
use std::time::{Duration, Instant};

use lagtop::internal::frame::{Decoder, Frame};
use lagtop::internal::model::At;
use serde::Deserialize;
use serde::de::IgnoredAny;

use super::process::{self, Cost};
use super::support::terminal::Terminal;
use super::support::{Running, run};
use super::watcher::{Watcher, lagtop, once};
use super::{Arguments, INTERVAL};

/// Enough keys for several polls.
const KEYS: usize = 1000;

/// Prints what each program takes from its start to its figures. The programs take turns. Each group has
/// `members` members.
pub(crate) fn one_look(bootstrap: &str, members: usize, round_trip: Duration, arguments: &Arguments) {
    // The other tools need a round trip for each group.
    let is_near = round_trip.is_zero();
    let programs = once(arguments.kafkatop.as_ref().filter(|_| is_near), arguments.apache && is_near);
    let mut costs: BTreeMap<&str, Vec<Cost>> = BTreeMap::new();
    for _ in 0..arguments.rounds {
        for program in &programs {
            costs.entry(program.name).or_default().push(process::run(&mut (program.command)(bootstrap)));
        }
        if let Some(path) = &arguments.kminion {
            let began = Instant::now();
            let kminion = Watcher::kminion(path, bootstrap);
            let (seconds, (pid, _)) = (began.elapsed().as_secs_f64(), kminion.pids());
            let cost = Cost { seconds, cpu_ms: process::cpu_ms(pid), peak_kb: process::peak_kb(pid) };
            costs.entry("kminion, start and first scrape").or_default().push(cost);
        }
    }
    println!(
        "\n| one look, {round_trip:?} added round trip, medians | s | CPU ms | peak MB |\n| --- | --- | --- | --- |"
    );
    for (name, costs) in costs {
        let median = |figure: fn(&Cost) -> f64| {
            let mut figures: Vec<f64> = costs.iter().map(figure).collect();
            figures.sort_by(f64::total_cmp);
            figures[figures.len() / 2]
        };
        let (seconds, cpu_ms) = (median(|cost| cost.seconds), median(|cost| cost.cpu_ms));
        println!("| {name} | {seconds:.2} | {cpu_ms:.0} | {:.0} |", median(|cost| cost.peak_kb as f64) / 1024.0);
    }
    for log in ["off", "auto"] {
        let ran = run(&mut lagtop(&["snapshot", "-b", bootstrap, "--coordinator-log", log, "--format=json"]));
        let Report { complete, groups } = serde_json::from_str(&ran.out).expect("a snapshot");
        let read = groups.iter().filter(|group| group.lag.is_some() && group.members.len() == members).count();
        println!("\nLog {log}: {read} groups with lag and all members, complete: {complete}");
    }
}

#[derive(Deserialize)]
struct Report {
    complete: bool,
    groups: Vec<ReportedGroup>,
}

#[derive(Deserialize)]
struct ReportedGroup {
    lag: Option<u64>,
    members: Vec<IgnoredAny>,
}

/// Prints how soon a dashboard answers keys.
pub(crate) fn keys(terminal: &mut Terminal) {
    if !terminal.text().contains("-0001") && terminal.text().contains("group-0000") {
        // In a list of one group, the keys would change nothing.
        terminal.press("\r");
    }
    println!("\nFrom a key to the answer: {}", of_keys(terminal, &["j", "k"]));
}

/// Presses these keys in turn, and says how soon they were answered. Each must change the screen.
pub(crate) fn of_keys(terminal: &mut Terminal, keys: &[&str]) -> String {
    let mut times: Vec<f64> = keys.iter().cycle().take(KEYS).map(|key| answered(terminal, key)).collect();
    times.sort_by(f64::total_cmp);
    let [median, most, all] = [KEYS / 2, KEYS * 99 / 100, KEYS - 1].map(|index| times[index]);
    format!("median {median:.1} ms, 99 % {most:.1} ms, longest {all:.1} ms")
}

/// The milliseconds from a key to the first byte that follows.
pub(crate) fn answered(terminal: &mut Terminal, key: &str) -> f64 {
    std::thread::sleep(Duration::from_millis(15));
    let before = terminal.bytes_written();
    let pressed = Instant::now();
    terminal.press(key);
    while terminal.bytes_written() == before && pressed.elapsed() < Duration::from_secs(1) {
        std::thread::sleep(Duration::from_micros(50));
    }
    pressed.elapsed().as_secs_f64() * 1000.0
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
