//! The CPU time and peak memory of processes, from `/proc`.

use std::collections::BTreeMap;
use std::fs;
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, Instant};

/// The cost of running a command, including its child processes.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Cost {
    pub cpu_ms: f64,
    pub seconds: f64,
    /// The sum of the peak memory of its processes.
    pub peak_kb: u64,
}

fn tick_ms() -> f64 {
    1000.0 / rustix::param::clock_ticks_per_second() as f64
}

/// The fields of `/proc/PID/stat` after the command's name, starting with field 3 (state).
fn stat(pid: &str) -> Vec<String> {
    let text = fs::read_to_string(format!("/proc/{pid}/stat")).unwrap_or_default();
    let fields = text.rsplit_once(')').map_or("", |(_, fields)| fields);
    fields.split_ascii_whitespace().map(str::to_owned).collect()
}

fn ticks(fields: &[String], first: usize) -> f64 {
    // Fields are numbered from 1, and the first two are missing here.
    let read = |number: usize| fields.get(number - 3).and_then(|field| field.parse::<f64>().ok()).unwrap_or(0.0);
    (read(first) + read(first + 1)) * tick_ms()
}

/// The user and system time of all threads of a process, in milliseconds.
pub(crate) fn cpu_ms(pid: u32) -> f64 {
    ticks(&stat(&pid.to_string()), 14)
}

/// The peak resident memory of a process in KB, or 0 once it has ended.
pub(crate) fn peak_kb(pid: u32) -> u64 {
    kilobytes(&format!("/proc/{pid}/status"), "VmHWM:")
}

/// The resident memory of a process in MB, with its share of the pages that others have, too.
pub(crate) fn pss_mb(pid: u32) -> f64 {
    kilobytes(&format!("/proc/{pid}/smaps_rollup"), "Pss:") as f64 / 1024.0
}

fn kilobytes(file: &str, label: &str) -> u64 {
    let text = fs::read_to_string(file).unwrap_or_default();
    let line = text.lines().find_map(|line| line.strip_prefix(label));
    line.and_then(|line| line.trim().trim_end_matches(" kB").trim().parse().ok()).unwrap_or(0)
}

/// The running child processes of a process.
pub(crate) fn children(pid: u32) -> Vec<u32> {
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse::<u32>().ok());
    pids.filter(|child| stat(&child.to_string()).get(1).is_some_and(|parent| *parent == pid.to_string())).collect()
}

/// Runs a command until it ends.
pub(crate) fn run(command: &mut Command) -> Cost {
    let reaped = || ticks(&stat("self"), 16);
    let before = reaped();
    let command = command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
    let began = Instant::now();
    let mut child = command.spawn().unwrap_or_else(|e| panic!("{command:?}: {e}"));
    let mut peaks = BTreeMap::from([(child.id(), 0)]);
    while child.try_wait().expect("its status").is_none() {
        // A collector starts at once, and the search for it takes CPU time.
        if peaks.len() == 1 && began.elapsed() < Duration::from_millis(200) {
            peaks.extend(children(child.id()).into_iter().map(|pid| (pid, 0)));
        }
        for (pid, peak) in &mut peaks {
            *peak = peak_kb(*pid).max(*peak);
        }
        thread::sleep(Duration::from_millis(5));
    }
    Cost { cpu_ms: reaped() - before, seconds: began.elapsed().as_secs_f64(), peak_kb: peaks.values().sum() }
}
