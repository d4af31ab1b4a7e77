//! The tables of the configuration file that no flag stands for: thresholds of some groups, keys, columns and actions.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use globset::Glob;
use serde::de::{self, Deserialize, Deserializer, SeqAccess, Visitor};

use super::keys::parse_choice;
use crate::assign::program::Program;
use crate::cli::parse;
use crate::diagnosis::evidence::limits::rule_book::{GroupRule, Ownership};
use crate::diagnosis::evidence::{self, Reset};
use crate::input::collector;
use crate::model::Name;
use crate::model::name::safe;
use crate::output::tui::{self, Keymap, UserAction};

#[derive(Debug, Default, serde::Deserialize)]
#[serde(default)]
pub(in crate::cli) struct Tables {
    pub thresholds: Thresholds,
    #[serde(deserialize_with = "keys")]
    pub keys: Option<Keymap>,
    #[serde(deserialize_with = "columns")]
    pub columns: Option<tui::Columns>,
    #[serde(rename = "action", deserialize_with = "actions")]
    pub actions: Vec<UserAction>,
}

impl Tables {
    pub(super) const NAMES: [&str; 4] = ["thresholds", "keys", "columns", "action"];

    /// A profile's tables over those of the rest of the file.
    pub(super) fn over(self, below: Self) -> Self {
        let (own, rest) = (self.thresholds, below.thresholds);
        let thresholds = Thresholds {
            lag: own.lag.or(rest.lag),
            time_lag: own.time_lag.or(rest.time_lag),
            abandoned_after: own.abandoned_after.or(rest.abandoned_after),
            // The last one that matches decides.
            groups: [rest.groups, own.groups].concat(),
        };
        let mut actions = below.actions;
        actions.retain(|general| self.actions.iter().all(|own| own.name != general.name));
        actions.extend(self.actions);
        Self { thresholds, keys: self.keys.or(below.keys), columns: self.columns.or(below.columns), actions }
    }
}

/// The thresholds above which a group lags.
#[derive(Debug, Default, serde::Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "kebab-case", expecting = "a table: [thresholds]")]
pub(in crate::cli) struct Thresholds {
    #[serde(deserialize_with = "records")]
    pub lag: Option<u64>,
    #[serde(deserialize_with = "longer_than")]
    pub time_lag: Option<Duration>,
    #[serde(deserialize_with = "longer_than")]
    pub abandoned_after: Option<Duration>,
    #[serde(rename = "group", deserialize_with = "of_groups")]
    groups: Vec<OfGroups>,
}

/// Thresholds for the groups that match a glob.
#[derive(Debug, Clone, serde::Deserialize)]
#[serde(deny_unknown_fields, rename_all = "kebab-case", expecting = "a table: [[thresholds.group]]")]
struct OfGroups {
    #[serde(rename = "match", deserialize_with = "glob")]
    groups: Glob,
    #[serde(default, deserialize_with = "records")]
    lag: Option<u64>,
    #[serde(default, deserialize_with = "longer_than")]
    time_lag: Option<Duration>,
    #[serde(default, deserialize_with = "longer_than")]
    abandoned_after: Option<Duration>,
    #[serde(default, deserialize_with = "choice")]
    assume_reset: Option<Reset>,
    #[serde(default, deserialize_with = "client")]
    assume_client: Option<&'static Program>,
    #[serde(default, deserialize_with = "longer_than")]
    max_silence: Option<Duration>,
    #[serde(default, deserialize_with = "words")]
    owner: Option<Name>,
    #[serde(default, deserialize_with = "words")]
    runbook: Option<Name>,
}

impl OfGroups {
    fn sets_a_key(&self) -> bool {
        [self.time_lag, self.abandoned_after, self.max_silence].iter().any(Option::is_some)
            || self.lag.is_some()
            || self.assume_reset.is_some()
            || self.assume_client.is_some()
            || self.owner.is_some()
            || self.runbook.is_some()
    }
}

impl Thresholds {
    /// The thresholds of the groups for which no rule sets others.
    pub(in crate::cli) fn general(&self) -> evidence::Thresholds {
        let default = evidence::Thresholds::default();
        evidence::Thresholds {
            lag: self.lag.or(default.lag),
            time_lag: self.time_lag.unwrap_or(default.time_lag),
            abandoned_after: self.abandoned_after.unwrap_or(default.abandoned_after),
        }
    }

    pub(in crate::cli) fn into_group_rules(self) -> Vec<GroupRule> {
        let rule = |of: OfGroups| GroupRule {
            max_lag_records: of.lag,
            max_time_lag: of.time_lag,
            abandoned_after: of.abandoned_after,
            max_time_without_new_records: of.max_silence,
            auto_offset_reset: of.assume_reset,
            program: of.assume_client,
            ownership: Ownership { owner: of.owner, runbook: of.runbook },
            ..GroupRule::without_settings(of.groups)
        };
        self.groups.into_iter().map(rule).collect()
    }
}

