//! The simulated cluster: how each of its scenes ends, its tour, and the commands that take `--demo`.
#![allow(clippy::expect_used)]

use std::collections::BTreeSet;
use std::io::Read;
use std::process::Stdio;
use std::time::{Duration, SystemTime};

use lagtop::internal::diagnosis::{Monitor, Preferences, Verdict, View};
use lagtop::internal::model::{Name, Wall, Zone};
use lagtop::internal::report::Outcome;
use lagtop::internal::source::{Frames, Options, Scenario};
use lagtop::internal::tui::picture::{self, Shot};
use lagtop::internal::tui::{Action, Charset, Depth, Look, State, Theme, draw, update};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use serde_json::Value;

use crate::support::{Running, json_report, lagtop as command, run};

/// The end of a scene.
struct End {
    scene: &'static str,
    group: &'static str,
    /// A screen, and what it shows then.
    screen: &'static str,
    shows: &'static [&'static str],
    /// Whether the group is in JSON what the lesson says.
    holds: fn(&Value) -> bool,
}

const ENDS: [End; 12] = [
    End {
        scene: "headroom",
        group: "billing",
        screen: "group:billing",
        shows: &["can take 2.5 times this input", "2 moves; can take 3.8 times"],
        holds: |group| group["verdict"] == "OK" && group["headroom"]["factor"].as_f64() > Some(2.4),
    },
    End {
        scene: "broker",
        group: "billing",
        screen: "events",
        shows: &["shared cause", "over: probably broker 2"],
        holds: |group| group["incidents"][0]["severity"] == "critical" && group["severity"] != "critical",
    },
    End {
        scene: "skew",
        group: "billing",
        screen: "group:billing",
        shows: &["LAGGING", "Do Move 2 partitions with the lag-balanced plan", "2 moves; catches up in 3m to 5m"],
        holds: |group| group["drains"]["drain"] == "never" && group["plan"]["drains"]["drain"] == "in",
    },
    End {
        scene: "idle",
        group: "checkout",
        screen: "group:checkout",
        shows: &["2 of 8 members are surplus", "IDLE cart-7 10.0.3.23 8 members, only 6 partitions"],
        holds: |group| group["idle_members"] == 2 && group["advice"][0]["remedy"] == "surplus_members",
    },
    End {
        scene: "storm",
        group: "fraud-check",
        screen: "group:fraud-check",
        shows: &["fraud-check: 6 rebalances in 5m", "Do Raise max.poll.interval.ms"],
        holds: |group| {
            let newest = group["rebalances"]["newest"].as_array().into_iter().flatten();
            let texts = newest.filter_map(|rebalance| rebalance["causes"][0]["text"].as_str());
            let late = texts.filter(|text| text.contains("probably exceeded max.poll.interval.ms"));
            group["rebalances"]["storm"] == true && late.count() == 3
        },
    },
    End {
        scene: "partitions",
        group: "orders-enrich",
        screen: "metadata:orders-enrich",
        shows: &["orders grew from 6 to 8 partitions. That rebalanced this group."],
        holds: |group| {
            let Value::Object(metadata) = &group["metadata"] else { return false };
            let (change, rebalance) = (&metadata["changes"][0], &group["rebalances"]["newest"][0]);
            metadata["stored_hash"] == metadata["computed_hash"]
                && change["consequence"] == "bumped"
                && change["epoch_to"] == rebalance["to"]
                && rebalance["causes"][0]["cause"] == "metadata"
        },
    },
    End {
        scene: "rack",
        group: "orders-enrich",
        screen: "metadata:orders-enrich",
        shows: &["Broker 3 moved from rack c to rack d. That changed", "caused no rebalance"],
        holds: |group| {
            let changes = group["metadata"]["changes"].as_array().into_iter().flatten();
            let bumps = changes.filter(|change| change["consequence"] == "bumped");
            bumps.count() == 1 && group["rebalances"]["newest"][0]["causes"][0]["cause"] == "metadata"
        },
    },
    End {
        scene: "migration",
        group: "inventory-sync",
        screen: "rebalances:inventory-sync",
        shows: &["group changed from classic to consumer"],
        holds: |group| {
            let members = group["members"].as_array().into_iter().flatten();
            let partitions = members.filter_map(|member| Some(member["partitions"].as_array()?.len()));
            group["type"] == "consumer" && partitions.eq([2, 2, 2])
        },
    },
    End {
        scene: "crash",
        group: "shipping",
        screen: "rebalances:shipping",
        shows: &["probably crashed", "second round of a cooperative rebalance"],
        holds: |group| group["advice"][0].is_null() && group["lag"].as_u64() < Some(3000),
    },
    End {
        scene: "retention",
        group: "reports",
        screen: "rebalances:reports",
        shows: &["reports-2 and 2"],
        holds: |group| group["drains"]["drain"] == "in" && group["lost"].as_u64().is_none(),
    },
    End {
        scene: "transaction",
        group: "ledger-export",
        screen: "group:ledger-export",
        shows: &["in flight"],
        holds: |group| group["verdict"] == "OK" && group["lag"].as_u64() < Some(1000),
    },
    End {
        scene: "access",
        group: "payroll",
        screen: "problems",
        shows: &["topic salaries", "needs DESCRIBE on topic salaries"],
        holds: |group| group["verdict"] == "UNKNOWN" && group["lag"] == Value::Null,
    },
];

