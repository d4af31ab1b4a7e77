mod matrix;

use std::time::Duration;

use super::*;
use crate::assign::Assignor;
use crate::cli::args::{Cluster, Demo};
use crate::cli::connection::Connection;
use crate::cli::settings::Settings;
use crate::diagnosis::evidence::{Reset, Thresholds};
use crate::model::Name;
use crate::model::frame::order::{History, Isolation, LogMode, PastMode};
use crate::output::tui::ColourWish;

const ALL: &str = r#"
bootstrap-server = "file:1"
groups = ["f*"]
exclude-groups = ["f-x"]
topics = ["ft"]
interval = "7s"
coordinator-log = "off"
log-history = "all"
history = "off"
isolation = "read_committed"
assume-reset = "earliest"
storm = "3/1m"
plan-assignor = "range"
theme = "mono"
color = "always"
ascii = true
mouse = true
utc = true
keep = "2h"
advice = false
drain-within = "2h"

[properties]
client.id = "file"
socket.timeout.ms = 1000
socket.keepalive.enable = true
"ssl.ca.location" = "/ca.pem"

[thresholds]
lag = 10
time-lag = "5m"
abandoned-after = "20m"

[[thresholds.group]]
match = "b*"
lag = 1000

[[thresholds.group]]
match = "billing"
time-lag = "2s"
assume-reset = "none"
"#;

fn over(file: &str, words: &[&str], variables: &[(&str, &str)]) -> Args {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("config.toml");
    std::fs::write(&path, file).unwrap();
    let words = [&["lagtop"], words].concat().into_iter().map(OsString::from);
    let environment = move |name: &str| match name {
        "LAGTOP_CONFIG" => Some(path.clone().into()),
        _ => variables.iter().find(|(known, _)| *known == name).map(|(_, value)| value.into()),
    };
    resolve(words.collect(), &environment).unwrap()
}

fn options(file: &str, words: &[&str], variables: &[(&str, &str)]) -> Settings {
    Settings::of(&mut over(file, words, variables)).unwrap()
}

fn cluster(file: &str, words: &[&str], variables: &[(&str, &str)]) -> Cluster {
    over(file, words, variables).dashboard.cluster
}

fn servers(cluster: &Cluster) -> String {
    Connection::of(cluster).unwrap().expose_properties()["bootstrap.servers"].clone()
}

#[test]
fn the_file_is_over_the_defaults() {
    let plain = options("", &[], &[]);
    assert_eq!(
        (plain.watch.interval, plain.preferences.keep),
        (Some(Duration::from_secs(2)), crate::diagnosis::monitor::Preferences::default().keep)
    );
    let none = plain.preferences;
    assert_eq!(none.thresholds, Thresholds::default());

    let said = options(ALL, &[], &[]);
    assert_eq!(servers(&cluster(ALL, &[], &[])), "file:1");
    assert_eq!((said.watch.groups, said.watch.exclude_groups), (vec!["f*".to_owned()], vec!["f-x".to_owned()]));
    assert_eq!((said.watch.topics, said.watch.interval), (vec!["ft".to_owned()], Some(Duration::from_secs(7))));
    assert_eq!((said.watch.coordinator_log, said.watch.log_history), (LogMode::Off, Some(History::All)));
    assert_eq!((said.watch.past, said.watch.isolation), (PastMode::Off, Isolation::ReadCommitted));
    let planning = said.watch.planning;
    assert_eq!((planning.assume_reset, planning.plan_assignor), (Reset::Earliest, Assignor::Range));
    assert_eq!(planning.storm, "3/1m".parse().unwrap());
    assert_eq!((said.screen.theme.as_deref(), said.screen.mouse, said.screen.utc), (Some("mono"), true, true));
    assert_eq!((said.screen.color, said.screen.ascii), (ColourWish::Always, true));
    let preferences = said.preferences;
    assert_eq!((preferences.keep.as_secs(), preferences.drain_within.as_secs()), (7200, 7200));
    assert_eq!((none.advice, preferences.advice), (true, false));
    let of = |group: &str| {
        let Thresholds { lag, time_lag, abandoned_after } = said.rules.settings_for_group(&Name::new(group)).thresholds;
        (lag, time_lag.as_secs(), abandoned_after.as_secs())
    };
    assert_eq!(of("other"), (Some(10), 300, 1200));
    assert_eq!((of("b"), of("billing")), ((Some(1000), 300, 1200), (Some(1000), 2, 1200)));
}

