//! The work from which `.ci/release --pgo` learns what to optimise. The compiler makes code small rather than quick if it
//! never runs here, so this covers trouble, plans and every way to watch.

use super::fleet::Fleet;
use super::side_by_side::WAYS;
use super::support::{self, terminal::Terminal};
use super::watcher::{self, Watcher};
use super::{INTERVAL, cluster, latency};

const FLEETS: [Fleet; 4] = [Fleet::Healthy(400), Fleet::Storm(300), Fleet::Dormant(300), Fleet::Large];
/// Into a group, through its lists, and back.
const KEYS: [&str; 8] = ["\r", "j", "\t", "j", "k", "\x7f", "G", "g"];

pub(crate) fn run() {
    for fleet in FLEETS {
        let (_proxy, kafka) = cluster();
        println!("training on {fleet:?}");
        fleet.run(&kafka, || watch(&kafka.bootstrap()));
    }
    for file in support::recordings::all() {
        let ran = support::run(watcher::lagtop(&["report"]).arg(&file));
        assert_eq!(ran.code, Some(0), "{}: {}", file.display(), ran.err);
    }
}

fn watch(bootstrap: &str) {
    // A process writes its profile when it exits, and lagtop kills a collector that takes that long. It kills this shell instead.
    let binary = watcher::binary();
    let shell = shlex::try_join(["sh", "-c", r#""$0" "$@"; exit"#, &binary.to_string_lossy()]).expect("a path");
    let collector = ["--collector", &shell];
    let watchers = WAYS.map(|(way, flags)| Watcher::lagtop(way, binary, bootstrap, &[flags, &collector].concat()));
    watcher::watch(&watchers.each_ref(), 8 * INTERVAL, INTERVAL);
    for mut watcher in watchers {
        if let Watcher::Dashboard(terminal) = &mut watcher {
            browse(terminal);
        }
        watcher.stop();
    }
    for args in [&["check"][..], &["snapshot"], &["snapshot", "--format=json"]] {
        let ran = support::run(watcher::lagtop(args).args(["-b", bootstrap]).args(collector));
        assert!(!ran.out.is_empty(), "{args:?}: {}", ran.err);
    }
}

fn browse(terminal: &mut Terminal) {
    for key in KEYS.repeat(3) {
        latency::answered(terminal, key);
    }
}