/// A dashboard on the simulated cluster.
struct Watched {
    frames: Frames,
    monitor: Monitor,
}

impl Watched {
    /// It has watched for an hour.
    fn new(options: Options) -> Self {
        let mut monitor = Monitor::new(Preferences::default()).with_packed_groups();
        let started = Wall(1_700_000_000_000);
        monitor.fold(Frames::hello(started));
        let mut frames = Frames::new(Options { started, ..options });
        for frame in frames.history().flatten() {
            monitor.fold(frame);
        }
        (frames.live, frames.interval_ms) = (true, 2000);
        Self { frames, monitor }
    }

    fn look(&mut self, seconds: u64) -> View {
        let polled = self.frames.look(Duration::from_secs(HISTORY + seconds));
        for frame in polled {
            self.monitor.fold(frame);
        }
        self.monitor.view().unpacked()
    }
}

const HISTORY: u64 = 3600;

fn look() -> Look {
    let theme = Theme::load("default", Depth::Ansi16).expect("a theme");
    Look { theme, charset: Charset::Unicode, zone: Zone::default() }
}

/// The words of a picture, row by row.
pub(crate) fn words(svg: &str) -> String {
    let texts = svg.split("</text>").filter_map(|line| line.rsplit_once('>'));
    let words = texts.flat_map(|(_, text)| text.split_whitespace()).collect::<Vec<_>>().join(" ");
    words.replace("&gt;", ">").replace("&lt;", "<").replace("&amp;", "&")
}

#[test]
#[ignore = "long: plays whole scenes"]
fn every_scene_ends_as_its_lesson_says() {
    let scenes: BTreeSet<&str> = Scenario::all().map(|(name, ..)| name).filter(|name| *name != "tour").collect();
    assert_eq!(scenes, ENDS.iter().map(|end| end.scene).collect(), "every scene needs its end here");
    for End { scene, group, screen, shows, holds } in ENDS {
        let scenario = format!("{scene}@end").parse().expect("a scenario");
        let view = Watched::new(Options { scenario, ..Options::default() }).look(0);
        let shot = Shot { screen: screen.parse().ok(), timeline: None, size: (140, 50), look: look() };
        let text = words(&picture::shoot(vec![view.clone()], &shot).expect("a picture"));
        for words in shows {
            assert!(text.contains(words), "{scene}: no {words} in {text}");
        }
        let outcome =
            Outcome { samples: None, view, taken_at: SystemTime::UNIX_EPOCH.into(), complete: true, gone: Vec::new() };
        let report = json_report(&outcome, false);
        let groups = report["groups"].as_array().into_iter().flatten();
        let found = groups.into_iter().find(|found| found["group"] == group).expect("the group");
        assert!(holds(found), "{scene}: {found:#}");
    }
}

#[test]
#[ignore = "long: plays whole scenes"]
fn a_job_that_commits_regularly_is_never_stopped_while_its_rhythm_is_learned() {
    let (mut monitor, started) = (Monitor::new(Preferences::default()).with_packed_groups(), Wall(1_700_000_000_000));
    monitor.fold(Frames::hello(started));
    let mut verdicts = Vec::new();
    for frame in Frames::new(Options { started, ..Options::default() }).history().flatten() {
        monitor.fold(frame);
        let view = monitor.view().unpacked();
        verdicts.extend(view.groups.iter().find(|group| group.id.raw() == "mirror").map(|it| it.judgement.verdict));
    }
    // The job is no member, so its first poll cannot show that it runs. The second has its first commit.
    assert!(verdicts.contains(&Verdict::Ok) && !verdicts[1..].contains(&Verdict::Stopped), "{verdicts:?}");
}

/// What the tour says in the order of its scenes, and what the screen shows at the same time.
const HIGHLIGHTS: [(&str, &str); 11] = [
    ("billing is worst", "lag-balanced"),
    ("checkout was scaled", "2 of 8 members idle: 8 members, only 6"),
    ("fraud-check rebalances", " rebalances in 5m"),
    ("orders gets two more", "grew from 6 to 8 partitions"),
    ("A broker came back", "from rack c to rack d"),
    ("inventory-sync moves", "changed from classic to consumer"),
    ("A member of shipping", "probably crashed"),
    ("reports is so far behind", "deletes unread records"),
    ("ledger-export is not slow", "open txn"),
    ("payroll is UNKNOWN", "Needs DESCRIBE on topic salaries"),
    ("That was the tour", "Load if lag-balanced"),
];

