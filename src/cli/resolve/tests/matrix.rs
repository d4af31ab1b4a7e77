//! Every setting, in every command that uses it, from a flag, a variable, the file and a profile.

use super::*;
use crate::cli::sources::{Polling, launch};
use crate::input::source::member_names::NameSource;
use crate::model::frame::order;

// A command line for each command. The empty one is the dashboard.
const SCREENS: &[&str] = &["", "config show", "demo", "replay f"];
const LIVE_SCREENS: &[&str] = &["", "config show"];
const REPORTS: &[&str] = &["snapshot", "report", "check", "events"];
const REPORTS_OF_FILES: &[&str] = &["snapshot f", "report f", "check f", "events f"];
const STREAMS: &[&str] = &["record -o f", "collect", "exporter"];
const PLAN: &[&str] = &["plan -g g"];
const HASH: &[&str] = &["hash -g g"];
const DOCTOR: &[&str] = &["doctor"];

type Commands = &'static [&'static [&'static str]];
const CONNECT: Commands = &[LIVE_SCREENS, REPORTS, STREAMS, PLAN, HASH, DOCTOR];
const READ_LOG: Commands = &[LIVE_SCREENS, REPORTS, STREAMS, PLAN, HASH];
const READ_LAG: Commands = &[LIVE_SCREENS, REPORTS, STREAMS, PLAN];
const SELECT: Commands = &[LIVE_SCREENS, REPORTS, STREAMS, DOCTOR];
const POLL: Commands = &[LIVE_SCREENS, REPORTS, STREAMS];
const JUDGE: Commands = &[&["exporter"], SCREENS, REPORTS, REPORTS_OF_FILES];
const JUDGE_OR_PLAN: Commands = &[&["exporter"], SCREENS, REPORTS, REPORTS_OF_FILES, PLAN];

/// A key, a value, another value, the commands that use it, and whether the first value is in effect.
type Case = (&'static str, &'static str, &'static str, Commands, fn(&Settings) -> bool);

/// What the collector is ordered to do.
fn orders(settings: &Settings) -> order::Settings {
    launch(settings, &Connection::without_prompts(&settings.cluster).unwrap(), Polling::default()).unwrap().settings
}

fn has_property(settings: &Settings, key: &str, value: &str) -> bool {
    orders(settings).properties.get(key).is_some_and(|found| found == value)
}

const CASES: &[Case] = &[
    ("bootstrap-server", "a:1", "b:1", CONNECT, |s| has_property(s, "bootstrap.servers", "a:1")),
    ("broker-map", "a:1=b:2", "c:1=d:2", CONNECT, |s| has_property(s, "lagtop.broker.map", "a:1=b:2")),
    ("kafka-client", "librdkafka", "auto", CONNECT, |s| has_property(s, "lagtop.client", "librdkafka")),
    ("member-names", "dns", "/a", CONNECT, |s| matches!(s.cluster.member_names, Some(NameSource::Dns))),
    ("groups", "a", "b", SELECT, |s| orders(s).groups == ["a"]),
    ("exclude-groups", "a", "b", SELECT, |s| orders(s).exclude_groups == ["a"]),
    ("topics", "a", "b", POLL, |s| orders(s).topics == ["a"]),
    ("interval", "7s", "2s", &[LIVE_SCREENS, REPORTS, STREAMS, &["demo"]], |s| s.interval().as_secs() == 7),
    ("coordinator-log", "off", "auto", READ_LOG, |s| orders(s).log == LogMode::Off),
    ("log-history", "all", "6h", READ_LOG, |s| orders(s).history == History::All),
    ("history", "off", "auto", READ_LAG, |s| orders(s).past == PastMode::Off),
    ("isolation", "read_committed", "read_uncommitted", READ_LAG, |s| orders(s).isolation == Isolation::ReadCommitted),
    ("assume-reset", "earliest", "latest", &[SCREENS, REPORTS, REPORTS_OF_FILES, PLAN], |s| {
        s.preferences.reset == Reset::Earliest
    }),
    ("storm", "3/1m", "5/5m", JUDGE_OR_PLAN, |s| s.preferences.storm == "3/1m".parse().unwrap()),
    ("plan-assignor", "range", "sticky", JUDGE, |s| s.preferences.assignor == Assignor::Range),
    ("thresholds.lag", "10k", "5", JUDGE, |s| s.preferences.thresholds.lag == Some(10_000)),
    ("thresholds.time-lag", "7s", "1m", JUDGE, |s| s.preferences.thresholds.time_lag.as_secs() == 7),
    ("keep", "2m", "1h", JUDGE, |s| s.preferences.keep.as_secs() == 120),
    ("state", "/a", "/b", &[LIVE_SCREENS, REPORTS, &["exporter"], PLAN], |s| s.state.as_deref() == Some("/a".as_ref())),
    ("advice", "false", "true", JUDGE, |s| !s.preferences.advice),
    ("drain-within", "7s", "30m", JUDGE_OR_PLAN, |s| s.preferences.drain_within.as_secs() == 7),
    ("theme", "mono", "light", &[SCREENS], |s| s.screen.theme.as_deref() == Some("mono")),
    ("color", "always", "auto", &[SCREENS], |s| s.screen.color == ColourWish::Always),
    ("profile-color", "red", "green", &[SCREENS], |s| s.screen.profile_color == Some(ratatui::style::Color::Red)),
    ("ascii", "true", "false", &[SCREENS], |s| s.screen.ascii),
    ("mouse", "true", "false", &[SCREENS], |s| s.screen.mouse),
    ("bell", "true", "false", &[SCREENS], |s| s.screen.bell),
    ("utc", "true", "false", &[SCREENS, REPORTS, REPORTS_OF_FILES, &["plan f -g g"]], |s| s.screen.utc),
    ("keep-frames", "7s", "1h", &[LIVE_SCREENS, &["demo"]], |s| s.recording.keep_frames.as_secs() == 7),
];

#[test]
#[ignore = "long: tries every setting in every layer"]
fn each_layer_sets_each_setting_and_overrides_those_below() {
    assert!(KEYS.iter().all(|key| CASES.iter().any(|case| case.0 == key.name)), "a key has no case");
    for &(name, value, other, commands, holds) in CASES {
        let (flag, kind) =
            KEYS.iter().find(|key| key.name == name).map_or((name, Kind::Text), |key| (key.flag, key.kind));
        let line = |value: Option<&str>| match (value, kind) {
            (None, _) => String::new(),
            (Some(value), Kind::List) => format!("{name} = ['{value}']"),
            (Some(value), Kind::Switch) => format!("{name} = {value}"),
            (Some(value), _) => format!("{name} = '{value}'"),
        };
        let (set, overridden) = (Some(value), Some(other));
        for command in commands.concat() {
            for layers @ [typed, variable, profile, file] in [
                [None; 4],
                [None, None, None, set],
                [None, None, set, overridden],
                [None, set, overridden, None],
                [None, overridden, None, set],
                [set, overridden, None, overridden],
                [overridden, set, None, set],
            ] {
                let words = format!("-P p {} {command}", typed.map_or_default(|value| format!("--{flag}={value}")));
                let words: Vec<&str> = words.split_whitespace().collect();
                let text = format!("{}\n[profile.p]\n{}", line(file), line(profile));
                let mut args =
                    over(&text, &words, &[(&environment::variable_name(flag), variable.unwrap_or_default())]);
                let expected = layers.into_iter().flatten().next() == set;
                assert_eq!(
                    holds(&Settings::of(&mut args).unwrap()),
                    expected,
                    "{name} in `lagtop {command}`: {layers:?}"
                );
            }
        }
    }
}