#[test]
fn flags_are_over_the_file() {
    let words = "-b flag:1 -g g --exclude-group x -t t -i 3s --coordinator-log require --log-history 1h --history auto --isolation read_uncommitted \
             --assume-reset latest --storm 9/9m --plan-assignor sticky --theme default --mouse=false --utc=false --keep 3h --lag 4 \
             --time-lag 5s --advice=true --drain-within 5m";
    let words: Vec<&str> = words.split_whitespace().collect();
    let typed = options(ALL, &words, &[]);
    assert_eq!(servers(&cluster(ALL, &words, &[])), "flag:1");
    assert_eq!((typed.watch.groups, typed.watch.exclude_groups), (vec!["g".to_owned()], vec!["x".to_owned()]));
    assert_eq!((typed.watch.topics, typed.watch.interval), (vec!["t".to_owned()], Some(Duration::from_secs(3))));
    assert_eq!((typed.watch.past, typed.watch.isolation), (PastMode::Auto, Isolation::ReadUncommitted));
    let log = (typed.watch.coordinator_log, typed.watch.log_history);
    assert_eq!(log, (LogMode::Require, Some(History::Last(3_600_000))));
    let planning = typed.watch.planning;
    assert_eq!((planning.assume_reset, planning.plan_assignor), (Reset::Latest, Assignor::Sticky));
    assert_eq!(planning.storm, "9/9m".parse().unwrap());
    assert_eq!((typed.screen.theme.as_deref(), typed.screen.mouse, typed.screen.utc), (Some("default"), false, false));
    let preferences = typed.preferences;
    let expected =
        Thresholds { lag: Some(4), time_lag: Duration::from_secs(5), abandoned_after: Duration::from_mins(20) };
    assert_eq!(
        (preferences.keep.as_secs(), typed.rules.settings_for_group(&Name::new("o")).thresholds),
        (10800, expected)
    );
    // The typed threshold is for all groups. The file's thresholds for some groups still apply to those.
    assert_eq!(typed.rules.settings_for_group(&Name::new("b")).thresholds.lag, Some(1000));
    // A typed value wins even if it is the same as the default.
    assert_eq!(options(ALL, &["-i", "2s"], &[]).watch.interval, Some(Duration::from_secs(2)));
}

#[test]
fn the_environment_is_between_them() {
    const SERVER: &[(&str, &str)] = &[("LAGTOP_BOOTSTRAP_SERVER", "variable:1"), ("NO_COLOR", "1")];
    const EMPTY: &[(&str, &str)] = &[("LAGTOP_BOOTSTRAP_SERVER", ""), ("NO_COLOR", "")];
    let of = |words: &[&str]| servers(&cluster(ALL, words, SERVER));
    assert_eq!(of(&[]), "variable:1");
    assert_eq!((of(&["-b", "flag:1"]), of(&["-X", "bootstrap.servers=flag:1"])), ("flag:1".into(), "flag:1".into()));
    let theme = |words: &[&str]| options(ALL, words, SERVER).screen.theme;
    assert_eq!((theme(&[]), theme(&["--theme", "default"]).as_deref()), (None, Some("default")));
    assert_eq!(servers(&cluster(ALL, &[], EMPTY)), "file:1", "an empty one is none");
    assert_eq!(options(ALL, &[], EMPTY).screen.theme.as_deref(), Some("mono"));
}

#[test]
fn properties_of_the_file_stand_beside_those_that_were_typed() {
    let properties = |words: &[&str]| {
        Connection::of(&cluster(ALL, words, &[])).unwrap().expose_properties().into_iter().collect::<Vec<_>>()
    };
    let of = |own: &[(&str, &str)]| -> Vec<(String, String)> {
        let more = [("socket.keepalive.enable", "true"), ("socket.timeout.ms", "1000"), ("ssl.ca.location", "/ca.pem")];
        own.iter().chain(&more).map(|(key, value)| ((*key).to_owned(), (*value).to_owned())).collect()
    };
    assert_eq!(properties(&[]), of(&[("bootstrap.servers", "file:1"), ("client.id", "file")]));
    let typed = properties(&["-X", "client.id=typed", "-X", "bootstrap.servers=typed:1"]);
    assert_eq!(typed, of(&[("bootstrap.servers", "typed:1"), ("client.id", "typed")]));
}

