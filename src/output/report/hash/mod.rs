//! `lagtop hash`: topic hashes and group hashes (KIP-1101), from a cluster or from a file.

// The names are those of the JSON schema.
#![allow(clippy::struct_field_names)]

mod cost;
mod input;
mod what_if;

use std::sync::Arc;

use serde::Serialize;

use super::json::metadata::{self, Topic};
use super::{Format, Outcome};
use crate::diagnosis::monitor::metadata::{describe, readers};
use crate::diagnosis::view::TopicMetadata;
use crate::metadata::changes::Observation;
use crate::metadata::edit::Edit;
use crate::metadata::what_if::{EditError, Reader, foresee};
use crate::metadata::{has_hash, topic_hash};
use crate::model::{Name, Presence};
use crate::output::report::document::{Document, Part, Title};
use cost::Costs;
use what_if::WhatIf;

pub(super) use input::Input;
pub(super) use what_if::GroupRow;

/// The hashes to print, in the same form from a cluster and from a file.
#[derive(Debug, Serialize)]
pub(crate) struct Report {
    schema: u32,
    /// Everything that was asked for was read.
    complete: bool,
    topics: Vec<Topic>,
    groups: Vec<Group>,
    #[serde(skip_serializing_if = "Option::is_none")]
    what_if: Option<WhatIf>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cost: Option<Costs>,
    /// For `--input`.
    input: Input,
    /// The same, to answer questions.
    #[serde(skip)]
    facts: (Arc<Observation>, Vec<Reader>),
}

#[derive(Debug, Serialize)]
struct Group {
    group: Name,
    r#type: String,
    #[serde(flatten)]
    hash: Hash,
}

#[derive(Debug, Serialize)]
#[serde(untagged)]
enum Hash {
    Live(Box<metadata::Metadata>),
    File {
        /// `null` if it depends on something that is not known.
        computed_hash: Option<String>,
        /// Topics that go into the hash, and topics that do not exist.
        topics: Vec<Name>,
        missing: Vec<Name>,
    },
    Unused {
        state: &'static str,
    },
}

impl Report {
    /// The hashes for an input file with this text.
    pub(crate) fn of_file(text: &str) -> anyhow::Result<Self> {
        let (observation, readers) = Input::read(text)?.facts()?;
        let existing = observation.topics.iter().filter_map(|(name, state)| Some((name, state.as_ref()?)));
        let topics = existing.map(|(name, state)| {
            let hash = Some(topic_hash(&observation.brokers.input(name, state)));
            metadata::topic_row(&TopicMetadata { hash, ..describe(name, state, &observation.brokers) })
        });
        let topics: Vec<Topic> = topics.collect();
        let exists = |topic: &Name| observation.topics.get(topic).is_none_or(Option::is_some);
        let group = |reader: &Reader| {
            let (topics, missing) = reader.topics.iter().cloned().partition(exists);
            let computed_hash = observation.group_hash(&reader.topics).map(|hash| hash.to_string());
            let unused = has_hash(&reader.kind) == Some(false);
            Group {
                group: reader.group.clone(),
                r#type: super::json::kind(&reader.kind),
                hash: if unused {
                    Hash::Unused { state: "not_used" }
                } else {
                    Hash::File { computed_hash, topics, missing }
                },
            }
        };
        let groups = readers.iter().map(group).collect();
        Ok(Self::new(true, topics, groups, (Arc::new(observation), readers)))
    }

