//! What watching costs: all programs run at the same time, so that the ratios hold on a busy machine, too.

use std::path::Path;
use std::time::{Duration, Instant};

use super::support::{Cluster, Proxy, run};
use super::watcher::{self, Watcher};
use super::{Arguments, INTERVAL, latency, process};

/// The ways to run lagtop, by the name that `--ways` takes. Without flags, lagtop chooses its interval and reads the log.
pub(crate) const WAYS: [(&str, &[&str]); 4] = [
    ("log-off", &["-i", "5s", "--coordinator-log", "off"]),
    ("log-on", &["-i", "5s"]),
    ("defaults", &[]),
    ("exporter", &[]),
];

pub(crate) fn measure(bootstrap: &str, arguments: &Arguments) {
    let copies = tempfile::tempdir().expect("a folder");
    let mut watchers = Vec::new();
    watchers.extend(arguments.kminion.iter().map(|path| ("kminion".to_owned(), Watcher::kminion(path, bootstrap))));
    for binary in arguments.binaries() {
        for (way, flags) in WAYS.iter().filter(|(way, _)| arguments.ways.iter().any(|wanted| wanted == way)) {
            // Processes of the same file would share its pages, and each would seem smaller.
            let copy = copies.path().join(format!("lagtop-{}", watchers.len()));
            std::fs::copy(&binary, &copy).expect("a copy of lagtop");
            watchers.push((format!("{}, {way}", name(&binary)), Watcher::lagtop(way, &copy, bootstrap, flags)));
        }
    }
    let all: Vec<&Watcher> = watchers.iter().map(|(_, watcher)| watcher).collect();
    watcher::watch(&all, arguments.warm_up, INTERVAL);
    let pids: Vec<_> = all.iter().map(|watcher| watcher.pids()).collect();
    let read = |figure: fn(u32) -> f64| -> Vec<[f64; 2]> {
        pids.iter().map(|(own, child)| [figure(*own), child.map_or(0.0, figure)]).collect()
    };
    let (before, began, mut memory) = (read(process::cpu_ms), Instant::now(), vec![0.0; all.len()]);
    let scrapes = (arguments.window as f64 / INTERVAL.as_secs_f64()).ceil();
    for _ in 0..scrapes as usize {
        watcher::watch(&all, INTERVAL, INTERVAL);
        memory.iter_mut().zip(read(process::pss_mb)).for_each(|(sum, [own, child])| *sum += (own + child) / scrapes);
    }
    let (after, intervals) = (read(process::cpu_ms), began.elapsed().div_duration_f64(INTERVAL));
    println!("| watching | CPU ms per {INTERVAL:?} | of that, collector | ratio | mean PSS MB | ratio |");
    println!("| --- | --- | --- | --- | --- | --- |");
    let mut peer = (f64::NAN, f64::NAN);
    for (index, (name, _)) in watchers.iter().enumerate() {
        // kminion works for each scrape, and lagtop by the clock.
        let count = if name == "kminion" { scrapes } else { intervals };
        let [own, child] = [0, 1].map(|part| (after[index][part] - before[index][part]) / count);
        let (cpu, memory) = (own + child, memory[index]);
        if name == "kminion" {
            peer = (cpu, memory);
        }
        println!("| {name} | {cpu:.0} | {child:.0} | {:.2} | {memory:.0} | {:.2} |", cpu / peer.0, memory / peer.1);
    }
    watchers.retain(|(_, watcher)| matches!(watcher, Watcher::Dashboard(_)));
    if let Some((name, Watcher::Dashboard(mut terminal))) = watchers.into_iter().next_back() {
        print!("\n{name}:");
        latency::keys(&mut terminal);
    }
}

/// Prints how long the verdicts of all groups take with the default flags, and what a start downloads.
pub(crate) fn first_verdicts(kafka: &Cluster, proxy: &Proxy, arguments: &Arguments) {
    const TIMEOUT: Duration = Duration::from_secs(40);
    let (bootstrap, broker) = (&kafka.bootstrap(), kafka.broker_pid(1));
    println!(
        "\n| first verdicts | `snapshot`, s | its UNKNOWN groups | `check`, s | its CPU on the broker, ms \
         | no UNKNOWN on the dashboard, s | MB in its first 15 s |"
    );
    println!("{}|", "| --- ".repeat(7));
    for binary in arguments.binaries() {
        let began = Instant::now();
        let snapshot = run(&mut watcher::command(&binary, &["snapshot", "-b", bootstrap])).out;
        let unknown = snapshot.lines().filter(|line| line.contains("UNKNOWN") && line.contains("group-")).count();
        let snapshot = began.elapsed().as_secs_f64();
        // The workload repeats with each interval, so the next one shows what the broker does anyway.
        let (before, began) = (process::cpu_ms(broker), Instant::now());
        let check = process::run(&mut watcher::command(&binary, &["check", "-b", bootstrap])).seconds;
        let window = INTERVAL * (check / INTERVAL.as_secs_f64()).ceil() as u32;
        std::thread::sleep(window.saturating_sub(began.elapsed()));
        let after = process::cpu_ms(broker);
        std::thread::sleep(window);
        let on_broker = (after - before) - (process::cpu_ms(broker) - after);
        let began = Instant::now();
        let dashboard = Watcher::dashboard(&binary, bootstrap, &[]);
        while began.elapsed() < TIMEOUT && matches!(&dashboard, Watcher::Dashboard(it) if it.text().contains("UNKNOWN"))
        {
            std::thread::sleep(Duration::from_millis(50));
        }
        let judged = if began.elapsed() < TIMEOUT { format!("{:.1?}", began.elapsed()) } else { "never".to_owned() };
        drop(dashboard);
        let before = proxy.response_bytes();
        let collector = Watcher::collector(&binary, &proxy.address(), &[]);
        watcher::watch(&[&collector], 3 * INTERVAL, INTERVAL);
        let megabytes = (proxy.response_bytes() - before) as f64 / 1e6;
        let name = name(&binary);
        println!("| {name} | {snapshot:.1} | {unknown} | {check:.1} | {on_broker:.0} | {judged} | {megabytes:.0} |");
    }
}

pub(crate) fn name(binary: &Path) -> String {
    binary.file_name().unwrap_or_default().to_string_lossy().into_owned()
}