fn of_groups<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<OfGroups>, D::Error> {
    struct List;

    impl<'de> Visitor<'de> for List {
        type Value = Vec<OfGroups>;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("tables, each headed [[thresholds.group]]")
        }

        fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Self::Value, A::Error> {
            let mut tables = Vec::new();
            while let Some(of) = list.next_element::<OfGroups>()? {
                if !of.sets_a_key() {
                    let glob = safe(of.groups.glob()).into_owned();
                    let cause = "has no threshold: write lag, time-lag, abandoned-after, max-silence, assume-reset, \
                                 assume-client, owner or runbook";
                    return Err(de::Error::custom(format!("match \"{glob}\" {cause}")));
                }
                tables.push(of);
            }
            Ok(tables)
        }
    }

    from.deserialize_any(List)
}

/// A parser for a text, and what an error says to write instead of other types.
struct Text<F> {
    parse: F,
    expected: &'static str,
}

impl<T, F: FnOnce(&str) -> Result<T, String>> Visitor<'_> for Text<F> {
    type Value = T;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.expected)
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<T, E> {
        (self.parse)(text).map_err(E::custom)
    }
}

fn text<'de, D: Deserializer<'de>, T>(
    from: D,
    expected: &'static str,
    parse: impl FnOnce(&str) -> Result<T, String>,
) -> Result<Option<T>, D::Error> {
    from.deserialize_any(Text { parse, expected }).map(Some)
}

fn longer_than<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Duration>, D::Error> {
    text(from, "a time such as \"5m\"", parse::longer_than)
}

fn choice<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Reset>, D::Error> {
    text(from, "a text in quotes", parse_choice)
}

fn client<'de, D: Deserializer<'de>>(from: D) -> Result<Option<&'static Program>, D::Error> {
    text(from, "a client such as \"sarama\"", |name| {
        name.parse::<&'static Program>().map_err(|error| error.to_string())
    })
}

/// Key bindings, such as `filter = "f"`, `detail = ["i", "F3"]` or `pause = []`.
fn keys<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Keymap>, D::Error> {
    #[derive(serde::Deserialize)]
    #[serde(untagged, expecting = "a key such as \"f\", or a list of keys")]
    enum Keys {
        One(String),
        Some(Vec<String>),
    }

    let mut own = BTreeMap::new();
    for (command, keys) in BTreeMap::<String, Keys>::deserialize(from)? {
        let keys = match keys {
            Keys::One(key) => vec![key],
            Keys::Some(keys) => keys,
        };
        let keys = keys.iter().map(|key| key.parse()).collect::<Result<_, String>>();
        own.insert(command, keys.map_err(de::Error::custom)?);
    }
    Keymap::with(&own).map(Some).map_err(de::Error::custom)
}

fn actions<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<UserAction>, D::Error> {
    #[derive(serde::Deserialize)]
    #[serde(deny_unknown_fields, expecting = "a table: [[action]]")]
    struct Written {
        key: String,
        name: String,
        command: Words,
    }

    #[derive(serde::Deserialize)]
    #[serde(untagged, expecting = "write the command as a list, such as [\"kubectl\", \"logs\", \"{member}\"]")]
    enum Words {
        List(Vec<String>),
    }

    #[derive(serde::Deserialize)]
    #[serde(try_from = "Written")]
    struct Checked(UserAction);

    impl TryFrom<Written> for Checked {
        type Error = String;

        fn try_from(Written { key, name, command: Words::List(command) }: Written) -> Result<Self, String> {
            UserAction::new(key.parse()?, &name, &command).map(Self).map_err(|error| error.to_string())
        }
    }

    Ok(Vec::<Checked>::deserialize(from)?.into_iter().map(|action| action.0).collect())
}

/// The columns of tables, such as `groups = ["verdict", "group", "lag"]`.
fn columns<'de, D: Deserializer<'de>>(from: D) -> Result<Option<tui::Columns>, D::Error> {
    let own = BTreeMap::<String, Vec<String>>::deserialize(from)?;
    tui::Columns::with(&own).map(Some).map_err(de::Error::custom)
}

fn words<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Name>, D::Error> {
    // An empty label is no label to Prometheus, so the alert would lose its route.
    text(from, "a text in quotes", |words| match words.trim() {
        "" => Err("it is empty: write a text, or leave the key out".to_owned()),
        words => Ok(Name::new(words)),
    })
}

fn glob<'de, D: Deserializer<'de>>(from: D) -> Result<Glob, D::Error> {
    let parse = |glob: &str| collector::glob(glob).map_err(|error| error.to_string());
    from.deserialize_any(Text { parse, expected: "a glob such as \"billing*\"" })
}

fn records<'de, D: Deserializer<'de>>(from: D) -> Result<Option<u64>, D::Error> {
    struct Records;

    impl Visitor<'_> for Records {
        type Value = u64;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a number of records such as 10000")
        }

        fn visit_i64<E: de::Error>(self, count: i64) -> Result<u64, E> {
            u64::try_from(count).map_err(|_| E::invalid_value(de::Unexpected::Signed(count), &self))
        }

        fn visit_str<E: de::Error>(self, text: &str) -> Result<u64, E> {
            parse::records(text).map_err(E::custom)
        }

        fn visit_u64<E: de::Error>(self, count: u64) -> Result<u64, E> {
            Ok(count)
        }
    }

    from.deserialize_any(Records).map(Some)
}