#[test]
fn each_command_takes_what_it_has_a_flag_for() {
    let command = |words: &[&str]| over(ALL, words, &[]).command.unwrap();
    let Command::Snapshot(snapshot) = command(&["snapshot"]) else { panic!() };
    assert_eq!((snapshot.watch.groups.len(), snapshot.judging.lag), (1, Some(10)));
    let Command::Snapshot(demo) = command(&["snapshot", "--demo", "-t", "t"]) else { panic!() };
    assert_eq!((demo.watch.groups.len(), demo.watch.topics.len(), demo.judging.lag), (0, 1, Some(10)));
    let Command::Demo(Demo { options: demo, .. }) = command(&["demo"]) else { panic!() };
    assert_eq!((demo.watch.interval, demo.screen.mouse), (Some(Duration::from_secs(7)), true));
    assert_eq!((demo.judging.lag, demo.watch.planning.plan_assignor), (Some(10), Assignor::Range));
    let words = ["--utc", "--theme", "light", "demo", "--lag", "7"];
    let Command::Demo(Demo { options: demo, .. }) = command(&words) else { panic!() };
    assert_eq!((demo.screen.theme.as_deref(), demo.judging.lag), (Some("light"), Some(7)));
    let Command::Replay(replay) = command(&["replay", "-"]) else { panic!() };
    assert_eq!((replay.judging.keep.as_secs(), replay.screen.theme.as_deref()), (7200, Some("mono")));
    let Command::Plan(plan) = command(&["plan", "-g", "g"]) else { panic!() };
    assert_eq!((&*servers(&plan.cluster), plan.preferences.reset), ("file:1", Reset::Earliest));
    let reset_by_rule =
        |words: &[&str]| options(ALL, words, &[]).rules.settings_for_group(&"billing".into()).auto_offset_reset;
    let typed = ["plan", "-g", "billing", "--assume-reset", "latest"];
    assert_eq!((reset_by_rule(&["plan", "-g", "g"]), reset_by_rule(&typed)), (Some(Reset::None), None));
    let Command::Plan(typed) = command(&typed) else { panic!() };
    assert_eq!(typed.preferences.reset, Reset::Latest);
    assert_eq!(plan.assignor, Assignor::default(), "what is asked for is not what stands on the screen");
    let Command::Hash(hash) = command(&["hash", "-t", "t"]) else { panic!() };
    assert_eq!((&*servers(&hash.cluster), hash.topics.len()), ("file:1", 1));
    let Command::Collect(collect) = command(&["collect"]) else { panic!() };
    assert_eq!((collect.watch.groups.len(), &*servers(&collect.cluster)), (1, "file:1"));
    // The orders have all settings, so even a broken file does not matter.
    let Some(Command::Collect(child)) = over("nonsense", &["collect", "--orders"], &[]).command else { panic!() };
    assert!(child.cluster.below.is_empty());
}

#[test]
fn variables_yield_to_conflicting_flags_and_supply_required_ones() {
    let settings = |words: &[&str], variables| Settings::of(&mut over("", words, variables)).unwrap();
    let demo = &[("LAGTOP_DEMO", "true"), ("LAGTOP_SEED", "7"), ("LAGTOP_GROUP", "a* 'b c'")][..];
    let simulated = settings(&["snapshot"], demo);
    assert_eq!((simulated.simulation.unwrap().seed, simulated.watch.groups), (7, vec!["a*".into(), "b c".into()]));
    assert!(settings(&["snapshot", "-b", "x:1"], &demo[..1]).simulation.is_none());
    assert!(settings(&["collect", "--orders"], demo).watch.groups.is_empty());
    assert_eq!(settings(&["plan"], &[("LAGTOP_GROUP", "g")]).watch.groups, ["g"]);
    let Some(Command::Record(record)) = over("", &["record", "--demo"], &[("LAGTOP_OUTPUT", "f")]).command else {
        panic!()
    };
    assert_eq!(record.output.as_os_str(), "f");
}

#[test]
fn months_get_a_warning_wherever_they_stand() {
    let warnings =
        |file, words: &[&str], variables: &[(&str, &str)]| over(file, words, variables).provenance.warnings.concat();
    let expected = "M means months; for minutes, write 5m";
    assert_eq!(warnings("", &["--time-lag", "5M"], &[]), format!("--time-lag: {expected}"));
    assert_eq!(warnings("", &[], &[("LAGTOP_INTERVAL", "5M")]), format!("LAGTOP_INTERVAL: {expected}"));
    for file in ["thresholds.time-lag = '5M'", "[[thresholds.group]]\nmatch = 'a'\ntime-lag = '5M'"] {
        assert!(warnings(file, &[], &[]).ends_with(&format!("line 1: {expected}")), "{file}");
    }
    assert_eq!(warnings("", &["--time-lag", "5m", "--lag", "5M", "--log-history", "1month"], &[]), "");
}