/// The same at 80x24.
const SMALL_HIGHLIGHTS: [(&str, &str); 6] = [
    ("orders gets two more", "grew from 6 to 8 partitions"),
    ("A broker came back", "from rack c to rack d"),
    ("billing is worst", "lag-balanced"),
    ("checkout was scaled", "IDLE"),
    ("fraud-check rebalances", " rebalances in 5m"),
    ("That was the tour", "Load if lag-balanced"),
];

#[test]
#[ignore = "long: plays whole scenes"]
fn each_caption_of_the_tour_fits_its_screen_in_every_second() {
    let mut watched = Watched::new(Options { captions: true, ..Options::default() });
    let mut states = [(120, 40), (80, 24)].map(|size| State::new(look(), Name::new("demo"), 2000, size));
    let mut missing = [HIGHLIGHTS.to_vec(), SMALL_HIGHLIGHTS.to_vec()];
    let mut contradicted = Vec::new();
    for second in 0..=125 {
        let view = watched.look(second);
        for ((state, missing), all) in states.iter_mut().zip(&mut missing).zip([&HIGHLIGHTS[..], &SMALL_HIGHLIGHTS]) {
            update(state, Action::View(Box::new(view.clone())), Duration::from_secs(second));
            let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width: state.size.0, height: state.size.1 });
            draw(state, &mut buffer);
            let screen = picture::plain(&buffer);
            missing.retain(|(says, _)| !screen.contains(says));
            assert!(!(screen.contains("A broker came back") && screen.contains("is down")), "{second} s: {screen}");
            assert!(!screen.contains("Do    Wait") && !screen.contains("Cause unknown"), "{second} s: {screen}");
            let unproven = all.iter().filter(|(says, shows)| screen.contains(says) && !screen.contains(shows));
            contradicted.extend(unproven.map(|(says, _)| (second, state.size, *says)));
        }
    }
    assert!(contradicted.is_empty(), "{contradicted:?}");
    assert!(missing.iter().all(Vec::is_empty), "{missing:?}");
    assert_eq!(HIGHLIGHTS.len(), Scenario::all().count() - 2, "each scene but broker and headroom, and the end");
}

#[test]
fn scenarios_are_listed_and_chosen() {
    let list = run(&mut command(&["demo", "--list"]));
    assert_eq!(list.code, Some(0), "{list:?}");
    assert!(Scenario::all().all(|(name, _, about)| list.out.contains(name) && list.out.contains(about)), "{list:?}");
    let unknown = run(&mut command(&["snapshot", "--demo", "--scenario", "rain"]));
    assert!(unknown.code == Some(2) && unknown.err.contains("there are tour, skew"), "{unknown:?}");
    let alone = run(&mut command(&["snapshot", "--scenario", "skew"]));
    assert!(alone.code == Some(2) && alone.err.contains("--demo"), "{alone:?}");
}

#[test]
#[ignore = "long: plays whole scenes"]
fn the_selection_counts_in_the_demo() {
    let names = |args: &[&str]| {
        let report = run(command(&["snapshot", "--demo", "--format", "json"]).args(args)).json();
        let groups = report["groups"].as_array().into_iter().flatten();
        groups.filter_map(|group| group["group"].as_str().map(str::to_owned)).collect::<BTreeSet<_>>()
    };
    assert_eq!(names(&["-g", "billing", "-g", "check*"]), BTreeSet::from(["billing".into(), "checkout".into()]));
    assert!(!names(&["--exclude-group", "billing"]).contains("billing"));
    let hash = run(&mut command(&["hash", "--demo", "-g", "orders-enrich"]));
    assert!(hash.code == Some(0) && hash.out.contains("orders") && !hash.out.contains("payments"), "{hash:?}");
    let plan = run(&mut command(&["plan", "--demo", "-g", "billing", "--observe", "0s"]));
    assert!(plan.code == Some(0) && plan.out.contains("lag-balanced"), "{plan:?}");
}

#[test]
fn collect_writes_the_frames_of_the_demo() {
    let mut command = command(&["collect", "--demo", "-g", "billing"]);
    let mut collector = Running::start(command.stdout(Stdio::piped()));
    let mut out = collector.stdout.take().expect("a pipe");
    let mut frames = vec![0; 4096];
    out.read_exact(&mut frames).expect("frames");
    let has = |word: &[u8]| frames.windows(word.len()).any(|found| found == word);
    assert!(has(b"simulated") && has(b"billing") && !has(b"orders-enrich"));
    drop(out);
    assert!(collector.wait().expect("an end").success());
}

#[test]
fn loss_leads_the_reason_and_the_advice() {
    let said = |name: &str| run(&mut command(&[name, "--demo", "--scenario", "retention@10s", "-g", "reports"])).out;
    let (check, snapshot) = (said("check"), said("snapshot"));
    assert!(check.contains(", retention deletes unread records in about"), "{check}");
    let advice = snapshot.lines().find(|line| line.starts_with("advice"));
    assert!(advice.is_some_and(|line| line.contains("Raise retention.bytes")), "{snapshot}");
}