    /// The hashes from a cluster. `named` has the topics that the user asked for.
    pub(crate) fn of_cluster(outcome: &Outcome, named: &[Name]) -> Self {
        let view = &outcome.view;
        let topics: Vec<Topic> = view.topics.values().map(|topic| metadata::topic_row(topic)).collect();
        let read = |name: &Name| view.topics.get(name).is_some_and(|topic| topic.presence != Presence::Unknown);
        let groups = view.groups.iter().map(|group| {
            let row = metadata::row(&group.kind, &group.metadata, view);
            let kind = super::json::kind(&group.kind);
            let unused = Hash::Unused { state: group.metadata.state.name() };
            Group { group: group.id.clone(), r#type: kind, hash: row.map_or(unused, |row| Hash::Live(Box::new(row))) }
        });
        let complete = outcome.complete && named.iter().all(read);
        Self::new(complete, topics, groups.collect(), (Arc::clone(&view.observed), readers(view).collect()))
    }

    fn new(complete: bool, topics: Vec<Topic>, groups: Vec<Group>, facts: (Arc<Observation>, Vec<Reader>)) -> Self {
        let input = Input::of(&facts.0, &facts.1);
        Self { schema: super::json::SCHEMA, complete, topics, groups, what_if: None, cost: None, input, facts }
    }

    /// Adds what these changes would do to the groups.
    ///
    /// # Errors
    /// If a change makes no sense for these topics and brokers.
    pub(crate) fn ask(&mut self, edits: &[Edit]) -> Result<(), EditError> {
        let foresight = foresee(&self.facts.0, self.facts.1.iter().cloned(), edits)?;
        self.what_if = Some(WhatIf::of(edits, &foresight));
        Ok(())
    }

    /// Adds what it costs to notice changed metadata.
    pub(crate) fn add_cost(&mut self) {
        self.cost = Some(Costs::of(&self.facts.0, &self.facts.1));
    }

    /// Whether nothing was found.
    pub(crate) fn is_empty(&self) -> bool {
        self.topics.is_empty() && self.groups.is_empty()
    }

    pub(crate) fn print(&self, format: Format) -> anyhow::Result<String> {
        Ok(match format {
            Format::Json => crate::model::name::safe_json(&serde_json::to_string_pretty(self)?).into_owned() + "\n",
            Format::Table => {
                let answers = [self.what_if.as_ref().map(WhatIf::parts), self.cost.as_ref().map(Costs::parts)];
                let answers: Vec<Part> = answers.into_iter().flatten().flatten().collect();
                Document { parts: if answers.is_empty() { self.tables() } else { answers }, ..Document::default() }
                    .plain()
            }
        })
    }

    fn tables(&self) -> Vec<Part> {
        let mut tables = Vec::new();
        if !self.topics.is_empty() {
            let head = [
                Title::text("TOPIC"),
                Title::text("ID"),
                Title::figures("PARTITIONS"),
                Title::figures("HASH"),
                Title::text("HEX"),
                Title::text("RACKS"),
            ];
            let mut rows = Vec::new();
            for topic in &self.topics {
                let (hash, hex) = hash_cells(topic.hash.as_deref());
                rows.push([
                    topic.topic.to_string(),
                    topic.id.clone().unwrap_or_else(|| "-".to_owned()),
                    topic.partitions.to_string(),
                    hash,
                    hex,
                    racks(topic),
                ]);
            }
            tables.push(Part::table(head, rows));
        }
        if !self.groups.is_empty() {
            let head = [
                Title::text("GROUP"),
                Title::text("TYPE"),
                Title::figures("EPOCH"),
                Title::figures("COMPUTED"),
                Title::text("HEX"),
                Title::text("STORED"),
            ];
            let mut rows = Vec::new();
            for group in &self.groups {
                let (epoch, computed, stored) = match &group.hash {
                    Hash::Live(live) => (live.epoch(), live.computed_hash(), live.verdict()),
                    Hash::File { computed_hash, missing, .. } if missing.is_empty() => {
                        (None, computed_hash.as_deref(), "-".to_owned())
                    }
                    Hash::File { computed_hash, missing, .. } => {
                        let missing: Vec<String> = missing.iter().map(Name::to_string).collect();
                        (None, computed_hash.as_deref(), format!("- (no such topic: {})", missing.join(", ")))
                    }
                    Hash::Unused { .. } => (None, None, "no hash in this protocol".to_owned()),
                };
                let (computed, hex) = hash_cells(computed);
                rows.push([
                    group.group.to_string(),
                    Name::new(&group.r#type).to_string(),
                    epoch.map_or_else(|| "-".to_owned(), |epoch| epoch.to_string()),
                    computed,
                    hex,
                    stored,
                ]);
            }
            tables.push(Part::table(head, rows));
        }
        tables
    }
}

/// A hash as a signed decimal, as in records and in Java, and the same bits as hexadecimal.
fn hash_cells(hash: Option<&str>) -> (String, String) {
    let value: Option<i64> = hash.and_then(|hash| hash.parse().ok());
    value.map_or_else(|| ("-".to_owned(), "-".to_owned()), |hash| (hash.to_string(), format!("{hash:016x}")))
}

fn racks(topic: &Topic) -> String {
    if topic.presence == Presence::Gone {
        return "no such topic".to_owned();
    }
    let mut parts: Vec<String> = topic
        .racks
        .iter()
        .map(|(rack, count)| format!("{}:{count}", if rack.is_empty() { "(none)".into() } else { rack.safe() }))
        .collect();
    for (brokers, words) in [
        (&topic.last_seen_brokers, "as last seen"),
        (&topic.unknown_brokers, "never seen: unconfirmed"),
        (&topic.inferred_brokers, "by the stored hash"),
    ] {
        if !brokers.is_empty() {
            let brokers: Vec<String> = brokers.iter().map(i32::to_string).collect();
            parts.push(format!("(broker {} {words})", brokers.join(", ")));
        }
    }
    parts.join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE: &str = r#"{
        "topics": [
            {"name": "foo", "id": "01234567-89ab-cdef-fedc-ba9876543210",
             "partitions": [["rack1", "rack0"], ["rack2", "rack1", null]]},
            {"name": "bar", "id": "ERERERERERESIiIiIiIiIg", "partitions": [[]]}
        ],
        "groups": {"g": ["foo", "bar", "foo"], "h": ["gone", "foo"]}
    }"#;

    /// The expected values are those of Kafka's Java classes. See the golden values of the hash.
    #[test]
    fn a_file_gives_the_same_hashes_as_kafka() {
        let report = Report::of_file(&FILE.replace("ERERERERERESIiIiIiIiIg", "11111111-1111-1111-2222-222222222222"));
        let json: serde_json::Value = serde_json::from_str(&report.unwrap().print(Format::Json).unwrap()).unwrap();
        assert_eq!(json["topics"][1]["hash"], "4231092367357902416");
        assert_eq!(json["topics"][1]["id"], "ASNFZ4mrze_-3LqYdlQyEA");
        assert_eq!(json["topics"][0]["hash"], "8733119781167439863");
        assert_eq!(json["groups"][0]["computed_hash"], "-556879919459959918");
        assert_eq!(json["groups"][1]["computed_hash"], "-3651539661068893492");
        assert_eq!(json["groups"][1]["missing"], serde_json::json!(["gone"]));
    }

    #[test]
    fn the_table_has_the_hash_in_both_ways_of_writing() {
        let report = Report::of_file(&FILE.replace("ERERERERERESIiIiIiIiIg", "11111111-1111-1111-2222-222222222222"));
        let table = report.unwrap().print(Format::Table).unwrap();
        assert!(table.contains("4231092367357902416") && table.contains("3ab7dc17403bfe50"), "{table}");
        assert!(table.contains("(none):1 rack0:1 rack1:2 rack2:1"), "{table}");
        assert!(table.contains("(no such topic: gone)"), "{table}");
    }

    /// A file as `--format json` writes it, with brokers.
    const CLUSTER: &str = r#"{
        "brokers": {"1": "a", "2": "b", "3": "c", "4": null},
        "topics": [
            {"name": "orders", "id": "ASNFZ4mrze_-3LqYdlQyEA", "replicas": [[1, 2, 3], [2, 3, 1]], "leaders": [2, 2]}
        ],
        "unread": ["hidden"],
        "groups": {
            "billing": {"type": "consumer", "members": 4, "lag": 82000, "topics": ["orders"], "has_racks": true},
            "old": {"type": "classic", "topics": ["orders"]},
            "secret": {"type": "share", "topics": ["orders", "hidden"]}
        }
    }"#;

