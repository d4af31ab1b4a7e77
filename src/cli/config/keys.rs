//! The keys of the configuration file that stand for flags. A key applies to every command that has its flag.

use std::fmt::Display;
use std::str::FromStr;

use clap::ValueEnum;

use crate::assign::Assignor;
use crate::cli::parse;
use crate::cli::property::KafkaClient;
use crate::diagnosis::evidence::Reset;
use crate::diagnosis::rebalances::Storm;
use crate::input::collector;
use crate::input::source::member_names::NameSource;
use crate::model::frame::order::{Isolation, LogMode, PastMode};
use crate::model::name::safe;
use crate::output::tui::{ColourWish, Depth, Theme};

pub(in crate::cli) struct Key {
    pub name: &'static str,
    pub flag: &'static str,
    pub kind: Kind,
    /// What an error says to write instead of a value of another type.
    pub(super) expected: &'static str,
    /// The flag's value parser.
    pub(super) check: Check,
    /// The key describes the user's own cluster, so it does not apply to a simulated or recorded one.
    pub live_only: bool,
}

type Check = fn(&str) -> Result<(), String>;

/// The TOML type of a key.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::cli) enum Kind {
    Text,
    /// A text, where `~/` is the home directory.
    Path,
    Switch,
    /// An integer or a text.
    Count,
    List,
}

const WORD: &str = "a text in quotes";
const TIME: &str = "a time such as \"5m\"";
const GLOBS: &str = "a list of globs such as [\"billing*\", \"orders-*\"]";

/// These two are merged with the other sources of a connection, and not turned into flags.
pub(super) const BOOTSTRAP_SERVER: Key =
    Key::new("bootstrap-server", "a text such as \"broker1:9092,broker2:9092\"", |text| {
        checked(parse::check_servers(text))
    });
pub(super) const COMMAND_CONFIG: Key = Key::new("command-config", "a path in quotes", |_| Ok(())).kind(Kind::Path);

pub(in crate::cli) const KEYS: &[Key] = &[
    Key::new("broker-map", "a list such as [\"kafka-0:9092=localhost:19092\"]", |text| {
        checked(parse::broker_mapping(text))
    })
    .kind(Kind::List)
    .live_only(),
    Key::new("kafka-client", WORD, choice::<KafkaClient>).live_only(),
    Key::new("member-names", "a file, \"command:COMMAND\" or \"dns\"", |text| checked(NameSource::from_str(text)))
        .kind(Kind::Path)
        .live_only(),
    Key::globs("groups", "group"),
    Key::globs("exclude-groups", "exclude-group"),
    Key::globs("topics", "topic"),
    Key::new("interval", "a time such as \"2s\"", |text| checked(parse::interval(text))),
    Key::new("coordinator-log", WORD, choice::<LogMode>).live_only(),
    Key::new("log-history", "a time such as \"6h\", or \"all\"", |text| checked(parse::history(text))),
    Key::new("history", WORD, choice::<PastMode>),
    Key::new("isolation", WORD, choice::<Isolation>).live_only(),
    Key::new("assume-reset", WORD, choice::<Reset>),
    Key::new("storm", "a text such as \"5/5m\"", |text| checked(Storm::from_str(text))),
    Key::new("plan-assignor", "an assignor such as \"lag-balanced\"", |text| checked(Assignor::from_str(text))),
    Key::new("thresholds.lag", "a number of records such as 10000", |text| checked(parse::records(text)))
        .kind(Kind::Count)
        .flag("lag"),
    Key::new("thresholds.time-lag", TIME, |text| checked(parse::longer_than(text))).flag("time-lag"),
    Key::new("keep", TIME, |text| checked(parse::keep(text))),
    Key::new("state", "a path in quotes", |_| Ok(())).kind(Kind::Path).live_only(),
    Key::switch("advice"),
    Key::new("drain-within", TIME, |text| checked(parse::longer_than(text))),
    Key::new("theme", "a theme such as \"mono\"", |text| checked(Theme::load(text, Depth::None))).kind(Kind::Path),
    Key::new("color", WORD, choice::<ColourWish>),
    Key::new("profile-color", "a colour such as \"red\"", |text| checked(parse::colour(text))),
    Key::switch("ascii"),
    Key::switch("mouse"),
    Key::switch("bell"),
    Key::switch("utc"),
    Key::new("keep-frames", TIME, |text| checked(parse::wait(text))),
];

impl Key {
    const fn new(name: &'static str, expected: &'static str, check: Check) -> Self {
        Self { name, flag: name, kind: Kind::Text, expected, check, live_only: false }
    }

    const fn switch(name: &'static str) -> Self {
        Self::new(name, "true or false", |_| Ok(())).kind(Kind::Switch)
    }

    const fn globs(name: &'static str, flag: &'static str) -> Self {
        Self::new(name, GLOBS, |text| checked(collector::glob(text))).kind(Kind::List).flag(flag).live_only()
    }

    const fn kind(self, kind: Kind) -> Self {
        Self { kind, ..self }
    }

    const fn flag(self, flag: &'static str) -> Self {
        Self { flag, ..self }
    }

    const fn live_only(self) -> Self {
        Self { live_only: true, ..self }
    }
}

fn checked<T>(parsed: Result<T, impl Display>) -> Result<(), String> {
    parsed.map(drop).map_err(|error| error.to_string())
}

fn choice<T: ValueEnum>(word: &str) -> Result<(), String> {
    checked(parse_choice::<T>(word))
}

/// One of the words that a flag accepts.
pub(super) fn parse_choice<T: ValueEnum>(word: &str) -> Result<T, String> {
    let words = T::value_variants().iter().filter_map(ValueEnum::to_possible_value);
    let words: Vec<String> = words.map(|word| format!("\"{}\"", word.get_name())).collect();
    T::from_str(word, false).map_err(|_| format!("unknown word \"{}\": write {}", safe(word), words.join(" or ")))
}