    #[test]
    fn what_is_written_is_read_again_and_answers_the_same() {
        let edits = ["rack:3=d".parse().unwrap(), "partitions:orders=+1".parse().unwrap()];
        let asked = |text: &str| {
            let mut report = Report::of_file(text).unwrap();
            report.ask(&edits).unwrap();
            report.add_cost();
            report
        };
        let first = asked(CLUSTER).print(Format::Json).unwrap();
        assert_eq!(asked(&first).print(Format::Json).unwrap(), first, "from the whole report");
        let json: serde_json::Value = serde_json::from_str(&first).unwrap();
        assert_eq!(asked(&json["input"].to_string()).print(Format::Json).unwrap(), first, "from its input");
        assert_eq!(json["input"]["topics"][0]["leaders"], serde_json::json!([2, 2]));
        let groups = json["what_if"]["groups"].as_array().unwrap();
        let impact: Vec<_> = groups.iter().map(|row| (row["group"].as_str(), row["impact"].as_str())).collect();
        let expected = [("billing", "new_epoch"), ("secret", "new_epoch"), ("old", "rejoins")];
        assert_eq!(impact, expected.map(|(group, impact)| (Some(group), Some(impact))));
        assert_eq!(groups[0]["hash_before"], json["groups"][0]["computed_hash"]);
        assert_eq!(groups[1]["hash_before"], serde_json::Value::Null, "a topic was not read");
        let table = asked(CLUSTER).print(Format::Table).unwrap();
        for words in
            ["3 of 3 groups would rebalance: 4 members, lag 82k.", "2 -> 3 partitions", "one hash in each group"]
        {
            assert!(table.contains(words), "{words} in {table}");
        }
    }

    #[test]
    fn a_file_of_racks_has_no_brokers_to_ask_about() {
        let mut report = Report::of_file(&FILE.replace("ERERERERERESIiIiIiIiIg", &"A".repeat(22))).unwrap();
        assert!(report.ask(&["rack:1=x".parse().unwrap()]).unwrap_err().to_string().contains("has racks"));
        report.ask(&["partitions:foo=+1".parse().unwrap()]).unwrap();
        assert_eq!(report.what_if.unwrap().hash_after(0), None, "the racks of a new partition are not known");
    }

    #[test]
    fn bad_files_are_named() {
        for (text, why) in [
            ("{}", "docs/reference/metadata-hash.md"),
            (r#"{"topics": [{"name": "a", "id": "x", "partitions": []}]}"#, "is not a topic id"),
            (
                r#"{"topics": [{"name": "a", "id": "AAAAAAAAAAAAAAAAAAAAAQ", "partitions": []},
                {"name": "a", "id": "AAAAAAAAAAAAAAAAAAAAAQ", "partitions": []}]}"#,
                "twice",
            ),
        ] {
            let error = Report::of_file(text).unwrap_err();
            assert!(format!("{error:#}").contains(why), "{error:#}");
        }
    }
}
